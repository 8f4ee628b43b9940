//! Names the caller of a request in its audit events, and copies all audit events to a destination outside the table
//! (`docs/security/audit.md`).

use crate::auth::Caller;
use crate::protocol::request_id;
use http::HeaderMap;
use registrar_access::AuthMethod;
use registrar_api as api;
use registrar_registry::Registry;
use registrar_settings::{Values, declared};
use registrar_store::{AuditEvent, Author, EventId, EventRange, Store};
use std::borrow::Cow;

/// The most audit events that a sink gets in one delivery.
/// Even a batch of the largest events stays below the megabyte that CloudWatch Logs takes.
const BATCH: usize = 100;

/// The settings of the audit log, which records who has changed what in the registry.
#[derive(Clone, Debug)]
pub struct AuditOptions {
    /// For how many days new audit events are stored. With 0, changes write no audit events.
    pub days: u64,
    /// How old an audit event must be before it is copied to a sink. The delay is needed because an event's transaction
    /// may commit after the event's time, by as long as a request may take.
    pub copy_delay_seconds: u64,
}

impl Default for AuditOptions {
    fn default() -> Self {
        Self::new(&Values::default())
    }
}

impl AuditOptions {
    pub(crate) fn new(values: &Values) -> Self {
        Self {
            days: values.get(&declared::REGISTRAR_AUDIT_DAYS),
            copy_delay_seconds: values.get(&declared::REGISTRAR_AUDIT_COPY_DELAY_SECONDS),
        }
    }

    /// Returns when an audit event written at `now` expires, or 0 if no events are stored. Both times are in seconds
    /// since 1970.
    pub fn expiry(&self, now: u64) -> u64 {
        if self.days == 0 { 0 } else { now + self.days * 86_400 }
    }

    /// Returns a registry whose writes name this request's caller, operation and request id in the events of the audit
    /// log and of the change feed.
    pub(crate) fn authored(
        &self,
        registry: Registry,
        operation: &'static str,
        caller: Option<&Caller>,
        headers: &HeaderMap,
    ) -> Registry {
        let now = registry.store().runtime().now_millis() / 1_000;
        let method = caller.map_or(AuthMethod::Anonymous, |caller| caller.permissions.principal.method()).name();
        let author = Author {
            principal: caller.map_or(method.into(), |caller| caller.permissions.principal.name().to_owned().into()),
            method: method.into(),
            key_id: caller.and_then(|caller| caller.items.key.as_ref()).map(|key| key.id.to_string()),
            operation: operation.into(),
            request_id: request_id::text(headers),
            expires: self.expiry(now),
        };
        registry.with_store(|store| store.authored(author))
    }

    /// Returns a registry whose writes name the server itself as their author, for a change that no request has made.
    pub(crate) fn by_server(&self, registry: Registry, operation: &'static str) -> Registry {
        let author = Author {
            principal: api::AuditEvent::SERVER.into(),
            method: api::AuditEvent::SERVER.into(),
            key_id: None,
            operation: operation.into(),
            request_id: request_id::text(&HeaderMap::new()),
            expires: self.expiry(registry.store().runtime().now_millis() / 1_000),
        };
        registry.with_store(|store| store.authored(author))
    }
}

/// A destination outside the table, such as CloudWatch Logs, to which audit events are copied.
pub trait AuditSink {
    /// Stores a batch of audit events durably. They come in order, each with its JSON in one line. The same events may
    /// come again, even after this call has succeeded, if the progress of the copy could not be recorded.
    fn deliver(&mut self, events: &[(EventId, String)]) -> impl Future<Output = Result<(), String>> + Send;
}

/// The job that copies audit events from the table to one sink. It runs apart from all requests, so a failing sink
/// fails no request, and the next run resumes where the copy has stopped.
#[derive(Clone, Debug)]
pub struct AuditCopy {
    /// The sink's name, under which the table records how far the audit events have been copied to it.
    pub name: String,
    /// How old an event must be before it is copied; see [`AuditOptions::copy_delay_seconds`].
    pub delay_seconds: u64,
}

impl AuditCopy {
    /// Delivers to `sink` the stored audit events that it has not received yet and that are at least `delay_seconds`
    /// old. Returns their number.
    pub async fn run(&self, store: &Store, sink: &mut impl AuditSink) -> Result<usize, String> {
        let end = EventId::before(store.runtime().now_millis().saturating_sub(self.delay_seconds * 1_000));
        let after = store.events_copied(&self.name).await.map_err(|error| error.to_string())?;
        let mut range = EventRange { after, ..EventRange::default() };
        let mut copied = 0;
        loop {
            let events = store.events(&range, BATCH).await.map_err(|error| error.to_string())?;
            let lines = events.iter().take_while(|event| event.id <= end).map(line).collect::<Result<Vec<_>, _>>()?;
            let Some(&(last, _)) = lines.last() else { return Ok(copied) };
            sink.deliver(&lines).await?;
            store.note_events_copied(&self.name, last).await.map_err(|error| error.to_string())?;
            (range.after, copied) = (Some(last), copied + lines.len());
        }
    }
}

fn line(event: &AuditEvent) -> Result<(EventId, String), String> {
    let json = serde_json::to_string(&show_event(event)).map_err(|error| error.to_string())?;
    Ok((event.id, registrar_text::printable_line(&json).into_owned()))
}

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
        owner: effect.owner.as_deref().map(Cow::Borrowed),
        unauthorized: effect.is_unauthorized,
        request_id: Cow::Borrowed(&author.request_id),
    }
}
