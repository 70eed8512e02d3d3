//! Waits for the worker that serves an idle cluster during a blue/green update. It must boot first: the update can
//! replace the node program in the stack, and the permissions for its script, folder and secrets.

use crate::cluster::api::Prior;
use crate::cluster::plan::rolls;
use crate::failure::Message;
use crate::ports::{CallResult, Ports, Progress};
use crate::template::{BOOT_FAILED_STATUS, DEGRADED_STATUS, READY_STATUS, STATUS_TAG};
use crate::time::{Millis, Timestamp};

/// Each poll makes two calls.
const POLL_INTERVAL: Millis = Millis::from_seconds(10);

/// Waits until a worker of the group is ready. Otherwise it only warns, because the update may repair the workers.
pub async fn wait(ports: Ports<'_>, prior: &Prior, group: &str, deadline: Timestamp) {
    let until = deadline.min(ports.clock.now() + rolls::boot_timeout(&prior.inputs));
    let why = loop {
        match statuses(ports, group).await {
            Ok(all) if all.iter().any(|one| one == READY_STATUS || one.starts_with(DEGRADED_STATUS)) => return,
            Ok(all) if all.iter().any(|one| one.starts_with(BOOT_FAILED_STATUS)) => break "failed to boot".to_owned(),
            Err(error) if !error.kind.is_transient() => break format!("was not checked ({})", error.message),
            _ if ports.clock.now() >= until => break "is not ready".to_owned(),
            _ => ports.progress.report(Progress::Status(Message::new("waiting for the old worker to boot"))),
        }
        ports.clock.sleep_until(ports.clock.now() + POLL_INTERVAL).await;
    };
    let warning = format!("the old worker {why}, so queries can fail until the new nodes take over");
    ports.progress.report(Progress::Warning(Message::new(warning)));
}

async fn statuses(ports: Ports<'_>, group: &str) -> CallResult<Vec<String>> {
    let nodes = ports.auto_scaling.groups(&[group.to_owned()]).await?.into_iter().flat_map(|group| group.instances);
    let ids = Vec::from_iter(nodes.filter(|node| node.lifecycle_state == "InService").map(|node| node.id));
    if ids.is_empty() {
        return Ok(Vec::new());
    }
    let tags = ports.compute.tags_of(&ids, &[STATUS_TAG.to_owned()]).await?;
    Ok(tags.into_values().filter_map(|mut tags| tags.remove(STATUS_TAG)).collect())
}
