//! Finds the fields whose encryption ends when another stored version becomes a subject's latest.

use super::{contract, has_running_rule};
use crate::protocol::SubjectState;
use crate::retry::Abort;
use crate::{Registry, RegistryError};
use registrar_contracts::find_ended_encryption;
use registrar_formats::{Schema, SchemaError};
use registrar_model::{Mode, SchemaContent, Subject, Version};
use registrar_store::VersionRow;

impl Registry {
    /// Returns a handle whose deletes, undeletes and changes of a state or configuration may end the encryption of a
    /// field, if `is_allowed`.
    #[must_use]
    pub fn allowing_plain_text(&self, is_allowed: bool) -> Self {
        Self { allows_plain_text: is_allowed, ..self.clone() }
    }

    /// Returns whether this request may end an encryption in a scope with this `mode`, because it says so or is a copy.
    pub(super) fn may_end_encryption(&self, mode: Mode) -> bool {
        let is_copied = mode.takes_ids() || self.original.is_some();
        self.allows_plain_text || self.settings.exact_confluent || is_copied
    }

    /// Refuses to delete or disable the version in `row`, if `next` is the latest then and encrypts less.
    pub(crate) async fn refuse_plain_successor(
        &self,
        state: &SubjectState,
        row: &VersionRow,
        next: Option<Version>,
    ) -> Result<(), Abort> {
        if self.may_end_encryption(state.mode()) || state.head.latest != Some(row.version) {
            return Ok(());
        }
        let Some(next) = next else { return Ok(()) };
        self.refuse_plain_latest(state, row.clone(), next).await
    }

    /// Refuses to undelete or enable the version in `row`, if it is the latest then, and encrypts less than the version
    /// that producers got last.
    pub(crate) async fn refuse_plain_return(&self, state: &SubjectState, row: &VersionRow) -> Result<(), Abort> {
        if self.may_end_encryption(state.mode()) || state.head.latest >= Some(row.version) {
            return Ok(());
        }
        match self.last_latest(&state.subject, &state.head).await? {
            Some(former) if former.version != row.version => self.refuse_plain_latest(state, former, row.version).await,
            _ => Ok(()),
        }
    }

    /// Refuses to make the version `next` the latest in place of the one in `former`, if it encrypts less.
    async fn refuse_plain_latest(&self, state: &SubjectState, former: VersionRow, next: Version) -> Result<(), Abort> {
        let subject = &state.subject;
        let Some(old) = self.content_of(subject, former).await?.filter(has_running_rule) else { return Ok(()) };
        let next_row = self.store.version(subject, next).await?.ok_or(Abort::Conflict)?;
        let new = self.content_of(subject, next_row).await?.ok_or(Abort::Conflict)?;

        let (old, new) = (self.parsed(subject, old).await?, self.parsed(subject, new).await?);
        let Some(fields) = self.fields_to_refuse(subject, &old, &new) else { return Ok(()) };
        self.confirm_unchanged(state).await?;
        Err(RegistryError::EncryptionEnds(next, fields).into())
    }

    /// Returns the fields for a refusal to name, or `None` if `new` encrypts all that `old` does. The list is empty if the
    /// caller may not read `subject`, or if the versions cannot be compared.
    pub(super) fn fields_to_refuse(
        &self,
        subject: &Subject,
        old: &ParsedVersion,
        new: &ParsedVersion,
    ) -> Option<Vec<String>> {
        match ended_fields(old, new) {
            Ok(fields) if fields.is_empty() => None,
            Ok(fields) if self.sees(subject) => Some(fields),
            // Neither a hidden name nor a failed comparison lets the request pass.
            _ => Some(Vec::new()),
        }
    }

    /// Returns the fields that the latest version of `subject` encrypts here, and that its latest version in `other` has as
    /// plain text.
    pub async fn encryption_missing_in(&self, other: &Self, subject: &Subject) -> Result<Vec<String>, RegistryError> {
        let Some(own) = self.latest_content(subject).await?.filter(has_running_rule) else { return Ok(Vec::new()) };
        let Some(theirs) = other.latest_content(subject).await? else { return Ok(Vec::new()) };
        let ended = ended_fields(&self.parsed(subject, own).await?, &other.parsed(subject, theirs).await?);
        Ok(ended.unwrap_or_else(|why| vec![format!("fields that cannot be compared, because {why}")]))
    }

    pub(crate) async fn content_of(
        &self,
        subject: &Subject,
        mut row: VersionRow,
    ) -> Result<Option<SchemaContent>, RegistryError> {
        self.fill_content(subject.context(), &mut row).await?;
        Ok(row.content)
    }

    pub(super) async fn latest_content(&self, subject: &Subject) -> Result<Option<SchemaContent>, RegistryError> {
        match self.without_aliases().latest_row(subject).await? {
            Some(row) => self.content_of(subject, row).await,
            None => Ok(None),
        }
    }

    /// Returns the content of the version that producers got last, even if all versions are soft-deleted or disabled.
    pub(crate) async fn last_latest_content(
        &self,
        state: &SubjectState,
    ) -> Result<Option<SchemaContent>, RegistryError> {
        match self.last_latest(&state.subject, &state.head).await? {
            Some(row) => self.content_of(&state.subject, row).await,
            None => Ok(None),
        }
    }

    pub(super) async fn parsed(
        &self,
        subject: &Subject,
        content: SchemaContent,
    ) -> Result<ParsedVersion, RegistryError> {
        let schema = Box::pin(self.stored(subject.context(), &content)).await?.schema()?;
        Ok(ParsedVersion { schema, content })
    }
}

/// A stored version with its parsed schema.
pub(super) struct ParsedVersion {
    pub(super) schema: Schema,
    pub(super) content: SchemaContent,
}

/// Returns the full names of the fields that `old` encrypts, and that stay in `new` as plain text.
pub(super) fn ended_fields(old: &ParsedVersion, new: &ParsedVersion) -> Result<Vec<String>, SchemaError> {
    let hazards = find_ended_encryption(contract(&old.schema, &old.content), contract(&new.schema, &new.content))?;
    Ok(hazards.into_iter().map(|hazard| hazard.name).collect())
}
