//! Codes about blue/green updates.

use crate::codes::Code;

/// A check could change something.
pub static CHECK_NOT_READ_ONLY: Code = Code::new(
    1206,
    "a check is not a read-only query",
    "Checks run before the update is final, against production data. So they may only read, and cannot call table \
     functions, which pass any text to a database.",
    "Write each check as one query.",
);

/// The checks will not run, or cannot pass.
pub static CHECKS_NOT_USABLE: Code = Code::new(
    1207,
    "the checks cannot run",
    "Checks run only in a blue/green update. They need a worker, and the user `starburst-node` must be able to \
     log in and read their tables. An unchecked switch can replace working nodes with ones that fail every query.",
    "Change the input that the message names, or try the change on another cluster first.",
);

/// A change causes an outage although the strategy is blue/green.
pub static NOT_BLUE_GREEN: Code = Code::new(
    1208,
    "this change cannot be a blue/green update",
    "Old and new nodes share the URL, the ports, the IAM roles and the metastore. A change of these \
     replaces the nodes with an outage. So does the cache mode `cluster`.",
    "Apply that change at a quiet time, and the others separately.",
);

/// Another template has no second set of slots.
pub static NO_CUSTOM_TEMPLATE: Code = Code::new(
    1209,
    "a cluster cannot switch to a custom template after a blue/green update",
    "That template would replace both groups at once, and could delete the interface that has the cluster's address.",
    "Keep the template, or create a new cluster.",
);
