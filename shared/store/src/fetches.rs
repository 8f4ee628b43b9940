//! Records the last day on which each principal has fetched a schema. These records are written outside of
//! transactions, and may outlive their schema.

use crate::protocol::key::escape;
use crate::protocol::parse_key::{NotePartition, unexpected_key};
use crate::table::attributes::{Attributes, number};
use crate::table::{Change, Condition, Edit, Item, Range};
use crate::{Key, Store, StoreError};
use registrar_model::{ContextName, Guid, SchemaId};
use std::sync::atomic::Ordering;

const FETCHES_PK: &str = "USE";
const DAY: &str = "dy";
/// The attribute with the day on which the registry began to record who fetches which schema. It is in the table's
/// metadata item, which every process reads at its start anyway.
const SINCE: &str = "us";

/// Identifies a schema that a client has fetched, in the records of who uses which schema.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum FetchedSchema {
    /// A schema that is identified by its context and its id.
    Id(ContextName, SchemaId),
    /// A schema that was fetched by its guid. A guid names no context, so the fetch counts for every id of that schema.
    Guid(Guid),
}

/// Whether a client uses a schema to read or to write messages, judged by how it asks for the schema.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum FetchKind {
    /// The client has fetched the schema by id or guid, as consumers do.
    Read,
    /// The client has got the schema's id through a subject, as producers do, for example by a registration or a
    /// lookup.
    Write,
}

impl FetchKind {
    /// Returns `read` or `write`, the name of this kind of fetch in table keys, logs and responses.
    pub fn name(self) -> &'static str {
        match self {
            Self::Read => "read",
            Self::Write => "write",
        }
    }

    /// Parses `read` or `write`.
    pub fn parse(name: &str) -> Option<Self> {
        [Self::Read, Self::Write].into_iter().find(|kind| kind.name() == name)
    }
}

/// The last day on which one principal has fetched a schema, either as a consumer or as a producer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LastFetch {
    /// The principal that has fetched the schema.
    pub principal: String,
    /// Whether the principal fetched the schema as a consumer or as a producer.
    pub kind: FetchKind,
    /// The day of the last fetch, in days since the epoch.
    pub day: u64,
}

pub(crate) fn fetches_pk(schema: &FetchedSchema) -> String {
    match schema {
        FetchedSchema::Id(context, id) => format!("{FETCHES_PK}/{}/{}", escape(context.as_str()), id.get()),
        FetchedSchema::Guid(guid) => format!("{FETCHES_PK}/G/{guid}"),
    }
}

fn decode(schema: &FetchedSchema, item: &Item) -> Result<LastFetch, StoreError> {
    let Some(Key::Fetch(_, kind, principal)) = NotePartition::Fetches(schema.clone()).key(item.sort_key()) else {
        return Err(unexpected_key("fetch", item.sort_key()));
    };
    Ok(LastFetch { principal, kind, day: Attributes::of(item).number(DAY)? })
}

impl Store {
    /// Records the day on which a principal fetched a schema, unless a later day is stored already.
    pub async fn note_fetch(&self, schema: &FetchedSchema, fetch: &LastFetch) -> Result<(), StoreError> {
        self.raise(Key::Fetch(schema.clone(), fetch.kind, fetch.principal.clone()), DAY, fetch.day).await
    }

    /// Reads who has fetched a schema: the last day for each principal, as a consumer and as a producer.
    pub async fn last_fetches(&self, schema: &FetchedSchema) -> Result<Vec<LastFetch>, StoreError> {
        self.query(Range::all(fetches_pk(schema), "")).await?.iter().map(|item| decode(schema, item)).collect()
    }

    /// Stores `day` as the first day on which the registry records who fetches which schema, unless one is stored.
    pub async fn begin_fetches(&self, day: u64) -> Result<(), StoreError> {
        if self.fetches_since().await?.is_none() {
            let change = Change::Update(vec![Edit::Set(SINCE, number(day))]);
            self.update(Key::Layout, change, Some(Condition::Below(SINCE, 1))).await?;
        }
        Ok(())
    }

    /// Removes the day on which the recording of fetches began, so that the next recording gets a later one. The
    /// recorded fetches stay. Returns whether such a day was stored.
    pub async fn end_fetches(&self) -> Result<bool, StoreError> {
        if self.fetches_since().await?.is_none() {
            return Ok(false);
        }
        self.update(Key::Layout, Change::Update(vec![Edit::Remove(SINCE)]), Some(Condition::Above(SINCE, 0))).await?;
        Ok(true)
    }

    /// Reads the day, counted from the epoch, since which the registry has recorded who fetches which schema. Returns
    /// `None` if that recording has not begun, or was ended.
    pub async fn fetches_since(&self) -> Result<Option<u64>, StoreError> {
        self.get(&Key::Layout).await?.map_or(Ok(None), |item| Attributes::of(&item).optional_number(SINCE))
    }

    /// Whether the recording of schema fetches had begun when this process last read the table's layout item, which
    /// stores its first day. It makes no read.
    pub fn saw_fetch_record(&self) -> bool {
        self.shared.saw_fetch_record.load(Ordering::Relaxed)
    }

    pub(crate) fn note_fetch_record_in(&self, layout: &Item) {
        self.shared.saw_fetch_record.store(layout.get(SINCE).is_some(), Ordering::Relaxed);
    }
}
