//! Fuzzy matching for "did you mean" suggestions.

use strsim::osa_distance;

/// The search takes time in proportion to the length, and no name is longer.
const MAX_BYTES: usize = 255;

/// Returns the candidate closest to `written`, or `None` if none is close enough.
#[must_use]
pub fn nearest<'a>(written: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    if written.len() > MAX_BYTES {
        return None;
    }
    let plain = normalized(written);
    let max_distance = plain.chars().count().max(3) / 3;
    candidates
        .into_iter()
        .map(|candidate| (osa_distance(&plain, &normalized(candidate)), candidate))
        .filter(|(steps, _)| *steps <= max_distance)
        .min_by_key(|(steps, _)| *steps)
        .map(|(_, candidate)| candidate)
}

/// Returns whether two strings differ by at most one typo.
#[must_use]
pub fn is_one_typo(written: &str, candidate: &str) -> bool {
    osa_distance(&normalized(written), &normalized(candidate)) <= 1
}

/// Lowercases and strips separators, so that the naming style does not affect the distance.
fn normalized(text: &str) -> String {
    text.chars().filter(|c| !matches!(c, '_' | '-' | ' ')).flat_map(char::to_lowercase).collect()
}

#[cfg(test)]
mod tests {
    use super::nearest;

    #[test]
    fn matches_case_changes_typos_and_transpositions() {
        let names = ["workerCount", "workerScaling", "keyName"];
        assert_eq!(nearest("worker_count", names), Some("workerCount"));
        assert_eq!(nearest("workersCount", names), Some("workerCount"));
        assert_eq!(nearest("kyeName", names), Some("keyName"));
        assert_eq!(nearest("colour", names), None);
        assert_eq!(nearest("", names), None);
    }
}
