//! Boots that fail: the stack rolls back by itself, and the plugin's error carries the reason that the node gave.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use real_clients::pulumi::{DESTROY, UP};

use starburst_tests::real::cluster::{Cluster, Wanted};

/// A coordinator that gets as far as Alluxio's master at most.
const MEMORY: u64 = 3;
const ONE: Wanted = Wanted { coordinators: 1, workers: 1, metastore: "none" };

/// Replaces `right` with `wrong` in the program. The create must fail with all of `words`, and leave nothing behind.
fn fails(base: &Path, right: &str, wrong: &str, words: &[&str]) -> Result<()> {
    let cluster = Cluster::with_a_mistake(base, ONE, right, wrong)?;
    let run = cluster.project.run(UP)?;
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

fn fails_with_script(base: &Path, script: &str, words: &[&str]) -> Result<()> {
    let file = base.join("prepare.sh");
    std::fs::write(&file, script)?;
    fails(base, "packageUri", &format!("bootstrapScript: '{}'\n        packageUri", file.display()), words)
}

#[test(slow)]
fn a_package_with_another_checksum_fails_the_boot_with_that_reason() -> Result<()> {
    super::on_real_nodes("failing::a_package_with_another_checksum_fails_the_boot_with_that_reason", MEMORY, |base| {
        let sum = real_clients::node_packages::sha256_of(real_clients::node_packages::SMALL_ENGINE)?;
        fails(base, &sum, &"0".repeat(64), &["has another checksum than 000000000000", "input: presto.packageUri"])
    })
}

#[test(slow)]
fn a_bootstrap_script_that_fails_is_named_with_its_status() -> Result<()> {
    super::on_real_nodes("failing::a_bootstrap_script_that_fails_is_named_with_its_status", MEMORY, |base| {
        let script = "echo \"preparing a $1\"\nexit 3\n";
        fails_with_script(base, script, &["presto.bootstrapScript ended with status 3"])
    })
}

#[test(slow)]
fn a_service_that_exits_fails_the_boot_at_once_with_the_end_of_its_log() -> Result<()> {
    super::on_real_nodes(
        "failing::a_service_that_exits_fails_the_boot_at_once_with_the_end_of_its_log",
        MEMORY,
        |base| {
            let wrong = "properties: { alluxio.master.web.bind.host: 10.0.3.250,";
            let words = ["alluxio exited with status", "Cannot assign requested address", "the last lines of its log"];
            fails(base, "properties: {", wrong, &words)
        },
    )
}

#[test(slow)]
fn a_broken_client_path_names_the_proxy() -> Result<()> {
    super::on_real_nodes("failing::a_broken_client_path_names_the_proxy", MEMORY, |base| {
        let script = "iptables -I INPUT -p tcp --dport 39993 -j DROP\n";
        fails_with_script(base, script, &["starting the proxy: the proxy (HAProxy) does not serve clients"])
    })
}

#[test(slow)]
fn a_property_that_trino_does_not_know_is_named() -> Result<()> {
    super::on_real_nodes("failing::a_property_that_trino_does_not_know_is_named", MEMORY, |base| {
        let script = "echo query.max-memroy=1GB >>/opt/starburst/presto/etc/config.properties\n";
        fails_with_script(base, script, &["presto exited with status 100", "'query.max-memroy' was not used"])
    })
}

#[test(slow)]
fn a_root_mount_that_cannot_be_written_fails_before_alluxio_starts() -> Result<()> {
    let name = "failing::a_root_mount_that_cannot_be_written_fails_before_alluxio_starts";
    super::on_real_nodes(name, MEMORY, |base| {
        // The nodes' role may write to any root mount. Keys that S3 does not know may not.
        let wrong = "accessKey: AKIAAAAAAAAAAAAAAAAA, secretKey: made-up, endpoint:";
        fails(base, "endpoint:", wrong, &["alluxio.s3RootMount", "cannot be written"])
    })
}

#[test(slow)]
fn a_missing_package_is_named_with_its_uri() -> Result<()> {
    super::on_real_nodes("failing::a_missing_package_is_named_with_its_uri", MEMORY, |base| {
        fails(base, "few-plugins", "no-plugins", &["trino-server-476-no-plugins.tar.gz cannot be read"])
    })
}

#[test(slow)]
fn a_configuration_that_cannot_be_read_is_named_with_its_uri() -> Result<()> {
    super::on_real_nodes("failing::a_configuration_that_cannot_be_read_is_named_with_its_uri", MEMORY, |base| {
        let folder = format!("'{}/configuration/coordinator'", base.display());
        fails(base, &folder, "s3://analytics-data/none.zip", &["s3://analytics-data/none.zip cannot be read"])
    })
}

#[test(slow)]
fn a_metastore_that_does_not_answer_is_named_with_its_address() -> Result<()> {
    super::on_real_nodes("failing::a_metastore_that_does_not_answer_is_named_with_its_address", MEMORY, |base| {
        let wrong = "type: external, host: 10.0.0.1, port: 9";
        fails(base, "type: none", wrong, &["hiveMetastore: nothing answers at 10.0.0.1:9"])
    })
}

#[test(slow)]
fn a_machine_with_too_little_memory_is_told_before_or_at_its_boot() -> Result<()> {
    super::on_real_nodes("failing::a_machine_with_too_little_memory_is_told_before_or_at_its_boot", MEMORY, |base| {
        let (right, wrong) = ("coordinatorInstanceType: t3.large", "coordinatorInstanceType: t3.small");
        fails(base, right, wrong, &["ec2.coordinatorInstanceType"])
    })
}
