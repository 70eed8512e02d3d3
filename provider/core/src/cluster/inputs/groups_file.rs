//! Trino's group file, with one `GROUP:USER,USER` per line. Nodes refuse the same lines in `render/groups.py`.
//! Source: Trino 483, `FileGroupProvider`.

use std::collections::BTreeSet;

use super::local_files::named_file;
use super::properties::PropertyFile;
use crate::ports::LocalEntry;

/// Returns a configuration folder's own group file.
pub fn in_folder(entries: &[LocalEntry]) -> Option<&LocalEntry> {
    let provider = named_file(entries, "etc/group-provider.properties")?;
    let provider = PropertyFile::parse(&provider.text());
    named_file(entries, provider.get("file.group-file")?)
}

/// Returns the lines with content, and their numbers.
pub fn lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let all = (1..).zip(text.lines().map(str::trim));
    all.filter(|(_, line)| !line.is_empty() && !line.starts_with('#'))
}

/// Returns each group with each of its users.
pub fn members(text: &str) -> BTreeSet<(String, String)> {
    let groups = lines(text).filter_map(|(_, line)| line.split_once(':'));
    groups.flat_map(|(group, list)| users(list).map(move |user| (group.trim().to_owned(), user.to_owned()))).collect()
}

/// Returns why Trino would refuse a line, or read other names from it than were meant.
pub fn mistake(line: &str) -> Option<&'static str> {
    let Some((group, list)) = line.split_once(':') else { return Some("has no colon") };
    let has = |marks: &[char]| std::iter::once(group.trim()).chain(users(list)).any(|name| name.contains(marks));
    if group.trim().is_empty() {
        Some("has no group before the colon")
    } else if [" #", "\t#", ",#"].iter().any(|start| line.contains(start)) {
        Some("has a comment, which Trino reads as part of a name")
    } else if has(&['"', '“', '”', '„']) {
        Some("has quotation marks, which Trino reads as part of a name")
    } else if has(&[';', '\t']) {
        Some("has a semicolon or a tab, but only commas separate users")
    } else {
        None
    }
}

/// Returns why a line may be wrong, although such names exist.
pub fn doubt(line: &str) -> Option<&'static str> {
    let (group, list) = line.split_once(':')?;
    let names = || std::iter::once(group.trim()).chain(users(list));
    let is_of_unix =
        list.split(':').nth(1).is_some_and(|id| id.parse::<u32>().is_ok()) && list.starts_with(['x', '*', ':']);
    if is_of_unix {
        Some("looks like a line of /etc/group, but Trino reads all after the first colon as users")
    } else if names().any(|name| name.contains(is_invisible)) {
        Some("has an invisible character, which Trino reads as part of a name")
    } else if names().any(|name| name.starts_with(['\'', '‘', '‚', '`', '«', '[', '{', '(', '<'])) {
        Some("has quotation marks or brackets, which Trino reads as part of a name")
    } else if list.contains(['\u{ff0c}', '\u{ff1b}', '\u{3001}', '\u{60c}']) {
        Some("has a separator that is not an ASCII comma, which Trino reads as part of a name")
    } else if list.to_uppercase().replace("#EXT#", "").contains('#') {
        // The names of guests in Microsoft Entra ID contain `#EXT#`.
        Some("has a # in a user name, where it starts no comment")
    } else if users(list).any(|user| user.contains(char::is_whitespace)) {
        Some("has a user name with a space, and only commas separate users")
    } else {
        None
    }
}

/// Returns whether a character shows as nothing, or as a space although it is none.
pub fn is_invisible(char: char) -> bool {
    const WITHOUT_WIDTH: [(char, char); 9] = [
        ('\u{ad}', '\u{ad}'),
        ('\u{34f}', '\u{34f}'),
        ('\u{61c}', '\u{61c}'),
        ('\u{180e}', '\u{180e}'),
        ('\u{200b}', '\u{200f}'),
        ('\u{202a}', '\u{202e}'),
        ('\u{2060}', '\u{206f}'),
        ('\u{fe00}', '\u{fe0f}'),
        ('\u{feff}', '\u{feff}'),
    ];
    char.is_control()
        || char.is_whitespace() && char != ' '
        || WITHOUT_WIDTH.into_iter().any(|(first, last)| (first..=last).contains(&char))
}

fn users(list: &str) -> impl Iterator<Item = &str> {
    list.split(',').map(str::trim).filter(|user| !user.is_empty())
}
