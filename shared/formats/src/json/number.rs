//! Spells the numbers of a JSON Schema as they are stored, and converts the numeric values of keywords as Java does
//! (json-canonical.md, stored text).

use std::ops::RangeInclusive;

use crate::number::decimal::Decimal;
use crate::number::integer::is_integer;

/// The exponents that a decimal number may have. Java's `BigDecimal` stores its scale in 32 bits.
const EXPONENTS: RangeInclusive<i64> = i32::MIN as i64..=i32::MAX as i64;

/// Returns the spelling in which a schema's number is stored. An integer keeps its digits, and a decimal is printed as
/// Java's `BigDecimal` prints it, so that `1e5` becomes `1E+5`.
pub(super) fn stored(text: &str) -> Box<str> {
    if text == "-0" {
        return "0".into();
    }
    if is_integer(text) || !text.ends_with(|last: char| last.is_ascii_digit()) {
        return text.into();
    }
    match decimal(text) {
        Some(decimal) => decimal.to_java().into(),
        None => text.into(),
    }
}

/// Converts the text of a number to a 32-bit integer, as Java's `Number.intValue` does: the fraction is cut off, and a
/// number that does not fit wraps around. A text that cannot be parsed gives 0.
pub(super) fn int_value(text: &str) -> i64 {
    let Some(decimal) = decimal(text) else {
        return 0;
    };
    let digits = match usize::try_from(decimal.scale) {
        Ok(cut) => decimal.digits.get(..decimal.digits.len().saturating_sub(cut)).unwrap_or_default().to_owned(),
        // 32 zeros make a multiple of 2^32, and so does any greater number of them.
        Err(_) => {
            decimal.digits.clone() + &"0".repeat(usize::try_from(-decimal.scale).map_or(32, |zeros| zeros.min(32)))
        }
    };
    let bits = digits.bytes().fold(0_u32, |bits, digit| bits.wrapping_mul(10).wrapping_add(u32::from(digit - b'0')));
    let value = i64::from(bits.cast_signed());
    let wrapped = if decimal.negative { value.wrapping_neg() } else { value };
    // The negation of the smallest 32-bit number is that number.
    if wrapped == 1 << 31 { -wrapped } else { wrapped }
}

/// Parses a number as an exact decimal. Returns `None` if it is none, or if its exponent is too large for Java.
pub(super) fn decimal(text: &str) -> Option<Decimal> {
    Decimal::parse(text, EXPONENTS)
}

/// Parses the text of a number as an `f64`. A number that is too large gives an infinity, and an invalid text `NaN`.
pub(super) fn as_double(text: &str) -> f64 {
    text.parse().unwrap_or(f64::NAN)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stored_texts() {
        for (text, expected) in [
            ("10", "10"),
            ("-0", "0"),
            ("-7", "-7"),
            ("10.0", "10.0"),
            ("100.00", "100.00"),
            ("1e5", "1E+5"),
            ("1.5e3", "1.5E+3"),
            ("1.0e2", "1.0E+2"),
            ("-12.5e-1", "-1.25"),
            ("1e-5", "0.00001"),
            ("0.000001", "0.000001"),
            ("0.0000001", "1E-7"),
            ("123e-9", "1.23E-7"),
            ("5e0", "5"),
            ("0e10", "0E+10"),
            ("-0.0", "0.0"),
            ("0.00", "0.00"),
            ("00.5", "0.5"),
            ("1e99999999999", "1e99999999999"),
            ("NaN", "NaN"),
        ] {
            assert_eq!(&*stored(text), expected, "{text}");
        }
    }

    #[test]
    fn integers_in_java() {
        for (text, value) in [
            ("7", 7),
            ("-7", -7),
            ("1.9", 1),
            ("0.5", 0),
            ("1e3", 1000),
            ("3000000000", -1_294_967_296),
            ("-2147483648", -2_147_483_648),
            ("2147483648", -2_147_483_648),
            ("4294967296", 0),
            ("1e2000000000", 0),
        ] {
            assert_eq!(int_value(text), value, "{text}");
        }
    }
}
