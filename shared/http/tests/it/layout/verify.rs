//! Tests the consistency check and the recount of a table. It uses the table of `upgrade.rs`, which has most kinds of
//! items and an unfinished permanent delete.

use crate::layout::ask;
use crate::layout::upgrade::{lines, of_layout_1, upgrade};
use registrar_harness::{InMemory, TestTable};
use registrar_store::Verification;
use registrar_store::table::{Change, PrimaryKey, Transaction, Value, Write};
use serde_json::json;
use std::sync::Arc;

async fn upgraded(table: TestTable) -> InMemory {
    let at = of_layout_1(table, "").await;
    upgrade(&at).await.unwrap();
    at
}

async fn verify(at: &InMemory) -> Verification {
    Box::pin(at.registry.store().verify()).await.unwrap()
}

async fn a_sound_table_has_no_violation_and_only_a_recount_writes(table: TestTable) {
    let at = upgraded(table).await;
    let (before, found) = (at.audit.items().await, verify(&at).await);
    assert_eq!((found.violations, found.unfinished.len(), found.stored.needs_recount), (Vec::new(), 1, true));
    assert_eq!(at.audit.items().await, before);
    at.store.recount().await.unwrap();
    assert_eq!(ask(&at, "GET /stats", &json!(null)).await.body()["needsRecount"], true, "the sweep has ids left");
    at.registry.finish_sweeps().await.unwrap();
    let stats = ask(&at, "GET /stats", &json!(null)).await.into_body();
    let versions = ask(&at, "GET /schemas?subjectPrefix=:*:", &json!(null)).await.into_body();
    assert_eq!(json!([stats["versions"], stats["needsRecount"]]), json!([versions.as_array().unwrap().len(), false]));
    for line in lines("call").filter(|line| !line["call"].as_str().unwrap().starts_with("GET")) {
        ask(&at, line["call"].as_str().unwrap(), &line["body"]).await;
        let found = verify(&at).await;
        assert_eq!(found.violations, [""; 0], "{line}");
        assert_eq!((found.stored.needs_recount, found.stored.counts), (false, found.counted), "{line}");
    }
}

registrar_harness::over_every_table!(a_sound_table_has_no_violation_and_only_a_recount_writes);

#[tokio::test]
async fn the_loss_of_an_item_is_a_violation() {
    let (at, mut unnoticed) = (upgraded(TestTable::Embedded).await, Vec::new());
    for ((pk, sk), item) in at.audit.items().await {
        let write =
            Write { address: PrimaryKey { pk: pk.clone(), sk }, change: Change::Delete, conditions: Vec::new() };
        at.table().commit(&Arc::new(Transaction { writes: vec![write], token: 0 })).await.unwrap();
        if verify(&at).await.violations.is_empty() {
            unnoticed.push(format!("{pk} {:.2}", item.sort_key()));
        }
        assert!(at.put_item(&pk, &item).await);
    }
    // The head of a subject without versions, and the pin and the lookup row that the sweep is to remove.
    assert_eq!(unnoticed, ["./S/gone !", "./S/t R#", "./S/unswept L#"]);
}

#[tokio::test]
async fn a_changed_body_is_a_violation() {
    let at = upgraded(TestTable::Embedded).await;
    let mut items = at.audit.items().await;
    items.retain(|_, item| item.get("bd").is_some());
    assert!(items.len() > 10);
    for ((pk, sk), item) in items {
        let Some(Value::Binary(mut body)) = item.get("bd") else { panic!("{item:?}") };
        let late = body.len() * 3 / 4;
        body.to_mut()[late] ^= 1;
        assert!(at.put_item(&pk, &item.with("bd", Some(Value::Binary(body)))).await);
        assert_ne!(verify(&at).await.violations, [""; 0], "{pk} {sk}");
        assert!(at.put_item(&pk, &item).await);
    }
}
