//! Fills in the defaults of a new association between a topic and a subject, and validates it (rest-api.md appendix A,
//! "Validation"). It reads no stored data.

use super::request_checks::RequestedAssociation;
use crate::RegistryError;
use registrar_model::{Lifecycle, Subject};

/// A new association with its defaults filled in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct NewAssociation {
    pub(super) subject: Subject,
    pub(super) lifecycle: Lifecycle,
}

/// Fills in and checks the lifecycle and subject of a new association. It is WEAK by default. A STRONG one must have
/// the subject that is named after the topic, and a WEAK one must name another subject.
pub(super) fn settle(info: &RequestedAssociation) -> Result<NewAssociation, RegistryError> {
    let lifecycle = info.lifecycle.unwrap_or(Lifecycle::Weak);
    check_frozen(lifecycle, info.frozen)?;
    let default_subject = &info.default_subject;
    match (lifecycle, &info.subject) {
        (Lifecycle::Strong, None) => Ok(NewAssociation { subject: default_subject.clone(), lifecycle }),
        (Lifecycle::Weak, None) => Err(RegistryError::weak_without_subject()),
        (Lifecycle::Strong, Some(subject)) if subject != default_subject => {
            Err(RegistryError::frozen_with_other_subject(default_subject))
        }
        (Lifecycle::Weak, Some(subject)) if subject == default_subject => Err(RegistryError::association(
            "subject",
            format!("WEAK associations cannot use subject '{default_subject}'"),
        )),
        (_, Some(subject)) => Ok(NewAssociation { subject: subject.clone(), lifecycle }),
    }
}

/// Refuses a `frozen` that contradicts the lifecycle: a STRONG association is always frozen, and a WEAK one never.
pub(super) fn check_frozen(lifecycle: Lifecycle, frozen: Option<bool>) -> Result<(), RegistryError> {
    match frozen.filter(|&frozen| frozen != lifecycle.is_frozen()) {
        None => Ok(()),
        Some(frozen) => {
            let detail = format!("association with lifecycle of {} cannot be frozen={frozen}", lifecycle.name());
            Err(RegistryError::association("frozen", detail))
        }
    }
}
