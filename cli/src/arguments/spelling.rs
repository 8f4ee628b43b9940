//! Rewrites alternative spellings of flags, such as `--json`, and suggests the nearest name for a mistyped word.

use crate::output::Output;
use clap::ValueEnum;
use clap::error::{ContextKind, ContextValue};
use registrar_formats::search::SearchTerms;
use std::ffi::OsString;

/// The flags that may stand before the command's name. Each takes a value.
const EARLY_FLAGS: [&str; 4] = ["--url", "--profile", "--output", "-o"];

/// Rewrites a command line for clap: `--json` becomes `--output=json`, the command's name moves in front of flags such
/// as `--url`, and search terms are kept from being read as flags.
pub(crate) fn canonical(arguments: impl IntoIterator<Item = OsString>) -> Vec<OsString> {
    let mut words: Vec<_> = arguments.into_iter().collect();
    for word in words.iter_mut().take_while(|word| *word != "--").filter(|word| *word == "--json") {
        *word = "--output=json".into();
    }
    let mut command = 1;
    while let Some(word) = words.get(command).and_then(|word| word.to_str()) {
        match EARLY_FLAGS.iter().find_map(|flag| word.strip_prefix(flag)) {
            Some("") => command += 2,
            Some(_) => command += 1,
            None => {
                words[1..=command].rotate_right(1);
                break;
            }
        }
    }
    mark_search_terms(&mut words);
    words
}

/// Rewrites the search terms that clap would misread. A negated term of `search`, such as `-owner:*`, gets a space
/// before it, which the search ignores. The terms that follow the value of `--where` become values of that flag too.
fn mark_search_terms(words: &mut [OsString]) {
    let is_search = words.get(1).is_some_and(|command| command == "search");
    let mut previous = String::new();
    for word in words.iter_mut().skip(2).take_while(|word| *word != "--") {
        let text = word.to_string_lossy().into_owned();
        if previous == "--where" || (previous.starts_with("--where=") && SearchTerms::is_syntax(&text)) {
            if previous != "--where" {
                *word = format!("--where={text}").into();
            }
            "--where=".clone_into(&mut previous);
            continue;
        }

        if is_search && previous != "--prefix" && is_negated_term(&text) {
            *word = format!(" {text}").into();
        }
        previous = text;
    }
}

/// Whether an argument of `search` begins with one minus, and is none of that command's short flags.
fn is_negated_term(word: &str) -> bool {
    let is_output_flag = word
        .strip_prefix("-o")
        .is_some_and(|value| value.is_empty() || value.starts_with('=') || Output::from_str(value, false).is_ok());
    word.starts_with('-') && !word.starts_with("--") && word != "-h" && !is_output_flag
}

/// Returns the name that is most like a word, if one is close.
pub(crate) fn nearest<'a>(word: &str, names: &'a [String]) -> Option<&'a String> {
    let word = word.to_lowercase();
    let rated = names.iter().map(|name| (strsim::jaro_winkler(&word, &name.to_lowercase()), name));
    rated.filter(|(likeness, _)| *likeness > 0.88).max_by(|one, other| one.0.total_cmp(&other.0)).map(|(_, name)| name)
}

/// Adds the nearest valid value to clap's error about an invalid one, ignoring case. Clap's own suggestion is
/// case-sensitive, although compatibility levels are not.
pub(super) fn with_suggestion(mut error: clap::Error) -> clap::Error {
    if let Some(ContextValue::String(word)) = error.get(ContextKind::InvalidValue)
        && let Some(ContextValue::Strings(names)) = error.get(ContextKind::ValidValue)
        && let Some(name) = nearest(word, names).cloned()
    {
        error.insert(ContextKind::SuggestedValue, ContextValue::String(name));
    }
    error
}
