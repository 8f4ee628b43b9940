//! The part of a plan that writes and removes settings.

use super::{CHANGED, ImportPlan, Preflight, TAKEN_OVER, agrees, scopes_around};
use crate::config;
use crate::finding::{Finding, FindingKind};
use crate::import::evidence::{CopyDecision, Part};
use crate::import::journal::Mark;
use crate::import::reservation;
use crate::inventory::{IMPORT, SettingKey, SettingKind, scope_of};
use registrar_model::{ContextName, Subject};
use serde_json::{Value, json};
use std::collections::BTreeSet;

impl Preflight<'_> {
    pub(super) fn plan_settings(&mut self, blocked: &BTreeSet<Subject>, plan: &mut ImportPlan) {
        let mut foreign = self.target.subjects();
        foreign.retain(|subject| !self.source.has_versions(subject) && subject.name() != reservation::SUBJECT);
        let imported = scopes_around(self.source.subjects());
        let foreign = scopes_around(foreign);

        for key in self.source.settings.keys().chain(self.target.settings.keys()).collect::<BTreeSet<_>>() {
            let (kind, scope) = key;
            let needed = match kind {
                _ if self.mapping.keeps(*kind, scope) => continue,
                SettingKind::Mode => self.needs_mode(scope),
                _ => self.needs_setting(key, imported.contains(scope), plan),
            };

            let is_alias = *kind == SettingKind::Config && (self.source.is_alias(scope) || self.target.is_alias(scope));
            let finding_kind = if is_alias { FindingKind::Alias } else { FindingKind::Setting(*kind) };
            let conflict = |why| Finding::new(finding_kind, scope, why);
            let is_new = *kind != SettingKind::Context && !self.journal.knows(&Mark::setting(key, None));
            // The versions behind an alias that a watch has copied are in conflict until the watch has removed it.
            let lifts_alias = self.copies_permanent_deletes && is_alias && !self.source.is_alias(scope);

            match needed {
                Err(why) => plan.conflicts.push(conflict(why)),
                Ok(true) if is_new && foreign.contains(scope) => {
                    plan.conflicts.push(conflict("it would hold for subjects that only the target has".to_owned()));
                }
                Ok(needed) if !needed || (blocked.contains(scope) && !lifts_alias) => {}
                Ok(_) if *kind == SettingKind::Mode => plan.modes.push(scope.clone()),
                Ok(_) => plan.settings.push(key.clone()),
            }
        }
    }

    fn needs_mode(&self, scope: &Subject) -> Result<bool, String> {
        let own = self.target.own_mode(scope);
        let Some(wanted) = self.source.own_mode(scope).filter(|wanted| own != Some(wanted)) else { return Ok(false) };
        match if own == Some(IMPORT) && self.journal.holds(scope) { self.journal.old_mode(scope) } else { own } {
            Some(found) if found != wanted && found != IMPORT => {
                Err(format!("{wanted} on the source, {found} on the target"))
            }
            _ if self.is_taken_over(scope) => Err(TAKEN_OVER.to_owned()),
            _ if wanted == IMPORT && !self.may_import(scope) => {
                Err("IMPORT on the source, and the target has versions".to_owned())
            }
            _ => Ok(true),
        }
    }

    /// `is_imported` says whether the scope holds for a subject of the source.
    fn needs_setting(&mut self, key: &SettingKey, is_imported: bool, plan: &mut ImportPlan) -> Result<bool, String> {
        let (kind, scope) = key;
        let wanted = self.source.settings.get(key);
        let found = self.target.settings.get(key);
        let mark = Mark::setting(key, found);
        // A default that is set at the top level hides `:.__GLOBAL:`, so it is written.
        let hides = scope.context().is_default()
            && self
                .source
                .setting(*kind, &scope_of(&ContextName::global()))
                .is_some_and(|global| Some(global) != wanted);
        if wanted.is_some_and(|wanted| agrees(key, wanted, found)) && !(hides && found.is_none()) {
            self.journal.settle(mark);
            return Ok(false);
        }
        let is_known = self.journal.knows(&mark);
        if wanted.is_none() && (*kind != SettingKind::Config || self.source.is_part || !(is_known || is_imported)) {
            return Ok(false);
        }
        let is_only_added_to =
            *kind == SettingKind::Associations || (*kind == SettingKind::Context && found == Some(&json!({})));
        if !is_only_added_to && !self.journal.expects(&mark) {
            return Err(if is_known { CHANGED.to_owned() } else { setting_difference(wanted, found) });
        }
        if wanted.is_none() && self.decide_on_copy(scope, Part::Config) != CopyDecision::Delete {
            self.report_missing(scope, Part::Config, mark, plan);
            return Ok(false);
        }
        if *kind != SettingKind::Context
            && self.target.mode(scope).starts_with("READONLY")
            && !plan.switches.contains(scope)
        {
            return Err("it differs, and the target is read-only there".to_owned());
        }

        let is_ordered_removal = wanted.is_none() && self.is_ordered(scope, &mark);
        if self.is_taken_over(scope) && !is_ordered_removal {
            return Err(TAKEN_OVER.to_owned());
        }
        Ok(true)
    }

    /// The last version takes the configuration of its subject with it, which may be another writer's.
    pub(super) fn check_configured_deletes(&self, plan: &mut ImportPlan) {
        for subject in plan.removals.iter().map(|key| &key.subject).collect::<BTreeSet<_>>() {
            let key = (SettingKind::Config, subject.clone());
            if let Some(found) = self.target.settings.get(&key)
                && self.source.settings.get(&key) != Some(found)
                && !self.journal.expects(&Mark::setting(&key, Some(found)))
                && self.target.versions_of(subject).all(|(key, _)| plan.removals.contains(key))
            {
                let why = "it is deleted on the source, and another writer has configured it on the target; delete that configuration";
                plan.conflicts.push(Finding::new(FindingKind::Setting(SettingKind::Config), subject, why));
            }
        }
    }
}

/// Names the members that differ. Objects are not shown, since metadata may be sensitive.
fn setting_difference(wanted: Option<&Value>, found: Option<&Value>) -> String {
    let [wanted, found] = [wanted, found].map(|value| value.unwrap_or(&Value::Null));
    let text = |value: &Value| match value {
        Value::Null => "not set".to_owned(),
        Value::Object(_) => "an object".to_owned(),
        other => other.to_string(),
    };
    let names = config::MEMBERS.into_iter().chain(["description"]).filter(|name| wanted[name] != found[name]);
    let member =
        |name| format!("{name} is {} on the source, {} on the target", text(&wanted[name]), text(&found[name]));
    names.map(member).collect::<Vec<_>>().join("; ")
}
