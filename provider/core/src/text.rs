//! Text from users' files, and for messages.

use std::borrow::Cow;

use starburst_schema::format::control;

/// Decodes UTF-8, or the encoding that a byte order mark names. Removes that mark, and replaces invalid bytes.
#[must_use]
pub fn decode(bytes: &[u8]) -> Cow<'_, str> {
    encoding_rs::UTF_8.decode(bytes).0
}

/// Returns a number with its noun, as `1 worker` or `2 workers`.
pub(crate) fn counted(number: u32, one: &str, many: &str) -> String {
    format!("{number} {}", if number == 1 { one } else { many })
}

/// Prepares a string for quoting in a message: replaces control characters and truncates it to 60 characters.
#[must_use]
pub fn shortened(text: &str) -> String {
    let text = text.replace(|c: char| control(c.encode_utf8(&mut [0; 4]), false).is_some(), "�");
    if text.chars().count() <= 60 { text } else { format!("{}…", text.chars().take(60).collect::<String>()) }
}
