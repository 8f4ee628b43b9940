//! The folder on disk: which files are created, which folders are refused, and when the lock is released.

use std::fs;
use std::path::Path;

use registrar_embedded::{FolderTable, backup};
use registrar_store::table::Table;
use rusqlite::Connection;

use crate::support::{count_up, counts, old_folder, scratch};

/// The message of a refusal, which is one line and names the folder.
#[track_caller]
fn refusal(dir: &Path) -> String {
    let error = FolderTable::open(dir).unwrap_err().to_string();
    assert!(!error.contains('\n') && error.contains(dir.to_str().unwrap()), "{error}");
    error
}

#[tokio::test]
async fn data_is_there_again_and_the_folder_is_let_go() {
    let dir = scratch("again").join("not/yet/there");
    for round in 0..3 {
        let embedded = FolderTable::open(&dir).unwrap();
        assert_eq!(counts(&embedded, "a").await, [round; 2]);
        embedded.commit(&count_up("a", round)).await.unwrap();
    }
    let mut files: Vec<_> =
        fs::read_dir(&dir).unwrap().map(|f| f.unwrap().file_name().into_string().unwrap()).collect();
    files.sort();
    assert_eq!(files, ["format", "items.db", "lock"]);
    fs::remove_dir_all(&dir).unwrap();
}

#[tokio::test]
async fn one_process_at_a_time() {
    let dir = scratch("lock");
    let first = FolderTable::open(&dir).unwrap();
    let error = FolderTable::open(&dir).unwrap_err();
    assert!(error.is_in_use());
    assert!(error.to_string().contains("is in use by another registrar process"), "{error}");

    drop(first);
    FolderTable::open(&dir).unwrap();
}

#[test]
fn what_is_not_a_folder_is_refused() {
    let dir = scratch("not-a-folder");
    fs::write(dir.join("file"), "text").unwrap();
    assert!(refusal(&dir.join("file")).contains("is not a folder"));
    assert!(refusal(&dir.join("file/below")).contains("cannot use the folder"));
    fs::create_dir_all(dir.join("locked/lock")).unwrap();
    assert!(refusal(&dir.join("locked")).contains("cannot open the lock file"));
}

#[test]
fn a_newer_or_unknown_format_is_refused_and_left_alone() {
    let dir = scratch("format");
    drop(FolderTable::open(&dir).unwrap());
    let before = fs::read(dir.join("items.db")).unwrap();
    for (text, expected) in [
        ("registrar-data 3\n", "newer registrar (format 3, this one reads 2)"),
        ("registrar-data 0\n", "does not say which format"),
        ("registrar-data one\n", "does not say which format"),
        ("", "does not say which format"),
        ("another program\n", "does not say which format"),
    ] {
        fs::write(dir.join("format"), text).unwrap();
        assert!(refusal(&dir).contains(expected), "{text}");
    }
    fs::write(dir.join("format"), [0xff, 0xfe]).unwrap();
    assert!(refusal(&dir).contains("does not say which format"));
    fs::remove_file(dir.join("format")).unwrap();
    assert!(refusal(&dir).contains("no format file"));
    assert_eq!(fs::read(dir.join("items.db")).unwrap(), before);
    fs::write(dir.join("format"), "registrar-data 2\n").unwrap();
    FolderTable::open(&dir).unwrap();
}

#[test]
fn a_file_that_is_no_database_is_refused() {
    let dir = scratch("corrupt");
    drop(FolderTable::open(&dir).unwrap());
    fs::write(dir.join("items.db"), "this is not a database, but it is long enough to look at".repeat(100)).unwrap();
    assert!(refusal(&dir).contains("the file is not a database"));
    fs::write(dir.join("items.db"), "").unwrap();
    FolderTable::open(&dir).unwrap();
}

#[tokio::test]
async fn a_crash_while_the_format_was_written_does_no_harm() {
    let dir = scratch("half-format");
    fs::write(dir.join("format.new"), "regis").unwrap();
    fs::write(dir.join("lock"), "").unwrap();
    drop(FolderTable::open(&dir).unwrap());
    assert_eq!(fs::read_to_string(dir.join("format")).unwrap(), "registrar-data 2\n");
}

#[tokio::test]
async fn a_reader_does_not_wait_for_a_writer() {
    let dir = scratch("beside");
    let folder = FolderTable::open(&dir).unwrap();
    folder.commit(&count_up("a", 0)).await.unwrap();
    let writer = Connection::open(dir.join("items.db")).unwrap();
    writer.execute_batch("BEGIN EXCLUSIVE; DELETE FROM items").unwrap();
    assert_eq!(counts(&folder, "a").await, [1; 2]);
}

#[test]
fn an_old_folder_with_a_damaged_item_is_not_taken_over() {
    let dir = old_folder("damaged");
    let damage = "UPDATE registrar SET item_json = '{' WHERE rowid = 1";
    Connection::open(dir.join("registrar.db")).unwrap().execute_batch(damage).unwrap();
    assert!(refusal(&dir).contains("still a folder of registrar 0.1.0: row 1 of registrar.db is not an item"));
    assert!(!dir.join("items.db").exists() && !dir.join("items.new").exists());
}

#[test]
fn a_folder_that_was_taken_over_never_begins_empty() {
    let dir = old_folder("missing");
    drop(FolderTable::open(&dir).unwrap());
    fs::remove_file(dir.join("items.db")).unwrap();
    assert!(refusal(&dir).contains("items.db is missing"));
}

#[test]
fn a_backup_needs_data_and_overwrites_nothing() {
    let (dir, to) = (scratch("source"), scratch("target"));
    let refusal = |from: &Path, to: &Path| backup(from, to).unwrap_err().to_string();
    assert!(refusal(&dir, &to).contains("holds no data"));
    assert!(refusal(&old_folder("old-source"), &to).contains("format of registrar 0.1.0"));
    drop(FolderTable::open(&dir).unwrap());
    assert_eq!(backup(&dir, &to).unwrap(), 0);
    assert!(refusal(&dir, &to).contains("is not empty") && refusal(&dir, &dir).contains("is not empty"));
}

#[tokio::test]
async fn a_second_takeover_does_not_overwrite_newer_data() {
    let dir = old_folder("twice");
    FolderTable::open(&dir).unwrap().commit(&count_up("new", 0)).await.unwrap();
    fs::write(dir.join("format"), "registrar-data 1\n").unwrap();
    assert!(refusal(&dir).contains("items.db was used since"));
    fs::write(dir.join("format"), "registrar-data 2\n").unwrap();
    assert_eq!(counts(&FolderTable::open(&dir).unwrap(), "new").await, [1; 2]);
}
