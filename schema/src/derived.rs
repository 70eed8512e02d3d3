//! Derived parameters: what CloudFormation cannot compute and the plugin computes from inputs and reads of AWS.
//! Each has a default that is safe when the template is launched by hand.

use crate::field::Field;
use crate::field::ParameterType::{self, CommaDelimitedList, Number, String};
use crate::fields::{
    access, alluxio, catalogs, ec2, hive_metastore, monitoring, network, packages, presto, s3, stack, superset,
};

/// One derived template parameter.
#[derive(Debug, Clone, Copy)]
pub struct Derived {
    /// Its name in the bundled template; unique among all parameters.
    pub name: &'static str,
    /// Its CloudFormation type.
    pub kind: ParameterType,
    /// The value that the template has without the plugin.
    pub default: &'static str,
    /// The fields whose change makes the plugin compute it anew.
    pub from: &'static [&'static Field],
    /// Whether the value is a secret (then the parameter is NoEcho).
    pub secret: bool,
    /// The last version of the template that has it; `None` where the newest has.
    pub until: Option<u32>,
    /// What it is and how it is computed, in one sentence.
    pub doc: &'static str,
}

/// Fields whose change makes secrets that the nodes use be read anew.
const NODE_SECRETS: &[&Field] = &[
    &s3::ACCESS_KEY,
    &s3::SECRET_KEY,
    &s3::ACCESS_KEY_SECRET_ARN,
    &s3::SECRET_KEY_SECRET_ARN,
    &alluxio::SECRET_PROPERTIES,
    &alluxio::SECRET_PROPERTIES_SECRET_ARN,
    &stack::SECRETS_REFRESH,
];
/// Fields that name something which coordinators read: secrets, and files in S3.
const COORDINATOR_READS: &[&Field] = &[
    &network::TRUSTED_CERTIFICATES_SECRET_ARN,
    &access::OIDC_CLIENT_SECRET_ARN,
    &access::PASSWORDS,
    &access::RULES,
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
/// What any node reads.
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
/// Fields that coordinators take while Trino runs.
const ACCESS: &[&Field] = &[
    &presto::HTTPS_CERTIFICATE_SECRET_ARN,
    &presto::HTTPS_CERTIFICATE_ARN,
    &presto::DNS_NAME,
    &access::OIDC_ISSUER,
    &access::OIDC_CLIENT_SECRET_ARN,
    &access::PASSWORDS,
    &access::GROUPS,
    &access::GRANTS,
    &access::RULES,
    &access::RULES_SHA256,
];
/// Fields that say how the workers' group is cut into batches.
const BATCHES: &[&Field] = &[
    &ec2::WORKER_COUNT,
    &ec2::AUTO_SCALING_MAX_WORKERS,
    &ec2::ROLLING_UPDATE_MAX_BATCH_SIZE,
    &ec2::ROLLING_UPDATE_MIN_IN_SERVICE,
];
/// Fields that say how many workers there are at which time.
const SCHEDULE: &[&Field] =
    &[&ec2::AUTO_SCALING_SCHEDULE, &ec2::AUTO_SCALING_MIN_WORKERS, &ec2::AUTO_SCALING_IDLE_STOP];

/// Fields whose change may reach no resource of the stack: options of the stack itself, and parameters that stand behind
/// a condition which does not hold. CloudFormation refuses an update in which nothing else changes.
const OPTIONS: &[&Field] = &[
    &network::SUBNET_AUTO_ASSIGNS_PUBLIC_IP,
    &network::ROUTE_TABLE_IDS,
    &ec2::PERMISSIONS_BOUNDARY_ARN,
    &hive_metastore::GLUE_DATABASES,
    &s3::DATA_BUCKETS,
    &presto::EXTERNAL_ACCESS_CIDRS,
    &alluxio::EXTERNAL_ACCESS_CIDRS,
    &superset::EXTERNAL_ACCESS_CIDRS,
    &superset::INSTANCE_TYPE,
    &superset::PACKAGE_SHA256,
    &stack::ROLE_ARN,
    &stack::NOTIFICATION_ARNS,
    &stack::TEMPLATE_VERSION,
];

const fn row(
    name: &'static str,
    kind: ParameterType,
    default: &'static str,
    from: &'static [&'static Field],
    doc: &'static str,
) -> Derived {
    Derived { name, kind, default, from, secret: false, until: None, doc }
}

impl Derived {
    /// Returns the same for a parameter that no version after this one has.
    const fn until(mut self, version: u32) -> Self {
        self.until = Some(version);
        self
    }

    /// Returns the same for a parameter that carries secrets.
    const fn secret(mut self) -> Self {
        self.secret = true;
        self
    }

    /// Returns whether it is computed from the field with this path.
    #[must_use]
    pub fn is_from(&self, path: &str) -> bool {
        self.from.iter().any(|field| field.path == path)
    }

    /// Returns whether the newest version of the template has it.
    #[must_use]
    pub const fn is_current(&self) -> bool {
        self.until.is_none()
    }
}

/// All derived parameters of all versions, in the order in which they stand in the template.
#[rustfmt::skip]
pub static DERIVED: &[Derived] = &[
    row("VpcCidr", String, "127.0.0.1/32", &[&network::VPC_ID],
        "IPv4 network of the VPC, which reaches the stack's VPC endpoints; by hand a loopback network, so the nodes alone do."),
    row("MoreVpcCidrs", CommaDelimitedList, "127.0.0.2/32,127.0.0.3/32,127.0.0.4/32,127.0.0.5/32", &[&network::VPC_ID],
        "Up to four further networks of the VPC, which reach the endpoints too; free places hold loopback networks."),
    row("AvailabilityZone", String, "", &[&network::SUBNET_ID],
        "Zone of the subnet; without it no volume outlives its node."),
    row("AccessCidrs", CommaDelimitedList,
        "127.0.0.2/32,127.0.0.3/32,127.0.0.4/32,127.0.0.5/32,127.0.0.6/32,127.0.0.7/32,127.0.0.8/32,127.0.0.9/32,127.0.0.10/32,127.0.0.11/32",
        &[&network::SUBNET_ID, &presto::ALLOW_EXTERNAL_ACCESS_ON_HTTP, &presto::EXTERNAL_ACCESS_CIDRS],
        "Ten networks that reach Presto: the subnet's, then every external one but the first (which the template takes from ExternalAccessCidrs); free places hold the loopback networks of the default."),
    row("SubnetCidrs", CommaDelimitedList, "127.0.0.8/32,127.0.0.9/32",
        &[&network::SUBNET_ID, &alluxio::EXTERNAL_ACCESS_CIDRS, &superset::EXTERNAL_ACCESS_CIDRS],
        "The subnet's network twice: it reaches the web ports of Alluxio, and that of Superset; a loopback network where the input for that port names it already."),
    row("NodeIsolation", String, "yes", &[&network::SECURITY_GROUP_IDS],
        "`yes` gives each role a security group with only its ports. With four groups in SecurityGroups there is no room for it: `no` lets all nodes reach all ports of each other. An update from `no` or from an older template needs `pending`, which does both, until the old nodes are gone."),
    row("VpcEndpoints", CommaDelimitedList, "no,no,no,no,no,no,no,no,no,no",
        &[&network::VPC_ID, &network::SUBNET_ID, &network::VPC_ENDPOINTS, &monitoring::CLOUD_WATCH_METRICS, &hive_metastore::TYPE, &catalogs::CATALOGS, &ec2::SESSION_MANAGER, &ec2::AUTO_SCALING_MAX_WORKERS, &monitoring::ALARM_TOPIC_ARN, &presto::HTTPS_CERTIFICATE_SECRET_ARN, &presto::HTTPS_CERTIFICATE_ARN, &monitoring::QUERY_LOG_RETENTION_DAYS],
        "`yes` or `no` for the VPC endpoints of s3, cloudformation, ec2, autoscaling, secretsmanager, logs, monitoring, glue, ssm, ssmmessages, in this order. By hand none is made: each changes the way to its service for the whole VPC."),
    row("ClientAddress", String, "", &[],
        "Address at which clients reach the coordinators, once the stack is there: one of them may have moved it to another slot."),
    row("RouteTables", CommaDelimitedList, "none", &[&network::SUBNET_ID, &network::ROUTE_TABLE_IDS],
        "Route tables that get the S3 gateway endpoint: the given ones, else the subnet's; `none` makes no such endpoint."),
    row("CoordinatorReads", CommaDelimitedList, "none", COORDINATOR_READS,
        "ARNs of the S3 objects and secrets that coordinators read, and of the roles that catalogs assume: `arn:PARTITION:s3:::bucket/key` for each s3:// URI (for the mirror with `/*`); `none` for none."),
    row("WorkerReads", CommaDelimitedList, "none", WORKER_READS, "The same for workers."),
    row("MetastoreReads", CommaDelimitedList, "none", METASTORE_READS, "The same for the metastore's node."),
    row("SupersetReads", CommaDelimitedList, "none", &[&packages::MIRROR_URI, &network::TRUSTED_CERTIFICATES_SECRET_ARN], "The same for Superset's node."),
    row("ReadableArns", CommaDelimitedList, "none", READS,
        "The same for all nodes together.").until(2),
    row("LastingKey", String, "alias/aws/ebs", &[],
        "KMS key of the volumes that outlive their nodes: that of the cluster's creation, because EBS gives no volume another one."),
    row("RootDeviceName", String, "/dev/xvda", &[&ec2::IMAGE_ID, &ec2::IMAGE_REFRESH],
        "Device name of the image's root volume."),
    row("MetastoreInstanceType", String, "m5.large", &[&ec2::COORDINATOR_INSTANCE_TYPE, &ec2::IMAGE_ID, &hive_metastore::TYPE],
        "Instance type of the metastore node, which runs ImageId: m5.large for x86_64, m6g.large for arm64."),
    row("SupersetImageId", String, "resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64",
        &[&superset::INSTANCE_TYPE, &ec2::IMAGE_ID, &ec2::IMAGE_REFRESH],
        "Image of the Superset node: ImageId when it suits the instance type, else the newest Amazon Linux 2023 of that architecture, resolved once."),
    row("CatalogFiles", String, "", &[&catalogs::CATALOGS, &hive_metastore::TYPE],
        "Property files of Trino's further catalogs: `[NAME]` begins a file, and a vertical bar ends each line. Nodes fill in `!s3`, `!glue` and `!metastore`; for `!login ARN USER` they write a file with that user and the password in that secret."),
    row("CatalogSecrets", String, "", &[&catalogs::CATALOGS],
        "ARNs, separated by commas, of the secrets that CatalogFiles refers to. The name of each variable ends with the first eight digits of the ARN's SHA-256."),
    row("CatalogPasswords", String, "", &[&catalogs::CATALOGS],
        "Values of properties of catalogs that contain a password: a JSON object by the name of the variable in CatalogFiles.").secret(),
    row("AlluxioPasswords", String, "", &[&alluxio::PROPERTIES],
        "Properties of Alluxio that contain a password, as KEY=VALUE,KEY=VALUE.").secret(),
    row("PasswordsRevision", String, "", &[&catalogs::CATALOGS, &alluxio::PROPERTIES],
        "A counter that changes with CatalogPasswords and AlluxioPasswords; while it is empty, nodes get neither."),
    row("AlluxioWebPorts", String, "open", &[&alluxio::PROPERTIES, &alluxio::SECRET_PROPERTIES, &alluxio::SECRET_PROPERTIES_SECRET_ARN, &alluxio::EXTERNAL_ACCESS_CIDRS, &access::OIDC_ISSUER, &access::PASSWORDS, &access::GROUPS, &access::GRANTS, &access::RULES],
        "`open`, or `closed` to all but the nodes: the ports have no login, and show every property that Alluxio does not know as a credential."),
    row("CatalogManagement", String, "static", &[&presto::VERSION, &presto::PACKAGE_URI],
        "`dynamic` when Trino takes changes of CatalogFiles while it runs; with `static` they replace coordinators and workers."),
    row("CatalogsUseGlue", String, "no", &[&catalogs::CATALOGS, &hive_metastore::TYPE],
        "`yes` when a catalog has its tables in AWS Glue, which the nodes may use then."),
    row("GlueRegions", String, "none", &[&catalogs::CATALOGS],
        "Other regions, separated by commas, in which the nodes may use AWS Glue; `none` for none."),
    row("CoordinatorLaunchTags", String, "", &[&stack::TAGS],
        "Only a record of the plugin: the tags that it wrote into the coordinators' launch template, as JSON. They change when the nodes are replaced."),
    row("WorkerLaunchTags", String, "", &[&stack::TAGS], "The same record for workers."),
    row("MetastoreLaunchTags", String, "", &[&stack::TAGS], "The same record for the metastore's node."),
    row("SupersetLaunchTags", String, "", &[&stack::TAGS], "The same record for Superset's node."),
    row("WorkerMountVolume", String, "no", &[&ec2::WORKER_VOLUME_SIZE_GIB],
        "`yes` when workers have the extra volume of WorkerVolumeSize."),
    row("WorkerThreads", Number, "32", &[&ec2::WORKER_INSTANCE_TYPE, &ec2::AUTO_SCALING_MAX_WORKERS],
        "Threads that Presto has on a worker, two for each virtual CPU: with them a coordinator tells busy workers from idle ones."),
    row("ScheduledWorkers1", String, "", SCHEDULE,
        "A time of the schedule: recurrence, time zone and least size of the worker group, such as `30 7 * * MON-FRI|Europe/Berlin|4`. Each keeps its place, because EC2 Auto Scaling takes no two with the same next time."),
    row("ScheduledWorkers2", String, "", SCHEDULE, "Another time of the schedule."),
    row("ScheduledWorkers3", String, "", SCHEDULE, "Another time of the schedule."),
    row("ScheduledWorkers4", String, "", SCHEDULE, "Another time of the schedule."),
    row("ScheduledWorkers5", String, "", SCHEDULE, "Another time of the schedule."),
    row("ScheduledWorkers6", String, "", SCHEDULE, "Another time of the schedule."),
    row("WorkersMaximum", Number, "1100", BATCHES,
        "Largest size of the worker group where it does not scale by itself: worker count plus batch size, and not below the live size."),
    row("WorkersMinInService", Number, "0", BATCHES,
        "Workers that stay in service during a rolling update: minInService, else the worker count; 0 in an update that restarts the cluster."),
    row("WorkersBatchSize", Number, "1", BATCHES,
        "Workers replaced at once: maxBatchSize, a share rounded down and at least 1; the worker count in an update that restarts the cluster."),
    row("CoordinatorsMinInService", Number, "0", &[&ec2::HA_COORDINATOR_COUNT],
        "Coordinators that stay in service during a rolling update: one less than there are; 0 in an update that restarts the cluster."),
    row("CoordinatorsBatchSize", Number, "1", &[&ec2::HA_COORDINATOR_COUNT],
        "Coordinators replaced at once: 1; all in an update that restarts the cluster."),
    row("CoordinatorsPause", String, "PT45M", &[&ec2::ROLLING_UPDATE_BOOT_TIMEOUT, &ec2::ROLLING_UPDATE_DRAIN_TIMEOUT],
        "How long a rolling update waits for a new coordinator: boot and drain time, at most PT1H; its slot may be taken until the drain ends."),
    row("BootTimeout", String, "PT15M", &[&ec2::ROLLING_UPDATE_BOOT_TIMEOUT],
        "How long a node may take to boot, as ISO 8601 duration."),
    row("DrainTimeout", Number, "1800", &[&ec2::ROLLING_UPDATE_DRAIN_TIMEOUT],
        "How long a leaving node may take to drain, in seconds."),
    row("OnDrainTimeout", String, "terminate", &[&ec2::ROLLING_UPDATE_ON_DRAIN_TIMEOUT],
        "What happens then: `terminate` or `fail`."),
    row("SecretsRevision", String, "", NODE_SECRETS,
        "Changes whenever S3 keys or secret Alluxio properties do: a counter that the plugin raises, or the version ids of the named secrets; never made from a secret."),
    row("MetastoreSecretsRevision", String, "",
        &[&hive_metastore::PASSWORD, &hive_metastore::PASSWORD_SECRET_ARN, &stack::SECRETS_REFRESH],
        "The same for the password of the metastore's database."),
    row("CertificateRevision", String, "", &[&presto::HTTPS_CERTIFICATE_SECRET_ARN, &stack::SECRETS_REFRESH],
        "The same for the certificate: version id of its secret.").until(3),
    row("AccessRevision", String, "", ACCESS,
        "A counter that changes with certificate, users, groups and rules; coordinators say in a tag which one they have taken."),
    row("OptionsRevision", String, "none", OPTIONS,
        "Digest that changes with inputs which may reach no resource; stands in the log group's metadata alone, so that CloudFormation carries the change out."),
    row("ResourceTypes", String, "full", &[],
        "`full`; `basic` for stand-ins of AWS that lack network interfaces, volumes, single ingress rules and prefix lists."),
];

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
