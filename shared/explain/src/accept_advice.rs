//! Formats the advice to add an `accept` entry, which approves an intended breaking change, to `registrar.toml`. The
//! entry is printed in the syntax that the user's file already has, so that it can be pasted.

use crate::judge::Approvals;
use serde_json::json;

/// A suggested entry for the list `accept` in `registrar.toml`, which approves an intended change that a check would
/// refuse. The user still has to supply the reason.
#[derive(Clone, Debug)]
pub struct AcceptEntry {
    /// The path of the changed schema file, relative to the folder of `registrar.toml`.
    pub file: String,
    /// The entry's key `change`, which names what it approves: the ids of the reported problems, or digests of the
    /// whole change. Several are joined by `_`.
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

    /// Returns the one id by which the flag `--accept` approves all that `entries` would.
    pub(crate) fn id_of(entries: &[Self]) -> String {
        Approvals::id_of(entries.iter().flat_map(|entry| entry.change.split('_')))
    }

    pub(crate) fn join(entries: &[Self]) -> String {
        entries.iter().map(|entry| entry.with_reason("")).collect::<Vec<_>>().join(", ")
    }
}

/// The TOML syntax in which a `registrar.toml` writes its `accept` entries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum AcceptForm {
    /// There is no `registrar.toml`, so only the flag `--accept` can approve a change.
    #[default]
    NoProject,
    /// `registrar.toml` has no key `accept` yet.
    Absent,
    /// The entries are in one list, as in `accept = [...]`.
    List,
    /// Each entry is an `[[accept]]` table.
    Tables,
}

impl AcceptForm {
    /// Returns the sentence that offers to approve a change: with the flag `--accept`, or in a project with `entries`.
    pub fn offer(self, entries: &[AcceptEntry]) -> String {
        let flag = format!("If this is intended, give --accept {}", AcceptEntry::id_of(entries));
        if self == Self::NoProject { flag } else { format!("{flag} or {}", self.instruction(entries)) }
    }

    /// Returns the advice to add `entries` to `accept` in `registrar.toml`. It ends with the entries, in a form that can
    /// be pasted into that file.
    pub fn instruction(self, entries: &[AcceptEntry]) -> String {
        let to_paste = match self {
            Self::NoProject | Self::List => format!(": {}", AcceptEntry::join(entries)),
            Self::Absent => format!("; put this at its top: accept = [{}]", AcceptEntry::join(entries)),
            Self::Tables => {
                let table = |entry: &AcceptEntry| format!("\n[[accept]]\n{}", entry.keys("").join("\n"));
                format!("; put this at its end:{}", entries.iter().map(table).collect::<String>())
            }
        };
        format!("add to `accept` in registrar.toml, with your reason{to_paste}")
    }
}
