//! Compiles Protobuf file descriptors into the tables of message types that the encoder and decoder use. The field
//! numbers in this file are those of `descriptor.proto`.

use super::plan::{
    CompiledSchema, Enum, Field, FieldCardinality, FieldKind, Integer, Message, MessageId, WellKnownType,
};
use super::wire::{Fields, MAX_NUMBER, SIZED};
use crate::error::{CodecError, Result};
use crate::text::print;
use std::collections::HashMap;

/// The limit on the total bytes of all full names that are built while a schema is compiled, including the candidates
/// that are tried in resolving a type name.
const MAX_NAME_WORK: usize = 64 << 20;
const TYPE_GROUP: u64 = 10;
const CLOSED: u64 = 2;
/// The field number of `packed` in `FieldOptions`.
const PACKED_OPTION: u64 = 2;
const LABEL_REQUIRED: u64 = 2;
const LABEL_REPEATED: u64 = 3;

/// The field numbers of `FieldDescriptorProto`.
mod field_proto {
    pub(super) const NAME: u64 = 1;
    pub(super) const EXTENDEE: u64 = 2;
    pub(super) const NUMBER: u64 = 3;
    pub(super) const LABEL: u64 = 4;
    pub(super) const TYPE: u64 = 5;
    pub(super) const TYPE_NAME: u64 = 6;
    pub(super) const DEFAULT_VALUE: u64 = 7;
    pub(super) const OPTIONS: u64 = 8;
    pub(super) const ONEOF_INDEX: u64 = 9;
    pub(super) const JSON_NAME: u64 = 10;
    pub(super) const PROTO3_OPTIONAL: u64 = 17;
}

/// The parts of a `.proto` file that are needed to find the type that a record's message indexes name.
pub(super) struct File {
    pub(super) name: String,
    pub(super) package: String,
    pub(super) messages: Vec<MessageId>,
    pub(super) public_imports: Vec<String>,
}

/// The settings that a Protobuf message or enum inherits from its file and from the messages that enclose it.
#[derive(Clone, Copy)]
struct Inherited {
    is_proto3: bool,
    has_closed_enums: bool,
}

impl Inherited {
    /// Returns these settings, updated by the Protobuf editions feature `enum_type` (open or closed enums) if the
    /// `options` of a file, message or enum set it. `features` is the field number of the features in `options`.
    fn with(self, options: &Fields<'_>, features: u64) -> Result<Self> {
        let enum_type = options.message(features)?.number(2);
        Ok(Self { has_closed_enums: enum_type.map_or(self.has_closed_enums, |value| value == CLOSED), ..self })
    }
}

/// The descriptors of Protobuf fields that are compiled later, once all types are known. `owner` is their message, or
/// `None` if they are extensions.
struct UnresolvedFields<'a> {
    owner: Option<MessageId>,
    scope: String,
    fields: Vec<Fields<'a>>,
    is_proto3: bool,
}

#[derive(Default)]
struct Reader<'a> {
    plan: CompiledSchema,
    waiting: Vec<UnresolvedFields<'a>>,
    name_work: usize,
}

pub(super) fn read(descriptors: &[Vec<u8>]) -> Result<(CompiledSchema, Vec<File>)> {
    let mut reader = Reader::default();
    let files = descriptors.iter().map(|bytes| reader.file(&Fields::read(bytes)?)).collect::<Result<_>>()?;
    for waiting in std::mem::take(&mut reader.waiting) {
        waiting.fields.iter().try_for_each(|field| reader.add_field(&waiting, field))?;
    }
    let mut plan = reader.plan;
    plan.messages.iter_mut().try_for_each(index)?;
    for id in 0..plan.messages.len() {
        plan.messages[id].special = special(&plan, &plan.messages[id]);
    }
    Ok((plan, files))
}

impl<'a> Reader<'a> {
    fn file(&mut self, file: &Fields<'a>) -> Result<File> {
        let package = file.text(2).unwrap_or_default();
        let syntax = file.text(12);
        // A text without a syntax line may come from an edition, whose enums are open. Printing their numbers loses
        // nothing.
        let inherited = Inherited { is_proto3: syntax == Some("proto3"), has_closed_enums: syntax == Some("proto2") };
        let messages = self.types(file, [4, 5, 7], package, inherited.with(&file.message(8)?, 50)?)?;
        let imports: Vec<_> = file.all(3).map(|path| path.bytes).collect();
        let public = file.all(10).filter_map(|index| imports.get(usize::try_from(index.bits).ok()?));
        let public_imports = public.map(|path| String::from_utf8_lossy(path).into_owned()).collect();
        Ok(File {
            name: file.text(1).unwrap_or_default().to_owned(),
            package: package.to_owned(),
            messages,
            public_imports,
        })
    }

    fn full_name(&mut self, scope: &str, name: &str) -> Result<String> {
        self.name_work += scope.len() + name.len();
        if self.name_work > MAX_NAME_WORK {
            return Err(CodecError::of_schema(format_args!("its full names need more than {MAX_NAME_WORK} bytes")));
        }
        Ok(if scope.is_empty() { name.to_owned() } else { format!("{scope}.{name}") })
    }

    /// Reads the messages, enums and extensions in `owner`, the descriptor of a file or message, and returns the ids of
    /// the messages. `numbers` are the field numbers of these three lists in the descriptor.
    fn types(
        &mut self,
        owner: &Fields<'a>,
        numbers: [u64; 3],
        scope: &str,
        inherited: Inherited,
    ) -> Result<Vec<MessageId>> {
        let [messages, enums, extensions] = numbers.map(|number| owner.messages(number));
        enums?.iter().try_for_each(|one| self.enumeration(one, scope, inherited))?;
        self.waiting.push(UnresolvedFields {
            owner: None,
            scope: scope.to_owned(),
            fields: extensions?,
            is_proto3: inherited.is_proto3,
        });
        messages?.iter().map(|message| self.message(message, scope, inherited)).collect()
    }

    fn message(&mut self, message: &Fields<'a>, scope: &str, inherited: Inherited) -> Result<MessageId> {
        let id = self.plan.messages.len();
        let options = message.message(7)?;
        let name = self.full_name(scope, message.text(1).unwrap_or_default())?;
        let is_map_entry = options.number(7) == Some(1);
        self.plan.types.entry(name.clone()).or_insert(FieldKind::Message(id));
        self.plan.messages.push(Message { name: name.clone(), is_map_entry, ..Message::default() });
        self.plan.messages[id].nested = self.types(message, [3, 4, 6], &name, inherited.with(&options, 12)?)?;
        self.waiting.push(UnresolvedFields {
            owner: Some(id),
            scope: name,
            fields: message.messages(2)?,
            is_proto3: inherited.is_proto3,
        });
        Ok(id)
    }

    #[expect(clippy::cast_possible_truncation, reason = "an int32 is written with its sign extended")]
    fn enumeration(&mut self, one: &Fields<'a>, scope: &str, inherited: Inherited) -> Result<()> {
        let name = self.full_name(scope, one.text(1).unwrap_or_default())?;
        let constant =
            |value: &Fields<'_>| (value.text(1).unwrap_or_default().to_owned(), value.number(2).unwrap_or(0) as i32);
        let constants: Vec<_> = one.messages(2)?.iter().map(constant).collect();
        let first =
            constants.first().ok_or_else(|| CodecError::of_schema(format_args!("{name} has no value")))?.0.clone();
        let names = constants.iter().rev().map(|(name, number)| (*number, name.clone())).collect();
        let is_closed = inherited.with(&one.message(3)?, 7)?.has_closed_enums;
        self.plan.types.entry(name.clone()).or_insert(FieldKind::Enum(self.plan.enums.len()));
        self.plan.enums.push(Enum { name, first, names, numbers: constants.into_iter().collect(), is_closed });
        Ok(())
    }

    /// Finds the Protobuf message or enum that the type `name` means in `scope`, searching from the innermost scope
    /// outwards. A name with a leading dot is already complete.
    fn resolve(&mut self, scope: &str, name: &str) -> Result<FieldKind> {
        let (mut scope, relative) = name.strip_prefix('.').map_or((scope, name), |full| ("", full));
        loop {
            let candidate = self.full_name(scope, relative)?;
            if let Some(kind) = self.plan.types.get(&candidate) {
                return Ok(*kind);
            }
            if scope.is_empty() {
                return Err(CodecError::of_schema(format_args!("the type {name} is not defined")));
            }
            scope = scope.rsplit_once('.').map_or("", |(outer, _)| outer);
        }
    }

    /// Compiles a `FieldDescriptorProto`, and adds it to its message. If `place` has no owner, the field is an
    /// extension, which is added to the message that it extends under the name `[full.name]`.
    fn add_field(&mut self, place: &UnresolvedFields<'_>, field: &Fields<'_>) -> Result<()> {
        let kind = match field.number(field_proto::TYPE).and_then(scalar) {
            Some(scalar) => scalar,
            None => self.resolve(&place.scope, field.text(field_proto::TYPE_NAME).unwrap_or_default())?,
        };

        let declared_name = field.text(field_proto::NAME).unwrap_or_default();
        let (owner, name, json_name) = if let Some(owner) = place.owner {
            let json_name = field.text(field_proto::JSON_NAME).map_or_else(|| camel_case(declared_name), str::to_owned);
            (owner, declared_name.to_owned(), json_name)
        } else {
            // Options extend messages that a file need not import here, and no record can hold those.
            let extendee = field.text(field_proto::EXTENDEE).unwrap_or_default();
            let Ok(FieldKind::Message(owner)) = self.resolve(&place.scope, extendee) else {
                return Ok(());
            };
            let name = format!("[{}]", self.full_name(&place.scope, declared_name)?);
            (owner, name.clone(), name)
        };

        let count = self.cardinality(place, field, kind)?;
        // The oneof of an optional field has no other field.
        let is_proto3_optional = field.number(field_proto::PROTO3_OPTIONAL) == Some(1);
        let oneof = if is_proto3_optional { None } else { field.number(field_proto::ONEOF_INDEX) };
        let number = field.number(field_proto::NUMBER).unwrap_or(0);
        let is_group = field.number(field_proto::TYPE) == Some(TYPE_GROUP);
        let label = print::label(&name);
        let default = field.text(field_proto::DEFAULT_VALUE).map(str::to_owned);
        self.plan.messages[owner].fields.push(Field {
            name,
            json_name,
            label,
            number,
            kind,
            count,
            is_group,
            oneof,
            default,
        });
        Ok(())
    }

    fn cardinality(
        &self,
        place: &UnresolvedFields<'_>,
        field: &Fields<'_>,
        kind: FieldKind,
    ) -> Result<FieldCardinality> {
        let is_packed =
            field.message(field_proto::OPTIONS)?.number(PACKED_OPTION).map_or(place.is_proto3, |flag| flag == 1);
        let is_plain_proto3 =
            place.is_proto3 && place.owner.is_some() && field.number(field_proto::ONEOF_INDEX).is_none();

        Ok(match (field.number(field_proto::LABEL), kind) {
            (Some(LABEL_REPEATED), FieldKind::Message(entry)) if self.plan.messages[entry].is_map_entry => {
                FieldCardinality::Map(entry)
            }
            (Some(LABEL_REPEATED), _) if is_packed && kind.wire_type() != SIZED => FieldCardinality::PackedList,
            (Some(LABEL_REPEATED), _) => FieldCardinality::List,
            (Some(LABEL_REQUIRED), _) => FieldCardinality::Required,
            _ if is_plain_proto3 && !matches!(kind, FieldKind::Message(_)) => FieldCardinality::Implicit,
            _ => FieldCardinality::Optional,
        })
    }
}

fn scalar(number: u64) -> Option<FieldKind> {
    let integer = |name| FieldKind::Integer(Integer::named(name));
    Some(match number {
        1 => FieldKind::Double,
        2 => FieldKind::Float,
        3 => integer("int64"),
        4 => integer("uint64"),
        5 => integer("int32"),
        6 => integer("fixed64"),
        7 => integer("fixed32"),
        8 => FieldKind::Bool,
        9 => FieldKind::String,
        12 => FieldKind::Bytes,
        13 => integer("uint32"),
        15 => integer("sfixed32"),
        16 => integer("sfixed64"),
        17 => integer("sint32"),
        18 => integer("sint64"),
        _ => return None,
    })
}

pub(super) fn camel_case(name: &str) -> String {
    let mut words = name.split('_');
    let mut camel = words.next().unwrap_or_default().to_owned();
    for word in words {
        let mut letters = word.chars();
        camel.extend(letters.next().map(|first| first.to_ascii_uppercase()));
        camel.extend(letters);
    }
    camel
}

/// Sorts the fields of a message by number, and refuses invalid or duplicate ones. Then fills `message.positions`,
/// which finds a field by its name or JSON name, and `message.required`.
fn index(message: &mut Message) -> Result<()> {
    let refuse = |problem: String| Err(CodecError::of_schema(format_args!("{} {problem}", message.name)));
    message.fields.sort_by_key(|field| field.number);

    let mut positions = HashMap::new();
    for (position, field) in message.fields.iter().enumerate() {
        if !(1..=MAX_NUMBER).contains(&field.number) {
            return refuse(format!("has no valid number for {}", field.name));
        }
        if position > 0 && message.fields[position - 1].number == field.number {
            return refuse(format!("has two fields with the number {}", field.number));
        }
        if positions.insert(field.name.clone(), position).is_some() {
            return refuse(format!("has two fields named {}", field.name));
        }
    }

    let is_valid_key = |key: &Field| matches!(key.kind, FieldKind::Integer(_) | FieldKind::Bool | FieldKind::String);
    let has_entry_fields =
        matches!(&message.fields[..], [key, value] if is_valid_key(key) && value.number == 2 && !value.is_repeated());
    if message.is_map_entry && !has_entry_fields {
        return refuse("is not a valid map entry".to_owned());
    }

    for (position, field) in message.fields.iter().enumerate() {
        positions.entry(field.json_name.clone()).or_insert(position);
        if field.count == FieldCardinality::Required {
            message.required.push(position);
        }
    }
    message.positions = positions;
    Ok(())
}

/// Returns which well-known type with a JSON form of its own `message` is, if any. Its fields must match too, because a
/// schema may define other fields under a well-known name.
fn special(plan: &CompiledSchema, message: &Message) -> Option<WellKnownType> {
    let name = message.name.strip_prefix("google.protobuf.")?;
    let is_type_named = |kind: FieldKind, name: &str| plan.types.get(&format!("google.protobuf.{name}")) == Some(&kind);

    // All well-known types number their fields from 1 without gaps.
    let mut kinds = Vec::new();
    for (field, expected_number) in message.fields.iter().zip(1..) {
        if field.number != expected_number {
            return None;
        }
        kinds.push(field.kind);
    }
    let has_repeated_field = message.fields.iter().any(Field::is_repeated);

    Some(match (name, &kinds[..], has_repeated_field) {
        ("Any", [FieldKind::String, FieldKind::Bytes], false) => WellKnownType::Any,
        ("Timestamp", [FieldKind::Integer(_), FieldKind::Integer(_)], false) => WellKnownType::Timestamp,
        ("Duration", [FieldKind::Integer(_), FieldKind::Integer(_)], false) => WellKnownType::Duration,
        ("FieldMask", [FieldKind::String], true) => WellKnownType::FieldMask,
        ("Value", [FieldKind::Enum(_), FieldKind::Double, FieldKind::String, FieldKind::Bool, object, list], false)
            if is_type_named(*object, "Struct") && is_type_named(*list, "ListValue") =>
        {
            WellKnownType::Value
        }
        ("Struct" | "ListValue", [FieldKind::Message(_)], true) => WellKnownType::Transparent,
        // The wrappers, such as `Int32Value`.
        (_, [kind], false)
            if name.ends_with("Value") && !matches!(kind, FieldKind::Message(_) | FieldKind::Enum(_)) =>
        {
            WellKnownType::Transparent
        }
        _ => return None,
    })
}
