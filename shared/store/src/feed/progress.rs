//! Stores the progress of each consumer of the feed of changes, such as a webhook, and the lease that says which
//! process runs it.

use super::key::progress_pk;
use crate::subjects::head::REVISION;
use crate::table::attributes::{Attributes, number, text};
use crate::table::{Change, Condition, Edit, Item, Range, TransactionOutcome};
use crate::{Key, Plan, PlanName, Store, StoreError};

const ASKED: &str = "ak";
const STATE: &str = "bd";
const UNTIL: &str = "hu";
const OWNER: &str = "ow";

/// The stored state and lease of one consumer of the feed. The default stands for a consumer that has saved nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The revision number of the consumer's stored progress: 0 before the first save, and one more with each save.
    pub revision: u64,
    /// What the consumer wants to remember, such as its cursor.
    pub state: String,
    /// The random id of the worker that holds the lease, and so may run this consumer. It is 0 if no worker does.
    pub owner: u64,
    /// The end of the lease by the owner's clock, in milliseconds since the epoch.
    pub until: u64,
    /// How many requests, such as for a resend, [`ask_consumer`] has left for the consumer. A save does not change it.
    pub asked: u64,
}

impl Progress {
    fn decode(item: &Item) -> Result<Self, StoreError> {
        let item = Attributes::of(item);
        Ok(Self {
            asked: item.count(ASKED)?,
            state: item.optional_text(STATE)?.unwrap_or_default().to_owned(),
            until: item.count(UNTIL)?,
            owner: item.count(OWNER)?,
            revision: item.count(REVISION)?,
        })
    }
}

/// Builds the transaction that asks a consumer of the feed for an action, such as a resend. It raises the consumer's
/// counter `asked`, which the process that runs the consumer then notices.
pub fn ask_consumer(kind: &'static str, name: &str) -> Plan {
    change(kind, name, Change::Update(vec![Edit::Add(ASKED, 1)]))
}

/// Builds the transaction that removes the stored state and lease of a consumer of the feed, such as a webhook.
pub fn forget_consumer(kind: &'static str, name: &str) -> Plan {
    change(kind, name, Change::Delete)
}

fn change(kind: &'static str, name: &str, change: Change) -> Plan {
    let mut plan = Plan::new(PlanName::Clear);
    plan.push(Key::Progress(kind.to_owned(), name.to_owned()), change, Vec::new());
    plan
}

impl Store {
    /// Reads the stored state and lease of a consumer of the feed. One that has saved nothing gets the default.
    pub async fn progress(&self, kind: &'static str, name: &str) -> Result<Progress, StoreError> {
        let item = self.get(&Key::Progress(kind.to_owned(), name.to_owned())).await?;
        Ok(item.as_ref().map(Progress::decode).transpose()?.unwrap_or_default())
    }

    /// Reads the name and the stored progress of each of the feed's consumers of one kind, such as `webhook`.
    pub async fn all_progress(&self, kind: &'static str) -> Result<Vec<(String, Progress)>, StoreError> {
        let items = self.query(Range::all(progress_pk(kind), "")).await?;
        items.iter().map(|item| Ok((item.sort_key().to_owned(), Progress::decode(item)?))).collect()
    }

    /// Saves the state and lease of a consumer of the feed, and raises `progress.revision`. Returns `false` if the
    /// stored progress has another revision, which a lost response can cause too. Like a commit, a successful save
    /// restarts the time that the request may wait.
    pub async fn save_progress(
        &self,
        kind: &'static str,
        name: &str,
        progress: &mut Progress,
    ) -> Result<bool, StoreError> {
        let edits = vec![
            Edit::Set(REVISION, number(progress.revision + 1)),
            Edit::Set(STATE, text(progress.state.clone())),
            Edit::Set(OWNER, number(progress.owner)),
            Edit::Set(UNTIL, number(progress.until)),
        ];
        let test = Some(Condition::Counts(REVISION, progress.revision));
        let saved = self.update(Key::Progress(kind.to_owned(), name.to_owned()), Change::Update(edits), test).await?;
        let Some(item) = saved else { return Ok(false) };
        *progress = Progress::decode(&item)?;
        self.deadline.renew(self.runtime().now());
        Ok(true)
    }

    /// Removes the stored state and lease of a consumer of the feed. It writes no audit event.
    pub async fn remove_progress(&self, kind: &'static str, name: &str) -> Result<(), StoreError> {
        let mut budget = self.retry_budget();
        while self.commit(forget_consumer(kind, name)).await? == TransactionOutcome::Conflict {
            budget.conflict("remove a consumer of the feed").await?;
        }
        Ok(())
    }
}
