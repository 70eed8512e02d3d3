//! Finds properties that name a file or directory which nodes do not have, as after copying them from a container or
//! the Helm chart. A bootstrap script or a custom image may create it, so these are mostly warnings.

use std::collections::BTreeSet;

use starburst_schema::codes::input::PATH_NOT_ON_NODES;
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::{alluxio, ec2, presto, settings};

use super::server_config::{JVM_CONFIG, NODE_PROPERTIES, effective_settings, has_own_image};
use crate::cluster::inputs::connectors::connectors;
use crate::cluster::inputs::local_files::ENGINE_HOME;
use crate::cluster::inputs::properties::PropertyFile;
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::failure::{Message, Severity, Violation};
use crate::path::Path;
use crate::ports::LocalEntry;
use crate::text::shortened;

/// Directories that every node has, and whose content the preview cannot know.
const ON_NODES: [&str; 10] = [
    "/opt/starburst",
    "/var/lib/starburst",
    "/var/log/starburst",
    "/mnt/ramdisk",
    "/tmp",
    "/var/tmp",
    "/dev",
    "/etc/pki",
    "/etc/ssl",
    "/usr/lib/jvm",
];
/// Files that nodes write themselves.
const GENERATED: [&str; 4] = ["etc/catalog", "etc/s3.json", "etc/tls.pem", "etc/starburstdata.license"];
/// Suffixes of properties whose values are local paths.
const SUFFIXES: [&str; 13] = [
    "file",
    "files",
    "path",
    "dir",
    "directory",
    "directories",
    "resources",
    "keytab",
    "location",
    "config",
    "keystore",
    "truststore",
    "certificate",
];
/// Nodes replace the first, and the others name no local file.
const EXEMPT: [&str; 3] =
    ["node.data-dir", "hive.temporary-staging-directory-path", "hive.metastore.glue.default-warehouse-dir"];
const JAVA_OPTIONS: [&str; 3] = ["-Djavax.net.ssl.keyStore", "-Djavax.net.ssl.trustStore", "-Djava.security.krb5.conf"];
/// Files, each with a property whose path Trino needs to start.
const NEEDED: [(&str, &str); 5] = [
    (NODE_PROPERTIES, "plugin.dir"),
    ("etc/access-control.properties", "security.config-file"),
    ("etc/group-provider.properties", "file.group-file"),
    ("etc/resource-groups.properties", "resource-groups.config-file"),
    ("etc/session-property-config.properties", "session-property-manager.config-file"),
];

/// Checks the property files and Java options of a folder.
pub fn of_folder(case: &Case<'_>, path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    let files: BTreeSet<&str> = entries.iter().map(|entry| entry.name.as_str()).collect();
    for entry in entries.iter().filter(|entry| entry.name.ends_with(".properties") || entry.name == JVM_CONFIG) {
        let file = PropertyFile::parse(&entry.text());
        for (name, value) in file.pairs() {
            let mut own = Violations::default();
            check(case, path, &format!("`{}`: ", entry.name), (name, value), Some(&files), &mut own);
            let is_fatal = NEEDED.contains(&(entry.name.as_str(), name))
                && file.get(name) == Some(value)
                && is_read_as_written(case, path, entries, (name, value));
            for violation in own.into_found() {
                let severity = if is_fatal { Severity::Error } else { violation.severity };
                found.push(Violation { severity, ..violation });
            }
        }
    }
}

/// Returns whether Trino certainly reads a [`NEEDED`] path, and nothing but the folder can provide it.
fn is_read_as_written(case: &Case<'_>, path: &Path, entries: &[LocalEntry], (name, value): (&str, &str)) -> bool {
    let is_as_published = case.release().is_some()
        && case.inputs.is_absent(&presto::PACKAGE_URI)
        && !case.has_script()
        && !has_own_image(case);
    let is_plain = !["${", ",", "./", "//", "etc/starburst-node"].into_iter().any(|part| value.contains(part));
    let is_read = match name {
        "plugin.dir" => true,
        _ if *path != Path::from(&presto::COORDINATOR_CONFIGURATION) => false,
        "security.config-file" => effective_settings(entries).get("access-control.config-files").is_none(),
        _ => true,
    };
    is_as_published && is_plain && is_read
}

/// Checks the properties of `catalogs`.
pub fn of_catalogs(case: &Case<'_>, found: &mut Violations) {
    for connector in connectors(case.inputs.written(&CATALOGS)) {
        for (name, value) in connector.pairs("properties") {
            of_input(case, &connector.path().key("properties").key(name), (name, value), found);
        }
    }
}

/// Checks a property of an input. If the nodes that read it have a folder, any file below `etc` may be in it.
pub fn of_input(case: &Case<'_>, path: &Path, property: (&str, &str), found: &mut Violations) {
    let folders = [&presto::COORDINATOR_CONFIGURATION, &presto::WORKER_CONFIGURATION];
    let own = folders.into_iter().find(|field| Path::from(*field) == *path);
    let has_folder = own.map_or(folders, |own| [own; 2]).iter().all(|field| case.inputs.is_written(field));
    check(case, path, "", property, (!has_folder).then_some(&BTreeSet::new()), found);
}

fn check(
    case: &Case<'_>,
    path: &Path,
    subject: &str,
    (name, value): (&str, &str),
    files: Option<&BTreeSet<&str>>,
    found: &mut Violations,
) {
    let names_path = SUFFIXES.iter().any(|suffix| name.ends_with(suffix)) || JAVA_OPTIONS.contains(&name);
    if !names_path || EXEMPT.contains(&name) {
        return;
    }
    for place in value.split(',').map(|place| place.trim().trim_start_matches("file://").trim_end_matches('/')) {
        let has_volume = *path != Path::from(&presto::COORDINATOR_CONFIGURATION) && is_on_volume(case, place);
        if has_volume || may_exist(place.strip_prefix(ENGINE_HOME).unwrap_or(place), files) {
            continue;
        }
        if is_on_volume(case, place) {
            found.push(on_coordinators(case, path, subject, name));
            continue;
        }
        let same_name = files.into_iter().flatten().find(|file| file.rsplit('/').next() == place.rsplit('/').next());
        let instead = match same_name {
            Some(file) => Message::new(format!("use {file}")),
            None if name.ends_with("spiller-spill-path") => {
                Message::new("give workers a path below /data, and set ").field(&ec2::WORKER_VOLUME_SIZE_GIB)
            }
            None => Message::new(
                "remove the property, add the file below `etc/` in a configuration folder, or create it in a bootstrap script",
            ),
        };
        let message = format!("{subject}{name} names {}, which the nodes do not have", shortened(place));
        found.warn_at(&PATH_NOT_ON_NODES, path.clone(), Message::new(message), instead);
    }
}

fn may_exist(place: &str, files: Option<&BTreeSet<&str>>) -> bool {
    let is_in = |directory: &&str| std::path::Path::new(place).starts_with(directory);
    if place.starts_with("etc/") {
        let directory = format!("{place}/");
        let has = |files: &BTreeSet<&str>| {
            files.contains(place)
                || files.range(directory.as_str()..).next().is_some_and(|file| file.starts_with(&directory))
        };
        return GENERATED.contains(&place) || files.is_none_or(has);
    }
    !place.starts_with('/') || ON_NODES.iter().any(is_in)
}

/// Returns whether a path is on the workers' volume or instance store.
fn is_on_volume(case: &Case<'_>, place: &str) -> bool {
    let has_disk = case.inputs.is_written(&ec2::WORKER_VOLUME_SIZE_GIB)
        || case.inputs.is(&alluxio::WORKER_STORAGE_MEDIUM, "instanceStore");
    has_disk && std::path::Path::new(place).starts_with("/data")
}

/// Each server creates its spill path at the start, and the engine's user cannot create `/data`.
fn on_coordinators(case: &Case<'_>, path: &Path, subject: &str, name: &str) -> Violation {
    let is_as_published = !case.has_script() && !has_own_image(case);
    let make =
        if is_as_published && name.ends_with("spiller-spill-path") { Violation::error } else { Violation::warning };
    let message = Message::new(format!("{subject}{name} is below /data, which only workers have"));
    let own = if subject.is_empty() { &settings::WORKER_PROPERTIES } else { &presto::WORKER_CONFIGURATION };
    make(&PATH_NOT_ON_NODES, path.clone(), message, Message::new("set it only in ").field(own))
}
