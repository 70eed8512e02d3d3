//! Reads the SQL of `presto.checks` as far as needed to know that it only reads. Nodes apply the same rules in
//! `blue_green/checks.py`. Source: Trino 483, `SqlBase.g4`.

use crate::template::CHECK_KEYWORDS;
use crate::text::decode;

/// The start and end of comments, of strings and of quoted names. A doubled quote reads like two strings in a row.
const DELIMITERS: [(&str, &str); 5] = [("--", "\n"), ("/*", "*/"), ("'", "'"), ("\"", "\""), ("$$", "$$")];

/// Why a check is refused.
#[derive(Debug, PartialEq, Eq)]
pub enum Mistake {
    NotAQuery,
    TableFunction {
        line: usize,
    },
    SecondStatement {
        line: usize,
    },
    /// A comment or a quote has no end.
    Unclosed {
        line: usize,
    },
    /// A character outside of quotes that is not ASCII.
    Character {
        line: usize,
        character: char,
    },
}

/// Returns the first mistake of a check.
pub fn mistake(sql: &str) -> Option<Mistake> {
    let code = match code(&decode(sql.as_bytes())) {
        Ok(code) => code,
        Err(line) => return Some(Mistake::Unclosed { line }),
    };
    let line = |at: usize| line_at(&code, at);
    let statement = code.trim_end_matches(|character: char| character.is_ascii_whitespace() || character == ';');
    if let Some((at, character)) = statement.char_indices().find(|(_, character)| !character.is_ascii()) {
        Some(Mistake::Character { line: line(at), character })
    } else if !starts_with_keyword(statement) {
        Some(Mistake::NotAQuery)
    } else if let Some(at) = statement.find(';') {
        Some(Mistake::SecondStatement { line: line(at) })
    } else {
        table_function(statement).map(|at| Mistake::TableFunction { line: line(at) })
    }
}

/// Replaces each comment with a space and each quoted text with `?`, and keeps their line breaks. The error is the line
/// of one that has no end.
fn code(sql: &str) -> Result<String, usize> {
    let sql = sql.replace("\r\n", "\n").replace('\r', "\n") + "\n";
    let (mut code, mut rest) = (String::new(), sql.as_str());
    while let Some(character) = rest.chars().next() {
        let Some((start, end)) = DELIMITERS.iter().find(|(start, _)| rest.starts_with(start)) else {
            code.push(character);
            rest = &rest[character.len_utf8()..];
            continue;
        };
        let length = rest[start.len()..].find(end).ok_or_else(|| line_at(&code, code.len()))?;
        let (skipped, after) = rest.split_at(start.len() + length + end.len());
        code.push(if start.starts_with(['-', '/']) { ' ' } else { '?' });
        code.extend(skipped.matches('\n'));
        rest = after;
    }
    Ok(code)
}

fn line_at(text: &str, at: usize) -> usize {
    1 + text[..at].matches('\n').count()
}

fn is_word(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

fn starts_with_keyword(sql: &str) -> bool {
    let start = sql.trim_start_matches(|character: char| character.is_whitespace() || character == '(');
    let word = start.split(|character| !is_word(character)).next().unwrap_or_default();
    CHECK_KEYWORDS.split(", ").any(|keyword| keyword.eq_ignore_ascii_case(word))
}

/// Returns the position of the keyword `TABLE` before a parenthesis.
fn table_function(sql: &str) -> Option<usize> {
    let sql = sql.to_ascii_uppercase();
    let is_call = |(at, word): &(usize, &str)| {
        let rest = sql[at + word.len()..].trim_start();
        !sql[..*at].ends_with(is_word) && rest.starts_with('(')
    };
    sql.match_indices("TABLE").find(is_call).map(|(at, _)| at)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_names_its_line() {
        for (sql, expected) in [
            ("-- it's\nSELECT 1;\nSELECT 2", Mistake::SecondStatement { line: 2 }),
            ("/* a\r\nb */ SELECT 'a\nb'\nFROM TABLE(f())", Mistake::TableFunction { line: 4 }),
            ("SELECT 1\nWHERE a = 'b", Mistake::Unclosed { line: 2 }),
            ("SELECT 'ü'\nWHERE a = ‘b’", Mistake::Character { line: 2, character: '‘' }),
            ("-- SELECT 1", Mistake::NotAQuery),
        ] {
            assert_eq!(mistake(sql), Some(expected), "{sql}");
        }
    }

    #[test]
    fn comments_and_quoted_text_are_no_mistake() {
        for sql in ["SELECT ';'", "-- one\nSELECT 1", "\u{feff}SELECT 1", "SELECT 1; -- one", "SELECT 'table (a)'"] {
            assert_eq!(mistake(sql), None, "{sql}");
        }
    }
}
