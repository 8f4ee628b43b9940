//! Checks that a subject's later versions are compatible with a version that is being undeleted.

use super::compare::Conflict;
use crate::protocol::EffectiveConfig;
use crate::schema::Candidate;
use crate::{Registry, RegistryError};
use registrar_model::{Level, Subject};
use registrar_store::VersionRow;

impl Registry {
    /// Checks that `later_versions` (oldest first) are compatible successors of `candidate`. The result has no messages
    /// if they are. This runs as one check of the candidate with backward and forward swapped, so it has one budget of
    /// steps, and its messages call the candidate "new".
    pub(crate) async fn incompatibilities_of_later(
        &self,
        subject: &Subject,
        candidate: &Candidate,
        mut later_versions: Vec<VersionRow>,
        config: &EffectiveConfig,
    ) -> Result<Conflict, RegistryError> {
        later_versions.reverse();
        let opposite = EffectiveConfig { level: opposite(config.level), validate_fields: false, ..config.clone() };
        self.incompatibilities(subject, candidate, later_versions, &opposite).await
    }
}

fn opposite(level: Level) -> Level {
    match level {
        Level::Backward => Level::Forward,
        Level::BackwardTransitive => Level::ForwardTransitive,
        Level::Forward => Level::Backward,
        Level::ForwardTransitive => Level::BackwardTransitive,
        Level::None | Level::Full | Level::FullTransitive => level,
    }
}
