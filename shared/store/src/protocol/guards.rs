//! The guards of the protocol by name, so that tests can leave each out and see what goes wrong: the conditions of each
//! transaction, and the steps that are no conditions. `docs/internals/storage.md` says what each is for.

use super::plan::GuardName;
use crate::Store;
use std::fmt;
use std::sync::Arc;
use strum::VariantArray;

/// The kinds of transactions that the store sends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, VariantArray)]
pub enum PlanName {
    /// A new version.
    Register,
    /// The writes that tell referenced versions that they have a new referrer. Each of them is sent alone.
    Pin,
    /// Housekeeping, such as removing unused items or expired events, or maintaining the feed of changes and the state
    /// of its consumers.
    Clear,
    /// A soft delete of a version.
    DeleteVersion,
    /// A permanent delete of a version.
    PurgeVersion,
    /// A change of the state of a version.
    SetState,
    /// The undelete of a version.
    Undelete,
    /// A soft delete of a subject.
    DeleteSubject,
    /// A permanent delete of a subject.
    PurgeSubject,
    /// A permanent delete of a subject's versions before an import.
    ClearSubject,
    /// The removal of some rows of a permanently deleted subject.
    Sweep,
    /// The write that records that all rows of a permanently deleted subject have been removed.
    EndSweep,
    /// The repair of the search hints of a subject.
    Reindex,
    /// A change of a subject's configuration and mode.
    SetSubject,
    /// A new draft, or the removal of one without a new version.
    SetDrafts,
    /// A change of the settings of the registry or of a context.
    SetScope,
    /// The removal of a context's record.
    RemoveContext,
    /// A change of a resource's associations.
    Associate,
    /// The creation of a context, or a change of its description.
    DescribeContext,
    /// A new, changed, soft-deleted or undeleted KEK.
    SetKek,
    /// A permanent delete of a KEK.
    RemoveKek,
    /// Any change of the versions of a DEK.
    SetDeks,
    /// A new, rotated or revoked key, or any change of an exporter.
    SetKey,
    /// A change of the grants and custom policies.
    SetPolicy,
}

impl PlanName {
    /// All kinds of transactions.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// Returns the named conditions that are specific to this kind of transaction. Those of the feed of changes, which
    /// any transaction may have, are not among them.
    pub const fn guards(self) -> &'static [GuardName] {
        use GuardName as G;
        match self {
            Self::Register => &[
                G::HeadRevision,
                G::SettingsRevision,
                G::FingerprintAbsent,
                G::FingerprintSeen,
                G::FingerprintUses,
                G::IdAbsent,
                G::ShareSeen,
                G::IntentOpen,
                G::TargetLatest,
                G::DraftsRevision,
                G::VersionRefs,
            ],
            Self::Pin => &[G::TargetLive, G::TargetSubjectKept, G::TargetNotStrong],
            Self::Clear | Self::DescribeContext => &[],
            Self::SetKek | Self::RemoveKek => &[G::KekSeen, G::KekUnused],
            Self::SetDeks => &[G::KekSeen, G::DekSeen],
            Self::SetKey => &[G::KeyRevision],
            Self::SetPolicy => &[G::PolicyEpoch],
            Self::DeleteVersion | Self::SetState => &[G::HeadRevision, G::SettingsRevision, G::VersionRefs],
            Self::Undelete => &[G::HeadRevision, G::SettingsRevision, G::IntentOpen],
            Self::PurgeVersion => &[
                G::HeadRevision,
                G::SettingsRevision,
                G::VersionRefs,
                G::FingerprintSeen,
                G::FingerprintUses,
                G::ShareSeen,
            ],
            Self::DeleteSubject | Self::PurgeSubject | Self::ClearSubject => {
                &[G::HeadRevision, G::SettingsRevision, G::SubjectRefs]
            }
            Self::Sweep => &[G::VersionRevision, G::FingerprintSeen, G::FingerprintUses, G::ShareSeen],
            Self::EndSweep => &[G::PurgeRevision],
            Self::Reindex => &[G::HeadRevision],
            Self::SetSubject => &[G::HeadRevision, G::SettingsRevision],
            Self::SetDrafts => &[G::DraftsRevision, G::HeadRevision, G::SettingsRevision],
            Self::SetScope => &[G::ScopeRevision, G::SettingsRevision],
            Self::RemoveContext => &[G::ContextUnused],
            Self::Associate => &[G::ResourceSeen, G::HeadRevision, G::SettingsRevision, G::SubjectRefs],
        }
    }
}

/// The safeguards of the protocol that are not conditions of a transaction, such as a second read before a response,
/// or a write that must precede a change. Tests can switch each one off.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, VariantArray)]
pub enum ProtocolStep {
    /// Every read is strongly consistent.
    StrongRead,
    /// A transaction whose response was lost keeps its token in all later sends.
    SameToken,
    /// A write that raises a stored number to a given value, such as an id counter, never lowers it.
    OnlyUp,
    /// Before a request is refused, the item with the subject's state is read again, and must be unchanged.
    RefusalHead,
    /// Before a request is refused, the settings are read again, and must be unchanged.
    RefusalSettings,
    /// Before a change of associations is refused, everything that it has read is read again.
    RefusalResource,
    /// A lookup of a schema that finds nothing reads the schema's index entry and the subject's state again.
    LookupRefusal,
    /// Before a version is reported as missing, it is read again, and the subject's revision must be unchanged.
    VersionRefusal,
    /// A registration looks its schema up in the subject a second time, after it has read the subject's state.
    LookupAgain,
    /// A read takes the highest version for the latest only if the item with the subject's state agrees.
    LatestRead,
    /// Resolving a reference to the latest version starts again if the version that it found is not live.
    LatestReference,
    /// A delete of the latest version starts again if the version that it found is not live.
    LatestDelete,
    /// A read of a subject's versions starts again unless it finds as many as the subject's stored count says.
    RowCount,
    /// An operation ignores the versions that were written after it read the subject's state.
    RowRevision,
    /// A version that was found by a schema id is read, and must still have that id.
    UsageMoved,
    /// A read by id starts again if it finds the schema, but no version that uses it.
    UserAgain,
    /// A search through other contexts reads them again at its end, and they must be unchanged.
    ContextsAgain,
    /// A writer first removes the remaining rows of a permanently deleted subject, and only then writes to it.
    SweepFirst,
    /// The mark of an unfinished permanent delete, `purge_revision`, is removed only after the subject's rows.
    RowsBeforePurgeEnd,
    /// The items that record new references are written before the referenced versions are marked as having a referrer.
    PinsFirst,
    /// A writer that removes a version first stops the uncommitted registrations that refer to that version.
    CloseIntent,
    /// After a writer has stopped a concurrent registration, it checks whether the registration had committed already.
    HolderAgain,
    /// An import that overwrites a version stops the uncommitted registrations that refer to that version.
    SettleOverwritten,
    /// A writer that disables a version stops the uncommitted registrations that refer to that version.
    SettleDisabled,
    /// Before a reference to a disabled version is refused, that version is read again.
    TargetAgain,
    /// A registration that does not commit removes the items that it has written ahead of its transaction: the records
    /// of its references, and the parts of a large schema.
    ClearOwn,
    /// A retried registration reuses the items that its earlier attempt has written ahead of the transaction only if
    /// no other writer has stopped that attempt.
    IntentAgain,
    /// A retried registration reuses the schema id of its earlier attempt only if no import has taken it.
    IdAgain,
    /// A large configuration in an item of its own must have the revision and checksum that the item of its subject or
    /// scope expects.
    ConfigStamp,
    /// A context's record is written before its first version exists.
    ContextNote,
    /// A namespace is added to the list of namespaces before its first resource exists.
    NamespaceHint,
    /// A schema's entry in the search index is written before each attempt to commit its version.
    SearchHint,
    /// The id counter is raised to an id before an import commits that id.
    CounterRaise,
    /// The delete of a context first raises the revision of the context's settings.
    ContextMove,
    /// The delete of a context checks again that it is empty, after raising the revision of its settings.
    ContextEmpty,
    /// A schema that was copied from a stored version is registered only if the subject has not changed since.
    CopyHead,
    /// Before the approval of a draft is refused, the draft is read again, and must still exist.
    DraftAgain,
    /// Before a registration is refused, the lookup row of its schema is read again, and must be unchanged.
    RefusalLookup,
    /// A response that depends on a reference to the latest version checks that the referenced subject is unchanged.
    LatestAgain,
    /// A schema's references to its own subject must agree with that subject's state as the registration has read it.
    OwnTarget,
    /// A KEK is read again after its DEK, and must be unchanged.
    KekAgain,
    /// The caller's API key and the access policy are confirmed as unchanged before the first write of a request.
    AccessBeforeWrite,
    /// The caller's API key and the access policy are confirmed as unchanged before the response is sent.
    AccessBeforeAnswer,
    /// A compiled policy is used only while the table has the revision of the policy that it was compiled from.
    PolicyByEpoch,
}

impl ProtocolStep {
    /// All steps of the protocol.
    pub const ALL: &'static [Self] = Self::VARIANTS;
}

/// A safeguard that tests can switch off: one condition of one kind of transaction, or one step of the protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ProtocolGuard {
    /// One condition of one kind of transaction.
    Guard(PlanName, GuardName),
    /// A safeguard that is not a condition, such as a second read.
    Step(ProtocolStep),
}

impl ProtocolGuard {
    /// Returns all safeguards: first the conditions, transaction by transaction, then the steps.
    pub fn all() -> impl Iterator<Item = Self> {
        let of = |plan: PlanName| plan.guards().iter().map(move |&guard| Self::Guard(plan, guard));
        PlanName::ALL.iter().copied().flat_map(of).chain(ProtocolStep::ALL.iter().copied().map(Self::Step))
    }
}

impl fmt::Display for ProtocolGuard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Guard(plan, guard) => write!(f, "{plan:?}.{guard:?}"),
            Self::Step(step) => write!(f, "Step.{step:?}"),
        }
    }
}

impl Store {
    /// Returns a handle on the table with some safeguards against races switched off. It is only for tests, which show
    /// that each safeguard is needed.
    #[must_use]
    pub fn without(mut self, disabled: impl IntoIterator<Item = ProtocolGuard>) -> Self {
        Arc::make_mut(&mut self.shared).disabled_guards = disabled.into_iter().collect();
        self
    }

    /// Returns a handle on the table with some conditions left out of every transaction.
    #[must_use]
    pub fn without_guards(self, disabled: impl IntoIterator<Item = GuardName>) -> Self {
        let disabled: Vec<GuardName> = disabled.into_iter().collect();
        let of = |plan: PlanName| plan.guards().iter().map(move |&guard| (plan, guard));
        let all = PlanName::ALL.iter().copied().flat_map(of).filter(|(_, guard)| disabled.contains(guard));
        self.without(all.map(|(plan, guard)| ProtocolGuard::Guard(plan, guard)).collect::<Vec<_>>())
    }

    /// Whether a safeguard against races, such as a second read, is in force. It is, unless a test has switched it off.
    pub fn enabled(&self, step: ProtocolStep) -> bool {
        !self.shared.disabled_guards.contains(&ProtocolGuard::Step(step))
    }

    /// Returns `condition`, which `step` checks. If a test has switched that step off, it always returns true.
    pub fn confirms(&self, step: ProtocolStep, condition: bool) -> bool {
        condition || !self.enabled(step)
    }
}
