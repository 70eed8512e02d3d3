//! Measures the overhead of TLS between nodes by running the same queries with and without it.

use std::time::Instant;

use anyhow::{Result, ensure};
use serde_json::Value;
use starburst_tests::real::program::WORKERS;
use starburst_tests::real::{Mode, Options, Program};

use super::secured::Secured;
use crate::clusters_of_real_nodes::{is_measuring, on_real_nodes};

/// A coordinator and two workers.
const MEMORY: u64 = 8;
const ROUNDS: usize = 5;
const WARM_UP: usize = 2;
const QUERIES: [(&str, &str); 2] = [
    ("scan", "SELECT returnflag, sum(quantity) FROM bench.\"sf0.3\".lineitem GROUP BY 1 ORDER BY 1"),
    (
        "join that sends all rows between workers",
        "WITH SESSION join_distribution_type = 'PARTITIONED' SELECT max(l.comment || o.comment) \
         FROM bench.\"sf0.3\".lineitem l JOIN bench.\"sf0.3\".orders o ON l.partkey = o.orderkey",
    ),
];

/// Returns the answer to each query, and its median in seconds.
fn measure(secured: &Secured) -> Result<Vec<(Vec<Value>, f64)>> {
    let (warm_up, rounds) = if is_measuring() { (WARM_UP, ROUNDS) } else { (0, 1) };
    let of_query = |(_, sql): &(&str, &str)| {
        let (mut rows, mut times) = (Vec::new(), Vec::new());
        for _ in 0..warm_up + rounds {
            let began = Instant::now();
            rows = secured.ask("dbt", sql)?;
            times.push(began.elapsed().as_secs_f64());
        }
        let times = &mut times[warm_up..];
        times.sort_by(f64::total_cmp);
        secured.cluster.say(&format!("{times:.2?}"));
        Ok((rows, times[rounds / 2]))
    };
    QUERIES.iter().map(of_query).collect()
}

#[test(slow)]
fn of_tls_between_nodes() -> Result<()> {
    on_real_nodes(MEMORY, |base| {
        let program = Program::readme()?.release(476).mode(Mode::Embedded).with(WORKERS, 2);
        let mut secured = Secured::with(base, Options { usual_java: is_measuring(), ..Options::default() }, program)?;
        secured.presto["authentication"]["oidc"] = Value::Null;
        secured.sections["monitoring"] = Value::Null;
        secured.up()?.success()?;
        secured.resolve_name()?;
        let plain = measure(&secured)?;
        secured.presto["internalTls"] = true.into();
        secured.up()?.success()?;
        secured.cluster.until_drained()?;
        let uris = secured.cluster.world.on(
            &secured.cluster.nodes("worker")[0],
            "grep",
            &["discovery.uri", "/opt/starburst/presto/etc/config.properties"],
        )?;
        ensure!(uris.contains("https://"), "{uris}");
        for (((name, _), (expected, without)), (rows, with)) in QUERIES.iter().zip(plain).zip(measure(&secured)?) {
            ensure!(rows == expected, "{name} has another answer with TLS");
            println!("{name}: {without:.2} s without TLS, {with:.2} s with it: {:.2} times as long", with / without);
        }
        secured.cluster.world.end().map(drop)
    })
}
