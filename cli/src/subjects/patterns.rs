//! What the patterns of a content rule or an exporter cover.

use super::SubjectResolver;
use crate::failure::Failure;
use crate::output::note;
use registrar_api::ContentRule;
use registrar_client::RegistryClient;
use registrar_client::coverage::{PatternPlace, SettingCoverage, count_subjects, rule_covers};
use registrar_model::{ContextName, Subject, SubjectGlob};
use registrar_sources::name_some;
use registrar_text::shell_word;
use std::collections::{BTreeMap, BTreeSet};

pub(super) async fn list_subjects(client: &RegistryClient, place: PatternPlace) -> Result<Vec<Subject>, Failure> {
    Ok(client.list(place.subjects_call()).await?.iter().map(|name| Subject::parse(name)).collect())
}

/// What patterns are compared with.
struct KnownSubjects {
    place: PatternPlace,
    subjects: Vec<Subject>,
    aliases: BTreeMap<Subject, Subject>,
    /// Why the counts may be wrong.
    reservation: Option<&'static str>,
}

impl KnownSubjects {
    /// Says so and returns `None` if the subjects cannot be listed.
    async fn read(client: &RegistryClient, place: PatternPlace) -> Option<Self> {
        // A stored pattern means the same behind any URL.
        client.keep_to_default_context();
        let mut known = match list_subjects(client, place).await {
            Ok(subjects) => Self { place, subjects, aliases: BTreeMap::new(), reservation: None },
            Err(why) => {
                note(&format!("it is unknown how many subjects match: {why}"));
                return None;
            }
        };

        match SettingCoverage::read(client, &ContextName::global(), usize::MAX).await {
            Ok(coverage) if coverage.uncompared.is_none() => {
                known.reservation = coverage.has_hidden.then_some("the subjects that you may not read are unknown");
                known.aliases = coverage.aliases;
            }
            _ => {
                known.reservation =
                    Some("aliases and hidden subjects are unknown, since the server does not list them");
            }
        }
        Some(known)
    }

    /// Prints one line for all patterns. One may be for future subjects, so only a likely slip gets a warning.
    fn note_counts(&self, patterns: &[impl AsRef<str>], remarks: Vec<String>) {
        let reservation = self.reservation.map(|text| format!("; {text}")).unwrap_or_default();
        let mut clauses = Vec::new();
        for pattern in patterns.iter().map(AsRef::as_ref) {
            let count = self.place.matching(pattern, &self.subjects).len();
            let clause = format!("{pattern} matches {}", count_subjects(count));
            if count == 0
                && let Some(hint) = suggest_pattern(self.place, pattern, &self.subjects)
            {
                note(&format!("warning: {clause}; {hint}{reservation}"));
            } else {
                clauses.push(clause);
            }
        }

        clauses.extend(remarks);
        if !clauses.is_empty() {
            note(&format!("{}{reservation}", clauses.join("; ")));
        }
    }
}

/// Returns a clause on what a pattern without a match may have meant.
pub(super) fn suggest_pattern(place: PatternPlace, pattern: &str, subjects: &[Subject]) -> Option<String> {
    // Patterns are often set before the first schema, so these two hints must not depend on an example.
    let scope = Subject::parse(pattern);
    if place == PatternPlace::Exporter && scope.context().as_str().contains('*') {
        return Some("an exporter needs the whole name of each context, or :*: for all".to_owned());
    }
    if scope.is_context() && !pattern.is_empty() && (place == PatternPlace::Rule || scope.context().is_global()) {
        return Some(format!("{} would match all in that scope", shell_word(&pattern_of_context(scope.context()))));
    }

    let mut others = vec![format!("{pattern}-value"), format!(":*:{pattern}")];
    others.extend(ContextName::parse_lenient(pattern.trim_end_matches('*')).as_ref().map(pattern_of_context));
    others.push(format!("{pattern}*"));
    others.iter().find_map(|other| {
        let example = *place.matching(other, subjects).first()?;
        Some(format!("{} would match {example}", shell_word(other)))
    })
}

fn pattern_of_context(context: &ContextName) -> String {
    if context.is_global() { ":*:*".to_owned() } else { format!(":{}:*", context.as_str()) }
}

/// Says how many subjects each pattern of an exporter matches.
pub(crate) async fn note_exporter_coverage(client: &RegistryClient, patterns: &[impl AsRef<str>]) {
    if let Some(known) = KnownSubjects::read(client, PatternPlace::Exporter).await {
        known.note_counts(patterns, Vec::new());
    }
}

/// Says how many subjects each pattern of a stored rule matches, and what the rule only seems to cover.
pub(crate) async fn note_rule_coverage(
    client: &RegistryClient,
    resolver: &SubjectResolver<'_>,
    rule: &ContentRule<'_>,
) {
    if rule.subjects.is_empty() {
        return;
    }
    let Some(mut known) = KnownSubjects::read(client, PatternPlace::Rule).await else { return };
    // An alias may have versions of its own, but it gets no new ones.
    known.subjects.retain(|subject| !known.aliases.contains_key(subject));

    let mut remarks = Vec::new();
    if !rule.active {
        remarks.push("the rule is inactive".to_owned());
    } else if resolver.chosen().is_none() {
        remarks.extend(globs_of(rule).iter().filter_map(|glob| left_out_contexts(rule, glob, &known.subjects)));
    }
    known.note_counts(&rule.subjects, remarks);

    let unguarded =
        known.aliases.iter().filter(|(alias, target)| rule_covers(rule, alias) && !rule_covers(rule, target));
    let unguarded: Vec<_> = unguarded.map(|(alias, target)| format!("{alias} is an alias of {target}")).collect();
    if !unguarded.is_empty() {
        note(&format!("warning: the rule has no effect on an alias, so add its target: {}", name_some(&unguarded)));
    }
}

/// A pattern without a context covers only the default one, which is a surprise unless the user has chosen that.
fn left_out_contexts(rule: &ContentRule<'_>, glob: &SubjectGlob, subjects: &[Subject]) -> Option<String> {
    // A pattern that matches nothing has a hint of its own.
    if glob.qualified().is_some() || !subjects.iter().any(|subject| glob.matches(subject)) {
        return None;
    }
    let everywhere = format!(":*:{}", glob.0);
    let mut missed = PatternPlace::Rule.matching(&everywhere, subjects);
    missed.retain(|subject| !rule_covers(rule, subject));
    if missed.is_empty() {
        return None;
    }

    let contexts: BTreeSet<_> = missed.iter().map(|subject| subject.context().as_str()).collect();
    let names: Vec<_> = missed.iter().map(ToString::to_string).collect();
    Some(format!(
        "{} leaves out the contexts {}, with {}; the pattern {} covers all",
        glob.0,
        name_some(&Vec::from_iter(contexts)),
        name_some(&names),
        shell_word(&everywhere)
    ))
}

fn globs_of(rule: &ContentRule<'_>) -> Vec<SubjectGlob> {
    rule.subjects.iter().map(|pattern| SubjectGlob(pattern.to_string())).collect()
}

/// `--subject` replaces the patterns of a rule, although it reads like an addition.
pub(crate) fn note_dropped_by_rule(before: &ContentRule<'_>, after: &ContentRule<'_>) {
    let kept = globs_of(after);
    let is_kept = |pattern: &str| kept.iter().any(|glob| glob.0 == pattern || glob.matches(&Subject::parse(pattern)));
    let mut dropped: Vec<_> = globs_of(before).into_iter().map(|glob| glob.0).filter(|old| !is_kept(old)).collect();
    if before.subjects.is_empty() && !kept.iter().any(|glob| glob.0 == ":*:*") {
        dropped.push("any other subject".to_owned());
    }
    if before.active && !kept.is_empty() && !dropped.is_empty() {
        note(&format!(
            "warning: the rule no longer covers {}; repeat --subject for each pattern that it is to keep",
            dropped.join(", ")
        ));
    }
}

/// Returns the rules that can apply in the chosen context, and counts the others.
pub(crate) fn rules_of_context<'a>(rules: Vec<ContentRule<'a>>, context: Option<&ContextName>) -> Vec<ContentRule<'a>> {
    let Some(context) = context else { return rules };
    let reaches = |glob: &SubjectGlob| {
        let contexts = glob.qualified().map_or(".", |(contexts, _)| contexts);
        SubjectGlob(format!(":{contexts}:*")).matches(&Subject::new(context.clone(), ""))
    };

    let (own, others): (Vec<_>, Vec<_>) =
        rules.into_iter().partition(|rule| rule.subjects.is_empty() || globs_of(rule).iter().any(reaches));
    if !others.is_empty() {
        note(&format!("rules that apply only in other contexts: {}", others.len()));
    }
    own
}
