//! Parses YAML as CloudFormation does: version 1.1, the last duplicate key wins, and no aliases. It shares no parser
//! with the plugin, so that tests reveal where the two disagree.
//!
//! Sources: the user guide, "CloudFormation template format"; ASFHyP3/hyp3#2061 (`YES` becomes `true`);
//! DataDog/cloudformation-template#109 (account ids become octal numbers).

use std::sync::LazyLock;

use libyaml_safer::{Encoding, EventData, Parser, ScalarStyle};
use regex::Regex;
use serde_json::{Map, Value, json};

/// Decimal, octal, hexadecimal, binary and base-60 integers.
static INTEGER: LazyLock<Option<Regex>> = LazyLock::new(|| {
    let kinds = "(0|[1-9][0-9_]*)|0([0-7_]+)|0x([0-9a-fA-F_]+)|0b([01_]+)|([1-9][0-9_]*(?::[0-5]?[0-9])+)";
    Regex::new(&format!("^([-+]?)(?:{kinds})$")).ok()
});
static FLOAT: LazyLock<Option<Regex>> = LazyLock::new(|| {
    let mantissa = r"(?:[0-9][0-9_]*\.[0-9_]*|\.[0-9][0-9_]*)";
    Regex::new(&format!("^[-+]?(?:{mantissa}(?:[eE][-+]?[0-9]+)?|[0-9][0-9_]*[eE][-+]?[0-9]+)$")).ok()
});

/// Parses YAML into a tree and expands short tags. The error is the API's message.
pub fn tree(text: &str) -> Result<Value, String> {
    let mut bytes = text.as_bytes();
    let mut parser = Parser::new();
    parser.set_encoding(Encoding::Utf8);
    parser.set_input(&mut bytes);
    loop {
        match next(&mut parser)? {
            EventData::StreamStart { .. } | EventData::DocumentStart { .. } => {}
            EventData::StreamEnd | EventData::DocumentEnd { .. } => return Ok(Value::Null),
            event => return node(&mut parser, event),
        }
    }
}

type Source<'s, 't> = Parser<&'s mut &'t [u8]>;

fn next(parser: &mut Source<'_, '_>) -> Result<EventData, String> {
    match parser.parse() {
        Ok(event) => Ok(event.data),
        Err(_) => Err("Template format error: YAML not well-formed.".to_owned()),
    }
}

fn node(parser: &mut Source<'_, '_>, event: EventData) -> Result<Value, String> {
    let (tag, value) = match event {
        EventData::Scalar { tag, value, style, .. } => {
            let plain = style == ScalarStyle::Plain && tag.is_none();
            (tag, if plain { scalar(&value) } else { value.into() })
        }
        EventData::SequenceStart { tag, .. } => {
            let mut items = Vec::new();
            loop {
                match next(parser)? {
                    EventData::SequenceEnd => break,
                    event => items.push(node(parser, event)?),
                }
            }
            (tag, items.into())
        }
        EventData::MappingStart { tag, .. } => {
            let mut map = Map::new();
            loop {
                let key = match next(parser)? {
                    EventData::MappingEnd => break,
                    event => super::intrinsics::text(&node(parser, event)?),
                };
                let event = next(parser)?;
                map.insert(key, node(parser, event)?);
            }
            (tag, map.into())
        }
        EventData::Alias { .. } => {
            return Err("Template error: YAML aliases are not allowed in CloudFormation templates".to_owned());
        }
        _ => return Err("Template format error: YAML not well-formed.".to_owned()),
    };
    Ok(match tag.as_deref().and_then(|tag| tag.strip_prefix('!')) {
        None => value,
        Some(name @ ("Ref" | "Condition")) => json!({ name: value }),
        Some("GetAtt") => match value.as_str().and_then(|text| text.split_once('.')) {
            Some((id, attribute)) => json!({ "Fn::GetAtt": [id, attribute] }),
            None => json!({ "Fn::GetAtt": value }),
        },
        Some(name) => json!({ format!("Fn::{name}"): value }),
    })
}

fn scalar(text: &str) -> Value {
    match text.to_ascii_lowercase().as_str() {
        "" | "~" | "null" => Value::Null,
        "yes" | "true" | "on" => true.into(),
        "no" | "false" | "off" => false.into(),
        _ => integer(text).or_else(|| float(text)).unwrap_or_else(|| text.into()),
    }
}

fn integer(text: &str) -> Option<Value> {
    let found = INTEGER.as_ref()?.captures(text)?;
    let digits = |group: usize| found.get(group).map(|digits| digits.as_str().replace('_', ""));
    let based = |group: usize, base: u32| i64::from_str_radix(&digits(group)?, base).ok();
    let sixties = |digits: String| {
        digits.split(':').try_fold(0_i64, |sum, part| sum.checked_mul(60)?.checked_add(part.parse().ok()?))
    };
    let number = based(2, 10).or_else(|| based(3, 8)).or_else(|| based(4, 16)).or_else(|| based(5, 2));
    let number = number.or_else(|| digits(6).and_then(sixties))?;
    Some(if &found[1] == "-" { -number } else { number }.into())
}

fn float(text: &str) -> Option<Value> {
    let number = FLOAT.as_ref()?.is_match(text).then(|| text.replace('_', "").parse::<f64>().ok())??;
    Some(number.into())
}

#[cfg(test)]
mod tests {
    use super::tree;
    use serde_json::json;

    #[test]
    fn plain_scalars_follow_yaml_1_1() {
        let text = "[yes, 'yes', Off, y, 012345670123, 033677994240, 22:22, 0x10, 1_0, 1.50, 2012-10-17, 1.2.3, ~]";
        let read = json!([
            true,
            "yes",
            false,
            "y",
            1_402_433_619,
            "033677994240",
            1342,
            16,
            10,
            1.5,
            "2012-10-17",
            "1.2.3",
            null
        ]);
        assert_eq!(tree(text), Ok(read));
    }

    #[test]
    fn last_duplicate_key_wins_and_aliases_fail() {
        assert_eq!(tree("A: 1\nA: !GetAtt B.C.D\n"), Ok(json!({ "A": { "Fn::GetAtt": ["B", "C.D"] } })));
        assert!(tree("A: &a 1\nB: *a\n").unwrap_err().contains("aliases are not allowed"));
    }
}
