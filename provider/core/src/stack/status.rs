//! Stack statuses and their classification.
//!
//! Source: CloudFormation API Reference, data type Stack, StackStatus.

use std::fmt;

/// The status of a stack, or its absence.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum StackStatus {
    /// There is no such stack.
    Absent,
    /// Created by a change set that has not been executed. Idle, despite its name.
    ReviewInProgress,
    /// Being created.
    CreateInProgress,
    /// Created.
    CreateComplete,
    /// A creation failed and was not rolled back.
    CreateFailed,
    /// A failed creation is being rolled back.
    RollbackInProgress,
    /// A failed creation was rolled back; the stack can only be deleted.
    RollbackComplete,
    /// A failed creation could not be rolled back; the stack can only be deleted.
    RollbackFailed,
    /// Being updated; the only status that can be canceled.
    UpdateInProgress,
    /// An update succeeded and old resources are being deleted.
    UpdateCompleteCleanupInProgress,
    /// Updated.
    UpdateComplete,
    /// An update failed and was not rolled back.
    UpdateFailed,
    /// A failed update is being rolled back.
    UpdateRollbackInProgress,
    /// A failed update was rolled back and its new resources are being deleted.
    UpdateRollbackCompleteCleanupInProgress,
    /// A failed update was rolled back; the stack is usable.
    UpdateRollbackComplete,
    /// A failed update could not be rolled back.
    UpdateRollbackFailed,
    /// Being deleted.
    DeleteInProgress,
    /// A deletion failed; the stack is partly deleted.
    DeleteFailed,
    /// Deleted; visible only by ARN.
    DeleteComplete,
    /// Resources are being imported.
    ImportInProgress,
    /// Imported.
    ImportComplete,
    /// A failed import is being rolled back.
    ImportRollbackInProgress,
    /// A failed import was rolled back.
    ImportRollbackComplete,
    /// A failed import could not be rolled back.
    ImportRollbackFailed,
    /// A status that this build does not know.
    Other(String),
}

/// Category of a stack status.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Class {
    /// The stack does not exist.
    Absent,
    /// A leftover of a change set, without resources.
    Review,
    /// An operation is in progress.
    Busy,
    /// Idle and usable.
    Ready,
    /// Idle after a failure without rollback.
    Paused,
    /// Idle, and needs a repair or a decision by the user.
    Stuck,
    /// Idle, and can only be deleted.
    Dead,
}

/// The statuses that AWS documents, with their API names.
pub const KNOWN: [(StackStatus, &str); 23] = [
    (StackStatus::ReviewInProgress, "REVIEW_IN_PROGRESS"),
    (StackStatus::CreateInProgress, "CREATE_IN_PROGRESS"),
    (StackStatus::CreateComplete, "CREATE_COMPLETE"),
    (StackStatus::CreateFailed, "CREATE_FAILED"),
    (StackStatus::RollbackInProgress, "ROLLBACK_IN_PROGRESS"),
    (StackStatus::RollbackComplete, "ROLLBACK_COMPLETE"),
    (StackStatus::RollbackFailed, "ROLLBACK_FAILED"),
    (StackStatus::UpdateInProgress, "UPDATE_IN_PROGRESS"),
    (StackStatus::UpdateCompleteCleanupInProgress, "UPDATE_COMPLETE_CLEANUP_IN_PROGRESS"),
    (StackStatus::UpdateComplete, "UPDATE_COMPLETE"),
    (StackStatus::UpdateFailed, "UPDATE_FAILED"),
    (StackStatus::UpdateRollbackInProgress, "UPDATE_ROLLBACK_IN_PROGRESS"),
    (StackStatus::UpdateRollbackCompleteCleanupInProgress, "UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS"),
    (StackStatus::UpdateRollbackComplete, "UPDATE_ROLLBACK_COMPLETE"),
    (StackStatus::UpdateRollbackFailed, "UPDATE_ROLLBACK_FAILED"),
    (StackStatus::DeleteInProgress, "DELETE_IN_PROGRESS"),
    (StackStatus::DeleteFailed, "DELETE_FAILED"),
    (StackStatus::DeleteComplete, "DELETE_COMPLETE"),
    (StackStatus::ImportInProgress, "IMPORT_IN_PROGRESS"),
    (StackStatus::ImportComplete, "IMPORT_COMPLETE"),
    (StackStatus::ImportRollbackInProgress, "IMPORT_ROLLBACK_IN_PROGRESS"),
    (StackStatus::ImportRollbackComplete, "IMPORT_ROLLBACK_COMPLETE"),
    (StackStatus::ImportRollbackFailed, "IMPORT_ROLLBACK_FAILED"),
];

impl From<&str> for StackStatus {
    /// Parses a status. An empty string is [`StackStatus::Absent`], an unknown one [`StackStatus::Other`].
    fn from(text: &str) -> Self {
        if text.is_empty() {
            return Self::Absent;
        }
        KNOWN
            .iter()
            .find(|(_, known)| *known == text)
            .map_or_else(|| Self::Other(text.to_owned()), |(status, _)| status.clone())
    }
}

impl StackStatus {
    /// Returns the API name, or `(none)` for an absent stack.
    #[must_use]
    pub fn text(&self) -> &str {
        match self {
            Self::Absent => "(none)",
            Self::Other(text) => text,
            known => KNOWN.iter().find(|(status, _)| status == known).map_or("", |(_, text)| text),
        }
    }

    /// Returns a description for users.
    #[must_use]
    pub const fn meaning(&self) -> &'static str {
        match self {
            Self::Absent => "there is no stack of that name",
            Self::ReviewInProgress => "an empty stack left by a change set; idle, despite its name",
            Self::CreateInProgress => "it is being created",
            Self::CreateComplete => "created",
            Self::CreateFailed => "its creation failed and the created resources were kept",
            Self::RollbackInProgress => "its creation failed and is being undone",
            Self::RollbackComplete => "its creation failed and was undone; only deletion is possible",
            Self::RollbackFailed => "its creation failed and could not be undone; only deletion is possible",
            Self::UpdateInProgress => "it is being updated",
            Self::UpdateCompleteCleanupInProgress => "updated; replaced resources are being removed",
            Self::UpdateComplete => "updated",
            Self::UpdateFailed => "an update failed and its changes were kept",
            Self::UpdateRollbackInProgress => "an update failed and is being undone",
            Self::UpdateRollbackCompleteCleanupInProgress => "an update was undone; new resources are being removed",
            Self::UpdateRollbackComplete => "an update failed and was undone; the stack is usable",
            Self::UpdateRollbackFailed => "an update failed and could not be undone",
            Self::DeleteInProgress => "it is being deleted",
            Self::DeleteFailed => "its deletion failed partway; only deletion is possible",
            Self::DeleteComplete => "deleted; visible only by ARN, for 90 days",
            Self::ImportInProgress => "resources are being imported into it",
            Self::ImportComplete => "resources were imported into it",
            Self::ImportRollbackInProgress => "an import failed and is being undone",
            Self::ImportRollbackComplete => "an import failed and was undone",
            Self::ImportRollbackFailed => "an import failed and could not be undone",
            Self::Other(_) => "a status that this version does not know",
        }
    }

    /// Returns the category. An unknown `*_IN_PROGRESS` counts as busy, any other unknown status as stuck.
    #[must_use]
    pub fn class(&self) -> Class {
        match self {
            Self::Absent | Self::DeleteComplete => Class::Absent,
            Self::ReviewInProgress => Class::Review,
            Self::CreateInProgress
            | Self::RollbackInProgress
            | Self::UpdateInProgress
            | Self::UpdateCompleteCleanupInProgress
            | Self::UpdateRollbackInProgress
            | Self::UpdateRollbackCompleteCleanupInProgress
            | Self::DeleteInProgress
            | Self::ImportInProgress
            | Self::ImportRollbackInProgress => Class::Busy,
            Self::CreateComplete
            | Self::UpdateComplete
            | Self::UpdateRollbackComplete
            | Self::ImportComplete
            | Self::ImportRollbackComplete => Class::Ready,
            Self::CreateFailed | Self::UpdateFailed => Class::Paused,
            Self::UpdateRollbackFailed | Self::ImportRollbackFailed => Class::Stuck,
            Self::RollbackComplete | Self::RollbackFailed | Self::DeleteFailed => Class::Dead,
            Self::Other(text) if text.ends_with("_IN_PROGRESS") => Class::Busy,
            Self::Other(_) => Class::Stuck,
        }
    }

    /// Returns whether an operation is in progress.
    #[must_use]
    pub fn is_busy(&self) -> bool {
        self.class() == Class::Busy
    }

    /// Returns whether no operation is in progress.
    #[must_use]
    pub fn is_terminal(&self) -> bool {
        !self.is_busy()
    }

    /// Returns whether the stack is idle and usable.
    #[must_use]
    pub fn is_ready(&self) -> bool {
        self.class() == Class::Ready
    }

    /// Returns whether the last change was undone, is being undone, or could not be.
    #[must_use]
    pub fn is_rollback(&self) -> bool {
        matches!(
            self,
            Self::RollbackInProgress
                | Self::RollbackComplete
                | Self::RollbackFailed
                | Self::UpdateRollbackInProgress
                | Self::UpdateRollbackCompleteCleanupInProgress
                | Self::UpdateRollbackComplete
                | Self::UpdateRollbackFailed
                | Self::ImportRollbackInProgress
                | Self::ImportRollbackComplete
                | Self::ImportRollbackFailed
        )
    }

    /// Returns whether all resources have their new state and only leftovers are removed.
    #[must_use]
    pub fn is_cleanup(&self) -> bool {
        matches!(self, Self::UpdateCompleteCleanupInProgress | Self::UpdateRollbackCompleteCleanupInProgress)
    }
}

impl fmt::Display for StackStatus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.text())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn status_text_round_trips() {
        for (status, text) in KNOWN {
            assert_eq!(StackStatus::from(text), status);
            assert_eq!(status.text(), text);
        }
    }

    #[test]
    fn in_progress_statuses_are_busy_except_review() {
        for (status, text) in KNOWN {
            let is_in_progress = text.ends_with("_IN_PROGRESS") && text != "REVIEW_IN_PROGRESS";
            assert_eq!(status.is_busy(), is_in_progress, "{text}");
            assert_eq!(status.is_terminal(), !is_in_progress, "{text}");
            assert_eq!(status.is_rollback(), text.contains("ROLLBACK"), "{text}");
        }
    }

    #[test]
    fn complete_suffix_does_not_imply_ready() {
        assert_eq!(StackStatus::from("UPDATE_ROLLBACK_COMPLETE").class(), Class::Ready);
        assert_eq!(StackStatus::from("ROLLBACK_COMPLETE").class(), Class::Dead);
    }

    #[test]
    fn an_unknown_status_is_survived() {
        assert_eq!(StackStatus::from("VALIDATE_IN_PROGRESS").class(), Class::Busy);
        assert_eq!(StackStatus::from("VALIDATE_FAILED").class(), Class::Stuck);
        assert_eq!(StackStatus::from("").class(), Class::Absent);
    }
}
