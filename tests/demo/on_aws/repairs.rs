//! Trials of the drift-aware change sets that repair a cluster.

use anyhow::{Context, Result};
use aws_sdk_ec2::types::{IpPermission, IpRange};
use serde_json::json;

use super::assumptions::Observation;
use super::probe::{GROUP, Probe, Site, groups_of};

pub async fn deleted_group(site: &Site<'_>, name: &str) -> Observation {
    let (account, probe) = (site.account, Probe::new(site, name, 0).await?);
    account.groups.delete_auto_scaling_group().auto_scaling_group_name(&probe.name).force_delete(true).send().await?;
    account
        .until("the deletion", async || Ok(groups_of(account, &probe.stack).await?.is_empty().then_some(())))
        .await?;
    let (status, recreated) = account.revert_drift(&probe.stack).await?;
    let group = groups_of(account, &probe.stack).await?.pop().and_then(|group| group.auto_scaling_group_name);
    let stacks = account.stacks.describe_stacks().stack_name(&probe.stack).send().await?;
    let output =
        stacks.stacks().iter().flat_map(|stack| stack.outputs()).find_map(|output| output.output_value.clone());
    let (is_announced, is_output) = (recreated.iter().any(|id| id == GROUP), group.is_some() && group == output);
    let seen = format!("the revert: {status}; announced: {is_announced}; the output names a new group: {is_output}");
    Ok((is_announced && is_output, seen))
}

pub async fn added_rule(site: &Site<'_>, name: &str) -> Observation {
    let account = site.account;
    let subnets = account.ec2.describe_subnets().subnet_ids(&site.subnet).send().await?;
    let vpc = subnets.subnets().first().and_then(|subnet| subnet.vpc_id()).context("the VPC")?;
    let rule = json!({ "IpProtocol": "tcp", "FromPort": 1, "ToPort": 1, "CidrIp": "192.0.2.1/32" });
    let group =
        json!({ "GroupDescription": "No instance uses this group", "VpcId": vpc, "SecurityGroupIngress": [rule] });
    let template = json!({ "Resources": { "Group": { "Type": "AWS::EC2::SecurityGroup", "Properties": group } } });
    let stack = account.create(name, &template, &[]).await?;
    let id = account.resource(&stack, "Group").await?;
    let added = IpPermission::builder().ip_protocol("-1").ip_ranges(IpRange::builder().cidr_ip("192.0.2.2/32").build());
    account.ec2.authorize_security_group_ingress().group_id(&id).ip_permissions(added.build()).send().await?;
    let rules = async || -> Result<usize> {
        let found = account.ec2.describe_security_groups().group_ids(&id).send().await?;
        Ok(found.security_groups().iter().map(|group| group.ip_permissions().len()).sum())
    };
    account.until("the added rule", async || Ok((rules().await? == 2).then_some(()))).await?;
    let (status, _) = account.revert_drift(&stack).await?;
    let left = rules().await?;
    Ok((left == 1, format!("the revert: {status}; {left} of 2 rules are left")))
}
