//! Validates `presto.checks`.

use starburst_schema::codes::input::{CHECK_NOT_READ_ONLY, CHECKS_NOT_USABLE};
use starburst_schema::fields::ec2::ROLLING_UPDATE_STRATEGY;
use starburst_schema::fields::presto::CHECKS;

use super::{Rule, View, Violations};
use crate::cluster::inputs::check_sql::{Mistake, mistake};
use crate::cluster::inputs::generation::BLUE_GREEN;
use crate::failure::Message;
use crate::path::Path;
use crate::template::CHECK_KEYWORDS;

pub static RULES: &[Rule] = &[read_only, have_strategy];

fn read_only(view: &View<'_>, found: &mut Violations) {
    for (index, check) in view.written(&CHECKS).as_list().into_iter().flatten().enumerate() {
        let (message, instead) = match check.as_text().and_then(mistake) {
            None => continue,
            Some(Mistake::NotAQuery) => {
                ("a check may only read".to_owned(), format!("start it with one of {CHECK_KEYWORDS}"))
            }
            Some(Mistake::TableFunction { line }) => {
                (format!("the table function in line {line} could write"), "read a table or a view".to_owned())
            }
            Some(Mistake::SecondStatement { line }) => (
                format!("another statement follows the semicolon in line {line}"),
                "make each one a check of its own".to_owned(),
            ),
            Some(Mistake::Unclosed { line }) => {
                (format!("the comment or quote that starts in line {line} does not end"), "close it".to_owned())
            }
            Some(Mistake::Character { line, character }) => (
                format!("line {line} has the character U+{:04X} outside of quotes", u32::from(character)),
                "use plain spaces and straight quotation marks".to_owned(),
            ),
        };
        found.error_at(
            &CHECK_NOT_READ_ONLY,
            Path::from(&CHECKS).index(index),
            Message::new(message),
            Message::new(instead),
        );
    }
}

fn have_strategy(view: &View<'_>, found: &mut Violations) {
    if !view.texts(&CHECKS).is_empty() && view.is(&ROLLING_UPDATE_STRATEGY, "rolling") {
        let instead = Message::new("set ").field(&ROLLING_UPDATE_STRATEGY).text(format!(" = `{BLUE_GREEN}`"));
        found.warn(&CHECKS_NOT_USABLE, &CHECKS, Message::new("checks run only in a blue/green update"), instead);
    }
}
