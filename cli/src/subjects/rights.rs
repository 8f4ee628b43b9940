//! Finds out on which subjects the caller may act, so that an answer can say what its permissions leave out.

use crate::failure::Failure;
use crate::output::note;
use registrar_access::{Action, Grant};
use registrar_api::Explanation;
use registrar_client::{RegistryClient, Transport, calls};
use registrar_model::NamePattern;

/// Asks the registry about the caller. Returns `None` if it enforces no permissions, or is another product.
async fn explanation(
    client: &RegistryClient,
    action: Action,
    subject: &str,
) -> Result<Option<Explanation<'static>>, Failure> {
    let call = calls::explain(action.name()).with("resource", subject);
    let response = client.respond(&call).await?;
    if !response.status().is_success() && !response.status().is_server_error() {
        return Ok(None);
    }
    let explanation = client.read(&call, &response)?;
    Ok(explanation.reasons.iter().all(|why| why != Explanation::REPORT_ONLY).then_some(explanation))
}

/// Whether the caller's roles allow `action` on only some subjects or on none, or a policy may forbid it on some.
pub(crate) async fn is_limited(client: &RegistryClient, action: Action) -> Result<bool, Failure> {
    // The roles and `restricted` are the same for every subject.
    let Some(caller) = explanation(client, action, "any").await? else { return Ok(false) };
    let covers_all = |grant: Grant| {
        grant.role >= action.role() && grant.contexts == NamePattern::ALL && grant.subjects == NamePattern::ALL
    };
    Ok(caller.restricted || !caller.roles.iter().filter_map(|role| role.parse().ok()).any(covers_all))
}

/// Whether the caller may do `action` on a subject.
pub(crate) async fn allows(client: &RegistryClient, action: Action, subject: &str) -> Result<bool, Failure> {
    Ok(explanation(client, action, subject).await?.is_none_or(|explanation| explanation.allowed))
}

/// Says that an answer about many subjects is only a part, if the caller may not do `action` on all of them.
pub(crate) async fn note_if_limited(client: &RegistryClient, action: Action) {
    let what = if action == Action::ReadAudit { "whose audit you may read" } else { "that you may read" };
    match is_limited(client, action).await {
        Ok(true) => note(&format!("this covers only the subjects {what}")),
        Ok(false) => {}
        Err(why) => note(&format!("it is unknown whether this covers all subjects: {why}")),
    }
}
