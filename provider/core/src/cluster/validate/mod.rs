//! Input validation that needs no AWS calls. Each value is checked on its own first. Then the cross-field rules run,
//! one function per rule. Rules report nothing about unknown values.

mod access;
mod alluxio;
mod catalogs;
pub(crate) mod check;
mod check_queries;
mod checksums;
mod ec2;
mod embedded_cache;
mod endpoints;
mod engine;
mod engine_settings;
mod files;
mod grants;
mod leaf;
mod maintenance;
mod metastore;
mod names;
mod parameter_size;
mod preload;
mod presto;
mod required;
mod rolling;
mod s3;
mod scaling;
pub mod settings;
mod shape;
mod spot;
mod stack;
mod storage;
mod tags;
mod time_zones;
mod view;
mod violations;

#[cfg(test)]
mod corpus;
#[cfg(test)]
mod leaf_tests;
#[cfg(test)]
mod tests;

pub use engine::of_release;
pub use engine_settings::SET_BY_LIMITS;
pub use leaf::takes;
pub use names::settle as settle_name;
pub use presto::port_in_use;
pub use shape::normalize;
pub use tags::{rejected_tags, too_many};
pub use view::{View, local_fields};
pub use violations::Violations;

/// A cross-field validation rule.
pub type Rule = fn(&View<'_>, &mut Violations);

/// All cross-field rules, by section.
pub static RULES: &[&[Rule]] = &[
    required::RULES,
    ec2::RULES,
    scaling::RULES,
    spot::RULES,
    storage::RULES,
    rolling::RULES,
    presto::RULES,
    access::RULES,
    engine::RULES,
    engine_settings::RULES,
    grants::RULES,
    checksums::RULES,
    check_queries::RULES,
    alluxio::RULES,
    embedded_cache::RULES,
    preload::RULES,
    maintenance::RULES,
    metastore::RULES,
    endpoints::RULES,
    s3::RULES,
    catalogs::RULES,
    files::RULES,
    tags::RULES,
    stack::RULES,
    parameter_size::RULES,
];

/// Runs all cross-field rules.
pub fn run(view: &View<'_>, found: &mut Violations) {
    for rule in RULES.iter().flat_map(|rules| rules.iter()) {
        rule(view, found);
    }
}
