//! Releases of Trino: the defaults, their archives, and the properties that each one removed.

use std::sync::LazyLock;

use super::packages::{self, Package};
use super::{Engine, TRINO_DOWNLOADS};

const TABLE: &str = concat!(include_str!("removed_properties.txt"), include_str!("config_classes.txt"));

/// The one property of its prefix that belongs to the Hive connector, and not to the removed file system.
const STILL_SUPPORTED: &str = "hive.s3.storage-class-filter";

/// The release that nodes install if the stack's parameter is empty, as in stacks of the first template versions.
/// `packages/trino.txt` has its package.
pub const DEFAULT: u32 = 476;

/// The release of a new cluster: the newest one that was tested on real nodes.
pub const CURRENT: u32 = 483;

/// The release that fixes the wrong results that nodes avoid, and those in the manual's table.
pub const FIXED: u32 = 484;

/// Returns the Trino release in a package's file name; `None` if the name is not recognized.
#[must_use]
pub fn of_package(uri: &str) -> Option<u32> {
    Engine::of_package(uri)?.trino_release()
}

/// Returns the release that removed a property, if it is `release` or older. `property` is `NAME` or `NAME=VALUE`.
#[must_use]
pub fn removed(property: &str, release: u32) -> Option<u32> {
    let has = |names: &str| names.split(' ').any(|pattern| matches(pattern, property));
    let found =
        lines("gone ").filter(|(_, names)| has(names)).filter_map(|(number, _)| number.parse::<u32>().ok()).min();
    found.filter(|number| *number <= release && !matches(STILL_SUPPORTED, property))
}

/// Returns the property that replaces a removed one.
#[must_use]
pub fn successor(property: &str) -> Option<&'static str> {
    lines("now ").find(|(pattern, _)| matches(pattern, property)).map(|(_, successor)| successor)
}

/// Returns the SHA-256 of a release's package, if known.
#[must_use]
pub fn checksum(release: u32) -> Option<&'static str> {
    let pinned = || pinned(release).map(|package| package.sha256);
    Engine::trino(release).sha256().or_else(pinned)
}

/// Returns the download URL of a release.
#[must_use]
pub fn uri(release: u32) -> String {
    let published = || format!("{TRINO_DOWNLOADS}/{release}/{}", file(release));
    pinned(release).map_or_else(published, |package| package.uri.to_owned())
}

/// Returns the name of a release's package in a mirror.
#[must_use]
pub fn file(release: u32) -> String {
    format!("trino-server-{release}.tar.gz")
}

fn pinned(release: u32) -> Option<Package> {
    packages::defaults().into_iter().find(|package| of_package(package.uri) == Some(release))
}

/// Returns the first word and the rest of each line of one kind.
fn lines(kind: &str) -> impl Iterator<Item = (&'static str, &'static str)> {
    static LINES: LazyLock<Vec<&str>> =
        LazyLock::new(|| TABLE.lines().filter(|line| line.starts_with("gone ") || line.starts_with("now ")).collect());
    LINES.iter().filter_map(move |line| line.strip_prefix(kind)?.split_once(' '))
}

fn matches(pattern: &str, property: &str) -> bool {
    match pattern.strip_suffix('*') {
        Some(prefix) => property.starts_with(prefix),
        None => property == pattern || property.split('=').next() == Some(pattern),
    }
}

#[cfg(test)]
mod tests {
    use super::{DEFAULT, of_package, removed};

    #[test]
    fn the_default_is_the_release_of_the_pinned_package() {
        let package = crate::template::packages::defaults().into_iter().find_map(|package| of_package(package.uri));
        assert_eq!(package, Some(DEFAULT));
        assert_eq!(of_package("s3://bucket/trino-server-483-few-plugins.tar.gz"), Some(483));
        assert_eq!(of_package("s3://bucket/presto-server-0.287.tar.gz"), None);
    }

    #[test]
    fn a_mirror_gets_a_release_from_where_nodes_get_it() {
        let folder =
            super::uri(super::CURRENT).replace(&format!("/{0}/{1}", super::CURRENT, super::file(super::CURRENT)), "");
        assert!(crate::template::BODY.contains(&format!("TRINO_DOWNLOADS = \"{folder}\"")), "{folder}");
        assert!(super::uri(DEFAULT).starts_with("https://repo1.maven.org/") && super::checksum(DEFAULT).is_some());
    }

    #[test]
    fn a_property_is_known_until_the_release_that_removed_it() {
        assert_eq!(removed("hive.max-initial-splits", 481), None);
        assert_eq!(removed("hive.max-initial-splits", 483), Some(482));
        assert_eq!(removed("discovery.http-client.request-timeout", 477), Some(477));
        assert_eq!(removed("fs.cache.enabled", 999), None);
    }
}
