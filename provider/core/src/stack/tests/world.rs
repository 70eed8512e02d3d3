//! A scripted CloudFormation simulator. Each accepted call schedules the events of the next script. Time is virtual:
//! sleeping only advances the clock.

mod calls;

use std::collections::{BTreeMap, VecDeque};
use std::future::Future;
use std::pin::pin;
use std::sync::Mutex;
use std::task::{Context, Poll, Waker};

use super::scripts::Script;
use super::unused::Unused;
use crate::ports::*;
use crate::stack::{Goal, Operation, Outcome, OwnerTag};
use crate::time::{Millis, Timestamp};

/// A fault injected into a call.
#[derive(Debug, Clone, PartialEq)]
pub enum Fault {
    /// The call returns this error and has no effect.
    Answer(CallErrorKind, &'static str),
    /// The call takes effect, but its response is lost.
    LostReply,
    /// The process is killed before the effect.
    KillBefore,
    /// The process is killed after the effect, before the response.
    KillAfter,
    /// The call never returns.
    Hang,
}

/// The response to a repeated create.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Repeat {
    SameId,
    AlreadyExists,
    TokenReused,
}

#[derive(Debug, Clone)]
struct Entry {
    stack: Stack,
    /// Tokens of all calls that it ever accepted.
    tokens: Vec<String>,
    events: Vec<StackEvent>,
}

pub struct State {
    pub now: u64,
    pub cancel_at: Option<u64>,
    pub killed: bool,
    entries: Vec<Entry>,
    pub scripts: VecDeque<Script>,
    pub faults: BTreeMap<usize, Fault>,
    /// Faults by action, for the given number of calls.
    pub faulty: BTreeMap<&'static str, (Fault, usize)>,
    pub calls: Vec<(u64, &'static str)>,
    pub accepted: Vec<String>,
    pub lines: Vec<(u64, Progress)>,
    pub repeat: Repeat,
    pub page: usize,
    pub nothing_to_do: bool,
    /// Requests of all updates that reached AWS.
    pub updates: Vec<StackRequest>,
    /// Parameters of the only stack. If there are any, an update that changes none of them is a no-op.
    pub parameters: BTreeMap<String, ParameterValue>,
    /// Change sets of the only stack.
    pub sets: Vec<Made>,
    /// The changes that every change set contains.
    pub changes: Vec<ResourceChange>,
    /// Time to delete a change set, in milliseconds.
    pub deletion: u64,
    /// If not empty, every change set fails with this reason.
    pub set_fails: &'static str,
    /// Failed activities of every group.
    pub activities: Vec<String>,
    /// Events of nested stacks, newest first.
    pub nested: BTreeMap<String, Vec<StackEvent>>,
}

/// A change set.
#[derive(Debug, Clone)]
pub struct Made {
    pub name: String,
    pub execution: &'static str,
    /// Time at which it becomes ready.
    pub ready: u64,
    /// Time at which its deletion completes.
    pub gone: Option<u64>,
}

pub struct World(pub Mutex<State>);

pub const NAME: &str = "analytics";

pub fn error(kind: CallErrorKind, action: &str, message: &str) -> CallError {
    CallError {
        kind,
        action: format!("cloudformation:{action}"),
        code: "ValidationError".into(),
        message: message.into(),
    }
}

pub fn owner() -> OwnerTag {
    OwnerTag { key: "starburst:owner".into(), value: "me".into() }
}

pub fn request(body: &str) -> StackRequest {
    StackRequest {
        tags: BTreeMap::from([(owner().key, owner().value)]),
        ..StackRequest::new(TemplateSource::Body(body.into()))
    }
}

pub fn operation(goal: Goal) -> Operation {
    Operation {
        request: (goal != Goal::Delete).then(|| request(goal.verb())),
        owner: owner(),
        ..Operation::new(goal, NAME)
    }
}

impl World {
    pub fn new(scripts: Vec<Script>) -> Self {
        Self(Mutex::new(State {
            now: 1_000_000,
            cancel_at: None,
            killed: false,
            entries: Vec::new(),
            scripts: scripts.into(),
            faults: BTreeMap::new(),
            faulty: BTreeMap::new(),
            calls: Vec::new(),
            accepted: Vec::new(),
            lines: Vec::new(),
            repeat: Repeat::SameId,
            page: 3,
            nothing_to_do: false,
            updates: Vec::new(),
            parameters: BTreeMap::new(),
            sets: Vec::new(),
            changes: Vec::new(),
            deletion: 0,
            set_fails: "",
            activities: Vec::new(),
            nested: BTreeMap::new(),
        }))
    }

    /// Adds an existing stack with the given history and returns its ARN.
    pub fn with_stack(&self, ours: bool, history: &[(&str, &str)]) -> String {
        let mut state = self.0.lock().unwrap();
        let id = format!("arn:aws:cloudformation:us-east-1:1:stack/{NAME}/{}", state.entries.len());
        let tags = if ours { BTreeMap::from([(owner().key, owner().value)]) } else { BTreeMap::new() };
        let stack = Stack { id: id.clone(), name: NAME.into(), tags, ..Stack::default() };
        let time = state.now - 60_000;
        let mut entry = Entry { stack, tokens: vec![], events: vec![] };
        for (logical_id, status) in history {
            entry.push(time, logical_id, status, "", "other");
        }
        state.entries.push(entry);
        id
    }

    /// Marks the last operation of all stacks as one in express mode.
    pub fn in_express_mode(&self) {
        self.state().entries.iter_mut().for_each(|entry| entry.stack.express = true);
    }

    pub fn state(&self) -> std::sync::MutexGuard<'_, State> {
        self.0.lock().unwrap()
    }

    pub fn actions(&self) -> Vec<&'static str> {
        self.state().calls.iter().map(|(_, action)| *action).collect()
    }

    pub fn ports(&self) -> Ports<'_> {
        Ports {
            cloud_formation: self,
            change_sets: self,
            auto_scaling: self,
            compute: &Unused,
            identity: &Unused,
            objects: &Unused,
            secrets: &Unused,
            lookups: &crate::ports::NoLookups,
            prices: &crate::ports::NoPrices,
            files: &Unused,
            clock: self,
            cancellation: self,
            progress: self,
        }
    }

    /// Runs an operation to its end; `None` when the process was killed.
    pub fn run(&self, operation: Operation) -> Option<Outcome> {
        self.drive(crate::stack::run(self.ports(), operation))
    }

    /// Runs a future to completion in virtual time; `None` if the process was killed.
    pub fn drive<T>(&self, future: impl Future<Output = T>) -> Option<T> {
        let mut future = pin!(future);
        let mut context = Context::from_waker(Waker::noop());
        for _ in 0..100 {
            if let Poll::Ready(outcome) = future.as_mut().poll(&mut context) {
                return Some(outcome);
            }
            if self.state().killed {
                self.state().killed = false;
                return None;
            }
        }
        panic!("the attempt neither ends nor sleeps");
    }

    /// Returns the names of the existing change sets.
    pub fn sets(&self) -> Vec<String> {
        self.state().sets.iter().map(|set| set.name.clone()).collect()
    }

    /// Records a call and returns its injected fault, if any.
    fn begin(&self, action: &'static str) -> Option<Fault> {
        let mut state = self.state();
        let now = state.now;
        state.calls.push((now, action));
        let number = state.calls.len();
        let by_action = match state.faulty.get_mut(action) {
            Some((fault, left)) if *left > 0 => {
                *left -= 1;
                Some(fault.clone())
            }
            _ => None,
        };
        by_action.or_else(|| state.faults.remove(&number))
    }

    pub(super) async fn play<T: Send>(
        &self,
        action: &'static str,
        effect: impl FnOnce(&mut State) -> CallResult<T> + Send,
    ) -> CallResult<T> {
        match self.begin(action) {
            None => effect(&mut self.state()),
            Some(Fault::Answer(kind, message)) => Err(error(kind, action, message)),
            Some(Fault::LostReply) => {
                let _ = effect(&mut self.state());
                Err(error(CallErrorKind::Transport, action, "connection reset"))
            }
            Some(Fault::Hang) => std::future::pending().await,
            Some(Fault::KillBefore) => {
                self.state().killed = true;
                std::future::pending().await
            }
            Some(Fault::KillAfter) => {
                let _ = effect(&mut self.state());
                self.state().killed = true;
                std::future::pending().await
            }
        }
    }
}

impl Entry {
    fn push(&mut self, time: u64, logical_id: &str, status: &str, reason: &str, token: &str) {
        let own = logical_id == "@";
        self.events.push(StackEvent {
            id: format!("{}-{}", self.stack.id, self.events.len()),
            stack_id: self.stack.id.clone(),
            logical_id: if own { NAME.into() } else { logical_id.into() },
            physical_id: if own { self.stack.id.clone() } else { format!("physical-{logical_id}") },
            resource_type: match logical_id {
                _ if own || reason.contains("Embedded stack") => "AWS::CloudFormation::Stack",
                "Workers" => "AWS::AutoScaling::AutoScalingGroup",
                _ => "AWS::EC2::Thing",
            }
            .into(),
            status: status.into(),
            reason: reason.into(),
            token: token.into(),
            operation_id: String::new(),
            hook: String::new(),
            time: Timestamp(time),
        });
    }

    fn shown(&self, now: u64) -> Stack {
        let status = self
            .events
            .iter()
            .rev()
            .find(|event| event.is_of_stack() && event.time.0 <= now)
            .map_or("", |event| event.status.as_str());
        Stack { status: status.into(), ..self.stack.clone() }
    }
}

impl State {
    /// Stores the parameters of a request and returns whether any changed.
    pub(super) fn take(&mut self, at: usize, request: &StackRequest) -> bool {
        let before = self.parameters.clone();
        let sent = request.parameters.iter().filter(|(_, value)| **value != ParameterValue::Previous);
        self.parameters.extend(sent.map(|(name, value)| (name.clone(), value.clone())));
        let shown = self.parameters.iter().map(|(name, value)| match value {
            ParameterValue::Text(text) => (name.clone(), text.clone()),
            _ => (name.clone(), "****".to_owned()),
        });
        self.entries[at].stack.parameters = shown.collect();
        before != self.parameters
    }

    pub(super) fn find(&self, stack: &str) -> Option<usize> {
        let by_id = self.entries.iter().position(|entry| entry.stack.id == stack);
        by_id.or_else(|| {
            self.entries
                .iter()
                .position(|entry| entry.stack.name == stack && entry.shown(self.now).status != "DELETE_COMPLETE")
        })
    }

    pub(super) fn accept(&mut self, at: usize, what: &str, token: &str) {
        self.accepted.push(what.to_owned());
        let script = self.scripts.pop_front().unwrap_or_default();
        let now = self.now;
        let entry = &mut self.entries[at];
        entry.tokens.push(token.to_owned());
        entry.events.retain(|event| event.time.0 <= now);
        for (seconds, logical_id, status, reason) in script {
            entry.push(now + seconds * 1000, logical_id, status, reason, token);
        }
    }
}

pub const fn seconds(seconds: u64) -> Millis {
    Millis::from_seconds(seconds)
}
