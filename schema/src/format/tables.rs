//! The tables of a grant: `CATALOG.SCHEMA.TABLE`. `render/grants.py` of the node program reads the same form.

/// A catalog, schema or table name, in lowercase as in Trino.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Name {
    /// A name in double quotes, matched literally.
    Quoted(String),
    /// A name in which `*` is a wildcard.
    Pattern(String),
}

impl Name {
    /// Returns whether it matches this name.
    #[must_use]
    pub fn covers(&self, name: &str) -> bool {
        let pattern = match self {
            Self::Quoted(own) => return own == name,
            Self::Pattern(pattern) => pattern,
        };
        let Some((first, others)) = pattern.split_once('*') else { return pattern == name };
        let (middle, last) = others.rsplit_once('*').unwrap_or(("", others));
        let between = name.strip_prefix(first).and_then(|rest| rest.strip_suffix(last));
        between.and_then(|rest| middle.split('*').try_fold(rest, |rest, part| Some(rest.split_once(part)?.1))).is_some()
    }

    /// Returns whether some name matches both.
    #[must_use]
    pub fn overlaps(&self, other: &Self) -> bool {
        fn ends(name: &Name) -> Option<(&str, &str)> {
            let Name::Pattern(pattern) = name else { return None };
            Some((pattern.split_once('*')?.0, pattern.rsplit_once('*')?.1))
        }
        match (ends(self), ends(other)) {
            (Some((start, end)), Some((other_start, other_end))) => {
                (start.starts_with(other_start) || other_start.starts_with(start))
                    && (end.ends_with(other_end) || other_end.ends_with(end))
            }
            (Some(_), None) => self.covers(other.text()),
            (None, _) => other.covers(self.text()),
        }
    }

    /// Returns it without quotes.
    #[must_use]
    pub fn text(&self) -> &str {
        let (Self::Quoted(text) | Self::Pattern(text)) = self;
        text
    }
}

/// Returns whether some table matches both, given their names from the same level on.
#[must_use]
pub fn overlap(one: &[Name], other: &[Name]) -> bool {
    one.iter().zip(other).all(|(one, other)| one.overlaps(other))
}

/// Parses `CATALOG.SCHEMA.TABLE`. Returns `None` for invalid input.
#[must_use]
pub fn parse_tables(text: &str) -> Option<[Name; 3]> {
    let text = text.to_lowercase();
    let (catalog, rest) = name(&text)?;
    let (schema, rest) = name(rest.strip_prefix('.')?)?;
    let (table, rest) = name(rest.strip_prefix('.')?)?;
    rest.is_empty().then_some([catalog, schema, table])
}

/// Returns the first name, and what follows it.
fn name(text: &str) -> Option<(Name, &str)> {
    let Some(mut rest) = text.strip_prefix('"') else {
        let (own, rest) = text.split_at(text.find(['.', '"']).unwrap_or(text.len()));
        return (!own.is_empty() && own.trim() == own).then(|| (Name::Pattern(own.to_owned()), rest));
    };
    let mut own = String::new();
    loop {
        let (part, after) = rest.split_once('"')?;
        own.push_str(part);
        match after.strip_prefix('"') {
            Some(more) => (own, rest) = (own + "\"", more),
            None => return (!own.is_empty()).then_some((Name::Quoted(own), after)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::parse_tables;

    #[test]
    fn two_patterns_overlap_if_one_name_matches_both() {
        for (names, overlap) in [("a*.*b.c", true), ("a*.b*.c", false), ("a*.ab.c", true), ("\"a*\".ab.c", false)] {
            let [one, other, _] = parse_tables(names).expect("three names");
            assert_eq!((one.overlaps(&other), other.overlaps(&one)), (overlap, overlap), "{names}");
        }
    }

    #[test]
    fn quotes_keep_dots_stars_and_quotes_as_text() {
        let [catalog, schema, table] = parse_tables(r#"La*e."a.""b"."*""#).expect("three names");
        assert!(catalog.covers("lake") && catalog.covers("lae") && !catalog.covers("lakes"));
        assert!(schema.covers("a.\"b") && table.covers("*") && !table.covers("orders"));
        let [several, ..] = parse_tables("a*b*a.*.*").expect("three names");
        assert!(several.covers("aba") && several.covers("axbxa") && !several.covers("aa") && !several.covers("a"));
        for wrong in ["lake", "lake.sales", "a.b.c.d", "a..c", "a. b.c", "a.\"\".c", "a.\"b.c", "a.b\"c\".d"] {
            assert_eq!(parse_tables(wrong), None, "{wrong}");
        }
    }
}
