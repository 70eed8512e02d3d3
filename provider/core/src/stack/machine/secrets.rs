//! Secrets of an operation that an earlier run began. No token is made from a secret, so a run that joins such an
//! operation does not know whether it carries the same ones. Once it has ended well, the same request is sent again:
//! CloudFormation compares, and answers that there is nothing to do where they are the same. Where they were others,
//! the parameters that count changes of secrets are raised, so that nodes read the new ones. Part of the machine.

use super::step;
use super::{Machine, Phase};
use crate::failure::{Failure, FailureKind, Message};
use crate::ports::{ParameterValue, Stack, StackRequest};
use crate::stack::events::History;
use crate::stack::operation::{Goal, Operation};
use crate::stack::status::StackStatus;
use crate::stack::table::{self, Decision};
use crate::stack::token::{self, PENDING, is_marked};
use crate::time::Timestamp;

/// Mark in the token of a request that compares secrets.
const COMPARES: &str = "-secrets";
/// Mark in the token of a request that lets nodes read new secrets.
const RAISES: &str = "-nodes";

/// How far the comparison is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum Comparison {
    /// Nothing is to be compared.
    #[default]
    Nothing,
    /// The operation of an earlier run has not ended yet. `changed`: that run had changed secrets by comparing.
    Joined { changed: bool },
    /// The request is sent again.
    Asks { changed: bool },
    /// The secrets were others, and nodes have to read them.
    Raises,
}

impl Comparison {
    /// Returns where an attempt begins: at once with the question, if the last run did not come to it.
    pub(super) fn of(operation: &Operation) -> Self {
        let open = operation.stub.as_ref().is_some_and(|stub| stub.secrets_open) && carries_secrets(operation);
        if open && operation.goal == Goal::Update { Self::Asks { changed: false } } else { Self::Nothing }
    }
}

/// Returns whether a request sends a secret, rather than keeping the one that the stack has.
fn carries_secrets(operation: &Operation) -> bool {
    let sent = operation.request.iter().flat_map(|request| request.parameters.values());
    sent.into_iter().any(|value| matches!(value, ParameterValue::Secret(_)))
}

/// Returns whether a create goes on with what an earlier run of it began after the stack was complete.
pub(super) fn follows_a_create(token: &str, content: &str, status: &StackStatus) -> bool {
    let marked = token::is_for(token, content) && (is_marked(token, COMPARES) || is_marked(token, RAISES));
    let updates = matches!(
        status,
        StackStatus::UpdateInProgress | StackStatus::UpdateCompleteCleanupInProgress | StackStatus::UpdateComplete
    );
    marked && updates
}

/// Returns the value after this one, of a parameter that counts.
fn next(value: Option<&String>) -> String {
    let last = value.and_then(|text| text.parse::<u64>().ok()).unwrap_or(0);
    last.saturating_add(1).to_string()
}

impl Machine {
    /// Notes that an operation with this token, or a change set, was made by an earlier run.
    pub(super) fn goes_on_with(&mut self, token: &str) {
        // What this very run sent carries its own secrets.
        if self.comparison == Comparison::Nothing && self.token != token && carries_secrets(&self.operation) {
            self.comparison = Comparison::Joined { changed: is_marked(token, COMPARES) };
        }
    }

    /// Called when the stack is as asked: whether something of the secrets is left to be done first.
    pub(super) fn has_secrets_to_compare(&mut self) -> bool {
        self.comparison = match self.comparison {
            Comparison::Joined { changed } => Comparison::Asks { changed },
            Comparison::Asks { changed } if changed || !self.unchanged => {
                if self.operation.counters.is_empty() {
                    Comparison::Nothing
                } else {
                    Comparison::Raises
                }
            }
            _ => Comparison::Nothing,
        };
        if self.comparison == Comparison::Nothing {
            return false;
        }
        self.unchanged = false;
        self.phase = Phase::Look;
        true
    }

    /// Sends the request that is due; `false` where none is, or the stack takes no update now.
    pub(super) fn sends_secrets(&mut self, now: Timestamp, status: &StackStatus, history: &History) -> bool {
        let newest = history.token();
        let raises = match self.comparison {
            Comparison::Nothing | Comparison::Joined { .. } => return false,
            _ if table::decide(status, Goal::Update) != Decision::Update => return false,
            Comparison::Asks { changed } => {
                // A reply may have been lost: then the events tell that there was something to do.
                let changed = changed || *status == StackStatus::UpdateComplete && is_marked(newest, COMPARES);
                self.comparison = Comparison::Asks { changed };
                false
            }
            Comparison::Raises if newest == self.token && is_marked(newest, RAISES) => {
                self.settle();
                return true;
            }
            Comparison::Raises => true,
        };
        let (Some(stack), Some(request)) = (self.stack.clone(), self.operation.request.clone()) else { return false };
        let mut request = self.counted(request, &stack, raises);
        let mark = if raises { RAISES } else { COMPARES };
        let pending = if is_marked(&self.token, PENDING) { PENDING } else { "" };
        request.token = token::token(&format!("{}{pending}{mark}", self.content), &self.before);
        self.token.clone_from(&request.token);
        if raises {
            self.report(step::info(format!(
                "stack {}: the operation that was joined had other secrets; nodes read the present ones now",
                self.operation.name
            )));
        }
        // The stack is there: from here on a create is an update of it.
        self.operation.goal = Goal::Update;
        self.operation.resources = None;
        self.stack_id = Some(stack.id.clone());
        self.send_update(now, &stack.id, request);
        true
    }

    /// Returns the request with the counters as the stack has them, or each one higher.
    fn counted(&self, mut request: StackRequest, stack: &Stack, raises: bool) -> StackRequest {
        for name in &self.operation.counters {
            if let Some(value) = request.parameters.get_mut(name) {
                *value = if raises {
                    ParameterValue::Text(next(stack.parameters.get(name)))
                } else {
                    ParameterValue::Previous
                };
            }
        }
        request
    }

    /// Returns the failure of a comparison with its secrets noted as open. One that was rolled back leaves a stack with
    /// the secrets of an earlier run, and the client's state has to know that.
    pub(super) fn with_open_secrets(&self, mut failure: Failure) -> Failure {
        let compared = matches!(self.comparison, Comparison::Asks { .. } | Comparison::Raises);
        if compared && failure.kind == FailureKind::RolledBack {
            failure.kind = FailureKind::Stuck;
            failure.hints.push(Message::new(
                "the stack has the secrets that an earlier run gave it; the next run sends the present ones again",
            ));
        }
        failure
    }
}
