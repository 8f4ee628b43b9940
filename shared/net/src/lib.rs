//! Requests to other servers: one HTTPS client, with its proxies, CA certificates and limits, and signed calls of AWS.
//!
//! The client makes one attempt and follows no redirect. Its callers decide what is repeated.

#[cfg(feature = "aws")]
pub mod aws;
mod aws_endpoint;
mod client;
mod connector;
mod error;
pub mod pool;
mod proxy;
mod retry_after;
mod stream;
mod trust;

pub use aws_endpoint::AwsEndpoint;
pub use client::{ClientOptions, HttpsClient, LookupLimit, ResponseProgress, ViaProxy};
pub use error::{Cause, NoResponse, Symptom, certificate_error, with_causes};
pub use proxy::Proxies;
pub use retry_after::retry_after;
pub use trust::{AMAZON_ROOTS, Trust, aws_bundle, bad_aws_certificate, read_certificates, read_roots};
