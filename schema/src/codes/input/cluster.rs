//! SB1020…: rules between fields: access, nodes, storage, properties, metastore.

use super::Code;

/// Two programs of a node would listen on the same port.
pub static PORTS_COLLIDE: Code = Code::new(
    1020,
    "two services on a node would use the same port",
    "Presto shares its nodes with Alluxio and SSH, whose ports are fixed. Its own ports for HTTP and HTTPS must differ \
     too.",
    "Choose another port for Presto.",
);

/// External access is allowed without networks.
pub static ACCESS_WITHOUT_NETWORKS: Code = Code::new(
    1021,
    "external access is on, but no network is named",
    "Ports are opened only to the networks that you name.",
    "Name the networks that may connect.",
);

/// Networks are named, and external access is not allowed.
pub static NETWORKS_UNUSED: Code = Code::new(
    1022,
    "networks are named, but external access is off",
    "The networks have no effect until external access over HTTP is allowed.",
    "Allow external access, or remove the networks.",
);

/// The cluster is open to everyone.
pub static OPEN_TO_EVERYONE: Code = Code::new(
    1023,
    "the cluster is open to everyone",
    "One of the allowed networks contains all addresses. The provider cannot see whether a login protects the port.",
    "Name smaller networks. If Presto must be public, set up HTTPS with `presto.https.certificateSecretArn`, and \
     authentication in `presto.coordinatorConfiguration`.",
);

/// HTTPS has no certificate.
pub static HTTPS_WITHOUT_CERTIFICATE: Code = Code::new(
    1024,
    "HTTPS has no certificate",
    "The HTTPS port has no effect without a certificate.",
    "Name the secret with the certificate and its key, or remove the port.",
);

/// Route tables are named, and no endpoint uses them.
pub static ROUTE_TABLES_UNUSED: Code = Code::new(
    1025,
    "route tables are named, but no endpoint uses them",
    "The stack creates no S3 gateway endpoint while VPC endpoints are off.",
    "Remove the route tables, or let the stack create endpoints.",
);

/// A network is not IPv4.
pub static NETWORK_NOT_IPV4: Code = Code::new(
    1026,
    "a network is not IPv4",
    "The nodes have only IPv4 addresses, and an EC2 prefix list takes only one address family.",
    "Use IPv4 networks.",
);

/// An even number of coordinators.
pub static EVEN_COORDINATORS: Code = Code::new(
    1030,
    "an even number of coordinators",
    "Each coordinator is also an Alluxio master, and the masters vote. An even number of them survives no more \
     failures than one master less.",
    "Use one coordinator more or one less.",
);

/// The worker volume has no size.
pub static VOLUME_WITHOUT_SIZE: Code = Code::new(
    1031,
    "the worker volume has no size",
    "Workers have an extra volume only if it has a size. Without one, its type and IOPS have no effect.",
    "Set the size, or remove the other inputs of the volume.",
);

/// The operations per second do not fit the volume.
pub static IOPS_OUT_OF_BOUNDS: Code = Code::new(
    1032,
    "the IOPS do not fit the volume",
    "Each volume type has its own range of IOPS. For some types the maximum depends on the size.",
    "Use a number in the range that the message names, or a larger volume.",
);

/// The volume type needs operations per second.
pub static IOPS_REQUIRED: Code = Code::new(
    1033,
    "the volume type needs IOPS",
    "io1 and io2 volumes need a number of provisioned IOPS.",
    "Set the IOPS, or use gp3.",
);

/// The operations per second have no effect.
pub static IOPS_UNUSED: Code = Code::new(
    1034,
    "the IOPS have no effect",
    "The performance of gp2 and st1 volumes depends on their size.",
    "Remove the IOPS, or use gp3, io1 or io2.",
);

/// The volume is too small for its type.
pub static VOLUME_SIZE: Code = Code::new(
    1035,
    "the volume is too small for its type",
    "io1 volumes have at least 10 GiB, st1 volumes at least 125 GiB.",
    "Use a larger size or another type.",
);

/// A permissions boundary without a role to put it on.
pub static BOUNDARY_WITH_PROFILE: Code = Code::new(
    1036,
    "the permissions boundary or the path has no role to apply to",
    "The boundary and the path are for the roles that the stack creates. With your own instance profile it creates none.",
    "Remove them, or the instance profile.",
);

/// More workers must stay in service than there are.
pub static TOO_MANY_IN_SERVICE: Code = Code::new(
    1037,
    "more workers must stay in service than the cluster has",
    "A rolling update cannot keep more workers in service than there are.",
    "Use at most the number of workers.",
);

/// One batch replaces all workers.
pub static BATCH_OF_ALL: Code = Code::new(
    1038,
    "one batch replaces all workers",
    "The batch is as large as the cluster, so all caches are lost at once.",
    "Use a smaller batch.",
);

/// The time to boot is out of bounds.
pub static BOOT_TIMEOUT: Code = Code::new(
    1039,
    "the boot timeout is out of range",
    "CloudFormation waits at most 60 minutes for a node. No node is ready in less than 1 minute.",
    "Use a time from 1m to 60m.",
);

/// The time to drain is out of bounds.
pub static DRAIN_TIMEOUT: Code = Code::new(
    1040,
    "the drain timeout is out of range",
    "EC2 Auto Scaling keeps a terminating node for at most 100 heartbeat timeouts of its lifecycle hook, 16 h 40 min. \
     Alluxio takes up to 5 minutes of them.",
    "Use a time from 1m to 995m.",
);

/// Refreshing the image has no effect.
pub static REFRESH_UNUSED: Code = Code::new(
    1041,
    "the image refresh has no effect",
    "It looks up the newest AMI, but the program names a fixed one.",
    "Remove the image or the refresh.",
);

/// One image for two architectures.
pub static MIXED_ARCHITECTURES: Code = Code::new(
    1042,
    "one image for two architectures",
    "An AMI works on one architecture, but coordinators and workers have different ones.",
    "Set a separate image for the workers, or remove the image.",
);

/// Session Manager needs a policy in your instance profile.
pub static PROFILE_NEEDS_SESSIONS: Code = Code::new(
    1043,
    "Session Manager needs a policy in your instance profile",
    "The provider cannot add permissions to your own instance profile.",
    "Attach AmazonSSMManagedInstanceCore to the role of the profile.",
);

/// The ARN names another kind of thing.
pub static ARN_OF_ANOTHER_THING: Code = Code::new(
    1044,
    "the ARN names the wrong type of resource",
    "The service in the ARN is right, but the resource is of another type: for example, a role instead of a policy.",
    "Use an ARN of the type that the message names.",
);

/// A boot seldom ends in this time.
pub static SHORT_BOOT: Code = Code::new(
    1047,
    "the boot timeout is very short",
    "A node starts, downloads Presto and Alluxio, and joins the cluster. If it is not ready in time, the operation \
     fails.",
    "Use 3m or more.",
);

/// A worker cannot leave in order in this time.
pub static SHORT_DRAIN: Code = Code::new(
    1048,
    "the drain timeout is too short for a clean shutdown",
    "Presto waits twice for its grace period of 2 minutes before it stops, even if no query runs.",
    "Use 4m or more, or a shorter `shutdown.grace-period` in the workers' configuration.",
);

/// The instance type has no local disks.
pub static NO_LOCAL_DISKS: Code = Code::new(
    1050,
    "the instance type has no local disks",
    "The workers are set to keep their cache on local disks.",
    "Use an instance type with local disks, such as r5d, or another medium for the cache.",
);

/// There is no volume to keep the cache on.
pub static NO_WORKER_VOLUME: Code = Code::new(
    1051,
    "there is no volume for the cache",
    "The workers are set to keep their cache on the extra volume, but they have none.",
    "Give the worker volume a size, or use another medium for the cache.",
);

/// The memory of the nodes does not suffice.
pub static MEMORY_DOES_NOT_FIT: Code = Code::new(
    1052,
    "the nodes have too little memory",
    "The cache, Presto, Alluxio and the operating system share the memory of a node.",
    "Use a larger instance type, or a smaller share for the cache.",
);

/// Only one bound of the number of workers is given.
pub static SCALING_BOUNDS: Code = Code::new(
    1053,
    "autoscaling needs a least and a largest number of workers",
    "The number of workers follows the queries between two bounds.",
    "Set `ec2.autoScaling.minWorkers` and `ec2.autoScaling.maxWorkers`.",
);

/// The range of workers holds nothing, or not the number to start with.
pub static SCALING_RANGE: Code = Code::new(
    1054,
    "the range of workers does not fit",
    "`minWorkers` must not be above `maxWorkers`, and `ec2.workerCount`, with which the cluster starts, must be \
     between them.",
    "Correct the number that the message names.",
);

/// Two things would set the number of workers.
pub static SCALED_TWICE: Code = Code::new(
    1055,
    "two things would set the number of workers",
    "`ec2.autoScaling` lets the number follow the queries, and `ec2.workerScaling: external` leaves it to you.",
    "Remove one of the two.",
);

/// The user's instance profile has to allow the metric.
pub static PROFILE_NEEDS_METRICS: Code = Code::new(
    1056,
    "your instance profile has to allow the metric for autoscaling",
    "The coordinators tell CloudWatch how many workers the queries need. Without this metric, the number of workers \
     stays as it is.",
    "Allow `cloudwatch:PutMetricData` in the role behind `ec2.instanceProfile`.",
);

/// Two times of the schedule are the same.
pub static SCHEDULE_OVERLAPS: Code = Code::new(
    1057,
    "two times of the schedule are the same",
    "EC2 Auto Scaling refuses two scheduled actions with the same next time.",
    "Change the minute of one of them.",
);

/// Instance types for Spot Instances have no effect.
pub static SPOT_UNUSED: Code = Code::new(
    1058,
    "the instance types have no effect",
    "They are for Spot Instances, and no share of the workers is one.",
    "Set `ec2.spot.percentage`, or remove the instance types.",
);

/// Queries fail when EC2 takes a worker back.
pub static SPOT_WITHOUT_EXCHANGE: Code = Code::new(
    1059,
    "queries fail if EC2 takes a worker back",
    "EC2 ends a Spot Instance two minutes after its notice. Queries that still need the worker fail then.",
    "Set `presto.exchangeUri`: Trino then repeats the lost tasks on other workers.",
);

/// A property cannot be carried.
pub static COMMA_IN_PROPERTY: Code = Code::new(
    1060,
    "a property cannot be passed on",
    "Properties reach the nodes as KEY=VALUE,KEY=VALUE. A name must not contain commas, equals signs or spaces. \
     With a custom template, a value must not contain commas.",
    "Correct the name, or set the property in the bootstrap script.",
);

/// The properties are too long.
pub static PROPERTIES_TOO_LONG: Code = Code::new(
    1061,
    "the properties are too long",
    "There is room for 2,048 bytes of plain properties and 4,096 bytes of secret ones.",
    "Set fewer properties, or set some of them in the bootstrap script.",
);

/// A secret stands among plain properties.
pub static SECRET_IN_PROPERTIES: Code = Code::new(
    1062,
    "a plain property contains a secret",
    "Plain properties are visible in previews and in the stack's parameters.",
    "Move the property to the secret properties.",
);

/// A property replaces one that the nodes rely on.
pub static PROPERTY_OF_BOOTSTRAP: Code = Code::new(
    1063,
    "a property overrides one that the nodes compute",
    "The nodes compute this property from the cluster. Another value can prevent the cluster from starting.",
    "Remove the property.",
);

/// A property is set twice.
pub static PROPERTY_TWICE: Code =
    Code::new(1064, "a property is set twice", "Two inputs set the same property.", "Remove one of them.");

/// A secret is given in two ways.
pub static SECRET_TWICE: Code = Code::new(
    1065,
    "a secret is given in two ways",
    "Give a secret either as a value or as the ARN of a Secrets Manager secret.",
    "Remove one of the two.",
);

/// A package has no digest.
pub static PACKAGE_WITHOUT_DIGEST: Code = Code::new(
    1066,
    "a download has no SHA-256",
    "Without a SHA-256, whoever can change the file at the URI decides what runs.",
    "Set the SHA-256 in the input that the message names.",
);

/// A digest without a package.
pub static DIGEST_WITHOUT_PACKAGE: Code = Code::new(
    1067,
    "a SHA-256 has no download",
    "The provider has the SHA-256 of default packages and of local files.",
    "Set the URI, or remove the SHA-256.",
);

/// The licence is not used.
pub static LICENCE_UNUSED: Code = Code::new(
    1068,
    "the licence is not used",
    "The default package needs no licence.",
    "Set the package that the licence is for, or remove the licence.",
);

/// A release has one S3 endpoint for all buckets.
pub static ONE_ENDPOINT: Code = Code::new(
    1069,
    "the catalog `hive` finds only tables in the root mount",
    "In Trino before release 464, and in PrestoSQL and PrestoDB, the catalog `hive` reads everything through Alluxio, \
     which contains only the root mount. Later releases of Trino read other tables directly from S3.",
    "Use Trino 464 or later, or add a catalog for the other tables.",
);

/// The metastore lacks an input.
pub static METASTORE_NEEDS: Code = Code::new(
    1070,
    "the metastore needs another input",
    "This type of metastore does not work without the input.",
    "Set the input that the message names, or use another type.",
);

/// The metastore has no use for an input.
pub static METASTORE_REFUSES: Code = Code::new(
    1071,
    "the metastore does not take an input",
    "This type of metastore has no use for the input.",
    "Remove the input, or use the type that it belongs to.",
);

/// A release and a package.
pub static VERSION_AND_PACKAGE: Code = Code::new(
    1072,
    "both a version and a package of Presto are given",
    "The version names a package of its own.",
    "Remove one of the two.",
);

/// A catalog has a name that nobody could use.
pub static CATALOG_NAME: Code = Code::new(
    1073,
    "a catalog cannot have this name",
    "Trino has names of catalogs in lower case. A name has letters, digits, hyphens and underscores. `system` is Trino's \
     own catalog, and `hive` is that of a cluster with a metastore.",
    "Choose another name.",
);

/// An object has none of its forms, or several.
pub static ONE_FORM: Code = Code::new(
    1074,
    "a catalog needs exactly one connector",
    "A catalog has the tables of one connector.",
    "Name one connector in each catalog. One without inputs is written as `{}`, for example `tpch: {}`.",
);

/// A catalog of tables in S3 has no metastore.
pub static CATALOG_METASTORE: Code = Code::new(
    1075,
    "a catalog has no metastore",
    "A metastore knows which tables a catalog has. A catalog that names none uses the cluster's, and this cluster has \
     none.",
    "Name a metastore in the catalog, such as `glue`, or give the cluster one.",
);

/// The catalogs do not fit into user data.
pub static CATALOGS_TOO_LONG: Code = Code::new(
    1076,
    "the catalogs are too long",
    "The property files of all catalogs have room for 4,096 bytes together, which is enough for about 15 databases. The \
     ARNs of their secrets have room for 1,400 bytes.",
    "Remove properties that have their default value, use one secret for several catalogs, or put catalogs into the \
     configuration folders.",
);

/// Half of a pair of S3 keys.
pub static KEYS_ARE_A_PAIR: Code = Code::new(
    1080,
    "one of the two S3 keys is missing",
    "An access key needs its secret key, and the other way round.",
    "Set both keys or neither.",
);

/// S3 keys without an endpoint.
pub static KEYS_WITHOUT_ENDPOINT: Code = Code::new(
    1081,
    "the S3 keys have no endpoint",
    "Some distributions ignore the keys if no endpoint is set.",
    "Set the endpoint of the region or of your storage.",
);

/// The Superset node is described and not started.
pub static SUPERSET_UNUSED: Code = Code::new(
    1085,
    "Superset has an instance type but is not enabled",
    "The instance type has no effect until Superset is enabled.",
    "Enable Superset, or remove the instance type.",
);

/// The nodes cannot reach the internet and have no mirror.
pub static NO_WAY_OUT: Code = Code::new(
    1090,
    "the nodes have no internet access and no mirror",
    "The nodes download their software from public sources. The subnet has no route to the internet, or its nodes have \
     no public IP addresses and no NAT.",
    "Set up a mirror in S3, or use a subnet with internet access.",
);

/// The nodes cannot reach AWS services.
pub static ENDPOINTS_MISSING: Code = Code::new(
    1091,
    "the nodes cannot reach AWS services",
    "The subnet has no internet access, the stack creates no VPC endpoints, and the VPC lacks some.",
    "Let the stack create endpoints, or create the ones that the message names.",
);

/// A configuration takes away what a node is watched and drained by.
pub static CONFIGURATION_NEEDED: Code = Code::new(
    1151,
    "your Presto configuration breaks health checks or draining",
    "Each node checks its own Presto over HTTP, and a worker drains by a request to its own Presto. So HTTP must stay \
     on, the port must be the one in `presto.httpPort`, and workers must keep their access control.",
    "Remove the property from the folder. Set the port in `presto.httpPort`, and access control in the configuration \
     of the coordinators.",
);

/// A configuration has a property that the release does not know.
pub static PROPERTY_REMOVED: Code = Code::new(
    1167,
    "your Presto configuration has a property that this release of Trino does not know",
    "Trino stops at properties that it does not know, or does not load their catalog.",
    "Remove the property. The release notes of Trino name its successor, if there is one.",
);

/// A catalog reads past the cache.
pub static NOT_CACHED: Code = Code::new(
    1152,
    "a catalog does not use the cache",
    "A catalog reads through Alluxio only if its S3 endpoint is Alluxio's S3 interface on the node, \
     http://127.0.0.1:39999/api/v1/s3. The cluster's own catalog `hive` does. With `alluxio.mode: embedded`, a catalog \
     needs `fs.cache.enabled=true` and a folder for its cache.",
    "Move the catalog to the input `catalogs`, or leave it as it is. With Alluxio's servers you can also copy the S3 \
     properties from `/opt/starburst/presto/etc/catalog/hive.properties` on a node.",
);

/// A secret is in an input that others can read.
pub static SECRET_SHOWN: Code = Code::new(
    1168,
    "a secret is in an input that is not kept secret",
    "AWS shows parameters, tags and user data to everybody who may read the stack. Trino repeats connection URLs in \
     error messages. Terraform stores all arguments in its state.",
    "Move the secret to the input that the message names.",
);

/// Alluxio's web ports are closed.
pub static WEB_PORTS_CLOSED: Code = Code::new(
    1169,
    "Alluxio's web ports are closed",
    "The ports ask for no login, and show every property that Alluxio does not know as a credential. If a secret could \
     be among these, only the nodes reach the ports.",
    "Reach the ports through Session Manager or SSH, or use only secret properties that Alluxio hides.",
);

/// A folder sets what differs from node to node.
pub static SET_BY_NODE: Code = Code::new(
    1170,
    "your Presto configuration has a setting of a single machine",
    "Each node computes its role, its ID, the address of the coordinator and its heap. All nodes need the same \
     `node.environment` and shared secret.",
    "Remove the line from the folder.",
);

/// A Delta Lake catalog writes through Alluxio.
pub static COMMITS_UNSAFE: Code = Code::new(
    1171,
    "a Delta Lake catalog can lose commits",
    "Alluxio ignores the condition that lets only one of two writers commit a version of a table.",
    "Let the catalog use S3 directly, as a `delta` catalog in `catalogs` does.",
);

/// A placeholder stands for a password that the stack does not have.
pub static PASSWORD_UNKNOWN: Code = Code::new(
    1172,
    "a property has a placeholder instead of its password",
    "An import cannot read passwords, and writes placeholders. The stack can keep all passwords of an input, but not \
     some of them.",
    "Write the real value of the property.",
);

/// A coordinator may drain for longer than CloudFormation waits for the next one.
pub static LONG_COORDINATOR_DRAIN: Code = Code::new(
    1177,
    "a coordinator may drain for longer than CloudFormation waits",
    "A new coordinator needs the network interface of the old one, and CloudFormation waits for it for one hour at most. \
     If a query keeps the old one for longer, the update fails and is rolled back.",
    "Run the update while no long query runs, or use a shorter drain timeout for it.",
);

/// Something needs Alluxio's servers, and the cache is inside Trino.
pub static NEEDS_ALLUXIO_SERVERS: Code = Code::new(
    1179,
    "an input needs Alluxio's servers",
    "With `alluxio.mode: embedded` no Alluxio server runs. Nothing reads Alluxio's properties, installs its package, or \
     answers on its ports.",
    "Remove the input or the property, or set `alluxio.mode` to `cluster`.",
);

/// The engine has no cache of its own.
pub static ENGINE_WITHOUT_CACHE: Code = Code::new(
    1180,
    "the engine cannot hold the cache",
    "`alluxio.mode: embedded` uses the file system cache of Trino and Starburst, from release 464 on.",
    "Use a later release, or set `alluxio.mode` to `cluster`.",
);

/// A change of `catalogs` loads other catalogs again.
pub static CACHE_SHARES_CHANGE: Code = Code::new(
    1181,
    "other catalogs pause for a few seconds",
    "Before Trino 484, each catalog has an equal share of the cache inside Trino. When the number of shares changes, \
     the coordinator loads these catalogs again. Running queries go on.",
    "Apply the change at a quiet time.",
);

/// A catalog meets a known fault of the release of Trino.
pub static TRINO_FAULT: Code = Code::new(
    1191,
    "the release of Trino has a known fault that this catalog can meet",
    "A later release mends a fault that loses, repeats or exposes data. The warning comes when the catalog is new, or when \
     the release or `presto.exchangeUri` changes. It covers only the worst faults of the release notes.",
    "Read the issue that the warning names. If it concerns your tables, set `presto.version` to a release that mends it.",
);

/// All nodes reach all ports of each other.
pub static NOT_ISOLATED: Code = Code::new(
    1192,
    "the nodes are not isolated from each other",
    "Each role has a security group with only its ports. A network interface takes five groups, so with four of your own \
     there is no room for it. An upgrade also keeps all ports open until the old nodes are gone. Superset's node then \
     reaches Alluxio and the metastore, and clients reach the workers' ports.",
    "Use at most three groups in `network.securityGroupIds`. After an interrupted upgrade, run the update again.",
);

/// A secret of the stack was edited.
pub static LIST_EDITED: Code = Code::new(
    1193,
    "the list of users or of catalogs was edited outside of the program",
    "Coordinators read users, groups, grants and catalogs from secrets of the stack. One of them differs from the program.",
    "Run the update, which restores the list. Then find out who edited it: CloudTrail logs `PutSecretValue`.",
);

/// A line of a folder has no effect.
pub static LINE_IGNORED: Code = Code::new(
    1194,
    "nodes ignore a line or a file of your Presto configuration",
    "The nodes write this property or file themselves, from an input or for the login. Version 4 of the template ignores \
     more lines than later versions, among them the mapping of user names.",
    "Remove the line, and use the input that the message names. With version 4, upgrade the template.",
);
