//! Nodes without internet access boot through the stack's VPC endpoints. Without any route to AWS, they time out.

use anyhow::{Context, Result, ensure};
use fake_aws::{ACCOUNT, seed, state::AccountRegion};
use real_clients::pulumi::DESTROY;
use serde_json::json;
use starburst_tests::real::world::REGION;
use starburst_tests::real::{Cluster, Options, Program, Wait};

/// A coordinator and a worker.
const MEMORY: u64 = 6;

#[test(slow)]
fn a_cluster_without_a_way_out_boots_through_the_endpoints_that_its_stack_makes() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let program = Program::readme()?.with("network.subnetId", seed::ISOLATED_SUBNET);
        let cluster = Cluster::with(base, Options { downloads: true, ..Options::default() }, program)?;
        cluster.up_and_query(1)?;
        let endpoints = cluster.world.simulator.with(|w| {
            let place = AccountRegion { account: ACCOUNT.to_owned(), region: REGION.to_owned() };
            let all = w.region(&place).kind("vpc-endpoint").values();
            all.map(|endpoint| endpoint["serviceName"].to_string()).collect::<Vec<_>>()
        });
        cluster.say(&format!("all of it through {} endpoints", endpoints.len()));
        ensure!(endpoints.iter().any(|service| service.contains("s3")), "there is one of S3: {endpoints:?}");
        cluster.down()
    })
}

#[test(slow)]
fn nodes_that_lose_every_way_to_aws_fail_within_their_boot_time() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let cluster = Cluster::new(base, Program::readme()?.with("ec2.rollingUpdate.bootTimeout", "5m"))?;
        let run = std::thread::scope(|scope| {
            let up = scope.spawn(|| cluster.try_up());
            let cut = cut_off(&cluster);
            let run = up.join().ok().context("the client's thread ended")?;
            cut.and(run)
        })?;
        let text = run.text();
        ensure!(!run.status.success(), "the cluster came up without a network\n{text}");
        let line = text.lines().find(|line| line.contains("cause:")).with_context(|| format!("no cause\n{text}"))?;
        cluster.say(line.trim());
        ensure!(text.contains("Coordinators") && text.contains("signal"), "{text}");
        ensure!(cluster.world.instances().is_empty(), "an instance is left after the rollback");
        ensure!(cluster.project.run(DESTROY)?.status.success(), "what is left of it cannot be destroyed");
        Ok(())
    })
}

/// Removes all routes as soon as the first node is launched.
fn cut_off(cluster: &Cluster) -> Result<()> {
    let mut wait = Wait::new(&cluster.world);
    while cluster.world.instances().is_empty() {
        wait.pause("no node is launched")?;
    }
    cluster.world.simulator.with(|w| {
        let place = AccountRegion { account: ACCOUNT.to_owned(), region: REGION.to_owned() };
        for table in w.region(&place).kind("route-table").values_mut() {
            table["routeSet"] = json!([]);
        }
    });
    // The node cannot complete its hook either, so the rollback would wait ten more minutes.
    cluster.delete_hooks();
    Ok(())
}
