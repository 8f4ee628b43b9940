//! Stamps each commit with a number, to detect a `SQLite` write-ahead log that does not belong to the database file
//! beside it.
//!
//! `SQLite` applies any valid log that lies beside a database. If a folder is copied in two passes, the log of the
//! first pass can survive beside the database of the second. Its old pages then hide newer ones, and ids are assigned
//! again.
//!
//! So each commit writes a stamp into the first page, which goes to the log and reaches the database file with a
//! checkpoint. A log with commits 41 to 50 belongs to a file at commit 40, or to a file that has one of the log's own
//! stamps. A file at 60 is newer than the log, and a file at 30 lacks commits that the log does not have either.
//!
//! The stamp is in two header fields that `SQLite` leaves to applications. Earlier releases and other tools leave it
//! unchanged.

use rusqlite::Connection;
use std::fs::File;
use std::hash::{BuildHasher, RandomState};
use std::io::{self, ErrorKind, Read};
use std::path::Path;

const MAGIC: &[u8] = b"SQLite format 3\0";
const HEADER_BYTES: u64 = 100;
// Offsets in the header (`https://sqlite.org/fileformat2.html#the_database_header`).
const PAGE_COUNT: usize = 28;
const USER_VERSION: usize = 60;
const APPLICATION_ID: usize = 68;
/// Limits the commit number and the writer id to 31 bits, because the pragmas that store them take signed numbers.
const MASK: u32 = u32::MAX >> 1;

/// A random id that the writer thread chooses at its start, and stores with its commits. It tells apart two copies of a
/// data folder that have made equally many commits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct WriterId(u32);

impl WriterId {
    pub(crate) fn random() -> Self {
        Self(u32::try_from(RandomState::new().hash_one(()) & u64::from(MASK)).unwrap_or_default())
    }

    /// Writes the next commit number and this writer's id into the database header, within the open transaction.
    pub(crate) fn stamp(self, db: &Connection) -> rusqlite::Result<()> {
        let commit = next_commit(read_commit(db)?);
        db.execute_batch(&format!("PRAGMA user_version = {commit}; PRAGMA application_id = {}", self.0))
    }
}

/// Returns the number of the last commit that the connection sees.
pub(crate) fn read_commit(db: &Connection) -> rusqlite::Result<u32> {
    db.prepare_cached("PRAGMA user_version")?.query_row((), |row| row.get(0)).map(i32::cast_unsigned)
}

fn next_commit(commit: u32) -> u32 {
    commit.wrapping_add(1) & MASK
}

/// What the header of a database records about its last commit: the number, the writer and the count of pages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Stamp {
    commit: u32,
    writer: WriterId,
    pages: u32,
}

impl Stamp {
    /// Reads the number and writer of the last commit from a database's first page. Returns `None` if the bytes do not
    /// begin with the header of a `SQLite` database.
    pub(crate) fn of_page(page: &[u8]) -> Option<Self> {
        if !page.starts_with(MAGIC) {
            return None;
        }
        let field = |at: usize| page.get(at..)?.first_chunk().copied().map(u32::from_be_bytes);
        Some(Self { commit: field(USER_VERSION)?, writer: WriterId(field(APPLICATION_ID)?), pages: field(PAGE_COUNT)? })
    }

    /// Reads the number and writer of the last commit from a database file, ignoring its log. The process must not have
    /// the database open, because closing a file releases all of the process's locks on it.
    pub(crate) fn of_file(database: &Path) -> io::Result<Option<Self>> {
        let mut header = Vec::new();
        match File::open(database) {
            Ok(file) => file.take(HEADER_BYTES).read_to_end(&mut header).map(|_| Self::of_page(&header)),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Whether this stamp's commit is older than the commit with the number `commit`. Commit numbers wrap around, so
    /// the half of all numbers that follows this one counts as later.
    pub(crate) fn is_before(self, commit: u32) -> bool {
        (1..=MASK / 2).contains(&(commit.wrapping_sub(self.commit) & MASK))
    }

    /// Whether a write-ahead log with the commits `logged` belongs to a database file whose last commit is `self`. It
    /// does if it is empty, begins with the next commit, or contains the file's commit.
    pub(crate) fn matches_log(self, logged: &[Self]) -> bool {
        let Some(first) = logged.first() else { return true };
        // An earlier release changes only the number of pages, which never falls.
        let covers_file =
            |stamp: &Self| stamp.commit == self.commit && stamp.writer == self.writer && stamp.pages >= self.pages;
        first.commit == next_commit(self.commit) || logged.iter().any(covers_file)
    }
}
