# The cluster's own security group. Nodes reach each other on every TCP port. Presto's port, Alluxio's web ports and that of
# Superset are open to the subnet, and each to the external networks of its own input. With TLS clients reach Presto over
# that alone. Superset's port is open whether something listens there or not. Alluxio's are closed if they would show a secret.
SecurityGroup:
  Type: AWS::EC2::SecurityGroup
  Properties:
    GroupDescription: Presto and Alluxio nodes
    VpcId: {Ref: VPC}
    SecurityGroupIngress:
      Fn::If:
        - Full
        - - IpProtocol: tcp
            FromPort: {Fn::If: [HasHttps, {Ref: PrestoHttpsPort}, {Ref: PrestoHttpPort}]}
            ToPort: {Fn::If: [HasHttps, {Ref: PrestoHttpsPort}, {Ref: PrestoHttpPort}]}
            SourcePrefixListId: {Ref: Access}
            Description: Presto
          - Fn::If:
              - ShowsAlluxio
              - {IpProtocol: tcp, FromPort: 19999, ToPort: 19999, SourcePrefixListId: {Ref: AlluxioAccess}, Description: Alluxio master}
              - {Ref: AWS::NoValue}
          - Fn::If:
              - ShowsAlluxio
              - {IpProtocol: tcp, FromPort: 30000, ToPort: 30000, SourcePrefixListId: {Ref: AlluxioAccess}, Description: Alluxio worker}
              - {Ref: AWS::NoValue}
          - {IpProtocol: tcp, FromPort: 8088, ToPort: 8088, SourcePrefixListId: {Ref: SupersetAccess}, Description: Superset}
        - {Ref: AWS::NoValue}
# A rule of its own, because a group cannot name itself among its inline rules.
NodeToNode:
  Type: AWS::EC2::SecurityGroupIngress
  Condition: Full
  Properties:
    GroupId: {Ref: SecurityGroup}
    IpProtocol: tcp
    FromPort: 0
    ToPort: 65535
    SourceSecurityGroupId: {Ref: SecurityGroup}
    Description: Nodes
# Who reaches Presto. Loopback networks hold the free places: no packet comes from them. By hand, the first external network
# is taken from the user's own list. MaxEntries counts against the 60 rules of a group, once for each rule that refers to
# it.
Access:
  Type: AWS::EC2::PrefixList
  Condition: Full
  Properties:
    PrefixListName: {Ref: AWS::StackName}
    AddressFamily: IPv4
    MaxEntries: 11
    Entries:
      - {Cidr: {Fn::Select: [0, {Ref: AccessCidrs}]}}
      - {Cidr: {Fn::If: [IsOpen, {Fn::Select: [0, {Ref: ExternalAccessCidrs}]}, 127.0.0.1/32]}}
      - {Cidr: {Fn::Select: [1, {Ref: AccessCidrs}]}}
      - {Cidr: {Fn::Select: [2, {Ref: AccessCidrs}]}}
      - {Cidr: {Fn::Select: [3, {Ref: AccessCidrs}]}}
      - {Cidr: {Fn::Select: [4, {Ref: AccessCidrs}]}}
      - {Cidr: {Fn::Select: [5, {Ref: AccessCidrs}]}}
      - {Cidr: {Fn::Select: [6, {Ref: AccessCidrs}]}}
      - {Cidr: {Fn::Select: [7, {Ref: AccessCidrs}]}}
      - {Cidr: {Fn::Select: [8, {Ref: AccessCidrs}]}}
      - {Cidr: {Fn::Select: [9, {Ref: AccessCidrs}]}}
# Who reaches Alluxio's web ports, and who Superset's.
AlluxioAccess:
  Type: AWS::EC2::PrefixList
  Condition: Full
  Properties:
    PrefixListName: {Ref: AWS::StackName}
    AddressFamily: IPv4
    MaxEntries: 3
    Entries:
      - {Cidr: {Fn::Select: [0, {Ref: SubnetCidrs}]}}
      - {Cidr: {Fn::Select: [0, {Ref: AlluxioCidrs}]}}
      - {Cidr: {Fn::Select: [1, {Ref: AlluxioCidrs}]}}
SupersetAccess:
  Type: AWS::EC2::PrefixList
  Condition: Full
  Properties:
    PrefixListName: {Ref: AWS::StackName}
    AddressFamily: IPv4
    MaxEntries: 3
    Entries:
      - {Cidr: {Fn::Select: [1, {Ref: SubnetCidrs}]}}
      - {Cidr: {Fn::Select: [0, {Ref: SupersetCidrs}]}}
      - {Cidr: {Fn::Select: [1, {Ref: SupersetCidrs}]}}
