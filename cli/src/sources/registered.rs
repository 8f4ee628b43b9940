//! Schemas from a registry, with their references.

use super::names::SubjectName;
use super::text::{LinkedSchema, SchemaText};
use crate::failure::{Exit, Failure};
use registrar_api::{SchemaReference, SchemaString};
use registrar_client::{Call, RegistryClient, Whole, calls};
use registrar_model::{SchemaType, VersionState};

/// How many of the earlier versions a command needs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Depth {
    Latest,
    Live,
    WithDeleted,
}

pub(super) async fn fetch(
    client: &RegistryClient,
    call: Call<SchemaString<'static>>,
    label: String,
) -> Result<LinkedSchema, Failure> {
    linked(client, client.schema(call).await?.typed, label).await
}

async fn linked(client: &RegistryClient, found: SchemaString<'_>, label: String) -> Result<LinkedSchema, Failure> {
    let name = &found.schema_type;
    let schema_type = SchemaType::parse(name).ok_or_else(|| format!("{label} has the unknown type {name:?}"))?;
    let own = SchemaText { label, schema_type, text: found.schema.into_owned() };
    link(client, own, found.references, found.subject.as_deref()).await
}

/// Fetches the references of a schema of `referrer`, and theirs.
pub(crate) async fn link(
    client: &RegistryClient,
    own: SchemaText,
    direct: Vec<SchemaReference<'_>>,
    referrer: Option<&str>,
) -> Result<LinkedSchema, Failure> {
    Ok(LinkedSchema { own, references: client.referenced_texts(referrer, direct).await? })
}

/// Returns versions of a subject, the oldest first. A subject that does not exist has none.
pub(crate) async fn versions(
    client: &RegistryClient,
    subject: &SubjectName,
    depth: Depth,
) -> Result<Vec<LinkedSchema>, Failure> {
    let mut numbers = match client.list(calls::versions(subject).with("deleted", depth == Depth::WithDeleted)).await {
        Err(failure) if failure.exit == Exit::NotFound => return Ok(Vec::new()),
        listed => listed?,
    };
    numbers.sort_unstable();
    let mut found = Vec::new();
    for number in numbers.iter().rev() {
        // The list has said which versions count. A disabled one is read only with this parameter.
        let Whole { typed: version, json } =
            client.schema(calls::version(subject, number).flag("deleted", true).read_as()).await?;
        if depth == Depth::Latest && json["state"] == VersionState::Disabled.name() {
            continue;
        }
        found.push(linked(client, version, format!("subject:{subject}@{number}")).await?);
        if depth == Depth::Latest {
            break;
        }
    }
    found.reverse();
    Ok(found)
}
