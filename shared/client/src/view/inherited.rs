//! Copies the inherited options into the first configuration of a subject or context, which replaces the inherited
//! configuration as a whole.

use super::{ConfigRules, unless_not_found};
use crate::Transport;
use crate::calls::{self, Setting};
use crate::view;
use serde_json::{Map, Value};

/// The options that a subject in any context inherits from the top-level configuration (`/config`), even if it has a
/// configuration of its own that lacks them (rest-api.md §6.10).
pub(crate) const FROM_TOP_LEVEL: [&str; 6] =
    ["normalize", "validateFields", "validateNewSchemas", "validateRules", "compatibilityPolicy", "compatibilityGroup"];

/// Adds to `change`, the body of a request that configures `scope`, the inherited options that would otherwise stop
/// applying. That is needed because the first configuration of a subject or context replaces the inherited one as a
/// whole. An empty `scope` means the top level, `/config`.
///
/// Returns a sentence for the user if inheritance ends, and `None` if the change needs nothing added.
pub async fn carry_inherited<T: Transport>(
    registry: &T,
    scope: &str,
    change: &mut Map<String, Value>,
) -> Result<Option<String>, T::Error> {
    // The top level shows a default for a configuration that it lacks, unless a registrar is asked for the stored one.
    let stored_config_call = calls::setting(Setting::Config, scope).flag("stored", true);
    if scope == ":.__GLOBAL:"
        || unless_not_found(registry, stored_config_call).await?.is_some()
        || inherits_each_option(registry).await?
    {
        return Ok(None);
    }

    let read_top_level = async || registry.call(calls::setting(Setting::Config, "")).await;
    let inherited = match unless_not_found(registry, view::in_force(Setting::Config, scope)).await? {
        Some(inherited) => inherited,
        None => read_top_level().await?,
    };
    let is_subject = !registrar_model::Subject::parse(scope).is_context();
    let needs_top_level = scope.is_empty() || FROM_TOP_LEVEL.iter().any(|&name| !inherited[name].is_null());
    let top_level = if needs_top_level { read_top_level().await? } else { Value::Null };
    if scope.is_empty() && inherited == top_level {
        return Ok(None);
    }

    let mut copied_names = Vec::new();
    for (name, value) in lost_options(&inherited, &top_level, is_subject) {
        if !value.is_null() && !change.contains_key(name) {
            change.insert(name.to_owned(), value.clone());
            copied_names.push(name);
        }
    }
    Ok(Some(end_of_inheritance_note(scope, &copied_names)))
}

/// Returns the name and value of each option that a scope stops inheriting when it gets its own configuration.
fn lost_options<'a>(inherited: &'a Value, top_level: &Value, is_subject: bool) -> Vec<(&'static str, &'a Value)> {
    let mut options = vec![("compatibility", &inherited["compatibilityLevel"])];
    for name in FROM_TOP_LEVEL {
        let is_still_inherited = is_subject && top_level[name] == inherited[name];
        if !is_still_inherited {
            options.push((name, &inherited[name]));
        }
    }
    options.extend(ConfigRules::OPTIONS.map(|name| (name, &inherited[name])));
    options
}

/// Returns a note for the user that a subject or context no longer inherits its configuration, with the names of the
/// options that were copied into its own.
fn end_of_inheritance_note(scope: &str, copied_names: &[&str]) -> String {
    let copies_clause = if copied_names.is_empty() {
        String::new()
    } else {
        format!(", with a copy of the inherited {}", copied_names.join(", "))
    };
    let scope = if scope.is_empty() { "the top level" } else { scope };
    format!(
        "{scope} now has its own configuration{copies_clause}; later changes of the level, metadata and rules above it no longer reach it"
    )
}

/// Asks whether the registry inherits each option of a configuration separately. One that does not say counts as no,
/// and so gets copies of the inherited options, which weaken nothing.
pub async fn inherits_each_option<T: Transport>(registry: &T) -> Result<bool, T::Error> {
    let response = registry.respond(&calls::deployment()).await?;
    Ok(serde_json::from_slice::<Value>(response.body()).is_ok_and(|deployment| deployment["inheritsConfig"] == true))
}
