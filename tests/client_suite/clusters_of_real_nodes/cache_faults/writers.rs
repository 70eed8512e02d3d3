//! Checks that the upload part size fits the heap: eight writers on one worker each write a 1 GB file.

use std::time::{Duration, Instant};

use anyhow::{Result, anyhow, ensure};
use fake_aws::seed::BUCKET;
use real_clients::pulumi::UP;
use starburst_tests::real::cluster::{Cluster, Wanted};
use starburst_tests::real::query::query_as;
use starburst_tests::real::{self, RealWorld};

use super::super::{catalogs, on_real_nodes_with};
use super::Mode;

const WRITERS: usize = 8;
/// A worker of eight cores has 5 GiB or more, and queries may take as much of it as of this heap.
const SCRIPT: &str = "echo -Xmx2G >>jvm.config
printf 'query.max-memory-per-node=1GB\\ntask.max-worker-threads=16\\ntask.min-drivers=16\\n' >>config.properties\n";
const ONE_FILE: &str =
    "X-Trino-Session: hive.compression_codec=NONE,hive.target_max_file_size=2GB,task_scale_writers_enabled=false";

#[test(slow)]
fn eight_files_of_a_gigabyte_fit_a_heap_of_two() -> Result<()> {
    let name = "cache_faults::writers::eight_files_of_a_gigabyte_fit_a_heap_of_two";
    let body = |base: &std::path::Path| {
        let wanted = Wanted { coordinators: 1, workers: 1, metastore: "standalone" };
        let program = Mode::Cluster.program(&catalogs::with_script(base, wanted, 483, SCRIPT)?)?;
        let world = RealWorld::start(base, &real::Options { usual_java: true, ..real::Options::default() })?;
        let cluster = Cluster::of(world, wanted, program)?;
        cluster.act(UP)?;
        cluster.query("CREATE SCHEMA hive.large")?;
        let (url, begun) = (cluster.coordinator()?, Instant::now());
        let write = |number: usize| {
            let sql = format!(
                "CREATE TABLE hive.large.t{number} WITH (format = 'TEXTFILE') AS SELECT rpad(CAST(a + b AS VARCHAR), 999, 'x') AS note \
                 FROM UNNEST(sequence(1, 1000)) AS x(a) CROSS JOIN UNNEST(sequence(1, 1000)) AS y(b)"
            );
            query_as(&["-H", "X-Trino-User: test", "-H", ONE_FILE], &url, &sql, Duration::from_secs(1500)).map(drop)
        };
        let written = std::thread::scope(|scope| {
            let writers: Vec<_> = (0..WRITERS).map(|number| scope.spawn(move || write(number))).collect();
            writers.into_iter().try_for_each(|writer| writer.join().map_err(|_| anyhow!("a writer panicked"))?)
        });
        written.map_err(|error| cluster.with_logs(&error))?;
        let store = cluster.world.s3.store();
        let received = store.counted(BUCKET).received as f64 / 1e9;
        println!("measured: 8 GB in {:.0?}; S3 received {received:.1} GB", begun.elapsed());
        let mut sizes = store.sizes(BUCKET, "alluxio/warehouse/large.db/");
        sizes.retain(|size| *size > 0);
        ensure!(sizes == [1_000_000_000; WRITERS], "the files have {sizes:?} bytes");
        cluster.world.end().map(drop)
    };
    on_real_nodes_with(name, 9, || catalogs::needs_of(483), body)
}
