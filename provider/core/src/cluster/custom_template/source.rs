//! Where a template of the user's comes from.

use starburst_schema::fields::stack as fields;

use crate::cluster::inputs::effective::Inputs;
use crate::cluster::state::ClusterState;
use crate::stack::change_set::as_returned;
use crate::stack::token::sha256;

/// Where it comes from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Source {
    /// An object in S3.
    Url(String),
    /// The inputs themselves.
    Body(String),
    /// The stack, which keeps what it has.
    Current,
}

/// Returns the source that the inputs name; `None` for the bundled template, and while it is not known.
#[must_use]
pub fn source(inputs: &Inputs) -> Option<Source> {
    let text = |field| inputs.text(field);
    let given = text(&fields::TEMPLATE_URL).map(Source::Url);
    let given = given.or_else(|| text(&fields::TEMPLATE_BODY).map(Source::Body));
    given.or_else(|| (inputs.is_on(&fields::TEMPLATE_CURRENT)).then_some(Source::Current))
}

/// SHA-256 by which a template's text is known again. How it ends is up to the language of the program.
#[must_use]
pub fn digest(body: &str) -> String {
    sha256(body.trim_end().as_bytes())
}

/// Returns the SHA-256 of a stack policy, however its JSON is laid out.
#[must_use]
pub fn policy_digest(policy: &str) -> String {
    digest(
        &serde_json::from_str::<serde_json::Value>(policy).map_or_else(|_| policy.to_owned(), |json| json.to_string()),
    )
}

/// Returns whether the program holds the text that the stack already had when it was imported.
#[must_use]
pub fn is_as_imported(state: &ClusterState, prior: &Inputs, inputs: &Inputs) -> bool {
    let Some(Source::Body(body)) = source(inputs) else { return false };
    let is_imported = |text: &str| state.imported_template == Some(digest(text));
    source(prior) == Some(Source::Current) && (is_imported(&body) || is_imported(&as_returned(&body)))
}
