//! Notes on what users can no longer do after a template upgrade, each with the input that restores it.

use starburst_schema::fields::{access, alluxio, presto};

use super::template_bugs::may_have;
use crate::cluster::api::{Plan, Prior, TemplateChange};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::engine::disables;
use crate::cluster::inputs::web_ports;
use crate::failure::Message;
use crate::template::{Engine, Feature, GUARDED, releases};

/// Returns a note for each way in which this cluster's users can be locked out.
#[must_use]
pub fn of(template: &TemplateChange, prior: &Prior, inputs: &Inputs) -> Vec<Message> {
    if !template.adds(Feature::FailsClosed) {
        return Vec::new();
    }
    let were_ports_open = prior.private_state.derived.get(web_ports::PARAMETER).is_none_or(|ports| ports != "closed");
    let all = [
        (
            prior.inputs.is_written(&access::OIDC_ISSUER) && inputs.is_written(&access::OIDC_ISSUER),
            "tokens that were issued for other clients no longer log in; to allow such clients, list them in ",
            &access::OIDC_ADDITIONAL_AUDIENCES,
        ),
        (
            prior.inputs.is_written(&access::GRANTS) && inputs.is_written(&access::GRANTS),
            "a grant on a table `orders` still covers `orders$snapshots`, but no other table such as `orders$archive`; \
             add such tables to ",
            &access::GRANTS,
        ),
        (
            were_ports_open && web_ports::are_behind_login(inputs, template.next_version()),
            "Alluxio's web ports close, because they have no login; to keep them open, set ",
            &alluxio::EXTERNAL_ACCESS_CIDRS,
        ),
    ];
    all.into_iter().filter(|(applies, ..)| *applies).map(|(_, text, field)| Message::new(text).field(field)).collect()
}

/// Returns a note on the statements that guards refuse from this upgrade on.
#[must_use]
pub fn refused_statements(inputs: &Inputs, plan: &Plan) -> Option<Message> {
    plan.template.versions().filter(|(before, after)| *before < GUARDED && *after >= GUARDED)?;
    let engine = plan.engine.unwrap_or(Engine::trino(releases::DEFAULT));
    let [hive, iceberg, delta] = ["hive", "iceberg", "delta"].map(|connector| may_have(inputs, connector));
    let all = [
        ("hive-columns", hive, "DROP COLUMN and RENAME COLUMN where a Hive table's files would be misread"),
        ("hive-buckets", hive, "inserts into Hive tables with bucketing_version=2"),
        ("table-folders", hive || iceberg || delta, "a new table or schema in another table's folder"),
        ("deletion-vectors", delta, "writes to Delta Lake tables with deletion vectors"),
    ];
    let refused =
        all.iter().filter(|(guard, applies, _)| *applies && engine.gets_guard(guard) && !disables(inputs, guard));
    let refused = Vec::from_iter(refused.map(|(guard, _, statements)| format!("{statements} (`{guard}`)")));
    (!refused.is_empty()).then(|| {
        Message::new(format!("guards now refuse {}; see ", refused.join(", and "))).field(&presto::DISABLED_GUARDS)
    })
}
