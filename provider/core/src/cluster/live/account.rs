//! Account and region checks. A stack is only modified, or treated as deleted, if the partition, region and account in
//! its ARN match the provider's.

use starburst_schema::{codes, fields};

use crate::cluster::api::Settings;
use crate::failure::{Failure, FailureKind, Message, Violation};
use crate::path::Path;
use crate::ports::Ports;
use crate::stack::arn::parse;
use crate::stack::diagnosis::call_failure::from_call;

/// Rejects an ARN in another partition or region, without calling AWS.
///
/// # Errors
/// The failure names both regions and the fix.
pub fn same_region(ports: Ports<'_>, id: &str) -> Result<(), Failure> {
    let Some(arn) = parse(id) else { return Ok(()) };
    let (region, partition) = (ports.identity.region(), ports.identity.partition());
    if arn.region == region && arn.partition == partition {
        return Ok(());
    }
    Err(Failure::new(
        FailureKind::Denied,
        &codes::refused::OTHER_REGION,
        Message::new(format!(
            "the cluster's stack is in {} ({}), and the provider is configured for {region} ({partition})",
            arn.region, arn.partition
        )),
    )
    .hint(Message::new(format!(
        "set the provider's region to {}; moving a cluster to another region means a new cluster under another name",
        arn.region
    ))))
}

/// Returns an error if the stack is not in the provider's region. A plan without other changes makes no AWS call that
/// would reveal this.
#[must_use]
pub fn region_mismatch(id: &str, region: &str) -> Option<Violation> {
    let arn = parse(id).filter(|arn| arn.region != region)?;
    let message = format!("the cluster's stack is in {}, and the provider is configured for {region}", arn.region);
    let instead = format!("set the provider's region, or that of the cluster, to {}", arn.region);
    let path = Path::from(&fields::REGION);
    Some(Violation::error(&codes::refused::OTHER_REGION, path, Message::new(message), Message::new(instead)))
}

/// Checks the caller's account against the ARN and the provider's account lists. Makes one STS call,
/// which is cached per process.
///
/// # Errors
/// Fails if the account does not match or is not allowed, or if the STS call fails.
pub async fn same_account(ports: Ports<'_>, settings: &Settings, id: Option<&str>) -> Result<(), Failure> {
    let caller = ports.identity.caller().await.map_err(|error| from_call(&error))?;
    let refused = |message: String, list: Option<&str>| {
        let hint = Message::new("use credentials of the right account");
        let hint = match list {
            Some(list) => hint.text(", or correct ").path(&Path::field(list)).text(" of the provider"),
            None => hint,
        };
        Failure::new(FailureKind::Denied, &codes::refused::ACCOUNT_NOT_ALLOWED, Message::new(message)).hint(hint)
    };
    if !settings.allowed_accounts.is_empty() && !settings.allowed_accounts.contains(&caller.account) {
        let message = format!("account {} is not among the accounts that the provider allows", caller.account);
        return Err(refused(message, Some("allowedAccountIds")));
    }
    if settings.forbidden_accounts.contains(&caller.account) {
        let message = format!("account {} is forbidden by the provider configuration", caller.account);
        return Err(refused(message, Some("forbiddenAccountIds")));
    }
    match id.and_then(parse) {
        Some(arn) if arn.account != caller.account => Err(refused(
            format!(
                "the cluster's stack is in account {}, and the credentials belong to account {}",
                arn.account, caller.account
            ),
            None,
        )),
        _ => Ok(()),
    }
}
