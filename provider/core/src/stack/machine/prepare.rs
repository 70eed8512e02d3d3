//! An operation by change set: earlier ones are found or removed, one is made and read to its last page, and executed or
//! told. A template from a bucket is compared first. Part of the machine.

use super::step::{self, Reply, Step};
use super::{Machine, Phase, WaitingFor};
use crate::ports::{
    CallError, CallErrorKind, CallResult, ChangeSetPage, ChangeSetSummary, DeleteRequest, StackRequest, TemplateSource,
    ValidationFinding,
};
use crate::stack::change_set::{self, ChangeSet, ChangeSetUse, Prepared, Readiness};
use crate::stack::change_set_wait::{Next, Wait};
use crate::stack::diagnosis::call_failure::{from_call_while, has_moved};
use crate::stack::diagnosis::failures;
use crate::stack::events::Feed;
use crate::stack::operation::{Operation, Outcome};
use crate::stack::token::{self, Call};
use crate::time::{Millis, Timestamp};

/// Calls made anew at most when AWS is busy or no answer comes.
const MOST_ATTEMPTS: u32 = 6;

/// Why an operation goes by change set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// A preview shows the change set, and the apply executes it.
    Previewed,
    /// The template of an update comes from a bucket.
    Update,
    /// The template of a new stack comes from a bucket.
    Create,
}

/// Where the making is.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Stage {
    /// Which change sets there are.
    List,
    /// Those of earlier previews go.
    Remove { left: Vec<String>, then_make: bool },
    /// CreateChangeSet.
    Make,
    /// DescribeChangeSet until it is made, then page by page.
    Read,
    /// GetTemplate, for the text that CloudFormation found in the bucket.
    Compare,
    /// What early validation found.
    Findings,
    /// A change set that is of no use goes; then the attempt ends this way.
    Discard(Box<End>),
    /// ExecuteChangeSet.
    Execute,
}

/// How an attempt ends once its change set is gone.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum End {
    NothingToDo,
    Failed(crate::failure::Failure),
}

/// An operation by change set on its way.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Preparing {
    purpose: Purpose,
    /// ARN of the stack, once the change set was read.
    stack_id: String,
    stage: Stage,
    set: ChangeSet,
    request: Box<StackRequest>,
    wait: Wait,
    /// Made in this run, and therefore seen by nobody.
    unseen: bool,
    /// How often it was not there when it was read.
    vanished: u32,
}

impl Preparing {
    /// Returns the call of this stage.
    pub(super) fn step(&self, stack: &str) -> Step {
        let (stack, name) = (stack.to_owned(), self.set.name.clone());
        match &self.stage {
            Stage::List => Step::ChangeSets(stack),
            Stage::Remove { left, .. } => Step::RemoveChangeSet(stack, left.first().cloned().unwrap_or(name)),
            Stage::Make if self.purpose == Purpose::Create => {
                Step::MakeFirstChangeSet(stack, name, self.request.clone())
            }
            Stage::Make => Step::MakeChangeSet(stack, name, self.request.clone()),
            Stage::Read => Step::ChangeSet(stack, name, self.wait.values, self.wait.next.clone()),
            Stage::Findings => Step::Findings(self.set.id.clone()),
            Stage::Compare => Step::Template(stack, name),
            // The empty stack goes with its change set.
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

    /// Begins the way by change set. The name is the token of the update: what is asked, and of which state of the stack.
    pub(super) fn prepare(&mut self, now: Timestamp, request: StackRequest, purpose: Purpose) {
        let name = request.token.clone();
        let (name, stage) = match purpose {
            Purpose::Previewed => (name, Stage::List),
            // One that a killed run left may have other secrets.
            Purpose::Update => (name.clone(), Stage::Remove { left: vec![name], then_make: true }),
            Purpose::Create => {
                let Operation { name: stack, owner, instance, .. } = &self.operation;
                (token::token(&token::first_change_set(stack, &owner.value, instance), &name), Stage::Make)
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
            Reply::Findings(answer) => self.findings(preparing, answer),
            Reply::Template(Ok(read)) => self.compared(preparing, &read),
            Reply::Template(Err(error)) | Reply::ChangeSets(Err(error)) | Reply::ChangeSetPage(Err(error)) => {
                self.prepare_again(now, preparing, &error);
            }
            Reply::Done(answer) => self.done(now, preparing, answer),
            _ => self.phase = Phase::Prepare(preparing),
        }
    }

    fn listed(&mut self, preparing: Box<Preparing>, all: &[ChangeSetSummary]) {
        let own = change_set::own(all, &preparing.set.name, &self.content);
        match self.operation.change_set {
            ChangeSetUse::Preview { renew: false } if !own.wanted => {
                let what = if own.moved { Prepared::Moved } else { Prepared::Absent };
                self.previewed(what);
            }
            ChangeSetUse::Preview { renew: true } if !own.others.is_empty() => {
                self.go(preparing, Stage::Remove { left: own.others, then_make: !own.wanted });
            }
            ChangeSetUse::Preview { .. } => self.make_or_read(preparing, !own.wanted),
            _ if own.available => {
                // An earlier preview made it, perhaps with other secrets.
                self.goes_on_with("");
                self.compare(preparing);
            }
            _ if own.moved => self.fail(failures::moved(&self.operation), false),
            // One of that name that cannot be executed would be in the way.
            _ if own.others.contains(&preparing.set.name) => {
                let left = vec![preparing.set.name.clone()];
                self.go(preparing, Stage::Remove { left, then_make: true });
            }
            _ => self.make_or_read(preparing, !own.wanted),
        }
    }

    fn make_or_read(&mut self, mut preparing: Box<Preparing>, make: bool) {
        (preparing.wait.values, preparing.wait.next) = (self.previews(), None);
        self.go(preparing, if make { Stage::Make } else { Stage::Read });
    }

    fn done(&mut self, now: Timestamp, mut preparing: Box<Preparing>, answer: CallResult<()>) {
        match (preparing.stage.clone(), answer) {
            (Stage::Remove { left, then_make }, answer) => {
                // One that cannot be removed now is obsolete after the update, and goes with the next preview.
                if let Err(error) = answer.as_ref().map_err(Clone::clone) {
                    self.report(step::info(format!("a change set of an earlier preview stays: {}", error.message)));
                }
                match left.split_first() {
                    Some((_, rest)) if !rest.is_empty() => {
                        let left = rest.to_vec();
                        self.go(preparing, Stage::Remove { left, then_make });
                    }
                    _ => self.make_or_read(preparing, then_make),
                }
            }
            (Stage::Make, Ok(())) => {
                preparing.unseen = true;
                self.attempts = 0;
                self.make_or_read(preparing, false);
            }
            (Stage::Make, Err(error)) if error.kind == CallErrorKind::AlreadyExists => {
                preparing.unseen = true;
                self.make_or_read(preparing, false);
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

    fn end_without(&mut self, end: End) {
        match end {
            End::NothingToDo if self.previews() => self.previewed(Prepared::Made(Box::default())),
            End::NothingToDo => {
                self.unchanged = true;
                self.settle();
            }
            End::Failed(failure) => self.fail(failure, false),
        }
    }

    /// Looks at the stack again. The events tell whether it was executed all the same; and a change set that is gone or
    /// obsolete means that the stack was changed by somebody else.
    fn not_executed(&mut self, now: Timestamp, preparing: &Preparing, error: &CallError) {
        if error.kind.is_passing() {
            return self.look_again_after(now, error);
        }
        self.attempts += 1;
        let stale = error.code == "InvalidChangeSetStatus" || error.kind == CallErrorKind::NotFound;
        if stale && self.attempts <= 2 {
            self.phase = Phase::Look;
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
        self.pace.answered();
        let Some(page) = page else {
            // Somebody removed it between two calls, or AWS does not show yet what it has just made.
            preparing.vanished += 1;
            if preparing.vanished > MOST_ATTEMPTS {
                return self.fail(failures::no_change_set(&self.operation, "it is not there after it was made"), false);
            }
            self.call_at(now + Millis(1_000));
            let again = if preparing.purpose == Purpose::Previewed { Stage::List } else { Stage::Make };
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
            // The old template in the place of the new one would change nothing, too.
            (Next::Done, Readiness::Nothing) => self.compare(preparing),
            (Next::Done, Readiness::Invalid) => self.go(preparing, Stage::Findings),
            (Next::Done, Readiness::Unusable) => {
                let failure = failures::no_change_set(&self.operation, &preparing.wait.page.reason);
                self.go(preparing, Stage::Discard(Box::new(End::Failed(failure))));
            }
        }
    }

    /// Judges the change set once all pages are read.
    fn read(&mut self, mut preparing: Box<Preparing>) {
        preparing.set.changes = std::mem::take(&mut preparing.wait.changes);
        let beyond = match &self.operation.change_set {
            ChangeSetUse::Execute(shown) if preparing.unseen => change_set::beyond(&preparing.set.changes, shown),
            _ => Vec::new(),
        };
        if beyond.is_empty() {
            return self.compare(preparing);
        }
        let failure = failures::does_more(&self.operation, &beyond);
        self.go(preparing, Stage::Discard(Box::new(End::Failed(failure))));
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
                self.go(preparing, Stage::Discard(Box::new(End::Failed(failure))));
            }
            _ => self.accept(preparing),
        }
    }

    fn accept(&mut self, preparing: Box<Preparing>) {
        let stage = match preparing.wait.readiness {
            Readiness::Nothing => Stage::Discard(Box::new(End::NothingToDo)),
            _ if self.previews() => Stage::Findings,
            _ => Stage::Execute,
        };
        self.go(preparing, stage);
    }

    /// Reads the findings of early validation. Findings that may not be read are no reason to fail: the change set
    /// itself says whether it is valid.
    fn findings(&mut self, mut preparing: Box<Preparing>, answer: CallResult<Vec<ValidationFinding>>) {
        preparing.set.findings = answer.unwrap_or_default();
        if preparing.wait.readiness == Readiness::Invalid {
            let failure = failures::invalid(&self.operation, &preparing.wait.page.reason, &preparing.set.findings);
            return self.go(preparing, Stage::Discard(Box::new(End::Failed(failure))));
        }
        self.previewed(Prepared::Made(Box::new(preparing.set)));
    }

    pub(super) fn previewed(&mut self, prepared: Prepared) {
        let stack = self.stack.clone();
        self.finish(Outcome::Previewed { stack, prepared });
    }

    fn prepare_again(&mut self, now: Timestamp, preparing: Box<Preparing>, error: &CallError) {
        self.attempts += 1;
        if error.kind.is_passing() && self.attempts <= MOST_ATTEMPTS {
            self.phase = Phase::Prepare(preparing);
            return self.call_at(now + Millis((500 << self.attempts).min(30_000)));
        }
        if has_moved(error) {
            let step = preparing.step(&self.operation.name);
            return self.refused(now, &step, error);
        }
        let what = format!("no change set of stack {} could be made", self.operation.name);
        self.fail(from_call_while(error, &what), false);
    }
}
