# A least-privilege role and instance profile per node type, unless the user supplies a profile. The roles are unnamed,
# so CAPABILITY_IAM is enough. Where possible, permissions are scoped to this stack by ARN or by CloudFormation's tags.

# Coordinators. Before version 3 all nodes used this role, so it keeps the permissions that remaining old nodes need.
Role:
  Type: AWS::IAM::Role
  Condition: OwnProfile
  # AccessList is updated first. Coordinators apply it when its line `permissions` equals this value.
  Metadata:
    Reads: {Fn::If: [HasHttps, {Fn::Join: [",", [{Ref: CertificateArn}, {Fn::If: [SupersetLogsIn, {Ref: SupersetLogin}, ""]}, {Fn::Join: [",", {Ref: CoordinatorReads}]}, {Ref: ManagedPolicies}]]}, ""]}
  Properties:
    Path: {Fn::If: [HasRolePath, {Ref: RolePath}, {Ref: AWS::NoValue}]}
    PermissionsBoundary: {Fn::If: [HasBoundary, {Ref: PermissionsBoundary}, {Ref: AWS::NoValue}]}
    ManagedPolicyArns: {Fn::If: [HasNodePolicies, {Ref: NodePolicyArns}, {Ref: AWS::NoValue}]}
    AssumeRolePolicyDocument:
      Version: "2012-10-17"
      Statement: [{Effect: Allow, Principal: {Service: ec2.amazonaws.com}, Action: sts:AssumeRole}]
    Policies:
      - PolicyName: coordinator
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
            # On its own group and instances: drain, replace a broken node, attach a slot, and report in tags. A call
            # without tags has no tag keys
            - Effect: Allow
              Action:
                - "autoscaling:*LifecycleAction*"
                - autoscaling:SetInstanceHealth
                - ec2:AttachNetworkInterface
                - ec2:AttachVolume
                - ec2:CreateTags
              Resource: "*"
              Condition:
                StringEquals:
                  "aws:ResourceTag/aws:cloudformation:stack-id": {Ref: AWS::StackId}
                  "aws:ResourceTag/aws:cloudformation:logical-id": {Fn::If: [SharesPorts, [Coordinators, Workers], Coordinators]}
                ForAllValues:StringLike: {aws:TagKeys: ["starburst:status", "starburst:log*", "starburst:catalogs", "starburst:access", "starburst:preload", "starburst:expires"]}
            # Attach a coordinator slot and move the client address to it. CloudFormation does not always tag
            # interfaces and volumes
            - Effect: Allow
              Action: [ec2:AssignPrivateIpAddresses, ec2:AttachNetworkInterface, ec2:AttachVolume]
              Resource: "*"
              Condition:
                StringEquals: {aws:ResourceTag/starburst: {Ref: AWS::StackId}}
                "Null": {"aws:ResourceTag/starburst:slot": "true"}
            # Blue/green updates: see whether the update is final, and delete the groups of any other generation
            - {Fn::If: [Green1, {Effect: Allow, Action: cloudformation:DescribeStacks, Resource: {Ref: AWS::StackId}}, {Ref: AWS::NoValue}]}
            - Fn::If:
                - Green1
                - Effect: Allow
                  Action: autoscaling:DeleteAutoScalingGroup
                  Resource: {Fn::If: [HasGeneration, {Ref: AWS::NoValue}, "arn:*:autoscaling:*:*:autoScalingGroup:*:autoScalingGroupName/*-generation-1"]}
                  NotResource: {Fn::If: [HasGeneration, {Fn::Sub: "arn:*:autoscaling:*:*:autoScalingGroup:*:autoScalingGroupName/*-generation-${NodeGeneration}"}, {Ref: AWS::NoValue}]}
                  Condition:
                    StringEquals:
                      "aws:ResourceTag/aws:cloudformation:stack-id": {Ref: AWS::StackId}
                      "aws:ResourceTag/aws:cloudformation:logical-id": [Coordinators, Workers]
                - {Ref: AWS::NoValue}
            - Fn::If:
                - HasHttps
                - Effect: Allow
                  Action: secretsmanager:GetSecretValue
                  Resource: [{Ref: AccessList}, {Fn::If: [SupersetLogsIn, {Ref: SupersetLogin}, {Ref: AWS::NoValue}]}]
                - {Ref: AWS::NoValue}
            - Fn::If:
                - HasAcmCertificate
                - {Effect: Allow, Action: [acm:DescribeCertificate, acm:ExportCertificate], Resource: {Ref: CertificateArn}}
                - {Ref: AWS::NoValue}
            - Fn::If:
                - HasQueryLog
                - {Effect: Allow, Action: [logs:CreateLogStream, logs:PutLogEvents], Resource: {Fn::GetAtt: [QueryLog, Arn]}}
                - {Ref: AWS::NoValue}
            # Publish metrics: unavailable nodes, missing workers, certificate expiry and lost query log records
            - Fn::If:
                - CoordinatorsPublish
                - Effect: Allow
                  Action: cloudwatch:PutMetricData
                  Resource: "*"
                  Condition: {StringEquals: {cloudwatch:namespace: Starburst}}
                - {Ref: AWS::NoValue}
            # Resources named in the inputs: secrets, catalog roles, and configuration, scripts and packages in S3
            - Fn::If:
                - CoordinatorsRead
                - {Effect: Allow, Action: [s3:GetObject, secretsmanager:GetSecretValue, sts:AssumeRole], Resource: {Ref: CoordinatorReads}}
                - {Ref: AWS::NoValue}
            - Fn::If:
                - WritesGlue
                - Effect: Allow
                  Action:
                    - glue:BatchCreatePartition
                    - glue:BatchDeletePartition
                    - glue:BatchUpdatePartition
                    - glue:CreateDatabase
                    - glue:CreatePartition
                    - glue:CreateTable
                    - glue:CreateUserDefinedFunction
                    - glue:DeleteColumnStatisticsForPartition
                    - glue:DeleteColumnStatisticsForTable
                    - glue:DeleteDatabase
                    - glue:DeletePartition
                    - glue:DeleteTable
                    - glue:DeleteUserDefinedFunction
                    - glue:UpdateColumnStatisticsForPartition
                    - glue:UpdateColumnStatisticsForTable
                    - glue:UpdateDatabase
                    - glue:UpdatePartition
                    - glue:UpdateTable
                    - glue:UpdateUserDefinedFunction
                  Resource:
                    Fn::Split:
                      - ","
                      - Fn::Join:
                        - ""
                        - - "arn:*:glue:*:*:catalog,arn:*:glue:*:*:database/"
                          - {Fn::Join: [",arn:*:glue:*:*:database/", {Ref: GlueDatabases}]}
                          - ",arn:*:glue:*:*:table/"
                          - {Fn::Join: ["/*,arn:*:glue:*:*:table/", {Ref: GlueDatabases}]}
                          - "/*,arn:*:glue:*:*:userDefinedFunction/"
                          - {Fn::Join: ["/*,arn:*:glue:*:*:userDefinedFunction/", {Ref: GlueDatabases}]}
                          - "/*"
                  Condition: {StringEquals: {aws:RequestedRegion: {Fn::Split: [",", {Fn::Sub: "${AWS::Region},${GlueRegions}"}]}}}
                - {Ref: AWS::NoValue}
InstanceProfile:
  Type: AWS::IAM::InstanceProfile
  Condition: OwnProfile
  DependsOn: [EveryNode, TableUsers]
  Properties:
    Path: {Fn::If: [HasRolePath, {Ref: RolePath}, {Ref: AWS::NoValue}]}
    Roles: [{Ref: Role}]
WorkerRole:
  Type: AWS::IAM::Role
  Condition: OwnProfile
  Properties:
    Path: {Fn::If: [HasRolePath, {Ref: RolePath}, {Ref: AWS::NoValue}]}
    PermissionsBoundary: {Fn::If: [HasBoundary, {Ref: PermissionsBoundary}, {Ref: AWS::NoValue}]}
    ManagedPolicyArns: {Fn::If: [HasNodePolicies, {Ref: NodePolicyArns}, {Ref: AWS::NoValue}]}
    AssumeRolePolicyDocument:
      Version: "2012-10-17"
      Statement: [{Effect: Allow, Principal: {Service: ec2.amazonaws.com}, Action: sts:AssumeRole}]
    Policies:
      - PolicyName: worker
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
            - Effect: Allow
              Action:
                - "autoscaling:*LifecycleAction*"
                - autoscaling:SetInstanceHealth
                - ec2:CreateTags
              Resource: "*"
              Condition:
                StringEquals:
                  "aws:ResourceTag/aws:cloudformation:stack-id": {Ref: AWS::StackId}
                  "aws:ResourceTag/aws:cloudformation:logical-id": Workers
                ForAllValues:StringLike: {aws:TagKeys: ["starburst:status", "starburst:log*"]}
            - Fn::If:
                - HasHealthAlarms
                - {Effect: Allow, Action: cloudwatch:PutMetricData, Resource: "*", Condition: {StringEquals: {cloudwatch:namespace: Starburst}}}
                - {Ref: AWS::NoValue}
            - Fn::If:
                - WorkersRead
                - {Effect: Allow, Action: [s3:GetObject, secretsmanager:GetSecretValue, sts:AssumeRole], Resource: {Ref: WorkerReads}}
                - {Ref: AWS::NoValue}
WorkerProfile:
  Type: AWS::IAM::InstanceProfile
  Condition: OwnProfile
  DependsOn: [EveryNode, TableUsers]
  Properties:
    Path: {Fn::If: [HasRolePath, {Ref: RolePath}, {Ref: AWS::NoValue}]}
    Roles: [{Ref: WorkerRole}]
MetastoreRole:
  Type: AWS::IAM::Role
  Condition: OwnMetastoreProfile
  Properties:
    Path: {Fn::If: [HasRolePath, {Ref: RolePath}, {Ref: AWS::NoValue}]}
    PermissionsBoundary: {Fn::If: [HasBoundary, {Ref: PermissionsBoundary}, {Ref: AWS::NoValue}]}
    ManagedPolicyArns: {Fn::If: [HasNodePolicies, {Ref: NodePolicyArns}, {Ref: AWS::NoValue}]}
    AssumeRolePolicyDocument:
      Version: "2012-10-17"
      Statement: [{Effect: Allow, Principal: {Service: ec2.amazonaws.com}, Action: sts:AssumeRole}]
    Policies:
      - PolicyName: metastore
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
            - Effect: Allow
              Action:
                - autoscaling:SetInstanceHealth
                - ec2:AttachNetworkInterface
                - ec2:AttachVolume
                - ec2:CreateTags
              Resource: "*"
              Condition:
                StringEquals:
                  "aws:ResourceTag/aws:cloudformation:stack-id": {Ref: AWS::StackId}
                  "aws:ResourceTag/aws:cloudformation:logical-id": Metastore
                ForAllValues:StringLike: {aws:TagKeys: ["starburst:status", "starburst:log*"]}
            - Effect: Allow
              Action: [ec2:AttachNetworkInterface, ec2:AttachVolume]
              Resource: "*"
              Condition: {StringEquals: {aws:ResourceTag/starburst: {Ref: AWS::StackId}, "aws:ResourceTag/starburst:slot": metastore}}
            - Fn::If:
                - KeepsPassword
                - {Effect: Allow, Action: secretsmanager:GetSecretValue, Resource: {Ref: MetastorePassword}}
                - {Ref: AWS::NoValue}
            - Fn::If:
                - HasHealthAlarms
                - {Effect: Allow, Action: cloudwatch:PutMetricData, Resource: "*", Condition: {StringEquals: {cloudwatch:namespace: Starburst}}}
                - {Ref: AWS::NoValue}
            - Fn::If:
                - MetastoreReadsAny
                - {Effect: Allow, Action: [s3:GetObject, secretsmanager:GetSecretValue], Resource: {Ref: MetastoreReads}}
                - {Ref: AWS::NoValue}
MetastoreProfile:
  Type: AWS::IAM::InstanceProfile
  Condition: OwnMetastoreProfile
  DependsOn: [EveryNode, TableUsers]
  Properties:
    Path: {Fn::If: [HasRolePath, {Ref: RolePath}, {Ref: AWS::NoValue}]}
    Roles: [{Ref: MetastoreRole}]
SupersetRole:
  Type: AWS::IAM::Role
  Condition: OwnSupersetProfile
  Properties:
    Path: {Fn::If: [HasRolePath, {Ref: RolePath}, {Ref: AWS::NoValue}]}
    PermissionsBoundary: {Fn::If: [HasBoundary, {Ref: PermissionsBoundary}, {Ref: AWS::NoValue}]}
    ManagedPolicyArns: {Fn::If: [HasNodePolicies, {Ref: NodePolicyArns}, {Ref: AWS::NoValue}]}
    AssumeRolePolicyDocument:
      Version: "2012-10-17"
      Statement: [{Effect: Allow, Principal: {Service: ec2.amazonaws.com}, Action: sts:AssumeRole}]
    Policies:
      - PolicyName: superset
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
            - Effect: Allow
              Action:
                - autoscaling:SetInstanceHealth
                - ec2:AttachNetworkInterface
                - ec2:AttachVolume
                - ec2:CreateTags
              Resource: "*"
              Condition:
                StringEquals:
                  "aws:ResourceTag/aws:cloudformation:stack-id": {Ref: AWS::StackId}
                  "aws:ResourceTag/aws:cloudformation:logical-id": Superset
                ForAllValues:StringLike: {aws:TagKeys: ["starburst:status", "starburst:log*"]}
            - Effect: Allow
              Action: [ec2:AttachNetworkInterface, ec2:AttachVolume]
              Resource: "*"
              Condition: {StringEquals: {aws:ResourceTag/starburst: {Ref: AWS::StackId}, "aws:ResourceTag/starburst:slot": superset}}
            - {Effect: Allow, Action: secretsmanager:GetSecretValue, Resource: {Ref: SupersetPassword}}
            - Fn::If:
                - HasAcmCertificate
                - {Effect: Allow, Action: [acm:DescribeCertificate, acm:ExportCertificate], Resource: {Ref: CertificateArn}}
                - {Ref: AWS::NoValue}
            - Fn::If:
                - SupersetLogsIn
                - {Effect: Allow, Action: secretsmanager:GetSecretValue, Resource: {Ref: SupersetLogin}}
                - {Ref: AWS::NoValue}
            - Fn::If:
                - HasHealthAlarms
                - {Effect: Allow, Action: cloudwatch:PutMetricData, Resource: "*", Condition: {StringEquals: {cloudwatch:namespace: Starburst}}}
                - {Ref: AWS::NoValue}
            - Fn::If:
                - SupersetReadsAny
                - {Effect: Allow, Action: [s3:GetObject, secretsmanager:GetSecretValue], Resource: {Ref: SupersetReads}}
                - {Ref: AWS::NoValue}
SupersetProfile:
  Type: AWS::IAM::InstanceProfile
  Condition: OwnSupersetProfile
  DependsOn: EveryNode
  Properties:
    Path: {Fn::If: [HasRolePath, {Ref: RolePath}, {Ref: AWS::NoValue}]}
    Roles: [{Ref: SupersetRole}]
# Trino signs requests to S3 Tables only with an assumed role or with static keys, never with the instance's role.
TablesRole:
  Type: AWS::IAM::Role
  Condition: HasTableBuckets
  Properties:
    Path: {Fn::If: [HasRolePath, {Ref: RolePath}, {Ref: AWS::NoValue}]}
    PermissionsBoundary: {Fn::If: [HasBoundary, {Ref: PermissionsBoundary}, {Ref: AWS::NoValue}]}
    AssumeRolePolicyDocument:
      Version: "2012-10-17"
      Statement: [{Effect: Allow, Principal: {AWS: [{Fn::GetAtt: [Role, Arn]}, {Fn::GetAtt: [WorkerRole, Arn]}]}, Action: sts:AssumeRole}]
    Policies:
      - PolicyName: tables
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
            - Effect: Allow
              Action: ["s3tables:*Namespace*", "s3tables:*Table", "s3tables:*TableData", "s3tables:*TableMetadataLocation", s3tables:GetTableBucket, s3tables:ListTables]
              Resource: {Ref: TableBuckets}
            - {Effect: Allow, Action: [kms:Decrypt, kms:GenerateDataKey], Resource: "*", Condition: {StringLike: {kms:ViaService: "s3*"}}}

# Shared policies. Profiles depend on their policies, so draining nodes keep their permissions.
EveryNode:
  Type: AWS::IAM::Policy
  Condition: OwnProfile
  Properties:
    PolicyName: every-node
    Roles:
      - {Ref: Role}
      - {Ref: WorkerRole}
      - {Fn::If: [RunsMetastore, {Ref: MetastoreRole}, {Ref: AWS::NoValue}]}
      - {Fn::If: [HasSuperset, {Ref: SupersetRole}, {Ref: AWS::NoValue}]}
    PolicyDocument:
      Version: "2012-10-17"
      Statement:
        # Read the node script, report the boot, find other nodes, read the node's group and hook
        - Sid: {Fn::Sub: "EveryNode${RepairRevision}"}
          Effect: Allow
          Action: [cloudformation:DescribeStackResource, cloudformation:SignalResource]
          Resource: {Ref: AWS::StackId}
        - Effect: Allow
          Action:
            - autoscaling:DescribeAutoScalingGroups
            - autoscaling:DescribeLifecycleHooks
            - ec2:DescribeInstances
            - ec2:DescribeNetworkInterfaces
          Resource: "*"
        - Effect: Allow
          Action: [logs:CreateLogStream, logs:PutLogEvents]
          Resource: {Fn::GetAtt: [LogGroup, Arn]}
        - Fn::If:
            - HasMetrics
            - Effect: Allow
              Action: cloudwatch:PutMetricData
              Resource: "*"
              Condition: {StringEquals: {cloudwatch:namespace: Starburst}}
            - {Ref: AWS::NoValue}
        - Fn::If:
            - OffersSessions
            - Effect: Allow
              Action: [ssm:UpdateInstanceInformation, "ssmmessages:*"]
              Resource: "*"
            - {Ref: AWS::NoValue}
        # Glue, S3 and Secrets Manager use customer managed keys on behalf of the node
        - Effect: Allow
          Action: [kms:Decrypt, kms:Encrypt, kms:GenerateDataKey]
          Resource: "*"
          Condition: {StringLike: {kms:ViaService: ["glue.*", "s3.*", "secretsmanager.*"]}}
        # EC2 needs the customer managed key to attach an encrypted volume
        - Fn::If:
            - HasKmsKey
            - Effect: Allow
              Action: [kms:CreateGrant, kms:Decrypt, kms:DescribeKey]
              Resource: "*"
              Condition: {StringLike: {kms:ViaService: "ec2.*"}}
            - {Ref: AWS::NoValue}
# Coordinators, workers and metastore read and write tables. An upgrade moves permissions from here to TrinoNodes.
TableUsers:
  Type: AWS::IAM::Policy
  Condition: OwnProfile
  DependsOn: TrinoNodes
  Properties:
    PolicyName: table-users
    Roles:
      - {Ref: Role}
      - {Ref: WorkerRole}
      - {Fn::If: [RunsMetastore, {Ref: MetastoreRole}, {Ref: AWS::NoValue}]}
    PolicyDocument:
      Version: "2012-10-17"
      Statement:
        # The Alluxio root mount, with or without a trailing slash, and everything under it. Alluxio also requests the
        # mount itself as an object, and fails if that is denied
        - Sid: {Fn::Sub: "TableUsers${RepairRevision}"}
          Effect: Allow
          Action: ["s3:*MultipartUpload*", s3:DeleteObject, s3:GetBucketLocation, s3:GetObject, s3:ListBucket, s3:PutObject]
          Resource:
            - {Fn::Join: ["", ["arn:*:s3:::", {Fn::Select: [2, {Fn::Split: [/, {Ref: AlluxioS3RootMount}]}]}]]}
            - {Fn::Join: ["", ["arn:*:s3:::", {Fn::Select: [1, {Fn::Split: ["s3://", {Ref: AlluxioS3RootMount}]}]}]]}
            - Fn::Join:
              - /
              - Fn::Split: [//, {Fn::Join: ["", ["arn:*:s3:::", {Fn::Select: [1, {Fn::Split: ["s3://", {Ref: AlluxioS3RootMount}]}]}, "/*"]]}]
        # The other buckets and their objects
        - Fn::If:
            - HasDataBuckets
            - Effect: Allow
              Action: ["s3:*MultipartUpload*", s3:DeleteObject, s3:GetBucketLocation, s3:GetObject, s3:ListBucket, s3:PutObject]
              Resource:
                Fn::Split:
                  - ","
                  - Fn::Join:
                    - ""
                    - - "arn:*:s3:::"
                      - {Fn::Join: [",arn:*:s3:::", {Ref: DataBuckets}]}
                      - ",arn:*:s3:::"
                      - {Fn::Join: ["/*,arn:*:s3:::", {Ref: DataBuckets}]}
                      - "/*"
            - {Ref: AWS::NoValue}
        - Fn::If:
            - KeepsNodeSecrets
            - {Effect: Allow, Action: secretsmanager:GetSecretValue, Resource: {Ref: NodeSecrets}}
            - {Ref: AWS::NoValue}
# Permissions for Trino nodes only.
TrinoNodes:
  Type: AWS::IAM::Policy
  Condition: OwnProfile
  Properties:
    PolicyName: trino-nodes
    Roles: [{Ref: Role}, {Ref: WorkerRole}]
    PolicyDocument:
      Version: "2012-10-17"
      Statement:
        - Sid: {Fn::Sub: "TrinoNodes${RepairRevision}"}
          Effect: Allow
          Action: secretsmanager:GetSecretValue
          Resource:
            - {Ref: SharedSecret}
            - {Fn::If: [HasPasswords, {Ref: PropertyPasswords}, {Ref: AWS::NoValue}]}
            - {Fn::If: [IsDynamic, {Ref: CatalogList}, {Ref: AWS::NoValue}]}
        # This call returns only the secrets that the role may read one by one
        - {Effect: Allow, Action: secretsmanager:BatchGetSecretValue, Resource: "*"}
        - {Fn::If: [HasTableBuckets, {Effect: Allow, Action: sts:AssumeRole, Resource: {Fn::GetAtt: [TablesRole, Arn]}}, {Ref: AWS::NoValue}]}
        # The files of fault-tolerant execution
        - Fn::If:
            - HasExchange
            - Effect: Allow
              Action: ["s3:*MultipartUpload*", s3:DeleteObject, s3:GetBucketLocation, s3:GetObject, s3:ListBucket, s3:PutObject]
              Resource:
                - {Fn::Join: ["", ["arn:*:s3:::", {Fn::Select: [2, {Fn::Split: [/, {Ref: ExchangeURI}]}]}]]}
                - Fn::Join:
                  - /
                  - Fn::Split: [//, {Fn::Join: ["", ["arn:*:s3:::", {Fn::Select: [1, {Fn::Split: ["s3://", {Ref: ExchangeURI}]}]}, "/*"]]}]
            - {Ref: AWS::NoValue}
        # Spooled results
        - Fn::If:
            - HasSpooling
            - Effect: Allow
              Action: ["s3:*MultipartUpload*", s3:DeleteObject, s3:GetBucketLocation, s3:GetObject, s3:ListBucket, s3:PutObject]
              Resource:
                - {Fn::Join: ["", ["arn:*:s3:::", {Fn::Select: [2, {Fn::Split: [/, {Ref: SpoolingURI}]}]}]]}
                - Fn::Join:
                  - /
                  - Fn::Split: [//, {Fn::Join: ["", ["arn:*:s3:::", {Fn::Select: [1, {Fn::Split: ["s3://", {Ref: SpoolingURI}]}]}, "/*"]]}]
            - {Ref: AWS::NoValue}
        # Workers also look up the partitions that they write to
        - Fn::If:
            - IsGlue
            - Effect: Allow
              Action:
                - glue:BatchGetPartition
                - glue:GetColumnStatisticsForPartition
                - glue:GetColumnStatisticsForTable
                - glue:GetDatabase
                - glue:GetDatabases
                - glue:GetPartition
                - glue:GetPartitions
                - glue:GetTable
                - glue:GetTables
                - glue:GetUserDefinedFunction
                - glue:GetUserDefinedFunctions
              Resource:
                Fn::Split:
                  - ","
                  - Fn::Join:
                    - ""
                    - - "arn:*:glue:*:*:catalog,arn:*:glue:*:*:database/"
                      - {Fn::Join: [",arn:*:glue:*:*:database/", {Ref: GlueDatabases}]}
                      - ",arn:*:glue:*:*:table/"
                      - {Fn::Join: ["/*,arn:*:glue:*:*:table/", {Ref: GlueDatabases}]}
                      - "/*,arn:*:glue:*:*:userDefinedFunction/"
                      - {Fn::Join: ["/*,arn:*:glue:*:*:userDefinedFunction/", {Ref: GlueDatabases}]}
                      - "/*"
              Condition: {StringEquals: {aws:RequestedRegion: {Fn::Split: [",", {Fn::Sub: "${AWS::Region},${GlueRegions}"}]}}}
            - {Ref: AWS::NoValue}
