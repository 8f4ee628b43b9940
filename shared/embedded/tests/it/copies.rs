//! A folder whose files were copied at different moments is whole or refused, and a corrupt database takes no write.

use crate::support::{count_up, counts, scratch};
use registrar_embedded::{FolderTable, RestoreCopy, backup};
use registrar_store::table::Table;
use rusqlite::Connection;
use std::fs;
use std::path::{Path, PathBuf};

const MIXED: &str = "from different moments";

fn copy_over(from: &Path, to: &Path) {
    for file in fs::read_dir(from).unwrap().map(Result::unwrap) {
        fs::copy(file.path(), to.join(file.file_name())).unwrap();
    }
}

fn snapshot(from: &Path, name: &str) -> PathBuf {
    let to = scratch(name);
    copy_over(from, &to);
    to
}

#[tokio::test]
async fn no_pair_of_a_database_and_a_log_loses_a_write_of_either() {
    let source = scratch("pairs");
    let mut moments = Vec::new();
    let mut count = 0;
    for run in 0..3 {
        let folder = FolderTable::open(&source).unwrap();
        for step in 0..3 {
            folder.commit(&count_up("a", count)).await.unwrap();
            count += 1;
            moments.push((snapshot(&source, &format!("pairs-{count}")), run, step));
        }
    }
    for (database, database_run, _) in &moments {
        for (log, log_run, step) in &moments {
            let mixed = snapshot(log, "pairs-mixed");
            fs::copy(database.join("items.db"), mixed.join("items.db")).unwrap();
            let is_whole = database_run == log_run || (*database_run == log_run + 1 && *step == 2);
            match FolderTable::open(&mixed) {
                Ok(folder) => assert!(is_whole && counts(&folder, "a").await == [3 * log_run + step + 1; 2]),
                Err(error) => assert!(!is_whole && error.to_string().contains(MIXED), "{error}"),
            }
        }
    }
}

#[tokio::test]
async fn the_log_of_a_copy_that_was_served_does_not_fit_the_original() {
    let source = scratch("forked");
    FolderTable::open(&source).unwrap().commit(&count_up("a", 0)).await.unwrap();
    let drill = snapshot(&source, "forked-drill");
    let served = FolderTable::open(&drill).unwrap();
    served.commit(&count_up("b", 0)).await.unwrap();
    let mixed = snapshot(&drill, "forked-mixed");
    FolderTable::open(&source).unwrap().commit(&count_up("a", 1)).await.unwrap();
    copy_over(&source, &mixed);
    let target = scratch("forked-target");
    for error in [
        FolderTable::open(&mixed).unwrap_err(),
        FolderTable::open_to_read(&mixed).unwrap_err(),
        backup(&mixed, &target).unwrap_err(),
        RestoreCopy::make(&mixed, &target, false).unwrap_err(),
    ] {
        assert!(error.to_string().contains(MIXED), "{error}");
    }
}

#[tokio::test]
async fn the_log_of_an_earlier_release_is_refused_only_beside_a_larger_database() {
    let source = scratch("unstamped");
    FolderTable::open(&source).unwrap().commit(&count_up("a", 0)).await.unwrap();
    let earlier = Connection::open(source.join("items.db")).unwrap();
    earlier.execute_batch("INSERT INTO items VALUES ('b', '', zeroblob(9000))").unwrap();
    FolderTable::open(&snapshot(&source, "unstamped-crashed")).unwrap();
    let mixed = snapshot(&source, "unstamped-mixed");
    earlier.execute_batch("INSERT INTO items VALUES ('c', '', zeroblob(9000))").unwrap();
    drop(earlier);
    copy_over(&source, &mixed);
    assert!(FolderTable::open(&mixed).unwrap_err().to_string().contains(MIXED));
}

#[tokio::test]
async fn a_damaged_database_takes_no_write_until_it_is_replaced() {
    let dir = scratch("damaged-page");
    let file = dir.join("items.db");
    FolderTable::open(&dir).unwrap().commit(&count_up("a", 0)).await.unwrap();
    Connection::open(&file).unwrap().execute_batch("INSERT INTO items VALUES ('b', '', zeroblob(20000))").unwrap();
    let sound = fs::read(&file).unwrap();
    let before = snapshot(&dir, "damaged-page-before");
    // This breaks the chain of the large item's pages, which no write below touches.
    let mut damaged = sound.clone();
    damaged[sound.len() - 2 * 4_096..].fill(0xff);
    fs::write(&file, damaged).unwrap();

    let folder = FolderTable::open(&dir).unwrap();
    folder.commit(&count_up("a", 1)).await.unwrap();
    folder.scan(None, 10).await.unwrap_err();
    folder.commit(&count_up("a", 2)).await.unwrap_err();
    drop(folder);
    let folder = FolderTable::open(&dir).unwrap();
    assert!(folder.is_read_only() && counts(&folder, "a").await == [2; 2]);
    drop(folder);
    assert!(backup(&dir, &scratch("damaged-backup")).unwrap_err().to_string().contains("is damaged"));

    copy_over(&before, &dir);
    FolderTable::open(&dir).unwrap().commit(&count_up("a", 1)).await.unwrap();
}
