//! Builds the response bodies that contain schemas, compatibility results, and associations with topics
//! (rest-api.md §3.2, §3.3, §3.8).

use registrar_api as api;
use registrar_formats::TaggedEntity;
use registrar_model::{ContextName, SchemaContent, SchemaId, Subject, TOPIC, Version};
use registrar_registry::{
    AssociatedSchema, CompatibilityResult, ListedSchema, Registered, ResourceAssociation, ResourceAssociations,
    SchemaById, VersionedSchema,
};
use std::borrow::Cow;

/// Converts a version of a subject into its response form (rest-api.md §3.2). The author is left out, since a client
/// gets it only by asking with `createdBy=true`.
pub(crate) fn show_version(schema: &VersionedSchema) -> api::Schema<'_> {
    let content = &schema.content;
    api::Schema {
        subject: schema.subject.to_string().into(),
        version: schema.version.get(),
        id: schema.id.get(),
        guid: Some(schema.guid.to_string().into()),
        schema_type: content.schema_type.name().into(),
        references: references(content),
        metadata: content.metadata.as_ref().map(Into::into),
        schema: Cow::Borrowed(&content.text),
        schema_tags: schema.tagged.iter().map(tags).collect(),
        ts: schema.ts,
        create_ts: schema.create_ts,
        deleted: schema.deleted,
        state: schema.state.since().map(|_| schema.state.undated().name().into()),
        state_note: schema.state_note.as_deref().map(Cow::Borrowed),
        rule_set: content.rule_set.as_ref().map(Into::into),
        created_by: None,
    }
}

/// Converts a version, with its aliases and associations, into an entry of `GET /schemas` (rest-api.md §3.2).
pub(crate) fn show_listed(listed: &ListedSchema) -> api::ExtendedSchema<'_> {
    api::ExtendedSchema {
        aliases: listed.aliases.iter().map(Subject::to_string).collect(),
        associations: listed.associations.iter().map(show_association).collect(),
        ..show_version(&listed.schema).into()
    }
}

/// Builds the response to a read of a schema by id or guid (rest-api.md §3.3).
pub(crate) fn show_by_id(schema: &SchemaById) -> api::SchemaString<'_> {
    let content = &schema.content;
    api::SchemaString {
        subject: schema.subject.as_ref().map(Subject::to_string).filter(|subject| !subject.is_empty()).map(Cow::Owned),
        version: schema.version.map(Version::get),
        guid: Some(schema.guid.to_string().into()),
        schema_type: content.schema_type.name().into(),
        schema: Cow::Borrowed(&content.text),
        references: references(content),
        metadata: content.metadata.as_ref().map(Into::into),
        rule_set: content.rule_set.as_ref().map(Into::into),
        schema_tags: schema.tagged.iter().map(tags).collect(),
        max_id: schema.max_id.map(SchemaId::get),
        ts: schema.ts,
        create_ts: schema.create_ts,
        deleted: schema.deleted,
    }
}

/// Builds the response to the registration of a schema (rest-api.md §3.8).
pub(crate) fn show_registered(registered: &Registered) -> api::RegisterSchemaResponse<'_> {
    let content = &registered.content;
    api::RegisterSchemaResponse {
        id: registered.id.get(),
        version: Some(registered.version.get()),
        guid: Some(registered.guid.to_string().into()),
        schema_type: content.schema_type.name().into(),
        references: references(content),
        metadata: content.metadata.as_ref().map(Into::into),
        rule_set: content.rule_set.as_ref().map(Into::into),
        schema: Cow::Borrowed(&content.text),
        ts: registered.ts,
        create_ts: registered.create_ts,
        deleted: registered.deleted,
        warnings: Cow::Borrowed(&registered.warnings),
    }
}

pub(crate) fn show_subject_version((subject, version): &(Subject, Version)) -> api::SubjectVersion<'_> {
    api::SubjectVersion { subject: subject.to_string().into(), version: version.get() }
}

pub(crate) fn show_context_id((context, id): &(ContextName, SchemaId)) -> api::ContextId<'_> {
    api::ContextId { context: context.as_str().into(), id: id.get() }
}

/// Builds the response to a compatibility check. Only a verbose response has the list of messages, which may be empty.
/// Any advice on a schema that would be accepted instead is the last message, so that the others keep the positions
/// that clients expect.
pub(crate) fn show_verdict(verdict: &CompatibilityResult, verbose: bool) -> api::CompatibilityCheckResponse<'_> {
    let messages = verdict.messages.iter().chain(&verdict.advice).map(Cow::from);
    api::CompatibilityCheckResponse {
        is_compatible: verdict.is_compatible,
        messages: verbose.then(|| messages.collect()),
    }
}

fn references(content: &SchemaContent) -> Vec<api::SchemaReference<'_>> {
    content.references.iter().map(Into::into).collect()
}

fn tags(entity: &TaggedEntity) -> api::SchemaTags<'_> {
    let entity_path = Cow::from(&entity.path);
    let entity_type = entity.kind.name().into();
    api::SchemaTags { schema_entity: api::SchemaEntity { entity_path, entity_type }, tags: Cow::Borrowed(&entity.tags) }
}

/// Converts an association into its response form. The member `frozen` is left out, since it follows from the
/// lifecycle: STRONG associations are frozen.
pub(crate) fn show_association(
    ResourceAssociation { resource, association }: &ResourceAssociation,
) -> api::Association<'_> {
    api::Association {
        subject: association.subject.to_string().into(),
        guid: association.guid.to_string().into(),
        resource_name: Cow::Borrowed(&resource.name),
        resource_namespace: Cow::Borrowed(&resource.namespace),
        resource_id: Cow::Borrowed(&resource.id),
        resource_type: TOPIC.into(),
        association_type: association.association_type.name().into(),
        lifecycle: association.lifecycle.name().into(),
        create_ts: association.created,
        update_ts: association.updated,
    }
}

pub(crate) fn show_associated<'a>(response: &'a ResourceAssociations) -> api::AssociationResponse<'a> {
    let given = |text: &'a Option<String>| text.as_deref().filter(|text| !text.is_empty()).map(Cow::Borrowed);
    api::AssociationResponse {
        resource_name: given(&response.resource_name),
        resource_namespace: given(&response.resource_namespace),
        resource_id: given(&response.resource_id),
        resource_type: given(&response.resource_type),
        associations: response.associations.iter().map(show_info).collect(),
    }
}

fn show_info(AssociatedSchema { association, schema }: &AssociatedSchema) -> api::AssociationInfo<'_> {
    api::AssociationInfo {
        subject: association.subject.to_string().into(),
        association_type: association.association_type.name().into(),
        lifecycle: association.lifecycle.name().into(),
        schema: schema.as_ref().map(show_version),
    }
}

#[cfg(test)]
mod tests;
