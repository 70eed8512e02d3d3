//! Inputs to normal form and violations, without any IO.

use super::api::{CheckRequest, Checked};
use super::inputs::effective::Inputs;
use super::inputs::equality::keep_spelling;
use super::inputs::marks;
use super::validate::{self, View, Violations};

/// Checks what a user wrote. A rule that meets an unknown value says nothing; everything else is told at once.
#[must_use]
pub fn check(request: &CheckRequest<'_>) -> Checked {
    let mut found = Violations::default();
    let mut inputs = Inputs::from(validate::normalise(request.requester.client, request.inputs, &mut found));
    if let Some(prior) = request.prior {
        // Terraform's state has what the user wrote, also where AWS takes only another spelling.
        keep_spelling(&validate::normalise(request.requester.client, prior, &mut Violations::default()), &mut inputs);
    }
    validate::settle_name(&mut inputs, request.prior, request.naming, &mut found);
    let view = View::new(&inputs, request.prior, found.paths());
    validate::run(&view, &mut found);
    let violations = marks::hidden(&inputs, found.into_sorted());
    Checked { inputs, violations }
}
