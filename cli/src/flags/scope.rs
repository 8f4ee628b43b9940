//! What `config`, `mode` and `check` share: the scope of a setting, and the setting that holds there.

use super::in_force;
use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::output::{alert, note, note_warnings};
use crate::subjects::import_switch::EarlierSubjects;
use crate::subjects::producers::{EarlierContracts, EarlierEncryption};
use crate::subjects::reach::ContextSetting;
use crate::subjects::{Intent, ProjectFlags, SubjectArgument, SubjectName, freeze, no_effect, reach};
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use registrar_api::ConfigUpdateRequest;
use registrar_client::calls::{self, Setting};
use registrar_client::{RegistryClient, Transport};
use registrar_model::{Level, Subject};
use serde_json::{Map, Value, json};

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
        let client = self.server.open().await?.uncounted();
        let changes = self.reset || change.is_some();
        let intent = if changes { Intent::Change } else { Intent::Read };
        let subject = self.project.resolver(&client)?.subject_or_scope(self.subject.as_ref(), intent).await?;

        let parsed = Subject::parse(subject.as_ref().map_or("", SubjectName::as_str));
        let scope = parsed.to_string();
        let name = parsed.name();
        let intended_flag = if changes { None } else { missing_flag(name) };
        let sets_alias = change.as_ref().is_some_and(|change| change["alias"].is_string());
        let prepares_import = change.as_ref().is_some_and(|change| change["mode"] == "IMPORT");

        let clears_all_contexts = prepares_import && !force && scope.is_empty();
        let earlier_subjects = if clears_all_contexts { Some(EarlierSubjects::read(&client).await) } else { None };
        let encryption = if changes && setting == Setting::Config {
            Box::pin(EarlierEncryption::read(&client, &parsed, change.as_ref())).await
        } else {
            None
        };
        if self.reset {
            client.call(calls::reset(setting, &scope)).await?;
        } else if let Some(change) = change.clone() {
            let contracts = EarlierContracts::read(&client, &parsed, &change).await;
            write(&client, setting, &scope, change, force).await?;
            if let Some(contracts) = contracts {
                contracts.report(&client).await;
            }
        }
        if let Some(encryption) = encryption {
            Box::pin(encryption.report(&client, &parsed)).await;
        }

        // A registrar follows every mode that it accepts.
        if change.as_ref().is_some_and(freeze::is_frozen) && in_force::is_registrar(&client).await != Ok(true) {
            freeze::confirm(&client, &parsed).await?;
        }

        let answer = in_force::show(&client, setting, &parsed, self.server.output, changes && !self.reset).await?;
        if changes && parsed.is_context() {
            let context = parsed.context();
            ContextSetting { client: &client, setting, context, change: change.as_ref(), in_force: &answer }
                .note_missed()
                .await;
        } else if change.is_some() && !sets_alias && reach::note_if_alias(&client, setting, &parsed).await {
            return Ok(());
        }

        if let Some(earlier) = earlier_subjects
            && earlier.note_deleted(&client).await
        {
            return Ok(());
        }

        let may_miss = if scope.is_empty() { changes && subject.is_none() } else { !(self.reset || prepares_import) };
        if let Some(flag) = intended_flag {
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
        } else if may_miss && answer["alias"].as_str().is_none_or(str::is_empty) {
            no_effect::note_reach_of_setting(&client, &scope).await;
        }
        Ok(())
    }
}

async fn write(
    client: &RegistryClient,
    setting: Setting,
    scope: &str,
    mut change: Value,
    force: bool,
) -> Result<(), Failure> {
    let asked = change.clone();
    let mut carried = None;
    if let (Setting::Config, Some(members)) = (setting, change.as_object_mut()) {
        refuse_unknown(client, members).await?;
        carried = registrar_client::carry_inherited(client, scope, members).await?;
    }

    let call = calls::set(setting, scope, change).flag("force", force);
    let response = client.respond(&call).await?;
    client.read(&call, &response)?;
    if let Some(carried) = carried {
        note(&carried);
    }
    refuse_ignored(Some(&asked), response.body())?;
    note_warnings(response.headers());
    Ok(())
}

/// A registry would skip an unknown option, and still store the others. Another product may have more options than
/// these.
async fn refuse_unknown(client: &RegistryClient, members: &Map<String, Value>) -> Result<(), Failure> {
    // No option is a number, so only an unknown one can be read with that value.
    let is_unknown = |name: &&str| serde_json::from_value::<ConfigUpdateRequest<'_>>(json!({*name: 0})).is_ok();
    let unknown: Vec<_> = members.keys().map(String::as_str).filter(is_unknown).collect();
    if unknown.is_empty() || !in_force::is_registrar(client).await? {
        return Ok(());
    }
    Err(Exit::Usage.because(format!(
        "nothing is changed, because the registry has no option {}; check the spelling, or put a property of your own into defaultMetadata",
        unknown.join(", ")
    )))
}

/// The command and flag that take this word as their value.
fn missing_flag(word: &str) -> Option<&'static str> {
    let word = word.to_uppercase();
    if Level::parse(&word).is_some() {
        return Some("config --level");
    }
    (registrar_model::Mode::parse(&word).is_some() || word == "READONLY_OVERRIDE").then_some("mode --set")
}

/// A registry skips the options that it does not know, and repeats the others in its response. An empty value removes
/// an option.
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

pub(crate) fn level_parser() -> impl TypedValueParser<Value = Level> {
    PossibleValuesParser::new(Level::ALL.iter().map(|level| level.name()))
        .try_map(|name| Level::parse(&name.to_uppercase()).ok_or("not a level"))
}
