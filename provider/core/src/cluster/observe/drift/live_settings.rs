//! Drift in the settings that coordinators apply without a restart: edited access and catalog lists, and rejections.

use std::collections::BTreeMap;

use starburst_schema::DerivedParameter;
use starburst_schema::fields::access::{GRANTS, GROUPS, PASSWORDS};

use super::DriftReport;
use crate::cluster::api::state::ClusterState;
use crate::cluster::inputs::diagnosis::with_path;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::parameters;
use crate::cluster::observe::coordinators::{Reports, Topic, is_refusal};
use crate::cluster::plan::catalogs::are_live;
use crate::failure::Message;
use crate::ports::{CallResult, Group, Ports, Stack};
use crate::template::expected::{Expected, text};
use crate::template::{ACCESS_LIST, CATALOG_LIST};

/// The problem of a coordinator that reports an older revision of the access list.
const OUTDATED: &str = "all access settings: a coordinator has an older version of them; its log says why";

/// Records rejected settings and edited lists, and adds a note for each. A failed read leaves that part of the
/// private state unchanged.
pub async fn compare(
    ports: Ports<'_>,
    stack: &Stack,
    groups: &BTreeMap<String, Group>,
    expected: &Expected<'_>,
    state: &mut ClusterState,
    inputs: &mut Inputs,
    report: &mut DriftReport,
) {
    let access = Topic::access(state, inputs);
    let has_catalogs = state.derived.get(DerivedParameter::CatalogFiles.name()).is_some_and(|files| !files.is_empty());
    let catalogs = Topic::catalogs(state, inputs).filter(|_| has_catalogs);
    let mut lists = Vec::from_iter(access.as_ref().map(|_| ACCESS_LIST));
    let mut notes = Vec::new();
    let reports =
        if access.is_some() || catalogs.is_some() { Reports::of_groups(ports, groups).await } else { Ok(None) };
    match reports {
        Ok(Some(reports)) => {
            if let Some(topic) = &access {
                state.refused_access = reports.problems(topic).unwrap_or_else(|| state.refused_access.clone());
                state.refused_access.extend(reports.has_other_version(topic).then(|| OUTDATED.to_owned()));
            }
            if let Some(topic) = &catalogs {
                if let Some(problems) = reports.problems(topic) {
                    state.refused_catalogs = problems.into_iter().filter(|problem| is_refusal(problem)).collect();
                }
                // A matching digest in the tags shows that the list is correct, which saves two calls.
                if reports.are_complete(topic) {
                    state.edited.remove(CATALOG_LIST);
                } else if are_live(state, inputs) {
                    lists.push(CATALOG_LIST);
                }
            }
        }
        Ok(None) => {}
        Err(error) => {
            notes.push(Message::new(format!("drift: the coordinators' tags were not read: {}", error.message)))
        }
    }
    match compare_lists(ports, stack, &lists, expected, state, inputs, report).await {
        Ok(edited) => notes.extend(edited),
        Err(error) => {
            notes.push(Message::new(format!("drift: {} was not compared: {}", lists.join(", "), error.message)))
        }
    }
    let refused = state.refused_access.iter().chain(&state.refused_catalogs);
    notes.extend(
        refused.map(|problem| Message::new("drift: the coordinators refused a setting: ").then(with_path(problem))),
    );
    report.notes.extend(notes);
}

/// Compares secrets of the stack with the template.
async fn compare_lists(
    ports: Ports<'_>,
    stack: &Stack,
    logical_ids: &[&str],
    expected: &Expected<'_>,
    state: &mut ClusterState,
    inputs: &mut Inputs,
    report: &mut DriftReport,
) -> CallResult<Vec<Message>> {
    if logical_ids.is_empty() {
        return Ok(Vec::new());
    }
    let resources = ports.cloud_formation.stack_resources(&stack.id).await?;
    let mut notes = Vec::new();
    for secret in resources.iter().filter(|resource| logical_ids.contains(&resource.logical_id.as_str())) {
        let id = &secret.logical_id;
        let written = text(&expected.properties(id)["SecretString"]);
        let wanted = resources
            .iter()
            .fold(written, |wanted, other| wanted.replace(&format!("${{{}}}", other.logical_id), &other.physical_id));
        let Some(live) = ports.secrets.value(&secret.physical_id).await? else {
            report.unseen.insert(secret.physical_id.clone());
            continue;
        };
        if live.trim_end() == wanted.trim_end() {
            state.edited.remove(id);
            continue;
        }
        state.edited.insert(id.clone());
        notes.push(Message::new(format!(
            "drift: the stack's secret {id} was edited outside of this program; the next update restores it"
        )));
        if id == ACCESS_LIST {
            put_access(&live, inputs);
        }
    }
    Ok(notes)
}

/// Writes edited users, groups and grants into their inputs. Never sets or unsets an input as a whole, because that
/// would replace the coordinators.
fn put_access(list: &str, inputs: &mut Inputs) {
    let lines: BTreeMap<&str, &str> = list.lines().filter_map(|line| line.split_once('=')).collect();
    for (name, field) in [("passwords", &PASSWORDS), ("groups", &GROUPS), ("grants", &GRANTS)] {
        let live = parameters::decode(field, lines.get(name).unwrap_or(&""));
        if inputs.is_written(field) && (live.as_map().is_some() || live.as_list().is_some()) {
            inputs.set_live(field, live);
        }
    }
}
