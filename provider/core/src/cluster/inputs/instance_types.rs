//! Infers generation, architecture and local disks from the name of an instance type. Where the name is not enough,
//! callers must query AWS. Source: EC2, instance type naming conventions.

use crate::nearest::nearest;

/// The parts of `r5dn.4xlarge`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Name<'a> {
    /// `r5dn`.
    pub family: &'a str,
    /// `r`.
    pub letters: &'a str,
    /// `5`.
    pub generation: u32,
    /// `dn`, without any hyphenated suffix.
    pub attributes: &'a str,
    /// `4xlarge`.
    pub size: &'a str,
}

/// Returns the parts of a name; `None` for names of another form, such as `u-6tb1.metal`.
#[must_use]
pub fn parse(name: &str) -> Option<Name<'_>> {
    let (family, size) = name.split_once('.')?;
    let digits = family.find(|c: char| c.is_ascii_digit())?;
    let (letters, rest) = family.split_at(digits);
    let end = rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len());
    let (generation, attributes) = rest.split_at(end);
    let attributes = attributes.split('-').next().unwrap_or_default();
    if letters.is_empty() || !letters.chars().all(|c| c.is_ascii_lowercase()) {
        return None;
    }
    Some(Name { family, letters, generation: generation.parse().ok()?, attributes, size })
}

/// Returns `arm64` or `x86_64`, inferred from the name.
#[must_use]
pub fn architecture_of(name: &str) -> &'static str {
    let arm = parse(name).is_some_and(|name| name.attributes.contains('g') || name.family == "a1");
    if arm { "arm64" } else { "x86_64" }
}

/// Returns whether the name proves that the type has no local disks. Since the fourth generation, general purpose,
/// compute and memory families with local disks have a `d` in their name.
#[must_use]
pub fn surely_diskless(name: &str) -> bool {
    parse(name).is_some_and(|name| match name.letters {
        "t" => true,
        "m" | "c" | "r" => name.generation >= 4 && !name.attributes.contains('d'),
        _ => false,
    })
}

/// Ranks a size in the order `nano` … `large`, `xlarge`, `2xlarge`, … `metal`; `None` for an invalid size.
fn size_rank(size: &str) -> Option<u32> {
    const SMALL: &[&str] = &["nano", "micro", "small", "medium", "large", "xlarge"];
    if let Some(at) = SMALL.iter().position(|small| *small == size) {
        return u32::try_from(at).ok();
    }
    match size.strip_suffix("xlarge").and_then(|times| times.parse::<u32>().ok()) {
        Some(times) => Some(times.saturating_add(5)),
        None => size.starts_with("metal").then_some(1000),
    }
}

/// Returns the closest offered alternative to an unavailable type: the nearest size in the same family, or else the
/// same size in the nearest newer generation, preferably of the same architecture. An invalid size is treated as a
/// typo, and gets the closest spelling in its family.
#[must_use]
pub fn nearest_offered<'a>(written: &str, offered: &'a [String]) -> Option<&'a str> {
    let wanted = parse(written)?;
    let candidates = offered.iter().filter_map(|name| Some((parse(name)?, name.as_str())));
    let Some(rank) = size_rank(wanted.size) else {
        return nearest(written, candidates.filter(|(name, _)| name.family == wanted.family).map(|(_, text)| text));
    };
    candidates
        .filter(|(name, _)| name.letters == wanted.letters)
        .filter(|(name, _)| name.family == wanted.family || name.size == wanted.size)
        .min_by_key(|(name, text)| {
            let other_family = name.family != wanted.family;
            let older = name.generation < wanted.generation;
            let other_architecture = name.attributes.contains('g') != wanted.attributes.contains('g');
            let other_disks = name.attributes.contains('d') != wanted.attributes.contains('d');
            let generations = name.generation.abs_diff(wanted.generation);
            let sizes = size_rank(name.size).map_or(u32::MAX, |other| other.abs_diff(rank));
            (other_family, older, other_architecture, other_disks, generations, sizes, name.attributes.len(), *text)
        })
        .map(|(_, text)| text)
}

/// Last generation of general purpose, compute and memory types that AWS has superseded with types of the same letter
/// and size. Source: EC2, previous generation instances.
const LAST_SUPERSEDED_GENERATION: u32 = 4;

/// Returns whether there is a newer type of the same size under the same letter.
#[must_use]
pub fn is_older(name: &str) -> bool {
    parse(name)
        .is_some_and(|name| matches!(name.letters, "m" | "c" | "r") && name.generation <= LAST_SUPERSEDED_GENERATION)
}

/// Returns the newest offered type with the same letter, size and architecture, and no extra attributes.
#[must_use]
pub fn successor<'a>(old: &str, offered: &'a [String]) -> Option<&'a str> {
    let wanted = parse(old)?;
    let candidates = offered.iter().filter_map(|name| Some((parse(name)?, name.as_str())));
    candidates
        .filter(|(name, _)| (name.letters, name.size) == (wanted.letters, wanted.size))
        .filter(|(name, _)| name.generation > wanted.generation && matches!(name.attributes, "" | "i"))
        .max_by_key(|(name, text)| (name.generation, *text))
        .map(|(_, text)| text)
}

#[cfg(test)]
mod tests {
    use crate::cluster::inputs::instance_types::*;

    #[test]
    fn infers_architecture_and_disks_from_name() {
        for (name, architecture, diskless) in [
            ("r4.4xlarge", "x86_64", true),
            ("r5d.4xlarge", "x86_64", false),
            ("r6gd.4xlarge", "arm64", false),
            ("m7i-flex.large", "x86_64", true),
            ("c6gn.large", "arm64", true),
            ("i3.large", "x86_64", false),
            ("g4dn.xlarge", "x86_64", false),
            ("u-6tb1.metal", "x86_64", false),
            ("t4g.small", "arm64", true),
            ("r3.large", "x86_64", false),
        ] {
            assert_eq!((architecture_of(name), surely_diskless(name)), (architecture, diskless), "{name}");
        }
    }

    #[test]
    fn an_older_type_has_a_successor_of_its_size_and_architecture() {
        let offered = ["r5.4xlarge", "r7i.4xlarge", "r7i.large", "r8g.4xlarge", "r6id.4xlarge", "m7i.4xlarge"];
        let offered: Vec<String> = offered.iter().map(|name| (*name).to_owned()).collect();
        assert_eq!(successor("r4.4xlarge", &offered), Some("r7i.4xlarge"));
        assert_eq!(successor("r4.16xlarge", &offered), None);
        for (name, older) in [("r4.4xlarge", true), ("m3.large", true), ("r5.4xlarge", false), ("i3.large", false)] {
            assert_eq!(is_older(name), older, "{name}");
        }
    }

    #[test]
    fn the_nearest_offered_type_is_of_the_family_or_newer() {
        let offered = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>();
        let rows: &[(&str, &[&str], Option<&str>)] = &[
            ("r4.4xlarge", &["r4.2xlarge", "r4.16xlarge", "r5.4xlarge"], Some("r4.2xlarge")),
            ("r4.4xlarge", &["r5.4xlarge", "r6g.4xlarge", "r7i.4xlarge"], Some("r5.4xlarge")),
            ("r5.4xlarge", &["r4.4xlarge", "r6i.4xlarge"], Some("r6i.4xlarge")),
            ("r6g.large", &["r7i.large", "r8g.large"], Some("r8g.large")),
            ("r5.4xlarge", &["m5.4xlarge"], None),
            ("r5.larg", &["r5.8xlarge", "r5.large", "r5.metal", "r5.xlarge"], Some("r5.large")),
            ("r5.2xlage", &["r5.2xlarge", "r5.24xlarge", "r5.metal"], Some("r5.2xlarge")),
            ("r5.enormous", &["r5.24xlarge", "r5.metal"], None),
        ];
        for (wanted, names, expected) in rows {
            assert_eq!(nearest_offered(wanted, &offered(names)), *expected, "{wanted}");
        }
    }
}
