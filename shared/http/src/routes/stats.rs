//! The census: a call of our own (`docs/operate/monitoring.md`).

use super::route::{About, Route, Success};
use super::rule::Rule;
use crate::body_types::Shape::Named;
use crate::call::{Answer, Call, json};
use crate::dto::stats::show_stats;
use registrar_access::Action;
use registrar_api as api;

pub(super) static GET: Route = Route::get(
    "/stats",
    &get,
    About {
        id: "getStats",
        // The numbers tell of changes in every context, as the events of the registry do.
        rule: Rule::Registry(Action::ReadAudit),
        group: "Server",
        summary: "Count subjects, versions and schemas",
        activity: "reading the statistics",
        success: Success::json("The numbers.", Named(api::Stats::NAME)),
    },
)
.details("The numbers come from counters, which change in the transaction of each write.")
.unkept();

async fn get(call: Call) -> Answer {
    json(&show_stats(call.registry().store().census().await?))
}
