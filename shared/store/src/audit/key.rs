//! The partition keys and sort keys under which the table stores audit events.

use crate::EventId;

pub(crate) const EVENT_PREFIX: &str = "E#";

pub(crate) fn events_pk(shard: u32) -> String {
    format!("EV/{shard}")
}

pub(crate) fn event_sk(id: EventId) -> String {
    format!("{EVENT_PREFIX}{id}")
}

pub(crate) fn events_copied_pk(sink: &str) -> String {
    format!("EVC/{sink}")
}
