//! Checks the names in a catalog: that of its connector, and those of its properties.

use starburst_schema::codes::input::{SETTING_NOT_USABLE, WRONG_PROPERTY_VALUE};

use super::presto_settings;
use super::server_config::Setting;
use crate::failure::{Message, Violation};
use crate::nearest::{is_one_typo, nearest};
use crate::template::{Engine, property_types};

/// The connectors whose properties are in the table.
pub const CONNECTORS: [&str; 7] = ["hive", "hive-hadoop2", "iceberg", "delta", "delta_lake", "postgresql", "mysql"];
/// Prefixes of the properties of Trino's Hadoop file systems, which the table lacks.
const OF_HADOOP: [&str; 8] =
    ["hive.azure.", "hive.config.", "hive.cos.", "hive.dfs", "hive.fs.", "hive.gcs.", "hive.hdfs.", "hive.s3."];

/// Finds a misspelling of one of the [`CONNECTORS`]. Any other name may be that of another connector.
pub fn of_connector(engine: Engine, setting: &Setting, is_certain: bool) -> Option<Violation> {
    let name = setting.value.trim();
    // Only Trino trims the values that it loads.
    let instead = if engine.is_prestodb() && name != setting.value {
        "remove the space after the value".to_owned()
    } else if CONNECTORS.contains(&name) {
        return None;
    } else {
        let is_meant = |known: &&str| is_one_typo(name, known) || name.len() > 4 && known.starts_with(name);
        format!("use {}", CONNECTORS.into_iter().find(is_meant)?)
    };
    let problem = format!("{engine} has no connector of this name");
    Some(setting.violation(&WRONG_PROPERTY_VALUE, is_certain, &problem, Message::new(instead)))
}

/// Warns of a property that the table lacks. The table has neither every plugin of every release, nor the prefixes
/// with which connectors bind some classes.
pub fn of_property(engine: Engine, connector: &str, name: &str, setting: &Setting) -> Option<Violation> {
    let is_in_table = if engine.is_prestodb() {
        connector.starts_with("hive") || name.starts_with("connection-")
    } else {
        !OF_HADOOP.iter().any(|prefix| name.starts_with(prefix))
    };
    if !is_in_table
        || name.contains("http-client.")
        || presto_settings::is_only_in_trino(engine, name)
        || property_types::is_catalog_property(engine, name)
    {
        return None;
    }
    let near = nearest(name, property_types::catalog_names(engine));
    let instead = near.map_or_else(|| "check its name".to_owned(), |near| format!("use {near}"));
    let problem = "the connector may not have this property, and the engine refuses the catalog then";
    Some(setting.violation(&SETTING_NOT_USABLE, false, problem, Message::new(instead)))
}
