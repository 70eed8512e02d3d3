//! Times each command of both clients and of the plugin, on a small program, on one at all stated limits, and on a tenth
//! of that. The simulated stack takes no time.

use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use fake_aws::{self as fake, seed};
use real_clients::command;
use serde_json::{Value as Json, json};
use starburst_tests::support::deployment::{Output, Program, Tool};
use starburst_tests::support::model_world;
use starburst_tests::support::pulumi::{REGION, STACK};

use super::Table;

/// Thousandths of the limits.
const SIZES: [usize; 3] = [1, 100, 1000];
const LIMIT: Duration = Duration::from_secs(600);

/// What was timed, and how long it took.
type Times = Vec<(String, Duration)>;

/// Adds a row for each command, with its times in the order of [`SIZES`].
pub fn measure(plugin: &Path, runtime: &tokio::runtime::Runtime, table: &mut Table) -> Result<()> {
    for tool in [Tool::Pulumi, Tool::Terraform] {
        let [small, tenth, full] = SIZES.map(|size| life(tool, plugin, runtime, size).context(format!("size {size}")));
        for (((what, small), (_, tenth)), (_, full)) in small?.into_iter().zip(tenth?).zip(full?) {
            let ratio = full.div_duration_f64(tenth);
            let times = format!("{small:.2?} small, {tenth:.2?} at a tenth, {full:.2?} at all limits: {ratio:.1}");
            table.row(&what, &times, "≤ 12");
        }
    }
    Ok(())
}

fn life(tool: Tool, plugin: &Path, runtime: &tokio::runtime::Runtime, size: usize) -> Result<Times> {
    let world = simulator(size);
    let (mut client, mut other) = (tool.start_with(plugin, world.clone())?, tool.start_with(plugin, world.clone())?);
    let whole = organisation(size);
    let mut revoked = whole.clone();
    revoked.inputs["presto"]["accessControl"]["grants"].as_array_mut().context("grants")?.remove(0);

    let mut times = Times::new();
    let mut time = |what: &str, run: &mut dyn FnMut() -> Result<Output>| {
        let started = Instant::now();
        run().and_then(Output::success).with_context(|| format!("{tool:?}: {what}"))?;
        eprintln!("{tool:?}, size {size}: {what}: {:.2?}", started.elapsed());
        times.push((format!("{tool:?}: {what}"), started.elapsed()));
        anyhow::Ok(())
    };
    time("preview of a create", &mut || client.preview(&whole))?;
    time("create", &mut || client.apply(&whole))?;
    time("preview without a change", &mut || client.preview(&whole)?.empty())?;
    time("preview of a revoked grant", &mut || client.preview(&revoked))?;
    time("revoke it", &mut || client.apply(&revoked))?;
    time("refresh", &mut || client.refresh(&revoked))?;
    time("import", &mut || other.import(&revoked, STACK))?;
    let commands = if tool.is_pulumi() { commands(plugin, runtime, &world, &whole)? } else { Times::new() };
    time("destroy", &mut || client.destroy(&revoked))?;
    Ok([times, commands].concat())
}

/// Times the plugin's own commands that need no real node.
fn commands(
    plugin: &Path,
    runtime: &tokio::runtime::Runtime,
    world: &Arc<fake::World>,
    program: &Program,
) -> Result<Times> {
    let server = runtime.block_on(fake::serve(world.clone()))?;
    let folder = tempfile::tempdir()?;
    let second = program.with("stack.name", "second").with("alluxio.s3RootMount", "s3://analytics-data/second");
    std::fs::write(folder.path().join("inputs.json"), second.inputs.to_string())?;
    let mut times = Times::new();
    for arguments in [
        &["list"][..],
        &["status", STACK],
        &["logs", STACK],
        &["queries", STACK],
        &["watch", STACK],
        &["doctor", "--inputs", "inputs.json"],
        &["explain", "SB1042"],
        &["permissions", "caller"],
        &["template"],
        &["completion", "bash"],
    ] {
        let mut command = Command::new(plugin);
        command::use_endpoint(&mut command, &server.endpoint);
        command.args(arguments).env("AWS_REGION", REGION).current_dir(&folder);
        times.push((arguments[0].to_owned(), command::run(&mut command, LIMIT)?.success()?.elapsed));
    }
    Ok(times)
}

fn simulator(size: usize) -> Arc<fake::World> {
    let config = fake::WorldConfig { durations: model_world::instantly(), ..fake::WorldConfig::real(600.0) };
    let world = fake::World::new(config);
    world.with(|state| {
        let region = state.region(&fake::state::AccountRegion { account: fake::ACCOUNT.into(), region: REGION.into() });
        region.buckets.extend((0..size).map(|n| (format!("team-{n}"), Default::default())));
    });
    world
}

/// Returns a program with this many thousandths of each limit in `docs/reference/limits.md`. Its client networks stay
/// within the default quota of EC2.
fn organisation(size: usize) -> Program {
    let secret = |name: &str| format!("arn:aws:secretsmanager:{REGION}:{}:secret:trino/{name}-AbCdEf", fake::ACCOUNT);
    let list = |count: usize, item: &dyn Fn(usize) -> String| Json::from_iter((0..count).map(item));
    let catalog = |n: usize| {
        let password = secret(&format!("db{n}"));
        let database =
            json!({ "host": "db.corp.example", "database": "a", "userName": "trino", "passwordSecretArn": password });
        (
            format!("c{n}"),
            if n.is_multiple_of(2) { json!({ "iceberg": {} }) } else { json!({ "postgresql": database }) },
        )
    };
    let user = |n| (format!("job{n}"), json!({ "passwordSecretArn": secret(&format!("job{n}")) }));
    let team = |team| (format!("team{team}"), list(50, &|n| format!("user{team}.{n}@corp.example")));
    let groups = Json::from_iter((0..size).map(team));
    let grant = |n: usize| json!({ "group": format!("team{}", n / 10), "tables": format!("c{}.s{n}.*", n % size), "allow": "read" });
    let presto = json!({
        "dns": { "name": "trino.corp.example" },
        "https": { "certificateSecretArn": secret("tls") },
        "authentication": { "passwords": Json::from_iter((0..size).map(user)) },
        "accessControl": { "groups": groups, "grants": Json::from_iter((0..10 * size).map(grant)) },
        "allowExternalAccessOnHttp": true,
        "externalAccessCidrs": list(size.div_ceil(20), &|n| format!("172.16.{n}.0/24")),
    });
    Program::default()
        .with("presto", presto)
        .with("catalogs", Json::from_iter((0..size).map(catalog)))
        .with("ec2.secretPrefixes", json!(["trino/"]))
        .with("ec2.workerInstanceType", "r5.4xlarge")
        .with("monitoring.queryLog.retentionDays", 30)
        .with("stack.assetBucket", seed::OTHER_BUCKET)
        .with("s3.dataBuckets", list(size, &|n| format!("team-{n}")))
        .with("hiveMetastore", json!({ "type": "glue", "glueDatabases": list(size, &|n| format!("d{n}")) }))
}
