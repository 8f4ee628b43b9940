//! Checks a data folder for signs that it has lost acknowledged writes, and refuses to open it if so, since their
//! schema ids would be assigned again. The check runs before `SQLite` may write, which would remove the evidence.

use crate::backup::is_unfinished_backup;
use crate::data_dir::DataDir;
use crate::stamp::Stamp;
use crate::{Marker, OpenError, disk, log, readers};
use std::io::ErrorKind;

const UNFINISHED: &str = "a restore into this folder has not ended; run the same `registrar restore` again";
const UNFINISHED_BACKUP: &str = "a backup into this folder has not ended; run the same `registrar backup` again";
const NO_DATABASE: &str = "has been used, but its items.db is missing or empty; restore a backup with `registrar restore BACKUP --data NEW \
    --first-id ID`, or serve a new folder with a REGISTRAR_ID_RANGE above all ids that were ever assigned";
const FOREIGN_LOG: &str = "its items.db and items.db-wal are from different moments, so it may lack acknowledged writes. That happens \
    when a folder is copied while it is served, or over an earlier copy. Stop the original's server and run `rsync -a --delete ORIGINAL/ \
    COPY/`. If the original is gone, run `registrar restore FOLDER --data NEW --first-id ID`, where FOLDER is a backup or this folder";
const MISSING_COMMITS: &str = "lacks writes that were acknowledged: its items.db-wal is missing or cut short, or its items.db was replaced \
    by an older one. If it is a copy, stop the original's server and run `rsync -a --delete ORIGINAL/ COPY/`. Otherwise run `registrar \
    restore FOLDER --data NEW --first-id ID`, where FOLDER is a backup or this folder";

/// The sign by which a data folder shows that it may have lost acknowledged writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LostWrites {
    /// The write-ahead log does not match the database file, because the two files are from different moments.
    ForeignLog,
    /// The write-ahead log is damaged or missing from about the byte `offset` on, and acknowledged writes came after
    /// that.
    DamagedLog { offset: usize },
    /// The database and its write-ahead log end before the last commit, whose number the folder's lock file records.
    MissingCommits,
}

impl DataDir {
    pub(crate) fn check_whole(&self) -> Result<(), OpenError> {
        if let Some(loss) = self.find_lost_writes()? {
            return Err(self.refusal(loss));
        }
        self.check_database(&self.uri(&self.database())?)
    }

    pub(crate) fn check_finished(&self) -> Result<(), OpenError> {
        if Marker::Restoring.is_in(self.path()) {
            return Err(OpenError::unusable(self.path(), UNFINISHED));
        }
        if is_unfinished_backup(self.path()) {
            return Err(OpenError::unusable(self.path(), UNFINISHED_BACKUP));
        }
        Ok(())
    }

    pub(crate) fn find_lost_writes(&self) -> Result<Option<LostWrites>, OpenError> {
        let unreadable = |error| OpenError::io(&self.log(), "read the log", error);
        let damage = log::damage(&self.log()).map_err(unreadable)?.map(|offset| LostWrites::DamagedLog { offset });
        // The server has checked the stamps at its start.
        if self.is_served() {
            return Ok(damage);
        }
        let file = self.database();
        let Some(stamp) = Stamp::of_file(&file).map_err(|error| OpenError::io(&file, "read the file", error))? else {
            return Ok(damage);
        };
        let logged = log::stamps(&self.log()).map_err(unreadable)?;
        if !stamp.matches_log(&logged) {
            return Ok(Some(LostWrites::ForeignLog));
        }
        let newest = logged.last().unwrap_or(&stamp);
        let last_commit = self.last_commit()?;
        let is_behind = last_commit.is_some_and(|commit| newest.is_before(commit));
        // An index can outlive a log that was moved into the database. The lock file knows better.
        if last_commit.is_some() && !is_behind && !self.log().exists() {
            return Ok(None);
        }
        Ok(damage.or(is_behind.then_some(LostWrites::MissingCommits)))
    }

    pub(crate) fn refusal(&self, loss: LostWrites) -> OpenError {
        match loss {
            LostWrites::ForeignLog => OpenError::unusable(self.path(), FOREIGN_LOG),
            LostWrites::MissingCommits => OpenError::unusable(self.path(), MISSING_COMMITS),
            LostWrites::DamagedLog { offset } => {
                let why = format!(
                    "is damaged or missing from about byte {offset}, before writes that were acknowledged. If the folder is a copy, copy \
                     it again. Otherwise `registrar restore FOLDER --data NEW --first-id ID` restores a backup, or what this folder has \
                     before the damage"
                );
                OpenError::unusable(&self.log(), &why)
            }
        }
    }

    /// Whether the folder has [`Marker::Damaged`], and a check of all pages confirms the damage. The marker alone is
    /// not enough, because a sound copy may have replaced the database since.
    pub(crate) fn is_still_damaged(&self) -> Result<bool, OpenError> {
        if !Marker::Damaged.is_in(self.path()) {
            return Ok(false);
        }
        let file = self.database();
        is_corrupt(&self.uri(&file)?).map_err(|error| OpenError::sqlite(Some(&file), &error))
    }

    pub(crate) fn check_database(&self, uri: &str) -> Result<(), OpenError> {
        if Marker::New.is_in(self.path()) || self.has_items(uri)? { Ok(()) } else { Err(self.no_database()) }
    }

    pub(crate) fn no_database(&self) -> OpenError {
        OpenError::unusable(self.path(), NO_DATABASE)
    }

    pub(crate) fn has_items(&self, uri: &str) -> Result<bool, OpenError> {
        let file = self.database();
        // Even a reader removes the log of a database without bytes.
        match file.metadata() {
            Ok(found) if found.len() > 0 => {}
            Err(error) if error.kind() != ErrorKind::NotFound => {
                return Err(OpenError::io(&file, "read the file", error));
            }
            _ => return Ok(false),
        }
        contains_items(uri).map_err(|error| OpenError::sqlite(Some(&file), &error))
    }
}

/// Runs `SQLite`'s integrity check on the database at `uri`, and returns whether it has found damage.
pub(crate) fn is_corrupt(uri: &str) -> rusqlite::Result<bool> {
    let finding =
        readers::open(uri).and_then(|db| db.query_row("PRAGMA integrity_check(1)", (), |row| row.get::<_, String>(0)));
    match finding {
        Err(error) if disk::is_damage(&error) => Ok(true),
        finding => Ok(finding? != "ok"),
    }
}

pub(crate) fn contains_items(uri: &str) -> rusqlite::Result<bool> {
    let db = readers::open(uri)?;
    let finds = |query| db.prepare(query)?.exists(());
    Ok(finds("SELECT 1 FROM sqlite_schema WHERE name = 'items'")? && finds("SELECT 1 FROM items")?)
}
