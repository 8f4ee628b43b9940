//! Applying content rules. They are read with the settings of a subject, so a registry without rules pays nothing for them,
//! and the condition on the settings covers them.

use crate::protocol::SubjectState;
use crate::reading::AT_A_TIME;
use crate::retry::Abort;
use crate::schema::{Candidate, IncomingSchema, ReferenceCache};
use crate::{ContentRuleError, Registry, RegistryError};
use registrar_content_rules::{EarlierVersion, History, RuleInput, Violation, evaluate};
use registrar_formats::succession::{is_same_group, regards_disabled};
use registrar_formats::{Budget, SchemaType, Strictness, review};
use registrar_metrics::{Label, Metric};
use registrar_model::{ContentRule, ContentRuleType, Severity};

/// The steps for a byte of an earlier version. The outlines of all are held at once, so this bounds their memory.
const HISTORY_STEPS_PER_BYTE: usize = 4;

impl SubjectState {
    /// The rules for a new schema of this language. An import has none: it is stored as it was given.
    pub(crate) fn rules_for(&self, schema_type: SchemaType) -> Result<Vec<ContentRule>, RegistryError> {
        let mut rules = self.content_rules().unpack()?;
        rules.retain(|rule| !self.mode().takes_ids() && rule.applies_to(&self.subject, schema_type));
        Ok(rules)
    }
}

impl Registry {
    /// Where a schema, with all that is added to it, breaks the rules of its subject.
    pub(crate) async fn violations(
        &self,
        state: &SubjectState,
        candidate: &Candidate,
    ) -> Result<Vec<Violation>, Abort> {
        self.violations_of(state.rules_for(candidate.content.schema_type)?, state, candidate).await
    }

    /// Refuses to undelete a version that could not be registered for its content. A lint is left out: it judges a step from
    /// the live versions to a newer one.
    pub(crate) async fn check_undeleted(&self, state: &SubjectState, incoming: &IncomingSchema) -> Result<(), Abort> {
        let mut rules = state.rules_for(incoming.schema_type)?;
        rules.retain(|rule| rule.rule_type != ContentRuleType::Lint && rule.severity == Severity::Error);
        if rules.is_empty() {
            return Ok(());
        }
        let violations = self.violations_of(rules, state, &incoming.parse(Strictness::Existing)?).await?;
        ContentRuleError::of(&state.subject, &violations).map_or(Ok(()), |refusal| Err(refusal.into()))
    }

    async fn violations_of(
        &self,
        rules: Vec<ContentRule>,
        state: &SubjectState,
        candidate: &Candidate,
    ) -> Result<Vec<Violation>, Abort> {
        if rules.is_empty() {
            return Ok(Vec::new());
        }
        let lints = state.head.live > 0 && rules.iter().any(|rule| rule.rule_type == ContentRuleType::Lint);
        let history = if lints { Box::pin(self.history(state, candidate)).await? } else { History::default() };
        let content = &candidate.content;
        let schema = candidate.schema()?;
        let trial = RuleInput { subject: &state.subject, content, schema, history: &history };
        let steps = self.settings.max_check_steps;
        let light = evaluate(&rules, trial, steps.min(self.light_steps()));
        if !light.is_out_of_steps {
            return Ok(counted(light.violations));
        }
        // The check is long: it starts again on a thread for long work.
        self.admit_long().await;
        Ok(counted(evaluate(&rules, trial, steps).violations))
    }

    /// The live versions of the candidate's language, at the moment of the head.
    async fn history(&self, state: &SubjectState, candidate: &Candidate) -> Result<History, Abort> {
        let context = state.subject.context();
        let config = self.config_for_registration(state);
        let mut history = History {
            level: config.level,
            policy: config.policy,
            is_hidden: !self.sees(&state.subject),
            ..History::default()
        };
        let mut budget = Budget::new(self.settings.max_check_steps);
        let mut references = ReferenceCache::default();
        for rows in self.rows_at(state, false).await?.chunks_mut(AT_A_TIME) {
            self.prefetch_references(rows, &mut references).await?;
            self.fill_contents(rows.iter_mut().map(|row| (context.clone(), row))).await?;
            for row in rows {
                let content = row.content.take().ok_or(Abort::Conflict)?;
                if content.schema_type != candidate.content.schema_type {
                    continue;
                }
                let stored = self.stored_with(context, &content, &mut references).await?;
                history.is_hidden |= !stored.is_readable;
                if let Err(exceeded) = budget.spend(stored.form.bytes() * HISTORY_STEPS_PER_BYTE) {
                    let gap = format!("reading the earlier versions {exceeded} (REGISTRAR_MAX_CHECK_STEPS)");
                    return Ok(History { gap: Some(gap), ..History::default() });
                }
                self.admit(usize::try_from(budget.spent()).unwrap_or(usize::MAX) / HISTORY_STEPS_PER_BYTE).await;
                let is_in_group = config.compatibility_group.as_ref().is_none_or(|group| {
                    is_same_group(group, candidate.content.metadata.as_ref(), content.metadata.as_ref())
                });
                if is_in_group && (regards_disabled(config.level) || !row.state.is_disabled()) {
                    let unparsed = stored.form.clone();
                    let parse = Box::new(move || unparsed.detached_schema());
                    history.versions.push(EarlierVersion { number: row.version, bytes: stored.form.bytes(), parse });
                }
                match review::outline(&stored.schema()?) {
                    Ok(outline) => history.outlines.push(outline),
                    Err(error) => history.gap = Some(format!("in version {}, {error}", row.version)),
                }
            }
        }
        Ok(history)
    }
}

/// Records the outcome, which the most severe violation decides. That one comes first.
fn counted(violations: Vec<Violation>) -> Vec<Violation> {
    let outcome = match violations.first() {
        None => "passed",
        Some(worst) if worst.severity == Severity::Error => "refused",
        Some(_) => "warned",
    };
    Metric::ContentRuleOutcomes.count(&[Label::Name(outcome)]);
    violations
}
