# Joint template of starburst:PrestoAlluxioCluster, version 4. The plugin fills the parameters; by hand, those
# without a default are enough for a cluster that nobody but its nodes reaches: see AccessCidrs.
AWSTemplateFormatVersion: "2010-09-09"
Description: >-
  Presto or Trino, with Alluxio as its cache, a Hive metastore and Apache Superset, in one subnet. Clients reach
  Presto at the output PrestoCoordinatorURL from the networks that AccessCidrs and ExternalAccessCidrs name. Without
  AvailabilityZone no data of the cluster itself outlives its node.
Metadata:
  # By this the plugin knows its stacks.
  Starburst: {"TemplateVersion":4}
  AWS::CloudFormation::Interface:
    ParameterGroups:
      - Label: {"default":"Where the cluster stands and how its nodes reach AWS."}
        Parameters:
          - VPC
          - Subnet
          - SecurityGroups
          - SelectedSubnetAutoAssignsPublicIp
      - Label: {"default":"The nodes: how many, of which type, and how they are replaced."}
        Parameters:
          - WorkersCount
          - WorkerInstanceType
          - CoordinatorInstanceType
          - HACoordinatorsCount
          - KeyName
          - SessionManager
          - IamInstanceProfile
          - PermissionsBoundary
          - ImageId
          - WorkerImageId
          - VolumeKmsKey
      - Label: {"default":"As many workers as the queries need."}
        Parameters:
          - AutoScalingMinimum
          - AutoScalingMaximum
          - AutoScalingSchedule
          - AutoScalingIdleStop
      - Label: {"default":"Workers on spare capacity of EC2, which costs less."}
        Parameters:
          - OnDemandPercentage
          - SpotInstanceTypes
      - Label: {"default":"The encrypted root volume of every node."}
        Parameters:
          - RootVolumeSize
          - RootVolumeType
      - Label: {"default":"An extra volume of each worker, mounted at /data."}
        Parameters:
          - WorkerVolumeSize
          - WorkerVolumeType
          - WorkerVolumeIOPS
      - Label: {"default":"The query engine: ports, access, configuration, distribution."}
        Parameters:
          - PrestoHttpPort
          - AllowExternalAccessOnHttp
          - ExternalAccessCidrs
          - AdditionalCoordinatorConfigurationURI
          - CoordinatorConfigurationSha256
          - AdditionalWorkersConfigurationURI
          - WorkerConfigurationSha256
          - BootstrapScriptURI
          - BootstrapScriptSha256
          - LicenseURI
          - LicenseSha256
          - ExchangeURI
          - PrestoVersion
          - PrestoPackageURI
          - PrestoPackageSha256
      - Label: {"default":"HTTPS on the coordinators."}
        Parameters:
          - PrestoHttpsPort
          - PrestoHttpsCertificateSecretArn
      - Label: {"default":"The cache: root mount, properties, storage, distribution."}
        Parameters:
          - AlluxioS3RootMount
          - AlluxioProperties
          - AlluxioSecretProperties
          - AlluxioSecretPropertiesSecretArn
          - AlluxioCidrs
          - AlluxioPackageURI
          - AlluxioPackageSha256
      - Label: {"default":"Where workers keep cached blocks, and how much."}
        Parameters:
          - AlluxioStorageMedium
          - AlluxioStoragePercent
      - Label: {"default":"The Hive metastore."}
        Parameters:
          - MetastoreType
          - ExternalMetastoreHost
          - ExternalMetastorePort
          - ExternalRdbmsMetastoreUserName
          - ExternalRdbmsMetastorePassword
          - ExternalRdbmsMetastorePasswordSecretArn
          - ExternalRdbmsMetastoreDatabaseName
          - MySqlDownloadUrl
          - MySqlDriverSha256
          - GlueDatabases
      - Label: {"default":"Access to S3 or to S3-compatible storage for the Hive catalog and the root mount."}
        Parameters:
          - S3Endpoint
          - S3AccessKey
          - S3AccessKeySecretArn
          - S3SecretKey
          - S3SecretKeySecretArn
          - DataBuckets
      - Label: {"default":"Metrics, logs and alarms."}
        Parameters:
          - EnableCloudWatchMetrics
          - LogRetentionDays
          - AlarmTopic
      - Label: {"default":"Apache Superset."}
        Parameters:
          - LaunchSuperset
          - SupersetInstanceType
          - SupersetCidrs
          - SupersetPackageSha256
      - Label: {"default":"Where nodes get their software."}
        Parameters:
          - PackageMirror
      - Label: {"default":"Catalogs of Trino by name, beside the cluster's own catalog `hive`."}
        Parameters:
          - Catalogs
      - Label: {"default":"Computed by the plugin; by hand, they follow from what is chosen above."}
        Parameters:
          - AvailabilityZone
          - AccessCidrs
          - SubnetCidrs
          - CoordinatorReads
          - WorkerReads
          - MetastoreReads
          - SupersetReads
          - LastingKey
          - CatalogFiles
          - CatalogsUseGlue
          - WorkerMountVolume
      - Label: {"default":"Computed by the plugin; the defaults suit a launch by hand."}
        Parameters:
          - VpcCidr
          - MoreVpcCidrs
          - VpcEndpoints
          - ClientAddress
          - RouteTables
          - RootDeviceName
          - MetastoreInstanceType
          - SupersetImageId
          - CatalogSecrets
          - CatalogPasswords
          - AlluxioPasswords
          - PasswordsRevision
          - AlluxioWebPorts
          - CatalogManagement
          - WorkerThreads
          - ScheduledWorkers1
          - ScheduledWorkers2
          - ScheduledWorkers3
          - ScheduledWorkers4
          - ScheduledWorkers5
          - ScheduledWorkers6
          - WorkersMaximum
          - WorkersMinInService
          - WorkersBatchSize
          - CoordinatorsMinInService
          - CoordinatorsBatchSize
          - CoordinatorsPause
          - BootTimeout
          - DrainTimeout
          - OnDrainTimeout
          - SecretsRevision
          - MetastoreSecretsRevision
          - CertificateRevision
          - OptionsRevision
          - ResourceTypes

Parameters:
  VPC:
    Description: >-
      Id of the existing VPC in which the cluster stands.
    Type: "AWS::EC2::VPC::Id"
  Subnet:
    Description: >-
      Id of the one existing subnet in which all nodes stand; it belongs to `VPC`.
    Type: "AWS::EC2::Subnet::Id"
  SecurityGroups:
    Description: >-
      Ids of one to four existing security groups of that VPC, which every node gets beside the group of the cluster.
    Type: "List<AWS::EC2::SecurityGroup::Id>"
  SelectedSubnetAutoAssignsPublicIp:
    Description: >-
      `yes` where the subnet gives its nodes public addresses.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  WorkersCount:
    Description: >-
      Number of workers, 1 to 1000, beside the coordinators; each runs Presto and Alluxio. With fewer workers, those
      that leave are drained first.
    MaxValue: 1000
    MinValue: 1
    Type: "Number"
  AutoScalingMinimum:
    Description: >-
      Least number of workers, 1 to 1000. With this and `maxWorkers`, the number of workers follows the queries.
      `WorkersCount` is the number at the start. By default: the number stays as the program sets it.
    AllowedPattern: "[0-9]*"
    Default: ""
    Type: "String"
  AutoScalingMaximum:
    Description: >-
      Largest number of workers, 1 to 1000, also during a rolling update. By default: the number does not follow the
      queries.
    AllowedPattern: "[0-9]*"
    Default: ""
    Type: "String"
  AutoScalingSchedule:
    Description: >-
      Up to six times at which the least number of workers changes, for example in the morning and in the evening. By
      default: it is always `AutoScalingMinimum`.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AutoScalingIdleStop:
    Description: >-
      After this time without a query, `5m` or more, all workers leave. The next query waits for a new worker. By
      default: `AutoScalingMinimum` stay.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  OnDemandPercentage:
    Description: >-
      Share of the workers that are Spot Instances, in percent, 1 to 100. EC2 can take them back with two minutes'
      notice. By default: none.
    AllowedPattern: "[0-9]*"
    Default: ""
    Type: "String"
  SpotInstanceTypes:
    Description: >-
      Up to five instance types that workers may have beside `WorkerInstanceType`. Choose types of the same size: EC2
      takes those that it has the most of. By default: none.
    Default: "none,none,none,none,none"
    Type: "CommaDelimitedList"
  WorkerInstanceType:
    Description: >-
      EC2 instance type of the workers; its memory is shared by Presto and the Alluxio worker.
    AllowedPattern: ".*"
    Default: "r4.4xlarge"
    Type: "String"
  CoordinatorInstanceType:
    Description: >-
      EC2 instance type of the coordinators; its memory is shared by Presto and the Alluxio master.
    AllowedPattern: ".*"
    Default: "r4.4xlarge"
    Type: "String"
  HACoordinatorsCount:
    Description: >-
      Number of coordinators, which are the Alluxio masters too, 1 to 5: one is active, the others stand by. Choose 1,
      3 or 5: the quorum of an even number survives no more losses than that of one less.
    Default: 1
    MaxValue: 5
    MinValue: 1
    Type: "Number"
  KeyName:
    Description: >-
      Name of an existing EC2 key pair for SSH. By default: no key is installed; `SessionManager` gives access without
      one.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 255
    Type: "String"
  SessionManager:
    Description: >-
      Whether the nodes can be reached by Session Manager, without keys and open ports; the policy and the endpoints
      that it needs are made.
    AllowedValues: ["yes","no"]
    Default: "no"
    Type: "String"
  IamInstanceProfile:
    Description: >-
      Name of an existing instance profile for the nodes. By default the stack makes roles and profiles with the
      permissions that the nodes need.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  PermissionsBoundary:
    Description: >-
      ARN of the IAM policy that bounds the role which the stack makes. By default: no boundary.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  ImageId:
    Description: >-
      AMI of the nodes, of the architecture of the coordinators. By default each new node runs the Amazon Linux 2023
      for x86_64 that is the newest then.
    AllowedPattern: ".*"
    Default: "resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64"
    Type: "String"
  WorkerImageId:
    Description: >-
      AMI of the workers, of their architecture. The default is that of `ImageId`.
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
      KMS key that encrypts all volumes: its id, its ARN, or an alias such as `alias/analytics`. By default:
      `alias/aws/ebs`, the key that AWS keeps for EBS. Volumes that outlive their nodes keep the key of their
      creation.
    AllowedPattern: ".*"
    Default: "alias/aws/ebs"
    Type: "String"
  WorkerVolumeSize:
    Description: >-
      Size of an extra encrypted volume of each worker, mounted at `/data`, in GiB, 4 to 16384; `io1` starts at 10,
      `st1` at 125. By default: workers have no such volume.
    AllowedPattern: "[0-9]*"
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
      Provisioned operations per second of the extra volume, 100 to 64000, for `gp3` (from 3000), `io1` and `io2`,
      which need it. By default: what EBS gives `gp3` by itself.
    AllowedPattern: "[0-9]*"
    Default: ""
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
      HTTPS port of the coordinators, 1 to 65535; without effect until `PrestoHttpsCertificateSecretArn` is given.
    Default: 8443
    MaxValue: 65535
    MinValue: 1
    Type: "Number"
  PrestoHttpsCertificateSecretArn:
    Description: >-
      ARN of the Secrets Manager secret that holds certificate chain and private key as PEM. By default: no HTTPS.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AllowExternalAccessOnHttp:
    Description: >-
      Whether `ExternalAccessCidrs` reach Presto's port, that of HTTPS where there is a certificate; otherwise only
      the subnet does.
    AllowedValues: ["yes","no"]
    Default: "no"
    Type: "String"
  ExternalAccessCidrs:
    Description: >-
      A network in CIDR notation that reaches Presto from outside the subnet; required with
      `AllowExternalAccessOnHttp`. Others belong to `AccessCidrs`.
    Default: ""
    Type: "CommaDelimitedList"
  AdditionalCoordinatorConfigurationURI:
    Description: >-
      Configuration of the coordinators: the `s3://` URI of a zip archive with `etc/` at its top. By default the
      preconfigured files alone.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  CoordinatorConfigurationSha256:
    Description: >-
      SHA-256 of the archive at the `s3://` URI in `AdditionalCoordinatorConfigurationURI`, in hexadecimal. Nodes
      refuse a file with another one. By default: nodes check only files that the provider uploads.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AdditionalWorkersConfigurationURI:
    Description: >-
      Configuration of the workers: the `s3://` URI of a zip archive with `etc/` at its top. By default the
      preconfigured files alone.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  WorkerConfigurationSha256:
    Description: >-
      SHA-256 of the archive at the `s3://` URI in `AdditionalWorkersConfigurationURI`, in hexadecimal. Nodes refuse a
      file with another one. By default: nodes check only files that the provider uploads.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  BootstrapScriptURI:
    Description: >-
      `s3://` URI of a Bash script that every node runs before Presto starts, with `coordinator` or `worker` as its
      argument. By default none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  BootstrapScriptSha256:
    Description: >-
      SHA-256 of the script at the `s3://` URI in `BootstrapScriptURI`, in hexadecimal. Nodes refuse a file with
      another one. By default: nodes check only files that the provider uploads.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  LicenseURI:
    Description: >-
      `s3://` URI of a Starburst licence file, for distributions that need one. By default: none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  LicenseSha256:
    Description: >-
      SHA-256 of the file in `LicenseURI`, in hexadecimal. Nodes refuse a file with another one. By default: nodes do
      not check it.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  ExchangeURI:
    Description: >-
      Folder in S3 for the data that workers hand each other. It turns on fault-tolerant execution: if a worker is
      lost, Trino repeats its tasks and the queries go on. By default: they fail.
    AllowedPattern: "s3://[^/\\s]+/.*|"
    Default: ""
    Type: "String"
  PrestoVersion:
    Description: >-
      Release of Trino to install. For other distributions and builds, use `PrestoPackageURI` instead. By default: a
      new cluster gets 483, or 476 if `PackageMirror` is given. After that, the cluster keeps its release.
    AllowedPattern: "[0-9]*"
    Default: ""
    Type: "String"
  PrestoPackageURI:
    Description: >-
      URI of the distribution to install, a `.tar.gz` archive with `bin/launcher` (Trino, Starburst, PrestoSQL,
      PrestoDB). By default: the distribution that the template pins.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  PrestoPackageSha256:
    Description: >-
      SHA-256 of the package in `PrestoPackageURI` or of `PrestoVersion`, in hexadecimal. Nodes check it before they
      install the package. By default: nodes check only the releases 476, 483 and 484 of Trino.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AlluxioS3RootMount:
    Description: >-
      Existing S3 address that is mounted at the root of Alluxio, as `s3://bucket/directory`; a whole bucket ends in a
      slash. The nodes read and write there.
    AllowedPattern: "s3://[^/\\s]+/.*"
    Type: "String"
  AlluxioProperties:
    Description: >-
      Site properties of Alluxio by key; they win over what is preconfigured. Secret values belong in
      `AlluxioSecretProperties`. By default: the preconfigured ones alone.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AlluxioSecretProperties:
    Description: >-
      Site properties of Alluxio by key whose values are secret. Give this or `AlluxioSecretPropertiesSecretArn`.
    AllowedPattern: ".*"
    Default: ""
    NoEcho: true
    Type: "String"
  AlluxioSecretPropertiesSecretArn:
    Description: >-
      ARN of an existing Secrets Manager secret that holds secret site properties as a JSON object. Give this or
      `AlluxioSecretProperties`.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AlluxioCidrs:
    Description: >-
      Two networks in CIDR notation that reach Alluxio's web ports 19999 and 30000 from outside the subnet; a free
      place holds a loopback network. The ports ask for no login, and show names of files, settings and logs.
    Default: "127.0.0.1/32,127.0.0.2/32"
    Type: "CommaDelimitedList"
  AlluxioPackageURI:
    Description: >-
      URI of the Alluxio 2.x distribution to install, a `.tar.gz` archive. By default: the distribution that the
      template pins.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  AlluxioPackageSha256:
    Description: >-
      SHA-256 of `AlluxioPackageURI` in hexadecimal, which nodes check before they install it. By default: no check,
      but for the distribution that the template pins.
    AllowedPattern: ".*"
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
      Share of that medium that the cache takes in percent, 1 to 95. By default: 33 of memory, 90 of disks.
    AllowedPattern: "[0-9]*"
    Default: ""
    Type: "String"
  MetastoreType:
    Description: >-
      Metastore of the Hive catalog: `none` (no Hive catalog), `standalone` (a node with a database of its own),
      `glue` (AWS Glue), `mysql` or `postgresql` (a node on your database), `external` (your metastore service).
    AllowedValues: ["none","standalone","glue","mysql","postgresql","external"]
    Default: "none"
    Type: "String"
  ExternalMetastoreHost:
    Description: >-
      Host of the database for `mysql` and `postgresql`, of the metastore for `external`; not allowed for the other
      types.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  ExternalMetastorePort:
    Description: >-
      Port of that host, 0 to 65535; 0 means 3306 for `mysql`, 5432 for `postgresql`, 9083 for `external`.
    Default: 0
    MaxValue: 65535
    MinValue: 0
    Type: "Number"
  ExternalRdbmsMetastoreUserName:
    Description: >-
      User of the database; required for `mysql` and `postgresql`.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 63
    Type: "String"
  ExternalRdbmsMetastorePassword:
    Description: >-
      Password of the user of the database. Give this or `ExternalRdbmsMetastorePasswordSecretArn`.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 1024
    NoEcho: true
    Type: "String"
  ExternalRdbmsMetastorePasswordSecretArn:
    Description: >-
      ARN of an existing Secrets Manager secret whose text is the password. Give this or
      `ExternalRdbmsMetastorePassword`.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  ExternalRdbmsMetastoreDatabaseName:
    Description: >-
      Name of the existing database; required for `mysql` and `postgresql`. Its tables are made when they are missing.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 64
    Type: "String"
  MySqlDownloadUrl:
    Description: >-
      URI of the MySQL JDBC driver, for `mysql` only. By default: a public one.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  MySqlDriverSha256:
    Description: >-
      SHA-256 of the driver in `MySqlDownloadUrl`, in hexadecimal. Nodes refuse a file with another one. By default:
      nodes check only the default driver.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  GlueDatabases:
    Description: >-
      Names of up to 10 databases of AWS Glue that the nodes may read and change, for `glue` only; `*` stands for any
      characters, as in `sales_*`. By default: every database of account and region.
    Default: "*"
    Type: "CommaDelimitedList"
  S3Endpoint:
    Description: >-
      URL of an S3-compatible endpoint for the Hive catalog and the root mount. By default: Amazon S3 in the region of
      the cluster.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  S3AccessKey:
    Description: >-
      Access key for the Hive catalog and the root mount; comes with a secret key. By default: the nodes use their
      role.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 128
    NoEcho: true
    Type: "String"
  S3AccessKeySecretArn:
    Description: >-
      ARN of an existing Secrets Manager secret whose text is the access key. Give this or `S3AccessKey`.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  S3SecretKey:
    Description: >-
      Secret key for the Hive catalog and the root mount; comes with an access key. By default: the nodes use their
      role.
    AllowedPattern: ".*"
    Default: ""
    MaxLength: 256
    NoEcho: true
    Type: "String"
  S3SecretKeySecretArn:
    Description: >-
      ARN of an existing Secrets Manager secret whose text is the secret key. Give this or `S3SecretKey`.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  DataBuckets:
    Description: >-
      Names of up to 10 other buckets whose tables queries may read and write, beside the root mount. The role of the
      nodes gets rights on all that is in them; an `IamInstanceProfile` has to bring its own. By default: none.
    Default: "none"
    Type: "CommaDelimitedList"
  Catalogs:
    Description: >-
      What the plugin makes `CatalogFiles` from, as JSON. Nodes do not read it. By default none.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  EnableCloudWatchMetrics:
    Description: >-
      Whether every node publishes metrics to CloudWatch and the stack makes a dashboard; CloudWatch charges for both.
    AllowedValues: ["yes","no"]
    Default: "no"
    Type: "String"
  LogRetentionDays:
    Description: >-
      How many days CloudWatch keeps the logs of the nodes; one of 1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365,
      400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288, 3653.
    Default: 30
    Type: "Number"
  AlarmTopic:
    Description: >-
      ARN of the SNS topic that gets the alarms of the cluster. By default: no alarm is sent.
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
      EC2 instance type of the Superset node; without effect until `LaunchSuperset`.
    AllowedPattern: ".*"
    Default: "m5.large"
    Type: "String"
  SupersetCidrs:
    Description: >-
      Two networks in CIDR notation that reach Superset's port 8088 from outside the subnet: its login page, over HTTP
      without encryption. A free place holds a loopback network.
    Default: "127.0.0.1/32,127.0.0.2/32"
    Type: "CommaDelimitedList"
  SupersetPackageSha256:
    Description: >-
      SHA-256 of the archive of Superset's Python packages in `PackageMirror`, in hexadecimal. Nodes refuse a file
      with another one. By default: the mirror's own checksum counts.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  PackageMirror:
    Description: >-
      `s3://` prefix of a mirror of all software, with a manifest and the SHA-256 of every artefact; needed where the
      nodes cannot reach the internet. By default: the public sources.
    AllowedPattern: ".*"
    Default: ""
    Type: "String"
  VpcCidr:
    Description: >-
      IPv4 network of the VPC, which reaches the stack's VPC endpoints; by hand a loopback network, so the nodes alone
      do.
    Default: "127.0.0.1/32"
    Type: "String"
  MoreVpcCidrs:
    Description: >-
      Up to four further networks of the VPC, which reach the endpoints too; free places hold loopback networks.
    Default: "127.0.0.2/32,127.0.0.3/32,127.0.0.4/32,127.0.0.5/32"
    Type: "CommaDelimitedList"
  AvailabilityZone:
    Description: >-
      Zone of the subnet; without it no volume outlives its node.
    Default: ""
    Type: "String"
  AccessCidrs:
    Description: >-
      Ten networks that reach Presto: the subnet's, then every external one but the first (which the template takes
      from ExternalAccessCidrs); free places hold the loopback networks of the default.
    Default: "127.0.0.2/32,127.0.0.3/32,127.0.0.4/32,127.0.0.5/32,127.0.0.6/32,127.0.0.7/32,127.0.0.8/32,127.0.0.9/32,127.0.0.10/32,127.0.0.11/32"
    Type: "CommaDelimitedList"
  SubnetCidrs:
    Description: >-
      The subnet's network twice: it reaches the web ports of Alluxio, and that of Superset; a loopback network where
      the input for that port names it already.
    Default: "127.0.0.8/32,127.0.0.9/32"
    Type: "CommaDelimitedList"
  VpcEndpoints:
    Description: >-
      `yes` or `no` for the VPC endpoints of s3, cloudformation, ec2, autoscaling, secretsmanager, logs, monitoring,
      glue, ssm, ssmmessages, in this order. By hand none is made: each changes the way to its service for the whole
      VPC.
    Default: "no,no,no,no,no,no,no,no,no,no"
    Type: "CommaDelimitedList"
  ClientAddress:
    Description: >-
      Address at which clients reach the coordinators, once the stack is there: one of them may have moved it to
      another slot.
    Default: ""
    Type: "String"
  RouteTables:
    Description: >-
      Route tables that get the S3 gateway endpoint: the given ones, else the subnet's; `none` makes no such endpoint.
    Default: "none"
    Type: "CommaDelimitedList"
  CoordinatorReads:
    Description: >-
      ARNs of the S3 objects and secrets that inputs name and coordinators read: `arn:PARTITION:s3:::bucket/key` of
      each s3:// URI (of the mirror with `/*`), and the given secret ARNs; `none` for none.
    Default: "none"
    Type: "CommaDelimitedList"
  WorkerReads:
    Description: >-
      The same for workers.
    Default: "none"
    Type: "CommaDelimitedList"
  MetastoreReads:
    Description: >-
      The same for the metastore's node.
    Default: "none"
    Type: "CommaDelimitedList"
  SupersetReads:
    Description: >-
      The same for Superset's node.
    Default: "none"
    Type: "CommaDelimitedList"
  LastingKey:
    Description: >-
      KMS key of the volumes that outlive their nodes: that of the cluster's creation, because EBS gives no volume
      another one.
    Default: "alias/aws/ebs"
    Type: "String"
  RootDeviceName:
    Description: >-
      Device name of the image's root volume.
    Default: "/dev/xvda"
    Type: "String"
  MetastoreInstanceType:
    Description: >-
      Instance type of the metastore node, which runs ImageId: m5.large for x86_64, m6g.large for arm64.
    Default: "m5.large"
    Type: "String"
  SupersetImageId:
    Description: >-
      Image of the Superset node: ImageId when it suits the instance type, else the newest Amazon Linux 2023 of that
      architecture, resolved once.
    Default: "resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64"
    Type: "String"
  CatalogFiles:
    Description: >-
      Property files of Trino's further catalogs: `[NAME]` begins a file, and a vertical bar ends each line. Nodes
      fill in `!s3`, `!glue` and `!metastore`; for `!login ARN USER` they write a file with that user and the password
      in that secret.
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
      Values of properties of catalogs that contain a password: a JSON object by the name of the variable in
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
      `open`, or `closed` to all but the nodes: the ports show every property that Alluxio does not know as a
      credential.
    Default: "open"
    Type: "String"
  CatalogManagement:
    Description: >-
      `dynamic` when Trino takes changes of CatalogFiles while it runs; with `static` they replace coordinators and
      workers.
    Default: "static"
    Type: "String"
  CatalogsUseGlue:
    Description: >-
      `yes` when a catalog has its tables in AWS Glue, which the nodes may use then.
    Default: "no"
    Type: "String"
  WorkerMountVolume:
    Description: >-
      `yes` when workers have the extra volume of WorkerVolumeSize.
    Default: "no"
    Type: "String"
  WorkerThreads:
    Description: >-
      Threads that Presto has on a worker, two for each virtual CPU: with them a coordinator tells busy workers from
      idle ones.
    Default: 32
    Type: "Number"
  ScheduledWorkers1:
    Description: >-
      A time of the schedule: recurrence, time zone and least size of the worker group, with vertical bars between
      them. Each keeps its place, because EC2 Auto Scaling takes no two with the same next time.
    Default: ""
    Type: "String"
  ScheduledWorkers2:
    Description: >-
      Another time of the schedule.
    Default: ""
    Type: "String"
  ScheduledWorkers3:
    Description: >-
      Another time of the schedule.
    Default: ""
    Type: "String"
  ScheduledWorkers4:
    Description: >-
      Another time of the schedule.
    Default: ""
    Type: "String"
  ScheduledWorkers5:
    Description: >-
      Another time of the schedule.
    Default: ""
    Type: "String"
  ScheduledWorkers6:
    Description: >-
      Another time of the schedule.
    Default: ""
    Type: "String"
  WorkersMaximum:
    Description: >-
      Largest size of the worker group where it does not scale by itself: worker count plus batch size, and not below
      the live size.
    Default: 1100
    Type: "Number"
  WorkersMinInService:
    Description: >-
      Workers that stay in service during a roll: minInService, else the worker count; 0 in an update that restarts
      the cluster.
    Default: 0
    Type: "Number"
  WorkersBatchSize:
    Description: >-
      Workers replaced at once: maxBatchSize, a share rounded down and at least 1; the worker count in an update that
      restarts the cluster.
    Default: 1
    Type: "Number"
  CoordinatorsMinInService:
    Description: >-
      Coordinators that stay in service during a roll: one less than there are; 0 in an update that restarts the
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
      How long a roll waits for a new coordinator: boot and drain time, at most PT1H; its slot may be taken until the
      drain ends.
    Default: "PT45M"
    Type: "String"
  BootTimeout:
    Description: >-
      How long a node may take to boot, as ISO 8601 duration.
    Default: "PT15M"
    Type: "String"
  DrainTimeout:
    Description: >-
      How long a leaving node may take to drain, in seconds.
    Default: 1800
    Type: "Number"
  OnDrainTimeout:
    Description: >-
      What happens then: `terminate` or `fail`.
    Default: "terminate"
    Type: "String"
  SecretsRevision:
    Description: >-
      Changes whenever S3 keys or secret Alluxio properties do: a counter that the plugin raises, or the version ids
      of the named secrets; never made from a secret.
    Default: ""
    Type: "String"
  MetastoreSecretsRevision:
    Description: >-
      The same for the password of the metastore's database.
    Default: ""
    Type: "String"
  CertificateRevision:
    Description: >-
      The same for the certificate: version id of its secret.
    Default: ""
    Type: "String"
  OptionsRevision:
    Description: >-
      Digest that changes with inputs which may reach no resource; stands in the log group's metadata alone, so that
      CloudFormation carries the change out.
    Default: "none"
    Type: "String"
  ResourceTypes:
    Description: >-
      `full`; `basic` for stand-ins of AWS that lack network interfaces, volumes, single ingress rules and prefix
      lists.
    Default: "full"
    Type: "String"

Mappings:
  # What every node runs first. The node script itself is in the metadata of the resource NodeScript4, because user data may have
  # 16,384 bytes; in a template that went with the request it is packed, in PackedNodeScript4. Its SHA-256 stands here, without
  # comments and empty lines, so that another script is another version of the launch template.
  # The settings of its role come behind it.
  Node:
    User:
      Data: |
        #!/bin/bash
        mkdir -p /opt/starburst
        cd /opt/starburst || exit
        set -a
        sed '1,/^#CONF$/d' "$0" >node.conf
        setting() { sed -n "/^$1=/{s///p;q}" node.conf; }
        stack=$(setting stack)
        metadata() { curl -sfm 5 -H "X-aws-ec2-metadata-token$1" "http://169.254.169.254/latest/$2" "${@:3}"; }
        token=$(metadata '-ttl-seconds: 900' api/token -X PUT)
        AWS_DEFAULT_REGION=$(metadata ": $token" meta-data/placement/region)
        for _ in {1..40}; do
          for resource in PackedNodeScript4 NodeScript4; do
            aws cloudformation describe-stack-resource --stack-name "$stack" --logical-resource-id $resource \
              --query StackResourceDetail.Metadata --output text |
              python3 -c 'import base64, json, lzma, re
        node = json.load(open(0))["Node"]
        if not node.startswith("#!"): node = lzma.decompress(base64.b85decode(node)).decode()
        open(1, "w").write(re.sub("(?m)^ *(#(?!!).*)?\n", "", node))' >node.sh 2>/dev/null
            echo '31142b729ac7a9c0f78aaaf7b2af482b14759055841a79ce54679b34ef705b25  node.sh' | sha256sum -c --status && exec bash node.sh boot
          done
          sleep 15
        done
        instance=$(metadata ": $token" meta-data/instance-id)
        aws ec2 create-tags --resources "$instance" --tags 'Key=starburst:status,Value=boot failed: no node script'
        aws cloudformation signal-resource --stack-name "$stack" --logical-resource-id "$(setting resource)" --unique-id "$instance" --status FAILURE
        exit 1
        #CONF

Conditions:
  # Conditions of the joint template. Only Ref, Equals, Select and the logical functions stand here: AWS, the model of AWS
  # and MiniStack all evaluate these.

  # `basic` leaves out the resource types that stand-ins of AWS may lack: AWS::EC2::NetworkInterface, AWS::EC2::Volume,
  # AWS::EC2::SecurityGroupIngress, AWS::EC2::PrefixList. A real cluster is always `full`.
  Full: {Fn::Equals: [{Ref: ResourceTypes}, full]}

  # Nodes
  HasKeyName: {Fn::Not: [{Fn::Equals: [{Ref: KeyName}, ""]}]}
  HasKmsKey: {Fn::Not: [{Fn::And: [{Fn::Equals: [{Ref: VolumeKmsKey}, alias/aws/ebs]}, {Fn::Equals: [{Ref: LastingKey}, alias/aws/ebs]}]}]}
  HasWorkerVolume: {Fn::Equals: [{Ref: WorkerMountVolume}, "yes"]}
  # The number of workers follows the queries
  Scales:
    Fn::And:
      - {Fn::Not: [{Fn::Equals: [{Ref: AutoScalingMinimum}, ""]}]}
      - {Fn::Not: [{Fn::Equals: [{Ref: AutoScalingMaximum}, ""]}]}
  # All workers leave when nobody asks
  StopsIdle: {Fn::And: [{Condition: Scales}, {Fn::Not: [{Fn::Equals: [{Ref: AutoScalingIdleStop}, ""]}]}]}
  HasSchedule1: {Fn::And: [{Condition: Scales}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers1}, ""]}]}]}
  HasSchedule2: {Fn::And: [{Condition: Scales}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers2}, ""]}]}]}
  HasSchedule3: {Fn::And: [{Condition: Scales}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers3}, ""]}]}]}
  HasSchedule4: {Fn::And: [{Condition: Scales}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers4}, ""]}]}]}
  HasSchedule5: {Fn::And: [{Condition: Scales}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers5}, ""]}]}]}
  HasSchedule6: {Fn::And: [{Condition: Scales}, {Fn::Not: [{Fn::Equals: [{Ref: ScheduledWorkers6}, ""]}]}]}
  HasSpot: {Fn::Not: [{Fn::Equals: [{Ref: OnDemandPercentage}, ""]}]}
  # A group takes no type twice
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
  HasExchange: {Fn::Not: [{Fn::Equals: [{Ref: ExchangeURI}, ""]}]}
  HasIops: {Fn::Not: [{Fn::Equals: [{Ref: WorkerVolumeIOPS}, ""]}]}
  OffersSessions: {Fn::Equals: [{Ref: SessionManager}, "yes"]}
  OwnProfile: {Fn::Equals: [{Ref: IamInstanceProfile}, ""]}
  HasBoundary: {Fn::Not: [{Fn::Equals: [{Ref: PermissionsBoundary}, ""]}]}
  CoordinatorsRead: {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: CoordinatorReads}]}, none]}]}
  WorkersRead: {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: WorkerReads}]}, none]}]}
  MetastoreReadsAny: {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: MetastoreReads}]}, none]}]}
  SupersetReadsAny: {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: SupersetReads}]}, none]}]}
  HasDataBuckets: {Fn::Not: [{Fn::Equals: [{Fn::Select: [0, {Ref: DataBuckets}]}, none]}]}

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

  # Catalogs. Coordinators with a configuration of the user's may not let them be changed: those are replaced.
  IsDynamic: {Fn::Equals: [{Ref: CatalogManagement}, dynamic]}
  IsLive: {Fn::And: [{Condition: IsDynamic}, {Fn::Equals: [{Ref: AdditionalCoordinatorConfigurationURI}, ""]}]}

  # Metastore and Superset
  IsGlue: {Fn::Or: [{Fn::Equals: [{Ref: MetastoreType}, glue]}, {Fn::Equals: [{Ref: CatalogsUseGlue}, "yes"]}]}
  IsExternal: {Fn::Equals: [{Ref: MetastoreType}, external]}
  IsStandalone: {Fn::Equals: [{Ref: MetastoreType}, standalone]}
  RunsMetastore:
    Fn::Or:
      - {Condition: IsStandalone}
      - {Fn::Equals: [{Ref: MetastoreType}, mysql]}
      - {Fn::Equals: [{Ref: MetastoreType}, postgresql]}
  OwnMetastoreProfile: {Fn::And: [{Condition: OwnProfile}, {Condition: RunsMetastore}]}
  HasMetastoreSlot: {Fn::And: [{Condition: Full}, {Condition: RunsMetastore}]}
  HasMetastoreVolume: {Fn::And: [{Condition: HasZone}, {Condition: IsStandalone}]}
  HasMetastoreURI: {Fn::Or: [{Condition: IsExternal}, {Condition: HasMetastoreSlot}]}
  # Port 0 stands for the usual one of the metastore's type.
  HasUsualPort: {Fn::Equals: [{Ref: ExternalMetastorePort}, 0]}
  HasSuperset: {Fn::Equals: [{Ref: LaunchSuperset}, "yes"]}
  OwnSupersetProfile: {Fn::And: [{Condition: OwnProfile}, {Condition: HasSuperset}]}
  HasSupersetSlot: {Fn::And: [{Condition: Full}, {Condition: HasSuperset}]}
  HasSupersetVolume: {Fn::And: [{Condition: HasZone}, {Condition: HasSuperset}]}

  # Secrets that the stack keeps
  KeepsPassword: {Fn::Not: [{Fn::Equals: [{Ref: ExternalRdbmsMetastorePassword}, ""]}]}
  HasPasswords: {Fn::Not: [{Fn::Equals: [{Ref: PasswordsRevision}, ""]}]}
  KeepsNodeSecrets:
    Fn::Not:
      - Fn::And:
          - {Fn::Equals: [{Ref: S3AccessKey}, ""]}
          - {Fn::Equals: [{Ref: AlluxioSecretProperties}, ""]}

  # Access. The clients' address is read from the first slot while the stack is made, and is a parameter from then on.
  KnowsAddress: {Fn::Not: [{Fn::Equals: [{Ref: ClientAddress}, ""]}]}
  ShowsAlluxio: {Fn::Equals: [{Ref: AlluxioWebPorts}, open]}
  HasHttps: {Fn::Not: [{Fn::Equals: [{Ref: PrestoHttpsCertificateSecretArn}, ""]}]}
  IsOpen: {Fn::Equals: [{Ref: AllowExternalAccessOnHttp}, "yes"]}
  HasPublicAddress: {Fn::And: [{Condition: Full}, {Condition: IsOpen}, {Fn::Equals: [{Ref: SelectedSubnetAutoAssignsPublicIp}, "yes"]}]}

  # VPC endpoints: each position of the list says `yes` or `no`.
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

  # Monitoring
  HasMetrics: {Fn::Equals: [{Ref: EnableCloudWatchMetrics}, "yes"]}
  HasAlarms: {Fn::Not: [{Fn::Equals: [{Ref: AlarmTopic}, ""]}]}

Resources:
  # VPC endpoints, so that nodes without public addresses reach AWS. Private DNS leads everyone in the VPC to them, so their
  # security group lets in the VPC, not the nodes alone.
  EndpointGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: VPC endpoints
      VpcId: {Ref: VPC}
      SecurityGroupIngress:
        - {IpProtocol: tcp, FromPort: 443, ToPort: 443, SourceSecurityGroupId: {Ref: SecurityGroup}, Description: Nodes}
        - {IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: {Ref: VpcCidr}, Description: VPC}
        - {IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: {Fn::Select: [0, {Ref: MoreVpcCidrs}]}, Description: VPC}
        - {IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: {Fn::Select: [1, {Ref: MoreVpcCidrs}]}, Description: VPC}
        - {IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: {Fn::Select: [2, {Ref: MoreVpcCidrs}]}, Description: VPC}
        - {IpProtocol: tcp, FromPort: 443, ToPort: 443, CidrIp: {Fn::Select: [3, {Ref: MoreVpcCidrs}]}, Description: VPC}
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
      ServiceName: {Fn::Sub: "com.amazonaws.${AWS::Region}.cloudformation"}
      VpcId: {Ref: VPC}
      SubnetIds: [{Ref: Subnet}]
      SecurityGroupIds: [{Ref: EndpointGroup}]
      PrivateDnsEnabled: true
  EC2Endpoint:
    Type: AWS::EC2::VPCEndpoint
    Condition: EC2
    Properties:
      VpcEndpointType: Interface
      ServiceName: {Fn::Sub: "com.amazonaws.${AWS::Region}.ec2"}
      VpcId: {Ref: VPC}
      SubnetIds: [{Ref: Subnet}]
      SecurityGroupIds: [{Ref: EndpointGroup}]
      PrivateDnsEnabled: true
  AutoScalingEndpoint:
    Type: AWS::EC2::VPCEndpoint
    Condition: AutoScaling
    Properties:
      VpcEndpointType: Interface
      ServiceName: {Fn::Sub: "com.amazonaws.${AWS::Region}.autoscaling"}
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
      ServiceName: {Fn::Sub: "com.amazonaws.${AWS::Region}.monitoring"}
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

  # A role and an instance profile for each kind of node, unless the user brings a profile: who breaks into a node gets what
  # its own work needs. No names, so CAPABILITY_IAM is enough. What can be bounded to this stack is: by ARN, or by the tags
  # that CloudFormation puts on the stack's resources. Only a policy with variables would need a version.

  # Coordinators. Before version 3 this was the role of all nodes; those that are still there keep what they need until they
  # are gone.
  Role:
    Type: AWS::IAM::Role
    Condition: OwnProfile
    Properties:
      PermissionsBoundary: {Fn::If: [HasBoundary, {Ref: PermissionsBoundary}, {Ref: AWS::NoValue}]}
      AssumeRolePolicyDocument:
        # As in versions 1 and 2: no upgrade changes whom this role trusts
        Version: "2012-10-17"
        Statement: [{Effect: Allow, Principal: {Service: ec2.amazonaws.com}, Action: sts:AssumeRole}]
      Policies:
        - PolicyName: coordinator
          PolicyDocument:
            Statement:
              # Move the clients' address to the own slot
              - Effect: Allow
                Action: ec2:AssignPrivateIpAddresses
                Resource: "*"
                Condition: {StringEquals: {"aws:ResourceTag/aws:cloudformation:stack-id": {Ref: AWS::StackId}}}
              - {Effect: Allow, Action: secretsmanager:GetSecretValue, Resource: {Ref: SharedSecret}}
              - Fn::If:
                  - HasPasswords
                  - {Effect: Allow, Action: secretsmanager:GetSecretValue, Resource: {Ref: PropertyPasswords}}
                  - {Ref: AWS::NoValue}
              # Say how many workers the queries need
              - Fn::If:
                  - Scales
                  - Effect: Allow
                    Action: cloudwatch:PutMetricData
                    Resource: "*"
                    Condition: {StringEquals: {cloudwatch:namespace: Starburst}}
                  - {Ref: AWS::NoValue}
              # What the inputs name for coordinators: secrets, configuration, scripts and packages in S3
              - Fn::If:
                  - CoordinatorsRead
                  - {Effect: Allow, Action: [s3:GetObject, secretsmanager:GetSecretValue], Resource: {Ref: CoordinatorReads}}
                  - {Ref: AWS::NoValue}
              - Fn::If:
                  - IsGlue
                  - Effect: Allow
                    Action:
                      - glue:BatchCreatePartition
                      - glue:BatchDeletePartition
                      - glue:BatchUpdatePartition
                      - glue:CreateDatabase
                      - glue:CreatePartition
                      - glue:CreateTable
                      - glue:DeleteColumnStatisticsForPartition
                      - glue:DeleteColumnStatisticsForTable
                      - glue:DeleteDatabase
                      - glue:DeletePartition
                      - glue:DeleteTable
                      - glue:UpdateColumnStatisticsForPartition
                      - glue:UpdateColumnStatisticsForTable
                      - glue:UpdateDatabase
                      - glue:UpdatePartition
                      - glue:UpdateTable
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
                    Condition: {StringEquals: {aws:RequestedRegion: {Ref: AWS::Region}}}
                  - {Ref: AWS::NoValue}
  InstanceProfile:
    Type: AWS::IAM::InstanceProfile
    Condition: OwnProfile
    DependsOn: [EveryNode, SlotHolders, TableUsers]
    Properties:
      Roles: [{Ref: Role}]
  WorkerRole:
    Type: AWS::IAM::Role
    Condition: OwnProfile
    Properties:
      PermissionsBoundary: {Fn::If: [HasBoundary, {Ref: PermissionsBoundary}, {Ref: AWS::NoValue}]}
      AssumeRolePolicyDocument:
        Statement: [{Effect: Allow, Principal: {Service: ec2.amazonaws.com}, Action: sts:AssumeRole}]
      Policies:
        - PolicyName: worker
          PolicyDocument:
            Statement:
              - {Effect: Allow, Action: secretsmanager:GetSecretValue, Resource: {Ref: SharedSecret}}
              - Fn::If:
                  - HasPasswords
                  - {Effect: Allow, Action: secretsmanager:GetSecretValue, Resource: {Ref: PropertyPasswords}}
                  - {Ref: AWS::NoValue}
              - Fn::If:
                  - WorkersRead
                  - {Effect: Allow, Action: [s3:GetObject, secretsmanager:GetSecretValue], Resource: {Ref: WorkerReads}}
                  - {Ref: AWS::NoValue}
  WorkerProfile:
    Type: AWS::IAM::InstanceProfile
    Condition: OwnProfile
    DependsOn: [EveryNode, TableUsers]
    Properties:
      Roles: [{Ref: WorkerRole}]
  MetastoreRole:
    Type: AWS::IAM::Role
    Condition: OwnMetastoreProfile
    Properties:
      PermissionsBoundary: {Fn::If: [HasBoundary, {Ref: PermissionsBoundary}, {Ref: AWS::NoValue}]}
      AssumeRolePolicyDocument:
        Statement: [{Effect: Allow, Principal: {Service: ec2.amazonaws.com}, Action: sts:AssumeRole}]
      Policies:
        - Fn::If:
            - KeepsPassword
            - PolicyName: password
              PolicyDocument:
                Statement: [{Effect: Allow, Action: secretsmanager:GetSecretValue, Resource: {Ref: MetastorePassword}}]
            - {Ref: AWS::NoValue}
        - Fn::If:
            - MetastoreReadsAny
            - PolicyName: reads
              PolicyDocument:
                Statement: [{Effect: Allow, Action: [s3:GetObject, secretsmanager:GetSecretValue], Resource: {Ref: MetastoreReads}}]
            - {Ref: AWS::NoValue}
  MetastoreProfile:
    Type: AWS::IAM::InstanceProfile
    Condition: OwnMetastoreProfile
    DependsOn: [EveryNode, SlotHolders, TableUsers]
    Properties:
      Roles: [{Ref: MetastoreRole}]
  SupersetRole:
    Type: AWS::IAM::Role
    Condition: OwnSupersetProfile
    Properties:
      PermissionsBoundary: {Fn::If: [HasBoundary, {Ref: PermissionsBoundary}, {Ref: AWS::NoValue}]}
      AssumeRolePolicyDocument:
        Statement: [{Effect: Allow, Principal: {Service: ec2.amazonaws.com}, Action: sts:AssumeRole}]
      Policies:
        - PolicyName: superset
          PolicyDocument:
            Statement:
              - {Effect: Allow, Action: secretsmanager:GetSecretValue, Resource: {Ref: SupersetPassword}}
              - Fn::If:
                  - SupersetReadsAny
                  - {Effect: Allow, Action: s3:GetObject, Resource: {Ref: SupersetReads}}
                  - {Ref: AWS::NoValue}
  SupersetProfile:
    Type: AWS::IAM::InstanceProfile
    Condition: OwnSupersetProfile
    DependsOn: [EveryNode, SlotHolders]
    Properties:
      Roles: [{Ref: SupersetRole}]
  # What several kinds of nodes may. A profile comes after its policies and goes before them: nodes that drain keep their rights.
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
        Statement:
          # Read the node script, report the boot, find the other nodes, read one's own group and hook
          - Effect: Allow
            Action: [cloudformation:DescribeStackResource, cloudformation:SignalResource]
            Resource: {Ref: AWS::StackId}
          - Effect: Allow
            Action:
              - autoscaling:DescribeAutoScalingGroups
              - autoscaling:DescribeLifecycleHooks
              - ec2:DescribeInstances
              - ec2:DescribeNetworkInterfaces
            Resource: "*"
          # Drain, have a broken node replaced, and say in tags how the boot or the drain goes; calls without tags have no keys
          - Effect: Allow
            Action:
              - autoscaling:CompleteLifecycleAction
              - autoscaling:RecordLifecycleActionHeartbeat
              - autoscaling:SetInstanceHealth
              - ec2:CreateTags
            Resource: "*"
            Condition:
              StringEquals: {"aws:ResourceTag/aws:cloudformation:stack-id": {Ref: AWS::StackId}}
              ForAllValues:StringEquals: {aws:TagKeys: ["starburst:status", "starburst:catalogs"]}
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
          # Where a bucket or a secret is encrypted with a customer's key, its service uses that key in the name of the node
          - Effect: Allow
            Action: [kms:Decrypt, kms:GenerateDataKey]
            Resource: "*"
            Condition: {StringLike: {kms:ViaService: ["s3.*", "secretsmanager.*"]}}
  # Coordinators, metastore and Superset take an interface and a volume of this stack.
  SlotHolders:
    Type: AWS::IAM::Policy
    Condition: OwnProfile
    Properties:
      PolicyName: slot-holders
      Roles:
        - {Ref: Role}
        - {Fn::If: [RunsMetastore, {Ref: MetastoreRole}, {Ref: AWS::NoValue}]}
        - {Fn::If: [HasSuperset, {Ref: SupersetRole}, {Ref: AWS::NoValue}]}
      PolicyDocument:
        Statement:
          - Effect: Allow
            Action: [ec2:AttachNetworkInterface, ec2:AttachVolume]
            Resource: "*"
            Condition: {StringEquals: {"aws:ResourceTag/aws:cloudformation:stack-id": {Ref: AWS::StackId}}}
          # Not every version of the schema of volumes has CloudFormation put its own tags on them
          - Effect: Allow
            Action: ec2:AttachVolume
            Resource: "arn:*:ec2:*:*:volume/*"
            Condition: {StringEquals: {aws:ResourceTag/starburst: {Ref: AWS::StackId}}}
          # Attaching an encrypted volume of a customer's key asks EC2 to use that key
          - Fn::If:
              - HasKmsKey
              - Effect: Allow
                Action: [kms:CreateGrant, kms:Decrypt, kms:DescribeKey]
                Resource: "*"
                Condition: {StringLike: {kms:ViaService: "ec2.*"}}
              - {Ref: AWS::NoValue}
  # Coordinators, workers and metastore read and write tables.
  TableUsers:
    Type: AWS::IAM::Policy
    Condition: OwnProfile
    Properties:
      PolicyName: table-users
      Roles:
        - {Ref: Role}
        - {Ref: WorkerRole}
        - {Fn::If: [RunsMetastore, {Ref: MetastoreRole}, {Ref: AWS::NoValue}]}
      PolicyDocument:
        Statement:
          # The root mount of Alluxio, with a slash at its end or without, all below it, and nothing beside it. Alluxio asks for
          # the mount itself as an object too, and takes a refusal for a failure
          - Effect: Allow
            Action: ["s3:*MultipartUpload*", s3:DeleteObject, s3:GetBucketLocation, s3:GetObject, s3:ListBucket, s3:PutObject]
            Resource:
              - {Fn::Join: ["", ["arn:*:s3:::", {Fn::Select: [2, {Fn::Split: [/, {Ref: AlluxioS3RootMount}]}]}]]}
              - {Fn::Join: ["", ["arn:*:s3:::", {Fn::Select: [1, {Fn::Split: ["s3://", {Ref: AlluxioS3RootMount}]}]}]]}
              - Fn::Join:
                - /
                - Fn::Split: [//, {Fn::Join: ["", ["arn:*:s3:::", {Fn::Select: [1, {Fn::Split: ["s3://", {Ref: AlluxioS3RootMount}]}]}, "/*"]]}]
              # The same for what fault-tolerant execution keeps
              - Fn::If:
                  - HasExchange
                  - {Fn::Join: ["", ["arn:*:s3:::", {Fn::Select: [2, {Fn::Split: [/, {Ref: ExchangeURI}]}]}]]}
                  - {Ref: AWS::NoValue}
              - Fn::If:
                  - HasExchange
                  - Fn::Join:
                    - /
                    - Fn::Split: [//, {Fn::Join: ["", ["arn:*:s3:::", {Fn::Select: [1, {Fn::Split: ["s3://", {Ref: ExchangeURI}]}]}, "/*"]]}]
                  - {Ref: AWS::NoValue}
          # The other buckets, and all that is in them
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
          - Fn::If:
              - IsDynamic
              - {Effect: Allow, Action: secretsmanager:GetSecretValue, Resource: {Ref: CatalogList}}
              - {Ref: AWS::NoValue}
          # Workers look partitions up, too, into which they write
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
                Condition: {StringEquals: {aws:RequestedRegion: {Ref: AWS::Region}}}
              - {Ref: AWS::NoValue}

  # Secrets. Nodes read them from Secrets Manager; none stands in user data. The stack keeps what a parameter carries and
  # makes what nobody has to know. A changed parameter rolls nodes by a revision in their user data, never by a hash.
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

  # Coordinators. A slot is an interface with a fixed address and a volume for the Alluxio journal: what outlives a node.
  # The second address of the first slot is the clients': coordinators move it from slot to slot, and never elsewhere.
  # A node finds the slots in a tag of its group, which also makes the group come after them and go before them.
  Slot1:
    Type: AWS::EC2::NetworkInterface
    Condition: Full
    Properties:
      SubnetId: {Ref: Subnet}
      SecondaryPrivateIpAddressCount: 1
      GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::Join: [",", {Ref: SecurityGroups}]}]]}]}
  # It follows the private address wherever a coordinator moves that.
  PublicAddress:
    Type: AWS::EC2::EIP
    Condition: HasPublicAddress
    Properties: {Domain: vpc}
  PublicAddressAssociation:
    Type: AWS::EC2::EIPAssociation
    Condition: HasPublicAddress
    Properties:
      AllocationId: {Fn::GetAtt: [PublicAddress, AllocationId]}
      NetworkInterfaceId: {Ref: Slot1}
      PrivateIpAddress: {Fn::If: [KnowsAddress, {Ref: ClientAddress}, {Fn::Select: [0, {Fn::GetAtt: [Slot1, SecondaryPrivateIpAddresses]}]}]}
  Journal1:
    Type: AWS::EC2::Volume
    Condition: HasZone
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: 10, VolumeType: gp3, Encrypted: true, KmsKeyId: {Ref: LastingKey}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  Slot2:
    Type: AWS::EC2::NetworkInterface
    Condition: Slot2
    Properties: {SubnetId: {Ref: Subnet}, GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::Join: [",", {Ref: SecurityGroups}]}]]}]}}
  Journal2:
    Type: AWS::EC2::Volume
    Condition: Volume2
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: 10, VolumeType: gp3, Encrypted: true, KmsKeyId: {Ref: LastingKey}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  Slot3:
    Type: AWS::EC2::NetworkInterface
    Condition: Slot3
    Properties: {SubnetId: {Ref: Subnet}, GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::Join: [",", {Ref: SecurityGroups}]}]]}]}}
  Journal3:
    Type: AWS::EC2::Volume
    Condition: Volume3
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: 10, VolumeType: gp3, Encrypted: true, KmsKeyId: {Ref: LastingKey}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  Slot4:
    Type: AWS::EC2::NetworkInterface
    Condition: Slot4
    Properties: {SubnetId: {Ref: Subnet}, GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::Join: [",", {Ref: SecurityGroups}]}]]}]}}
  Journal4:
    Type: AWS::EC2::Volume
    Condition: Volume4
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: 10, VolumeType: gp3, Encrypted: true, KmsKeyId: {Ref: LastingKey}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  Slot5:
    Type: AWS::EC2::NetworkInterface
    Condition: Slot5
    Properties: {SubnetId: {Ref: Subnet}, GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::Join: [",", {Ref: SecurityGroups}]}]]}]}}
  Journal5:
    Type: AWS::EC2::Volume
    Condition: Volume5
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: 10, VolumeType: gp3, Encrypted: true, KmsKeyId: {Ref: LastingKey}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  CoordinatorNode:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      # CloudFormation gives a launch template no tags of the stack. The policies of `permissions` need this one
      TagSpecifications: [{ResourceType: launch-template, Tags: [{Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]}]
      LaunchTemplateData:
        ImageId: {Ref: ImageId}
        InstanceType: {Ref: CoordinatorInstanceType}
        KeyName: {Fn::If: [HasKeyName, {Ref: KeyName}, {Ref: AWS::NoValue}]}
        IamInstanceProfile: {Name: {Fn::If: [OwnProfile, {Ref: InstanceProfile}, {Ref: IamInstanceProfile}]}}
        SecurityGroupIds: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::Join: [",", {Ref: SecurityGroups}]}]]}]}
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
                    metrics=${EnableCloudWatchMetrics}
                    session_manager=${SessionManager}
                    mirror=${PackageMirror}
                    count=${HACoordinatorsCount}
                    port=${PrestoHttpPort}
                    version=${PrestoVersion}
                    presto=${PrestoPackageURI}
                    presto_sha256=${PrestoPackageSha256}
                    alluxio=${AlluxioPackageURI}
                    alluxio_sha256=${AlluxioPackageSha256}
                    root_mount=${AlluxioS3RootMount}
                    properties=${AlluxioProperties}
                    properties_secret=${AlluxioSecretPropertiesSecretArn}
                    s3_endpoint=${S3Endpoint}
                    s3_access_key_secret=${S3AccessKeySecretArn}
                    s3_secret_key_secret=${S3SecretKeySecretArn}
                    node_secrets=${NodeSecretsArn}
                    revision=${SecretsRevision}
                    shared_secret=${SharedSecret}
                    metastore=${MetastoreType}
                    metastore_host=${ExternalMetastoreHost}
                    metastore_port=${ExternalMetastorePort}
                    license=${LicenseURI}
                    license_sha256=${LicenseSha256}
                    exchange=${ExchangeURI}
                    script=${BootstrapScriptURI}
                    script_sha256=${BootstrapScriptSha256}
                    configuration=${AdditionalCoordinatorConfigurationURI}
                    configuration_sha256=${CoordinatorConfigurationSha256}
                    catalog_management=${CatalogManagement}
                    catalog_secrets=${CatalogSecrets}
                    catalogs=${List}
                    passwords=${Passwords}
                    passwords_revision=${PasswordsRevision}
                    https_port=${PrestoHttpsPort}
                    certificate=${PrestoHttpsCertificateSecretArn}
                    certificate_revision=${CertificateRevision}
                  - NodeSecretsArn: {Fn::If: [KeepsNodeSecrets, {Ref: NodeSecrets}, ""]}
                    Passwords: {Fn::If: [HasPasswords, {Ref: PropertyPasswords}, ""]}
                    List: {Fn::If: [IsLive, {Ref: CatalogList}, {Ref: CatalogFiles}]}
  # One tag lists interface and volume of each slot. Another one names what nodes need for as long as they drain, each other and
  # their ways to AWS: what a resource refers to comes before it and goes after it.
  # A new coordinator needs a free slot, so an old one goes before its successor comes, which is waited for as long as the
  # old one may drain: CloudFormation may take it for gone before. The hook stands inline, so that it
  # outlives the nodes when the stack goes; a node reads from its metadata how long a drain may take, which rolls nothing.
  Coordinators:
    Type: AWS::AutoScaling::AutoScalingGroup
    CreationPolicy:
      ResourceSignal: {Count: {Ref: HACoordinatorsCount}, Timeout: {Ref: BootTimeout}}
    UpdatePolicy:
      AutoScalingRollingUpdate:
        MaxBatchSize: {Ref: CoordinatorsBatchSize}
        MinInstancesInService: {Ref: CoordinatorsMinInService}
        PauseTime: {Ref: CoordinatorsPause}
        WaitOnResourceSignals: true
    Properties:
      MinSize: {Ref: HACoordinatorsCount}
      MaxSize: {Ref: HACoordinatorsCount}
      DesiredCapacity: {Ref: HACoordinatorsCount}
      VPCZoneIdentifier: [{Ref: Subnet}]
      LaunchTemplate: {LaunchTemplateId: {Ref: CoordinatorNode}, Version: {Fn::GetAtt: [CoordinatorNode, LatestVersionNumber]}}
      MetricsCollection: [{Granularity: 1Minute}]
      LifecycleHookSpecificationList:
        - LifecycleHookName: drain
          LifecycleTransition: autoscaling:EC2_INSTANCE_TERMINATING
          HeartbeatTimeout: 600
          NotificationMetadata: {Fn::Sub: "${DrainTimeout} ${OnDrainTimeout}"}
      Tags:
        - {Key: Name, Value: {Fn::Sub: "${AWS::StackName}-coordinator"}, PropagateAtLaunch: true}
        - Key: starburst:needs
          PropagateAtLaunch: false
          Value:
            Fn::Join:
              - ","
              - - {Fn::If: [Full, {Ref: NodeToNode}, "-"]}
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

  # Workers.
  WorkerNode:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      TagSpecifications: [{ResourceType: launch-template, Tags: [{Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]}]
      LaunchTemplateData:
        ImageId: {Ref: WorkerImageId}
        InstanceType: {Ref: WorkerInstanceType}
        KeyName: {Fn::If: [HasKeyName, {Ref: KeyName}, {Ref: AWS::NoValue}]}
        IamInstanceProfile: {Name: {Fn::If: [OwnProfile, {Ref: WorkerProfile}, {Ref: IamInstanceProfile}]}}
        SecurityGroupIds: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::Join: [",", {Ref: SecurityGroups}]}]]}]}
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
                  VolumeSize: {Ref: WorkerVolumeSize}
                  VolumeType: {Ref: WorkerVolumeType}
                  Iops: {Fn::If: [HasIops, {Ref: WorkerVolumeIOPS}, {Ref: AWS::NoValue}]}
                  Encrypted: true
                  KmsKeyId: {Ref: VolumeKmsKey}
                  DeleteOnTermination: true
              - {Ref: AWS::NoValue}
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
                    metrics=${EnableCloudWatchMetrics}
                    session_manager=${SessionManager}
                    mirror=${PackageMirror}
                    count=${HACoordinatorsCount}
                    port=${PrestoHttpPort}
                    version=${PrestoVersion}
                    presto=${PrestoPackageURI}
                    presto_sha256=${PrestoPackageSha256}
                    alluxio=${AlluxioPackageURI}
                    alluxio_sha256=${AlluxioPackageSha256}
                    root_mount=${AlluxioS3RootMount}
                    properties=${AlluxioProperties}
                    properties_secret=${AlluxioSecretPropertiesSecretArn}
                    s3_endpoint=${S3Endpoint}
                    s3_access_key_secret=${S3AccessKeySecretArn}
                    s3_secret_key_secret=${S3SecretKeySecretArn}
                    node_secrets=${NodeSecretsArn}
                    revision=${SecretsRevision}
                    shared_secret=${SharedSecret}
                    metastore=${MetastoreType}
                    metastore_host=${ExternalMetastoreHost}
                    metastore_port=${ExternalMetastorePort}
                    license=${LicenseURI}
                    license_sha256=${LicenseSha256}
                    exchange=${ExchangeURI}
                    script=${BootstrapScriptURI}
                    script_sha256=${BootstrapScriptSha256}
                    configuration=${AdditionalWorkersConfigurationURI}
                    configuration_sha256=${WorkerConfigurationSha256}
                    catalog_management=${CatalogManagement}
                    catalog_secrets=${CatalogSecrets}
                    catalogs=${List}
                    passwords=${Passwords}
                    passwords_revision=${PasswordsRevision}
                    storage=${AlluxioStorageMedium}
                    storage_percent=${AlluxioStoragePercent}
                    volume=${WorkerMountVolume}
                    market=${Market}
                  - # No node reads it: CloudFormation replaces the workers only for another launch template
                    Market: {Fn::If: [HasSpot, {Fn::Join: [",", [{Ref: OnDemandPercentage}, {Fn::Join: [",", {Ref: SpotInstanceTypes}]}]]}, ""]}
                    NodeSecretsArn: {Fn::If: [KeepsNodeSecrets, {Ref: NodeSecrets}, ""]}
                    Passwords: {Fn::If: [HasPasswords, {Ref: PropertyPasswords}, ""]}
                    List: {Fn::If: [IsDynamic, {Ref: CatalogList}, {Ref: CatalogFiles}]}
  # After the coordinators: a worker's boot ends when coordinator and master know it, and its drain needs both.
  Workers:
    Type: AWS::AutoScaling::AutoScalingGroup
    DependsOn: Coordinators
    CreationPolicy:
      ResourceSignal: {Count: {Ref: WorkersCount}, Timeout: {Ref: BootTimeout}}
    UpdatePolicy:
      AutoScalingRollingUpdate:
        MaxBatchSize: {Ref: WorkersBatchSize}
        MinInstancesInService: {Ref: WorkersMinInService}
        PauseTime: {Ref: BootTimeout}
        WaitOnResourceSignals: true
        SuspendProcesses: [AlarmNotification, HealthCheck, ReplaceUnhealthy, ScheduledActions]
      AutoScalingScheduledAction: {IgnoreUnmodifiedGroupSizeProperties: true}
    Properties:
      MinSize: {Fn::If: [StopsIdle, 0, {Fn::If: [Scales, {Ref: AutoScalingMinimum}, {Ref: WorkersCount}]}]}
      MaxSize: {Fn::If: [Scales, {Ref: AutoScalingMaximum}, {Ref: WorkersMaximum}]}
      DesiredCapacity: {Ref: WorkersCount}
      VPCZoneIdentifier: [{Ref: Subnet}]
      LaunchTemplate:
        Fn::If:
          - HasSpot
          - {Ref: AWS::NoValue}
          - {LaunchTemplateId: {Ref: WorkerNode}, Version: {Fn::GetAtt: [WorkerNode, LatestVersionNumber]}}
      # With EC2's notice that it takes an instance back, its drain begins, and another one boots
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
          NotificationMetadata: {Fn::Sub: "${DrainTimeout} ${OnDrainTimeout}"}
      Tags:
        - {Key: Name, Value: {Fn::Sub: "${AWS::StackName}-worker"}, PropagateAtLaunch: true}
        # By this tag the active coordinator knows that it has to measure, and how much a worker can do; where all workers leave
        # when nobody asks, also how many there are at least otherwise, and after how many seconds they leave
        - Fn::If:
            - Scales
            - Key: "starburst:threads"
              Value:
                Fn::If:
                  - StopsIdle
                  - {Fn::Sub: "${WorkerThreads} ${AutoScalingMinimum} ${AutoScalingIdleStop}"}
                  - {Ref: WorkerThreads}
              PropagateAtLaunch: false
            - {Ref: AWS::NoValue}
  # The active coordinator publishes every ten seconds how many workers the queries lack or, with a minus, do not need
  # (bootstrap/watch.sh). Without its values both alarms end, and the group keeps its size. Each step begins between two whole
  # numbers; workers leave in smaller steps than they come.
  Scaling:
    Type: AWS::AutoScaling::ScalingPolicy
    Condition: Scales
    Properties:
      AutoScalingGroupName: {Ref: Workers}
      PolicyType: StepScaling
      AdjustmentType: ChangeInCapacity
      # What boots is in the published number already: it does not have to be waited for here
      EstimatedInstanceWarmup: 1
      MetricAggregationType: Maximum
      StepAdjustments:
        - {MetricIntervalUpperBound: -7.5, ScalingAdjustment: -8}
        - {MetricIntervalLowerBound: -7.5, MetricIntervalUpperBound: -3.5, ScalingAdjustment: -4}
        - {MetricIntervalLowerBound: -3.5, MetricIntervalUpperBound: -1.5, ScalingAdjustment: -2}
        - {MetricIntervalLowerBound: -1.5, MetricIntervalUpperBound: 0, ScalingAdjustment: -1}
        - {MetricIntervalLowerBound: 0, MetricIntervalUpperBound: 1.5, ScalingAdjustment: 1}
        - {MetricIntervalLowerBound: 1.5, MetricIntervalUpperBound: 2.5, ScalingAdjustment: 2}
        - {MetricIntervalLowerBound: 2.5, MetricIntervalUpperBound: 5.5, ScalingAdjustment: 3}
        - {MetricIntervalLowerBound: 5.5, MetricIntervalUpperBound: 11.5, ScalingAdjustment: 6}
        - {MetricIntervalLowerBound: 11.5, ScalingAdjustment: 12}
  # Two looks of three: a value that comes late does no harm.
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
  # As long as a worker takes to leave and another one to come: a shorter pause between queries costs no cache.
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
  # Least sizes by the clock. One is made after the other: EC2 Auto Scaling refuses those that are written at the same time
  # (TerraConstructs/base#127). The list of those before is there to make CloudFormation wait for them.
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

  # Hive metastore: a group of one whose address, and with a database of its own its data, outlive the node.
  MetastoreSlot:
    Type: AWS::EC2::NetworkInterface
    Condition: HasMetastoreSlot
    Properties: {SubnetId: {Ref: Subnet}, GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::Join: [",", {Ref: SecurityGroups}]}]]}]}}
  MetastoreVolume:
    Type: AWS::EC2::Volume
    Condition: HasMetastoreVolume
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: 20, VolumeType: gp3, Encrypted: true, KmsKeyId: {Ref: LastingKey}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  MetastoreNode:
    Type: AWS::EC2::LaunchTemplate
    Condition: RunsMetastore
    Properties:
      TagSpecifications: [{ResourceType: launch-template, Tags: [{Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]}]
      LaunchTemplateData:
        ImageId: {Ref: ImageId}
        InstanceType: {Ref: MetastoreInstanceType}
        KeyName: {Fn::If: [HasKeyName, {Ref: KeyName}, {Ref: AWS::NoValue}]}
        IamInstanceProfile: {Name: {Fn::If: [OwnProfile, {Ref: MetastoreProfile}, {Ref: IamInstanceProfile}]}}
        SecurityGroupIds: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::Join: [",", {Ref: SecurityGroups}]}]]}]}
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
                    metrics=${EnableCloudWatchMetrics}
                    session_manager=${SessionManager}
                    mirror=${PackageMirror}
                    metastore=${MetastoreType}
                    host=${ExternalMetastoreHost}
                    port=${ExternalMetastorePort}
                    user=${ExternalRdbmsMetastoreUserName}
                    database=${ExternalRdbmsMetastoreDatabaseName}
                    password_secret=${PasswordArn}
                    password_revision=${MetastoreSecretsRevision}
                    driver=${MySqlDownloadUrl}
                    driver_sha256=${MySqlDriverSha256}
                    root_mount=${AlluxioS3RootMount}
                    s3_endpoint=${S3Endpoint}
                    s3_access_key_secret=${S3AccessKeySecretArn}
                    s3_secret_key_secret=${S3SecretKeySecretArn}
                    node_secrets=${NodeSecretsArn}
                    revision=${SecretsRevision}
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

  # Apache Superset: a group of one whose address and data outlive the node.
  SupersetSlot:
    Type: AWS::EC2::NetworkInterface
    Condition: HasSupersetSlot
    Properties: {SubnetId: {Ref: Subnet}, GroupSet: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::Join: [",", {Ref: SecurityGroups}]}]]}]}}
  SupersetVolume:
    Type: AWS::EC2::Volume
    Condition: HasSupersetVolume
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties: {AvailabilityZone: {Ref: AvailabilityZone}, Size: 20, VolumeType: gp3, Encrypted: true, KmsKeyId: {Ref: LastingKey}, Tags: [{Key: starburst, Value: {Ref: AWS::StackId}}]}
  SupersetNode:
    Type: AWS::EC2::LaunchTemplate
    Condition: HasSuperset
    Properties:
      TagSpecifications: [{ResourceType: launch-template, Tags: [{Key: "starburst:cluster", Value: {Ref: AWS::StackName}}]}]
      LaunchTemplateData:
        ImageId: {Ref: SupersetImageId}
        InstanceType: {Ref: SupersetInstanceType}
        KeyName: {Fn::If: [HasKeyName, {Ref: KeyName}, {Ref: AWS::NoValue}]}
        IamInstanceProfile: {Name: {Fn::If: [OwnProfile, {Ref: SupersetProfile}, {Ref: IamInstanceProfile}]}}
        SecurityGroupIds: {Fn::Split: [",", {Fn::Join: [",", [{Ref: SecurityGroup}, {Fn::Join: [",", {Ref: SecurityGroups}]}]]}]}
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
                - Fn::Sub: |
                    role=superset
                    resource=Superset
                    stack=${AWS::StackName}
                    logs=${LogGroup}
                    metrics=${EnableCloudWatchMetrics}
                    session_manager=${SessionManager}
                    mirror=${PackageMirror}
                    superset_sha256=${SupersetPackageSha256}
                    port=${PrestoHttpPort}
                    metastore=${MetastoreType}
                    password_secret=${SupersetPassword}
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

  # What every node runs: its user data reads it by DescribeStackResource, and compares its digest. A handle that nobody waits
  # for makes nothing. Each version of the template has one of its own, with its number: while nodes are replaced, those of the
  # version before still find theirs.
  NodeScript4:
    Type: AWS::CloudFormation::WaitConditionHandle
    Metadata:
      Node: |
        #!/bin/bash
        # What every node of the cluster runs: `node.sh boot` once, at the end of the first boot; `node.sh watch` for as long as
        # the node lives, to drain it when its group lets it go.
        #
        # Its settings are in node.conf beside this file: one a line, NAME=VALUE, as the launch template of its role lists them.
        # Values are data: they are read, never evaluated. Secrets are named there by ARN and fetched when they are needed; none is
        # logged.
        set -Eeuo pipefail
        umask 022

        readonly HOME_DIR=/opt/starburst
        readonly DATA=/var/lib/starburst
        # Names of the settings of each role.
        declare -A NAMES=(
          [coordinator]='role resource stack logs metrics session_manager mirror count port version presto presto_sha256 alluxio alluxio_sha256 root_mount properties properties_secret s3_endpoint s3_access_key_secret s3_secret_key_secret node_secrets revision shared_secret metastore metastore_host metastore_port license license_sha256 exchange script script_sha256 configuration configuration_sha256 catalog_management catalog_secrets catalogs passwords passwords_revision https_port certificate certificate_revision'
          [metastore]='role resource stack logs metrics session_manager mirror metastore host port user database password_secret password_revision driver driver_sha256 root_mount s3_endpoint s3_access_key_secret s3_secret_key_secret node_secrets revision'
          [superset]='role resource stack logs metrics session_manager mirror superset_sha256 port metastore password_secret'
          [worker]='role resource stack logs metrics session_manager mirror count port version presto presto_sha256 alluxio alluxio_sha256 root_mount properties properties_secret s3_endpoint s3_access_key_secret s3_secret_key_secret node_secrets revision shared_secret metastore metastore_host metastore_port license license_sha256 exchange script script_sha256 configuration configuration_sha256 catalog_management catalog_secrets catalogs passwords passwords_revision storage storage_percent volume market'
        )
        declare -A CONF=()
        STEP=start TOKEN=''

        log() { printf '%s %s\n' "$(date -u +%FT%TZ)" "$*"; }

        # A URI as logs and tags may show it: without user, password and query.
        shown() { sed -E 's|://[^/]*@|://|; s|\?.*||' <<<"$1"; }

        # The address of the instance metadata service; requests need a token (IMDSv2).
        metadata() {
          local uri=http://169.254.169.254/latest/$1
          [[ -n $TOKEN ]] || new_token
          curl -sf -m 5 -H "X-aws-ec2-metadata-token: $TOKEN" "$uri" || {
            new_token
            curl -sf -m 5 -H "X-aws-ec2-metadata-token: $TOKEN" "$uri"
          }
        }

        # For the shell that calls it and those below; the watch renews it.
        new_token() {
          TOKEN=$(curl -sf -m 5 -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 900' http://169.254.169.254/latest/api/token)
          TOKEN_SINCE=$SECONDS
        }

        read_configuration() {
          local line names
          local -a settings
          mapfile -t settings <"$HOME_DIR/node.conf"
          names=${NAMES[${settings[0]#role=}]}
          for line in $names; do CONF[$line]=''; done
          # A value with a line break would be another setting: none is taken then but the three that the template itself writes,
          # and `boot` ends. Other control characters would do the same in files of the services.
          if [[ $(printf '%s\n' "${settings[@]%%=*}" | paste -sd ' ') != "$names" ]] ||
            grep -q '[[:cntrl:]]' "$HOME_DIR/node.conf"; then
            settings=("${settings[@]:0:3}")
          fi
          for line in "${settings[@]}"; do CONF[${line%%=*}]=${line#*=}; done
          new_token
          INSTANCE=$(metadata meta-data/instance-id)
          ADDRESS=$(metadata meta-data/local-ipv4)
          AWS_DEFAULT_REGION=$(metadata meta-data/placement/region)
          export AWS_DEFAULT_REGION AWS_RETRY_MODE=standard AWS_MAX_ATTEMPTS=10
          # A second and one attempt are the defaults: too little for a machine at work.
          export AWS_METADATA_SERVICE_TIMEOUT=5 AWS_METADATA_SERVICE_NUM_ATTEMPTS=5
        }

        # A short status on the node itself and on its console: the signal to CloudFormation carries no reason.
        status() {
          log "status: $1"
          echo "starburst: $1" >/dev/console || true
          tag starburst:status "$1"
        }

        # A tag of this instance, which the plugin reads: key and text.
        tag() {
          # In quotes a comma is not read as the beginning of a list.
          local text=${2//[\"\\]/}
          # A stack that goes takes EC2's endpoint away while nodes drain.
          timeout 30 aws ec2 create-tags --resources "$INSTANCE" --tags "Key=$1,Value=\"${text:0:256}\"" || true
        }

        # To a stack at rest a signal is refused: that is right for a node that its group launched between two operations.
        signal() {
          aws cloudformation signal-resource --stack-name "${CONF[stack]}" --logical-resource-id "${CONF[resource]}" \
            --unique-id "$INSTANCE" --status "$1" || { log "CloudFormation did not take the signal $1" && return 1; }
        }

        # Ends the boot. Below the script's own shell the reason is kept for that shell, which meets the failure next.
        fail() {
          local reason=$1 kept=$HOME_DIR/reason
          trap - ERR
          if [[ $BASHPID != "$$" ]]; then
            [[ -s $kept ]] || echo "$reason" >"$kept"
            exit 1
          fi
          [[ -s $kept ]] && reason=$(<"$kept")
          status "boot failed: $STEP: $reason"
          # Launched between two operations it is replaced, and not at once again and again.
          signal FAILURE || { sleep 120 && unhealthy; }
          # Its group lets it go: somebody has to answer the hook.
          watch_over || true
          exit 1
        }

        step() {
          STEP=$1
          log "step: $1"
        }

        retry() {
          local times=$1 pause=$2 i
          shift 2
          for ((i = 0; i < times; i++)); do
            "$@" && return 0
            sleep "$pause"
          done
          return 1
        }

        # Its group replaces it.
        unhealthy() {
          aws autoscaling set-instance-health --instance-id "$INSTANCE" --health-status Unhealthy ||
            log 'the group did not take that this node is unhealthy'
        }

        # Prints a secret. Its reference is an ARN, or ARN:KEY:STAGE:VERSION as in Amazon ECS. The second argument is the key to take
        # if the reference names none and the secret is a JSON object with that key, as those of Amazon RDS are.
        secret() {
          local key stage version text
          IFS=: read -r _ _ _ _ _ _ _ key stage version <<<"$1"
          text=$(aws secretsmanager get-secret-value --secret-id "$(cut -d : -f -7 <<<"$1")" ${stage:+"--version-stage=$stage"} \
            ${version:+"--version-id=$version"} --query SecretString --output text) || return
          [[ -n $key${2:-} ]] || { printf '%s\n' "$text" && return; }
          printf %s "$text" | python3 -X utf8 -c 'import json, sys
        named, usual = sys.argv[1:]
        text = sys.stdin.read()
        try: value = json.loads(text)[named or usual]
        except (ValueError, KeyError, TypeError): value = sys.exit(f"the secret has no key {named}") if named else text
        print(value if isinstance(value, str) else json.dumps(value))' "$key" "${2:-}"
        }

        # Lets a service's user read files that stay root's. Root writes nothing where that user could have put a link.
        readable_by() {
          chown -R "root:$(id -g "$1")" "$2"
          chmod -R g=rX,o= "$2"
        }

        # The user's own: configuration folder and bootstrap script.

        user_configuration() {
          local etc=$1 own=$HOME_DIR/configuration input=presto.${CONF[role]}Configuration
          [[ -n ${CONF[configuration]} ]] || return 0
          cp "$etc/access-control.properties" "$own.access" 2>/dev/null || true
          fetch "${CONF[configuration]}" "$own.zip" "${CONF[configuration_sha256]}"
          unzip -q -o "$own.zip" -d "$own" || fail "$input: ${CONF[configuration]} is no zip archive"
          [[ -d $own/etc ]] || fail "$input: ${CONF[configuration]} has no etc/ at its top"
          leave_out_computed "$own/etc"
          merge "$own/etc" "$etc"
          # The watch of the node asks over HTTP on its loopback address; a worker that leaves needs its permission.
          ! grep -qE '^ *http-server\.http\.enabled *= *false' "$etc/config.properties" ||
            fail "$input sets http-server.http.enabled=false, and over HTTP the node is watched"
          grep -qxF "http-server.http.port=${CONF[port]}" "$etc/config.properties" ||
            fail "$input sets http-server.http.port: set presto.httpPort instead"
          if [[ -e "$own.access" ]] && { ! cmp -s "$own.access" "$etc/access-control.properties" ||
            grep -q '^ *access-control.config-files' "$etc/config.properties"; }; then
            fail "$input sets access control, which permits draining: it belongs to presto.coordinatorConfiguration"
          fi
        }

        # The folder of a single Trino sets properties that differ from node to node. The preview names them too.
        # A discovery URI with HTTPS stays: it is part of TLS between nodes.
        leave_out_computed() {
          local file names='coordinator|discovery\.uri|discovery-server\.enabled|node\.(id|data-dir|internal-address)'
          for file in "$1"/{config,node}.properties; do
            [[ ! -e $file ]] || sed -Ei "/https:/b; /^\s*($names)[=:[:space:]]/d" "$file"
          done
        }

        # Java does not start without the file of an agent. Called after the bootstrap script, which may install it.
        leave_out_missing_agents() {
          local line
          while IFS= read -r line || [[ -n $line ]]; do
            if [[ $line =~ ^\ *-(agentpath|javaagent):(/[^=[:space:]]*) && ! -e ${BASH_REMATCH[2]} ]]; then
              log "jvm.config: the agent ${BASH_REMATCH[2]} does not exist and is left out" >&2
            else
              printf '%s\n' "$line"
            fi
          done <"$1" >"$HOME_DIR/jvm.config"
          cat "$HOME_DIR/jvm.config" >"$1"
          rm "$HOME_DIR/jvm.config"
        }

        # Properties of the user come after ours, key by key; lines of jvm.config are added; other files replace.
        merge() {
          local from=$1 to=$2 file name
          while IFS= read -r -d '' file; do
            name=${file#"$from"/}
            mkdir -p "$(dirname "$to/$name")"
            case $name in
              jvm.config) cat "$file" >>"$to/$name" ;;
              *.properties)
                touch "$to/$name"
                awk -F' *= *' 'NR == FNR { own[$1]; print; next } !($1 in own)' "$file" "$to/$name" >"$to/$name.new"
                mv "$to/$name.new" "$to/$name"
                ;;
              *) cp "$file" "$to/$name" ;;
            esac
          done < <(find "$from" -type f -print0)
        }

        # It may hold passwords: nobody else on the machine reads it, and it does not stay.
        user_script() {
          local own=$HOME_DIR/user-script.sh
          [[ -n ${CONF[script]} ]] || return 0
          (umask 077 && input=presto.bootstrapScript fetch "${CONF[script]}" "$own" "${CONF[script_sha256]}")
          bash "$own" "${CONF[role]}" || fail "presto.bootstrapScript ended with status $?"
          rm "$own"
        }

        # Packages: fetching with a checksum, unpacking, system packages, Java.

        # Fetches URI to FILE and compares the checksum where one is given. With a mirror, a public URI is looked up there by
        # its last segment, and the mirror's SHA256SUMS counts only if no checksum is given. The caller names the input in `input`.
        fetch() {
          local uri=$1 file=$2 sha256=${3:-} mirror=${CONF[mirror]:-}
          if [[ -n $mirror && $uri != s3://* ]]; then
            uri="${mirror%/}/${uri##*/}"
            if [[ -z $sha256 ]]; then
              [[ -s $HOME_DIR/SHA256SUMS ]] || aws s3 cp --quiet "${mirror%/}/SHA256SUMS" "$HOME_DIR/SHA256SUMS"
              sha256=$(awk -v name="${uri##*/}" '$2 == name { print $1 }' "$HOME_DIR/SHA256SUMS")
            fi
            [[ -n $sha256 ]] || fail "the mirror has no checksum of ${uri##*/}"
          fi
          log "fetching $(shown "$uri")"
          case $uri in
            s3://*) retry 10 15 aws s3 cp --quiet "$uri" "$file" || unread "$uri" "$file" ;;
            # Six repetitions take a minute; a download that stands still for as long is begun anew.
            *) curl -sSfL --connect-timeout 20 --speed-time 60 --retry 6 --retry-all-errors -o "$file" "$uri" || unread "$uri" "$file" ;;
          esac
          if [[ -n $sha256 ]]; then
            echo "$sha256  $file" | sha256sum --check --status ||
              fail "${input:-packages.mirrorUri}: $(basename "$(shown "$uri")") has another checksum than ${sha256:0:12}..."
          fi
          is_as_uploaded "$uri" "$file" || fail "${input:-}: ${uri##*/} was changed in the bucket after its upload"
        }

        # The plugin names an upload by a digest: the first half of the SHA-256 of its length, in eight bytes, and its content.
        is_as_uploaded() {
          [[ $1 =~ ^s3://[^/]+/starburst/[^/]+/[A-Za-z]+-([0-9a-f]{32})\.(zip|sh)$ ]] || return 0
          python3 -c 'import hashlib, sys
        content = sys.stdin.buffer.read()
        sys.exit(hashlib.sha256(len(content).to_bytes(8, "big") + content).hexdigest()[:32] != sys.argv[1])' "${BASH_REMATCH[1]}" <"$2"
        }

        # Ends the boot: a file could not be fetched or unpacked.
        unread() {
          local free
          free=$(df -BM --output=avail "$(dirname "$2")" | awk 'NR == 2 { print int($1) }')
          ((free >= 64)) || fail "the disk is full: $(basename "$(shown "$1")") does not fit; raise ec2.rootVolume.sizeGiB"
          fail "${input:-packages.mirrorUri}: $(shown "$1") cannot be read"
        }

        # A package below TARGET, without its top folder: the one of the user, or the usual one, both as URI and SHA-256. What the
        # image holds is taken, unless another package is asked for.
        unpack() {
          local target=$1 asked=$2 uri=$2 sha256=$3 file
          [[ -n $asked ]] || uri=$4 sha256=$5
          [[ $uri != "$4" ]] || sha256=${sha256:-$5}
          if [[ -d $target ]]; then
            [[ -z $asked || $(cat "$target/.package" 2>/dev/null) == "$uri" ]] && return 0
            rm -rf "$target"
          fi
          # On the disk: /tmp is memory.
          file=$HOME_DIR/${uri##*/}
          fetch "$uri" "$file" "$sha256"
          mkdir -p "$target"
          # Root's own, so that the service cannot change its programs.
          tar -xf "$file" -C "$target" --strip-components=1 --no-same-owner || unread "$uri" "$target"
          echo "$uri" >"$target/.package"
          rm -f "$file"
        }

        packages() {
          retry 10 15 dnf -y -q install "$@" || fail "the system packages $* cannot be installed"
        }

        # Where a Java of Amazon Linux lies.
        java_home() {
          local home
          for home in /usr/lib/jvm/java-"$1"-amazon-corretto*; do
            [[ -x $home/bin/java ]] && echo "$home" && return 0
          done
          fail "Java $1 is not below /usr/lib/jvm"
        }

        # Services of systemd.

        # A service of systemd: name, user, command, and variables of its environment, which is not this script's. What it prints
        # goes to a file: the log agent reads no journal.
        service() {
          local name=$1 user=$2 command=$3 variable
          shift 3
          cat >"/etc/systemd/system/$name.service" <<UNIT
        [Unit]
        After=network-online.target
        [Service]
        User=$user
        ExecStart=$command
        StandardOutput=append:/var/log/starburst/$name.log
        $(for variable in "$@"; do echo "Environment=$variable"; done)
        Restart=on-failure
        RestartSec=10
        LimitNOFILE=131072
        [Install]
        WantedBy=multi-user.target
        UNIT
          systemctl daemon-reload
          # Not enabled: a machine that starts again lacks its volumes, is seen to be without its services, and is replaced.
          systemctl restart "$name"
        }

        # What stays and looks after the node.
        watch_over() {
          service starburst-watch root "/bin/bash $HOME_DIR/node.sh watch"
          systemctl enable starburst-watch
        }

        # Slots of the stack: interfaces and volumes that outlive a node, found by tag, told apart by id.

        # The group that the node belongs to, and the slots in the tag of that group: interface and volume of each.
        # Asked of Auto Scaling alone: its endpoint stays until the groups are gone, other than EC2's.
        group() { of_group "${CONF[resource]}" "[?Instances[?InstanceId=='$INSTANCE']].AutoScalingGroupName"; }

        slots() {
          aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names "$1" --output text \
            --query "AutoScalingGroups[0].Tags[?Key=='starburst:slots'].Value"
        }

        # What a query finds in a group of the stack. The `aws` command applies it to each page, and AWS may send empty pages:
        # so the query has to give a list.
        of_group() {
          timeout "${LIMIT:-300}" aws autoscaling describe-auto-scaling-groups --output text --query "AutoScalingGroups$2" --filters \
            "Name=tag:aws:cloudformation:stack-name,Values=${CONF[stack]}" "Name=tag:aws:cloudformation:logical-id,Values=$1" | sed '/^$/d'
        }

        slots_of() { of_group "$1" "[].Tags[]|[?Key=='starburst:slots'].Value"; }

        # Lines for these slots, in their order: interface, its own address, its other address or None.
        interfaces() {
          local part ids=()
          for part in ${1//,/ }; do
            [[ $part == eni-* ]] && ids+=("$part")
          done
          ((${#ids[@]} > 0)) || return 0
          aws ec2 describe-network-interfaces --network-interface-ids "${ids[@]}" --output text --query \
            "NetworkInterfaces[].[NetworkInterfaceId,PrivateIpAddress,PrivateIpAddresses[?Primary==\`false\`].PrivateIpAddress|[0]]" |
            sort -k 1,1 >"$HOME_DIR/interfaces"
          for part in "${ids[@]}"; do grep "^$part" "$HOME_DIR/interfaces"; done
        }

        # Own addresses of these slots, with commas between them.
        addresses() { interfaces "$1" | awk '{ printf "%s%s", sep, $2; sep = "," }'; }

        # The address of the cluster's clients is the second one of whichever coordinator's slot: it never leaves the slots.
        client_address() { interfaces "$1" | awk '$3 != "None" { print $3; exit }'; }

        # Takes the first slot whose interface can be attached; a slot that another node holds is refused by EC2.
        take_slot() {
          local list=$1 i
          local -a parts
          IFS=',' read -r -a parts <<<"$list"
          for ((i = 0; i + 1 < ${#parts[@]}; i += 2)); do
            [[ ${parts[i]} == eni-* ]] || continue
            aws ec2 attach-network-interface --instance-id "$INSTANCE" --device-index 1 \
              --network-interface-id "${parts[i]}" >/dev/null 2>&1 || continue
            SLOT=${parts[i]}
            retry 10 3 own_address || fail "the slot $SLOT has no address"
            [[ ${parts[i + 1]} != vol-* ]] || mount_volume "${parts[i + 1]}"
            printf '%s\n' "$SLOT" "$ADDRESS" "$((i / 2))" >"$HOME_DIR/slot"
            log "took slot $SLOT with address $ADDRESS"
            return 0
          done
          return 1
        }

        own_address() {
          ADDRESS=$(addresses "$SLOT")
          [[ -n $ADDRESS ]]
        }

        mount_volume() {
          retry 20 6 aws ec2 attach-volume --instance-id "$INSTANCE" --volume-id "$1" --device /dev/sdj >/dev/null ||
            fail "volume $1 cannot be attached"
          mount_disk "$DATA" "$(volume_id "$1")" /dev/xvdj
        }

        # Types on Nitro show a volume by its id, which is its serial number; those on Xen by the letter that it was attached with.
        volume_id() { echo "/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${1/-/}"; }

        # The first of these paths that is there.
        present() {
          local path
          for path in "$@"; do [[ ! -e $path ]] || { echo "$path" && return 0; }; done
          return 1
        }

        # Mounts at FOLDER the disk that appears under one of the other names. A file system is made once. Called where a failing
        # command does not end the script.
        mount_disk() {
          local folder=$1 device
          shift
          device=$(retry 30 2 present "$@") || fail "the disk $1 does not appear"
          blkid "$device" >/dev/null || mkfs -t xfs -q "$device" || fail "the disk $device cannot be formatted"
          mkdir -p "$folder"
          mountpoint -q "$folder" || mount "$device" "$folder" || fail "the disk $device cannot be mounted"
        }

        # Disks of a worker beside the root's, with a folder for Alluxio on each: its own volume at /data, or the instance's own
        # at /data, /data1 and so on.
        data_disks() {
          local device volume number=''
          DISKS=''
          if [[ ${CONF[volume]} == yes ]]; then
            volume=$(aws ec2 describe-instances --instance-ids "$INSTANCE" --output text --query \
              "Reservations[0].Instances[0].BlockDeviceMappings[?DeviceName=='/dev/sdf'].Ebs.VolumeId")
            mount_disk /data "$(volume_id "$volume")" /dev/xvdf
            DISKS=/data/alluxio
          elif [[ ${CONF[storage]} == instanceStore ]]; then
            for device in $(readlink -f /dev/disk/by-id/nvme-Amazon_EC2_NVMe_Instance_Storage_AWS* | sort -u); do
              [[ -e $device ]] || fail "the instance type has no disks of its own: alluxio.workerStorage.medium cannot be instanceStore"
              mount_disk "/data$number" "$device"
              DISKS+=${DISKS:+,}/data$number/alluxio
              number=$((number + 1))
            done
          fi
          for device in ${DISKS//,/ }; do install -d -o presto "$device"; done
          [[ -z $DISKS ]] || chown presto /data
        }

        # The one address of the cluster's clients: it moves between the coordinators' slots, and only there.

        # Whether EC2 sends what is addressed to the clients' address to this node: 0 for yes, 1 for no, 2 where nobody says. The
        # metadata service knows it, for no call.
        holds_clients() {
          local held
          [[ $CLIENT != "$ADDRESS" ]] || return 1
          held=$(metadata "meta-data/network/interfaces/macs/$(<"/sys/class/net/$(slot_device)/address")/local-ipv4s") || return 2
          ! grep -qxF "$CLIENT" <<<"$held" || return 0
          grep -qxF "$ADDRESS" <<<"$held" || return 2
          return 1
        }

        # The device of the slot's interface, which appears a moment after it was attached.
        slot_device() {
          retry 15 2 has_address "$ADDRESS" || log "the address $ADDRESS of the slot does not appear"
          ip -o -4 address | awk -v own="$ADDRESS/" 'index($4, own) == 1 { print $2; exit }'
        }

        has_address() { ip -o -4 address | grep -qF " $1/"; }

        # The system answers for the address. What it sends with it leaves through the slot: EC2 drops it on any other interface.
        answer_clients() {
          local device gateway network
          ! has_address "$CLIENT" || return 0
          device=$(slot_device)
          network=$(ip -4 route show dev "$device" scope link | awk '{ print $1; exit }')
          gateway=$(ip -4 route show default | awk '{ print $3; exit }')
          ip route replace "$network" dev "$device" table 77
          [[ -z $gateway ]] || ip route replace default via "$gateway" dev "$device" table 77
          ip rule show | grep -q 'lookup 77' || ip rule add from "$CLIENT" lookup 77
          ip address replace "$CLIENT/32" dev "$device"
          log 'this coordinator is active'
        }

        # Another coordinator holds the address now. What runs here was cut off from its clients.
        leave_clients() {
          ip address del "$CLIENT/32" dev "$(slot_device)" || true
          systemctl restart presto
          log 'this coordinator is a standby'
        }

        # Whether EC2 agrees with instance metadata that the address is gone. Metadata lags after the address was taken. EC2's own
        # answer can too, so for two minutes it counts only if it names a third slot.
        lost_clients() {
          local slot
          slot=$(clients_slot)
          [[ $slot != *"$SLOT"* ]] && { ((SECONDS >= SETTLED)) || [[ -n $slot && $slot != "$HOLDER" ]]; }
        }

        # One look of a coordinator, every few seconds. A standby that meets silence for half a minute takes the address: a large heap
        # that is collected is silent for many seconds, too. Those in higher slots wait longer, and begin anew where another one was
        # faster.
        look_after_clients() {
          local held=0
          holds_clients || held=$?
          if ((held == 0)); then
            SILENT=0
            answer_clients
          elif ((held == 1)) && has_address "$CLIENT"; then
            ! lost_clients || leave_clients
          elif ((held == 2)) || presto_answers "$CLIENT" 2 || ! presto_answers; then
            SILENT=0
          elif ((SILENT == 0)); then
            SILENT=$SECONDS HOLDER=$(clients_slot)
          elif ((SECONDS - SILENT >= 30 + 5 * SLOT_NUMBER)); then
            SILENT=0
            [[ $(clients_slot) == "$HOLDER" ]] || return 0
            log 'the active coordinator is silent: taking its address'
            aws ec2 assign-private-ip-addresses --network-interface-id "$SLOT" --private-ip-addresses "$CLIENT" \
              --allow-reassignment >/dev/null && SETTLED=$((SECONDS + 120)) && answer_clients
          fi
        }

        # The slot that holds the address now.
        clients_slot() {
          timeout 30 aws ec2 describe-network-interfaces --filters "Name=addresses.private-ip-address,Values=$CLIENT" --output text \
            --query 'NetworkInterfaces[].NetworkInterfaceId'
        }

        # How the memory of a node is shared out.

        # Memory in MiB by part: an eighth and 1 GiB stay free, Alluxio and its S3 interface take their shares, the cache of a
        # worker the asked one, Presto's heap the rest.
        memory() {
          local total
          total=$(awk '/MemTotal/ { print int($2 / 1024) }' /proc/meminfo)
          CACHE=0
          if [[ ${CONF[role]} == worker && ${CONF[storage]} == memory ]]; then
            CACHE=$((total * ${CONF[storage_percent]:-33} / 100))
          fi
          ALLUXIO_HEAP=$((total / 16 + 512))
          PROXY_HEAP=$((total / 32 + 128))
          HEAP=$((total - total / 8 - 1024 - CACHE - ALLUXIO_HEAP - PROXY_HEAP))
          ((HEAP >= 1024)) || fail "$total MiB of memory leave $HEAP MiB for Presto, which needs 1024: choose a larger instance type or a smaller alluxio.workerStorage.percent"
        }

        # Alluxio: configuration, journal, master or worker, and the S3 interface through which Presto reads.

        # How every part of Alluxio is started, but for the class: its own scripts are not in every package. Java 17 opens its
        # packages only when told. What it writes lies beside its programs, which are root's.
        alluxio_java() {
          local home=$HOME_DIR/alluxio opens
          printf '%s ' "$(java_home 17)/bin/java" "-Xmx$1m" "-Dalluxio.home=$home" "-Dalluxio.conf.dir=$home/conf" \
            "-Dalluxio.logs.dir=$HOME_DIR/logs" "-Dalluxio.work.dir=$HOME_DIR/work" -Dalluxio.logger.type=Console
          for opens in java.lang java.nio java.util sun.nio.ch; do
            printf -- '--add-opens=java.base/%s=ALL-UNNAMED ' "$opens"
          done
          printf -- '-cp %s' "$home/conf:$home/assembly/*"
        }

        configure_alluxio() {
          local conf=$HOME_DIR/alluxio/conf/alluxio-site.properties lines='' pair folder
          folder=${CONF[root_mount]#s3://*/} folder=${folder%/}
          umask 077
          {
            echo "alluxio.master.hostname=$([[ ${CONF[role]} == coordinator ]] && echo "$ADDRESS" || echo "${MASTERS%%,*}")"
            echo "alluxio.master.mount.table.root.ufs=${CONF[root_mount]}"
            # A file goes to S3 in one request, which may have this size. Alluxio 2.9.4 can end the threads that send parts, and
            # writes nothing more (github.com/Alluxio/alluxio/issues/18643).
            printf 'alluxio.underfs.s3.%s\n' inherit.acl=false streaming.upload.{enabled=true,partition.size=5GB}
            echo 'alluxio.user.file.writetype.default=CACHE_THROUGH'
            echo 'alluxio.security.authorization.permission.enabled=false'
            # A worker that leaves waits so long, until clients have heard of it; two minutes are the default.
            echo 'alluxio.user.worker.list.refresh.interval=20s'
            # It asks a server of Alluxio's makers for newer versions, and tells it about the cluster.
            echo 'alluxio.master.update.check.enabled=false'
            # Its web ports ask nobody for a login, and would show what is in every file.
            echo 'alluxio.web.file.info.enabled=false'
            echo "alluxio.master.journal.folder=$DATA/journal"
            echo "alluxio.master.embedded.journal.addresses=${MASTERS//,/:19200,}:19200"
            echo "alluxio.master.rpc.addresses=${MASTERS//,/:19998,}:19998"
            echo 'alluxio.master.daily.backup.enabled=true'
            # A path in the bucket: the nodes may write below the root mount alone.
            echo "alluxio.master.backup.directory=/${folder:+$folder/}alluxio_backups"
            # A file on its way to S3 waits there in full; /tmp is memory.
            echo "alluxio.tmp.dirs=$HOME_DIR/tmp"
            # What other programs write under the root mount is seen after so long.
            echo 'alluxio.user.file.metadata.sync.interval=1min'
            printf 'alluxio.proxy.web.%s=127.0.0.1\n' hostname bind.host
            [[ ${CONF[role]} != worker ]] || worker_storage
            # Without it Alluxio reads S3 over plain HTTP.
            [[ ${CONF[s3_endpoint]} == http://* ]] || echo 'alluxio.underfs.s3.secure.http.enabled=true'
            if [[ -z ${CONF[s3_endpoint]} ]]; then
              # Without it S3 is asked in another region first, which a private subnet does not reach.
              echo "alluxio.underfs.s3.region=$AWS_DEFAULT_REGION"
            else
              echo "alluxio.underfs.s3.endpoint=${CONF[s3_endpoint]}"
              [[ ${CONF[s3_endpoint]} == *.amazonaws.com* ]] || echo 'alluxio.underfs.s3.disable.dns.buckets=true'
            fi
            secret_properties
          } >"$conf"
          # The user's own properties come last: they win.
          IFS=',' read -r -a lines <<<"${CONF[properties]}"
          for pair in "${lines[@]}"; do echo "$pair" >>"$conf"; done
          [[ -z ${CONF[passwords]} ]] || secret "${CONF[passwords]}" | sed 1d | tr ',' '\n' >>"$conf"
          readable_by presto "$conf"
          umask 022
          # A line for each request, thousands in a second, would go to the log group.
          echo 'log4j.logger.alluxio.web.ProxyWebServer=WARN' >>"${conf%/*}/log4j.properties"
          # Where Presto's client of Alluxio looks for it.
          ln -sfn "${conf%/*}" /etc/alluxio
        }

        # Where a worker keeps its cache.
        worker_storage() {
          local alias=MEM path=/mnt/ramdisk size="${CACHE}MB" commas
          if [[ ${CONF[storage]} != memory ]]; then
            alias=SSD path=$DISKS
            size=$(df -BM --output=avail "${path%%,*}" | awk -v p="${CONF[storage_percent]:-90}" 'NR == 2 { print int($1 * p / 100) "MB" }')
            # One size for each folder.
            commas=${path//[^,]/},
            size=${commas//,/"$size",}
          fi
          printf 'alluxio.worker.tieredstore.%s\n' "level0.alias=$alias" "level0.dirs.path=$path" "level0.dirs.quota=${size%,}"
          echo "alluxio.worker.hostname=$ADDRESS"
        }

        # S3_ACCESS and S3_SECRET, empty for the credentials of the instance. The stack's own secret holds three lines: both keys
        # and secret properties of Alluxio; the user's secrets stand alone.
        s3_keys() {
          local own=''
          [[ -z ${CONF[node_secrets]} ]] || own=$(secret "${CONF[node_secrets]}")
          { read -r S3_ACCESS; read -r S3_SECRET; read -r PROPERTIES; } <<<"$own" || true
          [[ -z ${CONF[s3_access_key_secret]} ]] || S3_ACCESS=$(secret "${CONF[s3_access_key_secret]}")
          [[ -z ${CONF[s3_secret_key_secret]} ]] || S3_SECRET=$(secret "${CONF[s3_secret_key_secret]}")
        }

        secret_properties() {
          s3_keys
          [[ -z $S3_ACCESS ]] || printf 's3a.accessKeyId=%s\ns3a.secretKey=%s\n' "$S3_ACCESS" "$S3_SECRET"
          [[ -z $PROPERTIES ]] || tr ',' '\n' <<<"$PROPERTIES"
          if [[ -n ${CONF[properties_secret]} ]]; then
            secret "${CONF[properties_secret]}" | python3 -c 'import json, sys
        for name, value in json.load(sys.stdin).items(): print(f"{name}={value}")'
          fi
        }

        # An entry of the journal is never formatted over, unless another root mount makes all of them wrong.
        format_journal() {
          local -a format
          if [[ $(cat "$DATA/root_mount" 2>/dev/null) != "${CONF[root_mount]}" ]]; then
            rm -rf "$DATA/journal"
            install -d -o presto "$DATA/journal"
          fi
          read -r -a format <<<"$1 alluxio.cli.Format MASTER"
          [[ -n $(ls -A "$DATA/journal") ]] || runuser -u presto -- "${format[@]}"
          echo "${CONF[root_mount]}" >"$DATA/root_mount"
        }

        # The root mount a second time, under its name in S3, so that the S3 interface finds s3://BUCKET/DIR at /BUCKET/DIR and
        # a table keeps its location. Alluxio refuses one URI inside another, but tells s3: from s3a:.
        mount_by_name() {
          local uri=${CONF[root_mount]%/} path java
          path=/${uri#s3://}
          read -r -a java <<<"runuser -u presto -- $(alluxio_java 256)"
          named() { "${java[@]}" alluxio.cli.fs.FileSystemShell mount | grep -qE "^s3a://.* on +$path/? "; }
          named && return 0
          # The folder above is Alluxio's alone: nothing of it is written to S3.
          [[ $path != /*/* ]] || "${java[@]}" -Dalluxio.user.file.writetype.default=MUST_CACHE \
            alluxio.cli.fs.FileSystemShell mkdir "${path%/*}" || true
          "${java[@]}" alluxio.cli.fs.FileSystemShell mount --shared "$path" "s3a://${uri#s3://}/" || named
        }

        start_alluxio() {
          local command
          mkdir -p "$DATA/journal" "$HOME_DIR"/{logs,tmp,work}
          chown -R presto "$DATA/journal" "$HOME_DIR"/{logs,tmp,work}
          command=$(alluxio_java "$ALLUXIO_HEAP")
          step 'starting Alluxio'
          if [[ ${CONF[role]} == coordinator ]]; then
            format_journal "$command"
            service alluxio presto "$command alluxio.master.AlluxioMaster"
            retry 60 5 masters_answer || fail 'the Alluxio masters have no leader, or this one is not among them'
            retry 5 10 mount_by_name || fail "${CONF[root_mount]} cannot be mounted in Alluxio a second time"
          else
            mkdir -p /mnt/ramdisk && { mountpoint -q /mnt/ramdisk || mount -t tmpfs -o "size=${CACHE}M" tmpfs /mnt/ramdisk; }
            chown presto /mnt/ramdisk
            service alluxio presto "$command alluxio.worker.AlluxioWorker"
            retry 120 5 alluxio_answers "$ADDRESS:30000" worker || fail 'the Alluxio worker does not answer'
          fi
          service alluxio-proxy presto "$(alluxio_java "$PROXY_HEAP") alluxio.proxy.AlluxioProxy"
        }

        # Aborts uploads that began more than so many seconds ago, which removes their parts from the table's folder. Alluxio's own
        # cleaner forgets an upload with the node that began it. Alluxio writes local time, although with a Z.
        abort_uploads() {
          local bucket=${CONF[root_mount]#s3://}
          timeout 1800 python3 - "http://127.0.0.1:39999/api/v1/s3/${bucket%%/*}" "$1" <<'PYTHON'
        import sys, time, urllib.parse, urllib.request as web, xml.etree.ElementTree as xml
        bucket, age = sys.argv[1:]
        def ask(method, path):
            user = {'Authorization': 'AWS4-HMAC-SHA256 Credential=presto/'}
            return web.urlopen(web.Request(bucket + path, headers=user, method=method), timeout=60)
        for upload in xml.parse(ask('GET', '?uploads')).iter('Upload'):
            key, number = (urllib.parse.quote(upload.findtext(name)) for name in ('Key', 'UploadId'))
            if time.time() - time.mktime(time.strptime(upload.findtext('Initiated')[:19], '%Y-%m-%dT%H:%M:%S')) < int(age): continue
            try:
                ask('DELETE', f'/{key}?uploadId={number}')
                print(f'aborted the abandoned upload of {key}')
            except OSError as error: print(f'the abandoned upload of {key} stays: {error}')
        PYTHON
        }

        # Only the leader answers over HTTP; the others take part in the journal.
        masters_answer() {
          local master
          listens "$ADDRESS" 19200 || return 1
          for master in ${MASTERS//,/ }; do
            alluxio_answers "$master:19999" master && return 0
          done
          return 1
        }

        alluxio_answers() { curl -sf -m 5 "http://$1/api/v1/$2/info" >/dev/null; }

        # Presto: the distribution that the package holds, its configuration, start, health, registration.

        # What a release of Trino needs: JAVA; LISTED, the resource that lists the workers; SIGNED, how the tokens between nodes are
        # signed; FILES, the file systems of the catalog `hive`; SUM, the SHA-256 of its package if it is known.
        release() {
          local from java listed signed sum files
          while read -r from java listed signed sum files; do
            ((from <= $1)) || break
            JAVA=$java LISTED=$listed SIGNED=$signed FILES=$files SUM=''
            ((from < $1)) || SUM=${sum#-}
          done <<'TABLE'
        426 21 node sha256 -
        447 25 node sha256 -
        458 25 node sha256 - hadoop
        464 25 node sha256 - alluxio native-s3
        477 25 announce sha256 - alluxio native-s3
        480 25 announce hkdf - alluxio native-s3
        482 25 announce hkdf - native-s3
        483 25 announce hkdf 4f3978428f26f36398c94b85a3e03b5301394919c8a4271b497b0fcd1698d0cb native-s3
        484 25 announce hkdf 4b2d05f2e52fcc156b2f137cabc886353e5dde782d12bf71e290ffc13463b81a native-s3
        TABLE
        }

        # What the package is: DISTRIBUTION trino, prestosql (also Starburst before its release 354) or prestodb; MAJOR its
        # number; HEADER the beginning of its own HTTP headers; and what `release` says.
        distribution() {
          local jar release
          for jar in "$HOME_DIR"/presto/lib/*trino-main-[0-9]*.jar "$HOME_DIR"/presto/lib/presto-main-[0-9]*.jar; do
            [[ -e $jar ]] || continue
            release=${jar##*-main-}
            MAJOR=${release%%[-.]*} DISTRIBUTION=prestosql HEADER=Presto JAVA=17 LISTED=node SIGNED=sha256 FILES=''
            [[ $release != 0.* ]] || DISTRIBUTION=prestodb JAVA=11
            [[ $jar != *trino-main-* ]] || DISTRIBUTION=trino HEADER=Trino
            [[ $DISTRIBUTION != trino ]] || release "$MAJOR"
            log "the package holds $DISTRIBUTION ${release%.jar}"
            return 0
          done
          fail 'presto.packageUri is no package of Trino, Starburst, PrestoSQL or PrestoDB'
        }

        configure_presto() {
          local etc=$HOME_DIR/presto/etc opens
          # Not where the journal is: that outlives the node, and with it Presto's record of a process that runs.
          mkdir -p "$etc/catalog" "$HOME_DIR/data"
          printf 'node.environment=cluster\nnode.id=%s\nnode.internal-address=%s\nnode.data-dir=%s\n' \
            "$INSTANCE" "$ADDRESS" "$HOME_DIR/data" >"$etc/node.properties"
          {
            # Those that Trino's deployment page recommends: without the limits a hot method is compiled anew for days.
            printf -- '-%s\n' server "Xmx${HEAP}M" XX:+UseG1GC XX:G1HeapRegionSize=32M XX:+ExplicitGCInvokesConcurrent \
              XX:+ExitOnOutOfMemoryError XX:ReservedCodeCacheSize=512M XX:PerMethodRecompilationCutoff=10000 \
              XX:PerBytecodeRecompilationCutoff=10000 Djdk.attach.allowAttachSelf=true Djdk.nio.maxCachedBufferSize=2000000
            # Newer releases do not start without it.
            ((JAVA < 25)) || echo --add-modules=jdk.incubator.vector
            if [[ $DISTRIBUTION == prestosql ]]; then
              for opens in java.lang java.nio java.util sun.nio.ch; do echo "--add-opens=java.base/$opens=ALL-UNNAMED"; done
            fi
          } >"$etc/jvm.config"
          umask 077
          general >"$etc/config.properties"
          if [[ ${CONF[role]} == coordinator ]]; then of_coordinator; else of_worker; fi
          first_catalogs "$etc"
          [[ -z ${CONF[exchange]} ]] || tolerate_faults "$etc"
          if [[ -n ${CONF[license]} ]]; then
            input=presto.licenseUri fetch "${CONF[license]}" "$etc/starburstdata.license" "${CONF[license_sha256]}"
          fi
          user_configuration "$etc"
          if [[ ${CONF[role]} == coordinator ]]; then
            user_of_metrics "$etc"
            [[ ${CONF[catalog_management]} != dynamic ]] || keep_catalogs "$etc"
          fi
          umask 022
          readable_by presto "$etc"
          # Trino stores the catalogs that it makes while it runs.
          chown -R presto "$etc/catalog" "$HOME_DIR/data"
        }

        # Where Trino asks for passwords, it refuses the requests for metrics, too, unless they have a user of their own. Not with
        # access rules of the user's: those may deny that user, and with it the workers, which ask whether they are registered.
        user_of_metrics() {
          local file=$1/config.properties
          [[ ${CONF[metrics]} == yes && -n ${CONF[certificate]} && ! -e $1/access-control.properties ]] || return 0
          grep -q '^ *http-server.authentication.type' "$file" || return 0
          grep -qE '^ *(management.user|access-control.config-files) *=' "$file" || echo management.user=metrics >>"$file"
        }

        # Who may create a catalog may send the secrets of others to a server of his own. So nobody may, whatever else the user's rules
        # or, without any, Trino's allow: the first rule is for this node itself, whose queries nobody sees. A request must pass all
        # access controls, so what is allowed here is left to the others.
        keep_catalogs() {
          local etc=$1 file=$1/config.properties rules=$1/catalog-rules.properties
          echo '{"catalogs": [{"user": "(?!)", "allow": "owner"}, {"allow": "all"}], "system_information": [{"allow": ["read", "write"]}],
        "functions": [{"privileges": ["OWNERSHIP", "EXECUTE", "GRANT_EXECUTE"]}], "procedures": [{"privileges": ["EXECUTE", "GRANT_EXECUTE"]}],
        "queries": [{"queryOwner": "catalogs-[0-9a-f]{32}", "allow": []}, {"allow": ["execute", "view", "kill"]}],
        "impersonation": [{"new_user": ".*"}],
        "authorization": [{"new_user": ".*", "allow": true}, {"new_role": ".*", "allow": true}]}' >"$etc/rules.json"
          printf '%s\n' access-control.name=file "security.config-file=$etc/rules.json" security.refresh-period=1s >"$rules"
          if grep -q '^ *access-control.config-files *=' "$file"; then
            sed -i "s|^ *access-control.config-files *=.*|&,$rules|" "$file"
          else
            [[ -e $etc/access-control.properties ]] || echo access-control.name=default >"$etc/access-control.properties"
            echo "access-control.config-files=$etc/access-control.properties,$rules" >>"$file"
          fi
        }

        general() {
          local uri=http://$CLIENT:${CONF[port]} key
          # Among the words of a command a failure would not end the boot.
          key=$(secret "${CONF[shared_secret]}")
          # A coordinator is its own discovery server. Workers announce themselves to whoever holds the clients' address.
          [[ ${CONF[role]} != coordinator ]] || uri=http://$ADDRESS:${CONF[port]}
          printf '%s\n' "coordinator=$([[ ${CONF[role]} == coordinator ]] && echo true || echo false)" \
            "http-server.http.port=${CONF[port]}" "discovery.uri=$uri" \
            "internal-communication.shared-secret=$key"
          [[ ${CONF[catalog_management]} != dynamic ]] || echo catalog.management=dynamic
        }

        of_coordinator() {
          # 20 GB for a query on the whole cluster are the default, however many workers there are. What a query may take of a node,
          # 30 % of its heap, is the limit that grows with them.
          # A query without any worker waits for one, by default for five minutes, which a boot can take.
          printf '%s\n' node-scheduler.include-coordinator=false query.max-memory=100TB \
            query-manager.required-workers-max-wait=15m >>"$etc/config.properties"
          [[ $DISTRIBUTION == trino ]] || echo 'discovery-server.enabled=true' >>"$etc/config.properties"
          [[ -n ${CONF[certificate]:-} ]] || return 0
          [[ $DISTRIBUTION != prestodb ]] || fail 'presto.https needs Trino, Starburst or PrestoSQL: PrestoDB reads no PEM'
          secret "${CONF[certificate]}" >"$etc/tls.pem"
          [[ $(grep -cE 'BEGIN (CERTIFICATE|.*PRIVATE KEY)' "$etc/tls.pem") -ge 2 ]] ||
            fail 'the secret of presto.https.certificateSecretArn holds no certificate chain and private key as PEM'
          # HTTP stays: nodes and the watch of this one use it, and the security group keeps clients away from it.
          printf '%s\n' http-server.https.enabled=true "http-server.https.port=${CONF[https_port]}" \
            "http-server.https.keystore.path=$etc/tls.pem" >>"$etc/config.properties"
        }

        # Trino repeats the tasks of a worker that is gone, with what other tasks left in S3.
        tolerate_faults() {
          [[ $DISTRIBUTION == trino ]] || fail 'presto.exchangeUri needs Trino or Starburst'
          echo retry-policy=TASK >>"$1/config.properties"
          {
            printf '%s\n' exchange-manager.name=filesystem "exchange.base-directories=${CONF[exchange]%/}" \
              "exchange.s3.region=$AWS_DEFAULT_REGION" exchange.s3.path-style-access=true
            [[ -z ${CONF[s3_endpoint]} ]] || echo "exchange.s3.endpoint=${CONF[s3_endpoint]}"
            s3_variables exchange.s3
          } >"$1/exchange-manager.properties"
        }

        # Draining asks for a permission that the default denies. It is given to a user whose name only this node knows, on
        # workers only; reading is left to all, as by default, for the metrics. PrestoDB asks for none.
        of_worker() {
          # An announcement to a coordinator that is gone must not hang for a minute, for then another one has the address. Newer
          # releases wait for three seconds by themselves.
          [[ $DISTRIBUTION$LISTED != trinonode ]] ||
            printf 'discovery.http-client.%s\n' connect-timeout=2s idle-timeout=4s request-timeout=4s >>"$etc/config.properties"
          [[ $DISTRIBUTION != prestodb ]] || return 0
          printf 'drain-%s' "$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')" >"$HOME_DIR/drain-user"
          printf '{"system_information": [{"user": "%s", "allow": ["read", "write"]}, {"allow": ["read"]}]}\n' "$(<"$HOME_DIR/drain-user")" >"$etc/drain.json"
          printf '%s\n' access-control.name=file "security.config-file=$etc/drain.json" >"$etc/access-control.properties"
        }

        # Answers of members of the cluster, to members only: ADDRESS and PATH, below /v1 unless it begins with a slash.
        # The token is the one that they show each other,
        # made from the shared secret. A user's name beside it would be an impersonation, which a coordinator refuses.
        presto_api() {
          local path=$2
          [[ $path == /* ]] || path=/v1/$path
          python3 - "http://$1:${CONF[port]}$path" "$INSTANCE" "$HOME_DIR/presto/etc/config.properties" "$HEADER" "$SIGNED" <<'PYTHON'
        import base64, hashlib, hmac, json, sys, time, urllib.request
        def part(data): return base64.urlsafe_b64encode(data).rstrip(b'=')
        url, node, file, header, signed = sys.argv[1:]
        secret = dict(l.strip().split('=', 1) for l in open(file) if '=' in l)['internal-communication.shared-secret'].encode()
        key = hashlib.sha256(secret).digest()
        if signed == 'hkdf':
            key = hmac.digest(hmac.digest(b'', secret, 'sha256'), b'internal-communication\1', 'sha256')
        token = part(b'{"alg":"HS256"}') + b'.' + part(json.dumps({'sub': node, 'exp': int(time.time()) + 60}).encode())
        token += b'.' + part(hmac.digest(key, token, 'sha256'))
        request = urllib.request.Request(url, headers={f'X-{header}-Internal-Bearer': token.decode()})
        sys.stdout.buffer.write(urllib.request.urlopen(request, timeout=10).read())
        PYTHON
        }

        presto_answers() { curl -sf -m "${2:-5}" "http://${1:-127.0.0.1}:${CONF[port]}/v1/info" | grep -q '"starting":false'; }

        # Whether coordinator and Alluxio master list this worker.
        registered() {
          local master
          presto_api "$CLIENT" "$LISTED" | grep -qF "//$ADDRESS:" || return 1
          for master in ${MASTERS//,/ }; do
            curl -sf -m 5 "http://$master:19999/api/v1/master/info" | grep -qF "\"$ADDRESS\"" && return 0
          done
          return 1
        }

        boot_presto() {
          local own java input=presto.packageUri
          local -a usual
          step 'finding the coordinators'
          own=$(slots_of Coordinators)
          MASTERS=$(addresses "$own")
          CLIENT=$(client_address "$own")
          METASTORE=$(addresses "$(slots_of Metastore)")
          if [[ ${CONF[role]} == coordinator && -n $MASTERS ]]; then
            step 'taking a slot'
            # The one before may drain for long; CloudFormation waits an hour at most.
            retry 360 10 take_slot "$own" || fail 'no slot is free'
          fi
          MASTERS=${MASTERS:-$ADDRESS}
          CLIENT=${CLIENT:-${MASTERS%%,*}}
          step 'installing packages'
          # By the last one a coordinator that leaves refuses new queries.
          packages java-17-amazon-corretto-headless python3 unzip iptables-nft
          id presto >/dev/null 2>&1 || useradd --system --home-dir "$HOME_DIR" presto
          # Presto does not run as root, and its ports may be below 1024.
          sysctl -qw net.ipv4.ip_unprivileged_port_start=0
          # Their lines in engine.txt and alluxio.txt take the place of these words when the template is made.
          usual=(https://repo1.maven.org/maven2/io/trino/trino-server/476/trino-server-476.tar.gz cfd5accde17e8ebd251eeeb78aed1f490e77bb3a164d95a0f454bf8a7c1cbd3f)
          if [[ -n ${CONF[version]} ]]; then
            input=presto.version
            release "${CONF[version]}"
            [[ ${usual[0]} == *"-${CONF[version]}.tar.gz" ]] ||
              usual=("https://github.com/trinodb/trino/releases/download/${CONF[version]}/trino-server-${CONF[version]}.tar.gz" "$SUM")
            CONF[presto]=${usual[0]} CONF[presto_sha256]=${CONF[presto_sha256]:-${usual[1]}}
          fi
          unpack "$HOME_DIR/presto" "${CONF[presto]}" "${CONF[presto_sha256]}" "${usual[@]}"
          input=alluxio.packageUri unpack "$HOME_DIR/alluxio" "${CONF[alluxio]}" "${CONF[alluxio_sha256]}" https://downloads.alluxio.io/downloads/files/2.9.4/alluxio-2.9.4-bin.tar.gz 21ec1fbe838a998d3bfd1072b07fbcac0919052c810df49d006f89b52d471b4b
          distribution
          packages "java-$JAVA-amazon-corretto-headless"
          step 'configuring'
          memory
          [[ ${CONF[role]} != worker ]] || data_disks
          configure_alluxio
          configure_presto
          # Before Trino serves: workers then have the logins of its catalogs.
          [[ ${CONF[role]} == worker || ${CONF[catalog_management]} != dynamic ]] || offer_list
          step 'running the bootstrap script'
          user_script
          leave_out_missing_agents "$HOME_DIR/presto/etc/jvm.config"
          if [[ ${CONF[role]} == coordinator ]]; then
            step 'asking the under-store and the metastore'
            root_mount_writable
            catalog_answers
          fi
          start_alluxio
          step 'starting Presto'
          java=$(java_home "$JAVA")
          # After a crash of the machine its number may be another process's.
          service presto presto "/bin/bash -c 'rm -f $HOME_DIR/data/var/run/launcher.pid; . $HOME_DIR/presto/etc/secrets.sh; exec $HOME_DIR/presto/bin/launcher run'" \
            "JAVA_HOME=$java" "PATH=$java/bin:/usr/bin:/bin" LANG=C.UTF-8
          retry 120 5 presto_starts || fail 'Presto does not answer'
          printf '%s\n' "$MASTERS" "$CLIENT" "$HEADER" "$SIGNED" "$METASTORE" >"$HOME_DIR/cluster"
          if [[ ${CONF[role]} == coordinator ]]; then
            ! holds_clients || answer_clients
          else
            step 'registering'
            retry 120 5 registered || fail 'coordinator and Alluxio master do not know this worker'
          fi
        }

        # What lies under the root mount is read through Alluxio's S3 interface on this node, so that tables keep their locations at
        # s3://; all else is read from S3 itself, where the distribution can tell the two apart.
        # Delta Lake goes past Alluxio, which ignores the condition (If-None-Match) that lets only one of two writers commit.
        properties_s3() {
          local etc=$1 connector=$2 proxy=http://127.0.0.1:39999/api/v1/s3 files prefix=hive.s3
          for files in $FILES; do echo "fs.$files.enabled=true"; done
          if [[ $connector == delta_lake ]]; then
            [[ $FILES != *native-s3* ]] || { prefix=s3 && echo "s3.region=$AWS_DEFAULT_REGION"; }
            echo "$prefix.path-style-access=true"
            [[ -z ${CONF[s3_endpoint]} ]] || echo "$prefix.endpoint=${CONF[s3_endpoint]}"
            s3_keys
            s3_variables $prefix
          elif [[ $FILES == *native-s3* ]]; then
            # Alluxio answers the end of an upload when it has written the whole file. Who asks again meanwhile has it written again.
            printf '%s\n' s3.path-style-access=true s3.socket-read-timeout=10m \
              "s3.region=$AWS_DEFAULT_REGION" s3.security-mapping.enabled=true "s3.security-mapping.config-file=$etc/s3.json"
            [[ -z ${CONF[s3_endpoint]} ]] || echo "s3.endpoint=${CONF[s3_endpoint]}"
            s3_keys
            s3_variables s3
            # The first mapping that fits is taken. The interface wants a name, and no secret.
            printf '{"mappings": [{"prefix": "%s/", "endpoint": "%s", "region": "%s", "accessKey": "presto", "secretKey": "presto"}, {"useClusterDefault": true}]}\n' \
              "${CONF[root_mount]%/}" "$proxy" "$AWS_DEFAULT_REGION" >"$etc/s3.json"
          else
            printf 'hive.s3.%s\n' "endpoint=$proxy" path-style-access=true ssl.enabled=false aws-access-key=presto aws-secret-key=presto
          fi
        }

        # As variables: Trino hides nothing in the text of a statement that makes a catalog.
        s3_variables() {
          [[ -z $S3_ACCESS ]] || printf '%s\n' "$1.aws-access-key=\${ENV:S3_ACCESS}" "$1.aws-secret-key=\${ENV:S3_SECRET}"
        }

        properties_glue() {
          printf 'hive.metastore.glue.%s\n' "region=$AWS_DEFAULT_REGION" "default-warehouse-dir=${CONF[root_mount]%/}/warehouse"
        }

        properties_metastore() { echo "hive.metastore.uri=thrift://$(metastore_place)"; }

        # The list of the input `catalogs`. Where Trino takes changes of it while it runs, it stands in a secret, whose ARN is here.
        catalog_list() {
          if [[ ${CONF[catalogs]} != arn:* ]]; then
            echo "${CONF[catalogs]}"
          else
            secret "${CONF[catalogs]}" || log 'the list of catalogs cannot be read'
          fi
        }

        # Files of the catalogs in a list: `[NAME]` begins one, `|` ends a line, and `!` stands before what only a node knows. Without
        # the password of its database a catalog is left out, and a line in 3 says so.
        catalogs() {
          local etc=$1 folder=$2 line name file=/dev/null login password user connector=''
          while IFS= read -r -d '|' line; do
            case $line in
              '') ;;
              \[*) name=${line:1:-1} file=$folder/$name.properties ;;
              '!login '*)
                # Another user or secret gives another name: Trino reads a file once. A role that was made just now may be refused.
                login=$etc/$name.$(digest <<<"$line").login
                read -r _ password user <<<"$line"
                if [[ -s $login ]] || password=$(retry 6 5 secret "$password" password); then
                  [[ -s $login ]] || printf 'connection-user=%s\nconnection-password=%s\n' "$user" "$(java_text "$password")" >"$login"
                  printf '%s\n' credential-provider.type=FILE "connection-credential-file=$login"
                else
                  rm "$file"
                  file=/dev/null
                  echo "catalogs.$name is left out: its secret cannot be read" >&3
                fi
                ;;
              !*) "properties_${line:1}" "$etc" "$connector" ;;
              connector.name=*) connector=${line#*=} && echo "$line" ;;
              *) echo "$line" ;;
            esac >>"$file"
          done <<<"$3"
        }

        # In Java's properties every character of a text can stand by its number.
        java_text() { printf %s "$1" | iconv -f utf-8 -t utf-16be | od -An -v -tx2 --endian=big | tr -d '\n' | sed 's/ /\\u/g'; }

        # The cluster's own catalog, and those of the input. Trino gets other secrets than passwords of databases as variables.
        first_catalogs() {
          local etc=$1 arn key line own="[hive]|connector.name=hive|!s3|!metastore|"
          [[ $DISTRIBUTION == trino ]] || own=${own/=hive/=hive-hadoop2}
          case ${CONF[metastore]} in
            none) own='' ;;
            glue) own=${own/!metastore/hive.metastore=glue|!glue} ;;
          esac
          {
            s3_keys
            printf 'export S3_ACCESS=%q S3_SECRET=%q\n' "$S3_ACCESS" "$S3_SECRET"
            for arn in ${CONF[catalog_secrets]//,/ }; do
              key=password
              [[ $arn != *#username ]] || key=username
              printf 'export CATALOG_%s=%q\n' "$(printf %s "$arn" | digest)" \
                "$(secret "${arn%#username}" $key || status "catalogs: $arn cannot be read" >&2)"
            done
            [[ -z ${CONF[passwords]} ]] || secret "${CONF[passwords]}" | python3 -X utf8 -c 'import json, shlex, sys
        for name, value in json.loads(sys.stdin.readlines()[0].strip() or "{}").items(): print("export", shlex.quote(f"{name}={value}"))'
          } >"$etc/secrets.sh"
          # Trino would log the values of these variables with the other properties of their catalogs.
          [[ -z ${CONF[catalog_secrets]}${CONF[passwords]} ]] || printf '%s=WARN\n' Bootstrap io.trino.bootstrap >>"$etc/log.properties"
          LIST=$(catalog_list)
          mkdir "$HOME_DIR/catalogs"
          catalogs "$etc" "$HOME_DIR/catalogs" "$LIST" 3>&1 | while IFS= read -r line; do status "$line"; done
          catalogs "$etc" "$etc/catalog" "$own"
          find "$HOME_DIR/catalogs" -type f -exec cp -t "$etc/catalog" {} +
          printf %s "$LIST" >"$HOME_DIR/catalogs.list"
        }

        # Trino does not start with a catalog that its connector refuses, but tries all others first: its log has those that were loaded
        # and not added. The service starts again by itself.
        presto_starts() {
          local name
          presto_answers && return
          while read -r name; do
            # A file that is gone already was told.
            [[ $LIST == *"[$name]"* ]] && runuser -u presto -- rm "$HOME_DIR/presto/etc/catalog/$name.properties" 2>/dev/null &&
              status "catalogs.$name is left out: Presto refuses it"
          done < <(awk '/-- Loading catalog/ { refused = refused name "\n"; name = $(NF - 1) }
            /-- Added catalog/ { name = "" }
            /ERROR\tmain/ { print refused name; refused = name = "" }' /var/log/starburst/presto.log 2>/dev/null)
          return 1
        }

        # Where a coordinator says which list it has. Workers ask there, as AWS charges for each call of Secrets Manager.
        readonly LIST_PORT=39998

        digest() { sha256sum | cut -c -8; }

        offer_list() {
          install -d -m 755 "$HOME_DIR/public"
          # As it stands in the secret.
          [[ ${CONF[catalogs]} == arn:* ]] || LIST+='|'
          printf %s "$LIST" | digest >"$HOME_DIR/public/list"
          service catalogs presto "/bin/bash -c 'exec python3 -m http.server $LIST_PORT --directory $HOME_DIR/public 2>/dev/null'"
        }

        # Whether a coordinator has another list than this worker.
        list_changed() {
          local master said own
          own=$(digest <"$HOME_DIR/catalogs.list")
          for master in ${MASTERS//,/ }; do
            said=$(curl -sf -m 3 "http://$master:$LIST_PORT/list") && [[ $said != "$own" ]] && return 0
          done
          return 1
        }

        # Takes a changed list while Trino runs. Workers only need the logins, and before the coordinators: Trino sends them all else.
        # `catalogs` is what Trino has, and `catalogs.list` the list that it came from.
        look_after_catalogs() {
          local list had old=$HOME_DIR/catalogs new=$HOME_DIR/catalogs.new etc=$HOME_DIR/presto/etc file said told=''
          [[ ${CONF[role]} == coordinator ]] || list_changed || return 0
          list=$(secret "${CONF[catalogs]}") || return 0
          had=$(<"$old.list")
          # A coordinator says once after its boot which catalogs do not answer.
          [[ $list != "$had" || ${CONF[role]} == coordinator && ! -e $old.told ]] || return 0
          [[ ${CONF[role]} != coordinator ]] || printf %s "$list" | digest >"$HOME_DIR/public/list"
          distribution
          umask 077
          rm -rf "$new"
          mkdir "$new"
          said=$(catalogs "$etc" "$new" "$list" 3>&1)
          for file in "$etc"/*.login "$etc/s3.json"; do [[ ! -e $file ]] || readable_by presto "$file"; done
          if [[ ${CONF[role]} == coordinator ]]; then
            if has_address "$CLIENT"; then
              # Trino begins no statement without a worker.
              presto_api "$ADDRESS" "$LISTED" | grep -o '//[0-9.]*' | grep -qvxF "//$ADDRESS" || return 0
              # The workers fetch the logins first.
              [[ $list == "$had" || $list != *'!login '* ]] || sleep 10
              # What fails halfway is done again at the next look.
              : >"$old.list"
              told=$(change_catalogs "$old" "$new" "$etc/rules.json") || return 0
            elif [[ $list != "$had" ]]; then
              # A standby has no workers, and nobody's queries: it starts with the new files.
              find "$old" -name '*.properties' -printf '%f\0' | (cd "$etc/catalog" && xargs -0r runuser -u presto -- rm -f)
              rm -rf "$old"
              cp -r "$new" "$old"
              tar -C "$new" -c . | runuser -u presto -- tar -C "$etc/catalog" -x
              systemctl restart presto
            fi
            said=$(printf '%s\n' "$said" "$told" | sed '/^$/d' | paste -sd ';')
            log "catalogs: ${said:-all answer}"
            tag starburst:catalogs "$(printf %s "$list" | digest)${said:+: $said}"
            touch "$old.told"
          fi
          printf %s "$list" >"$old.list"
        }

        # Drops and creates what differs between two folders, and keeps the first one as Trino is. Then it asks each catalog for its
        # schemas, and prints a line for each one that does not answer. The rules allow the changes to one user, and to nobody
        # afterwards. Meanwhile nobody may read system information: /v1/resourceGroupState names the users of all running queries.
        change_catalogs() {
          python3 - "$@" "http://127.0.0.1:${CONF[port]}/v1/statement" <<'PYTHON'
        import concurrent.futures, json, os, re, sys, time, urllib.request as web
        had, wanted, rules, uri = sys.argv[1:]
        user = 'catalogs-' + os.urandom(16).hex()
        def allow(name):
            text = json.load(open(rules))
            text['catalogs'][0]['user'] = name
            text['system_information'][0]['allow'] = [] if name == user else ['read', 'write']
            json.dump(text, open(rules + '.new', 'w'))
            os.chmod(rules + '.new', 0o644)
            os.replace(rules + '.new', rules)
        def files(folder): return {name[:-11]: open(f'{folder}/{name}').read() for name in os.listdir(folder)}
        def run(sql):
            at, data, head, begun = uri, sql.encode(), {'X-Trino-User': user}, time.time()
            while at:
                spent = time.time() - begun
                time.sleep(spent / 20)
                if spent > 60:
                    web.urlopen(web.Request(at, headers=head, method='DELETE'), timeout=9)
                    return 'no answer within a minute'
                answer = json.load(web.urlopen(web.Request(at, data, head), timeout=99))
                if 'error' in answer:
                    said = answer['error']['message']
                    said = re.sub(r'(?i)(?<=://)[^/\s]*@|(?<=password=)\S*', '', said).replace(';', ',')
                    said = re.search(r'1\) (?:Error: )?(.*)', said) or re.match('(?:Error listing schemas for [^:]*: )?(.*)', said)
                    return said[1][:90]
                at, data = answer.get('nextUri'), None
        def tell(name, said):
            if said: print(f'catalogs.{name}: {said}')
            return said
        def plain(text):
            text = re.sub(r'\\(u....|.)', lambda found: chr(int(found[1][1:], 16)) if found[1][1:] else found[1], text)
            return "'" + text.encode('utf-16', 'surrogatepass').decode('utf-16').replace("'", "''") + "'"
        def create(name, text):
            lines = dict(line.split('=', 1) for line in text.splitlines())
            connector = lines.pop('connector.name')
            rest = ', '.join(f'"{key}" = {plain(value)}' for key, value in lines.items())
            return f'CREATE CATALOG "{name}" USING {connector}' + (rest and f' WITH ({rest})')
        def change(name):
            file = f'{had}/{name}.properties'
            tell(name, run(f'DROP CATALOG IF EXISTS "{name}"'))
            if name in old: os.remove(file)
            if name in new:
                if tell(name, run(create(name, new[name]))): del new[name]
                else: open(file, 'w').write(new[name])
        old, new = files(had), files(wanted)
        other = {name for name in {*old, *new} if old.get(name) != new.get(name)}
        try:
            if other:
                allow(user)
                time.sleep(2)
                for name in sorted(other): change(name)
        finally: allow('(?!)')
        user = 'catalogs-' + os.urandom(16).hex()
        names = sorted(new)
        with concurrent.futures.ThreadPoolExecutor(64) as pool:
            for answer in zip(names, pool.map(lambda name: run(f'SHOW SCHEMAS FROM "{name}"'), names)): tell(*answer)
        PYTHON
        }

        # Host and port of the metastore: the user's, or the stack's own.
        metastore_place() {
          local port=${CONF[metastore_port]}
          if [[ ${CONF[metastore]} == external ]]; then
            ((port)) || port=9083
            echo "${CONF[metastore_host]}:$port"
          else
            echo "$METASTORE:9083"
          fi
        }

        # A metastore of the user's, or the stack's own, takes connections.
        catalog_answers() {
          local place times=120
          case ${CONF[metastore]} in
            none | glue) return 0 ;;
            # All others boot at the same time.
            external) times=12 ;;
          esac
          place=$(metastore_place)
          retry "$times" 5 listens "${place%:*}" "${place##*:}" || fail "hiveMetastore: nothing answers at $place"
        }

        listens() { timeout 3 bash -c ": <\"/dev/tcp/\$0/\$1\"" "$1" "$2" 2>/dev/null; }

        # Alluxio starts with a root mount that it may not write, and fails at the first table; an empty folder it does not mount
        # a second time, so that folder gets an object of its own name, as the console of S3 makes it.
        root_mount_writable() {
          local uri=${CONF[root_mount]%/} probe said bucket
          local -a at=()
          [[ -z ${CONF[s3_endpoint]} ]] || at=(--endpoint-url "${CONF[s3_endpoint]}")
          s3_keys
          probe=$uri/.starburst-$INSTANCE bucket=${uri#s3://}
          said=$(
            if [[ -n $S3_ACCESS ]]; then
              export AWS_ACCESS_KEY_ID=$S3_ACCESS AWS_SECRET_ACCESS_KEY=$S3_SECRET
            fi
            {
              aws s3 cp "${at[@]}" - "$probe" </dev/null && aws s3 ls "${at[@]}" "$probe" && aws s3 rm "${at[@]}" "$probe" &&
                { [[ $bucket != */* ]] || aws s3api put-object "${at[@]}" --bucket "${bucket%%/*}" --key "${bucket#*/}/"; }
            } 2>&1
          ) || fail "alluxio.s3RootMount ${CONF[root_mount]} cannot be written: ${said##*: }"
        }

        # The role metastore: Hive's standalone metastore over Derby on the stack's volume, or over the user's database.

        readonly HIVE=$HOME_DIR/metastore

        boot_slotted() {
          local own
          step 'taking the slot'
          own=$(slots "$(group)")
          [[ $own != *eni-* || -e $HOME_DIR/slot ]] || retry 60 10 take_slot "$own" || fail 'the slot is not free'
        }

        # The archive comes first; jars of the others replace what it brings. One checksum holds for all of them; a mirror has one
        # for each.
        install_metastore() {
          local uri new=$HIVE.new names=()
          [[ ! -d $HIVE ]] || return 0
          mkdir -p "$new"
          for uri in org/apache/hive/hive-standalone-metastore/3.1.3/hive-standalone-metastore-3.1.3-bin.tar.gz org/apache/hadoop/hadoop-client-api/3.3.6/hadoop-client-api-3.3.6.jar org/apache/hadoop/hadoop-client-runtime/3.3.6/hadoop-client-runtime-3.3.6.jar org/apache/hadoop/hadoop-aws/3.3.6/hadoop-aws-3.3.6.jar com/google/guava/guava/31.0.1-jre/guava-31.0.1-jre.jar com/google/guava/failureaccess/1.0.1/failureaccess-1.0.1.jar org/postgresql/postgresql/42.7.4/postgresql-42.7.4.jar com/mysql/mysql-connector-j/8.4.0/mysql-connector-j-8.4.0.jar org/apache/derby/derby/10.14.2.0/derby-10.14.2.0.jar commons-logging/commons-logging/1.2/commons-logging-1.2.jar com/amazonaws/aws-java-sdk-bundle/1.12.367/aws-java-sdk-bundle-1.12.367.jar org/slf4j/slf4j-api/1.7.36/slf4j-api-1.7.36.jar commons-cli/commons-cli/1.2/commons-cli-1.2.jar commons-codec/commons-codec/1.15/commons-codec-1.15.jar com/lmax/disruptor/3.3.7/disruptor-3.3.7.jar commons-collections/commons-collections/3.2.2/commons-collections-3.2.2.jar; do
            names+=("${uri##*/}")
            fetch "https://repo1.maven.org/maven2/$uri" "$new/${uri##*/}"
          done
          (cd "$new" && sha256sum "${names[@]}") | sha256sum | grep -q af223f360182aa5b43fba39957361a7c451d9e3585ccce881a86a6166bd119f4 || fail "${CONF[mirror]:+packages.mirrorUri: }a file of the metastore's has another checksum"
          tar -xf "$new/${names[0]}" -C "$new" --strip-components=1 --no-same-owner || unread "${names[0]}" "$new"
          rm "$new/${names[0]}" "$new"/lib/{guava-19,derby-10.10}*
          mv "$new"/*.jar "$new/lib"
          mv "$new" "$HIVE"
        }

        # Secrets stand in files that only the service reads.
        configure_metastore() {
          local password=''
          [[ -z ${CONF[password_secret]} ]] || password=$(secret "${CONF[password_secret]}" password)
          s3_keys
          # A file that is there, as the archive's own, would keep its rights.
          rm -f "$HIVE"/conf/{metastore-site.xml,sql}
          umask 077
          {
            echo '<configuration>'
            {
              printf 'javax.jdo.option.Connection%s\n' "URL=$URL" "DriverName=$DRIVER" "UserName=$USER_NAME" "Password=$password"
              echo "metastore.warehouse.dir=${CONF[root_mount]%/}/warehouse"
              # The defaults are classes of Hive itself, which is not here.
              printf '%s=org.apache.hadoop.hive.metastore.%s\n' metastore.expression.proxy DefaultPartitionExpressionProxy \
                metastore.task.threads.always events.EventCleanerTask
              echo fs.s3.impl=org.apache.hadoop.fs.s3a.S3AFileSystem
              echo "fs.s3a.endpoint.region=$AWS_DEFAULT_REGION"
              [[ -z ${CONF[s3_endpoint]} ]] || echo "fs.s3a.endpoint=${CONF[s3_endpoint]}"
              [[ ${CONF[s3_endpoint]:-amazonaws.com} == *amazonaws.com* ]] || echo fs.s3a.path.style.access=true
              # Without keys the file system asks the instance metadata service.
              [[ -z $S3_ACCESS ]] || printf 'fs.s3a.%s\n' "access.key=$S3_ACCESS" "secret.key=$S3_SECRET"
            } | sed -E 's/&/\&amp;/g; s/</\&lt;/g; s|([^=]*)=(.*)|<property><name>\1</name><value>\2</value></property>|'
            echo '</configuration>'
          } >"$HIVE/conf/metastore-site.xml"
          printf '%s\n' "url=$URL" "driver=$DRIVER" "user=$USER_NAME" "password=$(java_text "$password")" >"$HIVE/conf/sql"
          readable_by metastore "$HIVE/conf"
          umask 022
        }

        # Puts statements to the database by the metastore's own driver, and prints the answers.
        sql() {
          printf '%s\n' '!set outputformat csv' "!properties $HIVE/conf/sql" "$@" >"$HIVE/statements"
          runuser -u metastore -- "${JVM[@]}" sqlline.SqlLine --silent=true "--run=$HIVE/statements" </dev/null 2>&1 || true
        }

        schema() { sql "select 'tables' a, count(*) b from $TABLES;" "select 'version' a, ${VERSION/VERSION/SCHEMA_VERSION} b from $VERSION;"; }

        # Makes the schema in an empty database. A schema that is there is used as it is, or not at all: never changed.
        prepare_database() {
          local found place="hiveMetastore.host ${CONF[host]}:${CONF[port]}" name="hiveMetastore.databaseName ${CONF[database]}"
          if [[ $DIALECT == derby ]]; then
            place="the metastore's volume" name=$place
          else
            retry 12 5 listens "${CONF[host]}" "${CONF[port]}" || fail "$place cannot be reached"
          fi
          found=$(schema)
          if [[ $found == *"'tables','0'"* ]]; then
            log 'making the schema'
            # Where the database can take statements back, half a schema is none.
            found=$(sql '!autocommit off' "!run $HIVE/scripts/metastore/upgrade/$DIALECT/hive-schema-3.1.0.$DIALECT.sql" '!commit' |
              grep '^Error' || true)$'\n'$(schema)
          fi
          case $found in
            *"'version','3.1.0'"*) ;;
            *"'version','"*) fail "$name has a schema of version $(sed -n "s/^'version','\(.*\)'/\1/p" <<<"$found"), not 3.1.0" ;;
            *"'tables','"[1-9]*) fail "$name has tables, but no schema of a metastore: name an empty database" ;;
            *"to database"* | *'Unknown database'* | *'database "'*'does not exist'*) fail "$name does not exist, or hiveMetastore.userName may not use it" ;;
            *'authentication failed'* | *'Access denied'*) fail "$place refuses hiveMetastore.userName ${CONF[user]} or its password" ;;
            *) fail "$place: $(grep -m 1 Error <<<"$found" | cut -c 1-120)" ;;
          esac
        }

        # Asks by Thrift for all databases; the answer must begin as a list.
        metastore_answers() {
          local got
          got=$({ exec 3<>/dev/tcp/127.0.0.1/9083 && printf '\x80\x01\0\x01\0\0\0\x11get_all_databases\0\0\0\x01\0' >&3 &&
            timeout 5 head -c 32 <&3 | tail -c 3 | od -An -tx1; } 2>/dev/null)
          [[ $got == ' 0f 00 00' ]]
        }

        boot_metastore() {
          local package port=5432
          boot_slotted
          step 'installing packages'
          packages java-17-amazon-corretto-headless
          id metastore >/dev/null 2>&1 || useradd --system --home-dir "$HIVE" metastore
          install_metastore
          VERSION=VERSION USER_NAME=${CONF[user]} DIALECT=${CONF[metastore]}
          case $DIALECT in
            standalone)
              DIALECT=derby URL="jdbc:derby:$DATA/metastore;create=true" DRIVER=org.apache.derby.jdbc.EmbeddedDriver USER_NAME=APP
              TABLES="sys.systables where tabletype='T'"
              mkdir -p "$DATA"
              chown -R metastore "$DATA"
              ;;
            postgresql)
              DIALECT=postgres DRIVER=org.postgresql.Driver VERSION='"VERSION"'
              TABLES="pg_tables where schemaname not in ('pg_catalog','information_schema')"
              ;;
            mysql)
              port=3306 DRIVER=com.mysql.cj.jdbc.Driver TABLES='information_schema.tables where table_schema=database()'
              # The packages hold one already.
              if [[ -n ${CONF[driver]} ]]; then
                rm -f "$HIVE"/lib/mysql*
                input=hiveMetastore.mysqlDriverUri fetch "${CONF[driver]}" "$HIVE/lib/mysql.jar" "${CONF[driver_sha256]}"
              fi
              ;;
          esac
          [[ ${CONF[port]} != 0 ]] || CONF[port]=$port
          [[ $DIALECT == derby ]] || URL=jdbc:${CONF[metastore]}://${CONF[host]}:${CONF[port]}/${CONF[database]}
          JVM=("$(java_home 17)/bin/java" -XX:+ExitOnOutOfMemoryError -Dlog4j2.level=WARN
            -Dderby.stream.error.field=java.lang.System.err -cp "$HIVE/conf:$HIVE/lib/*")
          for package in lang net util; do JVM+=("--add-opens=java.base/java.$package=ALL-UNNAMED"); done
          step 'preparing the database'
          configure_metastore
          prepare_database
          step 'starting the metastore'
          service metastore metastore "${JVM[*]} -Xmx$(awk '/MemTotal/ { print int($2 / 2048) }' /proc/meminfo)m org.apache.hadoop.hive.metastore.HiveMetaStore -p 9083"
          retry 60 3 metastore_answers || fail 'the metastore does not answer'
        }

        # The role superset: Apache Superset with its own database on the stack's volume.

        readonly SUPERSET=$HOME_DIR/superset

        # From PyPI it is what its release got on its first day: PyPI has no list of versions that were tested together. The list that
        # follows from that day, with the hash of every file, is compared with the one that was tested, and installed by its hashes.
        # A mirror has all of it in one archive of wheels.
        install_superset() {
          local pip=$SUPERSET/bin/pip list=$SUPERSET/list
          local wheels=$HOME_DIR/wheels
          local -a wants=(apache-superset==6.1.0 'trino[sqlalchemy]==0.337.0' rich cachetools)
          [[ ! -e $SUPERSET/.package ]] || return 0
          python3.11 -m venv --clear "$SUPERSET"
          if [[ -n ${CONF[mirror]} ]]; then
            fetch superset-6.1.0-wheels.tar "$wheels.tar" "${CONF[superset_sha256]}"
            mkdir -p "$wheels"
            tar -xf "$wheels.tar" -C "$wheels" --no-same-owner || unread superset-6.1.0-wheels.tar "$wheels"
            "$pip" install -q --no-index --find-links "$wheels" "${wants[@]}"
            rm -r "$wheels" "$wheels.tar"
          else
            # Its wheels for both architectures.
            printf 'uv==0.13.9 --hash=sha256:%s --hash=sha256:%s' d7f459fe4fd247d830351c75686d3996ace3c6f3f728eb0e85a30b7ada0cef19 \
              5435c5ce14a56431208ca0996416d310f1598e8c2c8ba707688985a16bb82dbe >"$list"
            "$pip" install -q --require-hashes -r "$list" && retry 3 15 install_by_list
          fi || fail 'the packages of Superset cannot be installed'
          touch "$SUPERSET/.package"
        }

        install_by_list() {
          local -a uv=("$SUPERSET/bin/uv" -q pip)
          printf '%s\n' "${wants[@]}" |
            "${uv[@]}" compile --exclude-newer 2026-05-14 --python-version 3.11 --generate-hashes --no-header --no-annotate - >"$list" &&
            echo "504f9234f28ec5a72bad6daf8e4207b8a8dcd74157c6755638ef45a04b07398b  $list" | sha256sum -c --status &&
            VIRTUAL_ENV=$SUPERSET "${uv[@]}" install --require-hashes -r "$list"
        }

        # Its own key stays on the volume. The password of its user admin is the stack's, and never an argument. The connection
        # follows the cluster for as long as it is the one that the last boot wrote: one that a user changed stays as it is.
        configure_superset() {
          local uri written=$DATA/connection
          uri=trino://superset@$(client_address "$(slots_of Coordinators)"):${CONF[port]}
          [[ ${CONF[metastore]} == none ]] || uri+=/hive
          mkdir -p "$DATA"
          chown -R superset "$DATA"
          [[ -s $DATA/key ]] || head -c 42 /dev/urandom | base64 | runuser -u superset -- sh -c 'umask 077 && tee "$@"' sh "$DATA/key" >/dev/null
          cat >"$SUPERSET/config.py" <<PYTHON
        SECRET_KEY = open('$DATA/key').read().strip()
        SQLALCHEMY_DATABASE_URI = 'sqlite:///$DATA/superset.db?check_same_thread=false'
        PYTHON
          cat >"$SUPERSET/admin.py" <<'PYTHON'
        import sys
        from superset.app import create_app
        with create_app().app_context():
            from superset import db, security_manager as users
            from superset.models.core import Database
            password = sys.stdin.read().rstrip('\n')
            admin = users.find_user('admin')
            if admin:
                users.reset_password(admin.id, password)
            else:
                users.add_user('admin', 'Admin', 'Admin', 'admin@localhost', users.find_role('Admin'), password)
            presto = db.session.query(Database).filter_by(database_name='Presto').first()
            if not presto or presto.sqlalchemy_uri == sys.argv[2]:
                presto = presto or Database(database_name='Presto')
                presto.set_sqlalchemy_uri(sys.argv[1])
                db.session.add(presto)
            db.session.commit()
        PYTHON
          { as_superset superset db upgrade && as_superset superset init &&
            secret "${CONF[password_secret]}" | as_superset python "$SUPERSET/admin.py" "$uri" "$(runuser -u superset -- cat "$written" 2>/dev/null || true)"; } ||
            fail 'the database of Superset cannot be prepared'
          runuser -u superset -- tee "$written" <<<"$uri" >/dev/null
        }

        # What it says while it begins is for nobody, unless it fails.
        as_superset() {
          local program=$1
          shift
          runuser -u superset -- env "SUPERSET_CONFIG_PATH=$SUPERSET/config.py" HOME="$DATA" "$SUPERSET/bin/$program" "$@" \
            2>"$HOME_DIR/superset.log" || { tail -n 20 "$HOME_DIR/superset.log" && return 1; }
        }

        superset_answers() { curl -sf -m 5 http://127.0.0.1:8088/health | grep -q OK; }

        boot_superset() {
          boot_slotted
          step 'installing packages'
          packages python3.11
          id superset >/dev/null 2>&1 || useradd --system --home-dir "$DATA" superset
          install_superset
          step 'preparing Superset'
          configure_superset
          step 'starting Superset'
          service superset superset "$SUPERSET/bin/gunicorn -k gthread -w 2 --threads 16 -t 120 -b 0.0.0.0:8088 superset.app:create_app()" \
            "SUPERSET_CONFIG_PATH=$SUPERSET/config.py"
          retry 60 3 superset_answers || fail 'Superset does not answer'
        }

        # Logs and metrics, sent by the CloudWatch agent.

        # The agent sends the logs of this script and of the services to the stack's log group, each to a stream of its own. Where
        # metrics are enabled it also sends those of the machine and of what runs on it. All of them have the group as their one
        # dimension: CloudWatch charges by metric, and so their number does not grow with the nodes.
        observe() {
          local metrics='' scraped='' log files='' group dimension
          packages amazon-cloudwatch-agent
          ln -sfn "$HOME_DIR/node.log" /var/log/starburst/node.log
          for log in node presto alluxio alluxio-proxy metastore superset; do
            files+=${files:+,}'{"file_path":"/var/log/starburst/'$log'.log","log_group_name":"'${CONF[logs]}'","log_stream_name":"'$log-${CONF[role]}-$INSTANCE'"}'
          done
          if [[ ${CONF[metrics]} == yes ]]; then
            group=$(group)
            dimension='"append_dimensions":{"AutoScalingGroupName":"'$group'"},"measurement":["used_percent"]'
            # Of several disks only the sum over all is kept, whose maximum is the fullest one.
            metrics=',"metrics":{"namespace":"Starburst","aggregation_dimensions":[["AutoScalingGroupName"]],"metrics_collected":{"mem":{'$dimension'},
        "disk":{'$dimension',"resources":["/","/data","'$DATA'"],"drop_original_metrics":["disk_used_percent"]}}}'
            case ${CONF[role]} in coordinator | worker) scrape "$group" ;; esac
          fi
          cat >"$HOME_DIR/agent.json" <<AGENT
        {"agent":{"omit_hostname":true},"logs":{"logs_collected":{"files":{"collect_list":[$files]}}$scraped}$metrics}
        AGENT
          /opt/aws/amazon-cloudwatch-agent/bin/amazon-cloudwatch-agent-ctl -a fetch-config -m ec2 -s -c "file:$HOME_DIR/agent.json"
        }

        # What Trino and the leading Alluxio master tell of themselves, from this node itself. Trino wants a name without a
        # password. Of some four thousand values few are kept: others would still be paid for as logs.
        scrape() {
          local labels="AutoScalingGroupName: $1" targets
          targets="{targets: ['127.0.0.1:${CONF[port]}'], labels: {$labels}}"
          [[ ${CONF[role]} == worker ]] || targets+=", {targets: ['127.0.0.1:19999'], labels: {$labels, __metrics_path__: /metrics/prometheus/}}"
          cat >"$HOME_DIR/scrape.yaml" <<YAML
        scrape_configs:
        - job_name: metrics-${CONF[role]}-$INSTANCE
          scrape_interval: 1m
          basic_auth: {username: metrics}
          metric_relabel_configs:
          - {source_labels: [__name__], action: keep, regex: 'trino_execution_name_QueryManager_(Running|Queued|Failed)Queries|trino_memory_type_MemoryPool_name_general_ReservedBytes|Cluster_(BytesReadCache|BytesReadUfsAll|CapacityUsed|LostWorkers)'}
          static_configs: [$targets]
        YAML
          scraped=',"metrics_collected":{"prometheus":{"prometheus_config_path":"'$HOME_DIR'/scrape.yaml","log_group_name":"'${CONF[logs]}'","emf_processor":{
        "metric_namespace":"Starburst","metric_declaration":[{"source_labels":["job"],"label_matcher":".","metric_selectors":["^(trino|Cluster)_"],"dimensions":[["AutoScalingGroupName"]]}]}}}'
        }

        # How many queries a coordinator has, and how much they work. Access rules of the user's can hide queries from Trino's list,
        # but not from its counters or from the workers' lists of tasks.

        # Prints how many queries were submitted, and how many of them have not ended. Engines without the counters have only the list.
        query_counts() {
          local name=trino_execution_name_QueryManager_
          presto_api "$ADDRESS" "/metrics?name%5B%5D=${name}SubmittedQueries&name%5B%5D=${name}CompletedQueries" 2>/dev/null |
            awk '/^trino.*SubmittedQueries/ { submitted = $NF; found++ }
              /^trino.*CompletedQueries/ { completed = $NF; found++ }
              END { if (found != 2) exit 1; printf "%d %d\n", submitted, (submitted > completed ? submitted - completed : 0) }' ||
            presto_api "$ADDRESS" query | python3 -c 'import json, sys
        queries = json.load(sys.stdin)
        newest = max((query["queryId"] for query in queries), default="0_0_-1")
        print(int(newest.split("_")[2]) + 1, sum(query["state"] not in ("FINISHED", "FAILED") for query in queries))'
        }

        # Reads a list of queries or of tasks. Prints how many have not ended, and how many threads these keep busy: the
        # time that threads worked for each, by the time that it runs.
        work_of() {
          python3 -c 'import json, sys
        def seconds(text): return float(text.rstrip("numshd")) * {"s": 1, "m": 60, "h": 3600, "d": 86400}.get(text.lstrip(".0123456789"), 0)
        running = [one.get("queryStats") or one["stats"] for one in json.load(sys.stdin)
          if one.get("taskStatus", one)["state"] not in ("FINISHED", "FAILED", "CANCELED", "ABORTED")]
        print(len(running), sum(seconds(one["totalScheduledTime"]) / max(1, seconds(one.get("executionTime") or one["elapsedTime"])) for one in running))'
        }

        # Prints how many threads are busy with this number of queries. If the list shows fewer, up to five workers stand for all.
        busy_threads() {
          local listed busy workers worker
          read -r listed busy <<<"$(presto_api "$ADDRESS" query | work_of)"
          ((listed < $1)) || { echo "$busy" && return; }
          workers=$({ presto_api "$ADDRESS" announce || presto_api "$ADDRESS" node; } 2>/dev/null | grep -oP '//\K[0-9.]+' |
            grep -vxF "$ADDRESS" | sort -u || true)
          for worker in $(shuf -n 5 <<<"$workers"); do
            { listed=$(presto_api "$worker" 'task?summarize' 2>/dev/null) && work_of <<<"$listed"; } &
          done | awk -v workers="$(wc -w <<<"$workers")" '{ busy += $2 } END { print NR ? busy * workers / NR : 0 }'
        }

        # Draining: what a node does when its group lets it go.

        # How many running queries need this node: of a worker, those of its tasks.
        queries_left() {
          [[ $1 == task ]] || { query_counts | cut -d ' ' -f 2; return; }
          presto_api "$ADDRESS" task | python3 -c "import json, sys
        print(len({i['taskStatus']['taskId'].split('.')[0] for i in json.load(sys.stdin)
          if i['taskStatus']['state'] not in ('FINISHED', 'FAILED', 'CANCELED', 'ABORTED')}))"
        }

        # A coordinator of Trino cannot be told to shut down: requests that begin a query are reset, all others go on. Over HTTPS
        # nobody but Presto can tell them apart, and all go on.
        refuse_queries() {
          iptables -I INPUT -p tcp --dport "${CONF[port]}" -m string --algo bm --string 'POST /v1/statement ' \
            -j REJECT --reject-with tcp-reset
        }

        # Refuse new work, let what runs finish, leave Alluxio, answer the hook. Heartbeats keep the hook open meanwhile.
        drain() {
          local group limit policy deadline left='' kind=task text='' said=draining
          local -a leave
          group=$(group)
          # What a boot that failed said stays, and nothing is to be drained.
          [[ -e $HOME_DIR/booted ]] || { leave_group "$group" && return 0; }
          read -r limit policy <<<"$(aws autoscaling describe-lifecycle-hooks --auto-scaling-group-name "$group" \
            --lifecycle-hook-names drain --query 'LifecycleHooks[0].NotificationMetadata' --output text)"
          # Bash would evaluate any other text.
          [[ $limit =~ ^(0|[1-9][0-9]*)$ ]] || limit=1800
          deadline=$((SECONDS + limit))
          status 'draining'
          if [[ ${CONF[role]} == coordinator ]]; then
            kind=query
            refuse_queries || log 'new queries cannot be refused'
          else
            # The name is a secret: it is no argument of the process.
            curl -sf -m 10 -X PUT -H 'Content-Type: application/json' -H @- -d '"SHUTTING_DOWN"' \
              "http://127.0.0.1:${CONF[port]}/v1/info/state" <<<"X-$HEADER-User: $(cat "$HOME_DIR/drain-user" || echo drain)" ||
              log 'Presto does not take the order to shut down'
          fi
          while systemctl is-active -q presto; do
            left=$(queries_left $kind 2>/dev/null || true)
            if [[ $kind$left == query0 ]] || ((SECONDS >= deadline)); then break; fi
            case $left in
              '' | 0) text=draining ;;
              1) text='draining, 1 query left' ;;
              *) text="draining, $left queries left" ;;
            esac
            [[ $text == "$said" ]] || status "$text"
            said=$text
            aws autoscaling record-lifecycle-action-heartbeat --auto-scaling-group-name "$group" \
              --lifecycle-hook-name drain --instance-id "$INSTANCE" || true
            sleep 15
          done
          if systemctl is-active -q presto && [[ $kind$left != query0 ]]; then
            status "not drained within $limit seconds"
            # Where nothing else changes CloudFormation takes no signal, and the node goes all the same.
            [[ $policy == terminate ]] || signal FAILURE || true
          else
            status 'drained'
          fi
          if [[ ${CONF[role]} == worker ]]; then
            read -r -a leave <<<"runuser -u presto -- $(alluxio_java 256) alluxio.cli.fsadmin.FileSystemAdminShell decommissionWorker"
            "${leave[@]}" -a "$ADDRESS" -w 5min || log 'Alluxio was not left in order'
          fi
          leave_group "$group"
        }

        leave_group() {
          aws autoscaling complete-lifecycle-action --auto-scaling-group-name "$1" --lifecycle-hook-name drain \
            --instance-id "$INSTANCE" --lifecycle-action-result CONTINUE
        }

        # What looks after a node for as long as it lives.

        readonly LOOK=2

        # Whether everything that the role runs answers.
        healthy() {
          case ${CONF[role]} in
            coordinator) presto_answers && listens "$ADDRESS" 19200 ;;
            worker) presto_answers && alluxio_answers "$ADDRESS:30000" worker ;;
            metastore) metastore_answers ;;
            superset) superset_answers ;;
          esac
        }

        # A process that hangs is ended after three minutes, and systemd starts it again; a node that is not healthy for five minutes
        # is replaced.
        look_after_health() {
          if healthy; then
            SICK=$SECONDS HUNG=$SECONDS
            return 0
          fi
          if ((SECONDS - HUNG > 180)) && [[ ${CONF[role]} != superset ]]; then
            HUNG=$SECONDS
            log 'something does not answer: ending what hangs'
            end_hanging
          fi
          if ((SECONDS - SICK > 300)); then
            SICK=$SECONDS
            status 'unhealthy for five minutes'
            unhealthy
          fi
        }

        end_hanging() {
          case ${CONF[role]} in
            coordinator) presto_answers || systemctl kill -s KILL presto ;;
            worker)
              presto_answers || systemctl kill -s KILL presto
              alluxio_answers "$ADDRESS:30000" worker || systemctl kill -s KILL alluxio
              ;;
            metastore) systemctl kill -s KILL metastore ;;
          esac
        }

        # Publishes how many workers the queries lack or, with a minus, do not need, where the number of workers follows them: the
        # group then has a tag with the threads that Presto has on a worker.
        # A worker counts as full at four fifths. Where all are full nobody knows how much more
        # there is to do, and as many come as there are queries, at most as many as there are workers. Workers that boot count as there.
        # Where all workers leave when nobody asks, the tag also has the least number of workers otherwise, and the seconds without a
        # query, of which the alarm takes the last five minutes. Without a query none comes: a new coordinator knows of no earlier ones.
        look_after_size() {
          local group size threads least idle submitted queries missing
          ((SECONDS >= SIZED)) || return 0
          SIZED=$((SECONDS + 60))
          read -r group size threads least idle <<<"$(LIMIT=9 of_group Workers \
            "[].[AutoScalingGroupName,DesiredCapacity,Tags[?Key=='starburst:threads'].Value|[0]]")"
          [[ $threads == [1-9]* ]] || return 0
          SIZED=$((SECONDS + 8))
          read -r submitted queries <<<"$(query_counts)"
          [[ $queries =~ ^[0-9]+$ ]] || return 0
          [[ "$submitted $queries" == "$SUBMITTED 0" ]] || ACTIVE=$SECONDS SUBMITTED=$submitted
          # Others may write the tag: its words are arguments, never code.
          missing=$(python3 -c 'import math, sys
        size, threads, least, idle, quiet, queries = map(int, sys.argv[2:])
        busy = float(sys.argv[1]) / threads
        full = queries and busy >= .9 * size
        least = least if queries else min(least, size) if quiet < idle - 300 else 0
        print(max(math.ceil(busy / .8), least, full and min(queries, max(1, 2 * size)) or 0) - size)' \
            "$(busy_threads "$queries")" "$size" "$threads" "${least:-0}" "${idle:-0}" $((SECONDS - ACTIVE)) "$queries") || return 0
          timeout 9 aws cloudwatch put-metric-data --namespace Starburst --metric-name MissingWorkers --storage-resolution 1 \
            --dimensions "AutoScalingGroupName=$group" --value "$missing"
        }

        # What the boot found out, for the watch, which is a process of its own.
        recall() {
          MASTERS='' CLIENT='' SLOT='' SLOT_NUMBER=0 SILENT=0 SIZED=0 ACTIVE=0 LISTED=0 SICK=$SECONDS HUNG=$SECONDS
          HOLDER='' SETTLED=0 SUBMITTED=0 CLEANED=0
          [[ ! -e $HOME_DIR/cluster ]] || { read -r MASTERS; read -r CLIENT; read -r HEADER; read -r SIGNED; read -r METASTORE; } <"$HOME_DIR/cluster"
          [[ ! -e $HOME_DIR/slot ]] || { read -r SLOT; read -r ADDRESS; read -r SLOT_NUMBER; } <"$HOME_DIR/slot"
        }

        watch() {
          local pause=10
          [[ ${CONF[role]} != worker ]] || pause=3
          recall
          new_token
          # User data runs once: nobody else ends a boot that a restart of the machine, which empties /run, has cut off.
          if [[ ! -e $HOME_DIR/booted && ! -e /run/starburst ]]; then
            mkdir /run/starburst
            status 'boot failed: the machine restarted'
            signal FAILURE || unhealthy
          fi
          # A boot that goes on, or has failed, is only waited out.
          while [[ $(metadata meta-data/autoscaling/target-lifecycle-state || true) != Terminated ]]; do
            if [[ -e $HOME_DIR/booted ]]; then
              look_after_health || true
              [[ ${CONF[role]} != coordinator || -z $SLOT ]] || look_after_clients || true
              if [[ ${CONF[role]} == coordinator ]]; then
                if has_address "$CLIENT"; then look_after_size || true; else ACTIVE=$SECONDS; fi
                if ((SECONDS - CLEANED >= 3600)) && has_address "$CLIENT"; then
                  CLEANED=$SECONDS
                  (abort_uploads 86400 &)
                fi
              fi
              # Beside all else: a database that does not answer may take minutes.
              if [[ ${CONF[catalogs]:-} == arn:* && -z $(jobs -rp) ]] && ((SECONDS >= LISTED)); then
                LISTED=$((SECONDS + pause))
                look_after_catalogs &
              fi
            fi
            ((SECONDS - TOKEN_SINCE < 600)) || new_token || true
            # The services append, and the agent begins anew with what became shorter.
            find /var/log/starburst -size +256M -exec truncate -s 0 {} + || true
            sleep "$LOOK"
          done
          drain
        }

        # What the commands `boot` and `watch` do.

        boot() {
          trap 'fail "line $LINENO"' ERR
          status 'booting'
          mkdir -p /run/starburst /var/log/starburst
          watch_over
          step 'reading the configuration'
          [[ -n ${CONF[logs]} ]] || fail 'an input holds a line break or another control character'
          step 'starting the log agent'
          observe
          case ${CONF[role]} in
            coordinator | worker) boot_presto ;;
            metastore) boot_metastore ;;
            superset) boot_superset ;;
            *) fail "unknown role ${CONF[role]}" ;;
          esac
          touch "$HOME_DIR/booted"
          watch_over
          status 'ready'
          signal SUCCESS || true
        }

        read_configuration
        exec > >(tee -a "$HOME_DIR/node.log") 2>&1
        case ${1:-} in
          boot) boot ;;
          watch) watch ;;
          *) log "usage: node.sh boot|watch" && exit 2 ;;
        esac
  # Logs, dashboard and alarms. The groups' own counts are free; all else only where metrics are enabled.
  LogGroup:
    Type: AWS::Logs::LogGroup
    Metadata:
      # Stands here to be changed: an update that reaches no resource otherwise is one through this.
      Options: {Ref: OptionsRevision}
      # What the plugin made CatalogFiles from, for people who read the stack and for imports.
      Catalogs: {Ref: Catalogs}
      # The same for ScheduledWorkers1 and those after it.
      Schedule: {Ref: AutoScalingSchedule}
    Properties:
      RetentionInDays: {Ref: LogRetentionDays}
  # Counts and CPU come from AWS itself, all else from the agent on the nodes (bootstrap/observe.sh).
  Dashboard:
    Type: AWS::CloudWatch::Dashboard
    Condition: HasMetrics
    Properties:
      DashboardBody:
        Fn::Sub:
          - >-
            {"widgets":[${W}"metrics":[["AWS/AutoScaling","GroupInServiceInstances",${C}],["...","${Workers}"]]}},${W}"metrics":[["AWS/EC2","CPUUtilization",${C}],["...","${Workers}"],["Starburst","mem_used_percent",${C}],["...","${Workers}"],[".","disk_used_percent",${C}],["...","${Workers}"]]}},${W}"metrics":[["Starburst","${Q}RunningQueries",${C}],[".","${Q}QueuedQueries",${C}],[".","${Q}FailedQueries",${C},{"stat":"Sum"}],[".","Cluster_LostWorkers",${C}]]}},${W}"metrics":[["Starburst","trino_memory_type_MemoryPool_name_general_ReservedBytes",${C}],["...","${Workers}"],[".","Cluster_BytesReadCache",${C}],[".","Cluster_BytesReadUfsAll",${C}],[".","Cluster_CapacityUsed",${C}]]}}]}
          - W: {Fn::Sub: '{"type":"metric","properties":{"region":"${AWS::Region}","stat":"Maximum",'}
            C: {Fn::Sub: '"AutoScalingGroupName","${Coordinators}"'}
            Q: trino_execution_name_QueryManager_
  # Counts against the size that the group should have now, which autoscaling or an operator may have set.
  WorkersMissing:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmActions: [{Ref: AlarmTopic}]
      OKActions: [{Ref: AlarmTopic}]
      Metrics:
        - {Id: missing, Expression: wanted - running}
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
  CoordinatorsMissing:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmActions: [{Ref: AlarmTopic}]
      OKActions: [{Ref: AlarmTopic}]
      Namespace: AWS/AutoScaling
      MetricName: GroupInServiceInstances
      Dimensions: [{Name: AutoScalingGroupName, Value: {Ref: Coordinators}}]
      Statistic: Minimum
      Period: 60
      EvaluationPeriods: 5
      ComparisonOperator: LessThanThreshold
      Threshold: {Ref: HACoordinatorsCount}

Outputs:
  # Outputs. Their keys are the ones that starburst_schema::OUTPUTS looks up. None shows what a NoEcho parameter holds.
  PrestoCoordinatorURL:
    Condition: Full
    Value:
      Fn::Join:
        - ""
        - - {Fn::If: [HasHttps, "https://", "http://"]}
          - {Fn::If: [KnowsAddress, {Ref: ClientAddress}, {Fn::Select: [0, {Fn::GetAtt: [Slot1, SecondaryPrivateIpAddresses]}]}]}
          - ":"
          - {Fn::If: [HasHttps, {Ref: PrestoHttpsPort}, {Ref: PrestoHttpPort}]}
  PrestoPublicAddress:
    Condition: HasPublicAddress
    Value: {Ref: PublicAddress}
  PrestoSSH:
    Condition: Full
    Value: {Fn::Join: ["", ["ssh ec2-user@", {Fn::If: [KnowsAddress, {Ref: ClientAddress}, {Fn::Select: [0, {Fn::GetAtt: [Slot1, SecondaryPrivateIpAddresses]}]}]}]]}
  AlluxioUIURL:
    Condition: Full
    Value: {Fn::Sub: "http://${Slot1.PrimaryPrivateIpAddress}:19999"}
  HiveMetastoreURI:
    Condition: HasMetastoreURI
    Value:
      Fn::If:
        - IsExternal
        - Fn::Sub: ["thrift://${ExternalMetastoreHost}:${Port}", {Port: {Fn::If: [HasUsualPort, 9083, {Ref: ExternalMetastorePort}]}}]
        - {Fn::Sub: "thrift://${MetastoreSlot.PrimaryPrivateIpAddress}:9083"}
  SupersetURL:
    Condition: HasSupersetSlot
    Value: {Fn::Sub: "http://${SupersetSlot.PrimaryPrivateIpAddress}:8088"}
  SupersetAdminPasswordSecretArn:
    Condition: HasSuperset
    Value: {Ref: SupersetPassword}
  DashboardURL:
    Condition: HasMetrics
    Value: {Fn::Sub: "https://${AWS::Region}.console.aws.amazon.com/cloudwatch/home#dashboards:name=${Dashboard}"}
  LogGroupName:
    Value: {Ref: LogGroup}
  CoordinatorAutoScalingGroupName:
    Value: {Ref: Coordinators}
  WorkerAutoScalingGroupName:
    Value: {Ref: Workers}
  SecurityGroupId:
    Value: {Ref: SecurityGroup}
  InstanceProfileArn:
    Value: {Fn::If: [OwnProfile, {Fn::GetAtt: [InstanceProfile, Arn]}, {Ref: IamInstanceProfile}]}
