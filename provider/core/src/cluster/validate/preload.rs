//! Validates `alluxio.preload`.

use starburst_schema::codes::input::PRELOAD_OVERLAPS;
use starburst_schema::fields::alluxio::PRELOAD;

use super::{Rule, View, Violations};
use crate::failure::Message;

pub static RULES: &[Rule] = &[overlaps];

fn overlaps(view: &View<'_>, found: &mut Violations) {
    let folders = view.texts(&PRELOAD);
    let contains = |outer: &str, inner: &str| format!("{inner}/").starts_with(&format!("{outer}/"));
    for (at, folder) in folders.iter().enumerate() {
        if let Some(other) = folders[..at].iter().find(|other| contains(other, folder) || contains(folder, other)) {
            let message = Message::new(format!("`{other}` and `{folder}` contain the same files"));
            found.error(&PRELOAD_OVERLAPS, &PRELOAD, message, Message::new("remove one of the two"));
        }
    }
}
