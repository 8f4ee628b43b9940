//! Warns of a subject whose latest version already violates a level that it is given. A registry checks no existing
//! version when its level changes.

use crate::project::config::settings::Settings;
use crate::review::history::subject_state::SubjectState;
use registrar_client::{Failure, RegistryClient};
use registrar_model::Level;

/// Returns whether `level` would refuse the latest version of a subject, if that were registered now.
pub async fn violates_level(client: &RegistryClient, subject: &SubjectState, level: Level) -> Result<bool, Failure> {
    let settings = Settings { level: Some(level), ..Settings::default() };
    subject.is_violated_by_latest(client, &settings).await
}

/// Returns the sentence which says that the latest version of `subject` violates `level`, and what follows from that.
pub fn violation_warning(subject: &str, level: Level) -> String {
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
