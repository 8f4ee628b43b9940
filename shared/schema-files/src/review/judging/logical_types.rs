//! Warns of an Avro `logicalType` that is nearly a known one, such as `timestamp-milis`.
//!
//! Avro ignores a name that it does not know, so the field keeps its plain type. Any other unknown name is taken for a
//! team's own logical type.

use crate::files::input::json;
use crate::files::text::LinkedSchema;
use crate::review::GroupedWarnings;
use registrar_client::Reporter;
use registrar_formats::avro::LOGICAL_TYPES;
use registrar_formats::json_text::Value;
use registrar_model::SchemaType;
use std::collections::BTreeSet;

const KEYWORD: &str = "logicalType";

/// Returns the known logical type that `name` probably means, or `None` if it is known itself or resembles none.
fn likely_meant(name: &str) -> Option<&'static str> {
    let distance = |known: &str| strsim::osa_distance(&name.to_lowercase().replace('_', "-"), known);
    let nearest = LOGICAL_TYPES.into_iter().min_by_key(|known| distance(known))?;
    // A short name is near many other words.
    let max_typing_errors = (nearest.len() / 5).min(2);
    (nearest != name && distance(nearest) <= max_typing_errors).then_some(nearest)
}

/// Returns the logical types of an Avro text. Defaults and other properties are not searched, since they hold data.
fn logical_types_in(text: &str) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    // A text that is not JSON has a report of its own.
    let Ok(json) = json::read(text) else { return names };
    let mut waiting = vec![json.root()];
    while let Some(value) = waiting.pop() {
        names.extend(value.get(KEYWORD).and_then(Value::as_str).map(str::to_owned));
        waiting.extend(value.items());
        waiting.extend(["type", "fields", "items", "values"].into_iter().filter_map(|key| value.get(key)));
    }
    names
}

/// Prints one warning for each misspelt logical type in the Avro schemas among `schemas`.
pub fn warn_of_misspelt_logical_types<'a>(
    schemas: impl IntoIterator<Item = &'a LinkedSchema>,
    reporter: &dyn Reporter,
) {
    let warnings = GroupedWarnings::default();
    for LinkedSchema { own, .. } in schemas {
        if own.schema_type != SchemaType::Avro || !own.text.contains(KEYWORD) {
            continue;
        }
        for name in logical_types_in(&own.text) {
            let Some(meant) = likely_meant(&name) else { continue };
            let mistake = format!("the unknown {KEYWORD} {name}, which Avro ignores; did you mean {meant}?");
            warnings.add(&own.label, format!("{} has {mistake}", own.label), "files", format!("have {mistake}"));
        }
    }
    warnings.print(reporter);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_near_miss_is_corrected() {
        for (name, meant) in [
            ("timestamp-milis", "timestamp-millis"),
            ("local_timestamp_micros", "local-timestamp-micros"),
            ("UUID", "uuid"),
            ("decimel", "decimal"),
        ] {
            assert_eq!(likely_meant(name), Some(meant));
        }
        for name in LOGICAL_TYPES.into_iter().chain([
            "time-nanos",
            "datetime",
            "varchar",
            "json",
            "mac",
            "ulid",
            "guid",
            "rate",
            "time",
            "iso-datetime",
        ]) {
            assert_eq!(likely_meant(name), None, "{name}");
        }
    }
}
