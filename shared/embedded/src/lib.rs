//! The embedded database, which stores the registry's table with `SQLite` inside the process: in a data folder, or in
//! memory.
//!
//! [`FolderTable`] and [`MemoryTable`] implement [`Table`](registrar_store::table::Table). Only this process writes to
//! them, so a [`CachedTable`] may stand in front of them. `docs/internals/embedded.md` has the design.
//!
//! A write to a folder is answered after `SQLite` has synced its write-ahead log. So acknowledged writes survive the
//! end of the process and a power failure. A call that the disk makes impossible fails with `StoreError::Disk`, and may
//! succeed later.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod backup;
mod cache;
mod cached;
mod damage;
mod data_dir;
mod disk;
mod error;
mod fairness;
mod folder;
mod group;
mod last_commit;
mod log;
mod lone_database;
mod marker;
mod memory;
mod other_writers;
mod private;
mod readers;
mod sql;
mod stamp;
mod takeover;
mod writer;

pub use backup::{RestoreCopy, backup};
pub use cache::{CacheRule, ItemCache};
pub use cached::CachedTable;
pub use data_dir::{FORMAT_NUMBER, holds_registry, is_data_folder, is_unused};
pub use disk::{FULL_DISK, is_disk_full};
pub use error::OpenError;
pub use folder::FolderTable;
pub use marker::Marker;
pub use memory::MemoryTable;

use std::sync::{Mutex, MutexGuard, PoisonError};

/// Locks a mutex even if it is poisoned. No panic leaves a value of this crate half changed.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
