//! Finds the local files that have changed since a plan.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use starburst_schema::FIELDS;
use starburst_schema::codes::refused::FILE_CHANGED;

use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::local_files::digest;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::LocalFiles;
use crate::value::{FileSource, FileValue, Value};

/// The local files and folders of a plan, by the path of their input.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct PlannedFiles(BTreeMap<String, PlannedFile>);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct PlannedFile {
    path: String,
    /// `None` if the file cannot be read.
    digest: Option<String>,
}

impl PlannedFiles {
    /// Takes the digests from checked inputs.
    #[must_use]
    pub fn of(inputs: &Inputs) -> Self {
        let files = FIELDS.iter().filter_map(|field| match inputs.written(field).peeled() {
            Value::File(FileValue { hash, source: Some(FileSource::Path(path)), .. }) => {
                Some((field.path.to_owned(), PlannedFile { path: path.clone(), digest: Some(hash.clone()) }))
            }
            _ => None,
        });
        Self(files.collect())
    }

    /// Returns whether there are no local files.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the same files with the digests that they have now.
    pub async fn read_again(&self, files: &dyn LocalFiles) -> Self {
        let mut now = self.clone();
        for file in now.0.values_mut() {
            file.digest = digest(files, &file.path, file.digest.as_deref()).await.ok();
        }
        now
    }

    /// Returns an error for each file that has another digest in `now`.
    #[must_use]
    pub fn changed_in(&self, now: &Self) -> Vec<Violation> {
        let changed = self.0.iter().filter(|(input, planned)| {
            now.0.get(*input).is_some_and(|file| file.path == planned.path && file.digest != planned.digest)
        });
        let error = |(input, _): (&String, _)| {
            let message = Message::new("the content has changed since the plan was created");
            Violation::error(
                &FILE_CHANGED,
                Path::field(input),
                message,
                Message::new("plan again, and apply that plan"),
            )
        };
        changed.map(error).collect()
    }
}
