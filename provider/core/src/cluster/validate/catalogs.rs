//! Rules of the catalogs of Trino: their names, their metastores, and properties that are given twice or in the open.

use starburst_schema::codes::input::{
    CATALOG_METASTORE, CATALOG_NAME, CATALOGS_TOO_LONG, PROPERTY_TWICE, SECRET_IN_PROPERTIES,
};
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::hive_metastore;

use super::{Rule, View, Violations};
use crate::cluster::inputs::catalogs::{self, LONGEST, LONGEST_ARNS, Line};
use crate::cluster::inputs::connectors::{Connector, connectors};
use crate::failure::Message;
use crate::path::Path;
use crate::value::Value;

/// The rules.
pub static RULES: &[Rule] = &[names, metastores, twice, in_the_open, too_long];

/// Endings of properties whose values are secret.
const SECRET_ENDINGS: [&str; 6] = ["password", "secret", "secret-key", "token", "credential", "private-key"];

fn names(view: &View<'_>, found: &mut Violations) {
    let catalogs = view.value(&CATALOGS);
    let all = catalogs.as_map().cloned().unwrap_or_default();
    let has_metastore = view.text(&hive_metastore::TYPE).is_some_and(|kind| kind != "none");
    for name in all.keys() {
        let lower = name.to_lowercase();
        let fits = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_' || c == '-';
        let (wrong, instead) = if *name != lower && all.contains_key(&lower) {
            (
                format!("`{lower}` is another catalog, and SQL does not tell them apart"),
                "choose another name".to_owned(),
            )
        } else if lower.is_empty() || !lower.chars().all(fits) {
            ("a name has only letters, digits, hyphens and underscores".to_owned(), "choose another name".to_owned())
        } else if lower == "system" || lower == "hive" && has_metastore {
            (format!("the cluster has a catalog `{lower}` of its own"), "choose another name".to_owned())
        } else if *name != lower {
            ("catalogs have names in lower case".to_owned(), format!("write `{lower}`"))
        } else {
            continue;
        };
        found.error_at(&CATALOG_NAME, Path::from(&CATALOGS).key(name), Message::new(wrong), Message::new(instead));
    }
}

fn metastores(view: &View<'_>, found: &mut Violations) {
    if view.text(&hive_metastore::TYPE).as_deref() != Some("none") {
        return;
    }
    let catalogs = view.value(&CATALOGS);
    for connector in connectors(&catalogs).iter().filter(|one| one.takes_clusters_metastore()) {
        let message = Message::new("the cluster has no metastore that knows the tables");
        let instead = Message::new("write `glue`, or choose a ").field(&hive_metastore::TYPE);
        found.error_at(&CATALOG_METASTORE, connector.path().key("metastore"), message, instead);
    }
}

/// Returns the names in `properties` and `secretProperties`, each with its path.
fn written<'a>(connector: &Connector<'a>, key: &str) -> Vec<(&'a String, &'a Value, Path)> {
    let path = connector.path().key(key);
    let all = connector.fields.at(&Path::root().key(key)).as_map().into_iter().flatten();
    all.map(|(name, value)| (name, value, path.key(name))).collect()
}

fn twice(view: &View<'_>, found: &mut Violations) {
    let catalogs = view.value(&CATALOGS);
    for connector in connectors(&catalogs) {
        let own = connector.own_lines("");
        let is_own = |name: &str| own.iter().filter_map(Line::name).any(|own| own == name);
        let plain = written(&connector, "properties");
        for (name, _, path) in plain.iter().filter(|(name, ..)| is_own(name)) {
            let message = Message::new(format!("another input of this catalog sets {name}"));
            found.error_at(&PROPERTY_TWICE, path.clone(), message, Message::new("remove one of the two"));
        }
        for (name, _, path) in written(&connector, "secretProperties") {
            if is_own(name) || plain.iter().any(|(other, ..)| *other == name) {
                let message = Message::new(format!("another input of this catalog sets {name}"));
                found.error_at(&PROPERTY_TWICE, path, message, Message::new("remove one of the two"));
            }
        }
    }
}

/// Refuses secrets in the open; a reference such as `${ENV:NAME}` is none.
fn in_the_open(view: &View<'_>, found: &mut Violations) {
    let catalogs = view.value(&CATALOGS);
    for connector in connectors(&catalogs) {
        for (name, value, path) in written(&connector, "properties") {
            let is_secret = SECRET_ENDINGS.iter().any(|ending| name.to_lowercase().ends_with(ending));
            if is_secret && !value.as_text().is_some_and(|text| text.starts_with("${")) {
                let message = Message::new("this property holds a secret, and these properties are shown in the open");
                let instead = Message::new("put it into Secrets Manager, and write its ARN in ")
                    .path(&connector.path().key("secretProperties"));
                found.error_at(&SECRET_IN_PROPERTIES, path, message, instead);
            }
        }
    }
}

fn too_long(view: &View<'_>, found: &mut Violations) {
    let arns: usize = catalogs::secrets(view).iter().map(|arn| arn.len() + 1).sum();
    for (what, bytes, room) in
        [("property files", catalogs::text(view).len(), LONGEST), ("ARNs of the secrets", arns, LONGEST_ARNS)]
    {
        if bytes > room {
            let message = Message::new(format!("the {what} take {bytes} bytes together, and there is room for {room}"));
            found.error(&CATALOGS_TOO_LONG, &CATALOGS, message, Message::new("write fewer catalogs or properties"));
        }
    }
}
