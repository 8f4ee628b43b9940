//! Compares two values of JSON Schema's `multipleOf` with exact arithmetic (json-diff-rules.md §4).

use std::cmp::Ordering;

use crate::json::number::decimal;
use crate::number::decimal::Decimal;

/// The base in which the long division stores big integers: each `u64`, called a limb, holds nine decimal digits.
const BASE: u64 = 1_000_000_000;

/// The most trailing zeros of a dividend that the long division processes. A divisor has at most 1,000 digits, so
/// further zeros cannot change whether it divides the number.
const ENOUGH_ZEROS: u64 = 4_000;

/// How the new value of a `multipleOf` keyword relates to its old value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Multiple {
    Same,
    /// The new `multipleOf` is a multiple of the old value, as in a change from 2 to 4.
    Expanded,
    /// The old `multipleOf` is a multiple of the new value, as in a change from 4 to 2.
    Reduced,
    Other,
}

/// Compares two values of `multipleOf` exactly.
pub(crate) fn compare(old: &str, new: &str) -> Multiple {
    let (Some(old), Some(new)) = (decimal(old), decimal(new)) else {
        return if old == new { Multiple::Same } else { Multiple::Other };
    };
    let old = old.trimmed();
    let new = new.trimmed();
    if old == new {
        return Multiple::Same;
    }
    if is_multiple(&new, &old) {
        return Multiple::Expanded;
    }
    if is_multiple(&old, &new) { Multiple::Reduced } else { Multiple::Other }
}

/// Whether `number` is a multiple of `divisor`. The digits of both must have no trailing zeros. It is always false if
/// `divisor` is zero.
fn is_multiple(number: &Decimal, divisor: &Decimal) -> bool {
    if divisor.digits == "0" {
        return false;
    }
    if number.digits == "0" {
        return true;
    }
    // The divisor ends in zeros that the number does not have.
    let Ok(zeros) = u64::try_from(divisor.scale - number.scale) else {
        return false;
    };
    let divisor = limbs(&divisor.digits);
    let zeros = usize::try_from(zeros.min(ENOUGH_ZEROS)).unwrap_or(0);
    let digits = number.digits.bytes().chain(std::iter::repeat_n(b'0', zeros));
    let rest = digits.fold(Vec::new(), |rest, digit| next_rest(rest, u64::from(digit - b'0'), &divisor));
    rest.iter().all(|limb| *limb == 0)
}

/// Converts decimal digits into a big integer: its limbs in base 10⁹, the least significant first.
fn limbs(digits: &str) -> Vec<u64> {
    digits.bytes().fold(Vec::new(), |limbs, digit| times_ten_plus(limbs, u64::from(digit - b'0')))
}

fn times_ten_plus(mut limbs: Vec<u64>, digit: u64) -> Vec<u64> {
    let mut carry = digit;
    for limb in &mut limbs {
        let value = *limb * 10 + carry;
        *limb = value % BASE;
        carry = value / BASE;
    }
    if carry > 0 {
        limbs.push(carry);
    }
    limbs
}

/// Does one step of a long division: appends the decimal `digit` to the remainder `rest`, and returns the new
/// remainder.
fn next_rest(rest: Vec<u64>, digit: u64, divisor: &[u64]) -> Vec<u64> {
    let mut rest = times_ten_plus(rest, digit);
    while compare_limbs(&rest, divisor) != Ordering::Less {
        subtract(&mut rest, divisor);
    }
    rest
}

fn compare_limbs(left: &[u64], right: &[u64]) -> Ordering {
    left.len().cmp(&right.len()).then_with(|| left.iter().rev().cmp(right.iter().rev()))
}

/// Subtracts the big integer `what` from `from`, which must be at least as large.
fn subtract(from: &mut Vec<u64>, what: &[u64]) {
    let mut borrow = 0;
    for (index, limb) in from.iter_mut().enumerate() {
        let minus = what.get(index).copied().unwrap_or(0) + borrow;
        borrow = u64::from(*limb < minus);
        *limb = *limb + borrow * BASE - minus;
    }
    while from.last() == Some(&0) {
        from.pop();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn multiples() {
        for (old, new, expected) in [
            ("1", "1.00", Multiple::Same),
            ("0.10", "1e-1", Multiple::Same),
            ("0", "0.0", Multiple::Same),
            ("0.5", "10", Multiple::Expanded),
            ("10", "0.5", Multiple::Reduced),
            ("3", "7", Multiple::Other),
            ("-2", "4", Multiple::Expanded),
            ("0.7", "2.1", Multiple::Expanded),
            ("0.3", "1", Multiple::Other),
            ("0", "5", Multiple::Reduced),
            ("5", "0", Multiple::Expanded),
            ("7", "1e999999999", Multiple::Other),
            ("1024", "1e999999999", Multiple::Expanded),
            ("1e999999999", "7", Multiple::Other),
            ("123456789012345678901", "246913578024691357802", Multiple::Expanded),
            ("999999999999999999999", "1999999999999999999998", Multiple::Expanded),
            ("999999999999999999998", "1999999999999999999998", Multiple::Other),
        ] {
            assert_eq!(compare(old, new), expected, "{old} {new}");
        }
    }
}
