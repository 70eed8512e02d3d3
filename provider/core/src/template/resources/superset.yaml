# Apache Superset: a group of one whose address and data outlive the node.
SupersetSlot:
  Type: AWS::EC2::NetworkInterface
  Condition: HasSupersetSlot
  Properties: {SubnetId: {Ref: Subnet}, GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: SupersetPorts}, {Ref: AWS::NoValue}]}, {Fn::Join: [",", {Ref: SecurityGroups}]}]]}]}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:slot", Value: superset}]}
SupersetVolume:
  Type: AWS::EC2::Volume
  Condition: HasSupersetVolume
  DeletionPolicy: Snapshot
  UpdateReplacePolicy: Snapshot
  Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: 20, VolumeType: gp3, Encrypted: true, KmsKeyId: {Ref: LastingKey}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:slot", Value: superset}]}
SupersetNode:
  Type: AWS::EC2::LaunchTemplate
  Condition: HasSuperset
  Metadata: {Tags: {Ref: SupersetLaunchTags}}
  Properties:
    TagSpecifications: [{ResourceType: launch-template, Tags: [{Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]}]
    LaunchTemplateData:
      ImageId: {Ref: SupersetImageId}
      InstanceType: {Ref: SupersetInstanceType}
      KeyName: {Fn::If: [HasKeyName, {Ref: KeyName}, {Ref: AWS::NoValue}]}
      IamInstanceProfile: {Name: {Fn::If: [OwnProfile, {Ref: SupersetProfile}, {Ref: IamInstanceProfile}]}}
      SecurityGroupIds: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: SupersetPorts}, {Ref: AWS::NoValue}]}, {Fn::Join: [",", {Ref: SecurityGroups}]}]]}]}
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
                  role=superset
                  resource=Superset
                  stack=${AWS::StackName}
                  logs=${LogGroup}
                  password_secret=${SupersetPassword}
                  login_secret=${Login}
                  https=${Https}
                  metrics=${EnableCloudWatchMetrics}
                  session_manager=${SessionManager}
                  mirror=${PackageMirror}
                  trusted=${TrustedCertificates}
                  superset_sha256=${SupersetPackageSha256}
                  port=${PrestoHttpPort}
                  metastore=${MetastoreType}
                - Login: {Fn::If: [SupersetLogsIn, {Ref: SupersetLogin}, ""]}
                  Https: {Fn::If: [SupersetLogsIn, {Fn::Sub: "${DnsName}:${PrestoHttpsPort}"}, ""]}
Superset:
  Type: AWS::AutoScaling::AutoScalingGroup
  Condition: HasSuperset
  DependsOn: Coordinators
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
    LaunchTemplate: {LaunchTemplateId: {Ref: SupersetNode}, Version: {Fn::GetAtt: [SupersetNode, LatestVersionNumber]}}
    Tags:
      - {Key: Name, Value: {Fn::Sub: "${AWS::StackName}-superset"}, PropagateAtLaunch: true}
      - Key: starburst:slots
        PropagateAtLaunch: false
        Value:
          Fn::Join:
            - ","
            - - {Fn::If: [Full, {Ref: SupersetSlot}, "-"]}
              - {Fn::If: [HasSupersetVolume, {Ref: SupersetVolume}, "-"]}
