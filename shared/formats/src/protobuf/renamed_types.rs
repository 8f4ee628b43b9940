//! Messages and enums that have only got another name.
//!
//! Renaming `KeyValue` to `Attribute` gives one difference for the message, and one for each field of that type. All of
//! them get the rename as their cause. A new number would not fix such a field; it would only lose its values.

use super::type_name::{is_scalar, simple_name};
use super::type_uses::{TypeUse, TypeUses};
use crate::cause::{Cause, Site};
use crate::declared_type::TypeCategory;
use crate::outline::{Declaration, Outline, TypeOutline};
use crate::{Budget, Exceeded};
use std::collections::{BTreeSet, HashMap, HashSet};

/// With more removed or added types than this, a file counts as rewritten.
const MAX_CANDIDATES: usize = 32;

/// A removed type, and a new one of the same file that has all its fields.
pub(super) struct RenamedType {
    pub(super) old_name: String,
    pub(super) new_name: String,
    site: Site,
}

impl RenamedType {
    /// Whether this rename is all that has happened to the type of a field.
    pub(super) fn explains(&self, new: &Declaration, old: &Declaration) -> bool {
        have_same_shape(new, old, |new, old| is_name_of(new, &self.new_name) && is_name_of(old, &self.old_name))
    }

    pub(super) fn cause(&self) -> Cause {
        let sentence = format!(
            "The type {} seems to be renamed to {}. A rename changes no bytes, but consumers that look a type up by its name no longer find it.",
            self.old_name, self.site.owner
        );
        Cause { name: self.new_name.clone(), sentence, site: self.site.clone(), ..Cause::default() }
    }
}

/// A field may name a type with any part of its package.
fn is_name_of(written: &str, full_name: &str) -> bool {
    full_name.strip_suffix(written.trim_start_matches('.')).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
}

fn have_same_shape(new: &Declaration, old: &Declaration, is_renamed: impl Fn(&str, &str) -> bool) -> bool {
    new.cardinality() == old.cardinality()
        && new.type_names().count() == old.type_names().count()
        && new.type_names().zip(old.type_names()).all(|(new, old)| new == old || is_renamed(new, old))
}

/// Returns the messages and enums of `file` that `other` lacks, with their full names.
fn types_only_in<'a>(file: &'a Outline, other: &Outline) -> Vec<(String, &'a TypeOutline)> {
    let known: HashSet<_> = other.types.iter().map(|declared| &declared.head.name).collect();
    let package = file.namespace.as_ref().map(|package| format!("{package}.")).unwrap_or_default();
    file.types
        .iter()
        .filter(|declared| matches!(declared.category(), TypeCategory::Message | TypeCategory::Enum))
        .filter(|declared| !known.contains(&declared.head.name))
        .map(|declared| (format!("{package}{}", declared.head.name), declared))
        .collect()
}

/// Returns the new and the old full name of each type that goes on under another name, even with changed fields: in
/// another package, or as the new type that has most of its fields.
pub(super) fn find_successors(
    new: &Outline,
    old: &Outline,
    budget: &mut Budget,
) -> Result<BTreeSet<[String; 2]>, Exceeded> {
    let renames = find_renames(new, old, budget)?.into_iter();
    let mut successors: BTreeSet<_> =
        renames.map(|[after, before]| [new.in_package(&after), old.in_package(&before)]).collect();
    if new.namespace != old.namespace {
        successors.extend(old.types.iter().map(|named| [new, old].map(|file| file.in_package(&named.head.name))));
    }
    Ok(successors)
}

/// Returns the new and the old name, without the package, of each type whose own name has changed.
pub(crate) fn find_renames(new: &Outline, old: &Outline, budget: &mut Budget) -> Result<Vec<[String; 2]>, Exceeded> {
    let mut renames = Vec::new();
    let [new_places, old_places] =
        [new, old].map(|file| file.types.iter().map(|named| &named.head.name).zip(0..).collect::<HashMap<_, usize>>());
    let added = types_only_in(new, old);
    if added.is_empty() {
        return Ok(renames);
    }

    // The message of a field may be renamed together with its enum, so messages come first.
    let mut removed = types_only_in(old, new);
    removed.sort_by_key(|(_, before)| before.category() == TypeCategory::Enum);
    let mut enum_fields = None;
    if removed.iter().any(|(_, before)| before.category() == TypeCategory::Enum) {
        enum_fields = Some(EnumFields::new(new, old, budget)?);
    }

    for (_, before) in removed {
        budget.spend(added.iter().map(|(_, after)| 1 + after.fields.len()).sum())?;
        let fields: HashMap<_, _> = before.fields.iter().map(|field| (&field.name, field)).collect();
        let likeness = |after: &TypeOutline| {
            let mut shared: Vec<_> =
                after.fields.iter().filter_map(|field| Some((field, *fields.get(&field.name)?))).collect();
            // Unrelated messages often wrap different types in the same fields. In another's place, one gets its
            // records.
            if new_places[&after.head.name] != old_places[&before.head.name] {
                shared.retain(|(new, old)| !wrap_different_types(new, old));
            }
            (shared.len(), shared.iter().filter(|(new, old)| new.number == old.number && new.kind == old.kind).count())
        };

        let mut best = None;
        for (_, after) in &added {
            if let Some(enum_fields) = &enum_fields
                && enum_fields.rule_out_rename(after, before, &renames, budget)?
            {
                continue;
            }
            best = best.max(Some((likeness(after), &after.head.name)));
        }

        let Some(((shared, _), name)) = best else { continue };
        let takes_place = shared > 0 && new_places[name] == old_places[&before.head.name];
        if 2 * shared + usize::from(takes_place) > fields.len() {
            renames.push([name.clone(), before.head.name.clone()]);
        }
    }
    Ok(renames)
}

/// Tells a renamed enum from one that is replaced. Unrelated enums often share names, such as `UNKNOWN`.
struct EnumFields<'a> {
    new: TypeUses<'a>,
    old: TypeUses<'a>,
    /// The types that both versions have.
    kept: HashSet<&'a str>,
}

impl<'a> EnumFields<'a> {
    fn new(new: &'a Outline, old: &'a Outline, budget: &mut Budget) -> Result<Self, Exceeded> {
        let [new_names, old_names] =
            [new, old].map(|file| file.types.iter().map(|named| named.head.name.as_str()).collect::<HashSet<_>>());
        let kept = new_names.intersection(&old_names).copied().collect();
        Ok(Self { new: TypeUses::in_file(new, budget)?, old: TypeUses::in_file(old, budget)?, kept })
    }

    /// Whether `before` is an enum whose file had fields of it, none of which keeps its number with `after`. An enum
    /// without such fields is meant for other files, of which nothing is known here.
    fn rule_out_rename(
        &self,
        after: &TypeOutline,
        before: &TypeOutline,
        renames: &[[String; 2]],
        budget: &mut Budget,
    ) -> Result<bool, Exceeded> {
        let old_fields = self.old.of(before);
        if before.category() != TypeCategory::Enum || old_fields.is_empty() {
            return Ok(false);
        }

        for new in self.new.of(after) {
            budget.spend(old_fields.len() * (1 + renames.len()))?;
            if old_fields.iter().any(|old| self.is_same_field(new, old, renames)) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn is_same_field(&self, new: &TypeUse<'_>, old: &TypeUse<'_>, renames: &[[String; 2]]) -> bool {
        if new.field.number != old.field.number {
            return false;
        }
        if self.kept.contains(new.message) || self.kept.contains(old.message) {
            return new.message == old.message;
        }
        new.field.name == old.field.name || renames.iter().any(|names| *names == [new.message, old.message])
    }
}

fn wrap_different_types(new: &Declaration, old: &Declaration) -> bool {
    let [new, old] = [new, old].map(|field| simple_name(field.type_names().next_back().unwrap_or_default()));
    new != old && !is_scalar(new) && !is_scalar(old)
}

/// Compares two versions of the file that is imported as `reference`. A type may be part of several results.
pub(super) fn find_renamed_types(reference: Option<&str>, new: &Outline, old: &Outline) -> Vec<RenamedType> {
    let added = types_only_in(new, old);
    let removed = types_only_in(old, new);
    if removed.is_empty() || added.len().max(removed.len()) > MAX_CANDIDATES {
        return Vec::new();
    }

    // A renamed message may contain itself, or another renamed type.
    let is_renamed = |new: &str, old: &str| {
        added.iter().any(|(name, _)| is_name_of(new, name)) && removed.iter().any(|(name, _)| is_name_of(old, name))
    };

    let mut renames = Vec::new();
    for (new_name, after) in &added {
        let fields: HashMap<_, _> = after.fields.iter().map(|field| (field.name.as_str(), field)).collect();
        let is_kept = |old: &Declaration| {
            fields
                .get(old.name.as_str())
                .is_some_and(|new| new.number == old.number && have_same_shape(new, old, is_renamed))
        };

        for (old_name, before) in &removed {
            if before.category() == after.category()
                && before.fields.is_empty() == after.fields.is_empty()
                && before.fields.iter().all(is_kept)
            {
                let site =
                    Site { reference: reference.map(str::to_owned), owner: after.head.name.clone(), member: None };
                renames.push(RenamedType { old_name: old_name.clone(), new_name: new_name.clone(), site });
            }
        }
    }
    renames
}
