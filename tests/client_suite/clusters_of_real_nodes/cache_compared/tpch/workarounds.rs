//! What the server properties of `packages/workarounds.txt` cost. Session properties undo them in the same JVMs.

use std::collections::BTreeMap;

use anyhow::Result;
use starburst_tests::real::Cluster;
use starburst_tests::real::query::query_as;

use super::super::cost;
use super::super::rounds::shuffled;
use super::{LIMIT, Query, WARM_ROUNDS};

const OF_TRINO: &str = "distinct_aggregations_strategy=AUTOMATIC,push_aggregation_through_outer_join=true";
const STRATEGIES: [&str; 4] = [
    OF_TRINO,
    "distinct_aggregations_strategy=PRE_AGGREGATE",
    "distinct_aggregations_strategy=MARK_DISTINCT",
    "distinct_aggregations_strategy=SINGLE_STEP",
];
/// No group, few groups, some groups with a further aggregate, and many groups.
const DISTINCT: [&str; 4] = [
    "SELECT count(DISTINCT l_partkey), count(DISTINCT l_suppkey) FROM lineitem",
    "SELECT l_shipmode, count(DISTINCT l_partkey), count(DISTINCT l_suppkey) FROM lineitem GROUP BY 1",
    "SELECT l_shipdate, count(DISTINCT l_shipmode), count(DISTINCT l_quantity), sum(l_tax) FROM lineitem GROUP BY 1",
    "SELECT max(a + b) FROM (SELECT count(DISTINCT o_clerk) a, count(DISTINCT o_orderdate) b FROM orders GROUP BY o_custkey)",
];

pub fn measure(cluster: &Cluster, queries: &[Query]) -> Result<()> {
    compare(cluster, "TPC-H", &Vec::from_iter(queries.iter().map(|query| query.sql.as_str())), &[OF_TRINO, ""])?;
    DISTINCT.iter().try_for_each(|sql| compare(cluster, sql, &[sql], &STRATEGIES))
}

/// Prints the seconds of each round for each session. The first round warms up.
fn compare(cluster: &Cluster, title: &str, statements: &[&str], sessions: &[&str]) -> Result<()> {
    let (url, mut seconds) = (cluster.coordinator()?, BTreeMap::<&str, [f64; WARM_ROUNDS + 1]>::new());
    for round in 0..=WARM_ROUNDS {
        for sql in statements {
            for session in shuffled((round, sql), sessions) {
                let headers = [("User", "test"), ("Catalog", "lake"), ("Schema", "sf1"), ("Session", session)]
                    .map(|(name, value)| format!("-HX-Trino-{name}:{value}"));
                let run = || query_as(&headers.each_ref().map(String::as_str), &url, sql, LIMIT);
                seconds.entry(session).or_default()[round] += cost::of_call(cluster, run)?.1.seconds;
            }
        }
    }
    println!("{title}");
    for (session, rounds) in &seconds {
        println!("  {:.2?} s with [{session}]", &rounds[1..]);
    }
    Ok(())
}
