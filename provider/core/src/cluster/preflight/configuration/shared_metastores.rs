//! Catalogs on one metastore show the same schemas and views, and those of one connector also the same tables. Trino's
//! rules know only a catalog's name. So a grant must not reach, through one catalog, what the program gives to others
//! through another.

use std::collections::BTreeMap;

use starburst_schema::codes::input::GRANT_REACHES_FURTHER;
use starburst_schema::format::{Name, overlap, parse_tables};

use crate::cluster::inputs::access::{ANY_USER, Grant, Grantee, grants};
use crate::cluster::inputs::metastores::{self, Account, Metastore, Storage};
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::failure::{Failure, Message};
use crate::ports::Ports;
use crate::stack::diagnosis::call_failure::from_call;

struct Parsed<'a> {
    grant: Grant<'a>,
    grantee: Grantee<'a>,
    names: [Name; 3],
    /// A stronger grant includes what a weaker one allows.
    strength: Option<usize>,
}

type Catalog<'a> = (&'a String, &'a Storage);

/// Refuses each grant that reaches what another one gives to someone else.
///
/// # Errors
/// The cluster's account could not be read.
pub async fn rules(ports: Ports<'_>, case: &Case<'_>, found: &mut Violations) -> Result<(), Failure> {
    let all = Vec::from_iter(grants(case.inputs).filter_map(parsed));
    if all.is_empty() {
        return Ok(());
    }
    let catalogs = metastores::of_catalogs(case.inputs);
    let names_account = catalogs.values().any(|one| matches!(one.metastore, Metastore::Glue(_, Account::Named(_))));
    let account = if names_account {
        ports.identity.caller().await.map_err(|error| from_call(&error))?.account
    } else {
        String::new()
    };
    let share = |one: &Storage, other: &Storage| one.metastore.may_be(&other.metastore, &case.region, &account);
    grants_stay_apart(&all, &catalogs, &share, found);
    Ok(())
}

fn parsed(grant: Grant<'_>) -> Option<Parsed<'_>> {
    let strength = ["read", "share", "write"].into_iter().position(|allow| grant.text("allow") == Some(allow));
    Some(Parsed { grant, grantee: grant.grantee()?, names: parse_tables(grant.text("tables")?)?, strength })
}

fn grants_stay_apart(
    all: &[Parsed<'_>],
    catalogs: &BTreeMap<String, Storage>,
    share: &dyn Fn(&Storage, &Storage) -> bool,
    found: &mut Violations,
) {
    let mut covered = BTreeMap::<&Name, Vec<Catalog<'_>>>::new();
    let mut by_schema = BTreeMap::<Option<&str>, BTreeMap<&Name, Vec<&Parsed<'_>>>>::new();
    let mut by_grantee = BTreeMap::<Grantee<'_>, Vec<&Parsed<'_>>>::new();
    for one in all {
        let name = &one.names[0];
        let own = covered.entry(name).or_insert_with(|| catalogs.iter().filter(|(one, _)| name.covers(one)).collect());
        if own.is_empty() {
            continue;
        }
        by_schema.entry(schema(one)).or_default().entry(name).or_default().push(one);
        by_grantee.entry(one.grantee).or_default().push(one);
    }
    let only =
        |name: &Name, not: &Name| Vec::from_iter(covered[name].iter().filter(|(one, _)| !not.covers(one)).copied());
    // The catalogs that only the first name covers, each with those on its metastore that only the second covers.
    let siblings = |name: &Name, other: &Name| {
        let theirs = only(other, name);
        let pairs = only(name, other).into_iter().flat_map(|own| theirs.iter().map(move |other| (own, *other)));
        Vec::from_iter(pairs.filter(|(own, other)| share(own.1, other.1)))
    };
    for one in all.iter().filter(|one| !covered[&one.names[0]].is_empty()) {
        let held = [one.grantee, Grantee::User(ANY_USER)].map(|grantee| by_grantee.get(&grantee));
        let is_granted = |catalog: &str, wanted: &Parsed<'_>| {
            let mut own = held.iter().flatten().copied().flatten();
            own.any(|own| own.names[0].covers(catalog) && own.strength >= one.strength && includes(own, one, wanted))
        };
        let schemas: Vec<_> = match schema(one) {
            Some(name) => [Some(name), None].iter().filter_map(|key| by_schema.get(key)).collect(),
            None => by_schema.values().collect(),
        };
        let mut elsewhere = schemas.into_iter().flatten().filter(|(name, _)| **name != &one.names[0]);
        let reached = elsewhere.find_map(|(name, grants)| {
            let is_near =
                |theirs: &&&Parsed<'_>| theirs.grantee != one.grantee && overlap(&one.names[1..], &theirs.names[1..]);
            let mut near = grants.iter().filter(is_near).peekable();
            near.peek()?;
            let mut pairs = siblings(&one.names[0], name);
            pairs.retain(|(own, other)| have_same_tables(own.1, other.1) || schema(one).is_none());
            near.find_map(|theirs| Some((*theirs, *pairs.iter().find(|(_, other)| !is_granted(other.0, theirs))?)))
        });
        if let Some((theirs, (own, other))) = reached {
            refuse(one, theirs, own, other, found);
        }
    }
}

fn refuse(one: &Parsed<'_>, theirs: &Parsed<'_>, own: Catalog<'_>, other: Catalog<'_>, found: &mut Violations) {
    let what = if have_same_tables(own.1, other.1) { "tables and views" } else { "views" };
    let message = format!("`{}` and `{}` share a metastore, so this grant also reaches the {what} of ", own.0, other.0);
    let instead =
        format!("name its own schemas, or let it apply to both catalogs, as in `*.{}.*`", one.names[1].text());
    let message = Message::new(message).path(&theirs.grant.own_path());
    found.error_at(&GRANT_REACHES_FURTHER, one.grant.path("tables"), message, Message::new(instead));
}

fn have_same_tables(one: &Storage, other: &Storage) -> bool {
    one.connector == other.connector || [one, other].iter().any(|storage| storage.connector == "lakehouse")
}

/// Returns the grant's only schema. A grant that names its schema is meant for all views in it.
fn schema<'a>(grant: &'a Parsed<'_>) -> Option<&'a str> {
    match &grant.names[1] {
        Name::Pattern(schema) if schema.contains('*') => None,
        name => Some(name.text()),
    }
}

/// Returns whether a grant has every schema and table that two others have in common.
fn includes(grant: &Parsed<'_>, one: &Parsed<'_>, other: &Parsed<'_>) -> bool {
    (1..3).all(|at| [one, other].iter().any(|narrow| grant.names[at].covers(narrow.names[at].text())))
}
