//! Network access drift: compares the stack's security group rules and prefix list with the template.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value as Json;
use starburst_schema::fields::presto;

use super::DriftReport;
use super::fields::{Difference, Subject};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::observe::existence;
use crate::failure::Message;
use crate::old_stacks::features::Feature;
use crate::ports::{AccessGroup, CallErrorKind, IngressRule, Ports, Stack};
use crate::template::expected::{Expected, text};
use crate::value::Value;

/// Resource type of a standalone ingress rule.
const SEPARATE_RULE: &str = "AWS::EC2::SecurityGroupIngress";
/// Logical id of the prefix list for Trino's clients.
pub const LIST: &str = "Access";

/// Ids of the stack's prefix lists by their logical ids.
type Lists = BTreeMap<String, String>;

/// Compares ingress rules and the prefix list. A failed read becomes a note.
pub async fn compare(ports: Ports<'_>, stack: &Stack, expected: &Expected<'_>, version: u32, report: &mut DriftReport) {
    let groups = match existence::security_groups(ports, stack).await {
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
            Some(group) => {
                for added in compare_rules(expected, &groups, group, &lists, report) {
                    report.found(added_rule(stack, expected, version, group, &added));
                }
            }
            None => report.found(Difference::gone(&logical_id)),
        }
    }
    // Each list costs a call and a refresh has a small budget, so the other lists are left to full drift detection.
    let Some(list) = lists.get(LIST) else { return };
    match ports.compute.prefix_list(list).await {
        Ok(entries) => compare_list(expected, &entries, report),
        Err(error) if error.kind == CallErrorKind::NotFound => report.found(Difference::gone(LIST)),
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

/// Reports missing and changed rules, and returns the added ones.
fn compare_rules(
    expected: &Expected<'_>,
    groups: &[AccessGroup],
    group: &AccessGroup,
    lists: &Lists,
    report: &mut DriftReport,
) -> Vec<IngressRule> {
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
        let Some(moved) = moved.filter(|_| !property.is_empty()).map(|at| extra.remove(at)) else {
            report.found(removed_rule(&resource, &property, group, &own));
            continue;
        };
        for (name, was, is) in [("FromPort", own.from_port, moved.from_port), ("ToPort", own.to_port, moved.to_port)] {
            let port = |port: Option<i64>| port.map(|port| port.to_string()).unwrap_or_default();
            if was != is {
                report.found(Difference::new(id, &format!("{property}/{name}"), port(was), port(is)));
            }
        }
    }
    extra
}

/// The ID of the rule's source is unknown if that was deleted too, or is a prefix list that no other rule uses.
fn removed_rule(resource: &str, property: &str, group: &AccessGroup, rule: &IngressRule) -> Difference {
    let source = if rule.source.is_empty() { String::new() } else { format!(" to {}", rule.source) };
    let text =
        format!("the rule that opens {}{source} was removed from {} ({})", rule.ports(), group.logical_id, group.id);
    Difference {
        subject: if property.is_empty() { Subject::Deleted } else { Subject::Other },
        command: (!source.is_empty()).then(|| rule.command("authorize-security-group-ingress", &group.id)),
        ..Difference::described(resource, property, text)
    }
}

/// A rule that lets a new network reach Trino is shown on the input. If added rules are changes by themselves, that is
/// done only for a rule that opens nothing else.
fn added_rule(
    stack: &Stack,
    expected: &Expected<'_>,
    version: u32,
    group: &AccessGroup,
    rule: &IngressRule,
) -> Difference {
    let http = stack.parameters.get("PrestoHttpPort").and_then(|port| port.parse().ok());
    let reaches_trino = http.is_some() && rule.from_port <= http && http <= rule.to_port;
    let is_new_network = rule.source.contains('/') && !listed_networks(expected).contains(&rule.source);
    let opens_more = rule.from_port != rule.to_port && Feature::ExclusiveRules.is_in(version);
    let opened = format!("{} to {}", rule.ports(), rule.source);
    let text = format!("an added rule opens {opened} in {} ({})", group.logical_id, group.id);
    Difference {
        subject: if reaches_trino && is_new_network && !opens_more { Subject::Network } else { Subject::AddedRule },
        actual: rule.source.clone(),
        command: Some(rule.command("revoke-security-group-ingress", &group.id)),
        ..Difference::described(&group.logical_id, &format!("/SecurityGroupIngress/{opened}"), text)
    }
}

fn listed_networks(expected: &Expected<'_>) -> BTreeSet<String> {
    expected.properties(LIST)["Entries"].as_array().into_iter().flatten().map(|entry| text(&entry["Cidr"])).collect()
}

fn compare_list(expected: &Expected<'_>, entries: &[String], report: &mut DriftReport) {
    let (wanted, live) = (listed_networks(expected), BTreeSet::from_iter(entries.iter().cloned()));
    let entry = |network: &str, verb: &str| {
        let text = format!("{network} was {verb} the prefix list of Trino's clients");
        Difference { subject: Subject::Network, ..Difference::described(LIST, &format!("/Entries/{network}"), text) }
    };
    for network in live.difference(&wanted) {
        report.found(Difference { actual: network.clone(), ..entry(network, "added to") });
    }
    // Loopback networks are only placeholders.
    for network in wanted.difference(&live).filter(|network| !network.starts_with("127.")) {
        report.found(Difference { expected: network.clone(), ..entry(network, "removed from") });
    }
}

/// Adds a network to the inputs, or removes it. Returns false for a removed one that they do not list.
pub fn put_network(difference: &Difference, inputs: &mut Inputs) -> bool {
    let was_open = inputs.is_on(&presto::ALLOW_EXTERNAL_ACCESS_ON_HTTP);
    let mut networks = if was_open { inputs.texts(&presto::EXTERNAL_ACCESS_CIDRS) } else { Vec::new() };
    if difference.actual.is_empty() {
        let Some(at) = networks.iter().position(|own| *own == difference.expected) else { return false };
        networks.remove(at);
    } else if !networks.contains(&difference.actual) {
        networks.push(difference.actual.clone());
    }
    inputs.set_live(&presto::ALLOW_EXTERNAL_ACCESS_ON_HTTP, Value::Bool(!networks.is_empty()));
    if !networks.is_empty() {
        inputs.set_live(&presto::EXTERNAL_ACCESS_CIDRS, Value::List(networks.into_iter().map(Value::Text).collect()));
    }
    true
}
