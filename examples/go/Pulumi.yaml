name: first-go
description: A Presto + Alluxio cluster from a Go program.
runtime: go
config:
  vpcId: { type: string, description: The VPC of the cluster. }
  subnetId: { type: string, description: "The subnet of all nodes, in that VPC." }
  securityGroupIds: { type: array, items: { type: string }, description: Groups on every node. }
  s3RootMount: { type: string, description: "What Alluxio caches, as s3://bucket/dir." }
  workerCount: { type: integer, default: 3, description: "How many workers the cluster has, 0 to 1000." }
