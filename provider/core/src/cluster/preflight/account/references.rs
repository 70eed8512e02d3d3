//! Checks the secrets, certificate, hosted zone, KMS keys and policies that inputs name. The same apply may still
//! create or complete them, so problems are warnings.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::{join_all, join5};
use futures_util::stream::{self, StreamExt};
use starburst_schema::codes::input::{NOT_CHECKED, REFERENCE_UNUSABLE};
use starburst_schema::fields::{ec2, presto, s3};
use starburst_schema::{FIELDS, Field};

use super::other_clusters::{domain, record_of};
use crate::cluster::Inputs;
use crate::cluster::api::{Context, Replaces};
use crate::cluster::inputs::parameters::inputs_of;
use crate::cluster::inputs::{marks, passwords};
use crate::cluster::live::account;
use crate::cluster::preflight::case::Case;
use crate::cluster::preflight::reads::CONCURRENT_CALLS;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::path::Path;
use crate::ports::{CallErrorKind, CallResult, Certificate, Key, Ports};

/// The number of missing secrets that get a warning of their own.
const NAMED_SECRETS: usize = 10;

/// What is wrong with a resource, and the fix.
type Problem = (String, &'static str);
/// The input that names a resource, and the result of its check.
type Checked = (Path, CallResult<Option<Problem>>);

/// Checks the references that this change adds.
pub async fn rules(context: Context<'_>, case: &Case<'_>, found: &mut Violations) {
    let ports = context.ports;
    let name = case.inputs.text(&presto::DNS_NAME).map(|name| domain(&name));
    let changed = |field: &Field| {
        case.inputs.text(field).filter(|_| case.plan.touches(field) || case.plan.touches(&presto::DNS_NAME))
    };
    let certificate = async {
        let read = ports.lookups.certificate(&changed(&presto::HTTPS_CERTIFICATE_ARN)?).await;
        Some((Path::from(&presto::HTTPS_CERTIFICATE_ARN), read.map(|read| of_certificate(&read, name.as_deref()))))
    };
    let zone = async {
        let read = ports.lookups.zone_name(&changed(&presto::DNS_HOSTED_ZONE_ID)?).await;
        let problem = match read.map(|zone| of_zone(&domain(&zone), name.as_deref()?)) {
            Ok(None) => existing_record(context, case).await,
            other => other,
        };
        Some((Path::from(&presto::DNS_HOSTED_ZONE_ID), problem))
    };
    let keys = join_all([&ec2::KMS_KEY_ID, &s3::SERVER_SIDE_ENCRYPTION].map(|field| key(ports, case, field)));
    let (secrets, certificate, zone, keys, policies) =
        join5(new_secrets(ports, case), certificate, zone, keys, new_policies(ports, case)).await;
    let mut failed_actions = BTreeSet::new();
    for (path, result) in
        secrets.into_iter().chain([certificate, zone].into_iter().chain(keys).flatten()).chain(policies)
    {
        let (code, (message, instead)) = match result {
            Ok(Some(problem)) => (&REFERENCE_UNUSABLE, problem),
            Err(error) if error.kind == CallErrorKind::NotFound => {
                let id = case.inputs.at(&path).as_text().unwrap_or_default();
                (&REFERENCE_UNUSABLE, (format!("{id} does not exist"), "check its name, region and account"))
            }
            Err(error) if !error.code.is_empty() && failed_actions.insert(error.action.clone()) => {
                let message = format!("this was not checked, because AWS refused {} ({})", error.action, error.code);
                (&NOT_CHECKED, (message, "allow that action to detect mistakes before anything is created"))
            }
            _ => continue,
        };
        found.warn_at(code, path, Message::new(message), Message::new(instead));
    }
}

/// Finds a record that is in the way of the cluster's. CloudFormation does not overwrite one.
async fn existing_record(context: Context<'_>, case: &Case<'_>) -> CallResult<Option<Problem>> {
    let Some(record) = record_of(case.inputs) else { return Ok(None) };
    let (zone_id, name) = &record;
    let types = context.ports.lookups.record_types(zone_id, name).await?;
    let Some(kind) = types.into_iter().find(|kind| kind == "A" || kind == "CNAME") else { return Ok(None) };
    // The stack that is updated, or the one with this name: a create resumes or replaces it, or is refused.
    let own = case.prior.map(|prior| &prior.id).or(case.read.existing_stack.as_ref().map(|stack| &stack.id));
    if let Some(id) = own
        && may_own(context.ports, id, &record).await
    {
        return Ok(None);
    }
    if let Replaces::Only(replaced) = &context.requester.replaces {
        for id in replaced {
            if may_own(context.prior_ports, id, &record).await {
                return Ok(None);
            }
        }
    }
    Ok(Some((
        format!("the zone already has a record of type {kind} for {name}, so the stack cannot create its own"),
        "delete that record first, or leave out the hosted zone",
    )))
}

/// Returns whether a record may belong to this stack. It may if the stack cannot be read.
async fn may_own(ports: Ports<'_>, stack_id: &str, record: &(String, String)) -> bool {
    if account::same_region(ports, stack_id).is_err() {
        return true;
    }
    let stack = match ports.cloud_formation.describe_stack(stack_id).await {
        Ok(Some(stack)) => stack,
        Ok(None) => return false,
        Err(_) => return true,
    };
    if let Some(own) = record_of(&inputs_of(&stack)) {
        return own == *record;
    }
    // A custom template can create records without those parameters.
    let Ok(resources) = ports.cloud_formation.stack_resources(stack_id).await else { return true };
    resources.iter().any(|resource| resource.resource_type.starts_with("AWS::Route53::RecordSet"))
}

async fn key(ports: Ports<'_>, case: &Case<'_>, field: &Field) -> Option<Checked> {
    let id = case.inputs.text(field).filter(|_| case.plan.touches(field))?;
    // A bucket in another region has its key there. Describing an AWS managed key would create it.
    let is_local = field.path == ec2::KMS_KEY_ID.path || id.split(':').nth(3) == Some(&case.region);
    if !is_local || id.contains("alias/aws/") {
        return None;
    }
    let problem =
        |Key { state, .. }| (state != "Enabled").then(|| (format!("the key has the state {state}"), "enable it"));
    Some((Path::from(field), ports.lookups.key(&id).await.map(problem)))
}

async fn new_policies(ports: Ports<'_>, case: &Case<'_>) -> Vec<Checked> {
    let field = &ec2::MANAGED_POLICY_ARNS;
    let known = case.prior.map(|prior| prior.inputs.texts(field)).unwrap_or_default();
    let check = |arn: String| async move {
        let problem = match ports.lookups.managed_policy(&arn).await {
            Err(error) if error.kind == CallErrorKind::NotFound => {
                Ok(Some((format!("{arn} does not exist"), "check its name, path and account")))
            }
            read => read.map(|()| None),
        };
        (Path::from(field), problem)
    };
    join_all(case.inputs.texts(field).into_iter().filter(|arn| !known.contains(arn)).map(check)).await
}

async fn new_secrets(ports: Ports<'_>, case: &Case<'_>) -> Vec<Checked> {
    let known = case.prior.map(|prior| secrets(&prior.inputs)).unwrap_or_default();
    let new: Vec<_> = secrets(case.inputs).into_iter().filter(|(arn, _)| !known.contains_key(arn)).collect();
    let missing = || {
        (
            format!("the secret does not exist in {}, has no value, or is being deleted", case.region),
            "correct the ARN, or store the secret first",
        )
    };
    let reads = Vec::from_iter(new.iter().map(|(arn, _)| ports.secrets.version(arn)));
    let versions: Vec<_> = stream::iter(reads).buffered(CONCURRENT_CALLS).collect().await;
    let problems = versions.into_iter().map(|read| read.map(|version| version.is_none().then(missing)));
    let mut checked = Vec::from_iter(new.iter().map(|(_, path)| path.clone()).zip(problems));
    let mut absent = Vec::from_iter(checked.extract_if(.., |(_, result)| matches!(result, Ok(Some(_)))));
    let more = absent.len().saturating_sub(NAMED_SECRETS);
    absent.truncate(NAMED_SECRETS);
    if let Some((_, Ok(Some((message, _))))) = absent.last_mut().filter(|_| more > 0) {
        message.push_str(&format!(", like {more} more secrets"));
    }
    absent.extend(checked);
    absent
}

/// Returns the ARN of each secret that nodes read, with an input that names it.
fn secrets(inputs: &Inputs) -> BTreeMap<String, Path> {
    let mut all = BTreeMap::new();
    for field in FIELDS.iter().filter(|field| field.parameter.is_some() && !field.is_secret()) {
        marks::walk(inputs.written(field), &Path::from(*field), &mut |path, text| {
            if passwords::is_reference(&text) {
                all.entry(passwords::secret_arn(&text).to_owned()).or_insert_with(|| path.clone());
            }
        });
    }
    all
}

fn of_certificate(certificate: &Certificate, name: Option<&str>) -> Option<Problem> {
    if certificate.status != "ISSUED" {
        return Some((format!("the certificate has the status {}", certificate.status), "use one that is issued"));
    }
    if !certificate.is_exportable {
        return Some((
            "the certificate is not exportable, and coordinators need its key".into(),
            "request one with export enabled",
        ));
    }
    let name = name.filter(|_| !certificate.names.is_empty())?;
    let wildcard = format!("*.{}", name.split_once('.')?.1);
    let covers =
        certificate.names.iter().map(|listed| domain(listed)).any(|listed| listed == name || listed == wildcard);
    (!covers).then(|| (format!("the certificate is not valid for {name}"), "use one that includes this name"))
}

fn of_zone(zone: &str, name: &str) -> Option<Problem> {
    let contains = name == zone || name.ends_with(&format!(".{zone}"));
    (!contains).then(|| {
        (format!("the zone is for {zone}, so it cannot have a record for {name}"), "use the zone of that name")
    })
}
