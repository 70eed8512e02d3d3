//! An existing table is read through Alluxio without changing its location. The second read comes from the cache.

use anyhow::{Result, ensure};
use starburst_tests::real::cluster::{Cluster, Wanted, program};
use starburst_tests::real::{self, RealWorld, table};

use super::cache_mode::Mode;

/// Files of the large table: 314 MB together.
const FILES: u64 = 17;
/// Lines per file, about 100 bytes each.
const LINES: u64 = 200_000;

#[test(slow)]
fn the_second_read_of_a_large_table_comes_from_the_cache() -> Result<()> {
    let name = "cached::the_second_read_of_a_large_table_comes_from_the_cache";
    super::on_real_nodes(name, super::short::MEMORY, |base| {
        let world = RealWorld::start(base, &real::Options { usual_java: true, ..real::Options::default() })?;
        table::fill(&world, FILES, LINES)?;
        let wanted = Wanted { coordinators: 1, workers: 2, metastore: "standalone" };
        let cluster = Cluster::of(world, wanted, Mode::Cluster.program(&program(base, wanted)?)?)?;
        cluster.up_and_query(2)?;
        table::register(&cluster)?;
        let (first, second) = (table::read(&cluster, FILES, LINES)?, table::read(&cluster, FILES, LINES)?);
        println!(
            "cached: first read {} MB from S3 in {:.1} s, second {} MB in {:.1} s",
            first.bytes / 1_000_000,
            first.took.as_secs_f64(),
            second.bytes / 1_000_000,
            second.took.as_secs_f64()
        );
        ensure!(first.bytes >= 300_000_000, "the first read took {} bytes", first.bytes);
        table::unaltered(&cluster)?;
        ensure!(second.bytes * 20 <= first.bytes, "the second read took {} bytes from S3", second.bytes);
        table::write_large(&cluster)?;
        cluster.down()
    })
}
