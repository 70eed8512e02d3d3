//! URIs and checksums of the packages that nodes install by default. The node program reads the same files.

/// One `URI SHA-256` per line; `#` starts a comment.
const PINNED: [&str; 3] = [
    include_str!("../../../node/starburst_node/packages/trino.txt"),
    include_str!("../../../node/starburst_node/packages/alluxio.txt"),
    include_str!("../../../node/starburst_node/packages/metastore.txt"),
];

/// A file that nodes fetch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Package {
    /// The public HTTPS URL.
    pub uri: &'static str,
    /// Its SHA-256 in lower-case hex.
    pub sha256: &'static str,
}

impl Package {
    /// Returns its name in a mirror: the last segment of its URI.
    #[must_use]
    pub fn file(&self) -> &'static str {
        self.uri.rsplit('/').next().unwrap_or(self.uri)
    }
}

/// Returns all default packages: Trino, Alluxio, and the metastore with its dependencies.
#[must_use]
pub fn defaults() -> Vec<Package> {
    parse(&PINNED)
}

/// Returns the packages that most clusters boot without: the metastore's Alluxio client, and Superset's Presto driver.
#[must_use]
pub fn optional() -> Vec<Package> {
    [parse(&[include_str!("../../../node/starburst_node/packages/alluxio-client.txt")]), presto_driver()].concat()
}

/// Returns the packages with which Superset connects to PrestoDB and PrestoSQL.
#[must_use]
pub fn presto_driver() -> Vec<Package> {
    parse(&[include_str!("../../../node/starburst_node/packages/pyhive.txt")])
}

pub(super) fn parse(lists: &[&'static str]) -> Vec<Package> {
    let lines = lists.iter().flat_map(|text| text.lines()).filter(|line| !line.starts_with('#'));
    lines.filter_map(|line| line.split_once(' ')).map(|(uri, sha256)| Package { uri, sha256 }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::template::SUPERSET_ARCHIVE;

    #[test]
    fn nodes_get_the_usual_packages_with_their_checksums() {
        let script = crate::template::BODY;
        for name in ["trino-server", "alluxio"] {
            let found = defaults().into_iter().find(|package| package.file().starts_with(name));
            let package = found.unwrap_or_else(|| panic!("no package {name}"));
            let pinned = format!("{} {}", package.uri, package.sha256);
            assert!(script.contains(&pinned), "the script does not install {pinned}");
        }
        assert!(script.contains(SUPERSET_ARCHIVE), "{SUPERSET_ARCHIVE}");
    }

    #[test]
    fn every_line_of_the_pins_is_a_package_with_a_checksum_and_a_name_of_its_own() {
        let all = defaults();
        let lines = PINNED.iter().flat_map(|text| text.lines()).filter(|line| line.starts_with("https://")).count();
        assert_eq!(all.len(), lines);
        let mut files: Vec<&str> = all.iter().map(Package::file).collect();
        files.sort_unstable();
        files.dedup();
        assert_eq!(files.len(), all.len());
        for package in &all {
            assert_eq!(package.sha256.len(), 64, "{}", package.uri);
        }
    }
}
