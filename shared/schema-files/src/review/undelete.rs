//! Explains why a registry refuses to restore a soft-deleted version.

use super::history::History;
use super::registered;
use super::subject_history::ConfiguredSubject;
use super::{Review, SchemaReport, SchemaResult};
use crate::project::config::settings::Settings;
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
    let configured = ConfiguredSubject::read(client, subject, &Settings::default()).await?;
    let review = Review { level: Some(configured.level()), policy: Some(configured.policy()), ..Review::new(reporter) };

    let live = registered::numbers(client, subject, false).await?;
    let from_earlier = live.iter().rfind(|&&other| other < version).map(|&earlier| [earlier, version]);
    let to_later = live.iter().find(|&&other| other > version).map(|&later| [version, later]);
    for [old, new] in from_earlier.into_iter().chain(to_later) {
        let old = registered::numbered(client, subject, old).await?;
        let new = registered::numbered(client, subject, new).await?;
        let report = review.check_compatibility(&History::new(new, vec![old]))?;
        if report.verdict == SchemaResult::Incompatible {
            // Neither version can be edited.
            return Ok(Some(SchemaReport { advice: Suggestions::default(), ..report }));
        }
    }
    Ok(None)
}
