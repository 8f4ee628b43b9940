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
    /// Finds the subject's version that has the request's schema. A subject that names no context is also looked for in
    /// the other contexts (rest-api.md §2.3).
    pub async fn lookup(
        &self,
        subject: &Subject,
        mut request: SchemaRequest,
        options: &LookupOptions,
    ) -> Result<VersionedSchema, RegistryError> {
        self.settings.restrict(&mut request);
        let requested_normalize = Normalize::asked(options.normalize);
        let error = match Box::pin(self.lookup_in(subject, &request, options, requested_normalize)).await {
            Err(error @ (RegistryError::SubjectNotFound(_) | RegistryError::SchemaNotFound)) => error,
            Err(error) => return Err(Box::pin(self.aliased_or(subject, error)).await),
            Ok(version) => {
                if !options.deleted {
                    self.store.responds_with(ResponseKind::Content);
                }
                return Ok(version);
            }
        };

        if matches!(error, RegistryError::SchemaNotFound)
            && let Some(version) = Box::pin(self.import_for_reader(subject, &request, &options.format)).await?
        {
            return Ok(version);
        }

        // The subject does not have the schema, so try its name in the other contexts.
        let without_aliases = &self.without_aliases();
        let request = &request;
        let look_up = |in_other_context| async move {
            let normalize = self.normalize_as(subject, requested_normalize).await?;
            found(Box::pin(without_aliases.lookup_in(&in_other_context, request, options, normalize)).await)
        };
        let may_match = |head: &Head| has_versions(head, options.deleted);
        match Box::pin(self.search_contexts(subject, may_match, look_up)).await? {
            Some(version) => Ok(version),
            None => Err(Box::pin(self.add_lookup_advice(error, subject, request)).await),
        }
    }

    /// Decides from the request and from the configuration of `subject` whether to normalize a schema. A lookup applies
    /// this decision in the other contexts too, and ignores their configurations.
    async fn normalize_as(&self, subject: &Subject, asked: Normalize) -> Result<Normalize, RegistryError> {
        if asked == Normalize::Always {
            return Ok(asked);
        }
        let configured = self.subject_state(subject).await?.effective(&self.settings).normalize;
        Ok(if configured { Normalize::Always } else { Normalize::Never })
    }

    /// Finds the version that has the request's schema in this subject alone, without searching other contexts.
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

    /// Returns the subject's version that has this schema, or a 404. It tries three forms: the schema as it was sent,
    /// then with the metadata and rules that a registration would inherit, and last as earlier releases stored it,
    /// without Protobuf's `features` options.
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

        let filter = VersionFilter::any(if options.deleted { VersionScope::All } else { VersionScope::Live });
        let mut matching_version = self.find(&read, filter).await?;
        if matching_version.is_none()
            && let Some(inherited_read) = self.populated_read(&read).await?
        {
            matching_version = self.find(&inherited_read, filter).await?;
            if matching_version.is_some() {
                read = inherited_read;
            }
        }
        if matching_version.is_none()
            && let Some((older_read, older_version)) =
                Box::pin(self.find_without_features(&read.state, incoming, normalize, filter)).await?
        {
            read = older_read;
            matching_version = Some(older_version);
        }

        if let Some(matching_version) = matching_version {
            if matching_version.state.is_disabled() && !options.deleted {
                return Err(DisabledUse::Version(subject.clone(), matching_version.version).into());
            }
            return self.lookup_response(&read, &matching_version, &options.format).await;
        }

        self.confirm_absent(&read, options.deleted).await?;
        Err(self.no_schema(subject, &read.state.head, options.deleted).await.into())
    }

    /// Builds the response of a lookup. If the version has exactly the content of the request, that content is used,
    /// which saves a read. The response comes from the stored row otherwise, and also in IMPORT mode if the content has
    /// got a newer id.
    async fn lookup_response(
        &self,
        read: &ContentRead,
        matching_version: &FoundVersion,
        format: &str,
    ) -> Result<VersionedSchema, Abort> {
        let subject = read.state.subject.clone();
        // After an import has given the content another id, Confluent responds with the stored row.
        let is_superseded = matching_version.exact
            && read.state.mode().takes_ids()
            && Box::pin(self.has_newer_id(read, matching_version.id)).await?;
        if matching_version.exact && !is_superseded {
            let candidate = &read.candidate;
            let mut content = candidate.content.clone();
            if !format.is_empty() {
                content.text = candidate.schema()?.formatted(format);
            }

            return Ok(VersionedSchema {
                subject,
                version: matching_version.version,
                id: matching_version.id,
                guid: candidate.keys().guid,
                content,
                ts: None,
                create_ts: None,
                deleted: None,
                state: matching_version.state,
                tagged: Vec::new(),
                created_by: None,
                state_note: None,
            });
        }

        let row = self.found_row(&subject, matching_version).await?;
        let deleted = !row.is_live(&read.state.head);
        Ok(VersionedSchema { state: matching_version.state, ..self.versioned(&subject, row, deleted, format).await? })
    }

    /// Whether the content was last written under another id than `id`, by an import or a soft delete
    /// (rest-api.md §6.0). Confluent's server then builds a lookup's response from the stored version, not from the
    /// request. Matching that is worth the further reads only in IMPORT mode.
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

    /// Returns the 404 for a schema that the subject does not have: "schema not found", or "subject not found" if the
    /// subject does not exist.
    pub(crate) async fn no_schema(&self, subject: &Subject, head: &Head, deleted: bool) -> RegistryError {
        match self.exists(subject, head, deleted).await {
            Ok(true) => RegistryError::SchemaNotFound,
            Ok(false) => RegistryError::SubjectNotFound(subject.clone()),
            Err(error) => error,
        }
    }

    /// Confirms before a 404 that the subject does not have the schema. It looks the schema up again and then reads the
    /// subject's state, and restarts the attempt if a matching version has appeared or the subject has changed.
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

/// Whether a lookup has ended with a version, "not found" or "disabled", and not with another error. Such a result
/// holds only while the schema's references with version −1 still resolve to the same versions.
fn is_about_content(response: &Result<VersionedSchema, Abort>) -> bool {
    use RegistryError::{SchemaNotFound, SubjectNotFound};
    matches!(response, Ok(_) | Err(Abort::Failed(SubjectNotFound(_) | SchemaNotFound | RegistryError::Disabled(_))))
}
