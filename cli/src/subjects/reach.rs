//! The scopes that a mode or a configuration misses.

use super::freeze::is_frozen;
use crate::output::note;
use registrar_client::calls::{self, Setting};
use registrar_client::coverage::SettingCoverage;
use registrar_client::{Error, ErrorKind, RegistryClient, Silent, Transport, Workers};
use registrar_model::{ContextName, Subject};
use registrar_sources::name_some;
use serde_json::Value;

const LEVEL: &str = "compatibilityLevel";

/// Returns the name of a scope that means the same in any project and behind any URL.
pub(crate) fn qualified_name(scope: &Subject) -> String {
    format!(":{}:{}", scope.context().as_str(), scope.name())
}

/// Registries say this with several codes, and some with none.
pub(super) fn is_absent(error: &Error) -> bool {
    error.is_not_found() || matches!(error.kind, ErrorKind::UnknownRoute(_))
}

/// Returns `None` if the registry has no answer for this scope, as older ones that ignore `defaultToGlobal`.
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
    let contexts = names.iter().filter_map(|name| ContextName::parse_lenient(name));
    let others = contexts.filter(|context| !context.is_default() && !context.is_global());
    let mut scopes = vec![Subject::parse("")];
    scopes.extend(others.map(|context| Subject::new(context, "")));
    Ok(Some(scopes))
}

/// Says that a setting of an alias has no effect, and returns whether the subject is one.
pub(crate) async fn note_if_alias(client: &RegistryClient, setting: Setting, subject: &Subject) -> bool {
    let config = match client.typed().call(calls::setting(Setting::Config, subject)).await {
        Ok(config) => config,
        Err(error) if is_absent(&error) => return false,
        Err(why) => {
            note(&format!("it is unknown whether {subject} is an alias: {why}"));
            return false;
        }
    };
    let alias = config["alias"].as_str().filter(|alias| !alias.is_empty());
    let Some(target) = alias.map(|alias| subject.alias_target(alias)).filter(|target| target != subject) else {
        return false;
    };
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

/// Names what a configuration of `apply` misses, if it is that of a context.
pub(crate) async fn note_missed_by_applied(client: &RegistryClient, scope: &Subject, config: &Value) {
    if !scope.is_context() {
        return;
    }
    let context = match client.url_context() {
        Some(of_url) if scope.context().is_default() => of_url,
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

struct MissedScopes {
    scopes: Vec<Subject>,
    /// Why there may be more.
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
    fn members(&self) -> Vec<&str> {
        match (self.setting, self.change.and_then(Value::as_object)) {
            (Setting::Mode, _) => vec!["mode"],
            (Setting::Config, None) => vec![LEVEL],
            (Setting::Config, Some(sent)) => {
                sent.keys().map(|name| if name == "compatibility" { LEVEL } else { name.as_str() }).collect()
            }
        }
    }

    async fn find_missed(&self) -> Result<MissedScopes, Error> {
        let coverage = match SettingCoverage::read(&self.client.typed(), self.context, usize::MAX).await {
            Ok(coverage) => coverage,
            Err(why) if why.kind == ErrorKind::NeedsRegistrar => {
                return self.ask_contexts("only a registrar lists them").await;
            }
            Err(why) => return self.ask_contexts(&why.message).await,
        };

        let scopes = match &coverage.uncompared {
            None => coverage.missed(&self.members()),
            // Only a freeze is worth a request for each scope.
            Some(scopes) if is_frozen(self.in_force) => self.ask_each(scopes.iter().cloned().collect()).await?,
            Some(_) => return self.ask_contexts("the server is an older release").await,
        };
        Ok(MissedScopes { scopes, unknown: coverage.has_hidden.then(|| "you may not read all of them".to_owned()) })
    }

    /// Without an inventory, the contexts are still few enough to ask.
    async fn ask_contexts(&self, why: &str) -> Result<MissedScopes, Error> {
        let mut missed = MissedScopes { scopes: Vec::new(), unknown: Some(why.to_owned()) };
        if self.context.is_global() {
            let contexts = list_contexts(self.client).await?.unwrap_or_else(|| vec![Subject::parse("")]);
            missed.scopes = self.ask_each(contexts).await?;
        }
        Ok(missed)
    }

    async fn ask_each(&self, scopes: Vec<Subject>) -> Result<Vec<Subject>, Error> {
        let differs = |own: Value| {
            let are_both_frozen = is_frozen(&own) && is_frozen(self.in_force);
            !are_both_frozen && self.members().iter().any(|member| own[member] != self.in_force[member])
        };
        let if_missed = async |scope: Subject| {
            let own = read_in_force(self.client, self.setting, &scope).await?;
            Ok(own.is_some_and(differs).then_some(scope))
        };

        let found = Workers { count: Workers::USUAL, reporter: &Silent }.each("settings", scopes, if_missed).await?;
        let mut missed: Vec<_> = found.into_iter().flatten().collect();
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

    /// The name `:.:` is easily overlooked in a list, although most subjects are usually there.
    async fn default_context_clause(&self, missed: &[Subject]) -> Option<String> {
        let default = Subject::parse("");
        if !missed.contains(&default) || !self.members().contains(&LEVEL) {
            return None;
        }
        let own = read_in_force(self.client, Setting::Config, &default).await.ok()??;
        Some(format!("the default context keeps the level {}; ", own[LEVEL].as_str()?))
    }
}
