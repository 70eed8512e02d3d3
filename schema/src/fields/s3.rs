//! Fields of section `s3`: access to S3 or S3-compatible storage.

use crate::field::{Constraint, DATA_NODES, Effect, Field, Kind, Parameter, ParameterEncoding, ParameterType};
use crate::format::Format;

/// `s3.endpoint`.
pub static ENDPOINT: Field = Field::new("s3.endpoint", Kind::Text)
    .constraints(&[Constraint::Form(Format::HttpUrl)])
    .node_setting("s3_endpoint", DATA_NODES)
    .parameter(Parameter::text("S3Endpoint"))
    .doc(
        "URL of an S3-compatible endpoint for the Hive catalog and the root mount. Default: Amazon S3 in \
         the region of the cluster.",
    )
    .example("\"https://s3.example.com\"");

/// `s3.accessKey`.
pub static ACCESS_KEY: Field = Field::new("s3.accessKey", Kind::Text)
    .constraints(&[Constraint::Length(1, 128)])
    .secret()
    .effect(Effect::Roll(DATA_NODES))
    .parameter(Parameter::text("S3AccessKey"))
    .doc(
        "Access key for the Hive catalog and the root mount. Requires a secret key. If unset, the nodes \
         use their role.",
    )
    .example("\"AKIAIOSFODNN7EXAMPLE\"");

/// `s3.accessKeySecretArn`.
pub static ACCESS_KEY_SECRET_ARN: Field = Field::new("s3.accessKeySecretArn", Kind::Text)
    .constraints(&[Constraint::Form(Format::Arn("secretsmanager"))])
    .node_setting("s3_access_key_secret", DATA_NODES)
    .parameter(Parameter::text("S3AccessKeySecretArn"))
    .doc(
        "ARN of an existing Secrets Manager secret whose value is the access key. Set either this or \
         `s3.accessKey`.",
    )
    .example("\"arn:aws:secretsmanager:eu-central-1:123456789012:secret:s3a-AbCdEf\"");

/// `s3.secretKey`.
pub static SECRET_KEY: Field = Field::new("s3.secretKey", Kind::Text)
    .constraints(&[Constraint::Length(1, 256)])
    .secret()
    .effect(Effect::Roll(DATA_NODES))
    .parameter(Parameter::text("S3SecretKey"))
    .doc(
        "Secret key for the Hive catalog and the root mount. Requires an access key. If unset, the nodes \
         use their role.",
    )
    .example("\"wJalrXUtnFEMIexamplekey\"");

/// `s3.secretKeySecretArn`.
pub static SECRET_KEY_SECRET_ARN: Field = Field::new("s3.secretKeySecretArn", Kind::Text)
    .constraints(&[Constraint::Form(Format::Arn("secretsmanager"))])
    .node_setting("s3_secret_key_secret", DATA_NODES)
    .parameter(Parameter::text("S3SecretKeySecretArn"))
    .doc(
        "ARN of an existing Secrets Manager secret whose value is the secret key. Set either this or \
         `s3.secretKey`.",
    )
    .example("\"arn:aws:secretsmanager:eu-central-1:123456789012:secret:s3s-AbCdEf\"");

/// `s3.dataBuckets`.
pub static DATA_BUCKETS: Field = Field::new("s3.dataBuckets", Kind::Set)
    .constraints(&[Constraint::Items(1, 1000), Constraint::Form(Format::BucketPattern)])
    .parameter(
        Parameter::text("DataBuckets")
            .kind(ParameterType::CommaDelimitedList)
            .encoding(ParameterEncoding::ListOr("none")),
    )
    .doc(
        "Names of up to 1000 buckets that queries can read and write in addition to the root mount. The nodes' role \
         gets access to all objects in them. A final `*` is a wildcard, as in `corp-team-*`. \
         With `ec2.instanceProfile`, grant this access yourself. Default: none.",
    )
    .example("[\"sales-data\"]");

/// `s3.serverSideEncryption`.
pub static SERVER_SIDE_ENCRYPTION: Field = Field::new("s3.serverSideEncryption", Kind::Text)
    .constraints(&[Constraint::Form(Format::S3Encryption)])
    .node_setting("sse", DATA_NODES)
    .parameter(Parameter::text("S3Encryption"))
    .doc(
        "Encryption that every write to S3 requests, for buckets whose policy demands it: `AES256` for keys that S3 \
         manages, or the ARN of a KMS key. A catalog's own setting wins. If unset, each bucket's default applies.",
    )
    .example("\"AES256\"");

/// All fields of this section, in order.
pub static FIELDS: &[&Field] = &[
    &ENDPOINT,
    &ACCESS_KEY,
    &ACCESS_KEY_SECRET_ARN,
    &SECRET_KEY,
    &SECRET_KEY_SECRET_ARN,
    &DATA_BUCKETS,
    &SERVER_SIDE_ENCRYPTION,
];
