//! Dates and times in ISO 8601. Avro's numbers reach millions of years, which is more than the `time` crate holds.

pub(crate) const NANOS_PER_SECOND: i128 = 1_000_000_000;
pub(crate) const NANOS_PER_DAY: i128 = 86_400 * NANOS_PER_SECOND;
/// The days in 400 years, after which the Gregorian calendar repeats.
const DAYS_PER_ERA: i128 = 146_097;
/// The days from 1 March of the year 0 to 1970. A year that starts in March has its leap day last.
const DAYS_TO_1970: i128 = 719_468;

fn days_of(year: i128, month: i128, day: i128) -> i128 {
    let (year, month) = if month > 2 { (year, month - 3) } else { (year - 1, month + 9) };
    let leap_days = year.div_euclid(4) - year.div_euclid(100) + year.div_euclid(400);
    year * 365 + leap_days + (153 * month + 2) / 5 + day - 1 - DAYS_TO_1970
}

fn civil(days: i128) -> (i128, i128, i128) {
    // The estimate is at most one year too late.
    let estimate = ((days + DAYS_TO_1970 + 2) * 400).div_euclid(DAYS_PER_ERA);
    let year = estimate - i128::from(days_of(estimate, 3, 1) > days);
    let of_year = days - days_of(year, 3, 1);
    let month = (5 * of_year + 2) / 153;
    let day = of_year - (153 * month + 2) / 5 + 1;
    if month < 10 { (year, month + 3, day) } else { (year + 1, month - 9, day) }
}

/// Prints the ISO 8601 date that is `days` days after 1970-01-01. A year below 0 or above 9999 has a sign.
pub(crate) fn print_date(days: i128) -> String {
    let (year, month, day) = civil(days);
    if (0..10_000).contains(&year) {
        format!("{year:04}-{month:02}-{day:02}")
    } else {
        format!("{year:+05}-{month:02}-{day:02}")
    }
}

pub(crate) fn print_time(nanos: i128) -> String {
    let seconds = nanos / NANOS_PER_SECOND;
    let fraction = print_fraction(nanos % NANOS_PER_SECOND);
    format!("{:02}:{:02}:{:02}{fraction}", seconds / 3600, seconds / 60 % 60, seconds % 60)
}

/// Prints the fraction of a second: nothing for zero, or else a point and three, six or nine digits.
pub(crate) fn print_fraction(nanos: i128) -> String {
    format!(".{nanos:09}").trim_end_matches("000").trim_end_matches('.').to_owned()
}

pub(crate) fn print_date_time(nanos: i128) -> String {
    format!("{}T{}", print_date(nanos.div_euclid(NANOS_PER_DAY)), print_time(nanos.rem_euclid(NANOS_PER_DAY)))
}

pub(crate) fn number(text: &str, lengths: std::ops::RangeInclusive<usize>) -> Option<i128> {
    let is_valid = lengths.contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_digit());
    if is_valid { text.parse().ok() } else { None }
}

pub(crate) fn parse_date(text: &str) -> Option<i128> {
    let mut parts = text.rsplitn(3, '-');
    let day = number(parts.next()?, 2..=2)?;
    let month = number(parts.next()?, 2..=2)?;
    let year = parts.next()?;
    let year = match year.split_at_checked(1)? {
        ("-", digits) => -number(digits, 4..=12)?,
        ("+", digits) => number(digits, 4..=12)?,
        _ => number(year, 4..=4)?,
    };
    Some(days_of(year, month, day)).filter(|days| civil(*days) == (year, month, day))
}

/// Reads the digits after the point in a number of seconds as nanoseconds. Returns `None` if `digits` is empty,
/// contains anything but digits, or is more precise than a nanosecond.
pub(crate) fn parse_fraction(digits: &str) -> Option<i128> {
    if digits.is_empty() {
        return None;
    }
    number(&format!("{:0<9}", digits.trim_end_matches('0')), 9..=9)
}

pub(crate) fn parse_time(text: &str) -> Option<i128> {
    let (clock, fraction) = text.split_once(['.', ',']).unwrap_or((text, "0"));
    let mut parts = clock.splitn(3, ':');
    let part = |text: &str, limit| number(text, 2..=2).filter(|number| *number < limit);
    let hour = part(parts.next()?, 24)?;
    let minute = part(parts.next()?, 60)?;
    let second = part(parts.next().or((clock == text).then_some("00"))?, 60)?;
    Some((hour * 3600 + minute * 60 + second) * NANOS_PER_SECOND + parse_fraction(fraction)?)
}

/// Reads a date and time without an offset as nanoseconds since 1970.
pub(crate) fn parse_date_time(text: &str) -> Option<i128> {
    let (date, time) = text.split_once(['T', 't', ' '])?;
    Some(parse_date(date)? * NANOS_PER_DAY + parse_time(time)?)
}

/// Reads an ISO 8601 date and time that ends with `Z` or a UTC offset, as nanoseconds since 1970.
pub(crate) fn parse_instant(text: &str) -> Option<i128> {
    if let Some(local) = text.strip_suffix(['Z', 'z']) {
        return parse_date_time(local);
    }

    let (local, offset) = text.split_at(text.rfind(['+', '-'])?);
    let (hours, minutes) = offset[1..].split_at_checked(2)?;
    let minutes = if minutes.is_empty() { "00" } else { minutes.strip_prefix(':').unwrap_or(minutes) };
    if minutes.len() != 2 {
        return None;
    }

    let ahead = parse_time(&format!("{hours}:{minutes}"))?;
    Some(parse_date_time(local)? + if offset.starts_with('-') { ahead } else { -ahead })
}
