//! Times in UTC, so that colleagues in different zones read the same page.

use maud::{Markup, html};
use time::OffsetDateTime;

fn utc(millis: u64) -> OffsetDateTime {
    let seconds = i64::try_from(millis / 1_000).unwrap_or(i64::MAX);
    OffsetDateTime::from_unix_timestamp(seconds).unwrap_or(OffsetDateTime::UNIX_EPOCH)
}

/// Formats a time in milliseconds since 1970 as its date in UTC, such as `2026-12-25`.
pub(crate) fn day(millis: u64) -> String {
    utc(millis).date().to_string()
}

pub(crate) fn instant(millis: u64) -> Markup {
    let (hour, minute, second) = utc(millis).to_hms();
    let day = day(millis);
    let clock = format!("{hour:02}:{minute:02}:{second:02}");
    html! {
        time datetime={ (day) "T" (clock) "Z" } { (day) " " (clock) " UTC" }
    }
}
