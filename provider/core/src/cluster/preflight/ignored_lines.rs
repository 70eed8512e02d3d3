//! Names the lines and files of a configuration folder that nodes ignore, so that none is overridden silently.

use starburst_schema::codes::input::{LINE_IGNORED, NOT_CHECKED, SET_TWICE};
use starburst_schema::fields::{access, presto, stack};

use super::Case;
use super::folders::{Files, checksum_field};
use super::server_config::effective_settings;
use crate::cluster::inputs::access::{has_https, has_login, has_rules};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::parameters::scalar;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::path::Path;
use crate::ports::{LocalEntry, Ports};
use crate::template::Feature;
use crate::template::reserved::{self, Reserved};

const MAPPING_FILE: &str = "http-server.authentication.oauth2.user-mapping.file";
/// Settings that only template version 4 overrides, each with the coordinator feature that triggers the override.
const OF_VERSION_4: [(&str, &str); 14] = [
    ("rules", "etc/rules.json"),
    ("rules", "etc/groups"),
    ("login", "etc/passwords"),
    ("login", "web-ui.shared-secret"),
    ("oidc", "http-server.authentication.oauth2.access-token-issuer"),
    ("oidc", "http-server.authentication.oauth2.auth-url"),
    ("oidc", "http-server.authentication.oauth2.end-session-url"),
    ("oidc", "http-server.authentication.oauth2.jwks-url"),
    ("oidc", "http-server.authentication.oauth2.refresh-tokens"),
    ("oidc", "http-server.authentication.oauth2.refresh-tokens.secret-key"),
    ("oidc", "http-server.authentication.oauth2.state-key"),
    ("oidc", "http-server.authentication.oauth2.token-url"),
    ("oidc", "http-server.authentication.oauth2.user-mapping.pattern"),
    ("oidc", "http-server.authentication.oauth2.userinfo-url"),
];

/// Warns of each line and file that has no effect, except those that other rules have already `reported`.
pub fn rules(case: &Case<'_>, path: &Path, entries: &[LocalEntry], reported: &[String], found: &mut Violations) {
    let template = &case.plan.template;
    if !template.supports(Feature::LiveAccess) {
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
    let overridden = OF_VERSION_4.iter().filter(|(when, name)| applies(when) && names.iter().any(|one| one == name));
    let overridden = overridden.map(|(_, name)| *name).collect::<Vec<_>>().join("`, `");
    let (message, instead) = match template.versions() {
        _ if overridden.is_empty() => return,
        _ if !template.supports(Feature::FailsClosed) => (
            format!("version 4 of the template overrides `{overridden}` of the folder"),
            Message::new("set ").field(&stack::TEMPLATE_VERSION).text(format!(" = `{}`", Feature::FailsClosed.since())),
        ),
        Some((before, _)) if Feature::LiveAccess.is_in(before) && template.adds(Feature::FailsClosed) => (
            format!(
                "nodes ignored `{overridden}` of the folder so far; from now on it decides who logs in, and as whom"
            ),
            Message::new("check these lines, and the user names in ").field(&access::GRANTS),
        ),
        _ => return,
    };
    found.warn_at(&LINE_IGNORED, path.clone(), Message::new(message), instead);
}

/// Returns why nodes ignore a property or a file of the folder at this path, if they do.
pub fn reservation(inputs: &Inputs, path: &Path, name: &str) -> Option<Reserved> {
    reserved::all().find(|one| one.matches(name) && applies(inputs, path, one.when))
}

fn applies(inputs: &Inputs, path: &Path, when: &str) -> bool {
    when == "always" || *path == Path::from(&presto::COORDINATOR_CONFIGURATION) && has(inputs, when)
}

fn has(inputs: &Inputs, feature: &str) -> bool {
    match feature {
        "https" => has_https(inputs),
        "login" => has_login(inputs),
        "rules" => has_rules(inputs),
        _ => inputs.is_written(&access::OIDC_ISSUER),
    }
}

/// Returns the files of a folder at an `s3://` URI. Warns if the folder of a coordinator with a login cannot be read.
pub async fn read_from_s3(ports: Ports<'_>, case: &Case<'_>, path: &Path, found: &mut Violations) -> Option<Files> {
    let uri = scalar(case.inputs.at(path)).filter(|_| case.plan.template.supports(Feature::LiveAccess))?;
    // With an unknown checksum, the same apply may still replace the archive.
    let checksum = Some(case.inputs.written(checksum_field(path)?)).filter(|checksum| !checksum.is_unknown())?;
    let entries = case.folders.archive(ports, &uri, checksum.as_text()).await?;
    if let Err(why) = &entries
        && has_login(case.inputs)
        && *path == Path::from(&presto::COORDINATOR_CONFIGURATION)
    {
        let message = Message::new(format!("the folder was not checked for lines that the login overrides: {why}"));
        found.warn_at(&NOT_CHECKED, path.clone(), message, Message::new("the coordinator's log names such lines"));
    }
    entries.ok()
}

/// Returns the names of a folder's files, and of the properties of Trino's server that it sets.
fn names(entries: &[LocalEntry]) -> Vec<String> {
    let settings = effective_settings(entries);
    // A discovery URI with HTTPS is part of TLS between nodes, and takes effect.
    let set = settings.pairs().filter(|(name, value)| *name != "discovery.uri" || !value.contains("https:"));
    entries.iter().map(|entry| entry.name.clone()).chain(set.map(|(name, _)| name.to_owned())).collect()
}
