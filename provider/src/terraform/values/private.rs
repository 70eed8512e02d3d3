//! Private state of a resource. The format is versioned, because a different build may read it, for example after a
//! crash. It must not contain secrets: clients store it in plain text.

use serde::{Deserialize, Serialize};
use starburst_core::cluster::STATE_KEY;
use starburst_core::cluster::guard::{PlannedFiles, Successor};
use starburst_core::value::Value;
use starburst_schema::Field;

/// Format version that this build writes.
const VERSION: u32 = 1;

/// The private state of one resource.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Private {
    /// Format version; 0 if nothing has been stored yet.
    pub version: u32,
    /// The core's serialized private state. `None` if only the ID is known; the next read fills in the rest.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
    /// Dotted paths of the fields whose values were computed by the plugin rather than configured.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub filled: Vec<String>,
    /// Dotted paths of secrets that were given in their write-only form.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub write_only: Vec<String>,
    /// Older plugins did not store these.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub write_only_parameters: Option<WriteOnlyParameters>,
    /// ID of the apply that created this object. Distinguishes two objects for the same stack when a replacement was
    /// created before its predecessor was destroyed.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub apply: String,
    /// ID of the import or move that added this object. Older plugins did not store one.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub import: String,
    /// Whether another object took this one's stack over, so that there is nothing left to destroy.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub superseded: bool,
    /// The local files at the last refresh. A saved plan contains the refreshed state, and nothing else of it reaches the
    /// plan that the client repeats in the apply.
    #[serde(skip_serializing_if = "PlannedFiles::is_empty")]
    pub refreshed_files: PlannedFiles,
    /// Set only between plan and apply, never in a stored state.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub planned: Option<Planned>,
}

/// The parameters of a custom template that got write-only values.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WriteOnlyParameters {
    /// The version with which the values were sent.
    pub version: i64,
    /// The parameters' names.
    pub names: Vec<String>,
}

/// Data from the plan that the client would not otherwise pass to the apply.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Planned {
    /// ARN of the object's stack. The client plans a replacement in two calls; the second has no prior state, but
    /// receives this value.
    pub stack: Option<String>,
    /// Dotted paths of the fields that are unset in the configuration but have a value in the planned state.
    pub left_out: Vec<String>,
    /// For the delete of a replacement, which gets no configuration.
    pub successor: Successor,
}

/// Private state that cannot be read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Unreadable {
    /// Not in this plugin's format.
    Corrupt,
    /// Written by a newer plugin, with this format version.
    Newer(u32),
}

impl Private {
    /// Parses private state. Empty input gives the default.
    ///
    /// # Errors
    /// Fails if the bytes are corrupt or have a newer format version.
    pub fn parse(bytes: &[u8]) -> Result<Self, Unreadable> {
        if bytes.is_empty() {
            return Ok(Self::default());
        }
        // Require an object: serde would also accept an array of the fields in order.
        let json: serde_json::Value = serde_json::from_slice(bytes).map_err(|_| Unreadable::Corrupt)?;
        if !json.is_object() {
            return Err(Unreadable::Corrupt);
        }
        let private: Self = serde_json::from_value(json).map_err(|_| Unreadable::Corrupt)?;
        match private.version {
            0 => Err(Unreadable::Corrupt),
            newer if newer > VERSION => Err(Unreadable::Newer(newer)),
            _ => Ok(private),
        }
    }

    /// Returns the bytes that clients store.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        serde_json::to_vec(&Self { version: VERSION, ..self.clone() }).unwrap_or_default()
    }

    /// Returns how the stack came into this object. All creates are one origin, because `apply` orders them.
    #[must_use]
    pub fn origin(&self) -> String {
        if self.apply.is_empty() { format!("import{}", self.import) } else { "create".to_owned() }
    }

    /// Removes the plan-only data.
    #[must_use]
    pub fn without_plan(self) -> Self {
        Self { planned: None, ..self }
    }

    /// Adds the core's private state to `outputs`, where the core expects it.
    #[must_use]
    pub fn with_record(&self, mut outputs: Value) -> Value {
        if let (Some(record), Value::Map(map)) = (&self.record, &mut outputs) {
            map.insert(STATE_KEY.to_owned(), Value::text(record.as_str()));
        }
        outputs
    }

    /// Copies the core's private state from `outputs`.
    #[must_use]
    pub fn recording(mut self, outputs: &Value) -> Self {
        self.record = outputs.as_map().and_then(|map| map.get(STATE_KEY)).and_then(Value::as_text).map(str::to_owned);
        self
    }

    /// Returns whether the plugin filled this field in.
    #[must_use]
    pub fn is_filled(&self, field: &Field) -> bool {
        self.filled.iter().any(|path| path == field.path)
    }

    /// Returns whether this secret was given in its write-only form.
    #[must_use]
    pub fn is_write_only(&self, field: &Field) -> bool {
        self.write_only.iter().any(|path| path == field.path)
    }
}

/// Parses the private state in a request.
///
/// # Errors
/// Returns one diagnostic that explains how to recover.
pub fn parse(bytes: &[u8]) -> Result<Private, Vec<crate::terraform::wire::Diagnostic>> {
    Private::parse(bytes).map_err(|unreadable| vec![unreadable.diagnostic()])
}

impl Unreadable {
    fn diagnostic(&self) -> crate::terraform::wire::Diagnostic {
        use starburst_schema::codes::refused::NEWER_STATE;
        match self {
            Self::Newer(version) => super::diagnostics::error(
                format!("{NEWER_STATE}: {}", NEWER_STATE.title),
                format!(
                    "The private state has format {version}, and version {} of the plugin reads format \
                     {VERSION} and older. {}",
                    env!("CARGO_PKG_VERSION"),
                    NEWER_STATE.fix
                ),
            ),
            Self::Corrupt => super::diagnostics::error(
                "The private state cannot be read",
                "It is not in this plugin's format: the state was changed by hand or by another program. Nothing was \
                 done. Restore the state from a backup, or import the cluster again: `terraform state rm ADDRESS`, \
                 then `terraform import ADDRESS ARN` with the ARN of its stack.",
            ),
        }
    }
}
