//! Prints a warning that applies to many subjects or files once, with their number and a few names.

use registrar_client::Reporter;
use registrar_text::name_some;
use std::cell::RefCell;
use std::collections::BTreeMap;

/// Collects warnings until it is known how many subjects or files each applies to.
#[derive(Default)]
pub(crate) struct GroupedWarnings(RefCell<BTreeMap<GroupKey, BTreeMap<String, String>>>);

/// The plural noun of a group, such as `subjects`, and the rest of the sentence that follows their names.
type GroupKey = (&'static str, String);

impl GroupedWarnings {
    /// Adds a warning about the subject or file `name`. It is printed as `alone` if no other warning has the same
    /// `nouns` and `of_many`, which is the sentence about several without its beginning, such as "have the level NONE".
    pub(crate) fn add(&self, name: &str, alone: String, nouns: &'static str, of_many: impl Into<String>) {
        self.0.borrow_mut().entry((nouns, of_many.into())).or_default().insert(name.to_owned(), alone);
    }

    /// Prints one line for each group of warnings, and forgets them.
    pub(crate) fn print(&self, reporter: &dyn Reporter) {
        for ((nouns, of_many), members) in self.0.take() {
            let (names, sentences): (Vec<_>, Vec<_>) = members.into_iter().unzip();
            match &sentences[..] {
                [alone] => reporter.warn(alone),
                _ => reporter.warn(&format!("{} {of_many}", count_and_name(&names, nouns, reporter))),
            }
        }
    }
}

/// Returns the only name, or else a phrase such as `12 subjects (a, b, c, d, e and 7 more; --verbose lists all)`.
pub(crate) fn count_and_name(names: &[impl AsRef<str>], nouns: &str, reporter: &dyn Reporter) -> String {
    let all = names.iter().map(AsRef::as_ref).collect::<Vec<_>>().join(", ");
    let some = name_some(names);
    match names.len() {
        1 => all,
        count if some == all || reporter.is_verbose() => format!("{count} {nouns} ({all})"),
        count => format!("{count} {nouns} ({some}; --verbose lists all)"),
    }
}
