//! Scans the table for what an export needs to know. The list of subjects is not enough, because it omits a subject
//! that has only a configuration or drafts.

use crate::subjects::head::{APART, CONFIG, MODE, TOTAL};
use crate::table::attributes::Attributes;
use crate::table::{Item, PrimaryKey, limits};
use crate::{DraftList, Key, Scope, Store, StoreError, StoredIds, VersionRow};
use registrar_model::{SchemaId, Subject};

/// The most items in one page of the scan. DynamoDB ends a page earlier, at 1 MB.
const PAGE_ITEMS: usize = 5_000;

/// Something that a scan of the table has found, and that an export needs to know about.
#[derive(Clone, Debug)]
pub enum InventoryItem {
    /// A subject with versions or settings, or a context with settings.
    Scope {
        /// The subject that was found. A context is given as a subject with an empty name.
        subject: Subject,
        /// The number of the subject's versions, live and soft-deleted.
        versions: u64,
        /// Whether the subject or context has its own configuration or mode.
        has_settings: bool,
    },
    /// A subject with drafts.
    Drafts(Subject),
    /// A version of this subject, which may be soft-deleted.
    Version(Subject, Box<VersionRow>),
    /// A data encryption key (DEK) of this subject.
    Dek(Subject),
    /// The lowest schema id that may be assigned since a restore.
    Floor(SchemaId),
    /// An API key. The export learns only that one exists.
    Key,
    /// An audit event. The export learns only that one exists.
    Event,
}

impl Store {
    /// Scans one page of the table, starting after the key `after`. Returns what it found, and the key after which the
    /// next page starts. Versions are included only if `with_versions` is true.
    pub async fn inventory(
        &self,
        after: Option<&PrimaryKey>,
        with_versions: bool,
    ) -> Result<(Vec<InventoryItem>, Option<PrimaryKey>), StoreError> {
        if after.is_some_and(|after| !limits::fits(&after.pk, &after.sk)) {
            return Ok((Vec::new(), None));
        }
        let page = self.retry_call(|| self.shared.table.scan(after, PAGE_ITEMS)).await?;
        let items = page.items.into_iter().filter_map(|(at, item)| classify(&at, &item, with_versions).transpose());
        Ok((items.collect::<Result<_, _>>()?, page.next))
    }
}

fn classify(address: &PrimaryKey, item: &Item, with_versions: bool) -> Result<Option<InventoryItem>, StoreError> {
    let Some(key) = Key::parse(&address.pk, &address.sk) else { return Ok(None) };
    Ok(match key {
        Key::Layout => StoredIds::decode(item)?.floor.map(InventoryItem::Floor),
        Key::ListedKey(_) => Some(InventoryItem::Key),
        Key::EventByTime(_) => Some(InventoryItem::Event),
        Key::Dek(name) => Some(InventoryItem::Dek(Subject::parse(name.subject.as_str()))),
        Key::Drafts(subject) if !DraftList::decode(Some(item))?.entries.is_empty() => {
            Some(InventoryItem::Drafts(subject))
        }
        Key::Version(subject, _) if with_versions => {
            Some(InventoryItem::Version(subject, VersionRow::decode(item)?.into()))
        }
        Key::Head(subject) => classify_scope(subject, item)?,
        Key::Settings(Scope::Context(context), 0) => classify_scope(Subject::new(context, ""), item)?,
        _ => None,
    })
}

fn classify_scope(subject: Subject, item: &Item) -> Result<Option<InventoryItem>, StoreError> {
    let item = Attributes::of(item);
    let versions = item.count(TOTAL)?;
    let has_settings = [CONFIG, APART, MODE].iter().any(|name| item.get(name).is_some());
    Ok((versions > 0 || has_settings).then_some(InventoryItem::Scope { subject, versions, has_settings }))
}
