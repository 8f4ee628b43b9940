//! Records the last day on which each principal has fetched a schema. These records are written outside of
//! transactions, and may outlive their schema. Each is stored twice: with its schema, and with its principal.

use crate::audit::fingerprint;
use crate::protocol::key::escape;
use crate::protocol::parse_key::{NotePartition, unexpected_key};
use crate::table::attributes::{Attributes, binary, number, schema_id, text, wrong};
use crate::table::{Change, Condition, Edit, Item, Range};
use crate::{Key, Store, StoreError};
use registrar_model::{ContextName, Guid, SchemaId, Subject};
use std::sync::atomic::Ordering;

const FETCHES_PK: &str = "USE";
const DAY: &str = "dy";
const KIND: &str = "kd";
const CONTEXT: &str = "cx";
const ID: &str = "id";
const GUID: &str = "gd";
const SUBJECT: &str = "sj";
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

/// One way in which a client has fetched a schema.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Fetch {
    /// The schema.
    pub schema: FetchedSchema,
    /// Whether the client has asked as a consumer or as a producer.
    pub kind: FetchKind,
    /// The subject that the request has named, if it has named one that has the schema.
    pub subject: Option<Subject>,
}

/// A hash of the subject that a fetch has named. The name itself would not fit into a key beside the principal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct SubjectDigest(pub(crate) u64);

impl SubjectDigest {
    /// Returns the hash of `subject`.
    pub fn of(subject: &Subject) -> Self {
        let hash = fingerprint(subject.to_string().as_bytes());
        Self(hash.0[..8].iter().fold(0, |digest, byte| digest << 8 | u64::from(*byte)))
    }
}

/// The last day on which one principal has fetched a schema, either as a consumer or as a producer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LastFetch {
    /// The principal that has fetched the schema.
    pub principal: String,
    /// Whether the principal fetched the schema as a consumer or as a producer.
    pub kind: FetchKind,
    /// The subject that the request has named. Releases up to 0.13.0 recorded none.
    pub subject: Option<SubjectDigest>,
    /// The day of the last fetch, in days since the epoch.
    pub day: u64,
}

pub(crate) fn fetches_pk(schema: &FetchedSchema) -> String {
    match schema {
        FetchedSchema::Id(context, id) => format!("{FETCHES_PK}/{}/{}", escape(context.as_str()), id.get()),
        FetchedSchema::Guid(guid) => format!("{FETCHES_PK}/G/{guid}"),
    }
}

pub(crate) fn principal_fetches_pk(principal: &str) -> String {
    format!("{FETCHES_PK}/P/{}", escape(principal))
}

/// Returns the part of a sort key that says how a schema was fetched, such as `read` or `write@` with a digest.
pub(crate) fn way_of(kind: FetchKind, subject: Option<SubjectDigest>) -> String {
    subject.map_or_else(|| kind.name().to_owned(), |SubjectDigest(digest)| format!("{}@{digest:016x}", kind.name()))
}

/// Parses what [`way_of`] has written.
pub(crate) fn parse_way(text: &str) -> Option<(FetchKind, Option<SubjectDigest>)> {
    let Some((kind, digest)) = text.split_once('@') else { return Some((FetchKind::parse(text)?, None)) };
    Some((FetchKind::parse(kind)?, Some(SubjectDigest(u64::from_str_radix(digest, 16).ok()?))))
}

/// Returns the edits that describe a fetch in the item of its principal.
fn describing(Fetch { schema, kind, subject }: &Fetch) -> Vec<Edit> {
    let mut edits = match schema {
        FetchedSchema::Id(context, id) => {
            vec![Edit::Set(CONTEXT, text(context.as_str().to_owned())), Edit::Set(ID, number(id.get()))]
        }
        FetchedSchema::Guid(guid) => vec![Edit::Set(GUID, binary(guid.0))],
    };
    edits.push(Edit::Set(KIND, text(kind.name())));
    edits.extend(subject.as_ref().map(|subject| Edit::Set(SUBJECT, text(subject.to_string()))));
    edits
}

/// Decodes the item of a principal into its fetch and the last day of that.
fn decode_described(item: &Item) -> Result<(Fetch, u64), StoreError> {
    let item = Attributes::of(item);
    let invalid = |name| wrong(name, item.get(name));
    let schema = if let Some(guid) = item.optional_digest(GUID)? {
        FetchedSchema::Guid(Guid(guid))
    } else {
        let context = ContextName::parse(item.text(CONTEXT)?).ok_or_else(|| invalid(CONTEXT))?;
        FetchedSchema::Id(context, schema_id(&item, ID)?)
    };
    let kind = FetchKind::parse(item.text(KIND)?).ok_or_else(|| invalid(KIND))?;
    let subject = item.optional_text(SUBJECT)?.map(Subject::parse);
    Ok((Fetch { schema, kind, subject }, item.number(DAY)?))
}

fn decode(schema: &FetchedSchema, item: &Item) -> Result<LastFetch, StoreError> {
    let Some(Key::Fetch(_, kind, subject, principal)) = NotePartition::Fetches(schema.clone()).key(item.sort_key())
    else {
        return Err(unexpected_key("fetch", item.sort_key()));
    };
    Ok(LastFetch { principal, kind, subject, day: Attributes::of(item).number(DAY)? })
}

impl Store {
    /// Records the day on which a principal fetched a schema, unless a later day is stored already.
    pub async fn note_fetch(&self, fetch: &Fetch, principal: &str, day: u64) -> Result<(), StoreError> {
        let subject = fetch.subject.as_ref().map(SubjectDigest::of);
        self.raise(Key::Fetch(fetch.schema.clone(), fetch.kind, subject, principal.to_owned()), DAY, day).await?;

        let key = Key::FetchBy(
            principal.to_owned(),
            format!("{}#{}", fetches_pk(&fetch.schema), way_of(fetch.kind, subject)),
        );
        let mut edits = describing(fetch);
        edits.push(Edit::Set(DAY, number(day)));
        self.update(key, Change::Update(edits), Some(Condition::NotReached(DAY, day))).await?;
        Ok(())
    }

    /// Reads up to `limit` of the fetches of a principal, each with its last day.
    pub async fn fetches_by(&self, principal: &str, limit: usize) -> Result<Vec<(Fetch, u64)>, StoreError> {
        let range = Range { limit: Some(limit), ..Range::all(principal_fetches_pk(principal), "") };
        self.query(range).await?.iter().map(decode_described).collect()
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
