//! Finds deleted secrets, roles, inline policies, VPC endpoints, DNS records and Elastic IP addresses. Without one of
//! these, nodes cannot boot or clients cannot connect.

use futures_util::future::{join_all, join5};
use serde_json::Value as Json;

use super::DriftReport;
use super::fields::Difference;
use crate::cluster::observe::existence;
use crate::failure::Message;
use crate::old_stacks::features::Feature;
use crate::old_stacks::versions::POLICY_OF_MASKED_PASSWORD;
use crate::ports::{CallErrorKind, CallResult, Ports, Stack, StackResource};
use crate::template::expected::{Expected, text};
use crate::template::resource_types::VPC_ENDPOINT;

const ROLE: &str = "AWS::IAM::Role";
const POLICY: &str = "AWS::IAM::Policy";
const RECORD: &str = "AWS::Route53::RecordSet";
const ELASTIC_IP: &str = "AWS::EC2::EIP";

/// Reads all kinds at once. A failed read becomes a note.
pub async fn find(ports: Ports<'_>, stack: &Stack, expected: &Expected<'_>, version: u32, report: &mut DriftReport) {
    let unread = |what: &str, why: String| Message::new(format!("drift: {what} were not checked: {why}"));
    let all = match existence::resources(ports, stack).await {
        Ok(all) => all,
        Err(error) => return report.notes.push(unread("secrets, roles and addresses", error.message)),
    };
    let reader = Reader { ports, expected, all: &all };
    let secrets = async { Ok(existence::deleted_secrets(ports, &all).await?.iter().map(gone).collect()) };
    let read = join5(secrets, reader.roles(), reader.endpoints(), reader.records(), reader.addresses()).await;
    let kinds = ["secrets", "roles", "VPC endpoints", "DNS records", "Elastic IP addresses"];
    for (what, read) in kinds.into_iter().zip(<[CallResult<Vec<Difference>>; 5]>::from(read)) {
        match read {
            Ok(differences) => differences.into_iter().for_each(|one| add(one, expected, version, report)),
            // An emulator lacks these services.
            Err(error) if error.is_unsupported() => {}
            Err(error) => report.notes.push(unread(what, error.message)),
        }
    }
}

/// A drift-aware change set ignores separate policies and DNS records, so an update writes them again.
fn add(difference: Difference, expected: &Expected<'_>, version: u32, report: &mut DriftReport) {
    if ![POLICY, RECORD].contains(&expected.kind(&difference.logical_id).as_str()) {
        return report.found(difference);
    }
    report.needs_rewrite = true;
    if Feature::Rewrites.is_in(version) {
        report.direct.push(difference);
    } else {
        report.notes.push(difference.note(expected).text("; to repair it, upgrade the cluster, refresh and apply"));
    }
}

fn gone(resource: &StackResource) -> Difference {
    Difference { expected: resource.physical_id.clone(), ..Difference::gone(&resource.logical_id) }
}

struct Reader<'a> {
    ports: Ports<'a>,
    expected: &'a Expected<'a>,
    all: &'a [StackResource],
}

impl Reader<'_> {
    fn of_type(&self, kind: &'static str) -> impl Iterator<Item = &StackResource> {
        self.all.iter().filter(move |one| one.resource_type == kind)
    }

    async fn roles(&self) -> CallResult<Vec<Difference>> {
        let reads =
            self.of_type(ROLE).map(async |role| match self.ports.lookups.inline_policies(&role.physical_id).await {
                Ok(names) => Ok(self.missing_policies(&role.logical_id, &names)),
                Err(error) if error.kind == CallErrorKind::NotFound => Ok(vec![gone(role)]),
                Err(error) => Err(error),
            });
        join_all(reads).await.into_iter().collect::<CallResult<Vec<_>>>().map(|each| each.concat())
    }

    fn missing_policies(&self, role: &str, live: &[String]) -> Vec<Difference> {
        let items = |id: &str, name: &str| self.expected.property(id, name).as_array().cloned().unwrap_or_default();
        let own = items(role, "Policies").into_iter().map(|policy| (role, "/Policies", text(&policy["PolicyName"])));
        let shared = self.of_type(POLICY).map(|policy| policy.logical_id.as_str());
        let shared = shared
            .filter(|id| items(id, "Roles").contains(&Json::from(format!("${{{role}}}"))))
            .map(|id| (id, "/Roles", text(&self.expected.property(id, "PolicyName"))));
        let missing =
            own.chain(shared).filter(|(_, _, name)| !live.contains(name) && name != POLICY_OF_MASKED_PASSWORD);
        let difference = |(id, property, name)| {
            Difference::described(id, property, format!("the inline policy {name} was removed from {role}"))
        };
        missing.map(difference).collect()
    }

    async fn endpoints(&self) -> CallResult<Vec<Difference>> {
        let Some(first) = self.of_type(VPC_ENDPOINT).next() else { return Ok(Vec::new()) };
        let live = self.ports.compute.vpc_endpoints(&text(&self.expected.property(&first.logical_id, "VpcId"))).await?;
        let is_gone = |endpoint: &&StackResource| live.iter().all(|one| one.id != endpoint.physical_id);
        Ok(self.of_type(VPC_ENDPOINT).filter(is_gone).map(gone).collect())
    }

    async fn records(&self) -> CallResult<Vec<Difference>> {
        let mut found = Vec::new();
        for id in self.of_type(RECORD).map(|record| &record.logical_id) {
            let [zone, name, kind] =
                ["HostedZoneId", "Name", "Type"].map(|name| text(&self.expected.property(id, name)));
            if !self.ports.lookups.record_types(&zone, name.trim_end_matches('.')).await?.contains(&kind) {
                found.push(Difference::described(id, "", format!("the DNS record {name} was deleted")));
            }
        }
        Ok(found)
    }

    async fn addresses(&self) -> CallResult<Vec<Difference>> {
        let mut found = Vec::new();
        for address in self.of_type(ELASTIC_IP) {
            found.extend((!self.ports.compute.has_elastic_ip(&address.physical_id).await?).then(|| gone(address)));
        }
        Ok(found)
    }
}
