//! `registrar verify` with `--data` or `--table`: checks the consistency of the stored items, and can repair them,
//! recompute the statistics and correct the search index.

use crate::failure::{Exit, Failure};
use crate::output::{Output, note, plain};
use clap::Args;
use registrar_formats::search::hint_of;
use registrar_server::{DataLocation, read_keys, recount_folder, with_remedy};
use registrar_store::{Counts, Gauge, RepairReport, Store, StoreError, Verification};
use serde_json::{Value, json};
use std::path::PathBuf;

#[derive(Debug, Args)]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub(crate) struct ItemFlags {
    /// Mend transactions that arrived in part, after a failover or a restore; stop all writers first; only with --data or --table
    #[arg(long)]
    repair: bool,
    /// Print what --repair would do, and write nothing
    #[arg(long, requires = "repair", conflicts_with_all = ["recount", "reindex"])]
    dry_run: bool,
    /// Count subjects, versions and schemas again, and store the counts; only with --data or --table
    #[arg(long)]
    recount: bool,
    /// Correct the stored search index (its hints) and the index of drafts; only with --data or --table
    #[arg(long)]
    reindex: bool,
    /// File with the keys of sensitive metadata, as for serve; only with --data or --table
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
}

impl ItemFlags {
    pub(crate) fn refuse_for_server(&self) -> Result<(), Failure> {
        if self.repair || self.recount || self.reindex || self.key_file.is_some() {
            return Err(Exit::Usage.because("--repair, --recount, --reindex and --key-file need --data or --table"));
        }
        Ok(())
    }

    /// Scans the stored items, prints the report, and fails if they break an invariant. `--repair` runs before the
    /// scan. `--recount` and `--reindex` run after it, and only on sound data.
    ///
    /// Counts that differ are shown but do not fail the command, because a write during the scan may cause that.
    pub(crate) async fn verify(&self, place: &DataLocation, output: Output) -> Result<(), Failure> {
        let describe_error = |error| format!("{place}: {}", with_remedy(&error));
        let store = self.open(place).await?;

        let repair = if self.repair {
            Some(Box::pin(registrar_server::repair(&store, self.dry_run)).await.map_err(describe_error)?)
        } else {
            None
        };
        let verification = store.verify().await.map_err(describe_error)?;
        let is_sound = verification.violations.is_empty();

        // An empty table must stay empty, so no counts are written to it.
        let recounts = self.recount && is_sound && verification.items > 0;
        if recounts {
            let is_folder = matches!(place, DataLocation::Folder(_));
            let recount_result = if is_folder { recount_folder(&store).await } else { store.recount().await };
            recount_result.map_err(describe_error)?;
        }

        let reindexes = self.reindex && is_sound;
        let changed_hints =
            if reindexes { Some(reindex(&store, &verification).await.map_err(describe_error)?) } else { None };

        let mut json = report_json(&verification, recounts, changed_hints);
        let mut lines = Vec::new();
        if let Some(repair) = &repair {
            note("warning: if a write was lost without a trace, its version number and its id may be used again");
            json["repair"] = crate::repair_report::json(repair);
            lines = crate::repair_report::lines(repair, self.dry_run);
        }
        lines.push(report_text(&verification, recounts, changed_hints));
        output.print(&json, &lines.join("\n"))?;

        if is_sound {
            return Ok(());
        }
        Err(Exit::Finding.because(self.advice_on_damage(repair.as_ref())))
    }

    /// Returns the advice for the error of `verify` when the stored data is inconsistent. `repair` is the result of
    /// `--repair`, if that has run.
    fn advice_on_damage(&self, repair: Option<&RepairReport>) -> &'static str {
        match repair {
            None => {
                "nothing is written; if the registry was being written to, verify again; --repair mends partial transactions"
            }
            Some(repair) if repair.remaining.is_empty() && self.dry_run => {
                "nothing is written; --repair without --dry-run mends all of it"
            }
            Some(_) => "the repair cannot mend all findings",
        }
    }

    async fn open(&self, place: &DataLocation) -> Result<Store, String> {
        if matches!(place, DataLocation::Folder(folder) if !folder.is_dir()) {
            return Err(format!("{place} is not a folder"));
        }
        let keys = self.key_file.as_deref().map(read_keys).transpose()?.unwrap_or_default();
        let writes = (self.repair && !self.dry_run) || self.recount || self.reindex;
        let opened = if writes { place.connect(0).await? } else { place.connect_to_read(0).await? };
        Ok(opened.with_keys(keys).store.with_exact_hash(registrar_formats::content_hash))
    }
}

/// Corrects the search hints, which are the stored entries of the search index, and the index of drafts. Returns how
/// many hints it has written or removed.
async fn reindex(store: &Store, verification: &Verification) -> Result<usize, StoreError> {
    let corrected_count = store.reindex_all(&verification.hints, hint_of).await?;
    let completed_count = store.complete_hints(hint_of).await?;
    store.index_drafts().await?;
    Ok(corrected_count + completed_count)
}

fn report_json(scan: &Verification, recounted: bool, reindexed: Option<usize>) -> Value {
    let numbers = |counts: Counts| Gauge::ALL.iter().map(|&gauge| (gauge.name(), counts[gauge])).collect::<Value>();
    json!({
        "items": scan.items,
        "findings": scan.violations.iter().map(|message| json!({ "kind": "item", "message": message })).collect::<Value>(),
        "unfinished": scan.unfinished,
        "searchHints": { "missing": scan.hints.missing, "stale": scan.hints.stale, "changed": reindexed.unwrap_or(0) },
        "draftIndex": { "wrong": scan.draft_index_gaps },
        "census": { "stored": numbers(scan.stored.counts), "counted": numbers(scan.counted), "recounted": recounted },
    })
}

fn report_text(verification: &Verification, recounted: bool, reindexed: Option<usize>) -> String {
    let Verification { items, violations, unfinished, counted, stored, hints, draft_index_gaps } = verification;
    let mut lines = violations.clone();
    lines.extend(unfinished.iter().map(|work| format!("harmless, a later writer finishes it: {work}")));
    for &gauge in Gauge::ALL.iter().filter(|&&gauge| stored.counts[gauge] != counted[gauge]) {
        lines.push(format!("count of {}: {} stored, {} counted", gauge.name(), stored.counts[gauge], counted[gauge]));
    }
    if recounted {
        lines.push("the stored counts are corrected".to_owned());
    } else if violations.is_empty() && (stored.counts != *counted || stored.needs_recount) {
        lines.push("--recount corrects the counts".to_owned());
    }
    if hints.missing + hints.stale > 0 {
        let advice = if reindexed.is_some() { "" } else { "; --reindex corrects them" };
        lines.push(format!("search hints: {} missing, {} stale{advice}", hints.missing, hints.stale));
    }
    lines.extend(reindexed.map(|changed| format!("search hints: {changed} written or removed")));
    if *draft_index_gaps > 0 {
        let advice = if reindexed.is_some() { "they are corrected" } else { "--reindex corrects them" };
        lines.push(format!("index of drafts: {draft_index_gaps} subjects missing or stale; {advice}"));
    }
    lines.push(format!("checked {items} items; findings: {}", violations.len()));
    lines.into_iter().map(|line| plain(&line.into())).collect::<Vec<_>>().join("\n")
}
