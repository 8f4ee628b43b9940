//! Reads schema tags from request bodies (rest-api.md §3.7), including the body of `POST …/tags` (§4.2).

use super::schema_request::TAG_REQUEST;
use super::{metadata, rule_set};
use crate::protocol::read::{BodyError, Members, constant, integer, list, set, string};
use registrar_api as api;
use registrar_formats::json_text::{JsonKind, Value};
use registrar_formats::{EntityKind, TaggedEntity};
use registrar_registry::{TagChanges, TagRequest};

/// Reads a JSON list of records and fields, each with its tags, such as `schemaTagsToAdd`. Items that are `null` are
/// left out.
pub(crate) fn read(value: Value<'_>) -> Result<Option<Vec<TaggedEntity>>, BodyError> {
    list(value, entity)
}

fn entity(value: Value<'_>) -> Result<Option<TaggedEntity>, BodyError> {
    if value.kind() == JsonKind::Null {
        return Ok(None);
    }
    let members = Members::like::<api::SchemaTags<'_>>(value)?;
    let tags = members.get("tags", set)?.unwrap_or_default();
    let (path, kind) = members.get("schemaEntity", entity_place)?.ok_or_else(|| missing("schemaEntity"))?;
    Ok(Some(TaggedEntity { path, kind, tags: tags.into_iter().map(|tag| tag.0).collect() }))
}

/// The kinds of entities that can be tagged, in the order in which Confluent's error for an unknown kind lists them.
pub(crate) const ENTITY_KINDS: [EntityKind; 2] = [EntityKind::Record, EntityKind::Field];

fn entity_place(value: Value<'_>) -> Result<Option<(String, EntityKind)>, BodyError> {
    let members = Members::like::<api::SchemaEntity<'_>>(value)?;
    let path = members.get("entityPath", string)?.ok_or_else(|| missing("entityPath"))?;
    let kind = members.get("entityType", |value| constant(value, "EntityType", &ENTITY_KINDS, EntityKind::name))?;
    Ok(Some((path, kind.ok_or_else(|| missing("entityType"))?)))
}

fn missing(name: &str) -> BodyError {
    BodyError(format!("Missing member \"{name}\""))
}

/// Reads the body of `POST /subjects/{subject}/versions/{version}/tags`: the changes to a version's tags, metadata and
/// rules.
pub(crate) fn request(value: Value<'_>) -> Result<TagRequest, BodyError> {
    let members = Members::of(value, &TAG_REQUEST)?;
    Ok(TagRequest {
        new_version: members.get("newVersion", integer)?.unwrap_or_default(),
        tags: TagChanges {
            add: members.get("tagsToAdd", read)?.unwrap_or_default(),
            remove: members.get("tagsToRemove", read)?.unwrap_or_default(),
            propagate: false,
        },
        metadata: members.get("metadata", metadata::read)?,
        rule_set: members.get("ruleSet", rule_set::read)?,
        rules_to_merge: members.get("rulesToMerge", rule_set::read)?,
        rules_to_remove: members.get("rulesToRemove", |value| list(value, string))?,
        force: false,
        allow_plain: false,
    })
}
