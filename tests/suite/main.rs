//! Scenario tests, by topic. They drive the front ends with protocol messages against the AWS simulator, in virtual
//! time.

mod access;
mod alarms;
mod assets;
mod batches;
mod blue_green;
mod busy_groups;
mod cache_modes;
mod canaries;
mod catalogs;
mod change_sets;
mod company;
mod coordinator_count;
mod diagnosis;
mod drift;
mod endpoints;
mod faults;
mod first_cluster;
mod generate;
mod identity_providers;
mod imports;
mod isolation;
mod kill_matrix;
mod launch_tags;
mod lifecycle;
mod mirror;
mod newer_record;
mod nulls;
mod other_clusters;
mod ownership;
mod parity;
mod parsers;
mod permissions;
mod polling;
mod preload;
mod presto;
mod preview_warnings;
mod prices;
mod progress;
mod properties;
mod property_values;
mod proxy;
mod recorded;
mod regions;
mod replacement;
mod roles;
mod rolling;
mod rolls;
mod saved_files;
mod scaling;
mod secret_values;
mod sequences;
mod settings;
mod snapshots;
mod spelling;
mod status_table;
mod structure;
mod takeover;
mod template_delivery;
mod terraform;
mod unknown_values;
mod values_as_given;

/// With the system's allocator, the scenarios spend a seventh of their time in it.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
