//! Rewrites alternative spellings of flags, such as `--json`, and suggests the nearest name for a mistyped word.

use clap::error::{ContextKind, ContextValue};
use std::ffi::OsString;

/// The flags that may stand before the command's name. Each takes a value.
const EARLY_FLAGS: [&str; 4] = ["--url", "--profile", "--output", "-o"];

/// Rewrites a command line for clap: `--json` becomes `--output=json`, and the command's name moves in front of flags
/// such as `--url`.
pub(super) fn canonical(arguments: impl IntoIterator<Item = OsString>) -> Vec<OsString> {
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
    words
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
