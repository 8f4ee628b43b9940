//! What a finding is about, apart from how it was found and worded.
//!
//! `Order.total` going from `string` to `int64` is a break for `check`, `type-changed` for `lint`, and drift if the field was
//! absent in between. All three are one [`Harm`], and have one [`FindingId`]. Users store these ids in `registrar.toml`, so
//! **the names of the kinds, the spelling of the values and the hash must never change**.

use crate::cause::{Cause, Direction, Edit};
use sha2::{Digest, Sha256};
use std::fmt;

const ID_BYTES: usize = 5;

#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub(crate) enum HarmKind {
    Alias,
    Default,
    Encoding,
    EncryptionEnds,
    IneffectiveAttribute,
    Keyword,
    MissingMessage,
    MissingValue,
    NameReused,
    Number,
    NumberNotReserved,
    NumberReused,
    NumberUsedTwice,
    Oneof,
    Package,
    Rename,
    Required,
    ReservationDropped,
    Size,
    Type,
}

pub(crate) struct Harm {
    kind: HarmKind,
    /// The full name of a type or field, or a place in a JSON document.
    element: String,
    old: String,
    new: String,
}

impl HarmKind {
    pub(crate) fn at(self, element: &str) -> Harm {
        self.change(element, "", "")
    }

    pub(crate) fn change(self, element: &str, old: impl fmt::Display, new: impl fmt::Display) -> Harm {
        Harm { kind: self, element: element.to_owned(), old: format!("{old}"), new: format!("{new}") }
    }
}

impl Harm {
    pub(crate) fn of_guessed_rename(cause: &Cause) -> Option<Self> {
        let Some(Edit::Alias(old_name)) = &cause.edit else { return None };
        Some(HarmKind::Rename.change(&cause.name, old_name.trim_start_matches('.'), ""))
    }

    pub(crate) fn id(&self, direction: Direction) -> FindingId {
        let mut hash = Sha256::new();
        for part in [self.kind.into(), direction.name(), &self.element, &self.old, &self.new] {
            hash.update(part);
            hash.update([0]);
        }
        let hash = hash.finalize();
        FindingId { bytes: std::array::from_fn(|index| hash[index]), is_of_one_file: self.is_of_one_file() }
    }

    /// Neither a package nor a place in a JSON document says which file is meant, and each subject has its own rules.
    fn is_of_one_file(&self) -> bool {
        self.element.is_empty() || self.element.contains('#') || self.kind == HarmKind::EncryptionEnds
    }
}

/// The name of one harm, as ten hexadecimal digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct FindingId {
    bytes: [u8; ID_BYTES],
    is_of_one_file: bool,
}

impl FindingId {
    /// Whether another harm in another file may have this id too.
    pub fn is_of_one_file(self) -> bool {
        self.is_of_one_file
    }

    /// The id of the rename that an Avro cause names as the reason for itself.
    pub fn of_guessed_rename(cause: &Cause) -> Option<Self> {
        Some(Harm::of_guessed_rename(cause)?.id(Direction::Backward))
    }

    /// The id of a field that is no longer encrypted.
    pub fn of_ended_encryption(field: &str) -> Self {
        HarmKind::EncryptionEnds.at(field).id(Direction::Backward)
    }
}

impl fmt::Display for FindingId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.bytes.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}
