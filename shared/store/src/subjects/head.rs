//! The item that stores a subject's state (its head): its revision, its latest version, its counts of versions, and its
//! own configuration and mode.

use super::directory::ALIAS;
use crate::StoreError;
use crate::codec::MetadataCipher;
use crate::settings::codec::decode_config;
use crate::table::Item;
use crate::table::attributes::{Attributes, optional_version};
use registrar_model::{Config, Mode, Version};

pub(crate) const REVISION: &str = "tag";
pub(crate) const DELETED_THROUGH: &str = "fl";
pub(crate) const DELETED_BEFORE: &str = "fb";
pub(crate) const HIGHEST: &str = "mx";
pub(crate) const LOST_THROUGH: &str = "lo";
pub(crate) const LATEST: &str = "lt";
pub(crate) const LAST_LATEST: &str = "ll";
pub(crate) const LIVE: &str = "lv";
pub(crate) const TOTAL: &str = "tt";
pub(crate) const PURGED: &str = "pv";
pub(crate) const INCOMING_REFERENCES_REVISION: &str = "ix";
pub(crate) const PURGE_REVISION: &str = "mk";
pub(crate) const HAS_REFERENCES: &str = "rr";
pub(crate) const HAS_DISABLED: &str = "hd";
pub(crate) const ASSOCIATIONS: &str = "ac";
pub(crate) const STRONG: &str = "sg";
pub(crate) const CONFIG: &str = "cf";
pub(crate) const MODE: &str = "md";
/// The attribute with the revision and checksum of a large configuration, which is stored in an item of its own. That
/// item has the same value.
pub(crate) const APART: &str = "ca";

/// The stored state of a subject as a whole, such as its latest version and its own settings. A subject that was never
/// written has the default state. The item is never removed, so that `revision` never falls.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Head {
    /// A counter that grows with each change of the subject's versions, settings or associations. A transaction makes
    /// such a change only if the revision is still the one that it has read.
    pub revision: u64,
    /// The subject's revision at its last delete as a whole, or 0. Versions that were written up to that revision count
    /// as deleted.
    pub deleted_through: u64,
    /// The revision of the second to last delete of the whole subject. Releases up to 0.6.0 do not update it.
    pub deleted_before: u64,
    /// The subject's highest version number, including soft-deleted versions. `None` if it has no versions.
    pub highest: Option<Version>,
    /// The highest number of a version that a restore or a repair has lost. New versions get higher numbers, unless an
    /// import names one.
    pub lost_through: Option<Version>,
    /// The subject's latest version: the highest one that is neither soft-deleted nor disabled.
    pub latest: Option<Version>,
    /// The version that was the latest when the subject last came to have none. It means nothing while there is a latest
    /// one. Releases up to 0.13.0 do not record it.
    pub last_latest: Option<Version>,
    /// How many versions of the subject are not soft-deleted.
    pub live: u64,
    /// How many versions the subject has, including soft-deleted ones.
    pub total: u64,
    /// A counter that grows with each new reference to a version of the subject. If it is 0, nothing refers to one.
    pub incoming_references_revision: u64,
    /// The revision at which the subject was deleted permanently, as long as the items of its versions are still being
    /// removed. While this is set, the subject counts as having no versions.
    pub purge_revision: Option<u64>,
    /// Whether any version has had references since the subject last had no versions at all. Only then can a lookup of
    /// a schema without references match a version that has some.
    pub has_references: bool,
    /// Whether any version of the subject was ever disabled. If not, registrations and checks skip the search for one.
    pub has_disabled: bool,
    /// How many associations with resources, such as topics, the subject has.
    pub associations: u64,
    /// How many of the subject's associations are STRONG: one at most, unless something is wrong.
    pub strong: u64,
    /// The subject's own configuration. Boxed, because it is large and rare, and every operation moves heads around.
    /// If it is stored in an item of its own, it is here only after
    /// [`Store::fetch_with_configs`](crate::Store::fetch_with_configs).
    pub config: Option<Box<Config>>,
    /// Whether the configuration is so large that it is stored in an item of its own.
    pub(crate) config_apart: bool,
    /// The subject's alias, if its configuration is large and stored in another item. This copy saves reading that
    /// item.
    alias: Option<Box<str>>,
    /// The subject's own mode.
    pub mode: Option<Mode>,
}

impl Head {
    /// The alias in the subject's own configuration.
    pub fn alias(&self) -> Option<&str> {
        self.config.as_deref().and_then(Config::alias).or(self.alias.as_deref())
    }

    pub(crate) fn decode(item: Option<&Item>, vault: &MetadataCipher<'_>) -> Result<Self, StoreError> {
        let Some(item) = item.map(Attributes::of) else { return Ok(Self::default()) };
        // In the order of the stored names.
        Ok(Self {
            associations: item.count(ASSOCIATIONS)?,
            alias: item.optional_text(ALIAS)?.map(Box::from),
            config_apart: item.get(APART).is_some(),
            config: item.optional_binary(CONFIG)?.map(|bytes| decode_config(bytes, vault).map(Box::new)).transpose()?,
            deleted_through: item.count(DELETED_THROUGH)?,
            deleted_before: item.count(DELETED_BEFORE)?,
            has_disabled: item.flag(HAS_DISABLED)?,
            incoming_references_revision: item.count(INCOMING_REFERENCES_REVISION)?,
            last_latest: optional_version(&item, LAST_LATEST)?,
            lost_through: optional_version(&item, LOST_THROUGH)?,
            latest: optional_version(&item, LATEST)?,
            live: item.count(LIVE)?,
            mode: decode_mode(&item, MODE)?,
            purge_revision: item.optional_number(PURGE_REVISION)?,
            highest: optional_version(&item, HIGHEST)?,
            has_references: item.flag(HAS_REFERENCES)?,
            strong: item.count(STRONG)?,
            revision: item.count(REVISION)?,
            total: item.count(TOTAL)?,
        })
    }
}

/// Decodes the mode in the attribute `name` of an item. Returns `None` if the item lacks that attribute.
pub(crate) fn decode_mode(item: &Attributes<'_>, name: &'static str) -> Result<Option<Mode>, StoreError> {
    let Some(text) = item.optional_text(name)? else { return Ok(None) };
    Mode::parse(text).map(Some).ok_or_else(|| StoreError::Broken(format!("unknown mode {text}")))
}
