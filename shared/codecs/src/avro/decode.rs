//! Decodes an Avro message directly to JSON text, in a form that encodes to the same value again.

use super::decimal::Decimal;
use super::plan::{CompiledSchema, Record, TypeId, TypeKind, Union};
use super::time::Time;
use super::wire::{self, Blocks};
use crate::binary::{array, utf8};
use crate::error::{CodecError, Result};
use crate::limits::ValueCounter;
use crate::options::{AvroJson, JsonOptions};
use crate::text::print;
use registrar_model::Guid;

pub(super) struct Decoder<'a> {
    pub(super) plan: &'a CompiledSchema,
    pub(super) options: JsonOptions,
    /// The bytes that are not read yet.
    pub(super) rest: &'a [u8],
    pub(super) out: &'a mut Vec<u8>,
    pub(super) tally: ValueCounter,
}

impl Decoder<'_> {
    pub(super) fn value(&mut self, of: TypeId, depth: usize) -> Result<()> {
        let shape = &self.plan.types[of].shape;
        if !matches!(shape, TypeKind::Union(_)) {
            self.tally.count(0, depth)?;
        }
        match shape {
            TypeKind::Union(union) => self.union(union, depth),
            TypeKind::Record(record) => self.record(record, depth + 1),
            TypeKind::Array(item) => self.array(*item, depth + 1),
            TypeKind::Map(item) => self.map(*item, depth + 1),
            _ if self.plan.types[of].is_uuid && !self.is_standard() => {
                let uuid = Guid(array(&mut self.rest)?);
                self.string(&uuid.to_string())
            }
            scalar => self.scalar(scalar),
        }
    }

    fn scalar(&mut self, shape: &TypeKind) -> Result<()> {
        let rest = &mut self.rest;
        match shape {
            TypeKind::Boolean => match array(rest)? {
                [byte @ (0 | 1)] => print::boolean(self.out, byte == 1),
                [byte] => return Err(CodecError::new(format_args!("the byte {byte:#04x} is not a boolean"))),
            },
            TypeKind::Int(time) => wire::int(rest).map(|number| self.whole(number.into(), *time))?,
            TypeKind::Long(time) => wire::long(rest).map(|number| self.whole(number, *time))?,
            TypeKind::Float => print::floating(self.out, f32::from_le_bytes(array(rest)?))?,
            TypeKind::Double => print::floating(self.out, f64::from_le_bytes(array(rest)?))?,
            TypeKind::String => wire::sized(rest, None).and_then(|bytes| self.string(utf8(bytes)?))?,
            TypeKind::Bytes(size, decimal) => wire::sized(rest, *size).and_then(|bytes| self.bytes(bytes, *decimal))?,
            TypeKind::Enum(known) => wire::chosen(rest, &known.symbols, "symbol").and_then(|name| self.string(name))?,
            _ => self.out.extend_from_slice(b"null"),
        }
        Ok(())
    }

    fn is_standard(&self) -> bool {
        self.options.avro_json == Some(AvroJson::Standard)
    }

    fn whole(&mut self, number: i64, time: Option<Time>) {
        let iso_text = if self.options.iso_times { time.and_then(|time| time.print(number)) } else { None };
        match iso_text {
            Some(text) => print::string(self.out, &text),
            None => print::signed(self.out, number),
        }
    }

    fn string(&mut self, text: &str) -> Result<()> {
        self.tally.text(text.len())?;
        print::string(self.out, text);
        Ok(())
    }

    fn bytes(&mut self, bytes: &[u8], decimal: Option<Decimal>) -> Result<()> {
        if let Some(decimal) = decimal
            && !self.is_standard()
        {
            return self.string(&decimal.print(bytes)?);
        }
        self.tally.text(bytes.len())?;
        print::latin1(self.out, bytes);
        Ok(())
    }

    fn union(&mut self, union: &Union, depth: usize) -> Result<()> {
        let id = *wire::chosen(&mut self.rest, &union.branches, "branch")?;
        let branch = &self.plan.types[id];
        if matches!(branch.shape, TypeKind::Null) || !(union.is_choice || self.is_standard()) {
            return self.value(id, depth);
        }
        self.tally.count(branch.name.len(), depth)?;
        self.out.push(b'{');
        self.out.extend_from_slice(&branch.label);
        self.value(id, depth + 1)?;
        self.out.push(b'}');
        Ok(())
    }

    fn record(&mut self, record: &Record, depth: usize) -> Result<()> {
        self.tally.text(record.name_bytes)?;
        self.out.push(b'{');
        for field in &record.fields {
            self.out.extend_from_slice(&field.label);
            self.value(field.of, depth).map_err(|error| error.within(&field.name))?;
            self.out.push(b',');
        }
        print::close(self.out, b'}');
        Ok(())
    }

    fn array(&mut self, item: TypeId, depth: usize) -> Result<()> {
        let mut blocks = Blocks::default();
        let mut index = 0_usize;
        self.out.push(b'[');
        while blocks.has_next(&mut self.rest)? {
            self.value(item, depth).map_err(|error| error.within(&index.to_string()))?;
            self.out.push(b',');
            index += 1;
        }
        print::close(self.out, b']');
        Ok(())
    }

    fn map(&mut self, item: TypeId, depth: usize) -> Result<()> {
        let mut blocks = Blocks::default();
        let mut members = Vec::new();
        self.out.push(b'{');
        while blocks.has_next(&mut self.rest)? {
            let start = self.out.len();
            let key = utf8(wire::sized(&mut self.rest, None)?)?;
            self.string(key)?;
            self.out.push(b':');
            self.value(item, depth).map_err(|error| error.within(key))?;
            self.out.push(b',');
            members.push((key, start..self.out.len()));
        }
        print::sort_members(self.out, members);
        print::close(self.out, b'}');
        Ok(())
    }
}
