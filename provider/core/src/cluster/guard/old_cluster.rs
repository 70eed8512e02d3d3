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

/// The inputs that [`NODE_SECRETS`] stores. A new cluster without any other secret of the old one fails validation.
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

/// Returns an error if the stack has secrets that neither the old nor the new inputs show, as after an import.
///
/// # Errors
/// The stack's resources cannot be read.
pub async fn lost_secrets(
    ports: Ports<'_>,
    stack: &Stack,
    before: &Inputs,
    inputs: &Inputs,
) -> Result<Option<Violation>, Failure> {
    let is_shown = |field: &&Field| {
        let has_new_arn = secret_arn_of(field).is_some_and(|arn| before.is_absent(arn) && !inputs.is_absent(arn));
        !before.is_absent(field) || !inputs.is_absent(field) || has_new_arn
    };
    if OPTIONAL_SECRETS.iter().any(is_shown) || inputs.uses_custom_template() {
        return Ok(None);
    }
    let resources = ports.cloud_formation.stack_resources(&stack.id).await.map_err(|error| from_call(&error))?;
    Ok(resources.iter().find(|resource| resource.logical_id == NODE_SECRETS).map(|secret| {
        let message = Message::new(format!(
            "the old cluster has S3 keys or secret properties of Alluxio in {}, and the new one would have none",
            secret.physical_id
        ));
        let instead = Message::new("set the values that it has in ")
            .paths(&OPTIONAL_SECRETS.map(Path::from))
            .text("; to do without them, destroy the cluster first");
        Violation::error(&LOST_IN_REPLACEMENT, Path::root(), message, instead)
    }))
}
