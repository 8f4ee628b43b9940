//! Registers a schema (rest-api.md §6.1), with optimistic concurrency control.
//!
//! An attempt reads the subject, decides, and commits one transaction on the condition that what it read is unchanged.
//! If another writer was faster, the attempt ends with `Abort::Conflict` and `Registry::retry` starts a new one. The
//! steps are marked below:
//!
//! 1. Resolve the references.
//! 2. Look the schema up. Serializers mostly register what exists, and get their id here after one round trip.
//! 3. Take the subject's lock in this process, and check the mode.
//! 4. Number the new version, and read the versions that it must be compatible with.
//! 5. Apply the content rules and the compatibility check, and look for lost data and for an ended encryption.
//! 6. Draw an id and commit.
//!
//! For example, two processes both read version 3 and prepare version 4. One commits. The other's condition on the
//! subject's head fails, so it starts again, compares its schema with the new version 4, and commits version 5.
//!
//! A refusal commits nothing, so no condition protects it. The `confirm_…` calls therefore read again before an attempt
//! refuses, and restart it if its reads came from different moments. `Store::confirms` passes its argument through,
//! except in the race tests, which switch off one `ProtocolStep` at a time to show that it is needed.
//!
//! See `docs/internals/storage.md#terms` for head, revision, row and sweep.

use super::losses::{record_losses, report_losses};
use super::prepared_schema::{PreparedSchema, check_mode};
use super::registration::Registration;
use super::retry_state::RetryState;
use crate::checking::{count_verdict, search_losses};
use crate::protocol::SubjectState;
use crate::retry::{Abort, restart_unless};
use crate::schema::{ContentRead, Normalize};
use crate::{
    LossReport, PendingResponse, RegisterOptions, RegisterPurpose, Registered, Registry, RegistryError, SchemaRequest,
};
use registrar_access::{Action, Resource};
use registrar_model::{SchemaId, Subject};
use registrar_settings::declared::REGISTRAR_REJECT_EMPTY_SUBJECT;
use registrar_store::{Head, ProtocolStep, ResponseKind, VersionRow};

impl Registry {
    /// Registers a schema, or returns the version that already has its content. Except in a dry run, the schema is then
    /// stored under the returned id. Unless it was forced or imported, a new one was compatible, at its commit, with
    /// every version that the compatibility level compares.
    pub async fn register(
        &self,
        subject: &Subject,
        mut request: SchemaRequest,
        options: &RegisterOptions,
    ) -> Result<Registered, RegistryError> {
        self.settings.restrict(&mut request);
        if let Some(rules) = &request.rule_set {
            rules.validate().map_err(RegistryError::InvalidRuleSet)?;
        }

        let registered = match self.check_name(subject) {
            Ok(()) => Box::pin(self.register_with_retries(subject, &request, options)).await,
            Err(error) => Err(error),
        };
        match registered {
            Err(error) => Err(Box::pin(self.aliased_or(subject, error)).await),
            registered => registered,
        }
    }

    pub(crate) fn check_name(&self, subject: &Subject) -> Result<(), RegistryError> {
        let refused = matches!(subject.name(), "" | "*") && self.settings.values.get(&REGISTRAR_REJECT_EMPTY_SUBJECT);
        if refused || subject.check().is_err() {
            return Err(RegistryError::InvalidSubject(subject.clone()));
        }
        Ok(())
    }

    async fn register_with_retries(
        &self,
        subject: &Subject,
        request: &SchemaRequest,
        options: &RegisterOptions,
    ) -> Result<Registered, RegistryError> {
        // An existing schema needs no lock, so the first attempt does not wait for the lock.
        let retry_state = &RetryState::new(self.locks.of(subject));
        let mut is_first = true;
        let response = self.retry("register", || {
            let waits = !std::mem::take(&mut is_first);
            async move {
                if waits {
                    self.wait_for(&retry_state.lock).await?;
                }
                Box::pin(self.try_register(subject, request, options, retry_state)).await
            }
        });

        self.release_retry_state(retry_state, response.await).await
    }

    pub(super) async fn try_register(
        &self,
        subject: &Subject,
        request: &SchemaRequest,
        options: &RegisterOptions,
        retry_state: &RetryState,
    ) -> Result<Registered, Abort> {
        // Clear the violations of an earlier attempt, because this attempt may end before it applies the content rules.
        if let RegisterPurpose::Validate(log) = &options.purpose {
            log.replace(Vec::new());
        }

        let normalize = Normalize::asked(options.normalize);
        let registered = async {
            // Step 1: resolve the references.
            let prepared = Box::pin(self.prepare_schema(subject, request, normalize)).await?;
            Box::pin(self.register_prepared(subject, &prepared, request, options, retry_state)).await
        };

        match registered.await {
            Err(Abort::Failed(error @ RegistryError::InvalidSchema(_))) => {
                Box::pin(self.check_mode_first(subject, request)).await?;
                Err(error.into())
            }
            registered => registered,
        }
    }

    /// Fails if the mode forbids the write. It is called for an invalid schema, because Confluent's server reports the
    /// mode first. That does not hold for a registration that begins with a lookup, which therefore passes here.
    async fn check_mode_first(&self, subject: &Subject, request: &SchemaRequest) -> Result<(), Abort> {
        let state = self.subject_state(subject).await?;
        self.check_alias(subject, &state.head)?;
        if is_looked_up(&state, request) {
            return Ok(());
        }
        if let Err(denied) = check_mode(&state, request) {
            self.confirm_unchanged(&state).await?;
            return Err(denied.into());
        }
        Ok(())
    }

    /// Continues an attempt to register a schema, after its references have been resolved. It returns the existing
    /// version if the subject has the schema. Otherwise it takes the subject's lock, checks the mode, and registers a
    /// new version.
    pub(super) async fn register_prepared(
        &self,
        subject: &Subject,
        prepared: &PreparedSchema,
        request: &SchemaRequest,
        options: &RegisterOptions,
        retry_state: &RetryState,
    ) -> Result<Registered, Abort> {
        // Step 2: look the schema up. One batch reads the head, the settings and the lookup row.
        let read = self.read_content(subject, &prepared.incoming, prepared.normalize).await?;
        self.check_alias(subject, &read.state.head)?;
        self.restart_if_changed_since_preparation(subject, prepared, &read.state.head)?;
        let looks_up_as_sent = prepared.head_revision.is_none() && is_looked_up(&read.state, request);
        if let Some(existing) =
            self.find_already_registered(&read, prepared, request, options, looks_up_as_sent).await?
        {
            return Ok(existing);
        }

        // Step 3: lock the subject, and check that it may get a new version.
        self.lock_and_finish_sweep(subject, &read.state.head, &options.purpose, retry_state).await?;
        self.check_mode_of_new_version(&read, prepared, request, looks_up_as_sent).await?;
        if request.id.is_some() {
            self.require_permission(Action::ImportSchema, Resource::Context(subject.context()))?;
        }

        // If step 2 has looked the schema up as it was sent, it has validated it and found no version with its hash.
        if !looks_up_as_sent {
            self.validate_schema(&prepared.incoming, &read.candidate, &read.state).await?;
        }
        let absent_hash = (looks_up_as_sent && request.id.is_none()).then_some(read.candidate.keys().hash);

        // Step 4: parse strictly and number the version. `register_new` goes on to read the earlier versions.
        let registration =
            Box::pin(self.start_registration(prepared, read, request, options, absent_hash, retry_state)).await?;
        Box::pin(self.register_new(registration)).await
    }

    /// Restarts the attempt if the subject's state `head` disagrees with what was read earlier to prepare the schema.
    /// The preparation may have copied the subject's latest text, or resolved a reference to the subject itself.
    fn restart_if_changed_since_preparation(
        &self,
        subject: &Subject,
        prepared: &PreparedSchema,
        head: &Head,
    ) -> Result<(), Abort> {
        let is_same_head = prepared.head_revision.is_none_or(|revision| revision == head.revision);
        restart_unless(self.store.confirms(ProtocolStep::CopyHead, is_same_head))?;

        let references_agree = prepared.incoming.resolved.agrees_with(subject, head);
        restart_unless(self.store.confirms(ProtocolStep::OwnTarget, references_agree))
    }

    /// Returns the response for a schema that the subject has already, or `None` if the registration must go on. Only
    /// with `looks_up_as_sent` is the schema validated and looked up in the form that the client sent.
    async fn find_already_registered(
        &self,
        read: &ContentRead,
        prepared: &PreparedSchema,
        request: &SchemaRequest,
        options: &RegisterOptions,
        looks_up_as_sent: bool,
    ) -> Result<Option<Registered>, Abort> {
        let references = &prepared.incoming.resolved;
        if looks_up_as_sent {
            self.validate_schema(&prepared.incoming, &read.candidate, &read.state).await?;
            if let Some(existing) = self.existing_version(read, request, references, options).await? {
                self.confirm_latest(references).await?;
                self.store.responds_with(ResponseKind::Content);
                return Ok(Some(existing));
            }
        }

        // Releases 0.1.0 and 0.2.0 stored Protobuf descriptors without their `features` options, so that form is looked
        // up too.
        let existing = Box::pin(self.existing_without_features(read, prepared, request, options)).await?;
        if existing.is_some() {
            self.confirm_latest(references).await?;
        }
        Ok(existing)
    }

    /// Takes the subject's lock, and finishes an interrupted permanent delete. If the lock is not free, this attempt
    /// ends; the next one waits for the lock and reads again. A dry run needs no lock.
    async fn lock_and_finish_sweep(
        &self,
        subject: &Subject,
        head: &Head,
        purpose: &RegisterPurpose,
        retry_state: &RetryState,
    ) -> Result<(), Abort> {
        if purpose.commits() {
            restart_unless(retry_state.lock.try_hold())?;
        }
        if !purpose.validates() {
            Box::pin(self.sweep_first(subject, head)).await?;
        }
        Ok(())
    }

    /// Refuses a new version that the subject's mode forbids. No transaction protects a refusal, so this first repeats
    /// the reads that led to it, and restarts the attempt if another writer has interfered.
    async fn check_mode_of_new_version(
        &self,
        read: &ContentRead,
        prepared: &PreparedSchema,
        request: &SchemaRequest,
        was_looked_up: bool,
    ) -> Result<(), Abort> {
        let Err(denied) = check_mode(&read.state, request) else { return Ok(()) };

        if was_looked_up {
            self.confirm_unknown(read).await?;
        }
        self.confirm_latest(&prepared.incoming.resolved).await?;
        self.confirm_unchanged(&read.state).await?;
        Err(denied.into())
    }

    /// Finishes an attempt to register a schema that the first lookup has not found. It adds inherited metadata and
    /// rules, runs the checks, and commits the version unless this is a dry run.
    async fn register_new(&self, mut registration: Registration<'_>) -> Result<Registered, Abort> {
        let mut reads = self.inherit_and_read_versions(&mut registration).await?;

        // Inherited metadata and rules change the content, which may exist in that form.
        let has_unread_version = registration.take_lookup(reads.lookup.as_ref());
        let existing = self.existing_since(&registration, &reads).await?;
        self.refuse_disabled_content(&registration, &reads, existing.as_ref()).await?;
        if let Some(existing) = existing {
            self.confirm_latest(&registration.incoming.resolved).await?;
            if !existing.exact {
                return self.stored_response(&registration.state.subject, &existing, registration.options).await;
            }
            return Ok(Registered { state: existing.state, ..registration.respond(existing.id, existing.version)? });
        }

        self.check_strict_name(&registration.state.subject)?;
        self.check_type_enabled(registration.incoming.schema_type)?;
        if has_unread_version {
            // The lookup row of the changed content names a version that the new one may replace.
            reads = self.read_for_registration(&registration).await?;
        }

        // Step 5: content rules and compatibility can refuse. So can a proven misreading and an ended encryption.
        let warnings = Box::pin(self.check_content_rules(&mut registration)).await?;
        self.refuse_disabled_target(registration.incoming, &registration.state).await?;
        let losses = self.check_compatible(&mut registration, std::mem::take(&mut reads.earlier_versions)).await?;
        self.refuse_plain_text(&registration).await?;
        registration.check_version()?;
        self.check_approval(&registration.state.subject)?;

        // Step 6: commit, unless the response would be too large to report it.
        let response = |id| {
            let response = registration.respond(id, registration.version)?;
            Ok::<_, RegistryError>(Registered { is_new: true, warnings: warnings.clone(), ..response })
        };
        self.check_response_size(|| Ok(PendingResponse::Registered(response(SchemaId::MAX)?.into())))?;
        if registration.options.purpose.validates() {
            Box::pin(self.dry_run_commit(&registration, &reads)).await?;
        }

        if !registration.options.purpose.commits() {
            // A dry run draws no id, so a new content gets a placeholder.
            let id = reads.ids.current().unwrap_or(SchemaId::MAX);
            return Ok(Registered { losses, ..response(id)? });
        }

        let id = Box::pin(self.commit_registration(&registration, reads)).await?;
        registration.keep_as_latest();
        if let Some(report) = &losses {
            record_losses(&registration.state.subject, registration.version, report);
        }
        Ok(Registered { losses, ..response(id)? })
    }

    /// Refuses an incompatible schema. Otherwise returns the data losses against the newest version that was
    /// compared. A forced or imported schema is never refused here; what `force` has skipped is noted for the audit.
    async fn check_compatible(
        &self,
        registration: &mut Registration<'_>,
        earlier_versions: Vec<VersionRow>,
    ) -> Result<Option<Box<LossReport>>, Abort> {
        if !registration.compares {
            if !earlier_versions.is_empty() {
                let skipped = Box::pin(self.describe_skipped_check(registration, earlier_versions)).await?;
                registration.forced_past.splice(..0, skipped);
            }
            return Ok(None);
        }

        let Registration { state, candidate, config, incoming, .. } = &*registration;
        let mut conflict = self.incompatibilities(&state.subject, candidate, earlier_versions, config).await?;
        if conflict.messages.is_empty() {
            let Some(earlier) = conflict.compared.take() else { return Ok(None) };
            let findings = search_losses(candidate, &earlier, config);
            if let Some(findings) = &findings {
                conflict = self.misreadings_in(&state.subject, findings, &earlier, config);
            }
            if conflict.messages.is_empty() {
                return Ok(report_losses(findings, earlier.is_readable && self.sees(&state.subject)));
            }
        }

        self.confirm_unchanged(state).await?;
        self.confirm_latest(&incoming.resolved).await?;
        count_verdict(config.level, false);
        self.name_lenient(&mut conflict, candidate, config);
        Err(RegistryError::Incompatible(state.subject.clone(), conflict.messages).with_advice(conflict.cause).into())
    }

    /// Looks the schema up again before a refusal, and restarts the attempt if the result has changed. Another writer
    /// may just have registered it, and an existing schema gets its id in any mode.
    pub(super) async fn confirm_unknown(&self, read: &ContentRead) -> Result<(), Abort> {
        let row = self.store.lookup(&read.state.subject, read.candidate.keys().equality).await?;
        restart_unless(self.store.confirms(ProtocolStep::RefusalLookup, row == read.lookup))
    }
}

/// Whether a registration begins with a lookup of the schema as it was sent (rest-api.md §6.1 B). It does not if the
/// text is blank, if the request changes tags, or if the configuration adds metadata or rules.
fn is_looked_up(state: &SubjectState, request: &SchemaRequest) -> bool {
    !request.is_blank() && !request.tags.is_any() && state.contract().is_empty()
}
