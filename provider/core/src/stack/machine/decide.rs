//! Reads the stack and its history, and turns the decision from the table into calls and waits.

use super::prepare::Purpose;
use super::step::{self, Reply, Step};
use super::{Machine, Phase, WaitingFor, secrets};
use crate::failure::Failure;
use crate::ports::{
    CallError, CallErrorKind, CallResult, DeleteRequest, EventPage, OnFailure, Stack, StackRequest, TemplateSource,
    Updated,
};
use crate::stack::change_set::{ChangeSetUse, Prepared};
use crate::stack::diagnosis::call_failure::{from_call_while, is_status_conflict};
use crate::stack::diagnosis::hints::Topic;
use crate::stack::diagnosis::{cause, failures};
use crate::stack::events::{Feed, History};
use crate::stack::operation::{Goal, OnConflict, Outcome, StopWhenReady};
use crate::stack::status::StackStatus;
use crate::stack::table::{self, Decision};
use crate::stack::token::{self, Call};
use crate::time::{Millis, Timestamp};

/// Maximum retries after a lost reply or a transient error.
const MAX_ATTEMPTS: u32 = 6;
/// Maximum decisions per attempt. A stack that others keep changing is eventually reported as a conflict.
const MAX_DECISIONS: u32 = 20;
/// Maximum retries of a throttled read before anything was changed, on top of the SDK's own retries.
const MAX_THROTTLED: u32 = 3;
/// Maximum number of polls in which the stack status may contradict the events.
const MAX_STALE_POLLS: u32 = 10;
/// Maximum retries while the role cannot be assumed, which lasts up to a minute for a new role.
/// Source: aws/aws-emulator-evaluation-suite, which retries as often.
const MAX_ROLE_RETRIES: u32 = 18;
const ROLE_PAUSE: Millis = Millis(5_000);

impl Machine {
    pub(super) fn on_stack_described(&mut self, now: Timestamp, response: CallResult<Option<Stack>>) {
        let stack = match response {
            Ok(stack) => stack,
            Err(error) if error.kind == CallErrorKind::NotFound => None,
            Err(error) => return self.on_read_error(now, &error),
        };
        self.pace.reset_backoff();
        self.stack = stack;
        let Some(stack) = &self.stack else { return self.decide(now, &History::default()) };
        let goal = self.operation.goal;
        if goal == Goal::Create && !self.is_ours(stack) {
            return self.fail(failures::name_taken(&self.operation, stack), false);
        }
        if goal != Goal::Create {
            self.stack_id = Some(stack.id.clone());
        }
        if goal == Goal::Observe || self.status() == StackStatus::DeleteComplete {
            return self.decide(now, &History::default());
        }
        self.phase = Phase::History { history: History::default(), next: None };
    }

    /// Keeps retrying if the stack may have been changed. Otherwise fails, after a few retries if throttled.
    fn on_read_error(&mut self, now: Timestamp, error: &CallError) {
        if self.may_have_changed_stack {
            self.phase = Phase::Describe;
            return self.retry_with_backoff(now, error);
        }
        if error.kind == CallErrorKind::Throttled && self.attempts < MAX_THROTTLED {
            self.attempts += 1;
            self.phase = Phase::Describe;
            return self.call_at(now + Millis(500 << self.attempts));
        }
        self.fail(from_call_while(error, &format!("stack {} could not be read", self.operation.name)), false);
    }

    pub(super) fn history_page(
        &mut self,
        now: Timestamp,
        mut history: History,
        page: Option<String>,
        response: CallResult<EventPage>,
    ) {
        match response {
            Ok(response) => {
                let content = self.content.clone();
                // Finding the failed resources needs all events of the latest operation.
                let whole = self.names_resources();
                match history.take(response, |token| whole || token::is_for(token, &content)) {
                    Some(next) => self.phase = Phase::History { history, next: Some(next) },
                    None => self.decide(now, &history),
                }
            }
            // Without permission to read events, earlier operations are not recognized, but everything else works.
            Err(error) if matches!(error.kind, CallErrorKind::Denied | CallErrorKind::NotFound) => {
                self.decide(now, &history);
            }
            Err(error) if self.may_have_changed_stack => {
                self.phase = Phase::History { history, next: page };
                self.retry_with_backoff(now, &error);
            }
            Err(error) if error.kind == CallErrorKind::Throttled => self.on_read_error(now, &error),
            Err(error) => {
                let what = format!("the events of stack {} could not be read", self.operation.name);
                self.fail(from_call_while(&error, &what), false);
            }
        }
    }

    fn is_ours(&self, stack: &Stack) -> bool {
        let owner = &self.operation.owner;
        !owner.key.is_empty() && stack.tags.get(&owner.key) == Some(&owner.value)
            || self.is_unconfirmed() && self.status() == StackStatus::ReviewInProgress
    }

    fn is_unconfirmed(&self) -> bool {
        self.stack.as_ref().is_some_and(|stack| self.operation.unconfirmed.as_ref() == Some(&stack.id))
    }

    pub(super) fn status(&self) -> StackStatus {
        self.stack.as_ref().map_or(StackStatus::Absent, |stack| StackStatus::from(stack.status.as_str()))
    }

    fn keeps_failures(&self) -> bool {
        self.operation.request.as_ref().is_some_and(|request| request.on_failure == OnFailure::Keep)
    }

    fn decide(&mut self, now: Timestamp, history: &History) {
        self.decisions += 1;
        self.before = history.newest_of_stack().map(|event| event.id.clone()).unwrap_or_default();
        self.boundary = history.newest().map(|event| event.id.clone());
        if self.token_was_used {
            self.token_was_used = false;
            self.salt += 1;
        }
        let status = self.status();
        if matches!(self.operation.change_set, ChangeSetUse::Preview { .. }) {
            return self.decide_preview(now, &status);
        }
        if self.sends_secrets(now, &status, history) {
            return;
        }
        if token::is_for(history.token(), &self.content) && self.join(now, &status, history) {
            return;
        }
        let event_status = history.newest_of_stack().map(|event| StackStatus::from(event.status.as_str()));
        let has_ended = status.is_busy() && event_status.as_ref().is_some_and(StackStatus::is_terminal);
        // A stack that only seems empty would be deleted, so this doubt lasts until it is reported as a conflict.
        let has_begun = status == StackStatus::ReviewInProgress && event_status.is_some_and(|shown| shown.is_busy());
        if has_ended && self.decisions <= MAX_STALE_POLLS || has_begun && self.decisions <= MAX_DECISIONS {
            // Either the status or the events are stale, so read both again.
            self.phase = Phase::Describe;
            return self.call_at(now + Millis(1_000));
        }
        if self.decisions > MAX_DECISIONS {
            return self.fail(failures::conflict(&self.operation, &status), false);
        }
        if self.joins_repair(now, &status, history) {
            return;
        }
        match table::decide(&status, self.operation.goal) {
            Decision::JoinOrConflict => self.conflict(now, &status, history),
            Decision::AwaitThenDecide => self.await_idle(now),
            Decision::AwaitDeletion => {
                self.may_have_changed_stack = true;
                self.watch(now, WaitingFor::Own, Feed::with(history.operation()), false);
            }
            decision => match self.check_recovery_list(decision, history) {
                Some(failure) => self.fail(failure, false),
                None => self.act(now, decision, &status),
            },
        }
    }

    /// Returns whether the user listed resources to skip or retain that apply in the current status.
    fn names_resources(&self) -> bool {
        let recovery = &self.operation.recovery;
        match self.status() {
            StackStatus::UpdateRollbackFailed => !recovery.skip.is_empty(),
            StackStatus::DeleteFailed => !recovery.retain.is_empty(),
            _ => false,
        }
    }

    /// Checks that the user listed exactly the failed resources. AWS rejects others, a healthy resource would be lost,
    /// and an unlisted one would fail again.
    fn check_recovery_list(&self, decision: Decision, history: &History) -> Option<Failure> {
        if !self.names_resources() {
            return None;
        }
        let (named, failed, topic) = match decision {
            Decision::ContinueThenUpdate if !self.continued => {
                (&self.operation.recovery.skip, cause::not_rolled_back(&history.operation()), Topic::Skip)
            }
            Decision::DeleteRetaining => {
                (&self.operation.recovery.retain, cause::not_deleted(&history.operation()), Topic::Retain)
            }
            _ => return None,
        };
        // Without permission to read events, rely on AWS's own check.
        let unknown = history.newest().is_none();
        let same = named.len() == failed.len() && named.iter().all(|id| failed.contains(id));
        (!unknown && !same).then(|| failures::recovery_list_mismatch(&self.operation, topic, named, &failed))
    }

    /// Previews with a change set, if the stack is ready to be updated.
    fn decide_preview(&mut self, now: Timestamp, status: &StackStatus) {
        match table::decide(status, Goal::Update) {
            Decision::Update => self.act(now, Decision::Update, status),
            _ => self.previewed(Prepared::NotReady(status.text().to_owned())),
        }
    }

    /// Joins the operation that an earlier run started. Returns `false` if it has finished and cannot be reused.
    ///
    /// An earlier create is only joined while it runs, or if it was never confirmed. A confirmed stack may be in a
    /// client's state, either from the run that created it or as a resource that is being replaced.
    fn join(&mut self, now: Timestamp, status: &StackStatus, history: &History) -> bool {
        let joins = match self.operation.goal {
            Goal::Create => {
                let follows = secrets::follows_a_create(history.token(), &self.content, status);
                let ended = *status == StackStatus::CreateComplete
                    || *status == StackStatus::CreateFailed && self.keeps_failures()
                    || follows && !status.is_busy();
                // The reply to this run's own call was lost.
                let is_own_call = !self.token.is_empty() && self.token == history.token();
                *status == StackStatus::CreateInProgress
                    || follows && status.is_busy()
                    || ended && (is_own_call || self.is_unconfirmed())
            }
            Goal::Update => status.is_busy() || *status == StackStatus::UpdateComplete,
            Goal::Delete | Goal::Observe => false,
        };
        if !joins {
            return false;
        }
        self.note_joined(history.token());
        self.token = history.token().to_owned();
        self.stack_id = self.stack.as_ref().map(|stack| stack.id.clone());
        if *status == StackStatus::UpdateComplete && self.operation.goal == Goal::Update {
            // The same update has already succeeded, so its events are not reported as progress.
            self.unchanged = true;
            self.settle();
            return true;
        }
        self.may_have_changed_stack = true;
        self.report(step::info(format!(
            "stack {}: joining the {} that is in progress or has just ended",
            self.operation.name,
            self.operation.goal.verb()
        )));
        self.watch(now, WaitingFor::Own, Feed::with(history.operation()), false);
        true
    }

    /// Waits for a rollback that this or an earlier run requested to make the stack updatable. Returns `false` if none
    /// is in progress.
    fn joins_repair(&mut self, now: Timestamp, status: &StackStatus, history: &History) -> bool {
        let is_newest = |call| token::is_for(history.token(), &self.repair_content(call));
        let continues = is_newest(Call::Continue);
        if self.operation.goal != Goal::Update || !(continues || is_newest(Call::Rollback)) {
            return false;
        }
        // A continuation that failed again is diagnosed and not repeated, unless it is an earlier run's.
        self.continued |= continues && (status.is_busy() || self.token == history.token());
        if status.is_busy() {
            self.await_repair(now);
        }
        status.is_busy()
    }

    fn repair_content(&self, call: Call) -> String {
        let skip = if call == Call::Continue { self.operation.recovery.skip.join(",") } else { String::new() };
        token::content(call, self.stack_id.as_deref().unwrap_or_default(), skip.as_bytes(), "")
    }

    fn await_repair(&mut self, now: Timestamp) {
        self.may_have_changed_stack = true;
        self.watch(now, WaitingFor::Idle, Feed::after(self.boundary.clone()), false);
    }

    fn conflict(&mut self, now: Timestamp, status: &StackStatus, history: &History) {
        let own_earlier = self.operation.pending_operation.as_ref().is_some_and(|pending_operation| {
            !pending_operation.token.is_empty() && pending_operation.token == history.token()
        });
        // An earlier run may have been killed during the update that prepares this one.
        let is_being_prepared = self.operation.goal == Goal::Update
            && !self.operation.prepares
            && token::is_marked(history.token(), token::PREPARES);
        let waits = is_being_prepared || self.operation.on_conflict == OnConflict::Wait;
        if own_earlier || self.operation.changes_nothing || waits {
            return self.await_idle(now);
        }
        let failure = match &self.stack {
            Some(stack) if self.operation.goal == Goal::Create => failures::name_taken(&self.operation, stack),
            _ => failures::conflict(&self.operation, status),
        };
        self.fail(failure, false);
    }

    fn await_idle(&mut self, now: Timestamp) {
        let status = self.status();
        self.waited = true;
        self.stack_id = self.stack.as_ref().map(|stack| stack.id.clone());
        self.report(step::info(format!("stack {} is in {status}: waiting until it is idle", self.operation.name)));
        self.watch(now, WaitingFor::Idle, Feed::after(self.boundary.clone()), false);
    }

    fn act(&mut self, now: Timestamp, decision: Decision, status: &StackStatus) {
        let id = self.stack.as_ref().map(|stack| stack.id.clone()).unwrap_or_default();
        if self.waited && self.operation.changes_nothing && *status == StackStatus::UpdateRollbackComplete {
            // The plan was empty only because it saw the values of the update that has now been rolled back.
            return self.fail(failures::rolled_back_meanwhile(&self.operation), false);
        }
        match decision {
            Decision::Create => self.create(now),
            // The stack is empty, so there is nothing to protect.
            Decision::DeleteThenCreate if self.stack.as_ref().is_some_and(|stack| stack.termination_protection) => {
                self.phase = Phase::Mutate(Step::Protect(id, false));
            }
            Decision::DeleteThenCreate => self.delete(&id, Call::Create),
            Decision::Update => self.update(now, &id),
            Decision::UpdateIfKeeping | Decision::RollBackThenUpdate if self.keeps_failures() => self.update(now, &id),
            Decision::RollBackThenUpdate if self.stack.as_ref().is_some_and(|stack| stack.express) => {
                self.fail(failures::express_cannot_roll_back(&self.operation, status), false);
            }
            Decision::RollBackThenUpdate => {
                self.token = token::token(&self.repair_content(Call::Rollback), &self.before);
                self.phase = Phase::Mutate(Step::Rollback(id, self.token.clone()));
            }
            Decision::ContinueThenUpdate if !self.continued => {
                let skip = self.operation.recovery.skip.clone();
                self.token = token::token(&self.repair_content(Call::Continue), &self.before);
                self.phase = Phase::Mutate(Step::Continue(id, skip, self.token.clone()));
            }
            Decision::Delete | Decision::DeleteRetaining => self.delete(&id, Call::Delete),
            Decision::Nothing => self.finish(Outcome::Deleted),
            Decision::Gone => self.fail(failures::gone(&self.operation), false),
            Decision::Report => match self.stack.clone() {
                Some(stack) => self.finish(Outcome::Succeeded { stack }),
                None => self.fail(failures::gone(&self.operation), false),
            },
            Decision::NameTaken => match self.stack.clone() {
                Some(stack) => self.fail(failures::name_taken(&self.operation, &stack), false),
                None => self.fail(failures::gone(&self.operation), false),
            },
            // The rollback was already continued, and its events show why it failed again.
            Decision::ContinueThenUpdate => self.diagnose(),
            _ => self.fail(failures::at_rest(&self.operation, status, &id), false),
        }
    }

    fn create(&mut self, now: Timestamp) {
        let Some(mut request) = self.operation.request.clone() else { return self.fail(failures::no_request(), false) };
        let mut before = self.dead.clone().unwrap_or_default();
        if self.salt > 0 {
            before.push_str(&format!("+{}", self.salt));
        }
        request.token = token::token(&format!("{}{}", self.content, token::PENDING), &before);
        self.token.clone_from(&request.token);
        if matches!(request.template, TemplateSource::Hosted { .. }) {
            return self.prepare(now, request, Purpose::Create);
        }
        let protected = self.operation.termination_protection.unwrap_or(false);
        self.phase = Phase::Mutate(Step::Create(self.operation.name.clone(), protected, Box::new(request)));
    }

    /// Retries the create with a new token, after AWS returned a previously deleted stack for the old one.
    pub(super) fn create_with_new_token(&mut self, now: Timestamp) {
        self.stack_id = None;
        self.salt += 1;
        self.create(now);
    }

    fn update(&mut self, now: Timestamp, id: &str) {
        let stops = self.operation.stops_when_ready;
        if stops == StopWhenReady::Always || stops == StopWhenReady::AfterWaiting && self.waited {
            return self.finish(Outcome::Ready);
        }
        let Some(mut request) = self.operation.request.clone() else { return self.fail(failures::no_request(), false) };
        let salt = if self.salt > 0 { format!("+{}", self.salt) } else { String::new() };
        request.token = token::token(&self.content, &format!("{}{salt}", self.before));
        self.token.clone_from(&request.token);
        if self.operation.change_set != ChangeSetUse::No {
            return self.prepare(now, request, Purpose::Previewed);
        }
        self.send_update(now, id, request);
    }

    /// Sends an update that has no previewed change set.
    pub(super) fn send_update(&mut self, now: Timestamp, id: &str, request: StackRequest) {
        if matches!(request.template, TemplateSource::Hosted { .. }) {
            return self.prepare(now, request, Purpose::Update);
        }
        self.phase = Phase::Mutate(Step::Update(id.to_owned(), Box::new(request)));
    }

    fn delete(&mut self, id: &str, aim: Call) {
        // Resources can only be retained in DELETE_FAILED.
        let failed_before = self.status() == StackStatus::DeleteFailed;
        let retain = if failed_before { self.operation.recovery.retain.clone() } else { Vec::new() };
        let content = token::content(Call::Delete, id, &[], "");
        let token = token::token(&content, &self.before);
        if aim == Call::Delete {
            self.token.clone_from(&token);
        } else {
            self.report(step::info(format!(
                "stack {} ({}): removing it, then creating it again",
                self.operation.name,
                self.status()
            )));
        }
        let role_arn = self.operation.role_arn.clone();
        self.phase = Phase::Mutate(Step::Delete(DeleteRequest { stack_id: id.to_owned(), retain, role_arn, token }));
    }

    pub(super) fn on_mutation_reply(&mut self, now: Timestamp, step: Step, reply: Reply) {
        match (step, reply) {
            (_, Reply::Created(Err(error)) | Reply::Updated(Err(error)) | Reply::Done(Err(error)))
                if error.kind.is_transient() =>
            {
                self.reread_after_error(now, &error);
            }
            (Step::Create(..), Reply::Created(Ok(id))) => self.creating(now, id),
            (Step::Create(..), Reply::Created(Err(error)))
                if matches!(error.kind, CallErrorKind::AlreadyExists | CallErrorKind::TokenReused) && self.salt < 3 =>
            {
                self.token_was_used = error.kind == CallErrorKind::TokenReused;
                self.phase = Phase::Describe;
                self.call_at(now + Millis(1_000));
            }
            (Step::Update(..), Reply::Updated(Ok(Updated::Started))) => {
                self.may_have_changed_stack = true;
                self.watch(now, WaitingFor::Own, Feed::after(self.boundary.clone()), false);
            }
            (Step::Update(..), Reply::Updated(Ok(Updated::NothingToDo))) => {
                self.unchanged = true;
                self.settle();
            }
            (Step::Delete(request), Reply::Done(Ok(()))) => self.deleting(now, request.stack_id),
            (Step::Protect(..), Reply::Done(Ok(()))) => {
                // DescribeStacks may lag, and each poll that shows the old setting counts as an attempt.
                self.phase = Phase::Describe;
                self.call_at(now + Millis(1_000));
            }
            (Step::Delete(_), Reply::Done(Err(error))) if error.kind == CallErrorKind::NotFound => {
                self.phase = Phase::Describe;
            }
            (step @ (Step::Continue(..) | Step::Rollback(..)), Reply::Done(Ok(()))) => {
                self.continued |= matches!(step, Step::Continue(..));
                self.await_repair(now);
            }
            (step, Reply::Created(Err(error)) | Reply::Updated(Err(error)) | Reply::Done(Err(error))) => {
                self.refused(now, &step, &error);
            }
            (step, _) => self.phase = Phase::Mutate(step),
        }
    }

    pub(super) fn creating(&mut self, now: Timestamp, id: String) {
        self.may_have_changed_stack = true;
        self.stack_id = Some(id);
        self.stack = None;
        self.watch(now, WaitingFor::Own, Feed::after(None), true);
    }

    fn deleting(&mut self, now: Timestamp, id: String) {
        let aim = if self.operation.goal == Goal::Create { WaitingFor::NameFree } else { WaitingFor::Own };
        // A leftover stack is not in the user's state, so deleting it to free the name does not count as a change.
        self.may_have_changed_stack |= aim == WaitingFor::Own;
        self.stack_id = Some(id);
        self.watch(now, aim, Feed::after(self.boundary.clone()), false);
    }

    /// Backs off and rereads the stack before a retry, because the failed request may still have taken effect.
    pub(super) fn reread_after_error(&mut self, now: Timestamp, error: &CallError) {
        self.attempts += 1;
        self.may_have_changed_stack |= error.kind.may_have_happened();
        if self.attempts > MAX_ATTEMPTS {
            let what = format!("stack {} could not be {}", self.operation.name, self.operation.goal.past());
            return self.fail(from_call_while(error, &what), true);
        }
        self.phase = Phase::Describe;
        self.call_at(now + Millis((1_000 << self.attempts).min(30_000)));
    }

    pub(super) fn refused(&mut self, now: Timestamp, step: &Step, error: &CallError) {
        if error.message.contains("cannot be assumed") && self.role_refusals < MAX_ROLE_RETRIES {
            if self.role_refusals == 0 {
                let text = "CloudFormation cannot assume the role yet: retrying for 90 seconds in case the role is new";
                self.report(step::info(text.to_owned()));
            }
            self.role_refusals += 1;
            self.phase = Phase::Describe;
            return self.call_at(now + ROLE_PAUSE);
        }
        let repeats = is_status_conflict(error) || error.kind == CallErrorKind::TokenReused;
        self.attempts += 1;
        // If the status changed between two calls, reread the stack and decide again.
        if repeats && self.attempts <= MAX_ATTEMPTS / 2 {
            self.token_was_used = error.kind == CallErrorKind::TokenReused;
            self.phase = Phase::Describe;
            return self.call_at(now + Millis(2_000));
        }
        let failure = failures::refused(&self.operation, step, error, self.stack.as_ref());
        self.fail(failure, false);
    }
}
