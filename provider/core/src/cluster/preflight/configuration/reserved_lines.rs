//! Decides which properties and files of a folder nodes set themselves.

use starburst_schema::fields::{access, presto};

use crate::cluster::inputs::access::{has_https, has_login, has_rules};
use crate::cluster::inputs::effective::Inputs;
use crate::path::Path;
use crate::template::reserved::{self, Reserved};

/// Returns why nodes ignore a property or a file of the folder at this path, if they do.
pub fn reservation(inputs: &Inputs, path: &Path, name: &str) -> Option<Reserved> {
    reserved::all().find(|one| one.matches(name) && applies(inputs, path, one.when))
}

/// Returns whether the folder at this path is affected by a feature, or by `always`.
pub fn applies(inputs: &Inputs, path: &Path, when: &str) -> bool {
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
