//! Parses YAML 1.1 as CloudFormation does: `yes` is a boolean, `0644` is octal, and the last duplicate key wins. Short
//! tags such as `!Ref` are expanded.
//!
//! Sources: AWS CloudFormation user guide, "CloudFormation template format" and the intrinsic function reference; the
//! types `bool` and `int` at yaml.org/type.

use std::borrow::Cow;

use saphyr_parser::{Event, Parser, ScalarStyle, StrInput, Tag};
use serde_json::{Map, Value as Json, json};

/// Maximum nesting depth. Deeper templates are slow to parse, and AWS rejects them. Real ones have about 20 levels.
const MAX_DEPTH: usize = 100;

/// A place that CloudFormation parses differently than its author probably expects.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ParseWarning {
    /// A duplicate key in a mapping.
    DuplicateKey {
        /// The key.
        key: String,
        /// The line of the occurrence that wins.
        line: usize,
    },
    /// Digits that parse as a different number, such as an account ID with a leading zero.
    MisreadNumber {
        /// The digits as written.
        written: String,
        /// The parsed number.
        read: String,
        /// The line number.
        line: usize,
    },
}

/// Parses the first YAML document.
///
/// # Errors
/// The syntax error, with its line number.
pub fn read(text: &str) -> Result<(Json, Vec<ParseWarning>), String> {
    let mut reader = Reader { parser: Parser::new_from_str(text), surprises: Vec::new(), depth: 0 };
    let tree = loop {
        match reader.next()? {
            (Event::StreamStart | Event::DocumentStart(_) | Event::Nothing, _) => {}
            (Event::StreamEnd | Event::DocumentEnd, _) => break Json::Null,
            (event, line) => break reader.node(event, line)?,
        }
    };
    Ok((tree, reader.surprises))
}

struct Reader<'t> {
    parser: Parser<'t, StrInput<'t>>,
    surprises: Vec<ParseWarning>,
    depth: usize,
}

impl<'t> Reader<'t> {
    /// Returns the next event and its line.
    fn next(&mut self) -> Result<(Event<'t>, usize), String> {
        match self.parser.next_event() {
            Some(Ok((event, span))) => Ok((event, span.start.line())),
            // The parser looks ahead, and has a limit of its own.
            Some(Err(error)) if error.info().contains("recursion limit") => Err(too_deep(error.marker().line())),
            Some(Err(error)) => Err(format!("{} at line {}", error.info(), error.marker().line())),
            None => Ok((Event::StreamEnd, 0)),
        }
    }

    fn node(&mut self, event: Event<'t>, line: usize) -> Result<Json, String> {
        let (tag, value) = match event {
            Event::Scalar(text, style, _, tag) => {
                let is_plain = style == ScalarStyle::Plain && tag.is_none();
                let value = if is_plain { self.plain(&text, line) } else { Json::from(text) };
                (tag, value)
            }
            Event::SequenceStart(_, tag) => (tag, self.deeper(line, Self::sequence)?),
            Event::MappingStart(_, tag) => (tag, self.deeper(line, Self::mapping)?),
            Event::Alias(_) => return Err(format!("CloudFormation does not support the YAML alias at line {line}")),
            _ => return Err(format!("line {line} ends too early")),
        };
        Ok(tagged(tag.as_ref(), value))
    }

    fn deeper(&mut self, line: usize, read: fn(&mut Self) -> Result<Json, String>) -> Result<Json, String> {
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            return Err(too_deep(line));
        }
        let value = read(self)?;
        self.depth -= 1;
        Ok(value)
    }

    fn sequence(&mut self) -> Result<Json, String> {
        let mut items = Vec::new();
        loop {
            match self.next()? {
                (Event::SequenceEnd, _) => return Ok(items.into()),
                (event, line) => items.push(self.node(event, line)?),
            }
        }
    }

    fn mapping(&mut self) -> Result<Json, String> {
        let mut entries = Map::new();
        loop {
            let (key, line) = match self.next()? {
                (Event::MappingEnd, _) => return Ok(entries.into()),
                (event, line) => (self.node(event, line)?, line),
            };
            let key = key.as_str().map_or_else(|| key.to_string(), str::to_owned);
            let (event, at) = self.next()?;
            let value = self.node(event, at)?;
            if entries.insert(key.clone(), value).is_some() {
                self.surprises.push(ParseWarning::DuplicateKey { key, line });
            }
        }
    }

    /// Parses an unquoted scalar.
    fn plain(&mut self, text: &str, line: usize) -> Json {
        match text {
            "" | "~" | "null" | "Null" | "NULL" => return Json::Null,
            "yes" | "Yes" | "YES" | "true" | "True" | "TRUE" | "on" | "On" | "ON" => return true.into(),
            "no" | "No" | "NO" | "false" | "False" | "FALSE" | "off" | "Off" | "OFF" => return false.into(),
            _ => {}
        }
        let Some(number) = parse_integer(text) else {
            return parse_float(text).map_or_else(|| text.into(), Json::from);
        };
        let read = number.to_string();
        if read != text && text.bytes().all(|byte| byte.is_ascii_digit() || byte == b':') {
            self.surprises.push(ParseWarning::MisreadNumber { written: text.to_owned(), read, line });
        }
        number.into()
    }
}

fn too_deep(line: usize) -> String {
    format!("it is nested more than {MAX_DEPTH} levels deep at line {line}")
}

/// Parses a YAML 1.1 integer: decimal, `0b1`, `0x1f`, octal with a leading zero, or base 60 as in `12:30`.
fn parse_integer(text: &str) -> Option<i64> {
    let (sign, digits) = match text.as_bytes().first()? {
        b'-' => (-1, &text[1..]),
        b'+' => (1, &text[1..]),
        _ => (1, text),
    };
    if !digits.starts_with(|first: char| first.is_ascii_digit()) {
        return None;
    }
    let digits = digits.replace('_', "");
    let number = if let Some(binary) = digits.strip_prefix("0b") {
        i64::from_str_radix(binary, 2).ok()?
    } else if let Some(hex) = digits.strip_prefix("0x") {
        i64::from_str_radix(hex, 16).ok()?
    } else if digits.len() > 1 && digits.starts_with('0') {
        i64::from_str_radix(&digits, 8).ok()?
    } else if let Some((first, rest)) = digits.split_once(':') {
        rest.split(':').try_fold(first.parse::<i64>().ok()?, |sum, part| {
            let part = part.parse::<i64>().ok().filter(|part| *part < 60)?;
            sum.checked_mul(60)?.checked_add(part)
        })?
    } else {
        digits.parse().ok()?
    };
    Some(sign * number)
}

/// Parses a number with a decimal point or an exponent.
fn parse_float(text: &str) -> Option<f64> {
    let is_number = text.bytes().all(|byte| byte.is_ascii_digit() || b"+-._eE".contains(&byte))
        && text.contains(['.', 'e', 'E'])
        && text.contains(|letter: char| letter.is_ascii_digit())
        && !text.starts_with('_');
    text.replace('_', "").parse().ok().filter(|number: &f64| is_number && number.is_finite())
}

/// Expands a short tag. Standard YAML tags are ignored, because they make no difference to AWS.
fn tagged(tag: Option<&Cow<'_, Tag>>, value: Json) -> Json {
    let Some(name) = tag.filter(|tag| tag.handle == "!").map(|tag| tag.suffix.as_str()) else { return value };
    let key = match name {
        "Ref" | "Condition" => name.to_owned(),
        _ => format!("Fn::{name}"),
    };
    let value = match (name, &value) {
        // The only tag whose argument is split.
        ("GetAtt", Json::String(text)) => text.splitn(2, '.').map(Json::from).collect(),
        _ => value,
    };
    json!({ key: value })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tree(text: &str) -> Json {
        read(text).map(|(tree, _)| tree).unwrap_or_default()
    }

    #[test]
    fn short_tags_are_written_out() {
        let text = "P: !Ref B\nQ: !GetAtt C.D.E\nR: !If [X, !Sub '${B}', 3]\nS: !!str 012\nT: !GetAtt [C, D]\n";
        let expected = json!({ "P": { "Ref": "B" }, "Q": { "Fn::GetAtt": ["C", "D.E"] },
            "R": { "Fn::If": ["X", { "Fn::Sub": "${B}" }, 3] }, "S": "012", "T": { "Fn::GetAtt": ["C", "D"] } });
        assert_eq!(tree(text), expected);
    }

    #[test]
    fn plain_scalars_follow_yaml_1_1() {
        let rows = [
            ("yes", json!(true)),
            ("OFF", json!(false)),
            ("y", json!("y")),
            ("'no'", json!("no")),
            ("~", json!(null)),
            ("42", json!(42)),
            ("-7", json!(-7)),
            ("1_000", json!(1000)),
            ("0x1F", json!(31)),
            ("012345670123", json!(1_402_433_619)),
            ("033677994240", json!("033677994240")),
            ("22:22", json!(1342)),
            ("1.5", json!(1.5)),
            ("1e3", json!(1000.0)),
            ("2012-10-17", json!("2012-10-17")),
            ("10.0.0.0/16", json!("10.0.0.0/16")),
            ("1.2.3", json!("1.2.3")),
            ("10:99", json!("10:99")),
            ("-", json!([null])),
            (".", json!(".")),
        ];
        for (text, value) in rows {
            assert_eq!(tree(text), value, "{text}");
        }
    }

    #[test]
    fn warns_of_duplicate_keys_and_misread_numbers() {
        let text = "A:\n  Type: T\n  Type: !Ref U\n  12: {}\nB: 012345670123\nC: 0x10\n";
        let Ok((tree, surprises)) = read(text) else { panic!("it is YAML") };
        assert_eq!(tree["A"], json!({ "Type": { "Ref": "U" }, "12": {} }));
        let number = ParseWarning::MisreadNumber { written: "012345670123".into(), read: "1402433619".into(), line: 5 };
        assert_eq!(surprises, [ParseWarning::DuplicateKey { key: "Type".into(), line: 3 }, number]);
    }

    #[test]
    fn syntax_and_nesting_errors_are_explained() {
        for (text, line) in [("a:\n  b: [", "line"), ("a: &x 1\nb: *x\n", "line 2"), ("a: 'b", "line")] {
            let why = read(text).unwrap_err();
            assert!(why.contains(line), "{why}");
        }
        for deep in ["[".repeat(40_000), "{a: ".repeat(40_000), (0..2_000).map(|at| " ".repeat(at) + "a:\n").collect()]
        {
            let why = read(&deep).unwrap_err();
            assert!(why.contains("levels"), "{why}");
        }
    }
}
