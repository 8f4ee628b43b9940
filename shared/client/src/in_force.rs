//! The value of a setting that a registration meets, and the scope that it comes from (rest-api.md §6.10).

use crate::Transport;
use crate::calls::{self, Setting};
use crate::inherited::{FROM_TOP_LEVEL, find, inherits_each_option};
use registrar_model::{ContextName, Subject};
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// A mode or a configuration as it is in force at a scope.
pub struct SettingInForce {
    /// The members, as in a response.
    pub values: Map<String, Value>,
    /// The scope that sets each member. One without an entry has the server's default.
    pub sources: BTreeMap<String, Subject>,
}

/// Returns the scope and those above it, the nearest first.
pub fn scopes_above(scope: &Subject) -> Vec<Subject> {
    let mut scopes =
        vec![scope.clone(), Subject::new(scope.context().clone(), ""), Subject::new(ContextName::global(), "")];
    scopes.dedup();
    scopes
}

impl SettingInForce {
    /// Takes the response with `defaultToGlobal=true`. Only a registrar tells what is stored at each scope.
    pub async fn trace<T: Transport>(
        registry: &T,
        setting: Setting,
        scope: &Subject,
        mut values: Map<String, Value>,
    ) -> Result<Self, T::Error> {
        let inherits_each = matches!(setting, Setting::Config) && inherits_each_option(registry).await?;
        let mut stored = Vec::new();
        for above in scopes_above(scope) {
            if stored.is_empty() || inherits_each {
                let own = find(registry, calls::setting(setting, &above).flag("stored", true)).await?;
                stored.extend(own.map(|own| (above, own)));
            }
        }

        let mut sources = BTreeMap::new();
        values.retain(|name, value| {
            let source = stored.iter().find(|(_, own)| !own[name].is_null());
            sources.extend(source.map(|(above, _)| (name.clone(), above.clone())));
            if !FROM_TOP_LEVEL.contains(&name.as_str()) {
                return true;
            }

            // The response for a context has these options of the default context, although its subjects do not inherit
            // them.
            match source {
                Some((_, own)) if scope.is_context() => value.clone_from(&own[name]),
                None if scope.is_context() => return false,
                None => _ = sources.insert(name.clone(), Subject::parse("")),
                Some(_) => {}
            }
            true
        });
        Ok(Self { values, sources })
    }
}
