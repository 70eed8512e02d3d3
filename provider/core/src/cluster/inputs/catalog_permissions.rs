//! Finds the IAM roles and AWS Glue regions that catalog properties refer to. Nodes need permissions for them.

use std::collections::BTreeSet;

use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::format::Format;

use super::catalogs::TABLE_BUCKET;
use super::connectors::connectors;
use super::effective::Inputs;
use crate::path::Path;

pub(super) const GLUE_ROLE: &str = "hive.metastore.glue.iam-role";
pub(super) const GLUE_REGION: &str = "hive.metastore.glue.region";
pub(super) const GLUE_KEY: &str = "hive.metastore.glue.aws-access-key";
/// Properties that name a role for Trino to assume. Source: Trino, "Metastores" and "S3 file system support".
pub const ROLES: [&str; 2] = [GLUE_ROLE, "s3.iam-role"];
/// Access key properties, by the property prefix they apply to. A catalog that sets one does not use the node's role.
const KEYS: [(&str, &str); 2] = [("hive.metastore.glue.", GLUE_KEY), ("s3.", "s3.aws-access-key")];

/// A resource that a catalog property needs access to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Permission {
    /// An IAM role, exactly as given in the property.
    Role(String),
    /// An AWS Glue region.
    GlueRegion(String),
}

impl Permission {
    /// Returns whether the value is safe in a template list. Lists are split at commas, and wildcards would grant too
    /// much access.
    #[must_use]
    pub fn can_be_listed(&self) -> bool {
        match self {
            Self::Role(arn) => {
                Format::Arn("iam").check(arn).is_ok() && arn.contains(":role/") && !arn.contains([',', '*', '?', '$'])
            }
            Self::GlueRegion(region) => Format::Region.check(region).is_ok(),
        }
    }
}

/// Returns each property that needs a permission, with its path. `region` is the cluster's region.
#[must_use]
pub fn needs(inputs: &Inputs, region: &str) -> Vec<(Path, Permission)> {
    let catalogs = inputs.value(&CATALOGS);
    let mut found = Vec::new();
    for connector in connectors(&catalogs) {
        let at = |section: &str, name: &str| connector.fields.at(&Path::root().key(section).key(name));
        let is_set = |name: &str| !at("properties", name).is_null() || !at("secretProperties", name).is_null();
        let has_keys = |name: &str| KEYS.iter().any(|(prefix, key)| name.starts_with(prefix) && is_set(key));
        let text = |name: &str| at("properties", name).as_text().map(str::to_owned);
        let roles = ROLES.into_iter().filter_map(|name| Some((name, Permission::Role(text(name)?))));
        let other = text(GLUE_REGION).filter(|other| other != region);
        let all = roles.chain(other.map(|other| (GLUE_REGION, Permission::GlueRegion(other))));
        let of_nodes = all.filter(|(name, _)| !has_keys(name));
        found.extend(of_nodes.map(|(name, need)| (connector.path().key("properties").key(name), need)));
    }
    found
}

/// Returns the ARNs of the roles that catalogs assume.
#[must_use]
pub fn roles(inputs: &Inputs) -> BTreeSet<String> {
    let listed = needs(inputs, "").into_iter().filter(|(_, need)| need.can_be_listed());
    listed.filter_map(|(_, need)| if let Permission::Role(arn) = need { Some(arn) } else { None }).collect()
}

/// Returns the other regions in which catalogs use AWS Glue.
#[must_use]
pub fn glue_regions(inputs: &Inputs, region: &str) -> BTreeSet<String> {
    let listed = needs(inputs, region).into_iter().filter(|(_, need)| need.can_be_listed());
    listed.filter_map(|(_, need)| if let Permission::GlueRegion(other) = need { Some(other) } else { None }).collect()
}

/// Returns the ARNs of the table buckets that catalogs use with the stack's role, and of their tables.
#[must_use]
pub fn table_buckets(inputs: &Inputs) -> BTreeSet<String> {
    let without_role = connectors(inputs.written(&CATALOGS)).into_iter().filter(|one| !one.sets("s3.iam-role"));
    let arns = without_role.filter_map(|one| one.fields.at(&Path::field(TABLE_BUCKET)).as_text());
    arns.flat_map(|arn| [arn.to_owned(), format!("{arn}/table/*")]).collect()
}
