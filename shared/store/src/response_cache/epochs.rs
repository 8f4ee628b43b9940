//! Builds the writes by which a transaction invalidates the cached responses of all processes.
//!
//! Each sixteenth of the subjects has an *epoch*, a small item whose value a writer replaces to invalidate responses
//! about them. Subjects share an epoch if they share a copy of the settings, so the epochs add no conflicts between
//! their writers. The value is random, so it does not come back in a restored table.

use crate::Store;
use crate::protocol::guards::PlanName;
use crate::protocol::key::{COPIES, Key, Scope};
use crate::protocol::plan::Action;
use crate::table::attributes::binary;
use crate::table::{Change, Write};
use std::collections::BTreeSet;

pub(crate) const VALUE: &str = "ep";

pub(crate) fn response_epoch_pk(shard: u8) -> String {
    format!("EPO/{shard}")
}

/// Which cache epochs a transaction replaces. A new epoch invalidates the cached responses about its subjects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EpochUpdate {
    None,
    /// Invalidates the cached responses about the subjects that the transaction changes, and about the subjects that
    /// share a cache epoch with them.
    Subjects,
    All,
}

impl PlanName {
    /// Returns which cache epochs this kind of transaction replaces by default. A registration that overwrites a
    /// version, and a change of associations that deletes a subject, also replace those of their subjects.
    pub(crate) const fn raises(self) -> EpochUpdate {
        match self {
            Self::DeleteVersion
            | Self::PurgeVersion
            | Self::SetState
            | Self::Undelete
            | Self::DeleteSubject
            | Self::PurgeSubject
            | Self::ClearSubject
            | Self::SetSubject => EpochUpdate::Subjects,
            Self::SetScope | Self::SetKey | Self::SetPolicy => EpochUpdate::All,
            Self::Register
            | Self::Pin
            | Self::Clear
            | Self::Sweep
            | Self::EndSweep
            | Self::Reindex
            | Self::SetDrafts
            | Self::RemoveContext
            | Self::Associate
            | Self::DescribeContext
            | Self::SetKek
            | Self::RemoveKek
            | Self::SetDeks => EpochUpdate::None,
        }
    }
}

impl Store {
    /// Returns the writes that invalidate the cached responses which a transaction with these actions outdates. Each
    /// gives a new random value to the cache epoch of one sixteenth of the subjects.
    pub(crate) fn raises(&self, raise: EpochUpdate, actions: &[Action]) -> Vec<Write> {
        let of_subject = |action: &Action| match (&action.key, &action.change) {
            (Key::Head(subject), change) if !matches!(change, Change::Check) => Some(Scope::copy_for(subject)),
            _ => None,
        };
        match raise {
            EpochUpdate::Subjects => self.new_epochs(actions.iter().filter_map(of_subject).collect::<BTreeSet<_>>()),
            EpochUpdate::All => self.new_epochs(0..COPIES),
            EpochUpdate::None => Vec::new(),
        }
    }

    pub(crate) fn new_epochs(&self, shards: impl IntoIterator<Item = u8>) -> Vec<Write> {
        let change = Change::Put(vec![(VALUE, binary(self.runtime().token().to_be_bytes()))]);
        let write = |shard| Write {
            address: Key::ResponseEpoch(shard).address(),
            change: change.clone(),
            conditions: Vec::new(),
        };
        shards.into_iter().map(write).collect()
    }
}
