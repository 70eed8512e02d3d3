# Bundled template of starburst:PrestoAlluxioCluster, version 7. The plugin sets the parameters. For a manual launch,
# those without a default are enough for a cluster that only its own nodes can reach: see AccessCidrs.
AWSTemplateFormatVersion: "2010-09-09"
Description: >-
  Trino or Presto with an Alluxio cache, a Hive metastore and Apache Superset, in one subnet. Clients connect to the
  PrestoCoordinatorURL output from the networks in AccessCidrs and ExternalAccessCidrs. Without AvailabilityZone, data
  stored on a node is lost with that node.
Metadata:
  # The plugin recognizes its stacks by this entry.
  Starburst: {"TemplateVersion":7}
  AWS::CloudFormation::Interface:
    ParameterGroups:
      - Label: {"default":"The cluster's VPC, subnet and access to AWS services."}
        Parameters:
          [VPC, Subnet, SecurityGroups, SelectedSubnetAutoAssignsPublicIp, TrustedCertificates]
      - Label: {"default":"Node counts, instance types and rolling updates."}
        Parameters:
          [WorkersCount, WorkerInstanceType, CoordinatorInstanceType, CoordinatorFallbackTypes,
          CapacityReservationGroup, HACoordinatorsCount, KeyName, SessionManager, IamInstanceProfile,
          PermissionsBoundary, NodePolicyArns, RolePath, ImageId, WorkerImageId, VolumeKmsKey]
      - Label: {"default":"Scales the workers with the query load."}
        Parameters:
          [AutoScalingMinimum, AutoScalingMaximum, AutoScalingSchedule, AutoScalingIdleStop]
      - Label: {"default":"Runs workers on lower-cost Spot Instances."}
        Parameters:
          [OnDemandPercentage, SpotInstanceTypes]
      - Label: {"default":"The encrypted root volume of every node."}
        Parameters:
          [RootVolumeSize, RootVolumeType]
      - Label: {"default":"An extra volume of each worker, mounted at /data."}
        Parameters:
          [WorkerVolumeSize, WorkerVolumeType, WorkerVolumeIOPS]
      - Label: {"default":"How rolling updates replace nodes."}
        Parameters:
          [UpdateStrategy]
      - Label: {"default":"The query engine: ports, access, configuration, distribution."}
        Parameters:
          [PrestoHttpPort, InternalTls, AllowExternalAccessOnHttp, ExternalAccessCidrs, LoadBalancerCidrs,
          AdditionalCoordinatorConfigurationURI, CoordinatorConfigurationSha256, AdditionalWorkersConfigurationURI,
          WorkerConfigurationSha256, BootstrapScriptURI, BootstrapScriptSha256, LicenseURI, LicenseSha256,
          ExchangeURI, Spill, SpoolingURI, SpoolingMode, PrestoDistribution, PrestoRelease, PrestoVersion,
          PrestoPackageURI, PrestoPackageSha256, DisabledGuards, Checks, ConfigOfNodes, ConfigOfCoordinators,
          ConfigOfWorkers, Maintenance]
      - Label: {"default":"HTTPS on the coordinators."}
        Parameters:
          [PrestoHttpsPort, PrestoHttpsCertificateSecretArn, CertificateArn]
      - Label: {"default":"The DNS name of the cluster."}
        Parameters:
          [DnsName, HostedZoneId]
      - Label: {"default":"Authentication: OpenID Connect for people, passwords for applications."}
        Parameters:
          [PasswordUsers]
      - Label: {"default":"OpenID Connect authentication."}
        Parameters:
          [OidcIssuer, OidcClientId, OidcSecretArn, OidcPrincipal, OidcScopes, OidcUserinfo, OidcAudiences]
      - Label: {"default":"Groups, grants and access rules."}
        Parameters:
          [UserGroups, UserGroupsURI, Grants, Admins, AccessRulesURI, AccessRulesSha256]
      - Label: {"default":"Groups from an LDAP directory."}
        Parameters:
          [LdapUrl, LdapBindDn, LdapSecretArn, LdapUserBase, LdapUserFilter, LdapGroupBase]
      - Label: {"default":"Limits of queries: run time, memory and queues."}
        Parameters:
          [LimitSeconds, LimitGiB, LimitQueues]
      - Label: {"default":"The cache: mode, root mount, properties, storage, distribution."}
        Parameters:
          [AlluxioMode, AlluxioS3RootMount, AlluxioPreload, AlluxioProperties, AlluxioSecretProperties,
          AlluxioSecretPropertiesSecretArn, AlluxioCidrs, AlluxioPackageURI, AlluxioPackageSha256]
      - Label: {"default":"Storage medium and size of the workers' cache."}
        Parameters:
          [AlluxioStorageMedium, AlluxioStoragePercent, AlluxioPercent]
      - Label: {"default":"The Hive metastore."}
        Parameters:
          [MetastoreType, MetastoreInstanceType, ExternalMetastoreHost, ExternalMetastorePort,
          ExternalRdbmsMetastoreUserName, ExternalRdbmsMetastorePassword, ExternalRdbmsMetastorePasswordSecretArn,
          ExternalRdbmsMetastoreDatabaseName, MetastoreTls, MySqlDownloadUrl, MySqlDriverSha256, GlueDatabases]
      - Label: {"default":"Access to S3 or to S3-compatible storage for the Hive catalog and the root mount."}
        Parameters:
          [S3Endpoint, S3AccessKey, S3AccessKeySecretArn, S3SecretKey, S3SecretKeySecretArn, DataBuckets,
          S3Encryption]
      - Label: {"default":"Metrics, logs and alarms."}
        Parameters:
          [EnableCloudWatchMetrics, LogRetentionDays, AlarmTopic]
      - Label: {"default":"A record of each query, in a log group that outlives the stack."}
        Parameters:
          [QueryLogDays]
      - Label: {"default":"The metrics of Trino and Alluxio, for Prometheus."}
        Parameters:
          [PrometheusCidrs]
      - Label: {"default":"Apache Superset."}
        Parameters:
          [LaunchSuperset, SupersetInstanceType, SupersetCidrs, SupersetPackageSha256]
      - Label: {"default":"The source of the software that nodes install."}
        Parameters:
          [PackageMirror]
      - Label: {"default":"The CloudFormation stack of the cluster."}
        Parameters:
          [BackupDays]
      - Label: {"default":"Trino catalogs by name, in addition to the built-in catalog `hive`."}
        Parameters:
          [Catalogs]
      - Label: {"default":"Computed by the plugin. For a manual launch, set these to match the values above."}
        Parameters:
          [AvailabilityZone, AccessCidrs, SubnetCidrs, CoordinatorReads, WorkerReads, MetastoreReads, SupersetReads,
          LastingKey, CatalogFiles, AlluxioWebPorts, CatalogsUseGlue, GlueWrites, WorkerMountVolume, SecretsRevision,
          MetastoreSecretsRevision]
      - Label: {"default":"Computed by the plugin. For a manual launch, you can keep the defaults."}
        Parameters:
          [VpcCidrs, NodeIsolation, VpcEndpoints, ClientAddress, ParallelBoot, RouteTables, LastingKeyArn,
          VolumeSizes, VolumeSnapshots, RootDeviceName, SupersetImageId, CatalogSecrets, CatalogPasswords,
          AlluxioPasswords, PasswordsRevision, CatalogManagement, GlueRegions, ManagedPolicies, TableBuckets,
          CoordinatorLaunchTags, WorkerLaunchTags, MetastoreLaunchTags, SupersetLaunchTags, WorkerCapacity,
          ScheduledWorkers1, ScheduledWorkers2, ScheduledWorkers3, ScheduledWorkers4, ScheduledWorkers5,
          ScheduledWorkers6, WorkersMaximum, WorkersMinInService, WorkersBatchSize, CoordinatorsMinInService,
          CoordinatorsBatchSize, CoordinatorsPause, NodeGeneration, SlotSets, BootTimeout, Drain, AccessRevision,
          RepairRevision, OptionsRevision, ResourceTypes]

Parameters:
  VPC:
    Description: >-
      ID of the cluster's VPC. Default: the VPC of `Subnet`.
    Type: "AWS::EC2::VPC::Id"
  Subnet:
    Description: >-
      ID of an existing subnet for all nodes.
    Type: "AWS::EC2::Subnet::Id"
  SecurityGroups:
    Description: >-
      Comma-separated IDs of up to four more security groups for the nodes, or `none`.
    Default: "none"
    Type: "CommaDelimitedList"
  SelectedSubnetAutoAssignsPublicIp:
    Description: >-
      `yes` if the subnet assigns public IP addresses.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  TrustedCertificates:
    Description: >-
      ARN of a Secrets Manager secret with CA certificates in PEM format, such as the Amazon RDS CA for your region.
      Trino, the metastore and Superset trust them in addition to the public CAs. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  WorkersCount:
    Description: >-
      Number of workers, 0 to 1000, not counting coordinators. Each runs Trino and Alluxio. Workers are drained before
      they are removed. Queries need at least one worker. A new cluster needs this input or `ec2.autoScaling`. If
      unset, it starts with `AutoScalingMinimum`, and at least one.
    MaxValue: 1000
    MinValue: 0
    Type: "Number"
  AutoScalingMinimum:
    Description: >-
      Minimum number of workers, 0 to 1000. Set this and `AutoScalingMaximum` to scale with the query load, starting
      from `WorkersCount`. If unset, the number stays at `WorkersCount`.
    AllowedPattern: "[0-9]*"
    ConstraintDescription: "a whole number without a unit, or nothing"
    Default: ""
    Type: "String"
  AutoScalingMaximum:
    Description: >-
      Maximum number of workers, 1 to 1000, even during a rolling update. If unset, autoscaling is disabled.
    AllowedPattern: "[0-9]*"
    ConstraintDescription: "a whole number without a unit, or nothing"
    Default: ""
    Type: "String"
  AutoScalingSchedule:
    Description: >-
      Used only by the plugin: the input from which it generated `ScheduledWorkers1` to 6, as JSON.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AutoScalingIdleStop:
    Description: >-
      Seconds without a query, at least 300, after which the workers scale to zero. The next query waits for a new
      worker. If unset, `AutoScalingMinimum` workers keep running.
    AllowedPattern: "[0-9]*"
    ConstraintDescription: "a whole number without a unit, or nothing"
    Default: ""
    Type: "String"
  OnDemandPercentage:
    Description: >-
      Percentage of workers that are On-Demand Instances, 0 to 100. The others are Spot Instances, which EC2 can
      reclaim with two minutes' notice. Default: no Spot Instances.
    AllowedPattern: "100|[0-9]{0,2}"
    ConstraintDescription: "a number from 0 to 100, or nothing"
    Default: ""
    Type: "String"
  SpotInstanceTypes:
    Description: >-
      Exactly five entries: worker instance types to use in addition to `WorkerInstanceType`, with `none` for each
      unused entry. Choose types of the same size. Has no effect without `OnDemandPercentage`.
    Default: "none,none,none,none,none"
    Type: "CommaDelimitedList"
  WorkerInstanceType:
    Description: >-
      EC2 instance type of the workers. Trino and the Alluxio worker share its memory.
    AllowedPattern: ".*"
    Default: "r4.4xlarge"
    Type: "String"
  CoordinatorInstanceType:
    Description: >-
      EC2 instance type of the coordinators. Trino and the Alluxio master share its memory.
    AllowedPattern: ".*"
    Default: "r4.4xlarge"
    Type: "String"
  CoordinatorFallbackTypes:
    Description: >-
      Exactly five entries: instance types that EC2 tries in this order if it has no capacity for
      `CoordinatorInstanceType`, and then `none` for each unused entry.
    Default: "none,none,none,none,none"
    Type: "CommaDelimitedList"
  CapacityReservationGroup:
    Description: >-
      ARN of a group of Capacity Reservations that coordinators use. If none fits or is free, a coordinator is an
      ordinary On-Demand Instance. If unset, coordinators use matching open reservations.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  HACoordinatorsCount:
    Description: >-
      Number of coordinators, 1 to 5. One is active and the others are on standby. Unless the cache is `embedded`,
      they are also Alluxio's masters, which need a quorum, so choose 1, 3 or 5.
    Default: 1
    MaxValue: 5
    MinValue: 1
    Type: "Number"
  KeyName:
    Description: >-
      Name of an existing EC2 key pair for SSH. If unset, no key is installed. `SessionManager` gives access without a
      key.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 255
    Type: "String"
  SessionManager:
    Description: >-
      Whether to allow access to the nodes through Session Manager, which needs no keys or open ports. The stack
      creates the required policy. In a subnet without internet access, also set `VpcEndpoints`.
    AllowedValues: ["yes","no"]
    Default: "no"
    Type: "String"
  IamInstanceProfile:
    Description: >-
      Name of an existing instance profile for the nodes. If unset, the stack creates roles and profiles with the
      permissions that the nodes need.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  PermissionsBoundary:
    Description: >-
      ARN of the permissions boundary for the IAM roles that the stack creates. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  NodePolicyArns:
    Description: >-
      Comma-separated ARNs of managed IAM policies for the roles of all nodes, or `none`.
    Default: "none"
    Type: "CommaDelimitedList"
  RolePath:
    Description: >-
      IAM path of the roles and instance profiles that the stack creates. Must start and end with a slash.
    AllowedPattern: "/([\\w+=,.@/-]*/)?"
    Default: "/"
    Type: "String"
  ImageId:
    Description: >-
      AMI of the nodes. It must match the coordinators' architecture. Default: the latest Amazon Linux 2023 for x86_64
      at the time each node starts.
    AllowedPattern: ".*"
    Default: "resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64"
    Type: "String"
  WorkerImageId:
    Description: >-
      AMI of the workers. It must match their architecture. Default: the latest Amazon Linux 2023 for x86_64, even if
      `ImageId` is set.
    AllowedPattern: ".*"
    Default: "resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64"
    Type: "String"
  RootVolumeSize:
    Description: >-
      Size of the root volume of every node in GiB, 8 to 16384; the volume is encrypted.
    Default: 50
    MaxValue: 16384
    MinValue: 8
    Type: "Number"
  RootVolumeType:
    Description: >-
      EBS type of the root volume of every node: `gp3` or `gp2`.
    AllowedValues: ["gp3","gp2"]
    Default: "gp3"
    Type: "String"
  VolumeKmsKey:
    Description: >-
      KMS key that encrypts the nodes' volumes: an ID, an ARN, or an alias such as `alias/analytics`. Volumes that
      outlive their nodes use `LastingKey` instead. Default: the AWS managed key for EBS.
    AllowedPattern: ".*"
    Default: "alias/aws/ebs"
    Type: "String"
  WorkerVolumeSize:
    Description: >-
      Size in GiB of an extra encrypted volume on each worker, mounted at `/data`, 4 to 16384. The minimum is 10 for
      `io1` and 125 for `st1`. If unset, workers have no extra volume.
    AllowedPattern: "[0-9]*"
    ConstraintDescription: "a whole number without a unit, or nothing"
    Default: ""
    Type: "String"
  WorkerVolumeType:
    Description: >-
      EBS type of the extra volume: `gp3`, `gp2`, `io1`, `io2` or `st1`.
    AllowedValues: ["gp3","gp2","io1","io2","st1"]
    Default: "gp3"
    Type: "String"
  WorkerVolumeIOPS:
    Description: >-
      Provisioned IOPS of the extra volume, 100 to 64000. Required for `io1` and `io2`, and optional for `gp3` (at
      least 3000). Default: the `gp3` baseline.
    AllowedPattern: "[0-9]*"
    ConstraintDescription: "a whole number without a unit, or nothing"
    Default: ""
    Type: "String"
  UpdateStrategy:
    Description: >-
      `blueGreen` adds a second set of slots. Set it in a separate update before you raise NodeGeneration.
    AllowedValues: ["rolling","blueGreen"]
    Default: "rolling"
    Type: "String"
  PrestoHttpPort:
    Description: >-
      HTTP port of coordinators and workers, 1 to 65535: web interface, JDBC and REST.
    Default: 8080
    MaxValue: 65535
    MinValue: 1
    Type: "Number"
  PrestoHttpsPort:
    Description: >-
      HTTPS port of the coordinators, 1 to 65535. Has no effect without a certificate. With `InternalTls`, workers use
      it too, and changing it restarts the cluster.
    Default: 8443
    MaxValue: 65535
    MinValue: 1
    Type: "Number"
  PrestoHttpsCertificateSecretArn:
    Description: >-
      ARN of a Secrets Manager secret with the certificate chain and private key in PEM format. Turning HTTPS on or
      off replaces the coordinators. Default: no HTTPS, unless `CertificateArn` is set.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  CertificateArn:
    Description: >-
      ARN of an exportable AWS Certificate Manager certificate to use instead of a secret. Renewals are applied
      automatically. Turning HTTPS on or off replaces the coordinators. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  DnsName:
    Description: >-
      DNS name of the cluster, used in `PrestoCoordinatorURL`. The certificate must be valid for it. With
      authentication enabled, changing it replaces the Superset node. If unset, clients use the IP address.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  HostedZoneId:
    Description: >-
      Route 53 hosted zone in which the stack creates a record that points the DNS name at `PrestoAddress`. If unset,
      create the record yourself.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  OidcIssuer:
    Description: >-
      Issuer URL of the OpenID Connect identity provider, exactly as it publishes it. If unset, OpenID Connect is
      disabled.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  OidcClientId:
    Description: >-
      Client ID of the cluster at the identity provider; required for OpenID Connect. The client's redirect URI is
      `PrestoCoordinatorURL` followed by `/oauth2/callback`.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 255
    Type: "String"
  OidcSecretArn:
    Description: >-
      ARN of a Secrets Manager secret with the client secret; required for OpenID Connect. Use a plaintext secret, a
      JSON secret with the key `client_secret`, or `ARN:key::` to select another key.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  OidcPrincipal:
    Description: >-
      The claim to use as the Trino user name, such as `email`. Choose one that users cannot change themselves.
    AllowedPattern: ".*"
    Default: "sub"
    MaxLength: 128
    Type: "String"
  OidcScopes:
    Description: >-
      Comma-separated scopes that Trino requests. With `offline_access`, it refreshes tokens. Default: `openid`, plus
      `email` or `profile` if `OidcPrincipal` is `email` or `preferred_username`.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  OidcUserinfo:
    Description: >-
      Whether Trino validates each access token with the identity provider. Otherwise the token must be a JWT, which
      Trino validates itself.
    AllowedValues: ["yes","no"]
    Default: "yes"
    Type: "String"
  OidcAudiences:
    Description: >-
      Up to 10 additional audiences or client IDs whose access tokens are accepted, such as those of a BI tool. If
      unset, only tokens issued for `OidcClientId` are accepted.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  PasswordUsers:
    Description: >-
      Users who log in with a password, as JSON: {"etl":{"passwordSecretArn":"arn:..."}}. Add each secret to
      `CoordinatorReads`. Turning password authentication on or off replaces the coordinators. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  UserGroups:
    Description: >-
      The members of each group, as JSON: {"analysts":["ada","ben"]}. Default: no groups.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  UserGroupsURI:
    Description: >-
      `s3://` URI of a file with one `GROUP:USER,USER` per line. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  Grants:
    Description: >-
      Access to tables, as JSON: [{"group":"analysts","allow":"read","tables":"lake.sales.*"}]. All other access is
      denied. Without grants or access rules, every authenticated user has full access.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  Admins:
    Description: >-
      With Grants: who sees and kills all queries, as JSON: [{"user":"ada"},{"group":"platform"}].
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AccessRulesURI:
    Description: >-
      `s3://` URI of a JSON file with Trino's system access control rules, instead of `Grants`. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AccessRulesSha256:
    Description: >-
      SHA-256 of the file at the `s3://` URI in `AccessRulesURI`, in hexadecimal. Nodes reject a file that does not
      match. If unset, nodes do not check it.
    AllowedPattern: "([0-9a-fA-F]{64})?"
    Default: ""
    Type: "String"
  LdapUrl:
    Description: >-
      `ldaps://` or `ldap://` URL of the server that knows each user's groups. Default: no LDAP.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 128
    Type: "String"
  LdapBindDn:
    Description: >-
      Distinguished name of the account that searches the directory; required for LDAP.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 200
    Type: "String"
  LdapSecretArn:
    Description: >-
      ARN of a Secrets Manager secret with that account's password; required for LDAP.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  LdapUserBase:
    Description: >-
      Base of the search for users; required for LDAP.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 200
    Type: "String"
  LdapUserFilter:
    Description: >-
      Filter that finds a user, with `{0}` for the user name. Default: `(uid={0})`.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 200
    Type: "String"
  LdapGroupBase:
    Description: >-
      Base of the search for groups that have the user as a `member`. It is required for LDAP.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 200
    Type: "String"
  InternalTls:
    Description: >-
      Whether Trino encrypts the traffic between its nodes. It needs a certificate and `DnsName`.
    AllowedValues: ["yes","no"]
    Default: "no"
    Type: "String"
  AllowExternalAccessOnHttp:
    Description: >-
      Whether the network in `ExternalAccessCidrs` can reach Trino's port (the HTTPS port if a certificate is set).
      Otherwise only the networks in `AccessCidrs` can.
    AllowedValues: ["yes","no"]
    Default: "no"
    Type: "String"
  ExternalAccessCidrs:
    Description: >-
      One network in CIDR notation that can reach Trino from outside the subnet. Required with
      `AllowExternalAccessOnHttp`. Put additional networks in `AccessCidrs`.
    Default: ""
    Type: "CommaDelimitedList"
  LoadBalancerCidrs:
    Description: >-
      Up to ten networks of HTTP load balancers, in CIDR notation. They can reach Trino, which takes each client's
      address from their header `X-Forwarded-For`. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AdditionalCoordinatorConfigurationURI:
    Description: >-
      Coordinator configuration: the `s3://` URI of a zip archive with `etc/` at its root. Default: only the
      preconfigured files.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  CoordinatorConfigurationSha256:
    Description: >-
      SHA-256 of the archive at the `s3://` URI in `AdditionalCoordinatorConfigurationURI`, in hexadecimal. Nodes
      reject a file that does not match. If unset, nodes do not check it.
    AllowedPattern: "([0-9a-fA-F]{64})?"
    Default: ""
    Type: "String"
  AdditionalWorkersConfigurationURI:
    Description: >-
      Worker configuration: the `s3://` URI of a zip archive with `etc/` at its root. Default: only the preconfigured
      files.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  WorkerConfigurationSha256:
    Description: >-
      SHA-256 of the archive at the `s3://` URI in `AdditionalWorkersConfigurationURI`, in hexadecimal. Nodes reject a
      file that does not match. If unset, nodes do not check it.
    AllowedPattern: "([0-9a-fA-F]{64})?"
    Default: ""
    Type: "String"
  BootstrapScriptURI:
    Description: >-
      `s3://` URI of a Bash script that every node runs before Trino starts, with `coordinator` or `worker` as its
      argument. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  BootstrapScriptSha256:
    Description: >-
      SHA-256 of the script at the `s3://` URI in `BootstrapScriptURI`, in hexadecimal. Nodes reject a file that does
      not match. If unset, nodes do not check it.
    AllowedPattern: "([0-9a-fA-F]{64})?"
    Default: ""
    Type: "String"
  LicenseURI:
    Description: >-
      `s3://` URI of a Starburst license file, for distributions that need one. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  LicenseSha256:
    Description: >-
      SHA-256 of the file in `LicenseURI`, in hexadecimal. Nodes reject a file that does not match. If unset, nodes do
      not check it.
    AllowedPattern: "([0-9a-fA-F]{64})?"
    Default: ""
    Type: "String"
  ExchangeURI:
    Description: >-
      S3 folder for the data that workers exchange. Enables fault-tolerant execution: if a worker is lost, Trino
      retries its tasks and queries continue. If unset, those queries fail.
    AllowedPattern: "s3://[^/\\s]+/.*|"
    Default: ""
    Type: "String"
  Spill:
    Description: >-
      Whether joins, aggregations, sorts and windows that exceed a worker's memory go on with its disk. Needs
      `WorkerVolumeSize`, or a cache on the instance store.
    AllowedValues: ["yes","no"]
    Default: "no"
    Type: "String"
  SpoolingURI:
    Description: >-
      S3 folder for large results, which clients then fetch faster. It must be outside the root mount and the data
      buckets. If unset, results pass through the coordinator as plain JSON.
    AllowedPattern: "s3://[^/\\s]+/.*|"
    Default: ""
    Type: "String"
  SpoolingMode:
    Description: >-
      Where clients fetch the results of `SpoolingURI`: from the `coordinator`, or with `storage` from S3, which they
      must then reach.
    AllowedValues: ["coordinator","storage"]
    Default: "coordinator"
    Type: "String"
  PrestoDistribution:
    Description: >-
      The query engine: `trino`, `prestodb`, or `prestosql`, which needs `PrestoPackageURI`. A node fails its boot if
      the package contains another one. If unset, nodes run Trino, or whatever that package contains.
    AllowedValues: ["","trino","prestodb","prestosql"]
    Default: ""
    Type: "String"
  PrestoRelease:
    Description: >-
      PrestoDB release to install, such as 0.296, if `PrestoDistribution` is `prestodb`. If empty, nodes install
      0.287, which needs the `AlluxioMode` `cluster`.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  PrestoVersion:
    Description: >-
      Trino release to install, unless `PrestoDistribution` or `PrestoPackageURI` selects another engine or build. If
      empty, nodes install 476.
    AllowedPattern: "[0-9]*"
    ConstraintDescription: "a whole number without a unit, or nothing"
    Default: "483"
    Type: "String"
  PrestoPackageURI:
    Description: >-
      URI of the distribution to install, a `.tar.gz` archive with `bin/launcher` (Trino, Starburst, PrestoSQL,
      PrestoDB). Default: the distribution that the template pins.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  PrestoPackageSha256:
    Description: >-
      SHA-256 of the engine's archive, in hexadecimal. Nodes check it before they install the archive. If unset, nodes
      check only Trino 476, 483 and 484, and PrestoDB 0.287 and 0.296.
    AllowedPattern: "([0-9a-fA-F]{64})?"
    Default: ""
    Type: "String"
  DisabledGuards:
    Description: >-
      Guards against wrong results and lost data that nodes do without. A node fails its boot if it cannot add a guard
      to the engine, as can happen with `PrestoPackageURI` or an untested release. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  Checks:
    Description: >-
      Queries that must succeed on the nodes of a new generation, as JSON: ["SELECT 1"]. Default: none.
    Default: ""
    Type: "String"
  ConfigOfNodes:
    Description: >-
      Lines of `config.properties` for all nodes, as a JSON object. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  ConfigOfCoordinators:
    Description: >-
      Like `ConfigOfNodes`, for coordinators. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  ConfigOfWorkers:
    Description: >-
      Like `ConfigOfNodes`, for workers. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  LimitSeconds:
    Description: >-
      Seconds after which a query is stopped. Default: no limit.
    AllowedPattern: "[0-9]*"
    ConstraintDescription: "a whole number without a unit, or nothing"
    Default: ""
    Type: "String"
  LimitGiB:
    Description: >-
      Memory in GiB, 1 to 100000, that one query may use on all workers together. Default: no limit.
    AllowedPattern: "[0-9]*"
    ConstraintDescription: "a whole number without a unit, or nothing"
    Default: ""
    Type: "String"
  LimitQueues:
    Description: >-
      Limits per user or group, as JSON: [{"group":"bi","maxRunning":4}]. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  Maintenance:
    Description: >-
      Iceberg tables that the cluster keeps compact, as a JSON list of objects. Each has the pattern `tables`, and
      optionally `schedule`, `expireSnapshotsAfterDays` and `removeOrphansAfterDays`. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AlluxioMode:
    Description: >-
      Where the cache runs: `embedded` in the engine, from Trino 464 and PrestoDB 0.288 on, `cluster` in Alluxio's
      servers, and `tiered` in both, with Alluxio holding the folders of `AlluxioPreload`. `cluster` works with every
      engine, but allows no blue/green update.
    AllowedValues: ["tiered","cluster","embedded"]
    Default: "tiered"
    Type: "String"
  AlluxioS3RootMount:
    Description: >-
      Existing S3 location to mount at the root of Alluxio, as `s3://bucket/directory` or `s3://bucket/`. The nodes
      read and write there.
    AllowedPattern: "s3://[^/\\s]+/.*"
    Type: "String"
  AlluxioPreload:
    Description: >-
      Folders below `AlluxioS3RootMount` that the cluster keeps loaded, the most important first. The first folder
      raises the default of `AlluxioPercent`, which replaces the workers. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AlluxioProperties:
    Description: >-
      Alluxio site properties as KEY=VALUE,KEY=VALUE. Escape a comma in a value as \u002c. They override the
      preconfigured properties. Put secret values in `AlluxioSecretProperties`. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AlluxioSecretProperties:
    Description: >-
      Alluxio site properties with secret values, as KEY=VALUE,KEY=VALUE. Set either this or
      `AlluxioSecretPropertiesSecretArn`.
    AllowedPattern: ".*"
    Default: ""
    NoEcho: true
    Type: "String"
  AlluxioSecretPropertiesSecretArn:
    Description: >-
      ARN of an existing Secrets Manager secret that contains secret site properties as a JSON object. Set either this
      or `AlluxioSecretProperties`.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AlluxioCidrs:
    Description: >-
      Two networks in CIDR notation that can reach Alluxio's web ports 19999 and 30000 from outside the subnet. Fill
      unused entries with loopback networks. The ports have no authentication, and expose file names, settings and
      logs.
    Default: "127.0.0.1/32,127.0.0.2/32"
    Type: "CommaDelimitedList"
  AlluxioPackageURI:
    Description: >-
      URI of the Alluxio 2.x distribution to install, a `.tar.gz` archive. Default: the distribution that the template
      pins.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AlluxioPackageSha256:
    Description: >-
      SHA-256 of `AlluxioPackageURI` in hexadecimal, which nodes check before they install it. If unset, nodes check
      only the distribution that the template pins.
    AllowedPattern: "([0-9a-fA-F]{64})?"
    Default: ""
    Type: "String"
  AlluxioStorageMedium:
    Description: >-
      Where workers keep cached blocks: `memory`, `instanceStore` (the local disks of the instance type), or `volume`
      (`WorkerVolumeSize`).
    AllowedValues: ["memory","instanceStore","volume"]
    Default: "memory"
    Type: "String"
  AlluxioStoragePercent:
    Description: >-
      Percentage of the storage medium to use for the cache, 1 to 95. Default: 33 for memory, 90 for disks, or 50 with
      `Spill`.
    AllowedPattern: "[0-9]*"
    ConstraintDescription: "a whole number without a unit, or nothing"
    Default: ""
    Type: "String"
  AlluxioPercent:
    Description: >-
      Percentage of a `tiered` cache that Alluxio gets, 1 to 90; Trino's cache gets the rest. Default: 50 with
      `AlluxioPreload`, otherwise 1.
    AllowedPattern: "[0-9]*"
    ConstraintDescription: "a whole number without a unit, or nothing"
    Default: ""
    Type: "String"
  MetastoreType:
    Description: >-
      Metastore of the Hive catalog: `none` (no Hive catalog), `standalone` (a node with its own database), `glue`
      (AWS Glue), `mysql` or `postgresql` (a node that uses your database), or `external` (your metastore service).
    AllowedValues: ["none","standalone","glue","mysql","postgresql","external"]
    Default: "none"
    Type: "String"
  MetastoreInstanceType:
    Description: >-
      Instance type of the metastore node. It must have the architecture of `ImageId`.
    AllowedPattern: ".*"
    Default: "m5.large"
    Type: "String"
  ExternalMetastoreHost:
    Description: >-
      Host of the database (for `mysql` and `postgresql`) or of the metastore (for `external`), without a port.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  ExternalMetastorePort:
    Description: >-
      Port of the database or metastore, 0 to 65535. 0 means 3306 for `mysql`, 5432 for `postgresql` and 9083 for
      `external`.
    Default: 0
    MaxValue: 65535
    MinValue: 0
    Type: "Number"
  ExternalRdbmsMetastoreUserName:
    Description: >-
      Database user name; required for `mysql` and `postgresql`.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 63
    Type: "String"
  ExternalRdbmsMetastorePassword:
    Description: >-
      Password of the database user. Set either this or `ExternalRdbmsMetastorePasswordSecretArn`.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 1024
    NoEcho: true
    Type: "String"
  ExternalRdbmsMetastorePasswordSecretArn:
    Description: >-
      ARN of an existing Secrets Manager secret whose value is the password. Set either this or
      `ExternalRdbmsMetastorePassword`.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  ExternalRdbmsMetastoreDatabaseName:
    Description: >-
      Name of an existing database; required for `mysql` and `postgresql`. Its tables are created if missing.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 64
    Type: "String"
  MetastoreTls:
    Description: >-
      TLS mode of the database connection. `verify` requires TLS and verifies the certificate and host name; see
      `TrustedCertificates`. `require` requires TLS without verification. `off` disables TLS. Default: `verify`.
    AllowedValues: ["","verify","require","off"]
    Default: ""
    Type: "String"
  MySqlDownloadUrl:
    Description: >-
      URI of the MySQL JDBC driver, for `mysql` only. Default: a publicly available driver.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  MySqlDriverSha256:
    Description: >-
      SHA-256 of the driver in `MySqlDownloadUrl`, in hexadecimal. Nodes reject a file that does not match. If unset,
      nodes check only the default driver.
    AllowedPattern: "([0-9a-fA-F]{64})?"
    Default: ""
    Type: "String"
  GlueDatabases:
    Description: >-
      Up to 1000 AWS Glue databases that the nodes may read and change, for `glue` and catalogs that use it. `*` is a
      wildcard, as in `sales_*`. The first and the last one replace the coordinators. Default: nodes read all
      databases and change none.
    Default: "*"
    Type: "CommaDelimitedList"
  S3Endpoint:
    Description: >-
      URL of an S3-compatible endpoint for the Hive catalog and the root mount. Default: Amazon S3 in the region of
      the cluster.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  S3AccessKey:
    Description: >-
      Access key for the Hive catalog and the root mount. Requires a secret key. If unset, the nodes use their role.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 128
    NoEcho: true
    Type: "String"
  S3AccessKeySecretArn:
    Description: >-
      ARN of an existing Secrets Manager secret whose value is the access key. Set either this or `S3AccessKey`.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  S3SecretKey:
    Description: >-
      Secret key for the Hive catalog and the root mount. Requires an access key. If unset, the nodes use their role.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 256
    NoEcho: true
    Type: "String"
  S3SecretKeySecretArn:
    Description: >-
      ARN of an existing Secrets Manager secret whose value is the secret key. Set either this or `S3SecretKey`.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  DataBuckets:
    Description: >-
      Comma-separated names of up to 10 additional buckets whose tables queries can read and write, or `none`. The
      nodes' roles get access to all objects in them.
    Default: "none"
    Type: "CommaDelimitedList"
  S3Encryption:
    Description: >-
      Encryption that every write to S3 requests, for buckets whose policy demands it: `AES256` for keys that S3
      manages, or the ARN of a KMS key. A catalog's own setting wins. If unset, each bucket's default applies.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  Catalogs:
    Description: >-
      Used only by the plugin: the input from which it generated `CatalogFiles`, as JSON.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  EnableCloudWatchMetrics:
    Description: >-
      Whether the nodes publish metrics to CloudWatch and the stack creates a dashboard. CloudWatch charges for both.
    AllowedValues: ["yes","no"]
    Default: "no"
    Type: "String"
  LogRetentionDays:
    Description: >-
      How many days CloudWatch keeps the logs of the nodes; one of 1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365,
      400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288, 3653.
    AllowedValues: [1,3,5,7,14,30,60,90,120,150,180,365,400,545,731,1096,1827,2192,2557,2922,3288,3653]
    Default: 30
    Type: "Number"
  AlarmTopic:
    Description: >-
      ARN of the SNS topic for the cluster's alarms. If unset, no alarms are sent.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  QueryLogDays:
    Description: >-
      Number of days that CloudWatch keeps the query log. Accepts the same values as `LogRetentionDays`. Turning the
      log on or off replaces the coordinators. If unset, queries are not logged.
    AllowedPattern: "[0-9]*"
    AllowedValues: ["","1","3","5","7","14","30","60","90","120","150","180","365","400","545","731","1096","1827","2192","2557","2922","3288","3653"]
    ConstraintDescription: "a whole number without a unit, or nothing"
    Default: ""
    Type: "String"
  PrometheusCidrs:
    Description: >-
      Up to ten networks in CIDR notation that can read the metrics of coordinators and workers on port 39992, without
      a login. Turning this on or off replaces these nodes. Default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  LaunchSuperset:
    Description: >-
      Whether the stack has a node with Apache Superset.
    AllowedValues: ["yes","no"]
    Default: "no"
    Type: "String"
  SupersetInstanceType:
    Description: >-
      EC2 instance type of the Superset node. Has no effect unless `LaunchSuperset` is on.
    AllowedPattern: ".*"
    Default: "m5.large"
    Type: "String"
  SupersetCidrs:
    Description: >-
      Two networks in CIDR notation that can reach Superset's login page on port 8088 from outside the subnet. The
      connection is unencrypted HTTP. Fill unused entries with loopback networks.
    Default: "127.0.0.1/32,127.0.0.2/32"
    Type: "CommaDelimitedList"
  SupersetPackageSha256:
    Description: >-
      SHA-256 of the archive of Superset's Python packages in `PackageMirror`, in hexadecimal. Nodes reject a file
      that does not match. Default: the checksum listed in the mirror.
    AllowedPattern: "([0-9a-fA-F]{64})?"
    Default: ""
    Type: "String"
  PackageMirror:
    Description: >-
      `s3://` prefix of a package mirror, with a manifest and the SHA-256 of every artifact. Required if the nodes
      have no internet access. Default: the public sources.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  BackupDays:
    Description: >-
      How many daily snapshots are kept of the volumes of a `standalone` metastore and of Superset, up to 1000. With
      0, none are taken.
    Default: 7
    MaxValue: 1000
    MinValue: 0
    Type: "Number"
  VpcCidrs:
    Description: >-
      Five IPv4 networks of the VPC that can reach the stack's VPC endpoints. Fill unused entries with loopback
      networks. By default, only the nodes can.
    Default: "127.0.0.1/32,127.0.0.2/32,127.0.0.3/32,127.0.0.4/32,127.0.0.5/32"
    Type: "CommaDelimitedList"
  AvailabilityZone:
    Description: >-
      Availability Zone of the subnet. Without it, no volume outlives its node.
    Default: ""
    Type: "String"
  AccessCidrs:
    Description: >-
      Ten networks that can reach Trino: the subnet's, then all external ones except the first, which comes from
      ExternalAccessCidrs. All ten are required: for one network, replace the first entry and keep the other nine.
    Default: "127.0.0.2/32,127.0.0.3/32,127.0.0.4/32,127.0.0.5/32,127.0.0.6/32,127.0.0.7/32,127.0.0.8/32,127.0.0.9/32,127.0.0.10/32,127.0.0.11/32"
    Type: "CommaDelimitedList"
  SubnetCidrs:
    Description: >-
      The subnet's network, twice: for access to the web ports of Alluxio and of Superset. Use a loopback network if
      the parameter for that port already lists the subnet.
    Default: "127.0.0.8/32,127.0.0.9/32"
    Type: "CommaDelimitedList"
  NodeIsolation:
    Description: >-
      `yes` gives each role a security group that opens only its ports. With four groups in SecurityGroups, no more
      can be attached: `no` opens all ports between nodes. An update from `no` or from an older template needs
      `pending`, which does both, until the old nodes are gone.
    Default: "yes"
    Type: "String"
  VpcEndpoints:
    Description: >-
      `yes` or `no` for the VPC endpoints of s3, cloudformation, ec2, autoscaling, secretsmanager, logs, monitoring,
      glue, ssm, ssmmessages, in this order. None is created by default, because an endpoint reroutes its service for
      the whole VPC. Use `unknown` for monitoring if nodes may be unable to reach it: alarms then count instances.
    Default: "no,no,no,no,no,no,no,no,no,no"
    Type: "CommaDelimitedList"
  ClientAddress:
    Description: >-
      Address at which clients reach the coordinators of an existing stack. A coordinator may have moved it to another
      slot.
    Default: ""
    Type: "String"
  ParallelBoot:
    Description: >-
      `yes` launches the workers of a new stack while its coordinators boot. The failure of a coordinator then appears
      as that of the workers. The nodes' role must allow ec2:CreateTags.
    AllowedValues: ["no","yes"]
    Default: "no"
    Type: "String"
  RouteTables:
    Description: >-
      Route tables for the S3 gateway endpoint: the configured ones, or else the subnet's. With `none`, the endpoint
      is not created.
    Default: "none"
    Type: "CommaDelimitedList"
  CoordinatorReads:
    Description: >-
      ARNs of the S3 objects and secrets that coordinators read and of the roles that catalogs assume, or `none`. Use
      `arn:PARTITION:s3:::bucket/key` for each s3:// URI, and append `/*` for the mirror.
    Default: "none"
    Type: "CommaDelimitedList"
  WorkerReads:
    Description: >-
      Like CoordinatorReads, for the workers.
    Default: "none"
    Type: "CommaDelimitedList"
  MetastoreReads:
    Description: >-
      Like CoordinatorReads, for the metastore node.
    Default: "none"
    Type: "CommaDelimitedList"
  SupersetReads:
    Description: >-
      Like CoordinatorReads, for the Superset node.
    Default: "none"
    Type: "CommaDelimitedList"
  LastingKey:
    Description: >-
      KMS key of the volumes that outlive their nodes. It is fixed when the cluster is created, because EBS cannot
      change a volume's key.
    Default: "alias/aws/ebs"
    Type: "String"
  LastingKeyArn:
    Description: >-
      The ARN of LastingKey, which the volumes then name instead. Drift detection reports an alias as a difference.
    Default: ""
    Type: "String"
  VolumeSizes:
    Description: >-
      The GiB of the volumes of the metastore, of Superset, of five journals and of five green ones. EBS cannot shrink
      a volume.
    Default: "20,20,10,10,10,10,10,10,10,10,10,10"
    Type: "CommaDelimitedList"
  VolumeSnapshots:
    Description: >-
      The snapshots that fill the volumes of the metastore and of Superset, or none for each. An entry must not change
      while its volume exists.
    Default: "none,none"
    Type: "CommaDelimitedList"
  RootDeviceName:
    Description: >-
      Device name of the image's root volume.
    Default: "/dev/xvda"
    Type: "String"
  SupersetImageId:
    Description: >-
      Image of the Superset node: ImageId when it suits the instance type, else the newest Amazon Linux 2023 of that
      architecture, resolved once.
    Default: "resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64"
    Type: "String"
  CatalogFiles:
    Description: >-
      Property files of the additional Trino catalogs: `[NAME]` starts a file, and a vertical bar ends each line.
      Nodes expand `!s3`, `!glue` and `!metastore`. For `!login ARN USER` they write a file with that user and the
      password from that secret.
    Default: ""
    Type: "String"
  CatalogSecrets:
    Description: >-
      ARNs, separated by commas, of the secrets that CatalogFiles refers to. The name of each variable ends with the
      first eight digits of the ARN's SHA-256.
    Default: ""
    Type: "String"
  CatalogPasswords:
    Description: >-
      Values of catalog properties that contain a password, as a JSON object keyed by the variable names in
      CatalogFiles.
    Default: ""
    NoEcho: true
    Type: "String"
  AlluxioPasswords:
    Description: >-
      Properties of Alluxio that contain a password, as KEY=VALUE,KEY=VALUE.
    Default: ""
    NoEcho: true
    Type: "String"
  PasswordsRevision:
    Description: >-
      A counter that changes with CatalogPasswords and AlluxioPasswords; while it is empty, nodes get neither.
    Default: ""
    Type: "String"
  AlluxioWebPorts:
    Description: >-
      `open`, or `closed` to everything but the nodes. The ports have no authentication and show every property that
      Alluxio does not recognize as a credential, so close them if you set secret properties or a login.
    Default: "open"
    Type: "String"
  CatalogManagement:
    Description: >-
      With `dynamic`, Trino applies changes to CatalogFiles while running. With `static`, they replace the
      coordinators and workers.
    AllowedValues: ["static","dynamic"]
    Default: "static"
    Type: "String"
  CatalogsUseGlue:
    Description: >-
      `yes` if a catalog uses AWS Glue. This gives the nodes access to Glue.
    AllowedValues: ["no","yes"]
    Default: "no"
    Type: "String"
  GlueWrites:
    Description: >-
      `yes` lets the nodes change the databases in GlueDatabases. A change replaces the coordinators.
    AllowedValues: ["no","yes"]
    Default: "no"
    Type: "String"
  GlueRegions:
    Description: >-
      Comma-separated list of other regions in which the nodes may use AWS Glue, or `none`.
    Default: "none"
    Type: "String"
  ManagedPolicies:
    Description: >-
      Used only by the plugin: the layout of the managed policies that it added for long lists.
    Default: ""
    Type: "String"
  TableBuckets:
    Description: >-
      ARNs of the table buckets and tables in Amazon S3 Tables that catalogs use, or `none`.
    Default: "none"
    Type: "CommaDelimitedList"
  CoordinatorLaunchTags:
    Description: >-
      Used only by the plugin: the tags that it wrote to the coordinators' launch template, as JSON. They change when
      the nodes are replaced.
    Default: ""
    Type: "String"
  WorkerLaunchTags:
    Description: >-
      Like CoordinatorLaunchTags, for the workers.
    Default: ""
    Type: "String"
  MetastoreLaunchTags:
    Description: >-
      Like CoordinatorLaunchTags, for the metastore node.
    Default: ""
    Type: "String"
  SupersetLaunchTags:
    Description: >-
      Like CoordinatorLaunchTags, for the Superset node.
    Default: ""
    Type: "String"
  WorkerMountVolume:
    Description: >-
      `yes` when workers have the extra volume of WorkerVolumeSize.
    AllowedValues: ["no","yes"]
    Default: "no"
    Type: "String"
  WorkerCapacity:
    Description: >-
      First the number of Trino threads on the smallest worker, by default two per vCPU, which scaling needs. Then the
      MiB that a fault-tolerant task reserves.
    Default: "32,5120"
    Type: "CommaDelimitedList"
  ScheduledWorkers1:
    Description: >-
      A schedule entry: recurrence, time zone and minimum size of the worker group, such as `30 7 * *
      MON-FRI|Europe/Berlin|4`. Entries keep their position, because EC2 Auto Scaling rejects two with the same next
      start time.
    Default: ""
    Type: "String"
  ScheduledWorkers2:
    Description: >-
      Second schedule entry.
    Default: ""
    Type: "String"
  ScheduledWorkers3:
    Description: >-
      Third schedule entry.
    Default: ""
    Type: "String"
  ScheduledWorkers4:
    Description: >-
      Fourth schedule entry.
    Default: ""
    Type: "String"
  ScheduledWorkers5:
    Description: >-
      Fifth schedule entry.
    Default: ""
    Type: "String"
  ScheduledWorkers6:
    Description: >-
      Sixth schedule entry.
    Default: ""
    Type: "String"
  WorkersMaximum:
    Description: >-
      Maximum size of the worker group without autoscaling: worker count plus batch size, and at least the current
      size.
    Default: 1100
    Type: "Number"
  WorkersMinInService:
    Description: >-
      Workers that stay in service during a rolling update: minInService, else the worker count; 0 in an update that
      restarts the cluster.
    Default: 0
    Type: "Number"
  WorkersBatchSize:
    Description: >-
      Workers replaced at once: maxBatchSize, with a percentage rounded down to at least 1; all workers in an update
      that restarts the cluster.
    Default: 1
    Type: "Number"
  CoordinatorsMinInService:
    Description: >-
      Coordinators that stay in service during a rolling update: all but one; 0 in an update that restarts the
      cluster.
    Default: 0
    Type: "Number"
  CoordinatorsBatchSize:
    Description: >-
      Coordinators replaced at once: 1; all in an update that restarts the cluster.
    Default: 1
    Type: "Number"
  CoordinatorsPause:
    Description: >-
      How long a rolling update waits for a new coordinator: boot plus drain timeout, at most PT1H. Its slot may be in
      use until the old coordinator has drained.
    Default: "PT45M"
    Type: "String"
  NodeGeneration:
    Description: >-
      Number of blue/green updates so far. Raising it by one creates new groups of coordinators and workers, which
      take over from the old ones. Never lower it, and never raise it while AlluxioMode is `cluster`.
    Default: 0
    Type: "Number"
  SlotSets:
    Description: >-
      First `green` if NodeGeneration is odd, else `blue`. Then the value that this had when the cluster got its
      Elastic IP address, or the ID of the network interface that had the client address then.
    Default: "blue,blue"
    Type: "CommaDelimitedList"
  BootTimeout:
    Description: >-
      How long a node may take to boot, as ISO 8601 duration.
    Default: "PT15M"
    Type: "String"
  Drain:
    Description: >-
      First how long a terminating node may take to drain, in seconds. Then the action when that time expires:
      `terminate` or `fail`.
    Default: "1800,terminate"
    Type: "CommaDelimitedList"
  SecretsRevision:
    Description: >-
      Must change whenever the S3 keys or secret Alluxio properties do, or nodes keep the old ones. The plugin uses a
      counter or the version IDs of the secrets, and never derives it from a secret value.
    Default: ""
    Type: "String"
  MetastoreSecretsRevision:
    Description: >-
      Like SecretsRevision, for the password of the metastore database.
    Default: ""
    Type: "String"
  AccessRevision:
    Description: >-
      A counter that changes with the certificate, users, groups and rules. Coordinators report the revision they have
      applied in a tag.
    Default: ""
    Type: "String"
  RepairRevision:
    Description: >-
      `0` or `1`. A change makes CloudFormation write the shared IAM policies and the DNS record again, which restores
      deleted ones.
    Default: 0
    Type: "Number"
  OptionsRevision:
    Description: >-
      Digest of inputs that may affect no resource. It is only used in the log group's metadata, so that
      CloudFormation accepts such an update.
    Default: "none"
    Type: "String"
  ResourceTypes:
    Description: >-
      `full`, or `basic` for AWS emulators that lack network interfaces, volumes, standalone ingress rules and prefix
      lists.
    Default: "full"
    Type: "String"

Rules:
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

Mappings:
  # Runs first on every node. User data is limited to 16,384 bytes, so the node script is split across the metadata of
  # other resources, compressed if the plugin sent the template. Its SHA-256 is here so that a changed script creates a
  # new launch template version.
  # The settings for the node's role are appended.
  Node:
    User:
      Data: |
        #!/bin/bash
        mkdir -p /opt/starburst
        cd /opt/starburst || exit
        sed '1,/^#CONF$/d' "$0" >node.conf
        eval "$(head -3 node.conf)"
        metadata() { curl -sfm 5 -H "X-aws-ec2-metadata-token$1" "http://169.254.169.254/latest/$2" "${@:3}"; }
        token=$(metadata '-ttl-seconds: 900' api/token -X PUT)
        export AWS_DEFAULT_REGION=$(metadata ": $token" meta-data/placement/region)
        start() {
        for piece; do
        grep -qs '}$' "$piece" || aws cloudformation describe-stack-resource --stack-name "$stack" --logical-resource-id "$piece" --query StackResourceDetail.Metadata --output text >"$piece" &
        done 2>errors
        wait
        python3 -c 'import base64, json, lzma, sys
        text = "".join(json.load(open(piece))["Node"] for piece in sys.argv[1:])
        print(end=text if "\n" in text else lzma.decompress(base64.b85decode(text)).decode())' "$@" >node.sh 2>/dev/null && rm "$@"
        sha256sum node.sh | grep -q 1ea21a86494ae91cb258c907f6d0e800fcc2bf7dfa08926ad325170406613d2a && exec bash node.sh boot
        ! grep -q 'not exist' errors
        }
        for _ in {1..60}; do
        [ "$plain" ] || start PackedNodeScript7{A..E} || plain=1
        [ "$plain" ] && ! start NodeScript7{A..S} && plain=
        sleep $((RANDOM%20))
        done
        cat errors
        instance=$(metadata ": $token" meta-data/instance-id)
        aws ec2 create-tags --resources "$instance" --tags 'Key=starburst:status,Value=boot failed: no node script'
        aws cloudformation signal-resource --stack-name "$stack" --logical-resource-id "$resource" --unique-id "$instance" --status FAILURE
        exit 1
        #CONF

Conditions:
  # Conditions use only Ref, Equals, Select and the logical functions, which AWS, the simulator and the emulator support.

  # `basic` omits the resource types that AWS emulators may lack: AWS::EC2::NetworkInterface, AWS::EC2::Volume,
  # AWS::EC2::SecurityGroupIngress, AWS::EC2::PrefixList. A real cluster is always `full`.
  Full: {Fn::Equals: [{Ref: ResourceTypes}, full]}

  # Nodes
  HasGroups: {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: SecurityGroups}]}, none]}]}
  HasKeyName: {Fn::Not: [{Fn::Equals: [{Ref: KeyName}, ""]}]}
  HasKmsKey: {Fn::Not: [{Fn::And: [{Fn::Equals: [{Ref: VolumeKmsKey}, alias/aws/ebs]}, {Fn::Equals: [{Ref: LastingKey}, alias/aws/ebs]}]}]}
  HasKeyArn: {Fn::Not: [{Fn::Equals: [{Ref: LastingKeyArn}, ""]}]}
  HasWorkerVolume: {Fn::Equals: [{Ref: WorkerMountVolume}, "yes"]}
  # Only the first and the last preloaded folder replace the workers, and only if they change Alluxio's share
  PreloadSetsShare:
    Fn::And:
      - {Fn::Equals: [{Ref: AlluxioMode}, tiered]}
      - {Fn::Equals: [{Ref: AlluxioPercent}, ""]}
      - {Fn::Not: [{Fn::Equals: [{Ref: AlluxioPreload}, ""]}]}
  # Workers scale with the query load
  Scales:
    Fn::And:
      - {Fn::Not: [{Fn::Equals: [{Ref: AutoScalingMinimum}, ""]}]}
      - {Fn::Not: [{Fn::Equals: [{Ref: AutoScalingMaximum}, ""]}]}
  # Scale to zero when idle
  StopsIdle: {Fn::And: [{Condition: Scales}, {Fn::Not: [{Fn::Equals: [{Ref: AutoScalingIdleStop}, ""]}]}]}
  HasSchedule1: {Fn::And: [{Condition: Scales}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers1}, ""]}]}]}
  HasSchedule2: {Fn::And: [{Condition: Scales}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers2}, ""]}]}]}
  HasSchedule3: {Fn::And: [{Condition: Scales}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers3}, ""]}]}]}
  HasSchedule4: {Fn::And: [{Condition: Scales}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers4}, ""]}]}]}
  HasSchedule5: {Fn::And: [{Condition: Scales}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers5}, ""]}]}]}
  HasSchedule6: {Fn::And: [{Condition: Scales}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers6}, ""]}]}]}
  HasSpot: {Fn::Not: [{Fn::Equals: [{Ref: OnDemandPercentage}, ""]}]}
  # A group rejects duplicate types
  HasSpotType1:
    Fn::Not:
      - Fn::Or:
          - {Fn::Equals: [{Fn::Select: [0, {Ref: SpotInstanceTypes}]}, none]}
          - {Fn::Equals: [{Fn::Select: [0, {Ref: SpotInstanceTypes}]}, {Ref: WorkerInstanceType}]}
  HasSpotType2:
    Fn::Not:
      - Fn::Or:
          - {Fn::Equals: [{Fn::Select: [1, {Ref: SpotInstanceTypes}]}, none]}
          - {Fn::Equals: [{Fn::Select: [1, {Ref: SpotInstanceTypes}]}, {Ref: WorkerInstanceType}]}
  HasSpotType3:
    Fn::Not:
      - Fn::Or:
          - {Fn::Equals: [{Fn::Select: [2, {Ref: SpotInstanceTypes}]}, none]}
          - {Fn::Equals: [{Fn::Select: [2, {Ref: SpotInstanceTypes}]}, {Ref: WorkerInstanceType}]}
  HasSpotType4:
    Fn::Not:
      - Fn::Or:
          - {Fn::Equals: [{Fn::Select: [3, {Ref: SpotInstanceTypes}]}, none]}
          - {Fn::Equals: [{Fn::Select: [3, {Ref: SpotInstanceTypes}]}, {Ref: WorkerInstanceType}]}
  HasSpotType5:
    Fn::Not:
      - Fn::Or:
          - {Fn::Equals: [{Fn::Select: [4, {Ref: SpotInstanceTypes}]}, none]}
          - {Fn::Equals: [{Fn::Select: [4, {Ref: SpotInstanceTypes}]}, {Ref: WorkerInstanceType}]}
  HasFallback1: {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: CoordinatorFallbackTypes}]}, none]}]}
  HasFallback2: {Fn::Not: [{Fn::Equals: [{Fn::Select: [1, {Ref: CoordinatorFallbackTypes}]}, none]}]}
  HasFallback3: {Fn::Not: [{Fn::Equals: [{Fn::Select: [2, {Ref: CoordinatorFallbackTypes}]}, none]}]}
  HasFallback4: {Fn::Not: [{Fn::Equals: [{Fn::Select: [3, {Ref: CoordinatorFallbackTypes}]}, none]}]}
  HasFallback5: {Fn::Not: [{Fn::Equals: [{Fn::Select: [4, {Ref: CoordinatorFallbackTypes}]}, none]}]}
  HasReservations: {Fn::Not: [{Fn::Equals: [{Ref: CapacityReservationGroup}, ""]}]}
  HasMaintenance: {Fn::Not: [{Fn::Equals: [{Ref: Maintenance}, ""]}]}
  HasSpooling: {Fn::Not: [{Fn::Equals: [{Ref: SpoolingURI}, ""]}]}
  HasExchange: {Fn::Not: [{Fn::Equals: [{Ref: ExchangeURI}, ""]}]}
  HasIops: {Fn::Not: [{Fn::Equals: [{Ref: WorkerVolumeIOPS}, ""]}]}
  OffersSessions: {Fn::Equals: [{Ref: SessionManager}, "yes"]}
  OwnProfile: {Fn::Equals: [{Ref: IamInstanceProfile}, ""]}
  HasBoundary: {Fn::Not: [{Fn::Equals: [{Ref: PermissionsBoundary}, ""]}]}
  HasNodePolicies: {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: NodePolicyArns}]}, none]}]}
  # CloudFormation treats a newly added path as a change, even `/`
  HasRolePath: {Fn::Not: [{Fn::Equals: [{Ref: RolePath}, /]}]}
  CoordinatorsRead: {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: CoordinatorReads}]}, none]}]}
  WorkersRead: {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: WorkerReads}]}, none]}]}
  MetastoreReadsAny: {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: MetastoreReads}]}, none]}]}
  SupersetReadsAny: {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: SupersetReads}]}, none]}]}
  HasTableBuckets: {Fn::And: [{Condition: OwnProfile}, {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: TableBuckets}]}, none]}]}]}
  # For long lists, the plugin adds managed policies that replace these statements
  InlineLists: {Fn::Equals: [{Ref: ManagedPolicies}, ""]}
  HasDataBuckets: {Fn::And: [{Condition: InlineLists}, {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: DataBuckets}]}, none]}]}]}

  # Slots: an interface for each coordinator, and a volume where the zone is known
  HasZone: {Fn::And: [{Condition: Full}, {Fn::Not: [{Fn::Equals: [{Ref: AvailabilityZone}, ""]}]}]}
  Slot5: {Fn::And: [{Condition: Full}, {Fn::Equals: [{Ref: HACoordinatorsCount}, 5]}]}
  Slot4: {Fn::Or: [{Condition: Slot5}, {Fn::And: [{Condition: Full}, {Fn::Equals: [{Ref: HACoordinatorsCount}, 4]}]}]}
  Slot3: {Fn::Or: [{Condition: Slot4}, {Fn::And: [{Condition: Full}, {Fn::Equals: [{Ref: HACoordinatorsCount}, 3]}]}]}
  Slot2: {Fn::And: [{Condition: Full}, {Fn::Not: [{Fn::Equals: [{Ref: HACoordinatorsCount}, 1]}]}]}
  Volume2: {Fn::And: [{Condition: HasZone}, {Condition: Slot2}]}
  Volume3: {Fn::And: [{Condition: HasZone}, {Condition: Slot3}]}
  Volume4: {Fn::And: [{Condition: HasZone}, {Condition: Slot4}]}
  Volume5: {Fn::And: [{Condition: HasZone}, {Condition: Slot5}]}

  # Blue/green updates. After the first, the client address can be in either set of slots, so both stay.
  HasGeneration: {Fn::Not: [{Fn::Equals: [{Ref: NodeGeneration}, 0]}]}
  IsBlueGreen: {Fn::Equals: [{Ref: UpdateStrategy}, blueGreen]}
  HasChecks: {Fn::Not: [{Fn::Equals: [{Ref: Checks}, ""]}]}
  IsGreen: {Fn::And: [{Condition: Green1}, {Fn::Equals: [{Fn::Select: [0, {Ref: SlotSets}]}, green]}]}
  PublishesBlue: {Fn::Equals: [{Fn::Select: [1, {Ref: SlotSets}]}, blue]}
  PublishesGreen: {Fn::And: [{Condition: Green1}, {Fn::Equals: [{Fn::Select: [1, {Ref: SlotSets}]}, green]}]}
  Green1: {Fn::And: [{Condition: HasZone}, {Fn::Or: [{Condition: HasGeneration}, {Condition: IsBlueGreen}]}]}
  Green2: {Fn::And: [{Condition: Green1}, {Condition: Slot2}]}
  Green3: {Fn::And: [{Condition: Green1}, {Condition: Slot3}]}
  Green4: {Fn::And: [{Condition: Green1}, {Condition: Slot4}]}
  Green5: {Fn::And: [{Condition: Green1}, {Condition: Slot5}]}
  # Catalogs. A custom configuration may forbid live changes, so such coordinators are replaced.
  IsDynamic: {Fn::Equals: [{Ref: CatalogManagement}, dynamic]}
  IsLive: {Fn::And: [{Condition: IsDynamic}, {Fn::Equals: [{Ref: AdditionalCoordinatorConfigurationURI}, ""]}]}

  # Metastore and Superset
  IsGlue: {Fn::And: [{Condition: InlineLists}, {Fn::Or: [{Fn::Equals: [{Ref: MetastoreType}, glue]}, {Fn::Equals: [{Ref: CatalogsUseGlue}, "yes"]}]}]}
  WritesGlue: {Fn::And: [{Condition: IsGlue}, {Fn::Equals: [{Ref: GlueWrites}, "yes"]}]}
  IsExternal: {Fn::Equals: [{Ref: MetastoreType}, external]}
  IsStandalone: {Fn::Equals: [{Ref: MetastoreType}, standalone]}
  RunsMetastore:
    Fn::Or:
      - {Condition: IsStandalone}
      - {Fn::Equals: [{Ref: MetastoreType}, mysql]}
      - {Fn::Equals: [{Ref: MetastoreType}, postgresql]}
  OwnMetastoreProfile: {Fn::And: [{Condition: OwnProfile}, {Condition: RunsMetastore}]}
  HasMetastoreSlot: {Fn::And: [{Condition: Full}, {Condition: RunsMetastore}]}
  RestoresMetastore: {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: VolumeSnapshots}]}, none]}]}
  HasMetastoreVolume: {Fn::And: [{Condition: HasZone}, {Condition: IsStandalone}]}
  HasMetastoreURI: {Fn::Or: [{Condition: IsExternal}, {Condition: HasMetastoreSlot}]}
  # Port 0 means the default for the metastore type.
  HasUsualPort: {Fn::Equals: [{Ref: ExternalMetastorePort}, 0]}
  HasSuperset: {Fn::Equals: [{Ref: LaunchSuperset}, "yes"]}
  OwnSupersetProfile: {Fn::And: [{Condition: OwnProfile}, {Condition: HasSuperset}]}
  HasSupersetSlot: {Fn::And: [{Condition: Full}, {Condition: HasSuperset}]}
  RestoresSuperset: {Fn::Not: [{Fn::Equals: [{Fn::Select: [1, {Ref: VolumeSnapshots}]}, none]}]}
  HasSupersetVolume: {Fn::And: [{Condition: HasZone}, {Condition: HasSuperset}]}
  HasBackups: {Fn::And: [{Fn::Or: [{Condition: HasMetastoreVolume}, {Condition: HasSupersetVolume}]}, {Fn::Not: [{Fn::Equals: [{Ref: BackupDays}, 0]}]}]}

  # Secrets stored by the stack
  KeepsPassword: {Fn::Not: [{Fn::Equals: [{Ref: ExternalRdbmsMetastorePassword}, ""]}]}
  HasPasswords: {Fn::Not: [{Fn::Equals: [{Ref: PasswordsRevision}, ""]}]}
  KeepsNodeSecrets:
    Fn::Not:
      - Fn::And:
          - {Fn::Equals: [{Ref: S3AccessKey}, ""]}
          - {Fn::Equals: [{Ref: S3SecretKey}, ""]}
          - {Fn::Equals: [{Ref: AlluxioSecretProperties}, ""]}

  # Access. The client address comes from the first slot during creation, and from a parameter afterward.
  KnowsAddress: {Fn::Not: [{Fn::Equals: [{Ref: ClientAddress}, ""]}]}
  # The first workers launch while the first coordinators boot
  BootsTogether:
    Fn::And:
      - {Fn::Equals: [{Ref: ParallelBoot}, "yes"]}
      - {Fn::Not: [{Fn::Or: [{Condition: KnowsAddress}, {Condition: HasGeneration}, {Fn::Equals: [{Ref: WorkersCount}, 0]}]}]}
  HasAlluxioAddress: {Fn::And: [{Condition: Full}, {Fn::Not: [{Fn::Equals: [{Ref: AlluxioMode}, embedded]}]}]}
  ShowsAlluxio: {Fn::Equals: [{Ref: AlluxioWebPorts}, open]}
  # Either each role has its own security group, or all ports are open between nodes. `pending` enables both.
  Isolates: {Fn::And: [{Condition: Full}, {Fn::Not: [{Fn::Equals: [{Ref: NodeIsolation}, "no"]}]}]}
  SharesPorts: {Fn::And: [{Condition: Full}, {Fn::Not: [{Fn::Equals: [{Ref: NodeIsolation}, "yes"]}]}]}
  SharesAlluxio: {Fn::And: [{Condition: SharesPorts}, {Condition: ShowsAlluxio}]}
  HasAcmCertificate: {Fn::Not: [{Fn::Equals: [{Ref: CertificateArn}, ""]}]}
  HasHttps: {Fn::Or: [{Condition: HasAcmCertificate}, {Fn::Not: [{Fn::Equals: [{Ref: PrestoHttpsCertificateSecretArn}, ""]}]}]}
  HasInternalTls: {Fn::Equals: [{Ref: InternalTls}, "yes"]}
  # A configuration folder can also enable TLS. EC2 rejects duplicate rules.
  NodesUseHttps:
    Fn::And:
      - {Fn::Or: [{Condition: HasInternalTls}, {Fn::Not: [{Fn::Equals: [{Ref: AdditionalWorkersConfigurationURI}, ""]}]}]}
      - {Fn::Not: [{Fn::Equals: [{Ref: PrestoHttpPort}, {Ref: PrestoHttpsPort}]}]}
  HasName: {Fn::Not: [{Fn::Equals: [{Ref: DnsName}, ""]}]}
  HasDnsRecord: {Fn::And: [{Condition: Full}, {Fn::Not: [{Fn::Equals: [{Ref: HostedZoneId}, ""]}]}]}
  HasLogin: {Fn::Not: [{Fn::And: [{Fn::Equals: [{Ref: OidcIssuer}, ""]}, {Fn::Equals: [{Ref: PasswordUsers}, ""]}]}]}
  IsUnrestricted: {Fn::And: [{Fn::Equals: [{Ref: Grants}, ""]}, {Fn::Equals: [{Ref: AccessRulesURI}, ""]}]}
  HasRules: {Fn::Or: [{Condition: HasLogin}, {Fn::Not: [{Fn::And: [{Fn::Equals: [{Ref: UserGroups}, ""]}, {Fn::Equals: [{Ref: UserGroupsURI}, ""]}, {Fn::Equals: [{Ref: LdapUrl}, ""]}, {Condition: IsUnrestricted}]}]}]}
  SupersetLogsIn: {Fn::And: [{Condition: HasSuperset}, {Condition: HasLogin}]}
  IsOpen: {Fn::Equals: [{Ref: AllowExternalAccessOnHttp}, "yes"]}
  HasPublicAddress: {Fn::And: [{Condition: Full}, {Condition: IsOpen}, {Fn::Equals: [{Ref: SelectedSubnetAutoAssignsPublicIp}, "yes"]}]}

  # VPC endpoints: each list item is `yes` or `no`.
  S3Gateway:
    Fn::And:
      - {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: RouteTables}]}, none]}]}
      - {Fn::Equals: [{Fn::Select: [0, {Ref: VpcEndpoints}]}, "yes"]}
  CloudFormation: {Fn::Equals: [{Fn::Select: [1, {Ref: VpcEndpoints}]}, "yes"]}
  EC2: {Fn::Equals: [{Fn::Select: [2, {Ref: VpcEndpoints}]}, "yes"]}
  AutoScaling: {Fn::Equals: [{Fn::Select: [3, {Ref: VpcEndpoints}]}, "yes"]}
  SecretsManager: {Fn::Equals: [{Fn::Select: [4, {Ref: VpcEndpoints}]}, "yes"]}
  Logs: {Fn::Equals: [{Fn::Select: [5, {Ref: VpcEndpoints}]}, "yes"]}
  Monitoring: {Fn::Equals: [{Fn::Select: [6, {Ref: VpcEndpoints}]}, "yes"]}
  Glue: {Fn::Equals: [{Fn::Select: [7, {Ref: VpcEndpoints}]}, "yes"]}
  SSM: {Fn::Equals: [{Fn::Select: [8, {Ref: VpcEndpoints}]}, "yes"]}
  SSMMessages: {Fn::Equals: [{Fn::Select: [9, {Ref: VpcEndpoints}]}, "yes"]}
  # Four of the services have another name there. Source: AWS CDK, aws-ec2/lib/vpc-endpoint.ts.
  IsChina: {Fn::Equals: [{Ref: AWS::Partition}, aws-cn]}

  # Monitoring
  HasMetrics: {Fn::Equals: [{Ref: EnableCloudWatchMetrics}, "yes"]}
  HasPrometheus: {Fn::Not: [{Fn::Equals: [{Ref: PrometheusCidrs}, ""]}]}
  HasAlarms: {Fn::Not: [{Fn::Equals: [{Ref: AlarmTopic}, ""]}]}
  # Alarms follow the nodes' health only if the nodes are sure to reach CloudWatch. Must match plan/alarms.rs.
  HasHealthAlarms:
    Fn::And:
      - {Condition: HasAlarms}
      - {Condition: OwnProfile}
      - {Fn::Or: [{Condition: HasMetrics}, {Fn::Not: [{Condition: HasBoundary}]}]}
      - {Fn::Or: [{Condition: HasMetrics}, {Fn::Not: [{Fn::Equals: [{Fn::Select: [6, {Ref: VpcEndpoints}]}, unknown]}]}]}
  HasMetastoreAlarm: {Fn::And: [{Condition: HasHealthAlarms}, {Condition: RunsMetastore}]}
  HasSupersetAlarm: {Fn::And: [{Condition: HasHealthAlarms}, {Condition: HasSuperset}]}
  HasQueryLog: {Fn::Not: [{Fn::Equals: [{Ref: QueryLogDays}, ""]}]}
  HasCertificateAlarm: {Fn::And: [{Condition: HasHttps}, {Condition: HasAlarms}]}
  WatchesCertificate: {Fn::Or: [{Condition: HasCertificateAlarm}, {Condition: HasMetrics}]}
  HasQueryLogAlarm: {Fn::And: [{Condition: HasQueryLog}, {Condition: HasAlarms}]}
  # With HasAlarms spelled out, a request can drop the other operands and their parameters.
  CoordinatorsPublish: {Fn::Or: [{Fn::Not: [{Fn::Equals: [{Ref: AlarmTopic}, ""]}]}, {Condition: HasQueryLog}, {Condition: Scales}]}

Resources:
  # VPC endpoints let nodes without public addresses reach AWS. Private DNS routes the whole VPC to them, so their
  # security group allows the whole VPC.
  # The group exists even without endpoints: users may have attached it, so upgrades keep it.
  EndpointGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: VPC endpoints
      VpcId: {Ref: VPC}
      SecurityGroupIngress:
        - {IpProtocol: tcp, FromPort: 443, ToPort: 443, SourceSecurityGroupId: {Ref: SecurityGroup}, Description: Nodes}
        - {IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: {Fn::Select: [0, {Ref: VpcCidrs}]}, Description: VPC}
        - {IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: {Fn::Select: [1, {Ref: VpcCidrs}]}, Description: VPC}
        - {IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: {Fn::Select: [2, {Ref: VpcCidrs}]}, Description: VPC}
        - {IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: {Fn::Select: [3, {Ref: VpcCidrs}]}, Description: VPC}
        - {IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: {Fn::Select: [4, {Ref: VpcCidrs}]}, Description: VPC}
  S3GatewayEndpoint:
    Type: AWS::EC2::VPCEndpoint
    Condition: S3Gateway
    Properties:
      ServiceName: {Fn::Sub: "com.amazonaws.${AWS::Region}.s3"}
      VpcId: {Ref: VPC}
      RouteTableIds: {Ref: RouteTables}
  CloudFormationEndpoint:
    Type: AWS::EC2::VPCEndpoint
    Condition: CloudFormation
    Properties:
      VpcEndpointType: Interface
      ServiceName: {Fn::If: [IsChina, {Fn::Sub: "cn.com.amazonaws.${AWS::Region}.cloudformation"}, {Fn::Sub: "com.amazonaws.${AWS::Region}.cloudformation"}]}
      VpcId: {Ref: VPC}
      SubnetIds: [{Ref: Subnet}]
      SecurityGroupIds: [{Ref: EndpointGroup}]
      PrivateDnsEnabled: true
  EC2Endpoint:
    Type: AWS::EC2::VPCEndpoint
    Condition: EC2
    Properties:
      VpcEndpointType: Interface
      ServiceName: {Fn::If: [IsChina, {Fn::Sub: "cn.com.amazonaws.${AWS::Region}.ec2"}, {Fn::Sub: "com.amazonaws.${AWS::Region}.ec2"}]}
      VpcId: {Ref: VPC}
      SubnetIds: [{Ref: Subnet}]
      SecurityGroupIds: [{Ref: EndpointGroup}]
      PrivateDnsEnabled: true
  AutoScalingEndpoint:
    Type: AWS::EC2::VPCEndpoint
    Condition: AutoScaling
    Properties:
      VpcEndpointType: Interface
      ServiceName: {Fn::If: [IsChina, {Fn::Sub: "cn.com.amazonaws.${AWS::Region}.autoscaling"}, {Fn::Sub: "com.amazonaws.${AWS::Region}.autoscaling"}]}
      VpcId: {Ref: VPC}
      SubnetIds: [{Ref: Subnet}]
      SecurityGroupIds: [{Ref: EndpointGroup}]
      PrivateDnsEnabled: true
  SecretsManagerEndpoint:
    Type: AWS::EC2::VPCEndpoint
    Condition: SecretsManager
    Properties:
      VpcEndpointType: Interface
      ServiceName: {Fn::Sub: "com.amazonaws.${AWS::Region}.secretsmanager"}
      VpcId: {Ref: VPC}
      SubnetIds: [{Ref: Subnet}]
      SecurityGroupIds: [{Ref: EndpointGroup}]
      PrivateDnsEnabled: true
  LogsEndpoint:
    Type: AWS::EC2::VPCEndpoint
    Condition: Logs
    Properties:
      VpcEndpointType: Interface
      ServiceName: {Fn::Sub: "com.amazonaws.${AWS::Region}.logs"}
      VpcId: {Ref: VPC}
      SubnetIds: [{Ref: Subnet}]
      SecurityGroupIds: [{Ref: EndpointGroup}]
      PrivateDnsEnabled: true
  MonitoringEndpoint:
    Type: AWS::EC2::VPCEndpoint
    Condition: Monitoring
    Properties:
      VpcEndpointType: Interface
      ServiceName: {Fn::If: [IsChina, {Fn::Sub: "cn.com.amazonaws.${AWS::Region}.monitoring"}, {Fn::Sub: "com.amazonaws.${AWS::Region}.monitoring"}]}
      VpcId: {Ref: VPC}
      SubnetIds: [{Ref: Subnet}]
      SecurityGroupIds: [{Ref: EndpointGroup}]
      PrivateDnsEnabled: true
  GlueEndpoint:
    Type: AWS::EC2::VPCEndpoint
    Condition: Glue
    Properties:
      VpcEndpointType: Interface
      ServiceName: {Fn::Sub: "com.amazonaws.${AWS::Region}.glue"}
      VpcId: {Ref: VPC}
      SubnetIds: [{Ref: Subnet}]
      SecurityGroupIds: [{Ref: EndpointGroup}]
      PrivateDnsEnabled: true
  SSMEndpoint:
    Type: AWS::EC2::VPCEndpoint
    Condition: SSM
    Properties:
      VpcEndpointType: Interface
      ServiceName: {Fn::Sub: "com.amazonaws.${AWS::Region}.ssm"}
      VpcId: {Ref: VPC}
      SubnetIds: [{Ref: Subnet}]
      SecurityGroupIds: [{Ref: EndpointGroup}]
      PrivateDnsEnabled: true
  SSMMessagesEndpoint:
    Type: AWS::EC2::VPCEndpoint
    Condition: SSMMessages
    Properties:
      VpcEndpointType: Interface
      ServiceName: {Fn::Sub: "com.amazonaws.${AWS::Region}.ssmmessages"}
      VpcId: {Ref: VPC}
      SubnetIds: [{Ref: Subnet}]
      SecurityGroupIds: [{Ref: EndpointGroup}]
      PrivateDnsEnabled: true

  # The security group of all nodes. Users' databases allow it, so it is never replaced. It also has the node-to-node
  # rules that the other groups cannot: inline rules allow no self or mutual references.
  # If nodes may lack their role's group (NodeIsolation), it has the client rules too.
  SecurityGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: Presto and Alluxio nodes
      VpcId: {Ref: VPC}
      SecurityGroupIngress:
        Fn::If:
          - Full
          - - Fn::If:
                - SharesPorts
                - IpProtocol: tcp
                  FromPort: {Fn::If: [HasHttps, {Ref: PrestoHttpsPort}, {Ref: PrestoHttpPort}]}
                  ToPort: {Fn::If: [HasHttps, {Ref: PrestoHttpsPort}, {Ref: PrestoHttpPort}]}
                  SourcePrefixListId: {Ref: Access}
                  Description: Presto
                - {Ref: AWS::NoValue}
            - Fn::If:
                - SharesAlluxio
                - {IpProtocol: tcp, FromPort: 19999, ToPort: 19999, SourcePrefixListId: {Ref: AlluxioAccess}, Description: Alluxio master}
                - {Ref: AWS::NoValue}
            - Fn::If:
                - SharesAlluxio
                - {IpProtocol: tcp, FromPort: 30000, ToPort: 30000, SourcePrefixListId: {Ref: AlluxioAccess}, Description: Alluxio worker}
                - {Ref: AWS::NoValue}
            - Fn::If:
                - SharesPorts
                - {IpProtocol: tcp, FromPort: 8088, ToPort: 8088, SourcePrefixListId: {Ref: SupersetAccess}, Description: Superset}
                - {Ref: AWS::NoValue}
            # Trino
            - {IpProtocol: tcp, FromPort: {Ref: PrestoHttpPort}, ToPort: {Ref: PrestoHttpPort}, SourceSecurityGroupId: {Ref: CoordinatorPorts}}
            - {IpProtocol: tcp, FromPort: {Ref: PrestoHttpPort}, ToPort: {Ref: PrestoHttpPort}, SourceSecurityGroupId: {Ref: WorkerPorts}}
            - Fn::If:
                - NodesUseHttps
                - {IpProtocol: tcp, FromPort: {Ref: PrestoHttpsPort}, ToPort: {Ref: PrestoHttpsPort}, SourceSecurityGroupId: {Ref: CoordinatorPorts}}
                - {Ref: AWS::NoValue}
            - Fn::If:
                - NodesUseHttps
                - {IpProtocol: tcp, FromPort: {Ref: PrestoHttpsPort}, ToPort: {Ref: PrestoHttpsPort}, SourceSecurityGroupId: {Ref: WorkerPorts}}
                - {Ref: AWS::NoValue}
            # HAProxy, for the queries that a leaving coordinator forwards, and the node program. 39997 is only on loopback.
            - {IpProtocol: tcp, FromPort: 39995, ToPort: 39998, SourceSecurityGroupId: {Ref: CoordinatorPorts}}
            # Alluxio's journal, its masters and its workers
            - {IpProtocol: tcp, FromPort: 19200, ToPort: 19200, SourceSecurityGroupId: {Ref: CoordinatorPorts}}
            - {IpProtocol: tcp, FromPort: 19998, ToPort: 19999, SourceSecurityGroupId: {Ref: CoordinatorPorts}}
            - {IpProtocol: tcp, FromPort: 29999, ToPort: 29999, SourceSecurityGroupId: {Ref: CoordinatorPorts}}
            - {IpProtocol: tcp, FromPort: 29999, ToPort: 29999, SourceSecurityGroupId: {Ref: WorkerPorts}}
            # The metastore creates and deletes the folders of tables at alluxio://
            - Fn::If:
                - HasMetastoreSlot
                - {IpProtocol: tcp, FromPort: 19998, ToPort: 19998, SourceSecurityGroupId: {Ref: MetastorePorts}}
                - {Ref: AWS::NoValue}
          - {Ref: AWS::NoValue}
  NodeToNode:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: SharesPorts
    Properties:
      GroupId: {Ref: SecurityGroup}
      IpProtocol: tcp
      FromPort: 0
      ToPort: 65535
      SourceSecurityGroupId: {Ref: SecurityGroup}
      Description: Nodes
  # One security group per role. These two always exist, because EC2 cannot delete a draining node's group.
  # With a certificate, clients reach only the HTTPS port. Alluxio's web ports are closed if they would show too much.
  CoordinatorPorts:
    Type: AWS::EC2::SecurityGroup
    Condition: Full
    Properties:
      GroupDescription: Coordinators
      VpcId: {Ref: VPC}
      SecurityGroupIngress:
        - IpProtocol: tcp
          FromPort: {Fn::If: [HasHttps, {Ref: PrestoHttpsPort}, {Ref: PrestoHttpPort}]}
          ToPort: {Fn::If: [HasHttps, {Ref: PrestoHttpsPort}, {Ref: PrestoHttpPort}]}
          SourcePrefixListId: {Ref: Access}
          Description: Presto
        - Fn::If:
            - ShowsAlluxio
            - {IpProtocol: tcp, FromPort: 19999, ToPort: 19999, SourcePrefixListId: {Ref: AlluxioAccess}, Description: Alluxio master}
            - {Ref: AWS::NoValue}
        - Fn::If:
            - HasSupersetSlot
            - IpProtocol: tcp
              FromPort: {Fn::If: [HasLogin, {Ref: PrestoHttpsPort}, {Ref: PrestoHttpPort}]}
              ToPort: {Fn::If: [HasLogin, {Ref: PrestoHttpsPort}, {Ref: PrestoHttpPort}]}
              SourceSecurityGroupId: {Ref: SupersetPorts}
            - {Ref: AWS::NoValue}
        # Alluxio's masters, and the digest of the list of catalogs
        - {IpProtocol: tcp, FromPort: 19998, ToPort: 19999, SourceSecurityGroupId: {Ref: WorkerPorts}}
        - {IpProtocol: tcp, FromPort: 39998, ToPort: 39998, SourceSecurityGroupId: {Ref: WorkerPorts}}
  WorkerPorts:
    Type: AWS::EC2::SecurityGroup
    Condition: Full
    Properties:
      GroupDescription: Workers
      VpcId: {Ref: VPC}
      SecurityGroupIngress:
        - Fn::If:
            - ShowsAlluxio
            - {IpProtocol: tcp, FromPort: 30000, ToPort: 30000, SourcePrefixListId: {Ref: AlluxioAccess}, Description: Alluxio worker}
            - {Ref: AWS::NoValue}
  MetastorePorts:
    Type: AWS::EC2::SecurityGroup
    Condition: HasMetastoreSlot
    Properties:
      GroupDescription: Hive metastore
      VpcId: {Ref: VPC}
      SecurityGroupIngress:
        - {IpProtocol: tcp, FromPort: 9083, ToPort: 9083, SourceSecurityGroupId: {Ref: CoordinatorPorts}}
        - {IpProtocol: tcp, FromPort: 9083, ToPort: 9083, SourceSecurityGroupId: {Ref: WorkerPorts}}
  SupersetPorts:
    Type: AWS::EC2::SecurityGroup
    Condition: HasSupersetSlot
    Properties:
      GroupDescription: Superset
      VpcId: {Ref: VPC}
      SecurityGroupIngress:
        - {IpProtocol: tcp, FromPort: 8088, ToPort: 8088, SourcePrefixListId: {Ref: SupersetAccess}, Description: Superset}
  # Networks that may reach Trino. Unused entries are padded with loopback networks, which match no traffic. A manual
  # launch uses the first network of the user's list. MaxEntries counts toward a group's 60 rules, once per reference.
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
  # Networks that may reach Alluxio's web ports and Superset.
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

  # Nodes read secrets from Secrets Manager, never from user data. The stack stores secret parameters and generates
  # internal secrets. A change replaces nodes through a revision in their user data, never through a hash.
  SharedSecret:
    Type: AWS::SecretsManager::Secret
    Properties:
      GenerateSecretString: {PasswordLength: 64, ExcludePunctuation: true}
  SupersetPassword:
    Type: AWS::SecretsManager::Secret
    Condition: HasSuperset
    Properties:
      GenerateSecretString: {PasswordLength: 32, ExcludePunctuation: true}
  MetastorePassword:
    Type: AWS::SecretsManager::Secret
    Condition: KeepsPassword
    Properties:
      SecretString: {Ref: ExternalRdbmsMetastorePassword}
  # Coordinators read it every 10 seconds. A secret is never empty.
  CatalogList:
    Type: AWS::SecretsManager::Secret
    Condition: IsDynamic
    # The roles are updated first, so that nodes may read the secret of a new catalog. DependsOn takes no condition.
    Metadata:
      After: {Fn::If: [OwnProfile, [{Ref: Role}, {Ref: WorkerRole}], ""]}
      Tables: {Fn::If: [HasTableBuckets, {Fn::GetAtt: [TablesRole, Arn]}, ""]}
    Properties:
      SecretString: {Fn::Sub: "${CatalogFiles}|"}
  # Three lines: access key, secret key, secret properties of Alluxio as KEY=VALUE,KEY=VALUE.
  NodeSecrets:
    Type: AWS::SecretsManager::Secret
    Condition: KeepsNodeSecrets
    Properties:
      SecretString: {Fn::Sub: "${S3AccessKey}\n${S3SecretKey}\n${AlluxioSecretProperties}"}
  # Two lines: the properties of catalogs that contain a password, and those of Alluxio.
  PropertyPasswords:
    Type: AWS::SecretsManager::Secret
    Condition: HasPasswords
    Properties:
      SecretString: {Fn::Sub: "${CatalogPasswords}\n${AlluxioPasswords}"}

  CoordinatorNode:
    Type: AWS::EC2::LaunchTemplate
    # The plugin writes these tags into both TagSpecifications, because no CloudFormation function builds a list of tags.
    Metadata: {Tags: {Ref: CoordinatorLaunchTags}}
    Properties:
      # Stack tags do not reach a launch template. The policies of the `permissions` command need this one.
      TagSpecifications: [{ResourceType: launch-template, Tags: [{Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]}]
      LaunchTemplateData:
        ImageId: {Ref: ImageId}
        InstanceType: {Ref: CoordinatorInstanceType}
        KeyName: {Fn::If: [HasKeyName, {Ref: KeyName}, {Ref: AWS::NoValue}]}
        IamInstanceProfile: {Name: {Fn::If: [OwnProfile, {Ref: InstanceProfile}, {Ref: IamInstanceProfile}]}}
        SecurityGroupIds: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: CoordinatorPorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}
        CapacityReservationSpecification:
          Fn::If:
          - HasReservations
          - CapacityReservationTarget:
              CapacityReservationResourceGroupArn:
                Ref: CapacityReservationGroup
          - Ref: AWS::NoValue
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
                    role=coordinator
                    resource=Coordinators
                    stack=${AWS::StackName}
                    logs=${LogGroup}
                    shared_secret=${SharedSecret}
                    node_secrets=${NodeSecretsArn}
                    passwords=${Passwords}
                    prometheus=${Scraped}
                    catalogs=${List}
                    access_list=${Secured}
                    login=${Login}
                    rules=${Rules}
                    query_log=${Queries}
                    revision=${SecretsRevision},${PasswordsRevision}
                    market=${Market}
                    catalog_management=${CatalogManagement}
                    catalog_secrets=${CatalogSecrets}
                    glue_writes=${GlueWrites}
                    trusted=${TrustedCertificates}
                    count=${HACoordinatorsCount}
                    session_manager=${SessionManager}
                    port=${PrestoHttpPort}
                    https_port=${PrestoHttpsPort}
                    oidc_issuer=${OidcIssuer}
                    oidc_client=${OidcClientId}
                    oidc_principal=${OidcPrincipal}
                    oidc_scopes=${OidcScopes}
                    oidc_userinfo=${OidcUserinfo}
                    oidc_audiences=${OidcAudiences}
                    ldap_url=${LdapUrl}
                    ldap_user=${LdapBindDn}
                    ldap_secret=${LdapSecretArn}
                    ldap_users=${LdapUserBase}
                    ldap_filter=${LdapUserFilter}
                    ldap_groups=${LdapGroupBase}
                    internal_tls=${InternalTls}
                    load_balancers=${LoadBalancerCidrs}
                    configuration=${AdditionalCoordinatorConfigurationURI}
                    configuration_sha256=${CoordinatorConfigurationSha256}
                    script=${BootstrapScriptURI}
                    script_sha256=${BootstrapScriptSha256}
                    license=${LicenseURI}
                    license_sha256=${LicenseSha256}
                    exchange=${ExchangeURI}
                    spill=${Spill}
                    spooling=${SpoolingURI}
                    spooling_mode=${SpoolingMode}
                    distribution=${PrestoDistribution}
                    release=${PrestoRelease}
                    version=${PrestoVersion}
                    presto=${PrestoPackageURI}
                    presto_sha256=${PrestoPackageSha256}
                    disabled_guards=${DisabledGuards}
                    config=${ConfigOfNodes}
                    role_config=${ConfigOfCoordinators}
                    max_seconds=${LimitSeconds}
                    max_gib=${LimitGiB}
                    queues=${LimitQueues}
                    mode=${AlluxioMode}
                    root_mount=${AlluxioS3RootMount}
                    properties=${AlluxioProperties}
                    properties_secret=${AlluxioSecretPropertiesSecretArn}
                    alluxio=${AlluxioPackageURI}
                    alluxio_sha256=${AlluxioPackageSha256}
                    metastore=${MetastoreType}
                    metastore_host=${ExternalMetastoreHost}
                    metastore_port=${ExternalMetastorePort}
                    s3_endpoint=${S3Endpoint}
                    s3_access_key_secret=${S3AccessKeySecretArn}
                    s3_secret_key_secret=${S3SecretKeySecretArn}
                    sse=${S3Encryption}
                    metrics=${EnableCloudWatchMetrics}
                    mirror=${PackageMirror}
                  -
                    NodeSecretsArn: {"Fn::If":["KeepsNodeSecrets",{"Ref":"NodeSecrets"},""]}
                    Passwords: {"Fn::If":["HasPasswords",{"Ref":"PropertyPasswords"},""]}
                    Scraped: {"Fn::If":["HasPrometheus","yes",""]}
                    List: {"Fn::If":["IsLive",{"Ref":"CatalogList"},{"Ref":"CatalogFiles"}]}
                    Secured: {"Fn::If":["HasHttps",{"Ref":"AccessList"},""]}
                    Login: {"Fn::If":["HasLogin","yes",""]}
                    Rules: {"Fn::If":["HasRules","yes",""]}
                    Queries: {"Fn::If":["HasQueryLog",{"Ref":"QueryLog"},""]}
                    Market: {"Fn::If":["HasFallback1",{"Fn::Join":[",",{"Ref":"CoordinatorFallbackTypes"}]},""]}
  MetastoreNode:
    Type: AWS::EC2::LaunchTemplate
    Condition: RunsMetastore
    # The plugin writes these tags into both TagSpecifications, because no CloudFormation function builds a list of tags.
    Metadata: {Tags: {Ref: MetastoreLaunchTags}}
    Properties:
      # Stack tags do not reach a launch template. The policies of the `permissions` command need this one.
      TagSpecifications: [{ResourceType: launch-template, Tags: [{Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]}]
      LaunchTemplateData:
        ImageId: {Ref: ImageId}
        InstanceType: {Ref: MetastoreInstanceType}
        KeyName: {Fn::If: [HasKeyName, {Ref: KeyName}, {Ref: AWS::NoValue}]}
        IamInstanceProfile: {Name: {Fn::If: [OwnProfile, {Ref: MetastoreProfile}, {Ref: IamInstanceProfile}]}}
        SecurityGroupIds: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: MetastorePorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}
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
                    node_secrets=${NodeSecretsArn}
                    password_secret=${PasswordArn}
                    revision=${SecretsRevision}
                    password_revision=${MetastoreSecretsRevision}
                    trusted=${TrustedCertificates}
                    session_manager=${SessionManager}
                    root_mount=${AlluxioS3RootMount}
                    metastore=${MetastoreType}
                    metastore_host=${ExternalMetastoreHost}
                    metastore_port=${ExternalMetastorePort}
                    user=${ExternalRdbmsMetastoreUserName}
                    database=${ExternalRdbmsMetastoreDatabaseName}
                    tls=${MetastoreTls}
                    driver=${MySqlDownloadUrl}
                    driver_sha256=${MySqlDriverSha256}
                    s3_endpoint=${S3Endpoint}
                    s3_access_key_secret=${S3AccessKeySecretArn}
                    s3_secret_key_secret=${S3SecretKeySecretArn}
                    sse=${S3Encryption}
                    metrics=${EnableCloudWatchMetrics}
                    mirror=${PackageMirror}
                  -
                    NodeSecretsArn: {"Fn::If":["KeepsNodeSecrets",{"Ref":"NodeSecrets"},""]}
                    PasswordArn: {"Fn::If":["KeepsPassword",{"Ref":"MetastorePassword"},{"Ref":"ExternalRdbmsMetastorePasswordSecretArn"}]}
  WorkerNode:
    Type: AWS::EC2::LaunchTemplate
    # The plugin writes these tags into both TagSpecifications, because no CloudFormation function builds a list of tags.
    Metadata: {Tags: {Ref: WorkerLaunchTags}}
    Properties:
      # Stack tags do not reach a launch template. The policies of the `permissions` command need this one.
      TagSpecifications: [{ResourceType: launch-template, Tags: [{Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]}]
      LaunchTemplateData:
        ImageId: {Ref: WorkerImageId}
        InstanceType: {Ref: WorkerInstanceType}
        KeyName: {Fn::If: [HasKeyName, {Ref: KeyName}, {Ref: AWS::NoValue}]}
        IamInstanceProfile: {Name: {Fn::If: [OwnProfile, {Ref: WorkerProfile}, {Ref: IamInstanceProfile}]}}
        SecurityGroupIds: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: WorkerPorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}
        MetadataOptions: {HttpTokens: required, HttpPutResponseHopLimit: 1}
        BlockDeviceMappings:
          - DeviceName: {Ref: RootDeviceName}
            Ebs:
              VolumeSize: {Ref: RootVolumeSize}
              VolumeType: {Ref: RootVolumeType}
              Encrypted: true
              KmsKeyId: {Ref: VolumeKmsKey}
              DeleteOnTermination: true
          - Fn::If:
            - HasWorkerVolume
            - DeviceName: /dev/sdf
              Ebs:
                DeleteOnTermination: true
                Encrypted: true
                Iops:
                  Fn::If:
                  - HasIops
                  - Ref: WorkerVolumeIOPS
                  - Ref: AWS::NoValue
                KmsKeyId:
                  Ref: VolumeKmsKey
                VolumeSize:
                  Ref: WorkerVolumeSize
                VolumeType:
                  Ref: WorkerVolumeType
            - Ref: AWS::NoValue
        UserData:
          Fn::Base64:
            Fn::Join:
              - ""
              - - {Fn::FindInMap: [Node, User, Data]}
                - Fn::Sub:
                  - |
                    role=worker
                    resource=Workers
                    stack=${AWS::StackName}
                    logs=${LogGroup}
                    shared_secret=${SharedSecret}
                    node_secrets=${NodeSecretsArn}
                    passwords=${Passwords}
                    prometheus=${Scraped}
                    catalogs=${List}
                    preloads=${Preloads}
                    https_port=${TlsPort}
                    revision=${SecretsRevision},${PasswordsRevision}
                    market=${Market}
                    catalog_management=${CatalogManagement}
                    catalog_secrets=${CatalogSecrets}
                    volume=${WorkerMountVolume}
                    trusted=${TrustedCertificates}
                    count=${HACoordinatorsCount}
                    session_manager=${SessionManager}
                    port=${PrestoHttpPort}
                    internal_tls=${InternalTls}
                    configuration=${AdditionalWorkersConfigurationURI}
                    configuration_sha256=${WorkerConfigurationSha256}
                    script=${BootstrapScriptURI}
                    script_sha256=${BootstrapScriptSha256}
                    license=${LicenseURI}
                    license_sha256=${LicenseSha256}
                    exchange=${ExchangeURI}
                    spill=${Spill}
                    spooling=${SpoolingURI}
                    spooling_mode=${SpoolingMode}
                    distribution=${PrestoDistribution}
                    release=${PrestoRelease}
                    version=${PrestoVersion}
                    presto=${PrestoPackageURI}
                    presto_sha256=${PrestoPackageSha256}
                    disabled_guards=${DisabledGuards}
                    config=${ConfigOfNodes}
                    role_config=${ConfigOfWorkers}
                    mode=${AlluxioMode}
                    root_mount=${AlluxioS3RootMount}
                    properties=${AlluxioProperties}
                    properties_secret=${AlluxioSecretPropertiesSecretArn}
                    alluxio=${AlluxioPackageURI}
                    alluxio_sha256=${AlluxioPackageSha256}
                    storage=${AlluxioStorageMedium}
                    storage_percent=${AlluxioStoragePercent}
                    alluxio_percent=${AlluxioPercent}
                    metastore=${MetastoreType}
                    metastore_host=${ExternalMetastoreHost}
                    metastore_port=${ExternalMetastorePort}
                    s3_endpoint=${S3Endpoint}
                    s3_access_key_secret=${S3AccessKeySecretArn}
                    s3_secret_key_secret=${S3SecretKeySecretArn}
                    sse=${S3Encryption}
                    metrics=${EnableCloudWatchMetrics}
                    mirror=${PackageMirror}
                  -
                    NodeSecretsArn: {"Fn::If":["KeepsNodeSecrets",{"Ref":"NodeSecrets"},""]}
                    Passwords: {"Fn::If":["HasPasswords",{"Ref":"PropertyPasswords"},""]}
                    Scraped: {"Fn::If":["HasPrometheus","yes",""]}
                    List: {"Fn::If":["IsDynamic",{"Ref":"CatalogList"},{"Ref":"CatalogFiles"}]}
                    Preloads: {"Fn::If":["PreloadSetsShare","yes",""]}
                    TlsPort: {"Fn::If":["HasInternalTls",{"Ref":"PrestoHttpsPort"},""]}
                    Market: {"Fn::If":["HasSpot",{"Fn::Join":[",",[{"Ref":"OnDemandPercentage"},{"Fn::Join":[",",{"Ref":"SpotInstanceTypes"}]}]]},""]}
  SupersetNode:
    Type: AWS::EC2::LaunchTemplate
    Condition: HasSuperset
    # The plugin writes these tags into both TagSpecifications, because no CloudFormation function builds a list of tags.
    Metadata: {Tags: {Ref: SupersetLaunchTags}}
    Properties:
      # Stack tags do not reach a launch template. The policies of the `permissions` command need this one.
      TagSpecifications: [{ResourceType: launch-template, Tags: [{Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]}]
      LaunchTemplateData:
        ImageId: {Ref: SupersetImageId}
        InstanceType: {Ref: SupersetInstanceType}
        KeyName: {Fn::If: [HasKeyName, {Ref: KeyName}, {Ref: AWS::NoValue}]}
        IamInstanceProfile: {Name: {Fn::If: [OwnProfile, {Ref: SupersetProfile}, {Ref: IamInstanceProfile}]}}
        SecurityGroupIds: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: SupersetPorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}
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
                    certificate=${InAcm}
                    certificate_secret=${InSecret}
                    trusted=${TrustedCertificates}
                    session_manager=${SessionManager}
                    port=${PrestoHttpPort}
                    distribution=${PrestoDistribution}
                    metastore=${MetastoreType}
                    metrics=${EnableCloudWatchMetrics}
                    superset_sha256=${SupersetPackageSha256}
                    mirror=${PackageMirror}
                  -
                    Login: {"Fn::If":["SupersetLogsIn",{"Ref":"SupersetLogin"},""]}
                    Https: {"Fn::If":["SupersetLogsIn",{"Fn::Sub":"${DnsName}:${PrestoHttpsPort}"},""]}
                    InAcm: {"Ref":"CertificateArn"}
                    InSecret: {"Ref":"PrestoHttpsCertificateSecretArn"}

  # A coordinator's slot is an interface with a fixed address plus a volume for the Alluxio journal. Both outlive a node.
  # The first slot's secondary address is the client address. Coordinators move it, but only between slots.
  # Stack tags may not reach an interface, and the policies of the `permissions` command need `starburst:cluster`.
  # Blue/green updates alternate between these slots and the green ones.
  Slot1:
    Type: AWS::EC2::NetworkInterface
    Condition: Full
    Properties:
      SubnetId: {Ref: Subnet}
      SecondaryPrivateIpAddressCount: 1
      GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: CoordinatorPorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}
      Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]
  Journal1:
    Type: AWS::EC2::Volume
    Condition: HasZone
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: {Fn::Select: [2, {Ref: VolumeSizes}]}, VolumeType: gp3, Encrypted: true, KmsKeyId: {Fn::If: [HasKeyArn, {Ref: LastingKeyArn}, {Ref: LastingKey}]}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  Slot2:
    Type: AWS::EC2::NetworkInterface
    Condition: Slot2
    Properties:
      SubnetId: {Ref: Subnet}
      GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: CoordinatorPorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}
      Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]
  Journal2:
    Type: AWS::EC2::Volume
    Condition: Volume2
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: {Fn::Select: [3, {Ref: VolumeSizes}]}, VolumeType: gp3, Encrypted: true, KmsKeyId: {Fn::If: [HasKeyArn, {Ref: LastingKeyArn}, {Ref: LastingKey}]}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  Slot3:
    Type: AWS::EC2::NetworkInterface
    Condition: Slot3
    Properties:
      SubnetId: {Ref: Subnet}
      GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: CoordinatorPorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}
      Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]
  Journal3:
    Type: AWS::EC2::Volume
    Condition: Volume3
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: {Fn::Select: [4, {Ref: VolumeSizes}]}, VolumeType: gp3, Encrypted: true, KmsKeyId: {Fn::If: [HasKeyArn, {Ref: LastingKeyArn}, {Ref: LastingKey}]}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  Slot4:
    Type: AWS::EC2::NetworkInterface
    Condition: Slot4
    Properties:
      SubnetId: {Ref: Subnet}
      GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: CoordinatorPorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}
      Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]
  Journal4:
    Type: AWS::EC2::Volume
    Condition: Volume4
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: {Fn::Select: [5, {Ref: VolumeSizes}]}, VolumeType: gp3, Encrypted: true, KmsKeyId: {Fn::If: [HasKeyArn, {Ref: LastingKeyArn}, {Ref: LastingKey}]}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  Slot5:
    Type: AWS::EC2::NetworkInterface
    Condition: Slot5
    Properties:
      SubnetId: {Ref: Subnet}
      GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: CoordinatorPorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}
      Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]
  Journal5:
    Type: AWS::EC2::Volume
    Condition: Volume5
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: {Fn::Select: [6, {Ref: VolumeSizes}]}, VolumeType: gp3, Encrypted: true, KmsKeyId: {Fn::If: [HasKeyArn, {Ref: LastingKeyArn}, {Ref: LastingKey}]}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  GreenSlot1:
    Type: AWS::EC2::NetworkInterface
    Condition: Green1
    Properties:
      SubnetId: {Ref: Subnet}
      GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: CoordinatorPorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}
      Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]
  GreenJournal1:
    Type: AWS::EC2::Volume
    Condition: Green1
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: {Fn::Select: [7, {Ref: VolumeSizes}]}, VolumeType: gp3, Encrypted: true, KmsKeyId: {Fn::If: [HasKeyArn, {Ref: LastingKeyArn}, {Ref: LastingKey}]}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  GreenSlot2:
    Type: AWS::EC2::NetworkInterface
    Condition: Green2
    Properties:
      SubnetId: {Ref: Subnet}
      GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: CoordinatorPorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}
      Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]
  GreenJournal2:
    Type: AWS::EC2::Volume
    Condition: Green2
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: {Fn::Select: [8, {Ref: VolumeSizes}]}, VolumeType: gp3, Encrypted: true, KmsKeyId: {Fn::If: [HasKeyArn, {Ref: LastingKeyArn}, {Ref: LastingKey}]}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  GreenSlot3:
    Type: AWS::EC2::NetworkInterface
    Condition: Green3
    Properties:
      SubnetId: {Ref: Subnet}
      GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: CoordinatorPorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}
      Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]
  GreenJournal3:
    Type: AWS::EC2::Volume
    Condition: Green3
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: {Fn::Select: [9, {Ref: VolumeSizes}]}, VolumeType: gp3, Encrypted: true, KmsKeyId: {Fn::If: [HasKeyArn, {Ref: LastingKeyArn}, {Ref: LastingKey}]}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  GreenSlot4:
    Type: AWS::EC2::NetworkInterface
    Condition: Green4
    Properties:
      SubnetId: {Ref: Subnet}
      GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: CoordinatorPorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}
      Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]
  GreenJournal4:
    Type: AWS::EC2::Volume
    Condition: Green4
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: {Fn::Select: [10, {Ref: VolumeSizes}]}, VolumeType: gp3, Encrypted: true, KmsKeyId: {Fn::If: [HasKeyArn, {Ref: LastingKeyArn}, {Ref: LastingKey}]}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  GreenSlot5:
    Type: AWS::EC2::NetworkInterface
    Condition: Green5
    Properties:
      SubnetId: {Ref: Subnet}
      GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: CoordinatorPorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}
      Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]
  GreenJournal5:
    Type: AWS::EC2::Volume
    Condition: Green5
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: {Fn::Select: [11, {Ref: VolumeSizes}]}, VolumeType: gp3, Encrypted: true, KmsKeyId: {Fn::If: [HasKeyArn, {Ref: LastingKeyArn}, {Ref: LastingKey}]}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}

  # Coordinators. Nodes find the slots in group tags, which also makes the group depend on them.
  # Follows the private address when a coordinator moves it.
  PublicAddress:
    Type: AWS::EC2::EIP
    Condition: HasPublicAddress
    Properties: {Domain: vpc}
  PublicAddressAssociation:
    Type: AWS::EC2::EIPAssociation
    Condition: HasPublicAddress
    Properties:
      AllocationId: {Fn::GetAtt: [PublicAddress, AllocationId]}
      NetworkInterfaceId: {Fn::If: [PublishesGreen, {Ref: GreenSlot1}, {Fn::If: [PublishesBlue, {Ref: Slot1}, {Fn::Select: [1, {Ref: SlotSets}]}]}]}
      PrivateIpAddress: {Fn::If: [KnowsAddress, {Ref: ClientAddress}, {Fn::Select: [0, {Fn::GetAtt: [Slot1, SecondaryPrivateIpAddresses]}]}]}
  # One tag lists each slot's interface and volume. Another references the resources that draining nodes need to reach
  # each other and AWS, so that those are deleted after the group. A third has the client address, because the slots do
  # not show it reliably: an update can give the first slot a new secondary address after that one has moved.
  # A new coordinator needs a free slot, so the old one terminates first. The wait for the new one includes the drain
  # time, because CloudFormation may consider the old one gone earlier. The hook is inline so that it outlives the nodes
  # on stack deletion. Its metadata has the drain timeout, so changing that replaces no nodes.
  # A blue/green update renames this group and the workers', which replaces both. The old ones are retained, because they
  # serve until the update is final. The new coordinator deletes them after the handover.
  Coordinators:
    Type: AWS::AutoScaling::AutoScalingGroup
    DeletionPolicy: Delete
    UpdateReplacePolicy: Retain
    CreationPolicy:
      ResourceSignal: {Count: {Fn::If: [BootsTogether, 0, {Ref: HACoordinatorsCount}]}, Timeout: {Ref: BootTimeout}}
    UpdatePolicy:
      AutoScalingRollingUpdate:
        MaxBatchSize: {Ref: CoordinatorsBatchSize}
        MinInstancesInService: {Ref: CoordinatorsMinInService}
        PauseTime: {Ref: CoordinatorsPause}
        WaitOnResourceSignals: true
    Properties:
      AutoScalingGroupName: {Fn::If: [HasGeneration, {Fn::Sub: "${AWS::StackName}-Coordinators-generation-${NodeGeneration}"}, {Ref: AWS::NoValue}]}
      MinSize: {Ref: HACoordinatorsCount}
      MaxSize: {Ref: HACoordinatorsCount}
      DesiredCapacity: {Ref: HACoordinatorsCount}
      VPCZoneIdentifier: [{Ref: Subnet}]
      LaunchTemplate:
        Fn::If:
          - HasFallback1
          - {Ref: AWS::NoValue}
          - {LaunchTemplateId: {Ref: CoordinatorNode}, Version: {Fn::GetAtt: [CoordinatorNode, LatestVersionNumber]}}
      MixedInstancesPolicy:
        Fn::If:
          - HasFallback1
          - InstancesDistribution: {OnDemandAllocationStrategy: prioritized}
            LaunchTemplate:
              LaunchTemplateSpecification:
                LaunchTemplateId: {Ref: CoordinatorNode}
                Version: {Fn::GetAtt: [CoordinatorNode, LatestVersionNumber]}
              Overrides:
                - {InstanceType: {Ref: CoordinatorInstanceType}}
                - {InstanceType: {Fn::Select: [0, {Ref: CoordinatorFallbackTypes}]}}
                - Fn::If: [HasFallback2, {InstanceType: {Fn::Select: [1, {Ref: CoordinatorFallbackTypes}]}}, {Ref: AWS::NoValue}]
                - Fn::If: [HasFallback3, {InstanceType: {Fn::Select: [2, {Ref: CoordinatorFallbackTypes}]}}, {Ref: AWS::NoValue}]
                - Fn::If: [HasFallback4, {InstanceType: {Fn::Select: [3, {Ref: CoordinatorFallbackTypes}]}}, {Ref: AWS::NoValue}]
                - Fn::If: [HasFallback5, {InstanceType: {Fn::Select: [4, {Ref: CoordinatorFallbackTypes}]}}, {Ref: AWS::NoValue}]
          - {Ref: AWS::NoValue}
      MetricsCollection: [{Granularity: 1Minute}]
      LifecycleHookSpecificationList:
        - LifecycleHookName: drain
          LifecycleTransition: autoscaling:EC2_INSTANCE_TERMINATING
          HeartbeatTimeout: 600
          NotificationMetadata: {Fn::Join: [" ", {Ref: Drain}]}
      Tags:
        - {Key: Name, Value: {Fn::Sub: "${AWS::StackName}-coordinator"}, PropagateAtLaunch: true}
        - Key: starburst:needs
          PropagateAtLaunch: false
          Value:
            Fn::Join:
              - ","
              - - {Fn::If: [SharesPorts, {Ref: NodeToNode}, "-"]}
                - {Fn::If: [S3Gateway, {Ref: S3GatewayEndpoint}, "-"]}
                - {Fn::If: [CloudFormation, {Ref: CloudFormationEndpoint}, "-"]}
                - {Fn::If: [EC2, {Ref: EC2Endpoint}, "-"]}
                - {Fn::If: [AutoScaling, {Ref: AutoScalingEndpoint}, "-"]}
                - {Fn::If: [SecretsManager, {Ref: SecretsManagerEndpoint}, "-"]}
                - {Fn::If: [Logs, {Ref: LogsEndpoint}, "-"]}
        - Key: starburst:slots
          PropagateAtLaunch: false
          Value:
            Fn::Join:
              - ","
              - - {Fn::If: [Full, {Ref: Slot1}, "-"]}
                - {Fn::If: [HasZone, {Ref: Journal1}, "-"]}
                - {Fn::If: [Slot2, {Ref: Slot2}, "-"]}
                - {Fn::If: [Volume2, {Ref: Journal2}, "-"]}
                - {Fn::If: [Slot3, {Ref: Slot3}, "-"]}
                - {Fn::If: [Volume3, {Ref: Journal3}, "-"]}
                - {Fn::If: [Slot4, {Ref: Slot4}, "-"]}
                - {Fn::If: [Volume4, {Ref: Journal4}, "-"]}
                - {Fn::If: [Slot5, {Ref: Slot5}, "-"]}
                - {Fn::If: [Volume5, {Ref: Journal5}, "-"]}
        - Fn::If:
            - HasGeneration
            - Key: starburst:green-slots
              PropagateAtLaunch: false
              Value:
                Fn::Join:
                  - ","
                  - - {Fn::If: [Green1, {Ref: GreenSlot1}, "-"]}
                    - {Fn::If: [Green1, {Ref: GreenJournal1}, "-"]}
                    - {Fn::If: [Green2, {Ref: GreenSlot2}, "-"]}
                    - {Fn::If: [Green2, {Ref: GreenJournal2}, "-"]}
                    - {Fn::If: [Green3, {Ref: GreenSlot3}, "-"]}
                    - {Fn::If: [Green3, {Ref: GreenJournal3}, "-"]}
                    - {Fn::If: [Green4, {Ref: GreenSlot4}, "-"]}
                    - {Fn::If: [Green4, {Ref: GreenJournal4}, "-"]}
                    - {Fn::If: [Green5, {Ref: GreenSlot5}, "-"]}
                    - {Fn::If: [Green5, {Ref: GreenJournal5}, "-"]}
            - {Ref: AWS::NoValue}
        - Fn::If:
            - Full
            - Key: starburst:address
              PropagateAtLaunch: false
              Value: {Fn::If: [KnowsAddress, {Ref: ClientAddress}, {Fn::Select: [0, {Fn::GetAtt: [Slot1, SecondaryPrivateIpAddresses]}]}]}
            - {Ref: AWS::NoValue}

  # Workers.
  # Depends on the coordinators: a worker needs the coordinator and the master to register and to drain.
  # With ParallelBoot, a create does not wait for their signals. The first workers wait for them instead, and signal their
  # failure (boot/first_nodes.py).
  Workers:
    Type: AWS::AutoScaling::AutoScalingGroup
    DependsOn: Coordinators
    DeletionPolicy: Delete
    UpdateReplacePolicy: Retain
    Metadata: {ParallelBoot: {Ref: ParallelBoot}}
    CreationPolicy:
      ResourceSignal: {Count: {Ref: WorkersCount}, Timeout: {Ref: BootTimeout}}
    UpdatePolicy:
      AutoScalingRollingUpdate:
        MaxBatchSize: {Ref: WorkersBatchSize}
        MinInstancesInService: {Ref: WorkersMinInService}
        PauseTime: {Ref: BootTimeout}
        WaitOnResourceSignals: true
        SuspendProcesses: [AlarmNotification, AZRebalance, HealthCheck, ReplaceUnhealthy, ScheduledActions]
      AutoScalingScheduledAction: {IgnoreUnmodifiedGroupSizeProperties: true}
    Properties:
      AutoScalingGroupName: {Fn::If: [HasGeneration, {Fn::Sub: "${AWS::StackName}-Workers-generation-${NodeGeneration}"}, {Ref: AWS::NoValue}]}
      MinSize: {Fn::If: [StopsIdle, 0, {Fn::If: [Scales, {Ref: AutoScalingMinimum}, {Ref: WorkersCount}]}]}
      MaxSize: {Fn::If: [Scales, {Ref: AutoScalingMaximum}, {Ref: WorkersMaximum}]}
      DesiredCapacity: {Ref: WorkersCount}
      # A rollback first restores the size. By default it would remove an old, healthy worker and keep the one that failed
      TerminationPolicies: [NewestInstance]
      VPCZoneIdentifier: [{Ref: Subnet}]
      LaunchTemplate:
        Fn::If:
          - HasSpot
          - {Ref: AWS::NoValue}
          - {LaunchTemplateId: {Ref: WorkerNode}, Version: {Fn::GetAtt: [WorkerNode, LatestVersionNumber]}}
      # When EC2 warns of a Spot interruption, drain the instance and launch another
      CapacityRebalance: {Fn::If: [HasSpot, true, {Ref: AWS::NoValue}]}
      MixedInstancesPolicy:
        Fn::If:
          - HasSpot
          - InstancesDistribution:
              OnDemandPercentageAboveBaseCapacity: {Ref: OnDemandPercentage}
              SpotAllocationStrategy: price-capacity-optimized
            LaunchTemplate:
              LaunchTemplateSpecification:
                LaunchTemplateId: {Ref: WorkerNode}
                Version: {Fn::GetAtt: [WorkerNode, LatestVersionNumber]}
              Overrides:
                - {InstanceType: {Ref: WorkerInstanceType}}
                - Fn::If: [HasSpotType1, {InstanceType: {Fn::Select: [0, {Ref: SpotInstanceTypes}]}}, {Ref: AWS::NoValue}]
                - Fn::If: [HasSpotType2, {InstanceType: {Fn::Select: [1, {Ref: SpotInstanceTypes}]}}, {Ref: AWS::NoValue}]
                - Fn::If: [HasSpotType3, {InstanceType: {Fn::Select: [2, {Ref: SpotInstanceTypes}]}}, {Ref: AWS::NoValue}]
                - Fn::If: [HasSpotType4, {InstanceType: {Fn::Select: [3, {Ref: SpotInstanceTypes}]}}, {Ref: AWS::NoValue}]
                - Fn::If: [HasSpotType5, {InstanceType: {Fn::Select: [4, {Ref: SpotInstanceTypes}]}}, {Ref: AWS::NoValue}]
          - {Ref: AWS::NoValue}
      MetricsCollection: [{Granularity: 1Minute}]
      LifecycleHookSpecificationList:
        - LifecycleHookName: drain
          LifecycleTransition: autoscaling:EC2_INSTANCE_TERMINATING
          HeartbeatTimeout: 600
          NotificationMetadata: {Fn::Join: [" ", {Ref: Drain}]}
      Tags:
        - {Key: Name, Value: {Fn::Sub: "${AWS::StackName}-worker"}, PropagateAtLaunch: true}
        # Enables load measurement on the active coordinator. Contains the threads per worker and, for scale to zero, the
        # normal minimum and the idle timeout in seconds
        - Fn::If:
            - Scales
            - Key: "starburst:threads"
              Value:
                Fn::If:
                  - StopsIdle
                  - Fn::Sub: ["${T} ${AutoScalingMinimum} ${AutoScalingIdleStop}", {T: {Fn::Select: [0, {Ref: WorkerCapacity}]}}]
                  - {Fn::Select: [0, {Ref: WorkerCapacity}]}
              PropagateAtLaunch: false
            - {Ref: AWS::NoValue}
  # Every ten seconds the active coordinator publishes the number of missing workers, negative for a surplus
  # (decide/scaling.py). Without data both alarms clear and the group keeps its size. Step bounds lie between integers.
  # Draining workers still count, so the next scale-in waits for them. Each removes at least half of the idle workers.
  # A policy has at most 20 steps.
  Scaling:
    Type: AWS::AutoScaling::ScalingPolicy
    Condition: Scales
    Properties:
      AutoScalingGroupName: {Ref: Workers}
      PolicyType: StepScaling
      AdjustmentType: ChangeInCapacity
      # The metric already accounts for booting workers, so no warmup is needed
      EstimatedInstanceWarmup: 1
      MetricAggregationType: Maximum
      StepAdjustments:
        - {MetricIntervalUpperBound: -383.5, ScalingAdjustment: -384}
        - {MetricIntervalLowerBound: -383.5, MetricIntervalUpperBound: -191.5, ScalingAdjustment: -192}
        - {MetricIntervalLowerBound: -191.5, MetricIntervalUpperBound: -95.5, ScalingAdjustment: -96}
        - {MetricIntervalLowerBound: -95.5, MetricIntervalUpperBound: -63.5, ScalingAdjustment: -64}
        - {MetricIntervalLowerBound: -63.5, MetricIntervalUpperBound: -47.5, ScalingAdjustment: -48}
        - {MetricIntervalLowerBound: -47.5, MetricIntervalUpperBound: -31.5, ScalingAdjustment: -32}
        - {MetricIntervalLowerBound: -31.5, MetricIntervalUpperBound: -23.5, ScalingAdjustment: -24}
        - {MetricIntervalLowerBound: -23.5, MetricIntervalUpperBound: -15.5, ScalingAdjustment: -16}
        - {MetricIntervalLowerBound: -15.5, MetricIntervalUpperBound: -11.5, ScalingAdjustment: -12}
        - {MetricIntervalLowerBound: -11.5, MetricIntervalUpperBound: -7.5, ScalingAdjustment: -8}
        - {MetricIntervalLowerBound: -7.5, MetricIntervalUpperBound: -5.5, ScalingAdjustment: -6}
        - {MetricIntervalLowerBound: -5.5, MetricIntervalUpperBound: -3.5, ScalingAdjustment: -4}
        - {MetricIntervalLowerBound: -3.5, MetricIntervalUpperBound: -2.5, ScalingAdjustment: -3}
        - {MetricIntervalLowerBound: -2.5, MetricIntervalUpperBound: -1.5, ScalingAdjustment: -2}
        - {MetricIntervalLowerBound: -1.5, MetricIntervalUpperBound: 0, ScalingAdjustment: -1}
        - {MetricIntervalLowerBound: 0, MetricIntervalUpperBound: 1.5, ScalingAdjustment: 1}
        - {MetricIntervalLowerBound: 1.5, MetricIntervalUpperBound: 2.5, ScalingAdjustment: 2}
        - {MetricIntervalLowerBound: 2.5, MetricIntervalUpperBound: 5.5, ScalingAdjustment: 3}
        - {MetricIntervalLowerBound: 5.5, MetricIntervalUpperBound: 11.5, ScalingAdjustment: 6}
        - {MetricIntervalLowerBound: 11.5, ScalingAdjustment: 12}
  # Two of three data points, to tolerate a late value.
  QueriesWait:
    Type: AWS::CloudWatch::Alarm
    Condition: Scales
    Properties:
      AlarmActions: [{Ref: Scaling}]
      Namespace: Starburst
      MetricName: MissingWorkers
      Dimensions: [{Name: AutoScalingGroupName, Value: {Ref: Workers}}]
      Statistic: Minimum
      Period: 10
      EvaluationPeriods: 3
      DatapointsToAlarm: 2
      ComparisonOperator: GreaterThanThreshold
      Threshold: 0
      TreatMissingData: notBreaching
  # The time to drain a worker and boot another, so shorter pauses between queries keep the cache.
  WorkersIdle:
    Type: AWS::CloudWatch::Alarm
    Condition: Scales
    Properties:
      AlarmActions: [{Ref: Scaling}]
      Namespace: Starburst
      MetricName: MissingWorkers
      Dimensions: [{Name: AutoScalingGroupName, Value: {Ref: Workers}}]
      Statistic: Maximum
      Period: 60
      EvaluationPeriods: 5
      ComparisonOperator: LessThanThreshold
      Threshold: 0
      TreatMissingData: notBreaching
  # Scheduled minimum sizes. EC2 Auto Scaling rejects concurrent writes (TerraConstructs/base#127), so each action
  # references the previous ones to make CloudFormation create them in sequence.
  Schedule1:
    Type: AWS::AutoScaling::ScheduledAction
    Condition: HasSchedule1
    Properties:
      AutoScalingGroupName: {Ref: Workers}
      Recurrence: {Fn::Select: [0, {Fn::Split: ["|", {Ref: ScheduledWorkers1}]}]}
      TimeZone: {Fn::Select: [1, {Fn::Split: ["|", {Ref: ScheduledWorkers1}]}]}
      MinSize: {Fn::Select: [2, {Fn::Split: ["|", {Ref: ScheduledWorkers1}]}]}
  Schedule2:
    Type: AWS::AutoScaling::ScheduledAction
    Condition: HasSchedule2
    Metadata:
      After:
        - {Fn::If: [HasSchedule1, {Ref: Schedule1}, ""]}
    Properties:
      AutoScalingGroupName: {Ref: Workers}
      Recurrence: {Fn::Select: [0, {Fn::Split: ["|", {Ref: ScheduledWorkers2}]}]}
      TimeZone: {Fn::Select: [1, {Fn::Split: ["|", {Ref: ScheduledWorkers2}]}]}
      MinSize: {Fn::Select: [2, {Fn::Split: ["|", {Ref: ScheduledWorkers2}]}]}
  Schedule3:
    Type: AWS::AutoScaling::ScheduledAction
    Condition: HasSchedule3
    Metadata:
      After:
        - {Fn::If: [HasSchedule1, {Ref: Schedule1}, ""]}
        - {Fn::If: [HasSchedule2, {Ref: Schedule2}, ""]}
    Properties:
      AutoScalingGroupName: {Ref: Workers}
      Recurrence: {Fn::Select: [0, {Fn::Split: ["|", {Ref: ScheduledWorkers3}]}]}
      TimeZone: {Fn::Select: [1, {Fn::Split: ["|", {Ref: ScheduledWorkers3}]}]}
      MinSize: {Fn::Select: [2, {Fn::Split: ["|", {Ref: ScheduledWorkers3}]}]}
  Schedule4:
    Type: AWS::AutoScaling::ScheduledAction
    Condition: HasSchedule4
    Metadata:
      After:
        - {Fn::If: [HasSchedule1, {Ref: Schedule1}, ""]}
        - {Fn::If: [HasSchedule2, {Ref: Schedule2}, ""]}
        - {Fn::If: [HasSchedule3, {Ref: Schedule3}, ""]}
    Properties:
      AutoScalingGroupName: {Ref: Workers}
      Recurrence: {Fn::Select: [0, {Fn::Split: ["|", {Ref: ScheduledWorkers4}]}]}
      TimeZone: {Fn::Select: [1, {Fn::Split: ["|", {Ref: ScheduledWorkers4}]}]}
      MinSize: {Fn::Select: [2, {Fn::Split: ["|", {Ref: ScheduledWorkers4}]}]}
  Schedule5:
    Type: AWS::AutoScaling::ScheduledAction
    Condition: HasSchedule5
    Metadata:
      After:
        - {Fn::If: [HasSchedule1, {Ref: Schedule1}, ""]}
        - {Fn::If: [HasSchedule2, {Ref: Schedule2}, ""]}
        - {Fn::If: [HasSchedule3, {Ref: Schedule3}, ""]}
        - {Fn::If: [HasSchedule4, {Ref: Schedule4}, ""]}
    Properties:
      AutoScalingGroupName: {Ref: Workers}
      Recurrence: {Fn::Select: [0, {Fn::Split: ["|", {Ref: ScheduledWorkers5}]}]}
      TimeZone: {Fn::Select: [1, {Fn::Split: ["|", {Ref: ScheduledWorkers5}]}]}
      MinSize: {Fn::Select: [2, {Fn::Split: ["|", {Ref: ScheduledWorkers5}]}]}
  Schedule6:
    Type: AWS::AutoScaling::ScheduledAction
    Condition: HasSchedule6
    Metadata:
      After:
        - {Fn::If: [HasSchedule1, {Ref: Schedule1}, ""]}
        - {Fn::If: [HasSchedule2, {Ref: Schedule2}, ""]}
        - {Fn::If: [HasSchedule3, {Ref: Schedule3}, ""]}
        - {Fn::If: [HasSchedule4, {Ref: Schedule4}, ""]}
        - {Fn::If: [HasSchedule5, {Ref: Schedule5}, ""]}
    Properties:
      AutoScalingGroupName: {Ref: Workers}
      Recurrence: {Fn::Select: [0, {Fn::Split: ["|", {Ref: ScheduledWorkers6}]}]}
      TimeZone: {Fn::Select: [1, {Fn::Split: ["|", {Ref: ScheduledWorkers6}]}]}
      MinSize: {Fn::Select: [2, {Fn::Split: ["|", {Ref: ScheduledWorkers6}]}]}

  # Hive metastore: a single-node group. Its address and embedded database, if any, outlive the node.
  MetastoreSlot:
    Type: AWS::EC2::NetworkInterface
    Condition: HasMetastoreSlot
    Properties: {SubnetId: {Ref: Subnet}, GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: MetastorePorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:cluster", Value: {Ref: AWS::StackName}}, {Key: "starburst:slot", Value: metastore}]}
  MetastoreVolume:
    Type: AWS::EC2::Volume
    Condition: HasMetastoreVolume
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: {Fn::Select: [0, {Ref: VolumeSizes}]}, SnapshotId: {Fn::If: [RestoresMetastore, {Fn::Select: [0, {Ref: VolumeSnapshots}]}, {Ref: AWS::NoValue}]}, VolumeType: gp3, Encrypted: true, KmsKeyId: {Fn::If: [HasKeyArn, {Ref: LastingKeyArn}, {Ref: LastingKey}]}, Tags: [{Key: "starburst:backup", Value: {Ref: AWS::StackId}}, {Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:slot", Value: metastore}]}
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

  # Daily snapshots of the metastore's and Superset's volumes. They outlive the policy. A count is safer than an age,
  # which would delete the last snapshots while new ones fail.
  Backups:
    Type: AWS::DLM::LifecyclePolicy
    Condition: HasBackups
    Properties:
      Description: {Fn::Sub: "Daily snapshots of ${AWS::StackName}"}
      State: ENABLED
      ExecutionRoleArn: {Fn::GetAtt: [BackupRole, Arn]}
      PolicyDetails:
        ResourceTypes: [VOLUME]
        TargetTags: [{Key: "starburst:backup", Value: {Ref: AWS::StackId}}]
        Schedules:
          - Name: daily
            CopyTags: true
            CreateRule: {Interval: 24, IntervalUnit: HOURS, Times: ["03:00"]}
            RetainRule: {Count: {Ref: BackupDays}}
  BackupRole:
    Type: AWS::IAM::Role
    Condition: HasBackups
    Properties:
      Path: {Fn::If: [HasRolePath, {Ref: RolePath}, {Ref: AWS::NoValue}]}
      PermissionsBoundary: {Fn::If: [HasBoundary, {Ref: PermissionsBoundary}, {Ref: AWS::NoValue}]}
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement: [{Effect: Allow, Principal: {Service: dlm.amazonaws.com}, Action: sts:AssumeRole}]
      Policies:
        - PolicyName: backups
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - {Effect: Allow, Action: [ec2:DescribeInstances, ec2:DescribeSnapshots, ec2:DescribeVolumes], Resource: "*"}
              # The stack's volumes, and the snapshots that have their tags
              - Effect: Allow
                Action: [ec2:CreateSnapshot, ec2:DeleteSnapshot]
                Resource: "*"
                Condition: {StringEquals: {"aws:ResourceTag/starburst:backup": {Ref: AWS::StackId}}}
              # EC2 also authorizes the new snapshot, which has no tags yet
              - {Effect: Allow, Action: [ec2:CreateSnapshot, ec2:CreateTags], Resource: "arn:*:ec2:*:*:snapshot/*"}

  # Apache Superset: a single-node group. Its address and data outlive the node.
  SupersetSlot:
    Type: AWS::EC2::NetworkInterface
    Condition: HasSupersetSlot
    Properties: {SubnetId: {Ref: Subnet}, GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::If: [Isolates, {Ref: SupersetPorts}, {Ref: AWS::NoValue}]}, {Fn::If: [HasGroups, {Fn::Join: [",", {Ref: SecurityGroups}]}, {Ref: AWS::NoValue}]}]]}]}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:cluster", Value: {Ref: AWS::StackName}}, {Key: "starburst:slot", Value: superset}]}
  SupersetVolume:
    Type: AWS::EC2::Volume
    Condition: HasSupersetVolume
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: {Fn::Select: [1, {Ref: VolumeSizes}]}, SnapshotId: {Fn::If: [RestoresSuperset, {Fn::Select: [1, {Ref: VolumeSnapshots}]}, {Ref: AWS::NoValue}]}, VolumeType: gp3, Encrypted: true, KmsKeyId: {Fn::If: [HasKeyArn, {Ref: LastingKeyArn}, {Ref: LastingKey}]}, Tags: [{Key: "starburst:backup", Value: {Ref: AWS::StackId}}, {Key: starburst, Value: {Ref: AWS::StackId}}, {Key: "starburst:slot", Value: superset}]}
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

  # Logs, dashboard and alarms. Group metrics are free; the rest exist only if metrics are enabled.
  LogGroup:
    Type: AWS::Logs::LogGroup
    Metadata:
      # Changing this forces an update when no other resource would change.
      Options: {Ref: OptionsRevision}
      # The source of CatalogFiles, for imports and for reference.
      Catalogs: {Ref: Catalogs}
      # The source of the ScheduledWorkers parameters.
      Schedule: {Ref: AutoScalingSchedule}
      # The active coordinator polls this, so a change does not replace it.
      Preload: {Fn::Sub: "${AlluxioPercent}/${AlluxioPreload}"}
      # The same goes for this.
      Maintenance: {Fn::If: [HasMaintenance, {Ref: Maintenance}, {Ref: AWS::NoValue}]}
      # Once the green slots are in use, the strategy changes no other resource.
      Strategy: {Fn::If: [IsBlueGreen, blueGreen, {Ref: AWS::NoValue}]}
      # The new coordinator of a blue/green update reads these.
      Checks: {Fn::If: [HasChecks, {Ref: Checks}, {Ref: AWS::NoValue}]}
      # Coordinators read this at their boot, so other workers do not replace them.
      TaskMemory: {Fn::If: [HasExchange, {Fn::Select: [1, {Ref: WorkerCapacity}]}, {Ref: AWS::NoValue}]}
      # Nodes poll this, so enabling the alarms replaces none.
      HealthAlarms: {Fn::If: [HasHealthAlarms, "yes", {Ref: AWS::NoValue}]}
    Properties:
      RetentionInDays: {Ref: LogRetentionDays}
  # Counts and CPU come from AWS, cache bytes from the workers (watch/cache.py), and the rest from the CloudWatch agent
  # (render/agent.py). A minute without reads has no hit rate: CloudWatch drops a division by zero.
  Dashboard:
    Type: AWS::CloudWatch::Dashboard
    Condition: HasMetrics
    Properties:
      DashboardBody:
        Fn::Sub:
          - >-
            {"widgets":[${W}"metrics":[["AWS/AutoScaling","GroupInServiceInstances",${G}],["...","${Workers}"]]}},${W}"metrics":[["AWS/EC2","CPUUtilization",${G}],["...","${Workers}"],["Starburst","mem_used_percent",${C}],["...","worker"],[".","disk_used_percent",${C}],["...","worker"]]}},${W}"metrics":[["Starburst","${Q}RunningQueries",${C}],[".","${Q}QueuedQueries",${C}],[".","${Q}FailedQueries",${C},{"stat":"Sum"}],[".","Cluster_LostWorkers",${C}]]}},${W}"metrics":[["Starburst","trino_memory_type_MemoryPool_name_general_ReservedBytes",${C}],["...","worker"]]}},${S}"title":"Cache","metrics":[["Starburst","CacheHitBytes",${K},{"id":"hit"}],[".","CacheFetchedBytes",${K},{"id":"fetched"}],[{"expression":"100*hit/(hit+fetched)","label":"Hit rate (%)","yAxis":"right"}]]}},${S}"title":"Size of the cache","metrics":[["Starburst","CacheUsedBytes",${K}],[".","PreloadedPercent",${C},{"stat":"Minimum","yAxis":"right"}]]}}]}
          - W: {Fn::Sub: '{"type":"metric","properties":{"region":"${AWS::Region}","stat":"Maximum",'}
            S: {Fn::Sub: '{"type":"metric","properties":{"region":"${AWS::Region}","stat":"Sum","period":60,'}
            G: {Fn::Sub: '"AutoScalingGroupName","${Coordinators}"'}
            K: {Fn::Sub: '"StackName","${AWS::StackName}","Role","worker"'}
            C: {Fn::Sub: '"StackName","${AWS::StackName}","Role","coordinator"'}
            Q: trino_execution_name_QueryManager_
  # Health alarms read what serving nodes publish (watch/availability.py). Without them, these two count instances.
  # Both forms compare with the current desired capacity, which autoscaling or an operator may have set. A coordinator
  # counts the workers, so missing data says nothing about them.
  WorkersMissing:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    DependsOn: Workers
    Properties:
      AlarmActions: [{Ref: AlarmTopic}]
      OKActions: [{Ref: AlarmTopic}]
      Metrics:
        Fn::If:
          - HasHealthAlarms
          - - Id: unavailable
              ReturnData: true
              MetricStat:
                Metric: {Namespace: Starburst, MetricName: UnavailableNodes, Dimensions: [{Name: StackName, Value: {Ref: AWS::StackName}}, {Name: Role, Value: worker}]}
                Period: 60
                Stat: Minimum
          - - {Id: missing, Expression: wanted - running}
            - Id: running
              ReturnData: false
              MetricStat:
                Metric: {Namespace: AWS/AutoScaling, MetricName: GroupInServiceInstances, Dimensions: [{Name: AutoScalingGroupName, Value: {Ref: Workers}}]}
                Period: 60
                Stat: Minimum
            - Id: wanted
              ReturnData: false
              MetricStat:
                Metric: {Namespace: AWS/AutoScaling, MetricName: GroupDesiredCapacity, Dimensions: [{Name: AutoScalingGroupName, Value: {Ref: Workers}}]}
                Period: 60
                Stat: Minimum
      EvaluationPeriods: 15
      ComparisonOperator: GreaterThanThreshold
      Threshold: 0
      TreatMissingData: {Fn::If: [HasHealthAlarms, notBreaching, {Ref: AWS::NoValue}]}
      # In a new stack, the last values are from the first boot.
      WarmUpConfiguration: {Fn::If: [HasHealthAlarms, {WarmUpPeriodDurationInMinutes: 5, OnlyStartEvaluatingAfterWarmUpPeriodEnds: true}, {Ref: AWS::NoValue}]}
  # A new alarm waits for the first values. In an upgrade it is not new, so it changes after the workers, when the
  # coordinators have published for a while.
  CoordinatorsMissing:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    DependsOn: Workers
    Properties:
      AlarmActions: [{Ref: AlarmTopic}]
      OKActions: [{Ref: AlarmTopic}]
      Namespace: {Fn::If: [HasHealthAlarms, Starburst, AWS/AutoScaling]}
      MetricName: {Fn::If: [HasHealthAlarms, UnavailableNodes, GroupInServiceInstances]}
      Dimensions:
        Fn::If:
          - HasHealthAlarms
          - [{Name: StackName, Value: {Ref: AWS::StackName}}, {Name: Role, Value: coordinator}]
          - [{Name: AutoScalingGroupName, Value: {Ref: Coordinators}}]
      Statistic: Minimum
      Period: 60
      EvaluationPeriods: 5
      ComparisonOperator: {Fn::If: [HasHealthAlarms, GreaterThanThreshold, LessThanThreshold]}
      Threshold: {Fn::If: [HasHealthAlarms, 0, {Ref: HACoordinatorsCount}]}
      TreatMissingData: {Fn::If: [HasHealthAlarms, breaching, {Ref: AWS::NoValue}]}
      WarmUpConfiguration: {Fn::If: [HasHealthAlarms, {WarmUpPeriodDurationInMinutes: 15}, {Ref: AWS::NoValue}]}
  MetastoreMissing:
    Type: AWS::CloudWatch::Alarm
    Condition: HasMetastoreAlarm
    DependsOn: Metastore
    Properties:
      AlarmActions: [{Ref: AlarmTopic}]
      OKActions: [{Ref: AlarmTopic}]
      Namespace: Starburst
      MetricName: UnavailableNodes
      Dimensions: [{Name: StackName, Value: {Ref: AWS::StackName}}, {Name: Role, Value: metastore}]
      Statistic: Minimum
      Period: 60
      EvaluationPeriods: 5
      ComparisonOperator: GreaterThanThreshold
      Threshold: 0
      TreatMissingData: breaching
      WarmUpConfiguration: {WarmUpPeriodDurationInMinutes: 15}
  # A new node takes several minutes to install Superset.
  SupersetMissing:
    Type: AWS::CloudWatch::Alarm
    Condition: HasSupersetAlarm
    DependsOn: Superset
    Properties:
      AlarmActions: [{Ref: AlarmTopic}]
      OKActions: [{Ref: AlarmTopic}]
      Namespace: Starburst
      MetricName: UnavailableNodes
      Dimensions: [{Name: StackName, Value: {Ref: AWS::StackName}}, {Name: Role, Value: superset}]
      Statistic: Minimum
      Period: 60
      EvaluationPeriods: 15
      ComparisonOperator: GreaterThanThreshold
      Threshold: 0
      TreatMissingData: breaching
      WarmUpConfiguration: {WarmUpPeriodDurationInMinutes: 15}
  # Nodes publish each restart (watch/restarts.py). One query can crash several workers at once, so two periods count.
  ServicesRestart:
    Type: AWS::CloudWatch::Alarm
    Condition: HasHealthAlarms
    Properties:
      AlarmActions: [{Ref: AlarmTopic}]
      OKActions: [{Ref: AlarmTopic}]
      Namespace: Starburst
      MetricName: ServiceRestarts
      Dimensions: [{Name: StackName, Value: {Ref: AWS::StackName}}]
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 12
      DatapointsToAlarm: 2
      ComparisonOperator: GreaterThanThreshold
      Threshold: 0
      TreatMissingData: notBreaching

  # The program that every node runs. User data fetches these pieces with DescribeStackResource, joins them and verifies
  # the digest. A handle without a wait condition creates nothing. Each template version has its own handles, so nodes
  # of the previous version still find theirs during an upgrade.
  NodeScript7A:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        #!/bin/bash
        set -e
        umask 022
        rm -rf starburst_node
        mkdir starburst_node
        cat >starburst_node/__init__.py <<'EOF'





        EOF
        cat >starburst_node/__main__.py <<'EOF'


        import argparse
        import os
        import sys

        from starburst_node import catalog_files, paths, prometheus, settings
        from starburst_node.boot import run as boot
        from starburst_node.node import Node
        from starburst_node.system import files, log, waiting
        from starburst_node.system.aws import Aws
        from starburst_node.system.metadata import Metadata
        from starburst_node.watch import run as watch
        from starburst_node.watch import status


        def main():
            parser = argparse.ArgumentParser(prog="starburst-node", description="Boots a node of the cluster and watches it.")
            commands = parser.add_subparsers(dest="command", required=True)
            commands.add_parser("status", help="show what the node sees and what it last decided")
            commands.add_parser("boot", help="install and start the services; user data runs this once")
            commands.add_parser("watch", help="supervise and drain the node; the service starburst-watch runs this")
            commands.add_parser("relay", help="write the query log and check tokens for Trino; the service relay runs this")
            commands.add_parser("catalogs", help="tell workers which catalogs are current; the service catalogs runs this")
            commands.add_parser("metrics", help="serve metrics to Prometheus; the service prometheus-metrics runs this")
            command = parser.parse_args().command
            if command == "status":
                sys.stdout.write(status.describe(paths.RUN))
                return 0
            if command == "relay":

                from starburst_node.relay import server

                return server.run()
            if command == "metrics":
                return prometheus.run()
            if command == "catalogs":
                catalog_files.serve(paths.HOME)
                return 0
            os.umask(0o022)
            log.start(paths.HOME / "node.log")
            text = files.read(paths.HOME / "node.conf")
            node = waiting.retry(lambda: _this_node(settings.membership(text)), 60)
            return boot.run(node, text) if command == "boot" else watch.run(node, text)


        def _this_node(member):
            metadata = Metadata("169.254.169.254")
            return Node(Aws(metadata.get("placement/region"), metadata.get("instance-id"), member), metadata)


        if __name__ == "__main__":
            sys.exit(main())
        EOF
        cat >starburst_node/access_files.py <<'EOF'






        from __future__ import annotations

        import hashlib
        import json
        import threading
        import time
        from collections.abc import Callable, Mapping
        from dataclasses import asdict, dataclass, field

        from starburst_node import paths
        from starburst_node.access_list import AccessList
        from starburst_node.constants import MAINTENANCE_USER, NODE_USER, SUPERSET_USER
        from starburst_node.engines.base import Engine
        from starburst_node.errors import NodeError
        from starburst_node.facts import Download
        from starburst_node.node import Node, tolerated
        from starburst_node.paths import KEYSTORE
        from starburst_node.proxy import service as proxy
        from starburst_node.relay import service as relay
        from starburst_node.render import access, grants, groups, login, properties
        from starburst_node.settings import GRANTS_GUARD, CoordinatorSettings
        from starburst_node.system import certificates, files, login_server, network, rules_check, sealed, secrets
        from starburst_node.system.downloads import UPLOAD, Downloads, long_list


        SAVED = paths.DATA / "access"
        OIDC = "presto.authentication.oidc"
        PASSWORDS = "presto.authentication.passwords"
        CONTROL = "presto.accessControl"

        CHAIN_PAGE = "chain"


        @dataclass
        class Good:


            certificate: str = field(default="", repr=False)
            certificate_source: str = ""

            passwords: dict[str, list[str]] = field(default_factory=dict, repr=False)
            client_secret: str = field(default="", repr=False)
            client_secret_source: str = ""
            metadata: dict[str, str] = field(default_factory=dict)
            groups: str = ""
            groups_of_file: str = ""

            interim_groups: str | None = None
            grants: list[str] = field(default_factory=list)

            for_guards: str = ""
            rules: str = ""
            rules_source: str = ""
            rules_sha256: str = ""

            covers_copies: bool = False

            @property
            def wanted_groups(self):
                return self.groups + self.groups_of_file

            @property
            def groups_in_effect(self):
                return self.wanted_groups if self.interim_groups is None else self.interim_groups


        class AccessFiles:
            def __init__(self, node, settings, engine, shared_secret):
                self._node = node
                self._settings = settings
                self._engine = engine
                self._shared_secret = shared_secret
                self._saved = sealed.read(SAVED, shared_secret)
                known = json.loads(self._saved or "{}")
                self.good = Good(**{name: known[name] for name in vars(Good()) if name in known})

                if self.good.rules == _text(grants.OPEN):
                    self.good.rules = self.good.rules_source = ""

                self.serving_chain = ""
                self._refused_rules = ("", "")

                self._denied: set[str] = set()
                self._secrets = secrets.Batch(node.aws)
                self._writing_keystore = threading.Lock()

            def read_list(self):
                try:
                    text = secrets.read_list(self._node.aws, self._settings.access_list)
                except NodeError as error:
                    raise NodeError(f"{CONTROL}: the access list: {secrets.reason(error)}") from None
                try:
                    return AccessList.parse(text)
                except NodeError as error:
                    raise NodeError(f"{CONTROL}: the stack's secret AccessList was edited: {error}") from None

            def take(self, listed):

                problems: list[str] = []

                def part(name, take):
                    try:
                        take()
                        return True
                    except NodeError as error:
                        problems.append(str(error) if str(error).startswith(name) else f"{name}: {error}")
                    except (ValueError, LookupError, TypeError, AttributeError):
                        problems.append(f"{name}: the value has the wrong format")
                    return False

                users: dict[str, str] = {}
                part(PASSWORDS, lambda: self._find_users(listed, users))
                has_client = bool(self._settings.oidc_issuer) and listed.has_client_of(self._settings)
                client_secret = listed.client_secret if has_client else ""
                values = self._secrets
                values.refresh([listed.certificate_secret, client_secret, *users.values()])
                passwords = self._read_passwords(users, values, problems) if self._settings.login else {}
                has_rules = self._settings.rules and self._engine.supports("access-control")
                if not has_rules and self._settings.login and listed.unrestricted != "yes":
                    problems.append(f"{CONTROL}: {self._engine.title} cannot enforce it, so nobody can log in")
                    passwords = {}

                self._write_passwords({user: hashed for user, hashed in passwords.items() if user in self.good.passwords})
                part(listed.certificate_input, lambda: self._take_certificate(listed, values))
                self.write_keystore()
                if has_client:
                    part(f"{OIDC}.clientSecretArn", lambda: self._take_client_secret(listed, values))
                self.tell_relay()
                rules_before, rules_hold, has_groups = files.read(login.RULES), True, True
                if has_rules:
                    self.good.interim_groups = self.good.groups_in_effect
                    has_groups = part(f"{CONTROL}.groupsFile", lambda: self._take_groups_file(listed))
                    has_groups &= part(f"{CONTROL}.groups", lambda: self._take_groups(listed))
                    self._remove_members(except_moves=True)
                    name = f"{CONTROL}.{'rules' if listed.rules else 'grants'}"
                    rules_hold = part(name, lambda: self._take_rules(listed, has_groups))
                    rules_hold &= has_groups or not (listed.rules or listed.grants)
                has_new_rules = rules_before not in ("", files.read(login.RULES))

                is_safe_to_remove = has_rules and not (self._denied or self.good.rules_sha256 or self._has_rules_of_folder())
                if is_safe_to_remove and (has_new_rules or not rules_hold):
                    self._remove_members(except_moves=False)
                if rules_hold:
                    self._add_users(passwords if has_groups else self.good.passwords, has_new_rules)
                self._save()
                return problems

            def write_last_good(self):

                self._write_passwords(self.good.passwords if self._engine.supports("access-control") else {})
                self.write_keystore()
                self.tell_relay()
                if self._settings.rules:
                    self._write_groups()
                    self._write_rules(self.good.rules)

            @property
            def metadata(self):

                is_current = self._settings.oidc_issuer and self.good.metadata.get("issuer") == self._settings.oidc_issuer
                return self.good.metadata if is_current else {}

            def discover(self):
                self.good.metadata = login_server.metadata(self._settings.oidc_issuer)

            def tell_relay(self):
                if self._settings.oidc_issuer:

                    secret = self.good.client_secret if self.good.client_secret_source == self._client() else ""
                    of_folder = files.read(paths.TRINO_ETC / login.OF_FOLDER)
                    relay.set_provider(login.provider(self._settings, self.metadata, of_folder, secret))

            def write_keystore(self):

                with self._writing_keystore:
                    addresses = f"{' '.join(sorted(network.devices()))}\n" if self._settings.internal_tls else ""
                    if self.good.certificate:
                        files.update(KEYSTORE, self.good.certificate + addresses, reader="presto")
                        chain = properties.lines(certificates.CERTIFICATE.findall(self.good.certificate))
                        files.update(self._node.home / "public" / CHAIN_PAGE, chain, reader="")

            def _find_users(self, listed, users):

                try:
                    text = long_list(self._node.aws, PASSWORDS, listed.passwords)
                    users |= login.password_secrets(json.loads(text or "{}"))
                except NodeError:
                    users |= {user: secret for user, (secret, _) in self.good.passwords.items()}
                    raise
                users |= {SUPERSET_USER: listed.superset_secret} if listed.superset_secret else {}

            def _take_groups_file(self, listed):
                aws, name, uri = self._node.aws, f"{CONTROL}.groupsFile", listed.groups_file
                if listed.ldap:
                    return
                if uri and not UPLOAD.fullmatch(uri):
                    text = Downloads(aws, "", is_repeated=True).text(Download(name, uri, ""), self._node.home)
                else:
                    text = long_list(aws, name, uri)
                self.good.groups_of_file = groups.checked(text)

            def _take_groups(self, listed):
                good = self.good
                if listed.ldap != self._settings.ldap_url:
                    raise NodeError("this coordinator keeps its groups until it is replaced")
                if listed.ldap:
                    good.groups_of_file = ""
                text = long_list(self._node.aws, f"{CONTROL}.groups", listed.groups)
                good.groups = groups.file(groups.checked_input(json.loads(text or "{}")))
                is_used = str(login.GROUPS) in files.read(paths.TRINO_ETC / access.GROUP_PROVIDER)
                if good.wanted_groups and not is_used:
                    raise NodeError("presto.coordinatorConfiguration also configures a group provider")

            def _remove_members(self, *, except_moves):
                good = self.good
                good.interim_groups = groups.after_removals(
                    good.groups_in_effect, good.wanted_groups, except_moves=except_moves
                )
                self._write_groups()

            def _add_users(self, passwords, has_new_rules):

                good = self.good
                if has_new_rules and (passwords != good.passwords or good.groups_in_effect != good.wanted_groups):
                    time.sleep(login.REFRESH_SECONDS + 1)
                if good.interim_groups is not None:
                    good.interim_groups = None
                    self._write_groups()
                if self._denied:
                    time.sleep(login.REFRESH_SECONDS + 1)
                    self._denied = set()
                    self._write_rules(good.rules)
                if passwords != good.passwords:
                    self._write_passwords(passwords)

            def _write_groups(self):

                files.update(login.GROUPS, self.good.groups_in_effect, reader="presto")

            def _read_passwords(
                self, users, values, problems
        ):
                read = {}
                for user, reference in users.items():
                    try:
                        password = values.read(reference, "password")
                        read[user] = [reference, login.password_hash(self._shared_secret, user, password)]
                    except NodeError as error:
                        problems.append(f"{PASSWORDS}.{user}: {error}")

                        if user in self.good.passwords and not isinstance(error, secrets.GoneError):
                            read[user] = self.good.passwords[user]
                return read

            def _write_passwords(self, passwords):
                self.good.passwords = passwords
                if self._settings.login:
                    hashes = {user: hashed for user, (_, hashed) in passwords.items()}
                    for own in (NODE_USER, MAINTENANCE_USER) if self._engine.supports("maintenance") else (NODE_USER,):
                        hashes[own] = login.password_hash(self._shared_secret, own, login.key(self._shared_secret, own))
                    files.update(login.PASSWORDS, login.password_file(hashes), reader="presto")

            def _take_certificate(self, listed, values):
                aws, good = self._node.aws, self.good
                source = certificates.version_in_acm(aws, listed.certificate) if listed.certificate else ""
                if source and source == good.certificate_source:
                    pem = good.certificate
                elif source:
                    pem = certificates.export(aws, listed.certificate)
                else:
                    pem = certificates.keystore(values.read(listed.certificate_secret))
                flaw = certificates.flaw(pem, listed.name)
                current = self.serving_chain or good.certificate
                if not flaw and current not in ("", pem):
                    flaw = certificates.regression(pem, current)

                if not flaw or not good.certificate:
                    proxy.set_certificate(pem)
                    good.certificate, good.certificate_source = pem, source
                if flaw:
                    raise NodeError(flaw)

            def _client(self):
                return f"{self._settings.oidc_issuer} {self._settings.oidc_client}"

            def _take_client_secret(self, listed, values):
                try:
                    self.good.client_secret = values.read(listed.client_secret, "client_secret")
                except secrets.GoneError:
                    self.good.client_secret = ""
                    raise
                self.good.client_secret_source = self._client()

            def _take_rules(self, listed, has_groups):

                good, self._denied = self.good, set()
                custom_before, is_unchanged = good.rules_sha256, False
                if listed.unrestricted == "yes" and not (listed.rules or listed.grants):
                    return self._open(listed)
                try:
                    if (listed.rules or listed.grants) and self._has_rules_of_folder():
                        raise NodeError("presto.coordinatorConfiguration also configures access control")
                    if not listed.rules:
                        self._take_grants(listed, has_groups)
                    elif has_groups:
                        self._take_file_of_rules(Download(f"{CONTROL}.rules", listed.rules, listed.rules_sha256))
                        good.grants, good.for_guards, is_unchanged = [], "", good.rules_sha256 == custom_before
                finally:
                    if (custom_before or good.rules_sha256) and not is_unchanged:
                        self._denied = groups.joining(good.groups_in_effect, good.wanted_groups)
                    self._write_rules(good.rules)
                return None

            def _take_grants(self, listed, has_groups):
                good, known = self.good, set(self.good.grants)
                granted = json.loads(long_list(self._node.aws, f"{CONTROL}.grants", listed.grants) or "[]")
                admins = json.loads(listed.admins or "[]")
                grants.check(granted)
                grants.check_admins(admins)
                granted, admins = (
                    [one for one in wanted if has_groups or "user" in one or str(one) in known] for wanted in (granted, admins)
                )
                good.rules = _text(grants.rules(granted, admins, has_guard=self._settings.has_guard(GRANTS_GUARD)))
                good.grants, good.for_guards = [str(one) for one in granted + admins], grants.for_guards(granted, admins)
                good.rules_source = good.rules_sha256 = ""

            def _open(self, listed):
                if not listed.is_for(self._settings):

                    if not login.RULES.exists():
                        self._write_rules(self.good.rules)
                    raise NodeError("this coordinator keeps its rules and users until it is replaced")
                self.good.rules = self.good.rules_source = self.good.rules_sha256 = self.good.for_guards = ""
                self.good.grants = []
                self._write_rules(_text(grants.OPEN))

            def _take_file_of_rules(self, wanted):

                source = f"{wanted.uri} {wanted.sha256}" if wanted.sha256 or UPLOAD.fullmatch(wanted.uri) else ""
                if source and source == self.good.rules_source and self.good.covers_copies:
                    return
                text = Downloads(self._node.aws, "", is_repeated=True).text(wanted, self._node.home)
                digest = hashlib.sha256(text.encode(errors="replace")).hexdigest()
                is_current = digest == self.good.rules_sha256 and self.good.covers_copies
                if not is_current and digest != self._refused_rules[0]:
                    refusal = rules_check.refusal(self._engine, text, self._node.home)
                    extended = "" if refusal else _text(grants.covering_copies(json.loads(text)))

                    if refusal := refusal or rules_check.refusal(self._engine, extended, self._node.home):
                        self._refused_rules = (digest, refusal)
                    else:
                        self.good.rules, self.good.rules_sha256, self.good.covers_copies = extended, digest, True
                if digest != self.good.rules_sha256:
                    raise NodeError(f"Trino refuses the rules: {self._refused_rules[1]}")
                self.good.rules_source = source

            def _write_rules(self, text):
                has_grants = not self.good.rules_sha256 and text != _text(grants.OPEN) and not self._has_rules_of_folder()
                text = text or _text(grants.rules([]))
                if self._settings.ldap_url and not has_grants:

                    text = json.dumps(grants.needing_groups(json.loads(text))) + "\n"
                if self._denied:
                    text = json.dumps(grants.denying(json.loads(text), self._denied)) + "\n"
                if not self._settings.login:

                    text = json.dumps(grants.without_node_user(json.loads(text))) + "\n"
                elif self._engine.supports("maintenance"):
                    text = json.dumps(grants.with_maintenance_user(json.loads(text))) + "\n"

                if not has_grants and files.read(login.GRANTS) != grants.NO_GRANTS and login.RULES.exists():
                    files.update(login.RULES, text, reader="presto")
                    time.sleep(login.REFRESH_SECONDS + 1)
                files.update(login.GRANTS, self.good.for_guards if has_grants else grants.NO_GRANTS, reader="presto")
                files.update(login.RULES, text, reader="presto")

            @staticmethod
            def _has_rules_of_folder():
                return not (paths.TRINO_ETC / access.OF_INPUTS).exists()

            def forget(self):

                SAVED.unlink(missing_ok=True)

            def _save(self):
                text = json.dumps(asdict(self.good))
                if text != self._saved:
                    with tolerated("the last good access settings were not saved"):
                        sealed.write(SAVED, text, self._shared_secret)
                        self._saved = text


        def _text(rules):
            return json.dumps(grants.with_node_user(rules)) + "\n"
        EOF
        cat >starburst_node/access_list.py <<'EOF'


        from __future__ import annotations

        import dataclasses
        from dataclasses import dataclass

        from starburst_node.errors import NodeError
        from starburst_node.settings import CoordinatorSettings


        @dataclass(frozen=True)
        class AccessList:


            revision: str = ""
            name: str = ""
            certificate_secret: str = ""
            certificate: str = ""
            passwords: str = ""
            client_secret: str = ""
            superset_secret: str = ""
            groups: str = ""
            groups_file: str = ""
            ldap: str = ""
            grants: str = ""
            admins: str = ""
            rules: str = ""
            rules_sha256: str = ""
            publishes: str = "no"

            unrestricted: str = "no"


            configuration: str = ""


            oidc_client: str = ""

            permissions: str = ""

            @staticmethod
            def parse(text):

                values = {name: value for name, _, value in (line.partition("=") for line in text.split("\n"))}
                names = [field.name for field in dataclasses.fields(AccessList)]
                if missing := [name for name in names if name not in values]:
                    raise NodeError(f"it lacks the line {missing[0]}")
                return AccessList(**{name: values[name] for name in names})

            @property
            def certificate_input(self):
                return "presto.https.certificateArn" if self.certificate else "presto.https.certificateSecretArn"

            def has_client_of(self, settings):
                return self.oidc_client.split() == f"{settings.oidc_issuer} {settings.oidc_client}".split()

            def is_for(self, settings):
                own = f"{settings.configuration} {settings.configuration_sha256} {settings.script} {settings.script_sha256}"
                own += f" {settings.config} {settings.role_config}"
                return self.configuration.split() == own.split() and self.has_client_of(settings)
        EOF
        mkdir starburst_node/alluxio_servers
        cat >starburst_node/alluxio_servers/__init__.py <<'EOF'

        EOF
        cat >starburst_node/alluxio_servers/journal.py <<'EOF'


        from __future__ import annotations

        import re
        import shutil
        import time
        from pathlib import Path

        from starburst_node import paths
        from starburst_node.constants import ALLUXIO_JOURNAL_PORT
        from starburst_node.errors import NodeError
        from starburst_node.render.alluxio import JOURNAL
        from starburst_node.settings import without_guard
        from starburst_node.system import alluxio, files
        from starburst_node.system.log import log

        FIRST_BACKUP = paths.DATA / "first-backup/backup.gz"
        PROGRAM = Path(alluxio.__file__).with_name("FirstBackup.java")

        UNREADABLE = re.compile(
            r"ServerState\.initRaftLog\(|RaftStorageMetadataFileImpl\.load\(|Journal replay error|Unexpected journal entry"
        )

        OTHER_CAUSES = re.compile("OutOfMemoryError|No space left|Too many open files|Permission denied")
        FULL_MIB = 64
        ROOM_MIB = 1024

        CHECKPOINT_BYTES = 64 * 2**20


        def is_empty():
            return not any(JOURNAL.glob("*"))


        def members():

            texts = (files.read(file) for file in JOURNAL.glob("raft/*/current/raft-meta.conf"))
            return {address for text in texts for address in re.findall(f"([0-9.]+)_{ALLUXIO_JOURNAL_PORT}", text)}


        def bytes_since_checkpoint():

            return sum(segment.stat().st_size for segment in JOURNAL.glob("raft/*/current/log_[0-9]*"))


        def is_unreadable(log_of_master):
            return bool(UNREADABLE.search(log_of_master)) and not OTHER_CAUSES.search(log_of_master)


        def lacks_beginning():

            starts = _numbers("raft/*/current/log_*", r"log_(?:inprogress_)?(\d+)")
            ends = _numbers("raft/*/sm/snapshot.*", r"snapshot\.\d+_(\d+)")
            return min(starts, default=0) > max(ends, default=-1) + 1


        def fills_volume():
            if is_empty() or files.free_mib(JOURNAL) >= FULL_MIB:
                return False
            return _bytes() > files.used_bytes(JOURNAL) // 2


        def set_aside(cause):

            parent = JOURNAL.parent if files.free_mib(JOURNAL) >= ROOM_MIB else paths.HOME
            if parent == paths.HOME and files.free_mib(parent) < (_bytes() >> 20) + ROOM_MIB:
                raise NodeError(f"Alluxio's journal {cause}, and does not fit on the root volume; raise ec2.rootVolume.sizeGiB")
            target = parent / time.strftime("journal-%Y%m%dT%H%M%SZ", time.gmtime())
            shutil.move(JOURNAL, target)
            log.info("Alluxio's journal %s, so it was moved to %s", cause, target)


        def create(*, has_workers, is_guarded):





            files.remove(FIRST_BACKUP.parent)
            files.give("presto", JOURNAL, FIRST_BACKUP.parent)
            if has_workers and is_guarded:
                try:
                    _write_first_backup()
                except NodeError as error:
                    raise NodeError(f"the guard block-ids failed; {without_guard('block-ids')}; {error}") from None
            alluxio.tool("alluxio.cli.Format", "MASTER")


        def _write_first_backup():
            if not any(paths.ALLUXIO.glob("lib/alluxio-underfs-local-*.jar")):
                raise NodeError("this package of Alluxio cannot read a local backup")

            first = 2**32 + int(time.time() * 1000) % 2**38
            alluxio.tool(str(PROGRAM), str(FIRST_BACKUP), str(first))


        def _bytes():
            return sum(file.stat().st_size for file in JOURNAL.rglob("*"))


        def _numbers(pattern, name):
            return [int(found[1]) for file in JOURNAL.glob(pattern) if (found := re.match(name, file.name))]
        EOF
        cat >starburst_node/alluxio_servers/master.py <<'EOF'


        from __future__ import annotations

        import hashlib
        import time
        from pathlib import Path

        from starburst_node import paths
        from starburst_node.alluxio_servers import journal, server
        from starburst_node.alluxio_servers.server import SERVICE, Problem, Server
        from starburst_node.constants import LIST_PORT
        from starburst_node.decide import health
        from starburst_node.errors import NodeError
        from starburst_node.facts import Leader, Place
        from starburst_node.node import tolerated
        from starburst_node.render import alluxio as render
        from starburst_node.render import properties
        from starburst_node.render.catalogs import CACHE
        from starburst_node.render.memory import Shares
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import alluxio, files, machine, web
        from starburst_node.system.log import log


        ROOT_MOUNT = paths.DATA / "root_mount"
        PROVEN = paths.DATA / "alluxio-settings"
        RESTORE = "alluxio.master.journal.init.from.backup"

        REPAIR_SECONDS = 600

        REPLAY_SECONDS = 3600


        def publish(home, settings, place):

            files.update(home / "public/journal", _identity(settings, place), reader="")


        def _identity(settings, place):
            return _digest(settings.root_mount, *place.coordinators)


        def _digest(*texts):
            return hashlib.sha256("\n".join(texts).encode(errors="surrogateescape")).hexdigest()


        class Master(Server):
            def __init__(self, settings, place, shares, *, has_workers= True):
                super().__init__(settings, place, shares)
                self._has_workers = has_workers
                site = files.read(render.SITE)
                self._site = properties.read(site)
                self._digest = _digest(site, settings.alluxio, settings.alluxio_sha256)
                self._answered_at = self._repair_at = time.monotonic()

                self._led_at: float | None = None
                self._lacks_proxy_folder = False

            def has_proven_settings(self):
                return files.read(PROVEN) == self._digest

            def _advance(self):
                if not server.is_started(SERVICE):
                    if other := self._master_of_other_journal():
                        return Problem(SERVICE, f"Alluxio waits for the old master at {other} to leave", 10, is_tolerated=True)
                    self._drop_outdated_journal()
                    self._start()
                if problem := self._check_process():
                    self._led_at = None
                    return problem
                leader = alluxio.leader(self._place.coordinators)
                self._end_if_stuck(is_leading=bool(leader))
                if not leader or not alluxio.master_answers(self._place.address):
                    return self._missing_leader()
                self._start_proxy()
                try:
                    self._prepare_root(leader)
                except NodeError as error:
                    return Problem(SERVICE, "the root mount cannot be mounted in Alluxio a second time", 50, cause=str(error))
                if problem := self._check_proxy():
                    return problem
                if self._lacks_proxy_folder:
                    self._lacks_proxy_folder = False
                    with tolerated("the S3 interface of Alluxio was not prepared"):
                        alluxio.create_proxy_folder(f"{CACHE}/{self._settings.bucket}")
                with tolerated("Alluxio's settings were not recorded"):
                    files.update(PROVEN, self._digest, reader="root")
                return None

            def _missing_leader(self):

                if journal.bytes_since_checkpoint() < journal.CHECKPOINT_BYTES:
                    return Problem(SERVICE, "the Alluxio masters have no leader, or this one is not among them", 300)
                text = "the Alluxio masters have no leader, or this one still reads its long journal"
                return Problem(SERVICE, text, REPLAY_SECONDS, is_tolerated=self._settings.is_tiered)

            def _master_of_other_journal(self):





                is_new = self._has_other_members() or (journal.is_empty() and paths.DATA.is_mount())
                for address in sorted({*self._place.coordinators, *journal.members()} - {self._place.address}):
                    if alluxio.master_answers(address):
                        published = web.answer(f"http://{address}:{LIST_PORT}/journal", 10)
                        if published != _identity(self._settings, self._place) if published else is_new:
                            return address
                return ""

            def _has_other_members(self):
                is_generated = self._site.get(render.MEMBERS) == render.members(self._place)
                return is_generated and journal.members() not in (set(), set(self._place.coordinators))

            def _drop_outdated_journal(self):
                if files.read(ROOT_MOUNT).removesuffix("\n") != self._settings.root_mount:
                    files.remove(render.JOURNAL)
                elif self._has_other_members():
                    journal.set_aside("is for another number of coordinators")
                elif journal.lacks_beginning():
                    journal.set_aside("is damaged")
                files.update(ROOT_MOUNT, f"{self._settings.root_mount}\n", reader="")

            def _start(self):
                if journal.is_empty():
                    journal.create(has_workers=self._has_workers, is_guarded=self._settings.has_guard("block-ids"))
                files.give("presto", render.JOURNAL)
                restores = journal.FIRST_BACKUP.exists() and RESTORE not in self._site
                options = [f"-D{RESTORE}=file://{journal.FIRST_BACKUP}"] if restores else []
                server.start(SERVICE, alluxio.command(self._shares.alluxio, *options, "alluxio.master.AlluxioMaster"))

            def _check_process(self):

                exited, now = server.exit_of(SERVICE, seconds_if_clean=300), time.monotonic()
                is_damaged = bool(exited) and journal.is_unreadable(server.log_since_start(SERVICE))
                if (is_damaged or journal.fills_volume()) and now >= self._repair_at:
                    self._repair_at = now + REPAIR_SECONDS
                    server.stop(SERVICE)
                    journal.set_aside("is damaged" if is_damaged else "fills its volume")
                    self._start()
                    return Problem(SERVICE, "Alluxio starts with a new journal", 300)
                if not alluxio.master_hangs(self._place.address):
                    self._answered_at = now
                    return exited
                if now - self._answered_at > health.KILL_AFTER:
                    log.info("%s hangs: killing it", SERVICE)
                    machine.kill(SERVICE)
                return Problem(SERVICE, "the Alluxio master does not answer", 300)

            def _end_if_stuck(self, *, is_leading):

                if is_leading and len(self._place.coordinators) == 1:
                    self._led_at = time.monotonic()
                elif self._led_at is not None and time.monotonic() - self._led_at > health.KILL_AFTER:
                    log.info("%s is no longer the leader: killing it", SERVICE)
                    machine.kill(SERVICE)
                    self._led_at = None

            def _prepare_root(self, leader):




                path, exempted = render.mount_point(self._settings), paths.RUN / "alluxio.exempted"
                if not (exempted.exists() and path in leader.mounts):
                    alluxio.exempt_proxy_folder_from_sync()
                    exempted.touch()
                    self._lacks_proxy_folder = True
                if path in leader.mounts:
                    return
                if self._settings.folder:

                    with tolerated("the parent folder of the mount was not created"):
                        only_in_alluxio = "-Dalluxio.user.file.writetype.default=MUST_CACHE"
                        alluxio.tool(only_in_alluxio, alluxio.SHELL, "mkdir", str(Path(path).parent))
                alluxio.tool(alluxio.SHELL, "mount", "--shared", path, f"s3a:/{path}/")
        EOF
        cat >starburst_node/alluxio_servers/server.py <<'EOF'


        from __future__ import annotations

        from abc import ABC, abstractmethod
        from dataclasses import dataclass
        from pathlib import Path

        from starburst_node import paths
        from starburst_node.errors import NodeError
        from starburst_node.facts import Place
        from starburst_node.render import alluxio as render
        from starburst_node.render.log_excerpt import LOG_BYTES
        from starburst_node.render.memory import Shares
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import alluxio, files, machine

        SERVICE, PROXY = "alluxio", "alluxio-proxy"


        @dataclass(frozen=True)
        class Problem:
            service: str

            text: str

            seconds: float

            is_tolerated: bool = False

            cause: str = ""


        def is_started(service):
            return (paths.RUN / f"{service}.started").exists()


        def start(service, command):

            length = _size(paths.LOGS / f"{service}.log")

            machine.start(service, "presto", command, settings={"Restart": "always"})
            files.write(paths.RUN / f"{service}.started", str(length))


        def stop(service):

            machine.stop(service)
            (paths.RUN / f"{service}.started").unlink()


        def log_since_start(service):
            log = paths.LOGS / f"{service}.log"
            added = _size(log) - int(files.read(paths.RUN / f"{service}.started") or 0)

            return files.tail(log, added if 0 <= added < LOG_BYTES else LOG_BYTES)


        def _size(file):
            return file.stat().st_size if file.exists() else 0


        def exit_of(service, *, seconds_if_clean= 0):

            state = machine.state(service)
            if state.is_active:
                return None
            return Problem(service, f"{service} {state.ending}", 0 if state.status else seconds_if_clean)


        class Server(ABC):
            def __init__(self, settings, place, shares):
                self._settings = settings
                self._place = place
                self._shares = shares

            def advance(self):

                try:
                    return self._advance()
                except (NodeError, OSError) as error:
                    return Problem(SERVICE, "Alluxio cannot be started", 0, cause=str(error))

            @abstractmethod
            def _advance(self):
                pass

            def has_proven_settings(self):

                return False

            def _start_proxy(self):
                if not is_started(PROXY):
                    options = (*render.ALWAYS_SYNC, *render.FAIL_FAST)
                    start(PROXY, alluxio.command(self._shares.proxy, *options, "alluxio.proxy.AlluxioProxy"))

            def _check_proxy(self):
                if alluxio.proxy_answers():
                    return None
                return exit_of(PROXY) or Problem(PROXY, "the S3 interface of Alluxio does not answer", 300)
        EOF
        cat >starburst_node/alluxio_servers/worker.py <<'EOF'


        from __future__ import annotations

        from starburst_node.alluxio_servers import server
        from starburst_node.alluxio_servers.server import SERVICE, Problem, Server
        from starburst_node.system import alluxio

        START_SECONDS = 600

        LEADER_SECONDS = 30


        class Worker(Server):
            _is_registered = False

            def _advance(self):
                if not server.is_started(SERVICE):
                    server.start(SERVICE, alluxio.command(self._shares.alluxio, "alluxio.worker.AlluxioWorker"))
                self._start_proxy()
                return self._check_worker() or self._check_proxy()

            def _check_worker(self):

                answers = alluxio.worker_answers(self._place.address)
                if answers and self._is_registered:
                    return None
                if exited := server.exit_of(SERVICE):
                    return exited
                leader = alluxio.leader(self._place.coordinators)
                if not leader:
                    seconds = LEADER_SECONDS if self._settings.is_tiered else START_SECONDS
                    return Problem(SERVICE, "the Alluxio masters have no leader", seconds, self._settings.is_tiered)
                if not answers:
                    return Problem(SERVICE, "the Alluxio worker does not answer", START_SECONDS)
                self._is_registered = self._place.address in leader.workers
                if not self._is_registered:
                    return Problem(SERVICE, "the Alluxio master does not know this worker", START_SECONDS)
                return None
        EOF
        mkdir starburst_node/blue_green
        cat >starburst_node/blue_green/__init__.py <<'EOF'





        EOF
        cat >starburst_node/blue_green/checks.py <<'EOF'


        from __future__ import annotations

        import re
        import time
        from contextlib import closing
        from typing import Any

        from starburst_node.constants import CHECK_KEYWORDS, CHECK_SECONDS, NODE_USER
        from starburst_node.errors import NodeError
        from starburst_node.system.trino import NO_ANSWER, Trino


        READS = re.compile(rf"[\s(]*({CHECK_KEYWORDS.replace(', ', '|')})\b", re.IGNORECASE)

        TABLE_FUNCTION = re.compile(r"\btable\s*\(", re.IGNORECASE)
        COMMENT_OR_QUOTED = re.compile(r"""(--[^\r\n]*|/\*.*?\*/)|'[^']*'|"[^"]*"|\$\$.*?\$\$""", re.DOTALL)


        def first_failure(trino, checks):

            deadline = time.monotonic() + CHECK_SECONDS
            for index, sql in enumerate(checks):
                try:
                    _run(trino, sql, deadline)
                except NO_ANSWER as error:
                    return f"presto.checks[{index}]: {error}"
            return ""


        def _query(check):

            sql = check.lstrip("\ufeff")
            code = COMMENT_OR_QUOTED.sub(lambda found: (" " if found[1] else "?") * len(found[0]), sql).rstrip("; \t\r\n")
            if not READS.match(code) or TABLE_FUNCTION.search(code) or ";" in code:
                raise NodeError("a check may only read")
            return sql[: len(code)]


        def _run(trino, check, deadline):
            sql = _query(check)
            first_rows: list[Any] = []
            with closing(trino.responses(NODE_USER, sql)) as responses:
                for response in responses:
                    if "error" in response:
                        raise NodeError(str(response["error"].get("message", "the query failed")))
                    if time.monotonic() > deadline:
                        raise NodeError(f"the checks did not finish within {CHECK_SECONDS} seconds")
                    first_rows = [*first_rows, *(response.get("data") or [])][:2]
            if first_rows == [[None]]:
                raise NodeError("the result is NULL")

            if first_rows == [[False]] and first_rows[0][0] is False:
                raise NodeError("the result is false")
        EOF
  NodeScript7B:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/blue_green/comparison.py <<'EOF'


        from __future__ import annotations

        from collections.abc import Iterable, Sequence
        from dataclasses import replace
        from functools import partial
        from pathlib import Path

        from starburst_node import paths
        from starburst_node.catalog_statements import Execute, error_of, list_schemas
        from starburst_node.constants import LIST_PORT, NODE_USER
        from starburst_node.render import catalogs, properties
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import files, launcher, waiting, web
        from starburst_node.system.log import log
        from starburst_node.system.trino import TIMED_OUT, Trino
        from starburst_node.watch.successor import WARM_UP


        def publish_custom_catalogs(home, settings, listed):

            files.update(home / "public" / _page(settings), properties.lines(_own_catalogs() - {*listed}), reader="")


        def _page(settings):

            sources = (settings.script, settings.script_sha256, settings.configuration, settings.configuration_sha256)
            return f"custom-catalogs-{catalogs.digest(' '.join(sources))}"


        def _own_catalogs():
            return {file.stem for file in paths.TRINO_ETC.glob("catalog/*.properties")}


        def first_failure(trino, settings, old_coordinators):

            config = launcher.effective_properties()
            error = _query_error(trino.execute) and _query_error(trino.execute)
            if error and not trino.has_login and "http-server.authentication.type" in config:
                log.info("skipping the comparison with the old nodes: this node cannot pass the custom login")
                return ""

            if error and not _old_engine(trino, old_coordinators, error):
                return f"the new nodes do not answer a query as {NODE_USER}: {error}"
            pages = (web.answer(f"http://{host}:{LIST_PORT}/{_page(settings)}") for host in old_coordinators)
            failing = _catalog_errors(trino.execute, _own_catalogs().union(*map(str.splitlines, pages)))
            if failing and (old := _old_engine(trino, old_coordinators, error)):
                for name, trial in list_schemas(old, NODE_USER, failing).items():
                    of_old = "" if trial.exception() else trial.result()

                    if of_old and (of_old != TIMED_OUT or failing[name] == TIMED_OUT):
                        log.info("catalogs.%s fails on the old nodes too", name)
                        del failing[name]
            return next((f"catalogs.{name}: {cause}" for name, cause in _catalog_errors(trino.execute, failing).items()), "")


        def _query_error(execute):
            return error_of(waiting.in_background(partial(execute, NODE_USER, WARM_UP)))


        def _catalog_errors(execute, names):
            errors = {name: error_of(trial) for name, trial in list_schemas(execute, NODE_USER, names).items()}
            return {name: error for name, error in errors.items() if error}


        def _old_engine(trino, hosts, error):


            clients = (trino, replace(trino, has_login=not trino.has_login))
            engines = [partial(client.execute, host=host) for client in clients for host in hosts]
            for engine, trial in [(one, waiting.in_background(partial(one, NODE_USER, WARM_UP))) for one in engines]:
                if not trial.exception() and error_of(trial) == error != TIMED_OUT:
                    return engine
            return None
        EOF
        cat >starburst_node/blue_green/handover.py <<'EOF'


        from __future__ import annotations

        import threading
        import time
        from collections.abc import Callable

        from starburst_node import paths
        from starburst_node.constants import READY_STATUS
        from starburst_node.decide import drain
        from starburst_node.facts import Slot
        from starburst_node.node import Cluster, Node, tolerated
        from starburst_node.proxy import config
        from starburst_node.proxy import service as proxy
        from starburst_node.settings import CoordinatorSettings
        from starburst_node.system import network
        from starburst_node.system.trino import Trino
        from starburst_node.watch.drain import REPORT_SECONDS
        from starburst_node.watch.duty import Duty, PollResult
        from starburst_node.watch.leaving import Coordinator


        LOOKUP_SECONDS = 60

        TOLERATED_MISSES = 2


        class Handover:
            def __init__(
                self, node, settings, cluster, trino, stop_duties
        ):
                self._node = node
                self._settings = settings
                self._cluster = cluster
                self._trino = trino
                self._stop_duties = stop_duties

                self._slot: Slot | None = None
                self._terms = drain.Terms()
                self._lookup_at = 0.0
                self._running = threading.Lock()
                self._progress = self._reported = READY_STATUS
                self._misses = 0
                self._finished = threading.Event()
                self.is_forwarding = False

            def start(self):
                Duty("handover", self.poll, paths.RUN).start(self._finished)
                Duty("handover report", self._report, paths.RUN).start(threading.Event())

            def close(self):

                self._running.acquire()

                with tolerated("the handover was not resumed"):
                    if not self._finished.is_set() and config.NEXT in proxy.default_route():
                        self._find_new_generation()
                        self._hand_over()

            def poll(self):
                if self._cluster.place.client_address not in network.devices():
                    return PollResult("a standby", "the active coordinator hands over", 5)
                if time.monotonic() >= self._lookup_at:
                    self._find_new_generation()
                    self._lookup_at = time.monotonic() + LOOKUP_SECONDS
                with self._running:
                    self._hand_over()
                if self._finished.is_set():
                    return PollResult(self._slot, "the new generation has the client address", 0)
                if not self._slot:
                    return PollResult("no newer generation", "keep the client address", LOOKUP_SECONDS)
                return PollResult(self._slot, "hand over when the new generation is ready", 1)

            def _find_new_generation(self):
                aws, generation = self._node.aws, self._cluster.place.generation + 1
                groups = aws.groups(30)
                new = [group for group in groups if group.generation == generation and not group.is_deleting]
                if new:
                    self._terms = drain.Terms.parse(aws.hook_metadata(new[0].name))
                self._slot = next(iter(aws.slots(new, "Coordinators", generation)), None)

                if new and aws.stack() == ("UPDATE_ROLLBACK_COMPLETE", aws.own_group(groups).name):
                    for group in new:
                        aws.delete_group(group.name)

            def _route(self):

                address = self._slot.address if self._slot else ""
                status = proxy.status(self._cluster.place.address, address) if address else None
                is_ready = bool(status and status.takes_queries and self._trino.answers(address))
                self._misses = 0 if is_ready else self._misses + 1
                if self.is_forwarding and 0 < self._misses <= TOLERATED_MISSES:
                    return True
                if status and is_ready:
                    proxy.set_address(config.NEXT, address)
                    proxy.route_new_queries(config.target(config.NEXT, has_proxy=status.serves_all_schemes))
                elif config.NEXT in proxy.default_route():
                    proxy.route_new_queries(config.LOCAL)
                    self._progress = READY_STATUS
                self.is_forwarding = is_ready
                return is_ready

            def _hand_over(self):

                if not self._route() or not self._slot:
                    return
                steps = Coordinator(self._node, self._settings, self._cluster, self._trino, paths.RUN)
                steps.choose_successor(self._slot)
                began = time.monotonic()
                while True:
                    decision = drain.decide("coordinator", self._terms, steps.observe(), time.monotonic() - began)
                    self._progress = decision.reason
                    if decision.action is not drain.Action.WAIT and not self._misses:
                        break
                    time.sleep(1)
                    if not self._route():
                        return
                steps.leave()
                if steps.has_moved_address:
                    self._finished.set()
                    self._stop_duties()
                else:
                    proxy.resume()

            def _report(self):
                if self._progress != self._reported:
                    self._reported = self._progress
                    self._node.report(self._reported)
                return PollResult(self._reported, "show the progress in the status tag", REPORT_SECONDS)
        EOF
        cat >starburst_node/blue_green/stage.py <<'EOF'


        from pathlib import Path

        from starburst_node.constants import LIST_PORT
        from starburst_node.system import files, web

        UNCHECKED = "unchecked"

        FAILED = "failed: "
        PASSED = "passed"

        SERVING = "serving"

        COMPLETE = "complete"


        def publish(home, stage):
            files.update(home / "public/stage", stage, reader="")


        def own(home):
            return files.read(home / "public/stage")


        def of(coordinator):

            return web.answer(f"http://{coordinator}:{LIST_PORT}/stage", 3)
        EOF
        cat >starburst_node/blue_green/takeover.py <<'EOF'


        from __future__ import annotations

        import json
        import time
        from pathlib import Path

        from starburst_node import catalog_files
        from starburst_node.blue_green import checks, comparison, stage
        from starburst_node.constants import READY_STATUS, REMOVING_STATUS
        from starburst_node.errors import NodeError
        from starburst_node.node import Cluster, Node
        from starburst_node.proxy import config
        from starburst_node.proxy import service as proxy
        from starburst_node.render.query_log import FLUSH_SECONDS
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import files, network, secrets
        from starburst_node.system.aws import Group
        from starburst_node.system.log import redact
        from starburst_node.system.trino import Trino
        from starburst_node.watch.duty import PollResult

        POLL_SECONDS = 10

        FINAL = ("UPDATE_COMPLETE_CLEANUP_IN_PROGRESS", "UPDATE_COMPLETE", "UPDATE_ROLLBACK_COMPLETE")


        class Takeover:
            def __init__(self, node, settings, cluster, trino, folder):
                self._node = node
                self._settings = settings
                self._aws = node.aws
                self._slots = cluster.slots
                self._place = cluster.place
                self._trino = trino
                self._blocked = folder / "old-workers"
                self._groups: list[Group] | None = None
                self._is_removing = False

            def poll(self):
                groups = [group for group in self._aws.groups(30) if group.resource in ("Coordinators", "Workers")]
                old = [group for group in groups if group.generation < self._place.generation]
                own = {group.resource: group for group in groups if group.generation == self._place.generation}

                if groups != self._groups:
                    self._block([group for group in old if group.resource == "Workers"])
                    self._groups = groups
                current = self._next_stage(stage.own(self._node.home), own)
                stage.publish(self._node.home, current)
                if current in (stage.SERVING, stage.COMPLETE) and proxy.default_route() == config.WAITING:
                    proxy.route_new_queries(config.LOCAL)
                if current != stage.COMPLETE:
                    return PollResult([group.name for group in old], current, POLL_SECONDS)
                if old and self._place.client_address in network.devices() and self._is_final(own):
                    self._remove(old)
                if self._is_removing and not old:
                    self._node.report(READY_STATUS)
                    self._is_removing = False
                return PollResult([group.name for group in old], current, POLL_SECONDS if old else 3600)

            def _next_stage(self, current, own):
                if current == stage.COMPLETE or self._aws.holder(self._place.client_address, self._slots):
                    return stage.COMPLETE
                if current == stage.SERVING or self._place.address != self._place.coordinators[0] or "Workers" not in own:
                    return current
                if current == stage.PASSED:
                    return stage.SERVING if self._is_final(own) else current

                if not own["Workers"].desired:
                    return stage.SERVING if self._is_final(own) else current
                joined = len(self._trino.workers(self._trino.address))
                if not joined or (joined < own["Workers"].desired and not self._is_final(own)):
                    return current
                loaded = catalog_files.Loaded.load(self._node.home)
                if self._settings.has_live_catalogs and loaded.listed != secrets.read_list(self._aws, self._settings.catalogs):
                    return current
                failure = redact(self._check(loaded))
                self._node.report(failure or READY_STATUS)
                return stage.FAILED + failure if failure else stage.PASSED

            def _check(self, loaded):

                for name, cause in loaded.left_out.items():
                    return f"catalogs.{name} is left out: {cause}"
                metadata = self._aws.resource_metadata("LogGroup")
                if metadata is None:
                    raise NodeError("CloudFormation is changing the checks")
                failure = comparison.first_failure(self._trino, self._settings, self._place.old_coordinators)
                return failure or checks.first_failure(self._trino, json.loads(metadata.get("Checks") or "[]"))

            def _is_final(self, own):
                status, group = self._aws.stack()
                return status in FINAL and group == own["Coordinators"].name

            def _block(self, old_workers):

                blocked = set(files.read(self._blocked).split())
                wanted = {one.address for group in old_workers for one in self._aws.instances(group.name)}
                files.write(self._blocked, " ".join(blocked | wanted))
                network.block(wanted)
                network.unblock(blocked - wanted)
                files.write(self._blocked, " ".join(wanted))

            def _remove(self, old):
                if not self._is_removing:

                    time.sleep(FLUSH_SECONDS)

                if not self._aws.holder(self._place.client_address, self._slots):
                    return
                self._is_removing = True
                if remaining := [group for group in old if not group.is_deleting]:

                    self._node.report(REMOVING_STATUS)
                for group in remaining:
                    self._aws.delete_group(group.name)
        EOF
        cat >starburst_node/blue_green/worker.py <<'EOF'


        from starburst_node import paths
        from starburst_node.blue_green import stage
        from starburst_node.boot.services import Services
        from starburst_node.errors import NodeError
        from starburst_node.facts import Place
        from starburst_node.system import files, network
        from starburst_node.watch.duty import PollResult


        REDIRECTED = paths.RUN / "redirected"

        CHECKS_SECONDS = 3600


        def redirect_to_own_coordinator(place):
            network.redirect_outgoing(place.client_address, place.coordinators[0])
            files.write(REDIRECTED, "")


        def wait_for_checks(started, place):


            def have_passed():
                current = stage.of(place.coordinators[0])
                if current.startswith(stage.FAILED):
                    raise NodeError(current.removeprefix(stage.FAILED))
                return current not in ("", stage.UNCHECKED)

            started.wait_for("presto", have_passed, CHECKS_SECONDS, "the coordinator did not run the checks")


        def follow_address(place):

            if REDIRECTED.exists():
                if stage.COMPLETE not in map(stage.of, place.coordinators):
                    return PollResult("the old generation has the client address", "use the first new coordinator", 2)
                network.stop_redirecting_outgoing(place.client_address, place.coordinators[0])
                REDIRECTED.unlink()
            return PollResult("this generation has the client address", "use the client address", 3600)
        EOF
        mkdir starburst_node/boot
        cat >starburst_node/boot/__init__.py <<'EOF'

        EOF
        cat >starburst_node/boot/access.py <<'EOF'


        from __future__ import annotations

        from collections.abc import Mapping

        from starburst_node.access_files import CHAIN_PAGE, OIDC, AccessFiles
        from starburst_node.constants import LIST_PORT
        from starburst_node.errors import NodeError
        from starburst_node.facts import Place
        from starburst_node.node import Node, tolerated
        from starburst_node.relay import service as relay
        from starburst_node.render import access, limits, login, query_log, server_properties
        from starburst_node.settings import CoordinatorSettings
        from starburst_node.system import secrets, waiting, web


        PERMISSION_SECONDS = 60


        def etc_files(
            settings, etc, taken, shared_secret
        ):

            files = server_properties.moved_to_config(etc, _extended_properties(settings)) | limits.files(settings)
            relay_key = relay.prepare() if settings.has_relay else ""
            if taken and settings.login:
                files["config.properties"] = login.with_passwords(files["config.properties"], shared_secret)
                files[login.AUTHENTICATOR] = login.authenticator()
            if taken and settings.oidc_issuer:
                with tolerated(f"{OIDC}.issuer"):
                    taken.discover()
                files[login.OF_FOLDER], files["config.properties"] = login.take_oauth(files["config.properties"])
                if taken.metadata:
                    oauth = login.oauth(settings, shared_secret, taken.metadata, files[login.OF_FOLDER], relay_key)
                    files["config.properties"] = login.with_oidc(files["config.properties"], oauth)
            files |= access.of_coordinator(settings, files)
            return files | (query_log.files(files, relay_key) if settings.query_log else {})


        def _extended_properties(settings):


            oauth = [f"{login.OAUTH}."] if settings.oidc_issuer else []
            return (access.CONFIG_FILES, query_log.LISTENERS, "http-server.authentication.type", *oauth)


        def ldap_group_provider(node, settings):
            try:
                password = waiting.retry(lambda: secrets.read(node.aws, settings.ldap_secret, "password"), PERMISSION_SECONDS)
            except NodeError as error:
                raise NodeError(f"presto.accessControl.ldap.passwordSecretArn: {secrets.reason(error)}") from None
            return login.ldap_group_provider(settings, password)


        def take_at_boot(node, settings, place, taken):

            is_new_slot = not taken.good.certificate
            if place.awaits_handover or (is_new_slot and place.coordinators != (place.address,)):
                taken.serving_chain = web.answer(f"http://{place.client_address}:{LIST_PORT}/{CHAIN_PAGE}", 3)
            has_problems = not take_list(node, taken) or bool(settings.oidc_issuer and not taken.metadata)
            if place.awaits_handover or (
                is_new_slot and has_problems and (taken.serving_chain or web.listens(place.client_address, settings.https_port))
            ):
                try:
                    require_all_settings(settings, taken)
                except NodeError:
                    if is_new_slot:
                        taken.forget()
                    raise


        def require_all_settings(settings, taken):
            def take():
                if problems := taken.take(taken.read_list()):
                    raise NodeError(problems[0])

            if settings.oidc_issuer and not taken.metadata:
                raise NodeError(f"{OIDC}.issuer: the identity provider's metadata cannot be read")
            waiting.retry(take, PERMISSION_SECONDS)


        def take_list(node, taken):


            def take():
                listed = taken.read_list()
                problems = taken.take(listed)
                if not taken.good.certificate:
                    raise NodeError(next(problem for problem in problems if problem.startswith(listed.certificate_input)))
                for problem in problems:
                    node.report(problem)
                return not problems

            try:
                return waiting.retry(take, PERMISSION_SECONDS)
            except NodeError as error:
                if not taken.good.certificate:
                    raise
                node.report(str(error))
                taken.write_last_good()
                return False
        EOF
        cat >starburst_node/boot/alluxio.py <<'EOF'


        from __future__ import annotations

        import json
        import time
        from functools import cache
        from pathlib import Path

        from starburst_node import paths
        from starburst_node.alluxio_servers.server import Problem, Server, log_since_start
        from starburst_node.boot import encryption
        from starburst_node.errors import NodeError, ServiceError
        from starburst_node.facts import Place, S3Secrets
        from starburst_node.node import Node
        from starburst_node.render import alluxio as render
        from starburst_node.render import log_excerpt, properties
        from starburst_node.settings import TrinoSettings, WorkerSettings
        from starburst_node.system import files, secrets, waiting
        from starburst_node.system.log import log, redact

        CONF = render.SITE.parent

        PATIENCE = 45


        def configure(
            node, settings, place, keys, sizes, passwords
        ):
            encryption.configure_alluxio(settings)
            text = render.site(settings, place, keys)
            if isinstance(settings, WorkerSettings):
                text += render.storage(settings, place.address, sizes)

            text += render.from_pairs(keys.properties)
            text += properties.write(json.loads(secrets.read(node.aws, settings.properties_secret) or "{}"))
            text += render.from_pairs(settings.properties) + render.from_pairs(passwords)
            files.write(render.SITE, text, reader="presto")

            quiet = "log4j.logger.alluxio.web.ProxyWebServer=WARN\n"
            files.write(CONF / "log4j.properties", files.read(CONF / "log4j.properties") + quiet)

            files.link(Path("/etc/alluxio"), CONF)
            files.give("presto", *(paths.HOME / name for name in ("logs", "tmp", "work")))


        def start(node, settings, server, *, is_first):


            @cache
            def is_required():
                return not settings.is_tiered or (not server.has_proven_settings() and (is_first or _is_awaited(node)))

            began: dict[tuple[str, float], float] = {}
            while problem := server.advance():
                waited = time.monotonic() - began.setdefault((problem.service, problem.seconds), time.monotonic())
                if waited >= min(problem.seconds, PATIENCE) and (problem.is_tolerated or not is_required()):
                    log.info("continuing without Alluxio: %s", redact(_with_cause(problem)))
                    return
                if waited >= problem.seconds:
                    raise ServiceError(problem.service, _with_cause(problem))
                time.sleep(0.5)


        def _with_cause(problem):
            cause = problem.cause or log_excerpt.cause(log_since_start(problem.service))
            return f"{problem.text}{': ' if problem.cause or not problem.seconds else '; its log: '}{cause}"


        def _is_awaited(node):

            try:
                return waiting.retry(lambda: node.aws.resource_metadata(node.aws.member.resource), 30) is None
            except NodeError as error:
                log.info("the status of the group is unknown: %s", error)
                return False
        EOF
        cat >starburst_node/boot/alluxio_jars.py <<'EOF'





        from __future__ import annotations

        import zipfile
        from pathlib import Path

        from starburst_node import paths
        from starburst_node.system.log import log


        SEARCHED = ("alluxio/master/", "alluxio/worker/", "alluxio/proxy/")

        ANNOTATION = b"javax/ws/rs/"
        MANIFEST = "META-INF/MANIFEST.MF"
        FOLDER = "rest-resources"


        def separate_rest_resources(alluxio):




            for jar in filter(zipfile.is_zipfile, sorted(alluxio.glob("assembly/*.jar"))):
                try:
                    _separate(jar, alluxio / FOLDER)
                except zipfile.BadZipFile as error:
                    log.info("%s was not changed: %s", jar.name, error)


        def _separate(jar, folder):
            with zipfile.ZipFile(jar, "a") as archive:
                manifest = archive.read(MANIFEST) if MANIFEST in archive.NameToInfo else b"Manifest-Version: 1.0\r\n"
                searched = [entry for entry in archive.infolist() if entry.filename.startswith(SEARCHED)]
                resources = [one for one in searched if one.filename.endswith(".class") and ANNOTATION in archive.read(one)]
                if not resources or b"Class-Path:" in manifest:
                    return
                archive.extractall(folder, resources)

                removed = {archive.NameToInfo.pop(MANIFEST, None), *(entry for entry in searched if entry.is_dir())}
                archive.filelist[:] = [entry for entry in archive.filelist if entry not in removed]
                version, _, rest = manifest.partition(b"\n")
                archive.writestr(MANIFEST, b"%s\nClass-Path: %s/\r\n%s" % (version, bytes(paths.ALLUXIO / FOLDER), rest))
        EOF
        cat >starburst_node/boot/configuration.py <<'EOF'


        from __future__ import annotations

        import json
        import tempfile
        import zipfile
        from functools import partial
        from pathlib import Path, PurePosixPath
        from secrets import token_hex

        from starburst_node import catalog_files, catalog_list
        from starburst_node.access_files import AccessFiles
        from starburst_node.boot import access as access_settings
        from starburst_node.constants import LONGEST_BOOT_SECONDS
        from starburst_node.errors import NodeError
        from starburst_node.facts import Download, S3Secrets
        from starburst_node.node import Cluster, Node, tolerated
        from starburst_node.paths import S3_MAPPING, TRINO_DATA, TRINO_ETC, TRINO_UPLOADS
        from starburst_node.render import (
            access,
            catalogs,
            folder,
            prestodb_login,
            properties,
            server_properties,
            spooling,
            trino,
            trino_cache,
        )
        from starburst_node.render.memory import Shares
        from starburst_node.render.text import tidy
        from starburst_node.settings import CoordinatorSettings, TrinoSettings
        from starburst_node.system import files, process, secrets, trust, waiting
        from starburst_node.system.downloads import Downloads, shown
        from starburst_node.system.log import log

        SERVICE_USER = "presto"

        MANY_CATALOGS = 20


        def write(
            node, settings, cluster, keys, shares, passwords
        ):

            (TRINO_ETC / "catalog").mkdir(parents=True, exist_ok=True)
            present = {str(file.relative_to(TRINO_ETC)): files.read(file) for file in TRINO_ETC.rglob("*.properties")}
            context = catalogs.Context(settings, cluster.engine, cluster.place, cluster.has_keys)
            listed = catalog_list.at_boot(node, settings, cluster.place)
            texts, unreadable = catalog_files.prepare(node.aws, context, listed)
            own = {name: catalogs.file(context, name, lines) for name, lines in catalogs.own(context).items()}
            variables = _variables(node, settings, keys) | json.loads(passwords.strip() or "{}")
            of_cache = {S3_MAPPING.name: catalogs.NO_MAPPING} if settings.has_alluxio else {}
            if settings.has_trino_cache:
                of_cache |= trino_cache.managers(cluster.engine, shares.cache)
                variables |= trino_cache.variables(cluster.engine, shares.cache)
            etc = {
                **present,
                **_of_server(node, settings, cluster, shares.trino),
                **{f"catalog/{name}.properties": text for name, text in (own | texts).items()},
                **of_cache,
                "secrets.sh": catalogs.environment(variables),
            }
            if shares.spill:
                etc["config.properties"] += trino.spill(shares.spill)
            if len(texts) > MANY_CATALOGS and settings.catalog_management == "dynamic":
                etc["config.properties"] += "experimental.concurrent-startup=true\n"
            has_relay = isinstance(settings, CoordinatorSettings) and settings.has_relay
            if settings.catalog_secrets or settings.passwords or has_relay or not cluster.engine.resolves_secrets:

                etc["log.properties"] = etc.get("log.properties", "") + trino.QUIET_START
            of_user, executables = read_folder(node, settings)
            of_user = folder.with_inline_properties(settings, of_user)
            etc = folder.merge(settings, etc, of_user)
            if settings.exchange:
                etc[trino.EXCHANGE_MANAGER] = trino.with_https_endpoint(etc[trino.EXCHANGE_MANAGER])
            if ignored := folder.ignored(settings, of_user):
                log.info("ignored in presto.%sConfiguration: %s", settings.role, ", ".join(ignored))
            if not cluster.engine.resolves_secrets:
                etc |= {name: catalog_files.with_secrets(etc[name], variables) for name in etc if name.startswith("catalog/")}
            taken = None
            if isinstance(settings, CoordinatorSettings):
                shared_secret = server_properties.effective(etc)["internal-communication.shared-secret"].strip()
                taken = AccessFiles(node, settings, cluster.engine, shared_secret) if settings.has_https else None
                if settings.ldap_url:
                    etc[access.GROUP_PROVIDER] = access_settings.ldap_group_provider(node, settings)
                if not cluster.engine.has_one_access_control:
                    etc = access_settings.etc_files(settings, etc, taken, shared_secret)
                elif settings.login:
                    etc |= prestodb_login.files(etc)
            for name, text in etc.items():
                files.write(TRINO_ETC / name, text, reader=SERVICE_USER, executable=name in executables)
            if taken and isinstance(settings, CoordinatorSettings):
                access_settings.take_at_boot(node, settings, cluster.place, taken)
            files.restrict(SERVICE_USER, TRINO_ETC)

            files.give(SERVICE_USER, TRINO_ETC / "catalog", TRINO_DATA, TRINO_UPLOADS)
            loaded = catalog_files.Loaded(listed, texts, unreadable=unreadable)
            loaded.save(node.home)
            return loaded


        def _of_server(node, settings, cluster, heap):
            place, engine = cluster.place, cluster.engine
            shared_secret = secrets.read(node.aws, settings.shared_secret)
            of_trust = properties.lines(trust.java_options(node.aws, settings, engine.java))
            etc = {
                "node.properties": trino.node_properties(settings, place),
                "jvm.config": trino.jvm_config(engine, heap) + of_trust,
                "config.properties": trino.config_properties(settings, engine, place, shared_secret),
            }
            if settings.role == "worker" and engine.supports("percent-of-heap"):
                etc["config.properties"] += trino.worker_memory(heap)
            if settings.role == "worker" and engine.authorizes_shutdown:
                user = f"drain-{token_hex(16)}"
                files.write(node.home / "drain-user", user, reader="root")
                etc |= access.of_worker(user)
            if settings.exchange:
                etc[trino.EXCHANGE_MANAGER] = trino.exchange_manager(settings, place.region, has_keys=cluster.has_keys)
            if settings.exchange and settings.role == "coordinator":
                with tolerated("tasks get Trino's default memory"):
                    etc["config.properties"] += trino.task_memory(waiting.retry(lambda: _task_memory(node), 30))
            if settings.spooling:
                etc[spooling.MANAGER] = spooling.manager(settings, place.region, has_keys=cluster.has_keys)
            if settings.license:
                wanted = Download("presto.licenseUri", settings.license, settings.license_sha256)
                etc["starburstdata.license"] = Downloads(node.aws, settings.mirror).text(wanted, node.home)
            return etc


        def _task_memory(node):
            mib = str((node.aws.resource_metadata("LogGroup") or {}).get("TaskMemory"))
            if not mib.isdecimal():
                raise NodeError("the stack's metadata has no task memory")
            return int(mib)


        def _variables(node, settings, keys):
            variables = {"S3_ACCESS": keys.access_key, "S3_SECRET": keys.secret_key}
            for reference in filter(None, settings.catalog_secrets.split(",")):
                name = f"CATALOG_{catalogs.digest(reference)}"
                key = "username" if reference.endswith("#username") else "password"
                try:
                    variables[name] = waiting.retry(
                        partial(secrets.read, node.aws, reference.removesuffix("#username"), key), 15
                    )
                except NodeError as error:
                    variables[name] = ""
                    node.report(f"catalogs: {reference}: {secrets.reason(error)}")
            return variables


        def read_folder(node, settings):

            if not settings.configuration:
                return {}, set()
            wanted = Download(f"presto.{settings.role}Configuration", settings.configuration, settings.configuration_sha256)
            with tempfile.TemporaryDirectory(dir=node.home) as private:
                file = Path(private, "folder.zip")
                Downloads(node.aws, settings.mirror).fetch(wanted, file)
                if not zipfile.is_zipfile(file):
                    raise NodeError(f"{wanted.input}: {shown(wanted.uri)} is not a zip archive")
                with zipfile.ZipFile(file) as archive:
                    entries = _below_etc(archive, wanted)
                    texts = {name: tidy(archive.read(entry)) for name, entry in entries.items()}

            return texts, {name for name, entry in entries.items() if entry.external_attr >> 16 & 0o100}


        def _below_etc(archive, wanted):

            names = {entry.filename.replace("\\", "/"): entry for entry in archive.infolist()}
            parts = {name: PurePosixPath(name).parts for name in names}
            inside = [name for name in names if parts[name][:1] == ("etc",) and ".." not in parts[name]]
            if not inside:
                raise NodeError(f"{wanted.input}: {shown(wanted.uri)} has no top-level etc/ folder")
            return {"/".join(parts[name][1:]): names[name] for name in inside if not name.endswith("/")}


        def run_script(node, settings):

            if not settings.script:
                return
            wanted = Download("presto.bootstrapScript", settings.script, settings.script_sha256)
            script = node.home / "user-script.sh"
            files.write(script, Downloads(node.aws, settings.mirror).text(wanted, node.home), reader="root")
            try:
                with process.pipe_to(node.home / "node.log") as output:
                    process.run(
                        "bash",
                        script,
                        settings.role,
                        timeout=LONGEST_BOOT_SECONDS,
                        environment=node.aws.environment,
                        output=output,
                    )
            except process.ProcessError as error:
                raise NodeError(f"{wanted.input} ended with status {error.status}") from None
            finally:
                script.unlink(missing_ok=True)


        def leave_out_missing_agents():

            kept = []
            for option in files.read(TRINO_ETC / "jvm.config").splitlines():
                agent = folder.agent(option)
                if agent and not Path(agent).exists():
                    log.info("jvm.config: the agent %s does not exist and is left out", agent)
                else:
                    kept.append(option)
            files.write(TRINO_ETC / "jvm.config", properties.lines(kept), reader=SERVICE_USER)
        EOF
        cat >starburst_node/boot/encryption.py <<'EOF'


        from __future__ import annotations

        import shutil
        from collections.abc import Iterator

        from starburst_node import paths
        from starburst_node.boot.extensions import Extension
        from starburst_node.errors import NodeError
        from starburst_node.render import properties, trino
        from starburst_node.render.encryption import own_settings
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import alluxio, files, java

        HANDLER, INTERCEPTOR = "AlluxioWrites", "ExchangeMarkers"


        def configure_alluxio(settings):

            if settings.kms_key and not settings.is_tiered:
                raise NodeError("s3.serverSideEncryption: a KMS key does not work with alluxio.mode cluster")
            for jar in paths.ALLUXIO.glob("lib/alluxio-underfs-s3a-*.jar"):

                if (original := jar.with_name(f".{jar.stem}")).exists():
                    original.replace(jar)
                if not settings.sse:
                    continue
                classes = java.compile_classes(alluxio.JAVA, [jar], {HANDLER: java.source(HANDLER)})
                shutil.copy(jar.replace(original), jar)
                java.add_to_jar(jar, {**classes, java.HANDLERS: HANDLER, **_resource(settings.sse)})


        def extensions(settings):

            text = files.read(paths.TRINO_ETC / trino.EXCHANGE_MANAGER) if settings.sse and settings.exchange else ""
            config = own_settings(properties.read(text))
            by_type = {"S3": "AES256", "KMS": config.get("exchange.s3.sse.kms-key-id")}
            if value := by_type.get(config.get("exchange.s3.sse.type", "").upper()):
                error = "s3.serverSideEncryption does not work with presto.exchangeUri in this release"
                resources = {java.INTERCEPTORS: f"{INTERCEPTOR}\n", **_resource(value)}
                yield Extension(INTERCEPTOR, paths.TRINO / "plugin/exchange-filesystem", error=error, resources=resources)


        def _resource(encryption):
            return {"starburst-encryption.properties": properties.write({"sse": encryption})}
        EOF
  NodeScript7C:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/boot/extensions.py <<'EOF'


        from __future__ import annotations

        import re
        import shutil
        from collections import defaultdict
        from collections.abc import Iterable, Mapping, Sequence
        from dataclasses import dataclass, field
        from pathlib import Path

        from starburst_node import paths
        from starburst_node.engines.base import Engine
        from starburst_node.errors import NodeError
        from starburst_node.node import Node
        from starburst_node.render import properties
        from starburst_node.settings import without_guard
        from starburst_node.system import files, java, process
        from starburst_node.system.log import log

        JAR = "starburst-node.jar"

        ADDED = re.compile(r"starburst-(node|alluxio-routes|encryption|glue-commits|iceberg-lengths|transactional-tables)\.jar")
        ORIGINALS = ".originals"
        ENGINE_JAR = re.compile(r"(^|_)(trino|presto|starburst)-")
        GUARDED_PLUGIN = """
        public class Guarded{name} extends {plugin} {{
            @Override
            public Iterable<{spi}.connector.ConnectorFactory> getConnectorFactories() {{
                return Guards.around(super.getConnectorFactories());
            }}
        }}
        """


        @dataclass(frozen=True)
        class Extension:


            name: str
            folder: Path

            guard: str = ""

            error: str = ""
            problem: str = ""

            resources: Mapping[str, str] = field(default_factory=dict)

            wraps_plugin: bool = False

            copy_of: str = ""

            @property
            def source(self):
                original = self.copy_of or self.name
                return java.source(original).replace(original, self.name)

            @property
            def replaced_class(self):
                package = re.match(r"package (\S+);", self.source)
                return f"{package[1].replace('.', '/')}/{self.name}.class" if package else ""


        def remove_all():

            files.remove(paths.ACCESS_PLUGIN)
            for jar in paths.TRINO.glob("plugin/**/starburst-*.jar"):
                if ADDED.fullmatch(jar.name):
                    jar.unlink()
            for original in list(paths.TRINO.glob(f"{ORIGINALS}/**/*.jar")):
                jar = paths.TRINO / original.relative_to(paths.TRINO / ORIGINALS)
                if jar.exists():
                    original.replace(jar)
            files.remove(paths.TRINO / ORIGINALS)


        def install(node, engine, extensions):
            try:
                jars = _build(engine, extensions)
            except NodeError:
                failed = [one for one in extensions if not _fits(engine, one)]
                _require(engine, failed)
                node.report_problem("extensions", "; ".join(sorted({one.problem for one in failed if one.problem})))
                jars = _build(engine, [one for one in extensions if one not in failed])
            for jar, entries in jars.items():
                if jar.exists():

                    original = paths.TRINO / ORIGINALS / jar.relative_to(paths.TRINO)
                    original.parent.mkdir(parents=True, exist_ok=True)
                    shutil.copy(jar.replace(original), jar)
                jar.parent.mkdir(exist_ok=True)
                java.add_to_jar(jar, entries)


        def _require(engine, failed):
            errors = sorted({one.error for one in failed if one.error})
            if guards := ", ".join(sorted({one.guard for one in failed if one.guard})):
                errors.append(f"a guard does not fit this release of {engine.title}; {without_guard(guards)}")
            if errors:
                raise NodeError("; ".join(errors))


        def _fits(engine, extension):
            try:
                _build(engine, [extension])
            except NodeError as error:
                log.info("%s: %s", extension.name, error.output if isinstance(error, process.ProcessError) else error)
                return False
            return True


        def _build(engine, extensions):

            if not extensions:
                return {}
            jars: dict[Path, dict[str, bytes]] = defaultdict(dict)
            sources = {one.name: one.source for one in extensions}
            services = f"META-INF/services/{engine.spi}.Plugin"
            for folder in {one.folder for one in extensions if one.wraps_plugin}:
                for jar, listed in _jars_with(folder, services).items():
                    plugins = {one.rpartition(".")[2]: one for one in re.findall(r"(?m)^\s*([\w.]+)", listed.decode())}
                    for name, plugin in plugins.items():
                        sources[f"Guarded{name}"] = GUARDED_PLUGIN.format(name=name, plugin=plugin, spi=engine.spi)
                    jars[jar][services] = properties.lines(f"Guarded{name}" for name in plugins).encode()
            classes = java.compile_classes(engine.java, _libraries(one.folder for one in extensions), sources)
            for one in extensions:
                if replaced := one.replaced_class:
                    for jar in _jars_with(one.folder, replaced):
                        jars[jar][replaced] = classes[replaced]
                    continue
                entries = jars[one.folder / JAR]
                entries.update((name, content) for name, content in classes.items() if "/" not in name)
                for name, text in one.resources.items():
                    entries[name] = entries.get(name, b"") + text.encode()
            return jars


        def _jars_with(folder, entry):

            own = (jar for jar in folder.glob("*.jar") if ENGINE_JAR.search(jar.name))
            if found := {jar: content for jar in own if (content := java.read_entry(jar, entry))}:
                return found
            raise NodeError(f"no jar in {folder} has {entry}")


        def _libraries(folders):

            searched = dict.fromkeys([*folders, paths.TRINO / "lib"])
            return list({jar.name: jar for folder in searched for jar in sorted(folder.glob("*.jar"))}.values())
        EOF
        cat >starburst_node/boot/first_nodes.py <<'EOF'


        from __future__ import annotations

        import json
        import time
        from collections.abc import Callable

        from starburst_node.boot.topology import Topology
        from starburst_node.constants import BOOT_FAILED_STATUS, FAILED_COORDINATOR, LONGEST_BOOT_SECONDS, READY_STATUS
        from starburst_node.errors import NodeError
        from starburst_node.node import tolerated
        from starburst_node.system import waiting
        from starburst_node.system.aws import Aws, Group, age

        POLL_SECONDS = 4

        POLLS_PER_SECOND = 5

        STATUS_SECONDS = 60


        def boot_together(aws):

            with tolerated("the status of the workers' group is unknown"):
                return waiting.retry(lambda: _boot_together(aws), 60)
            return None


        def is_new(group):

            return not group.generation and age(group.created) < LONGEST_BOOT_SECONDS


        def _boot_together(aws):
            try:
                detail = aws.resource("Workers")
            except NodeError as error:

                if aws.member.role == "coordinator" and "does not exist" in str(error):
                    return True
                raise
            metadata = json.loads(detail.get("Metadata") or "{}") or {}
            return detail["ResourceStatus"] == "CREATE_IN_PROGRESS" and metadata.get("ParallelBoot") == "yes"


        def wait_for_coordinators(aws, found, answers):

            [group] = (
                one for one in found.groups if (one.resource, one.generation) == ("Coordinators", found.group.generation)
            )
            seen_at = time.monotonic()
            while True:
                statuses = {}
                with tolerated("the status of the coordinators is unknown"):
                    statuses = {one.id: one.status for one in aws.instances(group.name)}
                for instance, status in statuses.items():
                    if status.startswith(BOOT_FAILED_STATUS):
                        raise NodeError(FAILED_COORDINATOR + instance)
                if sum(status.startswith(READY_STATUS) for status in statuses.values()) >= group.desired:
                    return
                if any(statuses.values()):
                    seen_at = time.monotonic()

                is_unknown = time.monotonic() - seen_at >= STATUS_SECONDS
                if is_unknown and sum(answers(slot.address) for slot in found.slots) >= group.desired:
                    return
                time.sleep(max(POLL_SECONDS, found.group.desired / POLLS_PER_SECOND))
        EOF
        cat >starburst_node/boot/guards.py <<'EOF'


        from __future__ import annotations

        from collections.abc import Iterator
        from pathlib import Path

        from starburst_node import paths
        from starburst_node.boot.extensions import Extension
        from starburst_node.engines.base import Engine
        from starburst_node.render import login, properties, spooling
        from starburst_node.settings import GRANTS_GUARD, CoordinatorSettings, TrinoSettings
        from starburst_node.system.java import HANDLERS

        HIVE, ICEBERG, DELTA = ("hive", "hive-hadoop2", "lakehouse"), ("iceberg", "lakehouse"), ("delta-lake", "lakehouse")

        OF_CONNECTORS = {
            "ConcurrentDeletes": ICEBERG,
            "DeletionVectors": DELTA,
            "ExternalPartitions": HIVE,
            "GlueWrites": HIVE + ICEBERG + DELTA,
            "GrantedLocations": HIVE + ICEBERG + DELTA,
            "HiveBuckets": HIVE,
            "HiveColumns": HIVE,
            "HiveValues": HIVE,
            "NestedFolders": HIVE + ICEBERG + DELTA,
            "OrphanFiles": ICEBERG,
            "PartitionColumns": ICEBERG,
            "PartitionProjection": HIVE,
            "ReadOnlyIceberg": ICEBERG,
            "RenamedFields": ICEBERG,
            "RepeatedCommits": ICEBERG,
            "SharedFiles": ICEBERG,
            "TableFolders": ICEBERG + DELTA,
            "TextFilters": ("mysql", "postgresql"),
            "UpdatedTimes": ICEBERG,
            "Uuids": ICEBERG,
        }

        OF_WRITERS = ("HiveValues",)

        OF_SDK = {"GlueCommits": ICEBERG, "TransactionalTables": HIVE, "YoungFiles": HIVE}

        ACCESS_CONTROL = "AccessRules"

        OF_PLUGINS = {
            "CacheFileSystemFactory": (*HIVE, *ICEBERG, *DELTA, "hudi"),
            "PrimitiveField": HIVE + ICEBERG,
            "TracingFileSystemFactory": HIVE + ICEBERG + DELTA,
        }

        EXPRESSION_RULES = ("RemoveRedundantMatchClauses", "RemoveRedundantSwitchClauses", "SimplifyContinuousInValues")
        ENGINE_FILE = "starburst-engine.properties"


        def extensions(settings, engine):
            for guard, name in engine.guards():
                if not settings.has_guard(guard):
                    continue
                if name in OF_PLUGINS:
                    yield from (Extension(name, folder, guard) for folder in _plugins(OF_PLUGINS[name]))
                elif name in OF_WRITERS:
                    yield from _of_connectors(engine, guard, name, {})
                elif name not in (*OF_SDK, *OF_CONNECTORS, ACCESS_CONTROL):
                    yield Extension(
                        name, paths.TRINO / "lib", guard, copy_of="DisabledRule" if name in EXPRESSION_RULES else ""
                    )
                elif isinstance(settings, CoordinatorSettings) and (settings.rules or guard != GRANTS_GUARD):
                    yield from _of_coordinator(settings, engine, guard, name)


        def _of_coordinator(settings, engine, guard, name):
            resources = {
                "starburst-grants.properties": properties.write({"file": login.GRANTS, "spooling": spooling.location(settings)})
            }
            if name == ACCESS_CONTROL:
                resources[f"META-INF/services/{engine.spi}.Plugin"] = f"{name}\n"
                yield Extension(name, paths.ACCESS_PLUGIN, guard, resources=resources)
            elif name in OF_SDK:
                for folder in _plugins(OF_SDK[name]):
                    yield Extension(name, folder, guard, resources={HANDLERS: f"{name}\n"})
            else:
                resources[ENGINE_FILE] = properties.write({"glue-writes": settings.glue_writes})
                yield from _of_connectors(engine, guard, name, resources)


        def _of_connectors(engine, guard, name, resources):
            resources["starburst-guards.properties"] = f"{name}={guard}\n"
            resources[ENGINE_FILE] = properties.write({"spi": engine.spi}) + resources.get(ENGINE_FILE, "")
            for folder in _plugins(OF_CONNECTORS[name]):
                yield Extension(name, folder, guard, resources=resources, wraps_plugin=True)


        def _plugins(names):
            return [folder for name in dict.fromkeys(names) if (folder := paths.TRINO / "plugin" / name).is_dir()]
        EOF
        cat >starburst_node/boot/metastore.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import tempfile
        from functools import partial
        from pathlib import Path

        from starburst_node import paths, releases
        from starburst_node.boot import storage
        from starburst_node.boot.services import Services
        from starburst_node.constants import METASTORE_PORT
        from starburst_node.errors import NodeError
        from starburst_node.facts import Download
        from starburst_node.node import Node, tolerated
        from starburst_node.paths import METASTORE
        from starburst_node.render import java, metastore, properties
        from starburst_node.settings import MetastoreSettings
        from starburst_node.system import files, machine, probes, process, secrets, trust, versions, waiting, web
        from starburst_node.system.downloads import Downloads
        from starburst_node.system.java import add_to_jar, read_entry
        from starburst_node.system.log import log

        USER = "metastore"
        JAVA = 17

        PARALLEL_DOWNLOADS = 6

        ALLUXIO_CLIENT = METASTORE / "alluxio-client.jar"
        OPTIONS = METASTORE / "conf/java-options"
        SQL_MODE = b"SET @@session.sql_mode=ANSI_QUOTES"
        STRICT_SQL_MODE = b"SET @@session.sql_mode='ANSI_QUOTES,STRICT_TRANS_TABLES'"
        SETS_SQL_MODE = [f"org/apache/hadoop/hive/metastore/{name}.class" for name in ("MetaStoreDirectSql", "ObjectStore")]


        def boot(node, settings):
            node.begin("installing packages")
            installed = waiting.in_background(lambda: _install(Downloads(node.aws, settings.mirror), settings))
            machine.install(machine.java_package(JAVA))
            versions.log_in_background()
            machine.add_user(USER, METASTORE)
            installed.result()
            storage.take_only_slot(node)
            node.begin("preparing the database")
            password = secrets.read(node.aws, settings.password_secret, "password")
            site = metastore.site(settings, node.aws.region, password, secrets.of_s3(node.aws, settings))
            files.write(METASTORE / "conf/metastore-site.xml", site, reader=USER)
            files.write(METASTORE / "conf/sql", metastore.sqlline_login(settings, password), reader=USER)
            files.write(OPTIONS, properties.lines(trust.java_options(node.aws, settings, JAVA)))
            _prepare_database(settings)
            node.begin("starting the metastore")
            server = ("org.apache.hadoop.hive.metastore.HiveMetaStore", "-p", str(METASTORE_PORT))
            machine.start("metastore", USER, _java(f"-Xmx{machine.memory_mib() // 2}m", *server))
            Services().wait_for("metastore", probes.metastore_answers, 180, "the metastore does not answer")


        def _install(downloads, settings):
            if not METASTORE.is_dir():
                new = METASTORE.with_suffix(".new")
                archive, *jars = releases.pinned("metastore", "packages.mirrorUri")
                with tempfile.TemporaryDirectory(dir=paths.HOME) as folder:
                    fetches = [partial(downloads.fetch, jar, Path(folder, jar.name)) for jar in jars]
                    waiting.in_parallel([partial(downloads.unpack, archive, new), *fetches], PARALLEL_DOWNLOADS)
                    for old in (*new.glob("lib/guava-19*"), *new.glob("lib/derby-10.10*")):
                        old.unlink()
                    for jar in jars:
                        Path(folder, jar.name).rename(new / "lib" / jar.name)
                new.rename(METASTORE)
            if not ALLUXIO_CLIENT.exists():
                [client] = releases.pinned("alluxio-client", "packages.mirrorUri")

                with tolerated("tables at alluxio:// cannot be created"):
                    downloads.ensure_listed(client, METASTORE)
                    downloads.fetch(client, ALLUXIO_CLIENT)
            if settings.metastore == "mysql":
                _keep_strict_mode()
            if settings.metastore == "mysql" and settings.driver:
                for old in METASTORE.glob("lib/mysql*"):
                    old.unlink()
                driver = Download("hiveMetastore.mysqlDriverUri", settings.driver, settings.driver_sha256)
                downloads.fetch(driver, METASTORE / "lib/mysql.jar")


        def _keep_strict_mode():


            old, new = (len(text).to_bytes(2, "big") + text for text in (SQL_MODE, STRICT_SQL_MODE))
            for jar in METASTORE.glob("lib/hive-standalone-metastore-*.jar"):
                add_to_jar(jar, {name: (read_entry(jar, name) or b"").replace(old, new) for name in SETS_SQL_MODE})


        def _java(*arguments):
            return [
                f"{machine.java_home(JAVA)}/bin/java",
                f"@{OPTIONS}",
                "-XX:+ExitOnOutOfMemoryError",
                "-Dlog4j2.level=WARN",

                "-Dmetastore.root.logger=console",
                "-Dmetastore.log.level=WARN",
                "-Dderby.stream.error.field=java.lang.System.err",
                "-cp",
                f"{METASTORE}/conf:{METASTORE}/lib/*:{ALLUXIO_CLIENT}",
                *java.OPENS,
                *java.opens("java.net"),
                *arguments,
            ]


        def _prepare_database(settings):

            if settings.metastore == "standalone":
                files.give(USER, paths.DATA)
            else:
                host, port = settings.metastore_host, metastore.port(settings)
                waiting.until(lambda: web.listens(host, port), 60, f"hiveMetastore.host {host}:{port} cannot be reached")
            dialect = metastore.DIALECTS[settings.metastore]
            answer = _sql(metastore.schema_queries(dialect))
            if "'tables','0'" in answer:
                log.info("creating the schema")
                errors = [line for line in _sql(metastore.schema_creation(dialect)).splitlines() if line.startswith("Error")]
                for error in errors:
                    log.info("%s", error)
                answer = properties.lines(errors) + _sql(metastore.schema_queries(dialect))
            if problem := metastore.schema_problem(settings, answer):
                raise NodeError(problem)


        def _sql(statements):

            script = METASTORE / "statements"
            files.write(script, properties.lines(["!set outputformat csv", f"!properties {METASTORE}/conf/sql", *statements]))
            command = _java("sqlline.SqlLine", "--silent=true", f"--run={script}")
            with tempfile.TemporaryFile("w+", errors="replace") as output:
                with contextlib.suppress(process.ProcessError):
                    process.run(*command, user=USER, timeout=900, output=output)
                output.seek(0)
                return output.read()
        EOF
        cat >starburst_node/boot/preparation.py <<'EOF'


        from __future__ import annotations

        import threading
        from collections.abc import Callable
        from concurrent.futures import Future
        from pathlib import Path

        from starburst_node import engines, paths, releases
        from starburst_node.boot import alluxio_jars, first_nodes, topology
        from starburst_node.engines.base import Engine
        from starburst_node.facts import Download
        from starburst_node.package_cache import PackageCache
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import downloads, files, machine, network, secrets, versions
        from starburst_node.system.alluxio import JAVA
        from starburst_node.system.aws import Aws
        from starburst_node.system.log import log
        from starburst_node.system.waiting import in_background, retry


        FEW_PROCESSORS = 4


        def needs_files_of_alluxio(settings, engine):

            return settings.has_alluxio and (
                not settings.is_tiered or bool(settings.script) or engine.supports("alluxio-client")
            )


        class Preparation:
            def __init__(self, aws, settings):
                self._settings = settings
                self.keys = in_background(lambda: retry(lambda: secrets.of_s3(aws, settings), 30))
                self.cache = PackageCache(aws, settings, self.keys.result)
                self.may_unpack_alluxio = threading.Event()
                if machine.processors() > FEW_PROCESSORS:
                    self.may_unpack_alluxio.set()
                self.is_first = in_background(lambda: first_nodes.boot_together(aws))
                self._engine_package = in_background(self._unpack_engine)
                self._alluxio_package = in_background(self._unpack_alluxio)
                self.topology = in_background(lambda: retry(lambda: topology.read(aws), 60))
                self.system_packages = in_background(self._install_system_packages)

            def install(self):

                self.system_packages.result()
                self._engine_package.result()
                engine = engines.detect(file.name for file in paths.TRINO.glob("lib/*"))
                log.info("the package contains %s", engine.title)
                engine.check(self._settings)
                if engine.java not in self._javas():
                    machine.install(machine.java_package(engine.java))
                return engine

            def install_alluxio(self, log_agent):

                if self._settings.has_alluxio:
                    machine.install(machine.java_package(JAVA))
                log_agent.add_done_callback(lambda _: versions.log_in_background())
                self._alluxio_package.result()

            def _javas(self):

                return [releases.trino(self._settings.version).java] if self._settings.version else []

            def _install_system_packages(self):
                of_role = ["haproxy", "python3-cryptography", "python3-jwt"] if self._settings.role == "coordinator" else []

                machine.install(*map(machine.java_package, self._javas()), "unzip", "iptables-nft", "openssl", *of_role)
                machine.add_user("presto", paths.HOME)
                network.allow_low_ports()

            def _unpack_engine(self):
                is_chosen = releases.is_trino_package_chosen(self._settings)
                self._unpack(releases.trino_package(self._settings), paths.TRINO, is_chosen=is_chosen)

            def _unpack_alluxio(self):
                if not self._settings.has_alluxio:
                    return
                if self._can_download_alluxio_later():
                    self.may_unpack_alluxio.wait()
                package = releases.alluxio_package(self._settings)
                if self._unpack(
                    package, paths.ALLUXIO, is_chosen=bool(self._settings.alluxio), wait=self.may_unpack_alluxio.wait
                ):
                    alluxio_jars.separate_rest_resources(paths.ALLUXIO)

            def _can_download_alluxio_later(self):

                settings = self._settings
                if settings.role != "worker" or not settings.version or paths.ALLUXIO.is_dir():
                    return False
                return (
                    not needs_files_of_alluxio(settings, releases.trino(settings.version)) and self.is_first.result() is False
                )

            def _unpack(
                self, package, target, *, is_chosen, wait= lambda: None
            ):

                mark = target / ".package"
                if target.is_dir() and (not is_chosen or files.read(mark).strip() == package.uri):
                    return False
                archive = downloads.archive_of(target)
                self.cache.fetch(package, archive)
                wait()
                downloads.extract(package, archive, target)
                files.write(mark, f"{package.uri}\n", reader="root")
                log.info("unpacked %s", package.name)
                return True
        EOF
        cat >starburst_node/boot/root_mount.py <<'EOF'


        from __future__ import annotations

        import json

        from starburst_node.errors import NodeError
        from starburst_node.facts import S3Secrets
        from starburst_node.node import tolerated
        from starburst_node.render import encryption
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import s3
        from starburst_node.system.aws import Aws


        def region(aws, settings, keys):

            if settings.s3_endpoint:
                return ""
            for call, name in (("head-bucket", "BucketRegion"), ("get-bucket-location", "LocationConstraint")):
                with tolerated(f"{call} did not return the region of the root mount"):
                    printed = s3.run(aws, settings, keys, 60, "s3api", call, f"--bucket={settings.bucket}", "--output=json")
                    if name in (answer := json.loads(printed or "{}")):

                        return str({None: "us-east-1", "EU": "eu-west-1"}.get(answer[name], answer[name]))
            return ""


        def prepare(aws, settings, keys):

            probe = f"{settings.folder}/.starburst-{aws.instance}".removeprefix("/")
            calls = [("put-object", "key", probe), ("list-objects-v2", "prefix", probe), ("delete-object", "key", probe)]
            if settings.folder:

                calls.append(("put-object", "key", f"{settings.folder}/"))
            try:
                for call, option, key in calls:
                    options = [f"--{option}={key}", *(encryption.of_cli(settings) if call == "put-object" else ())]
                    s3.run(aws, settings, keys, 300, "s3api", call, f"--bucket={settings.bucket}", *options)
            except NodeError as error:
                cause = str(error).rpartition(": ")[2]
                if "explicit deny" in cause:
                    cause = "a policy denies it; if that demands encryption, check s3.serverSideEncryption"
                raise NodeError(f"alluxio.s3RootMount {settings.root_mount} cannot be written: {cause}") from None
        EOF
        cat >starburst_node/boot/run.py <<'EOF'


        import sys
        import time
        from concurrent.futures import wait

        from starburst_node import paths, settings
        from starburst_node.boot import metastore, services, superset, trino
        from starburst_node.boot.preparation import Preparation
        from starburst_node.constants import BOOT_FAILED_STATUS, CACHE_PORT, METRICS_PORT, READY_STATUS
        from starburst_node.errors import NodeError, ServiceError
        from starburst_node.node import BOOTED_FILE, BOOTING, CLUSTER_FILE, Node, tolerated
        from starburst_node.render import agent, log_excerpt
        from starburst_node.system import files, machine, network, process, waiting
        from starburst_node.system.log import log

        AGENT = "/opt/aws/amazon-cloudwatch-agent/bin/amazon-cloudwatch-agent-ctl"

        AGENT_SECONDS = 60

        PAUSE_BEFORE_REPLACEMENT = 120

        RETRY_SECONDS = 24 * 3600

        HIGH_PORTS = range(METRICS_PORT, CACHE_PORT + 1)


        def run(node, text):
            try:
                _boot(node, text)
            except Exception as error:
                if node.is_boot_canceled:
                    log.info("boot canceled: this node is terminating")
                    return 0
                if not isinstance(error, NodeError):
                    log.exception("unexpected error during the boot")
                of_node = files.tail(node.home / "node.log", log_excerpt.LOG_BYTES)
                node.report(f"{BOOT_FAILED_STATUS}: {node.step}: {error}")
                node.keep_end_of_log(services.log_of(error.service) if isinstance(error, ServiceError) else of_node)
                if not node.signal_boot("FAILURE"):
                    time.sleep(PAUSE_BEFORE_REPLACEMENT)
                    node.ask_for_replacement(RETRY_SECONDS)
                return 1
            if not node.is_boot_canceled:
                node.report(READY_STATUS)
                node.signal_boot("SUCCESS")
            return 0


        def _boot(node, text):
            with tolerated("the ports of the services are not reserved"):
                network.reserve_ports(*HIGH_PORTS)
            configured = waiting.in_background(node.aws.use_classic_transfers)
            node.report(BOOTING)
            with tolerated("`aws s3` keeps its default transfer client"):
                configured.result()
            for folder in (paths.RUN, paths.LOGS):
                folder.mkdir(parents=True, exist_ok=True)

            for name in (BOOTED_FILE, CLUSTER_FILE):
                (node.home / name).unlink(missing_ok=True)

            _start_watch()
            node.begin("reading the configuration")
            own = settings.parse(text)
            if isinstance(own, settings.TrinoSettings):
                _boot_trino(node, own)
            elif isinstance(own, settings.MetastoreSettings):
                _start_agent_first(node, own)
                metastore.boot(node, own)
            elif isinstance(own, settings.SupersetSettings):
                _start_agent_first(node, own)
                superset.boot(node, own)
            files.write(node.home / BOOTED_FILE, node.aws.instance)


        def _boot_trino(node, own):

            preparation = Preparation(node.aws, own)

            def start_agent():
                wait([preparation.system_packages])
                _start_agent(node, own)

            log_agent = waiting.in_background(start_agent)
            try:
                trino.boot(node, own, preparation, log_agent)
            except Exception:

                failed_step = node.step
                preparation.cache.release_claims()
                wait([log_agent], AGENT_SECONDS)
                node.step = failed_step
                raise
            node.begin("starting the log agent")
            log_agent.result()


        def _start_watch():
            script = f'#!/bin/sh\ncd {paths.HOME} && exec {sys.executable} -m starburst_node "$@"\n'
            files.write(paths.COMMAND, script, executable=True)
            machine.start(services.WATCH, "root", [str(paths.COMMAND), "watch"])
            machine.enable(services.WATCH)


        def _start_agent_first(node, own):
            node.begin("starting the log agent")
            _start_agent(node, own)


        def _start_agent(node, own):
            machine.install("amazon-cloudwatch-agent")
            files.link(paths.LOGS / "node.log", node.home / "node.log")
            group = waiting.retry(node.aws.own_group, 60).name if own.metrics else ""
            for name, text in agent.files(own, node.aws.instance, group).items():
                files.write(node.home / name, text)
            process.run(AGENT, "-a", "fetch-config", "-m", "ec2", "-s", "-c", f"file:{node.home}/agent.json")
        EOF
        cat >starburst_node/boot/s3_routes.py <<'EOF'


        from __future__ import annotations

        import re
        from collections.abc import Iterator
        from pathlib import Path

        from starburst_node import paths
        from starburst_node.boot.extensions import Extension
        from starburst_node.constants import CACHE_PORT
        from starburst_node.errors import NodeError
        from starburst_node.node import Cluster
        from starburst_node.preload import routes
        from starburst_node.render import catalogs, encryption
        from starburst_node.render.s3_settings import own_setting
        from starburst_node.settings import TrinoSettings, without_guard
        from starburst_node.system import files
        from starburst_node.system.java import HANDLERS, INTERCEPTORS
        from starburst_node.system.log import log

        PLUGINS = ("hive", "hive-hadoop2", "iceberg")
        S3_INTERFACE = re.compile(rf"(127\.0\.0\.1|localhost)\\?:{CACHE_PORT}\b")
        BYPASSED = "nothing is read through Alluxio, because the route does not fit this release"


        def configure(settings, cluster):
            texts = _catalogs()
            if settings.has_alluxio and settings.has_guard("alluxio-reads"):
                _refuse_own_routes({**texts, paths.S3_MAPPING: files.read(paths.S3_MAPPING)})
            is_routed = settings.has_alluxio and _is_native(cluster)
            for file, text in texts.items():
                complete = encryption.for_catalog(settings, cluster.engine, catalogs.with_workarounds(cluster.engine, text))
                if is_routed:
                    complete = routes.of_catalog(file.stem, complete, settings, cluster)
                if complete != text:
                    files.write_as("presto", file, complete)
            if settings.mode == "cluster" and settings.role == "worker":
                routes.read_through_alluxio([settings.root] if routes.is_generated() else [])


        def _refuse_own_routes(texts):

            names = [file.name for file, text in texts.items() if S3_INTERFACE.search(re.sub(r"(?m)^\s*[#!].*", "", text))]
            if names:
                raise NodeError(
                    f"{', '.join(sorted(names))}: requests to Alluxio's S3 interface can give wrong results; "
                    f"remove that endpoint, or, {without_guard('alluxio-reads')}"
                )


        def extensions(settings, cluster, access_key):

            if settings.role == "coordinator":
                yield from _iceberg_lengths(settings, cluster)
            elif settings.has_alluxio and _is_native(cluster):
                for folder in _folders_with("*sdk-core-2*.jar"):
                    yield Extension("AlluxioReads", folder, problem=BYPASSED, resources={INTERCEPTORS: "AlluxioReads\n"})
            elif settings.has_alluxio and _may_route_all_catalogs(settings, access_key):
                for folder in _folders_with("**/*aws-java-sdk-s3-*.jar"):
                    yield Extension("AlluxioRoutes", folder, problem=BYPASSED, resources={HANDLERS: "AlluxioRoutes\n"})


        def _iceberg_lengths(settings, cluster):

            folder = paths.TRINO / "plugin/iceberg"
            if settings.has_trino_cache and cluster.engine.supports("s3-application-id") and folder.is_dir():
                yield Extension("IcebergLengths", folder, resources={INTERCEPTORS: "IcebergLengths\n"})


        def _may_route_all_catalogs(settings, access_key):

            obstacles = [
                f"the catalog {file.stem} sets {name}"
                for file, text in _catalogs().items()
                if (name := own_setting(text, settings, access_key))
            ]
            if not routes.is_generated():
                obstacles.append("s3.json was replaced")
            if obstacles:
                log.info("nothing is read through Alluxio: %s", obstacles[0])
            return not obstacles


        def _is_native(cluster):
            return "native-s3" in cluster.engine.file_systems


        def _catalogs():
            return {file: files.read(file) for file in paths.TRINO_ETC.glob("catalog/*.properties")}


        def _folders_with(pattern):
            return sorted({jar.parent for name in PLUGINS for jar in paths.TRINO.glob(f"plugin/{name}/{pattern}")})
        EOF
        cat >starburst_node/boot/services.py <<'EOF'


        from __future__ import annotations

        import time
        from collections.abc import Callable

        from starburst_node import paths
        from starburst_node.alluxio_servers import server
        from starburst_node.errors import ServiceError
        from starburst_node.render import log_excerpt
        from starburst_node.system import files, machine

        WATCH = "starburst-watch"
        CHECK_SECONDS = 2
        PAUSE = 0.25


        def log_of(service):

            return files.tail(paths.LOGS / f"{service}.log", log_excerpt.LOG_BYTES)


        def wait_for(service, poll, seconds, otherwise):

            deadline = time.monotonic() + seconds
            while not poll():
                if time.monotonic() >= deadline:
                    raise ServiceError(service, f"{otherwise}; its log: {log_excerpt.cause(log_of(service))}")
                time.sleep(PAUSE)


        class Services:


            def __init__(self, repair= lambda _: False):

                self._repair = repair
                self._check_at = 0.0

            def wait_for(self, service, poll, seconds, otherwise):
                def checked():
                    answer = poll()
                    if answer or time.monotonic() >= self._check_at:
                        self.check()
                    return answer

                wait_for(service, checked, seconds, otherwise)

            def check_crashes(self):

                self.check(lambda state: bool(state.restarts) or state.awaits_restart)

            def check(self, counts= lambda _: True):
                self._check_at = time.monotonic() + CHECK_SECONDS

                for service in [one for one in machine.started if one not in (WATCH, server.SERVICE, server.PROXY)]:
                    state = machine.state(service)
                    if not (state.ending and counts(state)):
                        continue
                    if not self._repair(service):
                        raise ServiceError(service, f"{service} {state.ending}: {log_excerpt.cause(log_of(service))}")
                    machine.restart(service)
        EOF
  NodeScript7D:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/boot/start.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import threading
        import time
        from collections.abc import Callable
        from concurrent.futures import Future
        from dataclasses import dataclass
        from functools import cached_property, partial

        from starburst_node import catalog_files, catalog_list, paths
        from starburst_node.alluxio_servers.master import Master
        from starburst_node.alluxio_servers.worker import Worker
        from starburst_node.blue_green.worker import wait_for_checks
        from starburst_node.boot import alluxio, first_nodes, root_mount, services
        from starburst_node.boot.topology import Topology
        from starburst_node.constants import CATALOGS_TAG, LONGEST_BOOT_SECONDS
        from starburst_node.decide.catalogs import disabled, refused
        from starburst_node.facts import Place, S3Secrets
        from starburst_node.node import Cluster, Node, tolerated
        from starburst_node.preload import routes
        from starburst_node.proxy.client_path import ClientPath
        from starburst_node.render import catalogs, log_excerpt, memory
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import files, launcher, machine, network, waiting, web
        from starburst_node.system.trino import NO_ANSWER
        from starburst_node.warm_up import run as warm_up

        START_SECONDS = 600

        FIRST_QUERIES_SECONDS = 25


        @dataclass
        class Start:


            node: Node
            settings: TrinoSettings
            cluster: Cluster
            keys: S3Secrets
            shares: memory.Shares
            found: Topology
            loaded: catalog_files.Loaded

            is_first: bool | None
            may_unpack_alluxio: threading.Event

            configure_alluxio: Callable[[], None]

            @cached_property
            def _started(self):
                return services.Services(lambda service: service == "presto" and _leave_out_refused(self.node, self.loaded))

            @cached_property
            def _may_be_first(self):
                return first_nodes.is_new(self.found.group) if self.is_first is None else self.is_first

            def coordinator(self, client_path, engine_extended):
                needs_alluxio = self._do_queries_need_alluxio(joins_others=False)
                if needs_alluxio:
                    self.may_unpack_alluxio.set()
                storage_answers = waiting.in_background(self._check_storage)

                def start_master():
                    storage_answers.result()
                    if needs_alluxio:
                        self.node.begin("starting Alluxio")
                    self._start_alluxio(partial(Master, has_workers=self.found.has_workers and not self._may_be_first))

                alluxio_answers = waiting.in_background(start_master)
                engine_extended.result()
                self._start_engine(alluxio_answers if needs_alluxio else storage_answers)
                self.may_unpack_alluxio.set()
                self.node.begin("testing the proxy")
                client_path.wait()
                with tolerated("the client address was not configured, and the watch will retry"):
                    _answer_clients(self.node, self.cluster)
                self._wait_for_alluxio(alluxio_answers)

            def worker(self):
                node, settings, cluster = self.node, self.settings, self.cluster
                can_warm_up = warm_up.is_possible(settings)
                may_join = (can_warm_up or settings.is_tiered) and not self._may_be_first
                joins_others = may_join and warm_up.has_serving_worker(settings, cluster)
                needs_alluxio = self._do_queries_need_alluxio(joins_others=joins_others)

                def wait_for_coordinators():
                    if self._may_be_first:
                        first_nodes.wait_for_coordinators(node.aws, self.found, cluster.trino(settings).answers)

                def start_alluxio():
                    coordinators_booted.result()
                    self._start_alluxio(Worker)

                def allow_unpacking():
                    if joins_others:
                        time.sleep(FIRST_QUERIES_SECONDS)
                    self.may_unpack_alluxio.set()

                coordinators_booted = waiting.in_background(wait_for_coordinators)

                alluxio_answers = waiting.in_background(start_alluxio)
                warms_up = can_warm_up and joins_others
                with warm_up.around_start(node, settings, cluster, self.keys) if warms_up else contextlib.nullcontext():
                    if needs_alluxio:
                        node.begin("starting Alluxio")
                        self.may_unpack_alluxio.set()
                    self._start_engine(alluxio_answers if needs_alluxio else None)
                waiting.in_background(allow_unpacking)
                if self._may_be_first:
                    node.begin("waiting for the coordinators")
                    self._started.wait_for(
                        "presto", coordinators_booted.done, LONGEST_BOOT_SECONDS, "the coordinators do not boot"
                    )
                    coordinators_booted.result()
                node.begin("registering")
                wait_for_registration(self._started, settings, cluster)
                self._wait_for_alluxio(alluxio_answers)
                if cluster.place.awaits_handover:
                    node.begin("checking")
                    node.report("waiting for the checks")
                    wait_for_checks(self._started, cluster.place)

            def _do_queries_need_alluxio(self, *, joins_others):

                if not self.settings.is_tiered:
                    return self.settings.has_alluxio
                lacks_workers = self.cluster.engine.supports("alluxio-client") and not joins_others
                return lacks_workers or not routes.is_generated()

            def _check_storage(self):
                self.node.begin("checking the root mount and the metastore")
                root_mount.prepare(self.node.aws, self.settings, self.keys)
                _wait_for_metastore(self.settings, self.cluster.place)

            def _start_alluxio(self, server):
                if self.settings.has_alluxio:
                    self.configure_alluxio()
                    if not self.node.is_boot_canceled:
                        own = server(self.settings, self.cluster.place, self.shares)
                        alluxio.start(self.node, self.settings, own, is_first=bool(self.is_first))

            def _wait_for_alluxio(self, alluxio_answers):

                if self.settings.is_tiered:
                    self.node.begin("starting Alluxio")

                    if not self.cluster.place.awaits_handover:
                        self.node.begin_serving()
                    alluxio_answers.result()
                    self._started.check_crashes()

            def _start_engine(self, storage_answers):
                engine, server = self.cluster.engine, self.cluster.trino(self.settings)
                machine.start("presto", "presto", launcher.command(), launcher.environment(engine))
                if storage_answers:
                    hold_until(self._started, storage_answers, self.settings.port)
                self.node.begin(f"starting {engine.title}")
                self._started.wait_for("presto", server.is_ready, START_SECONDS, f"{engine.title} does not answer")
                _report_catalogs(self.node, self.settings, self.loaded)


        def hold_until(started, storage_answers, port):




            started.wait_for(
                "presto",
                lambda: storage_answers.done() or web.listens("127.0.0.1", port),
                LONGEST_BOOT_SECONDS,
                "the query engine does not start",
            )
            if storage_answers.done() and not storage_answers.exception():
                return
            with tolerated("the query engine was not paused"):
                machine.kill("presto", "STOP")
            started.wait_for("alluxio", storage_answers.done, LONGEST_BOOT_SECONDS, "Alluxio does not start")
            storage_answers.result()
            with tolerated("the query engine was not resumed"):
                machine.kill("presto", "CONT")


        def _wait_for_metastore(settings, place):
            if settings.metastore in ("none", "glue"):
                return
            host, port = catalogs.metastore(settings, place)

            seconds = 60 if settings.metastore == "external" else START_SECONDS
            waiting.until(lambda: web.listens(host, port), seconds, f"hiveMetastore: nothing answers at {host}:{port}")


        def _leave_out_refused(node, loaded):

            log = services.log_of("presto")
            names = refused(log) & (catalog_list.parsed(node.aws, loaded.listed).keys() - loaded.left_out.keys())
            for name in names:
                files.remove_as("presto", catalog_files.path(name))
                loaded.refused[name] = catalogs.short_cause(log_excerpt.cause(log) if len(names) == 1 else "it does not load")
            return bool(names)


        def _report_catalogs(node, settings, loaded):

            for name, entry in disabled(files.read(paths.LOGS / "presto.log")).items():
                if name in loaded.texts:
                    loaded.refused[name] = catalogs.short_cause(log_excerpt.cause(f"ERROR{entry}"))
            loaded.save(node.home)
            for name, cause in list(loaded.left_out.items())[:3]:
                node.report(f"catalogs.{name} is left out: {cause}")
            if settings.role == "coordinator" and loaded.listed and not settings.has_live_catalogs:
                report = loaded.report(node.aws, f"{loaded.listed}|")
                with tolerated("the catalogs were not reported"):
                    waiting.retry(lambda: node.aws.tag(CATALOGS_TAG, report), 30)


        def wait_for_registration(started, settings, cluster):

            place, server = cluster.place, cluster.trino(settings)

            def accepts_this_worker():

                with contextlib.suppress(*NO_ANSWER):
                    return server.is_accepted_by(place.client_address)
                return False

            answers = partial(server.answers, place.client_address)
            started.wait_for("presto", answers, START_SECONDS, f"the coordinator at {place.client_address} does not answer")
            started.wait_for("presto", accepts_this_worker, START_SECONDS, "the coordinator does not know this worker")


        def _answer_clients(node, cluster):

            place = cluster.place
            device = network.devices().get(place.address)
            if device and place.client_address != place.address and place.client_address in node.metadata.addresses(device.mac):
                network.add_address(place.client_address, device)
        EOF
        cat >starburst_node/boot/storage.py <<'EOF'


        from __future__ import annotations

        import re
        import shutil
        from collections.abc import Mapping
        from pathlib import Path

        from starburst_node import catalog_list, paths
        from starburst_node.access_files import SAVED
        from starburst_node.constants import DEFAULT_DISK_PERCENT
        from starburst_node.errors import NodeError
        from starburst_node.facts import Slot
        from starburst_node.node import Node
        from starburst_node.render.alluxio import JOURNAL
        from starburst_node.settings import WorkerSettings
        from starburst_node.system import disks, files, network, waiting
        from starburst_node.system.aws import Aws
        from starburst_node.system.log import log

        SLOT_DEVICE = "/dev/sdj"
        WORKER_DEVICE = "/dev/sdf"
        WORKER_DISK = Path("/data")

        ERROR_SECONDS = 30


        def take_slot(aws, slots, seconds):


            def attach():
                errors = []
                for slot in slots:
                    try:

                        if slot.address not in network.devices():
                            aws.attach_interface(slot)
                        return slot
                    except NodeError as error:
                        if not re.search("InvalidNetworkInterface.InUse|in use", str(error)):
                            errors.append(NodeError(f"the interface {slot.interface} cannot be attached: {error}"))
                if errors:
                    raise errors[0]
                return None

            slot = waiting.until(lambda: waiting.retry(attach, ERROR_SECONDS), seconds, "no slot is free", pause=5)
            if slot.volume and not paths.DATA.is_mount():
                mount_slot_volume(aws, slot.volume)
            log.info("took slot %s with address %s", slot.interface, slot.address)
            return slot


        def take_only_slot(node):

            node.begin("taking the slot")
            if slots := node.aws.slots(node.aws.groups(), node.aws.member.resource):
                take_slot(node.aws, slots, 600)


        def mount_slot_volume(aws, volume):
            try:
                waiting.retry(lambda: aws.attach_volume(volume, SLOT_DEVICE), 120)
            except NodeError as error:
                raise NodeError(f"volume {volume} cannot be attached: {error}") from None
            disks.mount_volume(volume, SLOT_DEVICE, paths.DATA)


        def forget_earlier_generation(group_created):

            mark = paths.DATA / "group"
            if files.read(mark) != group_created:
                files.remove(JOURNAL)
                SAVED.unlink(missing_ok=True)
                catalog_list.SAVED.unlink(missing_ok=True)
                files.write(mark, group_created)


        def mount_cache(aws, settings, memory):

            folders = cache_folders(aws, settings)
            if settings.storage != "memory":
                return {folder: settings.share_of_disk(files.free_mib(folder)) for folder in folders}

            disks.mount_memory(memory + settings.share_of_alluxio(memory) // 16, paths.RAMDISK)
            files.give("presto", paths.RAMDISK)
            return {paths.RAMDISK: memory}


        def prepare_spill(settings, cache):

            if not settings.spill:
                return {}
            if settings.storage == "memory" and not settings.volume:
                raise NodeError("presto.spill needs ec2.workerVolume, or a cache on the instance store")
            taken = {WORKER_DISK: 0} if settings.storage == "memory" else {folder.parent: cache[folder] for folder in cache}
            sizes = {disk / "spill": files.free_mib(disk) * DEFAULT_DISK_PERCENT // 100 - taken[disk] for disk in taken}
            files.give("presto", *sizes)
            for folder in sizes:
                folder.chmod(0o700)
            return sizes


        def cache_folders(aws, settings):

            mounts = []
            if settings.volume:
                mounts.append(WORKER_DISK)
                disks.mount_volume(aws.volume_at(WORKER_DEVICE), WORKER_DEVICE, mounts[0])
            elif settings.storage == "instanceStore":
                devices = disks.instance_store()
                if len(devices) > 1 and settings.has_trino_cache:

                    devices = [disks.stripe(devices)]
                for number, device in enumerate(devices):
                    mounts.append(Path(f"/data{number or ''}"))
                    disks.mount(device, mounts[-1])
                if not mounts:
                    raise NodeError(
                        "the instance type has no instance store: alluxio.workerStorage.medium cannot be instanceStore"
                    )
            folders = [mount / "alluxio" for mount in mounts]
            if folders:
                files.give("presto", *folders)
                shutil.chown(mounts[0], "presto")
            return folders
        EOF
        cat >starburst_node/boot/superset.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import hashlib
        import json
        from functools import partial
        from pathlib import Path
        from secrets import token_urlsafe

        from starburst_node import engines, releases, tables
        from starburst_node.boot import storage, topology
        from starburst_node.boot.services import Services
        from starburst_node.constants import SUPERSET_ARCHIVE
        from starburst_node.errors import NodeError
        from starburst_node.facts import Download
        from starburst_node.node import Node
        from starburst_node.paths import DATA, HOME, SUPERSET, SUPERSET_CERTIFICATE
        from starburst_node.render import log_excerpt, properties, superset
        from starburst_node.settings import SupersetSettings
        from starburst_node.superset_certificate import SupersetCertificate
        from starburst_node.system import files, machine, probes, process, secrets, trust, versions, waiting
        from starburst_node.system.downloads import Downloads
        from starburst_node.system.log import log, redact

        USER = "superset"
        WANTED = ("apache-superset==6.1.0", "trino[sqlalchemy]==0.337.0", "rich", "cachetools")

        DAY = "2026-12-29"

        LIST_SHA256 = "215cdb77ca342affa864e58e27cd4adbd061c7be00353a3ea974063c75a08bd6"

        RESOLVER = (
            "uv==0.13.9"
            " --hash=sha256:d7f459fe4fd247d830351c75686d3996ace3c6f3f728eb0e85a30b7ada0cef19"
            " --hash=sha256:5435c5ce14a56431208ca0996416d310f1598e8c2c8ba707688985a16bb82dbe"
        )
        ENVIRONMENT = {"SUPERSET_CONFIG_PATH": f"{SUPERSET}/config.py"}

        _pip_install = partial(process.run, SUPERSET / "bin/pip", "install", "-q", timeout=1800)
        _uv = partial(process.run, SUPERSET / "bin/uv", "-q", "pip", timeout=1800)


        def boot(node, settings):
            node.begin("installing packages")
            machine.install("python3.11")
            versions.log_in_background()
            machine.add_user(USER, DATA)
            tls = _tls_options(node, settings)
            try:
                _install(Downloads(node.aws, settings.mirror), settings)
            except process.ProcessError as error:
                raise _failed("the packages of Superset cannot be installed", error) from None
            if engines.class_of(settings.distribution).needs_pyhive:
                _install_presto_driver(Downloads(node.aws, settings.mirror))
            storage.take_only_slot(node)
            node.begin("preparing Superset")
            try:
                _prepare(node, settings)
            except process.ProcessError as error:
                raise _failed("the database of Superset cannot be prepared", error) from None
            node.begin("starting Superset")

            options = ("-k", "gthread", "-w", "2", "--threads", "64", "-t", "120", "-b", f"0.0.0.0:{probes.SUPERSET_PORT}")
            command = [f"{SUPERSET}/bin/gunicorn", *options, *tls, "superset.app:create_app()"]
            machine.start("superset", USER, command, ENVIRONMENT | _trust(node, settings))
            Services().wait_for("superset", probes.superset_answers, 180, "Superset does not answer")


        def _tls_options(node, settings):

            SUPERSET_CERTIFICATE.unlink(missing_ok=True)
            if not settings.has_certificate:
                return ()
            try:

                waiting.retry(SupersetCertificate(node.aws, settings).take, 60)
            except NodeError as error:
                raise NodeError(f"presto.https: Superset cannot use the certificate: {secrets.reason(error)}") from None
            return ("--certfile", str(SUPERSET_CERTIFICATE), "--keyfile", str(SUPERSET_CERTIFICATE))


        def _trust(node, settings):

            if not (own := trust.fetch(node.aws, settings)):
                return {}
            public = process.run(SUPERSET / "bin/python", "-m", "certifi", "--contents")
            files.write(SUPERSET / "trusted.pem", public + properties.lines(own))
            return {"REQUESTS_CA_BUNDLE": f"{SUPERSET}/trusted.pem"}


        def _failed(reason, error):
            output = redact(error.output)
            log.info("%s", properties.lines(output.splitlines()[-20:]))
            return NodeError(f"{reason}: {log_excerpt.cause(output)}")


        def _install(downloads, settings):
            if (SUPERSET / ".package").exists():
                return
            process.run("python3.11", "-m", "venv", "--clear", SUPERSET, timeout=600)
            if settings.mirror:
                archive = Download("packages.mirrorUri", SUPERSET_ARCHIVE, settings.superset_sha256)
                downloads.unpack(archive, HOME / "wheels", top_folders=0)
                _pip_install("--no-index", "--find-links", HOME / "wheels", *WANTED)
                files.remove(HOME / "wheels")
            else:
                waiting.retry(_install_from_pypi, 30)
            files.write(SUPERSET / ".package", "")


        def _install_presto_driver(downloads):

            source, wheel = releases.pinned("pyhive", "packages.mirrorUri")
            downloads.unpack(source, SUPERSET / "pyhive")
            downloads.fetch(wheel, SUPERSET / wheel.name)
            _pip_install("--no-index", "--no-deps", SUPERSET / wheel.name)
            files.write(SUPERSET / "lib/python3.11/site-packages/pyhive.pth", f"{SUPERSET}/pyhive\n")


        def _install_from_pypi():
            file = SUPERSET / "list"
            files.write(file, RESOLVER)
            _pip_install("--require-hashes", "-r", file)
            options = ("--no-deps", "--python-version", "3.11", "--generate-hashes", "--no-header", "--no-annotate")
            pins = properties.lines(pin for [pin] in tables.rows("superset"))
            listed = _uv("compile", "--exclude-newer", DAY, *options, "-", stdin=pins)
            if hashlib.sha256(listed.encode()).hexdigest() != LIST_SHA256:
                raise NodeError("the packages of Superset cannot be installed: those on PyPI differ from the tested ones")
            files.write(file, listed)
            _uv("install", "--exclude-newer", DAY, "--require-hashes", "-r", file, environment={"VIRTUAL_ENV": str(SUPERSET)})


        def _prepare(node, settings):
            groups = node.aws.groups()
            address = topology.client_address(groups, node.aws.slots(groups, "Coordinators"))
            uri = superset.connection(settings, address)
            if name := settings.https.partition(":")[0]:

                with Path("/etc/hosts").open("a") as hosts:
                    hosts.write(f"{address} {name}\n")
            files.give(USER, DATA)
            if not _read(DATA / "key"):
                files.write_as(USER, DATA / "key", token_urlsafe(42))
            shared = "".join(files.read(Path(__file__).with_name(name)) for name in ("superset_config.py", "superset_sql.py"))
            files.write(SUPERSET / "config.py", shared + superset.config(settings))
            run = partial(process.run, "env", f"HOME={DATA}", user=USER, environment=ENVIRONMENT, timeout=1800)
            run(SUPERSET / "bin/superset", "db", "upgrade")
            run(SUPERSET / "bin/superset", "init")
            passwords = json.dumps([secrets.read(node.aws, one) for one in (settings.password_secret, settings.login_secret)])

            script = ("-P", Path(__file__).with_name("superset_admin.py"))
            run(SUPERSET / "bin/python", *script, uri, _read(DATA / "connection"), stdin=passwords)
            files.write_as(USER, DATA / "connection", f"{uri}\n")


        def _read(file):

            with contextlib.suppress(process.ProcessError):
                return process.run("cat", file, user=USER).strip()
            return ""
        EOF
        cat >starburst_node/boot/superset_admin.py <<'EOF'






        import json
        import sys

        from superset.app import create_app

        connection, former_connection = sys.argv[1:]
        password, trino_password = json.load(sys.stdin)

        with create_app().app_context():

            from superset import db, security_manager
            from superset.models.core import Database

            if admin := security_manager.find_user("admin"):
                security_manager.reset_password(admin.id, password)
            else:
                role = security_manager.find_role("Admin")
                security_manager.add_user("admin", "Admin", "Admin", "admin@localhost", role, password)
            database = db.session.query(Database).filter_by(database_name="Presto").first()

            if not database or former_connection in ("", database.sqlalchemy_uri):
                database = database or Database(database_name="Presto")
                database.set_sqlalchemy_uri(connection)
                database.password = trino_password or None
                extra = json.loads(database.extra or "{}")
                is_trino = connection.startswith("trino:")

                if is_trino:
                    extra.setdefault("allow_multi_catalog", True)
                arguments = extra.setdefault("engine_params", {}).setdefault("connect_args", {})

                used, other = ("http_scheme", "protocol") if is_trino else ("protocol", "http_scheme")
                arguments[used] = "https" if trino_password else "http"
                arguments.pop(other, None)
                database.extra = json.dumps(extra)
                db.session.add(database)
            db.session.commit()
        EOF
        cat >starburst_node/boot/superset_config.py <<'EOF'


        from typing import Any

        from sqlalchemy import text
        from trino.sqlalchemy.dialect import TrinoDialect


        MAX_CONTENT_LENGTH = 512 * 2**20

        _PARTITION_KEYS = text(
            "SELECT column_name FROM information_schema.columns"
            " WHERE table_schema = :schema AND table_name = :table AND extra_info = 'partition key'"
        )
        _drivers_indexes = TrinoDialect.get_indexes


        def _indexes(dialect, connection, table_name, schema= None, **options):




            names = {"schema": schema or dialect.default_schema_name, "table": table_name}
            has_keys = connection.execute(_PARTITION_KEYS, names).fetchall()
            return _drivers_indexes(dialect, connection, table_name, schema, **options) if has_keys else []


        TrinoDialect.get_indexes = _indexes
        EOF
        cat >starburst_node/boot/superset_sql.py <<'EOF'







        from typing import Any

        from sqlglot import exp
        from sqlglot.dialects import Presto, Trino


        def _keeping_text(dialect):


            def rewritten(node):

                return node.sql(dialect, comments=False)

            def noting(parse):
                def parse_and_note(parser, *arguments, **options):
                    first, node = parser._curr, parse(parser, *arguments, **options)
                    if first and node is not None and not isinstance(node, exp.Query):
                        node.meta["typed"] = (parser.sql[first.start : parser._prev.end + 1], rewritten(node))
                    return node

                return parse_and_note

            def write(generator, node, key= None, comment= True):
                text, before = node.meta.get("typed", ("", "")) if isinstance(node, exp.Expression) and not key else ("", "")
                if text and before == rewritten(node):
                    return generator._replace_line_breaks(text)
                return dialect.Generator.sql(generator, node, key, comment)

            steps = {name: noting(getattr(dialect.Parser, name)) for name in ("_parse_disjunction", "_parse_unary")}
            parser, generator = (
                type("Parser", (dialect.Parser,), steps),
                type("Generator", (dialect.Generator,), {"sql": write}),
            )
            return type(dialect)(f"Typed{dialect.__name__}", (dialect,), {"Parser": parser, "Generator": generator})


        def _dialects():

            from superset.sql.parse import SQLStatement

            set_limit = SQLStatement.set_limit_value

            def keep_fetch_first(statement, *arguments, **options):

                if not isinstance(statement._parsed.args.get("limit"), exp.Fetch):
                    set_limit(statement, *arguments, **options)

            SQLStatement.set_limit_value = keep_fetch_first
            return {"presto": _keeping_text(Presto), "trino": _keeping_text(Trino)}


        SQLGLOT_DIALECTS_EXTENSIONS = _dialects
        EOF
        cat >starburst_node/boot/topology.py <<'EOF'


        from __future__ import annotations

        from dataclasses import dataclass

        from starburst_node.facts import Slot
        from starburst_node.system.aws import Aws, Group


        @dataclass(frozen=True)
        class Topology:
            groups: list[Group]

            group: Group
            slots: list[Slot]

            other_slots: list[Slot]
            metastore_address: str

            client_address: str
            awaits_handover: bool

            has_workers: bool


        def read(aws):
            groups = aws.groups()
            own = aws.own_group(groups)
            slots = aws.slots(groups, "Coordinators", own.generation)
            others = aws.slots(groups, "Coordinators", own.generation - 1) if own.generation else []
            metastore = next((slot.address for slot in aws.slots(groups, "Metastore")), "")
            address = client_address(groups, slots)
            has_predecessor = any(
                group.resource == "Coordinators" and group.generation < own.generation and not group.is_deleting
                for group in groups
            )
            awaits_handover = has_predecessor and not aws.holder(address, slots)
            has_workers = any(one.instances for one in groups if one.resource == "Workers" and one.generation == own.generation)
            return Topology(groups, own, slots, others, metastore, address, awaits_handover, has_workers)


        def client_address(groups, slots):

            tags = (group.tags.get("starburst:address", "") for group in groups)
            return next(filter(None, [*tags, *(slot.second_address for slot in slots)]), "")
        EOF
        cat >starburst_node/boot/trino.py <<'EOF'


        from __future__ import annotations

        from concurrent.futures import Future
        from dataclasses import replace
        from functools import cache, partial

        from starburst_node import catalog_files, paths, prometheus
        from starburst_node.alluxio_servers import journal, master
        from starburst_node.blue_green import comparison, stage, worker
        from starburst_node.boot import (
            alluxio,
            configuration,
            encryption,
            extensions,
            guards,
            root_mount,
            s3_routes,
            storage,
            trino_cache,
        )
        from starburst_node.boot.preparation import Preparation, needs_files_of_alluxio
        from starburst_node.boot.start import Start
        from starburst_node.boot.topology import Topology
        from starburst_node.constants import LONGEST_BOOT_SECONDS
        from starburst_node.errors import NodeError
        from starburst_node.facts import Place, S3Secrets
        from starburst_node.node import Cluster, Node, tolerated
        from starburst_node.proxy import service as proxy
        from starburst_node.proxy.client_path import ClientPath
        from starburst_node.relay import service as relay
        from starburst_node.render import memory
        from starburst_node.settings import CoordinatorSettings, TrinoSettings, WorkerSettings
        from starburst_node.system import files, launcher, machine, network, secrets, waiting

        DHCP_SECONDS = 120


        def boot(node, settings, preparation, log_agent):

            node.begin("installing packages")
            keys = preparation.keys.result()
            root_region = waiting.in_background(lambda: root_mount.region(node.aws, settings, keys))
            engine = preparation.install()
            alluxio_installed = waiting.in_background(partial(preparation.install_alluxio, log_agent))
            needs_alluxio_first = needs_files_of_alluxio(settings, engine)
            if needs_alluxio_first:
                preparation.may_unpack_alluxio.set()
                alluxio_installed.result()
            node.begin("finding the coordinators")
            found = preparation.topology.result()
            place = replace(_find_place(node, settings, found), root_region=root_region.result())
            if place.awaits_handover:
                _prepare_handover(node, settings, place)
            node.begin("configuring")
            shares = memory.share(settings, machine.memory_mib())
            cluster = Cluster(place, engine, found.slots, has_keys=bool(keys.access_key))

            of_catalogs, _, of_alluxio = secrets.read(node.aws, settings.passwords).partition("\n")
            sizes = storage.mount_cache(node.aws, settings, shares.cache) if isinstance(settings, WorkerSettings) else {}
            if isinstance(settings, WorkerSettings):
                shares = replace(shares, spill=storage.prepare_spill(settings, sizes))

            @cache
            def configure_alluxio():
                alluxio_installed.result()
                alluxio.configure(node, settings, place, keys, sizes, of_alluxio)

            if needs_alluxio_first:
                configure_alluxio()
            if settings.has_trino_cache:
                shares = replace(shares, cache=trino_cache.prepare(settings, sizes))
            loaded = configuration.write(node, settings, cluster, keys, shares, of_catalogs)

            if settings.role == "coordinator":
                master.publish(node.home, settings, place)
                _serve_workers(node, place, loaded.listed if settings.has_live_catalogs else f"{loaded.listed}|")
            extensions.remove_all()

            if settings.script or (isinstance(settings, CoordinatorSettings) and settings.query_log):
                node.begin("starting the log agent")
                log_agent.result()
            node.begin("running the bootstrap script")
            configuration.run_script(node, settings)
            configuration.leave_out_missing_agents()
            node.begin("extending the engine")
            s3_routes.configure(settings, cluster)

            compiled = waiting.in_background(partial(_extend_engine, node, settings, cluster, keys))
            if isinstance(settings, CoordinatorSettings) and settings.has_relay:
                relay.start(cluster.trino(settings))
            if isinstance(settings, CoordinatorSettings):
                comparison.publish_custom_catalogs(node.home, settings, loaded.texts)
                node.begin("starting the proxy")
                engine_config = launcher.effective_properties()
                proxy.start(settings, place, engine_config, files.read(paths.KEYSTORE))
                ClientPath(settings, place).wait()
            cluster.save(node.home)
            if settings.prometheus:
                prometheus.start(cluster.trino(settings))
            is_first, may_unpack = preparation.is_first.result(), preparation.may_unpack_alluxio
            start = Start(node, settings, cluster, keys, shares, found, loaded, is_first, may_unpack, configure_alluxio)
            if isinstance(settings, CoordinatorSettings):
                start.coordinator(ClientPath(settings, place), compiled)
            else:
                compiled.result()
                start.worker()


        def _extend_engine(node, settings, cluster, keys):
            wanted = [
                *guards.extensions(settings, cluster.engine),
                *s3_routes.extensions(settings, cluster, keys.access_key),
                *encryption.extensions(settings),
            ]
            extensions.install(node, cluster.engine, wanted)


        def _find_place(node, settings, found):
            address = waiting.retry(lambda: node.metadata.get("local-ipv4"), 60)
            if settings.role == "coordinator" and found.slots:
                node.begin("taking a slot")

                address = storage.take_slot(node.aws, found.slots, LONGEST_BOOT_SECONDS).address
                device = waiting.until(
                    lambda: network.devices().get(address), DHCP_SECONDS, f"no network interface has the address {address}"
                )
                with tolerated("a handover can interrupt new connections for a moment"):
                    network.keep_lease(device)
                network.wait_for_lease(address, device)
                if journal.fills_volume():
                    with tolerated("the volume stays full"):
                        journal.set_aside("fills its volume")
                if found.group.generation:
                    storage.forget_earlier_generation(found.group.created)
            coordinators = tuple(slot.address for slot in found.slots) or (address,)
            return Place(
                node.aws.instance,
                node.aws.region,
                address,
                coordinators,
                found.client_address or coordinators[0],
                found.metastore_address,
                generation=found.group.generation,
                old_coordinators=tuple(slot.address for slot in found.other_slots),
                awaits_handover=found.awaits_handover,
            )


        def _prepare_handover(node, settings, place):
            node.begin("preparing the handover")
            if settings.mode == "cluster":

                raise NodeError("NodeGeneration cannot be raised while AlluxioMode is cluster")
            if settings.role == "worker":
                worker.redirect_to_own_coordinator(place)
                return

            waiting.retry(node.aws.stack, 60)
            if settings.internal_tls:

                network.list_address(place.client_address)


        def _serve_workers(node, place, listed):
            catalog_files.offer(node.home, listed)
            stage.publish(node.home, stage.UNCHECKED if place.awaits_handover else stage.COMPLETE)
            machine.start("catalogs", "presto", [str(paths.COMMAND), "catalogs"])
        EOF
        cat >starburst_node/boot/trino_cache.py <<'EOF'


        from __future__ import annotations

        from pathlib import Path

        from starburst_node import paths
        from starburst_node.render import alluxio, trino_cache
        from starburst_node.settings import TrinoSettings, WorkerSettings
        from starburst_node.system import files


        def prepare(settings, sizes):

            size = _of_worker(settings, sizes) if isinstance(settings, WorkerSettings) else _of_coordinator(settings)

            paths.CACHE.chmod(0o700)
            return size


        def _of_coordinator(settings):
            if not settings.has_alluxio:

                files.remove(alluxio.JOURNAL)
            files.give("presto", paths.CACHE)
            return trino_cache.OF_COORDINATOR


        def _of_worker(settings, sizes):
            [(folder, size)] = sizes.items()
            if settings.has_alluxio:
                folder /= "trino"
                files.give("presto", folder)
            files.link(paths.CACHE, folder)
            return size - settings.share_of_alluxio(size)
        EOF
  NodeScript7E:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/catalog_files.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import json
        from collections.abc import Iterable, Mapping
        from dataclasses import asdict, dataclass, field
        from functools import partial
        from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
        from pathlib import Path

        from starburst_node import catalog_list
        from starburst_node.constants import LIST_PORT
        from starburst_node.errors import NodeError
        from starburst_node.paths import CACHE, TRINO_ETC
        from starburst_node.render import catalogs, properties
        from starburst_node.system import files, secrets, waiting
        from starburst_node.system.aws import Aws
        from starburst_node.system.log import log, redact


        @dataclass
        class Loaded:


            listed: str
            texts: dict[str, str]
            has_reported: bool = False

            unsent_report: str = ""

            refused: dict[str, str] = field(default_factory=dict)
            unreadable: dict[str, str] = field(default_factory=dict)

            silent: dict[str, str] = field(default_factory=dict)

            pending: dict[str, str] = field(default_factory=dict)

            unfinished: dict[str, list[str]] = field(default_factory=dict)

            is_untried: bool = False

            @property
            def left_out(self):
                return self.refused | self.unreadable

            def report(self, aws, listed):

                problems = [{name: redact(one[name]) for name in one} for one in (self.left_out, self.silent, self.pending)]
                for causes in problems:
                    for name, cause in causes.items():
                        log.info("catalogs.%s: %s", name, cause)
                return catalogs.report(listed, list(catalog_list.parsed(aws, listed)), *problems)

            def with_edits(self, name, wanted):

                size = "fs.cache.max-sizes"
                generated, edited = self.unfinished.get(name, (self.texts.get(name, ""), ""))
                before, after = properties.read(generated), properties.read(wanted)
                is_new_share = size in before and size in after and before | {size: after[size]} == after
                if not is_new_share or not (edited or path(name).exists()):
                    return wanted
                current = properties.read(edited or files.read_as("presto", path(name)))
                has_generated_size = properties.unescape(current.get(size, "")) == before[size]
                return properties.write(current | {size: after[size]} if has_generated_size else current)

            def save(self, home):
                files.write(home / "catalogs.json", json.dumps(asdict(self)), reader="root")

            @staticmethod
            def load(home):
                return Loaded(**json.loads(files.read(home / "catalogs.json")))


        def path(name):
            return TRINO_ETC / "catalog" / f"{name}.properties"


        def offer(home, listed):
            files.update(home / "public/list", catalogs.digest(listed) + "\n", reader="")


        class _QuietHandler(SimpleHTTPRequestHandler):
            def log_message(self, *_):
                ''


        def serve(home):
            with ThreadingHTTPServer(("", LIST_PORT), partial(_QuietHandler, directory=str(home / "public"))) as server:
                server.serve_forever()


        def prepare(
            aws, context, listed, seconds= 30
        ):




            wanted = (catalogs.own(context) if context.divides_cache else {}) | catalog_list.parsed(aws, listed)
            unreadable: dict[str, str] = {}

            def complete_all():
                unreadable.clear()
                unreadable.update(_complete(aws, wanted))
                if any("NotFound" not in cause for cause in unreadable.values()):
                    raise NodeError(f"{len(unreadable)} catalogs are incomplete")

            with contextlib.suppress(NodeError):
                waiting.retry(complete_all, seconds)
            shares = len(set(context.engine.caches(wanted).values()))
            return {
                name: catalogs.file(context, name, wanted[name], shares) for name in wanted if name not in unreadable
            }, unreadable


        def _complete(aws, wanted):

            logins = {name: catalogs.login(name, lines) for name, lines in wanted.items()}
            missing = {name: login for name, login in logins.items() if login and not (TRINO_ETC / login.file).exists()}
            values, failures, role = secrets.Batch(aws, (login.secret for login in missing.values())), {}, ""
            for name, lines in wanted.items():
                try:
                    if login := missing.get(name):
                        files.write(TRINO_ETC / login.file, login.text(values.database_password(login.secret)), reader="presto")
                    if "!tables" in lines and not any(line.startswith("s3.iam-role=") for line in lines):
                        role = role or _tables_role(aws)
                        lines.append(f"s3.iam-role={role}")
                except NodeError as error:
                    failures[name] = catalogs.short_cause(secrets.reason(error))
            return failures


        def with_secrets(text, variables):

            login = Path(properties.read(text).get("connection-credential-file", ""))
            if login.parent == TRINO_ETC and login.suffix == ".login":
                text = files.read(login) + properties.without(text, ["credential-provider.type", "connection-credential-file"])
            return catalogs.with_values(text, variables)


        def remove_caches_of_others(catalogs_in_use):

            for name in {folder.name for folder in CACHE.iterdir()}.difference(catalogs_in_use):
                files.remove_as("presto", CACHE / name)


        def _tables_role(aws):
            if role := (aws.resource_metadata("CatalogList") or {}).get("Tables"):
                return role
            raise NodeError("the stack has no role for S3 Tables")
        EOF
        cat >starburst_node/catalog_list.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import json
        from collections.abc import Iterator
        from itertools import chain

        from starburst_node import paths
        from starburst_node.constants import LIST_PORT
        from starburst_node.errors import NodeError
        from starburst_node.facts import Place
        from starburst_node.node import Node, tolerated
        from starburst_node.render import catalogs
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import files, sealed, secrets, waiting, web
        from starburst_node.system.aws import Aws
        from starburst_node.system.downloads import is_content_of, long_list
        from starburst_node.system.log import log


        SAVED = paths.DATA / "catalogs"

        COPY = paths.HOME / "catalogs.txt"

        PERMISSION_SECONDS = 60


        def text_of(aws, listed):

            if not listed.startswith("s3://"):
                return listed
            text = files.read(COPY)
            if not is_content_of(listed, text):
                text = long_list(aws, "catalogs", listed)
                files.write(COPY, text, reader="root")
            return text


        def parsed(aws, listed):
            return catalogs.parse(text_of(aws, listed))


        def at_boot(node, settings, place):

            listed = settings.catalogs
            try:
                if settings.has_live_catalogs:
                    listed = waiting.retry(lambda: secrets.read_list(node.aws, settings.catalogs), PERMISSION_SECONDS)
                text_of(node.aws, listed)
            except NodeError as error:
                cause = str(error).removeprefix("catalogs: ")
                if not (copy := next(_copies(node, settings, place, listed), None)):
                    raise NodeError(f"catalogs: the list is unavailable: {cause}") from None
                log.info("using a copy of the list of catalogs: %s", cause)
                listed, text = copy
                files.write(COPY, text, reader="root")
            if settings.role == "coordinator":
                save(node, settings, listed)
            return listed


        def save(node, settings, listed):

            key, copy = secrets.read(node.aws, settings.shared_secret), json.dumps([listed, text_of(node.aws, listed)])
            with tolerated("the list of catalogs was not saved"):
                if sealed.read(SAVED, key) != copy:

                    SAVED.unlink(missing_ok=True)
                    sealed.write(SAVED, copy, key)
                files.write(node.home / "public/catalogs", files.read(SAVED), reader="presto")


        def _copies(node, settings, place, listed):

            key = secrets.read(node.aws, settings.shared_secret)
            own = _decrypted(files.read(SAVED), key)
            hosts = place.coordinators if settings.role == "worker" else ()
            others = (_decrypted(web.answer(f"http://{host}:{LIST_PORT}/catalogs"), key) for host in hosts)
            yield from ((listed, text) for _, text in chain([own], others) if is_content_of(listed, text))

            if own[0] and settings.has_live_catalogs:
                yield own


        def _decrypted(copy, key):
            with contextlib.suppress(ValueError, TypeError):
                listed, text = json.loads(sealed.decrypt(copy, key))
                return str(listed), str(text)
            return "", ""
        EOF
        cat >starburst_node/catalog_statements.py <<'EOF'


        from __future__ import annotations

        import threading
        import time
        from collections.abc import Callable, Iterable, Mapping
        from concurrent.futures import Future, ThreadPoolExecutor

        from starburst_node import node_rules
        from starburst_node.decide.catalogs import Failure, failure_of_create
        from starburst_node.render import access, catalogs
        from starburst_node.system.trino import NO_ANSWER, TIMED_OUT


        Execute = Callable[[str, str], str]


        def change(execute, user, texts):


            is_stuck = threading.Event()

            def replace(name):
                try:
                    if (
                        error := TIMED_OUT
                        if is_stuck.is_set()
                        else execute(user, f"DROP CATALOG IF EXISTS {catalogs.quoted(name)}")
                    ):
                        if error == TIMED_OUT:
                            is_stuck.set()
                        return Failure.PENDING, error
                    error = texts[name] and execute(user, catalogs.create_statement(name, texts[name]))
                except NO_ANSWER as cause:
                    is_stuck.set()
                    return Failure.PENDING, str(cause)
                return (failure_of_create(error), error) if error else None

            try:
                node_rules.let_manage_catalogs(user)
                time.sleep(node_rules.DELAY)
                with ThreadPoolExecutor(8) as pool:
                    return {name: failure for name, failure in zip(texts, pool.map(replace, texts)) if failure}
            finally:
                node_rules.let_manage_catalogs(access.NOBODY)


        def list_schemas(execute, user, names):

            pool = ThreadPoolExecutor(64)
            started = {name: pool.submit(execute, user, f"SHOW SCHEMAS FROM {catalogs.quoted(name)}") for name in sorted(names)}
            pool.shutdown(wait=False)
            return started


        def error_of(trial):

            error = str(trial.exception() or trial.result())
            return error and (catalogs.short_cause(error) or "the query failed")
        EOF
        cat >starburst_node/constants.py <<'EOF'





        STATUS_TAG = "starburst:status"
        CATALOGS_TAG = "starburst:catalogs"
        ACCESS_TAG = "starburst:access"
        PRELOAD_TAG = "starburst:preload"
        EXPIRY_TAG = "starburst:expires"
        LONGEST_TAG = 256
        LOG_TAG_PREFIX = "starburst:log"
        LOG_TAG_COUNT = 10
        DRAIN_HOOK = "drain"

        DRAIN_NOTICE_SECONDS = 20


        GENERATION_SUFFIX = "-generation-"

        REMOVING_STATUS = "removing the old nodes"

        READY_STATUS = "ready"

        DEGRADED_STATUS = "ready, but "
        BOOT_FAILED_STATUS = "boot failed"

        FAILED_COORDINATOR = "the boot failed on the coordinator "

        CHECK_KEYWORDS = "SELECT, WITH, VALUES, SHOW, DESCRIBE"
        CHECK_SECONDS = 300


        NODE_USER = "starburst-node"
        MAINTENANCE_USER = "starburst-maintenance"
        SUPERSET_USER = "superset"

        INTERNAL_USER = "<internal>"

        RANDOM_USER_PREFIX = "catalogs-"

        METASTORE_PORT = 9083
        ALLUXIO_JOURNAL_PORT = 19200
        ALLUXIO_RPC_PORT = 19998

        LIST_PORT = 39998

        CACHE_PORT = 39999

        METRICS_PORT = 39992

        PROXY_FIRST_PORT = 39993


        MAINTENANCE_REPORT_SECONDS = 1800
        DEFAULT_MAX_QUEUED = 100
        POLLED_SECRETS = 60
        MAX_LIST_BYTES = 8388608

        LONGEST_BOOT_SECONDS = 3600
        MIN_HEAP_MIB = 1024

        LARGEST_HEAP_PERCENT = 85

        WARM_UP_SECONDS = 120
        DEFAULT_CACHE_PERCENT = 33
        DEFAULT_DISK_PERCENT = 90

        SPILLING_DISK_PERCENT = 50

        IDLE_ALLUXIO_PERCENT = 1
        PRELOAD_ALLUXIO_PERCENT = 50

        PRELOAD_FILL_PERCENT = 80
        MAX_PRELOAD_FILES = 100000


        SHORT_DIGEST_LENGTH = 8
        UPLOAD_DIGEST_LENGTH = 32

        TRINO_DOWNLOADS = "https://github.com/trinodb/trino/releases/download"
        PRESTODB_DOWNLOADS = "https://repo1.maven.org/maven2/com/facebook/presto/presto-server"
        SUPERSET_ARCHIVE = "superset-6.1.0-wheels.tar"

        OWN_S3_ACCESS = "hive.s3.iam-role hive.s3.aws-access-key hive.s3.security-mapping hive.aws.security-mapping"
        EOF
        cat >starburst_node/crashes.py <<'EOF'


        from __future__ import annotations

        import json
        import threading
        import time
        from dataclasses import asdict, dataclass, field

        from starburst_node import paths
        from starburst_node.system import files

        FILE = "crashes.json"
        RECENT_SECONDS = 3600
        _WRITING = threading.Lock()


        @dataclass(frozen=True)
        class Crashes:

            counts: dict[str, int] = field(default_factory=dict)

            times: list[float] = field(default_factory=list)

            last: str = ""

            def recent(self):
                return [at for at in self.times if at > time.time() - RECENT_SECONDS]


        def read():
            return Crashes(**json.loads(files.read(paths.RUN / FILE) or "{}"))


        def add(service, cause):
            with _WRITING:
                before = read()
                counts = before.counts | {service: before.counts.get(service, 0) + 1}
                after = Crashes(counts, [*before.recent(), time.time()], f"{service} {cause}")
                files.write(paths.RUN / FILE, json.dumps(asdict(after)))
        EOF
        mkdir starburst_node/decide
        cat >starburst_node/decide/__init__.py <<'EOF'

        EOF
        cat >starburst_node/decide/availability.py <<'EOF'


        from __future__ import annotations

        from dataclasses import dataclass


        @dataclass(frozen=True)
        class Observation:
            desired: int
            healthy: int
            booting: int

            has_new_node: bool = False

            is_updating: bool = False


        def unavailable(seen):

            if seen.is_updating and seen.healthy:
                return 0

            expected = seen.booting if seen.has_new_node else 0
            return max(0, seen.desired - seen.healthy - expected)
        EOF
        cat >starburst_node/decide/catalogs.py <<'EOF'


        from __future__ import annotations

        import re
        from collections.abc import Mapping
        from dataclasses import dataclass
        from enum import Enum, auto


        UNREACHABLE = re.compile(r"(?i)connection refused|connect timed out|unknownhost|no route")
        TRANSIENT = re.compile(
            r"(?i)connection (reset|attempt failed)|(connection|read) timed out|network is unreachable"
            r"|(socket|timeout|sqltransient\w*)exception|communications link failure"
            r"|too many (connections|clients)|unable to execute http request|status code: (429|5\d\d)"
        )


        class Action(Enum):
            NOTHING = auto()

            WRITE_LOGINS = auto()
            RUN_STATEMENTS = auto()
            RESTART = auto()
            REPORT = auto()


        class Failure(Enum):

            REJECTED = auto()

            UNREACHABLE = auto()

            PENDING = auto()


        @dataclass(frozen=True)
        class Observation:
            list_changed: bool

            has_reported: bool
            is_active: bool
            has_workers: bool


        @dataclass(frozen=True)
        class Decision:
            action: Action
            reason: str


        def decide(role, seen):
            if not seen.list_changed and (role == "worker" or seen.has_reported):
                return Decision(Action.NOTHING, "the catalogs are up to date")
            if role == "worker":
                return Decision(Action.WRITE_LOGINS, "the list changed")
            if seen.is_active and seen.has_workers:
                return Decision(Action.RUN_STATEMENTS, "apply the list with SQL statements")
            if seen.is_active:
                return Decision(Action.NOTHING, "wait for a worker, which Trino needs to run statements")
            if seen.list_changed:
                return Decision(Action.RESTART, "a standby has no workers and no queries, so it restarts with the new files")
            return Decision(Action.REPORT, "a standby cannot test its catalogs")


        def changed(loaded, wanted):

            return sorted(name for name in {*loaded, *wanted} if loaded.get(name) != wanted.get(name))


        def refused(log):

            failed: set[str] = set()
            loading: set[str] = set()
            for line in log.splitlines():
                if found := re.search(r"-- Loading catalog (?!properties \S+ --)(?:\S*/)?([\w-]+)", line):
                    loading.add(found[1])
                elif found := re.search(r"-- Added catalog (\S+)", line):
                    loading.discard(found[1])
                elif "ERROR\tmain" in line:
                    failed |= loading
                    loading = set()
            return failed


        def disabled(log):

            return dict(re.findall(r"-- Failed to load catalog (\S+) .*((?:\n(?!\d{4}-).*)*)", log))


        def failure_of_create(error):

            if UNREACHABLE.search(error):
                return Failure.UNREACHABLE
            if TRANSIENT.search(error):
                return Failure.PENDING
            return Failure.REJECTED if re.search(r"(?m)^1\) |^No factory for connector", error) else Failure.PENDING
        EOF
        cat >starburst_node/decide/drain.py <<'EOF'


        from __future__ import annotations

        import re
        from dataclasses import dataclass
        from enum import Enum, auto

        from starburst_node.constants import DRAIN_NOTICE_SECONDS


        FIRST_REQUEST = 0.5

        HUNG_AFTER = 180


        @dataclass(frozen=True)
        class Terms:


            limit: int = 1800
            fails_update: bool = True

            @staticmethod
            def parse(metadata):
                limit, _, policy = metadata.strip().partition(" ")
                return Terms(int(limit) if re.fullmatch("[0-9]{1,9}", limit) else Terms.limit, policy != "terminate")


        class Action(Enum):
            WAIT = auto()
            LEAVE = auto()
            FAIL_AND_LEAVE = auto()


        @dataclass(frozen=True)
        class Observation:
            trino_runs: bool

            queries: int | None

            unused_for: float = 0

            oldest_query: float | None = None


        @dataclass(frozen=True)
        class Decision:
            action: Action

            reason: str


        def decide(role, terms, seen, elapsed, silent_for= 0):
            is_late = bool(terms and elapsed >= terms.limit)
            no_more_work = (seen.unused_for >= FIRST_REQUEST or is_late) if role == "coordinator" else _is_forgotten(seen)

            if not seen.trino_runs or (seen.queries == 0 and no_more_work):
                return Decision(Action.LEAVE, "drained")
            if silent_for >= HUNG_AFTER:
                return Decision(Action.LEAVE, f"not drained: the engine has not answered for {HUNG_AFTER} seconds")
            if terms and is_late:
                action = Action.FAIL_AND_LEAVE if terms.fails_update else Action.LEAVE
                return Decision(action, f"not drained within {terms.limit} seconds")
            if not seen.queries:
                return Decision(Action.WAIT, "draining")
            return Decision(Action.WAIT, f"draining, {seen.queries} {'query' if seen.queries == 1 else 'queries'} left")


        def _is_forgotten(seen):




            return seen.oldest_query is not None and seen.unused_for - seen.oldest_query >= DRAIN_NOTICE_SECONDS
        EOF
        cat >starburst_node/decide/failover.py <<'EOF'






        from __future__ import annotations

        from dataclasses import dataclass, replace
        from enum import Enum, auto

        from starburst_node.facts import Slot


        SILENCE = 30

        SILENCE_PER_SLOT = 5

        SILENCE_OF_OLD = 30

        HANDOVER = 10

        SETTLING = 120


        class Action(Enum):
            NOTHING = auto()

            ASK_EC2 = auto()

            ANSWER = auto()

            TAKE = auto()

            LEAVE = auto()


        @dataclass(frozen=True)
        class State:
            silent_since: float | None = None

            former_holder: str = ""
            settled_at: float = 0

            is_superseded: bool = False


        @dataclass(frozen=True)
        class Observation:

            in_metadata: bool | None
            on_interface: bool
            active_answers: bool
            own_answers: bool

            holder: str | None = None


        @dataclass(frozen=True)
        class Decision:
            state: State
            action: Action
            reason: str


        def decide(state, seen, slot, now):
            calm = replace(state, silent_since=None, is_superseded=False)
            if seen.in_metadata:
                return Decision(calm, Action.NOTHING if seen.on_interface else Action.ANSWER, "this coordinator is active")
            if seen.in_metadata is None:
                return Decision(calm, Action.NOTHING, "instance metadata does not say who holds the address")
            if seen.on_interface:
                return _doubt(calm, seen.holder, slot, now)
            if seen.active_answers or not seen.own_answers:
                return Decision(calm, Action.NOTHING, "this coordinator is a standby")
            return _silence(state, seen, slot, now)


        def _doubt(state, holder, slot, now):

            if holder is None:
                return Decision(state, Action.ASK_EC2, "instance metadata lacks the address")
            may_be_old = now < state.settled_at and (not state.former_holder or holder in ("", state.former_holder))
            if holder == slot.interface or may_be_old:
                return Decision(state, Action.NOTHING, "this coordinator is active")
            return Decision(state, Action.LEAVE, "this coordinator is a standby")


        def _silence(state, seen, slot, now):

            holder, reason = seen.holder, "the active coordinator does not answer"
            silence = 0 if state.silent_since is None else now - state.silent_since
            is_due = silence >= SILENCE + SILENCE_PER_SLOT * slot.number + SILENCE_OF_OLD * state.is_superseded
            if silence >= HANDOVER and not is_due:
                return Decision(state, Action.NOTHING, reason)
            if holder is None:
                return Decision(state, Action.ASK_EC2, reason)
            taken = State(None, "" if state.silent_since is None else state.former_holder, now + SETTLING)
            if holder == slot.interface:
                return Decision(taken, Action.ANSWER, "the address was handed over to this coordinator")

            if state.silent_since is None or holder != state.former_holder:
                return Decision(State(now, holder, state.settled_at), Action.NOTHING, reason)
            if not is_due:
                return Decision(state, Action.NOTHING, reason)
            return Decision(taken, Action.TAKE, f"{reason}: taking its address")
        EOF
        cat >starburst_node/decide/health.py <<'EOF'


        from __future__ import annotations

        from collections.abc import Mapping
        from dataclasses import dataclass, field


        REPORT_AFTER = 30

        KILL_AFTER = 180

        PROXIES = {"alluxio-proxy", "client-proxy"}
        KILL_PROXY_AFTER = 60
        REPLACE_AFTER = 300


        @dataclass(frozen=True)
        class State:
            polled_at: float

            answered_at: Mapping[str, float] = field(default_factory=dict)
            killed_at: Mapping[str, float] = field(default_factory=dict)

            replace_wait: float | None = None


        @dataclass(frozen=True)
        class Decision:
            state: State
            reason: str

            problem: str = ""

            kill: tuple[str, ...] = ()
            replace_node: bool = False


        def decide(state, role, silent, now):
            if not silent:
                return Decision(State(now), "all services answer")
            answered_at = {service: state.answered_at.get(service, state.polled_at) for service in silent}
            killed_at = {service: at for service, at in state.killed_at.items() if service in silent}
            kill = tuple(
                service
                for service, since in (answered_at | killed_at).items()
                if now - since > (KILL_PROXY_AFTER if PROXIES.issuperset(silent) else KILL_AFTER) and _may_kill(role, service)
            )
            replace_wait = state.polled_at if state.replace_wait is None else state.replace_wait
            replace = now - replace_wait > REPLACE_AFTER
            return Decision(
                State(now, answered_at, killed_at | dict.fromkeys(kill, now), now if replace else replace_wait),
                f"no answer from {', '.join(silent)}",
                "; ".join(f"{service} does not answer" for service in silent if now - answered_at[service] >= REPORT_AFTER),
                kill,
                replace,
            )


        def _may_kill(role, service):

            return (role, service) not in {("superset", "superset"), ("coordinator", "alluxio")}
        EOF
        cat >starburst_node/decide/query_log.py <<'EOF'


        from __future__ import annotations

        from dataclasses import dataclass

        from starburst_node.render.query_log import GIVEN_UP_AFTER


        @dataclass(frozen=True)
        class State:

            looks: tuple[tuple[float, int], ...] = ()
            completed: int = 0

            counted: int = 0

            @property
            def waiting(self):

                return max(0, min((missing for _, missing in self.looks[-2:]), default=0) - self.counted)


        def decide(state, completed, written, now):

            lost_by_restart = 0
            if completed < state.completed:
                state, lost_by_restart = State(), state.waiting

            looks = (*(state.looks or [(now - 1, 0)]), (now, max(0, completed - written)))
            while looks[1][0] <= now - GIVEN_UP_AFTER:
                looks = looks[1:]
            lost = min(missing for _, missing in looks)
            return State(looks, completed, lost), lost_by_restart + max(0, lost - state.counted)
        EOF
        cat >starburst_node/decide/scaling.py <<'EOF'


        from __future__ import annotations

        import math
        import re
        from collections.abc import Mapping, Sequence
        from dataclasses import dataclass


        TARGET = 0.8

        SATURATED = 0.9

        ALARM_WINDOW = 300

        POLLS = 8


        @dataclass(frozen=True)
        class Rule:


            threads_per_worker: int

            usual_minimum: int = 0
            idle_stop: int = 0

            @staticmethod
            def parse(tag):

                if not re.fullmatch(r"[1-9][0-9]{0,8}( [0-9]{1,9}){0,2}", tag.strip()):
                    return None
                return Rule(*map(int, tag.split()))


        @dataclass(frozen=True)
        class Work:


            worked: float
            age: float
            waits_for_memory: bool = False


        @dataclass(frozen=True)
        class Load:

            workers: int

            queries: int
            busy_threads: float
            idle_for: float

            minimum: int = 0
            waits_for_memory: bool = False

            queued: int = 0

            booting: int = 0

            surplus_for: float = 0

            is_handing_over: bool = False


        @dataclass(frozen=True)
        class Decision:

            missing_workers: int
            reason: str


        def busy_threads(polls):


            def threads(name, now):
                before = next((poll[name] for poll in polls[-POLLS : -POLLS // 2] if name in poll), Work(0, 0))
                return max(0, now.worked - before.worked) / max(1, now.age - before.age)

            return sum(threads(name, now) for name, now in polls[-1].items())


        def decide(rule, load):
            busy_workers = load.busy_threads / rule.threads_per_worker
            needs = [(math.ceil(busy_workers / TARGET), "the running work")]
            running, serving = load.queries - load.queued, load.workers - load.booting
            minimum_in_use = max(1, rule.usual_minimum)
            if running > 0:
                one_each = min(running, 2 * serving)
                needs.append((minimum_in_use, "the minimum"))
                if busy_workers >= SATURATED * serving:
                    needs.append((one_each, "waiting queries"))
                if load.waits_for_memory:
                    needs.append((max(one_each, load.workers), "queries that wait for memory"))
            elif not _may_stop(rule, load):

                needs.append((min(minimum_in_use, load.workers), "the time until the idle stop"))
            if load.is_handing_over:
                needs.append((load.workers, "a handover"))

            needs.append((min(load.minimum, load.workers), "the minimum"))
            needed, cause = max(needs, key=lambda need: need[0])
            return Decision(needed - load.workers, f"{needed} workers are needed for {cause}, and the group has {load.workers}")


        def _may_stop(rule, load):

            until_alarm = max(0, ALARM_WINDOW - load.surplus_for)
            return load.idle_for > 0 and load.idle_for + until_alarm >= max(rule.idle_stop, ALARM_WINDOW)
        EOF
        mkdir starburst_node/engines
        cat >starburst_node/engines/__init__.py <<'EOF'


        from __future__ import annotations

        import re
        from collections.abc import Iterable

        from starburst_node import tables
        from starburst_node.engines.base import Engine
        from starburst_node.engines.prestodb import PrestoDbEngine
        from starburst_node.engines.prestosql import PrestoSqlEngine
        from starburst_node.engines.trino import TrinoEngine
        from starburst_node.errors import NodeError

        CLASSES: dict[str, type[Engine]] = {"trino": TrinoEngine, "prestosql": PrestoSqlEngine, "prestodb": PrestoDbEngine}


        def create(distribution, release):
            return CLASSES[distribution](distribution, release)


        def class_of(distribution):

            return CLASSES.get(distribution or "trino", Engine)


        def detect(libraries):

            names = "\n".join(sorted(libraries))
            for _, distribution, _, pattern in (row for row in tables.rows("engines") if row[0] == "engine"):

                if found := re.search(re.escape(pattern.replace("*", "main")) + r"(\d+).*\.jar$", names, re.MULTILINE):
                    return create(distribution, int(found[1]))
            raise NodeError("presto.packageUri is not a package of Trino, Starburst, PrestoSQL or PrestoDB")
        EOF
        cat >starburst_node/engines/base.py <<'EOF'


        from __future__ import annotations

        import hashlib
        from collections.abc import Mapping
        from dataclasses import dataclass
        from typing import ClassVar

        from starburst_node import tables
        from starburst_node.errors import NodeError
        from starburst_node.facts import Download
        from starburst_node.settings import CoordinatorSettings, TrinoSettings

        HIVE_CHANGES = ("drop-table", "rename-table", "add-column", "drop-column", "rename-column")

        MYSQL_TLS = {
            "DISABLED": "&useSSL=false",
            "DISABLED&allowPublicKeyRetrieval=true": "&useSSL=false",
            "REQUIRED": "&useSSL=true&requireSSL=true&enabledTLSProtocols=TLSv1.2&verifyServerCertificate=false",
            "VERIFY_IDENTITY": "&useSSL=true&requireSSL=true&enabledTLSProtocols=TLSv1.2&verifyServerCertificate=true",
        }


        @dataclass(frozen=True)
        class Engine:


            distribution: str

            release: int


            header: ClassVar[str] = "X-Presto"

            queries_bean: ClassVar[str] = "presto.execution:name=QueryManager"
            memory_bean: ClassVar[str] = "presto.memory:type=MemoryPool,name=general"

            authorizes_shutdown: ClassVar[bool] = True

            hides_queries: ClassVar[bool] = True

            resolves_secrets: ClassVar[bool] = True

            has_one_access_control: ClassVar[bool] = False

            loads_passwords_late: ClassVar[bool] = False

            needs_user_header: ClassVar[bool] = False

            spi: ClassVar[str] = "io.prestosql.spi"

            cache_bean: ClassVar[str] = ""

            keeps_hadoop_s3_defaults: ClassVar[bool] = False

            superset_scheme: ClassVar[str] = "presto"
            needs_pyhive: ClassVar[bool] = True

            @staticmethod
            def archive(release):

                return None

            def jvm_options(self):

                return []

            def node_properties(self):

                return {}

            def coordinator_properties(self):
                return {"discovery-server.enabled": "true"}

            def worker_properties(self):

                return {
                    "discovery.http-client.connect-timeout": "2s",
                    "discovery.http-client.idle-timeout": "4s",
                    "discovery.http-client.request-timeout": "4s",
                }

            def catalog(self, config):

                connector, translated = config.get("connector.name"), dict(config)
                if connector == "hive":
                    translated["connector.name"] = "hive-hadoop2"
                    if config.get("hive.security", "legacy") == "legacy":
                        return {f"hive.allow-{change}": "true" for change in HIVE_CHANGES} | translated
                if connector == "mysql":
                    mode = config.get("connection-url", "").partition("?sslMode=")[2]
                    if mode in MYSQL_TLS:
                        translated["connection-url"] += MYSQL_TLS[mode]
                return ({"allow-drop-table": "true"} if connector in ("mysql", "postgresql") else {}) | translated

            def caches(self, catalogs):

                return {}

            def catalog_cache_properties(self, name, lines, shares):

                return {}

            def server_cache_properties(self, role):

                return {}

            def workers_path(self):

                return "/v1/node"

            def token_key(self, shared_secret):

                return hashlib.sha256(shared_secret).digest()

            @property
            def title(self):
                return next(row[2] for row in tables.rows("engines") if row[:2] == ["engine", self.distribution])

            @property
            def java(self):
                return int(self._values("java")[0])

            @property
            def sha256(self):

                return "".join(self._values("sha256"))

            @property
            def file_systems(self):
                return self._values("file-system")

            def supports(self, capability):
                return capability in self._values("capability")

            def workarounds(self, place):

                pairs = (value.partition("=") for kinds, value in self._workarounds() if place in kinds.split(","))
                return {name: value for name, is_property, value in pairs if is_property}

            def guards(self):

                return [(guard, value) for guard, value in self._workarounds() if "=" not in value]

            def check(self, settings):

                if settings.distribution not in ("", self.distribution):
                    raise NodeError(f"presto.distribution is {settings.distribution}, but the package contains {self.title}")
                needs = [
                    (f"alluxio.mode {settings.mode}", settings.has_trino_cache, "file-cache"),
                    ("presto.exchangeUri", bool(settings.exchange), "exchange"),
                    ("presto.internalTls", settings.internal_tls, "internal-tls"),
                    ("presto.spoolingUri", bool(settings.spooling), "spooling"),
                    ("presto.spill", settings.spill, "spill"),
                    ("monitoring.prometheus", settings.prometheus, "openmetrics"),
                ]
                if isinstance(settings, CoordinatorSettings):
                    needs += [
                        ("presto.authentication", settings.login, "passwords"),
                        ("presto.authentication.oidc", bool(settings.oidc_issuer), "oidc"),
                        ("presto.accessControl", settings.rules and not settings.login, "access-control"),
                        ("monitoring.queryLog", bool(settings.query_log), "query-log"),
                    ]
                if refused := [name for name, is_used, capability in needs if is_used and not self.supports(capability)]:
                    raise NodeError(f"{', '.join(refused)}: not supported with this release of {self.title}")

            def _values(self, kind):
                return [row[1] for row in tables.rows("engines") if row[0] == kind and any(map(self._is_in, row[2:]))]

            def _workarounds(self):
                return [(row[0], row[1]) for row in tables.rows("workarounds") if any(map(self._is_in, row[3:]))]

            def _is_in(self, releases):
                distribution, _, bounds = releases.partition(":")
                first, _, last = bounds.partition("-")
                return distribution == self.distribution and int(first or 0) <= self.release <= int(last or self.release)
        EOF
        cat >starburst_node/engines/prestodb.py <<'EOF'


        from __future__ import annotations

        from collections.abc import Mapping

        from starburst_node import tables
        from starburst_node.constants import PRESTODB_DOWNLOADS
        from starburst_node.engines.base import Engine
        from starburst_node.facts import Download
        from starburst_node.render import prestodb_cache
        from starburst_node.render.java import OPENS, opens


        JWT = {"internal-communication.jwt.enabled": "true"}

        MORE_OPENS = (
            "java.io java.lang.ref java.lang.reflect java.net java.security java.text java.util.concurrent "
            "java.util.concurrent.atomic java.util.regex javax.security.auth javax.security.auth.login jdk.internal.loader "
            "sun.security.action"
        )
        KERBEROS = "--add-opens=java.security.jgss/sun.security.krb5=ALL-UNNAMED"


        class PrestoDbEngine(Engine):
            queries_bean = "com.facebook.presto.dispatcher:name=DispatchManager"
            memory_bean = "com.facebook.presto.memory:type=MemoryPool,name=general"
            authorizes_shutdown = False
            hides_queries = False
            resolves_secrets = False
            has_one_access_control = True
            loads_passwords_late = True
            needs_user_header = True
            spi = "com.facebook.presto.spi"
            cache_bean = "com.facebook.alluxio:name=Client.CacheBytesRead{},type=meters"

            @staticmethod
            def archive(release):
                known = dict(tables.rows("prestodb"))
                uri = f"{PRESTODB_DOWNLOADS}/{release}/presto-server-{release}.tar.gz" if release else next(iter(known))
                return Download("presto.release", uri, known.get(uri, ""))

            def jvm_options(self):
                return [*OPENS, *opens(MORE_OPENS), KERBEROS] if self.java >= 17 else []

            def node_properties(self):

                return {"deprecated.legacy-timestamp": "false"}

            def coordinator_properties(self):

                hashing = {"node-scheduler.node-selection-hash-strategy": "CONSISTENT_HASHING"}
                return {**super().coordinator_properties(), **JWT, **hashing}

            def worker_properties(self):
                return {**super().worker_properties(), **JWT}

            def catalog(self, config):
                translated = super().catalog(config)
                if config.get("connector.name") == "delta_lake":
                    translated["connector.name"] = "delta"
                if config.get("iceberg.catalog.type") == "glue":
                    translated |= {"iceberg.catalog.type": "hive", "hive.metastore": "glue"}
                if uri := translated.pop("iceberg.rest-catalog.uri", ""):
                    translated["iceberg.rest.uri"] = uri
                return translated

            def caches(self, catalogs):
                return {name: cache for name, lines in catalogs.items() if (cache := prestodb_cache.name_for(lines))}

            def catalog_cache_properties(self, name, lines, shares):
                return prestodb_cache.of_catalog(name, lines, shares)
        EOF
        cat >starburst_node/engines/prestosql.py <<'EOF'


        from __future__ import annotations

        from starburst_node.engines.base import Engine
        from starburst_node.render.java import OPENS, opens


        class PrestoSqlEngine(Engine):
            def jvm_options(self):

                return [*OPENS, *opens("java.net")]
        EOF
  NodeScript7F:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/engines/trino.py <<'EOF'


        from __future__ import annotations

        import hmac
        from collections.abc import Mapping

        from starburst_node.engines.base import Engine
        from starburst_node.render import trino_cache


        class TrinoEngine(Engine):
            header = "X-Trino"
            spi = "io.trino.spi"
            keeps_hadoop_s3_defaults = True
            superset_scheme = "trino"
            needs_pyhive = False

            def jvm_options(self):
                return ["--add-modules=jdk.incubator.vector"] if self.java >= 25 else []

            def node_properties(self):


                return {"http-server.http2.stream-idle-timeout": "5m"}

            def coordinator_properties(self):
                return {}

            def worker_properties(self):

                return {} if self.supports("announce") else super().worker_properties()

            def catalog(self, config):
                return dict(config)

            def caches(self, catalogs):
                is_shared = self.supports("shared-file-cache")
                return {name: "" if is_shared else name for name, lines in catalogs.items() if trino_cache.is_cached(lines)}

            def catalog_cache_properties(self, name, lines, shares):
                if not shares or not trino_cache.is_cached(lines):
                    return {}
                return trino_cache.of_catalog(self, name, shares, is_delta="connector.name=delta_lake" in lines)

            def server_cache_properties(self, role):
                return trino_cache.of_server(self, role)

            def workers_path(self):
                return "/v1/announce" if self.supports("announce") else super().workers_path()

            def token_key(self, shared_secret):
                if not self.supports("hkdf-token-key"):
                    return super().token_key(shared_secret)
                return hmac.digest(hmac.digest(b"", shared_secret, "sha256"), b"internal-communication\1", "sha256")
        EOF
        cat >starburst_node/errors.py <<'EOF'



        class NodeError(Exception):
            ''


        class ServiceError(NodeError):


            def __init__(self, service, text):
                super().__init__(text)
                self.service = service
        EOF
        cat >starburst_node/facts.py <<'EOF'


        from __future__ import annotations

        from collections.abc import Mapping
        from dataclasses import dataclass, field


        def tls_host(address):

            return f"{address.replace('.', '-')}.ip"


        @dataclass(frozen=True)
        class Slot:


            number: int
            interface: str
            volume: str
            address: str

            second_address: str = ""


        @dataclass(frozen=True)
        class Place:


            instance: str
            region: str
            address: str
            coordinators: tuple[str, ...]
            client_address: str
            metastore_address: str = ""

            root_region: str = ""

            generation: int = 0

            old_coordinators: tuple[str, ...] = ()
            awaits_handover: bool = False


        @dataclass(frozen=True)
        class Leader:


            started: int

            workers: Mapping[str, int]
            mounts: list[str]


        @dataclass(frozen=True)
        class CacheCounts:


            hit: Mapping[str, int]
            fetched: Mapping[str, int]
            used: int


        @dataclass(frozen=True)
        class S3Secrets:


            access_key: str = field(default="", repr=False)
            secret_key: str = field(default="", repr=False)
            properties: str = field(default="", repr=False)


        @dataclass(frozen=True)
        class Provider:


            client: str
            secret: str = field(repr=False)

            audiences: list[str]
            issuer: str = ""
            token_url: str = ""
            userinfo_url: str = ""
            jwks_url: str = ""
            introspection_url: str = ""
            token_info_url: str = ""
            jwt_type: str = ""
            clock_skew: float = 60


        @dataclass(frozen=True)
        class Download:


            input: str
            uri: str
            sha256: str = ""

            @property
            def name(self):

                return self.uri.partition("?")[0].rpartition("/")[2]
        EOF
        mkdir starburst_node/guards
        cat >starburst_node/guards/AccessRules.java <<'EOF'
        import io.trino.spi.Plugin;
        import io.trino.spi.connector.CatalogSchemaTableName;
        import io.trino.spi.security.*;
        import java.lang.reflect.Proxy;
        import java.util.List;


        public final class AccessRules implements Plugin {
            private static final ClassLoader SERVER = Plugin.class.getClassLoader();
            private static final String OF_FILES = "io.trino.plugin.base.security.FileBasedSystemAccessControl$Factory";

            private interface Handler {
                Object answer(Call call) throws Throwable;
            }

            @Override
            public Iterable<SystemAccessControlFactory> getSystemAccessControlFactories() {
                try {
                    Object factory = Class.forName(OF_FILES, true, SERVER).getConstructor().newInstance();
                    return List.of(proxy(SystemAccessControlFactory.class, factory, call -> switch (call.name()) {
                        case "getName" -> "starburst";
                        case "create" -> proxy(SystemAccessControl.class, call.proceed(), AccessRules::decide);
                        default -> call.proceed();
                    }));
                } catch (ReflectiveOperationException error) {
                    throw new IllegalStateException("the guard grants does not fit this release; to do without it, set presto.disabledGuards", error);
                }
            }

            private static <T> T proxy(Class<T> type, Object target, Handler handler) {
                return type.cast(Proxy.newProxyInstance(SERVER, new Class<?>[] {type},
                        (proxy, method, arguments) -> handler.answer(new Call(target, method, arguments, null))));
            }

            private static Object decide(Call call) throws Throwable {
                var rules = (SystemAccessControl) call.target;
                switch (call.name()) {

                    case "checkCanExecuteTableProcedure" -> {
                        var table = call.argument(CatalogSchemaTableName.class);
                        try {
                            rules.checkCanTruncateTable(call.argument(SystemSecurityContext.class), table);
                        } catch (AccessDeniedException denied) {
                            AccessDeniedException.denyExecuteTableProcedure(table.toString(), call.argument(String.class));
                        }
                    }

                    case "checkCanShowCreateTable" -> {
                        if (new Grants().apply()) {
                            rules.checkCanShowColumns(call.argument(SystemSecurityContext.class), call.argument(CatalogSchemaTableName.class));
                            return null;
                        }
                    }

                    case "checkCanReadSystemInformation" -> {
                        var groups = call.argument(Identity.class).getGroups();
                        if (!groups.isEmpty() && new Grants().rows("admins").anyMatch(row -> groups.contains(row[1]))) {
                            return null;
                        }
                    }
                    default -> {}
                }
                return call.proceed();
            }
        }
        EOF
        cat >starburst_node/guards/CacheFileSystemFactory.java <<'EOF'
        package io.trino.filesystem.cache;

        import io.opentelemetry.api.trace.Tracer;
        import io.trino.filesystem.TrinoFileSystem;
        import io.trino.filesystem.TrinoFileSystemFactory;
        import io.trino.filesystem.TrinoInputFile;
        import io.trino.filesystem.tracing.TracingFileSystemCache;
        import io.trino.spi.security.ConnectorIdentity;
        import java.io.IOException;
        import java.time.Duration;
        import java.time.Instant;
        import java.util.Optional;





        public final class CacheFileSystemFactory implements TrinoFileSystemFactory {

            private static final Duration MINIMUM_AGE = Duration.ofSeconds(3);
            private final TrinoFileSystemFactory files;
            private final TrinoFileSystemCache cache;
            private final CacheKeyProvider ofConnector;

            public CacheFileSystemFactory(Tracer tracer, TrinoFileSystemFactory files, TrinoFileSystemCache cache, CacheKeyProvider ofConnector) {
                this.files = files;
                this.cache = new TracingFileSystemCache(tracer, cache);
                this.ofConnector = ofConnector;
            }

            @Override
            public TrinoFileSystem create(ConnectorIdentity identity) {
                return new CacheFileSystem(files.create(identity), cache, this::key);
            }

            private Optional<String> key(TrinoInputFile file) throws IOException {

                if (ofConnector instanceof DefaultCacheKeyProvider && file.lastModified().plus(MINIMUM_AGE).isAfter(Instant.now())) {
                    return Optional.empty();
                }

                return ofConnector.getCacheKey(file).map(key -> key + " " + file.location());
            }
        }
        EOF
        cat >starburst_node/guards/Call.java <<'EOF'
        import java.lang.reflect.InvocationTargetException;
        import java.lang.reflect.Method;
        import java.util.Arrays;
        import java.util.Map;


        final class Call {
            final Object target;
            final Method method;
            final Object[] arguments;

            final Map<?, ?> catalog;
            private Object answer;

            Call(Object target, Method method, Object[] arguments, Map<?, ?> catalog) {
                this.target = target;
                this.method = method;
                this.arguments = arguments == null ? new Object[0] : arguments;
                this.catalog = catalog;
            }

            String name() {
                return method.getName();
            }

            boolean isOfMetadata() {
                return method.getDeclaringClass().getSimpleName().equals("ConnectorMetadata");
            }


            int indexOf(Class<?> type) {
                return Arrays.asList(method.getParameterTypes()).indexOf(type);
            }

            <T> T argument(Class<T> type) {
                return type.cast(arguments[indexOf(type)]);
            }


            void answer(Object result) {
                answer = result;
            }

            Object proceed() throws Throwable {
                return answer != null ? answer : invoke(target, method, arguments);
            }


            static Object ask(Object target, String name, Object... arguments) throws Throwable {
                for (Method method : target.getClass().getMethods()) {
                    if (method.getName().equals(name) && accepts(method, arguments)) {
                        return invoke(target, method, arguments);
                    }
                }
                throw new NoSuchMethodException(target.getClass().getName() + "." + name);
            }

            private static boolean accepts(Method method, Object[] arguments) {
                Class<?>[] types = method.getParameterTypes();
                boolean accepts = types.length == arguments.length;
                for (int at = 0; accepts && at < types.length; at++) {
                    accepts = types[at].isInstance(arguments[at]);
                }
                return accepts;
            }

            private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
                try {
                    return method.invoke(target, arguments);
                } catch (InvocationTargetException failure) {
                    throw failure.getCause();
                }
            }
        }
        EOF
        cat >starburst_node/guards/ConcurrentDeletes.java <<'EOF'
        import com.facebook.presto.iceberg.IcebergAbstractMetadata;
        import com.facebook.presto.iceberg.IcebergTableHandle;
        import java.lang.reflect.Proxy;
        import org.apache.iceberg.RowDelta;
        import org.apache.iceberg.Transaction;


        final class ConcurrentDeletes extends Guard {
            @Override
            boolean watches(Call call) {
                return call.name().startsWith("finishDelete");
            }

            @Override
            void check(Call call) throws Throwable {
                var read = ((IcebergTableHandle) call.arguments[1]).getIcebergTableName().getSnapshotId();
                var field = IcebergAbstractMetadata.class.getDeclaredField("transaction");
                field.setAccessible(true);
                Object transaction = field.get(IcebergTables.metadata(call));
                Object validating = Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Transaction.class}, (proxy, method, arguments) -> {
                    Object result = new Call(transaction, method, arguments, call.catalog).proceed();
                    if (result instanceof RowDelta) {
                        read.ifPresent(((RowDelta) result)::validateFromSnapshot);
                        ((RowDelta) result).validateDeletedFiles().validateNoConflictingDeleteFiles();
                    }
                    return result;
                });
                field.set(IcebergTables.metadata(call), validating);
            }
        }
        EOF
        cat >starburst_node/guards/DeletionVectors.java <<'EOF'
        import io.trino.spi.connector.*;
        import java.util.Map;
        import java.util.Optional;





        final class DeletionVectors extends Guard {
            DeletionVectors() {
                super("createTable", "beginCreateTable", "beginInsert", "beginMerge", "executeDelete", "truncateTable",
                        "getTableHandleForExecute", "getTableProperties");
            }

            @Override
            void check(Call call) throws Throwable {
                if (call.name().equals("getTableProperties")) {
                    checkRead(call.argument(ConnectorTableHandle.class));
                } else if (writesDeletionVectors(call)) {
                    throw refusal("This release of Trino can lose or double rows when it writes a Delta Lake table with deletion "
                            + "vectors. Use a table without them, another engine, or Trino 484");
                }
            }

            private static void checkRead(ConnectorTableHandle table) throws Throwable {
                if (!hasThem(table)) {
                    return;
                }
                var configuration = (Map<?, ?>) Call.ask(Call.ask(table, "getMetadataEntry"), "getConfiguration");
                if (!Boolean.parseBoolean((String) configuration.get("delta.enableDeletionVectors"))) {
                    throw refusal("This release of Trino can return deleted rows of a Delta Lake table that has deletion vectors "
                            + "without delta.enableDeletionVectors. Set that property or drop the feature with another engine, or use Trino 484");
                }
            }

            private static boolean writesDeletionVectors(Call call) throws Throwable {
                if (call.indexOf(ConnectorTableMetadata.class) < 0) {
                    return hasThem(call.argument(ConnectorTableHandle.class));
                }
                var created = call.argument(ConnectorTableMetadata.class);
                var session = call.argument(ConnectorSession.class);
                return Boolean.TRUE.equals(created.getProperties().get("deletion_vectors_enabled"))
                        || hasThem(((ConnectorMetadata) call.target).getTableHandle(session, created.getTable(), Optional.empty(), Optional.empty()));
            }


            private static boolean hasThem(ConnectorTableHandle table) throws Throwable {
                return table != null && table.getClass().getName().endsWith(".DeltaLakeTableHandle")
                        && (Boolean) Call.ask(Call.ask(table, "getProtocolEntry"), "readerFeaturesContains", "deletionVectors");
            }
        }
        EOF
        cat >starburst_node/guards/DisabledRule.java <<'EOF'
        package io.trino.sql.ir.optimizer.rule;

        import io.trino.Session;
        import io.trino.sql.PlannerContext;
        import io.trino.sql.ir.Expression;
        import io.trino.sql.ir.optimizer.IrOptimizerRule;
        import io.trino.sql.planner.Symbol;
        import io.trino.sql.planner.SymbolAllocator;
        import java.util.Map;
        import java.util.Optional;





        public class DisabledRule implements IrOptimizerRule {
            public DisabledRule() {}

            public DisabledRule(PlannerContext context) {}

            public Optional<Expression> apply(Expression expression, Session session, Map<Symbol, Expression> bindings) {
                return Optional.empty();
            }

            public Optional<Expression> apply(Expression expression, Session session, SymbolAllocator symbols, Map<Symbol, Expression> bindings) {
                return Optional.empty();
            }
        }
        EOF
        cat >starburst_node/guards/ExternalPartitions.java <<'EOF'
        import io.trino.spi.connector.*;


        final class ExternalPartitions extends Guard {
            ExternalPartitions() {
                super("executeDelete");
            }

            @Override
            void check(Call call) throws Throwable {
                var table = call.argument(ConnectorTableHandle.class);
                boolean applies = table.getClass().getSimpleName().equals("HiveTableHandle")
                        && String.valueOf(call.catalog.get("hive.metastore")).toLowerCase().startsWith("glue")
                        && !"true".equalsIgnoreCase(String.valueOf(call.catalog.get("hive.non-managed-table-writes-enabled")));
                var metadata = (ConnectorMetadata) call.target;
                if (applies && metadata.getTableMetadata(call.argument(ConnectorSession.class), table).getProperties().get("external_location") != null) {
                    throw refusal("Cannot delete from an external Hive table, whose files may belong to another table. Call "
                            + "system.unregister_partition to keep the files, or set hive.non-managed-table-writes-enabled to delete them");
                }
            }
        }
        EOF
        cat >starburst_node/guards/FolderOwners.java <<'EOF'
        import io.trino.filesystem.FileIterator;
        import io.trino.filesystem.Location;
        import io.trino.filesystem.TrinoFileSystem;
        import io.trino.spi.TrinoException;
        import io.trino.spi.connector.*;
        import java.io.IOException;
        import java.util.Map;
        import java.util.Optional;
        import java.util.Set;
        import software.amazon.awssdk.core.exception.SdkServiceException;


        record FolderOwners(ConnectorMetadata metadata, ConnectorSession session, TrinoFileSystem files, boolean isHive, Map<String, String> schemaFolders) {
            private static final String S3 = "s3://";

            private static final int SEARCHED_FILES = 1000;


            static String folder(Object location) {
                return location == null ? "" : location.toString().replaceFirst("^s3[an]://", S3).replaceFirst("/*$", "/");
            }

            String defaultFolder(SchemaTableName table, boolean isUnique) {
                String parent = schemaFolder(table.getSchemaName());
                return parent.isEmpty() ? "" : parent + table.getTableName() + (isUnique ? "-*/" : "/");
            }

            boolean exists(SchemaTableName table) {
                return metadata.getMaterializedView(session, table).isPresent()
                        || metadata.getTableHandle(session, table, Optional.empty(), Optional.empty()) != null;
            }


            String find(String folder, SchemaTableName table) throws IOException {
                if (!folder.startsWith(S3)) {
                    return null;
                }
                readSchemas(folder, table);
                for (int end = folder.indexOf('/', S3.length()) + 1; end < folder.length(); end = folder.indexOf('/', end) + 1) {
                    String parent = folder.substring(0, end);
                    if (hasFile(parent + "_delta_log/", ".json")) {
                        return "the Delta Lake table at " + parent + ", whose DROP TABLE or VACUUM";
                    }

                    boolean isIcebergs = folder.startsWith("data/", end) || folder.startsWith("metadata/", end);
                    if (isIcebergs && hasFile(parent + "metadata/", ".metadata.json")) {
                        return "the Iceberg table or materialized view at " + parent + ", whose DROP TABLE";
                    }
                }
                String hiveTable = findHiveTable(folder, table);
                return hiveTable == null ? null : hiveTable + (isHive ? "," : " if that is a managed one,") + " whose DROP TABLE";
            }


            String findInside(String folder, SchemaTableName table) {
                return schemaFolders.entrySet().stream().filter(schema -> schema.getValue().startsWith(folder))
                        .findAny().map(schema -> "the schema " + schema.getKey()).orElseGet(() -> findHiveTable(folder, table));
            }


            private String findHiveTable(String folder, SchemaTableName table) {
                for (var schema : schemaFolders.entrySet()) {
                    String parent = schema.getValue();
                    String name = !parent.isEmpty() && folder.startsWith(parent) ? folder.substring(parent.length()).split("/", -1)[0] : "";
                    var other = name.matches("[a-z0-9_-]+") ? new SchemaTableName(schema.getKey(), name) : null;
                    if (other != null && !other.equals(table) && isManagedByHive(other)) {
                        return "the Hive table " + other;
                    }
                }
                return null;
            }


            private void readSchemas(String folder, SchemaTableName table) {
                Set<String> schemas = Set.copyOf(metadata.listSchemaNames(session));
                schemaFolders.keySet().retainAll(schemas);
                for (String schema : schemas) {
                    String known = schemaFolders.get(schema);
                    boolean mayMatter = known == null || (!known.isEmpty() && known.startsWith(folder))
                            || folder.contains("/" + schema + "/") || folder.contains("/" + schema + ".db/")
                            || (table != null && schema.equals(table.getSchemaName()));
                    if (mayMatter) {
                        schemaFolders.put(schema, schemaFolder(schema));
                    }
                }
            }

            private String schemaFolder(String schema) {
                try {
                    return folder(metadata.getSchemaProperties(session, schema).get("location"));
                } catch (RuntimeException error) {
                    if (error instanceof SchemaNotFoundException || isDenied(error)) {
                        return "";
                    }
                    throw error;
                }
            }


            private boolean isManagedByHive(SchemaTableName table) {
                try {
                    if (metadata.redirectTable(session, table).isPresent()) {
                        return !isHive;
                    }
                    var handle = metadata.getTableHandle(session, table, Optional.empty(), Optional.empty());
                    return handle != null && handle.getClass().getSimpleName().equals("HiveTableHandle")
                            && metadata.getTableMetadata(session, handle).getProperties().get("external_location") == null;
                } catch (TrinoException error) {
                    if (error.getErrorCode().getName().equals("UNSUPPORTED_TABLE_TYPE")) {
                        return !isHive;
                    }
                    if (isDenied(error)) {
                        return false;
                    }
                    throw error;
                }
            }

            private boolean hasFile(String folder, String ending) throws IOException {
                try {
                    FileIterator listed = files.listFiles(Location.of(folder));
                    for (int count = 0; count < SEARCHED_FILES && listed.hasNext(); count++) {
                        Location file = listed.next().location();
                        if (file.fileName().endsWith(ending) && file.toString().equals(folder + file.fileName())) {
                            return true;
                        }
                    }
                } catch (IOException | RuntimeException error) {
                    if (!isDenied(error)) {
                        throw error;
                    }
                }
                return false;
            }


            private static boolean isDenied(Throwable error) {
                return error != null && (error.getClass().getSimpleName().equals("AccessDeniedException")
                        || (error instanceof SdkServiceException service && service.statusCode() == 403)
                        || isDenied(error.getCause()));
            }
        }
        EOF
        cat >starburst_node/guards/GlueCommits.java <<'EOF'
        import com.amazonaws.AmazonServiceException;
        import com.amazonaws.AmazonWebServiceRequest;
        import com.amazonaws.Request;
        import com.amazonaws.Response;
        import com.amazonaws.handlers.HandlerAfterAttemptContext;
        import com.amazonaws.handlers.HandlerContextKey;
        import com.amazonaws.handlers.RequestHandler2;
        import com.amazonaws.protocol.json.JsonClientMetadata;
        import com.amazonaws.protocol.json.SdkJsonProtocolFactory;
        import com.amazonaws.services.glue.model.ConcurrentModificationException;
        import com.amazonaws.services.glue.model.GetTableRequest;
        import com.amazonaws.services.glue.model.GetTableResult;
        import com.amazonaws.services.glue.model.Table;
        import com.amazonaws.services.glue.model.UpdateTableRequest;
        import com.amazonaws.services.glue.model.transform.GetTableRequestProtocolMarshaller;
        import java.util.Map;
        import org.apache.iceberg.exceptions.CommitFailedException;
        import org.apache.iceberg.exceptions.CommitStateUnknownException;






        public class GlueCommits extends RequestHandler2 {
            private static final String LOCATION = "metadata_location";
            private static final ThreadLocal<Table> LAST_READ = new ThreadLocal<>();
            private static final HandlerContextKey<Boolean> IS_COMMIT = new HandlerContextKey<>("GlueCommit");
            private static final HandlerContextKey<Boolean> IS_REDUNDANT = new HandlerContextKey<>("GlueRedundant");
            private static final HandlerContextKey<Boolean> MAY_BE_STORED = new HandlerContextKey<>("GlueMayBeStored");

            @Override
            public void afterResponse(Request<?> request, Response<?> response) {
                if (response.getAwsResponse() instanceof GetTableResult) {
                    LAST_READ.set(((GetTableResult) response.getAwsResponse()).getTable());
                }
            }

            @Override
            public AmazonWebServiceRequest beforeExecution(AmazonWebServiceRequest request) {
                if (!(request instanceof UpdateTableRequest)) {
                    return request;
                }
                var update = (UpdateTableRequest) request;
                String name = update.getTableInput().getName();
                Map<String, String> written = update.getTableInput().getParameters();

                if (written == null || !written.containsKey(LOCATION)) {
                    return request;
                }
                Table read = LAST_READ.get();
                boolean isRead = read != null && read.getName().equals(name) && read.getParameters() != null;
                String base = isRead ? read.getParameters().get(LOCATION) : null;
                if (written.get(LOCATION).equals(base)) {

                    update.addHandlerContext(IS_REDUNDANT, written.equals(read.getParameters()));
                } else if (base != null && base.equals(written.get("previous_" + LOCATION))) {
                    update.addHandlerContext(IS_COMMIT, true);
                } else {

                    throw new CommitFailedException("The table %s may have changed in AWS Glue", name);
                }
                return update.withVersionId(read.getVersionId());
            }



            @Override
            public void beforeRequest(Request<?> request) {
                if (Boolean.TRUE.equals(request.getHandlerContext(IS_REDUNDANT))) {
                    var update = (UpdateTableRequest) request.getOriginalRequest();
                    var get = new GetTableRequest().withCatalogId(update.getCatalogId()).withDatabaseName(update.getDatabaseName());
                    var json = new SdkJsonProtocolFactory(new JsonClientMetadata().withProtocolVersion("1.1"));
                    var read = new GetTableRequestProtocolMarshaller(json).marshall(get.withName(update.getTableInput().getName()));
                    request.getHeaders().putAll(read.getHeaders());
                    request.setContent(read.getContent());
                }
            }

            @Override
            public void afterAttempt(HandlerAfterAttemptContext attempt) {
                Exception error = attempt.getException();
                boolean isRefused = error instanceof AmazonServiceException && ((AmazonServiceException) error).getStatusCode() < 500;
                if (!isRefused && attempt.getRequest().getHandlerContext(IS_COMMIT) != null) {
                    attempt.getRequest().addHandlerContext(MAY_BE_STORED, true);
                }
            }

            @Override
            public void afterError(Request<?> request, Response<?> response, Exception error) {

                if (request.getHandlerContext(MAY_BE_STORED) != null) {
                    throw new CommitStateUnknownException(error);
                }
                if (request.getHandlerContext(IS_COMMIT) != null && error instanceof ConcurrentModificationException) {
                    throw new CommitFailedException(error, "Another writer has changed the table in AWS Glue");
                }
            }
        }
        EOF
        cat >starburst_node/guards/GlueWrites.java <<'EOF'
        import java.util.ResourceBundle;
        import java.util.Set;
        import java.util.regex.Pattern;
        import java.util.stream.Stream;





        final class GlueWrites extends Guard {
            private static final boolean IS_ALLOWED = Boolean.parseBoolean(ResourceBundle.getBundle("starburst-engine").getString("glue-writes"));
            private static final Pattern CHANGE = Pattern.compile(
                    "(add|create|deny|drop|execute|fastForward|finish|grant|refresh|rename|revoke|set|truncate)[A-Z].*"
                            + "|begin(?!Query).*|metadataDelete|getTableHandleForExecute");

            private static final Set<String> LOOKUPS = Set.of("schemaExists", "getTableHandle", "getMaterializedView", "getView");

            GlueWrites() {
                super("beginInsert", "dropTable");
            }

            @Override
            boolean watches(Call call) {
                boolean isOfMetadata = call.isOfMetadata() && (CHANGE.matcher(call.name()).matches() || LOOKUPS.contains(call.name()));
                return (isOfMetadata || Procedures.areListed(call)) && Stream.of("hive.metastore", "iceberg.catalog.type")
                        .anyMatch(property -> String.valueOf(call.catalog.get(property)).trim().toLowerCase().startsWith("glue"));
            }

            @Override
            void check(Call call) throws Throwable {
                if (IS_ALLOWED || LOOKUPS.contains(call.name())) {
                    return;
                }
                if (!Procedures.areListed(call)) {
                    throw readOnly();
                }
                Procedures.guard(call, (procedure, arguments, fromEngine) -> {
                    if (!procedure.endsWith("_cache")) {
                        throw readOnly();
                    }
                });
            }

            @Override
            Throwable explain(Throwable failure) throws ReflectiveOperationException {
                for (Throwable cause = failure; IS_ALLOWED && cause != null; cause = cause.getCause()) {
                    if (cause.getClass().getName().endsWith(".glue.model.AccessDeniedException")) {
                        return denial("AWS Glue refuses this. Check that hiveMetastore.glueDatabases lists the database: " + cause.getMessage());
                    }
                }
                return failure;
            }

            private static Throwable readOnly() throws ReflectiveOperationException {
                return denial("Catalogs in AWS Glue are read-only until hiveMetastore.glueDatabases lists the databases");
            }
        }
        EOF
        cat >starburst_node/guards/GrantedLocations.java <<'EOF'
        import io.trino.spi.connector.*;
        import io.trino.spi.security.AccessDeniedException;
        import java.util.ArrayList;
        import java.util.List;
        import java.util.Map;
        import java.util.Optional;
        import java.util.ResourceBundle;
        import java.util.Set;
        import java.util.regex.Pattern;





        final class GrantedLocations extends Guard {
            private static final Pattern NAMES_LOCATION = Pattern.compile("(?i).*(location|url|path|template)");

            private static final Pattern LEAVES_FOLDER = Pattern.compile("(?i)/\\.\\.?(/|$)|\\\\|%(2e|2f|5c)");

            private static final Set<String> UNCHECKED = Set.of("migrate", "register_table", "rollback_to_snapshot");

            private static final String ALL_TABLES = ".*";


            private static final String SPOOLING = ResourceBundle.getBundle("starburst-grants").getString("spooling");

            GrantedLocations() {
                super("createSchema", "createTable", "beginCreateTable", "setTableProperties", "createMaterializedView",
                        "setMaterializedViewProperties", "getTableHandleForExecute");
            }

            @Override
            boolean watches(Call call) {
                return super.watches(call) || Procedures.areListed(call);
            }

            @Override
            void check(Call call) throws Throwable {
                String catalog = String.valueOf(call.catalog.get(Guards.CATALOG));
                if (Procedures.areListed(call)) {
                    Procedures.guard(call, (procedure, arguments, fromEngine) -> checkProcedure(catalog, procedure, arguments, fromEngine),
                            ConnectorSession.class, ConnectorAccessControl.class);
                    return;
                }
                var session = call.argument(ConnectorSession.class);
                if (call.indexOf(ConnectorTableMetadata.class) >= 0) {
                    var table = call.argument(ConnectorTableMetadata.class);
                    checkLocations(session, catalog, table.getTable(), table.getProperties());
                    return;
                }
                Map<?, ?> properties = call.argument(Map.class);

                if (table(properties).isPresent()) {
                    call.argument(ConnectorAccessControl.class).checkCanTruncateTable(null, table(properties).get());
                    checkMayTakeOver(session, catalog, table(properties).get());
                }
                if (!locations(properties).isEmpty()) {
                    checkLocations(session, catalog, subject(call, session), properties);
                }
            }

            private static SchemaTableName subject(Call call, ConnectorSession session) {
                if (call.name().equals("createSchema")) {
                    return new SchemaTableName(call.argument(String.class), ALL_TABLES);
                }
                if (call.indexOf(SchemaTableName.class) >= 0) {
                    return call.argument(SchemaTableName.class);
                }
                return ((ConnectorMetadata) call.target).getTableMetadata(session, call.argument(ConnectorTableHandle.class)).getTable();
            }

            private static void checkProcedure(String catalog, String procedure, Map<String, Object> arguments, List<Object> fromEngine) throws Throwable {
                var table = table(arguments);
                checkNotSpooling(arguments);
                if (table.isPresent() && (UNCHECKED.contains(procedure) || new Grants().apply())) {
                    try {
                        ((ConnectorAccessControl) fromEngine.get(1)).checkCanTruncateTable(null, table.get());
                    } catch (AccessDeniedException denied) {
                        throw new AccessDeniedException("Cannot call " + procedure + " for the table " + catalog + "." + table.get());
                    }
                    checkLocations((ConnectorSession) fromEngine.get(0), catalog, table.get(), arguments);
                    if (procedure.equals("migrate")) {
                        checkMayTakeOver((ConnectorSession) fromEngine.get(0), catalog, table.get());
                    }
                }
            }


            private static void checkMayTakeOver(ConnectorSession session, String catalog, SchemaTableName name) throws Throwable {
                if (!mayUse(session, catalog, name, "*")) {
                    throw new AccessDeniedException("Cannot take over the files of " + name + ". That needs `locations: [\"*\"]` in a write grant");
                }
            }

            private static boolean mayUse(ConnectorSession session, String catalog, SchemaTableName name, String location) throws Throwable {
                var grants = new Grants();
                return !grants.apply() || grants.rows("location").anyMatch(row -> isFor(row, session, catalog, name) && covers(row[6], location));
            }

            private static Optional<SchemaTableName> table(Map<?, ?> arguments) {
                for (String suffix : List.of("_name", "")) {
                    if (arguments.get("schema" + suffix) instanceof String schema && arguments.get("table" + suffix) instanceof String table) {
                        return Optional.of(new SchemaTableName(schema, table));
                    }
                }
                return Optional.empty();
            }

            private static List<String> locations(Map<?, ?> properties) {
                var found = new ArrayList<String>();
                properties.forEach((name, written) -> {
                    Object value = written instanceof Optional<?> optional ? optional.orElse(null) : written;
                    if (value instanceof Map<?, ?> extra) {
                        found.addAll(locations(extra));
                    } else if (value != null && Set.of("metadata_location", "storage_schema").contains(name)) {

                        found.add(name + "=" + value);
                    } else if (value instanceof String text && NAMES_LOCATION.matcher(name.toString()).matches()) {
                        found.add(text);
                    }
                });
                return found;
            }

            private static void checkLocations(ConnectorSession session, String catalog, SchemaTableName name, Map<?, ?> properties) throws Throwable {
                checkNotSpooling(properties);
                for (String location : locations(properties)) {
                    if (!mayUse(session, catalog, name, location)) {
                        throw new AccessDeniedException("Cannot use the location " + location
                                + ". Set no location, or add it to `locations` of a write grant in presto.accessControl.grants");
                    }
                }
            }

            private static void checkNotSpooling(Map<?, ?> properties) {
                if (!SPOOLING.isEmpty() && locations(properties).stream().anyMatch(GrantedLocations::reachesSpooling)) {
                    throw new AccessDeniedException("Cannot use a location that leads to presto.spoolingUri");
                }
            }

            private static boolean reachesSpooling(String location) {

                String known = folder(location).replaceFirst("(?s)\\$\\{.*", "").replaceFirst("^s3[an]$", "s3").replaceAll("(?<![:/])/+", "/");
                return LEAVES_FOLDER.matcher(location).find() || known.startsWith(SPOOLING) || SPOOLING.startsWith(known);
            }

            private static boolean isFor(String[] row, ConnectorSession session, String catalog, SchemaTableName name) {
                Set<String> names = row[1].equals("user") ? Set.of(session.getUser()) : session.getIdentity().getGroups();
                String table = name.getTableName();
                return names.stream().anyMatch(one -> one.matches(row[2])) && catalog.matches(row[3]) && name.getSchemaName().matches(row[4])
                        && (table.equals(ALL_TABLES) ? row[5].equals(ALL_TABLES) : table.matches(row[5]));
            }

            private static boolean covers(String granted, String location) {
                return granted.equals("*") || !LEAVES_FOLDER.matcher(location).find() && folder(location).startsWith(folder(granted));
            }

            private static String folder(String location) {
                return location.replaceFirst("^s3[an]:", "s3:").replaceFirst("/$", "") + "/";
            }
        }
        EOF
        cat >starburst_node/guards/Grants.java <<'EOF'
        import java.io.IOException;
        import java.nio.file.Files;
        import java.nio.file.Path;
        import java.util.List;
        import java.util.ResourceBundle;
        import java.util.stream.Stream;


        final class Grants {
            private static final Path FILE = Path.of(ResourceBundle.getBundle("starburst-grants").getString("file"));
            private final List<String> lines;


            Grants() throws IOException {
                lines = Files.readAllLines(FILE);
            }


            boolean apply() {
                return !lines.contains("none");
            }


            Stream<String[]> rows(String kind) {
                return lines.stream().filter(line -> line.startsWith(kind + "\t")).map(line -> line.split("\t"));
            }
        }
        EOF
        cat >starburst_node/guards/Guard.java <<'EOF'
        import java.util.List;


        abstract class Guard {

            final List<String> methods;

            Guard(String... methods) {
                this.methods = List.of(methods);
            }


            Guard forTransaction() {
                return this;
            }

            boolean watches(Call call) {
                return methods.contains(call.name()) && call.isOfMetadata();
            }


            abstract void check(Call call) throws Throwable;


            Throwable explain(Throwable failure) throws ReflectiveOperationException {
                return failure;
            }


            static Throwable refusal(String message) throws ReflectiveOperationException {
                Object code = Guards.spi("StandardErrorCode").getField("NOT_SUPPORTED").get(null);
                Class<?> error = Guards.spi(Guards.SPI.contains("trino") ? "TrinoException" : "PrestoException");
                return (Throwable) error.getConstructor(Guards.spi("ErrorCodeSupplier"), String.class).newInstance(code, message);
            }


            static Throwable denial(String message) throws ReflectiveOperationException {
                return (Throwable) Guards.spi("security.AccessDeniedException").getConstructor(String.class).newInstance(message);
            }
        }
        EOF
  NodeScript7G:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/guards/Guards.java <<'EOF'
        import static java.util.stream.Collectors.toList;

        import java.lang.reflect.Proxy;
        import java.util.ArrayList;
        import java.util.Arrays;
        import java.util.HashMap;
        import java.util.List;
        import java.util.Map;
        import java.util.ResourceBundle;
        import java.util.TreeSet;





        final class Guards {

            static final String SPI = ResourceBundle.getBundle("starburst-engine").getString("spi");
            private static final ResourceBundle LISTED = ResourceBundle.getBundle("starburst-guards");

            static final String CONNECTOR = "connector.name";
            static final String CATALOG = "catalog.name";
            static final String CONTEXT = "connector.context";

            private Guards() {}


            static <T> Iterable<T> around(Iterable<T> factories) {
                try {
                    requireMethods();
                    var guarded = new ArrayList<T>();
                    for (T factory : factories) {
                        guarded.add(guarded(factory, spi("connector.ConnectorFactory"), null, List.of()));
                    }
                    return guarded;
                } catch (ReflectiveOperationException error) {
                    throw new IllegalStateException("the guards do not load", error);
                }
            }

            static Class<?> spi(String name) throws ClassNotFoundException {
                return Class.forName(SPI + "." + name);
            }


            private static void requireMethods() throws ReflectiveOperationException {
                var known = new TreeSet<String>();
                for (String type : List.of("ConnectorMetadata", "ConnectorPageSinkProvider")) {
                    Arrays.stream(spi("connector." + type).getMethods()).forEach(method -> known.add(method.getName()));
                }
                for (Guard guard : newGuards()) {
                    if (!known.containsAll(guard.methods)) {
                        String name = LISTED.getString(guard.getClass().getName());
                        throw new IllegalStateException("the guard " + name + " does not fit this release; to do without it, set presto.disabledGuards");
                    }
                }
            }

            private static List<Guard> newGuards() throws ReflectiveOperationException {
                var guards = new ArrayList<Guard>();
                for (String name : new TreeSet<>(LISTED.keySet())) {
                    guards.add((Guard) Class.forName(name).getDeclaredConstructor().newInstance());
                }
                return guards;
            }


            @SuppressWarnings("unchecked")
            private static <T> T guarded(T target, Class<?> type, Map<?, ?> catalog, List<Guard> guards) {
                return (T) Proxy.newProxyInstance(Guards.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    var call = new Call(target, method, arguments, catalog);
                    Object result = run(call, guards.stream().filter(guard -> guard.watches(call)).collect(toList()));
                    Class<?> returned = method.getReturnType();
                    switch (returned.getSimpleName()) {
                        case "Connector":
                            var properties = new HashMap<Object, Object>((Map<?, ?>) call.argument(Map.class));
                            properties.put(CONNECTOR, Call.ask(proxy, "getName"));
                            properties.put(CATALOG, call.argument(String.class));
                            properties.put(CONTEXT, call.argument(spi("connector.ConnectorContext")));
                            return guarded(result, returned, properties, newGuards());
                        case "ConnectorMetadata":
                            return guarded(result, returned, catalog, guards.stream().map(Guard::forTransaction).collect(toList()));
                        case "ConnectorPageSinkProvider":
                            return guarded(result, returned, catalog, guards);
                        default:
                            return result;
                    }
                });
            }

            private static Object run(Call call, List<Guard> guards) throws Throwable {
                try {
                    for (Guard guard : guards) {
                        guard.check(call);
                    }
                    return call.proceed();
                } catch (Throwable failure) {
                    for (Guard guard : guards) {
                        failure = guard.explain(failure);
                    }
                    throw failure;
                }
            }
        }
        EOF
        cat >starburst_node/guards/HiveBuckets.java <<'EOF'
        import com.facebook.presto.spi.*;
        import com.facebook.presto.spi.connector.ConnectorMetadata;
        import java.util.List;


        final class HiveBuckets extends Guard {
            HiveBuckets() {
                super("beginInsert");
            }

            @Override
            void check(Call call) throws Throwable {
                var metadata = (ConnectorMetadata) call.target;
                var session = call.argument(ConnectorSession.class);
                var table = metadata.getTableMetadata(session, call.argument(ConnectorTableHandle.class));
                var buckets = (List<?>) table.getProperties().get("bucketed_by");
                if (buckets != null && !buckets.isEmpty() && !HiveProperties.get(call, "bucketing_version", "1").equals("1")) {
                    throw refusal("PrestoDB cannot insert into a table with bucketing_version=2, because other engines would miss "
                            + "the rows. Insert with Trino, or into a table that PrestoDB created");
                }
            }
        }
        EOF
        cat >starburst_node/guards/HiveColumns.java <<'EOF'
        import java.util.Collection;
        import java.util.Map;
        import java.util.Set;






        final class HiveColumns extends Guard {

            private static final Set<String> BY_POSITION = Set.of("CSV", "RCBINARY", "RCTEXT", "REGEX", "SEQUENCEFILE", "TEXTFILE");

            HiveColumns() {
                super("dropColumn", "renameColumn");
            }

            @Override
            void check(Call call) throws Throwable {
                Object table = call.arguments[1];

                if (table.getClass().getName().matches(".*\\.(iceberg|deltalake)\\..*")) {
                    return;
                }
                boolean isRename = call.name().equals("renameColumn");
                if (isRename && isReadByPosition(Call.ask(call.target, "getTableMetadata", call.arguments[0], table))) {
                    return;
                }
                throw refusal("Cannot " + (isRename ? "rename" : "drop") + " a column of this Hive table, because its files stay "
                        + "as they are and would be misread. Copy the table with CREATE TABLE AS SELECT, or use an Iceberg table");
            }


            private static boolean isReadByPosition(Object metadata) throws Throwable {
                var properties = (Map<?, ?>) Call.ask(metadata, "getProperties");
                if (isSet(properties.get("partitioned_by")) || isSet(properties.get("bucketed_by"))) {
                    return false;
                }
                return BY_POSITION.contains(String.valueOf(properties.get("format")));
            }

            private static boolean isSet(Object value) {
                return value != null && !((Collection<?>) value).isEmpty();
            }
        }
        EOF
        cat >starburst_node/guards/HiveFormat.java <<'EOF'
        import static java.nio.charset.StandardCharsets.ISO_8859_1;
        import static java.nio.charset.StandardCharsets.UTF_8;

        import java.util.ArrayList;
        import java.util.Arrays;
        import java.util.Base64;
        import java.util.Collection;
        import java.util.List;
        import java.util.Map;
        import java.util.StringJoiner;





        final class HiveFormat {

            private static final String DELIMITERS = "\1\2\3\4\5\6\7\10\13\16\17\20\21\22\23\24\25\26\27\30\31\32\34\35\36\37";
            private static final String BYTE_ORDER_MARK = "\357\273\277";

            interface Rule {
                void check(Object value) throws Throwable;
            }

            private interface Encoder {
                String text(Object value) throws Throwable;
            }


            static final class Changed extends Exception {
                Changed(String message) {
                    super(message);
                }
            }

            private final String format;
            private final Map<?, ?> properties;
            private final int columns;
            private final String delimiters;
            private final String nullMarker;

            HiveFormat(String format, Map<?, ?> properties, int columns) {
                this.format = format;
                this.properties = properties;
                this.columns = columns;
                delimiters = delimiter(property("field.delim", property("serialization.format", "")), '\1')
                        + delimiter(property("collection.delim", property("colelction.delim", "")), '\2')
                        + delimiter(property("mapkey.delim", ""), '\3')
                        + DELIMITERS.substring(3);
                nullMarker = bytes(property("serialization.null.format", "\\N"));
            }


            Rule rule(Object type, int place) throws Throwable {
                boolean takesRest = place == columns - 1 && property("serialization.last.column.takes.rest", "").equalsIgnoreCase("true");
                String separator = takesRest ? "" : delimiters.substring(0, 1);
                switch (format) {
                    case "TEXTFILE":
                        return inLine(encoder(type, 1, separator), place);
                    case "SEQUENCEFILE":
                        return encoder(type, 1, separator)::text;
                    case "RCTEXT":
                        return encoder(type, 1, "")::text;
                    case "CSV":
                        return inLine(csv(), place);
                    case "JSON":

                        return type.toString().matches(HiveValues.IS_PRESTODB ? ".*(varbinary|double|real).*" : ".*varbinary.*") ? this::checkJson : null;
                    default:
                        return null;
                }
            }

            private Rule inLine(Encoder encoder, int place) {
                boolean canStartFile = place == 0 && property("skip.header.line.count", "0").equals("0");
                return value -> {
                    String text = encoder.text(value);
                    require(text.indexOf('\n') < 0 && text.indexOf('\r') < 0, "a line break");
                    require(!(canStartFile && text.startsWith(BYTE_ORDER_MARK)), "a byte order mark at the start of a row");
                };
            }


            private Encoder encoder(Object type, int level, String around) throws Throwable {
                String kind = type.getClass().getSimpleName();
                Encoder encoder = kind.matches("(Array|Map|Row)Type") ? nested(type, kind, level, around) : scalar(kind, around);
                return value -> {
                    if (value == null) {
                        return nullMarker;
                    }
                    String text = encoder.text(value);
                    if (text.equals(nullMarker)) {
                        throw changed(value instanceof List ? "an array or row like this one, which would be read as NULL"
                                : "the text '" + nullMarker + "', which would be read as NULL");
                    }
                    return text;
                };
            }

            private Encoder nested(Object type, String kind, int level, String around) throws Throwable {
                var types = (List<?>) Call.ask(type, "getTypeParameters");
                String between = delimiters.substring(level, level + 1);
                if (kind.equals("MapType")) {
                    char afterKey = delimiters.charAt(level + 1);
                    Encoder keys = encoder(types.get(0), level + 2, around + between + afterKey);
                    Encoder values = encoder(types.get(1), level + 2, around + between);
                    return value -> {
                        var text = new StringJoiner(between);
                        for (var entry : ((Map<?, ?>) value).entrySet()) {
                            text.add(keys.text(entry.getKey()) + afterKey + values.text(entry.getValue()));
                        }
                        return text.toString();
                    };
                }
                var encoders = new ArrayList<Encoder>();
                for (Object inner : types) {
                    encoders.add(encoder(inner, level + 1, around + between));
                }
                boolean isArray = kind.equals("ArrayType");
                return value -> {
                    var elements = (List<?>) value;
                    var text = new StringJoiner(between);
                    for (int at = 0; at < elements.size(); at++) {
                        text.add(encoders.get(isArray ? 0 : at).text(elements.get(at)));
                    }
                    require(!isArray || elements.isEmpty() || text.length() > 0, "an array whose only element is empty");
                    return text.toString();
                };
            }

            private Encoder scalar(String kind, String around) {
                boolean isEscaped = kind.matches("(Varchar|Char)Type") && properties.containsKey("escape.delim");
                String escape = delimiter(property("escape.delim", ""), '\\');

                String lost = !isEscaped ? around : Guards.SPI.contains("trino") ? around.replace(delimiters.substring(0, 1), "") : "";
                boolean isUnpadded = kind.equals("CharType") && format.equals("RCTEXT") && HiveValues.IS_PRESTODB;
                return value -> {
                    String text = isBinary(value) ? Base64.getEncoder().encodeToString(binary(value)) : bytes(value.toString());
                    requireNone(text, lost, "its delimiter");
                    if (isEscaped) {
                        return text.replace(escape, escape + escape);
                    }
                    return isUnpadded ? text.replaceFirst(" +$", "") : text;
                };
            }


            private Encoder csv() {
                char quote = (property("quoteChar", "") + '"').charAt(0);
                char escape = (property("escapeChar", "") + '"').charAt(0);
                String unescaped = escape == '\0' ? "\0" + quote : escape != '"' ? "" : quote == '"' ? "\\" : "\\\"" + quote;
                String lost = unescaped + (quote == '\0' ? "\0" + (property("separatorChar", "") + ',').charAt(0) : "");
                return value -> {
                    if (value == null) {
                        if (columns > 1) {
                            throw new Changed("CSV would store NULL as an empty string. Write one with COALESCE, or use the format ORC or PARQUET");
                        }
                        return "";
                    }
                    String text = value.toString();
                    requireNone(text, lost, "the character");
                    if (quote == '\0') {
                        require(text.indexOf(escape) != 0, "a value that starts with its escape character");
                        require(columns > 1 || !text.isEmpty(), "an empty row");
                    }
                    return quote == '\0' ? bytes(text) : quote + text;
                };
            }

            private void checkJson(Object value) throws Throwable {
                if (value instanceof Map) {
                    checkJson(((Map<?, ?>) value).keySet());
                    checkJson(((Map<?, ?>) value).values());
                } else if (value instanceof Collection) {
                    for (Object element : (Collection<?>) value) {
                        checkJson(element);
                    }
                } else if (value instanceof Double || value instanceof Float) {
                    require(Double.isFinite(((Number) value).doubleValue()), "NaN or an infinity");
                } else if (value != null && isBinary(value)) {
                    byte[] binary = binary(value);
                    require(Arrays.equals(binary, new String(binary, UTF_8).getBytes(UTF_8)), "bytes that are not UTF-8");
                }
            }

            private void requireNone(String text, String characters, String what) throws Changed {
                for (int at = 0; at < characters.length(); at++) {
                    char found = characters.charAt(at);
                    if (text.indexOf(found) >= 0) {
                        throw changed(what + (found >= ' ' && found <= '~' ? " '" + found + "'" : " chr(" + (int) found + ")") + " in a value");
                    }
                }
            }

            private void require(boolean isStored, String what) throws Changed {
                if (!isStored) {
                    throw changed(what);
                }
            }

            private Changed changed(String what) {
                return new Changed(format + " cannot store " + what + ". Change the value, or use the format ORC or PARQUET");
            }

            private String property(String name, String otherwise) {
                return properties.get(name) == null ? otherwise : properties.get(name).toString();
            }


            private static String delimiter(String property, char otherwise) {
                try {
                    return String.valueOf((char) (Byte.parseByte(property) & 0xff));
                } catch (NumberFormatException notNumber) {
                    return String.valueOf(property.isEmpty() ? otherwise : (char) (property.charAt(0) & 0xff));
                }
            }

            private static String bytes(String text) {
                return new String(text.getBytes(UTF_8), ISO_8859_1);
            }

            private static boolean isBinary(Object value) {
                return value.getClass().getName().endsWith(".SqlVarbinary");
            }

            private static byte[] binary(Object value) throws ReflectiveOperationException {
                return (byte[]) value.getClass().getMethod("getBytes").invoke(value);
            }
        }
        EOF
        cat >starburst_node/guards/HiveProperties.java <<'EOF'
        import com.facebook.presto.common.predicate.TupleDomain;
        import com.facebook.presto.spi.*;
        import com.facebook.presto.spi.connector.ConnectorMetadata;


        final class HiveProperties {
            private HiveProperties() {}


            static String get(Call call, String key, String otherwise) throws Throwable {
                var session = call.argument(ConnectorSession.class);
                var table = (SchemaTableName) Call.ask(call.argument(ConnectorTableHandle.class), "getSchemaTableName");
                var name = new SchemaTableName(table.getSchemaName(), table.getTableName() + "$properties");
                var properties = ((ConnectorMetadata) call.target).getSystemTable(session, name).orElseThrow();
                var columns = properties.getTableMetadata().getColumns();
                try (var row = properties.cursor(null, session, TupleDomain.all())) {
                    row.advanceNextPosition();
                    for (int at = 0; at < columns.size(); at++) {
                        if (columns.get(at).getName().equals(key)) {
                            return row.getSlice(at).toStringUtf8();
                        }
                    }
                }
                return otherwise;
            }
        }
        EOF
        cat >starburst_node/guards/HiveValues.java <<'EOF'
        import java.lang.reflect.Method;
        import java.lang.reflect.Proxy;
        import java.util.ArrayList;
        import java.util.Arrays;
        import java.util.Comparator;
        import java.util.HashMap;
        import java.util.List;
        import java.util.Map;
        import java.util.Optional;
        import java.util.Set;





        final class HiveValues extends Guard {
            static final boolean IS_PRESTODB = Guards.SPI.contains("facebook");
            private static final String TYPES = IS_PRESTODB ? "com.facebook.presto.common" : Guards.SPI;
            private static final Set<String> NULL_PARTITIONS = Set.of("", "\\N", "__HIVE_DEFAULT_PARTITION__");
            private static final String GREGORIAN_CALENDAR = "1582-10-15";

            private interface PageCheck {
                void check(Object page) throws Throwable;
            }

            HiveValues() {
                super("createPageSink");
            }

            @Override
            boolean watches(Call call) {

                return call.name().matches("create(Page|Merge)Sink") && call.arguments[2].getClass().getSimpleName().startsWith("Hive");
            }

            @Override
            void check(Call call) throws Throwable {
                var checks = checks(call);
                if (checks.isEmpty()) {
                    return;
                }
                Object sink = call.proceed();
                Class<?> page = Class.forName(TYPES + ".Page");
                Class<?>[] type = {call.method.getReturnType()};
                call.answer(Proxy.newProxyInstance(getClass().getClassLoader(), type, (proxy, method, arguments) -> {
                    var inner = new Call(sink, method, arguments, call.catalog);
                    if (inner.indexOf(page) >= 0) {
                        for (PageCheck check : checks) {
                            check.check(inner.argument(page));
                        }
                    }
                    return inner.proceed();
                }));
            }

            private static List<PageCheck> checks(Call call) throws Throwable {
                Object table = call.name().equals("createMergeSink") ? Call.ask(call.arguments[2], "getInsertHandle") : call.arguments[2];
                var columns = (List<?>) Call.ask(table, "getInputColumns");
                var data = new ArrayList<Object>();
                for (Object column : columns) {
                    if (!(Boolean) Call.ask(column, "isPartitionKey")) {
                        data.add(column);
                    }
                }
                Object name = Call.ask(table, data.size() < columns.size() ? "getPartitionStorageFormat" : "getTableStorageFormat");
                var format = new HiveFormat(name.toString(), properties(table), data.size());
                var checks = new ArrayList<PageCheck>();
                for (int channel = 0; channel < columns.size(); channel++) {
                    Object column = columns.get(channel);
                    Object type = IS_PRESTODB
                            ? Call.ask(Call.ask(call.catalog.get(Guards.CONTEXT), "getTypeManager"), "getType", Call.ask(column, "getTypeSignature"))
                            : Call.ask(column, "getType");
                    var rule = data.contains(column) ? format.rule(type, data.indexOf(column)) : partitionRule(type);
                    if (rule != null) {
                        checks.add(pageCheck(call.arguments[1], channel, Call.ask(column, "getName"), type, rule));
                    }
                }
                return checks;
            }


            private static Map<Object, Object> properties(Object handle) throws Throwable {
                if (handle.getClass().getSimpleName().equals("HiveOutputTableHandle")) {
                    return new HashMap<>((Map<?, ?>) Call.ask(handle, "getAdditionalTableParameters"));
                }
                Object table = ((Optional<?>) Call.ask(Call.ask(handle, "getPageSinkMetadata"), "getTable")).orElseThrow();
                var properties = new HashMap<Object, Object>((Map<?, ?>) Call.ask(Call.ask(table, "getStorage"), "getSerdeParameters"));
                properties.putAll((Map<?, ?>) Call.ask(table, "getParameters"));
                return properties;
            }

            private static HiveFormat.Rule partitionRule(Object type) {
                if (IS_PRESTODB && Set.of("date", "timestamp").contains(type.toString())) {
                    return value -> {
                        if (value != null && value.toString().compareTo(GREGORIAN_CALENDAR) < 0) {
                            throw new HiveFormat.Changed("a partition value before " + GREGORIAN_CALENDAR + " would move by some days. Use an Iceberg table");
                        }
                    };
                }
                return !type.toString().contains("char") ? null : value -> {
                    if (value != null && NULL_PARTITIONS.contains(value)) {
                        throw new HiveFormat.Changed("the partition value '" + value + "' would be read as NULL. Write NULL with NULLIF, or use an Iceberg table");
                    }
                };
            }

            private static PageCheck pageCheck(Object session, int channel, Object name, Object type, HiveFormat.Rule rule) throws Throwable {
                Method block = Class.forName(TYPES + ".Page").getMethod("getBlock", int.class);
                Method read = Arrays.stream(Class.forName(TYPES + ".type.Type").getMethods())
                        .filter(method -> method.getName().equals("getObjectValue"))
                        .min(Comparator.comparing(Method::getParameterCount))
                        .orElseThrow();
                Object settings = IS_PRESTODB ? Call.ask(session, "getSqlFunctionProperties") : session;
                return page -> {
                    Object values = block.invoke(page, channel);
                    int rows = (Integer) Call.ask(page, "getPositionCount");
                    try {
                        for (int row = 0; row < rows; row++) {
                            rule.check(read.getParameterCount() == 2 ? read.invoke(type, values, row) : read.invoke(type, settings, values, row));
                        }
                    } catch (HiveFormat.Changed changed) {
                        throw refusal("Cannot write the column " + name + " of this Hive table, because " + changed.getMessage());
                    }
                };
            }
        }
        EOF
        cat >starburst_node/guards/IcebergTables.java <<'EOF'
        import com.facebook.presto.iceberg.IcebergUtil;
        import com.facebook.presto.spi.*;
        import com.facebook.presto.spi.classloader.ThreadContextClassLoader;
        import com.facebook.presto.spi.connector.ConnectorMetadata;
        import org.apache.iceberg.Table;


        final class IcebergTables {
            private IcebergTables() {}

            static ConnectorMetadata metadata(Call call) throws ReflectiveOperationException {
                var inner = call.target.getClass().getDeclaredField("delegate");
                inner.setAccessible(true);
                return (ConnectorMetadata) inner.get(call.target);
            }

            static Table of(Call call) throws Throwable {
                var name = (SchemaTableName) Call.ask(call.argument(ConnectorTableHandle.class), "getSchemaTableName");
                try (var loader = new ThreadContextClassLoader(IcebergTables.class.getClassLoader())) {
                    return IcebergUtil.getIcebergTable(metadata(call), call.argument(ConnectorSession.class), name);
                }
            }
        }
        EOF
        cat >starburst_node/guards/NestedFolders.java <<'EOF'
        import io.trino.filesystem.Location;
        import io.trino.filesystem.TrinoFileSystemFactory;
        import io.trino.filesystem.tracing.TracingFileSystemFactory;
        import io.trino.spi.connector.*;
        import java.util.List;
        import java.util.Map;
        import java.util.Objects;
        import java.util.Optional;
        import java.util.concurrent.ConcurrentHashMap;





        final class NestedFolders extends Guard {
            private static final String LOCATION = "location";
            private static final String DATA_LOCATION = "data_location";
            private static final String ADVICE = ". Choose another location for the table or its schema (guard table-folders)";
            private final TrinoFileSystemFactory fileSystems;
            private final Map<String, String> schemaFolders = new ConcurrentHashMap<>();

            NestedFolders() throws ReflectiveOperationException {
                super("createSchema", "createTable", "beginCreateTable", "createMaterializedView", "setTableProperties");

                var created = (ThreadLocal<?>) TracingFileSystemFactory.class.getField("CREATED").get(null);
                fileSystems = (TrinoFileSystemFactory) created.get();
            }

            @Override
            void check(Call call) throws Throwable {
                var metadata = (ConnectorMetadata) call.target;
                var session = call.argument(ConnectorSession.class);
                var files = Objects.requireNonNull(fileSystems, "the guard table-folders does not fit this release").create(session.getIdentity());
                var owners = new FolderOwners(metadata, session, files, isHive(call), schemaFolders);
                switch (call.name()) {
                    case "createSchema" -> {
                        String folder = FolderOwners.folder(call.argument(Map.class).get(LOCATION));

                        refuseInside(folder, owners.find(folder.isEmpty() ? "" : folder + "*/", null));
                    }
                    case "createMaterializedView" -> checkTable(call, owners, call.argument(SchemaTableName.class), call.argument(Map.class));
                    case "setTableProperties" -> {
                        if (call.argument(Map.class).get(DATA_LOCATION) instanceof Optional<?> data && data.isPresent()) {
                            var table = metadata.getTableMetadata(session, call.argument(ConnectorTableHandle.class));
                            checkData(owners, table.getTable(), FolderOwners.folder(table.getProperties().get(LOCATION)), data.get());
                        }
                    }
                    default -> {
                        var table = call.argument(ConnectorTableMetadata.class);
                        checkTable(call, owners, table.getTable(), table.getProperties());
                    }
                }
            }

            private static boolean isHive(Call call) {
                return "hive".equals(call.catalog.get(Guards.CONNECTOR));
            }

            private static void checkTable(Call call, FolderOwners owners, SchemaTableName name, Map<?, ?> properties) throws Throwable {
                String external = FolderOwners.folder(properties.get("external_location"));
                if (!external.isEmpty()) {

                    refuseInside(external, external.endsWith("/_symlink_format_manifest/") ? null : owners.find(external + "*/", name));
                    return;
                }

                String format = String.valueOf(properties.containsKey("type") ? properties.get("type") : call.catalog.get(Guards.CONNECTOR));
                boolean isHive = format.equalsIgnoreCase("hive");
                boolean isUnique = !isHive && List.of("iceberg", "delta").stream()
                        .noneMatch(prefix -> "false".equalsIgnoreCase(String.valueOf(call.catalog.get(prefix + ".unique-table-location"))));
                String folder = properties.get(LOCATION) == null ? owners.defaultFolder(name, isUnique) : FolderOwners.folder(properties.get(LOCATION));

                if (isHive || !owners.exists(name)) {
                    refuseInside(folder, owners.find(folder, name));
                    boolean isIceberg = format.equalsIgnoreCase("iceberg") || call.name().equals("createMaterializedView");
                    for (String deleted : isIceberg ? List.of(folder + "data/", folder + "metadata/") : List.of(folder)) {
                        String inner = folder.isEmpty() ? null : owners.findInside(deleted, name);
                        if (inner != null) {
                            throw refusal("The folder " + deleted + " belongs to " + inner + ", whose files the new table would delete" + ADVICE);
                        }
                    }
                }
                checkData(owners, name, folder, properties.get(DATA_LOCATION));
            }

            private static void checkData(FolderOwners owners, SchemaTableName name, String own, Object location) throws Throwable {
                String folder = FolderOwners.folder(location);
                if (folder.isEmpty() || (!own.isEmpty() && folder.startsWith(own))) {
                    return;
                }
                refuseInside(folder, owners.find(folder + "*/", name));

                owners.files().newOutputFile(Location.of(folder + "_data_location")).createOrOverwrite(new byte[0]);
            }

            private static void refuseInside(String folder, String owner) throws Throwable {
                if (owner != null) {
                    throw refusal("The location " + folder + " is in the folder of " + owner + " would delete it" + ADVICE);
                }
            }
        }
        EOF
        cat >starburst_node/guards/OrphanFiles.java <<'EOF'

        final class OrphanFiles extends Guard {
            @Override
            boolean watches(Call call) {
                return Procedures.areListed(call);
            }

            @Override
            void check(Call call) throws Throwable {
                Procedures.guard(call, (procedure, arguments, fromEngine) -> {
                    if (procedure.equals("remove_orphan_files")) {
                        throw refusal("With PrestoDB, two tables can have the same folder, and this would delete the other's files. Use Trino");
                    }
                });
            }
        }
        EOF
        cat >starburst_node/guards/PartitionColumns.java <<'EOF'
        import com.facebook.presto.hive.BaseHiveColumnHandle.ColumnType;
        import com.facebook.presto.iceberg.IcebergColumnHandle;
        import java.util.LinkedHashMap;
        import java.util.Map;


        final class PartitionColumns extends Guard {
            PartitionColumns() {
                super("getColumnHandles");
            }

            @Override
            @SuppressWarnings("unchecked")
            void check(Call call) throws Throwable {
                var specs = IcebergTables.of(call).specs().values();
                var columns = new LinkedHashMap<>((Map<String, IcebergColumnHandle>) call.proceed());
                columns.replaceAll((name, column) -> {
                    boolean isInAllSpecs = specs.stream().allMatch(spec -> spec.identitySourceIds().contains(column.getId()));
                    if (column.getColumnType() != ColumnType.PARTITION_KEY || isInAllSpecs) {
                        return column;
                    }
                    return new IcebergColumnHandle(column.getColumnIdentity(), column.getType(), column.getComment(), ColumnType.REGULAR);
                });
                call.answer(columns);
            }
        }
        EOF
        cat >starburst_node/guards/PartitionProjection.java <<'EOF'

        final class PartitionProjection extends Guard {
            PartitionProjection() {
                super("getColumnHandles");
            }

            @Override
            void check(Call call) throws Throwable {
                if (HiveProperties.get(call, "projection.enabled", "").equalsIgnoreCase("true")) {
                    throw refusal("PrestoDB lacks partition projection, so this table would look empty. Use Trino");
                }
            }
        }
        EOF
        cat >starburst_node/guards/PrimitiveField.java <<'EOF'
        package com.facebook.presto.parquet;

        import com.facebook.presto.common.type.DecimalType;
        import com.facebook.presto.common.type.Type;
        import com.facebook.presto.spi.PrestoException;
        import com.facebook.presto.spi.StandardErrorCode;
        import org.apache.parquet.schema.LogicalTypeAnnotation.*;


        public class PrimitiveField extends Field {
            private final RichColumnDescriptor inFile;
            private final int number;

            public PrimitiveField(Type type, int repetition, int definition, boolean isRequired, RichColumnDescriptor inFile, int number) {
                super(type, repetition, definition, isRequired);
                this.inFile = inFile;
                this.number = number;
                if (isMisread(type, inFile.getPrimitiveType().getLogicalTypeAnnotation())) {
                    throw new PrestoException(StandardErrorCode.NOT_SUPPORTED, "PrestoDB would misread the Parquet column "
                            + inFile.getPrimitiveType() + " as " + type + ". Use Trino, or write the file with the table's types");
                }
            }

            private static boolean isMisread(Type type, Object stored) {
                if (stored instanceof DecimalLogicalTypeAnnotation) {
                    return ((DecimalLogicalTypeAnnotation) stored).getScale() != (type instanceof DecimalType ? ((DecimalType) type).getScale() : 0);
                }
                boolean hasNanos = stored instanceof TimestampLogicalTypeAnnotation && ((TimestampLogicalTypeAnnotation) stored).getUnit() == TimeUnit.NANOS
                        || stored instanceof TimeLogicalTypeAnnotation && ((TimeLogicalTypeAnnotation) stored).getUnit() == TimeUnit.NANOS;
                return hasNanos && type.getTypeSignature().getBase().startsWith("time");
            }

            public RichColumnDescriptor getDescriptor() {
                return inFile;
            }

            public int getId() {
                return number;
            }
        }
        EOF
        cat >starburst_node/guards/Procedures.java <<'EOF'
        import java.lang.invoke.MethodHandle;
        import java.lang.invoke.MethodHandles;
        import java.lang.invoke.MethodType;
        import java.util.ArrayList;
        import java.util.Arrays;
        import java.util.HashMap;
        import java.util.HashSet;
        import java.util.List;
        import java.util.Map;
        import java.util.Set;


        final class Procedures {

            private static final Set<String> FROM_ENGINE = Set.of("ConnectorSession", "ConnectorAccessControl");

            interface Check {

                void accept(String procedure, Map<String, Object> arguments, List<Object> fromEngine) throws Throwable;
            }

            private final String name;
            private final List<?> declared;
            private final MethodType type;
            private final Check check;

            private Procedures(Object procedure, MethodType type, Check check) throws Throwable {
                this.name = (String) Call.ask(procedure, "getName");
                this.declared = (List<?>) Call.ask(procedure, "getArguments");
                this.type = type;
                this.check = check;
            }

            static boolean areListed(Call call) {
                return call.name().equals("getProcedures");
            }


            static void guard(Call call, Check check, Class<?>... fromEngine) throws Throwable {
                var guarded = new HashSet<Object>();
                for (Object procedure : (Set<?>) call.proceed()) {
                    var handle = MethodHandles.dropArguments((MethodHandle) Call.ask(procedure, "getMethodHandle"), 0, fromEngine);
                    var before = MethodHandles.lookup()
                            .bind(new Procedures(procedure, handle.type(), check), "run", MethodType.methodType(void.class, Object[].class))
                            .asCollector(Object[].class, handle.type().parameterCount())
                            .asType(handle.type().changeReturnType(void.class));
                    guarded.add(copy(procedure, MethodHandles.foldArguments(handle, before)));
                }
                call.answer(guarded);
            }

            private static Object copy(Object procedure, MethodHandle handle) throws Throwable {
                var types = new ArrayList<Class<?>>(List.of(String.class, String.class, List.class, MethodHandle.class));
                var values = new ArrayList<>(List.of(Call.ask(procedure, "getSchema"), Call.ask(procedure, "getName"), Call.ask(procedure, "getArguments"), handle));
                if (Arrays.stream(procedure.getClass().getMethods()).anyMatch(method -> method.getName().equals("requiresNamedArguments"))) {
                    types.add(boolean.class);
                    values.add(Call.ask(procedure, "requiresNamedArguments"));
                }
                return procedure.getClass().getConstructor(types.toArray(new Class<?>[0])).newInstance(values.toArray());
            }

            private void run(Object[] values) throws Throwable {
                var arguments = new HashMap<String, Object>();
                var fromEngine = new ArrayList<Object>();
                for (int at = 0; at < values.length; at++) {
                    if (FROM_ENGINE.contains(type.parameterType(at).getSimpleName())) {
                        fromEngine.add(values[at]);
                    } else {
                        arguments.put(Call.ask(declared.get(arguments.size()), "getName").toString().toLowerCase(), values[at]);
                    }
                }
                check.accept(name, arguments, fromEngine);
            }
        }
        EOF
        cat >starburst_node/guards/ReadOnlyIceberg.java <<'EOF'
        import java.util.Set;
        import java.util.regex.Pattern;


        final class ReadOnlyIceberg extends Guard {
            private static final Pattern CHANGE =
                    Pattern.compile("(add|drop|rename|set).*(Column|Field|Constraint|Properties|Comment|Type|Branch|Tag)|create(Branch|Tag)"
                            + "|begin(Insert|Delete|Update|Merge|Refresh.*|Call.*|StatisticsCollection)|(metadata|execute)Delete|truncateTable");

            ReadOnlyIceberg() {
                super("beginInsert");
            }


            @Override
            boolean watches(Call call) {
                boolean isSafe = Guards.SPI.contains("facebook") && !"glue".equalsIgnoreCase(String.valueOf(call.catalog.get("hive.metastore")).trim());
                return !isSafe && (CHANGE.matcher(call.name()).matches() || call.name().endsWith("Procedures"));
            }

            @Override
            void check(Call call) throws Throwable {
                if (call.name().endsWith("Procedures")) {

                    call.answer(Set.of());
                    return;
                }
                throw refusal("This catalog is read-only, because this engine could overwrite another writer's commit to an "
                        + "Iceberg table. Write with Trino, or list iceberg-commits in presto.disabledGuards if each table has one writer");
            }
        }
        EOF
  NodeScript7H:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/guards/RenamedFields.java <<'EOF'
        import java.util.HashMap;
        import java.util.Map;
        import org.apache.iceberg.types.Type;





        final class RenamedFields extends Guard {
            RenamedFields() {
                super("getColumnHandles");
            }

            @Override
            void check(Call call) throws Throwable {
                var table = IcebergTables.of(call);
                var seen = new HashMap<Object, Object>();
                for (var schema : table.schemas().values()) {
                    for (var column : schema.columns()) {
                        compare(column.fieldId(), column.type(), seen);
                        var heir = table.schema().caseInsensitiveFindField(column.name());
                        if (heir != null && heir.fieldId() != column.fieldId() && table.schema().findField(column.fieldId()) != null) {
                            throw refusal("PrestoDB would filter by the wrong column, because another was once named " + heir.name() + ". Copy the table with Trino");
                        }
                    }
                }
            }


            private static void compare(int parent, Type type, Map<Object, Object> seen) throws Throwable {
                if (!type.isNestedType()) {
                    return;
                }
                for (var field : type.asNestedType().fields()) {
                    String name = parent + "." + field.name().toLowerCase();
                    if (!seen.computeIfAbsent(field.fieldId(), id -> name).equals(name)
                            || !seen.computeIfAbsent(name, key -> field.fieldId()).equals(field.fieldId())) {
                        throw refusal("PrestoDB would misread the field " + field.name() + ", which was renamed or added again. Copy the table with Trino");
                    }
                    compare(field.fieldId(), field.type(), seen);
                }
            }
        }
        EOF
        cat >starburst_node/guards/RepeatedCommits.java <<'EOF'
        import java.util.concurrent.atomic.AtomicBoolean;





        final class RepeatedCommits extends Guard {
            private final AtomicBoolean hasBegun = new AtomicBoolean();

            RepeatedCommits() {
                super("finishCreateTable", "finishInsert", "finishMerge", "finishRefreshMaterializedView", "finishTableExecute");
            }

            @Override
            Guard forTransaction() {
                return new RepeatedCommits();
            }

            @Override
            void check(Call call) throws Throwable {
                if (hasBegun.getAndSet(true)) {
                    throw refusal("The commit failed, and a retry could add the rows twice. The query's failed task has the cause. "
                            + "Check the table before you repeat the statement");
                }
            }
        }
        EOF
        cat >starburst_node/guards/ReplaceRedundantJoinWithSource.java <<'EOF'
        package io.trino.sql.planner.iterative.rule;

        import io.trino.matching.Captures;
        import io.trino.matching.Pattern;
        import io.trino.sql.planner.iterative.Rule;
        import io.trino.sql.planner.plan.JoinNode;


        public class ReplaceRedundantJoinWithSource implements Rule<JoinNode> {
            @Override
            public Pattern<JoinNode> getPattern() {
                return Pattern.typeOf(JoinNode.class);
            }

            @Override
            public Result apply(JoinNode join, Captures captures, Context context) {
                return Result.empty();
            }
        }
        EOF
        cat >starburst_node/guards/SharedFiles.java <<'EOF'

        final class SharedFiles extends Guard {
            private static final String PROPERTY = "iceberg.add-files-procedure.enabled";

            SharedFiles() {
                super("getTableHandleForExecute");
            }

            @Override
            void check(Call call) throws Throwable {
                boolean isEnabled = Boolean.parseBoolean(String.valueOf(call.catalog.get(PROPERTY)));
                if (!isEnabled && call.argument(String.class).equalsIgnoreCase("add_files_from_table")) {
                    throw refusal("Both tables would have the same files, and dropping one would empty the other. Copy the rows with INSERT, or set " + PROPERTY);
                }
            }
        }
        EOF
        cat >starburst_node/guards/TableFolders.java <<'EOF'
        import io.trino.spi.connector.*;
        import io.trino.spi.type.BigintType;
        import java.util.HashMap;
        import java.util.List;
        import java.util.Map;
        import java.util.Optional;





        final class TableFolders extends Guard {
            private static final String LOCATION = "location";

            TableFolders() {
                super("createTable", "beginCreateTable", "createMaterializedView");
            }

            @Override
            void check(Call call) throws Throwable {
                var metadata = (ConnectorMetadata) call.target;
                var session = call.argument(ConnectorSession.class);
                if (call.name().equals("createMaterializedView")) {
                    checkView(metadata, session, call.argument(SchemaTableName.class), call.argument(Map.class));
                    return;
                }
                boolean hasQuery = call.name().equals("beginCreateTable");
                int mode = call.indexOf(hasQuery ? boolean.class : SaveMode.class);
                boolean replaces = call.arguments[mode].equals(hasQuery ? true : SaveMode.REPLACE);
                var name = call.argument(ConnectorTableMetadata.class).getTable();

                if (replaces && metadata.getTableHandle(session, name, Optional.empty(), Optional.empty()) == null) {
                    call.arguments[mode] = hasQuery ? false : SaveMode.FAIL;
                }
            }


            @Override
            Throwable explain(Throwable failure) throws ReflectiveOperationException {
                String[] parts = String.valueOf(failure.getMessage()).split(", set 'iceberg.unique-table-location");
                return parts.length < 2 ? failure : refusal(parts[0] + ". Choose an empty folder, or set no location");
            }

            private static void checkView(ConnectorMetadata metadata, ConnectorSession session, SchemaTableName name, Map<?, ?> ofView) throws Throwable {
                Object location = ofView.get(LOCATION);
                if (location == null) {
                    return;
                }
                var current = metadata.getMaterializedView(session, name)
                        .map(view -> metadata.getMaterializedViewProperties(session, name, view).get(LOCATION));
                if (current.filter(own -> withoutSlash(own).equals(withoutSlash(location))).isPresent()) {
                    return;
                }

                var columns = List.of(new ColumnMetadata("unused", BigintType.BIGINT));
                var properties = new HashMap<String, Object>();
                List.of(LOCATION, "format", "format_version").forEach(property -> properties.put(property, ofView.get(property)));
                metadata.beginCreateTable(session, new ConnectorTableMetadata(name, columns, properties), Optional.empty(), RetryMode.NO_RETRIES, false);
            }

            private static String withoutSlash(Object location) {
                return location.toString().replaceAll("/+$", "");
            }
        }
        EOF
        cat >starburst_node/guards/TextFilters.java <<'EOF'
        import com.facebook.presto.common.predicate.*;
        import com.facebook.presto.spi.*;
        import java.util.HashMap;
        import java.util.List;


        final class TextFilters extends Guard {
            TextFilters() {
                super("getTableLayout");
            }

            @Override
            boolean watches(Call call) {
                return call.name().startsWith("getTableLayout") && call.indexOf(Constraint.class) >= 0;
            }

            @Override
            @SuppressWarnings("unchecked")
            void check(Call call) throws Throwable {
                TupleDomain<ColumnHandle> filter = call.argument(Constraint.class).getSummary();
                if (filter.isNone()) {
                    return;
                }
                var kept = new HashMap<>(filter.getDomains().get());
                kept.values().removeIf(TextFilters::hasRangeOfText);
                call.arguments[call.indexOf(Constraint.class)] = new Constraint<>(TupleDomain.withColumnDomains(kept));
                Object result = call.proceed();
                var layout = (ConnectorTableLayoutResult) (result instanceof List ? ((List<?>) result).get(0) : result);
                var unfiltered = new ConnectorTableLayoutResult(layout.getTableLayout(), filter);
                call.answer(result instanceof List ? List.of(unfiltered) : unfiltered);
            }

            private static boolean hasRangeOfText(Domain domain) {
                return domain.getType().getTypeSignature().getBase().endsWith("char") && !domain.getValues().isAll()
                        && !domain.getValues().getRanges().getOrderedRanges().stream().allMatch(Range::isSingleValue);
            }
        }
        EOF
        cat >starburst_node/guards/TracingFileSystemFactory.java <<'EOF'
        package io.trino.filesystem.tracing;

        import io.opentelemetry.api.trace.Tracer;
        import io.trino.filesystem.FileIterator;
        import io.trino.filesystem.Location;
        import io.trino.filesystem.TrinoFileSystem;
        import io.trino.filesystem.TrinoFileSystemFactory;
        import io.trino.spi.connector.ConnectorSession;
        import io.trino.spi.security.ConnectorIdentity;
        import java.io.IOException;
        import java.lang.reflect.InvocationHandler;
        import java.lang.reflect.InvocationTargetException;
        import java.lang.reflect.Proxy;
        import java.util.function.Predicate;






        public final class TracingFileSystemFactory implements TrinoFileSystemFactory {

            public static final ThreadLocal<TrinoFileSystemFactory> CREATED = new ThreadLocal<>();
            private final Tracer tracer;
            private final TrinoFileSystemFactory files;

            public TracingFileSystemFactory(Tracer tracer, TrinoFileSystemFactory files) {
                this.tracer = tracer;
                this.files = files;
                CREATED.set(this);
            }

            @Override
            public TrinoFileSystem create(ConnectorIdentity identity) {
                return guarded(new TracingFileSystem(tracer, files.create(identity)));
            }

            @Override
            public TrinoFileSystem create(ConnectorSession session) {
                return guarded(new TracingFileSystem(tracer, files.create(session)));
            }

            private static TrinoFileSystem guarded(TrinoFileSystem files) {
                return proxy(TrinoFileSystem.class, (proxy, method, arguments) -> {
                    String name = method.getName();
                    if (name.equals("deleteDirectory") && isCalledBy(TracingFileSystemFactory::isIcebergs)) {
                        deleteTable(files, (Location) arguments[0]);
                        return null;
                    }
                    if (name.equals("listFiles") && isCalledBy(frame -> isIcebergs(frame) && frame.getMethodName().equals("executeTableExecute"))) {
                        return listTable(files, (Location) arguments[0]);
                    }
                    try {
                        return method.invoke(files, arguments);
                    } catch (InvocationTargetException failure) {
                        throw failure.getCause();
                    }
                });
            }

            private static void deleteTable(TrinoFileSystem files, Location table) throws IOException {
                files.deleteDirectory(table.appendPath("data"));
                files.deleteDirectory(table.appendPath("metadata"));
                if (!files.listFiles(table).hasNext()) {
                    files.deleteDirectory(table);
                }
            }


            private static FileIterator listTable(TrinoFileSystem files, Location table) throws IOException {
                FileIterator metadata = files.listFiles(table.appendPath("metadata"));
                if (!metadata.hasNext()) {
                    return files.listFiles(table);
                }
                FileIterator data = files.listFiles(table.appendPath("data"));
                return proxy(FileIterator.class, (proxy, method, arguments) -> {
                    FileIterator rest = metadata.hasNext() ? metadata : data;
                    return method.getName().equals("hasNext") ? rest.hasNext() : rest.next();
                });
            }

            private static boolean isIcebergs(StackWalker.StackFrame frame) {
                return frame.getClassName().startsWith("io.trino.plugin.iceberg.");
            }

            private static boolean isCalledBy(Predicate<StackWalker.StackFrame> caller) {
                return StackWalker.getInstance().walk(frames -> frames.anyMatch(caller));
            }

            private static <T> T proxy(Class<T> type, InvocationHandler handler) {
                return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
            }
        }
        EOF
        cat >starburst_node/guards/TransactionalTables.java <<'EOF'
        import com.amazonaws.Request;
        import com.amazonaws.Response;
        import com.amazonaws.handlers.RequestHandler2;
        import com.amazonaws.services.s3.model.ListObjectsV2Result;
        import com.amazonaws.services.s3.model.ObjectListing;
        import java.util.List;
        import java.util.regex.Pattern;





        public class TransactionalTables extends RequestHandler2 {

            private static final Pattern FOLDER = Pattern.compile("(^|/)(base|(delete_)?delta_\\d{7})_\\d{7}(_\\d{4})?(_v\\d+)?/$");

            @Override
            public void afterResponse(Request<?> request, Response<?> response) {
                if (response.getAwsResponse() instanceof ObjectListing) {
                    check(((ObjectListing) response.getAwsResponse()).getCommonPrefixes());
                } else if (response.getAwsResponse() instanceof ListObjectsV2Result) {
                    check(((ListObjectsV2Result) response.getAwsResponse()).getCommonPrefixes());
                }
            }

            private static void check(List<String> folders) {
                for (String folder : folders) {
                    if (FOLDER.matcher(folder).find()) {
                        throw new UnsupportedOperationException(
                            "PrestoDB cannot read a transactional (ACID) Hive table; use Trino for " + folder);
                    }
                }
            }
        }
        EOF
        cat >starburst_node/guards/UpdatedTimes.java <<'EOF'
        import com.facebook.presto.iceberg.IcebergColumnHandle;
        import java.util.List;
        import java.util.Set;
        import org.apache.iceberg.Schema;
        import org.apache.iceberg.types.Type.TypeID;
        import org.apache.iceberg.types.TypeUtil;


        final class UpdatedTimes extends Guard {
            private static final Set<TypeID> TIMES = Set.of(TypeID.TIME, TypeID.TIMESTAMP);


            @Override
            boolean watches(Call call) {
                return call.name().equals("beginUpdate") || call.name().equals("beginMerge");
            }

            @Override
            void check(Call call) throws Throwable {
                List<?> assigned = call.name().equals("beginUpdate") ? call.argument(List.class) : List.of();
                for (var column : IcebergTables.of(call).schema().columns()) {
                    boolean isCopied = assigned.stream().noneMatch(one -> ((IcebergColumnHandle) one).getId() == column.fieldId());
                    if (isCopied && TypeUtil.find(new Schema(column), type -> TIMES.contains(type.typeId())) != null) {
                        throw refusal("PrestoDB would cut the microseconds of the column " + column.name() + " in the changed rows. Use Trino");
                    }
                }
            }
        }
        EOF
        cat >starburst_node/guards/Uuids.java <<'EOF'
        import com.facebook.presto.common.type.Type;
        import com.facebook.presto.spi.*;
        import com.facebook.presto.spi.connector.ConnectorMetadata;


        final class Uuids extends Guard {
            Uuids() {
                super("getColumnHandles", "beginCreateTable");
            }

            @Override
            void check(Call call) throws Throwable {
                for (var column : table(call).getColumns()) {
                    if (hasUuid(column.getType())) {
                        throw refusal("PrestoDB would reverse the bytes of the UUIDs in the column " + column.getName() + ". Use Trino, or varchar");
                    }
                }
            }

            private static ConnectorTableMetadata table(Call call) {
                if (call.name().equals("beginCreateTable")) {
                    return call.argument(ConnectorTableMetadata.class);
                }
                return ((ConnectorMetadata) call.target).getTableMetadata(call.argument(ConnectorSession.class), call.argument(ConnectorTableHandle.class));
            }

            private static boolean hasUuid(Type type) {
                return type.getTypeSignature().getBase().equals("uuid") || type.getTypeParameters().stream().anyMatch(Uuids::hasUuid);
            }
        }
        EOF
        cat >starburst_node/guards/YoungFiles.java <<'EOF'
        import com.amazonaws.Request;
        import com.amazonaws.Response;
        import com.amazonaws.handlers.RequestHandler2;
        import com.amazonaws.services.s3.model.ListObjectsV2Result;
        import com.amazonaws.services.s3.model.ObjectListing;
        import com.amazonaws.services.s3.model.S3ObjectSummary;
        import java.util.Date;
        import java.util.List;
        import java.util.concurrent.atomic.AtomicInteger;





        public class YoungFiles extends RequestHandler2 {
            private static final long YOUNG_MILLISECONDS = 3000;
            private static final AtomicInteger LISTINGS = new AtomicInteger();

            @Override
            public void afterResponse(Request<?> request, Response<?> response) {
                if (response.getAwsResponse() instanceof ObjectListing) {
                    mark(((ObjectListing) response.getAwsResponse()).getObjectSummaries());
                } else if (response.getAwsResponse() instanceof ListObjectsV2Result) {
                    mark(((ListObjectsV2Result) response.getAwsResponse()).getObjectSummaries());
                }
            }

            private static void mark(List<S3ObjectSummary> files) {
                int offset = 1 + Math.floorMod(LISTINGS.getAndIncrement(), 999);
                for (S3ObjectSummary file : files) {
                    long modified = file.getLastModified().getTime();
                    if (System.currentTimeMillis() - modified < YOUNG_MILLISECONDS) {
                        file.setLastModified(new Date(modified + offset));
                    }
                }
            }
        }
        EOF
        mkdir starburst_node/maintenance
        cat >starburst_node/maintenance/__init__.py <<'EOF'

        EOF
        cat >starburst_node/maintenance/entries.py <<'EOF'


        from __future__ import annotations

        import json
        import re
        import time
        from collections.abc import Iterable
        from dataclasses import dataclass
        from typing import Any

        from starburst_node.errors import NodeError
        from starburst_node.render import grants

        KEYS = {"tables", "schedule", "expireSnapshotsAfterDays", "removeOrphansAfterDays"}
        TIME = "(?:[01][0-9]|2[0-3]):[0-5][0-9]"

        FEWEST_DAYS = 7


        @dataclass(frozen=True)
        class Entry:

            patterns: list[str]

            schedule: str = ""

            expire_days: int = 0
            orphan_days: int = 0

            def covers(self, *names):

                return all(map(re.fullmatch, self.patterns, names))

            def is_open(self):
                start, _, end = self.schedule.partition("-")
                now = time.strftime("%H:%M", time.gmtime(time.time()))
                return start <= now < end if start < end else not end <= now < start


        def most_careful(entries):

            days = zip(*((entry.expire_days, entry.orphan_days) for entry in entries))
            return Entry([], "", *(max(each) if all(each) else 0 for each in days))


        def parse(listed):

            try:
                return [_entry(one) for one in json.loads(listed or "[]")]
            except (ValueError, LookupError, TypeError, AttributeError):
                raise NodeError("the list has the wrong format") from None


        def _entry(written):
            days = [written.get(key, 0) for key in ("expireSnapshotsAfterDays", "removeOrphansAfterDays")]
            schedule = written.get("schedule", "")
            has_wrong_days = any(type(one) is not int or (one and one < FEWEST_DAYS) for one in days)
            if written.keys() - KEYS or has_wrong_days or not re.fullmatch(f"({TIME}-{TIME})?", schedule):
                raise ValueError
            return Entry(grants.patterns(written["tables"]), schedule, *days)
        EOF
        cat >starburst_node/maintenance/rounds.py <<'EOF'


        from __future__ import annotations

        import time
        from collections.abc import Callable
        from dataclasses import astuple, dataclass
        from functools import partial

        from starburst_node.errors import NodeError
        from starburst_node.maintenance import tables
        from starburst_node.maintenance.entries import Entry, most_careful
        from starburst_node.maintenance.session import GiveWayError, Session
        from starburst_node.maintenance.tables import Folders, History, Table
        from starburst_node.own_queries import QueryError


        TURN_SECONDS = 300

        RETRY_SECONDS, LONGEST_RETRY_SECONDS = 240, 6 * 3600

        MOST_CANCELS = 6


        @dataclass
        class State:


            checked: float | None = None
            compacted: float | None = None
            problem: str = ""
            cleaning_problem: str = ""

            waits: str = ""

            settled: History | None = None
            clean_at: float = 0
            failures: int = 0
            cancels: int = 0
            retry_at: float = 0


        class Round:
            def __init__(
                self,
                session,
                entries,
                states,
                is_managed_by_aws,
                *,
                has_folder_guard,
                reads_nested_deletes= False,
                may_delete= True,
            ):
                self._session = session
                self._entries = entries
                self._states = states
                self._is_managed_by_aws = is_managed_by_aws
                self._has_folder_guard = has_folder_guard
                self._reads_nested_deletes = reads_nested_deletes
                self._may_delete = may_delete
                self._folders: dict[Table, Folders] | NodeError | None = None

            def run(self):
                listed: list[Table] = []
                for catalog in self._catalogs():
                    listed += self._listed_in(catalog) if self._entry(catalog) else []
                for gone in self._states.keys() - set(listed):
                    del self._states[gone]
                for table in sorted(listed, key=lambda one: self._states.setdefault(one, State()).checked or 0):
                    entry = self._entry(table.catalog, table.schema, table.name)
                    if table.name and entry and entry.is_open():
                        self._visit(table, entry, self._states[table])

            def _catalogs(self):
                return [name for name in tables.catalogs(self._session.read) if not self._is_managed_by_aws(name)]

            def _entry(self, *names):
                return next((entry for entry in self._entries if entry.covers(*names)), None)

            def _listed_in(self, catalog):

                try:
                    found = tables.in_catalog(self._session.read, catalog, lambda schema: bool(self._entry(catalog, schema)))
                except QueryError as error:
                    self._states[Table(catalog, "", "")] = State(problem=f"its tables were not listed: {error}")
                    return [table for table in self._states if table.catalog == catalog]
                return [table for table in found if self._entry(catalog, table.schema, table.name)]

            def _visit(self, table, entry, state):

                change = partial(self._session.change, table, entry)
                try:
                    state.waits = ""
                    if time.time() >= state.retry_at:
                        self._compact(table, state, change)
                    if not (entry.expire_days or entry.orphan_days):
                        state.cleaning_problem = ""
                    elif self._may_delete and time.time() >= state.clean_at:
                        self._clean(table, state, change)
                except GiveWayError as reason:
                    state.waits = str(reason)
                state.checked = time.time()
                if (state.problem or state.cleaning_problem) and tables.is_dropped(self._session.read, table):
                    del self._states[table]

            def _compact(self, table, state, change):
                try:
                    history = tables.history(self._session.read, table)
                    state.compacted = history.compacted or state.compacted
                    if history != state.settled:
                        self._run_batches(table, state, change)
                        state.settled = history
                    state.problem, state.failures = "", 0
                except NodeError as error:
                    state.problem = str(error)
                    state.retry_at = time.time() + min(RETRY_SECONDS << state.failures, LONGEST_RETRY_SECONDS)
                    state.failures += 1

            def _run_batches(self, table, state, change):

                ends_at = time.monotonic() + TURN_SECONDS
                errors: list[QueryError] = []
                for statement in tables.compactions(self._session.read, table):
                    if time.monotonic() >= ends_at and not errors:
                        raise GiveWayError("other tables have their turn")
                    if time.monotonic() >= ends_at:
                        break
                    if not self._reads_nested_deletes:
                        tables.check_deletes_are_read(self._session.read, table)
                    try:
                        change(statement)
                    except QueryError as error:
                        errors.append(error)
                    except GiveWayError as reason:
                        state.cancels += 1
                        if state.cancels < MOST_CANCELS:
                            raise
                        raise NodeError(f"its compaction is canceled again and again, because {reason}") from None
                    else:
                        state.failures = state.cancels = 0
                        state.compacted = tables.history(self._session.read, table).compacted
                if errors:
                    raise errors[0]

            def _clean(self, table, state, change):
                try:
                    folders = self._all_folders()
                    aliases = tables.check_owns_its_files(self._session.read, table, folders)
                    entry = most_careful(filter(None, (self._entry(*astuple(one)) for one in aliases)))
                    self._session.confirm_list()
                    if entry.expire_days:
                        change(tables.expiry(self._session.read, table, entry.expire_days))
                    if entry.orphan_days and not self._has_folder_guard:
                        raise NodeError("orphans are not removed without the guard table-folders")
                    if entry.orphan_days and not tables.UNIQUE_FOLDER.search(folders[table].own):
                        raise NodeError("orphans are not removed, because another table could have the same folder")

                    if entry.orphan_days and (unknown := tables.catalogs(self._session.read, "lakehouse")):
                        raise NodeError(f"orphans are not removed, because the lakehouse catalog {unknown[0]} may use them")
                    if entry.orphan_days:
                        change(tables.orphan_removal(table, entry.orphan_days))
                    state.cleaning_problem, state.clean_at = "", time.time() + tables.DAY_SECONDS
                except NodeError as error:
                    state.cleaning_problem, state.clean_at = str(error), time.time() + tables.DAY_SECONDS / 24

            def _all_folders(self):

                if self._folders is None:
                    read = self._session.read
                    try:
                        found = [one for name in self._catalogs() for one in tables.in_catalog(read, name, lambda _: True)]
                        self._folders = {table: folders for table in found if (folders := self._folders_of(table))}
                    except QueryError as error:
                        self._folders = NodeError(f"no file is deleted, because the folder of a table is unknown: {error}")
                if isinstance(self._folders, NodeError):
                    raise self._folders
                return self._folders

            def _folders_of(self, table):
                try:
                    return tables.folders_of(self._session.read, table)
                except QueryError as error:
                    if tables.is_dropped(self._session.read, table):
                        return None
                    raise QueryError(f"{table}: {error}") from None
        EOF
        cat >starburst_node/maintenance/session.py <<'EOF'


        from __future__ import annotations

        import time
        from collections.abc import Callable
        from typing import Any

        from starburst_node.constants import MAINTENANCE_USER, NODE_USER
        from starburst_node.maintenance.entries import Entry
        from starburst_node.maintenance.tables import Table
        from starburst_node.own_queries import OwnQueries


        PATIENCE_SECONDS = 60
        WORKER_CHECK_SECONDS = 15
        LONGEST_STATEMENT_SECONDS = 6 * 3600

        CHANGES_ROWS = ("UPDATE", "DELETE", "MERGE")


        class StopError(Exception):
            ''


        class GiveWayError(Exception):
            ''


        class Session:
            def __init__(
                self,
                queries,
                obstacle,
                lacks_workers,
                read_list,
            ):

                self._read_list = read_list
                self._queries = queries
                self._obstacle = obstacle
                self._lacks_workers = lacks_workers
                self._patience: float = PATIENCE_SECONDS
                self._check_workers_at = 0.0

            def read(self, sql):
                return self._queries.rows(sql, self._check_cluster, MAINTENANCE_USER)

            def confirm_list(self):

                if not self._read_list():
                    raise StopError("the list cannot be read")
                self._check_cluster()

            def change(self, table, entry, sql):
                def check():
                    self._check_cluster()
                    if not entry.is_open():
                        raise GiveWayError("its schedule has ended")
                    for query in self._of_users():
                        if "WAITING_FOR_MEMORY" in query["queryStats"]["blockedReasons"]:
                            raise GiveWayError("a query waits for memory")
                        text = f"{query['query']} {query.get('preparedQuery')}".lower()
                        if query.get("queryType") in CHANGES_ROWS and table.name.replace('"', '""') in text:
                            raise GiveWayError("a statement changes its rows")

                while self._patience > 0 and self._of_users():
                    self._check_cluster()
                    time.sleep(0.5)
                    self._patience -= 0.5
                self._queries.rows(sql, check, MAINTENANCE_USER, LONGEST_STATEMENT_SECONDS)

            def _of_users(self):
                queries = self._queries.trino.open_queries(MAINTENANCE_USER)
                return [query for query in queries if query["session"]["user"] not in (MAINTENANCE_USER, NODE_USER)]

            def _check_cluster(self):
                reason = self._obstacle()
                if not reason and time.monotonic() >= self._check_workers_at:
                    reason = self._lacks_workers()
                    self._check_workers_at = time.monotonic() + WORKER_CHECK_SECONDS
                if reason:
                    raise StopError(reason)
        EOF
        cat >starburst_node/maintenance/tables.py <<'EOF'


        from __future__ import annotations

        import math
        import re
        from collections.abc import Callable, Iterable, Iterator
        from dataclasses import dataclass
        from itertools import groupby
        from operator import itemgetter
        from typing import Any

        from starburst_node.errors import NodeError
        from starburst_node.own_queries import QueryError
        from starburst_node.preload.warming import BUILT_IN_SCHEMAS, Query
        from starburst_node.render.catalogs import quoted


        SMALL_MB = 32

        MOST_FILES = 8

        BATCH_PARTITIONS = 50
        BATCH_BYTES = 10 * 2**30

        SAMPLES = 4
        DAY_SECONDS = 86400

        UNIQUE_FOLDER = re.compile("-[0-9a-f]{32}$")
        OTHER_SCHEMES = "^s3[an]:"

        DATA_PATHS = ("write.data.path", "write.object-storage.path", "write.folder-storage.path")


        @dataclass(frozen=True, order=True)
        class Table:
            catalog: str
            schema: str
            name: str

            def __str__(self):
                return f"{self.catalog}.{self.schema}.{self.name}"

            def sql(self, suffix= ""):
                return ".".join(map(quoted, (self.catalog, self.schema, self.name + suffix)))


        @dataclass(frozen=True)
        class History:


            snapshots: int
            last: float | None
            compacted: float | None


        @dataclass(frozen=True)
        class Folders:
            own: str

            of_data: list[str]


        def catalogs(query, connector= "iceberg"):
            listing = f"SELECT catalog_name FROM system.metadata.catalogs WHERE connector_name = {_texts([connector])}"
            return [row[0] for row in query(listing)]


        def in_catalog(query, catalog, has_schema):

            schemas = [row[0] for row in query(f"SHOW SCHEMAS FROM {quoted(catalog)}") if row[0] not in BUILT_IN_SCHEMAS]
            return [table for schema in filter(has_schema, schemas) for table in in_schema(query, catalog, schema)]


        def in_schema(query, catalog, schema):
            listing = f"SELECT table_name FROM {quoted(catalog)}.system.iceberg_tables WHERE table_schema = {_texts([schema])}"
            return [Table(catalog, schema, row[0]) for row in query(listing)]


        def is_dropped(query, table):

            try:
                return table not in in_schema(query, table.catalog, table.schema)
            except QueryError:
                return False


        def history(query, table):
            [row] = query(
                "SELECT count(*), max(at), max(at) FILTER (WHERE operation = 'replace') "
                f"FROM (SELECT to_unixtime(committed_at) AS at, operation FROM {table.sql('$snapshots')})"
            )
            return History(*row)


        def compactions(query, table):

            files = table.sql("$files")
            is_partitioned = any(row[0] == "partition" for row in query(f"SHOW COLUMNS FROM {files}"))
            is_small = f"content = 0 AND file_size_in_bytes < {SMALL_MB << 20}"
            due = query(
                f"SELECT spec_id, max_by(file_path, data_sequence_number, {SAMPLES}) FILTER (WHERE content = 0), "
                f"if(bool_or(content > 0), sum(file_size_in_bytes), sum(file_size_in_bytes) FILTER (WHERE {is_small})) "
                f"FROM {files} GROUP BY spec_id{', partition' if is_partitioned else ''} "
                f"HAVING count_if(content = 0) > 0 AND greatest(count_if({is_small}), count_if(content > 0)) >= {MOST_FILES} "
                f"ORDER BY spec_id DESC, count_if({is_small} OR content > 0) DESC"
            )
            optimize = f"ALTER TABLE {table.sql()} EXECUTE optimize(file_size_threshold => '{SMALL_MB}MB')"
            if not is_partitioned:
                yield from [optimize] if due else []
                return

            for samples in _batches(due):
                names = query(f'SELECT DISTINCT "$partition" FROM {table.sql()} WHERE "$path" IN ({_texts(samples)})')
                if names:
                    yield f'{optimize} WHERE "$partition" IN ({_texts(row[0] for row in names)})'


        def _batches(partitions):

            for _, of_spec in groupby(partitions, key=itemgetter(0)):
                batch: list[str] = []
                count = size = 0
                for _, samples, of_partition in of_spec:
                    batch += samples
                    count, size = count + 1, size + of_partition
                    if size >= BATCH_BYTES or count == BATCH_PARTITIONS:
                        yield batch
                        batch, count, size = [], 0, 0
                if batch:
                    yield batch


        def check_deletes_are_read(query, table):

            if query(f"SELECT 1 FROM {table.sql('$files')} WHERE content = 2 LIMIT 1") and any(
                row[1].startswith("row(") for row in query(f"SHOW COLUMNS FROM {table.sql()}")
            ):
                raise NodeError("this release can misread the equality deletes of a table with a column of the type row")


        def expiry(query, table, days):






            snapshots, start = table.sql("$snapshots"), f"to_unixtime(current_timestamp) - {days * DAY_SECONDS}"
            log = table.sql("$metadata_log_entries")
            if query(
                f"SELECT 1 FROM {snapshots} WHERE parent_id IS NULL AND to_unixtime(committed_at) > {start} "
                f"AND committed_at <= (SELECT min(timestamp) FROM {log}) "
                f"AND (SELECT to_unixtime(min(committed_at)) FROM {snapshots}) <= {start} LIMIT 1"
            ):
                raise NodeError(
                    f"no file is deleted for up to {days} days, because the metadata log no longer shows which snapshot "
                    "CREATE OR REPLACE has replaced. If that recurs, raise the catalog's iceberg.max-previous-versions"
                )
            ends = (
                f"SELECT snapshot_id, lead(committed_at) OVER (ORDER BY committed_at) FROM {snapshots}",
                f"SELECT parent_id, committed_at FROM {snapshots}",
                f"SELECT latest_snapshot_id, lead(timestamp) OVER (ORDER BY timestamp) FROM {log}",
            )
            [[age]] = query(
                f"SELECT to_unixtime(current_timestamp) - min(to_unixtime(committed_at)) FROM {snapshots} "
                f"JOIN ({' UNION ALL '.join(ends)}) ends (snapshot_id, ended) USING (snapshot_id) "
                f"WHERE ended IS NULL OR to_unixtime(ended) > {start}"
            )

            return _deletion(table, "expire_snapshots", max(days * DAY_SECONDS, math.ceil((age or 0) + DAY_SECONDS / 96)))


        def orphan_removal(table, days):
            return _deletion(table, "remove_orphan_files", days * DAY_SECONDS)


        def _deletion(table, procedure, seconds):
            return f"ALTER TABLE {table.sql()} EXECUTE {procedure}(retention_threshold => '{seconds}s')"


        def folders_of(query, table):
            paths = [value for key, value in _properties(query, table).items() if key in DATA_PATHS]
            of_data = [re.sub(OTHER_SCHEMES, "s3:", path).rstrip("/") for path in paths]
            return Folders(_metadata_file(query, table).rsplit("/", 2)[0], of_data)


        def _properties(query, table):
            return dict(query(f"SELECT key, value FROM {table.sql('$properties')}"))


        def _metadata_file(query, table):
            [[file]] = query(f"SELECT max_by(file, timestamp) FROM {table.sql('$metadata_log_entries')}")
            return re.sub(OTHER_SCHEMES, "s3:", file)


        def check_owns_its_files(query, table, folders):

            properties = _properties(query, table)
            if properties.get("gc.enabled", "true").lower() != "true":
                raise NodeError("no file is deleted, because the table's gc.enabled is false")
            if table not in folders:
                raise NodeError("the table is gone")
            own = folders[table].own
            inside = [other for other, its in folders.items() if any(_is_inside(one, own) for one in (its.own, *its.of_data))]
            for other in inside:
                if other != table and not _is_alias(query, table, other):
                    raise NodeError(f"no file is deleted, because {other} is in the same folder")

            data = re.sub(OTHER_SCHEMES, "s3:", properties.get("write.data.path", own)).rstrip("/")
            path = f"regexp_replace(data_file.file_path, '{OTHER_SCHEMES}', 's3:')"
            is_own = " OR ".join(f"starts_with({path}, {_texts([f'{one}/'])})" for one in (own, data))
            if found := query(f"SELECT {path} FROM {table.sql('$all_entries')} WHERE NOT ({is_own}) LIMIT 1"):
                raise NodeError(f"no file is deleted, because it has files outside its folder, such as {found[0][0]}")
            return inside


        def _is_inside(folder, of_table):
            return folder == of_table or f"{folder}/".startswith((f"{of_table}/data/", f"{of_table}/metadata/"))


        def _is_alias(query, table, other):

            has_same_name = (other.schema, other.name) == (table.schema, table.name)
            return has_same_name and _metadata_file(query, table) == _metadata_file(query, other)


        def _texts(texts):
            return ", ".join(quoted(text, "'") for text in texts)
        EOF
  NodeScript7I:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/node.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import json
        import threading
        from collections.abc import Iterator
        from dataclasses import asdict, dataclass
        from pathlib import Path

        from starburst_node import engines, paths
        from starburst_node.constants import DEGRADED_STATUS, LOG_TAG_COUNT, LOG_TAG_PREFIX, READY_STATUS, STATUS_TAG
        from starburst_node.engines.base import Engine
        from starburst_node.errors import NodeError
        from starburst_node.facts import Place, Slot
        from starburst_node.render import log_excerpt
        from starburst_node.settings import CoordinatorSettings, TrinoSettings
        from starburst_node.system import files, launcher, waiting
        from starburst_node.system.aws import Aws
        from starburst_node.system.log import log, redact
        from starburst_node.system.metadata import Metadata
        from starburst_node.system.trino import Trino

        CONSOLE_LINES = 50
        BOOTING = "booting"

        UNREPORTED = "unreported"
        CANCELED = "boot-canceled"
        SERVING = "serving"
        BOOTED_FILE = "booted"
        CLUSTER_FILE = "cluster.json"
        _TAGGING = threading.Lock()


        @contextlib.contextmanager
        def tolerated(consequence):

            try:
                yield
            except (NodeError, OSError) as error:
                log.info("%s: %s", consequence, error)


        @dataclass
        class Node:
            aws: Aws
            metadata: Metadata
            home: Path = paths.HOME
            console: Path = Path("/dev/console")

            step: str = "start"

            status: str = READY_STATUS

            @property
            def is_booted(self):
                return files.read(self.home / BOOTED_FILE) == self.aws.instance

            @property
            def serves_while_booting(self):

                return (paths.RUN / SERVING).exists() and not self.is_booted

            def begin_serving(self):

                (paths.RUN / SERVING).touch()

            @property
            def is_boot_canceled(self):
                return (paths.RUN / CANCELED).exists()

            def cancel_boot(self):

                (paths.RUN / CANCELED).touch()

            def begin(self, step):
                self.step = step
                log.info("step: %s", step)

            def report(self, status):

                self.status = status
                self._show()

            def report_problem(self, source, problem):

                if files.read(file := paths.RUN / f"{source}.problem") != problem:
                    files.write(file, problem, reader="root")
                    if self.status == READY_STATUS:
                        self._show()

            def repeat_lost_report(self):

                if (paths.RUN / UNREPORTED).exists() and not self.serves_while_booting:
                    self._set_tag()

            def problems(self):
                return "; ".join(filter(None, map(files.read, sorted(paths.RUN.glob("*.problem")))))

            def _full_status(self):
                problems = self.problems()
                return redact(DEGRADED_STATUS + problems if problems and self.status == READY_STATUS else self.status)

            def _show(self):

                if self.status == READY_STATUS and self.serves_while_booting:
                    return
                status = self._full_status()
                log.info("status: %s", status)
                self._write_to_console([status])

                with tolerated("the status tag was not set"):
                    self._set_tag()

            def _set_tag(self):

                with _TAGGING:
                    try:
                        self.aws.tag(STATUS_TAG, self._full_status())
                    except NodeError:
                        with contextlib.suppress(OSError):
                            (paths.RUN / UNREPORTED).touch()
                        raise
                    (paths.RUN / UNREPORTED).unlink(missing_ok=True)

            def keep_end_of_log(self, text):

                lines = log_excerpt.last_lines(redact(text), CONSOLE_LINES)
                self._write_to_console(lines)

                for count in (LOG_TAG_COUNT, 1):
                    with tolerated("the last log lines were not saved in tags"):
                        self.aws.tags({f"{LOG_TAG_PREFIX}{at}": line for at, line in enumerate(lines[-count:])})
                        return

            def _write_to_console(self, lines):
                with contextlib.suppress(OSError), self.console.open("a") as console:
                    console.writelines(f"starburst: {line}\n" for line in lines)

            def signal(self, status):

                with tolerated(f"CloudFormation did not accept the signal {status}"):
                    self.aws.signal(status)
                    return True
                return False

            def signal_boot(self, status):

                with tolerated("the Auto Scaling groups were not read"):
                    if self.aws.has_newer_group():
                        return False
                return self.signal(status)

            def ask_for_replacement(self, retry_seconds= 0):
                with tolerated("this node was not marked unhealthy in its Auto Scaling group"):
                    waiting.retry(self.aws.set_unhealthy, retry_seconds)


        @dataclass(frozen=True)
        class Cluster:


            place: Place
            engine: Engine

            slots: list[Slot]
            has_keys: bool

            @property
            def own_slot(self):
                return next((slot for slot in self.slots if slot.address == self.place.address), None)

            def save(self, home):
                files.write(home / CLUSTER_FILE, json.dumps(asdict(self), indent=2))

            @staticmethod
            def load(home):
                saved = json.loads(files.read(home / CLUSTER_FILE))
                slots = [Slot(**slot) for slot in saved["slots"]]
                place, engine = Place(**saved["place"]), engines.create(**saved["engine"])
                return Cluster(place, engine, slots, saved["has_keys"])

            def trino(self, settings):

                config = launcher.effective_properties()
                secret = config.get("internal-communication.shared-secret", "").strip()
                has_login = isinstance(settings, CoordinatorSettings) and settings.login
                https = (settings.https_port, settings.internal_tls, has_login)
                return Trino(self.engine, self.place.instance, self.place.address, settings.port, secret, *https)
        EOF
        cat >starburst_node/node_rules.py <<'EOF'


        import json
        import threading

        from starburst_node import paths
        from starburst_node.engines.base import Engine
        from starburst_node.render import access, prestodb_login
        from starburst_node.system import files

        FILE = paths.TRINO_ETC / access.NODE_RULES

        REFUSING = paths.RUN / "refuses-queries"

        DELAY = 2
        _writing = threading.Lock()


        def let_manage_catalogs(user):
            with _writing:
                of_limits = json.loads(files.read(FILE) or "{}").get(access.SESSION_RULES, ())
                files.write(FILE, access.catalog_rules(user, of_limits, takes_queries=not REFUSING.exists()), reader="presto")


        def refuse_queries(engine):

            files.write(REFUSING, "")
            if engine.has_one_access_control:
                files.write(FILE, prestodb_login.rules(takes_queries=False), reader="presto")
            else:
                let_manage_catalogs(access.NOBODY)
        EOF
        cat >starburst_node/own_queries.py <<'EOF'


        from __future__ import annotations

        import threading
        import time
        from collections.abc import Callable
        from contextlib import closing
        from typing import Any

        from starburst_node.constants import NODE_USER
        from starburst_node.errors import NodeError
        from starburst_node.system.trino import NO_ANSWER, Trino


        QUERY_SECONDS = 600


        class QueryError(NodeError):
            ''


        class OwnQueries:
            def __init__(self, trino):
                self.trino = trino
                self.submitted = 0
                self.completed = 0

                self.latest_ids: dict[str, str] = {}
                self._counting = threading.Lock()

            def execute(self, user, statement):

                self._count(submitted=1)
                try:
                    error = self.trino.execute(user, statement)
                except NO_ANSWER:

                    self._count(submitted=-1)
                    raise
                self._count(completed=1)
                return error

            def rows(
                self, sql, check_current, user= NODE_USER, seconds= QUERY_SECONDS
            ):

                check_current()
                with closing(self.trino.responses(user, sql)) as responses:

                    self.latest_ids[user] = next(responses)["id"]
                    self._count(submitted=1)
                    rows, deadline = [], time.monotonic() + seconds
                    try:
                        for response in responses:
                            if "error" in response:
                                raise QueryError(str(response["error"].get("message", "the query failed")))
                            rows += response.get("data", [])
                            check_current()
                            if time.monotonic() > deadline:
                                raise NodeError(f"a query did not end within {seconds // 60} minutes")
                    finally:
                        self._count(completed=1)
                return rows

            def _count(self, submitted= 0, completed= 0):
                with self._counting:
                    self.submitted += submitted
                    self.completed += completed
        EOF
        cat >starburst_node/package_cache.py <<'EOF'






        from __future__ import annotations

        import os
        import threading
        import time
        from collections.abc import Callable
        from enum import Enum, auto
        from pathlib import Path

        from starburst_node.constants import LONGEST_BOOT_SECONDS
        from starburst_node.errors import NodeError
        from starburst_node.facts import Download, S3Secrets
        from starburst_node.node import tolerated
        from starburst_node.render import encryption
        from starburst_node.settings import Settings, StorageSettings
        from starburst_node.system import downloads, files, s3, secrets
        from starburst_node.system.aws import Aws, age
        from starburst_node.system.log import log

        FOLDER = ".starburst-packages"

        ARCHIVE, CLAIM = "archive", "claim"

        CLAIM_SECONDS = 240
        POLL_SECONDS = 3
        REQUEST_SECONDS = 30

        TAKEN = ("PreconditionFailed", "ConditionalRequestConflict")


        class Step(Enum):


            UNPACK = auto()

            DOWNLOAD_FOR_ALL = auto()

            DOWNLOAD_AND_REPAIR = auto()
            DOWNLOAD = auto()


        class PackageCache:
            def __init__(self, aws, settings, keys):
                self._aws = aws
                self._settings = settings
                self._keys = keys
                self._folder = f"{FOLDER}/{settings.stack}"

                self._claimed: set[str] = set()
                self._may_claim = True

            def fetch(self, wanted, archive):

                origin = downloads.Downloads(self._aws, self._settings.mirror)
                if not self._keeps(wanted):
                    origin.fetch(wanted, archive)
                    return
                folder = f"{self._folder}/{wanted.sha256.lower()}"
                next_step = self._take(wanted, folder, archive)
                if next_step is not Step.UNPACK:
                    try:
                        origin.fetch(wanted, archive, in_ranges=next_step is Step.DOWNLOAD_FOR_ALL)
                    except NodeError:
                        self._release(folder)
                        raise
                    if next_step is not Step.DOWNLOAD:
                        self._store_in_background(wanted, folder, archive)

            def release_claims(self):

                self._may_claim = False
                for folder in list(self._claimed):
                    self._release(folder)

            def remove(self):
                self._run("s3", "rm", "--recursive", self._uri(f"{self._folder}/"))

            def _keeps(self, wanted):

                is_public = downloads.shown(wanted.uri) == wanted.uri
                return bool(wanted.sha256) and is_public and not (self._settings.mirror or wanted.uri.startswith("s3://"))

            def _take(self, wanted, folder, archive):

                deadline = time.monotonic() + CLAIM_SECONDS
                with tolerated(f"{wanted.name} is not taken from the root mount"):
                    while ARCHIVE not in (found := self._objects(folder)):
                        if CLAIM not in found and self._claim(folder):
                            return Step.DOWNLOAD_FOR_ALL
                        if CLAIM in found and age(found[CLAIM].modified) >= 2 * CLAIM_SECONDS:
                            return Step.DOWNLOAD_AND_REPAIR
                        if time.monotonic() >= deadline or (CLAIM in found and age(found[CLAIM].modified) >= CLAIM_SECONDS):
                            raise NodeError("no other node has stored it in time")
                        time.sleep(POLL_SECONDS)

                    if found[ARCHIVE].size // 2**20 > files.free_mib(archive.parent) // 2:
                        return Step.DOWNLOAD_AND_REPAIR
                    log.info("fetching %s from the root mount", wanted.name)
                    self._copy(self._uri(f"{folder}/{ARCHIVE}"), str(archive))
                    with tolerated("the archive in the root mount was changed"):
                        downloads.verify(wanted, archive)
                        return Step.UNPACK
                    archive.unlink()
                    return Step.DOWNLOAD_AND_REPAIR
                return Step.DOWNLOAD

            def _objects(self, folder):
                listed = s3.list_folder(self._aws, self._settings, self._keys(), folder, 10, REQUEST_SECONDS)
                return {file.key.rpartition(f"{folder}/")[2]: file for file in listed}

            def _claim(self, folder):
                if not self._may_claim:
                    raise NodeError("the boot has failed")
                key = f"{self._settings.folder}/{folder}/{CLAIM}".removeprefix("/")
                options = (f"--bucket={self._settings.bucket}", f"--key={key}", *encryption.of_cli(self._settings))
                try:
                    self._run("s3api", "put-object", "--if-none-match=*", *options)
                except NodeError as error:
                    if any(code in str(error) for code in TAKEN):
                        return False
                    raise
                self._claimed.add(folder)
                return True

            def _store_in_background(self, wanted, folder, archive):

                upload = archive.with_suffix(".upload")
                upload.unlink(missing_ok=True)
                os.link(archive, upload)

                def store():
                    try:
                        self._copy(str(upload), self._uri(f"{folder}/{ARCHIVE}"), *encryption.of_transfer(self._settings))
                        self._claimed.discard(folder)
                    except NodeError as error:
                        log.info("%s was not stored in the root mount: %s", wanted.name, error)
                        self._release(folder)
                    upload.unlink()


                threading.Thread(target=store, daemon=False).start()

            def _release(self, folder):

                if folder not in self._claimed:
                    return
                self._claimed.discard(folder)
                with tolerated("other nodes may wait for this one's download"):
                    self._run("s3", "rm", self._uri(f"{folder}/{CLAIM}"))

            def _uri(self, path):
                return f"{self._settings.root}/{path}"

            def _copy(self, *arguments):
                self._run("s3", "cp", "--only-show-errors", *arguments, timeout=LONGEST_BOOT_SECONDS)

            def _run(self, *arguments, timeout= REQUEST_SECONDS):
                s3.run(self._aws, self._settings, self._keys(), timeout, *arguments)


        def remove_with_stack(aws, settings):

            is_deleted = aws.resource(settings.resource)["ResourceStatus"] == "DELETE_IN_PROGRESS"
            if is_deleted and isinstance(settings, StorageSettings):
                PackageCache(aws, settings, lambda: secrets.of_s3(aws, settings)).remove()
        EOF
        mkdir starburst_node/packages
        cat >starburst_node/packages/alluxio-client.txt <<'EOF'
        # The metastore's client for tables at alluxio://. Maven Central has none of 2.9.4.
        https://repo1.maven.org/maven2/org/alluxio/alluxio-shaded-client/2.9.3/alluxio-shaded-client-2.9.3.jar adaff4fb8daf23d542719e6974e4146af686657cf4172b08fc6500a8037be754
        EOF
        cat >starburst_node/packages/alluxio.txt <<'EOF'
        # Default Alluxio package: URI and SHA-256. Upstream publishes no checksum; this one is from Homebrew's formula.
        https://downloads.alluxio.io/downloads/files/2.9.4/alluxio-2.9.4-bin.tar.gz 21ec1fbe838a998d3bfd1072b07fbcac0919052c810df49d006f89b52d471b4b
        EOF
        cat >starburst_node/packages/engines.txt <<'EOF'
        # The query engines, and what each of their releases needs and supports. The plugin and the nodes both read this table.
        # Sources: the engines' release notes and source code.
        #
        # engine NAME TITLE PATTERN
        # The pattern is the start of a file name, up to the release number. `*` is `server` in the archive's name, which the
        # plugin sees, and `main` in the name of a jar, which the node sees. The first match counts.
        # Starburst is PrestoSQL before its release 354, and Trino from then on.
        engine trino Trino trino-*-
        engine prestodb PrestoDB presto-*-0.
        engine prestosql PrestoSQL presto-*-

        # All other rows are KIND VALUE RELEASES..., where releases are ENGINE, ENGINE:FIRST- or ENGINE:FIRST-LAST.
        java 11 prestodb:0-294
        java 17 prestodb:295- prestosql trino:0-425
        java 21 trino:426-446
        java 25 trino:447-

        # Server archive checksums. Source: Homebrew's formula.
        sha256 4f3978428f26f36398c94b85a3e03b5301394919c8a4271b497b0fcd1698d0cb trino:483-483
        sha256 4b2d05f2e52fcc156b2f137cabc886353e5dde782d12bf71e290ffc13463b81a trino:484-484

        # File systems enabled for catalogs on S3.
        file-system hadoop trino:458-463
        file-system alluxio trino:464-481
        file-system native-s3 trino:464-

        # Capabilities that inputs need. Workers of Trino 477 and 478 cannot register over TLS.
        capability passwords trino prestodb
        capability oidc trino
        capability access-control trino
        capability ldap-groups trino:475-
        capability query-log trino
        capability internal-tls trino:0-476 trino:479-
        capability exchange trino
        capability spill trino
        # With spooling, Trino 476 can run out of memory (trinodb/trino#25999).
        capability spooling trino:477-
        # Before 483, `optimize` can corrupt a table that has NULL in a NOT NULL column.
        capability maintenance trino:483-
        capability openmetrics trino
        # Older releases of PrestoDB cache a file by its path alone, so an overwritten file stays stale.
        capability file-cache trino:464- prestodb:288-
        capability delta trino prestodb
        capability iceberg-glue trino prestodb
        capability iceberg-rest trino prestodb:288-
        # MySQL Connector/J 5.1 does not check the server's name.
        capability mysql-verify trino

        # Capabilities that change the configuration or the calls of a node.
        capability percent-of-heap trino:476-
        capability certificate-reload trino prestosql
        capability sni-host-check prestodb:287-
        capability live-catalogs trino:476-
        capability alluxio-client trino:0-481 prestosql
        capability s3-application-id trino:468-
        capability s3-cross-region-access trino:476-
        capability metastore-read-timeout trino:460-
        capability sigv4-security trino:477-
        capability s3-auth-type trino:483-
        # Workers register at /v1/announce, and no longer through `discovery.http-client`.
        capability announce trino:477-
        capability hkdf-token-key trino:480-
        # The coordinator sets how many workers cache a file, and no longer each catalog.
        capability scheduler-preferred-hosts trino:481-
        capability nested-equality-deletes trino:484-
        # All catalogs of a node share one file cache.
        capability shared-file-cache trino:484-
        EOF
        cat >starburst_node/packages/metastore.txt <<'EOF'
        # Hive metastore files from Maven Central: one URI and SHA-256 per line.
        # The archive brings Guava 19 and Derby 10.10; both are deleted from its lib/ before the jars are added.
        https://repo1.maven.org/maven2/org/apache/hive/hive-standalone-metastore/3.1.3/hive-standalone-metastore-3.1.3-bin.tar.gz 83ddf76717eeb789091d845c069a631c25cad561c3d31ec0843a1ddf21f29409
        https://repo1.maven.org/maven2/org/apache/hadoop/hadoop-client-api/3.3.6/hadoop-client-api-3.3.6.jar f3d2347a6e1c6885d5bcfd4f60c3ac3810ec11068fc161e04329baabf412d963
        https://repo1.maven.org/maven2/org/apache/hadoop/hadoop-client-runtime/3.3.6/hadoop-client-runtime-3.3.6.jar 15f01bc804294df06d2effc87de363a83cf589f50558bdbf48f72541ad8de854
        https://repo1.maven.org/maven2/org/apache/hadoop/hadoop-aws/3.3.6/hadoop-aws-3.3.6.jar fba9eb73e6f0f5458355627fe095f5124705d4048551f4d6aa4084777b824c13
        https://repo1.maven.org/maven2/com/google/guava/guava/31.0.1-jre/guava-31.0.1-jre.jar d5be94d65e87bd219fb3193ad1517baa55a3b88fc91d21cf735826ab5af087b9
        https://repo1.maven.org/maven2/com/google/guava/failureaccess/1.0.1/failureaccess-1.0.1.jar a171ee4c734dd2da837e4b16be9df4661afab72a41adaf31eb84dfdaf936ca26
        https://repo1.maven.org/maven2/org/postgresql/postgresql/42.7.4/postgresql-42.7.4.jar 188976721ead8e8627eb6d8389d500dccc0c9bebd885268a3047180274a6031e
        https://repo1.maven.org/maven2/com/mysql/mysql-connector-j/8.4.0/mysql-connector-j-8.4.0.jar d77962877d010777cff997015da90ee689f0f4bb76848340e1488f2b83332af5
        https://repo1.maven.org/maven2/org/apache/derby/derby/10.14.2.0/derby-10.14.2.0.jar 2c40eb581e5221ab33c7c796979b49ce404e7e393357c58f7bcdb30a09efca72
        https://repo1.maven.org/maven2/commons-logging/commons-logging/1.2/commons-logging-1.2.jar daddea1ea0be0f56978ab3006b8ac92834afeefbd9b7e4e6316fca57df0fa636
        https://repo1.maven.org/maven2/com/amazonaws/aws-java-sdk-bundle/1.12.367/aws-java-sdk-bundle-1.12.367.jar 5e51f896c86c922c254c0184d91a1957929d12c3f1d6fe17aae65909230bc125
        https://repo1.maven.org/maven2/org/slf4j/slf4j-api/1.7.36/slf4j-api-1.7.36.jar d3ef575e3e4979678dc01bf1dcce51021493b4d11fb7f1be8ad982877c16a1c0
        https://repo1.maven.org/maven2/commons-cli/commons-cli/1.2/commons-cli-1.2.jar e7cd8951956d349b568b7ccfd4f5b2529a8c113e67c32b028f52ffda371259d9
        https://repo1.maven.org/maven2/commons-codec/commons-codec/1.15/commons-codec-1.15.jar b3e9f6d63a790109bf0d056611fbed1cf69055826defeb9894a71369d246ed63
        https://repo1.maven.org/maven2/com/lmax/disruptor/3.3.7/disruptor-3.3.7.jar d5135e76ee238c2f3a5da905115de15ca4c1f1338a3c8869d6947cf108acdb9c
        https://repo1.maven.org/maven2/commons-collections/commons-collections/3.2.2/commons-collections-3.2.2.jar eeeae917917144a68a741d4c0dff66aa5c5c5fd85593ff217bced3fc8ca783b8
        EOF
        cat >starburst_node/packages/partitions.txt <<'EOF'
        # The partitions other than `aws`: REGION-PREFIX NAME DNS-SUFFIX. A test compares them with the AWS SDK's table.
        cn- aws-cn amazonaws.com.cn
        eu-isoe- aws-iso-e cloud.adc-e.uk
        eusc- aws-eusc amazonaws.eu
        us-gov- aws-us-gov amazonaws.com
        us-iso- aws-iso c2s.ic.gov
        us-isob- aws-iso-b sc2s.sgov.gov
        us-isof- aws-iso-f csp.hci.ic.gov
        EOF
        cat >starburst_node/packages/prestodb.txt <<'EOF'
        # Releases of PrestoDB with a known checksum: URI and SHA-256. Nodes install the first if the stack names none.
        https://repo1.maven.org/maven2/com/facebook/presto/presto-server/0.287/presto-server-0.287.tar.gz c16ef78d56820a16fec6918a439b26121a78eb3cc50fdcd7bee93a1211347f8f
        # Source: Homebrew's formula.
        https://repo1.maven.org/maven2/com/facebook/presto/presto-server/0.296/presto-server-0.296.tar.gz 3c009ed344c4d903df169893fffcc03d6b2f813894c6e94aa9179a4ddd250821
        EOF
        cat >starburst_node/packages/pyhive.txt <<'EOF'
        # Superset's driver for PrestoDB and PrestoSQL, and its one missing dependency: URI and SHA-256.
        https://files.pythonhosted.org/packages/f6/ec/5c658b3a4d99a6d9145030cc8e003c3f7efc668d866e88544812ab0af310/PyHive-0.7.0.tar.gz 585beff9578a61b99aed47140fec97e26323e8c685a5b5d0c8550a8ebf8a24e0
        https://files.pythonhosted.org/packages/da/71/ae30dadffc90b9006d77af76b393cb9dfbfc9629f339fc1574a1c52e6806/future-1.0.0-py3-none-any.whl 929292d34f5872e70396626ef385ec22355a1fae8ad29e1a734c3e43f9fbc216
        EOF
        cat >starburst_node/packages/reserved.txt <<'EOF'
        # Properties and files that a configuration folder cannot override. The preview lists those that a folder sets.
        # All its other lines take effect.
        #
        # Columns: when they are reserved, the input to use instead or `-`, and their names. `*` matches any suffix.
        always - coordinator discovery.uri discovery-server.enabled node.id node.data-dir node.internal-address
        always - etc/starburst-node/*
        https presto.https etc/tls.pem
        login presto.authentication http-server.authentication.type http-server.authentication.allow-insecure-over-http
        login presto.authentication password-authenticator.config-files web-ui.authentication.type
        oidc presto.authentication.oidc.issuer http-server.authentication.oauth2.issuer
        oidc presto.authentication.oidc.clientId http-server.authentication.oauth2.client-id
        oidc presto.authentication.oidc.clientSecretArn http-server.authentication.oauth2.client-secret
        oidc presto.authentication.oidc.principalField http-server.authentication.oauth2.principal-field
        oidc presto.authentication.oidc.scopes http-server.authentication.oauth2.scopes
        oidc - http-server.authentication.oauth2.oidc.*
        EOF
        cat >starburst_node/packages/superset.txt <<'EOF'
        # The packages of Superset, with security fixes up to the day in boot/superset.py. Exact versions also work if yanked.
        alembic==1.18.4
        amqp==5.3.1
        annotated-types==0.7.0
        apache-superset==6.1.0
        apache-superset-core==0.1.0
        apispec==6.10.0
        apsw==3.53.1.0
        async-timeout==5.0.1
        attrs==26.1.0
        babel==2.18.0
        backoff==2.2.1
        backports-zstd==1.5.0
        bcrypt==5.0.0
        billiard==4.2.4
        blinker==1.9.0
        bottleneck==1.6.0
        brotli==1.2.0
        cachelib==0.14.0
        cachetools==7.1.1
        cattrs==26.1.0
        celery==5.6.3
        certifi==2026.4.22
        cffi==2.0.0
        charset-normalizer==3.4.7
        click==8.3.3
        click-didyoumean==0.3.1
        click-option-group==0.5.9
        click-plugins==1.1.1.2
        click-repl==0.3.0
        colorama==0.4.6
        cron-descriptor==2.0.8
        croniter==6.2.2
        cryptography==46.0.7
        defusedxml==0.7.1
        deprecated==1.3.1
        deprecation==2.1.0
        dnspython==2.8.0
        email-validator==2.3.0
        et-xmlfile==2.0.0
        flask==3.1.3
        flask-appbuilder==5.3.1
        flask-babel==4.0.0
        flask-caching==2.4.0
        flask-compress==1.24
        flask-cors==6.1.0
        flask-jwt-extended==4.7.4
        flask-limiter==3.12
        flask-login==0.6.3
        flask-migrate==3.1.0
        flask-session==0.8.0
        flask-sqlalchemy==3.0.5
        flask-talisman==1.1.0
        flask-wtf==1.3.0
        geographiclib==2.1
        geopy==2.5.0
        google-auth==2.52.0
        greenlet==3.1.1
        gunicorn==27.0.1
        h11==0.16.0
        hashids==1.3.1
        holidays==0.96
        humanize==4.15.0
        idna==3.15
        invoke==3.0.3
        isodate==0.7.2
        itsdangerous==2.2.0
        jinja2==3.1.6
        jsonpath-ng==1.8.0
        jsonschema==4.26.0
        jsonschema-specifications==2025.9.1
        kombu==5.6.2
        limits==5.8.0
        lz4==4.4.5
        mako==1.4.3
        markdown==3.11.5
        markdown-it-py==4.4.0
        markupsafe==3.0.3
        marshmallow==3.26.2
        marshmallow-sqlalchemy==1.5.0
        marshmallow-union==0.1.15.post1
        mdurl==0.1.2
        msgpack==1.0.8
        msgspec==0.21.1
        nh3==0.2.22
        numpy==1.26.4
        odfpy==1.4.1
        openpyxl==3.1.5
        ordered-set==4.1.0
        orjson==3.11.9
        outcome==1.3.0.post0
        packaging==26.2
        pandas==2.1.4
        paramiko==5.0.0
        parsedatetime==2.6
        pgsanity==0.3.0
        pillow==12.3.0
        platformdirs==4.9.6
        polyline==2.0.4
        prison==0.2.1
        prompt-toolkit==3.0.52
        pyarrow==18.1.0
        pyasn1==0.6.5
        pyasn1-modules==0.4.2
        pycparser==3.0
        pydantic==2.13.4
        pydantic-core==2.46.4
        pygeohash==3.2.2
        pygments==2.21.1
        pyjwt==2.15.1
        pynacl==1.6.2
        pyopenssl==26.2.0
        pyparsing==3.3.2
        pysocks==1.7.1
        python-dateutil==2.9.0.post0
        python-dotenv==1.2.5
        pytz==2026.2
        pyxlsb==1.0.10
        pyyaml==6.0.3
        redis==5.3.1
        referencing==0.37.0
        requests==2.34.2
        requests-cache==1.3.2
        rich==13.9.4
        rpds-py==0.30.0
        selenium==4.44.0
        shillelagh==1.4.4
        simplejson==4.1.1
        six==1.17.0
        slack-sdk==3.41.0
        sniffio==1.3.1
        sortedcontainers==2.4.0
        sqlalchemy==1.4.54
        sqlalchemy-utils==0.42.1
        sqlglot==28.10.1
        sshtunnel==0.4.0
        tabulate==0.10.0
        trino==0.337.0
        trio==0.33.0
        trio-websocket==0.12.2
        typing-extensions==4.15.0
        typing-inspection==0.4.2
        tzdata==2026.2
        tzlocal==5.3.1
        url-normalize==3.0.0
        urllib3==2.8.1
        vine==5.1.0
        watchdog==6.0.0
        wcwidth==0.7.0
        websocket-client==1.9.0
        werkzeug==3.1.9
        wrapt==2.1.2
        wsproto==1.3.2
        wtforms==3.2.2
        wtforms-json==0.3.5
        xlrd==2.0.2
        xlsxwriter==3.0.9
        zstandard==0.25.0
        EOF
        cat >starburst_node/packages/trino.txt <<'EOF'
        # The engine of nodes without `presto.version` and `presto.packageUri`: URI and SHA-256.
        https://repo1.maven.org/maven2/io/trino/trino-server/476/trino-server-476.tar.gz cfd5accde17e8ebd251eeeb78aed1f490e77bb3a164d95a0f454bf8a7c1cbd3f
        EOF
        cat >starburst_node/packages/workarounds.txt <<'EOF'
        # What nodes do about the engines' bugs that give wrong results or lose data. A user's own property wins.
        #
        # KIND VALUE ISSUE RELEASES..., with releases as in `engines.txt`. The last one is the last with the bug.
        # The issue is in the engine's repository, and `-` if it has none. The kinds are:
        #   server      a property of coordinators
        #   CONNECTORS  a property of these connectors' catalogs
        #   a guard     a class of the folder `guards`, under its name in `presto.disabledGuards`

        # `PRE_AGGREGATE` is slower, and `SINGLE_STEP` keeps all values of a group on one worker.
        server optimizer.distinct-aggregations-strategy=MARK_DISTINCT 29095 trino:454-483
        server optimizer.push-aggregation-through-outer-join=false 30989 trino:0-483
        server fault-tolerant-execution-adaptive-join-reordering-enabled=false 26264 trino:457-476
        iceberg,lakehouse iceberg.incremental-refresh-enabled=false 30990,31257 trino:451-483
        # Threads share one buffer for the hash of a decimal, so rows reach the wrong bucket's worker.
        iceberg,lakehouse iceberg.bucket-execution=false 31457 trino:481-483
        hive,delta_lake,hudi,lakehouse parquet.use-column-index=false 30906 trino:400-483
        # Trino keeps a table's snapshot even if another program has created the table again.
        delta_lake,lakehouse delta.metadata.cache-ttl=0s 13737 trino:400-

        # By position, a file with another order of columns gives wrong values. Trino and Hive use the names.
        hive-hadoop2 hive.parquet.use-column-names=true - prestodb prestosql
        # PrestoDB lacks the hash of `bucketing_version=2`, Hive 3's default, so filters and joins would miss most rows.
        hive-hadoop2 hive.ignore-table-bucketing=true 25148 prestodb

        cache-keys CacheFileSystemFactory 29184 trino:440-483
        optimizer-rules SimplifyContinuousInValues 31068 trino:452-483
        optimizer-rules RemoveRedundantSwitchClauses 31065,31081 trino:450-481
        optimizer-rules RemoveRedundantMatchClauses 31065,31081 trino:482-483
        optimizer-rules ReplaceRedundantJoinWithSource 30988 trino:400-483
        cache-keys YoungFiles - prestodb
        hive-columns HiveColumns - trino prestodb prestosql
        hive-columns HiveValues - trino prestodb prestosql
        table-folders TableFolders - trino:440-
        table-folders NestedFolders - trino:440-
        table-folders SharedFiles - trino:460-
        table-folders ExternalPartitions - trino:440-
        table-folders TracingFileSystemFactory - trino:440-
        table-folders OrphanFiles - prestodb
        repeated-commits RepeatedCommits 31246 trino:455-483
        deletion-vectors DeletionVectors 30343,30985,31252,31253 trino:454-483
        # PrestoDB 0.297 has version 2 of the AWS SDK for Glue, which `GlueCommits` does not extend.
        iceberg-commits GlueCommits - prestodb:287-296
        iceberg-commits ConcurrentDeletes - prestodb:287-296
        iceberg-commits ReadOnlyIceberg - prestodb:0-286 prestodb:297- prestosql
        transactional-tables TransactionalTables - prestodb
        hive-buckets HiveBuckets 25148 prestodb
        partition-projection PartitionProjection - prestodb
        parquet-types PrimitiveField 27208 prestodb
        iceberg-evolution RenamedFields - prestodb
        iceberg-evolution PartitionColumns 28147 prestodb
        iceberg-updates UpdatedTimes - prestodb
        parquet-types Uuids 28513 prestodb:290-
        text-filters TextFilters - prestodb

        # Not bugs, but limits of access that the engines cannot express.
        read-only-glue GlueWrites - trino prestodb prestosql
        grants GrantedLocations - trino
        grants AccessRules - trino
        EOF
        cat >starburst_node/partitions.py <<'EOF'


        from __future__ import annotations

        from starburst_node import tables

        DEFAULT_SUFFIX = "amazonaws.com"


        def suffixes():
            return [DEFAULT_SUFFIX, *(suffix for _, _, suffix in tables.rows("partitions"))]


        def s3_endpoint(region):
            matching = (suffix for prefix, _, suffix in tables.rows("partitions") if region.startswith(prefix))
            return f"https://s3.{region}.{next(matching, DEFAULT_SUFFIX)}"


        def is_of_aws(url):
            return any(f".{suffix}" in url for suffix in suffixes())
        EOF
        cat >starburst_node/paths.py <<'EOF'


        from pathlib import Path

        HOME = Path("/opt/starburst")
        TRINO = HOME / "presto"
        TRINO_ETC = TRINO / "etc"

        TRINO_DATA = HOME / "data"
        TRINO_UPLOADS = TRINO_DATA / "uploads"

        ACCESS_PLUGIN = TRINO / "plugin/starburst-access"
        KEYSTORE = TRINO_ETC / "tls.pem"
        S3_MAPPING = TRINO_ETC / "s3.json"

        OWN_ETC = "starburst-node"
        ALLUXIO = HOME / "alluxio"
        METASTORE = HOME / "metastore"
        SUPERSET = HOME / "superset"

        SUPERSET_CERTIFICATE = HOME / "superset.pem"

        DATA = Path("/var/lib/starburst")
        LOGS = Path("/var/log/starburst")

        RUN = Path("/run/starburst")

        PRELOADED = RUN / "preloaded-folders"
        RAMDISK = Path("/mnt/ramdisk")

        CACHE = HOME / "cache"

        TRUSTED = HOME / "trusted.pem"
        COMMAND = Path("/usr/local/bin/starburst-node")
        EOF
        mkdir starburst_node/preload
        cat >starburst_node/preload/__init__.py <<'EOF'

        EOF
  NodeScript7J:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/preload/loader.py <<'EOF'


        from __future__ import annotations

        import time
        from collections import Counter, defaultdict
        from collections.abc import Callable, Iterable, Mapping
        from dataclasses import dataclass
        from functools import partial

        from starburst_node.constants import MAX_PRELOAD_FILES, PRELOAD_FILL_PERCENT
        from starburst_node.errors import NodeError
        from starburst_node.node import tolerated
        from starburst_node.own_queries import OwnQueries
        from starburst_node.preload import routes, warming
        from starburst_node.preload.progress import Folder
        from starburst_node.render.alluxio import mount_point
        from starburst_node.render.catalogs import short_cause
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import alluxio
        from starburst_node.system.s3 import S3File

        LIST_SECONDS = 60

        LISTED_FILES_PER_SECOND = 100

        RELOAD_SECONDS = 900

        SLOWEST_BYTES_PER_SECOND = 5 * 2**20
        LONGEST_WARM_PAUSE = 3600
        NOT_WARM = "is not fully in Trino's cache"


        class OutdatedError(Exception):
            ''


        @dataclass(frozen=True)
        class Loader:


            settings: TrinoSettings
            folders: Mapping[str, Folder]

            workers: Mapping[str, int]

            catalogs: Mapping[str, int]
            list_folder: Callable[[str, int], list[S3File]]
            queries: OwnQueries

            check_current: Callable[[], None]

            def run(self):
                due = {name for name, folder in self.folders.items() if time.monotonic() >= folder.list_at}
                listed = {
                    name for name in due if self._attempt(self.folders[name], "cannot be listed", partial(self._list, name))
                }
                room = sum(self.workers.values()) * PRELOAD_FILL_PERCENT // 100
                for name, folder in self.folders.items():
                    refusal = _refusal(folder, room)
                    room -= 0 if refusal else folder.size
                    if name in listed and refusal:
                        folder.problem, folder.is_loaded, folder.loaded_bytes, folder.load_at = refusal, False, 0, 0
                    elif name in listed and self._attempt(folder, "is not loaded", partial(self._load, name)):
                        self._attempt(folder, NOT_WARM, partial(self._warm, folder))
                    if name in due:
                        folder.is_done = True
                        folder.list_at = time.monotonic() + max(LIST_SECONDS, len(folder.files) / LISTED_FILES_PER_SECOND)

            def _attempt(self, folder, consequence, step):
                self.check_current()
                try:
                    step()
                except NodeError as error:
                    self.check_current()
                    folder.problem = f"{consequence}: {short_cause(str(error))}"
                    return False
                return True

            def _list(self, name):
                folder = self.folders[name]
                try:
                    files = frozenset(self.list_folder(name, MAX_PRELOAD_FILES + 1))
                except NodeError:

                    folder.load_at = 0
                    raise
                if not files <= folder.files:
                    folder.load_at = folder.warm_at = folder.warm_attempts = 0
                folder.loaded_bytes = min(folder.loaded_bytes, sum(file.size for file in files & folder.files))
                folder.warm = {file: catalog for file, catalog in folder.warm.items() if file in files}
                folder.files, folder.size = files, sum(file.size for file in files)

            def _load(self, name):
                folder, began = self.folders[name], time.monotonic()
                if began < folder.load_at:
                    return
                path, before = f"{mount_point(self.settings)}/{name}", folder.loaded_bytes
                alluxio.start_load(path)
                try:
                    while (fetched := alluxio.load_progress(path)) is not None:
                        folder.loaded_bytes, spent = min(folder.size, before + fetched), time.monotonic() - began
                        if spent > RELOAD_SECONDS + folder.size / SLOWEST_BYTES_PER_SECOND:
                            raise NodeError("Alluxio's load job does not end")

                        time.sleep(min(15, spent / 4))
                        self.check_current()
                except Exception:
                    with tolerated("the load job was not stopped"):
                        alluxio.stop_load(path)
                    raise
                was_loaded, folder.is_loaded = folder.is_loaded, True
                folder.loaded_bytes, folder.load_at = folder.size, time.monotonic() + RELOAD_SECONDS
                if folder.problem:
                    folder.warm_at = 0
                if not (self.catalogs and folder.problem.startswith(NOT_WARM)):
                    folder.problem = ""
                if self.catalogs and not was_loaded:

                    time.sleep(routes.DELAY)

            def _warm(self, folder):
                if not self.catalogs or time.monotonic() < folder.warm_at:
                    return
                try:
                    self._read_new_files(folder)
                except NodeError:
                    folder.tables.clear()
                    _retry_later(folder)
                    raise
                folder.problem = ""
                _retry_later(folder)

            def _read_new_files(self, folder):
                query = partial(self.queries.rows, check_current=self.check_current)

                folder.tables = {prefix: table for prefix, table in folder.tables.items() if table.catalog in self.catalogs}
                folder.warm = {file: catalog for file, catalog in folder.warm.items() if catalog in self.catalogs}
                files = sorted(filter(warming.is_data, folder.files - folder.warm.keys()))
                why_not_found = "no readable table has the name of its folder"
                for catalog in self.catalogs:
                    try:
                        found = warming.find_tables(query, catalog, self.settings.bucket, _by_table(folder, files)[None])
                        folder.tables = {table.prefix: table for table in found} | folder.tables
                    except NodeError as error:
                        why_not_found = str(error)
                by_table = _by_table(folder, files)
                problem = why_not_found if by_table[None] else ""
                used: Counter[str] = sum((one.warm_bytes() for one in self.folders.values()), Counter())
                for table, own in by_table.items():
                    if table is None:
                        continue
                    if used[table.catalog] + sum(file.size for file in own) > self.catalogs[table.catalog]:
                        problem = f"the cache of the catalog {table.catalog} is too small"
                        continue
                    for file in warming.read(query, table, own, len(self.workers)):
                        folder.warm[file] = table.catalog
                        used[table.catalog] += file.size
                if problem:
                    raise NodeError(problem)


        def _refusal(folder, room):
            if len(folder.files) > MAX_PRELOAD_FILES:
                return f"has more than {MAX_PRELOAD_FILES} files"
            if folder.size > room:
                return f"does not fit: it has {folder.size >> 20} MiB, and {room >> 20} MiB are left"
            return "" if folder.size else "has no files"


        def _retry_later(folder):

            folder.warm_at = time.monotonic() + min(LONGEST_WARM_PAUSE, LIST_SECONDS * folder.warm_attempts**2)
            folder.warm_attempts += 1


        def _by_table(folder, files):

            groups: defaultdict[warming.Table | None, list[S3File]] = defaultdict(list)
            for file in files:
                parent = file.key.rpartition("/")[0]
                while parent and f"{parent}/" not in folder.tables:
                    parent = parent.rpartition("/")[0]
                groups[folder.tables.get(f"{parent}/")].append(file)
            return groups
        EOF
        cat >starburst_node/preload/progress.py <<'EOF'


        from __future__ import annotations

        from collections import Counter
        from collections.abc import Mapping
        from dataclasses import dataclass, field

        from starburst_node.preload.warming import Table
        from starburst_node.system.s3 import S3File


        @dataclass
        class Folder:


            files: frozenset[S3File] = frozenset()
            size: int = 0
            list_at: float = 0

            is_done: bool = False
            problem: str = ""


            is_loaded: bool = False
            loaded_bytes: int = 0
            load_at: float = 0


            tables: dict[str, Table] = field(default_factory=dict)
            warm: dict[S3File, str] = field(default_factory=dict)
            warm_at: float = 0
            warm_attempts: int = 0

            def warm_bytes(self):
                sizes: Counter[str] = Counter()
                for file, catalog in self.warm.items():
                    sizes[catalog] += file.size
                return sizes


        def percent(folders):

            return 100 * sum(one.loaded_bytes for one in folders.values()) // max(1, sum(one.size for one in folders.values()))


        def problems(folders):
            return [f"{name} {one.problem}".replace(";", ",") for name, one in folders.items() if one.problem]


        def summary(folders):

            done = sum(one.is_done for one in folders.values())
            return ";".join([f"{done}/{len(folders)} {percent(folders)}", *problems(folders)])
        EOF
        cat >starburst_node/preload/routes.py <<'EOF'






        from __future__ import annotations

        from collections.abc import Iterable
        from pathlib import Path

        from starburst_node import paths
        from starburst_node.constants import LIST_PORT
        from starburst_node.facts import Place
        from starburst_node.node import Cluster
        from starburst_node.render import catalogs, properties, s3_settings
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import alluxio, files, web
        from starburst_node.system.log import log
        from starburst_node.watch.duty import PollResult

        POLL_SECONDS = 2

        DELAY = 2 * POLL_SECONDS + 1


        def offer(home, place, folders):

            files.update(home / "public" / _page(place), ",".join(folders), reader="")


        def follow(settings, place):

            offered = web.answer(f"http://{place.client_address}:{LIST_PORT}/{_page(place)}", 3)
            folders = offered.split(",") if offered and is_generated() and alluxio.proxy_answers() else []
            read_through_alluxio(f"{settings.root}/{folder}" for folder in folders)
            return PollResult(folders, f"read {len(folders)} folders through Alluxio", POLL_SECONDS)


        def read_through_alluxio(locations):
            files.update(paths.PRELOADED, properties.lines(f"{location}/" for location in locations), reader="")


        def _page(place):

            return f"preloaded-{len(place.coordinators)}"


        def of_catalog(name, text, settings, cluster):

            text = s3_settings.without_preloading(text)
            if not is_generated():
                return text
            if setting := s3_settings.own_setting(text, settings):
                log.info("the catalog %s sets %s, so it bypasses Alluxio", name, setting)
                return s3_settings.without_alluxio(text)
            is_routed = settings.has_alluxio and cluster.engine.supports("s3-application-id")
            return s3_settings.with_preloading(text) if is_routed else text


        def is_generated():

            return files.read(paths.S3_MAPPING) == catalogs.NO_MAPPING
        EOF
        cat >starburst_node/preload/warming.py <<'EOF'


        from __future__ import annotations

        import re
        from collections.abc import Callable, Iterable, Iterator
        from contextlib import suppress
        from dataclasses import dataclass
        from typing import Any

        from starburst_node.own_queries import QueryError
        from starburst_node.render.catalogs import quoted
        from starburst_node.system.s3 import S3File


        MAX_LIST = 800

        BYTES_PER_WORKER = 2**30

        BUILT_IN_SCHEMAS = ("information_schema", "system")
        NOT_DATA = re.compile(r"/[._][^/]*$|/_delta_log/|/metadata/[^/]*$")

        Query = Callable[[str], list[Any]]


        @dataclass(frozen=True)
        class Table:
            catalog: str

            name: str

            bucket_uri: str
            prefix: str


        def is_data(file):
            return file.size > 0 and not NOT_DATA.search(file.key)


        def table_name(folder):

            return re.sub(r"-[0-9a-f]{32}$", "", folder.lower()).replace("-", "_")


        def find_tables(query, catalog, bucket, files):

            folders = {(depth, part) for file in files for depth, part in enumerate(file.key.split("/")[:-1])}
            names = list(dict.fromkeys(table_name(part) for _, part in sorted(folders) if "=" not in part))[:MAX_LIST]
            if not names:
                return
            for schema, table in _tables_named(query, catalog, names):
                name = ".".join(map(quoted, (catalog, schema, table)))
                try:
                    sample = query(f'SELECT "$path" FROM {name} LIMIT 1')
                except QueryError:

                    continue
                parts = sample[0][0].split("/")[:-1] if sample else []
                depths = [depth for depth in range(3, len(parts)) if table_name(parts[depth]) == table]
                if depths and parts[2] == bucket:
                    yield Table(catalog, name, "/".join(parts[:3]) + "/", "/".join(parts[3 : depths[-1] + 1]) + "/")


        def _tables_named(query, catalog, names):


            def search(schemas):
                return query(
                    f"SELECT table_schema, table_name FROM {quoted(catalog)}.information_schema.tables "
                    f"WHERE table_type = 'BASE TABLE' AND table_schema IN ({_literals(schemas)}) "
                    f"AND table_name IN ({_literals(names)})"
                )

            schemas = [row[0] for row in query(f"SHOW SCHEMAS FROM {quoted(catalog)}") if row[0] not in BUILT_IN_SCHEMAS]
            try:
                return [row for start in range(0, len(schemas), MAX_LIST) for row in search(schemas[start : start + MAX_LIST])]
            except QueryError:

                found = []
                for schema in schemas:
                    with suppress(QueryError):
                        found += search([schema])
                if not found:
                    raise
                return found


        def read(query, table, files, workers):

            counts = ", ".join(f"count({quoted(row[0])})" for row in query(f"SHOW COLUMNS FROM {table.name}"))
            for batch in _batches(files, workers * BYTES_PER_WORKER):
                by_path = {table.bucket_uri + file.key: file for file in batch}
                rows = query(f'SELECT "$path", {counts} FROM {table.name} WHERE "$path" IN ({_literals(by_path)}) GROUP BY 1')
                yield from (by_path[row[0]] for row in rows)


        def _batches(files, max_bytes):
            batch: list[S3File] = []
            size = 0
            for file in files:
                batch.append(file)
                size += file.size
                if size >= max_bytes or len(batch) == MAX_LIST:
                    yield batch
                    batch, size = [], 0
            if batch:
                yield batch


        def _literals(texts):
            return ", ".join(quoted(text, "'") for text in texts)
        EOF
        cat >starburst_node/prometheus.py <<'EOF'


        from __future__ import annotations

        import re
        import threading
        from collections.abc import Callable
        from functools import partial
        from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
        from typing import Any
        from urllib.parse import parse_qs, urlsplit

        from starburst_node import crashes, paths, settings
        from starburst_node.constants import METRICS_PORT
        from starburst_node.errors import NodeError
        from starburst_node.node import Cluster
        from starburst_node.render import properties
        from starburst_node.system import files, machine, network, web
        from starburst_node.system.trino import OPENMETRICS, Trino

        SERVICE = USER = "prometheus-metrics"
        FOLDER = paths.HOME / SERVICE
        TEXT = "text/plain; version=0.0.4; charset=utf-8"
        ALLUXIO_WEB_PORTS = {"coordinator": 19999, "worker": 30000}


        Pages = dict[str, tuple[str, Callable[[list[str]], str]]]


        def start(trino):
            machine.add_user(USER, FOLDER)
            trino.save(FOLDER / "trino.json", USER)
            files.write(FOLDER / "node.conf", files.read(paths.HOME / "node.conf"), reader=USER)
            machine.start(SERVICE, USER, [str(paths.COMMAND), "metrics"])


        def run():
            own, trino = settings.parse(files.read(FOLDER / "node.conf")), Trino.load(FOLDER / "trino.json")
            place = Cluster.load(paths.HOME).place
            pages: Pages = {
                "/metrics": (OPENMETRICS, lambda names: trino.metrics(*names)),
                "/metrics/node": (TEXT, lambda _: of_node(own.role, is_active=place.client_address in network.devices())),
            }
            if isinstance(own, settings.TrinoSettings) and own.has_alluxio:
                url = f"http://127.0.0.1:{ALLUXIO_WEB_PORTS[own.role]}/metrics/prometheus/"
                pages["/metrics/alluxio"] = (TEXT, lambda _: without_address(web.request(url), place.address))
            server(("", METRICS_PORT), pages).serve_forever()
            return 0


        def without_address(metrics, address):

            return re.sub(rf"\b(Worker_[\w:]*)_{address.replace('.', '_')}(?![0-9])", r"\1", metrics)


        def of_node(role, *, is_active):

            counts = {"presto": 0} | crashes.read().counts
            lines = ["# TYPE starburst_service_restarts_total counter"]
            lines += [f'starburst_service_restarts_total{{service="{service}"}} {counts[service]}' for service in counts]
            if role == "coordinator":
                lines += ["# TYPE starburst_coordinator_active gauge", f"starburst_coordinator_active {int(is_active)}"]
            return properties.lines(lines)


        def server(address, pages):
            return ThreadingHTTPServer(address, partial(_Request, pages, {path: threading.Lock() for path in pages}))


        class _Request(BaseHTTPRequestHandler):
            timeout = 30

            def __init__(self, pages, locks, *connection):
                self._pages = pages
                self._locks = locks
                super().__init__(*connection)

            def do_GET(self):
                target = urlsplit(self.path)
                if target.path not in self._pages:
                    self.send_error(404)
                    return
                kind, read = self._pages[target.path]
                try:

                    with self._locks[target.path]:
                        body = read(parse_qs(target.query).get("name[]", [])).encode()
                except NodeError:
                    self.send_error(503)
                    return
                self.send_response(200)
                self.send_header("Content-Type", kind)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                ''
        EOF
        mkdir starburst_node/proxy
        cat >starburst_node/proxy/__init__.py <<'EOF'

        EOF
        cat >starburst_node/proxy/client_path.py <<'EOF'





        from __future__ import annotations

        import time

        from starburst_node.errors import NodeError, ServiceError
        from starburst_node.facts import Place
        from starburst_node.proxy import config
        from starburst_node.proxy import service as proxy
        from starburst_node.settings import CoordinatorSettings
        from starburst_node.system import web
        from starburst_node.system.log import log

        BOOT_SECONDS = 30


        class ClientPath:
            def __init__(self, settings, place):
                self._settings = settings
                self._place = place
                self._logged = ""

            def problem(self):

                for listener in proxy.listeners(self._settings):
                    url = f"{listener.scheme}://{self._place.client_address}:{listener.port}"

                    if error := _error(url + config.STATUS_PATH):
                        return f"the proxy (HAProxy) does not serve clients: {error}"
                    error = _error(f"{url}/v1/info")
                    if error and web.answer(f"{listener.scheme}://127.0.0.1:{listener.port}/v1/info"):
                        return f"the proxy (HAProxy) does not reach the query engine: {error}"
                return ""

            def wait(self):

                deadline = time.monotonic() + BOOT_SECONDS
                while problem := self.problem():
                    if time.monotonic() >= deadline:
                        raise ServiceError(proxy.SERVICE, problem)
                    time.sleep(0.1)

            def is_healthy(self):

                try:
                    if proxy.redirect_clients(self._settings, self._place):
                        log.info("restored the NAT rules of the proxy")
                    problem = self.problem()
                except NodeError as error:
                    problem = f"the NAT rules of the proxy cannot be restored: {error}"
                if problem and not self._logged:
                    log.info("%s", problem)
                self._logged = problem
                return not problem


        def _error(url):
            try:
                web.request(url, source=config.ENGINE)
            except NodeError as error:
                return str(error)
            return ""
        EOF
        cat >starburst_node/proxy/config.py <<'EOF'






        from __future__ import annotations

        from collections.abc import Mapping, Sequence
        from dataclasses import dataclass

        from starburst_node import paths
        from starburst_node.constants import PROXY_FIRST_PORT
        from starburst_node.facts import Place, Slot
        from starburst_node.render import properties, spooling

        FOLDER = paths.RUN / "proxy"
        CERTIFICATE = FOLDER / "tls.pem"

        ROUTES = FOLDER / "routes.map"
        SOCKETS = FOLDER / "sockets"
        DEFAULT = "default"

        LOCAL, LEAVING, REFUSE = "local", "leaving", "refuse"

        WAITING = "waiting"

        NEXT = "next"

        MAX_COORDINATORS = 5

        ENGINE = "127.0.0.77"
        STATUS_PATH = "/starburst-proxy"
        RESULT = "^/v1/statement/(queued|executing)/([0-9]+_){3}[a-z0-9]{5}(/[a-z0-9]+){1,2}$"


        READERS, READER_SECONDS = "readers", 45


        DOWNLOADS, DOWNLOAD_SECONDS = "downloads", 300
        RECENT_CLIENTS, RECENT_SECONDS = "recent-clients", 60 * spooling.PATIENCE_MINUTES
        HOLD_SECONDS = 300
        STOP_SECONDS = 10
        MAX_CONNECTIONS = 8000

        BUFFER_MIB = 2

        CIPHERS = "ECDHE+AESGCM:ECDHE+CHACHA20:ECDHE+AES:DHE+AESGCM:!SHA1"
        REFUSAL = "The coordinator is being replaced, and no standby is ready. Try again in a few minutes."
        WRONG_SCHEME = "The load balancer must use the same protocol for its clients and for the cluster."


        @dataclass(frozen=True)
        class Listener:
            scheme: str

            port: int

            @property
            def client_port(self):
                return PROXY_FIRST_PORT + (self.scheme == "https")

            @property
            def peer_port(self):

                return self.client_port + 2


        def own_tls_setting(config, port):

            usual = {"enabled": "true", "port": str(port), "keystore.path": str(paths.KEYSTORE)}
            for name, value in config.items():
                setting = name.removeprefix("http-server.https.")
                if setting not in (name, "ssl-context.refresh-time", "sni-host-check") and usual.get(setting) != value.strip():
                    return name
                if name.endswith("authentication.type") and "certificate" in value.lower():
                    return name
            return ""


        def target(address, *, has_proxy):

            return f"to-{address}-{'proxy' if has_proxy else 'engine'}"


        def peer_name(place, slot):

            return slot.address if slot.address in place.coordinators else _added(slot.number)


        def _added(number):
            return f"slot{number}"


        def memory_limit(total_mib):

            return total_mib // 16 + 512


        def connections_per_client(total_mib):

            return min(memory_limit(total_mib) // (BUFFER_MIB + 1), MAX_CONNECTIONS // 4)


        def render(
            place, listeners, per_client, balancers= (), *, has_internal_tls
        ):

            lines = [
                "global",
                f"maxconn {MAX_CONNECTIONS}",

                "no strict-limits",
                f"ssl-default-bind-ciphers {CIPHERS}",
                f"tune.bufsize {BUFFER_MIB * 2**20}",
                "tune.http.maxhdr 2000",
                f"stats socket {SOCKETS}/admin mode 600 level admin",
                f"hard-stop-after {STOP_SECONDS}s",
                "defaults",
                "mode http",
                "option abortonclose",
                "timeout connect 5s",
                "timeout check 30s",
                "timeout client 10m",
                "timeout server 10m",
                "timeout http-request 1m",

                "timeout http-keep-alive 330s",
                "backend sources",
                f"stick-table type ip size {2 * MAX_CONNECTIONS} expire 1m store conn_cur",
                f"backend {READERS}",
                f"stick-table type integer size 1 expire {READER_SECONDS}s",
                f"backend {DOWNLOADS}",
                f"stick-table type integer size 1 expire {DOWNLOAD_SECONDS}s",
                f"backend {RECENT_CLIENTS}",
                f"stick-table type ip size {2 * MAX_CONNECTIONS} expire {RECENT_SECONDS}s",
                "frontend hold",
                "mode tcp",
                f"bind {SOCKETS}/hold mode 600",
                "tcp-request inspect-delay 10ms",
                "tcp-request content reject if WAIT_END",
            ]
            for listener in listeners:
                has_workers = has_internal_tls and listener.scheme == "https"
                lines += _frontend(place, listener, per_client, balancers, has_internal_tls=has_workers)
                lines += _forwarded_headers(listener.scheme, balancers) if balancers else []
                lines += _routing(listener.scheme, listeners[-1].scheme)
                lines += _backends(place, listener, listeners[0].port)
            return properties.lines(lines)


        def _frontend(
            place, listener, per_client, balancers, *, has_internal_tls
        ):
            tls = f" ssl crt {CERTIFICATE} alpn http/1.1" if listener.scheme == "https" else ""

            clients = f"bind :{listener.client_port} name clients"

            exception = f" !{{ src {' '.join(balancers)} }}" if balancers else ""
            admission = [

                f"tcp-request connection reject if {{ so_name clients }} !{{ dst_port {listener.port} }}",
                "tcp-request connection track-sc0 src table sources if { so_name clients }",
                f"tcp-request connection reject if {{ sc0_conn_cur gt {per_client} }}{exception}",
            ]
            peers = " ".join([*place.coordinators, *place.old_coordinators])
            frontend = [
                f"frontend {listener.scheme}",

                f"bind {place.address}:{listener.peer_port} transparent name peers accept-proxy{tls}",
                "acl from_peer so_name peers",
                f"tcp-request connection reject if from_peer !{{ src {peers} }}",
            ]
            if not has_internal_tls:
                return [*frontend, clients + tls, *admission]

            return [
                "listen tls",
                "mode tcp",
                clients,
                *admission,
                "tcp-request inspect-delay 5s",
                "tcp-request content accept if { req.ssl_hello_type 1 }",
                "use-server workers if { req.ssl_sni -m end .ip }",
                f"server workers {ENGINE}:{listener.port} weight 0 source 0.0.0.0 usesrc clientip",
                f"server clients {SOCKETS}/https send-proxy-v2",
                *frontend,
                f"bind {SOCKETS}/https mode 600 accept-proxy{tls}",
            ]


        def _forwarded_headers(scheme, balancers):

            return [

                f"http-request set-var(txn.from_balancer) bool(1) if {{ src {' '.join(balancers)} }}",
                "acl from_balancer var(txn.from_balancer) -m found",
                "acl has_scheme req.hdr(x-forwarded-proto) -m found",
                f"acl has_own_scheme req.hdr(x-forwarded-proto,-1) -i {scheme}",

                "acl has_client req.hdr(x-forwarded-for,-1) -m reg '^[0-9.]+(:[0-9]+)?$'",

                f'http-request return content-type text/plain status 400 string "{WRONG_SCHEME}"'
                " if from_balancer has_scheme !has_own_scheme",
                "http-request set-src req.hdr_ip(x-forwarded-for,-1) if from_balancer has_client",
                "http-request del-header x-forwarded- -m beg if from_balancer",
                "http-request del-header forwarded if from_balancer",
            ]


        def _routing(scheme, best_scheme):
            respond = "http-request return content-type text/plain status"
            has_result = "{ var(txn.is_result) -m found } { status 200 }"
            return [
                "acl is_new path /v1/statement /v1/statement/",

                "acl is_of_client path_beg /v1/statement /v1/query/ /v1/stage/ /ui /oauth2",
                f"http-request set-var(txn.target) str({DEFAULT}),map({ROUTES})",
                "http-request set-var(txn.suffix) path,field(4,_),field(1,/.)",
                f"http-request set-var(txn.target) var(txn.suffix),map({ROUTES})",

                f"http-request set-var(txn.is_result) bool(1) if {{ method GET }} {{ path_reg '{RESULT}' }}",
                f"http-response set-map({ROUTES}) %[var(txn.suffix)] %[var(txn.target)] if {has_result}",
                f"acl is_status path {STATUS_PATH}",
                f'{respond} 200 lf-string "%[var(txn.target)] {best_scheme}" if is_status from_peer',
                f"{respond} 200 string proxy if is_status {{ src {ENGINE} }}",
                f"http-request set-var(txn.target) str({LOCAL}) if from_peer",
                f'{respond} 503 string "{REFUSAL}" if is_new {{ var(txn.target) -m str {REFUSE} }}',
                "acl is_forwarded var(txn.target) -m beg to-",
                f"acl reads_result path_reg '{RESULT}'",
                f"acl is_recent src,in_table({RECENT_CLIENTS})",
                f"http-request track-sc1 int(1) table {READERS} if reads_result !is_forwarded",
                f"http-request track-sc1 int(1) table {DOWNLOADS} if is_recent {{ path_beg /v1/spooled/ }}",
                f"http-request track-sc2 src table {RECENT_CLIENTS} if reads_result !is_forwarded",
                f"use_backend %[var(txn.target)]-{scheme} if is_forwarded is_of_client",
                f"use_backend %[var(txn.target)]-{scheme}-spooled if is_forwarded {{ path_beg /v1/spooled/ }}",
                f"use_backend new-{scheme} if is_new",
                f"default_backend engine-{scheme}",
            ]


        def _backends(place, listener, http_port):

            tls = " ssl verify none" if listener.scheme == "https" else ""
            engine = f"server engine {ENGINE}:{listener.port}{tls} source 0.0.0.0 usesrc clientip"
            lines = [
                f"backend engine-{listener.scheme}",
                engine,

                f"backend new-{listener.scheme}",
                f"retries {HOLD_SECONDS}",
                "option redispatch 1",
                "balance first",
                "option httpchk GET /v1/info",
                "http-check expect string '\"starting\":false'",
                f"{engine} check port {http_port} inter 1s fastinter 500 fall 1 rise 3",
                f"server hold {SOCKETS}/hold backup ssl verify none",
            ]
            unknown = [*map(_added, range(len(place.coordinators), MAX_COORDINATORS)), NEXT]
            for peer in [*sorted(set(place.coordinators) - {place.address}), *unknown]:
                server = f"{peer} 127.0.0.1" if peer in unknown else f"peer {peer}"
                for has_proxy, port in ((True, f"{listener.peer_port} send-proxy-v2"), (False, str(listener.port))):
                    backend = f"backend {target(peer, has_proxy=has_proxy)}-{listener.scheme}"
                    successor = f"server {server}:{port}{tls} source {place.address}"

                    lines += [backend, successor, f"{backend}-spooled", successor, engine, "balance first", "retries 1"]
                    lines += ["retry-on conn-failure 404 500 503", "option redispatch 1"]
            return lines
        EOF
        cat >starburst_node/proxy/restart.py <<'EOF'


        import contextlib
        import threading
        import time
        from collections.abc import Iterator

        from starburst_node.errors import NodeError
        from starburst_node.proxy import service as proxy
        from starburst_node.system import machine
        from starburst_node.system.trino import Trino


        QUIET_SECONDS = 2
        _restarting = threading.Lock()


        @contextlib.contextmanager
        def if_idle(trino):

            with _restarting:
                try:
                    proxy.hold_new_queries(hold=True)
                    time.sleep(QUIET_SECONDS)
                    if trino.counts().running:
                        raise NodeError("a query has started, so the restart is postponed")
                    yield
                    machine.restart("presto")
                finally:

                    proxy.hold_new_queries(hold=False)
        EOF
        cat >starburst_node/proxy/service.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import ipaddress
        import itertools
        import re
        import socket
        import time
        from collections.abc import Iterator, Mapping
        from dataclasses import dataclass

        from starburst_node.errors import NodeError
        from starburst_node.facts import Place
        from starburst_node.proxy import config
        from starburst_node.proxy.config import CERTIFICATE, ROUTES, Listener
        from starburst_node.render import properties
        from starburst_node.settings import CoordinatorSettings
        from starburst_node.system import files, machine, network, process, waiting
        from starburst_node.system.log import log


        SERVICE = "client-proxy"
        USER = "client-proxy"
        CONFIG = config.FOLDER / "haproxy.cfg"
        COMMAND = ("/usr/sbin/haproxy", "-db", "-f", str(CONFIG))
        HTTP, HTTPS = Listener("http", 0), Listener("https", 0)


        @dataclass(frozen=True)
        class Status:
            takes_queries: bool
            serves_https: bool

            @property
            def serves_all_schemes(self):

                return self.serves_https or not serves_https()


        def start(settings, place, engine_config, keystore):

            if settings.load_balancers and engine_config.get("http-server.process-forwarded", "").strip().lower() == "true":
                raise NodeError("presto.loadBalancerCidrs: with http-server.process-forwarded, anybody can claim an address")
            machine.add_user(USER, config.FOLDER)
            files.give(USER, config.SOCKETS)
            files.write(ROUTES, f"{config.DEFAULT} {config.WAITING if place.awaits_handover else config.LOCAL}\n")
            if settings.has_https:
                try:
                    if setting := config.own_tls_setting(engine_config, settings.https_port):
                        raise NodeError(f"config.properties sets {setting}")
                    files.write(CERTIFICATE, _pem(keystore), reader=USER)
                    _configure(settings, place, engine_config)
                except NodeError as error:
                    if settings.load_balancers:
                        raise NodeError(f"presto.loadBalancerCidrs: the proxy cannot serve HTTPS: {error}") from None
                    log.info("the proxy does not serve HTTPS, so a drain refuses new queries: %s", error)
                    CERTIFICATE.unlink(missing_ok=True)
            if not serves_https():
                _configure(settings, place, engine_config)
            network.keep_replies_local(config.ENGINE)
            limit = f"{config.memory_limit(machine.memory_mib())}M"

            machine.start(SERVICE, USER, COMMAND, settings={"AmbientCapabilities": "CAP_NET_RAW", "MemoryMax": limit})
            redirect_clients(settings, place)


        def listeners(settings):
            return [Listener("http", settings.port), *([Listener("https", settings.https_port)] if serves_https() else [])]


        def redirect_clients(settings, place):

            added = [
                network.redirect(place.client_address, one.port, f"{place.address}:{one.client_port}")
                for one in listeners(settings)
            ]
            return any(added)


        def _configure(settings, place, engine_config):
            has_internal_tls = engine_config.get("internal-communication.https.required", "").strip().lower() == "true"
            per_client = config.connections_per_client(machine.memory_mib())
            balancers = [str(ipaddress.IPv4Network(one, strict=False)) for one in settings.load_balancers.split(",") if one]
            text = config.render(place, listeners(settings), per_client, balancers, has_internal_tls=has_internal_tls)
            files.write(CONFIG, text)
            process.run(*COMMAND, "-c")


        def serves_https():
            return CERTIFICATE.exists()


        def status(own_address, address):

            request = f"PROXY UNKNOWN\r\nGET {config.STATUS_PATH} HTTP/1.0\r\n\r\n"
            try:
                with socket.create_connection((address, HTTP.peer_port), 2, (own_address, 0)) as connection:
                    target, scheme = _exchange(connection, request).rpartition("\n")[2].split()
            except (OSError, ValueError):
                return None
            return Status(target == config.LOCAL, scheme == "https")


        def answers(own_address):
            return status(own_address, own_address) is not None


        def route_new_queries(target):

            if error := _command(f"set map {ROUTES} {config.DEFAULT} {target}"):
                raise NodeError(f"HAProxy refuses a route: {error}")
            entries = _command(f"show map {ROUTES}").splitlines()
            files.update(ROUTES, properties.lines(entry.partition(" ")[2] for entry in entries), reader="")


        def has_readers():

            with contextlib.suppress(NodeError):
                return any("key=" in _command(f"show table {table}") for table in (config.READERS, config.DOWNLOADS))
            return False


        def default_route():
            return dict(line.split() for line in files.read(ROUTES).splitlines()).get(config.DEFAULT, "")


        def set_address(peer, address):

            text = re.sub(f"(?<=server {peer} )[0-9.]+", address, files.read(CONFIG))
            files.update(CONFIG, text, reader="")
            for backend in re.findall(f"backend (.*)\nserver {peer} ", text):
                _command(f"set server {backend}/{peer} addr {address}")


        def hold_new_queries(*, hold):
            for scheme in ("http", "https") if serves_https() else ("http",):
                _command(f"{'disable' if hold else 'enable'} server new-{scheme}/engine")


        def set_certificate(keystore):
            pem = _pem(keystore)
            if not serves_https() or files.read(CERTIFICATE) == pem:
                return
            response = _command(f"set ssl cert {CERTIFICATE} <<\n{pem}")
            if response.startswith("Transaction"):
                response = _command(f"commit ssl cert {CERTIFICATE}")
            if "Success!" not in response:
                raise NodeError(f"HAProxy refuses the certificate: {' '.join(response.split())}")
            files.write(CERTIFICATE, pem, reader=USER)


        def stop():

            network.ignore_new_connections(HTTP.client_port, HTTPS.client_port)

            time.sleep(0.1)

            with _admin() as connection, connection.makefile(errors="replace") as responses:

                def is_idle():
                    connection.sendall(b"show sess\n")
                    streams = "".join(itertools.takewhile(lambda line: line != "\n", responses))
                    return " fe=http" not in streams and not network.has_unsent_data(HTTP.client_port, HTTPS.client_port)


                connection.sendall(b"prompt\n")
                responses.readline()
                machine.kill(SERVICE, "USR1")
                waiting.until(is_idle, config.STOP_SECONDS, "requests are still open", 0.05)
                machine.kill(SERVICE, "TERM")


        def resume():

            if not machine.runs(SERVICE):
                machine.restart(SERVICE)
            network.ignore_new_connections(HTTP.client_port, HTTPS.client_port, ignore=False)


        def _pem(keystore):

            blocks = keystore[: keystore.rfind("-----") + len("-----")]
            return properties.lines(filter(None, map(str.strip, blocks.splitlines())))


        def _command(text):
            with _admin() as connection:
                return _exchange(connection, f"{text}\n")


        @contextlib.contextmanager
        def _admin():
            try:
                with socket.socket(socket.AF_UNIX) as connection:
                    connection.settimeout(10)
                    connection.connect(str(config.SOCKETS / "admin"))
                    yield connection
            except OSError as error:
                raise NodeError(f"HAProxy does not answer: {error}") from None


        def _exchange(connection, request):
            connection.sendall(request.encode())
            with connection.makefile(errors="replace") as response:
                return response.read(2**20).strip()
        EOF
        mkdir starburst_node/relay
        cat >starburst_node/relay/__init__.py <<'EOF'





        EOF
  NodeScript7K:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/relay/jwt.py <<'EOF'


        from __future__ import annotations

        import re
        from collections.abc import Mapping
        from dataclasses import dataclass
        from typing import Any

        import jwt


        ALGORITHM = re.compile("(RS|PS|ES)(256|384|512)")


        @dataclass(frozen=True)
        class Jwt:


            text: str
            header: dict[str, Any]
            claims: dict[str, Any]

            @staticmethod
            def parse(token):

                try:
                    header, claims = jwt.get_unverified_header(token), jwt.decode(token, options={"verify_signature": False})
                except (jwt.PyJWTError, ValueError, RecursionError):
                    return None
                is_signed = str(header.get("alg", "none")).lower() != "none" and not token.endswith(".")
                return Jwt(token, header, claims) if is_signed else None

            def fits(self, key):

                algorithm = str(self.header["alg"])
                return (
                    bool(ALGORITHM.fullmatch(algorithm))
                    and "crit" not in self.header
                    and key.get("kty") == ("EC" if algorithm.startswith("ES") else "RSA")
                    and (key.get("use", "sig"), key.get("alg", algorithm)) == ("sig", algorithm)
                    and self.header.get("kid", key.get("kid")) == key.get("kid")
                )

            def is_signed_by(self, key):
                if not self.fits(key):
                    return False
                try:
                    jwt.PyJWS().decode(self.text, jwt.PyJWK(dict(key), self.header["alg"]).key, [self.header["alg"]])
                except (jwt.PyJWTError, ValueError):
                    return False
                return True
        EOF
        cat >starburst_node/relay/records.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import os
        import threading
        from pathlib import Path
        from typing import Any

        from starburst_node.render import query_log
        from starburst_node.system import files

        LARGEST_FILE = 64 * 2**20
        OLDER_FILES = 3

        REMEMBERED_QUERIES = 10_000


        def count(file):

            trino, _, number = files.read(file).partition(" ")
            return trino, int(number) if number.isdigit() else 0


        class Records:
            def __init__(self, file, count_file):
                self._file = file
                self._count_file = count_file
                self._lock = threading.Lock()
                self._written: dict[str, None] = {}

            def add(self, event):

                query, line = event["metadata"]["queryId"], query_log.record(event)
                with self._lock:
                    if query in self._written:
                        return

                    trino, (counted, number) = query.rpartition("_")[2], count(self._count_file)
                    number = number if trino == counted else 0
                    try:
                        self._append(f"{line}\n".encode(errors="replace"))
                        number += 1
                    finally:
                        with contextlib.suppress(OSError):
                            files.write(self._count_file, f"{trino} {number}")
                    self._written[query] = None
                    if len(self._written) > REMEMBERED_QUERIES:
                        del self._written[next(iter(self._written))]

            def _append(self, line):
                if self._file.exists() and self._file.stat().st_size + len(line) > LARGEST_FILE:
                    self._rotate()
                with self._file.open("ab", buffering=0) as file:
                    size = file.tell()
                    if os.write(file.fileno(), line) < len(line):

                        file.truncate(size)
                        raise OSError("the disk is full")

            def _rotate(self):
                names = [self._file, *(Path(f"{self._file}.{number}") for number in range(1, OLDER_FILES + 1))]
                for newer, older in reversed(list(zip(names, names[1:]))):
                    if newer.exists():
                        newer.replace(older)
        EOF
        cat >starburst_node/relay/server.py <<'EOF'


        from __future__ import annotations

        import base64
        import hmac
        import json
        import re
        from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
        from pathlib import Path

        from starburst_node.errors import NodeError
        from starburst_node.facts import Provider
        from starburst_node.relay import service
        from starburst_node.relay.records import Records
        from starburst_node.relay.tokens import RefusedError, Tokens
        from starburst_node.render import query_log
        from starburst_node.render.login import RELAY_PORT
        from starburst_node.system import files
        from starburst_node.system.trino import OPENMETRICS, Trino


        def run():
            Relay(RELAY_PORT, service.FOLDER, Records(query_log.FILE, service.COUNT)).serve_forever()
            return 0


        class Relay(ThreadingHTTPServer):

            request_queue_size = 1024

            def __init__(self, port, folder, records):
                super().__init__(("127.0.0.1", port), _Request)
                self.key = files.read(folder / "key").encode()
                self.records = records
                self.tokens = Tokens()
                self._folder = folder

            def provider(self):
                return Provider(**json.loads(files.read(self._folder / "provider.json")))

            def metrics(self):
                trino = Trino.load(self._folder / "trino.json")
                return trino.metrics().encode() if trino.engine.supports("openmetrics") else b"# EOF\n"


        class _Request(BaseHTTPRequestHandler):
            server: Relay
            protocol_version = "HTTP/1.1"
            timeout = 300
            disable_nagle_algorithm = True

            def do_GET(self):
                try:
                    if self.path == "/metrics":
                        self._answer(200, self.server.metrics(), OPENMETRICS)
                    elif self.path == "/userinfo":
                        self._answer(200, self.server.tokens.identity(self.server.provider(), self._credential("Bearer")))
                    else:
                        self._answer(200 if self.path == "/alive" else 404, b"{}")
                except RefusedError as error:
                    self._fail(401, f"a token is refused: {error}")
                except NodeError as error:
                    self._fail(502, str(error))

            def do_POST(self):
                try:
                    if self.path == "/queries" and self._is_key(self.headers.get(query_log.KEY_HEADER, "").encode()):
                        self.server.records.add(json.loads(self._body()))
                        self._answer(200)
                    elif self.path == "/token" and self._is_key(base64.b64decode(self._credential("Basic")).partition(b":")[2]):
                        self._answer(*self.server.tokens.fetch(self.server.provider(), self._body()))
                    else:
                        raise RefusedError("it lacks the key")
                except RefusedError as error:
                    self.close_connection = True
                    self._fail(404, f"a request is refused: {error}")
                except NodeError as error:
                    self._fail(502, str(error))
                except OSError as error:

                    self._fail(503, f"a record was not written: {error}")

            def log_request(self, code= "", size= ""):
                ''

            def _credential(self, scheme):
                if not (found := re.fullmatch(rf"{scheme} ([!-~]+)", self.headers.get("Authorization", ""))):
                    raise RefusedError(f"it has no {scheme} credentials")
                return found[1]

            def _is_key(self, shown):
                return bool(shown) and hmac.compare_digest(shown, self.server.key)

            def _body(self):
                if self.headers.get("Transfer-Encoding") != "chunked":
                    return self.rfile.read(int(self.headers.get("Content-Length", 0)))
                chunks = []
                while size := int(self.rfile.readline().partition(b";")[0], 16):
                    chunks.append(self.rfile.read(size))
                    self.rfile.readline()
                self.rfile.readline()
                return b"".join(chunks)

            def _fail(self, status, reason):

                self._answer(status)
                self.log_error("%s", reason)

            def _answer(self, status, body= b"", kind= "application/json"):
                self.send_response(status)
                if status == 401:
                    self.send_header("WWW-Authenticate", 'Bearer error="invalid_token"')
                self.send_header("Content-Type", kind)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)
        EOF
        cat >starburst_node/relay/service.py <<'EOF'


        from __future__ import annotations

        import json
        from dataclasses import asdict
        from secrets import token_hex

        from starburst_node import paths
        from starburst_node.facts import Provider
        from starburst_node.render import query_log
        from starburst_node.render.login import RELAY
        from starburst_node.system import files, machine, web
        from starburst_node.system.trino import Trino

        USER = "relay"
        FOLDER = paths.HOME / "relay"

        COUNT = paths.RUN / "relay/count"


        def prepare():

            machine.add_user(USER, FOLDER)
            key = files.read(FOLDER / "key") or token_hex(16)
            files.update(FOLDER / "key", key, reader=USER)
            return key


        def set_provider(provider):
            files.update(FOLDER / "provider.json", json.dumps(asdict(provider)), reader=USER)


        def start(trino):
            prepare()
            trino.save(FOLDER / "trino.json", USER)
            files.give(USER, query_log.FILE.parent, COUNT.parent)
            query_log.FILE.parent.chmod(0o700)
            machine.start("relay", USER, [str(paths.COMMAND), "relay"])


        def answers():
            return bool(web.answer(f"{RELAY}/alive"))
        EOF
        cat >starburst_node/relay/tokens.py <<'EOF'


        from __future__ import annotations

        import base64
        import contextlib
        import hashlib
        import json
        import threading
        import time
        from collections.abc import Mapping
        from typing import Any, Generic, TypeVar
        from urllib.parse import quote_plus, urlencode

        from starburst_node.errors import NodeError
        from starburst_node.facts import Provider
        from starburst_node.relay.jwt import Jwt
        from starburst_node.system import login_server

        Value = TypeVar("Value")
        FORM = {"Content-Type": "application/x-www-form-urlencoded"}

        CLIENT_CLAIMS = ("client_id", "azp", "cid", "appid")
        REMEMBERED_TOKENS = 50_000

        IDENTITY_SECONDS = 10
        KEYS_SECONDS = 300

        NEW_KEYS_SECONDS = 10


        class RefusedError(NodeError):
            ''


        class _Memory(Generic[Value]):


            def __init__(self):
                self._lock = threading.Lock()
                self._values: dict[bytes, Value] = {}

            def get(self, token):
                return self._values.get(hashlib.sha256(token.encode()).digest())

            def set(self, token, value):
                with self._lock:
                    self._values[hashlib.sha256(token.encode()).digest()] = value
                    if len(self._values) > REMEMBERED_TOKENS:
                        del self._values[next(iter(self._values))]


        class Tokens:
            def __init__(self):
                self._own: _Memory[bool] = _Memory()
                self._identities: _Memory[tuple[float, bytes]] = _Memory()
                self._keys: tuple[float, list[Any]] = (-KEYS_SECONDS, [])

            def fetch(self, provider, form):

                status, body = login_server.ask(provider.token_url, form, _as_client(provider))
                if isinstance(token := _members(status, body).get("access_token"), str):
                    self._own.set(token, True)
                return status, body

            def identity(self, provider, token):

                until, claims = self._identities.get(token) or (0, b"")
                if time.monotonic() >= until:
                    claims = self._userinfo(provider, token) if provider.userinfo_url else self._claims(provider, token)
                    self._identities.set(token, (time.monotonic() + IDENTITY_SECONDS, claims))
                return claims

            def _userinfo(self, provider, token):

                jwt = Jwt.parse(token)
                if not (self._own.get(token) or (jwt and _is_for(provider, jwt.claims)) or _introspect(provider, token)):
                    raise RefusedError("it was not issued for this cluster's client")
                status, body = login_server.ask(provider.userinfo_url, None, {"Authorization": f"Bearer {token}"})
                if status != 200:
                    raise RefusedError(f"the userinfo endpoint answers with status {status}")
                self._own.set(token, True)
                return body

            def _claims(self, provider, token):

                jwt = Jwt.parse(token)
                if not jwt or not any(map(jwt.is_signed_by, self._keys_for(provider, jwt))):
                    raise RefusedError("it is not a JWT signed by the identity provider")
                claims, now = jwt.claims, time.time()
                types = [provider.jwt_type.lower()] if provider.jwt_type else ["jwt", "at+jwt"]
                if claims.get("iss") != provider.issuer or str(jwt.header.get("typ", "jwt")).lower() not in types:
                    raise RefusedError("it has another issuer or type")
                if not claims.get("nbf", now) - provider.clock_skew <= now < claims.get("exp", now + 1) + provider.clock_skew:
                    raise RefusedError("it has expired, or is not valid yet")
                is_own = self._own.get(token) or _is_for(provider, claims)
                if not (_is_for(provider, {"aud": claims["aud"]}) if claims.get("aud") else is_own):
                    raise RefusedError("it was not issued for this cluster's client")

                return json.dumps({"sub": "unknown", **claims}).encode()

            def _keys_for(self, provider, jwt):
                fetched_at, keys = self._keys
                if time.monotonic() - fetched_at >= (KEYS_SECONDS if any(map(jwt.fits, keys)) else NEW_KEYS_SECONDS):
                    keys = _members(*login_server.ask(provider.jwks_url)).get("keys", keys)
                    self._keys = (time.monotonic(), keys)
                return keys


        def _is_for(provider, claims):
            audiences = claims["aud"] if isinstance(claims.get("aud"), list) else [claims.get("aud")]
            return any(name in provider.audiences for name in (*audiences, *map(claims.get, CLIENT_CLAIMS)))


        def _introspect(provider, token):

            if provider.introspection_url:
                form = urlencode({"token": token, "token_type_hint": "access_token"}).encode()
                about = _members(*login_server.ask(provider.introspection_url, form, _as_client(provider)))
                return about.get("active") is True and _is_for(provider, about)
            if provider.token_info_url:
                form = urlencode({"access_token": token}).encode()
                return _is_for(provider, _members(*login_server.ask(provider.token_info_url, form, FORM)))
            return False


        def _as_client(provider):

            pair = base64.b64encode(f"{quote_plus(provider.client)}:{quote_plus(provider.secret)}".encode()).decode()
            return {"Authorization": f"Basic {pair}", **FORM}


        def _members(status, body):

            with contextlib.suppress(ValueError):
                if status == 200 and isinstance(members := json.loads(body), dict):
                    return members
            return {}
        EOF
        cat >starburst_node/releases.py <<'EOF'


        from __future__ import annotations

        from starburst_node import engines, tables
        from starburst_node.constants import TRINO_DOWNLOADS
        from starburst_node.engines.base import Engine
        from starburst_node.facts import Download
        from starburst_node.settings import TrinoSettings


        def pinned(name, of_input):

            return [Download(of_input, uri, sha256) for uri, sha256 in tables.rows(name)]


        def _chosen(default, uri, sha256):
            if not uri:
                return default
            return Download(default.input, uri, sha256 or (default.sha256 if uri == default.uri else ""))


        def trino_package(settings):
            if not settings.presto and (archive := _archive_of_release(settings)):
                return _chosen(archive, archive.uri, settings.presto_sha256)

            version = 0 if settings.presto else settings.version
            [default] = pinned("trino", "presto.version" if version else "presto.packageUri")
            if not version:
                return _chosen(default, settings.presto, settings.presto_sha256)
            if not default.uri.endswith(f"-{version}.tar.gz"):
                uri = f"{TRINO_DOWNLOADS}/{version}/trino-server-{version}.tar.gz"
                default = Download(default.input, uri, trino(version).sha256)
            return _chosen(default, default.uri, settings.presto_sha256)


        def is_trino_package_chosen(settings):

            return bool(settings.version or settings.presto or _archive_of_release(settings))


        def _archive_of_release(settings):
            return engines.class_of(settings.distribution).archive(settings.release)


        def alluxio_package(settings):
            [default] = pinned("alluxio", "alluxio.packageUri")
            return _chosen(default, settings.alluxio, settings.alluxio_sha256)


        def trino(release):
            return engines.create("trino", release)
        EOF
        mkdir starburst_node/render
        cat >starburst_node/render/__init__.py <<'EOF'

        EOF
        cat >starburst_node/render/access.py <<'EOF'


        from __future__ import annotations

        import json
        from collections.abc import Mapping, Sequence

        from starburst_node.constants import NODE_USER
        from starburst_node.paths import OWN_ETC, TRINO_ETC
        from starburst_node.render import limits, login, properties
        from starburst_node.settings import GRANTS_GUARD, CoordinatorSettings

        ACCESS_CONTROL = "access-control.properties"
        CONFIG_FILES = "access-control.config-files"
        GROUP_PROVIDER = "group-provider.properties"
        OF_INPUTS = f"{OWN_ETC}/rules.properties"
        OF_NODE = f"{OWN_ETC}/node-rules.properties"
        NODE_RULES = f"{OWN_ETC}/node-rules.json"
        SESSION_RULES = "system_session_properties"

        NOBODY = "(?!)"


        def of_worker(drain_user):

            rules = {"system_information": [{"user": drain_user, "allow": ["read", "write"]}, {"allow": ["read"]}]}
            return {"drain.json": json.dumps(rules) + "\n", ACCESS_CONTROL: file_rules(str(TRINO_ETC / "drain.json"))}


        def of_coordinator(settings, etc):

            text = etc["config.properties"]
            config = properties.read(text)


            has_own_login = settings.has_https and "http-server.authentication.type" in config
            has_own_rules = ACCESS_CONTROL in etc or CONFIG_FILES in config
            asks_for_user = settings.metrics and has_own_login and not settings.relays_metrics
            if asks_for_user and not has_own_rules and "management.user" not in config:
                text += "management.user=metrics\n"
            session_rules = limits.session_rules(settings)
            if settings.catalog_management != "dynamic" and not settings.rules and not session_rules:
                return {"config.properties": text}
            files = {OF_NODE: file_rules(str(TRINO_ETC / NODE_RULES), 1), NODE_RULES: catalog_rules(NOBODY, session_rules)}
            others = config.get(CONFIG_FILES, TRINO_ETC / ACCESS_CONTROL)
            if settings.rules and not has_own_rules:
                others = TRINO_ETC / OF_INPUTS

                name = "starburst" if settings.has_guard(GRANTS_GUARD) else "file"
                files[OF_INPUTS] = file_rules(str(login.RULES), login.REFRESH_SECONDS, name)
            elif not has_own_rules:
                files[ACCESS_CONTROL] = "access-control.name=default\n"
            if settings.rules and GROUP_PROVIDER not in etc:
                files[GROUP_PROVIDER] = login.group_provider()
            return files | {"config.properties": properties.replaced(text, {CONFIG_FILES: f"{others},{TRINO_ETC / OF_NODE}"})}


        def catalog_rules(owner, session_rules= (), *, takes_queries= True):




            hidden = {"queryOwner": limits.OWN_USERS, "allow": []}
            rules = {
                "catalogs": [{"user": owner, "allow": "owner"}, {"user": NODE_USER, "allow": "read-only"}, {"allow": "all"}],

                "system_information": [{"allow": ["read", "write"] if owner == NOBODY else []}],
                "functions": [{"privileges": ["OWNERSHIP", "EXECUTE", "GRANT_EXECUTE"]}],
                "procedures": [{"privileges": ["EXECUTE", "GRANT_EXECUTE"]}],
                "queries": [hidden, {"allow": ["execute", "view", "kill"] if takes_queries else ["view", "kill"]}],
                "impersonation": [{"new_user": ".*"}],
                "authorization": [{"new_user": ".*", "allow": True}, {"new_role": ".*", "allow": True}],
            }
            return json.dumps(rules | ({SESSION_RULES: session_rules} if session_rules else {})) + "\n"


        def file_rules(path, refresh_seconds= 0, name= "file"):
            refresh = {"security.refresh-period": f"{refresh_seconds}s"} if refresh_seconds else {}
            return properties.write({"access-control.name": name, "security.config-file": path, **refresh})
        EOF
        cat >starburst_node/render/agent.py <<'EOF'


        from __future__ import annotations

        import json
        from pathlib import Path

        from starburst_node import paths
        from starburst_node.render import dimensions, query_log
        from starburst_node.render.login import RELAY_PORT
        from starburst_node.settings import CoordinatorSettings, Settings, TrinoSettings

        LOGS = ("node", "presto", "alluxio", "alluxio-proxy", "metastore", "superset", "relay", "client-proxy", "maintenance")
        SERVICE = "amazon-cloudwatch-agent"

        QUERY_LOG_STATE = Path("/opt/aws/amazon-cloudwatch-agent/logs/state", str(query_log.FILE).replace("/", "_"))

        KEPT = (
            "trino_execution_name_QueryManager_(Running|Queued|Failed)Queries",
            "trino_memory_type_MemoryPool_name_general_ReservedBytes",
            "Cluster_(BytesReadCache|BytesReadUfsAll|CapacityUsed|LostWorkers)",
        )


        def files(settings, instance, group):
            streams = [
                {
                    "file_path": f"{paths.LOGS}/{name}.log",
                    "log_group_name": settings.logs,
                    "log_stream_name": f"{name}-{settings.role}-{instance}",
                }
                for name in LOGS
            ]
            logs: dict[str, object] = {"logs_collected": {"files": {"collect_list": streams}}}
            if isinstance(settings, CoordinatorSettings) and settings.query_log:
                file = str(query_log.FILE)
                streams.append({"file_path": file, "log_group_name": settings.query_log, "log_stream_name": instance})

                logs["force_flush_interval"] = 1
            agent: dict[str, object] = {"agent": {"omit_hostname": True}, "logs": logs}
            documents = {"agent.json": agent}
            by_group, by_role = dimensions.both(settings, group)
            labels, sets = by_group | by_role, [list(by_group), list(by_role)]
            if settings.metrics:
                agent["metrics"] = _of_machine(labels, sets)
            if settings.metrics and isinstance(settings, TrinoSettings):
                logs["metrics_collected"] = {"prometheus": _of_services(settings, sets)}

                documents["scrape.yaml"] = {"scrape_configs": [_scrape(settings, instance, labels)]}
            return {name: json.dumps(document, indent=2) for name, document in documents.items()}


        def _of_machine(labels, sets):
            used = {"append_dimensions": labels, "measurement": ["used_percent"]}

            memory = {"drop_original_metrics": ["mem_used_percent"]}
            disks = {"resources": ["/", "/data", str(paths.DATA)], "drop_original_metrics": ["disk_used_percent"]}
            return {
                "namespace": "Starburst",
                "aggregation_dimensions": sets,
                "metrics_collected": {"mem": {**used, **memory}, "disk": {**used, **disks}},
            }


        def _of_services(settings, sets):
            declaration = {
                "source_labels": ["job"],
                "label_matcher": ".",
                "metric_selectors": ["^(trino|Cluster)_"],
                "dimensions": sets,
            }
            return {
                "prometheus_config_path": f"{paths.HOME}/scrape.yaml",
                "log_group_name": settings.logs,

                "cluster_name": settings.stack,
                "emf_processor": {"metric_namespace": "Starburst", "metric_declaration": [declaration]},
            }


        def _scrape(settings, instance, labels):
            port = RELAY_PORT if isinstance(settings, CoordinatorSettings) and settings.relays_metrics else settings.port
            targets = [{"targets": [f"127.0.0.1:{port}"], "labels": labels}]
            if settings.role == "coordinator" and settings.has_alluxio:
                targets.append(
                    {"targets": ["127.0.0.1:19999"], "labels": labels | {"__metrics_path__": "/metrics/prometheus/"}}
                )
            return {
                "job_name": f"metrics-{settings.role}-{instance}",
                "scrape_interval": "1m",

                "basic_auth": {"username": "metrics"},
                "metric_relabel_configs": [{"source_labels": ["__name__"], "action": "keep", "regex": "|".join(KEPT)}],
                "static_configs": targets,
            }
        EOF
        cat >starburst_node/render/alluxio.py <<'EOF'


        from __future__ import annotations

        from collections.abc import Iterable, Mapping
        from pathlib import Path

        from starburst_node import partitions, paths
        from starburst_node.constants import ALLUXIO_JOURNAL_PORT, ALLUXIO_RPC_PORT
        from starburst_node.facts import Place, S3Secrets
        from starburst_node.render import properties
        from starburst_node.render.java import OPENS
        from starburst_node.settings import TrinoSettings, WorkerSettings

        JOURNAL = paths.DATA / "journal"
        SITE = paths.ALLUXIO / "conf/alluxio-site.properties"
        MEMBERS = "alluxio.master.embedded.journal.addresses"

        BLOCK = "4MB"
        READS = {
            "alluxio.user.block.size.bytes.default": BLOCK,


            "alluxio.user.streaming.reader.chunk.size.bytes": BLOCK,
            "alluxio.worker.network.reader.max.chunk.size.bytes": BLOCK,

            "alluxio.underfs.s3.threads.max": 256,

            "alluxio.proxy.s3.use.position.read.range.size": BLOCK,

            "alluxio.user.ufs.block.read.location.policy": "alluxio.client.block.policy.DeterministicHashPolicy",
            "alluxio.user.file.passive.cache.enabled": "false",
        }


        ALWAYS_SYNC = ("-Dalluxio.user.file.metadata.sync.interval=0", "-Dalluxio.user.metadata.cache.enabled=false")

        FAIL_FAST = ("-Dalluxio.user.rpc.retry.max.duration=10s",)


        def class_path(jars):

            ordered = sorted(jars, key=lambda jar: (not jar.name.startswith("alluxio-server-"), jar.name))
            return ":".join(map(str, [paths.ALLUXIO / "conf", *ordered]))


        def command(java_home, jars, heap, *arguments):

            return [
                f"{java_home}/bin/java",
                f"-Xmx{heap}m",
                "-XX:+ExitOnOutOfMemoryError",
                f"-Dalluxio.home={paths.ALLUXIO}",
                f"-Dalluxio.conf.dir={paths.ALLUXIO}/conf",

                f"-Dalluxio.logs.dir={paths.HOME}/logs",
                f"-Dalluxio.work.dir={paths.HOME}/work",
                "-Dalluxio.logger.type=Console",
                *OPENS,
                "-cp",
                class_path(jars),
                *arguments,
            ]


        def members(place):
            return ",".join(f"{host}:{ALLUXIO_JOURNAL_PORT}" for host in place.coordinators)


        def mount_point(settings):

            return settings.root.removeprefix("s3:/")


        def site(settings, place, secrets):

            config: dict[str, object] = {
                "alluxio.master.hostname": place.address if settings.role == "coordinator" else place.coordinators[0],
                "alluxio.master.mount.table.root.ufs": settings.root_mount,
                "alluxio.underfs.s3.inherit.acl": "false",


                "alluxio.underfs.s3.streaming.upload.enabled": "true",
                "alluxio.underfs.s3.streaming.upload.partition.size": "5GB",
                "alluxio.user.file.writetype.default": "CACHE_THROUGH",
                "alluxio.security.authorization.permission.enabled": "false",

                "alluxio.user.worker.list.refresh.interval": "20s",

                "alluxio.master.worker.timeout": "30s",


                "alluxio.master.journal.exit.on.demotion": "true",

                "alluxio.standby.master.grpc.enabled": "false",

                "alluxio.user.network.streaming.keepalive.time": "30s",

                "alluxio.master.update.check.enabled": "false",

                "alluxio.table.enabled": "false",

                "alluxio.web.file.info.enabled": "false",
                "alluxio.master.journal.folder": JOURNAL,
                MEMBERS: members(place),
                "alluxio.master.rpc.addresses": ",".join(f"{host}:{ALLUXIO_RPC_PORT}" for host in place.coordinators),
                "alluxio.master.daily.backup.enabled": "false" if settings.kms_key else "true",

                "alluxio.master.backup.directory": Path("/", settings.folder, "alluxio_backups"),

                "alluxio.tmp.dirs": paths.HOME / "tmp",

                "alluxio.user.file.metadata.sync.interval": 0,

                "alluxio.underfs.object.store.breadcrumbs.enabled": "false",
                "alluxio.proxy.web.hostname": "127.0.0.1",
                "alluxio.proxy.web.bind.host": "127.0.0.1",
                **READS,
                **_under_store(settings.s3_endpoint, place.root_region or place.region),
            }
            if settings.sse and not settings.kms_key:
                config["alluxio.underfs.s3.server.side.encryption.enabled"] = "true"
            if secrets.access_key:
                config |= {"s3a.accessKeyId": secrets.access_key, "s3a.secretKey": secrets.secret_key}
            return properties.write(config)


        def _under_store(endpoint, region):

            config = {} if endpoint.startswith("http://") else {"alluxio.underfs.s3.secure.http.enabled": "true"}
            if not endpoint and partitions.DEFAULT_SUFFIX not in (regional := partitions.s3_endpoint(region)):

                return config | {"alluxio.underfs.s3.endpoint": regional, "alluxio.underfs.s3.endpoint.region": region}
            if not endpoint:

                return config | {"alluxio.underfs.s3.region": region}
            if not partitions.is_of_aws(endpoint):
                config["alluxio.underfs.s3.disable.dns.buckets"] = "true"
            return config | {"alluxio.underfs.s3.endpoint": endpoint}


        def storage(settings, address, sizes):

            quotas = {folder: settings.share_of_alluxio(size) for folder, size in sizes.items()}
            return properties.write(
                {
                    "alluxio.worker.tieredstore.level0.alias": "MEM" if settings.storage == "memory" else "SSD",
                    "alluxio.worker.tieredstore.level0.dirs.path": ",".join(map(str, quotas)),
                    "alluxio.worker.tieredstore.level0.dirs.quota": ",".join(f"{quota}MB" for quota in quotas.values()),
                    "alluxio.worker.hostname": address,

                    "alluxio.locality.node": address,
                }
            )


        def from_pairs(pairs):

            return properties.lines(pair for pair in pairs.split(",") if pair)
        EOF
  NodeScript7L:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/render/catalogs.py <<'EOF'





        from __future__ import annotations

        import hashlib
        import json
        import re
        import shlex
        from collections.abc import Mapping, Sequence
        from dataclasses import dataclass
        from itertools import product

        from starburst_node import partitions
        from starburst_node.constants import CACHE_PORT, LONGEST_TAG, METASTORE_PORT, SHORT_DIGEST_LENGTH
        from starburst_node.engines.base import Engine
        from starburst_node.facts import Place
        from starburst_node.paths import S3_MAPPING, TRINO_ETC, TRINO_UPLOADS
        from starburst_node.render import encryption, properties
        from starburst_node.settings import TrinoSettings


        CACHE = f"http://127.0.0.1:{CACHE_PORT}/api/v1/s3"

        NO_MAPPING = json.dumps({"mappings": [{"useClusterDefault": True}]}) + "\n"
        METASTORE_TIMEOUT_NAME = "hive.metastore.thrift.client.read-timeout"
        OLD_METASTORE_TIMEOUT_NAME = "hive.metastore-timeout"


        METASTORE_TIMEOUT = "2m"
        PENDING, LEFT_OUT = " is pending", " is left out"

        TLS_FAILURE = re.compile(
            "PKIX path|SSL error|not support SSL|SSL Connection required|could not be verified|identity check"
        )
        BASE_32 = "0123456789abcdefghijklmnopqrstuv"


        @dataclass(frozen=True)
        class Login:


            file: str
            secret: str
            user: str

            def text(self, password):
                return properties.write({"connection-user": self.user, "connection-password": properties.escape(password)})


        @dataclass(frozen=True)
        class Context:
            settings: TrinoSettings
            engine: Engine
            place: Place
            has_keys: bool

            @property
            def divides_cache(self):

                return self.settings.has_trino_cache and not self.engine.supports("shared-file-cache")


        def digest(text):

            return hashlib.sha256(text.encode()).hexdigest()[:SHORT_DIGEST_LENGTH]


        def parse(listed):

            catalogs: dict[str, list[str]] = {}
            lines: list[str] = []
            for line in listed.split("|"):
                if found := re.fullmatch(r"\[([\w-]+)\]", line):
                    lines = catalogs.setdefault(found[1], [])
                elif line:
                    lines.append(line)
            return catalogs


        def own(context):

            if context.settings.metastore == "none":
                return {}
            metastore = ["hive.metastore=glue", "!glue"] if context.settings.metastore == "glue" else ["!metastore"]
            return {"hive": ["connector.name=hive", "!s3", *metastore]}


        def login(name, lines):
            for line in lines:
                if line.startswith("!login "):
                    secret, _, user = line.removeprefix("!login ").partition(" ")


                    version = digest(line + "\n")
                    return Login(f"{name}.{version}.login", secret, user)
            return None


        def file(context, name, lines, shares= 1):

            is_delta = "connector.name=delta_lake" in lines
            has_role = any(line.startswith("s3.iam-role=") for line in lines)

            file_systems = _file_systems(context, is_direct=is_delta or has_role)
            if has_role and context.engine.supports("s3-auth-type"):
                file_systems["s3.auth-type"] = "IAM_ROLE"
            file_systems |= context.engine.catalog_cache_properties(
                name, lines, shares if context.settings.has_trino_cache else 0
            )
            filled = {
                "!s3": file_systems,
                "!glue": {
                    "hive.metastore.glue.region": context.place.region,
                    "hive.metastore.glue.default-warehouse-dir": f"{context.settings.root}/warehouse",
                },
                "!tables": _s3_tables(context.engine),
                "!metastore": {"hive.metastore.uri": "thrift://{}:{}".format(*metastore(context.settings, context.place))},
            }
            if found := login(name, lines):
                path = str(TRINO_ETC / found.file)
                filled["!login"] = {"credential-provider.type": "FILE", "connection-credential-file": path}
            text = "".join(properties.write(filled[line.split()[0]]) if line[0] == "!" else f"{line}\n" for line in lines)
            config = dict(line.split("=", 1) for line in text.splitlines())
            uses_thrift = "!s3" in lines and "hive.metastore.uri" in config
            if uses_thrift and context.engine.supports("metastore-read-timeout") and OLD_METASTORE_TIMEOUT_NAME not in config:
                config.setdefault(METASTORE_TIMEOUT_NAME, METASTORE_TIMEOUT)
            translated = with_workarounds(context.engine, properties.write(context.engine.catalog(config)))
            return encryption.for_catalog(context.settings, context.engine, translated)


        def with_workarounds(engine, text):

            config = properties.read(text)
            written = config.get("connector.name", "").strip()

            connector = "delta_lake" if written == "delta-lake" else written
            missing = {name: value for name, value in engine.workarounds(connector).items() if name not in config}
            if connector != written:
                missing["connector.name"] = connector
            return properties.replaced(text, missing) if missing else text


        def _s3_tables(engine):
            signing = {"security": "SIGV4"} if engine.supports("sigv4-security") else {"sigv4-enabled": "true"}
            rest = {**signing, "signing-name": "s3tables", "view-endpoints-enabled": "false"}
            return {f"iceberg.rest-catalog.{name}": value for name, value in rest.items()} | {"s3.path-style-access": "false"}


        def metastore(settings, place):
            if settings.metastore == "external":
                return settings.metastore_host, settings.metastore_port or METASTORE_PORT
            return place.metastore_address, METASTORE_PORT


        def _file_systems(context, *, is_direct):
            has_alluxio = context.settings.has_alluxio
            config = {f"fs.{name}.enabled": "true" for name in context.engine.file_systems if has_alluxio or name != "alluxio"}
            is_native = "native-s3" in context.engine.file_systems
            prefix = "s3" if is_native else "hive.s3"
            config[f"{prefix}.path-style-access"] = "true"
            if is_native and context.engine.supports("s3-cross-region-access") and not context.settings.s3_endpoint:
                config |= {"s3.region": context.place.region, "s3.cross-region-access": "true"}
            elif is_native:
                config["s3.region"] = context.place.root_region or context.place.region
            elif not (is_direct and context.engine.keeps_hadoop_s3_defaults):
                config |= _hadoop_s3(context.place.root_region or context.place.region)
            if context.settings.s3_endpoint:
                config[f"{prefix}.endpoint"] = context.settings.s3_endpoint
            if context.has_keys:
                config |= key_variables(prefix)
            if has_alluxio and is_native and not is_direct:
                config["s3.security-mapping.enabled"] = "true"
                config["s3.security-mapping.config-file"] = str(S3_MAPPING)
                config["s3.security-mapping.refresh-period"] = "1s"
            return config


        def _hadoop_s3(region):

            return {

                "hive.s3.endpoint": partitions.s3_endpoint(region),

                "hive.s3.staging-directory": str(TRINO_UPLOADS),
            }


        def key_variables(prefix):
            return {f"{prefix}.aws-access-key": "${ENV:S3_ACCESS}", f"{prefix}.aws-secret-key": "${ENV:S3_SECRET}"}


        def environment(variables):

            return properties.lines("export " + shlex.quote(f"{name}={value}") for name, value in variables.items())


        def with_values(text, variables):


            def value(reference):
                return properties.escape(variables[reference[1]]) if reference[1] in variables else reference[0]

            return re.sub(r"\$\{ENV:(\w+)\}", value, text)


        def quoted(text, quote= '"') -> str:
            return quote + text.replace(quote, quote * 2) + quote


        def create_statement(name, text):
            config = dict(line.split("=", 1) for line in text.splitlines())
            statement = f"CREATE CATALOG {quoted(name)} USING {config.pop('connector.name')}"
            pairs = ", ".join(quoted(key) + " = " + quoted(properties.unescape(value), "'") for key, value in config.items())
            return f"{statement} WITH ({pairs})" if pairs else statement


        def short_cause(error):

            if TLS_FAILURE.search(error):
                return "TLS failed: set network.trustedCertificatesSecretArn, or tls to require or off"
            error = re.sub(r"(?i)(?<=://)[^/\s]*@|(?<=password=)\S*", "", error).replace(";", ",")
            numbered = re.search(r"1\) (?:Error: )?(.*)", error)
            cause = numbered[1] if numbered else re.sub("^Error listing schemas for [^:]*: ", "", error).partition("\n")[0]
            return _shortened(cause.partition(" Available factories:")[0], 90)


        def _shortened(text, width):
            return text if len(text) <= width else text[: width - 3] + "..."


        def report(
            listed,
            names,
            left_out,
            silent,
            pending,
        ):




            problems = [
                (name, state, causes[name])
                for state, causes in ((PENDING, pending), (LEFT_OUT, left_out), ("", silent))
                for name in sorted(causes)
            ]

            for shown, width in product(range(min(len(problems), 20), -1, -1), (LONGEST_TAG, 70, 60, 50)):
                named = [f"catalogs.{name}{state}: {_shortened(cause, width)}" for name, state, cause in problems[:shown]]
                marked = {name for name, state, _ in problems[shown:] if state == LEFT_OUT}
                unnamed = len(problems) - shown - len(marked)
                bits = sum(1 << at for at, name in enumerate(names) if name in marked)
                digits = "".join(BASE_32[bits >> at & 31] for at in range(0, bits.bit_length(), 5))
                rest = [digits and f"#{digits}", f"catalogs: {unnamed} more do not answer" if unnamed else ""]
                text = f"{digest(listed)}: {';'.join(filter(None, named + rest))}".removesuffix(": ")
                if len(text) <= LONGEST_TAG:
                    break
            return text
        EOF
        cat >starburst_node/render/dimensions.py <<'EOF'


        from __future__ import annotations

        from starburst_node.settings import Membership


        def of_group(group):
            return {"AutoScalingGroupName": group}


        def of_stack(stack):
            return {"StackName": stack}


        def of_role(stack, role):

            return {"StackName": stack, "Role": role}


        def both(member, group):
            return [of_group(group), of_role(member.stack, member.role)]
        EOF
        cat >starburst_node/render/encryption.py <<'EOF'


        from __future__ import annotations

        from collections.abc import Mapping

        from starburst_node.engines.base import Engine
        from starburst_node.render import properties
        from starburst_node.settings import StorageSettings


        OWN = ("s3.sse.", "exchange.s3.sse.", "hive.s3.sse.", "hive.s3.kms-key-id", "hive.s3.encryption-materials-provider")
        NATIVE_S3 = ("fs.native-s3.enabled", "fs.s3.enabled")
        TABLE_CONNECTORS = ("hive", "hive-hadoop2", "iceberg", "delta", "delta_lake", "hudi")


        def of_cli(settings):
            if settings.kms_key:
                return ["--server-side-encryption=aws:kms", f"--ssekms-key-id={settings.kms_key}"]
            return ["--server-side-encryption=AES256"] if settings.sse else []


        def of_transfer(settings):

            if settings.kms_key:
                return ["--sse=aws:kms", f"--sse-kms-key-id={settings.kms_key}"]
            return ["--sse=AES256"] if settings.sse else []


        def of_hadoop(settings):
            if settings.kms_key:
                return {"fs.s3a.encryption.algorithm": "SSE-KMS", "fs.s3a.encryption.key": settings.kms_key}
            return {"fs.s3a.encryption.algorithm": "AES256"} if settings.sse else {}


        def of_engine(settings, prefix):
            if not settings.sse:
                return {}
            config = {"type": "KMS", "kms-key-id": settings.kms_key} if settings.kms_key else {"type": "S3"}
            if prefix == "hive.s3":
                config["enabled"] = "true"
            return {f"{prefix}.sse.{name}": value for name, value in config.items()}


        def for_catalog(settings, engine, text):

            config = {name: value.strip().lower() for name, value in properties.read(text).items()} if settings.sse else {}
            if own_settings(config) or "s3tables" in config.get("iceberg.rest-catalog.warehouse", ""):
                return text
            if any(config.get(name) == "true" for name in NATIVE_S3):
                return properties.replaced(text, of_engine(settings, "s3"))
            uses_hadoop = config.get("fs.hadoop.enabled", "false" if engine.file_systems else "true") == "true"
            if uses_hadoop and config.get("connector.name") in TABLE_CONNECTORS:
                return properties.replaced(text, of_engine(settings, "hive.s3"))
            return text


        def without_clusters(settings, text):

            own = own_settings(properties.read(text)) if settings.sse else {}
            is_clusters = own and any(own == of_engine(settings, prefix) for prefix in ("s3", "hive.s3", "exchange.s3"))
            return properties.without(text, own) if is_clusters else text


        def own_settings(config):
            return {name: properties.unescape(value).strip() for name, value in config.items() if name.startswith(OWN)}
        EOF
        cat >starburst_node/render/folder.py <<'EOF'


        from __future__ import annotations

        import json
        import re
        from collections.abc import Mapping
        from fnmatch import fnmatchcase

        from starburst_node import tables
        from starburst_node.errors import NodeError
        from starburst_node.paths import S3_MAPPING
        from starburst_node.render import encryption, prestodb_cache, properties, server_properties
        from starburst_node.render.access import ACCESS_CONTROL, CONFIG_FILES
        from starburst_node.render.catalogs import METASTORE_TIMEOUT_NAME, OLD_METASTORE_TIMEOUT_NAME
        from starburst_node.render.limits import ANY_MEMORY
        from starburst_node.render.trino import HEADROOM, QUERY_MEMORY
        from starburst_node.render.trino_cache import SECURITY_MAPPING
        from starburst_node.settings import CoordinatorSettings, TrinoSettings


        RENAMED = {
            OLD_METASTORE_TIMEOUT_NAME: METASTORE_TIMEOUT_NAME,
            "optimizer.mark-distinct-strategy": "optimizer.distinct-aggregations-strategy",
            "optimizer.push-aggregation-through-join": "optimizer.push-aggregation-through-outer-join",
        }


        def ignored(settings, folder):

            applies = {"always": True}
            if isinstance(settings, CoordinatorSettings):
                applies |= {"https": settings.has_https, "login": settings.login, "oidc": bool(settings.oidc_issuer)}
            reserved = [name for when, _, *names in tables.rows("reserved") if applies.get(when) for name in names]
            written = server_properties.effective(folder)

            if "https:" in written.get("discovery.uri", ""):
                del written["discovery.uri"]
            names = [*written, *(f"etc/{file}" for file in folder)]
            return [name for name in names if any(fnmatchcase(name, pattern) for pattern in reserved)]


        def with_inline_properties(settings, folder):

            inline: dict[str, str] = json.loads(settings.config or "{}") | json.loads(settings.role_config or "{}")
            if not inline:
                return dict(folder)
            escaped = {name: re.sub(r"\\|^ |[^ -~]", _escaped, inline[name]) for name in inline}
            return {
                **folder,
                "config.properties": properties.write(escaped)
                + properties.without(folder.get("config.properties", ""), inline),
            }


        def _escaped(found):
            return properties.escape(found[0])


        def merge(settings, own, folder):

            left_out = ignored(settings, folder)
            kept = {name: text for name, text in folder.items() if f"etc/{name}" not in left_out}
            kept = server_properties.without(kept, left_out)
            own = {
                name: _without_conflicting_cache(text, kept.get(name, ""), has_own_mapping=S3_MAPPING.name in kept)
                for name, text in own.items()
            }
            for name in own.keys() & kept.keys():
                if encryption.own_settings(properties.read(kept[name])):
                    own[name] = encryption.without_clusters(settings, own[name])
            if server_properties.effective(kept).keys() & {HEADROOM, QUERY_MEMORY}:

                own = server_properties.without(own, [HEADROOM, QUERY_MEMORY])
            merged = {**own, **{name: _merge_file(name, own.get(name, ""), text) for name, text in kept.items()}}
            config = server_properties.effective(merged)
            if config.get("query.max-memory") == ANY_MEMORY and (total := config.get("query.max-total-memory")):

                merged["config.properties"] = merged["config.properties"].replace(
                    f"max-memory={ANY_MEMORY}", f"max-memory={total}"
                )
            name = f"presto.{settings.role}Configuration"
            if config.get("http-server.http.enabled", "").strip().lower() == "false":
                raise NodeError(f"{name} sets http-server.http.enabled=false, but health checks need HTTP")
            if config["http-server.http.port"].strip() != str(settings.port):
                raise NodeError(f"{name} sets http-server.http.port: set presto.httpPort instead")
            if ACCESS_CONTROL in own and (merged[ACCESS_CONTROL] != own[ACCESS_CONTROL] or CONFIG_FILES in config):
                raise NodeError(
                    f"{name} sets access control, which breaks draining: move it to presto.coordinatorConfiguration"
                )
            return merged


        def _merge_file(name, own, text):
            if name == "jvm.config":
                return _merge_jvm_config(own, text)
            if not name.endswith(".properties"):
                return text
            written = properties.read(text)
            if written.get("hive.security", "legacy").strip().lower() != "legacy":

                own = properties.without(own, [key for key in properties.read(own) if key.startswith("hive.allow-")])

            own = properties.without(own, [new for old, new in RENAMED.items() if old in written])
            return text.removesuffix("\n") + "\n" + properties.without(own, written)


        def _merge_jvm_config(own, text):

            added = [line.strip() for line in text.splitlines()]
            other_collector = re.compile(r"-XX:\+Use(ConcMarkSweep|Epsilon|Parallel|ParallelOld|Serial|Shenandoah|Z)GC")
            of_g1 = ("-XX:+UseG1GC", "-XX:G1") if any(map(other_collector.fullmatch, added)) else ()

            of_pages = ("-XX:+UseTransparentHugePages",) if "-XX:+UseLargePages" in added else ()
            return properties.lines([*(line for line in own.splitlines() if not line.startswith(of_g1 + of_pages)), *added])


        def _without_conflicting_cache(own, of_user, *, has_own_mapping):

            written, settings = properties.read(of_user), [name for name in properties.read(own) if "fs.cache." in name]
            enabled = written.get("fs.cache.enabled", "").strip()
            is_mapped = (has_own_mapping and SECURITY_MAPPING in own) or any(
                key.startswith(SECURITY_MAPPING) for key in written
            )
            if settings and (enabled == "false" or (is_mapped and not enabled)):
                return properties.without(own, settings)
            if "cache.type" in properties.read(own) and any(key.startswith(prestodb_cache.OWN_ACCESS) for key in written):
                return properties.replaced(own, {"cache.enabled": "false"})
            if "fs.cache.max-disk-usage-percentages" in written:
                return properties.without(own, ["fs.cache.max-sizes"])
            return own


        def agent(option):

            found = re.match(r" *-(?:agentpath|javaagent):(/[^=\s]*)", option)
            return found[1] if found else None
        EOF
        cat >starburst_node/render/grants.py <<'EOF'





        from __future__ import annotations

        import re
        from collections.abc import Iterable, Mapping, Sequence
        from typing import Any

        from starburst_node.constants import INTERNAL_USER, MAINTENANCE_USER, NODE_USER
        from starburst_node.errors import NodeError

        Rules = dict[str, Any]
        Grant = Mapping[str, Any]

        WRITE = ["SELECT", "INSERT", "UPDATE", "DELETE", "OWNERSHIP", "GRANT_SELECT"]

        ALLOWED = ("write", "share", "read")

        TABLE_PROCEDURES = (
            *("create_empty_partition", "drop_extended_stats", "drop_stats", "flush_metadata_cache", "migrate"),
            *("register_partition", "register_table", "rollback_to_snapshot", "sync_partition_metadata"),
            *("unregister_partition", "unregister_table", "vacuum"),
        )

        NO_GRANTS = "none\n"
        PART = r'("(?:[^"]|"")+"|[^."]+)'
        ANY = ".*"

        METADATA_TABLES = (
            *("all_entries", "all_manifests", "data", "entries", "files", "history", "manifests", "materialized_view_storage"),
            *("metadata_log_entries", "partitions", "properties", "refs", "snapshots", "timeline", "transactions"),
        )

        COPY = "__dbt_"

        ANCHOR = re.compile(r"\\Q.*?(?:\\E|$)|(\\[zZ]|\$(?=$|[|)]))|\\.|\[(?:\\.|[^\]])*\]")

        OPEN: Rules = {
            "system_information": [{"allow": ["read"]}],
            "functions": [{"privileges": ["OWNERSHIP", "EXECUTE", "GRANT_EXECUTE"]}],
            "procedures": [{"privileges": ["EXECUTE", "GRANT_EXECUTE"]}],
        }

        FOR_EVERYBODY: Rules = {
            "queries": [{"allow": ["execute"]}],
            "tables": [
                {"catalog": "system", "schema": "jdbc|metadata", "privileges": ["SELECT"]},
                {"catalog": "system", "schema": "runtime", "table": "queries", "privileges": ["SELECT"]},
            ],
            "procedures": [
                {"catalog": "system", "schema": "builtin", "privileges": ["EXECUTE", "GRANT_EXECUTE"]},
                {"catalog": "system", "schema": "runtime", "procedure": "kill_query", "privileges": ["EXECUTE"]},
            ],
        }


        def literal(text):

            return re.sub(r"[!-/:-@\[-^`{-~ ]", r"\\\g<0>", text)


        def patterns(tables):

            found = re.fullmatch(rf"{PART}\.{PART}\.{PART}", tables.lower())
            if not found:
                raise NodeError(f"{tables} is not CATALOG.SCHEMA.TABLE")
            catalog, schema, table = found.groups()
            return [_pattern(catalog, ANY), _pattern(schema, ANY), _table_pattern(table)]


        def _table_pattern(part):




            if part[0] == '"' or "*" not in part or not part.strip("*"):
                return _pattern(part, ANY)
            if COPY.rstrip("_") in part:
                return _pattern(part, "[^$]*")
            in_name = _pattern(part, "*").replace("_", f"(?!{COPY})_").replace("*", f"(?:(?!{COPY})[^$])*")
            return f"{in_name}(?:{COPY}[^$]*)?"


        def _pattern(part, wildcard):
            if part[0] == '"':
                return literal(part[1:-1].replace('""', '"'))
            return wildcard.join(map(literal, re.split(r"\*+", part)))


        def check(grants):

            _check(grants, "grant", ("tables", "allow"), ("locations",))


        def check_admins(admins):
            _check(admins, "admin", (), ())


        def _check(entries, kind, required, lists):
            if not isinstance(entries, list):
                raise NodeError("the value is not a list")
            for number, entry in enumerate(entries, 1):
                if not isinstance(entry, dict) or set(entry) - set(lists) not in ({"user", *required}, {"group", *required}):
                    keys = "".join(f"{key}, " for key in (*required, *lists))
                    raise NodeError(f"{kind} {number} must have only the keys {keys}either user or group")
                if not all(isinstance(entry.get(key, []), list) for key in lists):
                    raise NodeError(f"{kind} {number} has locations that are not a list")
                texts = [text for key, value in entry.items() for text in (value if key in lists else [value])]
                if not all(isinstance(text, str) and text and not re.search("[\t\r\n]", text) for text in texts):
                    raise NodeError(f"{kind} {number} has a value that is not a string of one line")
                if entry.get("allow", "read") not in ALLOWED:
                    raise NodeError(f"{kind} {number} must allow read, share or write")


        def rules(grants, admins= (), *, has_guard= False):

            made: Rules = {name: [] for name in ("catalogs", "schemas", "tables", "procedures", "queries")}
            for grant in sorted(grants, key=lambda grant: ALLOWED.index(grant["allow"])):
                _add(made, grant, has_guard=has_guard)
            for who in map(_who, admins):
                made["queries"].append({**who, "allow": ["execute", "view", "kill"]})
                made["tables"].append({**who, "catalog": "system", "schema": "runtime", "privileges": ["SELECT"]})
                if "user" in who:
                    made.setdefault("system_information", []).append({**who, "allow": ["read"]})
            for section, more in FOR_EVERYBODY.items():
                made[section] += more

            made["catalogs"].insert(0, {"catalog": "system", "allow": "all"})
            return made


        def _who(grant):
            kind = "group" if "group" in grant else "user"
            return {kind: ANY if grant.get("user") == "*" else literal(grant[kind])}


        def _add(made, grant, *, has_guard):
            catalog, schema, table = patterns(grant["tables"])
            who = {**_who(grant), "catalog": catalog}
            tables = {**who, "schema": schema, "table": rf"{table}(\$({'|'.join(METADATA_TABLES)}))?"}

            made["catalogs"].append({**who, "allow": "read-only" if grant["allow"] == "read" else "all"})
            if grant["allow"] != "write":
                privileges = ["SELECT", "GRANT_SELECT"] if grant["allow"] == "share" else ["SELECT"]

                made["tables"].append({**tables, "privileges": privileges, "filter": "true"})
                return
            made["tables"].append({**tables, "privileges": WRITE})
            if table == ANY:
                made["schemas"].append({**who, "schema": schema, "owner": True})
            if table == schema == ANY:
                made["procedures"].append({**who, "privileges": ["EXECUTE"]})
            elif has_guard:
                names = "|".join(TABLE_PROCEDURES)
                made["procedures"].append({**who, "schema": "system", "procedure": names, "privileges": ["EXECUTE"]})


        def for_guards(grants, admins):

            rows = [
                ("location", *_who(grant).popitem(), *patterns(grant["tables"]), location)
                for grant in grants
                for location in grant.get("locations", [])
                if grant["allow"] == "write"
            ]
            rows += [("admins", admin["group"]) for admin in admins if "group" in admin]
            return "".join("\t".join(row) + "\n" for row in rows)


        def covering_copies(sections):





            if not sections.get("tables"):
                return sections
            return sections | {"tables": [one for rule in sections["tables"] for one in _for_all_names(_hiding_paths(rule))]}


        def _for_all_names(rule):
            written, metadata = rule.get("table") or ANY, rf"\$(?:{'|'.join(METADATA_TABLES)})"
            may_select = "SELECT" in [str(one).upper() for one in rule.get("privileges") or ()]
            shows_all = may_select and not (rule.get("filter") or rule.get("columns"))
            where = {key: rule[key] for key in ("user", "role", "group", "catalog", "schema") if key in rule}
            of_metadata = rule if shows_all else {**where, "privileges": []}
            if written == ANY:
                return [rule] if shows_all else [{**of_metadata, "table": ANY + metadata}, rule]

            own = ANCHOR.sub(lambda found: rf"(?=$|{COPY}|\$)" if found[1] else found[0], written)

            keeps_matches = not may_select or any(part in written for part in (COPY.rstrip("_"), r"\$", "[$]"))
            return [
                {**of_metadata, "table": f"(?!.*{COPY})(?:{own}){metadata}"},
                {**of_metadata, "table": f"(?:{own}){COPY}.*{metadata}"},
                {**rule, "table": f"(?:{own}){COPY}.*"},
                rule if keeps_matches else {**rule, "table": f"(?!.*{COPY}|.*{metadata}$)(?:{written})"},
            ]


        def _hiding_paths(rule):

            columns = rule.get("columns") or []
            named = {column.get("name") for column in columns}
            hidden = [{"name": name, "allow": False} for name in ("$path", "$partition") if name not in named]
            return {**rule, "columns": columns + hidden} if columns else rule


        def needing_groups(sections):


            def of_section(section, key):
                first = next((at for at, rule in enumerate(section) if rule.get(key) is not None), len(section))
                return [
                    rule if at < first or rule.get(key) is not None else {**rule, key: ANY} for at, rule in enumerate(section)
                ]

            return {
                name: section and of_section(section, "original_group" if name == "authorization" else "group")
                for name, section in sections.items()
            }


        def with_node_user(of_users):

            sections = of_users | ({"catalogs": [{"allow": "all"}]} if of_users.get("catalogs") is None else {})
            return sections | {
                name: [rule, *sections[name]] for name, rule in _of_node().items() if sections.get(name) is not None
            }


        def without_node_user(sections):

            return sections | {
                name: sections[name][1:] for name, rule in _of_node().items() if rule in (sections.get(name) or [])[:1]
            }


        def with_maintenance_user(sections):

            user = {"user": literal(MAINTENANCE_USER)}
            own = {
                "catalogs": {**user, "allow": "all"},
                "tables": {**user, "privileges": ["SELECT", "INSERT", "UPDATE", "DELETE", "OWNERSHIP"]},
                "queries": {**user, "allow": ["execute", "view"]},
                "impersonation": {"new_user": user["user"], "allow": False},
            }
            return sections | {name: [rule, *sections[name]] for name, rule in own.items() if sections.get(name) is not None}


        def denying(sections, users):

            of_node, *others = sections["catalogs"]
            return sections | {"catalogs": [of_node, {"user": "|".join(map(literal, sorted(users))), "allow": "none"}, *others]}


        def _of_node():

            node, both = {"user": literal(NODE_USER)}, f"{literal(NODE_USER)}|{literal(INTERNAL_USER)}"
            return {
                "catalogs": {**node, "allow": "owner"},
                "queries": {"user": both, "allow": ["execute", "view"]},
                "tables": {**node, "catalog": "system", "schema": "runtime", "privileges": ["SELECT"]},
                "impersonation": {"new_user": both, "allow": False},
            }
        EOF
        cat >starburst_node/render/groups.py <<'EOF'


        from __future__ import annotations

        import re
        from collections.abc import Mapping

        from starburst_node.constants import MAX_LIST_BYTES
        from starburst_node.errors import NodeError
        from starburst_node.render import properties


        NOT_IN_NAMES = re.compile('[;\t"\u201c-\u201e\ud800-\udfff]')


        def checked(text):

            if len(text) > MAX_LIST_BYTES:
                raise NodeError(f"the file has more than {MAX_LIST_BYTES} bytes")
            lines = [line.strip() for line in re.split("\r\n?|\n", text)]
            for number, line in enumerate(lines, 1):
                if line[:1] not in "#" and not _is_group(line):
                    raise NodeError(f"line {number} is not GROUP:USER,USER in UTF-8")
            return properties.lines(line for line in lines if line[:1] not in "#")


        def _is_group(line):
            group, colon, users = line.partition(":")
            names = "".join(name.strip() for name in [group, *users.split(",")])
            return bool(colon and group.strip()) and not re.search("[ \t,]#", line) and not NOT_IN_NAMES.search(names)


        def checked_input(groups):

            if not isinstance(groups, dict):
                raise NodeError("the value is not an object")
            for number, (name, members) in enumerate(groups.items(), 1):
                if not isinstance(members, list) or not all(isinstance(member, str) for member in members):
                    raise NodeError(f"group {number} is not a list of user names")
                if ":" in name or re.search("[,\r\n]", "".join([name, *members])):
                    raise NodeError(f"group {number} has a colon in its name, or a comma or line break in any name")
            return groups


        def file(groups):
            return properties.lines(f"{name}:{','.join(members)}" for name, members in groups.items() if members)


        def after_removals(current, wanted, *, except_moves):

            if current == wanted:
                return current
            before, after = _members(current), _members(wanted)
            moving = joining(current, wanted) if except_moves else set()
            kept: dict[str, list[str]] = {}
            for group, user in sorted(before):
                if (group, user) in after or user in moving:
                    kept.setdefault(group, []).append(user)
            return file(kept)


        def joining(current, wanted):

            return set() if current == wanted else {user for _, user in _members(wanted) - _members(current)}


        def _members(text):
            lines = (line.partition(":") for line in text.split("\n"))
            return {(group.strip(), user.strip()) for group, _, users in lines for user in users.split(",") if user.strip()}
        EOF
        cat >starburst_node/render/java.py <<'EOF'



        def opens(packages):

            return [f"--add-opens=java.base/{name}=ALL-UNNAMED" for name in packages.split()]


        OPENS = opens("java.lang java.nio java.util sun.nio.ch")
        EOF
        cat >starburst_node/render/limits.py <<'EOF'


        from __future__ import annotations

        import json
        from typing import Any

        from starburst_node.constants import DEFAULT_MAX_QUEUED, NODE_USER, RANDOM_USER_PREFIX
        from starburst_node.paths import OWN_ETC, TRINO_ETC
        from starburst_node.render import grants, properties
        from starburst_node.settings import CoordinatorSettings


        OWN_USERS = f"{RANDOM_USER_PREFIX}[0-9a-f]{{32}}|{NODE_USER}"
        GROUPS = f"{OWN_ETC}/queues.json"
        LIFT_MEMORY = ("resource_overcommit", "retry_policy")
        ANY_MEMORY = "100TB"

        UNLIMITED = {"maxRunning": 1000, "maxQueued": 5000}


        def config(settings):

            memory = {"query.max-memory": f"{settings.max_gib}GB" if settings.max_gib else ANY_MEMORY}
            return memory | ({"query.max-run-time": f"{settings.max_seconds}s"} if settings.max_seconds else {})


        def session_rules(settings):

            limits = {"query_max_run_time": settings.max_seconds} | dict.fromkeys(LIFT_MEMORY, settings.max_gib)
            denied = [{"property": name, "allow": False} for name, limit in limits.items() if limit]
            return [*denied, {"allow": True}] if denied else []


        def files(settings):
            if not settings.queues:
                return {}
            groups, selectors = [_group("default", UNLIMITED)], [{"user": OWN_USERS, "group": "default"}]
            for number, queue in enumerate(json.loads(settings.queues)):
                who = {
                    key: grants.literal(queue[own]) for own, key in (("user", "user"), ("group", "userGroup")) if own in queue
                }
                name = f"queue-{number}" if who else "user-${USER}"
                groups.append(_group(name, queue))
                selectors.append({**who, "group": name})
            manager = {"resource-groups.configuration-manager": "file", "resource-groups.config-file": TRINO_ETC / GROUPS}
            document = {"rootGroups": groups, "selectors": [*selectors, {"group": "default"}]}
            return {"resource-groups.properties": properties.write(manager), GROUPS: json.dumps(document)}


        def _group(name, queue):
            queued = queue.get("maxQueued", DEFAULT_MAX_QUEUED)
            return {"name": name, "softMemoryLimit": "100%", "hardConcurrencyLimit": queue["maxRunning"], "maxQueued": queued}
        EOF
        cat >starburst_node/render/log_excerpt.py <<'EOF'


        from __future__ import annotations

        import re


        LOG_BYTES = 2**18
        STACK_FRAME = re.compile(r"\s+(at |\.\.\. \d+ |File \")|\s*[=-]*$")

        ERROR = re.compile(r"\b(ERROR|FATAL)\b|^Exception in thread|^Error:|^Traceback ")

        FATAL = re.compile(r'Uncaught exception while running|Fatal error:|^Exception in thread "main"')
        TIME = re.compile(r"^\[?\d{4}-\d\d-\d\d[T ][\d:.,]+Z?\s*")

        JAVA_GIVES_UP = ("Error: Could not create the Java Virtual Machine", "Error: A fatal exception has occurred")

        CAUSES = (re.compile(r"^1\) (?:Error: )?(.+)"), re.compile(r"^(?:Caused by: )?([\w.$]+(?:Exception|Error)\b.*)"))
        JAVA_PACKAGE = re.compile(r"\b(?:[a-z]\w*\.)+(?=[A-Z]\w*(?:Exception|Error)\b)")
        CREDENTIALS = re.compile(r"(?i)(://)[^/\s]*(?=@)|((?:password|passwd|secret|token|key)[\w.-]*=)[^\s&;,]+")


        def last_lines(log, count):

            return [" ".join(line.split()) for line in log.splitlines() if not STACK_FRAME.match(line)][-count:]


        def cause(log):

            errors: list[list[str]] = []
            lines = [line for line in last_lines(log, len(log)) if not line.startswith(JAVA_GIVES_UP)]
            is_in_error = False
            for line in lines:
                if ERROR.search(line):
                    errors.append([])

                is_in_error = bool(ERROR.search(line)) or (is_in_error and not TIME.match(line) and line != "Warnings:")
                if is_in_error:
                    errors[-1].append(line)
            if fatal := [at for at, error in enumerate(errors) if FATAL.search(error[0])]:
                errors = errors[: fatal[-1] + 1]
            causes = (found[1] for error in errors for pattern in CAUSES[::-1] for found in map(pattern.match, error) if found)
            best = [*causes] or [error[0] for error in errors] or lines or [""]
            return JAVA_PACKAGE.sub("", TIME.sub("", best[-1]))


        def without_credentials(text):

            return CREDENTIALS.sub(r"\1\2***", text)
        EOF
  NodeScript7M:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/render/login.py <<'EOF'


        from __future__ import annotations

        import base64
        import hashlib
        import hmac
        import re
        from collections.abc import Mapping
        from functools import lru_cache

        from starburst_node.constants import INTERNAL_USER, MAINTENANCE_USER, NODE_USER, SUPERSET_USER
        from starburst_node.errors import NodeError
        from starburst_node.facts import Provider
        from starburst_node.paths import OWN_ETC, TRINO_ETC
        from starburst_node.render import properties, user_mapping
        from starburst_node.settings import CoordinatorSettings

        PASSWORDS = TRINO_ETC / OWN_ETC / "passwords"
        GROUPS = TRINO_ETC / OWN_ETC / "groups"
        RULES = TRINO_ETC / OWN_ETC / "rules.json"

        GRANTS = TRINO_ETC / OWN_ETC / "grants"
        AUTHENTICATOR = f"{OWN_ETC}/passwords.properties"

        OF_FOLDER = f"{OWN_ETC}/oauth2.properties"
        RELAY_PORT = 39997
        SECRET_KEY = "passwordSecretArn"
        RELAY = f"http://127.0.0.1:{RELAY_PORT}"

        REFRESH_SECONDS = 2

        ITERATIONS = 20_000
        OAUTH = "http-server.authentication.oauth2"

        ADDRESSES = {
            "authorization_endpoint": "auth-url",
            "token_endpoint": "token-url",
            "jwks_uri": "jwks-url",
            "userinfo_endpoint": "userinfo-url",
            "end_session_endpoint": "end-session-url",
            "access_token_issuer": "access-token-issuer",
        }

        TOKEN_INFO = {"https://accounts.google.com": "https://oauth2.googleapis.com/tokeninfo"}
        SECONDS = {"ms": 0.001, "s": 1, "m": 60, "h": 3600, "d": 86400}
        SCOPE_OF_CLAIM = {"email": "email", "preferred_username": "profile"}


        def key(shared_secret, purpose):

            return base64.b64encode(hmac.digest(shared_secret.encode(), purpose.encode(), "sha256")).decode()


        @lru_cache(maxsize=2048)
        def password_hash(shared_secret, user, password):

            salt = hmac.digest(shared_secret.encode(), f"salt of {user}".encode(), "sha256")[:16]
            return f"{ITERATIONS}:{salt.hex()}:{hashlib.pbkdf2_hmac('sha1', password.encode(), salt, ITERATIONS).hex()}"


        def password_secrets(users):

            if not isinstance(users, dict):
                raise NodeError("the value is not an object")
            for number, (name, user) in enumerate(users.items(), 1):
                if not isinstance(user, dict) or [*user] != [SECRET_KEY] or not isinstance(user[SECRET_KEY], str):
                    raise NodeError(f"user {number} must have only the key {SECRET_KEY}, with a string")
                if re.search("[:\r\n]", name):
                    raise NodeError(f"the name of user {number} has a colon or a line break")
            return {name: user[SECRET_KEY] for name, user in users.items()}


        def password_file(hashes):
            return properties.lines(f"{user}:{hashed}" for user, hashed in hashes.items())


        def authenticator():
            return _of_file("password-authenticator.name", "file.password-file", str(PASSWORDS))


        def group_provider():
            return _of_file("group-provider.name", "file.group-file", str(GROUPS))


        def ldap_group_provider(settings, password):
            config = {
                "url": settings.ldap_url,
                "allow-insecure": str(settings.ldap_url.startswith("ldap://")).lower(),
                "admin-user": settings.ldap_user,
                "admin-password": password,
                "user-base-dn": settings.ldap_users,
                "user-search-filter": settings.ldap_filter,
                "use-group-filter": settings.ldap_groups and "true",
                "group-base-dn": settings.ldap_groups,

                "timeout.connect": "5s",
                "timeout.read": "10s",
            }
            lines = {f"ldap.{name}": properties.escape(value) for name, value in config.items() if value}
            return properties.write({"group-provider.name": "ldap", **lines})


        def _of_file(kind, name, path):
            return properties.write({kind: "file", name: path, "file.refresh-period": f"{REFRESH_SECONDS}s"})


        def take_oauth(text):

            oauth = {name: value for name, value in properties.read(text).items() if name.startswith(f"{OAUTH}.")}
            if f"{OAUTH}.user-mapping.file" in oauth:
                raise NodeError(f"presto.coordinatorConfiguration sets {OAUTH}.user-mapping.file: use user-mapping.pattern")
            return properties.write(oauth), properties.without(text, oauth)


        def with_passwords(text, shared_secret):

            config = {
                "http-server.authentication.type": "PASSWORD",
                "http-server.authentication.allow-insecure-over-http": "false",
                "password-authenticator.config-files": str(TRINO_ETC / AUTHENTICATOR),
            }
            if "web-ui.shared-secret" not in properties.read(text):
                config["web-ui.shared-secret"] = key(shared_secret, "web interface")
            return properties.replaced(text, config)


        def with_oidc(text, oauth):


            types = {"http-server.authentication.type": "PASSWORD,oauth2", "web-ui.authentication.type": "oauth2"}

            rest = properties.without(text, ["web-ui.shared-secret"])
            return properties.replaced(rest, types | {f"{OAUTH}.{name}": value for name, value in oauth.items()})


        def oauth(
            settings, shared_secret, metadata, of_folder, relay_key
        ):

            scopes = settings.oidc_scopes or ",".join(filter(None, ["openid", SCOPE_OF_CLAIM.get(settings.oidc_principal)]))
            defaults = {"state-key": key(shared_secret, "state")}
            if "offline_access" in scopes.split(","):
                defaults["refresh-tokens"] = "true"
            chosen = defaults | _chosen(metadata, of_folder)
            if chosen.get("refresh-tokens", "").strip().lower() == "true":
                chosen.setdefault("refresh-tokens.secret-key", key(shared_secret, "refresh tokens"))
            of_inputs = {
                "issuer": settings.oidc_issuer,
                "client-id": settings.oidc_client,
                "principal-field": settings.oidc_principal,
                "scopes": scopes,
            }
            reserved = (NODE_USER, MAINTENANCE_USER, SUPERSET_USER, INTERNAL_USER)
            mapping = user_mapping.pattern(chosen.get("user-mapping.pattern", ""), reserved)
            return {
                **chosen,
                **{name: properties.escape(text) for name, text in of_inputs.items()},

                "oidc.discovery": "false",

                "token-url": f"{RELAY}/token",
                "client-secret": relay_key,

                "userinfo-url": f"{RELAY}/userinfo",
                "user-mapping.pattern": mapping,
            }


        def provider(settings, metadata, of_folder, secret):

            chosen = {name: properties.unescape(value).strip() for name, value in _chosen(metadata, of_folder).items()}
            audiences = f"{settings.oidc_client},{settings.oidc_audiences},{chosen.get('additional-audiences', '')}"
            has_userinfo = settings.oidc_userinfo or f"{OAUTH}.userinfo-url" in properties.read(of_folder)
            skew = re.fullmatch(r"([0-9.]+) *(ms|s|m|h|d)", chosen.get("max-clock-skew", "1m"))
            return Provider(
                client=settings.oidc_client,
                secret=secret,
                audiences=[audience.strip() for audience in audiences.split(",") if audience.strip()],
                issuer=chosen.get("access-token-issuer", settings.oidc_issuer),
                token_url=chosen.get("token-url", ""),
                userinfo_url=chosen.get("userinfo-url", "") if has_userinfo else "",
                jwks_url=chosen.get("jwks-url", ""),
                introspection_url=metadata.get("introspection_endpoint", ""),
                token_info_url=TOKEN_INFO.get(settings.oidc_issuer, ""),
                jwt_type=chosen.get("jwt-type", ""),
                clock_skew=float(skew[1]) * SECONDS[skew[2]] if skew else 0,
            )


        def _chosen(metadata, of_folder):

            addresses = {name: properties.escape(metadata[field]) for field, name in ADDRESSES.items() if field in metadata}
            return addresses | {name.removeprefix(f"{OAUTH}."): value for name, value in properties.read(of_folder).items()}
        EOF
        cat >starburst_node/render/memory.py <<'EOF'


        from collections.abc import Mapping
        from dataclasses import dataclass, field
        from pathlib import Path

        from starburst_node.constants import DEFAULT_CACHE_PERCENT, LARGEST_HEAP_PERCENT, MIN_HEAP_MIB
        from starburst_node.errors import NodeError
        from starburst_node.settings import TrinoSettings, WorkerSettings


        @dataclass(frozen=True)
        class Shares:
            trino: int
            alluxio: int
            proxy: int
            cache: int

            spill: Mapping[Path, int] = field(default_factory=dict)


        def share(settings, total):

            cache = 0
            if isinstance(settings, WorkerSettings) and settings.storage == "memory":
                cache = total * (settings.storage_percent or DEFAULT_CACHE_PERCENT) // 100
            alluxio, proxy = (total // 16 + 512, total // 32 + 128) if settings.has_alluxio else (0, 0)
            if isinstance(settings, WorkerSettings) and settings.is_tiered:
                alluxio = min(alluxio, 1024 + settings.share_of_alluxio(total // 16))
                proxy = min(proxy, 512 + settings.share_of_alluxio(total // 32))
            trino = min(total - total // 8 - 1024 - cache - alluxio - proxy, total * LARGEST_HEAP_PERCENT // 100)
            if trino < MIN_HEAP_MIB:
                raise NodeError(
                    f"{total} MiB of memory leave {trino} MiB for the query engine, which needs {MIN_HEAP_MIB}: "
                    "choose a larger instance type or a smaller alluxio.workerStorage.percent"
                )
            return Shares(trino, alluxio, proxy, cache)
        EOF
        cat >starburst_node/render/metastore.py <<'EOF'


        from __future__ import annotations

        import re
        from dataclasses import dataclass
        from xml.sax.saxutils import escape

        from starburst_node import partitions, paths
        from starburst_node.facts import S3Secrets
        from starburst_node.render import encryption, properties
        from starburst_node.settings import MetastoreSettings

        SCHEMA = "3.1.0"

        LOCK_SECONDS = 300

        TASKS = ("events.EventCleanerTask", "txn.AcidHouseKeeperService")

        SERDES = (
            "ql.io.orc.OrcSerde",
            "ql.io.parquet.serde.ParquetHiveSerDe",
            "serde2.MetadataTypedColumnsetSerDe",
            "serde2.avro.AvroSerDe",
            "serde2.columnar.ColumnarSerDe",
            "serde2.columnar.LazyBinaryColumnarSerDe",
            "serde2.dynamic_type.DynamicSerDe",
            "serde2.lazy.LazySimpleSerDe",
            "serde2.lazybinary.LazyBinarySerDe",
        )


        UTF8 = "CHARACTER SET utf8mb4 COLLATE utf8mb4_bin"
        UTF8_TABLES = (
            *("BUCKETING_COLS", "COLUMNS_V2", "PARTITIONS", "PARTITION_KEYS", "PARTITION_KEY_VALS", "PARTITION_PARAMS"),
            *("PART_COL_STATS", "SDS", "SERDE_PARAMS", "SORT_COLS", "TABLE_PARAMS", "TAB_COL_STATS", "TBLS"),
        )
        MYSQL_TO_UTF8 = (
            f"ALTER TABLE COLUMNS_V2 MODIFY COLUMN_NAME varchar(766) {UTF8} NOT NULL,",

            f"  MODIFY COMMENT text {UTF8};",
            "ALTER TABLE PARTITION_KEY_VALS MODIFY PART_KEY_VAL varchar(767);",
            "ALTER TABLE PARTITIONS DROP KEY UNIQUEPARTITION, ADD UNIQUE UNIQUEPARTITION (PART_NAME(766), TBL_ID);",
            "ALTER TABLE TAB_COL_STATS DROP KEY TAB_COL_STATS_IDX,",
            "  ADD KEY TAB_COL_STATS_IDX (CAT_NAME(32), DB_NAME, TABLE_NAME, COLUMN_NAME(96));",
            "ALTER TABLE PART_COL_STATS DROP KEY PCS_STATS_IDX,",
            "  ADD KEY PCS_STATS_IDX (CAT_NAME(32), DB_NAME, TABLE_NAME, COLUMN_NAME(96), PARTITION_NAME(256));",
            f"ALTER TABLE DBS MODIFY DB_LOCATION_URI varchar(4000) {UTF8} NOT NULL,",
            f"  MODIFY OWNER_NAME varchar(128) {UTF8};",
            *(f"ALTER TABLE {table} CONVERT TO {UTF8};" for table in UTF8_TABLES),
        )


        WIDER_COLUMNS = (
            'ALTER TABLE "COLUMNS_V2" ALTER COLUMN "COMMENT" SET DATA TYPE varchar(32672);',
            'ALTER TABLE "PARTITION_KEY_VALS" ALTER COLUMN "PART_KEY_VAL" SET DATA TYPE varchar(767);',
        )


        @dataclass(frozen=True)
        class Dialect:

            name: str
            driver: str
            default_port: int
            user_tables: str
            quote: str = ""


        DIALECTS = {
            "standalone": Dialect("derby", "org.apache.derby.jdbc.EmbeddedDriver", 0, "sys.systables where tabletype='T'"),
            "postgresql": Dialect(
                "postgres",
                "org.postgresql.Driver",
                5432,
                "pg_tables where schemaname not in ('pg_catalog','information_schema')",
                quote='"',
            ),
            "mysql": Dialect(
                "mysql", "com.mysql.cj.jdbc.Driver", 3306, "information_schema.tables where table_schema=database()"
            ),
        }

        DEFAULT_TLS = "verify"

        TLS = {
            "postgresql": {
                "verify": "sslmode=verify-full&sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory",
                "require": "sslmode=require",
                "off": "sslmode=disable",
            },
            "mysql": {
                "verify": "sslMode=VERIFY_IDENTITY",
                "require": "sslMode=REQUIRED",

                "off": "sslMode=DISABLED&allowPublicKeyRetrieval=true",
            },
        }


        def port(settings):
            return settings.metastore_port or DIALECTS[settings.metastore].default_port


        def _connection(settings):
            driver = DIALECTS[settings.metastore].driver
            if settings.metastore == "standalone":
                return {"url": f"jdbc:derby:{paths.DATA}/metastore;create=true", "driver": driver, "user": "APP"}
            url = f"jdbc:{settings.metastore}://{settings.metastore_host}:{port(settings)}/{settings.database}"
            url += f"?{TLS[settings.metastore][settings.tls or DEFAULT_TLS]}"
            return {"url": url, "driver": driver, "user": settings.user}


        def site(settings, region, password, secrets):
            connection = _connection(settings)
            config = {
                "javax.jdo.option.ConnectionURL": connection["url"],
                "javax.jdo.option.ConnectionDriverName": connection["driver"],
                "javax.jdo.option.ConnectionUserName": connection["user"],
                "javax.jdo.option.ConnectionPassword": password,
                "metastore.warehouse.dir": f"{settings.root}/warehouse",

                "metastore.expression.proxy": "org.apache.hadoop.hive.metastore.DefaultPartitionExpressionProxy",
                "metastore.task.threads.always": ",".join(f"org.apache.hadoop.hive.metastore.{task}" for task in TASKS),
                "metastore.txn.timeout": f"{LOCK_SECONDS}s",
                "metastore.timedout.txn.reaper.interval": "15s",

                "metastore.disallow.incompatible.col.type.changes": "false",
                "metastore.serdes.using.metastore.for.schema": ",".join(f"org.apache.hadoop.hive.{name}" for name in SERDES),

                "metastore.hmshandler.retry.attempts": "3",
                "metastore.hmshandler.retry.interval": "1s",

                "datanucleus.autoStartMechanismMode": "ignored",
                "fs.s3.impl": "org.apache.hadoop.fs.s3a.S3AFileSystem",
                "fs.s3a.endpoint.region": region,
                **encryption.of_hadoop(settings),
                "fs.alluxio.impl": "alluxio.hadoop.FileSystem",
                "alluxio.security.login.impersonation.username": "_NONE_",
            }
            if settings.s3_endpoint:
                config["fs.s3a.endpoint"] = settings.s3_endpoint
                if not partitions.is_of_aws(settings.s3_endpoint):
                    config["fs.s3a.path.style.access"] = "true"
            if secrets.access_key:
                config |= {"fs.s3a.access.key": secrets.access_key, "fs.s3a.secret.key": secrets.secret_key}
            entries = (
                f"<property><name>{name}</name><value>{escape(text)}</value></property>" for name, text in config.items()
            )
            return properties.lines(["<configuration>", *entries, "</configuration>"])


        def sqlline_login(settings, password):
            return properties.write(_connection(settings) | {"password": properties.escape(password)})


        def schema_queries(dialect):
            quote = dialect.quote
            of_mysql = (
                "select 'latin' a, count(*) b from information_schema.columns where table_schema=database()"
                f" and upper(table_name) in {UTF8_TABLES} and character_set_name not like 'utf8%';"
            )
            return [
                *([of_mysql] if dialect.name == "mysql" else []),
                f"select 'tables' a, count(*) b from {dialect.user_tables};",
                f"select 'version' a, {quote}SCHEMA_VERSION{quote} b from {quote}VERSION{quote};",
            ]


        def schema_creation(dialect):

            script = paths.METASTORE / f"scripts/metastore/upgrade/{dialect.name}/hive-schema-{SCHEMA}.{dialect.name}.sql"
            changes = MYSQL_TO_UTF8 if dialect.name == "mysql" else WIDER_COLUMNS
            return ["!autocommit off", f"!run {script}", *changes, "!commit"]


        def schema_problem(settings, answer):

            host = f"hiveMetastore.host {settings.metastore_host}:{port(settings)}"
            database = f"hiveMetastore.databaseName {settings.database}"
            if settings.metastore == "standalone":
                host = database = "the metastore's volume"
            if version := re.search("'version','(.*)'", answer):
                if version[1] != SCHEMA:
                    return f"{database} has a schema of version {version[1]}, not {SCHEMA}"
                is_latin = re.search("'latin','[1-9]", answer)
                steps = "docs/reference/metastores.md#utf-8-in-mysql"
                return f"{database} cannot store all text: convert it as in {steps}" if is_latin else None
            if re.search("'tables','[1-9]", answer):
                return f"{database} has tables, but no schema of a metastore: name an empty database"
            if re.search('to database|Unknown database|database ".*does not exist', answer):
                return f"{database} does not exist, or hiveMetastore.userName may not use it"
            if re.search("authentication failed|Access denied", answer):
                return f"{host} refuses hiveMetastore.userName {settings.user} or its password"
            if settings.tls != "off" and re.search("SSL|PKIX|certificate|Communications link failure", answer):
                return (
                    f"{host} does not meet hiveMetastore.tls {settings.tls or DEFAULT_TLS}: add its CA to "
                    "network.trustedCertificatesSecretArn, or set tls to require or off"
                )
            error = next((line for line in answer.splitlines() if "Error" in line), "no answer")
            return f"{host}: {error[:120]}"
        EOF
        cat >starburst_node/render/pem.py <<'EOF'


        from __future__ import annotations

        import base64
        import re

        BLOCK = re.compile(r"-----BEGIN ([A-Z ]+)-----([^-]*|\s*Proc-Type:.{0,16384}?)-----END \1-----", re.DOTALL)
        BASE64 = re.compile(r"[A-Za-z0-9+/][A-Za-z0-9+/\s]{100,}")

        MAX_DEPTH = 2


        def normalized(text):

            return "".join(dict.fromkeys(_blocks(text, MAX_DEPTH)))


        def _blocks(text, depth):

            text = re.sub(r"\\u(00[0-9a-fA-F]{2})", lambda found: chr(int(found[1], 16)), text)
            text = re.sub(r"\\[nrt]", " ", text).replace("\\", "")
            found = []
            for label, body in BLOCK.findall(text):
                lines = "\n".join(re.findall(".{1,64}", "".join(body.split())))
                found.append(f"-----BEGIN {label}-----\n{lines}\n-----END {label}-----\n")
            for encoded in BASE64.findall(BLOCK.sub(",", text)) if depth else ():

                found += _blocks(
                    base64.b64decode("".join(encoded.split()).ljust(len(encoded) // 4 * 4 + 4, "A")).decode("latin-1"),
                    depth - 1,
                )
            return found
        EOF
        cat >starburst_node/render/prestodb_cache.py <<'EOF'





        from __future__ import annotations

        from starburst_node import paths
        from starburst_node.constants import OWN_S3_ACCESS
        from starburst_node.render import properties

        CONNECTORS = ("hive", "iceberg")

        OWN_ACCESS = tuple(OWN_S3_ACCESS.split())


        def name_for(lines):

            own = properties.read(properties.lines(lines))
            enabled = own.get("cache.enabled", "").strip().lower()
            opts_out = enabled == "false" or (enabled == "true" and "cache.type" in own)
            if "!s3" not in lines or opts_out or any(name.startswith(OWN_ACCESS) for name in own):
                return ""
            return next((name for name in CONNECTORS if f"connector.name={name}" in lines), "")


        def of_catalog(catalog, lines, shares):

            if not (name := name_for(lines)):
                return {}
            footers = {
                "hive.node-selection-strategy": "SOFT_AFFINITY",
                f"{catalog}.parquet.metadata-cache-enabled": "true",
                f"{catalog}.parquet.metadata-cache-size": "16MB",
                f"{catalog}.parquet.metadata-cache-ttl-since-last-access": "6h",
            }
            data = {
                "cache.enabled": "true",
                "cache.type": "ALLUXIO",
                "cache.base-directory": f"file://{paths.CACHE / name}",
                "cache.alluxio.max-cache-size": f"${{ENV:CACHE_SHARE_{shares}}}",
                "cache.last-modified-time-check-enabled": "true",
            }
            return footers | (data if shares else {})
        EOF
        cat >starburst_node/render/prestodb_login.py <<'EOF'


        from __future__ import annotations

        import json
        from collections.abc import Mapping

        from starburst_node.errors import NodeError
        from starburst_node.paths import TRINO_ETC
        from starburst_node.render import access, login, properties

        AUTHENTICATOR = "password-authenticator.properties"


        def files(etc):

            if taken := [name for name in (AUTHENTICATOR, access.ACCESS_CONTROL) if name in etc and not _is_own(etc[name])]:
                raise NodeError(f"presto.authentication needs etc/{taken[0]}: remove it from presto.coordinatorConfiguration")
            return {
                "config.properties": properties.replaced(
                    etc["config.properties"], {"http-server.authentication.type": "PASSWORD"}
                ),
                AUTHENTICATOR: login.authenticator(),
                access.ACCESS_CONTROL: _access_control(),
                access.NODE_RULES: rules(takes_queries=True),
            }


        def rules(*, takes_queries):

            own_name = {"principal": "(.+)", "principal_to_user": "$1", "allow": takes_queries}
            return json.dumps({"catalogs": [{"allow": "all"}], "principals": [own_name]}) + "\n"


        def _access_control():
            return access.file_rules(str(TRINO_ETC / access.NODE_RULES), 1)


        def _is_own(text):

            return text in (login.authenticator(), _access_control())
        EOF
        cat >starburst_node/render/properties.py <<'EOF'


        from __future__ import annotations

        import re
        from collections.abc import Iterable, Mapping


        def lines(items):
            return "".join(f"{item}\n" for item in items)


        def write(properties):
            return lines(f"{name}={value}" for name, value in properties.items())


        def read(text):

            joined = re.sub(r"(?<!\\)\\\r?\n[ \t]*", "", text)
            return dict(re.findall(r"^[ \t]*([^#!=:\s][^=:\s]*)[ \t]*[=:]?[ \t]*(.*?)\r?$", joined, re.MULTILINE))


        def without(text, names):

            unwanted = set(names)

            entries = re.split(r"(?<!\\)\n", text.removesuffix("\n"))
            return lines(entry for entry in entries if unwanted.isdisjoint(read(entry)))


        def replaced(text, properties):
            return without(text, properties) + write(properties)


        def escape(text):

            return re.sub("....", r"\\u\g<0>", text.encode("utf-16-be").hex())


        def unescape(value):
            units = re.sub(r"\\(?:u(....)|(.))", lambda found: found[2] or chr(int(found[1], 16)), value)
            return units.encode("utf-16", "surrogatepass").decode("utf-16")
        EOF
        cat >starburst_node/render/query_log.py <<'EOF'


        from __future__ import annotations

        import json
        from collections.abc import Mapping
        from typing import Any

        from starburst_node import paths
        from starburst_node.render import properties
        from starburst_node.render.login import RELAY

        FILE = paths.LOGS / "queries/queries.jsonl"
        LISTENER = f"{paths.OWN_ETC}/query-log.properties"
        LISTENERS = "event-listener.config-files"
        DEFAULT_LISTENER = "event-listener.properties"

        LONGEST_TEXT = 16_000
        LONGEST_ERROR = 1_000
        MOST_TABLES = 100
        MOST_GROUPS = 50
        KEY_HEADER = "X-Relay-Key"

        RETRIES = 10
        GIVEN_UP_AFTER = 360

        FLUSH_SECONDS = 15


        def files(etc, relay_key):

            text = etc["config.properties"]
            others = properties.read(text).get(
                LISTENERS, str(paths.TRINO_ETC / DEFAULT_LISTENER) if DEFAULT_LISTENER in etc else ""
            )
            listeners = ",".join(filter(None, [others, str(paths.TRINO_ETC / LISTENER)]))
            listener = {
                "event-listener.name": "http",
                "http-event-listener.log-completed": "true",
                "http-event-listener.connect-ingest-uri": f"{RELAY}/queries",

                "http-event-listener.connect-http-headers": f"{KEY_HEADER}:{relay_key}",

                "http-event-listener.connect-retry-count": RETRIES,
            }
            return {
                "config.properties": properties.replaced(text, {LISTENERS: listeners}),
                LISTENER: properties.write(listener),
            }


        def record(event):

            about, context, statistics = event["metadata"], event["context"], event["statistics"]
            failure, output = event.get("failureInfo") or {}, event["ioMetadata"].get("output")
            read = {f"{one['catalog']}.{one['schema']}.{one['table']}" for one in about.get("tables", [])}
            error = failure.get("errorCode", {}).get("name")
            fields = {
                "queryId": about["queryId"],
                "user": context["user"],
                "groups": sorted(context.get("groups", []))[:MOST_GROUPS] or None,
                "principal": context.get("principal"),
                "address": context.get("remoteClientAddress"),
                "source": context.get("source", "")[:LONGEST_ERROR] or None,
                "text": about["query"][:LONGEST_TEXT],
                "preparedText": about.get("preparedQuery", "")[:LONGEST_TEXT] or None,
                "isCut": max(len(about["query"]), len(about.get("preparedQuery", ""))) > LONGEST_TEXT
                or len(read) > MOST_TABLES
                or None,
                "tables": sorted(read)[:MOST_TABLES],
                "writtenTable": output and f"{output['catalogName']}.{output['schema']}.{output['table']}",
                "result": "refused" if error == "PERMISSION_DENIED" else about["queryState"].lower(),
                "error": error,
                "message": failure.get("failureMessage", "")[:LONGEST_ERROR] or None,
                "created": event["createTime"],
                "ended": event["endTime"],
                "queuedSeconds": statistics["queuedTime"],
                "cpuSeconds": statistics["cpuTime"],
                "readBytes": statistics["physicalInputBytes"],
                "returnedBytes": statistics["outputBytes"],
                "writtenBytes": statistics["writtenBytes"],
            }
            kept = {name: value for name, value in fields.items() if value is not None}
            return json.dumps(kept, ensure_ascii=False, separators=(",", ":"))
        EOF
        cat >starburst_node/render/s3_settings.py <<'EOF'


        from __future__ import annotations

        import re

        from starburst_node import partitions
        from starburst_node.paths import S3_MAPPING
        from starburst_node.render import encryption, properties
        from starburst_node.render.catalogs import CACHE
        from starburst_node.render.trino_cache import SECURITY_MAPPING
        from starburst_node.settings import StorageSettings


        OWN = re.compile(
            r"(hive\.)?s3\.(aws-access-key|endpoint|iam-role|storage-class)|s3\.(canned-acl|sse\.type)"
            r"|hive\.s3\.(encryption-materials-provider|kms-key-id|security-mapping.*|sse\.enabled|upload-acl-type)"
            r"|hive\.aws\.security-mapping.*"
        )

        NEUTRAL = re.compile(
            r"(?i)|none|false|standard|presto|\$\{ENV:S3_ACCESS\}|(https://)?s3(\.[a-z0-9-]+)?\."
            f"({'|'.join(map(re.escape, partitions.suffixes()))})"
        )


        APPLICATION, PRELOADING = "s3.application-id", "starburst-preload"


        def own_setting(text, settings, access_key= ""):

            of_cluster = (CACHE, settings.s3_endpoint, access_key)
            for name, value in _values(encryption.without_clusters(settings, text)).items():
                if OWN.fullmatch(name) and not NEUTRAL.fullmatch(value) and value not in of_cluster:
                    return name
            return ""


        def without_alluxio(text):

            values = _values(text)
            if not _has_nodes_mapping(values):
                return text
            return properties.without(text, (name for name in values if name.startswith(SECURITY_MAPPING)))


        def with_preloading(text):

            values = _values(text)
            if not _has_nodes_mapping(values) or APPLICATION in values:
                return text
            return properties.replaced(text, {APPLICATION: PRELOADING})


        def without_preloading(text):
            return properties.without(text, [APPLICATION]) if _values(text).get(APPLICATION) == PRELOADING else text


        def _has_nodes_mapping(values):
            return values.get(f"{SECURITY_MAPPING}config-file") == str(S3_MAPPING)


        def _values(text):
            values = properties.read(text).items()
            return {name: properties.unescape(value).strip() for name, value in values if "s3." in name or "aws." in name}
        EOF
        cat >starburst_node/render/server_properties.py <<'EOF'




        from __future__ import annotations

        import re
        from collections.abc import Collection, Mapping

        from starburst_node.render import properties

        CONFIG, JVM, NODE = "config.properties", "jvm.config", "node.properties"
        FILES = (CONFIG, JVM, NODE)


        def effective(etc):

            return properties.read(etc.get(CONFIG, "")) | _of_system(etc)


        def without(etc, names):

            changed = {file: properties.without(etc[file], names) for file in (CONFIG, NODE) if file in etc}
            if JVM in etc:
                changed[JVM] = properties.lines(
                    line for line in etc[JVM].splitlines() if _option(line).keys().isdisjoint(names)
                )
            return {**etc, **changed}


        def moved_to_config(etc, prefixes):

            moved = {name: value for name, value in _of_system(etc).items() if name.startswith(prefixes)}
            if not moved:
                return dict(etc)
            rest = without(etc, moved)
            return rest | {CONFIG: properties.write(moved) + rest[CONFIG]}


        def _of_system(etc):
            options = {name: value for line in etc.get(JVM, "").splitlines() for name, value in _option(line).items()}
            return options | properties.read(etc.get(NODE, ""))


        def _option(line):

            found = re.match(r"\s*-D([^=\s]+)=?(.*)", line)
            return {found[1]: found[2].replace("\\", "\\\\")} if found else {}
        EOF
        cat >starburst_node/render/spooling.py <<'EOF'


        from __future__ import annotations

        from starburst_node import partitions
        from starburst_node.render import encryption, login, properties
        from starburst_node.render.catalogs import key_variables
        from starburst_node.settings import TrinoSettings

        MANAGER = "spooling-manager.properties"
        MODES = {"coordinator": "COORDINATOR_PROXY", "storage": "STORAGE"}

        PATIENCE_MINUTES = 30


        def location(settings):
            return settings.spooling and settings.spooling.removesuffix("/") + "/"


        def config(settings, shared_secret):

            return {
                "protocol.spooling.enabled": "true",
                "protocol.spooling.shared-secret-key": login.key(shared_secret, "spooling"),
                "protocol.spooling.retrieval-mode": MODES[settings.spooling_mode],
                "query.client.timeout": f"{PATIENCE_MINUTES}m",
                "query.min-expire-age": f"{PATIENCE_MINUTES}m",

                "http-server.log.immediate-flush": "true",
            }


        def manager(settings, region, *, has_keys):
            own = {
                "spooling-manager.name": "filesystem",
                "fs.s3.enabled": "true",
                "fs.location": location(settings),

                "fs.segment.encryption": "false",

                "fs.segment.direct.ttl": "12h",
                "s3.region": region,
                "s3.endpoint": settings.s3_endpoint or partitions.s3_endpoint(region),
                "s3.path-style-access": "true",
            }
            return properties.write(own | encryption.of_engine(settings, "s3") | (key_variables("s3") if has_keys else {}))
        EOF
        cat >starburst_node/render/superset.py <<'EOF'


        from starburst_node import engines
        from starburst_node.constants import SUPERSET_USER
        from starburst_node.paths import DATA
        from starburst_node.render.trino import WORKER_WAIT_MINUTES
        from starburst_node.settings import SupersetSettings

        PASSWORD_MASK = "X" * 10


        def config(settings):

            return (
                f"SECRET_KEY = open('{DATA}/key').read().strip()\n"

                f"SQLALCHEMY_DATABASE_URI = 'sqlite:///{DATA}/superset.db?check_same_thread=false&timeout=60'\n"

                f"SUPERSET_WEBSERVER_TIMEOUT = {(WORKER_WAIT_MINUTES + 1) * 60}\n"
                f"SESSION_COOKIE_SECURE = {settings.has_certificate}\n"
            )


        def connection(settings, client_address):

            catalog = "" if settings.metastore == "none" else "/hive"
            driver = engines.class_of(settings.distribution).superset_scheme
            if not settings.login_secret:
                return f"{driver}://{SUPERSET_USER}@{client_address}:{settings.port}{catalog}"
            name, _, port = settings.https.partition(":")
            return f"{driver}://{SUPERSET_USER}:{PASSWORD_MASK}@{name or client_address}:{port}{catalog}"
        EOF
        cat >starburst_node/render/text.py <<'EOF'


        from __future__ import annotations

        import codecs
        import contextlib


        def tidy(content):

            if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
                with contextlib.suppress(UnicodeError):
                    content = content.decode("utf-16").encode()
            if b"\0" not in content:
                content = content.removeprefix(codecs.BOM_UTF8).replace(b"\r\n" if b"\n" in content else b"\r", b"\n")
            return content.decode(errors="surrogateescape")
        EOF
        cat >starburst_node/render/trino.py <<'EOF'


        from __future__ import annotations

        from collections.abc import Mapping
        from pathlib import Path

        from starburst_node import partitions, paths
        from starburst_node.constants import LARGEST_HEAP_PERCENT
        from starburst_node.engines.base import Engine
        from starburst_node.facts import Place, tls_host
        from starburst_node.render import encryption, limits, login, properties, spooling
        from starburst_node.render.catalogs import key_variables
        from starburst_node.settings import CoordinatorSettings, TrinoSettings

        EXCHANGE_MANAGER = "exchange-manager.properties"
        QUERY_MEMORY = "query.max-memory-per-node"
        HEADROOM = "memory.heap-headroom-per-node"

        HEADROOM_MIB = 1024

        WORKER_WAIT_MINUTES = 15

        QUIET_START = properties.write(
            dict.fromkeys(("Bootstrap", "io.trino.bootstrap", "com.facebook.airlift.bootstrap"), "WARN")
        )


        def node_properties(settings, place):

            address = tls_host(place.address) if settings.internal_tls else place.address
            return properties.write(
                {
                    "node.environment": "cluster",
                    "node.id": place.instance,
                    "node.internal-address": address,
                    "node.data-dir": paths.TRINO_DATA,
                }
            )


        def jvm_config(engine, heap):

            options = [
                "-server",
                f"-Xmx{heap}M",

                f"-XX:InitialRAMPercentage={LARGEST_HEAP_PERCENT}",
                "-XX:+UseG1GC",
                "-XX:G1HeapRegionSize=32M",
                "-XX:+UseTransparentHugePages",
                "-XX:+ExplicitGCInvokesConcurrent",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:-OmitStackTraceInFastThrow",
                "-XX:ReservedCodeCacheSize=512M",
                "-XX:PerMethodRecompilationCutoff=10000",
                "-XX:PerBytecodeRecompilationCutoff=10000",
                "-Djdk.attach.allowAttachSelf=true",
                "-Djdk.nio.maxCachedBufferSize=2000000",
            ]
            return properties.lines(options + engine.jvm_options())


        def config_properties(settings, engine, place, shared_secret):
            is_coordinator = settings.role == "coordinator"

            discovery = place.address if is_coordinator else place.client_address
            config: dict[str, object] = {
                "coordinator": "true" if is_coordinator else "false",
                "http-server.http.port": settings.port,
                "discovery.uri": f"http://{discovery}:{settings.port}",
                "internal-communication.shared-secret": shared_secret,
                **engine.node_properties(),
            }
            if settings.catalog_management == "dynamic":
                config["catalog.management"] = "dynamic"
            config |= (
                _of_coordinator(settings, engine) if isinstance(settings, CoordinatorSettings) else engine.worker_properties()
            )
            if settings.spill:

                config["spill-enabled"] = "true"
            if settings.spooling:
                config |= spooling.config(settings, shared_secret)
            if settings.internal_tls:
                config |= internal_tls(discovery, settings.https_port)
            if settings.has_trino_cache:
                config |= engine.server_cache_properties(settings.role)
            if settings.exchange:
                config["retry-policy"] = "TASK"
            return properties.write(config)


        def _of_coordinator(settings, engine):
            config: dict[str, object] = {
                "node-scheduler.include-coordinator": "false",
                **limits.config(settings),

                "query-manager.required-workers-max-wait": f"{WORKER_WAIT_MINUTES}m",
            }
            config |= engine.coordinator_properties() | engine.workarounds("server")
            if settings.has_https:

                config["http-server.https.enabled"] = "true"
                config["http-server.https.port"] = settings.https_port
                config["http-server.https.keystore.path"] = paths.KEYSTORE
            if settings.has_https and engine.supports("sni-host-check"):

                config["http-server.https.sni-host-check"] = "false"
            if settings.has_https and engine.supports("certificate-reload"):
                config["http-server.https.ssl-context.refresh-time"] = f"{login.REFRESH_SECONDS}s"
            return config


        def internal_tls(discovery, port):

            return {
                "http-server.https.enabled": "true",
                "http-server.https.port": port,
                "internal-communication.https.required": "true",
                "discovery.uri": f"https://{discovery}:{port}",
            }


        def worker_memory(heap):

            percent = max(30, min(70, 100 * HEADROOM_MIB // heap))
            return properties.write({QUERY_MEMORY: f"{min(50, 100 - percent)}%", HEADROOM: f"{percent}%"})


        def spill(folders):

            size = f"{sum(folders.values())}MB"
            sizes = dict.fromkeys(("max-spill-per-node", "query-max-spill-per-node"), size)
            return properties.write({"spiller-spill-path": ",".join(map(str, folders)), **sizes})


        def task_memory(mib):

            return properties.write(
                {
                    "fault-tolerant-execution-task-memory": f"{mib}MB",
                    "fault-tolerant-execution-task-runtime-memory-estimation-overhead": f"{mib // 5}MB",
                }
            )


        def exchange_manager(settings, region, *, has_keys):

            config = {
                "exchange-manager.name": "filesystem",
                "exchange.base-directories": settings.exchange.removesuffix("/"),
                "exchange.s3.region": region,
                "exchange.s3.path-style-access": "true",
                **encryption.of_engine(settings, "exchange.s3"),
            }
            if settings.s3_endpoint:
                config["exchange.s3.endpoint"] = settings.s3_endpoint
            if has_keys:
                config |= key_variables("exchange.s3")
            return properties.write(config)


        def with_https_endpoint(exchange):

            config = properties.read(exchange)
            if "exchange.s3.endpoint" in config:
                return exchange
            endpoint = partitions.s3_endpoint(config["exchange.s3.region"].strip())
            return properties.write({"exchange.s3.endpoint": endpoint}) + exchange
        EOF
  NodeScript7N:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/render/trino_cache.py <<'EOF'





        from __future__ import annotations

        from typing import TYPE_CHECKING

        from starburst_node import paths
        from starburst_node.render import properties

        if TYPE_CHECKING:
            from starburst_node.engines.base import Engine


        OF_COORDINATOR = 1024

        MOST_SHARES = 1001

        PREFERRED_HOSTS = "1"
        SECURITY_MAPPING = "s3.security-mapping."
        MANAGERS = ("cache-manager-alluxio.properties", "cache-manager-memory.properties")


        def is_cached(lines):




            return "!s3" in lines and not any(line.startswith(("fs.cache.enabled=", SECURITY_MAPPING)) for line in lines)


        def of_catalog(engine, name, number_of_shares, *, is_delta):
            config = {"fs.cache.enabled": "true"}
            if not engine.supports("shared-file-cache"):
                config["fs.cache.directories"] = str(paths.CACHE / name)
                config["fs.cache.max-sizes"] = f"${{ENV:CACHE_SHARE_{number_of_shares}}}"
            if not engine.supports("scheduler-preferred-hosts"):
                config["fs.cache.preferred-hosts-count"] = PREFERRED_HOSTS
            if is_delta:

                config["delta.fs.cache.disable-transaction-log-caching"] = "true"
            return config


        def variables(engine, size):

            numbers = () if engine.supports("shared-file-cache") else range(1, MOST_SHARES + 1)
            return {f"CACHE_SHARE_{number}": f"{size * 1024 // number}kB" for number in numbers}


        def of_server(engine, role):

            config = {"openmetrics.jmx-object-names": "io.trino.*:type=AlluxioCacheStats,*"}
            if role == "coordinator" and engine.supports("scheduler-preferred-hosts"):
                config["node-scheduler.cache-preferred-hosts-count"] = PREFERRED_HOSTS
            if engine.supports("shared-file-cache"):
                config["cache-manager.config-files"] = ",".join(str(paths.TRINO_ETC / name) for name in MANAGERS)
            return config


        def managers(engine, size):

            if not engine.supports("shared-file-cache"):
                return {}
            shared = {
                "cache-manager.name": "alluxio",
                "fs.cache.directories": paths.CACHE / "_all",
                "fs.cache.max-sizes": f"{size}MB",
            }
            return dict(zip(MANAGERS, (properties.write(shared), "cache-manager.name=memory\n")))
        EOF
        cat >starburst_node/render/unit.py <<'EOF'


        from __future__ import annotations

        import shlex
        from collections.abc import Mapping, Sequence

        from starburst_node.paths import LOGS
        from starburst_node.render.properties import lines


        def service(
            name, user, command, environment, settings
        ):
            return lines(
                [
                    "[Unit]",
                    "After=network-online.target",
                    "[Service]",
                    f"User={user}",
                    *(f"{setting}={value}" for setting, value in {"Restart": "on-failure", **settings}.items()),
                    f"ExecStart={shlex.join(command)}",

                    f"StandardOutput=append:{LOGS}/{name}.log",
                    *(f"Environment={variable}={value}" for variable, value in environment.items()),
                    "RestartSec=10",
                    "LimitNOFILE=131072",
                    "[Install]",
                    "WantedBy=multi-user.target",
                ]
            )
        EOF
        cat >starburst_node/render/user_mapping.py <<'EOF'


        from __future__ import annotations

        from collections.abc import Iterable

        END = r"(?![\s\S])"

        BLANK = r"[\x00-\x20]"


        def pattern(of_folder, reserved):





            refused = [rf"(?={name})\1(?<={name})" for name in reserved] + [rf"(?={BLANK})\1", rf"\1(?<={BLANK})"]
            after = rf"){END})(?![\s\S]*?(?:{'|'.join(refused)}))[\s\S]+"
            return "(?=(?:" + (of_folder.strip() or "(.+)") + after.replace("\\", "\\\\")
        EOF
        cat >starburst_node/settings.py <<'EOF'


        from __future__ import annotations

        import dataclasses
        import re
        from dataclasses import dataclass
        from typing import Any

        from starburst_node.constants import (
            DEFAULT_DISK_PERCENT,
            IDLE_ALLUXIO_PERCENT,
            PRELOAD_ALLUXIO_PERCENT,
            SPILLING_DISK_PERCENT,
        )
        from starburst_node.errors import NodeError


        GRANTS_GUARD = "grants"


        @dataclass(frozen=True)
        class Membership:


            role: str
            resource: str
            stack: str


        @dataclass(frozen=True)
        class Settings(Membership):


            logs: str = ""
            metrics: bool = False
            mirror: str = ""
            metastore: str = "none"
            trusted: str = ""


        @dataclass(frozen=True)
        class StorageSettings(Settings):


            root_mount: str = ""
            s3_endpoint: str = ""
            s3_access_key_secret: str = ""
            s3_secret_key_secret: str = ""

            sse: str = ""
            node_secrets: str = ""
            metastore_host: str = ""
            metastore_port: int = 0

            @property
            def root(self):

                return self.root_mount.removesuffix("/")

            @property
            def kms_key(self):
                return self.sse if self.sse.startswith("arn:") else ""

            @property
            def bucket(self):
                return self.root.removeprefix("s3://").partition("/")[0]

            @property
            def folder(self):

                return self.root.removeprefix("s3://").partition("/")[2]


        @dataclass(frozen=True)
        class TrinoSettings(StorageSettings):


            port: int = 0
            mode: str = "cluster"

            distribution: str = ""
            release: str = ""
            version: int = 0
            presto: str = ""
            presto_sha256: str = ""

            disabled_guards: str = ""
            alluxio: str = ""
            alluxio_sha256: str = ""
            properties: str = ""
            properties_secret: str = ""
            shared_secret: str = ""
            license: str = ""
            license_sha256: str = ""
            exchange: str = ""
            script: str = ""
            script_sha256: str = ""
            configuration: str = ""
            configuration_sha256: str = ""

            config: str = ""
            role_config: str = ""
            catalog_management: str = "static"
            catalog_secrets: str = ""
            catalogs: str = ""
            passwords: str = ""
            internal_tls: bool = False

            https_port: int = 0
            spill: bool = False
            spooling: str = ""
            spooling_mode: str = "coordinator"
            prometheus: bool = False

            @property
            def has_alluxio(self):

                return self.mode != "embedded"

            @property
            def has_trino_cache(self):
                return self.mode != "cluster"

            @property
            def is_tiered(self):
                return self.mode == "tiered"

            @property
            def has_live_catalogs(self):

                return self.catalogs.startswith("arn:")

            def has_guard(self, name):
                return name not in self.disabled_guards.split(",")


        @dataclass(frozen=True)
        class CoordinatorSettings(TrinoSettings):

            access_list: str = ""
            login: bool = False

            rules: bool = False
            oidc_issuer: str = ""
            oidc_client: str = ""
            oidc_principal: str = "sub"
            oidc_scopes: str = ""
            oidc_userinfo: bool = True
            oidc_audiences: str = ""
            ldap_url: str = ""
            ldap_user: str = ""
            ldap_secret: str = ""
            ldap_users: str = ""
            ldap_filter: str = ""
            ldap_groups: str = ""

            glue_writes: bool = False

            query_log: str = ""

            max_seconds: int = 0
            max_gib: int = 0
            queues: str = ""

            load_balancers: str = ""

            @property
            def has_https(self):
                return bool(self.access_list)

            @property
            def relays_metrics(self):

                return self.metrics and self.rules

            @property
            def has_relay(self):
                return bool(self.relays_metrics or self.oidc_issuer or self.query_log)


        @dataclass(frozen=True)
        class WorkerSettings(TrinoSettings):
            storage: str = "memory"
            storage_percent: int = 0
            volume: bool = False

            alluxio_percent: int = 0
            preloads: bool = False

            def share_of_alluxio(self, size):

                if not self.is_tiered:
                    return size if self.has_alluxio else 0
                default = PRELOAD_ALLUXIO_PERCENT if self.preloads else IDLE_ALLUXIO_PERCENT
                return max(1, size * (self.alluxio_percent or default) // 100)

            def share_of_disk(self, free):

                default = SPILLING_DISK_PERCENT if self.spill else DEFAULT_DISK_PERCENT
                return free * (self.storage_percent or default) // 100


        @dataclass(frozen=True)
        class MetastoreSettings(StorageSettings):
            user: str = ""
            database: str = ""
            password_secret: str = ""
            driver: str = ""
            driver_sha256: str = ""
            tls: str = ""


        @dataclass(frozen=True)
        class SupersetSettings(Settings):
            port: int = 0
            distribution: str = ""
            superset_sha256: str = ""
            password_secret: str = ""

            login_secret: str = ""
            https: str = ""

            certificate: str = ""
            certificate_secret: str = ""

            @property
            def has_certificate(self):
                return bool(self.certificate or self.certificate_secret)


        ROLES: dict[str, type[Settings]] = {
            "coordinator": CoordinatorSettings,
            "worker": WorkerSettings,
            "metastore": MetastoreSettings,
            "superset": SupersetSettings,
        }

        UNREAD = re.compile(r"session_manager|count|market|(\w+_)?revision")


        def without_guard(name):

            return f"to do without {name}, set presto.disabledGuards"


        def membership(text):

            return Membership(*(line.partition("=")[2] for line in text.split("\n")[:3]))


        def parse(text):




            kind = ROLES[membership(text).role]
            types = {field.name: field.type for field in dataclasses.fields(kind)}
            lines = [line.partition("=") for line in text.removesuffix("\n").split("\n")]
            names = [name for name, _, _ in lines if not UNREAD.fullmatch(name)]
            if sorted(names) != sorted(types) or re.search(r"[\x00-\x09\x0b-\x1f\x7f]", text):
                raise NodeError("an input contains a line break or another control character")
            return kind(**{name: _typed(name, types[name], value) for name, _, value in lines if name in types})


        def _typed(name, kind, value):
            if kind == "bool":
                return value == "yes"
            if kind != "int":
                return value
            if not re.fullmatch("[0-9]*", value):
                raise NodeError(f"the setting {name} is not a number")
            return int(value or 0)
        EOF
        cat >starburst_node/superset_certificate.py <<'EOF'


        from __future__ import annotations

        from starburst_node.errors import NodeError
        from starburst_node.paths import SUPERSET_CERTIFICATE
        from starburst_node.settings import SupersetSettings
        from starburst_node.system import certificates, files, secrets
        from starburst_node.system.aws import Aws


        class SupersetCertificate:
            def __init__(self, aws, settings):
                self._aws = aws
                self._settings = settings
                self._version = ""

            def take(self):

                arn = self._settings.certificate
                version = certificates.version_in_acm(self._aws, arn) if arn else ""
                if version and version == self._version:
                    return
                if arn:
                    pem = certificates.export(self._aws, arn)
                else:
                    pem = certificates.keystore(secrets.read(self._aws, self._settings.certificate_secret))
                current = files.read(SUPERSET_CERTIFICATE)
                if current not in ("", pem) and (flaw := certificates.flaw(pem, "") or certificates.regression(pem, current)):
                    raise NodeError(flaw)
                files.update(SUPERSET_CERTIFICATE, pem, reader="superset")
                self._version = version
        EOF
        mkdir starburst_node/system
        cat >starburst_node/system/AlluxioBody.java <<'EOF'
        import java.io.IOException;
        import java.io.InputStream;





        final class AlluxioBody extends InputStream {
            private static final int HELD_BACK = 8192;
            private final InputStream body;
            private final byte[] buffer = new byte[8 * HELD_BACK];
            private int start;
            private int end;
            private boolean isComplete;

            AlluxioBody(InputStream body) {
                this.body = body;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                while (!isComplete && end - start <= HELD_BACK) {
                    fill();
                }
                if (start == end && length > 0) {
                    return -1;
                }
                int count = Math.min(length, end - start - (isComplete ? 0 : HELD_BACK));
                System.arraycopy(buffer, start, target, offset, count);
                start += count;
                return count;
            }

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public void close() throws IOException {
                body.close();
            }

            private void fill() throws IOException {
                if (end == buffer.length) {
                    System.arraycopy(buffer, start, buffer, 0, end - start);
                    end -= start;
                    start = 0;
                }
                try {
                    int count = body.read(buffer, end, buffer.length - end);
                    isComplete = count < 0;
                    end += Math.max(count, 0);
                } catch (IOException error) {

                    PreloadedFolders.pause();
                    throw error;
                }
            }
        }
        EOF
        cat >starburst_node/system/AlluxioReads.java <<'EOF'
        import java.io.InputStream;
        import java.util.Optional;
        import java.util.concurrent.Semaphore;
        import software.amazon.awssdk.core.interceptor.*;
        import software.amazon.awssdk.http.*;
        import software.amazon.awssdk.identity.spi.Identity;
        import software.amazon.awssdk.services.s3.model.GetObjectRequest;
        import software.amazon.awssdk.utils.http.SdkHttpUtils;





        public class AlluxioReads implements ExecutionInterceptor {

            private static final Semaphore OPEN_ATTEMPTS = new Semaphore(64);
            private static final ExecutionAttribute<Read> READ = new ExecutionAttribute<>("AlluxioRead");

            private static boolean isAlluxio(SdkHttpRequest request) {
                return request.host().equals("127.0.0.1") && request.port() == PreloadedFolders.PORT;
            }

            @Override
            public void beforeExecution(Context.BeforeExecution context, ExecutionAttributes attributes) {
                if (context.request() instanceof GetObjectRequest get && get.versionId() == null
                        && get.sseCustomerKey() == null && PreloadedFolders.contain(get.bucket(), get.key())) {
                    var read = new Read(get);
                    attributes.putAttribute(READ, read);
                    Redirect.install(attributes, read);
                }
            }

            @Override
            public SdkHttpResponse modifyHttpResponse(Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
                return Redirect.retryable(context.httpResponse(), isDiverted(attributes));
            }

            @Override
            public Optional<InputStream> modifyHttpResponseContent(
                    Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
                if (!isDiverted(attributes) && !isAlluxio(context.httpRequest())) {
                    return context.responseBody();
                }
                return context.responseBody().map(body ->
                        AbortableInputStream.create(new AlluxioBody(body), AbortableInputStream.create(body)));
            }

            @Override
            public void afterExecution(Context.AfterExecution context, ExecutionAttributes attributes) {
                attributes.getOptionalAttribute(READ).ifPresent(Read::endAttempt);
            }

            @Override
            public void onExecutionFailure(Context.FailedExecution context, ExecutionAttributes attributes) {
                attributes.getOptionalAttribute(READ).ifPresent(Read::endAttempt);
            }

            private static boolean isDiverted(ExecutionAttributes attributes) {
                return attributes.getOptionalAttribute(READ).filter(read -> read.isDiverted).isPresent();
            }

            private static final class Read implements Redirect.Call {
                private final GetObjectRequest get;
                private boolean isRetry;
                private boolean isDiverted;

                Read(GetObjectRequest get) {
                    this.get = get;
                }

                @Override
                public Optional<SdkHttpRequest> beginAttempt(SdkHttpRequest request, Identity identity) {
                    if (isDiverted) {
                        PreloadedFolders.pause();
                    }
                    endAttempt();
                    isDiverted = !isRetry && Redirect.isFrom(Redirect.PRELOAD, request) && OPEN_ATTEMPTS.tryAcquire();
                    isRetry = true;
                    if (!isDiverted) {
                        return Optional.empty();
                    }
                    return Optional.of(request.toBuilder().protocol("http").host("127.0.0.1").port(PreloadedFolders.PORT)
                            .encodedPath("/api/v1/s3/" + get.bucket() + "/" + SdkHttpUtils.urlEncodeIgnoreSlashes(get.key()))
                            .clearQueryParameters()

                            .putHeader("Authorization", "AWS4-HMAC-SHA256 Credential=presto/")
                            .build());
                }

                void endAttempt() {
                    if (isDiverted) {
                        OPEN_ATTEMPTS.release();
                    }
                    isDiverted = false;
                }
            }
        }
        EOF
        cat >starburst_node/system/AlluxioRoutes.java <<'EOF'
        import com.amazonaws.AmazonWebServiceRequest;
        import com.amazonaws.Request;
        import com.amazonaws.Response;
        import com.amazonaws.SdkClientException;
        import com.amazonaws.auth.AWSStaticCredentialsProvider;
        import com.amazonaws.auth.BasicAWSCredentials;
        import com.amazonaws.handlers.HandlerAfterAttemptContext;
        import com.amazonaws.handlers.HandlerContextKey;
        import com.amazonaws.handlers.RequestHandler2;
        import com.amazonaws.services.s3.model.GetObjectRequest;
        import com.amazonaws.services.s3.model.S3Object;
        import com.amazonaws.services.s3.model.S3ObjectInputStream;
        import java.net.URI;


        public class AlluxioRoutes extends RequestHandler2 {
            private static final URI ALLUXIO = URI.create("http://127.0.0.1:" + PreloadedFolders.PORT + "/api/v1/s3");
            private static final HandlerContextKey<Boolean> IS_ROUTED = new HandlerContextKey<>("AlluxioRouted");


            @Override
            public AmazonWebServiceRequest beforeExecution(AmazonWebServiceRequest request) {
                if (!(request instanceof GetObjectRequest)) {
                    return request;
                }
                var get = (GetObjectRequest) request;
                if (!PreloadedFolders.contain(get.getBucketName(), get.getKey())) {
                    return request;
                }

                var copy = request.clone();
                copy.addHandlerContext(IS_ROUTED, true);
                copy.setRequestCredentialsProvider(new AWSStaticCredentialsProvider(new BasicAWSCredentials("presto", "presto")));
                return copy;
            }

            @Override
            public void beforeRequest(Request<?> request) {
                if (!isRouted(request)) {
                    return;
                }
                String bucket = ((GetObjectRequest) request.getOriginalRequest()).getBucketName();
                if (request.getEndpoint().getAuthority().startsWith(bucket + ".")) {
                    request.setResourcePath(bucket + "/" + request.getResourcePath());
                }
                request.setEndpoint(ALLUXIO);
            }


            @Override
            public void afterAttempt(HandlerAfterAttemptContext attempt) {
                if (attempt.getException() != null && isRouted(attempt.getRequest())) {
                    PreloadedFolders.pause();
                    throw new SdkClientException("Alluxio did not answer: " + attempt.getException());
                }
            }

            @Override
            public void afterResponse(Request<?> request, Response<?> response) {
                if (isRouted(request) && response.getAwsResponse() instanceof S3Object) {
                    var object = (S3Object) response.getAwsResponse();
                    var body = object.getObjectContent();
                    object.setObjectContent(new S3ObjectInputStream(new AlluxioBody(body), body.getHttpRequest()));
                }
            }

            private static boolean isRouted(Request<?> request) {
                return request.getOriginalRequest().getHandlerContext(IS_ROUTED) != null;
            }
        }
        EOF
        cat >starburst_node/system/AlluxioWrites.java <<'EOF'
        import com.amazonaws.Request;
        import com.amazonaws.SdkClientException;
        import com.amazonaws.handlers.RequestHandler2;
        import com.amazonaws.services.s3.model.CopyObjectRequest;
        import com.amazonaws.services.s3.model.InitiateMultipartUploadRequest;
        import com.amazonaws.services.s3.model.PutObjectRequest;
        import java.util.ResourceBundle;





        public class AlluxioWrites extends RequestHandler2 {
            private static final String HEADER = "x-amz-server-side-encryption";
            private static final String ENCRYPTION = ResourceBundle.getBundle("starburst-encryption").getString("sse");

            @Override
            public void beforeRequest(Request<?> request) {
                var call = request.getOriginalRequest();
                if (call instanceof PutObjectRequest || call instanceof CopyObjectRequest || call instanceof InitiateMultipartUploadRequest) {
                    if (ENCRYPTION.equals("AES256")) {
                        request.addHeader(HEADER, ENCRYPTION);
                    } else if (call instanceof PutObjectRequest put && put.getKey().endsWith("/")) {

                        request.addHeader(HEADER, "aws:kms");
                        request.addHeader(HEADER + "-aws-kms-key-id", ENCRYPTION);
                    } else {
                        throw new SdkClientException("Alluxio writes no files while s3.serverSideEncryption is a KMS key");
                    }
                }
            }
        }
        EOF
        cat >starburst_node/system/CheckRules.java <<'EOF'
        import io.trino.plugin.base.security.FileBasedSystemAccessControlRules;
        import io.trino.plugin.base.util.JsonUtils;
        import java.nio.file.Path;


        public class CheckRules {
            public static void main(String[] arguments) {
                try {
                    JsonUtils.parseJson(Path.of(arguments[0]), FileBasedSystemAccessControlRules.class).getCatalogRules();
                } catch (RuntimeException error) {
                    Throwable cause = error;
                    while (cause.getCause() != null) {
                        cause = cause.getCause();
                    }
                    String reason = String.valueOf(cause.getMessage()).lines().findFirst().orElse("no reason");
                    System.out.println(reason.replaceAll(" \\(class io\\.trino.*", ""));
                }
            }
        }
        EOF
        cat >starburst_node/system/ExchangeMarkers.java <<'EOF'
        import java.util.ResourceBundle;
        import software.amazon.awssdk.core.SdkRequest;
        import software.amazon.awssdk.core.interceptor.*;
        import software.amazon.awssdk.services.s3.model.PutObjectRequest;


        public class ExchangeMarkers implements ExecutionInterceptor {
            private static final String ENCRYPTION = ResourceBundle.getBundle("starburst-encryption").getString("sse");

            @Override
            public SdkRequest modifyRequest(Context.ModifyRequest context, ExecutionAttributes attributes) {
                if (!(context.request() instanceof PutObjectRequest put) || put.serverSideEncryption() != null) {
                    return context.request();
                }
                boolean hasKey = !ENCRYPTION.equals("AES256");
                return put.toBuilder().serverSideEncryption(hasKey ? "aws:kms" : ENCRYPTION).ssekmsKeyId(hasKey ? ENCRYPTION : null).build();
            }
        }
        EOF
        cat >starburst_node/system/FirstBackup.java <<'EOF'
        import alluxio.master.file.contexts.CreateDirectoryContext;
        import alluxio.master.file.meta.MutableInodeDirectory;
        import alluxio.master.file.meta.PersistenceState;
        import alluxio.proto.journal.Block.BlockContainerIdGeneratorEntry;
        import alluxio.proto.journal.Journal.JournalEntry;
        import alluxio.security.user.ServerUserState;
        import alluxio.util.SecurityUtils;
        import java.io.FileOutputStream;
        import java.util.zip.GZIPOutputStream;


        public class FirstBackup {
            public static void main(String[] arguments) throws Exception {
                var ids = BlockContainerIdGeneratorEntry.newBuilder().setNextContainerId(Long.parseLong(arguments[1]));

                String owner = SecurityUtils.getOwner(ServerUserState.global());
                var root = MutableInodeDirectory.create(0, -1, "", CreateDirectoryContext.defaults().setOwner(owner));
                root.setPersistenceState(PersistenceState.PERSISTED);
                try (var backup = new GZIPOutputStream(new FileOutputStream(arguments[0]))) {
                    JournalEntry.newBuilder().setBlockContainerIdGenerator(ids).build().writeDelimitedTo(backup);
                    root.toJournalEntry().writeDelimitedTo(backup);
                }
            }
        }
        EOF
        cat >starburst_node/system/IcebergLengths.java <<'EOF'
        import com.sun.net.httpserver.HttpServer;
        import java.io.IOException;
        import java.net.InetSocketAddress;
        import java.time.Duration;
        import java.time.Instant;
        import java.util.Map;
        import java.util.Optional;
        import java.util.concurrent.ConcurrentHashMap;
        import java.util.regex.Pattern;
        import software.amazon.awssdk.core.SdkResponse;
        import software.amazon.awssdk.core.interceptor.*;
        import software.amazon.awssdk.http.*;
        import software.amazon.awssdk.identity.spi.*;
        import software.amazon.awssdk.services.s3.model.*;





        public class IcebergLengths implements ExecutionInterceptor {

            private static final Pattern IMMUTABLE =
                    Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}(\\.gz)?\\.(metadata\\.json|avro)$");
            private static final Duration LIFETIME = Duration.ofMinutes(10);
            private static final int MAX_FILES = 10_000;
            private static final ExecutionAttribute<Head> HEAD = new ExecutionAttribute<>("IcebergLength");
            private static final Map<String, Answer> ANSWERS = new ConcurrentHashMap<>();
            private static volatile Instant pausedUntil = Instant.MIN;
            private static HttpServer server;

            private record Answer(Long length, Instant modified, String etag, Instant expires) {}

            @Override
            public void beforeExecution(Context.BeforeExecution context, ExecutionAttributes attributes) {
                if (context.request() instanceof HeadObjectRequest request && request.sseCustomerKey() == null
                        && IMMUTABLE.matcher(request.key()).find()) {
                    var head = new Head();
                    attributes.putAttribute(HEAD, head);
                    Redirect.install(attributes, head);
                }
            }


            @Override
            public SdkHttpResponse modifyHttpResponse(Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
                var head = attributes.getAttribute(HEAD);
                return Redirect.retryable(context.httpResponse(), head != null && head.answer != null);
            }

            @Override
            public SdkResponse modifyResponse(Context.ModifyResponse context, ExecutionAttributes attributes) {
                if (context.request() instanceof DeleteObjectRequest || context.request() instanceof DeleteObjectsRequest) {
                    ANSWERS.clear();
                }
                var head = attributes.getAttribute(HEAD);
                return head == null ? context.response() : head.complete((HeadObjectResponse) context.response());
            }


            private static synchronized int localPort() throws IOException {
                if (server == null) {
                    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
                    server.createContext("/", exchange -> {

                        exchange.getResponseHeaders().set("Connection", "close");
                        exchange.sendResponseHeaders(200, -1);
                        exchange.close();
                    });
                    server.start();
                }
                return server.getAddress().getPort();
            }

            private static final class Head implements Redirect.Call {

                private String key;

                private Answer answer;

                @Override
                public Optional<SdkHttpRequest> beginAttempt(SdkHttpRequest request, Identity identity) {
                    var now = Instant.now();
                    boolean isRetryOfLocalAttempt = answer != null;
                    if (isRetryOfLocalAttempt) {
                        pausedUntil = now.plus(LIFETIME);
                    }
                    answer = null;
                    if (now.isBefore(pausedUntil) || !(identity instanceof AwsCredentialsIdentity credentials)
                            || !(Redirect.isFrom("Trino", request) || Redirect.isFrom(Redirect.PRELOAD, request))) {
                        return Optional.empty();
                    }
                    key = credentials.accessKeyId() + " " + request.getUri();
                    var known = ANSWERS.get(key);
                    if (known == null || now.isAfter(known.expires())) {
                        return Optional.empty();
                    }
                    try {
                        var local = SdkHttpFullRequest.builder().method(SdkHttpMethod.HEAD).protocol("http").host("127.0.0.1")
                                .port(localPort()).encodedPath("/").build();
                        answer = known;
                        return Optional.of(local);
                    } catch (IOException noServer) {
                        return Optional.empty();
                    }
                }

                HeadObjectResponse complete(HeadObjectResponse response) {
                    if (answer != null) {
                        return response.toBuilder()
                                .contentLength(answer.length()).lastModified(answer.modified()).eTag(answer.etag()).build();
                    }
                    if (key != null) {
                        if (ANSWERS.size() >= MAX_FILES) {
                            ANSWERS.clear();
                        }
                        var expires = Instant.now().plus(LIFETIME);
                        ANSWERS.put(key, new Answer(response.contentLength(), response.lastModified(), response.eTag(), expires));
                    }
                    return response;
                }
            }
        }
        EOF
        cat >starburst_node/system/PreloadedFolders.java <<'EOF'
        import java.io.IOException;
        import java.nio.file.Files;
        import java.nio.file.Path;
        import java.util.List;


        final class PreloadedFolders {
            static final int PORT = Integer.getInteger("starburst.alluxio-port", 39999);
            private static final Path FILE =
                    Path.of(System.getProperty("starburst.preloaded-folders", "/run/starburst/preloaded-folders"));
            private static final long SECOND = 1_000_000_000;
            private static final long PAUSE = 10 * SECOND;
            private static List<String> folders = List.of();
            private static long nextRead = System.nanoTime();
            private static long pausedUntil = nextRead;

            static synchronized boolean contain(String bucket, String key) {
                long now = System.nanoTime();
                if (now - nextRead >= 0) {
                    try {
                        folders = Files.readAllLines(FILE);
                    } catch (IOException absent) {
                        folders = List.of();
                    }
                    nextRead = now + SECOND;
                }
                return now - pausedUntil >= 0 && folders.stream().anyMatch(("s3://" + bucket + "/" + key)::startsWith);
            }


            static synchronized void pause() {
                pausedUntil = System.nanoTime() + PAUSE;
            }
        }
        EOF
        cat >starburst_node/system/Redirect.java <<'EOF'
        import java.util.HashMap;
        import java.util.Optional;
        import java.util.concurrent.CompletableFuture;
        import software.amazon.awssdk.core.interceptor.*;
        import software.amazon.awssdk.http.*;
        import software.amazon.awssdk.http.auth.spi.scheme.AuthScheme;
        import software.amazon.awssdk.http.auth.spi.signer.*;
        import software.amazon.awssdk.identity.spi.*;


        record Redirect<T extends Identity>(AuthScheme<T> scheme, Call call) implements AuthScheme<T>, HttpSigner<T> {

            static final String PRELOAD = "starburst-preload";

            interface Call {

                Optional<SdkHttpRequest> beginAttempt(SdkHttpRequest request, Identity identity);
            }


            static void install(ExecutionAttributes attributes, Call call) {
                attributes.getOptionalAttribute(SdkInternalExecutionAttribute.AUTH_SCHEMES).ifPresent(schemes -> {
                    var wrapped = new HashMap<>(schemes);
                    wrapped.computeIfPresent("aws.auth#sigv4", (name, scheme) -> new Redirect<>(scheme, call));
                    attributes.putAttribute(SdkInternalExecutionAttribute.AUTH_SCHEMES, wrapped);
                });
            }


            static boolean isFrom(String application, SdkHttpRequest request) {
                return (request.firstMatchingHeader("User-Agent").orElse("") + " ").contains(" app/" + application + " ");
            }


            static SdkHttpResponse retryable(SdkHttpResponse response, boolean isRedirected) {
                return isRedirected && !response.isSuccessful() ? response.toBuilder().statusCode(500).build() : response;
            }

            @Override
            public String schemeId() {
                return scheme.schemeId();
            }

            @Override
            public IdentityProvider<T> identityProvider(IdentityProviders providers) {
                return scheme.identityProvider(providers);
            }

            @Override
            public HttpSigner<T> signer() {
                return this;
            }

            @Override
            public SignedRequest sign(SignRequest<? extends T> request) {
                return call.beginAttempt(request.request(), request.identity())
                        .map(redirected -> SignedRequest.builder().request(redirected).build())
                        .orElseGet(() -> scheme.signer().sign(request));
            }

            @Override
            public CompletableFuture<AsyncSignedRequest> signAsync(AsyncSignRequest<? extends T> request) {
                return scheme.signer().signAsync(request);
            }
        }
        EOF
        cat >starburst_node/system/__init__.py <<'EOF'

        EOF
        cat >starburst_node/system/alluxio.py <<'EOF'


        from __future__ import annotations

        import json
        from collections.abc import Iterable
        from pathlib import Path

        from starburst_node import paths
        from starburst_node.constants import ALLUXIO_JOURNAL_PORT, CACHE_PORT
        from starburst_node.errors import NodeError
        from starburst_node.facts import CacheCounts, Leader
        from starburst_node.render import alluxio, log_excerpt
        from starburst_node.system import files, machine, process, web

        JAVA = 17
        SHELL = "alluxio.cli.fs.FileSystemShell"
        ADMIN_SHELL = "alluxio.cli.fsadmin.FileSystemAdminShell"
        FETCHED = "Worker.BytesReadPerUfs"

        NO_CONNECTION = b"Timeout waiting for connection from pool\n"
        WORKER_STARTED = b"Alluxio worker started"


        def command(heap, *arguments):
            return alluxio.command(machine.java_home(JAVA), paths.ALLUXIO.glob("assembly/*.jar"), heap, *arguments)


        def tool(*arguments, timeout= 300):
            try:

                return process.run(*command(256, "-XX:TieredStopAtLevel=1", *arguments), user="presto", timeout=timeout)
            except process.ProcessError as error:

                raise NodeError(log_excerpt.cause(error.output + error.printed) or str(error)) from None


        def leader(masters):

            answers = (web.answer(f"http://{master}:19999/api/v1/master/info") for master in masters)
            if not (info := json.loads(next(filter(None, answers), "{}"))):
                return None
            workers = {one["address"]["host"]: one["capacityBytes"] for one in info["workers"]}
            return Leader(info["startTimeMs"], workers, list(info["mountPoints"]))


        def take_checkpoint():

            tool(ADMIN_SHELL, "journal", "checkpoint", timeout=1800)


        def exempt_proxy_folder_from_sync():

            interval = "alluxio.user.file.metadata.sync.interval=1min"
            tool(ADMIN_SHELL, "pathConf", "add", "--property", interval, "/.alluxio_s3_api_metadata")


        def create_proxy_folder(bucket_url):

            user = {"Authorization": "AWS4-HMAC-SHA256 Credential=presto/"}
            web.request(bucket_url, "HEAD", headers=user, timeout=30)


        def start_load(path):

            tool(SHELL, "loadMetadata", "-R", "-F", path, timeout=1800)
            tool(SHELL, "load", path, "--submit", "--verify")


        def load_progress(path):

            printed = tool(SHELL, "load", path, "--progress", "--format", "JSON")
            report = json.loads(next(line for line in printed.splitlines() if line.startswith("{")))
            if report["mJobState"] in ("FAILED", "STOPPED"):
                raise NodeError(f"Alluxio's load job ended as {report['mJobState']}; see the master's log")
            return None if report["mJobState"] == "SUCCEEDED" else int(report.get("mLoadedByteCount", 0))


        def stop_load(path):
            tool(SHELL, "load", path, "--stop")


        def proxy_answers(port= CACHE_PORT):

            return web.exchange("127.0.0.1", port, b"GET /alive HTTP/1.0\r\n\r\n", 5) == b"HTTP/"


        def master_answers(address):
            return web.listens(address, ALLUXIO_JOURNAL_PORT)


        def master_hangs(address):

            return master_answers(address) and web.exchange(address, ALLUXIO_JOURNAL_PORT, length=1) is None


        def worker_answers(address):
            return bool(web.answer(f"http://{address}:30000/api/v1/worker/info"))


        class S3Connections:


            def __init__(self, log_file= paths.LOGS / "alluxio.log"):
                self._log_file = log_file

                self._timeout = self._fetched = -1

            def are_available(self):
                offset, end = files.last_bytes(self._log_file, 2**20)
                found = end.rfind(NO_CONNECTION)
                if found <= end.rfind(WORKER_STARTED):
                    return True
                try:
                    fetched = sum(_named(_counters(30000), FETCHED).values())
                except NodeError:
                    return False
                if offset + found != self._timeout:
                    self._timeout, self._fetched = offset + found, fetched
                return fetched > self._fetched


        def cache_counts():

            worker, proxy = (_counters(port) for port in (30000, CACHE_PORT))

            info = json.loads(web.request("http://127.0.0.1:30000/api/v1/worker/info", timeout=30))
            return CacheCounts(
                _named(worker, "Worker.BytesReadCache") | _named(proxy, "Proxy.Client.BytesReadLocal"),
                _named(worker, FETCHED),
                info["capacity"]["used"],
            )


        def _counters(port):
            answer = json.loads(web.request(f"http://127.0.0.1:{port}/metrics/json/", timeout=30))
            return {name: counter["count"] for name, counter in answer["counters"].items()}


        def _named(counters, name):

            return {whole: value for whole, value in counters.items() if whole.startswith(f"{name}.")}


        def decommission(address):
            tool(ADMIN_SHELL, "decommissionWorker", "-a", address, "-w", "5min", timeout=420)
        EOF
  NodeScript7O:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/system/aws.py <<'EOF'


        from __future__ import annotations

        import json
        import time
        from collections.abc import Mapping
        from dataclasses import dataclass
        from datetime import datetime
        from typing import Any

        from starburst_node.constants import DRAIN_HOOK, GENERATION_SUFFIX, LONGEST_TAG, STATUS_TAG
        from starburst_node.errors import NodeError
        from starburst_node.facts import Slot
        from starburst_node.render import dimensions
        from starburst_node.settings import Membership
        from starburst_node.system import process


        @dataclass(frozen=True)
        class Group:
            name: str
            resource: str
            minimum: int
            desired: int
            tags: Mapping[str, str]

            instances: Mapping[str, str]
            created: str
            is_deleting: bool

            @property
            def generation(self):
                number = self.name.rpartition(GENERATION_SUFFIX)[2]
                return int(number) if number.isdecimal() else 0


        @dataclass(frozen=True)
        class Instance:
            id: str
            address: str
            status: str


        @dataclass(frozen=True)
        class Aws:
            region: str
            instance: str
            member: Membership

            @property
            def environment(self):
                return {
                    "AWS_DEFAULT_REGION": self.region,
                    "AWS_RETRY_MODE": "standard",
                    "AWS_MAX_ATTEMPTS": "10",

                    "AWS_METADATA_SERVICE_TIMEOUT": "5",
                    "AWS_METADATA_SERVICE_NUM_ATTEMPTS": "5",
                }

            def call(self, service, action, timeout= 300, *options, **request):

                command = ("aws", service, action, "--output", "json", *options, "--cli-input-json", json.dumps(request))
                return json.loads(process.run(*command, timeout=timeout, environment=self.environment) or "{}")

            def use_classic_transfers(self):

                process.run("aws", "configure", "set", "s3.preferred_transfer_client", "classic")

            def groups(self, timeout= 300):

                filters = [{"Name": "tag:aws:cloudformation:stack-name", "Values": [self.member.stack]}]
                answer = self.call("autoscaling", "describe-auto-scaling-groups", timeout, Filters=filters)
                return [_group(group) for group in answer["AutoScalingGroups"]]

            def own_group(self, groups= None):
                for group in groups or self.groups():
                    if self.instance in group.instances:
                        return group
                raise NodeError("no group of the stack lists this node")

            def has_newer_group(self):

                groups = self.groups(30)
                own = self.own_group(groups)
                return any(
                    one.resource == own.resource and one.generation > own.generation and not one.is_deleting for one in groups
                )

            def slots(self, groups, resource, generation= 0):

                key = "starburst:green-slots" if generation % 2 else "starburst:slots"
                ordered = sorted(groups, key=lambda group: group.generation)
                tag = next(
                    (one.tags.get(key, "") for one in ordered if one.resource == resource and one.generation >= generation), ""
                )
                ids = tag.split(",")
                pairs = [(interface, volume) for interface, volume in zip(ids[::2], ids[1::2]) if interface.startswith("eni-")]
                if not pairs:
                    return []
                answer = self.call("ec2", "describe-network-interfaces", NetworkInterfaceIds=[pair[0] for pair in pairs])
                found = {interface["NetworkInterfaceId"]: interface for interface in answer["NetworkInterfaces"]}
                return [_slot(number, found[interface], volume) for number, (interface, volume) in enumerate(pairs)]

            def holder(self, address, slots):

                filters = [{"Name": "addresses.private-ip-address", "Values": [address]}]
                answer = self.call("ec2", "describe-network-interfaces", 30, Filters=filters)
                found = {interface["NetworkInterfaceId"] for interface in answer["NetworkInterfaces"]}
                return next((slot.interface for slot in slots if slot.interface in found), "")

            def move_address(self, address, slot):
                request = {"NetworkInterfaceId": slot.interface, "PrivateIpAddresses": [address], "AllowReassignment": True}
                self.call("ec2", "assign-private-ip-addresses", 60, **request)

            def attach_interface(self, slot):
                self.call(
                    "ec2",
                    "attach-network-interface",
                    InstanceId=self.instance,
                    DeviceIndex=1,
                    NetworkInterfaceId=slot.interface,
                )

            def attach_volume(self, volume, device):
                self.call("ec2", "attach-volume", InstanceId=self.instance, VolumeId=volume, Device=device)

            def volume_at(self, device):
                answer = self.call("ec2", "describe-instances", InstanceIds=[self.instance])
                for mapping in answer["Reservations"][0]["Instances"][0].get("BlockDeviceMappings", []):
                    if mapping["DeviceName"] == device:
                        return str(mapping["Ebs"]["VolumeId"])
                raise NodeError(f"the instance has no volume at {device}")

            def instances(self, group):

                filters = [{"Name": "tag:aws:autoscaling:groupName", "Values": [group]}]
                reservations = self.call("ec2", "describe-instances", 60, Filters=filters)["Reservations"]
                instances = (instance for reservation in reservations for instance in reservation["Instances"])
                live = (instance for instance in instances if instance["State"]["Name"] != "terminated")
                return [_instance(instance) for instance in live if "PrivateIpAddress" in instance]

            def delete_group(self, group):
                self.call("autoscaling", "delete-auto-scaling-group", 60, AutoScalingGroupName=group, ForceDelete=True)

            def stack(self):

                [stack] = self.call("cloudformation", "describe-stacks", 30, StackName=self.member.stack)["Stacks"]
                outputs = {one["OutputKey"]: one["OutputValue"] for one in stack.get("Outputs", [])}
                return stack["StackStatus"], outputs.get("CoordinatorAutoScalingGroupName", "")

            def resource(self, logical_id):
                request = {"StackName": self.member.stack, "LogicalResourceId": logical_id}
                return dict(self.call("cloudformation", "describe-stack-resource", 30, **request)["StackResourceDetail"])

            def resource_metadata(self, logical_id):

                detail = self.resource(logical_id)
                if detail["ResourceStatus"].endswith("_IN_PROGRESS"):
                    return None
                return dict(json.loads(detail.get("Metadata") or "{}") or {})

            def tag(self, key, text):
                self.tags({key: text})

            def tags(self, texts):
                tags = [{"Key": key, "Value": text[:LONGEST_TAG]} for key, text in texts.items()]
                self.call("ec2", "create-tags", 30, Resources=[self.instance], Tags=tags)

            def signal(self, status):
                self.call(
                    "cloudformation",
                    "signal-resource",
                    StackName=self.member.stack,
                    LogicalResourceId=self.member.resource,
                    UniqueId=self.instance,
                    Status=status,
                )

            def set_unhealthy(self):
                self.call("autoscaling", "set-instance-health", InstanceId=self.instance, HealthStatus="Unhealthy")

            def publish_missing_workers(self, group, number):
                self._publish([_datum("MissingWorkers", number, dimensions.of_group(group), StorageResolution=1)], 9)

            def publish_certificate_days(self, group, days):
                self._publish([_datum("CertificateDaysLeft", days, dimensions.of_group(group))])

            def publish_lost_records(self, group, number):
                self._publish([_datum("LostQueryRecords", number, dimensions.of_group(group))])

            def publish_unavailable_nodes(self, by_role):
                stack = self.member.stack
                self._publish([_datum("UnavailableNodes", by_role[role], dimensions.of_role(stack, role)) for role in by_role])

            def publish_restarts(self, number):
                self._publish([_datum("ServiceRestarts", number, dimensions.of_stack(self.member.stack))])

            def publish_metrics(self, group, values, **common):

                both = dimensions.both(self.member, group)
                self._publish([_datum(name, value, one, **common) for one in both for name, value in values.items()])

            def _publish(self, data, timeout= 30):
                self.call("cloudwatch", "put-metric-data", timeout, Namespace="Starburst", MetricData=data)

            def hook_metadata(self, group):
                answer = self.call(
                    "autoscaling", "describe-lifecycle-hooks", AutoScalingGroupName=group, LifecycleHookNames=[DRAIN_HOOK]
                )
                return "".join(hook.get("NotificationMetadata", "") for hook in answer["LifecycleHooks"])

            def keep_hook_open(self, group):
                self._answer_hook("record-lifecycle-action-heartbeat", group)

            def complete_hook(self, group):
                self._answer_hook("complete-lifecycle-action", group, LifecycleActionResult="CONTINUE")

            def _answer_hook(self, action, group, **more):
                hook = {"AutoScalingGroupName": group, "LifecycleHookName": DRAIN_HOOK, "InstanceId": self.instance}
                self.call("autoscaling", action, 60, **hook, **more)


        def age(timestamp):

            return time.time() - datetime.fromisoformat(timestamp.replace("Z", "+00:00")).timestamp()


        def _datum(name, value, by, **more):
            return {"MetricName": name, "Value": value, "Dimensions": [{"Name": key, "Value": by[key]} for key in by], **more}


        def _tags(resource):
            return {tag["Key"]: tag.get("Value", "") for tag in resource.get("Tags", [])}


        def _instance(instance):
            return Instance(instance["InstanceId"], instance["PrivateIpAddress"], _tags(instance).get(STATUS_TAG, ""))


        def _group(group):
            tags = _tags(group)
            instances = {instance["InstanceId"]: instance["LifecycleState"] for instance in group.get("Instances", [])}
            resource = tags.get("aws:cloudformation:logical-id", "")
            sizes = (group["MinSize"], group["DesiredCapacity"])

            state = (str(group.get("CreatedTime")), "Status" in group)
            return Group(group["AutoScalingGroupName"], resource, *sizes, tags, instances, *state)


        def _slot(number, interface, volume):
            others = (one["PrivateIpAddress"] for one in interface.get("PrivateIpAddresses", []) if not one["Primary"])
            volume = volume if volume.startswith("vol-") else ""
            return Slot(number, interface["NetworkInterfaceId"], volume, interface["PrivateIpAddress"], next(others, ""))
        EOF
        cat >starburst_node/system/certificates.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import re
        import socket
        import ssl
        import tempfile
        import time
        from functools import lru_cache
        from pathlib import Path
        from secrets import token_hex

        from starburst_node.errors import NodeError
        from starburst_node.render.pem import normalized
        from starburst_node.system import process
        from starburst_node.system.aws import Aws

        CERTIFICATE = re.compile("-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", re.DOTALL)
        KEY = re.compile("-----BEGIN [A-Z ]*PRIVATE KEY-----.*?-----END [A-Z ]*PRIVATE KEY-----", re.DOTALL)

        KEY_OF_TRINO = re.compile(r"Exponent: .*\s*\Z|NIST CURVE: P-(256|384|521)")
        DAY = 24 * 3600


        def keystore(pem, passphrase= ""):

            pem = normalized(pem)
            chain = CERTIFICATE.findall(pem)
            if not chain:
                raise NodeError("it contains no certificate in PEM format")
            keys = _private_keys(pem, passphrase)
            try:
                public_keys = {certificate: _x509(certificate, "-pubkey") for certificate in chain}
            except process.ProcessError:
                raise NodeError("one of its certificates is damaged") from None
            leaves = [certificate for public in keys for certificate in chain if public_keys[certificate] == public]
            if not leaves:
                raise NodeError("its private key belongs to another certificate")

            leaves = [leaf for leaf in leaves if public_keys[leaf] == public_keys[leaves[0]] or _renews(leaf, leaves[0])]
            newest = max(leaves, key=lambda leaf: _validity(leaf)[1])
            if not KEY_OF_TRINO.search(_openssl(public_keys[newest], "pkey", "-pubin", "-noout", "-text_pub")):
                raise NodeError("Trino cannot use its key: it needs RSA, or EC with the curve P-256, P-384 or P-521")
            others = [certificate for certificate in chain if certificate not in leaves]
            return "\n".join([*_in_order(newest, others), keys[public_keys[newest]]])


        def flaw(pem, name):

            begins, ends = _validity(pem)
            if ends < time.time():
                return f"the certificate expired on {expiry(pem)}"
            if begins > time.time():
                return "the certificate is not valid yet"
            if name and not any(_matches(listed, name.lower().removesuffix(".")) for listed in _names(pem)):
                return f"the certificate is not for {name}"
            usage = _x509(pem, "-ext", "extendedKeyUsage")
            if "Usage" in usage and "Server Authentication" not in usage and "Any Extended" not in usage:
                return "the certificate is not for server authentication"
            issuers = [certificate for certificate in CERTIFICATE.findall(pem) if _subject(certificate) == _issuer(pem)]
            if issuers and all(map(_has_expired, issuers)):
                return "the certificate of its issuer has expired"
            return ""


        def regression(pem, current):

            new, old = _signed_chain(pem), _signed_chain(current)
            missing = set(map(_issuer, new)) - set(map(_subject, new))
            intermediates = {_subject(one) for one in old[1:] if _subject(one) != _issuer(one)}
            roots = set(map(_issuer, old)) - intermediates

            is_cut = missing & intermediates or (missing and intermediates and len(new) == 1)

            if is_cut and not missing & roots and not any(map(_is_signed_by_public_root, new)):
                return "the certificate of an issuer is missing or outdated: store the full chain, with the root"
            return ""


        def expiry(pem):
            return time.strftime("%Y-%m-%d", time.gmtime(_validity(pem)[1]))


        def days_left(pem):
            return int(_validity(pem)[1] - time.time()) // DAY


        def served(port, name):

            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            try:
                plain = socket.create_connection(("127.0.0.1", port), timeout=10)
                with plain, context.wrap_socket(plain, server_hostname=name.removesuffix(".") or None) as connection:
                    return ssl.DER_cert_to_PEM_cert(connection.getpeercert(binary_form=True) or b"")
            except OSError as error:
                raise NodeError(f"the port {port} serves no certificate: {error}") from None


        def version_in_acm(aws, arn):

            about = aws.call("acm", "describe-certificate", 60, CertificateArn=arn)["Certificate"]
            if about["Status"] != "ISSUED":
                raise NodeError(f"the certificate has the status {about['Status']}")
            return f"{arn} {about['Serial']}"


        def export(aws, arn):
            passphrase = token_hex(32)
            with tempfile.TemporaryDirectory() as private:

                Path(private, "passphrase").write_text(passphrase)
                options = ("--passphrase", f"fileb://{private}/passphrase")
                answer = aws.call("acm", "export-certificate", 60, *options, CertificateArn=arn)
            return keystore(
                "\n".join(answer.get(part, "") for part in ("Certificate", "CertificateChain", "PrivateKey")), passphrase
            )


        def _private_keys(pem, passphrase):

            found, keys = KEY.findall(pem), {}
            if not found:
                raise NodeError("it contains no private key in PEM format")
            for key in found:
                with contextlib.suppress(process.ProcessError):
                    plain = _openssl(key, "pkey", "-passin", "env:PASSPHRASE", passphrase=passphrase)
                    keys[_openssl(plain, "pkey", "-pubout")] = plain
            if not keys:
                raise NodeError("its private key is damaged or has a passphrase")
            return keys


        def _renews(certificate, other):

            own, others = (_names(one) or [_subject(one)] for one in (certificate, other))
            return not set(own).isdisjoint(others)


        def _in_order(leaf, others):


            best_first = sorted(others, key=lambda one: (_validity(one)[0] > time.time(), -_validity(one)[1]))
            by_names: dict[tuple[str, str], str] = {}
            for issuer in _signed_chain("\n".join([leaf, *best_first]))[1:]:
                by_names.setdefault((_subject(issuer), _issuer(issuer)), issuer)
            return [leaf, *by_names.values(), *(one for one in others if (_subject(one), _issuer(one)) not in by_names)]


        def _signed_chain(pem):

            leaf, *others = CERTIFICATE.findall(pem)
            found = [leaf]

            for certificate in found:
                named = [other for other in others if other not in found and _subject(other) == _issuer(certificate)]
                found += [issuer for issuer in named if not _has_expired(issuer) and _signs(issuer, certificate)]
            return found


        def _signs(issuer, certificate):
            with tempfile.TemporaryDirectory() as folder:
                Path(folder, "issuer").write_text(issuer)
                return _verifies(certificate, "-trusted", f"{folder}/issuer", "-partial_chain", "-no_check_time")


        def _is_signed_by_public_root(certificate):

            return _verifies(certificate, "-verify_depth", "0")


        def _verifies(certificate, *options):
            try:
                _openssl(certificate, "verify", "-ignore_critical", *options)
            except process.ProcessError:
                return False
            return True


        def _validity(pem):
            dates = dict(line.split("=") for line in _x509(pem, "-dates").splitlines())
            return ssl.cert_time_to_seconds(dates["notBefore"]), ssl.cert_time_to_seconds(dates["notAfter"])


        def _has_expired(pem):
            return _validity(pem)[1] < time.time()


        def _subject(pem):
            return _x509(pem, "-subject_hash", "-issuer_hash").split()[0]


        def _issuer(pem):
            return _x509(pem, "-subject_hash", "-issuer_hash").split()[1]


        def _names(pem):

            return re.findall(r"DNS:([^,\s]+)", _x509(pem, "-ext", "subjectAltName"))


        def _matches(listed, name):
            return listed.lower() in (name, f"*.{name.partition('.')[2]}")


        @lru_cache(maxsize=256)
        def _x509(pem, *options):

            return _openssl(pem, "x509", "-noout", *options)


        def _openssl(stdin, *arguments, passphrase= ""):
            return process.run("openssl", *arguments, stdin=stdin, environment={"PASSPHRASE": passphrase})
        EOF
        cat >starburst_node/system/disks.py <<'EOF'


        from __future__ import annotations

        from pathlib import Path

        from starburst_node.errors import NodeError
        from starburst_node.system import machine, process, waiting

        BY_ID = Path("/dev/disk/by-id")
        STRIPED = Path("/dev/md0")


        def mount_volume(volume, attached_as, folder):

            names = [BY_ID / f"nvme-Amazon_Elastic_Block_Store_{volume.replace('-', '')}", Path(f"/dev/xvd{attached_as[-1]}")]
            device = waiting.until(lambda: next(filter(Path.exists, names), None), 60, f"the disk {names[0]} does not appear")
            mount(device, folder)


        def instance_store():
            return sorted({link.resolve() for link in BY_ID.glob("nvme-Amazon_EC2_NVMe_Instance_Storage_AWS*")})


        def stripe(devices):

            machine.install("mdadm")
            process.run("mdadm", "--create", STRIPED, "--run", "--level=0", f"--raid-devices={len(devices)}", *devices)
            return STRIPED


        def mount(device, folder):

            try:
                if not process.succeeds("blkid", device):
                    process.run("mkfs", "-t", "xfs", "-q", device, timeout=1800)
                _mount(folder, str(device))
            except NodeError as error:
                raise NodeError(f"the disk {device} cannot be mounted: {error}") from None


        def mount_memory(size_mib, folder):
            _mount(folder, "-t", "tmpfs", "-o", f"size={size_mib}M", "tmpfs")


        def _mount(folder, *source):
            folder.mkdir(parents=True, exist_ok=True)
            if not process.succeeds("mountpoint", "-q", folder):
                process.run("mount", *source, folder)
        EOF
        cat >starburst_node/system/downloads.py <<'EOF'


        from __future__ import annotations

        import hashlib
        import re
        import shlex
        import sys
        import tempfile
        from dataclasses import dataclass, replace
        from functools import lru_cache, partial
        from pathlib import Path

        from starburst_node import paths
        from starburst_node.constants import LONGEST_BOOT_SECONDS, UPLOAD_DIGEST_LENGTH
        from starburst_node.errors import NodeError
        from starburst_node.facts import Download
        from starburst_node.render.text import tidy
        from starburst_node.system import files, process, ranges, waiting
        from starburst_node.system.aws import Aws
        from starburst_node.system.log import log


        ROLE_SECONDS = 150

        UPLOAD = re.compile(rf"s3://[^/]+/starburst/[^/]+/[A-Za-z]+-([0-9a-f]{{{UPLOAD_DIGEST_LENGTH}}})\.(?:zip|sh|json|txt)")
        GZIP = b"\x1f\x8b"
        GUNZIP = shlex.join([sys.executable, "-I", str(Path(__file__).with_name("gunzip.py"))])

        CURL = (*ranges.CURL, "--retry", "6", "--retry-all-errors")

        UNREACHABLE = (6, 7, 28)


        def shown(uri):

            return re.sub("://[^/]*@", "://", uri).partition("?")[0]


        def sha256(file, before= b""):
            digest = hashlib.sha256(before)
            with file.open("rb") as stream:
                while block := stream.read(2**20):
                    digest.update(block)
            return digest.hexdigest()


        @dataclass(frozen=True)
        class Downloads:
            aws: Aws
            mirror: str

            is_repeated: bool = False

            def fetch(self, wanted, target, *, in_ranges= False):


                with tempfile.TemporaryDirectory(dir=target.parent) as folder:
                    file = Path(folder, "download")
                    if self.mirror and not wanted.uri.startswith("s3://"):
                        wanted = self._in_mirror(wanted, Path(folder, "sums"))
                    self._copy(wanted, file, in_ranges=in_ranges)
                    verify(wanted, file)
                    file.replace(target)

            def text(self, wanted, parent):

                with tempfile.TemporaryDirectory(dir=parent) as folder:
                    self.fetch(wanted, Path(folder, "file"))
                    return tidy(Path(folder, "file").read_bytes())

            def unpack(self, wanted, target, top_folders= 1):
                archive = archive_of(target)
                self.fetch(wanted, archive)
                extract(wanted, archive, target, top_folders)

            def ensure_listed(self, wanted, parent):

                if self.mirror:
                    with tempfile.TemporaryDirectory(dir=parent) as folder:
                        self._in_mirror(replace(wanted, sha256=""), Path(folder, "sums"))

            def _in_mirror(self, wanted, sums):

                mirror = self.mirror.removesuffix("/")
                mirrored = replace(wanted, uri=f"{mirror}/{wanted.name}")
                if wanted.sha256:
                    return mirrored
                self._copy(Download("packages.mirrorUri", f"{mirror}/SHA256SUMS"), sums)
                for words in map(str.split, files.read(sums).splitlines()):
                    if words[1:] == [wanted.name]:
                        return replace(mirrored, sha256=words[0])
                raise NodeError(f"the mirror has no checksum of {wanted.name}")

            def _copy(self, wanted, file, *, in_ranges= False):
                if not self.is_repeated:
                    log.info("fetching %s", shown(wanted.uri))
                try:
                    if wanted.uri.startswith("s3://"):
                        command = ("aws", "s3", "cp", "--only-show-errors", wanted.uri, file)
                        copy = partial(process.run, *command, timeout=LONGEST_BOOT_SECONDS, environment=self.aws.environment)
                        waiting.retry(copy, 15 if self.is_repeated else ROLE_SECONDS)
                    elif not (in_ranges and ranges.copy(wanted.uri, file, LONGEST_BOOT_SECONDS)):
                        process.run(*CURL, "-o", file, "--url", wanted.uri, timeout=LONGEST_BOOT_SECONDS)
                except NodeError as error:
                    raise _unreadable(wanted, file.parent, error) from None


        def archive_of(target):

            return target.with_name(f"{target.name}.download")


        def extract(wanted, archive, target, top_folders= 1):

            files.remove(target)
            target.mkdir()
            options = [f"--strip-components={top_folders}", "--no-same-owner"]
            with archive.open("rb") as stream:
                if stream.read(len(GZIP)) == GZIP:
                    options.append(f"--use-compress-program={GUNZIP}")
            try:
                process.run("tar", "-xf", archive, "-C", target, *options, timeout=LONGEST_BOOT_SECONDS)
            except NodeError as error:
                raise _unreadable(wanted, target, error) from None
            archive.unlink()


        def long_list(aws, name, value):

            return _upload(aws, name, value.rstrip("|")) if value.startswith("s3://") else value


        def is_content_of(value, text):

            upload, content = UPLOAD.fullmatch(value.rstrip("|")), text.encode(errors="replace")
            return bool(upload and hashlib.sha256(len(content).to_bytes(8, "big") + content).hexdigest().startswith(upload[1]))


        @lru_cache(maxsize=16)
        def _upload(aws, name, uri):
            if not UPLOAD.fullmatch(uri):
                raise NodeError(f"{name}: the name of its object has no checksum")

            return Downloads(aws, "", is_repeated=name != "catalogs").text(Download(name, uri, ""), paths.HOME)


        def verify(wanted, file):
            if wanted.sha256 and sha256(file) != wanted.sha256.lower():
                raise NodeError(f"{wanted.input}: {wanted.name} has another checksum than {wanted.sha256[:12]}...")
            upload = UPLOAD.fullmatch(wanted.uri)
            if upload and not sha256(file, file.stat().st_size.to_bytes(8, "big")).startswith(upload[1]):
                raise NodeError(f"{wanted.input}: {wanted.name} was changed in the bucket after its upload")


        def _unreadable(wanted, folder, cause):
            if files.free_mib(folder) < 64:
                return NodeError(f"the disk is full: {wanted.name} does not fit; raise ec2.rootVolume.sizeGiB")
            is_offline = isinstance(cause, process.ProcessError) and cause.status in UNREACHABLE
            advice = "; without internet access, set packages.mirrorUri" if is_offline else ""
            return NodeError(f"{wanted.input}: {shown(wanted.uri)} cannot be read: {shown(str(cause))}{advice}")
        EOF
        cat >starburst_node/system/files.py <<'EOF'


        from __future__ import annotations

        import os
        import pwd
        import shutil
        import tempfile
        from pathlib import Path

        from starburst_node.system import process


        def read(path):

            try:
                return path.read_bytes().decode(errors="surrogateescape")
            except FileNotFoundError:
                return ""


        def tail(path, length):

            return last_bytes(path, length)[1].decode(errors="replace")


        def last_bytes(path, length):

            try:
                with path.open("rb") as file:
                    return file.seek(max(0, file.seek(0, os.SEEK_END) - length)), file.read(length)
            except FileNotFoundError:
                return 0, b""


        def write(path, text, *, reader= "", executable= False):




            path.parent.mkdir(parents=True, exist_ok=True)
            descriptor, name = tempfile.mkstemp(dir=path.parent, prefix=".")
            try:
                with os.fdopen(descriptor, "wb") as file:
                    file.write(text.encode(errors="surrogateescape"))
                    if reader:
                        os.fchown(descriptor, -1, pwd.getpwnam(reader).pw_gid)
                    os.fchmod(descriptor, (0o755 if executable else 0o644) & (0o770 if reader else 0o777))
                Path(name).replace(path)
            finally:
                Path(name).unlink(missing_ok=True)


        def update(path, text, *, reader):

            if not path.exists() or read(path) != text:
                write(path, text, reader=reader)


        def read_as(user, path):
            return process.run("cat", path, user=user)


        def write_as(user, path, text):

            process.run("install", "-T", "-m", "600", "/dev/null", path, user=user)
            process.run("tee", path, stdin=text, user=user)


        def remove_as(user, path):
            process.run("rm", "-rf", path, user=user)


        def remove(folder):
            if folder.is_symlink():
                folder.unlink()
            elif folder.exists():
                shutil.rmtree(folder)


        def link(path, target):
            process.run("ln", "-sfn", target, path)


        def give(user, *folders):

            for folder in folders:
                folder.mkdir(parents=True, exist_ok=True)
            process.run("chown", "-R", user, *folders)


        def restrict(reader, folder):

            process.run("chown", "-R", f"root:{pwd.getpwnam(reader).pw_gid}", folder)
            process.run("chmod", "-R", "g=rX,o=", folder)


        def free_mib(folder):
            return shutil.disk_usage(folder).free // 2**20


        def used_bytes(folder):
            return shutil.disk_usage(folder).used
        EOF
        cat >starburst_node/system/gunzip.py <<'EOF'


        import gzip
        import shutil
        import sys

        with gzip.open(sys.stdin.buffer) as archive:
            shutil.copyfileobj(archive, sys.stdout.buffer, 2**20)
        EOF
        cat >starburst_node/system/java.py <<'EOF'


        from __future__ import annotations

        import tempfile
        import zipfile
        from collections.abc import Iterable, Mapping
        from pathlib import Path

        from starburst_node.system import files, machine, process


        HANDLERS = "com/amazonaws/global/handlers/request.handler2s"
        INTERCEPTORS = "software/amazon/awssdk/global/handlers/execution.interceptors"
        FOLDERS = (Path(__file__).parent, Path(__file__).parent.with_name("guards"))


        def source(name):
            return "".join(files.read(folder / f"{name}.java") for folder in FOLDERS)


        def compile_classes(version, libraries, sources):

            javac = (machine.java_home(version) / "bin/java", "-XX:TieredStopAtLevel=1", "com.sun.tools.javac.Main")
            search = ("-cp", ":".join(map(str, libraries)), "-sourcepath", ":".join(map(str, FOLDERS)))
            with tempfile.TemporaryDirectory() as name:
                folder = Path(name)
                for main, text in sources.items():
                    (folder / f"{main}.java").write_text(text)
                process.run(*javac, "-proc:none", *search, "-d", folder, *sorted(folder.iterdir()), timeout=300)
                return {str(file.relative_to(folder)): file.read_bytes() for file in folder.rglob("*.class")}


        def read_entry(jar, name):
            with zipfile.ZipFile(jar) as archive:
                return archive.read(name) if name in archive.NameToInfo else None


        def add_to_jar(jar, entries):

            with zipfile.ZipFile(jar, "a") as archive:
                archive.filelist[:] = [entry for entry in archive.filelist if entry.filename not in entries]
                for name, content in entries.items():
                    archive.NameToInfo.pop(name, None)
                    archive.writestr(name, content)
        EOF
        cat >starburst_node/system/launcher.py <<'EOF'


        from __future__ import annotations

        import sys
        from pathlib import Path

        from starburst_node import paths
        from starburst_node.engines.base import Engine
        from starburst_node.render import server_properties
        from starburst_node.system import files, machine


        def command(home= None):

            data = home / "data" if home else paths.TRINO_DATA
            options = f" --etc-dir={home}/etc --data-dir={data}" if home else ""
            steps = (

                f"rm -f {data}/var/run/launcher.pid",
                f". {paths.TRINO_ETC}/secrets.sh",
                f"exec {paths.TRINO}/bin/launcher run{options}",
            )
            return ["/bin/bash", "-c", "; ".join(steps)]


        def environment(engine):
            java = machine.java_home(engine.java)

            commands = paths.HOME / "bin"
            commands.mkdir(exist_ok=True)
            files.link(commands / "python", Path(sys.executable))
            return {"JAVA_HOME": str(java), "PATH": f"{java}/bin:{commands}:/usr/bin:/bin", "LANG": "C.UTF-8"}


        def server_files():

            return {name: files.read(paths.TRINO_ETC / name) for name in server_properties.FILES}


        def effective_properties():
            return server_properties.effective(server_files())
        EOF
        cat >starburst_node/system/log.py <<'EOF'


        import contextlib
        import logging
        import sys
        import time
        from pathlib import Path

        from starburst_node.render.log_excerpt import without_credentials

        log = logging.getLogger("starburst")

        SHORTEST_SECRET = 5
        _secrets: set[str] = set()


        def keep_secret(value):

            if len(value) >= SHORTEST_SECRET:
                _secrets.add(value)


        def redact(text):

            for value in sorted(_secrets.copy(), key=len, reverse=True):
                text = text.replace(value, "***")
            return without_credentials(text)


        def start(file):

            logging.raiseExceptions = False
            log.addHandler(logging.StreamHandler(sys.stdout))
            with contextlib.suppress(OSError):
                log.addHandler(logging.FileHandler(file, errors="replace"))
            form = logging.Formatter("%(asctime)s %(message)s", "%Y-%m-%dT%H:%M:%SZ")
            form.converter = time.gmtime
            for handler in log.handlers:
                handler.setFormatter(form)
            log.setLevel(logging.INFO)
        EOF
        cat >starburst_node/system/login_server.py <<'EOF'


        from __future__ import annotations

        import http.client
        import json
        import ssl
        from collections.abc import Mapping
        from contextlib import closing
        from functools import cache
        from urllib.parse import urlsplit

        from starburst_node import paths
        from starburst_node.errors import NodeError

        TIMEOUT = 10
        LARGEST_ANSWER = 2**20
        REQUIRED = ("authorization_endpoint", "token_endpoint", "jwks_uri")


        def metadata(issuer):

            status, body = ask(f"{issuer.removesuffix('/')}/.well-known/openid-configuration")
            try:
                document = {name: value for name, value in json.loads(body).items() if isinstance(value, str)}
            except (ValueError, AttributeError):
                document = {}
            if status != 200 or not all(document.get(name, "").startswith("https://") for name in REQUIRED):
                raise NodeError(f"the identity provider has no OpenID Connect metadata at this URL (status {status})")
            if document.get("issuer") != issuer:
                raise NodeError(f"the identity provider reports the issuer {document.get('issuer')}")
            return document


        def ask(url, form= None, headers= None):
            parts = urlsplit(url)
            try:
                with closing(http.client.HTTPSConnection(parts.netloc, timeout=TIMEOUT, context=_context())) as connection:
                    target = f"{parts.path}?{parts.query}".removesuffix("?")
                    all_headers = {"Accept": "application/json", **(headers or {})}
                    connection.request("GET" if form is None else "POST", target, form, all_headers)
                    answer = connection.getresponse()
                    return answer.status, answer.read(LARGEST_ANSWER)
            except ssl.SSLCertVerificationError as error:
                hint = "see network.trustedCertificatesSecretArn"
                raise NodeError(f"the certificate of {parts.netloc} is refused ({error.verify_message}): {hint}") from None
            except (OSError, http.client.HTTPException) as error:
                raise NodeError(f"{parts.netloc} does not answer: {error}") from None


        @cache
        def _context():

            context = ssl.create_default_context()
            if paths.TRUSTED.exists():
                context.load_verify_locations(paths.TRUSTED)
            return context
        EOF
        cat >starburst_node/system/machine.py <<'EOF'


        from __future__ import annotations

        import os
        import threading
        from collections.abc import Mapping, Sequence
        from dataclasses import dataclass
        from pathlib import Path

        from starburst_node.errors import NodeError
        from starburst_node.render import properties, unit
        from starburst_node.system import files, process, waiting


        started: list[str] = []

        _INSTALLING = threading.Lock()


        def install(*packages):
            try:
                with _INSTALLING:
                    waiting.retry(lambda: process.run("dnf", "-y", "-q", "install", *packages, timeout=1800), 150)
            except NodeError as error:
                raise NodeError(f"the system packages {' '.join(packages)} cannot be installed: {error}") from None


        def java_package(release):
            return f"java-{release}-amazon-corretto-headless"


        def java_home(release):
            for java in sorted(Path("/usr/lib/jvm").glob(f"java-{release}-amazon-corretto*/bin/java")):
                return java.parent.parent
            raise NodeError(f"Java {release} was not found in /usr/lib/jvm")


        def add_user(name, home):
            if not process.succeeds("id", name):
                process.run("useradd", "--system", "--home-dir", home, name)


        def processors():
            return len(os.sched_getaffinity(0))


        def memory_mib():
            return int(Path("/proc/meminfo").read_text().partition("MemTotal:")[2].split()[0]) // 1024


        def start(
            service,
            user,
            command,
            environment= None,
            settings= None,
        ):

            start_unchecked(service, user, command, environment or {}, settings or {})
            started.append(service)


        def start_unchecked(
            service, user, command, environment, settings
        ):

            files.write(_unit_file(service), unit.service(service, user, command, environment, settings))
            process.run("systemctl", "daemon-reload")
            restart(service)


        def remove(service):

            if runs(service):
                kill(service)
            process.succeeds("systemctl", "stop", service)
            process.succeeds("systemctl", "reset-failed", service)
            _unit_file(service).unlink(missing_ok=True)


        def _unit_file(service):
            return Path(f"/etc/systemd/system/{service}.service")


        def enable(service):
            process.run("systemctl", "enable", service)


        def restart(service):
            process.run("systemctl", "restart", service, timeout=300)


        def stop(service):
            process.run("systemctl", "stop", service, timeout=300)


        def kill(service, signal= "KILL"):
            process.run("systemctl", "kill", "-s", signal, service)


        def runs(service):
            return process.succeeds("systemctl", "is-active", "-q", service)


        @dataclass(frozen=True)
        class ServiceState:
            is_active: bool
            restarts: int = 0

            status: int = 0

            awaits_restart: bool = False

            is_oom_killed: bool = False

            @property
            def ending(self):

                if self.is_active:
                    return "exited" if self.restarts else ""
                return f"exited with status {self.status}" if self.status >= 0 else f"was killed by signal {-self.status}"


        def state(service):
            names = "--property=ActiveState,NRestarts,ExecMainCode,ExecMainStatus,Result"
            shown = properties.read(process.run("systemctl", "show", names, service))

            sign = 1 if shown["ExecMainCode"] == "1" else -1
            active, status = shown["ActiveState"], sign * int(shown["ExecMainStatus"])
            awaits_restart = active == "activating" and status != 0
            return ServiceState(
                active == "active", int(shown["NRestarts"]), status, awaits_restart, shown["Result"] == "oom-kill"
            )
        EOF
  NodeScript7P:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/system/metadata.py <<'EOF'


        from __future__ import annotations

        import time

        from starburst_node.system import web

        TOKEN_SECONDS = 900


        class Metadata:
            def __init__(self, address):
                self._base = f"http://{address}/latest"
                self._token = ""
                self._renew_at = 0.0

            def get(self, path):
                if time.monotonic() >= self._renew_at:
                    life = {"X-aws-ec2-metadata-token-ttl-seconds": str(TOKEN_SECONDS)}
                    self._token = web.request(f"{self._base}/api/token", "PUT", headers=life)
                    self._renew_at = time.monotonic() + TOKEN_SECONDS / 2
                return web.request(f"{self._base}/meta-data/{path}", headers={"X-aws-ec2-metadata-token": self._token}).strip()

            def is_terminating(self):
                return self.get("autoscaling/target-lifecycle-state") == "Terminated"

            def addresses(self, mac):
                return self.get(f"network/interfaces/macs/{mac}/local-ipv4s").split()
        EOF
        cat >starburst_node/system/network.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import json
        import re
        from collections.abc import Iterable
        from dataclasses import dataclass
        from pathlib import Path
        from typing import Any

        from starburst_node.errors import NodeError
        from starburst_node.system import files, process, waiting


        ROUTE_TABLE = "77"
        PROXY_TABLE = "78"


        KEPT = ("protocol", "kernel")
        NETWORKD = Path("/run/systemd/network")
        LEASE_ATTEMPTS, LEASE_SECONDS = 8, 15
        RESET = ("-j", "REJECT", "--reject-with", "tcp-reset")

        NO_SUCH_RULE = 1


        @dataclass(frozen=True)
        class Device:
            name: str
            mac: str


        def _show(*arguments):
            return json.loads(process.run("ip", "-json", *arguments))


        def devices():

            return {
                address["local"]: Device(link["ifname"], link.get("address", ""))
                for link in _show("address")
                for address in link.get("addr_info", [])
                if link["ifname"] != "lo"
            }


        def add_address(address, device):

            through = ("dev", device.name, "table", ROUTE_TABLE)
            for route in _show("-4", "route", "show", "dev", device.name, "scope", "link")[:1]:
                process.run("ip", "route", "replace", route["dst"], *through)
            for route in _show("-4", "route", "show", "default")[:1]:
                process.run("ip", "route", "replace", "default", "via", route["gateway"], *through)
            if all(rule.get("table") != ROUTE_TABLE for rule in _show("rule", "show")):
                process.run("ip", "rule", "add", "from", address, "lookup", ROUTE_TABLE, *KEPT)
            process.run("ip", "address", "replace", f"{address}/32", "dev", device.name)


        def remove_address(address, device):
            process.run("ip", "address", "del", f"{address}/32", "dev", device.name)


        def keep_lease(device):


            units = [NETWORKD / "80-ec2.network", NETWORKD / f"70-{device.name}.network"]
            for unit in units:
                files.write(Path(f"{unit}.d/keep-lease.conf"), "[Network]\nKeepConfiguration=dhcp\n")

            if units[1].exists():
                process.run("networkctl", "reload")


        def wait_for_lease(address, device):

            for _ in range(LEASE_ATTEMPTS):
                with contextlib.suppress(NodeError):
                    waiting.until(lambda: address in devices(), LEASE_SECONDS, "no lease")
                    return
                process.run("networkctl", "reconfigure", device.name)
            raise NodeError(f"DHCP does not give the address {address} back")


        def list_address(address):

            process.run("ip", "address", "add", f"{address}/32", "dev", "lo", "scope", "host")
            process.run("ip", "route", "flush", "table", "local", "exact", f"{address}/32")


        def allow_low_ports():

            process.run("sysctl", "-qw", "net.ipv4.ip_unprivileged_port_start=0")


        def reserve_ports(*ports):

            setting = "net.ipv4.ip_local_reserved_ports"
            reserved = [*process.run("sysctl", "-n", setting).split(), *map(str, ports)]
            process.run("sysctl", "-qw", f"{setting}={','.join(reserved)}")


        def redirect(address, port, destination):




            rule = ("-t", "nat", "-d", address, "-p", "tcp", "--dport", str(port), "-j", "DNAT")
            chains = (("PREROUTING",), ("OUTPUT", "-o", "lo"))
            added = [_set_rule(*chain, *rule, "--to-destination", destination, exists=True) for chain in chains]
            return any(added)


        def redirect_outgoing(address, destination):
            process.run("iptables", "-t", "nat", "-A", "OUTPUT", "-d", address, "-j", "DNAT", "--to-destination", destination)


        def stop_redirecting_outgoing(address, destination):

            redirected = ("-p", "tcp", "-m", "conntrack", "--ctstate", "DNAT", "--ctorigdst", address)
            _set_rule("OUTPUT", *redirected, *RESET, exists=True)
            _set_rule("OUTPUT", "-t", "nat", "-d", address, "-j", "DNAT", "--to-destination", destination, exists=False)


        def block(sources):
            for source in sources:
                _set_rule("INPUT", "-s", source, "-j", "DROP", exists=True)


        def unblock(sources):
            for source in sources:
                _set_rule("INPUT", "-s", source, "-j", "DROP", exists=False)


        def _set_rule(*rule, exists):

            if _has_rule(*rule) == exists:
                return False
            process.run("iptables", "-I" if exists else "-D", *rule)
            return True


        def _has_rule(*rule):
            try:
                process.run("iptables", "-C", *rule)
            except process.ProcessError as error:
                if error.status != NO_SUCH_RULE:
                    raise
                return False
            return True


        def keep_replies_local(address):

            process.run("ip", "route", "replace", "local", "default", "dev", "lo", "table", PROXY_TABLE, *KEPT)
            process.run("ip", "rule", "add", "from", address, "iif", "lo", "lookup", PROXY_TABLE, *KEPT)


        def ignore_new_connections(first_port, last_port, *, ignore= True):
            _set_rule("INPUT", "-p", "tcp", "--syn", "--dport", f"{first_port}:{last_port}", "-j", "DROP", exists=ignore)


        def has_unsent_data(first_port, last_port):

            shown = process.run("ss", "-Htn", f"sport >= :{first_port} and sport <= :{last_port}")
            return any(int(line.split()[2]) > 1 for line in shown.splitlines())


        def peers(ports):

            shown = process.run("ss", "-Htn", "state", "established", " or ".join(f"sport = :{port}" for port in ports))
            return set(re.findall(r"([0-9.]+)\]?:[0-9]+ *$", shown, re.MULTILINE))


        def refuse(port):

            process.run("iptables", "-I", "INPUT", "-p", "tcp", "--dport", str(port), *RESET)


        def refuse_outgoing(address, port, *, refuse= True):
            _set_rule("OUTPUT", "-d", address, "-p", "tcp", "--dport", str(port), *RESET, exists=refuse)


        def has_accepted_all(port):

            listening = "0A"
            sockets = (line.split() for line in files.read(Path("/proc/net/tcp")).splitlines())
            return any(
                local.endswith(f":{port:04X}") and state == listening and queues.endswith(":00000000")
                for _, local, _, state, queues, *_ in sockets
            )
        EOF
        cat >starburst_node/system/probes.py <<'EOF'


        from starburst_node.constants import METASTORE_PORT
        from starburst_node.paths import SUPERSET_CERTIFICATE
        from starburst_node.system import network, web


        GET_ALL_DATABASES = b"\x80\x01\0\x01\0\0\0\x11get_all_databases\0\0\0\x01\0"
        LIST_FIELD = b"\x0f\0\0"
        SUPERSET_PORT = 8088


        def metastore_answers():
            return (web.exchange("127.0.0.1", METASTORE_PORT, GET_ALL_DATABASES, 32) or b"").endswith(LIST_FIELD)


        def superset_answers():
            scheme = "https" if SUPERSET_CERTIFICATE.exists() else "http"
            return "OK" in web.answer(f"{scheme}://127.0.0.1:{SUPERSET_PORT}/health")


        def superset_is_alive():

            question, has_tls = b"GET /health HTTP/1.0\r\n\r\n", SUPERSET_CERTIFICATE.exists()
            status = web.exchange("127.0.0.1", SUPERSET_PORT, question, len("HTTP/1.0 200"), has_tls=has_tls)
            return network.has_accepted_all(SUPERSET_PORT) if status is None else status.endswith(b"200")
        EOF
        cat >starburst_node/system/process.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import os
        import signal
        import subprocess
        from collections.abc import Iterator, Mapping
        from pathlib import Path
        from typing import IO

        from starburst_node.errors import NodeError


        class ProcessError(NodeError):


            def __init__(self, program, status, output, printed= ""):
                super().__init__(output.strip().rpartition("\n")[2] or f"{program} ended with status {status}")
                self.status = status

                self.output = output
                self.printed = printed


        def run(
            *command,
            timeout= 120,
            stdin= "",
            user= "",
            environment= None,
            output= None,
        ):

            program = Path(command[0]).name
            with subprocess.Popen(
                ["runuser", "-u", user, "--", *command] if user else command,
                stdin=subprocess.PIPE,
                stdout=output or subprocess.PIPE,
                stderr=output or subprocess.PIPE,
                env={**os.environ, **(environment or {})},
                encoding="utf-8",
                errors="replace",
                start_new_session=True,
            ) as child:
                try:
                    printed, errors = child.communicate(stdin, timeout)
                except subprocess.TimeoutExpired:
                    os.killpg(child.pid, signal.SIGKILL)
                    raise NodeError(f"{program} did not end within {timeout:g} seconds") from None
            if child.returncode:
                raise ProcessError(program, child.returncode, errors or "", printed or "")
            return printed or ""


        @contextlib.contextmanager
        def pipe_to(file):

            tee = subprocess.Popen(["tee", "-a", file], stdin=subprocess.PIPE, text=True)
            try:
                yield tee.stdin
            finally:

                with contextlib.suppress(subprocess.TimeoutExpired):
                    tee.communicate(timeout=2)


        def succeeds(*command):
            try:
                run(*command)
            except ProcessError:
                return False
            return True
        EOF
        cat >starburst_node/system/ranges.py <<'EOF'


        from __future__ import annotations

        import os
        from functools import partial
        from pathlib import Path

        from starburst_node.errors import NodeError
        from starburst_node.system import process, waiting

        CONNECTIONS = 4
        SMALLEST_FILE = 64 * 2**20


        CURL = ("curl", "-sSfL", "--connect-timeout", "20", "--speed-time", "60")


        def copy(uri, file, timeout):

            try:
                length = process.run(*CURL, "-I", "-o", os.devnull, "-w", "%header{content-length}", "--url", uri)
                if not length.isdecimal() or int(length) < SMALLEST_FILE:
                    return False
                file.touch()
                ends = [int(length) * number // CONNECTIONS for number in range(CONNECTIONS + 1)]
                parts = [partial(_copy_range, uri, file, start, end, timeout) for start, end in zip(ends, ends[1:])]
                waiting.in_parallel(parts, CONNECTIONS)
            except NodeError:
                return False
            return True


        def _copy_range(uri, file, start, end, timeout):
            with file.open("r+") as output:
                os.lseek(output.fileno(), start, os.SEEK_SET)

                limits = (f"-r{start}-{end - 1}", "--max-filesize", str(end - start))
                process.run(*CURL, *limits, "--url", uri, timeout=timeout, output=output)
        EOF
        cat >starburst_node/system/rules_check.py <<'EOF'


        import tempfile
        from pathlib import Path

        from starburst_node import paths
        from starburst_node.engines.base import Engine
        from starburst_node.errors import NodeError
        from starburst_node.system import files, machine, process

        PROGRAM = Path(__file__).with_name("CheckRules.java")


        def refusal(engine, rules, parent):

            java = (machine.java_home(engine.java) / "bin/java", "-Xmx256m")
            with tempfile.TemporaryDirectory(dir=parent) as folder:
                Path(folder).chmod(0o711)
                file = Path(folder, "rules.json")
                files.write(file, rules, reader="presto")
                try:
                    return process.run(*java, "-cp", f"{paths.TRINO}/lib/*", PROGRAM, file, user="presto").strip()
                except process.ProcessError as error:
                    raise NodeError(f"the rules cannot be checked: {error}") from None
        EOF
        cat >starburst_node/system/s3.py <<'EOF'


        from __future__ import annotations

        import json
        from typing import NamedTuple

        from starburst_node.facts import S3Secrets
        from starburst_node.settings import StorageSettings
        from starburst_node.system import process
        from starburst_node.system.aws import Aws


        class S3File(NamedTuple):
            key: str
            size: int
            modified: str


        def run(aws, settings, keys, timeout, *arguments):
            environment = aws.environment
            if keys.access_key:
                environment |= {"AWS_ACCESS_KEY_ID": keys.access_key, "AWS_SECRET_ACCESS_KEY": keys.secret_key}
            endpoint = ["--endpoint-url", settings.s3_endpoint] if settings.s3_endpoint else []
            return process.run("aws", *arguments, *endpoint, timeout=timeout, environment=environment)


        def list_folder(
            aws, settings, keys, folder, limit, timeout= 600
        ):

            request = json.dumps({"Bucket": settings.bucket, "Prefix": f"{settings.folder}/{folder}/".removeprefix("/")})
            options = (f"--max-items={limit}", "--query=Contents[].[Key,Size,LastModified]", "--output=json")
            printed = run(aws, settings, keys, timeout, "s3api", "list-objects-v2", "--cli-input-json", request, *options)
            return [S3File(*row) for row in json.loads(printed or "null") or []]
        EOF
        cat >starburst_node/system/sealed.py <<'EOF'


        from pathlib import Path

        from starburst_node.system import files, process

        CIPHER = ("openssl", "enc", "-aes-256-cbc", "-pbkdf2", "-base64", "-pass", "env:KEY")


        def write(path, text, key):
            files.write(path, process.run(*CIPHER, stdin=text, environment={"KEY": key}), reader="root")


        def read(path, key):

            return decrypt(files.read(path), key)


        def decrypt(encrypted, key):
            try:
                text = process.run(*CIPHER, "-d", stdin=encrypted, environment={"KEY": key})
            except process.ProcessError:
                return ""
            return text if text.isascii() else ""
        EOF
        cat >starburst_node/system/secrets.py <<'EOF'


        from __future__ import annotations

        import base64
        import contextlib
        import json
        import re
        from collections.abc import Iterable
        from concurrent.futures import ThreadPoolExecutor

        from starburst_node.constants import POLLED_SECRETS
        from starburst_node.errors import NodeError
        from starburst_node.facts import S3Secrets
        from starburst_node.settings import StorageSettings
        from starburst_node.system.aws import Aws
        from starburst_node.system.log import keep_secret


        ARN_PARTS = 7

        LARGEST_BATCH = 20
        MOST_PREFIXES = 10


        class GoneError(NodeError):
            ''


        def read(aws, reference, default_key= ""):





            value = _value(read_list(aws, reference), _key(reference), default_key)

            for part in (value, *re.findall(r'(?m)(?<=": ")[^"]+|(?<=":")[^"]+|(?<==)[^,\n]+|^.+', value)):
                keep_secret(part)
            return value


        def read_list(aws, reference):

            if not reference:
                return ""
            parts = reference.split(":")
            _, stage, version, *_ = [*parts[ARN_PARTS:], "", "", ""]
            request = {"SecretId": ":".join(parts[:ARN_PARTS]), "VersionStage": stage, "VersionId": version}
            answer = aws.call(
                "secretsmanager", "get-secret-value", 300, **{name: text for name, text in request.items() if text}
            )
            return _text(answer).rstrip("\n")


        def _text(secret):

            return secret.get("SecretString") or base64.b64decode(secret.get("SecretBinary", "")).decode(errors="replace")


        def reason(error):

            code = re.search(r"\((\w+)\) when calling", str(error))
            return f"its secret cannot be read: {code[1] if code else error}"


        class Batch:


            def __init__(self, aws, references= ()):
                self._aws = aws
                self._texts: dict[str, str] = {}
                self._errors: dict[str, str] = {}

                self._versions: dict[str, str] = {}
                self.refresh(references)

            def refresh(self, references):

                arns = {_arn(reference) for reference in references if reference}
                self._versions = {arn: version for arn, version in self._versions.items() if arn in arns}
                listed = self._list_versions() if len(self._versions) > POLLED_SECRETS else {}
                unknown = [arn for arn in self._versions if arn not in listed]
                changed = [arn for arn, version in self._versions.items() if version != listed.get(arn, version)]
                due = [*sorted(arns - self._versions.keys()), *changed, *unknown[:POLLED_SECRETS]]
                for arn in due:
                    for known in (self._texts, self._errors, self._versions):
                        known.pop(arn, None)
                    self._versions[arn] = ""
                with ThreadPoolExecutor(4) as pool:
                    starts = range(0, len(due) if len(arns) > 1 else 0, LARGEST_BATCH)
                    list(pool.map(self._read_batch, (due[at : at + LARGEST_BATCH] for at in starts)))

            def _list_versions(self):

                names = [arn.rpartition(":")[2].rpartition("-")[0] for arn in self._versions]

                choices = ({name[:length] for name in names} for length in range(64, 0, -1))
                filters = [{"Key": "name", "Values": sorted(one)} for one in choices if len(one) <= MOST_PREFIXES and all(one)]
                with contextlib.suppress(NodeError):
                    options = ("--page-size=100", f"--max-items={len(names) // 100 * 100 + 100}")
                    answer = self._aws.call("secretsmanager", "list-secrets", 60, *options, Filters=filters[:1])
                    return {
                        one["ARN"]: version
                        for one in answer.get("SecretList", [])
                        for version, stages in one.get("SecretVersionsToStages", {}).items()
                        if "AWSCURRENT" in stages
                    }
                return {}

            def _read_batch(self, arns):

                with contextlib.suppress(NodeError):
                    answer = self._aws.call("secretsmanager", "batch-get-secret-value", 60, SecretIdList=arns)
                    for one in answer.get("SecretValues", []):
                        self._texts[one["ARN"]], self._versions[one["ARN"]] = _text(one).rstrip("\n"), one.get("VersionId", "")
                    for one in answer.get("Errors", []):
                        self._errors[one["SecretId"]] = f"({one['ErrorCode']}) when calling: {one.get('Message')}"

            def text(self, reference):

                arn = _arn(reference)
                if "".join(reference.split(":")[ARN_PARTS + 1 :]) not in ("", "AWSCURRENT"):
                    return read_list(self._aws, reference)
                if arn in self._errors:
                    raise NodeError(self._errors[arn])
                if arn not in self._texts:
                    self._texts[arn] = read_list(self._aws, arn)
                return self._texts[arn]

            def database_password(self, reference):
                value = _value(self.text(reference), _key(reference), "password")
                keep_secret(value)
                return value

            def read(self, reference, default_key= ""):

                try:
                    text = self.text(reference)
                except NodeError as error:
                    if re.search("ResourceNotFoundException|marked for deletion", str(error)):
                        raise GoneError("its secret does not exist") from None
                    raise NodeError(reason(error)) from None
                value = _value(text, _key(reference) or (default_key if _members(text) is not None else ""), "")
                if not value:
                    raise GoneError("its secret is empty")
                keep_secret(value)
                return value


        def _arn(reference):
            return ":".join(reference.split(":")[:ARN_PARTS])


        def _key(reference):
            return "".join(reference.split(":")[ARN_PARTS : ARN_PARTS + 1])


        def _members(text):
            with contextlib.suppress(ValueError):
                if isinstance(members := json.loads(text), dict):
                    return members
            return None


        def _value(text, key, default_key):
            members = _members(text) or {}
            if not key and default_key not in members:
                return text
            value = members.get(key or default_key)
            if value is None or value is False:
                raise GoneError(f"the secret has no key {key or default_key}")
            return value if isinstance(value, str) else json.dumps(value)


        def of_s3(aws, settings):

            access_key, secret_key, properties, *_ = [*read(aws, settings.node_secrets).split("\n"), "", ""]
            return S3Secrets(
                read(aws, settings.s3_access_key_secret) or access_key.strip(),
                read(aws, settings.s3_secret_key_secret) or secret_key.strip(),
                properties.strip(),
            )
        EOF
        cat >starburst_node/system/trino.py <<'EOF'





        from __future__ import annotations

        import base64
        import contextlib
        import hmac
        import json
        import re
        import time
        import uuid
        from collections import Counter
        from collections.abc import Generator, Mapping
        from dataclasses import asdict, dataclass, field
        from functools import partial
        from pathlib import Path
        from typing import Any
        from urllib.parse import quote, urlencode

        from starburst_node import engines
        from starburst_node.constants import MAINTENANCE_USER, NODE_USER
        from starburst_node.decide.scaling import Work
        from starburst_node.engines.base import Engine
        from starburst_node.errors import NodeError
        from starburst_node.facts import tls_host
        from starburst_node.render import login
        from starburst_node.system import files, waiting, web

        LOCAL = "127.0.0.1"
        ENDED = ("FINISHED", "FAILED", "CANCELED", "ABORTED")
        READS = ("SELECT", "DESCRIBE", "EXPLAIN")
        OPEN_STATES = ("QUEUED", "WAITING_FOR_RESOURCES", "DISPATCHING", "PLANNING", "STARTING", "RUNNING", "FINISHING")
        COUNTER = "trino_execution_name_QueryManager_{}Queries"
        WAITING_TASKS = (
            "trino_execution_scheduler_faulttolerant_name_BinPackingNodeAllocatorService"
            "_Stats_PendingStandardNotEnoughResources"
        )
        SECONDS = {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600, "d": 86400}
        OPENMETRICS = "application/openmetrics-text; version=1.0.0; charset=utf-8"
        SAMPLED_WORKERS = 5
        STATEMENT_SECONDS = 60
        TIMED_OUT = "no answer within a minute"

        NO_ANSWER = (NodeError, ValueError, LookupError, TypeError, AttributeError)


        @dataclass(frozen=True)
        class Counts:
            submitted: int
            running: int


        @dataclass(frozen=True)
        class Backlog:

            queries: int

            tasks: int = 0


        @dataclass(frozen=True)
        class Trino:
            engine: Engine
            instance: str
            address: str
            port: int
            shared_secret: str = field(repr=False)
            https_port: int = 0
            internal_tls: bool = False
            has_login: bool = False

            def save(self, file, reader):

                files.write(file, json.dumps(asdict(self)), reader=reader)

            @staticmethod
            def load(file):
                saved = json.loads(files.read(file))
                return Trino(**{**saved, "engine": engines.create(**saved["engine"])})

            def answers(self, host= LOCAL, timeout= 5):
                return '"starting":false' in web.answer(f"http://{host}:{self.port}/v1/info", timeout)

            def is_ready(self):
                if self.has_login and self.engine.loads_passwords_late:
                    url, headers = self._client(NODE_USER, LOCAL)
                    try:
                        web.request(f"{url}/v1/info", headers=headers)
                    except NodeError:
                        return False
                return self.answers()

            def workers(self, coordinator):

                listed = self._internal(coordinator, self.engine.workers_path())
                return sorted(set(_addresses(listed)) - {coordinator})

            def is_accepted_by(self, coordinator):
                return self.address in self.accepted_workers(coordinator)

            def accepted_workers(self, coordinator):





                if self.engine.supports("announce"):
                    return set(self.workers(coordinator))
                listed, failed = (
                    Counter(address for node in self._list(coordinator, resource) for address in _addresses(node["uri"]))
                    for resource in ("node", "node/failed")
                )
                return set(listed - failed)

            def has_active_worker(self, coordinator):

                for worker in self.workers(coordinator):
                    with contextlib.suppress(*NO_ANSWER):
                        if self._list(worker, "info/state") == "ACTIVE":
                            return True
                return False

            def counts(self, coordinator= ""):
                host = coordinator or self.address
                if self.engine.hides_queries:
                    with contextlib.suppress(NodeError, KeyError):
                        return self._counters(host)

                queries = self._list(host, "query")
                submitted = int(max(query["queryId"] for query in queries).split("_")[2]) + 1 if queries else 0
                return Counts(submitted, len(_running(queries)))

            def backlog(self, coordinator):

                if self.engine.supports("openmetrics"):
                    with contextlib.suppress(NodeError, KeyError):
                        values = self._metrics(coordinator, COUNTER.format("Queued"), WAITING_TASKS)
                        return Backlog(values[COUNTER.format("Queued")], values.get(WAITING_TASKS, 0))
                return Backlog(sum(query["state"] == "QUEUED" for query in self._list(coordinator, "query?state=QUEUED")))

            def oldest_query(self, coordinator):

                before = self._counters(coordinator) if self.engine.hides_queries else None
                queries = _running(self._list(coordinator, "query"))
                at_most = before.running + self._counters(coordinator).submitted - before.submitted if before else 0
                ages = [_seconds(query["queryStats"]["elapsedTime"]) for query in queries if query["state"] != "FINISHING"]
                return max(ages, default=0) if len(queries) >= at_most else None

            def readers(self):

                queries = [query for query in _running(self._list(self.address, "query")) if query.get("queryType") in READS]
                return {query["queryId"]: query["session"].get("remoteUserAddress", "") for query in queries}

            def last_heartbeat(self, query):

                return str(self._list(self.address, f"query/{query}?pruned=true")["queryStats"]["lastHeartbeat"])

            def open_queries(self, user):

                url, headers = self._client(user, LOCAL)
                states = urlencode({"state": OPEN_STATES}, doseq=True)
                return list(json.loads(web.request(f"{url}/v1/query?{states}", headers=headers, timeout=10)))

            def queries_of_tasks(self):

                tasks = self._list(self.address, "task?summarize")
                return _queries_of(_running(tasks)), _queries_of(tasks)

            def introduce_workers(self, standby):

                if not self.engine.supports("announce"):
                    return self._copy_announcements(standby)
                for worker in self._list(self.address, "announce"):
                    if _addresses(worker) != [self.address]:
                        self._announce(standby, worker)
                return None

            def add_worker(self, worker):

                uri = f"http://{worker.address}:{worker.port}"
                if worker.internal_tls:
                    uri = f"https://{tls_host(worker.address)}:{worker.https_port}"
                if self.engine.supports("announce"):
                    return self._announce(self.address, uri)
                info = self._list(self.address, "info")
                about = {"node_version": info["nodeVersion"]["version"], "coordinator": "false", uri.partition(":")[0]: uri}
                service = {"id": str(uuid.uuid5(uuid.NAMESPACE_URL, uri)), "type": "trino", "properties": about}
                service |= {"nodeId": worker.instance, "pool": "general", "location": f"/{worker.instance}"}
                return self._announce_service(self.address, info["environment"], service)

            def _announce(self, coordinator, uri):
                headers = {**self._member(), "Content-Type": "text/plain"}
                web.request(f"{self._url(coordinator)}/v1/announce", "POST", uri, headers)

            def _copy_announcements(self, standby):
                known = self._list(self.address, "service")
                for service in known["services"]:
                    if service["properties"].get("coordinator") == "false":
                        self._announce_service(standby, known["environment"], service)

            def _announce_service(self, coordinator, environment, service):

                body = {"environment": environment, "pool": service["pool"], "location": service["location"]}
                body["services"] = [{name: service[name] for name in ("id", "type", "properties")}]
                url = f"{self._url(coordinator)}/v1/announcement/{quote(service['nodeId'], safe='')}"
                web.request(url, "PUT", json.dumps(body), {**self._member(), "Content-Type": "application/json"})

            def work(self, running):




                queries = [query for host in running for query in _running(self._list(host, "query"))]
                if len(queries) >= sum(running.values()) or not self.engine.hides_queries:
                    return {query["queryId"]: _work(query["queryStats"]) for query in queries}, 1
                workers = self.workers(self.address)
                calls = [
                    waiting.in_background(partial(self._list, worker, "task?summarize")) for worker in workers[:SAMPLED_WORKERS]
                ]
                lists = [tasks.result() for tasks in calls if not tasks.exception()]
                work = {_task_id(task): _work(task["stats"]) for tasks in lists for task in _running(tasks)}
                return work, len(workers) / max(1, len(lists))

            def metrics(self, *names, host= ""):

                return self._internal(host or self.address, "/metrics?" + urlencode({"name[]": names}, doseq=True))

            def cache_bytes(self, source):

                if self.engine.cache_bean:

                    with contextlib.suppress(NodeError):
                        return {source: self.mbean(self.engine.cache_bean.format(source))["Count"]}
                    return {}
                pattern = rf"^(\w*AlluxioCacheStats\w*_{source}Reads_AllTime_Total\S*) (\S+)$"
                found = re.findall(pattern, self.metrics(), re.MULTILINE)
                return {name: int(float(value)) for name, value in found}

            def shut_down(self, user):
                headers = {"Content-Type": "application/json", f"{self.engine.header}-User": user}
                web.request(f"http://{LOCAL}:{self.port}/v1/info/state", "PUT", '"SHUTTING_DOWN"', headers, 10)

            def execute(self, user, statement, host= LOCAL):

                deadline = time.monotonic() + STATEMENT_SECONDS
                with contextlib.closing(self.responses(user, statement, host)) as responses:
                    for response in responses:
                        if "error" in response:
                            return "\n".join([str(response["error"].get("message", "failed")), *_tls_causes(response["error"])])
                        if "nextUri" in response and time.monotonic() > deadline:
                            return TIMED_OUT
                return ""

            def responses(self, user, statement, host= LOCAL):

                url, headers = self._client(user, host)
                ask = partial(web.request, headers=headers, timeout=99)
                began = time.monotonic()
                response = json.loads(ask(f"{url}/v1/statement", "POST", statement))
                while "nextUri" in response and "error" not in response:
                    try:
                        yield response
                    except GeneratorExit:
                        ask(response["nextUri"], "DELETE")
                        raise
                    time.sleep(min(1, (time.monotonic() - began) / 20))
                    response = json.loads(ask(response["nextUri"]))
                yield response

            def mbean(self, name, host= LOCAL):

                return {one["name"]: one.get("value") for one in self._list(host, f"jmx/mbean/{name}")["attributes"]}

            def _client(self, user, host):

                if not self.has_login:
                    return self._url(host), {f"{self.engine.header}-User": user}
                user = user if user == MAINTENANCE_USER else NODE_USER
                pair = base64.b64encode(f"{user}:{login.key(self.shared_secret, user)}".encode()).decode()
                headers = {"Authorization": f"Basic {pair}"}
                if self.engine.needs_user_header:
                    headers[f"{self.engine.header}-User"] = user
                return f"https://{host}:{self.https_port}", headers

            def _counters(self, host):
                if not self.engine.supports("openmetrics"):
                    bean = self.mbean(self.engine.queries_bean, host)
                    submitted, completed = bean["SubmittedQueries.TotalCount"], bean["CompletedQueries.TotalCount"]
                    return Counts(submitted, max(0, submitted - completed))
                names = [COUNTER.format(kind) for kind in ("Submitted", "Completed")]
                values = self._metrics(host, *names)
                submitted, completed = (values[name] for name in names)
                return Counts(submitted, max(0, submitted - completed))

            def _metrics(self, host, *names):

                text = self.metrics(*names, host=host)
                found = re.findall(rf"^({'|'.join(names)}).* (\S+)$", text, re.MULTILINE)
                return {name: int(float(value)) for name, value in found}

            def _list(self, host, resource):
                return json.loads(self._internal(host, f"/v1/{resource}"))

            def _internal(self, host, path):
                return web.request(f"{self._url(host)}{path}", headers=self._member(), timeout=10)

            def _url(self, host):
                is_encrypted = self.internal_tls and host not in (LOCAL, self.address)
                return f"https://{host}:{self.https_port}" if is_encrypted else f"http://{host}:{self.port}"

            def _member(self):

                return {f"{self.engine.header}-Internal-Bearer": self._token()}

            def _token(self):
                key = self.engine.token_key(self.shared_secret.encode())
                claims = {"sub": self.instance, "exp": int(time.time()) + 60}
                signed = ".".join(_base64(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
                return f"{signed}.{_base64(hmac.digest(key, signed.encode(), 'sha256'))}"


        def _addresses(uris):

            return [host.replace("-", ".") for host in re.findall(r"//(\d+(?:[.-]\d+){3})", uris)]


        def _base64(data):
            return base64.urlsafe_b64encode(data).decode().rstrip("=")


        def _running(queries_or_tasks):
            return [one for one in queries_or_tasks if one.get("taskStatus", one)["state"] not in ENDED]


        def _task_id(task):

            return str(task.get("taskId") or task["taskStatus"]["taskId"])


        def _queries_of(tasks):
            return {_task_id(task).partition(".")[0] for task in tasks}


        def _work(statistics):
            age = statistics.get("executionTime") or statistics["elapsedTime"]
            waits = "WAITING_FOR_MEMORY" in statistics.get("blockedReasons", ())
            return Work(_seconds(statistics["totalScheduledTime"]), _seconds(age), waits)


        def _seconds(duration):
            unit = duration.lstrip(".0123456789")
            return float(duration.removesuffix(unit)) * SECONDS[unit]


        def _tls_causes(error):

            causes, failure = [], error.get("failureInfo")
            while failure:
                if failure.get("type", "").startswith(("javax.net.ssl.", "java.security.cert.")):
                    causes.append(f"SSL error: {failure.get('message')}")
                failure = failure.get("cause")
            return causes[:1]
        EOF
        cat >starburst_node/system/trust.py <<'EOF'


        from __future__ import annotations

        import shutil

        from starburst_node import paths
        from starburst_node.errors import NodeError
        from starburst_node.render import pem, properties
        from starburst_node.settings import Settings
        from starburst_node.system import certificates, files, machine, process, secrets, waiting
        from starburst_node.system.aws import Aws

        INPUT = "network.trustedCertificatesSecretArn"
        STORE = paths.HOME / "trusted.jks"

        STORE_PASSWORD = "changeit"


        def fetch(aws, settings):

            if not settings.trusted:
                return []
            found = certificates.CERTIFICATE.findall(
                pem.normalized(waiting.retry(lambda: secrets.read(aws, settings.trusted), 30))
            )
            if not found:
                raise NodeError(f"{INPUT}: it contains no certificate in PEM format")
            files.write(paths.TRUSTED, properties.lines(found))
            return found


        def java_options(aws, settings, java):

            if not (found := fetch(aws, settings)):
                return []
            home = machine.java_home(java)
            shutil.copyfile(home / "lib/security/cacerts", STORE)
            for number, certificate in enumerate(found, 1):
                store = ("-keystore", str(STORE), "-storepass", STORE_PASSWORD, "-alias", f"of-input-{number}")
                try:
                    process.run(home / "bin/keytool", "-importcert", "-noprompt", *store, stdin=certificate)
                except process.ProcessError:
                    raise NodeError(f"{INPUT}: certificate {number} is damaged") from None
            return [f"-Djavax.net.ssl.trustStore={STORE}", f"-Djavax.net.ssl.trustStorePassword={STORE_PASSWORD}"]
        EOF
        cat >starburst_node/system/versions.py <<'EOF'


        from __future__ import annotations

        import platform
        import re
        from pathlib import Path

        from starburst_node.errors import NodeError
        from starburst_node.render import properties
        from starburst_node.system import files, process, waiting
        from starburst_node.system.log import log


        PROGRAMS = {
            "aws": "--version",
            "haproxy": "-v",
            "curl": "--version",
            "openssl": "version",
            "iptables": "--version",
            "ip": "-V",
            "tar": "--version",
        }
        PACKAGES = (
            *("systemd", "cloud-init", "dnf", "xfsprogs", "util-linux", "python3.11"),
            *("amazon-ec2-net-utils", "amazon-cloudwatch-agent", "amazon-ssm-agent"),
        )


        def log_in_background():
            waiting.in_background(lambda: log.info("versions: %s", ", ".join(installed())))


        def installed():

            found = [f"kernel {platform.release()}", " ".join(platform.libc_ver()), f"python {platform.python_version()}"]
            for file in sorted(Path("/usr/lib/jvm").glob("java-*-amazon-corretto*/release")):
                release = properties.read(files.read(file)).get("JAVA_VERSION", "")
                found.append("java " + release.strip('"'))
            for program, option in PROGRAMS.items():
                if version := re.search(r"[0-9]+(\.[0-9]+)+", _output(program, option)):
                    found.append(f"{program} {version[0]}")
            found += _output("rpm", "-qa", "--qf", r"%{NAME} %{VERSION}\n", *PACKAGES).splitlines()

            return list(dict.fromkeys(found))


        def _output(*command):
            try:
                return process.run(*command)
            except (NodeError, OSError):
                return ""
        EOF
  NodeScript7Q:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/system/waiting.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import random
        import threading
        import time
        from collections import deque
        from collections.abc import Callable, Iterable
        from concurrent.futures import Future
        from typing import TypeVar

        from starburst_node.errors import NodeError
        from starburst_node.system.log import log, redact

        Result = TypeVar("Result")
        LONGEST_PAUSE = 15


        def until(poll, seconds, otherwise, pause= 0.5):

            deadline = time.monotonic() + seconds
            while not (answer := poll()):
                if time.monotonic() >= deadline:
                    raise NodeError(otherwise)
                time.sleep(pause)
            return answer


        def retry(step, seconds):

            pause, logged = 1.0, ""
            while seconds > 0:
                try:
                    return step()
                except NodeError as error:
                    if str(error) != logged:
                        logged = str(error)
                        log.info("trying again after: %s", redact(logged))
                time.sleep(pause * random.uniform(0.5, 1.5))
                seconds -= pause
                pause = min(2 * pause, LONGEST_PAUSE)
            return step()


        def in_background(step):

            future: Future[Result] = Future()

            def run():
                try:
                    future.set_result(step())
                except Exception as error:
                    future.set_exception(error)

            threading.Thread(target=run, daemon=True).start()
            return future


        def in_parallel(steps, at_once):

            queue, errors = deque(enumerate(steps)), dict[int, Exception]()

            def work():
                with contextlib.suppress(IndexError):
                    while not errors:
                        number, step = queue.popleft()
                        try:
                            step()
                        except Exception as error:
                            errors[number] = error

            for thread in [in_background(work) for _ in range(at_once)]:
                thread.result()
            if errors:
                raise errors[min(errors)]
        EOF
        cat >starburst_node/system/web.py <<'EOF'


        from __future__ import annotations

        import http.client
        import socket
        import ssl
        from collections.abc import Mapping
        from contextlib import closing
        from urllib.parse import urlsplit

        from starburst_node.errors import NodeError


        def request(
            url,
            method= "GET",
            body= None,
            headers= None,
            timeout= 5,
            source= "",
        ):

            parts = urlsplit(url)
            try:
                with closing(_connection(parts.scheme, parts.netloc, timeout, source)) as connection:
                    target = f"{parts.path}?{parts.query}".removesuffix("?")
                    connection.request(method, target, None if body is None else body.encode(), dict(headers or {}))
                    answer = connection.getresponse()
                    if not 200 <= answer.status < 300:
                        raise NodeError(f"{parts.netloc} answers with status {answer.status}")
                    return answer.read().decode(errors="replace")
            except (OSError, http.client.HTTPException) as error:
                raise NodeError(f"{parts.netloc} does not answer: {error}") from None


        def _connection(scheme, place, timeout, source):
            bound = (source, 0) if source else None
            if scheme == "http":
                return http.client.HTTPConnection(place, timeout=timeout, source_address=bound)
            return http.client.HTTPSConnection(place, timeout=timeout, source_address=bound, context=_tls())


        def _tls():

            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            return context


        def answer(url, timeout= 5):

            try:
                return request(url, timeout=timeout)
            except NodeError:
                return ""


        def exchange(host, port, question= b"", length= 0, *, has_tls= False):

            try:
                plain = socket.create_connection((host, port), timeout=5)
                with plain, _tls().wrap_socket(plain) if has_tls else plain as connection, connection.makefile("rb") as stream:
                    connection.sendall(question)
                    return stream.read(length)
            except OSError:
                return None


        def free_port():
            with socket.create_server(("127.0.0.1", 0)) as server:
                return int(server.getsockname()[1])


        def listens(host, port):
            return exchange(host, port) is not None
        EOF
        cat >starburst_node/tables.py <<'EOF'


        from __future__ import annotations

        from functools import cache
        from pathlib import Path


        @cache
        def rows(name):
            lines = (Path(__file__).parent / "packages" / f"{name}.txt").read_text().splitlines()
            return [line.split() for line in lines if line and not line.startswith("#")]
        EOF
        mkdir starburst_node/warm_up
        cat >starburst_node/warm_up/__init__.py <<'EOF'

        EOF
        cat >starburst_node/warm_up/coordinator.py <<'EOF'


        from __future__ import annotations

        import json
        from collections.abc import Mapping
        from dataclasses import dataclass, replace
        from pathlib import Path

        from starburst_node.facts import tls_host
        from starburst_node.render import access, catalogs, properties, server_properties, trino
        from starburst_node.system.trino import LOCAL


        CONNECTORS = {
            "hive": ["hive.metastore=file", "hive.non-managed-table-writes-enabled=true"],
            "iceberg": ["iceberg.catalog.type=TESTING_FILE_METASTORE", "iceberg.extended-statistics.collect-on-write=false"],
        }
        SHARED = ("internal-communication.", "exchange.compression-", "exchange.data-integrity-verification", "spill-enabled")

        JVM_OPTIONS = ["-Xmx768M", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError"]


        def catalog_name(connector):
            return f"starburst_warm_up_{connector}"


        def _shared_with(of_worker):

            config = {name: value for name, value in of_worker.items() if name.startswith(SHARED)}

            is_fault_tolerant = of_worker.get("retry-policy", "").strip().upper() == "TASK"
            if is_fault_tolerant and "exchange.compression-enabled" not in config:
                config.setdefault("exchange.compression-codec", "LZ4")
            return config


        @dataclass(frozen=True)
        class Coordinator:
            context: catalogs.Context
            folder: Path
            connectors: list[str]
            port: int
            https_port: int

            user: str

            def etc(self, of_worker):

                node = {
                    "node.environment": properties.read(of_worker["node.properties"])["node.environment"],
                    "node.id": "warm-up",
                    "node.bind-ip": LOCAL,
                    "node.internal-address": tls_host(LOCAL) if self.context.settings.internal_tls else LOCAL,
                }
                trust = [line for line in of_worker["jvm.config"].splitlines() if line.startswith("-Djavax.net.ssl.")]
                rules = {"queries": [{"user": self.user, "allow": ["execute", "view", "kill"]}]}
                return {
                    "node.properties": properties.write(node),
                    "config.properties": properties.write(self._config(server_properties.effective(of_worker))),
                    "jvm.config": properties.lines([*JVM_OPTIONS, *self.context.engine.jvm_options(), *trust]),
                    "log.properties": trino.QUIET_START,
                    "rules.json": json.dumps(rules),
                    access.ACCESS_CONTROL: access.file_rules(str(self.folder / "etc/rules.json")),
                    **{f"catalog/{catalog_name(one)}.properties": self._catalog(one) for one in self.connectors},
                }

            def _config(self, of_worker):
                config: dict[str, object] = {
                    **_shared_with(of_worker),
                    "coordinator": "true",
                    "node-scheduler.include-coordinator": "false",
                    "http-server.http.port": self.port,
                    "discovery.uri": f"http://{LOCAL}:{self.port}",
                    "catalog.management": "dynamic",
                    "catalog.prune.enabled": "false",
                    "plugin.dir": self.folder / "plugins",
                    "web-ui.enabled": "false",
                }
                if self.context.settings.internal_tls:
                    config |= trino.internal_tls(LOCAL, self.https_port)
                if not self.context.engine.supports("announce"):

                    config["failure-detector.enabled"] = "false"
                return config

            def _catalog(self, connector):

                context = replace(self.context, settings=replace(self.context.settings, mode="embedded"))
                lines = [
                    f"connector.name={connector}",
                    "!s3",
                    *CONNECTORS[connector],
                    f"hive.metastore.catalog.dir=local:///{connector}",
                    "fs.native-local.enabled=true",
                    f"local.location={self.folder}/data",
                ]
                if context.engine.supports("shared-file-cache"):
                    lines.append("fs.cache.enabled=false")
                text = catalogs.file(context, catalog_name(connector), lines)
                cache = {"fs.cache.directories": self.folder / "data" / f"{connector}-cache", "fs.cache.max-sizes": "64MB"}
                return properties.replaced(text, cache) if context.divides_cache else text
        EOF
        cat >starburst_node/warm_up/run.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import time
        from collections.abc import Callable, Iterator
        from concurrent.futures import wait
        from functools import cached_property, partial
        from secrets import token_hex

        from starburst_node import paths
        from starburst_node.boot.services import log_of
        from starburst_node.constants import WARM_UP_SECONDS
        from starburst_node.errors import NodeError
        from starburst_node.facts import S3Secrets
        from starburst_node.node import Cluster, Node, tolerated
        from starburst_node.render import catalogs, log_excerpt, properties
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import files, launcher, machine, network, s3, waiting, web
        from starburst_node.system.log import log, redact
        from starburst_node.system.trino import LOCAL, Trino
        from starburst_node.warm_up import statements
        from starburst_node.warm_up.coordinator import CONNECTORS, Coordinator

        FOLDER = paths.HOME / "warm-up"
        SERVICE = "warm-up"
        ANNOUNCE_SECONDS = 3

        SEARCH_SECONDS = 15


        def is_possible(settings):

            config = launcher.effective_properties()
            has_own_tls = config.get("discovery.uri", "").startswith("https:") and not settings.internal_tls
            return settings.catalog_management == "dynamic" and not has_own_tls


        def has_serving_worker(settings, cluster):

            if cluster.place.awaits_handover:
                return False
            search = waiting.in_background(lambda: cluster.trino(settings).has_active_worker(cluster.place.client_address))
            with contextlib.suppress(Exception):
                return search.result(SEARCH_SECONDS)
            return False


        @contextlib.contextmanager
        def around_start(node, settings, cluster, keys):

            warm_up, is_started = WarmUp(node, settings, cluster, keys), False
            try:
                is_started = _attempt(warm_up.start)
                yield
                if is_started:
                    node.begin("warming up")
                    _attempt(warm_up.run)
            finally:
                warm_up.end()


        def _attempt(step):
            try:
                step()
            except Exception as error:
                log.info("the first queries may be slow, because the warm-up failed: %s", redact(str(error)))
                return False
            return True


        class WarmUp:
            def __init__(self, node, settings, cluster, keys):
                self._node = node
                self._settings = settings
                self._cluster = cluster
                self._keys = keys
                self._location = f"{settings.root}/.starburst-{node.aws.instance}"
                self._has_tables = False

            @cached_property
            def _coordinator(self):
                context = catalogs.Context(self._settings, self._cluster.engine, self._cluster.place, self._cluster.has_keys)
                return Coordinator(context, FOLDER, _connectors(), web.free_port(), web.free_port(), token_hex(16))

            def start(self):

                self._hide_worker(is_hidden=True)
                self._write_files()
                environment = launcher.environment(self._cluster.engine)
                machine.start_unchecked(SERVICE, "presto", launcher.command(FOLDER), environment, {"Restart": "no"})

            def _hide_worker(self, *, is_hidden):

                port = self._settings.https_port if self._settings.internal_tls else self._settings.port
                network.refuse_outgoing(self._cluster.place.client_address, port, refuse=is_hidden)

            def _write_files(self):
                files.remove(FOLDER)
                for name, text in self._coordinator.etc(launcher.server_files()).items():
                    files.write(FOLDER / "etc" / name, text, reader="presto")
                (FOLDER / "plugins").mkdir()
                for connector in self._coordinator.connectors:
                    (FOLDER / "plugins" / connector).symlink_to(paths.TRINO / "plugin" / connector)
                files.give("presto", FOLDER / "data")

            def run(self):
                worker, coordinator = self._cluster.trino(self._settings), self._coordinator
                trino = Trino(worker.engine, worker.instance, LOCAL, coordinator.port, worker.shared_secret)
                deadline = time.monotonic() + WARM_UP_SECONDS

                def keep_going():
                    if not machine.runs(SERVICE):
                        raise NodeError(f"its coordinator exited: {log_excerpt.cause(log_of(SERVICE))}")
                    if self._node.is_boot_canceled:
                        raise NodeError("this node is terminating")
                    if time.monotonic() >= deadline:
                        raise NodeError(f"it did not end within {WARM_UP_SECONDS} seconds")

                def execute(all_sql):
                    for sql in all_sql:
                        if error := trino.execute(coordinator.user, sql):
                            raise NodeError(error)

                while not trino.answers():
                    keep_going()
                    time.sleep(0.25)
                self._has_tables = bool(coordinator.connectors)
                sequences = statements.sequences(coordinator.connectors, self._location)
                running = [waiting.in_background(partial(execute, sequence)) for sequence in sequences]
                while not all(one.done() for one in running):
                    keep_going()

                    trino.add_worker(worker)
                    wait(running, ANNOUNCE_SECONDS)
                for one in running:
                    one.result()

            def end(self):
                with tolerated("the worker may still be hidden from the coordinator"):
                    waiting.retry(lambda: self._hide_worker(is_hidden=False), 10)
                with tolerated("the temporary coordinator was not removed"):
                    machine.remove(SERVICE)
                    files.remove(FOLDER)
                with tolerated(f"{self._location} was not deleted"):
                    if self._has_tables:
                        s3.run(self._node.aws, self._settings, self._keys, 60, "s3", "rm", "--recursive", f"{self._location}/")


        def _connectors():

            texts = map(files.read, paths.TRINO_ETC.glob("catalog/*.properties"))
            used = {properties.read(text).get("connector.name", "").strip() for text in texts}
            return [name for name in CONNECTORS if name in used]
        EOF
        cat >starburst_node/warm_up/statements.py <<'EOF'


        from __future__ import annotations

        from starburst_node.warm_up.coordinator import catalog_name

        ROWS = """SELECT n AS id, CAST(n % 7 AS integer) AS kind, 'name ' || CAST(n % 50 AS varchar) AS name,
        CAST(n AS varchar) AS note, n * 1.5e0 AS price, CAST(n AS decimal(12, 2)) AS amount,
        date_add('day', n % 400, DATE '2020-01-01') AS day FROM UNNEST(sequence(1, 10000)) AS numbers(n)"""
        QUERIES = [
            "SELECT name, count(*), sum(price), max(amount), min(day) FROM {0} WHERE note <> '' GROUP BY 1 ORDER BY 2 LIMIT 5",
            "SELECT a.kind, count(DISTINCT b.note), avg(b.price) FROM {0} a JOIN {0} b ON a.id = b.id "
            "WHERE a.day > DATE '2020-06-01' AND b.name LIKE '%1%' GROUP BY 1 ORDER BY 1",
        ]


        def sequences(connectors, location):




            return [_of_connector(one, f"{location}/{one}") for one in connectors] or [_reading(f"({ROWS})")]


        def _of_connector(connector, location):
            schema, quoted = f"{catalog_name(connector)}.own", location.replace("'", "''")
            where = "external_location" if connector == "hive" else "location"
            create = f"CREATE TABLE {schema}.sample WITH (format = 'PARQUET', {where} = '{quoted}') AS {ROWS}"
            return [f"CREATE SCHEMA {schema}", create, *_reading(f"{schema}.sample")]


        def _reading(table):
            return [query.format(table) for query in QUERIES]
        EOF
        mkdir starburst_node/watch
        cat >starburst_node/watch/__init__.py <<'EOF'

        EOF
        cat >starburst_node/watch/abandoned.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import time

        from starburst_node.constants import PROXY_FIRST_PORT
        from starburst_node.settings import CoordinatorSettings
        from starburst_node.system import launcher, network
        from starburst_node.system.trino import NO_ANSWER, Counts, Trino

        SILENT_SECONDS = 30
        POLL_SECONDS = 5


        class AbandonedQueries:


            def __init__(self, settings, trino):
                self._trino = trino
                self._ports = (settings.port, settings.https_port, *range(PROXY_FIRST_PORT, PROXY_FIRST_PORT + 4))
                is_forwarded = launcher.effective_properties().get("http-server.process-forwarded", "").strip().lower()

                self._sees_clients = not settings.load_balancers and is_forwarded != "true"

                self._silent_since: dict[tuple[str, str], float] = {}
                self._poll_at = 0.0
                self._found: dict[Counts, int] = {}

            def among(self, counts):

                if self._sees_clients and counts.running and (now := time.monotonic()) >= self._poll_at:
                    self._poll_at, self._found = now + POLL_SECONDS, {}
                    with contextlib.suppress(*NO_ANSWER):
                        self._found = {counts: min(self._poll(now), counts.running)}
                return self._found.get(counts, 0)

            def _poll(self, now):
                connected = network.peers(self._ports)
                queries = [query for query, client in self._trino.readers().items() if client and client not in connected]
                heartbeats = [(query, self._trino.last_heartbeat(query)) for query in queries]
                self._silent_since = {heartbeat: self._silent_since.get(heartbeat, now) for heartbeat in heartbeats}
                return sum(now - since >= SILENT_SECONDS for since in self._silent_since.values())
        EOF
        cat >starburst_node/watch/access.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import time
        from collections.abc import Callable

        from starburst_node.access_files import OIDC, AccessFiles
        from starburst_node.access_list import AccessList
        from starburst_node.constants import ACCESS_TAG, EXPIRY_TAG
        from starburst_node.errors import NodeError
        from starburst_node.node import Node
        from starburst_node.paths import KEYSTORE, TRINO_ETC
        from starburst_node.proxy import restart
        from starburst_node.proxy import service as proxy
        from starburst_node.proxy.config import CERTIFICATE
        from starburst_node.relay import service as relay
        from starburst_node.render import login, properties
        from starburst_node.settings import CoordinatorSettings
        from starburst_node.system import certificates, files, machine
        from starburst_node.system.log import redact
        from starburst_node.system.trino import Trino
        from starburst_node.watch.duty import PollResult

        READ_SECONDS = 15

        ROLE_SECONDS = 60

        PERMISSION_SECONDS = 30
        PUBLISH_SECONDS = 300

        MOST_GROUP_TAGS = 45
        CONFIG = TRINO_ETC / "config.properties"


        class Access:
            def __init__(
                self, node, settings, trino, is_leaving= lambda: False
            ):
                self._is_leaving = is_leaving
                self._node = node
                self._settings = settings
                self._trino = trino
                self._files = AccessFiles(node, settings, trino.engine, trino.shared_secret)
                self._listed: AccessList | None = None
                self._changed_at = 0.0
                self._permissions: set[str] = set()
                self._revision = ""
                self._reported: str | None = None
                self._group = self._tagged_certificate = ""

                self._without_oidc: str | None = None if self._awaits_oidc() else ""

            def duties(self):

                duties = {"certificate": self.publish_days_left, "expiry": self.tag_expiry}
                if self._settings.internal_tls:
                    duties["addresses"] = self.follow_addresses
                if not self._trino.engine.supports("certificate-reload") and not proxy.serves_https():
                    duties["new certificate"] = self.restart_for_certificate
                if self._awaits_oidc():
                    duties["login"] = self.switch_oidc_on
                return duties

            def take_list(self):
                listed, problems = None, []
                try:
                    listed = self._files.read_list()
                except NodeError as error:
                    problems.append(str(error))
                if listed != self._listed or not self._changed_at:
                    self._listed, self._changed_at = listed, time.monotonic()
                if listed and self._waits_for_role(listed):
                    return PollResult(f"revision {listed.revision}", "wait until the role may read the new secrets", 3)
                if listed:
                    self._revision = listed.revision
                    problems += self._files.take(listed)
                problems += [self._without_oidc] if self._without_oidc else []
                is_new = time.monotonic() - self._changed_at < PERMISSION_SECONDS
                if is_new and (problems or self._without_oidc is None):
                    return PollResult(problems, "retry before reporting a problem", 5)
                summary = ";".join(problem.replace(";", ",") for problem in problems)
                report = f"{self._revision}: {redact(summary)}".removesuffix(": ")
                if report != self._reported and not self._is_leaving():

                    time.sleep(login.REFRESH_SECONDS + 1)
                    self._node.aws.tag(ACCESS_TAG, report)
                    self._reported = report
                return PollResult(
                    f"revision {self._revision}", redact(summary) or "Trino has all access settings", READ_SECONDS
                )

            def follow_addresses(self):
                self._files.write_keystore()
                return PollResult(
                    "the addresses of this node", "keep the internal certificate valid for this node's addresses", 1
                )

            def tag_expiry(self):
                pem = self._files.good.certificate
                if pem != self._tagged_certificate and len(self._node.aws.own_group().tags) <= MOST_GROUP_TAGS:
                    self._node.aws.tag(EXPIRY_TAG, certificates.expiry(pem))
                self._tagged_certificate = pem
                return PollResult("the certificate", "show the certificate's expiry date in a tag", READ_SECONDS)

            def publish_days_left(self):
                if not self._listed or self._listed.publishes != "yes":
                    return PollResult("no metrics and no alarms", "publish nothing", READ_SECONDS)
                self._group = self._group or self._node.aws.own_group().name
                served = files.read(CERTIFICATE) or certificates.served(self._settings.https_port, self._listed.name)
                days = certificates.days_left(served)
                self._node.aws.publish_certificate_days(self._group, days)
                return PollResult(f"{days} days left", "publish the days until the certificate expires", PUBLISH_SECONDS)

            def restart_for_certificate(self):
                served = certificates.served(self._settings.https_port, self._listed.name if self._listed else "")
                if "".join(served.split()) in "".join(files.read(KEYSTORE).split()):
                    return PollResult("the current certificate", "keep running", READ_SECONDS)
                if self._trino.counts().running:
                    return PollResult("a new certificate", "restart the engine once no query is running", 1)
                machine.restart("presto")
                return PollResult("a new certificate", "restart the engine, which reads it only at startup", PUBLISH_SECONDS)

            def switch_oidc_on(self):

                if not self._awaits_oidc():
                    return PollResult("the login server's metadata", "OIDC login is enabled", 3600)
                try:
                    self._files.discover()
                except NodeError as error:
                    self._without_oidc = f"{OIDC}.issuer: {error}"
                    return PollResult(self._without_oidc, "only passwords work", READ_SECONDS)
                if self._trino.counts().running:
                    self._without_oidc = f"{OIDC}.issuer: login will be enabled once no query is running"
                    return PollResult("running queries", "restart Trino once no query is running", 1)
                self._files.tell_relay()
                of_folder = files.read(TRINO_ETC / login.OF_FOLDER)
                oauth = login.oauth(self._settings, self._trino.shared_secret, self._files.metadata, of_folder, relay.prepare())
                with restart.if_idle(self._trino):
                    files.write(CONFIG, login.with_oidc(files.read(CONFIG), oauth), reader="presto")
                self._without_oidc = ""
                return PollResult("the login server answers", "restart Trino to enable OIDC login", 1)

            def _waits_for_role(self, listed):
                needed = set(filter(None, listed.permissions.split(",")))
                if not needed <= self._permissions:

                    with contextlib.suppress(NodeError):
                        metadata = self._node.aws.resource_metadata("Role") or {}
                        if metadata.get("Reads") != listed.permissions and time.monotonic() - self._changed_at < ROLE_SECONDS:
                            return True
                    self._changed_at = time.monotonic()
                self._permissions = needed
                return False

            def _awaits_oidc(self):
                return bool(self._settings.oidc_issuer) and f"{login.OAUTH}.issuer" not in properties.read(files.read(CONFIG))
        EOF
        cat >starburst_node/watch/alluxio.py <<'EOF'


        from __future__ import annotations

        import time

        from starburst_node.alluxio_servers import journal
        from starburst_node.alluxio_servers.journal import CHECKPOINT_BYTES
        from starburst_node.alluxio_servers.server import Server
        from starburst_node.decide.health import REPORT_AFTER
        from starburst_node.facts import Place
        from starburst_node.node import Node
        from starburst_node.system import alluxio
        from starburst_node.system.log import log, redact
        from starburst_node.watch.duty import PollResult

        CHECKPOINT_SECONDS = 600


        class Servers:
            def __init__(self, node, server):
                self._node = node
                self._server = server
                self._worked_at = time.monotonic()
                self._logged = ""

            def poll(self):
                problem = self._server.advance()
                if problem and problem.cause not in ("", self._logged):
                    self._logged = problem.cause
                    log.info("%s: %s", problem.text, redact(problem.cause))

                if not problem or (problem.is_tolerated and self._node.aws.member.role == "worker"):
                    self._worked_at = time.monotonic()
                    self._node.report_problem("alluxio", "")
                elif time.monotonic() - self._worked_at >= REPORT_AFTER:
                    self._node.report_problem("alluxio", problem.text)
                return PollResult("Alluxio's servers", problem.text if problem else "Alluxio works", 3 if problem else 8)


        def take_checkpoint(place):

            size = journal.bytes_since_checkpoint()
            seen = f"{size >> 20} MiB since the last checkpoint"
            if size < CHECKPOINT_BYTES or not alluxio.leader([place.address]):
                return PollResult(seen, "this master needs no checkpoint", CHECKPOINT_SECONDS / 10)
            alluxio.take_checkpoint()
            return PollResult(seen, "took a checkpoint", CHECKPOINT_SECONDS)
        EOF
        cat >starburst_node/watch/availability.py <<'EOF'





        from __future__ import annotations

        import time
        from collections.abc import Callable
        from dataclasses import replace

        from starburst_node.constants import DEGRADED_STATUS, READY_STATUS
        from starburst_node.decide import availability
        from starburst_node.node import BOOTING, tolerated
        from starburst_node.system.aws import Aws, Group
        from starburst_node.system.trino import Trino
        from starburst_node.watch.duty import PollResult
        from starburst_node.watch.restarts import WITHIN_AN_HOUR


        PERIOD = 50
        RETRY_SECONDS = 5


        class Availability:
            def __init__(self, aws, serves, count= dict):
                self._aws = aws
                self._serves = serves
                self._count = count
                self._has_alarms = False
                self._counted: dict[str, int] = {}

            def poll(self):
                began = time.monotonic()
                if not self._serves():
                    return PollResult("the health checks", "publish nothing until this node serves", RETRY_SECONDS)

                with tolerated("the stack's alarms were not read"):
                    if (metadata := self._aws.resource_metadata("LogGroup")) is not None:
                        self._has_alarms = "HealthAlarms" in metadata
                if not self._has_alarms:
                    return PollResult("the stack's metadata", "the stack has no health alarms", PERIOD)
                with tolerated("the other nodes were not counted, so the last count is published"):
                    self._counted = self._count()
                by_role = {self._aws.member.role: 0} | self._counted
                self._aws.publish_unavailable_nodes(by_role)
                return PollResult(by_role, "publish the unavailable nodes", max(1, began + PERIOD - time.monotonic()))


        class Counter:


            def __init__(self, aws, trino, is_active):
                self._aws = aws
                self._trino = trino
                self._is_active = is_active
                self._healthy: dict[str, set[str]] = {}

            def count(self):
                groups = self._aws.groups(30)
                own = self._aws.own_group(groups)
                by_role = {"coordinator": self._unavailable(own, lambda _: True) if own.desired > 1 else 0}
                if not self._is_active():
                    return by_role
                for group in groups:
                    if (group.resource, group.generation) == ("Workers", own.generation):

                        joined = self._trino.accepted_workers(self._trino.address)
                        return by_role | {"worker": self._unavailable(group, joined.__contains__)}

                return by_role | {"worker": 1}

            def _unavailable(self, group, has_joined):
                nodes = self._aws.instances(group.name)
                ready = (one for one in nodes if one.id == self._aws.instance or self._is_ready(one.status))
                healthy = {one.id for one in ready if has_joined(one.address)}
                has_new_node = bool(healthy - self._healthy.get(group.name, healthy))
                self._healthy[group.name] = healthy
                booting = sum(one.status in ("", BOOTING) for one in nodes)
                seen = availability.Observation(group.desired, len(healthy), booting, has_new_node)
                if availability.unavailable(seen):
                    seen = replace(seen, is_updating=self._aws.resource_metadata(group.resource) is None)
                return availability.unavailable(seen)

            def _is_ready(self, status):

                if status.startswith(DEGRADED_STATUS):
                    return all("alluxio" in problem.lower() or WITHIN_AN_HOUR in problem for problem in status.split("; "))
                return status == READY_STATUS
        EOF
        cat >starburst_node/watch/cache.py <<'EOF'


        from __future__ import annotations

        import time
        from collections.abc import Callable, Mapping

        from starburst_node import paths
        from starburst_node.facts import CacheCounts
        from starburst_node.system import files
        from starburst_node.system.aws import Aws
        from starburst_node.system.trino import Trino
        from starburst_node.watch.duty import PollResult


        PERIOD = 60


        class CacheMetrics:
            def __init__(self, aws, count):
                self._aws = aws
                self._count = count
                self._group = ""
                self._published = CacheCounts({}, {}, 0)
                self._minute = 0

            def poll(self):
                minute = int(time.time()) // PERIOD
                if minute == self._minute:
                    return PollResult(self._published, "publish once a minute", _until_next_minute())
                self._group = self._group or self._aws.own_group().name
                counts = self._count()
                values = {
                    "CacheHitBytes": _growth(self._published.hit, counts.hit),
                    "CacheFetchedBytes": _growth(self._published.fetched, counts.fetched),
                    "CacheUsedBytes": counts.used,
                }
                self._aws.publish_metrics(self._group, values, Unit="Bytes", Timestamp=minute * PERIOD)
                self._published, self._minute = counts, minute
                return PollResult(counts, "publish once a minute", _until_next_minute())


        def of_trino(trino):

            return CacheCounts(trino.cache_bytes("Cache"), trino.cache_bytes("External"), files.used_bytes(paths.CACHE))


        def _until_next_minute():
            return PERIOD - time.time() % PERIOD


        def _growth(before, now):

            return sum(value - before.get(name, 0) if value >= before.get(name, 0) else value for name, value in now.items())
        EOF
  NodeScript7R:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/watch/catalogs.py <<'EOF'


        from __future__ import annotations

        import time
        from collections.abc import Callable, Iterable
        from concurrent.futures import Future, wait
        from itertools import product
        from secrets import token_hex

        from starburst_node import catalog_files, catalog_list, catalog_statements
        from starburst_node.constants import CATALOGS_TAG, LIST_PORT, NODE_USER, RANDOM_USER_PREFIX
        from starburst_node.decide.catalogs import Action, Failure, Observation, changed, decide
        from starburst_node.errors import NodeError
        from starburst_node.node import Cluster, Node
        from starburst_node.own_queries import OwnQueries
        from starburst_node.preload import routes
        from starburst_node.proxy import restart
        from starburst_node.render import catalogs
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import files, secrets, web
        from starburst_node.system.log import log
        from starburst_node.watch.duty import PollResult


        WORKERS_HEAD_START = 10

        READ_SECONDS = 10

        RETRY_SECONDS = 45


        class Catalogs:
            def __init__(
                self, node, settings, cluster, queries, is_active
        ):
                self._node = node
                self._settings = settings
                self._cluster = cluster
                self._context = catalogs.Context(settings, cluster.engine, cluster.place, cluster.has_keys)
                self._trino = queries.trino
                self._execute = queries.execute
                self._is_active = is_active
                self._loaded = catalog_files.Loaded.load(node.home)
                self._listed = self._loaded.listed
                self._read_at = self._secrets_at = self._retry_at = 0.0
                self._trials: dict[str, Future[str]] = {}

            def poll(self):
                is_worker = self._settings.role == "worker"
                if self._is_other_list_offered() if is_worker else time.monotonic() >= self._read_at:
                    self._listed = secrets.read_list(self._node.aws, self._settings.catalogs)
                    self._read_at = time.monotonic() + READ_SECONDS
                listed = self._listed
                if listed != self._loaded.listed:
                    self._download(listed)
                self._retry_secrets(listed)
                if not is_worker:
                    catalog_files.offer(self._node.home, listed)
                loaded = self._loaded
                is_due = not self._trials and time.monotonic() >= self._retry_at
                is_changed = listed != loaded.listed or (is_due and bool(loaded.unfinished))
                needs_trial = is_due and (bool(loaded.silent) or loaded.is_untried)

                is_active = not is_worker and (self._is_active() or (is_changed and self._trino.counts().running > 0))
                has_work = is_changed or needs_trial or not loaded.has_reported
                lacks_workers = is_active and has_work and not self._trino.has_active_worker(self._trino.address)
                seen = Observation(
                    is_changed, loaded.has_reported and (is_active or not loaded.silent), is_active, not lacks_workers
                )
                decision = decide(self._settings.role, seen)
                if decision.action is not Action.NOTHING:
                    self._take(listed, decision.action)
                elif needs_trial and is_active and not lacks_workers:
                    self._start_trials(())
                elif self._collect_trials() or (needs_trial and lacks_workers and self._forget_trials()):
                    self._report()
                if self._loaded.unsent_report:
                    self._node.aws.tag(CATALOGS_TAG, self._loaded.unsent_report)
                    self._loaded.unsent_report = ""
                    self._loaded.save(self._node.home)
                is_waiting = loaded.unfinished and not lacks_workers
                reason = f"retry {len(loaded.unfinished)} catalogs" if is_waiting else decision.reason
                return PollResult(seen, reason, 3 if is_worker else 1)

            def _download(self, listed):

                try:
                    catalog_list.text_of(self._node.aws, listed)
                except NodeError as error:
                    if self._settings.role == "coordinator":
                        self._loaded.has_reported = False
                        self._node.aws.tag(CATALOGS_TAG, f"{catalogs.digest(listed)}: the list is left out: {error}")
                    time.sleep(READ_SECONDS)
                    raise

            def _retry_secrets(self, listed):

                if self._loaded.unreadable and listed == self._loaded.listed and time.monotonic() >= self._secrets_at:
                    _, unreadable = catalog_files.prepare(self._node.aws, self._context, listed, 0)
                    self._secrets_at = time.monotonic() + READ_SECONDS
                    if unreadable.keys() != self._loaded.unreadable.keys():
                        self._loaded.listed = ""

            def _is_other_list_offered(self):
                hosts = self._context.place.coordinators
                offered = (web.answer(f"http://{host}:{LIST_PORT}/list", 3).strip() for host in hosts)
                return any(digest not in ("", catalogs.digest(self._loaded.listed)) for digest in offered)

            def _take(self, listed, action):
                loaded = self._loaded
                is_retry = listed == loaded.listed and loaded.has_reported
                wanted, loaded.unreadable = catalog_files.prepare(self._node.aws, self._context, listed, 0 if is_retry else 30)
                names = [] if action is Action.WRITE_LOGINS else changed(loaded.texts, wanted)
                edited = {name: loaded.with_edits(name, wanted.get(name, "")) for name in names}
                edited = {name: routes.of_catalog(name, edited[name], self._settings, self._cluster) for name in edited}
                for problems, name in product((loaded.refused, loaded.silent, loaded.pending), edited):
                    problems.pop(name, None)
                for trial in self._trials.values():
                    trial.cancel()
                self._trials = {}
                if listed != loaded.listed and action is not Action.WRITE_LOGINS:
                    catalog_list.save(self._node, self._settings, listed)
                if action is Action.RUN_STATEMENTS:
                    if not is_retry and any(".login" in text for text in edited.values()):
                        time.sleep(WORKERS_HEAD_START)
                    self._change(wanted, edited)
                    self._start_trials(edited if loaded.has_reported else wanted)

                    if not is_retry and not loaded.pending:
                        wait(self._trials.values())
                        self._collect_trials()
                else:
                    loaded.silent, loaded.is_untried = {}, True
                if action is Action.RESTART:
                    self._restart_with(wanted, edited)
                if self._context.divides_cache:
                    catalog_files.remove_caches_of_others([*wanted, *loaded.pending])
                loaded.listed, loaded.has_reported = listed, True
                self._report()

            def _report(self):
                if self._settings.role == "coordinator":
                    self._loaded.unsent_report = self._loaded.report(self._node.aws, self._loaded.listed)
                    log.info("catalogs: %s", self._loaded.unsent_report.partition(": ")[2] or "no problems")
                self._loaded.save(self._node.home)

            def _change(self, wanted, edited):
                if not edited:
                    return
                loaded = self._loaded

                loaded.listed = ""
                loaded.texts |= dict.fromkeys(edited, "")
                loaded.unfinished = {name: [wanted.get(name, ""), text] for name, text in edited.items()}
                loaded.save(self._node.home)
                problems = {
                    Failure.REJECTED: loaded.refused,
                    Failure.UNREACHABLE: loaded.silent,
                    Failure.PENDING: loaded.pending,
                }
                for name, (failure, error) in catalog_statements.change(self._execute, self._hidden_user(), edited).items():
                    problems[failure][name] = catalogs.short_cause(error)
                for name in edited.keys() - loaded.silent.keys() - loaded.pending.keys():
                    del loaded.unfinished[name]
                loaded.texts = wanted | dict.fromkeys(loaded.unfinished, "")

            def _start_trials(self, names):

                loaded = self._loaded
                usable = loaded.texts.keys() - loaded.refused.keys() - loaded.unfinished.keys()
                chosen = usable if loaded.is_untried else usable & {*names, *loaded.silent}
                self._trials = catalog_statements.list_schemas(self._execute, self._hidden_user(), chosen)
                loaded.is_untried, self._retry_at = False, time.monotonic() + RETRY_SECONDS

            def _collect_trials(self):

                silent, before = self._loaded.silent, dict(self._loaded.silent)
                for name in [name for name, trial in self._trials.items() if trial.done()]:
                    silent.pop(name, None)
                    if error := catalog_statements.error_of(self._trials.pop(name)):
                        silent[name] = error
                    self._retry_at = time.monotonic() + RETRY_SECONDS
                return silent != before

            def _forget_trials(self):

                loaded = self._loaded
                before, loaded.is_untried = loaded.silent, True
                loaded.silent = {name: error for name, error in before.items() if name in loaded.unfinished}
                return loaded.silent != before

            def _restart_with(self, wanted, edited):
                if not edited:
                    return
                with restart.if_idle(self._trino):
                    for name, text in edited.items():
                        if text:
                            files.write_as("presto", catalog_files.path(name), text)
                        else:
                            files.remove_as("presto", catalog_files.path(name))
                self._loaded.texts, self._loaded.unfinished = wanted, {}

            def _hidden_user(self):

                return NODE_USER if self._trino.has_login else RANDOM_USER_PREFIX + token_hex(16)
        EOF
        cat >starburst_node/watch/delivery.py <<'EOF'


        from __future__ import annotations

        import time

        from starburst_node.render import agent, query_log
        from starburst_node.system import files


        class Delivery:
            def __init__(self):

                self._sent = self._counted = 0
                self._waiting_since: float | None = None

            def newly_overdue(self):

                position = files.read(agent.QUERY_LOG_STATE).partition("\n")[0]
                sent, now = int(position) if position.isdecimal() else 0, time.monotonic()
                size = query_log.FILE.stat().st_size if query_log.FILE.exists() else 0
                if not size or sent == size:
                    self._waiting_since = None
                    return 0
                if self._waiting_since is None or sent != self._sent:
                    self._waiting_since, self._sent, self._counted = now, sent, sent
                if now - self._waiting_since < query_log.GIVEN_UP_AFTER:
                    return 0
                with query_log.FILE.open("rb") as file:

                    file.seek(self._counted if self._counted <= size else 0)
                    overdue = sum(1 for _ in file)
                    self._counted = file.tell()
                return overdue
        EOF
        cat >starburst_node/watch/direct_readers.py <<'EOF'


        from __future__ import annotations

        import os
        import re
        import time
        from datetime import datetime

        from starburst_node import paths
        from starburst_node.proxy.config import DOWNLOAD_SECONDS, READER_SECONDS

        TAIL_BYTES = 8 * 2**20


        REQUEST = re.compile(
            r"^(\S{19})[.\d]*(\S+)\t(?!127\.0\.0\.1\t)\S+\t\w+\t/v1/(spooled|statement/executing)/(?:[^\t\n]*\t){3}200\t",
            re.MULTILINE,
        )


        class DirectReaders:


            def __init__(self):
                self._began = time.time()

                self._until = 0.0

            def exist(self):
                try:
                    latest = {kind: second + zone for second, zone, kind in REQUEST.findall(_tail())}
                except OSError:

                    return time.time() < max(self._until, self._began + DOWNLOAD_SECONDS)
                for kind, written in latest.items():
                    at = datetime.strptime(written, "%Y-%m-%dT%H:%M:%S%z").timestamp()
                    self._until = max(self._until, at + (DOWNLOAD_SECONDS if kind == "spooled" else READER_SECONDS))
                return time.time() < self._until


        def _tail():
            with (paths.TRINO_DATA / "var/log/http-request.log").open("rb") as log:
                start = log.seek(max(0, log.seek(0, os.SEEK_END) - TAIL_BYTES))
                if start:
                    log.readline()
                return log.read().decode(errors="replace")
        EOF
        cat >starburst_node/watch/drain.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import threading
        import time
        from collections.abc import Callable
        from pathlib import Path

        from starburst_node.decide import drain
        from starburst_node.errors import NodeError
        from starburst_node.node import Cluster, Node, tolerated
        from starburst_node.settings import CoordinatorSettings, TrinoSettings
        from starburst_node.system import files, waiting
        from starburst_node.system.trino import Trino
        from starburst_node.watch import status
        from starburst_node.watch.duty import Duty, PollResult
        from starburst_node.watch.leaving import Coordinator, Worker
        from starburst_node.watch.query_log import QueryLog

        HEARTBEAT_SECONDS = 60

        REPORT_SECONDS = 5


        def leave_group(node, group= ""):
            with tolerated("the lifecycle action was not completed"):
                waiting.retry(lambda: node.aws.complete_hook(group or node.aws.own_group().name), 600)


        class Drain:
            def __init__(self, node, settings, cluster, trino, folder):
                self._node = node
                self._role = node.aws.member.role
                self._steps: Coordinator | Worker = (
                    Coordinator(node, settings, cluster, trino, folder)
                    if isinstance(settings, CoordinatorSettings)
                    else Worker(node, settings, cluster, trino)
                )
                self._trino = trino
                self._folder = folder

                self._group = ""
                self._terms: drain.Terms | None = None
                self._progress = "draining"
                self._reported = ""
                self._reporting = threading.Lock()

            def run(self, query_log= None, wait_for_handover= lambda: None):
                began = self._beginning()
                done = threading.Event()
                Duty("hook", self.keep_hook_open, self._folder).start(done)
                Duty("report", self._report, self._folder).start(done)
                wait_for_handover()
                self._steps.refuse_work()
                decision = self._wait(began)
                if decision.action is drain.Action.FAIL_AND_LEAVE:
                    self._report()
                    self._node.signal("FAILURE")
                self._steps.leave()
                if query_log:
                    with tolerated("lost records were not counted"):
                        query_log.end()
                self._report()
                done.set()
                leave_group(self._node, self._group)

            def _beginning(self):

                file = self._folder / "drain-began"
                began = float(files.read(file) or time.monotonic())
                with tolerated("the deadline was not saved"):
                    files.write(file, str(began))
                return began

            def _wait(self, began):
                answered_at = time.monotonic()
                while True:
                    seen, now = self._steps.observe(), time.monotonic()
                    if seen.queries is not None or self._trino.answers():
                        answered_at = now
                    elapsed = now - began - self._steps.extension
                    decision = drain.decide(self._role, self._terms, seen, elapsed, now - answered_at)
                    self._progress = decision.reason
                    status.note(self._folder, "drain", seen, decision.reason)
                    if decision.action is not drain.Action.WAIT:
                        return decision
                    time.sleep(self._steps.pause)

            def keep_hook_open(self):
                aws = self._node.aws
                self._group = self._group or aws.own_group().name
                with contextlib.suppress(NodeError):
                    self._terms = self._terms or drain.Terms.parse(aws.hook_metadata(self._group))
                aws.keep_hook_open(self._group)
                if not self._terms:
                    return PollResult(
                        "the hook's timeout is unknown", "keep the lifecycle hook open, without a deadline", HEARTBEAT_SECONDS
                    )
                return PollResult(self._terms, "keep the lifecycle hook open", HEARTBEAT_SECONDS)

            def _report(self):
                with self._reporting:
                    if self._progress != self._reported:
                        self._reported = self._progress
                        self._node.report(self._reported)
                return PollResult(self._reported, "show the progress in the status tag", REPORT_SECONDS)
        EOF
        cat >starburst_node/watch/duty.py <<'EOF'


        from __future__ import annotations

        import re
        import threading
        from collections.abc import Callable
        from dataclasses import dataclass
        from pathlib import Path

        from starburst_node.errors import NodeError
        from starburst_node.system.log import log
        from starburst_node.watch import status

        PAUSE_AFTER_FAILURE = 5


        @dataclass(frozen=True)
        class PollResult:


            seen: object
            decided: str

            pause: float


        class Duty:
            def __init__(self, name, poll, status_folder):
                self._name = name
                self._poll = poll
                self._status_folder = status_folder
                self._logged = ""

            def turn(self):

                try:
                    poll = self._poll()
                    kind = poll.decided
                except Exception as error:
                    cause = str(error) if isinstance(error, NodeError) else f"{type(error).__name__}: {error}"
                    poll = PollResult("nothing", f"poll failed: {cause}", PAUSE_AFTER_FAILURE)

                    kind = re.sub(r"\S*[0-9/]\S*", "", poll.decided)
                if kind != self._logged:
                    self._logged = kind
                    log.info("%s: %s", self._name, poll.decided)
                status.note(self._status_folder, self._name, poll.seen, poll.decided)
                return poll.pause

            def start(self, stop):
                def repeat():
                    while not stop.wait(self.turn()):
                        pass

                threading.Thread(target=repeat, name=self._name, daemon=True).start()
        EOF
        cat >starburst_node/watch/engine_metrics.py <<'EOF'


        from __future__ import annotations

        from starburst_node.system.aws import Aws
        from starburst_node.system.trino import COUNTER, Trino
        from starburst_node.watch.duty import PollResult

        MEMORY = "trino_memory_type_MemoryPool_name_general_ReservedBytes"


        class EngineMetrics:
            def __init__(self, aws, trino):
                self._aws = aws
                self._trino = trino
                self._group = ""
                self._failed = 0

            def poll(self):
                self._group = self._group or self._aws.own_group().name
                engine, failed = self._trino.engine, 0
                values = {MEMORY: self._trino.mbean(engine.memory_bean)["ReservedBytes"]}
                if self._aws.member.role == "coordinator":
                    queries = self._trino.mbean(engine.queries_bean)
                    values |= {COUNTER.format(state): queries[f"{state}Queries"] for state in ("Running", "Queued")}
                    failed = queries["FailedQueries.TotalCount"]

                    values[COUNTER.format("Failed")] = failed - self._failed if failed >= self._failed else failed
                self._aws.publish_metrics(self._group, values)
                self._failed = failed
                return PollResult(values, "publish once a minute", 60)
        EOF
        cat >starburst_node/watch/failover.py <<'EOF'


        from __future__ import annotations

        import time
        from dataclasses import replace

        from starburst_node.decide import failover
        from starburst_node.decide.failover import Action
        from starburst_node.errors import NodeError
        from starburst_node.facts import Slot
        from starburst_node.node import Cluster, Node
        from starburst_node.proxy import service as proxy
        from starburst_node.proxy.config import WAITING
        from starburst_node.system import machine, network
        from starburst_node.system.trino import Trino
        from starburst_node.watch.duty import PollResult


        class Failover:
            def __init__(self, node, cluster, slot, trino):
                self._node = node
                self._slots = cluster.slots
                self._address = cluster.place.client_address
                self._slot = slot
                self._trino = trino
                self._state = failover.State()

            def poll(self):
                devices = network.devices()
                device = devices.get(self._slot.address)
                if device is None:
                    raise NodeError(f"no network interface has the slot's address {self._slot.address}")
                seen = self._observe(device, on_interface=self._address in devices)
                decision = failover.decide(self._state, seen, self._slot, time.monotonic())
                if decision.action is Action.ASK_EC2:
                    seen = replace(seen, holder=self._node.aws.holder(self._address, self._slots))
                    decision = failover.decide(self._state, seen, self._slot, time.monotonic())
                if decision.action is Action.TAKE and not seen.holder and self._node.aws.has_newer_group():
                    decision = failover.decide(replace(self._state, is_superseded=True), seen, self._slot, time.monotonic())

                self._state = decision.state
                if decision.action is Action.TAKE:
                    self._node.aws.move_address(self._address, self._slot)
                if decision.action in (Action.TAKE, Action.ANSWER):
                    network.add_address(self._address, device)
                elif decision.action is Action.LEAVE:
                    network.remove_address(self._address, device)

                    machine.restart("presto")
                return PollResult(seen, decision.reason, 2 if seen.on_interface else 0.5)

            def _observe(self, device, *, on_interface):
                listed = self._node.metadata.addresses(device.mac)
                in_metadata = self._address in listed if self._slot.address in listed else None

                timeout = 0.5 if self._state.silent_since is None else 2
                active_answers = bool(in_metadata) or on_interface or self._trino.answers(self._address, timeout)

                may_serve = proxy.default_route() != WAITING
                own_answers = may_serve and self._trino.answers() and proxy.answers(self._slot.address)
                return failover.Observation(in_metadata, on_interface, active_answers, own_answers)
        EOF
        cat >starburst_node/watch/health.py <<'EOF'


        from __future__ import annotations

        import time
        from collections.abc import Callable, Mapping

        from starburst_node.alluxio_servers import server
        from starburst_node.constants import READY_STATUS
        from starburst_node.decide import health
        from starburst_node.facts import Place
        from starburst_node.node import Node, tolerated
        from starburst_node.proxy import service as proxy
        from starburst_node.proxy.client_path import ClientPath
        from starburst_node.relay import service as relay
        from starburst_node.settings import CoordinatorSettings, TrinoSettings
        from starburst_node.system import alluxio, machine, probes
        from starburst_node.system.log import log
        from starburst_node.system.trino import Trino
        from starburst_node.watch.duty import PollResult
        from starburst_node.watch.restarts import Exits


        def of_trino(settings, place, trino):
            services: dict[str, Callable[[], bool]] = {"presto": trino.answers}
            if isinstance(settings, CoordinatorSettings):
                path = ClientPath(settings, place)
                services[proxy.SERVICE] = lambda: proxy.answers(trino.address) and path.is_healthy()
            if isinstance(settings, CoordinatorSettings) and settings.has_relay:
                services["relay"] = relay.answers
            return services


        def of_alluxio(role, address):

            connections = alluxio.S3Connections()

            def answers():
                if role == "coordinator":
                    return alluxio.master_answers(address)
                return alluxio.worker_answers(address) and connections.are_available()

            return {
                server.SERVICE: lambda: not server.is_started(server.SERVICE) or answers(),
                server.PROXY: lambda: not server.is_started(server.PROXY) or alluxio.proxy_answers(),
            }


        def of_service(role):
            return {role: probes.metastore_answers if role == "metastore" else probes.superset_is_alive}


        class Health:
            def __init__(self, node, answers, *, is_essential= True):
                self._node = node
                self._is_essential = is_essential
                self._answers = answers
                self._state = health.State(time.monotonic())
                self._has_reported = False
                self._healthy_until = 0.0
                self._exits = Exits()

            def is_healthy(self):

                return time.monotonic() < self._healthy_until

            def poll(self):
                silent = [service for service, answers in self._answers.items() if not answers()]
                decision = health.decide(self._state, self._node.aws.member.role, silent, time.monotonic())
                self._state = decision.state
                if not silent:
                    self._healthy_until = time.monotonic() + health.REPORT_AFTER
                self._exits.look_at(silent)
                for service in decision.kill:
                    log.info("%s hangs: killing it", service)
                    with tolerated(f"{service} was not killed"):
                        machine.kill(service)
                        self._exits.expect_kill(service)
                if self._is_essential:
                    with tolerated("the problem was not reported"):
                        self._node.report_problem("services", decision.problem)
                if decision.replace_node and self._is_essential:
                    self._node.report("unhealthy for five minutes")
                    self._node.ask_for_replacement()
                    self._has_reported = True
                elif self._has_reported and not silent:
                    self._node.report(READY_STATUS)
                    self._has_reported = False
                return PollResult(f"the services {', '.join(self._answers)}", decision.reason, 2)
        EOF
        cat >starburst_node/watch/leaving.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import threading
        import time
        from dataclasses import replace
        from pathlib import Path

        from starburst_node import node_rules
        from starburst_node.constants import DRAIN_NOTICE_SECONDS
        from starburst_node.decide.drain import Observation
        from starburst_node.facts import Place, Slot
        from starburst_node.node import Cluster, Node, tolerated
        from starburst_node.proxy import service as proxy
        from starburst_node.render import query_log
        from starburst_node.settings import CoordinatorSettings, TrinoSettings
        from starburst_node.system import alluxio, files, machine, network, waiting, web
        from starburst_node.system.log import log
        from starburst_node.system.trino import NO_ANSWER, Counts, Trino
        from starburst_node.watch.abandoned import AbandonedQueries
        from starburst_node.watch.direct_readers import DirectReaders
        from starburst_node.watch.duty import Duty
        from starburst_node.watch.successor import Successor


        LAST_REQUEST = 5

        LAST_SLOW_REQUEST = 30


        PATIENCE = 30

        LONGEST_EXTENSION = 240


        def leave_alluxio(place):

            leader = alluxio.leader(place.coordinators)
            if leader and place.address in leader.workers:
                with tolerated("the Alluxio worker was not decommissioned"):
                    alluxio.decommission(place.address)


        class Worker:
            pause = 2.0
            extension = 0.0

            def __init__(self, node, settings, cluster, trino):
                self._home = node.home
                self._place = cluster.place
                self._trino = trino
                self._has_alluxio = settings.has_alluxio
                self._shuts_down = False
                self._known_queries: set[str] = set()
                self._used_at = time.monotonic()

            def refuse_work(self):
                with tolerated("the server did not accept the shutdown request"):
                    self._order_shutdown()

            def observe(self):
                runs, queries = machine.runs("presto"), None
                try:
                    running, recent = self._trino.queries_of_tasks()
                    queries = len(running)
                    if not self._shuts_down:
                        self._order_shutdown()
                    if recent - self._known_queries:
                        self._known_queries, self._used_at = recent, time.monotonic()
                    unused_for = int(time.monotonic() - self._used_at)
                    may_leave = not running and unused_for >= DRAIN_NOTICE_SECONDS
                    return Observation(runs, queries, unused_for, self._oldest_query() if may_leave else None)
                except NO_ANSWER:

                    self._used_at = time.monotonic()
                    return Observation(runs, queries)

            def leave(self):
                if self._has_alluxio:
                    leave_alluxio(self._place)

            def _oldest_query(self):

                hosts = [host for host in self._place.coordinators if web.listens(host, self._trino.port)]
                ages = [self._trino.oldest_query(host) for host in (self._place.client_address, *hosts)]
                return None if None in ages else max(filter(None, ages), default=0)

            def _order_shutdown(self):
                self._trino.shut_down(files.read(self._home / "drain-user") or "drain")
                self._shuts_down, self._used_at = True, time.monotonic()


        class Coordinator:
            pause = 0.25

            def __init__(
                self, node, settings, cluster, trino, status_folder
        ):
                self._settings = settings
                self._aws = node.aws
                self._cluster = cluster
                self._address = cluster.place.client_address
                self._trino = trino
                self._status_folder = status_folder
                self._left = threading.Event()
                self.successor = Successor(cluster, trino)
                self._abandoned = AbandonedQueries(settings, trino)
                self._bypasses_proxy = settings.has_https and not proxy.serves_https()
                self._direct_readers = DirectReaders() if self._bypasses_proxy else None
                self._denies_queries = False
                self.has_moved_address = False
                self._began = self._refused_at = self._used_at = time.monotonic()
                self._counts: Counts | None = None

            @property
            def extension(self):

                return min(self._refused_at - self._began, LONGEST_EXTENSION)

            def choose_successor(self, slot):

                self.successor.slot, self.successor.is_pending = slot, False
                self._bypasses_proxy = False

            def refuse_work(self):

                Duty("successor", self.successor.poll, self._status_folder).start(self._left)

            def observe(self):
                with contextlib.suppress(*NO_ANSWER):
                    counts, now = self._trino.counts(), time.monotonic()
                    running = counts.running - self._abandoned.among(counts) + self.successor.queries_elsewhere
                    counts = replace(counts, running=running)
                    if self.successor.is_pending:
                        self._refused_at = now
                    if (counts != self._counts or self.successor.is_pending) and not self._denies_queries:
                        wait = LAST_SLOW_REQUEST if self.successor.slot else LAST_REQUEST
                        self._counts, self._used_at = counts, now + (0 if self._bypasses_proxy else wait)

                    if self._settings.spooling and not counts.running and self._has_readers():
                        self._used_at = max(self._used_at, now)
                    if self._bypasses_proxy and not self._denies_queries and now - self._refused_at >= PATIENCE:
                        self._denies_queries, self._used_at = True, now + node_rules.DELAY
                        with tolerated("new queries over HTTPS cannot be refused"):
                            node_rules.refuse_queries(self._cluster.engine)
                    return Observation(
                        trino_runs=True, queries=counts.running, unused_for=round(max(0, now - self._used_at), 1)
                    )
                return Observation(machine.runs("presto"), None)

            def _has_readers(self):
                return bool(self._direct_readers and self._direct_readers.exist()) or proxy.has_readers()

            def leave(self):
                if self._bypasses_proxy:
                    with tolerated("the HTTPS port was not closed"):
                        network.refuse(self._settings.https_port)
                with tolerated("the client address was not handed over"):
                    waiting.retry(self._hand_over, 5)
                self._left.set()
                if self._settings.query_log:
                    time.sleep(query_log.FLUSH_SECONDS)

            def _hand_over(self):

                successor, own = self.successor.slot, self._cluster.own_slot

                if not successor or not own or self._aws.holder(self._address, self._cluster.slots) not in ("", own.interface):
                    return
                self._left.set()
                log.info("closing client connections")
                with tolerated("client connections were not closed gracefully"):
                    proxy.stop()
                log.info("moving the client address")
                self._aws.move_address(self._address, successor)
                self.has_moved_address = True
                log.info("handed the client address over to slot %s", successor.interface)
                if device := network.devices().get(self._address):
                    network.remove_address(self._address, device)
        EOF
        cat >starburst_node/watch/maintenance.py <<'EOF'


        from __future__ import annotations

        import json
        import time
        from collections.abc import Callable

        from starburst_node import catalog_files, paths
        from starburst_node.constants import MAINTENANCE_REPORT_SECONDS
        from starburst_node.errors import NodeError
        from starburst_node.maintenance import entries, tables
        from starburst_node.maintenance.rounds import Round, State
        from starburst_node.maintenance.session import Session, StopError
        from starburst_node.maintenance.tables import Table
        from starburst_node.node import Node
        from starburst_node.own_queries import OwnQueries
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import files
        from starburst_node.system.log import redact
        from starburst_node.watch.duty import PollResult

        READ_SECONDS = 60
        ROUND_SECONDS = 300

        LONGEST_REPORT = 200_000
        LONGEST_PROBLEM = 300


        class Maintenance:
            def __init__(self, node, settings, queries, is_active):
                self._aws = node.aws
                self._settings = settings
                self._queries = queries
                self._is_active = is_active
                self._listed = self._listed_in_round = self._problem = self._waits = self._reported = ""
                self._states: dict[Table, State] = {}
                self._round_at = self._report_at = self._delete_at = 0.0

            def duties(self):
                return {"maintenance list": self.read_list, "maintenance": self.work}

            def read_list(self):
                if not self._is_active():
                    self._listed = ""
                    return PollResult("a standby", "the active coordinator maintains tables", 2)
                self._read_list()
                self._report()
                return PollResult(self._listed or "no tables", "follow the stack's list", READ_SECONDS)

            def _read_list(self):
                if (metadata := self._aws.resource_metadata("LogGroup")) is not None:
                    self._listed = metadata.get("Maintenance", "")
                return metadata is not None

            def work(self):
                if self._listed != self._listed_in_round:
                    self._listed_in_round, self._states, self._round_at = self._listed, {}, 0

                    self._delete_at = time.monotonic() + tables.DAY_SECONDS / 8
                if self._listed and time.monotonic() >= self._round_at:
                    try:
                        self._waits = ""
                        self._run_round()
                        self._problem, self._round_at = "", time.monotonic() + ROUND_SECONDS
                    except StopError as reason:
                        self._waits = str(reason)
                        self._report()
                        return PollResult(reason, "wait", READ_SECONDS / 4)
                    except NodeError as error:
                        self._problem, self._round_at = str(error), time.monotonic() + READ_SECONDS
                    self._report()
                return PollResult(f"{len(self._states)} tables", redact(self._problem) or "maintain the listed tables", 2)

            def _run_round(self):
                if not self._queries.trino.engine.supports("maintenance"):
                    raise NodeError("this release of the engine is not supported")
                listed = entries.parse(self._listed_in_round)
                if any(entry.is_open() for entry in listed):
                    session = Session(self._queries, self._obstacle, self._lacks_workers, self._read_list)
                    Round(
                        session,
                        listed,
                        self._states,
                        _is_s3_tables,
                        has_folder_guard=self._settings.has_guard("table-folders"),
                        reads_nested_deletes=self._queries.trino.engine.supports("nested-equality-deletes"),
                        may_delete=time.monotonic() >= self._delete_at,
                    ).run()

            def _obstacle(self):
                is_current = self._is_active() and self._listed == self._listed_in_round
                return "" if is_current else "the list or the active coordinator has changed"

            def _lacks_workers(self):

                trino = self._queries.trino
                if not trino.has_active_worker(trino.address):
                    return "there is no worker"
                groups = [group for group in self._aws.groups(30) if group.resource == "Workers"]
                return "a worker drains" if any("Terminating:Wait" in group.instances.values() for group in groups) else ""

            def _report(self):
                line = report(dict(self._states), self._problem, self._waits)
                if self._listed and (line != self._reported or time.monotonic() >= self._report_at):
                    self._reported, self._report_at = line, time.monotonic() + MAINTENANCE_REPORT_SECONDS
                    with (paths.LOGS / "maintenance.log").open("ab", buffering=0) as log:
                        log.write(f"{line}\n".encode())


        def _is_s3_tables(catalog):

            return ":s3tables:" in files.read_as("presto", catalog_files.path(catalog)).replace("\\", "")


        def report(states, problem, waits):

            rows, size = [], 0
            for table, state in sorted(
                states.items(), key=lambda one: (not (one[1].problem or one[1].cleaning_problem), one[0])
            ):
                row = {
                    "table": str(table).rstrip("."),
                    "checked": state.checked and int(state.checked),
                    "compacted": state.compacted and int(state.compacted),
                    "waits": state.waits,
                    "problem": _short(state.problem or state.cleaning_problem),
                }
                size += len(json.dumps(row))
                if size > LONGEST_REPORT:
                    break
                rows.append({name: value for name, value in row.items() if value})
            of_all = {"problem": _short(problem) or None, "waits": waits or None}
            return json.dumps({"tables": rows, "omitted": len(states) - len(rows), **of_all})


        def _short(problem):
            return redact(problem)[:LONGEST_PROBLEM]
        EOF
  NodeScript7S:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        cat >starburst_node/watch/membership.py <<'EOF'


        from __future__ import annotations

        from starburst_node import paths
        from starburst_node.alluxio_servers import server
        from starburst_node.blue_green import stage
        from starburst_node.errors import NodeError
        from starburst_node.facts import Place
        from starburst_node.node import Cluster, Node, tolerated
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import machine, waiting
        from starburst_node.system.trino import Trino
        from starburst_node.watch.drain import Drain, leave_group
        from starburst_node.watch.duty import PollResult
        from starburst_node.watch.leaving import leave_alluxio


        POLL_SECONDS = 60

        MOVE_SECONDS = 5


        class Registration:


            def __init__(self, node, place, trino):
                self._node = node
                self._place = place
                self._trino = trino
                self._was_missing = False

            def poll(self):
                is_missing = self._trino.answers() and _is_listed(self._place, self._trino) is False

                problem = "the coordinator does not know this worker" if is_missing and self._was_missing else ""
                self._was_missing = is_missing
                self._node.report_problem("registration", problem)
                return PollResult("the coordinator's workers", problem or "nothing to report", POLL_SECONDS)


        def leave_during_boot(node, settings, cluster):

            place, trino = cluster.place, cluster.trino(settings)
            has_clients = not place.awaits_handover or stage.of(place.coordinators[0]) in (stage.SERVING, stage.COMPLETE)
            if has_clients:
                if _is_listed(place, trino, MOVE_SECONDS if trino.answers() else 0):
                    Drain(node, settings, cluster, trino, paths.RUN).run()
                    return
                _stop("presto")
                if settings.has_alluxio:
                    leave_alluxio(place)
                    _stop(server.SERVICE)
            leave_group(node)


        def _is_listed(place, trino, retry_seconds= 0):

            try:
                return place.address in waiting.retry(lambda: trino.workers(place.client_address), retry_seconds)
            except NodeError:
                return None


        def _stop(service):

            with tolerated(f"{service} was not killed"):
                machine.kill(service)
            with tolerated(f"{service} was not stopped"):
                machine.stop(service)
        EOF
        cat >starburst_node/watch/preload.py <<'EOF'


        from __future__ import annotations

        import time
        from collections.abc import Callable, Mapping
        from dataclasses import dataclass, field

        from starburst_node import catalog_files, catalog_list
        from starburst_node.constants import PRELOAD_ALLUXIO_PERCENT, PRELOAD_FILL_PERCENT, PRELOAD_TAG
        from starburst_node.node import Cluster, Node
        from starburst_node.own_queries import OwnQueries
        from starburst_node.preload import progress, routes
        from starburst_node.preload.loader import Loader, OutdatedError
        from starburst_node.preload.progress import Folder
        from starburst_node.render import catalogs
        from starburst_node.render.alluxio import mount_point
        from starburst_node.settings import TrinoSettings
        from starburst_node.system import alluxio, s3, secrets
        from starburst_node.system.log import redact
        from starburst_node.watch.duty import PollResult

        READ_SECONDS = 20
        PUBLISH_SECONDS = 60

        SETTLE_SECONDS = 15


        @dataclass(frozen=True)
        class Target:


            listed: str = ""

            workers: Mapping[str, int] = field(default_factory=dict)
            folders: Mapping[str, Folder] = field(default_factory=dict)
            starts_at: float = 0

            def changed_to(self, listed, workers):
                if (listed, workers) == (self.listed, self.workers):
                    return self
                is_same = workers == self.workers
                names = [name.strip().strip("/") for name in listed.split(",")]
                folders = {name: (self.folders if is_same else {}).get(name, Folder()) for name in names if name}
                for folder in folders.values():

                    folder.is_done, folder.list_at, folder.warm_at = False, 0, 0
                return Target(listed, workers, folders, self.starts_at if is_same else time.monotonic() + SETTLE_SECONDS)


        class Preload:
            def __init__(
                self, node, settings, cluster, queries, is_active
        ):
                self._node = node
                self._settings = settings
                self._context = catalogs.Context(settings, cluster.engine, cluster.place, cluster.has_keys)
                self._trino = cluster.trino(settings)
                self._queries = queries
                self._is_active = is_active
                self._listed = self._reported = self._group = ""
                self._alluxio_percent = PRELOAD_ALLUXIO_PERCENT
                self._target = Target()
                self._leader_started = 0
                self._publish_at = 0.0

            def duties(self):
                return {
                    "preload list": self.read_list,
                    "preload workers": self.watch_workers,
                    "preload": self.load,
                    "preload report": self.report,
                }

            def read_list(self):
                if not self._is_active():
                    return PollResult("a standby", "the active coordinator preloads", 2)
                if metadata := self._node.aws.resource_metadata("LogGroup"):
                    percent, _, self._listed = metadata.get("Preload", "").partition("/")
                    self._alluxio_percent = int(percent or PRELOAD_ALLUXIO_PERCENT)
                return PollResult(self._listed or "no folders", "follow the stack's list", READ_SECONDS)

            def watch_workers(self):
                loaded = []
                try:
                    if not self._listed or not self._is_active():
                        self._target = Target()
                        return PollResult("no folders, or a standby", "offer no folder", routes.POLL_SECONDS)
                    leader = alluxio.leader(self._context.place.coordinators)
                    if not leader or mount_point(self._settings) not in leader.mounts:
                        return PollResult("no leading master", "offer no folder until Alluxio is back", routes.POLL_SECONDS)
                    if leader.started != self._leader_started:

                        self._target, self._leader_started = Target(), leader.started
                    capacities = leader.workers
                    workers = {one: capacities[one] for one in self._trino.workers(self._trino.address) if one in capacities}
                    self._target = self._target.changed_to(self._listed, workers)
                    loaded = [name for name, folder in self._target.folders.items() if folder.is_loaded]
                    return PollResult(loaded, f"offer {len(loaded)} folders to {len(workers)} workers", routes.POLL_SECONDS)
                finally:
                    routes.offer(self._node.home, self._context.place, loaded)

            def load(self):
                target = self._target
                if not target.workers or time.monotonic() < target.starts_at:
                    return PollResult(f"{len(target.workers)} workers", "wait for folders and a stable set of workers", 1)

                def check_current():
                    if self._target is not target:
                        raise OutdatedError

                shares = self._shares_of_catalogs(sum(target.workers.values()))
                try:
                    Loader(
                        self._settings, target.folders, target.workers, shares, self._list, self._queries, check_current
                    ).run()
                except OutdatedError:
                    return PollResult("the workers or folders changed", "start again", 0)
                problems = "; ".join(progress.problems(target.folders))
                return PollResult(list(target.folders), redact(problems) or "all folders are loaded", 1)

            def report(self):
                target, aws = self._target, self._node.aws
                report = (
                    redact(f"{catalogs.digest(target.listed)}: {progress.summary(target.folders)}") if target.listed else ""
                )
                if report != self._reported:
                    aws.tag(PRELOAD_TAG, report)
                    self._reported = report
                if self._settings.metrics and target.listed and time.monotonic() >= self._publish_at:
                    self._group = self._group or aws.own_group().name
                    aws.publish_metrics(self._group, {"PreloadedPercent": progress.percent(target.folders)}, Unit="Percent")
                    self._publish_at = time.monotonic() + PUBLISH_SECONDS
                return PollResult(report or "no folders", "show the progress in a tag", 2)

            def _list(self, folder, limit):
                keys = secrets.of_s3(self._node.aws, self._settings)
                return s3.list_folder(self._node.aws, self._settings, keys, folder, limit)

            def _shares_of_catalogs(self, of_alluxio):

                if not self._settings.is_tiered:
                    return {}
                listed = catalog_files.Loaded.load(self._node.home).listed
                lines = catalogs.own(self._context) | catalog_list.parsed(self._node.aws, listed)
                caches = self._context.engine.caches(lines)
                size = of_alluxio * (100 - self._alluxio_percent) // self._alluxio_percent * PRELOAD_FILL_PERCENT // 100
                return {name: size // len(set(caches.values())) for name in caches}
        EOF
        cat >starburst_node/watch/query_log.py <<'EOF'


        from __future__ import annotations

        import time

        from starburst_node.decide import query_log
        from starburst_node.node import Node
        from starburst_node.relay import records
        from starburst_node.relay.service import COUNT
        from starburst_node.render import agent
        from starburst_node.system import machine
        from starburst_node.system.log import log
        from starburst_node.system.trino import Trino
        from starburst_node.watch.delivery import Delivery
        from starburst_node.watch.duty import PollResult

        PERIOD = 10


        class QueryLog:
            def __init__(self, node, trino):
                self._aws = node.aws
                self._trino = trino
                self._state = query_log.State()
                self._delivery = Delivery()
                self._unpublished = 0

            def poll(self):
                if not machine.runs(agent.SERVICE):
                    log.info("the CloudWatch agent does not run: starting it")
                    machine.restart(agent.SERVICE)
                if overdue := self._delivery.newly_overdue():
                    log.info("the CloudWatch agent does not deliver %d records of the query log", overdue)
                    self._unpublished += overdue
                self._count()
                self._publish()
                seen = f"{self._state.completed} queries, {self._state.waiting} records pending"
                lost = self._state.counted
                return PollResult(seen, f"{lost} records are lost" if lost else "no record is lost", PERIOD)

            def end(self):

                self._count()
                time.sleep(1)
                self._count()
                self._unpublished += self._state.waiting
                self._publish()

            def _count(self):
                counts = self._trino.counts()
                completed, (_, written) = counts.submitted - counts.running, records.count(COUNT)
                self._state, lost = query_log.decide(self._state, completed, written, time.monotonic())
                self._unpublished += lost

            def _publish(self):
                if self._unpublished:
                    log.info("the query log has lost %d records", self._unpublished)
                    self._aws.publish_lost_records(self._aws.own_group().name, self._unpublished)
                    self._unpublished = 0
        EOF
        cat >starburst_node/watch/restarts.py <<'EOF'


        from __future__ import annotations

        import time
        from collections.abc import Collection

        from starburst_node import crashes, paths
        from starburst_node.node import Node, tolerated
        from starburst_node.system import files, machine
        from starburst_node.system.log import log
        from starburst_node.watch.duty import PollResult


        OUT_OF_MEMORY = "Terminating due to java.lang.OutOfMemoryError"

        WITHIN_AN_HOUR = "within an hour"
        PUBLISHED = "published-restarts"


        class Exits:


            def __init__(self):
                self._waiting: set[str] = set()
                self._hung: set[str] = set()

            def expect_kill(self, service):
                self._hung.add(service)

            def look_at(self, silent):
                self._hung.intersection_update(silent)
                self._waiting.intersection_update(silent)
                for service in silent:
                    with tolerated(f"the state of {service} was not read"):
                        self._look_at(service, machine.state(service))

            def _look_at(self, service, state):
                if not state.awaits_restart:
                    self._waiting.discard(service)
                elif service not in self._waiting:
                    self._waiting.add(service)
                    cause = "hung" if service in self._hung else _cause(service, state)
                    self._hung.discard(service)
                    log.info("%s %s, and is restarted", service, cause)
                    crashes.add(service, cause)


        def _cause(service, state):
            if state.is_oom_killed:
                return "was killed because the node's memory was full"
            if state.status > 0 and OUT_OF_MEMORY in files.tail(paths.LOGS / f"{service}.log", 4096):
                return "ran out of Java's memory"
            return state.ending


        def report(node, *, has_metrics):
            record = crashes.read()
            node.report_problem("restarts", _problem(record))
            total, published = sum(record.counts.values()), paths.RUN / PUBLISHED
            if unpublished := total - int(files.read(published) or 0):
                if (metadata := node.aws.resource_metadata("LogGroup")) is None:
                    return PollResult(record.counts, "wait for the update of the stack", 30)
                if has_metrics or "HealthAlarms" in metadata:
                    node.aws.publish_restarts(unpublished)
                files.write(published, str(total))
            return PollResult(record.counts or "no restarts", "report each restart", 5)


        def _problem(record):
            if not (recent := record.recent()):
                return ""
            count = "1 restart" if len(recent) == 1 else f"{len(recent)} restarts"
            return f"{record.last} at {time.strftime('%H:%M', time.gmtime(recent[-1]))} UTC ({count} {WITHIN_AN_HOUR})"
        EOF
        cat >starburst_node/watch/run.py <<'EOF'


        from __future__ import annotations

        import os
        import threading
        from collections.abc import Callable
        from dataclasses import replace
        from functools import partial

        from starburst_node import package_cache, paths, settings
        from starburst_node.alluxio_servers.master import Master
        from starburst_node.alluxio_servers.worker import Worker
        from starburst_node.blue_green import stage, worker
        from starburst_node.blue_green.handover import Handover
        from starburst_node.blue_green.takeover import Takeover
        from starburst_node.constants import BOOT_FAILED_STATUS
        from starburst_node.facts import Place
        from starburst_node.node import BOOTED_FILE, CLUSTER_FILE, Cluster, Node, tolerated
        from starburst_node.own_queries import OwnQueries
        from starburst_node.preload import routes
        from starburst_node.proxy import service as proxy
        from starburst_node.render import memory
        from starburst_node.superset_certificate import SupersetCertificate
        from starburst_node.system import alluxio, machine, network, probes
        from starburst_node.watch import cache, health, membership, restarts
        from starburst_node.watch.access import Access
        from starburst_node.watch.alluxio import Servers, take_checkpoint
        from starburst_node.watch.availability import Availability, Counter
        from starburst_node.watch.catalogs import Catalogs
        from starburst_node.watch.drain import Drain, leave_group
        from starburst_node.watch.duty import Duty, PollResult
        from starburst_node.watch.engine_metrics import EngineMetrics
        from starburst_node.watch.failover import Failover
        from starburst_node.watch.maintenance import Maintenance
        from starburst_node.watch.preload import Preload
        from starburst_node.watch.query_log import QueryLog
        from starburst_node.watch.scaling import Scaling

        LARGEST_LOG = 256 * 2**20
        REBOOTED = "rebooted"
        CACHE_STAYS = "the archives in the root mount were not deleted"

        Duties = dict[str, Callable[[], PollResult]]


        def run(node, text):
            if not paths.RUN.exists():
                paths.RUN.mkdir(exist_ok=True)
                _report_reboot(node)
            leaving = threading.Event()
            lifecycle = Duty("lifecycle", lambda: _poll_lifecycle(node, leaving), paths.RUN)

            lifecycle.turn()
            lifecycle.start(leaving)
            Duty("logs", _shorten_logs, paths.RUN).start(leaving)
            if (paths.RUN / REBOOTED).exists():

                _start({"replacement": lambda: _ask_for_replacement(node)}, leaving)
                leaving.wait()
            while not (node.serves_while_booting or node.is_booted):
                if leaving.wait(0.5):
                    _leave_during_boot(node, text)
                    return 0
            _start({"lost reports": lambda: _repeat_lost_report(node)}, leaving)
            own = settings.parse(text)
            _start({"restarts": partial(restarts.report, node, has_metrics=own.metrics)}, leaving)
            if isinstance(own, settings.TrinoSettings):
                _run_with_engine(node, own, leaving)
            else:
                checks = health.Health(node, health.of_service(own.role))

                serves = probes.superset_answers if own.role == "superset" else checks.is_healthy
                _start({"health": checks.poll, "availability": Availability(node.aws, serves).poll}, leaving)
                if isinstance(own, settings.SupersetSettings) and own.has_certificate:
                    _start({"certificate": partial(_renew, SupersetCertificate(node.aws, own))}, leaving)
                leaving.wait()
                leave_group(node)
            return 0


        def _renew(certificate):
            certificate.take()
            return PollResult("the certificate", "serve the current certificate", 60)


        def _leave_during_boot(node, text):
            node.cancel_boot()

            own = settings.parse(text) if (node.home / CLUSTER_FILE).exists() else None
            if isinstance(own, settings.WorkerSettings):
                membership.leave_during_boot(node, own, Cluster.load(node.home))
                return
            if node.aws.member.role == "coordinator":
                with tolerated(CACHE_STAYS):
                    package_cache.remove_with_stack(node.aws, settings.parse(text))
            leave_group(node)


        def _report_reboot(node):

            if (node.home / BOOTED_FILE).exists() and not node.is_booted:

                return
            node.report(f"{'unhealthy' if node.is_booted else BOOT_FAILED_STATUS}: the machine restarted")
            if node.is_booted or not node.signal_boot("FAILURE"):
                (paths.RUN / REBOOTED).touch()


        def _ask_for_replacement(node):
            node.aws.set_unhealthy()
            node.repeat_lost_report()
            return PollResult("a restart of the machine", "wait for the replacement", 60)


        def _run_with_engine(node, own, leaving):
            cluster = Cluster.load(node.home)
            trino = cluster.trino(own)
            queries = OwnQueries(trino)
            query_log = QueryLog(node, trino) if isinstance(own, settings.CoordinatorSettings) and own.query_log else None


            stop = threading.Event()
            drained = threading.Event()
            handover = Handover(node, own, cluster, trino, stop.set) if isinstance(own, settings.CoordinatorSettings) else None

            def is_active():
                is_draining = leaving.is_set() or (handover and handover.is_forwarding)
                return not is_draining and cluster.place.client_address in network.devices()

            def successors():
                return [slot.address for slot in cluster.slots if slot != cluster.own_slot] if leaving.is_set() else []

            if own.role == "coordinator":

                with tolerated("new queries may still be held"):
                    proxy.hold_new_queries(hold=False)

                has_clients = partial(_has_clients, node, cluster.place)
                scaling = Scaling(node.aws, trino, has_clients, queries, cluster.place.generation, successors)
                _start({"scaling": scaling.poll}, drained)
                _start(Maintenance(node, own, queries, is_active).duties(), leaving)

            if own.role == "coordinator" and own.has_alluxio:
                _start_after_boot(node, lambda: Preload(node, own, cluster, queries, is_active).duties(), threading.Event())
            elif own.is_tiered:
                _start_after_boot(node, lambda: {"preload": partial(routes.follow, own, cluster.place)}, threading.Event())
            if isinstance(own, settings.CoordinatorSettings) and own.has_https:
                access = Access(node, own, trino, leaving.is_set)

                _start({"access": access.take_list}, threading.Event())
                _start(access.duties(), leaving)
            if not leaving.is_set():
                _start(_duties(node, own, cluster, queries), stop)
                if own.has_alluxio:
                    _start_after_boot(node, partial(_duties_of_alluxio, node, own, cluster.place), stop)
                _start({"query log": query_log.poll} if query_log else {}, leaving)
                if handover:
                    handover.start()
            leaving.wait()
            stop.set()
            if node.serves_while_booting:
                node.cancel_boot()
            if own.role == "coordinator":
                with tolerated(CACHE_STAYS):
                    package_cache.remove_with_stack(node.aws, own)
                with tolerated("coordinators that were added after this node's boot cannot take over"):
                    cluster = _with_added_slots(node, cluster)
            Drain(node, own, cluster, trino, paths.RUN).run(query_log, handover.close if handover else lambda: None)
            drained.set()


        def _with_added_slots(node, cluster):

            groups = node.aws.groups(30)
            if node.aws.own_group(groups).desired <= len(cluster.slots):
                return cluster
            slots = node.aws.slots(groups, "Coordinators", cluster.place.generation)
            return replace(cluster, slots=cluster.slots + slots[len(cluster.slots) :])


        def _start(duties, stop):
            for name, poll in duties.items():
                if not stop.is_set():
                    Duty(name, poll, paths.RUN).start(stop)


        def _start_after_boot(node, duties, stop):


            def wait_and_start():
                while node.serves_while_booting:
                    if stop.wait(0.5):
                        return
                _start(duties(), stop)

            threading.Thread(target=wait_and_start, daemon=True).start()


        def _has_clients(node, place):
            is_serving = place.awaits_handover and stage.own(node.home) == stage.SERVING
            return is_serving or place.client_address in network.devices()


        def _duties(node, own, cluster, queries):
            trino, is_active = cluster.trino(own), partial(_has_clients, node, cluster.place)
            services = health.of_trino(own, cluster.place, trino)
            if own.has_alluxio and not own.is_tiered:
                services |= health.of_alluxio(own.role, trino.address)
            checks = health.Health(node, services)
            duties: Duties = {"health": checks.poll}
            if own.role == "worker":
                duties["registration"] = membership.Registration(node, cluster.place, trino).poll
            if own.metrics and not cluster.engine.supports("openmetrics"):
                duties["metrics"] = EngineMetrics(node.aws, trino).poll
            if own.has_live_catalogs:
                duties["catalogs"] = Catalogs(node, own, cluster, queries, is_active).poll
            if isinstance(own, settings.CoordinatorSettings):
                duties["availability"] = _availability(node, own, cluster, checks, is_active).poll
                if cluster.own_slot and cluster.place.client_address != cluster.place.address:
                    duties["failover"] = Failover(node, cluster, cluster.own_slot, trino).poll
            elif own.metrics:
                count = (lambda: cache.of_trino(trino)) if own.has_trino_cache else alluxio.cache_counts
                duties["cache"] = cache.CacheMetrics(node.aws, count).poll
            if own.role == "coordinator" and cluster.place.generation:
                duties["takeover"] = Takeover(node, own, cluster, trino, paths.RUN).poll
            elif cluster.place.awaits_handover:
                duties["handover"] = lambda: worker.follow_address(cluster.place)
            return duties


        def _availability(
            node, own, cluster, checks, is_active
        ):
            trino = cluster.trino(own)

            def serves():
                return checks.is_healthy() and (is_active() or trino.answers(cluster.place.client_address))

            return Availability(node.aws, serves, Counter(node.aws, trino, is_active).count)


        def _duties_of_alluxio(node, own, place):
            kind = Master if own.role == "coordinator" else Worker
            duties: Duties = {"alluxio": Servers(node, kind(own, place, memory.share(own, machine.memory_mib()))).poll}
            if own.role == "coordinator":
                duties["checkpoints"] = lambda: take_checkpoint(place)
            if own.is_tiered:

                services = health.of_alluxio(own.role, place.address)
                duties["health of Alluxio"] = health.Health(node, services, is_essential=False).poll
            return duties


        def _poll_lifecycle(node, leaving):
            if not node.metadata.is_terminating():
                return PollResult("this node is not terminating", "stay", 1)
            leaving.set()
            return PollResult("this node is terminating", "drain", 0)


        def _repeat_lost_report(node):
            node.repeat_lost_report()
            return PollResult(node.status, "the tag shows the status", 10)


        def _shorten_logs():

            large = [file for file in paths.LOGS.glob("*.log") if file.stat().st_size > LARGEST_LOG]
            for file in large:
                os.truncate(file, 0)
            return PollResult(f"{len(large)} large logs", "emptied the large logs" if large else "keep the logs", 2)
        EOF
        cat >starburst_node/watch/scaling.py <<'EOF'


        from __future__ import annotations

        import contextlib
        import time
        from collections import deque
        from collections.abc import Callable

        from starburst_node.decide import scaling
        from starburst_node.own_queries import OwnQueries
        from starburst_node.system import web
        from starburst_node.system.aws import Aws, Group
        from starburst_node.system.trino import NO_ANSWER, Trino
        from starburst_node.watch.duty import PollResult


        PERIOD = 8


        class Scaling:
            def __init__(
                self,
                aws,
                trino,
                is_active,
                own,
                generation= 0,
                successors= list,
            ):

                self._successors = successors
                self._group = ("Workers", generation)
                self._aws = aws
                self._trino = trino
                self._is_active = is_active
                self._own = own
                self._submitted = self._submitted_by_users = 0
                self._polls: deque[dict[str, scaling.Work]] = deque(maxlen=scaling.POLLS)
                self._busy_at = time.monotonic()
                self._surplus_at: float | None = None

            def poll(self):
                now = time.monotonic()
                if not self._is_active():
                    self._busy_at, self._surplus_at = now, None
                    return PollResult("a standby", "the active coordinator measures the load", 2)
                group = next(
                    (group for group in self._aws.groups(timeout=9) if (group.resource, group.generation) == self._group), None
                )
                rule = scaling.Rule.parse(group.tags.get("starburst:threads", "")) if group else None
                if group is None or rule is None:
                    return PollResult("the worker group has no scaling rule", "scaling by queries is off", 60)
                load = self._load(now, group, self._successors())
                decision = scaling.decide(rule, load)
                self._aws.publish_missing_workers(group.name, decision.missing_workers)
                if decision.missing_workers >= 0:
                    self._surplus_at = None
                elif self._surplus_at is None:
                    self._surplus_at = now
                return PollResult(load, decision.reason, max(1, now + PERIOD - time.monotonic()))

            def _load(self, now, group, successors):


                own_completed, counts = self._own.completed, self._trino.counts()
                own_running = self._own.submitted - own_completed
                by_users, has_restarted = counts.submitted - self._own.submitted, counts.submitted < self._submitted
                by_coordinator = {self._trino.address: counts.running} | self._queries_of(successors)
                queries = max(0, sum(by_coordinator.values()) - own_running)
                if queries or by_users > self._submitted_by_users or has_restarted:
                    self._submitted_by_users, self._busy_at = by_users, now
                self._submitted = counts.submitted
                work, factor = self._trino.work(by_coordinator)
                own_ids = list(self._own.latest_ids.values())
                work = {name: one for name, one in work.items() if name.partition(".")[0] not in own_ids}
                self._polls.append(work)
                backlogs = [self._trino.backlog(host) for host in by_coordinator] if queries else []

                draining = sum(state == "Terminating:Wait" for state in group.instances.values())
                registered = max(0, len(self._trino.workers(self._trino.address)) - draining) if queries else group.desired
                return scaling.Load(
                    workers=group.desired,
                    queries=queries,
                    busy_threads=factor * scaling.busy_threads(list(self._polls)),
                    idle_for=round(now - self._busy_at),
                    minimum=group.minimum,
                    waits_for_memory=any(one.waits_for_memory for one in work.values()) or any(one.tasks for one in backlogs),
                    queued=max(0, sum(one.queries for one in backlogs) - own_running),
                    booting=max(0, group.desired - registered),
                    surplus_for=0 if self._surplus_at is None else round(now - self._surplus_at),
                    is_handing_over=bool(successors),
                )

            def _queries_of(self, coordinators):
                running = {}
                for host in coordinators:
                    with contextlib.suppress(*NO_ANSWER):
                        if web.listens(host, self._trino.port):
                            running[host] = self._trino.counts(host).running
                return running
        EOF
        cat >starburst_node/watch/status.py <<'EOF'


        import contextlib
        import dataclasses
        import time
        from pathlib import Path

        from starburst_node.system import files


        def note(folder, duty, seen, decided):
            if dataclasses.is_dataclass(seen):
                seen = ", ".join(f"{name.replace('_', ' ')}: {value}" for name, value in vars(seen).items())
            with contextlib.suppress(OSError):
                files.write(folder / f"{duty}.status", f"  sees     {seen}\n  decided  {decided}\n")


        def describe(folder):
            duties = (
                f"{file.stem}, {time.time() - file.stat().st_mtime:.0f} s ago\n{files.read(file)}"
                for file in sorted(folder.glob("*.status"))
            )
            return "".join(duties) or "No status yet. See `systemctl status starburst-watch`.\n"
        EOF
        cat >starburst_node/watch/successor.py <<'EOF'


        from __future__ import annotations

        import time

        from starburst_node.decide.failover import SILENCE
        from starburst_node.facts import Slot
        from starburst_node.node import Cluster
        from starburst_node.proxy import config
        from starburst_node.proxy import service as proxy
        from starburst_node.proxy.config import LEAVING, REFUSE
        from starburst_node.system import files, network, waiting
        from starburst_node.system.trino import NO_ANSWER, Trino
        from starburst_node.watch.duty import PollResult



        INTRODUCTION_SECONDS = 20

        DISCOVERY_SECONDS = 35

        START_SECONDS = 180

        PROBE_SECONDS = 20
        WARM_UP = "SELECT count(*) FROM system.runtime.tasks"


        class Successor:
            def __init__(self, cluster, trino):
                self._place = cluster.place
                self._trino = trino
                self._others = [slot for slot in cluster.slots if slot != cluster.own_slot]

                targets = files.read(config.ROUTES)
                self.slot = next((slot for slot in self._others if f"-{config.peer_name(self._place, slot)}-" in targets), None)

                self.is_pending = True

                self.queries_elsewhere = 0
                self._targets: dict[Slot, str] = {}
                self._is_active = False
                self._answered_at = time.monotonic()
                self._ready_at: float | None = None

            def poll(self):

                self._is_active = self._is_active or self._place.client_address in network.devices()
                target, seen = self._target() if self._is_active else (REFUSE, "a standby")
                self.is_pending = target == LEAVING
                proxy.route_new_queries(target)
                self.queries_elsewhere = sum(self._support(slot) for slot in self._targets if slot != self.slot)
                actions = {LEAVING: "run new queries here until a standby is ready", REFUSE: "refuse new queries"}
                return PollResult(seen, actions.get(target, "forward new queries") + f" ({seen})", 3)

            def _target(self):


                keeps = self.slot if time.monotonic() - self._answered_at < SILENCE else None
                reason, patience = "no standby", 0
                for slot in sorted(self._others, key=lambda other: other != self.slot):
                    status = proxy.status(self._place.address, slot.address)
                    if status and not status.takes_queries:
                        continue
                    try:
                        if self._trino.answers(slot.address):
                            return self._prepare(slot, status), f"standby {slot.address}"
                        reason = f"{slot.address} does not answer"
                    except NO_ANSWER as error:
                        reason = f"{slot.address} cannot be prepared: {error}"
                    if slot == keeps:
                        self._ready_at = None
                        return LEAVING, reason
                    patience = max(patience, START_SECONDS if status else PROBE_SECONDS)
                self.slot = None
                return (LEAVING if time.monotonic() - self._answered_at < patience else REFUSE), reason

            def _support(self, former):

                try:
                    self._trino.introduce_workers(former.address)
                    return self._trino.counts(former.address).running
                except NO_ANSWER:
                    return 0

            def _prepare(self, slot, status):

                if status or slot not in self._targets:
                    has_proxy = bool(status and status.serves_all_schemes)
                    name = config.peer_name(self._place, slot)
                    if name != slot.address:
                        proxy.set_address(name, slot.address)
                    self._targets[slot] = config.target(name, has_proxy=has_proxy)
                self._trino.introduce_workers(slot.address)
                now = time.monotonic()
                if slot != self.slot or self._ready_at is None:
                    is_quick = self._trino.engine.supports("announce")
                    self._ready_at = now + (INTRODUCTION_SECONDS if is_quick else DISCOVERY_SECONDS)
                    waiting.in_background(lambda: self._warm_up(slot))
                self.slot, self._answered_at = slot, now
                return self._targets[slot] if now >= self._ready_at else LEAVING

            def _warm_up(self, slot):

                if self._trino.workers(self._place.address):
                    self._trino.execute("handover", WARM_UP, slot.address)
        EOF
        exec python3 -m starburst_node "$@"

Outputs:
  # Outputs, with the keys that starburst_schema::OUTPUTS looks up. None exposes a NoEcho parameter.
  PrestoCoordinatorURL:
    Condition: Full
    Value:
      Fn::Join:
        - ""
        - - {Fn::If: [HasHttps, "https://", "http://"]}
          - {Fn::If: [HasName, {Ref: DnsName}, {Fn::If: [KnowsAddress, {Ref: ClientAddress}, {Fn::Select: [0, {Fn::GetAtt: [Slot1, SecondaryPrivateIpAddresses]}]}]}]}
          - ":"
          - {Fn::If: [HasHttps, {Ref: PrestoHttpsPort}, {Ref: PrestoHttpPort}]}
  PrestoAddress:
    Condition: Full
    Value: {Fn::If: [KnowsAddress, {Ref: ClientAddress}, {Fn::Select: [0, {Fn::GetAtt: [Slot1, SecondaryPrivateIpAddresses]}]}]}
  PrestoPublicAddress:
    Condition: HasPublicAddress
    Value: {Ref: PublicAddress}
  PrestoSSH:
    Condition: Full
    Value: {Fn::Join: ["", ["ssh ec2-user@", {Fn::If: [KnowsAddress, {Ref: ClientAddress}, {Fn::Select: [0, {Fn::GetAtt: [Slot1, SecondaryPrivateIpAddresses]}]}]}]]}
  AlluxioUIURL:
    Condition: HasAlluxioAddress
    Value: {Fn::If: [IsGreen, {Fn::Sub: "http://${GreenSlot1.PrimaryPrivateIpAddress}:19999"}, {Fn::Sub: "http://${Slot1.PrimaryPrivateIpAddress}:19999"}]}
  HiveMetastoreURI:
    Condition: HasMetastoreURI
    Value:
      Fn::If:
        - IsExternal
        - Fn::Sub: ["thrift://${ExternalMetastoreHost}:${Port}", {Port: {Fn::If: [HasUsualPort, 9083, {Ref: ExternalMetastorePort}]}}]
        - {Fn::Sub: "thrift://${MetastoreSlot.PrimaryPrivateIpAddress}:9083"}
  SupersetURL:
    Condition: HasSupersetSlot
    Value: {Fn::If: [HasHttps, {Fn::Sub: "https://${SupersetSlot.PrimaryPrivateIpAddress}:8088"}, {Fn::Sub: "http://${SupersetSlot.PrimaryPrivateIpAddress}:8088"}]}
  SupersetAdminPasswordSecretArn:
    Condition: HasSuperset
    Value: {Ref: SupersetPassword}
  DashboardURL:
    Condition: HasMetrics
    Value: {Fn::Sub: "https://${AWS::Region}.console.aws.amazon.com/cloudwatch/home#dashboards:name=${Dashboard}"}
  LogGroupName:
    Value: {Ref: LogGroup}
  QueryLogGroupName:
    Condition: HasQueryLog
    Value: {Ref: QueryLog}
  CoordinatorAutoScalingGroupName:
    Value: {Ref: Coordinators}
  WorkerAutoScalingGroupName:
    Value: {Ref: Workers}
  SecurityGroupId:
    Value: {Ref: SecurityGroup}
  InstanceProfileArn:
    Value: {Fn::If: [OwnProfile, {Fn::GetAtt: [InstanceProfile, Arn]}, {Ref: IamInstanceProfile}]}
  CoordinatorRoleArn:
    Condition: OwnProfile
    Value: {Fn::GetAtt: [Role, Arn]}
  WorkerRoleArn:
    Condition: OwnProfile
    Value: {Fn::GetAtt: [WorkerRole, Arn]}
