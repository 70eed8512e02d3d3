//! Changes of the program. Each one alternates between two values, so any sequence of them is valid.

use std::time::Duration;

use anyhow::{Result, ensure};
use clap::ValueEnum;
use real_clients::node_packages::DEFAULT_RELEASE;
use real_clients::pulumi::UP;
use serde_json::{Value, json};
use starburst_tests::real::program::{CACHE_PERCENT, COORDINATORS, WORKERS};
use starburst_tests::real::{Cluster, Program};

use super::Allowed;
use super::clients::Clients;
use super::rows::SCHEMA;
use super::setup::{Deployment, INSTANCE_TYPE, Setup, access_control};

pub const EXTRA_CATALOG: &str = "extra";
const ACCESS_CONTROL: &str = "presto.accessControl";
/// Old nodes can drain after the apply, and the program's `drainTimeout` is five minutes.
const DRAIN: Duration = Duration::from_secs(6 * 60);
/// The words with which a preview announces failing queries.
const OUTAGES: [&str; 4] =
    ["the cluster is down", "new queries can fail", "while new ones fail", "tables cannot be resolved"];

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Change {
    WorkerCount,
    WorkerType,
    /// From one to two, to three, and back to one.
    CoordinatorCount,
    CoordinatorType,
    Release,
    Strategy,
    Catalog,
    Grant,
    Preload,
    Property,
    /// Ctrl-C while workers are replaced, and the same apply again.
    InterruptedUpdate,
    /// An update whose workers do not start, and then the previous program.
    FailingWorkers,
    FailingCoordinators,
}

impl Change {
    pub fn applies_to(self, setup: Setup) -> bool {
        match self {
            Self::Release | Self::Strategy => setup != Setup::Prestodb,
            Self::Grant => setup == Setup::Login,
            Self::Preload => setup != Setup::Embedded,
            _ => true,
        }
    }

    fn next_program(self, deployment: &Deployment) -> Program {
        let program = deployment.cluster().program();
        let toggle = |path: &str, usual: Value, other: Value| {
            program.clone().with(path, if deployment.input(path) == other { usual } else { other })
        };
        let broken = |path: &str| {
            let mut properties = deployment.input(path);
            // The preview only warns that the nodes lack this variable.
            properties["query.max-length"] = "${ENV:NO_SUCH_VARIABLE}".into();
            program.clone().with(path, properties)
        };
        match self {
            Self::WorkerCount => toggle(WORKERS, 1.into(), 2.into()),
            Self::WorkerType => toggle("ec2.workerInstanceType", INSTANCE_TYPE.into(), "r5.large".into()),
            Self::CoordinatorCount => program.with(COORDINATORS, deployment.count(COORDINATORS) % 3 + 1),
            Self::CoordinatorType => toggle("ec2.coordinatorInstanceType", INSTANCE_TYPE.into(), "r5.large".into()),
            Self::Release => {
                program.release(if deployment.input("presto.version") == 476 { DEFAULT_RELEASE } else { 476 })
            }
            Self::Strategy => toggle("ec2.rollingUpdate.strategy", Value::Null, "blueGreen".into()),
            Self::Catalog => {
                toggle(&format!("catalogs.{EXTRA_CATALOG}"), Value::Null, json!({ "connector": { "name": "tpch" } }))
            }
            Self::Grant => toggle(ACCESS_CONTROL, access_control(false), access_control(true)),
            Self::Preload => toggle("alluxio.preload", Value::Null, json!([SCHEMA])),
            Self::Property => toggle("presto.properties", Value::Null, json!({ "query.max-history": "200" })),
            Self::InterruptedUpdate => toggle(CACHE_PERCENT, 10.into(), 11.into()),
            Self::FailingWorkers => broken("presto.workerProperties"),
            Self::FailingCoordinators => broken("presto.coordinatorProperties"),
        }
    }
}

pub fn has_guest(deployment: &Deployment) -> bool {
    deployment.input(ACCESS_CONTROL) == access_control(true)
}

pub fn apply(change: Change, deployment: &Deployment, clients: &Clients) -> Result<Allowed> {
    let cluster = deployment.cluster();
    let (before, had_guest) = (cluster.program(), has_guest(deployment));
    cluster.set_program(change.next_program(deployment))?;
    let preview = cluster.project.preview(&[])?.success()?.text();
    println!("{preview}");
    clients.let_guest_read(had_guest || has_guest(deployment));
    match change {
        Change::InterruptedUpdate => interrupt(cluster)?,
        Change::FailingWorkers | Change::FailingCoordinators => {
            let output = cluster.try_up()?.failure()?.text();
            ensure!(output.contains("'no-such-property' was not used"), "the error lacks its cause:\n{output}");
            cluster.set_program(before)?;
        }
        _ => {}
    }
    cluster.act(UP)?;
    clients.let_guest_read(has_guest(deployment));
    Ok(Allowed {
        failed_queries: OUTAGES.iter().any(|words| preview.contains(words)),
        new_nodes: !matches!(change, Change::Strategy | Change::Grant),
        healing: DRAIN,
    })
}

/// Starts an apply, and interrupts it once a node is launched.
fn interrupt(cluster: &Cluster) -> Result<()> {
    let (old, apply) = (cluster.nodes(""), cluster.project.spawn(UP)?);
    super::until_launched(cluster, &old)?;
    apply.interrupt()?;
    apply.wait(&mut |_| {})?.failure().map(drop)
}
