//! Warns of a subject whose latest version already violates a level that it is given. A registry checks no existing
//! version when its level changes.

use crate::project::config::settings::Settings;
use crate::review::history::subject_state::SubjectState;
use registrar_client::{Failure, RegistryClient};
use registrar_model::Level;

/// Returns a warning if the latest version of `subject` violates the level that is in force for it.
pub async fn find_level_violation(client: &RegistryClient, subject: &str) -> Result<Option<String>, Failure> {
    let state = SubjectState::read(client, subject).await;
    let settings = Settings::default();
    let is_violated = state.is_violated_by_latest(client, &settings).await?;
    Ok(is_violated.then(|| violation_warning(subject, state.level(&settings))))
}

pub(crate) fn violation_warning(subject: &str, level: Level) -> String {
    format!("the latest version of {subject} already violates {}{}", level.name(), consequence_of_violation(level))
}

/// Returns the clause that says what follows if a subject's latest version violates `level`.
pub(crate) fn consequence_of_violation(level: Level) -> &'static str {
    if level.is_transitive() {
        ", so even a harmless change may be refused"
    } else {
        ", so the level holds only from the next version on"
    }
}
