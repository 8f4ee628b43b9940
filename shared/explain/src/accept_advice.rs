//! How an `accept` entry is offered, so that it can be pasted into the `registrar.toml` at hand.

use serde_json::json;

/// An entry that lacks only its reason.
#[derive(Clone, Debug)]
pub struct AcceptEntry {
    /// The path from the folder of `registrar.toml`.
    pub file: String,
    /// The ids or the digest.
    pub change: String,
}

impl AcceptEntry {
    fn keys(&self, reason: &str) -> [String; 3] {
        [("file", &*self.file), ("change", &*self.change), ("reason", reason)]
            .map(|(key, value)| format!("{key} = {}", json!(value)))
    }

    /// Returns it as an item of a list.
    pub fn with_reason(&self, reason: &str) -> String {
        format!("{{{}}}", self.keys(reason).join(", "))
    }

    pub(crate) fn join(entries: &[Self]) -> String {
        entries.iter().map(|entry| entry.with_reason("")).collect::<Vec<_>>().join(", ")
    }
}

/// How a `registrar.toml` writes its entries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum AcceptForm {
    /// It has no `accept` yet.
    #[default]
    Absent,
    /// As `accept = [...]`.
    List,
    /// As `[[accept]]` tables.
    Tables,
}

impl AcceptForm {
    /// Returns the clause that offers entries, and for a file without a list, further lines that can be pasted into it.
    ///
    /// Scripts take the end of the first line, or all that begins with `{file`. So those lines spell the braces with
    /// blanks.
    pub fn instruction(self, entries: &[AcceptEntry]) -> String {
        let each =
            |spell: fn([String; 3]) -> String| entries.iter().map(|entry| spell(entry.keys(""))).collect::<Vec<_>>();
        let to_paste = match self {
            Self::List => String::new(),
            Self::Absent => {
                let items = each(|keys| format!("{{ {} }}", keys.join(", ")));
                format!("\nThe file has no such list yet, so put this at its top: accept = [{}]", items.join(", "))
            }
            Self::Tables => {
                let tables = each(|keys| format!("[[accept]]\n{}", keys.join("\n")));
                format!("\nThe file writes entries as tables, so put this at its end:\n{}", tables.join("\n"))
            }
        };
        format!("add to `accept` in registrar.toml, with your reason: {}{to_paste}", AcceptEntry::join(entries))
    }
}
