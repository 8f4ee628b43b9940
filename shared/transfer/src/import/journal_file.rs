//! Locks, reads and writes the state file of `registrar import`. It holds the journal of at most one unfinished import,
//! and that of the last finished `import --watch` for each target.

use super::journal::Journal;
use crate::files::{self, at};
use serde_json::{Value, json};
use std::fs::{self, File};
use std::path::{Path, PathBuf};

/// The JSON member of an import's state file that lists the records of earlier, finished runs of `import --watch`. The
/// file's other members are the fields of one more such record, which may be of an unfinished import.
const FINISHED_WATCHES: &str = "finishedWatches";

/// The open state file of an import. It is locked, so that only one process uses it at a time.
pub(super) struct JournalFile {
    path: PathBuf,
    /// The journal of this import as it was last written to the state file, so that an unchanged one is not written
    /// again.
    saved: Option<Journal>,
    /// The records of earlier, finished runs of `import --watch`. This import does not use them, but writes them back.
    finished: Vec<Journal>,
    _lock: File,
}

impl JournalFile {
    /// Locks and reads the state file. Returns it with the journal of an unfinished import into `target`, or else with
    /// a new journal. Fails if another process has the lock, or if an import into another target is unfinished.
    pub(super) fn open(path: &Path, target: &str) -> Result<(Self, Journal), String> {
        // The journal itself cannot carry the lock, because each write replaces the file.
        let lock = File::create(path.with_added_extension("lock")).map_err(files::unwritable(path))?;
        lock.try_lock().map_err(|error| at(path)(format!("another import uses this state file ({error})")))?;
        let mut file = Self { path: path.to_owned(), saved: None, finished: Vec::new(), _lock: lock };

        if path.exists() {
            file.finished = parse(&files::read(path)?).map_err(at(path))?;
        }
        let unfinished = file.finished.pop_if(|journal| !journal.is_finished());
        let journal = unfinished.unwrap_or_else(|| Journal::new(target));
        if journal.target != target {
            let why = format!("an import into {} is unfinished; finish it, or give another --state", journal.target);
            return Err(at(path)(why));
        }
        Ok((file, journal))
    }

    /// Removes and returns the journal of a finished `import --watch` into `target`. The next write of the state file
    /// drops that journal, unless the caller saves it or hands it back.
    pub(super) fn take_finished(&mut self, target: &str) -> Option<Journal> {
        let index = self.finished.iter().position(|journal| journal.target == target)?;
        Some(self.finished.remove(index))
    }

    pub(super) fn keep_finished(&mut self, journal: Journal) {
        self.finished.push(journal);
    }

    pub(super) fn save(&mut self, journal: &Journal) -> Result<(), String> {
        if self.saved.as_ref() != Some(journal) {
            self.write(journal, &self.finished)?;
            self.saved = Some(journal.clone());
        }
        Ok(())
    }

    /// Saves `journal` to the state file if a later import needs it. Otherwise the file keeps only the records of
    /// earlier runs of `import --watch`, and is removed if there are none.
    pub(super) fn close(&mut self, journal: &Journal) -> Result<(), String> {
        if !journal.held().is_empty() || !journal.watch.is_empty() {
            return self.save(journal);
        }

        self.saved = None;
        match self.finished.split_last() {
            Some((last, others)) => self.write(last, others),
            None if self.path.exists() => fs::remove_file(&self.path).map_err(at(&self.path)),
            None => Ok(()),
        }
    }

    fn write(&self, journal: &Journal, finished: &[Journal]) -> Result<(), String> {
        let mut content = json!(journal);
        if !finished.is_empty() {
            content[FINISHED_WATCHES] = json!(finished);
        }
        files::replace(&self.path, &content.to_string())
    }
}

/// Parses an import's state file, and returns its journals, one for each recorded import. Only the last one can be
/// unfinished.
fn parse(text: &str) -> serde_json::Result<Vec<Journal>> {
    let mut content: Value = serde_json::from_str(text)?;
    let mut journals: Vec<Journal> = match content.as_object_mut().and_then(|members| members.remove(FINISHED_WATCHES))
    {
        Some(finished) => serde_json::from_value(finished)?,
        None => Vec::new(),
    };

    let mut journal: Journal = serde_json::from_value(content)?;
    journal.add_missing_watch_record();
    journals.push(journal);
    Ok(journals)
}

impl Drop for JournalFile {
    fn drop(&mut self) {
        // A file that stays is empty, and locks nothing.
        let _ = fs::remove_file(self.path.with_added_extension("lock"));
    }
}
