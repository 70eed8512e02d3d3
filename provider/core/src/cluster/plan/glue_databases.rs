//! An empty list of Glue databases counts as unset, so a filter without a match looks like a revocation.

use starburst_schema::codes::input::ALL_DATABASES;
use starburst_schema::fields::hive_metastore::GLUE_DATABASES;

use crate::cluster::inputs::effective::Inputs;
use crate::failure::{Message, Violation};
use crate::path::Path;

/// Warns if an update removes the last database from the list.
pub fn warning(before: &Inputs, after: &Inputs) -> Option<Violation> {
    let has_list = |inputs: &Inputs| !inputs.is_absent(&GLUE_DATABASES) && !inputs.is_empty_list(&GLUE_DATABASES);
    (has_list(before) && !has_list(after)).then(|| {
        let message = Message::new("without a database in this list, the nodes may use all Glue databases");
        let instead = Message::new("keep a database, unless this is intended");
        Violation::warning(&ALL_DATABASES, Path::from(&GLUE_DATABASES), message, instead)
    })
}
