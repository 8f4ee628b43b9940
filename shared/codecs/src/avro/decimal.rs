//! Decimals as texts such as `-12.50`. A JSON number would lose digits.

use crate::error::{CodecError, Result};
use apache_avro::Decimal;
use apache_avro::schema::{DecimalSchema, InnerDecimalSchema};
use num_bigint::{BigInt, Sign};
use serde_json::{Number, Value};
use std::num::NonZeroUsize;

/// The time to print a number grows with the square of its length. A decimal of more precision counts as bytes.
const MAX_DIGITS: usize = 1000;

/// Returns precision and scale of a `bytes` or `fixed` type; `None` if it is no valid decimal.
pub(super) fn precision_and_scale(json: &Value) -> Option<(NonZeroUsize, usize)> {
    let number = |json: &Value| usize::try_from(json.as_u64()?).ok();
    let (precision, scale) = (number(&json["precision"])?, json.get("scale").map_or(Some(0), number)?);
    let is_valid = json["logicalType"] == "decimal" && precision <= MAX_DIGITS && scale <= precision;
    is_valid.then_some((NonZeroUsize::new(precision)?, scale))
}

/// Writes a number without an exponent. One that was read as a double may have lost digits if it has many.
pub(super) fn text_of(number: &Number) -> Result<String> {
    let Some(double) = number.as_f64().filter(|_| number.is_f64()) else { return Ok(number.to_string()) };
    let text = double.to_string();
    if text.replace(['-', '.'], "").trim_start_matches('0').len() > f64::DIGITS as usize {
        return Err(CodecError::new("a decimal of more than 15 digits must be a string"));
    }
    Ok(text)
}

pub(super) fn parse(text: &str, schema: &DecimalSchema) -> Result<Decimal> {
    let (precision, scale) = (usize::from(schema.precision), schema.scale);
    let refuse = || CodecError::new(format_args!("no decimal of precision {precision} and scale {scale}: {text:?}"));
    let (sign, unsigned) = text.strip_prefix('-').map_or(("", text), |rest| ("-", rest));
    let (whole, fraction) = unsigned.split_once('.').unwrap_or((unsigned, ""));
    let fraction = fraction.trim_end_matches('0');
    let digits = format!("{whole}{fraction:0<scale$}");
    let digits = digits.trim_start_matches('0');
    if whole.is_empty()
        || fraction.len() > scale
        || digits.len() > precision
        || !digits.bytes().all(|byte| byte.is_ascii_digit())
    {
        return Err(refuse());
    }
    let bytes = format!("{sign}0{digits}").parse::<BigInt>().map_err(|_| refuse())?.to_signed_bytes_be();
    if matches!(&schema.inner, InnerDecimalSchema::Fixed(fixed) if bytes.len() > fixed.size) {
        return Err(refuse());
    }
    Decimal::new(bytes).map_err(CodecError::new)
}

pub(super) fn print(decimal: Decimal, scale: usize) -> Result<String> {
    let number = BigInt::from(decimal);
    // A digit has less than four bits.
    if number.bits() > 4 * MAX_DIGITS as u64 {
        return Err(CodecError::new(format_args!("a decimal has more than {MAX_DIGITS} digits")));
    }
    let sign = if number.sign() == Sign::Minus { "-" } else { "" };
    let mut text = format!("{sign}{:0width$}", number.magnitude(), width = scale + 1);
    if scale > 0 {
        text.insert(text.len() - scale, '.');
    }
    Ok(text)
}
