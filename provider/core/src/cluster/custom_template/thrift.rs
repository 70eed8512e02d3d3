//! The address of a Hive metastore as one URI, `thrift://HOST:PORT`: the vendor's first templates and forks of them have a
//! parameter for it, where later ones have type, host and port. Knows no other parameter.

use starburst_schema::Field;
use starburst_schema::fields::hive_metastore as hive;

use super::names;
use crate::cluster::inputs::effective::Inputs;
use crate::ports::{TemplateParameter, TemplateSummary};
use crate::value::Value;

/// What such parameters are called. Source: the vendor's documentation of release 203; `atlanhq/presto-on-aws`.
const NAMES: &[&str] = &["HiveMetastoreURI", "HiveIPAddress"];
/// How the address begins.
const SCHEME: &str = "thrift://";
/// The port where none is written.
const PORT: i64 = 9083;

fn is_uri(parameter: &TemplateParameter) -> bool {
    let default = parameter.default.as_deref().unwrap_or_default();
    NAMES.contains(&parameter.name.as_str()) || default.starts_with(SCHEME)
}

/// Returns the text of a field's parameter: the whole address where the template has one parameter for it.
#[must_use]
pub fn whole(field: &Field, parameter: &TemplateParameter, inputs: &Inputs, text: &str) -> String {
    if field.path != hive::HOST.path || !is_uri(parameter) {
        return text.to_owned();
    }
    let port = inputs.integer(&hive::PORT).filter(|port| *port > 0).unwrap_or(PORT);
    format!("{SCHEME}{text}:{port}")
}

/// Returns whether what is written in a field is part of such an address; `None` for a template without one, and for
/// other fields.
#[must_use]
pub fn carries(summary: &TemplateSummary, inputs: &Inputs, field: &Field) -> Option<bool> {
    let host = hive::HOST.parameter.and_then(|parameter| names::target(summary, inputs, parameter.name));
    let part = [hive::TYPE.path, hive::HOST.path, hive::PORT.path].contains(&field.path);
    (part && host.is_some_and(is_uri)).then(|| inputs.is(&hive::TYPE, "external"))
}

/// Writes a live address into type, host and port; false for anything else.
pub fn put(parameter: &TemplateParameter, live: &str, inputs: &mut Inputs) -> bool {
    let address = live.strip_prefix(SCHEME).filter(|_| is_uri(parameter)).and_then(|rest| rest.rsplit_once(':'));
    let Some((host, port)) = address.and_then(|(host, port)| Some((host, port.parse::<i64>().ok()?))) else {
        return false;
    };
    let is_default = parameter.default.as_deref() == Some(live);
    let mut set = |field: &Field, value: Value| inputs.set(field, if is_default { Value::Null } else { value });
    set(&hive::TYPE, Value::text("external"));
    set(&hive::HOST, Value::text(host));
    set(&hive::PORT, if port == PORT { Value::Null } else { Value::integer(port) });
    true
}
