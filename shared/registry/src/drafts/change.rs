//! Creates and discards drafts, which are schemas that wait for approval.

use super::{DraftError, DraftsRead, MAX_DRAFTS};
use crate::protocol::SubjectState;
use crate::retry::Abort;
use crate::{InvalidSchema, Registry, RegistryError, SchemaRequest};
use registrar_formats::{Strictness, content_hash};
use registrar_model::{ChangeKind, SchemaContent, Subject};
use registrar_store::{Body, DraftEntry, DraftNumber, Effect, StoreError, add_draft, remove_draft};

impl Registry {
    /// Stores a schema as a draft, which waits for approval. If the caller already has a draft with exactly this
    /// content, that draft is returned, so a request can be repeated. The schema must be valid, but its compatibility
    /// is not checked.
    pub async fn create_draft(
        &self,
        subject: &Subject,
        mut request: SchemaRequest,
    ) -> Result<DraftEntry, RegistryError> {
        self.settings.restrict(&mut request);
        check_members(&request)?;
        self.retry("create a draft", || Box::pin(self.try_create_draft(subject, &request))).await
    }

    /// Makes one attempt to store a draft. If the author already has a draft with this content, it returns that one.
    async fn try_create_draft(&self, subject: &Subject, request: &SchemaRequest) -> Result<DraftEntry, Abort> {
        let DraftsRead { state, list, .. } = self.read_drafts(subject, None).await?;
        self.check_name(subject)?;
        self.check_strict_name(subject)?;
        self.check_drafts_mode(&state).await?;

        let content = self.validated_draft_content(&state, request).await?;
        self.check_type_enabled(content.schema_type)?;
        let hash = content_hash(&content);
        let author = self.author();

        // A restore brings the original number of a draft. Such a draft is stored even if it is a duplicate, because
        // two authors may have drafted one content, and the restore may lack their names.
        let restored_number = self.original_number().map(DraftNumber).filter(|number| *number >= list.next_number());
        let duplicate = list.entries.iter().find(|entry| entry.hash == hash && entry.author.as_deref() == author);
        if let Some(duplicate) = duplicate
            && restored_number.is_none()
        {
            return Ok(duplicate.clone());
        }

        if list.entries.len() >= MAX_DRAFTS {
            return Err(DraftError::TooMany(subject.clone()).into());
        }
        let body = match Body::encode(&content, hash, self.store.keys()) {
            Ok(body) if body.chunk_count() == 0 => body,
            Ok(_) | Err(StoreError::TooLarge(_)) => return Err(DraftError::TooLarge.into()),
            Err(error) => return Err(error.into()),
        };

        let entry = DraftEntry {
            number: restored_number.unwrap_or_else(|| list.next_number()),
            schema_type: content.schema_type,
            hash,
            author: author.map(str::to_owned),
            created: self.written(),
        };
        let effect = Effect { after: Some(hash), ..Effect::new(subject, ChangeKind::DraftCreated) };
        let effect = effect.detailed(format!("draft {}", entry.number));
        self.commit_subject_change(&state, add_draft(state.seen(), &list, &entry, &body), vec![effect]).await?;
        Ok(entry)
    }

    /// Returns the content of a new draft, if it parses as a new version would. A reference to version −1 gets its
    /// number now, so that an approval registers what its reviewer has read.
    async fn validated_draft_content(
        &self,
        state: &SubjectState,
        request: &SchemaRequest,
    ) -> Result<SchemaContent, RegistryError> {
        let incoming = self.incoming(&state.subject, request).await?;
        let lenient = incoming.parse(Strictness::Existing)?;
        self.validate_schema(&incoming, &lenient, state).await?;
        incoming.check_target_states(state)?;
        if state.effective(&self.settings).validate_new_schemas {
            incoming.resolved.targets(true).map_err(|details| incoming.unparsable(details))?;
            incoming.parse_as_new(&lenient)?;
        }
        Ok(SchemaContent { text: request.schema.clone().unwrap_or_default(), ..lenient.content })
    }

    /// Removes a draft. It needs no key for sensitive values, since it does not read the content.
    pub async fn discard_draft(&self, subject: &Subject, number: DraftNumber) -> Result<(), RegistryError> {
        self.retry("discard a draft", || async {
            let DraftsRead { state, list, .. } = self.read_drafts(subject, None).await?;
            self.check_drafts_mode(&state).await?;
            let entry = list.entry(number).ok_or_else(|| DraftError::NotFound(subject.clone(), number))?;
            let effect = removal(subject, entry, ChangeKind::DraftDiscarded);
            self.commit_subject_change(&state, remove_draft(state.seen(), &list, number), vec![effect]).await
        })
        .await
    }
}

/// Describes the removal of a draft, by an approval or a discard, for its audit event.
pub(crate) fn removal(subject: &Subject, entry: &DraftEntry, outcome: ChangeKind) -> Effect {
    let author = entry.author.as_ref().map(|author| format!(" of {author}")).unwrap_or_default();
    Effect { before: Some(entry.hash), ..Effect::new(subject, outcome) }
        .detailed(format!("draft {}{author}", entry.number))
}

/// Refuses a draft with tag changes, an id, a version number or a blank schema, since the approved version could then
/// differ from what was reviewed. It also validates the rule set.
fn check_members(request: &SchemaRequest) -> Result<(), RegistryError> {
    let members = [
        ("schemaTagsToAdd", !request.tags.add.is_empty()),
        ("schemaTagsToRemove", !request.tags.remove.is_empty()),
        ("propagateSchemaTags", request.tags.propagate),
        ("id", request.id.is_some()),
        ("version", request.version != 0),
    ];
    if let Some((name, _)) = members.into_iter().find(|(_, is_given)| *is_given) {
        return Err(DraftError::Member(name).into());
    }
    if request.is_blank() {
        return Err(InvalidSchema::Empty.into());
    }
    request.rule_set.as_ref().map_or(Ok(()), |rules| rules.validate().map_err(RegistryError::InvalidRuleSet))
}
