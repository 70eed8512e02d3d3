//! The engine that the inputs select.

use starburst_schema::fields::presto::{DISTRIBUTION, PACKAGE_URI, RELEASE};

use super::effective::Inputs;
use crate::template::{Engine, prestodb};

/// Returns whether nodes are known to install a published release of Trino, which `presto.version` selects.
#[must_use]
pub fn installs_trino(inputs: &Inputs) -> bool {
    !inputs.is_written(&PACKAGE_URI) && (!inputs.is_written(&DISTRIBUTION) || inputs.is(&DISTRIBUTION, "trino"))
}

/// Returns the published release of PrestoDB that nodes install, if any.
#[must_use]
pub fn prestodb_release(inputs: &Inputs) -> Option<String> {
    let release = if inputs.is_written(&RELEASE) { inputs.text(&RELEASE)? } else { prestodb::DEFAULT.to_owned() };
    (inputs.is(&DISTRIBUTION, "prestodb") && !inputs.is_written(&PACKAGE_URI)).then_some(release)
}

/// Returns the engine by the name of its archive, or else by `presto.distribution`. Returns `None` for Trino without a
/// named archive, whose release can depend on the state.
#[must_use]
pub fn selected(inputs: &Inputs) -> Option<Engine> {
    let archive = inputs.text(&PACKAGE_URI).or_else(|| Some(prestodb::file(&prestodb_release(inputs)?)));
    let named = archive.as_deref().and_then(Engine::of_package);
    let Some(stated) = Engine::all().find(|engine| inputs.is(&DISTRIBUTION, engine.distribution())) else {
        return named;
    };
    let named = named.filter(|engine| engine.distribution() == stated.distribution());
    named.or(stated.trino_release().is_none().then_some(stated))
}
