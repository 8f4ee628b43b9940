//! Measures the database cost of operations on large or much-used schemas, and on pages of long lists.

use registrar_harness::TestTable;
use registrar_harness::schemas::{associate, association, number, record, record_of, referring, register, subject};
use registrar_model::{ConfigUpdate, SchemaId, SubjectPrefix, Update};
use registrar_registry::{
    Cursor, IdQuery, PageRequest, RegisterOptions, SchemaRequest, SchemasQuery, SubjectAssociations, SubjectFilter,
    VersionOptions,
};

use crate::budget::{Bench, Row, budget};

const TEN: PageRequest = PageRequest { after: None, offset: 0, limit: 10 };

pub(crate) async fn measure(table: TestTable) -> Vec<Row> {
    let mut bench = Bench::new(table).await;
    Box::pin(users(&mut bench)).await;
    Box::pin(pages(&mut bench)).await;
    Box::pin(referrers(&mut bench)).await;
    Box::pin(import_over_a_target(&mut bench)).await;
    Box::pin(super::long_history::measure(&mut bench)).await;
    Box::pin(large(&mut bench)).await;
    bench.rows
}

async fn users(bench: &mut Bench) {
    let registry = bench.at.registry.clone();
    for n in 0..999 {
        register(&registry, &format!("s{n:03}"), record(0)).await.unwrap();
    }
    bench
        .row("register the 1,000th user of a content", budget(4, 7.0, 17.0), register(&registry, "s999", record(0)))
        .await
        .unwrap();
    let query = IdQuery::default();
    let page = registry.versions_of_id(SchemaId::FIRST, &query, &TEN);
    let page = bench.row("10 of the 1,000 users of an id", budget(2, 23.0, 0.0), page).await.unwrap();
    assert_eq!(page.items.len(), 10);
    let all = registry.versions_of_id(SchemaId::FIRST, &query, &PageRequest::ALL);
    let all = bench.row("all 1,000 users of an id", budget(3, 2_020.0, 0.0), all).await.unwrap();
    assert_eq!(all.items.len(), 1_000);
}

async fn pages(bench: &mut Bench) {
    let registry = bench.at.registry.clone();
    associate(&registry, &association("x", "key", Some("s950"), None)).await.unwrap();
    let prefix = SubjectPrefix::parse(":*:");
    let page = registry.subjects(&prefix, SubjectFilter::Live, &TEN);
    bench.row("10 of 1,000 subjects", budget(1, 5.0, 0.0), page).await.unwrap();
    let query = |latest_only, window| SchemasQuery {
        prefix: SubjectPrefix::parse(""),
        deleted: false,
        aliases: false,
        latest_only,
        rule_type: String::new(),
        associations: None,
        window,
    };
    let deep = PageRequest { offset: 900, ..TEN };
    let cursor = PageRequest { after: Some(Cursor { subject: subject("s899"), number: 1, skips: 0 }), ..TEN };
    let associated = SchemasQuery { associations: Some(SubjectAssociations::default()), ..query(false, TEN) };
    for (name, budget, query, count) in [
        ("the latest schemas of 1,000 subjects", budget(5, 2_008.0, 0.0), query(true, PageRequest::ALL), 1_000),
        ("10 schemas of 1,000", budget(3, 26.0, 0.0), query(false, TEN), 10),
        ("10 schemas at offset 900", budget(4, 930.0, 0.0), query(false, deep.clone()), 10),
        ("10 latest schemas at offset 900", budget(3, 30.0, 0.0), query(true, deep), 10),
        ("10 schemas at a cursor after 900", budget(3, 28.0, 0.0), query(false, cursor), 10),
        ("the 1 associated schema of 1,000", budget(4, 4.0, 0.0), associated, 1),
    ] {
        let page = bench.row(name, budget, registry.schemas(&query)).await.unwrap();
        assert_eq!(page.items.len(), count);
    }
    for n in 0..50 {
        register(&registry, &format!(":.c{n}:s"), record(0)).await.unwrap();
    }
    let (none, options) = (subject("none"), VersionOptions::default());
    bench
        .row("GET an unknown subject, 50 contexts", budget(5, 6.0, 0.0), registry.version(&none, number(1), &options))
        .await
        .unwrap_err();
}

async fn referrers(bench: &mut Bench) {
    let (registry, options, target) = (bench.at.registry.clone(), RegisterOptions::default(), subject("s000"));
    let post = async |n: usize, targets: usize| {
        let references = (0..targets).flat_map(|target| referring(&format!("s{target:03}")).references).collect();
        let schema = referring("").schema.map(|text| text.replace("Holder", &format!("H{n}")));
        let request = SchemaRequest { references, schema, ..SchemaRequest::default() };
        Box::pin(registry.register(&subject(&format!("h{n}")), request, &options)).await.unwrap();
    };
    for n in 1..200 {
        post(n, 1).await;
    }
    bench.row("register the 200th referrer of a version", budget(9, 10.0, 28.0), post(200, 1)).await;
    let all = registry.referenced_by(&target, number(1), false, &PageRequest::ALL);
    assert_eq!(bench.row("all 200 referrers", budget(5, 420.0, 0.0), all).await.unwrap().items.len(), 200);
    bench
        .row("10 of 200 referrers", budget(3, 25.0, 0.0), registry.referenced_by(&target, number(1), false, &TEN))
        .await
        .unwrap();
    bench
        .row(
            "delete a subject with 200 referrers, refused",
            budget(4, 8.0, 0.0),
            registry.delete_subject(&target, false),
        )
        .await
        .unwrap_err();
    bench.row("register with 40 references", budget(12, 88.0, 145.0), post(201, 40)).await;
    bench.row("register with 1,000 references", budget(127, 2_009.0, 3_057.0), post(202, 1_000)).await;
    for (name, budget, holder) in [
        ("delete a subject with 40 references permanently", budget(8, 7.0, 114.0), subject("h201")),
        ("delete a subject with 1,000 references permanently", budget(34, 9.0, 2_128.0), subject("h202")),
    ] {
        registry.delete_subject(&holder, false).await.unwrap();
        bench.row(name, budget, registry.delete_subject(&holder, true)).await.unwrap();
    }
}

async fn import_over_a_target(bench: &mut Bench) {
    let (registry, options, target) = (bench.at.registry.clone(), RegisterOptions::default(), subject("s000"));
    registry.set_mode(Some(&target), Update::Set("IMPORT".to_owned()), true).await.unwrap();
    let import =
        SchemaRequest { id: SchemaId::new(5_000), version: 1, schema: Some(record(9)), ..SchemaRequest::default() };
    bench
        .row(
            "import over a version with 200 referrers",
            budget(6, 17.0, 30.0),
            registry.register(&target, import, &options),
        )
        .await
        .unwrap();
}

async fn large(bench: &mut Bench) {
    let (registry, query) = (bench.at.registry.clone(), IdQuery::default());
    let new = bench
        .row("register 1 MB, in chunks", budget(6, 7.0, 759.0), register(&registry, "large", record_of(1_000_000, 1)))
        .await
        .unwrap();
    bench.row("GET the text of 1 MB by id", budget(2, 94.0, 0.0), registry.text_by_id(new.id, &query)).await.unwrap();
    for name in ["own", "other", "third"] {
        register(&registry, name, record(0)).await.unwrap();
    }
    let config = ConfigUpdate { compatibility_group: Update::Set("g".repeat(20_000)), ..ConfigUpdate::default() };
    let (own, other) = (subject("own"), subject("other"));
    registry.set_config(Some(&own), config.clone()).await.unwrap();
    bench
        .row(
            "soft delete, 20 KB of configuration in the subject",
            budget(6, 10.0, 16.0),
            registry.delete_version(&own, number(1), false),
        )
        .await
        .unwrap();
    bench
        .row("set 20 KB of configuration at the top level", budget(2, 1.0, 104.0), registry.set_config(None, config))
        .await
        .unwrap();
    bench
        .row(
            "soft delete, 20 KB of configuration at the top level",
            budget(6, 10.0, 16.0),
            registry.delete_version(&other, number(1), false),
        )
        .await
        .unwrap();
    let third = subject("third");
    bench
        .row(
            "the same, the configuration known to the process",
            budget(5, 5.0, 16.0),
            registry.delete_version(&third, number(1), false),
        )
        .await
        .unwrap();
}
