//! Converts Avro's dates, times and timestamps between their numbers and ISO 8601 text.

use crate::calendar::{self, NANOS_PER_DAY};

/// A logical type of Avro for a date, time or timestamp: what its number means, and in which unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Time {
    meaning: TimeKind,
    unit_nanos: i64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TimeKind {
    Date,
    OfDay,
    Instant,
    Local,
}

impl Time {
    pub(super) fn of(primitive: &str, logical_type: &str) -> Option<Self> {
        let (meaning, unit_nanos) = match (primitive, logical_type) {
            ("int", "date") => (TimeKind::Date, NANOS_PER_DAY.try_into().ok()?),
            ("int", "time-millis") => (TimeKind::OfDay, 1_000_000),
            ("long", "time-micros") => (TimeKind::OfDay, 1000),
            ("long", "timestamp-millis") => (TimeKind::Instant, 1_000_000),
            ("long", "timestamp-micros") => (TimeKind::Instant, 1000),
            ("long", "timestamp-nanos") => (TimeKind::Instant, 1),
            ("long", "local-timestamp-millis") => (TimeKind::Local, 1_000_000),
            ("long", "local-timestamp-micros") => (TimeKind::Local, 1000),
            ("long", "local-timestamp-nanos") => (TimeKind::Local, 1),
            _ => return None,
        };
        Some(Self { meaning, unit_nanos })
    }

    /// Prints `number`, a value of this date or time type, in ISO 8601. Returns `None` for a time of day that is
    /// negative, or 24 hours or more.
    pub(super) fn print(self, number: i64) -> Option<String> {
        let nanos = i128::from(number) * i128::from(self.unit_nanos);
        match self.meaning {
            TimeKind::Date => Some(calendar::print_date(number.into())),
            TimeKind::OfDay => (0..NANOS_PER_DAY).contains(&nanos).then(|| calendar::print_time(nanos)),
            TimeKind::Instant => Some(calendar::print_date_time(nanos) + "Z"),
            TimeKind::Local => Some(calendar::print_date_time(nanos)),
        }
    }

    /// Converts an ISO 8601 text to this type's number. Returns `None` if the text is invalid or more precise than the
    /// type's unit, or if the number does not fit an `i64`.
    pub(super) fn parse(self, text: &str) -> Option<i64> {
        let nanos = match self.meaning {
            TimeKind::Date => calendar::parse_date(text)? * NANOS_PER_DAY,
            TimeKind::OfDay => calendar::parse_time(text)?,
            TimeKind::Instant => calendar::parse_instant(text)?,
            TimeKind::Local => calendar::parse_date_time(text)?,
        };

        let unit = i128::from(self.unit_nanos);
        if nanos % unit != 0 {
            return None;
        }
        (nanos / unit).try_into().ok()
    }

    /// Describes the JSON values that this date or time type accepts, for use after "expected" in an error message.
    pub(super) fn expected(self) -> String {
        let example = match self.meaning {
            TimeKind::Date => return "a number or a date such as 2024-01-31".to_owned(),
            TimeKind::OfDay => "12:30:00",
            TimeKind::Instant => "2024-01-31T12:30:00Z",
            TimeKind::Local => "2024-01-31T12:30:00",
        };
        let digits = 9 - self.unit_nanos.ilog10();
        format!("a number or a time such as {example} with at most {digits} digits after the seconds")
    }
}
