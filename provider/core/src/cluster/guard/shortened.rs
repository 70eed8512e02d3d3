//! A copy of an old, shortened bundled template lacks the features that were off, and can have values built in. This
//! refuses the changes that it would ignore.

use starburst_schema::codes::input::VALUE_NOT_TAKEN;
use starburst_schema::{DERIVED, FIELDS};

use super::comparison::{Comparison, Findings};
use crate::cluster::custom_template::shortened_version;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::Stack;
use crate::template::document::mentioned;
use crate::template::expected::Expected;

const REMEDY: &str = "make your edits in the full template, which the provider's command `template` prints";

/// Compares the effect of each changed input with that in the full template.
pub fn check(comparison: &Comparison<'_>, findings: &mut Findings) {
    let Comparison { plan, custom, live, template, ref sent, ref region, .. } = *comparison;
    if custom.and_then(|custom| shortened_version(&custom.summary)).is_none() {
        return;
    }
    let full = crate::template::tree();
    let [used, used_in_full] = [template, full]
        .map(|tree| Vec::from_iter(["Resources", "Conditions"].iter().flat_map(|part| mentioned(&tree[part]))));
    let switches = |tree, stack: &Stack| {
        Expected::over_ref(tree, &live.stack, region).resources() != Expected::over_ref(tree, stack, region).resources()
    };
    for field in FIELDS.iter().filter(|field| plan.touches(field)) {
        let Some((name, value)) = field.parameter.and_then(|one| sent.parameters.get_key_value(one.name)) else {
            continue;
        };
        let mut stack = live.stack.clone();
        let is_changed = stack.parameters.insert(name.clone(), value.clone()).as_ref() != Some(value);
        let derived = DERIVED.iter().filter(|row| row.is_from(field.path));
        stack
            .parameters
            .extend(derived.filter_map(|row| Some((row.name.to_owned(), sent.parameters.get(row.name)?.clone()))));
        let is_built_in = used_in_full.contains(name) && !used.contains(name);
        if is_changed && (is_built_in || switches(full, &stack) && !switches(template, &stack)) {
            let message = Message::new("this copy of the shortened template has the old value built in");
            findings.violations.push(Violation::error(
                &VALUE_NOT_TAKEN,
                Path::from(*field),
                message,
                Message::new(REMEDY),
            ));
        }
    }
    findings
        .not_checked("in this copy of the shortened template, a changed input may not have its full effect", REMEDY);
}
