//! Validates and normalizes a resource configuration, with diagnostics per attribute. Does not call AWS.

use starburst_core::cluster::{self, Inputs, StackNaming};
use starburst_core::failure::{Message, Severity, Violation};
use starburst_core::path::Path;
use starburst_core::value::{FileSource, FileValue, Value};
use starburst_schema::fields::access::GROUPS;
use starburst_schema::fields::s3::{ACCESS_KEY, SECRET_KEY};

use super::identity;
use super::provider::Provider;
use super::values::shapes::CLUSTER;
use super::values::{diagnostics, tree};
use super::wire::{ClientCapabilities, Diagnostic, diagnostic, validate_resource_config as wire};

/// The oldest clients that keep write-only values out of their state.
const WRITE_ONLY_CLIENTS: &str = "Terraform 1.11 and OpenTofu 1.11";
/// The most members that a group can have without a warning.
const LARGE_GROUP: usize = 5_000;

/// Result of validating the inputs.
pub struct Checked {
    /// Normalized inputs, including the digests of local files.
    pub inputs: Inputs,
    /// All violations, errors and warnings.
    pub violations: Vec<Violation>,
}

impl Checked {
    /// Returns the errors, without the warnings.
    pub fn errors(&self) -> Vec<Violation> {
        self.violations.iter().filter(|found| found.severity == Severity::Error).cloned().collect()
    }
}

/// Runs the offline validation rules. `prior` contains the inputs of the existing cluster, if any.
pub async fn checked(provider: &Provider, mut inputs: Inputs, prior: Option<&Inputs>) -> Checked {
    let mut violations =
        cluster::inputs::local_files::digest_local_paths(provider.environment().files(), prior, &mut inputs).await;
    if let Some(prior) = prior {
        violations.iter_mut().for_each(|unreadable| keep_upload(unreadable, prior, &mut inputs));
    }
    for error in violations.iter_mut().filter(|violation| violation.severity == Severity::Error) {
        error.instead = error.instead.clone().text("; a destroy with `-refresh=false` needs no files");
    }
    let checked = against_rules(&inputs, prior);
    violations.extend(checked.violations);
    Checked { inputs: checked.inputs, violations }
}

/// Treats a missing file as unchanged if the cluster has it from the same path. A destroy starts with an ordinary plan,
/// which a provider cannot tell from any other. Preflight still fails if a change needs the content.
fn keep_upload(unreadable: &mut Violation, prior: &Inputs, inputs: &mut Inputs) {
    if let uploaded @ Value::File(FileValue { source: Some(FileSource::Path(local)), .. }) = prior.at(&unreadable.path)
        && inputs.at(&unreadable.path).as_text() == Some(local)
    {
        inputs.put(&unreadable.path, uploaded.clone());
        unreadable.severity = Severity::Warning;
        unreadable.instead = Message::new("the cluster keeps the content that was uploaded last");
    }
}

fn against_rules(inputs: &Inputs, prior: Option<&Inputs>) -> cluster::Checked {
    let requester = identity::requester(inputs);
    cluster::check(&cluster::CheckRequest { requester: &requester, inputs, prior, naming: &StackNaming::Required })
}

/// Validates a configuration. The request does not indicate whether the cluster already exists.
pub async fn validate(provider: &Provider, request: wire::Request) -> Vec<Diagnostic> {
    let config = match diagnostics::decoded(request.config.as_ref(), &CLUSTER) {
        Ok(Some(config)) => config,
        Ok(None) => return Vec::new(),
        Err(errors) => return errors,
    };
    let mut found = forms(&config, request.client_capabilities.as_ref());
    let mut inputs = tree::inputs(&config, &CLUSTER);
    found.extend(provider.run().dropped().take_of_cluster(inputs.stack_name().as_deref()));
    found.extend(large_groups(&inputs));
    let written = inputs.clone();
    let unreadable =
        cluster::inputs::local_files::digest_local_paths(provider.environment().files(), None, &mut inputs).await;
    let fresh = against_rules(&inputs, None).violations;
    let existing = against_rules(&inputs, Some(&written)).violations;
    // Violations that apply only to a new cluster, or only to an existing one, are reported by the plan.
    let always = fresh.iter().filter(|violation| existing.contains(violation));
    found.extend(always.map(|violation| diagnostics::violation(violation, &CLUSTER)));
    // A destroy validates too, so the plan reports missing files. After another error there is no plan.
    if found.iter().any(|one| one.severity() == diagnostic::Severity::Error) {
        found.extend(diagnostics::violations(&unreadable, &CLUSTER));
    }
    diagnostics::name_stack(&mut found, &inputs, None);
    found
}

/// Every plan compares each member of a list with all others, even if the list is unchanged, and takes nine bytes for
/// each pair. Source: `LongestCommonSubsequence` in the clients' package `objchange`.
fn large_groups(inputs: &Inputs) -> impl Iterator<Item = Diagnostic> {
    let groups = inputs.written(&GROUPS).as_map().into_iter().flatten();
    groups.filter_map(|(name, members)| {
        let count = members.as_list().map(|members| members.len()).filter(|count| *count > LARGE_GROUP)?;
        let detail = format!(
            "Terraform and OpenTofu need about {} MB for each plan with these {count} members, and that grows with the \
             square of their number. List them in presto.access_control.groups_file instead.",
            9 * count * count / 1_000_000
        );
        let warning = diagnostics::warning("A large group makes every plan slow", detail);
        Some(diagnostics::at(warning, &Path::from(&GROUPS).key(name), &CLUSTER))
    })
}

/// Refuses an empty write-only secret that would be sent: for a new cluster, or with a new version. `stored` is the
/// state of the existing cluster, if any.
pub fn empty_secrets(config: &Value, stored: Option<&Value>) -> Result<(), Vec<Diagnostic>> {
    let before = tree::forms(stored.unwrap_or(&Value::Null), &CLUSTER);
    let mut found = Vec::new();
    for (was, now) in before.iter().zip(tree::forms(config, &CLUSTER)) {
        let is_new = !now.version.is_null() && !now.version.is_unknown() && was.version != now.version;
        if is_new && tree::is_empty_secret(now.write_only) {
            let name = now.name();
            let detail = format!(
                "{name}_wo is empty, but a new cluster or a new {name}_wo_version needs its value. Check the variable \
                 that sets it, or remove both arguments."
            );
            let error = diagnostics::error("A write-only secret is empty", detail);
            found.push(diagnostics::at(error, &now.sibling(&now.write_only_key), &CLUSTER));
        }
    }
    if found.is_empty() { Ok(()) } else { Err(found) }
}

/// Warns if only one of two write-only S3 keys has a new version, because the other keeps its old value.
pub fn half_of_key_pair(config: &Value, stored: Option<&Value>) -> Option<Diagnostic> {
    let all = tree::forms(stored?, &CLUSTER).into_iter().zip(tree::forms(config, &CLUSTER));
    let keys =
        all.filter(|(_, now)| [ACCESS_KEY.path, SECRET_KEY.path].contains(&now.field.path) && !now.version.is_null());
    let (kept, sent): (Vec<_>, Vec<_>) = keys.partition(|(was, now)| was.version == now.version);
    let (_, kept) = kept.first().filter(|_| !sent.is_empty())?;
    let detail = format!("The cluster keeps its {0}. For a new key pair, also change {0}_wo_version.", kept.name());
    let warning = diagnostics::warning("Only one of the two S3 keys is sent", detail);
    Some(diagnostics::at(warning, &kept.sibling(&kept.version_key), &CLUSTER))
}

/// Checks that each secret is set in at most one form, and that a write-only form has a version and client support.
fn forms(config: &Value, capabilities: Option<&ClientCapabilities>) -> Vec<Diagnostic> {
    let supported = capabilities.is_some_and(|capabilities| capabilities.write_only_attributes_allowed);
    let mut found = Vec::new();
    for form in tree::forms(config, &CLUSTER) {
        let mut refuse = |key: &str, summary: &str, detail: String| {
            let path = form.sibling(key);
            found.push(diagnostics::at(diagnostics::error(summary, detail), &path, &CLUSTER));
        };
        let name = form.name();
        // An unknown value may turn out to be null.
        let given = |value: &Value| !value.is_null() && !value.is_unknown();
        let is_pending = form.write_only.is_unknown() || form.version.is_unknown();
        let (written, version) = (given(form.write_only), given(form.version));
        if written && !supported {
            let detail = format!(
                "{name}_wo needs a client that keeps it out of the state: {WRITE_ONLY_CLIENTS} or later. Upgrade the \
                 client, or use a Secrets Manager secret instead."
            );
            refuse(&form.write_only_key, "WriteOnly Attribute Not Allowed", detail);
        }
        if written && given(form.stored) {
            let detail = format!("{name} and {name}_wo are two forms of one secret: keep one of them.");
            refuse(&form.write_only_key, "A secret is given twice", detail);
        }
        if written != version && !is_pending {
            let (present, missing, key) = if written {
                (format!("{name}_wo"), format!("{name}_wo_version"), &form.write_only_key)
            } else {
                (format!("{name}_wo_version"), format!("{name}_wo"), &form.version_key)
            };
            let detail = format!(
                "{present} requires {missing}: the client does not store the secret, so it detects a change by the \
                 version. Set both, such as {name}_wo_version = 1, or neither."
            );
            refuse(key, "A write-only secret needs its version", detail);
        }
    }
    found
}
