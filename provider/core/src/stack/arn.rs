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
}
