//! Rejects values that are too long for their parameter in the bundled template. A custom template has its own limits,
//! which CloudFormation checks.

use starburst_schema::codes::input::TOO_LONG;
use starburst_schema::{FIELDS, Field, MAX_PARAMETER_BYTES, Parameter, ParameterEncoding};

use super::{Rule, View, Violations};
use crate::cluster::inputs::long_lists;
use crate::cluster::inputs::parameters;
use crate::failure::Message;
use crate::path::Path;
use crate::template::MAX_LIST_BYTES;

pub static RULES: &[Rule] = &[too_long];

/// Returns the maximum size of this field's value. The per-field limits keep user data within its size limit.
pub fn max_bytes(view: &View<'_>, field: &Field) -> usize {
    if view.has_bundled_template() && long_lists::can_be_long(field) {
        MAX_LIST_BYTES
    } else if view.has_bundled_template() {
        field.longest()
    } else {
        MAX_PARAMETER_BYTES
    }
}

/// Lists are measured as sent, joined by commas. Skips maps, which have their own rule, local files, which are sent as
/// the URI of their upload, and values that already have an error.
fn too_long(view: &View<'_>, found: &mut Violations) {
    for field in FIELDS {
        let own_rule = |parameter: Parameter| parameter.encoding == ParameterEncoding::KeyValues;
        if field.parameter.is_none_or(own_rule) || view.is_local(field) {
            continue;
        }
        let Some(bytes) = parameters::encode(field, &view.value(field)).map(|text| text.len()) else { continue };
        let (path, limit) = (Path::from(*field), max_bytes(view, field));
        if bytes > limit && !found.paths().any(|reported| *reported == path) {
            let message = Message::new(format!("the value has {bytes} bytes, but the limit is {limit}"));
            found.error_at(&TOO_LONG, path, message, Message::new("use a shorter value"));
        }
    }
}
