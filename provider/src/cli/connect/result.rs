//! Formats the result of a statement.

use super::trino::QueryResult;
use crate::cli::table;
use crate::cli::text::printable;

/// Returns the table and a line that counts its rows, or the lines of a single cell.
pub fn text(result: &QueryResult) -> String {
    if let Some(update) = result.update.as_ref().filter(|_| result.columns.is_empty() || result.rows.is_empty()) {
        return printable(update);
    }
    if let Some(text) = document(result) {
        return text.lines().map(printable).collect::<Vec<_>>().join("\n");
    }
    let count = match result.rows.len() {
        rows if result.is_truncated => format!("(the first {rows} rows; the query was cancelled)"),
        1 => "(1 row)".to_owned(),
        rows => format!("({rows} rows)"),
    };
    format!("{}\n{count}", table::text(&result.columns, &result.rows, "NULL"))
}

/// Returns the only cell of a result if it has several lines, like that of `SHOW CREATE TABLE` or `EXPLAIN`.
fn document(result: &QueryResult) -> Option<&str> {
    let [row] = &result.rows[..] else { return None };
    let [cell] = &row[..] else { return None };
    cell.as_str().filter(|text| text.contains('\n') && !result.is_truncated)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value as Json, json};

    use super::*;

    #[test]
    fn columns_line_up_and_values_stay_text() {
        let rows =
            vec![vec![json!("東京"), json!(7)], vec![json!("a\n\u{1b}"), json!(1200)], vec![Json::Null, json!([1])]];
        let result = QueryResult { columns: vec!["name".into(), "n".into()], rows, ..QueryResult::default() };
        let expected = [
            "name      | n",
            "----------+-----",
            "東京      |    7",
            r"a\n\u{1b} | 1200",
            "NULL      | [1]",
            "(3 rows)",
        ];
        assert_eq!(text(&result), expected.join("\n"));
    }

    #[test]
    fn a_single_cell_keeps_its_line_breaks() {
        let rows = vec![vec![json!("CREATE TABLE a (\r\n   b varchar COMMENT '\u{1b}[2J\r\t'\n)\n")]];
        let result = QueryResult { columns: vec!["Create Table".into()], rows, ..QueryResult::default() };
        assert_eq!(text(&result), "CREATE TABLE a (\n   b varchar COMMENT '\\u{1b}[2J\\r\\t'\n)");
    }

    #[test]
    fn a_statement_without_a_result_is_named() {
        assert_eq!(
            text(&QueryResult { update: Some("CREATE SCHEMA".into()), ..QueryResult::default() }),
            "CREATE SCHEMA"
        );
    }
}
