//! A registry for tests, in memory. It stores versions and levels, checks nothing, and has no dry runs.

use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::{Request, Response};
use percent_encoding::percent_decode_str;
use registrar_client::{InProcess, RegistryClient};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};

/// What a [`FakeRegistry`] has stored.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Stored {
    /// The request bodies of each subject's versions, the oldest first.
    pub(super) versions: BTreeMap<String, Vec<Value>>,
    pub(super) levels: BTreeMap<String, Value>,
    /// A subject whose registrations are answered with 403.
    pub(super) denied: Option<String>,
}

#[derive(Clone, Default)]
pub(super) struct FakeRegistry(Arc<Mutex<Stored>>);

impl FakeRegistry {
    pub(super) fn client(&self) -> RegistryClient {
        RegistryClient::InProcess(Box::new(self.clone()))
    }

    pub(super) fn stored(&self) -> MutexGuard<'_, Stored> {
        self.0.lock().unwrap()
    }
}

impl Stored {
    fn version(&self, subject: &str, number: usize) -> Option<Value> {
        let mut version = self.versions.get(subject)?.get(number.checked_sub(1)?)?.clone();
        version["subject"] = subject.into();
        version["version"] = number.into();
        version["id"] = number.into();
        Some(version)
    }

    fn respond(&mut self, method: &str, path: &[&str], body: Value) -> (u16, Value) {
        let versions = path.get(1).and_then(|subject| self.versions.get(*subject)).cloned().unwrap_or_default();
        let found = match (method, path) {
            ("GET", ["subjects"]) => Some(self.versions.keys().cloned().collect()),
            ("GET", ["subjects", _, "versions"]) => (!versions.is_empty()).then(|| (1..=versions.len()).collect()),
            ("GET", ["subjects", subject, "versions", number]) => {
                self.version(subject, number.parse().unwrap_or(versions.len()))
            }
            ("POST", ["subjects", subject]) => {
                versions.iter().position(|known| *known == body).and_then(|index| self.version(subject, index + 1))
            }
            ("POST", ["subjects", subject, "versions"]) if self.denied.as_deref() == Some(*subject) => {
                return (403, json!({"error_code": 40301, "message": "denied"}));
            }
            ("POST", ["subjects", subject, "versions"]) => {
                self.versions.entry((*subject).to_owned()).or_default().push(body);
                Some(json!({"id": versions.len() + 1}))
            }
            ("POST", ["compatibility", ..]) => Some(json!({"is_compatible": true})),
            ("GET", ["config", subject @ ..]) => {
                let level = subject.first().and_then(|subject| self.levels.get(*subject));
                Some(json!({"compatibilityLevel": level.unwrap_or(&json!("BACKWARD"))}))
            }
            ("PUT", ["config", subject]) => {
                self.levels.insert((*subject).to_owned(), body["compatibility"].clone());
                Some(body)
            }
            _ => return (404, json!({"error_code": 404, "message": "HTTP 404 Not Found"})),
        };
        found.map_or((404, json!({"error_code": 40401, "message": "not found"})), |json| (200, json))
    }
}

impl InProcess for FakeRegistry {
    fn answer(&self, request: Request<Bytes>) -> BoxFuture<'_, Response<Bytes>> {
        let segments = request.uri().path().split('/').skip(1);
        let decoded: Vec<_> = segments.map(|segment| percent_decode_str(segment).decode_utf8_lossy()).collect();
        let path: Vec<_> = decoded.iter().map(AsRef::as_ref).collect();
        let body = serde_json::from_slice(request.body()).unwrap_or_default();

        let (status, json) = self.stored().respond(request.method().as_str(), &path, body);
        Box::pin(async move { Response::builder().status(status).body(json.to_string().into()).unwrap() })
    }
}
