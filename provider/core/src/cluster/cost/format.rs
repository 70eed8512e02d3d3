//! Formats the cost lines of a preview. Falls back to node-hours if there are no prices.

use std::collections::BTreeMap;
use std::time::Duration;

use super::usage::{Units, Usage};
use crate::cluster::api::node_times::Estimate;
use crate::failure::Message;
use crate::ports::{Price, Product, currency_prefix};

/// Source: AWS Pricing Calculator, "Pricing assumptions".
const HOURS_PER_MONTH: f64 = 730.0;

/// Hourly prices in a single currency.
pub struct PriceList {
    by_product: BTreeMap<Product, f64>,
    /// An ISO 4217 code.
    pub currency: String,
}

impl PriceList {
    /// Returns `None` unless all prices have the same currency.
    pub fn new(prices: BTreeMap<Product, Price>) -> Option<Self> {
        let currency = prices.values().next()?.currency.clone();
        let hourly = |(product, price): (Product, Price)| {
            let is_monthly =
                matches!(product, Product::Storage(_) | Product::Iops(..) | Product::Metric | Product::AlarmMetric);
            let hours = if is_monthly { HOURS_PER_MONTH } else { 1.0 };
            (price.currency == currency).then_some((product, price.amount / hours))
        };
        let by_product = prices.into_iter().map(hourly).collect::<Option<_>>()?;
        Some(Self { by_product, currency })
    }

    /// Returns the hourly cost with the minimum and the maximum number of workers.
    #[expect(clippy::cast_precision_loss, reason = "units are far below 2^52")]
    pub fn hourly(&self, usage: &Usage) -> [f64; 2] {
        let sum = |units: &Units| -> f64 {
            units.iter().map(|(product, units)| self.by_product.get(product).unwrap_or(&0.0) * *units as f64).sum()
        };
        let with = |workers: u32| sum(&usage.fixed) + f64::from(workers) * sum(&usage.per_worker);
        [usage.workers.least, usage.workers.most].map(with)
    }

    /// Formats a range such as `$1.20 to $3.40 an hour, $876 to $2,482 a month`. `plus` is the prefix of positive
    /// amounts.
    fn span(&self, hourly: [f64; 2], plus: &str) -> String {
        let over = |hours: f64, decimals: usize| {
            format_range(hourly.map(|amount| {
                let sign = if amount < 0.0 { "-" } else { plus };
                format!(
                    "{sign}{}{}",
                    currency_prefix(&self.currency),
                    grouped(&format!("{:.decimals$}", amount.abs() * hours))
                )
            }))
        };
        // An hour would round to nothing.
        if hourly.iter().all(|amount| amount.abs() < 0.005) {
            return format!("{} a month", over(HOURS_PER_MONTH, 2));
        }
        format!("{} an hour, {} a month", over(1.0, 2), over(HOURS_PER_MONTH, 0))
    }
}

/// Returns the lines about a new cluster, or about the change from `before`.
pub fn lines(before: Option<&Usage>, after: &Usage, prices: Option<&PriceList>) -> Vec<Message> {
    let lines = match prices {
        Some(prices) => {
            let change = before.map(|before| change_line(before, after, prices));
            change.into_iter().chain([total_line(after, prices)]).collect()
        }
        None => Vec::from_iter(in_node_hours(before, after)),
    };
    lines.into_iter().map(Message::new).collect()
}

/// Returns the line about nodes that run only during the update, for its typical and its maximum duration.
pub fn of_extra_nodes(
    extra: &Usage,
    Estimate { likely, at_most, .. }: Estimate,
    prices: Option<&PriceList>,
) -> Message {
    let [likely, at_most] = [likely, at_most].map(|time| {
        let hours = Duration::from_millis(time.0).as_secs_f64() / 3600.0;
        match prices {
            Some(prices) => format!("{}{:.2}", currency_prefix(&prices.currency), prices.hourly(extra)[0] * hours),
            None => format!("{:.1} node-hours", f64::from(nodes(extra)[0]) * hours),
        }
    });
    Message::new(format!(
        "the second set of {} during the update: about {likely}, at most {at_most}",
        node_count(extra)
    ))
}

fn total_line(usage: &Usage, prices: &PriceList) -> String {
    let uses = |product: Product| usage.products().any(|used| *used == product);
    let optional = [
        (Product::Endpoint, "VPC endpoints"),
        (Product::Address, "public addresses"),
        (Product::Metric, "metrics"),
        (Product::AlarmMetric, "alarms"),
    ];
    let mut parts = vec!["instances", "volumes"];
    parts.extend(optional.into_iter().filter_map(|(product, name)| uses(product).then_some(name)));
    let last = parts.pop().unwrap_or_default();
    let unknown = if usage.counts_network { "" } else { "; endpoints and addresses are not known yet" };
    let spot = if usage.has_spot { "; Spot Instances cost less" } else { "" };
    let cost = prices.span(prices.hourly(usage), "");
    format!("{}: about {cost} (On-Demand prices of {} and {last}{unknown}{spot})", node_count(usage), parts.join(", "))
}

fn change_line(before: &Usage, after: &Usage, prices: &PriceList) -> String {
    let ([least_before, most_before], [least, most]) = (prices.hourly(before), prices.hourly(after));
    let mut more = [least - least_before, most - most_before];
    more.sort_by(f64::total_cmp);
    let is_fixed = |usage: &Usage| usage.workers.least == usage.workers.most;
    let only_workers = Usage { workers: after.workers, ..before.clone() } == *after;
    let what = match i64::from(after.workers.most) - i64::from(before.workers.most) {
        _ if !(only_workers && is_fixed(before) && is_fixed(after)) => "this change".to_owned(),
        workers @ (-1 | 1) => format!("{workers:+} worker"),
        workers => format!("{workers:+} workers"),
    };
    format!("{what}: about {}", prices.span(more, "+"))
}

fn in_node_hours(before: Option<&Usage>, after: &Usage) -> Option<String> {
    let hours = |usage: &Usage| format_range(nodes(usage).map(|nodes| nodes * 24));
    match before {
        None => Some(format!("{}, {} node-hours a day", node_count(after), hours(after))),
        Some(before) if nodes(before) == nodes(after) => None,
        Some(before) => Some(format!("node-hours a day: {} before, {} after", hours(before), hours(after))),
    }
}

fn nodes(usage: &Usage) -> [u32; 2] {
    [usage.workers.least, usage.workers.most].map(|workers| workers + usage.other_nodes)
}

fn node_count(usage: &Usage) -> String {
    if nodes(usage) == [1, 1] { "1 node".to_owned() } else { format!("{} nodes", format_range(nodes(usage))) }
}

fn format_range<T: PartialEq + std::fmt::Display>([least, most]: [T; 2]) -> String {
    if least == most { least.to_string() } else { format!("{least} to {most}") }
}

/// Adds thousands separators to a decimal number.
fn grouped(number: &str) -> String {
    let mut text = number.to_owned();
    let whole = number.find('.').unwrap_or(number.len());
    (1..whole).rev().filter(|place| (whole - place).is_multiple_of(3)).for_each(|place| text.insert(place, ','));
    text
}
