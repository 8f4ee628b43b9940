//! A bounded in-memory log of the requests that this process has recently refused. It also decides which of them to
//! store in the table.

use registrar_api::RefusedRequest;
use registrar_model::Subject;
use registrar_store::RefusalNote;
use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The memory limit, in kilobytes, for the refused registrations and lookups that a process remembers. Each counts as
/// one kilobyte more than its own size.
const MAX_KILOBYTES: usize = 4_000;
/// The most refused requests that are remembered for one subject, so that one subject cannot push the others out.
pub(crate) const MAX_OF_SUBJECT: usize = 20;
/// The most kilobytes of refused requests that a process stores in the table in an hour. Each kilobyte costs one
/// DynamoDB write unit.
const KILOBYTES_PER_HOUR: usize = 500;
const HOUR_MILLIS: u64 = 3_600_000;

struct Entry {
    subject: Subject,
    hash: u64,
    request: RefusedRequest,
    kilobytes: usize,
    /// When this refused request was last queued or logged for the table, in hours since 1970, and how often it had
    /// been refused by then.
    noted: Option<(u64, u64)>,
}

#[derive(Default)]
pub(crate) struct Entries {
    /// The refused registrations and lookups that this process remembers, the least recent first.
    all: VecDeque<Entry>,
    hour: u64,
    written_kilobytes: usize,
    /// The records of refused registrations and lookups that are waiting to be written to the table.
    pub(crate) pending: VecDeque<RefusalNote>,
}

#[derive(Default)]
pub(crate) struct RefusalLog {
    entries: Mutex<Entries>,
    /// The lock of the task that writes refusals to the table. Each write adds to a stored count, so two tasks must not
    /// write the same refusal.
    pub(crate) writing: futures_util::lock::Mutex<()>,
}

impl RefusalLog {
    pub(crate) fn lock(&self) -> MutexGuard<'_, Entries> {
        self.entries.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Entries {
    /// Records a refused request, or raises the count of an equal one. `bytes` is the size of `request` in memory.
    pub(crate) fn count(&mut self, subject: Subject, hash: u64, now: u64, request: RefusedRequest, bytes: usize) {
        let known = self
            .all
            .iter()
            .rposition(|one| one.hash == hash && one.subject == subject)
            .and_then(|at| self.all.remove(at));
        let mut entry = known.unwrap_or_else(|| {
            let kilobytes = 1 + (bytes + subject.name().len()).div_ceil(1024);
            self.make_room(&subject, kilobytes);
            Entry { subject, hash, request, kilobytes, noted: None }
        });
        entry.request.count += 1;
        entry.request.ts = now;
        self.all.push_back(entry);
    }

    fn make_room(&mut self, subject: &Subject, kilobytes: usize) {
        if let Some(oldest) =
            (0..self.all.len()).rev().filter(|&at| self.all[at].subject == *subject).nth(MAX_OF_SUBJECT - 1)
        {
            self.all.remove(oldest);
        }
        let mut total = kilobytes + self.all.iter().map(|one| one.kilobytes).sum::<usize>();
        while total > MAX_KILOBYTES
            && let Some(oldest) = self.all.pop_front()
        {
            total -= oldest.kilobytes;
        }
    }

    /// Returns what to store in the table for the refused request that `count` has just recorded. Returns `None` if
    /// this was done for the same entry less than about a day ago, or if it would exceed the hourly limit of writes.
    pub(crate) fn due(&mut self) -> Option<RefusalNote> {
        let entry = self.all.back_mut()?;
        let hour = entry.request.ts / HOUR_MILLIS;
        // While the table fails, the cap is not renewed, which bounds the pending notes.
        if self.hour != hour && self.pending.is_empty() {
            (self.hour, self.written_kilobytes) = (hour, 0);
        }
        if entry.noted.is_some_and(|(then, _)| hour < then + 24)
            || self.written_kilobytes + entry.kilobytes > KILOBYTES_PER_HOUR
        {
            return None;
        }
        self.written_kilobytes += entry.kilobytes;
        let before = entry.noted.replace((hour, entry.request.count)).map_or(0, |(_, count)| count);
        let count = (entry.request.count - before).try_into().unwrap_or(u32::MAX);
        Some(RefusalNote {
            subject: entry.subject.clone(),
            hash: entry.hash,
            request: serde_json::json!(entry.request).to_string(),
            count,
        })
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = (&Subject, &RefusedRequest)> {
        self.all.iter().map(|one| (&one.subject, &one.request))
    }

    pub(crate) fn of(&self, subject: &Subject) -> Vec<RefusedRequest> {
        self.all.iter().rev().filter(|one| one.subject == *subject).map(|one| one.request.clone()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refuse(entries: &mut Entries, subject: u64, hash: u64, hour: u64) -> Option<u32> {
        entries.count(Subject::parse(&subject.to_string()), hash, hour * HOUR_MILLIS, RefusedRequest::default(), 9_000);
        entries.due().map(|note| note.count)
    }

    #[test]
    fn a_repeated_refusal_is_due_once_a_day() {
        let mut entries = Entries::default();
        assert_eq!((0..50).filter_map(|hour| refuse(&mut entries, 0, 0, hour)).collect::<Vec<_>>(), [1, 24, 24]);
    }

    #[test]
    fn a_flood_keeps_to_the_bounds() {
        for (subjects, kept) in [(1, MAX_OF_SUBJECT), (1_000, MAX_KILOBYTES / 10)] {
            let mut entries = Entries::default();
            let written = (0..1_000).filter_map(|hash| refuse(&mut entries, hash % subjects, hash, 1)).count();
            assert_eq!((written, entries.all.len()), (KILOBYTES_PER_HOUR / 10, kept));
        }
    }
}
