//! Cross-checks the simulator's recorded requests with a third-party IAM evaluator. Node requests must be allowed by
//! their role and the printed permissions boundary, and plugin requests by the printed policy.

use std::ffi::OsStr;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result};
use fake_aws::World;
use real_clients::{command, node, place, plugin};
use serde_json::{Value, json};

/// File in the test's folder that stores the requests.
const FILE: &str = "iam-requests.json";
const LIMIT: Duration = Duration::from_secs(600);

/// Returns the requests that a simulator has recorded.
#[must_use]
pub fn recorded(simulator: &World) -> Vec<Value> {
    simulator.with(|w| w.iam_requests.iter().flat_map(|all| all.values().cloned()).collect())
}

/// Saves them for [`refused_of_nodes`].
pub fn save(base: &Path, simulator: &World) -> Result<()> {
    fs::write(base.join(FILE), json!(recorded(simulator)).to_string()).context("saving the requests to IAM")
}

/// Returns a line for each saved node request that the evaluator denies.
pub fn refused_of_nodes(base: &Path) -> Result<Vec<String>> {
    let Ok(text) = fs::read_to_string(base.join(FILE)) else { return Ok(Vec::new()) };
    let mut requests: Vec<Value> = serde_json::from_str(&text)?;
    requests.retain(|request| !request["role"].is_null());
    if requests.is_empty() { Ok(Vec::new()) } else { refused(requests, &[]) }
}

/// Returns a line for each request that the evaluator denies. `flags` are those of the caller's policy.
pub fn refused(mut requests: Vec<Value>, flags: &[&str]) -> Result<Vec<String>> {
    // A user names their own secrets and certificates when they print the boundary.
    let mut options = vec!["boundary".to_owned()];
    for (option, action) in
        [("--secrets", "secretsmanager:GetSecretValue"), ("--certificates", "acm:ExportCertificate")]
    {
        let own = requests.iter().filter(|request| request["action"] == action && request["tags"] == json!({}));
        options.extend(own.filter_map(|request| Some(format!("{option}={}", request["resource"].as_str()?))));
    }
    let (boundary, of_caller) = (printed(&options)?, printed(&[&["caller"], flags].concat())?);
    for request in &mut requests {
        let (key, policy) =
            if request["role"].is_null() { ("statements", &of_caller) } else { ("boundary", &boundary) };
        request[key] = policy.clone();
    }
    let folder = tempfile::tempdir()?;
    node::link_dependencies(folder.path())?;
    fs::copy(place::pins().join("node/iam.mjs"), folder.path().join("iam.mjs"))?;
    fs::write(folder.path().join(FILE), json!(requests).to_string())?;
    let mut evaluator = Command::new(node::find("node")?);
    let run = command::run(evaluator.current_dir(folder.path()).args(["iam.mjs", FILE]), LIMIT)?.success()?;
    Ok(run.stdout.lines().map(str::to_owned).collect())
}

/// Returns the statements of a policy that the command `permissions` prints.
pub fn printed(arguments: &[impl AsRef<OsStr>]) -> Result<Value> {
    let run = command::run(Command::new(plugin::pulumi()?).arg("permissions").args(arguments), LIMIT)?.success()?;
    Ok(serde_json::from_str::<Value>(&run.stdout)?["Statement"].take())
}
