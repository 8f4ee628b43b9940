//! Calls of a registry of any maker: its pages, and the ways in which it says that something is absent.

use crate::inventory::shown;
use crate::version::{NamedVersion, VersionKey};
use crate::workers::Workers;
use bytes::Bytes;
use http::{Method, Response, StatusCode};
use registrar_api::{ErrorBody, ErrorCode, Schema, SchemaString};
use registrar_client::{Call, Failure, RegistryClient, Transport, calls, is_unknown_route, next_query};
use registrar_model::{ContextName, Subject};
use serde::de::{DeserializeOwned, IgnoredAny};
use serde_json::Value;
use std::collections::BTreeSet;

/// The length at which registries cut a list by default.
const USUAL_LIMIT: usize = 1_000;

/// A registry that is read or written as a whole. Its errors name it, since an import has two.
pub struct Api {
    client: RegistryClient,
    /// The URL, for messages and the state file.
    pub(crate) name: String,
    pub(crate) workers: Workers,
}

/// How a list has ended.
enum Listing {
    Complete(Vec<Value>),
    /// The registry ignores `offset`, so it may have more.
    OnePage(Vec<Value>),
    Unsupported,
    TooLarge(Failure),
}

impl Transport for Api {
    type Error = Failure;

    async fn send(&self, method: &Method, path: &str, body: Option<&Value>) -> Result<Response<Bytes>, Failure> {
        self.client.send(method, path, body).await
    }

    fn refused(&self, method: &Method, path: &str, response: &Response<Bytes>) -> Failure {
        self.located(method, path, &self.client.refused(method, path, response))
    }

    fn unreadable(&self, method: &Method, path: &str, error: &serde_json::Error) -> Failure {
        if error.is_data() {
            return self.fault(&format!("the answer of {path} is not understood: {error}"));
        }
        self.located(method, path, &self.client.unreadable(method, path, error))
    }
}

impl Api {
    /// Returns the registry behind a client.
    pub fn new(client: RegistryClient, workers: Workers) -> Self {
        Self { name: client.name(), client, workers }
    }

    /// Returns a failure that names the registry.
    pub(crate) fn fault(&self, why: &str) -> Failure {
        format!("{}: {why}", self.name).into()
    }

    fn located(&self, method: &Method, path: &str, failure: &Failure) -> Failure {
        failure.exit.because(format!("{method} {}{path}: {failure}", self.name))
    }

    fn decode<T: DeserializeOwned>(&self, path: &str, entries: Vec<Value>) -> Result<T, Failure> {
        serde_json::from_value(entries.into()).map_err(|error| self.unreadable(&Method::GET, path, &error))
    }

    /// Makes a change whose answer is of no use.
    pub(crate) async fn change<T>(&self, call: Call<T>) -> Result<(), Failure> {
        self.call(call.read_as::<IgnoredAny>()).await.map(drop)
    }

    /// Changes or deletes what may be absent.
    pub(crate) async fn change_if_present<T>(&self, call: Call<T>) -> Result<(), Failure> {
        self.find(call.read_as::<IgnoredAny>()).await.map(drop)
    }

    /// Returns `None` for 404 with any error code: old registries have other codes.
    pub(crate) async fn find<T: DeserializeOwned>(&self, call: Call<T>) -> Result<Option<T>, Failure> {
        let answer = self.respond(&call).await?;
        (!is_not_found(&answer)).then(|| self.read(&call, &answer)).transpose()
    }

    /// Returns `None` also if the registry lacks the call. A denial or an outage is a failure.
    pub(crate) async fn find_if_supported<T: DeserializeOwned>(&self, call: Call<T>) -> Result<Option<T>, Failure> {
        let answer = self.respond(&call).await?;
        (!is_unsupported(&answer)).then(|| self.read(&call, &answer)).transpose()
    }

    /// Looks a schema up in a subject. It also finds a disabled version, which only `deleted=true` shows.
    pub(crate) async fn look_up(&self, subject: &Subject, body: &Value) -> Result<Option<NamedVersion>, Failure> {
        let call = calls::look_up(shown(subject), body.clone()).whole();
        let answer = self.respond(&call).await?;
        let error = serde_json::from_slice::<ErrorBody>(answer.body()).ok();
        let found = match error.and_then(|error| error.code()) {
            Some(ErrorCode::Disabled) => self.find(call.clone().flag("deleted", true)).await?,
            _ => (!is_not_found(&answer)).then(|| self.read(&call, &answer)).transpose()?,
        };
        found.map(NamedVersion::answered).transpose().map_err(|error| self.unreadable(&call.method, &call.path, &error))
    }

    /// Reads a version, live or soft-deleted. A version that the registry takes from another context does not count.
    pub(crate) async fn version(&self, key: &VersionKey) -> Result<Option<NamedVersion>, Failure> {
        let call = version(key).flag("deleted", true).whole();
        let found = self.find(call.clone()).await?.map(NamedVersion::answered).transpose();
        let found = found.map_err(|error| self.unreadable(&call.method, &call.path, &error))?;
        Ok(found.filter(|named| named.key() == *key))
    }

    /// Reads all pages; `None` if the registry lacks the call.
    pub(crate) async fn list<T: DeserializeOwned>(&self, call: Call<Vec<T>>) -> Result<Option<Vec<T>>, Failure> {
        let path = &call.path;
        match self.pages(path, is_unsupported).await? {
            Listing::OnePage(entries) if entries.len() == USUAL_LIMIT => Err(self.fault(&format!(
                "{path} has exactly {USUAL_LIMIT} entries and no pages, so it may be cut; raise that registry's limit"
            ))),
            Listing::Complete(entries) | Listing::OnePage(entries) => self.decode(path, entries).map(Some),
            Listing::Unsupported => Ok(None),
            Listing::TooLarge(failure) => Err(failure),
        }
    }

    /// Reads a list of versions, which is empty for an unknown subject.
    pub(crate) async fn numbers(&self, call: Call<Vec<u32>>) -> Result<BTreeSet<u32>, Failure> {
        match self.pages(&call.path, is_not_found).await? {
            Listing::Complete(entries) | Listing::OnePage(entries) => self.decode(&call.path, entries),
            Listing::Unsupported => Ok(BTreeSet::new()),
            Listing::TooLarge(failure) => Err(failure),
        }
    }

    /// Reads what the registry shows of a list with texts. Pages shrink until they fit into an answer.
    pub(crate) async fn list_of_schemas<T>(&self, call: Call<T>) -> Result<Vec<Value>, Failure> {
        let mut limit = USUAL_LIMIT;
        loop {
            match self.pages(&call.clone().with("limit", limit).path, is_unsupported).await? {
                Listing::Complete(entries) | Listing::OnePage(entries) => return Ok(entries),
                Listing::Unsupported => return Ok(Vec::new()),
                Listing::TooLarge(failure) if limit == 1 => return Err(failure),
                Listing::TooLarge(_) => limit /= 10,
            }
        }
    }

    /// Follows `Link` if the registry sends it, and else `offset`. A short page may be the registry's limit, so it ends nothing.
    async fn pages(&self, path: &str, is_absent: fn(&Response<Bytes>) -> bool) -> Result<Listing, Failure> {
        let (route, separator) = path.split_once('?').map_or((path, '?'), |(route, _)| (route, '&'));
        let (mut entries, mut next, mut has_links) = (Vec::new(), path.to_owned(), false);
        loop {
            let call = Call::<Vec<Value>>::new(Method::GET, &next, None);
            let answer = self.respond(&call).await?;
            if is_absent(&answer) && !has_links {
                return Ok(if entries.is_empty() { Listing::Unsupported } else { Listing::OnePage(entries) });
            }
            let page = match self.read(&call, &answer) {
                Err(failure) if answer.status() == StatusCode::UNPROCESSABLE_ENTITY => {
                    return Ok(Listing::TooLarge(failure));
                }
                page => page?,
            };
            if !page.is_empty() && page.iter().all(|entry| entries.contains(entry)) {
                return Ok(Listing::OnePage(entries));
            }
            let (is_empty, link) = (page.is_empty(), next_query(answer.headers()));
            entries.extend(page);
            next = match link {
                Some(query) => format!("{route}?{query}"),
                None if is_empty || has_links => return Ok(Listing::Complete(entries)),
                None => format!("{path}{separator}offset={}", entries.len()),
            };
            has_links = link.is_some();
        }
    }
}

fn is_unsupported(answer: &Response<Bytes>) -> bool {
    matches!(answer.status(), StatusCode::BAD_REQUEST | StatusCode::NOT_FOUND) || is_unknown_route(answer)
}

fn is_not_found(answer: &Response<Bytes>) -> bool {
    answer.status() == StatusCode::NOT_FOUND
}

fn version(key: &VersionKey) -> Call<Schema<'static>> {
    calls::version(shown(&key.subject), key.number)
}

pub(crate) fn live_versions(subject: &Subject) -> Call<Vec<u32>> {
    calls::versions(shown(subject))
}

pub(crate) fn all_versions(subject: &Subject) -> Call<Vec<u32>> {
    live_versions(subject).flag("deleted", true)
}

pub(crate) fn soft_delete(key: &VersionKey) -> Call<u32> {
    calls::delete_version(shown(&key.subject), key.number)
}

pub(crate) fn by_id(context: &ContextName, id: u32, with_highest: bool) -> Call<SchemaString<'static>> {
    let scope = (!context.is_default()).then(|| context.qualified());
    calls::schema_by_id(id).with("fetchMaxId", with_highest).with_each("subject", scope)
}
