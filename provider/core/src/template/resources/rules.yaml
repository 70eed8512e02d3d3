# Parameter validation for manual launches. The plugin runs these checks itself, and many more.
# Rules can use neither conditions nor Fn::If. An empty list has one empty member.
ExternalAccess:
  RuleCondition: {Fn::Equals: [{Ref: AllowExternalAccessOnHttp}, "yes"]}
  Assertions:
    - Assert: {Fn::Not: [{Fn::Contains: [{Ref: ExternalAccessCidrs}, ""]}]}
      AssertDescription: AllowExternalAccessOnHttp needs a network in ExternalAccessCidrs.
ScalingBounds:
  RuleCondition: {Fn::Or: [{Fn::Not: [{Fn::Equals: [{Ref: AutoScalingMinimum}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: AutoScalingMaximum}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: AutoScalingIdleStop}, ""]}]}]}
  Assertions:
    - Assert: {Fn::And: [{Fn::Not: [{Fn::Equals: [{Ref: AutoScalingMinimum}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: AutoScalingMaximum}, ""]}]}]}
      AssertDescription: Scaling needs both AutoScalingMinimum and AutoScalingMaximum.
Schedule:
  RuleCondition: {Fn::Not: [{Fn::Contains: [["", "[]"], {Ref: AutoScalingSchedule}]}]}
  Assertions:
    - Assert: {Fn::Or: [{Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers1}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers2}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers3}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers4}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers5}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers6}, ""]}]}]}
      AssertDescription: AutoScalingSchedule is only a record of the plugin. Write the times into ScheduledWorkers1 to 6.
CatalogsAsFiles:
  RuleCondition: {Fn::Not: [{Fn::Contains: [["", "{}"], {Ref: Catalogs}]}]}
  Assertions:
    - Assert: {Fn::Not: [{Fn::Equals: [{Ref: CatalogFiles}, ""]}]}
      AssertDescription: Catalogs is only a record of the plugin. Write the catalogs into CatalogFiles.
EngineWithoutCache:
  RuleCondition: {Fn::Not: [{Fn::Equals: [{Ref: AlluxioMode}, cluster]}]}
  Assertions:
    - Assert: {Fn::Not: [{Fn::Equals: [{Ref: PrestoDistribution}, prestosql]}]}
      AssertDescription: PrestoSQL needs AlluxioMode = cluster.
    - Assert: {Fn::Or: [{Fn::Not: [{Fn::Equals: [{Ref: PrestoDistribution}, prestodb]}]}, {Fn::Not: [{Fn::Equals: [{Ref: PrestoPackageURI}, ""]}]}, {Fn::Not: [{Fn::Contains: [["", "0.287"], {Ref: PrestoRelease}]}]}]}
      AssertDescription: Set PrestoRelease, such as 0.296. Without it nodes install 0.287, which needs AlluxioMode = cluster.
WorkerVolume:
  RuleCondition: {Fn::Or: [{Fn::Equals: [{Ref: WorkerMountVolume}, "yes"]}, {Fn::Not: [{Fn::Equals: [{Ref: WorkerVolumeSize}, ""]}]}, {Fn::Equals: [{Ref: AlluxioStorageMedium}, volume]}]}
  Assertions:
    - Assert: {Fn::And: [{Fn::Equals: [{Ref: WorkerMountVolume}, "yes"]}, {Fn::Not: [{Fn::Equals: [{Ref: WorkerVolumeSize}, ""]}]}]}
      AssertDescription: An extra volume of the workers needs both WorkerVolumeSize and WorkerMountVolume = yes.
ProvisionedVolume:
  RuleCondition: {Fn::And: [{Fn::Equals: [{Ref: WorkerMountVolume}, "yes"]}, {Fn::Contains: [[io1, io2], {Ref: WorkerVolumeType}]}]}
  Assertions:
    - Assert: {Fn::Not: [{Fn::Equals: [{Ref: WorkerVolumeIOPS}, ""]}]}
      AssertDescription: Volumes of the types io1 and io2 need WorkerVolumeIOPS.
DataVolumes:
  RuleCondition: {Fn::And: [{Fn::Equals: [{Ref: ResourceTypes}, full]}, {Fn::Or: [{Fn::Equals: [{Ref: MetastoreType}, standalone]}, {Fn::Equals: [{Ref: LaunchSuperset}, "yes"]}]}]}
  Assertions:
    - Assert: {Fn::Not: [{Fn::Equals: [{Ref: AvailabilityZone}, ""]}]}
      AssertDescription: A standalone metastore and Superset need AvailabilityZone, or their data is lost with their node.
MetastoreHost:
  RuleCondition: {Fn::Contains: [[mysql, postgresql, external], {Ref: MetastoreType}]}
  Assertions:
    - Assert: {Fn::Not: [{Fn::Equals: [{Ref: ExternalMetastoreHost}, ""]}]}
      AssertDescription: This MetastoreType needs ExternalMetastoreHost.
MetastoreDatabase:
  RuleCondition: {Fn::Contains: [[mysql, postgresql], {Ref: MetastoreType}]}
  Assertions:
    - Assert: {Fn::And: [{Fn::Not: [{Fn::Equals: [{Ref: ExternalRdbmsMetastoreUserName}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: ExternalRdbmsMetastoreDatabaseName}, ""]}]}]}
      AssertDescription: This MetastoreType needs ExternalRdbmsMetastoreUserName and ExternalRdbmsMetastoreDatabaseName.
Login:
  RuleCondition: {Fn::Or: [{Fn::Not: [{Fn::Equals: [{Ref: OidcIssuer}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: PasswordUsers}, ""]}]}, {Fn::Equals: [{Ref: InternalTls}, "yes"]}]}
  Assertions:
    - Assert: {Fn::Or: [{Fn::Not: [{Fn::Equals: [{Ref: CertificateArn}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: PrestoHttpsCertificateSecretArn}, ""]}]}]}
      AssertDescription: A login and InternalTls need CertificateArn or PrestoHttpsCertificateSecretArn.
OpenIdConnect:
  RuleCondition: {Fn::Not: [{Fn::Equals: [{Ref: OidcIssuer}, ""]}]}
  Assertions:
    - Assert: {Fn::And: [{Fn::Not: [{Fn::Equals: [{Ref: OidcClientId}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: OidcSecretArn}, ""]}]}]}
      AssertDescription: OidcIssuer needs OidcClientId and OidcSecretArn.
Name:
  RuleCondition: {Fn::Or: [{Fn::Not: [{Fn::Equals: [{Ref: HostedZoneId}, ""]}]}, {Fn::Equals: [{Ref: InternalTls}, "yes"]}]}
  Assertions:
    - Assert: {Fn::Not: [{Fn::Equals: [{Ref: DnsName}, ""]}]}
      AssertDescription: HostedZoneId and InternalTls need DnsName.
CoordinatorFiles:
  RuleCondition: {Fn::Or: [{Fn::Not: [{Fn::Equals: [{Ref: AdditionalCoordinatorConfigurationURI}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: BootstrapScriptURI}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: LicenseURI}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: PackageMirror}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: PrestoHttpsCertificateSecretArn}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: OidcSecretArn}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: AccessRulesURI}, ""]}]}]}
  Assertions:
    - Assert: {Fn::Or: [{Fn::Not: [{Fn::Equals: [{Ref: IamInstanceProfile}, ""]}]}, {Fn::Not: [{Fn::Contains: [{Ref: CoordinatorReads}, none]}]}]}
      AssertDescription: Coordinators may read only the S3 objects and secrets whose ARNs are in CoordinatorReads.
WorkerFiles:
  RuleCondition: {Fn::Or: [{Fn::Not: [{Fn::Equals: [{Ref: AdditionalWorkersConfigurationURI}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: BootstrapScriptURI}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: LicenseURI}, ""]}]}, {Fn::Not: [{Fn::Equals: [{Ref: PackageMirror}, ""]}]}]}
  Assertions:
    - Assert: {Fn::Or: [{Fn::Not: [{Fn::Equals: [{Ref: IamInstanceProfile}, ""]}]}, {Fn::Not: [{Fn::Contains: [{Ref: WorkerReads}, none]}]}]}
      AssertDescription: Workers may read only the S3 objects and secrets whose ARNs are in WorkerReads.
