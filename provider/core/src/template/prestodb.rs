//! The archives of PrestoDB's releases. Must match `releases.py`.

use super::PRESTODB_DOWNLOADS;
use super::packages::{self, Package};

const PINNED: &str = include_str!("../../../node/starburst_node/packages/prestodb.txt");

/// The release that nodes install if the stack's parameter is empty.
pub const DEFAULT: &str = "0.287";

/// The release of a new cluster: the newest one that was tested on real nodes.
pub const CURRENT: &str = "0.296";

/// Returns the name of a release's archive.
#[must_use]
pub fn file(release: &str) -> String {
    format!("presto-server-{release}.tar.gz")
}

/// Returns the download URL of a release.
#[must_use]
pub fn uri(release: &str) -> String {
    let published = || format!("{PRESTODB_DOWNLOADS}/{release}/{}", file(release));
    pinned(release).map_or_else(published, |package| package.uri.to_owned())
}

/// Returns the SHA-256 of a release's archive, if known.
#[must_use]
pub fn checksum(release: &str) -> Option<&'static str> {
    pinned(release).map(|package| package.sha256)
}

fn pinned(release: &str) -> Option<Package> {
    packages::parse(&[PINNED]).into_iter().find(|package| package.file() == file(release))
}
