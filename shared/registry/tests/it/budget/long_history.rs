//! Measures the database cost of operations on a subject with a transitive compatibility level and many versions and
//! imports.

use crate::budget::{Bench, budget};
use registrar_harness::imports::{self, ImportingFile};
use registrar_harness::schemas::subject;
use registrar_model::{ConfigUpdate, Level, Update};
use registrar_registry::{CheckOptions, RegisterOptions, RegistryError};

pub(super) async fn measure(bench: &mut Bench) {
    let registry = bench.at.registry.clone();
    let size = imports::HistorySize::of_this_run();
    Box::pin(size.register(&registry)).await;
    let event = subject("Event");
    let config = ConfigUpdate { level: Update::Set(Level::BackwardTransitive), ..ConfigUpdate::default() };
    registry.set_config(Some(&event), config).await.unwrap();
    let next = size.event(size.versions + 1);
    let options = RegisterOptions::default();

    // The head and row of each import are read once, for the new schema and for all earlier ones.
    let check = registry.check_all(&event, next.request(), CheckOptions::default());
    let verdict = bench.row("transitive check, imports five levels deep", budget(8, 450.0, 0.0), Box::pin(check)).await;
    assert!(verdict.unwrap().is_compatible);
    let registration = Box::pin(registry.register(&event, next.request(), &options));
    bench
        .row("transitive registration, imports five levels deep", budget(20, 450.0, 120.0), registration)
        .await
        .unwrap();

    // Only the first version has this field, so the refusal shows that all were compared.
    let broken = ImportingFile { fields: "double first = 9999;".to_owned(), ..next };
    let refusal = Box::pin(registry.register(&event, broken.request(), &options)).await.unwrap_err();
    assert!(matches!(refusal, RegistryError::Incompatible(..)), "{refusal}");
}
