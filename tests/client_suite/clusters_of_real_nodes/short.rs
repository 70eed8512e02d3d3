//! The basic lifecycle of a coordinator, two workers and a metastore: create, query, add a worker, destroy.
//! This cluster has a custom package, configuration folders and `s3.endpoint`; `sandbox` has the README's.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use fake_aws::seed;
use real_clients::command;
use starburst_tests::real::program::WORKERS;
use starburst_tests::real::{Cluster, Options, Program};

use starburst_tests::real::table::{self, TABLE};

/// Covers a coordinator and three workers (1.4 GB heap plus Alluxio each), the metastore, the client and the harness.
pub const MEMORY: u64 = 11;

fn connect_reads_the_table(base: &Path, cluster: &Cluster) -> Result<()> {
    let (_, endpoint) = cluster.world.env().into_iter().find(|(name, _)| name == "AWS_ENDPOINT_URL").context("AWS")?;
    let stack = cluster.world.simulator.with(|state| {
        state.places.values().flat_map(|region| region.stacks.values()).map(|stack| stack.name.clone()).next()
    });
    let (stack, sql) = (stack.context("the stack")?, format!("SELECT count(*) AS orders FROM {TABLE};"));
    for way in ["network", "session-manager"] {
        let mut connect = crate::connect::command(base, &endpoint, &[&stack, &sql, "--via", way])?;
        let table = command::run(&mut connect, Duration::from_secs(300))?.success()?.stdout;
        ensure!(table.trim() == "orders\n------\n  4000\n(1 row)", "by {way}:\n{table}");
        cluster.say(&format!("connect reads the table by {way}"));
    }
    Ok(())
}

#[test(slow)]
fn a_cluster_of_real_nodes_answers_grows_and_leaves_nothing() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let program = Program::custom(base)?.metastore().s3_endpoint().with_config(WORKERS, "workerCount", 2);
        let cluster = Cluster::with(base, Options { downloads: true, ..Options::default() }, program)?;
        // The data exists before the cluster does.
        table::fill(&cluster.world, 4, 1_000)?;
        cluster.up_and_query(2)?;
        super::alluxio_jars::resources_are_separate(&cluster)?;
        table::register(&cluster)?;
        table::unaltered(&cluster)?;
        table::read(&cluster, 4, 1_000)?;
        connect_reads_the_table(base, &cluster)?;
        super::ports::match_the_manual(&cluster, super::ports::Setup::default())?;
        table::write_large(&cluster)?;
        cluster.say("a large table is written");
        let counted = cluster.world.s3.store().counted(seed::BUCKET);
        ensure!(counted.refused == 0, "S3 refuses the nodes: {counted:?}");
        cluster.say("a table at s3:// is read");
        cluster.project.config_set("workerCount", "3")?;
        cluster.up_and_query(3)?;
        cluster.down()
    })
}
