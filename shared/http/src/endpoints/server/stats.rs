//! The route `/stats`, which returns counts of what the registry stores. It is not in Confluent's API
//! (`docs/operate/monitoring.md`).

use crate::protocol::shape::Shape::Named;
use crate::service::call::{Call, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_model::SchemaType;
use registrar_store::{Gauge, TableCounts};
use std::collections::BTreeMap;

pub(crate) static GET: Route = Route::get(
    "/stats",
    &get,
    RouteInfo {
        id: "getStats",
        // The numbers tell of changes in every context, as the events of the registry do.
        rule: AccessRule::Registry(Action::ReadAudit),
        group: "Server",
        summary: "Count subjects, versions and schemas",
        activity: "reading the statistics",
        success: Success::json("The numbers.", Named(api::Stats::NAME)),
    },
)
.details("The numbers come from counters, which change in the transaction of each write.")
.no_store();

async fn get(call: Call) -> HandlerResult {
    json(&show_stats(call.registry().store().table_counts().await?))
}

fn show_stats(table_counts: TableCounts) -> api::Stats {
    let schemas: BTreeMap<_, _> =
        SchemaType::ALL.iter().map(|&of| (of.name().to_owned(), table_counts.get(Gauge::of(of)))).collect();
    api::Stats {
        subjects: table_counts.get(Gauge::Subjects),
        deleted_subjects: table_counts.get(Gauge::DeletedSubjects),
        versions: table_counts.get(Gauge::Versions),
        deleted_versions: table_counts.get(Gauge::DeletedVersions),
        needs_recount: table_counts.is_doubtful(),
        as_of: table_counts.as_of,
        total_schemas: schemas.values().sum(),
        total_subjects: table_counts.get(Gauge::Subjects),
        total_versions: table_counts.get(Gauge::Versions),
        schemas_by_type: schemas.clone(),
        schemas,
    }
}
