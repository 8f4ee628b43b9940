//! Looking a schema up by its content (rest-api.md §4.1, §6.2).

use super::cross_context::found;
use super::existence::has_versions;
use crate::retry::{Abort, restart_unless};
use crate::schema::{ContentRead, FoundVersion, IncomingSchema, Normalize, VersionFilter, VersionScope};
use crate::{DisabledUse, LookupOptions, Registry, RegistryError, SchemaRequest, VersionedSchema};
use registrar_model::{NamePattern, SchemaId, Subject};
use registrar_store::table::limits::MAX_READS;
use registrar_store::{Head, Key, ProtocolStep, ResponseKind};

impl Registry {
    /// The version of a subject that has this content. A subject that names no context is also looked for in the other
    /// contexts (rest-api.md §2.3).
    pub async fn lookup(
        &self,
        subject: &Subject,
        mut request: SchemaRequest,
        options: &LookupOptions,
    ) -> Result<VersionedSchema, RegistryError> {
        self.settings.restrict(&mut request);
        let asked = Normalize::asked(options.normalize);
        let error = match Box::pin(self.lookup_in(subject, &request, options, asked)).await {
            Err(error @ (RegistryError::SubjectNotFound(_) | RegistryError::SchemaNotFound)) => error,
            Err(error) => return Err(Box::pin(self.aliased_or(subject, error)).await),
            Ok(found) => {
                if !options.deleted {
                    self.store.responds_with(ResponseKind::Content);
                }
                return Ok(found);
            }
        };

        if matches!(error, RegistryError::SchemaNotFound)
            && let Some(found) = Box::pin(self.import_for_reader(subject, &request, &options.format)).await?
        {
            return Ok(found);
        }

        let other = &self.without_aliases();
        let request = &request;
        let look = |in_other_context| async move {
            let normalize = self.normalize_as(subject, asked).await?;
            found(Box::pin(other.lookup_in(&in_other_context, request, options, normalize)).await)
        };
        let counts = |head: &Head| has_versions(head, options.deleted);
        match Box::pin(self.search_contexts(subject, counts, look)).await? {
            Some(found) => Ok(found),
            None => Err(Box::pin(self.add_lookup_advice(error, subject, request)).await),
        }
    }

    /// Whether schemas are normalized for `subject`. In other contexts, too, its configuration counts and not theirs.
    async fn normalize_as(&self, subject: &Subject, asked: Normalize) -> Result<Normalize, RegistryError> {
        if asked == Normalize::Always {
            return Ok(asked);
        }
        let configured = self.subject_state(subject).await?.effective(&self.settings).normalize;
        Ok(if configured { Normalize::Always } else { Normalize::Never })
    }

    /// The version of exactly this subject that has this content.
    pub(super) async fn lookup_in(
        &self,
        subject: &Subject,
        request: &SchemaRequest,
        options: &LookupOptions,
        normalize: Normalize,
    ) -> Result<VersionedSchema, RegistryError> {
        if request.is_blank() {
            let head = self.store.head(subject).await?;
            self.check_alias(subject, &head)?;
            return Err(self.no_schema(subject, &head, options.deleted).await);
        }
        let incoming = self.incoming(subject, request).await?;
        self.retry_with("look up", incoming, |mut incoming| async move {
            let outcome = self.try_lookup(subject, request, options, normalize, &mut incoming).await;
            (outcome, incoming)
        })
        .await
    }

    async fn try_lookup(
        &self,
        subject: &Subject,
        request: &SchemaRequest,
        options: &LookupOptions,
        normalize: Normalize,
        incoming: &mut IncomingSchema,
    ) -> Result<VersionedSchema, Abort> {
        let response = self.find_content(subject, incoming, options, normalize).await;
        if is_about_content(&response) && !self.still_latest(&incoming.resolved).await? {
            *incoming = self.incoming(subject, request).await?;
            return Err(Abort::Conflict);
        }
        response
    }

    async fn find_content(
        &self,
        subject: &Subject,
        incoming: &IncomingSchema,
        options: &LookupOptions,
        normalize: Normalize,
    ) -> Result<VersionedSchema, Abort> {
        let mut read = self.read_content(subject, incoming, normalize).await?;
        self.check_alias(subject, &read.state.head)?;
        self.validate_schema(incoming, &read.candidate, &read.state).await?;

        let wanted = VersionFilter::any(if options.deleted { VersionScope::All } else { VersionScope::Live });
        let mut found = self.find(&read, wanted).await?;
        if found.is_none()
            && let Some(populated) = self.populated_read(&read).await?
        {
            found = self.find(&populated, wanted).await?;
            if found.is_some() {
                read = populated;
            }
        }
        if found.is_none()
            && let Some((older_read, older_version)) =
                Box::pin(self.find_without_features(&read.state, incoming, normalize, wanted)).await?
        {
            read = older_read;
            found = Some(older_version);
        }

        if let Some(found) = found {
            if found.state.is_disabled() && !options.deleted {
                return Err(DisabledUse::Version(subject.clone(), found.version).into());
            }
            return self.answer_with(&read, &found, &options.format).await;
        }

        self.confirm_absent(&read, options.deleted).await?;
        Err(self.no_schema(subject, &read.state.head, options.deleted).await.into())
    }

    /// Builds the response from the request if its content is exactly the stored one, and otherwise from the stored
    /// row.
    async fn answer_with(
        &self,
        read: &ContentRead,
        found: &FoundVersion,
        format: &str,
    ) -> Result<VersionedSchema, Abort> {
        let subject = read.state.subject.clone();
        if found.exact && !(read.state.mode().takes_ids() && Box::pin(self.has_newer_id(read, found.id)).await?) {
            let candidate = &read.candidate;
            let mut content = candidate.content.clone();
            if !format.is_empty() {
                content.text = candidate.schema()?.formatted(format);
            }

            return Ok(VersionedSchema {
                subject,
                version: found.version,
                id: found.id,
                guid: candidate.keys().guid,
                content,
                ts: None,
                deleted: None,
                state: found.state,
                tagged: Vec::new(),
                created_by: None,
            });
        }

        let row = self.found_row(&subject, found).await?;
        let deleted = !row.is_live(&read.state.head);
        Ok(VersionedSchema { state: found.state, ..self.versioned(&subject, row, deleted, format).await? })
    }

    /// Whether the content was last written under another id than `id`, by an import or a soft delete
    /// (rest-api.md §6.0). The reference then misses it by its hash and answers the stored row. Only in IMPORT is that
    /// worth further reads.
    async fn has_newer_id(&self, read: &ContentRead, id: SchemaId) -> Result<bool, RegistryError> {
        let subject = &read.state.subject;
        let keys = read.candidate.keys();
        let context = subject.context();
        let mut others = self.store.guid(keys.guid).await?;
        others.retain(|(of, other)| of == context && *other != id);
        if others.is_empty() {
            return Ok(false);
        }
        if self.store.fingerprint(context, keys.hash).await?.is_some_and(|current| current.id != id) {
            return Ok(true);
        }
        let written = self.store.usage_in(subject, id).await?.map_or(0, |usage| usage.written);
        for (_, other) in others {
            let mut usages = self.store.last_usages(context, other, &NamePattern::ALL, MAX_READS).await?;
            usages.retain(|usage| usage.written >= written);
            let rows = self.store.fetch(usages.iter().map(|it| Key::Version(it.subject.clone(), it.version))).await?;
            for usage in usages {
                if rows.version(&usage.subject, usage.version)?.is_some_and(|row| row.deleted) {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// The 404 for a subject that has no version with the content.
    pub(crate) async fn no_schema(&self, subject: &Subject, head: &Head, deleted: bool) -> RegistryError {
        match self.exists(subject, head, deleted).await {
            Ok(true) => RegistryError::SchemaNotFound,
            Ok(false) => RegistryError::SubjectNotFound(subject.clone()),
            Err(error) => error,
        }
    }

    /// Reads the row, then the head once more, before the 404: only a head that has not changed confirms that there is
    /// no row.
    async fn confirm_absent(&self, read: &ContentRead, deleted: bool) -> Result<(), Abort> {
        let state = &read.state;
        let subject = &read.state.subject;
        if !has_versions(&state.head, deleted) {
            return Ok(());
        }
        let row = self.store.lookup(subject, read.candidate.keys().equality).await?;
        let head = self.store.head(subject).await?;
        // A row that was there before and did not count still does not.
        let still_absent = row == read.lookup || row.is_none_or(|row| !deleted && !row.is_live(&head));
        let stands = head.revision == state.head.revision && still_absent;
        restart_unless(self.store.confirms(ProtocolStep::LookupRefusal, stands))
    }
}

/// Whether the response says which version has the content, or that none has. Such a response depends on what
/// references to latest versions stand for.
fn is_about_content(response: &Result<VersionedSchema, Abort>) -> bool {
    use RegistryError::{SchemaNotFound, SubjectNotFound};
    matches!(response, Ok(_) | Err(Abort::Failed(SubjectNotFound(_) | SchemaNotFound | RegistryError::Disabled(_))))
}
