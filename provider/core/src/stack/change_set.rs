//! Interprets change sets: merges their pages, and checks that they do no more than the plan showed.

use std::collections::BTreeSet;

use super::token;
use crate::ports::{ChangeSetPage, ChangeSetSummary, ResourceChange, ValidationFinding};

/// Prefix of the status reason when property values were requested and AWS omitted changes. Source: the CDK toolkit's
/// handling of CloudFormation responses.
const INCOMPLETE: &str = "[WARN] --include-property-values option can return incomplete ChangeSet data";
/// Prefixes of the status reason of an empty change set.
const NO_CHANGES: [&str; 2] = ["The submitted information didn't contain changes", "No updates are to be performed"];
/// Appears in the status reason of a change set that early validation rejected.
const EARLY_VALIDATION: &str = "EarlyValidation";

/// The way an update uses change sets.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub enum ChangeSetUse {
    /// Call UpdateStack directly.
    #[default]
    No,
    /// Report the changes of a change set without modifying the stack.
    Preview {
        /// Whether to delete stale change sets and create one if needed. Otherwise only an existing one is read.
        renew: bool,
    },
    /// Execute the previewed change set. If it is missing, recreate it, and reject it if it removes or replaces
    /// resources that the plan does not account for.
    Execute(PlannedChanges),
}

/// The changes in the plan that the user saw.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct PlannedChanges {
    /// Parameters that change.
    pub parameters: BTreeSet<String>,
    /// Logical IDs that may be added, removed or replaced.
    pub resources: BTreeSet<String>,
}

/// A change set with all its pages.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ChangeSet {
    /// Name of the change set.
    pub name: String,
    /// ARN.
    pub id: String,
    /// Changes in AWS's order. Empty: CloudFormation has nothing to do.
    pub changes: Vec<ResourceChange>,
    /// Warnings from early validation.
    pub findings: Vec<ValidationFinding>,
}

/// Result of a change set preview.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Prepared {
    /// The change set that the apply will execute.
    Created(Box<ChangeSet>),
    /// No change set: the stack cannot be updated in this status.
    NotReady(String),
    /// No change set: none was previewed, and this run is read-only.
    Absent,
    /// No change set: the stack changed after the preview.
    StackChanged,
}

/// Creation status of a change set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Readiness {
    /// CloudFormation is still creating or deleting it.
    Pending,
    /// It can be executed.
    Ready,
    /// It contains no changes.
    Nothing,
    /// Early validation rejected it.
    Invalid,
    /// It failed for another reason, or became obsolete.
    Unusable,
}

/// Classifies the status in a DescribeChangeSet response.
#[must_use]
pub fn readiness(page: &ChangeSetPage) -> Readiness {
    match (page.status.as_str(), page.execution.as_str()) {
        // A deleted change set keeps its name for a while, especially with nested stacks. Source: aws-cdk's waiters.
        ("CREATE_PENDING" | "CREATE_IN_PROGRESS" | "DELETE_PENDING" | "DELETE_IN_PROGRESS", _) => Readiness::Pending,
        ("CREATE_COMPLETE", "AVAILABLE") => Readiness::Ready,
        ("FAILED", _) if NO_CHANGES.iter().any(|words| page.reason.starts_with(words)) => Readiness::Nothing,
        ("FAILED", _) if page.reason.contains(EARLY_VALIDATION) => Readiness::Invalid,
        _ => Readiness::Unusable,
    }
}

/// Returns whether someone has executed this change set, or another one on its stack.
#[must_use]
pub fn is_overtaken(page: &ChangeSetPage) -> bool {
    page.execution.starts_with("EXECUTE_") || page.execution == "OBSOLETE"
}

/// Returns whether AWS warns that it omitted changes because property values were requested.
#[must_use]
pub fn is_incomplete(page: &ChangeSetPage) -> bool {
    page.reason.starts_with(INCOMPLETE)
}

/// The plugin's change sets on a stack, compared with the one that this request needs.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ExistingChangeSets {
    /// The wanted change set exists, and is ready or being created.
    pub wanted: bool,
    /// The wanted change set can be executed now.
    pub available: bool,
    /// A change set for the same request exists, but the stack has changed since it was created.
    pub moved: bool,
    /// Names of all others, and of the wanted one if it cannot be used.
    pub others: Vec<String>,
}

/// Classifies a stack's change sets, ignoring those that the plugin did not create.
#[must_use]
pub fn own(all: &[ChangeSetSummary], name: &str, content: &str) -> ExistingChangeSets {
    let mut own = ExistingChangeSets::default();
    for set in all.iter().filter(|set| token::is_update_token(&set.name)) {
        let pending = set.status.starts_with("CREATE_") && set.status != "CREATE_COMPLETE";
        let available = set.status == "CREATE_COMPLETE" && set.execution == "AVAILABLE";
        if set.name == name && (pending || available) {
            own.wanted = true;
            own.available = available;
        } else {
            own.moved |= set.name != name && token::is_for(&set.name, content);
            own.others.push(set.name.clone());
        }
    }
    own
}

/// Merges a response without property values into one with values, adding missing resources and details.
pub fn merge(with_values: &mut Vec<ResourceChange>, plain: Vec<ResourceChange>) {
    for change in plain {
        match with_values.iter_mut().find(|known| known.logical_id == change.logical_id) {
            None => with_values.push(change),
            Some(known) => {
                known.not_reverted.extend(change.not_reverted);
                for detail in change.details {
                    let exists = known.details.iter().any(|other| {
                        (&other.attribute, &other.name, &other.source, &other.entity)
                            == (&detail.attribute, &detail.name, &detail.source, &detail.entity)
                    });
                    if !exists {
                        known.details.push(detail);
                    }
                }
                if is_stronger(&change.replacement, &known.replacement) {
                    known.replacement = change.replacement;
                }
            }
        }
    }
}

fn is_stronger(one: &str, other: &str) -> bool {
    let rank = |word: &str| ["", "False", "Conditional", "True"].iter().position(|known| *known == word);
    rank(one) > rank(other)
}

/// Returns the logical IDs that a change set removes or replaces and that the plan does not account for.
#[must_use]
pub fn unplanned(changes: &[ResourceChange], shown: &PlannedChanges) -> Vec<String> {
    let explained = |change: &ResourceChange| {
        shown.resources.contains(&change.logical_id)
            || change.details.iter().any(|detail| {
                let entity = detail.entity.split('.').next().unwrap_or_default();
                shown.parameters.contains(entity) || shown.resources.contains(entity)
            })
    };
    let destructive = |change: &&ResourceChange| change.action == "Remove" || change.replacement == "True";
    changes
        .iter()
        .filter(destructive)
        .filter(|change| !explained(change))
        .map(|change| change.logical_id.clone())
        .collect()
}

/// Returns whether GetTemplate returned the expected template. It returns `?` for each non-ASCII character.
/// Source: aws-cloudformation/cloudformation-coverage-roadmap, issues 814 and 1220.
#[must_use]
pub fn is_same_template(expected: &str, read: &str) -> bool {
    let json = |text: &str| serde_json::from_str::<serde_json::Value>(text).ok();
    let is_read =
        |text: &str| text.trim_end() == read.trim_end() || json(text).is_some_and(|tree| Some(tree) == json(read));
    is_read(expected) || is_read(&as_returned(expected))
}

/// Returns a template as GetTemplate would return it.
#[must_use]
pub fn as_returned(text: &str) -> String {
    text.replace(|character: char| !character.is_ascii(), "?")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ports::ChangeDetail;

    fn change(logical_id: &str, action: &str, replacement: &str, entity: &str) -> ResourceChange {
        let detail = ChangeDetail { name: "P".into(), entity: entity.into(), ..ChangeDetail::default() };
        ResourceChange {
            logical_id: logical_id.into(),
            action: action.into(),
            replacement: replacement.into(),
            details: vec![detail],
            ..ResourceChange::default()
        }
    }

    #[test]
    fn ignores_foreign_change_sets() {
        let content = token::content(token::Call::Update, "arn:stack", b"request", "");
        let (now, before) = (token::token(&content, "event-2"), token::token(&content, "event-1"));
        let other = token::token(&token::content(token::Call::Update, "arn:stack", b"another", ""), "event-2");
        let set = |name: &str, status: &str, execution: &str| ChangeSetSummary {
            name: name.into(),
            status: status.into(),
            execution: execution.into(),
        };
        let all = [
            set("console-change", "CREATE_COMPLETE", "AVAILABLE"),
            set(&now, "CREATE_COMPLETE", "AVAILABLE"),
            set(&other, "CREATE_COMPLETE", "AVAILABLE"),
        ];
        let found = own(&all, &now, &content);
        assert_eq!((found.wanted, found.available, found.moved, found.others), (true, true, false, vec![other]));
        let found = own(&[set(&before, "CREATE_COMPLETE", "OBSOLETE")], &now, &content);
        assert_eq!((found.wanted, found.moved), (false, true));
        assert!(own(&[set(&now, "CREATE_PENDING", "UNAVAILABLE")], &now, &content).wanted);
        assert_eq!(own(&[set(&now, "FAILED", "UNAVAILABLE")], &now, &content).others, [now]);
    }

    #[test]
    fn merge_adds_missing_changes() {
        let mut known = vec![change("A", "Modify", "False", "One")];
        merge(&mut known, vec![change("A", "Modify", "True", "Two"), change("B", "Remove", "", "")]);
        let merged: Vec<_> =
            known.iter().map(|change| (change.logical_id.as_str(), change.replacement.as_str())).collect();
        assert_eq!(merged, [("A", "True"), ("B", "")]);
        assert_eq!(known[0].details.len(), 2);
    }

    #[test]
    fn detects_unplanned_removals_and_replacements() {
        let shown = PlannedChanges { parameters: ["One".to_owned()].into(), resources: ["C".to_owned()].into() };
        let changes = [
            change("A", "Modify", "True", "One"),
            change("B", "Modify", "True", "Two"),
            change("C", "Remove", "", ""),
            change("D", "Remove", "", ""),
            change("E", "Modify", "Conditional", "Two"),
            change("F", "Add", "", ""),
        ];
        assert_eq!(unplanned(&changes, &shown), ["B", "D"]);
    }

    #[test]
    fn maps_status_and_reason_to_readiness() {
        let page = |status: &str, execution: &str, reason: &str| ChangeSetPage {
            status: status.into(),
            execution: execution.into(),
            reason: reason.into(),
            ..ChangeSetPage::default()
        };
        let nothing =
            "The submitted information didn't contain changes. Submit different information to create a change set.";
        let invalid =
            "The following hook(s)/validation failed: [AWS::EarlyValidation::ResourceExistenceCheck]. To troubleshoot…";
        assert_eq!(readiness(&page("CREATE_PENDING", "UNAVAILABLE", "")), Readiness::Pending);
        assert_eq!(readiness(&page("CREATE_COMPLETE", "AVAILABLE", "")), Readiness::Ready);
        assert_eq!(readiness(&page("CREATE_COMPLETE", "OBSOLETE", "")), Readiness::Unusable);
        assert_eq!(readiness(&page("FAILED", "UNAVAILABLE", nothing)), Readiness::Nothing);
        assert_eq!(readiness(&page("FAILED", "UNAVAILABLE", "No updates are to be performed.")), Readiness::Nothing);
        assert_eq!(readiness(&page("FAILED", "UNAVAILABLE", invalid)), Readiness::Invalid);
        assert_eq!(readiness(&page("FAILED", "UNAVAILABLE", "Template error")), Readiness::Unusable);
    }
}
