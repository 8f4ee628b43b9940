//! The entry points of the compatibility check for all schema languages: can one schema read data written with another?

use registrar_model::Policy;

use crate::{Budget, Difference, Exceeded, ProtobufRules, Schema, protobuf};

/// The differences that keep `reader` from reading what `writer` wrote, by the STRICT policy. An empty list means
/// compatible.
///
/// Schemas of different types have no differences here; the caller decides about them. A check that exceeds the default
/// budget has that as its only difference; a server calls [`compatibility_within`], which gives no verdict then.
pub fn compatibility(reader: &Schema, writer: &Schema) -> Vec<Difference> {
    compatibility_with(Policy::Strict, ProtobufRules::default(), reader, writer)
}

/// Returns the differences that keep `reader` from reading what `writer` wrote. Unlike [`compatibility()`], it takes
/// the policy for JSON Schema, and the Protobuf rules of a Confluent release; see [`compatibility_within`].
pub fn compatibility_with(
    policy: Policy,
    protobuf: ProtobufRules,
    reader: &Schema,
    writer: &Schema,
) -> Vec<Difference> {
    let found = compatibility_within(&mut Budget::default(), policy, protobuf, reader, writer);
    found.unwrap_or_else(|what| vec![Difference::exceeded(what)])
}

/// Returns the differences that keep `reader` from reading what `writer` wrote. An empty list means compatible.
///
/// `policy` affects only JSON Schema (json-diff-rules.md §8). `protobuf` selects the Confluent release whose rules
/// apply to Protobuf. Schemas of different types have no differences.
///
/// # Errors
/// [`Exceeded`] if the check needs more than is left of the budget, or would have to remember too many pairs of types.
pub fn compatibility_within(
    budget: &mut Budget,
    policy: Policy,
    protobuf: ProtobufRules,
    reader: &Schema,
    writer: &Schema,
) -> Result<Vec<Difference>, Exceeded> {
    match (reader, writer) {
        (Schema::Avro(reader), Schema::Avro(writer)) => reader.differences_within(writer, budget),
        (Schema::Json(reader), Schema::Json(writer)) => reader.differences_within(writer, policy, budget),
        (Schema::Protobuf(reader), Schema::Protobuf(writer)) => {
            reader.differences_within(writer, protobuf, protobuf::Report::Incompatible, budget)
        }
        _ => Ok(Vec::new()),
    }
}
