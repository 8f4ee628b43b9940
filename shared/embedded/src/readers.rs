//! A pool of read-only `SQLite` connections. With a write-ahead log, they never wait for the connection that writes.

use crate::disk::failure;
use crate::lock;
use registrar_store::table::AttemptError;
use rusqlite::{Connection, ErrorCode, OpenFlags};
use std::sync::Mutex;

/// A pool of read-only connections to the database. A thread holds a connection for one read, so the pool never has
/// more connections than there are threads.
#[derive(Debug)]
pub(crate) struct ReaderPool {
    uri: String,
    idle: Mutex<Vec<Connection>>,
}

/// Opens a database to read it.
pub(crate) fn open(uri: &str) -> rusqlite::Result<Connection> {
    let flags = OpenFlags::SQLITE_OPEN_READ_ONLY | OpenFlags::SQLITE_OPEN_URI | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let db = Connection::open_with_flags(uri, flags)?;
    // `SQLite` opens its files at the first read.
    db.query_row("SELECT count(*) FROM sqlite_schema", (), |_| Ok(()))?;
    // Each commit empties the pages of every reader, which takes longer the more there can be.
    db.execute_batch("PRAGMA cache_size = 250")?;
    Ok(db)
}

impl ReaderPool {
    pub(crate) fn open(uri: String) -> rusqlite::Result<Self> {
        Ok(Self { idle: Mutex::new(vec![open(&uri)?]), uri })
    }

    pub(crate) fn with<T>(&self, read: impl FnOnce(&Connection) -> rusqlite::Result<T>) -> Result<T, AttemptError> {
        let idle = lock(&self.idle).pop();
        let db = idle.map_or_else(|| open(&self.uri), Ok).map_err(|error| match error.sqlite_error_code() {
            // Clients may hold all file descriptors. The first connection is soon free again.
            Some(ErrorCode::CannotOpen) => AttemptError::Busy(error.to_string()),
            _ => failure(error).into(),
        })?;
        let done = read(&db);
        lock(&self.idle).push(db);
        Ok(done.map_err(failure)?)
    }
}
