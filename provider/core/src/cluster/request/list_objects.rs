//! Uploads long lists, and lets the nodes read them.

use std::collections::{BTreeMap, BTreeSet};

use starburst_schema::DerivedParameter;

use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::long_lists::{ACCESS, CATALOG_FILES, FILES, LongList, object};
use crate::failure::Failure;
use crate::ports::Ports;

/// Lets the nodes read their objects. A pattern covers each version of a list, so a change need not wait for IAM.
pub fn allow_reads(lists: &[LongList], partition: &str, derived: &mut BTreeMap<String, String>) {
    let uris = lists.iter().filter(|list| list.parameter != FILES).map(|list| &list.uri).chain(derived.get(FILES));
    let pattern =
        |uri: &String| Some(format!("arn:{partition}:s3:::{}-*", uri.strip_prefix("s3://")?.rsplit_once('-')?.0));
    let patterns: BTreeSet<String> = uris.filter_map(pattern).collect();
    for (parameter, names) in [
        (DerivedParameter::CoordinatorReads, &[ACCESS, CATALOG_FILES][..]),
        (DerivedParameter::WorkerReads, &[CATALOG_FILES]),
    ] {
        let is_own =
            |arn: &str| arn.contains("/starburst/") && names.iter().any(|name| arn.ends_with(&format!("/{name}-*")));
        super::derive_context::edit_list(derived, parameter, |arns| {
            arns.retain(|arn| !is_own(arn));
            arns.extend(patterns.iter().filter(|arn| is_own(arn)).cloned());
        });
    }
}

/// Writes the objects, even if they exist: that restores one that was changed.
///
/// # Errors
/// An upload failed.
pub async fn upload(
    ports: Ports<'_>,
    inputs: &Inputs,
    lists: Vec<LongList>,
    derived: &BTreeMap<String, String>,
) -> Result<(), Failure> {
    for list in lists {
        // The stack may name another bucket than the inputs, for example after an import.
        let kept = derived.get(list.parameter).and_then(|uri| object(uri)).filter(|(_, key)| list.uri.ends_with(key));
        let (bucket, key) = kept.or_else(|| object(&list.uri)).unwrap_or_default();
        super::assets::put(ports, inputs, bucket, key, list.text.into_bytes()).await?;
    }
    Ok(())
}
