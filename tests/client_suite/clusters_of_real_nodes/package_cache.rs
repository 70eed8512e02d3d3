//! A cluster downloads each archive from its origin once, and keeps it in the root mount.

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use real_clients::node_packages;
use starburst_tests::real::origin::{Origin, Service};
use starburst_tests::real::program::{COORDINATORS, WORKERS};
use starburst_tests::real::{Cluster, Options, Program, Wait};

use super::speed::boots;
use super::steps::{required_step, step};

const MEMORY: u64 = 14;
const FOLDER: &str = "alluxio/.starburst-packages/";

#[test(slow)]
fn archives_are_downloaded_once() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let program = Program::readme()?.with(COORDINATORS, 2).with("s3.serverSideEncryption", "AES256");
        let cluster = &Cluster::with(base, Options { downloads: true, ..Options::default() }, program)?;
        cluster
            .world
            .simulator
            .settings(|settings| settings.bucket_encryption = [(BUCKET.into(), "AES256".into())].into());
        let origin = &Origin::start(base, &cluster.world, &node_packages::mirror()?)?;
        cluster.set_program(origin.used_by(cluster.program())?)?;
        required_step("create", || {
            let ((), boots) = boots::during(base, || cluster.up_and_query(1))?;
            let [first, last] =
                [Iterator::min, Iterator::max].map(|end| end(boots.values().map(boots::Boot::launched)));
            let shortest = boots.values().map(boots::Boot::duration).collect::<Result<Vec<_>>>()?.into_iter().min();
            ensure!(last < first.zip(shortest).map(|(at, boot)| at + boot), "a node was ready before the last launch");
            check_downloads(origin, [1.0, 1.0])
        });
        step("origin-down", || {
            origin.set_service(Service::Down);
            add_worker(cluster)
        });
        step("changed-archive", || {
            origin.set_service(Service::RefusesRanges);
            let store = cluster.world.s3.store();
            let [trino, alluxio] = Origin::archives().map(|name| stored(cluster, &name));
            let ((trino, of_trino), (alluxio, of_alluxio)) = (trino?, alluxio?);
            store.put(BUCKET, &trino, b"planted")?;
            // Only the node with the claim asks for ranges.
            store.delete(BUCKET, &alluxio);
            store.delete(BUCKET, &alluxio.replace("/archive", "/claim"));
            add_worker(cluster)?;
            let mut wait = Wait::new(&cluster.world);
            while store.sizes(BUCKET, &trino) != [of_trino] || store.sizes(BUCKET, &alluxio) != [of_alluxio] {
                wait.pause("the archives are not stored again")?;
            }
            ensure!(origin.refusals() > 0, "the worker asked for no range");
            check_downloads(origin, [1.0, 1.0])
        });
        step("destroy", || {
            cluster.down()?;
            let left = Vec::from_iter(cluster.world.s3.store().below(BUCKET, FOLDER).into_iter().map(|(key, _)| key));
            ensure!(left.is_empty(), "{left:?}");
            Ok(())
        });
        Ok(())
    })
}

/// Returns the key and the size of an archive in the root mount.
fn stored(cluster: &Cluster, name: &str) -> Result<(String, u64)> {
    let end = format!("{}/archive", node_packages::sha256_of(name)?);
    let found = cluster.world.s3.store().below(BUCKET, FOLDER).into_iter().find(|(key, _)| key.ends_with(&end));
    found.map(|(key, object)| (key, object.size)).with_context(|| format!("{name} is not stored"))
}

fn add_worker(cluster: &Cluster) -> Result<()> {
    let workers = cluster.nodes("worker").len() + 1;
    cluster.set(WORKERS, workers)?;
    cluster.up_and_query(workers)
}

fn check_downloads(origin: &Origin, expected: [f64; 2]) -> Result<()> {
    let downloads = origin.take_downloads()?;
    ensure!(downloads == expected, "Trino and Alluxio were downloaded {downloads:?} times");
    Ok(())
}
