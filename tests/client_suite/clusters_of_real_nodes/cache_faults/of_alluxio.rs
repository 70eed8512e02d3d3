//! Failures specific to the Alluxio servers.

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use starburst_tests::real::Wait;
use starburst_tests::real::cluster::Cluster;

use super::files::Table;

/// Each range ends inside a partly cached block. With Alluxio's default sizes, each one leaked an S3 connection.
pub fn ranges_leave_no_connection_open(cluster: &Cluster) -> Result<()> {
    let (table, workers) = (Table::new(cluster, "ranges", 12, 200_000)?, cluster.nodes("worker"));
    let urls: Vec<String> =
        (0..12).map(|file| format!("127.0.0.1:39999/api/v1/s3/{BUCKET}/{}", table.key(file))).collect();
    let read = format!(
        "curl -sSf -r 1000-4300000 -H 'Authorization: AWS4-HMAC-SHA256 Credential=presto/' {} | wc -c",
        urls.join(" ")
    );
    let bytes = cluster.world.on(&workers[0], "bash", &["-c", &read])?;
    ensure!(bytes.trim() == (12 * 4_299_001).to_string(), "the ranges have {bytes} bytes");
    for worker in &workers {
        let log = cluster.world.on(worker, "cat", &["/var/log/starburst/alluxio.log"])?;
        ensure!(!log.contains("TempBlockMeta not found"), "a reader was not closed:\n{log}");
    }
    table.check()
}

pub fn a_hanging_interface_is_restarted(cluster: &Cluster) -> Result<()> {
    let (table, nodes) = (Table::new(cluster, "behind_a_hang", 8, 20_000)?, cluster.nodes(""));
    let worker = cluster.nodes("worker").pop().context("a worker")?;
    cluster.world.signal(&worker, "alluxio-proxy", "STOP")?;
    let mut wait = Wait::new(&cluster.world);
    let has_recovered = || {
        let log = cluster.world.on(&worker, "cat", &["/opt/starburst/node.log"]).unwrap_or_default();
        log.split_once("alluxio-proxy hangs").is_some_and(|(_, since)| since.contains("all services answer"))
    };
    while !has_recovered() {
        wait.pause("the S3 interface is not restarted")?;
    }
    table.check()?;
    cluster.say("an S3 interface that hung is restarted");
    ensure!(cluster.nodes("") == nodes, "a node was replaced");
    Ok(())
}
