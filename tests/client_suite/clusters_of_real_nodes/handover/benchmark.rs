//! What the proxy costs: the same queries with and without it, in alternating order. Asserts no timing.

use std::time::Duration;

use anyhow::Result;
use starburst_tests::real::Options;
use starburst_tests::real::load::{Driver, Load};

use super::{MEMORY, Mode, RELEASE, needs_of, on_real_nodes_with, prepared, up};

/// About 1 GB of JSON. Trino compresses it to about half.
const LARGE: &str = "SELECT 1, concat_ws('', transform(sequence(1, 8), part -> \
                     to_hex(sha512(to_big_endian_64(orderkey * 8 + part))))) FROM tpch.sf1.orders LIMIT 1000000";

#[test(slow)]
fn with_and_without_the_proxy() -> Result<()> {
    on_real_nodes_with(
        "handover::benchmark::with_and_without_the_proxy",
        MEMORY,
        || needs_of(RELEASE),
        |base| {
            let secured = prepared(base, &Options { usual_java: true, ..Options::default() }, 1, Mode::Embedded)?;
            let loads = up(&secured)?.map(|load| Load {
                drivers: vec![Driver::Python],
                pause: Duration::ZERO,
                repeats: 20,
                ..load
            });
            let (world, node) = (&secured.cluster.world, secured.cluster.world.holder(&secured.address()?));
            let bypass = |action| world.on(&node, "iptables", &["-t", "nat", action, "PREROUTING", "-j", "ACCEPT"]);
            let proxied = |load: &Load| anyhow::Ok(load.start()?.wait()?.all_answered()?.median());
            let direct = |load: &Load| {
                bypass("-I")?;
                let took = proxied(load)?;
                bypass("-D").map(|_| took)
            };
            // Warms up the JIT compilers.
            proxied(&Load { repeats: 300, ..loads[1].clone() })?;
            let large = loads.clone().map(|load| Load { query: (LARGE.to_owned(), 1_000_000), repeats: 1, ..load });
            for (name, rounds, loads) in [("short query", 9, loads), ("1 GB", 3, large)] {
                for load in loads {
                    let mut times = Vec::new();
                    for round in 0..rounds {
                        let early = (round % 2 == 1).then(|| direct(&load)).transpose()?;
                        times.push((proxied(&load)?, early.map_or_else(|| direct(&load), Ok)?));
                    }
                    let mut ratios: Vec<f64> =
                        times.iter().map(|(with, without)| with.div_duration_f64(*without)).collect();
                    ratios.sort_by(f64::total_cmp);
                    println!(
                        "measured: {name}, {}: {:.2} of {ratios:.2?}; last {:.2?}",
                        load.url,
                        ratios[rounds / 2],
                        times[rounds - 1]
                    );
                }
            }
            world.end().map(drop)
        },
    )
}
