//! What single nodes do while CloudFormation replaces or removes the nodes of a group: read beside the events, each
//! change told once; and what a node says whose boot failed, before a rollback removes it. Part of the machine. Decides
//! nothing and never holds up an operation: nothing waits for a read, and the first refusal ends the reading.
//!
//! Budget: two calls every 20 s while a group with a status tag is changed, 0.1 calls per second; one for each event that
//! tells of failed boots.

use std::collections::{BTreeMap, BTreeSet};

use super::step::Step;
use super::timers::Reason;
use super::{Machine, Phase};
use crate::failure::Message;
use crate::ports::{CallError, CallErrorKind, CallResult, Group, GroupInstance, InstanceTags, Progress, StackEvent};
use crate::time::{Millis, Timestamp};

/// How long after a group's change has begun its nodes are looked at first.
const FIRST: Millis = Millis(5_000);
/// How often then.
const EVERY: Millis = Millis(20_000);
/// Nodes whose tags one call gives.
const TAGS_A_CALL: usize = 199;
/// Characters of a node's own words that are shown.
const LONGEST_WORDS: usize = 120;

/// All groups that are followed.
#[derive(Debug, Clone, Default)]
pub(super) struct Nodes {
    /// By name of the group, which is its physical id.
    groups: BTreeMap<String, Watched>,
    /// What the groups answered, until the tags are there.
    seen: Vec<Group>,
    /// Label of the group and id of nodes that signalled failure, until they are asked why.
    failed: Vec<(String, String)>,
    /// The same, until the answer is there.
    questioned: Vec<(String, String)>,
    /// Whether a read is under way.
    asking: bool,
    /// Whether tags are left out, because they may not be read.
    without_tags: bool,
    /// Whether nothing is read any more.
    ended: bool,
}

/// One group.
#[derive(Debug, Clone, Default)]
struct Watched {
    /// How lines name it.
    label: String,
    changes: bool,
    /// Whether it was read once.
    read: bool,
    /// Whether lines of it were told once.
    shown: bool,
    /// Ids of nodes that were there before and stay for now.
    staying: BTreeSet<String>,
    /// Ids of nodes that leave or will, as far as it is known.
    doomed: BTreeSet<String>,
    /// Ids of leaving nodes, in the order in which they left.
    leaving: Vec<String>,
    /// Ids of nodes that came.
    arriving: Vec<String>,
    /// How many had an older launch template version at the first look, until CloudFormation names their number.
    outdated: usize,
    /// How many a larger size adds, before any rolling update.
    added: usize,
    /// How many a rolling update replaces, in CloudFormation's own words; zero without one.
    obsolete: usize,
    /// What was told of each last.
    told: BTreeMap<String, String>,
}

impl Watched {
    /// Takes the group as it is now. At the first look those that are in service were there before, unless they are
    /// of the launch template version that a roll brings.
    fn take(&mut self, group: &Group) {
        let is_old = |node: &&GroupInstance| {
            !node.launch_template_version.is_empty() && node.launch_template_version != group.launch_template_version
        };
        let old: Vec<String> = group.instances.iter().filter(is_old).map(|node| node.id.clone()).collect();
        if !self.read {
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
        self.doomed.extend(old);
        for node in &group.instances {
            if is_leaving(node) {
                self.staying.remove(&node.id);
                self.doomed.insert(node.id.clone());
                add(&mut self.leaving, &node.id);
            } else if !self.staying.contains(&node.id) && !self.doomed.contains(&node.id) {
                add(&mut self.arriving, &node.id);
            }
        }
    }

    /// Returns how many come in all, as far as it is known.
    fn arrive_in_all(&self) -> usize {
        (self.added + self.outdated.max(self.obsolete)).max(self.arriving.len())
    }

    /// Returns how many leave in all, as far as it is known.
    fn leave_in_all(&self, group: Option<&Group>) -> usize {
        let surplus = group.map_or(0, |group| {
            let there = group.instances.iter().filter(|node| !is_leaving(node)).count();
            self.leaving.len() + there.saturating_sub(usize::try_from(group.desired).unwrap_or_default())
        });
        self.doomed.len().max(self.leaving.len()).max(surplus).max(self.obsolete)
    }

    /// Returns the line for a node, unless the same was told already. Only its result and its drain are kept.
    fn line(&mut self, id: &str, words: &str, of: usize) -> Option<Progress> {
        let before = self.told.insert(id.to_owned(), words.to_owned());
        if before.as_deref() == Some(words) {
            return None;
        }
        let count = |ids: &[String], done: &[&str]| {
            ids.iter().filter_map(|id| self.told.get(id)).filter(|words| done.contains(&words.as_str())).count()
        };
        let nodes = if self.label.ends_with('s') { self.label.clone() } else { format!("{} nodes", self.label) };
        // A narrow terminal shows only the beginning.
        let far = if self.leaving.iter().any(|other| other == id) {
            format!("{} of {} old {nodes} done", count(&self.leaving, &[DRAINED, GONE]), of.max(self.leaving.len()))
        } else if self.arriving.iter().any(|other| other == id) {
            format!("{} of {} new {nodes} ready", count(&self.arriving, &[READY]), self.arrive_in_all())
        } else {
            return None;
        };
        let text = Message::new(format!("{far}; {id}: {words}"));
        let beginning = |words: &str| words.split(',').next().unwrap_or_default().to_owned();
        let passing = before.is_some_and(|before| beginning(&before) == beginning(words) || before == DRAINED)
            || [LAUNCHING, BOOTING, LEAVING].contains(&words);
        Some(if passing { Progress::Status(text) } else { Progress::Info(text) })
    }

    /// Returns whether a node's tag is worth reading.
    fn is_open(&self, node: &GroupInstance) -> bool {
        is_leaving(node)
            || self.arriving.contains(&node.id) && self.told.get(&node.id).is_none_or(|words| words != READY)
    }

    /// Returns lines of an event's words.
    fn of_event(&mut self, reason: &str) -> Vec<Progress> {
        let mut lines = Vec::new();
        if let Some(obsolete) = number_behind(reason, "Rolling update initiated. Terminating ") {
            (self.obsolete, self.outdated) = (obsolete, 0);
        } else if let Some(signals) = number_behind(reason, WAITING).filter(|_| self.obsolete == 0) {
            self.added = self.added.max(signals);
        }
        for id in ids_behind(reason, SUCCEEDED) {
            if !self.staying.contains(id) && !self.doomed.contains(id) {
                add(&mut self.arriving, id);
                lines.extend(self.line(id, READY, 0));
            }
        }
        for id in ids_behind(reason, TERMINATED) {
            self.staying.remove(id);
            self.doomed.insert(id.to_owned());
            add(&mut self.leaving, id);
            if self.told.get(id).is_none_or(|words| words == READY) {
                let of = self.leave_in_all(None);
                lines.extend(self.line(id, LEAVING, of));
            }
        }
        lines
    }

    /// Returns the last word on a group that has changed. CloudFormation goes on while a node still drains in its
    /// lifecycle hook, although it calls the node terminated. The line passes, because an apply ends with a warning of it.
    fn last_line(&self) -> Option<Progress> {
        let left = self
            .leaving
            .iter()
            .filter(|id| self.told.get(*id).is_none_or(|words| words != GONE && words != DRAINED))
            .count();
        let nodes = match left {
            0 => return None,
            1 => "1 old node may still finish its queries, and ends by itself".to_owned(),
            _ => format!("{left} old nodes may still finish their queries, and end by themselves"),
        };
        Some(Progress::Status(Message::new(format!("{}: {nodes}", self.label))))
    }

    /// Returns lines of a look. What is ready at the first one is no news.
    fn lines(&mut self, group: &Group, tags: Option<&InstanceTags>) -> Vec<Progress> {
        let first = !std::mem::replace(&mut self.shown, true);
        let of = self.leave_in_all(Some(group));
        let mut lines = Vec::new();
        for node in &group.instances {
            let tag = tags.and_then(|tags| tags.get(&node.id)?.values().next()).map(|text| clean(text));
            let open = self.is_open(node);
            let words = match (is_leaving(node), tag) {
                (true, Some(tag)) if is_of_leaving(&tag) => tag,
                (true, _) => LEAVING.to_owned(),
                (false, Some(tag)) => tag,
                (false, None) if node.lifecycle_state.starts_with("Pending") => LAUNCHING.to_owned(),
                (false, None) if tags.is_none() => "in service".to_owned(),
                (false, None) => BOOTING.to_owned(),
            };
            if first && words == READY {
                self.told.insert(node.id.clone(), words);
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

/// How CloudFormation begins to tell how many nodes it waits for: a batch of a roll, or all of a group that grows.
const WAITING: &str = "New instance(s) added to autoscaling group - Waiting on ";
/// The same for a node that is ready, for nodes that it ends, and for nodes that it has ended.
const SUCCEEDED: &str = "Received SUCCESS signal with UniqueId ";
const TERMINATING: &str = "Terminating instance(s) ";
const TERMINATED: &str = "Successfully terminated instance(s) ";
/// How CloudFormation begins to tell which node says that its boot failed.
const FAILED: &str = "Received FAILURE signal with UniqueId ";
/// What the node program writes when the node serves.
const READY: &str = "ready";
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

/// Returns whether a node wrote it while it left: a node that is told to leave still says `ready` for a moment.
fn is_of_leaving(words: &str) -> bool {
    ["drain", "not drained", "failed"].iter().any(|begin| words.starts_with(begin))
}

/// Returns a node's own words, as far as a line shows them.
fn clean(words: &str) -> String {
    one_line(words, LONGEST_WORDS)
}

/// Returns words on one line: anybody who may tag the instance can write them.
fn one_line(words: &str, longest: usize) -> String {
    let line = words.chars().map(|c| if c.is_control() { ' ' } else { c });
    line.take(longest).collect::<String>().trim().to_owned()
}

/// Returns the number in AWS's words behind a beginning.
fn number_behind(reason: &str, beginning: &str) -> Option<usize> {
    reason.strip_prefix(beginning)?.split(' ').next()?.parse().ok()
}

/// Returns ids in AWS's words behind a beginning: `…[i-1,i-2] (Progress 67%).` or `…i-1`.
fn ids_behind<'a>(reason: &'a str, beginning: &str) -> Vec<&'a str> {
    let Some(rest) = reason.strip_prefix(beginning) else { return Vec::new() };
    let listed = rest.strip_prefix('[').and_then(|rest| rest.split(']').next()).unwrap_or(rest);
    listed.split(',').map(str::trim).filter(|id| !id.is_empty()).collect()
}

/// Returns whether a group changes. The nodes of a new group are not read, to keep a creation's calls few.
fn is_changing(event: &StackEvent) -> bool {
    matches!(event.status.as_str(), "UPDATE_IN_PROGRESS" | "DELETE_IN_PROGRESS")
}

impl Machine {
    /// Returns whether the lines of nodes say what the reason of an event says.
    pub(super) fn node_lines_tell(&self, event: &StackEvent) -> bool {
        self.operation.fields.status_tag().is_some()
            && !self.nodes.ended
            && is_changing(event)
            && [SUCCEEDED, WAITING, TERMINATING, TERMINATED].iter().any(|words| event.reason.starts_with(words))
    }

    /// Hears from the events which groups are changed, and which nodes are ready or leave: a change of the last node
    /// is followed by the end of the group, and no look would see it.
    pub(super) fn on_group_events(&mut self, now: Timestamp, new: &[StackEvent]) {
        if self.operation.fields.status_tag().is_none() || self.nodes.ended {
            return;
        }
        let groups = new.iter().filter(|event| event.resource_type == "AWS::AutoScaling::AutoScalingGroup");
        for event in groups.filter(|event| !event.physical_id.is_empty()) {
            let label = event.logical_id.to_lowercase();
            let failed = ids_behind(&event.reason, FAILED).into_iter().map(|id| (label.clone(), id.to_owned()));
            self.nodes.failed.extend(failed);
            let changes = is_changing(event);
            if !changes && !self.nodes.groups.contains_key(&event.physical_id) {
                continue;
            }
            let watched = self.nodes.groups.entry(event.physical_id.clone()).or_default();
            if changes && !watched.changes {
                *watched = Watched { label, ..Watched::default() };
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
        } else if !self.nodes.asking && self.timers.at(Reason::Nodes).is_none() {
            self.timers.set(Reason::Nodes, now + FIRST);
        }
    }

    /// Returns the read that is due, while the next look at the stack is still to come. The next one comes after its
    /// reply.
    pub(super) fn read_of_nodes(&mut self, now: Timestamp) -> Option<Step> {
        if !self.timers.is_due(Reason::Nodes, now) {
            return None;
        }
        self.timers.clear(Reason::Nodes);
        if !matches!(self.phase, Phase::Watch { .. }) {
            self.look_at_nodes_later(now);
            return None;
        }
        if self.nodes.asking {
            return None;
        }
        self.nodes.asking = true;
        let key = self.operation.fields.status_tag().unwrap_or_default().to_owned();
        self.nodes.questioned = std::mem::take(&mut self.nodes.failed);
        self.nodes.questioned.truncate(TAGS_A_CALL);
        if !self.nodes.questioned.is_empty() {
            let keys = [&[key], self.operation.fields.log_tags()].concat();
            return Some(Step::TagsOf(self.nodes.questioned.iter().map(|(_, id)| id.clone()).collect(), keys));
        }
        let open = self.nodes.open_ids();
        if !open.is_empty() {
            return Some(Step::TagsOf(open, vec![key]));
        }
        let changing = self.nodes.groups.iter().filter(|(_, watched)| watched.changes);
        Some(Step::Groups(changing.map(|(name, _)| name.clone()).collect()))
    }

    /// Schedules the next look at nodes, while any group changes.
    fn look_at_nodes_later(&mut self, now: Timestamp) {
        let any = self.nodes.groups.values().any(|watched| watched.changes);
        if any && !self.nodes.ended {
            self.timers.set(Reason::Nodes, now + EVERY);
        }
    }

    pub(super) fn on_groups_reply(&mut self, now: Timestamp, answer: CallResult<Vec<Group>>) {
        self.nodes.asking = false;
        match answer {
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

    pub(super) fn saw_tags(&mut self, now: Timestamp, answer: CallResult<InstanceTags>) {
        self.nodes.asking = false;
        match answer {
            Ok(tags) if !self.nodes.questioned.is_empty() => self.saw_reasons(now, &tags),
            Ok(tags) => self.report_nodes(now, Some(&tags)),
            Err(error) if error.kind == CallErrorKind::Denied => {
                self.nodes.without_tags = true;
                self.report(without(&error, "what nodes say of themselves is not shown"));
                self.report_nodes(now, None);
            }
            Err(error) => self.nodes_refused(now, &error),
        }
    }

    /// Notes why boots failed, in the nodes' own words: evidence for the diagnosis, and lines at once.
    fn saw_reasons(&mut self, now: Timestamp, tags: &InstanceTags) {
        for (label, id) in std::mem::take(&mut self.nodes.questioned) {
            let fields = &self.operation.fields;
            let tag = |key: &str| Some(one_line(tags.get(&id)?.get(key)?, usize::MAX));
            let Some(words) = fields.status_tag().and_then(tag) else { continue };
            self.evidence.logs.insert(id.clone(), fields.log_tags().iter().filter_map(|key| tag(key)).collect());
            self.report(Progress::Info(Message::new(format!("{label}: node {id}: {words}"))));
            self.evidence.nodes.insert(id, words);
        }
        self.look_at_nodes_later(now);
    }

    /// Ends the reading of nodes with a word, unless the error may pass.
    fn nodes_refused(&mut self, now: Timestamp, error: &CallError) {
        self.nodes.seen.clear();
        self.nodes.questioned.clear();
        if matches!(error.kind, CallErrorKind::Transport | CallErrorKind::Server) {
            return self.look_at_nodes_later(now);
        }
        self.nodes.ended = true;
        self.report(without(error, "what each node does is not shown"));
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
        self.look_at_nodes_later(now);
    }
}

impl Nodes {
    /// Returns ids of nodes whose tags are worth reading, as many as one call gives.
    fn open_ids(&self) -> Vec<String> {
        let open = self.seen.iter().filter_map(|group| Some((self.groups.get(&group.name)?, group)));
        let open = open.flat_map(|(watched, group)| group.instances.iter().filter(|node| watched.is_open(node)));
        open.map(|node| node.id.clone()).take(TAGS_A_CALL).collect()
    }
}

fn without(error: &CallError, what: &str) -> Progress {
    Progress::Info(Message::new(format!("{what}: AWS answered {} with {}", error.action, error.code)))
}
