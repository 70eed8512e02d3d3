//! State shared by all calls to a provider, and the context of a single call.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{SystemTime, UNIX_EPOCH};

use starburst_core::cluster::{Inputs, PreviewUse, Requester};
use starburst_core::failure::{Client, Failure};
use starburst_core::ports::Ports;
use starburst_core::value::Value;

use super::identity;
use super::run::Run;
use super::values::diagnostics;
use super::wire::Diagnostic;
use crate::environment::{Connection, Environment};
use crate::progress_file::ProgressFile;
use crate::session::{Cancelled, Session, hide_secrets};

/// A provider instance. Clones share all state.
#[derive(Clone)]
pub struct Provider {
    pub(super) session: Session,
    run: Arc<Mutex<Run>>,
    applies: Arc<AtomicU64>,
}

/// Context of one resource call.
pub(super) struct Operation {
    /// Connection to AWS.
    pub connection: Arc<dyn Connection>,
    cancelled: Cancelled,
    progress: ProgressFile,
}

impl Operation {
    /// Returns the interfaces through which the core performs I/O.
    pub(super) fn ports(&self) -> Ports<'_> {
        self.connection.ports(&self.cancelled, &self.progress)
    }

    /// Returns `region/name` for the stack that these inputs describe.
    pub(super) fn stack_name(&self, inputs: &Inputs) -> String {
        format!("{}/{}", self.ports().identity.region(), inputs.stack_name().unwrap_or_default())
    }

    /// Redacts the secrets in `inputs` from AWS messages.
    pub(super) fn hide_secrets_of(&self, inputs: &Inputs) {
        hide_secrets(self.connection.as_ref(), inputs);
    }

    /// Returns the warnings collected during the operation.
    pub(super) fn finish(&self) -> Vec<Diagnostic> {
        diagnostics::warnings(self.progress.take_warnings())
    }
}

impl Provider {
    /// Returns a provider that is not configured yet.
    #[must_use]
    pub fn new(environment: Arc<dyn Environment>) -> Self {
        Self { session: Session::new(environment), run: Arc::default(), applies: Arc::default() }
    }

    /// Cancels the running calls. Later calls are not affected.
    pub fn stop(&self) {
        self.session.cancel();
    }

    pub(super) fn environment(&self) -> &dyn Environment {
        self.session.environment()
    }

    /// Creates the context for a call on the cluster with these inputs.
    pub(super) async fn operation(&self, inputs: &Inputs) -> Result<Operation, Failure> {
        let cancelled = self.session.cancellation();
        let connection = self.session.connection(inputs).await?;
        let name = inputs.stack_name().unwrap_or_default();
        Ok(Operation { connection, cancelled, progress: ProgressFile::from_env(&name, Client::Terraform) })
    }

    /// Returns the state tracked since the provider was configured.
    pub(super) fn run(&self) -> MutexGuard<'_, Run> {
        self.run.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Stores the settings and starts a new run. In debug mode, one process serves several runs.
    pub(super) fn configure_with(&self, settings: Value) {
        *self.run() = Run::default();
        self.session.configure(settings);
    }

    /// Returns the requester for a cluster, including the location of the client's state.
    pub(super) fn requester(&self, inputs: &Inputs) -> Requester {
        Requester {
            state_location: self.environment().state_location(Client::Terraform),
            ..identity::requester(inputs)
        }
    }

    /// Returns whether this plan is shown to the user. The client reads the resource before a plan that it shows, but
    /// not before the plan that it repeats during the apply.
    pub(super) fn preview_use(&self, id: &str) -> PreviewUse {
        if self.run().take_fresh(id) { PreviewUse::Shown } else { PreviewUse::Again }
    }

    /// Returns an ID for an apply or an import that is unique across processes.
    pub(super) fn next_apply(&self) -> String {
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let count = self.applies.fetch_add(1, Ordering::Relaxed);
        format!("{}-{}-{count}", since.as_millis(), std::process::id())
    }
}
