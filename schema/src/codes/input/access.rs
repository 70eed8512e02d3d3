//! Mistakes in HTTPS, login and access control.

use crate::codes::Code;

/// An input of login or TLS lacks another one.
pub static ACCESS_NEEDS: Code = Code::new(
    1182,
    "a security input needs another input",
    "Trino accepts a login only over HTTPS. Grants mean nothing while everybody can choose a user name. OpenID Connect and \
     TLS between nodes need a DNS name.",
    "Write the input that the message names.",
);

/// Two inputs, or an input and a folder, set the same thing.
pub static SET_TWICE: Code = Code::new(
    1183,
    "two inputs set the same thing",
    "A cluster has one certificate, one kind of login and one set of access rules. They come from an input or from a \
     configuration folder, not from both.",
    "Remove one of the two.",
);

/// A grant names what does not exist.
pub static GRANT_UNKNOWN: Code = Code::new(
    1184,
    "a grant names a group, user or catalog that does not exist",
    "The grant would give nobody any access. User names and group names are case-sensitive.",
    "Correct the name, or add the group, user or catalog.",
);

/// The engine cannot do what a security input asks for.
pub static ENGINE_WITHOUT_SECURITY: Code = Code::new(
    1185,
    "the engine does not support a security input",
    "Login, access control, the query log and TLS between nodes need Trino or Starburst. TLS between nodes does not work \
     with the releases 477 and 478.",
    "Use another release, or remove the input.",
);

/// Coordinators cannot reach a server that the login needs.
pub static ACCESS_UNREACHABLE: Code = Code::new(
    1186,
    "the coordinators cannot reach the login server or ACM",
    "The subnet has no route to the internet. Coordinators ask the login server for tokens, and export a certificate from \
     ACM themselves.",
    "Add a route or a VPC endpoint. Ignore the warning if the login server is inside your network.",
);

/// Something lets clients past the login.
pub static AROUND_THE_LOGIN: Code = Code::new(
    1187,
    "a port without a login is open",
    "Alluxio and the metastore ask nobody to log in. Whoever reaches their ports can see or change data without a grant.",
    "Remove the rule from the security group, or let it name only ports that clients need.",
);

/// A file of rules is none.
pub static RULES_UNREADABLE: Code = Code::new(
    1188,
    "the file is not one of Trino's access rules",
    "The file must be a JSON object with the sections of Trino's system access control, such as `catalogs` and `tables`.",
    "Correct the file.",
);

/// Superset would see no table.
pub static SUPERSET_WITHOUT_GRANT: Code = Code::new(
    1189,
    "Superset has no grant",
    "The cluster's Superset logs in to Trino as the user `superset`. Without a grant it sees no table.",
    "Add a grant for this user.",
);
