//! An audit event in answers and sinks.

use registrar_api as api;
use registrar_store::AuditEvent;
use std::borrow::Cow;

pub(crate) fn show_event(AuditEvent { id, author, effect }: &AuditEvent) -> api::AuditEvent<'_> {
    api::AuditEvent {
        event_id: id.to_string().into(),
        time: id.micros / 1_000,
        principal: Cow::Borrowed(&author.principal),
        method: Cow::Borrowed(&author.method),
        key_id: author.key_id.as_deref().map(Cow::Borrowed),
        operation: Cow::Borrowed(&author.operation),
        outcome: Cow::Borrowed(&effect.outcome),
        subject: effect.subject.to_string().into(),
        version: effect.version.map(|(version, _)| version.get()),
        id: effect.version.map(|(_, id)| id.get()),
        before: effect.before.map(|hash| hash.to_string().into()),
        after: effect.after.map(|hash| hash.to_string().into()),
        detail: effect.detail.as_deref().map(Cow::Borrowed),
        unauthorized: effect.is_unauthorized,
        request_id: Cow::Borrowed(&author.request_id),
    }
}
