//! One hazard of a version.

use registrar_formats::field_graph::FieldNode;
use registrar_formats::review::Site;

/// A mistake or a risk in a version that the registry accepts.
#[derive(Clone, Debug)]
pub struct Hazard {
    /// The kind of hazard, which decides whether it is a warning or a refusal.
    pub kind: HazardKind,
    /// The full name of the field or type; empty for the whole schema.
    pub name: String,
    /// Where the new version declares the affected field or type.
    pub site: Site,
    /// One line with the fact and the remedy.
    pub message: String,
}

/// The kinds of hazards.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HazardKind {
    /// A field that was encrypted is written as plain text.
    EncryptionEnds,
    /// A value that was encrypted may be written as plain text, depending on what producers send.
    EncryptionAtRisk,
    /// A rule selects a field for encryption whose type some clients do not encrypt.
    TypeNotEncrypted,
    /// A tag is written where it has no effect, such as on a type, or on a field without a scalar type.
    TagMisplaced,
    /// A tag, its key or its path is wrong only in its case.
    TagCase,
    /// A path in the metadata matches no field.
    TagWithoutField,
    /// A field that stays has lost a tag.
    TagDropped,
    /// A CEL rule names a field that the schema lacks.
    RuleWithoutField,
    /// The tags and rules cannot be checked, as when the schema is too large, or `registrar.toml` no longer has them.
    RulesUnchecked,
    /// The tags and rules cannot be checked, and the previous version has an active rule for field encryption.
    EncryptionUnchecked,
    /// The schema of a topic's keys gets another id.
    KeyChanged,
    /// The first message of a topic's Protobuf file has changed, so a running producer can mislabel its records.
    FirstMessageChanged,
    /// The schema's references lead to two different versions of one Avro type, and clients differ in which they use.
    /// It is also reported if there are too many referenced versions to rule that out.
    TypeInTwoVersions,
    /// After a change of metadata or rules, producers' lookups no longer find some live versions.
    VersionsUnfindable,
}

impl HazardKind {
    /// Returns the name in reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::EncryptionEnds => "ENCRYPTION_ENDS",
            Self::EncryptionAtRisk => "ENCRYPTION_AT_RISK",
            Self::TypeNotEncrypted => "TYPE_NOT_ENCRYPTED",
            Self::TagMisplaced => "TAG_MISPLACED",
            Self::TagCase => "TAG_CASE",
            Self::TagWithoutField => "TAG_WITHOUT_FIELD",
            Self::TagDropped => "TAG_DROPPED",
            Self::RuleWithoutField => "RULE_WITHOUT_FIELD",
            Self::RulesUnchecked | Self::EncryptionUnchecked => "RULES_UNCHECKED",
            Self::KeyChanged => "KEY_CHANGED",
            Self::FirstMessageChanged => "FIRST_MESSAGE_CHANGED",
            Self::TypeInTwoVersions => "TYPE_IN_TWO_VERSIONS",
            Self::VersionsUnfindable => "VERSIONS_UNFINDABLE",
        }
    }

    /// Returns whether `push` and `lint` refuse a version with this kind of hazard, unless an `accept` entry in
    /// `registrar.toml` approves it. Any other kind is a warning everywhere.
    pub fn is_refusal(self) -> bool {
        matches!(self, Self::EncryptionEnds | Self::EncryptionUnchecked)
    }
}

impl Hazard {
    /// Returns a hazard that has no place within the schema.
    pub fn of_schema(kind: HazardKind, message: String) -> Self {
        Self { kind, name: String::new(), site: Site::default(), message }
    }

    pub(super) fn of_field(kind: HazardKind, field: &FieldNode, message: String) -> Self {
        Self { kind, name: field.full_name.clone(), site: field.site.clone(), message }
    }
}
