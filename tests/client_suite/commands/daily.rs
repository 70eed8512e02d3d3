//! `list`, `status`, `logs` and `queries` on a large cluster, and the preview's checks in `doctor`.

use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};
use std::time::{Instant, SystemTime};

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::{self as fake, seed};
use real_clients::{command, plugin};
use serde_json::{Value as Json, json};
use tempfile::TempDir;

use super::{Aws, LIMIT};

const NAME: &str = "large";

impl Aws {
    /// Launches the bundled template, as from the console.
    async fn with_cluster(workers: u32) -> Result<Self> {
        let world = fake::World::new(fake::WorldConfig::real(1000.0));
        let aws = Self { server: fake::serve(world.clone()).await?, world, folder: TempDir::new()? };
        let parameters = [
            ("VPC", seed::VPC),
            ("Subnet", seed::PUBLIC_SUBNET),
            ("WorkersCount", &workers.to_string()),
            ("AlluxioS3RootMount", "s3://analytics-data/a"),
            ("QueryLogDays", "30"),
            ("ImageId", seed::IMAGE_X86),
        ];
        let parameters = parameters.map(|(key, value)| json!({ "ParameterKey": key, "ParameterValue": value }));
        let url = aws.world.host_template("us-east-1", starburst_core::template::BODY);
        let request = json!({ "StackName": NAME, "TemplateURL": url, "Parameters": parameters, "Capabilities": ["CAPABILITY_IAM"] });
        aws.call("cloudformation", "CreateStack", request)?;
        aws.run(&["watch", NAME]).await?.success()?;
        Ok(aws)
    }

    fn call(&self, service: &str, action: &str, request: Json) -> Result<Json> {
        self.world.call(service, action, request).map_err(|error| anyhow!("{error}"))
    }

    /// Creates a stream in the log group of an output. Each event has its age in milliseconds.
    fn log(&self, output: &str, stream: &str, events: impl IntoIterator<Item = (u64, String)>) -> Result<()> {
        let stacks = self.call("cloudformation", "DescribeStacks", json!({ "StackName": NAME }))?;
        let mut outputs = stacks["Stacks"][0]["Outputs"].as_array().into_iter().flatten();
        let group = &outputs.find(|one| one["OutputKey"] == output).context("the output")?["OutputValue"];
        let now = SystemTime::UNIX_EPOCH.elapsed()?.as_secs() * 1000;
        let mut request = json!({ "logGroupName": group, "logStreamName": stream });
        self.call("logs", "CreateLogStream", request.clone())?;
        request["logEvents"] =
            events.into_iter().map(|(age, message)| json!({ "timestamp": now - age, "message": message })).collect();
        self.call("logs", "PutLogEvents", request).map(drop)
    }

    async fn text(&self, line: &str) -> Result<String> {
        self.world.clear_calls();
        let began = Instant::now();
        let text = self.run(&Vec::from_iter(line.split(' '))).await?.success()?.stdout;
        println!("{line}: {:.1?}, {} calls", began.elapsed(), self.world.calls().len());
        ensure!(text.chars().all(|c| c == '\n' || !c.is_control()), "{text:?}");
        Ok(text)
    }

    async fn json(&self, line: &str) -> Result<Json> {
        Ok(serde_json::from_str(&self.text(&format!("{line} --json")).await?)?)
    }
}

#[test(flavor = "multi_thread")]
async fn list_and_status_show_a_thousand_workers() -> Result<()> {
    let aws = Aws::with_cluster(1000).await?;
    let listed = aws.json("list").await?;
    assert_eq!(json!([listed[0]["name"], listed[0]["engine"], listed[0]["workers"]]), json!([NAME, "Trino 483", 1000]));
    let status = aws.json("status large").await?;
    assert_eq!(aws.count("DescribeInstances"), 2);
    let nodes = status["nodes"].as_array().context("nodes")?;
    assert_eq!(nodes.iter().filter(|node| node["ageSeconds"].is_u64() && node["health"] == "Healthy").count(), 1001);
    assert!(status["costPerHour"]["amount"].as_f64().is_some_and(|amount| (1065.0..1100.0).contains(&amount)));

    let tag = json!({ "Key": "starburst:catalogs", "Value": "0: catalogs.crm is left out: \u{9b}2J" });
    aws.call("ec2", "CreateTags", json!({ "ResourceId": [nodes[0]["id"]], "Tag": [tag] }))?;
    assert!(aws.text("status large").await?.ends_with("problem      catalogs.crm is left out: \\u{9b}2J\n"));
    let age = aws.json("status large").await?["imageAgeSeconds"][fake_aws::seed::IMAGE_X86].as_u64();
    let line = format!("image        {}, {} days old", fake_aws::seed::IMAGE_X86, age.unwrap_or_default() / 86_400);
    assert!(aws.text("status large").await?.contains(&line), "{line}");
    assert!(aws.run(&["status", "other"]).await?.stderr.contains("there is no stack other"));
    Ok(())
}

#[test(flavor = "multi_thread")]
async fn status_shows_a_problem_until_the_node_recovers() -> Result<()> {
    let aws = Aws::with_cluster(1).await?;
    let status = aws.json("status large").await?;
    let id = status["nodes"][0]["id"].as_str().context("a node")?;
    let problem = format!("coordinator {id}: Alluxio has no leader");
    for (text, expected) in [("ready, but Alluxio has no leader", json!([problem])), ("ready", json!([]))] {
        let tag = json!({ "Key": "starburst:status", "Value": text });
        aws.call("ec2", "CreateTags", json!({ "ResourceId": [id], "Tag": [tag] }))?;
        assert_eq!(aws.json("status large").await?["problems"], expected);
    }
    Ok(())
}

#[test(flavor = "multi_thread")]
async fn logs_are_filtered_merged_and_followed() -> Result<()> {
    let aws = Aws::with_cluster(1).await?;
    for (stream, age, message) in [
        ("node-worker-i-1", 3_000, "b\u{1b}"),
        ("alluxio-proxy-worker-i-2", 4_000, "a"),
        ("presto-coordinator-i-3", 2_000, "c"),
        ("presto-worker-i-1", 7_200_000, "old"),
        ("metrics-worker-i-1", 0, "{}"),
    ] {
        aws.log("LogGroupName", stream, [(age, message.to_owned())])?;
    }
    for (flags, expected) in [
        ("", r"a b\u{1b} c"),
        (" --role worker", r"a b\u{1b}"),
        (" --node i-1 --since 1d", r"old b\u{1b}"),
        (" --service presto", "c"),
    ] {
        let text = aws.text(&format!("logs large{flags}")).await?;
        assert_eq!(Vec::from_iter(text.lines().filter_map(|line| line.rsplit(' ').next())).join(" "), expected);
    }
    assert_eq!(aws.json("logs large --node i-2").await?["service"], "alluxio-proxy");

    let mut follow = Command::new(plugin::pulumi()?);
    command::use_endpoint(&mut follow, &aws.server.endpoint);
    let mut follow =
        follow.args(["logs", NAME, "-f", "--role=coordinator", "--region=us-east-1"]).stdout(Stdio::piped()).spawn()?;
    let (output, (sender, lines)) = (follow.stdout.take().context("a pipe")?, std::sync::mpsc::channel());
    std::thread::spawn(move || {
        BufReader::new(output).lines().map_while(Result::ok).try_for_each(|line| sender.send(line))
    });
    let first = lines.recv_timeout(LIMIT);
    let added = aws.log("LogGroupName", "node-coordinator-i-4", [(20_000, "late".to_owned()), (0, "new".to_owned())]);
    let all = [first, lines.recv_timeout(LIMIT), lines.recv_timeout(LIMIT)];
    follow.kill()?;
    follow.wait()?;
    assert_eq!(
        all.map(|line| line.unwrap_or_default().rsplit(' ').next().map(str::to_owned).unwrap_or_default()),
        ["c", "late", "new"]
    );
    added
}

#[test(flavor = "multi_thread")]
async fn queries_reads_a_hundred_thousand_records() -> Result<()> {
    let aws = Aws::with_cluster(1).await?;
    let record = |number: u64| {
        let (user, groups) =
            if number.is_multiple_of(4) { ("ada", json!(["bi", "hr"])) } else { ("b\u{9b}n", json!([])) };
        json!({
            "queryId": format!("q{number}"), "user": user, "groups": groups, "text": "SELECT\n'\u{1b}[2J'", "cpuSeconds": 2.304,
            "result": if number == 7 { "refused" } else { "finished" },
            "created": if number == 500 { "2026-01-01T00:00:00Z" } else { "2026-01-01T10:00:00Z" },
            "ended": format!("2026-01-01T10:00:01.{:06}Z", 100_000 - number),
        })
    };
    aws.log("QueryLogGroupName", "i-1", (0..100_000).map(|number| (number * 800, record(number).to_string())))?;
    let recent = aws.text("queries large --since 1h --limit 1").await?;
    ensure!(recent.contains("\nq0 ") && recent.contains("(1 of "), "{recent}");
    assert_eq!(aws.json("queries large --since 1h --failed").await?, json!([record(7)]));
    assert_eq!(aws.json("queries large --since 1h --slowest").await?[0], record(500));
    let totals = aws.text("queries large --by group").await?.replace(' ', "");
    // 57,600 seconds are one hour of an r4.4xlarge, which has 16 vCPUs.
    ensure!(totals.contains("-|75000|1|172800.0|$3.19\nbi|25000|0|57600.0|$1.06\nhr|25000|"), "{totals}");
    Ok(())
}

#[test(flavor = "multi_thread")]
async fn queries_leaves_out_the_clusters_own_and_names_the_log_of_a_deleted_stack() -> Result<()> {
    let aws = Aws::with_cluster(1).await?;
    let time = "2026-01-01T10:00:00Z";
    let record = |user: &str| json!({ "queryId": user, "user": user, "cpuSeconds": 1, "result": "finished", "created": time, "ended": time });
    let users = ["starburst-node", "catalogs-a2d1127cd952facd06a3941060af55a0", "catalogs-team"];
    aws.log("QueryLogGroupName", "i-1", users.map(|user| (0, record(user).to_string())))?;
    assert_eq!(aws.json("queries large").await?, json!([record("catalogs-team")]));

    let stacks = aws.call("cloudformation", "DescribeStacks", json!({ "StackName": NAME }))?;
    let arn = stacks["Stacks"][0]["StackId"].as_str().context("an ARN")?;
    aws.call("cloudformation", "DeleteStack", json!({ "StackName": NAME }))?;
    aws.run(&["watch", arn]).await?;
    let error = aws.run(&["queries", arn]).await?.failure()?.stderr;
    ensure!(error.contains("is deleted") && error.contains("large-QueryLog-"), "{error}");
    Ok(())
}

#[test(flavor = "multi_thread")]
async fn queries_keeps_to_the_quota_and_repeats_a_throttled_page() -> Result<()> {
    const PAGES: u64 = 20;
    let aws = Aws::with_cluster(1).await?;
    let time = "2026-01-01T10:00:00Z";
    // Only one of these fits a page.
    let record = |number: u64| {
        json!({ "queryId": format!("q{number}"), "user": "ada", "text": "x".repeat(600_000), "cpuSeconds": 1,
            "result": "finished", "created": time, "ended": time })
    };
    aws.log("QueryLogGroupName", "i-1", (0..PAGES).map(|number| (number * 4_000_000, record(number).to_string())))?;
    let throttled = || aws.world.calls().iter().filter(|call| call.outcome.contains("Throttling")).count();
    // Five calls in a real second, on the simulator's faster clock.
    aws.world.settings(|settings| settings.rates = [("logs:FilterLogEvents".to_owned(), (0.005, 5.0))].into());
    assert_eq!(aws.json("queries large --by user").await?[0]["queries"], PAGES);
    assert_eq!(throttled(), 0);

    // More than the SDK's attempts for each of the four searches.
    aws.world.fault("logs", "FilterLogEvents", 0, 21, fake::Effect::Throttle);
    assert_eq!(aws.json("queries large --by user").await?[0]["queries"], PAGES);

    aws.world.fault("cloudformation", "DescribeStacks", 0, u32::MAX, fake::Effect::Throttle);
    let error = aws.run(&["queries", NAME]).await?.failure()?.stderr;
    ensure!(error.contains("SB5002") && error.contains("again later") && !error.contains("maxRetries"), "{error}");
    Ok(())
}

#[test(flavor = "multi_thread")]
async fn the_doctor_runs_the_checks_of_the_preview() -> Result<()> {
    let aws = Aws::start().await?;
    let run =
        aws.run(&["doctor", "--subnet", seed::ISOLATED_SUBNET, "--bucket", "s3://analytics-data/warehouse"]).await?;
    ensure!(run.stdout.contains("SB1090") && run.stdout.contains("\n1 failed"), "{}", run.text());
    std::fs::write(aws.folder.path().join("a.yaml"), "ec2: {workerCount: 1, kmsKeyId: alias/none}")?;
    let run =
        aws.run(&["doctor", "--subnet", seed::PUBLIC_SUBNET, "--bucket", seed::BUCKET, "--inputs", "a.yaml"]).await?;
    ensure!(run.stdout.contains("alias/none does not exist"), "{}", run.text());
    Ok(())
}
