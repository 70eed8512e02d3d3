//! Predicates and parsers for the string formats.

use std::net::IpAddr;

/// Returns bucket and key of an `s3://` URI; the key is empty where the URI names a whole bucket.
#[must_use]
pub fn s3_parts(uri: &str) -> Option<(&str, &str)> {
    let rest = uri.strip_prefix("s3://").filter(|rest| !has_blank(rest))?;
    Some(rest.split_once('/').unwrap_or((rest, "")))
}

/// Returns the first control character or Unicode line separator. If `lines` is set, line breaks and tabs are allowed.
#[must_use]
pub fn control(text: &str, lines: bool) -> Option<char> {
    const BREAKS: &[char] = &['\n', '\r', '\t', '\u{85}', '\u{2028}', '\u{2029}'];
    let is_control = |c: &char| c.is_control() || matches!(c, '\u{2028}' | '\u{2029}');
    text.chars().find(|c| is_control(c) && !(lines && BREAKS.contains(c)))
}

/// Trino trims the names in its files, and splits at commas.
pub(super) fn is_user_name(text: &str) -> bool {
    (1..=255).contains(&text.chars().count()) && text.trim() == text && !text.contains(',')
}

fn has_blank(text: &str) -> bool {
    text.chars().any(char::is_whitespace)
}

/// An IAM name, optionally with a path. IAM limits instance profile names to 128 characters.
pub(super) fn is_name(text: &str) -> bool {
    (1..=128).contains(&text.len()) && text.chars().all(|c| c.is_ascii_alphanumeric() || "+=,.@_-/".contains(c))
}

/// EC2 has ids of 8 digits from before 2016 and of 17 since.
pub(super) fn is_id(prefix: &str, text: &str) -> bool {
    text.strip_prefix(prefix)
        .and_then(|rest| rest.strip_prefix('-'))
        .is_some_and(|digits| matches!(digits.len(), 8 | 17) && digits.chars().all(is_lower_hex))
}

fn is_lower_hex(c: char) -> bool {
    c.is_ascii_digit() || ('a'..='f').contains(&c)
}

pub(super) fn is_instance_type(text: &str) -> bool {
    let word = |part: &str| !part.is_empty() && part.chars().all(|c| is_lower_alphanumeric(c) || c == '-');
    text.split_once('.').is_some_and(|(family, size)| {
        family.starts_with(|c: char| c.is_ascii_lowercase()) && word(family) && word(size)
    })
}

fn is_lower_alphanumeric(c: char) -> bool {
    c.is_ascii_lowercase() || c.is_ascii_digit()
}

/// `arn:partition:service:region:account:resource`. The resource may contain colons, and spaces in alarm names.
pub(super) fn is_arn(service: &str, text: &str) -> bool {
    let parts: Vec<&str> = text.splitn(6, ':').collect();
    let ["arn", partition, named, region, account, resource] = parts.as_slice() else { return false };
    partition.starts_with("aws")
        && !named.is_empty()
        && (service == "*" || *named == service)
        && ![partition, named, region, account].iter().any(|part| has_blank(part))
        && resource.trim() == *resource
        && control(resource, false).is_none()
        && !resource.is_empty()
}

pub(super) fn is_kms_key(text: &str) -> bool {
    let alias = |name: &str| !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || "/_-".contains(c));
    let id = |id: &str| id.len() >= 32 && id.chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
    is_arn("kms", text) || text.strip_prefix("alias/").is_some_and(alias) || id(text)
}

/// Applies the rules for names of buckets since 2018; older names with capitals or underscores cannot be addressed by
/// host name, which Alluxio and the vendor's templates rely on. Source: Amazon S3, general purpose bucket naming rules.
pub(super) fn is_bucket(text: &str) -> bool {
    (3..=63).contains(&text.len())
        && text.chars().all(|c| is_lower_alphanumeric(c) || c == '-' || c == '.')
        && text.starts_with(is_lower_alphanumeric)
        && text.ends_with(is_lower_alphanumeric)
        && !text.contains("..")
        && text.parse::<IpAddr>().is_err()
}

pub(super) fn is_http_url(text: &str) -> bool {
    ["https://", "http://"].iter().filter_map(|scheme| text.strip_prefix(scheme)).any(|rest| {
        let host = rest.split(['/', '?', '#']).next().unwrap_or_default();
        !host.is_empty() && !host.starts_with(':') && !has_blank(rest)
    })
}

/// Thrift needs its port; several servers are joined by commas. Source: Trino, metastores, `hive.metastore.uri`.
pub(super) fn is_metastore_uri(text: &str) -> bool {
    let is_server = |uri: &str| {
        let place = uri.strip_prefix("thrift://").and_then(|place| place.rsplit_once(':'));
        place.is_some_and(|(host, port)| is_host(host) && is_decimal(port))
    };
    is_http_url(text) || text.split(',').all(is_server)
}

pub(super) fn is_cidr(text: &str) -> bool {
    let Some((address, bits)) = text.split_once('/') else { return false };
    let most = match address.parse::<IpAddr>() {
        Ok(IpAddr::V4(_)) => 32,
        Ok(IpAddr::V6(_)) => 128,
        Err(_) => return false,
    };
    is_decimal(bits) && bits.parse::<u8>().is_ok_and(|bits| bits <= most)
}

/// Accepts only digits, unlike `parse`, which also accepts a plus sign.
fn is_decimal(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_digit())
}

pub(super) fn is_stack_name(text: &str) -> bool {
    text.len() <= 128
        && text.starts_with(|c: char| c.is_ascii_alphabetic())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
}

pub(super) fn is_host(text: &str) -> bool {
    let label = |part: &str| {
        (1..=63).contains(&part.len())
            && part.chars().all(|c| c.is_ascii_alphanumeric() || c == '-' || c == '_')
            && !part.starts_with('-')
            && !part.ends_with('-')
    };
    text.len() <= 255 && text.strip_suffix('.').unwrap_or(text).split('.').all(label)
}

pub(super) fn is_region(text: &str) -> bool {
    let parts: Vec<&str> = text.split('-').collect();
    parts.len() >= 3
        && parts.iter().all(|part| !part.is_empty() && part.chars().all(is_lower_alphanumeric))
        && parts.last().is_some_and(|last| is_decimal(last))
}

/// Returns the host of `HOST` or `HOST:PORT`, and the port.
#[must_use]
pub fn host_and_port(text: &str) -> (&str, Option<u16>) {
    let both = text.split_once(':').and_then(|(host, port)| Some((host, port.parse().ok().filter(|port| *port > 0)?)));
    both.map_or((text, None), |(host, port)| (host, Some(port)))
}

/// Returns whether the text is `0.N` or `0.N.PATCH`, from 0.287 on.
pub fn is_prestodb_release(text: &str) -> bool {
    let Some(rest) = text.strip_prefix("0.") else { return false };
    let (release, patch) = rest.split_once('.').unwrap_or((rest, "0"));
    let are_digits = release.chars().chain(patch.chars()).all(|c| c.is_ascii_digit());
    are_digits && release.len() == 3 && release >= "287" && (1..=2).contains(&patch.len())
}

/// Accepts the ARN of one key or alias. Source: AWS KMS developer guide, key identifiers.
pub(super) fn is_kms_arn(text: &str) -> bool {
    let ["arn", _, "kms", region, account, resource] = text.split(':').collect::<Vec<_>>()[..] else { return false };
    let name = resource.strip_prefix("key/").or_else(|| resource.strip_prefix("alias/")).unwrap_or_default();
    is_arn("kms", text)
        && [region, account, name].iter().all(|part| !part.is_empty())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || ":/_-".contains(c))
}
