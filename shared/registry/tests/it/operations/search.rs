//! Tests how the entries of the search index (hints) are written, removed and repaired, and searches that reach their
//! limits. The conformance cases `se-` test the search terms.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use registrar_formats::search::{MAX_HINT_BYTES, SearchTerms, hint_of};
use registrar_harness::schemas::{number, record, register, request, subject};
use registrar_harness::{InMemory, Point, TestTable, instant_runtime, over_every_table};
use registrar_model::{ConfigUpdate, Level, Metadata, SchemaContent, SchemaType, Sha256Hash, SubjectPrefix, Update};
use registrar_registry::{FoundVersion, PageRequest, RegisterOptions, Registry, SchemaRequest, SearchQuery, Settings};
use registrar_store::table::Operation;
use registrar_store::{DataKey, HintGaps, Keyring};

over_every_table!(
    a_permanent_delete_leaves_no_hint,
    a_repair_writes_missing_and_wrong_hints_and_removes_stale_ones,
    a_registration_whose_hint_is_removed_writes_it_again,
    a_content_that_cannot_be_decrypted_is_left_out,
    a_hint_that_is_left_out_during_a_repair_keeps_the_hints_incomplete,
    pages_have_each_version_once
);

fn with_fields(names: impl IntoIterator<Item = String>) -> String {
    let fields: Vec<_> = names.into_iter().map(|name| format!(r#"{{"name":"{name}","type":"int"}}"#)).collect();
    format!(r#"{{"type":"record","name":"Reading","fields":[{}]}}"#, fields.join(","))
}

fn content(text: String, metadata: Option<Metadata>) -> SchemaContent {
    SchemaContent { schema_type: SchemaType::Avro, text, references: Vec::new(), metadata, rule_set: None }
}

/// Follows the cursors to the end.
async fn pages(registry: &Registry, terms: &str, limit: usize) -> Vec<Vec<String>> {
    let (terms, window) = (SearchTerms::parse(terms).unwrap(), PageRequest { limit, ..PageRequest::ALL });
    let mut query = SearchQuery {
        terms,
        prefix: SubjectPrefix::parse(":*:"),
        deleted: false,
        latest_only: false,
        imports: false,
        window,
    };
    let mut pages = Vec::new();
    loop {
        let page = Box::pin(registry.search_versions(&query)).await.unwrap();
        pages.push(page.items.iter().map(|one: &FoundVersion| format!("{} {}", one.subject, one.version)).collect());
        if page.next.is_none() {
            return pages;
        }
        assert_ne!(page.next, query.window.after);
        query.window.after = page.next;
    }
}

async fn found(registry: &Registry, terms: &str) -> Vec<String> {
    pages(registry, terms, 100).await.concat()
}

/// Returns how many hints are missing, and how many are stale.
async fn gaps(at: &InMemory) -> (usize, usize) {
    let gaps = HintGaps::of(&at.audit.items().await);
    (gaps.missing, gaps.stale)
}

async fn a_permanent_delete_leaves_no_hint(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    let (registry, name) = (&at.registry, subject("s"));
    for n in 0..3 {
        register(registry, "s", record(n)).await.unwrap();
    }
    for permanent in [false, true] {
        registry.delete_version(&name, number(2), permanent).await.unwrap();
        assert_eq!(gaps(&at).await, (0, 0));
    }
    for permanent in [false, true] {
        registry.delete_subject(&name, permanent).await.unwrap();
        assert_eq!(gaps(&at).await, (0, 0));
    }
    assert!(at.audit.items().await.keys().all(|(pk, _)| !pk.contains("/T/")));
}

async fn a_repair_writes_missing_and_wrong_hints_and_removes_stale_ones(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    let off = at.registry_with(Settings { search: false, ..Settings::default() });
    register(&off, ":.c/d:missing", record(0)).await.unwrap();
    register(&at.registry, "wrong", record(0)).await.unwrap();
    let equality = at.store.versions(&subject("wrong")).await.unwrap()[0].equality;
    at.store.put_search_hint(&subject("wrong"), equality, hint_of(&content("\"int\"".into(), None))).await.unwrap();
    let stop = at.faults.stop_at_nth(Operation::Commit, 1, Point::Before);
    assert!(stop.kills(register(&at.registry, "stale", record(1))).await.is_none());
    at.faults.reset();
    assert_eq!(found(&at.registry, "record:Reading").await, ["wrong 1", ":.c/d:missing 1"], "no hint is relied on");

    let store = at.registry.store();
    let verified = Box::pin(store.verify()).await.unwrap();
    assert_eq!((verified.violations.len(), verified.hints.missing, verified.hints.stale), (0, 1, 1));
    assert_eq!(store.reindex_all(&verified.hints, hint_of).await, Ok(3));
    assert_eq!((store.complete_hints(hint_of).await, store.has_all_hints().await), (Ok(0), Ok(true)));
    assert_eq!(found(&at.registry, "record:Reading").await, ["wrong 1", ":.c/d:missing 1"]);
    let verified = Box::pin(store.verify()).await.unwrap();
    assert_eq!((verified.violations.len(), gaps(&at).await), (0, (0, 0)));
    assert_eq!(store.reindex_all(&verified.hints, hint_of).await, Ok(0));
}

async fn a_registration_whose_hint_is_removed_writes_it_again(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    let mut stop = at.faults.stop_at_nth(Operation::Commit, 1, Point::Before);
    let repair = async {
        stop.reached().await;
        assert_eq!(at.store.reindex(&subject("s"), hint_of).await, Ok(1));
        stop.release();
    };
    let (registered, ()) = tokio::join!(register(&at.registry, "s", record(0)), Box::pin(repair));
    registered.unwrap();
    assert_eq!(found(&at.registry, "record:Reading").await, ["s 1"]);
}

async fn a_hint_that_is_left_out_during_a_repair_keeps_the_hints_incomplete(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    let off = at.registry_with(Settings { search: false, ..Settings::default() });
    register(&off, "early", record(0)).await.unwrap();
    let mut stop = at.faults.stop_at_nth(Operation::Commit, 1, Point::Before);
    let late = async {
        stop.reached().await;
        register(&off, "late", record(0)).await.unwrap();
        stop.release();
    };
    assert_eq!(tokio::join!(Box::pin(at.store.complete_hints(hint_of)), Box::pin(late)).0, Ok(1));
    for is_complete in [false, true] {
        assert_eq!(at.store.has_all_hints().await, Ok(is_complete));
        assert_eq!(found(&at.registry, "record:Reading").await, ["early 1", "late 1"]);
        at.store.complete_hints(hint_of).await.unwrap();
    }
}

fn secret_owner(owner: &str) -> Metadata {
    Metadata {
        properties: [("owner".into(), owner.into())].into(),
        sensitive: ["owner".into()].into(),
        ..Metadata::default()
    }
}

async fn a_content_that_cannot_be_decrypted_is_left_out(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    let keys = Keyring::new([DataKey::new("a", &[1; 32]).unwrap()]).unwrap();
    let keyed = Registry::new(at.store.clone().with_keys(keys), Settings::default());
    let secret = SchemaRequest { metadata: Some(secret_owner("ann")), ..request(record(0)) };
    Box::pin(keyed.register(&subject("s"), secret, &RegisterOptions::default())).await.unwrap();
    register(&keyed, "t", record(0)).await.unwrap();
    assert_eq!(found(&keyed, "record:Reading").await, ["s 1", "t 1"]);
    assert_eq!(found(&at.registry, "record:Reading").await, ["t 1"]);
    // A repair without the key still makes it findable for those who have it.
    let off = Registry::new(keyed.store().clone(), Settings { search: false, ..Settings::default() });
    let secret = SchemaRequest { metadata: Some(secret_owner("bob")), ..request(record(0)) };
    Box::pin(off.register(&subject("u"), secret, &RegisterOptions::default())).await.unwrap();
    assert_eq!((at.store.complete_hints(hint_of).await, at.store.has_all_hints().await), (Ok(1), Ok(true)));
    assert_eq!(found(&keyed, "record:Reading").await, ["s 1", "t 1", "u 1"]);
}

#[test]
fn a_sensitive_value_leaves_no_trace_in_a_hint() {
    let hint = |metadata| hint_of(&content(record(0), metadata));
    assert_eq!(hint(Some(secret_owner("ann"))), hint(None));
    assert_ne!(hint(Some(Metadata { sensitive: [].into(), ..secret_owner("ann") })), hint(None));
}

#[test]
fn a_hint_is_bounded_and_loses_no_field() {
    for count in [1, 20, 200, 1_500, 6_000] {
        let hint = hint_of(&content(with_fields((0..count).map(|n| format!("f{n}"))), None));
        let passes = |n: usize| SearchTerms::parse(&format!("field:f{n}")).unwrap().may_match("s", &hint);
        assert!(hint.len() <= MAX_HINT_BYTES && (0..count).all(passes), "{count}");
        let others = (count..count + 1_000).filter(|&n| passes(n)).count();
        assert!(count > 200 || others < 30, "{others} of 1,000 absent fields pass the hint of {count}");
    }
}

/// Tables that were written earlier have hints like this one.
#[test]
fn the_tokens_of_a_hint_do_not_change() {
    let stored = [1, 53, 64, 142, 130, 24, 1, 3, 16, 9, 192, 136, 76, 70, 4, 32, 220, 150];
    assert_eq!(hint_of(&content(with_fields(["homeEmail".to_owned()]), None)), stored);
}

#[test]
fn paths_that_take_too_long_are_an_error() {
    let tags = (0..300).map(|n| (format!("**{n}{}*", "?".repeat(50)).as_str().into(), ["PII".into()].into())).collect();
    let fields = (0..100).map(|n| format!("{}{n}", "f".repeat(100)));
    let hostile = content(with_fields(fields), Some(Metadata { tags, ..Metadata::default() }));
    let error = SearchTerms::parse("tag:PII").unwrap().matches("s", &hostile).unwrap_err();
    assert!(error.to_string().contains("steps"), "{error}");
}

async fn pages_have_each_version_once(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    at.registry
        .set_config(None, ConfigUpdate { level: Update::Set(Level::None), ..ConfigUpdate::default() })
        .await
        .unwrap();
    let mut expected = Vec::new();
    // Java sorts the last two names the other way round than the table.
    for (name, versions) in
        [("", 1), ("a", 53), ("a b", 1), ("a\u{1F600}", 2), ("a\u{FFFD}", 1), (":.c:", 1), (":.c:a", 2)]
    {
        for n in 1..=versions {
            register(&at.registry, name, record(n)).await.unwrap();
            expected.push(format!("{name} {n}"));
        }
    }
    for (limit, has_hints) in [(1, true), (7, true), (100, true), (1, false), (7, false), (100, false)] {
        if !has_hints {
            at.store.note_missing_hint().await.unwrap();
        }
        let pages = pages(&at.registry, "record:Reading", limit).await;
        assert_eq!((pages.len(), pages.concat()), (expected.len().div_ceil(limit), expected.clone()));
    }
}

#[tokio::test]
async fn a_page_ends_when_its_work_is_done() {
    let at = TestTable::Embedded.registry(instant_runtime(1)).await;
    // Each of these rules nothing out, and has no version.
    for n in 0..2_000 {
        at.store.put_search_hint(&subject(&format!("m{n:04}")), Sha256Hash([0; 32]), Vec::new()).await.unwrap();
    }
    for n in 0..120 {
        register(&at.registry, &format!(":.c{n:03}:s"), with_fields([])).await.unwrap();
    }
    for name in ["a", "z", ":.d:s"] {
        register(&at.registry, name, with_fields(["email".to_owned()])).await.unwrap();
    }
    assert_eq!(pages(&at.registry, "field:email", 100).await, [["a 1"], ["z 1"], [":.d:s 1"]]);
}

/// Registers three subjects with this metadata, and returns the sizes of the pages of a search that each hint admits.
async fn page_sizes(text: &str, metadata: Metadata, terms: &str) -> Vec<usize> {
    let at = TestTable::Embedded.registry(instant_runtime(1)).await;
    for name in ["a", "b", "c"] {
        let request = SchemaRequest { metadata: Some(metadata.clone()), ..request(text.to_owned()) };
        Box::pin(at.registry.register(&subject(name), request, &RegisterOptions::default())).await.unwrap();
    }
    pages(&at.registry, terms, 100).await.iter().map(Vec::len).collect()
}

#[tokio::test]
async fn the_steps_of_paths_count_for_the_page() {
    // Each content takes more than half of the steps that it may.
    let text = with_fields(["f".repeat(2_000)]);
    let tags = [(format!("{}**", "\u{10000}".repeat(2_000)), "PII"), ("**".to_owned(), "PII")];
    let tags = tags.iter().map(|(path, tag)| (path.as_str().into(), [(*tag).into()].into())).collect();
    assert_eq!(page_sizes(&text, Metadata { tags, ..Metadata::default() }, "tag:PII").await, [2, 1]);
}

#[tokio::test]
async fn the_bytes_of_metadata_count_for_the_page() {
    let at = TestTable::Embedded.registry(instant_runtime(1)).await;
    let metadata = Metadata { properties: [("note".into(), "x".repeat(900_000))].into(), ..Metadata::default() };
    for n in 0..25 {
        let request = SchemaRequest { metadata: Some(metadata.clone()), ..request(record(0)) };
        Box::pin(at.registry.register(&subject(&format!("s{n}")), request, &RegisterOptions::default())).await.unwrap();
    }
    assert_eq!(pages(&at.registry, "record:Reading", 100).await.len(), 2);
}
