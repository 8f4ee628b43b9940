//! Tests schemas with more references than fit into one transaction.

use registrar_harness::schemas::{number, record, referring, register, request, subject};
use registrar_harness::{InMemory, TestTable, instant_runtime};
use registrar_model::{SchemaId, Update};
use registrar_registry::{Limit, PageRequest, ReferenceRequest, RegistryError, SchemaRequest, TagRequest};

use crate::bounded::{assert_in_order, post};

async fn with_events(table: TestTable, count: usize) -> InMemory {
    let at = table.registry(instant_runtime(1)).await;
    for n in 0..count {
        register(&at.registry, &format!("E{n}"), format!(r#"{{"type":"record","name":"E{n}","fields":[]}}"#))
            .await
            .unwrap();
    }
    at
}

fn union(count: usize, version: i32) -> SchemaRequest {
    let names: Vec<String> = (0..count).map(|n| format!("E{n}")).collect();
    let reference = |name: &String| ReferenceRequest {
        name: Some(name.clone()),
        subject: Some(name.clone()),
        version: Some(version),
    };
    SchemaRequest { references: names.iter().map(reference).collect(), ..request(format!("{names:?}")) }
}

async fn a_thousand_are_taken_and_given_back(table: TestTable) {
    let at = with_events(table, 1_000).await;
    let (registry, topic) = (&at.registry, subject("topic"));
    let id = post(registry, "topic", union(1_000, 1)).await.unwrap().id;
    for event in ["E0", "E500", "E999"].map(subject) {
        assert_eq!(registry.referenced_by(&event, number(1), false, &PageRequest::ALL).await.unwrap().items, [id]);
        assert!(matches!(registry.delete_subject(&event, false).await, Err(RegistryError::Referenced(..))));
    }
    let refused = post(registry, "topic", union(1_001, 1)).await;
    assert!(matches!(refused, Err(RegistryError::OverLimit(Limit::References(1_000)))));
    for (subject, permanent) in [(&topic, false), (&topic, true), (&subject("E999"), false), (&subject("E999"), true)] {
        registry.delete_subject(subject, permanent).await.unwrap();
    }
    assert_in_order(&at).await;
}

async fn every_plan_takes_and_gives_back(table: TestTable) {
    let at = with_events(table, 110).await;
    let (registry, topic) = (&at.registry, subject("topic"));
    post(registry, "topic", union(110, 1)).await.unwrap();
    registry.delete_subject(&topic, false).await.unwrap();
    // Replaces the soft-deleted version.
    post(registry, "topic", union(110, 1)).await.unwrap();
    registry.tag_version(&topic, number(2), TagRequest::default()).await.unwrap();
    assert_in_order(&at).await;
    for permanent in [false, true] {
        registry.delete_version(&topic, number(2), permanent).await.unwrap();
    }
    registry.set_mode(Some(&topic), Update::Set("IMPORT".to_owned()), true).await.unwrap();
    for (id, over) in [(500, union(40, -1)), (501, union(105, 1)), (502, request(record(1)))] {
        post(registry, "topic", SchemaRequest { id: SchemaId::new(id), version: 3, ..over }).await.unwrap();
        assert_in_order(&at).await;
    }
    let refused = post(registry, "other", union(41, -1)).await;
    assert!(matches!(refused, Err(RegistryError::OverLimit(Limit::LatestReferences(40)))));
}

async fn the_names_of_the_targets_fit_into_a_row(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    let mut references = Vec::new();
    for n in 0..365 {
        let name = format!("{n:0960}");
        register(&at.registry, &name, record(0)).await.unwrap();
        references.extend(referring(&name).references);
    }
    let holder = |count| SchemaRequest { references: references[..count].to_vec(), ..referring("") };
    assert!(matches!(post(&at.registry, "h", holder(365)).await, Err(RegistryError::OverLimit(Limit::TargetBytes(_)))));
    // Together these rows are larger than a transaction.
    post(&at.registry, "h", holder(364)).await.unwrap();
    for _ in 0..12 {
        at.registry.tag_version(&subject("h"), number(1), TagRequest::default()).await.unwrap();
    }
    for permanent in [false, true] {
        at.registry.delete_subject(&subject("h"), permanent).await.unwrap();
    }
    assert_in_order(&at).await;
}

registrar_harness::over_table!(names, Embedded: the_names_of_the_targets_fit_into_a_row);
registrar_harness::over_every_table!(a_thousand_are_taken_and_given_back, every_plan_takes_and_gives_back);
