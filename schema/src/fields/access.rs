//! Fields of the objects `presto.authentication` and `presto.accessControl`: who logs in, and who may do what.

use crate::field::{COORDINATORS, Constraint, Effect, Field, Kind, Parameter, ParameterEncoding, ParameterType};
use crate::format::Format;

/// `presto.authentication.oidc.issuer`.
pub static OIDC_ISSUER: Field = Field::new("presto.authentication.oidc.issuer", Kind::Text)
    .constraints(&[Constraint::Form(Format::Issuer)])
    .effect(Effect::Roll(COORDINATORS))
    .parameter(Parameter::text("OidcIssuer"))
    .doc(
        "Issuer of the OpenID Connect server at which people log in, exactly as that server writes it. Absent: no login \
         by OpenID Connect.",
    )
    .example("\"https://login.corp.example\"");

/// `presto.authentication.oidc.clientId`.
pub static OIDC_CLIENT_ID: Field = Field::new("presto.authentication.oidc.clientId", Kind::Text)
    .constraints(&[Constraint::Length(1, 255)])
    .effect(Effect::Roll(COORDINATORS))
    .parameter(Parameter::text("OidcClientId"))
    .doc(
        "Id of the cluster's client at the login server. Its redirect URI is `coordinatorUrl` followed by \
         `/oauth2/callback`. It is required for a login by OpenID Connect.",
    )
    .example("\"trino\"");

/// `presto.authentication.oidc.clientSecretArn`.
pub static OIDC_CLIENT_SECRET_ARN: Field = Field::new("presto.authentication.oidc.clientSecretArn", Kind::Text)
    .constraints(&[Constraint::Form(Format::Arn("secretsmanager"))])
    .parameter(Parameter::text("OidcSecretArn"))
    .doc(
        "ARN of a Secrets Manager secret with the client's secret: its text, the key `client_secret` of a JSON secret, or \
         the key in `ARN:key::`. It is required for a login by OpenID Connect.",
    )
    .example("\"arn:aws:secretsmanager:eu-central-1:123456789012:secret:trino-oidc-AbCdEf\"");

/// `presto.authentication.oidc.principalField`.
pub static OIDC_PRINCIPAL_FIELD: Field = Field::new("presto.authentication.oidc.principalField", Kind::Text)
    .default_text("sub")
    .constraints(&[Constraint::Length(1, 128)])
    .effect(Effect::Roll(COORDINATORS))
    .parameter(Parameter::text("OidcPrincipal"))
    .doc("The claim that is a person's user name in Trino, such as `email`. Choose one that people cannot change themselves.")
    .example("\"email\"");

/// `presto.authentication.oidc.scopes`.
pub static OIDC_SCOPES: Field = Field::new("presto.authentication.oidc.scopes", Kind::Set)
    .constraints(&[Constraint::Items(1, 10), Constraint::Form(Format::Scope)])
    .effect(Effect::Roll(COORDINATORS))
    .parameter(Parameter::text("OidcScopes").kind(ParameterType::String).encoding(ParameterEncoding::CommaList))
    .doc(
        "Up to 10 scopes that Trino asks for. With `offline_access` it renews tokens. Absent: `openid`, with `email` or \
         `profile` if the principal field is `email` or `preferred_username`.",
    )
    .example("[\"email\", \"offline_access\", \"openid\"]");

/// `presto.authentication.oidc.useUserinfoEndpoint`.
pub static OIDC_USE_USERINFO_ENDPOINT: Field = Field::new("presto.authentication.oidc.useUserinfoEndpoint", Kind::Bool)
    .default_bool(true)
    .effect(Effect::Roll(COORDINATORS))
    .parameter(Parameter::yes_no("OidcUserinfo"))
    .doc("Whether Trino asks the login server about each access token. Otherwise the token must be a JWT, which Trino checks itself.")
    .example("false");

/// `presto.authentication.oidc.additionalAudiences`.
pub static OIDC_ADDITIONAL_AUDIENCES: Field = Field::new("presto.authentication.oidc.additionalAudiences", Kind::Set)
    .constraints(&[Constraint::Items(1, 10), Constraint::Form(Format::Audience)])
    .effect(Effect::Roll(COORDINATORS))
    .parameter(Parameter::text("OidcAudiences").kind(ParameterType::String).encoding(ParameterEncoding::CommaList))
    .doc(
        "Up to 10 other audiences or client ids whose access tokens log in too, such as those of a BI tool. Absent: only \
         tokens that were issued for `presto.authentication.oidc.clientId` log in.",
    )
    .example("[\"api://trino\"]");

const PASSWORD: &[Field] = &[Field::new("passwordSecretArn", Kind::Text)
    .required()
    .constraints(&[Constraint::Form(Format::Arn("secretsmanager"))])
    .doc(
        "ARN of a Secrets Manager secret with the password: its text, the key `password` of a JSON secret, or the key in \
         `ARN:key::`.",
    )
    .example("\"arn:aws:secretsmanager:eu-central-1:123456789012:secret:dbt-AbCdEf\"")];

/// `presto.authentication.passwords`.
pub static PASSWORDS: Field = Field::new("presto.authentication.passwords", Kind::Keyed(PASSWORD))
    .constraints(&[Constraint::Keys(Format::LoginName)])
    .keeps_empty()
    .parameter(Parameter::text("PasswordUsers").encoding(ParameterEncoding::Json))
    .doc(
        "Users who log in by password, by name. Switching the login on or off replaces the coordinators. Absent: none.",
    )
    .example(
        "{\"dbt\": {\"passwordSecretArn\": \"arn:aws:secretsmanager:eu-central-1:123456789012:secret:dbt-AbCdEf\"}}",
    );

/// `presto.accessControl.groups`.
pub static GROUPS: Field = Field::new("presto.accessControl.groups", Kind::Sets)
    .constraints(&[Constraint::Keys(Format::LoginName), Constraint::Form(Format::UserName)])
    .parameter(Parameter::text("UserGroups").encoding(ParameterEncoding::Json))
    .doc("The user names of each group's members, by the name of the group. Absent: no groups.")
    .example("{\"analysts\": [\"ada\", \"ben\"]}");

const GRANT: &[Field] = &[
    Field::new("user", Kind::Text)
        .constraints(&[Constraint::Form(Format::UserName)])
        .doc("The user who gets the access. A grant has a user or a group.")
        .example("\"dbt\""),
    Field::new("group", Kind::Text)
        .constraints(&[Constraint::Form(Format::LoginName)])
        .doc("The group whose members get the access. A grant has a user or a group.")
        .example("\"analysts\""),
    Field::new("tables", Kind::Text)
        .required()
        .constraints(&[Constraint::Form(Format::Tables)])
        .doc("Catalog, schema and table, with `*` for any characters. In double quotes, dots and `*` are part of a name.")
        .example("\"lake.sales.*\""),
    Field::new("allow", Kind::Choice(&["read", "write"]))
        .required()
        .doc("`read` selects. `write` also changes rows, and creates, alters and drops these tables and views.")
        .example("\"read\""),
];

/// `presto.accessControl.grants`.
pub static GRANTS: Field = Field::new("presto.accessControl.grants", Kind::Objects(GRANT))
    .keeps_empty()
    .parameter(Parameter::text("Grants").encoding(ParameterEncoding::Json))
    .doc(
        "Who may read or write which tables. All else is denied, and users see only their own queries. Absent: everybody \
         who logs in may read and write everything, unless there are rules.",
    )
    .example("[{\"group\": \"analysts\", \"tables\": \"lake.sales.*\", \"allow\": \"read\"}]");

/// `presto.accessControl.rules`.
pub static RULES: Field = Field::new("presto.accessControl.rules", Kind::File)
    .constraints(&[Constraint::Form(Format::S3UriOrPath)])
    .parameter(Parameter::text("AccessRulesURI").encoding(ParameterEncoding::UploadedUri))
    .doc(
        "A JSON file of Trino's system access control rules, in place of grants, such as for row filters and column masks: \
         an `s3://` URI, or a local file, which the provider uploads. Absent: none.",
    )
    .example("\"s3://my-bucket/rules.json\"");

/// `presto.accessControl.rulesSha256`.
pub static RULES_SHA256: Field = Field::new("presto.accessControl.rulesSha256", Kind::Text)
    .constraints(&[Constraint::Form(Format::Sha256)])
    .parameter(Parameter::text("AccessRulesSha256"))
    .doc(
        "SHA-256 of the file at the `s3://` URI in `presto.accessControl.rules`, in hexadecimal. \
         Nodes refuse a file with another one. Absent: nodes check only files that the provider uploads.",
    )
    .example("\"0000000000000000000000000000000000000000000000000000000000000000\"");
