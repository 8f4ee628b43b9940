//! Finds the likely cause of a failed request of `registrar doctor`. A gateway's error codes say no more than its
//! status, so its messages decide.

use super::report::Problem;
use bytes::Bytes;
use http::Response;
use http::header::LOCATION;
use registrar_api::{ErrorBody, ErrorCode};
use registrar_client::{ErrorKind, Failure, Symptom};
use serde_json::Value;

const CERTIFICATE: &str =
    "TLS: the certificate is for another name, has expired, or is from a private CA, which --ca-file must name";
pub(super) const FULL_DISK: &str = "the server's disk: free some space on it, and writes resume without a restart";
pub(super) const FRONT_DECODES: &str = "the gateway: it decodes %2F or rewrites paths; let a proxy pass them unchanged (nginx: proxy_pass without a path), \
     and on AWS use a REST API, a function URL or a load balancer, not an HTTP API or a plain `sam local`";
pub(super) const NO_REGISTRY: &str =
    "the URL: it leads to something that is not a schema registry; check its stage or base path";
const TABLE: &str = "the role or the region: the server cannot use its table; its log says whether the table is missing in that \
     region or its role lacks a permission";
const TOKEN: &str = "the token: its signature is right, but a claim is not; compare aud and sub with audience, audienceClaim \
     and subjectClaim in REGISTRAR_ISSUERS (Keycloak needs an audience mapper), and its times with the server's clock";
/// The most characters of an error response that the report of `doctor` quotes.
const QUOTED: usize = 300;

/// Phrases in the error messages of API Gateway, a Lambda function URL or a load balancer, each with the likely cause
/// that `doctor` then reports.
const OF_FRONT: [(&str, &str); 7] = [
    ("REGISTRAR_FRONTS", "the gateway: the function does not accept its events; add its type to REGISTRAR_FRONTS"),
    ("valid region", "the region: the request is signed for another region; set sigv4_region to the region in the URL"),
    ("security token", "the credentials: the AWS credentials are invalid or have expired; sign in again"),
    (
        "signature",
        "the credentials: check sigv4_service (execute-api or lambda), sigv4_region and this machine's clock",
    ),
    (
        "anonymous is not authorized",
        "the firewall: this address is not in AllowedCidrs, or the request did not come through the API's VPC endpoint",
    ),
    ("not authorized", "the role or the firewall: IAM does not allow this caller to invoke the API from this address"),
    (
        "missing authentication token",
        "the gateway: the URL lacks its stage, a route is missing, or the API needs AWS signatures, which sigv4_service turns on",
    ),
];

pub(super) fn unanswered(error: Failure) -> Problem {
    let cause = match error.kind {
        ErrorKind::NoResponse(symptom) => of_network(symptom),
        ErrorKind::NoAwsCredentials => {
            "the credentials: there are none to sign with; sign in to AWS, or name a profile"
        }
        ErrorKind::Unavailable => "the issuer of tokens: it fails, or limits its callers",
        _ => "the credentials: they cannot be sent, or the issuer of tokens refuses them",
    };
    Problem::new(error, cause)
}

fn of_network(symptom: Option<Symptom>) -> &'static str {
    match symptom {
        Some(Symptom::Certificate) => CERTIFICATE,
        Some(Symptom::UnknownHost) => {
            "the URL or the region: the host has no address; a private API resolves only inside its VPC"
        }
        Some(Symptom::ClosedPort) => "the URL: nothing listens on this port; check the port and that the server runs",
        Some(Symptom::NoTls) => "TLS: this port speaks plain HTTP; use http://",
        Some(Symptom::Proxy) => "the proxy: check HTTPS_PROXY, HTTP_PROXY and NO_PROXY",
        None => "the firewall: a security group, a firewall or a private API drops requests from this address",
    }
}

pub(super) fn refused(response: &Response<Bytes>) -> Problem {
    let body: Value = serde_json::from_slice(response.body()).unwrap_or_default();
    let raw = String::from_utf8_lossy(response.body());
    let message = body["message"].as_str().or(body["Message"].as_str()).unwrap_or(raw.trim());
    let status = response.status();
    let error = serde_json::from_slice::<ErrorBody>(response.body()).ok();
    let error = error.filter(|error| !is_of_gateway(response, error.error_code));
    let code = error.as_ref().and_then(ErrorBody::code);
    let cause = match error {
        Some(_) => of_registry(status.as_u16(), code),
        None => find(&OF_FRONT, message).unwrap_or_else(|| of_front(status.as_u16())),
    };
    let location = if status.is_redirection() { response.headers().get(LOCATION) } else { None };
    // The query of a sign-in page may hold a secret.
    let said = location.and_then(|location| location.to_str().ok()?.split(['?', '#']).next()).unwrap_or(message);
    let seen = format!("{status}: {}", said.chars().take(QUOTED).collect::<String>());
    let problem = Problem { kind: ErrorKind::Refused { status, code }, seen, cause, body: error, function: None };
    match token_error(response) {
        Some(why) => Problem { seen: format!("{status}: {why}"), cause: TOKEN, ..problem },
        None => problem,
    }
}

/// Returns the reason from the `WWW-Authenticate` header if a registrar has refused a token for its claims. It also
/// looks under the name to which API Gateway renames that header.
fn token_error(response: &Response<Bytes>) -> Option<&str> {
    let names = ["www-authenticate", "x-amzn-remapped-www-authenticate"];
    let challenge = names.into_iter().find_map(|name| response.headers().get(name))?.to_str().ok()?;
    let (_, description) = challenge.split_once(r#"error_description=""#)?;
    description.split('"').next().filter(|cause| registrar_identity::is_about_claims(cause))
}

/// Whether an error response in the registry's format really comes from API Gateway.
///
/// The deployment templates give API Gateway's own errors that format, with the HTTP status as the error code. A
/// registry never uses the error codes 502 and 504, and it uses 403 only for browsers. For the other codes, the header
/// `x-amzn-ErrorType` decides.
fn is_of_gateway(response: &Response<Bytes>, code: u16) -> bool {
    matches!(code, 403 | 502 | 504) || response.headers().contains_key("x-amzn-errortype")
}

fn find(causes: &[(&str, &'static str)], message: &str) -> Option<&'static str> {
    // A server may quote the path, whose words say nothing about the cause.
    let message = message.split(' ').filter(|word| !word.contains('/')).collect::<Vec<_>>().join(" ").to_lowercase();
    causes.iter().find(|(words, _)| message.contains(&words.to_lowercase())).map(|(_, cause)| *cause)
}

fn of_registry(status: u16, code: Option<ErrorCode>) -> &'static str {
    match (status, code) {
        (401, _) => {
            "the credentials: there are none, or the key is revoked or from another registry; `registrar keys create` with --data or --table makes one; a stack that was deleted and deployed again needs ExistingTable; a token may be from an unknown issuer or key, and the server's log says which"
        }
        (403, _) => "the role: the principal lacks a permission; `registrar auth explain` says which",
        (_, Some(ErrorCode::Denied)) | (405, _) => {
            "the mode or the region: the registry is read-only, or this is a replica"
        }
        (_, Some(ErrorCode::ContentRuleBroken)) => {
            "a content rule: it applies to the scratch context too; `registrar rules list` shows it"
        }
        (413, _) | (_, Some(ErrorCode::SchemaTooLarge)) => {
            "a limit of the server: REGISTRAR_MAX_BODY_BYTES or REGISTRAR_MAX_SCHEMA_BYTES"
        }
        (429, _) => "a limit of the server: REGISTRAR_REQUESTS_PER_SECOND, or too many wrong credentials",
        (501, _) => FRONT_DECODES,
        (404, Some(ErrorCode::NotFound)) => NO_REGISTRY,
        (404, _) => "the gateway or the region: a cache, a replica or a second registry serves some of the requests",
        (_, Some(ErrorCode::Unavailable)) => {
            "an outage: the server cannot reach its table, or the issuer of the token, and its log says which; while the table is down, it answers only what it has cached"
        }
        (500.., _) => TABLE,
        _ => "the settings of the registry: its message says what it refuses",
    }
}

fn of_front(status: u16) -> &'static str {
    match status {
        300..=399 => "the gateway: it redirects, and Kafka's clients may not follow; use the address that it names",
        401 => "the gateway: an authorizer or a proxy asks for credentials of its own",
        403 => {
            "the firewall or the gateway: a rule blocks this address, the stage is wrong, or the function URL needs AWS signatures"
        }
        405 => "the gateway: it does not pass this method on; clients need GET, POST, PUT and DELETE",
        407 => "the proxy: it needs a user and a password, in the URL of HTTP_PROXY or HTTPS_PROXY",
        413 => "the gateway: it limits the size of requests",
        429 => "the gateway: it throttles requests, or the account's Lambda concurrency is used up",
        500 => {
            "the role: the gateway may not invoke the function, or the function ends without a response; see its log"
        }
        502 => {
            "the function: its concurrency is 0 or used up, or it cannot start; its log names an invalid setting or an old table"
        }
        503 | 504 => "the gateway: it reaches no server in time; a function in a VPC needs a route to DynamoDB",
        _ => NO_REGISTRY,
    }
}
