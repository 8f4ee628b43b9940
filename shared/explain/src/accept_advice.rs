//! How an `accept` entry is offered, so that it can be pasted into the `registrar.toml` at hand.

use serde_json::json;

/// A suggested `accept` entry for `registrar.toml`. The user still has to supply the reason.
#[derive(Clone, Debug)]
pub struct AcceptEntry {
    /// The path of the changed schema file, relative to the folder of `registrar.toml`.
    pub file: String,
    /// What the entry approves: the ids of findings joined by `_`, or a digest of the whole change.
    pub change: String,
}

impl AcceptEntry {
    fn keys(&self, reason: &str) -> [String; 3] {
        [("file", &*self.file), ("change", &*self.change), ("reason", reason)]
            .map(|(key, value)| format!("{key} = {}", json!(value)))
    }

    /// Returns the entry with this reason as an inline TOML table, for the list `accept`.
    pub fn with_reason(&self, reason: &str) -> String {
        format!("{{{}}}", self.keys(reason).join(", "))
    }

    pub(crate) fn join(entries: &[Self]) -> String {
        entries.iter().map(|entry| entry.with_reason("")).collect::<Vec<_>>().join(", ")
    }
}

/// The TOML syntax in which a `registrar.toml` writes its `accept` entries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum AcceptForm {
    /// The file has no key `accept` yet.
    #[default]
    Absent,
    /// The entries are in one list, as in `accept = [...]`.
    List,
    /// Each entry is an `[[accept]]` table.
    Tables,
}

impl AcceptForm {
    /// Returns the clause that tells the user to add `entries` to `registrar.toml`. If that file has no list `accept`,
    /// further lines follow that can be pasted into it.
    ///
    /// Scripts take the end of the first line, or all that begins with `{file`. So the further lines have spaces inside
    /// their braces.
    pub fn instruction(self, entries: &[AcceptEntry]) -> String {
        let each =
            |spell: fn([String; 3]) -> String| entries.iter().map(|entry| spell(entry.keys(""))).collect::<Vec<_>>();
        let to_paste = match self {
            Self::List => String::new(),
            Self::Absent => {
                let items = each(|keys| format!("{{ {} }}", keys.join(", ")));
                format!(
                    "\nregistrar.toml has no such list yet, so put this at its top: accept = [{}]",
                    items.join(", ")
                )
            }
            Self::Tables => {
                let tables = each(|keys| format!("[[accept]]\n{}", keys.join("\n")));
                format!("\nregistrar.toml writes entries as tables, so put this at its end:\n{}", tables.join("\n"))
            }
        };
        format!("add to `accept` in registrar.toml, with your reason: {}{to_paste}", AcceptEntry::join(entries))
    }
}
