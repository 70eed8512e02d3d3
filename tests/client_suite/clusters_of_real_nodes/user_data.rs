//! Runs the user data with stubs for `aws`, `curl` and `sleep`. It must fetch the matching node script, or report why
//! it cannot.

mod crowd;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use anyhow::{Context, Result, ensure};
use real_clients::place;
use serde_json::Value;
use starburst_core::template::{BODY, JSON, VERSION, document};
use tempfile::TempDir;

const START: &str = "exec bash node.sh boot";
const CONFIGURATION: &str = "role=worker\nresource=Workers\nstack=analytics\nport=8080\n";

/// Resource metadata by logical ID.
type Metadata = BTreeMap<String, Value>;

/// A node's folder with stub programs. The `aws` stub records its calls and returns the given resource metadata.
struct Node {
    folder: TempDir,
    home: String,
}

impl Node {
    fn new(metadata: &Metadata) -> Result<Self> {
        let folder = tempfile::tempdir()?;
        let home = folder.path().join("starburst").display().to_string();
        let bin = folder.path().join("bin");
        fs::create_dir(&bin)?;
        for (id, metadata) in metadata {
            fs::write(folder.path().join(id), metadata.to_string())?;
        }
        let calls = folder.path().join("calls").display().to_string();
        let answers = folder.path().display().to_string();
        program(&bin, "curl", "echo us-east-1")?;
        program(&bin, "sleep", "exit 0")?;
        program(
            &bin,
            "aws",
            &format!(
                "echo \"$*\" >>{calls}\n[[ $2 == describe-stack-resource ]] || exit 0\n\
                 [[ -e {answers}/$6.throttled ]] && echo 'An error occurred (Throttling): Rate exceeded' >&2 && exit 254\n\
                 cat {answers}/$6 2>/dev/null || echo \"Resource $6 does not exist for stack $4\" >&2"
            ),
        )?;
        Ok(Self { folder, home })
    }

    /// Runs the template's user data, changed to call the node program with `--help` instead of `boot`.
    fn run(&self) -> Result<Output> {
        let script = self.folder.path().join("user-data");
        fs::write(&script, user_data(&self.home, "exec bash node.sh --help")?)?;
        let path = format!("{}:{}", self.folder.path().join("bin").display(), std::env::var("PATH")?);
        Ok(Command::new("bash").arg(&script).env("PATH", path).output()?)
    }

    fn calls(&self) -> String {
        fs::read_to_string(self.folder.path().join("calls")).unwrap_or_default()
    }
}

/// Returns a worker's user data, changed to work in `home` and to end with `start`.
fn user_data(home: &str, start: &str) -> Result<String> {
    let body = starburst_core::template::tree()["Mappings"]["Node"]["User"]["Data"].as_str().context("user data")?;
    ensure!(body.contains(START), "user data starts the script");
    Ok(body.replace("/opt/starburst", home).replace(START, start) + CONFIGURATION)
}

fn program(folder: &Path, name: &str, body: &str) -> Result<()> {
    let file = folder.join(name);
    fs::write(&file, format!("#!/bin/bash\n{body}\n"))?;
    place::make_executable(&file)
}

/// Returns the metadata of each resource of a template that has some.
fn metadata(body: &str) -> Result<Metadata> {
    let template = document::tree(body).map_err(anyhow::Error::msg)?;
    let resources = template["Resources"].as_object().context("resources")?.iter();
    Ok(resources.filter_map(|(id, resource)| Some((id.clone(), resource.get("Metadata")?.clone()))).collect())
}

/// Returns the metadata of the readable template and of the packed one that the plugin uploads.
fn both_forms() -> Result<[Metadata; 2]> {
    Ok([metadata(BODY)?, metadata(JSON)?])
}

/// Returns the script that writes the node program and starts it.
pub fn node_script() -> Result<String> {
    let [plain, _] = both_forms()?;
    Ok(plain.values().filter_map(|metadata| metadata["Node"].as_str()).collect())
}

#[test]
fn no_resource_has_more_metadata_than_public_templates() -> Result<()> {
    for (id, metadata) in both_forms()?.iter().flatten() {
        ensure!(metadata.to_string().len() <= 42_000, "{id} has {} bytes", metadata.to_string().len());
    }
    Ok(())
}

#[test]
fn user_data_writes_configuration_and_node_program() -> Result<()> {
    for form in both_forms()? {
        let node = Node::new(&form)?;
        let run = node.run()?;
        let output = String::from_utf8_lossy(&run.stderr);
        ensure!(run.status.success() && output.is_empty(), "{output}");
        assert_eq!(fs::read_to_string(format!("{}/node.conf", node.home))?, CONFIGURATION);
        let mut compare = Command::new("python3");
        compare.arg(place::pins().join("python/compare_program.py")).arg(format!("{}/starburst_node", node.home));
        let differences = compare.arg(place::workspace().join("provider/node/starburst_node")).output()?;
        ensure!(differences.status.success(), "{}", String::from_utf8_lossy(&differences.stderr));
    }
    Ok(())
}

#[test]
fn only_a_throttled_piece_is_requested_again() -> Result<()> {
    let [plain, packed] = both_forms()?;
    let of_packed = packed.keys().filter(|id| id.starts_with("Packed")).count();
    for (form, prefix, wasted) in [(packed, "Packed", 0), (plain, "", of_packed)] {
        let node = Node::new(&form)?;
        let throttled = node.folder.path().join(format!("{prefix}NodeScript{VERSION}B.throttled"));
        fs::write(&throttled, "")?;
        program(&node.folder.path().join("bin"), "sleep", &format!("rm {}", throttled.display()))?;
        assert!(node.run()?.status.success());
        let (calls, pieces) = (node.calls(), form.keys().filter(|id| id.contains("NodeScript")).count());
        let asked =
            |letter| format!("--stack-name analytics --logical-resource-id {prefix}NodeScript{VERSION}{letter}");
        assert_eq!(["A", "B"].map(|letter| calls.matches(&asked(letter)).count()), [1, 2]);
        assert_eq!(calls.lines().count(), wasted + pieces + 1, "{calls}");
    }
    Ok(())
}

#[test]
fn pieces_that_are_created_late_are_found() -> Result<()> {
    let [_, packed] = both_forms()?;
    let node = Node::new(&packed)?;
    let late = node.folder.path().join(format!("PackedNodeScript{VERSION}B")).display().to_string();
    fs::rename(&late, format!("{late}.late"))?;
    program(&node.folder.path().join("bin"), "sleep", &format!("mv {late}.late {late}"))?;
    assert!(node.run()?.status.success());
    Ok(())
}

#[test]
fn script_of_another_version_fails_the_boot() -> Result<()> {
    let [mut plain, _] = both_forms()?;
    plain.insert(format!("NodeScript{VERSION}A"), serde_json::json!({ "Node": "exit 0\n" }));
    let node = Node::new(&plain)?;
    assert!(!node.run()?.status.success());
    let calls = node.calls();
    assert_eq!(calls.matches(&format!(" NodeScript{VERSION}A")).count(), 60, "it waits for about ten minutes: {calls}");
    assert!(calls.contains("boot failed: no node script"), "{calls}");
    assert!(calls.contains("signal-resource --stack-name analytics --logical-resource-id Workers"), "{calls}");
    Ok(())
}
