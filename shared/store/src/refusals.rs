//! Stores the requests that the registry has refused, for a week.
//!
//! The records are written outside of transactions. Their partition key begins with `USE/`, like that of the records of
//! schema fetches, because older releases accept unknown items under that prefix.

use crate::audit::EXPIRES;
use crate::protocol::key::{escape, unescape};
use crate::table::attributes::{Attributes, number, text};
use crate::table::{Change, Edit, Item, Range};
use crate::{Key, Plan, PlanName, Store, StoreError};
use registrar_model::Subject;

pub(crate) const REFUSALS_PK: &str = "USE/R";
const REQUEST: &str = "rq";
const COUNT: &str = "n";
const KEPT_SECONDS: u64 = 7 * 86_400;
/// The most refused requests that one query reads. It is small, because each may have 100 KB.
const PAGE: usize = 100;
/// The most refused requests that one transaction removes. Their items must not exceed its 4 MB.
const REMOVED: usize = 25;

/// A request that the registry has refused, and how often. The table keeps such notes for a week.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RefusalNote {
    /// The subject of the request.
    pub subject: Subject,
    /// A hash that is the same for equal refusals, so that they are counted in one item.
    pub hash: u64,
    /// The description of the refused request. The store does not interpret it.
    pub request: String,
    /// How often one process has refused the request since it last stored this refusal. It is added to the stored
    /// count.
    pub count: u32,
}

fn prefix(subject: &Subject) -> String {
    format!("{}#", escape(&subject.to_string()))
}

impl Store {
    fn has_expired(&self, item: &Item) -> Result<bool, StoreError> {
        Ok(Attributes::of(item).count(EXPIRES)? <= self.runtime().now_millis() / 1000)
    }

    /// Stores a refused request for a week. Equal refusals within the same clock hour are counted in one item. Nothing
    /// is stored if the subject is too long for the key.
    pub async fn note_refusal(&self, note: &RefusalNote) -> Result<(), StoreError> {
        let now = self.runtime().now_millis() / 1000;
        let key = Key::Refusal(format!("{}{:08}#{:016x}", prefix(&note.subject), now / 3600, note.hash));
        if key.possible_address().is_some() {
            let edits = vec![
                Edit::Set(REQUEST, text(note.request.clone())),
                Edit::Add(COUNT, note.count.into()),
                Edit::Set(EXPIRES, number(now + KEPT_SECONDS)),
            ];
            self.update(key, Change::Update(edits), None).await?;
        }
        Ok(())
    }

    /// Reads the most recent refused requests about a subject, each as its description and how often it was refused.
    pub async fn refusals(&self, subject: &Subject) -> Result<Vec<(String, u64)>, StoreError> {
        let mut found = Vec::new();
        for item in
            self.query(Range { limit: Some(PAGE), ..Range::last(REFUSALS_PK.to_owned(), prefix(subject)) }).await?
        {
            if !self.has_expired(&item)? {
                found.push((Attributes::of(&item).text(REQUEST)?.to_owned(), Attributes::of(&item).count(COUNT)?));
            }
        }
        Ok(found)
    }

    /// Reads the refused requests about all subjects, in the order of their names, and passes each to `visit` with its
    /// subject, its description and its count. Returns false if it has stopped after about `limit` of them.
    pub async fn visit_refusals(
        &self,
        limit: usize,
        mut visit: impl FnMut(Subject, &str, u64),
    ) -> Result<bool, StoreError> {
        let mut after = None;
        for _ in 0..limit.div_ceil(PAGE) {
            let items =
                self.query(Range { after, limit: Some(PAGE), ..Range::all(REFUSALS_PK.to_owned(), "") }).await?;
            for item in &items {
                if !self.has_expired(item)? {
                    let subject = Subject::parse(&unescape(item.sort_key().split('#').next().unwrap_or_default()));
                    visit(subject, Attributes::of(item).text(REQUEST)?, Attributes::of(item).count(COUNT)?);
                }
            }
            if items.len() < PAGE {
                return Ok(true);
            }
            after = items.last().map(|last| last.sort_key().to_owned());
        }
        Ok(false)
    }

    /// Removes the expired records of refused requests, for a table that does not expire items by itself.
    pub async fn remove_expired_refusals(&self) -> Result<(), StoreError> {
        self.remove_expired_notes(REFUSALS_PK, Key::Refusal).await
    }

    /// Removes the expired items of the partition `pk`. `key_of` gives the key of an item by its sort key.
    pub(crate) async fn remove_expired_notes(&self, pk: &str, key_of: fn(String) -> Key) -> Result<(), StoreError> {
        let mut after = None;
        loop {
            let items = self.query(Range { after, limit: Some(REMOVED), ..Range::all(pk.to_owned(), "") }).await?;

            let mut plan = Plan::new(PlanName::Clear);
            let mut has_any = false;
            for item in &items {
                if self.has_expired(item)? {
                    plan.push(key_of(item.sort_key().to_owned()), Change::Delete, Vec::new());
                    has_any = true;
                }
            }
            if has_any {
                // After a conflict, the notes are left for the next call.
                self.commit(plan).await?;
            }

            let Some(last) = items.last() else { return Ok(()) };
            after = Some(last.sort_key().to_owned());
        }
    }
}
