//! Harness for an update under load: creates a cluster, runs queries on it, updates it over the Pulumi protocol, and
//! returns the plan together with the simulator's measurements.

use std::collections::BTreeSet;

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::cluster::{Load, Report};
use fake_aws::groups::Instance;
use fake_aws::state::AccountRegion;
use fake_aws::{ACCOUNT, World};
use serde_json::Value as Json;
use starburst_core::cluster::{Inputs, Plan, Prior, plan};
use starburst_core::value::Value;
use starburst_schema::Role;

use starburst_tests::support::pulumi::{ApplyFailure, Bench, REGION, STACK, Stored};

/// Milliseconds of load before an update.
const WARM_UP: i64 = 300_000;
/// Polls for terminating nodes `LOOKS` times, `PAUSE` milliseconds apart: 90 minutes in total.
const LOOKS: usize = 540;
const PAUSE: i64 = 10_000;
/// Milliseconds allowed for the remaining queries to finish.
const WIND_DOWN: i64 = 10 * 60_000;

/// The results of an update under load.
pub struct Rolled {
    pub plan: Plan,
    /// The simulator's measurements.
    pub report: Report,
    /// Sizes of the batches that CloudFormation terminated.
    pub worker_batches: Vec<usize>,
    pub coordinator_batches: Vec<usize>,
    /// The new state, or the failure.
    pub result: std::result::Result<Stored, ApplyFailure>,
    /// Workers before and after.
    pub before: Vec<Instance>,
    pub after: Vec<Instance>,
    /// Status of the stack at the end.
    pub status: String,
}

/// Advances the simulator's clock.
pub fn pass(simulator: &World, ms: i64) {
    simulator.advance_to(simulator.now().plus_ms(ms));
}

/// Returns the instances of the group with this logical ID, including terminating ones.
pub fn instances(simulator: &World, logical: &str) -> Vec<Instance> {
    let place = AccountRegion { account: ACCOUNT.into(), region: REGION.into() };
    simulator.with(|w| {
        let group = w.region(&place).groups.values().find(|g| g.logical == logical);
        group.map(|g| g.instances.clone()).unwrap_or_default()
    })
}

fn any_leaves(simulator: &World) -> bool {
    let leave = |logical| instances(simulator, logical).iter().any(|instance| !instance.counts());
    leave("Workers") || leave("Coordinators")
}

/// Returns a group's batch sizes, parsed from the stack events starting at index `from`.
pub fn batches(simulator: &World, logical: &str, from: usize) -> Vec<usize> {
    let events = simulator.events(REGION, STACK).into_iter().skip(from).filter(|(id, _, _)| id == logical);
    let ids = events.filter_map(|(_, _, why)| {
        let (ids, _) = why.strip_prefix("Terminating instance(s) [")?.split_once(']')?;
        Some(ids.split(',').count())
    });
    ids.collect()
}

/// Returns the core's plan for checked inputs.
pub fn planned(stored: &Stored, inputs: &Json) -> Plan {
    let prior =
        Prior::new(stored.id.clone(), Value::from(&stored.inputs), Value::from(&stored.outputs)).expect("a known form");
    plan(Some(&prior), &Inputs::from(inputs))
}

/// Creates a cluster and puts it under load. `waits` sets whether CloudFormation waits for termination hooks.
pub async fn loaded(inputs: &Json, waits: bool) -> Result<(Bench, Stored)> {
    let bench = Bench::new().await?;
    let made = bench.create(inputs).await?;
    let stored = made.map_err(|apply_failure| anyhow!("create: {}", apply_failure.text))?;
    put_under_load(&bench, waits)?;
    Ok((bench, stored))
}

pub fn put_under_load(bench: &Bench, waits: bool) -> Result<()> {
    bench.simulator.settings(|settings| settings.roll_waits_for_hook = waits);
    ensure!(bench.simulator.load(REGION, STACK, Some(Load::default())), "there is a stack to put load on");
    pass(&bench.simulator, WARM_UP);
    Ok(())
}

/// Runs and measures an update under load, until the last old node has terminated.
pub async fn roll(bench: &Bench, stored: &Stored, inputs: &Json) -> Result<Rolled> {
    let simulator = &bench.simulator;
    let checked = bench.checked(Some(&stored.inputs), inputs).await?;
    let plan = planned(stored, &checked);
    let before = instances(simulator, "Workers");
    let events = simulator.events(REGION, STACK).len();
    simulator.observe(REGION, STACK);
    let result = bench.update_with(stored, &checked, false).await?;
    // CloudFormation can finish while nodes are still draining.
    for _ in 0..LOOKS {
        if !any_leaves(simulator) {
            break;
        }
        pass(simulator, PAUSE);
    }
    ensure!(!any_leaves(simulator), "a node never leaves");
    simulator.load(REGION, STACK, None);
    pass(simulator, WIND_DOWN);
    let report = simulator.observed(REGION, STACK);
    let status = simulator.stack_status(REGION, STACK).context("the stack is gone")?;
    let worker_batches = batches(simulator, "Workers", events);
    let coordinator_batches = batches(simulator, "Coordinators", events);
    let after = instances(simulator, "Workers");
    Ok(Rolled { plan, report, worker_batches, coordinator_batches, result, before, after, status })
}

impl Rolled {
    /// Returns the minimum number of nodes that the plan keeps in service: the rolling update's floor, or else the
    /// smaller of the old and new sizes. Returns `None` for a restart, which has no minimum.
    pub fn floor(&self, role: Role, there: usize, then: usize) -> Option<usize> {
        if !self.plan.restart.is_empty() {
            return None;
        }
        let roll = self.plan.rolls.iter().find(|roll| roll.role == role);
        Some(roll.map_or(there.min(then), |roll| roll.floor as usize))
    }

    /// Returns the planned number of batches for a role.
    pub fn previewed(&self, role: Role) -> usize {
        self.plan.rolls.iter().find(|roll| roll.role == role).map_or(0, |roll| roll.batches as usize)
    }

    /// Counts the workers that survived the update.
    pub fn kept(&self) -> usize {
        let then: BTreeSet<&str> = self.after.iter().map(|instance| instance.id.as_str()).collect();
        self.before.iter().filter(|instance| then.contains(instance.id.as_str())).count()
    }
}
