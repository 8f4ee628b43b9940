//! Tests that a new version takes one commit of a data folder, and what happens where one transaction does not suffice.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::path::{Path, PathBuf};
use std::sync::Arc;

use registrar_embedded::{CachedTable, FolderTable, ItemCache};
use registrar_harness::schemas::{record, record_of, referring, request, subject};
use registrar_harness::{Faults, InMemory, Point, TestTable, instant_runtime};
use registrar_model::{IdRange, SchemaId, Update};
use registrar_registry::{
    DeniedOperation, ReferenceRequest, RegisterOptions, Registry, RegistryError, SchemaRequest, Settings,
};
use registrar_store::table::Operation;
use registrar_store::{Runtime, Store};

/// A registry over a data folder, with the cache that `serve` has.
struct Folder {
    dir: PathBuf,
    registry: Registry,
}

impl Folder {
    async fn empty(test: &str, settings: Settings) -> Self {
        let dir = Path::new(env!("CARGO_TARGET_TMPDIR")).join("single_commit").join(test);
        if dir.exists() {
            std::fs::remove_dir_all(&dir).unwrap();
        }
        Self::open(dir, settings).await
    }

    async fn open(dir: PathBuf, settings: Settings) -> Self {
        let table = Arc::new(FolderTable::open(&dir).unwrap());
        let cached = CachedTable { table, cache: Arc::new(ItemCache::new(1 << 20)) };
        let store = Store::new(Arc::new(cached), Runtime::system());
        store.check_layout(true).await.unwrap();
        Self { dir, registry: Registry::new(store, settings) }
    }

    /// The number of the database's last commit, which the writer notes in the lock file.
    fn last_commit(&self) -> u32 {
        std::fs::read_to_string(self.dir.join("lock")).unwrap().trim().parse().unwrap()
    }

    /// Registers a schema, and returns its id and how many commits that took.
    async fn id_and_commits(&self, name: &str, request: SchemaRequest) -> (u32, u32) {
        let before = self.last_commit();
        let id = post(&self.registry, name, request).await.unwrap();
        (id, self.last_commit() - before)
    }
}

async fn post(registry: &Registry, name: &str, request: SchemaRequest) -> Result<u32, RegistryError> {
    Ok(Box::pin(registry.register(&subject(name), request, &RegisterOptions::default())).await?.id.get())
}

async fn assert_sound(registry: &Registry) {
    let found = Box::pin(registry.store().verify()).await.unwrap();
    assert_eq!((found.violations, found.unfinished, found.hints.missing), (Vec::new(), Vec::new(), 0));
}

async fn assert_referenced(registry: &Registry, name: &str) {
    let deleted = Box::pin(registry.delete_subject(&subject(name), false)).await;
    assert!(matches!(deleted, Err(RegistryError::Referenced(..))), "{deleted:?}");
}

/// A second registry over the table of `at`. It joins its writes, because its faults are behind the cache.
fn joining(at: &InMemory) -> (Registry, Faults) {
    let mut faults = None;
    let table = at.table_with(|table| faults.insert(Faults::around(table)).table());
    (Registry::new(Store::new(table, instant_runtime(2)), Settings::default()), faults.unwrap())
}

#[tokio::test]
async fn a_new_version_takes_one_commit() {
    let folder = Folder::empty("kinds", Settings::default()).await;
    for (what, name, request, id) in [
        ("the first version", "t", request(record(1)), 1),
        ("the second version", "t", request(record(2)), 2),
        ("a schema that has an id", "copy", request(record(1)), 1),
        ("a reference", "s", referring("t"), 3),
        ("chunks", "large", request(record_of(700_000, 3)), 4),
    ] {
        assert_eq!(folder.id_and_commits(name, request).await, (id, 1), "{what}");
    }
    assert_eq!(folder.id_and_commits(":.other:t", request(record(4))).await.1, 1);

    assert!(folder.registry.contexts().await.unwrap().contains(subject(":.other:t").context()));
    assert_referenced(&folder.registry, "t").await;
    assert_sound(&folder.registry).await;
}

#[tokio::test]
async fn an_import_takes_one_commit_and_never_lowers_the_counter() {
    let folder = Folder::empty("imports", Settings::default()).await;
    for (number, id) in [(1, 50_u32), (2, 20)] {
        let name = format!("i{number}");
        Box::pin(folder.registry.set_mode(Some(&subject(&name)), Update::Set("IMPORT".to_owned()), false))
            .await
            .unwrap();
        let import = SchemaRequest { id: SchemaId::new(id.into()), ..request(record(number)) };
        assert_eq!(folder.id_and_commits(&name, import).await, (id, 1));
    }
    assert_eq!(folder.id_and_commits("s", request(record(3))).await, (51, 1));
    assert_sound(&folder.registry).await;
}

#[tokio::test]
async fn the_next_id_follows_a_deleted_one_after_a_restart() {
    let Folder { dir, registry } = Folder::empty("restart", Settings::default()).await;
    assert_eq!(post(&registry, "s", request(record(1))).await.unwrap(), 1);
    for permanent in [false, true] {
        Box::pin(registry.delete_subject(&subject("s"), permanent)).await.unwrap();
    }
    drop(registry);

    let folder = Folder::open(dir, Settings::default()).await;
    assert_eq!(folder.id_and_commits("t", request(record(2))).await, (2, 1));
}

#[tokio::test]
async fn a_range_begins_with_its_first_id_and_ends_with_its_last() {
    let settings = Settings { id_range: IdRange::parse("100-101").unwrap(), ..Settings::default() };
    let folder = Folder::empty("range", settings).await;
    assert_eq!(post(&folder.registry, "s", request(record(1))).await.unwrap(), 100);
    assert_eq!(folder.id_and_commits("s", request(record(2))).await, (101, 1));

    let refused = post(&folder.registry, "s", request(record(3))).await;
    assert!(matches!(refused, Err(RegistryError::Denied(DeniedOperation::IdsUsedUp(..)))), "{refused:?}");
}

#[tokio::test]
async fn references_that_one_transaction_cannot_hold_are_written_ahead() {
    let at = TestTable::Embedded.registry(instant_runtime(1)).await;
    let (registry, faults) = joining(&at);
    registry.store().check_layout(true).await.unwrap();
    faults.reset();
    let names: Vec<String> = (0..40).map(|number| format!("E{number}")).collect();
    for name in &names {
        post(&registry, name, request(format!(r#"{{"type":"record","name":"{name}","fields":[]}}"#))).await.unwrap();
    }
    assert!(!faults.reset().contains(&Operation::Update));

    let reference =
        |name: &String| ReferenceRequest { name: Some(name.clone()), subject: Some(name.clone()), version: Some(1) };
    let union = SchemaRequest { references: names.iter().map(reference).collect(), ..request(format!("{names:?}")) };
    assert_eq!(post(&registry, "topic", union).await.unwrap(), 41);
    assert!(faults.reset().contains(&Operation::Update));
    assert_referenced(&registry, "E39").await;
    assert_sound(&registry).await;
}

#[tokio::test]
async fn a_registration_that_loses_its_id_takes_the_next_one() {
    let at = TestTable::Embedded.registry(instant_runtime(1)).await;
    let (registry, faults) = joining(&at);
    let mut stop = faults.stop_at_nth(Operation::Commit, 1, Point::Before);
    // After the delete, only the counter still shows that the id was assigned.
    let overtake = async {
        stop.reached().await;
        assert_eq!(post(&at.registry, "fast", request(record(1))).await.unwrap(), 1);
        for permanent in [false, true] {
            Box::pin(at.registry.delete_subject(&subject("fast"), permanent)).await.unwrap();
        }
        stop.release();
    };
    let (slow, ()) = tokio::join!(post(&registry, "slow", request(record(2))), overtake);
    assert_eq!(slow.unwrap(), 2);
    assert_sound(&registry).await;
}

#[tokio::test]
async fn a_registration_writes_separately_only_while_another_one_is_writing() {
    let at = TestTable::Embedded.registry(instant_runtime(1)).await;
    let (registry, faults) = joining(&at);
    let mut stop = faults.stop_at_nth(Operation::Commit, 1, Point::Before);
    let overtake = async {
        stop.reached().await;
        faults.reset();
        assert_eq!(post(&registry, "fast", request(record(1))).await.unwrap(), 1);
        assert!(faults.reset().contains(&Operation::Update));
        stop.release();
    };
    let (slow, ()) = tokio::join!(post(&registry, "slow", request(record(2))), overtake);
    assert_eq!(slow.unwrap(), 2);

    faults.reset();
    assert_eq!(post(&registry, "later", request(record(3))).await.unwrap(), 3);
    assert!(!faults.reset().contains(&Operation::Update));
}

#[tokio::test]
async fn a_reference_to_a_version_that_is_deleted_meanwhile_is_refused() {
    let at = TestTable::Embedded.registry(instant_runtime(1)).await;
    post(&at.registry, "t", request(record(1))).await.unwrap();
    let (registry, faults) = joining(&at);
    let mut stop = faults.stop_at_nth(Operation::Commit, 1, Point::Before);
    let delete = async {
        stop.reached().await;
        for permanent in [false, true] {
            Box::pin(at.registry.delete_subject(&subject("t"), permanent)).await.unwrap();
        }
        stop.release();
    };
    let (refused, ()) = tokio::join!(post(&registry, "s", referring("t")), delete);
    assert!(matches!(refused, Err(RegistryError::InvalidSchema(_))), "{refused:?}");
    assert_sound(&registry).await;
}
