//! The real `terraform`, with a configuration in JSON.

use std::path::Path;
use std::sync::Arc;

use anyhow::Result;
use real_clients::terraform::ProjectOptions;
use real_clients::{Client, TerraformProject, plugin};
use serde_json::{Value as Json, json};
use starburst_schema::naming::snake_case;
use starburst_schema::terraform::resource;

use super::{Deployment, Force, Output, Program, Simulator, Tool};
use crate::support::terraform::client::CLUSTER;
use crate::support::terraform::snake;

const ADDRESS: &str = "starburst_presto_alluxio_cluster.joint";

pub struct TerraformCli {
    project: TerraformProject,
    simulator: Simulator,
    is_released: bool,
    has_saved_plan: bool,
    /// Changing it makes the output of `terraform_data.source` unknown.
    revision: u32,
}

impl TerraformCli {
    pub fn start(simulator: Simulator, released: Option<&Path>) -> Result<Self> {
        let required = json!({ "terraform": { "required_providers": { "starburst": { "source": plugin::SOURCE } } } });
        let options = ProjectOptions::new(Client::Terraform115, &[("required.tf.json", &required.to_string())]);
        let plugin = released.map(Path::to_path_buf);
        let project = TerraformProject::new(ProjectOptions { env: simulator.environment(), plugin, ..options })?;
        Ok(Self { project, simulator, is_released: released.is_some(), has_saved_plan: false, revision: 0 })
    }

    fn write(&mut self, program: &Program) -> Result<()> {
        let (path, is_triggered) = (program.unknown.or(program.dependency), program.force == Some(Force::Option));
        self.revision += u32::from(program.unknown.is_some() || is_triggered);
        let known = snake(&program.inputs, &resource::cluster());
        let at = |path: &str| path.split('.').fold(&known, |value, name| &value[snake_case(name)]);
        let source = json!({ "input": { "value": path.map_or(&Json::Null, at), "revision": self.revision } });
        let mut cluster =
            snake(&program.inputs_with(path, "ref{terraform_data.source.output.value}"), &resource::cluster());
        let triggers = Vec::from_iter(is_triggered.then_some("terraform_data.source"));
        cluster["lifecycle"] =
            json!({ "create_before_destroy": program.creates_first, "replace_triggered_by": triggers });
        let settings = json!({ "forbidden_account_ids": program.forbidden_accounts() });
        let file = json!({
            "provider": { "starburst": if self.is_released { json!({}) } else { settings } },
            "resource": { CLUSTER: { "joint": cluster }, "terraform_data": { "source": source } },
        });
        self.project.write("main.tf.json", &format!("{file:#}").replace("${", "$${").replace("ref{", "${"))
    }

    fn run(&mut self, program: &Program, command: &str, arguments: &[&str]) -> Result<Output> {
        let mut flags = vec![command, "-no-color", "-input=false"];
        if arguments != ["saved"] {
            self.write(program)?;
            flags.extend(["-replace", ADDRESS].into_iter().filter(|_| program.force == Some(Force::Flag)));
        }
        program.environment().iter().for_each(|(name, value)| self.project.set_env(name, value));
        let run = self.project.run(&[&flags, arguments].concat())?;
        let (passed, text) = (run.status.success(), run.text());
        let has_changes =
            ["will be", "must be", "is tainted"].iter().any(|verb| text.contains(&format!("# {ADDRESS} {verb}")));
        self.has_saved_plan = command == "plan" && passed && has_changes;
        Ok(Output::new(passed, has_changes, &text))
    }
}

impl Deployment for TerraformCli {
    fn simulator(&self) -> Arc<fake_aws::World> {
        self.simulator.world.clone()
    }

    fn preview(&mut self, program: &Program) -> Result<Output> {
        self.run(program, "plan", &["-out=saved"])
    }

    fn apply(&mut self, program: &Program) -> Result<Output> {
        self.run(program, "apply", &[if self.has_saved_plan { "saved" } else { "-auto-approve" }])
    }

    fn refresh(&mut self, program: &Program) -> Result<Output> {
        self.run(program, "apply", &["-refresh-only", "-auto-approve"])
    }

    fn destroy(&mut self, program: &Program) -> Result<Output> {
        self.run(program, "destroy", &["-auto-approve"])
    }

    fn set_tainted(&mut self, is_tainted: bool) -> Result<()> {
        self.project.run(&[if is_tainted { "taint" } else { "untaint" }, ADDRESS])?.success().map(drop)
    }

    fn tool(&self) -> Tool {
        Tool::Terraform
    }

    fn load(&mut self, state: &Json) -> Result<()> {
        self.project.write("terraform.tfstate", &state.to_string())
    }

    fn state(&self) -> Result<Json> {
        Ok(serde_json::from_str(&self.project.state_file())?)
    }

    fn import(&mut self, program: &Program, id: &str) -> Result<Output> {
        self.run(program, "import", &[ADDRESS, id])
    }
}
