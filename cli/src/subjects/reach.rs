//! What a freeze, a level or a content rule misses.

use super::SubjectResolver;
use super::no_effect::matching;
use crate::failure::Failure;
use crate::output::note;
use registrar_api::ContentRule;
use registrar_client::calls::{self, Setting};
use registrar_client::{RegistryClient, Silent, Transport, Workers, next_query};
use registrar_model::{ContextName, Mode, Subject, SubjectGlob};
use registrar_sources::name_some;
use registrar_text::shell_word;
use serde_json::Value;
use std::collections::BTreeSet;

/// Returns the name of a scope that means the same in any project and behind any URL.
pub(crate) fn qualified_name(scope: &Subject) -> String {
    format!(":{}:{}", scope.context().as_str(), scope.name())
}

pub(crate) fn is_frozen(response: &Value) -> bool {
    response["mode"].as_str().and_then(Mode::parse).is_some_and(Mode::is_read_only)
}

/// Names the scopes within a frozen context, or within the whole registry, that have a writable mode of their own.
pub(crate) async fn note_missed_by_freeze(client: &RegistryClient, frozen: &ContextName) {
    match find_writable(client, frozen).await {
        Ok(names) if names.is_empty() => {}
        Ok(names) => note(&format!(
            "warning: these stay writable by their own mode, which `registrar mode NAME --reset` removes: {}",
            names.join(", ")
        )),
        Err(why) => {
            note(&format!("contexts and subjects with their own mode stay as they are, and cannot be listed: {why}"));
        }
    }
}

/// Any option of the default context ends what it inherits, which nobody expects who has only set `normalize` there.
pub(crate) async fn note_missed_by_global_level(client: &RegistryClient, global: &Value) {
    const LEVEL: &str = "compatibilityLevel";
    match client.call(calls::setting(Setting::Config, ":.:").flag("defaultToGlobal", true)).await {
        Ok(own) if own[LEVEL] == global[LEVEL] => {}
        Ok(own) => note(&format!(
            "warning: the default context keeps the level {} by its own configuration; `registrar config :.: --level LEVEL` changes that",
            own[LEVEL].as_str().unwrap_or_default()
        )),
        Err(why) => note(&format!("the level of the default context could not be read: {why}")),
    }
}

async fn find_writable(client: &RegistryClient, frozen: &ContextName) -> Result<Vec<String>, Failure> {
    // Only the inventory has the scopes that have settings and no schema.
    let mut scopes = BTreeSet::from([Subject::parse("")]);
    let mut call = calls::inventory();
    loop {
        let response = client.respond(&call).await?;
        scopes.extend(client.read(&call, &response)?.settings.iter().map(|name| Subject::parse(name)));
        let Some(query) = next_query(response.headers()) else { break };
        call.path = format!("{}?{query}", calls::inventory().path);
    }
    scopes.retain(|scope| frozen.is_global() || scope.context() == frozen);

    let name_if_writable = async |scope: &Subject| {
        let name = qualified_name(scope);
        match client.typed().call(calls::setting(Setting::Mode, &name).flag("stored", true)).await {
            Err(error) if error.is_not_found() => Ok(None),
            own => own.map(|own| (!is_frozen(&own)).then_some(name)),
        }
    };
    let found = Workers { count: Workers::USUAL, reporter: &Silent }.each("modes", &scopes, name_if_writable).await?;
    let mut names: Vec<_> = found.into_iter().flatten().collect();
    names.sort();
    Ok(names)
}

fn globs_of(rule: &ContentRule<'_>) -> Vec<SubjectGlob> {
    rule.subjects.iter().map(|pattern| SubjectGlob(pattern.to_string())).collect()
}

/// A pattern without a context covers only the default one, which is a surprise unless the user has chosen that.
pub(crate) async fn note_missed_by_rule(
    client: &RegistryClient,
    resolver: &SubjectResolver<'_>,
    rule: &ContentRule<'_>,
) {
    if resolver.chosen().is_some() || !rule.active {
        return;
    }
    let globs = globs_of(rule);
    for SubjectGlob(pattern) in globs.iter().filter(|glob| glob.qualified().is_none()) {
        let everywhere = format!(":*:{pattern}");
        let mut missed = matching(client, &everywhere).await;
        // `note_if_unmatched` has spoken about a pattern that matches nothing here.
        let has_match = missed.iter().any(|name| Subject::parse(name).context().is_default());
        missed.retain(|name| !globs.iter().any(|glob| glob.matches(&Subject::parse(name))));
        if has_match && !missed.is_empty() {
            let contexts: BTreeSet<_> =
                missed.iter().map(|name| Subject::parse(name).context().as_str().to_owned()).collect();
            note(&format!(
                "{pattern} leaves out the contexts {}, with {}; the pattern {} covers all",
                name_some(&Vec::from_iter(contexts)),
                name_some(&missed),
                shell_word(&everywhere)
            ));
        }
    }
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
