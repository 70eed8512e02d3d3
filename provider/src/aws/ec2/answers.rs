//! What EC2 answers, as far as it is read, and the core's words for it. Names are those of the EC2 API Reference. What an
//! answer leaves out is empty.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::{Deserialize, Deserializer};
use starburst_core::ports::{self, AccessGroup, IngressRule, LaunchData, LaunchVolume};

/// Tag by which CloudFormation marks the resource that an object is.
const LOGICAL_ID_TAG: &str = "aws:cloudformation:logical-id";
/// The route that leads to the internet.
const ANYWHERE: &str = "0.0.0.0/0";

/// One page of a list. Each action has a name of its own for it.
#[derive(Debug, Deserialize)]
pub struct Page<T> {
    #[serde(
        rename = "subnetSet",
        alias = "entrySet",
        alias = "imagesSet",
        alias = "instanceTypeOfferingSet",
        alias = "instanceTypeSet",
        alias = "keySet",
        alias = "launchTemplateVersionSet",
        alias = "routeTableSet",
        alias = "securityGroupInfo",
        alias = "tagSet",
        alias = "vpcEndpointSet",
        alias = "vpcSet"
    )]
    pub list: List<T>,
    #[serde(rename = "nextToken", default)]
    pub next: String,
}

#[derive(Debug, Deserialize)]
pub struct List<T> {
    #[serde(rename = "item", default = "Vec::new")]
    pub items: Vec<T>,
}

/// Returns a list inside of an item.
fn items<'de, D: Deserializer<'de>, T: Deserialize<'de>>(deserializer: D) -> Result<Vec<T>, D::Error> {
    Ok(List::deserialize(deserializer)?.items)
}

#[derive(Debug, Deserialize)]
pub struct Nothing {}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct DnsHostnames {
    pub enable_dns_hostnames: Flag,
}

#[derive(Debug, Deserialize)]
pub struct Flag {
    pub value: bool,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Subnet {
    subnet_id: String,
    vpc_id: String,
    cidr_block: String,
    availability_zone: String,
    map_public_ip_on_launch: bool,
    available_ip_address_count: u32,
}

impl From<Subnet> for ports::Subnet {
    fn from(subnet: Subnet) -> Self {
        Self {
            id: subnet.subnet_id,
            vpc_id: subnet.vpc_id,
            cidr: subnet.cidr_block,
            zone: subnet.availability_zone,
            assigns_public_ip: subnet.map_public_ip_on_launch,
            free_addresses: subnet.available_ip_address_count,
        }
    }
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Vpc {
    vpc_id: String,
    cidr_block: String,
    #[serde(deserialize_with = "items")]
    cidr_block_association_set: Vec<Network>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Network {
    cidr_block: String,
    cidr_block_state: NetworkState,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct NetworkState {
    state: String,
}

impl Vpc {
    pub fn with_names(self, dns_hostnames: bool) -> ports::Vpc {
        // One that is being taken away, or failed to come, is listed too.
        let is_there = |network: &Network| matches!(network.cidr_block_state.state.as_str(), "" | "associated");
        let more_cidrs = self.cidr_block_association_set.into_iter().filter(is_there).map(|network| network.cidr_block);
        let more_cidrs = more_cidrs.filter(|cidr| !cidr.is_empty() && *cidr != self.cidr_block).collect();
        ports::Vpc { id: self.vpc_id, cidr: self.cidr_block, more_cidrs, dns_hostnames }
    }
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SecurityGroup {
    group_id: String,
    vpc_id: String,
    #[serde(deserialize_with = "items")]
    ip_permissions: Vec<Permission>,
    #[serde(deserialize_with = "items")]
    tag_set: Vec<Tag>,
}

/// A rule of EC2, which has several sources.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Permission {
    ip_protocol: String,
    from_port: Option<i64>,
    to_port: Option<i64>,
    #[serde(deserialize_with = "items")]
    ip_ranges: Vec<Source>,
    #[serde(deserialize_with = "items")]
    ipv6_ranges: Vec<Source>,
    #[serde(deserialize_with = "items")]
    groups: Vec<Source>,
    #[serde(deserialize_with = "items")]
    prefix_list_ids: Vec<Source>,
}

#[derive(Debug, Deserialize)]
struct Source {
    #[serde(rename = "cidrIp", alias = "cidrIpv6", alias = "groupId", alias = "prefixListId", default)]
    name: String,
}

impl From<SecurityGroup> for ports::SecurityGroup {
    fn from(group: SecurityGroup) -> Self {
        Self { id: group.group_id, vpc_id: group.vpc_id }
    }
}

impl From<SecurityGroup> for AccessGroup {
    fn from(group: SecurityGroup) -> Self {
        let logical = group.tag_set.into_iter().find(|tag| tag.key == LOGICAL_ID_TAG);
        Self {
            id: group.group_id,
            logical_id: logical.map(|tag| tag.value).unwrap_or_default(),
            ingress: group.ip_permissions.into_iter().flat_map(rules).collect(),
        }
    }
}

fn rules(permission: Permission) -> impl Iterator<Item = IngressRule> {
    let Permission { ip_protocol: protocol, from_port, to_port, .. } = permission;
    let sources = [permission.ip_ranges, permission.ipv6_ranges, permission.groups, permission.prefix_list_ids];
    let rule =
        move |source: Source| IngressRule { protocol: protocol.clone(), from_port, to_port, source: source.name };
    sources.into_iter().flatten().map(rule)
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct Tag {
    pub key: String,
    pub value: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct TagOfResource {
    pub resource_id: String,
    pub value: String,
}

#[derive(Debug, Deserialize)]
pub struct KeyPair {}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RouteTable {
    route_table_id: String,
    #[serde(deserialize_with = "items")]
    association_set: Vec<Association>,
    #[serde(deserialize_with = "items")]
    route_set: Vec<Route>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Association {
    main: bool,
    subnet_id: Option<String>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Route {
    destination_cidr_block: String,
    state: String,
    gateway_id: Option<String>,
    nat_gateway_id: Option<String>,
    transit_gateway_id: Option<String>,
    vpc_peering_connection_id: Option<String>,
    local_gateway_id: Option<String>,
    carrier_gateway_id: Option<String>,
    instance_id: Option<String>,
    network_interface_id: Option<String>,
    core_network_arn: Option<String>,
}

impl From<RouteTable> for ports::RouteTable {
    fn from(table: RouteTable) -> Self {
        Self {
            id: table.route_table_id,
            main: table.association_set.iter().any(|association| association.main),
            subnet_ids: table.association_set.into_iter().filter_map(|association| association.subnet_id).collect(),
            default_route: table.route_set.into_iter().find_map(default_route),
        }
    }
}

/// Returns the kind of thing that the default route leads to. A route whose target is gone leads nowhere.
fn default_route(route: Route) -> Option<String> {
    if route.destination_cidr_block != ANYWHERE || route.state == "blackhole" {
        return None;
    }
    let target = route
        .gateway_id
        .or(route.nat_gateway_id)
        .or(route.transit_gateway_id)
        .or(route.vpc_peering_connection_id)
        .or(route.local_gateway_id)
        .or(route.carrier_gateway_id)
        .or(route.instance_id)
        .or(route.network_interface_id)
        .or(route.core_network_arn.map(|_| "core-network".to_owned()))?;
    target.split('-').next().map(str::to_owned)
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VpcEndpoint {
    vpc_endpoint_id: String,
    vpc_endpoint_type: String,
    service_name: String,
    state: String,
    private_dns_enabled: bool,
    #[serde(deserialize_with = "items")]
    route_table_id_set: Vec<String>,
    #[serde(deserialize_with = "items")]
    tag_set: Vec<Tag>,
}

impl VpcEndpoint {
    /// EC2 goes on listing an endpoint for a while after its end.
    pub fn is_there(&self) -> bool {
        !self.state.eq_ignore_ascii_case("deleted")
    }
}

impl From<VpcEndpoint> for ports::VpcEndpoint {
    fn from(endpoint: VpcEndpoint) -> Self {
        Self {
            id: endpoint.vpc_endpoint_id,
            service: endpoint.service_name,
            state: endpoint.state.to_lowercase(),
            private_dns: endpoint.private_dns_enabled,
            route_tables: (endpoint.vpc_endpoint_type == "Gateway").then_some(endpoint.route_table_id_set),
            tags: endpoint.tag_set.into_iter().map(|tag| (tag.key, tag.value)).collect(),
        }
    }
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct InstanceType {
    instance_type: String,
    processor_info: Processor,
    #[serde(rename = "vCpuInfo")]
    cpus: Cpus,
    memory_info: Memory,
    instance_storage_info: Disks,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Processor {
    #[serde(deserialize_with = "items")]
    supported_architectures: Vec<String>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Cpus {
    #[serde(rename = "defaultVCpus")]
    default: u32,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Memory {
    #[serde(rename = "sizeInMiB")]
    mib: u64,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Disks {
    #[serde(rename = "totalSizeInGB")]
    gb: u64,
}

impl From<InstanceType> for ports::InstanceType {
    fn from(info: InstanceType) -> Self {
        // Old types list i386 beside x86_64.
        let modern = info.processor_info.supported_architectures.into_iter().find(|name| name != "i386");
        Self {
            name: info.instance_type,
            vcpus: info.cpus.default,
            memory_mib: info.memory_info.mib,
            architecture: modern.unwrap_or_default(),
            instance_store_gb: info.instance_storage_info.gb,
        }
    }
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Offering {
    pub instance_type: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Image {
    image_id: String,
    name: String,
    architecture: String,
    creation_date: String,
    root_device_name: String,
}

impl From<Image> for ports::Image {
    fn from(image: Image) -> Self {
        Self {
            id: image.image_id,
            name: image.name,
            architecture: image.architecture,
            created: image.creation_date,
            root_device: image.root_device_name,
        }
    }
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct PrefixListEntry {
    pub cidr: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LaunchTemplateVersion {
    pub version_number: Option<u64>,
    pub launch_template_data: Launch,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Launch {
    image_id: String,
    instance_type: String,
    key_name: String,
    iam_instance_profile: Profile,
    #[serde(deserialize_with = "items")]
    security_group_id_set: Vec<String>,
    #[serde(deserialize_with = "items")]
    block_device_mapping_set: Vec<Mapping>,
    user_data: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Profile {
    name: Option<String>,
    arn: Option<String>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Mapping {
    ebs: Option<Volume>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Volume {
    volume_size: String,
    volume_type: String,
    iops: String,
    kms_key_id: String,
}

impl From<Launch> for LaunchData {
    fn from(data: Launch) -> Self {
        let profile = data.iam_instance_profile;
        let volume = |disk: Volume| LaunchVolume {
            size: disk.volume_size,
            kind: disk.volume_type,
            iops: disk.iops,
            kms_key_id: disk.kms_key_id,
        };
        Self {
            image_id: data.image_id,
            instance_type: data.instance_type,
            key_name: data.key_name,
            instance_profile: profile.name.or(profile.arn).unwrap_or_default(),
            security_group_ids: data.security_group_id_set,
            volumes: data.block_device_mapping_set.into_iter().filter_map(|mapping| mapping.ebs).map(volume).collect(),
            user_data: String::from_utf8_lossy(&STANDARD.decode(&data.user_data).unwrap_or_default()).into_owned(),
        }
    }
}
