//! The resource types whose loss matters to a cluster, and the properties whose change replaces a resource.
//!
//! Source: `createOnlyProperties` in CloudFormation's resource schemas; `DBSnapshotIdentifier` and `KeySchema` from the
//! template reference.

pub const GROUP: &str = "AWS::AutoScaling::AutoScalingGroup";
pub const LAUNCH_TEMPLATE: &str = "AWS::EC2::LaunchTemplate";
pub const LAUNCH_CONFIGURATION: &str = "AWS::AutoScaling::LaunchConfiguration";
pub const VPC_ENDPOINT: &str = "AWS::EC2::VPCEndpoint";
pub const SECRET: &str = "AWS::SecretsManager::Secret";
pub const NESTED_STACK: &str = "AWS::CloudFormation::Stack";

/// A change of these properties of a group starts a rolling update. Source: CloudFormation User Guide, UpdatePolicy.
pub const LAUNCH_PROPERTIES: [&str; 5] =
    ["LaunchTemplate", "LaunchConfigurationName", "MixedInstancesPolicy", "VPCZoneIdentifier", "PlacementGroup"];

/// Types with state that a template cannot recreate: data, logs, secrets, and addresses that others use.
const STATEFUL: [(&str, &str); 13] = [
    ("AWS::DynamoDB::Table", "ImportSourceSpecification KeySchema TableName"),
    ("AWS::EC2::EIP", "Address IpamPoolId NetworkBorderGroup TransferAddress"),
    (
        "AWS::EC2::Instance",
        "AvailabilityZone CpuOptions EnclaveOptions HibernationOptions HostResourceGroupArn ImageId Ipv6AddressCount \
         Ipv6Addresses KeyName LaunchTemplate LicenseSpecifications NetworkInterfaces PlacementGroupName \
         PrivateIpAddress SecurityGroups SubnetId",
    ),
    ("AWS::EC2::NetworkInterface", "InterfaceType PrivateIpAddress SubnetId"),
    // CloudFormation fails an update of a volume's zone, key or snapshot.
    ("AWS::EC2::Volume", ""),
    ("AWS::EFS::FileSystem", "AvailabilityZoneName Encrypted KmsKeyId PerformanceMode"),
    ("AWS::ElasticLoadBalancing::LoadBalancer", "LoadBalancerName Scheme"),
    ("AWS::ElasticLoadBalancingV2::LoadBalancer", "Name Scheme Type"),
    ("AWS::Logs::LogGroup", "LogGroupName"),
    (
        "AWS::RDS::DBCluster",
        "ClusterScalabilityType DBClusterIdentifier DBSubnetGroupName DatabaseName EngineMode KmsKeyId \
         PubliclyAccessible RestoreToTime SnapshotIdentifier SourceDBClusterIdentifier StorageEncrypted",
    ),
    (
        "AWS::RDS::DBInstance",
        "CharacterSetName DBClusterIdentifier DBInstanceIdentifier DBName DBSnapshotIdentifier DBSubnetGroupName \
         KmsKeyId MasterUsername StorageEncrypted Timezone",
    ),
    ("AWS::S3::Bucket", "BucketName BucketNamePrefix BucketNamespace"),
    ("AWS::SecretsManager::Secret", "Name"),
];

/// Types whose replacement also replaces the nodes that use them.
const OF_NODES: [(&str, &str); 4] = [
    (GROUP, "AutoScalingGroupName InstanceId"),
    (LAUNCH_TEMPLATE, "LaunchTemplateName"),
    ("AWS::EC2::SecurityGroup", "GroupDescription GroupName VpcId"),
    ("AWS::IAM::InstanceProfile", "InstanceProfileName Path"),
];

/// Returns whether a new resource of this type lacks something that the old one had.
pub fn is_stateful(kind: &str) -> bool {
    STATEFUL.iter().any(|(name, _)| *name == kind)
}

/// Returns the properties whose change replaces a resource of this type; none for a type that is not listed.
pub fn replacing_properties(kind: &str) -> Vec<&'static str> {
    let rows = STATEFUL.iter().chain(&OF_NODES).filter(|(name, _)| *name == kind);
    rows.flat_map(|(_, properties)| properties.split_whitespace()).collect()
}
