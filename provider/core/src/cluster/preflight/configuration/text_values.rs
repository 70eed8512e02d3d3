//! Checks the properties that the configuration classes take as text, but that have a format.

use chrono_tz::Tz;
use starburst_schema::codes::input::WRONG_PROPERTY_VALUE;

use super::server_config::ServerConfig;
use crate::failure::{Message, Violation};
use crate::template::Engine;

/// A property, whether an engine takes a value, and what it expects.
type Format = (&'static str, fn(Engine, &str) -> bool, &'static str);

/// Source: `CoordinatorModule` and `SqlEnvironmentConfig` of both engines, and Airlift's `NodeConfig`.
const FORMATS: [Format; 4] = [
    ("query.execution-policy", is_execution_policy, "phased or all-at-once, or queries fail"),
    ("sql.forced-session-time-zone", is_time_zone, "a zone such as Europe/Berlin or +01:00, or nodes do not start"),
    ("sql.path", is_path, "a list of CATALOG.SCHEMA, or nodes do not start"),
    ("node.pool", |_, name| is_node_name(name), "of the form [a-z0-9][_a-z0-9]*, or nodes do not start"),
];

/// Returns warnings, because no test compares these formats with the engines.
pub fn violations(config: &ServerConfig) -> Vec<Violation> {
    let violation = |(name, is_valid, expected): Format| {
        let setting = config.get(name).filter(|one| !one.value.contains("${"))?;
        let problem = format!("{name} must be {expected}");
        (!is_valid(config.engine, setting.value.trim()))
            .then(|| setting.violation(&WRONG_PROPERTY_VALUE, false, &problem, Message::default()))
    };
    FORMATS.into_iter().filter_map(violation).collect()
}

/// Returns whether a name suits `node.environment` and `node.pool`.
pub fn is_node_name(name: &str) -> bool {
    let is_plain = |character: char| character.is_ascii_lowercase() || character.is_ascii_digit();
    name.starts_with(is_plain) && name.chars().all(|one| is_plain(one) || one == '_')
}

fn is_execution_policy(engine: Engine, name: &str) -> bool {
    ["phased", "all-at-once"].contains(&name) || engine.is_prestodb() && name == "adaptive"
}

/// Offsets have many spellings, so anything with a digit passes.
fn is_time_zone(_: Engine, name: &str) -> bool {
    let mut known = chrono_tz::TZ_VARIANTS.into_iter().map(Tz::name).chain(["Z", "UT"]);
    name.contains(|character: char| character.is_ascii_digit()) || known.any(|zone| zone.eq_ignore_ascii_case(name))
}

/// A quoted name can contain dots.
fn is_path(_: Engine, path: &str) -> bool {
    path.contains('"') || path.split(',').all(|element| element.matches('.').count() <= 1)
}
