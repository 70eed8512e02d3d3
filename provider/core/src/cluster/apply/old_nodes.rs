//! Waits for nodes of an older launch template version that are still draining after the stack update finishes.

use starburst_schema::codes::observe::TIMED_OUT;
use starburst_schema::fields::ec2::ROLLING_UPDATE_DRAIN_TIMEOUT;

use crate::cluster::api::Prior;
use crate::cluster::live::interruption::interrupted;
use crate::cluster::observe::drift;
use crate::cluster::plan::rolls;
use crate::failure::{Advice, Failure, FailureKind, Message};
use crate::ports::{Group, Ports, Progress, until_cancelled};
use crate::stack::diagnosis::call_failure::from_call;
use crate::template::DRAIN_HEARTBEAT;
use crate::time::{Millis, Timestamp};

/// Waits until the old nodes are gone. `deadline` is the end of the user's timeout.
///
/// # Errors
/// The run was canceled, the wait timed out, or an AWS call failed.
pub async fn wait(ports: Ports<'_>, prior: &Prior, deadline: Option<Timestamp>) -> Result<(), Failure> {
    // EC2 Auto Scaling terminates a hung node after the heartbeat timeout.
    let longest = Millis::from_seconds(rolls::drain_timeout(&prior.inputs).seconds() + 2 * DRAIN_HEARTBEAT);
    let until = deadline.unwrap_or(ports.clock.now() + longest);
    let cancelled =
        || interrupted("the run was cancelled while old nodes drained; the next one closes the ports between nodes");
    let mut reported = 0;
    loop {
        let groups = until_cancelled(ports, ports.auto_scaling.stack_groups(&prior.id)).await.ok_or_else(cancelled)?;
        let left: usize = groups.map_err(|error| from_call(&error))?.iter().map(old_nodes).sum();
        if left == 0 {
            return Ok(());
        }
        if ports.clock.now() >= until {
            let summary =
                format!("the stack is updated, but all ports stay open between nodes; old nodes still running: {left}");
            let again = Message::new("when they are gone, run ").command(Advice::Apply);
            return Err(Failure::new(FailureKind::TimedOut, &TIMED_OUT, Message::new(summary)).hint(again));
        }
        if std::mem::replace(&mut reported, left) != left {
            let waiting = format!(
                "old nodes still draining: {left}; the ports between nodes close when they are gone, at most after "
            );
            ports.progress.report(Progress::Info(Message::new(waiting).field(&ROLLING_UPDATE_DRAIN_TIMEOUT)));
        }
        drift::pause(ports).await.map_err(|_| cancelled())?;
    }
}

fn old_nodes(group: &Group) -> usize {
    let versions = group
        .instances
        .iter()
        .filter(|node| node.lifecycle_state != "Terminated")
        .map(|node| &node.launch_template_version);
    versions.filter(|version| !version.is_empty() && **version != group.launch_template_version).count()
}
