//! Checks launch template versions before a tag change. CloudFormation then updates the launch templates and rolls
//! each group to the newest version, so a version that someone else created would be deployed unnoticed.

use starburst_schema::NODE_GROUPS;
use starburst_schema::codes::input::{FOREIGN_LAUNCH_VERSION, NOT_CHECKED};
use starburst_schema::fields::stack;

use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::failure::{Advice, Failure, Message, Violation};
use crate::path::Path;
use crate::ports::{CallError, Group, Ports};
use crate::stack::diagnosis::call_failure::from_call;

/// Rejects a tag change if a launch template has an unexpected newer version. Reads nothing unless tags change. Skips
/// groups with a planned rolling update, which get a new version from the program.
///
/// # Errors
/// Transient AWS failures.
pub async fn rules(ports: Ports<'_>, case: &Case<'_>, found: &mut Violations) -> Result<(), Failure> {
    let (plan, tags) = (case.plan, Path::from(&stack::TAGS));
    let Some((prior, live)) = case.prior.zip(case.read.facts.live.as_ref()).filter(|_| plan.touches(&stack::TAGS))
    else {
        return Ok(());
    };
    let state = &prior.private_state;
    let groups = match &live.groups {
        Ok(groups) => groups,
        Err(error) => return not_read(error, found),
    };
    // A rolling update that only reverts drift creates no version.
    let rolls = |id: &str| {
        let role = NODE_GROUPS.iter().find(|group| group.logical_id == id).map(|group| group.role);
        let rolls = !plan.restart.is_empty() || role.is_some_and(|role| plan.replaces(role));
        rolls && !state.drifted.contains(id)
    };
    for (logical_id, group) in groups.iter().filter(|(id, group)| !group.launch_template_id.is_empty() && !rolls(id)) {
        let newest = match ports.compute.newest_launch_version(&group.launch_template_id).await {
            Ok(newest) => newest,
            Err(error) => return not_read(&error, found),
        };
        let own = state.versions.get(logical_id).unwrap_or(&group.launch_template_version);
        let Some((own, newest)) = own.parse::<u64>().ok().zip(newest).filter(|(own, newest)| newest > own) else {
            continue;
        };
        let (message, mut instead) = describe(logical_id, group, own, newest);
        // An update in the console may have created the version, and then the stack needs it.
        if group.launch_template_version != own.to_string() && !state.drifted.contains(logical_id) {
            instead = Message::new("run ").command(Advice::Refresh).text(", and preview again");
        }
        found.push(Violation::error(&FOREIGN_LAUNCH_VERSION, tags.clone(), message, instead));
    }
    Ok(())
}

fn describe(logical_id: &str, group: &Group, own: u64, newest: u64) -> (Message, Message) {
    /// Maximum number of versions in the suggested command.
    const MAX_VERSIONS: u64 = 20;
    let template = &group.launch_template_id;
    let message = Message::new(format!(
        "launch template {template} of group {logical_id} has version {newest}, left by a rolled-back update \
         or created by someone else: changing tags would make CloudFormation replace the nodes using that version"
    ));
    let first = if group.launch_template_version == newest.to_string() {
        "apply once without the tag change to restore the group; then delete"
    } else {
        "delete"
    };
    let versions: Vec<String> =
        (own + 1..=newest).rev().take(usize::try_from(MAX_VERSIONS).unwrap_or(1)).map(|n| n.to_string()).collect();
    let instead = Message::new(format!(
        "{first} it: aws ec2 delete-launch-template-versions --launch-template-id {template} --versions {}",
        versions.join(" ")
    ));
    (message, instead)
}

fn not_read(error: &CallError, found: &mut Violations) -> Result<(), Failure> {
    if error.kind.is_transient() {
        return Err(from_call(error));
    }
    let message = Message::new(format!("launch template versions were not checked: {}", error.message));
    let instead = Message::new(format!("allow {}", error.action));
    found.push(Violation::warning(&NOT_CHECKED, Path::from(&stack::TAGS), message, instead));
    Ok(())
}
