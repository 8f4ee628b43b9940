//! Decides which compatibility level a push sets on a subject, and warns of levels that may not be what the team wants.

use super::{Push, Step};
use crate::project::config::PROJECT_FILE;
use crate::project::config::settings::Settings;
use crate::project::graph::SchemaNode;
use crate::review::{Finding, StoredSubject, consequence_of_violation, violation_warning};
use registrar_client::Failure;
use registrar_client::view::ScopeConfig;
use registrar_model::Level;

/// Returns the refusal of a level, a policy or an owner that an alias is `wanted` to have, and that its target lacks. A
/// registry judges by the settings of the alias's target, which may be another team's subject.
pub(super) fn refusal_of_alias_settings(stored: &StoredSubject, wanted: &Settings) -> Option<Finding> {
    let target = stored.alias_of.as_ref().filter(|_| stored.config.is_ok())?;
    let level =
        wanted.level.filter(|level| stored.level() != Some(*level)).map(|level| format!("level {}", level.name()));
    let policy = wanted.policy.filter(|policy| stored.policy() != Some(*policy));
    let policy = policy.map(|policy| format!("policy {}", policy.name()));
    let owner_of_target = stored.config.as_ref().ok().and_then(ScopeConfig::owner);
    let owner = wanted.owner.as_deref().filter(|owner| owner_of_target != Some(*owner));
    let settings: Vec<_> = [level, policy, owner.map(|owner| format!("owner {owner}"))].into_iter().flatten().collect();
    let why = format!(
        "{} is an alias of {target}, so the {} would have no effect; give {target} the same with `registrar config`, or name {target} as the subject in {PROJECT_FILE}",
        stored.asked,
        settings.join(" and the ")
    );
    (!settings.is_empty()).then(|| Finding::new("SETTING_ON_ALIAS", why))
}

impl Push<'_> {
    /// Records in a step the level, the policy and the owner of the project that are not in force for its subject.
    pub(super) fn compare_settings(&self, step: &mut Step, stored: &StoredSubject) -> Result<(), Failure> {
        let node = &self.graph.nodes[step.node];
        let config = || stored.config.as_ref().map_err(Failure::clone);
        step.level = self.level_to_set(node, &step.subject, config())?;
        if let Some(wanted) = node.settings.policy {
            step.policy = (config()?.checks().policy != wanted).then_some(wanted);
        }
        if let Some(wanted) = &node.settings.owner {
            step.owner = (config()?.owner() != Some(wanted)).then(|| wanted.clone());
        }
        Ok(())
    }

    /// Returns the project's `level` for a schema, if its subject has another one. A project without that key sets no
    /// level, so this warns of a subject that accepts more than the project's checks do.
    fn level_to_set(
        &self,
        node: &SchemaNode,
        subject: &str,
        config: Result<&ScopeConfig, Failure>,
    ) -> Result<Option<Level>, Failure> {
        if let Some(wanted) = node.settings.level {
            return Ok((config?.checks().level != Some(wanted)).then_some(wanted));
        }

        let assumed = node.settings.assumed_level();
        match config.map(|config| config.checks().level) {
            Ok(Some(level)) if !level.checks_all_of(assumed) => {
                let risk = format!(
                    "the level {}, which accepts changes that the project's {} refuses",
                    level.name(),
                    assumed.name()
                );
                let alone = format!("{subject} has {risk}; name its `level` in registrar.toml");
                self.warnings.add(
                    subject,
                    alone,
                    "subjects",
                    format!("have {risk}; name their `level` in registrar.toml"),
                );
            }
            Ok(_) => {}
            Err(why) => {
                let alone = format!("the level of {subject} is not checked: {why}");
                self.warnings.add(subject, alone, "subjects", unchecked_of_many("their levels", &why));
            }
        }
        Ok(None)
    }

    /// Warns if a new subject starts with a level that lacks some checks of the one that it would inherit, `old`. The
    /// default level is nobody's choice.
    pub(super) fn warn_of_weaker_first_level(&self, step: &Step, old: Option<Level>) {
        let Some((new, old)) = step.level.zip(old) else { return };
        if new.checks_all_of(old) || old == Level::Backward {
            return;
        }

        let change =
            format!("from {} to {}; to keep the level, change `level` in registrar.toml", old.name(), new.name());
        let alone = format!("this push weakens the level of {} {change}", step.subject);
        self.warnings.add(&step.subject, alone, "subjects", format!("are weakened by this push {change}"));
    }

    /// Warns if a step makes a subject's level stricter, while its latest version already violates the new
    /// level. A new version needs no such warning, since it is checked by the new level.
    pub(super) async fn warn_of_violated_level(&self, step: &Step, stored: &StoredSubject) {
        let Some(new) = step.level else { return };
        if !step.is_change() || step.adds_version() || stored.level().is_some_and(|old| old.checks_all_of(new)) {
            return;
        }

        let subject = &step.subject;
        match stored.is_violated_by_latest(self.client, new, step.settings.policy).await {
            Ok(false) => {}
            Ok(true) => {
                let of_many = format!(
                    "have a latest version that already violates {}{}",
                    new.name(),
                    consequence_of_violation(new)
                );
                self.warnings.add(subject, violation_warning(subject, new), "subjects", of_many);
            }
            Err(why) => {
                let alone = format!("the versions of {subject} are not checked by the new level: {why}");
                self.warnings.add(subject, alone, "subjects", unchecked_of_many("violations of their new level", &why));
            }
        }
    }
}

/// Returns the end of a warning about several subjects or files for which `what` is not checked. A denial names its
/// subject, so it is not quoted, or each would need a line of its own.
pub(super) fn unchecked_of_many(what: &str, why: &Failure) -> String {
    if why.is_forbidden() {
        return format!("are not checked for {what}, because the registry denies a request for that");
    }
    format!("are not checked for {what}: {why}")
}
