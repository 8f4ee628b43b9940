//! Formats times in UTC, so that colleagues in different time zones read the same page.

use maud::{Markup, html};
use std::ops::RangeInclusive;
use time::{Date, Month, OffsetDateTime};

fn utc(millis: u64) -> OffsetDateTime {
    let seconds = i64::try_from(millis / 1_000).unwrap_or(i64::MAX);
    OffsetDateTime::from_unix_timestamp(seconds).unwrap_or(OffsetDateTime::UNIX_EPOCH)
}

/// Formats a time in milliseconds since 1970 as its date in UTC, such as `2026-12-25`.
pub(crate) fn day(millis: u64) -> String {
    utc(millis).date().to_string()
}

/// Returns the first and the last millisecond since 1970 of a day in UTC that is written as `2026-12-25`. Returns `None`
/// for any other text, and for a day before 1970.
pub(crate) fn millis_of_day(text: &str) -> Option<RangeInclusive<u64>> {
    const DAY_MILLIS: u64 = 86_400_000;
    let mut parts = text.trim().splitn(3, '-');
    let year = parts.next()?.parse().ok()?;
    let month = Month::try_from(parts.next()?.parse::<u8>().ok()?).ok()?;
    let date = Date::from_calendar_date(year, month, parts.next()?.parse().ok()?).ok()?;

    let first = u64::try_from(date.midnight().assume_utc().unix_timestamp()).ok()? * 1_000;
    Some(first..=first + DAY_MILLIS - 1)
}

pub(crate) fn instant(millis: u64) -> Markup {
    let (hour, minute, second) = utc(millis).to_hms();
    let day = day(millis);
    let clock = format!("{hour:02}:{minute:02}:{second:02}");
    html! {
        time datetime={ (day) "T" (clock) "Z" } { (day) " " (clock) " UTC" }
    }
}
