//! Removes differences caused by operating systems and editors, so that a folder packs identically on every machine.

use encoding_rs::{Encoding, UTF_8};
use starburst_core::cluster::escape_property;

/// Names of metadata left by file managers and archivers, matched against each path component.
const CLUTTER: [&str; 6] = [".DS_Store", "__MACOSX", "Thumbs.db", "desktop.ini", ".AppleDouble", ".Spotlight-V100"];

/// Returns whether a path is a leftover from a file manager, an archiver or an editor.
pub fn is_clutter(name: &str) -> bool {
    let is_left = |part: &str| {
        CLUTTER.iter().any(|known| part.eq_ignore_ascii_case(known))
            || part.starts_with("._")
            || part.starts_with(".#")
            || part.ends_with('~')
            || (part.starts_with('#') && part.ends_with('#'))
            || (part.starts_with('.') && [".swp", ".swo", ".swx"].iter().any(|ending| part.ends_with(ending)))
    };
    name.split('/').any(is_left)
}

/// Converts text to UTF-8 with Unix line endings and no byte order mark. Binary content is unchanged.
pub fn text(content: Vec<u8>) -> Vec<u8> {
    let content = match Encoding::for_bom(&content) {
        Some((encoding, mark)) if encoding == UTF_8 => content[mark..].to_vec(),
        Some((encoding, mark)) => encoding
            .decode_without_bom_handling_and_without_replacement(&content[mark..])
            .map(|text| text.into_owned().into_bytes())
            .unwrap_or(content),
        None => content,
    };
    if content.contains(&0) {
        return content;
    }
    let content = if content.contains(&b'\r') { with_unix_lines(&content) } else { content };
    if content.starts_with(b"#!") { with_final_newline(content) } else { content }
}

/// Replaces `\r\n` with `\n`. Also replaces a lone `\r` if the content has no `\n`.
fn with_unix_lines(content: &[u8]) -> Vec<u8> {
    if !content.contains(&b'\n') {
        return content.iter().map(|byte| if *byte == b'\r' { b'\n' } else { *byte }).collect();
    }
    let mut lines = Vec::with_capacity(content.len());
    for (at, byte) in content.iter().enumerate() {
        if *byte != b'\r' || content.get(at + 1) != Some(&b'\n') {
            lines.push(*byte);
        }
    }
    lines
}

/// Ends nonempty content with exactly one newline.
fn with_final_newline(mut content: Vec<u8>) -> Vec<u8> {
    let text = content.iter().rposition(|byte| *byte != b'\n').map_or(0, |last| last + 1);
    content.truncate(text);
    if text > 0 {
        content.push(b'\n');
    }
    content
}

/// Escapes a UTF-8 properties file to ASCII, because Java reads it as ISO-8859-1. Removes non-breaking spaces around
/// keys and values: they come from web pages and word processors, and Java does not treat them as white space. Comments
/// are unchanged. Source: Java Platform API, `java.util.Properties`, method `load(InputStream)`.
pub fn properties(content: Vec<u8>) -> Vec<u8> {
    let text = match String::from_utf8(with_final_newline(content)) {
        Ok(text) if !text.is_ascii() => text,
        Ok(text) => return text.into_bytes(),
        Err(error) => return error.into_bytes(),
    };
    text.split_inclusive('\n').map(ascii_line).collect::<String>().into_bytes()
}

fn ascii_line(line: &str) -> String {
    const SPACE: char = '\u{a0}';
    let is_comment = line.trim_start().starts_with(['#', '!']);
    if line.is_ascii() || is_comment {
        return line.to_owned();
    }
    let (text, end) = line.strip_suffix('\n').map_or((line, ""), |text| (text, "\n"));
    let text = match text.split_once('=') {
        Some((key, value)) => format!("{}={}", key.replace(SPACE, " "), value.trim_matches(SPACE)),
        None => text.replace(SPACE, " "),
    };
    let mut ascii = String::with_capacity(text.len());
    for char in text.chars() {
        if char.is_ascii() {
            ascii.push(char);
        } else {
            ascii.push_str(&escape_property(char));
        }
    }
    ascii + end
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_the_same_however_it_was_saved() {
        let plain = b"connector.name=tpch\nname=\xc3\xa4\n".to_vec();
        let lines = String::from_utf8(plain.clone()).expect("text").replace('\n', "\r\n");
        let wide = |bytes: fn(u16) -> [u8; 2]| lines.encode_utf16().flat_map(bytes).collect::<Vec<u8>>();
        let saved = [
            lines.clone().into_bytes(),
            [b"\xef\xbb\xbf".to_vec(), plain.clone()].concat(),
            [b"\xff\xfe".to_vec(), wide(u16::to_le_bytes)].concat(),
            [b"\xfe\xff".to_vec(), wide(u16::to_be_bytes)].concat(),
        ];
        for content in saved {
            assert_eq!(text(content), plain);
        }
        assert_eq!(text(b"#!/bin/sh\rset -e".to_vec()), b"#!/bin/sh\nset -e\n");
        assert_eq!(text(b"#!/bin/sh\nset -e\n\n".to_vec()), b"#!/bin/sh\nset -e\n");
        let archive = b"PK\x03\x04\0\r\n".to_vec();
        assert_eq!(text(archive.clone()), archive);
    }

    #[test]
    fn property_files_are_ascii_but_for_their_comments() {
        for (saved, read) in [
            ("# für alle\nuser=müller\nkey=😀\n", "# für alle\nuser=m\\u00fcller\nkey=\\ud83d\\ude00\n"),
            ("connector.name\u{a0}=\u{a0}tpch\u{a0}\na=b\u{a0}c", "connector.name =tpch\na=b\\u00a0c\n"),
            ("a=b\n", "a=b\n"),
        ] {
            assert_eq!(String::from_utf8(properties(saved.into())).expect("text"), read);
        }
        // ISO-8859-1 is unchanged, because Java already reads it correctly.
        assert_eq!(properties(b"user=m\xfcller\n".to_vec()), b"user=m\xfcller\n");
    }

    #[test]
    fn recognizes_os_and_editor_clutter() {
        for left in
            [".DS_Store", "etc/.DS_Store", "__MACOSX/etc/._a", "etc/thumbs.db", "etc/a.properties~", "etc/.a.swp"]
        {
            assert!(is_clutter(left), "{left}");
        }
        for own in ["etc/a.properties", "etc/.hidden", "etc/notes.bak", "etc/_a"] {
            assert!(!is_clutter(own), "{own}");
        }
    }
}
