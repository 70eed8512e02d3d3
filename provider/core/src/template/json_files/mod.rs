//! The JSON files that Trino reads at its start, and the mistakes with which it does not start. The test
//! `json_files::trino_agrees` compares these rules with Trino's own classes.

mod access_rules;
mod resource_groups;
mod session_properties;
mod shape;

use serde_json::Value;

/// The oldest release whose files these rules describe. Later ones have added keys.
pub const RELEASE: u32 = 476;
/// A file with more mistakes is some other file.
const MAX_MISTAKES: usize = 50;

/// What a file configures.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum JsonFile {
    /// Resource groups and their selectors.
    ResourceGroups,
    /// Defaults of session properties.
    SessionProperties,
    /// The rules of the system access control.
    SystemRules,
    /// The rules of one catalog.
    CatalogRules,
}

/// One mistake in a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mistake {
    /// The place in the file, and what is wrong there. It repeats keys and names of groups, but no other value.
    pub problem: String,
    /// The fix, if the problem does not imply it.
    pub instead: String,
    /// Whether this is an unknown key that a release after [`RELEASE`] may have.
    pub may_be_newer: bool,
}

impl Mistake {
    fn new(place: &str, problem: &str, instead: &str) -> Self {
        let place = if place.is_empty() { "its top level".to_owned() } else { format!("`{place}`") };
        Self { problem: format!("{place} {problem}"), instead: instead.to_owned(), may_be_newer: false }
    }
}

impl JsonFile {
    /// Returns the mistakes in a file of this kind.
    #[must_use]
    pub fn mistakes(self, content: &Value) -> Vec<Mistake> {
        let shape = match self {
            Self::ResourceGroups => &resource_groups::FILE,
            Self::SessionProperties => &session_properties::FILE,
            Self::SystemRules => &access_rules::OF_SYSTEM,
            Self::CatalogRules => &access_rules::OF_CATALOG,
        };
        let mut found = Vec::new();
        shape.check(content, "", &mut found);
        // A misspelt group would also be missing for its selectors.
        if found.iter().all(|one| one.may_be_newer) {
            match self {
                Self::ResourceGroups => resource_groups::check_relations(content, &mut found),
                Self::SystemRules | Self::CatalogRules => access_rules::check_relations(content, &mut found),
                Self::SessionProperties => {}
            }
        }
        found.truncate(MAX_MISTAKES);
        found
    }
}
