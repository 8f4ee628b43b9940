//! Names each kind of transaction, and each guard against races: the conditions of transactions, and steps such as
//! reading an item again. Tests switch each guard off by its name, to see what goes wrong. `docs/internals/storage.md`
//! says what each is for.

use super::plan::GuardName;
use crate::Store;
use std::fmt;
use std::sync::Arc;
use strum::VariantArray;

/// The kinds of transactions that the store sends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, VariantArray)]
pub enum PlanName {
    /// The transaction that registers or imports a version.
    Register,
    /// The writes that mark versions as referenced by a schema that is being registered or undeleted. Each is sent by
    /// itself, not in a transaction.
    Pin,
    /// Housekeeping, such as removing unused items or expired events, or maintaining the feed of changes and the state
    /// of its consumers.
    Clear,
    /// A soft delete of a version.
    DeleteVersion,
    /// The permanent delete of one version.
    PurgeVersion,
    /// The transaction that enables, deprecates or disables a version.
    SetState,
    /// The transaction that makes a soft-deleted version live again.
    Undelete,
    /// A soft delete of a subject.
    DeleteSubject,
    /// A permanent delete of a subject.
    PurgeSubject,
    /// The permanent delete of a subject's soft-deleted versions, to make room for an import.
    ClearSubject,
    /// A transaction that removes the items of some versions of a permanently deleted subject.
    Sweep,
    /// The transaction that records that all versions of a permanently deleted subject have been removed from the
    /// table.
    EndSweep,
    /// A transaction that corrects a subject's entries in the search index.
    Reindex,
    /// A change of a subject's configuration and mode.
    SetSubject,
    /// The transaction that creates a draft, or removes one without registering it.
    SetDrafts,
    /// A change of the settings of the registry or of a context.
    SetScope,
    /// The transaction that removes an empty context from the list of contexts.
    RemoveContext,
    /// A change of the associations between a resource, such as a topic, and subjects.
    Associate,
    /// The creation of a context, or a change of its description.
    DescribeContext,
    /// The transaction that creates, changes, soft-deletes or undeletes a key encryption key (KEK).
    SetKek,
    /// The permanent delete of a key encryption key (KEK).
    RemoveKek,
    /// A change of the versions of a data encryption key (DEK).
    SetDeks,
    /// The creation, rotation or revocation of an API key, or a change of an exporter. It is also used for transactions
    /// that only record an event, such as an export of the API keys.
    SetKey,
    /// A change of the access policy, which consists of the grants of roles and the custom policies.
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
    /// Reads of the table are strongly consistent, except for a few whose results are verified in another way.
    StrongRead,
    /// A transaction whose response was lost is sent again with the same idempotency token, so that it commits at most
    /// once.
    SameToken,
    /// A write that raises a stored number to a given value, such as an id counter, never lowers it.
    OnlyUp,
    /// Before a request is refused because of a subject's state, that state is read again, and must be unchanged.
    RefusalHead,
    /// Before a request is refused because of the settings, they are read again, and must be unchanged.
    RefusalSettings,
    /// Before a change of associations is refused, the resource and its subjects are read again, and must be unchanged.
    RefusalResource,
    /// Before a lookup reports that a subject does not have a schema, it looks again, and the subject must be
    /// unchanged.
    LookupRefusal,
    /// Before a version is reported as missing, it is read again, and the subject's revision must be unchanged.
    VersionRefusal,
    /// A registration looks its schema up in the subject a second time, after it has read the subject's state.
    LookupAgain,
    /// A read of the latest version accepts the version with the highest number only if the subject's stored state
    /// names it as the latest.
    LatestRead,
    /// Resolving a reference to the latest version starts again if the version that it found is not live.
    LatestReference,
    /// A delete of the latest version starts again if the version that it found is not live.
    LatestDelete,
    /// A read of a subject's versions starts again unless it finds as many as the subject's stored count says.
    RowCount,
    /// An operation ignores the versions that were written after it read the subject's state.
    RowRevision,
    /// A list of the versions that use a schema id reads each of them, and starts again if one no longer has that id.
    UsageMoved,
    /// A read by id starts again if it finds the schema, but no version that uses it.
    UserAgain,
    /// A search for a subject in other contexts reads the visited subjects again at its end, and they must be
    /// unchanged.
    ContextsAgain,
    /// Before a writer writes to a permanently deleted subject, it removes the old versions that are still in the
    /// table.
    SweepFirst,
    /// The mark of an unfinished permanent delete of a subject, `purge_revision`, is removed only after its versions.
    RowsBeforePurgeEnd,
    /// The items that record new references are written before the referenced versions are marked as having a referrer.
    PinsFirst,
    /// Before a writer removes the record of a reference whose referring version it has not found, it stops the
    /// registration that wrote the record.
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
    /// A large configuration, which is stored in an item of its own, is accepted only if it has the revision and
    /// checksum that the item of its subject or scope names.
    ConfigStamp,
    /// A context is added to the list of contexts before its first version is committed.
    ContextNote,
    /// A namespace is added to the list of namespaces before its first resource exists.
    NamespaceHint,
    /// A schema's entry in the search index is written before each attempt to commit its version.
    SearchHint,
    /// The id counter is raised to an id before an import commits that id.
    CounterRaise,
    /// The delete of a context first raises the revision of the context's settings, so that running registrations in it
    /// must start again.
    ContextMove,
    /// The delete of a context checks again that it is empty, after raising the revision of its settings.
    ContextEmpty,
    /// A schema that was copied from a stored version is registered only if the subject has not changed since.
    CopyHead,
    /// Before the approval of a draft is refused, the draft is read again, and must still exist.
    DraftAgain,
    /// Before a registration is refused, it looks again whether the subject has the schema, and the result must be the
    /// same.
    RefusalLookup,
    /// If a response depends on a reference to a subject's latest version, that subject is read again, and must be
    /// unchanged.
    LatestAgain,
    /// A schema's references to its own subject must agree with that subject's state as the registration has read it.
    OwnTarget,
    /// An operation on a data encryption key (DEK) reads the wrapping key (KEK) again after the DEK. The KEK must be
    /// unchanged.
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

    /// Returns a handle on the table whose transactions leave out the named conditions. It is only for tests, and has
    /// no effect on the conditions of the feed of changes.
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
