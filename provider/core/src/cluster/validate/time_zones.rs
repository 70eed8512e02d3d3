//! Suggestions for invalid time zone names. A zone is suggested only if it has the intended local time, because a
//! similar spelling is often a different place.

use crate::cluster::workers::schedule;
use crate::failure::Message;
use crate::nearest::is_one_typo;

/// Returns the hint for a name that is not in the IANA database.
pub fn advice(written: &str) -> Message {
    let written = written.trim();
    if let Some(zone) = zone_for_offset(written) {
        return Message::new(format!(
            "use `{zone}`, whose sign is reversed by convention; for daylight saving time, use a city's zone"
        ));
    }
    match zone_for_place(written) {
        Some(zone) => Message::new(format!("use `{zone}`")),
        None => Message::new("use the zone of a city with the same time, such as `Europe/Berlin` or `Asia/Kolkata`"),
    }
}

/// Returns the zone of `UTC+1`, `GMT-05:00` and the like. `Etc/GMT-1` is one hour ahead of UTC, and such zones exist
/// only for whole hours. Source: IANA time zone database, file `etcetera`.
fn zone_for_offset(written: &str) -> Option<String> {
    let plain = written.to_uppercase().replace(' ', "");
    let offset = plain.strip_prefix("UTC").or_else(|| plain.strip_prefix("GMT")).unwrap_or(&plain);
    let (sign, digits) = offset.split_at_checked(1).filter(|(sign, _)| matches!(*sign, "+" | "-"))?;
    let hours = digits.strip_suffix(":00").or_else(|| digits.strip_suffix("00").filter(|_| digits.len() == 4));
    let hours: u8 = hours.unwrap_or(digits).parse().ok()?;
    let zone = format!("Etc/GMT{}{hours}", if sign == "+" { '-' } else { '+' });
    schedule::zone(&zone).map(|_| zone)
}

/// Returns the zone with this name or city, ignoring case, or else the only zone whose full name is one typo away.
fn zone_for_place(written: &str) -> Option<&'static str> {
    let written = written.replace(' ', "_");
    let is_named = |zone: &&str| {
        zone.eq_ignore_ascii_case(&written)
            || !zone.contains("GMT") && zone.rsplit('/').next().is_some_and(|city| city.eq_ignore_ascii_case(&written))
    };
    // In abbreviations and offsets each character changes the time.
    let is_typo = |zone: &&str| zone.contains('/') && !zone.starts_with("Etc/") && is_one_typo(&written, zone);
    schedule::zones().find(is_named).or_else(|| {
        let mut near = schedule::zones().filter(is_typo);
        near.next().filter(|_| near.next().is_none())
    })
}

#[cfg(test)]
mod tests {
    use super::advice;
    use crate::failure::Client;

    #[test]
    fn suggests_the_intended_time_zone() {
        for (written, proposed) in [
            ("GMT+1", Some("Etc/GMT-1")),
            ("gmt-5", Some("Etc/GMT+5")),
            ("UTC -03:00", Some("Etc/GMT+3")),
            ("+1000", Some("Etc/GMT-10")),
            ("UTC+10", Some("Etc/GMT-10")),
            ("Berlin", Some("Europe/Berlin")),
            ("europe/berlin", Some("Europe/Berlin")),
            ("New York", Some("America/New_York")),
            ("Asia/Tokio", Some("Asia/Tokyo")),
            ("UTC+5:30", None),
            ("UTC+15", None),
            ("Etc/GMT+15", None),
            ("PST", None),
            ("IST", None),
            ("Pacific Standard Time", None),
            ("Asia/Mumbai", None),
            ("Asia/Delhi", None),
            ("\u{2212}3", None),
        ] {
            let hint = advice(written).render(Client::Pulumi);
            let zone = hint.strip_prefix("use `").and_then(|rest| rest.split('`').next());
            assert_eq!(zone, proposed, "{written}: {hint}");
        }
    }
}
