# Findings of checkov on the joint template that are left as they are. Each names the check and says why; a finding that
# is not listed here is a failure, and so is an entry here that nothing matches any more.
- check: CKV_AWS_149
  resources: [AccessList, SupersetLogin, CatalogList, SharedSecret, SupersetPassword, MetastorePassword, NodeSecrets, PropertyPasswords]
  reason: >-
    The secrets are encrypted with the key that AWS keeps for Secrets Manager. A customer's key would ask for a key
    policy that lets every node in, which the template cannot write; secrets under one's own key are given by ARN.
- check: CKV_AWS_158
  resources: [QueryLog, LogGroup]
  reason: >-
    CloudWatch Logs encrypts the group with its own key. Logs of nodes hold no secret, and a customer's key asks for a
    key policy that names the service, which the template cannot write.
- check: CKV_AWS_66
  resources: [QueryLog]
  reason: >-
    The group exists only if the parameter with its days is set. The check looks at the parameter's empty default.
- check: CKV_AWS_23
  resources: [CoordinatorPorts, WorkerPorts, MetastorePorts]
  reason: >-
    Rules for clients have a description. A rule between nodes has none: its source is the group of a role, whose own
    description names the role, and a request has no room for more text.
