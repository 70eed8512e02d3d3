//! What a package mirror holds, as its list of checksums says.

use crate::template::releases::{self, CURRENT};

/// The list of checksums, at the top of a mirror. `sha256sum` writes and reads it.
pub const SUMS: &str = "SHA256SUMS";

/// The text of that list.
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
