//! The ARN of a stack.

/// The parts of a stack's ARN.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StackArn {
    /// `aws`, `aws-cn`, …
    pub partition: String,
    /// Region.
    pub region: String,
    /// 12-digit account id.
    pub account: String,
    /// Name of the stack.
    pub name: String,
}

/// Returns the parts of `arn:PARTITION:cloudformation:REGION:ACCOUNT:stack/NAME/ID`; `None` for anything else.
#[must_use]
pub fn parse(arn: &str) -> Option<StackArn> {
    let mut parts = arn.splitn(6, ':');
    let ("arn", partition, "cloudformation", region, account, resource) =
        (parts.next()?, parts.next()?, parts.next()?, parts.next()?, parts.next()?, parts.next()?)
    else {
        return None;
    };
    let name = resource.strip_prefix("stack/")?.split('/').next()?;
    Some(StackArn {
        partition: partition.to_owned(),
        region: region.to_owned(),
        account: account.to_owned(),
        name: name.to_owned(),
    })
}

/// Returns the ID of the provisioned product, `pp-…`, if Service Catalog owns the stack. Source: its administrator guide,
/// provisioned products: the stack's name is `SC-ACCOUNT-pp-ID`.
#[must_use]
pub fn provisioned_product(stack_arn: &str) -> Option<String> {
    let name = parse(stack_arn)?.name;
    let (account, id) = name.strip_prefix("SC-")?.split_once('-')?;
    let digits = account.len() == 12 && account.chars().all(|c| c.is_ascii_digit());
    let word = id.strip_prefix("pp-")?;
    let is_id = !word.is_empty() && word.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit());
    (digits && is_id).then(|| id.to_owned())
}

#[cfg(test)]
mod tests {
    use super::parse;

    #[test]
    fn parses_region_account_and_name() {
        let arn = parse("arn:aws-cn:cloudformation:cn-north-1:123456789012:stack/analytics-dev/0a1b")
            .map(|arn| (arn.partition, arn.region, arn.account, arn.name));
        let expected = ("aws-cn", "cn-north-1", "123456789012", "analytics-dev");
        assert_eq!(arn, Some((expected.0.into(), expected.1.into(), expected.2.into(), expected.3.into())));
        assert_eq!(parse("analytics-dev"), None);
        assert_eq!(parse("arn:aws:s3:::bucket"), None);
    }

    #[test]
    fn the_name_of_a_provisioned_products_stack_has_its_id() {
        let id_of = |name: &str| {
            super::provisioned_product(&format!("arn:aws:cloudformation:us-east-1:123456789012:stack/{name}/1"))
        };
        assert_eq!(id_of("SC-123456789012-pp-4u2wj6rtdb3hm").as_deref(), Some("pp-4u2wj6rtdb3hm"));
        for other in ["SC-analytics", "SC-12345-pp-4u2wj6rtdb3hm", "analytics-pp-1", "SC-123456789012-pp-"] {
            assert_eq!(id_of(other), None, "{other}");
        }
    }
}
