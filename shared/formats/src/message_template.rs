//! Fills in the templates of the messages about differences between two schemas.

/// Fills in the template of a message: `NEW` becomes `new`, `OLD` becomes `old`, and `PATH` becomes `path` in quotes.
///
/// Only a whole word between spaces is a placeholder, so `PATH,` is none. The inserted texts are not searched again.
pub(crate) fn fill(template: &str, path: &str, new: &str, old: &str) -> String {
    let words = template.split(' ').map(|word| match word {
        "NEW" => new.to_owned(),
        "OLD" => old.to_owned(),
        "PATH" => format!("'{path}'"),
        _ => word.to_owned(),
    });
    words.collect::<Vec<_>>().join(" ")
}
