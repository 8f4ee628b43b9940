//! An initialized function, which dispatches each event by its source: a log subscription, the audit schedule or HTTP.

use crate::after_invocation::AfterInvocation;
use crate::audit_log::AuditLog;
use crate::secrets::Secrets;
use crate::setup_hint::SetupHint;
use crate::{AcceptedSource, Error, EventConfig, EventResponse, event_sources, handle_in_time, key_use};
use registrar_http::HttpService;
use registrar_store::{Deadline, Store, TimeLimit};
use serde_json::Value;

/// An initialized Lambda function: the service, the settings and the clients that an instance keeps between events.
pub(crate) struct Function {
    pub(crate) service: HttpService,
    pub(crate) config: EventConfig,
    pub(crate) store: Store,
    pub(crate) missing: SetupHint,
    /// The reader of the token issuers' secrets in Secrets Manager. `None` if this function needs no such secret.
    pub(crate) secrets: Option<Secrets>,
    /// The log group to which audit events are copied. `None` unless `audit-schedule` is an accepted event source.
    pub(crate) audit_log: Option<AuditLog>,
    pub(crate) after_invocation: AfterInvocation,
}

impl Function {
    /// Handles one Lambda event within `limit`. Returns the response to an HTTP request, and `None` for a batch of log
    /// lines or a scheduled copy of audit events.
    pub(crate) async fn invoke(&self, event: Value, limit: TimeLimit) -> Result<Option<EventResponse>, Error> {
        let store = || self.store.for_request(&Deadline::new(limit));
        let sources: Vec<_> = AcceptedSource::marked_in(&event).collect();

        let outcome = match (&*sources, &self.audit_log) {
            ([front @ AcceptedSource::KeyUseLog], _) if self.config.fronts.contains(front) => {
                key_use::note(&store(), &event).await
            }
            ([AcceptedSource::AuditSchedule], Some(log)) => log.copy(&store()).await,
            ([front @ (AcceptedSource::KeyUseLog | AcceptedSource::AuditSchedule)], _) => {
                Err(format!("{} does not name {front}", event_sources::VARIABLE))
            }
            _ => {
                return handle_in_time(&self.service, &self.config, self.secrets.as_ref(), &self.missing, event, limit)
                    .await
                    .map(Some);
            }
        };
        outcome.map(|()| None).map_err(Error)
    }
}
