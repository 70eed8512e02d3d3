//! What the workarounds and guards cost. A cluster of template version 6 runs beside a current one, and both read the
//! same files. A measurement uses scale 1.

use anyhow::Result;
use fake_aws::seed::BUCKET;
use real_clients::pulumi::UP;
use starburst_tests::real::program::CACHE_PERCENT;
use starburst_tests::real::{Cluster, Options, Program};
use starburst_tests::support::released;

use super::super::super::{is_measuring, on_real_nodes_with};
use super::{Session, TABLES, generator, queries, round_on_both};

const MEMORY: u64 = 16;
const VERSION: u32 = 6;
/// They fill the caches, and warm up the JIT compilers.
const FIRST_ROUNDS: usize = 2;
const MEASURED_ROUNDS: usize = 8;

#[test(slow)]
fn beside_version_6() -> Result<()> {
    on_real_nodes_with(
        MEMORY,
        || released::plugin(VERSION).map(drop),
        |base| {
            let program =
                Program::readme()?.without("catalogs.tpch").small_nodes().s3_endpoint().with(CACHE_PERCENT, 20);
            let options = Options { usual_java: is_measuring(), engine_heap: 3000, ..Options::default() };
            let cluster = &Cluster::with(base, options, program.clone().with("catalogs.gen.tpch", generator()))?;
            cluster.act(UP)?;
            let urls =
                [cluster.coordinator()?, cluster.released_neighbour(VERSION, &program.with("stack.name", "released"))?];
            let (scale, rounds) = if is_measuring() { ("sf1", FIRST_ROUNDS + MEASURED_ROUNDS) } else { ("tiny", 1) };
            cluster.query(&format!("CREATE SCHEMA lake.bench WITH (location = 's3://{BUCKET}/alluxio/bench')"))?;
            for table in TABLES {
                cluster.query(&format!("CREATE TABLE lake.bench.{table} AS TABLE gen.{scale}.{table}"))?;
            }
            let queries = queries()?;
            let sessions = urls.each_ref().map(|url| Session { url, catalog: "lake", schema: "bench", property: "" });
            let mut total = [0.0; 2];
            for round in 0..rounds {
                let [current, old] = round_on_both(cluster, &sessions, &queries, round)?.map(|cost| cost.seconds);
                print(if round < FIRST_ROUNDS { "warm-up" } else { "measured" }, [current, old]);
                if round >= FIRST_ROUNDS {
                    total = [total[0] + current, total[1] + old];
                }
            }
            if is_measuring() {
                print("in all", total);
            }
            cluster.world.end().map(drop)
        },
    )
}

fn print(kind: &str, [current, old]: [f64; 2]) {
    println!("{kind}: {current:.1} s, and {old:.1} s with version {VERSION}: {:.3}", current / old);
}
