//! Records the number of the database's last commit in the data folder's lock file, so that lost commits can be
//! detected.
//!
//! A database without its log, or with half of it, is a valid earlier state, and so is the `items.db` of a backup. Only
//! another file can show that commits are missing. So the lock file holds the number of the last commit's
//! [stamp](crate::stamp): if it says 50, and the database with its log ends at 42, the folder is refused.
//!
//! The number is written after the commit is durable, and is never synced. A crash can therefore leave it too low or
//! unreadable, but never too high, and neither refuses a folder. Earlier releases change neither the stamp nor the
//! content of the lock file.

use crate::stamp;
use rusqlite::Connection;
use std::error::Error;
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;

/// The digits of the commit number in the lock file. The width is fixed, so each number fully overwrites the last.
const DIGITS: usize = 10;

/// Writes the number of the last commit into the lock file.
#[derive(Debug)]
pub(crate) struct LastCommit {
    file: File,
    recorded: Option<u32>,
}

impl LastCommit {
    pub(crate) fn new(file: File) -> Self {
        Self { file, recorded: None }
    }

    /// Writes the number of the database's last commit into the lock file. A failure is only logged, because the commit
    /// is durable already, and only the check for lost writes gets weaker.
    pub(crate) fn record(&mut self, db: &Connection) {
        if let Err(error) = self.try_record(db) {
            tracing::warn!(%error, "the last commit was not noted in the lock file");
        }
    }

    fn try_record(&mut self, db: &Connection) -> Result<(), Box<dyn Error>> {
        // After a failed rollback, the connection still sees a stamp that was never committed.
        if !db.is_autocommit() {
            return Ok(());
        }
        let commit = stamp::read_commit(db)?;
        if self.recorded.replace(commit) != Some(commit) {
            self.file.write_all_at(format!("{commit:0DIGITS$}\n").as_bytes(), 0)?;
        }
        Ok(())
    }
}

/// Reads the number of the last commit from the lock file. Returns `None` if that has no complete number.
pub(crate) fn read(lock: &File) -> io::Result<Option<u32>> {
    let mut line = [0; DIGITS + 1];
    let length = lock.read_at(&mut line, 0)?;
    let digits = str::from_utf8(&line[..length]).ok().and_then(|text| text.strip_suffix('\n'));
    Ok(digits.filter(|digits| digits.len() == DIGITS).and_then(|digits| digits.parse().ok()))
}
