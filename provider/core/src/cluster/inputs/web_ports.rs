//! Decides whether to close Alluxio's web ports. They have no authentication and list all properties, masking only the
//! credentials that Alluxio knows by name. Source: Alluxio 2.9.4, `PropertyKey` with `DisplayType.CREDENTIALS`.

use starburst_schema::fields::alluxio::{
    EXTERNAL_ACCESS_CIDRS, PROPERTIES, SECRET_PROPERTIES, SECRET_PROPERTIES_SECRET_ARN,
};
use starburst_schema::{DerivedParameter, Field};

use super::effective::Inputs;
use super::{access, passwords};

/// The template parameter that opens or closes the ports.
pub const PARAMETER: &str = DerivedParameter::AlluxioWebPorts.name();

/// Returns whether the ports are closed because Trino requires authentication. Access control inputs imply that, although
/// the login may come from a configuration folder.
pub fn are_behind_login(inputs: &Inputs) -> bool {
    access::has_rules(inputs) && !inputs.is_written(&EXTERNAL_ACCESS_CIDRS)
}

fn is_hidden(name: &str) -> bool {
    let is_word = |word: &str| !word.is_empty() && word.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
    let name = name.strip_prefix("alluxio.master.mount.table.root.option.").unwrap_or(name);
    match name.split('.').collect::<Vec<_>>()[..] {
        ["s3a" | "aws", "accessKeyId" | "secretKey"]
        | ["fs", "gcs", "accessKeyId" | "secretAccessKey"]
        | ["fs", "oss", "accessKeyId" | "accessKeySecret"]
        | ["fs", "cos", "access" | "secret", "key"]
        | ["fs", "kodo", "accesskey" | "secretkey"]
        | ["fs", "obs", "accessKey" | "secretKey"]
        | ["fs", "swift", "user" | "tenant" | "password"]
        | ["fs", "azure", "account", "oauth2", "client", "secret"] => true,
        ["fs", "azure", "account", "key", account, "dfs" | "blob", "core", "windows", "net"]
        | ["fs", "adl", "account", account, "oauth2", "credential"] => is_word(account),
        _ => false,
    }
}

/// Returns the first input with a secret that the ports could expose. A secret given by ARN always counts, because only
/// nodes can read its contents.
pub fn exposed_secret_input(inputs: &Inputs) -> Option<&'static Field> {
    let secret = inputs.written(&SECRET_PROPERTIES);
    [
        (&SECRET_PROPERTIES, secret.as_map().is_some_and(|map| !map.keys().all(|name| is_hidden(name)))),
        (&SECRET_PROPERTIES_SECRET_ARN, inputs.is_written(&SECRET_PROPERTIES_SECRET_ARN)),
        (&PROPERTIES, passwords::in_input(inputs, &PROPERTIES).iter().any(|password| !is_hidden(&password.name))),
    ]
    .into_iter()
    .find_map(|(field, is_shown)| is_shown.then_some(field))
}
