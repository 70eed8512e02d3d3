//! What a node runs first, with stand-ins for `aws`, `curl` and `sleep`: it finds the node script that it was made with,
//! or says why it cannot.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Command, Output};

use anyhow::{Context, Result, ensure};
use real_clients::place;
use serde_json::Value;
use starburst_core::template::NODE_SCRIPT;
use tempfile::TempDir;

const START: &str = "exec bash node.sh boot";
const CONFIGURATION: &str = "role=worker\nresource=Workers\nstack=analytics\nport=8080\n";

/// A folder for the node, and programs that write down how they are called. `metadata` is what CloudFormation answers.
struct Node {
    folder: TempDir,
    home: String,
}

impl Node {
    fn new(metadata: &str) -> Result<Self> {
        let folder = tempfile::tempdir()?;
        let home = folder.path().join("starburst").display().to_string();
        let bin = folder.path().join("bin");
        fs::create_dir(&bin)?;
        fs::write(folder.path().join("metadata"), metadata)?;
        let calls = folder.path().join("calls").display().to_string();
        let answer = folder.path().join("metadata").display().to_string();
        program(&bin, "curl", "echo us-east-1")?;
        program(&bin, "sleep", "exit 0")?;
        program(&bin, "aws", &format!("echo \"$*\" >>{calls}\n[[ $2 != describe-stack-resource ]] || cat {answer}"))?;
        Ok(Self { folder, home })
    }

    /// Runs the template's user data, which only checks the syntax of the script that it finds.
    fn run(&self) -> Result<Output> {
        let template: Value = serde_json::from_str(starburst_core::template::JSON)?;
        let body = template["Mappings"]["Node"]["User"]["Data"].as_str().context("the bootstrap has a body")?;
        ensure!(body.contains(START), "user data starts the script");
        let moved = body.replace("/opt/starburst", &self.home).replace(START, "exec bash -n node.sh");
        let script = self.folder.path().join("user-data");
        fs::write(&script, format!("{moved}{CONFIGURATION}"))?;
        let path = format!("{}:{}", self.folder.path().join("bin").display(), std::env::var("PATH")?);
        Ok(Command::new("bash").arg(&script).env("PATH", path).output()?)
    }

    fn calls(&self) -> String {
        fs::read_to_string(self.folder.path().join("calls")).unwrap_or_default()
    }
}

fn program(folder: &Path, name: &str, body: &str) -> Result<()> {
    let file = folder.join(name);
    fs::write(&file, format!("#!/bin/bash\n{body}\n"))?;
    Ok(fs::set_permissions(&file, fs::Permissions::from_mode(0o755))?)
}

/// Packs another script as `sdk-gen` packs the node script.
const PACK: &str = "import base64, lzma
print(base64.b85encode(lzma.compress(b'echo other', format=lzma.FORMAT_ALONE)).decode())";

#[test]
fn user_data_lays_out_the_configuration_and_the_script_that_it_was_made_with() -> Result<()> {
    // With the request the script comes packed; in the template that people read it stands in clear.
    for template in [starburst_core::template::JSON, starburst_core::template::BODY] {
        let template: Value = serde_yaml_ng::from_str(template)?;
        let node = Node::new(&template["Resources"][NODE_SCRIPT]["Metadata"].to_string())?;
        let run = node.run()?;
        let said = String::from_utf8_lossy(&run.stderr);
        ensure!(run.status.success() && said.is_empty(), "{said}");
        assert_eq!(fs::read_to_string(format!("{}/node.conf", node.home))?, CONFIGURATION);
        let script = fs::read_to_string(format!("{}/node.sh", node.home))?;
        assert_eq!(script, fs::read_to_string(place::workspace().join("schema/generated/node.sh"))?);
        assert_eq!(node.calls().lines().count(), 1, "one call: {}", node.calls());
        assert!(
            node.calls().contains(&format!("--stack-name analytics --logical-resource-id Packed{NODE_SCRIPT}")),
            "{}",
            node.calls()
        );
    }
    Ok(())
}

#[test]
fn a_script_of_another_version_is_not_run_and_the_node_says_so() -> Result<()> {
    let other = Command::new("python3").args(["-c", PACK]).output()?;
    let packed = String::from_utf8(other.stdout)?;
    let node = Node::new(&serde_json::json!({ "Node": packed.trim() }).to_string())?;
    let run = node.run()?;
    assert!(!run.status.success());
    let calls = node.calls();
    assert_eq!(calls.matches("describe-stack-resource").count(), 80, "ten minutes are waited for two places: {calls}");
    assert!(calls.contains("boot failed: no node script"), "{calls}");
    assert!(calls.contains("signal-resource --stack-name analytics --logical-resource-id Workers"), "{calls}");
    Ok(())
}

/// What the node script takes for its settings of a worker, where the host of the metastore is this: the script that runs as
/// root, the stack, and the first setting that the script asks for.
fn settings(host: &str) -> Result<String> {
    let node = Node::new("{}")?;
    fs::create_dir(&node.home)?;
    let script = fs::read_to_string(place::workspace().join("schema/generated/node.sh"))?;
    let (functions, _) = script.split_once("\nread_configuration\n").context("the script reads its configuration")?;
    let steps = "
for name in ${NAMES[worker]}; do
  case $name in
    role) echo role=worker ;;
    stack) echo stack=analytics ;;
    metastore_host) printf 'metastore_host=%s\\n' \"$HOST\" ;;
    *) echo \"$name=the $name\" ;;
  esac
done >\"$HOME_DIR/node.conf\"
read_configuration
echo \"${CONF[script]}, ${CONF[stack]}, ${CONF[logs]}\"";
    let file = node.folder.path().join("settings.sh");
    fs::write(&file, format!("{}\n{steps}", functions.replace("/opt/starburst", &node.home)))?;
    let path = format!("{}:{}", node.folder.path().join("bin").display(), std::env::var("PATH")?);
    let run = Command::new("bash").arg(&file).env("PATH", path).env("HOST", host).output()?;
    ensure!(run.status.success(), "{}", String::from_utf8_lossy(&run.stderr));
    Ok(String::from_utf8(run.stdout)?.trim_end_matches('\n').to_owned())
}

#[test]
fn a_value_with_a_line_break_becomes_no_other_setting() -> Result<()> {
    assert_eq!(settings("db.example.com")?, "the script, analytics, the logs");
    for host in ["db\nscript=s3://tenant/x.sh", "db\n", "db\rb=c", "db\tb"] {
        assert_eq!(settings(host)?, ", analytics, ", "{host:?}");
    }
    Ok(())
}
