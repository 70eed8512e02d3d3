//! Reads a Query body into a tree: `Tags.member.1.Key=a` becomes `{"Tags": [{"Key": "a"}]}`.

use serde_json::{Map, Value};

/// Returns the tree of a form-encoded body. An empty value of a list's name is an empty list.
#[must_use]
pub fn parse(body: &[u8]) -> Value {
    let mut root = Value::Object(Map::new());
    let mut pairs: Vec<_> = form_urlencoded::parse(body).collect();
    // The SDK for Go sorts names as strings, so member 10 comes before member 2.
    pairs.sort_by_cached_key(|(key, _)| key.split('.').filter_map(|part| part.parse().ok()).collect::<Vec<usize>>());
    for (key, value) in pairs {
        let parts: Vec<&str> = key.split('.').filter(|p| *p != "member").collect();
        insert(&mut root, &parts, &value);
    }
    root
}

fn insert(at: &mut Value, path: &[&str], value: &str) {
    let Some((first, rest)) = path.split_first() else {
        *at = Value::String(value.to_owned());
        return;
    };
    if let Ok(index) = first.parse::<usize>() {
        if !at.is_array() {
            *at = Value::Array(Vec::new());
        }
        let Some(list) = at.as_array_mut() else { return };
        // A gap in the numbering is not an entry; no list of AWS is longer than this.
        let index = index.saturating_sub(1).min(list.len()).min(10_000);
        if index == list.len() {
            list.push(Value::Null);
        }
        if let Some(slot) = list.get_mut(index) {
            insert(slot, rest, value);
        }
        return;
    }
    if !at.is_object() {
        *at = Value::Object(Map::new());
    }
    if let Some(map) = at.as_object_mut() {
        insert(map.entry((*first).to_owned()).or_insert(Value::Null), rest, value);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn members_may_come_in_any_order() {
        assert_eq!(parse(b"A.member.3=c&A.member.1=a&A.member.2=b"), json!({ "A": ["a", "b", "c"] }));
    }

    #[test]
    fn parses_lists_and_structures() {
        let tree =
            parse(b"Action=X&Tags.member.1.Key=a&Tags.member.1.Value=b&Tags.member.2.Key=c&Filter.1.Value.1=v&Empty=");
        assert_eq!(
            tree,
            json!({
                "Action": "X", "Tags": [{ "Key": "a", "Value": "b" }, { "Key": "c" }],
                "Filter": [{ "Value": ["v"] }], "Empty": ""
            })
        );
    }
}
