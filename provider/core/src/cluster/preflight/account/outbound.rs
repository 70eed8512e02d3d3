//! Checks how nodes reach the internet and AWS. They download software from the internet unless a mirror is set, and
//! call AWS either way.

use std::collections::BTreeSet;

use starburst_schema::codes::input::{
    ENDPOINT_LEAVING, ENDPOINT_NOT_POSSIBLE, ENDPOINTS_MISSING, ENDPOINTS_OF_OTHERS, NO_DNS_NAMES, NO_INTERNET_ACCESS,
};
use starburst_schema::fields::{network, packages, stack};

use crate::cluster::observe::facts::Nat;
use crate::cluster::observe::shared_endpoints::service;
use crate::cluster::plan::endpoints::{PARAMETER, created_services, is_called};
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::ports::VpcEndpoint;
use crate::template;

/// Applies the rules.
pub fn rules(case: &Case<'_>, found: &mut Violations) {
    let (facts, created) = (&case.read.facts, created_services(case.derived(case.inputs).get(PARAMETER)));
    internet_access(case, found);
    match facts.has_internet_access(case.inputs) {
        Some(false) if facts.network.is_shared => endpoints_of_owner(case, found),
        Some(false) => {
            endpoints_missing(case, found);
            dns_names(case, found);
            endpoints_of_others(case, found);
        }
        None if created.is_empty() => unknown_routes(case, found),
        _ => {}
    }
    endpoints_leaving(case, found);
    if !case.plan.template.involves_custom() {
        let own = created_services(case.prior.and_then(|prior| prior.private_state.derived.get(PARAMETER)));
        endpoints_possible(case, &Vec::from_iter(created.into_iter().filter(|one| !own.contains(one))), found);
    }
}

fn internet_access(case: &Case<'_>, found: &mut Violations) {
    let facts = &case.read.facts;
    let subnet = facts.subnet.as_ref().map(|subnet| subnet.id.as_str()).unwrap_or_default();
    if facts.network.nat == Nat::MaybeBlocked {
        let message =
            Message::new(format!("VPC Block Public Access applies to {subnet}, so its NAT gateway may be blocked too"));
        let instead = Message::new("unless the gateway's subnet is excluded, the nodes need VPC endpoints and ")
            .field(&packages::MIRROR_URI);
        found.warn(&NO_INTERNET_ACCESS, &network::SUBNET_ID, message, instead);
    }
    if facts.has_internet_access(case.inputs) != Some(false) || !case.inputs.is_absent(&packages::MIRROR_URI) {
        return;
    }
    const OTHER_SUBNET: &str = "use a subnet with NAT or public addresses";
    let (why, remedy) = match facts.default_route() {
        Some(_) if facts.network.nat == Nat::Blocked => {
            ("VPC Block Public Access blocks its NAT gateway", "ask for an exclusion for the gateway's subnet")
        }
        Some(_) if facts.is_route_blocked() => {
            ("VPC Block Public Access blocks its internet gateway", "ask for an exclusion")
        }
        Some(_) => ("nodes have no public addresses, so they cannot use the internet gateway", OTHER_SUBNET),
        None => ("its route table has no default route", OTHER_SUBNET),
    };
    let message = Message::new(format!(
        "nodes in {subnet} have no internet access: {why}; they download their software from the internet"
    ));
    found.error(
        &NO_INTERNET_ACCESS,
        &packages::MIRROR_URI,
        message,
        Message::new(format!("set this input to a mirror in S3, or {remedy}")),
    );
}

fn called_services(case: &Case<'_>) -> impl Iterator<Item = &'static str> {
    template::ENDPOINT_SERVICES
        .iter()
        .copied()
        .filter(|service| is_called(case.inputs, case.plan.template.next_version(), service))
}

/// Names the services that the nodes start to call in a shared VPC.
fn endpoints_of_owner(case: &Case<'_>, found: &mut Violations) {
    let is_new = |service: &&str| {
        case.prior.is_none_or(|prior| !is_called(&prior.inputs, prior.private_state.template_version, service))
    };
    let services = Vec::from_iter(called_services(case).filter(is_new)).join(", ");
    if !services.is_empty() {
        let message = Message::new(
            "the nodes have no internet access, and another account owns the VPC, so its endpoints can be neither seen nor created",
        );
        let instead = Message::new(format!("make sure that its owner provides endpoints for {services}"));
        found.warn(&ENDPOINTS_MISSING, &network::VPC_ENDPOINTS, message, instead);
    }
}

fn endpoints_missing(case: &Case<'_>, found: &mut Violations) {
    let facts = &case.read.facts;
    let Some(endpoints) = facts.endpoints.as_ref().filter(|_| case.inputs.is(&network::VPC_ENDPOINTS, "none")) else {
        return;
    };
    let existing: BTreeSet<&str> =
        endpoints.iter().map(service).chain(facts.network.central_services.iter().copied()).collect();
    let missing = Vec::from_iter(called_services(case).filter(|service| !existing.contains(service))).join(", ");
    if !missing.is_empty() {
        let message =
            Message::new(format!("the nodes have no internet access and the VPC has no endpoints for {missing}"));
        let instead = Message::new("unless they reach these in another VPC, use `auto`, or create the endpoints first");
        found.warn(&ENDPOINTS_MISSING, &network::VPC_ENDPOINTS, message, instead);
    }
}

fn unknown_routes(case: &Case<'_>, found: &mut Violations) {
    let facts = &case.read.facts;
    let is_private = facts.subnet.is_some() && facts.public_addresses(case.inputs) == Some(false);
    let is_open = case.inputs.written(&network::VPC_ID).is_unknown();
    if case.prior.is_none() && is_private && !is_open && case.inputs.is(&network::VPC_ENDPOINTS, "auto") {
        let message = Message::new("the routes of the subnet are unknown, so the stack creates no VPC endpoints");
        let instead = if facts.network.is_shared {
            Message::new("make sure that the subnet has NAT or endpoints")
        } else {
            Message::new("if the subnet has neither NAT nor endpoints, use `all`, with ")
                .field(&network::ROUTE_TABLE_IDS)
        };
        found.warn(&ENDPOINTS_MISSING, &network::VPC_ENDPOINTS, message, instead);
    }
}

fn dns_names(case: &Case<'_>, found: &mut Violations) {
    if !case.inputs.is(&network::VPC_ENDPOINTS, "none")
        && case.read.facts.vpc.as_ref().is_some_and(|vpc| !vpc.dns_hostnames)
    {
        let message = Message::new(
            "AWS service names resolve to the stack's endpoints only if the VPC has DNS host names enabled",
        );
        let instead =
            Message::new("enable DNS host names for the VPC (`aws ec2 modify-vpc-attribute --enable-dns-hostnames`)");
        found.error(&NO_DNS_NAMES, &network::VPC_ID, message, instead);
    }
}

/// Refuses the new endpoints that EC2 would reject.
fn endpoints_possible(case: &Case<'_>, new: &[&str], found: &mut Violations) {
    let facts = &case.read.facts;
    let mut refuse = |applies: &dyn Fn(&str) -> bool, why: &str, instead: &str| {
        let services = Vec::from_iter(new.iter().copied().filter(|service| applies(service))).join(", ");
        if !services.is_empty() {
            let message = Message::new(format!("the stack cannot create endpoints for {services}: {why}"));
            found.error(&ENDPOINT_NOT_POSSIBLE, &network::VPC_ENDPOINTS, message, Message::new(instead));
        }
    };
    if facts.network.is_shared {
        return refuse(&|_| true, "another account owns the VPC", "use `auto`, and ask its owner for the endpoints");
    }
    let is_taken = |name: &str| {
        let mut others = facts.endpoints.iter().flatten().filter(|endpoint| !is_own(case, endpoint));
        facts.network.central_services.contains(&name)
            || name != "s3" && others.any(|one| one.private_dns && service(one) == name)
    };
    refuse(&is_taken, "the VPC already resolves their names to other endpoints", "use `auto`");
    // Source: AWS CDK, aws-ec2/lib/vpc-endpoint.ts.
    let renamed: &[&str] = match case.region.as_str() {
        "us-iso-east-1" | "us-isob-east-1" => &["autoscaling", "ec2"],
        "us-iso-west-1" => &["autoscaling", "ec2", "monitoring"],
        _ => &[],
    };
    refuse(
        &|service| renamed.contains(&service),
        "the template lacks their names in this region",
        "create them first, and use `auto`",
    );
}

fn is_own(case: &Case<'_>, endpoint: &VpcEndpoint) -> bool {
    endpoint.tags.get("aws:cloudformation:stack-name").is_some_and(|name| case.inputs.is(&stack::NAME, name))
}

/// Refuses to create an endpoint while its predecessor is being deleted. Endpoints of a stack with the same name are
/// exempt, because a create waits for that stack.
fn endpoints_leaving(case: &Case<'_>, found: &mut Violations) {
    let facts = &case.read.facts;
    let creates = match case.inputs.text(&network::VPC_ENDPOINTS).as_deref() {
        Some("all") => true,
        Some("auto") => facts.has_internet_access(case.inputs) == Some(false),
        _ => false,
    };
    let is_in_the_way = |endpoint: &&VpcEndpoint| {
        !is_own(case, endpoint)
            && template::ENDPOINT_SERVICES.contains(&service(endpoint))
            && is_called(case.inputs, case.plan.template.next_version(), service(endpoint))
            && facts.is_served_by(endpoint, case.inputs)
    };
    let services: Vec<&str> = case.read.leaving.iter().filter(is_in_the_way).map(service).collect();
    if creates && !services.is_empty() {
        let message = Message::new(format!("the VPC's endpoints for {} are being deleted", services.join(", ")));
        let instead = Message::new("wait until they are gone; the stack then creates its own");
        found.error(&ENDPOINT_LEAVING, &network::VPC_ENDPOINTS, message, instead);
    }
}

/// Warns of endpoints that other stacks own. AWS rejects a second endpoint with private DNS names, so the nodes use
/// the existing one.
fn endpoints_of_others(case: &Case<'_>, found: &mut Violations) {
    let own = case.inputs.text(&stack::NAME);
    let facts = &case.read.facts;
    let is_used = |endpoint: &&VpcEndpoint| {
        let is_called = |service| is_called(case.inputs, case.plan.template.next_version(), service);
        is_called(service(endpoint)) && facts.is_served_by(endpoint, case.inputs)
    };
    let all = facts.endpoints.iter().flatten().filter(is_used);
    let stacks: BTreeSet<&String> =
        all.filter_map(|endpoint| endpoint.tags.get("aws:cloudformation:stack-name")).collect();
    for name in stacks.into_iter().filter(|name| own.as_ref() != Some(name)) {
        let message = Message::new(format!(
            "the nodes reach AWS through VPC endpoints of stack {name}, and are cut off when it is deleted"
        ));
        let instead =
            Message::new(format!("delete {name} last, or create endpoints outside both stacks and use `none`"));
        found.warn(&ENDPOINTS_OF_OTHERS, &network::VPC_ENDPOINTS, message, instead);
    }
}
