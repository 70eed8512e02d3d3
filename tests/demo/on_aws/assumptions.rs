//! The ten assumptions about AWS on which most depends, each with its trial. `tests/fake/SPEC.md` lists all of them.

use std::fmt;
use std::time::Duration;

use anyhow::{Context, Result};
use aws_sdk_cloudformation::error::ProvideErrorMetadata as _;
use aws_sdk_cloudformation::types::ResourceSignalStatus;
use futures_util::future::LocalBoxFuture;
use serde_json::{Value, json};
use starburst_core::template::LARGEST_PIECE;
use starburst_schema::LONGEST_PARAMETER;

use super::account::PATIENCE;
pub use super::probe::Site;
use super::probe::{self, DRAINING, IN_SERVICE, Probe, Shape};
use super::removal;

/// Whether the assumption holds, and what was seen.
type Seen = Result<(bool, String)>;

/// One thing that the provider assumes.
pub struct Assumption {
    /// A word for it, which also ends the name of its stack.
    pub name: &'static str,
    /// What is assumed.
    pub claim: &'static str,
    /// What breaks if AWS does otherwise.
    pub otherwise: &'static str,
    trial: for<'a> fn(&'a Site<'a>, &'static str) -> LocalBoxFuture<'a, Seen>,
}

/// What a trial came to.
#[derive(Debug, Clone)]
pub struct Answer {
    /// `None` if the trial itself failed.
    pub holds: Option<bool>,
    /// What was seen, or why nothing was.
    pub seen: String,
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let verdict = self.holds.map_or("not known", |holds| if holds { "holds" } else { "does not hold" });
        write!(f, "{verdict}: {}", self.seen)
    }
}

impl Assumption {
    /// Tries it, and deletes its stack.
    pub async fn try_at(&self, site: &Site<'_>) -> Answer {
        let seen = (self.trial)(site, self.name).await;
        // What stays is found again at the end.
        removal::stacks(site.account, |name| name.ends_with(self.name)).await.ok();
        match seen {
            Ok((holds, seen)) => Answer { holds: Some(holds), seen },
            Err(error) => Answer { holds: None, seen: format!("{error:#}") },
        }
    }
}

/// All of them.
pub static ASSUMPTIONS: [Assumption; 10] = [
    Assumption {
        name: "script",
        claim: "DescribeStackResource returns 28 KB of metadata that is joined from parameters, character by character",
        otherwise: "no node gets its program, so no cluster can be created",
        trial: |site, name| Box::pin(script(site, name)),
    },
    Assumption {
        name: "stack-id",
        claim: "a group and its instances have the tag `aws:cloudformation:stack-id`",
        otherwise: "IAM denies the nodes their status tag, their slot and their drain",
        trial: |site, name| Box::pin(stack_id(site, name)),
    },
    Assumption {
        name: "metadata",
        claim: "a change of a log group's metadata alone is an update",
        otherwise: "a change of only the service role or the notification topics is not carried out",
        trial: |site, name| Box::pin(metadata(site, name)),
    },
    Assumption {
        name: "tags",
        claim: "a change of the stack's tags replaces no instance",
        otherwise: "a change of tags replaces all nodes, and the preview does not say so",
        trial: |site, name| Box::pin(tags(site, name)),
    },
    Assumption {
        name: "one-size",
        claim: "an update of `MaxSize` leaves the desired capacity that scaling has set",
        otherwise: "a change of the bounds takes back what scaling did since the update began",
        trial: |site, name| Box::pin(one_size(site, name)),
    },
    Assumption {
        name: "empty-group",
        claim: "the rolling update of a group without instances ends by itself",
        otherwise: "a cluster without workers cannot get another instance type or image",
        trial: |site, name| Box::pin(empty_group(site, name)),
    },
    Assumption {
        name: "lost-instance",
        claim: "if the group ends a new instance before its signal, as at a Spot notice, the signal of the next one counts",
        otherwise: "a Spot Instance that is taken back during a rolling update fails the update",
        trial: |site, name| Box::pin(lost_instance(site, name)),
    },
    Assumption {
        name: "hook",
        claim: "a rolling update goes on while a terminated instance is in its lifecycle hook",
        otherwise: "each batch waits for the longest query, and takes longer than the preview says",
        trial: |site, name| Box::pin(hook(site, name)),
    },
    Assumption {
        name: "failure",
        claim: "the FAILURE signal of an instance in its lifecycle hook ends a rolling update",
        otherwise: "`onDrainTimeout: fail` does not stop the update",
        trial: |site, name| Box::pin(failure(site, name)),
    },
    Assumption {
        name: "growth",
        claim: "instances that drain do not count when a step policy adds instances",
        otherwise: "scaling adds more workers than the queries need while others drain",
        trial: |site, name| Box::pin(growth(site, name)),
    },
];

async fn script(site: &Site<'_>, name: &str) -> Seen {
    // CloudFormation would read `{{` as the beginning of a dynamic reference; no character comes twice in a row here.
    let text: String = ('!'..='~').cycle().take(LARGEST_PIECE).collect();
    let parts = text.as_bytes().chunks(LONGEST_PARAMETER).enumerate();
    let parts: Vec<_> =
        parts.map(|(at, part)| (format!("Part{at}"), String::from_utf8_lossy(part).into_owned())).collect();
    let declared: Value = parts.iter().map(|(name, _)| (name.clone(), json!({ "Type": "String" }))).collect();
    let joined: Vec<Value> = parts.iter().map(|(name, _)| json!({ "Ref": name })).collect();
    let handle = json!({ "Type": "AWS::CloudFormation::WaitConditionHandle", "Metadata": { "Node": { "Fn::Join": ["", joined] } } });
    let template = json!({ "Parameters": declared, "Resources": { "Script": handle } });
    let stack = site.account.create(name, &template, &parts).await?;
    let call = site.account.stacks.describe_stack_resource().stack_name(stack).logical_resource_id("Script");
    let metadata = call.send().await?.stack_resource_detail.and_then(|detail| detail.metadata).unwrap_or_default();
    let metadata: Value = serde_json::from_str(&metadata).unwrap_or_default();
    let back = metadata["Node"].as_str().unwrap_or_default();
    let same = text.chars().zip(back.chars()).take_while(|(sent, got)| sent == got).count();
    Ok((back == text, format!("the first {same} of {} characters came back as they were sent", text.len())))
}

async fn stack_id(site: &Site<'_>, name: &str) -> Seen {
    const KEY: &str = "aws:cloudformation:stack-id";
    let probe = Probe::new(site, name, 1).await?;
    let on_group =
        probe.group().await?.tags().iter().any(|tag| tag.key() == Some(KEY) && tag.value() == Some(&probe.stack));
    let found = site.account.ec2.describe_instances().set_instance_ids(Some(probe.first.clone())).send().await?;
    let mut tags =
        found.reservations().iter().flat_map(|reservation| reservation.instances()).flat_map(|one| one.tags());
    let on_instance = tags.any(|tag| tag.key() == Some(KEY) && tag.value() == Some(&probe.stack));
    let has = |is_there| if is_there { "has" } else { "lacks" };
    Ok((on_group && on_instance, format!("the group {} it, the instance {} it", has(on_group), has(on_instance))))
}

async fn metadata(site: &Site<'_>, name: &str) -> Seen {
    let template = |revision: &str| json!({ "Resources": { "Logs": { "Type": "AWS::Logs::LogGroup", "Metadata": { "Options": revision } } } });
    let stack = site.account.create(name, &template("first"), &[]).await?;
    match site
        .account
        .stacks
        .update_stack()
        .stack_name(&stack)
        .template_body(template("second").to_string())
        .send()
        .await
    {
        Ok(_) => Ok((true, "CloudFormation began an update".to_owned())),
        Err(error) if error.message().is_some_and(|text| text.starts_with("No updates")) => {
            Ok((false, "CloudFormation saw no update".to_owned()))
        }
        Err(error) => Err(error.into()),
    }
}

async fn tags(site: &Site<'_>, name: &str) -> Seen {
    let probe = Probe::new(site, name, 1).await?;
    probe.update(probe.shape, Some(("team", "analytics"))).await?;
    let is_kept = async || {
        let has_ended = probe.outcome().await?;
        let is_kept = probe.instances(IN_SERVICE).await? == probe.first;
        anyhow::ensure!(
            has_ended != Some(false),
            "the update failed: {}",
            site.account.first_failure(&probe.stack).await?
        );
        Ok((has_ended.is_some() || !is_kept).then_some(is_kept))
    };
    let is_kept = site.account.until("the update", is_kept).await?;
    Ok((is_kept, if is_kept { "the instance stayed" } else { "another instance came" }.to_owned()))
}

async fn one_size(site: &Site<'_>, name: &str) -> Seen {
    let probe = Probe::new(site, name, 1).await?;
    probe.resize(2).await?;
    probe.until_serving(2).await?;
    probe.update(Shape { most: 4, ..probe.shape }, None).await?;
    let changed = async || Ok(Some(probe.group().await?).filter(|group| group.max_size == Some(4)));
    site.account.until("the new maximum", changed).await?;
    site.account.within(PATIENCE, async || probe.outcome().await).await?;
    let size = probe.group().await?.desired_capacity.context("a desired capacity")?;
    Ok((size == 2, format!("the group has {size}; scaling had set 2, and the template says 1")))
}

async fn empty_group(site: &Site<'_>, name: &str) -> Seen {
    let probe = Probe::new(site, name, 0).await?;
    probe.replace_instances().await?;
    ended(&probe, site.account.within(PATIENCE, async || probe.outcome().await).await?, true).await
}

async fn lost_instance(site: &Site<'_>, name: &str) -> Seen {
    let mut probe = Probe::new(site, name, 1).await?;
    probe.replace_instances().await?;
    let lost = probe.until_new().await?;
    let call = site.account.groups.terminate_instance_in_auto_scaling_group().instance_id(&lost);
    call.should_decrement_desired_capacity(false).send().await?;
    // A read may still show it in service, and it must not signal.
    probe.first.push(lost);
    let outcome = async || {
        probe.signal_new().await?;
        // The old instance's hook is another assumption.
        removal::end_drains(site.account, &probe.group().await?).await;
        probe.outcome().await
    };
    ended(&probe, site.account.within(2 * PATIENCE, outcome).await?, true).await
}

async fn hook(site: &Site<'_>, name: &str) -> Seen {
    let probe = until_one_drains(site, name, 1).await?;
    let outcome = site.account.within(PATIENCE, async || probe.outcome().await).await?;
    anyhow::ensure!(!probe.instances(DRAINING).await?.is_empty(), "the instance left its hook by itself");
    ended(&probe, outcome, true).await
}

async fn failure(site: &Site<'_>, name: &str) -> Seen {
    let probe = until_one_drains(site, name, 2).await?;
    probe::signal(site.account, &probe.stack, &probe.until_draining().await?, ResourceSignalStatus::Failure).await?;
    let outcome = async || {
        probe.signal_new().await?;
        removal::end_drains(site.account, &probe.group().await?).await;
        probe.outcome().await
    };
    ended(&probe, site.account.within(2 * PATIENCE, outcome).await?, false).await
}

async fn growth(site: &Site<'_>, name: &str) -> Seen {
    /// Until the instances count as warm, and until a policy has had its effect.
    const SOON: Duration = Duration::from_secs(120);
    let probe = Probe::new(site, name, 2).await?;
    probe.resize(1).await?;
    probe.until_draining().await?;
    site.account.within(SOON, async || Ok(None::<()>)).await?;
    let policy = site.account.resource(&probe.stack, "OneMore").await?;
    let call = site.account.groups.execute_policy().auto_scaling_group_name(&probe.name).policy_name(policy);
    call.metric_value(1.0).breach_threshold(0.0).send().await?;
    let grown = async || Ok(probe.group().await?.desired_capacity.filter(|size| *size != 1));
    let size = site.account.within(SOON, grown).await?.unwrap_or(1);
    Ok((size == 2, format!("with one instance in service and one that drains, a step of 1 gave {size}")))
}

/// Returns a probe whose rolling update has ended its first instance.
async fn until_one_drains<'a>(site: &'a Site<'a>, name: &str, size: i32) -> Result<Probe<'a>> {
    let probe = Probe::new(site, name, size).await?;
    probe.replace_instances().await?;
    let first_new = probe.until_new().await?;
    let drains = async || {
        probe::signal(site.account, &probe.stack, &first_new, ResourceSignalStatus::Success).await.ok();
        Ok(probe.instances(DRAINING).await?.pop())
    };
    probe.account().until("an instance in its hook", drains).await?;
    Ok(probe)
}

/// Judges the end of an update. `should_succeed` is what the assumption expects.
async fn ended(probe: &Probe<'_>, outcome: Option<bool>, should_succeed: bool) -> Seen {
    let seen = match outcome {
        Some(true) => "the update succeeded".to_owned(),
        Some(false) => format!("the update failed: {}", probe.account().first_failure(&probe.stack).await?),
        None => "the update was still under way after 15 minutes".to_owned(),
    };
    Ok((outcome == Some(should_succeed), seen))
}
