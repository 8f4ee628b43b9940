//! The table keys of the registry's feed of changes: of its outbox, its log, its consumers and their dead letters.

use crate::audit::fingerprint;
use crate::protocol::key::{SHARDS, escape};
use registrar_model::Subject;

pub(crate) const FEED_PK: &str = "FEED";
pub(crate) const LOG_PK: &str = "LOG";
/// The prefix of the partition keys of the outbox, where changes wait for their numbers in the feed. The event filter
/// on the table's stream depends on it.
const OUTBOX: &str = "OUT/";
const TURN: &str = "TURN/";
const PROGRESS: &str = "CON/";
const LETTERS: &str = "DEAD/";

/// Identifies a subject, a context or the whole registry, whose changes the feed keeps in order. It is a hash of the
/// name, since the name itself may be too long to be part of a key of the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct OrderingKey(u128);

impl OrderingKey {
    pub(crate) fn of(subject: &Subject) -> Self {
        let hash = fingerprint(subject.to_string().as_bytes()).0;
        Self(hash[..16].iter().fold(0, |number, &byte| number << 8 | u128::from(byte)))
    }

    pub(crate) fn turn_pk(self) -> String {
        format!("{TURN}{:032x}", self.0)
    }

    pub(crate) fn outbox_pk(self) -> String {
        outbox_pk(self.0.to_le_bytes()[0] % SHARDS)
    }

    pub(crate) fn outbox_sk(self, turn: u64) -> String {
        format!("{:032x}#{turn:020}", self.0)
    }

    pub(crate) fn parse(digits: &str) -> Option<Self> {
        u128::from_str_radix(digits, 16).ok().map(Self)
    }
}

pub(super) fn outbox_pk(shard: u8) -> String {
    format!("{OUTBOX}{shard}")
}

pub(crate) fn position_sk(position: u64) -> String {
    format!("{position:020}")
}

pub(crate) fn progress_pk(kind: &str) -> String {
    format!("{PROGRESS}{kind}")
}

pub(crate) fn letters_pk(consumer: &str) -> String {
    format!("{LETTERS}{}", escape(consumer))
}
