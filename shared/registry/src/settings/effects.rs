//! Changes of settings, as the audit tells them.

use registrar_model::{ChangeKind, Config, Level, Mode, Subject};
use registrar_store::{Effect, config_fingerprint};

const UNSET: &str = "unset";

pub(super) fn of_config(scope: Option<Subject>, old: Option<&Config>, new: Option<&Config>) -> Vec<Effect> {
    let level = |config: Option<&Config>| config.and_then(|config| config.level).map_or(UNSET, Level::name);
    let effect = on(scope, if new.is_some() { ChangeKind::ConfigChanged } else { ChangeKind::ConfigDeleted });
    let effect = effect.detailed(format!("compatibility {} to {}", level(old), level(new)));
    vec![Effect { before: old.map(config_fingerprint), after: new.map(config_fingerprint), ..effect }]
}

pub(super) fn of_mode(scope: Option<Subject>, old: Option<Mode>, new: Option<Mode>) -> Vec<Effect> {
    let effect = on(scope, if new.is_some() { ChangeKind::ModeChanged } else { ChangeKind::ModeDeleted });
    vec![effect.detailed(format!("mode {} to {}", old.map_or(UNSET, Mode::name), new.map_or(UNSET, Mode::name)))]
}

fn on(scope: Option<Subject>, outcome: ChangeKind) -> Effect {
    Effect::new(&scope.unwrap_or_else(|| Subject::parse("")), outcome)
}
