//! Removes comments from Java code, which makes the template smaller. Line numbers stay, so that a node's stack trace
//! matches the source. The code must not have text blocks, or code on a line that a comment begins.

/// Empties the lines that have only a comment.
pub fn shortened(text: &str) -> String {
    let mut is_in_comment = false;
    let lines = text.split_inclusive('\n').map(|line| {
        let code = line.trim();
        let is_block_comment = is_in_comment || code.starts_with("/*");
        is_in_comment = is_block_comment && !code.ends_with("*/");
        if is_block_comment || code.starts_with("//") { "\n" } else { line }
    });
    lines.collect()
}

#[cfg(test)]
mod tests {
    use super::shortened;

    #[test]
    fn java_keeps_its_strings_and_line_numbers() {
        let code = "int a = 2\n    * \"s3://b/*\".length();\n";
        let commented = format!("/**\n * What.\n */\n{code}    /** What. */\n    // Why.\n{code}");
        assert_eq!(shortened(&commented), format!("\n\n\n{code}\n\n{code}"));
    }
}
