//! The `Transport` trait, which sends requests to a registry and turns its failures into errors.

use crate::Call;
use bytes::Bytes;
use http::{Method, Response, StatusCode};
use serde::de::DeserializeOwned;
use serde_json::Value;

/// Sends requests to a registry, and turns its failures into the implementor's type of error.
pub trait Transport: Sync {
    /// The type of error with which a request to the registry fails.
    type Error;

    /// Sends a request, and returns the response with any status.
    fn send(
        &self,
        method: &Method,
        path: &str,
        body: Option<&Value>,
    ) -> impl Future<Output = Result<Response<Bytes>, Self::Error>> + Send;

    /// Builds the error for a response whose HTTP status is not 2xx.
    fn refused(&self, method: &Method, path: &str, response: &Response<Bytes>) -> Self::Error;

    /// Builds the error for a successful response whose body cannot be parsed as the expected type.
    fn unreadable(&self, method: &Method, path: &str, error: &serde_json::Error) -> Self::Error;

    /// Sends a request, and parses its response as a `T`. It fails for an HTTP status other than 2xx.
    fn call<T: DeserializeOwned>(&self, call: Call<T>) -> impl Future<Output = Result<T, Self::Error>> + Send {
        async move { self.read(&call, &self.respond(&call).await?) }
    }

    /// Sends a request, and returns the unparsed response whatever its status, so that the caller can look at status
    /// and headers.
    fn respond<T>(&self, call: &Call<T>) -> impl Future<Output = Result<Response<Bytes>, Self::Error>> + Send {
        self.send(&call.method, &call.path, call.body.as_ref())
    }

    /// Parses the body of a response as the call's type, and fails for an error status. A 204 counts as `null`.
    fn read<T: DeserializeOwned>(&self, call: &Call<T>, response: &Response<Bytes>) -> Result<T, Self::Error> {
        if !response.status().is_success() {
            return Err(self.refused(&call.method, &call.path, response));
        }
        let body = if response.status() == StatusCode::NO_CONTENT { b"null" } else { &response.body()[..] };
        let read = match serde_json::from_slice(body) {
            // Servers in Go easily write an empty list so.
            Err(error) if response.body().trim_ascii() == b"null" && call.method == Method::GET => {
                serde_json::from_str("[]").map_err(|_| error)
            }
            read => read,
        };
        read.map_err(|error| self.unreadable(&call.method, &call.path, &error))
    }
}
