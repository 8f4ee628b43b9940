//! Requests with bodies, one after the other, over a table of their own: what the server reads, stores and prints.

use std::cell::RefCell;

use bytes::Bytes;
use http::{Method, Request, StatusCode, Uri};
use registrar_harness::{InMemory, TestTable, comes_of_imports, instant_runtime};
use registrar_http::{HttpService, ServerSettings, service};
use registrar_registry::Registry;
use registrar_store::{DataKey, Keyring};
use serde_json::Value;

use crate::answer::{Answer, ask};
use crate::table::subjects;
use crate::{block_on, parts};

/// The most requests of one input; the rest is ignored.
const MAX_REQUESTS: usize = 12;

thread_local! {
    /// An empty table of each kind. It is replaced after every input that has written to it.
    static TABLES: RefCell<[Option<InMemory>; 2]> = const { RefCell::new([None, None]) };
}

/// Takes a table to which nothing was written. The input decides its kind, so that a finding repeats.
pub(crate) fn empty_table(input: &[u8]) -> InMemory {
    let kind = TestTable::ALL[input.iter().fold(0, |odd, byte| odd ^ usize::from(byte & 1))];
    let kept = TABLES.with_borrow_mut(|tables| tables[kind as usize].take());
    kept.unwrap_or_else(|| block_on(kind.registry(instant_runtime(1))))
}

/// Keeps a table for the next input, if nothing was written to it.
pub(crate) fn give_back(table: InMemory) {
    let called = table.faults.reset();
    if called.iter().all(|operation| operation.is_read()) {
        let kind = table.kind();
        TABLES.with_borrow_mut(|tables| tables[kind as usize] = Some(table));
    }
}

/// Requests: a line with method and target, then the body. A part that starts with `=` has settings instead: a variable
/// and its value on each line; `=KEY` gives a key for sensitive values.
///
/// # Panics
/// If a rule is broken.
pub fn bodies(data: &[u8]) {
    let (settings, requests): (Vec<&[u8]>, Vec<&[u8]>) = parts(data).partition(|part| part.starts_with(b"="));
    let table = empty_table(data);
    let server = server(&table, &settings);
    for request in requests.into_iter().take(MAX_REQUESTS) {
        let (line, body) = split_line(request);
        let mut words = line.split(|&byte| byte == b' ');
        let (Some(method), Some(target)) = (words.next(), words.next()) else { continue };
        let (Ok(method), Ok(target)) = (Method::from_bytes(method), Uri::try_from(target)) else { continue };
        exchange(&server, &method, &target, body);
    }
    drop(server);
    if !audited(&table) {
        give_back(table);
    }
}

/// Audits the table, unless it was only read since the last time.
///
/// # Panics
/// If the table is in a state that the registry must not leave it in.
pub(crate) fn audited(table: &InMemory) -> bool {
    if table.faults.reset().iter().all(|operation| operation.is_read()) {
        return false;
    }
    let written = block_on(subjects(table));
    let mut violations = block_on(table.audit.violations(&written));
    violations.retain(|one| !comes_of_imports(one));
    assert!(violations.is_empty(), "{violations:#?}");
    true
}

fn split_line(request: &[u8]) -> (&[u8], &[u8]) {
    let at = request.iter().position(|&byte| byte == b'\n').unwrap_or(request.len());
    (&request[..at], request.get(at + 1..).unwrap_or_default())
}

pub(crate) fn server(table: &InMemory, lines: &[&[u8]]) -> HttpService {
    let mut settings = ServerSettings::default();
    let mut variables = Vec::new();
    let mut store = table.store.clone();
    for line in lines.iter().flat_map(|part| part.split(|&byte| byte == b'\n' || byte == b'=')) {
        let Ok(line) = std::str::from_utf8(line) else { continue };
        if line == "KEY" {
            let key = DataKey::new("k", &[7; 32]).and_then(|key| Keyring::new([key]));
            store = store.with_keys(key.unwrap_or_default());
        }
        if let Some((name, value)) = line.split_once(' ') {
            variables.push((name, value));
            let last =
                |asked: &str| variables.iter().rfind(|(name, _)| *name == asked).map(|(_, value)| (*value).to_owned());
            match ServerSettings::from_environment(last) {
                Ok(changed) => settings = changed,
                // A refused change of settings changes nothing.
                Err(_) => variables.truncate(variables.len() - 1),
            }
        }
    }
    service(Registry::new(store, settings.registry), settings.http)
}

fn send(server: &HttpService, method: &Method, target: &str, body: &[u8]) -> Answer {
    let Ok(uri) = Uri::try_from(target) else { panic!("{target} is no target") };
    let mut request = Request::new(Bytes::copy_from_slice(body));
    *request.method_mut() = method.clone();
    *request.uri_mut() = uri;
    ask(server, request)
}

/// Sends a request, and what follows from its answer.
pub(crate) fn exchange(server: &HttpService, method: &Method, target: &Uri, body: &[u8]) {
    let answer = send(server, method, &target.to_string(), body);
    if answer.status != StatusCode::OK {
        return;
    }
    let path = target.path().trim_start_matches('/');
    if *method == Method::PUT && ["config", "mode"].iter().any(|first| path.starts_with(first)) {
        echoed(server, target, &answer);
    }
    let is_registration = path.split('/').count() == 3 && path.starts_with("subjects/") && path.ends_with("/versions");
    if *method == Method::POST && is_registration {
        registered(server, target, body, &answer);
    }
}

/// The answer to a change of settings is the request as it was read. Sent again, it changes nothing.
fn echoed(server: &HttpService, target: &Uri, answer: &Answer) {
    let set = || send(server, &Method::GET, target.path(), b"");
    let before = set();
    let again = send(server, &Method::PUT, &target.to_string(), &answer.body);
    assert_eq!(again.body, answer.body, "{target}: what was printed is read as something else");
    assert_eq!(set().body, before.body, "{target}: what was printed sets something else");
}

/// The answer to a registration is the stored version, and its printed schema is found by a lookup.
fn registered(server: &HttpService, target: &Uri, body: &[u8], answer: &Answer) {
    let answer = answer.json();
    let Some(version) = answer["version"].as_u64() else { return };
    let one = format!("{}/{version}", target.path());
    let printed = send(server, &Method::GET, &one, b"");
    assert_eq!(printed.status, StatusCode::OK, "{one} is not there: {printed:?}");
    let printed = printed.json();
    assert_eq!(printed["id"], answer["id"], "{one} has another id");
    let sent: Value = serde_json::from_slice(body).unwrap_or_default();
    // An import is never normalized, but the lookup of it may be.
    if sent["schema"] != printed["schema"] || !sent["id"].is_null() {
        return;
    }
    let content = ["schemaType", "schema", "references", "metadata", "ruleSet"];
    let content: Value = content.iter().map(|&name| (name.to_owned(), printed[name].clone())).collect::<Map>().into();
    let Some(subject) = target.path().strip_suffix("/versions") else { return };
    let found = send(server, &Method::POST, subject, content.to_string().as_bytes());
    assert_eq!(found.status, StatusCode::OK, "{one}: what is printed is not found: {printed} {found:?}");
    assert_eq!(found.json()["id"], printed["id"], "{one}: what is printed is found elsewhere");
}

type Map = serde_json::Map<String, Value>;

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn what_is_sent_comes_back() {
        let schema = json!({"schema": "\"string\"", "metadata": {"properties": {"a": "b"}, "sensitive": ["a"]}});
        let input = format!(
            "=KEY\nREGISTRAR_COMPATIBILITY_LEVEL NONE\x1ePUT /config\n{{\"compatibility\":\"full\"}}\x1ePOST \
             /subjects/s/versions\n{schema}\x1eDELETE /subjects/s"
        );
        bodies(input.as_bytes());
        bodies(b"GET /subjects");
    }
}
