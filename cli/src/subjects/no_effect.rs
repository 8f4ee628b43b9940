//! Prints warnings if a command has succeeded without doing what was probably meant, as after a mistyped subject.
//!
//! Each warning takes a further look at the registry. If that fails, as without a permission, nothing is said: the
//! command itself has done what it was told.

use super::SubjectArgument;
use super::names::parse_version;
use super::patterns::{list_subjects, suggest_pattern};
use crate::arguments::spelling::nearest;
use crate::failure::{Exit, Failure};
use crate::output::note;
use crate::terminal::Terminal;
use http::StatusCode;
use registrar_client::calls::Setting;
use registrar_client::coverage::PatternPlace;
use registrar_client::{RegistryClient, Reporter, Transport, calls};
use registrar_explain::REGISTRY_FLAGS;
use registrar_model::ContextName;
use registrar_model::{Subject, SubjectGlob};
use registrar_schema_files::registered::is_denied_or_missing;
use registrar_text::{Command, name_some, shell_word};

/// How thoroughly to search for the subject that a user may have meant by a mistyped name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Search {
    /// Look only for the usual mistakes in a subject's name: a missing `-value` or a stray `@VERSION`. That needs no
    /// list of subjects.
    UsualMistakes,
    /// Look for a missing `-value` or a stray `@VERSION`, for a soft-deleted subject, and for a subject whose name
    /// differs in one letter or that lies in another context.
    TypingErrors,
    /// Look for all that `TypingErrors` finds, and then for any subject with a similar name.
    Thorough,
}

/// Returns a command to print as advice, with the flags by which the user has named the registry.
pub(crate) fn command(name: &'static str, words: &[&str]) -> Command {
    Command::new(name, words).flags(Terminal::Normal.given_flags(&REGISTRY_FLAGS))
}

/// Returns whether a subject has live versions, or `None` if the registry does not tell.
pub(super) async fn has_versions(client: &RegistryClient, subject: &str) -> Option<bool> {
    match client.call(calls::versions(subject)).await {
        Ok(versions) => Some(!versions.is_empty()),
        Err(error) => error.is_not_found().then_some(false),
    }
}

async fn is_soft_deleted(client: &RegistryClient, subject: &str) -> bool {
    let all = client.call(calls::versions(subject).flag("deleted", true)).await;
    all.is_ok_and(|all| !all.is_empty()) && has_versions(client, subject).await == Some(false)
}

/// Returns the subjects that match a pattern with `*`. It searches only the first page of the registry's list for the
/// pattern's prefix, and returns none if that request fails.
pub(super) async fn matching(client: &RegistryClient, pattern: &str) -> Vec<String> {
    let glob = SubjectGlob(pattern.to_owned());
    let start = glob.qualified().map_or(pattern, |(_, name)| name).split('*').next().unwrap_or_default();
    let mut names =
        client.call(calls::subjects().with("subjectPrefix", format!(":*:{start}"))).await.unwrap_or_default();
    names.retain(|name| glob.matches(&Subject::parse(name)));
    names
}

/// Returns a hint at the subject that the user may have meant, such as "did you mean orders-value?".
pub(super) async fn suggestion(client: &RegistryClient, subject: &str, search: Search) -> Option<String> {
    if subject.contains('*') {
        // The command may be one that also takes soft-deleted subjects, such as `get --deleted`.
        let has_live_match = !matching(client, subject).await.is_empty();
        return Some(advice_for_pattern(subject, if has_live_match { &[] } else { &["--deleted"] }));
    }

    let guess = match parse_version(subject) {
        Ok((name, _)) if name.0 != subject => Some(name.0),
        _ if subject.ends_with("-value") || subject.ends_with("-key") => None,
        _ => Some(format!("{subject}-value")),
    };
    let meant = match guess {
        Some(guess) if has_versions(client, &guess).await == Some(true) => guess,
        _ if search == Search::UsualMistakes => return None,
        _ if is_soft_deleted(client, subject).await => {
            return Some(format!("it is soft-deleted, and `{}` brings it back", command("undelete", &[subject])));
        }
        _ => find_similar(client, subject, search).await?,
    };
    Some(format!("did you mean {meant}?"))
}

/// Returns the advice for a pattern that was given in place of a subject. `flags` make `subjects` list those that the
/// command can take.
pub(crate) fn advice_for_pattern(pattern: &str, flags: &[&str]) -> String {
    let list = command("subjects", &[]).flag("--subject", pattern).flags(flags.iter().copied());
    format!("a * is no pattern here, so repeat the command for each subject that `{list}` prints")
}

/// Fails if the name that a command is to change has a `*`, and no subject is called that.
pub(crate) async fn refuse_pattern(client: &RegistryClient, name: &str) -> Result<(), Failure> {
    if !name.contains('*')
        || client.call(calls::versions(name).flag("deleted", true)).await.is_ok_and(|all| !all.is_empty())
    {
        return Ok(());
    }
    Err(Exit::NotFound.because(format!(
        "nothing is changed: no subject is called {name}, and a * is no pattern here; to select the subjects that match, write --subject {}",
        shell_word(name)
    )))
}

async fn find_similar(client: &RegistryClient, subject: &str, search: Search) -> Option<String> {
    // One page is enough for a hint.
    let names = client.call(calls::subjects()).await.ok()?;
    let given = Subject::parse(subject);
    if names.iter().any(|name| Subject::parse(name) == given) {
        return None;
    }

    let is_mistyped = |name: &&String| {
        let other = Subject::parse(name);
        let distance = strsim::osa_distance(&other.name().to_lowercase(), &given.name().to_lowercase());
        if other.context() == given.context() { distance <= 1 } else { distance == 0 && given.context().is_default() }
    };
    let mut similar = names.iter().find(is_mistyped);
    if similar.is_none() && search == Search::Thorough {
        similar = nearest(subject, &names);
    }
    similar.cloned()
}

/// Warns that a subject does not exist, but only if another one was probably meant, since a new subject is no mistake.
pub(crate) async fn note_if_mistaken(client: &RegistryClient, subject: &str, consequence: &str) {
    if has_versions(client, subject).await == Some(false)
        && let Some(hint) = suggestion(client, subject, Search::TypingErrors).await
    {
        note(&format!("{subject} does not exist, so {consequence}; {hint}"));
    }
}

/// Fails if `subject` is missing. A check would compare the schema with nothing, and pass.
pub(crate) async fn refuse_missing(client: &RegistryClient, subject: &str) -> Result<(), Failure> {
    if has_versions(client, subject).await != Some(false) || is_soft_deleted(client, subject).await {
        return Ok(());
    }
    let hint = hint_at_scope(client, subject).await.map(|hint| format!(" ({hint})")).unwrap_or_default();
    Err(Exit::NotFound
        .because(format!("{subject} does not exist{hint}; to check its first version, give --new-subject")))
}

/// Fails if the registry lists its contexts, and `context` is not among them.
pub(crate) async fn refuse_unknown_context(client: &RegistryClient, context: &ContextName) -> Result<(), Failure> {
    if context.is_default() || context.is_global() {
        return Ok(());
    }
    let name = context.as_str();
    let contexts = match client.call(calls::contexts()).await {
        Err(why) if is_denied_or_missing(&why) => return Ok(()),
        listed => listed?,
    };
    if contexts.iter().any(|known| known == name) {
        return Ok(());
    }
    // The list leaves out the contexts in which the caller may read nothing.
    let settings = client.respond(&calls::setting(Setting::Config, context.qualified())).await?;
    if settings.status() == StatusCode::FORBIDDEN {
        return Ok(());
    }

    let hint = nearest(name, &contexts).map(|near| format!(" (did you mean :{near}:?)")).unwrap_or_default();
    let create = command("contexts create", &[name]);
    Err(Exit::NotFound
        .because(format!("there is no context :{name}:{hint}; if it is to be a new one, first run: {create}")))
}

/// Fails if a freeze of `scope` would reach nothing, because its name is probably mistyped. A subject that is named with its
/// context may be missing.
pub(crate) async fn refuse_freeze_of_nothing(
    client: &RegistryClient,
    scope: &Subject,
    given: Option<&SubjectArgument>,
) -> Result<(), Failure> {
    refuse_unknown_context(client, scope.context()).await?;
    let name = scope.to_string();
    if scope.is_context()
        || given.is_some_and(SubjectArgument::is_qualified)
        || has_versions(client, &name).await != Some(false)
    {
        return Ok(());
    }

    let hint = hint_at_scope(client, &name).await.map(|hint| format!(" ({hint})")).unwrap_or_default();
    Err(Exit::NotFound.because(format!(
        "no subject is called {name}{hint}, so nothing is frozen; to keep one of that name from being created, write :{}:{}",
        scope.context().as_str(),
        scope.name()
    )))
}

/// Returns a hint at the context or subject that the name of a missing `subject` may mean.
async fn hint_at_scope(client: &RegistryClient, subject: &str) -> Option<String> {
    let context = format!(".{}", subject.trim_matches(['.', ':']));
    if client.call(calls::contexts()).await.is_ok_and(|contexts| contexts.contains(&context)) {
        return Some(format!("did you mean the context :{context}:?"));
    }
    suggestion(client, subject, Search::Thorough).await
}

/// Warns if a mode or configuration was probably meant for another subject or context than `scope`. The signs are a
/// subject that does not exist, the default context although there are others, or an empty context whose name resembles
/// another.
pub(crate) async fn note_reach_of_setting(client: &RegistryClient, scope: &str) {
    let parsed = Subject::parse(scope);
    if !parsed.is_context() {
        return note_if_subject_is_missing(client, scope).await;
    }

    let mut contexts = client.call(calls::contexts()).await.unwrap_or_default();
    contexts.retain(|context| context != "." && context != ".__GLOBAL");
    if scope.is_empty() && !contexts.is_empty() {
        note(&format!(
            "this is the default context, and leaves out {}; name one as :{}:, or all as :.__GLOBAL:",
            name_some(&contexts),
            contexts[0]
        ));
    } else if !parsed.context().is_default() && !parsed.context().is_global() {
        contexts.retain(|context| context != parsed.context().as_str());
        if let Some(similar_context) = nearest(parsed.context().as_str(), &contexts)
            && matching(client, &format!("{scope}*")).await.is_empty()
        {
            note(&format!("the context {scope} has no subjects; did you mean :{similar_context}:?"));
        }
    }
}

/// Warns that a mode or configuration applies to nothing if its subject has no versions, and suggests what may have
/// been meant. In a registry without any subjects, it warns only if it has a suggestion.
async fn note_if_subject_is_missing(client: &RegistryClient, subject: &str) {
    if has_versions(client, subject).await != Some(false) {
        return;
    }

    if subject.contains('*') {
        let list = command("subjects", &[]).flag("--subject", subject).flags(["--details"]);
        return note(&format!(
            "no subject is called {subject}, and a * is no pattern here; to change the subjects that match, write --subject {}, and to see their settings, run `{list}`",
            shell_word(subject)
        ));
    }

    let hint = hint_at_scope(client, subject).await;

    // It is no mistake to configure a new registry before its first schema.
    if hint.is_none() && client.call(calls::subjects().with("limit", 1)).await.is_ok_and(|names| names.is_empty()) {
        return;
    }
    let hint = hint.map(|hint| format!("; {hint}")).unwrap_or_default();
    note(&format!("no subject is called {subject}, so this applies to nothing until one is{hint}"));
}

/// Prints a hint if a pattern matches no subject, although a similar pattern would.
pub(crate) async fn note_if_unmatched(client: &RegistryClient, pattern: &str) {
    let Ok(subjects) = list_subjects(client, PatternPlace::Rule).await else { return };
    if PatternPlace::Rule.matching(pattern, &subjects).is_empty()
        && let Some(hint) = suggest_pattern(PatternPlace::Rule, pattern, &subjects)
    {
        note(&format!("{pattern} matches no subject; {hint}"));
    }
}

/// Warns if a registration has added nothing, because its schema is already a version older than the latest.
pub(crate) async fn note_if_older(client: &RegistryClient, subject: &str, version: u32) {
    let Ok(latest) = client.call_uncounted(calls::version(subject, "latest")).await else { return };
    if version < latest.version {
        let delete = command("delete", &[subject]).flag("--version", &latest.version.to_string());
        note(&format!(
            "nothing is added: this schema is version {version} already, and version {} stays the latest; to take that one back, run: {delete}",
            latest.version
        ));
    }
}

/// Warns if a registration has created a new subject, although an existing one was probably meant.
pub(crate) async fn note_if_stray(client: &RegistryClient, subject: &str) {
    if let Some(hint) = suggestion(client, subject, Search::UsualMistakes).await {
        note(&format!("this is the first version of {subject}; {hint}"));
    }
}
