//! The SQL statements that create, read and write the one `SQLite` table that holds all items. Each is prepared once
//! for a connection.

use registrar_store::table::{Item, Page, PrimaryKey, Range, ReadOutcome, ScanPage, limits};
use rusqlite::types::{ToSqlOutput, Type, ValueRef};
use rusqlite::{CachedStatement, Connection, Error, OptionalExtension, Result, Row};

/// The statement that creates the table of items. The table has row ids, so its keys are in a separate index: a search
/// by key reads no large item on its way, and new items are appended. `SQLite` compares texts by their bytes, as
/// DynamoDB does.
const CREATE: &str = "CREATE TABLE IF NOT EXISTS items \
    (pk TEXT NOT NULL, sk TEXT NOT NULL, attributes BLOB NOT NULL, PRIMARY KEY (pk, sk))";
const GET: &str = "SELECT attributes FROM items WHERE pk = ? AND sk = ?";
const PUT: &str = "INSERT INTO items VALUES (?1, ?2, ?3) ON CONFLICT DO UPDATE SET attributes = ?3";
const DELETE: &str = "DELETE FROM items WHERE pk = ? AND sk = ?";
const FORWARD: &str = "SELECT attributes, sk FROM items WHERE pk = ? AND sk >= ? AND sk < ? ORDER BY sk";
const BACKWARD: &str = "SELECT attributes, sk FROM items WHERE pk = ? AND sk >= ? AND sk < ? ORDER BY sk DESC";
const SCAN: &str = "SELECT attributes, sk, pk FROM items WHERE (pk, sk) > (?, ?) ORDER BY pk, sk";
const ALL: &str = "SELECT attributes, sk, pk FROM items ORDER BY pk, sk";

pub(crate) fn create(db: &Connection) -> Result<()> {
    db.execute_batch(CREATE)
}

/// Runs a statement without parameters.
pub(crate) fn run(db: &Connection, statement: &str) -> Result<()> {
    db.prepare_cached(statement)?.execute(()).map(drop)
}

/// The prepared statements that get, put and delete one item. They are held together, to be reused for many items.
pub(crate) struct ItemStatements<'db> {
    get: CachedStatement<'db>,
    put: CachedStatement<'db>,
    delete: CachedStatement<'db>,
}

impl<'db> ItemStatements<'db> {
    pub(crate) fn of(db: &'db Connection) -> Result<Self> {
        Ok(Self { get: db.prepare_cached(GET)?, put: db.prepare_cached(PUT)?, delete: db.prepare_cached(DELETE)? })
    }

    pub(crate) fn get(&mut self, address: &PrimaryKey) -> Result<Option<Item>> {
        get(&mut self.get, address)
    }

    /// Stores `item` under a primary key, or deletes the item with that key if `item` is `None`.
    pub(crate) fn set(&mut self, PrimaryKey { pk, sk }: &PrimaryKey, item: Option<&Item>) -> Result<()> {
        match item {
            Some(item) => self.put.execute((pk, sk, item.packed())).map(drop),
            None => self.delete.execute((pk, sk)).map(drop),
        }
    }
}

fn get(statement: &mut CachedStatement<'_>, PrimaryKey { pk, sk }: &PrimaryKey) -> Result<Option<Item>> {
    statement.query_row((pk, sk), |row| item(sk, row)).optional()
}

pub(crate) fn read(db: &Connection, addresses: &[PrimaryKey]) -> Result<Vec<ReadOutcome>> {
    let mut statement = db.prepare_cached(GET)?;
    if addresses.len() > 1 {
        // One transaction takes the locks of the file once.
        run(db, "BEGIN")?;
    }
    let found = addresses.iter().map(|address| get(&mut statement, address).map(ReadOutcome::from)).collect();
    let ended = if db.is_autocommit() { Ok(()) } else { run(db, "ROLLBACK") };
    ended.and(found)
}

/// Reads the first page of a range. The page ends once it has at least `most_bytes`, or the range's limit of items.
pub(crate) fn page(db: &Connection, range: &Range, most_bytes: usize) -> Result<Page> {
    let (from, before) = bounds(range);
    let text = |bytes| ToSqlOutput::Borrowed(ValueRef::Text(bytes));
    let mut statement = db.prepare_cached(if range.backward { BACKWARD } else { FORWARD })?;
    let mut rows = statement.query((&range.pk, text(&from), text(&before)))?;
    let mut items = Vec::new();
    let mut bytes = 0;
    while let Some(row) = rows.next()? {
        let sk = row.get_ref(1)?.as_str()?;
        let item = item(sk, row)?;
        bytes += limits::item_bytes(&range.pk, &item);
        items.push(item);
        if bytes >= most_bytes || Some(items.len()) == range.limit {
            return Ok(Page { items, next: Some(sk.to_owned()) });
        }
    }
    Ok(Page { items, next: None })
}

/// Returns the inclusive lower and the exclusive upper bound of a range's sort keys. A prefix followed by the byte 255
/// sorts after all keys with that prefix, because UTF-8 never has that byte.
fn bounds(range: &Range) -> (Vec<u8>, Vec<u8>) {
    let followed_by = |text: &str, byte| [text.as_bytes(), &[byte]].concat();
    match &range.after {
        None => (range.prefix.clone().into(), followed_by(&range.prefix, u8::MAX)),
        Some(after) if range.backward => (range.prefix.clone().into(), after.clone().into()),
        Some(after) => (followed_by(after, 0), followed_by(&range.prefix, u8::MAX)),
    }
}

pub(crate) fn all(db: &Connection) -> Result<Vec<(PrimaryKey, Item)>> {
    db.prepare(ALL)?.query_map((), entry)?.collect()
}

pub(crate) fn scan(db: &Connection, after: Option<&PrimaryKey>, limit: usize) -> Result<ScanPage> {
    let after = after.map_or(("", ""), |after| (&after.pk, &after.sk));
    let mut items = Vec::new();
    let mut bytes = 0;
    for found in db.prepare_cached(SCAN)?.query_map(after, entry)? {
        let (address, item) = found?;
        bytes += item.memory();
        items.push((address.clone(), item));
        if bytes >= limits::PAGE_BYTES || items.len() == limit {
            return Ok(ScanPage { items, next: Some(address) });
        }
    }
    Ok(ScanPage { items, next: None })
}

fn entry(row: &Row<'_>) -> Result<(PrimaryKey, Item)> {
    let address = PrimaryKey { pk: row.get(2)?, sk: row.get(1)? };
    item(&address.sk, row).map(|item| (address, item))
}

pub(crate) fn count(db: &Connection) -> Result<u64> {
    db.query_row("SELECT count(*) FROM items", (), |row| row.get(0))
}

fn item(sk: &str, row: &Row<'_>) -> Result<Item> {
    Item::unpack(sk, row.get_ref(0)?.as_blob()?)
        .map_err(|error| Error::FromSqlConversionFailure(0, Type::Blob, error.into()))
}
