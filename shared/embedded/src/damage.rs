//! Refusing a folder that has lost acknowledged writes, whose ids would be given out again. It is checked before `SQLite` may write,
//! which would remove the evidence.

use crate::data_dir::DataDir;
use crate::stamp::Stamp;
use crate::{Marker, OpenError, disk, log, readers};
use std::io::ErrorKind;

const UNFINISHED: &str = "a restore into this folder has not ended; run the same `registrar restore` again";
const NO_DATABASE: &str = "has been used, but its items.db is missing or empty; restore a backup with `registrar restore BACKUP --data NEW \
    --first-id ID`, or serve a new folder with a REGISTRAR_ID_RANGE above all ids that were ever assigned";
const FOREIGN_LOG: &str = "its items.db and items.db-wal are from different moments, so it may lack acknowledged writes. That happens \
    when a folder is copied while it is served, or over an earlier copy. Stop the original's server and run `rsync -a --delete ORIGINAL/ \
    COPY/`. If the original is gone, run `registrar restore BACKUP --data NEW --first-id ID`";

impl DataDir {
    pub(crate) fn check_whole(&self) -> Result<(), OpenError> {
        self.check_log()?;
        self.check_database()
    }

    pub(crate) fn check_finished(&self) -> Result<(), OpenError> {
        if Marker::Restoring.is_in(self.path()) { Err(OpenError::unusable(self.path(), UNFINISHED)) } else { Ok(()) }
    }

    /// The offset from which the log cannot be read, although whole transactions follow.
    pub(crate) fn damage_of_log(&self) -> Result<Option<usize>, OpenError> {
        log::damage(&self.log()).map_err(|error| OpenError::io(&self.log(), "read the log", error))
    }

    pub(crate) fn check_log(&self) -> Result<(), OpenError> {
        let Some(offset) = self.damage_of_log()? else { return Ok(()) };
        let why = format!(
            "is damaged or missing from about byte {offset}, before writes that were acknowledged; `registrar restore FOLDER --data NEW --first-id ID` \
             restores a backup, or what this folder has before the damage"
        );
        Err(OpenError::unusable(&self.log(), &why))
    }

    fn check_log_belongs(&self) -> Result<(), OpenError> {
        // The server has checked this at its start.
        if self.is_served() {
            return Ok(());
        }
        let logged = log::stamps(&self.log()).map_err(|error| OpenError::io(&self.log(), "read the log", error))?;
        let file = self.database();
        match Stamp::of_file(&file).map_err(|error| OpenError::io(&file, "read the file", error))? {
            Some(stamp) if !stamp.matches_log(&logged) => Err(OpenError::unusable(self.path(), FOREIGN_LOG)),
            _ => Ok(()),
        }
    }

    /// Whether the folder has [`Marker::Damaged`], and a check of all pages confirms it. A sound copy may have replaced the database.
    pub(crate) fn is_still_damaged(&self) -> Result<bool, OpenError> {
        if !Marker::Damaged.is_in(self.path()) {
            return Ok(false);
        }
        let file = self.database();
        let finding = readers::open(&self.uri(&file)?)
            .and_then(|db| db.query_row("PRAGMA integrity_check(1)", (), |row| row.get::<_, String>(0)));
        match finding {
            Ok(finding) => Ok(finding != "ok"),
            Err(error) if disk::is_damage(&error) => Ok(true),
            Err(error) => Err(OpenError::sqlite(Some(&file), &error)),
        }
    }

    pub(crate) fn check_database(&self) -> Result<(), OpenError> {
        self.check_log_belongs()?;
        if Marker::New.is_in(self.path()) || self.has_items()? { Ok(()) } else { Err(self.no_database()) }
    }

    pub(crate) fn no_database(&self) -> OpenError {
        OpenError::unusable(self.path(), NO_DATABASE)
    }

    pub(crate) fn has_items(&self) -> Result<bool, OpenError> {
        let file = self.database();
        // Even a reader removes the log of a database without bytes.
        match file.metadata() {
            Ok(found) if found.len() > 0 => {}
            Err(error) if error.kind() != ErrorKind::NotFound => {
                return Err(OpenError::io(&file, "read the file", error));
            }
            _ => return Ok(false),
        }
        let has_items = readers::open(&self.uri(&file)?).and_then(|db| {
            let finds = |query| db.prepare(query)?.exists(());
            Ok(finds("SELECT 1 FROM sqlite_schema WHERE name = 'items'")? && finds("SELECT 1 FROM items")?)
        });
        has_items.map_err(|error| OpenError::sqlite(Some(&file), &error))
    }
}
