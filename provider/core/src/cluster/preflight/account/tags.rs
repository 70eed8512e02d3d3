//! Checks the cluster's tags combined with the provider's default tags.

use std::collections::{BTreeMap, BTreeSet};

use starburst_schema::codes::input::TAG_NOT_ALLOWED;
use starburst_schema::fields::stack;

use crate::cluster::api::Settings;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::validate::{Violations, rejected_tags, too_many};
use crate::failure::Message;
use crate::path::Path;

/// Applies the strictest tag rules of the services that receive the tags. Reports only problems that the default
/// tags introduce; validation has already reported those of the cluster's own.
pub fn of_services(settings: &Settings, inputs: &Inputs, found: &mut Violations) {
    let own = inputs.value(&stack::TAGS).exposed();
    let own: BTreeMap<&str, &str> =
        own.as_map().into_iter().flatten().filter_map(|(key, value)| Some((key.as_str(), value.as_text()?))).collect();
    let reported = rejected_tags(own.iter().map(|(key, value)| (*key, *value)));
    let default = settings.default_tags.iter().map(|(key, value)| (key.as_str(), value.as_str()));
    let all: BTreeMap<&str, &str> = default.chain(own.clone()).collect();
    for (key, message) in rejected_tags(all.into_iter()).into_iter().filter(|one| !reported.contains(one)) {
        let message =
            Message::new(format!("with the default tags of the provider, the tag `{key}` is refused: {message}"));
        let instead = Message::new("use the same spelling of the key in both places, or leave one out");
        found.error_at(&TAG_NOT_ALLOWED, Path::from(&stack::TAGS), message, instead);
    }
}

/// Rejects more tags than a stack allows.
pub fn count(settings: &Settings, inputs: &Inputs, found: &mut Violations) {
    let own = inputs.value(&stack::TAGS);
    let own = own.exposed();
    let keys = own.as_map().into_iter().flat_map(|tags| tags.keys());
    let all: BTreeSet<&String> = keys.chain(settings.default_tags.keys()).collect();
    too_many(all.len(), ", with the default tags of the provider", found);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tag_limit_counts_merged_default_tags() {
        let tags = |from: usize, to: usize| (from..to).map(|n| (format!("k{n}"), "v".to_owned()));
        let settings = Settings { default_tags: tags(0, 30).collect(), ..Settings::default() };
        for (own, refused) in [(0..25, false), (10..45, false), (20..46, true), (30..55, true)] {
            let own: serde_json::Map<_, _> = tags(own.start, own.end).map(|(key, value)| (key, value.into())).collect();
            let inputs = Inputs::from(&serde_json::json!({ "stack": { "tags": own } }));
            let mut found = Violations::default();
            count(&settings, &inputs, &mut found);
            assert_eq!(!found.into_sorted().is_empty(), refused, "{inputs:?}");
        }
    }

    #[test]
    fn default_tag_case_conflict_is_reported_once() {
        let default_tags = [("Environment".to_owned(), "dev".to_owned())].into();
        let settings = Settings { default_tags, ..Settings::default() };
        for (own, count) in [("Environment", 0), ("environment", 1), ("team", 0)] {
            let inputs = Inputs::from(&serde_json::json!({ "stack": { "tags": { own: "dev" } } }));
            let mut found = Violations::default();
            of_services(&settings, &inputs, &mut found);
            assert_eq!(found.into_sorted().len(), count, "{own}");
        }
    }
}
