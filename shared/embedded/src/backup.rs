//! A consistent copy of a folder, also while a server writes to it.

use crate::damage::LostWrites;
use crate::data_dir::{DATABASE, DataDir, FORMAT, Format, LOCK, create_durably, is_data_folder};
use crate::{FolderTable, Marker, OpenError, disk, lone_database, private, readers, sql};
use registrar_text::is_temporary_file;
use rusqlite::Connection;
use rusqlite::backup::{Backup, StepResult};
use std::error::Error;
use std::fs;
use std::path::{Path, PathBuf};

/// Copies the data in `from` to the new or empty folder `to`, and returns the number of items. The copy is a data
/// folder with the state of one moment, which has every write that was acknowledged before this call.
///
/// # Errors
/// One line that says what is wrong and where. A copy that did not end has no format file, so no server opens it,
/// and another backup may take its folder.
pub fn backup(from: &Path, to: &Path) -> Result<u64, OpenError> {
    let source = open_for_reading(from)?;
    // A server that has started on a full disk has no log yet, and none can be made for this reader either.
    let has_log = source.log().metadata().is_ok_and(|log| log.len() > 0);
    if source.is_served() && !has_log {
        source.check_room();
    }
    let modified = || source.database().metadata().and_then(|file| file.modified()).ok();
    let modified_before = modified();

    source.check_whole()?;
    if source.is_still_damaged()? {
        return Err(OpenError::unusable(from, disk::DAMAGED));
    }
    let db = reader(&source, &source.uri(&source.database())?)?;

    if !is_unfinished_backup(to) {
        refuse_files(to, "a backup")?;
        create_marked(to, Marker::Backup)?;
    }
    let target = DataDir::claim(to)?;
    if is_data_folder(to) {
        return Err(OpenError::unusable(to, "has got a backup from another process meanwhile"));
    }
    remove_database(&target)?;
    let items = fill(&target, &db)?;
    if source.lacks_room() && modified() != modified_before {
        return Err(OpenError::unusable(from, "has changed during the backup; run the same command again"));
    }
    target.write_format()?;
    Ok(items)
}

/// Whether a folder has the marker of a backup, lacks the format file that ends one, and has no file of anything else.
pub(crate) fn is_unfinished_backup(folder: &Path) -> bool {
    let marker = Marker::Backup.file(folder);
    if is_data_folder(folder) || !marker.metadata().is_ok_and(|file| file.is_file() && file.len() == 0) {
        return false;
    }
    // Releases up to 0.12.0 have written the format file as `format.new`.
    let others = [marker, Marker::New.file(folder), folder.join(LOCK), folder.join("format.new")];
    let is_own =
        |file: &Path| others.iter().chain(&files_of_database(folder)).any(|own| own == file) || is_temporary_file(file);
    fs::read_dir(folder).is_ok_and(|mut files| files.all(|file| file.is_ok_and(|file| is_own(&file.path()))))
}

/// Creates a folder whose first file is `marker`, so that it is never seen unfinished without that.
fn create_marked(folder: &Path, marker: Marker) -> Result<(), OpenError> {
    create_durably(
        &std::path::absolute(folder).map_err(|error| OpenError::path_io(folder, "find the folder", error))?,
    )?;
    private::close_if_empty(folder);
    marker.put(folder)
}

/// The copy of a backup in a new data folder, which a restore then prepares for writers. No server opens that folder
/// while it has [`Marker::Restoring`].
#[derive(Debug)]
pub struct RestoreCopy {
    /// The table in the folder of the copy, open for writing.
    pub folder: FolderTable,
    /// Whether a check has found that the folder which was copied may lack its last acknowledged writes.
    pub is_cut_short: bool,
    /// Whether the backup that was copied is only a database file, without the other files of a data folder. Such a
    /// backup cannot be checked for lost writes.
    pub is_lone_database: bool,
}

impl RestoreCopy {
    /// Copies the data in `from` to a new or empty folder, or over what an unfinished restore has left. A source folder
    /// that shows signs of lost writes is refused, unless the caller `accepts_damage`.
    pub fn make(from: &Path, to: &Path, accepts_damage: bool) -> Result<Self, OpenError> {
        if let Some(file) = lone_database::find(from) {
            return Ok(Self { is_lone_database: true, ..Self::of_database(&lone_database::open(&file)?, to, false)? });
        }

        let source = open_for_reading(from)?;
        let loss = source.find_lost_writes()?;
        let uri = match loss {
            Some(loss) if !accepts_damage => return Err(source.refusal(loss)),
            // The file alone is the state of one moment. With that log it would be a mix of two.
            Some(LostWrites::ForeignLog) => source.uri_without_log()?,
            _ => source.uri(&source.database())?,
        };
        source.check_database(&uri)?;
        Self::of_database(&reader(&source, &uri)?, to, loss.is_some())
    }

    fn of_database(db: &Connection, to: &Path, is_cut_short: bool) -> Result<Self, OpenError> {
        if !Marker::Restoring.is_in(to) {
            refuse_files(to, "a restore")?;
            create_marked(to, Marker::Restoring)?;
        }
        let target = DataDir::claim(to)?;
        clear(&target)?;
        fill(&target, db)?;
        target.write_format()?;
        Ok(Self { folder: FolderTable::over(target)?, is_cut_short, is_lone_database: false })
    }

    /// Removes the files that a restore has copied into `folder`, when the restore is refused. Drop the `RestoreCopy`
    /// first, since it holds the folder's lock.
    pub fn discard(folder: &Path) -> Result<(), OpenError> {
        let dir = DataDir::claim(folder)?;
        clear(&dir)?;
        fs::remove_file(folder.join(LOCK)).map_err(|error| OpenError::path_io(folder, "empty the folder", error))?;
        Marker::Restoring.remove(folder)
    }
}

/// Removes what an unfinished restore has copied into `dir`. The lock file and the marker of the restore stay. Fails
/// without that marker.
fn clear(dir: &DataDir) -> Result<(), OpenError> {
    if !Marker::Restoring.is_in(dir.path()) {
        return Err(OpenError::unusable(dir.path(), "has been restored by another process meanwhile"));
    }
    remove_database(dir)
}

fn files_of_database(folder: &Path) -> [PathBuf; 4] {
    ["db-wal", "db-shm", "db-journal", "db"].map(|ending| folder.join(DATABASE).with_extension(ending))
}

/// Removes a folder's format file and database, and what the folder records about that database.
fn remove_database(dir: &DataDir) -> Result<(), OpenError> {
    for file in [dir.path().join(FORMAT)].into_iter().chain(files_of_database(dir.path())).filter(|file| file.exists())
    {
        fs::remove_file(&file).map_err(|error| OpenError::io(&file, "remove the file", error))?;
    }
    dir.forget_last_commit()?;
    Marker::Damaged.remove(dir.path())?;
    Marker::New.remove(dir.path())
}

fn open_for_reading(folder: &Path) -> Result<DataDir, OpenError> {
    let source = DataDir::open_for_reading(folder)?;
    if source.format()? == Format::First {
        return Err(OpenError::unusable(
            folder,
            "has the format of registrar 0.1.0; stop its server and copy its files",
        ));
    }
    Ok(source)
}

fn reader(source: &DataDir, uri: &str) -> Result<Connection, OpenError> {
    let file = source.database();
    readers::open(uri).map_err(|error| OpenError::sqlite(Some(&file), &error))
}

fn refuse_files(folder: &Path, work: &str) -> Result<(), OpenError> {
    if fs::read_dir(folder).is_ok_and(|mut files| files.next().is_some()) {
        return Err(OpenError::unusable(folder, &format!("is not empty; {work} needs a new folder")));
    }
    Ok(())
}

fn fill(target: &DataDir, source: &Connection) -> Result<u64, OpenError> {
    let copied = copy(source, &target.database());
    let items = copied.map_err(|error| OpenError::unusable(target.path(), &format!("the backup failed: {error}")))?;
    if items == 0 {
        Marker::New.put(target.path())?;
    }
    target.sync()?;
    Ok(items)
}

fn copy(source: &Connection, file: &Path) -> Result<u64, Box<dyn Error>> {
    private::create_database(file)?;
    let mut copy = Connection::open(file)?;
    copy.execute_batch("PRAGMA synchronous = FULL; PRAGMA fullfsync = ON")?;
    // All pages in one step, which is one read. Between steps every write of the server would start the backup again.
    if Backup::new(source, &mut copy)?.step(-1)? != StepResult::Done {
        return Err("another program has locked the database".into());
    }
    Ok(sql::count(&copy)?)
}
