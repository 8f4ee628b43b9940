//! Folders and plans for the tests of this crate.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use registrar_store::table::{Change, Condition, Consistency, PrimaryKey, Table, Transaction, Value, Write};

/// A folder of this name for one test, empty.
pub(crate) fn scratch(name: &str) -> PathBuf {
    let dir = Path::new(env!("CARGO_TARGET_TMPDIR")).join("embedded").join(name);
    let _ = fs::remove_dir_all(&dir);
    fs::create_dir_all(&dir).unwrap();
    dir
}

/// A copy of the folder that registrar 0.1.0 left when it was killed (`fixtures/README.md`).
pub(crate) fn old_folder(name: &str) -> PathBuf {
    let dir = scratch(name);
    for file in fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/0.1.0")).unwrap().flatten() {
        fs::write(dir.join(file.file_name()), fs::read(file.path()).unwrap()).unwrap();
    }
    dir
}

fn pair(pk: &str) -> [PrimaryKey; 2] {
    ["V#1", "V#2"].map(|sk| PrimaryKey { pk: pk.to_owned(), sk: sk.to_owned() })
}

/// A plan that moves both items of a partition from `count` to the next number.
pub(crate) fn count_up(pk: &str, count: u64) -> Arc<Transaction> {
    let change = Change::Put(vec![("n", Value::Number((count + 1).into()))]);
    let writes = pair(pk).map(|address| Write {
        address,
        change: change.clone(),
        conditions: vec![Condition::Counts("n", count)],
    });
    Arc::new(Transaction { writes: writes.into(), token: 0 })
}

/// The numbers in both items of a partition.
pub(crate) async fn counts(table: &dyn Table, pk: &str) -> Vec<u64> {
    let found = table.read(&pair(pk), Consistency::Strong).await.unwrap().into_iter();
    let number = |value: Option<Value<'_>>| if let Some(Value::Number(number)) = value { number } else { -1 };
    found.map(|found| found.into_item().map_or(0, |item| number(item.get("n")).try_into().unwrap())).collect()
}
