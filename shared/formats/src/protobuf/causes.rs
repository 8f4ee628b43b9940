//! The causes of Protobuf's differences. A path has only local names and numbers, so it is looked up in the
//! outlines of the file and of the imports that have changed.

use super::difference_kind::ProtobufDifferenceKind as Kind;
use super::outline;
use super::renamed_types::{RenamedType, find_renamed_types};
use super::shared_file::SharedFile;
use crate::Difference;
use crate::cause::{Cause, Direction, Edit, Probe, Site, Step, brief};
use crate::declared_type::{Cardinality, TypeCategory};
use crate::difference::AnyDifferenceKind;
use crate::outline::{Declaration, Outline, TypeOutline};
use std::collections::{BTreeMap, HashMap, HashSet};

/// The numbers that Protobuf keeps for itself.
const OF_LIBRARY: std::ops::RangeInclusive<i32> = 19_000..=19_999;

/// A message or enum of one version.
struct TypeDefinition<'a> {
    reference: Option<&'a str>,
    full_name: String,
    outline: &'a TypeOutline,
    numbered: BTreeMap<i32, &'a Declaration>,
}

/// A file, and then the imports that have changed, by their paths.
pub(super) type Files<'a> = Vec<(Option<&'a str>, &'a SharedFile)>;
/// By the name without the package.
type Types<'a> = BTreeMap<&'a str, Vec<TypeDefinition<'a>>>;

/// The outlines of files, by their addresses.
#[derive(Debug, Default)]
pub(super) struct OutlineCache {
    outlines: HashMap<usize, Outline>,
}

impl OutlineCache {
    fn versions<'a>(
        &'a self,
        new: &Files<'a>,
        old: &Files<'a>,
        direction: Direction,
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> Versions<'a> {
        let [new, old] = [new, old]
            .map(|files| types(files.iter().map(|(name, file)| (*name, &self.outlines[&file.address()])), is_wanted));
        Versions { new, old, direction, renames: Vec::new() }
    }

    fn find_renames(&self, new: &Files<'_>, old: &Files<'_>) -> Vec<RenamedType> {
        let old_files: HashMap<_, _> = old.iter().copied().collect();
        let mut renames = Vec::new();
        for (reference, file) in new {
            let Some(old_file) = old_files.get(reference) else { continue };
            renames.extend(find_renamed_types(
                *reference,
                &self.outlines[&file.address()],
                &self.outlines[&old_file.address()],
            ));
        }
        renames
    }

    fn read(&mut self, new: &Files<'_>, old: &Files<'_>) {
        for (_, file) in new.iter().chain(old) {
            self.outlines.entry(file.address()).or_insert_with(|| outline::of(file));
        }
    }
}

fn types<'a>(
    files: impl Iterator<Item = (Option<&'a str>, &'a Outline)>,
    is_wanted: &dyn Fn(&str) -> bool,
) -> Types<'a> {
    let mut all = Types::new();
    for (reference, file) in files {
        for outline in file.types.iter().filter(|one| {
            matches!(one.category(), TypeCategory::Message | TypeCategory::Enum | TypeCategory::Group)
                && is_wanted(&one.head.name)
        }) {
            let name = &outline.head.name;
            let full_name = file.namespace.as_ref().map_or_else(|| name.clone(), |package| format!("{package}.{name}"));
            let numbered = outline.fields.iter().rev().filter_map(|field| Some((field.number?, field))).collect();
            all.entry(name).or_default().push(TypeDefinition { reference, full_name, outline, numbered });
        }
    }
    all
}

fn dotted_path(difference: &Difference) -> String {
    difference.path.trim_start_matches("#/").replace('/', ".")
}

pub(super) fn of(
    new: &Files<'_>,
    old: &Files<'_>,
    direction: Direction,
    differences: &[Difference],
    memo: &mut OutlineCache,
) -> Vec<Cause> {
    let mut wanted = HashSet::new();
    for path in differences.iter().map(dotted_path) {
        // A path may end with a oneof and a field number, so its message may be one or two steps up.
        wanted.extend(path.rmatch_indices('.').take(2).map(|(dot, _)| path[..dot].to_owned()));
        wanted.insert(path);
    }

    memo.read(new, old);
    let mut versions = memo.versions(new, old, direction, &|name| wanted.contains(name));
    let may_be_rename = |difference: &Difference| {
        matches!(difference.kind.0, AnyDifferenceKind::Protobuf(Kind::MessageRemoved | Kind::FieldNamedTypeChanged))
    };
    if differences.iter().any(may_be_rename) {
        versions.renames = memo.find_renames(new, old);
    }

    let [new_file, old_file] = [new, old].map(|files| &memo.outlines[&files[0].1.address()]);
    let explained = |difference: &Difference| {
        let plain = Cause::plain(difference, direction);
        let AnyDifferenceKind::Protobuf(kind) = difference.kind.0 else { return Some(plain) };
        let path = dotted_path(difference);
        let cause = match kind {
            Kind::PackageChanged => Some(package_change(new_file, old_file, direction)),
            Kind::MessageRemoved => versions.missing_message(&path),
            // Where the field is as it was, the difference only repeats one within its type.
            Kind::FieldNamedTypeChanged => Some(versions.at_member(kind, &path)?),
            _ => versions.at_member(kind, &path),
        };

        Some(match cause {
            Some(cause) => Cause { kind: plain.kind, difference: plain.difference, ..cause },
            None => plain,
        })
    };
    differences.iter().filter_map(explained).collect()
}

fn package_change(new: &Outline, old: &Outline, direction: Direction) -> Cause {
    let [after, before] = [new, old].map(|file| file.namespace.as_deref().unwrap_or("none"));
    let writer = direction.arrange(new, old).1;
    let type_name = writer.namespace.iter().chain(&writer.name).cloned().collect::<Vec<_>>().join(".");
    Cause {
        sentence: format!("The package changes from {before} to {after}, which renames every message."),
        site: Site { member: Some("package".to_owned()), ..Site::default() },
        probe: Probe { type_name, ..Probe::default() },
        ..Cause::default()
    }
}

struct Versions<'a> {
    new: Types<'a>,
    old: Types<'a>,
    renames: Vec<RenamedType>,
    direction: Direction,
}

impl Versions<'_> {
    fn pairs(&self, name: &str) -> Vec<Pair<'_>> {
        let olds = || self.old.get(name).into_iter().flatten();
        let mut pairs = Vec::new();
        for new in self.new.get(name).into_iter().flatten() {
            let old = olds()
                .find(|old| old.full_name == new.full_name)
                .or_else(|| olds().find(|old| old.reference == new.reference));
            pairs.extend(old.map(|old| Pair { new, old, renames: &self.renames, direction: self.direction }));
        }
        pairs
    }

    fn missing_message(&self, name: &str) -> Option<Cause> {
        let (reader, writer) = self.direction.arrange(&self.new, &self.old);
        let is_missing = |one: &&TypeDefinition<'_>| {
            reader.get(name).into_iter().flatten().all(|other| other.reference != one.reference)
        };
        let written = writer.get(name)?.iter().find(is_missing)?;
        let mut cause = written.cause(None);
        let change = self.direction.arrange("is removed from its file or renamed", "is new, and old readers lack it").0;
        cause.sentence = format!("The message {} {change}.", cause.name);
        let is_meant =
            |rename: &&RenamedType| *self.direction.arrange(&rename.new_name, &rename.old_name).1 == written.full_name;
        if let [only] = self.renames.iter().filter(is_meant).collect::<Vec<_>>()[..] {
            cause = only.cause();
        }
        cause.probe.type_name.clone_from(&written.full_name);
        Some(cause)
    }

    /// The path ends with a oneof, a number, or both.
    fn at_member(&self, kind: Kind, path: &str) -> Option<Cause> {
        let (owner, last) = path.rsplit_once('.')?;
        let Ok(number) = last.parse() else {
            return self.pairs(owner).into_iter().find_map(|pair| pair.oneof_change(last));
        };
        let owner = if self.new.contains_key(owner) { owner } else { owner.rsplit_once('.')?.0 };
        self.pairs(owner).into_iter().find_map(|pair| pair.field_change(kind, number))
    }
}

impl TypeDefinition<'_> {
    fn cause(&self, member: Option<&str>) -> Cause {
        let name = member.map_or_else(|| self.full_name.clone(), |member| format!("{}.{member}", self.full_name));
        let site = Site {
            reference: self.reference.map(str::to_owned),
            owner: self.outline.head.name.clone(),
            member: member.map(str::to_owned),
        };
        Cause { name, site, ..Cause::default() }
    }
}

#[derive(Clone, Copy)]
struct Pair<'a> {
    new: &'a TypeDefinition<'a>,
    old: &'a TypeDefinition<'a>,
    renames: &'a [RenamedType],
    direction: Direction,
}

impl Pair<'_> {
    /// Returns a cause at a member, which shows in a message that has the writer's fields of these numbers.
    fn cause(self, member: &str, numbers: &[i32], sentence: impl FnOnce(&str) -> String) -> Cause {
        let writer = self.direction.arrange(self.new, self.old).1;
        let cause = self.new.cause(Some(member));
        let route =
            numbers.iter().filter_map(|number| Some(Step::Member(writer.numbered.get(number)?.name.clone()))).collect();
        Cause {
            sentence: sentence(&cause.name),
            probe: Probe { type_name: writer.full_name.clone(), route, value: None },
            ..cause
        }
    }

    fn oneof_change(self, oneof: &str) -> Option<Cause> {
        let (reader, writer) = self.direction.arrange(self.new, self.old);
        let members =
            reader.numbered.iter().filter(|(_, field)| field.attributes.get("oneof").is_some_and(|name| name == oneof));
        let mut written = members.filter_map(|(number, _)| writer.numbered.get(number));
        let first = written.next()?;
        let second = written.find(|other| {
            other.attributes.get("oneof").is_none_or(|name| Some(name) != first.attributes.get("oneof"))
        })?;
        let one = &first.name;
        let other = &second.name;
        let role = self.direction.arrange("new", "old").0;
        let sentence = |name: &str| {
            format!(
                "Only the {role} version has both {one} and {other} in the oneof {name}, so it keeps one of their values."
            )
        };
        Some(self.cause(oneof, &[first.number?, second.number?], sentence))
    }

    fn field_change(self, kind: Kind, number: i32) -> Option<Cause> {
        let is_about_presence =
            matches!(kind, Kind::OneofFieldRemoved | Kind::RequiredFieldAdded | Kind::RequiredFieldRemoved);

        let (field, change, edit) = match (self.new.numbered.get(&number), self.old.numbered.get(&number)) {
            (Some(new), None) if is_about_presence => {
                let edit = if kind == Kind::OneofFieldRemoved { None } else { Some(Edit::Optional) };
                (new, "is new", edit)
            }
            (None, Some(old)) if is_about_presence => (old, "is removed", None),
            (Some(new), Some(_)) if kind == Kind::FieldEncodingChanged => {
                return Some(
                    self.cause(&new.name, &[number], |name| format!("The message encoding of {name} changes.")),
                );
            }
            (Some(new), Some(old)) if !is_about_presence && new.kind != old.kind => {
                if kind == Kind::FieldNamedTypeChanged
                    && new.type_names().ne(old.type_names())
                    && let Some(rename) = self.renames.iter().find(|rename| rename.explains(new, old))
                {
                    return Some(Cause { probe: self.type_change(number, "").probe, ..rename.cause() });
                }

                // A new number would lose the old values, and the field would be required all the same.
                let has_same_type = new.has_type_of(old, |_, _| false);
                let (reader, writer) = self.direction.arrange(new.cardinality(), old.cardinality());
                if has_same_type && [reader, writer].contains(&Cardinality::Required) {
                    if writer == Cardinality::Required {
                        return Some(self.type_change(number, ""));
                    }
                    let mut cause = self.type_change(number, ", so a reader refuses a message without it");
                    cause.probe.route.clear();
                    return Some(cause);
                }

                let is_changed = kind == Kind::FieldNumericLabelChanged || !has_same_type;
                if !is_changed {
                    return None;
                }
                return Some(Cause {
                    edit: self.free_number().map(|free| Edit::Renumber(number, free)),
                    ..self.type_change(number, "")
                });
            }
            _ => return None,
        };

        let label = if kind == Kind::OneofFieldRemoved { "oneof" } else { "required" };
        Some(Cause {
            edit,
            ..self.cause(&field.name, &[number], |name| format!("The {label} field {name} (number {number}) {change}."))
        })
    }

    fn type_change(self, number: i32, effect: &str) -> Cause {
        let new = self.new.numbered[&number];
        let old = self.old.numbered[&number];
        self.cause(&new.name, &[number], |name| {
            format!(
                "The type of {name} (number {number}) changes from {} to {}{effect}.",
                brief(&old.kind),
                brief(&new.kind)
            )
        })
    }

    fn free_number(self) -> Option<i32> {
        let highest = |one: &TypeDefinition<'_>| {
            one.numbered
                .keys()
                .next_back()
                .copied()
                .max(one.outline.reserved_numbers.iter().map(|range| *range.end()).max())
        };
        let next = highest(self.new).max(highest(self.old))?.checked_add(1)?;
        Some(if OF_LIBRARY.contains(&next) { OF_LIBRARY.end() + 1 } else { next })
    }
}
