//! Lists that do not fit into their parameter travel as objects in S3. The parameter then has the object's URI, whose
//! name ends with the digest of the content.

use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::{access, hive_metastore, s3};
use starburst_schema::format::s3_parts;
use starburst_schema::{DerivedParameter, Field, MAX_PARAMETER_BYTES};

use super::effective::Inputs;
use super::{catalogs, parameters, passwords, uploads};

/// The entry of `ClusterState::edited` for an object that was changed or deleted.
pub const EDITED: &str = "LongLists";
/// Names of objects: for coordinators, for all Trino nodes, and for the plugin alone.
pub const ACCESS: &str = "access";
pub const CATALOG_FILES: &str = "catalogs";
const INPUT: &str = "input";
/// The parameter with the catalogs' files.
pub const FILES: &str = DerivedParameter::CatalogFiles.name();

/// The inputs that can be long, each with the name of its object.
pub static LISTS: [(&Field, &str); 6] = [
    (&access::PASSWORDS, ACCESS),
    (&access::GROUPS, ACCESS),
    (&access::GRANTS, ACCESS),
    (&CATALOGS, INPUT),
    (&s3::DATA_BUCKETS, INPUT),
    (&hive_metastore::GLUE_DATABASES, INPUT),
];

/// One list that is too long for its parameter.
pub struct LongList {
    /// Its parameter.
    pub parameter: &'static str,
    /// The URI of its object.
    pub uri: String,
    /// The content of its object.
    pub text: String,
}

/// Returns whether an input may exceed the size of a parameter.
pub fn can_be_long(field: &Field) -> bool {
    LISTS.iter().any(|(list, _)| list.path == field.path)
}

/// Returns the lists that are too long for their parameter.
pub fn needed(inputs: &Inputs, version: u32) -> Vec<LongList> {
    let open = passwords::with_placeholders(inputs, version);
    let encoded = LISTS.iter().filter_map(|(field, name)| {
        Some((field.parameter?.name, *name, parameters::encode(field, open.written(field))?))
    });
    let all = encoded.chain([(FILES, CATALOG_FILES, catalogs::text(&catalogs::for_nodes(inputs, version)))]);
    let long = all.filter(|(.., text)| text.len() > MAX_PARAMETER_BYTES);
    long.map(|(parameter, name, text)| LongList { parameter, uri: uri(inputs, name, &text), text }).collect()
}

/// Returns the lists that an update moves to another bucket.
pub fn moved(prior: &Inputs, inputs: &Inputs, version: u32) -> Vec<LongList> {
    if uploads::bucket(prior) == uploads::bucket(inputs) { Vec::new() } else { needed(inputs, version) }
}

/// Returns the value of the parameter with the catalogs' files.
pub fn catalog_files(inputs: &Inputs, text: String) -> String {
    if text.len() > MAX_PARAMETER_BYTES { uri(inputs, CATALOG_FILES, &text) } else { text }
}

fn uri(inputs: &Inputs, name: &str, text: &str) -> String {
    let bucket = uploads::bucket(inputs).unwrap_or_default();
    format!("s3://{bucket}/{}/{name}-{}.txt", uploads::prefix(inputs), uploads::content_digest(text.as_bytes()))
}

/// Returns the bucket and key, if a parameter's value names an object.
pub fn object(parameter_value: &str) -> Option<(&str, &str)> {
    s3_parts(parameter_value.trim_end_matches('|'))
}
