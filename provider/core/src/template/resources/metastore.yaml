# Hive metastore: a group of one whose address, and with a database of its own its data, outlive the node.
MetastoreSlot:
  Type: AWS::EC2::NetworkInterface
  Condition: HasMetastoreSlot
  Properties: {SubnetId: {Ref: Subnet}, GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: MetastorePorts}, {Ref: AWS::NoValue}]}, {Fn::Join: [",", {Ref: SecurityGroups}]}]]}]}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:slot", Value: metastore}]}
MetastoreVolume:
  Type: AWS::EC2::Volume
  Condition: HasMetastoreVolume
  DeletionPolicy: Snapshot
  UpdateReplacePolicy: Snapshot
  Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: 20, VolumeType: gp3, Encrypted: true, KmsKeyId: {Ref: LastingKey}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:slot", Value: metastore}]}
MetastoreNode:
  Type: AWS::EC2::LaunchTemplate
  Condition: RunsMetastore
  Metadata: {Tags: {Ref: MetastoreLaunchTags}}
  Properties:
    TagSpecifications: [{ResourceType: launch-template, Tags: [{Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]}]
    LaunchTemplateData:
      ImageId: {Ref: ImageId}
      InstanceType: {Ref: MetastoreInstanceType}
      KeyName: {Fn::If: [HasKeyName, {Ref: KeyName}, {Ref: AWS::NoValue}]}
      IamInstanceProfile: {Name: {Fn::If: [OwnProfile, {Ref: MetastoreProfile}, {Ref: IamInstanceProfile}]}}
      SecurityGroupIds: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: MetastorePorts}, {Ref: AWS::NoValue}]}, {Fn::Join: [",", {Ref: SecurityGroups}]}]]}]}
      MetadataOptions: {HttpTokens: required, HttpPutResponseHopLimit: 1}
      BlockDeviceMappings:
        - DeviceName: {Ref: RootDeviceName}
          Ebs:
            VolumeSize: {Ref: RootVolumeSize}
            VolumeType: {Ref: RootVolumeType}
            Encrypted: true
            KmsKeyId: {Ref: VolumeKmsKey}
            DeleteOnTermination: true
      UserData:
        Fn::Base64:
          Fn::Join:
            - ""
            - - {Fn::FindInMap: [Node, User, Data]}
              - Fn::Sub:
                - |
                  role=metastore
                  resource=Metastore
                  stack=${AWS::StackName}
                  logs=${LogGroup}
                  password_secret=${PasswordArn}
                  password_revision=${MetastoreSecretsRevision}
                  node_secrets=${NodeSecretsArn}
                  revision=${SecretsRevision}
                  metrics=${EnableCloudWatchMetrics}
                  session_manager=${SessionManager}
                  mirror=${PackageMirror}
                  trusted=${TrustedCertificates}
                  metastore=${MetastoreType}
                  host=${ExternalMetastoreHost}
                  port=${ExternalMetastorePort}
                  user=${ExternalRdbmsMetastoreUserName}
                  database=${ExternalRdbmsMetastoreDatabaseName}
                  tls=${MetastoreTls}
                  driver=${MySqlDownloadUrl}
                  driver_sha256=${MySqlDriverSha256}
                  root_mount=${AlluxioS3RootMount}
                  s3_endpoint=${S3Endpoint}
                  s3_access_key_secret=${S3AccessKeySecretArn}
                  s3_secret_key_secret=${S3SecretKeySecretArn}
                - NodeSecretsArn: {Fn::If: [KeepsNodeSecrets, {Ref: NodeSecrets}, ""]}
                  PasswordArn: {Fn::If: [KeepsPassword, {Ref: MetastorePassword}, {Ref: ExternalRdbmsMetastorePasswordSecretArn}]}
Metastore:
  Type: AWS::AutoScaling::AutoScalingGroup
  Condition: RunsMetastore
  CreationPolicy:
    ResourceSignal: {Timeout: {Ref: BootTimeout}}
  UpdatePolicy:
    AutoScalingRollingUpdate:
      PauseTime: {Ref: BootTimeout}
      WaitOnResourceSignals: true
  Properties:
    MinSize: 1
    MaxSize: 1
    VPCZoneIdentifier: [{Ref: Subnet}]
    LaunchTemplate: {LaunchTemplateId: {Ref: MetastoreNode}, Version: {Fn::GetAtt: [MetastoreNode, LatestVersionNumber]}}
    Tags:
      - {Key: Name, Value: {Fn::Sub: "${AWS::StackName}-metastore"}, PropagateAtLaunch: true}
      - Key: starburst:slots
        PropagateAtLaunch: false
        Value:
          Fn::Join:
            - ","
            - - {Fn::If: [Full, {Ref: MetastoreSlot}, "-"]}
              - {Fn::If: [HasMetastoreVolume, {Ref: MetastoreVolume}, "-"]}
