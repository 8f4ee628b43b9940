//! Tests that the number of database calls of a page depends on what it shows, and not on the size of the registry.

use crate::site::{Site, words};
use registrar_harness::TestTable;
use registrar_harness::imports::HistorySize;

#[tokio::test]
async fn a_comparison_reads_each_import_once_and_versions_side_by_side() {
    let site = Site::new(TestTable::Embedded).await;
    let size = HistorySize::of_this_run();
    Box::pin(size.register(&site.at.registry)).await;
    let mut browser = site.signed_in(&["viewer"]).await;
    site.at.meter.take();
    let page = browser.get("difference?subject=Event").await;
    let usage = site.at.meter.take();
    assert!(page.body().contains(&format!("f{}", size.versions)), "{}", words(page.body()));
    let needed = size.imports + size.versions.min(100);
    assert!((needed..needed + 20).contains(&usage.total_calls()), "{usage}");
    assert!(usage.rounds <= 60, "{usage}");
}

#[tokio::test]
async fn two_letters_in_the_search_box_read_no_schemas() {
    let site = Site::new(TestTable::Embedded).await;
    site.register("emails", "int").await;
    let mut browser = site.signed_in(&["viewer"]).await;
    let mut calls = Vec::new();
    for others in [0..10, 10..80] {
        for number in others {
            site.register(&format!("other{number}"), "int").await;
        }
        site.at.meter.take();
        let page = words(browser.get("subjects?q=em").await.body());
        assert!(page.contains("emails") && page.contains("add a star"), "{page}");
        assert!(browser.get("subjects?q=em&by=field").await.body().contains("No subject that you may read matches"));
        calls.push(site.at.meter.take().total_calls());
    }
    assert!(calls[1] <= calls[0], "{calls:?}");
    assert!(words(browser.get("subjects?q=f*").await.body()).contains("81 subjects"), "a star searches the schemas");
}
