//! Decides whether an import may delete or replace a copy on the target. It is not enough that the source lacks the
//! original, which may be hidden, lost or cut off.

use crate::entries::text;
use crate::inventory::Inventory;
use crate::version::{StoredVersion, VersionKey};
use registrar_model::Subject;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeSet;

/// One thing in a subject or scope that a source can delete: a version, the configuration or an association.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum Part {
    Version { number: u32, id: u32 },
    Config,
    Association { resource: String, kind: String },
}

impl Part {
    pub(super) fn association(one: &Value) -> Self {
        Self::Association {
            resource: text(&one["resourceId"]).to_owned(),
            kind: text(&one["associationType"]).to_owned(),
        }
    }
}

/// What an event of the source's change feed has deleted or replaced in its subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeleteEvent {
    /// This version was deleted permanently. Deleting a subject's last version also deletes its configuration.
    Version(u32),
    /// An import into the source has written the version with this number, replacing any that had that number.
    Overwritten(u32),
    /// The subject's versions up to this number were deleted permanently, with the subject or by a switch to IMPORT
    /// mode.
    Subject(u32),
    /// The configuration of the subject or context was changed or removed on the source.
    Config,
    /// An association, which links a topic to the subject, was changed or removed on the source.
    Association,
}

impl DeleteEvent {
    /// Returns what an event of the change feed has permanently deleted or replaced, or `None` if nothing. `outcome` is
    /// the event's kind, such as `versionDeletedPermanently`.
    pub fn of(outcome: &str, version: Option<u32>) -> Option<Self> {
        use registrar_model::ChangeKind as Kind;
        match Kind::parse(outcome)? {
            Kind::VersionDeletedPermanently => version.map(Self::Version),
            Kind::Imported => version.map(Self::Overwritten),
            Kind::SubjectDeletedPermanently | Kind::ClearedForImport => {
                Some(Self::Subject(version.unwrap_or(u32::MAX)))
            }
            Kind::ConfigChanged | Kind::ConfigDeleted | Kind::ContextDeleted => Some(Self::Config),
            Kind::AssociationsChanged | Kind::AssociationsDeleted => Some(Self::Association),
            Kind::Registered
            | Kind::RegisteredUnchecked
            | Kind::VersionDeleted
            | Kind::VersionUndeleted
            | Kind::VersionDeprecated
            | Kind::VersionDisabled
            | Kind::VersionEnabled
            | Kind::SubjectDeleted
            | Kind::DraftCreated
            | Kind::DraftDiscarded
            | Kind::DraftApproved
            | Kind::ModeChanged
            | Kind::ModeDeleted
            | Kind::ContextDescribed
            | Kind::ContentRuleChanged
            | Kind::ContentRuleDeleted
            | Kind::KekCreated
            | Kind::KekChanged
            | Kind::KekDeleted
            | Kind::KekDeletedPermanently
            | Kind::KekUndeleted
            | Kind::DekCreated
            | Kind::DekRewrapped
            | Kind::DekDeleted
            | Kind::DekDeletedPermanently
            | Kind::DekUndeleted
            | Kind::ExporterCreated
            | Kind::ExporterChanged
            | Kind::ExporterPaused
            | Kind::ExporterResumed
            | Kind::ExporterReset
            | Kind::ExporterDeleted
            | Kind::KeyCreated
            | Kind::KeyRotated
            | Kind::KeyRevoked
            | Kind::KeyRestored
            | Kind::KeysExported
            | Kind::PolicyChanged
            | Kind::FeedSwitchedOn
            | Kind::FeedSwitchedOff
            | Kind::WebhookResent
            | Kind::WebhookForgotten
            | Kind::IdsReserved => None,
        }
    }

    pub(super) fn covers(self, part: &Part) -> bool {
        match (self, part) {
            (Self::Version(ended) | Self::Overwritten(ended), Part::Version { number, .. }) => *number == ended,
            (Self::Subject(highest), Part::Version { number, .. }) => *number <= highest,
            (Self::Subject(_), _)
            | (Self::Version(_) | Self::Config, Part::Config)
            | (Self::Association, Part::Association { .. }) => true,
            _ => false,
        }
    }
}

/// What an import knows about deletes on the source, from which it decides whether to delete copies on the target.
/// Subjects have their names on the target.
#[derive(Clone, Debug, Default)]
pub(super) struct DeleteEvidence {
    /// The versions, configurations and associations that count as deleted or replaced on purpose on the source.
    pub(super) ended: BTreeSet<(Subject, Part)>,
    /// Whether `--delete-missing` is in effect, which deletes copies on the target that the source merely lacks.
    pub(super) is_ordered: bool,
}

/// What an import does with a copied version or setting on the target once the source no longer shows the original.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CopyDecision {
    Delete,
    /// The source has moved the schema to a higher version number. The copy is deleted once the target has that
    /// version, so that the schema id stays readable.
    Wait,
    /// The copy stays on the target, and is reported.
    Keep,
}

/// The facts about one copied version or setting on the target that help to decide whether an import may delete it.
#[derive(Clone, Copy)]
pub(super) struct CopyStanding {
    /// Whether this import or exporter has written the copy. A copy that it has only found on the target may be in use,
    /// or come from another source. It is always true for a configuration or an association, which holds no schema id.
    pub(super) is_own: bool,
    /// Whether `--delete-missing`, which deletes from the target what the source lacks, applies to this copy.
    pub(super) is_ordered: bool,
}

/// Decides whether to delete a copy on the target that the source no longer shows. Call it only for a copy that no
/// other writer has changed.
pub(super) fn decide_on_copy(
    evidence: &DeleteEvidence,
    standing: CopyStanding,
    subject: &Subject,
    part: Part,
    source: &Inventory,
    target: &Inventory,
) -> CopyDecision {
    // Registering a soft-deleted schema again moves it to a new version (rest-api.md §6.1 C15), and its id stays
    // readable.
    if let Part::Version { number, .. } = part
        && let key = VersionKey::new(subject, number)
        && let Some(copy) = target.versions.get(&key)
        && !source.versions.contains_key(&key)
    {
        let is_heir =
            |(other, version): &(&VersionKey, &StoredVersion)| other.number > number && version.is_same_schema(copy);
        if let Some((heir, _)) = source.versions_of(subject).find(is_heir) {
            let is_written = target.versions.get(heir).is_some_and(|found| found.is_same_schema(copy));
            return if is_written { CopyDecision::Delete } else { CopyDecision::Wait };
        }
    }

    if standing.is_ordered || (standing.is_own && evidence.ended.contains(&(subject.clone(), part))) {
        CopyDecision::Delete
    } else {
        CopyDecision::Keep
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn inventory(versions: &[(u32, u32)]) -> Inventory {
        let mut inventory = Inventory::default();
        for &(number, id) in versions {
            let version = serde_json::from_value(json!({ "id": id, "schema": format!("text {id}") })).unwrap();
            inventory.insert(VersionKey::new(&Subject::parse("s"), number), version);
        }
        inventory
    }

    #[test]
    fn a_copy_is_deleted_only_on_evidence_about_itself() {
        let part = |number, id| Part::Version { number, id };
        let ended = |name, part| DeleteEvidence { ended: [(Subject::parse(name), part)].into(), is_ordered: false };
        let ordered = DeleteEvidence { is_ordered: true, ..DeleteEvidence::default() };
        for (case, evidence, source, target, expected) in [
            ("absent", DeleteEvidence::default(), &[][..], &[(1, 7)][..], CopyDecision::Keep),
            ("replaced", DeleteEvidence::default(), &[(1, 8)], &[(1, 7)], CopyDecision::Keep),
            ("deleted", ended("s", part(1, 7)), &[], &[(1, 7)], CopyDecision::Delete),
            ("found", ended("s", part(1, 7)), &[], &[(1, 7)], CopyDecision::Keep),
            ("another id", ended("s", part(1, 8)), &[], &[(1, 7)], CopyDecision::Keep),
            ("another version", ended("s", part(2, 7)), &[], &[(1, 7)], CopyDecision::Keep),
            ("another subject", ended("t", part(1, 7)), &[], &[(1, 7)], CopyDecision::Keep),
            ("ordered", ordered, &[], &[(1, 7)], CopyDecision::Delete),
            ("moving", DeleteEvidence::default(), &[(2, 7)], &[(1, 7)], CopyDecision::Wait),
            ("moved", DeleteEvidence::default(), &[(2, 7)], &[(1, 7), (2, 7)], CopyDecision::Delete),
        ] {
            let standing = CopyStanding { is_own: case != "found", is_ordered: evidence.is_ordered };
            assert_eq!(
                decide_on_copy(
                    &evidence,
                    standing,
                    &Subject::parse("s"),
                    part(1, 7),
                    &inventory(source),
                    &inventory(target)
                ),
                expected,
                "{case}"
            );
        }
    }

    #[test]
    fn a_change_ends_only_what_it_names() {
        let parts = [
            Part::Version { number: 1, id: 1 },
            Part::Version { number: 3, id: 3 },
            Part::Config,
            Part::association(&json!({})),
        ];
        for (outcome, version, expected) in [
            ("versionDeleted", Some(1), [false; 4]),
            ("subjectDeleted", Some(3), [false; 4]),
            ("registered", Some(1), [false; 4]),
            ("imported", Some(3), [false, true, false, false]),
            ("versionDeletedPermanently", Some(1), [true, false, true, false]),
            ("subjectDeletedPermanently", Some(2), [true, false, true, true]),
            ("clearedForImport", None, [true; 4]),
            ("configDeleted", None, [false, false, true, false]),
            ("associationsDeleted", None, [false, false, false, true]),
        ] {
            let ending = DeleteEvent::of(outcome, version);
            assert_eq!(
                parts.each_ref().map(|part| ending.is_some_and(|ending| ending.covers(part))),
                expected,
                "{outcome}"
            );
        }
    }
}
