//! A client for read requests to an AWS service with a JSON API, such as Glue, with retries.

use crate::retries::{Attempt, Retries};
use crate::{ErrorKind, Failure, Reporter, Signer, plain};
use http::{StatusCode, Uri};
use registrar_net::HttpsClient;
use registrar_net::aws::{self, CallError};
use serde_json::Value;

const RETRIES: u16 = 6;

/// A client of an AWS service with a JSON API, such as Glue. It retries failed requests, so it is only for reads.
pub struct AwsReader {
    url: Uri,
    signer: Signer,
    client: HttpsClient,
    retries: Retries,
    reporter: &'static dyn Reporter,
}

impl AwsReader {
    /// Returns a client of the AWS service at `url`, whose requests `signer` signs.
    pub fn new(client: HttpsClient, url: Uri, signer: Signer, reporter: &'static dyn Reporter) -> Self {
        Self { url, signer, client, retries: Retries::new(RETRIES), reporter }
    }

    /// Calls an AWS operation such as `AWSGlue.GetSchema`, and returns its JSON response. It slows down and retries as
    /// the calls of a registry do.
    pub async fn call(&self, target: &str, body: &Value) -> Result<Value, Failure> {
        let slowed = || self.reporter.note(&format!("{} is throttling requests, so this command slows down", self.url));
        let attempt = self.retries.run(true, || self.attempt(target, body), slowed).await?;
        attempt
            .map_err(CallError::NoResponse)
            .and_then(|response| aws::read(&response))
            .map_err(|error| self.failure(target, error))
    }

    async fn attempt(&self, target: &str, body: &Value) -> Result<Attempt, Failure> {
        let request = self.signer.signing().await?.request(&self.url.to_string(), target, body)?;
        let mut attempt = self.client.send(request).await;

        // AWS throttles with the status 400, and the retries go by the status.
        if let Ok(response) = &mut attempt
            && !response.status().is_success()
            && matches!(aws::read(response), Err(CallError::Refused(refusal)) if refusal.is_throttled())
        {
            *response.status_mut() = StatusCode::TOO_MANY_REQUESTS;
        }
        Ok(attempt)
    }

    fn failure(&self, target: &str, error: CallError) -> Failure {
        match error {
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
                let is_throttled = refusal.is_throttled();
                let [name, message] = [refusal.error_type, refusal.message].map(|text| plain(&text.into()));
                kind.because(if is_throttled {
                    format!("{target} stays throttled: {name}: {message}; try again later, or with --parallel 1")
                } else {
                    format!("{target} returned {}: {name}: {message}", refusal.status)
                })
            }
        }
    }
}
