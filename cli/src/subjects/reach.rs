//! The scopes that a mode or a configuration misses.

use super::freeze::is_frozen;
use crate::output::note;
use registrar_client::calls::{self, Setting};
use registrar_client::coverage::SettingCoverage;
use registrar_client::{Error, ErrorKind, RegistryClient, Silent, Transport, Workers};
use registrar_model::{ContextName, Subject};
use registrar_text::name_some;
use serde_json::Value;

const LEVEL: &str = "compatibilityLevel";

/// Returns the name of a scope that means the same in any project and behind any URL.
pub(crate) fn qualified_name(scope: &Subject) -> String {
    format!(":{}:{}", scope.context().as_str(), scope.name())
}

/// Whether an error means that the setting or the route does not exist. Registries say this with several codes, and
/// some with none.
pub(super) fn is_absent(error: &Error) -> bool {
    error.is_not_found() || matches!(error.kind, ErrorKind::UnknownRoute(_))
}

/// Reads the setting that applies to a scope, which may be inherited. Returns `None` if the registry has no answer for
/// this scope, as with older ones that ignore `defaultToGlobal`.
pub(super) async fn read_in_force(
    client: &RegistryClient,
    setting: Setting,
    scope: &Subject,
) -> Result<Option<Value>, Error> {
    match client.typed().call(calls::setting(setting, scope).flag("defaultToGlobal", true)).await {
        Err(error) if is_absent(&error) => Ok(None),
        response => response.map(Some),
    }
}

/// Returns the default context and all others as scopes, or `None` if the registry does not know contexts.
pub(super) async fn list_contexts(client: &RegistryClient) -> Result<Option<Vec<Subject>>, Error> {
    let names = match client.typed().call(calls::contexts()).await {
        Err(error) if is_absent(&error) => return Ok(None),
        names => names?,
    };

    let mut scopes = vec![Subject::parse("")];
    for context in names.iter().filter_map(|name| ContextName::parse_lenient(name)) {
        if !context.is_default() && !context.is_global() {
            scopes.push(Subject::new(context, ""));
        }
    }
    Ok(Some(scopes))
}

/// Warns that a setting has no effect if its subject is an alias. Returns whether the subject is an alias.
pub(crate) async fn note_if_alias(client: &RegistryClient, setting: Setting, subject: &Subject) -> bool {
    let config = match client.typed().call(calls::setting(Setting::Config, subject)).await {
        Ok(config) => config,
        Err(error) if is_absent(&error) => return false,
        Err(why) => {
            note(&format!("it is unknown whether {subject} is an alias: {why}"));
            return false;
        }
    };

    let Some(alias) = config["alias"].as_str().filter(|alias| !alias.is_empty()) else { return false };
    let target = subject.alias_target(alias);
    if target == *subject {
        return false;
    }

    note(&format!(
        "warning: this has no effect: {subject} is an alias, so only the {} of {target} counts",
        noun(setting)
    ));
    true
}

fn noun(setting: Setting) -> &'static str {
    match setting {
        Setting::Config => "configuration",
        Setting::Mode => "mode",
    }
}

/// After `apply` has configured a context, names the scopes within it that keep a configuration of their own.
pub(crate) async fn note_missed_by_applied(client: &RegistryClient, scope: &Subject, config: &Value) {
    if !scope.is_context() {
        return;
    }
    let context = match client.url_context() {
        Some(url_context) if scope.context().is_default() => url_context,
        _ => scope.context().clone(),
    };
    let setting =
        ContextSetting { client, setting: Setting::Config, context: &context, change: Some(config), in_force: config };
    setting.note_missed().await;
}

/// A setting that a context, or `.__GLOBAL`, has just got.
pub(crate) struct ContextSetting<'a> {
    pub(crate) client: &'a RegistryClient,
    pub(crate) setting: Setting,
    pub(crate) context: &'a ContextName,
    /// The members that were sent; `None` after a reset.
    pub(crate) change: Option<&'a Value>,
    /// What is in force at the context now.
    pub(crate) in_force: &'a Value,
}

/// The scopes whose own setting overrides that of their context.
struct MissedScopes {
    scopes: Vec<Subject>,
    /// The reason why the list of scopes may be incomplete, if it may be.
    unknown: Option<String>,
}

impl ContextSetting<'_> {
    /// Names the scopes within the context in which the setting is not in force.
    pub(crate) async fn note_missed(&self) {
        // From here on, each scope is named in full.
        self.client.keep_to_default_context();
        let missed = self.find_missed().await;
        let missed = missed.unwrap_or_else(|why| MissedScopes { scopes: Vec::new(), unknown: Some(why.message) });

        if !missed.scopes.is_empty() {
            note(&format!("warning: {}", self.describe(&missed.scopes).await));
        }
        if let Some(why) = missed.unknown {
            let noun = noun(self.setting);
            note(&format!("scopes with their own {noun} stay as they are, and it is unknown which have one: {why}"));
        }
    }

    /// Returns the members that have changed, as a response names them.
    fn changed_members(&self) -> Vec<&str> {
        match (self.setting, self.change.and_then(Value::as_object)) {
            (Setting::Mode, _) => vec!["mode"],
            (Setting::Config, None) => vec![LEVEL],
            (Setting::Config, Some(sent)) => {
                sent.keys().map(|name| if name == "compatibility" { LEVEL } else { name.as_str() }).collect()
            }
        }
    }

    /// Finds the scopes whose own setting overrides this one, if possible from the registry's inventory of settings.
    async fn find_missed(&self) -> Result<MissedScopes, Error> {
        let coverage = match SettingCoverage::read(&self.client.typed(), self.context, usize::MAX).await {
            Ok(coverage) => coverage,
            Err(why) if why.kind == ErrorKind::NeedsRegistrar => {
                return self.find_missed_contexts("only a registrar lists them").await;
            }
            Err(why) => return self.find_missed_contexts(&why.message).await,
        };

        let scopes = match &coverage.uncompared {
            None => coverage.missed(&self.changed_members()),
            // Only a freeze is worth a request for each scope.
            Some(scopes) if is_frozen(self.in_force) => {
                self.find_differing_scopes(scopes.iter().cloned().collect()).await?
            }
            Some(_) => return self.find_missed_contexts("the server is an older release").await,
        };
        Ok(MissedScopes { scopes, unknown: coverage.has_hidden.then(|| "you may not read all of them".to_owned()) })
    }

    /// The fallback for a registry without an inventory. For a global setting it asks each context, since there are
    /// few. The subjects stay unknown, for the reason `why`.
    async fn find_missed_contexts(&self, why: &str) -> Result<MissedScopes, Error> {
        let mut missed = MissedScopes { scopes: Vec::new(), unknown: Some(why.to_owned()) };
        if self.context.is_global() {
            let contexts = list_contexts(self.client).await?.unwrap_or_else(|| vec![Subject::parse("")]);
            missed.scopes = self.find_differing_scopes(contexts).await?;
        }
        Ok(missed)
    }

    /// Reads the setting in force in each scope, and returns the scopes in which it differs from this one, sorted. Two
    /// read-only modes count as equal.
    async fn find_differing_scopes(&self, scopes: Vec<Subject>) -> Result<Vec<Subject>, Error> {
        let differs = |scope_setting: Value| {
            let are_both_frozen = is_frozen(&scope_setting) && is_frozen(self.in_force);
            !are_both_frozen
                && self.changed_members().iter().any(|member| scope_setting[member] != self.in_force[member])
        };
        let scope_if_differing = async |scope: Subject| {
            let scope_setting = read_in_force(self.client, self.setting, &scope).await?;
            Ok(scope_setting.is_some_and(differs).then_some(scope))
        };

        let results =
            Workers { count: Workers::USUAL, reporter: &Silent }.each("settings", scopes, scope_if_differing).await?;
        let mut missed: Vec<_> = results.into_iter().flatten().collect();
        missed.sort();
        Ok(missed)
    }

    async fn describe(&self, scopes: &[Subject]) -> String {
        let mut names: Vec<_> = scopes.iter().map(qualified_name).collect();
        if is_frozen(self.in_force) {
            names.sort();
            let names = names.join(", ");
            return format!(
                "these stay writable by their own mode, which `registrar mode NAME --reset` removes: {names}"
            );
        }

        let count = match names.len() {
            1 => "1 scope with its".to_owned(),
            count => format!("{count} scopes with their"),
        };
        format!(
            "the setting of {} misses {count} own {}: {}; {}set it there too",
            qualified_name(&Subject::new(self.context.clone(), "")),
            noun(self.setting),
            name_some(&names),
            self.default_context_clause(scopes).await.unwrap_or_default()
        )
    }

    /// Returns a clause with the level that the default context keeps, if the new level misses it. The name `:.:` is
    /// easily overlooked in a list, although most subjects are usually there.
    async fn default_context_clause(&self, missed: &[Subject]) -> Option<String> {
        let default = Subject::parse("");
        if !missed.contains(&default) || !self.changed_members().contains(&LEVEL) {
            return None;
        }
        let default_config = read_in_force(self.client, Setting::Config, &default).await.ok()??;
        Some(format!("the default context keeps the level {}; ", default_config[LEVEL].as_str()?))
    }
}
