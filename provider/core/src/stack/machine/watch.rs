//! Polls the events of a running operation: reports new ones, detects completion and retries failed reads.

use super::poll::Pace;
use super::timers::Reason;
use super::{Machine, Phase, STATUS_LINE, WaitingFor};
use crate::failure::Message;
use crate::ports::{
    CallError, CallErrorKind, CallResult, EventLine, EventPage, OnFailure, Progress, Stack, StackEvent,
};
use crate::stack::diagnosis::cause;
use crate::stack::events::{self, Feed, PageResult};
use crate::stack::operation::Goal;
use crate::stack::status::StackStatus;
use crate::stack::token;
use crate::time::{Millis, Timestamp};

/// After this long without events, the stack is described in case its final event was missed.
const SILENCE: Millis = Millis(60_000);
/// Number of DescribeStacks responses that may still show the status from before a call.
const MAX_STALE_POLLS: u32 = 2;
/// A stack created more than this long before the request belongs to an earlier request.
const REPLAY_AGE: Millis = Millis(30_000);

impl Machine {
    /// Starts watching the stack. `fresh` is set if this run has just created it.
    pub(super) fn watch(&mut self, now: Timestamp, aim: WaitingFor, feed: Feed, fresh: bool) {
        self.feed = feed;
        self.last_event_at = now;
        self.polls_status = self.without_events;
        self.attempts = 0;
        let known = self.feed.events().to_vec();
        self.report_events(now, &known);
        if self.feed.status().is_some_and(|status| status.is_terminal()) {
            self.phase = Phase::Confirm(aim);
            return;
        }
        self.pace = Pace::new(now, self.stack_id.as_deref().unwrap_or(&self.operation.name));
        self.phase = Phase::Watch { aim, next: None, fresh };
        self.call_at(self.pace.next(now, false));
    }

    /// Schedules a retry. A failed read does not mean that the operation failed.
    pub(super) fn retry_with_backoff(&mut self, now: Timestamp, error: &CallError) {
        self.pace.back_off();
        if !self.warned && !matches!(error.kind, CallErrorKind::Throttled | CallErrorKind::NotFound) {
            self.warned = true;
            let text = format!(
                "stack {} cannot be observed at the moment ({} {}); retrying while CloudFormation continues",
                self.operation.name, error.code, error.message
            );
            self.report(Progress::Warning(Message::new(text)));
        }
        self.call_at(self.pace.next(now, false));
    }

    pub(super) fn on_event_page(&mut self, now: Timestamp, aim: WaitingFor, fresh: bool, page: EventPage) {
        self.pace.reset_backoff();
        let new = match self.feed.take(page) {
            PageResult::NeedsOlder(next) => {
                self.phase = Phase::Watch { aim, next: Some(next), fresh };
                return;
            }
            PageResult::Complete(new) => new,
        };
        if fresh && self.is_replay() {
            return self.create_with_new_token(now);
        }
        if !new.is_empty() {
            self.last_event_at = now;
            self.report_events(now, &new);
        }
        let groups = self.groups_needing_activities(&new);
        if !groups.is_empty() {
            self.phase = Phase::Activities { aim, groups };
            return;
        }
        if self.feed.status().is_some_and(|status| status.is_terminal()) {
            self.phase = Phase::Confirm(aim);
            return;
        }
        if aim == WaitingFor::Own
            && let Some(phase) = self.due_scale_in()
        {
            self.phase = phase;
            return;
        }
        if now - self.last_event_at >= SILENCE {
            self.last_event_at = now;
            self.polls_status = true;
        }
        self.phase = Phase::Watch { aim, next: None, fresh: false };
        self.schedule_poll(now);
    }

    /// Schedules the next poll of events, sooner if the operation is about to finish.
    pub(super) fn schedule_poll(&mut self, now: Timestamp) {
        let finishing = self.feed.is_finishing(self.expected());
        let ending = !finishing && self.feed.is_ending_a_roll(now);
        self.call_at(if ending { self.pace.soon(now) } else { self.pace.next(now, finishing) });
    }

    /// Returns groups that just failed because instances are missing. Stack events only report missing signals. The
    /// cause is in the group's scaling activities.
    fn groups_needing_activities(&self, new: &[StackEvent]) -> Vec<String> {
        let mut groups: Vec<String> = Vec::new();
        for event in new.iter().filter(|event| cause::wants_activities(event)) {
            if !self.evidence.activities.contains_key(&event.physical_id) && !groups.contains(&event.physical_id) {
                groups.push(event.physical_id.clone());
            }
        }
        groups
    }

    pub(super) fn activities(
        &mut self,
        now: Timestamp,
        aim: WaitingFor,
        mut groups: Vec<String>,
        response: CallResult<Vec<String>>,
    ) {
        if !groups.is_empty() {
            // If the call failed, the diagnosis uses the stack event's reason.
            self.evidence.activities.insert(groups.remove(0), response.unwrap_or_default());
        }
        if groups.is_empty() {
            self.phase = Phase::Watch { aim, next: None, fresh: false };
            self.schedule_poll(now);
        } else {
            self.phase = Phase::Activities { aim, groups };
        }
    }

    pub(super) fn on_status_polled(&mut self, now: Timestamp, aim: WaitingFor, stack: Option<Stack>) {
        self.pace.reset_backoff();
        self.polls_status = self.without_events;
        let status = stack.as_ref().map_or(StackStatus::Absent, |stack| StackStatus::from(stack.status.as_str()));
        // Without access to events, only DescribeStacks is available, and it may be stale right after a call.
        let may_be_old = self.without_events && status == self.status() && self.attempts < MAX_STALE_POLLS;
        if status.is_terminal() && !may_be_old {
            self.attempts = 0;
            return self.on_end_confirmed(now, aim, stack);
        }
        self.attempts += u32::from(status.is_terminal());
        self.phase = Phase::Watch { aim, next: None, fresh: false };
        self.call_at(self.pace.next(now, false));
    }

    /// Returns whether CreateStack returned the ARN of a deleted stack because AWS remembers the token. A stack that
    /// deletes itself on failure has the create's token on all its events, so it is recognized by its age.
    fn is_replay(&self) -> bool {
        let deletes_itself =
            self.operation.request.as_ref().is_some_and(|request| request.on_failure == OnFailure::Delete);
        let is_old = self.feed.events().first().is_some_and(|event| self.last_event_at - event.time > REPLAY_AGE);
        self.operation.goal == Goal::Create
            && self.salt < 3
            && self.feed.newest_of_stack().is_some_and(|event| {
                let by_others = !deletes_itself || !token::is_for(&event.token, &self.content);
                event.status == "DELETE_COMPLETE" && (by_others || is_old)
            })
    }

    fn report_events(&mut self, now: Timestamp, new: &[StackEvent]) {
        // A stack is in review only until its first change set is executed.
        for event in new.iter().filter(|event| event.status != "REVIEW_IN_PROGRESS") {
            let with_reason = !events::is_routine(&event.reason) && !self.is_covered_by_node_lines(event);
            let text = events::line(event, with_reason, &self.feed, self.expected());
            let kept = event.is_of_stack() || event.status.ends_with("_FAILED") || with_reason;
            let repeats = !kept && self.feed.repeats(event);
            self.report(Progress::Event(EventLine { text, kept, repeats, event: Box::new(event.clone()) }));
        }
        self.on_group_events(now, new);
        self.timers.set(Reason::StatusLine, now + STATUS_LINE);
    }

    pub(super) fn status_line(&self, now: Timestamp) -> String {
        let name = &self.operation.name;
        match &self.phase {
            Phase::Watch { .. } | Phase::Confirm(_) => {
                let doing = self.feed.newest_of_stack().map_or_else(
                    || format!("{} requested", self.operation.goal.verb()),
                    |event| events::words(&event.status),
                );
                let progress = events::progress_summary(&self.feed, self.expected());
                format!("{progress}; stack {name}: {doing}, {} so far", now - self.began)
            }
            _ => format!("stack {name}: waiting for a response from AWS, {} so far", now - self.began),
        }
    }

    /// Returns the total number of resources. Unknown for an update, which changes only some of them.
    fn expected(&self) -> Option<usize> {
        self.operation.resources.filter(|_| self.operation.goal != Goal::Update)
    }
}
