//! Signed calls of AWS services that speak JSON: Glue, KMS, Secrets Manager and CloudWatch Logs.
//!
//! The SDK of each service would be another one to compile and to load, for requests of three members.

mod sdk;

pub use sdk::{SdkConnector, is_connect_error, sdk_client};

use crate::{HttpsClient, NoResponse};
use aws_credential_types::Credentials;
use aws_sigv4::http_request::{SignableBody, SignableRequest, SigningSettings, sign};
use aws_sigv4::sign::v4::SigningParams;
use aws_smithy_types::error::ErrorMetadata;
use bytes::Bytes;
use http::header::CONTENT_TYPE;
use http::{Request, StatusCode};
use serde_json::Value;
use std::error::Error;
use std::fmt;
use std::time::SystemTime;

const TARGET: &str = "x-amz-target";

/// The advice that follows each error about missing AWS credentials, because `aws-config` silently ignores a profile's
/// `mfa_serial` and `ca_bundle`.
pub const PROFILE_ADVICE: &str = "If the profile has mfa_serial, first run: eval \"$(aws configure export-credentials --format env)\". \
     If it has ca_bundle, set AWS_CA_BUNDLE to that file";

/// The error of an AWS profile that signs in through a browser, and gives no credentials. It names the command that
/// renews the sign-in, in place of the advice for keys.
#[derive(Debug)]
pub struct EndedSignIn(pub String);

impl EndedSignIn {
    /// Returns this error, if it is among the causes of `error`.
    pub fn among<'a>(error: &'a (dyn Error + 'static)) -> Option<&'a Self> {
        std::iter::successors(Some(error), |&error| error.source()).find_map(<dyn Error>::downcast_ref)
    }
}

impl fmt::Display for EndedSignIn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl Error for EndedSignIn {}

/// Returns the text of the innermost cause of an AWS SDK error, such as one about missing credentials. A service's
/// error becomes its code and message, which the SDK would print as a structure.
pub fn root_cause(error: &(dyn Error + 'static)) -> String {
    let root = std::iter::successors(Some(error), |&error| error.source()).last().unwrap_or(error);
    match root.downcast_ref::<ErrorMetadata>() {
        Some(refusal) => {
            format!("{}: {}", refusal.code().unwrap_or("refused"), refusal.message().unwrap_or("no message"))
        }
        None => root.to_string(),
    }
}

/// The parameters for signing a request with AWS Signature Version 4.
#[derive(Debug)]
pub struct Signing<'a> {
    /// The name of the AWS service as its host name has it, such as `kms`.
    pub service: &'a str,
    /// The region of the service.
    pub region: &'a str,
    /// The credentials of the caller.
    pub credentials: Credentials,
    /// The time of the request.
    pub time: SystemTime,
}

/// Why a request to an AWS service has failed.
#[derive(Debug)]
pub enum CallError {
    /// No complete response has been received from the service.
    NoResponse(NoResponse),
    /// The service has responded with a success status, but its body is not JSON.
    NotJson,
    /// The service, or a proxy on the way to it, has answered with an error.
    Refused(Refusal),
}

/// An error response from an AWS service, or from a proxy on the way to it.
#[derive(Debug)]
pub struct Refusal {
    /// The status of the response.
    pub status: StatusCode,
    /// The name of the error, which may begin with a namespace and `#`.
    pub error_type: Option<String>,
    /// The text of the error.
    pub message: Option<String>,
}

impl Refusal {
    /// Returns the name of the error without its namespace.
    pub fn name(&self) -> Option<&str> {
        self.error_type.as_deref()?.rsplit('#').next()
    }

    /// Whether a retry may succeed, because the error is a 5xx or the request was throttled.
    pub fn is_transient(&self) -> bool {
        self.status.is_server_error() || self.is_throttled()
    }

    /// Whether the caller has exceeded a quota of requests.
    pub fn is_throttled(&self) -> bool {
        matches!(self.name(), Some("ThrottlingException" | "LimitExceededException"))
    }
}

impl Signing<'_> {
    /// Adds the headers of AWS Signature Version 4 to a request, whose URL must include the scheme and host.
    pub fn sign(self, request: &mut Request<Bytes>) -> Result<(), String> {
        self.try_sign(request).map_err(|error| format!("cannot sign the request: {error}"))
    }

    /// Returns the signed request for an operation such as `AWSGlue.GetSchema`.
    pub fn request(self, endpoint: &str, target: &str, body: &Value) -> Result<Request<Bytes>, String> {
        let request = Request::post(format!("{}/", endpoint.trim_end_matches('/')));
        let request = request.header(CONTENT_TYPE, "application/x-amz-json-1.1").header(TARGET, target);
        let mut request = request.body(body.to_string().into()).map_err(|error| error.to_string())?;
        self.sign(&mut request)?;
        Ok(request)
    }

    fn try_sign(self, request: &mut Request<Bytes>) -> Result<(), Box<dyn Error>> {
        let identity = self.credentials.into();
        let parameters = SigningParams::builder()
            .identity(&identity)
            .region(self.region)
            .name(self.service)
            .time(self.time)
            .settings(SigningSettings::default())
            .build()?;

        // AWS requires both headers of a JSON request to be signed. A request for a gateway signs neither, because a
        // CDN may change them.
        let names: &[&str] = if request.headers().contains_key(TARGET) { &["content-type", TARGET] } else { &[] };
        let headers = names.iter().filter_map(|&name| Some((name, request.headers().get(name)?.to_str().ok()?)));
        let url = request.uri().to_string();
        let body = SignableBody::Bytes(request.body());
        let signable = SignableRequest::new(request.method().as_str(), url, headers, body)?;

        let (instructions, _) = sign(signable, &parameters.into())?.into_parts();
        instructions.apply_to_request_http1x(request);
        Ok(())
    }
}

/// Sends a request that [`Signing::request`] has built, without retries, and returns the JSON of the response.
pub async fn call(client: &HttpsClient, request: Request<Bytes>) -> Result<Value, CallError> {
    read(&client.send(request).await.map_err(CallError::NoResponse)?)
}

/// Returns the JSON of an AWS service's response, or the error that it reports. An empty body gives null.
pub fn read(response: &http::Response<Bytes>) -> Result<Value, CallError> {
    let status = response.status();
    let body = serde_json::from_slice::<Value>(response.body());
    if status.is_success() {
        // An operation without a result, such as `CreateLogStream`, has an empty body.
        return if response.body().is_empty() { Ok(Value::Null) } else { body.map_err(|_| CallError::NotJson) };
    }
    let body = body.unwrap_or_default();
    let text = |member: &str| body[member].as_str().map(str::to_owned);
    let from_proxy = || response.extensions().get().map(|crate::ViaProxy(proxy)| format!("through {proxy}"));
    let message = text("message").or_else(|| text("Message")).or_else(from_proxy);
    Err(CallError::Refused(Refusal { status, error_type: text("__type"), message }))
}

impl fmt::Display for CallError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoResponse(error) => error.fmt(f),
            Self::NotJson => f.write_str("the response is not JSON"),
            Self::Refused(refusal) => {
                let name = refusal.name().unwrap_or("an error");
                write!(f, "{name} ({}): {}", refusal.status, refusal.message.as_deref().unwrap_or("no message"))
            }
        }
    }
}

impl std::error::Error for CallError {}
