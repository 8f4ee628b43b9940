//! A client for one service of AWS that speaks JSON, such as KMS, Secrets Manager or CloudWatch Logs.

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

/// The credentials and the region with which a process calls AWS.
#[derive(Clone, Debug)]
pub struct AwsIdentity {
    /// The credentials that sign each request.
    pub credentials: Credentials,
    /// The region, if one is configured. Lambda always names one.
    pub region: Option<String>,
}

/// The names by which a service of AWS is addressed.
#[derive(Clone, Copy, Debug)]
pub struct AwsService {
    /// The name of the service in its host and in signatures, such as `kms`.
    pub name: &'static str,
    /// The prefix of each operation in the header `X-Amz-Target`, such as `TrentService`.
    pub target: &'static str,
    /// The environment variable that changes the service's endpoint.
    pub endpoint_variable: &'static str,
}

/// A client for one service of AWS in one region. It connects anew for each call.
#[derive(Debug)]
pub struct AwsClient {
    pub(crate) service: AwsService,
    pub(crate) region: String,
    pub(crate) endpoint: AwsEndpoint,
    pub(crate) credentials: Credentials,
    pub(crate) trust: Trust,
    pub(crate) proxies: Proxies,
    pub(crate) runtime: Runtime,
}

/// Why a call of an AWS service has failed.
#[derive(Debug, PartialEq, Eq)]
pub enum AwsError {
    /// The call has failed for this reason, and a retry may succeed.
    Transient(String),
    /// The call has failed for this reason, and a retry cannot succeed.
    Permanent(String),
    /// The AWS service has responded with an error that a retry cannot cure, such as a missing permission.
    Refused {
        /// The name of the error, such as `AccessDeniedException`.
        name: String,
        /// A description with the name of the AWS error, its message and the HTTP status.
        why: String,
    },
}

impl fmt::Display for AwsError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self::Transient(why) | Self::Permanent(why) | Self::Refused { why, .. }) = self;
        f.write_str(why)
    }
}

impl AwsClient {
    /// Returns a client for the region of `identity`. `lookup` reads the variables that name its endpoint, its CA
    /// certificates and its proxies.
    pub fn new(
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

    /// Returns the clock, the timer and the randomness that this client uses.
    pub fn runtime(&self) -> &Runtime {
        &self.runtime
    }

    /// Returns this client with its region changed to `region`.
    #[must_use]
    pub fn in_region(self, region: &str) -> Self {
        Self { region: region.to_owned(), ..self }
    }

    /// Calls an operation of the AWS service, such as `Decrypt`, with a JSON body, and returns the JSON response. It
    /// makes no retry, and only connecting has a timeout, so the caller must limit the time.
    pub async fn call(&self, operation: &str, body: &Value) -> Result<Value, AwsError> {
        let request = self.request(operation, body).map_err(AwsError::Permanent)?;
        let options = ClientOptions::new(self.trust.clone(), Duration::MAX);
        let options = ClientOptions { proxies: self.proxies.clone(), connect_timeout: CONNECT_TIMEOUT, ..options };
        aws::call(&HttpsClient::new(options), request).await.map_err(|error| self.worded(error))
    }

    /// Returns the URL of the AWS service's endpoint to which this client sends its requests.
    pub fn endpoint(&self) -> String {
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
