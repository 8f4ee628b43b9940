//! Round trips, units and bytes of each operation of the matrix, with keys and audit, and then of requests about a
//! large Protobuf file. One line of JSON each.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use registrar_faults::{Caller, Measured, Row, print, rows};
use registrar_harness::schemas::subject;
use registrar_harness::{InMemory, TestTable, Usage, instant_runtime, service_api};
use registrar_model::{ConfigUpdate, Level, Update};
use registrar_registry::{CheckOptions, RegisterOptions, SchemaRequest};
use serde_json::json;

#[tokio::main(flavor = "current_thread")]
async fn main() {
    for row in rows().unwrap().iter().filter(|row| row.is_measured()) {
        let cold = Box::pin(row.measure(TestTable::DynamoDb, Caller::Known.options())).await;
        let warm = if cold.usage.write_units == 0.0 { Box::pin(row.measure_warm()).await } else { cold.usage.clone() };
        print_row(&row.name, row, &cold, &warm);

        if row.name == "read a schema by id" {
            let (cold, warm) = Box::pin(row.measure_as_team()).await;
            print_row("read a schema by id with a team's key", row, &cold, &warm);
        }
    }
    Box::pin(print_service_api()).await;
}

fn print_row(name: &str, row: &Row, Measured { usage, bytes, .. }: &Measured, warm: &Usage) {
    let line = json!({
        "name": name, "operations": row.operations, "rounds": usage.rounds, "reads": usage.read_units,
        "writes": usage.write_units, "bytes": bytes, "warm": {"rounds": warm.rounds, "reads": warm.read_units},
    });
    print(&line.to_string());
}

/// Prints the cost of requests about a large Protobuf file with many imports and versions, without keys and audit.
async fn print_service_api() {
    let at = TestTable::DynamoDb.registry(instant_runtime(1)).await;
    let registry = &at.registry;
    let service = &subject("Service");
    Box::pin(service_api::register(registry)).await;

    let existing = service_api::edit("");
    let added = service_api::edit("string added = 5000;");
    let options = RegisterOptions::default();
    let check = async || {
        let verdict = Box::pin(registry.check_all(service, added.clone(), CheckOptions::default())).await.unwrap();
        assert!(verdict.is_compatible, "{verdict:?}");
    };
    let set_level = async |level| {
        let config = ConfigUpdate { level: Update::Set(level), ..ConfigUpdate::default() };
        registry.set_config(Some(service), config).await.unwrap();
    };
    let register = async |request| drop(Box::pin(registry.register(service, request, &options)).await.unwrap());

    print_cost(&at, "register again", &existing, register(existing.clone())).await;
    print_cost(&at, "check a new text", &added, check()).await;
    set_level(Level::BackwardTransitive).await;
    print_cost(&at, "check it under BACKWARD_TRANSITIVE", &added, check()).await;
    set_level(Level::Backward).await;
    registry.set_content_rule(None, &service_api::evolution_lint(), false).await.unwrap();
    print_cost(&at, "check it under the preset `evolution-lint`", &added, check()).await;
    print_cost(&at, "register it under that preset", &added, register(added.clone())).await;
}

async fn print_cost(at: &InMemory, name: &str, request: &SchemaRequest, work: impl Future<Output = ()>) {
    at.meter.take();
    Box::pin(work).await;
    let usage = at.meter.take();
    let line = json!({
        "service_api": true, "name": name, "rounds": usage.rounds, "reads": usage.read_units,
        "writes": usage.write_units, "bytes": request.schema.as_ref().unwrap().len(),
    });
    print(&line.to_string());
}
