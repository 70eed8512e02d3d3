//! What a program says: effective values, the template parameters that carry them, files and properties of the user's.

pub(crate) mod access;
pub(crate) mod cache;
pub(crate) mod catalog_rights;
pub(crate) mod catalogs;
pub(crate) mod connectors;
pub mod effective;
pub(crate) mod equality;
pub(crate) mod instance_types;
pub mod local_files;
pub mod marks;
pub mod parameters;
pub mod passwords;
pub(crate) mod properties;
pub(crate) mod web_ports;
