//! Measures the database cost of changing a version's state, of undeleting, and of a subject's summary.

use registrar_harness::TestTable;
use registrar_harness::schemas::{number, record, referring, register, subject};
use registrar_model::Update;
use registrar_model::VersionState::{Deprecated, Disabled, Enabled};
use registrar_model::{Version, VersionSpec};
use registrar_registry::{RegisterOptions, VersionOptions};

use crate::budget::rows::text;
use crate::budget::{Bench, Row, budget};

pub(crate) async fn measure(table: TestTable) -> Vec<Row> {
    let mut bench = Bench::new(table).await;
    Box::pin(one_subject(&mut bench)).await;
    Box::pin(with_referrers(&mut bench)).await;
    bench.rows
}

async fn one_subject(bench: &mut Bench) {
    let (registry, s, options) = (bench.at.registry.clone(), subject("s"), VersionOptions::default());
    let set = |version, state| registry.set_version_state(&s, number(version), state, &Update::Keep);
    let latest = || registry.version(&s, VersionSpec::Latest, &options);
    for i in 0..3 {
        register(&registry, "s", text(i)).await.unwrap();
    }
    bench.row("deprecate a version", budget(4, 4.0, 12.0), set(3, Deprecated)).await.unwrap();
    bench.row("GET latest, deprecated", budget(1, 2.0, 0.0), latest()).await.unwrap();
    let again = register(&registry, "s", text(2));
    let again = bench.row("register, already there, deprecated", budget(1, 3.0, 0.0), again).await.unwrap();
    assert_eq!(again.state.undated(), Deprecated);
    bench.row("GET the state", budget(1, 2.0, 0.0), registry.version_state(&s, number(3), false)).await.unwrap();
    bench.row("disable the latest version", budget(5, 5.0, 12.0), set(3, Disabled)).await.unwrap();
    bench.row("enable a version", budget(5, 5.0, 12.0), set(3, Enabled)).await.unwrap();
    bench.row("GET the summary, 3 versions", budget(2, 3.0, 0.0), registry.subject_summary(&s, false)).await.unwrap();
    registry.delete_version(&s, number(1), false).await.unwrap();
    let undeleted = registry.undelete_version(&s, Version::FIRST, false);
    bench.row("undelete 1 of 3 versions", budget(6, 6.0, 14.0), undeleted).await.unwrap();
    for i in 3..23 {
        let made = register(&registry, "s", text(i)).await.unwrap();
        set(made.version.get().into(), Disabled).await.unwrap();
    }
    let found = bench.row("GET latest, below 20 disabled versions", budget(2, 3.0, 0.0), latest()).await.unwrap();
    assert_eq!(found.version.get(), 3);
}

async fn with_referrers(bench: &mut Bench) {
    let (registry, t, h) = (bench.at.registry.clone(), subject("t"), subject("h0"));
    register(&registry, "t", record(0)).await.unwrap();
    for n in 0..20 {
        registry.register(&subject(&format!("h{n}")), referring("t"), &RegisterOptions::default()).await.unwrap();
    }
    registry.delete_subject(&h, false).await.unwrap();
    let undeleted = registry.undelete_version(&h, Version::FIRST, false);
    bench.row("undelete a version with a reference", budget(9, 8.0, 24.0), undeleted).await.unwrap();
    let disabled = registry.set_version_state(&t, number(1), Disabled, &Update::Keep);
    bench.row("disable a version with 20 referrers", budget(6, 9.0, 12.0), disabled).await.unwrap();
}
