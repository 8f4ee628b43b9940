//! Proposes example strings and numbers within the bounds of a JSON Schema, the most plausible first.

use super::keywords::Keywords;
use crate::error::Result;
use crate::example::{Budget, words};
use serde_json::Value;

/// Further candidates for an example string, in case the schema has a common `pattern` such as `^[A-Z]+$`.
const FOR_PATTERNS: [&str; 3] = ["abc", "ABC", "123"];
/// The number up to which a double holds every whole number exactly.
const MAX_EXACT: f64 = 9_007_199_254_740_992.0;

/// Returns candidate strings for an example, fitted to the schema's length bounds. `ordinal` makes the items of an
/// array differ, unless a format or a length prevents it.
pub(super) fn texts(keywords: &Keywords<'_>, name: &str, ordinal: usize, budget: &mut Budget) -> Result<Vec<Value>> {
    let (least, most) = keywords.counts("minLength", "maxLength");
    let formatted = keywords.all("format").find_map(|format| words::of_format(format.as_str()?));
    let first = content(keywords).or(formatted).map_or_else(|| words::text(name), str::to_owned);
    let widest = first.chars().map(char::len_utf8).fold(1, usize::max);
    budget.text(least.saturating_mul(widest).max(first.len()))?;
    let suffix = if ordinal == 0 { String::new() } else { (ordinal + 1).to_string() };
    let fitted = |text: &str| {
        let length = (text.chars().count() + suffix.len()).max(least).min(most);
        let start: String = text.chars().cycle().take(length.saturating_sub(suffix.len())).collect();
        Value::from(start + &suffix)
    };
    Ok([&*first].into_iter().chain(FOR_PATTERNS).map(fitted).collect())
}

/// Returns an example string for a schema whose `contentMediaType` is JSON or whose `contentEncoding` is base64, and
/// `None` for any other schema.
fn content(keywords: &Keywords<'_>) -> Option<&'static str> {
    let has = |keyword, name: &str| keywords.all(keyword).any(|given| given == name);
    match (has("contentMediaType", "application/json"), has("contentEncoding", "base64")) {
        (true, true) => Some("e30="),
        (true, false) => Some("{}"),
        (false, true) => Some("ZXhhbXBsZQ=="),
        (false, false) => None,
    }
}

/// Returns candidate numbers for an example, within the schema's bounds. `ordinal` makes the items of an array differ,
/// if the bounds leave room.
pub(super) fn numbers(keywords: &Keywords<'_>, name: &str, ordinal: usize, is_whole: bool) -> Vec<Value> {
    let given = |keyword| keywords.all(keyword).filter_map(Value::as_f64);
    let above = given("exclusiveMinimum").fold(f64::NEG_INFINITY, f64::max);
    let below = given("exclusiveMaximum").fold(f64::INFINITY, f64::min);
    let least = given("minimum").fold(above, f64::max);
    let most = given("maximum").fold(below, f64::min);
    let step = given("multipleOf").reduce(|one, other| if one % other == 0.0 { one } else { one * other });
    let unit = step.unwrap_or(1.0);
    let offset = f64::from(u32::try_from(ordinal).unwrap_or(u32::MAX)) * unit;
    let liked = if is_whole { words::integer(name).into() } else { words::FRACTION };
    let near = liked.max(least).min(most);
    let rounded = |number: f64| match step {
        Some(step) => without_noise((number / step).ceil() * step),
        None if is_whole => number.ceil(),
        None => number,
    };
    let tries = [near + offset, near - offset, near + offset + unit, near - offset - unit, least.midpoint(most), 0.0];
    let is_within = |number: &f64| (least..=most).contains(number) && *number > above && *number < below;
    let fitting = tries.into_iter().map(rounded).filter(is_within);
    fitting.filter(|number| !is_whole || number.fract() == 0.0).map(json_of).collect()
}

/// Rounds to 15 significant digits, which removes floating-point noise: 0.30000000000000004 becomes 0.3.
fn without_noise(number: f64) -> f64 {
    format!("{number:.14e}").parse().unwrap_or(number)
}

#[expect(clippy::cast_possible_truncation, reason = "the number is whole and small enough")]
pub(super) fn json_of(number: f64) -> Value {
    if number.fract() == 0.0 && number.abs() <= MAX_EXACT { (number as i64).into() } else { number.into() }
}
