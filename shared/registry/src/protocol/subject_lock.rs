//! Per-subject locks, which make the writers of one subject within one process take turns.
//!
//! Without the locks the responses would be the same, since every commit is conditioned on what was read, but most
//! commits would fail and start again. Other processes do not know of these locks. An operation takes at most one lock,
//! that of the subject which it was asked to write, before it reads anything for its decision, so there is no deadlock.

use crate::settings::SettingTarget;
use crate::{Registry, RegistryError};
use registrar_model::Subject;
use registrar_store::{RetryBudget, StoreError};
use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::OwnedMutexGuard;

/// The mutex for which the writers of one subject wait. They get it in the order of their arrival.
type Queue = Arc<tokio::sync::Mutex<()>>;

/// The in-process locks that make the writers of a subject take turns. Only subjects with a writer have an entry.
#[derive(Clone, Debug, Default)]
pub(crate) struct SubjectLocks(Arc<Mutex<HashMap<Subject, Queue>>>);

/// A writer's place in the queue of its subject. Dropping it lets the next writer in.
#[derive(Debug)]
pub(crate) struct SubjectLock {
    locks: SubjectLocks,
    subject: Subject,
    /// The subject's queue of writers. It is `None` only while this lock is being dropped.
    queue: Option<Queue>,
    held: Mutex<Option<OwnedMutexGuard<()>>>,
}

impl SubjectLocks {
    /// Returns a handle on the subject's lock, without taking the lock or waiting for it.
    pub(crate) fn of(&self, subject: &Subject) -> SubjectLock {
        let queue = self.with(|queues| Arc::clone(queues.entry(subject.clone()).or_default()));
        SubjectLock { locks: self.clone(), subject: subject.clone(), queue: Some(queue), held: Mutex::default() }
    }

    /// Runs `work` on the locked map of queues. It ignores poisoning, since the map would be valid after a panic.
    fn with<T>(&self, work: impl FnOnce(&mut HashMap<Subject, Queue>) -> T) -> T {
        work(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

impl SubjectLock {
    /// Takes the lock if it is free. Returns whether the writer has it now.
    pub(crate) fn try_hold(&self) -> bool {
        let mut held = self.held.lock().unwrap_or_else(PoisonError::into_inner);
        if held.is_none() {
            *held = self.queue.clone().and_then(|queue| queue.try_lock_owned().ok());
        }
        held.is_some()
    }

    /// Takes the subject's lock, and fails if the request's time runs out while it waits.
    async fn wait(&self, budget: &RetryBudget<'_>) -> Result<(), StoreError> {
        if !self.try_hold()
            && let Some(queue) = self.queue.clone()
        {
            let held = budget.within("wait for other writers of the subject", queue.lock_owned()).await?;
            *self.held.lock().unwrap_or_else(PoisonError::into_inner) = Some(held);
        }
        Ok(())
    }
}

impl Drop for SubjectLock {
    fn drop(&mut self) {
        let held = self.held.get_mut().unwrap_or_else(PoisonError::into_inner).take();
        let queue = self.queue.take();
        self.locks.with(|queues| {
            drop((held, queue));
            // Only the map refers to the queue: places are made and dropped only in here.
            if queues.get(&self.subject).is_some_and(|queue| Arc::strong_count(queue) == 1) {
                queues.remove(&self.subject);
            }
        });
    }
}

impl Registry {
    /// Waits for the subject's lock. Call it before the first read.
    pub(crate) async fn lock(&self, subject: &Subject) -> Result<SubjectLock, RegistryError> {
        let lock = self.locks.of(subject);
        self.wait_for(&lock).await?;
        Ok(lock)
    }

    /// Waits for a subject's lock. If it is taken, this request first gives up its turn at CPU-heavy work, which the
    /// holder of the lock may need.
    pub(crate) async fn wait_for(&self, lock: &SubjectLock) -> Result<(), RegistryError> {
        if !lock.try_hold() {
            self.leave_long_work().await;
        }
        Ok(lock.wait(&self.store.retry_budget()).await?)
    }

    /// Takes the subject's lock before its settings are changed. A context or the whole registry has no lock.
    pub(crate) async fn lock_target(&self, target: &SettingTarget) -> Result<Option<SubjectLock>, RegistryError> {
        match target {
            SettingTarget::Subject(subject) => self.lock(subject).await.map(Some),
            _ => Ok(None),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;
    use registrar_harness::TestTable;
    use registrar_store::Runtime;
    use std::sync::atomic::{AtomicUsize, Ordering};

    #[tokio::test(flavor = "multi_thread", worker_threads = 4)]
    async fn one_at_a_time_in_the_order_of_arrival_and_nothing_is_left() {
        let locks = SubjectLocks::default();
        let subject = Subject::parse("s");
        let inside = Arc::new(AtomicUsize::new(0));
        let served = Arc::new(Mutex::new(Vec::new()));
        let first = locks.of(&subject);
        assert!(first.try_hold());
        let mut waiting = Vec::new();
        for place in 0..50 {
            let queue = locks.of(&subject);
            let inside = Arc::clone(&inside);
            let served = Arc::clone(&served);
            // Polled once, so that places are taken in this order.
            let mut lock = Box::pin(queue.queue.clone().unwrap().lock_owned());
            assert!((&mut lock).now_or_never().is_none());
            waiting.push(tokio::spawn(async move {
                let held = lock.await;
                assert_eq!(inside.fetch_add(1, Ordering::SeqCst), 0);
                served.lock().unwrap().push(place);
                tokio::task::yield_now().await;
                inside.fetch_sub(1, Ordering::SeqCst);
                drop((held, queue));
            }));
        }
        assert!(!locks.of(&subject).try_hold(), "a later writer does not go first");
        assert!(locks.of(&Subject::parse("t")).try_hold(), "another subject is free");
        drop(first);
        for task in waiting {
            task.await.unwrap();
        }
        assert_eq!(*served.lock().unwrap(), (0..50).collect::<Vec<_>>());
        assert!(locks.with(|queues| queues.is_empty()));
    }

    #[tokio::test]
    async fn a_writer_that_gives_up_leaves_no_place_behind() {
        let locks = SubjectLocks::default();
        let subject = Subject::parse("s");
        let first = locks.of(&subject);
        assert!(first.try_hold());
        let second = locks.of(&subject);
        let store = TestTable::Embedded.not_made(Runtime::system()).store;
        let budget = store.retry_budget();
        {
            let mut wait = Box::pin(second.wait(&budget));
            assert!((&mut wait).now_or_never().is_none());
        }
        drop(second);
        drop(first);
        assert!(locks.with(|queues| queues.is_empty()));
        assert!(locks.of(&subject).try_hold());
    }
}
