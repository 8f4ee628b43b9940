//! Finds the user groups that role grants and policies refer to. The web UI session of a user with many groups stores
//! only these, to fit in a cookie.
//!
//! Such a session ends when the used groups change. Otherwise a new `forbid` could miss a group that was left out.

use registrar_model::NamePattern;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use xxhash_rust::xxh3::xxh3_64;

/// The groups from identity providers' tokens that grants and custom policies refer to. All names are without the
/// prefix `jwt:`.
pub(super) struct UsedGroups {
    /// The groups that a grant or a custom policy refers to by their exact names, rather than by a prefix. They are
    /// sorted.
    names: Vec<String>,
    prefixes: BTreeSet<String>,
    fingerprint: u64,
}

/// A person's groups as a web UI session stores them: only those that a grant or a custom policy refers to.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq, Serialize)]
pub(super) struct Memberships {
    fingerprint: u64,
    /// Those of the person's groups that the access policy names exactly, as indexes into `UsedGroups::names`.
    positions: Vec<usize>,
    /// For each group prefix that a grant uses, the first of the person's groups that starts with it, if any does.
    by_prefix: BTreeSet<String>,
}

impl UsedGroups {
    pub(super) fn new(patterns: impl Iterator<Item = NamePattern>) -> Self {
        const OF_ISSUERS: &str = "jwt:";
        let mut names = BTreeSet::new();
        let mut prefixes = BTreeSet::new();
        for pattern in patterns.filter_map(|pattern| pattern.within(OF_ISSUERS)) {
            let set = if matches!(pattern, NamePattern::Exactly(_)) { &mut names } else { &mut prefixes };
            set.insert(pattern.stem()[OF_ISSUERS.len()..].to_owned());
        }

        let fingerprint = xxh3_64(serde_json::json!([names, prefixes]).to_string().as_bytes());
        Self { names: names.into_iter().collect(), prefixes, fingerprint }
    }

    pub(super) fn memberships(&self, groups: &[String]) -> Memberships {
        let first_with = |prefix: &String| groups.iter().find(|group| group.starts_with(prefix)).cloned();
        Memberships {
            fingerprint: self.fingerprint,
            positions: groups.iter().filter_map(|group| self.names.binary_search(group).ok()).collect(),
            by_prefix: self.prefixes.iter().filter_map(first_with).collect(),
        }
    }

    /// Returns the names of the groups that a session's memberships stand for. Returns `None` if the groups that the
    /// policy uses have changed since the sign-in.
    pub(super) fn groups<'a>(&'a self, memberships: &'a Memberships) -> Option<BTreeSet<&'a String>> {
        if memberships.fingerprint != self.fingerprint {
            return None;
        }
        let named = memberships.positions.iter().map(|&position| self.names.get(position));
        named.chain(memberships.by_prefix.iter().map(Some)).collect()
    }
}
