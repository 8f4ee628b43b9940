//! Explains why a registry refuses to restore a soft-deleted version.

use super::comparing::Comparer;
use super::review::Review;
use crate::project::config::settings::Settings;
use crate::review::history::registered;
use crate::review::history::subject_state::SubjectState;
use crate::review::history::versions::History;
use crate::review::{Finding, SchemaReport, SchemaResult};
use registrar_client::{Failure, RegistryClient, Reporter};
use registrar_explain::Suggestions;

/// Explains why a soft-deleted `version` cannot be restored, by comparing it with the live versions just before and
/// after it. Returns the first incompatible report, or `None` if both neighbours are compatible.
pub async fn explain_undelete(
    client: &RegistryClient,
    subject: &str,
    version: u32,
    reporter: &'static dyn Reporter,
) -> Result<Option<SchemaReport>, Failure> {
    let state = SubjectState::read(client, subject).await;
    state.config.as_ref().map_err(Failure::clone)?;
    let settings = Settings::default();
    let review =
        Review { level: Some(state.level(&settings)), policy: Some(state.policy(&settings)), ..Review::new(reporter) };

    let live = registered::numbers(client, subject, false).await?;
    let from_earlier = live.iter().rfind(|&&other| other < version).map(|&earlier| [earlier, version]);
    let to_later = live.iter().find(|&&other| other > version).map(|&later| [version, later]);
    for [old, new] in from_earlier.into_iter().chain(to_later) {
        let old = registered::numbered(client, subject, old).await?;
        let new = registered::numbered(client, subject, new).await?;
        let mut report = Comparer::new(&review, &History::new(new, vec![old])).report()?;
        if report.findings.iter().any(Finding::is_break) {
            report.merge_own_causes();
            // Neither version can be edited.
            return Ok(Some(SchemaReport {
                verdict: SchemaResult::Incompatible,
                advice: Suggestions::default(),
                ..report
            }));
        }
    }
    Ok(None)
}
