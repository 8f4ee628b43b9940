//! Tests that expired records of refused requests are removed from every kind of table.

use registrar_harness::schemas::subject;
use registrar_harness::{TestTable, instant_runtime, runtime_ahead};
use registrar_store::{RefusalNote, Store};
use std::time::Duration;

#[tokio::test]
async fn expired_notes_are_removed_from_every_kind_of_table() {
    for table in TestTable::ALL {
        let at = table.registry(instant_runtime(1)).await;
        let after_days = |days: u64| Store::new(at.table(), runtime_ahead(days, Duration::from_hours(24 * days)));
        let note = |hash| RefusalNote { subject: subject("s"), hash, request: format!("request {hash}"), count: 1 };
        for hash in 0..30 {
            at.store.note_refusal(&note(hash)).await.unwrap();
        }
        after_days(5).note_refusal(&note(99)).await.unwrap();
        assert_eq!(at.store.refusals(&subject("s")).await.unwrap().len(), 31);

        after_days(8).remove_expired_refusals().await.unwrap();
        // By the first clock nothing has expired, so this shows all that the table still has.
        assert_eq!(at.store.refusals(&subject("s")).await.unwrap(), [("request 99".to_owned(), 1)], "{table:?}");
    }
}
