//! Decodes a Protobuf message directly to text in Protobuf's JSON mapping.

use super::plan::{CompiledSchema, Field, FieldCardinality, FieldKind, Integer, Message, MessageId, WellKnownType};
use super::well_known;
use super::wire::{self, SIZED, START_GROUP, WireField};
use crate::binary::{unzigzag, utf8};
use crate::error::{CodecError, Result};
use crate::limits::ValueCounter;
use crate::text::print;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use std::collections::HashMap;

/// One value of a field as it was read from a Protobuf message, with the field's index in `Message::fields`.
type FieldOccurrence<'b> = (usize, WireField<'b>);

pub(super) struct Decoder<'a> {
    pub(super) plan: &'a CompiledSchema,
    pub(super) prints_zeros: bool,
    pub(super) json_names: bool,
    /// Whether the decoder is as lenient as other Protobuf libraries: it skips a field with the wrong wire type, and
    /// truncates a number that is too large for 32 bits. Otherwise both are errors.
    pub(super) is_lossy: bool,
    pub(super) out: &'a mut Vec<u8>,
    pub(super) tally: ValueCounter,
    pub(super) unknown_fields: usize,
}

impl Decoder<'_> {
    pub(super) fn message(&mut self, id: MessageId, bytes: &[u8], depth: usize) -> Result<()> {
        self.tally.count(0, depth)?;
        let message = &self.plan.messages[id];
        let occurrences = self.scan(message, bytes, depth)?;
        let Some(special) = message.special else {
            self.out.push(b'{');
            return self.members(message, &occurrences, depth + 1);
        };
        match special {
            WellKnownType::Any => {
                self.any(utf8(last_value(&occurrences, 0).bytes)?, last_value(&occurrences, 1).bytes, depth + 1)
            }
            WellKnownType::Timestamp => self.seconds(message, &occurrences, well_known::print_timestamp),
            WellKnownType::Duration => self.seconds(message, &occurrences, well_known::print_duration),
            WellKnownType::FieldMask => self.mask(&occurrences),
            WellKnownType::Transparent => self.field(&message.fields[0], &occurrences, depth + 1),
            WellKnownType::Value => match occurrences.last() {
                Some((1, number)) if !f64::from_bits(number.bits).is_finite() => {
                    Err(CodecError::new("a google.protobuf.Value is not finite, which its JSON cannot say"))
                }
                kind => self.field(&message.fields[kind.map_or(0, |(position, _)| *position)], &occurrences, depth),
            },
        }
    }

    /// Splits the `bytes` of a message into its values, each with the position of its field, and sorts them by that
    /// position. A packed list gives one value for each item. Unknown fields are only counted, and of a oneof only the
    /// field that was written last remains.
    fn scan<'b>(&mut self, message: &Message, mut bytes: &'b [u8], depth: usize) -> Result<Vec<FieldOccurrence<'b>>> {
        let mut occurrences = Vec::new();
        let mut oneof_value_count = 0_usize;
        while !bytes.is_empty() {
            let wire_field = wire::next(&mut bytes, depth)?;
            let Some(position) = message.position(wire_field.number) else {
                self.unknown_fields += 1;
                self.tally.add(1)?;
                continue;
            };

            let field = &message.fields[position];
            let expected_wire_type = field.kind.wire_type();
            oneof_value_count += usize::from(field.oneof.is_some());

            // Versions that were stored from descriptors do not say which messages are groups, so both forms are read.
            if wire_field.wire_type == expected_wire_type
                || (wire_field.wire_type == START_GROUP && matches!(field.kind, FieldKind::Message(_)))
            {
                self.add_occurrence(message, (position, wire_field), &mut occurrences)?;
            } else if wire_field.wire_type == SIZED && field.is_repeated() {
                let mut packed_items = wire_field.bytes;
                while !packed_items.is_empty() {
                    let item = wire::content(&mut packed_items, wire_field.number, expected_wire_type, depth)
                        .map_err(|error| error.within(&field.name))?;
                    self.add_occurrence(message, (position, item), &mut occurrences)?;
                }
            } else if !self.is_lossy {
                let problem = format!(
                    "the wire type is {}, not {expected_wire_type}; is it of another schema?",
                    wire_field.wire_type
                );
                return Err(CodecError::new(problem).within(&field.name));
            }
        }

        if oneof_value_count > 1 {
            drop_replaced_oneof_values(message, &mut occurrences);
        }
        if !occurrences.is_sorted_by_key(|(position, _)| *position) {
            occurrences.sort_by_key(|(position, _)| *position);
        }
        Ok(occurrences)
    }

    fn add_occurrence<'b>(
        &mut self,
        message: &Message,
        mut occurrence: FieldOccurrence<'b>,
        occurrences: &mut Vec<FieldOccurrence<'b>>,
    ) -> Result<()> {
        if self.is_lossy
            && matches!(
                message.fields[occurrence.0].kind,
                FieldKind::Enum(_) | FieldKind::Integer(Integer { has_64_bits: false, .. })
            )
        {
            occurrence.1.bits &= u64::from(u32::MAX);
        }
        if !message.is_map_entry && self.is_unknown_enum_number(message.fields[occurrence.0].kind, occurrence.1) {
            self.unknown_fields += 1;
        } else {
            occurrences.push(occurrence);
        }
        self.tally.add(1)
    }

    fn is_unknown_enum_number(&self, kind: FieldKind, wire_field: WireField<'_>) -> bool {
        let FieldKind::Enum(id) = kind else { return false };
        let known = &self.plan.enums[id];
        known.is_closed && int32(wire_field.bits).is_some_and(|number| !known.names.contains_key(&number))
    }

    /// Prints the fields of a message as the members of a JSON object that the caller has opened, and closes it.
    /// `occurrences` must be sorted by field.
    fn members(&mut self, message: &Message, occurrences: &[FieldOccurrence<'_>], depth: usize) -> Result<()> {
        self.tally.text(message.required.len())?;
        for required in &message.required {
            if occurrences.binary_search_by_key(required, |(position, _)| *position).is_err() {
                return Err(missing_field(&message.fields[*required].name));
            }
        }

        let mut next_position = 0;
        for values in occurrences.chunk_by(|one, other| one.0 == other.0) {
            let (position, wire_field) = values[values.len() - 1];
            self.print_absent_fields(&message.fields[next_position..position], depth)?;
            next_position = position + 1;

            let field = &message.fields[position];
            let is_implicit_zero =
                field.count == FieldCardinality::Implicit && wire_field.bits == 0 && wire_field.bytes.is_empty();
            if self.prints_zeros || !is_implicit_zero {
                self.member(field, values, depth)?;
            }
        }
        self.print_absent_fields(&message.fields[next_position..], depth)?;
        print::close(self.out, b'}');
        Ok(())
    }

    fn print_absent_fields(&mut self, absent: &[Field], depth: usize) -> Result<()> {
        if !self.prints_zeros {
            return Ok(());
        }
        self.tally.add(absent.len())?;
        let has_zero = |field: &&Field| {
            field.count == FieldCardinality::Implicit || (field.is_repeated() && !field.name.starts_with('['))
        };
        absent.iter().filter(has_zero).try_for_each(|field| self.member(field, &[], depth))
    }

    fn member(&mut self, field: &Field, values: &[FieldOccurrence<'_>], depth: usize) -> Result<()> {
        self.tally.text(field.name.len())?;
        if self.json_names && !field.name.starts_with('[') {
            print::string(self.out, &field.json_name);
            self.out.push(b':');
        } else {
            self.out.extend_from_slice(&field.label);
        }
        self.field(field, values, depth).map_err(|error| error.within(&field.name))?;
        self.out.push(b',');
        Ok(())
    }

    /// Prints a field's value as JSON, given all its occurrences in the message. With none, it prints the zero value.
    fn field(&mut self, field: &Field, values: &[FieldOccurrence<'_>], depth: usize) -> Result<()> {
        match (field.count, field.kind, values) {
            (FieldCardinality::Map(entry), ..) => self.map(&self.plan.messages[entry], values, depth),
            (FieldCardinality::List | FieldCardinality::PackedList, ..) => {
                self.out.push(b'[');
                for (index, (_, item)) in values.iter().enumerate() {
                    self.single(field.kind, *item, depth).map_err(|error| error.within(&index.to_string()))?;
                    self.out.push(b',');
                }
                print::close(self.out, b']');
                Ok(())
            }
            // The parts of a message that comes more than once are merged.
            (_, FieldKind::Message(id), [_, _, ..]) => {
                let merged: Vec<u8> = values.iter().flat_map(|(_, part)| part.bytes).copied().collect();
                self.tally.text(merged.len())?;
                self.message(id, &merged, depth)
            }
            _ => self.single(field.kind, values.last().map(|(_, wire_field)| *wire_field).unwrap_or_default(), depth),
        }
    }

    /// Prints the `entries` of a map field as a JSON object, sorted by key. Each entry is a message of `entry_type`,
    /// with the key at position 0 and the value at 1. An entry whose value a closed enum lacks counts as an unknown
    /// field.
    fn map(&mut self, entry_type: &Message, entries: &[FieldOccurrence<'_>], depth: usize) -> Result<()> {
        let key_kind = entry_type.fields[0].kind;
        let value_field = &entry_type.fields[1];
        let mut printed_members = Vec::new();
        self.out.push(b'{');
        for (_, wire_field) in entries {
            let occurrences = self.scan(entry_type, wire_field.bytes, depth)?;
            let key = last_value(&occurrences, 0);
            let values = &occurrences[occurrences.partition_point(|(position, _)| *position == 0)..];
            if values.last().is_some_and(|(_, value)| self.is_unknown_enum_number(value_field.kind, *value)) {
                self.unknown_fields += 1;
                continue;
            }

            // Integer and boolean keys are sorted by this number, and strings by their bytes.
            let key_number = if let FieldKind::Integer(integer_type) = key_kind {
                integer(integer_type, key.bits)?
            } else {
                (key.bits != 0).into()
            };
            let start = self.out.len();
            match key_kind {
                FieldKind::String => print::string(self.out, utf8(key.bytes)?),
                FieldKind::Bool => print::string(self.out, if key_number == 0 { "false" } else { "true" }),
                _ => print::string(self.out, &key_number.to_string()),
            }
            self.out.push(b':');
            self.field(value_field, values, depth)?;
            self.out.push(b',');

            let sort_key = (key_number, key.bytes);
            printed_members.push((sort_key, start..self.out.len()));
        }

        print::sort_members(self.out, printed_members);
        print::close(self.out, b'}');
        Ok(())
    }

    /// Prints one value of the type `kind` as JSON. A number arrives in `bits`, and anything with a length in `bytes`.
    fn single(&mut self, kind: FieldKind, WireField { bits, bytes, .. }: WireField<'_>, depth: usize) -> Result<()> {
        match kind {
            FieldKind::Message(id) => return self.message(id, bytes, depth),
            FieldKind::Double => print::floating(self.out, f64::from_bits(bits))?,
            FieldKind::Float => print::floating(self.out, f32::from_bits(bits.try_into().map_err(CodecError::new)?))?,
            FieldKind::Bool => print::boolean(self.out, bits != 0),
            FieldKind::String => print::string(self.out, utf8(bytes)?),
            FieldKind::Bytes => print::string(self.out, &STANDARD.encode(bytes)),
            FieldKind::Integer(integer_type) => {
                // Readers of JSON round numbers of 64 bits, so the mapping has them as strings.
                let number = integer(integer_type, bits)?;
                let quote = integer_type.has_64_bits.then_some(b'"');
                self.out.extend(quote.into_iter().chain((number < 0).then_some(b'-')));
                print::unsigned(self.out, number.unsigned_abs().try_into().map_err(CodecError::new)?);
                self.out.extend(quote);
            }
            FieldKind::Enum(id) => {
                let enum_type = &self.plan.enums[id];
                let number = int32(bits).ok_or_else(|| too_large(bits, "an enum"))?;
                match enum_type.names.get(&number) {
                    Some(_) if enum_type.is_null() => self.out.extend_from_slice(b"null"),
                    Some(name) => {
                        self.tally.text(name.len())?;
                        print::string(self.out, name);
                    }
                    None => print::signed(self.out, number.into()),
                }
            }
        }
        Ok(())
    }

    /// Prints a `google.protobuf.Any` as JSON. If the schema lacks the packed type, its bytes are printed in base64.
    fn any(&mut self, url: &str, bytes: &[u8], depth: usize) -> Result<()> {
        if url.is_empty() && bytes.is_empty() {
            self.out.extend_from_slice(b"{}");
            return Ok(());
        }
        self.out.extend_from_slice(br#"{"@type":"#);
        print::string(self.out, url);
        self.out.push(b',');
        let packed = self.plan.packed(url);
        if let Some(message) = packed.map(|id| &self.plan.messages[id]).filter(|message| message.special.is_none()) {
            self.tally.count(0, depth)?;
            let occurrences = self.scan(message, bytes, depth)?;
            return self.members(message, &occurrences, depth);
        }
        self.out.extend_from_slice(br#""value":"#);
        self.single(
            packed.map_or(FieldKind::Bytes, FieldKind::Message),
            WireField { bytes, ..WireField::default() },
            depth,
        )?;
        self.out.push(b'}');
        Ok(())
    }

    fn seconds(
        &mut self,
        of: &Message,
        occurrences: &[FieldOccurrence<'_>],
        text: fn(i128, i128) -> Option<String>,
    ) -> Result<()> {
        let seconds = last_value(occurrences, 0).bits.cast_signed().into();
        let nanos = integer(Integer::named("int32"), last_value(occurrences, 1).bits)?;
        let invalid =
            || CodecError::new(format_args!("{seconds} seconds and {nanos} nanoseconds are not a valid {}", of.name));
        print::string(self.out, &text(seconds, nanos).ok_or_else(invalid)?);
        Ok(())
    }

    fn mask(&mut self, occurrences: &[FieldOccurrence<'_>]) -> Result<()> {
        let path = |(_, wire_field): &FieldOccurrence<'_>| {
            let path = utf8(wire_field.bytes)?;
            well_known::print_path(path)
                .ok_or_else(|| CodecError::new(format_args!("the path {path:?} has no JSON form")))
        };
        print::string(self.out, &occurrences.iter().map(path).collect::<Result<Vec<_>>>()?.join(","));
        Ok(())
    }
}

/// Returns the last value that was read for the field with the index `position`, or an empty, zero value if it is
/// absent.
fn last_value<'b>(occurrences: &[FieldOccurrence<'b>], position: usize) -> WireField<'b> {
    let occurrence = occurrences.iter().rfind(|(field_position, _)| *field_position == position);
    occurrence.map(|(_, wire_field)| *wire_field).unwrap_or_default()
}

/// Drops each value of a oneof field if a different field of the same oneof comes later in the message.
fn drop_replaced_oneof_values(message: &Message, occurrences: &mut Vec<FieldOccurrence<'_>>) {
    let mut kept = HashMap::new();
    occurrences.reverse();
    occurrences.retain(|(position, _)| {
        message.fields[*position].oneof.is_none_or(|oneof| {
            let last = kept.entry(oneof).or_insert(Some(*position));
            *last = last.filter(|last| last == position);
            last.is_some()
        })
    });
    occurrences.reverse();
}

/// Converts a varint to an `i32`, or `None` if it does not fit. Some writers do not sign-extend negative numbers.
fn int32(bits: u64) -> Option<i32> {
    u32::try_from(bits).map(u32::cast_signed).ok().or_else(|| bits.cast_signed().try_into().ok())
}

/// Converts a field's bits to a number of this integer type, and fails if it does not fit. Other libraries drop the
/// extra bits, which changes the value.
fn integer(of: Integer, bits: u64) -> Result<i128> {
    let number = match of {
        Integer { is_zigzag: true, .. } => unzigzag(bits).into(),
        Integer { is_signed: false, .. } => bits.into(),
        Integer { has_64_bits: false, .. } => int32(bits).map_or(i128::MAX, i128::from),
        _ => bits.cast_signed().into(),
    };
    if of.holds(number) { Ok(number) } else { Err(too_large(bits, of.name)) }
}

fn too_large(bits: u64, name: &str) -> CodecError {
    CodecError::new(format_args!("the bits {bits:#x} are too many for {name}"))
}

pub(super) fn missing_field(name: &str) -> CodecError {
    CodecError::new("a required field is missing").within(name)
}
