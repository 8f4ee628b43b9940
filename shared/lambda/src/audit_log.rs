//! Copies audit events from the table to a CloudWatch log group.

use registrar_aws::{AwsClient, AwsError, AwsIdentity, AwsService};
use registrar_http::audit::{AuditCopy, AuditSink};
use registrar_settings::declared;
use registrar_store::{EventId, Store};
use serde_json::{Value, json};
use tokio::time::timeout;

const SERVICE: AwsService =
    AwsService { name: "logs", target: "Logs_20140328", endpoint_variable: declared::REGISTRAR_LOGS_ENDPOINT.name() };
const VARIABLE: &str = declared::REGISTRAR_AUDIT_LOG_GROUP.name();
const STREAM: &str = "registrar-audit";

/// The CloudWatch log group to which audit events are copied. The group must exist.
pub(crate) struct AuditLog {
    client: AwsClient,
    group: String,
    delay_seconds: u64,
}

impl AuditLog {
    pub(crate) fn new(
        identity: &AwsIdentity,
        lookup: &impl Fn(&str) -> Option<String>,
        delay_seconds: u64,
    ) -> Result<Self, String> {
        let group = lookup(VARIABLE).ok_or_else(|| format!("the event source audit-schedule needs {VARIABLE}"))?;
        Ok(Self { client: AwsClient::new(SERVICE, identity, lookup)?, group, delay_seconds })
    }

    /// Copies the audit events that the log group lacks, until the deadline of `store`. The next run goes on where this
    /// one ends.
    pub(crate) async fn copy(&self, store: &Store) -> Result<(), String> {
        let copy = AuditCopy { name: format!("logs:{}", self.group), delay_seconds: self.delay_seconds };
        let copied = timeout(store.time_left(), copy.run(store, &mut &*self)).await;
        copied.map_err(|_| "the time ended before all audit events were copied")?.map(drop)
    }

    /// Sends log events to CloudWatch, and creates the log stream if it is missing.
    async fn put(&self, events: Value) -> Result<Value, AwsError> {
        let body = json!({ "logGroupName": self.group, "logStreamName": STREAM, "logEvents": events });
        match self.client.call("PutLogEvents", &body).await {
            Err(AwsError::Refused { name, .. }) if name == "ResourceNotFoundException" => {
                let stream = json!({ "logGroupName": self.group, "logStreamName": STREAM });
                self.client.call("CreateLogStream", &stream).await?;
                self.client.call("PutLogEvents", &body).await
            }
            response => response,
        }
    }
}

impl AuditSink for &AuditLog {
    async fn deliver(&mut self, events: &[(EventId, String)]) -> Result<(), String> {
        // CloudWatch drops what is older than 14 days, so a replay cannot use the time of the event.
        let now = self.client.runtime().now_millis();
        let events = events.iter().map(|(_, line)| json!({ "timestamp": now, "message": line })).collect();
        let response = self.put(events).await.map_err(|error| format!("log group {}: {error}", self.group))?;
        match &response["rejectedLogEventsInfo"] {
            Value::Null => Ok(()),
            rejected => Err(format!("log group {} rejects events: {rejected}", self.group)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::aws_test::client;
    use registrar_harness::scripted_server;

    #[tokio::test]
    async fn events_that_a_success_rejects_are_not_delivered() {
        for (response, is_delivered) in
            [("{}", true), (r#"{"rejectedLogEventsInfo": {"tooNewLogEventStartIndex": 0}}"#, false)]
        {
            let (endpoint, _) = scripted_server(vec![(200, response.to_owned())]);
            let mut log = &AuditLog { client: client(SERVICE, &endpoint), group: "audit".into(), delay_seconds: 0 };
            assert_eq!(log.deliver(&[(EventId::default(), "{}".into())]).await.is_ok(), is_delivered);
        }
    }
}
