//! Tests the cursors of the change feed as its changes expire, and the order in which a backlog of changes is
//! published.

use registrar_harness::schemas::{record, register};
use registrar_harness::{TestTable, instant_runtime, runtime_ahead};
use registrar_store::{FeedError, Store};
use std::time::Duration;

#[tokio::test]
async fn a_cursor_is_gone_only_if_a_change_after_it_has_expired() {
    let at = TestTable::Embedded.registry(instant_runtime(1)).await;
    at.registry.switch_feed(true).await.unwrap();
    let mut cursors = vec![at.store.feed().await.unwrap().last];
    for (name, days) in [("a", 1), ("b", 1), ("c", 3)] {
        register(&at.registry, name, record(0)).await.unwrap();
        assert!(at.store.number_changes(days, 1).await.unwrap());
        cursors.push(at.store.feed().await.unwrap().last);
    }
    let after_days = |days: u64| Store::new(at.table(), runtime_ahead(days, Duration::from_hours(24 * days)));
    let later = after_days(2);
    assert_eq!(later.changes(None, 10).await.unwrap().changes.len(), 1, "a new reader begins behind what has expired");
    assert_eq!(later.changes(Some(cursors[0]), 10).await.unwrap().changes.len(), 3, "it is readable until its removal");
    assert_eq!(later.remove_expired_changes().await.unwrap(), 2);
    for gone in &cursors[..2] {
        assert_eq!(later.changes(Some(*gone), 10).await.unwrap_err(), FeedError::Gone);
        assert_eq!(later.cursor_after_gap(*gone).await.unwrap(), cursors[2]);
    }
    assert_eq!(later.changes(Some(cursors[2]), 10).await.unwrap().cursor, cursors[3]);
    let quiet = after_days(4);
    assert_eq!(quiet.remove_expired_changes().await.unwrap(), 1);
    assert_eq!(quiet.changes(Some(cursors[3]), 10).await.unwrap().cursor, cursors[3]);
    assert_eq!(quiet.changes(None, 10).await.unwrap().cursor, cursors[3]);
}

#[tokio::test]
async fn a_backlog_is_numbered_in_groups_and_keeps_the_order_of_each_subject() {
    let at = TestTable::Embedded.registry(instant_runtime(1)).await;
    at.registry.switch_feed(true).await.unwrap();
    for number in 0..120 {
        register(&at.registry, ["a", "b"][number % 2], record(number)).await.unwrap();
    }
    assert!(!at.store.number_changes(1, 2).await.unwrap());
    assert!(at.store.number_changes(1, 2).await.unwrap());
    let feed = at.store.changes(None, 1_000).await.unwrap().changes;
    for name in ["a", "b"] {
        let of_subject = feed.iter().map(|entry| &entry.event.effect).filter(|effect| effect.subject.name() == name);
        assert!(of_subject.map(|effect| effect.version.unwrap().0.get()).eq(1..=60));
    }
}
