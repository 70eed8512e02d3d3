//! Diff: converts the core's plan for the engine. Calls AWS only for a replacement, and never in a refresh. The diff
//! must be symmetric, because a refresh swaps the old and new inputs.

use std::collections::{BTreeMap, BTreeSet};

use starburst_core::cluster::inputs::marks;
use starburst_core::cluster::{Inputs, Plan, guard};
use starburst_core::path::{Casing, Path, Step};
use starburst_core::value::Value;
use tonic::Status;

use super::decode::decode;
use super::errors;
use super::failed_update::Stored;
use super::provider::{Provider, known_type};
use super::replacement::{self, Cause};
use super::wire::diff_response::DiffChanges;
use super::wire::property_diff::Kind;
use super::wire::{DiffRequest, DiffResponse, PropertyDiff};

/// Compares the new inputs with the prior state.
pub async fn diff(provider: &Provider, request: &DiffRequest) -> Result<DiffResponse, Status> {
    known_type(&request.r#type, &request.urn)?;
    let mut inputs = Inputs::from(decode(request.news.as_ref())?);
    let old_inputs = decode(request.old_inputs.as_ref())?;
    let prior = Stored::new(&request.id, old_inputs.clone(), decode(request.olds.as_ref())?)?.prior_for(&inputs);
    // The engine applies `ignoreChanges` itself during an update, but not during a refresh.
    for path in request.ignore_changes.iter().filter_map(|text| Path::parse(text)) {
        inputs.put(&path, prior.inputs.at(&path).clone());
    }
    // Two calls come without a Check. Of these, a refresh has no unknown values.
    let is_checked = provider.run().is_checked(&request.urn);
    let is_for_dependency = !is_checked && inputs.has_unknown();
    if is_for_dependency {
        inputs = replacement::inputs_without_dependency(&prior, &inputs);
    }
    let plan = provider.session.plan(Some(&prior), &inputs);
    let replaces = !plan.replace.is_empty() && (is_checked || is_for_dependency);
    if plan.is_empty() {
        // No Update follows that would report these errors.
        guard::offline(&inputs, &plan).map_err(|failure| errors::status(&failure))?;
    }
    if plan.is_empty() && !plan.violations.is_empty() && is_checked {
        // No update preview follows, so log the warnings here.
        let progress = provider.progress(&request.urn);
        plan.violations.iter().for_each(|warning| progress.warning(super::check::render_violation(warning)));
        progress.finish().await;
    }
    if replaces {
        let inputs = replacement::with_files(&inputs, provider.run().checked_inputs(&request.urn));
        let notes = replacement::admit(provider, &request.urn, &prior, &inputs, Cause::Input).await?;
        replacement::report(provider, &request.urn, &notes).await;
    }
    provider.run().compared(&request.urn, &prior, !plan.is_empty(), replaces);
    Ok(response(&plan, &old_inputs, &prior.inputs, &inputs))
}

/// Converts a plan to a diff. Changes and replacements appear both in the top-level lists and in the detailed diff.
fn response(plan: &Plan, old_inputs: &Value, before: &Value, after: &Value) -> DiffResponse {
    let replace: BTreeSet<&Path> = plan.replace.iter().collect();
    let changed = plan.changes.iter().map(|change| &change.path);
    let paths: BTreeSet<&Path> = changed.chain(plan.replace.iter()).filter(|path| !path.is_root()).collect();
    let mut detailed = BTreeMap::new();
    let mut diffs = BTreeSet::new();
    let mut replaces = BTreeSet::new();
    for path in paths {
        for entry in changed_entries(path, before, after) {
            let kind = kind(before.at(&entry), after.at(&entry), replace.contains(path));
            // After a failed update, the engine must take the old value from the outputs, which include the inputs.
            let input_diff = old_inputs.at(&entry).exposed() == before.at(&entry).exposed();
            detailed.insert(entry.render(Casing::Camel), PropertyDiff { kind: kind.into(), input_diff });
        }
        let top = top(path);
        if replace.contains(path) {
            replaces.insert(top.clone());
        }
        diffs.insert(top);
    }
    // The engine shows an update only if a property differs.
    diffs.extend(plan.pending.iter().map(|pending| pending.section().to_owned()));
    let changes = if plan.is_empty() && replaces.is_empty() { DiffChanges::DiffNone } else { DiffChanges::DiffSome };
    DiffResponse {
        replaces: replaces.into_iter().collect(),
        stables: plan.stable_outputs.iter().cloned().collect(),
        delete_before_replace: plan.replacement_conflict.is_some(),
        changes: changes.into(),
        diffs: diffs.into_iter().collect(),
        has_detailed_diff: !detailed.is_empty(),
        detailed_diff: detailed,
    }
}

/// Returns the entries that differ in a changed map, so that `replaceOnChanges` can name one. Any other value is
/// reported as a whole, and so is a secret map, whose keys must not be shown.
fn changed_entries(path: &Path, before: &Value, after: &Value) -> Vec<Path> {
    let is_open = |side: &&Value| matches!(side.at(path), Value::Map(_) | Value::Null) && !marks::is_marked(side, path);
    let sides = [before, after];
    let maps = sides.iter().filter(|_| sides.iter().all(is_open)).filter_map(|side| side.at(path).as_map());
    let keys = BTreeSet::from_iter(maps.flat_map(BTreeMap::keys)).into_iter().map(|key| path.key(key));
    let changed = keys.filter(|entry| before.at(entry).exposed() != after.at(entry).exposed());
    let entries = Vec::from_iter(changed.flat_map(|entry| {
        let is_kept = sides.iter().all(|side| !side.at(&entry).is_null());
        if is_kept { changed_entries(&entry, before, after) } else { vec![entry] }
    }));
    if entries.is_empty() { vec![path.clone()] } else { entries }
}

/// Classifies a change. A value left at its default counts as unset, because the engine shows only explicit inputs.
fn kind(before: &Value, after: &Value, replace: bool) -> Kind {
    match (before.is_null(), after.is_null(), replace) {
        (true, false, false) => Kind::Add,
        (true, false, true) => Kind::AddReplace,
        (false, true, false) => Kind::Delete,
        (false, true, true) => Kind::DeleteReplace,
        (_, _, false) => Kind::Update,
        (_, _, true) => Kind::UpdateReplace,
    }
}

fn top(path: &Path) -> String {
    match path.steps().first() {
        Some(Step::Key(key)) => key.clone(),
        Some(Step::Index(at)) => at.to_string(),
        None => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use starburst_core::cluster::Change;
    use starburst_schema::Effect;

    use super::*;

    fn inputs(json: serde_json::Value) -> Value {
        Value::from(&json)
    }

    fn change(path: &str, effect: Effect) -> Change {
        Change { path: Path::field(path), before: Value::Null, after: Value::Null, effect }
    }

    #[test]
    fn diff_kind_depends_on_old_and_new_inputs() {
        let before = inputs(serde_json::json!({"a": {"left": 1, "both": 1}}));
        let after = inputs(serde_json::json!({"a": {"right": 1, "both": 2}}));
        let changes = vec![
            change("a.left", Effect::InPlace),
            change("a.both", Effect::InPlace),
            change("a.right", Effect::Replace),
        ];
        let plan = Plan { changes, replace: vec![Path::field("a.right")], ..Plan::default() };
        let there = response(&plan, &before, &before, &after);
        let kinds: Vec<_> = there.detailed_diff.iter().map(|(path, diff)| (path.as_str(), diff.kind())).collect();
        assert_eq!(kinds, [("a.both", Kind::Update), ("a.left", Kind::Delete), ("a.right", Kind::AddReplace)]);
        assert_eq!((there.diffs, there.replaces), (vec!["a".to_owned()], vec!["a".to_owned()]));
        assert_eq!(there.changes, DiffChanges::DiffSome as i32);
        let back = response(&plan, &after, &after, &before);
        assert_eq!(back.detailed_diff["a.left"].kind(), Kind::Add);
        assert_eq!(back.detailed_diff["a.right"].kind(), Kind::DeleteReplace);
    }

    #[test]
    fn an_empty_plan_is_no_difference() {
        let none = response(&Plan::default(), &Value::Null, &Value::Null, &Value::Null);
        assert_eq!(none.changes, DiffChanges::DiffNone as i32);
        assert!(!none.has_detailed_diff && none.diffs.is_empty() && none.replaces.is_empty());
    }

    #[test]
    fn replacement_without_change_appears_in_diff() {
        let plan =
            Plan { replace: vec![Path::field("a.b")], replacement_conflict: Some("same name"), ..Plan::default() };
        let response = response(&plan, &Value::Null, &Value::Null, &Value::Null);
        assert_eq!(response.detailed_diff["a.b"].kind(), Kind::UpdateReplace);
        assert!(response.delete_before_replace);
        assert_eq!(response.changes, DiffChanges::DiffSome as i32);
    }
}
