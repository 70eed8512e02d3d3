name: service-catalog
description: An AWS Service Catalog product that launches clusters from the bundled template.
runtime: nodejs
config:
  bucket:
    type: string
    description: An existing bucket for the template; users need no access to it.
  launchRoleArn:
    type: string
    description: The role that launches clusters on behalf of users.
  boundaryArn:
    type: string
    description: The permissions boundary for the roles of the nodes.
  usersArn:
    type: string
    description: The role, group or user that may launch them.
