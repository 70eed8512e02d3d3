//! GenerateResourceConfig: derives a minimal configuration from a stored state. Omits defaults, computed values,
//! outputs and secrets.

use starburst_core::cluster::inputs::effective::default_of;
use starburst_core::cluster::{CacheMode, Inputs, same};
use starburst_core::path::Path;
use starburst_core::value::Value;
use starburst_schema::fields::alluxio::MODE;
use starburst_schema::terraform::{Attribute, Mode, Part};

use super::values::encode::encode;
use super::values::shapes::CLUSTER;
use super::values::{diagnostics, tree};
use super::wire::generate_resource_config as wire;

pub fn generate(request: &wire::Request) -> wire::Response {
    match diagnostics::decoded(request.state.as_ref(), &CLUSTER) {
        Ok(state) => {
            let config =
                state.map(Inputs::from).map(|state| minimal_config(&CLUSTER, &state, state.uses_custom_template()));
            wire::Response { config: Some(encode(config.as_ref(), &CLUSTER)), diagnostics: Vec::new() }
        }
        Err(diagnostics) => wire::Response { config: None, diagnostics },
    }
}

fn minimal_config(attributes: &[Attribute], state: &Value, custom_template: bool) -> Value {
    let of = |attribute: &Attribute| {
        let value = state.at(&Path::root().key(&attribute.key));
        let kept = match attribute.role {
            Part::Section => {
                let section = minimal_config(attribute.children(), value, custom_template);
                let all_null = attribute.mode != Mode::Required && tree::is_all_null(&section);
                if all_null { Value::Null } else { section }
            }
            Part::Input(field) if field.is_secret() => Value::Null,
            // Keep the parameters of a custom template: the plugin would not choose the same values by itself.
            Part::Input(field) if custom_template && field.parameter.is_some() => value.clone(),
            // Without the input, this cluster would change its mode.
            Part::Input(field) if field.path == MODE.path && value.as_text() == Some(CacheMode::Embedded.name()) => {
                value.clone()
            }
            Part::Input(field) if field.computed && attribute.mode != Mode::Required => Value::Null,
            Part::Input(field) if same(field, value, &default_of(field)) => Value::Null,
            Part::Input(_) | Part::Timeouts | Part::Timeout => value.clone(),
            _ => Value::Null,
        };
        (attribute.key.clone(), kept)
    };
    Value::Map(attributes.iter().map(of).collect())
}
