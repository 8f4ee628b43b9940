//! Fetches versions from a registry, with the texts of their references.

pub use registrar_explain::cause_first;

use crate::files::text::{LinkedSchema, SchemaText};
use registrar_api::{Schema, SchemaString};
use registrar_client::view::{Absence, ScopeConfig};
use registrar_client::{Call, Failure, RegistryClient, Whole, calls};
use registrar_model::{SchemaType, Subject, VersionState};
use serde_json::Value;
use std::rc::Rc;

/// Which versions of a subject are read. For those that a compatibility check needs, use `ConfiguredSubject` instead.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum HistoryDepth {
    /// Only the subject's newest version that is neither soft-deleted nor disabled.
    Latest,
    /// All versions of the subject that are not soft-deleted, including disabled ones.
    Live,
    /// All versions, including the soft-deleted ones.
    WithDeleted,
}

/// Sends `call`, and returns the schema in its response with the texts of its references. `label` names the schema in
/// messages.
pub async fn fetch(
    client: &RegistryClient,
    call: Call<SchemaString<'static>>,
    label: String,
) -> Result<LinkedSchema, Failure> {
    linked(client, client.schema(call).await?.typed, label).await
}

pub(crate) async fn numbered(client: &RegistryClient, subject: &str, version: u32) -> Result<LinkedSchema, Failure> {
    fetch(
        client,
        calls::version(subject, version).flag("deleted", true).read_as(),
        format!("subject:{subject}@{version}"),
    )
    .await
}

/// Returns the schema `found` with the texts of its references, which it fetches. `label` names the schema in messages.
pub async fn linked(
    client: &RegistryClient,
    found: SchemaString<'static>,
    label: String,
) -> Result<LinkedSchema, Failure> {
    let own = Rc::new(text_of(&found, label)?);
    let texts = client.referenced_texts(found.subject.as_deref(), found.references.clone()).await?;
    Ok(LinkedSchema::with_registered(own, found.references, texts))
}

pub(crate) fn language_of(found: &SchemaString<'_>, label: &str) -> Result<SchemaType, Failure> {
    let name = &found.schema_type;
    Ok(SchemaType::parse(name).ok_or_else(|| format!("{label} has the unknown type {name:?}"))?)
}

pub(crate) fn text_of(found: &SchemaString<'_>, label: String) -> Result<SchemaText, Failure> {
    let schema_type = language_of(found, &label)?;
    Ok(SchemaText::new(label, schema_type, found.schema.to_string()))
}

/// Returns the numbers of a subject's versions in ascending order. A subject that does not exist has none.
pub(crate) async fn numbers(client: &RegistryClient, subject: &str, with_deleted: bool) -> Result<Vec<u32>, Failure> {
    let listed = client.list(calls::versions(subject).with("deleted", with_deleted)).await;
    let mut numbers = unless_missing(listed)?.unwrap_or_default();
    numbers.sort_unstable();
    Ok(numbers)
}

/// Fetches the versions of a subject that `depth` selects, each with its references, the oldest first. A subject that
/// does not exist has none.
pub async fn versions(
    client: &RegistryClient,
    subject: &str,
    depth: HistoryDepth,
) -> Result<Vec<LinkedSchema>, Failure> {
    versions_where(client, subject, depth, |_| true).await
}

/// Fetches the versions of a subject that `depth` selects, the oldest first. A version is ignored if the filter
/// `counts` returns false for its JSON.
pub(crate) async fn versions_where(
    client: &RegistryClient,
    subject: &str,
    depth: HistoryDepth,
    counts: impl Fn(&Value) -> bool,
) -> Result<Vec<LinkedSchema>, Failure> {
    let numbers = numbers(client, subject, depth == HistoryDepth::WithDeleted).await?;
    let mut found = Vec::new();
    for number in numbers.iter().rev() {
        // The list has said which versions count. A disabled one is read only with this parameter.
        let Whole { typed: version, json } =
            client.schema(calls::version(subject, number).flag("deleted", true).read_as()).await?;
        if !counts(&json) || (depth == HistoryDepth::Latest && json["state"] == VersionState::Disabled.name()) {
            continue;
        }
        found.push(linked(client, version, format!("subject:{subject}@{number}")).await?);
        if depth == HistoryDepth::Latest {
            break;
        }
    }
    found.reverse();
    Ok(found)
}

fn unless_missing<T>(response: Result<T, Failure>) -> Result<Option<T>, Failure> {
    match response {
        Err(failure) if failure.is_not_found() => Ok(None),
        response => response.map(Some).map_err(cause_first),
    }
}

/// Returns whether an error says that the registry denies a request, lacks its route, or finds nothing. An API key may
/// be allowed to register although it may not read all that a check needs, so such a check ends with a warning.
pub fn is_denied_or_missing(error: &Failure) -> bool {
    Absence::of_error(error).is_some()
}

/// Sends a request that reads or looks up a version of `subject`. Returns `None` if there is no such version, or if the
/// registry has found it only in another context.
pub(crate) async fn find(
    client: &RegistryClient,
    subject: &str,
    call: Call<Schema<'static>>,
) -> Result<Option<Schema<'static>>, Failure> {
    Ok(find_whole(client, subject, call).await?.map(|found| found.typed))
}

/// Reads or looks up a version of `subject`, and returns it with the raw JSON, which has its metadata and rules. A
/// version that is missing, or is found only in another context, gives `None`.
pub(crate) async fn find_whole(
    client: &RegistryClient,
    subject: &str,
    call: Call<Schema<'static>>,
) -> Result<Option<Whole<Schema<'static>>>, Failure> {
    let found = unless_missing(client.call_uncounted(call.whole()).await)?;
    let is_here =
        |named: &str| !named.starts_with(":.") || Subject::parse(named).context() == Subject::parse(subject).context();
    Ok(found.filter(|found| found.json["subject"].as_str().is_none_or(is_here)))
}

pub(crate) async fn latest(client: &RegistryClient, subject: &str) -> Result<Option<Schema<'static>>, Failure> {
    find(client, subject, calls::version(subject, "latest")).await
}

/// Reads the configuration that is in force for a subject, whether it is the subject's own or inherited.
pub(crate) async fn config(client: &RegistryClient, subject: &str) -> Result<ScopeConfig, Failure> {
    ScopeConfig::read(client, subject).await.map_err(cause_first)
}
