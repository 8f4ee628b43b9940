//! Tests how drafts (schemas that wait for approval) are listed, verified and repaired, and a setting that changes
//! while a subject has drafts.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use registrar_harness::schemas::{record, register, request, subject};
use registrar_harness::{TestTable, instant_runtime};
use registrar_model::{Subject, SubjectPrefix, VersionSpec};
use registrar_registry::{PageRequest, RegisterOptions, Registry, RegistryError, Settings, TagRequest};
use registrar_store::table::{Change, PrimaryKey, Transaction, Value, Write};
use registrar_store::{DraftEntry, Key};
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
        let address = PrimaryKey { pk: pk.clone(), sk: sk.clone() };
        let writes = vec![Write { address, change: Change::Delete, conditions: Vec::new() }];
        at.table().commit(&Arc::new(Transaction { writes, token })).await.unwrap();
        assert_ne!(violations().await, [""; 0], "without {sk}");
        assert!(at.put_item(pk, item).await);
    }
    let [_, first, second] = items.values().collect::<Vec<_>>()[..] else { panic!("{items:?}") };
    assert!(at.put_item(".c/S/s", &first.with("bd", second.get("bd"))).await);
    assert!(violations().await.concat().contains("draft 1: the content does not have its hash"));
}

async fn in_pages(registry: &Registry, prefix: &SubjectPrefix, limit: usize) -> Vec<(Subject, DraftEntry)> {
    let mut window = PageRequest { limit, ..PageRequest::ALL };
    let mut all = Vec::new();
    loop {
        let page = registry.all_drafts(prefix, &window).await.unwrap();
        all.extend(page.items);
        window.after = page.next;
        if window.after.is_none() {
            return all;
        }
    }
}

async fn the_list_of_all_drafts_is_the_union_of_the_subjects_lists(table: TestTable) {
    let longest = format!(":.{}:{}", "b".repeat(500), "é".repeat(480));
    let subjects = [&longest, ":.c:a", "=", "a", "a#/b", "é"].map(subject);
    for seed in 1..=3 {
        let at = table.registry(instant_runtime(seed)).await;
        let below = |bound: usize| usize::try_from(at.store.runtime().entropy.next() >> 40).unwrap() % bound;
        for step in 0..60 {
            let chosen = &subjects[below(subjects.len())];
            let pending = at.registry.drafts(chosen).await.unwrap();
            match (below(6), pending.get(below(pending.len().max(1)))) {
                (0 | 1, Some(draft)) => at.registry.discard_draft(chosen, draft.number).await.unwrap(),
                (choice @ (2 | 3), Some(draft)) => {
                    let options = RegisterOptions { force: true, ..RegisterOptions::default() };
                    Box::pin(at.registry.approve_draft(chosen, draft.number, &options)).await.unwrap();
                    if choice == 3 {
                        at.registry.delete_subject(chosen, false).await.unwrap();
                        at.registry.delete_subject(chosen, true).await.unwrap();
                    }
                }
                _ => drop(at.registry.create_draft(chosen, request(record(step % 4))).await.unwrap()),
            }
            let prefix = SubjectPrefix::parse([":*:", ":*:", ":*:a", ":.c:", ""][below(5)]);
            let mut union = Vec::new();
            for one in subjects.iter().filter(|one| prefix.names(one)) {
                union.extend(at.registry.drafts(one).await.unwrap().into_iter().map(|entry| (one.clone(), entry)));
            }
            assert_eq!(in_pages(&at.registry, &prefix, 1 + below(4)).await, union, "seed {seed}, step {step}");
        }
        let found = Box::pin(at.store.verify()).await.unwrap();
        assert_eq!((found.violations, found.draft_index_gaps), (Vec::new(), 0), "seed {seed}");
    }
}

async fn a_wrong_index_invents_no_draft_and_is_found_and_mended(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    let draft = at.registry.create_draft(&subject("missing"), request(record(0))).await.unwrap();
    let write =
        |name, change| Write { address: Key::drafted(&subject(name)).address(), change, conditions: Vec::new() };
    let writes =
        vec![write("missing", Change::Delete), write("stale", Change::Put(vec![("sj", Value::Text("stale".into()))]))];
    at.table().commit(&Arc::new(Transaction { writes, token: 1 })).await.unwrap();
    let gaps = async || Box::pin(at.store.verify()).await.unwrap().draft_index_gaps;
    let all = SubjectPrefix::parse(":*:");
    assert_eq!((gaps().await, in_pages(&at.registry, &all, 1).await), (2, Vec::new()));
    at.store.index_drafts().await.unwrap();
    assert_eq!((gaps().await, in_pages(&at.registry, &all, 1).await), (0, vec![(subject("missing"), draft)]));
}

registrar_harness::over_every_table!(
    the_list_of_all_drafts_is_the_union_of_the_subjects_lists,
    a_wrong_index_invents_no_draft_and_is_found_and_mended,
    strict_names_leave_an_older_subject_usable_but_give_it_no_version,
    the_verification_finds_a_lost_item_and_a_swapped_content
);
