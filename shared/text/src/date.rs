//! Times for people to read.

use time::OffsetDateTime;

/// Returns a time in milliseconds since 1970 as `2024-01-31T12:00:00Z`.
pub fn date_time(millis: u64) -> Option<String> {
    let time = OffsetDateTime::from_unix_timestamp((millis / 1_000).try_into().ok()?).ok()?;
    Some(format!("{}T{:02}:{:02}:{:02}Z", time.date(), time.hour(), time.minute(), time.second()))
}
