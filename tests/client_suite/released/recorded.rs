//! A state and its stack as a released plugin left them, in one file for each template version and client.

use std::path::PathBuf;

use anyhow::{Context, Result, anyhow, ensure};
use real_clients::place;
use serde_json::{Value as Json, json};
use starburst_core::stack::change_set::as_returned;
use starburst_core::template;
use starburst_tests::demo::stand_in::StandIn;

use crate::clients::wait_for;
use crate::programs::states::{RECORD, about};

/// The template versions with which the released plugins create stacks.
pub const VERSIONS: [u32; 2] = [2, 3];

fn file(version: u32, client: &str) -> PathBuf {
    place::workspace().join(format!("tests/client_suite/released/template-{version}-{client}.json"))
}

fn region(stand_in: &StandIn) -> Result<String> {
    Ok(stand_in.env().into_iter().find(|(name, _)| name == "AWS_REGION").context("a region")?.1)
}

fn call(stand_in: &StandIn, action: &str, request: Json) -> Result<Json> {
    let world = stand_in.world().context("the simulator")?;
    world.call_in(&region(stand_in)?, "cloudformation", action, request).map_err(|error| anyhow!("{action}: {error}"))
}

/// Writes the only stack and its state to their file, if that is asked for.
pub fn record(stand_in: &StandIn, client: &str, state: &Json) -> Result<()> {
    if std::env::var_os(RECORD).is_none() {
        return Ok(());
    }
    let mut stack = call(stand_in, "DescribeStacks", json!({}))?["Stacks"][0].take();
    let named = json!({ "StackName": stack["StackName"] });
    let body = call(stand_in, "GetTemplate", named.clone())?["TemplateBody"].take();
    let bundled = body.as_str().and_then(template::recognise).context("a bundled template")?;
    let settings = json!(bundled.settings);
    let carried = template::version(bundled.version).context("its version")?.with_settings(&settings);
    ensure!(body == as_returned(&carried), "the plugin carries another text than the released one sent");
    stack["Parameters"].as_array_mut().context("parameters")?.retain(|parameter| parameter["ParameterValue"] != "****");
    let request = json!({
        "StackName": stack["StackName"], "Parameters": stack["Parameters"], "Tags": stack["Tags"],
        "Capabilities": stack["Capabilities"],
        "ClientRequestToken": call(stand_in, "DescribeStackEvents", named)?["StackEvents"][0]["ClientRequestToken"],
    });
    let recording = json!({ "request": request, "settings": settings, "state": state });
    Ok(std::fs::write(file(bundled.version, client), format!("{recording:#}\n"))?)
}

/// Creates the recorded stack again, and returns its state.
pub fn replay(stand_in: &StandIn, version: u32, client: &str) -> Result<Json> {
    let mut recording: Json = serde_json::from_str(&std::fs::read_to_string(file(version, client))?)?;
    let (world, region) = (stand_in.world().context("the simulator")?, region(stand_in)?);
    let body = template::version(version).context("the version")?.with_settings(&recording["settings"]);
    recording["request"]["TemplateURL"] = json!(world.host_template(&region, &body));
    let made = call(stand_in, "CreateStack", recording["request"].clone())?;
    let name = recording["request"]["StackName"].as_str().context("a name")?;
    wait_for("recorded stack", || world.stack_status(&region, name).as_deref() != Some("CREATE_IN_PROGRESS"))?;
    Ok(serde_json::from_str(&about(&recording["state"].to_string(), made["StackId"].as_str().context("an ARN")?)?)?)
}
