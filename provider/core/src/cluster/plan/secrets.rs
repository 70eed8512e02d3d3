//! Warns about secrets that would be exposed, and about the side effects of hiding them. Messages never include values.

use std::collections::BTreeSet;

use starburst_schema::codes::input::{PASSWORD_UNKNOWN, SECRET_SHOWN, WEB_PORTS_CLOSED};
use starburst_schema::fields::{alluxio, catalogs, stack};
use starburst_schema::{Effect, Kind};

use crate::cluster::api::{Prior, TemplateChange};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::marks::{self, Leaf};
use crate::cluster::inputs::passwords::{self, PASSWORD_PARAMETERS, Password};
use crate::cluster::inputs::web_ports;
use crate::cluster::validate::local_fields;
use crate::failure::{Message, Violation};
use crate::path::{Path, Step};

/// Returns the violations. Only the bundled template hides passwords.
pub fn violations(prior: Option<&Prior>, inputs: &Inputs, template: &TemplateChange) -> Vec<Violation> {
    let hides = template.is_bundled();
    let mut found = shown(inputs, hides);
    found.extend(uploaded(inputs));
    found.extend(placeholders(prior.filter(|_| hides), inputs));
    if let Some(field) = web_ports::exposed_secret_input(inputs).filter(|_| hides) {
        let message =
            "only the nodes reach Alluxio's web ports 19999 and 30000, which could show a secret of this input";
        let instead = Message::new("forward them by Session Manager or SSH");
        found.push(Violation::warning(&WEB_PORTS_CLOSED, Path::from(field), Message::new(message), instead));
    }
    found
}

fn shown(inputs: &Inputs, hides: bool) -> Vec<Violation> {
    let hidden: BTreeSet<Path> = passwords::all(inputs).into_iter().map(|password| password.path).collect();
    let mut warned = BTreeSet::new();
    let mut found: Vec<Violation> = Vec::new();
    for leaf in marks::secret_leaves(inputs).into_iter().filter(reaches_aws) {
        let whole = Path::from(leaf.field);
        let (path, message) = if hides && hidden.contains(&leaf.path) {
            (
                &leaf.path,
                "this secret reaches the nodes through Secrets Manager, but it can appear in error messages and is \
                 stored in Terraform's state",
            )
        } else {
            let path = if marks::is_marked(inputs, &whole) { &whole } else { &leaf.path };
            (path, "this value is secret, and AWS shows it to everybody who may read the stack")
        };
        if warned.insert(path.clone()) {
            found.push(Violation::warning(&SECRET_SHOWN, path.clone(), Message::new(message), remedy(&leaf)));
        }
    }
    found
}

/// Warns about each local file or folder that is marked as secret.
fn uploaded(inputs: &Inputs) -> Vec<Violation> {
    let marked = local_fields(inputs).map(Path::from).filter(|path| marks::is_marked(inputs, path));
    let warning = |path: Path| {
        let message = Message::new("this value is secret, and everybody who may read the bucket can read its upload");
        let instead = Message::new("keep secrets in Secrets Manager, or restrict who may read ");
        Violation::warning(&SECRET_SHOWN, path, message, instead.field(&stack::ASSET_BUCKET))
    };
    marked.map(warning).collect()
}

fn reaches_aws(leaf: &Leaf) -> bool {
    let is_local = matches!(leaf.field.kind, Kind::File | Kind::Folder) && !leaf.text.starts_with("s3://");
    !is_local && leaf.field.effect != Effect::Operational
}

/// Suggests a safe place for the secret.
fn remedy(leaf: &Leaf) -> Message {
    let put_in = Message::new("put the secret in ");
    match leaf.path.steps() {
        [_, Step::Key(catalog), Step::Key(form), ..] if leaf.field.path == catalogs::CATALOGS.path => {
            let secret = Path::from(leaf.field).key(catalog).key(form).key("secretProperties");
            Message::new("keep the secret itself in Secrets Manager, and put its ARN in ").path(&secret)
        }
        _ if leaf.field.path == alluxio::PROPERTIES.path => put_in.field(&alluxio::SECRET_PROPERTIES),
        _ if leaf.path.is_within(stack::TEMPLATE_PREFIX) => put_in.field(&stack::TEMPLATE_SECRET_PARAMETERS),
        _ if leaf.field.path.ends_with("Uri") => Message::new("use an `s3://` URI, which nodes read with their role"),
        _ => Message::new("do not put a secret in this input"),
    }
}

/// Rejects password placeholders, unless the stack already has their values and no password of that input changes.
fn placeholders(prior: Option<&Prior>, inputs: &Inputs) -> Vec<Violation> {
    let mut found = Vec::new();
    for (field, _) in PASSWORD_PARAMETERS {
        let now = passwords::in_input(inputs, field);
        if prior.is_some_and(|prior| passwords::in_input(&prior.inputs, field) == now) {
            continue;
        }
        found.extend(now.into_iter().filter(Password::is_kept).map(|password| {
            let message =
                Message::new("this is the placeholder of a password, and this change needs the password itself");
            Violation::error(&PASSWORD_UNKNOWN, password.path, message, Message::new("use the real value"))
        }));
    }
    found
}
