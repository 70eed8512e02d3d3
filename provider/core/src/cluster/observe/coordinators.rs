//! Reads the instance tags in which coordinators report on the settings that they apply without restarting Trino.

use std::collections::{BTreeMap, BTreeSet};

use starburst_schema::DerivedParameter;
use starburst_schema::fields::catalogs::CATALOGS;

use crate::cluster::api::state::ClusterState;
use crate::cluster::inputs::access::has_https;
use crate::cluster::inputs::connectors::connectors;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::live::stack_groups;
use crate::cluster::plan::{access, catalogs};
use crate::old_stacks::features::Feature;
use crate::ports::{CallResult, Group, Ports, Stack};
use crate::stack::token;
use crate::template::{ACCESS_TAG, CATALOGS_TAG, COORDINATORS, PRELOAD_TAG, SHORT_DIGEST_LENGTH, WORKERS};

/// One tag, and the version of the settings that the coordinators should report in it.
pub struct Topic {
    tag: &'static str,
    version: String,
    /// The catalogs of the list, in its order.
    names: Vec<String>,
}

impl Topic {
    /// Returns `None` for a cluster whose coordinators report no access settings.
    pub fn access(state: &ClusterState, inputs: &Inputs) -> Option<Self> {
        let reports = Feature::LiveAccess.is_in(state.template_version) && has_https(inputs);
        Some(Self {
            tag: ACCESS_TAG,
            version: state.derived.get(access::REVISION).filter(|_| reports)?.clone(),
            names: Vec::new(),
        })
    }

    /// Returns `None` for a cluster whose coordinators report no catalogs.
    pub fn catalogs(state: &ClusterState, inputs: &Inputs) -> Option<Self> {
        let files = state.derived.get(DerivedParameter::CatalogFiles.name()).filter(|_| state.template_version > 0)?;
        let reports = catalogs::are_live(state, inputs)
            || Feature::FailsClosed.is_in(state.template_version) && !files.is_empty();
        // The template appends `|`, so that the secret with the list is never empty.
        reports.then(|| Self { names: catalog_names(inputs), ..Self::of_list(CATALOGS_TAG, &format!("{files}|")) })
    }

    /// Returns the topic for a list of preloaded folders. Only the active coordinator reports it.
    pub fn preload(folders: &[String]) -> Self {
        Self::of_list(PRELOAD_TAG, &folders.join(","))
    }

    /// The version of a list is its short digest.
    fn of_list(tag: &'static str, list: &str) -> Self {
        Self { tag, version: token::sha256(list.as_bytes())[..SHORT_DIGEST_LENGTH].to_owned(), names: Vec::new() }
    }
}

/// The tags of the coordinators in service. Each value has the form `version` or `version: problem;problem`.
pub struct Reports {
    tags: Vec<BTreeMap<String, String>>,
    /// Whether the cluster is scaled to zero workers, in which case Trino runs no statements.
    pub without_workers: bool,
}

impl Reports {
    /// Reads the groups and then the tags. Returns `None` if there are no instances, as in some emulators.
    ///
    /// # Errors
    /// Fails if an AWS call fails.
    pub async fn read(ports: Ports<'_>, stack: &Stack) -> CallResult<Option<Self>> {
        let groups = ports.auto_scaling.stack_groups(&stack.id).await?;
        Self::of_groups(ports, &stack_groups::by_logical_id(stack, groups)).await
    }

    /// Like [`Self::read`], for groups that have already been read.
    ///
    /// # Errors
    /// Fails if an AWS call fails.
    pub async fn of_groups(ports: Ports<'_>, groups: &BTreeMap<String, Group>) -> CallResult<Option<Self>> {
        let Some(group) = groups.get(COORDINATORS).filter(|group| !group.instances.is_empty()) else { return Ok(None) };
        let nodes = group.instances.iter().filter(|node| node.lifecycle_state == "InService");
        let nodes: Vec<String> = nodes.map(|node| node.id.clone()).collect();
        let mut tags =
            ports.compute.tags_of(&nodes, &[ACCESS_TAG, CATALOGS_TAG, PRELOAD_TAG].map(str::to_owned)).await?;
        Ok(Some(Self {
            tags: nodes.iter().map(|id| tags.remove(id).unwrap_or_default()).collect(),
            without_workers: groups.get(WORKERS).is_some_and(|workers| workers.desired == 0),
        }))
    }

    /// Returns the version and the problems of each coordinator that has the tag.
    fn parsed_tags(&self, key: &'static str) -> impl Iterator<Item = (&str, &str)> {
        let tags = self.tags.iter().filter_map(move |tags| tags.get(key));
        tags.map(|tag| tag.split_once(": ").unwrap_or((tag, "")))
    }

    /// Returns the text after the version from the first coordinator that reports it, without control characters.
    pub fn text(&self, topic: &Topic) -> Option<String> {
        let (_, text) = self.parsed_tags(topic.tag).find(|(version, _)| *version == topic.version)?;
        Some(text.replace(char::is_control, " "))
    }

    /// Returns whether all coordinators report the version.
    pub fn are_complete(&self, topic: &Topic) -> bool {
        let current = self.parsed_tags(topic.tag).filter(|(version, _)| *version == topic.version);
        !self.tags.is_empty() && current.count() == self.tags.len()
    }

    /// Returns the access settings that coordinators reject, in any version.
    pub fn rejected_access(&self) -> BTreeSet<String> {
        problems_in(self.parsed_tags(ACCESS_TAG), &[]).unwrap_or_default()
    }

    /// Returns whether a coordinator reports another version.
    pub fn has_other_version(&self, topic: &Topic) -> bool {
        self.parsed_tags(topic.tag).any(|(version, _)| version != topic.version)
    }

    /// Returns the problems of the coordinators that report the version; `None` if none does.
    pub fn problems(&self, topic: &Topic) -> Option<BTreeSet<String>> {
        problems_in(self.parsed_tags(topic.tag).filter(|(version, _)| *version == topic.version), &topic.names)
    }
}

/// Returns `None` if there are no tags.
fn problems_in<'a>(tags: impl Iterator<Item = (&'a str, &'a str)>, names: &[String]) -> Option<BTreeSet<String>> {
    let mut tags = tags.peekable();
    tags.peek()?;
    let lines = tags.flat_map(|(_, problems)| split_problems(problems, names));
    // Anyone who can tag the instance controls this text, so strip control characters.
    Some(lines.map(|line| line.replace(char::is_control, " ")).collect())
}

/// Returns the names of the catalogs, in the order of the nodes' list.
pub fn catalog_names(inputs: &Inputs) -> Vec<String> {
    connectors(inputs.written(&CATALOGS)).iter().map(|one| one.catalog.to_owned()).collect()
}

/// Returns the problems in a tag. If not all fit, an entry `#DIGITS` marks further refused catalogs: each digit in
/// base 32 stands for five of `names`, the lowest bit first.
pub fn split_problems(text: &str, names: &[String]) -> Vec<String> {
    let expand = |problem: &str| {
        let Some(digits) = problem.strip_prefix('#') else { return vec![problem.to_owned()] };
        let bits = digits.chars().flat_map(|digit| (0..5).map(move |bit| digit.to_digit(32).unwrap_or(0) >> bit & 1));
        let refused = names.iter().zip(bits).filter(|(_, bit)| *bit == 1);
        refused.map(|(name, _)| format!("catalogs.{name} is left out: see the coordinator's log")).collect()
    };
    text.split(';').filter(|problem| !problem.is_empty()).flat_map(expand).collect()
}

/// Returns whether a catalog problem means that Trino lacks the program's catalog, rather than that its server did not
/// respond.
pub fn is_refusal(problem: &str) -> bool {
    is_pending(problem) || problem.split_once(": ").is_some_and(|(subject, _)| subject.ends_with(" is left out"))
}

/// Returns whether a catalog problem is a failed statement, which the coordinator retries.
pub fn is_pending(problem: &str) -> bool {
    problem.split_once(": ").is_some_and(|(subject, _)| subject.ends_with(" is pending"))
}
