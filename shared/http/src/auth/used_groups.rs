//! The groups that grants and policies use. The session of somebody with many groups keeps only these, to fit in a
//! cookie.
//!
//! Such a session ends when the used groups change. Otherwise a new `forbid` could miss a group that was left out.

use registrar_model::NamePattern;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use xxhash_rust::xxh3::xxh3_64;

/// All names are without the prefix `jwt:`.
pub(super) struct UsedGroups {
    /// In their order.
    names: Vec<String>,
    prefixes: BTreeSet<String>,
    fingerprint: u64,
}

/// Which of the used groups a person is in.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq, Serialize)]
pub(super) struct Memberships {
    fingerprint: u64,
    /// Positions in `UsedGroups::names`.
    positions: Vec<usize>,
    /// One group for each prefix that the person has any group with.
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

    /// `None` if the memberships were chosen from other groups than these.
    pub(super) fn groups<'a>(&'a self, memberships: &'a Memberships) -> Option<BTreeSet<&'a String>> {
        if memberships.fingerprint != self.fingerprint {
            return None;
        }
        let named = memberships.positions.iter().map(|&position| self.names.get(position));
        named.chain(memberships.by_prefix.iter().map(Some)).collect()
    }
}
