//! Terraform's commands, in process.

use std::sync::Arc;

use anyhow::Result;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value as Json, json};
use starburst_schema::terraform::resource;
use tokio::runtime::{Builder, Runtime};

use super::{Deployment, Output, Program};
use crate::support::model_world;
use crate::support::terraform::bench::{Applied, Planned, Stored, TerraformBench};
use crate::support::terraform::client::{Diagnostic, errors};
use crate::support::terraform::core::Action;
use crate::support::terraform::snake;
use crate::support::terraform::value::unknown;

pub struct InProcess {
    bench: TerraformBench,
    saved: Option<Planned>,
    applied: Program,
    runtime: Runtime,
}

impl InProcess {
    pub fn start(world: Arc<fake_aws::World>) -> Result<Self> {
        let runtime = Builder::new_current_thread().enable_all().build()?;
        Ok(Self {
            bench: runtime.block_on(TerraformBench::on(json!({}), runtime.block_on(model_world::serve(world))?))?,
            saved: None,
            applied: Program::default(),
            runtime,
        })
    }

    fn configure(&mut self, program: &Program) -> Result<()> {
        self.saved = None;
        self.bench.create_before_destroy = program.creates_first;
        self.bench.forces_replacement = program.force.is_some();
        self.bench.clear_calls();
        self.bench.reconfigure(&json!({
            "region": program.region, "access_key": program.account, "secret_key": "simulated",
            "forbidden_account_ids": program.forbidden_accounts(),
        }))
    }

    fn run(
        &mut self,
        program: &Program,
        command: impl AsyncFnOnce(&mut TerraformBench) -> Result<Applied>,
    ) -> Result<Output> {
        self.configure(program)?;
        Ok(output(&self.runtime.block_on(command(&mut self.bench))?.diagnostics, false))
    }
}

fn output(diagnostics: &[Diagnostic], has_changes: bool) -> Output {
    let text = Vec::from_iter(diagnostics.iter().map(Diagnostic::text)).join("\n");
    Output::new(errors(diagnostics).is_empty(), has_changes, &text)
}

impl Deployment for InProcess {
    fn simulator(&self) -> Arc<fake_aws::World> {
        self.bench.simulator.clone()
    }

    fn preview(&mut self, program: &Program) -> Result<Output> {
        self.configure(program)?;
        let path = program.unknown.or(program.dependency.filter(|path| program.at(path) != self.applied.at(path)));
        let config = snake(&program.inputs_with(path, unknown()), &resource::cluster());
        let planned = self.runtime.block_on(self.bench.try_plan(&config))?;
        let mut output = output(&planned.diagnostics, planned.action != Action::NoOp);
        output.text.extend(planned.changes.iter().take(5).map(|change| format!(" ~ {change}")));
        self.saved = (output.passed && output.has_changes).then_some(planned);
        Ok(output)
    }

    fn apply(&mut self, program: &Program) -> Result<Output> {
        let Some(planned) = self.saved.take() else {
            let shown = self.preview(program)?;
            return if self.saved.is_some() { self.apply(program) } else { Ok(shown) };
        };
        self.applied = program.clone();
        // The objects around an unknown value stay in the configuration if it turns out to be null.
        let mut inputs = program.inputs.clone();
        if let Some(path) = program.unknown {
            *path.split('.').fold(&mut inputs, |value, name| &mut value[name]) = program.at(path).clone();
        }
        self.run(program, async |bench| {
            bench.restart().await?;
            bench.apply_planned(planned, &snake(&inputs, &resource::cluster())).await
        })
    }

    fn refresh(&mut self, program: &Program) -> Result<Output> {
        self.run(program, async |bench| bench.try_refresh().await)
    }

    fn destroy(&mut self, program: &Program) -> Result<Output> {
        // The client refreshes by an ordinary plan.
        let plan = self.preview(program)?;
        if plan.passed { self.run(program, async |bench| bench.try_destroy().await) } else { Ok(plan) }
    }

    fn set_tainted(&mut self, is_tainted: bool) -> Result<()> {
        self.bench.store(self.bench.stored().map(|stored| Stored { tainted: is_tainted, ..stored }));
        Ok(())
    }

    fn tool(&self) -> super::Tool {
        super::Tool::TerraformBench
    }

    fn load(&mut self, state: &Json) -> Result<()> {
        let mut resources = state["resources"].as_array().into_iter().flatten();
        let cluster = resources.find(|one| one["name"] == "joint").map_or(&Json::Null, |one| &one["instances"][0]);
        self.bench.store(Some(Stored {
            attributes: cluster["attributes"].to_string(),
            version: cluster["schema_version"].as_i64().unwrap_or_default(),
            private: STANDARD.decode(cluster["private"].as_str().unwrap_or_default())?,
            identity: cluster["identity"].to_string(),
            tainted: false,
        }));
        Ok(())
    }

    fn import(&mut self, program: &Program, id: &str) -> Result<Output> {
        self.run(program, async |bench| bench.try_import(id, &Json::Null).await)
    }
}
