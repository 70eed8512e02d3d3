//! Source: Trino 476, `SessionMatchSpec`.

use super::shape::Shape::{self, List, Map, Object, Regex, Text};
use super::shape::{optional, required};

pub static FILE: Shape = List(&Object(&[&[
    optional(&["user"], &Regex),
    optional(&["source"], &Regex),
    optional(&["clientTags"], &List(&Text)),
    optional(&["queryType"], &Text),
    optional(&["group"], &Regex),
    required(&["sessionProperties"], &Map(&Text)),
]]));
