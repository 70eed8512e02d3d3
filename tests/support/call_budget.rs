//! How many calls a refresh may make.

use std::collections::BTreeSet;

use anyhow::{Result, ensure};
use fake_aws::World;

/// A refresh without a change makes six calls and one for each upload. It also asks once for the stack's resources, and
/// for each role, secret and Elastic IP address among them.
pub fn ensure_cheap_refresh(simulator: &World, uploads: usize) -> Result<()> {
    let for_existence = ["ListStackResources", "ListRolePolicies", "DescribeSecret", "DescribeAddresses"];
    let calls = simulator.calls().into_iter().map(|call| (call.action, call.params.to_string()));
    let (lookups, others): (Vec<_>, Vec<_>) = calls.partition(|(action, _)| for_existence.contains(&action.as_str()));
    ensure!(others.len() <= 6 + uploads, "{others:?}");
    ensure!(BTreeSet::from_iter(&lookups).len() == lookups.len(), "{lookups:?}");
    Ok(())
}
