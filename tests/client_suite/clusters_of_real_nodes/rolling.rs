//! A rolling update of the coordinator and all workers.

use anyhow::{Result, ensure};
use serde_json::json;
use starburst_tests::real::program::WORKERS;
use starburst_tests::real::table::{self, TABLE};
use starburst_tests::real::{Cluster, Options, Program};

use super::alluxio_jars::{master_runs_with, putting_first};
use super::steps::{required_step, step};

const MEMORY: u64 = 11;

#[test(slow)]
fn tables_survive_the_replacement_of_all_nodes() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let [old, new] = ["client", "server"].map(putting_first);
        let script =
            format!("if grep -q test.revision /etc/alluxio/alluxio-site.properties; then\n{new}else\n{old}fi\n");
        let program = Program::readme()?.metastore().with(WORKERS, 2).script(base, &script)?;
        let cluster = Cluster::with(base, Options { downloads: true, ..Options::default() }, program)?;
        table::fill(&cluster.world, 4, 1_000)?;
        cluster.up_and_query(2)?;
        step("client-jar-first", || master_runs_with(&cluster, "client"));
        required_step("update", || replace_nodes(&cluster));
        step("server-jar-first", || master_runs_with(&cluster, "server"));
        cluster.down_without_drains()
    })
}

fn replace_nodes(cluster: &Cluster) -> Result<()> {
    table::register(cluster)?;
    let before = cluster.nodes("");
    cluster.set("alluxio.properties", json!({ "alluxio.test.revision": "2" }))?;
    cluster.up_and_query(2)?;
    let after = cluster.nodes("");
    let kept = after.iter().filter(|id| before.contains(id)).count();
    ensure!(after.len() == 4 && kept == 1, "only the metastore should stay: {before:?} {after:?}");
    let rows = cluster.query(&format!("SELECT count(*) FROM {TABLE}"))?;
    ensure!(rows == [json!([4_000])], "the table is lost: {rows:?}");
    Ok(())
}
