//! Prints and parses the JSON strings of Protobuf's well-known types `Timestamp`, `Duration` and `FieldMask`.

use crate::calendar::{self, NANOS_PER_SECOND};
use std::ops::RangeInclusive;

/// The valid seconds of a `Timestamp`: the years 1 to 9999.
const TIMESTAMP_SECONDS: RangeInclusive<i128> = -62_135_596_800..=253_402_300_799;
/// The longest valid `Duration`: 10,000 years.
const MAX_DURATION_SECONDS: i128 = 315_576_000_000;

pub(super) fn print_timestamp(seconds: i128, nanos: i128) -> Option<String> {
    (TIMESTAMP_SECONDS.contains(&seconds) && (0..NANOS_PER_SECOND).contains(&nanos))
        .then(|| calendar::print_date_time(seconds * NANOS_PER_SECOND + nanos) + "Z")
}

/// Parses a time such as `2024-01-15T09:30:00Z` into the seconds and nanoseconds of a Protobuf `Timestamp`.
pub(super) fn parse_timestamp(text: &str) -> Option<[i128; 2]> {
    let nanos = calendar::parse_instant(text)?;
    // The nanoseconds of a `Timestamp` are never negative, so a time before 1970 is rounded down, not towards zero.
    let seconds = nanos.div_euclid(NANOS_PER_SECOND);
    TIMESTAMP_SECONDS.contains(&seconds).then_some([seconds, nanos.rem_euclid(NANOS_PER_SECOND)])
}

pub(super) fn print_duration(seconds: i128, nanos: i128) -> Option<String> {
    let is_valid = seconds.abs() <= MAX_DURATION_SECONDS && nanos.abs() < NANOS_PER_SECOND && seconds * nanos >= 0;
    let sign = if seconds < 0 || nanos < 0 { "-" } else { "" };
    is_valid.then(|| format!("{sign}{}{}s", seconds.abs(), calendar::print_fraction(nanos.abs())))
}

/// Parses a text such as `-1.5s` into the seconds and nanoseconds of a Protobuf `Duration`.
pub(super) fn parse_duration(text: &str) -> Option<[i128; 2]> {
    let text = text.strip_suffix('s')?;
    let (sign, text) = text.strip_prefix('-').map_or((1, text), |rest| (-1, rest));
    let (whole, fraction) = text.split_once('.').unwrap_or((text, "0"));
    let seconds = calendar::number(whole, 1..=20).filter(|seconds| *seconds <= MAX_DURATION_SECONDS)?;
    Some([sign * seconds, sign * calendar::parse_fraction(fraction)?])
}

/// Converts a path of a `FieldMask` to camel case for JSON; `None` if that would be read back as another path.
pub(super) fn print_path(path: &str) -> Option<String> {
    Some(super::descriptors::camel_case(path)).filter(|camel| parse_path(camel).is_some_and(|read| read == path))
}

pub(super) fn parse_path(camel: &str) -> Option<String> {
    let letters =
        |letter: char| letter.is_ascii_uppercase().then_some('_').into_iter().chain([letter.to_ascii_lowercase()]);
    (!camel.contains(['_', ','])).then(|| camel.chars().flat_map(letters).collect())
}
