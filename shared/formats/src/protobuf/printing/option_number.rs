//! Normalizes the numbers in Protobuf options. They are parsed as by Commons Lang's `NumberUtils`, and printed as by
//! Java's `DecimalFormat`.
//!
//! At most three digits after the point, half to even; no exponent. A number that is the same as a float and as a
//! double goes through the float, with the digits of the float.

use crate::number::decimal::Decimal;

/// The largest exponent, of either sign, with which a number in an option is normalized. A number with a larger
/// exponent stays as written.
const MAX_EXPONENT: i64 = 400;

/// The greatest length of a number in an option that is normalized, in bytes. A longer one stays as written.
const MAX_DIGITS: usize = 1000;

/// Returns the normalized text of a number in an option, or `None` if it stays as written, like `-inf` or `10x`. As in
/// Java, the suffixes `L`, `F` and `D` mark a long, a float and a double.
pub(super) fn normalized(token: &str) -> Option<String> {
    if token.len() > MAX_DIGITS {
        return None;
    }

    let (negative, digits) = token.strip_prefix('-').map_or((false, token), |rest| (true, rest));
    if let Some(digits) = digits.strip_prefix("0x").or_else(|| digits.strip_prefix("0X")) {
        return in_radix(negative, digits, 16);
    }

    match digits.chars().last()? {
        'l' | 'L' => {
            let digits = &digits[..digits.len() - 1];
            all_digits(digits).then(|| signed(negative, trim_zeros(digits)))
        }
        'f' | 'F' => {
            let text = &token[..token.len() - 1];
            let exact_value = read(text)?;
            let float: f32 = text.parse().ok()?;
            let is_in_float_range = float.is_finite() && (float != 0.0 || exact_value.is_zero());
            if is_in_float_range {
                return Some(from_double(f64::from(float)));
            }
            double_or_decimal(text, &exact_value)
        }
        'd' | 'D' => {
            let text = &token[..token.len() - 1];
            double_or_decimal(text, &read(text)?)
        }
        _ if all_digits(digits) => integer(negative, digits),
        _ => fraction(token, &read(token)?),
    }
}

fn all_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn trim_zeros(digits: &str) -> &str {
    let trimmed = digits.trim_start_matches('0');
    if trimmed.is_empty() { "0" } else { trimmed }
}

/// Puts a minus sign before the digits of a negative integer, unless it is zero.
fn signed(negative: bool, digits: &str) -> String {
    if negative && digits != "0" { format!("-{digits}") } else { digits.to_owned() }
}

/// Returns an integer in decimal. A leading zero in `digits` means octal, as in Java.
fn integer(negative: bool, digits: &str) -> Option<String> {
    match digits.strip_prefix('0') {
        Some(octal) if !octal.is_empty() => in_radix(negative, octal, 8),
        _ => Some(signed(negative, trim_zeros(digits))),
    }
}

/// Converts an integer of any length from `radix` to decimal. Returns `None` if `digits` is empty or not valid.
fn in_radix(negative: bool, digits: &str, radix: u32) -> Option<String> {
    if digits.is_empty() {
        return None;
    }
    // Least significant first.
    let mut decimal = vec![0_u8];
    for digit in digits.chars() {
        let mut carry = digit.to_digit(radix)?;
        for place in &mut decimal {
            let value = u32::from(*place) * radix + carry;
            *place = u8::try_from(value % 10).unwrap_or(0);
            carry = value / 10;
        }
        while carry > 0 {
            decimal.push(u8::try_from(carry % 10).unwrap_or(0));
            carry /= 10;
        }
    }
    let text: String = decimal.iter().rev().map(|digit| char::from(b'0' + digit)).collect();
    Some(signed(negative, trim_zeros(&text)))
}

/// Parses a number such as `1.5e3` as an exact decimal. Returns `None` if it is malformed, has a suffix such as `f`, or
/// has an exponent beyond `MAX_EXPONENT`.
fn read(text: &str) -> Option<Decimal> {
    Decimal::parse(text, -MAX_EXPONENT..=MAX_EXPONENT)
}

/// Returns the position of the decimal point, counted from the first significant digit: 2 for 12.5, and -1 for 0.05.
fn point(number: &Decimal) -> i64 {
    i64::try_from(number.digits.len()).unwrap_or(i64::MAX) - number.scale
}

/// Prints an exact decimal without an exponent, rounded half to even to at most three digits after the point.
fn rounded(number: &Decimal) -> String {
    let mut digits: Vec<u8> = number.digits.bytes().map(|digit| digit - b'0').collect();
    let mut point = point(number);
    while point < 0 {
        digits.insert(0, 0);
        point += 1;
    }
    let point = usize::try_from(point).unwrap_or(0);
    digits.resize(digits.len().max(point), 0);
    let kept = point + 3;
    if digits.len() > kept {
        let first = digits[kept];
        let more = digits[kept + 1..].iter().any(|digit| *digit != 0);
        let odd = kept.checked_sub(1).is_some_and(|last| digits[last] % 2 == 1);
        digits.truncate(kept);
        if first > 5 || first == 5 && (more || odd) {
            return print(number.negative, &incremented(&digits), point + 1);
        }
    }
    print(number.negative, &digits, point)
}

/// Adds one to a number given as decimal digits. The result has an extra leading digit for the carry.
fn incremented(digits: &[u8]) -> Vec<u8> {
    let mut sum = vec![0];
    sum.extend_from_slice(digits);
    for digit in sum.iter_mut().rev() {
        if *digit < 9 {
            *digit += 1;
            break;
        }
        *digit = 0;
    }
    sum
}

fn print(negative: bool, digits: &[u8], point: usize) -> String {
    let text = |digits: &[u8]| digits.iter().map(|digit| char::from(b'0' + digit)).collect::<String>();
    let whole = text(&digits[..point]);
    let fraction = text(&digits[point..]);
    let whole = trim_zeros(&whole);
    let fraction = fraction.trim_end_matches('0');
    let sign = if negative { "-" } else { "" };
    if fraction.is_empty() { format!("{sign}{whole}") } else { format!("{sign}{whole}.{fraction}") }
}

fn fraction(text: &str, decimal: &Decimal) -> Option<String> {
    let float: f32 = text.parse().ok()?;
    let double: f64 = text.parse().ok()?;
    let float_holds = float.is_finite() && (float != 0.0 || decimal.is_zero());
    // Java compares their shortest texts.
    if float_holds && format!("{float:e}") == format!("{double:e}") {
        return Some(from_double(f64::from(float)));
    }
    double_or_decimal(text, decimal)
}

fn double_or_decimal(text: &str, decimal: &Decimal) -> Option<String> {
    let double: f64 = text.parse().ok()?;
    let double_holds = double.is_finite() && (double != 0.0 || decimal.is_zero());
    let shortest = format!("{double:e}");
    let same = |read: &Decimal| {
        let read = read.trimmed();
        let decimal = decimal.trimmed();
        read.digits == decimal.digits && read.scale == decimal.scale
    };
    if double_holds && (decimal.is_zero() || read(&shortest).is_some_and(|read| same(&read))) {
        return Some(from_double(double));
    }
    Some(rounded(decimal))
}

/// Prints a double with at most three digits after the point. It uses the shortest digits if they fit, and otherwise
/// rounds the exact binary value.
fn from_double(double: f64) -> String {
    let shortest = format!("{double:e}");
    let Some(decimal) = read(&shortest) else { return shortest };
    if decimal.scale <= 3 {
        return rounded(&decimal);
    }
    let three_digits = format!("{double:.3}");
    read(&three_digits).map_or_else(|| three_digits.clone(), |decimal| rounded(&decimal))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers() {
        for (token, expected) in [
            ("0xFF", "255"),
            ("0XfF", "255"),
            ("-0x10", "-16"),
            ("0xFFFFFFFFFFFFFFFFFF", "4722366482869645213695"),
            ("010", "8"),
            ("0", "0"),
            ("-0", "0"),
            ("00", "0"),
            ("12345678901234567890123", "12345678901234567890123"),
            ("1.50", "1.5"),
            ("-1.50", "-1.5"),
            ("1.0e3", "1000"),
            ("1e20", "100000002004087730000"),
            ("1.23456", "1.235"),
            ("-0.00001", "-0"),
            ("0.0625", "0.062"),
            ("0.1875", "0.188"),
            ("0.0005", "0.001"),
            ("-0.0", "-0"),
            ("1.", "1"),
            ("-.5", "-0.5"),
            ("10f", "10"),
            ("1.23f", "1.23"),
            ("10d", "10"),
            ("10L", "10"),
            ("999.9999", "1000"),
            ("12345.67890123456789012345", "12345.679"),
            ("2.5e-3", "0.002"),
            ("1e-400", "0"),
        ] {
            assert_eq!(normalized(token).as_deref(), Some(expected), "{token}");
        }
    }

    #[test]
    fn tokens_that_stay() {
        for token in ["-inf", "-nan", "1x", "0x", "08", "1e", "1e1e1", "1.2.3", "-", "1e999999", "1.5L", "0x1.8p3"] {
            assert_eq!(normalized(token), None, "{token}");
        }
        assert_eq!(normalized(&"9".repeat(MAX_DIGITS + 1)), None);
    }
}
