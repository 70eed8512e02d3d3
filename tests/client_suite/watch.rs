//! Runs the `watch` command against the simulator, and checks its output, its exit codes and that it only reads. The
//! core's tests cover how each final status is classified.

use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::{self as fake, Phase};
use real_clients::{Run, Running, command, plugin};
use serde_json::{Value as Json, json};

/// General timeout, generous enough for a busy machine.
const LIMIT: Duration = Duration::from_secs(600);
/// Simulated seconds per real second.
const SPEED: f64 = 20.0;
/// Name of the stack.
const STACK: &str = "analytics-dev";
const REGION: &str = "us-east-1";

/// The simulator on loopback, driven by the real clock.
struct Aws {
    world: Arc<fake::World>,
    server: fake::Server,
}

impl Aws {
    async fn start() -> Result<Self> {
        Self::at(SPEED).await
    }

    /// Starts the simulator at this speed.
    async fn at(speed: f64) -> Result<Self> {
        let world = fake::World::new(fake::WorldConfig::real(speed));
        let server = fake::serve(Arc::clone(&world)).await?;
        Ok(Self { world, server })
    }

    /// Calls CloudFormation as another user, then clears the call log so that it shows only the watcher's calls.
    fn call(&self, action: &str, request: Json) -> Result<Json> {
        let answer = self.world.call("cloudformation", action, request).map_err(|error| anyhow!("{action}: {error}"));
        self.world.clear_calls();
        answer
    }

    /// Starts creating a stack that takes about two simulated minutes, and returns its ARN.
    fn create(&self) -> Result<String> {
        let body = json!({ "Resources": {
            "Group": { "Type": "AWS::EC2::SecurityGroup", "Properties": {
                "GroupDescription": "nodes", "VpcId": fake::seed::VPC } },
            "Profile": { "Type": "AWS::IAM::InstanceProfile", "Properties": { "Roles": ["nodes"] } },
        } });
        let request = json!({
            "StackName": STACK, "TemplateBody": body.to_string(), "Capabilities": ["CAPABILITY_IAM"],
        });
        let made = self.call("CreateStack", request)?;
        made["StackId"].as_str().map(str::to_owned).with_context(|| format!("no ARN: {made}"))
    }

    fn watch(&self, program: &std::path::Path, arguments: &[&str]) -> Command {
        let mut command = Command::new(program);
        command.arg("watch").args(arguments).args(["--endpoint-url", &self.server.endpoint]);
        command::use_endpoint(&mut command, &self.server.endpoint);
        command.env_remove("AWS_ENDPOINT_URL");
        command
    }

    /// Runs the command until it exits.
    async fn watched(&self, arguments: &[&str]) -> Result<Run> {
        let program = executable().await?;
        let mut command = self.watch(&program, arguments);
        tokio::task::spawn_blocking(move || command::run(&mut command, LIMIT)).await?
    }

    /// Checks that the watcher made calls, and that all were reads.
    fn reads_only(&self) -> Result<()> {
        let calls: Vec<String> = self.world.calls().into_iter().map(|call| call.action).collect();
        ensure!(!calls.is_empty(), "nothing was asked");
        let reads = ["DescribeStacks", "DescribeStackEvents", "DescribeScalingActivities"];
        ensure!(calls.iter().all(|call| reads.contains(&call.as_str())), "{calls:?}");
        Ok(())
    }
}

/// Returns the plugin's executable; the first use may build it.
async fn executable() -> Result<std::path::PathBuf> {
    tokio::task::spawn_blocking(plugin::pulumi).await?
}

fn ended(run: &Run, code: i32) -> Result<()> {
    ensure!(run.status.code() == Some(code), "not {code}: {run}");
    Ok(())
}

#[test(flavor = "multi_thread")]
async fn a_running_create_is_shown_to_its_end() -> Result<()> {
    let aws = Aws::start().await?;
    executable().await?;
    let id = aws.create()?;
    // The region is that of the ARN.
    let run = aws.watched(&[&id]).await?;
    ended(&run, 0)?;
    let lines: Vec<&str> = run.stdout.lines().collect();
    for line in [
        &format!("stack {STACK}: following the operation in progress"),
        "; Group: created",
        "; Profile: creating",
        &format!("2 done, 0 in progress; {STACK}: created"),
        &format!("stack {id}: succeeded, status CREATE_COMPLETE"),
    ] {
        let found = lines.iter().filter(|found| found.contains(line)).count();
        ensure!(found >= 1, "{line} is missing: {run}");
    }
    let mut once = lines.clone();
    once.dedup();
    assert_eq!(once.len(), lines.len(), "a line twice: {run}");
    ensure!(run.stderr.is_empty(), "{run}");
    aws.reads_only()
}

#[test(flavor = "multi_thread")]
async fn reports_failure_cause_and_client_command() -> Result<()> {
    let program = executable().await?;
    let folder = tempfile::tempdir()?;
    let terraform = folder.path().join("terraform-provider-starburst_v0.1.0");
    std::os::unix::fs::symlink(&program, &terraform)?;
    for (program, words) in [(&program, "`pulumi up`"), (&terraform, "`terraform apply`")] {
        // This create fails early, so slow the simulator down to give the command time to start.
        let aws = Aws::at(SPEED / 8.0).await?;
        aws.world.fail_resource("Profile", Phase::Create, "The role nodes cannot be found.", 1);
        aws.create()?;
        let mut command = aws.watch(program, &[STACK, "--region", REGION]);
        let run = tokio::task::spawn_blocking(move || command::run(&mut command, LIMIT)).await??;
        ended(&run, 1)?;
        for part in ["SB4001: ", "cause: Profile (AWS::IAM::InstanceProfile): The role nodes cannot be found.", words] {
            ensure!(run.stderr.contains(part), "{part} is missing: {run}");
        }
        ensure!(run.stdout.contains("Profile: failed to create: The role"), "{run}");
        aws.reads_only()?;
    }
    Ok(())
}

#[test(flavor = "multi_thread")]
async fn exits_when_no_operation_is_running() -> Result<()> {
    let aws = Aws::start().await?;
    let absent = aws.watched(&[STACK, "--region", REGION]).await?;
    ended(&absent, 1)?;
    ensure!(absent.stderr.contains(&format!("there is no stack {STACK}")) && absent.stdout.is_empty(), "{absent}");
    let never = aws.watched(&[STACK, "--region", REGION, "--follow", "--timeout", "2s"]).await?;
    ended(&never, 1)?;
    aws.create()?;
    let first = aws.watched(&[STACK, "--region", REGION]).await?;
    ended(&first, 0)?;
    let second = aws.watched(&[STACK, "--region", REGION]).await?;
    ended(&second, 0)?;
    assert_eq!(second.stdout, format!("stack {STACK}: no operation in progress, status CREATE_COMPLETE\n"));
    aws.reads_only()
}

#[test(flavor = "multi_thread")]
async fn follow_runs_until_interrupted() -> Result<()> {
    let program = executable().await?;
    let aws = Aws::start().await?;
    let mut command = aws.watch(&program, &[STACK, "--region", REGION, "--follow"]);
    let mut running = Running::spawn(&mut command, LIMIT)?;
    running.until("does not exist yet; waiting for its creation", LIMIT)?;
    aws.create()?;
    running.until("succeeded, status CREATE_COMPLETE; waiting for the next operation", LIMIT)?;
    aws.call("DeleteStack", json!({ "StackName": STACK }))?;
    running.until("Group: deleting", LIMIT)?;
    running.interrupt()?;
    let run = tokio::task::spawn_blocking(move || running.wait(&mut |_| ())).await??;
    ended(&run, 130)?;
    aws.reads_only()
}

#[test(flavor = "multi_thread")]
async fn timeout_leaves_the_operation_running() -> Result<()> {
    let aws = Aws::start().await?;
    executable().await?;
    aws.create()?;
    let run = aws.watched(&[STACK, "--region", REGION, "--timeout", "1s"]).await?;
    ended(&run, 1)?;
    ensure!(run.stderr.contains("did not finish within 1 s; CloudFormation continues"), "{run}");
    let stack = aws.call("DescribeStacks", json!({ "StackName": STACK }))?;
    assert_eq!(stack["Stacks"][0]["StackStatus"], "CREATE_IN_PROGRESS");
    Ok(())
}

#[test(flavor = "multi_thread")]
async fn wrong_arguments_are_refused_before_anything_is_asked() -> Result<()> {
    let aws = Aws::start().await?;
    let arn = format!("arn:aws:cloudformation:eu-west-1:123456789012:stack/{STACK}/0a1b");
    for (arguments, code, expected) in [
        (&[][..], 2, "<STACK>"),
        (&[STACK, "--timeout", "soon"], 2, "15m"),
        (&[STACK], 1, "region"),
        (&[&arn, "--region", REGION], 1, "eu-west-1"),
    ] {
        let run = aws.watched(arguments).await?;
        ended(&run, code).with_context(|| format!("{arguments:?}"))?;
        ensure!(run.stderr.contains(expected), "{expected} is missing: {run}");
    }
    assert_eq!(aws.world.calls().len(), 0);
    let help = aws.watched(&["--help"]).await?;
    ended(&help, 0)?;
    ensure!(help.stdout.contains("pulumi-resource-starburst watch analytics-dev --region"), "{help}");
    Ok(())
}
