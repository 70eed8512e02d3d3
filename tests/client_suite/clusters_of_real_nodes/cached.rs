//! An existing table is read through Alluxio without changing its location. The second read comes from the cache.

use anyhow::{Result, ensure};
use fake_aws::seed;
use starburst_tests::real::program::WORKERS;
use starburst_tests::real::{Cluster, Mode, Options, table};

use super::regions;
use super::steps::step;

/// Files of the large table: 314 MB together.
const FILES: u64 = 17;
/// Lines per file, about 100 bytes each.
const LINES: u64 = 200_000;

#[test(slow)]
fn the_second_read_of_a_large_table_comes_from_the_cache() -> Result<()> {
    super::on_real_nodes(super::short::MEMORY, |base| {
        let program = regions::program(Mode::Cluster, seed::BUCKET)?.with(WORKERS, 2);
        let cluster =
            Cluster::with(base, Options { usual_java: super::is_measuring(), ..Options::default() }, program)?;
        table::fill(&cluster.world, FILES, LINES)?;
        cluster.up_and_query(2)?;
        step("reads", || read_twice(&cluster));
        step("large-write", || table::write_large(&cluster));
        step("new-file", || table::new_file_is_read(&cluster));
        let denied = format!("s3://{}/alluxio/denied", seed::BUCKET);
        step("denied-listing", || table::denied_listing_fails(&cluster, &denied));
        step("other-regions", || regions::tables_work(&cluster, seed::BUCKET));
        cluster.down_without_drains()
    })
}

fn read_twice(cluster: &Cluster) -> Result<()> {
    table::register(cluster)?;
    let (first, second) = (table::read(cluster, FILES, LINES)?, table::read(cluster, FILES, LINES)?);
    println!(
        "cached: first read {} MB from S3 in {:.1} s, second {} MB in {:.1} s",
        first.bytes / 1_000_000,
        first.took.as_secs_f64(),
        second.bytes / 1_000_000,
        second.took.as_secs_f64()
    );
    ensure!(first.bytes >= 300_000_000, "the first read took {} bytes", first.bytes);
    table::unaltered(cluster)?;
    ensure!(second.bytes * 20 <= first.bytes, "the second read took {} bytes from S3", second.bytes);
    Ok(())
}
