//! Create, update, delete, and the previews of the first two.

use starburst_core::cluster::{self, Applied, Context, FailedApply, Inputs, PreviewUse, Previewed, Prior};
use starburst_core::failure::{Client, Failure, FailureKind};
use starburst_core::time::Millis;
use starburst_core::value::Value;
use tonic::Status;

use super::check::in_words;
use super::decode::decode;
use super::encode::{Unknowns, encode};
use super::provider::{Operation, Provider, known_type};
use super::views::{Owner, Views};
use super::wire::{CreateRequest, CreateResponse, DeleteRequest, UpdateRequest, UpdateResponse};
use super::{errors, import};

/// Makes a cluster, or previews one.
pub async fn create(provider: &Provider, request: CreateRequest) -> Result<CreateResponse, Status> {
    known_type(&request.r#type, &request.urn)?;
    let inputs = Inputs::from(decode(request.properties.as_ref())?);
    let refresh_before_update = cluster::is_wanted_before_updates(&inputs);
    let mut operation =
        provider.operation_in(&request.urn, &inputs).await.map_err(|failure| errors::status(&failure))?;
    operation.hide_secrets_of(&inputs);
    if request.preview {
        operation.requester.replaces = provider.run().replaces(&request.urn);
        let mut outputs = preview(operation, None, &inputs, timeout(request.timeout)).await?;
        provider.mark_secrets(&mut outputs);
        let properties = Some(encode(&outputs, Unknowns::Kept));
        return Ok(CreateResponse { id: String::new(), properties, refresh_before_update });
    }
    let Operation { connection, cancelled, mut progress, requester } = operation;
    let views = provider.views(&request.resource_status_address, &request.resource_status_token, Vec::new());
    progress.show(Views::of(&request.urn, views));
    let ports = connection.ports(&cancelled, &progress);
    let context = Context::new(ports, &requester, connection.settings()).within(timeout(request.timeout));
    let mut made = cluster::create(context, &inputs).await;
    mark_secrets(provider, &mut made);
    if let Some(next) = cluster::next_step(&inputs, &ports.identity.region()).filter(|_| made.is_ok()) {
        progress.info(&next);
    }
    let owner = match &made {
        Ok(_) => Some(Owner::Stays),
        Err(failed) => failed.partial.is_some().then_some(Owner::Fails),
    };
    progress.close(owner).await;
    let made = made.map_err(|failed| errors::failed_apply(&failed))?;
    provider.run().created(&made.id);
    provider.run().claimed.extend(made.record.claimed.then(|| made.id.clone()));
    let properties = Some(encode(&made.outputs, Unknowns::LeftOut));
    Ok(CreateResponse { id: made.id, properties, refresh_before_update })
}

/// Changes a cluster, or previews the change.
pub async fn update(provider: &Provider, request: UpdateRequest) -> Result<UpdateResponse, Status> {
    known_type(&request.r#type, &request.urn)?;
    let prior = import::stored(&request.id, request.old_inputs.as_ref(), request.olds.as_ref())?;
    let inputs = Inputs::from(decode(request.news.as_ref())?);
    let refresh_before_update = cluster::is_wanted_before_updates(&inputs);
    let operation = provider.operation_in(&request.urn, &inputs).await.map_err(|failure| errors::status(&failure))?;
    operation.hide_secrets_of(&prior.inputs);
    operation.hide_secrets_of(&inputs);
    if request.preview {
        let mut outputs = preview(operation, Some(&prior), &inputs, timeout(request.timeout)).await?;
        provider.mark_secrets(&mut outputs);
        let properties = Some(encode(&outputs, Unknowns::Kept));
        return Ok(UpdateResponse { properties, refresh_before_update });
    }
    let Operation { connection, cancelled, mut progress, requester } = operation;
    let views = provider.views(&request.resource_status_address, &request.resource_status_token, request.old_views);
    progress.show(Views::of(&request.urn, views));
    let ports = connection.ports(&cancelled, &progress);
    let context = Context::new(ports, &requester, connection.settings()).within(timeout(request.timeout));
    let mut changed = cluster::update(context, &prior, &inputs).await;
    mark_secrets(provider, &mut changed);
    progress.close(Some(if changed.is_ok() { Owner::Stays } else { Owner::Fails })).await;
    let changed = changed.map_err(|failed| errors::failed_apply(&failed))?;
    provider.run().updated(&request.id);
    let properties = Some(encode(&changed.outputs, Unknowns::LeftOut));
    Ok(UpdateResponse { properties, refresh_before_update })
}

/// Marks the secrets in whatever the state gets of an apply.
fn mark_secrets(provider: &Provider, result: &mut Result<Applied, FailedApply>) {
    if let Ok(applied) | Err(FailedApply { partial: Some(applied), .. }) = result {
        provider.mark_secrets(&mut applied.outputs);
    }
}

/// Removes a cluster; one that is gone already is removed.
pub async fn delete(provider: &Provider, request: DeleteRequest) -> Result<(), Status> {
    known_type(&request.r#type, &request.urn)?;
    let prior = import::stored(&request.id, request.old_inputs.as_ref(), request.properties.as_ref())?;
    let mut operation =
        provider.operation_in(&request.urn, &prior.inputs).await.map_err(|failure| errors::status(&failure))?;
    operation.hide_secrets_of(&prior.inputs);
    let views = provider.views(&request.resource_status_address, &request.resource_status_token, request.old_views);
    operation.progress.show(Views::of(&request.urn, views));
    let unfinished = prior.is_under_way();
    // A state can hold a stack that nobody confirmed, after an import. A forced replacement then takes it over.
    let is_replaced_by_itself = provider.run().claimed.contains(&prior.id) && !prior.record.claimed;
    if is_replaced_by_itself || provider.run().keeps(&prior.id) || provider.run().took_over(&prior.id, unfinished) {
        operation.progress.warning(format!(
            "stack {} is not deleted: the state held it twice, and the program keeps the other entry",
            prior.id
        ));
        operation.progress.close(None).await;
        return Ok(());
    }
    let Operation { connection, cancelled, progress, requester } = operation;
    let ports = connection.ports(&cancelled, &progress);
    let context = Context::new(ports, &requester, connection.settings()).within(timeout(request.timeout));
    let removed = cluster::delete(context, &prior).await;
    let gone = matches!(&removed, Ok(_) | Err(Failure { kind: FailureKind::Gone, .. }));
    progress.close(gone.then_some(Owner::Goes)).await;
    match removed {
        Err(Failure { kind: FailureKind::Gone, .. }) => Ok(()),
        other => {
            let has_keys = provider.session.has_keys();
            other.map_err(|failure| errors::without_program(failure, has_keys, "destroy"))
        }
    }
}

/// Returns outputs as far as they are known; what the user should read before agreeing goes to the log.
async fn preview(
    operation: Operation,
    prior: Option<&Prior>,
    inputs: &Inputs,
    timeout: Option<Millis>,
) -> Result<Value, Status> {
    let Operation { connection, cancelled, progress, requester } = operation;
    let ports = connection.ports(&cancelled, &progress);
    let context = Context::new(ports, &requester, connection.settings()).within(timeout);
    let previewed = cluster::preview(context, prior, inputs, PreviewUse::Shown).await;
    if let Ok(Previewed { plan, warnings, status_notice, change_set, cost, no_catalog, .. }) = &previewed {
        status_notice.iter().for_each(|status_notice| progress.warning(status_notice.render(Client::Pulumi)));
        let notes = plan
            .notes
            .iter()
            .chain(&plan.access)
            .chain(cost)
            .chain(no_catalog)
            .chain(&plan.default_tags)
            .chain(&plan.launch_tags)
            .chain(&change_set.lines);
        notes.for_each(|note| progress.info(note));
        change_set.warnings.iter().for_each(|warning| progress.warning(warning.render(Client::Pulumi)));
        plan.warnings.iter().chain(warnings).for_each(|warning| progress.warning(in_words(warning)));
    }
    progress.finish().await;
    Ok(previewed.map_err(|failure| errors::status(&failure))?.outputs)
}

/// Returns the user's timeout, in seconds on the wire; nothing for zero and for what is no length of time.
#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "checked to be positive; a cast saturates")]
pub(super) fn timeout(seconds: f64) -> Option<Millis> {
    (seconds.is_finite() && seconds > 0.0).then_some(Millis((seconds * 1000.0) as u64))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_timeout_is_a_positive_length_of_time() {
        assert_eq!(timeout(0.0), None);
        assert_eq!(timeout(-1.0), None);
        assert_eq!(timeout(f64::NAN), None);
        assert_eq!(timeout(f64::INFINITY), None);
        assert_eq!(timeout(1.5), Some(Millis(1500)));
    }
}
