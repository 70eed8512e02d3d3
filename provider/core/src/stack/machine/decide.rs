//! From what was read to what is done: the table's decisions become calls and waits. Part of the machine; knows no call's
//! wire form.

use super::prepare::Purpose;
use super::step::{self, Reply, Step};
use super::{Machine, Phase, WaitingFor, secrets};
use crate::failure::Failure;
use crate::ports::{
    CallError, CallErrorKind, CallResult, DeleteRequest, EventPage, OnFailure, Stack, StackRequest, TemplateSource,
    Updated,
};
use crate::stack::change_set::{ChangeSetUse, Prepared};
use crate::stack::diagnosis::call_failure::{from_call_while, has_moved};
use crate::stack::diagnosis::hints::Topic;
use crate::stack::diagnosis::{cause, failures};
use crate::stack::events::{Feed, History};
use crate::stack::operation::{Goal, OnConflict, Outcome};
use crate::stack::status::StackStatus;
use crate::stack::table::{self, Decision};
use crate::stack::token::{self, Call};
use crate::time::{Millis, Timestamp};

/// Calls made anew at most after a lost reply or an answer that passes.
const MOST_ATTEMPTS: u32 = 6;
/// Decisions at most in one attempt: a stack that others keep changing is a conflict in the end.
const MOST_DECISIONS: u32 = 20;
/// Throttled looks at most before anything was changed; the SDK has made its own retries by then.
const MOST_THROTTLED: u32 = 3;
/// Looks at most that may contradict the events.
const MOST_STALE: u32 = 10;
/// How often a call is repeated for a role that cannot be assumed, and how long after the last time. One that was made just
/// now cannot for up to a minute. Source: aws/aws-emulator-evaluation-suite, which repeats as often.
const MOST_ROLE: u32 = 18;
const ROLE_PAUSE: Millis = Millis(5_000);

impl Machine {
    pub(super) fn on_stack_described(&mut self, now: Timestamp, answer: CallResult<Option<Stack>>) {
        let stack = match answer {
            Ok(stack) => stack,
            Err(error) if error.kind == CallErrorKind::NotFound => None,
            Err(error) => return self.could_not_look(now, &error),
        };
        self.pace.answered();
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

    /// Ends the attempt if nothing was changed yet, and waits for the answer otherwise.
    fn could_not_look(&mut self, now: Timestamp, error: &CallError) {
        if self.may_have_changed_stack {
            self.phase = Phase::Look;
            return self.retry_with_backoff(now, error);
        }
        if error.kind == CallErrorKind::Throttled && self.attempts < MOST_THROTTLED {
            self.attempts += 1;
            self.phase = Phase::Look;
            return self.call_at(now + Millis(500 << self.attempts));
        }
        self.fail(from_call_while(error, &format!("stack {} could not be read", self.operation.name)), false);
    }

    pub(super) fn history_page(
        &mut self,
        now: Timestamp,
        mut history: History,
        page: Option<String>,
        answer: CallResult<EventPage>,
    ) {
        match answer {
            Ok(answer) => {
                let content = self.content.clone();
                // Which resources failed stands in all of the newest operation's events.
                let whole = self.names_resources();
                match history.take(answer, |token| whole || token::is_for(token, &content)) {
                    Some(next) => self.phase = Phase::History { history, next: Some(next) },
                    None => self.decide(now, &history),
                }
            }
            // Without the right to read events nothing can be recognised, but everything else works.
            Err(error) if matches!(error.kind, CallErrorKind::Denied | CallErrorKind::NotFound) => {
                self.decide(now, &history);
            }
            Err(error) if self.may_have_changed_stack => {
                self.phase = Phase::History { history, next: page };
                self.retry_with_backoff(now, &error);
            }
            Err(error) if error.kind == CallErrorKind::Throttled => self.could_not_look(now, &error),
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
        let told = history.newest_of_stack().map(|event| StackStatus::from(event.status.as_str()));
        if status.is_busy() && told.is_some_and(|told| told.is_terminal()) && self.decisions <= MOST_STALE {
            // One of the two answers is older than the other: both are read again.
            self.phase = Phase::Look;
            return self.call_at(now + Millis(1_000));
        }
        if self.decisions > MOST_DECISIONS {
            return self.fail(failures::conflict(&self.operation, &status), false);
        }
        if self.joins_repair(now, &status, history) {
            return;
        }
        match table::decide(&status, self.operation.goal) {
            Decision::JoinOrConflict => self.conflict(now, &status, history),
            Decision::AwaitThenDecide => self.await_rest(now),
            Decision::AwaitDeletion => {
                self.may_have_changed_stack = true;
                self.watch(now, WaitingFor::Own, Feed::with(history.operation()), false);
            }
            decision => match self.unfit(decision, history) {
                Some(failure) => self.fail(failure, false),
                None => self.act(now, decision, &status),
            },
        }
    }

    /// Returns whether the user names resources that a repair of this stack shall leave out.
    fn names_resources(&self) -> bool {
        let recovery = &self.operation.recovery;
        match self.status() {
            StackStatus::UpdateRollbackFailed => !recovery.skip.is_empty(),
            StackStatus::DeleteFailed => !recovery.retain.is_empty(),
            _ => false,
        }
    }

    /// Exactly the resources that failed may be left out: AWS refuses others, one that is fine would be lost, and one
    /// that is not named would fail again.
    fn unfit(&self, decision: Decision, history: &History) -> Option<Failure> {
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
        // Without the right to read events nobody can tell; AWS's own check remains.
        let unknown = history.newest().is_none();
        let same = named.len() == failed.len() && named.iter().all(|id| failed.contains(id));
        (!unknown && !same).then(|| failures::not_failed(&self.operation, topic, named, &failed))
    }

    /// Makes a change set, if the stack is ready to be updated.
    fn decide_preview(&mut self, now: Timestamp, status: &StackStatus) {
        match table::decide(status, Goal::Update) {
            Decision::Update => self.act(now, Decision::Update, status),
            _ => self.previewed(Prepared::NotReady(status.text().to_owned())),
        }
    }

    /// Joins the operation that an earlier run began; `false` when it has ended in a way that asks for a new one.
    ///
    /// A create of an earlier run is joined while it runs, or if it was never confirmed. A confirmed one may be in a
    /// client's state: of the run that made it, or of one that is being replaced.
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
        self.goes_on_with(history.token());
        self.token = history.token().to_owned();
        self.stack_id = self.stack.as_ref().map(|stack| stack.id.clone());
        if *status == StackStatus::UpdateComplete && self.operation.goal == Goal::Update {
            // The very same update has ended well already: its events are history, not progress.
            self.unchanged = true;
            self.settle();
            return true;
        }
        self.may_have_changed_stack = true;
        self.report(step::info(format!(
            "stack {}: joining the {} that is under way or has just ended",
            self.operation.name,
            self.operation.goal.verb()
        )));
        self.watch(now, WaitingFor::Own, Feed::with(history.operation()), false);
        true
    }

    /// Waits for a rollback that this run or an earlier one asked for, so that the stack takes the update; `false` if
    /// none is under way.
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
        self.watch(now, WaitingFor::Rest, Feed::after(self.boundary.clone()), false);
    }

    fn conflict(&mut self, now: Timestamp, status: &StackStatus, history: &History) {
        let own_earlier =
            self.operation.stub.as_ref().is_some_and(|stub| !stub.token.is_empty() && stub.token == history.token());
        if own_earlier || self.operation.changes_nothing || self.operation.on_conflict == OnConflict::Wait {
            return self.await_rest(now);
        }
        let failure = match &self.stack {
            Some(stack) if self.operation.goal == Goal::Create => failures::name_taken(&self.operation, stack),
            _ => failures::conflict(&self.operation, status),
        };
        self.fail(failure, false);
    }

    fn await_rest(&mut self, now: Timestamp) {
        let status = self.status();
        self.waited = true;
        self.stack_id = self.stack.as_ref().map(|stack| stack.id.clone());
        self.report(step::info(format!("stack {} is in {status}: waiting until it is at rest", self.operation.name)));
        self.watch(now, WaitingFor::Rest, Feed::after(self.boundary.clone()), false);
    }

    fn act(&mut self, now: Timestamp, decision: Decision, status: &StackStatus) {
        let id = self.stack.as_ref().map(|stack| stack.id.clone()).unwrap_or_default();
        if self.waited && self.operation.changes_nothing && *status == StackStatus::UpdateRollbackComplete {
            // The plan had nothing to change because the operation that failed since had brought its values along.
            return self.fail(failures::rolled_back_meanwhile(&self.operation), false);
        }
        match decision {
            Decision::Create => self.create(now),
            // It holds nothing, and protection is for what does.
            Decision::DeleteThenCreate if self.stack.as_ref().is_some_and(|stack| stack.termination_protection) => {
                self.phase = Phase::Mutate(Step::Protect(id, false));
            }
            Decision::DeleteThenCreate => self.delete(&id, Call::Create),
            Decision::Update => self.update(now, &id),
            Decision::UpdateIfKeeping | Decision::RollBackThenUpdate if self.keeps_failures() => self.update(now, &id),
            Decision::RollBackThenUpdate if self.stack.as_ref().is_some_and(|stack| stack.express) => {
                self.fail(failures::express_stays(&self.operation, status), false);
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
            // The rollback was continued just now, and its events say why it failed again.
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

    /// Creates the stack again under a new token: AWS answered with one that is long gone.
    pub(super) fn create_anew(&mut self, now: Timestamp) {
        self.stack_id = None;
        self.salt += 1;
        self.create(now);
    }

    fn update(&mut self, now: Timestamp, id: &str) {
        let Some(mut request) = self.operation.request.clone() else { return self.fail(failures::no_request(), false) };
        let salt = if self.salt > 0 { format!("+{}", self.salt) } else { String::new() };
        request.token = token::token(&self.content, &format!("{}{salt}", self.before));
        self.token.clone_from(&request.token);
        if self.operation.change_set != ChangeSetUse::No {
            return self.prepare(now, request, Purpose::Previewed);
        }
        self.send_update(now, id, request);
    }

    /// Sends an update that no preview made a change set for.
    pub(super) fn send_update(&mut self, now: Timestamp, id: &str, request: StackRequest) {
        if matches!(request.template, TemplateSource::Hosted { .. }) {
            return self.prepare(now, request, Purpose::Update);
        }
        self.phase = Phase::Mutate(Step::Update(id.to_owned(), Box::new(request)));
    }

    fn delete(&mut self, id: &str, aim: Call) {
        // Only from DELETE_FAILED may resources be retained.
        let failed_before = self.status() == StackStatus::DeleteFailed;
        let retain = if failed_before { self.operation.recovery.retain.clone() } else { Vec::new() };
        let content = token::content(Call::Delete, id, &[], "");
        let token = token::token(&content, &self.before);
        if aim == Call::Delete {
            self.token.clone_from(&token);
        } else {
            self.report(step::info(format!(
                "stack {} ({}): removing it, then creating anew",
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
                if error.kind.is_passing() =>
            {
                self.look_again_after(now, &error);
            }
            (Step::Create(..), Reply::Created(Ok(id))) => self.creating(now, id),
            (Step::Create(..), Reply::Created(Err(error)))
                if matches!(error.kind, CallErrorKind::AlreadyExists | CallErrorKind::TokenReused) && self.salt < 3 =>
            {
                self.token_was_used = error.kind == CallErrorKind::TokenReused;
                self.phase = Phase::Look;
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
                // A description may lag behind, and each look that shows the old setting counts as an attempt.
                self.phase = Phase::Look;
                self.call_at(now + Millis(1_000));
            }
            (Step::Delete(_), Reply::Done(Err(error))) if error.kind == CallErrorKind::NotFound => {
                self.phase = Phase::Look;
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
        // A dead stack that makes way is not what the user's state holds: only the goal's own calls touch.
        self.may_have_changed_stack |= aim == WaitingFor::Own;
        self.stack_id = Some(id);
        self.watch(now, aim, Feed::after(self.boundary.clone()), false);
    }

    /// Looks at the stack before it repeats a request. The request may have had its effect, or will have it a little
    /// later: the stack is looked at before it is repeated.
    pub(super) fn look_again_after(&mut self, now: Timestamp, error: &CallError) {
        self.attempts += 1;
        self.may_have_changed_stack |= error.kind.may_have_happened();
        if self.attempts > MOST_ATTEMPTS {
            let what = format!("stack {} could not be {}", self.operation.name, self.operation.goal.past());
            return self.fail(from_call_while(error, &what), true);
        }
        self.phase = Phase::Look;
        self.call_at(now + Millis((1_000 << self.attempts).min(30_000)));
    }

    pub(super) fn refused(&mut self, now: Timestamp, step: &Step, error: &CallError) {
        if error.message.contains("cannot be assumed") && self.role_refusals < MOST_ROLE {
            if self.role_refusals == 0 {
                let text =
                    "CloudFormation cannot assume the role yet: trying again for 90 seconds, as a new role needs some";
                self.report(step::info(text.to_owned()));
            }
            self.role_refusals += 1;
            self.phase = Phase::Look;
            return self.call_at(now + ROLE_PAUSE);
        }
        let repeats = has_moved(error) || error.kind == CallErrorKind::TokenReused;
        self.attempts += 1;
        // A stack that moved between two calls is cured by a second look.
        if repeats && self.attempts <= MOST_ATTEMPTS / 2 {
            self.token_was_used = error.kind == CallErrorKind::TokenReused;
            self.phase = Phase::Look;
            return self.call_at(now + Millis(2_000));
        }
        let failure = failures::refused(&self.operation, step, error, self.stack.as_ref());
        self.fail(failure, false);
    }
}
