//! Conditional writes, which succeed only if the subject is still in the state that the client expects.
//!
//! The check reads after the operation has made its plan. That plan has the revisions of head and settings as
//! conditions, so it commits only if nothing has changed from its own reads until after these.

use super::{SubjectState, latest_live_version};
use crate::{Registry, RegistryError};
use registrar_model::{ChangeKind, Mode, SchemaId, Version};
use registrar_store::{Effect, Key};

/// The condition that a conditional write puts on the version that it changes: it must be absent, or have a given id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExpectedId {
    /// The version must not exist. For a write that names no version, the subject must have none.
    Absent,
    /// The version must have this schema id.
    Is(SchemaId),
}

/// The conditions of a conditional write. Each subject that the request changes must meet those that are set.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Expectation {
    /// The mode that must be in force for the subject.
    pub mode: Option<Mode>,
    /// The schema id that the written version must have beforehand, or the condition that the version does not exist.
    pub id: Option<ExpectedId>,
    /// The number that the subject's latest version must have, or 0 if it must have none.
    pub latest: Option<u32>,
}

impl Registry {
    /// Returns a handle whose writes fail with `SubjectChanged` if their subject does not meet `expectation`.
    #[must_use]
    pub fn expecting(self, expectation: Expectation) -> Self {
        Self { expectation, ..self }
    }

    pub(crate) async fn check_expectation(&self, effects: &[Effect]) -> Result<(), RegistryError> {
        for Effect { subject, version, outcome, .. } in effects.iter().filter(|effect| !effect.subject.is_context()) {
            let row = version.map(|(number, _)| Key::Version(subject.clone(), number));
            let fetched = self.store.fetch_with_configs(SubjectState::keys(subject).into_iter().chain(row)).await?;
            let state = SubjectState::read(subject, &fetched, &self.settings)?;

            let has_id = match (self.expectation.id, version) {
                (None, _) => true,
                (Some(expected), None) => expected == ExpectedId::Absent && state.head.total == 0,
                (Some(expected), Some((number, id))) => {
                    let found =
                        fetched.version(subject, *number)?.map_or(ExpectedId::Absent, |row| ExpectedId::Is(row.id));
                    // An import whose response was lost is sent again.
                    found == expected
                        || (ChangeKind::parse(outcome) == Some(ChangeKind::Imported) && found == ExpectedId::Is(*id))
                }
            };

            let latest = latest_live_version(&state.head).map_or(0, Version::get);
            let is_overtaken = self.expectation.latest.is_some_and(|expected| expected != latest);
            if !has_id || is_overtaken || self.expectation.mode.is_some_and(|mode| mode != state.mode()) {
                return Err(RegistryError::SubjectChanged(subject.clone()));
            }
        }
        Ok(())
    }
}
