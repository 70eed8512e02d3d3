//! Interprets a program's inputs: effective values, template parameters, local files and properties.

pub(crate) mod access;
pub(crate) mod cache;
pub(crate) mod catalog_permissions;
pub(crate) mod catalogs;
pub(crate) mod check_sql;
pub(crate) mod connectors;
pub(crate) mod data_volumes;
pub(crate) mod diagnosis;
pub mod effective;
pub(crate) mod engine;
pub mod equality;
pub(crate) mod generation;
pub(crate) mod groups_file;
pub(crate) mod instance_types;
pub(crate) mod limits;
pub mod local_files;
pub(crate) mod long_lists;
pub mod marks;
pub mod mirror;
pub(crate) mod ownership;
pub mod parameters;
pub mod passwords;
pub(crate) mod properties;
pub(crate) mod recorded;
pub(crate) mod uploads;
pub(crate) mod web_ports;
