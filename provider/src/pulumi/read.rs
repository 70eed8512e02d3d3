//! Read: refresh, import and lookup.

use std::time::Duration;

use starburst_core::cluster;
use starburst_core::cluster::Inputs;
use starburst_core::cluster::inputs::marks;
use starburst_core::failure::{Failure, FailureKind, Message};
use starburst_core::path::Path;
use starburst_core::time::Millis;
use starburst_core::value::Value;
use starburst_schema::codes::observe::TIMED_OUT;
use starburst_schema::{Clients, FIELDS};
use tonic::Status;

use super::apply::timeout;

use super::decode::decode;
use super::encode::{Unknowns, encode};
use super::provider::{Operation, Provider, known_type};
use super::views::{OwnerOutcome, Views};
use super::wire::{ReadRequest, ReadResponse};
use super::{errors, import};
use crate::session::take_region;

/// Reads the live cluster. If it no longer exists, the response has an empty ID and no inputs or outputs.
pub async fn read(provider: &Provider, request: ReadRequest) -> Result<ReadResponse, Status> {
    known_type(&request.r#type, &request.urn)?;
    let mut stored = import::prior(&request.id, request.inputs.as_ref(), request.properties.as_ref())?;
    // A lookup has only the ID and the program's arguments, which may include the region.
    let mut written = Inputs::from(decode(request.inputs.as_ref())?);
    match &stored {
        Some(stored) => written.clone_from(&stored.latest.inputs),
        None => take_region(&mut written, &provider.session.inputs_of_id(&request.id).await),
    }
    let operation = provider.operation_in(&request.urn, &written).await.map_err(|failure| errors::status(&failure))?;
    if let Some(stored) = &stored {
        stored.all_inputs().for_each(|inputs| operation.hide_secrets_of(inputs));
    }
    let Operation { connection, cancelled, mut progress, .. } = operation;
    let views = provider.views(&request.resource_status_address, &request.resource_status_token, request.old_views);
    progress.show(Views::of(&request.urn, views));
    let ports = connection.ports(&cancelled, &progress);
    let reading = async {
        match &mut stored {
            // The stack does not show all inputs, such as secrets, so its status decides which ones it has.
            Some(stored) => stored.read_status(ports).await?,
            None => cluster::guard::import(ports, connection.settings()).await?,
        }
        cluster::read(ports, connection.settings(), &request.id, stored.as_ref().map(|stored| &stored.latest)).await
    };
    let mut found = match timeout(request.timeout) {
        Some(Millis(limit)) => {
            tokio::time::timeout(Duration::from_millis(limit), reading).await.unwrap_or_else(|_| Err(out_of_time()))
        }
        None => reading.await,
    };
    if let Ok(Some(found)) = &mut found {
        take_region(&mut found.inputs, &written);
        for field in FIELDS.iter().filter(|field| field.clients == Clients::TerraformOnly) {
            found.inputs.set(field, Value::Null);
            found.outputs.put(&Path::from(*field), Value::Null);
        }
        marks::mark(&written, &mut found.inputs);
        marks::mark(&written, &mut found.outputs);
        provider.mark_secrets(&mut found.outputs);
        found.notes.iter().for_each(|note| progress.info(note));
    }
    progress.close(matches!(found, Ok(None)).then_some(OwnerOutcome::Deleted)).await;
    let has_keys = provider.session.has_keys();
    Ok(match found.map_err(|failure| errors::without_program(failure, has_keys, "refresh"))? {
        None => ReadResponse::default(),
        // A partial failure makes the engine update the cluster even if the program is unchanged.
        Some(found) if found.unfinished.is_some() => return Err(errors::unfinished(&found)),
        Some(found) => ReadResponse {
            refresh_before_update: cluster::is_wanted_before_updates(&found.inputs),
            id: found.id,
            properties: Some(encode(&found.outputs, Unknowns::LeftOut)),
            inputs: Some(encode(&found.inputs, Unknowns::LeftOut)),
        },
    })
}

fn out_of_time() -> Failure {
    Failure::new(
        FailureKind::TimedOut,
        &TIMED_OUT,
        Message::new("the cluster was not read within `customTimeouts.read`"),
    )
}
