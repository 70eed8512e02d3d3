//! Finds the secrets and files that a new cluster would lack, because they are deleted with the old one.

use starburst_schema::Field;
use starburst_schema::codes::refused::LOST_IN_REPLACEMENT;
use starburst_schema::fields::{alluxio, s3};

use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::parameters::secret_arn_of;
use crate::cluster::request::assets::named_uploads;
use crate::failure::{Failure, Message, Violation};
use crate::path::Path;
use crate::ports::{Ports, Stack};
use crate::stack::diagnosis::call_failure::from_call;
use crate::template::NODE_SECRETS;

/// The lines of [`NODE_SECRETS`]. A new cluster without any other secret of the old one fails validation.
static OPTIONAL_SECRETS: [&Field; 3] = [&s3::ACCESS_KEY, &s3::SECRET_KEY, &alluxio::SECRET_PROPERTIES];

/// Returns an error for each input that names an upload which the delete would remove.
pub fn lost_uploads(before: &Inputs, inputs: &Inputs) -> Vec<Violation> {
    let kept = named_uploads(before, before);
    let lost = named_uploads(inputs, before).into_iter().filter(|(_, key)| kept.iter().all(|(_, one)| one != key));
    let error = |(field, _): (&Field, _)| {
        let message = Message::new("this upload is deleted with the old cluster");
        let instead = Message::new("use the local file, or a copy of the object in another folder");
        Violation::error(&LOST_IN_REPLACEMENT, Path::from(field), message, instead)
    };
    lost.map(error).collect()
}

/// Returns an error for each secret of the stack that neither the old nor the new inputs show, as after an import.
///
/// # Errors
/// An AWS call failed.
pub async fn lost_secrets(
    ports: Ports<'_>,
    stack: &Stack,
    before: &Inputs,
    inputs: &Inputs,
) -> Result<Vec<Violation>, Failure> {
    let is_shown = |field: &Field| {
        let mut forms = secret_arn_of(field).into_iter().chain([field]);
        forms.any(|form| !before.is_absent(form) || !inputs.is_absent(form))
    };
    if OPTIONAL_SECRETS.into_iter().all(is_shown) || inputs.uses_custom_template() {
        return Ok(Vec::new());
    }
    let resources = ports.cloud_formation.stack_resources(&stack.id).await.map_err(|error| from_call(&error))?;
    let Some(secret) = resources.iter().find(|resource| resource.logical_id == NODE_SECRETS) else {
        return Ok(Vec::new());
    };
    let lines = ports.secrets.value(&secret.physical_id).await.map_err(|error| from_call(&error))?.unwrap_or_default();
    let lost =
        OPTIONAL_SECRETS.into_iter().zip(lines.lines()).filter(|(field, line)| !line.is_empty() && !is_shown(field));
    let error = |(field, _): (&Field, &str)| {
        let message = Message::new(format!("only the old cluster has this secret, in {}", secret.physical_id));
        let instead = Message::new("set it in the program; to do without it, destroy the cluster first");
        Violation::error(&LOST_IN_REPLACEMENT, Path::from(field), message, instead)
    };
    Ok(lost.map(error).collect())
}
