//! One cluster goes through a sequence of changes and faults, while the engine's own clients insert and read rows.
//! `tests/README.md` says how to choose the sequence, and what is checked after each step.

mod changes;
mod clients;
mod faults;
mod health;
mod rows;
mod scenario;
mod setup;

use std::time::{Duration, Instant};

use anyhow::{Result, bail, ensure};
use starburst_tests::real::{Cluster, Wait};

use super::steps::step;
use clients::Clients;
use scenario::{Scenario, Step};
use setup::Deployment;

/// Three coordinators and two workers, twice in a blue/green update. They rarely use their whole heaps.
const MEMORY: u64 = 18;
const FIXED: &str = "default worker-count kill:alluxio:active fill-disk:active no-s3 interrupted-update reboot:worker";
const LIMIT: Duration = Duration::from_secs(90 * 60);
/// No step starts after this time, so that a run ends within the limit.
const LAST_START: Duration = Duration::from_secs(65 * 60);

/// What the preview or the manual allows a step to do.
struct Allowed {
    failed_queries: bool,
    new_nodes: bool,
    /// The time that the cluster may then need to heal.
    healing: Duration,
}

#[test(slow)]
fn one_cluster_survives() -> Result<()> {
    let text = std::env::var("STARBURST_SCENARIO").unwrap_or_else(|_| FIXED.to_owned());
    let scenario = Scenario::parse(&text)?;
    let needs = || setup::prepare(scenario.setup);
    super::on_real_nodes_within(LIMIT, MEMORY, needs, |base| {
        let started = Instant::now();
        let deployment = Deployment::create(base, scenario.setup)?;
        let cluster = deployment.cluster();
        cluster.say(&format!("scenario: {scenario}"));
        let clients = Clients::start(&deployment)?;
        let at_start = Allowed { failed_queries: false, new_nodes: false, healing: faults::SERVICE_START };
        health::wait(&deployment, &clients, &at_start)?;
        let (mut tried, mut passed) = (Vec::new(), 0);
        for &next in scenario.steps.iter().take_while(|_| started.elapsed() < LAST_START) {
            tried.push(next);
            cluster.say(&format!("step {}: {next}", tried.len()));
            let mut is_healed = false;
            step(&format!("{}-{next}", tried.len()), || {
                let broken_promises = take(next, &deployment, &clients)?;
                is_healed = true;
                ensure!(broken_promises.is_empty(), "{}", broken_promises.join("\n"));
                passed += 1;
                Ok(())
            });
            if !is_healed {
                break;
            }
        }
        cluster.say(&format!("{passed} of {} steps passed; {}", tried.len(), clients.summary()));
        if passed < tried.len() {
            let seed = text.parse::<u64>().map(|seed| format!(" seed {seed}")).unwrap_or_default();
            bail!("replay{seed} with: .ci/slow soak --scenario '{}'", Scenario { steps: tried, ..scenario });
        }
        drop(clients);
        cluster.world.end().map(drop)
    })
}

/// Takes a step, and returns what went wrong in it. Fails if the cluster does not heal.
fn take(step: Step, deployment: &Deployment, clients: &Clients) -> Result<Vec<String>> {
    let cluster = deployment.cluster();
    let nodes = cluster.nodes("");
    let allowed = match step {
        Step::Change(change) => changes::apply(change, deployment, clients)?,
        Step::Fault(fault) => faults::inject(fault, deployment)?,
    };
    health::wait(deployment, clients, &allowed)?;
    let mut failures = clients.take_failures();
    cluster.say(&format!("healed; {} queries failed, allowed: {}", failures.len(), allowed.failed_queries));
    if allowed.failed_queries {
        failures.clear();
    }
    let checks = [health::check_status, health::check_inputs, health::check_plan];
    let mut problems =
        Vec::from_iter(checks.iter().filter_map(|check| Some(format!("{:#}", check(deployment).err()?))));
    if !allowed.new_nodes && cluster.nodes("") != nodes {
        problems.push(format!("the nodes were {nodes:?}, and are {:?}", cluster.nodes("")));
    }
    failures.extend(clients.take_failures());
    Ok([clients.take_wrong_results(), problems, failures].concat())
}

/// Waits until a node runs that is not among these.
fn until_launched(cluster: &Cluster, old: &[String]) -> Result<()> {
    let mut wait = Wait::new(&cluster.world);
    while cluster.nodes("").iter().all(|node| old.contains(node)) {
        wait.pause("no new node is launched")?;
    }
    Ok(())
}
