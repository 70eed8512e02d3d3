# DNS, authentication and the query log.
DnsRecord:
  Type: AWS::Route53::RecordSet
  Condition: HasDnsRecord
  Properties:
    HostedZoneId: {Ref: HostedZoneId}
    Name: {Ref: DnsName}
    Type: A
    TTL: {Fn::Sub: "6${RepairRevision}"}
    ResourceRecords: [{Fn::If: [KnowsAddress, {Ref: ClientAddress}, {Fn::Select: [0, {Fn::GetAtt: [Slot1, SecondaryPrivateIpAddresses]}]}]}]
# Coordinators poll this while Trino runs (see access_list.py), so changing it does not replace nodes.
AccessList:
  Type: AWS::SecretsManager::Secret
  Condition: HasHttps
  Properties:
    SecretString:
      Fn::Sub:
        - |
          revision=${AccessRevision}
          name=${DnsName}
          certificate_secret=${PrestoHttpsCertificateSecretArn}
          certificate=${CertificateArn}
          passwords=${PasswordUsers}
          client_secret=${OidcSecretArn}
          superset_secret=${Login}
          groups=${UserGroups}
          groups_file=${UserGroupsURI}
          ldap=${LdapUrl}
          grants=${Grants}
          admins=${Admins}
          rules=${AccessRulesURI}
          rules_sha256=${AccessRulesSha256}
          publishes=${Publishes}
          unrestricted=${Unrestricted}
          configuration=${AdditionalCoordinatorConfigurationURI} ${CoordinatorConfigurationSha256} ${BootstrapScriptURI} ${BootstrapScriptSha256} ${ConfigOfNodes} ${ConfigOfCoordinators}
          oidc_client=${OidcIssuer} ${OidcClientId}
          permissions=${CertificateArn},${Login},${Reads},${ManagedPolicies}
        - Login: {Fn::If: [SupersetLogsIn, {Ref: SupersetLogin}, ""]}
          Reads: {Fn::Join: [",", {Ref: CoordinatorReads}]}
          Publishes: {Fn::If: [WatchesCertificate, "yes", "no"]}
          Unrestricted: {Fn::If: [IsUnrestricted, "yes", "no"]}
# Superset's password for Trino.
SupersetLogin:
  Type: AWS::SecretsManager::Secret
  Condition: SupersetLogsIn
  Properties:
    GenerateSecretString: {PasswordLength: 32, ExcludePunctuation: true}
# Retained when the stack is deleted or the log is disabled. Its records still expire.
QueryLog:
  Type: AWS::Logs::LogGroup
  Condition: HasQueryLog
  DeletionPolicy: RetainExceptOnCreate
  UpdateReplacePolicy: Retain
  Properties:
    RetentionInDays: {Ref: QueryLogDays}
# A coordinator publishes the number only when it has lost records.
QueryRecordsLost:
  Type: AWS::CloudWatch::Alarm
  Condition: HasQueryLogAlarm
  Properties:
    AlarmActions: [{Ref: AlarmTopic}]
    Namespace: Starburst
    MetricName: LostQueryRecords
    Dimensions: [{Name: AutoScalingGroupName, Value: {Ref: Coordinators}}]
    Statistic: Sum
    Period: 300
    EvaluationPeriods: 1
    ComparisonOperator: GreaterThanThreshold
    Threshold: 0
    TreatMissingData: notBreaching
# Every five minutes, each coordinator publishes the days until its certificate expires.
CertificateExpires:
  Type: AWS::CloudWatch::Alarm
  Condition: HasCertificateAlarm
  Properties:
    AlarmActions: [{Ref: AlarmTopic}]
    OKActions: [{Ref: AlarmTopic}]
    Namespace: Starburst
    MetricName: CertificateDaysLeft
    Dimensions: [{Name: AutoScalingGroupName, Value: {Ref: Coordinators}}]
    Statistic: Minimum
    Period: 900
    EvaluationPeriods: 1
    ComparisonOperator: LessThanThreshold
    Threshold: 14
