//! Reads a subject's versions for the review that `Lint` rules select from.

use super::affected_imports::AffectedImports;
use crate::Registry;
use crate::checking::availability_of;
use crate::protocol::SubjectState;
use crate::reading::AT_A_TIME;
use crate::retry::Abort;
use crate::schema::{Candidate, ReferenceCache, pointers};
use registrar_content_rules::ReviewedChange;
use registrar_formats::review::{ChangeReview, Checks};
use registrar_formats::succession::{Reach, Role};
use registrar_formats::{Budget, NamedText};
use registrar_model::{Reference, SchemaContent};
use registrar_store::VersionRow;
use std::sync::Arc;

/// The live versions of a subject that a new schema is reviewed against, with a cache of the schemas they refer to.
struct StoredHistory<'a> {
    registry: &'a Registry,
    state: &'a SubjectState,
    /// The subject's live versions, oldest first.
    rows: Vec<VersionRow>,
    cache: ReferenceCache,
    /// The references of the version that was read last, and their texts.
    references: Vec<Reference>,
    texts: Arc<[NamedText]>,
    is_hidden: bool,
}

impl Registry {
    pub(super) async fn review_change(
        &self,
        state: &SubjectState,
        candidate: &Candidate,
        checks: Checks,
    ) -> Result<ReviewedChange, Abort> {
        let rows = if state.head.live > 0 { self.rows_at(state, false).await? } else { Vec::new() };
        let mut history = StoredHistory {
            registry: self,
            state,
            is_hidden: !rows.is_empty() && !self.sees(&state.subject),
            rows,
            cache: ReferenceCache::default(),
            references: Vec::new(),
            texts: Arc::default(),
        };

        let steps = self.settings.max_check_steps;
        let light = history.review(candidate, checks, steps.min(self.light_steps())).await?;
        if !light.findings.is_out_of_steps() || steps <= self.light_steps() {
            return Ok(light);
        }

        // The review is long: it starts again on a thread for long work.
        self.admit_long().await;
        history.review(candidate, checks, steps).await
    }
}

impl StoredHistory<'_> {
    /// Compares the candidate with the subject's versions, from the newest to the oldest, and returns the findings of
    /// `checks`. The newest eligible version is always compared, and an older one only if the change can affect it.
    /// `steps` limits the work.
    async fn review(&mut self, candidate: &Candidate, checks: Checks, steps: u64) -> Result<ReviewedChange, Abort> {
        let context = self.state.subject.context();
        let config = self.registry.config_for_registration(self.state);
        let mut selector = config.selector(&candidate.content, Reach::Records);
        let new = (candidate.schema()?, candidate.form.referenced());
        let mut review = ChangeReview::new(new, config.level, config.policy, checks, Budget::new(steps));

        let mut imports = AffectedImports::default();
        let mut has_compared_latest = false;

        // Contents may be large, so they are read in small batches.
        for batch_end in (1..=self.rows.len()).rev().step_by(AT_A_TIME) {
            if !review.needs_more() {
                break;
            }
            let mut rows = self.rows[batch_end.saturating_sub(AT_A_TIME)..batch_end].to_vec();
            self.registry.fill_contents(rows.iter_mut().map(|row| (context.clone(), row))).await?;

            let mut older_rows = Vec::new();
            for row in rows.into_iter().rev() {
                let content = content_of(&row)?;
                let role = selector.select(availability_of(&row), content.metadata.as_ref());
                if matches!(role, Role::Skipped(_)) || content.schema_type != candidate.content.schema_type {
                    continue;
                }
                if has_compared_latest {
                    older_rows.push(row);
                } else {
                    self.compare(&row, &mut review).await?;
                    has_compared_latest = true;
                }
            }
            self.compare_affected(older_rows, &mut imports, &mut review).await?;
        }
        Ok(ReviewedChange { findings: review.finish(), is_hidden: self.is_hidden })
    }

    /// Compares the new schema with the older versions in `rows` (newest first). It skips a version if the change can
    /// affect neither its text nor a schema that it imports.
    async fn compare_affected(
        &mut self,
        rows: Vec<VersionRow>,
        imports: &mut AffectedImports,
        review: &mut ChangeReview<'_>,
    ) -> Result<(), Abort> {
        let Some(newest) = rows.first().map(|row| row.version.get() as usize) else { return Ok(()) };
        let context = self.state.subject.context();
        let contents = rows.iter().flat_map(|row| &row.content);
        let targets = contents.flat_map(|content| pointers(context, &content.references)).collect();
        imports.search(self.registry, targets, review, newest).await?;

        let mut affected = Vec::new();
        for row in rows {
            let SchemaContent { text, references, .. } = content_of(&row)?;
            if review.needs_more()
                && (imports.has_any(&pointers(context, references)) || review.may_affect(newest, text))
            {
                affected.push(row);
            }
        }

        if review.needs_more() {
            self.registry.prefetch_references(&affected, &mut self.cache).await?;
        }
        for row in &affected {
            self.compare(row, review).await?;
        }
        Ok(())
    }

    async fn compare(&mut self, row: &VersionRow, review: &mut ChangeReview<'_>) -> Result<(), Abort> {
        let content = content_of(row)?;
        if review.needs_more() && content.references != self.references {
            let stored = self.registry.stored_with(self.state.subject.context(), content, &mut self.cache).await?;
            self.is_hidden |= !stored.is_readable;
            self.references.clone_from(&content.references);
            self.texts = stored.form.referenced().into();
        }
        review.add_stored(row.version.get() as usize, &content.text, &self.texts);
        Ok(())
    }
}

/// Returns a version's content, or a conflict if it has none because another writer has deleted it permanently.
fn content_of(row: &VersionRow) -> Result<&SchemaContent, Abort> {
    row.content.as_ref().ok_or(Abort::Conflict)
}
