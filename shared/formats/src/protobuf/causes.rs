//! The causes of Protobuf's differences, and its losses. A path has only local names and numbers, so it is looked up in the
//! outlines of the file and of the imports that have changed.

use super::difference_kind::ProtobufDifferenceKind as Kind;
use super::outline;
use super::shared_file::SharedFile;
use crate::cause::{Cause, Direction, Edit, Probe, Site, Step, UNKNOWN_SYMBOL, brief};
use crate::difference::AnyDifferenceKind;
use crate::outline::{Declaration, Outline, TypeOutline};
use crate::{Difference, MAX_DIFFERENCES};
use std::collections::{BTreeMap, HashMap, HashSet};

/// The numbers that Protobuf keeps for itself.
const OF_LIBRARY: std::ops::RangeInclusive<i32> = 19_000..=19_999;

/// A message or enum of one version.
struct Defined<'a> {
    reference: Option<&'a str>,
    full_name: String,
    outline: &'a TypeOutline,
    numbered: BTreeMap<i32, &'a Declaration>,
}

/// A file, and then the imports that have changed, by their paths.
pub(super) type Files<'a> = Vec<(Option<&'a str>, &'a SharedFile)>;
/// By the name without the package.
type Types<'a> = BTreeMap<&'a str, Vec<Defined<'a>>>;

/// What is known about files, by their addresses.
#[derive(Debug, Default)]
pub(super) struct LossMemo {
    outlines: HashMap<usize, Outline>,
    /// For a new and an old file: the names of the types that have a loss, or that only the old file has.
    suspects: HashMap<(Option<usize>, usize, Direction), Vec<String>>,
}

impl LossMemo {
    fn versions<'a>(
        &'a self,
        (new, old): (&Files<'a>, &Files<'a>),
        direction: Direction,
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> Versions<'a> {
        let [new, old] = [new, old]
            .map(|files| types(files.iter().map(|(name, file)| (*name, &self.outlines[&file.address()])), is_wanted));
        Versions { new, old, direction }
    }

    fn read(&mut self, (new, old): (&Files<'_>, &Files<'_>)) {
        for (_, file) in new.iter().chain(old) {
            self.outlines.entry(file.address()).or_insert_with(|| outline::of(file));
        }
    }

    fn suspects_in(&mut self, new: Option<&SharedFile>, old: &SharedFile, direction: Direction) -> &[String] {
        let key = (new.map(SharedFile::address), old.address(), direction);
        if key.0 == Some(key.1) {
            return &[];
        }
        if !self.suspects.contains_key(&key) {
            let files = (&Vec::from_iter(new.map(|file| (None, file))), &vec![(None, old)]);
            self.read(files);
            let versions = self.versions(files, direction, &|_| true);
            let is_suspect = |name: &&&str| versions.pairs(name).first().is_none_or(|pair| !pair.losses().is_empty());
            let names = versions.old.keys().filter(is_suspect).map(ToString::to_string).collect();
            self.suspects.insert(key, names);
        }
        &self.suspects[&key]
    }
}

fn types<'a>(
    files: impl Iterator<Item = (Option<&'a str>, &'a Outline)>,
    is_wanted: &dyn Fn(&str) -> bool,
) -> Types<'a> {
    let mut all = Types::new();
    for (reference, file) in files {
        for outline in file
            .types
            .iter()
            .filter(|one| matches!(&*one.head.kind, "message" | "enum" | "group") && is_wanted(&one.head.name))
        {
            let name = &outline.head.name;
            let full_name = file.namespace.as_ref().map_or_else(|| name.clone(), |package| format!("{package}.{name}"));
            let numbered = outline.fields.iter().rev().filter_map(|field| Some((field.number?, field))).collect();
            all.entry(name).or_default().push(Defined { reference, full_name, outline, numbered });
        }
    }
    all
}

fn dotted_path(difference: &Difference) -> String {
    difference.path.trim_start_matches("#/").replace('/', ".")
}

pub(super) fn of(
    (new, old): (&Files<'_>, &Files<'_>),
    direction: Direction,
    differences: &[Difference],
    memo: &mut LossMemo,
) -> Vec<Cause> {
    let partners: HashMap<_, _> = new.iter().copied().collect();
    let mut wanted = HashSet::new();
    for (name, file) in old {
        wanted.extend(memo.suspects_in(partners.get(name).copied(), file, direction).iter().cloned());
    }
    for path in differences.iter().map(dotted_path) {
        // It may end with a oneof and a number.
        wanted.extend(path.rmatch_indices('.').take(2).map(|(dot, _)| path[..dot].to_owned()));
        wanted.insert(path);
    }
    if wanted.is_empty() {
        return Vec::new();
    }
    memo.read((new, old));
    let versions = memo.versions((new, old), direction, &|name| wanted.contains(name));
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
    let losses = versions.new.keys().flat_map(|name| versions.pairs(name)).flat_map(Pair::losses);
    differences.iter().filter_map(explained).chain(losses.take(MAX_DIFFERENCES)).collect()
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
            pairs.extend(old.map(|old| Pair { new, old, direction: self.direction }));
        }
        pairs
    }

    fn missing_message(&self, name: &str) -> Option<Cause> {
        let (reader, writer) = self.direction.arrange(&self.new, &self.old);
        let is_missing =
            |one: &&Defined<'_>| reader.get(name).into_iter().flatten().all(|other| other.reference != one.reference);
        let written = writer.get(name)?.iter().find(is_missing)?;
        let mut cause = written.cause(None);
        let change = self.direction.arrange("is removed from its file or renamed", "is new, and old readers lack it").0;
        cause.sentence = format!("The message {} {change}.", cause.name);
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

impl Defined<'_> {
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

/// Returns the names in the type of a field, without its label.
fn type_words(field: &Declaration) -> Vec<&str> {
    let words = field.kind.split([' ', '<', '>', ',']).map(|word| word.trim_start_matches('.'));
    words.filter(|word| !matches!(*word, "" | "optional" | "required" | "repeated")).collect()
}

/// One version may write a name with more of its package than the other.
fn has_same_type(new: &Declaration, old: &Declaration) -> bool {
    let (new, old) = (type_words(new), type_words(old));
    new.len() == old.len()
        && new.iter().zip(old).all(|(new, old)| new.rsplit('.').zip(old.rsplit('.')).all(|(one, other)| one == other))
}

/// Returns a value of the writer's type that the reader's does not hold, although both have one encoding.
fn unfit_value(reader: &Declaration, writer: &Declaration) -> Option<String> {
    let (read, written) = (type_words(reader), type_words(writer));
    if let (["map", read_key, _], ["map", written_key, _]) = (&read[..], &written[..])
        && let Some(key) = unfit_scalar(read_key, written_key)
    {
        return Some(format!("{{\"{}\": null}}", key.trim_matches('"')));
    }
    unfit_scalar(read.last()?, written.last()?).map(str::to_owned)
}

fn unfit_scalar(reader: &str, writer: &str) -> Option<&'static str> {
    match (writer, reader) {
        ("int64" | "uint64", "int32" | "uint32") | ("sint64", "sint32") => Some("\"4294967301\""),
        ("int32" | "int64", "uint32" | "uint64") | ("sfixed32", "fixed32") | ("sfixed64", "fixed64") => Some("-1"),
        ("uint32", "int32") | ("fixed32", "sfixed32") => Some("4294967295"),
        ("uint64", "int64") | ("fixed64", "sfixed64") => Some("\"18446744073709551615\""),
        ("int32" | "int64" | "uint32" | "uint64", "bool") => Some("2"),
        // The only named type that shares an encoding with these is an enum, which has 32 bits.
        ("int64" | "uint64", name) if name.contains(char::is_uppercase) => Some("\"4294967301\""),
        (name, "bool") if name.contains(char::is_uppercase) => Some("2"),
        ("bytes", "string") => Some("\"/w==\""),
        _ => None,
    }
}

#[derive(Clone, Copy)]
struct Pair<'a> {
    new: &'a Defined<'a>,
    old: &'a Defined<'a>,
    direction: Direction,
}

impl Pair<'_> {
    /// Returns a cause at a member, which shows in a message that has the writer's fields of these numbers.
    fn cause(self, member: &str, numbers: &[i32], sentence: impl FnOnce(&str) -> String) -> Cause {
        let (writer, cause) = (self.direction.arrange(self.new, self.old).1, self.new.cause(Some(member)));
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
        let (one, other, role) = (&first.name, &second.name, self.direction.arrange("new", "old").0);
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
        let sort = if kind == Kind::OneofFieldRemoved { "oneof" } else { "required" };
        let (field, change, edit) = match (self.new.numbered.get(&number), self.old.numbered.get(&number)) {
            (Some(new), None) if is_about_presence => {
                (new, "is new", (kind != Kind::OneofFieldRemoved).then_some(Edit::Optional))
            }
            (None, Some(old)) if is_about_presence => (old, "is removed", None),
            (Some(new), Some(_)) if kind == Kind::FieldEncodingChanged => {
                return Some(
                    self.cause(&new.name, &[number], |name| format!("The message encoding of {name} changes.")),
                );
            }
            (Some(new), Some(old)) if !is_about_presence && new.kind != old.kind => {
                // A new number would lose the old values, and the field would be required all the same.
                if has_same_type(new, old) && [new, old].iter().any(|one| one.kind.starts_with("required ")) {
                    return self
                        .narrowing(number, self.direction.arrange(new, old))
                        .or(Some(self.type_change(number, "")));
                }
                let is_changed = kind == Kind::FieldNumericLabelChanged || !has_same_type(new, old);
                return is_changed.then(|| Cause {
                    edit: self.free_number().map(|free| Edit::Renumber(number, free)),
                    ..self.type_change(number, "")
                });
            }
            _ => return None,
        };
        Some(Cause {
            edit,
            ..self.cause(&field.name, &[number], |name| format!("The {sort} field {name} (number {number}) {change}."))
        })
    }

    fn type_change(self, number: i32, effect: &str) -> Cause {
        let (new, old) = (self.new.numbered[&number], self.old.numbered[&number]);
        self.cause(&new.name, &[number], |name| {
            format!(
                "The type of {name} (number {number}) changes from {} to {}{effect}.",
                brief(&old.kind),
                brief(&new.kind)
            )
        })
    }

    fn free_number(self) -> Option<i32> {
        let highest = |one: &Defined<'_>| {
            one.numbered
                .keys()
                .next_back()
                .copied()
                .max(one.outline.reserved_numbers.iter().map(|range| *range.end()).max())
        };
        let next = highest(self.new).max(highest(self.old))?.checked_add(1)?;
        Some(if OF_LIBRARY.contains(&next) { OF_LIBRARY.end() + 1 } else { next })
    }

    fn losses(self) -> Vec<Cause> {
        let numbers: HashMap<_, _> =
            self.new.outline.fields.iter().filter_map(|field| Some((&field.name, field.number?))).collect();
        let loss = |(&number, old): (&i32, &&Declaration)| match (
            numbers.get(&old.name),
            self.new.numbered.get(&number),
        ) {
            (Some(&moved), _) if moved != number => {
                let sentence = |name: &str| {
                    format!(
                        "The number of {name} changes from {number} to {moved}, so its values are lost or read under another name."
                    )
                };
                Some(Cause { kind: "NUMBER_CHANGED", ..self.cause(&old.name, &[number], sentence) })
            }
            (_, Some(new)) => self.narrowing(number, self.direction.arrange(new, old)),
            _ if self.new.outline.reserves(number) || self.direction == Direction::Forward => None,
            _ => {
                let sentence = |name: &str| {
                    format!(
                        "{name} is removed and its number {number} is not reserved, so a later use would misread old values."
                    )
                };
                Some(Cause {
                    kind: "NUMBER_NOT_RESERVED",
                    edit: Some(Edit::Reserve(number)),
                    ..self.cause(&old.name, &[number], sentence)
                })
            }
        };
        self.old.numbered.iter().filter_map(loss).chain(self.unknown_symbol()).chain(self.first_constant()).collect()
    }

    /// The first constant of an enum is the value of a field that is not set.
    fn first_constant(self) -> Option<Cause> {
        let (new, old) = (self.new.outline.fields.first()?, self.old.outline.fields.first()?);
        // Normalization sorts a negative constant before the zero with which an enum of proto3 begins.
        let is_only_sorted = old.number? < 0 && new.number? == 0 && self.old.numbered.contains_key(&0);
        if self.new.outline.head.kind != "enum" || new.number == old.number || new.name == old.name || is_only_sorted {
            return None;
        }
        let sentence = |name: &str| {
            format!("{name} replaces {} as the first constant, so a field that is not set reads differently.", old.name)
        };
        Some(Cause { kind: "DEFAULT_CHANGED", ..self.cause(&new.name, &[], sentence) })
    }

    fn unknown_symbol(self) -> Option<Cause> {
        let (reader, writer) = self.direction.arrange(self.new, self.old);
        let is_unknown = |number| !reader.numbered.contains_key(number);
        let lacks_one = writer.outline.head.kind == "enum" && writer.numbered.keys().any(is_unknown);
        lacks_one.then(|| Cause { kind: UNKNOWN_SYMBOL, ..Cause::default() })
    }

    fn narrowing(self, number: i32, (reader, writer): (&Declaration, &Declaration)) -> Option<Cause> {
        if writer.kind.starts_with("repeated ") && !matches!(&*reader.facts.plain_type, "array" | "map") {
            return Some(Cause {
                kind: "REPEATED_READ_AS_SINGLE",
                ..self.type_change(number, ", so a reader keeps one value at most")
            });
        }
        if reader.kind.starts_with("required ") && !writer.kind.starts_with("required ") {
            let mut cause = self.type_change(number, ", so a reader refuses a message without it");
            cause.probe.route.clear();
            return Some(Cause { kind: "REQUIRED_BY_READER", ..cause });
        }
        let defaults = [reader, writer].map(|field| field.attributes.get("default"));
        // Normalization spells a number anew.
        let [read, written] = defaults.map(|text| text.map(|text| text.parse::<f64>().map_err(|_| text)));
        if defaults[0] != defaults[1]
            && read != written
            && !matches!((read, written), (Some(Ok(_)), Some(Err(_))) | (Some(Err(_)), Some(Ok(_))))
        {
            let sentence = |name: &str| {
                format!("The default of {name} changes, so a message without the field reads differently.")
            };
            return Some(Cause {
                kind: "DEFAULT_CHANGED",
                ..self.cause(&self.new.numbered[&number].name, &[], sentence)
            });
        }
        let value = unfit_value(reader, writer)?;
        let mut cause = self.type_change(number, ", so some values do not fit the reader");
        cause.probe.value = Some(value);
        Some(Cause { kind: "VALUE_DOES_NOT_FIT", ..cause })
    }
}
