//! Background load from the engine's own JDBC driver, with its default settings. Every error counts.

use std::io::{Read as _, Seek as _, Write as _};
use std::process::{Command, Stdio};

use anyhow::{Context, Result, ensure};
use real_clients::node_packages::Presto;
use real_clients::place;
use starburst_tests::real::cluster::Cluster;
use starburst_tests::real::image;

/// Repeats each query until `change` has ended, and checks each result against the one given with the query.
pub fn during(
    cluster: &Cluster,
    engine: Presto,
    queries: &[(&str, &str)],
    change: impl FnOnce() -> Result<()>,
) -> Result<()> {
    let url = cluster.coordinator()?.replace("http:", "jdbc:presto:");
    let mut clients = Vec::new();
    for (sql, _) in queries {
        let output = tempfile::tempfile()?;
        let mut java = Command::new(image::find()?.java_17.join("bin/java"));
        java.args([image::BRIEF, "-cp"])
            .arg(engine.jdbc_driver()?)
            .arg(place::pins().join("java/jdbc/RepeatQuery.java"));
        clients.push((java.args([&url, *sql]).stdin(Stdio::piped()).stdout(output.try_clone()?).spawn()?, output));
    }
    let changed = change();
    for (client, _) in &mut clients {
        client.stdin.as_mut().context("a pipe")?.write_all(b"stop")?;
    }
    for ((mut client, mut output), (sql, expected)) in clients.into_iter().zip(queries) {
        ensure!(client.wait()?.success(), "the client of {sql} failed");
        let mut results = String::new();
        output.rewind()?;
        output.read_to_string(&mut results)?;
        let failed: Vec<&str> = results.lines().filter(|line| line != expected).collect();
        cluster.say(&format!("{sql}: {} results, {} wrong or failed", results.lines().count(), failed.len()));
        ensure!(failed.is_empty() && !results.is_empty(), "{sql}: {failed:?}\n{}", cluster.world.logs());
    }
    changed
}
