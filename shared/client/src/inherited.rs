//! The first configuration of a subject or context replaces the inherited one as a whole, so a change must bring that
//! along.

use crate::calls::{self, Setting};
use crate::{Call, Transport};
use http::StatusCode;
use serde_json::{Map, Value};

/// A subject of the default context inherits these from the top level, also if it has a configuration.
pub(crate) const FROM_TOP_LEVEL: [&str; 6] =
    ["normalize", "validateFields", "validateNewSchemas", "validateRules", "compatibilityPolicy", "compatibilityGroup"];
const NEVER_WITH_OWN: [&str; 4] = ["defaultMetadata", "overrideMetadata", "defaultRuleSet", "overrideRuleSet"];

/// Adds to a change the inherited options that it would put out of force. Returns a sentence for the user if
/// inheritance ends. `scope` is empty for the top level.
pub async fn carry_inherited<T: Transport>(
    registry: &T,
    scope: &str,
    change: &mut Map<String, Value>,
) -> Result<Option<String>, T::Error> {
    // The top level shows a default for a configuration that it lacks, unless a registrar is asked for the stored one.
    let own = calls::setting(Setting::Config, scope).flag("stored", true);
    if scope == ":.__GLOBAL:" || find(registry, own).await?.is_some() || inherits_each_option(registry).await? {
        return Ok(None);
    }

    let top = async || registry.call(calls::setting(Setting::Config, "")).await;
    let inherited = match find(registry, calls::setting(Setting::Config, scope).flag("defaultToGlobal", true)).await? {
        Some(inherited) => inherited,
        None => top().await?,
    };
    let is_subject = !registrar_model::Subject::parse(scope).is_context();
    let needs_top = scope.is_empty() || FROM_TOP_LEVEL.iter().any(|&name| !inherited[name].is_null());
    let top = if needs_top { top().await? } else { Value::Null };
    if scope.is_empty() && inherited == top {
        return Ok(None);
    }

    let ending = FROM_TOP_LEVEL.into_iter().filter(|&name| !is_subject || top[name] != inherited[name]);
    let values = ending.chain(NEVER_WITH_OWN).map(|name| (name, &inherited[name]));
    let mut carried = Vec::new();
    for (name, value) in [("compatibility", &inherited["compatibilityLevel"])].into_iter().chain(values) {
        if !value.is_null() && !change.contains_key(name) {
            change.insert(name.to_owned(), value.clone());
            carried.push(name);
        }
    }

    let copies = if carried.is_empty() {
        String::new()
    } else {
        format!(", with a copy of the inherited {}", carried.join(", "))
    };
    let scope = if scope.is_empty() { "the top level" } else { scope };
    Ok(Some(format!(
        "{scope} now has its own configuration{copies}; later changes of the level, metadata and rules above it no longer reach it"
    )))
}

pub(crate) async fn find<T: Transport>(registry: &T, call: Call<Value>) -> Result<Option<Value>, T::Error> {
    let response = registry.respond(&call).await?;
    (response.status() != StatusCode::NOT_FOUND).then(|| registry.read(&call, &response)).transpose()
}

/// A registry that does not say so gets the copies, which weaken nothing.
pub(crate) async fn inherits_each_option<T: Transport>(registry: &T) -> Result<bool, T::Error> {
    let response = registry.respond(&calls::deployment()).await?;
    Ok(serde_json::from_slice::<Value>(response.body()).is_ok_and(|deployment| deployment["inheritsConfig"] == true))
}
