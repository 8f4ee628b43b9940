//! Refusing a folder that has lost acknowledged writes, whose ids would be given out again. It is checked before `SQLite` may write,
//! which would remove the evidence.

use crate::data_dir::DataDir;
use crate::{Marker, OpenError, log, readers};
use std::io::ErrorKind;

const UNFINISHED: &str = "a restore into this folder has not ended; run the same `registrar restore` again";
const NO_DATABASE: &str = "has been used, but its items.db is missing or empty; restore a backup with `registrar restore BACKUP --data NEW \
    --first-id ID`, or serve a new folder with a REGISTRAR_ID_RANGE above all ids that were ever assigned";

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

    pub(crate) fn check_database(&self) -> Result<(), OpenError> {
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
