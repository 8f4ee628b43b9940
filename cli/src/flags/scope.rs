//! The flags and the code with which `config` and `mode` show or change the setting of a subject or context, and the
//! parser of compatibility levels.

use super::in_force;
use crate::batch::{BatchFlags, SELECTING_FLAGS, settings};
use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::output::{alert, lines, note, note_warnings};
use crate::review::hints::or_noted;
use crate::review::writing::clear_exposures;
use crate::subjects::encryption::EarlierEncryption;
use crate::subjects::import_switch::EarlierSubjects;
use crate::subjects::level_impact::LevelImpact;
use crate::subjects::producers::EarlierContracts;
use crate::subjects::{ProjectFlags, SubjectArgument, SubjectName, freeze, no_effect, reach};
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use registrar_api::ConfigUpdateRequest;
use registrar_client::calls::{self, Setting};
use registrar_client::coverage::{ContextSetting, MissedScopes, count_subjects};
use registrar_client::{RegistryClient, Transport, view};
use registrar_explain::exposure::by_configuration;
use registrar_explain::judge::Approvals;
use registrar_model::{Level, Subject};
use serde_json::{Map, Value, json};

#[derive(Debug, Args)]
pub(crate) struct ScopeFlags {
    /// A subject, or a context such as :.team: [default: the default context; :.__GLOBAL: is all]
    #[arg(conflicts_with_all = SELECTING_FLAGS)]
    subject: Option<SubjectArgument>,
    /// Remove the setting, so that the inherited one applies
    #[arg(long)]
    reset: bool,
    #[command(flatten)]
    batch: BatchFlags,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl ScopeFlags {
    /// Runs `config` or `mode` for a subject or context. It writes `change`, if there is one, or with `--reset` removes
    /// the setting. Then it prints the setting that is in force. Without an argument, it acts on the context of `--env`
    /// or the URL, or else on the default context.
    pub(crate) async fn change_and_show(
        &self,
        setting: Setting,
        change: Option<Value>,
        force: bool,
        approvals: &Approvals,
    ) -> Result<(), Failure> {
        let client = self.server.open().await?.uncounted().with_reference_cache();
        let change = change.as_ref();
        let is_write = self.reset || change.is_some();
        let subject = if is_write { self.scope_to_write(&client)? } else { self.scope_to_read(&client).await? };
        let scope = Subject::parse(subject.as_ref().map_or("", SubjectName::as_str));

        if let Some(change) = change {
            no_effect::refuse_pattern(&client, &scope.to_string()).await?;
            reach::refuse_on_alias(&client, setting, &scope, change).await?;
        }
        if change.is_some_and(view::is_frozen) {
            no_effect::refuse_freeze_of_nothing(&client, &scope, self.subject.as_ref()).await?;
        }

        // This switch to IMPORT can delete subjects, so list them first, to name the deleted ones afterwards.
        let clears_all_contexts = change.is_some_and(sets_import_mode) && !force && is_default_context(&scope);
        let earlier_subjects = if clears_all_contexts { Some(EarlierSubjects::read(&client).await) } else { None };
        if is_write && setting == Setting::Config {
            let exposures = Box::pin(by_configuration(&client, &scope, change.and_then(Value::as_object))).await?;
            clear_exposures(&exposures, approvals, self.server.output)?;
        }
        if is_write {
            Box::pin(self.apply_change(&client, setting, &scope, change, force)).await?;
        }

        let has_set_value = is_write && !self.reset;
        let in_force = in_force::show(&client, setting, &scope, self.server.output, has_set_value).await?;

        let outcome = SettingOutcome {
            setting,
            scope,
            is_scope_chosen: subject.is_some(),
            change,
            is_reset: self.reset,
            in_force,
        };
        outcome.note_surprises(&client, earlier_subjects).await
    }

    /// Whether the flags select many subjects, in place of naming one scope.
    pub(crate) fn selects_many(&self) -> Result<bool, Failure> {
        self.batch.is_given()
    }

    /// Whether the argument names a subject or context.
    pub(crate) fn has_argument(&self) -> bool {
        self.subject.is_some()
    }

    /// Runs `config` for the selected subjects. It sets `options`, or with `--reset` removes their configurations. Without
    /// `approvals`, it is a dry run.
    pub(crate) async fn configure_many(
        &self,
        options: &Map<String, Value>,
        approvals: Option<&Approvals>,
    ) -> Result<(), Failure> {
        let client = self.open_for_many(!options.is_empty()).await?;
        refuse_unknown(&client, options).await?;
        let subjects = self.batch.select(&client, &self.project).await?;
        let plan = settings::plan_config(&client, &subjects, (!self.reset).then_some(options)).await?;
        match approvals {
            Some(approvals) => plan.run(approvals, self.server.output).await,
            None => plan.show(self.server.output),
        }
    }

    /// Runs `mode` for the selected subjects. It sets `mode`, or with `--reset` removes their own ones.
    pub(crate) async fn set_many_modes(
        &self,
        mode: Option<&str>,
        force: bool,
        approvals: &Approvals,
    ) -> Result<(), Failure> {
        let client = self.open_for_many(mode.is_some()).await?;
        let subjects = self.batch.select(&client, &self.project).await?;
        settings::plan_mode(&client, &subjects, mode, force).await?.run(approvals, self.server.output).await
    }

    async fn open_for_many(&self, sets_something: bool) -> Result<RegistryClient, Failure> {
        if !sets_something && !self.reset {
            return Err(Exit::Usage.because(
                "a selection needs a change; `registrar subjects --details` shows the settings of many subjects",
            ));
        }
        Ok(self.server.open().await?.uncounted().with_reference_cache())
    }

    /// Runs `config --dry-run`: prints what setting `level` would do, with the warnings of the real change.
    pub(crate) async fn predict_level(&self, level: Level) -> Result<(), Failure> {
        let client = self.server.open().await?.uncounted().with_reference_cache();
        let scope = Subject::parse(self.scope_to_write(&client)?.as_ref().map_or("", SubjectName::as_str));
        no_effect::refuse_pattern(&client, &scope.to_string()).await?;
        no_effect::refuse_unknown_context(&client, scope.context()).await?;
        let old_level = view::ScopeConfig::read(&client, &scope.to_string()).await?.checks().level.map(Level::name);
        reach::refuse_on_alias(&client, Setting::Config, &scope, &json!({"compatibility": level.name()})).await?;
        let impact = Box::pin(LevelImpact::find(&client, &scope, level)).await?;

        let name = if scope.is_context() { reach::qualified_name(&scope) } else { scope.to_string() };
        let mut text = vec![format!(
            "nothing is changed; {name} would go from {} to {}",
            old_level.unwrap_or("no level"),
            level.name()
        )];
        if scope.is_context() {
            text.push(format!("that reaches {} that you may read", count_subjects(impact.reached)));
        }
        text.extend(impact.warnings());
        if impact.violating.is_empty() && impact.unchecked.is_empty() {
            text.push("no history would make a harmless change fail".to_owned());
        }
        let answer = json!({
            "scope": name, "oldLevel": old_level, "newLevel": level.name(),
            "subjects": impact.reached, "violating": impact.violating, "unchecked": impact.unchecked,
        });
        self.server.output.show(&answer, &lines(text))?;

        if scope.is_context() {
            let change = json!({"compatibility": level.name()});
            let in_force = &json!({"compatibilityLevel": level.name()});
            let setting =
                ContextSetting { setting: Setting::Config, context: scope.context(), change: Some(&change), in_force };
            reach::warn_of_missed(&setting, &MissedScopes { scopes: impact.missed, ..MissedScopes::default() });
        } else {
            no_effect::note_reach_of_setting(&client, &name).await;
        }
        Ok(())
    }

    /// Returns the subject or context whose setting is to change, or `None` if nothing names one.
    fn scope_to_write(&self, client: &RegistryClient) -> Result<Option<SubjectName>, Failure> {
        let resolver = self.project.resolver(client)?.managing();
        self.subject.as_ref().map_or_else(|| resolver.checked_scope(), |given| resolver.literal(given).map(Some))
    }

    /// Returns the subject or context whose setting is to be shown, or `None` if nothing names one.
    async fn scope_to_read(&self, client: &RegistryClient) -> Result<Option<SubjectName>, Failure> {
        let resolver = self.project.resolver(client)?;
        match &self.subject {
            Some(given) => resolver.subject(given).await.map(Some),
            None => Ok(resolver.scope()),
        }
    }

    /// Writes or resets a mode or configuration. If that can change metadata or rules, it warns of the effects on
    /// producers. It fails if another product stores a read-only mode but ignores it.
    async fn apply_change(
        &self,
        client: &RegistryClient,
        setting: Setting,
        scope: &Subject,
        change: Option<&Value>,
        force: bool,
    ) -> Result<(), Failure> {
        let scope_name = scope.to_string();
        let encryption = if setting == Setting::Config {
            Box::pin(EarlierEncryption::read(client, scope, change)).await
        } else {
            None
        };

        let mut listed_subjects = None;
        if self.reset {
            let dropped =
                if setting == Setting::Config { options_besides_level(client, &scope_name).await } else { Vec::new() };
            client.call(calls::reset(setting, &scope_name).allowing_plain_text(setting == Setting::Config)).await?;
            if !dropped.is_empty() {
                note(&format!(
                    "this has also removed {}; to remove only the level, use --set compatibility=null",
                    dropped.join(", ")
                ));
            }
        } else if let Some(change) = change {
            let contracts = EarlierContracts::read(client, scope, change).await;
            write(client, setting, &scope_name, change.clone(), force).await?;
            if let Some(contracts) = contracts {
                contracts.report(client).await;
                listed_subjects = Some(contracts.listed);
            }
        }
        if let Some(encryption) = encryption {
            Box::pin(encryption.report(client, scope, listed_subjects)).await;
        }

        if let Some(level) = change.and_then(|change| Level::parse(&change["compatibility"].as_str()?.to_uppercase())) {
            Box::pin(warn_of_violated_level(client, scope, level)).await;
        }

        // Another product may store a read-only mode and ignore it. A registrar follows every mode that it accepts.
        if change.is_some_and(view::is_frozen) && in_force::is_registrar(client).await != Ok(true) {
            freeze::confirm(client, scope).await?;
        }
        Ok(())
    }
}

/// What a run of `config` or `mode` has done.
struct SettingOutcome<'a> {
    setting: Setting,
    scope: Subject,
    /// Whether an argument, `--env` or the URL has named the scope.
    is_scope_chosen: bool,
    change: Option<&'a Value>,
    is_reset: bool,
    /// The mode or configuration that applies to the subject or context after the command, including inherited values.
    in_force: Value,
}

impl SettingOutcome<'_> {
    fn is_write(&self) -> bool {
        self.is_reset || self.change.is_some()
    }

    /// Warns if the command has probably not done what was meant. `earlier_subjects` are the subjects that existed
    /// before a change that can delete them. Fails if a freeze leaves subjects writable.
    async fn note_surprises(
        &self,
        client: &RegistryClient,
        earlier_subjects: Option<EarlierSubjects>,
    ) -> Result<(), Failure> {
        let Self { setting, change, .. } = *self;
        let scope = &self.scope;
        let is_freeze = change.is_some_and(view::is_frozen);
        if self.is_write() && scope.is_context() {
            let context_setting =
                ContextSetting { setting, context: scope.context(), change, in_force: &self.in_force };
            if reach::note_missed(client, &context_setting).await && is_freeze {
                return Err("the mode is stored, but the freeze is not complete".into());
            }
        }

        // Of the remaining warnings, only the first that applies is printed.
        if let Some(earlier_subjects) = earlier_subjects
            && earlier_subjects.note_deleted(client).await
        {
            return Ok(());
        }
        if !note_misread_subject(scope, self.is_write()) && self.may_be_wrong_scope() {
            no_effect::note_reach_of_setting(client, &scope.to_string()).await;
        }
        Ok(())
    }

    /// Whether to look for signs that the user has meant another scope, such as a subject that does not exist.
    fn may_be_wrong_scope(&self) -> bool {
        if view::alias_in(&self.in_force, &self.scope).is_some() {
            return false;
        }
        if is_default_context(&self.scope) {
            return self.is_write() && !self.is_scope_chosen;
        }
        let prepares_import = self.change.is_some_and(sets_import_mode);
        !self.is_reset && !prepares_import
    }
}

/// Returns the names of the options that a scope sets itself besides its level, if it has a level.
async fn options_besides_level(client: &RegistryClient, scope: &str) -> Vec<String> {
    let mut own = or_noted("which options are removed", settings::own_options(client, scope).await);
    if own.remove("compatibilityLevel").is_none() {
        return Vec::new();
    }
    own.into_iter().map(|(name, _)| name).collect()
}

/// Warns of the subjects whose history violates the level that `scope` has just been given.
async fn warn_of_violated_level(client: &RegistryClient, scope: &Subject, level: Level) {
    // No subject of a context can violate such a level, so they need not be listed.
    if scope.is_context() && !level.is_transitive() {
        return;
    }
    let warnings = LevelImpact::find(client, scope, level).await.map(|impact| impact.warnings());
    for warning in or_noted("whether the latest version meets the level", warnings) {
        note(&format!("warning: {warning}"));
    }
}

fn sets_import_mode(change: &Value) -> bool {
    change["mode"] == "IMPORT"
}

fn is_default_context(scope: &Subject) -> bool {
    scope.to_string().is_empty()
}

async fn write(
    client: &RegistryClient,
    setting: Setting,
    scope: &str,
    change: Value,
    force: bool,
) -> Result<(), Failure> {
    let call =
        calls::set(setting, scope, change.clone()).flag("force", force).allowing_plain_text(setting == Setting::Config);
    let send = async {
        let response = client.respond(&call).await?;
        client.read(&call, &response).map(|_| response)
    };

    let response = if let (Setting::Config, Some(members)) = (setting, change.as_object()) {
        refuse_unknown(client, members).await?;
        let (response, copied) =
            Box::pin(registrar_client::keeping_other_options(client, scope, members, send)).await?;
        if let Some(copied) = copied {
            note(&copied);
        }
        response
    } else {
        send.await?
    };
    refuse_ignored(Some(&change), response.body())?;
    note_warnings(response.headers());
    Ok(())
}

/// Refuses a configuration change with an unknown option before it is sent, since the registry would skip that option
/// and still store the others. It applies only to a registrar, because another product may have more options.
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

/// Warns if the subject's name was probably meant as a value or a verb, as in `registrar config FULL`. Returns whether
/// it has warned.
fn note_misread_subject(scope: &Subject, is_write: bool) -> bool {
    let name = scope.name();
    if !is_write && let Some(flag) = missing_flag(name) {
        let context =
            if scope.context().is_default() { String::new() } else { format!(" {}", scope.context().qualified()) };
        alert(&format!(
            "nothing is changed: {name} is read as the name of a subject; to set it, run `registrar {flag} {name}{context}`"
        ));
        return true;
    }
    if matches!(name, "set" | "get") {
        note(&format!("{name} is read as the name of a subject; for the whole context, leave that word out"));
        return true;
    }
    false
}

/// Returns `config --level` if `word` names a compatibility level, and `mode --set` if it names a mode, in upper or
/// lower case.
fn missing_flag(word: &str) -> Option<&'static str> {
    let word = word.to_uppercase();
    if Level::parse(&word).is_some() {
        return Some("config --level");
    }
    (registrar_model::Mode::parse(&word).is_some() || word == "READONLY_OVERRIDE").then_some("mode --set")
}

/// Fails if the registry has ignored a configuration option that was sent. A registry skips the options that it does
/// not know, and repeats the others in its response. The level and the mode are not checked, nor is an empty value,
/// which removes its option.
fn refuse_ignored(sent: Option<&Value>, response: &[u8]) -> Result<(), Failure> {
    let (Some(Value::Object(sent)), Ok(Value::Object(repeated))) = (sent, serde_json::from_slice(response)) else {
        return Ok(());
    };
    let is_ignored = |&(name, value): &(&String, &Value)| {
        let is_repeated_if_known = !matches!(name.as_str(), "compatibility" | "mode" | view::NOT_INHERITED);
        is_repeated_if_known && !value.is_null() && value.as_str() != Some("") && !repeated.contains_key(name)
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
