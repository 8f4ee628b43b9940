//! Shortens the errors in which Confluent's API quotes a whole invalid or incompatible schema, so that they begin with
//! the cause.

use registrar_client::{Failure, without_quoted_schema};

/// Rewrites a registry's error about an invalid or incompatible schema, so that it begins with the cause, and no longer
/// quotes the whole schema.
pub fn cause_first(refusal: impl Into<Failure>) -> Failure {
    let Failure { kind, message } = refusal.into();
    let message = without_quoted_schema(&message);
    let invalid = message.split_once("Invalid schema").and_then(|(status, rest)| {
        let (_, outer) = rest.split_once(", details: ")?;
        let inner = outer.strip_prefix("Invalid schema").and_then(|rest| rest.split_once(", details: "));
        let details = inner.map_or(outer, |(_, details)| details);
        Some(format!("{details} ({status}the schema is invalid)"))
    });
    let incompatible = || {
        let (head, details) = message.split_once(", details: ")?;
        let details = details.rsplit_once("] (HTTP ").map_or(details, |(list, _)| list);
        let end = ["{oldSchemaVersion:", "{oldSchema:"].iter().filter_map(|start| details.find(start)).min();
        let causes = details[..end.unwrap_or(details.len())].trim_matches(['[', ']', ',', ' ']);
        Some(format!("{causes} ({head})"))
    };
    Failure { kind, message: invalid.or_else(incompatible).unwrap_or(message) }
}
