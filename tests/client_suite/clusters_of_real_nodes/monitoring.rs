//! Logs, metrics and alarms in CloudWatch, using the bundled template's agent configuration. The nodes' servers are
//! stubs that replay responses recorded from Trino 476 and Alluxio 2.9.4.

mod alarm_rules;

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::services::logs::LOG_STREAM;
use fake_aws::services::metrics::Metric;
use fake_aws::state::AccountRegion;
use fake_aws::{ACCOUNT, World, seed};
use real_clients::or_skip;
use serde_json::{Value, json};
use starburst_core::template::BODY;
use starburst_tests::real::Wait;
use starburst_tests::real::{self, RealWorld, world::REGION};

const STACK: &str = "watched";
const TOPIC: &str = "arn:aws:sns:us-east-1:123456789012:pages";
const LIMIT: Duration = Duration::from_secs(240);
/// AWS publishes this metric automatically, but the simulator does not.
const OF_EC2: (&str, &str) = ("AWS/EC2", "CPUUtilization");
const BOOT: &str = "exec bash node.sh boot";
/// Runs the template's node script with stub servers.
const BOOT_WITH_STAND_INS: &str = "aws s3 cp --quiet s3://analytics-data/alluxio/stand_ins.py . && \
    bash node.sh --help && exec python3 stand_ins.py boot";
const RECORDED: [(&str, &str); 5] = [
    ("coordinator", include_str!("monitoring/coordinator.txt")),
    ("worker", include_str!("monitoring/worker.txt")),
    ("alluxio", include_str!("monitoring/alluxio.txt")),
    ("alluxio_worker", include_str!("monitoring/alluxio_worker.txt")),
    ("alluxio_proxy", include_str!("monitoring/alluxio_proxy.txt")),
];

fn place() -> AccountRegion {
    AccountRegion { account: ACCOUNT.to_owned(), region: REGION.to_owned() }
}

/// Starts creating a stack with one coordinator, one worker, a preloaded folder, metrics and an alarm topic.
fn create(simulator: &World, body: &str, more: &[(&str, &str)]) -> Result<()> {
    let values = [
        ("VPC", seed::VPC),
        ("Subnet", seed::PUBLIC_SUBNET),
        ("SecurityGroups", seed::SECURITY_GROUP),
        ("WorkersCount", "1"),
        ("AlluxioS3RootMount", "s3://analytics-data/alluxio"),
        ("AlluxioPreload", "sales"),
        ("EnableCloudWatchMetrics", "yes"),
        ("AlarmTopic", TOPIC),
    ];
    let given = Vec::from_iter(
        values.iter().chain(more).map(|(name, value)| json!({ "ParameterKey": name, "ParameterValue": value })),
    );
    let request = json!({ "StackName": STACK, "TemplateURL": simulator.host_template(REGION, body), "Parameters": given,
        "Capabilities": ["CAPABILITY_IAM"], "OnFailure": "DO_NOTHING" });
    simulator.call("cloudformation", "CreateStack", request).map_err(|error| anyhow!("{error}")).map(drop)
}

/// Returns the physical ID of a stack resource.
fn physical(simulator: &World, logical: &str) -> Result<String> {
    let found = simulator.with(|w| {
        let stack = w.region(&place()).stacks.values().next();
        stack.and_then(|stack| Some(stack.resources.get(logical)?.physical.clone()))
    });
    found.with_context(|| format!("the stack has no {logical}"))
}

/// Returns every metric on the deployed dashboard.
fn shown(simulator: &World) -> Result<Vec<Metric>> {
    let key = ("AWS::CloudWatch::Dashboard".to_owned(), physical(simulator, "Dashboard")?);
    let body = simulator.with(|w| Some(w.region(&place()).objects.get(&key)?.properties["DashboardBody"].clone()));
    let body: Value = serde_json::from_str(body.as_ref().and_then(Value::as_str).context("the dashboard has a body")?)?;
    let widgets = body["widgets"].as_array().context("the dashboard has widgets")?;
    let mut all = Vec::new();
    for widget in widgets {
        ensure!(widget["properties"]["region"] == REGION, "a widget is of another region: {widget}");
        let metrics = widget["properties"]["metrics"].as_array().context("a widget has metrics")?;
        let mut before: Vec<String> = Vec::new();
        for line in metrics.iter().filter(|line| line[0]["expression"].is_null()) {
            before = written_out(line, &before)?;
            let pairs = before[2..].chunks(2).map(|pair| (pair[0].clone(), pair[1].clone())).collect();
            all.push(Metric::new(&before[0], &before[1], pairs));
        }
    }
    Ok(all)
}

/// Expands a widget's shorthand: `.` repeats one field of the previous line, and `...` repeats its leading fields.
fn written_out(line: &Value, before: &[String]) -> Result<Vec<String>> {
    let words: Vec<&str> = line.as_array().context("a metric is a list")?.iter().filter_map(Value::as_str).collect();
    if let Some(("...", rest)) = words.split_first().map(|(first, rest)| (*first, rest)) {
        let kept = before.len().checked_sub(rest.len()).context("there is something above")?;
        return Ok(before[..kept].iter().cloned().chain(rest.iter().map(|word| (*word).to_owned())).collect());
    }
    let full = words.iter().enumerate().map(|(at, word)| match *word {
        "." => before.get(at).cloned().context("there is something above"),
        word => Ok(word.to_owned()),
    });
    let full = full.collect::<Result<Vec<_>>>()?;
    ensure!(full.len() >= 4 && full.len() % 2 == 0, "names and values of dimensions are pairs: {line}");
    Ok(full)
}

/// Returns the lines of the log streams whose names start with `stream`.
fn logged(simulator: &World, stream: &str) -> Vec<String> {
    simulator.with(|w| {
        let objects = &w.region(&place()).objects;
        let streams = objects.iter().filter(|((kind, id), _)| {
            kind == LOG_STREAM && id.split_once(':').is_some_and(|(_, name)| name.starts_with(stream))
        });
        let events = streams.flat_map(|(_, stream)| stream.properties.as_array().cloned().unwrap_or_default());
        events.filter_map(|event| event["message"].as_str().map(str::to_owned)).collect()
    })
}

/// Waits until a list is empty.
fn until_none<T: std::fmt::Debug>(world: &RealWorld, what: &str, left: impl Fn() -> Result<Vec<T>>) -> Result<()> {
    let mut wait = Wait::new(world);
    loop {
        let missing = left()?;
        if missing.is_empty() {
            return Ok(());
        }
        wait.pause(&format!("{what}: {missing:#?}"))?;
    }
}

fn watched(base: &Path) -> Result<()> {
    let world = RealWorld::start(base, &real::Options { packages: false, ..real::Options::default() })?;
    let simulator = &world.simulator;
    world.put(seed::BUCKET, "alluxio/stand_ins.py", include_bytes!("monitoring/stand_ins.py"))?;
    for (name, text) in RECORDED {
        world.put(seed::BUCKET, &format!("alluxio/recorded/{name}.txt"), text.as_bytes())?;
    }
    ensure!(BODY.contains(BOOT), "user data starts the script");
    create(simulator, &BODY.replace(BOOT, BOOT_WITH_STAND_INS), &[])?;
    until_none(&world, "the stack is not complete", || {
        let status = simulator.stack_status(REGION, STACK).unwrap_or_default();
        ensure!(!status.contains("FAILED"), "{status}\n{}", world.logs());
        Ok(Some(status).filter(|status| status != "CREATE_COMPLETE").into_iter().collect())
    })?;
    let widgets = shown(simulator)?;
    ensure!(widgets.len() > 10, "the dashboard shows little: {widgets:?}");
    let mut own = widgets.iter().filter(|metric| metric.namespace == "Starburst").flat_map(|metric| &metric.dimensions);
    ensure!(own.all(|(name, _)| name != "AutoScalingGroupName"), "a blue/green update would empty a widget");
    until_none(&world, "a widget shows what nobody publishes", || {
        let published: BTreeSet<Metric> = simulator.with(|w| w.region(&place()).metrics.data.keys().cloned().collect());
        let of_ec2 = |metric: &Metric| (metric.namespace.as_str(), metric.name.as_str()) == OF_EC2;
        Ok(widgets.iter().filter(|metric| !published.contains(metric) && !of_ec2(metric)).cloned().collect())
    })?;
    values_are_those_of_the_servers(simulator)?;
    no_more_than_the_documented_metrics(simulator)?;
    until_none(&world, "a log did not arrive", || {
        let streams = [
            "node-coordinator-i-",
            "node-worker-i-",
            "presto-coordinator-i-",
            "presto-worker-i-",
            "alluxio-coordinator-i-",
            "metrics-coordinator-i-",
            "metrics-worker-i-",
        ];
        Ok(streams.into_iter().filter(|stream| logged(simulator, stream).is_empty()).collect())
    })?;
    // The agent sends a log in parts.
    until_none(&world, "the node's log does not reach its end", || {
        let steps = logged(simulator, "node-worker-i-");
        Ok(if steps.iter().any(|line| line.contains("status: ready")) { Vec::new() } else { steps })
    })
}

/// Checks that each metric's last value matches the recording.
fn values_are_those_of_the_servers(simulator: &World) -> Result<()> {
    let group =
        |logical: &str| Ok::<_, anyhow::Error>(vec![("AutoScalingGroupName".into(), physical(simulator, logical)?)]);
    let expected = [
        ("Coordinators", "trino_execution_name_QueryManager_RunningQueries", 1.0),
        ("Coordinators", "trino_execution_name_QueryManager_FailedQueries", 0.0),
        ("Coordinators", "Cluster_BytesReadCache", 5_000_000.0),
        ("Workers", "trino_memory_type_MemoryPool_name_general_ReservedBytes", 195_355_991.0),
        ("Workers", "CacheHitBytes", 19_467_548.0 + 3_102_153_123.0),
        ("Workers", "CacheFetchedBytes", 1_948_225_593.0),
        ("Workers", "CacheUsedBytes", 855_607_052.0),
    ];
    for (logical, name, value) in expected {
        let metric = Metric::new("Starburst", name, group(logical)?);
        let last =
            simulator.with(|w| w.region(&place()).metrics.data.get(&metric).and_then(|data| data.last().cloned()));
        let last = last.with_context(|| format!("{name} has no value"))?;
        ensure!((last.value - value).abs() < 0.5, "{name} is {value} in the recording, and {last:?} here");
    }
    let memory = Metric::new("Starburst", "mem_used_percent", group("Workers")?);
    let data = simulator.with(|w| w.region(&place()).metrics.data.get(&memory).cloned()).context("no memory")?;
    ensure!(data.iter().all(|one| one.unit == "Percent" && one.value > 0.0 && one.value < 100.0), "{data:?}");
    Ok(())
}

/// CloudWatch charges per metric, so each group publishes a fixed number, however many nodes it has.
fn no_more_than_the_documented_metrics(simulator: &World) -> Result<()> {
    let own = simulator.with(|w| w.region(&place()).metrics.data.keys().filter(|m| m.namespace == "Starburst").count());
    ensure!(own == 34, "coordinators publish 11 metrics and workers 6, each by group and by role, and these are {own}");
    Ok(())
}

#[test]
fn metrics_and_logs_reach_cloudwatch() -> Result<()> {
    let name = "metrics_and_logs_reach_cloudwatch";
    let run = || {
        // The namespace has no network, so download everything first.
        real::image::find()?;
        real::inside(&format!("{}::monitoring::{name}", super::MODULE), LIMIT, watched)
    };
    or_skip(run())
}
