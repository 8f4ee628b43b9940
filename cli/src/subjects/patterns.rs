//! Prints how many subjects the name patterns of a content rule or an exporter match, with hints if they match none.

use super::SubjectResolver;
use crate::failure::Failure;
use crate::output::note;
use registrar_api::ContentRule;
use registrar_client::RegistryClient;
use registrar_client::coverage::{PatternPlace, SettingCoverage, count_subjects, rule_covers};
use registrar_model::{ContextName, Subject, SubjectGlob};
use registrar_text::{name_some, shell_word};
use std::collections::{BTreeMap, BTreeSet};

pub(super) async fn list_subjects(client: &RegistryClient, place: PatternPlace) -> Result<Vec<Subject>, Failure> {
    Ok(client.list(place.subjects_call()).await?.iter().map(|name| Subject::parse(name)).collect())
}

/// The registry's subjects and aliases, against which patterns are matched.
struct KnownSubjects {
    place: PatternPlace,
    subjects: Vec<Subject>,
    aliases: BTreeMap<Subject, Subject>,
    /// The caveat that is printed with the counts of matches, if hidden subjects or aliases may make them wrong.
    caveat: Option<&'static str>,
}

impl KnownSubjects {
    /// Lists the subjects and aliases. If the subjects cannot be listed, it prints why and returns `None`.
    async fn read(client: &RegistryClient, place: PatternPlace) -> Option<Self> {
        // A stored pattern means the same behind any URL.
        client.keep_to_default_context();
        let mut known = match list_subjects(client, place).await {
            Ok(subjects) => Self { place, subjects, aliases: BTreeMap::new(), caveat: None },
            Err(why) => {
                note(&format!("it is unknown how many subjects match: {why}"));
                return None;
            }
        };

        match SettingCoverage::read(client, &ContextName::global(), usize::MAX).await {
            Ok(coverage) => {
                known.caveat = coverage.has_hidden.then_some("the subjects that you may not read are unknown");
                known.aliases = coverage.aliases;
            }
            Err(_) => {
                known.caveat = Some("aliases and hidden subjects are unknown, since the server does not list them");
            }
        }
        Some(known)
    }

    /// Prints in one line how many subjects each pattern matches, followed by `remarks`. A pattern may be meant for
    /// future subjects, so one without a match gets a warning only if it looks like a mistake.
    fn note_counts(&self, patterns: &[impl AsRef<str>], remarks: Vec<String>) {
        let caveat = self.caveat.map(|text| format!("; {text}")).unwrap_or_default();
        let mut clauses = Vec::new();
        for pattern in patterns.iter().map(AsRef::as_ref) {
            let count = self.place.matching(pattern, &self.subjects).len();
            let clause = format!("{pattern} matches {}", count_subjects(count));
            if count == 0
                && let Some(hint) = suggest_pattern(self.place, pattern, &self.subjects)
            {
                note(&format!("warning: {clause}; {hint}{caveat}"));
            } else {
                clauses.push(clause);
            }
        }

        clauses.extend(remarks);
        if !clauses.is_empty() {
            note(&format!("{}{caveat}", clauses.join("; ")));
        }
    }
}

/// Returns a hint at the pattern that the user may have meant, for one that matches no subject.
pub(super) fn suggest_pattern(place: PatternPlace, pattern: &str, subjects: &[Subject]) -> Option<String> {
    // Patterns are often set before the first schema, so these two hints must not depend on an example.
    let scope = Subject::parse(pattern);
    if place == PatternPlace::Exporter && scope.context().as_str().contains('*') {
        return Some("an exporter needs the whole name of each context, or :*: for all".to_owned());
    }
    if scope.is_context() && !pattern.is_empty() && (place == PatternPlace::Rule || scope.context().is_global()) {
        return Some(format!("{} would match all in that scope", shell_word(&pattern_of_context(scope.context()))));
    }

    let mut candidates = vec![format!("{pattern}-value"), format!(":*:{pattern}")];
    candidates.extend(ContextName::parse_lenient(pattern.trim_end_matches('*')).as_ref().map(pattern_of_context));
    candidates.push(format!("{pattern}*"));
    for candidate in &candidates {
        if let Some(example) = place.matching(candidate, subjects).first() {
            return Some(format!("{} would match {example}", shell_word(candidate)));
        }
    }
    None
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

/// Prints how many subjects each pattern of a stored content rule matches. It also points out what the rule misses,
/// such as subjects in other contexts, or the target of an alias.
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
    if !rule.schema_types.is_empty() {
        remarks.push(format!("the rule checks only schemas of the type {}", rule.schema_types.join(" or ")));
    }
    known.note_counts(&rule.subjects, remarks);

    let mut unguarded_aliases = Vec::new();
    for (alias, target) in &known.aliases {
        if rule_covers(rule, alias) && !rule_covers(rule, target) {
            unguarded_aliases.push(format!("{alias} is an alias of {target}"));
        }
    }
    if !unguarded_aliases.is_empty() {
        note(&format!(
            "warning: the rule has no effect on an alias, so add its target: {}",
            name_some(&unguarded_aliases)
        ));
    }
}

/// Returns a remark that names the subjects which `glob` would match in other contexts, and which the rule misses. A
/// pattern without a context covers only the default one, which is a surprise unless the user has chosen that.
fn left_out_contexts(rule: &ContentRule<'_>, glob: &SubjectGlob, subjects: &[Subject]) -> Option<String> {
    // A pattern that matches nothing has a hint of its own.
    if glob.qualified().is_some() || !subjects.iter().any(|subject| glob.matches(subject)) {
        return None;
    }

    let pattern_in_all_contexts = format!(":*:{}", glob.0);
    let mut missed_subjects = PatternPlace::Rule.matching(&pattern_in_all_contexts, subjects);
    missed_subjects.retain(|subject| !rule_covers(rule, subject));
    if missed_subjects.is_empty() {
        return None;
    }

    let contexts: BTreeSet<_> = missed_subjects.iter().map(|subject| subject.context().as_str()).collect();
    let names: Vec<_> = missed_subjects.iter().map(ToString::to_string).collect();
    Some(format!(
        "{} leaves out the contexts {}, with {}; the pattern {} covers all",
        glob.0,
        name_some(&Vec::from_iter(contexts)),
        name_some(&names),
        shell_word(&pattern_in_all_contexts)
    ))
}

fn globs_of(rule: &ContentRule<'_>) -> Vec<SubjectGlob> {
    rule.subjects.iter().map(|pattern| SubjectGlob(pattern.to_string())).collect()
}

/// Warns of the patterns that a changed rule no longer covers. `--subject` replaces the patterns of a rule, although it
/// reads like an addition.
pub(crate) fn note_dropped_by_rule(old_rule: &ContentRule<'_>, new_rule: &ContentRule<'_>) {
    let new_globs = globs_of(new_rule);
    let is_still_covered =
        |pattern: &str| new_globs.iter().any(|glob| glob.0 == pattern || glob.matches(&Subject::parse(pattern)));
    let mut dropped_patterns: Vec<_> =
        globs_of(old_rule).into_iter().map(|glob| glob.0).filter(|old| !is_still_covered(old)).collect();
    if old_rule.subjects.is_empty() && !new_globs.iter().any(|glob| glob.0 == ":*:*") {
        dropped_patterns.push("any other subject".to_owned());
    }

    if old_rule.active && !new_globs.is_empty() && !dropped_patterns.is_empty() {
        note(&format!(
            "warning: the rule no longer covers {}; repeat --subject for each pattern that it is to keep",
            dropped_patterns.join(", ")
        ));
    }
}

/// Returns the content rules that can apply in `context`, and prints how many others there are. Without a context, it
/// returns all rules.
pub(crate) fn rules_of_context<'a>(rules: Vec<ContentRule<'a>>, context: Option<&ContextName>) -> Vec<ContentRule<'a>> {
    let Some(context) = context else { return rules };
    let reaches_context = |glob: &SubjectGlob| {
        let contexts = glob.qualified().map_or(".", |(contexts, _)| contexts);
        SubjectGlob(format!(":{contexts}:*")).matches(&Subject::new(context.clone(), ""))
    };

    let (applicable_rules, other_rules): (Vec<_>, Vec<_>) =
        rules.into_iter().partition(|rule| rule.subjects.is_empty() || globs_of(rule).iter().any(reaches_context));
    if !other_rules.is_empty() {
        note(&format!("rules that apply only in other contexts: {}", other_rules.len()));
    }
    applicable_rules
}
