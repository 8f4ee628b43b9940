//! Adds fields to an existing Protobuf schema, for the members of JSON samples that it lacks.

use super::proto_text::{Body, ProtoText};
use super::{Additions, Extended, added, misfit, missing, not_compared};
use crate::error::{CodecError, Result};
use crate::infer::avro::is_name;
use crate::infer::observed::{JsonKind, ObservedType, count_type, shown};
use crate::protobuf::ProtobufCodec;
use crate::protobuf::plan::{CompiledSchema, Field, FieldCardinality, FieldKind, Message, MessageId};
use std::collections::{BTreeMap, HashSet};
use std::ops::RangeInclusive;

const MAX_NUMBER: u64 = (1 << 29) - 1;
/// The field numbers that Protobuf reserves for its own implementation.
const OWN_NUMBERS: RangeInclusive<u64> = 19_000..=19_999;

/// Returns the `.proto` `text` with a new field for each member that the `samples` have and the schema lacks. The
/// samples are of `message_type`, or else of the first message. New fields avoid the numbers of `earlier_versions`.
pub(super) fn with_samples(
    text: &str,
    codec: &ProtobufCodec,
    message_type: Option<&str>,
    earlier_versions: &[String],
    samples: &ObservedType,
) -> Result<Extended> {
    let plan = codec.plan();
    let root = codec.named(message_type)?;
    let mut source = ProtoText::read(text);
    for version in earlier_versions {
        source.reserve_from_earlier_version(version);
    }

    let mut extender = SchemaExtender { plan, source: &source, additions: Additions::default(), notes: Vec::new() };
    let top_level_count = source.bodies.values().filter(|body| body.depth == 0).count();
    if message_type.is_none() && top_level_count > 1 {
        extender.notes.push(format!("the samples are taken as {}, the first message", plan.messages[root].name));
    }
    extender.compare(FieldKind::Message(root), "", samples)?;
    let SchemaExtender { additions, notes, .. } = extender;

    let mut new_members_by_message = BTreeMap::<_, Vec<_>>::new();
    for ((message, name), (path, observed)) in &additions.0 {
        new_members_by_message.entry(message).or_default().push(Member { name, path: path.clone(), observed });
    }

    let mut writer = Writer { source: &source, notes, names: HashSet::new(), types: 0 };
    let mut edits = Vec::new();
    for (name, members) in new_members_by_message {
        let Some((id, body)) = plan.message(name).zip(source.bodies.get(name)) else { continue };
        edits.push((body, writer.new_field_lines(&plan.messages[id], body, &members)?));
    }

    // Editing from the end of the text keeps the offsets of the remaining edits valid.
    edits.sort_by_key(|(body, _)| std::cmp::Reverse(body.end));
    let mut text = text.to_owned();
    for (body, lines) in &edits {
        body.append(&mut text, lines);
    }

    if !edits.is_empty() && earlier_versions.is_empty() {
        writer.notes.push("an earlier version may have used a new number without reserving it; lint finds that".into());
    }
    Ok(Extended { text: text.trim_end().to_owned(), notes: writer.notes })
}

struct SchemaExtender<'a> {
    plan: &'a CompiledSchema,
    source: &'a ProtoText<'a>,
    additions: Additions,
    notes: Vec<String>,
}

/// Fails if the samples have another kind of value than `wanted` at `path`. `null` stands for a field that is not set.
fn only(wanted: JsonKind, path: &str, observed: &ObservedType) -> Result<()> {
    let other = observed.kinds().into_iter().find(|&kind| kind != wanted && kind != JsonKind::Null);
    other.map_or(Ok(()), |kind| Err(misfit(path, kind)))
}

impl SchemaExtender<'_> {
    fn compare_field(&mut self, field: &Field, path: &str, observed: &ObservedType) -> Result<()> {
        let inner = format!("{path}/*");
        match field.count {
            FieldCardinality::Map(entry) => {
                only(JsonKind::Object, path, observed)?;
                let Some(of) = self.plan.messages[entry].fields.last().map(|value| value.kind) else { return Ok(()) };
                let mut values = observed.members.values().chain(observed.map.iter().map(|(_, values)| &**values));
                values.try_for_each(|value| self.compare(of, &inner, value))
            }
            FieldCardinality::List | FieldCardinality::PackedList => {
                only(JsonKind::Array, path, observed)?;
                observed.items.as_deref().map_or(Ok(()), |items| self.compare(field.kind, &inner, items))
            }
            _ => self.compare(field.kind, path, observed),
        }
    }

    fn compare(&mut self, of: FieldKind, path: &str, observed: &ObservedType) -> Result<()> {
        for kind in observed.kinds() {
            match (of, kind) {
                // A well-known type has a JSON form of its own, and gets no fields.
                (FieldKind::Message(id), _) if self.plan.messages[id].special.is_some() => {}
                (FieldKind::Message(id), JsonKind::Object) => self.compare_object(id, path, observed)?,
                (FieldKind::Integer(integer), JsonKind::Integer) if observed.has_long && !integer.has_64_bits => {
                    self.notes.push(format!("{path} stays {}, although a sample may need 64 bits", integer.name));
                }
                (FieldKind::Integer(integer), JsonKind::Number) if observed.has_large_number && integer.has_64_bits => {
                }
                (_, JsonKind::Null)
                | (FieldKind::Bool, JsonKind::Boolean)
                | (FieldKind::String | FieldKind::Bytes, JsonKind::String)
                | (FieldKind::Integer(_) | FieldKind::Enum(_), JsonKind::Integer | JsonKind::String)
                | (FieldKind::Float | FieldKind::Double, JsonKind::Integer | JsonKind::Number | JsonKind::String) => {}
                _ => return Err(misfit(path, kind)),
            }
        }
        Ok(())
    }

    fn compare_object(&mut self, id: MessageId, path: &str, observed: &ObservedType) -> Result<()> {
        let message = &self.plan.messages[id];
        if !self.source.bodies.contains_key(&message.name) {
            self.notes.push(not_compared(path, "its type is a group, or another subject defines it"));
            return Ok(());
        }
        if let Some((key, _)) = &observed.map {
            return Err(no_name(path, key));
        }
        for field in message.required.iter().map(|&at| &message.fields[at]) {
            let member = observed.members.get(&field.name).or(observed.members.get(&field.json_name));
            if !member.is_some_and(|member| observed.always_has(member)) {
                self.notes.push(missing(&format!("{path}/{}", field.name)));
            }
        }
        for (name, member) in &observed.members {
            let path = format!("{path}/{name}");
            match message.positions.get(name) {
                Some(&at) => self.compare_field(&message.fields[at], &path, member)?,
                None => self.additions.add(&message.name, name, path, member),
            }
        }
        Ok(())
    }
}

fn no_name(path: &str, key: &str) -> CodecError {
    CodecError::new(format_args!("{} is a message, and {key:?} cannot be the name of a new field", shown(path)))
}

/// An object member that the JSON samples have, and for which a new Protobuf field is declared.
struct Member<'a> {
    name: &'a str,
    path: String,
    observed: &'a ObservedType,
}

struct Writer<'a> {
    source: &'a ProtoText<'a>,
    notes: Vec<String>,
    /// The names already given to new Protobuf message types, so that none is used twice.
    names: HashSet<String>,
    types: usize,
}

/// Returns the JSON kind that the samples have at `path`, apart from `null`. It fails if they have none or several.
fn kind_of(path: &str, observed: &ObservedType) -> Result<JsonKind> {
    let mut kinds = observed.kinds().into_iter().filter(|&kind| kind != JsonKind::Null);
    match (kinds.next(), kinds.next()) {
        (Some(kind), None) => Ok(kind),
        (Some(one), Some(other)) => Err(no_type(path, &format!("it has both {} and {}", one.name(), other.name()))),
        (None, _) => Err(no_type(path, "no sample has a value there")),
    }
}

fn no_type(path: &str, why: &str) -> CodecError {
    CodecError::new(format_args!("{path} gets no Protobuf type, because {why}"))
}

/// Returns a field name in lower case without underscores. Two names with the same result may clash in generated code
/// or in JSON, as `order_id` and `orderId` do.
fn folded(name: &str) -> String {
    name.replace('_', "").to_ascii_lowercase()
}

fn free_number(after: u64, body: &Body<'_>) -> Result<u64> {
    let mut number = after + 1;
    let own = OWN_NUMBERS;
    while number <= MAX_NUMBER {
        let Some(range) = body.reserved_numbers.iter().chain([&own]).find(|range| range.contains(&number)) else {
            return Ok(number);
        };
        number = range.end().saturating_add(1);
    }
    Err(CodecError::new(format_args!("no field number after {after} is free")))
}

impl Writer<'_> {
    fn new_field_lines(&mut self, message: &Message, body: &Body<'_>, members: &[Member<'_>]) -> Result<Vec<String>> {
        self.notes.extend(members.iter().map(|member| added(&member.path)));
        let own: Vec<_> = message.fields.iter().filter(|field| !field.name.starts_with('[')).collect();
        self.lines(&own, body, members)
    }

    /// Returns the Protobuf lines that declare `members` as new fields, numbered after the existing fields `old`,
    /// followed by the nested messages that the new fields need.
    fn lines(&mut self, old: &[&Field], body: &Body<'_>, members: &[Member<'_>]) -> Result<Vec<String>> {
        let mut number = old.iter().map(|field| field.number).fold(body.highest, u64::max);
        let mut taken: HashSet<_> = old.iter().map(|field| folded(&field.name)).collect();
        taken.extend(
            body.reserved_names.iter().filter(|name| !name.starts_with(char::is_uppercase)).map(|name| folded(name)),
        );
        let mut lines = Vec::new();
        let mut messages = Vec::new();
        for member in members {
            let Member { name, path, .. } = member;
            if !is_name(name) || body.reserved_names.contains(name) || !taken.insert(folded(name)) {
                return Err(CodecError::new(format_args!(
                    "{path} cannot be a new field: its name is invalid, reserved, or too like another one"
                )));
            }
            number = free_number(number, body)?;
            lines.push(format!("{} {name} = {number};", self.declared(member, members, &mut messages)?));
        }
        Ok([lines, messages].concat())
    }

    /// Returns what stands before the name in the declaration of a new Protobuf field, such as `repeated string`. The
    /// lines of any new message types that the field needs are added to `messages`.
    fn declared(&mut self, member: &Member<'_>, beside: &[Member<'_>], messages: &mut Vec<String>) -> Result<String> {
        let Member { name, path, observed } = member;
        let (before, values, after) = match (kind_of(path, observed)?, &observed.map) {
            (JsonKind::Array, _) => ("repeated ", observed.items.as_deref(), ""),
            (JsonKind::Object, Some((key, values))) => {
                self.notes.push(format!(
                    "{path} is a map and not a message, because {key:?} is not a valid name in Protobuf"
                ));
                ("map<string, ", Some(&**values), ">")
            }
            _ => {
                let label = if self.source.is_edition { "" } else { "optional " };
                return Ok(format!("{label}{}", self.type_of(member, beside, messages)?));
            }
        };
        let path = format!("{path}/*");
        let observed = values.ok_or_else(|| no_type(&path, "no sample has a value there"))?;
        if observed.kinds().contains(&JsonKind::Null) {
            return Err(no_type(&path, "a list or map cannot hold null"));
        }
        Ok(format!("{before}{}{after}", self.type_of(&Member { name, path, observed }, beside, messages)?))
    }

    fn type_of(&mut self, member: &Member<'_>, beside: &[Member<'_>], messages: &mut Vec<String>) -> Result<String> {
        count_type(&mut self.types)?;
        let Member { name, path, observed } = member;
        Ok(match kind_of(path, observed)? {
            JsonKind::Boolean => "bool".to_owned(),
            JsonKind::String => "string".to_owned(),
            JsonKind::Integer => "int64".to_owned(),
            JsonKind::Number => {
                self.notes.extend(observed.rounding(path));
                "double".to_owned()
            }
            JsonKind::Object if observed.map.is_none() => {
                let name = self.message_name(name, beside);
                let inner = observed.members.iter();
                let inner: Vec<_> =
                    inner.map(|(name, observed)| Member { name, path: format!("{path}/{name}"), observed }).collect();
                messages.push(format!("message {name} {{"));
                messages.extend(self.lines(&[], &Body::default(), &inner)?.iter().map(|line| format!("  {line}")));
                messages.push("}".to_owned());
                name
            }
            _ => return Err(no_type(path, "a list or map cannot hold another one")),
        })
    }

    /// Returns a name for the new message type of `field`, such as `HomeAddress` for `home_address`. `Message` is
    /// appended while the name could clash with another type, a new field, or the entry type of a map.
    fn message_name(&mut self, field: &str, beside: &[Member<'_>]) -> String {
        let capital = |part: &str| part.split_at_checked(1).map(|(first, rest)| first.to_ascii_uppercase() + rest);
        let mut name: String = field.split('_').filter_map(capital).collect();
        if !name.starts_with(char::is_alphabetic) {
            name.insert_str(0, "Field");
        }
        while name.ends_with("Entry")
            || self.source.words.contains(name.as_str())
            || beside.iter().any(|member| member.name == name)
            || !self.names.insert(name.clone())
        {
            name.push_str("Message");
        }
        name
    }
}
