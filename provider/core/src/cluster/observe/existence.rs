//! Asks each service whether the resources of a stack with the bundled template still exist. CloudFormation learns of a
//! deletion only from a drift detection, which takes minutes and skips some types.

use std::collections::BTreeSet;

use futures_util::future::join_all;

use crate::ports::{AccessGroup, CallResult, Ports, Stack, StackResource};
use crate::template::resource_types::SECRET;

/// Returns the resources that CloudFormation believes to exist.
pub async fn resources(ports: Ports<'_>, stack: &Stack) -> CallResult<Vec<StackResource>> {
    let mut all = ports.cloud_formation.stack_resources(&stack.id).await?;
    all.retain(|one| {
        !one.physical_id.is_empty() && (one.status == "CREATE_COMPLETE" || one.status.starts_with("UPDATE_"))
    });
    Ok(all)
}

/// Returns the stack's security groups, without those that a rollback could not delete and that have been replaced.
pub async fn security_groups(ports: Ports<'_>, stack: &Stack) -> CallResult<Vec<AccessGroup>> {
    let mut tagged = ports.compute.access_groups(&stack.id).await?;
    if BTreeSet::from_iter(tagged.iter().map(|group| &group.logical_id)).len() < tagged.len() {
        let all = resources(ports, stack).await?;
        tagged.retain(|group| all.iter().any(|one| one.physical_id == group.id));
    }
    Ok(tagged)
}

/// Returns the secrets among these resources that are gone, or scheduled for deletion.
pub async fn deleted_secrets(ports: Ports<'_>, resources: &[StackResource]) -> CallResult<Vec<StackResource>> {
    let secrets = resources.iter().filter(|one| one.resource_type == SECRET);
    let reads =
        secrets.map(async |one| Ok(ports.secrets.version(&one.physical_id).await?.is_none().then(|| one.clone())));
    join_all(reads).await.into_iter().filter_map(Result::transpose).collect()
}

/// Like [`deleted_secrets`], for a whole stack. Without the permissions to find out, there are none.
///
/// # Errors
/// A call failed for a transient reason.
pub async fn deleted_secrets_of(ports: Ports<'_>, stack: &Stack) -> CallResult<Vec<StackResource>> {
    let found = async { deleted_secrets(ports, &resources(ports, stack).await?).await };
    found.await.or_else(|error| if error.kind.is_transient() { Err(error) } else { Ok(Vec::new()) })
}
