//! The nodes' part of a blue/green update: checks, the handover, and deleting the groups of another generation.

use super::{Role, Stage, nodes, of_stack, queries};
use crate::groups::Group;
use crate::services::autoscaling;
use crate::state::{AccountRegion, State};

/// Milliseconds between two polls of a coordinator.
const POLL: i64 = 10_000;
/// A generation that has not taken over after this many polls is left alone.
const MAX_POLLS: u32 = 10_000;

/// Returns the generation in a group's name.
#[must_use]
pub fn generation(group: &str) -> u32 {
    group.rsplit_once("-generation-").and_then(|(_, number)| number.parse().ok()).unwrap_or(0)
}

/// Returns why the checks fail, if the stack has any and this group's generation is not serving yet.
pub fn failed_check(w: &mut State, stack: &str, group: &str) -> Option<String> {
    let has_checks = w.stack(stack)?.resources.get("LogGroup")?.metadata["Checks"].as_str()?.len() > "[]".len();
    let fails = has_checks && generation(group) > of_stack(w, stack).serving && !w.settings.check_problem.is_empty();
    fails.then(|| format!("presto.checks[0]: {}", w.settings.check_problem))
}

/// Follows a new coordinator group until only one generation is left.
pub fn follow(w: &mut State, stack: String, group: String, polls: u32) {
    w.after(POLL, move |w| {
        if polls < MAX_POLLS && poll(w, &stack, &group).is_some() {
            follow(w, stack, group, polls + 1);
        }
    });
}

/// Returns `None` when nothing is left to do.
fn poll(w: &mut State, stack: &str, group: &str) -> Option<()> {
    let (place, new, now) = (AccountRegion::of_arn(stack), generation(group), w.now);
    let own = w.region(&place).groups.get(group).filter(|own| !own.deleting)?;
    let limit: i64 = own.hooks.values().next()?.metadata.split(' ').next()?.parse().ok()?;
    let (status, is_current) =
        w.stack(stack).map(|s| (s.status.clone(), s.outputs.iter().any(|o| o.value == group)))?;
    if status == "UPDATE_ROLLBACK_COMPLETE" && !is_current {
        delete(w, stack, new);
        return None;
    }
    let is_final = is_current && (status.starts_with("UPDATE_COMPLETE") || status == "UPDATE_ROLLBACK_COMPLETE");
    let Some(successor) = of_stack(w, stack).coordinator_of(new).cloned().filter(|_| is_final) else { return Some(()) };
    if let Some(failure) = failed_check(w, stack, group) {
        nodes::status(w, &place, &successor, &failure);
        return Some(());
    }
    let cluster = of_stack(w, stack);
    if cluster.serving < new {
        (cluster.serving, cluster.forwards_since) = (new, now);
    }
    if let Some(old) = cluster.coordinator_of(new - 1).cloned() {
        let left = queries::left(cluster, &old);
        let is_draining = left > 0 && now < cluster.forwards_since.plus_ms(limit * 1000);
        let text = match left {
            0 => "drained".to_owned(),
            _ if is_draining => super::drain::progress(left),
            _ => format!("not drained within {limit} seconds"),
        };
        if !is_draining {
            queries::mark_cut_off(cluster, &old);
            let is_old = |node: &&mut super::Node| node.role == Role::Coordinator && generation(&node.group) < new;
            cluster.nodes.values_mut().filter(is_old).for_each(|node| node.stage = Stage::Draining);
        }
        nodes::status(w, &place, &old, &text);
        return Some(());
    }
    let is_done = delete(w, stack, new - 1) == 0;
    nodes::status(w, &place, &successor, if is_done { "ready" } else { "removing the old nodes" });
    (!is_done).then_some(())
}

/// Deletes the groups of a generation if nodes may, and returns their number.
fn delete(w: &mut State, stack: &str, number: u32) -> usize {
    let place = AccountRegion::of_arn(stack);
    let is_one = |g: &&Group| g.stack == stack && Role::of(&g.logical).is_some() && generation(&g.name) == number;
    let names: Vec<String> = w.region(&place).groups.values().filter(is_one).map(|g| g.name.clone()).collect();
    if w.settings.nodes_delete_groups {
        names.iter().for_each(|name| drop(autoscaling::delete(w, &place, name, true)));
    }
    names.len()
}
