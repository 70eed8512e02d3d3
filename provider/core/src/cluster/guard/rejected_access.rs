//! Access settings that the coordinators reject. They keep the last good values, but a new cluster has none.

use starburst_schema::codes::stack::ACCESS_NOT_APPLIED;
use starburst_schema::fields::{access, presto};
use starburst_schema::{FIELDS, Field};

use crate::cluster::api::Prior;
use crate::cluster::inputs::diagnosis::with_path;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::equality::same;
use crate::failure::{Advice, Message, Violation};
use crate::path::Path;

/// Words in a coordinator's report, each with another input that can be the cause.
static OTHER_CAUSES: [(&str, &Field); 3] = [
    ("is not for ", &presto::DNS_NAME),
    ("another checksum", &access::RULES_SHA256),
    ("presto.coordinatorConfiguration", &presto::COORDINATOR_CONFIGURATION),
];

/// Returns an error for each rejected setting that the new cluster would get too.
pub fn of_replacement(prior: &Prior, inputs: &Inputs) -> Vec<Violation> {
    let is_same = |field: &Field, path: &Path| same(field, prior.inputs.at(path), inputs.at(path));
    let error = |line: &String| {
        let (field, path) = rejected_input(line)?;
        let mut others = OTHER_CAUSES.into_iter().filter(|(words, _)| line.contains(*words));
        let is_unchanged = !prior.inputs.at(&path).is_null()
            && is_same(field, &path)
            && others.all(|(_, other)| is_same(other, &Path::from(other)));
        let message = Message::new("a new cluster has no last good value for this rejected setting: ");
        let instead = Message::new("correct the input; or correct its secret or file, wait a minute, and run ");
        is_unchanged.then(|| {
            Violation::error(&ACCESS_NOT_APPLIED, path, message.then(with_path(line)), instead.command(Advice::Refresh))
        })
    };
    prior.private_state.refused_access.iter().filter_map(error).collect()
}

/// Returns the input, or the entry in it, that a report names. Returns `None` for problems that new coordinators can
/// solve: an identity provider that is out of reach, or a setting that waits for them.
fn rejected_input(line: &str) -> Option<(&'static Field, Path)> {
    let (subject, reason) = line.split_once(": ")?;
    if subject == access::OIDC_ISSUER.path || reason.ends_with("until it is replaced") {
        return None;
    }
    if let Some(user) = subject.strip_prefix(access::PASSWORDS.path).and_then(|rest| rest.strip_prefix('.')) {
        return Some((&access::PASSWORDS, Path::from(&access::PASSWORDS).key(user)));
    }
    let field = FIELDS.iter().copied().find(|field| field.path == subject)?;
    Some((field, Path::from(field)))
}
