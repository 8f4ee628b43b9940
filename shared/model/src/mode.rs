//! Operating modes.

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
    /// Registration with given ids only.
    Import,
    /// Registration with given ids, for a whole registry that follows another one.
    Forward,
}

impl Mode {
    /// All modes.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// Reads a mode name in any case.
    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|mode| mode.name().eq_ignore_ascii_case(text))
    }

    /// The upper-case name.
    pub fn name(self) -> &'static str {
        match self {
            Self::ReadWrite => "READWRITE",
            Self::ReadOnly => "READONLY",
            Self::ReadOnlyOverride => "READONLY_OVERRIDE",
            Self::Import => "IMPORT",
            Self::Forward => "FORWARD",
        }
    }

    /// Whether writes are refused.
    pub fn is_read_only(self) -> bool {
        matches!(self, Self::ReadOnly | Self::ReadOnlyOverride)
    }

    /// Whether registrations carry their ids, and are neither validated nor checked for compatibility.
    pub fn takes_ids(self) -> bool {
        matches!(self, Self::Import | Self::Forward)
    }
}
