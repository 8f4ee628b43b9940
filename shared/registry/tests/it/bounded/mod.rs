//! Tests of many references, lost races, large schemas and upgrades of the table: their cost, and that they leave no
//! stray items.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

mod chunks;
mod layout;
mod leftovers;
mod many_references;

use registrar_harness::InMemory;
use registrar_harness::schemas::subject;
use registrar_registry::{RegisterOptions, Registered, Registry, RegistryError, SchemaRequest};

async fn post(registry: &Registry, name: &str, request: SchemaRequest) -> Result<Registered, RegistryError> {
    Box::pin(registry.register(&subject(name), request, &RegisterOptions::default())).await
}

/// The violations of the audit, for all subjects of the default context.
async fn violations(at: &InMemory) -> Vec<String> {
    let heads = at.audit.items().await.into_keys().filter(|(_, sk)| sk == "!");
    let subjects: Vec<_> = heads.map(|(pk, _)| subject(pk.trim_start_matches("./S/"))).collect();
    at.audit.violations(&subjects).await
}

async fn assert_in_order(at: &InMemory) {
    assert_eq!(violations(at).await, Vec::<String>::new());
}
