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
    /// Reads of the table are strongly consistent, except for a few whose results are verified in another way. Without
    /// it, a lagging replica still returns a deleted version.
    StrongRead,
    /// A transaction whose response was lost is sent again with the same idempotency token, so that it commits at most
    /// once. Without it, after a lost response the transaction is evaluated again, and the client is told that its own
    /// write was another writer's.
    SameToken,
    /// A write that raises a stored number to a given value, such as an id counter, never lowers it. Without it, an
    /// import of a low id sets the counter back.
    OnlyUp,
    /// Before a request is refused because of a subject's state, that state is read again, and must be unchanged.
    /// Without it, a schema is refused because of a version that no longer exists, or a delete because of a state that
    /// never existed.
    RefusalHead,
    /// Before a request is refused because of the settings, they are read again, and must be unchanged. Without it, a
    /// write is refused for a level or mode that was never in force together with what it was judged by.
    RefusalSettings,
    /// Before a change of associations is refused, the resource and its subjects are read again, and must be unchanged.
    /// Without it, a change of associations is refused for a combination of two different moments.
    RefusalResource,
    /// Before a lookup reports that a subject does not have a schema, it looks again, and the subject must be
    /// unchanged. Without it, an existing version is not found.
    LookupRefusal,
    /// Before a version is reported as missing, it is read again, and the subject's revision must be unchanged. Without
    /// it, a request gets the wrong one of the two 404 codes, or a 404 for a version that existed all the time.
    VersionRefusal,
    /// A registration looks its schema up in the subject a second time, after it has read the subject's state. Without
    /// it, a schema that another writer has just registered is compared with itself, and refused or registered again.
    LookupAgain,
    /// A read of the latest version accepts the version with the highest number only if the subject's stored state
    /// names it as the latest. Without it, `latest` is a version newer than the head, or a deleted one.
    LatestRead,
    /// Resolving a reference to the latest version starts again if the version that it found is not live. Without it, a
    /// reference to the latest version is refused although the subject had one all the time.
    LatestReference,
    /// A delete of the latest version starts again if the version that it found is not live. Without it, such a delete
    /// is refused although the subject had a latest version all the time.
    LatestDelete,
    /// A read of a subject's versions starts again unless it finds as many as the subject's stored count says. Without
    /// it, a list of versions that never existed is returned.
    RowCount,
    /// An operation ignores the versions that were written after it read the subject's state. Without it, a list of
    /// versions that never existed is returned, and a copy of a version is taken for the one that another client makes
    /// at the same time.
    RowRevision,
    /// A list of the versions that use a schema id reads each of them, and starts again if one no longer has that id.
    /// Without it, a version with an id is missing from the list of its users while another version takes its number.
    UsageMoved,
    /// A read by id starts again if it finds the schema, but no version that uses it. Without it, an id that was just
    /// removed is still returned, without a subject.
    UserAgain,
    /// A search for a subject in other contexts reads the visited subjects again at its end, and they must be
    /// unchanged. Without it, a search finds a version in a later context although an earlier one had it all the time.
    ContextsAgain,
    /// Before a writer writes to a permanently deleted subject, it removes the old versions that are still in the
    /// table. Without it, a registration commits while `purge_revision` is set, and its version is invisible.
    SweepFirst,
    /// The mark of an unfinished permanent delete of a subject, `purge_revision`, is removed only after its versions.
    /// Without it, the versions stay for ever if a client dies between the two steps.
    RowsBeforePurgeEnd,
    /// The items that record new references are written before the referenced versions are marked as having a referrer.
    /// Without it, a delete sees the mark but no record, and takes the referenced version away.
    PinsFirst,
    /// Before a writer removes the record of a reference whose referring version it has not found, it stops the
    /// registration that wrote the record. Without it, a registration commits after its target was deleted.
    CloseIntent,
    /// After a writer has stopped a concurrent registration, it checks whether the registration had committed already.
    /// Without it, a pin is removed whose registration has just committed.
    HolderAgain,
    /// An import that overwrites a version stops the uncommitted registrations that refer to that version. Without it,
    /// a schema is registered that was checked against a text which an import has replaced.
    SettleOverwritten,
    /// A writer that disables a version stops the uncommitted registrations that refer to that version. Without it, a
    /// schema that refers to a version commits after that version was disabled.
    SettleDisabled,
    /// Before a reference to a disabled version is refused, that version is read again. Without it, a schema is refused
    /// for a disabled target, although it was registered as long as the target was disabled.
    TargetAgain,
    /// A registration that does not commit removes the items that it has written ahead of its transaction: the records
    /// of its references, and the parts of a large schema. Without it, a refused registration leaves pins and chunks.
    ClearOwn,
    /// A retried registration reuses the items that its earlier attempt has written ahead of the transaction only if no
    /// other writer has stopped that attempt. Without it, a registration tries for ever with a closed intent.
    IntentAgain,
    /// A retried registration reuses the schema id of its earlier attempt only if no import has taken it. Without it, a
    /// registration tries for ever with an id that an import has taken.
    IdAgain,
    /// A large configuration, which is stored in an item of its own, is accepted only if it has the revision and
    /// checksum that the item of its subject or scope names. Without it, a configuration that has just become small is
    /// read as absent.
    ConfigStamp,
    /// A context is added to the list of contexts before its first version is committed. Without it, a context has
    /// versions and is in no list.
    ContextNote,
    /// A namespace is added to the list of namespaces before its first resource exists. Without it, a namespace has
    /// resources and is in no list.
    NamespaceHint,
    /// A schema's entry in the search index is written before each attempt to commit its version. Without it, a version
    /// exists that no search finds.
    SearchHint,
    /// The id counter is raised to an id before an import commits that id. Without it, the counter is behind an id that
    /// was imported.
    CounterRaise,
    /// The delete of a context first raises the revision of the context's settings, so that running registrations in it
    /// must start again. Without it, a context is removed in which a registration is about to commit.
    ContextMove,
    /// The delete of a context checks again that it is empty, after raising the revision of its settings. Without it, a
    /// context is removed in which a registration has committed.
    ContextEmpty,
    /// A schema that was copied from a stored version is registered only if the subject has not changed since. Without
    /// it, a copy is made of a version that has changed.
    CopyHead,
    /// Before the approval of a draft is refused, the draft is read again, and must still exist. Without it, an
    /// approval is refused because of a version that came after the draft was discarded.
    DraftAgain,
    /// Before a registration is refused, it looks again whether the subject has the schema, and the result must be the
    /// same. Without it, a client that registers an existing schema is told that the subject is read-only.
    RefusalLookup,
    /// If a response depends on a reference to a subject's latest version, that subject is read again, and must be
    /// unchanged. Without it, a lookup by a reference to the latest version finds a version that never had that
    /// reference.
    LatestAgain,
    /// A schema's references to its own subject must agree with that subject's state as the registration has read it.
    /// Without it, a version refers to the latest version of its own subject as of two versions ago, or to one that was
    /// deleted with the subject.
    OwnTarget,
    /// An operation on a data encryption key (DEK) reads the wrapping key (KEK) again after the DEK. The KEK must be
    /// unchanged. Without it, a DEK is returned, or refused, with a state of its KEK that it never had.
    KekAgain,
    /// The caller's API key and the access policy are confirmed as unchanged before the first write of a request.
    /// Without it, an operation that begins with a write commits for a revoked key that its process remembers.
    AccessBeforeWrite,
    /// The caller's API key and the access policy are confirmed as unchanged before the response is sent. Without it, a
    /// request that reads nothing is judged by the key and policy that its process remembers.
    AccessBeforeAnswer,
    /// A compiled policy is used only while the table has the revision of the policy that it was compiled from. Without
    /// it, a process keeps its compiled policy after a change.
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
