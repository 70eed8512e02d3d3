//! Reports the progress of individual nodes while CloudFormation replaces or removes them, and collects the status of
//! nodes that failed to boot before a rollback terminates them. Reads run in the background and never affect or delay
//! the operation. They stop once AWS rejects one.
//!
//! Call budget: two calls every 20 s (0.1 per second) while a group with a status tag is changing, plus one for each
//! event that reports failed boots.

use std::collections::{BTreeMap, BTreeSet};

use super::step::Step;
use super::timers::Reason;
use super::{Machine, Phase};
use crate::failure::Message;
use crate::ports::{CallError, CallErrorKind, CallResult, Group, GroupInstance, InstanceTags, Progress, StackEvent};
use crate::stack::diagnosis::cause::{self, SUCCEEDED};
use crate::template::{COORDINATORS, DEGRADED_STATUS, READY_STATUS};
use crate::time::{Millis, Timestamp};

/// Delay between the start of a group's change and the first poll of its nodes.
const FIRST_POLL_DELAY: Millis = Millis(5_000);
/// Interval between later polls.
const POLL_INTERVAL: Millis = Millis(20_000);
/// Maximum number of nodes per DescribeTags call.
const NODES_PER_CALL: usize = 199;
/// Maximum number of characters shown of a node's status.
const MAX_STATUS_CHARS: usize = 120;

/// All groups that are followed.
#[derive(Debug, Clone, Default)]
pub(super) struct Nodes {
    /// By name of the group, which is its physical id.
    groups: BTreeMap<String, Watched>,
    /// The latest group descriptions, kept until the tags arrive.
    seen: Vec<Group>,
    /// Group label and instance ID of nodes that signaled failure and whose tags have not been requested yet.
    failed: Vec<(String, String)>,
    /// Failed nodes whose tags are being read.
    failed_in_flight: Vec<(String, String)>,
    /// Whether a read is under way.
    read_in_flight: bool,
    /// Whether access to tags is denied.
    without_tags: bool,
    /// Whether polling has stopped for good.
    ended: bool,
}

/// One group.
#[derive(Debug, Clone, Default)]
struct Watched {
    /// Name of the group in progress lines.
    label: String,
    changes: bool,
    /// Whether it replaces another group, so that all its nodes are new.
    replaces: bool,
    /// Whether it was read once.
    read: bool,
    /// Whether a poll of it has been reported.
    shown: bool,
    /// Ids of nodes that were there before and stay for now.
    staying: BTreeSet<String>,
    /// IDs of nodes that are known to be leaving, now or later.
    to_remove: BTreeSet<String>,
    /// Ids of leaving nodes, in the order in which they left.
    leaving: Vec<String>,
    /// IDs of new nodes.
    arriving: Vec<String>,
    /// Number of nodes that get a successor: those on an old launch template version, unless the group shrinks.
    outdated: usize,
    /// Number of nodes that a size increase adds, before any rolling update.
    added: usize,
    /// Number of nodes that the rolling update replaces, as CloudFormation reports it; zero without one.
    obsolete: usize,
    /// The last reported status of each node.
    reported: BTreeMap<String, String>,
}

impl Watched {
    /// Records the group's current state. At the first poll, nodes in service count as pre-existing unless they have
    /// the launch template version that is being rolled out.
    fn take(&mut self, group: &Group) {
        let is_old = |node: &&GroupInstance| {
            !node.launch_template_version.is_empty() && node.launch_template_version != group.launch_template_version
        };
        let old: Vec<String> = group.instances.iter().filter(is_old).map(|node| node.id.clone()).collect();
        if self.replaces {
            self.outdated = usize::try_from(group.desired).unwrap_or_default();
        } else if !self.read {
            self.read = true;
            let kept = group.instances.iter().filter(|node| is_old(node) || old.is_empty());
            let kept = kept.filter(|node| node.lifecycle_state == "InService" && !self.arriving.contains(&node.id));
            self.staying.extend(kept.map(|node| node.id.clone()));
            let desired = usize::try_from(group.desired).unwrap_or_default();
            if old.is_empty() {
                self.added = self.added.max(desired.saturating_sub(self.staying.len()));
            } else if self.obsolete == 0 {
                self.outdated = old.len().min(desired);
            }
        }
        self.to_remove.extend(old);
        for node in &group.instances {
            if is_leaving(node) {
                self.staying.remove(&node.id);
                self.to_remove.insert(node.id.clone());
                add(&mut self.leaving, &node.id);
            } else if !self.staying.contains(&node.id) && !self.to_remove.contains(&node.id) {
                add(&mut self.arriving, &node.id);
            }
        }
    }

    /// Returns whether no rolling update is known so far.
    const fn is_only_growing(&self) -> bool {
        self.outdated == 0
    }

    /// Returns the number of new nodes that will stay. A rolling update launches a full batch for a smaller last one, too.
    fn total_arriving(&self) -> usize {
        if self.is_only_growing() { self.added.max(self.arriving.len()) } else { self.added + self.outdated }
    }

    /// Returns the expected total of leaving nodes.
    fn total_leaving(&self, group: Option<&Group>) -> usize {
        let surplus = group.map_or(0, |group| {
            let there = group.instances.iter().filter(|node| !is_leaving(node)).count();
            self.leaving.len() + there.saturating_sub(usize::try_from(group.desired).unwrap_or_default())
        });
        self.to_remove.len().max(self.leaving.len()).max(surplus).max(self.obsolete)
    }

    /// Returns a progress line if the node's status changed. Only results and drains are permanent lines.
    fn line(&mut self, id: &str, words: &str, of: usize) -> Option<Progress> {
        let before = self.reported.insert(id.to_owned(), words.to_owned());
        if before.as_deref() == Some(words) {
            return None;
        }
        let count = |ids: &[String], done: &[&str]| {
            ids.iter().filter_map(|id| self.reported.get(id)).filter(|words| done.contains(&words.as_str())).count()
        };
        let nodes = if self.label.ends_with('s') { self.label.clone() } else { format!("{} nodes", self.label) };
        // The count comes first, because a narrow terminal truncates the line.
        let progress = if self.leaving.iter().any(|other| other == id) {
            format!("{} of {} old {nodes} done", count(&self.leaving, &[DRAINED, GONE]), of.max(self.leaving.len()))
        } else if self.arriving.iter().any(|other| other == id) {
            let ready = count(&self.arriving, &[READY_STATUS]).min(self.total_arriving());
            match (self.is_only_growing(), self.replaces) {
                // No event has the size of a new group, so it is unknown until the first poll.
                (true, true) => format!("{ready} of the new {nodes} ready"),
                (true, false) => format!("{ready} of {} added {nodes} ready", self.total_arriving()),
                (false, _) => format!("{ready} of {} new {nodes} ready", self.total_arriving()),
            }
        } else {
            return None;
        };
        let text = Message::new(format!("{progress}; {id}: {words}"));
        let prefix = |words: &str| words.split(',').next().unwrap_or_default().to_owned();
        let transient = before.is_some_and(|before| prefix(&before) == prefix(words) || before == DRAINED)
            || [LAUNCHING, BOOTING, LEAVING].contains(&words);
        Some(if transient { Progress::Status(text) } else { Progress::Info(text) })
    }

    /// Returns whether a node's tag is worth reading.
    fn is_open(&self, node: &GroupInstance) -> bool {
        is_leaving(node)
            || self.arriving.contains(&node.id) && self.reported.get(&node.id).is_none_or(|words| words != READY_STATUS)
    }

    /// Records the reason of a group's event and returns the resulting progress lines.
    fn of_event(&mut self, reason: &str) -> Vec<Progress> {
        let mut lines = Vec::new();
        if let Some(obsolete) = number_after(reason, ROLLING) {
            if self.is_only_growing() && self.added > 0 {
                // Count the replaced nodes separately, so that a total that was shown does not change.
                let added =
                    self.arriving.extract_if(.., |id| self.reported.get(id).is_some_and(|words| words == READY_STATUS));
                self.staying.extend(added);
                self.added = 0;
            }
            self.outdated = if self.outdated == 0 { obsolete } else { self.outdated.min(obsolete) };
            self.obsolete = obsolete;
        } else if let Some(signals) = number_after(reason, WAITING).filter(|_| self.obsolete == 0) {
            self.added = self.added.max(signals);
        }
        for id in ids_after(reason, SUCCEEDED) {
            if !self.staying.contains(id) && !self.to_remove.contains(id) {
                add(&mut self.arriving, id);
                lines.extend(self.line(id, READY_STATUS, 0));
            }
        }
        for id in ids_after(reason, TERMINATED) {
            self.staying.remove(id);
            self.to_remove.insert(id.to_owned());
            add(&mut self.leaving, id);
            if self.reported.get(id).is_none_or(|words| words == READY_STATUS) {
                let of = self.total_leaving(None);
                lines.extend(self.line(id, LEAVING, of));
            }
        }
        lines
    }

    /// Returns a final line if nodes may still be draining. CloudFormation reports a node as terminated while it still
    /// drains in its lifecycle hook. The line is transient, because the apply ends with a warning about these nodes.
    fn last_line(&self) -> Option<Progress> {
        let left = self
            .leaving
            .iter()
            .filter(|id| self.reported.get(*id).is_none_or(|words| words != GONE && words != DRAINED))
            .count();
        let nodes = match left {
            0 => return None,
            1 => "1 old node may still finish its queries, and then terminates".to_owned(),
            _ => format!("{left} old nodes may still finish their queries, and then terminate"),
        };
        Some(Progress::Status(Message::new(format!("{}: {nodes}", self.label))))
    }

    /// Returns the progress lines for a poll. Nodes that are already ready at the first poll are not reported.
    fn lines(&mut self, group: &Group, tags: Option<&InstanceTags>) -> Vec<Progress> {
        let first = !std::mem::replace(&mut self.shown, true);
        let of = self.total_leaving(Some(group));
        let mut lines = Vec::new();
        for node in &group.instances {
            let tag = tags.and_then(|tags| tags.get(&node.id)?.values().next()).map(|text| clean(text));
            let open = self.is_open(node);
            let words = match (is_leaving(node), tag) {
                (true, Some(tag)) if is_shutdown_status(&tag) => tag,
                (true, _) => LEAVING.to_owned(),
                (false, Some(tag)) if tag.starts_with(DEGRADED_STATUS) => READY_STATUS.to_owned(),
                (false, Some(tag)) => tag,
                (false, None) if node.lifecycle_state.starts_with("Pending") => LAUNCHING.to_owned(),
                (false, None) if tags.is_none() => "in service".to_owned(),
                (false, None) => BOOTING.to_owned(),
            };
            if first && words == READY_STATUS {
                self.reported.insert(node.id.clone(), words);
            } else if open {
                lines.extend(self.line(&node.id, &words, of));
            }
        }
        let there: BTreeSet<&str> = group.instances.iter().map(|node| node.id.as_str()).collect();
        let gone: Vec<String> = self.leaving.iter().filter(|id| !there.contains(id.as_str())).cloned().collect();
        lines.extend(gone.iter().filter_map(|id| self.line(id, GONE, of)));
        lines
    }
}

/// Prefix of the event reason with the number of awaited nodes, in a rolling update batch or a growing group.
const WAITING: &str = "New instance(s) added to autoscaling group - Waiting on ";
/// Prefixes of the event reasons for terminating and terminated nodes.
const TERMINATING: &str = "Terminating instance(s) ";
const TERMINATED: &str = "Successfully terminated instance(s) ";
/// Prefixes of the event reasons at the start of a rolling update.
const ROLLING: &str = "Rolling update initiated. Terminating ";
const RESIZING: &str = "Temporarily setting autoscaling group ";
/// Event reasons of a replacement. The first event names the old group, which does not change.
const REPLACING: &str = "Requested update requires the creation of a new physical resource";
const CREATED: &str = "Resource creation Initiated";
/// Prefix of the event reason for a node that failed to boot.
const FAILED: &str = "Received FAILURE signal with UniqueId ";
const BOOTING: &str = "booting";
const DRAINED: &str = "drained";
const LAUNCHING: &str = "launching";
const LEAVING: &str = "leaving";
const GONE: &str = "gone";

fn add(ids: &mut Vec<String>, id: &str) {
    if !ids.iter().any(|other| other == id) {
        ids.push(id.to_owned());
    }
}

fn is_leaving(node: &GroupInstance) -> bool {
    node.lifecycle_state.starts_with("Terminat")
}

/// Returns whether a status was set during shutdown. A terminating node still shows `ready` for a moment.
fn is_shutdown_status(words: &str) -> bool {
    ["drain", "not drained", "failed"].iter().any(|begin| words.starts_with(begin))
}

/// Sanitizes and truncates a node's status for a progress line.
fn clean(words: &str) -> String {
    one_line(words, MAX_STATUS_CHARS)
}

/// Truncates a tag value and replaces control characters, because anyone who can tag the instance controls it.
fn one_line(words: &str, longest: usize) -> String {
    let line = words.chars().map(|c| if c.is_control() { ' ' } else { c });
    line.take(longest).collect::<String>().trim().to_owned()
}

/// Parses the number that follows a prefix in an event reason.
fn number_after(reason: &str, prefix: &str) -> Option<usize> {
    reason.strip_prefix(prefix)?.split(' ').next()?.parse().ok()
}

/// Parses the instance IDs that follow a prefix in an event reason: `…[i-1,i-2] (Progress 67%).` or `…i-1`.
fn ids_after<'a>(reason: &'a str, prefix: &str) -> Vec<&'a str> {
    let Some(rest) = reason.strip_prefix(prefix) else { return Vec::new() };
    let listed = rest.strip_prefix('[').and_then(|rest| rest.split(']').next()).unwrap_or(rest);
    listed.split(',').map(str::trim).filter(|id| !id.is_empty()).collect()
}

/// Returns whether a group is being updated or deleted. New groups are not polled, to save calls during a create.
fn is_changing(event: &StackEvent) -> bool {
    matches!(event.status.as_str(), "UPDATE_IN_PROGRESS" | "DELETE_IN_PROGRESS")
}

impl Machine {
    /// Returns whether the per-node progress lines already cover this event's reason.
    pub(super) fn is_covered_by_node_lines(&self, event: &StackEvent) -> bool {
        self.operation.fields.status_tag().is_some()
            && !self.nodes.ended
            && [SUCCEEDED, WAITING, TERMINATING, TERMINATED, ROLLING, RESIZING]
                .iter()
                .any(|words| event.reason.starts_with(words))
    }

    /// Tracks changing groups and ready or leaving nodes from stack events. Polling alone would miss the last node,
    /// because the group finishes right after it.
    pub(super) fn on_group_events(&mut self, now: Timestamp, new: &[StackEvent]) {
        if self.operation.fields.status_tag().is_none() || self.nodes.ended {
            return;
        }
        let groups = new.iter().filter(|event| event.resource_type == "AWS::AutoScaling::AutoScalingGroup");
        for event in groups.filter(|event| !event.physical_id.is_empty() && !event.reason.starts_with(REPLACING)) {
            let label = event.logical_id.to_lowercase();
            let failed = ids_after(&event.reason, FAILED).into_iter().map(|id| (label.clone(), id.to_owned()));
            self.nodes.failed.extend(failed);
            let changes = is_changing(event);
            for id in ids_after(&event.reason, SUCCEEDED).into_iter().filter(|_| !changes) {
                self.report(Progress::Status(Message::new(format!("{label}: {id}: {READY_STATUS}"))));
            }
            if !changes && !self.nodes.groups.contains_key(&event.physical_id) {
                continue;
            }
            let replaces = event.reason == CREATED;
            let watched = self.nodes.groups.entry(event.physical_id.clone()).or_default();
            if changes && !watched.changes {
                *watched = Watched { label, replaces, ..Watched::default() };
            }
            watched.changes = changes;
            let mut lines = watched.of_event(&event.reason);
            if event.status == "UPDATE_COMPLETE" {
                lines.extend(watched.last_line());
            }
            lines.into_iter().for_each(|line| self.report(line));
        }
        if !self.nodes.failed.is_empty() && !self.nodes.without_tags {
            self.timers.set(Reason::Nodes, now);
        } else if !self.nodes.groups.values().any(|watched| watched.changes) {
            self.timers.clear(Reason::Nodes);
        } else if !self.nodes.read_in_flight && self.timers.at(Reason::Nodes).is_none() {
            self.timers.set(Reason::Nodes, now + FIRST_POLL_DELAY);
        }
    }

    /// Returns the background read that is due between polls of the stack, if any. Only one runs at a time.
    pub(super) fn due_node_read(&mut self, now: Timestamp) -> Option<Step> {
        if !self.timers.is_due(Reason::Nodes, now) {
            return None;
        }
        self.timers.clear(Reason::Nodes);
        if !matches!(self.phase, Phase::Watch { .. }) {
            self.schedule_node_poll(now);
            return None;
        }
        if self.nodes.read_in_flight {
            return None;
        }
        self.nodes.read_in_flight = true;
        let key = self.operation.fields.status_tag().unwrap_or_default().to_owned();
        if !self.nodes.failed.is_empty() {
            return Some(self.read_of_failed_nodes());
        }
        let open = self.nodes.open_ids();
        if !open.is_empty() {
            return Some(Step::TagsOf(open, vec![key]));
        }
        let changing = self.nodes.groups.iter().filter(|(_, watched)| watched.changes);
        Some(Step::Groups(changing.map(|(name, _)| name.clone()).collect()))
    }

    /// Returns the read of the status and logs of the nodes that failed to boot.
    pub(super) fn read_of_failed_nodes(&mut self) -> Step {
        let Nodes { failed, failed_in_flight, .. } = &mut self.nodes;
        failed_in_flight.append(failed);
        failed_in_flight.truncate(NODES_PER_CALL);
        let fields = &self.operation.fields;
        let keys = [&[fields.status_tag().unwrap_or_default().to_owned()], fields.log_tags()].concat();
        Step::TagsOf(failed_in_flight.iter().map(|(_, id)| id.clone()).collect(), keys)
    }

    /// Schedules the next poll of nodes if any group is still changing.
    fn schedule_node_poll(&mut self, now: Timestamp) {
        let any = self.nodes.groups.values().any(|watched| watched.changes);
        if any && !self.nodes.ended {
            self.timers.set(Reason::Nodes, now + POLL_INTERVAL);
        }
    }

    pub(super) fn on_groups_reply(&mut self, now: Timestamp, response: CallResult<Vec<Group>>) {
        self.nodes.read_in_flight = false;
        match response {
            Ok(groups) => {
                for group in &groups {
                    if let Some(watched) = self.nodes.groups.get_mut(&group.name) {
                        watched.take(group);
                    }
                }
                self.nodes.seen = groups;
                if self.nodes.without_tags || self.nodes.open_ids().is_empty() {
                    self.report_nodes(now, None);
                } else {
                    self.timers.set(Reason::Nodes, now);
                }
            }
            Err(error) => self.nodes_refused(now, &error),
        }
    }

    pub(super) fn on_tags_reply(&mut self, now: Timestamp, response: CallResult<InstanceTags>) {
        self.nodes.read_in_flight = false;
        match response {
            Ok(tags) if !self.nodes.failed_in_flight.is_empty() => self.on_failure_tags(now, &tags),
            Ok(tags) => self.report_nodes(now, Some(&tags)),
            Err(error) if error.kind == CallErrorKind::Denied => {
                self.nodes.without_tags = true;
                self.report(unavailable_notice(&error, "node status tags are not shown"));
                self.report_nodes(now, None);
            }
            Err(error) => self.nodes_refused(now, &error),
        }
    }

    /// Reports the status of nodes that failed to boot, and saves it with their logs for the diagnosis.
    pub(super) fn on_failure_tags(&mut self, now: Timestamp, tags: &InstanceTags) {
        for (label, id) in std::mem::take(&mut self.nodes.failed_in_flight) {
            let fields = &self.operation.fields;
            let tag = |key: &str| Some(one_line(tags.get(&id)?.get(key)?, usize::MAX));
            let Some(words) = fields.status_tag().and_then(tag) else { continue };
            if let Some(coordinator) = cause::failed_coordinator(&words) {
                let failed = (COORDINATORS.to_lowercase(), coordinator.to_owned());
                if !self.evidence.nodes.contains_key(coordinator) && !self.nodes.failed.contains(&failed) {
                    self.nodes.failed.push(failed);
                }
                self.evidence.nodes.insert(id, words);
                continue;
            }
            self.evidence.logs.insert(id.clone(), fields.log_tags().iter().filter_map(|key| tag(key)).collect());
            self.report(Progress::Info(Message::new(format!("{label}: node {id}: {words}"))));
            self.evidence.nodes.insert(id, words);
        }
        if self.nodes.failed.is_empty() {
            self.schedule_node_poll(now);
        } else {
            self.timers.set(Reason::Nodes, now);
        }
    }

    /// Retries later after a network or server error. Otherwise stops polling nodes and reports why.
    fn nodes_refused(&mut self, now: Timestamp, error: &CallError) {
        self.nodes.seen.clear();
        self.nodes.failed.append(&mut self.nodes.failed_in_flight);
        if matches!(error.kind, CallErrorKind::Transport | CallErrorKind::Server) {
            return self.schedule_node_poll(now);
        }
        self.nodes.ended = true;
        self.report(unavailable_notice(error, "per-node progress is not shown"));
    }

    fn report_nodes(&mut self, now: Timestamp, tags: Option<&InstanceTags>) {
        let groups = std::mem::take(&mut self.nodes.seen);
        let mut lines = Vec::new();
        for group in &groups {
            if let Some(watched) = self.nodes.groups.get_mut(&group.name) {
                lines.extend(watched.lines(group, tags));
            }
        }
        lines.into_iter().for_each(|line| self.report(line));
        self.schedule_node_poll(now);
    }
}

impl Nodes {
    /// Returns whether a node failed to boot, and its tags can still be read.
    pub(super) fn has_unread_failures(&self) -> bool {
        !self.without_tags && self.failed.len() + self.failed_in_flight.len() > 0
    }

    /// Returns the IDs of nodes whose tags are worth reading, up to the limit of one call.
    fn open_ids(&self) -> Vec<String> {
        let open = self.seen.iter().filter_map(|group| Some((self.groups.get(&group.name)?, group)));
        let open = open.flat_map(|(watched, group)| group.instances.iter().filter(|node| watched.is_open(node)));
        open.map(|node| node.id.clone()).take(NODES_PER_CALL).collect()
    }
}

fn unavailable_notice(error: &CallError, what: &str) -> Progress {
    Progress::Info(Message::new(format!("{what}: {} failed with {}", error.action, error.code)))
}
