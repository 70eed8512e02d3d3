//! The simulated account that all states of a sequence share, with helpers to inspect stacks and kill the plugin.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::{Context as _, Result};
use fake_aws::stacks::Stack;
use fake_aws::{self as fake, Effect};
use starburst_provider::environment::Environment;

use starburst_tests::support::model_world::{self, Started};

/// The inputs that these tests vary.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Program {
    /// `ec2.workerCount`.
    pub workers: i64,
    /// `monitoring.logRetentionDays`.
    pub days: i64,
    /// The tag `team` of the stack.
    pub team: String,
}

/// A field of `Program`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Knob {
    Workers,
    Days,
    Team,
}

impl Knob {
    pub const ALL: [Self; 3] = [Self::Workers, Self::Days, Self::Team];

    /// Returns the Pulumi input path.
    pub fn camel(self) -> &'static str {
        match self {
            Self::Workers => "ec2.workerCount",
            Self::Days => "monitoring.logRetentionDays",
            Self::Team => "stack.tags",
        }
    }

    /// Returns the Terraform attribute path.
    pub fn snake(self) -> &'static str {
        match self {
            Self::Workers => "ec2.worker_count",
            Self::Days => "monitoring.log_retention_days",
            Self::Team => "stack.tags",
        }
    }

    /// Converts a dotted path to a JSON pointer.
    pub fn pointer(path: &str) -> String {
        format!("/{}", path.replace('.', "/"))
    }
}

impl Program {
    /// Returns the initial program of every state.
    pub fn first() -> Self {
        Self { workers: 2, days: 30, team: "a".to_owned() }
    }

    /// Toggles an input between its two values.
    pub fn turn(&mut self, knob: Knob) {
        match knob {
            Knob::Workers => self.workers = if self.workers == 2 { 3 } else { 2 },
            Knob::Days => self.days = if self.days == 30 { 90 } else { 30 },
            Knob::Team => self.team = if self.team == "a" { "b" } else { "a" }.to_owned(),
        }
    }

    /// Returns one value, to compare and to print.
    pub fn value(&self, knob: Knob) -> String {
        match knob {
            Knob::Workers => self.workers.to_string(),
            Knob::Days => self.days.to_string(),
            Knob::Team => self.team.clone(),
        }
    }
}

/// The point in an apply at which the plugin is killed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cut {
    /// After AWS accepts the create, update or delete request, but before the plugin gets the response.
    Request,
    /// After the call with this index takes effect.
    Call(u32),
}

/// The simulator, its server, and the environments that connect plugins to it.
pub struct Aws {
    pub simulator: Arc<fake::World>,
    /// One provider environment per state.
    worlds: [Arc<dyn Environment>; 2],
    /// Index of the active state.
    state: AtomicUsize,
    _server: fake::Server,
}

impl Aws {
    /// Returns an empty account in which operations finish instantly.
    pub async fn new() -> Result<Self> {
        let started = model_world::start(model_world::instantly()).await?;
        let worlds = ["default", "prod"].map(|workspace| started.world_of_state(workspace));
        let Started { simulator, server, .. } = started;
        Ok(Self { simulator, worlds, state: AtomicUsize::new(0), _server: server })
    }

    /// Switches the active state.
    pub fn turn_to(&self, state: usize) {
        self.state.store(state, Ordering::Relaxed);
    }

    /// Returns the provider environment of the active state.
    pub fn world(&self) -> Arc<dyn Environment> {
        self.worlds[self.state.load(Ordering::Relaxed)].clone()
    }

    /// Schedules a kill for the next plugin that calls AWS.
    pub fn arm(&self, cut: Option<Cut>) {
        match cut {
            None => {}
            Some(Cut::Call(skip)) => self.simulator.fault("", "", skip, 1, Effect::HoldAfter),
            Some(Cut::Request) => {
                for action in ["CreateStack", "UpdateStack", "DeleteStack", "ExecuteChangeSet"] {
                    self.simulator.fault("cloudformation", action, 0, 1, Effect::HoldAfter);
                }
            }
        }
    }

    /// Cancels scheduled kills.
    pub fn disarm(&self) {
        self.simulator.with(|state| state.faults.calls.clear());
    }

    /// Returns the ARN and status of every existing root stack.
    pub fn living(&self) -> Vec<(String, String)> {
        self.simulator.with(|state| {
            let stacks = state.places.values().flat_map(|region| region.stacks.values());
            let living = stacks.filter(|stack| stack.parent.is_none() && stack.status != "DELETE_COMPLETE");
            living.map(|stack| (stack.arn.clone(), stack.status.clone())).collect()
        })
    }

    /// Returns the inputs that a stack is deployed with.
    pub fn program(&self, arn: &str) -> Result<Program> {
        self.simulator.with(|state| {
            let stack = state.stack(arn).with_context(|| format!("no stack {arn}"))?;
            let team = stack.config.tags.get("team").cloned().unwrap_or_default();
            Ok(Program { workers: number(stack, "WorkersCount")?, days: number(stack, "LogRetentionDays")?, team })
        })
    }

    /// Returns the desired capacity of the worker group.
    pub fn workers(&self) -> Option<usize> {
        self.simulator.with(|state| {
            let mut groups = state.places.values().flat_map(|region| region.groups.values());
            groups.find(|group| group.logical == "Workers").map(|group| group.desired)
        })
    }

    /// Returns how many calls were made so far.
    pub fn mark(&self) -> usize {
        self.simulator.calls().len()
    }

    /// Returns the successful mutating calls since `mark`.
    pub fn changes_since(&self, mark: usize) -> Vec<String> {
        let reads = ["Describe", "Get", "List", "Head", "Validate", "Estimate", "Simulate"];
        let calls = self.simulator.calls().into_iter().skip(mark).filter(|call| call.outcome == "ok");
        calls.map(|call| call.action).filter(|action| !reads.iter().any(|verb| action.starts_with(verb))).collect()
    }
}

fn number(stack: &Stack, name: &str) -> Result<i64> {
    let parameter = stack.config.parameters.get(name).with_context(|| format!("no parameter {name}"))?;
    Ok(parameter.given.parse()?)
}
