//! What the coordinators say in a tag about inputs that they take while Trino runs.

use std::collections::BTreeSet;

use crate::cluster::stack_groups;
use crate::ports::{Ports, Stack};
use crate::template::{COORDINATORS, WORKERS};

/// What the coordinators in service say: each the version that it has taken, then `: ` and its problems.
pub struct Said {
    answers: Vec<String>,
    /// Trino begins no statement then.
    pub without_workers: bool,
}

impl Said {
    /// Returns the problems, each once, when all coordinators have taken this version.
    pub fn problems(&self, version: &str) -> Option<BTreeSet<&str>> {
        let answers = || self.answers.iter().map(|answer| answer.split_once(": ").unwrap_or((answer, "")));
        let is_taken = !self.answers.is_empty() && answers().all(|(taken, _)| taken == version);
        is_taken.then(|| answers().flat_map(|(_, said)| said.split(';')).filter(|one| !one.is_empty()).collect())
    }
}

/// Returns `None` where it cannot be read.
pub async fn said(ports: Ports<'_>, stack: &Stack, tag: &str) -> Option<Said> {
    let groups = ports.auto_scaling.stack_groups(&stack.id).await.ok()?;
    let groups = stack_groups::by_logical_id(&stack.id, groups);
    // The groups of some emulators have no instances.
    let nodes = &groups.get(COORDINATORS).filter(|group| !group.instances.is_empty())?.instances;
    let nodes: Vec<String> =
        nodes.iter().filter(|node| node.lifecycle_state == "InService").map(|node| node.id.clone()).collect();
    let tags = ports.compute.tag_of(&nodes, tag).await.ok()?;
    Some(Said {
        answers: nodes.iter().map(|id| tags.get(id).cloned().unwrap_or_default()).collect(),
        without_workers: groups.get(WORKERS).is_some_and(|workers| workers.desired == 0),
    })
}
