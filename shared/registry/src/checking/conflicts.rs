//! Compares a new schema with a subject's earlier versions in turn, and returns the first incompatibility
//! (rest-api.md §6.8).

use super::compare::{ComparedVersion, ComparisonRules, Conflict};
use super::selection::availability_of;
use crate::protocol::EffectiveConfig;
use crate::reading::{ContentReader, no_content};
use crate::schema::{Candidate, LazySchema, ReferenceCache, UnparsedSchema};
use crate::{MODERATE_BYTES, Registry, RegistryError};
use registrar_formats::succession::{Reach, reserved_fields};
use registrar_formats::{Budget, protobuf};
use registrar_model::{Level, SchemaType, Subject, Version};
use registrar_settings::declared::REGISTRAR_COMPATIBILITY_ADVICE;
use registrar_store::VersionRow;

const DIFFERENT_TYPE: &str = r#"{errorType:"DIFFERENT_SCHEMA_TYPE", description:"Incompatible because of different schema type", additionalInfo:""}"#;

/// The size limit, in bytes of text, up to which a parsed Protobuf version is kept so that the next compared version can
/// reuse its parsed imports. The imports count only if the next version has other ones.
const MAX_KEPT_BYTES: usize = 2 * MODERATE_BYTES;

/// The state that a compatibility check carries from one compared version to the next, such as its budget of work.
struct CheckProgress {
    budget: Budget,
    references: Box<ReferenceCache>,
    /// The newest version that was found compatible. Versions are compared newest first.
    latest: Option<Box<ComparedVersion>>,
    /// The Protobuf version that was compared last, whose imports the next one can reuse. It is `None` if that version
    /// was too large to keep.
    previous: Option<Box<ComparedVersion>>,
}

impl EffectiveConfig {
    /// Returns the last message of an incompatibility, which names the settings of the check.
    pub(super) fn trailer(&self) -> String {
        format!("{{validateFields: '{}', compatibility: '{}'}}", self.validate_fields, self.level.name())
    }
}

impl Registry {
    /// Checks the compatibility of `candidate` with `earlier_versions` (oldest first). The result has no messages if it
    /// is compatible. Only a transitive level compares disabled versions.
    pub(crate) async fn incompatibilities(
        &self,
        subject: &Subject,
        candidate: &Candidate,
        mut earlier_versions: Vec<VersionRow>,
        config: &EffectiveConfig,
    ) -> Result<Conflict, RegistryError> {
        let mut messages = Vec::new();
        let own = candidate.content.metadata.as_ref();
        let selector = config.selector(&candidate.content, Reach::Verdict);
        earlier_versions.retain(|row| selector.skips(availability_of(row)).is_none());
        if config.validate_fields {
            let old = match earlier_versions.last_mut() {
                Some(newest) => {
                    self.fill_content(subject.context(), newest).await?;
                    newest.content.as_ref().ok_or_else(|| no_content(newest))?.metadata.clone()
                }
                None => None,
            };
            messages.extend(reserved_fields(candidate.schema()?, own, old.as_ref()));
        }

        let deciding = self.deciding_versions(subject.context(), earlier_versions, selector).await?;
        let conflict = self.first_conflict(subject, candidate, deciding, config).await?;
        messages.extend(conflict.messages);
        if !messages.is_empty() {
            messages.push(config.trailer());
        }
        Ok(Conflict { messages, ..conflict }.shown_if(|| self.sees(subject)))
    }

    /// Compares the candidate with each of the `deciding` versions in turn, and returns the first incompatibility. The
    /// result has no messages if there is none.
    async fn first_conflict(
        &self,
        subject: &Subject,
        candidate: &Candidate,
        mut deciding: Vec<VersionRow>,
        config: &EffectiveConfig,
    ) -> Result<Conflict, RegistryError> {
        let budget = Budget::new(self.settings.max_check_steps);
        let mut progress =
            CheckProgress { budget, references: candidate.references.take(), latest: None, previous: None };
        let context = subject.context();
        let is_avro = candidate.content.schema_type == SchemaType::Avro;
        let mut reader = ContentReader::for_search();
        let is_unknown = |row: &&VersionRow| !is_avro || self.schemas.essentials.get(&row.hash).is_none();
        reader.expect(deciding.iter().filter(is_unknown).map(|row| (context, row)));

        for at in 0..deciding.len() {
            // Many checks end at the latest version, so the imports of the others are read only after it.
            if at > 0 {
                progress.references.read_ahead(&self.store, &deciding[at..]).await?;
            }
            let row = &mut deciding[at];

            // Only the latest version is parsed whole in any case, for the search for data loss.
            if is_avro
                && progress.latest.is_some()
                && let Some(essentials) = Box::pin(self.essentials_of(context, row, &mut reader)).await?
            {
                let CheckProgress { budget, references, .. } = &mut progress;
                let rules = self.comparison_rules(config);
                let passes = self.is_essentially_compatible(context, candidate, &essentials, rules, references, budget);
                if Box::pin(passes).await? {
                    row.content = None;
                    continue;
                }
            }

            reader.fill(&self.store, context, row).await?;
            let conflict = self.check_earlier_version(subject, candidate, row, config, &mut progress).await?;
            if !conflict.messages.is_empty() {
                return Ok(Conflict { latest: progress.latest, ..conflict });
            }
            progress.latest = progress.latest.or(conflict.compared.filter(|_| !row.state.is_disabled()));
            row.content = None;
        }

        candidate.references.put(progress.references);
        Ok(Conflict { compared: progress.latest, ..Conflict::default() })
    }

    /// Compares the candidate with one earlier version, at the configured compatibility level. The returned conflict
    /// has no messages if they are compatible. The work is charged to the budget that all versions of the check share.
    async fn check_earlier_version(
        &self,
        subject: &Subject,
        candidate: &Candidate,
        row: &VersionRow,
        config: &EffectiveConfig,
        progress: &mut CheckProgress,
    ) -> Result<Conflict, RegistryError> {
        if config.level == Level::None {
            return Ok(Conflict::default());
        }
        let content = row.content.as_ref().ok_or_else(|| no_content(row))?;
        if content.schema_type != candidate.content.schema_type {
            let messages = vec![DIFFERENT_TYPE.to_owned()];
            return Ok(Conflict { messages, ..Conflict::default() });
        }

        let mut previous = progress.previous.take();
        let stored =
            if let Some(same) = previous.as_ref().filter(|one| one.form.content().references == content.references) {
                self.admit_content(content, same.form.bytes() - same.form.content().text.len()).await;
                UnparsedSchema::beside(&same.form, same.is_readable, subject.context(), content)
            } else {
                previous.take_if(|other| other.form.bytes() > MAX_KEPT_BYTES);
                self.stored_with(subject.context(), content, &mut progress.references).await?
            };

        let neighbour = previous.map(|previous| previous.form);
        let conflict = self.compare_unless_cached(candidate, &stored, neighbour, row.version, config, progress).await?;

        let compared = Box::new(ComparedVersion {
            form: stored.form.clone(),
            version: row.version,
            is_readable: stored.is_readable,
        });
        if content.schema_type == SchemaType::Protobuf
            && !content.references.is_empty()
            && content.text.len() <= MAX_KEPT_BYTES
        {
            progress.previous = Some(compared.clone());
        }
        Ok(Conflict { compared: Some(compared), ..conflict.shown_if(|| stored.is_readable) })
    }

    fn comparison_rules(&self, config: &EffectiveConfig) -> ComparisonRules {
        ComparisonRules {
            level: config.level,
            policy: config.policy,
            protobuf: self.settings.protobuf_rules,
            advice: self.settings.values.get(&REGISTRAR_COMPATIBILITY_ADVICE),
        }
    }

    /// Compares the candidate with a stored schema, unless a cache of verdicts knows that they are compatible. The
    /// `neighbour` is a version whose parsed imports it reuses, in place of the candidate's.
    async fn compare_unless_cached(
        &self,
        candidate: &Candidate,
        stored: &UnparsedSchema<'_>,
        neighbour: Option<LazySchema>,
        old_version: Version,
        config: &EffectiveConfig,
        CheckProgress { budget, latest, .. }: &mut CheckProgress,
    ) -> Result<Conflict, RegistryError> {
        // The steps follow from the texts alone, and a cached verdict costs as many as its comparison did, so that no
        // response depends on the cache.
        let old_content = stored.form.content();
        let beside = neighbour.as_ref().unwrap_or(&candidate.form);
        if old_content.schema_type == SchemaType::Protobuf {
            budget.spend_reading(old_content.text.len())?;
            protobuf::charge_imports(beside.referenced(), stored.form.referenced(), budget)?;
        } else {
            budget.spend_reading(stored.form.bytes())?;
        }
        let cache_key = candidate.form.comparison(&stored.form, config.level, config.policy);
        if let Some(steps) = cache_key.and_then(|key| self.schemas.compatible.get(&key)) {
            budget.spend(steps.try_into().unwrap_or(usize::MAX))?;
            return Ok(Conflict::default());
        }

        let old_schema = stored.schema_beside(beside)?.with_references(&old_content.references);
        drop(neighbour);
        if latest.is_none() {
            stored.form.keep_tree();
        }
        let new_schema = candidate.schema()?.clone().with_references(&candidate.content.references);
        let rules = self.comparison_rules(config);
        let compare_within = |budget: &mut Budget| {
            rules.compare(budget, &new_schema, &old_schema, latest.as_deref(), old_version, &old_content.text)
        };

        // Try with a small part of the budget first, which needs no thread for long work.
        let light_steps = self.light_steps(candidate.form.bytes().max(stored.form.bytes()));
        let before = *budget;
        let mut light_budget = budget.at_most(light_steps);
        let mut conflict = if light_steps >= budget.left() {
            compare_within(budget)?
        } else if let Ok(conflict) = compare_within(&mut light_budget) {
            *budget = budget.after(light_budget);
            conflict
        } else {
            // The check is long: it starts again on a thread for long work.
            self.admit_long().await;
            compare_within(budget)?
        };

        if !conflict.messages.is_empty()
            && Box::pin(self.is_proven_harmless(rules, [&new_schema, &old_schema], light_steps, budget)).await
        {
            conflict = Conflict::default();
        }

        if let Some(key) = cache_key
            && conflict.messages.is_empty()
        {
            self.schemas.compatible.insert(key, budget.spent() - before.spent(), 0);
        }
        Ok(conflict)
    }
}
