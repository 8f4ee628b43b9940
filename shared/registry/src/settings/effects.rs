//! Describes changes of a configuration or mode for their audit events.

use crate::audit_detail::{UNSET, changes, detail};
use registrar_model::{ChangeKind, Config, Level, Mode, Subject};
use registrar_store::{Effect, config_fingerprint};

pub(super) fn of_config(scope: Option<Subject>, old: Option<&Config>, new: Option<&Config>) -> Vec<Effect> {
    let level = |config: Option<&Config>| config.and_then(|config| config.level).map_or(UNSET, Level::name);
    let effect = on(scope, if new.is_some() { ChangeKind::ConfigChanged } else { ChangeKind::ConfigDeleted });
    let mut clauses = changes(old, new);
    let first = if level(old) == level(new) && !clauses.is_empty() {
        clauses.remove(0)
    } else {
        format!("compatibility {} to {}", level(old), level(new))
    };
    let effect = effect.detailed(detail(first, &clauses));
    let owner = old.into_iter().chain(new).find_map(|config| config.owner.clone());
    vec![Effect { owner, before: old.map(config_fingerprint), after: new.map(config_fingerprint), ..effect }]
}

pub(super) fn of_mode(scope: Option<Subject>, old: Option<Mode>, new: Option<Mode>) -> Vec<Effect> {
    let effect = on(scope, if new.is_some() { ChangeKind::ModeChanged } else { ChangeKind::ModeDeleted });
    vec![effect.detailed(mode_change(old, new))]
}

pub(super) fn mode_change(old: Option<Mode>, new: Option<Mode>) -> String {
    format!("mode {} to {}", old.map_or(UNSET, Mode::name), new.map_or(UNSET, Mode::name))
}

fn on(scope: Option<Subject>, outcome: ChangeKind) -> Effect {
    Effect::new(&scope.unwrap_or_else(|| Subject::parse("")), outcome)
}
