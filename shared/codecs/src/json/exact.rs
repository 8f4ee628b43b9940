//! Exact versions of the JSON Schema keywords that compare numbers, such as `minimum` and `const`. The `jsonschema`
//! library compares doubles, so it would take two long numbers that differ for equal.

use super::metered::{Metered, MeteredJson, step};
use super::spelling::{DATA_KEYWORDS, SCHEMA_MAP_KEYWORDS};
use crate::text::{Digits, Json, numbers};
use jsonschema::json::Node;
use jsonschema::{Keyword, ValidationError};
use serde_json::{Map, Value};
use std::cmp::Ordering;
use std::collections::HashSet;

/// The private keyword to which `const` is renamed if its value contains a number, so that all digits are compared.
/// The value is wrapped in a list of one item.
pub(super) const CONST: &str = "registrar-const";
/// The private keyword to which `enum` is renamed if its values contain a number, so that all digits are compared.
pub(super) const ENUM: &str = "registrar-enum";
pub(super) const BOUNDS: [&str; 4] = ["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum"];
/// How many times each digit counts in the work of checking `multipleOf`, since dividing is slower than reading.
const DIVISION_WEIGHT: usize = 16;

type Compiled = Result<Box<dyn for<'i> Keyword<'i, MeteredJson>>, ValidationError<'static>>;

/// Returns the text of a number in a JSON Schema, or `None` if `value` is not a number. A number that was wrapped in a
/// marked string to keep its digits counts too.
fn written(value: &Value) -> Option<String> {
    value.as_number().map(ToString::to_string).or_else(|| Some(numbers::carried(value.as_str()?)?.to_owned()))
}

fn has_number(value: &Value) -> bool {
    written(value).is_some() || crate::limits::children(value).any(has_number)
}

/// Prepares a schema so that its numbers are compared with all their digits.
///
/// Numbers that a double would round arrive as marked strings (see [`numbers::quoted`]). They stay so in data, bounds
/// and `multipleOf`, and become numbers again everywhere else. A `const` or `enum` with a number is renamed, so that
/// this module checks it instead of the library. `has_const` is false for draft 4, which lacks that keyword.
pub(super) fn use_exact_keywords(schema: &mut Value, has_const: bool) {
    let keywords = match schema {
        Value::Object(keywords) => keywords,
        Value::Array(schemas) => {
            for subschema in schemas {
                use_exact_keywords(subschema, has_const);
            }
            return;
        }
        scalar => {
            if let Some(number) = scalar.as_str().and_then(numbers::carried).and_then(|text| text.parse().ok()) {
                *scalar = Value::Number(number);
            }
            return;
        }
    };

    for (keyword, value) in &mut *keywords {
        match (keyword.as_str(), value) {
            (keyword, _) if DATA_KEYWORDS.contains(&keyword) => {}
            (keyword, Value::String(_)) if BOUNDS.contains(&keyword) || keyword == "multipleOf" => {}
            (keyword, Value::Object(schemas)) if SCHEMA_MAP_KEYWORDS.contains(&keyword) => {
                schemas.values_mut().for_each(|subschema| use_exact_keywords(subschema, has_const));
            }
            (_, value) => use_exact_keywords(value, has_const),
        }
    }

    if has_const
        && keywords.get("const").is_some_and(has_number)
        && let Some(value) = keywords.remove("const")
    {
        keywords.insert(CONST.to_owned(), Value::Array(vec![value]));
    }
    if keywords.get("enum").is_some_and(|values| values.is_array() && has_number(values))
        && let Some(values) = keywords.remove("enum")
    {
        keywords.insert(ENUM.to_owned(), values);
    }
}

/// Converts a JSON value to a key for comparing, so that values which JSON Schema calls equal, such as `1` and `1.0`,
/// get equal keys. `is_of_schema` says that the value is from a schema, where a marked string may stand for a number.
pub(super) fn comparable(value: &Json<'_>, is_of_schema: bool) -> Value {
    let number = |text: &str| Value::String(format!("n{}", Digits::parse(text).unwrap_or_default()));
    match value {
        Json::Null => Value::Null,
        Json::Bool(flag) => Value::Bool(*flag),
        Json::Number(written) => number(&written.text),
        Json::String(text) => match numbers::carried(text) {
            Some(digits) if is_of_schema => number(digits),
            _ => Value::String(format!("s{text}")),
        },
        Json::Array(items) => items.iter().map(|item| comparable(item, is_of_schema)).collect(),
        Json::Object(members) => {
            members.iter().map(|(name, member)| (name.to_string(), comparable(member, is_of_schema))).collect()
        }
    }
}

enum Rule {
    /// Draft 4's boolean `exclusiveMinimum` or `exclusiveMaximum`. This rule accepts every value, since the check of
    /// `minimum` or `maximum` takes the flag into account.
    Flag,
    Bound {
        limit: Digits,
        nearest: f64,
        side: Ordering,
        is_exclusive: bool,
    },
    Multiple(Digits),
    OneOf {
        values: HashSet<Value>,
        has_collections: bool,
    },
}

struct ExactKeyword {
    rule: Rule,
    refusal: String,
}

fn number_of(keyword: &str, value: &Value) -> Result<(String, Digits), ValidationError<'static>> {
    let number = written(value).and_then(|text| Digits::parse(&text).map(|digits| (text, digits)));
    number.ok_or_else(|| ValidationError::custom(format!("{keyword} is not a number")))
}

/// Compiles `minimum`, `maximum` or an exclusive form of them into a check that compares all digits of a number.
pub(super) fn bound(keyword: &str, parent: &Map<String, Value>, value: &Value) -> Compiled {
    let (side, flag, words, name) = if matches!(keyword, "minimum" | "exclusiveMinimum") {
        (Ordering::Greater, "exclusiveMinimum", "less than", "minimum")
    } else {
        (Ordering::Less, "exclusiveMaximum", "greater than", "maximum")
    };
    if keyword == flag && value.is_boolean() {
        return Ok(Box::new(ExactKeyword { rule: Rule::Flag, refusal: String::new() }));
    }
    let (text, limit) = number_of(keyword, value)?;
    let nearest = text.parse::<f64>().map_err(|error| ValidationError::custom(error.to_string()))?;
    let is_exclusive = keyword == flag || parent.get(flag) == Some(&Value::Bool(true));
    let refusal = format!("value is {words}{} the {name} of {text}", if is_exclusive { " or equal to" } else { "" });
    Ok(Box::new(ExactKeyword { rule: Rule::Bound { limit, nearest, side, is_exclusive }, refusal }))
}

pub(super) fn multiple_of(value: &Value) -> Compiled {
    let (text, divisor) = number_of("multipleOf", value)?;
    if divisor.is_negative || !(1..=Digits::MAX_DIVISOR_DIGITS).contains(&divisor.count()) {
        return Err(ValidationError::custom(format!(
            "multipleOf must be above zero and have at most {} digits, and is {text}",
            Digits::MAX_DIVISOR_DIGITS
        )));
    }
    Ok(Box::new(ExactKeyword { rule: Rule::Multiple(divisor), refusal: format!("value is not a multiple of {text}") }))
}

/// Compiles [`CONST`] or [`ENUM`] into a check that a value is in `list`. Numbers are compared with all their digits.
pub(super) fn one_of(list: &Value) -> Compiled {
    let allowed = list.as_array().ok_or_else(|| ValidationError::custom("enum is not a list"))?;
    let values = allowed.iter().map(|value| comparable(&Json::of(value), true)).collect();
    let has_collections = allowed.iter().any(|value| value.is_array() || value.is_object());
    let refusal = match &allowed[..] {
        [only] => format!("{only} was expected"),
        _ => format!("value is not one of {list}"),
    };
    Ok(Box::new(ExactKeyword { rule: Rule::OneOf { values, has_collections }, refusal: numbers::unquoted(&refusal) }))
}

impl<'i> Keyword<'i, MeteredJson> for ExactKeyword {
    fn validate(&self, instance: Metered<&'i Json<'i>>) -> Result<(), ValidationError<'i>> {
        if self.is_valid(instance) {
            return Ok(());
        }
        step(self.refusal.len());
        Err(ValidationError::custom(self.refusal.clone()))
    }

    fn is_valid(&self, instance: Metered<&'i Json<'i>>) -> bool {
        match &self.rule {
            Rule::Flag => true,
            Rule::Bound { limit, nearest, side, is_exclusive } => instance.as_number().is_none_or(|number| {
                // Rounding keeps the order, so the digits matter only if the doubles are the same.
                let roughly = number.text.parse::<f64>().ok().and_then(|double| double.partial_cmp(nearest));
                let exactly = || Some(Digits::parse(&number.text)?.compared(limit));
                let order = roughly.filter(|order| order.is_ne()).or_else(exactly);
                order == Some(*side) || (order == Some(Ordering::Equal) && !is_exclusive)
            }),
            Rule::Multiple(divisor) => instance.as_number().is_none_or(|number| {
                step(number.text.len() * DIVISION_WEIGHT);
                Digits::parse(&number.text).is_some_and(|digits| digits.is_multiple_of(divisor))
            }),
            Rule::OneOf { has_collections: false, .. } if matches!(instance.0, Json::Array(_) | Json::Object(_)) => {
                step(0);
                false
            }
            Rule::OneOf { values, .. } => values.contains(&super::metered::comparable(instance.0)),
        }
    }
}
