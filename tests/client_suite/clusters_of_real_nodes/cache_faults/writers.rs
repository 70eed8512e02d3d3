//! Checks that the upload part size fits the heap: eight writers on one worker each write a 1 GB file.

use std::time::{Duration, Instant};

use anyhow::{Result, anyhow, ensure};
use fake_aws::seed::BUCKET;
use real_clients::pulumi::UP;
use serde_json::json;
use starburst_tests::real::query::query_as;
use starburst_tests::real::{Cluster, Mode, Options, Program};

use super::super::on_real_nodes;

const WRITERS: usize = 8;
/// A worker of eight cores has 5 GiB or more, and queries may take as much of it as of this heap.
const HEAP_MIB: u32 = 2048;
const ONE_FILE: &str =
    "X-Trino-Session: hive.compression_codec=NONE,hive.target_max_file_size=2GB,task_scale_writers_enabled=false";

#[test(slow)]
fn eight_files_of_a_gigabyte_fit_a_heap_of_two() -> Result<()> {
    on_real_nodes(9, |base| {
        let properties =
            json!({ "query.max-memory-per-node": "1GB", "task.max-worker-threads": "16", "task.min-drivers": "16" });
        let program = Program::readme()?.small_nodes().metastore().s3_endpoint().mode(Mode::Cluster);
        let options = Options { usual_java: true, engine_heap: HEAP_MIB, ..Options::default() };
        let cluster = Cluster::with(base, options, program.with("presto.properties", properties))?;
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
    })
}
