//! The operations that check whether a schema is compatible with one or all versions of a subject
//! (rest-api.md §4.4, §6.8).

use super::compare::Conflict;
use super::objections::SchemaToCheck;
use crate::protocol::{EffectiveConfig, SubjectState, latest_live_version};
use crate::retry::Abort;
use crate::schema::{Candidate, IncomingSchema};
use crate::{CheckOptions, CompatibilityResult, DisabledUse, InvalidSchema, Registry, RegistryError, SchemaRequest};
use registrar_formats::Strictness;
use registrar_metrics::{Label, Metric};
use registrar_model::{Level, SchemaType, Subject, VersionSpec};
use registrar_store::{Key, ResponseKind, VersionRow};

impl Registry {
    /// Checks a schema against the content rules, and against the live versions that a registration would compare it
    /// with. An unknown subject is no error. The verdict is advice: only a registration is checked again at its commit.
    pub async fn check_all(
        &self,
        subject: &Subject,
        request: SchemaRequest,
        options: CheckOptions,
    ) -> Result<CompatibilityResult, RegistryError> {
        let state = self.subject_state(subject).await?;
        self.check_alias(subject, &state.head)?;
        let config = state.effective(&self.settings);
        let (candidate, broken) = Box::pin(self.posted(&state, &request, options)).await?;
        let has_versions = state.head.live > 0;
        let first_read = state.clone();
        let mut read = Some(state);
        let earlier_versions = self.retry("check compatibility", || {
            let read = read.take();
            if read.is_none() {
                candidate.references.clear();
            }
            let config = &config;
            async move {
                let state = match read {
                    Some(state) => state,
                    None => self.subject_state(subject).await?,
                };
                self.earlier_versions(&state, config).await
            }
        });
        let verdict = self.verdict(&first_read, &candidate, broken, earlier_versions.await?, &config).await?;
        Ok(self.keepable_if(has_versions, verdict))
    }

    /// Checks a schema against the content rules and against one live version, even if the compatibility level is
    /// transitive. It fails if that version is disabled.
    pub async fn check_one(
        &self,
        subject: &Subject,
        version: VersionSpec,
        request: SchemaRequest,
        options: CheckOptions,
    ) -> Result<CompatibilityResult, RegistryError> {
        let (state, row) = self.version_beside(subject, version).await?;
        self.check_alias(subject, &state.head)?;
        if row.is_none() && version != VersionSpec::Latest {
            return Err(RegistryError::VersionNotFound(version));
        }
        if let Some(row) = row.as_ref().filter(|row| row.state.is_disabled()) {
            return Err(DisabledUse::Version(subject.clone(), row.version).into());
        }
        let config = state.effective(&self.settings);
        let (candidate, broken) = Box::pin(self.posted(&state, &request, options)).await?;
        let verdict = self.verdict(&state, &candidate, broken, row.into_iter().collect(), &config).await?;
        Ok(self.keepable_if(state.head.live > 0, verdict))
    }

    /// Returns `verdict`, and marks the response as cacheable if the subject has live versions. Without any, the
    /// verdict rests on something that was not found, and such a response is never cached.
    fn keepable_if(&self, has_versions: bool, verdict: CompatibilityResult) -> CompatibilityResult {
        if has_versions {
            self.store.responds_with(ResponseKind::Content);
        }
        verdict
    }

    /// Reads a subject's state and one of its versions in parallel. The version is `None` if it is missing or
    /// soft-deleted.
    async fn version_beside(
        &self,
        subject: &Subject,
        version: VersionSpec,
    ) -> Result<(SubjectState, Option<VersionRow>), RegistryError> {
        match version {
            VersionSpec::Number(number) => {
                let keys = SubjectState::keys(subject).into_iter().chain([Key::Version(subject.clone(), number)]);
                let fetched = self.store.fetch_with_configs(keys).await?;
                let state = SubjectState::read(subject, &fetched, &self.settings)?;
                let row = fetched.version(subject, number)?.filter(|row| row.is_live(&state.head));
                Ok((state, row))
            }
            VersionSpec::Latest => self.state_and_latest_row(subject).await,
        }
    }

    /// Parses and validates the schema of a compatibility request. Returns it with the messages of the content rules
    /// that would refuse it.
    async fn posted(
        &self,
        state: &SubjectState,
        request: &SchemaRequest,
        options: CheckOptions,
    ) -> Result<(Candidate, Vec<String>), RegistryError> {
        if request.is_blank() {
            return Err(InvalidSchema::Empty.into());
        }
        let incoming = self.incoming(&state.subject, request).await?;
        let candidate = self.stored_form(&incoming, state, options).await?;
        let posted = SchemaToCheck { request, options, incoming, candidate };
        let broken = self.rule_violations(state, &posted).await?;
        Ok((posted.candidate, broken))
    }

    /// Compares the candidate with earlier versions, and builds the result of a compatibility check. `broken` has the
    /// messages of violated content rules, which also make the result incompatible.
    async fn verdict(
        &self,
        state: &SubjectState,
        candidate: &Candidate,
        broken: Vec<String>,
        earlier_versions: Vec<VersionRow>,
        config: &EffectiveConfig,
    ) -> Result<CompatibilityResult, RegistryError> {
        let subject = &state.subject;
        let mut conflict = self.incompatibilities(subject, candidate, earlier_versions, config).await?;
        if conflict.messages.is_empty() && !state.mode().takes_ids() {
            conflict = self.with_misreadings(conflict, subject, candidate, config);
            if !conflict.messages.is_empty() && Box::pin(self.is_existing_version(subject, candidate)).await? {
                conflict = Conflict::default();
            }
        }

        let Conflict { messages, advice, .. } = conflict;
        self.count_check(config.level, messages.is_empty());
        let messages: Vec<_> = broken.into_iter().chain(messages).collect();
        Ok(CompatibilityResult { is_compatible: messages.is_empty(), messages, advice })
    }

    /// Reads the live versions that a compatibility check needs under `config`, oldest first: all, the latest, or none.
    async fn earlier_versions(&self, state: &SubjectState, config: &EffectiveConfig) -> Result<Vec<VersionRow>, Abort> {
        let subject = &state.subject;
        let head = &state.head;
        if config.compares_all() && head.live > 0 {
            return self.rows_at(state, false).await;
        }

        let Some(latest) = latest_live_version(head) else { return Ok(Vec::new()) };
        if config.level == Level::None && !config.validate_fields {
            return Ok(Vec::new());
        }
        let row = self.store.version(subject, latest).await?.filter(|row| !row.state.is_disabled());
        Ok(vec![row.ok_or(Abort::Conflict)?])
    }

    /// Validates and parses a schema as a registration would, and normalizes it if the request or the configuration
    /// says so. Inherited metadata and rules are not added.
    pub(super) async fn stored_form(
        &self,
        incoming: &IncomingSchema,
        state: &SubjectState,
        options: CheckOptions,
    ) -> Result<Candidate, RegistryError> {
        let config = state.effective(&self.settings);
        let imports = state.mode().takes_ids();
        let as_new = config.validate_new_schemas;
        incoming.resolved.targets(as_new).map_err(|details| incoming.unparsable(details))?;
        let mut candidate = incoming.parse(Strictness::Existing)?;
        self.validate_schema(incoming, &candidate, state).await?;
        // For JSON Schema the strict rules are those of validation, which an import skips.
        if as_new && !(imports && incoming.schema_type == SchemaType::Json) {
            candidate = incoming.parse_as_new(&candidate)?;
        }
        let normalizes = (options.normalize || config.normalize) && !imports;
        if normalizes { incoming.normalize(&candidate) } else { Ok(candidate) }
    }
}

/// Counts the result of a compatibility check in the metrics, by verdict and level.
pub(crate) fn count_verdict(level: Level, is_compatible: bool) {
    let verdict = if is_compatible { "compatible" } else { "incompatible" };
    Metric::Verdicts.count(&[verdict, level.name()].map(Label::Name));
}
