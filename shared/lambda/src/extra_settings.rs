//! Several settings in one variable, as in `REGISTRAR_SETTINGS=REGISTRAR_OUTAGE_SECONDS=0;REGISTRAR_GZIP=false`.
//!
//! A template cannot make variables from a parameter, so this is how a stack passes the settings that have no parameter.

use registrar_settings::{SettingInfo, declared, nearest};
use std::collections::BTreeSet;

const VARIABLE: &str = declared::REGISTRAR_SETTINGS.name();

fn entries(text: &str) -> impl Iterator<Item = &str> {
    text.split(';').map(str::trim).filter(|entry| !entry.is_empty())
}

/// Returns the value that the list gives a setting, unless it is empty.
pub(crate) fn get(name: &str, environment: impl Fn(&str) -> Option<String>) -> Option<String> {
    let text = environment(VARIABLE)?;
    let value = entries(&text).find_map(|entry| entry.strip_prefix(name)?.strip_prefix('='))?;
    (!value.is_empty()).then(|| value.to_owned())
}

/// Refuses an entry that cannot take effect, but only warns of an unknown name, as for a variable. No message has a
/// value, since that may be a secret.
pub(crate) fn validate(environment: impl Fn(&str) -> Option<String>) -> Result<(), String> {
    let text = environment(VARIABLE).unwrap_or_default();
    let mut names = BTreeSet::new();
    for (index, entry) in entries(&text).enumerate() {
        let Some((name, _)) = entry.split_once('=') else {
            return Err(format!("{VARIABLE}: entry {} is not NAME=VALUE", index + 1));
        };
        let Some(setting) = declared::by_name(name) else {
            let hint = nearest(name, SettingInfo::is_for_functions)
                .map(|about| format!("; the nearest one is {}", about.name));
            tracing::warn!("{VARIABLE}: {name} is not a setting and is ignored{}", hint.unwrap_or_default());
            continue;
        };
        if !setting.about().is_for_functions() {
            return Err(format!("{VARIABLE}: {name} is not a setting of a function"));
        }
        if environment(name).is_some() {
            return Err(format!("{VARIABLE}: {name} is also set as a variable; use the stack's parameter for it"));
        }
        if !names.insert(name) {
            return Err(format!("{VARIABLE}: {name} is set twice"));
        }
    }
    Ok(())
}
