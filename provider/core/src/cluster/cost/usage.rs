//! Counts the billable resources that the bundled template creates.

use std::collections::BTreeMap;

use starburst_schema::fields::{ec2, hive_metastore as hive, network, presto, superset};
use starburst_schema::{Field, NODE_GROUPS, Role};

use super::monitoring;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::{data_volumes, generation};
use crate::cluster::plan::endpoints;
use crate::cluster::plan::rolls;
use crate::cluster::workers::owner::Range;
use crate::cluster::workers::schedule;
use crate::ports::{Group, Product};
use crate::template::WORKERS;

/// Size of a coordinator's persistent volume.
pub const JOURNAL_GIB: u64 = 10;
/// Size of the persistent volumes of a standalone metastore and of Superset.
pub const DATABASE_GIB: u64 = data_volumes::SIZE_GIB;
/// The type of these volumes.
pub const PERSISTENT_VOLUME_TYPE: &str = "gp3";
/// IOPS thresholds of each volume type's price tiers. Source: Amazon EBS pricing; the price list omits them.
const IOPS_TIERS: [(&str, &[u64]); 3] = [("gp3", &[3_000]), ("io1", &[0]), ("io2", &[0, 32_000, 64_000])];

/// Units by product.
pub type Units = BTreeMap<Product, u64>;

/// The billable resources of a cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Usage {
    /// Minimum and maximum number of workers.
    pub workers: Range,
    /// The number of all other nodes.
    pub other_nodes: u32,
    pub per_worker: Units,
    pub fixed: Units,
    /// False if a resource is left out because its type or size is unknown.
    pub is_complete: bool,
    /// Whether endpoints and addresses are among the units.
    pub counts_network: bool,
    pub has_spot: bool,
}

/// Usage that depends on the subnet.
#[derive(Debug, Clone, Copy)]
pub struct Network {
    /// Interface endpoints. S3's gateway endpoint is free.
    endpoints: u64,
    has_public_addresses: bool,
}

impl Network {
    /// Reads the network usage from the derived parameters; `None` if they are not known yet.
    pub fn of(inputs: &Inputs, derived: &BTreeMap<String, String>) -> Option<Self> {
        let public = &network::SUBNET_AUTO_ASSIGNS_PUBLIC_IP;
        let of_subnet = || Some(derived.get(public.parameter?.name)? == "yes");
        let made = endpoints::created_services(Some(derived.get(endpoints::PARAMETER)?));
        Some(Self {
            endpoints: made.iter().filter(|service| **service != "s3").count() as u64,
            has_public_addresses: inputs.flag(public).or_else(of_subnet)?,
        })
    }
}

impl Usage {
    /// Returns the usage, once the number of nodes is known.
    pub fn of(
        inputs: &Inputs,
        version: u32,
        derived: &BTreeMap<String, String>,
        network: Option<Network>,
    ) -> Option<Self> {
        let counted = [&ec2::HA_COORDINATOR_COUNT, &hive::TYPE, &superset::ENABLED];
        let bounds = [&ec2::AUTO_SCALING_MIN_WORKERS, &ec2::AUTO_SCALING_MAX_WORKERS];
        if counted.into_iter().chain(bounds).any(|field| inputs.value(field).is_unknown()) {
            return None;
        }
        let has_public_addresses = network.is_some_and(|network| network.has_public_addresses);
        let mut count = Count { inputs, has_public_addresses, units: Units::new(), is_complete: true };
        count.nodes(inputs.text(&ec2::WORKER_INSTANCE_TYPE), 1);
        count.worker_volume();
        let per_worker = std::mem::take(&mut count.units);

        let mut other_nodes = 0;
        for group in NODE_GROUPS.iter().filter(|group| group.role != Role::Worker) {
            let nodes = rolls::nodes(group.role, inputs);
            let field = group.instance_type;
            let chosen = || derived.get(field.parameter?.name).filter(|_| inputs.is_absent(field)).cloned();
            let instance_type = inputs.text(field).or_else(chosen);
            count.nodes(instance_type, nodes);
            let gib = u64::from(nodes) * persistent_gib(group.role, inputs, derived);
            count.add(Some(Product::Storage(PERSISTENT_VOLUME_TYPE.to_owned())), Some(gib));
            other_nodes += nodes;
        }
        count.add(Some(Product::Endpoint), Some(network.map_or(0, |network| network.endpoints)));
        let has_elastic_address = has_public_addresses && inputs.is_on(&presto::ALLOW_EXTERNAL_ACCESS_ON_HTTP);
        count.add(Some(Product::Address), Some(u64::from(has_elastic_address)));
        count.add(Some(Product::Metric), monitoring::metrics(inputs, version));
        count.add(Some(Product::AlarmMetric), Some(monitoring::alarm_metrics(inputs, version)));
        Some(Self {
            workers: schedule::span(inputs)?,
            other_nodes,
            per_worker,
            fixed: count.units,
            is_complete: count.is_complete,
            counts_network: network.is_some(),
            has_spot: !inputs.is_absent(&ec2::SPOT_PERCENTAGE) && inputs.count(&ec2::SPOT_PERCENTAGE) != Some(0),
        })
    }

    /// Returns the usage of the coordinators and this many workers, which a blue/green update adds for a while.
    pub fn of_generation(&self, inputs: &Inputs, workers: u32) -> Self {
        let has_public_addresses = self.per_worker.contains_key(&Product::Address);
        let mut count = Count { inputs, has_public_addresses, units: Units::new(), is_complete: true };
        let other_nodes = rolls::nodes(Role::Coordinator, inputs);
        count.nodes(inputs.text(&ec2::COORDINATOR_INSTANCE_TYPE), other_nodes);
        Self { workers: Range { least: workers, most: workers }, other_nodes, fixed: count.units, ..self.clone() }
    }

    /// Adds the nodes of another generation's groups, given with their logical IDs. Assumes the current volume sizes.
    pub fn with_groups(self, inputs: &Inputs, groups: &[(String, Group)]) -> Self {
        let has_public_addresses = self.per_worker.contains_key(&Product::Address);
        let mut count = Count { inputs, has_public_addresses, units: self.fixed, is_complete: true };
        for (id, group) in groups {
            for node in &group.instances {
                count.nodes(Some(node.instance_type.clone()), 1);
                if id == WORKERS {
                    count.worker_volume();
                }
            }
        }
        Self { fixed: count.units, ..self }
    }

    /// Returns the products with nonzero usage.
    pub fn products(&self) -> impl Iterator<Item = &Product> {
        self.per_worker.keys().chain(self.fixed.keys())
    }
}

/// Returns the size of the volume that outlives a node of this role. The second slots stay after a blue/green update.
fn persistent_gib(role: Role, inputs: &Inputs, derived: &BTreeMap<String, String>) -> u64 {
    match role {
        Role::Coordinator if generation::is_enabled(inputs) || generation::has_green_slots(derived) => 2 * JOURNAL_GIB,
        Role::Coordinator => JOURNAL_GIB,
        Role::Metastore if inputs.is(&hive::TYPE, "standalone") => DATABASE_GIB,
        Role::Superset => DATABASE_GIB,
        Role::Metastore | Role::Worker => 0,
    }
}

struct Count<'a> {
    inputs: &'a Inputs,
    has_public_addresses: bool,
    units: Units,
    is_complete: bool,
}

impl Count<'_> {
    fn add(&mut self, product: Option<Product>, units: Option<u64>) {
        match (product, units) {
            (_, Some(0)) => {}
            (Some(product), Some(units)) => *self.units.entry(product).or_default() += units,
            _ => self.is_complete = false,
        }
    }

    fn number(&self, field: &Field) -> Option<u64> {
        if self.inputs.is_absent(field) { Some(0) } else { self.inputs.count(field).map(u64::from) }
    }

    fn nodes(&mut self, instance_type: Option<String>, nodes: u32) {
        let nodes = u64::from(nodes);
        self.add(instance_type.map(Product::Instance), Some(nodes));
        let root = self.number(&ec2::ROOT_VOLUME_SIZE_GIB).map(|size| size * nodes);
        self.add(self.inputs.text(&ec2::ROOT_VOLUME_TYPE).map(Product::Storage), root);
        self.add(Some(Product::Address), Some(if self.has_public_addresses { nodes } else { 0 }));
    }

    fn worker_volume(&mut self) {
        let kind = self.inputs.text(&ec2::WORKER_VOLUME_TYPE);
        self.add(kind.clone().map(Product::Storage), self.number(&ec2::WORKER_VOLUME_SIZE_GIB));
        let Some((kind, floors)) = IOPS_TIERS.iter().find(|(name, _)| kind.as_deref() == Some(name)) else { return };
        let mut left = self.number(&ec2::WORKER_VOLUME_IOPS);
        for (floor, tier) in floors.iter().zip(1..=u8::MAX).rev() {
            self.add(Some(Product::Iops((*kind).to_owned(), tier)), left.map(|iops| iops.saturating_sub(*floor)));
            left = left.map(|iops| iops.min(*floor));
        }
    }
}
