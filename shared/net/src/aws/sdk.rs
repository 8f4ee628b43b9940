//! Lets the AWS SDK send its requests through this crate's HTTPS client, both for calls to DynamoDB and for fetching
//! credentials.

use crate::error::BadCertificate;
use crate::{Cause, ClientOptions, HttpsClient, NoResponse};
use aws_smithy_runtime_api::client::http::{
    HttpConnector, HttpConnectorFuture, SharedHttpClient, SharedHttpConnector, http_client_fn,
};
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse};
use aws_smithy_runtime_api::client::result::ConnectorError;
use aws_smithy_types::body::SdkBody;
use bytes::Bytes;
use std::error::Error;
use std::fmt;

/// Lets the AWS SDK send its requests through an `HttpsClient`.
#[derive(Debug)]
pub struct SdkConnector(pub HttpsClient);

/// Returns the HTTP client with which the AWS SDK fetches credentials. It uses no proxy for plain HTTP, because the
/// credential endpoints of an instance or a container respond only to their own machine, and respond with secrets.
pub fn sdk_client(options: ClientOptions) -> SharedHttpClient {
    http_client_fn(move |settings, _| {
        SharedHttpConnector::new(SdkConnector(HttpsClient::new(ClientOptions {
            proxies: options.proxies.clone().only_for_https(),
            connect_timeout: settings.connect_timeout().unwrap_or(options.connect_timeout),
            timeout: settings.read_timeout().unwrap_or(options.timeout),
            ..options.clone()
        })))
    })
}

impl HttpConnector for SdkConnector {
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        let client = self.0.clone();
        HttpConnectorFuture::new(async move {
            let (head, body) =
                request.try_into_http1x().map_err(|error| ConnectorError::user(error.into()))?.into_parts();
            let body = body.bytes().ok_or_else(|| ConnectorError::user("the body is a stream".into()))?;
            let response = client.send(http::Request::from_parts(head, Bytes::copy_from_slice(body))).await;
            let response = response.map_err(connector_error)?.map(SdkBody::from);
            HttpResponse::try_from(response).map_err(|error| ConnectorError::other(error.into(), None))
        })
    }
}

fn connector_error(NoResponse { cause, reason, .. }: NoResponse) -> ConnectorError {
    match cause {
        Cause::NotSent => ConnectorError::io(Box::new(NotSent(reason))),
        Cause::Lost => ConnectorError::io(reason.into()),
        Cause::Certificate(why) => ConnectorError::other(Box::new(BadCertificate { reason, why: why.into() }), None),
        Cause::ProxySetting => ConnectorError::user(reason.into()),
        Cause::TooLong(_) => ConnectorError::other(reason.into(), None),
    }
}

/// Whether a request of an [`SdkConnector`] was not sent because connecting or the check of a certificate has failed.
/// It is false for a wrong proxy setting.
pub fn is_connect_error(error: &ConnectorError) -> bool {
    error.source().is_some_and(|source| source.is::<NotSent>() || source.is::<BadCertificate>())
}

/// The error of a request that was not sent, because no connection could be made.
#[derive(Debug)]
struct NotSent(String);

impl fmt::Display for NotSent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl Error for NotSent {}
