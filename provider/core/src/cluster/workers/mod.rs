//! Manages the worker count.
//!
//! | topic | module |
//! | --- | --- |
//! | Ownership and configuration | `owner`, `schedule` |
//! | The live count and the reason for it | `live`, `last_change` |
//! | Values sent in an update | `live`, `batches`, `capacity` |
//! | Sizes set or restored after an update | `after_update` |
//! | Keeping healthy workers in a failed upgrade | `rollback` |
//! | Drift detection | `drift` |
//! | Messages for users | `notes` |

pub(super) mod after_update;
pub(super) mod batches;
pub(super) mod capacity;
pub(super) mod drift;
pub(super) mod last_change;
pub(super) mod live;
pub(super) mod notes;
pub(super) mod owner;
pub(super) mod rollback;
pub(super) mod schedule;
