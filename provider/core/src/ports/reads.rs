//! Ports for EC2, Auto Scaling, STS, S3 and Secrets Manager.

use std::collections::BTreeMap;

use async_trait::async_trait;
use serde::{Deserialize, Serialize};

use super::{AccessGroup, CallResult, LaunchData, unsupported};
use crate::text::decode;
use crate::time::Timestamp;

/// An Auto Scaling group.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Group {
    /// Name, which is also the physical id in the stack.
    pub name: String,
    /// Minimum size.
    pub min: u32,
    /// Maximum size.
    pub max: u32,
    /// Desired capacity.
    pub desired: u32,
    /// Launch template version that the group refers to, as AWS gives it.
    pub launch_template_version: String,
    /// Its instances.
    pub instances: Vec<GroupInstance>,
    /// Suspended processes.
    pub suspended: Vec<String>,
    /// Launch template that the group refers to.
    pub launch_template_id: String,
    /// Whether its deletion is in progress.
    pub is_deleting: bool,
    /// Tags by key, AWS's own included: a group of a stack carries `aws:cloudformation:logical-id`.
    pub tags: BTreeMap<String, String>,
}

impl Group {
    /// Returns its three sizes.
    #[must_use]
    pub const fn sizes(&self) -> Sizes {
        Sizes { min: self.min, desired: self.desired, max: self.max }
    }
}

/// The sizes of a group. The private state stores them as a list of three numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "[u32; 3]", into = "[u32; 3]")]
pub struct Sizes {
    /// Minimum size.
    pub min: u32,
    /// Desired capacity.
    pub desired: u32,
    /// Maximum size.
    pub max: u32,
}

impl Sizes {
    /// Returns the sizes with another desired capacity, and with bounds that are widened to allow it.
    #[must_use]
    pub fn around(self, desired: u32) -> Self {
        Self { min: self.min.min(desired), desired, max: self.max.max(desired) }
    }
}

impl From<[u32; 3]> for Sizes {
    fn from([min, desired, max]: [u32; 3]) -> Self {
        Self { min, desired, max }
    }
}

impl From<Sizes> for [u32; 3] {
    fn from(sizes: Sizes) -> Self {
        [sizes.min, sizes.desired, sizes.max]
    }
}

/// An instance of a group.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct GroupInstance {
    /// Instance id.
    pub id: String,
    /// Instance type.
    pub instance_type: String,
    /// Lifecycle state, as returned by AWS (`InService`, `Terminating:Wait`, …).
    pub lifecycle_state: String,
    /// `Healthy` or `Unhealthy`.
    pub health: String,
    /// Launch template version that it was launched from.
    pub launch_template_version: String,
}

/// EC2 Auto Scaling.
#[async_trait]
pub trait AutoScaling: Send + Sync {
    /// Returns the groups with these names that exist, in any order.
    async fn groups(&self, names: &[String]) -> CallResult<Vec<Group>>;
    /// Returns all groups of a stack, found by the tag that CloudFormation gives them.
    async fn stack_groups(&self, _stack_id: &str) -> CallResult<Vec<Group>> {
        unsupported("autoscaling:DescribeAutoScalingGroups")
    }
    /// UpdateAutoScalingGroup, changing only the sizes.
    async fn set_sizes(&self, name: &str, sizes: Sizes) -> CallResult<()>;
    /// DeleteAutoScalingGroup by force, which terminates the instances without a drain.
    async fn delete_group(&self, _name: &str) -> CallResult<()> {
        unsupported("autoscaling:DeleteAutoScalingGroup")
    }
    /// CreateOrUpdateTags: key, value, and whether new instances get the tag.
    async fn set_tags(&self, _name: &str, _tags: &[(String, String, bool)]) -> CallResult<()> {
        unsupported("autoscaling:CreateOrUpdateTags")
    }
    /// Returns AWS's causes of about the last hundred scaling activities, newest first.
    async fn causes(&self, _name: &str) -> CallResult<Vec<String>> {
        unsupported("autoscaling:DescribeScalingActivities")
    }
    /// Returns AWS's message if the group's newest attempt to launch an instance has failed.
    async fn last_launch_error(&self, _name: &str) -> CallResult<Option<String>> {
        unsupported("autoscaling:DescribeScalingActivities")
    }
    /// Returns AWS's messages for up to ten recent failed scaling activities, newest first.
    async fn failed_activities(&self, name: &str) -> CallResult<Vec<String>>;
}

/// A subnet.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Subnet {
    /// Subnet id.
    pub id: String,
    /// VPC id.
    pub vpc_id: String,
    /// IPv4 CIDR block.
    pub cidr: String,
    /// Availability zone, for example `us-east-1a`.
    pub zone: String,
    /// Whether new interfaces get public addresses.
    pub assigns_public_ip: bool,
    /// Number of free addresses.
    pub free_addresses: u32,
    /// The account that owns it, and its VPC.
    pub owner: String,
    /// The effect of VPC Block Public Access.
    pub block_mode: BlockMode,
}

/// A mode of VPC Block Public Access. Source: EC2 API reference, `BlockPublicAccessStates`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum BlockMode {
    /// Nothing is blocked.
    #[default]
    Off,
    /// Only NAT gateways can use the internet gateway.
    Ingress,
    /// Nothing can use the internet gateway.
    Bidirectional,
}

/// A VPC.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Vpc {
    /// VPC id.
    pub id: String,
    /// Primary IPv4 CIDR block.
    pub cidr: String,
    /// Secondary IPv4 CIDR blocks.
    pub more_cidrs: Vec<String>,
    /// Whether hosts get DNS names (needed by private DNS of endpoints).
    pub dns_hostnames: bool,
}

/// A security group.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SecurityGroup {
    /// Group id.
    pub id: String,
    /// VPC id.
    pub vpc_id: String,
    /// Ingress rules.
    pub ingress: Vec<super::IngressRule>,
}

/// A route table.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct RouteTable {
    /// Route table id.
    pub id: String,
    /// Whether it is the VPC's main table.
    pub main: bool,
    /// Subnets that are associated with it explicitly.
    pub subnet_ids: Vec<String>,
    /// Kind of the target of the default route `0.0.0.0/0`: the prefix of its id (`igw`, `nat`, `tgw`, …), if any.
    pub default_route: Option<String>,
    /// Whether it has a route to a gateway endpoint.
    pub has_gateway_endpoint: bool,
}

/// A VPC endpoint.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct VpcEndpoint {
    /// Endpoint id.
    pub id: String,
    /// Service name, for example `com.amazonaws.us-east-1.s3`.
    pub service: String,
    /// State as returned by AWS, in lower case.
    pub state: String,
    /// Whether the service's public name resolves to it.
    pub private_dns: bool,
    /// Route tables of a gateway endpoint; `None` for an interface endpoint.
    pub route_tables: Option<Vec<String>>,
    /// Tags by key: an endpoint of a stack carries `aws:cloudformation:stack-id`.
    pub tags: BTreeMap<String, String>,
}

/// An instance type.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct InstanceType {
    /// Its name.
    pub name: String,
    /// Virtual CPUs.
    pub vcpus: u32,
    /// Memory in MiB.
    pub memory_mib: u64,
    /// `x86_64` or `arm64`.
    pub architecture: String,
    /// Total size of the local NVMe disks in GB; 0 for none.
    pub instance_store_gb: u64,
}

/// An image.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Image {
    /// Image id.
    pub id: String,
    /// Name.
    pub name: String,
    /// `x86_64` or `arm64`.
    pub architecture: String,
    /// Creation time in ISO 8601, so it sorts as a string.
    pub created: String,
    /// Device name of the root volume.
    pub root_device: String,
}

/// An EC2 instance.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Instance {
    /// Instance id.
    pub id: String,
    /// Launch time.
    pub launched: Option<Timestamp>,
    /// Tags by key.
    pub tags: BTreeMap<String, String>,
}

/// An EBS snapshot.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Snapshot {
    /// Snapshot id.
    pub id: String,
    /// `pending`, `completed`, `error`, …
    pub state: String,
    /// Size of its volume.
    pub size_gib: u64,
    /// Whether it is in the archive tier.
    pub is_archived: bool,
    /// Start time in ISO 8601, so it sorts as a string.
    pub started: String,
    /// Tags by key.
    pub tags: BTreeMap<String, String>,
}

/// A rule that names a security group.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GroupReference {
    /// The group that has the rule.
    pub group_id: String,
    /// Whether the rule is outbound. Its `source` is then the destination.
    pub is_egress: bool,
    /// The rule.
    pub rule: super::IngressRule,
}

/// Tag values by instance id, then by key.
pub type InstanceTags = BTreeMap<String, BTreeMap<String, String>>;

/// EC2.
#[async_trait]
pub trait Compute: Send + Sync {
    /// Returns a subnet, if it exists.
    async fn subnet(&self, id: &str) -> CallResult<Option<Subnet>>;
    /// Returns a VPC, if it exists.
    async fn vpc(&self, id: &str) -> CallResult<Option<Vpc>>;
    /// Returns the security groups with these ids that exist.
    async fn security_groups(&self, ids: &[String]) -> CallResult<Vec<SecurityGroup>>;
    /// Returns whether a key pair of that name exists.
    async fn key_pair_exists(&self, name: &str) -> CallResult<bool>;
    /// Returns all route tables of a VPC.
    async fn route_tables(&self, vpc_id: &str) -> CallResult<Vec<RouteTable>>;
    /// Returns all endpoints of a VPC that are not deleted.
    async fn vpc_endpoints(&self, vpc_id: &str) -> CallResult<Vec<VpcEndpoint>>;
    /// Returns the instance types with these names that AWS knows.
    async fn instance_types(&self, names: &[String]) -> CallResult<Vec<InstanceType>>;
    /// Returns names of all instance types that a zone offers, or only those that match a pattern such as `r5.*`.
    async fn offered_types(&self, zone: &str, pattern: Option<&str>) -> CallResult<Vec<String>>;
    /// Returns an image, if it exists and may be used.
    async fn image(&self, id: &str) -> CallResult<Option<Image>>;
    /// Returns the newest Amazon Linux 2023 image of an architecture.
    async fn newest_image(&self, architecture: &str) -> CallResult<Option<Image>>;
    /// Reads these tags of these resources in one call. The limit is 200 ids and keys in total; extra ids are dropped.
    async fn tags_of(&self, instances: &[String], keys: &[String]) -> CallResult<InstanceTags>;
    /// Returns the security groups of a stack, found by the tag that CloudFormation gives them.
    async fn access_groups(&self, _stack_id: &str) -> CallResult<Vec<AccessGroup>> {
        unsupported("ec2:DescribeSecurityGroups")
    }
    /// Returns the rules that name one of these security groups, from within its VPC.
    async fn rules_naming(&self, _group_ids: &[String]) -> CallResult<Vec<GroupReference>> {
        unsupported("ec2:DescribeSecurityGroups")
    }
    /// Returns the account's default KMS key for EBS volumes.
    async fn default_ebs_key(&self) -> CallResult<String> {
        unsupported("ec2:GetEbsDefaultKmsKeyId")
    }
    /// Returns a snapshot, if it exists and may be used.
    async fn snapshot(&self, _id: &str) -> CallResult<Option<Snapshot>> {
        unsupported("ec2:DescribeSnapshots")
    }
    /// Returns the account's snapshots of a volume, which may have been deleted.
    async fn snapshots_of(&self, _volume_id: &str) -> CallResult<Vec<Snapshot>> {
        unsupported("ec2:DescribeSnapshots")
    }
    /// Returns the instances of a stack, found by the tag that CloudFormation gives them.
    async fn stack_instances(&self, _stack_id: &str) -> CallResult<Vec<Instance>> {
        unsupported("ec2:DescribeInstances")
    }
    /// Returns the ID of a stack's network interface that has this private address.
    async fn interface_with(&self, _stack_id: &str, _address: &str) -> CallResult<Option<String>> {
        unsupported("ec2:DescribeNetworkInterfaces")
    }
    /// Returns whether the account has this Elastic IP address.
    async fn has_elastic_ip(&self, _address: &str) -> CallResult<bool> {
        unsupported("ec2:DescribeAddresses")
    }
    /// Returns the CIDR blocks of a customer-managed prefix list.
    async fn prefix_list(&self, _id: &str) -> CallResult<Vec<String>> {
        unsupported("ec2:GetManagedPrefixListEntries")
    }
    /// Returns the data of a launch template version; `None` when there is no such version.
    async fn launch_data(&self, _template_id: &str, _version: &str) -> CallResult<Option<LaunchData>> {
        unsupported("ec2:DescribeLaunchTemplateVersions")
    }
    /// Returns the number of a launch template's newest version; `None` when there is no such template.
    async fn newest_launch_version(&self, _template_id: &str) -> CallResult<Option<u64>> {
        unsupported("ec2:DescribeLaunchTemplateVersions")
    }
    /// Deletes versions of a launch template. Returns the versions that were not deleted, each with EC2's reason,
    /// because the call succeeds even if it deletes none.
    async fn delete_launch_versions(
        &self,
        _template_id: &str,
        _versions: &[String],
    ) -> CallResult<BTreeMap<String, String>> {
        unsupported("ec2:DeleteLaunchTemplateVersions")
    }
    /// Puts tags on instances, volumes and interfaces.
    async fn tag(&self, ids: &[String], tags: &BTreeMap<String, String>) -> CallResult<()>;
}

/// The caller's AWS identity.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Caller {
    /// 12-digit account id.
    pub account: String,
    /// ARN of the identity.
    pub arn: String,
}

/// STS.
#[async_trait]
pub trait Identity: Send + Sync {
    /// Returns the caller's identity; read once per process.
    async fn caller(&self) -> CallResult<Caller>;
    /// Returns the region of this configuration.
    fn region(&self) -> String;
    /// Returns the partition of the region: `aws`, `aws-cn`, `aws-us-gov`, …
    fn partition(&self) -> String;
    /// Returns when the credentials of the last call expire, without calling AWS. `None` if they do not expire, their
    /// source reports no expiry, or no call was made yet.
    fn credentials_expire(&self) -> Option<Timestamp> {
        None
    }
}

/// The server-side encryption that a write to S3 requests.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Encryption {
    /// None, so that the bucket's default applies.
    BucketDefault,
    /// With a key that S3 manages.
    Aes256,
    /// With the KMS key of this ARN.
    Kms(String),
}

impl Encryption {
    /// Reads a valid value of `s3.serverSideEncryption`.
    #[must_use]
    pub fn new(value: Option<String>) -> Self {
        value.map_or(Self::BucketDefault, |text| if text.starts_with("arn:") { Self::Kms(text) } else { Self::Aes256 })
    }

    /// Returns the value of the header `x-amz-server-side-encryption`.
    #[must_use]
    pub const fn algorithm(&self) -> Option<&'static str> {
        match self {
            Self::BucketDefault => None,
            Self::Aes256 => Some("AES256"),
            Self::Kms(_) => Some("aws:kms"),
        }
    }

    /// Returns the ARN of the KMS key.
    #[must_use]
    pub fn key(&self) -> Option<&str> {
        if let Self::Kms(arn) = self { Some(arn) } else { None }
    }
}

/// S3.
#[async_trait]
pub trait ObjectStore: Send + Sync {
    /// Returns the endpoint, if the settings override it.
    fn endpoint(&self) -> Option<&str> {
        None
    }
    /// Returns a bucket's region, if AWS reports it. A missing bucket is [`CallErrorKind::NotFound`].
    async fn bucket(&self, bucket: &str) -> CallResult<Option<String>>;
    /// Returns a bucket's policy; `None` if it has none, or if the bucket is in another account.
    async fn bucket_policy(&self, _bucket: &str) -> CallResult<Option<String>> {
        unsupported("s3:GetBucketPolicy")
    }
    /// Returns whether an object exists.
    async fn exists(&self, bucket: &str, key: &str) -> CallResult<bool>;
    /// Returns an object as text; `None` if it does not exist.
    async fn text(&self, bucket: &str, key: &str) -> CallResult<Option<String>> {
        let content = self.content(bucket, key, u64::MAX).await?;
        Ok(content.map(|content| decode(&content).into_owned()))
    }
    /// Returns the content of an object; `None` if it does not exist or is larger than `limit` bytes.
    async fn content(&self, _bucket: &str, _key: &str, _limit: u64) -> CallResult<Option<Vec<u8>>> {
        unsupported("s3:GetObject")
    }
    /// Writes an object.
    async fn put(&self, bucket: &str, key: &str, content: Vec<u8>, encryption: &Encryption) -> CallResult<()>;
    /// Deletes an object. Succeeds if it does not exist.
    async fn delete(&self, bucket: &str, key: &str) -> CallResult<()>;
    /// Returns keys that begin with a prefix.
    async fn keys(&self, bucket: &str, prefix: &str) -> CallResult<Vec<String>>;
    /// Returns the sizes of the objects whose keys begin with a prefix. Stops after the page that reaches `limit`.
    async fn sizes(&self, _bucket: &str, _prefix: &str, _limit: usize) -> CallResult<Vec<u64>> {
        unsupported("s3:ListBucket")
    }
}

/// Secrets Manager.
#[async_trait]
pub trait Secrets: Send + Sync {
    /// Returns the value of a secret's current version.
    async fn value(&self, arn: &str) -> CallResult<Option<String>>;
    /// Returns the id of a secret's current version.
    async fn version(&self, arn: &str) -> CallResult<Option<String>>;
}
