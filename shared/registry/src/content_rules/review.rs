//! Reads a subject's versions for the review that `Lint` rules select from.

use crate::Registry;
use crate::checking::availability_of;
use crate::protocol::SubjectState;
use crate::reading::AT_A_TIME;
use crate::retry::Abort;
use crate::schema::{Candidate, ReferenceCache};
use registrar_content_rules::ReviewedChange;
use registrar_formats::review::{ChangeReview, Checks};
use registrar_formats::succession::{Reach, Role};
use registrar_formats::{Budget, NamedText};
use registrar_model::Reference;
use registrar_store::VersionRow;
use std::sync::Arc;

/// The live versions of a subject at the moment of its head, and what has been read of their references.
struct StoredHistory<'a> {
    registry: &'a Registry,
    state: &'a SubjectState,
    /// The oldest first.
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
    async fn review(&mut self, candidate: &Candidate, checks: Checks, steps: u64) -> Result<ReviewedChange, Abort> {
        let context = self.state.subject.context();
        let config = self.registry.config_for_registration(self.state);
        let mut selector = config.selector(&candidate.content, Reach::Records);
        let new = (candidate.schema()?, candidate.form.referenced());
        let mut review = ChangeReview::new(new, config.level, config.policy, checks, Budget::new(steps));

        // A few at a time: contents may be large.
        for rows in self.rows.rchunks(AT_A_TIME) {
            if !review.needs_more() {
                break;
            }
            let mut rows = rows.to_vec();
            self.registry.prefetch_references(&rows, &mut self.cache).await?;
            self.registry.fill_contents(rows.iter_mut().map(|row| (context.clone(), row))).await?;

            for row in rows.iter().rev() {
                let content = row.content.as_ref().ok_or(Abort::Conflict)?;
                let role = selector.select(availability_of(row), content.metadata.as_ref());
                if matches!(role, Role::Skipped(_)) || content.schema_type != candidate.content.schema_type {
                    continue;
                }
                if content.references != self.references {
                    let stored = self.registry.stored_with(context, content, &mut self.cache).await?;
                    self.is_hidden |= !stored.is_readable;
                    self.references.clone_from(&content.references);
                    self.texts = stored.form.referenced().into();
                }
                review.add_stored(row.version.get() as usize, &content.text, &self.texts);
            }
        }
        Ok(ReviewedChange { findings: review.finish(), is_hidden: self.is_hidden })
    }
}
