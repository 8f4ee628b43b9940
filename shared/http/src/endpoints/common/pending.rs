//! Reads the member `pending` of a dry run's request body: the schemas and settings to treat as already stored.

use super::schema_request::SCHEMA_REQUEST;
use crate::protocol::read::{BodyError, Members, boolean, integer, list, string};
use crate::protocol::shape::Shape::{Choice, Flag, Integer, List, Named, Object, Text};
use crate::protocol::shape::{Type, names, nullable};
use registrar_api as api;
use registrar_bodies::content::SentReference;
use registrar_formats::json_text::Value;
use registrar_model::{ContextName, Level, Policy, Reference, Subject, Version};
use registrar_registry::{PendingSchema, PendingWrites};

pub(super) static PENDING: Type = Type {
    name: "PendingChanges",
    meaning: "The writes that a dry run takes as made.",
    members: &[
        nullable("schemas", List(&Object(&PENDING_SCHEMA)), "Versions that references may point to."),
        nullable("compatibility", Choice(|| names(Level::ALL, Level::name)), "The level that the subject would have."),
        nullable(
            "compatibilityPolicy",
            Choice(|| names(Policy::ALL, Policy::name)),
            "The policy that the subject would have.",
        ),
        nullable("owner", Text, "The option `owner` that the subject would have."),
        nullable("force", Flag, "Whether the registration would have `force=true`."),
        nullable("allowPlain", Flag, "Whether the registration would have `allowPlain=true`."),
        nullable("permittedWriter", Flag, "Whether another principal would register, who may approve and force."),
    ],
};

static PENDING_SCHEMA: Type = Type {
    name: "PendingSchema",
    meaning: "A version that does not exist yet. It needs a subject, a version and a text.",
    members: &[
        nullable("subject", Text, "Its subject, as a reference of the request would name it."),
        nullable("version", Integer(1), "The number by which references name it."),
        nullable("schema", Text, "Its text."),
        nullable("references", List(&Named(api::SchemaReference::NAME)), "The schemas it refers to."),
    ],
};

/// Reads the member `pending` of a dry run's body: the schemas and settings that the dry run treats as if they were
/// already stored. `context` is the context of the request's subject.
pub(crate) fn read(body: Value<'_>, context: &ContextName) -> Result<Option<PendingWrites>, BodyError> {
    Members::of(body, &SCHEMA_REQUEST)?.get("pending", |value| {
        let members = Members::of(value, &PENDING)?;
        let schemas = members.get("schemas", |all| list(all, |one| schema(one, context).map(Some)))?;
        Ok(Some(PendingWrites {
            schemas: schemas.into_iter().flatten().collect(),
            level: members.get("compatibility", |name| choice(name, Level::parse))?,
            policy: members.get("compatibilityPolicy", |name| choice(name, Policy::parse))?,
            owner: members.get("owner", registrar_bodies::config::owner)?,
            force: members.get("force", boolean)?.unwrap_or_default(),
            allow_plain: members.get("allowPlain", boolean)?.unwrap_or_default(),
            by_permitted_writer: members.get("permittedWriter", boolean)?.unwrap_or_default(),
        }))
    })
}

fn choice<T>(value: Value<'_>, parse: fn(&str) -> Option<T>) -> Result<Option<T>, BodyError> {
    string(value)?.map(|name| parse(&name).ok_or_else(|| BodyError("Unknown value".to_owned()))).transpose()
}

fn schema(value: Value<'_>, context: &ContextName) -> Result<((Subject, Version), PendingSchema), BodyError> {
    let incomplete =
        || BodyError("A pending schema needs a subject, a version from 1, a text and whole references".to_owned());
    let members = Members::of(value, &PENDING_SCHEMA)?;
    let subject = members.get("subject", string)?.ok_or_else(incomplete)?;
    let number = members.get("version", integer)?.ok_or_else(incomplete)?;
    let version = Version::new(i64::from(number)).ok_or_else(incomplete)?;
    let text = members.get("schema", string)?.ok_or_else(incomplete)?;
    let references = members.get("references", |all| list(all, SentReference::read))?.unwrap_or_default();
    let references =
        references.into_iter().map(SentReference::complete).collect::<Option<_>>().ok_or_else(incomplete)?;
    let subject = Reference { name: String::new(), subject, version: number }.target(context);
    Ok(((subject, version), PendingSchema { text, references }))
}
