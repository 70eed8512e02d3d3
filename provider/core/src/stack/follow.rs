//! Follows stack operations that were started elsewhere, with the same progress output and diagnosis as the plugin's
//! own operations. Read-only.

use std::sync::Mutex;

use starburst_schema::codes::observe;

use super::diagnosis::call_failure::from_call_while;
use super::diagnosis::hints::Fields;
use super::driver::drive;
use super::events::{Feed, History, PageResult, begins_operation, newest_attempt};
use super::machine::poll::Pace;
use super::machine::{Machine, step};
use super::operation::{Goal, Operation, Outcome};
use super::status::{Class, StackStatus};
use crate::failure::{Client, Failure, FailureKind, Message};
use crate::ports::{CallError, CallErrorKind, CallResult, Clock, Ports, Progress, ProgressSink, Stack, StackEvent};
use crate::time::{Millis, Timestamp};

/// A progress summary is printed after this long without other output.
const SILENCE: Millis = Millis(60_000);

/// Maximum number of polls in which the stack status may contradict the events.
const MAX_STALE_POLLS: u32 = 10;

/// Follows the operations on one stack.
#[derive(Debug, Clone)]
pub struct Follower {
    /// Name or ARN, as it was given.
    stack: String,
    fields: Fields,
    began: Timestamp,
    timeout: Option<Millis>,
    /// ARN of the stack that was seen last, unless it is gone.
    id: Option<String>,
    /// The newest event that was seen.
    newest: Option<String>,
    /// The operation that [`Self::wait`] found.
    started: Option<(Stack, Vec<StackEvent>)>,
}

/// Result of following a stack.
#[derive(Debug, Clone, PartialEq)]
pub enum Followed {
    /// There is no such stack.
    Absent,
    /// No operation is in progress. Contains the stack's status.
    Idle(StackStatus),
    /// The operation succeeded. Contains the stack's final status.
    Succeeded(StackStatus),
    /// The operation failed.
    Failed(Failure),
}

impl Follower {
    /// Creates a follower for a stack name or ARN. `timeout` counts from `now`. `fields` maps the template's resources
    /// to inputs.
    #[must_use]
    pub fn new(stack: &str, fields: Fields, now: Timestamp, timeout: Option<Millis>) -> Self {
        let (stack, id, newest) = (stack.to_owned(), None, None);
        Self { stack, fields, began: now, timeout, id, newest, started: None }
    }

    /// Watches the running operation, or the one that [`Self::wait`] found, until it finishes. Reports each event.
    ///
    /// # Errors
    /// The initial read failed, or the timeout expired.
    pub async fn follow(&mut self, ports: Ports<'_>) -> Result<Followed, Failure> {
        let (stack, events) = match self.started.take() {
            Some(started) => started,
            None => match self.poll(ports).await? {
                PollResult::Operation(stack, events) => (*stack, events),
                PollResult::Rest(rest) => return Ok(rest),
            },
        };
        self.watch(ports, stack, events).await
    }

    /// Follows the operation that the caller has started since the last [`Self::follow`], even if it has ended already.
    ///
    /// # Errors
    /// As for [`Self::follow`].
    pub async fn follow_started(&mut self, ports: Ports<'_>) -> Result<Followed, Failure> {
        if let Some(id) = self.id.clone() {
            self.started = self.poll_events(ports, &id).await.ok().flatten();
        }
        self.follow(ports).await
    }

    /// Waits for the next operation to start. Returns `false` on timeout, or if a stack given by ARN was deleted.
    ///
    /// # Errors
    /// AWS rejected a read.
    pub async fn wait(&mut self, ports: Ports<'_>) -> Result<bool, Failure> {
        let by_arn = self.stack.starts_with("arn:");
        let mut pace = Pace::new(ports.clock.now(), &self.stack);
        let mut without_events = false;
        while self.id.is_some() || !by_arn {
            let next = pace.next(ports.clock.now(), false);
            if next >= self.deadline() {
                ports.clock.sleep_until(self.deadline()).await;
                return Ok(false);
            }
            ports.clock.sleep_until(next).await;
            pace.called();
            let polled = match self.id.clone().filter(|_| !without_events) {
                Some(id) => self.poll_events(ports, &id).await,
                None => self.poll_status(ports).await,
            };
            match polled {
                Ok(None) => pace.reset_backoff(),
                Ok(started) => {
                    self.started = started;
                    return Ok(true);
                }
                Err(error) if error.kind == CallErrorKind::Denied && !without_events => without_events = true,
                Err(error) if error.kind == CallErrorKind::NotFound => self.id = None,
                Err(error) if error.kind.is_transient() => pace.back_off(),
                Err(error) => return Err(self.unreadable(&error)),
            }
        }
        Ok(false)
    }

    fn deadline(&self) -> Timestamp {
        self.timeout.map_or(Timestamp(u64::MAX), |timeout| self.began + timeout)
    }

    async fn poll(&mut self, ports: Ports<'_>) -> Result<PollResult, Failure> {
        let mut polls = 0;
        loop {
            polls += 1;
            let described = ports.cloud_formation.describe_stack(&self.stack).await;
            let Some(stack) = described.map_err(|error| self.unreadable(&error))? else {
                return Ok(PollResult::Rest(Followed::Absent));
            };
            let history = history(ports, &stack.id).await.map_err(|error| self.unreadable(&error))?;
            self.remember(&stack, history.newest());
            let status = StackStatus::from(stack.status.as_str());
            let event_status = history.newest_of_stack().map(|event| StackStatus::from(event.status.as_str()));
            if status.class() == Class::Absent
                || !status.is_busy() && !event_status.as_ref().is_some_and(StackStatus::is_busy)
            {
                return Ok(PollResult::Rest(Followed::Idle(status)));
            }
            // If status and events disagree, one is stale: the events of a new operation may not be visible yet.
            if event_status.is_none_or(|event_status| event_status.is_busy()) || polls >= MAX_STALE_POLLS {
                return Ok(PollResult::Operation(Box::new(stack), history.operation()));
            }
            ports.clock.sleep_until(ports.clock.now() + Millis(1_000)).await;
        }
    }

    async fn watch(&mut self, ports: Ports<'_>, stack: Stack, events: Vec<StackEvent>) -> Result<Followed, Failure> {
        let started = ObservedOperation::of(&stack, &events);
        let now = ports.clock.now();
        let operation = Operation {
            id: Some(stack.id.clone()),
            timeout: self.deadline() - now,
            fields: self.fields.clone(),
            ..Operation::new(started.goal, stack.name.as_str())
        };
        ports.progress.report(step::info(format!("stack {}: following the operation in progress", stack.name)));
        let mut machine = Machine::joining(operation, now, stack, events);
        let throttled = ThrottledProgress::new(ports, machine.name());
        let outcome = drive(Ports { progress: &throttled, ..ports }, &mut machine).await;
        self.newest = machine.newest_event().map(str::to_owned).or(self.newest.take());
        let status = outcome.stack().map_or(StackStatus::Absent, |stack| StackStatus::from(stack.status.as_str()));
        if status.class() == Class::Absent {
            self.id = None;
        }
        match outcome {
            Outcome::Failed { failure, .. } if failure.kind == FailureKind::TimedOut => Err(self.timed_out()),
            Outcome::Failed { failure, .. } if !started.succeeds_in(&status) => Ok(Followed::Failed(failure)),
            Outcome::Deleted => Ok(Followed::Succeeded(StackStatus::DeleteComplete)),
            _ => Ok(Followed::Succeeded(status)),
        }
    }

    /// Returns an operation that began after the newest event that was seen.
    async fn poll_events(&mut self, ports: Ports<'_>, id: &str) -> CallResult<Option<(Stack, Vec<StackEvent>)>> {
        let mut feed = Feed::after(self.newest.clone());
        let mut next: Option<String> = None;
        let new = loop {
            match feed.take(ports.cloud_formation.stack_events(id, next.as_deref()).await?) {
                PageResult::Complete(new) => break new,
                PageResult::NeedsOlder(older) => next = Some(older),
            }
        };
        let begins = new.iter().any(|event| event.is_of_stack() && begins_operation(event));
        if !begins {
            self.newest = new.last().map(|event| event.id.clone()).or(self.newest.take());
            return Ok(None);
        }
        let stack = ports.cloud_formation.describe_stack(id).await?;
        Ok(stack.map(|stack| (stack, newest_attempt(&new).to_vec())))
    }

    /// Detects an operation without the event feed: a new stack of this name, or a busy one whose events are denied.
    async fn poll_status(&mut self, ports: Ports<'_>) -> CallResult<Option<(Stack, Vec<StackEvent>)>> {
        let Some(stack) = ports.cloud_formation.describe_stack(&self.stack).await? else { return Ok(None) };
        let status = StackStatus::from(stack.status.as_str());
        if matches!(status.class(), Class::Absent | Class::Review) || self.id.is_some() && !status.is_busy() {
            return Ok(None);
        }
        let history = history(ports, &stack.id).await?;
        self.remember(&stack, history.newest());
        Ok(Some((stack, history.operation())))
    }

    fn remember(&mut self, stack: &Stack, newest: Option<&StackEvent>) {
        let gone = StackStatus::from(stack.status.as_str()).class() == Class::Absent;
        self.id = (!gone).then(|| stack.id.clone());
        self.newest = newest.map(|event| event.id.clone());
    }

    fn unreadable(&self, error: &CallError) -> Failure {
        from_call_while(error, &format!("stack {} could not be read", self.stack))
    }

    fn timed_out(&self) -> Failure {
        let summary = Message::new(format!("the operation on stack {} did not finish within ", self.stack))
            .span(self.timeout.unwrap_or_default())
            .text("; CloudFormation continues");
        Failure::new(FailureKind::TimedOut, &observe::TIMED_OUT, summary)
    }
}

enum PollResult {
    Operation(Box<Stack>, Vec<StackEvent>),
    Rest(Followed),
}

/// Returns the latest operation's events, or none if access to them is denied.
async fn history(ports: Ports<'_>, id: &str) -> CallResult<History> {
    let mut history = History::default();
    let mut next: Option<String> = None;
    loop {
        let page = match ports.cloud_formation.stack_events(id, next.as_deref()).await {
            Err(error) if matches!(error.kind, CallErrorKind::Denied | CallErrorKind::NotFound) => return Ok(history),
            page => page?,
        };
        next = history.take(page, |_| true);
        if next.is_none() {
            return Ok(history);
        }
    }
}

/// The kind of a followed operation, inferred from its first status.
struct ObservedOperation {
    goal: Goal,
    import: bool,
    rollback: bool,
}

impl ObservedOperation {
    fn of(stack: &Stack, events: &[StackEvent]) -> Self {
        let first = events.iter().find(|event| event.is_of_stack() && begins_operation(event));
        let status = StackStatus::from(first.map_or(stack.status.as_str(), |event| event.status.as_str()));
        use StackStatus as S;
        let goal = match status {
            S::CreateInProgress | S::CreateComplete | S::RollbackInProgress => Goal::Create,
            S::DeleteInProgress => Goal::Delete,
            _ => Goal::Update,
        };
        let import = matches!(status, S::ImportInProgress);
        Self { goal, import, rollback: first.is_some() && status.is_rollback() }
    }

    /// Recognizes the success of imports and manual rollbacks. The state machine evaluates all other operations.
    fn succeeds_in(&self, status: &StackStatus) -> bool {
        self.import && *status == StackStatus::ImportComplete
            || self.rollback && (status.is_ready() || *status == StackStatus::RollbackComplete)
    }
}

/// Forwards progress, but drops summary lines unless nothing was printed for [`SILENCE`].
struct ThrottledProgress<'a> {
    to: &'a dyn ProgressSink,
    clock: &'a dyn Clock,
    subject: String,
    last: Mutex<Timestamp>,
}

impl<'a> ThrottledProgress<'a> {
    fn new(ports: Ports<'a>, stack: &str) -> Self {
        // Status lines about nodes do not name the stack, so they are never dropped.
        let subject = format!("stack {stack}: ");
        Self { to: ports.progress, clock: ports.clock, subject, last: Mutex::new(ports.clock.now()) }
    }
}

impl ProgressSink for ThrottledProgress<'_> {
    fn report(&self, line: Progress) {
        let now = self.clock.now();
        let Ok(mut last) = self.last.lock() else { return };
        let is_summary = matches!(&line, Progress::Status(text) if text.render(Client::Pulumi).contains(&self.subject));
        if !is_summary || now - *last >= SILENCE {
            *last = now;
            self.to.report(line);
        }
    }
}
