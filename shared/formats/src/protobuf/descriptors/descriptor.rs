//! The structs of a Protobuf descriptor (`FileDescriptorProto`), and their binary encoding. The types of fields stay as
//! they are written.

use super::wire::Writer;

#[derive(Debug, Default)]
pub(crate) struct FileDescriptor {
    pub(crate) name: String,
    pub(crate) package: Option<String>,
    pub(crate) syntax: Option<&'static str>,
    pub(crate) edition: Option<i32>,
    pub(crate) dependencies: Vec<String>,
    /// The public imports, as indexes into `dependencies`.
    pub(crate) public: Vec<usize>,
    pub(crate) messages: Vec<MessageDescriptor>,
    pub(crate) enums: Vec<EnumDescriptor>,
    pub(crate) services: Vec<ServiceDescriptor>,
    pub(crate) extensions: Vec<FieldDescriptor>,
    pub(crate) options: Options,
}

/// The options of a declaration as the bytes of an encoded message, such as `FieldOptions`. `None` leaves them out.
pub(crate) type Options = Option<Vec<u8>>;

#[derive(Debug, Default)]
pub(crate) struct MessageDescriptor {
    pub(crate) name: String,
    pub(crate) fields: Vec<FieldDescriptor>,
    pub(crate) nested: Vec<Self>,
    pub(crate) enums: Vec<EnumDescriptor>,
    /// The ranges of extension numbers, each as its first number, its exclusive end and its options.
    pub(crate) extension_ranges: Vec<(i32, i32, Options)>,
    pub(crate) extensions: Vec<FieldDescriptor>,
    pub(crate) options: Options,
    pub(crate) oneofs: Vec<(String, Options)>,
    /// The ranges of reserved field numbers, each as its first number and its exclusive end.
    pub(crate) reserved_ranges: Vec<(i32, i32)>,
    pub(crate) reserved_names: Vec<String>,
}

#[derive(Debug, Default)]
pub(crate) struct FieldDescriptor {
    pub(crate) name: String,
    pub(crate) extendee: Option<String>,
    pub(crate) number: i32,
    /// The field's label as a descriptor numbers it: 1 is optional, 2 is required, and 3 is repeated.
    pub(crate) label: Option<i32>,
    /// The field's type as a number of `FieldDescriptorProto.Type`. `None` if its type name cannot be resolved.
    pub(crate) kind: Option<i32>,
    pub(crate) type_name: Option<String>,
    pub(crate) default: Option<String>,
    pub(crate) oneof: Option<usize>,
    pub(crate) json_name: Option<String>,
    pub(crate) options: Options,
    pub(crate) packed: bool,
    pub(crate) proto3_optional: bool,
}

#[derive(Debug, Default)]
pub(crate) struct EnumDescriptor {
    pub(crate) name: String,
    pub(crate) values: Vec<(String, i32, Options)>,
    pub(crate) options: Options,
    /// The ranges of an enum's reserved numbers. Unlike those of a message, they include their end.
    pub(crate) reserved_ranges: Vec<(i32, i32)>,
    pub(crate) reserved_names: Vec<String>,
}

#[derive(Debug, Default)]
pub(crate) struct ServiceDescriptor {
    pub(crate) name: String,
    pub(crate) methods: Vec<MethodDescriptor>,
    pub(crate) options: Options,
}

#[derive(Debug, Default)]
pub(crate) struct MethodDescriptor {
    pub(crate) name: String,
    pub(crate) input: String,
    pub(crate) output: String,
    pub(crate) client_streaming: bool,
    pub(crate) server_streaming: bool,
    pub(crate) options: Options,
}

impl FileDescriptor {
    /// Encodes the descriptor as the bytes of a `FileDescriptorProto`.
    pub(crate) fn encode(&self) -> Vec<u8> {
        let mut file = Writer::default();
        file.text(1, &self.name);
        optional_text(&mut file, 2, self.package.as_deref());
        self.dependencies.iter().for_each(|path| file.text(3, path));
        self.messages.iter().for_each(|message| file.record(4, &message.encode()));
        self.enums.iter().for_each(|one| file.record(5, &one.encode()));
        self.services.iter().for_each(|service| file.record(6, &service.encode()));
        self.extensions.iter().for_each(|field| file.record(7, &field.encode()));
        options(&mut file, 8, &self.options);
        self.public.iter().filter_map(|index| i32::try_from(*index).ok()).for_each(|index| file.int(10, index));
        optional_text(&mut file, 12, self.syntax);
        optional_int(&mut file, 14, self.edition);
        file.into_bytes()
    }
}

fn optional_text(writer: &mut Writer, number: u32, text: Option<&str>) {
    if let Some(text) = text {
        writer.text(number, text);
    }
}

fn optional_int(writer: &mut Writer, number: u32, value: Option<i32>) {
    if let Some(value) = value {
        writer.int(number, value);
    }
}

fn options(writer: &mut Writer, number: u32, options: &Options) {
    if let Some(options) = options {
        writer.bytes(number, options);
    }
}

fn range((first, end): (i32, i32)) -> Writer {
    let mut range = Writer::default();
    range.int(1, first);
    range.int(2, end);
    range
}

impl MessageDescriptor {
    fn encode(&self) -> Writer {
        let mut message = Writer::default();
        message.text(1, &self.name);
        self.fields.iter().for_each(|field| message.record(2, &field.encode()));
        self.nested.iter().for_each(|nested| message.record(3, &nested.encode()));
        self.enums.iter().for_each(|one| message.record(4, &one.encode()));
        for (first, end, range_options) in &self.extension_ranges {
            let mut range = range((*first, *end));
            options(&mut range, 3, range_options);
            message.record(5, &range);
        }
        self.extensions.iter().for_each(|field| message.record(6, &field.encode()));
        options(&mut message, 7, &self.options);
        for (name, oneof_options) in &self.oneofs {
            let mut oneof = Writer::default();
            oneof.text(1, name);
            // The reference always sets them.
            oneof.bytes(2, oneof_options.as_deref().unwrap_or_default());
            message.record(8, &oneof);
        }
        self.reserved_ranges.iter().for_each(|ends| message.record(9, &range(*ends)));
        self.reserved_names.iter().for_each(|name| message.text(10, name));
        message
    }
}

impl FieldDescriptor {
    fn encode(&self) -> Writer {
        let mut field = Writer::default();
        field.text(1, &self.name);
        optional_text(&mut field, 2, self.extendee.as_deref());
        field.int(3, self.number);
        optional_int(&mut field, 4, self.label);
        optional_int(&mut field, 5, self.kind);
        optional_text(&mut field, 6, self.type_name.as_deref());
        optional_text(&mut field, 7, self.default.as_deref());
        options(&mut field, 8, &self.options);
        optional_int(&mut field, 9, self.oneof.and_then(|index| i32::try_from(index).ok()));
        optional_text(&mut field, 10, self.json_name.as_deref());
        if self.proto3_optional {
            field.flag(17, true);
        }
        field
    }
}

impl EnumDescriptor {
    fn encode(&self) -> Writer {
        let mut one = Writer::default();
        one.text(1, &self.name);
        for (name, number, value_options) in &self.values {
            let mut value = Writer::default();
            value.text(1, name);
            value.int(2, *number);
            options(&mut value, 3, value_options);
            one.record(2, &value);
        }
        options(&mut one, 3, &self.options);
        self.reserved_ranges.iter().for_each(|ends| one.record(4, &range(*ends)));
        self.reserved_names.iter().for_each(|name| one.text(5, name));
        one
    }
}

impl ServiceDescriptor {
    fn encode(&self) -> Writer {
        let mut service = Writer::default();
        service.text(1, &self.name);
        for method in &self.methods {
            let mut encoded = Writer::default();
            encoded.text(1, &method.name);
            encoded.text(2, &method.input);
            encoded.text(3, &method.output);
            options(&mut encoded, 4, &method.options);
            encoded.flag(5, method.client_streaming);
            encoded.flag(6, method.server_streaming);
            service.record(2, &encoded);
        }
        options(&mut service, 3, &self.options);
        service
    }
}
