//! Handles the configuration options that must be set on the target's subjects because the two registries inherit them
//! differently.
//!
//! Released Confluents apply a subject's own configuration as a whole, whereas registrar completes it with the options
//! of the top level (rest-api.md §6.10). The final comparison finds the subjects for which that matters, and the user
//! sets the option on them. Later imports then take that option for a part of the copy.

use crate::inventory::{Inventory, SettingKind};
use registrar_model::{Policy, Subject};
use serde_json::{Value, json};

/// A `compatibilityGroup` that groups nothing, because no schema has a metadata property of that name. A subject cannot
/// switch an inherited group off in another way.
const NO_GROUP: &str = "no-group";

/// The options that a subject's own configuration may inherit from the top level, each with its default.
fn inherited_options() -> [(&'static str, Value); 6] {
    [
        ("normalize", json!(false)),
        ("validateFields", json!(false)),
        ("validateNewSchemas", json!(true)),
        ("validateRules", json!(true)),
        ("compatibilityPolicy", json!(Policy::Strict.name())),
        ("compatibilityGroup", json!(NO_GROUP)),
    ]
}

/// Returns the default of a configuration option that subjects inherit from the top-level configuration, such as
/// `normalize`. Returns `None` for any other option.
pub(super) fn default_of(member: &str) -> Option<Value> {
    inherited_options().into_iter().find(|(name, _)| *name == member).map(|(_, default)| default)
}

/// Copies into `desired` the options that the user has set on subjects of the `target` because the two registries
/// inherit options differently, so that the import keeps them. Such an option is set in the source's top-level
/// configuration but not on its subject, and the target's subject has either the default or that top-level value.
pub(super) fn keep(desired: &mut Inventory, target: &Inventory) {
    let Some(top_level) = desired.setting(SettingKind::Config, &Subject::parse("")).cloned() else { return };
    let mut options = Vec::from(inherited_options());
    options.retain(|(name, _)| !top_level[name].is_null());

    for (key, config) in &mut desired.settings {
        let (kind, scope) = key;
        if *kind != SettingKind::Config || scope.is_context() {
            continue;
        }
        let Some(target_config) = target.settings.get(key) else { continue };

        for (name, default) in &options {
            let value = &target_config[name];
            if config[name].is_null() && (value == default || *value == top_level[name]) {
                config[name] = value.clone();
                config.sort_all_objects();
            }
        }
    }
}
