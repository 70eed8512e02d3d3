//! A state and its stack as a released plugin left them, in one file for each template version and client.

use std::collections::BTreeMap;
use std::path::PathBuf;

use anyhow::{Context, Result, anyhow, ensure};
use real_clients::place;
use serde_json::{Value as Json, json};
use starburst_core::ports::{ParameterValue, RequestText};
use starburst_core::stack::change_set::as_returned;
use starburst_core::stack::token::sha256;
use starburst_core::template;
use starburst_tests::demo::backend::Backend;

use crate::clients::wait_for;
use crate::programs::states::{RECORD, about};

/// The template versions with which the released plugins create stacks.
pub const VERSIONS: [u32; 5] = [2, 3, 4, 5, 6];

/// Key of the SHA-256 of the template, in the recording of a stack that was created with a shortened one.
const SHORTENED: &str = "shortenedTemplate";

fn file(version: u32, client: &str) -> PathBuf {
    place::workspace().join(format!("tests/client_suite/released/template-{version}-{client}.json"))
}

fn region(backend: &Backend) -> Result<String> {
    Ok(backend.env().into_iter().find(|(name, _)| name == "AWS_REGION").context("a region")?.1)
}

fn call(backend: &Backend, action: &str, request: Json) -> Result<Json> {
    let world = backend.world().context("the simulator")?;
    world.call_in(&region(backend)?, "cloudformation", action, request).map_err(|error| anyhow!("{action}: {error}"))
}

/// Records the only stack and its state, if recording is enabled.
pub fn record(backend: &Backend, client: &str, state: &Json) -> Result<()> {
    if std::env::var_os(RECORD).is_none() {
        return Ok(());
    }
    let mut stack = call(backend, "DescribeStacks", json!({}))?["Stacks"][0].take();
    let named = json!({ "StackName": stack["StackName"] });
    let body = call(backend, "GetTemplate", named.clone())?["TemplateBody"].take();
    let bundled = body.as_str().and_then(template::recognize).context("a bundled template")?;
    let settings = json!(bundled.settings);
    let version = template::version(bundled.version).context("its version")?;
    let is_whole = body == as_returned(&version.with_settings(&settings));
    // The plugin carries the node script, so the recording needs no copy.
    let is_script =
        |name: &Json| name.as_str().is_some_and(|name| name.starts_with(&version.script_parameter_prefix()));
    // A shortened template has a default only for the parameters that the request left out.
    let declared = template::document::tree(body.as_str().unwrap_or_default()).map_err(anyhow::Error::msg)?;
    let was_sent =
        |name: &Json| is_whole || declared["Parameters"][name.as_str().unwrap_or_default()]["Default"].is_null();
    stack["Parameters"].as_array_mut().context("parameters")?.retain(|parameter| {
        let name = &parameter["ParameterKey"];
        parameter["ParameterValue"] != "****" && !is_script(name) && was_sent(name)
    });
    let request = json!({
        "StackName": stack["StackName"], "Parameters": stack["Parameters"], "Tags": stack["Tags"],
        "Capabilities": stack["Capabilities"],
        "ClientRequestToken": call(backend, "DescribeStackEvents", named)?["StackEvents"][0]["ClientRequestToken"],
    });
    let mut recording = json!({ "request": request, "settings": settings, "state": state });
    if !is_whole {
        recording[SHORTENED] = json!(sha256(body.as_str().unwrap_or_default().as_bytes()));
        shortened(version, &recording)?;
    }
    Ok(std::fs::write(file(bundled.version, client), format!("{recording:#}\n"))?)
}

/// Returns the shortened template of a recording. It must be the very text that the released plugin sent.
fn shortened(version: template::Version, recording: &Json) -> Result<RequestText> {
    let text = |value: &Json| value.as_str().unwrap_or_default().to_owned();
    let parameters = recording["request"]["Parameters"].as_array().context("parameters")?.iter();
    let mut parameters: BTreeMap<_, _> = parameters
        .map(|one| (text(&one["ParameterKey"]), ParameterValue::Text(text(&one["ParameterValue"]))))
        .collect();
    for name in version.empty_by_default() {
        parameters.entry(name.to_owned()).or_insert(ParameterValue::Text(String::new()));
    }
    let made = version.for_request(&parameters, &recording["settings"]);
    ensure!(recording[SHORTENED] == sha256(made.body.as_bytes()), "the released plugin sent another text");
    Ok(made)
}

/// Creates the recorded stack again, and returns its state.
pub fn replay(backend: &Backend, version: u32, client: &str) -> Result<Json> {
    let mut recording: Json = serde_json::from_str(&std::fs::read_to_string(file(version, client))?)?;
    let (world, region) = (backend.world().context("the simulator")?, region(backend)?);
    let version = template::version(version).context("the version")?;
    if recording[SHORTENED].is_null() {
        let body = version.with_settings(&recording["settings"]);
        recording["request"]["TemplateURL"] = json!(world.host_template(&region, &body));
    } else {
        let RequestText { body, parameters: script, left_out, .. } = shortened(version, &recording)?;
        recording["request"]["TemplateBody"] = json!(body);
        let parameters = recording["request"]["Parameters"].as_array_mut().context("parameters")?;
        parameters.extend(script.iter().map(|(name, part)| json!({ "ParameterKey": name, "ParameterValue": part })));
        for name in version.empty_by_default().filter(|name| !left_out.contains(*name)) {
            if parameters.iter().all(|parameter| parameter["ParameterKey"] != name) {
                parameters.push(json!({ "ParameterKey": name, "ParameterValue": "" }));
            }
        }
    }
    let made = call(backend, "CreateStack", recording["request"].clone())?;
    let name = recording["request"]["StackName"].as_str().context("a name")?;
    wait_for("recorded stack", || world.stack_status(&region, name).as_deref() != Some("CREATE_IN_PROGRESS"))?;
    Ok(serde_json::from_str(&about(&recording["state"].to_string(), made["StackId"].as_str().context("an ARN")?)?)?)
}
