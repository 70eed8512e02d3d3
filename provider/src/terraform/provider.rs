//! One configured provider and what its calls reach: connection, cancellation, progress, and what the client has said of
//! its state. Knows no call of the protocol.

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

/// One provider, as a client sees it. Clones share everything.
#[derive(Clone)]
pub struct Provider {
    pub(super) session: Session,
    run: Arc<Mutex<Run>>,
    applies: Arc<AtomicU64>,
}

/// What one call of a resource needs.
pub(super) struct Operation {
    /// The way to AWS.
    pub connection: Arc<dyn Connection>,
    cancelled: Cancelled,
    progress: ProgressFile,
}

impl Operation {
    /// Returns everything that the core may reach.
    pub(super) fn ports(&self) -> Ports<'_> {
        self.connection.ports(&self.cancelled, &self.progress)
    }

    /// Returns region and name of the stack that these inputs describe.
    pub(super) fn stack_name(&self, inputs: &Inputs) -> String {
        format!("{}/{}", self.ports().identity.region(), inputs.stack_name().unwrap_or_default())
    }

    /// Keeps every secret of these inputs out of AWS's words.
    pub(super) fn hide_secrets_of(&self, inputs: &Inputs) {
        hide_secrets(self.connection.as_ref(), inputs);
    }

    /// Returns what the run warned of.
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

    /// Ends whatever runs; calls that come later are served.
    pub fn stop(&self) {
        self.session.cancel();
    }

    pub(super) fn environment(&self) -> &dyn Environment {
        self.session.environment()
    }

    /// Returns everything that a call for a cluster of these inputs may reach.
    pub(super) async fn operation(&self, inputs: &Inputs) -> Result<Operation, Failure> {
        let cancelled = self.session.cancellation();
        let connection = self.session.connection(inputs).await?;
        let name = inputs.stack_name().unwrap_or_default();
        Ok(Operation { connection, cancelled, progress: ProgressFile::from_env(&name, Client::Terraform) })
    }

    /// Returns what the client has said of its state since it configured this provider.
    pub(super) fn run(&self) -> MutexGuard<'_, Run> {
        self.run.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Takes settings over. A process that outlives a run, for a debugger, begins the next one with them.
    pub(super) fn configure_with(&self, settings: Value) {
        *self.run() = Run::default();
        self.session.configure(settings);
    }

    /// Returns who asks for a cluster of these inputs.
    pub(super) fn requester(&self, inputs: &Inputs) -> Requester {
        Requester {
            state_location: self.environment().state_location(Client::Terraform),
            ..identity::requester(inputs)
        }
    }

    /// Returns whether a plan is one that people look at: a client reads before it plans, and plans once more, without
    /// a read, on its way to the apply.
    pub(super) fn preview_use(&self, id: &str) -> PreviewUse {
        if self.run().take_fresh(id) { PreviewUse::Shown } else { PreviewUse::Again }
    }

    /// Returns a text that no other apply has, here or in another process.
    pub(super) fn next_apply(&self) -> String {
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let count = self.applies.fetch_add(1, Ordering::Relaxed);
        format!("{}-{}-{count}", since.as_millis(), std::process::id())
    }
}
