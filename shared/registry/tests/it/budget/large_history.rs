//! Measures the database cost of compatibility checks against versions whose schemas are so large that each needs a
//! separate read.

use crate::budget::{Bench, Row, budget};
use registrar_harness::schemas::{record_of, register, request, subject};
use registrar_harness::{TestTable, service_api};
use registrar_model::{ConfigUpdate, Level, Update, VersionSpec};
use registrar_registry::{CheckOptions, CompatibilityResult, SchemaRequest};

pub(super) async fn measure(table: TestTable) -> Vec<Row> {
    let mut bench = Bench::new(table).await;
    Box::pin(service_api::register(&bench.at.registry)).await;
    Box::pin(compatibility(&mut bench)).await;
    Box::pin(preset(&mut bench)).await;
    Box::pin(growing_schemas(&mut bench)).await;
    bench.rows
}

async fn set_level(bench: &Bench, name: &str, level: Level) {
    let config = ConfigUpdate { level: Update::Set(level), ..ConfigUpdate::default() };
    bench.at.registry.set_config(Some(&subject(name)), config).await.unwrap();
}

/// Measures a check against the versions that the subject's level names.
async fn check(
    bench: &mut Bench,
    (operation, budget): (&str, super::Budget),
    name: &str,
    request: SchemaRequest,
) -> CompatibilityResult {
    let registry = bench.at.registry.clone();
    let subject = subject(name);
    bench
        .row(operation, budget, Box::pin(registry.check_all(&subject, request, CheckOptions::default())))
        .await
        .unwrap()
}

async fn compatibility(bench: &mut Bench) {
    let registry = bench.at.registry.clone();
    let service = subject("Service");
    let harmless = service_api::edit("string added = 5000;");

    // The latest version has the imports of the request, so they are read once.
    let one = registry.check_one(&service, VersionSpec::Latest, harmless.clone(), CheckOptions::default());
    let verdict = bench.row("check, 25 large imports", budget(6, 80.0, 0.0), Box::pin(one)).await.unwrap();
    assert!(verdict.is_compatible, "{verdict:?}");

    set_level(bench, "Service", Level::BackwardTransitive).await;
    let row = ("transitive check, 120 large versions", budget(12, 460.0, 0.0));
    assert!(check(bench, row, "Service", harmless).await.is_compatible);

    let row = ("transitive check that fails at the oldest of them", budget(12, 460.0, 0.0));
    let verdict = check(bench, row, "Service", service_api::edit("double first = 9999;")).await;
    assert!(verdict.messages.contains(&"{oldSchemaVersion: 1}".to_owned()), "{verdict:?}");

    // It reads the list of versions, a first batch of eight schemas, and no import of an older version.
    let mut broken = service_api::edit("");
    broken.schema = broken.schema.map(|text| text.replace("string note_1 ", "double note_1 "));
    let row = ("transitive check that fails at the latest of them", budget(7, 100.0, 0.0));
    let verdict = check(bench, row, "Service", broken).await;
    assert!(verdict.messages.contains(&"{oldSchemaVersion: 120}".to_owned()), "{verdict:?}");
}

async fn preset(bench: &mut Bench) {
    bench.at.registry.set_content_rule(None, &service_api::evolution_lint(), false).await.unwrap();

    // The compatibility check finds the imports that the rule has read.
    let row = ("transitive check under the preset, 120 large versions", budget(18, 600.0, 0.0));
    let verdict = check(bench, row, "Service", service_api::edit("string added = 5000;")).await;
    assert!(verdict.is_compatible, "{verdict:?}");

    set_level(bench, "Service", Level::Backward).await;
    let row = ("check under the preset that finds a loss in the oldest", budget(18, 470.0, 0.0));
    let verdict = check(bench, row, "Service", service_api::edit("string other = 9999;")).await;
    assert!(!verdict.is_compatible && verdict.messages.concat().contains("first"), "{verdict:?}");
}

/// The newest versions are small, so the second batch asks for all older ones, which exceed the bytes that may be held.
/// Those beyond the bound are read again, in batches that fit.
async fn growing_schemas(bench: &mut Bench) {
    set_level(bench, "large", Level::None).await;
    for number in 0..32 {
        let bytes = if number < 24 { 500_000 } else { 5_000 };
        register(&bench.at.registry, "large", record_of(bytes, number)).await.unwrap();
    }
    bench.at.registry.delete_content_rule(None, "evolution-lint").await.unwrap();
    set_level(bench, "large", Level::BackwardTransitive).await;

    let row = ("transitive check, 24 versions of 500 KB below small ones", budget(6, 3_500.0, 0.0));
    assert!(check(bench, row, "large", request(record_of(100, 99))).await.is_compatible);
    assert_eq!(bench.rows.last().unwrap().usage.rounds, 6, "9 MB of compressed schemas are not held at once");

    // Only the small versions are read again, because the essentials of the others are cached.
    let row = ("the next transitive check of them", budget(4, 150.0, 0.0));
    assert!(check(bench, row, "large", request(record_of(100, 98))).await.is_compatible);
}
