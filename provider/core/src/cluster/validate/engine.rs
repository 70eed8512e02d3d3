//! Rejects inputs that the engine in `presto.packageUri` does not support. The engine is recognized by the archive's
//! name. For a renamed archive, the node runs the same checks after unpacking it.

use starburst_schema::Field;
use starburst_schema::codes::input::{ENGINE_WITHOUT_CACHE, UNSUPPORTED_BY_ENGINE};
use starburst_schema::fields::{alluxio, monitoring, presto};

use super::{Rule, View, Violations};
use crate::cluster::inputs::access::{CERTIFICATES, CONTROLS, LOGINS};
use crate::cluster::inputs::cache::CacheMode;
use crate::failure::Message;
use crate::template::{Capability, Engine};

/// The rules.
pub static RULES: &[Rule] = &[inputs, file_cache];

/// The inputs that need a capability. Of each row, only the first one that is set is reported.
static NEEDS: [(&[&Field], Capability); 6] = [
    (&CERTIFICATES, Capability::Https),
    (&LOGINS, Capability::AccessControl),
    (&CONTROLS, Capability::AccessControl),
    (&[&presto::INTERNAL_TLS], Capability::InternalTls),
    (&[&monitoring::QUERY_LOG_RETENTION_DAYS], Capability::QueryLog),
    (&[&presto::EXCHANGE_URI], Capability::Exchange),
];

fn engine(view: &View<'_>) -> Option<Engine> {
    Engine::of_package(&view.text(&presto::PACKAGE_URI)?)
}

fn inputs(view: &View<'_>, found: &mut Violations) {
    // Preflight checks Trino, whose release can also come from the state or from a mirror.
    let Some(engine) = engine(view).filter(|engine| engine.trino_release().is_none()) else { return };
    // A custom template may set up HTTPS or an exchange in the engine's own way.
    let is_checked =
        |capability| view.has_bundled_template() || !matches!(capability, Capability::Https | Capability::Exchange);
    let unsupported = NEEDS.iter().filter(|(_, capability)| is_checked(*capability) && !engine.supports(*capability));
    for field in unsupported.filter_map(|(fields, _)| fields.iter().find(|field| view.is_given(field))) {
        let message = Message::new("this needs Trino or Starburst, and ")
            .field(&presto::PACKAGE_URI)
            .text(" points to another engine");
        let instead =
            Message::new("remove the input, and configure that engine in ").field(&presto::COORDINATOR_CONFIGURATION);
        found.error(&UNSUPPORTED_BY_ENGINE, field, message, instead);
    }
}

fn file_cache(view: &View<'_>, found: &mut Violations) {
    let Some(mode) = CacheMode::parse(&view.value(&alluxio::MODE)) else { return };
    if mode.uses_trino() && engine(view).is_some_and(|engine| !engine.supports(Capability::FileCache)) {
        let field = &presto::PACKAGE_URI;
        let message = Message::new(format!("`{}` needs Trino 464 or later, and ", mode.name()))
            .field(field)
            .text(" points to another engine");
        let instead = Message::new("use `cluster`, or set a later Trino release in ").field(field);
        found.error(&ENGINE_WITHOUT_CACHE, &alluxio::MODE, message, instead);
    }
}
