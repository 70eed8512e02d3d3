//! Draws a bar chart from the timings in `measurements.md`, so that the figures have a single source.

use anyhow::{Context, Result, ensure};

use super::svg::{Anchor, Canvas, Style};

/// The table's first four columns of figures, each with the CSS classes of its bars.
const SERIES: [(&str, &str); 4] = [
    ("tiered, cold", "first pale"),
    ("tiered, warm", "first"),
    ("cluster, cold", "second pale"),
    ("cluster, warm", "second"),
];
const WIDTH: u32 = 720;
const LEFT: u32 = 250;
const TOP: u32 = 84;
/// Bar length in pixels for the uncached time.
const UNIT: f64 = 170.0;
const BAR: u32 = 18;
const GAP: u32 = 16;

/// The name of a statement, and its time in each series that has one.
type Group = (String, Vec<(usize, f64)>);

/// Returns the chart of the page's Hive tables on one worker.
///
/// # Errors
/// The page has no such rows, or a bar is too long.
pub fn of_page(page: &str) -> Result<String> {
    let groups = groups(page)?;
    let rows = |groups: &[Group]| groups.iter().map(|(_, bars)| BAR * bars.len() as u32 + GAP).sum::<u32>();
    let bottom = TOP + rows(&groups);
    let title = "Statement time with the cache, relative to no cache";
    let mut canvas = Canvas::new(WIDTH, bottom + 8, title, "Bar chart of measurements.md: Hive tables, one worker.");
    canvas.text(16, 30, title, Style::Head, Anchor::Start);
    canvas.text(16, 50, "Hive tables on one worker. Shorter is faster.", Style::Small, Anchor::Start);
    let no_cache = LEFT + UNIT as u32;
    canvas.bar((no_cache, TOP - 8, 1, bottom - TOP), "area");
    canvas.text(no_cache - 24, TOP - 14, "no cache", Style::Small, Anchor::Start);
    let mut y = TOP;
    for (name, bars) in &groups {
        canvas.text(16, y + 12, name, Style::Line, Anchor::Start);
        for (series, ratio) in bars {
            let ((label, class), length) = (SERIES[*series], (ratio * UNIT).round() as u32);
            ensure!(LEFT + length + 40 <= WIDTH, "the bar of {name} is too long: give the chart more room");
            canvas.text(140, y + 12, label, Style::Small, Anchor::Start);
            canvas.bar((LEFT, y + 1, length, BAR - 4), class);
            canvas.text(WIDTH - 44, y + 12, &format!("{ratio:.2}"), Style::Line, Anchor::Start);
            y += BAR;
        }
        y += GAP;
    }
    Ok(canvas.finish())
}

/// Parses rows such as `| full scan, Hive | 1.9 / 2.2 | … |`. The first figure in a cell is for one worker.
fn groups(page: &str) -> Result<Vec<Group>> {
    let mut groups = Vec::new();
    for row in page.lines().filter_map(|line| line.strip_prefix("| ")) {
        let Some((name, cells)) = row.split_once(", Hive |") else { continue };
        let mut bars = Vec::new();
        for (series, cell) in cells.split('|').take(SERIES.len()).enumerate() {
            let Some(figure) = cell.split_whitespace().next().filter(|figure| *figure != "–") else { continue };
            bars.push((
                series,
                figure.parse().with_context(|| format!("reading the row {name:?} of measurements.md"))?,
            ));
        }
        groups.push((name.to_owned(), bars));
    }
    ensure!(!groups.is_empty(), "measurements.md has no rows for Hive tables");
    Ok(groups)
}

#[cfg(test)]
mod tests {
    use super::groups;

    #[test]
    fn bar_uses_first_number_in_cell() -> anyhow::Result<()> {
        let page = "| write, Hive | 1.5 / 2.0 | – | 1.0 / 1.1 | – | 0.4 |\n| write, Iceberg | 9 | – | 9 | – | 9 |";
        assert_eq!(groups(page)?, [("write".to_owned(), vec![(0, 1.5), (2, 1.0)])]);
        Ok(())
    }
}
