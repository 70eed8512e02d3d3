//! Codes for inputs with which answers could be wrong.

use crate::codes::Code;

/// The plugin would have to choose something weaker than its default.
pub static CHOICE_NEEDED: Code = Code::new(
    1226,
    "the cache mode or the release must be named",
    "The provider does not choose the cache mode `cluster` or an older release by itself. So a cluster needs \
     `alluxio.mode` if `tiered` is not known to work with its engine. It needs `presto.version` or `presto.release` if \
     its mirror is not known to have the default release.",
    "Set the input that the message names, or fill the mirror again.",
);

/// Queries would give wrong results, and nodes cannot prevent it.
pub static WRONG_ANSWERS: Code = Code::new(
    1227,
    "queries would give wrong results",
    "The preview refuses settings with which the engine returns deleted or outdated rows, writes rows twice, or uses \
     another catalog's credentials, unless nodes can prevent that.",
    "Follow the message.",
);

/// A guard is newly disabled.
pub static GUARD_DISABLED: Code = Code::new(
    1228,
    "a guard is disabled",
    "Each guard prevents a wrong result or a loss of data. The warning appears when you add it to \
     `presto.disabledGuards`, and says what can then go wrong.",
    "Remove the entry, unless nodes cannot add this guard to your engine.",
);
