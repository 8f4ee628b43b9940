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
fn have_similar_names(old: &Declaration, new: &Declaration) -> bool {
    let mut names = [snake_case(&old.name), snake_case(&new.name)];
    names.sort_by_key(String::len);
    let [short, long] = names;
    long == short || (short.len() > 2 && long.starts_with(&short)) || long.ends_with(&format!("_{short}"))
}

/// Guesses which Avro types and fields are renamed without an alias. An added type counts as a renamed one if it has
/// the shape of a removed type: the same kind and field names. `type_of` gives the type by which fields are compared.
pub(super) fn renames<'a>(old: &'a Outline, new: &'a Outline, type_of: fn(&Declaration) -> &str) -> Vec<Rename<'a>> {
    let shape = |named: &TypeOutline| {
        let field_names: Vec<_> = named.fields.iter().map(|field| field.name.clone()).collect();
        Some((named.head.kind.clone(), field_names))
    };

    // Pair by similar name and shape, and then by shape alone. Each round appends its pairs to `kept`.
    let pairing =
        types(old, new).by_only_match(|old, new| have_similar_names(&old.head, &new.head) && shape(old) == shape(new));
    let ambiguous_shapes = pairing.shared_keys(shape, shape);
    let paired_by_name_count = pairing.kept.len();
    let type_pairs = pairing.by(shape, shape).kept;
    let new_type_names: HashMap<_, _> =
        type_pairs.iter().map(|(old, new)| (&*old.head.name, &*new.head.name)).collect();

    let mut renames = Vec::new();
    for (index, &(old_type, new_type)) in type_pairs.iter().enumerate() {
        if old_type.head.kind != new_type.head.kind {
            continue;
        }

        if is_renamed_without_alias(&old_type.head, &new_type.head) {
            let is_clear = index < paired_by_name_count || !ambiguous_shapes.contains(&shape(new_type));
            let likeness = if is_clear { RenameScore::Clear } else { RenameScore::Position };
            renames.push(Rename { owner: new_type, field: None, old_name: &old_type.head.name, likeness });
        }
        if new_type.category() == TypeCategory::Record {
            renames.extend(field_renames(old_type, new_type, &new_type_names, type_of));
        }
    }
    renames
}

/// Guesses which fields of a record are renamed without an alias. `new_type_names` maps old names of types to new ones.
///
/// Removed and added fields are paired in three rounds, from the strongest evidence to the weakest. Each round appends
/// its pairs to `kept`, so the index of a pair tells how sure the guess is.
fn field_renames<'a>(
    old_record: &'a TypeOutline,
    new_record: &'a TypeOutline,
    new_type_names: &HashMap<&str, &str>,
    type_of: fn(&Declaration) -> &str,
) -> Vec<Rename<'a>> {
    let folded_name = |field: &Declaration| Some(field.name.replace('_', "").to_lowercase());
    let new_type = |field: &Declaration| Some(type_of(field).to_owned());
    let old_type = |field: &Declaration| {
        let type_name = type_of(field);
        Some(new_type_names.get(type_name).copied().unwrap_or(type_name).to_owned())
    };

    // Round 1: the same letters, as in `user_id` and `userId`, or else the same type together with a similar name or
    // with a place after the same paired field.
    let mut pairing = fields(old_record, new_record).by(folded_name, folded_name);
    pairing = pairing.by_only_match(|old, new| old_type(old) == new_type(new) && have_similar_names(old, new));
    let gaps = gaps_between_kept(old_record, new_record, &pairing.kept);
    pairing = pairing.by_only_match(|old, new| old_type(old) == new_type(new) && gaps[&*old.name] == gaps[&*new.name]);
    let round_1_end = pairing.kept.len();

    // Round 2: the same type, preferably at the same position. That is unsure if several unpaired fields have the type.
    let ambiguous_types = pairing.shared_keys(old_type, new_type);
    let positions = field_positions(old_record, new_record);
    pairing = pairing
        .by(|old| Some((old_type(old)?, positions[&old.name])), |new| Some((new_type(new)?, positions[&new.name])));
    pairing = pairing.by(old_type, new_type);
    let round_2_end = pairing.kept.len();

    // Round 3: only a similar name.
    pairing = pairing.by_only_match(have_similar_names);

    let mut renames = Vec::new();
    for (index, (old, new)) in pairing.kept.into_iter().enumerate() {
        let likeness = if index >= round_2_end {
            RenameScore::PartOfName
        } else if index >= round_1_end && ambiguous_types.contains(&new_type(new)) {
            RenameScore::Position
        } else {
            RenameScore::Clear
        };
        if is_renamed_without_alias(old, new) {
            renames.push(Rename { owner: new_record, field: Some(new), old_name: &old.name, likeness });
        }
    }
    renames
}

fn is_renamed_without_alias(old: &Declaration, new: &Declaration) -> bool {
    old.name != new.name && !new.aliases.contains(&old.name)
}

/// Returns the position of each field in its record. A name that both versions have gets its new position.
fn field_positions<'a>(old: &'a TypeOutline, new: &'a TypeOutline) -> HashMap<&'a String, usize> {
    [old, new].into_iter().flat_map(|record| record.fields.iter().map(|field| &field.name).zip(0..)).collect()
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
