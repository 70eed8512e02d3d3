//! Source: Trino 476, `ManagerSpec`, `ResourceGroupSpec`, `SelectorSpec`, `StaticSelector` and
//! `AbstractResourceConfigurationManager`.

use std::collections::BTreeSet;

use serde_json::Value;

use super::shape::Shape::{self, Choice, Count, Duration, Flag, Integer, List, Memory, Object, Regex, Size, Text};
use super::shape::{integer, items, optional, required, text};
use super::{MAX_MISTAKES, Mistake};
use crate::nearest::nearest;
use crate::template::property_types::seconds;
use crate::text::shortened;

pub static FILE: Shape = Object(&[&[
    required(&["rootGroups"], &GROUPS),
    required(&["selectors"], &List(&SELECTOR)),
    optional(&["cpuQuotaPeriod"], &Duration),
]]);

static GROUPS: Shape = List(&GROUP);
static GROUP: Shape = Object(&[&[
    required(&["name"], &Text),
    optional(&["softMemoryLimit"], &Memory),
    optional(&["maxQueued"], &Count),
    optional(&["softConcurrencyLimit"], &Count),
    required(&["hardConcurrencyLimit", "maxRunning"], &Count),
    optional(&["schedulingPolicy"], &Choice(&["fair", "weighted", "weighted_fair", "query_priority"])),
    optional(&["schedulingWeight"], &Integer),
    optional(&["subGroups"], &GROUPS),
    optional(&["jmxExport"], &Flag),
    optional(&["softCpuLimit"], &Duration),
    optional(&["hardCpuLimit"], &Duration),
]]);

const SELECTOR: Shape = Object(&[&[
    optional(&["user"], &Regex),
    optional(&["userGroup"], &Regex),
    optional(&["originalUser"], &Regex),
    optional(&["authenticatedUser"], &Regex),
    optional(&["source"], &Regex),
    optional(&["queryType"], &Choice(&QUERY_TYPES)),
    optional(&["clientTags"], &List(&Text)),
    optional(&["selectorResourceEstimate"], &ESTIMATE),
    required(&["group"], &Text),
]]);
const QUERY_TYPES: [&str; 10] = [
    "SELECT",
    "EXPLAIN",
    "DESCRIBE",
    "INSERT",
    "UPDATE",
    "MERGE",
    "DELETE",
    "ANALYZE",
    "DATA_DEFINITION",
    "ALTER_TABLE_EXECUTE",
];
const TIMES: Shape = Object(&[&[optional(&["min"], &Duration), optional(&["max"], &Duration)]]);
const ESTIMATE: Shape = Object(&[&[
    optional(&["executionTime"], &TIMES),
    optional(&["cpuTime"], &TIMES),
    optional(&["peakMemory"], &Object(&[&[optional(&["min"], &Size), optional(&["max"], &Size)]])),
]]);

/// Checks how the groups and selectors of a file with the right types fit together.
pub fn check_relations(file: &Value, found: &mut Vec<Mistake>) {
    let mut ids = BTreeSet::new();
    let mut open = Vec::from_iter(items(file, "rootGroups", "").map(|(place, group)| (place, String::new(), group)));
    while let Some((place, parent, group)) = open.pop() {
        let name = text(&group["name"]).unwrap_or_default();
        let id = format!("{parent}{name}");
        if name.is_empty() || name.contains('.') {
            found.push(Mistake::new(&place, "has a name that is empty or has a dot", "nest groups with `subGroups`"));
        } else if !ids.insert(id.clone()) && !parent.is_empty() {
            found.push(Mistake::new(&place, &format!("repeats the group `{}`", shortened(&id)), ""));
        }
        found.extend(conflicts(file, group).map(|problem| Mistake::new(&place, problem, "")));
        let children = items(group, "subGroups", &format!("{place}."));
        open.extend(children.map(|(place, child)| (place, format!("{id}."), child)));
    }
    for (place, selector) in items(file, "selectors", "") {
        let id = text(&selector["group"]).unwrap_or_default();
        if !ids.contains(&id) {
            // The search reads all names.
            let near = if found.len() < MAX_MISTAKES { nearest(&id, ids.iter().map(String::as_str)) } else { None };
            let instead = near.map(|near| format!("use `{near}`"));
            let problem = format!("selects `{}`, which is not a group", shortened(&id));
            found.push(Mistake::new(&place, &problem, &instead.unwrap_or_default()));
        } else if let Some(name) = variables(&id).find(|name| !defines(selector, name)) {
            let problem = format!("does not define the variable `{}` of its group", shortened(name));
            found.push(Mistake::new(&place, &problem, "use USER, SOURCE, or a named group of its expressions"));
        }
    }
}

fn conflicts(file: &Value, group: &Value) -> impl Iterator<Item = &'static str> {
    let [soft_cpu, hard_cpu] = ["softCpuLimit", "hardCpuLimit"].map(|key| seconds(group[key].as_str()?));
    let running = integer(&group["hardConcurrencyLimit"]).or_else(|| integer(&group["maxRunning"]));
    let children = group["subGroups"].as_array().map_or(&[][..], Vec::as_slice);
    let weights = children.iter().filter(|child| integer(&child["schedulingWeight"]).is_some()).count();
    let is_weighted = group["schedulingPolicy"].as_str().map(|policy| policy.to_lowercase().starts_with("weighted"));
    let all = [
        (running.is_none(), "lacks `hardConcurrencyLimit`"),
        (
            running.is_some() && integer(&group["softConcurrencyLimit"]) > running,
            "has a `softConcurrencyLimit` above its `hardConcurrencyLimit`",
        ),
        (
            soft_cpu.or(hard_cpu).is_some() && file["cpuQuotaPeriod"].is_null(),
            "limits CPU time, but the file lacks `cpuQuotaPeriod`",
        ),
        (soft_cpu > hard_cpu, "needs a `hardCpuLimit` of at least its `softCpuLimit`"),
        (
            is_weighted == Some(true) && (1..children.len()).contains(&weights),
            "needs a `schedulingWeight` in all of its subgroups, or in none",
        ),
        (
            is_weighted == Some(false) && weights > 0,
            "has subgroups with a `schedulingWeight`, which need the policy weighted or weighted_fair",
        ),
    ];
    all.into_iter().filter(|(applies, _)| *applies).map(|(_, problem)| problem)
}

fn variables(id: &str) -> impl Iterator<Item = &str> {
    let names = id.split("${").skip(1).filter_map(|rest| Some(rest.split_once('}')?.0));
    names.filter(|name| {
        name.starts_with(|first: char| first.is_ascii_alphabetic())
            && name.chars().all(|letter| letter.is_ascii_alphanumeric())
    })
}

fn defines(selector: &Value, variable: &str) -> bool {
    let mut expressions =
        ["user", "originalUser", "authenticatedUser", "source"].into_iter().filter_map(|key| selector[key].as_str());
    ["USER", "SOURCE"].contains(&variable) || expressions.any(|text| text.contains(&format!("(?<{variable}>")))
}
