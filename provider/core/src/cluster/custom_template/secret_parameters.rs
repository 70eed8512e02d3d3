//! Which parameters of a template carry a secret: those that the program calls so, whatever the template says of them.

use std::collections::BTreeSet;

use starburst_schema::Field;
use starburst_schema::fields::of_parameter;
use starburst_schema::fields::stack as fields;

use super::names::Sources;
use crate::cluster::api::Prior;
use crate::cluster::inputs::effective::Inputs;
use crate::path::Path;
use crate::ports::{TemplateParameter, TemplateSummary};

/// Returns names of parameters that the program calls secret, whatever the template says of them. One that it called so
/// before stays secret until its value is written openly: the stack may still have the old one.
#[must_use]
pub fn called_secret(summary: &TemplateSummary, prior: Option<&Prior>, inputs: &Inputs) -> BTreeSet<String> {
    let sources = Sources::of(summary, inputs);
    let before = prior.map(|prior| prior.record.secret_parameters.clone()).unwrap_or_default();
    let under = |field: &Field, name: &str| !inputs.at(&Path::from(field).key(name)).is_null();
    let by_input = |field: &Field| field.is_secret() && inputs.is_written(field);
    let is_secret = |parameter: &&TemplateParameter| {
        under(&fields::TEMPLATE_SECRET_PARAMETERS, &parameter.name)
            || sources.get(parameter).iter().filter_map(|name| of_parameter(name)).any(by_input)
            || before.contains(&parameter.name) && !under(&fields::TEMPLATE_PARAMETERS, &parameter.name)
    };
    summary.parameters.iter().filter(is_secret).map(|parameter| parameter.name.clone()).collect()
}
