//! Templates of messages about differences.

/// The template with the names of the new and the old schema for `NEW` and `OLD`, and the quoted path for `PATH`.
///
/// Words are divided by blanks. Only a whole word is a placeholder: a path that holds one stays as it is, and so would
/// `PATH,` in a template.
pub(crate) fn fill(template: &str, path: &str, new: &str, old: &str) -> String {
    let words = template.split(' ').map(|word| match word {
        "NEW" => new.to_owned(),
        "OLD" => old.to_owned(),
        "PATH" => format!("'{path}'"),
        _ => word.to_owned(),
    });
    words.collect::<Vec<_>>().join(" ")
}
