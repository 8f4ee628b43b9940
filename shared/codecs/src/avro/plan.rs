//! Compiles an Avro schema into a table of its types, once, for encoding and decoding all its messages.

use super::decimal::Decimal;
use super::time::Time;
use crate::error::{CodecError, Result};
use crate::limits::MAX_NAME_BYTES;
use crate::text::{Json, print};
use serde_json::Value;
use std::collections::HashMap;

/// The index of an Avro type among the types of a `CompiledSchema`.
pub(super) type TypeId = usize;

#[derive(Default)]
pub(super) struct CompiledSchema {
    pub(super) types: Vec<Type>,
    pub(super) root: TypeId,
    pub(super) has_decimals: bool,
    /// Whether a field has the name of another field of its record as an alias.
    pub(super) has_crossing_aliases: bool,
}

pub(super) struct Type {
    /// The name by which JSON selects this type in a union: the full name of a record, enum or fixed type, and
    /// otherwise a keyword such as `int`.
    pub(super) name: String,
    /// The type's name printed as a JSON key, `"name":`, for the wrapper of a union value.
    pub(super) label: Box<[u8]>,
    pub(super) aliases: Vec<String>,
    pub(super) shape: TypeKind,
    /// Whether the type is a `fixed` of 16 bytes with the logical type `uuid`.
    pub(super) is_uuid: bool,
}

pub(super) enum TypeKind {
    Null,
    Boolean,
    Int(Option<Time>),
    Long(Option<Time>),
    Float,
    Double,
    String,
    /// The type `bytes`, or `fixed` if it has a size. Either may hold a decimal.
    Bytes(Option<usize>, Option<Decimal>),
    Enum(Enum),
    Array(TypeId),
    Map(TypeId),
    Record(Record),
    Union(Union),
}

pub(super) struct Enum {
    pub(super) symbols: Vec<String>,
    pub(super) positions: HashMap<String, usize>,
    pub(super) default: Option<usize>,
}

pub(super) struct Record {
    pub(super) fields: Vec<Field>,
    pub(super) positions: HashMap<String, usize>,
    pub(super) name_bytes: usize,
}

pub(super) struct Field {
    pub(super) name: String,
    pub(super) label: Box<[u8]>,
    pub(super) aliases: Vec<String>,
    pub(super) of: TypeId,
    pub(super) default: Option<Json<'static>>,
    /// The position of the other field that has this field's name as an alias.
    pub(super) claimed_by: Option<usize>,
}

pub(super) struct Union {
    pub(super) branches: Vec<TypeId>,
    /// Whether the union has several branches besides `null`. Then even the plain JSON form prints a value with the
    /// name of its branch, as in `{"int": 1}`.
    pub(super) is_choice: bool,
}

impl CompiledSchema {
    /// Compiles an Avro schema. The registry's parser must have checked it, and every type name in it must be a full
    /// name, as `with_full_names` writes it.
    pub(super) fn new(json: &Value) -> Result<Self> {
        let mut builder = Builder::default();
        builder.plan.root = builder.add(json)?;
        Ok(builder.plan)
    }
}

#[derive(Default)]
struct Builder<'a> {
    plan: CompiledSchema,
    named: HashMap<&'a str, TypeId>,
}

impl<'a> Builder<'a> {
    fn push(&mut self, name: &str, shape: TypeKind) -> TypeId {
        self.plan.types.push(Type {
            name: name.to_owned(),
            label: print::label(name),
            aliases: Vec::new(),
            shape,
            is_uuid: false,
        });
        self.plan.types.len() - 1
    }

    /// Compiles the Avro type `json` and all types inside it, and returns its index among the compiled types. If `json`
    /// is the name of a type that is already defined, it returns the index of that definition.
    fn add(&mut self, json: &'a Value) -> Result<TypeId> {
        if let Value::Array(branches) = json {
            let branches: Vec<_> = branches.iter().map(|branch| self.add(branch)).collect::<Result<_>>()?;
            let is_choice = branches.iter().filter(|id| self.plan.types[**id].name != "null").count() > 1;
            return Ok(self.push("union", TypeKind::Union(Union { branches, is_choice })));
        }

        let kind = text(json.get("type").unwrap_or(json))?;
        let time = || Time::of(kind, json["logicalType"].as_str()?);
        let shape = match kind {
            "record" | "error" | "enum" | "fixed" if json.is_object() => return self.define(kind, json),
            "array" if json.is_object() => TypeKind::Array(self.add(&json["items"])?),
            "map" if json.is_object() => TypeKind::Map(self.add(&json["values"])?),
            "null" => TypeKind::Null,
            "boolean" => TypeKind::Boolean,
            "int" => TypeKind::Int(time()),
            "long" => TypeKind::Long(time()),
            "float" => TypeKind::Float,
            "double" => TypeKind::Double,
            "string" => TypeKind::String,
            "bytes" => self.bytes(json, None),
            name => {
                let unknown = || CodecError::of_schema(format_args!("{name} is not defined"));
                return self.named.get(name).copied().ok_or_else(unknown);
            }
        };
        Ok(self.push(kind, shape))
    }

    fn bytes(&mut self, json: &Value, size: Option<usize>) -> TypeKind {
        let decimal = Decimal::of(json);
        self.plan.has_decimals |= decimal.is_some();
        TypeKind::Bytes(size, decimal)
    }

    /// Compiles a record, enum or fixed type. It gets its id before its content, since a record may contain itself.
    fn define(&mut self, kind: &str, json: &'a Value) -> Result<TypeId> {
        let name = text(&json["name"])?;
        let id = self.push(name, TypeKind::Null);
        self.named.insert(name, id);
        let full = |alias: String| match (alias.strip_prefix('.'), name.rsplit_once('.')) {
            (Some(bare), _) => bare.to_owned(),
            (None, Some((namespace, _))) if !alias.contains('.') => format!("{namespace}.{alias}"),
            _ => alias,
        };
        self.plan.types[id].aliases = texts(&json["aliases"])?.into_iter().map(full).collect();
        self.plan.types[id].is_uuid = kind == "fixed" && json["size"] == 16 && json["logicalType"] == "uuid";
        self.plan.types[id].shape = match kind {
            "fixed" => {
                let size = json["size"].as_u64().and_then(|size| size.try_into().ok());
                self.bytes(json, Some(size.ok_or_else(|| CodecError::of_schema("a fixed type has no size"))?))
            }
            "enum" => {
                let symbols = texts(&json["symbols"])?;
                let positions: HashMap<_, _> = symbols.iter().cloned().zip(0..).collect();
                let default = json["default"].as_str().and_then(|symbol| positions.get(symbol).copied());
                TypeKind::Enum(Enum { symbols, positions, default })
            }
            _ => TypeKind::Record(self.record(json)?),
        };
        Ok(id)
    }

    fn record(&mut self, json: &'a Value) -> Result<Record> {
        let field = |json: &'a Value| {
            let name = text(&json["name"])?;
            Ok(Field {
                name: name.to_owned(),
                label: print::label(name),
                aliases: texts(&json["aliases"])?,
                of: self.add(&json["type"])?,
                default: json.get("default").map(Json::of),
                claimed_by: None,
            })
        };
        let mut fields: Vec<_> = json["fields"].as_array().into_iter().flatten().map(field).collect::<Result<_>>()?;
        let positions: HashMap<_, _> = fields.iter().map(|field| field.name.clone()).zip(0..).collect();

        let aliases =
            fields.iter().enumerate().flat_map(|(index, field)| field.aliases.iter().map(move |alias| (index, alias)));
        let claims: Vec<(usize, usize)> =
            aliases.filter_map(|(index, alias)| Some((index, *positions.get(alias)?))).collect();
        for (claimant, claimed) in claims.into_iter().filter(|(claimant, claimed)| claimant != claimed) {
            fields[claimed].claimed_by = Some(claimant);
            self.plan.has_crossing_aliases = true;
        }
        Ok(Record { name_bytes: fields.iter().map(|field| field.name.len()).sum(), fields, positions })
    }
}

fn texts(json: &Value) -> Result<Vec<String>> {
    json.as_array().into_iter().flatten().map(|name| text(name).map(str::to_owned)).collect()
}

fn text(name: &Value) -> Result<&str> {
    let text = name.as_str().ok_or_else(|| CodecError::of_schema(format_args!("{name} is not a name")))?;
    if text.len() > MAX_NAME_BYTES {
        return Err(CodecError::of_schema(format_args!("a name has more than {MAX_NAME_BYTES} bytes")));
    }
    Ok(text)
}
