//! Builds the descriptor of a `.proto` file as Confluent's registry does, for `format=serialized` and strict
//! validation.

use std::collections::HashSet;

use super::descriptor::{
    EnumDescriptor, FieldDescriptor, FileDescriptor, MessageDescriptor, MethodDescriptor, ServiceDescriptor,
};
use super::from_descriptor::TYPES;
use super::from_options::{CONSTANT, ENUM, FIELD, FILE, MESSAGE, METHOD, ONEOF, SERVICE};
use super::to_options::{OptionsByName, encode_extension_range};
use crate::protobuf::model::{Enum, Extend, Field, File, Label, Message, Reserved, Service, Syntax, Type};
use crate::protobuf::parsing::link::Linker;
use crate::protobuf::parsing::scope::Scope;
use crate::protobuf::type_name::{TypeExpression, read};

/// The value of `FieldDescriptorProto.Type` for a group or a delimited message.
const TYPE_GROUP: i32 = 10;

/// The value of `FieldDescriptorProto.Type` for a field whose type is a message.
pub(crate) const TYPE_MESSAGE: i32 = 11;

/// The value of `FieldDescriptorProto.Type` for a field whose type is an enum.
pub(crate) const TYPE_ENUM: i32 = 14;

/// The value of `FieldDescriptorProto.Label` for a repeated field.
pub(crate) const LABEL_REPEATED: i32 = 3;

/// The encoded message option `map_entry = true`: the key of field 7, and the value 1.
const MAP_ENTRY_OPTION: [u8; 2] = [7 << 3, 1];

/// Builds the descriptor of `file`; its dependencies are the imports for which `is_available` is true.
pub(crate) fn build(
    name: &str,
    file: &File,
    linker: &Linker<'_>,
    is_available: impl Fn(&str) -> bool,
) -> FileDescriptor {
    let scope = Scope::of_package(file.package.as_deref().unwrap_or_default());
    let mut builder = Builder { linker, scope, syntax: file.syntax };
    let mut descriptor = FileDescriptor {
        name: name.to_owned(),
        package: file.package.clone(),
        syntax: file.syntax.map(|syntax| syntax.edition().map_or(syntax.name(), |_| "editions")),
        edition: file.syntax.and_then(Syntax::edition),
        messages: file.types.iter().filter_map(Type::message).map(|message| builder.message(message)).collect(),
        enums: file.types.iter().filter_map(Type::as_enum).map(enumeration).collect(),
        services: file.services.iter().map(service).collect(),
        extensions: builder.extensions(&file.extends.items),
        options: OptionsByName::new(&file.options).encode(FILE, Some("confluent.file_meta")),
        ..FileDescriptor::default()
    };

    // A path that is imported twice is listed once. Public imports are marked by their index in that list.
    let mut indexes_by_path = std::collections::HashMap::new();
    let plain_imports = file.imports.iter().map(|path| (path, false));
    let public_imports = file.public_imports.iter().map(|path| (path, true));
    for (path, is_public) in plain_imports.chain(public_imports).filter(|(path, _)| is_available(path)) {
        let index = *indexes_by_path.entry(path).or_insert(descriptor.dependencies.len());
        if index == descriptor.dependencies.len() {
            descriptor.dependencies.push(path.clone());
        }
        if is_public {
            descriptor.public.push(index);
        }
    }
    descriptor
}

struct Builder<'l, 'a> {
    linker: &'l Linker<'a>,
    scope: Scope,
    syntax: Option<Syntax>,
}

impl Builder<'_, '_> {
    /// Builds the descriptor of a message and of all types nested in it. The fields of oneofs come before the others.
    fn message(&mut self, message: &Message) -> MessageDescriptor {
        self.scope.enter(&message.name);
        let nested = message.types.iter().filter_map(Type::message).map(|nested| self.message(nested)).collect();
        let options = OptionsByName::new(&message.options).encode(MESSAGE, Some("confluent.message_meta"));
        let mut descriptor = MessageDescriptor {
            name: message.name.clone(),
            nested,
            enums: message.types.iter().filter_map(Type::as_enum).map(enumeration).collect(),
            extensions: self.extensions(&message.extends.items),
            options,
            ..MessageDescriptor::default()
        };

        let mut oneof_field_names = HashSet::new();
        for oneof in &message.oneofs.items {
            for field in &oneof.fields {
                oneof_field_names.insert(field.name.as_str());
                let field = self.in_oneof(field, descriptor.oneofs.len());
                descriptor.fields.push(field);
            }
            descriptor.oneofs.push((oneof.name.clone(), OptionsByName::new(&oneof.options).encode(ONEOF, None)));
        }
        for field in message.fields.iter().filter(|field| !oneof_field_names.contains(field.name.as_str())) {
            self.add_field(&mut descriptor, field);
        }

        // In the descriptor of a message, the end of a range is exclusive.
        for extensions in &message.extensions {
            for tags in &extensions.tags {
                let options = encode_extension_range(&extensions.options);
                let range = (tags.first(), tags.last().wrapping_add(1), Some(options));
                descriptor.extension_ranges.push(range);
            }
        }
        for reserved in message.reserved.iter().flatten() {
            match reserved {
                Reserved::Tags(tags) => descriptor.reserved_ranges.push((tags.first(), tags.last().wrapping_add(1))),
                Reserved::Name(name) => descriptor.reserved_names.push(name.clone()),
            }
        }

        self.scope.leave();
        descriptor
    }

    fn in_oneof(&self, field: &Field, oneof: usize) -> FieldDescriptor {
        FieldDescriptor { label: Some(1), oneof: Some(oneof), ..self.field(field, &field.type_name) }
    }

    /// Adds a field to `message`. A map becomes a repeated field of a new nested entry message, and an `optional` field
    /// of proto3 gets a oneof of its own.
    fn add_field(&self, message: &mut MessageDescriptor, field: &Field) {
        if let Ok(TypeExpression::Map { key, value }) = read(&field.type_name) {
            let entry_name = map_entry_name(&field.name);
            let entry_field = |name: &str, number, type_name: &str| {
                let (kind, type_name) = self.kind(type_name);
                FieldDescriptor { name: name.to_owned(), number, kind, type_name, ..FieldDescriptor::default() }
            };
            message.nested.push(MessageDescriptor {
                name: entry_name.clone(),
                fields: vec![entry_field("key", 1, key), entry_field("value", 2, value)],
                options: Some(MAP_ENTRY_OPTION.to_vec()),
                ..MessageDescriptor::default()
            });

            let mut descriptor = self.field(field, &entry_name);
            descriptor.label = Some(LABEL_REPEATED);
            message.fields.push(descriptor);
            return;
        }

        if field.label == Some(Label::Optional) && self.syntax == Some(Syntax::Proto3) {
            let descriptor = self.in_oneof(field, message.oneofs.len());
            message.oneofs.push((format!("_{}", field.name), None));
            message.fields.push(FieldDescriptor { proto3_optional: true, ..descriptor });
            return;
        }

        message.fields.push(self.field(field, &field.type_name));
    }

    fn field(&self, field: &Field, type_name: &str) -> FieldDescriptor {
        let (kind, type_name) = self.kind(type_name);
        let options = OptionsByName::new(&field.options);
        FieldDescriptor {
            name: field.name.clone(),
            number: field.tag,
            label: field.label.or(self.syntax.and_then(Syntax::edition).map(|_| Label::Optional)).map(|label| {
                match label {
                    Label::Optional => 1,
                    Label::Required => 2,
                    Label::Repeated => LABEL_REPEATED,
                }
            }),
            kind: if field.is_delimited { Some(TYPE_GROUP) } else { kind },
            type_name,
            default: field.default.clone(),
            json_name: field.json_name.clone(),
            packed: options.is_true("packed"),
            options: options.encode(FIELD, Some("confluent.field_meta")),
            ..FieldDescriptor::default()
        }
    }

    /// Returns the `type` and `type_name` of a field's descriptor. The first is `None` for a name that cannot be
    /// resolved, and the second for a scalar.
    fn kind(&self, type_name: &str) -> (Option<i32>, Option<String>) {
        if crate::protobuf::type_name::is_scalar(type_name) {
            let index = TYPES.iter().position(|scalar| *scalar == type_name);
            return (index.and_then(|index| i32::try_from(index + 1).ok()), None);
        }
        let found = self.linker.resolve_type(&self.scope, type_name);
        let kind = found.map(|(_, info)| if info.is_enum() { TYPE_ENUM } else { TYPE_MESSAGE });
        (kind, Some(type_name.to_owned()))
    }

    fn extensions(&self, extends: &[Extend]) -> Vec<FieldDescriptor> {
        let fields = extends.iter().flat_map(|extend| extend.fields.iter().map(move |field| (extend, field)));
        fields
            .map(|(extend, field)| FieldDescriptor {
                extendee: Some(extend.name.clone()),
                ..self.field(field, &field.type_name)
            })
            .collect()
    }
}

/// Returns the name of a map field's entry message: `MyMapEntry` for `my_map`, but `itemsEntry` for `items`, since only
/// a name with underscores is converted to camel case.
fn map_entry_name(field: &str) -> String {
    if !field.contains('_') {
        return format!("{field}Entry");
    }
    let mut name = String::new();
    for word in field.split('_') {
        let mut letters = word.chars();
        name.extend(letters.next().map(|first| first.to_ascii_uppercase()));
        name.extend(letters.map(|letter| letter.to_ascii_lowercase()));
    }
    name + "Entry"
}

fn enumeration(one: &Enum) -> EnumDescriptor {
    let values = one.constants.iter().map(|constant| {
        let options = OptionsByName::new(&constant.options).encode(CONSTANT, Some("confluent.enum_value_meta"));
        (constant.name.clone(), constant.number, options)
    });
    let mut descriptor = EnumDescriptor {
        name: one.name.clone(),
        values: values.collect(),
        options: OptionsByName::new(&one.options.items).encode(ENUM, Some("confluent.enum_meta")),
        ..EnumDescriptor::default()
    };
    for reserved in one.reserved.iter().flatten() {
        match reserved {
            Reserved::Tags(tags) => descriptor.reserved_ranges.push((tags.first(), tags.last())),
            Reserved::Name(name) => descriptor.reserved_names.push(name.clone()),
        }
    }
    descriptor
}

fn service(service: &Service) -> ServiceDescriptor {
    let methods = service.rpcs.iter().map(|rpc| MethodDescriptor {
        name: rpc.name.clone(),
        input: rpc.request.type_name.clone(),
        output: rpc.response.type_name.clone(),
        client_streaming: rpc.request.streaming,
        server_streaming: rpc.response.streaming,
        options: OptionsByName::new(&rpc.options).encode(METHOD, None),
    });
    ServiceDescriptor {
        name: service.name.clone(),
        methods: methods.collect(),
        options: OptionsByName::new(&service.options).encode(SERVICE, None),
    }
}
