//! User commands, the states that they act on, and the invariants checked after each command.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use anyhow::{Result, bail};

use super::aws::{Aws, Cut, Knob, Program};
use super::client::{Order, Protocol, Report, Run, State, Step, current};
use starburst_tests::support::pulumi::STACK;

/// Identifies a cluster in a program and its state. The second state represents another workspace or a copy of the
/// folder. A program's second cluster has the same `stack.name` as its first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    /// Index of the state.
    pub state: usize,
    /// Index of the cluster in the program.
    pub cluster: usize,
}

/// The one cluster of the first state.
pub const HERE: Place = Place { state: 0, cluster: 0 };
/// The same program's cluster in another state.
pub const ELSEWHERE: Place = Place { state: 1, cluster: 0 };
/// Another resource of the first program, with the same name.
pub const BESIDE: Place = Place { state: 0, cluster: 1 };

/// A step of a sequence.
#[derive(Debug, Clone, PartialEq)]
pub enum Command {
    /// Applies the program after changing the inputs in `turned`.
    Up { at: Place, turned: Vec<Knob>, ignored: Vec<Knob>, cut: Option<Cut> },
    /// Forces a replacement. A dependent resource may fail in the same run.
    Replace { at: Place, order: Order, dependent_fails: bool, cut: Option<Cut> },
    /// Refreshes a state.
    Refresh { state: usize },
    /// Renames the resource in the program.
    Rename { at: Place },
    /// Removes the cluster from the program, and applies.
    Remove { at: Place, cut: Option<Cut> },
    /// Destroys everything in a state.
    Destroy { state: usize, cut: Option<Cut> },
    /// Lets AWS finish the operations in progress.
    Pause,
}

/// Returns a command that applies the unchanged program.
pub fn up(at: Place) -> Command {
    Command::Up { at, turned: Vec::new(), ignored: Vec::new(), cut: None }
}

/// Like `up`, but the plugin is killed at `cut`.
pub fn killed_up(at: Place, cut: Cut) -> Command {
    Command::Up { at, turned: Vec::new(), ignored: Vec::new(), cut: Some(cut) }
}

pub fn destroy(state: usize) -> Command {
    Command::Destroy { state, cut: None }
}

impl fmt::Display for Place {
    fn fmt(&self, text: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(text, "{} in state {}", if self.cluster == 0 { "joint" } else { "twin" }, self.state)
    }
}

impl fmt::Display for Command {
    fn fmt(&self, text: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self::Up { cut, .. } | Self::Replace { cut, .. } | Self::Remove { cut, .. } | Self::Destroy { cut, .. }) =
            self
        else {
            return match self {
                Self::Refresh { state } => write!(text, "refresh state {state}"),
                Self::Rename { at } => write!(text, "rename {at}"),
                _ => write!(text, "AWS ends what it has begun"),
            };
        };
        match self {
            Self::Up { at, turned, ignored, .. } => {
                write!(text, "apply {at}")?;
                turned.iter().try_for_each(|knob| write!(text, ", {knob:?} changed"))?;
                ignored.iter().try_for_each(|knob| write!(text, ", {knob:?} ignored"))?;
            }
            Self::Replace { at, order, dependent_fails, .. } => {
                let fails = if *dependent_fails { ", a dependent fails" } else { "" };
                write!(text, "replace {at}, {order:?}{fails}")?;
            }
            Self::Remove { at, .. } => write!(text, "take {at} out of the program")?,
            Self::Destroy { state, .. } => write!(text, "destroy state {state}")?,
            _ => {}
        }
        cut.iter().try_for_each(|cut| write!(text, ", killed at {cut:?}"))
    }
}

/// Invariant violations, most severe first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rule {
    /// An entry's stack was deleted, and not through that entry.
    LiveClusterGone,
    /// Two entries have one stack.
    TwoOwners,
    /// A stack without an entry that no message names.
    LeftBehind,
    /// An apply did not match its plan.
    AgainstThePlan,
    /// A create or replacement was reported, but the stack already existed.
    NothingWasMade,
    /// An apply succeeded, but its stack operation is still in progress.
    StillMoving,
    /// The client aborted because a response violated the protocol.
    Protocol,
}

/// Tracks an account and the states that use it.
pub struct Ledger {
    pub aws: Aws,
    /// The result of the last command.
    pub report: Report,
    /// Rules that were broken so far, with the command that broke each.
    pub broken: Vec<(Rule, String)>,
    protocol: Protocol,
    states: [State; 2],
    programs: BTreeMap<Place, (String, Program)>,
    /// Stacks without an entry that were reported to the user or left by a killed plugin.
    excused: BTreeSet<String>,
    renamed: usize,
}

impl Ledger {
    /// Starts with an empty account and empty states.
    pub async fn new(protocol: Protocol) -> Result<Self> {
        let (aws, report, states) = (Aws::new().await?, Report::default(), Default::default());
        let (broken, programs, excused, renamed) = (Vec::new(), BTreeMap::new(), BTreeSet::new(), 0);
        Ok(Self { aws, report, broken, protocol, states, programs, excused, renamed })
    }

    /// ARN of the stack to which the entry of a place refers.
    pub fn stack(&self, at: Place) -> Option<&str> {
        let (name, _) = self.programs.get(&at)?;
        let state = &self.states[at.state];
        current(state, name).map(|at| state[at].stack.as_str())
    }

    /// Runs a command, and records newly broken rules.
    pub async fn run(&mut self, command: &Command) {
        let before = self.before(command);
        let found = match self.done(command).await {
            Err(error) => vec![(Rule::Protocol, format!("{error:#}"))],
            Ok((killed, run)) => {
                let mut found = self.entries();
                found.extend(self.strangers(killed));
                if let (Some(run), false) = (run, killed) {
                    found.extend(self.as_planned(&run, &before));
                }
                found
            }
        };
        for (rule, what) in found {
            if !self.broken.iter().any(|(_, told)| told.ends_with(&what)) {
                self.broken.push((rule, format!("{command}: {what}")));
            }
        }
    }

    /// Finishes a sequence: completes pending work and destroys every state.
    pub async fn end(&mut self) {
        self.run(&Command::Pause).await;
        let places: Vec<Place> = self.programs.keys().copied().collect();
        for at in places {
            // Another apply deletes the superseded entries.
            if self.states[at.state].iter().any(|entry| entry.superseded) {
                self.run(&up(at)).await;
            }
        }
        for state in 0..self.states.len() {
            if !self.states[state].is_empty() {
                self.run(&destroy(state)).await;
            }
        }
    }

    /// Returns the resource name and inputs for a place, initializing them on first use.
    fn program(&mut self, at: Place) -> &mut (String, Program) {
        let name = if at.cluster == 0 { "joint" } else { "twin" };
        self.programs.entry(at).or_insert_with(|| (name.to_owned(), Program::first()))
    }

    /// Captures the stacks that any state refers to, and their deployed inputs.
    fn before(&self, command: &Command) -> Before {
        let stacks: BTreeSet<String> = self.states.iter().flatten().map(|entry| entry.stack.clone()).collect();
        let programs = stacks.iter().filter_map(|arn| Some((arn.clone(), self.aws.program(arn).ok()?))).collect();
        let at = match command {
            Command::Up { at, .. } | Command::Replace { at, .. } => Some(*at),
            _ => None,
        };
        Before { at, stacks, programs }
    }

    /// Executes a command. Returns whether the plugin was killed, and the `Run` if the command was an apply.
    async fn done(&mut self, command: &Command) -> Result<(bool, Option<Run>)> {
        self.report = Report::default();
        let (state, run) = match command {
            Command::Pause => {
                self.aws.simulator.settle(100_000);
                return Ok((false, None));
            }
            Command::Rename { at } => {
                self.renamed += 1;
                let new = format!("renamed{}", self.renamed);
                let old = std::mem::replace(&mut self.program(*at).0, new.clone());
                self.states[at.state].iter_mut().filter(|entry| entry.name == old).for_each(|entry| {
                    entry.name.clone_from(&new);
                });
                return Ok((false, None));
            }
            Command::Refresh { state } | Command::Destroy { state, .. } => (*state, None),
            Command::Remove { at, .. } => (at.state, None),
            Command::Up { at, turned, ignored, cut } => {
                let (_, program) = self.program(*at);
                turned.iter().for_each(|knob| program.turn(*knob));
                (at.state, Some(self.run_of(*at, ignored, None, false, *cut)))
            }
            Command::Replace { at, order, dependent_fails, cut } => {
                (at.state, Some(self.run_of(*at, &[], Some(*order), *dependent_fails, *cut)))
            }
        };
        let removed = match command {
            Command::Remove { at, .. } => Some(self.program(*at).0.clone()),
            _ => None,
        };
        self.aws.turn_to(state);
        let held = self.aws.simulator.held();
        let (aws, protocol, report) = (&self.aws, self.protocol, &mut self.report);
        let state = &mut self.states[state];
        let ended = async {
            match (command, &run) {
                (Command::Refresh { .. }, _) => protocol.refresh(aws, state, report).await,
                (Command::Destroy { cut, .. } | Command::Remove { cut, .. }, _) => {
                    protocol.destroy(aws, state, removed.as_deref(), *cut, report).await
                }
                (_, Some(run)) => protocol.up(aws, state, run, report).await,
                (_, None) => bail!("nothing to run"),
            }
        };
        let killed = tokio::select! {
            biased;
            () = aws.simulator.until_held(held + 1) => true,
            ended = ended => {
                ended?;
                false
            }
        };
        self.aws.disarm();
        Ok((killed, run))
    }

    fn run_of(
        &mut self,
        at: Place,
        ignored: &[Knob],
        replace: Option<Order>,
        dependent_fails: bool,
        cut: Option<Cut>,
    ) -> Run {
        let (name, program) = self.program(at).clone();
        // The second cluster explicitly sets the first one's default stack name.
        let stack_name = (at.cluster == 1).then(|| STACK.to_owned());
        Run { name, stack_name, program, ignored: ignored.to_vec(), replace, dependent_fails, cut }
    }

    /// Checks that every entry has an existing stack of its own.
    fn entries(&self) -> Vec<(Rule, String)> {
        let living: BTreeMap<String, String> = self.aws.living().into_iter().collect();
        let (mut owners, mut found) = (BTreeMap::new(), Vec::new());
        for (state, entry) in self.states.iter().enumerate().flat_map(|(at, all)| all.iter().map(move |one| (at, one)))
        {
            let (owner, stack) = (format!("{} of state {state}", entry.name), &entry.stack);
            let status = living.get(stack).map_or("DELETE_COMPLETE", String::as_str);
            if entry.superseded || entry.deleting && status.starts_with("DELETE") {
                continue;
            }
            if status.starts_with("DELETE") {
                found.push((Rule::LiveClusterGone, format!("{owner} has {}, which is {status}", short(stack))));
            } else if let Some(other) = owners.insert(stack, owner.clone()) {
                found.push((Rule::TwoOwners, format!("{other} and {owner} both have {}", short(stack))));
            }
        }
        found
    }

    /// Checks that every stack without an entry was reported to the user or left by a killed plugin.
    fn strangers(&mut self, killed: bool) -> Vec<(Rule, String)> {
        let known: BTreeSet<&String> = self.states.iter().flatten().map(|entry| &entry.stack).collect();
        let strangers: BTreeSet<String> =
            self.aws.living().into_iter().map(|(arn, _)| arn).filter(|arn| !known.contains(arn)).collect();
        self.excused.retain(|arn| strangers.contains(arn));
        let errors = &self.report.errors;
        let named =
            |arn: &str| arn.split('/').nth(1).is_some_and(|name| errors.iter().any(|error| error.contains(name)));
        self.excused.extend(strangers.iter().filter(|arn| killed || named(arn)).cloned());
        let untold = strangers.difference(&self.excused);
        untold.map(|arn| (Rule::LeftBehind, format!("no state has {}, and no message names it", short(arn)))).collect()
    }

    /// Checks that the apply matched its plan.
    fn as_planned(&self, run: &Run, before: &Before) -> Vec<(Rule, String)> {
        let Report { step, shown, expected, changes, errors } = &self.report;
        let (Some(step), Some(expected), Some(at)) = (*step, expected, before.at) else { return Vec::new() };
        let mut found = Vec::new();
        if step == Step::Same && !changes.is_empty() {
            found.push((Rule::AgainstThePlan, format!("the plan showed no change, and the apply made {changes:?}")));
        }
        // The failure of a dependent comes after the cluster's own step.
        let well = errors.len() == usize::from(run.dependent_fails);
        let Some(stack) = self.stack(at).filter(|_| well) else { return found };
        if matches!(step, Step::Create | Step::Replace) && before.stacks.contains(stack) {
            found.push((Rule::NothingWasMade, format!("{step:?} went well, and {} was there before", short(stack))));
        }
        // Pulumi does not read a cluster whose inputs are unchanged.
        let looked = self.protocol == Protocol::Terraform || step != Step::Same;
        let living = self.aws.living();
        if let Some((_, status)) = living.iter().find(|(arn, _)| looked && arn == stack)
            && status.ends_with("_IN_PROGRESS")
        {
            found.push((Rule::StillMoving, format!("{step:?} went well, and {} is {status}", short(stack))));
        }
        let Ok(now) = self.aws.program(stack) else { return found };
        for knob in Knob::ALL {
            let (now, planned) = (now.value(knob), expected.value(knob));
            let was = before.programs.get(stack).map(|program| program.value(knob));
            let kept = !shown.contains(&knob) && was.as_ref() == Some(&now);
            if now != planned && !kept {
                let (path, shown) = (knob.camel(), if shown.contains(&knob) { "" } else { ", not shown as a change" });
                let was = was.unwrap_or_else(|| "nothing".to_owned());
                let what = format!("{path} was {was}, is planned as {planned}{shown}, and is {now}");
                found.push((Rule::AgainstThePlan, what));
            }
        }
        found
    }
}

/// Shortens a stack ARN to its name and ID.
fn short(arn: &str) -> &str {
    arn.split_once('/').and_then(|(_, rest)| rest.split_once('-').map(|_| rest)).unwrap_or(arn)
}

/// A snapshot taken before a command.
struct Before {
    at: Option<Place>,
    stacks: BTreeSet<String>,
    programs: BTreeMap<String, Program>,
}
