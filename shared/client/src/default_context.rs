//! Keeps a client's requests in the default context once the user has named that context explicitly.
//!
//! The REST API has no way to say so. A context in the URL captures each plain name, and a read that finds nothing in
//! the default context searches the others (rest-api.md §2.3), where the same id means another schema.

use crate::calls::{self, Setting};
use crate::{Failure, RegistryClient, Remote};
use bytes::Bytes;
use http::{Method, Request, Response, StatusCode};
use percent_encoding::percent_decode_str;
use registrar_api::ErrorCode;
use registrar_model::{ContextName, Subject};
use serde_json::{Value, json};
use std::sync::atomic::Ordering::Relaxed;

/// Splits a registry URL that ends in `/contexts/NAME` into the base URL and that context. Other URLs give `None`.
pub(crate) fn split_context(url: &str) -> Option<(&str, ContextName)> {
    let (registry, last) = url.rsplit_once("/contexts/").filter(|(_, last)| !last.contains('/'))?;
    Some((registry, ContextName::parse_lenient(&last.replace("%3A", ":").replace("%3a", ":"))?))
}

impl RegistryClient {
    /// Returns the context `NAME` if the registry's first URL ends in `/contexts/NAME`.
    pub fn url_context(&self) -> Option<ContextName> {
        let Self::Remote(remote) = self else { return None };
        split_context(remote.bases.first()?).map(|(_, context)| context)
    }

    /// Makes a client of a remote registry take a subject name without a context to mean the default context only. From
    /// now on, it ignores a context in its URL, and treats a schema that the registry has found in another context as
    /// not found, unless an alias leads there.
    pub fn keep_to_default_context(&self) {
        if let Self::Remote(remote) = self {
            remote.keeps_to_default_context.store(true, Relaxed);
        }
    }

    /// Returns whether this is a client of a remote registry on which [`Self::keep_to_default_context`] has been
    /// called.
    pub fn keeps_to_default_context(&self) -> bool {
        matches!(self, Self::Remote(remote) if remote.keeps_to_default_context.load(Relaxed))
    }
}

/// If a request is a read in the default context that a registry may answer from another context, returns its subject,
/// and the error code that means "not found" for this kind of read.
fn subject_of_cross_context_read(request: &Request<Bytes>) -> Option<(Subject, ErrorCode)> {
    let segments: Vec<_> = request.uri().path().split('/').skip(1).collect();
    let (name, code) = match (request.method(), &segments[..]) {
        (&Method::GET, ["subjects", name, "versions", _, ..]) => (*name, ErrorCode::VersionNotFound),
        (&Method::POST, ["subjects", name]) => (*name, ErrorCode::SchemaNotFound),
        (&Method::GET, ["schemas", "ids", ..]) => (
            request.uri().query()?.split('&').find_map(|pair| pair.strip_prefix("subject="))?,
            ErrorCode::SchemaNotFound,
        ),
        _ => return None,
    };
    let subject = Subject::parse(&percent_decode_str(name).decode_utf8_lossy());
    subject.context().is_default().then_some((subject, code))
}

/// For a `GET` that ends in `/schema`, `/referencedby` or `/subjects`, returns the path without that last segment. The
/// response for the shorter path shows in which subject the schema was found. Other requests give `None`.
fn path_that_reveals_subject(request: &Request<Bytes>) -> Option<String> {
    let (start, last) = request.uri().path().rsplit_once('/')?;
    let is_unnamed = request.method() == Method::GET && matches!(last, "schema" | "referencedby" | "subjects");
    let pairs = request.uri().query().unwrap_or_default().split('&');
    let kept: Vec<_> = pairs.filter(|pair| pair.starts_with("subject=") || pair.starts_with("deleted=")).collect();
    is_unnamed.then(|| format!("{start}?{}", kept.join("&")))
}

impl Remote {
    /// Replaces the response with a 404 if the request is for the default context, but the schema is from another one.
    /// A registry searches the other contexts when a read finds nothing in the default context. The response stays if
    /// the subject is an alias that leads into another context.
    pub(crate) async fn without_other_contexts(
        &self,
        request: &Request<Bytes>,
        response: Response<Bytes>,
    ) -> Result<Response<Bytes>, Failure> {
        let Some((requested_subject, mut error_code)) = subject_of_cross_context_read(request) else {
            return Ok(response);
        };

        // Some responses do not name their subject, so a second read has to find it out.
        let body_with_subject = match path_that_reveals_subject(request) {
            Some(path) if response.status().is_success() => self.get(&path).await?.into_body(),
            _ => response.body().clone(),
        };
        // The caller reports a response that is no JSON.
        let body: Value = serde_json::from_slice(&body_with_subject).unwrap_or_default();
        let returned_subject = Subject::parse(body.get(0).unwrap_or(&body)["subject"].as_str().unwrap_or_default());
        if returned_subject.context().is_default() {
            return Ok(response);
        }

        // An alias leads into another context on purpose.
        let config = self.get(&calls::setting(Setting::Config, &requested_subject).path).await?;
        let config: Value = serde_json::from_slice(config.body()).unwrap_or_default();
        if config["alias"].as_str().is_some_and(|alias| !Subject::parse(alias).context().is_default()) {
            return Ok(response);
        }

        if self.get(&calls::versions(&requested_subject).path).await?.status() == StatusCode::NOT_FOUND {
            error_code = ErrorCode::SubjectNotFound;
        }
        let message = format!("Not found in the default context; only {returned_subject} has it");
        let mut refusal =
            Response::new(json!({"error_code": error_code.number(), "message": message}).to_string().into());
        *refusal.status_mut() = StatusCode::NOT_FOUND;
        Ok(refusal)
    }

    async fn get(&self, path: &str) -> Result<Response<Bytes>, Failure> {
        self.send_with_retries(&crate::exchange::request(&Method::GET, path, None)?).await
    }
}
