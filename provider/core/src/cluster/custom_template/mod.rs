//! A template of the user's in place of the bundled one: what it declares is read from AWS, inputs reach its parameters by
//! name, and what it does to nodes is read from its update policies.
//!
//! `source` where it comes from · `reading` the calls · `names` an input's parameter · `values` its text in the template's
//! own spelling · `thrift` a metastore's address in one parameter · `mapping` all parameters of a request · `rules` what is refused ·
//! `report` a template for people at a terminal · `policies` what a change does to groups · `exchange` what another template does to resources ·
//! `outputs` which outputs may be shown · `preview_notes` what a preview says · `table` the mapping in words · `adoption` a running stack as inputs.

mod adoption;
mod exchange;
mod mapping;
mod names;
mod outputs;
mod policies;
mod preview_notes;
mod reading;
mod report;
mod rules;
mod secret_parameters;
mod source;
mod summary;
mod table;
mod thrift;
mod values;

pub use adoption::{adopted, is_a_cluster, refreshed, repeats_import};
pub use exchange::{Before, exchanged, retyped};
pub use mapping::{Filler, Given, Mapped, Row, computable, map};
pub use names::{alias, known_names};
pub use outputs::{look_at_outputs, shown_outputs_of};
pub use policies::{SCALING, on_change};
pub use preview_notes::{is_exchanged, preview_notes};
pub use reading::{CustomTemplate, read, url_of};
pub use report::report;
pub use rules::violations;
pub use source::{Source, digest, is_as_imported, policy_digest, source};
pub use summary::summary_of;
pub use table::lines;
