//! Checks that another vendor's registry really enforces a read-only mode that it has accepted, and fails with advice
//! if not.

use super::no_effect::command;
use super::reach::qualified_name;
use crate::failure::Failure;
use crate::output::note;
use registrar_client::RegistryClient;
use registrar_client::coverage::{FreezeCheck, FreezeOutcome};
use registrar_model::Subject;
use registrar_transfer::is_apicurio_url;

const APICURIO: &str = "Apicurio stores a mode but may not enforce it, and no read can tell";
const OTHER_WAY: &str = "stop the clients that register schemas, or revoke their permission";

/// Fails if the registry ignores the read-only mode that it has just accepted for a scope.
pub(crate) async fn confirm(client: &RegistryClient, scope: &Subject) -> Result<(), Failure> {
    if scope.context().is_global() {
        client.keep_to_default_context();
    }
    let check = Box::pin(FreezeCheck::read(client, scope)).await;
    if let Ok(FreezeCheck { listing_error: Some(why), .. }) = &check {
        note(&format!("the contexts besides the default one are unknown: {why}"));
    }

    let is_apicurio = is_apicurio_url(&client.name());
    let name = qualified_name(scope);
    match check.map(|check| check.outcome) {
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
