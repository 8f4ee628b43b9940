//! Splits names and documentation into words for the search.

/// Converts a text to lower case one character at a time. Unlike with `str::to_lowercase`, a character's result does
/// not depend on its neighbours, so a prefix of the text stays a prefix.
pub(super) fn folded(text: &str) -> String {
    text.chars().flat_map(char::to_lowercase).collect()
}

/// Splits a text at each character that is neither a letter nor a digit, so that `trace_id` gives `trace` and `id`.
pub(super) fn runs(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|run| !run.is_empty())
}

/// Returns the words of a text: each run of letters and digits, followed by its parts if it is in camel case.
pub(super) fn words(text: &str) -> impl Iterator<Item = &str> {
    runs(text).flat_map(|run| {
        // Most words of documentation have no capital letter after their first.
        let may_have_parts = run.bytes().skip(1).any(|byte| !byte.is_ascii_lowercase());
        let parts = parts(if may_have_parts { run } else { "" });
        std::iter::once(run).chain(parts.filter(move |part| part.len() < run.len()))
    })
}

/// Splits a word in camel case into its parts, such as `order` and `Id` for `orderId`.
pub(super) fn parts(mut rest: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        let mut letters = rest.char_indices().peekable();
        let (_, mut before) = letters.next()?;
        let mut end = rest.len();
        while let Some((at, letter)) = letters.next() {
            let begins_word = !before.is_uppercase() || letters.peek().is_some_and(|(_, next)| next.is_lowercase());
            if letter.is_uppercase() && begins_word {
                end = at;
                break;
            }
            before = letter;
        }
        let part;
        (part, rest) = rest.split_at(end);
        Some(part)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_have_their_parts_as_words() {
        for (text, expected) in [
            ("customer_email", "customer email"),
            ("homeURLPath", "homeURLPath home URL Path"),
            ("PII", "PII"),
            ("Größe, in m2.", "Größe in m2"),
            ("--", ""),
        ] {
            assert_eq!(words(text).collect::<Vec<_>>().join(" "), expected);
        }
    }
}
