//! Counts the metrics and alarms of the section `monitoring`. `docs/reference/charges.md` sums them up.

use starburst_schema::Role;
use starburst_schema::fields::monitoring::{ALARM_TOPIC_ARN, CLOUD_WATCH_METRICS};

use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::{access, cache};
use crate::cluster::plan::{alarms, rolls};
use crate::old_stacks::features::Feature;

/// Memory and disk, for each role.
const OF_MACHINES: u64 = 2;
/// Three query counts, two of memory, and three of the cache.
const OF_ENGINE: u64 = 8;
const OF_ALLUXIO: u64 = 4;
/// Alarms that count instances read one metric of the coordinators and two of the workers.
const OF_INSTANCE_ALARMS: u64 = 3;

/// Returns the number of custom metrics that nodes publish all the time, once it is known.
pub fn metrics(inputs: &Inputs, version: u32) -> Option<u64> {
    let mut count = u64::from(access::watches_certificate(inputs));
    if inputs.flag(&CLOUD_WATCH_METRICS)? {
        let of_alluxio = if cache::is_embedded(inputs) { 0 } else { OF_ALLUXIO + u64::from(cache::preloads(inputs)) };
        let dimension_sets = if Feature::HealthAlarms.is_in(version) { 2 } else { 1 };
        count += dimension_sets * (OF_MACHINES * roles(inputs) + OF_ENGINE + of_alluxio);
    }
    if alarms::follow_health(inputs, version) {
        count += roles(inputs);
    }
    Some(count)
}

/// Returns the number of metrics that alarms read. CloudWatch charges for each.
pub fn alarm_metrics(inputs: &Inputs, version: u32) -> u64 {
    if !inputs.is_written(&ALARM_TOPIC_ARN) {
        return 0;
    }
    let of_restarts = u64::from(Feature::Guards.is_in(version));
    let of_nodes =
        if alarms::follow_health(inputs, version) { roles(inputs) + of_restarts } else { OF_INSTANCE_ALARMS };
    of_nodes + u64::from(access::has_https(inputs)) + u64::from(alarms::watch_query_log(inputs, version))
}

/// Coordinators, workers, and the services that have a node.
fn roles(inputs: &Inputs) -> u64 {
    2 + u64::from(rolls::nodes(Role::Metastore, inputs) + rolls::nodes(Role::Superset, inputs))
}
