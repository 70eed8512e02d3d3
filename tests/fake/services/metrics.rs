//! CloudWatch metrics and alarms. Data comes from PutMetricData, from log events in the embedded metric format, and
//! from Auto Scaling's group metrics.

use std::collections::BTreeMap;

use crate::error::{Answer, ApiError};
use crate::groups::policies;
use crate::intrinsics::text;
use crate::stacks::{alarms, checks::get};
use crate::state::{AccountRegion, Region, State};
use crate::time::Timestamp;
use serde_json::{Value, json};

/// The type of an alarm in a template.
pub const ALARM: &str = "AWS::CloudWatch::Alarm";
/// Auto Scaling's publishing interval, in milliseconds.
const MINUTE: i64 = 60_000;
/// Source: EMF specification, dimensions of a set.
const MAX_DIMENSIONS: usize = 30;

/// The identity of a metric.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Metric {
    pub namespace: String,
    pub name: String,
    /// Names and values, sorted.
    pub dimensions: Vec<(String, String)>,
}

impl Metric {
    /// Accepts the dimensions in any order.
    #[must_use]
    pub fn new(namespace: &str, name: &str, mut dimensions: Vec<(String, String)>) -> Self {
        dimensions.sort();
        Self { namespace: namespace.to_owned(), name: name.to_owned(), dimensions }
    }
}

/// A data point with its time and unit.
#[derive(Clone, Debug, PartialEq)]
pub struct Datum {
    pub at: Timestamp,
    pub value: f64,
    pub unit: String,
}

/// The CloudWatch state of a region.
#[derive(Clone, Debug, Default)]
pub struct Metrics {
    pub data: BTreeMap<Metric, Vec<Datum>>,
    /// State of each alarm by name: `OK`, `ALARM`; none for INSUFFICIENT_DATA.
    pub alarms: BTreeMap<String, &'static str>,
    /// Notifications sent to topics: topic, alarm, new state, reason.
    pub notifications: Vec<Value>,
    /// When the warm-up period of each alarm ends.
    warm_at: BTreeMap<String, Timestamp>,
    /// When each alarm last called a scaling policy.
    called: BTreeMap<String, Timestamp>,
    /// The last minute for which Auto Scaling published.
    published: i64,
}

/// Stores a data point.
pub fn keep(region: &mut Region, metric: Metric, at: Timestamp, value: f64, unit: &str) {
    let unit = if unit.is_empty() { "None" } else { unit };
    region.metrics.data.entry(metric).or_default().push(Datum { at, value, unit: unit.to_owned() });
}

fn missing(what: &str) -> ApiError {
    ApiError::new(400, "InvalidParameterValueException", format!("The parameter {what} is required."))
}

/// PutMetricData.
pub fn put(w: &mut State, place: &AccountRegion, p: &Value) -> Answer {
    let (now, namespace) = (w.now, get(p, "Namespace"));
    if namespace.is_empty() || namespace.starts_with("AWS/") {
        let text = "The value AWS/ for parameter Namespace is invalid.";
        return Err(ApiError::new(400, "InvalidParameterValue", text));
    }
    for datum in p["MetricData"].as_array().ok_or_else(|| missing("MetricData"))? {
        let dimensions = datum["Dimensions"].as_array().into_iter().flatten();
        let dimensions = dimensions.map(|one| (get(one, "Name"), get(one, "Value"))).collect();
        let metric = Metric::new(&namespace, &get(datum, "MetricName"), dimensions);
        let values = match (datum["Value"].as_f64(), &datum["Values"], &datum["StatisticValues"]) {
            (Some(value), _, _) => vec![value],
            (None, Value::Array(values), _) => values.iter().filter_map(Value::as_f64).collect(),
            (None, _, statistics) => statistics["Maximum"].as_f64().into_iter().collect(),
        };
        if values.is_empty() {
            return Err(missing("MetricData.member.1.Value"));
        }
        for value in values {
            keep(w.region(place), metric.clone(), now, value, &get(datum, "Unit"));
        }
    }
    poll(w);
    Ok(json!({}))
}

/// Extracts the metrics from a log event in the embedded metric format, either the current or the first version.
pub fn from_event(w: &mut State, place: &AccountRegion, message: &str) {
    let now = w.now;
    let Ok(event) = serde_json::from_str::<Value>(message) else { return };
    let first = event["Version"] == "0";
    let directives = if first { &event["CloudWatchMetrics"] } else { &event["_aws"]["CloudWatchMetrics"] };
    for directive in directives.as_array().into_iter().flatten() {
        let metrics = directive["Metrics"].as_array().into_iter().flatten();
        for metric in metrics {
            let name = get(metric, "Name");
            let Some(value) = event[&name].as_f64() else { continue };
            for set in directive["Dimensions"].as_array().into_iter().flatten() {
                let keys: Vec<String> = set.as_array().into_iter().flatten().map(text).collect();
                // A dimension set with a key that the event lacks produces no metric.
                let values = keys.iter().map(|key| Some((key.clone(), event[key].as_str()?.to_owned())));
                let Some(dimensions) = values.collect::<Option<Vec<_>>>() else { continue };
                if dimensions.len() <= MAX_DIMENSIONS {
                    let kept = Metric::new(&get(directive, "Namespace"), &name, dimensions);
                    keep(w.region(place), kept, now, value, &get(metric, "Unit"));
                }
            }
        }
    }
}

/// Brings group metrics and alarms up to date. It does not schedule itself: call it after advancing the clock.
pub fn poll(w: &mut State) {
    let now = w.now;
    let places: Vec<AccountRegion> = w.places.keys().cloned().collect();
    for place in places {
        let region = w.region(&place);
        let minute = now.0.div_euclid(MINUTE);
        if region.metrics.published < minute {
            region.metrics.published = minute;
            publish_groups(region, now);
        }
        start_warm_ups(region, now);
        for (name, change) in changes(w.region(&place), now) {
            turn(w, &place, &name, change);
        }
        scale(w, &place, now);
    }
}

/// Invokes the scaling policies of alarms in ALARM, immediately and then every minute. Source: CloudWatch user guide,
/// alarm actions.
fn scale(w: &mut State, place: &AccountRegion, now: Timestamp) {
    let Metrics { alarms, called, .. } = &w.region(place).metrics;
    let is_due = |name: &String| called.get(name).is_none_or(|at| now.0 - at.0 >= MINUTE);
    let on: Vec<String> = alarms.iter().filter(|(_, state)| **state == "ALARM").map(|(name, _)| name.clone()).collect();
    let due: Vec<String> = on.into_iter().filter(is_due).collect();
    for name in due {
        let region = w.region(place);
        let alarm = region.objects.get(&(ALARM.to_owned(), name.clone())).map(|alarm| alarm.properties.clone());
        let Some(alarm) = alarm else { continue };
        let actions = alarm["AlarmActions"].as_array().into_iter().flatten().map(text);
        let policies: Vec<String> = actions.filter(|action| action.contains(":scalingPolicy:")).collect();
        let (Some(values), Some(threshold)) = (last_values(region, &alarm, now), number(&alarm, "Threshold")) else {
            continue;
        };
        if !policies.is_empty() {
            region.metrics.called.insert(name.clone(), now);
        }
        for policy in policies {
            policies::invoke(w, place, &name, &policy, threshold, &values);
        }
    }
}

/// Publishes one value per minute for each metric that a group collects. Source: Auto Scaling, group metrics.
fn publish_groups(region: &mut Region, now: Timestamp) {
    let counts: Vec<(String, [(&str, usize); 2])> = region
        .groups
        .values()
        .filter(|group| group.collects_metrics())
        .map(|group| {
            let values = [("GroupInServiceInstances", group.in_service()), ("GroupDesiredCapacity", group.desired)];
            (group.name.clone(), values)
        })
        .collect();
    for (group, values) in counts {
        for (name, count) in values {
            let dimensions = vec![("AutoScalingGroupName".to_owned(), group.clone())];
            keep(region, Metric::new("AWS/AutoScaling", name, dimensions), now, count as f64, "Count");
        }
    }
}

/// Starts the warm-up period of new alarms. An update does not restart it.
fn start_warm_ups(region: &mut Region, now: Timestamp) {
    for ((_, name), alarm) in region.objects.iter().filter(|((kind, _), _)| kind == ALARM) {
        let minutes = number(&alarm.properties["WarmUpConfiguration"], "WarmUpPeriodDurationInMinutes").unwrap_or(0.0);
        region.metrics.warm_at.entry(name.clone()).or_insert(Timestamp(now.0 + minutes as i64 * MINUTE));
    }
}

/// By default, a warm-up period ends early when each evaluation period has data.
fn is_warm(region: &Region, name: &str, alarm: &Value, now: Timestamp) -> bool {
    region.metrics.alarms.contains_key(name)
        || region.metrics.warm_at.get(name).is_none_or(|at| at.0 <= now.0)
        || get(&alarm["WarmUpConfiguration"], "OnlyStartEvaluatingAfterWarmUpPeriodEnds") != "true"
            && periods(region, alarm, now).is_some_and(|seen| seen.iter().all(Option::is_some))
}

/// Returns the alarms whose state has changed, with the new state.
fn changes(region: &Region, now: Timestamp) -> Vec<(String, &'static str)> {
    let alarms = region
        .objects
        .iter()
        .filter(|((kind, name), alarm)| kind == ALARM && is_warm(region, name, &alarm.properties, now));
    let states = alarms.filter_map(|((_, name), alarm)| Some((name.clone(), state(region, &alarm.properties, now)?)));
    states.filter(|(name, state)| region.metrics.alarms.get(name) != Some(state)).collect()
}

fn number(from: &Value, key: &str) -> Option<f64> {
    from.get(key).and_then(|value| text(value).parse().ok())
}

/// Returns the value of each of an alarm's evaluation periods, newest first.
fn periods(region: &Region, alarm: &Value, now: Timestamp) -> Option<Vec<Option<f64>>> {
    let mut metrics = alarm["Metrics"].as_array().into_iter().flatten();
    let period = number(alarm, "Period").or_else(|| metrics.find_map(|one| number(&one["MetricStat"], "Period")));
    let (period, periods) = (period? as i64 * 1000, number(alarm, "EvaluationPeriods")? as i64);
    let value = |back: i64| watched(region, alarm, now.0 - (back + 1) * period, now.0 - back * period);
    Some((0..periods).map(value).collect())
}

/// Returns the values that an alarm evaluates, newest first; `None` if there are none.
fn last_values(region: &Region, alarm: &Value, now: Timestamp) -> Option<Vec<f64>> {
    let values: Vec<f64> = periods(region, alarm, now)?.into_iter().flatten().collect();
    (!values.is_empty()).then_some(values)
}

/// Returns `ALARM` if the required number of periods (by default all) breach the threshold. Otherwise returns `OK` if a
/// period does not breach. `TreatMissingData` decides about periods without data. `None` leaves the state unchanged.
fn state(region: &Region, alarm: &Value, now: Timestamp) -> Option<&'static str> {
    let seen = periods(region, alarm, now)?;
    let (threshold, comparison) = (number(alarm, "Threshold")?, get(alarm, "ComparisonOperator"));
    let if_missing = match get(alarm, "TreatMissingData").as_str() {
        "breaching" => Some(true),
        "notBreaching" => Some(false),
        _ => None,
    };
    let judge = |value: &Option<f64>| value.map(|value| breaches(&comparison, value, threshold)).or(if_missing);
    let breaching: Vec<bool> = seen.iter().filter_map(judge).collect();
    let needed = number(alarm, "DatapointsToAlarm").map_or(seen.len(), |needed| needed as usize);
    if breaching.iter().filter(|is| **is).count() >= needed {
        return Some("ALARM");
    }
    breaching.contains(&false).then_some("OK")
}

/// Returns an alarm's value for a period: its metric, or its expression (the difference of two metrics).
fn watched(region: &Region, alarm: &Value, from: i64, to: i64) -> Option<f64> {
    let Some(metrics) = alarm["Metrics"].as_array() else {
        return in_period(region, alarm, &get(alarm, "Statistic"), from, to);
    };
    let value = |id: &str| {
        let stat = metrics.iter().find(|one| one["Id"] == id).map(|one| &one["MetricStat"])?;
        in_period(region, &stat["Metric"], &get(stat, "Stat"), from, to)
    };
    if let [only] = metrics.as_slice() {
        return value(&get(only, "Id"));
    }
    let (left, right) = metrics.iter().find_map(|one| one["Expression"].as_str()?.split_once(" - "))?;
    Some(value(left)? - value(right)?)
}

/// Returns the statistic of a metric, as a template names it, in a period.
fn in_period(region: &Region, named: &Value, name: &str, from: i64, to: i64) -> Option<f64> {
    let dimensions = named["Dimensions"].as_array().into_iter().flatten();
    let dimensions = dimensions.map(|one| (get(one, "Name"), get(one, "Value"))).collect();
    let metric = Metric::new(&get(named, "Namespace"), &get(named, "MetricName"), dimensions);
    let data = region.metrics.data.get(&metric)?.iter().filter(|datum| datum.at.0 > from && datum.at.0 <= to);
    statistic(name, &data.map(|datum| datum.value).collect::<Vec<f64>>())
}

fn statistic(name: &str, values: &[f64]) -> Option<f64> {
    let sum: f64 = values.iter().sum();
    let first = values.first().copied()?;
    Some(match name {
        "Minimum" => values.iter().copied().fold(first, f64::min),
        "Maximum" => values.iter().copied().fold(first, f64::max),
        "Sum" => sum,
        "SampleCount" => values.len() as f64,
        _ => sum / values.len() as f64,
    })
}

fn breaches(comparison: &str, value: f64, threshold: f64) -> bool {
    match comparison {
        "GreaterThanThreshold" => value > threshold,
        "GreaterThanOrEqualToThreshold" => value >= threshold,
        "LessThanOrEqualToThreshold" => value <= threshold,
        _ => value < threshold,
    }
}

/// Sets the alarm's new state, and notifies the topics in its actions once.
fn turn(w: &mut State, place: &AccountRegion, name: &str, state: &'static str) {
    let actions = match state {
        "ALARM" => "AlarmActions",
        _ => "OKActions",
    };
    let region = w.region(place);
    region.metrics.alarms.insert(name.to_owned(), state);
    region.metrics.called.remove(name);
    let alarm = region.objects.get(&(ALARM.to_owned(), name.to_owned()));
    let properties = alarm.map(|alarm| alarm.properties.clone()).unwrap_or_default();
    for topic in properties[actions].as_array().into_iter().flatten().map(text).filter(|to| to.contains(":sns:")) {
        let metric = properties["MetricName"].clone();
        let notification =
            json!({ "TopicArn": topic, "AlarmName": name, "NewStateValue": state, "MetricName": metric });
        region.metrics.notifications.push(notification);
    }
    alarms::set(w, place, &place.arn("cloudwatch", &format!("alarm:{name}")), state == "ALARM");
}
