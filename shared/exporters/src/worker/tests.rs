//! Tests of when an exporter runs, retries after a failure, or pauses.

use super::*;
use http::StatusCode;
use registrar_client::ErrorKind;

const NOW: u64 = 1_000_000;

#[test]
fn a_transient_failure_is_repeated_and_any_other_pauses() {
    let refused = |status| ErrorKind::Refused { status: StatusCode::from_u16(status).unwrap(), code: None };
    for (kind, failures, wait, cursor) in [
        (ErrorKind::NoResponse(None), 0, Some(250), "before"),
        (refused(429), 1, Some(500), "before"),
        (refused(503), 7, Some(32_000), "before"),
        (ErrorKind::Unavailable, 1_000, Some(60_000), "before"),
        (refused(401), 0, None, "before"),
        (refused(422), 0, None, "before"),
        (ErrorKind::Unreadable, 0, None, "before"),
        (ErrorKind::Conflict, 0, None, "after"),
    ] {
        let at = |cursor: &str| ExporterProgress { cursor: cursor.to_owned(), failures, ..ExporterProgress::default() };
        let saved = settled("e", Err(kind.because("why")), at("before"), at("after"), NOW);
        assert_eq!((saved.cursor.as_str(), saved.trace.as_str()), (cursor, "why"), "{kind:?}");
        assert_eq!(
            due(&ExporterItem::default(), &saved, FeedHead::default(), NOW),
            wait.map(Duration::from_millis),
            "{kind:?}"
        );
    }
}

#[test]
fn an_exporter_is_due_while_it_has_work() {
    let feed = FeedHead::default();
    let idle = || ExporterProgress { cursor: feed.last.to_string(), ..ExporterProgress::default() };
    let waiting = |not_before| ExporterProgress { waiting: vec!["a".to_owned()], not_before, ..idle() };
    let exporter = ExporterItem::default;
    for (case, exporter, progress, wait) in [
        ("at the end of the feed", exporter(), idle(), None),
        ("with a waiting subject", exporter(), waiting(NOW + 9), Some(9)),
        ("after a clock that was ahead", exporter(), waiting(NOW * 2), Some(0)),
        ("paused", ExporterItem { is_paused: true, ..exporter() }, waiting(0), None),
        ("reset", ExporterItem { pass: 1, ..exporter() }, idle(), Some(0)),
        ("resumed", ExporterItem { run: 1, ..exporter() }, ExporterProgress { is_halted: true, ..idle() }, Some(0)),
    ] {
        assert_eq!(due(&exporter, &progress, feed, NOW), wait.map(Duration::from_millis), "{case}");
    }
}
