//! The calls of a function to KMS, Secrets Manager and CloudWatch Logs, with the credentials of its role.

use crate::AwsIdentity;
use aws_credential_types::Credentials;
use bytes::Bytes;
use http::Request;
use registrar_net::aws::{self, CallError, Signing};
use registrar_net::{AwsEndpoint, Cause, ClientOptions, HttpsClient, NoResponse, Proxies, Trust, bad_aws_certificate};
use registrar_store::Runtime;
use serde_json::Value;
use std::fmt;
use std::time::Duration;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// The names of a service.
#[derive(Clone, Copy, Debug)]
pub(crate) struct AwsService {
    /// In its host and in signatures.
    pub(crate) name: &'static str,
    /// Before the operation in `X-Amz-Target`.
    pub(crate) target: &'static str,
    /// The variable that changes its endpoint.
    pub(crate) endpoint_variable: &'static str,
}

/// A service in a region, and the credentials to call it with.
#[derive(Debug)]
pub(crate) struct AwsClient {
    pub(crate) service: AwsService,
    pub(crate) region: String,
    pub(crate) endpoint: AwsEndpoint,
    pub(crate) credentials: Credentials,
    pub(crate) trust: Trust,
    pub(crate) proxies: Proxies,
    pub(crate) runtime: Runtime,
}

/// Why a call failed.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum AwsError {
    /// A retry may succeed.
    Transient(String),
    /// A retry cannot succeed.
    Permanent(String),
    /// The service has returned an error of this name, and a retry cannot succeed.
    Refused { name: String, why: String },
}

impl fmt::Display for AwsError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self::Transient(why) | Self::Permanent(why) | Self::Refused { why, .. }) = self;
        f.write_str(why)
    }
}

impl AwsClient {
    /// Returns a client for the function's own region. It connects at each call.
    pub(crate) fn new(
        service: AwsService,
        identity: &AwsIdentity,
        lookup: &impl Fn(&str) -> Option<String>,
    ) -> Result<Self, String> {
        Ok(Self {
            service,
            region: identity.region.clone().ok_or("AWS_REGION is not set")?,
            endpoint: AwsEndpoint::from_variables(service.name, lookup)?.unless(lookup(service.endpoint_variable)),
            credentials: identity.credentials.clone(),
            trust: Trust::AmazonFirst.unless_aws_bundle(lookup)?,
            proxies: Proxies::read(lookup),
            runtime: Runtime::system(),
        })
    }

    /// Makes one attempt. The caller limits its time.
    pub(crate) async fn call(&self, operation: &str, body: &Value) -> Result<Value, AwsError> {
        let request = self.request(operation, body).map_err(AwsError::Permanent)?;
        let options = ClientOptions::new(self.trust.clone(), Duration::MAX);
        let options = ClientOptions { proxies: self.proxies.clone(), connect_timeout: CONNECT_TIMEOUT, ..options };
        aws::call(&HttpsClient::new(options), request).await.map_err(|error| self.worded(error))
    }

    pub(crate) fn endpoint(&self) -> String {
        self.endpoint.resolve(self.service.name, &self.region)
    }

    pub(crate) fn request(&self, operation: &str, body: &Value) -> Result<Request<Bytes>, String> {
        let credentials = self.credentials.clone();
        let time = self.runtime.clock.now();
        let signing = Signing { service: self.service.name, region: &self.region, credentials, time };
        signing.request(&self.endpoint(), &format!("{}.{operation}", self.service.target), body)
    }

    fn worded(&self, error: CallError) -> AwsError {
        let (is_transient, why) = match error {
            CallError::NoResponse(NoResponse { cause: Cause::Certificate(why), .. }) => {
                (false, bad_aws_certificate(&why))
            }
            CallError::NoResponse(failure) => {
                (failure.cause.is_transient(), format!("no response from {}: {failure}", self.endpoint()))
            }
            CallError::NotJson => (false, format!("the response of {} is not JSON", self.endpoint())),
            CallError::Refused(refusal) => {
                let name = refusal.name().unwrap_or("no error name");
                let message = refusal.message.as_deref().unwrap_or("no message");
                let why = format!("{name}: {message} (HTTP {})", refusal.status.as_u16());
                if !refusal.is_transient() {
                    return AwsError::Refused { name: name.to_owned(), why };
                }
                (true, why)
            }
        };
        if is_transient { AwsError::Transient(why) } else { AwsError::Permanent(why) }
    }
}

#[cfg(test)]
pub(crate) mod tests;
