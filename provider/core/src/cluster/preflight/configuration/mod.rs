//! Checks of what the engine and Alluxio read: folders, properties, catalogs and logins.

mod access;
mod alluxio_reads;
mod aws_catalogs;
mod catalog_names;
mod catalog_permissions;
mod contents;
pub mod files;
mod forbidden;
mod groups_file;
mod handover;
mod heap;
mod identity_providers;
mod ignored_lines;
mod incomplete_catalogs;
mod inline_properties;
mod jdbc_urls;
mod json_files;
mod jvm_options;
mod known_bugs;
mod maintenance;
mod node_paths;
mod open_access;
mod other_files;
mod presto_settings;
mod prestodb_catalogs;
pub mod property_values;
mod proxy;
mod related_properties;
mod removed;
mod reserved_lines;
mod s3_settings;
mod server_config;
pub mod shared_metastores;
mod shared_properties;
mod single_machine;
mod spooling;
mod temporary_folders;
mod text_values;
mod user_data;
mod variables;
pub mod worker_capacity;

use super::case::Case;
use crate::cluster::validate::Violations;
use crate::ports::Ports;

/// Checks the inputs from which the bundled template's nodes write their configuration.
pub async fn of_inputs(ports: Ports<'_>, case: &Case<'_>, found: &mut Violations) {
    access::rules(case, found);
    open_access::rules(ports, case, found).await;
    removed::of_catalogs(case, found);
    presto_settings::of_catalogs(case, found);
    s3_settings::of_catalogs(case, found);
    catalog_permissions::rules(case, found);
    aws_catalogs::of_inputs(case, found);
    incomplete_catalogs::of_inputs(case, found);
    node_paths::of_catalogs(case, found);
    identity_providers::rules(case, found);
    inline_properties::rules(case, found);
    property_values::rules(ports, case, found).await;
    user_data::rules(case, found);
    known_bugs::rules(case, found);
    maintenance::rules(case, found);
    spooling::rules(case, found);
    temporary_folders::rules(case, found);
    prestodb_catalogs::rules(ports, case, found).await;
    alluxio_reads::of_catalogs(case, found);
    proxy::ports(case, found);
    handover::rules(ports, case, found).await;
}
