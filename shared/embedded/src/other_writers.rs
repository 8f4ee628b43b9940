//! Noticing that another program has written to a folder: an earlier release, which does not keep the counters, or a
//! tool for `SQLite`.
//!
//! Triggers in the database remove the base item of the counts with the first such write, in its transaction. The next
//! start then counts again. Our own connection runs no triggers, so a folder that only this release writes to is never
//! scanned, even after a crash.

use registrar_store::Key;
use registrar_store::table::PrimaryKey;
use rusqlite::Connection;
use rusqlite::config::DbConfig;

pub(crate) fn watch(db: &Connection) -> rusqlite::Result<()> {
    let PrimaryKey { pk, sk } = Key::CountsBase.address();
    let trigger = |event| {
        format!(
            "CREATE TRIGGER IF NOT EXISTS other_writer_{event} AFTER {event} ON items \
             BEGIN DELETE FROM items WHERE pk = '{pk}' AND sk = '{sk}'; END;"
        )
    };
    db.execute_batch(&format!("BEGIN; {} COMMIT", ["insert", "update", "delete"].map(trigger).concat()))?;
    db.set_db_config(DbConfig::SQLITE_DBCONFIG_ENABLE_TRIGGER, false).map(drop)
}
