//! Warns of references such as `${ENV:NAME}` to variables that nodes do not set, as after copying a container's files.

use starburst_schema::codes::input::SETTING_NOT_USABLE;
use starburst_schema::fields::presto;

use super::server_config::{CONFIG, ServerConfig, Setting, has_own_image};
use crate::cluster::preflight::case::Case;
use crate::failure::{Message, Violation};
use crate::text::shortened;

/// The variables of the engine's service.
const NAMES: [&str; 10] =
    ["HOME", "JAVA_HOME", "LANG", "LOGNAME", "PATH", "PWD", "S3_ACCESS", "S3_SECRET", "SHELL", "USER"];
/// Those that end in a number or a digest.
const PREFIXES: [&str; 3] = ["CACHE_SHARE_", "CATALOG_", "SECRET_"];
/// The shell reads this file before it starts the engine.
const OWN_VARIABLES: &str = "etc/secrets.sh";

/// Checks a role's properties, and the property files of its folder.
pub fn violations(case: &Case<'_>, config: &ServerConfig) -> Vec<Violation> {
    if !config.is_complete || !config.text(OWN_VARIABLES).is_empty() {
        return Vec::new();
    }
    let names = config.files.iter().map(|file| file.name.as_str());
    let files = names.filter(|name| name.ends_with(".properties") && *name != CONFIG);
    let of_files = Vec::from_iter(files.flat_map(|name| config.properties(name).into_values()));
    config.settings.values().chain(&of_files).filter_map(|setting| of_setting(case, setting)).collect()
}

/// Checks one value, unless a bootstrap script or an image may set variables.
pub fn of_setting(case: &Case<'_>, setting: &Setting) -> Option<Violation> {
    if case.has_script() || has_own_image(case) {
        return None;
    }
    let mut names = setting.value.split("${ENV:").skip(1).filter_map(|rest| Some(rest.split_once('}')?.0));
    let name = shortened(names.find(|name| !is_set(name))?);
    let problem = format!("nodes do not set the variable {name}, so the engine cannot read this property");
    let instead = Message::new("write the value itself, or set the variable in ").field(&presto::BOOTSTRAP_SCRIPT);
    Some(setting.violation(&SETTING_NOT_USABLE, false, &problem, instead))
}

fn is_set(name: &str) -> bool {
    let suffix = PREFIXES.iter().find_map(|prefix| name.strip_prefix(prefix));
    NAMES.contains(&name) || suffix.is_some_and(|suffix| suffix.bytes().all(|byte| byte.is_ascii_hexdigit()))
}
