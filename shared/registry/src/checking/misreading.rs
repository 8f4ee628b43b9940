//! Searches a compatible change for lost data, and turns the changes that provably misread values into an
//! incompatibility (`docs/guides/evolve.md`). Confluent's check accepts them.
//!
//! The search uses the version that the compatibility check has read, so it makes no table call. It has a budget of its
//! own, and refuses nothing if that runs out.

use super::compare::{ComparedVersion, Conflict};
use crate::Registry;
use crate::protocol::EffectiveConfig;
use crate::schema::Candidate;
use registrar_formats::Budget;
use registrar_formats::advice::{ADVICE_STEPS, ChangeFindings, ChangeReview, Checks, may_misread};
use registrar_model::{SchemaType, Subject};

/// The work, counted in steps, that each byte of a schema or its imports adds to the budget of the search for data loss. The search
/// may thus take a few times as long as parsing. A schema above `MAX_BYTES` is not searched.
const STEPS_PER_BYTE: u64 = 2;
const MAX_BYTES: usize = 400_000;
/// The most misread fields that a refusal describes.
const MAX_DESCRIBED: usize = 20;
const WAY_THROUGH: &str = "If every consumer uses the writer's schema, an operator can register this one with force=true, \
     or let all such changes pass with allowMisreadValues=true in the configuration of the subject or its context. \
     A producer or connector then works unchanged; `registrar why` prints the commands";

/// Searches for data that is lost or misread between an earlier version and the new one. Returns `None` if the schema
/// is too large for that.
pub(crate) fn search_losses(
    candidate: &Candidate,
    earlier: &ComparedVersion,
    config: &EffectiveConfig,
) -> Option<ChangeFindings> {
    let bytes = candidate.content.text.len();
    if bytes > MAX_BYTES {
        return None;
    }

    let imported: usize = candidate.form.referenced().iter().map(|import| import.text.len()).sum();
    let budget = Budget::new(ADVICE_STEPS + STEPS_PER_BYTE * (bytes + imported) as u64);
    let mut review =
        ChangeReview::new((candidate.schema().ok()?, &[]), config.level, config.policy, Checks::Losses, budget);
    review.add(0, &earlier.form.detached_schema().ok()?);
    Some(review.finish())
}

impl Registry {
    fn refuses_misreadings(&self, config: &EffectiveConfig) -> bool {
        !self.settings.exact_confluent && !config.allow_misread_values
    }

    /// Returns the conflict for the proven misreadings among `findings`. It has no messages if there are none.
    pub(crate) fn misreadings_in(
        &self,
        subject: &Subject,
        findings: &ChangeFindings,
        earlier: &ComparedVersion,
        config: &EffectiveConfig,
    ) -> Conflict {
        let sentences = findings.found.iter().filter_map(|finding| finding.loss.as_ref()?.cause.misreading.as_ref());
        let describe =
            |sentence| format!("{{errorType:'VALUES_MISREAD', description:'{sentence}', additionalInfo:''}}");
        let mut messages: Vec<_> = sentences.take(MAX_DESCRIBED).map(describe).collect();
        if messages.is_empty() || findings.unchecked.is_some() || !self.refuses_misreadings(config) {
            return Conflict::default();
        }

        messages.push(format!("{{remedy: '{WAY_THROUGH}'}}"));
        messages.push(format!("{{oldSchemaVersion: {}}}", earlier.version));
        messages.push(config.trailer());
        Conflict { messages, ..Conflict::default() }.shown_if(|| earlier.is_readable && self.sees(subject))
    }

    /// Replaces a `conflict` without messages by that of the misreadings against its newest compared version. It is for
    /// a caller that needs no other losses.
    pub(crate) fn with_misreadings(
        &self,
        conflict: Conflict,
        subject: &Subject,
        candidate: &Candidate,
        config: &EffectiveConfig,
    ) -> Conflict {
        let is_judged = self.refuses_misreadings(config) && candidate.content.schema_type != SchemaType::Json;
        if is_judged
            && conflict.messages.is_empty()
            && let Some(earlier) = &conflict.compared
            && let (Ok(new), Ok(old)) = (candidate.schema(), earlier.form.detached_schema())
            && may_misread(new, &old)
            && let Some(findings) = search_losses(candidate, earlier, config)
        {
            return self.misreadings_in(subject, &findings, earlier, config);
        }
        conflict
    }
}
