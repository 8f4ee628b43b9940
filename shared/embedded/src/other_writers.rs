//! Detects that another program has written to a data folder, such as a tool for `SQLite`, or an earlier release that
//! does not update the totals of subjects, versions and schemas.
//!
//! Triggers in the database remove the item that marks those totals as exact, in the transaction of the first such
//! write. The next start then counts again. Our own connection runs no triggers, so a folder that only this release
//! writes to is never scanned, even after a crash.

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
