//! Lists the connectors in the `catalogs` input.

use starburst_schema::fields::catalogs::{CATALOGS, CONNECTORS};

use crate::path::Path;
use crate::value::Value;

/// The connector block of a catalog.
#[derive(Debug, Clone, Copy)]
pub struct Connector<'a> {
    /// Name of the catalog.
    pub catalog: &'a str,
    /// Key of the connector.
    pub form: &'static str,
    /// The inputs under that key.
    pub fields: &'a Value,
}

impl Connector<'_> {
    /// Returns the connector's input path.
    #[must_use]
    pub fn path(&self) -> Path {
        Path::from(&CATALOGS).key(self.catalog).key(self.form)
    }
}

/// Returns the connectors of all known catalogs, sorted by catalog name.
#[must_use]
pub fn connectors(catalogs: &Value) -> Vec<Connector<'_>> {
    let all = catalogs.as_map().into_iter().flatten();
    let each = all.flat_map(|(catalog, forms)| {
        let written = CONNECTORS.iter().map(|form| (form.name, forms.at(&Path::root().key(form.name))));
        let written = written.filter(|(_, fields)| fields.as_map().is_some());
        written.map(|(form, fields)| Connector { catalog, form, fields })
    });
    each.collect()
}

/// Returns the name under which Trino loads a connector. In a catalog's file, it reads a hyphen as an underscore.
/// Source: Trino, `FileCatalogStore`.
#[must_use]
pub fn loaded_name(name: &str) -> &str {
    if name.trim() == "delta-lake" { "delta_lake" } else { name }
}
