//! Faults, with what "When something fails" in `docs/nodes.md` says of each.

use std::fmt;
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context, Result};
use clap::ValueEnum;
use fake_aws::ApiError;
use fake_aws::faults::Effect;
use starburst_tests::real::{Cluster, disk};

use super::Allowed;
use super::scenario::name;
use super::setup::{Deployment, Setup};

const MINUTE: Duration = Duration::from_secs(60);
/// The time until systemd restarts a service.
const RESTART: Duration = Duration::from_secs(10);
/// The time until a node restarts a service that hangs.
const HANG: Duration = Duration::from_secs(3 * 60);
/// The time that a service may take to start on a busy machine.
pub const SERVICE_START: Duration = Duration::from_secs(3 * 60);
/// The program's `bootTimeout`.
const BOOT: Duration = Duration::from_secs(10 * 60);

/// The names are those of the systemd units.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Service {
    Presto,
    Alluxio,
    AlluxioProxy,
    ClientProxy,
    StarburstWatch,
    Metastore,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Node {
    Worker,
    Active,
    /// The active coordinator, if it is the only one.
    Standby,
    Metastore,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    Kill(Service, Node),
    Freeze(Service, Node),
    Lose(Node),
    Reboot(Node),
    FillDisk(Node),
    NoS3,
    /// All services but S3 and Glue fail.
    NoAwsApis,
}

pub fn all() -> impl Iterator<Item = Fault> {
    let services = [
        (Service::Presto, Node::Worker),
        (Service::Presto, Node::Active),
        (Service::Presto, Node::Standby),
        (Service::Alluxio, Node::Worker),
        (Service::Alluxio, Node::Active),
        (Service::AlluxioProxy, Node::Worker),
        (Service::ClientProxy, Node::Active),
        (Service::Metastore, Node::Metastore),
    ];
    let of_services = services.map(|(service, node)| [Fault::Kill(service, node), Fault::Freeze(service, node)]);
    let nodes = Node::value_variants().iter();
    let of_nodes = nodes.flat_map(|node| [Fault::Lose(*node), Fault::Reboot(*node), Fault::FillDisk(*node)]);
    let others = [Fault::Kill(Service::StarburstWatch, Node::Active), Fault::NoS3, Fault::NoAwsApis];
    of_services.into_iter().flatten().chain(of_nodes).chain(others)
}

impl Fault {
    pub fn applies_to(self, setup: Setup) -> bool {
        let (is_of_alluxio, is_of_metastore) = (self.is_of_alluxio(), self.node() == Some(Node::Metastore));
        match setup {
            Setup::Default => !is_of_metastore,
            Setup::Embedded => !is_of_metastore && !is_of_alluxio,
            Setup::Login | Setup::Prestodb => true,
        }
    }

    fn is_of_alluxio(self) -> bool {
        use Service::{Alluxio, AlluxioProxy};
        matches!(self, Self::Kill(Alluxio | AlluxioProxy, _) | Self::Freeze(Alluxio | AlluxioProxy, _))
    }

    fn node(self) -> Option<Node> {
        match self {
            Self::Kill(_, node) | Self::Freeze(_, node) => Some(node),
            Self::Lose(node) | Self::Reboot(node) | Self::FillDisk(node) => Some(node),
            Self::NoS3 | Self::NoAwsApis => None,
        }
    }

    /// `needs_alluxio` is true in the cache mode `cluster`.
    fn allowed(self, is_on_standby: bool, needs_alluxio: bool) -> Allowed {
        let failed_queries = match self {
            Self::NoAwsApis | Self::Kill(Service::StarburstWatch, _) => false,
            Self::NoS3 => true,
            Self::FillDisk(_) => needs_alluxio,
            _ if self.is_of_alluxio() => needs_alluxio,
            Self::Lose(_) | Self::Reboot(_) => !is_on_standby || needs_alluxio,
            Self::Kill(..) | Self::Freeze(..) => !is_on_standby,
        };
        let healing = match self {
            Self::Lose(_) | Self::Reboot(_) => BOOT,
            Self::Freeze(..) => HANG + SERVICE_START,
            _ => SERVICE_START,
        };
        Allowed { failed_queries, new_nodes: healing == BOOT, healing }
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Kill(service, node) => write!(formatter, "kill:{}:{}", name(service), name(node)),
            Self::Freeze(service, node) => write!(formatter, "freeze:{}:{}", name(service), name(node)),
            Self::Lose(node) => write!(formatter, "lose:{}", name(node)),
            Self::Reboot(node) => write!(formatter, "reboot:{}", name(node)),
            Self::FillDisk(node) => write!(formatter, "fill-disk:{}", name(node)),
            Self::NoS3 => formatter.write_str("no-s3"),
            Self::NoAwsApis => formatter.write_str("no-aws-apis"),
        }
    }
}

pub fn inject(fault: Fault, deployment: &Deployment) -> Result<Allowed> {
    let cluster = deployment.cluster();
    let (world, active) = (&cluster.world, cluster.active()?);
    let standby = cluster.nodes("coordinator").into_iter().find(|node| *node != active);
    let is_on_standby = fault.node() == Some(Node::Standby) && standby.is_some();
    let id = match fault.node() {
        Some(node @ (Node::Worker | Node::Metastore)) => cluster.nodes(&name(&node)).pop().context("a node")?,
        Some(Node::Standby) => standby.unwrap_or(active),
        Some(Node::Active) | None => active,
    };
    match fault {
        Fault::Kill(service, _) => world.signal(&id, &name(&service), "KILL").map(|()| sleep(RESTART))?,
        Fault::Freeze(service, _) => world.signal(&id, &name(&service), "STOP")?,
        Fault::Lose(_) => lose(cluster, &id)?,
        Fault::Reboot(_) => world.on(&id, "systemctl", &["reboot"]).map(drop)?,
        Fault::FillDisk(_) => disk::while_full(&deployment.base, &id, || sleep(MINUTE))?,
        Fault::NoS3 => {
            world.s3.store().set_down(true);
            sleep(MINUTE);
            world.s3.store().set_down(false);
        }
        Fault::NoAwsApis => {
            let error = ApiError::new(503, "ServiceUnavailable", "Service is unavailable");
            world.simulator.fault("", "", 0, u32::MAX, Effect::Error(error));
            sleep(MINUTE);
            world.simulator.with(|state| state.faults.calls.clear());
        }
    }
    Ok(fault.allowed(is_on_standby, deployment.setup == Setup::Prestodb))
}

/// Terminates an instance, and spares the test the ten minutes of its lifecycle hook.
fn lose(cluster: &Cluster, id: &str) -> Result<()> {
    let old = cluster.nodes("");
    cluster.world.terminate(id)?;
    super::until_launched(cluster, &old)?;
    cluster.complete_hooks();
    Ok(())
}
