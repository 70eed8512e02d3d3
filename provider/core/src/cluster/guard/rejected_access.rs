//! Access settings that the coordinators reject. They keep the last good values, but a new cluster has none.

use starburst_schema::codes::stack::ACCESS_NOT_APPLIED;
use starburst_schema::fields::stack::ASSET_BUCKET;
use starburst_schema::fields::{access, presto};
use starburst_schema::{FIELDS, Field};

use crate::cluster::inputs::access::has_https;
use crate::cluster::inputs::diagnosis::with_path;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::equality::same;
use crate::cluster::inputs::uploads;
use crate::cluster::observe::coordinators::Reports;
use crate::cluster::request::assets::{self, Upload};
use crate::failure::{Failure, Message, Violation};
use crate::path::Path;
use crate::ports::{Ports, Stack};
use crate::stack::diagnosis::call_failure::from_call;

/// Ends the report of a setting that only a new coordinator applies.
const WAITS_FOR_NEW_NODE: &str = "until it is replaced";
/// Words in a coordinator's report, each with another input that can be the cause.
static OTHER_CAUSES: [(&str, &Field); 3] = [
    ("is not for ", &presto::DNS_NAME),
    ("another checksum", &access::RULES_SHA256),
    ("presto.coordinatorConfiguration", &presto::COORDINATOR_CONFIGURATION),
];

/// Returns an error for each rejected setting that the new cluster would get too. `before` has the inputs of the stack.
///
/// # Errors
/// The coordinators' reports cannot be read.
pub async fn of_replacement(
    ports: Ports<'_>,
    stack: &Stack,
    before: &Inputs,
    inputs: &Inputs,
) -> Result<Vec<Violation>, Failure> {
    if !has_https(before) {
        return Ok(Vec::new());
    }
    let reports = Reports::read(ports, stack).await.map_err(|error| from_call(&error))?;
    let Some(rejected) = reports.map(|all| all.rejected_access()).filter(|lines| !lines.is_empty()) else {
        return Ok(Vec::new());
    };
    // A stack and an import show a local file as the URI of its upload. Preflight reports an unreadable one.
    let (bucket, prefix) = (inputs.text(&ASSET_BUCKET), uploads::prefix(before));
    let uploads =
        assets::places(ports, inputs, None, (bucket.as_deref(), &prefix), Upload::No).await.unwrap_or_default();
    let is_same = |field: &Field, path: &Path| {
        same(field, before.at(path), inputs.at(path))
            || uploads.get(path).is_some_and(|uri| before.at(path).as_text() == Some(uri))
    };
    let error = |line: &String| {
        let (field, path) = rejected_input(line)?;
        let mut others = OTHER_CAUSES.into_iter().filter(|(words, _)| line.contains(*words));
        let is_unchanged = !before.at(&path).is_null()
            && is_same(field, &path)
            && others.all(|(_, other)| is_same(other, &Path::from(other)));
        let message = Message::new("a new cluster has no last good value for this rejected setting: ");
        let instead = Message::new("correct the input; or correct its secret or file, and try again in a minute");
        is_unchanged.then(|| Violation::error(&ACCESS_NOT_APPLIED, path, message.then(with_path(line)), instead))
    };
    Ok(rejected.iter().filter_map(error).collect())
}

/// Returns the input, or the entry in it, that a report names. Returns `None` for problems that new coordinators can
/// solve: an identity provider that is out of reach, or a setting that waits for them.
fn rejected_input(line: &str) -> Option<(&'static Field, Path)> {
    let (subject, reason) = line.split_once(": ")?;
    if subject == access::OIDC_ISSUER.path || reason.ends_with(WAITS_FOR_NEW_NODE) {
        return None;
    }
    if let Some(user) = subject.strip_prefix(access::PASSWORDS.path).and_then(|rest| rest.strip_prefix('.')) {
        return Some((&access::PASSWORDS, Path::from(&access::PASSWORDS).key(user)));
    }
    let field = FIELDS.iter().copied().find(|field| field.path == subject)?;
    Some((field, Path::from(field)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_report_with_these_words() {
        let source = concat!(
            include_str!("../../../../node/starburst_node/access_files.py"),
            include_str!("../../../../node/starburst_node/system/certificates.py"),
            include_str!("../../../../node/starburst_node/system/downloads.py"),
        );
        for words in OTHER_CAUSES.map(|(words, _)| words).into_iter().chain([WAITS_FOR_NEW_NODE]) {
            assert!(source.contains(words), "{words}");
        }
    }
}
