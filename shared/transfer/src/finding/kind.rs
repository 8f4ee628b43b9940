//! `FindingKind`, the category of a reported conflict, difference or planned step.

use crate::entries::EntryKind;
use crate::inventory::SettingKind;
use serde::{Serialize, Serializer};
use std::cmp::Ordering;
use std::fmt;

/// The category of a reported conflict, difference or planned step, such as `version` or `register`. It is printed,
/// serialized and sorted by its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FindingKind {
    Alias,
    Configure,
    Count,
    Damaged,
    Encryption,
    Guid,
    Id,
    Incompatible,
    Latest,
    Level,
    Missing,
    Name,
    Older,
    Reference,
    /// `apply` refuses a version that the level allows, as when it corrupts values.
    Refused,
    Register,
    Text,
    Version,
    Entry(EntryKind),
    Setting(SettingKind),
}

impl FindingKind {
    /// Returns the kind's name in output. No two kinds may share a word, because the order relies on it.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Alias => "alias",
            Self::Configure => "configure",
            Self::Count => "count",
            Self::Damaged => "damaged",
            Self::Encryption => "encryption",
            Self::Guid => "guid",
            Self::Id => "id",
            Self::Incompatible => "incompatible",
            Self::Latest => "latest",
            Self::Level => "level",
            Self::Missing => "missing",
            Self::Name => "name",
            Self::Older => "older",
            Self::Reference => "reference",
            Self::Refused => "refused",
            Self::Register => "register",
            Self::Text => "text",
            Self::Version => "version",
            Self::Entry(kind) => kind.name(),
            Self::Setting(kind) => kind.name(),
        }
    }
}

impl Ord for FindingKind {
    fn cmp(&self, other: &Self) -> Ordering {
        self.name().cmp(other.name())
    }
}

impl PartialOrd for FindingKind {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl fmt::Display for FindingKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl Serialize for FindingKind {
    fn serialize<S: Serializer>(&self, output: S) -> Result<S::Ok, S::Error> {
        output.serialize_str(self.name())
    }
}
