//! Finds the reason for the last change of the worker count in the group's scaling activities. This is informational
//! only, so AWS errors are ignored.

use starburst_schema::fields::ec2;

use crate::cluster::live::stack_groups;
use crate::ports::{Group, Ports};

/// Logical IDs of the scaling alarms, each with the reason shown to the user.
const ALARMS: &[(&str, &str)] = &[("QueriesWait", "queries wait"), ("WorkersIdle", "workers are idle")];

/// The reason shown for a scheduled change.
const SCHEDULED: &str = "the schedule";

/// A change of the worker count by auto scaling.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SizeChange {
    from: u32,
    to: u32,
    /// UTC timestamp, as formatted by AWS.
    at: String,
    why: &'static str,
    /// EC2's reason for failing to launch the workers.
    launch_error: Option<String>,
}

impl SizeChange {
    /// Adds the first sentence of EC2's reason for failing to launch workers.
    #[must_use]
    pub fn hindered_by(self, reason: &str) -> Self {
        let sentence = reason.split(". ").next().unwrap_or_default().trim_end_matches('.');
        Self { launch_error: Some(sentence.to_owned()).filter(|text| !text.is_empty()), ..self }
    }
}

impl std::fmt::Display for SizeChange {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} → {} at {}: {}", self.from, self.to, self.at, self.why)?;
        self.launch_error.iter().try_for_each(|reason| write!(f, ", but EC2 cannot launch workers: {reason}"))
    }
}

/// Returns the newest change among the causes of scaling activities, newest first. Several activities can have the same
/// cause.
///
/// Source: EC2 Auto Scaling user guide, verify a scaling activity.
/// - Alarm: `At TIME a monitor alarm NAME in state ALARM triggered policy NAME changing the desired capacity from 1
///   to 2.`
/// - Schedule: `At TIME a scheduled action update of AutoScalingGroup constraints to min: 4, max: 9, desired: 4
///   changing the desired capacity from 1 to 4.`
fn last_change(causes: &[String]) -> Option<SizeChange> {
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
    Some(SizeChange { from: from.parse().ok()?, to: to.parse().ok()?, at: at.to_owned(), why, launch_error: None })
}

/// Returns the newest change of a worker group: one call, and another one if instances are missing.
pub async fn of_group(ports: Ports<'_>, group: &Group) -> Option<SizeChange> {
    let causes = ports.auto_scaling.causes(&group.name).await.ok()?;
    let change = last_change(&causes)?;
    if group.instances.len() >= group.desired as usize {
        return Some(change);
    }
    let failed = ports.auto_scaling.failed_activities(&group.name).await.unwrap_or_default();
    Some(match failed.first() {
        Some(reason) => change.hindered_by(reason),
        None => change,
    })
}

/// Returns the newest change of a stack's worker group, given the stack's name or ARN. Takes one call, and up to three
/// more if auto scaling is enabled.
pub async fn last_size_change(ports: Ports<'_>, stack: &str) -> Option<SizeChange> {
    let stack = ports.cloud_formation.describe_stack(stack).await.ok()??;
    let bound = ec2::AUTO_SCALING_MAX_WORKERS.parameter?.name;
    stack.parameters.get(bound).filter(|bound| !bound.is_empty())?;
    let workers = stack_groups::workers(ports, &stack).await.ok()??;
    of_group(ports, &workers).await
}

#[cfg(test)]
mod tests {
    use super::last_change;

    #[test]
    fn the_reason_is_read_from_the_cause_of_an_activity() {
        let by = |alarm: &str| {
            format!(
                "At 2026-11-02T09:31:00Z a monitor alarm joint-{alarm}-1A2B in state ALARM triggered policy joint-Scaling-3C \
                 changing the desired capacity from 3 to 6.  At 2026-11-02T09:31:05Z an instance was started in response to \
                 a difference between desired and actual capacity, increasing the capacity from 3 to 6."
            )
        };
        let describe = |causes: &[String]| last_change(causes).map(|change| change.to_string());
        assert_eq!(describe(&[by("QueriesWait")]).as_deref(), Some("3 → 6 at 2026-11-02T09:31:00Z: queries wait"));
        let user = "At 2026-11-02T10:00:00Z a user request explicitly set group desired capacity.".to_owned();
        assert_eq!(
            describe(&[user.clone(), by("WorkersIdle")]).as_deref(),
            Some("3 → 6 at 2026-11-02T09:31:00Z: workers are idle")
        );
        assert_eq!(describe(&[user, by("AnotherAlarm")]), None);
        let scheduled = "At 2026-11-03T06:30:00Z a scheduled action update of AutoScalingGroup constraints to min: 4, max: 9, \
                         desired: 4 changing the desired capacity from 1 to 4.  At 2026-11-03T06:30:04Z an instance was started.";
        assert_eq!(describe(&[scheduled.to_owned()]).as_deref(), Some("1 → 4 at 2026-11-03T06:30:00Z: the schedule"));
    }
}
