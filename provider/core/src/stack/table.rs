//! The decision table: the action for each combination of stack status and goal. The documentation prints [`rows`].

use super::operation::Goal;
use super::status::{Class, KNOWN, StackStatus};

/// The action to take on a stack.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Decision {
    /// Call CreateStack.
    Create,
    /// Delete the leftover stack, then create.
    DeleteThenCreate,
    /// Fail: the existing stack may be in a client's state.
    NameTaken,
    /// Call UpdateStack.
    Update,
    /// Call UpdateStack, preceded by RollbackStack unless failed operations are kept.
    RollBackThenUpdate,
    /// Call UpdateStack if failed operations are kept. Otherwise fail, because a rollback would delete the stack.
    UpdateIfKeeping,
    /// Call ContinueUpdateRollback once, skipping the resources that the user lists, then update.
    ContinueThenUpdate,
    /// Call DeleteStack.
    Delete,
    /// Call DeleteStack, retaining the resources that the user lists.
    DeleteRetaining,
    /// Wait for the deletion in progress.
    AwaitDeletion,
    /// Wait until the stack is idle, then decide again.
    AwaitThenDecide,
    /// Join the running operation if it is the same request. Otherwise fail or wait, as configured.
    JoinOrConflict,
    /// Nothing is left to do.
    Nothing,
    /// Fail: the stack does not exist.
    Gone,
    /// Fail: the stack can only be deleted.
    Dead,
    /// Fail and suggest a recovery command.
    Stuck,
    /// Return the stack's description.
    Report,
}

impl Decision {
    /// Returns a description for the documentation.
    #[must_use]
    pub const fn text(self) -> &'static str {
        match self {
            Self::Create => "create",
            Self::DeleteThenCreate => "delete the leftover stack, then create",
            Self::NameTaken => "refuse: the name is taken",
            Self::Update => "update",
            Self::RollBackThenUpdate => "roll back to the last good state (or keep, if failures are kept), then update",
            Self::UpdateIfKeeping => "update if failures are kept, else refuse and suggest a command",
            Self::ContinueThenUpdate => "continue the rollback once, then update",
            Self::Delete => "delete",
            Self::DeleteRetaining => "delete again, retaining the listed resources",
            Self::AwaitDeletion => "wait for the deletion",
            Self::AwaitThenDecide => "wait until it is idle, then decide again",
            Self::JoinOrConflict => "join if it is the same operation, else refuse or wait as configured",
            Self::Nothing => "nothing to do",
            Self::Gone => "fail: gone",
            Self::Dead => "fail: can only be deleted or replaced",
            Self::Stuck => "fail and suggest a command",
            Self::Report => "report it",
        }
    }
}

/// Returns the decision for a stack that belongs to the caller. A create that finds somebody else's stack is
/// [`Decision::NameTaken`] in every status.
///
/// A create only deletes a stack that has no resources. Any other stack may be in a client's state, either from an
/// earlier run or in a different state with the same owner.
#[must_use]
pub fn decide(status: &StackStatus, goal: Goal) -> Decision {
    use Decision as D;
    use StackStatus as S;
    #[rustfmt::skip]
    let [create, update, delete] = match status {
        //                                            create               update                 delete
        S::Absent | S::DeleteComplete             => [D::Create,           D::Gone,               D::Nothing],
        S::ReviewInProgress                       => [D::DeleteThenCreate, D::Dead,               D::Delete],
        S::CreateInProgress                       => [D::JoinOrConflict,   D::JoinOrConflict,     D::Delete],
        S::CreateComplete                         => [D::NameTaken,        D::Update,             D::Delete],
        S::CreateFailed                           => [D::NameTaken,        D::UpdateIfKeeping,    D::Delete],
        S::RollbackInProgress                     => [D::AwaitThenDecide,  D::AwaitThenDecide,    D::AwaitThenDecide],
        S::RollbackComplete                       => [D::DeleteThenCreate, D::Dead,               D::Delete],
        S::RollbackFailed                         => [D::NameTaken,        D::Dead,               D::Delete],
        S::UpdateInProgress                       => [D::NameTaken,        D::JoinOrConflict,     D::JoinOrConflict],
        S::UpdateCompleteCleanupInProgress        => [D::NameTaken,        D::JoinOrConflict,     D::JoinOrConflict],
        S::UpdateComplete                         => [D::NameTaken,        D::Update,             D::Delete],
        S::UpdateFailed                           => [D::NameTaken,        D::RollBackThenUpdate, D::Delete],
        S::UpdateRollbackInProgress               => [D::NameTaken,        D::JoinOrConflict,     D::JoinOrConflict],
        S::UpdateRollbackCompleteCleanupInProgress => [D::NameTaken,       D::JoinOrConflict,     D::JoinOrConflict],
        S::UpdateRollbackComplete                 => [D::NameTaken,        D::Update,             D::Delete],
        S::UpdateRollbackFailed                   => [D::NameTaken,        D::ContinueThenUpdate, D::Delete],
        S::DeleteInProgress                       => [D::AwaitThenDecide,  D::AwaitThenDecide,    D::AwaitDeletion],
        S::DeleteFailed                           => [D::NameTaken,        D::Dead,               D::DeleteRetaining],
        S::ImportInProgress                       => [D::NameTaken,        D::JoinOrConflict,     D::JoinOrConflict],
        S::ImportComplete                         => [D::NameTaken,        D::Update,             D::Delete],
        S::ImportRollbackInProgress               => [D::NameTaken,        D::JoinOrConflict,     D::JoinOrConflict],
        S::ImportRollbackComplete                 => [D::NameTaken,        D::Update,             D::Delete],
        S::ImportRollbackFailed                   => [D::NameTaken,        D::Stuck,              D::Delete],
        S::Other(_) if status.is_busy()           => [D::NameTaken,        D::JoinOrConflict,     D::JoinOrConflict],
        S::Other(_)                               => [D::NameTaken,        D::Stuck,              D::Stuck],
    };
    match goal {
        Goal::Create => create,
        Goal::Update => update,
        Goal::Delete => delete,
        // An empty stack that the next create will replace counts as missing for the client's state.
        Goal::Observe if matches!(status.class(), Class::Absent | Class::Review) => D::Gone,
        Goal::Observe if *status == S::RollbackComplete => D::Gone,
        Goal::Observe => D::Report,
    }
}

/// One line of the printed table: a status and its decisions in the order of [`Goal::ALL`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Row {
    /// The status of this row.
    pub of: StackStatus,
    /// Label of the status. The first row is for a missing stack, the last two for unknown statuses.
    pub status: String,
    /// One decision per goal.
    pub decisions: [Decision; 4],
}

/// Returns the whole table.
#[must_use]
pub fn rows() -> Vec<Row> {
    let unknown = ["…_IN_PROGRESS (unknown)", "unknown"];
    let mut statuses = vec![(StackStatus::Absent, "(no stack)".to_owned())];
    statuses.extend(KNOWN.iter().map(|(status, text)| (status.clone(), (*text).to_owned())));
    statuses.push((StackStatus::Other("NEW_IN_PROGRESS".into()), unknown[0].to_owned()));
    statuses.push((StackStatus::Other("NEW".into()), unknown[1].to_owned()));
    statuses
        .into_iter()
        .map(|(of, status)| Row { decisions: Goal::ALL.map(|goal| decide(&of, goal)), of, status })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A deliberate second copy of the table, so that any change has to be made in both places.
    const CELLS: &str = "
        (no stack)                                   Create NotThere Nothing NotThere
        REVIEW_IN_PROGRESS                           Renew Dead Delete NotThere
        CREATE_IN_PROGRESS                           Join Join Delete Report
        CREATE_COMPLETE                              Taken Update Delete Report
        CREATE_FAILED                                Taken UpdateIfKeeping Delete Report
        ROLLBACK_IN_PROGRESS                         Await Await Await Report
        ROLLBACK_COMPLETE                            Renew Dead Delete NotThere
        ROLLBACK_FAILED                              Taken Dead Delete Report
        UPDATE_IN_PROGRESS                           Taken Join Join Report
        UPDATE_COMPLETE_CLEANUP_IN_PROGRESS          Taken Join Join Report
        UPDATE_COMPLETE                              Taken Update Delete Report
        UPDATE_FAILED                                Taken RollBack Delete Report
        UPDATE_ROLLBACK_IN_PROGRESS                  Taken Join Join Report
        UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS Taken Join Join Report
        UPDATE_ROLLBACK_COMPLETE                     Taken Update Delete Report
        UPDATE_ROLLBACK_FAILED                       Taken Continue Delete Report
        DELETE_IN_PROGRESS                           Await Await AwaitDeletion Report
        DELETE_FAILED                                Taken Dead Retaining Report
        DELETE_COMPLETE                              Create NotThere Nothing NotThere
        IMPORT_IN_PROGRESS                           Taken Join Join Report
        IMPORT_COMPLETE                              Taken Update Delete Report
        IMPORT_ROLLBACK_IN_PROGRESS                  Taken Join Join Report
        IMPORT_ROLLBACK_COMPLETE                     Taken Update Delete Report
        IMPORT_ROLLBACK_FAILED                       Taken Stuck Delete Report
        NEW_IN_PROGRESS                              Taken Join Join Report
        NEW_FAILED                                   Taken Stuck Stuck Report
    ";

    fn named(word: &str) -> Decision {
        match word {
            "Create" => Decision::Create,
            "Renew" => Decision::DeleteThenCreate,
            "Taken" => Decision::NameTaken,
            "Update" => Decision::Update,
            "RollBack" => Decision::RollBackThenUpdate,
            "UpdateIfKeeping" => Decision::UpdateIfKeeping,
            "Continue" => Decision::ContinueThenUpdate,
            "Delete" => Decision::Delete,
            "Retaining" => Decision::DeleteRetaining,
            "AwaitDeletion" => Decision::AwaitDeletion,
            "Await" => Decision::AwaitThenDecide,
            "Join" => Decision::JoinOrConflict,
            "Nothing" => Decision::Nothing,
            "NotThere" => Decision::Gone,
            "Dead" => Decision::Dead,
            "Stuck" => Decision::Stuck,
            "Report" => Decision::Report,
            other => panic!("no decision is called {other}"),
        }
    }

    #[test]
    fn decisions_match_the_expected_table() {
        let mut cells = 0;
        for line in CELLS.lines().map(str::trim).filter(|line| !line.is_empty()) {
            let (status, words) = match line.strip_prefix("(no stack)") {
                Some(rest) => (StackStatus::Absent, rest),
                None => {
                    let (text, rest) = line.split_once(' ').expect("a status and its decisions");
                    (StackStatus::from(text), rest)
                }
            };
            let expected: Vec<Decision> = words.split_whitespace().map(named).collect();
            assert_eq!(expected.len(), 4, "{line}");
            for (goal, expected) in Goal::ALL.into_iter().zip(expected) {
                assert_eq!(decide(&status, goal), expected, "{status} × {}", goal.verb());
                cells += 1;
            }
        }
        assert_eq!(cells, 26 * 4);
    }

    #[test]
    fn the_printed_table_has_every_status() {
        let rows = rows();
        assert_eq!(rows.len(), 26);
        assert!(rows.iter().all(|row| row.decisions.iter().all(|decision| !decision.text().is_empty())));
    }

    #[test]
    fn nothing_is_changed_for_an_observer() {
        for row in rows() {
            assert!(matches!(row.decisions[3], Decision::Report | Decision::Gone), "{}", row.status);
        }
    }
}
