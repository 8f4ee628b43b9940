//! Every operation is answered within a second after its deadline: by a table that throttles, by one that is silent, and
//! beside a writer that is always faster.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::collections::BTreeSet;
use std::thread;
use std::time::Duration;

use registrar_deadline::{
    AnsweringProcess, SERVER, answer_by_the_deadline, silence_after_a_commit, silence_for_a_restarted_read,
    silence_from_the_start, start_without_an_answer,
};
use registrar_faults::{Row, rows};
use registrar_harness::TestTable;

fn row(name: &str) -> Row {
    rows().unwrap().into_iter().find(|row| row.name == name).unwrap()
}

#[test]
fn every_operation_has_an_answer_by_its_deadline() {
    let mut rows = rows().unwrap();
    let mut seen = BTreeSet::new();
    // One request for each operation: the others take as long.
    rows.retain(|row| seen.insert(row.operations.clone()));
    assert!(!rows.is_empty());
    let threads = thread::available_parallelism().map_or(1, usize::from);
    thread::scope(|scope| {
        for part in rows.chunks(rows.len().div_ceil(threads)) {
            // One second, for few attempts beside a faster writer.
            scope.spawn(move || {
                for row in part {
                    for table in TestTable::ALL {
                        answer_by_the_deadline(table, row, AnsweringProcess::Server(1)).unwrap();
                    }
                }
            });
        }
    });
}

#[test]
fn a_function_answers_before_it_is_ended() {
    for name in ["register the next version", "delete a subject permanently", "prepare a context for an import"] {
        answer_by_the_deadline(TestTable::DynamoDb, &row(name), AnsweringProcess::Function).unwrap();
    }
}

#[test]
fn a_commit_gives_a_request_more_time_only_in_a_server() {
    let row = row("delete a subject permanently");
    for (process, longest) in [(SERVER, 21), (AnsweringProcess::Function, 9)] {
        let (answer, elapsed) = silence_after_a_commit(&row, process);
        assert!(elapsed <= Duration::from_secs(longest), "{process:?}: {elapsed:?}");
        assert_eq!(elapsed > process.longest(), process == SERVER, "{elapsed:?}");
        assert!(answer.body.contains("it may have taken effect"), "{answer:?}");
    }
}

#[test]
fn a_context_may_have_been_created_without_an_answer() {
    let unknown = |name| silence_from_the_start(&row(name)).body.contains("it may have taken effect");
    assert!(unknown("create a context"));
    assert!(!unknown("register the next version"), "it had not sent a transaction");
}

#[test]
fn a_restarted_read_keeps_its_deadline() {
    assert!(silence_for_a_restarted_read(&row("read the latest version")) <= SERVER.longest());
}

#[test]
fn the_whole_start_of_a_process_has_one_deadline() {
    assert!(start_without_an_answer() <= Duration::from_secs(31));
}
