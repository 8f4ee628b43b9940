//! A whole registry over a table of its own, with a meter and faults below it.

use std::convert::identity;
use std::sync::Arc;

use registrar_model::Subject;
use registrar_registry::{Registry, Settings};
use registrar_store::table::{Change, Item, PrimaryKey, Table, Value, Write};
use registrar_store::{Key, Runtime, Store};

use crate::database::Database;
use crate::{Audit, Faults, Meter, TestTable};

/// A registry over a table with one user. Calls go through the meter, then the faults.
#[derive(Clone)]
pub struct InMemory {
    /// The registry.
    pub registry: Registry,
    /// Counts the cost of its calls.
    pub meter: Meter,
    /// Makes its calls fail.
    pub faults: Faults,
    /// Audits the table; its calls are neither counted nor failing.
    pub audit: Audit,
    /// The store of the registry, which is metered and fails as the registry does.
    pub store: Store,
    database: Database,
}

impl InMemory {
    pub(crate) fn over(database: Database, runtime: Runtime) -> Self {
        let (faults, meter) = (Faults::around(database.table(identity)), Meter::default());
        let store = Store::new(meter.around(faults.table()), runtime.clone());
        let audit = Audit::new(Store::new(database.table(identity), runtime), database.clone());
        Self { registry: Registry::new(store.clone(), Settings::default()), meter, faults, audit, store, database }
    }

    /// After the first start: the table exists, and the meter is at zero.
    #[must_use]
    pub async fn started(self) -> Self {
        self.store.create_table().await.unwrap();
        self.store.check_layout(true).await.unwrap();
        self.meter.take();
        self.faults.reset();
        self
    }

    /// The kind of its table.
    pub const fn kind(&self) -> TestTable {
        match self.database {
            Database::Embedded(..) => TestTable::Embedded,
            #[cfg(feature = "dynamodb")]
            Database::DynamoDb(_) => TestTable::DynamoDb,
        }
    }

    /// A second process with settings of its own over the same table.
    pub fn registry_with(&self, settings: Settings) -> Registry {
        Registry::new(self.store.clone(), settings)
    }

    /// The table, neither counted nor failing.
    pub fn table(&self) -> Arc<dyn Table> {
        self.database.table(identity)
    }

    /// The same, with what `wrap` puts between an embedded table and its cache.
    pub fn table_with(&self, wrap: impl FnOnce(Arc<dyn Table>) -> Arc<dyn Table>) -> Arc<dyn Table> {
        self.database.table(wrap)
    }

    /// Writes subjects into the directory alone, so that a long list is quickly made.
    pub async fn list_subjects(&self, subjects: &[Subject]) {
        for key in subjects.iter().cloned().map(Key::Directory) {
            assert!(self.put_item(&key.pk(), &Item::new(&key.sk(), [("st", Value::Text("L".into()))])).await);
        }
    }

    /// Puts an item into a partition, neither counted nor failing. Returns whether the table took it.
    pub async fn put_item(&self, pk: &str, item: &Item) -> bool {
        let attributes = item.attributes().map(|(name, value)| (lasting(name), owned(value)));
        let address = PrimaryKey { pk: pk.to_owned(), sk: item.sort_key().to_owned() };
        let write = Write { address, change: Change::Put(attributes.collect()), conditions: Vec::new() };
        self.table().update(&Arc::new(write)).await.is_ok()
    }
}

/// A write names its attributes by constants. There are few names, and each is leaked once.
fn lasting(name: &str) -> &'static str {
    static NAMES: std::sync::Mutex<Vec<&str>> = std::sync::Mutex::new(Vec::new());
    let mut names = NAMES.lock().unwrap();
    names.iter().copied().find(|known| *known == name).unwrap_or_else(|| {
        let name = name.to_owned().leak();
        names.push(name);
        name
    })
}

fn owned(value: Value<'_>) -> Value<'static> {
    match value {
        Value::Number(number) => Value::Number(number),
        Value::Text(text) => Value::Text(text.into_owned().into()),
        Value::Binary(bytes) => Value::Binary(bytes.into_owned().into()),
        Value::Flag(flag) => Value::Flag(flag),
        Value::Unknown => Value::Unknown,
    }
}
