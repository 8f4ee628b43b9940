//! Avro's schema resolution: the bytes of a value in the writer's schema become its bytes in the reader's.

use super::encode::Encoder;
use super::plan::{CompiledSchema, Record, Type, TypeId, TypeKind};
use super::wire::{self, Blocks, put_size};
use crate::error::{CodecError, Result};
use crate::limits::ValueCounter;

/// Searching this many union branches or field aliases counts as one value towards `MAX_VALUES`, the limit on the
/// values in a message.
const NAMES_PER_VALUE: usize = 16;

pub(super) struct Resolver<'a> {
    writer: &'a CompiledSchema,
    reader: &'a CompiledSchema,
    pub(super) rest: &'a [u8],
    tally: ValueCounter,
    /// Encodes the defaults of the reader's fields that the writer lacks. All defaults share one limit on values.
    defaults: Encoder<'a>,
    /// Whether the two schemas differ at most in the names of fields, in aliases and in documentation. It is only set
    /// if the reader has crossing aliases.
    pub(super) is_same_but_for_names: bool,
}

impl<'a> Resolver<'a> {
    pub(super) fn new(writer: &'a CompiledSchema, reader: &'a CompiledSchema, rest: &'a [u8]) -> Self {
        Self {
            writer,
            reader,
            rest,
            tally: ValueCounter::default(),
            defaults: Encoder::new(reader, None),
            is_same_but_for_names: false,
        }
    }

    pub(super) fn value(&mut self, from: TypeId, to: TypeId, out: &mut Vec<u8>, depth: usize) -> Result<()> {
        let written = &self.writer.types[from];
        let wanted = &self.reader.types[to];
        match (&written.shape, &wanted.shape) {
            (TypeKind::Union(union), _) => {
                let branch = *wire::chosen(&mut self.rest, &union.branches, "branch")?;
                return self.value(branch, to, out, depth);
            }
            (_, TypeKind::Union(union)) => {
                self.tally.add(union.branches.len() / NAMES_PER_VALUE)?;
                let branches = union.branches.iter().map(|id| &self.reader.types[*id]);
                let index = branch_for(written, &branches).ok_or_else(|| unreadable(written, wanted))?;
                put_size(out, index);
                return self.value(from, union.branches[index], out, depth);
            }
            _ if !matches(written, wanted) => return Err(unreadable(written, wanted)),
            _ => self.tally.count(wanted.aliases.len(), depth)?,
        }
        match (&written.shape, &wanted.shape) {
            (TypeKind::Record(written), TypeKind::Record(wanted)) => self.record(written, wanted, out, depth + 1),
            (TypeKind::Array(from), TypeKind::Array(to)) => self.items(false, *from, *to, out, depth + 1),
            (TypeKind::Map(from), TypeKind::Map(to)) => self.items(true, *from, *to, out, depth + 1),
            _ => self.scalar(from, wanted, out),
        }
    }

    #[expect(clippy::cast_precision_loss, reason = "a promotion takes the nearest value")]
    fn scalar(&mut self, from: TypeId, wanted: &Type, out: &mut Vec<u8>) -> Result<()> {
        let rest = &mut self.rest;
        match (&self.writer.types[from].shape, &wanted.shape) {
            (TypeKind::Int(_) | TypeKind::Long(_), TypeKind::Float) => {
                out.extend((wire::long(rest)? as f32).to_le_bytes());
            }
            (TypeKind::Int(_) | TypeKind::Long(_), TypeKind::Double) => {
                out.extend((wire::long(rest)? as f64).to_le_bytes());
            }
            (TypeKind::Float, TypeKind::Double) => {
                out.extend(f64::from(f32::from_le_bytes(crate::binary::array(rest)?)).to_le_bytes());
            }
            (TypeKind::Enum(written), TypeKind::Enum(known)) => {
                let symbol = wire::chosen(rest, &written.symbols, "symbol")?;
                let unknown = || CodecError::new(format_args!("the reader's {} has no symbol {symbol}", wanted.name));
                put_size(out, known.positions.get(symbol).copied().or(known.default).ok_or_else(unknown)?);
            }
            _ => {
                let before = *rest;
                wire::skip(self.writer, from, rest, &mut ValueCounter::default(), 0)?;
                out.extend_from_slice(&before[..before.len() - rest.len()]);
            }
        }
        Ok(())
    }

    fn items(&mut self, has_keys: bool, from: TypeId, to: TypeId, out: &mut Vec<u8>, depth: usize) -> Result<()> {
        let mut blocks = Blocks::default();
        while blocks.has_next(&mut self.rest)? {
            put_size(out, 1);
            if has_keys {
                wire::put_sized(out, wire::sized(&mut self.rest, None)?);
            }
            self.value(from, to, out, depth)?;
        }
        out.push(0);
        Ok(())
    }

    /// Returns, for each field of the writer's record, the index of the reader's field that gets its value.
    ///
    /// Java's reader renames the writer's fields by the aliases twice, each time unless the schemas are equal by then.
    /// So two fields that have each other's name as an alias usually keep their values.
    fn reader_indexes(&mut self, writer: &Record, reader: &Record) -> Result<Vec<Option<usize>>> {
        let is_same_but_for_names = self.is_same_but_for_names;
        let is_equal = |indexes: &[Option<usize>]| {
            is_same_but_for_names && indexes.iter().enumerate().all(|(position, index)| *index == Some(position))
        };

        let mut indexes: Vec<_> =
            writer.fields.iter().map(|field| reader.positions.get(&field.name).copied()).collect();
        if is_equal(&indexes) {
            return Ok(indexes);
        }
        for (index, field) in reader.fields.iter().enumerate() {
            self.tally.add(field.aliases.len() / NAMES_PER_VALUE)?;
            for writer_index in field.aliases.iter().filter_map(|alias| writer.positions.get(alias)) {
                indexes[*writer_index] = Some(index);
            }
        }

        if self.reader.has_crossing_aliases && !is_equal(&indexes) {
            for index in indexes.iter_mut().flatten() {
                *index = reader.fields[*index].claimed_by.unwrap_or(*index);
            }
        }
        Ok(indexes)
    }

    /// Reads a record in the `writer`'s schema, and appends it to `out` in the `reader`'s. Fields that the reader lacks
    /// are skipped, and fields that the writer lacks get their default.
    fn record(&mut self, writer: &Record, reader: &Record, out: &mut Vec<u8>, depth: usize) -> Result<()> {
        let reader_indexes = self.reader_indexes(writer, reader)?;

        // The fields arrive in the writer's order, so each is buffered until all are read.
        let mut field_buffers = vec![None; reader.fields.len()];
        for (field, reader_index) in writer.fields.iter().zip(reader_indexes) {
            let result = match reader_index {
                Some(index) if field_buffers[index].is_some() => Err(CodecError::new(format_args!(
                    "by its aliases, the reader's field {} stands for two of the writer's",
                    reader.fields[index].name
                ))),
                Some(index) => {
                    self.value(field.of, reader.fields[index].of, field_buffers[index].insert(Vec::new()), depth)
                }
                None => wire::skip(self.writer, field.of, &mut self.rest, &mut self.tally, depth),
            };
            result.map_err(|error| error.within(&field.name))?;
        }

        for (field, buffer) in reader.fields.iter().zip(field_buffers) {
            if let Some(mut bytes) = buffer {
                out.append(&mut bytes);
            } else {
                self.defaults.default(field, depth).map_err(|error| error.within(&field.name))?;
                out.append(&mut self.defaults.out);
            }
        }
        Ok(())
    }
}

/// Returns the index of the branch of the reader's union that reads the writer's type `written`. As in Java, it is
/// chosen by alias, by full name, and then by promotion, such as from `int` to `long`. A named type is also found
/// without its namespace, if only one branch fits that way.
fn branch_for<'a>(written: &Type, branches: &(impl Iterator<Item = &'a Type> + Clone)) -> Option<usize> {
    let by_alias = branches.clone().position(|branch| branch.aliases.contains(&written.name));
    if let Some(exact) = by_alias.or_else(|| branches.clone().position(|branch| branch.name == written.name)) {
        return Some(exact);
    }
    let is_named = matches!(written.shape, TypeKind::Record(_) | TypeKind::Enum(_) | TypeKind::Bytes(Some(_), _));
    let mut fitting = branches
        .clone()
        .enumerate()
        .filter(|(_, branch)| matches(written, branch) && (!is_named || short(&branch.name) == short(&written.name)));
    let (first, _) = fitting.next()?;
    (!is_named || fitting.next().is_none()).then_some(first)
}

fn short(name: &str) -> Option<&str> {
    name.rsplit('.').next()
}

/// Whether a value of the writer's type `written` can be read as the reader's type `wanted`, without looking at fields,
/// items or symbols. Two decimals must have the same scale, and two time types the same meaning and unit, since the
/// value would change otherwise.
fn matches(written: &Type, wanted: &Type) -> bool {
    let is_named =
        || std::iter::once(&wanted.name).chain(&wanted.aliases).any(|name| short(name) == short(&written.name));
    match (&written.shape, &wanted.shape) {
        (TypeKind::Record(_), TypeKind::Record(_)) | (TypeKind::Enum(_), TypeKind::Enum(_)) => is_named(),
        (TypeKind::Bytes(size, decimal), TypeKind::Bytes(wanted_size, wanted_decimal)) => {
            size == wanted_size && is_named() && decimal.zip(*wanted_decimal).is_none_or(|(a, b)| a.scale == b.scale)
        }
        (TypeKind::Int(time), TypeKind::Int(other) | TypeKind::Long(other))
        | (TypeKind::Long(time), TypeKind::Long(other)) => time.zip(*other).is_none_or(|(time, other)| time == other),
        (TypeKind::Null, TypeKind::Null)
        | (TypeKind::Boolean, TypeKind::Boolean)
        | (TypeKind::Int(_) | TypeKind::Long(_) | TypeKind::Float, TypeKind::Float | TypeKind::Double)
        | (TypeKind::Double, TypeKind::Double)
        | (TypeKind::String, TypeKind::String | TypeKind::Bytes(None, None))
        | (TypeKind::Bytes(None, _), TypeKind::String)
        | (TypeKind::Array(_), TypeKind::Array(_))
        | (TypeKind::Map(_), TypeKind::Map(_)) => true,
        _ => false,
    }
}

fn unreadable(written: &Type, wanted: &Type) -> CodecError {
    let remark = if written.name == wanted.name { ", whose size, scale or unit differs" } else { "" };
    CodecError::new(format_args!(
        "the writer's {} cannot be read as the reader's {}{remark}",
        written.name, wanted.name
    ))
}
