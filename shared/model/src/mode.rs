//! The modes of a subject, a context or the registry, such as READWRITE, READONLY and IMPORT.

use strum::VariantArray;

/// What a subject, a context or the registry lets clients do (rest-api.md §6.5).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, VariantArray)]
pub enum Mode {
    /// The default mode, which allows reads and writes. The registry assigns the ids of new schemas.
    ReadWrite,
    /// Refuses changes of schemas and configurations. The mode itself can still be changed.
    ReadOnly,
    /// Confluent's mode `READONLY_OVERRIDE`, which here refuses writes exactly as `ReadOnly` does.
    ReadOnlyOverride,
    /// The mode for importing schemas from another registry. Each registration must name its schema id.
    Import,
    /// The mode of a whole registry that follows another one. As in `Import`, each registration must name its schema
    /// id.
    Forward,
}

impl Mode {
    /// All modes.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// Reads a mode name in any case.
    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|mode| mode.name().eq_ignore_ascii_case(text))
    }

    /// Returns the mode's name in the REST API, such as `READWRITE`.
    pub fn name(self) -> &'static str {
        match self {
            Self::ReadWrite => "READWRITE",
            Self::ReadOnly => "READONLY",
            Self::ReadOnlyOverride => "READONLY_OVERRIDE",
            Self::Import => "IMPORT",
            Self::Forward => "FORWARD",
        }
    }

    /// Whether this mode refuses changes of schemas and configurations.
    pub fn is_read_only(self) -> bool {
        matches!(self, Self::ReadOnly | Self::ReadOnlyOverride)
    }

    /// Whether registrations carry their ids, and are neither validated nor checked for compatibility.
    pub fn takes_ids(self) -> bool {
        matches!(self, Self::Import | Self::Forward)
    }
}
