//! Builds the schema text to register: that of the request or, if that is blank, of the latest version, with the
//! requested changes of tags (rest-api.md §6.1 C1, C4a, C4b).

use crate::protocol::SubjectState;
use crate::retry::Abort;
use crate::schema::{IncomingSchema, Normalize};
use crate::{DeniedOperation, InvalidSchema, ReferenceRequest, Registry, RegistryError, SchemaRequest, TagChanges};
use registrar_access::{Action, Resource};
use registrar_formats::{Strictness, TagEdit, TaggedEntity};
use registrar_model::{Mode, SchemaContent, Subject};

/// The schema of a registration, after its references are resolved, a blank text is filled in, and tags are edited.
#[derive(Debug)]
pub(super) struct PreparedSchema {
    pub(super) incoming: IncomingSchema,
    /// The subject's revision when it was read to copy a version's text or tags, or `None` if the request asks for no
    /// such copy. The registration starts again if the revision has changed since.
    pub(super) head_revision: Option<u64>,
    pub(super) normalize: Normalize,
}

impl Registry {
    /// Resolves the references, and builds the text to register. A blank request takes the text of the latest version.
    /// The request's edits of tags are applied, and with `propagateSchemaTags` the tags of the previous version are
    /// added. In IMPORT mode, neither text nor tags are taken from another version.
    pub(super) async fn prepare_schema(
        &self,
        subject: &Subject,
        request: &SchemaRequest,
        normalize: Normalize,
    ) -> Result<PreparedSchema, Abort> {
        if !request.is_blank() && !request.tags.propagate {
            let incoming = self.incoming(subject, request).await?;
            let incoming = if request.tags.has_edits() { incoming.tagged(&request.tags.edits())? } else { incoming };
            return Ok(PreparedSchema { incoming, head_revision: None, normalize });
        }

        // The request takes its text or its tags from the latest version, so the caller must be allowed to read that
        // version.
        self.require_permission(Action::ReadSubject, Resource::Subject(subject))?;
        // There is nothing to look up yet, so the mode is checked first.
        let state = self.subject_state(subject).await?;
        self.check_alias(subject, &state.head)?;
        if let Err(denied) = check_mode(&state, request) {
            self.confirm_unchanged(&state).await?;
            return Err(denied.into());
        }

        // An import is stored as it was given.
        let latest = if state.mode().takes_ids() { None } else { self.latest_row(subject).await? };
        let latest = latest.and_then(|row| row.content);
        let mut incoming = match &latest {
            Some(latest) if request.is_blank() => self.incoming(subject, &filled_from(request, latest)).await?,
            None if request.is_blank() => return Err(InvalidSchema::Empty.into()),
            _ => self.incoming(subject, request).await?,
        };

        if request.tags.has_edits() {
            incoming = incoming.tagged(&request.tags.edits())?;
        }
        if request.tags.propagate && !state.mode().takes_ids() {
            let disabled_row = self.disabled_predecessor(subject, &state.head).await?;
            if let Some(previous_content) = disabled_row.and_then(|row| row.content).or(latest) {
                incoming = self.with_tags_of(subject, incoming, &previous_content).await?;
            }
        }

        Ok(PreparedSchema { incoming, head_revision: Some(state.head.revision), normalize })
    }

    /// Returns `incoming` with the tags of `latest`, the subject's previous schema, added to its text.
    pub(crate) async fn with_tags_of(
        &self,
        subject: &Subject,
        incoming: IncomingSchema,
        latest: &SchemaContent,
    ) -> Result<IncomingSchema, RegistryError> {
        let schema = self.stored(subject.context(), latest).await?.shown_schema()?;
        let add = schema.tagged_entities().map_err(|error| InvalidSchema::Tags(error.to_string()))?;
        let changes = TagChanges { add, ..TagChanges::default() };
        if changes.has_edits() { incoming.tagged(&changes.edits()) } else { Ok(incoming) }
    }
}

impl IncomingSchema {
    /// Returns this schema with `edits` applied to the tags in its text.
    pub(crate) fn tagged(self, edits: &[TagEdit]) -> Result<Self, RegistryError> {
        let schema = self.parse(Strictness::Existing)?.schema()?.clone();
        let tagged = schema.with_tags(edits).map_err(|error| InvalidSchema::Tags(error.to_string()))?;
        Ok(self.with_text(tagged.text()))
    }
}

impl TagChanges {
    /// Whether the request lists tags to add or to remove.
    pub(crate) fn has_edits(&self) -> bool {
        !self.add.is_empty() || !self.remove.is_empty()
    }

    /// Whether the request adds or removes tags, or asks to copy those of the previous version.
    pub(crate) fn is_any(&self) -> bool {
        self.has_edits() || self.propagate
    }

    /// Returns the tag edits in order: all additions, then all removals. A leading dot of a path is dropped.
    pub(crate) fn edits(&self) -> Vec<TagEdit> {
        let edit = |entity: &TaggedEntity, add: &[String], remove: &[String]| TagEdit {
            path: entity.path.strip_prefix('.').unwrap_or(&entity.path).to_owned(),
            kind: entity.kind,
            add: add.to_vec(),
            remove: remove.to_vec(),
        };
        let add = self.add.iter().map(|entity| edit(entity, &entity.tags, &[]));
        let remove = self.remove.iter().map(|entity| edit(entity, &[], &entity.tags));
        add.chain(remove).collect()
    }
}

/// Refuses the request if the mode in force does not let it write (rest-api.md §6.1 C2).
pub(super) fn check_mode(state: &SubjectState, request: &SchemaRequest) -> Result<(), DeniedOperation> {
    let mode = state.mode();
    let subject = || state.subject.clone();
    if mode.is_read_only() {
        return Err(DeniedOperation::ReadOnly(Some(subject())));
    }
    match request.id {
        Some(_) if !mode.takes_ids() => Err(DeniedOperation::NotImport(subject())),
        None if mode != Mode::ReadWrite => Err(DeniedOperation::NotReadWrite(subject())),
        _ => Ok(()),
    }
}

/// Fills a request that has a blank schema with the latest version's text, type and references (rest-api.md §6.1 C4a).
fn filled_from(request: &SchemaRequest, latest: &SchemaContent) -> SchemaRequest {
    SchemaRequest {
        schema: Some(latest.text.clone()),
        schema_type: Some(latest.schema_type.name().to_owned()),
        references: stored_references(latest),
        ..request.clone()
    }
}

/// Converts the references of a stored schema into the form that a request has.
pub(crate) fn stored_references(content: &SchemaContent) -> Vec<ReferenceRequest> {
    let references = content.references.iter().map(|reference| ReferenceRequest {
        name: Some(reference.name.clone()),
        subject: Some(reference.subject.clone()),
        version: Some(reference.version),
    });
    references.collect()
}
