//! Finds and logs the ways in which a new, compatible version can lose or misread data of the version before it
//! (`docs/guides/evolve.md`).
//!
//! The search uses the version that the compatibility check has read, so it makes no table call. It has a budget of its
//! own, so no verdict depends on it.

use super::registration::Registration;
use crate::checking::ComparedVersion;
use crate::{LossReport, Registry};
use registrar_formats::Budget;
use registrar_formats::review::{ADVICE_STEPS, ChangeReview, Checks};
use registrar_metrics::{Label, Metric};
use registrar_model::{Subject, Version};

/// The most data losses that a response describes. They are sent in a header, whose size gateways limit.
const MAX_DESCRIBED: usize = 3;
const MAX_SENTENCE_CHARS: usize = 400;
/// The work, counted in steps, that each byte of a schema adds to the budget of the search for data loss. The search
/// may thus take a few times as long as parsing. A schema above `MAX_BYTES` is not searched.
const STEPS_PER_BYTE: u64 = 2;
const MAX_BYTES: usize = 400_000;

impl Registry {
    /// Searches for data that is lost or misread between an earlier version and the new one. Returns `None` if there is
    /// none. A report whose `count` is 0 means that the search could not be completed.
    pub(super) fn find_losses(
        &self,
        registration: &Registration<'_>,
        earlier: &ComparedVersion,
    ) -> Option<Box<LossReport>> {
        let Registration { state, candidate, config, .. } = registration;
        let mut report = LossReport::default();
        let budget = Budget::new(ADVICE_STEPS + STEPS_PER_BYTE * candidate.content.text.len() as u64);
        if candidate.content.text.len() <= MAX_BYTES
            && let (Ok(new), Ok(old)) = (candidate.schema(), earlier.form.detached_schema())
        {
            let mut review = ChangeReview::new((new, &[]), config.level, config.policy, Checks::Losses, budget);
            review.add(0, &old);
            let findings = review.finish();
            if findings.found.is_empty() && findings.unchecked.is_none() {
                return None;
            }

            let described = findings.found.iter().flat_map(|finding| &finding.loss).take(MAX_DESCRIBED);
            report.sentences =
                described.map(|loss| loss.cause.sentence.chars().take(MAX_SENTENCE_CHARS).collect()).collect();
            report.count = findings.found.len();
        }
        report.is_readable = earlier.is_readable && self.sees(&state.subject);
        Some(Box::new(report))
    }
}

/// Logs and counts that a committed version can lose or misread data, or could not be checked for that. Producers
/// ignore the response header that reports it.
pub(super) fn record_losses(subject: &Subject, version: Version, report: &LossReport) {
    if report.count == 0 {
        tracing::warn!(%subject, %version, "a new version is too large to check for data loss");
        Metric::DataLossWarnings.count(&[Label::Name("unchecked")]);
    } else {
        let details = report.sentences.join(" ");
        tracing::warn!(%subject, %version, losses = report.count, details, "a new version can lose or misread data");
        Metric::DataLossWarnings.count(&[Label::Name("loss")]);
    }
}
