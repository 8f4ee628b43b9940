//! A schema as `apache-avro` gets it: only what decides about the bytes.
//!
//! It is built here, not parsed by the library. That parser refuses names, defaults and types that a registry holds, and it
//! resolves names in another way.

use super::decimal;
use crate::error::{CodecError, Result};
use crate::limits::{MAX_NAME_BYTES, schema_json};
use apache_avro::Schema;
use apache_avro::schema::{
    ArraySchema, DecimalSchema, EnumSchema, FixedSchema, InnerDecimalSchema, MapSchema, Name, RecordField,
    RecordSchema, ResolvedSchema, UnionSchema,
};
use serde_json::Value;
use std::collections::BTreeMap;

/// Reads the text of `with_full_names`, which the parser of the registry has checked.
pub(super) fn parse(text: &str) -> Result<Schema> {
    build(&schema_json(text)?)
}

/// The named types of a schema.
pub(super) struct Types<'a>(ResolvedSchema<'a>);

impl<'a> Types<'a> {
    pub(super) fn of(schema: &'a Schema) -> Result<Self> {
        ResolvedSchema::new(schema).map(Self).map_err(CodecError::of_schema)
    }

    /// Returns the type that a name stands for, and any other type as it is.
    pub(super) fn definition(&self, schema: &'a Schema) -> Result<&'a Schema> {
        let Schema::Ref { name } = schema else { return Ok(schema) };
        let found = self.0.get_names().get(name).copied();
        found.ok_or_else(|| CodecError::of_schema(format_args!("{} is not defined", full_name(name))))
    }
}

fn build(json: &Value) -> Result<Schema> {
    if let Value::Array(branches) = json {
        let branches = branches.iter().map(build).collect::<Result<_>>()?;
        return UnionSchema::new(branches).map(Schema::Union).map_err(CodecError::of_schema);
    }
    let attributes = BTreeMap::new();
    Ok(match json["type"].as_str() {
        Some("record" | "error") => Schema::Record(record(json)?),
        Some("enum") => {
            let symbols = list(&json["symbols"]).map(|symbol| text(symbol).map(str::to_owned));
            let (name, symbols) = (library_name(&json["name"])?, symbols.collect::<Result<_>>()?);
            Schema::Enum(EnumSchema { name, aliases: None, doc: None, symbols, default: None, attributes })
        }
        Some("fixed") => {
            let size = json["size"].as_u64().and_then(|size| size.try_into().ok());
            let size = size.ok_or_else(|| CodecError::of_schema("a fixed type has no size"))?;
            let fixed = FixedSchema { name: library_name(&json["name"])?, aliases: None, doc: None, size, attributes };
            as_decimal(json, InnerDecimalSchema::Fixed(fixed.clone())).unwrap_or(Schema::Fixed(fixed))
        }
        Some("bytes") => as_decimal(json, InnerDecimalSchema::Bytes).unwrap_or(Schema::Bytes),
        Some("array") => Schema::Array(ArraySchema { items: build(&json["items"])?.into(), attributes }),
        Some("map") => Schema::Map(MapSchema { types: build(&json["values"])?.into(), attributes }),
        Some(_) => named(&json["type"])?,
        None => named(json)?,
    })
}

fn named(name: &Value) -> Result<Schema> {
    Ok(match text(name)? {
        "null" => Schema::Null,
        "boolean" => Schema::Boolean,
        "int" => Schema::Int,
        "long" => Schema::Long,
        "float" => Schema::Float,
        "double" => Schema::Double,
        "bytes" => Schema::Bytes,
        "string" => Schema::String,
        _ => Schema::Ref { name: library_name(name)? },
    })
}

fn record(json: &Value) -> Result<RecordSchema> {
    let field = |json: &Value| {
        Ok(RecordField {
            name: text(&json["name"])?.to_owned(),
            doc: None,
            aliases: Vec::new(),
            default: json.get("default").cloned(),
            schema: build(&json["type"])?,
            custom_attributes: BTreeMap::new(),
        })
    };
    let fields: Vec<_> = list(&json["fields"]).map(field).collect::<Result<_>>()?;
    let lookup = fields.iter().map(|field| field.name.clone()).zip(0..).collect();
    let name = library_name(&json["name"])?;
    Ok(RecordSchema { name, aliases: None, doc: None, fields, lookup, attributes: BTreeMap::new() })
}

fn as_decimal(json: &Value, inner: InnerDecimalSchema) -> Option<Schema> {
    let (precision, scale) = decimal::precision_and_scale(json)?;
    Some(Schema::Decimal(DecimalSchema { precision, scale, inner }))
}

fn list(json: &Value) -> impl Iterator<Item = &Value> {
    json.as_array().into_iter().flatten()
}

fn text(name: &Value) -> Result<&str> {
    let text = name.as_str().ok_or_else(|| CodecError::of_schema(format_args!("{name} is not a name")))?;
    if text.len() > MAX_NAME_BYTES {
        return Err(CodecError::of_schema(format_args!("a name has more than {MAX_NAME_BYTES} bytes")));
    }
    Ok(text)
}

/// Returns a full name as one word of ASCII, so that the library sees no namespace: `a.B` is `_a_2e_B`.
fn library_name(full_name: &Value) -> Result<Name> {
    let escaped = |character: char| match character {
        'a'..='z' | 'A'..='Z' | '0'..='9' => character.to_string(),
        other => format!("_{:x}_", u32::from(other)),
    };
    let word: String = text(full_name)?.chars().map(escaped).collect();
    Name::new(format!("_{word}")).map_err(CodecError::of_schema)
}

/// Returns the full name that [`library_name`] was given.
pub(super) fn full_name(name: &Name) -> String {
    let mut full_name = String::new();
    for (index, piece) in name.name().split('_').skip(1).enumerate() {
        if index % 2 == 0 {
            full_name.push_str(piece);
        } else {
            full_name.extend(u32::from_str_radix(piece, 16).ok().and_then(char::from_u32));
        }
    }
    full_name
}

/// Whether a union has several branches besides `null`, so that JSON names the branch.
pub(super) fn is_choice(union: &UnionSchema) -> bool {
    union.variants().len() - usize::from(union.is_nullable()) > 1
}

/// Returns the name of a type in Avro's JSON encoding of unions.
pub(super) fn name_of(schema: &Schema) -> String {
    let name = match schema {
        Schema::Decimal(DecimalSchema { inner: InnerDecimalSchema::Fixed(fixed), .. }) => {
            return full_name(&fixed.name);
        }
        Schema::Null => "null",
        Schema::Boolean => "boolean",
        Schema::Int => "int",
        Schema::Long => "long",
        Schema::Float => "float",
        Schema::Double => "double",
        Schema::Bytes | Schema::Decimal(_) => "bytes",
        Schema::String => "string",
        Schema::Array(_) => "array",
        Schema::Map(_) => "map",
        other => return other.name().map_or_else(|| "union".to_owned(), full_name),
    };
    name.to_owned()
}
