//! Who sets the number of workers: the program, the queries between two bounds, or operators. And why scaling changed it
//! last, read from AWS's own words. Calls nothing.

use std::collections::BTreeSet;

use starburst_schema::Field;
use starburst_schema::fields::ec2;

use super::inputs::effective::Inputs;
use super::schedule;

/// Logical ids of the alarms that change the number of workers, and what each of them says.
const ALARMS: &[(&str, &str)] = &[("QueriesWait", "queries wait"), ("WorkersIdle", "workers are idle")];

/// Bounds between which the number of workers follows the queries, both allowed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Range {
    /// At least.
    pub least: u32,
    /// At most.
    pub most: u32,
}

/// Returns the bounds of a cluster that scales by itself. `None` for any other, and where they are not known yet.
#[must_use]
pub fn range(inputs: &Inputs) -> Option<Range> {
    let usual = usual_floor(inputs)?;
    let least = if stops_idle(inputs) { 0 } else { usual };
    Some(Range { least, most: bound(inputs, &ec2::AUTO_SCALING_MAX_WORKERS)? })
}

fn bound(inputs: &Inputs, field: &Field) -> Option<u32> {
    u32::try_from(inputs.integer(field)?).ok()
}

/// Returns the least number of workers at times that the schedule does not name, while somebody asks.
#[must_use]
pub fn usual_floor(inputs: &Inputs) -> Option<u32> {
    bound(inputs, &ec2::AUTO_SCALING_MIN_WORKERS)
}

/// Returns whether all workers leave when nobody asks.
#[must_use]
pub fn stops_idle(inputs: &Inputs) -> bool {
    !inputs.is_absent(&ec2::AUTO_SCALING_IDLE_STOP)
}

/// Returns the least sizes that a group which scales by itself can have: the usual one, and those of the schedule.
#[must_use]
pub fn floors(inputs: &Inputs) -> BTreeSet<u32> {
    range(inputs).map(|range| range.least).into_iter().chain(schedule::floors(inputs)).collect()
}

/// Returns whether the number of workers is the operators'.
#[must_use]
pub fn is_external(inputs: &Inputs) -> bool {
    inputs.is(&ec2::WORKER_SCALING, "external")
}

/// Returns whether somebody else than the program sets the number of workers: an update keeps it then.
#[must_use]
pub fn is_scaled(inputs: &Inputs) -> bool {
    is_external(inputs) || range(inputs).is_some()
}

/// Returns this number of workers as far as the bounds allow it.
#[must_use]
pub fn within(inputs: &Inputs, workers: u32) -> u32 {
    range(inputs).map_or(workers, |range| workers.min(range.most).max(range.least.min(range.most)))
}

/// What a change by the schedule says.
const SCHEDULED: &str = "the schedule";

/// A change of the number of workers that scaling made.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SizeChange {
    from: u32,
    to: u32,
    /// When, in UTC, as AWS writes it.
    at: String,
    why: &'static str,
    /// Why the workers do not come, in EC2's words.
    hindered: Option<String>,
}

impl SizeChange {
    /// Returns the change with the reason why EC2 launches no worker for it: the first sentence of it.
    #[must_use]
    pub fn hindered_by(self, reason: &str) -> Self {
        let sentence = reason.split(". ").next().unwrap_or_default().trim_end_matches('.');
        Self { hindered: Some(sentence.to_owned()).filter(|text| !text.is_empty()), ..self }
    }
}

impl std::fmt::Display for SizeChange {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} → {} at {}: {}", self.from, self.to, self.at, self.why)?;
        self.hindered.iter().try_for_each(|reason| write!(f, ", but EC2 launches no worker: {reason}"))
    }
}

/// Returns the newest change among the causes of scaling activities, newest first. Several activities can have the same
/// cause.
///
/// Source: EC2 Auto Scaling user guide, verify a scaling activity; `At TIME a monitor alarm NAME in state ALARM triggered
/// policy NAME changing the desired capacity from 1 to 2.` And of a scheduled action: `At TIME a scheduled action update of
/// AutoScalingGroup constraints to min: 4, max: 9, desired: 4 changing the desired capacity from 1 to 4.`
#[must_use]
pub fn last_change(causes: &[String]) -> Option<SizeChange> {
    causes.iter().find_map(|cause| change(cause))
}

fn change(cause: &str) -> Option<SizeChange> {
    let (at, rest) = cause.strip_prefix("At ")?.split_once(" a ")?;
    let (who, sizes) = rest.split_once(" changing the desired capacity from ")?;
    let (from, rest) = sizes.split_once(" to ")?;
    let to: String = rest.chars().take_while(char::is_ascii_digit).collect();
    let why = if who.starts_with("scheduled action update ") {
        SCHEDULED
    } else {
        let (alarm, _) = who.strip_prefix("monitor alarm ")?.split_once(" in state ALARM triggered policy ")?;
        ALARMS.iter().find(|(id, _)| alarm.contains(id)).map(|(_, why)| *why)?
    };
    Some(SizeChange { from: from.parse().ok()?, to: to.parse().ok()?, at: at.to_owned(), why, hindered: None })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{Range, is_scaled, last_change, range, within};
    use crate::cluster::Inputs;

    fn scaled(least: u32, most: u32) -> Inputs {
        Inputs::from(&json!({ "ec2": { "autoScaling": { "minWorkers": least, "maxWorkers": most } } }))
    }

    #[test]
    fn a_number_stays_between_the_bounds() {
        let inputs = scaled(2, 6);
        assert_eq!(range(&inputs), Some(Range { least: 2, most: 6 }));
        assert_eq!([1, 2, 5, 9].map(|workers| within(&inputs, workers)), [2, 2, 5, 6]);
        let fixed = Inputs::from(&json!({ "ec2": { "workerCount": 3 } }));
        assert_eq!((within(&fixed, 9), is_scaled(&fixed), is_scaled(&inputs)), (9, false, true));
    }

    #[test]
    fn the_reason_is_read_from_the_cause_of_an_activity() {
        let by = |alarm: &str| {
            format!(
                "At 2026-11-02T09:31:00Z a monitor alarm joint-{alarm}-1A2B in state ALARM triggered policy joint-Scaling-3C \
                 changing the desired capacity from 3 to 6.  At 2026-11-02T09:31:05Z an instance was started in response to \
                 a difference between desired and actual capacity, increasing the capacity from 3 to 6."
            )
        };
        let told = |causes: &[String]| last_change(causes).map(|change| change.to_string());
        assert_eq!(told(&[by("QueriesWait")]).as_deref(), Some("3 → 6 at 2026-11-02T09:31:00Z: queries wait"));
        let user = "At 2026-11-02T10:00:00Z a user request explicitly set group desired capacity.".to_owned();
        assert_eq!(
            told(&[user.clone(), by("WorkersIdle")]).as_deref(),
            Some("3 → 6 at 2026-11-02T09:31:00Z: workers are idle")
        );
        assert_eq!(told(&[user, by("AnotherAlarm")]), None);
        let scheduled = "At 2026-11-03T06:30:00Z a scheduled action update of AutoScalingGroup constraints to min: 4, max: 9, \
                         desired: 4 changing the desired capacity from 1 to 4.  At 2026-11-03T06:30:04Z an instance was started.";
        assert_eq!(told(&[scheduled.to_owned()]).as_deref(), Some("1 → 4 at 2026-11-03T06:30:00Z: the schedule"));
    }
}
