//! Validates worker auto scaling.

use starburst_schema::codes::input::{
    BAD_FORM, OUT_OF_BOUNDS, PROFILE_NEEDS_METRICS, SCALED_TWICE, SCALING_BOUNDS, SCALING_RANGE, SCHEDULE_OVERLAPS,
};
use starburst_schema::fields::ec2;

use super::{Rule, View, Violations};
use crate::cluster::Inputs;
use crate::cluster::workers::schedule::{self, Entry};
use crate::failure::Message;
use crate::path::Path;

pub static RULES: &[Rule] = &[bounds, range, external_conflict, profile, idle_stop, schedule];

/// Minimum idle time before scaling to zero, in seconds. It equals the alarm's evaluation window.
const SHORTEST_IDLE: u64 = 300;

fn bounds(view: &View<'_>, found: &mut Violations) {
    let (min, max) = (&ec2::AUTO_SCALING_MIN_WORKERS, &ec2::AUTO_SCALING_MAX_WORKERS);
    for (given, missing) in [(min, max), (max, min)] {
        if !view.is_absent(given) && view.is_absent(missing) {
            let message = Message::new("this bound works only together with ").field(missing);
            found.error(&SCALING_BOUNDS, given, message, Message::new("set both or neither"));
        }
    }
    for given in [&ec2::AUTO_SCALING_SCHEDULE, &ec2::AUTO_SCALING_IDLE_STOP] {
        if !view.is_absent(given) && view.is_absent(min) && view.is_absent(max) {
            let message = Message::new("this works only together with ").field(min).text(" and ").field(max);
            found.error(&SCALING_BOUNDS, given, message, Message::new("set both, or remove this input"));
        }
    }
}

fn idle_stop(view: &View<'_>, found: &mut Violations) {
    let field = &ec2::AUTO_SCALING_IDLE_STOP;
    if view.seconds(field).is_some_and(|seconds| seconds < SHORTEST_IDLE) {
        let message = Message::new("workers cannot be stopped sooner than 5 minutes after the last query");
        found.error(&OUT_OF_BOUNDS, field, message, Message::new("use `5m` or more"));
    }
}

/// Checks each schedule entry on its own, then checks that no two valid entries fire at the same time.
fn schedule(view: &View<'_>, found: &mut Violations) {
    let field = &ec2::AUTO_SCALING_SCHEDULE;
    let max = view.integer(&ec2::AUTO_SCALING_MAX_WORKERS);
    let entries = schedule::entries_of(&view.value(field));
    let path = |at: usize, key: &str| Path::from(field).index(at).key(key);
    let mut valid: Vec<(usize, &Entry)> = Vec::new();
    for (at, entry) in entries.iter().enumerate().filter_map(|(at, entry)| Some((at, entry.as_ref()?))) {
        let before = found.paths().count();
        if schedule::recurrence(&entry.recurrence).is_none() {
            let message = "the value must be a cron expression with five fields: minute, hour, day of the month, \
                           month, day of the week";
            let instead = Message::new("use an expression such as `30 7 * * MON-FRI`");
            found.error_at(&BAD_FORM, path(at, "recurrence"), Message::new(message), instead);
        }
        if schedule::zone(&entry.zone).is_none() {
            let message = Message::new("the value must be the name of a time zone in the IANA database");
            found.error_at(&BAD_FORM, path(at, "timeZone"), message, super::time_zones::advice(&entry.zone));
        }
        if let Some(max) = max.filter(|max| i64::from(entry.workers) > *max) {
            let message = Message::new(format!("{} exceeds the maximum of {max} set in ", entry.workers))
                .field(&ec2::AUTO_SCALING_MAX_WORKERS);
            found.error_at(&SCALING_RANGE, path(at, "minWorkers"), message, Message::new(format!("use at most {max}")));
        }
        if found.paths().count() == before {
            valid.push((at, entry));
        }
    }
    for (at, (number, entry)) in valid.iter().enumerate() {
        if let Some((other, _)) = valid[..at].iter().find(|(_, other)| schedule::coincide(other, entry)) {
            let message = Message::new("this recurrence and ")
                .path(&path(*other, "recurrence"))
                .text(" fire at the same time on some days, which EC2 Auto Scaling rejects");
            let instead = Message::new("change the minute of one of them");
            found.error_at(&SCHEDULE_OVERLAPS, path(*number, "recurrence"), message, instead);
        }
    }
}

fn range(view: &View<'_>, found: &mut Violations) {
    let (min, max) = (&ec2::AUTO_SCALING_MIN_WORKERS, &ec2::AUTO_SCALING_MAX_WORKERS);
    let (Some(from), Some(to)) = (view.integer(min), view.integer(max)) else { return };
    if from > to {
        let message = Message::new(format!("{from} exceeds the maximum of {to} set in ")).field(max);
        found.error(&SCALING_RANGE, min, message, Message::new(format!("use at most {to}")));
        return;
    }
    let Some(workers) = view.integer(&ec2::WORKER_COUNT) else { return };
    // The count is only the initial one, and programs ignore its changes. A running group follows new bounds.
    let has_started =
        |prior: &Inputs| !prior.uses_custom_template() && prior.integer(&ec2::WORKER_COUNT) == Some(workers);
    if view.has_bundled_template() && view.prior().is_some_and(has_started) {
        return;
    }
    let start = |bound: i64| {
        let message = Message::new(format!("the range does not include the {workers} workers set in "));
        (message.field(&ec2::WORKER_COUNT), Message::new("set ").field(&ec2::WORKER_COUNT).text(format!(" = {bound}")))
    };
    if workers < from {
        let (message, instead) = start(from);
        found.error(&SCALING_RANGE, min, message, instead.text(format!(", or a range from {workers}")));
    } else if workers > to {
        let (message, instead) = start(to);
        found.error(&SCALING_RANGE, max, message, instead.text(format!(", or a range up to {workers}")));
    }
}

fn external_conflict(view: &View<'_>, found: &mut Violations) {
    if !view.is_absent(&ec2::AUTO_SCALING_MAX_WORKERS) && view.text(&ec2::WORKER_SCALING).as_deref() == Some("external")
    {
        let message = Message::new("`external` leaves the number of workers to you, but ")
            .field(&ec2::AUTO_SCALING_MAX_WORKERS)
            .text(" enables auto scaling");
        found.error(&SCALED_TWICE, &ec2::WORKER_SCALING, message, Message::new("remove one of the two"));
    }
}

fn profile(view: &View<'_>, found: &mut Violations) {
    if view.known(&ec2::AUTO_SCALING_MAX_WORKERS) && view.known(&ec2::INSTANCE_PROFILE) {
        let message = Message::new("auto scaling works only if the role of ")
            .field(&ec2::INSTANCE_PROFILE)
            .text(" allows cloudwatch:PutMetricData");
        found.warn(&PROFILE_NEEDS_METRICS, &ec2::AUTO_SCALING_MAX_WORKERS, message, Message::default());
    }
}
