//! Measures the database cost of operations on drafts, which are schemas that wait for approval.

use registrar_harness::TestTable;
use registrar_harness::schemas::{register, request, subject};
use registrar_model::SubjectPrefix;
use registrar_registry::{PageRequest, RegisterOptions, Settings};

use crate::budget::rows::text;
use crate::budget::{Bench, Row, budget};

pub(crate) async fn measure(table: TestTable) -> Vec<Row> {
    let mut bench = Bench::new(table).await;
    let settings = Settings { require_approval: true, strict_subject_names: true, ..Settings::default() };
    let (registry, s, options) = (bench.at.registry_with(settings), subject("s"), RegisterOptions::default());
    register(&registry, "s", text(0)).await.unwrap();
    let again = register(&registry, "s", text(0));
    bench.row("register, already there, approval required", budget(1, 3.0, 0.0), again).await.unwrap();
    let create = |number| registry.create_draft(&s, request(text(number)));
    let new = bench.row("create a draft", budget(2, 3.0, 10.0), create(1)).await.unwrap().number;
    bench.row("create a draft, already there", budget(1, 3.0, 0.0), create(1)).await.unwrap();
    let (known, unwanted) = (create(0).await.unwrap().number, create(2).await.unwrap().number);
    assert_eq!(bench.row("list drafts", budget(1, 2.0, 0.0), registry.drafts(&s)).await.unwrap().len(), 3);
    let (prefix, window) = (SubjectPrefix::parse(":*:"), PageRequest::ALL);
    let all = bench.row("list the drafts of all subjects", budget(2, 2.0, 0.0), registry.all_drafts(&prefix, &window));
    assert_eq!(all.await.unwrap().items.len(), 3);
    bench.row("GET draft", budget(1, 3.0, 0.0), registry.draft(&s, new)).await.unwrap();
    bench.row("discard a draft", budget(2, 3.0, 10.0), registry.discard_draft(&s, unwanted)).await.unwrap();
    let approved = bench.row("approve a draft", budget(5, 11.0, 26.0), registry.approve_draft(&s, new, &options)).await;
    assert!(approved.unwrap().is_new);
    let approved = registry.approve_draft(&s, known, &options);
    assert!(!bench.row("approve a draft that a version has", budget(3, 7.0, 10.0), approved).await.unwrap().is_new);
    bench.rows
}
