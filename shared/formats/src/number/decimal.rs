//! Decimal numbers of any size.

use std::ops::RangeInclusive;

/// An exact decimal number of any size, whose magnitude is `digits` × 10^−`scale`. It keeps trailing zeros, so `1.50`
/// has the digits `150` and the scale 2.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Decimal {
    /// Whether the number has a minus sign. It is true for `-0` too.
    pub(crate) negative: bool,
    /// The decimal digits, without the point and without leading zeros. The number zero is `0`.
    pub(crate) digits: String,
    pub(crate) scale: i64,
}

impl Decimal {
    /// Parses a decimal number such as `-12.34e5`, `.5` or `5.`. Returns `None` if the text is no such number, or if
    /// its exponent is outside `exponents`.
    pub(crate) fn parse(text: &str, exponents: RangeInclusive<i64>) -> Option<Self> {
        let (negative, text) = text.strip_prefix('-').map_or((false, text), |rest| (true, rest));
        let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
        let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
        let mut digits = [whole, fraction].concat();
        if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
            return None;
        }
        let exponent = exponent.parse().ok().filter(|exponent| exponents.contains(exponent))?;
        let zeros = digits.bytes().take_while(|digit| *digit == b'0').count();
        digits.drain(..zeros.min(digits.len() - 1));
        let scale = i64::try_from(fraction.len()).ok()? - exponent;
        Some(Self { negative, digits, scale })
    }

    pub(crate) fn is_zero(&self) -> bool {
        self.digits == "0"
    }

    /// Returns an equal number whose digits have no trailing zeros, so that `1.50` becomes `1.5`. A zero loses its
    /// sign.
    pub(crate) fn trimmed(&self) -> Self {
        if self.is_zero() {
            return Self { negative: false, digits: "0".to_owned(), scale: 0 };
        }
        let digits = self.digits.trim_end_matches('0');
        let zeros = i64::try_from(self.digits.len() - digits.len()).unwrap_or(0);
        Self { negative: self.negative, digits: digits.to_owned(), scale: self.scale - zeros }
    }

    /// Prints the number as Java's `BigDecimal.toString` does.
    pub(crate) fn to_java(&self) -> String {
        let sign = if self.negative && !self.is_zero() { "-" } else { "" };
        let digits = &self.digits;
        let count = i64::try_from(digits.len()).unwrap_or(i64::MAX);
        if self.scale == 0 {
            return format!("{sign}{digits}");
        }
        let exponent = count - 1 - self.scale;
        if self.scale < 0 || exponent < -6 {
            let (first, rest) = digits.split_at(1);
            let point = if rest.is_empty() { "" } else { "." };
            return format!("{sign}{first}{point}{rest}E{exponent:+}");
        }
        let scale = usize::try_from(self.scale).unwrap_or(0);
        let padded = format!("{digits:0>width$}", width = scale + 1);
        let (whole, fraction) = padded.split_at(padded.len() - scale);
        format!("{sign}{whole}.{fraction}")
    }
}
