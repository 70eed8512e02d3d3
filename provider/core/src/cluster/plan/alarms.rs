//! Decides whether the alarms follow the health of the nodes, or only count instances.
//!
//! Health alarms fire if nodes publish nothing, so they need nodes that are sure to reach CloudWatch. The template's
//! condition `HasHealthAlarms` makes the same decision.

use starburst_schema::Field;
use starburst_schema::fields::{ec2, monitoring, network};

use crate::cluster::api::{Prior, TemplateChange};
use crate::cluster::inputs::effective::Inputs;
use crate::failure::Message;
use crate::old_stacks::features::Feature;

/// Returns whether a cluster has health alarms.
#[must_use]
pub fn follow_health(inputs: &Inputs, version: u32) -> bool {
    are_wanted(inputs, version) && obstacle(inputs).is_none()
}

/// Returns whether an alarm reports lost records of the query log.
#[must_use]
pub fn watch_query_log(inputs: &Inputs, version: u32) -> bool {
    Feature::FailsClosed.is_in(version)
        && inputs.is_written(&monitoring::QUERY_LOG_RETENTION_DAYS)
        && inputs.is_written(&monitoring::ALARM_TOPIC_ARN)
}

/// Returns whether the template must be told that nodes may have no route to CloudWatch.
#[must_use]
pub fn may_lack_endpoint(inputs: &Inputs, version: u32) -> bool {
    are_wanted(inputs, version) && inputs.is(&network::VPC_ENDPOINTS, "none")
}

/// Returns a note if the alarms will only count instances, unless they did so for the same reason before.
#[must_use]
pub fn note(prior: Option<&Prior>, inputs: &Inputs, template: &TemplateChange) -> Option<Message> {
    let reason = |inputs: &Inputs, version| obstacle(inputs).filter(|_| are_wanted(inputs, version));
    let field = reason(inputs, template.next_version())?;
    let before = prior.and_then(|prior| reason(&prior.inputs, prior.private_state.template_version));
    if before.is_some_and(|before| before.path == field.path) {
        return None;
    }
    let note = Message::new(
        "the alarms count running instances, so they miss nodes that fail to boot, and none watches a metastore or \
         Superset: with this ",
    )
    .field(field)
    .text(", nodes may be unable to publish their health");
    if inputs.is_written(&ec2::INSTANCE_PROFILE) {
        return Some(note);
    }
    Some(note.text("; if they can publish metrics, enable ").field(&monitoring::CLOUD_WATCH_METRICS))
}

fn are_wanted(inputs: &Inputs, version: u32) -> bool {
    Feature::HealthAlarms.is_in(version) && inputs.is_written(&monitoring::ALARM_TOPIC_ARN)
}

/// Returns the input that may keep nodes from publishing. Metrics need the same endpoint and permission.
/// While it is unknown whether they are enabled, they may be.
fn obstacle(inputs: &Inputs) -> Option<&'static Field> {
    if inputs.is_written(&ec2::INSTANCE_PROFILE) {
        Some(&ec2::INSTANCE_PROFILE)
    } else if inputs.flag(&monitoring::CLOUD_WATCH_METRICS) != Some(false) {
        None
    } else if inputs.is_written(&ec2::PERMISSIONS_BOUNDARY_ARN) {
        Some(&ec2::PERMISSIONS_BOUNDARY_ARN)
    } else {
        inputs.is(&network::VPC_ENDPOINTS, "none").then_some(&network::VPC_ENDPOINTS)
    }
}
