//! Prints the default of an Avro field in normalized form, as if it were converted to a value of the field's type and
//! back.

use crate::avro::model::{Field, Graph, NodeId, SchemaKind};
use crate::avro::primitive::Primitive;
use crate::json_text::{JsonKind, Value, utf16_order, write_string};
use crate::number::{integer, java_double};

/// The result of starting to print one value of a default: it is done, has the wrong type, or has children to print.
enum DefaultStep<'a> {
    /// The value is a scalar, and has been printed completely.
    Written,
    /// The scalar does not fit its Avro type. If it is the whole default, that is dropped. A nested one is an error.
    WrongType,
    Items(Value<'a>, Option<NodeId>),
    Members(Vec<(&'a str, Value<'a>)>, Option<NodeId>),
}

struct OpenDefault<'a> {
    step: DefaultStep<'a>,
    next: usize,
}

/// Returns the default of `field` as normalized JSON. Returns `None` if it has none, or if the default is a number or a
/// string that does not fit the field's type.
///
/// A union counts as its first branch, even if the default belongs to another one. Where Java throws an exception, the
/// error gives the reason.
pub(super) fn print(graph: &Graph, field: &Field) -> Result<Option<String>, String> {
    let schema = first_branch(graph, field.schema)?;
    let Some(default) = &field.default else {
        return Ok(None);
    };

    let mut out = String::new();
    let mut open_containers: Vec<OpenDefault<'_>> = Vec::new();
    let mut next = (default.root(), Some(schema));
    loop {
        let (value, value_type) = next;
        match begin_value(graph, value, value_type, &mut out)? {
            DefaultStep::Written => {}
            DefaultStep::WrongType if open_containers.is_empty() => return Ok(None),
            DefaultStep::WrongType => {
                return Err(format!("{} does not fit its type", value.to_text(crate::json_text::KeyOrder::Kept)));
            }
            step => open_containers.push(OpenDefault { step, next: 0 }),
        }

        // Close each finished array or object, until one has another child.
        next = loop {
            let Some(container) = open_containers.last_mut() else {
                return Ok(Some(out));
            };
            match advance(graph, container, &mut out)? {
                Some(child) => break child,
                None => open_containers.pop(),
            };
        };
    }
}

/// Writes a scalar to `out`, or the opening bracket of an array or object, whose children it returns. `schema` is the
/// Avro type of `value`, if that is known.
fn begin_value<'a>(
    graph: &Graph,
    value: Value<'a>,
    schema: Option<NodeId>,
    out: &mut String,
) -> Result<DefaultStep<'a>, String> {
    let schema = schema.map(|schema| first_branch(graph, schema)).transpose()?;
    let kind = schema.map(|schema| graph.kind(schema));

    let text = match value.kind() {
        JsonKind::Null => Some("null".to_owned()),
        JsonKind::Bool => value.as_bool().map(|value| value.to_string()),
        JsonKind::Number => typed_number(value.as_number().unwrap_or_default(), kind),
        JsonKind::String => typed_string(value.as_str().unwrap_or_default(), kind),
        JsonKind::Array => {
            let item_type = match kind {
                None => None,
                Some(SchemaKind::Array(item_type)) => Some(*item_type),
                Some(_) if value.items().len() == 0 => None,
                Some(_) => return Err("Not an array".to_owned()),
            };
            out.push('[');
            return Ok(DefaultStep::Items(value, item_type));
        }
        JsonKind::Object => {
            out.push('{');
            let mut members: Vec<_> = value.members().collect();
            members.sort_by(|(left, _), (right, _)| utf16_order(left, right));
            return Ok(DefaultStep::Members(members, schema));
        }
    };

    let Some(text) = text else { return Ok(DefaultStep::WrongType) };
    out.push_str(&text);
    Ok(DefaultStep::Written)
}

/// Writes the comma and key before the next child of an open array or object, and returns that child with its Avro
/// type, if known. After the last child, writes the closing bracket and returns `None`.
fn advance<'a>(
    graph: &Graph,
    open: &mut OpenDefault<'a>,
    out: &mut String,
) -> Result<Option<(Value<'a>, Option<NodeId>)>, String> {
    let index = open.next;
    open.next += 1;

    match &open.step {
        DefaultStep::Items(array, item_type) => {
            let Some(item) = array.item(index) else {
                out.push(']');
                return Ok(None);
            };
            if index > 0 {
                out.push(',');
            }
            Ok(Some((item, *item_type)))
        }
        DefaultStep::Members(members, schema) => {
            let Some((key, member)) = members.get(index) else {
                out.push('}');
                return Ok(None);
            };
            if index > 0 {
                out.push(',');
            }
            write_string(key, out);
            out.push(':');
            Ok(Some((*member, member_type(graph, *schema, key)?)))
        }
        DefaultStep::Written | DefaultStep::WrongType => Ok(None),
    }
}

/// Returns the Avro type of the member `key` in a default of the type `schema`, or `None` unless that is a map or
/// record. It fails if the record has no such field.
fn member_type(graph: &Graph, schema: Option<NodeId>, key: &str) -> Result<Option<NodeId>, String> {
    match schema.map(|schema| graph.kind(schema)) {
        Some(SchemaKind::Map(values)) => Ok(Some(*values)),
        Some(SchemaKind::Record(record)) => {
            let field = record.places.get(key).and_then(|place| record.fields.get(*place));
            field.map(|field| Some(field.schema)).ok_or_else(|| format!("no field {key} in the record of the default"))
        }
        _ => Ok(None),
    }
}

fn first_branch(graph: &Graph, schema: NodeId) -> Result<NodeId, String> {
    match graph.kind(schema) {
        SchemaKind::Union(branches) => branches.first().copied().ok_or_else(|| "an empty union".to_owned()),
        _ => Ok(schema),
    }
}

fn typed_number(text: &str, kind: Option<&SchemaKind>) -> Option<String> {
    let primitive = match kind {
        None => None,
        Some(SchemaKind::Primitive(primitive)) => Some(*primitive),
        Some(_) => return None,
    };
    if integer::is_integer(text) {
        integer::as_long(text)?;
    }
    match primitive {
        None => Some(quoted(text.to_owned())),
        Some(Primitive::Double) => Some(quoted(java_double::java_double(text.parse().unwrap_or(f64::NAN)))),
        Some(Primitive::Float) => Some(quoted(java_double::java_float(to_float(text)))),
        Some(Primitive::Int) => integer::as_int(text).map(|_| text.to_owned()),
        Some(Primitive::Long) => integer::as_long(text).map(|_| text.to_owned()),
        Some(_) => None,
    }
}

/// Parses a number as a double and narrows that to a float, as Java does. Parsing it as a float could round otherwise.
fn to_float(text: &str) -> f32 {
    #[expect(clippy::cast_possible_truncation, reason = "narrowing is what Java does")]
    let narrowed = text.parse().unwrap_or(f64::NAN) as f32;
    narrowed
}

fn quoted(number: String) -> String {
    if number.ends_with(|last: char| last.is_ascii_digit()) {
        return number;
    }
    format!("\"{number}\"")
}

fn typed_string(text: &str, kind: Option<&SchemaKind>) -> Option<String> {
    let mut out = String::new();
    match kind {
        None | Some(SchemaKind::Primitive(Primitive::String) | SchemaKind::Enum(_)) => write_string(text, &mut out),
        Some(SchemaKind::Primitive(Primitive::Bytes) | SchemaKind::Fixed(_)) => {
            let bytes: String = text.chars().map(|c| if c <= '\u{FF}' { c } else { '?' }).collect();
            write_string(&bytes, &mut out);
        }
        Some(_) => return None,
    }
    Some(out)
}
