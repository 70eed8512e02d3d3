//! The real `pulumi`, with a YAML program.

use std::path::Path;
use std::sync::Arc;

use anyhow::Result;
use real_clients::pulumi::SECRETS_PROVIDER;
use real_clients::{PulumiProject, plugin};
use serde_json::{Value as Json, json};
use starburst_provider::pulumi::decode::UNKNOWN;
use tempfile::TempDir;

use super::{Deployment, Force, Output, Program, Simulator, Tool};
use crate::support::pulumi::{REGION, TYPE, URN};

/// A resource of the engine that returns its input.
const STASH: &str = "pulumi:index:Stash";

pub struct PulumiCli {
    project: PulumiProject,
    simulator: Simulator,
    /// The folder of a released plugin.
    released: Option<TempDir>,
}

impl PulumiCli {
    pub fn start(simulator: Simulator, released: Option<&Path>) -> Result<Self> {
        let mut environment = simulator.environment();
        environment.push((SECRETS_PROVIDER.to_owned(), format!("awskms://alias/pulumi?region={REGION}")));
        let empty = real_clients::Program::Yaml("name: suite\nruntime: yaml\n".to_owned());
        let released = released.map(plugin::installed).transpose()?;
        let folder = released.as_ref().map_or(plugin::folder()?, TempDir::path);
        Ok(Self { project: PulumiProject::new(empty, folder, &environment)?, simulator, released })
    }

    fn run(&mut self, program: &Program, resources: Json, command: &[&str]) -> Result<Output> {
        let folder = self.released.as_ref().map_or(plugin::folder()?, TempDir::path);
        let mut file = json!({
            "name": "suite", "runtime": "yaml", "resources": resources,
            "plugins": { "providers": [{ "name": "starburst", "path": folder }] },
        });
        if self.released.is_none() {
            file["config"] = json!({ "starburst:forbiddenAccountIds": { "value": program.forbidden_accounts() } });
        }
        // Only the references that `resources` marks are interpolated.
        let text = serde_yaml_ng::to_string(&file)?.replace("${", "$${").replace("ref{", "${");
        std::fs::write(self.project.folder().join("Pulumi.yaml"), text)?;
        program.environment().iter().for_each(|(name, value)| self.project.set_env(name, value));
        let flags: &[&str] = if program.force == Some(Force::Flag) { &["--replace", URN] } else { &[] };
        let run = self.project.run(&[command, flags, &["--non-interactive"]].concat())?;
        let text = run.text();
        let has_changes = ["create", "update", "replace", "delete"]
            .iter()
            .any(|step| text.contains(&format!("Cluster joint {step}")));
        Ok(Output::new(run.status.success(), has_changes, &text))
    }
}

fn resources(program: &Program, is_preview: bool) -> Json {
    let (mut resources, mut program) = (json!({}), program.clone());
    if let Some(path) = program.dependency {
        let options = json!({ "replaceOnChanges": ["input"], "deleteBeforeReplace": true });
        resources["source"] = json!({ "type": STASH, "properties": { "input": program.at(path) }, "options": options });
        program = program.with(path, "ref{source.output}");
    }
    if let Some(path) = program.unknown.filter(|_| is_preview) {
        resources["later"] = json!({ "type": STASH, "properties": { "input": UNKNOWN } });
        program = program.with(path, "ref{later.output}");
    }
    let mut options = program.options.clone();
    options["deleteBeforeReplace"] = json!(!program.creates_first);
    if program.force == Some(Force::Option) {
        options["replaceOnChanges"] = json!(["*"]);
    }
    resources["joint"] = json!({ "type": TYPE, "properties": program.inputs, "options": options });
    resources
}

impl Deployment for PulumiCli {
    fn simulator(&self) -> Arc<fake_aws::World> {
        self.simulator.world.clone()
    }

    fn preview(&mut self, program: &Program) -> Result<Output> {
        self.run(program, resources(program, true), &["preview"])
    }

    fn apply(&mut self, program: &Program) -> Result<Output> {
        self.run(program, resources(program, false), &["up", "--yes", "--skip-preview"])
    }

    fn refresh(&mut self, program: &Program) -> Result<Output> {
        self.run(program, resources(program, false), &["refresh", "--yes", "--skip-preview"])
    }

    fn destroy(&mut self, program: &Program) -> Result<Output> {
        // Without the program, the provider gets the settings in the state.
        let settings = format!("--run-program={}", program.forbids_account);
        self.run(program, resources(program, false), &["destroy", "--yes", "--skip-preview", &settings])
    }

    fn set_tainted(&mut self, is_tainted: bool) -> Result<()> {
        self.project.run(&["state", if is_tainted { "taint" } else { "untaint" }, "--yes", URN])?.success().map(drop)
    }

    fn tool(&self) -> Tool {
        Tool::Pulumi
    }

    fn load(&mut self, state: &Json) -> Result<()> {
        let mut state = state.clone();
        // The key of the stack that exported it does not exist here.
        state["deployment"]["secrets_providers"] =
            self.project.stack_export()?["deployment"]["secrets_providers"].take();
        self.project.stack_import(&state)?.success().map(drop)
    }

    fn state(&self) -> Result<Json> {
        self.project.stack_export_with_secrets()
    }

    fn import(&mut self, program: &Program, id: &str) -> Result<Output> {
        self.run(
            program,
            json!({}),
            &["import", "--yes", "--generate-code=false", "--protect=false", TYPE, "joint", id],
        )
    }
}
