//! The states of a version (`docs/guides/versions.md`).

use strum::VariantArray;

/// Whether a version is enabled, deprecated or disabled. The state is not part of the schema's content, so no id or
/// hash depends on it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, VariantArray)]
pub enum VersionState {
    /// The version can be used without restriction. Every new version begins in this state.
    #[default]
    Enabled,
    /// The version works as an enabled one, and responses about it have a warning.
    Deprecated,
    /// The version serves only the readers of records that were written with it.
    Disabled,
}

impl VersionState {
    /// All states that a version can have.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// The most bytes of the note that a deprecated or disabled version can have.
    pub const MAX_NOTE_BYTES: usize = 500;

    /// Reads the name of a state in any case.
    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|state| state.name().eq_ignore_ascii_case(text))
    }

    /// Returns the state's name in the REST API, such as `DEPRECATED`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Enabled => "ENABLED",
            Self::Deprecated => "DEPRECATED",
            Self::Disabled => "DISABLED",
        }
    }
}

/// The state of a version, with the time at which it stopped being enabled.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum DatedState {
    /// The version is enabled, as every new version is.
    #[default]
    Enabled,
    /// The version is deprecated. It stopped being enabled at this time, in milliseconds since 1970.
    Deprecated(u64),
    /// The version is disabled. It stopped being enabled at this time, in milliseconds since 1970.
    Disabled(u64),
}

impl DatedState {
    /// The state without its time.
    pub fn undated(self) -> VersionState {
        match self {
            Self::Enabled => VersionState::Enabled,
            Self::Deprecated(_) => VersionState::Deprecated,
            Self::Disabled(_) => VersionState::Disabled,
        }
    }

    /// Returns when the version stopped being enabled, in milliseconds since the epoch; `None` if it is enabled.
    pub fn since(self) -> Option<u64> {
        match self {
            Self::Enabled => None,
            Self::Deprecated(since) | Self::Disabled(since) => Some(since),
        }
    }

    /// Whether the version is disabled.
    pub fn is_disabled(self) -> bool {
        matches!(self, Self::Disabled(_))
    }

    /// Returns the state after a change at the time `now`. A change between deprecated and disabled keeps the time.
    #[must_use]
    pub fn changed_to(self, state: VersionState, now: u64) -> Self {
        let since = self.since().unwrap_or(now);
        match state {
            VersionState::Enabled => Self::Enabled,
            VersionState::Deprecated => Self::Deprecated(since),
            VersionState::Disabled => Self::Disabled(since),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_enabling_forgets_the_time() {
        let disabled =
            DatedState::Enabled.changed_to(VersionState::Deprecated, 1).changed_to(VersionState::Disabled, 2);
        assert_eq!(disabled, DatedState::Disabled(1));
        let again = disabled.changed_to(VersionState::Enabled, 3).changed_to(VersionState::Deprecated, 4);
        assert_eq!(again, DatedState::Deprecated(4));
    }
}
