//! Prints the mode or configuration that applies to a subject or context, and where each inherited value is set.

use crate::failure::{Exit, Failure};
use crate::output::{Output, facts, lines, note, plain, table};
use crate::subjects::reach::qualified_name;
use registrar_access::Action;
use registrar_api::{ErrorBody, ErrorDetail, Explanation};
use registrar_client::calls::{self, Setting};
use registrar_client::{RegistryClient, SettingInForce, Transport, view};
use registrar_model::Subject;
use serde_json::{Map, Value};
use std::collections::BTreeMap;

pub(super) async fn is_registrar(client: &RegistryClient) -> Result<bool, Failure> {
    // Any caller may ask this. Without authentication it is refused, but with a detail that only a registrar has.
    let response = client.respond(&calls::explain(Action::ReadConfig.name())).await?;
    let refusal = serde_json::from_slice::<ErrorBody>(response.body());
    Ok(serde_json::from_slice::<Explanation<'_>>(response.body()).is_ok()
        || refusal.is_ok_and(|error| error.detail() == Some(ErrorDetail::AccessOff)))
}

/// Prints and returns the mode or configuration that applies to a subject or context, and says where inherited values
/// come from, if that is known. If the command has just set a value (`has_set`), it says so only in a table on a
/// terminal.
pub(super) async fn show(
    client: &RegistryClient,
    setting: Setting,
    scope: &Subject,
    output: Output,
    has_set: bool,
) -> Result<Value, Failure> {
    let values = read(client, setting, scope).await?;
    let traced = trace(client, setting, scope, &values).await;
    let values = traced.as_ref().map_or(&values, |traced| &traced.values);
    let answer = Value::from(values.clone());

    // Scripts rely on the two columns of a pipe.
    if let Some(traced) = &traced
        && output.is_for_person()
    {
        let row = |(name, value): (&String, &Value)| {
            let is_inherited = traced.sources.get(name) != Some(scope);
            [lines([name]), plain(value), lines(is_inherited.then(|| format!("from {}", source_of(traced, name))))]
        };
        output.show(&answer, &table(&values.iter().map(row).collect::<Vec<_>>()))?;
        return Ok(answer);
    }
    output.show(&answer, &facts(&answer, values.keys().map(String::as_str)))?;
    if !has_set && let Some(traced) = &traced {
        note_inherited(traced, scope);
    }
    Ok(answer)
}

/// Reads the mode or configuration that applies to a subject or context, including inherited values, as a JSON object.
async fn read(client: &RegistryClient, setting: Setting, scope: &Subject) -> Result<Map<String, Value>, Failure> {
    let response = view::read_in_force(client, setting, &scope.to_string()).await?;
    let Value::Object(values) = response else { return Err("the response is not an object; check the URL".into()) };
    Ok(values)
}

/// Finds the subject or context from which each value of a mode or configuration is inherited. Returns `None` if the
/// registry is another product, or after a failure such as a missing permission for the enclosing context. The caller
/// can still print the values.
async fn trace(
    client: &RegistryClient,
    setting: Setting,
    scope: &Subject,
    values: &Map<String, Value>,
) -> Option<SettingInForce> {
    let traced = match is_registrar(client).await {
        Ok(false) => return None,
        Ok(true) => SettingInForce::trace(client, setting, scope, values.clone()).await,
        Err(why) => Err(why),
    };
    if let Err(why) = &traced
        && why.exit() != Exit::Denied
    {
        note(&format!("the source of the setting could not be found out: {why}"));
    }
    traced.ok()
}

fn source_of(traced: &SettingInForce, name: &str) -> String {
    match traced.sources.get(name) {
        None => "the server's default".to_owned(),
        Some(scope) if scope.is_context() => qualified_name(scope),
        Some(subject) => subject.to_string(),
    }
}

fn note_inherited(traced: &SettingInForce, scope: &Subject) {
    let mut by_source = BTreeMap::<_, Vec<_>>::new();
    // Nobody is surprised that a registry without settings has the server's defaults.
    let top = Subject::parse("");
    for name in traced.values.keys().filter(|name| traced.sources.get(*name).unwrap_or(&top) != scope) {
        by_source.entry(source_of(traced, name)).or_default().push(name.as_str());
    }
    for (source, names) in by_source {
        let verb = if names.len() == 1 { "comes" } else { "come" };
        note(&format!("{} {verb} from {source}", names.join(", ")));
    }
}
