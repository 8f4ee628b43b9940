//! Which type or field of a new version continues which one of an old version.

use std::collections::{HashMap, HashSet, VecDeque};
use std::hash::Hash;
use std::ptr;

use crate::declared_type::TypeCategory;
use crate::outline::{Declaration, Outline, TypeOutline};

pub(super) struct Pairing<'a, T> {
    /// Old and new.
    pub(super) kept: Vec<(&'a T, &'a T)>,
    pub(super) removed: Vec<&'a T>,
    pub(super) added: Vec<&'a T>,
}

/// Pairs by name, then by alias. The tops of both schemas are a pair under any names.
pub(super) fn types<'a>(old: &'a Outline, new: &'a Outline) -> Pairing<'a, TypeOutline> {
    let name = |one: &TypeOutline| Some(one.head.name.clone());
    let top = |outline: &Outline, one: &TypeOutline| (outline.types.first()?.head.name == one.head.name).then_some(());
    Pairing::of(&old.types, &new.types)
        .by(name, name)
        .by(name, |one| one.head.aliases.clone())
        .by(|one| top(old, one), |one| top(new, one))
}

/// Pairs by name, then by alias, then by number.
pub(super) fn fields<'a>(old: &'a TypeOutline, new: &'a TypeOutline) -> Pairing<'a, Declaration> {
    let name = |one: &Declaration| Some(one.name.clone());
    Pairing::of(&old.fields, &new.fields)
        .by(name, name)
        .by(name, |one| one.aliases.clone())
        .by(|one| one.number, |one| one.number)
}

/// Whether a type or field differs at most in what no record depends on.
pub(super) fn reads_alike(old: &Declaration, new: &Declaration) -> bool {
    let matters = |(name, _): &(&String, &String)| !matches!(name.as_str(), "doc" | "reserved" | "imports");
    old.name == new.name
        && old.number == new.number
        && old.kind == new.kind
        && old.aliases == new.aliases
        && old.attributes.iter().filter(matters).eq(new.attributes.iter().filter(matters))
}

/// A type or field of Avro that seems to be renamed, and has no alias.
pub(super) struct Rename<'a> {
    pub(super) owner: &'a TypeOutline,
    /// `None` if the type itself is renamed.
    pub(super) field: Option<&'a Declaration>,
    pub(super) old_name: &'a str,
    pub(super) likeness: RenameScore,
}

/// What speaks for a rename.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RenameScore {
    /// The name, or that nothing else in its place has the type.
    Clear,
    /// Only the position, since others have the same type.
    Position,
    /// Only a part of the name, since the type differs.
    PartOfName,
}

/// Comparing names is quadratic, so beyond this many pairs only types and positions count.
const MAX_COMPARED_NAMES: usize = 400;

/// Returns `order_created` for `shop.OrderCreated`.
fn snake_case(name: &str) -> String {
    let mut words = String::new();
    let mut follows_small = false;
    for letter in name.rsplit('.').next().unwrap_or(name).chars() {
        if follows_small && letter.is_uppercase() {
            words.push('_');
        }
        follows_small = letter.is_lowercase();
        words.extend(letter.to_lowercase());
    }
    words
}

/// Whether one name extends the other, as `created_at`, `full_name` and `address` do with `created`, `name` and `addr`.
fn are_alike(old: &Declaration, new: &Declaration) -> bool {
    let mut names = [snake_case(&old.name), snake_case(&new.name)];
    names.sort_by_key(String::len);
    let [short, long] = names;
    long == short || (short.len() > 2 && long.starts_with(&short)) || long.ends_with(&format!("_{short}"))
}

/// Guesses which types and fields are renamed. A new type with the fields of a removed one counts as renamed. Fields
/// are paired by their letters, as `user_id` and `userId` are, then by `kind` and a part of the name, by `kind` and
/// neighbours, by `kind` and position, by `kind` alone, and last by a part of the name alone.
pub(super) fn renames<'a>(old: &'a Outline, new: &'a Outline, kind: fn(&Declaration) -> &str) -> Vec<Rename<'a>> {
    let letters = |one: &Declaration| Some(one.name.replace('_', "").to_lowercase());
    let shape = |one: &TypeOutline| {
        Some((one.head.kind.clone(), one.fields.iter().map(|field| field.name.clone()).collect::<Vec<_>>()))
    };

    // Each round of pairing appends to `kept`, so the index of a pair tells which round found it.
    let types = types(old, new).by_only_match(|old, new| are_alike(&old.head, &new.head) && shape(old) == shape(new));
    let shared_shapes = types.shared_keys(shape, shape);
    let types_paired_by_name = types.kept.len();
    let types = types.by(shape, shape).kept;

    let own_kind = |one: &Declaration| Some(kind(one).to_owned());
    let new_names: HashMap<_, _> = types.iter().map(|(old, new)| (&*old.head.name, &*new.head.name)).collect();
    let kind_after_renames =
        |one: &Declaration| Some(new_names.get(kind(one)).copied().unwrap_or(kind(one)).to_owned());
    let lacks_alias = |old: &Declaration, new: &Declaration| old.name != new.name && !new.aliases.contains(&old.name);

    let mut found = Vec::new();
    for (at, &(before, owner)) in types.iter().enumerate() {
        if before.head.kind != owner.head.kind {
            continue;
        }
        if lacks_alias(&before.head, &owner.head) {
            let is_clear = at < types_paired_by_name || !shared_shapes.contains(&shape(owner));
            let likeness = if is_clear { RenameScore::Clear } else { RenameScore::Position };
            found.push(Rename { owner, field: None, old_name: &before.head.name, likeness });
        }
        if owner.category() != TypeCategory::Record {
            continue;
        }

        // Names and neighbours are clear evidence of a rename.
        let positions: HashMap<_, usize> =
            [before, owner].into_iter().flat_map(|one| one.fields.iter().map(|field| &field.name).zip(0..)).collect();
        let fields = fields(before, owner)
            .by(letters, letters)
            .by_only_match(|old, new| kind_after_renames(old) == own_kind(new) && are_alike(old, new));
        let gaps = gaps_between_kept(before, owner, &fields.kept);
        let fields = fields
            .by_only_match(|old, new| kind_after_renames(old) == own_kind(new) && gaps[&*old.name] == gaps[&*new.name]);
        let clear_pairs_end = fields.kept.len();

        // The kind is weaker evidence, if several unpaired fields share it.
        let shared_kinds = fields.shared_keys(kind_after_renames, own_kind);
        let fields = fields
            .by(
                |one| Some((kind_after_renames(one)?, positions[&one.name])),
                |one| Some((own_kind(one)?, positions[&one.name])),
            )
            .by(kind_after_renames, own_kind);
        let same_kind_pairs_end = fields.kept.len();

        for (at, (old, new)) in fields.by_only_match(are_alike).kept.into_iter().enumerate() {
            let likeness = if at >= same_kind_pairs_end {
                RenameScore::PartOfName
            } else if at >= clear_pairs_end && shared_kinds.contains(&own_kind(new)) {
                RenameScore::Position
            } else {
                RenameScore::Clear
            };
            if lacks_alias(old, new) {
                found.push(Rename { owner, field: Some(new), old_name: &old.name, likeness });
            }
        }
    }
    found
}

/// Returns for each removed or added field which of the `kept` pairs comes before it.
fn gaps_between_kept<'a>(
    old: &'a TypeOutline,
    new: &'a TypeOutline,
    kept: &[(&Declaration, &Declaration)],
) -> HashMap<&'a str, Option<usize>> {
    let mut pair_of = HashMap::new();
    for (position, &(before, after)) in kept.iter().enumerate() {
        pair_of.extend([before, after].map(|field| (ptr::from_ref(field), position)));
    }

    let mut gaps = HashMap::new();
    for record in [old, new] {
        let mut previous = None;
        for field in &record.fields {
            match pair_of.get(&ptr::from_ref(field)) {
                Some(&position) => previous = Some(position),
                None => _ = gaps.insert(field.name.as_str(), previous),
            }
        }
    }
    gaps
}

impl<'a, T> Pairing<'a, T> {
    fn of(old: &'a [T], new: &'a [T]) -> Self {
        Self { kept: Vec::new(), removed: old.iter().collect(), added: new.iter().collect() }
    }

    /// Pairs the items that match each other and nothing else.
    fn by_only_match(mut self, matches: impl Fn(&T, &T) -> bool) -> Self {
        if self.removed.len() * self.added.len() > MAX_COMPARED_NAMES {
            return self;
        }
        let all = self.removed.iter().flat_map(|&old| self.added.iter().map(move |&new| (old, new)));
        let pairs: Vec<_> = all.filter(|(old, new)| matches(old, new)).collect();
        for &(old, new) in &pairs {
            if pairs.iter().filter(|other| ptr::eq(other.0, old) || ptr::eq(other.1, new)).count() == 1 {
                self.removed.retain(|&one| !ptr::eq(one, old));
                self.added.retain(|&one| !ptr::eq(one, new));
                self.kept.push((old, new));
            }
        }
        self
    }

    /// Returns the keys that several removed items have, or several added ones.
    fn shared_keys<K: Hash + Eq>(&self, old_key: impl Fn(&T) -> K, new_key: impl Fn(&T) -> K) -> HashSet<K> {
        let mut removed = HashSet::new();
        let mut added = HashSet::new();
        let of_removed = self.removed.iter().filter_map(|one| removed.replace(old_key(one)));
        of_removed.chain(self.added.iter().filter_map(|one| added.replace(new_key(one)))).collect()
    }

    /// Pairs each added item with the first removed item that has one of its keys.
    pub(super) fn by<K: Hash + Eq, Keys: IntoIterator<Item = K>>(
        mut self,
        old_key: impl Fn(&T) -> Option<K>,
        new_keys: impl Fn(&T) -> Keys,
    ) -> Self {
        let mut places: HashMap<K, VecDeque<usize>> = HashMap::new();
        for (place, key) in self.removed.iter().enumerate().filter_map(|(place, old)| Some((place, old_key(old)?))) {
            places.entry(key).or_default().push_back(place);
        }
        let mut left: Vec<_> = self.removed.into_iter().map(Some).collect();
        self.added.retain(|&new| {
            let old = new_keys(new).into_iter().find_map(|key| left[places.get_mut(&key)?.pop_front()?].take());
            self.kept.extend(old.map(|old| (old, new)));
            old.is_none()
        });
        self.removed = left.into_iter().flatten().collect();
        self
    }
}
