//! Turns pages of stack events into a feed without duplicates, oldest first, from the start of an operation.

use std::collections::{BTreeMap, BTreeSet};

use super::status::StackStatus;
use crate::failure::Message;
use crate::ports::{EventPage, StackEvent};
use crate::time::{Millis, Timestamp};

/// Page limit for past events. A long-lived stack can have a thousand pages.
const MAX_OLD_PAGES: usize = 60;
/// Page limit for new events in one poll: more than an operation on 500 resources produces.
const MAX_NEW_PAGES: usize = 1_000;

/// Prefix of the event reason when a batch of old instances starts terminating.
const TERMINATING: &str = "Terminating instance(s)";
/// Prefix of the event reason when the batch has terminated.
const TERMINATED: &str = "Successfully terminated instance(s)";

/// Result of adding a page to a [`Feed`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PageResult {
    /// The feed has caught up. Contains the new events, oldest first.
    Complete(Vec<StackEvent>),
    /// The page had no known event. Read the next page with this token.
    NeedsOlder(String),
}

/// The events of one operation.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Feed {
    boundary: Option<String>,
    known: BTreeSet<String>,
    events: Vec<StackEvent>,
    pending: Vec<StackEvent>,
    pages: usize,
    resources: BTreeMap<String, String>,
    /// IDs of the events that did not change the status of their resource.
    repeating: BTreeSet<String>,
}

impl Feed {
    /// Returns a feed of the events after the one with ID `boundary`, or of all events for `None`.
    #[must_use]
    pub fn after(boundary: Option<String>) -> Self {
        Self { boundary, ..Self::default() }
    }

    /// Returns a feed that has these events already, oldest first.
    #[must_use]
    pub fn with(events: Vec<StackEvent>) -> Self {
        let mut feed = Self::default();
        feed.absorb(&events);
        feed
    }

    /// Adds a page of events, which are ordered newest first.
    pub fn take(&mut self, page: EventPage) -> PageResult {
        self.pages += 1;
        let mut reached = false;
        for event in page.events {
            if self.boundary.as_ref() == Some(&event.id) || self.known.contains(&event.id) {
                reached = true;
                break;
            }
            if !self.pending.iter().any(|pending| pending.id == event.id) {
                self.pending.push(event);
            }
        }
        match page.next {
            Some(next) if !reached && self.pages < MAX_NEW_PAGES => PageResult::NeedsOlder(next),
            _ => {
                self.pages = 0;
                let mut new = std::mem::take(&mut self.pending);
                new.reverse();
                self.absorb(&new);
                PageResult::Complete(new)
            }
        }
    }

    /// Discards the pages of an unfinished poll, so that reading restarts at the newest page.
    pub fn rewind(&mut self) {
        self.pages = 0;
        self.pending.clear();
    }

    fn absorb(&mut self, new: &[StackEvent]) {
        for event in new {
            self.known.insert(event.id.clone());
            if !event.is_of_stack()
                && self.resources.insert(event.logical_id.clone(), event.status.clone()).as_ref() == Some(&event.status)
            {
                self.repeating.insert(event.id.clone());
            }
            self.events.push(event.clone());
        }
    }

    /// Returns whether the resource already had the status of this event.
    #[must_use]
    pub fn repeats(&self, event: &StackEvent) -> bool {
        self.repeating.contains(&event.id)
    }

    /// Returns all events, oldest first.
    #[must_use]
    pub fn events(&self) -> &[StackEvent] {
        &self.events
    }

    /// Returns the newest event of the stack itself.
    #[must_use]
    pub fn newest_of_stack(&self) -> Option<&StackEvent> {
        self.events.iter().rev().find(|event| event.is_of_stack())
    }

    /// Returns the status in the newest stack-level event.
    #[must_use]
    pub fn status(&self) -> Option<StackStatus> {
        self.newest_of_stack().map(|event| StackStatus::from(event.status.as_str()))
    }

    /// Returns the number of finished resources and the number of started resources.
    #[must_use]
    pub fn progress(&self) -> (usize, usize) {
        let done = self.resources.values().filter(|status| is_done(status)).count();
        (done, self.resources.len())
    }

    /// Returns whether only the stack's own last event seems to be missing.
    #[must_use]
    pub fn is_finishing(&self, expected: Option<usize>) -> bool {
        if self.status().is_some_and(|status| status.is_cleanup()) {
            return true;
        }
        let (done, started) = self.progress();
        started > 0 && done == started && expected.is_none_or(|expected| done >= expected)
    }

    /// Returns whether a rolling update is about to finish: its last batch has been terminating for most of the time
    /// that earlier batches took. AWS's event for the last batch ends in `replacing with 0 new instance(s).`
    #[must_use]
    pub fn is_ending_a_roll(&self, now: Timestamp) -> bool {
        let Some(last) = self.events.iter().rev().find(|event| event.reason.starts_with(TERMINATING)) else {
            return false;
        };
        let rolls = self.resources.get(&last.logical_id).is_some_and(|status| !is_done(status));
        let needs_none = last.reason.contains("replacing with 0 new instance(s)");
        rolls && needs_none && (now - last.time).0 * 10 >= self.shortest_termination().0 * 7
    }

    /// Returns the shortest time that a batch of this operation took to terminate; zero when none has.
    fn shortest_termination(&self) -> Millis {
        let mut began = None;
        let mut shortest: Option<Millis> = None;
        for event in &self.events {
            if event.reason.starts_with(TERMINATING) {
                began = Some(event.time);
            } else if event.reason.starts_with(TERMINATED)
                && let Some(began) = began.take()
            {
                let took = event.time - began;
                shortest = Some(shortest.map_or(took, |other| other.min(took)));
            }
        }
        shortest.unwrap_or_default()
    }
}

/// Events of an existing stack's latest operation, used to identify it and to find where new events start.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct History {
    events: Vec<StackEvent>,
    pages: usize,
}

impl History {
    /// Adds a page, newest event first, and returns the token of the next page if that is needed. `whole` decides from
    /// the latest operation's client token whether to read all its events or only the newest.
    pub fn take(&mut self, page: EventPage, whole: impl Fn(&str) -> bool) -> Option<String> {
        self.pages += 1;
        self.events.extend(page.events);
        let enough = match self.newest_of_stack() {
            None => false,
            Some(newest) => !whole(&newest.token) || self.start().is_some(),
        };
        if enough || self.pages >= MAX_OLD_PAGES { None } else { page.next }
    }

    /// Returns the newest event of the stack itself.
    #[must_use]
    pub fn newest_of_stack(&self) -> Option<&StackEvent> {
        self.events.iter().find(|event| event.is_of_stack())
    }

    /// Returns the newest event of all.
    #[must_use]
    pub fn newest(&self) -> Option<&StackEvent> {
        self.events.first()
    }

    /// Returns the client token of the latest operation, or an empty string.
    #[must_use]
    pub fn token(&self) -> &str {
        self.newest_of_stack().map_or("", |event| event.token.as_str())
    }

    fn start(&self) -> Option<usize> {
        self.events.iter().position(|event| event.is_of_stack() && begins_operation(event))
    }

    /// Returns the events of the latest operation, oldest first, or all events read if its start was not reached.
    #[must_use]
    pub fn operation(&self) -> Vec<StackEvent> {
        let end = self.start().map_or(self.events.len(), |at| at + 1);
        let mut events: Vec<StackEvent> = self.events.iter().take(end).cloned().collect();
        events.reverse();
        events
    }
}

/// Returns whether a stack-level event starts a new operation. An automatic rollback counts as part of the operation
/// that it undoes, although AWS gives it a different operation ID.
#[must_use]
pub fn begins_operation(event: &StackEvent) -> bool {
    match StackStatus::from(event.status.as_str()) {
        StackStatus::CreateInProgress | StackStatus::UpdateInProgress | StackStatus::ImportInProgress => true,
        // The automatic deletion after a failed create lists the failures in its reason; a user's delete does not.
        StackStatus::DeleteInProgress => !event.reason.contains("failed to"),
        // ContinueUpdateRollback and RollbackStack.
        StackStatus::UpdateRollbackInProgress | StackStatus::RollbackInProgress => event.reason == "User Initiated",
        _ => false,
    }
}

/// Returns the events of the latest attempt, including its rollback. Events are ordered oldest first.
#[must_use]
pub fn newest_attempt(events: &[StackEvent]) -> &[StackEvent] {
    let start = events.iter().rposition(|event| event.is_of_stack() && begins_operation(event)).unwrap_or(0);
    events.get(start..).unwrap_or_default()
}

/// Returns the latest attempt that is not a deletion, because the parent's rollback deletes a nested stack whose
/// creation failed.
#[must_use]
pub fn failed_attempt(events: &[StackEvent]) -> &[StackEvent] {
    let deletion =
        events.iter().rposition(|event| event.is_of_stack() && is_deletion(event) && begins_operation(event));
    let before = deletion.and_then(|at| events.get(..at)).filter(|before| !before.is_empty());
    newest_attempt(before.unwrap_or(events))
}

/// Returns whether an event reports a deletion in progress.
#[must_use]
pub fn is_deletion(event: &StackEvent) -> bool {
    event.status == "DELETE_IN_PROGRESS"
}

/// Returns whether a resource status means completed or skipped.
#[must_use]
pub fn is_done(status: &str) -> bool {
    status.ends_with("_COMPLETE") || status == "DELETE_SKIPPED"
}

/// Describes a status in plain words: `creating`, `created`, `failed to create`.
#[must_use]
pub fn words(status: &str) -> String {
    let (verb, past, present) = match status {
        _ if status.contains("ROLLBACK") => ("roll back", "rolled back", "rolling back"),
        "DELETE_SKIPPED" => return "retained".to_owned(),
        _ if status.starts_with("CREATE") => ("create", "created", "creating"),
        _ if status.starts_with("UPDATE") => ("update", "updated", "updating"),
        _ if status.starts_with("DELETE") => ("delete", "deleted", "deleting"),
        _ if status.starts_with("IMPORT") => ("import", "imported", "importing"),
        other => return other.to_lowercase().replace('_', " "),
    };
    match status {
        _ if status.ends_with("CLEANUP_IN_PROGRESS") => format!("{past}, cleaning up"),
        _ if status.ends_with("_IN_PROGRESS") => present.to_owned(),
        _ if status.ends_with("_COMPLETE") => past.to_owned(),
        _ => format!("failed to {verb}"),
    }
}

/// Summarizes the progress of an operation: `12 of 41 resources done`.
#[must_use]
pub fn progress_summary(feed: &Feed, expected: Option<usize>) -> String {
    let (done, started) = feed.progress();
    match expected {
        Some(all) if all >= started => format!("{done} of {all} resources done"),
        _ if started == 0 => "no resources started yet".to_owned(),
        // An update reveals its resources one by one, so a total would keep growing.
        _ => format!("{done} done, {} in progress", started - done),
    }
}

/// Formats an event with either its reason or the overall progress. The resource type comes last, because a narrow
/// terminal truncates the line.
#[must_use]
pub fn line(event: &StackEvent, with_reason: bool, feed: &Feed, expected: Option<usize>) -> Message {
    let (subject, kind) = (format!("{}: {}", event.logical_id, words(&event.status)), &event.resource_type);
    Message::new(if with_reason {
        format!("{subject}: {} ({kind})", event.reason)
    } else {
        format!("{}; {subject}", progress_summary(feed, expected))
    })
}

/// Returns whether a reason is boilerplate that AWS reports for any resource.
#[must_use]
pub fn is_routine(reason: &str) -> bool {
    ["", "Resource creation Initiated", "User Initiated", "Eventual consistency check initiated"].contains(&reason)
        || reason.starts_with("Requested update requires the creation of a new physical resource")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(id: &str, logical_id: &str, status: &str) -> StackEvent {
        let own = logical_id == "stack";
        StackEvent {
            id: id.into(),
            stack_id: "arn".into(),
            logical_id: logical_id.into(),
            physical_id: if own { "arn".into() } else { String::new() },
            resource_type: "T".into(),
            status: status.into(),
            ..StackEvent::default()
        }
    }

    fn page(ids: &[&str], next: Option<&str>) -> EventPage {
        let events = ids.iter().map(|id| event(id, "A", "CREATE_IN_PROGRESS")).collect();
        EventPage { events, next: next.map(str::to_owned) }
    }

    fn ids(events: &[StackEvent]) -> Vec<&str> {
        events.iter().map(|event| event.id.as_str()).collect()
    }

    #[test]
    fn each_event_comes_once_and_oldest_first() {
        let mut feed = Feed::after(Some("0".into()));
        assert_eq!(feed.take(page(&["4", "3"], Some("p2"))), PageResult::NeedsOlder("p2".into()));
        let PageResult::Complete(new) = feed.take(page(&["3", "2", "1", "0", "x"], Some("p3"))) else {
            panic!("the boundary ends it")
        };
        assert_eq!(ids(&new), ["1", "2", "3", "4"]);
        let PageResult::Complete(new) = feed.take(page(&["5", "4", "3"], Some("p2"))) else {
            panic!("known ids end it")
        };
        assert_eq!(ids(&new), ["5"]);
        assert_eq!(feed.take(page(&["5"], None)), PageResult::Complete(vec![]));
    }

    #[test]
    fn the_newest_operation_is_found_across_pages() {
        let mut history = History::default();
        let of = |events: Vec<StackEvent>, next: Option<&str>| EventPage { events, next: next.map(str::to_owned) };
        let next = history.take(of(vec![event("9", "A", "CREATE_COMPLETE")], Some("2")), |_| true);
        assert_eq!(next.as_deref(), Some("2"));
        let next = history.take(
            of(vec![event("8", "stack", "UPDATE_IN_PROGRESS"), event("7", "stack", "CREATE_COMPLETE")], Some("3")),
            |_| true,
        );
        assert_eq!(next, None);
        assert_eq!(ids(&history.operation()), ["8", "9"]);
        assert_eq!(history.newest().map(|event| event.id.as_str()), Some("9"));
    }

    #[test]
    fn statuses_read_as_words() {
        for (status, expected) in [
            ("CREATE_IN_PROGRESS", "creating"),
            ("UPDATE_FAILED", "failed to update"),
            ("DELETE_COMPLETE", "deleted"),
            ("DELETE_SKIPPED", "retained"),
            ("UPDATE_COMPLETE_CLEANUP_IN_PROGRESS", "updated, cleaning up"),
            ("UPDATE_ROLLBACK_IN_PROGRESS", "rolling back"),
            ("SOMETHING_NEW", "something new"),
        ] {
            assert_eq!(words(status), expected);
        }
    }

    #[test]
    fn an_attempt_includes_its_rollback_and_nothing_before() {
        let mut rollback = event("4", "stack", "UPDATE_ROLLBACK_IN_PROGRESS");
        rollback.reason = "The following resource(s) failed to update: [A].".into();
        let events = [
            event("1", "stack", "CREATE_IN_PROGRESS"),
            event("2", "stack", "UPDATE_IN_PROGRESS"),
            event("3", "A", "UPDATE_FAILED"),
            rollback,
        ];
        assert_eq!(ids(newest_attempt(&events)), ["2", "3", "4"]);
    }

    #[test]
    fn detects_the_approaching_end_of_a_roll() {
        let at = |seconds: u64, status: &str, reason: &str| StackEvent {
            time: Timestamp(seconds * 1000),
            reason: reason.into(),
            ..event(&format!("{seconds} {status}"), "Workers", status)
        };
        let mut events = vec![
            at(0, "UPDATE_IN_PROGRESS", "Terminating instance(s) [i-a]; replacing with 1 new instance(s)."),
            at(100, "UPDATE_IN_PROGRESS", "Successfully terminated instance(s) [i-a] (Progress 50%)."),
            at(300, "UPDATE_IN_PROGRESS", "Terminating instance(s) [i-b]; replacing with 0 new instance(s)."),
        ];
        let near = |events: &[StackEvent], seconds: u64| {
            Feed::with(events.to_vec()).is_ending_a_roll(Timestamp(seconds * 1000))
        };
        assert!(!near(&events[..2], 350), "instances are still to come");
        assert!(!near(&events, 369) && near(&events, 370));
        assert!(near(&events[2..], 300), "nothing is known of earlier batches");
        events.push(at(410, "UPDATE_COMPLETE", ""));
        assert!(!near(&events, 411), "the group has ended");
    }
}
