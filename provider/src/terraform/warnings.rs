//! Converts the notes and violations of a plan to warnings, the only kind of message that Terraform shows for a plan.

use starburst_core::cluster::{Harm, NoteTopic, Plan};
use starburst_core::failure::Severity;
use starburst_core::path::Path;
use starburst_schema::Effect;
use starburst_schema::fields::ec2::WORKER_COUNT;

use super::values::diagnostics;
use super::values::shapes::CLUSTER;
use super::wire::Diagnostic;

/// Returns one warning for each topic of notes, and one for each violation.
pub fn diagnostics(plan: &Plan, is_update: bool) -> Vec<Diagnostic> {
    let notes = plan
        .notes
        .by_topic()
        .filter_map(|(topic, notes)| Some(diagnostics::notes(summary(topic, plan, is_update)?, notes)));
    let violations = plan.violations.iter().filter(|violation| violation.severity == Severity::Warning);
    notes.flatten().chain(violations.map(|warning| diagnostics::violation(warning, &CLUSTER))).collect()
}

/// Returns the summary of a topic's warning, or `None` if its notes do not deserve one.
fn summary(topic: NoteTopic, plan: &Plan, is_update: bool) -> Option<&'static str> {
    Some(match topic {
        NoteTopic::Harm(Harm::Outage) => "This plan causes an outage",
        NoteTopic::Harm(Harm::LostData) => "This plan loses data",
        NoteTopic::Harm(Harm::LostAccess) => "This plan removes access",
        NoteTopic::OpenAccess => "This plan removes the access control",
        NoteTopic::Upgrade => "This plan upgrades the cluster's template",
        NoteTopic::Unknown => "This plan depends on unknown values",
        NoteTopic::StackStatus => "The stack is not ready",
        NoteTopic::Rollback => "If this update fails",
        NoteTopic::Defaults => "The bundled template has other defaults",
        NoteTopic::Drift => "This plan repairs drift",
        NoteTopic::Restore => "This plan restores data",
        NoteTopic::Effects if plan.is_blue_green() && plan.rolls.is_empty() => {
            "This plan moves the cluster to new nodes"
        }
        NoteTopic::Effects if plan.rolls.iter().chain(&plan.repair_rolls).any(|roll| roll.floor > 0) => {
            "This plan takes nodes of the cluster out of service"
        }
        NoteTopic::Effects if depends_on_template(plan, is_update) => "How the template affects this plan",
        NoteTopic::Effects if !is_update || only_resizes(plan) => return None,
        NoteTopic::Effects => "About this update",
        NoteTopic::StackPolicy => "The stack policy may refuse this update",
        NoteTopic::Cache => "How the cache changes",
        NoteTopic::Access => "Who gains access",
        NoteTopic::Limits => "Who gets which limit",
        NoteTopic::Alarms => "The alarms miss some outages",
        NoteTopic::Cost => "What the cluster costs",
        NoteTopic::NoCatalog => "The cluster has no catalog",
        NoteTopic::EngineBugs => "Known bugs of this release of Trino",
        NoteTopic::DefaultTags => "Default tags of the provider",
        NoteTopic::LaunchTags => "Tags of the nodes",
        NoteTopic::ChangeSet => "What CloudFormation will do",
        NoteTopic::ChangeSetProblem => "About the change set",
    })
}

/// The diff already shows such a change.
fn only_resizes(plan: &Plan) -> bool {
    plan.changes.iter().all(|change| change.path == Path::from(&WORKER_COUNT))
}

/// Returns whether the plan's effect depends on a custom template or on a different version of the bundled template.
fn depends_on_template(plan: &Plan, is_update: bool) -> bool {
    is_update && plan.changes.iter().any(|change| change.effect == Effect::AsPreviewed) || plan.template.is_custom()
}
