//! A pool of read-only `SQLite` connections. With a write-ahead log, they never wait for the connection that writes.

use crate::disk::failure;
use crate::lock;
use registrar_store::table::AttemptError;
use rusqlite::config::DbConfig;
use rusqlite::{Connection, ErrorCode, OpenFlags};
use std::sync::{Mutex, PoisonError, RwLock};

/// The end of a URI with which a connection keeps the index of the log in its own memory, and so needs no room for the
/// `-shm` file. It takes no locks, so no connection may write meanwhile.
pub(crate) const PRIVATE_INDEX: &str = "&vfs=unix-none";

/// A pool of read-only connections to the database. A thread holds a connection for one read, so the pool never has
/// more connections than there are threads.
#[derive(Debug)]
pub(crate) struct ReaderPool {
    /// The URI of the database. Each read holds the lock, so that [`Self::reopen`] finds all connections idle.
    uri: RwLock<String>,
    idle: Mutex<Vec<Connection>>,
}

/// Opens a database to read it.
pub(crate) fn open(uri: &str) -> rusqlite::Result<Connection> {
    let flags = OpenFlags::SQLITE_OPEN_READ_ONLY | OpenFlags::SQLITE_OPEN_URI | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let db = Connection::open_with_flags(uri, flags)?;
    if uri.ends_with(PRIVATE_INDEX) {
        db.set_db_config(DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, true)?;
        db.execute_batch("PRAGMA locking_mode = EXCLUSIVE")?;
    }
    // `SQLite` opens its files at the first read.
    db.query_row("SELECT count(*) FROM sqlite_schema", (), |_| Ok(()))?;
    // Each commit empties the pages of every reader, which takes longer the more there can be.
    db.execute_batch("PRAGMA cache_size = 250")?;
    Ok(db)
}

impl ReaderPool {
    pub(crate) fn open(uri: String) -> rusqlite::Result<Self> {
        Ok(Self { idle: Mutex::new(vec![open(&uri)?]), uri: RwLock::new(uri) })
    }

    /// Closes all connections, and calls `change` while no read runs. That may replace the URI for later reads.
    pub(crate) fn reopen<T>(&self, change: impl FnOnce(&mut String) -> T) -> T {
        let mut uri = self.uri.write().unwrap_or_else(PoisonError::into_inner);
        lock(&self.idle).clear();
        change(&mut uri)
    }

    pub(crate) fn with<T>(&self, read: impl FnOnce(&Connection) -> rusqlite::Result<T>) -> Result<T, AttemptError> {
        let uri = self.uri.read().unwrap_or_else(PoisonError::into_inner);
        let idle = lock(&self.idle).pop();
        let db = idle.map_or_else(|| open(&uri), Ok).map_err(|error| match error.sqlite_error_code() {
            // Clients may hold all file descriptors. The first connection is soon free again.
            Some(ErrorCode::CannotOpen) => AttemptError::Busy(error.to_string()),
            _ => failure(error).into(),
        })?;
        let done = read(&db);
        lock(&self.idle).push(db);
        Ok(done.map_err(failure)?)
    }
}
