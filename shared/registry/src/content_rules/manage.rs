//! Reads, adds, replaces and deletes content rules, the operator's checks of new schemas. They are stored and updated
//! as part of the registry's top-level settings.

use super::ContentRuleError;
use crate::audit_detail::{changes, detail};
use crate::retry::Abort;
use crate::settings::SettingTarget;
use crate::{DeniedOperation, Registry, RegistryError};
use registrar_model::{ChangeKind, ContentRule, ContextName, Subject, SubjectGlob};
use registrar_store::{Effect, PackedRules};

/// The most content rules that a registry may have.
const MAX_RULES: usize = 100;
/// The most bytes of all content rules together. They must fit into one table item beside two configurations.
const MAX_BYTES: usize = 65_536;
const STORED: &str = "the stored rule of this name reaches";

impl Registry {
    /// Returns the content rules that the caller may see, sorted by name.
    pub async fn content_rules(&self) -> Result<Vec<ContentRule>, RegistryError> {
        let mut rules = self.scope_settings(&SettingTarget::Top).await?.content_rules().unpack()?;
        rules.retain(|rule| self.sees_rule(rule));
        Ok(rules)
    }

    /// Returns the content rule of this name, or fails if there is none.
    pub async fn content_rule(&self, name: &str) -> Result<ContentRule, RegistryError> {
        let found = self.content_rules().await?.into_iter().find(|rule| rule.name.as_str() == name);
        found.ok_or_else(|| ContentRuleError::NotFound(name.to_owned()).into())
    }

    /// Adds a content rule. A different rule of the same name is replaced with `replaces`, and is otherwise an error.
    /// If `context` is given, both the new rule and the replaced one may apply only to subjects in that context.
    pub async fn set_content_rule(
        &self,
        context: Option<&ContextName>,
        rule: &ContentRule,
        replaces: bool,
    ) -> Result<(), RegistryError> {
        self.check_rule(context, rule).await?;

        let name = rule.name.as_str();
        let change = |rules: &mut Vec<ContentRule>| {
            match rules.binary_search_by(|other| other.name.cmp(&rule.name)) {
                Ok(at) if replaces || rules[at] == *rule => {
                    check_within(context, &rules[at], STORED)?;
                    rules[at] = rule.clone();
                }
                Ok(_) => return Err(ContentRuleError::Exists(name.to_owned())),
                Err(at) => rules.insert(at, rule.clone()),
            }
            check_room(rules)
        };
        let state = if rule.is_active { rule.severity.name() } else { "inactive" };
        let effect = effect(ChangeKind::ContentRuleChanged, format!("{name}: {}, {state}", rule.rule_type.name()));
        self.retry("change a content rule", || self.change_rules(name, &effect, change)).await
    }

    /// Refuses a rule that is invalid or too large, or that reaches outside `context`.
    pub(super) async fn check_rule(
        &self,
        context: Option<&ContextName>,
        rule: &ContentRule,
    ) -> Result<(), RegistryError> {
        check_within(context, rule, "its subjects reach")?;
        // First, since the time for reading a rule grows with its size.
        check_room(std::slice::from_ref(rule))?;
        self.admit_holding(MAX_BYTES).await;
        registrar_content_rules::verify(rule).map_err(ContentRuleError::Invalid)?;
        if !self.is_restoring() {
            Box::pin(self.check_patterns(rule)).await?;
        }
        Ok(())
    }

    /// Removes the rule of this name.
    /// If `context` is given, it fails for a rule that applies to subjects outside that context.
    pub async fn delete_content_rule(&self, context: Option<&ContextName>, name: &str) -> Result<(), RegistryError> {
        let change = |rules: &mut Vec<ContentRule>| {
            let at = rules.iter().position(|rule| rule.name.as_str() == name);
            let removed = rules.remove(at.ok_or_else(|| ContentRuleError::NotFound(name.to_owned()))?);
            check_within(context, &removed, STORED)
        };
        let effect = effect(ChangeKind::ContentRuleDeleted, name.to_owned());
        self.retry("delete a content rule", || self.change_rules(name, &effect, change)).await
    }

    /// Makes one attempt to apply `change` to the stored content rules. The mode and the rules are in one item, so a
    /// refusal needs no second read.
    async fn change_rules(
        &self,
        name: &str,
        effect: &Effect,
        change: impl Fn(&mut Vec<ContentRule>) -> Result<(), ContentRuleError>,
    ) -> Result<(), Abort> {
        let mut settings = self.scope_settings(&SettingTarget::Top).await?;
        if settings.mode().is_read_only() {
            return Err(DeniedOperation::ReadOnly(None).into());
        }
        let mut rules = settings.content_rules().unpack()?;
        let is_named = |rule: &&ContentRule| rule.name.as_str() == name;
        let old = rules.iter().find(is_named).cloned();
        change(&mut rules).map_err(RegistryError::from)?;
        let new = PackedRules::of(&rules);
        if new == *settings.content_rules() {
            return Ok(());
        }
        let changes = changes(old.as_ref(), rules.iter().find(is_named));
        let effect = Effect {
            detail: effect.detail.clone().map(|summary| detail(summary, &changes)),
            before: settings.content_rules().fingerprint(),
            after: new.fingerprint(),
            ..effect.clone()
        };
        settings.set_content_rules(new);
        self.change_scope(settings, vec![effect], |_| {}).await
    }
}

/// Refuses a rule that applies to subjects outside `context`, if one is given. `what` begins the error message.
fn check_within(context: Option<&ContextName>, rule: &ContentRule, what: &str) -> Result<(), ContentRuleError> {
    let Some(context) = context.map(ContextName::as_str) else { return Ok(()) };
    let is_within = |glob: &SubjectGlob| glob.qualified().map_or(".", |(context, _)| context) == context;
    // In a glob, a star in the name of the context would stand for others.
    if !rule.subjects.is_empty() && rule.subjects.iter().all(is_within) && !context.contains('*') {
        return Ok(());
    }
    Err(ContentRuleError::Invalid(format!(
        "{what} outside the context '{context}'; send the request without a context"
    )))
}

fn check_room(rules: &[ContentRule]) -> Result<(), ContentRuleError> {
    let fits = rules.len() <= MAX_RULES && PackedRules::of(rules).bytes() <= MAX_BYTES;
    if fits { Ok(()) } else { Err(ContentRuleError::TooMany(MAX_RULES, MAX_BYTES)) }
}

fn effect(outcome: ChangeKind, detail: String) -> Effect {
    Effect::new(&Subject::parse(""), outcome).detailed(detail)
}
