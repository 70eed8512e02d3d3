//! The names, types and bounds of the engines' properties, from `config_classes.txt`.
//!
//! Where the tested releases parse a value differently, the most lenient one counts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use starburst_schema::Role;

use super::Engine;
use crate::nearest::nearest;

const TABLE: &str = include_str!("config_classes.txt");
/// The server binds these properties with the name of each client in front.
const HTTP_CLIENT: &str = "http-client.";
/// The HTTP clients of the tested releases. Source: the calls of `bindHttpClient` in their servers' modules.
const CLIENTS_OF_TRINO: &str = "announcer catalog-prune discovery dynamic exchange failure-detector jwk memory-manager \
                                node-manager oauth2-jwk scheduler worker-info";
const CLIENTS_OF_PRESTODB: &str = "discovery dynamic event exchange failure-detector memoryManager \
                                   native-function-registry node-manager oauth2-jwk resourceManager scheduler \
                                   workerInfo";
/// How the other properties start that the server binds with a prefix: those of discovery and of Thrift.
const PREFIXED: [&str; 4] = ["db.location", "pool", "store.", "thrift."];
const NO_BREAK_SPACE: char = '\u{a0}';
const SIZE_UNITS: [&str; 7] = ["B", "kB", "MB", "GB", "TB", "PB", "EB"];
/// Each unit, and its seconds.
const TIME_UNITS: [(&str, f64); 7] =
    [("ns", 1e-9), ("us", 1e-6), ("ms", 1e-3), ("s", 1.0), ("m", 60.0), ("h", 3600.0), ("d", 86_400.0)];

/// The file that a property belongs in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    /// `config.properties`.
    Server,
    /// A catalog of Hive, Iceberg, Delta Lake, PostgreSQL or MySQL.
    Catalog,
}

/// A value that does not have the type of its property.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WrongValue {
    /// The values that the property takes, as in "must be …".
    pub expected: String,
    /// The value that was probably meant.
    pub suggestion: Option<String>,
    /// Whether this release is known to refuse the value.
    pub is_refused: bool,
}

/// One line of the table.
struct Row {
    kind: &'static str,
    releases: &'static str,
    value_type: &'static str,
    /// Bounds or choices.
    argument: &'static str,
}

impl Row {
    fn is_of(&self, engine: Engine) -> bool {
        self.releases.split(',').any(|name| engine_of(name) == engine)
    }

    fn number(&self, text: &str) -> Option<f64> {
        match self.value_type {
            "int" | "power-of-two" => text.parse::<i32>().ok().map(f64::from),
            "long" => text.parse::<i64>().ok().map(|number| number as f64),
            "double" => text.trim().trim_end_matches(['d', 'D', 'f', 'F']).parse().ok(),
            "size" => bytes(text),
            _ => seconds(text),
        }
    }

    fn accepts(&self, engine: Engine, value: &str) -> bool {
        match self.value_type {
            "text" => true,
            // Java trims no such space.
            _ if value.contains(NO_BREAK_SPACE) => false,
            "boolean" => ["true", "false"].iter().any(|word| value.eq_ignore_ascii_case(word)),
            "choice" => {
                let name = if engine.is_prestodb() { value.to_owned() } else { value.replace('-', "_") };
                self.argument.split(',').any(|choice| choice.eq_ignore_ascii_case(&name))
            }
            "threads" => match value.strip_suffix('C') {
                Some(factor) => factor.trim().parse::<f64>().is_ok(),
                None => value.parse::<i32>().is_ok(),
            },
            "heap" => bytes(value).is_some() || share_of_heap(value).is_some_and(|share| (0.0..=1.0).contains(&share)),
            _ => self.number(value).is_some_and(|number| {
                let (min, max) = self.argument.split_once("..").unwrap_or_default();
                self.number(min).is_none_or(|min| number >= min)
                    && self.number(max).is_none_or(|max| number <= max)
                    && (self.value_type != "power-of-two" || value.parse().is_ok_and(u32::is_power_of_two))
            }),
        }
    }

    fn expected(&self) -> String {
        let name = match self.value_type {
            "boolean" => return "true or false".to_owned(),
            "choice" => return format!("one of {}", self.argument.replace(',', ", ")),
            "threads" => return "a number of threads, or a number for each vCPU such as 2C".to_owned(),
            "heap" => return "a size such as 4GB, or a share of the heap such as 30%".to_owned(),
            "int" | "long" => "a whole number",
            "power-of-two" => "a power of two",
            "double" => "a number",
            "size" => "a size in B, kB, MB, GB, TB or PB",
            _ => "a duration in ns, us, ms, s, m, h or d",
        };
        let most = if self.value_type == "int" { "2147483647" } else { "" };
        match self.argument.split_once("..").unwrap_or_default() {
            ("", "") if most.is_empty() => name.to_owned(),
            (min, "") if most.is_empty() => format!("{name}, at least {min}"),
            ("", max) => format!("{name}, at most {}", if max.is_empty() { most } else { max }),
            (min, max) => format!("{name}, from {min} to {}", if max.is_empty() { most } else { max }),
        }
    }

    /// Returns a value that differs only in its spelling.
    fn suggestion(&self, engine: Engine, value: &str) -> Option<String> {
        let (number, unit) = split_unit(value.trim());
        let corrected = match self.value_type {
            "choice" => nearest(value, self.argument.split(','))?.to_owned(),
            "size" | "heap" => {
                let letter = unit.chars().next()?;
                let same =
                    SIZE_UNITS.iter().find(|own| own.starts_with(|first: char| first.eq_ignore_ascii_case(&letter)));
                format!("{number}{}", same?)
            }
            "duration" => {
                let words = [("mil", "ms"), ("sec", "s"), ("min", "m"), ("h", "h"), ("d", "d")];
                format!("{number}{}", words.iter().find(|(start, _)| unit.to_lowercase().starts_with(start))?.1)
            }
            _ => return None,
        };
        self.accepts(engine, &corrected).then_some(corrected)
    }
}

/// Checks the value of a property. Returns `None` if it is right, or if the property's type is not known.
#[must_use]
pub fn check(engine: Engine, scope: Scope, name: &str, value: &str) -> Option<WrongValue> {
    // The engine replaces references to the environment and to secrets first.
    if value.contains("${") {
        return None;
    }
    // Only Trino trims the values that it loads.
    let value = if engine.is_prestodb() {
        value
    } else {
        value.trim_matches(|one: char| one.is_whitespace() && one != NO_BREAK_SPACE)
    };
    let kind = if scope == Scope::Server { "server" } else { "catalog" };
    let unprefixed = http_client(name).and_then(|at| name.get(at..)).filter(|_| scope == Scope::Server);
    let known = Vec::from_iter(rows(kind, name).chain(rows(kind, unprefixed.unwrap_or_default())));
    let of = |releases: &[Engine]| {
        Vec::from_iter(known.iter().copied().filter(|row| releases.iter().any(|release| row.is_of(*release))))
    };
    let compared = neighbours(engine);
    let is_certain = !compared.is_empty() && compared.iter().all(|release| !of(&[*release]).is_empty());
    let rows = if is_certain { of(&compared) } else { of(&Vec::from_iter(tested(engine))) };
    let row = rows.last().filter(|_| !rows.iter().any(|row| row.accepts(engine, value)))?;
    // PrestoDB reads anything but `true` as false.
    let is_lenient = engine.is_prestodb() && rows.iter().any(|row| row.value_type == "boolean");
    Some(WrongValue {
        expected: row.expected(),
        suggestion: row.suggestion(engine, value),
        is_refused: is_certain && !is_lenient,
    })
}

/// Returns whether the table was made from this release.
#[must_use]
pub fn is_tested(engine: Engine) -> bool {
    TESTED.contains(&engine)
}

/// Returns whether the table was made from this release, or from an older and a newer one.
#[must_use]
pub fn is_covered(engine: Engine) -> bool {
    !neighbours(engine).is_empty()
}

/// Returns the properties of a scope in this release, or in the tested ones before and after it.
pub fn names(engine: Engine, scope: Scope) -> impl Iterator<Item = &'static str> {
    let (kind, compared) = (if scope == Scope::Server { "server" } else { "catalog" }, neighbours(engine));
    let has = move |row: &Row| row.kind == kind && compared.iter().any(|release| row.is_of(*release));
    ROWS.iter().filter(move |(_, rows)| rows.iter().any(&has)).map(|(name, _)| *name)
}

/// Returns the properties of catalogs in any tested release of this engine. Not every release had every plugin.
pub fn catalog_names(engine: Engine) -> impl Iterator<Item = &'static str> {
    let releases = Vec::from_iter(tested(engine));
    let has = move |row: &Row| row.kind == "catalog" && releases.iter().any(|release| row.is_of(*release));
    ROWS.iter().filter(move |(_, rows)| rows.iter().any(&has)).map(|(name, _)| *name)
}

/// Returns whether a name is one of the [`catalog_names`].
#[must_use]
pub fn is_catalog_property(engine: Engine, name: &str) -> bool {
    rows("catalog", name).any(|row| tested(engine).any(|release| row.is_of(release)))
}

/// Returns whether the server may have a property. Some classes are bound with a prefix, which the table lacks.
#[must_use]
pub fn is_server_property(engine: Engine, name: &str) -> bool {
    if let Some((client, rest)) = name.split_once(HTTP_CLIENT) {
        let is_client = client.strip_suffix('.').is_some_and(|client| clients(engine).any(|known| known == client));
        return is_client && is_listed(engine, &format!("{HTTP_CLIENT}{rest}"));
    }
    let prefixed = endings(name).filter(|ending| PREFIXED.iter().any(|start| ending.starts_with(start)));
    std::iter::once(name).chain(prefixed).any(|one| is_listed(engine, one))
}

/// Returns the server's property that an unknown name probably stands for.
#[must_use]
pub fn meant_server_property(engine: Engine, name: &str) -> Option<String> {
    let known = names(engine, Scope::Server);
    if let Some((client, rest)) = name.split_once(HTTP_CLIENT) {
        let client = nearest(client.trim_end_matches('.'), clients(engine)).unwrap_or("exchange");
        let rest = nearest(rest, known.filter_map(|one| one.strip_prefix(HTTP_CLIENT)))?;
        return Some(format!("{client}.{HTTP_CLIENT}{rest}"));
    }
    let without_prefix = endings(name).find(|ending| is_listed(engine, ending)).map(str::to_owned);
    without_prefix.or_else(|| nearest(name, known.filter(|one| !one.starts_with(HTTP_CLIENT))).map(str::to_owned))
}

fn is_listed(engine: Engine, name: &str) -> bool {
    let compared = neighbours(engine);
    rows("server", name).any(|row| compared.iter().any(|release| row.is_of(*release)))
}

/// Returns what follows each dot of a name.
fn endings(name: &str) -> impl Iterator<Item = &str> {
    name.match_indices('.').filter_map(move |(at, _)| name.get(at + 1..))
}

fn clients(engine: Engine) -> impl Iterator<Item = &'static str> {
    let all = if engine.is_prestodb() { CLIENTS_OF_PRESTODB } else { CLIENTS_OF_TRINO };
    all.split(' ')
}

/// Returns the role that takes a property, if the other one does not start with it.
#[must_use]
pub fn only_role(engine: Engine, name: &str) -> Option<Role> {
    let pattern = http_client(name).map(|at| format!("{}{HTTP_CLIENT}*", name.get(..at).unwrap_or_default()));
    let (name, compared) = (pattern.as_deref().unwrap_or(name), neighbours(engine));
    let is_listed = |kind| compared.iter().all(|release| rows(kind, name).any(|row| row.is_of(*release)));
    let roles = [("coordinator", Role::Coordinator), ("worker", Role::Worker)];
    roles.into_iter().find(|(kind, _)| !compared.is_empty() && is_listed(*kind)).map(|(_, role)| role)
}

/// Parses a size such as `1.5GB`. Source: Airlift, `DataSize.valueOf`.
#[must_use]
pub fn bytes(text: &str) -> Option<f64> {
    let (number, unit) = split_unit(text.trim());
    let (power, _) = (0..).zip(SIZE_UNITS).find(|(_, own)| *own == unit)?;
    Some(amount(number)? * 1024_f64.powi(power))
}

/// Parses a percentage such as `30%` into a fraction. Source: Trino, `HeapSizeParser`.
#[must_use]
pub fn share_of_heap(text: &str) -> Option<f64> {
    Some(text.trim().strip_suffix('%')?.trim().parse::<f64>().ok()? / 100.0)
}

/// Returns where the name of an HTTP client's property starts. Messages repeat the whole name, so it must be plain.
fn http_client(name: &str) -> Option<usize> {
    name.find(HTTP_CLIENT).filter(|_| name.bytes().all(|byte| byte.is_ascii_graphic()))
}

pub(super) fn seconds(text: &str) -> Option<f64> {
    let (number, unit) = split_unit(text.trim());
    Some(amount(number)? * TIME_UNITS.iter().find(|(own, _)| *own == unit)?.1)
}

fn amount(text: &str) -> Option<f64> {
    text.parse().ok().filter(|number| *number >= 0.0)
}

fn split_unit(text: &str) -> (&str, &str) {
    let number = text.trim_end_matches(|character: char| character.is_ascii_alphabetic());
    (number.trim_end(), text.get(number.len()..).unwrap_or_default())
}

static ROWS: LazyLock<BTreeMap<&str, Vec<Row>>> = LazyLock::new(|| {
    let mut all: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for line in TABLE.lines().filter(|line| !line.starts_with('#') && !line.starts_with("gone ")) {
        let mut columns = line.split(' ');
        let [kind, releases, name, value_type, argument] = [(); 5].map(|()| columns.next().unwrap_or_default());
        all.entry(name).or_default().push(Row { kind, releases, value_type, argument });
    }
    all
});

/// The releases in the table, oldest first for each engine.
static TESTED: LazyLock<Vec<Engine>> = LazyLock::new(|| {
    let names = BTreeSet::from_iter(ROWS.values().flatten().flat_map(|row| row.releases.split(',')));
    names.into_iter().map(engine_of).collect()
});

fn rows(kind: &'static str, name: &str) -> impl Iterator<Item = &'static Row> + use<> {
    ROWS.get(name).into_iter().flatten().filter(move |row| row.kind == kind)
}

fn engine_of(release: &str) -> Engine {
    let number = |text: &str| text.parse().unwrap_or_default();
    release.strip_prefix("0.").map_or_else(|| Engine::trino(number(release)), |rest| Engine::prestodb(number(rest)))
}

fn tested(engine: Engine) -> impl Iterator<Item = Engine> {
    TESTED.iter().copied().filter(move |one| one.distribution() == engine.distribution())
}

/// Returns this release if it was tested, or else the tested ones before and after it. Empty if there are not both.
fn neighbours(engine: Engine) -> Vec<Engine> {
    let before = tested(engine).filter(|one| one.release() <= engine.release()).last();
    let after = tested(engine).find(|one| one.release() >= engine.release());
    before.zip(after).map(|(before, after)| vec![before, after]).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of_server(engine: Engine, name: &str, value: &str) -> Option<WrongValue> {
        check(engine, Scope::Server, name, value)
    }

    #[test]
    fn only_a_covered_release_is_known_to_refuse() {
        for (release, is_refused) in [(435, false), (476, true), (480, true), (483, true), (490, false)] {
            let wrong = of_server(Engine::trino(release), "query.max-length", "many");
            assert_eq!(wrong.map(|wrong| wrong.is_refused), Some(is_refused), "{release}");
        }
    }

    #[test]
    fn another_spelling_gets_a_suggestion() {
        for (name, value, meant) in [
            ("query.max-memory", "4gb", "4GB"),
            ("query.max-memory-per-node", "512 MiB", "512MB"),
            ("query.max-run-time", "5 minutes", "5m"),
            ("exchange.http-client.idle-timeout", "30sec", "30s"),
            ("join-distribution-type", "AUTOMATIC.", "AUTOMATIC"),
        ] {
            let wrong = of_server(Engine::trino(483), name, value);
            assert_eq!(wrong.and_then(|wrong| wrong.suggestion).as_deref(), Some(meant), "{name}");
        }
    }

    #[test]
    fn only_real_prefixes_are_accepted() {
        let (trino, prestodb) = (Engine::trino(483), Engine::prestodb(287));
        for (engine, name, meant) in [
            (trino, "query.retry-policy", "retry-policy"),
            (trino, "optimizer.join-distribution-type", "join-distribution-type"),
            (trino, "exchnage.http-client.idle-timeout", "exchange.http-client.idle-timeout"),
            (trino, "http-client.request-timeout", "exchange.http-client.request-timeout"),
            (trino, "memoryManager.http-client.idle-timeuot", "memory-manager.http-client.idle-timeout"),
            (prestodb, "hive.scale-writers", "scale-writers"),
        ] {
            assert!(!is_server_property(engine, name) && is_server_property(engine, meant), "{name}");
            assert_eq!(meant_server_property(engine, name).as_deref(), Some(meant));
        }
        assert!(is_server_property(Engine::trino(476), "dynamic.store.gc-interval"));
        assert!(is_server_property(prestodb, "discovery.presto.pool"));
    }

    #[test]
    fn every_client_of_one_role_is_known() {
        for (name, rows) in ROWS.iter() {
            let Some(client) = name.strip_suffix(".http-client.*") else { continue };
            for release in rows.iter().flat_map(|row| row.releases.split(',')) {
                assert!(clients(engine_of(release)).any(|known| known == client), "{name}");
            }
        }
    }

    #[test]
    fn every_bound_has_the_type_of_its_property() {
        for (name, rows) in ROWS.iter() {
            for row in rows {
                let bounds = row.argument.split_once("..").into_iter().flat_map(<[&str; 2]>::from);
                assert!(bounds.filter(|bound| !bound.is_empty()).all(|bound| row.number(bound).is_some()), "{name}");
            }
        }
    }
}
