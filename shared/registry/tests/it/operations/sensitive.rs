//! Tests the encryption of sensitive metadata at rest: what the table stores, and what a process without the right key
//! can do.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use registrar_harness::schemas::{number, record, record_of, request, subject};
use registrar_harness::{InMemory, TestTable, instant_runtime};
use registrar_model::{Config, ConfigUpdate, Metadata, SchemaId, SubjectPrefix, Update};
use registrar_registry::{
    IdQuery, LookupOptions, PageRequest, RegisterOptions, Registry, RegistryError, SchemaRequest, SchemasQuery,
    Settings, VersionFilter, VersionOptions,
};
use registrar_store::table::Value;
use registrar_store::{DataKey, Keyring, StoreError};

/// A text that occurs nowhere else in these tests.
const SECRET: &str = "correct-horse-battery-staple";

async fn registry(table: TestTable) -> InMemory {
    table.registry(instant_runtime(7)).await
}

fn key(name: &str, byte: u8) -> DataKey {
    DataKey::new(name, &[byte; 32]).unwrap()
}

/// A process with these keys; the first one seals.
fn with_keys(at: &InMemory, keys: impl IntoIterator<Item = DataKey>) -> Registry {
    Registry::new(at.store.clone().with_keys(Keyring::new(keys).unwrap()), Settings::default())
}

fn metadata(value: &str) -> Metadata {
    let properties = [("owner".into(), "team-a".into()), ("password".into(), value.into())].into();
    Metadata { properties, sensitive: ["password".into(), "absent".into()].into(), ..Metadata::default() }
}

fn secret_request(schema: String) -> SchemaRequest {
    SchemaRequest { metadata: Some(metadata(SECRET)), ..request(schema) }
}

async fn register(registry: &Registry, name: &str, schema: String) -> Result<SchemaId, RegistryError> {
    let registered = registry.register(&subject(name), secret_request(schema), &RegisterOptions::default()).await?;
    assert_eq!(registered.content.metadata, Some(metadata(SECRET)), "answered in clear");
    Ok(registered.id)
}

async fn read(registry: &Registry, name: &str) -> Result<Option<Metadata>, RegistryError> {
    let found = registry.version(&subject(name), number(1), &VersionOptions::default()).await?;
    Ok(found.content.metadata)
}

fn locked<T: std::fmt::Debug>(result: Result<T, RegistryError>) -> String {
    match result {
        Err(RegistryError::Store(StoreError::Locked(why))) => why,
        other => panic!("{other:?}"),
    }
}

/// Returns every text and every run of bytes in the table, with bodies decompressed.
async fn raw(at: &InMemory) -> Vec<Vec<u8>> {
    at.audit
        .items()
        .await
        .iter()
        .flat_map(|((pk, sk), item)| {
            let values = item.attributes().flat_map(|(name, value)| parts(name, &value));
            values.chain([pk, sk].map(|key| key.clone().into_bytes()))
        })
        .collect()
}

fn parts(name: &str, value: &Value<'_>) -> Vec<Vec<u8>> {
    match value {
        Value::Text(text) => vec![text.as_bytes().to_vec()],
        Value::Number(_) | Value::Flag(_) => Vec::new(),
        // A chunk of a body cannot be decompressed alone.
        Value::Binary(bytes) if name == "bd" => {
            let expanded = zstd::bulk::decompress(bytes.as_ref(), 64 << 20).unwrap_or_default();
            vec![bytes.as_ref().to_vec(), expanded]
        }
        Value::Binary(bytes) => vec![bytes.as_ref().to_vec()],
        Value::Unknown => panic!("{name} is unknown"),
    }
}

async fn shows(at: &InMemory, text: &str) -> bool {
    raw(at).await.iter().any(|part| part.windows(text.len()).any(|window| window == text.as_bytes()))
}

/// Writes everything that may hold metadata: a small schema, a schema stored in an item of its own, and every kind of
/// configuration.
async fn fill(registry: &Registry) {
    register(registry, "small", record(1)).await.unwrap();
    register(registry, ":.c:large", record_of(300_000, 2)).await.unwrap();
    let update = ConfigUpdate {
        default_metadata: Update::Set(metadata(SECRET)),
        override_metadata: Update::Set(metadata(SECRET)),
        ..ConfigUpdate::default()
    };
    for target in ["configured", ":.d:", ":.__GLOBAL:"].map(subject) {
        registry.set_config(Some(&target), update.clone()).await.unwrap();
    }
    registry.set_config(None, update).await.unwrap();
}

async fn the_table_does_not_show_what_is_sensitive(table: TestTable) {
    let clear = registry(table).await;
    fill(&clear.registry).await;
    assert!(shows(&clear, SECRET).await, "without a key everything is in clear");
    let sealed = registry(table).await;
    fill(&with_keys(&sealed, [key("k", 1)])).await;
    assert!(!shows(&sealed, SECRET).await);
    assert!(shows(&sealed, "team-a").await, "only what is sensitive is sealed");
}

async fn what_is_sealed_is_answered_in_clear(table: TestTable) {
    let at = registry(table).await;
    let registry = with_keys(&at, [key("k", 1)]);
    fill(&registry).await;
    assert_eq!(read(&registry, "small").await.unwrap(), Some(metadata(SECRET)));
    assert_eq!(read(&registry, ":.c:large").await.unwrap(), Some(metadata(SECRET)));
    let by_id = registry.schema_by_id(SchemaId::new(1).unwrap(), &IdQuery::default()).await.unwrap();
    assert_eq!(by_id.content.metadata, Some(metadata(SECRET)));
    for target in [Some("configured"), Some(":.d:"), Some(":.__GLOBAL:"), None].map(|name| name.map(subject)) {
        let Config { default_metadata, override_metadata, .. } = registry.config(target.as_ref(), false).await.unwrap();
        assert_eq!((default_metadata, override_metadata), (Some(metadata(SECRET)), Some(metadata(SECRET))));
    }
}

async fn hashes_are_those_of_the_clear_values(table: TestTable) {
    let (clear, sealed) = (registry(table).await, registry(table).await);
    let with_key = with_keys(&sealed, [key("k", 1)]);
    let options = RegisterOptions::default();
    let one = clear.registry.register(&subject("s"), secret_request(record(1)), &options).await.unwrap();
    let two = with_key.register(&subject("s"), secret_request(record(1)), &options).await.unwrap();
    assert_eq!((one.guid, one.id), (two.guid, two.id));
    // The same content in another subject has the same id, although the nonces differ.
    assert_eq!(register(&with_key, "t", record(1)).await.unwrap(), two.id);
    let other = SchemaRequest { metadata: Some(metadata("another")), ..request(record(1)) };
    assert_ne!(with_key.register(&subject("t"), other, &options).await.unwrap().id, two.id);
}

async fn without_the_key_what_is_sealed_cannot_be_read_and_all_else_works(table: TestTable) {
    let at = registry(table).await;
    register(&with_keys(&at, [key("2026-01", 1)]), "s", record(1)).await.unwrap();
    let wrong = with_keys(&at, [key("2026-01", 2)]);
    let why = locked(read(&wrong, "s").await);
    assert!(why.contains("'password' does not open with this server's key '2026-01'"), "{why}");
    for without in [&at.registry, &with_keys(&at, [key("2026-02", 1)])] {
        let expected = "metadata property 'password' is encrypted with key '2026-01', which this server does not have";
        assert_eq!(locked(read(without, "s").await), expected);
        let id = SchemaId::new(1).unwrap();
        assert_eq!(locked(without.schema_by_id(id, &IdQuery::default()).await), expected);
        // Lookups and registrations of an existing schema compare hashes.
        assert_eq!(register(without, "s", record(1)).await.unwrap(), id);
        let found = without.lookup(&subject("s"), secret_request(record(1)), &LookupOptions::default()).await.unwrap();
        assert_eq!(found.id, id);
        assert_eq!(without.versions(&subject("s"), VersionFilter::default()).await.unwrap(), [1]);
    }
    at.registry.delete_subject(&subject("s"), false).await.unwrap();
    at.registry.delete_subject(&subject("s"), true).await.unwrap();
    assert_eq!(at.audit.violations(&[subject("s")]).await, [""; 0], "what cannot be read can be deleted");
}

async fn a_list_of_schemas_leaves_out_what_cannot_be_read(table: TestTable) {
    let at = registry(table).await;
    let with_key = with_keys(&at, [key("k", 1)]);
    register(&with_key, "b", record(2)).await.unwrap();
    for (name, schema) in [("a", record(1)), ("c", record(3))] {
        at.registry.register(&subject(name), request(schema), &RegisterOptions::default()).await.unwrap();
    }
    let all = SchemasQuery {
        prefix: SubjectPrefix::parse(""),
        deleted: false,
        aliases: false,
        latest_only: false,
        rule_type: String::new(),
        associations: None,
        window: PageRequest { limit: 10, ..PageRequest::ALL },
    };
    assert_eq!(listed(&with_key, &all).await, ["a", "b", "c"]);
    assert_eq!(listed(&at.registry, &all).await, ["a", "c"]);
    // A page is counted without it.
    let second = SchemasQuery { window: PageRequest { after: None, offset: 1, limit: 1 }, ..all };
    assert_eq!(listed(&at.registry, &second).await, ["c"]);
    locked(read(&at.registry, "b").await);
}

async fn listed(registry: &Registry, query: &SchemasQuery) -> Vec<String> {
    registry.schemas(query).await.unwrap().items.iter().map(|one| one.schema.subject.to_string()).collect()
}

async fn keys_can_be_changed(table: TestTable) {
    let at = registry(table).await;
    register(&at.registry, "clear", record(1)).await.unwrap();
    register(&with_keys(&at, [key("old", 1)]), "old", record(2)).await.unwrap();
    let both = with_keys(&at, [key("new", 2), key("old", 1)]);
    register(&both, "new", record(3)).await.unwrap();
    for name in ["clear", "old", "new"] {
        assert_eq!(read(&both, name).await.unwrap(), Some(metadata(SECRET)), "{name}");
    }
    let newer = with_keys(&at, [key("new", 2)]);
    assert_eq!(read(&newer, "new").await.unwrap(), Some(metadata(SECRET)));
    assert!(locked(read(&newer, "old").await).contains("'old'"));
}

async fn a_value_moved_to_another_schema_is_not_opened(table: TestTable) {
    let at = registry(table).await;
    let registry = with_keys(&at, [key("k", 1)]);
    register(&registry, "from", record(1)).await.unwrap();
    register(&registry, "to", record(2)).await.unwrap();
    let items = at.audit.items().await;
    let row = |subject: &str| &items[&(format!("./S/{subject}"), "V#0000000001".to_owned())];
    assert!(at.put_item("./S/to", &row("to").with("bd", row("from").get("bd"))).await);
    assert!(locked(read(&registry, "to").await).contains("'password' does not open"));
    assert_eq!(read(&registry, "from").await.unwrap(), Some(metadata(SECRET)));
}

async fn a_draft_is_sealed_and_can_be_listed_and_discarded_without_its_key(table: TestTable) {
    let at = registry(table).await;
    let (keyed, s, options) = (with_keys(&at, [key("k", 1)]), subject("s"), RegisterOptions::default());
    let first = keyed.create_draft(&s, secret_request(record(1))).await.unwrap().number;
    let second = keyed.create_draft(&s, secret_request(record(2))).await.unwrap().number;
    assert!(shows(&at, "team-a").await && !shows(&at, SECRET).await);
    assert_eq!(keyed.draft(&s, first).await.unwrap().content.metadata, Some(metadata(SECRET)));
    assert!(locked(at.registry.draft(&s, first).await).contains("key 'k'"));
    assert!(locked(at.registry.approve_draft(&s, first, &options).await).contains("key 'k'"));
    assert_eq!(at.registry.drafts(&s).await.unwrap().len(), 2);
    at.registry.discard_draft(&s, second).await.unwrap();
    keyed.approve_draft(&s, first, &options).await.unwrap();
    assert_eq!(read(&keyed, "s").await.unwrap(), Some(metadata(SECRET)));
    assert!(!shows(&at, SECRET).await);
}

registrar_harness::over_every_table!(
    the_table_does_not_show_what_is_sensitive,
    what_is_sealed_is_answered_in_clear,
    hashes_are_those_of_the_clear_values,
    without_the_key_what_is_sealed_cannot_be_read_and_all_else_works,
    a_list_of_schemas_leaves_out_what_cannot_be_read,
    keys_can_be_changed,
    a_draft_is_sealed_and_can_be_listed_and_discarded_without_its_key,
    a_value_moved_to_another_schema_is_not_opened
);
