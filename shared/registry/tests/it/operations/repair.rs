//! Tests the repair of a table in which only some items of a change have arrived. Afterwards the table must be
//! consistent, each acknowledged id readable or reported as lost, no id reused, and an API key revoked if its
//! revocation has left any trace.

#![expect(clippy::unwrap_used, reason = "test code")]

use registrar_harness::schemas::{
    associate, association, number, record, record_of, referring, register, request, subject,
};
use registrar_harness::{InMemory, Items, TestKey, TestTable, instant_runtime};
use registrar_model::{ConfigUpdate, Level, SchemaId, Update};
use registrar_registry::{IdQuery, RegisterOptions, Registry, Rotation};
use registrar_store::{Author, KeyId, PolicyItem, RepairReport};
use std::collections::{BTreeMap, BTreeSet};

type Address = (String, String);
/// By context and id.
type Texts = BTreeMap<(String, u32), String>;

const HIGHEST_ID: u32 = 8;

async fn make(registry: &Registry, change: &str) {
    let level = || ConfigUpdate { level: Update::Set(Level::Full), ..ConfigUpdate::default() };
    let add = async |name, text| drop(register(registry, name, text).await.unwrap());
    let refer = async |name| {
        drop(Box::pin(registry.register(&subject(name), referring("a"), &RegisterOptions::default())).await.unwrap());
    };
    let delete = async |name, version, permanent| {
        Box::pin(registry.delete_version(&subject(name), number(version), permanent)).await.unwrap();
    };
    match change {
        "first" => add("a", record(1)).await,
        "second" => add("a", record(2)).await,
        "shared" => add("b", record(1)).await,
        "context" => add(":.c:a", record(3)).await,
        "large" => add("a", record_of(6_000, 4)).await,
        "chunks" => add("huge", record_of(560_000, 5)).await,
        "referrer" => refer("r").await,
        "soft" => delete("a", 2, false).await,
        "hard" => delete("a", 2, true).await,
        "soft referrer" => delete("r", 1, false).await,
        "hard referrer" => delete("r", 1, true).await,
        "soft subject" => drop(Box::pin(registry.delete_subject(&subject("a"), false)).await.unwrap()),
        "hard subject" => drop(Box::pin(registry.delete_subject(&subject("a"), true)).await.unwrap()),
        "key" => registry.create_key(&TestKey::new(7, 1).item(&["viewer"])).await.unwrap(),
        "rotate" => drop(
            registry
                .rotate_key(KeyId(7), Rotation { secret: TestKey::new(7, 2).hash(), grace: None, expires: None })
                .await
                .unwrap(),
        ),
        "revoke" => registry.revoke_key(KeyId(7)).await.unwrap(),
        "policy" => {
            registry.set_policy(&PolicyItem::default(), None).await.unwrap();
        }
        "level" => drop(Box::pin(registry.set_config(None, level())).await.unwrap()),
        "draft" => drop(Box::pin(registry.create_draft(&subject("a"), request(record(6)))).await.unwrap()),
        "associate" => associate(registry, &association("t", "value", Some("a"), None)).await.unwrap(),
        "number" => assert!(registry.store().number_changes(1, 5).await.unwrap()),
        other => panic!("no change {other}"),
    }
}

async fn texts(registry: &Registry) -> Texts {
    let mut texts = Texts::new();
    for (context, id) in [".", ".c"].into_iter().flat_map(|context| (1..=HIGHEST_ID).map(move |id| (context, id))) {
        let query = IdQuery { subject: Some(format!(":{context}:")), ..IdQuery::default() };
        let number = SchemaId::new(id.into()).unwrap();
        let stored = registry.store().schema(subject(&format!(":{context}:")).context(), number).await.unwrap();
        if let Some(stored) = stored {
            assert!(
                Box::pin(registry.schema_by_id(number, &query)).await.is_ok(),
                "id {id} of {context} is stored and not readable"
            );
            texts.insert((context.to_owned(), id), stored.content.text);
        }
    }
    texts
}

async fn table_with(items: &Items) -> InMemory {
    let at = TestTable::Embedded.not_made(instant_runtime(2));
    for ((pk, _), item) in items {
        assert!(at.put_item(pk, item).await);
    }
    at.started().await
}

fn is_reported(repair: &RepairReport, (context, id): &(String, u32)) -> bool {
    repair.lost.iter().any(|lost| (lost.0.as_str(), lost.1.get()) == (context, *id))
        || repair.unaccounted.iter().any(|(other, ids)| other.as_str() == context && ids.contains(&u64::from(*id)))
}

/// `states` are the readable ids before and after the change.
async fn check(items: &Items, states: [&Texts; 2], is_revoked: bool, case: &str) {
    let at = table_with(items).await;
    let repair = async |is_dry_run| Box::pin(at.registry.store().repair(&at.registry, is_dry_run)).await.unwrap();
    let planned = repair(true).await;
    assert_eq!(&at.audit.items().await, items, "{case}: a dry run writes");
    let done = repair(false).await;
    assert_eq!((planned.changed, &planned.notes), (done.changed, &done.notes), "{case}");
    assert_eq!(at.registry.store().verify().await.unwrap().violations, [""; 0], "{case}");
    assert_eq!(repair(false).await.changed, 0, "{case}: a second repair writes");
    assert!(!is_revoked || at.store.access_keys().await.unwrap().is_empty(), "{case}: the key is back");

    let readable = texts(&at.registry).await;
    for id in states[1].keys().filter(|id| !readable.contains_key(id)) {
        assert!(!states[0].contains_key(id) && is_reported(&done, id), "{case}: {id:?} is gone: {done:?}");
    }
    let fresh = register(&at.registry, "a", record(99)).await.unwrap().id.get();
    let readable = texts(&at.registry).await;
    assert!(readable.contains_key(&(".".to_owned(), fresh)), "{case}");
    for (id, text) in states.into_iter().flatten() {
        assert!(readable.get(id).is_none_or(|found| found == text), "{case}: {id:?} has another schema");
    }
    assert!(at.store.number_changes(1, 5).await.unwrap(), "{case}");
}

/// Makes the changes in turn, and tears each: every item missing, every item alone, and some random halves.
async fn tear(changes: &[&str]) {
    let at = TestTable::Embedded.registry(instant_runtime(1)).await;
    let author = Author {
        principal: "p".into(),
        method: "key".into(),
        key_id: None,
        operation: "o".into(),
        request_id: "r".to_owned(),
        expires: u32::MAX.into(),
    };
    let registry = at.registry.clone().with_store(|store| store.authored(author));
    registry.switch_feed(true).await.unwrap();
    for change in changes {
        let (before, texts_before) = (at.audit.items().await, texts(&registry).await);
        Box::pin(make(&registry, change)).await;
        let (after, texts_after) = (at.audit.items().await, texts(&registry).await);
        assert_eq!(
            Box::pin(at.store.repair(&registry, true)).await.unwrap().changed,
            0,
            "{change}: a sound table is changed"
        );
        // The counter is raised before the transaction.
        let differs = |at: &&Address| before.get(at) != after.get(at) && !at.0.ends_with("/N");
        let written: BTreeSet<&Address> = before.keys().chain(after.keys()).filter(differs).collect();
        let alone = written.iter().map(|&one| &written - &BTreeSet::from([one]));
        let halves = (0..4)
            .map(|_| written.iter().copied().filter(|_| at.store.runtime().entropy.next() >> 20 & 1 == 0).collect());
        for missing in written.iter().map(|&one| BTreeSet::from([one])).chain(alone).chain(halves) {
            let mut items = after.clone();
            items.retain(|at, _| !missing.contains(at));
            items.extend(missing.iter().filter_map(|&at| Some((at.clone(), before.get(at)?.clone()))));
            let is_revoked = *change == "revoke"
                && (&written - &missing).iter().any(|at| at.0.starts_with("KEY") || at.1.starts_with("E#"));
            Box::pin(check(
                &items,
                [&texts_before, &texts_after],
                is_revoked,
                &format!("{change} without {missing:?}"),
            ))
            .await;
        }
    }
}

#[tokio::test]
async fn a_torn_registration_is_mended() {
    Box::pin(tear(&["first", "shared", "context", "large", "referrer", "soft referrer", "hard referrer"])).await;
}

#[tokio::test]
async fn a_torn_registration_in_chunks_is_mended() {
    Box::pin(tear(&["chunks"])).await;
}

#[tokio::test]
async fn a_torn_delete_is_mended() {
    Box::pin(tear(&["first", "second", "soft", "hard", "second", "soft", "second", "soft subject", "hard subject"]))
        .await;
}

#[tokio::test]
async fn a_torn_change_of_keys_or_settings_is_mended() {
    Box::pin(tear(&["key", "rotate", "revoke", "policy", "level", "number", "first", "draft", "associate"])).await;
}
