//! Validates the rolling update settings.

use starburst_schema::codes::input::{
    BATCH_OF_ALL, BOOT_TIMEOUT, DRAIN_TIMEOUT, SHORT_BOOT, SHORT_DRAIN, TOO_MANY_IN_SERVICE,
};
use starburst_schema::fields::ec2;
use starburst_schema::format::{BatchSize, parse_batch_size};

use super::{Rule, View, Violations};
use crate::cluster::api::node_times::{DECOMMISSION, GRACE_PERIODS, LONGEST_PAUSE, LONGEST_WARM_UP, TYPICAL_BOOT};
use crate::failure::Message;
use crate::template;
use crate::time::Millis;

pub static RULES: &[Rule] = &[in_service, batch, boot, drain];

/// Maximum boot timeout, in seconds.
const LONGEST_BOOT: u64 = LONGEST_PAUSE.seconds();
/// Maximum time in a lifecycle hook, in seconds: 48 hours or 100 heartbeat timeouts, whichever is less. Source: EC2
/// Auto Scaling, lifecycle hooks.
const LONGEST_IN_HOOK: u64 = {
    let beats = 100 * template::DRAIN_HEARTBEAT;
    if beats < 48 * 60 * 60 { beats } else { 48 * 60 * 60 }
};
/// Maximum drain timeout, in seconds: the hook time left for Trino after decommissioning the Alluxio worker.
const LONGEST_DRAIN: u64 = LONGEST_IN_HOOK - DECOMMISSION.seconds();
/// Minimum boot and drain timeout, in seconds. Neither can finish faster.
const MIN_TIMEOUT: u64 = 60;

fn in_service(view: &View<'_>, found: &mut Violations) {
    let field = &ec2::ROLLING_UPDATE_MIN_IN_SERVICE;
    let (Some(min), Some(workers)) = (view.integer(field), view.integer(&ec2::WORKER_COUNT)) else { return };
    if min > workers {
        let size =
            if view.is_written(&ec2::WORKER_COUNT) { &ec2::WORKER_COUNT } else { &ec2::AUTO_SCALING_MIN_WORKERS };
        let message = Message::new(format!("{min} workers cannot stay in service when ")).field(size);
        let instead = Message::new(format!("use at most {workers}"));
        found.error(&TOO_MANY_IN_SERVICE, field, message.text(format!(" is {workers}")), instead);
    }
}

fn batch(view: &View<'_>, found: &mut Violations) {
    let field = &ec2::ROLLING_UPDATE_MAX_BATCH_SIZE;
    let largest_size = view.integer(&ec2::AUTO_SCALING_MAX_WORKERS).or_else(|| view.integer(&ec2::WORKER_COUNT));
    let (Some(text), Some(workers)) = (view.text(field), largest_size) else { return };
    let all = match parse_batch_size(&text) {
        Some(BatchSize::Nodes(nodes)) => i64::from(nodes) >= workers && !view.is(&ec2::WORKER_SCALING, "external"),
        Some(BatchSize::Percent(share)) => share == 100,
        None => false,
    };
    if all && workers > 1 {
        let message = Message::new(format!("one batch replaces all {workers} workers, and their caches with them"));
        found.warn(&BATCH_OF_ALL, field, message, Message::new("use a smaller batch"));
    }
}

fn boot(view: &View<'_>, found: &mut Violations) {
    let field = &ec2::ROLLING_UPDATE_BOOT_TIMEOUT;
    if let Some(given) = view.seconds(field).filter(|seconds| !(MIN_TIMEOUT..=LONGEST_BOOT).contains(seconds)) {
        let message = bounds(MIN_TIMEOUT, LONGEST_BOOT, given);
        found.error(&BOOT_TIMEOUT, field, message, Message::new("use a duration from `1m` to `60m`"));
    } else if view.seconds(field).is_some_and(|seconds| seconds < TYPICAL_BOOT.seconds() + LONGEST_WARM_UP.seconds()) {
        let message = Message::new("a node takes about ").span(TYPICAL_BOOT).text(" to boot, and a worker up to ");
        let message = message.span(LONGEST_WARM_UP).text(" more to warm up");
        found.warn(&SHORT_BOOT, field, message, Message::new("use `5m` or more; `15m` leaves a safe margin"));
    }
}

fn drain(view: &View<'_>, found: &mut Violations) {
    let field = &ec2::ROLLING_UPDATE_DRAIN_TIMEOUT;
    if let Some(given) = view.seconds(field).filter(|seconds| !(MIN_TIMEOUT..=LONGEST_DRAIN).contains(seconds)) {
        let message = bounds(MIN_TIMEOUT, LONGEST_DRAIN, given);
        let instead = format!("use a duration from `1m` to `{}m`", LONGEST_DRAIN / 60);
        found.error(&DRAIN_TIMEOUT, field, message, Message::new(instead));
    } else if view.seconds(field).is_some_and(|seconds| seconds < GRACE_PERIODS.seconds()) {
        let message =
            Message::new("a worker can take ").span(GRACE_PERIODS).text(" to shut down gracefully, even without tasks");
        found.warn(&SHORT_DRAIN, field, message, Message::new("use `4m` or more"));
    }
}

fn bounds(min: u64, max: u64, given: u64) -> Message {
    Message::new("the duration must be between ")
        .span(Millis::from_seconds(min))
        .text(" and ")
        .span(Millis::from_seconds(max))
        .text(", but is ")
        .span(Millis::from_seconds(given))
}
