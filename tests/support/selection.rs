//! Tests of many similar cases try a fixed part of them, unless `STARBURST_CHECKS=all` asks for each.

/// Set this variable to `all` to run every case and check.
pub const CHECKS: &str = "STARBURST_CHECKS";
/// Odd, so that both members of alternating pairs are tried.
const STEP: usize = 5;

/// Returns whether this run is to leave nothing out.
pub fn wants_all() -> bool {
    std::env::var_os(CHECKS).is_some_and(|wanted| wanted == "all")
}

/// Returns how many of this number of random cases this run tries.
pub fn selected_count(all: usize) -> usize {
    selected(0..all).count()
}

/// Returns the cases that this run tries.
pub fn selected<T>(cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    cases.into_iter().step_by(if wants_all() { 1 } else { STEP })
}
