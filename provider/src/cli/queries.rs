//! The `queries` command: reads the query log, and keeps only the rows that it will print.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::process::ExitCode;

use aws_smithy_types::date_time::{DateTime, Format};
use clap::{Args, ValueEnum};
use futures_util::future::try_join_all;
use indicatif::{ProgressBar, ProgressStyle};
use serde::{Deserialize, Serialize};
use serde_json::{Value as Json, json};
use starburst_core::cluster::status;
use starburst_core::failure::{Client, Message};
use starburst_core::ports::{CallResult, Price, currency_prefix};
use starburst_core::stack::diagnosis::call_failure::from_call;
use starburst_core::template::{MAINTENANCE_USER, NODE_USER, RANDOM_USER_PREFIX};
use starburst_core::text::shortened;
use starburst_core::time::{Millis, Timestamp};
use starburst_schema::fields::monitoring::QUERY_LOG_RETENTION_DAYS;

use super::aws_options::AwsOptions;
use super::watch::duration;
use super::{print, table, text};
use crate::aws::logs::LogsClient;

/// Parts of the period that are read concurrently. A page can take longer than the pause between two calls.
const SLICES: u64 = 4;

/// Arguments of `queries`.
#[derive(Debug, Args)]
pub struct Queries {
    /// Name or ARN of the stack.
    stack: String,
    #[command(flatten)]
    aws: AwsOptions,
    /// How far to go back, such as 15m, 2h or 30d.
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "24h")]
    since: Millis,
    /// Only queries that failed or were refused.
    #[arg(long)]
    failed: bool,
    /// Only the queries of this user.
    #[arg(long)]
    user: Option<String>,
    /// Show the longest queries instead of the most recent ones.
    #[arg(long, conflicts_with = "by")]
    slowest: bool,
    /// Add up processor time and its estimated cost. A query counts for each group of its user.
    #[arg(long)]
    by: Option<Owner>,
    /// Maximum number of rows.
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    limit: u32,
    /// Print a JSON array, with whole records.
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Owner {
    User,
    Group,
}

/// The members of a record that selection needs. `render/query_log.py` writes them.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Record {
    query_id: String,
    user: String,
    #[serde(default)]
    groups: Vec<String>,
    result: String,
    created: String,
    ended: String,
    cpu_seconds: f64,
}

#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
struct Total {
    name: Option<String>,
    queries: u64,
    failed: u64,
    cpu_seconds: f64,
    cost: Option<Price>,
}

#[derive(Default)]
struct Selection {
    /// The best records so far with their seconds, by rank and query ID.
    records: BTreeMap<(i128, String), (String, f64)>,
    /// `None` stands for users without a group.
    totals: BTreeMap<Option<String>, Total>,
    matching: usize,
    unreadable: usize,
}

/// Runs the command.
pub fn run(queries: &Queries, client: Client) -> ExitCode {
    queries.aws.read(&queries.stack, client, async |aws, ports| {
        let stack = status::stack(ports, &queries.stack).await?;
        let Some(group) = status::stack_output(&stack, "queryLogGroupName") else {
            let name = &stack.name;
            if stack.status == "DELETE_COMPLETE" {
                eprintln!(
                    "{name} is deleted; if it had a query log, the log group's name starts with {name}-QueryLog-"
                );
            } else {
                eprintln!("{name} has no query log: set {}", Message::of(&QUERY_LOG_RETENTION_DAYS).render(client));
            }
            return Ok(ExitCode::FAILURE);
        };
        let selection = read(queries, &aws.logs, &group, ports.clock.now()).await.map_err(|error| from_call(&error))?;
        if selection.unreadable > 0 {
            eprintln!("warning: skipped {} lines that are not query records", selection.unreadable);
        }
        Ok(print(&match queries.by {
            Some(owner) => selection.totals(queries, owner, status::price_of_cpu_second(ports, &stack).await.as_ref()),
            None => selection.records(queries),
        }))
    })
}

async fn read(queries: &Queries, logs: &LogsClient, group: &str, now: Timestamp) -> CallResult<Selection> {
    let (selection, progress) = (RefCell::new(Selection::default()), ProgressBar::new_spinner());
    progress.set_style(
        ProgressStyle::with_template("read {human_pos} records").unwrap_or_else(|_| ProgressStyle::default_spinner()),
    );
    let start = |slice: u64| now.0 - queries.since.0.min(now.0) / SLICES * (SLICES - slice);
    let read_slice = async |slice: u64| -> CallResult<()> {
        let end = (slice + 1 < SLICES).then(|| Timestamp(start(slice + 1) - 1));
        let mut events = logs.events(group, "", Timestamp(start(slice)), end);
        while let Some(event) = events.next().await? {
            let mut selection = selection.borrow_mut();
            if selection.add(queries, event.message).is_none() {
                selection.unreadable += 1;
            }
            progress.inc(1);
        }
        Ok(())
    };
    try_join_all((0..SLICES).map(&read_slice)).await?;
    Ok(selection.into_inner())
}

impl Selection {
    /// Returns `None` if the line is not a record.
    fn add(&mut self, queries: &Queries, line: String) -> Option<()> {
        let record: Record = serde_json::from_str(&line).ok()?;
        let time = |text: &str| DateTime::from_str(text, Format::DateTimeWithOffset).ok();
        let (created, ended, has_failed) = (time(&record.created)?, time(&record.ended)?, record.result != "finished");
        let is_of_user = queries.user.as_ref().map_or(!is_of_cluster(&record.user), |user| *user == record.user);
        if !is_of_user || queries.failed && !has_failed {
            return Some(());
        }
        self.matching += 1;
        let names = match queries.by {
            Some(Owner::User) => vec![Some(record.user)],
            Some(Owner::Group) if record.groups.is_empty() => vec![None],
            Some(Owner::Group) => record.groups.into_iter().map(Some).collect(),
            None => {
                let rank = ended.as_nanos() - if queries.slowest { created.as_nanos() } else { 0 };
                self.records.insert((rank, record.query_id), (line, ended.as_secs_f64() - created.as_secs_f64()));
                if self.records.len() > queries.limit as usize {
                    self.records.pop_first();
                }
                return Some(());
            }
        };
        for name in names {
            let total = self.totals.entry(name).or_default();
            total.queries += 1;
            total.failed += u64::from(has_failed);
            total.cpu_seconds += record.cpu_seconds;
        }
        Some(())
    }

    fn records(self, queries: &Queries) -> String {
        let records = self
            .records
            .values()
            .rev()
            .map(|(line, seconds)| (serde_json::from_str::<Json>(line).unwrap_or_default(), *seconds));
        if queries.json {
            return text::json(&Vec::from_iter(records.map(|(record, _)| record)));
        }
        let rows = Vec::from_iter(records.map(|(record, seconds)| {
            let words: Vec<&str> = record["text"].as_str().unwrap_or_default().split_whitespace().collect();
            let result = record.get("error").unwrap_or(&record["result"]).clone();
            let cpu = tenths(record["cpuSeconds"].as_f64().unwrap_or_default());
            vec![
                record["queryId"].clone(),
                record["user"].clone(),
                result,
                tenths(seconds),
                cpu,
                json!(shortened(&words.join(" "))),
            ]
        }));
        let table = table::text(&["query", "user", "result", "seconds", "CPU seconds", "text"], &rows, "-");
        format!("{table}\n({} of {} queries in the last {})", rows.len(), self.matching, queries.since)
    }

    fn totals(self, queries: &Queries, owner: Owner, price: Option<&Price>) -> String {
        let cost = |seconds: f64| price.map(|price| Price { amount: price.amount * seconds, ..price.clone() });
        let all = self.totals.len();
        let mut totals = Vec::from_iter(self.totals.into_iter().map(|(name, total)| Total {
            name,
            cost: cost(total.cpu_seconds),
            ..total
        }));
        totals.sort_by(|one, other| other.cpu_seconds.total_cmp(&one.cpu_seconds));
        totals.truncate(queries.limit as usize);
        if queries.json {
            return text::json(&totals);
        }
        let rows = Vec::from_iter(totals.iter().map(|total| {
            let cost = total.cost.as_ref().map(|cost| format!("{}{:.2}", currency_prefix(&cost.currency), cost.amount));
            vec![json!(total.name), json!(total.queries), json!(total.failed), tenths(total.cpu_seconds), json!(cost)]
        }));
        let owner = if owner == Owner::User { "user" } else { "group" };
        let table = table::text(&[owner, "queries", "failed", "CPU seconds", "estimated cost"], &rows, "-");
        format!(
            "{table}\n({} of {all} {owner}s in the last {}; the cost excludes idle time and coordinators)",
            rows.len(),
            queries.since
        )
    }
}

fn is_of_cluster(user: &str) -> bool {
    let is_random = |digits: &str| digits.len() == 32 && digits.bytes().all(|digit| digit.is_ascii_hexdigit());
    [NODE_USER, MAINTENANCE_USER].contains(&user) || user.strip_prefix(RANDOM_USER_PREFIX).is_some_and(is_random)
}

fn tenths(number: f64) -> Json {
    json!((number * 10.0).round() / 10.0)
}
