//! Classifies why a registry does not return a resource: it is missing, the route is unsupported, or access is denied.

use crate::{Call, ErrorKind, Failure, Transport, is_unknown_route};
use bytes::Bytes;
use http::{Response, StatusCode};
use serde_json::Value;

/// Why a registry does not show a resource. An outage is not among the reasons, because the resource may well exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Absence {
    /// The subject, version or setting does not exist.
    NotFound,
    /// The registry lacks the route, as another product or an older release may.
    NoRoute,
    /// The credentials are refused, or lack the permission.
    Denied,
}

impl Absence {
    /// Returns whether an error means a missing resource, a missing route of Confluent's API, or a denied request.
    /// Returns `None` for any other failure, including `ErrorKind::NeedsRegistrar`.
    pub fn of_error(error: &Failure) -> Option<Self> {
        if error.is_forbidden() {
            Some(Self::Denied)
        } else if matches!(error.kind, ErrorKind::UnknownRoute(_)) {
            Some(Self::NoRoute)
        } else {
            error.is_not_found().then_some(Self::NotFound)
        }
    }

    /// Returns whether a response means a missing resource, a missing route, or a denied request. Returns `None` for a
    /// success, and for any other failure.
    pub fn of_response(response: &Response<Bytes>) -> Option<Self> {
        match response.status() {
            StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN => Some(Self::Denied),
            _ if is_unknown_route(response) => Some(Self::NoRoute),
            StatusCode::NOT_FOUND => Some(Self::NotFound),
            _ => None,
        }
    }

    /// Returns whether a response says that the resource or its route is missing or denied, or refuses the request as
    /// invalid or unsupported. It suits optional requests that not every registry accepts.
    pub fn hides(response: &Response<Bytes>) -> bool {
        Self::of_response(response).is_some() || matches!(response.status().as_u16(), 400 | 402 | 405 | 422 | 501)
    }

    /// Returns whether an error says that a resource, or a route of Confluent's API, does not exist. Neither a denial
    /// nor `ErrorKind::NeedsRegistrar` counts.
    pub fn is_missing(error: &Failure) -> bool {
        matches!(Self::of_error(error), Some(Self::NotFound | Self::NoRoute))
    }
}

/// Turns the error for a missing resource, or for a missing route of Confluent's API, into `Ok(None)`.
pub(crate) fn unless_missing<T>(result: Result<T, Failure>) -> Result<Option<T>, Failure> {
    match result {
        Err(error) if Absence::is_missing(&error) => Ok(None),
        result => result.map(Some),
    }
}

/// Makes a call, and returns `None` for any response with the status 404.
pub(crate) async fn unless_not_found<T: Transport>(registry: &T, call: Call<Value>) -> Result<Option<Value>, T::Error> {
    let response = registry.respond(&call).await?;
    (response.status() != StatusCode::NOT_FOUND).then(|| registry.read(&call, &response)).transpose()
}

/// Returns whether a response refuses a request for its content, for a missing permission, or because the registry
/// lacks the feature. A 401, throttling and outages do not count.
pub fn is_refusal(response: &Response<Bytes>) -> bool {
    matches!(response.status().as_u16(), 400 | 403 | 404 | 405 | 409 | 413 | 422 | 501)
}

/// Returns whether a response refuses one setting, so that the command can go on without it. A 403 does not count: a
/// missing permission for settings ends the command, with the exit status that scripts know for it.
pub fn refuses_setting(response: &Response<Bytes>) -> bool {
    is_refusal(response) && response.status() != StatusCode::FORBIDDEN
}

/// Returns whether a response says that the registry lacks a route or a resource, or does not understand the request.
pub fn is_unsupported(response: &Response<Bytes>) -> bool {
    matches!(response.status(), StatusCode::BAD_REQUEST | StatusCode::NOT_FOUND) || is_unknown_route(response)
}
