//! The messages in which Confluent's API quotes whole schemas.

use registrar_client::Error;

/// Rewrites a refusal, which has the whole schema in front of its cause or behind it.
pub fn cause_first(refusal: impl Into<Error>) -> Error {
    let Error { kind, message } = refusal.into();
    let invalid = message.split_once("Invalid schema ").and_then(|(status, rest)| {
        let (_, details) = rest.rsplit_once(" with refs ")?.1.split_once(", details: ")?;
        Some(format!("{details} ({status}the schema is invalid)"))
    });
    let incompatible = || {
        let (head, details) = message.split_once(", details: ")?;
        let details = details.rsplit_once("] (HTTP ").map_or(details, |(list, _)| list);
        let end = ["{oldSchemaVersion:", "{oldSchema:"].iter().filter_map(|start| details.find(start)).min();
        let causes = details[..end.unwrap_or(details.len())].trim_matches(['[', ']', ',', ' ']);
        Some(format!("{causes} ({head})"))
    };
    Error { kind, message: invalid.or_else(incompatible).unwrap_or(message) }
}
