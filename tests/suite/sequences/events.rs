//! What happens to a cluster besides the changes of its program.

use anyhow::{Context, Result, ensure};
use fake_aws::faults::{Faults, NodeFate, Phase};
use fake_aws::{World, seed};
use serde_json::{Value as Json, json};
use starburst_core::template::BODY;
use starburst_schema::{Clients, FIELDS};
use starburst_tests::support::deployment::outcome::{Inventory, REPLACEMENT, apply_and_compare, apply_as_previewed};
use starburst_tests::support::deployment::{Deployment, Output, Program, Tool};
use starburst_tests::support::outside::Outside;
use starburst_tests::support::pulumi::REGION;

use super::generator::Generator;
use crate::parity::set;

pub const UNPLANNED: &str = "SB3019";
const COPY: &str = "copy.yaml";

/// An event before or during a change.
#[derive(Debug, Clone, Copy)]
pub enum Event {
    /// A parameter and its new value.
    Console(&'static str, &'static str),
    /// A group and its process.
    Suspended(&'static str, &'static str),
    /// The group that fails in the first attempt.
    Failure(&'static str),
    /// The other client imports the cluster, and hands it back.
    Move,
    /// The change is a switch of template.
    Switch,
}

impl Event {
    /// Draws an event for every third change, and adapts the change to it.
    pub fn draw(generator: &mut Generator, program: &Program, next: &mut Program) -> Option<Self> {
        let (group, input, parameter) = [
            ("Workers", "ec2.workerInstanceType", "WorkerInstanceType"),
            ("Coordinators", "ec2.coordinatorInstanceType", "CoordinatorInstanceType"),
        ][generator.below(2)];
        let only_modifies = next.at("stack.policyBody").as_str().is_some_and(|policy| policy.contains("Update:Modify"));
        let event = match (generator.below(15), generator.below(2)) {
            // Express mode refuses the rolling update that reverts the change.
            (0, _) if next.at("stack.deploymentMode") == "express" => return None,
            // A stack policy that allows only modifications refuses the blue/green update that reverts it.
            (0, _) if next.at("ec2.rollingUpdate.strategy") == "blueGreen" && only_modifies => return None,
            (0, 0) if group == "Workers" => Self::Console("WorkersCount", "3"),
            (0, _) => Self::Console(parameter, "r5.8xlarge"),
            (1, process) => Self::Suspended(group, ["Launch", "Terminate"][process]),
            (2, _) => Self::Failure(group),
            (3, _) => Self::Move,
            (4, choice) => {
                let url = format!("https://{}.s3.{REGION}.amazonaws.com/{COPY}", seed::BUCKET);
                let mut template = if choice == 0 { json!({ "current": true }) } else { json!({ "url": url }) };
                template["capabilities"] = json!(["CAPABILITY_IAM"]);
                let template = if is_custom(program) { Json::Null } else { template };
                *next = Program { inputs: set(&program.inputs, "stack.template", &template), ..program.clone() };
                Self::Switch
            }
            _ => return None,
        };
        if matches!(event, Self::Suspended(..) | Self::Failure(_)) && generator.below(2) == 0 {
            *next = next.with(input, "r7i.xlarge");
        }
        Some(event)
    }

    /// Lets the event happen, and applies `next`. Returns the last preview.
    pub fn apply(
        self,
        tool: Tool,
        client: &mut Box<dyn Deployment>,
        program: &Program,
        next: &Program,
    ) -> Result<Output> {
        let outside = Outside { simulator: &client.simulator() };
        let known = &Program { unknown: None, ..next.clone() };
        match self {
            // A custom template can lack the parameter or the group.
            Self::Console(name, value) if outside.stack(&[(name, value)], json!({})).is_ok() => {
                let is_applied = apply_and_compare(client.as_mut(), known)?.passed;
                client.refresh(if is_applied { known } else { program })?.success()?;
                return apply_as_previewed(client.as_mut(), known)?.success().context("after a refresh");
            }
            Self::Suspended(group, process) if outside.processes("SuspendProcesses", group, process).is_ok() => {
                let preview = apply_and_compare(client.as_mut(), known)?;
                outside.processes("ResumeProcesses", group, process).ok();
                if preview.passed {
                    return Ok(preview);
                }
                preview.shows("SB3020")?;
            }
            Self::Failure(group) if !client.preview(known)?.text.contains(REPLACEMENT) => {
                if group == "Workers" {
                    outside.simulator.node_fate(group, NodeFate::Fails, 1);
                } else {
                    outside.simulator.fail_resource(group, Phase::Update, "Internal failure", 1);
                }
                let attempt = client.apply(known)?;
                outside.simulator.with(|state| state.faults = Faults::default());
                if attempt.passed {
                    return Ok(attempt);
                }
                // Without a rollback, the preview also names the nodes that the first attempt has replaced.
                if known.at("stack.onFailure") == "keep" {
                    return client.apply(known)?.success().context("after the failure");
                }
                return apply_undisturbed(client.as_mut(), known)?.success().context("after the failure");
            }
            Self::Move => {
                *client = import(tool.other(), client.as_ref(), program).context("the other client")?;
                *client = import(tool, client.as_ref(), program).context("the first client")?;
            }
            _ => {}
        }
        apply_undisturbed(client.as_mut(), next)
    }
}

/// Stores an edited copy of the bundled template.
pub fn host_copy(simulator: &World) {
    let added = "\nResources:\n  Notices: {Type: 'AWS::SNS::Topic'}\n";
    simulator.put_object(REGION, seed::BUCKET, COPY, BODY.replacen("\nResources:\n", added, 1));
}

/// Applies a program to a stack that nobody else has changed, so the plan must be complete.
pub fn apply_undisturbed(client: &mut dyn Deployment, program: &Program) -> Result<Output> {
    apply_as_previewed(client, program)?.lacks(UNPLANNED)?.lacks("the stack differs from this program")
}

fn is_custom(program: &Program) -> bool {
    let template = program.at("stack.template");
    template["current"] == true || template["url"].is_string() || template["body"].is_string()
}

/// Imports the cluster into an empty state, and applies its program.
fn import(tool: Tool, from: &dyn Deployment, program: &Program) -> Result<Box<dyn Deployment>> {
    let simulator = from.simulator();
    let (mut client, before) = (tool.start_on(simulator.clone())?, Inventory::of(&simulator));
    let mut program = program.clone();
    // An import cannot compare the values that AWS hides, so the apply sends them again.
    let has_secrets = FIELDS.iter().any(|field| field.is_secret() && !program.at(field.path).is_null());
    for field in FIELDS.iter().filter(|field| tool.is_pulumi() && field.clients == Clients::TerraformOnly) {
        program.inputs = set(&program.inputs, field.path, &Json::Null);
    }
    client.import(&program, before.stacks.keys().next().context("no stack")?)?.success()?;
    let preview = apply_undisturbed(client.as_mut(), &program)?.success()?;
    let after = Inventory::of(&simulator).without_scaled_workers();
    ensure!(has_secrets || after.nodes == before.without_scaled_workers().nodes, "new nodes after: {}", preview.text);
    Ok(client)
}
