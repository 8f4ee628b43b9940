//! Calls of routes as the visitor, and their answers as types.

pub(crate) mod answers;
pub(crate) mod references;

use crate::address::Address;
use crate::error::PageError;
use answers::{StoredVersion, Summary};
use bytes::Bytes;
use futures_util::{StreamExt, TryStreamExt, stream};
use http::header::LINK;
use http::{Method, Response, StatusCode};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use registrar_http::{Visit, Visitor};
use registrar_model::Subject;
use serde::de::DeserializeOwned;
use serde_json::Value;

/// How many calls of one page run at a time. Each may hold a large schema.
const SIDE_BY_SIDE: usize = 8;
const SEGMENT: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b':');

#[derive(Clone, Copy)]
pub(crate) struct Api<'a> {
    pub(crate) visit: &'a Visit<'a>,
    visitor: &'a Visitor,
    follows_alias: bool,
}

/// A page of a list.
pub(crate) struct Listed<T> {
    pub(crate) items: Vec<T>,
    /// The cursor of the next page.
    pub(crate) next: Option<String>,
}

/// Returns the address of a route: `before`, a name as one segment, and `after`.
pub(crate) fn route(before: &str, name: &impl ToString, after: &str) -> Address {
    let name = name.to_string();
    // The empty name, written with its context, is a segment.
    let name = if name.is_empty() { ":.:" } else { &name };
    Address::new(format!("{before}/{}{after}", utf8_percent_encode(name, SEGMENT)))
}

pub(crate) fn version_route(subject: &Subject, version: u32, after: &str) -> Address {
    route("/subjects", subject, &format!("/versions/{version}{after}"))
}

/// Runs calls a few at a time, and returns their answers in order.
pub(crate) async fn side_by_side<T>(
    calls: Vec<impl Future<Output = Result<T, PageError>>>,
) -> Result<Vec<T>, PageError> {
    stream::iter(calls).buffered(SIDE_BY_SIDE).try_collect().await
}

/// Turns "not found" into `None`.
pub(crate) fn found<T>(answer: Result<T, PageError>) -> Result<Option<T>, PageError> {
    match answer {
        Err(error) if error.status == StatusCode::NOT_FOUND => Ok(None),
        answer => answer.map(Some),
    }
}

/// Turns a denial into `None`, for a part of a page that not everybody sees.
pub(crate) fn permitted<T>(answer: Result<T, PageError>) -> Result<Option<T>, PageError> {
    match answer {
        Err(error) if error.is_denial() => Ok(None),
        answer => answer.map(Some),
    }
}

impl<'a> Api<'a> {
    /// Its calls follow no alias, so that a page changes the subject that it has shown.
    pub(crate) fn new(visit: &'a Visit<'a>, visitor: &'a Visitor) -> Self {
        Self { visit, visitor, follows_alias: false }
    }

    /// For a call that means what a client would get for the name.
    pub(crate) fn through_alias(self) -> Self {
        Self { follows_alias: true, ..self }
    }

    pub(crate) async fn get<T: DeserializeOwned>(self, route: Address) -> Result<T, PageError> {
        read(&self.call(Method::GET, &route, Bytes::new()).await?)
    }

    pub(crate) async fn list<T: DeserializeOwned>(self, route: Address) -> Result<Listed<T>, PageError> {
        let answer = self.call(Method::GET, &route, Bytes::new()).await?;
        let cursor = |link: &str| {
            let query = link.strip_prefix("<?")?.split('>').next()?;
            form_urlencoded::parse(query.as_bytes()).find(|(name, _)| name == "cursor").map(|(_, value)| value.into())
        };
        let next = answer.headers().get_all(LINK).iter().find_map(|link| cursor(link.to_str().ok()?));
        Ok(Listed { items: read(&answer)?, next })
    }

    pub(crate) async fn post<T: DeserializeOwned>(self, route: Address, body: &Value) -> Result<T, PageError> {
        read(&self.call(Method::POST, &route, body.to_string().into()).await?)
    }

    /// Makes a change whose answer is of no use.
    pub(crate) async fn change(self, method: Method, route: Address, body: Option<Value>) -> Result<(), PageError> {
        self.call(method, &route, body.map(|body| body.to_string().into()).unwrap_or_default()).await.map(drop)
    }

    /// Also of a soft-deleted subject.
    pub(crate) async fn summary(self, subject: &Subject) -> Result<Summary, PageError> {
        self.get(route("/subjects", subject, "").flag("deleted", true)).await
    }

    /// The subject that a page about this name shows: itself if it has versions, else the target of its alias. So a link to a
    /// subject with versions leads to no other.
    pub(crate) async fn shown_subject(self, asked: &Subject) -> Result<Summary, PageError> {
        match found(self.summary(asked).await)? {
            Some(summary) => Ok(summary),
            None => self.through_alias().summary(asked).await,
        }
    }

    /// Also one that is soft-deleted or disabled.
    pub(crate) async fn version(self, subject: &Subject, version: u32) -> Result<StoredVersion, PageError> {
        self.get(version_route(subject, version, "").flag("deleted", true).flag("createdBy", true)).await
    }

    async fn call(self, method: Method, route: &Address, body: Bytes) -> Result<Response<Bytes>, PageError> {
        let visit = if self.follows_alias { self.visit.clone() } else { self.visit.without_aliases() };
        let answer = Box::pin(visit.call(self.visitor, method, &route.to_string(), body)).await;
        if answer.status().is_success() { Ok(answer) } else { Err(PageError::of(&answer)) }
    }
}

fn read<T: DeserializeOwned>(answer: &Response<Bytes>) -> Result<T, PageError> {
    serde_json::from_slice(answer.body())
        .map_err(|error| PageError::unfit(format!("An answer of the registry cannot be shown: {error}.")))
}
