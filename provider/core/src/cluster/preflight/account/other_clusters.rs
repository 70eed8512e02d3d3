//! Finds other clusters with the same DNS record or root mount, as after copying a program.

use starburst_schema::codes::input::{NOT_CHECKED, USED_BY_OTHER_CLUSTER};
use starburst_schema::fields::alluxio::S3_ROOT_MOUNT;
use starburst_schema::fields::presto::{DNS_HOSTED_ZONE_ID, DNS_NAME};
use starburst_schema::fields::s3::ENDPOINT;

use crate::cluster::api::Requester;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::parameters::inputs_of;
use crate::cluster::observe::read::all_clusters;
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::ports::Ports;

/// Checks a record or root mount that this change sets.
pub async fn rules(ports: Ports<'_>, case: &Case<'_>, requester: &Requester, found: &mut Violations) {
    let record =
        record_of(case.inputs).filter(|_| case.plan.touches(&DNS_NAME) || case.plan.touches(&DNS_HOSTED_ZONE_ID));
    let mount = mount_of(case.inputs).filter(|_| case.plan.touches(&S3_ROOT_MOUNT));
    if record.is_none() && mount.is_none() {
        return;
    }
    let mut others = match all_clusters(ports).await {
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
    let own_name = case.inputs.stack_name();
    others.retain(|stack| Some(&stack.name) != own_name.as_ref() && !requester.replaces.names(&stack.id));
    let mut sharing = Vec::new();
    for stack in &others {
        let other = inputs_of(stack);
        if record.is_some() && record == record_of(&other) {
            let message = Message::new(format!("this DNS record belongs to the cluster {}", stack.name));
            let instead = Message::new("use another name, or first apply that cluster without its hosted zone");
            found.error(&USED_BY_OTHER_CLUSTER, &DNS_NAME, message, instead);
        }
        if mount
            .as_ref()
            .zip(mount_of(&other))
            .is_some_and(|(own, other)| own.starts_with(&other) || other.starts_with(own))
        {
            sharing.push(stack.name.as_str());
        }
    }
    if !sharing.is_empty() {
        let message =
            format!("this cluster can overwrite and delete files in the root mount of {}", sharing.join(", "));
        let instead = Message::new("use another folder, unless they are meant to share their tables");
        found.warn(&USED_BY_OTHER_CLUSTER, &S3_ROOT_MOUNT, Message::new(message), instead);
    }
}

/// Returns the hosted zone and the name of the record that a cluster creates.
pub fn record_of(inputs: &Inputs) -> Option<(String, String)> {
    Some((inputs.text(&DNS_HOSTED_ZONE_ID)?, domain(&inputs.text(&DNS_NAME)?)))
}

/// Returns the endpoint and the folder as one text, which is a prefix of those of the folders inside.
fn mount_of(inputs: &Inputs) -> Option<String> {
    Some(format!(
        "{} {}/",
        inputs.text(&ENDPOINT).unwrap_or_default(),
        inputs.text(&S3_ROOT_MOUNT)?.trim_end_matches('/')
    ))
}

/// Returns a domain name in the form in which two are compared.
pub fn domain(name: &str) -> String {
    name.trim_end_matches('.').to_lowercase()
}
