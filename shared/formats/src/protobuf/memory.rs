//! Estimates the memory of a parsed Protobuf file, for caches that are limited in bytes.

use super::model::{Extend, Field, File, Group, Message, Reserved, Service, Type};
use super::option::{Opt, OptionValue};
use crate::memory::{of_list, of_text as text};

/// Estimates the bytes of memory that the syntax tree of a file takes.
pub(super) fn of_file(file: &File) -> usize {
    let paths: usize =
        [&file.imports, &file.public_imports, &file.option_imports].map(|all| list(all, text)).iter().sum();
    size_of::<File>()
        + file.package.as_ref().map_or(0, text)
        + paths
        + list(&file.options, option)
        + list(&file.types, definition)
        + list(&file.extends.items, extend)
        + list(&file.services, service)
}

/// Returns the bytes of a vector, with its unused room and with what `owned` counts for each item.
fn list<T>(items: &Vec<T>, owned: impl Fn(&T) -> usize) -> usize {
    of_list(items) + items.iter().map(owned).sum::<usize>()
}

fn definition(definition: &Type) -> usize {
    match definition {
        Type::Message(one) => message(one),
        Type::Enum(one) => {
            text(&one.name)
                + list(&one.reserved, reserved)
                + list(&one.options.items, option)
                + list(&one.constants, |constant| text(&constant.name) + list(&constant.options, option))
        }
    }
}

fn message(message: &Message) -> usize {
    let oneofs = list(&message.oneofs.items, |oneof| {
        text(&oneof.name) + list(&oneof.fields, field) + list(&oneof.groups, group) + list(&oneof.options, option)
    });
    text(&message.name)
        + list(&message.reserved, reserved)
        + list(&message.options, option)
        + list(&message.fields, field)
        + oneofs
        + list(&message.groups, group)
        + list(&message.extensions, |range| of_list(&range.tags) + list(&range.options, option))
        + list(&message.extends.items, extend)
        + list(&message.types, definition)
}

fn reserved(items: &Vec<Reserved>) -> usize {
    list(items, |item| if let Reserved::Name(name) = item { text(name) } else { 0 })
}

fn field(field: &Field) -> usize {
    let values: usize = field.default.iter().chain(&field.json_name).map(text).sum();
    text(&field.name) + text(&field.type_name) + values + list(&field.options, option)
}

fn group(group: &Group) -> usize {
    text(&group.name) + list(&group.fields, field)
}

fn extend(extend: &Extend) -> usize {
    text(&extend.name) + list(&extend.fields, field)
}

fn service(service: &Service) -> usize {
    let rpcs = list(&service.rpcs, |rpc| {
        text(&rpc.name) + text(&rpc.request.type_name) + text(&rpc.response.type_name) + list(&rpc.options, option)
    });
    text(&service.name) + list(&service.options, option) + rpcs
}

fn option(option: &Opt) -> usize {
    text(&option.name) + option_value(&option.value)
}

fn option_value(value: &OptionValue) -> usize {
    match value {
        OptionValue::Text(content) | OptionValue::Token(_, content) => text(content),
        OptionValue::Map(entries) => list(entries, |(key, value)| text(key) + option_value(value)),
        OptionValue::List(items) => list(items, option_value),
        OptionValue::Nested(nested) => size_of::<Opt>() + option(nested),
    }
}
