//! Compares a new schema with a subject's earlier versions in turn, and returns the first incompatibility
//! (rest-api.md §6.8).

use super::compare::{ComparedVersion, ComparisonRules, Conflict};
use super::selection::availability_of;
use crate::protocol::EffectiveConfig;
use crate::reading::{ContentReader, no_content};
use crate::schema::{Candidate, LazySchema, ReferenceCache, UnparsedSchema};
use crate::{MODERATE_BYTES, Registry, RegistryError};
use registrar_formats::Budget;
use registrar_formats::succession::{Reach, reserved_fields};
use registrar_model::{Level, SchemaType, Subject, Version};
use registrar_settings::declared::REGISTRAR_COMPATIBILITY_ADVICE;
use registrar_store::VersionRow;

/// The size limit, in bytes of text with its imports, up to which a parsed Protobuf version is kept so that the next
/// compared version can reuse its parsed imports.
const MAX_KEPT_BYTES: usize = 2 * MODERATE_BYTES;

/// The state that a compatibility check carries from one compared version to the next, such as its budget of work.
struct CheckProgress {
    budget: Budget,
    references: Box<ReferenceCache>,
    /// The newest version that was found compatible. Versions are compared newest first.
    latest: Option<Box<ComparedVersion>>,
    /// The Protobuf version that was parsed last, whose parsed imports the next compared version can reuse. It is
    /// `None` if that version was too large to keep.
    parsed: Option<LazySchema>,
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
            let fields = config.validate_fields;
            let level = config.level.name();
            messages.push(format!("{{validateFields: '{fields}', compatibility: '{level}'}}"));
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
            CheckProgress { budget, references: candidate.references.take(), latest: None, parsed: None };
        let mut reader = ContentReader::for_history(subject.context(), &deciding);

        for at in 0..deciding.len() {
            // Many checks end at the latest version, so the imports of the others are read only after it.
            if at > 0 {
                progress.references.read_ahead(&self.store, &deciding[at..]).await?;
            }
            let row = &mut deciding[at];
            reader.fill(&self.store, subject.context(), row).await?;

            let conflict = self.check_earlier_version(subject, candidate, row, config, &mut progress).await?;
            if !conflict.messages.is_empty() {
                return Ok(Conflict { latest: progress.latest, ..conflict });
            }
            progress.latest = progress.latest.or(conflict.compared);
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
            let messages = vec!["Incompatible because of different schema type".to_owned()];
            return Ok(Conflict { messages, ..Conflict::default() });
        }

        let stored = self.stored_with(subject.context(), content, &mut progress.references).await?;
        let conflict =
            self.compare_unless_cached(candidate, &stored, row.version, &content.text, config, progress).await?;

        let compared = ComparedVersion { form: stored.form.clone(), is_readable: stored.is_readable };
        Ok(Conflict { compared: Some(Box::new(compared)), ..conflict.shown_if(|| stored.is_readable) })
    }

    /// Compares the candidate with a stored schema, unless a cache of verdicts knows that they are compatible. The
    /// messages of a conflict quote `old_version` and `old_text`.
    async fn compare_unless_cached(
        &self,
        candidate: &Candidate,
        stored: &UnparsedSchema<'_>,
        old_version: Version,
        old_text: &str,
        config: &EffectiveConfig,
        CheckProgress { budget, latest, parsed, .. }: &mut CheckProgress,
    ) -> Result<Conflict, RegistryError> {
        let cache_key = candidate.form.comparison(&stored.form, config.level, config.policy);
        if let Some(steps) = cache_key.and_then(|key| self.schemas.compatible.get(&key)) {
            // A cached verdict costs as many steps as the comparison did, so that no response depends on the cache.
            budget.spend_reading(stored.form.bytes())?;
            budget.spend(steps.try_into().unwrap_or(usize::MAX))?;
            return Ok(Conflict::default());
        }

        let old_schema = stored.schema_beside(parsed.take().as_ref().unwrap_or(&candidate.form))?;
        if old_schema.schema_type() == SchemaType::Protobuf && stored.form.bytes() <= MAX_KEPT_BYTES {
            *parsed = Some(stored.form.clone());
        }
        budget.spend_reading(stored.form.bytes())?;
        let rules = ComparisonRules {
            level: config.level,
            policy: config.policy,
            protobuf: self.settings.protobuf_rules,
            advice: self.settings.values.get(&REGISTRAR_COMPATIBILITY_ADVICE),
        };
        let new_schema = candidate.schema_to_compare()?;
        let compare_within = |budget: &mut Budget| {
            rules.compare(budget, &new_schema, &old_schema, latest.as_deref(), old_version, old_text)
        };

        // Try with a small part of the budget first, which needs no thread for long work.
        let light_steps = self.light_steps(candidate.form.bytes().max(stored.form.bytes()));
        let before = *budget;
        let mut light_budget = budget.at_most(light_steps);
        let conflict = if light_steps >= budget.left() {
            compare_within(budget)?
        } else if let Ok(conflict) = compare_within(&mut light_budget) {
            *budget = budget.after(light_budget);
            conflict
        } else {
            // The check is long: it starts again on a thread for long work.
            self.admit_long().await;
            compare_within(budget)?
        };

        if let Some(key) = cache_key
            && conflict.messages.is_empty()
        {
            self.schemas.compatible.insert(key, budget.spent() - before.spent(), 0);
        }
        Ok(conflict)
    }
}
