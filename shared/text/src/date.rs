//! Formats a timestamp as a UTC date and time, such as `2024-01-31T12:00:00Z`.

use time::OffsetDateTime;

/// Formats milliseconds since 1970 as a UTC time such as `2024-01-31T12:00:00Z`. Returns `None` if the time is too far
/// in the future.
pub fn date_time(millis: u64) -> Option<String> {
    let time = OffsetDateTime::from_unix_timestamp((millis / 1_000).try_into().ok()?).ok()?;
    Some(format!("{}T{:02}:{:02}:{:02}Z", time.date(), time.hour(), time.minute(), time.second()))
}
