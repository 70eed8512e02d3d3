//! Boots that fail: the stack rolls back by itself, and the plugin's error carries the reason that the node gave.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use real_clients::pulumi::DESTROY;
use serde_json::json;
use starburst_tests::real::{Cluster, Options, Program, RealWorld};

/// A coordinator and a worker, which do not get as far as a query.
const MEMORY: u64 = 6;
/// A missing file is otherwise requested for minutes.
const TIMERS: &[&str] = &["system.downloads.ROLE_SECONDS=5"];

/// The create must fail with all of `words`, and leave nothing behind.
fn check(cluster: &Cluster, words: &[&str]) -> Result<()> {
    let run = cluster.try_up()?;
    let text = run.text();
    ensure!(!run.status.success(), "the cluster came up\n{text}");
    for word in words {
        ensure!(text.contains(word), "nothing says {word:?}\n{text}\n{}", cluster.world.logs());
    }
    let line = text.lines().find(|line| line.contains(words[0])).context("the line with the reason")?;
    cluster.say(line.trim());
    ensure!(cluster.world.instances().is_empty(), "an instance is left after the rollback");
    ensure!(cluster.project.run(DESTROY)?.status.success(), "what is left of it cannot be destroyed");
    Ok(())
}

fn fails(words: &[&str], program: impl FnOnce(&Path) -> Result<Program>) -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        check(&Cluster::with(base, Options { timers: TIMERS, ..Options::default() }, program(base)?)?, words)
    })
}

fn fails_with_input(path: &str, value: impl Into<serde_json::Value>, words: &[&str]) -> Result<()> {
    fails(words, |_| Ok(Program::readme()?.with(path, value)))
}

fn fails_with_script(script: &str, words: &[&str]) -> Result<()> {
    fails(words, |base| Program::readme()?.script(base, script))
}

#[test(slow)]
fn a_package_with_another_checksum_fails_the_boot_with_that_reason() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let program = Program::custom(base)?.with("presto.packageSha256", "a".repeat(64));
        let cluster = Cluster::with(base, Options { downloads: true, ..Options::default() }, program)?;
        check(&cluster, &["has another checksum than aaaaaaaaaaaa", "input: presto.packageUri"])
    })
}

#[test(slow)]
fn a_bootstrap_script_that_fails_is_named_with_its_status() -> Result<()> {
    fails_with_script("echo \"preparing a $1\"\nexit 3\n", &["presto.bootstrapScript ended with status 3"])
}

#[test(slow)]
fn a_guard_that_does_not_compile_is_named_with_its_input() -> Result<()> {
    fails_with_script(super::guards::BREAK_A_GUARD, &["to do without hive-columns, set presto.disabledGuards"])
}

#[test(slow)]
fn a_service_that_exits_fails_the_boot_at_once_with_the_end_of_its_log() -> Result<()> {
    let words = ["alluxio exited with status", "Cannot assign requested address", "the last lines of its log"];
    fails_with_input("alluxio.properties", json!({ "alluxio.master.web.bind.host": "10.0.3.250" }), &words)
}

#[test(slow)]
fn a_broken_client_path_names_the_proxy() -> Result<()> {
    let script = "iptables -I INPUT -p tcp --dport 39993 -j DROP\n";
    fails_with_script(script, &["starting the proxy: the proxy (HAProxy) does not serve clients"])
}

#[test(slow)]
fn a_property_that_trino_does_not_know_is_named() -> Result<()> {
    let script = "echo query.max-memroy=1GB >>config.properties\n";
    fails_with_script(script, &["presto exited with status 100", "'query.max-memroy' was not used"])
}

#[test(slow)]
fn a_root_mount_that_cannot_be_written_fails_before_alluxio_starts() -> Result<()> {
    // The nodes' role may write to any root mount. Keys that S3 does not know may not.
    let keys = json!({ "accessKey": "AKIAAAAAAAAAAAAAAAAA", "secretKey": "made-up" });
    fails(&["alluxio.s3RootMount", "cannot be written"], |_| Ok(Program::readme()?.with("s3", keys).s3_endpoint()))
}

#[test(slow)]
fn a_missing_package_is_named_with_its_uri() -> Result<()> {
    let uri = format!("{}/trino-server-476-no-plugins.tar.gz", RealWorld::mirror());
    fails(&["trino-server-476-no-plugins.tar.gz cannot be read"], |base| {
        Ok(Program::custom(base)?.with("presto.packageUri", uri))
    })
}

#[test(slow)]
fn a_configuration_that_cannot_be_read_is_named_with_its_uri() -> Result<()> {
    let uri = "s3://analytics-data/none.zip";
    fails_with_input("presto.coordinatorConfiguration", uri, &[&format!("{uri} cannot be read")])
}

#[test(slow)]
fn a_metastore_that_does_not_answer_is_named_with_its_address() -> Result<()> {
    let metastore = json!({ "type": "external", "host": "10.0.0.1", "port": 9 });
    fails_with_input("hiveMetastore", metastore, &["hiveMetastore: nothing answers at 10.0.0.1:9"])
}

#[test(slow)]
fn reports_too_little_memory() -> Result<()> {
    let words = ["ec2.coordinatorInstanceType: SB1052: t3.micro has 1024 MiB; a coordinator"];
    fails_with_input("ec2.coordinatorInstanceType", "t3.micro", &words)
}
