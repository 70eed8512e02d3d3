//! Network access drift: compares the stack's security group rules and prefix list with the template.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value as Json;
use starburst_schema::DerivedParameter;
use starburst_schema::fields::presto;

use super::DriftReport;
use super::fields::Difference;
use crate::cluster::inputs::effective::Inputs;
use crate::failure::Message;
use crate::ports::{AccessGroup, IngressRule, Ports, Stack};
use crate::template::expected::{Expected, text};
use crate::value::Value;

/// Resource type of a standalone ingress rule.
const SEPARATE_RULE: &str = "AWS::EC2::SecurityGroupIngress";
/// Logical id of the prefix list for Trino's clients.
pub const LIST: &str = "Access";

/// Ids of the stack's prefix lists by their logical ids.
type Lists = BTreeMap<String, String>;

/// Drift in the networks that can reach the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct NetworkDrift {
    /// Networks that have access but are not in the template.
    added: BTreeSet<String>,
    /// Networks that are in the template but have lost access.
    removed: BTreeSet<String>,
}

/// Compares ingress rules and the prefix list. A failed read becomes a note.
pub async fn compare(ports: Ports<'_>, stack: &Stack, expected: &Expected<'_>, report: &mut DriftReport) {
    if stack.parameters.get(DerivedParameter::ResourceTypes.name()).is_some_and(|types| types == "basic") {
        return;
    }
    let groups = match ports.compute.access_groups(&stack.id).await {
        Ok(groups) => groups,
        Err(error) => {
            report.notes.push(Message::new(format!("drift: security groups were not compared: {}", error.message)));
            return;
        }
    };
    let lists = lists(expected, &groups);
    for (logical_id, kind) in expected.resources() {
        if kind != "AWS::EC2::SecurityGroup" {
            continue;
        }
        match groups.iter().find(|group| group.logical_id == logical_id) {
            Some(group) => compare_rules(stack, expected, &groups, group, &lists, report),
            None => report.found(Difference::gone(&logical_id)),
        }
    }
    // Each list costs a call and a refresh has a small budget, so the other lists are left to full drift detection.
    let Some(list) = lists.get(LIST) else { return };
    match ports.compute.prefix_list(list).await {
        Ok(entries) => compare_list(expected, &entries, report),
        Err(error) => {
            report.notes.push(Message::new(format!("drift: prefix list {list} was not compared: {}", error.message)));
        }
    }
}

/// Maps the template's prefix lists to their ids. Live rules contain only the ids, so lists are matched by port. A list
/// whose port was changed gets an id that is still unmatched.
fn lists(expected: &Expected<'_>, groups: &[AccessGroup]) -> Lists {
    let all = groups.iter().flat_map(|group| &group.ingress).filter(|rule| rule.source.starts_with("pl-"));
    let all: Vec<&IngressRule> = all.collect();
    let mut found = Lists::new();
    let mut moved = Vec::new();
    for (group, _) in expected.resources().into_iter().filter(|(_, kind)| kind == "AWS::EC2::SecurityGroup") {
        let written = expected.properties(&group)["SecurityGroupIngress"].as_array().cloned().unwrap_or_default();
        for own in written.iter().filter(|own| !own["SourcePrefixListId"].is_null()) {
            let id = text(&own["SourcePrefixListId"]).trim_matches(['$', '{', '}']).to_owned();
            let port = text(&own["FromPort"]).parse().ok();
            match all.iter().find(|live| live.from_port == port) {
                Some(live) => drop(found.insert(id, live.source.clone())),
                None => moved.push(id),
            }
        }
    }
    for id in moved {
        let left = all.iter().find(|live| !found.values().any(|known| *known == live.source));
        if let (false, Some(left)) = (found.contains_key(&id), left) {
            found.insert(id, left.source.clone());
        }
    }
    found
}

/// Converts a template rule, resolving its source to the EC2 id.
fn rule(written: &Json, groups: &[AccessGroup], lists: &Lists) -> IngressRule {
    let source = ["CidrIp", "SourceSecurityGroupId", "SourcePrefixListId"].iter().find_map(|key| written.get(*key));
    let source = source.map(text).unwrap_or_default();
    let source = match source.strip_prefix("${").and_then(|rest| rest.split(['}', '.']).next()) {
        Some(id) if lists.contains_key(id) => lists[id].clone(),
        Some(id) => groups.iter().find(|group| group.logical_id == id).map(|own| own.id.clone()).unwrap_or_default(),
        None => source,
    };
    let port = |name: &str| text(&written[name]).parse().ok();
    IngressRule { protocol: text(&written["IpProtocol"]), from_port: port("FromPort"), to_port: port("ToPort"), source }
}

fn compare_rules(
    stack: &Stack,
    expected: &Expected<'_>,
    groups: &[AccessGroup],
    group: &AccessGroup,
    lists: &Lists,
    report: &mut DriftReport,
) {
    let id = group.logical_id.as_str();
    let written = expected.properties(id)["SecurityGroupIngress"].as_array().cloned().unwrap_or_default();
    let mut wanted: Vec<(String, String, IngressRule)> = written
        .iter()
        .enumerate()
        .map(|(at, own)| (id.to_owned(), format!("/SecurityGroupIngress/{at}"), rule(own, groups, lists)))
        .collect();
    for (other, _) in expected.resources().into_iter().filter(|(_, kind)| kind == SEPARATE_RULE) {
        let properties = expected.properties(&other);
        if text(&properties["GroupId"]).starts_with(&format!("${{{id}")) {
            wanted.push((other, String::new(), rule(&properties, groups, lists)));
        }
    }
    let mut extra: Vec<IngressRule> =
        group.ingress.iter().filter(|live| !wanted.iter().any(|(_, _, own)| own == *live)).cloned().collect();
    let missing = wanted.into_iter().filter(|(_, _, own)| !group.ingress.contains(own));
    for (resource, property, own) in missing {
        // The same source on another port is the same rule, changed.
        let moved = extra.iter().position(|live| live.source == own.source && live.protocol == own.protocol);
        let Some(moved) = moved.map(|at| extra.remove(at)).filter(|_| !property.is_empty()) else {
            report.drifted.insert(resource.clone());
            report.notes.push(Difference::new(&resource, &property, describe_rule(&own), "").note(expected));
            continue;
        };
        for (name, was, is) in [("FromPort", own.from_port, moved.from_port), ("ToPort", own.to_port, moved.to_port)] {
            let port = |port: Option<i64>| port.map(|port| port.to_string()).unwrap_or_default();
            if was != is {
                report.found(Difference::new(id, &format!("{property}/{name}"), port(was), port(is)));
            }
        }
    }
    for live in extra {
        report.drifted.insert(id.to_owned());
        let http = stack.parameters.get("PrestoHttpPort").and_then(|port| port.parse().ok());
        let is_network = live.source.contains('/');
        if is_network && live.from_port <= http && http <= live.to_port && http.is_some() {
            report.networks.added.insert(live.source);
        } else {
            report.notes.push(Difference::new(id, "/SecurityGroupIngress", "", describe_rule(&live)).note(expected));
        }
    }
}

fn describe_rule(rule: &IngressRule) -> String {
    let ports = match (rule.from_port, rule.to_port) {
        (Some(from), Some(to)) if from == to => format!(" {from}"),
        (Some(from), Some(to)) => format!(" {from}-{to}"),
        _ => String::new(),
    };
    format!("{}{ports} from {}", rule.protocol, rule.source)
}

fn compare_list(expected: &Expected<'_>, entries: &[String], report: &mut DriftReport) {
    let written = expected.properties(LIST)["Entries"].as_array().cloned().unwrap_or_default();
    let wanted: BTreeSet<String> = written.iter().map(|entry| text(&entry["Cidr"])).collect();
    let live: BTreeSet<String> = entries.iter().cloned().collect();
    if wanted == live {
        return;
    }
    report.drifted.insert(LIST.to_owned());
    report.networks.added.extend(live.difference(&wanted).cloned());
    report.networks.removed.extend(wanted.difference(&live).cloned());
}

impl NetworkDrift {
    /// Writes the live networks into the inputs. Returns notes for differences that no input can represent.
    pub fn put(&self, inputs: &mut Inputs, expected: &Expected<'_>) -> Vec<Message> {
        let was_open = inputs.is_on(&presto::ALLOW_EXTERNAL_ACCESS_ON_HTTP);
        let mut networks = if was_open { inputs.texts(&presto::EXTERNAL_ACCESS_CIDRS) } else { Vec::new() };
        let mut notes = Vec::new();
        for gone in &self.removed {
            match networks.iter().position(|own| own == gone) {
                Some(at) => drop(networks.remove(at)),
                // Loopback networks are only placeholders.
                None if gone.starts_with("127.") => {}
                None => notes.push(Difference::new(LIST, "/Entries", gone.clone(), "").note(expected)),
            }
        }
        networks.extend(self.added.iter().filter(|network| !networks.contains(network)).cloned().collect::<Vec<_>>());
        if self == &Self::default() {
            return notes;
        }
        let open = !networks.is_empty();
        if open != was_open {
            inputs.set_live(&presto::ALLOW_EXTERNAL_ACCESS_ON_HTTP, Value::Bool(open));
        }
        let list = networks.into_iter().map(Value::Text).collect();
        if open {
            inputs.set_live(&presto::EXTERNAL_ACCESS_CIDRS, Value::List(list));
        }
        notes
    }
}
