//! Errors in HTTPS, authentication and access control inputs.

use crate::codes::Code;

/// An authentication or TLS input requires another input.
pub static ACCESS_NEEDS: Code = Code::new(
    1182,
    "a security input needs another input",
    "Trino authenticates users only over HTTPS. Grants need authentication, because otherwise anyone can choose any \
     user name. A login needs grants or rules, because otherwise its users may do everything. OpenID Connect and TLS \
     between nodes need a DNS name, and so do clients that check the certificate. A database's certificate needs its CA.",
    "Set the input that the message names.",
);

/// Two inputs, or an input and a folder, set the same thing.
pub static SET_TWICE: Code = Code::new(
    1183,
    "two inputs set the same thing",
    "A cluster has one certificate, one authentication setup and one set of access rules. Each comes from an input or \
     from a configuration folder, not from both.",
    "Remove one of the two.",
);

/// A grant refers to an unknown group, user or catalog.
pub static GRANT_UNKNOWN: Code = Code::new(
    1184,
    "a grant names a group, user or catalog that does not exist",
    "The grant would give nobody any access. User names and group names are case-sensitive.",
    "Correct the name, or add the group, user or catalog.",
);

/// The engine does not support an input.
pub static UNSUPPORTED_BY_ENGINE: Code = Code::new(
    1185,
    "the engine does not support an input",
    "PrestoDB and PrestoSQL lack some of Trino's features, and TLS between nodes does not work in Trino 477 and 478. \
     The manual's page on versions has a table of features by engine.",
    "Use another engine or release, or remove the input.",
);

/// Coordinators cannot reach the identity provider or ACM.
pub static ACCESS_UNREACHABLE: Code = Code::new(
    1186,
    "the coordinators cannot reach the identity provider or ACM",
    "The subnet has no route to the internet. Coordinators request tokens from the identity provider and export the \
     certificate from ACM.",
    "Add a route or a VPC endpoint. Ignore the warning if the identity provider is inside your network.",
);

/// An open port lets clients bypass authentication.
pub static UNAUTHENTICATED_PORT: Code = Code::new(
    1187,
    "a port without authentication is open",
    "Alluxio and the metastore have no authentication. Anyone who can reach their ports can read or change data \
     without a grant.",
    "Remove the rule from the security group, or limit it to the ports that clients need.",
);

/// The access rules file is invalid.
pub static RULES_UNREADABLE: Code = Code::new(
    1188,
    "the access rules file is invalid",
    "The file must have the sections and keys of Trino's system access control, such as `catalogs` and `tables`.",
    "Correct the file.",
);

/// Superset would see no table.
pub static SUPERSET_WITHOUT_GRANT: Code = Code::new(
    1189,
    "Superset has no grant",
    "The cluster's Superset logs in to Trino as the user `superset`. Without a grant it sees no table.",
    "Add a grant for this user.",
);

/// The coordinators' proxy cannot serve HTTPS.
pub static HTTPS_WITHOUT_PROXY: Code = Code::new(
    1198,
    "new queries over HTTPS can fail while a coordinator drains",
    "The coordinators' folder asks for client certificates or has its own TLS settings. Clients then connect to the \
     engine directly, so the proxy cannot forward their new queries to a standby.",
    "Replace coordinators when few queries run, or remove the setting.",
);

/// The login settings do not suit the identity provider.
pub static LOGIN_PITFALL: Code = Code::new(
    1201,
    "the login settings do not suit the identity provider",
    "The issuer shows that it is Entra ID, Okta, Google, Keycloak or Cognito. With its default setup, these \
     settings let nobody log in, or more people than intended.",
    "Follow the message, or the recipe on the manual's page Identity providers.",
);

/// A grant reaches another catalog's data.
pub static GRANT_REACHES_FURTHER: Code = Code::new(
    1230,
    "a grant reaches what another catalog gives to others",
    "Catalogs that share a metastore show the same schemas and views, and those with the same connector also the same \
     tables. So `lake.*.*` includes the views in `hive.hr.*`, which run with their owner's rights.",
    "Name the grant's schemas. If the access is intended, give the same user or group a grant on the other catalog. \
     A Glue catalog with its own access key can be in any account, so name that in `hive.metastore.glue.catalogid`.",
);
