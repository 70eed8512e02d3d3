//! Names the lines and files of a configuration folder that nodes ignore, so that none is overridden silently.

use starburst_schema::codes::input::{LINE_IGNORED, SET_TWICE};
use starburst_schema::fields::access;

use super::reserved_lines::{applies, reservation};
use super::server_config::effective_settings;
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::old_stacks::features::Feature;
use crate::old_stacks::notes::OVERRIDDEN_BY_VERSION_4;
use crate::path::Path;
use crate::ports::LocalEntry;
use crate::template::reserved::Reserved;

const MAPPING_FILE: &str = "http-server.authentication.oauth2.user-mapping.file";

/// Warns of each line and file that has no effect, except those that other rules have already `reported`.
pub fn rules(case: &Case<'_>, path: &Path, entries: &[LocalEntry], reported: &[String], found: &mut Violations) {
    let template = &case.plan.template;
    if template.is_custom() {
        return;
    }
    let applies = |when: &str| applies(case.inputs, path, when);
    let names: Vec<String> = names(entries).into_iter().filter(|name| !reported.contains(name)).collect();
    for name in &names {
        if let Some(Reserved { input, .. }) = reservation(case.inputs, path, name) {
            let instead =
                input.map_or(Message::new("remove it"), |input| Message::new("use ").path(&Path::field(input)));
            let message = Message::new(format!("nodes ignore `{name}`, because they set it themselves"));
            found.warn_at(&LINE_IGNORED, path.clone(), message, instead);
        }
    }
    if applies("oidc") && names.iter().any(|name| name == MAPPING_FILE) {
        let message = Message::new(format!(
            "the configuration has `{MAPPING_FILE}`, which Trino cannot combine with the pattern set by "
        ));
        let instead = Message::new("set the mapping with `user-mapping.pattern`");
        found.error_at(&SET_TWICE, path.clone(), message.field(&access::OIDC_ISSUER), instead);
    }
    let overridden =
        OVERRIDDEN_BY_VERSION_4.iter().filter(|(when, name)| applies(when) && names.iter().any(|one| one == name));
    let overridden = overridden.map(|(_, name)| *name).collect::<Vec<_>>().join("`, `");
    if !overridden.is_empty() && template.adds(Feature::FailsClosed) && !template.adds(Feature::LiveAccess) {
        let message = format!(
            "nodes ignored `{overridden}` of the folder so far; from now on it decides who logs in, and as whom"
        );
        let instead = Message::new("check these lines, and the user names in ").field(&access::GRANTS);
        found.warn_at(&LINE_IGNORED, path.clone(), Message::new(message), instead);
    }
}

/// Returns the names of a folder's files, and of the properties of Trino's server that it sets.
fn names(entries: &[LocalEntry]) -> Vec<String> {
    let settings = effective_settings(entries);
    // A discovery URI with HTTPS is part of TLS between nodes, and takes effect.
    let set = settings.pairs().filter(|(name, value)| *name != "discovery.uri" || !value.contains("https:"));
    entries.iter().map(|entry| entry.name.clone()).chain(set.map(|(name, _)| name.to_owned())).collect()
}
