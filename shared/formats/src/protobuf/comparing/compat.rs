//! Checks whether a new Protobuf schema can read data written with an old one (protobuf-diff-rules.md).
//!
//! The reference implementation compares an imported message again at each field that has it, but not within itself.
//! Its list of differences depends on that, and its verdict does not. A check therefore first compares each pair of
//! messages only once, and repeats the reference's way only to list incompatibilities. Where that would take too long
//! or nest too deep, the list comes from comparing each pair once, and has fewer repetitions.

use std::collections::{BTreeMap, HashSet, VecDeque};

use super::difference_kind::ProtobufDifferenceKind;
use super::differences::{FoundDifferences, Report};
use super::message_place::MessagePlace;
use super::oneofs::{self, FieldComparison, Rules};
use super::side::{Side, TypeSource};
use super::type_kind::{ScalarGroup, TypeKind};
use crate::Difference;
use crate::budget::{Budget, Exceeded};
use crate::protobuf::limits::MAX_DEPTH;
use crate::protobuf::model::{Enum, Field, Label, Message, Type};
use crate::protobuf::parsing::names::TypeInfo;

/// The most fields, constants and types that a compatibility check compares inside the imported messages that fields
/// use. Like Confluent, it compares such a message again at each field that has it. Beyond this limit, the check starts
/// over and compares each pair of messages only once.
pub const MAX_WORK: usize = 100_000;

/// How many messages deep a check may descend, through nested messages and the types of fields. Beyond that, it starts
/// over, queues the message types of fields instead of entering them, and compares each pair only once.
pub const MAX_OPEN: usize = 120;

/// How much each compared field, constant or type counts towards the compatibility check's limit of work. It is more
/// than one because types are looked up by name.
const FIELD_STEPS: usize = 4;

/// Runs the compatibility check of the reader's schema `new` against the writer's schema `old`, and returns the
/// differences that `report` asks for.
///
/// # Errors
/// [`Exceeded`] if the check exceeds a limit.
pub(crate) fn compare<'a>(
    old: &Side<'a>,
    new: &Side<'a>,
    rules: Rules,
    report: Report,
    budget: &mut Budget,
) -> Result<Vec<Difference>, Exceeded> {
    let quick = if report == Report::Incompatible { compare_quickly(old, new, rules, budget) } else { Quick::Unknown };
    if let Quick::Listed(differences) = quick {
        return Ok(differences);
    }

    let mut comparison = Comparison::new(old, new, rules, report, MessageVisits::EachField, *budget);
    comparison.files();
    *budget = comparison.budget;
    match comparison.gave_up {
        None => {
            let has_missed_break = matches!(quick, Quick::Incompatible) && comparison.findings.incompatible() == 0;
            debug_assert!(!has_missed_break, "the two passes of a Protobuf check disagree");
            if !has_missed_break {
                return Ok(comparison.findings.into_differences());
            }
        }
        Some(GaveUp::Exceeded(what)) => return Err(what),
        Some(GaveUp::TooFar) => {}
    }

    let mut comparison = Comparison::new(old, new, rules, report, MessageVisits::EachPair, *budget);
    comparison.files();
    comparison.queued();
    *budget = comparison.budget;
    match comparison.gave_up {
        Some(GaveUp::Exceeded(what)) => Err(what),
        _ => Ok(comparison.findings.into_differences()),
    }
}

/// What the fast form of the compatibility check has found.
enum Quick {
    /// These are all incompatibilities, as Confluent would list them.
    Listed(Vec<Difference>),
    /// There is an incompatibility, but Confluent, which repeats an imported message at each field, may list more.
    Incompatible,
    Unknown,
}

/// Tries the fast form of the compatibility check, which compares each pair of messages once. Its list is Confluent's
/// if it is empty, or if no field's message type needed a comparison of its own. Otherwise, and if a limit is exceeded,
/// it leaves `budget` as it was.
fn compare_quickly<'a>(old: &Side<'a>, new: &Side<'a>, rules: Rules, budget: &mut Budget) -> Quick {
    let mut comparison = Comparison::new(old, new, rules, Report::Incompatible, MessageVisits::EachPair, *budget);
    comparison.files();
    while comparison.findings.incompatible() == 0
        && let Some(pair) = comparison.queue.pop_front()
    {
        comparison.compare_pair(&pair);
    }

    if comparison.gave_up.is_some() {
        return Quick::Unknown;
    }
    if comparison.findings.incompatible() > 0 && !comparison.pairs.is_empty() {
        return Quick::Incompatible;
    }
    *budget = comparison.budget;
    Quick::Listed(comparison.findings.into_differences())
}

/// Compares the two messages of `pair`, or the two files if it is `None`, without entering the message types of fields.
/// Returns the incompatibilities, and the pairs of message types that remain to be compared.
pub(crate) fn compare_one<'a>(
    old: &Side<'a>,
    new: &Side<'a>,
    pair: Option<&MessagePair<'a>>,
    rules: Rules,
    budget: &mut Budget,
) -> Result<(Vec<Difference>, VecDeque<MessagePair<'a>>), Exceeded> {
    let mut comparison = Comparison::new(old, new, rules, Report::Incompatible, MessageVisits::EachPair, *budget);
    match pair {
        Some(pair) => comparison.compare_pair(pair),
        None => comparison.files(),
    }
    *budget = comparison.budget;
    match comparison.gave_up {
        Some(GaveUp::Exceeded(what)) => Err(what),
        _ => Ok((comparison.findings.into_differences(), comparison.queue)),
    }
}

/// Why a comparison ended early.
#[derive(Clone, Copy)]
enum GaveUp {
    /// Comparing a message type again at each field that has it would take too long or nest too deep.
    TooFar,
    /// The check has exceeded a hard limit, such as its budget of work, so it fails instead of starting over.
    Exceeded(Exceeded),
}

/// How often a compatibility check compares an imported message that several fields have as their type.
#[derive(Clone, Copy, PartialEq, Eq)]
enum MessageVisits {
    /// An imported message that may have changed is compared again at each field that has it, as Confluent does.
    EachField,
    /// The imported messages that fields use are queued, and each pair of an old and a new one is compared only once.
    EachPair,
}

/// The old and the new version of the message type of a field, and that type's name without the package.
pub(crate) struct MessagePair<'a> {
    pub(crate) old: TypeInfo<'a>,
    pub(crate) new: TypeInfo<'a>,
    pub(crate) local_name: String,
}

struct Comparison<'c, 'a> {
    new: &'c Side<'a>,
    old: &'c Side<'a>,
    rules: Rules,
    findings: FoundDifferences,
    place: MessagePlace,
    /// The pairs of an old and a new message whose comparison is under way, so that a recursive message does not loop.
    open: HashSet<[*const Message; 2]>,
    /// The old and the new type of each map whose comparison is under way for the current field. This prevents a loop,
    /// because a map entry that is written as a message can have itself as its value. All are written in one scope, so
    /// equal texts are equal types.
    open_maps: Vec<(String, String)>,
    visits: MessageVisits,
    /// How many fields, constants and types were compared inside the message types of fields. See `MAX_WORK`.
    work: usize,
    /// The current depth of recursion: how many comparisons of two messages have begun and not yet ended.
    depth: usize,
    /// The number of message-typed fields through which the comparison has descended to reach the current message.
    steps: usize,
    gave_up: Option<GaveUp>,
    budget: Budget,
    pairs: HashSet<(*const Type, *const Type)>,
    queue: VecDeque<MessagePair<'a>>,
}

impl<'c, 'a> Comparison<'c, 'a> {
    fn new(
        old: &'c Side<'a>,
        new: &'c Side<'a>,
        rules: Rules,
        report: Report,
        visits: MessageVisits,
        budget: Budget,
    ) -> Self {
        let package = |side: &Side<'a>| side.file.package.clone().unwrap_or_default();
        Self {
            new,
            old,
            rules,
            findings: FoundDifferences::new(report),
            place: MessagePlace::new(&package(old), &package(new), ""),
            open: HashSet::new(),
            open_maps: Vec::new(),
            visits,
            work: 0,
            depth: 0,
            steps: 0,
            gave_up: None,
            budget,
            pairs: HashSet::new(),
            queue: VecDeque::new(),
        }
    }

    /// Records a difference. Its path is that of the current message, followed by `steps` such as a field's number.
    fn add_at(&mut self, steps: &[&str], kind: ProtobufDifferenceKind) {
        let path = &self.place.path;
        self.findings.add(kind, || {
            let all: Vec<&str> = path.iter().map(String::as_str).chain(steps.iter().copied()).collect();
            format!("#/{}", all.join("/"))
        });
    }

    fn files(&mut self) {
        if self.old.file.package != self.new.file.package {
            self.add_at(&[], ProtobufDifferenceKind::PackageChanged);
        }
        let old = self.old;
        let new = self.new;
        self.types(&old.file.types, &new.file.types);
    }

    /// Compares the messages and enums that two versions declare in one file or message, and pairs them by name. The
    /// entry message of a map is not reported as added or removed.
    fn types(&mut self, old: &'a [Type], new: &'a [Type]) {
        if !self.try_charge(old.len() + new.len()) {
            return;
        }

        let old_messages = messages(old);
        let new_messages = messages(new);
        for (name, (old_index, old_message)) in &old_messages {
            self.place.enter(name);
            match new_messages.get(name) {
                None => {
                    let definition = self.old.linker.resolve_type(&self.place.old_scope, name);
                    if definition.is_some_and(|(_, info)| !info.is_map) {
                        self.add_at(&[], ProtobufDifferenceKind::MessageRemoved);
                    }
                }
                Some((new_index, new_message)) => {
                    self.messages(old_message, new_message);
                    if old_index != new_index {
                        self.add_at(&[], ProtobufDifferenceKind::MessageMoved);
                    }
                }
            }
            self.place.leave();
        }

        for name in new_messages.keys().filter(|name| !old_messages.contains_key(*name)) {
            self.place.enter(name);
            let definition = self.new.linker.resolve_type(&self.place.new_scope, name);
            if definition.is_some_and(|(_, info)| !info.is_map) {
                self.add_at(&[], ProtobufDifferenceKind::MessageAdded);
            }
            self.place.leave();
        }

        self.enums(&enums(old), &enums(new));
    }

    fn enums(&mut self, old: &BTreeMap<&str, &Enum>, new: &BTreeMap<&str, &Enum>) {
        for (name, old) in old {
            match new.get(name) {
                None => self.add_at(&[name], ProtobufDifferenceKind::EnumRemoved),
                Some(new) => self.constants(name, old, new),
            }
        }
        for name in new.keys().filter(|name| !old.contains_key(*name)) {
            self.add_at(&[name], ProtobufDifferenceKind::EnumAdded);
        }
    }

    fn constants(&mut self, name: &str, old: &Enum, new: &Enum) {
        if !self.try_charge(old.constants.len() + new.constants.len()) {
            return;
        }
        let [old, new] = [old, new].map(|one| -> BTreeMap<i32, &str> {
            one.constants.iter().map(|constant| (constant.number, constant.name.as_str())).collect()
        });
        for (number, constant) in &old {
            let kind = match new.get(number) {
                None => ProtobufDifferenceKind::EnumConstRemoved,
                Some(same) if same == constant => continue,
                Some(_) => ProtobufDifferenceKind::EnumConstChanged,
            };
            self.add_at(&[name, &number.to_string()], kind);
        }
        for number in new.keys().filter(|number| !old.contains_key(number)) {
            self.add_at(&[name, &number.to_string()], ProtobufDifferenceKind::EnumConstAdded);
        }
    }

    /// Charges the budget for `work` compared items. Returns `false` if the comparison has reached a limit.
    fn try_charge(&mut self, work: usize) -> bool {
        self.spend(FIELD_STEPS * work);
        // The messages at the top are compared once in either way.
        if self.steps > 0 {
            self.work += work;
            if self.visits == MessageVisits::EachField && (self.work > MAX_WORK || self.depth > MAX_OPEN) {
                self.gave_up.get_or_insert(GaveUp::TooFar);
            }
        }
        self.gave_up.is_none()
    }

    fn spend(&mut self, steps: usize) {
        if let Err(what) = self.budget.spend(steps) {
            self.gave_up.get_or_insert(GaveUp::Exceeded(what));
        }
    }

    fn messages(&mut self, old: &'a Message, new: &'a Message) {
        self.spend(size(old) + size(new));
        if !self.try_charge(1) {
            return;
        }
        self.depth += 1;
        let key = [old, new].map(std::ptr::from_ref);
        let entered = self.open.insert(key);
        if entered {
            oneofs::compare(self, old, new);
        }
        self.types(&old.types, &new.types);
        if entered {
            self.open.remove(&key);
        }
        self.depth -= 1;
    }

    /// Whether two versions of a field are the same scalar field. Most are, and then need no path for differences.
    fn is_unchanged_scalar(&self, old: &Field, new: &Field) -> bool {
        (&old.type_name, &old.name, old.label, old.is_delimited)
            == (&new.type_name, &new.name, new.label, new.is_delimited)
            && self.old.means_scalar(&old.type_name)
            && self.new.means_scalar(&new.type_name)
    }

    fn field_types(&mut self, steps: &[&str], labels: (Option<Label>, Option<Label>), old_type: &str, new_type: &str) {
        let old_info = self.old.resolve_field_type(&self.place.old_scope, old_type);
        let new_info = self.new.resolve_field_type(&self.place.new_scope, new_type);
        let old_map = map_of(old_info.as_ref());
        let new_map = map_of(new_info.as_ref());
        let old_type = old_map.as_deref().unwrap_or(old_type);
        let new_type = new_map.as_deref().unwrap_or(new_type);
        let old_kind = TypeKind::of(old_type, old_info.as_ref());
        let new_kind = TypeKind::of(new_type, new_info.as_ref());
        match (old_kind, new_kind) {
            (TypeKind::Scalar(old), TypeKind::Scalar(new)) => self.scalars(steps, labels, old, new),
            (TypeKind::Map(old), TypeKind::Map(new)) => {
                let pair = (old_type.to_owned(), new_type.to_owned());
                self.maps(steps, pair, old, new);
            }
            (TypeKind::Message, TypeKind::Message) => {
                self.named_types(steps, old_type, old_info, new_type, new_info);
            }
            _ => self.add_at(steps, ProtobufDifferenceKind::FieldKindChanged),
        }
    }

    fn maps(&mut self, steps: &[&str], pair: (String, String), old: (&str, &str), new: (&str, &str)) {
        self.spend(FIELD_STEPS);
        if self.open_maps.len() == MAX_DEPTH {
            self.gave_up.get_or_insert(GaveUp::Exceeded(Exceeded::Pairs(MAX_DEPTH)));
        }
        if self.gave_up.is_some() || self.open_maps.contains(&pair) {
            return;
        }
        self.open_maps.push(pair);
        self.field_types(steps, (None, None), old.0, new.0);
        self.field_types(steps, (None, None), old.1, new.1);
        self.open_maps.pop();
    }

    fn scalars(&mut self, steps: &[&str], labels: (Option<Label>, Option<Label>), old: ScalarGroup, new: ScalarGroup) {
        if old != new {
            self.add_at(steps, ProtobufDifferenceKind::FieldScalarKindChanged);
            return;
        }
        // A change counts only where both are written.
        let (Some(old_label), Some(new_label)) = labels else { return };
        if old_label != new_label {
            let text = old == ScalarGroup::Text;
            let kind = if text {
                ProtobufDifferenceKind::FieldStringOrBytesLabelChanged
            } else {
                ProtobufDifferenceKind::FieldNumericLabelChanged
            };
            self.add_at(steps, kind);
        }
    }

    /// Compares the message types of the field at the path `steps`. `old_type` and `new_type` are the names as written.
    /// `old` and `new` are the full name and definition that each resolves to, if any.
    fn named_types(
        &mut self,
        steps: &[&str],
        old_type: &str,
        old: Option<(String, TypeInfo<'a>)>,
        new_type: &str,
        new: Option<(String, TypeInfo<'a>)>,
    ) {
        let (Some((old_name, old)), Some((new_name, new))) = (old, new) else {
            if old_type != new_type {
                self.add_at(steps, ProtobufDifferenceKind::FieldNamedTypeChanged);
            }
            return;
        };

        let local_name = local_name(&old_name, old.package);
        if local_name != self::local_name(&new_name, new.package) {
            self.add_at(steps, ProtobufDifferenceKind::FieldNamedTypeChanged);
            return;
        }

        // Messages of the file itself are compared where they are declared, and an unchanged import cannot differ.
        let old_source = self.old.source(old.origin);
        let new_source = self.new.source(new.origin);
        if old_source == new_source && old_source != TypeSource::Unknown {
            return;
        }

        let pair = MessagePair { old, new, local_name: local_name.to_owned() };
        match self.visits {
            MessageVisits::EachPair => self.enqueue(pair),
            MessageVisits::EachField => {
                let incompatibilities_before = self.findings.incompatible();
                self.compare_pair(&pair);
                if self.findings.incompatible() > incompatibilities_before {
                    self.add_at(steps, ProtobufDifferenceKind::FieldNamedTypeChanged);
                }
            }
        }
    }

    /// Compares the old and the new version of a field's message type. The paths of the differences begin with that
    /// type's name, and not with the field.
    fn compare_pair(&mut self, pair: &MessagePair<'a>) {
        let (Some(old), Some(new)) = (pair.old.message(), pair.new.message()) else { return };
        let place = MessagePlace::new(pair.old.package, pair.new.package, &pair.local_name);
        let before = std::mem::replace(&mut self.place, place);
        // In the scope of this message, the same text can mean another map.
        let outer_maps = std::mem::take(&mut self.open_maps);
        self.steps += 1;
        self.messages(old, new);
        self.steps -= 1;
        self.open_maps = outer_maps;
        self.place = before;
    }

    fn enqueue(&mut self, pair: MessagePair<'a>) {
        let key = (std::ptr::from_ref(pair.old.definition), std::ptr::from_ref(pair.new.definition));
        if self.pairs.insert(key) {
            self.queue.push_back(pair);
        }
    }

    fn queued(&mut self) {
        while let Some(pair) = self.queue.pop_front() {
            self.compare_pair(&pair);
        }
    }
}

impl<'a> FieldComparison<'a> for Comparison<'_, 'a> {
    fn rules(&self) -> Rules {
        self.rules
    }

    fn difference(&mut self, steps: &[&str], kind: ProtobufDifferenceKind) {
        self.add_at(steps, kind);
    }

    fn fields(&mut self, oneof: Option<&str>, old: &'a Field, new: &'a Field) {
        if !self.try_charge(1) || self.is_unchanged_scalar(old, new) {
            return;
        }
        let tag = new.tag.to_string();
        let steps: Vec<&str> = oneof.into_iter().chain([tag.as_str()]).collect();
        if old.name != new.name {
            self.add_at(&steps, ProtobufDifferenceKind::FieldNameChanged);
        }
        if old.is_delimited != new.is_delimited {
            self.add_at(&steps, ProtobufDifferenceKind::FieldEncodingChanged);
        }
        self.field_types(&steps, (old.label, new.label), &old.type_name, &new.type_name);
    }
}

/// Counts the fields of a message, its oneofs, and the fields in those, as a measure of the work of comparing it.
fn size(message: &Message) -> usize {
    message.fields.len() + message.oneofs.items.iter().map(|oneof| 1 + oneof.fields.len()).sum::<usize>()
}

/// Returns the messages among `types` by name, each with its position among those messages.
fn messages(types: &[Type]) -> BTreeMap<&str, (usize, &Message)> {
    let messages = types.iter().filter_map(Type::message).enumerate();
    messages.map(|(index, message)| (message.name.as_str(), (index, message))).collect()
}

fn enums(types: &[Type]) -> BTreeMap<&str, &Enum> {
    types.iter().filter_map(Type::as_enum).map(|one| (one.name.as_str(), one)).collect()
}

/// Returns the text `map<KEY, VALUE>` if the resolved type is the entry message of a map. Returns `None` for any other
/// type, and for an entry that lacks its `key` or `value` field.
fn map_of(info: Option<&(String, TypeInfo<'_>)>) -> Option<String> {
    info.filter(|(_, info)| info.is_map).and_then(|(_, info)| info.map_type().ok())
}

fn local_name<'n>(full_name: &'n str, package: &str) -> &'n str {
    full_name.strip_prefix(package).and_then(|rest| rest.strip_prefix('.')).unwrap_or(full_name)
}
