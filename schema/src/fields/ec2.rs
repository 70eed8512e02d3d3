//! Fields of section `ec2`: the nodes.

use crate::field::{
    ALL_NODES, COORDINATORS, Constraint, Effect, Field, Kind, Parameter, ParameterEncoding, ParameterType, QUERY_NODES,
    WORKERS,
};
use crate::format::Format;

/// `ec2.workerCount`.
pub static WORKER_COUNT: Field = Field::new("ec2.workerCount", Kind::Integer)
    .required()
    .constraints(&[Constraint::Range(0, 1000)])
    .parameter(Parameter::number("WorkersCount"))
    .doc(
        "Number of workers, 0 to 1000, beside the coordinators; each runs Presto and Alluxio. With fewer \
         workers, those that leave are drained first. Without workers, no query runs.",
    )
    .example("3");

/// `ec2.workerScaling`.
pub static WORKER_SCALING: Field = Field::new("ec2.workerScaling", Kind::Choice(&["fixed", "external"]))
    .default_text("fixed")
    .effect(Effect::Operational)
    .doc(
        "Who sets the number of workers. `fixed`: this program does, and the next update resets a size that someone \
         else changed. `external`: autoscaling or an operator does. Updates then keep the current size, and \
         `ec2.workerCount` only applies to a new cluster. Leave it out if the cluster has `ec2.autoScaling`.",
    )
    .example("\"fixed\"");

/// `ec2.autoScaling.minWorkers`.
pub static AUTO_SCALING_MIN_WORKERS: Field = Field::new("ec2.autoScaling.minWorkers", Kind::Integer)
    .constraints(&[Constraint::Range(0, 1000)])
    .parameter(Parameter::text("AutoScalingMinimum"))
    .doc(
        "Least number of workers, 0 to 1000. With this and `ec2.autoScaling.maxWorkers`, the number of workers follows \
         the queries. `ec2.workerCount` is the number at the start. Absent: the number stays as the program sets it.",
    )
    .example("1");

/// `ec2.autoScaling.maxWorkers`.
pub static AUTO_SCALING_MAX_WORKERS: Field = Field::new("ec2.autoScaling.maxWorkers", Kind::Integer)
    .constraints(&[Constraint::Range(1, 1000)])
    .parameter(Parameter::text("AutoScalingMaximum"))
    .doc(
        "Largest number of workers, 1 to 1000, also during a rolling update. Absent: the number does not follow the \
         queries.",
    )
    .example("8");

/// The leaves of an element of `ec2.autoScaling.schedule`.
pub static SCHEDULED: &[Field] = &[
    Field::new("recurrence", Kind::Text)
        .required()
        .constraints(&[Constraint::Length(9, 255)])
        .doc("When, as a cron expression: minute, hour, day of the month, month, day of the week.")
        .example("\"30 7 * * MON-FRI\""),
    Field::new("timeZone", Kind::Text)
        .default_text("Etc/UTC")
        .constraints(&[Constraint::Length(1, 100)])
        .doc("Time zone of the expression, by its name in the IANA database, such as `Europe/Berlin`.")
        .example("\"Europe/Berlin\""),
    Field::new("minWorkers", Kind::Integer)
        .required()
        .constraints(&[Constraint::Range(0, 1000)])
        .doc("Least number of workers from then on, 0 to 1000. A query that finds no worker starts one.")
        .example("4"),
];

/// `ec2.autoScaling.schedule`.
pub static AUTO_SCALING_SCHEDULE: Field = Field::new("ec2.autoScaling.schedule", Kind::Objects(SCHEDULED))
    .constraints(&[Constraint::Items(0, 6)])
    .parameter(Parameter::text("AutoScalingSchedule").encoding(ParameterEncoding::Json))
    .doc(
        "Up to six times at which the least number of workers changes, for example in the morning and in the evening. \
         Absent: it is always `ec2.autoScaling.minWorkers`.",
    )
    .example(
        "[{\"recurrence\": \"30 7 * * MON-FRI\", \"timeZone\": \"Europe/Berlin\", \"minWorkers\": 4}, \
         {\"recurrence\": \"0 20 * * *\", \"timeZone\": \"Europe/Berlin\", \"minWorkers\": 1}]",
    );

/// `ec2.autoScaling.idleStop`.
pub static AUTO_SCALING_IDLE_STOP: Field = Field::new("ec2.autoScaling.idleStop", Kind::Text)
    .constraints(&[Constraint::Form(Format::Duration)])
    .parameter(Parameter::text("AutoScalingIdleStop").encoding(ParameterEncoding::Seconds))
    .doc(
        "After this time without a query, `5m` or more, all workers leave. The next query waits for a new worker. Absent: \
         `ec2.autoScaling.minWorkers` stay.",
    )
    .example("\"30m\"");

/// `ec2.spot.percentage`.
pub static SPOT_PERCENTAGE: Field = Field::new("ec2.spot.percentage", Kind::Integer)
    .constraints(&[Constraint::Range(0, 100)])
    .effect(Effect::Roll(WORKERS))
    .parameter(Parameter::text("OnDemandPercentage").encoding(ParameterEncoding::RestOfHundred))
    .doc(
        "Share of the workers that are Spot Instances, in percent, 0 to 100. EC2 can take them back with two minutes' \
         notice. Absent: none.",
    )
    .example("70");

/// `ec2.spot.instanceTypes`.
pub static SPOT_INSTANCE_TYPES: Field = Field::new("ec2.spot.instanceTypes", Kind::List)
    .constraints(&[Constraint::Items(0, 5), Constraint::Form(Format::InstanceType)])
    .effect(Effect::Roll(WORKERS))
    .parameter(
        Parameter::text("SpotInstanceTypes")
            .kind(ParameterType::CommaDelimitedList)
            .encoding(ParameterEncoding::Places(5, "none")),
    )
    .doc(
        "Up to five instance types that workers may have beside `ec2.workerInstanceType`. Choose types of the same size: \
         EC2 takes those that it has the most of. Absent: none.",
    )
    .example("[\"r5a.4xlarge\", \"r5n.4xlarge\"]");

/// `ec2.workerInstanceType`.
pub static WORKER_INSTANCE_TYPE: Field = Field::new("ec2.workerInstanceType", Kind::Text)
    .default_text("r4.4xlarge")
    .constraints(&[Constraint::Form(Format::InstanceType)])
    .effect(Effect::Roll(WORKERS))
    .parameter(Parameter::text("WorkerInstanceType").aliases(&["WorkersInstanceType"]))
    .doc("EC2 instance type of the workers; its memory is shared by Presto and the Alluxio worker.")
    .example("\"r5.4xlarge\"");

/// `ec2.coordinatorInstanceType`.
pub static COORDINATOR_INSTANCE_TYPE: Field = Field::new("ec2.coordinatorInstanceType", Kind::Text)
    .default_text("r4.4xlarge")
    .constraints(&[Constraint::Form(Format::InstanceType)])
    .effect(Effect::Roll(COORDINATORS))
    .parameter(Parameter::text("CoordinatorInstanceType"))
    .doc("EC2 instance type of the coordinators; its memory is shared by Presto and the Alluxio master.")
    .example("\"r5.4xlarge\"");

/// `ec2.haCoordinatorCount`.
pub static HA_COORDINATOR_COUNT: Field = Field::new("ec2.haCoordinatorCount", Kind::Integer)
    .default_integer(1)
    .constraints(&[Constraint::Range(1, 5)])
    .effect(Effect::Roll(QUERY_NODES))
    .parameter(Parameter::number("HACoordinatorsCount").aliases(&["CoordinatorInstanceCount"]))
    .doc(
        "Number of coordinators, which are the Alluxio masters too, 1 to 5: one is active, the others \
         stand by. Choose 1, 3 or 5: the quorum of an even number survives no more losses than that of \
         one less.",
    )
    .example("3");

/// `ec2.keyName`.
pub static KEY_NAME: Field = Field::new("ec2.keyName", Kind::Text)
    .constraints(&[Constraint::Length(1, 255)])
    .effect(Effect::Roll(ALL_NODES))
    .parameter(Parameter::text("KeyName"))
    .doc(
        "Name of an existing EC2 key pair for SSH. Absent: no key is installed; `ec2.sessionManager` \
         gives access without one.",
    )
    .example("\"analytics\"");

/// `ec2.sessionManager`.
pub static SESSION_MANAGER: Field = Field::new("ec2.sessionManager", Kind::Bool)
    .default_bool(false)
    .effect(Effect::Roll(ALL_NODES))
    .parameter(Parameter::yes_no("SessionManager"))
    .doc(
        "Whether the nodes can be reached by Session Manager, without keys and open ports; the policy and \
         the endpoints that it needs are made.",
    )
    .example("true");

/// `ec2.instanceProfile`.
pub static INSTANCE_PROFILE: Field = Field::new("ec2.instanceProfile", Kind::Text)
    .constraints(&[Constraint::Form(Format::NameOrArn("iam"))])
    .effect(Effect::Roll(ALL_NODES))
    .parameter(
        Parameter::text("IamInstanceProfile").aliases(&["InstanceProfile"]).encoding(ParameterEncoding::NameOfArn),
    )
    .doc(
        "Name or ARN of an existing instance profile for all nodes. Absent: the stack creates roles and instance \
         profiles with the permissions that the nodes need.",
    )
    .example("\"presto-nodes\"");

/// `ec2.permissionsBoundaryArn`.
pub static PERMISSIONS_BOUNDARY_ARN: Field = Field::new("ec2.permissionsBoundaryArn", Kind::Text)
    .constraints(&[Constraint::Form(Format::Arn("iam"))])
    .parameter(Parameter::text("PermissionsBoundary"))
    .doc("ARN of the IAM policy that bounds the role which the stack makes. Absent: no boundary.")
    .example("\"arn:aws:iam::123456789012:policy/boundary\"");

/// `ec2.rolePath`.
pub static ROLE_PATH: Field = Field::new("ec2.rolePath", Kind::Text)
    .default_text("/")
    .constraints(&[Constraint::Form(Format::IamPath)])
    // IAM moves no role, and nodes whose role goes could not drain.
    .effect(Effect::Replace)
    .parameter(Parameter::text("RolePath"))
    .doc("IAM path of the roles and instance profiles that the stack makes, with a slash at both ends.")
    .example("\"/analytics/\"");

/// `ec2.imageId`.
pub static IMAGE_ID: Field = Field::new("ec2.imageId", Kind::Text)
    .constraints(&[Constraint::Form(Format::Id("ami"))])
    .effect(Effect::Roll(ALL_NODES))
    .parameter(Parameter::text("ImageId"))
    .computed()
    .doc(
        "AMI of the nodes. Absent: the newest Amazon Linux 2023 AMI for the architecture of the coordinators, looked \
         up once and then kept.",
    )
    .example("\"ami-0123456789abcdef0\"");

/// `ec2.workerImageId`.
pub static WORKER_IMAGE_ID: Field = Field::new("ec2.workerImageId", Kind::Text)
    .constraints(&[Constraint::Form(Format::Id("ami"))])
    .effect(Effect::Roll(WORKERS))
    .parameter(Parameter::text("WorkerImageId"))
    .computed()
    .doc(
        "AMI of the workers if it differs from `ec2.imageId`. Absent: `ec2.imageId`. If that is absent too: the newest \
         Amazon Linux 2023 AMI for the architecture of the workers, looked up once and then kept.",
    )
    .example("\"ami-0123456789abcdef0\"");

/// `ec2.imageRefresh`.
pub static IMAGE_REFRESH: Field = Field::new("ec2.imageRefresh", Kind::Text)
    .effect(Effect::Roll(ALL_NODES))
    .constraints(&[Constraint::Length(1, 128)])
    .doc("Any string, such as a date. Change it to look up the newest AMI again. Absent: the nodes keep their AMI.")
    .example("\"2026-11\"");

/// `ec2.rootVolume.sizeGiB`.
pub static ROOT_VOLUME_SIZE_GIB: Field = Field::new("ec2.rootVolume.sizeGiB", Kind::Integer)
    .default_integer(50)
    .constraints(&[Constraint::Range(8, 16384)])
    .effect(Effect::Roll(ALL_NODES))
    .parameter(Parameter::number("RootVolumeSize").aliases(&["Ec2RootVolumeSize"]))
    .doc("Size of the root volume of every node in GiB, 8 to 16384; the volume is encrypted.")
    .example("100");

/// `ec2.rootVolume.type`.
pub static ROOT_VOLUME_TYPE: Field = Field::new("ec2.rootVolume.type", Kind::Choice(&["gp3", "gp2"]))
    .default_text("gp3")
    .effect(Effect::Roll(ALL_NODES))
    .parameter(Parameter::text("RootVolumeType"))
    .doc("EBS type of the root volume of every node: `gp3` or `gp2`.")
    .example("\"gp3\"");

/// `ec2.kmsKeyId`.
pub static KMS_KEY_ID: Field = Field::new("ec2.kmsKeyId", Kind::Text)
    .default_text("alias/aws/ebs")
    .constraints(&[Constraint::Form(Format::KmsKey)])
    .effect(Effect::Roll(ALL_NODES))
    .parameter(Parameter::text("VolumeKmsKey"))
    .doc(
        "KMS key that encrypts all volumes: its id, its ARN, or an alias such as `alias/analytics`. \
         Absent: `alias/aws/ebs`, the key that AWS keeps for EBS. Volumes that outlive their nodes keep the key of their \
         creation.",
    )
    .example("\"alias/analytics\"");

/// `ec2.workerVolume.sizeGiB`.
pub static WORKER_VOLUME_SIZE_GIB: Field = Field::new("ec2.workerVolume.sizeGiB", Kind::Integer)
    .constraints(&[Constraint::Range(4, 16384)])
    .effect(Effect::Roll(WORKERS))
    .parameter(Parameter::text("WorkerVolumeSize"))
    .doc(
        "Size of an extra encrypted volume of each worker, mounted at `/data`, in GiB, 4 to 16384; `io1` \
         starts at 10, `st1` at 125. Absent: workers have no such volume.",
    )
    .example("200");

/// `ec2.workerVolume.type`.
pub static WORKER_VOLUME_TYPE: Field =
    Field::new("ec2.workerVolume.type", Kind::Choice(&["gp3", "gp2", "io1", "io2", "st1"]))
        .default_text("gp3")
        .effect(Effect::Roll(WORKERS))
        .parameter(Parameter::text("WorkerVolumeType"))
        .doc("EBS type of the extra volume: `gp3`, `gp2`, `io1`, `io2` or `st1`.")
        .example("\"gp3\"");

/// `ec2.workerVolume.iops`.
pub static WORKER_VOLUME_IOPS: Field = Field::new("ec2.workerVolume.iops", Kind::Integer)
    .constraints(&[Constraint::Range(100, 64000)])
    .effect(Effect::Roll(WORKERS))
    .parameter(Parameter::text("WorkerVolumeIOPS"))
    .doc(
        "Provisioned operations per second of the extra volume, 100 to 64000, for `gp3` (from 3000), \
         `io1` and `io2`, which need it. Absent: what EBS gives `gp3` by itself.",
    )
    .example("3000");

/// `ec2.rollingUpdate.maxBatchSize`.
pub static ROLLING_UPDATE_MAX_BATCH_SIZE: Field = Field::new("ec2.rollingUpdate.maxBatchSize", Kind::Text)
    .constraints(&[Constraint::Form(Format::BatchSize)])
    .effect(Effect::Operational)
    .doc(
        "Number of workers to replace at once: a number such as `2`, or a percentage such as `10%`. Absent: 10% of the \
         workers, but at least one. More than 100 count as 100, the limit of CloudFormation.",
    )
    .example("\"2\"");

/// `ec2.rollingUpdate.minInService`.
pub static ROLLING_UPDATE_MIN_IN_SERVICE: Field = Field::new("ec2.rollingUpdate.minInService", Kind::Integer)
    .constraints(&[Constraint::Range(0, 1000)])
    .effect(Effect::Operational)
    .doc(
        "Minimum number of workers in service during a rolling update, 0 to 1000. Absent: all of them, because new \
         workers start before old ones leave.",
    )
    .example("2");

/// `ec2.rollingUpdate.bootTimeout`.
pub static ROLLING_UPDATE_BOOT_TIMEOUT: Field = Field::new("ec2.rollingUpdate.bootTimeout", Kind::Text)
    .default_text("15m")
    .constraints(&[Constraint::Form(Format::Duration)])
    .effect(Effect::Operational)
    .doc(
        "How long a new node may take to get ready, `1m` to `60m`. After that, the operation fails and, by default, is \
         rolled back.",
    )
    .example("\"20m\"");

/// `ec2.rollingUpdate.drainTimeout`.
pub static ROLLING_UPDATE_DRAIN_TIMEOUT: Field = Field::new("ec2.rollingUpdate.drainTimeout", Kind::Text)
    .default_text("30m")
    .constraints(&[Constraint::Form(Format::Duration)])
    .effect(Effect::Operational)
    .doc("How long a node may take to finish its queries before it is terminated, `1m` to `995m`.")
    .example("\"45m\"");

/// `ec2.rollingUpdate.onDrainTimeout`.
pub static ROLLING_UPDATE_ON_DRAIN_TIMEOUT: Field =
    Field::new("ec2.rollingUpdate.onDrainTimeout", Kind::Choice(&["terminate", "fail"]))
        .default_text("terminate")
        .effect(Effect::Operational)
        .doc(
            "What happens if a node does not finish its queries in time. It is terminated, and these queries fail. \
             With `terminate` the update continues, with `fail` it fails too.",
        )
        .example("\"terminate\"");

/// All fields of this section, in order.
pub static FIELDS: &[&Field] = &[
    &WORKER_COUNT,
    &WORKER_SCALING,
    &AUTO_SCALING_MIN_WORKERS,
    &AUTO_SCALING_MAX_WORKERS,
    &AUTO_SCALING_SCHEDULE,
    &AUTO_SCALING_IDLE_STOP,
    &SPOT_PERCENTAGE,
    &SPOT_INSTANCE_TYPES,
    &WORKER_INSTANCE_TYPE,
    &COORDINATOR_INSTANCE_TYPE,
    &HA_COORDINATOR_COUNT,
    &KEY_NAME,
    &SESSION_MANAGER,
    &INSTANCE_PROFILE,
    &PERMISSIONS_BOUNDARY_ARN,
    &ROLE_PATH,
    &IMAGE_ID,
    &WORKER_IMAGE_ID,
    &IMAGE_REFRESH,
    &ROOT_VOLUME_SIZE_GIB,
    &ROOT_VOLUME_TYPE,
    &KMS_KEY_ID,
    &WORKER_VOLUME_SIZE_GIB,
    &WORKER_VOLUME_TYPE,
    &WORKER_VOLUME_IOPS,
    &ROLLING_UPDATE_MAX_BATCH_SIZE,
    &ROLLING_UPDATE_MIN_IN_SERVICE,
    &ROLLING_UPDATE_BOOT_TIMEOUT,
    &ROLLING_UPDATE_DRAIN_TIMEOUT,
    &ROLLING_UPDATE_ON_DRAIN_TIMEOUT,
];
