//! Decides whether a cached response may still be served while the database table is unavailable
//! (`docs/operate/run-books.md#outages`).

use super::RoutedRequest;
use crate::protocol::operation_id;
use registrar_store::ReadSet;
use std::sync::Arc;

/// What a cached response was read from, which decides whether it may still be sent during an outage of the table.
pub(super) struct LastGood {
    read_set: Arc<ReadSet>,
    /// Whether the response may depend on a subject's latest version, so that a new version makes it outdated.
    follows_latest: bool,
    /// When the table reads for the cached response began, in milliseconds since 1970.
    pub(super) read_started_millis: u64,
}

impl LastGood {
    pub(super) fn new(read_set: Arc<ReadSet>, routed: &RoutedRequest, body: &[u8], read_started_millis: u64) -> Self {
        let names_latest =
            routed.params.iter().any(|(name, value)| *name == "version" && value.parse::<u32>().is_err());
        let follows_latest = names_latest
            || routed.route.about.id == operation_id::GET_LATEST_WITH_METADATA
            || may_refer_to_latest(body);
        Self { read_set, follows_latest, read_started_millis }
    }

    /// Whether the cached response is still current as far as this process knows, without a read of the table.
    pub(super) fn holds(&self) -> bool {
        if self.follows_latest { self.read_set.is_unchanged() } else { self.read_set.has_same_versions() }
    }

    pub(super) fn memory(&self) -> usize {
        self.read_set.memory()
    }
}

/// Whether a request body may have a schema reference to the latest version of a subject. A body that is not empty and
/// that `serde_json` cannot read is assumed to have one.
fn may_refer_to_latest(body: &[u8]) -> bool {
    #[derive(serde::Deserialize)]
    struct Sent {
        references: Option<Vec<Reference>>,
    }
    #[derive(serde::Deserialize)]
    struct Reference {
        version: i32,
    }
    let has_only_numbers = |sent: Sent| sent.references.iter().flatten().all(|reference| reference.version > 0);
    !body.is_empty() && !serde_json::from_slice(body).is_ok_and(has_only_numbers)
}
