//! Suggests a valid command line for an invalid one that a user has guessed from other commands or tools. A valid line
//! never changes its meaning.

use registrar_model::{Level, Mode};

/// Hints for command lines that people guess but that do not exist: the words to look for, and the advice to print.
const HINTS: [(&[&str], &str); 11] = [
    (&["rollback"], ROLL_BACK),
    (&["revert"], ROLL_BACK),
    (&["promote"], "to promote schemas, run: registrar push --env production, or push with that registry's --url"),
    (&["list"], "to list the subjects, run: registrar subjects"),
    (&["history"], "to see the history of a subject, run: registrar versions SUBJECT, or registrar audit SUBJECT"),
    (&["deprecate"], "to deprecate a version, run: registrar state SUBJECT@VERSION --set deprecated"),
    (&["keys", "--subject"], "a role names its subjects, as in: --role 'developer=orders-*'"),
    (&["subjects", "--unused"], "to list what nobody uses, run: registrar unused --days 30"),
    (&["register", "--allow-loss"], "to let one intended loss pass, give --force"),
    (&["push", "--subject"], "to give one file a subject, run: registrar register SUBJECT FILE"),
    (&["push", "--force"], "push forces a change if registrar.toml has the `accept` entry that its refusal prints"),
];
const CONTEXT: &str = "a context is part of the name, as in :.staging:orders-value, or comes from --env NAME";
const ROLL_BACK: &str = "to take the latest version back, run: registrar delete SUBJECT --version latest";

/// A command line, as the words that follow the program's name.
type Line = Vec<String>;

pub(super) fn hint(line: &[String], cause: &str) -> Option<&'static str> {
    let fits = |words: &[&str]| {
        line.first().is_some_and(|command| command == words[0])
            && words.iter().all(|word| line.iter().any(|given| split_flag(given)[0] == *word))
    };
    let hint = HINTS.iter().find(|(words, _)| fits(words)).map(|(_, hint)| *hint);
    hint.or_else(|| cause.contains("unexpected argument '--context'").then_some(CONTEXT))
}

/// Returns other ways to write an invalid command line, the likeliest first.
pub(super) fn alternatives(line: &[String]) -> Vec<Line> {
    let line: Line = line.iter().flat_map(|word| split_flag(word)).map(str::to_owned).collect();
    let words: Vec<_> = line.iter().map(String::as_str).collect();
    let is_version = |word: &str| word == "latest" || word.parse::<u32>().is_ok();

    let guess_for_command = match words[..] {
        ["config" | "mode", ..] => Some(rewrite_setting_command(line.clone())),
        ["diff", subject, old, new, ..] if is_version(old) && is_version(new) => {
            Some(splice_words(&line, 1, 3, &[&format!("{subject}@{old}"), &format!("{subject}@{new}")]))
        }
        ["get" | "state" | "delete" | "undelete" | "referrers", _, version, ..] if is_version(version) => {
            Some(insert_word(&line, 2, "--version"))
        }
        ["audit" | "watch", subject, ..] if !subject.starts_with('-') => Some(insert_word(&line, 1, "--subject")),
        ["subjects", pattern, ..] if pattern.contains('*') => Some(insert_word(&line, 1, "--subject")),
        ["rules", "set", ..] => value_of(&line, "--preset").map(|(_, preset)| insert_word(&line, 2, preset)),
        ["search", ..] => with_search_term(&line),
        _ => None,
    };

    let mut guesses = Vec::from_iter(guess_for_command);
    guesses.extend(with_positional_subject(&line));
    if let ["export" | "import" | "apply" | "rules" | "watch", ..] = words[..]
        && let Some((at, prefix)) = value_of(&line, "--prefix")
    {
        guesses.push(splice_words(&line, at, 2, &["--subject", &format!("{prefix}*")]));
    }
    guesses
}

fn split_flag(word: &str) -> Vec<&str> {
    match word.split_once('=') {
        Some((flag, value)) if flag.starts_with("--") && !value.starts_with('-') => vec![flag, value],
        _ => vec![word],
    }
}

fn position(line: &[String], word: &str) -> Option<usize> {
    line.iter().position(|other| other == word)
}

/// Finds `flag` in a command line, and returns its index and the word after it. Returns `None` if the flag is missing,
/// or if no word follows it, or one that begins with `-`.
fn value_of<'a>(line: &'a [String], flag: &str) -> Option<(usize, &'a str)> {
    let at = position(line, flag)?;
    Some((at, line.get(at + 1).filter(|value| !value.starts_with('-'))?))
}

/// Returns a copy of the line in which `words` replace `count` words from the position `at`.
fn splice_words(line: &[String], at: usize, count: usize, words: &[&str]) -> Line {
    let mut line = line.to_vec();
    line.splice(at..at + count, words.iter().map(|&word| word.to_owned()));
    line
}

fn insert_word(line: &[String], at: usize, word: &str) -> Line {
    splice_words(line, at, 0, &[word])
}

/// Turns a flag such as `--field email` into the search term `field:email`.
fn with_search_term(line: &[String]) -> Option<Line> {
    for term in ["field", "record", "doc", "tag", "owner", "subject"] {
        if let Some((at, value)) = value_of(line, &format!("--{term}")) {
            return Some(splice_words(line, at, 2, &[&format!("{term}:{value}")]));
        }
    }
    None
}

/// Rewrites `--subject S` as a positional argument, so that `get --subject S` becomes `get S`. Returns `None` if the
/// line has no such flag, or if its command is not known to take the subject as its first argument.
fn with_positional_subject(line: &[String]) -> Option<Line> {
    let (at, subject) = value_of(line, "--subject")?;
    let place = match line[0].as_str() {
        "register" | "lookup" | "validate" | "get" | "versions" | "summary" | "locate" | "referrers" | "why"
        | "usage" | "pull" | "tag" | "state" | "delete" | "undelete" | "config" | "mode" => 1,
        "drafts" if at > 1 => 2,
        _ => return None,
    };
    Some(splice_words(&splice_words(line, at, 2, &[]), place, 0, &[subject]))
}

/// Rewrites guessed forms of `config` and `mode` into the real syntax. It knows `config set S --level FULL`,
/// `config S FULL` and `mode S --set mode=READONLY`.
fn rewrite_setting_command(mut line: Line) -> Line {
    let is_config = line[0] == "config";
    let verb = line.get(1).is_some_and(|word| matches!(word.as_str(), "set" | "get")).then(|| line.remove(1));
    if let Some((at, value)) = value_of(&line, "--set")
        && let Some(mode) = value.strip_prefix("mode=")
    {
        line = splice_words(&line, at + 1, 1, &[mode]);
    }

    let last = line.iter().take_while(|word| !word.starts_with('-')).count() - 1;
    let value = line[last].to_uppercase();
    let is_value = if is_config { Level::parse(&value).is_some() } else { Mode::parse(&value).is_some() };
    let is_set_by_flag =
        ["--set", "--level", "--compatibility", "--mode"].iter().any(|flag| position(&line, flag).is_some());
    if is_value && !is_set_by_flag && verb.as_deref() != Some("get") {
        line.insert(last, "--set".to_owned());
    }
    with_positional_subject(&line).unwrap_or(line)
}
