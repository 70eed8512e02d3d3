//! The `-XX` flags of each release of Java, from `java_flags.txt`.

const TABLE: &str = include_str!("java_flags.txt");

/// One flag in one release.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Flag {
    /// Its name, without `-XX:`.
    pub name: &'static str,
    /// `product`, `diagnostic` or `experimental`. For a flag of an older release, `gone` or `ignored`.
    pub kind: &'static str,
    /// `switch`, `number` or `text`. For a flag of an older release, `-`.
    pub form: &'static str,
}

/// Returns the flags of a release on x86_64, or none if the table lacks the release.
pub fn all(java: &'static str) -> impl Iterator<Item = Flag> {
    let is_of_release = move |line: &&str| line.split(' ').next().unwrap_or_default().split(',').any(|one| one == java);
    TABLE.lines().filter(is_of_release).flat_map(|line| {
        let mut columns = line.split(' ').skip(1);
        let (kind, form) = (columns.next().unwrap_or_default(), columns.next().unwrap_or_default());
        columns.map(move |name| Flag { name, kind, form })
    })
}
