//! Runs the `connect` command with the real AWS CLI and a stub Session Manager plugin. The stacks' URLs are on
//! loopback.

mod coordinator;

use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::Command;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::{self as fake, seed};
use real_clients::python::Environment;
use real_clients::{Run, Running, command, or_skip, place, plugin};
use serde_json::json;
use tempfile::TempDir;
use tokio::runtime::Runtime;

const LIMIT: Duration = Duration::from_secs(300);
const STACK: &str = "analytics";
/// Nothing listens there.
const CLOSED: &str = "http://127.0.0.1:1";

/// Returns the command, with `aws` and the stub on its PATH. The stub is written to `folder`.
pub fn command(folder: &Path, endpoint: &str, arguments: &[&str]) -> Result<Command> {
    let backend = folder.join("session-manager-plugin");
    std::fs::write(&backend, include_str!("connect/session_manager_plugin.py"))?;
    place::make_executable(&backend)?;
    let mut command = Command::new(plugin::pulumi()?);
    command.arg("connect").args(arguments).args(["--region", "us-east-1", "--user", "ada"]);
    command::use_endpoint(&mut command, endpoint);
    command.env("PATH", std::env::join_paths([folder.to_owned(), Environment::Aws.bin()?])?);
    Ok(command)
}

/// A stack with one coordinator, and a server that answers as that coordinator.
struct Cluster {
    simulator: Arc<fake::World>,
    server: fake::Server,
    trino: Arc<Mutex<coordinator::State>>,
    port: u16,
    folder: TempDir,
    _runtime: Runtime,
}

impl Cluster {
    /// `url` overrides the stack's coordinator URL. `sessions` is the value of its `SessionManager` parameter.
    fn new(url: Option<&str>, sessions: &str) -> Result<Self> {
        let (runtime, trino) = (Runtime::new()?, Arc::<Mutex<coordinator::State>>::default());
        let port = runtime.block_on(coordinator::serve(Arc::clone(&trino)))?;
        let simulator = fake::World::new(fake::WorldConfig::simulated(&fake::SimClock::new()));
        let call =
            |service, action, request| simulator.call(service, action, request).map_err(|error| anyhow!("{error}"));
        let launch = json!({ "ImageId": seed::IMAGE_X86, "InstanceType": "m7i.large" });
        let template = json!({
            "Parameters": { "SessionManager": { "Type": "String", "Default": sessions } },
            "Resources": {
                "Node": { "Type": "AWS::EC2::LaunchTemplate", "Properties": { "LaunchTemplateData": launch } },
                "Group": { "Type": "AWS::AutoScaling::AutoScalingGroup", "Properties": {
                    "MinSize": "1", "MaxSize": "1", "VPCZoneIdentifier": [seed::PUBLIC_SUBNET],
                    "LaunchTemplate": { "LaunchTemplateId": { "Ref": "Node" }, "Version": "1" },
                } },
            },
            "Outputs": {
                "PrestoCoordinatorURL": { "Value": url.map_or(format!("http://127.0.0.1:{port}"), str::to_owned) },
                "CoordinatorAutoScalingGroupName": { "Value": { "Ref": "Group" } },
            },
        });
        call("cloudformation", "CreateStack", json!({ "StackName": STACK, "TemplateBody": template.to_string() }))?;
        simulator.settle(10_000);
        let groups = call("autoscaling", "DescribeAutoScalingGroups", json!({}))?;
        let node = groups["AutoScalingGroups"][0]["Instances"][0]["InstanceId"].as_str().context("a coordinator")?;
        let server = runtime.block_on(fake::serve(Arc::clone(&simulator)))?;
        let cluster = Self { simulator, server, trino, port, folder: TempDir::new()?, _runtime: runtime };
        node.clone_into(&mut cluster.trino().node_id);
        Ok(cluster)
    }

    fn trino(&self) -> MutexGuard<'_, coordinator::State> {
        self.trino.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn command(&self, arguments: &[&str]) -> Result<Command> {
        let mut command = command(self.folder.path(), &self.server.endpoint, arguments)?;
        command.env("STAND_IN_PORT", self.port.to_string());
        Ok(command)
    }

    fn connect(&self, arguments: &[&str]) -> Result<Run> {
        command::run(&mut self.command(arguments)?, LIMIT)
    }
}

fn fails_with(run: Run, words: &[&str]) -> Result<()> {
    let run = run.failure()?;
    ensure!(run.stdout.is_empty() && words.iter().all(|word| run.stderr.contains(word)), "{}", run.text());
    Ok(())
}

const SMALL: &str = "user | n\n-----+---\nada  | 25\n(1 row)";

#[test]
fn prints_the_url_or_the_query_result() -> Result<()> {
    or_skip(Cluster::new(None, "no").and_then(|cluster| {
        assert_eq!(cluster.connect(&[STACK])?.success()?.stdout.trim(), format!("http://127.0.0.1:{}", cluster.port));
        assert_eq!(cluster.connect(&[STACK, "small;"])?.success()?.stdout.trim(), SMALL);
        fails_with(cluster.connect(&[STACK, "wrong"])?, &["the statement failed: line 1:1: mismatched input"])?;
        fails_with(cluster.connect(&["other"])?, &["there is no stack other in us-east-1", "--region"])
    }))
}

#[test]
fn a_large_result_is_cut_and_its_query_is_cancelled() -> Result<()> {
    or_skip(Cluster::new(None, "no").and_then(|cluster| {
        let table = cluster.connect(&[STACK, "endless"])?.success()?.stdout;
        assert_eq!(table.lines().last(), Some("(the first 10000 rows; the query was cancelled)"));
        assert_eq!(cluster.trino().requests.last().map(String::as_str), Some("DELETE /endless"));
        Ok(())
    }))
}

#[test]
fn another_trino_at_the_same_address_gets_no_statement() -> Result<()> {
    or_skip(Cluster::new(None, "no").and_then(|cluster| {
        "i-0fffffffffffffff0".clone_into(&mut cluster.trino().node_id);
        fails_with(cluster.connect(&[STACK, "small"])?, &["belongs to another cluster"])?;
        assert_eq!(cluster.trino().requests, ["GET /v1/status"]);
        Ok(())
    }))
}

#[test]
fn falls_back_to_session_manager() -> Result<()> {
    or_skip(Cluster::new(Some(CLOSED), "yes").and_then(|cluster| {
        assert_eq!(cluster.connect(&[STACK, "small"])?.success()?.stdout.trim(), SMALL);
        let mut running = Running::spawn(&mut cluster.command(&[STACK])?, LIMIT)?;
        let local = running.until("http://127.0.0.1:", LIMIT)?.text.replace("http://", "");
        TcpStream::connect(&local).context("the session is open")?;
        running.interrupt()?;
        assert_eq!(running.wait(&mut |_| {})?.status.code(), Some(130));
        ensure!(TcpStream::connect(&local).is_err(), "the session stays open");
        Ok(())
    }))
}

#[test]
fn unreachable_cluster_suggests_inputs() -> Result<()> {
    or_skip(Cluster::new(Some(CLOSED), "no").and_then(|cluster| {
        let inputs = ["presto.allowExternalAccessOnHttp", "presto.externalAccessCidrs", "ec2.sessionManager"];
        fails_with(cluster.connect(&[STACK])?, &inputs)
    }))
}

#[test]
fn a_running_update_is_named_first() -> Result<()> {
    or_skip(Cluster::new(Some(CLOSED), "no").and_then(|cluster| {
        let idle = cluster.connect(&[STACK])?.failure()?.stderr;
        ensure!(!idle.contains("the stack is in"), "{idle}");
        // A real update of this stack would end before the command asks.
        let begin = |stack: &mut fake::stacks::Stack| "UPDATE_IN_PROGRESS".clone_into(&mut stack.status);
        cluster
            .simulator
            .with(|state| state.places.values_mut().flat_map(|place| place.stacks.values_mut()).for_each(begin));
        fails_with(cluster.connect(&[STACK])?, &["machine\n  the stack is in UPDATE_IN_PROGRESS"])
    }))
}

#[test]
fn reports_why_a_session_cannot_start() -> Result<()> {
    or_skip(Cluster::new(Some(CLOSED), "yes").and_then(|cluster| {
        let with_path = |path: &Path| command::run(cluster.command(&[STACK])?.env("PATH", path), LIMIT);
        fails_with(with_path(cluster.folder.path())?, &["install the AWS CLI"])?;
        fails_with(with_path(&Environment::Aws.bin()?)?, &["SessionManagerPlugin is not found"])?;
        let taken = TcpListener::bind("127.0.0.1:0")?;
        let port = taken.local_addr()?.port().to_string();
        fails_with(cluster.connect(&[STACK, "--port", &port])?, &[&format!("local port {port} cannot be used")])
    }))
}

#[test]
fn a_cluster_with_https_that_does_not_answer_is_named() -> Result<()> {
    or_skip(
        Cluster::new(Some("https://127.0.0.1:1"), "no")
            .and_then(|cluster| fails_with(cluster.connect(&[STACK, "small"])?, &["127.0.0.1:1"])),
    )
}
