//! Encodes a value in Protobuf's JSON mapping directly as a Protobuf message, with fields and map keys in order.

use super::plan::{CompiledSchema, Field, FieldCardinality, FieldKind, Integer, Message, MessageId, WellKnownType};
use super::well_known;
use super::wire::{END_GROUP, FIXED32, FIXED64, SIZED, START_GROUP, VARINT, insert_length, put_key, put_sized};
use crate::binary::{put_varint, zigzag};
use crate::error::{CodecError, Result};
use crate::limits::ValueCounter;
use crate::text::{Digits, Json, Member, finite, nearest};
use base64::Engine;
use base64::engine::general_purpose::{GeneralPurpose, NO_PAD};

/// The base64 decoder for `bytes` fields. Like Protobuf's libraries, it ignores the bits after the last byte.
const BASE64: GeneralPurpose =
    GeneralPurpose::new(&base64::alphabet::STANDARD, NO_PAD.with_decode_allow_trailing_bits(true));

/// Writes a JSON value as Protobuf's bytes. The caller must have checked the value's depth.
pub(super) struct Encoder<'a> {
    pub(super) plan: &'a CompiledSchema,
    pub(super) out: Vec<u8>,
    pub(super) tally: ValueCounter,
}

/// A member of a JSON object, with the position of the field that it sets.
struct SetField<'m, 't> {
    position: usize,
    name: &'m str,
    value: &'m Json<'t>,
}

fn conflict(first_name: &str, second_name: &str) -> CodecError {
    CodecError::new(format_args!("only one of {first_name} and {second_name} can be set"))
}

/// Returns the member `value` of an `Any`, if that is its only member beside `@type`.
fn value_member_of_any<'m, 't>(members: &'m [Member<'t>]) -> Option<&'m Json<'t>> {
    let (name, value) = members.iter().find(|(name, _)| name != "@type")?;
    (name == "value" && members.len() == 2).then_some(value)
}

/// Returns whether an `Any` that holds `message` has its fields beside `@type`, and not under `value`.
fn has_inline_fields(message: &Message, has_value_member: bool) -> bool {
    // Go and earlier releases write `Empty` with a value.
    let is_empty_with_value = has_value_member && message.name == "google.protobuf.Empty";
    message.special.is_none() && !is_empty_with_value
}

impl Encoder<'_> {
    /// Writes `value` as the fields of the message `id`, without a key or length. An ordinary message is a JSON object,
    /// and the well-known types have JSON forms of their own.
    pub(super) fn message(&mut self, id: MessageId, value: &Json<'_>) -> Result<()> {
        let message = &self.plan.messages[id];
        let wrong_value = || value.is_not(&message.name);
        match (message.special, value) {
            (None, Json::Object(members)) => self.members(message, members.iter()),
            (Some(WellKnownType::Any), Json::Object(members)) => self.any(members),
            (Some(WellKnownType::Timestamp), Json::String(text)) => {
                well_known::parse_timestamp(text).map(|parts| self.seconds(parts)).ok_or_else(wrong_value)
            }
            (Some(WellKnownType::Duration), Json::String(text)) => {
                well_known::parse_duration(text).map(|parts| self.seconds(parts)).ok_or_else(wrong_value)
            }
            (Some(WellKnownType::FieldMask), Json::String(text)) if text.is_empty() => Ok(()),
            (Some(WellKnownType::FieldMask), Json::String(text)) => text.split(',').try_for_each(|path| {
                put_key(&mut self.out, 1, SIZED);
                well_known::parse_path(path)
                    .map(|path| put_sized(&mut self.out, path.as_bytes()))
                    .ok_or_else(wrong_value)
            }),
            (Some(WellKnownType::Transparent), _) => self.field(&message.fields[0], value),
            (Some(WellKnownType::Value), _) => {
                // `google.protobuf.Value` has one field for each kind of JSON value.
                let position = match value {
                    Json::Null => 0,
                    Json::Number(_) => 1,
                    Json::String(_) => 2,
                    Json::Bool(_) => 3,
                    Json::Object(_) => 4,
                    Json::Array(_) => 5,
                };
                self.keyed(&message.fields[position], value).map(drop)
            }
            _ => Err(wrong_value()),
        }
    }

    /// Writes the members of a JSON object as the fields of `message`, in the order of their numbers. It refuses an
    /// unknown member, two members for one field or oneof, and a missing required field.
    fn members<'m, 't: 'm>(&mut self, message: &Message, members: impl Iterator<Item = &'m Member<'t>>) -> Result<()> {
        let mut set_fields: Vec<SetField<'m, 't>> = Vec::new();
        let mut set_oneofs = Vec::new();
        for (name, value) in members {
            // Members usually come in the order of the fields, which saves the lookup by name.
            let is_next = message.fields.get(set_fields.len()).is_some_and(|field| field.name == *name);
            let position = if is_next { Some(set_fields.len()) } else { message.positions.get(&**name).copied() };
            let Some(position) = position else {
                return Err(CodecError::new(format_args!("{} has no such field", message.name)).within(name));
            };

            let field = &message.fields[position];
            if value.is_null() && !self.takes_null(field) {
                continue;
            }
            set_fields.push(SetField { position, name, value });
            if let Some(oneof) = field.oneof {
                set_oneofs.push((oneof, name));
            }
        }

        // After sorting, members that conflict are neighbours.
        set_fields.sort_by_key(|field| field.position);
        set_oneofs.sort_unstable();
        if let Some([first, second]) = set_fields.windows(2).find(|pair| pair[0].position == pair[1].position) {
            return Err(conflict(first.name, second.name));
        }
        if let Some([(_, first_name), (_, second_name)]) = set_oneofs.windows(2).find(|pair| pair[0].0 == pair[1].0) {
            return Err(conflict(first_name, second_name));
        }

        self.tally.text(message.required.len())?;
        for position in &message.required {
            if set_fields.binary_search_by_key(position, |field| field.position).is_err() {
                return Err(CodecError::new("a required field is missing").within(&message.fields[*position].name));
            }
        }

        for field in &set_fields {
            self.field(&message.fields[field.position], field.value).map_err(|error| error.within(field.name))?;
        }
        Ok(())
    }

    /// Whether JSON `null` is a value of this field, as for `google.protobuf.Value`. For others it means "not set".
    fn takes_null(&self, field: &Field) -> bool {
        match field.kind {
            _ if field.is_repeated() => false,
            FieldKind::Message(id) => self.plan.messages[id].special == Some(WellKnownType::Value),
            FieldKind::Enum(id) => self.plan.enums[id].is_null(),
            _ => false,
        }
    }

    fn field(&mut self, field: &Field, value: &Json<'_>) -> Result<()> {
        let start = self.out.len();
        match (field.count, value) {
            (FieldCardinality::Map(entry), Json::Object(members)) => {
                self.map(field.number, &self.plan.messages[entry], members)?;
            }
            (FieldCardinality::Map(_), _) => return Err(value.is_not("an object")),
            (FieldCardinality::List | FieldCardinality::PackedList, Json::Array(items)) => self.list(field, items)?,
            (FieldCardinality::List | FieldCardinality::PackedList, _) => return Err(value.is_not("an array")),
            _ => {
                let content = self.keyed(field, value)?;
                if field.count == FieldCardinality::Implicit && self.out[content..].iter().all(|byte| *byte == 0) {
                    self.out.truncate(start);
                }
            }
        }
        Ok(())
    }

    fn list(&mut self, field: &Field, items: &[Json<'_>]) -> Result<()> {
        let is_packed = field.count == FieldCardinality::PackedList && !items.is_empty();
        if is_packed {
            put_key(&mut self.out, field.number, SIZED);
        }
        let start = self.out.len();
        for (index, item) in items.iter().enumerate() {
            let written = if is_packed { self.single(field.kind, item) } else { self.keyed(field, item).map(drop) };
            written.map_err(|error| error.within(&index.to_string()))?;
        }
        if is_packed {
            insert_length(&mut self.out, start);
        }
        Ok(())
    }

    fn map(&mut self, number: u64, entry: &Message, members: &[Member<'_>]) -> Result<()> {
        let mut entries = Vec::with_capacity(members.len());
        for (name, value) in members {
            let key = match (entry.fields[0].kind, &**name) {
                (FieldKind::Bool, "true" | "false") => Json::Bool(name == "true"),
                _ => Json::String((&**name).into()),
            };
            let order = match entry.fields[0].kind {
                FieldKind::Integer(of) => (whole(of, &key).ok_or_else(|| key.is_not(of.name))?, ""),
                _ => (0, &**name),
            };
            entries.push((order, name, key, value));
        }
        entries.sort_by_key(|(order, ..)| *order);
        if let Some(pair) = entries.windows(2).find(|pair| pair[0].0 == pair[1].0) {
            return Err(CodecError::new(format_args!("{} and {} are the same key", pair[0].1, pair[1].1)));
        }
        for (_, name, key, value) in entries {
            put_key(&mut self.out, number, SIZED);
            let start = self.out.len();
            let written = self.keyed(&entry.fields[0], &key).and_then(|_| self.keyed(&entry.fields[1], value));
            written.map_err(|error| error.within(name))?;
            insert_length(&mut self.out, start);
        }
        Ok(())
    }

    /// Writes one value of `field`, preceded by its key (field number and wire type). Returns the offset in the output
    /// at which the key ends.
    fn keyed(&mut self, field: &Field, value: &Json<'_>) -> Result<usize> {
        put_key(&mut self.out, field.number, if field.is_group { START_GROUP } else { field.kind.wire_type() });
        let content = self.out.len();
        if let (FieldKind::Message(id), true) = (field.kind, field.is_group) {
            self.message(id, value)?;
            put_key(&mut self.out, field.number, END_GROUP);
        } else {
            self.single(field.kind, value)?;
        }
        Ok(content)
    }

    fn single(&mut self, kind: FieldKind, value: &Json<'_>) -> Result<()> {
        if let FieldKind::Message(id) = kind {
            let start = self.out.len();
            self.message(id, value)?;
            insert_length(&mut self.out, start);
            return Ok(());
        }
        self.scalar(kind, value).ok_or_else(|| {
            value.is_not(match kind {
                FieldKind::Double => "double",
                FieldKind::Float => "float",
                FieldKind::Bool => "bool",
                FieldKind::Bytes => "bytes in base64",
                FieldKind::Integer(of) => of.name,
                FieldKind::Enum(id) => &self.plan.enums[id].name,
                _ => "string",
            })
        })
    }

    /// Writes a scalar or an enum constant without its key. Returns `None` if `value` is not of the type `kind`.
    fn scalar(&mut self, kind: FieldKind, value: &Json<'_>) -> Option<()> {
        let out = &mut self.out;
        match (kind, value) {
            (FieldKind::Double, _) => {
                out.extend(nearest::<f64>(value).or_else(|| finite(value.as_str()?))?.to_le_bytes());
            }
            (FieldKind::Float, _) => {
                out.extend(nearest::<f32>(value).or_else(|| finite(value.as_str()?))?.to_le_bytes());
            }
            (FieldKind::Bool, Json::Bool(flag)) => out.push(u8::from(*flag)),
            (FieldKind::String, Json::String(text)) => put_sized(out, text.as_bytes()),
            (FieldKind::Bytes, Json::String(text)) => {
                // The URL-safe alphabet is accepted too, and padding is optional.
                let standard = text.trim_end_matches('=').replace('-', "+").replace('_', "/");
                put_sized(out, &BASE64.decode(standard).ok()?);
            }
            (FieldKind::Integer(integer_type), _) => {
                let number = whole(integer_type, value)?;
                match integer_type.wire_type {
                    FIXED32 => out.extend(&number.to_le_bytes()[..4]),
                    FIXED64 => out.extend(&number.to_le_bytes()[..8]),
                    _ if integer_type.is_zigzag => put_varint(out, zigzag(number.try_into().ok()?)),
                    _ => put_varint(out, low_bits(number)),
                }
            }
            (FieldKind::Enum(id), _) => {
                let enum_type = &self.plan.enums[id];
                let number_by_name = value.as_str().and_then(|name| enum_type.numbers.get(name).copied());
                let number = match number_by_name {
                    Some(number) => number,
                    None if value.is_null() && enum_type.is_null() => 0,
                    None => whole(Integer::named("int32"), value)?.try_into().ok()?,
                };
                if enum_type.is_closed && !enum_type.names.contains_key(&number) {
                    return None;
                }
                put_varint(out, low_bits(number.into()));
            }
            _ => return None,
        }
        Some(())
    }

    fn seconds(&mut self, parts: [i128; 2]) {
        for (number, part) in (1..).zip(parts).filter(|(_, part)| *part != 0) {
            put_key(&mut self.out, number, VARINT);
            put_varint(&mut self.out, low_bits(part));
        }
    }

    /// Writes a `google.protobuf.Any`: the URL in `@type` as field 1, and the content as field 2.
    ///
    /// In JSON, an ordinary message has its fields beside `@type`. A type with a JSON form of its own, such as
    /// `Timestamp`, has that form under `value`, and a type that the schema lacks has its bytes there, in base64.
    fn any(&mut self, members: &[Member<'_>]) -> Result<()> {
        if members.is_empty() {
            return Ok(());
        }

        let url = members.iter().find(|(name, _)| name == "@type").and_then(|(_, url)| url.as_str());
        let url = url.ok_or_else(|| CodecError::new("an Any needs the URL of its type in \"@type\""))?;
        if !url.is_empty() {
            put_key(&mut self.out, 1, SIZED);
            put_sized(&mut self.out, url.as_bytes());
        }

        let field_start = self.out.len();
        put_key(&mut self.out, 2, SIZED);
        let content_start = self.out.len();

        let value = value_member_of_any(members);
        let plan = self.plan;
        match plan.packed(url) {
            Some(id) if has_inline_fields(&plan.messages[id], value.is_some()) => {
                self.members(&plan.messages[id], members.iter().filter(|(name, _)| name != "@type"))?;
                insert_length(&mut self.out, content_start);
            }
            Some(id) => {
                let Some(value) = value else {
                    return Err(CodecError::new(format_args!("an Any of {url} has only \"@type\" and \"value\"")));
                };
                self.single(FieldKind::Message(id), value).map_err(|error| error.within("value"))?;
            }
            None => self.content_of_unknown_type(url, value)?,
        }

        // A value of length zero is the default, so its field is left out.
        if self.out[content_start..] == [0] {
            self.out.truncate(field_start);
        }
        Ok(())
    }

    /// Writes the content of an `Any` whose type the schema lacks. Its `value` must give the bytes in base64.
    fn content_of_unknown_type(&mut self, url: &str, value: Option<&Json<'_>>) -> Result<()> {
        let unknown_type = || {
            CodecError::new(format_args!(
                "the schema does not have the type of an Any: {url:?}; give its bytes in base64 as \"value\""
            ))
        };
        let base64_value = value.ok_or_else(unknown_type)?;
        self.scalar(FieldKind::Bytes, base64_value).ok_or_else(unknown_type)
    }
}

/// Reads a JSON number or string as an integer of the type `of`. Spellings such as `1.0` and `1e3` are accepted.
/// Returns `None` if the number is not whole, is out of range, or may already have been rounded.
fn whole(of: Integer, value: &Json<'_>) -> Option<i128> {
    let text = match value {
        Json::Number(number) if !number.is_rounded => &number.text,
        Json::String(text) => text,
        _ => return None,
    };
    text.parse::<i64>().map(i128::from).ok().or_else(|| Digits::parse(text)?.whole()).filter(|number| of.holds(*number))
}

#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the two's complement is meant")]
fn low_bits(number: i128) -> u64 {
    number as u64
}
