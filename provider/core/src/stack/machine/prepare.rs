//! Operations that use a change set: reuses or deletes earlier ones, creates and reads a new one, then executes or
//! previews it. A template from a bucket is verified first.

use super::step::{self, Reply, Step};
use super::{Machine, Phase, WaitingFor};
use crate::ports::{
    CallError, CallErrorKind, CallResult, ChangeSetPage, ChangeSetSummary, DeleteRequest, Stack, StackRequest,
    TemplateSource, ValidationFinding,
};
use crate::stack::change_set::{self, ChangeSet, ChangeSetUse, Prepared, Readiness};
use crate::stack::change_set_wait::{Next, Wait};
use crate::stack::diagnosis::call_failure::{from_call_while, is_status_conflict};
use crate::stack::diagnosis::failures;
use crate::stack::events::Feed;
use crate::stack::operation::{Operation, Outcome};
use crate::stack::status::{Class, StackStatus};
use crate::stack::token::{self, Call};
use crate::time::{Millis, Timestamp};

/// Maximum retries after transient errors.
const MAX_ATTEMPTS: u32 = 6;

/// The reason for using a change set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// A preview shows the change set, and the apply executes it.
    Previewed,
    /// The template of an update comes from a bucket.
    Update,
    /// The template of a new stack comes from a bucket.
    Create,
}

/// The current step of a change set operation.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Stage {
    /// ListChangeSets.
    List,
    /// DeleteChangeSet, for those left by earlier runs.
    Remove { left: Vec<String>, then_create: bool },
    /// CreateChangeSet.
    Create,
    /// DescribeChangeSet until it is created, then page by page.
    Read,
    /// GetTemplate, for the text that CloudFormation found in the bucket.
    Compare,
    /// DescribeEvents, for early validation findings.
    Findings,
    /// DescribeStacks, before a new stack is discarded with this result.
    Inspect(Box<End>),
    /// Delete an empty or unusable change set, then finish with this result.
    Discard(Box<End>),
    /// ExecuteChangeSet.
    Execute,
}

/// Result of an attempt whose change set is discarded.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum End {
    NothingToDo,
    Failed(crate::failure::Failure),
}

/// State of a change set operation.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Preparing {
    purpose: Purpose,
    /// ARN of the stack, once the change set was read.
    stack_id: String,
    stage: Stage,
    set: ChangeSet,
    request: Box<StackRequest>,
    wait: Wait,
    /// Whether the change set was created in this run, so that the user has not previewed it.
    unseen: bool,
    /// Number of times that DescribeChangeSet did not find it.
    vanished: u32,
}

impl Preparing {
    /// Returns the call of this stage.
    pub(super) fn step(&self, stack: &str) -> Step {
        let (stack, name) = (stack.to_owned(), self.set.name.clone());
        match &self.stage {
            Stage::List => Step::ChangeSets(stack),
            Stage::Remove { left, .. } => Step::RemoveChangeSet(stack, left.first().cloned().unwrap_or(name)),
            Stage::Create if self.purpose == Purpose::Create => {
                Step::CreateFirstChangeSet(stack, name, self.request.clone())
            }
            Stage::Create => Step::CreateChangeSet(stack, name, self.request.clone()),
            Stage::Read => Step::ChangeSet(stack, name, self.wait.values, self.wait.next.clone()),
            Stage::Findings => Step::Findings(self.set.id.clone()),
            Stage::Compare => Step::Template(stack, name),
            Stage::Inspect(_) => Step::Describe(self.stack_id.clone()),
            // Deleting the empty stack also deletes its change set.
            Stage::Discard(_) if self.purpose == Purpose::Create => Step::Delete(DeleteRequest {
                stack_id: self.stack_id.clone(),
                token: token::token(&token::content(Call::Delete, &self.stack_id, &[], ""), ""),
                ..DeleteRequest::default()
            }),
            Stage::Discard(_) => Step::RemoveChangeSet(stack, name),
            Stage::Execute => Step::ExecuteChangeSet(stack, name, self.request.clone()),
        }
    }
}

impl Machine {
    fn previews(&self) -> bool {
        matches!(self.operation.change_set, ChangeSetUse::Preview { .. })
    }

    /// Starts a change set operation. The name comes from the token, so it identifies the request and the stack state.
    pub(super) fn prepare(&mut self, now: Timestamp, request: StackRequest, purpose: Purpose) {
        let name = request.token.clone();
        let (name, stage) = match purpose {
            Purpose::Previewed => (name, Stage::List),
            // A change set left by a killed run may contain different secrets.
            Purpose::Update => (name.clone(), Stage::Remove { left: vec![name], then_create: true }),
            Purpose::Create => {
                let Operation { name: stack, owner, instance, .. } = &self.operation;
                (token::token(&token::first_change_set(stack, &owner.value, instance), &name), Stage::Create)
            }
        };
        let set = ChangeSet { name, ..ChangeSet::default() };
        self.phase = Phase::Prepare(Box::new(Preparing {
            purpose,
            stack_id: String::new(),
            stage,
            set,
            request: Box::new(request),
            wait: Wait::new(now, self.previews()),
            unseen: false,
            vanished: 0,
        }));
    }

    fn go(&mut self, mut preparing: Box<Preparing>, stage: Stage) {
        preparing.stage = stage;
        self.phase = Phase::Prepare(preparing);
    }

    pub(super) fn prepared(&mut self, now: Timestamp, preparing: Box<Preparing>, reply: Reply) {
        match reply {
            Reply::ChangeSets(Ok(all)) => self.listed(preparing, &all),
            Reply::ChangeSetPage(Ok(page)) => self.page(now, preparing, page),
            Reply::Findings(response) => self.findings(preparing, response),
            Reply::Template(Ok(read)) => self.compared(preparing, &read),
            Reply::Template(Err(error)) | Reply::ChangeSets(Err(error)) | Reply::ChangeSetPage(Err(error)) => {
                self.prepare_again(now, preparing, &error);
            }
            Reply::Stack(response) => self.inspected(now, preparing, response),
            Reply::Done(response) => self.done(now, preparing, response),
            _ => self.phase = Phase::Prepare(preparing),
        }
    }

    fn listed(&mut self, preparing: Box<Preparing>, all: &[ChangeSetSummary]) {
        let own = change_set::own(all, &preparing.set.name, &self.content);
        match self.operation.change_set {
            ChangeSetUse::Preview { renew: false } if !own.wanted => {
                let what = if own.moved { Prepared::StackChanged } else { Prepared::Absent };
                self.previewed(what);
            }
            ChangeSetUse::Preview { renew: true } if !own.others.is_empty() => {
                self.go(preparing, Stage::Remove { left: own.others, then_create: !own.wanted });
            }
            ChangeSetUse::Preview { .. } => self.create_or_read(preparing, !own.wanted),
            _ if own.available => {
                // An earlier preview created it, possibly with different secrets.
                self.note_joined("");
                self.compare(preparing);
            }
            _ if own.moved => self.fail(failures::moved(&self.operation), false),
            // An unusable change set has the name that is needed.
            _ if own.others.contains(&preparing.set.name) => {
                let left = vec![preparing.set.name.clone()];
                self.go(preparing, Stage::Remove { left, then_create: true });
            }
            _ => self.create_or_read(preparing, !own.wanted),
        }
    }

    fn create_or_read(&mut self, mut preparing: Box<Preparing>, create: bool) {
        (preparing.wait.values, preparing.wait.next) = (self.previews(), None);
        self.go(preparing, if create { Stage::Create } else { Stage::Read });
    }

    fn done(&mut self, now: Timestamp, mut preparing: Box<Preparing>, response: CallResult<()>) {
        match (preparing.stage.clone(), response) {
            (Stage::Remove { left, then_create }, response) => {
                // Not fatal: the update makes the change set obsolete, and the next preview deletes it.
                if let Err(error) = response.as_ref().map_err(Clone::clone) {
                    self.report(step::info(format!("could not delete an earlier change set: {}", error.message)));
                }
                match left.split_first() {
                    Some((_, rest)) if !rest.is_empty() => {
                        let left = rest.to_vec();
                        self.go(preparing, Stage::Remove { left, then_create });
                    }
                    _ => self.create_or_read(preparing, then_create),
                }
            }
            (Stage::Create, Ok(())) => {
                preparing.unseen = true;
                self.attempts = 0;
                self.create_or_read(preparing, false);
            }
            (Stage::Create, Err(error)) if error.kind == CallErrorKind::AlreadyExists => {
                preparing.unseen = true;
                self.create_or_read(preparing, false);
            }
            (Stage::Execute, Ok(())) if preparing.purpose == Purpose::Create => self.creating(now, preparing.stack_id),
            (Stage::Execute, Ok(())) => {
                self.may_have_changed_stack = true;
                self.watch(now, WaitingFor::Own, Feed::after(self.boundary.clone()), false);
            }
            (Stage::Execute, Err(error)) => self.not_executed(now, &preparing, &error),
            (Stage::Discard(end), _) => self.end_without(*end),
            (_, Err(error)) => self.prepare_again(now, preparing, &error),
            (_, Ok(())) => self.phase = Phase::Prepare(preparing),
        }
    }

    fn discard(&mut self, preparing: Box<Preparing>, end: End) {
        let stage = if preparing.purpose == Purpose::Create { Stage::Inspect } else { Stage::Discard };
        self.go(preparing, stage(Box::new(end)));
    }

    /// Deletes a new stack only while it is empty. Another run may have executed a change set on it, and this one's
    /// change set shows that earlier than the stack's status does.
    fn inspected(&mut self, now: Timestamp, preparing: Box<Preparing>, response: CallResult<Option<Stack>>) {
        let Stage::Inspect(end) = preparing.stage.clone() else { return self.phase = Phase::Prepare(preparing) };
        let Ok(Some(stack)) = response else { return self.end_without(*end) };
        let is_empty = StackStatus::from(stack.status.as_str()) == StackStatus::ReviewInProgress;
        if is_empty && !change_set::is_overtaken(&preparing.wait.page) {
            return self.go(preparing, Stage::Discard(end));
        }
        self.phase = Phase::Describe;
        self.call_at(now + Millis(1_000));
    }

    fn end_without(&mut self, end: End) {
        match end {
            End::NothingToDo if self.previews() => self.previewed(Prepared::Created(Box::default())),
            End::NothingToDo if self.status().class() == Class::Paused => self.retry_failed_resources(),
            End::NothingToDo => {
                self.unchanged = true;
                self.settle();
            }
            End::Failed(failure) => self.fail(failure, false),
        }
    }

    /// A change set can be empty although resources have failed. UpdateStack tries them again.
    fn retry_failed_resources(&mut self) {
        let Some((request, stack)) = self.operation.request.clone().zip(self.stack.as_ref()) else {
            return self.fail(failures::no_request(), false);
        };
        let request = StackRequest { template: TemplateSource::Previous, token: self.token.clone(), ..request };
        self.phase = Phase::Mutate(Step::Update(stack.id.clone(), Box::new(request)));
    }

    /// Handles an ExecuteChangeSet error by rereading the stack, whose events show whether it ran anyway. A missing or
    /// obsolete change set means that someone else changed the stack.
    fn not_executed(&mut self, now: Timestamp, preparing: &Preparing, error: &CallError) {
        if error.kind.is_transient() {
            return self.reread_after_error(now, error);
        }
        self.attempts += 1;
        let stale = error.code == "InvalidChangeSetStatus" || error.kind == CallErrorKind::NotFound;
        if stale && self.attempts <= 2 {
            self.phase = Phase::Describe;
            return self.call_at(now + Millis(1_000));
        }
        if stale {
            return self.fail(failures::moved(&self.operation), false);
        }
        let step = preparing.step(&self.operation.name);
        self.refused(now, &step, error);
    }

    fn page(&mut self, now: Timestamp, mut preparing: Box<Preparing>, page: Option<ChangeSetPage>) {
        self.attempts = 0;
        self.pace.reset_backoff();
        let Some(page) = page else {
            // Someone deleted it between two calls, or the new change set is not visible yet.
            preparing.vanished += 1;
            if preparing.vanished > MAX_ATTEMPTS {
                return self.fail(failures::no_change_set(&self.operation, "it was not found after creation"), false);
            }
            self.call_at(now + Millis(1_000));
            let again = if preparing.purpose == Purpose::Previewed { Stage::List } else { Stage::Create };
            return self.go(preparing, again);
        };
        preparing.stack_id.clone_from(&page.stack_id);
        if preparing.purpose == Purpose::Create {
            self.operation.unconfirmed = Some(page.stack_id.clone());
        }
        preparing.set.id.clone_from(&page.id);
        match (preparing.wait.take(now, page), preparing.wait.readiness) {
            (Next::At(time), _) => {
                self.phase = Phase::Prepare(preparing);
                self.call_at(time);
            }
            (Next::Now, _) | (_, Readiness::Pending) => self.phase = Phase::Prepare(preparing),
            (Next::Done, Readiness::Ready) => self.read(preparing),
            // Verify the template anyway: swapping in the old one would also produce an empty change set.
            (Next::Done, Readiness::Nothing) => self.compare(preparing),
            (Next::Done, Readiness::Invalid) => self.go(preparing, Stage::Findings),
            (Next::Done, Readiness::Unusable) => {
                let failure = failures::no_change_set(&self.operation, &preparing.wait.page.reason);
                self.discard(preparing, End::Failed(failure));
            }
        }
    }

    /// Checks the change set against the plan once all pages are read.
    fn read(&mut self, mut preparing: Box<Preparing>) {
        preparing.set.changes = std::mem::take(&mut preparing.wait.changes);
        let unplanned = match &self.operation.change_set {
            ChangeSetUse::Execute(shown) if preparing.unseen => change_set::unplanned(&preparing.set.changes, shown),
            _ => Vec::new(),
        };
        if unplanned.is_empty() {
            return self.compare(preparing);
        }
        let failure = failures::exceeds_plan(&self.operation, &unplanned);
        self.discard(preparing, End::Failed(failure));
    }

    /// Reads a template from a bucket back before its change set is shown or executed.
    fn compare(&mut self, preparing: Box<Preparing>) {
        match preparing.request.template {
            TemplateSource::Hosted { .. } => self.go(preparing, Stage::Compare),
            _ => self.accept(preparing),
        }
    }

    fn compared(&mut self, preparing: Box<Preparing>, read: &str) {
        match &preparing.request.template {
            TemplateSource::Hosted { url, text } if !change_set::is_same_template(text, read) => {
                let failure = failures::object_changed(url);
                self.discard(preparing, End::Failed(failure));
            }
            _ => self.accept(preparing),
        }
    }

    fn accept(&mut self, preparing: Box<Preparing>) {
        let stage = match preparing.wait.readiness {
            Readiness::Nothing => return self.discard(preparing, End::NothingToDo),
            _ if self.previews() => Stage::Findings,
            _ => Stage::Execute,
        };
        self.go(preparing, stage);
    }

    /// Handles early validation findings. Read errors are ignored, because the change set's status already shows
    /// whether it is valid.
    fn findings(&mut self, mut preparing: Box<Preparing>, response: CallResult<Vec<ValidationFinding>>) {
        preparing.set.findings = response.unwrap_or_default();
        if preparing.wait.readiness == Readiness::Invalid {
            let failure = failures::invalid(&self.operation, &preparing.wait.page.reason, &preparing.set.findings);
            return self.discard(preparing, End::Failed(failure));
        }
        self.previewed(Prepared::Created(Box::new(preparing.set)));
    }

    pub(super) fn previewed(&mut self, prepared: Prepared) {
        let stack = self.stack.clone();
        self.finish(Outcome::Previewed { stack, prepared });
    }

    fn prepare_again(&mut self, now: Timestamp, preparing: Box<Preparing>, error: &CallError) {
        self.attempts += 1;
        if error.kind.is_transient() && self.attempts <= MAX_ATTEMPTS {
            self.phase = Phase::Prepare(preparing);
            return self.call_at(now + Millis((500 << self.attempts).min(30_000)));
        }
        let starts_operation = preparing.stage == Stage::Create && !self.previews() && !error.kind.is_transient();
        if starts_operation || is_status_conflict(error) {
            let step = preparing.step(&self.operation.name);
            return self.refused(now, &step, error);
        }
        let what = format!("could not create a change set for stack {}", self.operation.name);
        self.fail(from_call_while(error, &what), false);
    }
}
