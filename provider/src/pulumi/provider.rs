//! One configured provider and what its calls reach: connection, cancellation, progress, who asks. Knows no call of the
//! protocol.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use starburst_core::cluster::inputs::marks;
use starburst_core::cluster::{Inputs, Requester};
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

/// One provider, as the engine sees it. Clones share everything.
#[derive(Clone)]
pub struct Provider {
    pub(super) session: Session,
    pub(super) engine: Engine,
    run: Arc<Mutex<Run>>,
    /// Whether the engine said that it takes views.
    views: Arc<AtomicBool>,
}

/// What one call of a resource needs.
pub(super) struct Operation {
    /// The way to AWS.
    pub connection: Arc<dyn Connection>,
    /// Cancellation of this call.
    pub cancelled: Cancelled,
    /// Lines for the user.
    pub progress: Progress,
    /// Who asks.
    pub requester: Requester,
}

impl Provider {
    /// Returns a provider that is not configured yet. `engine` is the address of the engine's own service, when known.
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

    /// Returns what the engine has said of its state since it configured this provider.
    pub(super) fn run(&self) -> MutexGuard<'_, Run> {
        self.run.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Ends whatever runs; calls that come later are served.
    pub fn cancel(&self) {
        self.session.cancel();
    }

    /// Marks the outputs that follow from secrets, so that the engine encrypts them.
    pub(super) fn mark_secrets(&self, outputs: &mut Value) {
        marks::mark_outputs(outputs, self.run().has_secret_tags);
    }

    pub(super) fn environment(&self) -> &dyn Environment {
        self.session.environment()
    }

    pub(super) fn progress(&self, urn: &str) -> Progress {
        self.engine.progress(urn, "")
    }

    /// Notes what the engine says that it can do.
    pub(super) fn greeted(&self, takes_views: bool) {
        self.views.store(takes_views, Ordering::Relaxed);
    }

    /// Returns where the views of an operation go.
    pub(super) fn views(&self, address: &str, token: &str, old: Vec<View>) -> Target {
        let supported = self.views.load(Ordering::Relaxed);
        Target { supported, address: address.to_owned(), token: token.to_owned(), old }
    }

    pub(super) fn configure_with(&self, config: Value) {
        *self.run() = Run::default();
        self.session.configure(config);
    }

    /// Returns everything that a call for this URN may reach, in the provider's region.
    pub(super) async fn operation(&self, urn: &str) -> Result<Operation, Failure> {
        self.operation_in(urn, &Inputs::default()).await
    }

    /// Returns the same in the region that the inputs of a cluster name, if they do.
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
    /// Keeps every secret of these inputs out of AWS's words.
    pub(super) fn hide_secrets_of(&self, inputs: &Inputs) {
        hide_secrets(self.connection.as_ref(), inputs);
    }
}

/// Returns who asks, for a URN.
pub(super) fn requester(urn: &str) -> Requester {
    Requester::new(Client::Pulumi, urn)
}

/// Refuses every type but the one that there is. The engine fills `kind` in; older ones leave it out, and then the
/// URN says it.
pub(super) fn known_type(kind: &str, urn: &str) -> Result<(), Status> {
    let from_urn = urn.split("::").nth(2).and_then(|types| types.rsplit('$').next()).unwrap_or_default();
    let asked = if kind.is_empty() { from_urn } else { kind };
    if asked.is_empty() || asked == CLUSTER {
        return Ok(());
    }
    Err(Status::invalid_argument(format!("the resource type {asked} is unknown; the package has {CLUSTER} alone")))
}
