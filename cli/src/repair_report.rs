//! Formats what the repair of stored data has done, for `verify --repair` and `restore`.

use crate::output::plain;
use registrar_store::RepairReport;
use serde_json::{Value, json};

pub(crate) fn lines(repair: &RepairReport, is_dry_run: bool) -> Vec<String> {
    let mut lines = repair.notes.clone();
    for (context, id) in &repair.lost {
        lines.push(format!("id {id} of context {} is lost, unless it was deleted permanently", context.as_str()));
    }
    for (context, ids) in &repair.unaccounted {
        let ids = if ids.start() == ids.end() {
            format!("id {}", ids.end())
        } else {
            format!("ids {} to {}", ids.start(), ids.end())
        };
        lines.push(format!("no schema for {ids} of context {}: lost, deleted or never used", context.as_str()));
    }
    lines.push(format!("items {}: {}", if is_dry_run { "to repair" } else { "repaired" }, repair.changed));
    lines.into_iter().map(|line| plain(&line.into())).collect()
}

pub(crate) fn json(repair: &RepairReport) -> Value {
    let lost = repair.lost.iter().map(|(context, id)| json!({ "context": context.as_str(), "id": id.get() }));
    let unaccounted = repair
        .unaccounted
        .iter()
        .map(|(context, ids)| json!({ "context": context.as_str(), "first": ids.start(), "last": ids.end() }));
    json!({
        "changed": repair.changed,
        "notes": repair.notes,
        "lostIds": lost.collect::<Value>(),
        "idsWithoutSchema": unaccounted.collect::<Value>(),
        "remaining": repair.remaining,
    })
}
