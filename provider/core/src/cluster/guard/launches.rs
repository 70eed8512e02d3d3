//! Checks that the groups can launch and terminate the nodes of an update, and of its rollback.

use std::collections::{BTreeMap, BTreeSet};

use starburst_schema::codes::input::{IMAGE_ABSENT, IMAGE_ARCHITECTURE};
use starburst_schema::codes::refused::PROCESS_SUSPENDED;
use starburst_schema::fields::ec2::{IMAGE_ID, IMAGE_REFRESH, WORKER_IMAGE_ID};
use starburst_schema::fields::stack::TEMPLATE_PARAMETERS;
use starburst_schema::{FIELDS, NODE_GROUPS};

use super::comparison::{Comparison, Findings};
use crate::cluster::api::{Context, NoteTopic};
use crate::cluster::custom_template::announced_groups;
use crate::cluster::inputs::instance_types::architecture_of;
use crate::cluster::observe::facts::Facts;
use crate::cluster::plan::repair;
use crate::failure::{Advice, Failure, Message, Violation};
use crate::path::Path;
use crate::ports::{CallErrorKind, Image};
use crate::stack::diagnosis::call_failure::from_call;
use crate::template::impact::NO_ECHO;

/// Adds an error for each suspended process and each missing image that the update needs.
///
/// # Errors
/// An AWS call failed for a transient reason.
pub async fn check(
    context: Context<'_>,
    facts: &Facts,
    comparison: &Comparison<'_>,
    findings: &mut Findings,
) -> Result<(), Failure> {
    let rolled = rolled_groups(comparison);
    processes(comparison, &rolled, findings);
    // Emulators have no catalog of images.
    if context.settings.basic_resources {
        return Ok(());
    }
    for (id, users) in images(comparison, &rolled).into_iter().filter(|(id, _)| !facts.images.contains_key(*id)) {
        match context.ports.compute.image(id).await {
            Ok(Some(image)) => architectures(context, comparison, &image, &users.in_update, findings).await,
            Err(error) if error.kind.is_transient() => return Err(from_call(&error)),
            Err(error) if error.kind != CallErrorKind::NotFound => {
                findings.not_checked(format!("image {id} was not checked"), format!("allow {}", error.action));
            }
            _ => report_missing(comparison, id, &users, findings),
        }
    }
    Ok(())
}

/// Returns the groups with a rolling update. The request lacks those that repair drift, or follow from unknown or
/// hidden values.
fn rolled_groups<'a>(comparison: &'a Comparison<'_>) -> BTreeSet<&'a str> {
    let Comparison { inputs, plan, live, ref impact, .. } = *comparison;
    let planned = NODE_GROUPS.iter().filter(|group| {
        let may_roll = inputs.has_unknown() && plan.replaces(group.role) && !plan.is_blue_green();
        live.has_nodes(group.logical_id) && (may_roll || plan.repair_rolls.iter().any(|roll| roll.role == group.role))
    });
    let requested = impact.replaced.iter().filter(|(_, how)| !how.has_new_group).map(|(id, _)| id.as_str());
    let is_hidden = |(name, value): (&String, &String)| {
        value == NO_ECHO && !inputs.at(&Path::from(&TEMPLATE_PARAMETERS).key(name)).is_null()
    };
    let changes_secret = FIELDS.iter().any(|field| field.is_secret() && plan.touches(field))
        || plan.touches(&TEMPLATE_PARAMETERS) && live.stack.parameters.iter().any(is_hidden);
    let custom = comparison.custom.filter(|_| changes_secret || inputs.has_unknown());
    let announced = custom.into_iter().flat_map(|custom| announced_groups(custom, inputs, plan));
    requested.chain(planned.map(|group| group.logical_id)).chain(announced.filter(|id| live.has_nodes(id))).collect()
}

fn processes(comparison: &Comparison<'_>, rolled: &BTreeSet<&str>, findings: &mut Findings) {
    let Comparison { live, ref impact, .. } = *comparison;
    if let (Err(error), false) = (&live.groups, rolled.is_empty()) {
        findings.not_checked("the groups were not checked for suspended processes", format!("allow {}", error.action));
    }
    for (id, group) in live.groups.iter().flatten() {
        let resized = impact.resized.get(id).filter(|_| !impact.replaced.contains_key(id));
        let size = resized.map_or(group.desired, |(_, size)| *size);
        for (process, resizes) in [("Launch", size > group.desired), ("Terminate", size < group.desired)] {
            if (resizes || rolled.contains(id.as_str())) && group.suspended.iter().any(|name| name == process) {
                let message = format!("process {process} of group {id} is suspended, so this update could not finish");
                let command = Advice::Aws(format!(
                    "aws autoscaling resume-processes --region {} --auto-scaling-group-name {} --scaling-processes {process}",
                    comparison.region, group.name
                ));
                let instead = Message::new("run ").command(command);
                findings.violations.push(Violation::error(
                    &PROCESS_SUSPENDED,
                    Path::root(),
                    Message::new(message),
                    instead,
                ));
            }
        }
    }
}

/// The groups that launch an image.
#[derive(Default)]
struct Users<'a> {
    in_update: Vec<&'a str>,
    in_rollback: Vec<&'a str>,
}

fn images<'a>(comparison: &'a Comparison<'_>, rolled: &BTreeSet<&str>) -> BTreeMap<&'a str, Users<'a>> {
    let Comparison { prior, inputs, plan, live, ref impact, .. } = *comparison;
    let are_known =
        [&IMAGE_ID, &WORKER_IMAGE_ID, &IMAGE_REFRESH].iter().all(|field| !inputs.written(field).is_unknown());
    let repair = repair::planned(prior, inputs, plan);
    let mut images = BTreeMap::<&str, Users<'_>>::new();
    for (id, (old, new)) in &impact.images {
        let is_rolled = rolled.contains(id.as_str());
        let grows =
            impact.resized.get(id).is_some_and(|(_, size)| *size > live.group(id).map_or(0, |group| group.desired));
        let is_recreated = repair.as_ref().is_some_and(|repair| repair.deleted.contains(id));
        if are_known && (is_rolled || grows || is_recreated || impact.replaced.contains_key(id)) {
            images.entry(new).or_default().in_update.push(id);
        }
        if is_rolled {
            images.entry(old).or_default().in_rollback.push(id);
        }
    }
    images.retain(|id, _| id.starts_with("ami-"));
    images
}

/// Refuses an instance type that cannot run its group's image. AWS is asked only if the type's name suggests that.
async fn architectures(
    context: Context<'_>,
    comparison: &Comparison<'_>,
    image: &Image,
    groups: &[&str],
    findings: &mut Findings,
) {
    let differs = |architecture: &str| !image.architecture.is_empty() && architecture != image.architecture;
    for (group, name) in &comparison.impact.instance_types {
        if !groups.contains(&group.as_str()) || !differs(architecture_of(name)) || comparison.inputs.has_unknown() {
            continue;
        }
        let found = context.ports.compute.instance_types(std::slice::from_ref(name)).await.unwrap_or_else(|error| {
            let what = format!("{} failed, so the architecture of {name} was not checked", error.action);
            findings.not_checked(what, format!("make sure that it can run an image for {}", image.architecture));
            Vec::new()
        });
        if found.iter().any(|one| one.name == *name && differs(&one.architecture)) {
            let message = format!("image {} is for {}, so {group} cannot launch {name}", image.id, image.architecture);
            let instead = Message::new("use an image and an instance type of the same architecture");
            findings.violations.push(Violation::error(
                &IMAGE_ARCHITECTURE,
                Path::root(),
                Message::new(message),
                instead,
            ));
        }
    }
}

fn report_missing(comparison: &Comparison<'_>, id: &str, users: &Users<'_>, findings: &mut Findings) {
    let Comparison { inputs, plan, .. } = *comparison;
    let problem = format!("image {id} no longer exists, or the account may not use it");
    if users.in_update.is_empty() {
        let groups = users.in_rollback.join(", ");
        let note =
            format!("the old {problem}: if this update fails, its rollback fails too, and {groups} may have no node");
        return findings.notes.add(NoteTopic::Rollback, [Message::new(note)]);
    }
    let pinned = [&IMAGE_ID, &WORKER_IMAGE_ID].into_iter().find(|field| inputs.is(field, id));
    let instead = if pinned.is_some() || plan.template.is_custom() {
        Message::new("use another image")
    } else {
        Message::new("change ").field(&IMAGE_REFRESH).text(" to get the newest image, or set ").field(&IMAGE_ID)
    };
    let message = Message::new(format!("{problem}, so {} cannot launch nodes", users.in_update.join(", ")));
    findings.violations.push(Violation::error(
        &IMAGE_ABSENT,
        pinned.map_or(Path::root(), Path::from),
        message,
        instead,
    ));
}
