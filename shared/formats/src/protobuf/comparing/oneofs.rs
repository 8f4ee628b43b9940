//! Pairs the fields of two versions of a Protobuf message by number, inside and outside of oneofs
//! (protobuf-diff-rules.md).

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use super::difference_kind::ProtobufDifferenceKind;
use crate::protobuf::model::{Field, Label, Message, Oneof};

/// Selects the version of Confluent's rules by which the compatibility check compares Protobuf oneofs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Rules {
    /// The rules of Confluent's newest source code, which no release up to 8.3.1 has. Fields are paired by number, even
    /// if they have moved into or out of a oneof.
    #[default]
    Newest,
    /// The rules of Confluent's releases up to 8.3.1, which compare oneofs by name. `REGISTRAR_PROTOBUF_RULES` selects
    /// them with the value `8.1.1`, because the tests expect the responses of that release.
    UpTo8_3_1,
}

/// The callbacks through which [`compare`] reports the differences of two messages, and the fields that it has paired.
pub(crate) trait FieldComparison<'a> {
    /// Returns the version of Confluent's rules by which oneofs are compared.
    fn rules(&self) -> Rules;

    /// Reports a difference. Its path is that of the current message, followed by `steps` such as a field's number.
    fn difference(&mut self, steps: &[&str], kind: ProtobufDifferenceKind);

    /// Compares the old and the new field with the same number. `oneof` is the oneof that the new field is in, if any.
    fn fields(&mut self, oneof: Option<&str>, old: &'a Field, new: &'a Field);
}

/// A field of a message, with the name of its oneof if it is in one.
#[derive(Clone, Copy)]
struct Member<'a> {
    field: &'a Field,
    oneof: Option<&'a str>,
}

/// Indexes the fields of a message by their numbers. If several share a number, the last one wins, and the fields of
/// oneofs count as coming after all others.
fn members(message: &Message) -> BTreeMap<i32, Member<'_>> {
    let plain = message.fields.iter().map(|field| (field.tag, Member { field, oneof: None }));
    let in_oneofs = message.oneofs.items.iter().flat_map(|oneof| {
        oneof.fields.iter().map(|field| (field.tag, Member { field, oneof: Some(oneof.name.as_str()) }))
    });
    plain.chain(in_oneofs).collect()
}

fn oneofs_by_name(message: &Message) -> BTreeMap<&str, &Oneof> {
    message.oneofs.items.iter().map(|oneof| (oneof.name.as_str(), oneof)).collect()
}

/// Pairs the fields of two versions of a message, and reports the pairs and the differences to `comparison`.
pub(crate) fn compare<'a>(comparison: &mut impl FieldComparison<'a>, old: &'a Message, new: &'a Message) {
    match comparison.rules() {
        Rules::Newest => compare_members(comparison, old, new),
        Rules::UpTo8_3_1 => compare_by_name(comparison, old, new),
    }
}

/// Reports the differences between the fields of two messages under [`Rules::Newest`]. Fields are paired by their tag,
/// even if they have moved into or out of a oneof.
fn compare_members<'a>(comparison: &mut impl FieldComparison<'a>, old: &'a Message, new: &'a Message) {
    let old_members = members(old);
    let new_members = members(new);
    report_joined_fields(comparison, &old_members, new);

    let old_oneofs = oneofs_by_name(old);
    let new_oneofs = oneofs_by_name(new);
    report_added_and_removed_oneofs(comparison, &old_oneofs, &new_oneofs);

    // A oneof that was removed with all its fields is one difference, not one for each field.
    let oneofs_with_kept_field: HashSet<&str> = old_members
        .iter()
        .filter(|(tag, _)| new_members.contains_key(tag))
        .filter_map(|(_, member)| member.oneof)
        .collect();

    let tags: BTreeSet<i32> = old_members.keys().chain(new_members.keys()).copied().collect();
    for tag in tags {
        match (old_members.get(&tag), new_members.get(&tag)) {
            (Some(old), None) => {
                let is_removed_entirely =
                    |name| !new_oneofs.contains_key(name) && !oneofs_with_kept_field.contains(name);
                match old.oneof {
                    Some(oneof) if is_removed_entirely(oneof) => {}
                    Some(oneof) => {
                        comparison.difference(&[oneof, &tag.to_string()], ProtobufDifferenceKind::OneofFieldRemoved);
                    }
                    None => report_removed_field(comparison, old.field),
                }
            }
            (None, Some(new)) => match new.oneof {
                Some(oneof) => {
                    comparison.difference(&[oneof, &tag.to_string()], ProtobufDifferenceKind::OneofFieldAdded);
                }
                None => report_added_field(comparison, new.field),
            },
            (Some(old), Some(new)) => {
                if old.oneof.is_some() && new.oneof.is_none() {
                    comparison.difference(&[&tag.to_string()], ProtobufDifferenceKind::OneofFieldMovedToTopLevel);
                }
                comparison.fields(new.oneof, old.field, new.field);
            }
            (None, None) => {}
        }
    }
}

/// Reports each oneof of `new` that joins fields which an old record could set together.
fn report_joined_fields<'a>(
    comparison: &mut impl FieldComparison<'a>,
    old_members: &BTreeMap<i32, Member<'_>>,
    new: &Message,
) {
    for oneof in &new.oneofs.items {
        let tags = oneof.fields.iter().map(|field| field.tag).collect::<BTreeSet<_>>();
        let old_fields: Vec<Member<'_>> = tags.iter().filter_map(|tag| old_members.get(tag).copied()).collect();
        let plain_count = old_fields.iter().filter(|member| member.oneof.is_none()).count();
        let oneof_count = old_fields.iter().filter_map(|member| member.oneof).collect::<HashSet<_>>().len();
        if plain_count + oneof_count > 1 {
            let kind = if plain_count > 1 {
                ProtobufDifferenceKind::MultipleFieldsMovedToOneof
            } else {
                ProtobufDifferenceKind::FieldMovedToExistingOneof
            };
            comparison.difference(&[&oneof.name], kind);
        }
    }
}

fn report_added_and_removed_oneofs<'a>(
    comparison: &mut impl FieldComparison<'a>,
    old: &BTreeMap<&str, &Oneof>,
    new: &BTreeMap<&str, &Oneof>,
) {
    for name in old.keys().filter(|name| !new.contains_key(*name)) {
        comparison.difference(&[name], ProtobufDifferenceKind::OneofRemoved);
    }
    for name in new.keys().filter(|name| !old.contains_key(*name)) {
        comparison.difference(&[name], ProtobufDifferenceKind::OneofAdded);
    }
}

fn report_removed_field<'a>(comparison: &mut impl FieldComparison<'a>, field: &Field) {
    let required = field.label == Some(Label::Required);
    let kind =
        if required { ProtobufDifferenceKind::RequiredFieldRemoved } else { ProtobufDifferenceKind::FieldRemoved };
    comparison.difference(&[&field.tag.to_string()], kind);
}

fn report_added_field<'a>(comparison: &mut impl FieldComparison<'a>, field: &Field) {
    let required = field.label == Some(Label::Required);
    let kind = if required { ProtobufDifferenceKind::RequiredFieldAdded } else { ProtobufDifferenceKind::FieldAdded };
    comparison.difference(&[&field.tag.to_string()], kind);
}

fn by_tag(fields: &[Field]) -> BTreeMap<i32, &Field> {
    fields.iter().map(|field| (field.tag, field)).collect()
}

/// Reports the differences between the fields of two messages under [`Rules::UpTo8_3_1`]. Oneofs are paired by name.
/// Fields are paired by tag, but only within one oneof, or among the plain fields outside all oneofs.
fn compare_by_name<'a>(comparison: &mut impl FieldComparison<'a>, old: &'a Message, new: &'a Message) {
    let mut old_plain_fields = by_tag(&old.fields);
    let new_plain_fields = by_tag(&new.fields);
    let in_old_oneofs: HashMap<i32, &Field> =
        old.oneofs.items.iter().flat_map(|oneof| &oneof.fields).map(|field| (field.tag, field)).collect();

    // A field that moves into a oneof must not meet another old field there. It is not reported as removed below.
    for oneof in &new.oneofs.items {
        let mut moved_in_count = 0;
        let mut already_in_oneof_count = 0;
        for field in &oneof.fields {
            if old_plain_fields.remove(&field.tag).is_some() {
                moved_in_count += 1;
            } else if in_old_oneofs.contains_key(&field.tag) {
                already_in_oneof_count += 1;
            }
        }
        if moved_in_count > 1 {
            comparison.difference(&[&oneof.name], ProtobufDifferenceKind::MultipleFieldsMovedToOneof);
        } else if moved_in_count == 1 && already_in_oneof_count > 0 {
            comparison.difference(&[&oneof.name], ProtobufDifferenceKind::FieldMovedToExistingOneof);
        }
    }

    let old_oneofs = oneofs_by_name(old);
    let new_oneofs = oneofs_by_name(new);
    report_added_and_removed_oneofs(comparison, &old_oneofs, &new_oneofs);
    for (name, old) in &old_oneofs {
        if let Some(new) = new_oneofs.get(name) {
            compare_same_oneof(comparison, old, new);
        }
    }

    let tags: BTreeSet<i32> = old_plain_fields.keys().chain(new_plain_fields.keys()).copied().collect();
    for tag in tags {
        match (old_plain_fields.get(&tag), new_plain_fields.get(&tag)) {
            (Some(old), None) => report_removed_field(comparison, old),
            (None, Some(new)) => report_added_field(comparison, new),
            (Some(old), Some(new)) => comparison.fields(None, old, new),
            (None, None) => {}
        }
    }
}

fn compare_same_oneof<'a>(comparison: &mut impl FieldComparison<'a>, old: &'a Oneof, new: &'a Oneof) {
    let old_fields = by_tag(&old.fields);
    let new_fields = by_tag(&new.fields);
    let tags: BTreeSet<i32> = old_fields.keys().chain(new_fields.keys()).copied().collect();
    for tag in tags {
        match (old_fields.get(&tag), new_fields.get(&tag)) {
            (Some(_), None) => {
                comparison.difference(&[&new.name, &tag.to_string()], ProtobufDifferenceKind::OneofFieldRemoved);
            }
            (None, Some(_)) => {
                comparison.difference(&[&new.name, &tag.to_string()], ProtobufDifferenceKind::OneofFieldAdded);
            }
            (Some(old), Some(field)) => comparison.fields(Some(&new.name), old, field),
            (None, None) => {}
        }
    }
}
