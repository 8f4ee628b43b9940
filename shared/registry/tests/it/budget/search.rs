//! Measures the database cost of searches, and what the search index adds to a registration.

use registrar_formats::search::SearchTerms;
use registrar_harness::TestTable;
use registrar_harness::schemas::register;
use registrar_model::SubjectPrefix;
use registrar_registry::{PageRequest, SearchQuery, Settings};

use crate::budget::rows::text;
use crate::budget::{Bench, Row, budget};

const SUBJECTS: usize = 200;

/// A record of 20 fields, one of which no other has.
fn wide(number: usize) -> String {
    let names = (1..20).map(|n| format!("common{n}")).chain([format!("own{number}")]);
    let fields: Vec<_> = names.map(|name| format!(r#"{{"name":"{name}","type":"int"}}"#)).collect();
    format!(r#"{{"type":"record","name":"Wide","fields":[{}]}}"#, fields.join(","))
}

pub(crate) async fn measure(table: TestTable) -> Vec<Row> {
    let mut bench = Bench::new(table).await;
    let registry = bench.at.registry.clone();
    for n in 0..SUBJECTS {
        register(&registry, &format!("s{n:03}"), wide(n)).await.unwrap();
    }
    for (name, budget, terms, count) in [
        ("search 200 subjects, none matches", budget(2, 9.0, 0.0), "field:email", 0),
        ("search 200 subjects, one matches", budget(4, 12.0, 0.0), "field:own150", 1),
        ("search 200 subjects, 10 of all", budget(4, 41.0, 0.0), "field:comm*", 10),
    ] {
        let (terms, window) = (SearchTerms::parse(terms).unwrap(), PageRequest { limit: 10, ..PageRequest::ALL });
        let query = SearchQuery {
            terms,
            prefix: SubjectPrefix::parse(""),
            deleted: false,
            latest_only: false,
            imports: false,
            window,
        };
        assert_eq!(
            bench.row(name, budget, Box::pin(registry.search_versions(&query))).await.unwrap().items.len(),
            count
        );
    }
    let off = bench.at.registry_with(Settings { search: false, ..Settings::default() });
    // The first one notes that hints are missing.
    register(&off, "first", text(1)).await.unwrap();
    let name = "register first version, new content, search off";
    bench.row(name, budget(4, 7.0, 21.0), register(&off, "t", text(0))).await.unwrap();
    bench.rows
}
