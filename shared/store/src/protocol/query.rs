//! Strongly consistent reads of ranges.

use super::key::{Key, unescape};
use crate::associations::item::ResourceItem;
use crate::associations::key::{ASSOCIATION_PREFIX, NAMESPACES_PK, namespace_pk, namespace_prefix, resource_name_pk};
use crate::contexts::key::CONTEXTS_PK;
use crate::references::key::pin_prefix;
use crate::references::pin::{Pin, PinKey};
use crate::schemas::key::{USAGE_PREFIX, guid_pk, schema_pk, usage_prefix, usages_of};
use crate::schemas::usage::Usage;
use crate::subjects::key::{namesake_pk, subject_pk};
use crate::table::{Fault, Item, Range, limits};
use crate::versions::key::VERSION_PREFIX;
use crate::versions::row::VersionRow;
use crate::{Store, StoreError};
use futures_util::future::Either;
use registrar_model::{ContextName, Guid, NamePattern, SchemaId, Subject, Version};
use std::cmp::Reverse;

/// How many rows a search from the newest reads at first. Mostly the first row is the wanted one.
const FIRST_ROWS: usize = 10;

impl Store {
    /// Every version row of a subject, ascending. Rows may be newer than a head read before; see `docs/internals/storage.md`.
    pub async fn versions(&self, subject: &Subject) -> Result<Vec<VersionRow>, StoreError> {
        let items = self.query(Range::all(subject_pk(subject), VERSION_PREFIX)).await?;
        items.iter().map(VersionRow::decode).collect()
    }

    /// The version row with the highest number.
    pub async fn highest_version(&self, subject: &Subject) -> Result<Option<VersionRow>, StoreError> {
        let items = self.query(Range::last(subject_pk(subject), VERSION_PREFIX)).await?;
        items.first().map(VersionRow::decode).transpose()
    }

    /// The highest version below `version` whose row is `wanted`: one small read if it is near.
    pub async fn highest_below(
        &self,
        subject: &Subject,
        version: Version,
        wanted: impl Fn(&VersionRow) -> bool,
    ) -> Result<Option<Version>, StoreError> {
        let below = Some(Key::Version(subject.clone(), version).sk());
        let last = Range::last(subject_pk(subject), VERSION_PREFIX);
        let mut range = Range { after: below, limit: Some(FIRST_ROWS), ..last };
        loop {
            let items = self.query(range.clone()).await?;
            let rows = items.iter().map(VersionRow::decode).collect::<Result<Vec<_>, _>>()?;
            if let Some(row) = rows.iter().find(|row| wanted(row)) {
                return Ok(Some(row.version));
            }
            let more = range.limit.is_some_and(|limit| rows.len() >= limit);
            let Some(lowest) = rows.last().filter(|_| more) else { return Ok(None) };
            range.after = Some(Key::Version(subject.clone(), lowest.version).sk());
            range.limit = None;
        }
    }

    /// The version rows of a subject after a version, ascending. There are no more if they are fewer than `limit`.
    pub async fn versions_after(
        &self,
        subject: &Subject,
        after: Option<Version>,
        limit: usize,
    ) -> Result<Vec<VersionRow>, StoreError> {
        let after = after.map(|after| Key::Version(subject.clone(), after).sk());
        let range = Range { after, limit: Some(limit), ..Range::all(subject_pk(subject), VERSION_PREFIX) };
        self.query(range).await?.iter().map(VersionRow::decode).collect()
    }

    /// The version rows of a subject that have an id. Two round trips.
    pub async fn versions_with(&self, subject: &Subject, id: SchemaId) -> Result<Vec<VersionRow>, StoreError> {
        let items = self.query(Range::all(schema_pk(subject.context(), id), usage_prefix(subject))).await?;
        let usages = items.iter().map(|item| Usage::decode(subject.context(), item)).collect::<Result<Vec<_>, _>>()?;
        let fetched = self.fetch(usages.iter().map(|usage| Key::Version(subject.clone(), usage.version))).await?;
        let rows = usages.iter().map(|usage| fetched.version(subject, usage.version)).collect::<Result<Vec<_>, _>>()?;
        Ok(rows.into_iter().flatten().filter(|row| row.id == id).collect())
    }

    /// One user of an id: the last in order.
    pub async fn any_usage(&self, context: &ContextName, id: SchemaId) -> Result<Option<Usage>, StoreError> {
        let items = self.query(Range::last(schema_pk(context, id), USAGE_PREFIX)).await?;
        items.first().map(|item| Usage::decode(context, item)).transpose()
    }

    /// The last `limit` users of an id among some subjects, from the last.
    pub async fn last_usages(
        &self,
        context: &ContextName,
        id: SchemaId,
        among: &NamePattern,
        limit: usize,
    ) -> Result<Vec<Usage>, StoreError> {
        let range = Range { limit: Some(limit), ..Range::last(schema_pk(context, id), usages_of(among)) };
        self.query(range).await?.iter().map(|item| Usage::decode(context, item)).collect()
    }

    /// The version of one subject with an id that was written last.
    pub async fn usage_in(&self, subject: &Subject, id: SchemaId) -> Result<Option<Usage>, StoreError> {
        let pk = schema_pk(subject.context(), id);
        let items = self.query(Range::all(pk, usage_prefix(subject))).await?;
        self.written_last(subject.context(), &items).await
    }

    /// Of the usages of one id by one subject, the one that was written last. An import may write a lower version after a higher
    /// one. The revisions of the rows decide, since the clocks of two writers may differ. Times only limit the rows that are read.
    pub(crate) async fn written_last(
        &self,
        context: &ContextName,
        items: &[Item],
    ) -> Result<Option<Usage>, StoreError> {
        const ROWS: usize = 16;
        let mut usages: Vec<Usage> = items.iter().map(|item| Usage::decode(context, item)).collect::<Result<_, _>>()?;
        if usages.len() < 2 {
            return Ok(usages.pop());
        }
        usages.sort_by_key(|usage| Reverse((usage.written, usage.version)));
        usages.truncate(ROWS);
        let keys = usages.iter().map(|usage| Key::Version(usage.subject.clone(), usage.version));
        let fetched = Box::pin(self.fetch(keys)).await?;
        let mut revisions = Vec::with_capacity(usages.len());
        for usage in usages {
            revisions.push((fetched.version(&usage.subject, usage.version)?.map(|row| row.created_at_revision), usage));
        }
        Ok(revisions.into_iter().max_by_key(|(revision, _)| *revision).map(|(_, usage)| usage))
    }

    /// The pins on a subject, or on one version of it, in the order of their keys. There are no more if they are fewer than
    /// `limit`.
    pub async fn pins(
        &self,
        target: &Subject,
        version: Option<Version>,
        after: Option<PinKey>,
        limit: usize,
    ) -> Result<Vec<Pin>, StoreError> {
        let after = after.map(|after| Key::Pin(after).sk());
        let range = Range { after, limit: Some(limit), ..Range::all(subject_pk(target), pin_prefix(version)) };
        self.query(range).await?.iter().map(|item| Pin::decode(target, item)).collect()
    }

    /// The subjects of this name that have had a version, sorted by context; not the one of the default context.
    pub async fn namesakes(&self, name: &str) -> Result<Vec<Subject>, StoreError> {
        let items = self.query(Range::all(namesake_pk(name), ".")).await?;
        items.iter().map(|item| Ok(Subject::new(context_name(item.sort_key())?, name))).collect()
    }

    /// The contexts that ever held a schema, but the default one, sorted.
    pub async fn contexts(&self) -> Result<Vec<ContextName>, StoreError> {
        let items = self.query(Range::all(CONTEXTS_PK.to_owned(), ".")).await?;
        items.iter().map(|item| context_name(item.sort_key())).collect()
    }

    /// Where a content has an id, sorted by context and id.
    pub async fn guid(&self, guid: Guid) -> Result<Vec<(ContextName, SchemaId)>, StoreError> {
        let items = self.query(Range::all(guid_pk(guid), ".")).await?;
        let mut ids = items.iter().map(context_and_id).collect::<Result<Vec<_>, _>>()?;
        ids.sort();
        Ok(ids)
    }

    /// A resource with its associations.
    pub async fn resource(&self, id: &str) -> Result<Option<ResourceItem>, StoreError> {
        self.get(&Key::Resource(id.to_owned())).await?.as_ref().map(ResourceItem::decode).transpose()
    }

    /// The resources of a name, in one namespace or in any.
    pub async fn resources_named(&self, name: &str, namespace: Option<&str>) -> Result<Vec<ResourceItem>, StoreError> {
        let prefix = namespace.map(namespace_prefix).unwrap_or_default();
        self.resources(Range::all(resource_name_pk(name), prefix)).await
    }

    /// The resources of a namespace.
    pub async fn resources_in(&self, namespace: &str) -> Result<Vec<ResourceItem>, StoreError> {
        self.resources(Range::all(namespace_pk(namespace), "")).await
    }

    /// The associations with a subject: each resource with only those.
    pub async fn associations_with(&self, subject: &Subject) -> Result<Vec<ResourceItem>, StoreError> {
        self.resources(Range::all(subject_pk(subject), ASSOCIATION_PREFIX)).await
    }

    /// The namespaces that may have resources, sorted.
    pub async fn namespaces(&self) -> Result<Vec<String>, StoreError> {
        let items = self.query(Range::all(NAMESPACES_PK.to_owned(), "=")).await?;
        items.iter().map(|item| Ok(item.sort_key().trim_start_matches('=').to_owned())).collect()
    }

    async fn resources(&self, range: Range) -> Result<Vec<ResourceItem>, StoreError> {
        self.query(range).await?.iter().map(ResourceItem::decode).collect()
    }

    pub(crate) fn query(&self, range: Range) -> impl Future<Output = Result<Vec<Item>, StoreError>> {
        if let Some(trace) = &self.trace {
            trace.note_range(&range);
        }
        match self.unread_proviso() {
            Some(_) => Either::Left(Box::pin(self.query_with_proviso(range))),
            None => Either::Right(self.read_range(range)),
        }
    }

    pub(crate) async fn read_range(&self, range: Range) -> Result<Vec<Item>, StoreError> {
        if !limits::fits(&range.pk, &range.prefix) {
            return Ok(Vec::new());
        }
        let read = self.retry_call_with((range, Vec::new()), |(mut range, mut items)| async move {
            let outcome = self.read_pages(&mut range, &mut items).await;
            (outcome.map(|()| std::mem::take(&mut items)), (range, items))
        });
        Ok(read.await?)
    }

    /// Reads page after page, until a call fails or there are enough items. `range` is left at the next page.
    async fn read_pages(&self, range: &mut Range, items: &mut Vec<Item>) -> Result<(), Fault> {
        loop {
            let page = self.shared.table.range(range, self.consistency()).await?;
            limits::check_page(range, &page)?;
            if items.is_empty() {
                *items = page.items;
            } else {
                items.extend(page.items);
            }
            if page.next.is_none() || range.limit.is_some_and(|limit| items.len() >= limit) {
                return Ok(());
            }
            // An empty page need not be the last one. But a page that repeats its start key would loop for ever.
            if page.next == range.after {
                return Err(Fault::Busy("a range goes on where it was".to_owned()));
            }
            range.after = page.next;
        }
    }
}

fn context_and_id(item: &Item) -> Result<(ContextName, SchemaId), StoreError> {
    let text = item.sort_key();
    let bad = || StoreError::Broken(format!("key part {text}"));
    let (context, id) = text.split_once('#').ok_or_else(bad)?;
    let id = id.parse().ok().and_then(SchemaId::new).ok_or_else(bad)?;
    Ok((context_name(&unescape(context))?, id))
}

fn context_name(text: &str) -> Result<ContextName, StoreError> {
    ContextName::parse(text).ok_or_else(|| StoreError::Broken(format!("context {text}")))
}
