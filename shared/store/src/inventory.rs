//! What only a scan of the table finds: no directory lists a subject that has only a configuration or drafts.

use crate::access::key::KEYS_PK;
use crate::drafts::key::DRAFTS;
use crate::subjects::head::{APART, CONFIG, MODE, TOTAL};
use crate::subjects::key::HEAD;
use crate::table::attributes::Attributes;
use crate::table::{Address, Item, limits};
use crate::verify::subject_of;
use crate::versions::key::VERSION_PREFIX;
use crate::{DraftList, Key, Store, StoreError, StoredIds, VersionRow};
use registrar_model::{SchemaId, Subject};

/// A page of DynamoDB ends earlier, at 1 MB.
const PAGE_ITEMS: usize = 5_000;

/// What an item tells an export.
#[derive(Clone, Debug)]
pub enum InventoryItem {
    /// A subject with versions or settings, or a context with settings.
    Scope {
        /// Its name.
        subject: Subject,
        /// The number of its versions, live and soft-deleted.
        versions: u64,
        /// Whether it has its own configuration or mode.
        has_settings: bool,
    },
    /// A subject with drafts.
    Drafts(Subject),
    /// A version.
    Version(Subject, Box<VersionRow>),
    /// The versions of a DEK of this subject.
    Dek(Subject),
    /// The id from which new schemas are numbered since a restore.
    Floor(SchemaId),
    /// An API key.
    Key,
    /// An audit event.
    Event,
}

impl Store {
    /// Scans one page after an address, and returns where the table goes on. Versions are included only `with_versions`.
    pub async fn inventory(
        &self,
        after: Option<&Address>,
        with_versions: bool,
    ) -> Result<(Vec<InventoryItem>, Option<Address>), StoreError> {
        if after.is_some_and(|after| !limits::fits(&after.pk, &after.sk)) {
            return Ok((Vec::new(), None));
        }
        let page = self.retry_call(|| self.shared.table.scan(after, PAGE_ITEMS)).await?;
        let items = page.items.into_iter().filter_map(|(at, item)| classify(at, &item, with_versions).transpose());
        Ok((items.collect::<Result<_, _>>()?, page.next))
    }
}

fn classify(
    Address { pk, sk }: Address,
    item: &Item,
    with_versions: bool,
) -> Result<Option<InventoryItem>, StoreError> {
    if pk == Key::Layout.address().pk {
        return Ok(StoredIds::decode(item)?.floor.map(InventoryItem::Floor));
    }
    if pk == KEYS_PK {
        return Ok(Some(InventoryItem::Key));
    }
    if pk.starts_with("EV/") {
        return Ok(Some(InventoryItem::Event));
    }
    if pk.starts_with("DEK/") {
        let subject = sk.split_once(crate::protocol::key::NAME_END).map(|(subject, _)| Subject::parse(subject));
        return Ok(subject.map(InventoryItem::Dek));
    }
    let is_scope = sk == HEAD || (sk == "#" && pk.starts_with("CFG/") && pk.ends_with("/0"));
    let is_drafts = sk == DRAFTS;
    if !(is_scope || is_drafts || (with_versions && sk.starts_with(VERSION_PREFIX))) {
        return Ok(None);
    }
    let Some(subject) = subject_of(&(pk, sk)) else { return Ok(None) };
    if is_drafts {
        return Ok((!DraftList::decode(Some(item))?.entries.is_empty()).then_some(InventoryItem::Drafts(subject)));
    }
    if !is_scope {
        return Ok(Some(InventoryItem::Version(subject, VersionRow::decode(item)?.into())));
    }
    let item = Attributes::of(item);
    let (versions, has_settings) =
        (item.count(TOTAL)?, [CONFIG, APART, MODE].iter().any(|name| item.get(name).is_some()));
    Ok((versions > 0 || has_settings).then_some(InventoryItem::Scope { subject, versions, has_settings }))
}
