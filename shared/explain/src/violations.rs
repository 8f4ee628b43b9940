//! Parses the messages of the content rule violations that a registry returns. If a `Lint` rule reports a problem that
//! we have also found locally, a report can then show it only once.
//!
//! The name of the check is only in the message: a new field in [`Violation`] would break the released API, and older
//! servers would not send it. Only this module parses the message, which has the form
//! `SENTENCE (CHECK[, compared with version N])[; if this is intended, ADVICE]`.

use registrar_api::{Validation, Violation};
use registrar_formats::review::{Cause, DATA_LOSS_RULE, LintRule, LossKind};
use strum::VariantNames;

const WAY_FORWARD: &str = "; if this is intended, ";

/// Returns the content rule violations of level ERROR in a dry run's verdict. These make the registry refuse the
/// schema.
pub fn refusing(verdict: &Validation) -> impl Iterator<Item = &Violation> {
    verdict.violations.iter().filter(|violation| violation.level == "ERROR")
}

/// Returns the errors of a dry run that do not come from content rules, such as incompatibilities.
pub fn other_errors(verdict: &Validation) -> &[String] {
    verdict.errors.get(refusing(verdict).count()..).unwrap_or_default()
}

/// Splits the message of a violated content rule into what is wrong, and the advice on how to register the schema
/// anyway, if it has any.
pub fn split_way_forward(message: &str) -> (&str, Option<&str>) {
    message.rsplit_once(WAY_FORWARD).map_or((message, None), |(finding, way)| (finding, Some(way)))
}

/// Returns the registry's advice on how to register a schema in spite of these violations of content rules, which is
/// taken from their messages. Returns `None` if one of the rules cannot be overridden.
pub fn way_past<'v>(violations: &[&'v Violation]) -> Option<&'v str> {
    let rules = violations.chunk_by(|one, other| one.rule == other.rule);
    let ways: Option<Vec<_>> = rules.map(|of_rule| split_way_forward(&of_rule.last()?.message).1).collect();
    // While one rule lacks that option, forcing does not help.
    ways?.into_iter().max_by_key(|way| way.contains("allow_force"))
}

/// Returns the name of the lint check that a content rule's violation `message` gives in parentheses after its
/// sentence. Returns `None` if the message names no known check.
pub fn check_in(message: &str) -> Option<&'static str> {
    let name = split_way_forward(message).0.rsplit_once(" (")?.1.split([',', ')']).next()?;
    LintRule::VARIANTS.iter().copied().chain([DATA_LOSS_RULE]).find(|known| *known == name)
}

/// Returns N for a violation with the message "and N more", by which a rule counts those that it has not listed.
pub fn count_of_others(violation: &Violation) -> Option<usize> {
    split_way_forward(&violation.message).0.strip_prefix("and ")?.strip_suffix(" more")?.parse().ok()
}

/// Returns whether a violation's `message` names a lint rule that would report `loss`. The caller compares their paths.
pub fn has_check_for(message: &str, loss: &Cause) -> bool {
    let lint: &str = match loss.loss_kind() {
        None => return false,
        Some(LossKind::NumberNotReserved) => LintRule::NumberNotReserved.into(),
        Some(LossKind::RenamedWithoutAlias) => LintRule::RenameWithoutAlias.into(),
        Some(_) => DATA_LOSS_RULE,
    };
    check_in(message).is_some_and(|check| check == lint || check == DATA_LOSS_RULE)
}
