//! The stored form of one entry in a context's list of subjects, which is called its directory.

use crate::protocol::parse_key::{Partition, unexpected_key};
use crate::table::attributes::{Attributes, text};
use crate::table::{Change, Item};
use crate::{Key, StoreError};
use registrar_model::{ContextName, Subject};

pub(crate) const STATE: &str = "st";
pub(crate) const HAS_MODE: &str = "hm";
pub(crate) const ALIAS: &str = "al";
pub(crate) const LIVE: &str = "L";
pub(crate) const ONLY_DISABLED: &str = "X";
pub(crate) const DELETED: &str = "D";

/// Whether a subject has live versions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ListedState {
    /// The subject has at least one live version.
    Live,
    /// All versions of the subject are soft-deleted.
    OnlyDeleted,
}

/// An entry in a context's list of subjects. A subject is listed if it has versions, or a mode or alias of its own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DirectoryEntry {
    /// The subject that the entry lists.
    pub subject: Subject,
    /// Whether the subject has live versions or only soft-deleted ones. `None` if it has no versions.
    pub state: Option<ListedState>,
    /// Whether the subject has live versions, and all of them are disabled.
    pub is_disabled: bool,
    /// Whether the subject has a mode of its own.
    pub has_mode: bool,
    /// The alias in the subject's configuration.
    pub alias: Option<String>,
}

impl DirectoryEntry {
    pub(crate) fn decode(context: &ContextName, item: &Item) -> Result<Self, StoreError> {
        let item = Attributes::of(item);
        let sk = item.sort_key();
        let Some(Key::Directory(subject)) = Partition::Directory(context.clone()).key(sk) else {
            return Err(unexpected_key("directory", sk));
        };
        let stored = item.optional_text(STATE)?;
        let state = match stored {
            None => None,
            Some(LIVE | ONLY_DISABLED) => Some(ListedState::Live),
            Some(DELETED) => Some(ListedState::OnlyDeleted),
            Some(other) => return Err(StoreError::Broken(format!("subject state {other}"))),
        };
        let alias = item.optional_text(ALIAS)?.map(str::to_owned);
        let is_disabled = stored == Some(ONLY_DISABLED);
        Ok(Self { subject, state, is_disabled, has_mode: item.flag(HAS_MODE)?, alias })
    }
}

/// Returns the write of an entry in the list of subjects with associations. Such a subject always has a live version.
pub(crate) fn put_live() -> Change {
    Change::Put(vec![(STATE, text(LIVE))])
}

/// Returns the code that the list of subjects stores for a subject with versions: all are soft-deleted, all live ones
/// are disabled, or one is usable. `live` counts the live versions, and `latest` is the highest that is not disabled.
pub(crate) fn state_of(live: u64, latest: Option<registrar_model::Version>) -> &'static str {
    match (live, latest) {
        (0, _) => DELETED,
        (_, None) => ONLY_DISABLED,
        (_, Some(_)) => LIVE,
    }
}
