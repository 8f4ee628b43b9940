//! Converts a data folder of registrar 0.1.0, which stores each item as DynamoDB's JSON, to the current format.
//!
//! The old database is only read. The folder's format file says which of the two databases counts, and changes last. So
//! a conversion that stops at any step leaves a folder of 0.1.0, and the next start begins again.

use crate::data_dir::DataDir;
use crate::{OpenError, private, readers, sql};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use registrar_store::table::{Item, PrimaryKey, Value};
use rusqlite::Connection;
use serde_json::Value as Json;
use std::error::Error;
use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::Path;

const COPY: &str = "items.new";
const READ_ONLY: &str = "has the format of registrar 0.1.0 and is read-only; start `registrar serve` once with \
    write permission on it, or on a copy, to upgrade it";

const SERVED: &str = "has the format of registrar 0.1.0, but its items.db was used since; write `registrar-data 2` into \
    the format file to go on with items.db, or move items.db* away to take over registrar.db again";

type Step<T> = Result<T, Box<dyn Error>>;

pub(crate) fn take_over(dir: &DataDir) -> Result<(), OpenError> {
    if dir.is_read_only() {
        return Err(OpenError::unusable(dir.path(), READ_ONLY));
    }
    if was_served(&dir.database()).map_err(|error| OpenError::io(&dir.database(), "read the file", error))? {
        return Err(OpenError::unusable(dir.path(), SERVED));
    }
    tracing::info!(folder = %dir.path().display(), "taking over the data of registrar 0.1.0");
    let copy = dir.path().join(COPY);
    let items = make_database(dir, &copy).map_err(|error| {
        // On a full disk the old version needs the room. A copy that stays is removed by the next start.
        let _ = remove(&copy);
        OpenError::unusable(
            dir.path(),
            &format!("cannot be taken over, and is still a folder of registrar 0.1.0: {error}"),
        )
    })?;
    if items == 0 {
        crate::Marker::New.put(dir.path())?;
    }
    dir.forget_last_commit()?;
    dir.write_format()?;
    tracing::info!(items, "taken over; registrar.db is no longer used");
    Ok(())
}

/// Whether a server has opened this database for writing, so that it may have data which the database of release 0.1.0
/// lacks. Its header then names a write-ahead log. A copy that an interrupted conversion has left names none.
fn was_served(file: &Path) -> io::Result<bool> {
    const WRITE_VERSION: usize = 18;
    const WITH_LOG: u8 = 2;
    let mut header = [0; WRITE_VERSION + 1];
    if file.try_exists()? {
        File::open(file)?.read_exact(&mut header)?;
    }
    Ok(header[WRITE_VERSION] == WITH_LOG)
}

/// Copies the items of release 0.1.0 to `copy`, checks them, and renames that file to `items.db`. Returns their number.
fn make_database(dir: &DataDir, copy: &Path) -> Step<u64> {
    remove(copy)?;
    tracing::trace!(step = "takeover begun");
    copy_items(dir, copy)?;
    tracing::trace!(step = "items copied");
    let items = check_items(dir, copy)?;
    tracing::trace!(step = "items checked");
    File::open(copy)?.sync_all()?;
    tracing::trace!(step = "copy synced");
    // After a way back to 0.1.0 the log of an earlier database may be there, and `SQLite` would apply it to this one.
    remove(&dir.log())?;
    fs::rename(copy, dir.database())?;
    tracing::trace!(step = "copy renamed");
    dir.sync()?;
    Ok(items)
}

fn copy_items(dir: &DataDir, copy: &Path) -> Step<()> {
    private::create_database(copy)?;
    let db = Connection::open(copy)?;
    // An unfinished copy is thrown away, so it needs no journal.
    db.execute_batch("PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; BEGIN")?;
    sql::create(&db)?;
    let mut copies = sql::ItemStatements::of(&db)?;
    each_old_item(dir, |address, item| {
        copies.set(address, Some(item))?;
        tracing::trace!(step = "item copied");
        Ok(())
    })?;
    Ok(sql::run(&db, "COMMIT")?)
}

/// Checks over new connections that the copy has exactly the items of the old database, and returns their number.
fn check_items(dir: &DataDir, copy: &Path) -> Step<u64> {
    let db = readers::open(&dir.uri(copy)?)?;
    sql::run(&db, "BEGIN")?;
    let mut copies = sql::ItemStatements::of(&db)?;
    let mut items = 0;
    each_old_item(dir, |address, item| {
        items += 1;
        let is_equal = copies.get(address)?.as_ref() == Some(item);
        if is_equal { Ok(()) } else { Err(format!("the copy of {address:?} differs").into()) }
    })?;
    let copies = sql::count(&db)?;
    if copies == items { Ok(items) } else { Err(format!("{items} items have {copies} copies").into()) }
}

/// Calls `visit` with each item in the database of release 0.1.0. A missing file or table counts as empty, since that
/// release may have been stopped during its first start.
fn each_old_item(dir: &DataDir, mut visit: impl FnMut(&PrimaryKey, &Item) -> Step<()>) -> Step<()> {
    let file = dir.first_database();
    if !file.try_exists()? {
        return Ok(());
    }
    let db = readers::open(&dir.uri(&file)?)?;
    if !db.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'registrar'")?.exists(())? {
        return Ok(());
    }
    let mut statement = db.prepare("SELECT rowid, item_json FROM registrar ORDER BY pk, sk")?;
    let mut rows = statement.query(())?;
    while let Some(row) = rows.next()? {
        let (number, json): (i64, String) = row.try_into()?;
        let (address, item) = old_item(&json).ok_or_else(|| format!("row {number} of registrar.db is not an item"))?;
        visit(&address, &item)?;
    }
    Ok(())
}

fn old_item(json: &str) -> Option<(PrimaryKey, Item)> {
    let mut members: serde_json::Map<String, Json> = serde_json::from_str(json).ok()?;
    let mut key = |name| Some(members.remove(name)?["S"].as_str()?.to_owned());
    let address = PrimaryKey { pk: key("pk")?, sk: key("sk")? };
    let attributes = members.iter().map(|(name, value)| Some((name.as_str(), old_value(value)?)));
    let item = Item::new(&address.sk, attributes.collect::<Option<Vec<_>>>()?);
    Some((address, item))
}

fn old_value(typed: &Json) -> Option<Value<'_>> {
    let (kind, value) = typed.as_object()?.iter().next()?;
    Some(match kind.as_str() {
        "S" => Value::Text(value.as_str()?.into()),
        "N" => Value::Number(value.as_str()?.parse().ok()?),
        "B" => Value::Binary(STANDARD.decode(value.as_str()?).ok()?.into()),
        "BOOL" => Value::Flag(value.as_bool()?),
        _ => return None,
    })
}

fn remove(file: &Path) -> io::Result<()> {
    fs::remove_file(file).or_else(|error| if error.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(error) })
}
