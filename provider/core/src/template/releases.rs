//! What changed with which release of Trino, read from the table that nodes are made with: `packages/releases.txt`. Knows
//! no cluster.

use super::packages::{self, Package};

const TABLE: &str = include_str!("../../../node/starburst_node/packages/releases.txt");

/// The one property of its prefix that belongs to the Hive connector, and not to the removed file system.
const SURVIVOR: &str = "hive.s3.storage-class-filter";

/// The release that nodes install if the stack names none; `packages/engine.txt` has its package.
pub const DEFAULT: u32 = 476;

/// The release of a new cluster: the newest one that was tested on real nodes.
pub const CURRENT: u32 = 483;

/// Returns the release of Trino in a package, by the name of its file; `None` for one of another name.
#[must_use]
pub fn of_package(uri: &str) -> Option<u32> {
    let file = uri.rsplit('/').next()?;
    file.strip_prefix("trino-server-")?.split(['.', '-']).next()?.parse().ok()
}

/// Returns whether a package is one of PrestoDB or PrestoSQL, by the name of its file.
#[must_use]
pub fn is_presto(uri: &str) -> bool {
    uri.rsplit('/').next().is_some_and(|file| file.starts_with("presto-server-"))
}

/// The file system cache of a release, as far as nodes use it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cache {
    /// Nodes use none.
    None,
    /// Each catalog has its own.
    OfCatalog,
    /// All catalogs of a node share one.
    OfNode,
}

/// Returns the file system cache of a release.
#[must_use]
pub fn cache(release: u32) -> Cache {
    match row_of(release).map(|row| row.cache) {
        Some("catalog") => Cache::OfCatalog,
        Some("node") => Cache::OfNode,
        _ => Cache::None,
    }
}

/// Returns whether the catalog `hive` of this release reads a part of its locations from another endpoint than the
/// rest.
#[must_use]
pub fn tells_locations_apart(release: u32) -> bool {
    row_of(release).is_some_and(|row| row.file_systems.contains("native-s3"))
}

/// Returns the release that removed a property, if it is not above this one. `property` is a name, or `NAME=VALUE`.
#[must_use]
pub fn removed(property: &str, release: u32) -> Option<u32> {
    let has = |names: &str| names.split(' ').any(|pattern| matches(pattern, property));
    let found = lines("gone ").filter(|(_, names)| has(names)).find_map(|(number, _)| number.parse().ok());
    found.filter(|number| *number <= release && !matches(SURVIVOR, property))
}

/// Returns the property that replaces a removed one.
#[must_use]
pub fn successor(property: &str) -> Option<&'static str> {
    lines("now ").find(|(pattern, _)| matches(pattern, property)).map(|(_, successor)| successor)
}

/// Returns the SHA-256 of a release's package, if the plugin carries it.
#[must_use]
pub fn checksum(release: u32) -> Option<&'static str> {
    let pinned = || pinned(release).map(|package| package.sha256);
    rows().find(|row| row.release == release && row.sha256 != "-").map(|row| row.sha256).or_else(pinned)
}

/// Returns where nodes download a release.
#[must_use]
pub fn uri(release: u32) -> String {
    let published = || format!("https://github.com/trinodb/trino/releases/download/{release}/{}", file(release));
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
    TABLE.lines().filter_map(move |line| line.strip_prefix(kind)?.split_once(' '))
}

fn matches(pattern: &str, property: &str) -> bool {
    match pattern.strip_suffix('*') {
        Some(beginning) => property.starts_with(beginning),
        None => property == pattern || property.split('=').next() == Some(pattern),
    }
}

struct Row {
    release: u32,
    sha256: &'static str,
    cache: &'static str,
    file_systems: &'static str,
}

fn row_of(release: u32) -> Option<Row> {
    rows().take_while(|row| row.release <= release).last()
}

/// Returns lines that nodes have too, oldest release first.
fn rows() -> impl Iterator<Item = Row> {
    TABLE.lines().filter_map(|line| {
        let mut columns = line.splitn(7, ' ');
        let release = columns.next()?.parse().ok()?;
        Some(Row {
            release,
            sha256: columns.nth(3)?,
            cache: columns.next()?,
            file_systems: columns.next().unwrap_or_default(),
        })
    })
}

#[cfg(test)]
mod tests {
    use super::{DEFAULT, TABLE, of_package, removed, rows, tells_locations_apart};

    #[test]
    fn the_table_has_its_columns_and_its_order() {
        let releases: Vec<u32> = rows().map(|row| row.release).collect();
        assert!(releases.len() > 5 && releases.is_sorted(), "{releases:?}");
        for line in TABLE.lines().filter(|line| line.starts_with(|first: char| first.is_ascii_digit())) {
            let columns: Vec<&str> = line.split(' ').collect();
            assert!(["node", "announce"].contains(&columns[2]) && ["sha256", "hkdf"].contains(&columns[3]), "{line}");
            assert!(columns[4] == "-" || columns[4].len() == 64, "{line}");
            assert!(["none", "catalog", "node"].contains(&columns[5]), "{line}");
        }
    }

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
        assert!(crate::template::BODY.contains(&format!("GITHUB = \"{folder}\"")), "{folder}");
        assert!(super::uri(DEFAULT).starts_with("https://repo1.maven.org/") && super::checksum(DEFAULT).is_some());
    }

    #[test]
    fn a_property_is_known_until_the_release_that_removed_it() {
        assert_eq!(removed("hive.max-initial-splits", 481), None);
        assert_eq!(removed("hive.max-initial-splits", 483), Some(482));
        assert_eq!(removed("discovery.http-client.request-timeout", 477), Some(477));
        assert_eq!(removed("fs.cache.enabled", 999), None);
        assert!(!tells_locations_apart(463) && tells_locations_apart(464) && tells_locations_apart(999));
    }
}
