//! EC2: lookups of networks, instance types and images, plus launch templates and tags. Uses filters where a single
//! unknown ID in a list would fail the whole call.

use std::collections::BTreeMap;
use std::error::Error;

use async_trait::async_trait;
use aws_config::SdkConfig;
use aws_sdk_ec2::Client;
use aws_sdk_ec2::error::{ProvideErrorMetadata, SdkError};
use aws_sdk_ec2::types::{self, Filter, LocationType, VpcAttributeName};
use starburst_core::ports::{
    AccessGroup, CallErrorKind, CallResult, Compute, GroupReference, Image, Instance, InstanceTags, InstanceType,
    LaunchData, RouteTable, SecurityGroup, Snapshot, Subnet, Vpc, VpcEndpoint,
};

use super::call_error::Failures;
use super::redact::Redactor;
use super::retry;

mod convert;
#[cfg(test)]
mod tests;

/// Owner of Amazon's own images, under any account number and in any partition.
const AMAZON: &str = "amazon";
/// Name pattern of the standard Amazon Linux 2023 images. Minimal and container host images have other prefixes.
const AMAZON_LINUX: &str = "al2023-ami-2023.*-kernel-*";
/// Filter for a stack's resources, by the tag that CloudFormation puts on them.
pub(super) const STACK_FILTER: &str = "tag:aws:cloudformation:stack-id";
/// Maximum number of values across all filters of a call.
const FILTER_VALUES: usize = 200;
/// Maximum page size of DescribeInstances and DescribeTags.
const ITEMS_PER_PAGE: i32 = 1000;
/// Maximum number of resources in one CreateTags call.
const RESOURCES_PER_CALL: usize = 500;
/// Maximum number of versions in one DeleteLaunchTemplateVersions call.
const VERSIONS_PER_CALL: usize = 200;

/// EC2.
pub struct Ec2Client {
    pub(super) client: Client,
    failures: Failures,
}

impl Ec2Client {
    /// Creates the client. `endpoint` overrides the default endpoint.
    #[must_use]
    pub fn new(sdk: &SdkConfig, endpoint: Option<String>, redactor: Redactor) -> Self {
        let mut config = aws_sdk_ec2::config::Builder::from(sdk)
            .interceptor(super::call_log::CallLog)
            .retry_partition(retry::quota("ec2"));
        if let Some(url) = endpoint {
            config = config.endpoint_url(url);
        }
        Self { client: Client::from_conf(config.build()), failures: Failures::new("ec2", redactor) }
    }

    /// Converts an SDK result to the core's result type.
    pub(super) fn call_result<T, E>(&self, action: &str, response: Result<T, SdkError<E>>) -> CallResult<T>
    where
        E: ProvideErrorMetadata + Error + Send + Sync + 'static,
    {
        response.map_err(|error| self.failures.call(action, &error))
    }

    async fn groups(&self, filter: Filter) -> CallResult<Vec<types::SecurityGroup>> {
        let pages = self.client.describe_security_groups().filters(filter).into_paginator();
        self.call_result("DescribeSecurityGroups", pages.items().send().try_collect().await)
    }

    async fn launch_version(&self, id: &str, version: &str) -> CallResult<Option<types::LaunchTemplateVersion>> {
        let call = self.client.describe_launch_template_versions().launch_template_id(id).versions(version);
        let response = self.call_result("DescribeLaunchTemplateVersions", call.send().await);
        single_result(response.map(|response| response.launch_template_versions))
    }
}

/// Returns the result of a lookup by ID, or `None` if the ID is unknown or malformed.
fn single_result<T>(response: CallResult<Option<Vec<T>>>) -> CallResult<Option<T>> {
    match response {
        Ok(found) => Ok(found.into_iter().flatten().next()),
        Err(error) if error.code.ends_with(".Malformed") || error.kind == CallErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

fn any_of(name: &str, values: &[String]) -> Filter {
    Filter::builder().name(name).set_values(Some(values.to_vec())).build()
}

fn only(name: &str, value: &str) -> Filter {
    Filter::builder().name(name).values(value).build()
}

#[async_trait]
impl Compute for Ec2Client {
    async fn subnet(&self, id: &str) -> CallResult<Option<Subnet>> {
        let response = self.call_result("DescribeSubnets", self.client.describe_subnets().subnet_ids(id).send().await);
        Ok(single_result(response.map(|response| response.subnets))?.map(convert::subnet))
    }

    async fn vpc(&self, id: &str) -> CallResult<Option<Vpc>> {
        let response = self.call_result("DescribeVpcs", self.client.describe_vpcs().vpc_ids(id).send().await);
        let Some(found) = single_result(response.map(|response| response.vpcs))? else { return Ok(None) };
        let call = self.client.describe_vpc_attribute().attribute(VpcAttributeName::EnableDnsHostnames).vpc_id(id);
        let names = self.call_result("DescribeVpcAttribute", call.send().await)?.enable_dns_hostnames;
        Ok(Some(convert::vpc(found, names.and_then(|names| names.value).unwrap_or_default())))
    }

    async fn security_groups(&self, ids: &[String]) -> CallResult<Vec<SecurityGroup>> {
        let mut groups = Vec::new();
        for ids in ids.chunks(FILTER_VALUES) {
            groups.extend(self.groups(any_of("group-id", ids)).await?.into_iter().map(convert::security_group));
        }
        Ok(groups)
    }

    async fn key_pair_exists(&self, name: &str) -> CallResult<bool> {
        let response =
            self.call_result("DescribeKeyPairs", self.client.describe_key_pairs().key_names(name).send().await);
        Ok(single_result(response.map(|response| response.key_pairs))?.is_some())
    }

    async fn route_tables(&self, vpc_id: &str) -> CallResult<Vec<RouteTable>> {
        let pages = self.client.describe_route_tables().filters(only("vpc-id", vpc_id)).into_paginator();
        let tables = self.call_result("DescribeRouteTables", pages.items().send().try_collect().await)?;
        Ok(tables.into_iter().map(convert::route_table).collect())
    }

    async fn vpc_endpoints(&self, vpc_id: &str) -> CallResult<Vec<VpcEndpoint>> {
        let pages = self.client.describe_vpc_endpoints().filters(only("vpc-id", vpc_id)).into_paginator();
        let endpoints = self.call_result("DescribeVpcEndpoints", pages.items().send().try_collect().await)?;
        Ok(endpoints.into_iter().filter(convert::is_present).map(convert::vpc_endpoint).collect())
    }

    async fn instance_types(&self, names: &[String]) -> CallResult<Vec<InstanceType>> {
        let mut known = Vec::new();
        for names in names.chunks(FILTER_VALUES) {
            let pages = self.client.describe_instance_types().filters(any_of("instance-type", names)).into_paginator();
            let types = self.call_result("DescribeInstanceTypes", pages.items().send().try_collect().await)?;
            known.extend(types.into_iter().map(convert::instance_type));
        }
        Ok(known)
    }

    async fn offered_types(&self, zone: &str, pattern: Option<&str>) -> CallResult<Vec<String>> {
        let call = self.client.describe_instance_type_offerings().location_type(LocationType::AvailabilityZone);
        let mut call = call.filters(only("location", zone));
        if let Some(pattern) = pattern {
            call = call.filters(only("instance-type", pattern));
        }
        let offerings = call.into_paginator().items().send().try_collect().await;
        let offerings = self.call_result("DescribeInstanceTypeOfferings", offerings)?.into_iter();
        let mut names: Vec<_> =
            offerings.filter_map(|offering| Some(offering.instance_type?.as_str().to_owned())).collect();
        names.sort_unstable();
        Ok(names)
    }

    async fn image(&self, id: &str) -> CallResult<Option<Image>> {
        let call = self.client.describe_images().image_ids(id).include_deprecated(true);
        match single_result(self.call_result("DescribeImages", call.send().await).map(|response| response.images)) {
            // EC2 returns AuthFailure for an image that is not shared with this account.
            Err(error) if error.code == "AuthFailure" && error.kind == CallErrorKind::Denied => Ok(None),
            found => Ok(found?.filter(convert::can_be_launched).map(convert::image)),
        }
    }

    async fn newest_image(&self, architecture: &str) -> CallResult<Option<Image>> {
        let call = self.client.describe_images().owners(AMAZON).filters(only("name", AMAZON_LINUX));
        let pages =
            call.filters(only("architecture", architecture)).filters(only("state", "available")).into_paginator();
        let images = self.call_result("DescribeImages", pages.items().send().try_collect().await)?;
        Ok(images.into_iter().map(convert::image).max_by_key(image_order))
    }

    async fn tags_of(&self, instances: &[String], keys: &[String]) -> CallResult<InstanceTags> {
        let ids = instances.get(..FILTER_VALUES.saturating_sub(keys.len())).unwrap_or(instances);
        let mut found = InstanceTags::new();
        if ids.is_empty() {
            return Ok(found);
        }
        let call = self.client.describe_tags().filters(any_of("resource-id", ids)).filters(any_of("key", keys));
        let call = call.max_results(ITEMS_PER_PAGE);
        let redactor = self.failures.redactor();
        for tag in self.call_result("DescribeTags", call.into_paginator().items().send().try_collect().await)? {
            if let (Some(id), Some(key), Some(value)) = (tag.resource_id, tag.key, tag.value) {
                found.entry(id).or_default().insert(key, redactor.redact(&value));
            }
        }
        Ok(found)
    }

    async fn access_groups(&self, stack_id: &str) -> CallResult<Vec<AccessGroup>> {
        Ok(self.groups(only(STACK_FILTER, stack_id)).await?.into_iter().map(convert::access_group).collect())
    }

    async fn rules_naming(&self, group_ids: &[String]) -> CallResult<Vec<GroupReference>> {
        let mut found = Vec::new();
        for ids in group_ids.chunks(FILTER_VALUES) {
            for (filter, is_egress) in [("ip-permission.group-id", false), ("egress.ip-permission.group-id", true)] {
                let groups = self.groups(any_of(filter, ids)).await?;
                let references = groups.iter().flat_map(|group| convert::references(group, is_egress));
                found.extend(references.filter(|reference| ids.contains(&reference.rule.source)));
            }
        }
        Ok(found)
    }

    async fn default_ebs_key(&self) -> CallResult<String> {
        const ACTION: &str = "GetEbsDefaultKmsKeyId";
        let response = self.call_result(ACTION, self.client.get_ebs_default_kms_key_id().send().await)?;
        response.kms_key_id.ok_or_else(|| self.failures.incomplete(ACTION, "key"))
    }

    async fn snapshot(&self, id: &str) -> CallResult<Option<Snapshot>> {
        let response =
            self.call_result("DescribeSnapshots", self.client.describe_snapshots().snapshot_ids(id).send().await);
        Ok(single_result(response.map(|response| response.snapshots))?.map(convert::snapshot))
    }

    async fn snapshots_of(&self, volume_id: &str) -> CallResult<Vec<Snapshot>> {
        let pages =
            self.client.describe_snapshots().owner_ids("self").filters(only("volume-id", volume_id)).into_paginator();
        let snapshots = self.call_result("DescribeSnapshots", pages.items().send().try_collect().await)?;
        Ok(snapshots.into_iter().map(convert::snapshot).collect())
    }

    async fn stack_instances(&self, stack_id: &str) -> CallResult<Vec<Instance>> {
        let call = self.client.describe_instances().filters(only(STACK_FILTER, stack_id)).max_results(ITEMS_PER_PAGE);
        let reservations =
            self.call_result("DescribeInstances", call.into_paginator().items().send().try_collect().await)?;
        Ok(reservations.into_iter().filter_map(|one| one.instances).flatten().map(convert::instance).collect())
    }

    async fn interface_with(&self, stack_id: &str, address: &str) -> CallResult<Option<String>> {
        // CloudFormation does not always add its own tags to an interface.
        let call = self.client.describe_network_interfaces().filters(only("tag:starburst", stack_id));
        let call = call.filters(only("addresses.private-ip-address", address));
        let found = self.call_result("DescribeNetworkInterfaces", call.send().await)?;
        Ok(found.network_interfaces.into_iter().flatten().find_map(|interface| interface.network_interface_id))
    }

    async fn has_elastic_ip(&self, address: &str) -> CallResult<bool> {
        let response = self.client.describe_addresses().filters(only("public-ip", address)).send().await;
        Ok(!self.call_result("DescribeAddresses", response)?.addresses().is_empty())
    }

    async fn prefix_list(&self, id: &str) -> CallResult<Vec<String>> {
        let pages = self.client.get_managed_prefix_list_entries().prefix_list_id(id).into_paginator();
        let entries = self.call_result("GetManagedPrefixListEntries", pages.items().send().try_collect().await)?;
        Ok(entries.into_iter().filter_map(|entry| entry.cidr).collect())
    }

    async fn launch_data(&self, template_id: &str, version: &str) -> CallResult<Option<LaunchData>> {
        let found = self.launch_version(template_id, version).await?;
        Ok(found.map(|version| version.launch_template_data.map(convert::launch_data).unwrap_or_default()))
    }

    async fn newest_launch_version(&self, template_id: &str) -> CallResult<Option<u64>> {
        let found = self.launch_version(template_id, "$Latest").await?;
        Ok(found.and_then(|version| u64::try_from(version.version_number?).ok()))
    }

    async fn delete_launch_versions(
        &self,
        template_id: &str,
        versions: &[String],
    ) -> CallResult<BTreeMap<String, String>> {
        let mut remaining = BTreeMap::new();
        for versions in versions.chunks(VERSIONS_PER_CALL) {
            let call = self.client.delete_launch_template_versions().launch_template_id(template_id);
            let response = call.set_versions(Some(versions.to_vec())).send().await;
            let failed = self
                .call_result("DeleteLaunchTemplateVersions", response)?
                .unsuccessfully_deleted_launch_template_versions;
            remaining.extend(failed.into_iter().flatten().filter_map(convert::not_deleted));
        }
        Ok(remaining)
    }

    async fn tag(&self, ids: &[String], tags: &BTreeMap<String, String>) -> CallResult<()> {
        if tags.is_empty() {
            return Ok(());
        }
        let tags: Vec<_> =
            tags.iter().map(|(key, value)| types::Tag::builder().key(key).value(value).build()).collect();
        for ids in ids.chunks(RESOURCES_PER_CALL) {
            let call = self.client.create_tags().set_resources(Some(ids.to_vec())).set_tags(Some(tags.clone()));
            self.call_result("CreateTags", call.send().await)?;
        }
        Ok(())
    }
}

/// Returns the key that sorts images of Amazon Linux by release and then by kernel. A release has an image for each
/// kernel, all published together, and the highest kernel is AWS's default. The ID breaks ties.
fn image_order(image: &Image) -> ([Vec<u64>; 2], String, String) {
    let (release, kernel) = image.name.split_once("-kernel-").unwrap_or_default();
    let numbers = |text: &str| text.split(['.', '-']).filter_map(|part| part.parse().ok()).collect();
    ([release, kernel].map(numbers), image.created.clone(), image.id.clone())
}
