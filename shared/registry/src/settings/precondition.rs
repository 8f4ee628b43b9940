//! Conditional writes of a configuration or mode, which succeed only if the setting is unchanged since the client read
//! it.
//!
//! Each attempt judges the setting that it has read, and its transaction has the revision of that read as a condition.
//! So of two writes that rest on one read, the second is refused.

use crate::{Registry, RegistryError};
use registrar_model::{Config, Mode};
use registrar_store::config_fingerprint;
use std::sync::Arc;

/// A hash of the configuration or mode that is set at one scope, for conditional writes. Values that are filled in or
/// inherited do not count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SettingStamp(pub u64);

impl SettingStamp {
    /// The hash that stands for a configuration or mode that is not set.
    pub const UNSET: Self = Self(0);

    /// Returns the hash of a stored configuration, or `UNSET` for `None`.
    pub fn of_config(config: Option<&Config>) -> Self {
        config.map_or(Self::UNSET, |config| {
            let hash = config_fingerprint(config).0;
            Self(u64::from_be_bytes(std::array::from_fn(|at| hash[at])).max(1))
        })
    }

    /// Returns the hash of a stored mode, or `UNSET` for `None`.
    pub fn of_mode(mode: Option<Mode>) -> Self {
        let mix = |hash: u64, byte: u8| hash.wrapping_mul(31).wrapping_add(byte.into());
        mode.map_or(Self::UNSET, |mode| Self(mode.name().bytes().fold(1, mix)))
    }
}

/// The values of a configuration or mode that an `If-Match` or `If-None-Match` header matches.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SettingStates {
    /// Matches any configuration or mode that is set, as `*` does in the header.
    Set,
    /// Matches a configuration or mode that has one of these hashes.
    Stamped(Vec<SettingStamp>),
}

impl SettingStates {
    fn include(&self, stamp: SettingStamp) -> bool {
        match self {
            Self::Set => stamp != SettingStamp::UNSET,
            Self::Stamped(stamps) => stamps.contains(&stamp),
        }
    }
}

/// The conditions that a stored configuration or mode must meet for a request to change it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Precondition {
    /// The setting must be in one of these states, as with `If-Match`.
    pub among: Option<SettingStates>,
    /// The setting must be in none of these states, as with `If-None-Match`.
    pub outside: Option<SettingStates>,
}

impl Registry {
    /// Returns a handle whose changes of a configuration or mode fail unless the stored one meets `precondition`.
    #[must_use]
    pub fn with_precondition(self, precondition: Precondition) -> Self {
        Self { precondition: (precondition != Precondition::default()).then(|| Arc::new(precondition)), ..self }
    }

    pub(super) fn check_config_precondition(&self, own: Option<&Config>) -> Result<(), RegistryError> {
        self.check_precondition(|| SettingStamp::of_config(own))
    }

    pub(super) fn check_mode_precondition(&self, own: Option<Mode>) -> Result<(), RegistryError> {
        self.check_precondition(|| SettingStamp::of_mode(own))
    }

    fn check_precondition(&self, stamp: impl FnOnce() -> SettingStamp) -> Result<(), RegistryError> {
        let Some(Precondition { among, outside }) = self.precondition.as_deref() else { return Ok(()) };
        let stamp = stamp();
        let holds = among.as_ref().is_none_or(|states| states.include(stamp))
            && outside.as_ref().is_none_or(|states| !states.include(stamp));
        if holds { Ok(()) } else { Err(RegistryError::PreconditionFailed) }
    }
}
