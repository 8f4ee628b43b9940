//! Applies content rules, the operator's checks of new schemas, to a schema. The rules are read with the subject's
//! settings, so they cost no extra read, and a commit's condition on the settings also covers them.

use crate::protocol::SubjectState;
use crate::retry::Abort;
use crate::schema::{Candidate, IncomingSchema};
use crate::{ContentRuleError, Registry, RegistryError};
use registrar_content_rules::{ReviewedChange, RuleInput, Violation, checks_for, evaluate};
use registrar_formats::{SchemaType, Strictness};
use registrar_metrics::{Label, Metric};
use registrar_model::{ContentRule, ContentRuleType, Severity};

impl SubjectState {
    /// Returns the content rules that apply to a new schema of this type in this subject. None apply to an import,
    /// which is stored as it was given.
    pub(crate) fn rules_for(&self, schema_type: SchemaType) -> Result<Vec<ContentRule>, RegistryError> {
        let mut rules = self.content_rules().unpack()?;
        rules.retain(|rule| !self.mode().takes_ids() && rule.applies_to(&self.subject, schema_type));
        Ok(rules)
    }
}

impl Registry {
    /// Applies the subject's content rules to a schema, and returns the violations. `candidate` must already have its
    /// inherited metadata and rules.
    pub(crate) async fn violations(
        &self,
        state: &SubjectState,
        candidate: &Candidate,
        is_forced: bool,
    ) -> Result<Vec<Violation>, Abort> {
        self.violations_of(state.rules_for(candidate.content.schema_type)?, state, candidate, is_forced).await
    }

    /// Refuses to undelete a version whose schema breaks a content rule of severity ERROR. `Lint` rules are skipped,
    /// because they judge how a new version differs from the live ones.
    pub(crate) async fn check_undeleted(&self, state: &SubjectState, incoming: &IncomingSchema) -> Result<(), Abort> {
        let mut rules = state.rules_for(incoming.schema_type)?;
        rules.retain(|rule| rule.rule_type != ContentRuleType::Lint && rule.severity == Severity::Error);
        if rules.is_empty() {
            return Ok(());
        }
        let violations = self.violations_of(rules, state, &incoming.parse(Strictness::Existing)?, false).await?;
        ContentRuleError::of(&state.subject, &violations).map_or(Ok(()), |refusal| Err(refusal.into()))
    }

    async fn violations_of(
        &self,
        rules: Vec<ContentRule>,
        state: &SubjectState,
        candidate: &Candidate,
        is_forced: bool,
    ) -> Result<Vec<Violation>, Abort> {
        if rules.is_empty() {
            return Ok(Vec::new());
        }
        let change = match checks_for(&rules) {
            Some(checks) => Box::pin(self.review_change(state, candidate, checks)).await?,
            None => ReviewedChange::default(),
        };

        let content = &candidate.content;
        let schema = candidate.schema()?;
        let owner = self.pending.as_ref().and_then(|pending| pending.owner.as_deref()).or(state.owner());
        let is_first_version = state.head.total == 0;
        let trial =
            RuleInput { subject: &state.subject, owner, is_first_version, content, schema, change: &change, is_forced };
        Ok(counted(self.apply_rules(&rules, trial, candidate.form.bytes()).await))
    }

    /// Returns the violations of `rules` in a schema that has `bytes` with its imports.
    pub(super) async fn apply_rules(
        &self,
        rules: &[ContentRule],
        trial: RuleInput<'_>,
        bytes: usize,
    ) -> Vec<Violation> {
        let steps = self.settings.max_check_steps;
        let light_steps = self.light_steps(bytes);
        let light = evaluate(rules, trial, steps.min(light_steps));
        if !light.is_out_of_steps || steps <= light_steps {
            return light.violations;
        }
        // The check is long: it starts again on a thread for long work.
        self.admit_long().await;
        evaluate(rules, trial, steps).violations
    }
}

/// Counts the outcome of the content rules in a metric, and returns `violations`. The outcome is that of the first
/// violation, which is the most severe.
fn counted(violations: Vec<Violation>) -> Vec<Violation> {
    let outcome = match violations.first() {
        None => "passed",
        Some(worst) if worst.severity == Severity::Error => "refused",
        Some(_) => "warned",
    };
    Metric::ContentRuleOutcomes.count(&[Label::Name(outcome)]);
    violations
}
