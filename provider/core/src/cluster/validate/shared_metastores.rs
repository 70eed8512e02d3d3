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
            let has_same_tables = storage.connector == of_other.connector
                || [storage, of_other].iter().any(|one| one.connector == "lakehouse");
            let there =
                of_catalog.get(other.as_str()).filter(|_| is_sibling && (has_same_tables || has_wildcard(one)))?;
            let is_granted = |wanted: &Parsed<'_>| {
                let holds = |own: &&&Parsed<'_>| [one.grantee, Grantee::User(ANY_USER)].contains(&own.grantee);
                there.iter().filter(holds).any(|own| strength(own) >= strength(one) && includes(own, one, wanted))
            };
            let of_others = there.iter().filter(|theirs| theirs.grantee != one.grantee);
            let mut theirs = of_others.filter(|theirs| !theirs.names[0].covers(name) && overlap(one, theirs));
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

fn strength(grant: &Parsed<'_>) -> Option<usize> {
    ["read", "share", "write"].into_iter().position(|allow| grant.grant.text("allow") == Some(allow))
}

/// Returns whether a grant has every schema and table that two others have in common.
fn includes(grant: &Parsed<'_>, one: &Parsed<'_>, other: &Parsed<'_>) -> bool {
    (1..3).all(|at| [one, other].iter().any(|narrow| grant.names[at].covers(narrow.names[at].text())))
}

fn overlap(one: &Parsed<'_>, other: &Parsed<'_>) -> bool {
    one.names[1..].iter().zip(&other.names[1..]).all(|(one, other)| one.overlaps(other))
}
