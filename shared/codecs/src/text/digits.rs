//! Parses and compares decimal numbers of any length, without rounding.

use std::cmp::Ordering;
use std::fmt;

/// A number as its significant digits times a power of ten. Spellings such as `1.50` and `15e-1` compare equal.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Digits {
    pub(crate) is_negative: bool,
    /// The number's digits without leading and trailing zeros. They are empty for zero.
    significant: String,
    exponent: i64,
}

/// The limit to which the size of a number's exponent, positive or negative, is clamped. It is far beyond what any
/// number type holds.
const LARGEST_EXPONENT: i64 = 1 << 40;

impl Digits {
    /// The most digits of a divisor for `is_multiple_of`, so that ten times the divisor fits into 128 bits.
    pub(crate) const MAX_DIVISOR_DIGITS: usize = 37;

    /// Parses a decimal number of any length, such as `-12.50` or `0E-8`. Returns `None` if `text` is no such number.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let are_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
        let (is_negative, text) = signed(text);
        let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
        let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
        let (is_small, exponent) = signed(exponent);
        if whole.is_empty() || exponent.is_empty() || ![whole, fraction, exponent].into_iter().all(are_digits) {
            return None;
        }
        let exponent = exponent.parse().unwrap_or(LARGEST_EXPONENT).min(LARGEST_EXPONENT);
        let all = [whole, fraction].concat();
        let kept = all.trim_end_matches('0');
        let shift = i64::try_from(whole.len()).ok()? - i64::try_from(kept.len()).ok()?;
        let significant = kept.trim_start_matches('0').to_owned();
        if significant.is_empty() {
            return Some(Self::default());
        }
        Some(Self { is_negative, significant, exponent: shift + if is_small { -exponent } else { exponent } })
    }

    pub(crate) fn count(&self) -> usize {
        self.significant.len()
    }

    pub(crate) fn is_whole(&self) -> bool {
        self.exponent >= 0
    }

    /// Multiplies the number by ten to the power of `scale`, and returns the digits of the result, without a sign.
    /// Returns `None` if the result is not whole, or has more than `most` digits.
    pub(crate) fn scaled(&self, scale: usize, most: usize) -> Option<String> {
        if self.significant.is_empty() {
            return Some("0".to_owned());
        }
        let zeros = usize::try_from(self.exponent + i64::try_from(scale).ok()?).ok()?;
        (zeros <= most.checked_sub(self.count())?)
            .then(|| self.significant.chars().chain(std::iter::repeat_n('0', zeros)).collect())
    }

    pub(crate) fn compared(&self, other: &Self) -> Ordering {
        // The place of the first digit decides, and then the digits from the left. Zero has no such place.
        let place =
            |one: &Self| i64::try_from(one.count()).ok().filter(|&count| count > 0).map(|count| count + one.exponent);
        let by_size = place(self).cmp(&place(other)).then_with(|| self.significant.cmp(&other.significant));
        other.is_negative.cmp(&self.is_negative).then(if self.is_negative { by_size.reverse() } else { by_size })
    }

    /// Whether this number is an exact multiple of `divisor`, which must not be zero, and may have at most
    /// [`Self::MAX_DIVISOR_DIGITS`] significant digits.
    pub(crate) fn is_multiple_of(&self, divisor: &Self) -> bool {
        let (Ok(zeros), Ok(modulus)) =
            (usize::try_from(self.exponent - divisor.exponent), divisor.significant.parse::<u128>())
        else {
            return self.significant.is_empty();
        };
        // A zero brings one factor 2 and one 5, and the divisor has fewer of each than bits.
        let zeros = std::iter::repeat_n(b'0', zeros.min(modulus.ilog2() as usize));
        self.significant.bytes().chain(zeros).fold(0, |rest, digit| (rest * 10 + u128::from(digit - b'0')) % modulus)
            == 0
    }

    pub(crate) fn whole(&self) -> Option<i128> {
        let magnitude: i128 = self.scaled(0, 38)?.parse().ok()?;
        Some(if self.is_negative { -magnitude } else { magnitude })
    }
}

impl fmt::Display for Digits {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}0{}e{}", if self.is_negative { "-" } else { "" }, self.significant, self.exponent)
    }
}

fn signed(text: &str) -> (bool, &str) {
    text.strip_prefix('-').map_or((false, text.strip_prefix('+').unwrap_or(text)), |rest| (true, rest))
}
