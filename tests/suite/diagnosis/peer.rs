//! A replica of the error message of Terraform's `aws_cloudformation_stack`. It joins the reasons of all failed events,
//! newest first, including cancellations and stack events whose status starts with `ROLLBACK_`. It ignores logical IDs,
//! types, nested stacks and scaling activities.
//!
//! Written after reading hashicorp/terraform-provider-aws, internal/service/cloudformation/stack.go, commit 01606926.
//! It contains none of that code.

use super::corpus::{Event, Stream};

/// Counts how often the replica's message is useful.
#[derive(Default)]
pub struct Score {
    /// Messages whose first reason is the cause's.
    pub first: usize,
    /// Messages that contain the cause's reason anywhere.
    pub anywhere: usize,
    /// Messages that show a cancelled sibling.
    pub cancelled: usize,
}

impl Score {
    /// Counts a stream.
    pub fn count(&mut self, stream: &Stream) {
        let reasons = reasons(stream);
        let right = |reason: &&str| reason.contains(&stream.expect.reason);
        self.first += usize::from(reasons.first().is_some_and(right));
        self.anywhere += usize::from(reasons.iter().any(right));
        self.cancelled += usize::from(reasons.iter().any(|reason| reason.contains("cancelled")));
    }
}

fn reasons(stream: &Stream) -> Vec<&str> {
    let ended = stream.events.iter().rev().find(|event| event.id == "@").map_or("", |event| event.status.as_str());
    // That provider's waiter does not handle a paused update, and returns no reasons.
    if stream.operation == "update" && ended == "UPDATE_FAILED" {
        return Vec::new();
    }
    let counts = |event: &&Event| {
        let failed = match stream.operation.as_str() {
            "delete" => event.status == "DELETE_FAILED",
            // When a failed create deletes its stack, the reason is in the event that starts the deletion.
            "create" if ended.starts_with("DELETE_") && event.id == "@" && event.status == "DELETE_IN_PROGRESS" => true,
            _ => event.status.ends_with("_FAILED") || event.id == "@" && event.status.starts_with("ROLLBACK_"),
        };
        failed && !event.reason.is_empty()
    };
    stream.events.iter().rev().filter(counts).map(|event| event.reason.as_str()).collect()
}

#[test]
fn aws_provider_replica_lists_all_reasons() -> anyhow::Result<()> {
    let streams = super::corpus::read()?;
    let stream = streams.iter().find(|stream| stream.name == "public-f5-52");
    let stream = stream.ok_or_else(|| anyhow::anyhow!("the stream is gone"))?;
    let reasons = reasons(stream);
    // As the thread quotes the provider's message.
    anyhow::ensure!(
        reasons.first().is_some_and(|first| first.starts_with("The following resource(s) failed to delete"))
    );
    anyhow::ensure!(reasons.get(1).is_some_and(|second| second.starts_with("The bucket you tried to delete")));
    Ok(())
}
