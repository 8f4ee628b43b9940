//! A transport for tests, which gives a fixed response to each path.

use crate::{InProcess, RegistryClient};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::{Request, Response};
use percent_encoding::percent_decode_str;
use std::collections::HashMap;

/// The status and the body of a response.
type FixedResponse = (u16, &'static str);

pub(crate) const NOT_FOUND: FixedResponse = (404, r#"{"error_code": 40408, "message": "no such setting"}"#);
pub(crate) const NO_ROUTE: FixedResponse = (404, r#"{"error_code": 404, "message": "HTTP 404 Not Found"}"#);
pub(crate) const DENIED: FixedResponse = (403, r#"{"error_code": 40301, "message": "denied"}"#);

struct FakeRegistry(HashMap<&'static str, FixedResponse>);

impl InProcess for FakeRegistry {
    fn answer(&self, request: Request<Bytes>) -> BoxFuture<'_, Response<Bytes>> {
        let path = percent_decode_str(&request.uri().to_string()).decode_utf8_lossy().into_owned();
        let (status, body) = self.0.get(path.as_str()).copied().unwrap_or(NO_ROUTE);
        Box::pin(async move { Response::builder().status(status).body(Bytes::from(body)).unwrap() })
    }
}

/// Returns a client of a registry that has only these routes. Each is a decoded path with its query.
pub(crate) fn fake_registry(routes: &[(&'static str, FixedResponse)]) -> RegistryClient {
    RegistryClient::InProcess(Box::new(FakeRegistry(routes.iter().copied().collect())))
}
