//! Pulumi's commands, in process. Source of the calls and their order: the engine's `step_generator.go`, 3.280.

use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Context, Result, anyhow};
use serde_json::{Value as Json, json};
use starburst_provider::pulumi::decode::UNKNOWN;
use starburst_provider::pulumi::wire::LogRequest;
use starburst_provider::pulumi::wire::diff_response::DiffChanges;
use starburst_provider::pulumi::wire::engine_server::{Engine, EngineServer};
use tokio::runtime::{Builder, Runtime};
use tonic::transport::Server;
use tonic::transport::server::TcpIncoming;
use tonic::{Request, Response, Status};

use super::{Deployment, Force, Output, Program};
use crate::support::model_world;
use crate::support::pulumi::{ApplyFailure, Bench, Stored};

/// The messages that the engine would print at the end.
#[derive(Clone, Default)]
struct Log(Arc<Mutex<String>>);

#[tonic::async_trait]
impl Engine for Log {
    async fn log(&self, request: Request<LogRequest>) -> Result<Response<()>, Status> {
        let line = request.into_inner();
        if !line.ephemeral {
            self.0.lock().unwrap_or_else(PoisonError::into_inner).extend([&line.message, "\n"]);
        }
        Ok(Response::new(()))
    }
}

pub struct InProcess {
    bench: Bench,
    state: Option<Stored>,
    is_tainted: bool,
    log: Log,
    runtime: Runtime,
}

impl InProcess {
    pub fn start(world: Arc<fake_aws::World>) -> Result<Self> {
        let (runtime, log) = (Builder::new_current_thread().enable_all().build()?, Log::default());
        let mut bench = runtime.block_on(Bench::on(json!({}), runtime.block_on(model_world::serve(world))?))?;
        let listener = runtime.block_on(tokio::net::TcpListener::bind(("127.0.0.1", 0)))?;
        bench.engine = Some(listener.local_addr()?.to_string());
        let incoming = TcpIncoming::from(listener).with_nodelay(Some(true));
        runtime.spawn(Server::builder().add_service(EngineServer::new(log.clone())).serve_with_incoming(incoming));
        Ok(Self { bench, state: None, is_tainted: false, log, runtime })
    }

    /// The engine treats a taint like `--replace`.
    fn with_taint(&self, program: &Program) -> Program {
        Program { force: self.is_tainted.then_some(Force::Flag).or(program.force), ..program.clone() }
    }

    /// Runs a command with a new provider. It returns whether the cluster changes.
    fn run(
        &mut self,
        program: &Program,
        command: impl AsyncFnOnce(&Bench, &mut Option<Stored>) -> Result<bool>,
    ) -> Result<Output> {
        self.bench.reconfigure(json!({
            "region": program.region, "accessKey": program.account, "secretKey": "simulated",
            "forbiddenAccountIds": program.forbidden_accounts(),
        }));
        self.runtime.block_on(self.bench.restart())?;
        let result = self.runtime.block_on(command(&self.bench, &mut self.state));
        let log = std::mem::take(&mut *self.log.0.lock().unwrap_or_else(PoisonError::into_inner));
        Ok(match result {
            Ok(has_changes) => Output::new(true, has_changes, &log),
            Err(error) => Output::new(false, false, &format!("{log}{error:#}")),
        })
    }
}

async fn up(bench: &Bench, state: &mut Option<Stored>, program: &Program, is_preview: bool) -> Result<bool> {
    let written = program.inputs_with(program.unknown.filter(|_| is_preview), UNKNOWN);
    let delete = async |old: &Stored| if is_preview { Ok(()) } else { bench.delete_in_run(old).await };
    if let Some(old) = state
        && let Some(inputs) = without_dependency(old, program)
        && !bench.diff(old, &inputs).await?.replaces.is_empty()
    {
        delete(old).await?;
        *state = None;
    }
    if let Some(old) = state.as_mut().filter(|_| program.force != Some(Force::Flag)) {
        let inputs = bench.checked(Some(&old.inputs), &written).await?;
        let diff = bench.diff(old, &inputs).await?;
        if diff.changes() == DiffChanges::DiffNone {
            old.inputs = inputs;
            return Ok(false);
        }
        if diff.replaces.is_empty() && program.force.is_none() {
            let updated = bench.update_with(old, &inputs, is_preview).await?;
            return store(state, updated).map(|()| true);
        }
    }
    let inputs = bench.checked(None, &written).await?;
    if let Some(old) = state.as_ref().filter(|_| !program.creates_first) {
        delete(old).await?;
        *state = None;
    }
    let replaced = state.clone();
    store(state, bench.create_with(&inputs, is_preview).await?)?;
    if let Some(old) = replaced {
        delete(&old).await?;
    }
    Ok(true)
}

/// Returns the old inputs with the section unknown whose dependency is replaced.
fn without_dependency(old: &Stored, program: &Program) -> Option<Json> {
    let old = Program { inputs: old.inputs.clone(), ..Program::default() };
    let path = program.dependency.filter(|path| old.at(path) != program.at(path))?;
    Some(old.inputs_with(path.split('.').next(), UNKNOWN))
}

fn store(state: &mut Option<Stored>, result: Result<Stored, ApplyFailure>) -> Result<()> {
    let (stored, result) = match result {
        Ok(stored) => (Some(stored), Ok(())),
        Err(failure) => (failure.partial, Err(anyhow!(failure.text))),
    };
    *state = stored.or(state.take());
    result
}

impl Deployment for InProcess {
    fn simulator(&self) -> Arc<fake_aws::World> {
        self.bench.simulator.clone()
    }

    fn preview(&mut self, program: &Program) -> Result<Output> {
        let program = &self.with_taint(program);
        self.run(program, async |bench, state| up(bench, &mut state.clone(), program, true).await)
    }

    fn apply(&mut self, program: &Program) -> Result<Output> {
        let program = &self.with_taint(program);
        self.run(program, async |bench, state| up(bench, state, program, false).await)
    }

    fn refresh(&mut self, program: &Program) -> Result<Output> {
        self.run(program, async |bench, state| {
            let old = state.as_ref().context("no cluster")?;
            let live = bench.refresh(old).await?;
            if let Some(live) = &live {
                bench.diff(live, &old.inputs).await?;
            }
            *state = live;
            Ok(false)
        })
    }

    fn destroy(&mut self, program: &Program) -> Result<Output> {
        self.run(program, async |bench, state| {
            bench.delete_in_run(state.as_ref().context("no cluster")?).await?;
            *state = None;
            Ok(true)
        })
    }

    fn set_tainted(&mut self, is_tainted: bool) -> Result<()> {
        self.is_tainted = is_tainted;
        Ok(())
    }

    fn tool(&self) -> super::Tool {
        super::Tool::PulumiBench
    }

    fn load(&mut self, state: &Json) -> Result<()> {
        self.state = Some(Stored::from_export(state)?);
        Ok(())
    }

    fn import(&mut self, program: &Program, id: &str) -> Result<Output> {
        self.run(program, async |bench, state| {
            *state = Some(bench.import(id).await?.context("no such cluster")?);
            Ok(true)
        })
    }
}
