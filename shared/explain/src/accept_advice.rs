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
    /// Returns the clause that says where entries go. Scripts look for the braces, so each form has them.
    pub fn instruction(self, entries: &[AcceptEntry]) -> String {
        let items = AcceptEntry::join(entries);
        match self {
            Self::Absent => format!("add at the top of registrar.toml, with your reason: accept = [{items}]"),
            Self::List => format!("add to `accept` in registrar.toml, with your reason: {items}"),
            Self::Tables => {
                let tables: Vec<_> =
                    entries.iter().map(|entry| format!("[[accept]]\n{}", entry.keys("").join("\n"))).collect();
                format!(
                    "add {items} at the end of registrar.toml in this form, with your reason:\n{}",
                    tables.join("\n")
                )
            }
        }
    }
}
