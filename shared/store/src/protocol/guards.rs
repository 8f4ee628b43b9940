//! The guards of the protocol by name, so that tests can leave each out and see what goes wrong: the conditions of each
//! transaction, and the steps that are no conditions. `docs/internals/storage.md` says what each is for.

use super::plan::GuardName;
use crate::Store;
use std::fmt;
use std::sync::Arc;
use strum::VariantArray;

/// The transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, VariantArray)]
pub enum PlanName {
    /// A new version.
    Register,
    /// The notice of new pins at their targets. Each of its writes is sent alone.
    Pin,
    /// The removal of pins and chunks that no version holds, or of expired events; and the housekeeping of the feed.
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
    /// The end of a sweep.
    EndSweep,
    /// The repair of the search hints of a subject.
    Reindex,
    /// Configuration and mode of a subject.
    SetSubject,
    /// A new draft, or the removal of one without a new version.
    SetDrafts,
    /// Configuration and mode of a scope.
    SetScope,
    /// The removal of a context's record.
    RemoveContext,
    /// Associations of a resource.
    Associate,
    /// A new context, or its description.
    DescribeContext,
    /// A new, changed, soft-deleted or undeleted KEK.
    SetKek,
    /// A permanent delete of a KEK.
    RemoveKek,
    /// Any change of the versions of a DEK.
    SetDeks,
    /// A new, rotated or revoked key, or any change of an exporter.
    SetKey,
    /// Grants and custom policies.
    SetPolicy,
}

impl PlanName {
    /// All of them.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// Every condition that such a transaction may have.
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

/// Steps that are no conditions of a transaction: second reads before a response, and notes that are written before a
/// change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, VariantArray)]
pub enum ProtocolStep {
    /// Every read is strongly consistent.
    StrongRead,
    /// A transaction whose response was lost keeps its token in all later sends.
    SameToken,
    /// Counters and records of contexts only rise.
    OnlyUp,
    /// A refusal reads the head again.
    RefusalHead,
    /// A refusal reads the settings again.
    RefusalSettings,
    /// A refusal of a change of associations reads everything again.
    RefusalResource,
    /// A lookup that finds nothing reads row and head again.
    LookupRefusal,
    /// A version that does not exist is read again between two equal heads.
    VersionRefusal,
    /// A registration reads the lookup row again, after the head.
    LookupAgain,
    /// The highest version is the latest only if the head says so.
    LatestRead,
    /// A reference to the latest version finds a live one.
    LatestReference,
    /// A delete of the latest version finds a live one.
    LatestDelete,
    /// The rows of a subject are as many as the head counts.
    RowCount,
    /// Rows that are newer than the head do not count.
    RowRevision,
    /// The versions with an id have that id.
    UsageMoved,
    /// An id without a user is read again.
    UserAgain,
    /// Other contexts are as they were when the search of them ends.
    ContextsAgain,
    /// Writers finish a sweep before they write.
    SweepFirst,
    /// The purge revision is removed after the rows.
    RowsBeforePurgeEnd,
    /// Pins are written before their targets get notice of them.
    PinsFirst,
    /// A writer that takes a version away closes the intents of the pins that no version holds.
    CloseIntent,
    /// After an intent is closed, a version that holds its pins is looked for once more.
    HolderAgain,
    /// An import over a version closes the intents that have it as a target.
    SettleOverwritten,
    /// A writer that disables a version closes the intents that have it as a target.
    SettleDisabled,
    /// A refusal for a disabled target reads that target again.
    TargetAgain,
    /// A registration that does not commit removes its pins and chunks.
    ClearOwn,
    /// The intent of an earlier attempt is used again only if it is still open.
    IntentAgain,
    /// The id of an earlier attempt is used again only if no import has taken it.
    IdAgain,
    /// Configurations that lie apart have the stamp that their head or guard item names.
    ConfigStamp,
    /// A context is noted before its first version exists.
    ContextNote,
    /// A namespace is noted before its first resource exists.
    NamespaceHint,
    /// The search hint of a content is written before each attempt to commit its version.
    SearchHint,
    /// The counter passes an id before an import takes it.
    CounterRaise,
    /// A context's settings move before it is deleted.
    ContextMove,
    /// A context is still empty after that.
    ContextEmpty,
    /// A copy of a version is registered beside the head that it was made from.
    CopyHead,
    /// A refusal of an approval finds the draft still there.
    DraftAgain,
    /// A refusal to register reads the lookup row again.
    RefusalLookup,
    /// A response about a reference to the latest version finds its subject unchanged.
    LatestAgain,
    /// References to the schema's own subject agree with the head.
    OwnTarget,
    /// A KEK is read again after its DEK.
    KekAgain,
    /// Key and epoch are confirmed before the first write of a request.
    AccessBeforeWrite,
    /// They are confirmed before its response.
    AccessBeforeAnswer,
    /// A compiled policy is used only under its epoch.
    PolicyByEpoch,
}

impl ProtocolStep {
    /// All of them.
    pub const ALL: &'static [Self] = Self::VARIANTS;
}

/// One condition of one transaction, or one step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ProtocolGuard {
    /// A condition.
    Guard(PlanName, GuardName),
    /// A step.
    Step(ProtocolStep),
}

impl ProtocolGuard {
    /// All of them: first the conditions, transaction by transaction, then the steps.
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
    /// Returns a handle on the table without some guards. Only for tests that show the purpose of each.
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

    /// Whether a step is taken: always, except in tests that leave it out.
    pub fn enabled(&self, step: ProtocolStep) -> bool {
        !self.shared.disabled_guards.contains(&ProtocolGuard::Step(step))
    }

    /// Whether a step finds its condition true, or is left out.
    pub fn confirms(&self, step: ProtocolStep, condition: bool) -> bool {
        condition || !self.enabled(step)
    }
}
