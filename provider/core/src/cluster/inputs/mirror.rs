//! The contents of a package mirror, according to its checksum file.

use crate::template::releases::{self, CURRENT};

/// Name of the checksum file at the root of a mirror, in `sha256sum` format.
pub const SUMS: &str = "SHA256SUMS";

/// The contents of a mirror's checksum file.
#[derive(Debug, Clone, Default)]
pub struct Mirror(pub String);

impl Mirror {
    /// Returns whether it lists a file.
    #[must_use]
    pub fn has(&self, file: &str) -> bool {
        self.files().any(|(_, name)| name == file)
    }

    /// Returns the release for a new cluster: the newest that was tested, else an untested one. Only packages with the
    /// checksum that the plugin knows count.
    #[must_use]
    pub fn best_release(&self) -> Option<u32> {
        let published = self.files().filter_map(|(sha256, file)| {
            let is_published =
                |release: &u32| releases::file(*release) == file && releases::checksum(*release) == Some(sha256);
            releases::of_package(file).filter(is_published)
        });
        published.max_by_key(|release| (*release <= CURRENT, *release))
    }

    fn files(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.lines().filter_map(|line| line.split_once(' ')).map(|(sha256, file)| (sha256, file.trim()))
    }
}
