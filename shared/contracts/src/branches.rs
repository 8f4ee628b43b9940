//! Encryption within the branches of a JSON Schema's `oneOf` and `anyOf`. A client follows only the branches that fit a
//! record, so a property that several branches declare can be encrypted in one and plain text in another.

use registrar_formats::field_graph::{Branch, FieldGraph, FieldNode};
use std::collections::{BTreeMap, HashSet};

/// The declarations of fields that are encrypted, from which follows whether the values of any other one are.
#[derive(Default)]
pub(crate) struct EncryptedDeclarations<'f> {
    /// The full name and the branches of each encrypted declaration.
    exact: HashSet<(&'f str, &'f [Branch])>,
    /// The same, and each full name with every beginning of those branches.
    enclosing: HashSet<(&'f str, &'f [Branch])>,
}

impl<'f> FromIterator<&'f FieldNode> for EncryptedDeclarations<'f> {
    fn from_iter<I: IntoIterator<Item = &'f FieldNode>>(fields: I) -> Self {
        let mut found = Self::default();
        for field in fields {
            found.exact.insert((&field.full_name, &field.branches));
            found.enclosing.extend(places_around(field));
        }
        found
    }
}

impl EncryptedDeclarations<'_> {
    /// Returns whether the values that `field` describes are encrypted: by this declaration, by another one in the same
    /// or an enclosing branch, or by one in a branch within.
    pub(crate) fn covers(&self, field: &FieldNode) -> bool {
        self.enclosing.contains(&(field.full_name.as_str(), &field.branches[..]))
            || places_around(field).any(|place| self.exact.contains(&place))
    }
}

fn places_around(field: &FieldNode) -> impl Iterator<Item = (&str, &[Branch])> {
    (0..=field.branches.len()).map(|depth| (field.full_name.as_str(), &field.branches[..depth]))
}

/// The declarations of one property in comparable branches, by whether they are encrypted.
#[derive(Default)]
struct Tally<'f> {
    encrypted: usize,
    plain: Vec<&'f FieldNode>,
}

/// The tallies of each property, by its full name and the fingerprints of its branches.
type Tallies<'f> = BTreeMap<(&'f str, Vec<u64>), Tally<'f>>;

fn tally<'f>(graph: &'f FieldGraph, encrypted: &EncryptedDeclarations<'_>) -> Tallies<'f> {
    let mut tallies = Tallies::new();
    for field in graph.fields().filter(|field| graph.has_scalar(field)) {
        let fingerprints = field.branches.iter().map(|branch| branch.fingerprint).collect();
        let tally = tallies.entry((&field.full_name, fingerprints)).or_default();
        if encrypted.covers(field) {
            tally.encrypted += 1;
        } else {
            tally.plain.push(field);
        }
    }
    tallies
}

/// Pools the tallies of the branches that `other` lacks, which were edited, added or removed, for each property.
fn pool_unmatched<'f>(tallies: &Tallies<'f>, other: &Tallies<'_>) -> BTreeMap<(&'f str, Option<Vec<u64>>), Tally<'f>> {
    let mut pooled: BTreeMap<_, Tally<'f>> = BTreeMap::new();
    for (key @ (name, fingerprints), tally) in tallies {
        let pool = pooled.entry((*name, other.contains_key(key).then(|| fingerprints.clone()))).or_default();
        pool.encrypted += tally.encrypted;
        pool.plain.extend(&tally.plain);
    }
    pooled
}

/// Returns the declarations of `new` that are plain text in a branch whose property was encrypted in `old`. A branch
/// that is only added or only removed loses nothing.
pub(crate) fn lost_in_branches<'f>(
    old: (&FieldGraph, &EncryptedDeclarations<'_>),
    new: (&'f FieldGraph, &EncryptedDeclarations<'_>),
) -> Vec<&'f FieldNode> {
    let old_tallies = tally(old.0, old.1);
    let new_tallies = tally(new.0, new.1);
    let before = pool_unmatched(&old_tallies, &new_tallies);

    let mut lost = Vec::new();
    for (key, after) in pool_unmatched(&new_tallies, &old_tallies) {
        if before
            .get(&key)
            .is_some_and(|before| after.encrypted < before.encrypted && after.plain.len() > before.plain.len())
        {
            lost.extend(after.plain);
        }
    }
    lost
}
