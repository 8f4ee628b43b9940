//! Drafts in the table, and settings that change while a subject has versions and drafts.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use registrar_harness::schemas::{record, register, request, subject};
use registrar_harness::{TestTable, instant_runtime};
use registrar_model::VersionSpec;
use registrar_registry::{RegisterOptions, RegistryError, Settings, TagRequest};
use registrar_store::table::{Address, Change, Transaction, Write};
use std::sync::Arc;

async fn strict_names_leave_an_older_subject_usable_but_give_it_no_version(table: TestTable) {
    let (at, old) = (table.registry(instant_runtime(1)).await, subject("a b"));
    let first = register(&at.registry, "a b", record(0)).await.unwrap();
    let draft = at.registry.create_draft(&old, request(record(1))).await.unwrap().number;
    let strict = at.registry_with(Settings { strict_subject_names: true, ..Settings::default() });
    assert_eq!(register(&strict, "a b", record(0)).await.unwrap().id, first.id);
    for refused in [
        register(&strict, "a b", record(1)).await,
        strict.approve_draft(&old, draft, &RegisterOptions::default()).await,
        strict.tag_version(&old, VersionSpec::Latest, TagRequest::default()).await,
    ] {
        assert!(matches!(refused, Err(RegistryError::NameNotStrict(_))), "{refused:?}");
    }
    strict.discard_draft(&old, draft).await.unwrap();
    strict.delete_subject(&old, false).await.unwrap();
}

async fn the_verification_finds_a_lost_item_and_a_swapped_content(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    for number in 0..2 {
        at.registry.create_draft(&subject(":.c:s"), request(record(number))).await.unwrap();
    }
    let violations = async || Box::pin(at.registry.store().verify()).await.unwrap().violations;
    assert_eq!(violations().await, [""; 0]);
    let mut items = at.audit.items().await;
    items.retain(|(_, sk), _| sk.starts_with("DR"));
    assert_eq!(items.len(), 3);
    for (token, ((pk, sk), item)) in (1..).zip(&items) {
        let address = Address { pk: pk.clone(), sk: sk.clone() };
        let writes = vec![Write { address, change: Change::Delete, tests: Vec::new() }];
        at.table().commit(&Arc::new(Transaction { writes, token })).await.unwrap();
        assert_ne!(violations().await, [""; 0], "without {sk}");
        assert!(at.put_item(pk, item).await);
    }
    let [_, first, second] = items.values().collect::<Vec<_>>()[..] else { panic!("{items:?}") };
    assert!(at.put_item(".c/S/s", &first.with("bd", second.get("bd"))).await);
    assert!(violations().await.concat().contains("draft 1: the content does not have its hash"));
}

registrar_harness::over_every_table!(
    strict_names_leave_an_older_subject_usable_but_give_it_no_version,
    the_verification_finds_a_lost_item_and_a_swapped_content
);
