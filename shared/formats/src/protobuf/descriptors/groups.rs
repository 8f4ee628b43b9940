//! Expands each proto2 group into a nested message and a field, as a Protobuf runtime does. Confluent's descriptors
//! leave groups out, but their data is in the messages.

use crate::protobuf::model::{Field, File, Group, Message, Type};

/// Returns a copy of `file` in which each proto2 group is replaced by a nested message and a field of that type. The
/// field is marked as delimited, so it keeps the encoding of a group.
pub(crate) fn expanded(file: &File) -> File {
    let mut file = file.clone();
    let mut open: Vec<&mut Type> = file.types.iter_mut().collect();
    while let Some(one) = open.pop() {
        let Type::Message(message) = one else { continue };
        let types = &mut message.types;
        message.fields.extend(message.groups.drain(..).map(|group| split(group, types)));
        for oneof in &mut message.oneofs.items {
            oneof.fields.extend(oneof.groups.drain(..).map(|group| split(group, types)));
        }
        open.extend(types);
    }
    file
}

fn split(Group { label, name, tag, fields }: Group, types: &mut Vec<Type>) -> Field {
    types.push(Type::Message(Message { name: name.clone(), fields, ..Message::default() }));
    let default = None;
    let json_name = None;
    let options = Vec::new();
    Field {
        label,
        name: name.to_ascii_lowercase(),
        type_name: name,
        tag,
        default,
        json_name,
        options,
        is_delimited: true,
    }
}
