//! Catalogs on one metastore show the same schemas and views, and those of one connector also the same tables. Trino's
//! rules know only a catalog's name. So a grant must not reach, through one catalog, what the program gives to others
//! through another.

use std::collections::BTreeMap;

use starburst_schema::codes::input::GRANT_REACHES_FURTHER;
use starburst_schema::format::{Name, parse_tables};

use super::{Rule, View, Violations};
use crate::cluster::inputs::access::{ANY_USER, Grant, Grantee, grants};
use crate::cluster::inputs::catalogs;
use crate::failure::Message;

pub static RULES: &[Rule] = &[grants_stay_apart];

struct Parsed<'a> {
    grant: Grant<'a>,
    grantee: Grantee<'a>,
    names: [Name; 3],
}

fn grants_stay_apart(view: &View<'_>, found: &mut Violations) {
    let parsed = |grant| Some(Parsed { grant, grantee: grant.grantee()?, names: parse_tables(grant.text("tables")?)? });
    let all = Vec::from_iter(grants(view).filter_map(parsed));
    if all.is_empty() {
        return;
    }
    let catalogs = catalogs::with_metastore(view);
    let mut of_catalog = BTreeMap::<&str, Vec<&Parsed<'_>>>::new();
    for (name, one) in catalogs.keys().flat_map(|name| all.iter().map(move |one| (name, one))) {
        of_catalog.entry(name).or_default().extend(one.names[0].covers(name).then_some(one));
    }
    for one in &all {
        let own = catalogs.iter().filter(|(name, _)| one.names[0].covers(name));
        let mut pairs = own.flat_map(|own| catalogs.iter().map(move |other| (own, other)));
        let reached = pairs.find_map(|((name, storage), (other, of_other))| {
            let is_sibling = storage.metastore == of_other.metastore && !one.names[0].covers(other);
            let has_same_tables = storage.connector == of_other.connector;
            let there =
                of_catalog.get(other.as_str()).filter(|_| is_sibling && (has_same_tables || has_wildcard(one)))?;
            let is_granted = |wanted: &Parsed<'_>| {
                let holds = |own: &&&Parsed<'_>| [one.grantee, Grantee::User(ANY_USER)].contains(&own.grantee);
                there.iter().filter(holds).any(|own| overlap(own, wanted))
            };
            let mut theirs = there.iter().filter(|theirs| !theirs.names[0].covers(name) && overlap(one, theirs));
            Some((name, other, has_same_tables, theirs.find(|theirs| !is_granted(theirs))?))
        });
        if let Some((name, other, has_same_tables, theirs)) = reached {
            let what = if has_same_tables { "tables and views" } else { "views" };
            let message =
                format!("`{name}` and `{other}` share a metastore, so this grant also reaches the {what} of ");
            let instead =
                format!("name its own schemas, or let it apply to both catalogs, as in `*.{}.*`", one.names[1].text());
            let message = Message::new(message).path(&theirs.grant.own_path());
            found.error_at(&GRANT_REACHES_FURTHER, one.grant.path("tables"), message, Message::new(instead));
        }
    }
}

/// A grant that names its schema is meant for all views in it.
fn has_wildcard(grant: &Parsed<'_>) -> bool {
    matches!(&grant.names[1], Name::Pattern(schema) if schema.contains('*'))
}

fn overlap(one: &Parsed<'_>, other: &Parsed<'_>) -> bool {
    one.names[1..].iter().zip(&other.names[1..]).all(|(one, other)| one.overlaps(other))
}
