//! The kinds of changes that audit events and the feed of changes report, such as a registration or a deleted subject.

use strum::{EnumString, IntoStaticStr, VariantNames};

/// A kind of change to a registry. Its name, such as `registered`, is the `outcome` of an audit event. With the prefix
/// `registrar.`, it is the `type` of an event in the feed of changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "camelCase")]
#[expect(missing_docs, reason = "each name says what has happened")]
pub enum ChangeKind {
    Registered,
    RegisteredUnchecked,
    Imported,
    ClearedForImport,
    VersionDeleted,
    VersionDeletedPermanently,
    VersionUndeleted,
    VersionDeprecated,
    VersionDisabled,
    VersionEnabled,
    SubjectDeleted,
    SubjectDeletedPermanently,
    AssociationsChanged,
    AssociationsDeleted,
    DraftCreated,
    DraftDiscarded,
    DraftApproved,
    ConfigChanged,
    ConfigDeleted,
    ModeChanged,
    ModeDeleted,
    ContextDescribed,
    ContextDeleted,
    ContentRuleChanged,
    ContentRuleDeleted,
    KekCreated,
    KekChanged,
    KekDeleted,
    KekDeletedPermanently,
    KekUndeleted,
    DekCreated,
    DekRewrapped,
    DekDeleted,
    DekDeletedPermanently,
    DekUndeleted,
    ExporterCreated,
    ExporterChanged,
    ExporterPaused,
    ExporterResumed,
    ExporterReset,
    ExporterDeleted,
    KeyCreated,
    KeyRotated,
    KeyRevoked,
    KeyRestored,
    KeysExported,
    PolicyChanged,
    FeedSwitchedOn,
    FeedSwitchedOff,
    WebhookResent,
    WebhookForgotten,
    IdsReserved,
}

/// The names of all kinds of changes, such as `registered`, as the `outcome` of an audit event has them.
pub const OUTCOMES: &[&str] = ChangeKind::VARIANTS;

impl ChangeKind {
    /// Parses the name of a kind of change, such as `registered`. Returns `None` for an unknown name, which another
    /// release may have written.
    pub fn parse(name: &str) -> Option<Self> {
        name.parse().ok()
    }

    /// Returns the name of this kind of change, such as `registered`, as events and the table have it.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Whether this kind of change concerns an encryption key, a KEK or a DEK.
    pub fn is_of_key_registry(self) -> bool {
        matches!(
            self,
            Self::KekCreated
                | Self::KekChanged
                | Self::KekDeleted
                | Self::KekDeletedPermanently
                | Self::KekUndeleted
                | Self::DekCreated
                | Self::DekRewrapped
                | Self::DekDeleted
                | Self::DekDeletedPermanently
                | Self::DekUndeleted
        )
    }
}
