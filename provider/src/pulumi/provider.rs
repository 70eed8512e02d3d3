//! State shared by all calls to a provider, and the context of a single call.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use starburst_core::cluster::{Inputs, Requester, mark_outputs};
use starburst_core::failure::{Client, Failure};
use starburst_core::value::Value;
use tonic::Status;

use super::CLUSTER;
use super::progress::{Engine, Progress};
use super::run::Run;
use super::views::Target;
use super::wire::View;
use crate::environment::{Connection, Environment};
use crate::session::{Cancelled, Session, hide_secrets};

/// A provider instance. Clones share all state.
#[derive(Clone)]
pub struct Provider {
    pub(super) session: Session,
    pub(super) engine: Engine,
    run: Arc<Mutex<Run>>,
    /// Whether the engine supports views.
    views: Arc<AtomicBool>,
}

/// Context of one resource call.
pub(super) struct Operation {
    /// Connection to AWS.
    pub connection: Arc<dyn Connection>,
    /// Cancellation of this call.
    pub cancelled: Cancelled,
    pub progress: Progress,
    /// The client and resource that the call is for.
    pub requester: Requester,
}

impl Provider {
    /// Creates an unconfigured provider. `engine` is the address of the engine's gRPC service, if known.
    #[must_use]
    pub fn new(environment: Arc<dyn Environment>, engine: Option<&str>) -> Self {
        let provider = Self {
            session: Session::new(environment),
            engine: Engine::default(),
            run: Arc::default(),
            views: Arc::default(),
        };
        provider.engine.open(engine.unwrap_or_default());
        provider
    }

    /// Returns the state tracked since the last Configure call.
    pub(super) fn run(&self) -> MutexGuard<'_, Run> {
        self.run.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Cancels the running calls. Later calls are not affected.
    pub fn cancel(&self) {
        self.session.cancel();
    }

    /// Marks the outputs derived from secrets, so that the engine encrypts them.
    pub(super) fn mark_secrets(&self, outputs: &mut Value) {
        mark_outputs(outputs, self.run().has_secret_tags);
    }

    pub(super) fn environment(&self) -> &dyn Environment {
        self.session.environment()
    }

    pub(super) fn progress(&self, urn: &str) -> Progress {
        self.engine.progress(urn, "")
    }

    pub(super) fn set_supports_views(&self, supported: bool) {
        self.views.store(supported, Ordering::Relaxed);
    }

    /// Returns the destination for an operation's views.
    pub(super) fn views(&self, address: &str, token: &str, old: Vec<View>) -> Target {
        let supported = self.views.load(Ordering::Relaxed);
        Target { supported, address: address.to_owned(), token: token.to_owned(), old }
    }

    pub(super) fn configure_with(&self, config: Value) {
        *self.run() = Run::default();
        self.session.configure(config);
    }

    /// Creates the context for a call in the provider's region.
    pub(super) async fn operation(&self, urn: &str) -> Result<Operation, Failure> {
        self.operation_in(urn, &Inputs::default()).await
    }

    /// Creates the context for a call in the cluster's region, which defaults to the provider's.
    pub(super) async fn operation_in(&self, urn: &str, inputs: &Inputs) -> Result<Operation, Failure> {
        let cancelled = self.session.cancellation();
        let connection = self.session.connection(inputs).await?;
        let stack = inputs.stack_name().unwrap_or_default();
        let requester =
            Requester { state_location: self.environment().state_location(Client::Pulumi), ..requester(urn) };
        Ok(Operation { connection, cancelled, progress: self.engine.progress(urn, &stack), requester })
    }
}

impl Operation {
    /// Redacts the secrets in `inputs` from AWS messages.
    pub(super) fn hide_secrets_of(&self, inputs: &Inputs) {
        hide_secrets(self.connection.as_ref(), inputs);
    }
}

pub(super) fn requester(urn: &str) -> Requester {
    Requester::new(Client::Pulumi, urn)
}

/// Rejects every resource type except the cluster. Older engines leave `kind` empty; the type then comes from the URN.
pub(super) fn known_type(kind: &str, urn: &str) -> Result<(), Status> {
    let from_urn = urn.split("::").nth(2).and_then(|types| types.rsplit('$').next()).unwrap_or_default();
    let requested = if kind.is_empty() { from_urn } else { kind };
    if requested.is_empty() || requested == CLUSTER {
        return Ok(());
    }
    Err(Status::invalid_argument(format!("the resource type {requested} is unknown; the package has only {CLUSTER}")))
}
