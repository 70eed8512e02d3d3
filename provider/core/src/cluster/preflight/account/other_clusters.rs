//! Finds other clusters with the same DNS record or root mount, as after copying a program.

use starburst_schema::codes::input::{NOT_CHECKED, USED_BY_OTHER_CLUSTER};
use starburst_schema::fields::alluxio::S3_ROOT_MOUNT;
use starburst_schema::fields::maintenance::MAINTENANCE;
use starburst_schema::fields::presto::{DNS_HOSTED_ZONE_ID, DNS_NAME};
use starburst_schema::fields::stack::PREVENT_REPLACEMENT;

use crate::cluster::api::{Context, Replaces, Requester};
use crate::cluster::inputs::data_volumes::METASTORE;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::maintenance::deletes;
use crate::cluster::inputs::parameters::inputs_of;
use crate::cluster::inputs::root_mount;
use crate::cluster::observe::read::all_clusters;
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::failure::{Advice, Message, Violation};
use crate::path::Path;
use crate::ports::{Ports, Stack};
use crate::template::STACK_TAG;

/// A cluster in AWS, or one that the same run creates.
struct Other<'a> {
    name: String,
    inputs: Inputs,
    stack: Option<&'a Stack>,
}

impl<'a> Other<'a> {
    fn existing(stack: &'a Stack) -> Self {
        Self { name: stack.name.clone(), inputs: inputs_of(stack), stack: Some(stack) }
    }

    fn planned(inputs: &Inputs) -> Option<Self> {
        Some(Self { name: inputs.stack_name()?, inputs: inputs.clone(), stack: None })
    }
}

/// Checks a record or root mount that this change sets.
pub async fn rules(context: Context<'_>, case: &Case<'_>, found: &mut Violations) {
    let Context { ports, requester, .. } = context;
    let record =
        record_of(case.inputs).filter(|_| case.plan.touches(&DNS_NAME) || case.plan.touches(&DNS_HOSTED_ZONE_ID));
    let sets_mount =
        case.inputs.text(&S3_ROOT_MOUNT).is_some() && (case.plan.touches(&S3_ROOT_MOUNT) || gets_metastore(case));
    let starts_deleting = case.plan.touches(&MAINTENANCE) && deletes(case.inputs);
    if record.is_none() && !sets_mount && !starts_deleting {
        return;
    }
    let stacks = match all_clusters(ports).await {
        Ok(clusters) => clusters,
        Err(error) => {
            let message =
                format!("this was not compared with other clusters: {} failed ({})", error.action, error.code);
            let instead =
                Message::new("allow cloudformation:DescribeStacks and cloudformation:ListStacks on all stacks");
            let field = if record.is_some() { &DNS_NAME } else { &S3_ROOT_MOUNT };
            return found.warn(&NOT_CHECKED, field, Message::new(message), instead);
        }
    };
    let mut others = Vec::from_iter(stacks.iter().map(Other::existing));
    let planned = context.new_clusters.iter().filter_map(Other::planned);
    others.extend(planned.filter(|other| stacks.iter().all(|stack| stack.name != other.name)));
    others.retain(|other| Some(&other.name) != case.inputs.stack_name().as_ref());
    let mut sharing = Vec::new();
    for other in &others {
        let is_replaced = other.stack.is_some_and(|stack| requester.replaces.names(&stack.id));
        if record.is_some() && !is_replaced && record == record_of(&other.inputs) {
            let message = Message::new(format!("this DNS record belongs to the cluster {}", other.name));
            let instead = Message::new("use another name, or first apply that cluster without its hosted zone");
            found.error(&USED_BY_OTHER_CLUSTER, &DNS_NAME, message, instead);
        }
        let either_deletes = starts_deleting || sets_mount && (deletes(case.inputs) || deletes(&other.inputs));
        if either_deletes && !is_replaced && root_mount::is_contested(case.inputs, &other.inputs) {
            let message = format!(
                "the cluster {} has the same root mount and another metastore, so maintenance would delete files that \
                 the other's tables use",
                other.name
            );
            let instead = "while both exist, remove `expireSnapshotsAfterDays` and `removeOrphansAfterDays` from both";
            found.error(&USED_BY_OTHER_CLUSTER, &MAINTENANCE, Message::new(message), Message::new(instead));
        }
        if !sets_mount || !root_mount::overlaps(case.inputs, &other.inputs) {
            continue;
        }
        if root_mount::is_contested(case.inputs, &other.inputs) && !restores(ports, case.inputs, other).await {
            shared_with_standalone(case, requester, other).into_iter().for_each(|violation| found.push(violation));
        } else if !is_replaced {
            sharing.push(other.name.as_str());
        }
    }
    if !sharing.is_empty() {
        let message =
            format!("this cluster can overwrite and delete files in the root mount of {}", sharing.join(", "));
        let instead = Message::new("use another folder, unless they are meant to share their tables");
        found.warn(&USED_BY_OTHER_CLUSTER, &S3_ROOT_MOUNT, Message::new(message), instead);
    }
}

fn gets_metastore(case: &Case<'_>) -> bool {
    METASTORE.is_created(case.prior.map(|prior| &prior.inputs), case.inputs)
}

/// Returns whether the new metastore gets the other's tables. An unknown or missing snapshot has its own message.
async fn restores(ports: Ports<'_>, inputs: &Inputs, other: &Other<'_>) -> bool {
    if !METASTORE.is_wanted(inputs) {
        return false;
    }
    let Some(id) = inputs.text(METASTORE.snapshot) else { return inputs.is_written(METASTORE.snapshot) };
    let Some(stack) = other.stack else { return other.inputs.is(METASTORE.snapshot, &id) };
    match ports.compute.snapshot(&id).await {
        Ok(Some(snapshot)) => {
            snapshot.tags.get(STACK_TAG) == Some(&stack.id) || METASTORE.source(&stack.parameters) == Some(&id)
        }
        Ok(None) => true,
        Err(_) => false,
    }
}

/// Terraform plans the create of a replacement again during the apply, without naming the old stack. An error there
/// would leave the running cluster deposed. So a replacement must be allowed by the program, which both plans can see.
fn shared_with_standalone(case: &Case<'_>, requester: &Requester, other: &Other<'_>) -> Option<Violation> {
    let is_replaced = other.stack.is_some_and(|stack| requester.replaces.names(&stack.id));
    let may_be_replaced = other.stack.is_some() && case.prior.is_none();
    let is_allowed = case.inputs.written(&PREVENT_REPLACEMENT).as_bool() == Some(false);
    let message = Message::new(format!(
        "the cluster {} has this root mount too, and with a standalone metastore, each would overwrite and delete the \
         files of the other's tables",
        other.name
    ));
    let (path, mut instead) = (Path::from(&S3_ROOT_MOUNT), Message::new("use another folder"));
    if METASTORE.is_wanted(case.inputs) && METASTORE.is_wanted(&other.inputs) && other.stack.is_some() {
        instead = instead.text("; to take over its tables, set ").field(METASTORE.snapshot);
    }
    if may_be_replaced {
        instead = instead.text("; if this cluster replaces that one, ");
        instead = match is_allowed {
            true => instead.command(Advice::DeleteFirst),
            false => instead.text("set ").field(&PREVENT_REPLACEMENT).text(" to `false`"),
        };
    }
    if is_allowed && may_be_replaced && requester.replaces == Replaces::Unknown {
        let message = message.text(": the create fails unless this run deletes that cluster first");
        return Some(Violation::warning(&USED_BY_OTHER_CLUSTER, path, message, instead));
    }
    (!is_allowed || !is_replaced).then(|| Violation::error(&USED_BY_OTHER_CLUSTER, path, message, instead))
}

/// Returns the hosted zone and the name of the record that a cluster creates.
pub fn record_of(inputs: &Inputs) -> Option<(String, String)> {
    Some((inputs.text(&DNS_HOSTED_ZONE_ID)?, domain(&inputs.text(&DNS_NAME)?)))
}

/// Returns a domain name in the form in which two are compared.
pub fn domain(name: &str) -> String {
    name.trim_end_matches('.').to_lowercase()
}
