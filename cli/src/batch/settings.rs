//! Plans the change of the configuration or the mode of many subjects.

use super::Plan;
use super::step::{Outcome, Step, steps_for};
use crate::failure::{Exit, Failure};
use crate::output::plain;
use registrar_access::Action;
use registrar_browse::Details;
use registrar_client::calls::{self, Setting};
use registrar_client::view::{Absence, ConfigRules};
use registrar_client::{RegistryClient, Transport};
use registrar_explain::exposure::by_configuration;
use registrar_model::{Level, Subject};
use registrar_schema_files::review::{StoredSubject, violation_warning};
use serde_json::{Map, Value, json};

type Options = Map<String, Value>;

const FREEZE_CAVEAT: &str = "this does not stop new subjects that match; to stop them, freeze their whole context, or \
                             forbid registerSchema for such names in a custom policy";

/// Plans to set the options in `change` for each subject, or with `None` to remove its configuration.
pub(crate) async fn plan_config<'a>(
    client: &'a RegistryClient,
    subjects: &[Details],
    change: Option<&Options>,
) -> Result<Plan<'a>, Failure> {
    let is_alias = |(name, value): (&String, &Value)| name.starts_with("alias") && !value.is_null() && value != "";
    if change.into_iter().flatten().any(is_alias) {
        return Err(Exit::Usage.because("an alias is set for one subject at a time, so name the subject"));
    }
    let step_of = async |details: &Details| Box::pin(config_step(client, details, change)).await;
    let steps = steps_for(client, subjects, &[Action::UpdateConfig], step_of).await?;
    Ok(Plan::new(client, format!("config {}", json!(change)), steps))
}

/// Reads the options that a subject or context sets itself.
pub(crate) async fn own_options(client: &RegistryClient, scope: &str) -> Result<Options, Failure> {
    match client.call(calls::setting(Setting::Config, scope).flag("stored", true)).await {
        Err(failure) if Absence::is_missing(&failure) => Ok(Options::new()),
        stored => Ok(stored?.as_object().cloned().unwrap_or_default()),
    }
}

async fn config_step(client: &RegistryClient, details: &Details, change: Option<&Options>) -> Result<Step, Failure> {
    let subject = &*details.subject;
    let own = own_options(client, subject).await?;
    let step = match change {
        None if own.is_empty() => return Ok(Step::new(details, Outcome::Done)),
        None => {
            let dropped: Vec<_> = own.iter().map(|(name, value)| format!("{name} {}", brief(value))).collect();
            let call = calls::reset(Setting::Config, subject).allowing_plain_text(true);
            let outcome = Outcome::write(format!("remove {}", dropped.join(", ")), vec![call]);
            // The id must not approve the loss of an option that was set after the plan.
            Step { binding: json!(own).to_string(), ..Step::new(details, outcome) }
        }
        Some(change) => {
            let differences = differences(details, &own, change);
            if differences.is_empty() {
                return Ok(Step::new(details, Outcome::Done));
            }
            let call = calls::set(Setting::Config, subject, change.clone().into()).allowing_plain_text(true);
            let warnings = warnings_of(client, details, change).await?;
            // The plan shortens a long value, but its id must cover all of it.
            let replaced: Vec<_> = change.keys().map(|name| own.get(name)).collect();
            let binding = json!(replaced).to_string();
            Step { binding, warnings, ..Step::new(details, Outcome::write(differences.join(", "), vec![call])) }
        }
    };

    let exposures = Box::pin(by_configuration(client, &Subject::parse(subject), change)).await?;
    Ok(step.exposing(exposures.into_iter().map(|exposure| exposure.message)))
}

/// Returns words such as `owner unset to payments` for each option of `change` that a subject's `own` ones lack.
fn differences(details: &Details, own: &Options, change: &Options) -> Vec<String> {
    let mut differences = Vec::new();
    for (name, new) in change {
        // A response has another name for the level than a request.
        let name = if name == "compatibility" { "compatibilityLevel" } else { name };
        let old = own.get(name).unwrap_or(&Value::Null);
        let new = if new == "" { &Value::Null } else { new };
        if old == new {
            continue;
        }

        // A subject without the option may still have an owner, which the change replaces.
        let old = match details.owners.iter().flatten().next() {
            Some(owner) if name == "owner" && old.is_null() => format!("{owner} (inherited or from metadata)"),
            _ => brief(old),
        };
        differences.push(format!("{name} {old} to {}", brief(new)));
    }
    differences
}

fn brief(value: &Value) -> String {
    match value {
        Value::Null => "unset".to_owned(),
        Value::Object(_) => registrar_text::shorten(&value.to_string(), 80),
        _ => plain(value),
    }
}

/// Returns what `change` means for the next versions and the producers of a subject.
async fn warnings_of(client: &RegistryClient, details: &Details, change: &Options) -> Result<Vec<String>, Failure> {
    let mut warnings = Vec::new();
    if change.iter().any(|(name, value)| ConfigRules::OPTIONS.contains(&name.as_str()) && !value.is_null()) {
        warnings
            .push("with other metadata or rules, producers may no longer find their schemas by a lookup".to_owned());
    }

    // Another level lets a harmless change pass whatever came before.
    let level = change.get("compatibility").and_then(Value::as_str).and_then(|name| Level::parse(&name.to_uppercase()));
    if let Some(level) = level.filter(|level| level.is_transitive() && details.version_count > 1) {
        let stored = StoredSubject::read(client, &details.subject).await;
        if stored.is_violated_by_latest(client, level, None).await? {
            warnings.push(violation_warning(&details.subject, level));
        }
    }
    Ok(warnings)
}

/// Plans to give each subject the mode `wanted`, or with `None` to remove its own one.
pub(crate) async fn plan_mode<'a>(
    client: &'a RegistryClient,
    subjects: &[Details],
    wanted: Option<&str>,
    force: bool,
) -> Result<Plan<'a>, Failure> {
    // Without `force`, the registry refuses IMPORT for a live subject, and deletes a soft-deleted one permanently.
    if wanted == Some("IMPORT") && !force {
        return Err(Exit::Usage.because("the selected subjects have versions, so IMPORT needs --force"));
    }
    let step_of = async |details: &Details| {
        let subject = &*details.subject;
        let own = details.mode.as_deref().filter(|_| details.own_mode == Some(true));
        if own == wanted && details.mode.is_some() {
            return Ok(Step::new(details, Outcome::Done));
        }
        let call = match wanted {
            Some(mode) => calls::set(Setting::Mode, subject, json!({"mode": mode})).flag("force", force),
            None => calls::reset(Setting::Mode, subject),
        };
        let what = format!("mode {} to {}", own.unwrap_or("unset"), wanted.unwrap_or("unset"));
        Ok(Step::new(details, Outcome::write(what, vec![call])))
    };
    let steps = steps_for(client, subjects, &[Action::UpdateMode], step_of).await?;
    let caveat = matches!(wanted, Some("READONLY" | "READONLY_OVERRIDE")).then_some(FREEZE_CAVEAT);
    Ok(Plan::new(client, format!("mode {wanted:?}"), steps).with_caveat(caveat))
}
