//! String formats and their validation. An error describes a valid value, and the caller adds the field's path.
//!
//! A format rejects only values that AWS is certain to reject. It does not check that a resource exists.

mod forms;
mod normalize;
mod quantity;
mod tables;
#[cfg(test)]
mod tests;

pub use forms::{control, host_and_port, s3_parts};
pub use normalize::network;
pub use quantity::{BatchSize, parse_batch_size, parse_duration};
pub use tables::{Name, overlap, parse_tables};

/// The format of a string.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// An AWS id: this prefix, a hyphen, 8 or 17 lower-case hexadecimal digits.
    Id(&'static str),
    /// An instance type such as `r5.4xlarge`.
    InstanceType,
    /// An ARN of this service (`*`: of any), in any partition.
    Arn(&'static str),
    /// A name, or an ARN of this service.
    NameOrArn(&'static str),
    /// The id or ARN of a KMS key, or an alias with `alias/` in front, or an alias's ARN.
    KmsKey,
    /// `AES256`, or the ARN of a KMS key or of its alias.
    S3Encryption,
    /// An `s3://bucket/key` URI.
    S3Uri,
    /// An `s3://bucket/directory` URI that may end in a slash. A whole bucket gets the slash.
    S3Mount,
    /// The relative path of a folder in S3.
    Subfolder,
    /// An `s3://`, `http://` or `https://` URI.
    Uri,
    /// An `http://` or `https://` URL.
    HttpUrl,
    /// An `s3://` URI or a path of a local file or folder.
    S3UriOrPath,
    /// An IPv4 or IPv6 network in CIDR notation. Host bits may be set, because EC2 clears them.
    Cidr,
    /// 64 hexadecimal digits.
    Sha256,
    /// A CloudFormation stack name: a letter, then letters, digits and hyphens, at most 128.
    StackName,
    /// A CloudFormation parameter's name: letters and digits, at most 255.
    ParameterName,
    /// An S3 bucket name.
    BucketName,
    /// A bucket name, or at least its first three characters followed by `*`.
    BucketPattern,
    /// The start of a name in Secrets Manager.
    SecretPrefix,
    /// The ARN of a table bucket of Amazon S3 Tables.
    TableBucket,
    /// A number of nodes such as `2`, or a percentage such as `10%`.
    BatchSize,
    /// A duration such as `90s`, `15m`, `1m30s`, `2h`.
    Duration,
    /// Two different times of day, such as `22:00-05:00`.
    DailyPeriod,
    /// A host name or an IPv4 address with an optional port, like an Amazon RDS endpoint.
    Host,
    /// A database name without characters that are delimiters in a JDBC URL.
    DatabaseName,
    /// An AWS Glue database name, with `*` as a wildcard as in IAM.
    GlueDatabase,
    /// The name of a property of Trino, or of a connector: letters, digits, dots, hyphens and underscores.
    PropertyName,
    /// `glue`, or the URI of a metastore.
    Metastore,
    /// An AWS region such as `eu-central-1`.
    Region,
    /// A 12-digit account id.
    AccountId,
    /// A JSON document.
    Json,
    /// A tag's key: 1 to 128 characters, without `aws:` in front.
    TagKey,
    /// A tag's value: at most 256 characters.
    TagValue,
    /// The issuer of an OpenID Connect server: an `https://` URL without query and fragment.
    Issuer,
    /// A scope of OAuth 2.0.
    Scope,
    /// The audience or the client of an access token.
    Audience,
    /// A user name that is valid in Trino's group file.
    UserName,
    /// A password user or a group. Like `UserName`, but without colons, which end these names in Trino's files.
    LoginName,
    /// `CATALOG.SCHEMA.TABLE`, with `*` for any characters.
    Tables,
    /// The URI of a folder in a bucket or in Alluxio, or `*`.
    Location,
    /// A DNS name with a domain.
    DnsName,
    /// The id of a hosted zone of Route 53.
    HostedZone,
    /// A release of PrestoDB, from 0.287 on.
    PrestoDbRelease,
    /// The path of an IAM role or instance profile.
    IamPath,
    /// One of these strings.
    OneOf(&'static [&'static str]),
}

impl Format {
    /// Checks that a string has this format.
    ///
    /// # Errors
    /// Returns [`Self::describe`] if it does not.
    pub fn check(&self, text: &str) -> Result<(), String> {
        if self.is_valid(&self.accepted(text)) { Ok(()) } else { Err(self.describe()) }
    }

    /// Describes a valid value, as a phrase that follows "must be".
    #[must_use]
    pub fn describe(&self) -> String {
        let fixed = match self {
            Self::Id(prefix) => return format!("an id such as `{prefix}-0123456789abcdef0`"),
            Self::Arn("*") => "an ARN",
            Self::Arn(service) => return format!("an ARN that begins with `arn:aws:{service}:`"),
            Self::NameOrArn(service) => return format!("a name, or an ARN that begins with `arn:aws:{service}:`"),
            Self::OneOf(texts) => return format!("one of `{}`", texts.join("`, `")),
            Self::InstanceType => "an instance type such as `r5.4xlarge`",
            Self::KmsKey => "the id or the ARN of a KMS key, or an alias such as `alias/analytics`",
            Self::DailyPeriod => "two different times of day from 00:00 to 23:59, such as `22:00-05:00`",
            Self::S3Encryption => "`AES256` or the ARN of a KMS key",
            Self::S3Uri => "a URI such as `s3://bucket/key`",
            Self::S3Mount => "a URI such as `s3://bucket/directory`",
            Self::Subfolder => {
                "a relative path such as `sales/orders`: at most 256 ASCII characters, without commas, semicolons, \
                 braces, backslashes and wildcards"
            }
            Self::Uri => "a URI that begins with `s3://`, `https://` or `http://`",
            Self::HttpUrl => "a URL that begins with `https://` or `http://`",
            Self::S3UriOrPath => "a URI such as `s3://bucket/key`, or a local path",
            Self::Cidr => "a network such as `10.0.0.0/16`",
            Self::Sha256 => "64 hexadecimal digits",
            Self::StackName => "a letter, then letters, digits and hyphens, at most 128 characters",
            Self::ParameterName => "the name of a template parameter: letters and digits",
            Self::BucketName => "the name of an S3 bucket: 3 to 63 lower-case letters, digits, dots and hyphens",
            Self::BucketPattern => "the name of an S3 bucket, or a pattern such as `corp-team-*`",
            Self::SecretPrefix => "the start of a secret's name, such as `trino/`, without wildcards",
            Self::TableBucket => "an ARN such as `arn:aws:s3tables:eu-central-1:123456789012:bucket/sales`",
            Self::BatchSize => "a number of nodes such as `2`, or a percentage such as `10%`",
            Self::Duration => "a duration such as `90s`, `15m` or `2h`",
            Self::Host => "a host name or an IPv4 address, with an optional port and no scheme",
            Self::DatabaseName => {
                "the name of a database such as `hive`, without a question mark, ampersand, semicolon, slash or hash"
            }
            Self::GlueDatabase => {
                "the name of a Glue database such as `sales`: at most 64 lower-case letters, digits, hyphens and \
                 underscores, or `*`"
            }
            Self::PropertyName => "a name such as `connection-url`: letters, digits, dots, hyphens and underscores",
            Self::Metastore => "`glue`, or a URI such as `thrift://metastore.example.com:9083`",
            Self::Region => "an AWS region such as `eu-central-1`",
            Self::AccountId => "an account id of 12 digits",
            Self::Json => "a JSON document",
            Self::Issuer => {
                "an HTTPS URL such as `https://login.corp.example`, without `/.well-known` and without a query"
            }
            Self::Scope => "a scope such as `openid`: at most 100 characters, without spaces, commas or quotes",
            Self::Audience => "an audience such as `api://trino`: at most 255 characters, without spaces or commas",
            Self::UserName => "a name of at most 255 characters, without commas and surrounding spaces",
            Self::LoginName => "a name of at most 255 characters, without commas, colons and surrounding spaces",
            Self::Tables => "catalog, schema and table, such as `lake.sales.*`",
            Self::Location => "a folder such as `s3://bucket/sales`, without wildcards and `..`, or `*` for any",
            Self::DnsName => "a DNS name such as `trino.corp.example`, without scheme and port",
            Self::PrestoDbRelease => {
                "a release of PrestoDB from 0.287 on, as text, such as `\"0.290\"` or `\"0.298.1\"`"
            }
            Self::HostedZone => "the id of a hosted zone, such as `Z0123456789ABCDEFGHIJ`",
            Self::IamPath => "a path such as `/analytics/`: at most 512 letters, digits, slashes and the signs _+=,.@-",
            Self::TagKey => "a tag key of 1 to 128 characters that does not begin with `aws:`",
            Self::TagValue => "a tag value of 1 to 256 characters",
        };
        fixed.to_owned()
    }

    fn is_valid(self, text: &str) -> bool {
        match self {
            Self::Id(prefix) => forms::is_id(prefix, text),
            Self::InstanceType => forms::is_instance_type(text),
            Self::Arn(service) => forms::is_arn(service, text),
            Self::NameOrArn(service) => forms::is_arn(service, text) || forms::is_name(text),
            Self::KmsKey => forms::is_kms_key(text),
            Self::S3Encryption => text == "AES256" || forms::is_kms_arn(text),
            Self::S3Uri => s3_parts(text).is_some_and(|(bucket, key)| forms::is_bucket(bucket) && !key.is_empty()),
            Self::S3Mount => s3_parts(text)
                .is_some_and(|(bucket, _)| forms::is_bucket(bucket) && text.len() > bucket.len() + "s3://".len()),
            // Alluxio's commands interpret `*` and `?`, and CloudFormation returns only ASCII in metadata.
            Self::Subfolder => {
                let fits = |c: char| (c == ' ' || c.is_ascii_graphic()) && !",;{}\\*?".contains(c);
                let is_name = |part: &str| !["", ".", ".."].contains(&part) && part == part.trim();
                text.len() <= 256 && text.chars().all(fits) && text.split('/').all(is_name)
            }
            Self::Uri => Self::S3Uri.is_valid(text) || forms::is_http_url(text),
            Self::HttpUrl => forms::is_http_url(text),
            Self::S3UriOrPath => match text.split_once("://") {
                Some(_) => Self::S3Uri.is_valid(text),
                None => !text.trim().is_empty(),
            },
            Self::Cidr => forms::is_cidr(text),
            Self::Sha256 => text.len() == 64 && text.chars().all(|c| c.is_ascii_hexdigit()),
            Self::StackName => forms::is_stack_name(text),
            Self::ParameterName => (1..=255).contains(&text.len()) && text.chars().all(|c| c.is_ascii_alphanumeric()),
            Self::BucketName => forms::is_bucket(text),
            Self::BucketPattern => match text.strip_suffix('*') {
                Some(start) => start.len() >= 3 && forms::is_bucket(&format!("{start}0")),
                None => forms::is_bucket(text),
            },
            Self::SecretPrefix => {
                !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || "/_+=.@-".contains(c))
            }
            Self::TableBucket => match text.split(':').collect::<Vec<_>>()[..] {
                ["arn", "aws" | "aws-cn" | "aws-us-gov", "s3tables", region, account, bucket] => {
                    forms::is_region(region)
                        && Self::AccountId.is_valid(account)
                        && bucket.strip_prefix("bucket/").is_some_and(forms::is_bucket)
                }
                _ => false,
            },
            Self::BatchSize => parse_batch_size(text).is_some(),
            Self::Duration => parse_duration(text).is_some(),
            Self::DailyPeriod => quantity::is_daily_period(text),
            Self::Host => forms::is_host(host_and_port(text).0),
            Self::DatabaseName => !text.contains(['?', '&', ';', '/', '#']),
            Self::GlueDatabase => {
                let fits = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || "_-*".contains(c);
                (1..=64).contains(&text.len()) && text.chars().all(fits)
            }
            Self::PropertyName => {
                let fits = |c: char| c.is_ascii_alphanumeric() || ".-_".contains(c);
                text.starts_with(|c: char| c.is_ascii_alphanumeric()) && text.chars().all(fits)
            }
            Self::Metastore => text == "glue" || forms::is_metastore_uri(text),
            Self::Region => forms::is_region(text),
            Self::AccountId => text.len() == 12 && text.chars().all(|c| c.is_ascii_digit()),
            Self::Json => serde_json::from_str::<serde::de::IgnoredAny>(text).is_ok(),
            Self::TagKey => (1..=128).contains(&text.chars().count()) && !text.to_ascii_lowercase().starts_with("aws:"),
            Self::TagValue => (1..=256).contains(&text.chars().count()),
            Self::Issuer => {
                let is_plain = !text.contains(['?', '#', '@']) && !text.contains("/.well-known");
                text.starts_with("https://") && forms::is_http_url(text) && is_plain
            }
            Self::Scope => {
                (1..=100).contains(&text.len()) && text.chars().all(|c| c.is_ascii_graphic() && !",\"\\".contains(c))
            }
            Self::Audience => (1..=255).contains(&text.len()) && text.chars().all(|c| c.is_ascii_graphic() && c != ','),
            Self::UserName => forms::is_user_name(text),
            Self::LoginName => forms::is_user_name(text) && !text.contains(':'),
            Self::Tables => parse_tables(text).is_some(),
            Self::Location => {
                let is_plain = !text.contains(['*', '\\']) && text.split('/').all(|part| part != "." && part != "..");
                let is_folder = s3_parts(text).is_some_and(|(bucket, _)| forms::is_bucket(bucket))
                    || text.starts_with("alluxio://");
                text == "*" || is_plain && is_folder
            }
            Self::DnsName => forms::is_host(text) && text.contains('.') && text.parse::<std::net::Ipv4Addr>().is_err(),
            Self::PrestoDbRelease => forms::is_prestodb_release(text),
            Self::HostedZone => {
                (2..=32).contains(&text.len()) && text.chars().all(|c| c.is_ascii_uppercase() || c.is_ascii_digit())
            }
            Self::IamPath => {
                let fits = |c: char| c.is_ascii_alphanumeric() || "_+=,.@-/".contains(c);
                text.starts_with('/') && text.ends_with('/') && text.len() <= 512 && text.chars().all(fits)
            }
            Self::OneOf(texts) => texts.contains(&text),
        }
    }
}
