//! SB4…: an operation of the stack was started and failed.

use super::Code;

/// The stack failed and AWS restored the previous state.
pub static ROLLED_BACK: Code = Code::new(
    4001,
    "the operation failed and was rolled back",
    "A resource of the stack failed, and CloudFormation restored the previous state.",
    "Correct the input that the message names, and run the same command again.",
);

/// A rollback failed.
pub static ROLLBACK_FAILED: Code = Code::new(
    4002,
    "the operation failed, and so did its rollback",
    "CloudFormation could not restore the previous state of a resource.",
    "Fix the cause that the message names, and run the same command again: the provider then continues the rollback \
     first. If a resource cannot be fixed, skip or delete it with the command in the message.",
);

/// A delete failed.
pub static DELETE_FAILED: Code = Code::new(
    4003,
    "the stack could not be deleted",
    "Some resources of the stack could not be deleted. The others are gone.",
    "Remove what blocks the deletion, and run the same command again. Or retain the resources: they then exist without \
     a stack.",
);

/// An operation failed and the stack was left as it was at that moment.
pub static PAUSED: Code = Code::new(
    4004,
    "the operation failed and the stack was left as it is",
    "A resource failed, and rollback is off for the stack.",
    "Correct the input that the message names, and run the same command again. If the message names `terraform \
     untaint`, run that first, or Terraform replaces the cluster. You can also roll the stack back with the command \
     in the message.",
);

/// The stack can only be deleted.
pub static DEAD: Code = Code::new(
    4005,
    "the stack can only be deleted",
    "The creation or the deletion of the stack failed. CloudFormation now accepts only a delete.",
    "Replace the resource, or delete the stack with the command in the message.",
);

/// The stack's status needs manual intervention.
pub static STUCK: Code = Code::new(
    4006,
    "the stack needs manual intervention",
    "CloudFormation reports a status from which the provider cannot continue safely.",
    "Inspect the stack with the command in the message, and decide what to do.",
);

/// The coordinators refused a certificate, a password or rules.
pub static ACCESS_NOT_APPLIED: Code = Code::new(
    4007,
    "the coordinators did not apply an access setting",
    "The stack was updated, but a certificate, password or rules file is invalid, or the coordinators could not read \
     it. They keep the last good value of that input, or deny all tables if they had no rules before. Every update \
     fails until the problem is solved, and a replacement is refused.",
    "Correct the secret or the input that the message names. Coordinators pick up a corrected secret automatically.",
);

/// The coordinators could not load a configured catalog.
pub static CATALOG_REFUSED: Code = Code::new(
    4008,
    "the coordinators refused a catalog",
    "The stack was updated, but Trino rejected a catalog's properties, or the nodes could not read its secret. If the \
     catalog is pending, a statement that changes it has failed, and the coordinator retries it. All other catalogs \
     work. Every update fails until the problem is solved.",
    "Correct the catalog or its secret. If nodes read the secret only when they boot, also change \
     `stack.secretsRefresh`.",
);

/// The groups of another generation still exist.
pub static GROUPS_LEFT: Code = Code::new(
    4009,
    "a blue/green update has not finished",
    "Two sets of nodes are running. The old set serves until the new coordinator is ready, and is deleted after its \
     last query. After a rollback, the new set is deleted.",
    "Run the update again to keep waiting. If the new nodes cannot become ready, correct the inputs and \
     apply them with `ec2.rollingUpdate.strategy` = `rolling`, which repairs these nodes while the old ones serve.",
);

/// Drift is still there.
pub static NOT_REPAIRED: Code = Code::new(
    4010,
    "drift has not been repaired",
    "A resource was changed or deleted after the last refresh, or the repair did not finish. An apply never recreates \
     a resource or replaces nodes unless its preview said so.",
    "Refresh, read the new preview, and apply again. With `stack.driftDetection` = `off`, an update skips the repair.",
);

/// A deleted resource stops the repair of drift.
pub static RESOURCE_LOST: Code = Code::new(
    4011,
    "a deleted resource cannot be recreated",
    "A volume, a network interface or a generated secret of the stack was deleted. A new one would be empty, or have \
     another address or value. Until that is solved, CloudFormation repairs no drift, and every apply fails, \
     except one that removes the resource or prepares a destroy.",
    "Follow the steps in the message. Drift in the manual lists them for each resource. To apply the rest of your \
     program meanwhile, set `stack.driftDetection` to `off`.",
);

/// All codes of this file, ascending.
pub static CODES: &[&Code] = &[
    &ROLLED_BACK,
    &ROLLBACK_FAILED,
    &DELETE_FAILED,
    &PAUSED,
    &DEAD,
    &STUCK,
    &ACCESS_NOT_APPLIED,
    &CATALOG_REFUSED,
    &GROUPS_LEFT,
    &NOT_REPAIRED,
    &RESOURCE_LOST,
];
