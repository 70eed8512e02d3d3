//! Derived parameters: values that CloudFormation cannot compute, so the plugin computes them from inputs and AWS
//! lookups. Each has a default that is safe when the template is launched manually.

use std::collections::BTreeMap;

use crate::field::Field;
use crate::field::ParameterType::{self, CommaDelimitedList, Number, String};
use crate::fields::{
    access, alluxio, catalogs, ec2, hive_metastore, monitoring, network, packages, presto, s3, stack, superset,
};

/// One derived template parameter.
#[derive(Debug, Clone, Copy)]
pub struct Derived {
    /// Identifies the parameter in code.
    pub id: DerivedParameter,
    /// Its name in the bundled template; unique among all parameters.
    pub name: &'static str,
    /// Its CloudFormation type.
    pub kind: ParameterType,
    /// The default in the template.
    pub default: &'static str,
    /// The plugin recomputes the value when one of these fields changes.
    pub from: &'static [&'static Field],
    /// Whether the value is a secret (then the parameter is NoEcho).
    pub secret: bool,
    /// The last template version with this parameter; `None` if the latest version has it.
    pub until: Option<u32>,
    /// Description for users, including how the value is computed.
    pub doc: &'static str,
}

/// Changing one of these fields makes the nodes read their secrets again.
const NODE_SECRETS: &[&Field] = &[
    &s3::ACCESS_KEY,
    &s3::SECRET_KEY,
    &s3::ACCESS_KEY_SECRET_ARN,
    &s3::SECRET_KEY_SECRET_ARN,
    &alluxio::SECRET_PROPERTIES,
    &alluxio::SECRET_PROPERTIES_SECRET_ARN,
    &stack::SECRETS_REFRESH,
];
/// Fields that refer to secrets and S3 objects that coordinators read.
const COORDINATOR_READS: &[&Field] = &[
    &network::TRUSTED_CERTIFICATES_SECRET_ARN,
    &access::OIDC_CLIENT_SECRET_ARN,
    &access::PASSWORDS,
    &access::RULES,
    &access::GROUPS_FILE,
    &access::LDAP_PASSWORD_SECRET_ARN,
    &presto::COORDINATOR_CONFIGURATION,
    &presto::BOOTSTRAP_SCRIPT,
    &presto::LICENSE_URI,
    &presto::PACKAGE_URI,
    &presto::HTTPS_CERTIFICATE_SECRET_ARN,
    &alluxio::PACKAGE_URI,
    &alluxio::SECRET_PROPERTIES_SECRET_ARN,
    &s3::ACCESS_KEY_SECRET_ARN,
    &s3::SECRET_KEY_SECRET_ARN,
    &packages::MIRROR_URI,
    &catalogs::CATALOGS,
];
/// The same for workers.
const WORKER_READS: &[&Field] = &[
    &network::TRUSTED_CERTIFICATES_SECRET_ARN,
    &presto::WORKER_CONFIGURATION,
    &presto::BOOTSTRAP_SCRIPT,
    &presto::LICENSE_URI,
    &presto::PACKAGE_URI,
    &alluxio::PACKAGE_URI,
    &alluxio::SECRET_PROPERTIES_SECRET_ARN,
    &s3::ACCESS_KEY_SECRET_ARN,
    &s3::SECRET_KEY_SECRET_ARN,
    &packages::MIRROR_URI,
    &catalogs::CATALOGS,
];
/// The same for the metastore.
const METASTORE_READS: &[&Field] = &[
    &network::TRUSTED_CERTIFICATES_SECRET_ARN,
    &hive_metastore::MYSQL_DRIVER_URI,
    &hive_metastore::PASSWORD_SECRET_ARN,
    &s3::ACCESS_KEY_SECRET_ARN,
    &s3::SECRET_KEY_SECRET_ARN,
    &packages::MIRROR_URI,
];
/// The same for all nodes, up to template version 2.
const READS: &[&Field] = &[
    &presto::COORDINATOR_CONFIGURATION,
    &presto::WORKER_CONFIGURATION,
    &presto::BOOTSTRAP_SCRIPT,
    &presto::LICENSE_URI,
    &presto::PACKAGE_URI,
    &presto::HTTPS_CERTIFICATE_SECRET_ARN,
    &alluxio::PACKAGE_URI,
    &alluxio::SECRET_PROPERTIES_SECRET_ARN,
    &hive_metastore::MYSQL_DRIVER_URI,
    &hive_metastore::PASSWORD_SECRET_ARN,
    &s3::ACCESS_KEY_SECRET_ARN,
    &s3::SECRET_KEY_SECRET_ARN,
    &packages::MIRROR_URI,
];
/// Fields that coordinators apply while Trino is running.
const ACCESS: &[&Field] = &[
    &presto::HTTPS_CERTIFICATE_SECRET_ARN,
    &presto::HTTPS_CERTIFICATE_ARN,
    &presto::DNS_NAME,
    &access::OIDC_ISSUER,
    &access::OIDC_CLIENT_SECRET_ARN,
    &access::PASSWORDS,
    &access::GROUPS,
    &access::GROUPS_FILE,
    &access::LDAP_URL,
    &access::GRANTS,
    &access::ADMINS,
    &access::RULES,
    &access::RULES_SHA256,
];
/// Fields that determine the batches of a rolling update of the workers.
const BATCHES: &[&Field] = &[
    &ec2::WORKER_COUNT,
    &ec2::AUTO_SCALING_MAX_WORKERS,
    &ec2::ROLLING_UPDATE_MAX_BATCH_SIZE,
    &ec2::ROLLING_UPDATE_MIN_IN_SERVICE,
];
/// Fields that determine the workers' scaling schedule.
const SCHEDULE: &[&Field] =
    &[&ec2::AUTO_SCALING_SCHEDULE, &ec2::AUTO_SCALING_MIN_WORKERS, &ec2::AUTO_SCALING_IDLE_STOP];

/// Fields whose change may affect no resource: stack options, and parameters that are only used under a condition.
/// CloudFormation rejects an update in which nothing else changes.
const OPTIONS: &[&Field] = &[
    &network::SUBNET_AUTO_ASSIGNS_PUBLIC_IP,
    &network::ROUTE_TABLE_IDS,
    &ec2::PERMISSIONS_BOUNDARY_ARN,
    &ec2::SECRET_PREFIXES,
    &hive_metastore::GLUE_DATABASES,
    &s3::DATA_BUCKETS,
    &presto::EXTERNAL_ACCESS_CIDRS,
    &alluxio::EXTERNAL_ACCESS_CIDRS,
    &superset::EXTERNAL_ACCESS_CIDRS,
    &superset::INSTANCE_TYPE,
    &superset::PACKAGE_SHA256,
    &stack::BACKUP_DAYS,
    &stack::ROLE_ARN,
    &stack::NOTIFICATION_ARNS,
    &stack::TEMPLATE_VERSION,
];

/// Lists that join two parameters of older versions, because a template can have only 200.
pub const JOINED: [(DerivedParameter, [DerivedParameter; 2]); 3] = [
    (DerivedParameter::VpcCidrs, [DerivedParameter::VpcCidr, DerivedParameter::MoreVpcCidrs]),
    (DerivedParameter::SlotSets, [DerivedParameter::ActiveSlots, DerivedParameter::PublicAddressSlots]),
    (DerivedParameter::Drain, [DerivedParameter::DrainTimeout, DerivedParameter::OnDrainTimeout]),
];

const fn row(
    id: DerivedParameter,
    kind: ParameterType,
    default: &'static str,
    from: &'static [&'static Field],
    doc: &'static str,
) -> Derived {
    Derived { id, name: id.name(), kind, default, from, secret: false, until: None, doc }
}

impl Derived {
    /// Marks the parameter as removed after this version.
    const fn until(mut self, version: u32) -> Self {
        self.until = Some(version);
        self
    }

    /// Marks the parameter as secret.
    const fn secret(mut self) -> Self {
        self.secret = true;
        self
    }

    /// Returns whether it is computed from the field with this path.
    #[must_use]
    pub fn is_from(&self, path: &str) -> bool {
        self.from.iter().any(|field| field.path == path)
    }

    /// Returns its value among these parameters, where it may be a part of one of the [`JOINED`] lists.
    #[must_use]
    pub fn value_in<'a>(&self, parameters: &'a BTreeMap<std::string::String, impl AsRef<str>>) -> Option<&'a str> {
        parameters.get(self.name).map(AsRef::as_ref).or_else(|| {
            let (list, parts) = JOINED.iter().find(|(_, parts)| parts.contains(&self.id))?;
            let (first, rest) = parameters.get(list.name())?.as_ref().split_once(',')?;
            Some(if parts[0] == self.id { first } else { rest })
        })
    }

    /// Returns whether the newest version of the template has it.
    #[must_use]
    pub const fn is_current(&self) -> bool {
        self.until.is_none()
    }
}

/// Defines [`DerivedParameter`] and [`DERIVED`] from the same rows. The arguments are those of [`row`].
macro_rules! derived_parameters {
    ($($id:ident($($argument:expr),+) $(.$option:ident($($value:expr)?))*,)+) => {
        /// Identifies a derived parameter. Each variant is spelled like the parameter.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum DerivedParameter {
            $(#[doc = "See its row in [`DERIVED`]."] $id,)+
        }

        impl DerivedParameter {
            /// Returns the name in the bundled template.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$id => stringify!($id),)+
                }
            }
        }

        /// All derived parameters of all template versions, in template order.
        pub static DERIVED: &[Derived] = &[$(row(DerivedParameter::$id, $($argument),+)$(.$option($($value)?))*,)+];
    };
}

derived_parameters! {
    VpcCidr(String, "127.0.0.1/32", &[&network::VPC_ID],
        "IPv4 network of the VPC, which can reach the stack's VPC endpoints. The default is a loopback network, so \
         only the nodes can.").until(5),
    MoreVpcCidrs(CommaDelimitedList, "127.0.0.2/32,127.0.0.3/32,127.0.0.4/32,127.0.0.5/32", &[&network::VPC_ID],
        "Up to four more networks of the VPC that can reach the endpoints. Fill unused entries with loopback \
         networks.").until(5),
    VpcCidrs(CommaDelimitedList, "127.0.0.1/32,127.0.0.2/32,127.0.0.3/32,127.0.0.4/32,127.0.0.5/32", &[&network::VPC_ID],
        "Five IPv4 networks of the VPC that can reach the stack's VPC endpoints. Fill unused entries with loopback \
         networks. By default, only the nodes can."),
    AvailabilityZone(String, "", &[&network::SUBNET_ID],
        "Availability Zone of the subnet. Without it, no volume outlives its node."),
    AccessCidrs(CommaDelimitedList,
        "127.0.0.2/32,127.0.0.3/32,127.0.0.4/32,127.0.0.5/32,127.0.0.6/32,127.0.0.7/32,127.0.0.8/32,127.0.0.9/32,127.0.0.10/32,127.0.0.11/32",
        &[&network::SUBNET_ID, &presto::ALLOW_EXTERNAL_ACCESS_ON_HTTP, &presto::EXTERNAL_ACCESS_CIDRS],
        "Ten networks that can reach Trino: the subnet's, then all external ones except the first, which comes from \
         ExternalAccessCidrs. All ten are required: for one network, replace the first entry and keep the other nine."),
    SubnetCidrs(CommaDelimitedList, "127.0.0.8/32,127.0.0.9/32",
        &[&network::SUBNET_ID, &alluxio::EXTERNAL_ACCESS_CIDRS, &superset::EXTERNAL_ACCESS_CIDRS],
        "The subnet's network, twice: for access to the web ports of Alluxio and of Superset. Use a loopback network \
         if the parameter for that port already lists the subnet."),
    NodeIsolation(String, "yes", &[&network::SECURITY_GROUP_IDS],
        "`yes` gives each role a security group that opens only its ports. With four groups in SecurityGroups, no \
         more can be attached: `no` opens all ports between nodes. An update from `no` or from an older template \
         needs `pending`, which does both, until the old nodes are gone."),
    VpcEndpoints(CommaDelimitedList, "no,no,no,no,no,no,no,no,no,no",
        &[&network::VPC_ID, &network::SUBNET_ID, &network::VPC_ENDPOINTS, &monitoring::CLOUD_WATCH_METRICS, &hive_metastore::TYPE, &catalogs::CATALOGS, &ec2::SESSION_MANAGER, &ec2::AUTO_SCALING_MAX_WORKERS, &monitoring::ALARM_TOPIC_ARN, &presto::HTTPS_CERTIFICATE_SECRET_ARN, &presto::HTTPS_CERTIFICATE_ARN, &monitoring::QUERY_LOG_RETENTION_DAYS, &ec2::INSTANCE_PROFILE, &ec2::PERMISSIONS_BOUNDARY_ARN],
        "`yes` or `no` for the VPC endpoints of s3, cloudformation, ec2, autoscaling, secretsmanager, logs, \
         monitoring, glue, ssm, ssmmessages, in this order. None is created by default, because an endpoint reroutes \
         its service for the whole VPC. Use `unknown` for monitoring if nodes may be unable to reach it: alarms then \
         count instances."),
    ClientAddress(String, "", &[],
        "Address at which clients reach the coordinators of an existing stack. A coordinator may have moved it to \
         another slot."),
    ParallelBoot(String, "no", &[&ec2::INSTANCE_PROFILE],
        "`yes` launches the workers of a new stack while its coordinators boot. The failure of a coordinator then \
         appears as that of the workers. The nodes' role must allow ec2:CreateTags."),
    RouteTables(CommaDelimitedList, "none", &[&network::SUBNET_ID, &network::ROUTE_TABLE_IDS],
        "Route tables for the S3 gateway endpoint: the configured ones, or else the subnet's. With `none`, the \
         endpoint is not created."),
    CoordinatorReads(CommaDelimitedList, "none", COORDINATOR_READS,
        "ARNs of the S3 objects and secrets that coordinators read and of the roles that catalogs assume, or `none`. \
         Use `arn:PARTITION:s3:::bucket/key` for each s3:// URI, and append `/*` for the mirror."),
    WorkerReads(CommaDelimitedList, "none", WORKER_READS, "Like CoordinatorReads, for the workers."),
    MetastoreReads(CommaDelimitedList, "none", METASTORE_READS,
        "Like CoordinatorReads, for the metastore node."),
    SupersetReads(CommaDelimitedList, "none",
        &[&packages::MIRROR_URI, &network::TRUSTED_CERTIFICATES_SECRET_ARN, &presto::HTTPS_CERTIFICATE_SECRET_ARN],
        "Like CoordinatorReads, for the Superset node."),
    ReadableArns(CommaDelimitedList, "none", READS,
        "ARNs of the S3 objects and secrets that any node reads.").until(2),
    LastingKey(String, "alias/aws/ebs", &[],
        "KMS key of the volumes that outlive their nodes. It is fixed when the cluster is created, because EBS cannot \
         change a volume's key."),
    LastingKeyArn(String, "", &[],
        "The ARN of LastingKey, which the volumes then name instead. Drift detection reports an alias as a difference."),
    VolumeSizes(CommaDelimitedList, "20,20,10,10,10,10,10,10,10,10,10,10", &[],
        "The GiB of the volumes of the metastore, of Superset, of five journals and of five green ones. EBS cannot \
         shrink a volume."),
    VolumeSnapshots(CommaDelimitedList, "none,none", &[],
        "The snapshots that fill the volumes of the metastore and of Superset, or none for each. An entry must not \
         change while its volume exists."),
    RootDeviceName(String, "/dev/xvda", &[&ec2::IMAGE_ID, &ec2::IMAGE_REFRESH],
        "Device name of the image's root volume."),
    SupersetImageId(String, "resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64",
        &[&superset::INSTANCE_TYPE, &ec2::IMAGE_ID, &ec2::IMAGE_REFRESH],
        "Image of the Superset node: ImageId when it suits the instance type, else the newest Amazon Linux 2023 of \
         that architecture, resolved once."),
    CatalogFiles(String, "", &[&catalogs::CATALOGS, &hive_metastore::TYPE],
        "Property files of the additional Trino catalogs: `[NAME]` starts a file, and a vertical bar ends each line. \
         Nodes expand `!s3`, `!glue` and `!metastore`. For `!login ARN USER` they write a file with that user and the \
         password from that secret."),
    CatalogSecrets(String, "", &[&catalogs::CATALOGS],
        "ARNs, separated by commas, of the secrets that CatalogFiles refers to. The name of each variable ends with \
         the first eight digits of the ARN's SHA-256."),
    CatalogPasswords(String, "", &[&catalogs::CATALOGS],
        "Values of catalog properties that contain a password, as a JSON object keyed by the variable names in \
         CatalogFiles.").secret(),
    AlluxioPasswords(String, "", &[&alluxio::PROPERTIES],
        "Properties of Alluxio that contain a password, as KEY=VALUE,KEY=VALUE.").secret(),
    PasswordsRevision(String, "", &[&catalogs::CATALOGS, &alluxio::PROPERTIES],
        "A counter that changes with CatalogPasswords and AlluxioPasswords; while it is empty, nodes get neither."),
    AlluxioWebPorts(String, "open", &[&alluxio::PROPERTIES, &alluxio::SECRET_PROPERTIES, &alluxio::SECRET_PROPERTIES_SECRET_ARN, &alluxio::EXTERNAL_ACCESS_CIDRS, &access::OIDC_ISSUER, &access::PASSWORDS, &access::GROUPS, &access::GRANTS, &access::RULES, &access::GROUPS_FILE, &access::LDAP_URL],
        "`open`, or `closed` to everything but the nodes. The ports have no authentication and show every property \
         that Alluxio does not recognize as a credential, so close them if you set secret properties or a login."),
    CatalogManagement(String, "static", &[&presto::DISTRIBUTION, &presto::VERSION, &presto::PACKAGE_URI],
        "With `dynamic`, Trino applies changes to CatalogFiles while running. With `static`, they replace the \
         coordinators and workers."),
    CatalogsUseGlue(String, "no", &[&catalogs::CATALOGS, &hive_metastore::TYPE],
        "`yes` if a catalog uses AWS Glue. This gives the nodes access to Glue."),
    GlueWrites(String, "no", &[&hive_metastore::GLUE_DATABASES],
        "`yes` lets the nodes change the databases in GlueDatabases. A change replaces the coordinators."),
    GlueRegions(String, "none", &[&catalogs::CATALOGS],
        "Comma-separated list of other regions in which the nodes may use AWS Glue, or `none`."),
    ManagedPolicies(String, "", &[],
        "Used only by the plugin: the layout of the managed policies that it added for long lists."),
    TableBuckets(CommaDelimitedList, "none", &[&catalogs::CATALOGS],
        "ARNs of the table buckets and tables in Amazon S3 Tables that catalogs use, or `none`."),
    CoordinatorLaunchTags(String, "", &[&stack::TAGS],
        "Used only by the plugin: the tags that it wrote to the coordinators' launch template, as JSON. They change \
         when the nodes are replaced."),
    WorkerLaunchTags(String, "", &[&stack::TAGS], "Like CoordinatorLaunchTags, for the workers."),
    MetastoreLaunchTags(String, "", &[&stack::TAGS], "Like CoordinatorLaunchTags, for the metastore node."),
    SupersetLaunchTags(String, "", &[&stack::TAGS], "Like CoordinatorLaunchTags, for the Superset node."),
    WorkerMountVolume(String, "no", &[&ec2::WORKER_VOLUME_SIZE_GIB],
        "`yes` when workers have the extra volume of WorkerVolumeSize."),
    WorkerThreads(Number, "32", &[&ec2::WORKER_INSTANCE_TYPE, &ec2::AUTO_SCALING_MAX_WORKERS],
        "Number of Trino threads on the smallest worker. Coordinators use it to distinguish busy workers from idle \
         ones.").until(5),
    WorkerCapacity(CommaDelimitedList, "32,5120", &[&ec2::WORKER_INSTANCE_TYPE, &ec2::AUTO_SCALING_MAX_WORKERS],
        "First the number of Trino threads on the smallest worker, by default two per vCPU, which scaling needs. Then \
         the MiB that a fault-tolerant task reserves."),
    ScheduledWorkers1(String, "", SCHEDULE,
        "A schedule entry: recurrence, time zone and minimum size of the worker group, such as `30 7 * * \
         MON-FRI|Europe/Berlin|4`. Entries keep their position, because EC2 Auto Scaling rejects two with the same \
         next start time."),
    ScheduledWorkers2(String, "", SCHEDULE, "Second schedule entry."),
    ScheduledWorkers3(String, "", SCHEDULE, "Third schedule entry."),
    ScheduledWorkers4(String, "", SCHEDULE, "Fourth schedule entry."),
    ScheduledWorkers5(String, "", SCHEDULE, "Fifth schedule entry."),
    ScheduledWorkers6(String, "", SCHEDULE, "Sixth schedule entry."),
    WorkersMaximum(Number, "1100", BATCHES,
        "Maximum size of the worker group without autoscaling: worker count plus batch size, and at least the current \
         size."),
    WorkersMinInService(Number, "0", BATCHES,
        "Workers that stay in service during a rolling update: minInService, else the worker count; 0 in an update \
         that restarts the cluster."),
    WorkersBatchSize(Number, "1", BATCHES,
        "Workers replaced at once: maxBatchSize, with a percentage rounded down to at least 1; all workers in an \
         update that restarts the cluster."),
    CoordinatorsMinInService(Number, "0", &[&ec2::HA_COORDINATOR_COUNT],
        "Coordinators that stay in service during a rolling update: all but one; 0 in an update that restarts the \
         cluster."),
    CoordinatorsBatchSize(Number, "1", &[&ec2::HA_COORDINATOR_COUNT],
        "Coordinators replaced at once: 1; all in an update that restarts the cluster."),
    CoordinatorsPause(String, "PT45M", &[&ec2::ROLLING_UPDATE_BOOT_TIMEOUT, &ec2::ROLLING_UPDATE_DRAIN_TIMEOUT],
        "How long a rolling update waits for a new coordinator: boot plus drain timeout, at most PT1H. Its slot may \
         be in use until the old coordinator has drained."),
    NodeGeneration(Number, "0", &[],
        "Number of blue/green updates so far. Raising it by one creates new groups of coordinators and workers, which \
         take over from the old ones. Never lower it, and never raise it while AlluxioMode is `cluster`."),
    ActiveSlots(String, "blue", &[], "`green` if NodeGeneration is odd, else `blue`.").until(5),
    PublicAddressSlots(String, "blue", &[&presto::ALLOW_EXTERNAL_ACCESS_ON_HTTP, &network::SUBNET_AUTO_ASSIGNS_PUBLIC_IP],
        "The value that ActiveSlots had when the cluster got its Elastic IP address.").until(5),
    SlotSets(CommaDelimitedList, "blue,blue", &[],
        "First `green` if NodeGeneration is odd, else `blue`. Then the value that this had when the cluster got its \
         Elastic IP address, or the ID of the network interface that had the client address then."),
    BootTimeout(String, "PT15M", &[&ec2::ROLLING_UPDATE_BOOT_TIMEOUT],
        "How long a node may take to boot, as ISO 8601 duration."),
    DrainTimeout(Number, "1800", &[&ec2::ROLLING_UPDATE_DRAIN_TIMEOUT],
        "How long a terminating node may take to drain, in seconds.").until(6),
    OnDrainTimeout(String, "terminate", &[&ec2::ROLLING_UPDATE_ON_DRAIN_TIMEOUT],
        "Action when DrainTimeout expires: `terminate` or `fail`.").until(6),
    Drain(CommaDelimitedList, "1800,terminate",
        &[&ec2::ROLLING_UPDATE_DRAIN_TIMEOUT, &ec2::ROLLING_UPDATE_ON_DRAIN_TIMEOUT],
        "First how long a terminating node may take to drain, in seconds. Then the action when that time expires: \
         `terminate` or `fail`."),
    SecretsRevision(String, "", NODE_SECRETS,
        "Must change whenever the S3 keys or secret Alluxio properties do, or nodes keep the old ones. The plugin uses a \
         counter or the version IDs of the secrets, and never derives it from a secret value."),
    MetastoreSecretsRevision(String, "",
        &[&hive_metastore::PASSWORD, &hive_metastore::PASSWORD_SECRET_ARN, &stack::SECRETS_REFRESH],
        "Like SecretsRevision, for the password of the metastore database."),
    CertificateRevision(String, "", &[&presto::HTTPS_CERTIFICATE_SECRET_ARN, &stack::SECRETS_REFRESH],
        "Version ID of the secret that contains the certificate.").until(3),
    AccessRevision(String, "", ACCESS,
        "A counter that changes with the certificate, users, groups and rules. Coordinators report the revision they \
         have applied in a tag."),
    RepairRevision(Number, "0", &[],
        "`0` or `1`. A change makes CloudFormation write the shared IAM policies and the DNS record again, which \
         restores deleted ones."),
    OptionsRevision(String, "none", OPTIONS,
        "Digest of inputs that may affect no resource. It is only used in the log group's metadata, so that \
         CloudFormation accepts such an update."),
    ResourceTypes(String, "full", &[],
        "`full`, or `basic` for AWS emulators that lack network interfaces, volumes, standalone ingress rules and \
         prefix lists."),
}

#[cfg(test)]
mod tests {
    use super::DERIVED;
    use crate::fields::FIELDS;

    #[test]
    fn names_are_unique_among_all_parameters() {
        let mut names: Vec<&str> = DERIVED.iter().map(|derived| derived.name).collect();
        names.extend(FIELDS.iter().filter_map(|field| field.parameter).map(|parameter| parameter.name));
        let all = names.len();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), all);
    }
}
