//! What the proxy costs: the same queries with and without it, in changing order. Asserts no timing.

use std::process::Command;
use std::time::Duration;

use anyhow::Result;
use real_clients::python::Environment;
use real_clients::{command, place};
use starburst_tests::real::load::{Driver, Load};
use starburst_tests::real::{Mode, Options};

use super::{MEMORY, Secured, prepared, up};
use crate::clusters_of_real_nodes::{is_measuring, on_real_nodes, ports, rounds};

/// About 1 GB of JSON that compresses poorly.
const LARGE: &str = "SELECT 1, concat_ws('', transform(sequence(1, 8), part -> \
                     to_hex(sha512(to_big_endian_64(orderkey * 8 + part))))) FROM tpch.sf1.orders LIMIT 1000000";
const ROUNDS: usize = 3;
const SHORT_ROUNDS: usize = 250;

/// The node's own address bypasses the proxy. Use a cluster without the optimizing JIT compiler, which makes the times
/// of short queries vary for minutes.
pub fn short_queries(secured: &Secured, node: &str) -> Result<()> {
    let hosts = [secured.address()?, ports::address(&secured.cluster, node)?];
    for (scheme, port) in [("http", 8080), ("https", 8443)] {
        let mut python = Command::new(Environment::Browser.bin()?.join("python"));
        python.env_clear().arg(place::pins().join("python/compare_addresses.py")).arg(rounds(SHORT_ROUNDS).to_string());
        python.args(hosts.iter().map(|host| format!("{scheme}://{host}:{port}")));
        let times = command::run(&mut python, Duration::from_secs(600))?.success()?.stdout;
        println!("measured: short query, {scheme}, with and without the proxy: {}", times.trim());
    }
    Ok(())
}

#[test(slow)]
fn with_and_without_the_proxy() -> Result<()> {
    on_real_nodes(MEMORY, |base| {
        let secured = prepared(base, Options { usual_java: true, ..Options::default() }, 1, Mode::Embedded)?;
        let loads = up(&secured)?;
        let (world, node) = (&secured.cluster.world, secured.cluster.world.holder(&secured.address()?));
        let bypass = |action| world.on(&node, "iptables", &["-t", "nat", action, "PREROUTING", "-j", "ACCEPT"]);
        for load in loads {
            let load = Load { drivers: vec![Driver::Python], query: (LARGE.to_owned(), 1_000_000), repeats: 1, ..load };
            let timed = || anyhow::Ok(load.start()?.wait()?.all_answered()?.median());
            if !is_measuring() {
                timed()?;
                continue;
            }
            let direct = || {
                bypass("-I")?;
                let took = timed()?;
                bypass("-D").map(|_| took)
            };
            let mut ratios = Vec::new();
            for round in 0..ROUNDS {
                let early = (round % 2 == 1).then(direct).transpose()?;
                ratios.push(timed()?.div_duration_f64(early.map_or_else(direct, Ok)?));
            }
            ratios.sort_by(f64::total_cmp);
            println!("measured: 1 GB, {}: {:.2} of {ratios:.2?}", load.url, ratios[ratios.len() / 2]);
        }
        world.end().map(drop)
    })
}
