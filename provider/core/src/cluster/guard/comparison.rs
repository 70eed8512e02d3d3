//! What the checks of an update's request compare, and what they find.

use serde_json::Value as Json;
use starburst_schema::codes::input::NOT_CHECKED;

use crate::cluster::api::{Notes, Plan, Prior, Roll};
use crate::cluster::custom_template::CustomTemplate;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::observe::live_stack::LiveStack;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::Stack;
use crate::template::impact::Impact;

/// An update, and what its request does to the live stack.
pub(super) struct Comparison<'a> {
    pub prior: &'a Prior,
    pub inputs: &'a Inputs,
    pub plan: &'a Plan,
    pub custom: Option<&'a CustomTemplate>,
    pub live: &'a LiveStack,
    /// The template of the request.
    pub template: &'a Json,
    /// The stack with the parameters of the request.
    pub sent: Stack,
    pub region: String,
    pub impact: Impact,
}

/// What the comparison adds to the plan.
#[derive(Default)]
pub struct Findings {
    pub notes: Notes,
    pub violations: Vec<Violation>,
    /// Rolling updates that revert an outside change.
    pub rolls: Vec<Roll>,
    /// The names of all groups whose nodes the request replaces.
    pub replaced_groups: Vec<String>,
}

impl Findings {
    pub fn add_to(self, plan: &mut Plan) {
        plan.notes.append(self.notes);
        plan.violations.extend(self.violations);
        plan.repair_rolls.extend(self.rolls);
    }

    pub(super) fn not_checked(&mut self, what: impl Into<String>, instead: impl Into<String>) {
        self.violations.push(Violation::warning(&NOT_CHECKED, Path::root(), Message::new(what), Message::new(instead)));
    }
}
