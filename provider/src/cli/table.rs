//! Formats rows as a text table.

use serde_json::Value as Json;
use unicode_width::UnicodeWidthStr as _;

use super::text::printable;

/// A longer value shifts the rest of its own row instead of widening the column.
const MAX_COLUMN_WIDTH: usize = 80;

/// Returns the table. Numbers are aligned on the right, and `null` stands for a missing value.
pub fn text(columns: &[impl AsRef<str>], rows: &[Vec<Json>], null: &str) -> String {
    let head: Vec<(String, bool)> = columns.iter().map(|name| (printable(name.as_ref()), false)).collect();
    let rows: Vec<Vec<(String, bool)>> =
        rows.iter().map(|row| row.iter().map(|value| (cell(value, null), value.is_number())).collect()).collect();
    let width = |column: usize| {
        let cells = [&head].into_iter().chain(&rows).filter_map(|row| row.get(column));
        cells.map(|(text, _)| text.width()).max().unwrap_or(0).min(MAX_COLUMN_WIDTH)
    };
    let widths: Vec<usize> = (0..head.len()).map(width).collect();
    let line = |row: &Vec<(String, bool)>| {
        let padded = row.iter().zip(&widths).map(|((text, is_number), width)| {
            let padding = " ".repeat(width.saturating_sub(text.width()));
            if *is_number { format!("{padding}{text}") } else { format!("{text}{padding}") }
        });
        padded.collect::<Vec<_>>().join(" | ").trim_end().to_owned()
    };
    let rule = widths.iter().map(|width| "-".repeat(*width)).collect::<Vec<_>>().join("-+-");
    [line(&head), rule].into_iter().chain(rows.iter().map(line)).collect::<Vec<_>>().join("\n")
}

fn cell(value: &Json, null: &str) -> String {
    match value {
        Json::Null => null.to_owned(),
        Json::String(text) => printable(text),
        other => printable(&other.to_string()),
    }
}
