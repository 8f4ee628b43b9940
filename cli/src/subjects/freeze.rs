//! Whether another product follows a read-only mode.
//!
//! Such a registry stores and repeats a mode for any name, also for a scope that it does not know. Only the mode that a
//! subject inherits tells whether the scope has a meaning there.

use super::no_effect::command;
use super::reach::{list_contexts, qualified_name, read_in_force};
use crate::failure::Failure;
use crate::output::note;
use registrar_client::calls::Setting;
use registrar_client::{Error, RegistryClient};
use registrar_model::{ContextName, Mode, Subject};
use registrar_transfer::is_apicurio_url;
use serde_json::Value;
use std::time::Duration;

/// A subject or context name that nobody uses, so that reading its mode shows the inherited one. It is never written.
const UNUSED_NAME: &str = "registrar-mode-probe";
/// How long to wait before reading a mode again. A follower of a cluster passes a write on to its leader, and learns of
/// it a little later.
const FOLLOWER_LAG: Duration = Duration::from_millis(500);
const APICURIO: &str = "Apicurio stores a mode but may not enforce it, and no read can tell";
const OTHER_WAY: &str = "stop the clients that register schemas, or revoke their permission";

pub(crate) fn is_frozen(response: &Value) -> bool {
    response["mode"].as_str().and_then(Mode::parse).is_some_and(Mode::is_read_only)
}

enum FreezeOutcome {
    InForce,
    /// The registry does not show the mode that is in force.
    Unknown,
    /// The scope stays writable. Freezing these contexts would work instead.
    Ignored(Vec<Subject>),
    /// The registry ignores `.__GLOBAL`, but each of its contexts is frozen already.
    OnlyPresentContexts,
}

/// Fails if the registry ignores the read-only mode that it has just accepted for a scope.
pub(crate) async fn confirm(client: &RegistryClient, scope: &Subject) -> Result<(), Failure> {
    if scope.context().is_global() {
        client.keep_to_default_context();
    }
    let mut outcome = find_outcome(client, scope).await;
    // A follower of a cluster may not have seen the new mode yet, so ask once more.
    if matches!(outcome, Ok(FreezeOutcome::Ignored(_))) {
        tokio::time::sleep(FOLLOWER_LAG).await;
        outcome = find_outcome(client, scope).await;
    }

    let is_apicurio = is_apicurio_url(&client.name());
    let name = qualified_name(scope);
    match outcome {
        Ok(FreezeOutcome::Ignored(contexts)) => {
            let advice = if is_apicurio { format!("{APICURIO}; {OTHER_WAY}") } else { advice(&contexts) };
            return Err(format!(
                "the registry has stored the mode of {name}, but ignores it and stays writable; {advice}"
            )
            .into());
        }
        _ if is_apicurio => note(&format!("warning: the freeze cannot be confirmed: {APICURIO}; {OTHER_WAY}")),
        Ok(FreezeOutcome::InForce) => {}
        Ok(FreezeOutcome::OnlyPresentContexts) => note(&format!(
            "warning: the registry ignores the mode of {name}; its present contexts are frozen, but a new one is writable"
        )),
        Ok(FreezeOutcome::Unknown) => {
            note("it is unknown whether the freeze is in force: the registry shows no inherited mode");
        }
        Err(why) => note(&format!("it is unknown whether the freeze is in force: {why}")),
    }
    Ok(())
}

fn advice(contexts: &[Subject]) -> String {
    if contexts.is_empty() {
        return OTHER_WAY.to_owned();
    }
    let freeze = |context| format!("`{}`", command("mode", &[&qualified_name(context)]).flag("--set", "READONLY"));
    let commands: Vec<_> = contexts.iter().map(freeze).collect();
    // The releases that ignore the scope also refuse to delete the mode of the default context.
    format!("freeze each context instead, and later thaw it with --set READWRITE: {}", commands.join(", "))
}

async fn find_outcome(client: &RegistryClient, scope: &Subject) -> Result<FreezeOutcome, Error> {
    if scope.is_context() && scope.context().is_global() {
        return find_global_outcome(client).await;
    }
    Ok(match is_read_only(client, scope).await? {
        Some(true) => FreezeOutcome::InForce,
        Some(false) => FreezeOutcome::Ignored(Vec::new()),
        None if is_named_context(scope) && list_contexts(client).await?.is_none() => FreezeOutcome::Ignored(Vec::new()),
        None => FreezeOutcome::Unknown,
    })
}

/// Finds out whether a read-only mode on `.__GLOBAL` really freezes the registry. It does if a context without a mode
/// of its own inherits it. Otherwise each existing context is asked whether it is still writable.
async fn find_global_outcome(client: &RegistryClient) -> Result<FreezeOutcome, Error> {
    // Ask an unused context, because the default context may have a mode of its own.
    let unused_context = Subject::parse(&format!(":.{UNUSED_NAME}:"));
    let is_inherited = is_read_only(client, &unused_context).await?;
    if is_inherited == Some(true) {
        return Ok(FreezeOutcome::InForce);
    }

    let default_context = Subject::new(ContextName::default_context(), "");
    let contexts = list_contexts(client).await.unwrap_or_else(|why| {
        note(&format!("the contexts besides the default one are unknown: {why}"));
        None
    });
    let mut writable_contexts = Vec::new();
    let mut has_unknown = false;
    for context in contexts.unwrap_or_else(|| vec![default_context]) {
        match is_read_only(client, &context).await? {
            Some(true) => {}
            Some(false) => writable_contexts.push(context),
            // Once one context is known to ignore the global mode, a context that shows no mode counts as writable.
            None if !writable_contexts.is_empty() => writable_contexts.push(context),
            None => has_unknown = true,
        }
    }

    Ok(if !writable_contexts.is_empty() {
        FreezeOutcome::Ignored(writable_contexts)
    } else if has_unknown {
        FreezeOutcome::Unknown
    } else if is_inherited == Some(false) {
        FreezeOutcome::OnlyPresentContexts
    } else {
        FreezeOutcome::InForce
    })
}

fn is_named_context(scope: &Subject) -> bool {
    scope.is_context() && !scope.context().is_default()
}

/// Returns whether the mode in force for a scope is read-only, or `None` if the registry does not say. A named context
/// is asked through a subject in it.
async fn is_read_only(client: &RegistryClient, scope: &Subject) -> Result<Option<bool>, Error> {
    let asked =
        if is_named_context(scope) { Subject::new(scope.context().clone(), UNUSED_NAME) } else { scope.clone() };
    let response = read_in_force(client, Setting::Mode, &asked).await?.unwrap_or_default();
    Ok(response["mode"].is_string().then(|| is_frozen(&response)))
}
