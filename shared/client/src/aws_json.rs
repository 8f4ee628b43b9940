//! A client for read requests to an AWS service with a JSON API, such as Glue, with retries.

use crate::adaptive_limiter::backoff;
use crate::{ErrorKind, Failure, Signer, plain};
use http::Uri;
use registrar_net::HttpsClient;
use registrar_net::aws::{self, CallError};
use serde_json::Value;

const RETRIES: u16 = 6;

/// A client of an AWS service with a JSON API, such as Glue. It retries failed requests, so it is only for reads.
pub struct AwsReader {
    url: Uri,
    signer: Signer,
    client: HttpsClient,
}

impl AwsReader {
    /// Returns a client of the AWS service at `url`, whose requests `signer` signs.
    pub fn new(client: HttpsClient, url: Uri, signer: Signer) -> Self {
        Self { url, signer, client }
    }

    /// Calls an AWS operation such as `AWSGlue.GetSchema`, and returns its JSON response. It retries up to six times
    /// after throttling or an outage.
    pub async fn call(&self, target: &str, body: &Value) -> Result<Value, Failure> {
        for round in 0..RETRIES {
            match self.attempt(target, body).await {
                Err(failure) if failure.is_transient() => {
                    tokio::time::sleep(backoff(round)).await;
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
                let kind = if failure.cause.is_transient() { ErrorKind::Unavailable } else { ErrorKind::Other };
                kind.because(format!("cannot call {}: {}", self.url, self.client.explain(&failure)))
            }
            CallError::NotJson => format!("the response of {target} is not JSON").into(),
            CallError::Refused(refusal) => {
                let kind = match refusal.name() {
                    Some("AccessDeniedException") => ErrorKind::Denied,
                    _ if refusal.is_transient() => ErrorKind::Unavailable,
                    _ => ErrorKind::Other,
                };
                let [name, message] = [refusal.error_type, refusal.message].map(|text| plain(&text.into()));
                kind.because(format!("{target} returned {}: {name}: {message}", refusal.status))
            }
        })
    }
}
