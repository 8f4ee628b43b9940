//! `FolderTable`, which stores the registry's table in a `SQLite` database in a data folder, with one writer thread and
//! concurrent readers.

use crate::data_dir::{DataDir, Format};
use crate::disk::{FULL_DISK, is_disk_full};
use crate::fairness::yield_if_over_budget;
use crate::group::{WriteOutcome, WriteResult};
use crate::readers::ReaderPool;
use crate::writer::{self, WriteSet, Writer};
use crate::{Marker, OpenError, disk, private, sql, takeover};
use registrar_store::table::{
    AttemptError, Consistency, Item, Page, PrimaryKey, Range, ReadOutcome, ScanPage, Table, TableCall, Transaction,
    TransactionOutcome, Write, limits,
};
use registrar_store::{RefusalCause, StoreError};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use tokio::sync::Semaphore;

/// About how many bytes of a range of keys are read on the request's own thread: a few hundred keys, in less than a
/// millisecond. A longer range is read again on a blocking thread.
const SHORT_RANGE_BYTES: usize = 16 << 10;
/// How many reads of ranges that exceed `SHORT_RANGE_BYTES` run at a time. They run on blocking threads.
const LONG_RANGES: usize = 2;
const IS_BACKUP: &str = "the data folder is read-only, because it is a backup; to write to it, run `registrar restore BACKUP --data NEW --old ORIGINAL`";

/// The registry's table of items, stored with `SQLite` in a data folder. Calls need a tokio runtime.
///
/// The order of the fields matters when they are dropped: the readers close first, then the writer, which removes the
/// write-ahead log, and the folder's lock is released last.
#[derive(Debug)]
pub struct FolderTable {
    readers: Arc<ReaderPool>,
    long_ranges: Arc<Semaphore>,
    /// The thread that makes all writes. It is missing if the table was opened only for reading, and as long as the
    /// disk has been full since the table was opened.
    writer: OnceLock<Writer>,
    /// Whether the folder still has [`Marker::New`], the file which says that no item has been written to it yet.
    is_new: AtomicBool,
    /// Whether the database is known to be corrupt.
    is_damaged: AtomicBool,
    dir: DataDir,
}

impl FolderTable {
    /// Opens the table in `dir`. Makes the folder and an empty table if they are missing, and converts a folder of
    /// registrar 0.1.0. A folder that this process may only read is opened as it is ([`FolderTable::is_read_only`]).
    /// On a full disk the table answers reads, and takes writes as soon as there is room.
    ///
    /// # Errors
    /// One line that says what is wrong and where. For example, the folder cannot be used, another process holds it,
    /// its format is newer than this program, its file is not a database, or it has lost acknowledged writes.
    pub fn open(dir: &Path) -> Result<Self, OpenError> {
        let dir = DataDir::claim(dir)?;
        if dir.format()? == Format::First {
            takeover::take_over(&dir)?;
        }
        dir.check_room();
        dir.check_whole()?;
        Self::over(dir)
    }

    /// Opens an existing table without changing a byte of its data. Every write is refused. A read that finds the
    /// database corrupt still creates the file of [`Marker::Damaged`] in the folder.
    pub fn open_to_read(dir: &Path) -> Result<Self, OpenError> {
        let dir = DataDir::inspect(dir)?;
        if dir.format()? == Format::First {
            return Err(OpenError::unusable(
                dir.path(),
                "has the format of registrar 0.1.0; run `registrar upgrade` first",
            ));
        }
        dir.check_whole()?;
        Self::over(dir)
    }

    pub(crate) fn over(mut dir: DataDir) -> Result<Self, OpenError> {
        let is_damaged = dir.is_still_damaged()?;
        if is_damaged {
            tracing::error!(folder = %dir.path().display(), "{}", disk::DAMAGED);
            dir.forbid_writing();
        } else if !dir.is_read_only() {
            Marker::Damaged.remove(dir.path())?;
        }
        let is_new = AtomicBool::new(Marker::New.is_in(dir.path()));
        let file = dir.database();
        let writer = if dir.is_read_only() {
            OnceLock::new()
        } else if dir.lacks_room() {
            tracing::warn!(folder = %dir.path().display(), "{FULL_DISK}, so writes fail until there is room");
            OnceLock::new()
        } else {
            OnceLock::from(start_writer(&dir)?)
        };
        let readers = ReaderPool::open(dir.uri(&file)?).map_err(|error| OpenError::sqlite(Some(&file), &error))?;
        Ok(Self {
            readers: Arc::new(readers),
            long_ranges: Arc::new(Semaphore::new(LONG_RANGES)),
            writer,
            is_new,
            is_damaged: is_damaged.into(),
            dir,
        })
    }

    /// Whether the table was opened only for reading: on request, or because the folder is read-only or damaged.
    pub const fn is_read_only(&self) -> bool {
        self.dir.is_read_only()
    }

    /// Reads all items of the table, ordered by partition key and then by sort key.
    pub fn items(&self) -> Result<Vec<(PrimaryKey, Item)>, AttemptError> {
        self.readers.with(sql::all)
    }

    /// Passes on the `result` of a table call. If it says that the database is corrupt, later writes are refused, and a
    /// marker file in the folder tells the next start of the damage.
    fn watch_for_damage<T>(&self, result: Result<T, AttemptError>) -> Result<T, AttemptError> {
        let shows_damage =
            matches!(result, Err(AttemptError::Permanent(StoreError::Refused(RefusalCause::Damaged, _))));
        if shows_damage && !self.is_damaged.swap(true, Ordering::AcqRel) {
            if !self.is_read_only() {
                tracing::error!(folder = %self.dir.path().display(), "{}", disk::DAMAGED);
            }
            // A reader marks the folder too: `verify` meets pages that a server might not read for months.
            if let Err(error) = Marker::Damaged.put(self.dir.path()) {
                tracing::error!(%error, "the next start will not know of the damage");
            }
        }
        result
    }

    async fn write(&self, plan: WriteSet) -> Result<WriteOutcome, AttemptError> {
        if self.is_damaged.load(Ordering::Acquire) {
            return Err(disk::damaged().into());
        }
        self.watch_for_damage(self.decide(plan).await.map_err(AttemptError::from))
    }

    async fn decide(&self, plan: WriteSet) -> WriteResult {
        if self.is_read_only() {
            if Marker::Backup.is_in(self.dir.path()) {
                return Err(StoreError::Refused(RefusalCause::Backup, IS_BACKUP.to_owned()));
            }
            return Err(StoreError::Disk(disk::READ_ONLY.to_owned()));
        }
        let verdict = match self.writer()?.decide(plan).await {
            // `SQLite` reports a used-up quota, or no room for the index of its log, like any other I/O error.
            Err(StoreError::Disk(_)) if is_disk_full(self.dir.path()) => Err(StoreError::Disk(FULL_DISK.to_owned())),
            verdict => verdict,
        }?;
        if self.is_new.load(Ordering::Acquire) {
            self.end_being_new().map_err(|error| StoreError::Disk(error.to_string()))?;
        }
        Ok(verdict)
    }

    /// Returns the writer. If the disk was full when the table was opened, it starts the writer once there is room.
    fn writer(&self) -> Result<&Writer, StoreError> {
        if self.writer.get().is_none() && !is_disk_full(self.dir.path()) {
            let started = self.readers.reopen(|uri| self.start_late_writer(uri));
            started.map_err(|error| StoreError::Disk(error.to_string()))?;
        }
        self.writer.get().ok_or_else(|| StoreError::Disk(FULL_DISK.to_owned()))
    }

    /// Starts the writer while no reader is open, and gives `uri` the value with which readers see its commits.
    fn start_late_writer(&self, uri: &mut String) -> Result<(), OpenError> {
        if self.writer.get().is_some() {
            return Ok(());
        }
        let started = start_writer(&self.dir);
        self.dir.set_lacks_room(started.is_err());
        *uri = self.dir.uri(&self.dir.database())?;

        let writer = started?;
        self.writer.get_or_init(|| writer);
        tracing::info!(folder = %self.dir.path().display(), "the disk has room again, so writes are accepted");
        Ok(())
    }

    fn end_being_new(&self) -> Result<(), OpenError> {
        if self.dir.has_items(&self.dir.uri(&self.dir.database())?)? {
            Marker::New.remove(self.dir.path())?;
            self.is_new.store(false, Ordering::Release);
        }
        Ok(())
    }

    async fn page(&self, range: &Range) -> Result<Page, AttemptError> {
        let short = self.readers.with(|db| sql::page(db, range, SHORT_RANGE_BYTES))?;
        if short.next.is_none() || Some(short.items.len()) == range.limit {
            return Ok(short);
        }
        let place = Arc::clone(&self.long_ranges).acquire_owned().await;
        let readers = Arc::clone(&self.readers);
        let range = range.clone();
        let long = tokio::task::spawn_blocking(move || {
            let _place = place;
            readers.with(|db| sql::page(db, &range, limits::PAGE_BYTES))
        });
        long.await.map_err(|error| StoreError::Broken(format!("a long range was not read: {error}")))?
    }
}

fn start_writer(dir: &DataDir) -> Result<Writer, OpenError> {
    let file = dir.database();
    private::create_database(&file).map_err(|error| OpenError::io(&file, "create the database", error))?;
    // `SQLite` syncs the folder with the first commit to a log, which makes the names of both files durable.
    let db = writer::open(&file).map_err(|error| OpenError::sqlite(Some(&file), &error))?;
    Writer::start(db, dir.track_commits()?).map_err(|error| OpenError::path_io(dir.path(), "start the writer", error))
}

impl Table for FolderTable {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], _: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        Box::pin(async {
            Ok(yield_if_over_budget(self.watch_for_damage(self.readers.with(|db| sql::read(db, addresses)))?).await)
        })
    }

    fn range<'a>(&'a self, range: &'a Range, _: Consistency) -> TableCall<'a, Page> {
        Box::pin(async { self.watch_for_damage(self.page(range).await) })
    }

    fn scan<'a>(&'a self, after: Option<&'a PrimaryKey>, limit: usize) -> TableCall<'a, ScanPage> {
        Box::pin(async move { self.watch_for_damage(self.readers.with(|db| sql::scan(db, after, limit))) })
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        Box::pin(async { Ok(self.write(WriteSet::Transaction(Arc::clone(transaction))).await?.outcome()) })
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        Box::pin(async { Ok(self.write(WriteSet::Single(Arc::clone(write))).await?.item()) })
    }
}
