//! The engine that the inputs select.

use starburst_schema::fields::presto::{DISABLED_GUARDS, DISTRIBUTION, PACKAGE_URI, RELEASE};

use super::effective::Inputs;
use crate::template::{Engine, prestodb};

/// Returns whether nodes are known to install a published release of Trino, which `presto.version` selects.
#[must_use]
pub fn installs_trino(inputs: &Inputs) -> bool {
    !inputs.is_written(&PACKAGE_URI) && (!inputs.is_written(&DISTRIBUTION) || inputs.is(&DISTRIBUTION, "trino"))
}

/// Returns whether nodes are known to install a published release of PrestoDB, which `presto.release` selects.
#[must_use]
pub fn installs_prestodb(inputs: &Inputs) -> bool {
    inputs.is(&DISTRIBUTION, "prestodb") && !inputs.is_written(&PACKAGE_URI)
}

/// Returns the published release of PrestoDB that the inputs name, if any.
#[must_use]
pub fn prestodb_release(inputs: &Inputs) -> Option<String> {
    inputs.text(&RELEASE).filter(|_| installs_prestodb(inputs))
}

/// Returns whether the inputs are known to disable a guard.
#[must_use]
pub fn disables(inputs: &Inputs, guard: &str) -> bool {
    inputs.texts(&DISABLED_GUARDS).iter().any(|name| name == guard)
}

/// Returns the engine by the name of its archive, or else by `presto.distribution`. A release that no input names can
/// depend on the state: PrestoDB then has none, and Trino is `None`.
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
