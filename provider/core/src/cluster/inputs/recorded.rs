//! The inputs that a request records in the bundled template's metadata, so that an import can recover them.

use serde_json::{Map, Value as Json};
use starburst_schema::fields::{self, ec2, hive_metastore, presto, stack};
use starburst_schema::{Effect, FIELDS, Field};

use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::marks;
use crate::cluster::inputs::parameters::plain_json;
use crate::path::Path;

/// The key of the list of those [`PINNABLE`] inputs that the program sets.
pub const PINNED: &str = "pinned";
/// Inputs whose parameters do not show whether the program or the plugin chose the value.
pub static PINNABLE: [&Field; 4] =
    [&ec2::IMAGE_ID, &ec2::WORKER_IMAGE_ID, &presto::VERSION, &hive_metastore::INSTANCE_TYPE];
/// Inputs that DescribeStacks returns.
static DESCRIBED: [&Field; 6] = [
    &stack::NAME,
    &stack::TAGS,
    &stack::ROLE_ARN,
    &stack::NOTIFICATION_ARNS,
    &stack::TERMINATION_PROTECTION,
    &fields::REGION,
];

/// Returns the inputs that the stack does not otherwise store, by path. Secrets are left out.
#[must_use]
pub fn settings(inputs: &Inputs) -> Json {
    let is_recorded = |field: &Field| {
        let selects_template = field.path.starts_with(stack::TEMPLATE_PREFIX) && field.effect != Effect::Operational;
        field.parameter.is_none()
            && !field.is_secret()
            && DESCRIBED.iter().all(|described| described.path != field.path)
            && (!selects_template || field.path == stack::TEMPLATE_VERSION.path)
            && !marks::is_marked(inputs, &Path::from(field))
    };
    let value = |field: &&Field| Some((field.path.to_owned(), plain_json(inputs.written(field))?));
    let mut recorded = Map::from_iter(FIELDS.iter().filter(|field| is_recorded(field)).filter_map(value));
    let pinned = Vec::from_iter(PINNABLE.iter().filter(|field| inputs.is_written(field)).map(|field| field.path));
    if !pinned.is_empty() {
        recorded.insert(PINNED.to_owned(), pinned.into());
    }
    Json::Object(recorded)
}
