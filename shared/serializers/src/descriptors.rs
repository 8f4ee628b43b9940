//! Turns registered Protobuf schemas into file descriptors like those that `protoc` writes. They are edited as dynamic
//! messages, which keep custom options.

use crate::Error;
use crate::error::guarded;
use prost_reflect::prost::Message;
use prost_reflect::prost_types::FileDescriptorProto;
use prost_reflect::prost_types::field_descriptor_proto::Type;
use prost_reflect::{DescriptorPool, DynamicMessage, ReflectMessage, Value};
use registrar_formats::Schema;
use std::collections::BTreeMap;

/// Loads Protobuf schemas, each under the given file name, into a `prost-reflect` descriptor pool with all their
/// imports. The pool lists each file after its imports. A schema that another one imports keeps the name of that
/// import.
pub fn load(schemas: &[(String, Schema)]) -> Result<DescriptorPool, Error> {
    guarded(Error::Schema, || pool_of(files_of(schemas)?))
}

fn files_of(schemas: &[(String, Schema)]) -> Result<BTreeMap<String, DynamicMessage>, Error> {
    let mut files = BTreeMap::new();
    let mut tops = Vec::new();
    for (name, schema) in schemas {
        let Schema::Protobuf(schema) = schema else { return Err(Error::schema(format!("{name} is not Protobuf"))) };
        for (at, bytes) in schema.file_descriptors().iter().enumerate() {
            let mut file = DynamicMessage::decode(FileDescriptorProto::default().descriptor(), &bytes[..])
                .map_err(Error::schema)?;
            children(&mut file, "message_type").for_each(name_map_entries);
            children(&mut file, "message_type").for_each(mend_fields);
            let path = text(&file, "name");
            file.clear_field_by_name("name");
            if at == 0 { tops.push((name.clone(), file)) } else { add(&mut files, &path, &file)? }
        }
    }
    for (name, file) in tops {
        // A file that is also imported would define its messages twice.
        if !files.values().any(|other| *other == file) {
            add(&mut files, &name, &file)?;
        }
    }
    Ok(files)
}

fn add(files: &mut BTreeMap<String, DynamicMessage>, name: &str, file: &DynamicMessage) -> Result<(), Error> {
    if files.entry(name.to_owned()).or_insert_with(|| file.clone()) != file {
        return Err(Error::schema(format!("the schemas need two different versions of {name}")));
    }
    Ok(())
}

fn pool_of(mut files: BTreeMap<String, DynamicMessage>) -> Result<DescriptorPool, Error> {
    let mut pool = DescriptorPool::new();
    while let Some(first) = files.keys().next() {
        let waits = |file: &DynamicMessage| {
            let imports = file.get_field_by_name("dependency");
            imports
                .iter()
                .filter_map(|list| list.as_list())
                .flatten()
                .filter_map(Value::as_str)
                .any(|name| files.contains_key(name))
        };
        // If all of them wait, the library names the import that it lacks.
        let name = files.iter().find(|(_, file)| !waits(file)).map_or(first, |(name, _)| name).clone();
        if let Some(mut file) = files.remove(&name) {
            file.set_field_by_name("name", Value::String(name));
            pool.decode_file_descriptor_proto(&file.encode_to_vec()[..]).map_err(Error::schema)?;
        }
    }
    Ok(pool)
}

/// Capitalizes the names of the entry messages of maps. Confluent's descriptors begin them with a small letter, which
/// the runtimes of Go and C++ refuse.
fn name_map_entries(message: &mut DynamicMessage) {
    let is_entry = |nested: &DynamicMessage| {
        nested.get_field_by_name("options")?.as_message()?.get_field_by_name("map_entry")?.as_bool()
    };
    let mut renamed = BTreeMap::new();
    for nested in children(message, "nested_type") {
        name_map_entries(nested);
        let old = text(nested, "name");
        if is_entry(nested) == Some(true)
            && let Some((first, rest)) = old.split_at_checked(1)
        {
            let new = first.to_ascii_uppercase() + rest;
            nested.set_field_by_name("name", Value::String(new.clone()));
            renamed.insert(old, new);
        }
    }
    for field in children(message, "field") {
        let name = text(field, "type_name");
        let (scope, last) = name.split_at(name.rfind('.').map_or(0, |dot| dot + 1));
        if let Some(new) = renamed.get(last) {
            field.set_field_by_name("type_name", Value::String([scope, new].concat()));
        }
    }
}

/// Makes a Protobuf message descriptor look as `protoc` would write it: integer defaults become decimal, and a message
/// with a oneof gets its fields ordered by number, with each oneof kept together. Confluent's descriptors keep octal
/// and hexadecimal defaults, and list the fields of a oneof first, which would reorder the columns of a table made from
/// the message.
fn mend_fields(message: &mut DynamicMessage) {
    children(message, "nested_type").for_each(mend_fields);
    for field in children(message, "field") {
        if let Some(number) = integer_default(field) {
            field.set_field_by_name("default_value", Value::String(number.to_string()));
        }
    }
    let Some(fields) = message.get_field_by_name_mut("field").and_then(Value::as_list_mut) else { return };
    let number = |field: &Value, name| {
        field.as_message().filter(|field| field.has_field_by_name(name))?.get_field_by_name(name)?.as_i32()
    };
    // The stored text has lost the place of a oneof, so the numbers decide. Its fields must stay together.
    let mut places = BTreeMap::new();
    for field in &*fields {
        if let Some(oneof) = number(field, "oneof_index") {
            places.entry(oneof).or_insert_with(|| number(field, "number"));
        }
    }
    if !places.is_empty() {
        fields.sort_by_key(|field| {
            number(field, "oneof_index").map_or_else(|| number(field, "number"), |oneof| places[&oneof])
        });
    }
}

/// Returns the value of a Protobuf field's integer default if it is written like `017` or `0x1f`, and otherwise `None`.
fn integer_default(field: &DynamicMessage) -> Option<i128> {
    let kind = Type::try_from(field.get_field_by_name("type")?.as_enum_number()?).ok()?;
    if matches!(kind, Type::String | Type::Bytes | Type::Float | Type::Double) {
        return None;
    }
    let default = text(field, "default_value");
    let (sign, digits) = default.strip_prefix('-').map_or((1, &*default), |digits| (-1, digits));
    let digits = digits.strip_prefix('0')?;
    let (digits, radix) = digits.strip_prefix('x').map_or((digits, 8), |digits| (digits, 16));
    Some(sign * i128::from(u64::from_str_radix(digits, radix).ok()?))
}

fn children<'a>(
    message: &'a mut DynamicMessage,
    field: &str,
) -> impl Iterator<Item = &'a mut DynamicMessage> + use<'a> {
    message
        .get_field_by_name_mut(field)
        .and_then(Value::as_list_mut)
        .into_iter()
        .flatten()
        .filter_map(Value::as_message_mut)
}

fn text(message: &DynamicMessage, field: &str) -> String {
    message.get_field_by_name(field).and_then(|value| value.as_str().map(str::to_owned)).unwrap_or_default()
}
