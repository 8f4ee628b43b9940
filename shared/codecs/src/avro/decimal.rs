//! Converts Avro decimals between their bytes and strings such as `-12.50`. They are strings in JSON because most JSON
//! parsers would round a number.

use crate::error::{CodecError, Result};
use crate::text::Digits;
use num_bigint::{BigInt, Sign};
use serde_json::Value;
use std::num::NonZeroUsize;

/// The highest precision of an Avro decimal that is read as a number. A decimal with a higher one is treated as plain
/// bytes, because the time to print a number grows with the square of its length.
const MAX_DIGITS: usize = 1000;

/// Returns precision and scale of a `bytes` or `fixed` type; `None` if it is no valid decimal, or if its precision
/// exceeds `MAX_DIGITS`.
pub(super) fn precision_and_scale(json: &Value) -> Option<(NonZeroUsize, usize)> {
    let number = |json: &Value| usize::try_from(json.as_u64()?).ok();
    let precision = number(&json["precision"])?;
    let scale = json.get("scale").map_or(Some(0), number)?;
    let is_valid = json["logicalType"] == "decimal" && precision <= MAX_DIGITS && scale <= precision;
    is_valid.then_some((NonZeroUsize::new(precision)?, scale))
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Decimal {
    pub(super) precision: usize,
    pub(super) scale: usize,
}

impl Decimal {
    pub(super) fn of(json: &Value) -> Option<Self> {
        precision_and_scale(json).map(|(precision, scale)| Self { precision: precision.get(), scale })
    }

    /// Converts a text such as `-12.50` to the decimal's bytes: as few as possible, or exactly `size` for a `fixed`.
    pub(super) fn parse(self, text: &str, size: Option<usize>) -> Result<Vec<u8>> {
        let digits = Digits::parse(text).ok_or_else(|| self.refuses(text))?;
        let scaled = digits.scaled(self.scale, self.precision).ok_or_else(|| self.refuses(text))?;
        let magnitude = scaled.parse::<u64>().map(BigInt::from).or_else(|_| scaled.parse()).map_err(CodecError::new)?;
        let mut bytes = if digits.is_negative { -magnitude } else { magnitude }.to_signed_bytes_be();
        if let Some(size) = size {
            let padding = size.checked_sub(bytes.len()).ok_or_else(|| self.refuses(text))?;
            bytes.splice(..0, std::iter::repeat_n(if digits.is_negative { 0xff } else { 0 }, padding));
        }
        Ok(bytes)
    }

    /// Checks that the decimal encoded in `bytes` has no more digits than this type's precision allows.
    pub(super) fn check(self, bytes: &[u8]) -> Result<()> {
        self.parse(&self.print(bytes)?, None).map(drop)
    }

    fn refuses(self, text: &str) -> CodecError {
        let Self { precision, scale } = self;
        CodecError::new(format_args!("no decimal of precision {precision} and scale {scale}: {text:?}"))
    }

    pub(super) fn print(self, bytes: &[u8]) -> Result<String> {
        let (is_negative, mut text) = if bytes.len() <= 8 {
            let sign = if bytes.first().is_some_and(|first| *first >= 0x80) { -1 } else { 0 };
            let number = bytes.iter().fold(sign, |number: i64, byte| (number << 8) | i64::from(*byte));
            (number < 0, number.unsigned_abs().to_string())
        } else {
            let number = BigInt::from_signed_bytes_be(bytes);
            // A digit has less than four bits.
            if number.bits() > 4 * MAX_DIGITS as u64 {
                return Err(CodecError::new(format_args!("a decimal has more than {MAX_DIGITS} digits")));
            }
            (number.sign() == Sign::Minus, number.magnitude().to_string())
        };
        text.insert_str(0, &"0".repeat((self.scale + 1).saturating_sub(text.len())));
        if self.scale > 0 {
            text.insert(text.len() - self.scale, '.');
        }
        if is_negative {
            text.insert(0, '-');
        }
        Ok(text)
    }
}
