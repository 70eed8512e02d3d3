//! Refuses to update a stack that has lost a secret since the last refresh. Its running nodes still work, so the update
//! could succeed, but no new node would boot.

use starburst_schema::codes::stack::NOT_REPAIRED;
use starburst_schema::fields::stack::TERMINATION_PROTECTION;

use super::comparison::{Comparison, Findings};
use crate::cluster::observe::existence;
use crate::cluster::plan::repair;
use crate::failure::{Advice, Failure, Message, Violation};
use crate::path::Path;
use crate::ports::Ports;
use crate::stack::diagnosis::call_failure::from_call;
use crate::template::expected::Expected;

/// Adds an error for each deleted secret that the request keeps, and that the plan does not know of.
pub(super) async fn check(
    ports: Ports<'_>,
    comparison: &Comparison<'_>,
    findings: &mut Findings,
) -> Result<(), Failure> {
    let Comparison { prior, inputs, plan, live, template, .. } = *comparison;
    let is_update = plan.changes.iter().any(|change| change.path != Path::from(&TERMINATION_PROTECTION));
    if !is_update || !repair::is_enabled(inputs) || plan.template.involves_custom() {
        return Ok(());
    }
    let (known, after) =
        (&prior.private_state.repair, Expected::over_ref(template, &comparison.sent, &comparison.region));
    for secret in existence::deleted_secrets_of(ports, &live.stack).await.map_err(|error| from_call(&error))? {
        let id = &secret.logical_id;
        // The recovery from a loss repairs nothing, which is safe while no node boots.
        let is_recovery = !known.lost.is_empty();
        let can_wait = known.lost.contains_key(id) || is_recovery && !plan.replaces_nodes();
        if can_wait || known.deleted.contains(id) || comparison.impact.lost.contains_key(id) {
            continue;
        }
        findings.violations.push(if is_recovery || after.properties(id).get("GenerateSecretString").is_some() {
            repair::loss(prior, id, &secret.physical_id)
        } else {
            let message = Message::new(format!("the stack's secret {id} was deleted, and nodes need it"));
            let instead = Message::new("run ").command(Advice::Refresh).text(" and apply again to recreate it");
            Violation::error(&NOT_REPAIRED, Path::root(), message, instead)
        });
    }
    Ok(())
}
