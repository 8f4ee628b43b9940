//! Calls that read from an AWS service, with their retries.

use crate::failure::reason;
use crate::{Exit, Failure, Signer, plain};
use http::Uri;
use registrar_net::HttpsClient;
use registrar_net::aws::{self, CallError};
use serde_json::Value;
use std::time::Duration;

const RETRIES: u32 = 6;
const FIRST_PAUSE: Duration = Duration::from_millis(200);

/// A client of a service that speaks JSON. It repeats calls, so it is not for changes.
pub struct AwsReader {
    url: Uri,
    signer: Signer,
    client: HttpsClient,
}

impl AwsReader {
    /// Returns a client of the service at `url`.
    pub fn new(client: HttpsClient, url: Uri, signer: Signer) -> Self {
        Self { url, signer, client }
    }

    /// Calls an operation such as `AWSGlue.GetSchema`, again after throttling and outages.
    pub async fn call(&self, target: &str, body: &Value) -> Result<Value, Failure> {
        for round in 0..RETRIES {
            match self.attempt(target, body).await {
                Err(failure) if failure.exit == Exit::Unavailable => {
                    tokio::time::sleep((FIRST_PAUSE * (1 << round)).mul_f64(0.5 + fastrand::f64())).await;
                }
                outcome => return outcome,
            }
        }
        self.attempt(target, body).await
    }

    async fn attempt(&self, target: &str, body: &Value) -> Result<Value, Failure> {
        let request = self.signer.signing().await?.request(&self.url.to_string(), target, body)?;
        aws::call(&self.client, request).await.map_err(|error| match error {
            CallError::NoResponse(failure) => {
                let exit = if failure.cause.is_transient() { Exit::Unavailable } else { Exit::Failed };
                exit.because(format!("cannot call {}: {}", self.url, reason(&failure)))
            }
            CallError::NotJson => format!("the response of {target} is not JSON").into(),
            CallError::Refused(refusal) => {
                let exit = match refusal.name() {
                    Some("AccessDeniedException") => Exit::Denied,
                    _ if refusal.is_transient() => Exit::Unavailable,
                    _ => Exit::Failed,
                };
                let [name, message] = [refusal.error_type, refusal.message].map(|text| plain(&text.into()));
                exit.because(format!("{target} returned {}: {name}: {message}", refusal.status))
            }
        })
    }
}
