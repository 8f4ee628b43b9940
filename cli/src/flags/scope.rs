//! What `config`, `mode` and `check` share: the scope of a setting, and the setting that holds there.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::output::{alert, facts, note};
use crate::subjects::{Intent, ProjectFlags, SubjectArgument, SubjectName, no_effect};
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use http::header::WARNING;
use registrar_client::calls::{self, Setting};
use registrar_client::{RegistryClient, Transport};
use registrar_model::{Level, Subject};
use serde_json::Value;

#[derive(Debug, Args)]
pub(crate) struct ScopeFlags {
    /// A subject, or a context such as :.team: [default: the default context; :.__GLOBAL: is all]
    subject: Option<SubjectArgument>,
    /// Remove the setting, so that the inherited one applies
    #[arg(long)]
    reset: bool,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl ScopeFlags {
    pub(crate) async fn change_and_show(
        &self,
        setting: Setting,
        change: Option<Value>,
        force: bool,
    ) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let changes = self.reset || change.is_some();
        let intent = if changes { Intent::Change } else { Intent::Read };
        let subject = self.project.resolver(&client)?.subject_or_scope(self.subject.as_ref(), intent).await?;
        let subject = subject.as_ref();
        let scope = subject.map(ToString::to_string).unwrap_or_default();
        let parsed = Subject::parse(&scope);
        let name = parsed.name();
        let meant = if changes { None } else { missing_flag(name) };
        let sets_alias = change.as_ref().is_some_and(|change| change["alias"].is_string());
        let prepares_import = change.as_ref().is_some_and(|change| change["mode"] == "IMPORT");

        if self.reset {
            client.call(calls::reset(setting, &scope)).await?;
        } else if let Some(mut change) = change {
            let asked = change.clone();
            let carried = match (setting, change.as_object_mut()) {
                (Setting::Config, Some(members)) => registrar_client::carry_inherited(&client, &scope, members).await?,
                _ => None,
            };
            let call = calls::set(setting, &scope, change).flag("force", force);
            let response = client.respond(&call).await?;
            client.read(&call, &response)?;
            if let Some(carried) = carried {
                note(&carried);
            }
            refuse_ignored(Some(&asked), response.body())?;
            for warning in response.headers().get_all(WARNING).iter().filter_map(|value| value.to_str().ok()) {
                note(&format!("warning: {}", warning.split('"').nth(1).unwrap_or(warning)));
            }
        }
        let answer = in_effect(&client, setting, subject).await?;
        let names = answer.as_object().ok_or("the response is not an object; check the URL")?.keys();
        self.server.output.show(&answer, &facts(&answer, names.map(String::as_str)))?;
        if let Some(flag) = meant {
            let context = if parsed.context().is_default() {
                String::new()
            } else {
                format!(" {}", parsed.context().qualified())
            };
            alert(&format!(
                "nothing is changed: {name} is read as the name of a subject; to set it, run `registrar {flag} {name}{context}`"
            ));
        } else if matches!(name, "set" | "get") {
            note(&format!("{name} is read as the name of a subject; for the whole context, leave that word out"));
        } else if let Some(target) = answer["alias"].as_str().filter(|alias| !alias.is_empty()) {
            if changes && !sets_alias {
                note(&format!("{scope} is an alias, so only the configuration of {target} counts"));
            }
        } else if scope.is_empty() || !(self.reset || prepares_import) {
            no_effect::note_reach_of_setting(&client, &scope).await;
        }
        Ok(())
    }
}

/// The command and flag that take this word as their value.
fn missing_flag(word: &str) -> Option<&'static str> {
    let word = word.to_uppercase();
    if Level::parse(&word).is_some() {
        return Some("config --level");
    }
    (registrar_model::Mode::parse(&word).is_some() || word == "READONLY_OVERRIDE").then_some("mode --set")
}

/// A registry skips the options that it does not know, and repeats the others in its response. An empty value removes an option.
fn refuse_ignored(sent: Option<&Value>, response: &[u8]) -> Result<(), Failure> {
    let (Some(Value::Object(sent)), Ok(Value::Object(repeated))) = (sent, serde_json::from_slice(response)) else {
        return Ok(());
    };
    let is_ignored = |&(name, value): &(&String, &Value)| {
        !matches!(name.as_str(), "compatibility" | "mode") && value.as_str() != Some("") && !repeated.contains_key(name)
    };
    let ignored: Vec<_> = sent.iter().filter(is_ignored).map(|(name, _)| name.as_str()).collect();
    if ignored.is_empty() {
        return Ok(());
    }
    let others = if ignored.len() < sent.len() { "; the other options are set" } else { "" };
    Err(Exit::Usage.because(format!("the registry has ignored {}, so check the spelling{others}", ignored.join(", "))))
}

/// Reads the setting that holds for a subject. Older registries ignore `defaultToGlobal`.
async fn in_effect(client: &RegistryClient, setting: Setting, subject: Option<&SubjectName>) -> Result<Value, Failure> {
    if let Some(subject) = subject {
        match client.call(calls::setting(setting, subject).flag("defaultToGlobal", true)).await {
            Err(failure) if failure.exit == Exit::NotFound => {}
            response => return response,
        }
    }
    client.call(calls::setting(setting, "")).await
}

pub(crate) fn level_parser() -> impl TypedValueParser<Value = Level> {
    PossibleValuesParser::new(Level::ALL.iter().map(|level| level.name()))
        .try_map(|name| Level::parse(&name.to_uppercase()).ok_or("not a level"))
}
