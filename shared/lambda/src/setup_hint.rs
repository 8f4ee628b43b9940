//! Adds advice to the error responses of a Lambda function that was deployed by hand, if it lacks its table or the
//! permissions on it.
//!
//! Anybody can read a response, so the advice names no table, role or account. The log has DynamoDB's own message.

use crate::event::{Error, Event};
use crate::{EventResponse, event_response};
use bytes::Bytes;
use http::header::{CONTENT_LENGTH, CONTENT_TYPE};
use http::{HeaderValue, Response, StatusCode};
use registrar_dynamodb::{is_denied, is_missing_table};
use registrar_store::table::{AttemptError, Observer, Operation, TableCall};
use serde_json::{Value, json};
use std::sync::{Arc, Mutex, PoisonError};

pub(crate) const NO_TABLE_NAME: &str = "The function has no table: set its variable REGISTRAR_TABLE, as with \
                                        `cargo lambda deploy --env-var REGISTRAR_TABLE=NAME`";

const NO_TABLE: &str = "the table that REGISTRAR_TABLE names does not exist in the function's region; correct the \
                        name, or run `registrar table create`";

const NO_PERMISSION: &str = "the function's role lacks a permission on the table; `registrar table role` prints the \
                             policy that it needs, and with --create makes such a role";

/// Holds advice for the operator if the last DynamoDB call has failed for a missing table or a missing permission.
#[derive(Clone, Debug, Default)]
pub(crate) struct SetupHint(Arc<Mutex<Option<&'static str>>>);

impl Observer for SetupHint {
    fn around<'a, T: Send + 'a>(&'a self, _: Operation, call: TableCall<'a, T>) -> TableCall<'a, T> {
        Box::pin(async move {
            let outcome = call.await;
            self.note(match &outcome {
                Err(AttemptError::Permanent(error)) if is_missing_table(error) => Some(NO_TABLE),
                Err(AttemptError::Permanent(error)) if is_denied(error) => Some(NO_PERMISSION),
                _ => None,
            });
            outcome
        })
    }
}

impl SetupHint {
    fn note(&self, advice: Option<&'static str>) {
        let before = std::mem::replace(&mut *self.0.lock().unwrap_or_else(PoisonError::into_inner), advice);
        if advice != before
            && let Some(advice) = advice
        {
            tracing::error!("{advice}");
        }
    }

    /// Appends the advice about a missing table or permission, if there is any, to the message of a 5xx JSON response.
    pub(crate) fn explain(&self, response: &mut Response<Bytes>) {
        if !response.status().is_server_error() {
            return;
        }
        let Some(advice) = *self.0.lock().unwrap_or_else(PoisonError::into_inner) else { return };
        // A page of the web UI has no message, and the response to HEAD no body.
        let Ok(mut error) = serde_json::from_slice::<Value>(response.body()) else { return };
        let Some(Value::String(message)) = error.get_mut("message") else { return };
        *message = format!("{message}: {advice}");
        *response.body_mut() = error.to_string().into();
        response.headers_mut().remove(CONTENT_LENGTH);
    }
}

/// Responds with 503 and advice, for a function without `REGISTRAR_TABLE`. If such a function refused to start, the
/// gateway would say only "Bad Gateway".
pub(crate) fn without_table(event: Value) -> Result<EventResponse, Error> {
    tracing::error!("{NO_TABLE_NAME}");
    let source = Event::read(event).map_err(|_| Error(NO_TABLE_NAME.to_owned()))?.source;
    let status = StatusCode::SERVICE_UNAVAILABLE;
    let body = json!({"error_code": status.as_u16(), "message": NO_TABLE_NAME});
    let mut response = Response::new(Bytes::from(body.to_string()));
    *response.status_mut() = status;
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
    Ok(event_response::write(source, response))
}
