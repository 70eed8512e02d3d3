//! Which differences in the size of the worker group are drift. Calls nothing.

use starburst_schema::Field;
use starburst_schema::fields::ec2;

use super::owner::Owner;
use super::schedule;
use crate::cluster::inputs::effective::Inputs;
use crate::ports::Sizes;

/// Returns the sizes that the group should have: the template's, and the `live` ones where others decide them.
#[must_use]
pub fn allowed(inputs: &Inputs, template: Sizes, live: Sizes) -> Sizes {
    match Owner::of(inputs) {
        Owner::Program => template,
        Owner::Operators => live,
        Owner::Queries(range) => {
            let is_scheduled = live.min == range.least || schedule::floors(inputs).contains(&live.min);
            Sizes { min: if is_scheduled { live.min } else { template.min }, max: template.max, ..live }
        }
    }
}

/// Returns whether the parameter of a field holds what an update sent because scaling or operators had set it.
#[must_use]
pub fn is_kept_size(inputs: &Inputs, field: &Field) -> bool {
    field.path == ec2::WORKER_COUNT.path && Owner::of(inputs) != Owner::Program && !inputs.is_absent(field)
}
