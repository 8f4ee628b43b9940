//! Turns a registry's violations of content rules into findings.
//!
//! A violation has only a path and a sentence. For a `Lint` rule, the same review is made here, which gives it an
//! example and the ids that an entry approves. A violation that this review does not find has no id, so only its texts
//! can be approved.

use super::finding::{Finding, REFUSED};
use super::history::History;
use super::losses::review_change;
use super::verdict::Review;
use registrar_api::Violation;
use registrar_client::Failure;
use registrar_explain::violations::count_of_others;
use registrar_formats::review::{Checks, DATA_LOSS_RULE};
use std::collections::HashSet;

/// Turns the violations of content rules that a registry has reported into findings, and explains them by running the
/// same lint checks locally. The flag in the result says that reading older versions might explain more of them.
pub(super) fn explain_violations(
    violations: &[&Violation],
    history: &History,
    review: &Review,
) -> Result<(Vec<Finding>, bool), Failure> {
    let is_of_lint = |violation: &&Violation| violation.check.is_some();
    let candidates = if violations.iter().any(is_of_lint) { review_as_server(history, review)? } else { Vec::new() };

    let mut findings = Vec::new();
    let mut needs_older = false;
    for of_rule in violations.chunk_by(|one, other| one.rule == other.rule) {
        let mut left = candidates.clone();
        for &violation in of_rule {
            if count_of_others(violation).is_some() && of_rule.iter().any(is_of_lint) {
                needs_older = true;
                findings.extend(unlisted(violation, of_rule, std::mem::take(&mut left)));
                continue;
            }

            let check = violation.check.as_deref();
            let own = left.extract_if(.., |own| own.path == violation.path && check == Some(own.kind)).next();
            needs_older |= check.is_some() && own.is_none();
            findings.push(as_violation(violation, own.unwrap_or_default()));
        }
    }
    Ok((findings, needs_older))
}

/// Runs all checks that a server's `Lint` rule can make, and returns a finding for each lint and each data loss. The
/// `kind` of a finding is the name of its check.
fn review_as_server(history: &History, review: &Review) -> Result<Vec<Finding>, Failure> {
    let mut candidates = Vec::new();
    for field in review_change(history, &history.versions(), Checks::All, review)?.fields {
        candidates.extend(field.lint);
        candidates.extend(field.loss.map(|loss| Finding { kind: DATA_LOSS_RULE, ..loss }));
    }
    Ok(candidates)
}

/// Returns findings for the violations that a server's content rule does not list, but only counts in the violation
/// `count`. They are taken from `left`, the local findings that match no `listed` violation.
///
/// Which checks the rule has is not known here. If the findings of the checks that it has named are as many as `count`
/// says, only those are returned. Otherwise all are, but only the named checks are attributed to the rule.
fn unlisted(count: &Violation, listed: &[&Violation], mut left: Vec<Finding>) -> Vec<Finding> {
    let checks: HashSet<_> = listed.iter().filter_map(|violation| violation.check.as_deref()).collect();
    let expected = count_of_others(count).unwrap_or_default();
    if left.iter().filter(|own| checks.contains(own.kind)).count() == expected {
        left.retain(|own| checks.contains(own.kind));
    }

    let unexplained = (left.len() < expected).then(|| as_violation(count, Finding::default()));
    let describe = |own: Finding| {
        if !checks.contains(own.kind) {
            return Finding { is_warning: false, needs_edit: false, ..own };
        }
        let message = format!("{} ({})", own.message.trim_end_matches('.'), own.kind);
        as_violation(&Violation { path: own.path.clone(), message, ..count.clone() }, own)
    };
    left.into_iter().map(describe).chain(unexplained).collect()
}

/// Turns a violation of a content rule into a finding. `own` is the local finding about the same problem, which
/// supplies the explanation and the ids.
pub(super) fn as_violation(violation: &Violation, own: Finding) -> Finding {
    let Violation { rule, path, message, .. } = violation;
    Finding {
        kind: REFUSED,
        path: path.clone(),
        message: format!("content rule {rule}: {message}"),
        refused_by: [format!("the content rule {rule}")].into(),
        is_warning: false,
        needs_edit: false,
        ..own
    }
}
