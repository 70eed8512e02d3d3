//! Data types for finding drift: CloudFormation's detection results, and live ingress rules and launch data from EC2.

/// Status of a drift detection.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct DriftDetection {
    /// `DETECTION_IN_PROGRESS`, `DETECTION_COMPLETE` or `DETECTION_FAILED` (whose results are still usable).
    pub status: String,
    /// The reason given by AWS if the detection failed.
    pub reason: String,
}

/// The drift detection result for one resource. Resources of unsupported types have none.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ResourceDrift {
    /// Logical id.
    pub logical_id: String,
    /// Physical id.
    pub physical_id: String,
    /// CloudFormation resource type.
    pub resource_type: String,
    /// `IN_SYNC`, `MODIFIED`, `DELETED`, `NOT_CHECKED`, `UNKNOWN` or `UNSUPPORTED`.
    pub status: String,
    /// The properties that differ, if the status is `MODIFIED`.
    pub differences: Vec<PropertyDifference>,
}

/// One property that differs from the template.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct PropertyDifference {
    /// JSON pointer into the resource's properties.
    pub path: String,
    /// The template's value as text.
    pub expected: String,
    /// The live value as text.
    pub actual: String,
}

/// A security group of a stack, with its ingress rules.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct AccessGroup {
    /// Group id.
    pub id: String,
    /// Logical id in the stack.
    pub logical_id: String,
    /// One entry for each source of each rule.
    pub ingress: Vec<IngressRule>,
}

/// An ingress rule of a security group.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct IngressRule {
    /// `tcp`, `udp`, `icmp`, or `-1` for all.
    pub protocol: String,
    /// First port; `None` where the protocol has none.
    pub from_port: Option<i64>,
    /// Last port.
    pub to_port: Option<i64>,
    /// A CIDR block, or the id of a security group or a prefix list.
    pub source: String,
}

impl IngressRule {
    /// Describes the traffic, as in `tcp port 22`.
    #[must_use]
    pub fn ports(&self) -> String {
        match (self.protocol.as_str(), self.from_port, self.to_port) {
            ("-1", ..) => "all ports".to_owned(),
            (name @ ("tcp" | "udp"), Some(0), Some(65_535)) => format!("all {name} ports"),
            (name @ ("tcp" | "udp"), Some(from), Some(to)) if from == to => format!("{name} port {from}"),
            (name @ ("tcp" | "udp"), Some(from), Some(to)) => format!("{name} ports {from}-{to}"),
            (name, ..) => format!("protocol {name}"),
        }
    }

    /// Returns the AWS CLI command that adds the rule to a group or removes it, depending on the subcommand.
    #[must_use]
    pub fn command(&self, subcommand: &str, group_id: &str) -> String {
        let Self { protocol, source, .. } = self;
        let (list, key) = match source {
            _ if source.starts_with("sg-") => ("UserIdGroupPairs", "GroupId"),
            _ if source.starts_with("pl-") => ("PrefixListIds", "PrefixListId"),
            _ if source.contains(':') => ("Ipv6Ranges", "CidrIpv6"),
            _ => ("IpRanges", "CidrIp"),
        };
        let ports = self.from_port.zip(self.to_port).map(|(from, to)| format!("FromPort={from},ToPort={to},"));
        let rule = format!("IpProtocol={protocol},{}{list}=[{{{key}={source}}}]", ports.unwrap_or_default());
        format!("aws ec2 {subcommand} --group-id {group_id} --ip-permissions '{rule}'")
    }
}

/// The settings of a launch template version that depend on inputs.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LaunchData {
    /// Image.
    pub image_id: String,
    /// Instance type.
    pub instance_type: String,
    /// Key pair; empty for none.
    pub key_name: String,
    /// Name of the instance profile; empty for none.
    pub instance_profile: String,
    /// Security groups, in order.
    pub security_group_ids: Vec<String>,
    /// Volumes, in order.
    pub volumes: Vec<LaunchVolume>,
    /// User data as the node reads it; empty for none.
    pub user_data: String,
}

/// A volume of launch data; absent values are empty.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LaunchVolume {
    /// Size in GiB.
    pub size: String,
    /// Volume type.
    pub kind: String,
    /// Operations per second.
    pub iops: String,
    /// KMS key id.
    pub kms_key_id: String,
}
