//! How an attempt comes to its end: confirmation, settings that follow, diagnosis, interruption. Part of the machine.

use super::{Machine, Phase, WaitingFor};
use crate::ports::{CallResult, EventPage, Stack, StackEvent, ValidationFinding};
use crate::stack::diagnosis::call_failure::from_call_while;
use crate::stack::diagnosis::cause::{self, Evidence};
use crate::stack::diagnosis::failures;
use crate::stack::events::{begins_operation, is_deletion, newest_attempt};
use crate::stack::operation::{Goal, Outcome};
use crate::stack::status::{Class, StackStatus};
use crate::time::{Millis, Timestamp};

/// Descriptions that may lag behind the events before the events are read again.
const MOST_STALE: u32 = 10;
/// Nested stacks whose events are read at most.
const MOST_NESTED: usize = 6;
/// Events of one of them that are read at most.
const MOST_EVENTS: usize = 2_000;

impl Machine {
    pub(super) fn on_end_confirmed(&mut self, now: Timestamp, aim: WaitingFor, stack: Option<Stack>) {
        self.pace.answered();
        self.stack = stack;
        let status = self.status();
        let told = self.feed.status().filter(StackStatus::is_terminal);
        let is_gone = status.class() == Class::Absent;
        let is_old = told.is_some_and(|told| told != status && !(is_gone && told.class() == Class::Absent));
        let has_not_begun = aim == WaitingFor::Own && status.class() == Class::Review;
        if status.is_busy() || (is_old || has_not_begun) && self.attempts < MOST_STALE {
            // The description lags behind the events: soon again, and after a while less often.
            self.attempts += 1;
            self.phase = Phase::Confirm(aim);
            let soon = self.attempts < MOST_STALE;
            return self.call_at(if soon { now + Millis(1_000) } else { self.pace.next(now, false) });
        }
        self.attempts = 0;
        match aim {
            WaitingFor::Own => self.ended(&status),
            WaitingFor::Rest => {
                self.evidence = Evidence::default();
                if self.operation.goal == Goal::Create && status.class() == Class::Absent {
                    self.dead = self.stack_id.take();
                }
                self.phase = Phase::Look;
            }
            WaitingFor::NameFree if status.class() == Class::Absent => {
                self.dead = self.stack_id.take();
                self.stack = None;
                self.phase = Phase::Look;
            }
            WaitingFor::NameFree => self.diagnose(),
        }
    }

    fn ended(&mut self, status: &StackStatus) {
        let good = match self.operation.goal {
            Goal::Delete => status.class() == Class::Absent,
            Goal::Create => *status == StackStatus::CreateComplete || *status == StackStatus::UpdateComplete,
            Goal::Update => *status == StackStatus::UpdateComplete,
            Goal::Observe => true,
        };
        match (good, self.operation.goal) {
            (true, Goal::Delete) => self.finish(Outcome::Deleted),
            (true, _) => self.settle(),
            (false, _) => self.diagnose(),
        }
    }

    /// Sets termination protection, which is a call of its own, when the stack is as asked.
    pub(super) fn settle(&mut self) {
        let Some(stack) = self.stack.clone() else { return self.fail(failures::gone(&self.operation), false) };
        if self.has_secrets_to_compare() {
            return;
        }
        let wanted = self.operation.termination_protection;
        if let Some(on) = wanted.filter(|wanted| *wanted != stack.termination_protection) {
            self.phase = Phase::Protect(on);
            return;
        }
        self.finish(if self.unchanged && !self.may_have_changed_stack {
            Outcome::Unchanged { stack }
        } else {
            Outcome::Succeeded { stack }
        });
    }

    pub(super) fn protected(&mut self, now: Timestamp, on: bool, answer: CallResult<()>) {
        match answer {
            Ok(()) => {
                self.may_have_changed_stack = true;
                if let Some(stack) = &mut self.stack {
                    stack.termination_protection = on;
                }
                self.settle();
            }
            Err(error) if error.kind.is_passing() && self.attempts < MOST_STALE => {
                self.attempts += 1;
                self.phase = Phase::Protect(on);
                self.retry_with_backoff(now, &error);
            }
            Err(error) => {
                let what = format!(
                    "stack {} is {}, but its termination protection could not be changed",
                    self.operation.name,
                    self.operation.goal.past()
                );
                self.may_have_changed_stack = true;
                self.fail(from_call_while(&error, &what), false);
            }
        }
    }

    /// Reads nested stacks where the cause is inside one, then ends.
    pub(super) fn diagnose(&mut self) {
        let diagnosis = cause::diagnose(newest_attempt(self.feed.events()), &self.evidence, &self.operation.fields);
        if !diagnosis.missing.is_empty() && self.evidence.nested.len() < MOST_NESTED {
            self.phase = Phase::Nested { waiting: diagnosis.missing, read: Vec::new(), next: None };
            return;
        }
        if diagnosis.wants_findings {
            self.phase = Phase::Findings;
            return;
        }
        let failure = failures::failed(&self.operation, self.stack.as_ref(), self.feed.events(), diagnosis);
        self.fail(failure, false);
    }

    /// Adds findings to the diagnosis. Findings that may not be read leave the stack's own words.
    pub(super) fn found(&mut self, answer: CallResult<Vec<ValidationFinding>>) {
        self.evidence.findings = Some(answer.unwrap_or_default());
        self.diagnose();
    }

    /// Reads on in the events of nested stacks. A nested stack whose events cannot be read keeps its parent's words:
    /// diagnosis never holds up an ending for long.
    pub(super) fn nested_page(
        &mut self,
        waiting: Vec<String>,
        mut read: Vec<StackEvent>,
        answer: CallResult<EventPage>,
    ) {
        let Some(arn) = waiting.first().cloned() else { return self.diagnose() };
        let page = answer.unwrap_or_default();
        read.extend(page.events);
        // The deletion that follows a failed creation can be longer than a page.
        let attempt = |event: &StackEvent| event.is_of_stack() && begins_operation(event) && !is_deletion(event);
        if page.next.is_some() && read.len() < MOST_EVENTS && !read.iter().any(attempt) {
            self.phase = Phase::Nested { waiting, read, next: page.next };
            return;
        }
        read.reverse();
        self.evidence.nested.insert(arn, read);
        self.diagnose();
    }

    pub(super) fn interrupted(&mut self) {
        let failure =
            failures::interrupted(&self.operation, self.may_have_changed_stack, self.phase == Phase::Cancelling);
        self.fail(failure, true);
    }

    pub(super) fn timed_out(&mut self) {
        let failure = failures::timed_out(&self.operation, self.may_have_changed_stack);
        self.fail(failure, true);
    }
}
