//! Prints a Protobuf file in the layout of Confluent's registry, including its trailing blanks (protobuf-canonical.md,
//! stored text).

use std::borrow::Cow;
use std::fmt::Write as _;

use crate::SchemaError;
use crate::protobuf::model::{
    Constant, Enum, Extend, Extensions, Field, File, Group, MAX_TAG, Message, Oneof, Reserved, Rpc, RpcMessage,
    Service, Syntax, Tags, Type,
};
use crate::protobuf::option::{Opt, OptionValue};
use crate::protobuf::type_name::{DefaultKind, default_kind};

/// The greatest length of a Protobuf file's printed text, in bytes. Printing indents nested lines, so the printed text
/// can be longer than the text that a client has posted.
pub const MAX_TEXT_BYTES: usize = 16 << 20;

/// Prints a file as `.proto` text, in the layout in which Confluent's registry stores it.
///
/// # Errors
/// If the text would be longer than [`MAX_TEXT_BYTES`].
pub(crate) fn print(file: &File) -> Result<String, SchemaError> {
    let is_edition = file.syntax.and_then(Syntax::edition).is_some();
    let mut printer = Printer { text: String::new(), statement: String::new(), depth: 0, is_edition };
    printer.file(file);
    if printer.text.len() > MAX_TEXT_BYTES {
        return Err(SchemaError::new(format!("the text is longer than {MAX_TEXT_BYTES} bytes when it is laid out")));
    }
    Ok(printer.text)
}

struct Printer {
    text: String,
    /// The buffer in which a statement is put together before its lines are indented.
    statement: String,
    /// The level of indentation, which is the number of open braces around the current line.
    depth: usize,
    is_edition: bool,
}

/// Whether the first line of a block, such as `message A {`, has got its line break. An empty block never gets one.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Head {
    Open,
    Ended,
}

impl Printer {
    /// Prints the sections of a file in their canonical order, with a blank line before each one after the package.
    fn file(&mut self, file: &File) {
        if let Some(syntax) = file.syntax {
            let word = if self.is_edition { "edition" } else { "syntax" };
            self.line(&format!("{word} = \"{}\";", syntax.name()));
        }
        if let Some(package) = &file.package {
            self.line(&format!("package {package};"));
        }

        if !file.imports.is_empty() || !file.public_imports.is_empty() || !file.option_imports.is_empty() {
            self.text.push('\n');
            file.imports.iter().for_each(|path| self.line(&format!("import \"{}\";", escaped(path))));
            file.public_imports.iter().for_each(|path| self.line(&format!("import public \"{}\";", escaped(path))));
            file.option_imports.iter().for_each(|path| self.line(&format!("import option \"{}\";", escaped(path))));
        }

        if !file.options.is_empty() {
            self.text.push('\n');
            file.options.iter().for_each(|option| self.option(option));
        }

        if !file.types.is_empty() {
            self.text.push('\n');
            self.types(&file.types);
        }
        if file.extends.is_printed() {
            self.text.push('\n');
            file.extends.items.iter().for_each(|extend| self.extend(extend));
        }
        if !file.services.is_empty() {
            self.text.push('\n');
            file.services.iter().for_each(|service| self.service(service));
        }
    }

    /// Appends each line of `text` with the current indentation and a line break. It does nothing once the output is
    /// longer than `MAX_TEXT_BYTES`.
    fn line(&mut self, text: &str) {
        if self.text.len() > MAX_TEXT_BYTES {
            return;
        }
        for line in text.split('\n') {
            self.indent();
            self.text.push_str(line);
            self.text.push('\n');
        }
    }

    /// Appends the statement that `write` puts together, with its semicolon, as [`Self::line`] does.
    fn statement(&mut self, write: impl FnOnce(&mut String)) {
        let mut statement = std::mem::take(&mut self.statement);
        statement.clear();
        write(&mut statement);
        statement.push(';');
        self.line(&statement);
        self.statement = statement;
    }

    fn indent(&mut self) {
        for _ in 0..self.depth {
            self.text.push_str("  ");
        }
    }

    /// Prints the first line of a block, such as `message A {`, without a line break.
    fn open(&mut self, head: &str) -> Head {
        self.indent();
        self.text.push_str(head);
        self.text.push_str(" {");
        Head::Open
    }

    /// Starts a section of a block, such as its fields. The first section ends the block's first line. A later one gets
    /// a blank line before it, which is indented like that first line.
    fn part(&mut self, head: &mut Head) {
        if *head == Head::Ended {
            self.indent();
        }
        *head = Head::Ended;
        self.text.push('\n');
    }

    fn close(&mut self, head: Head) {
        if head == Head::Ended {
            self.indent();
        }
        self.text.push_str("}\n");
    }

    /// Runs `print` with one more level of indentation.
    fn within(&mut self, print: impl FnOnce(&mut Self)) {
        self.depth += 1;
        print(self);
        self.depth -= 1;
    }

    fn types(&mut self, types: &[Type]) {
        types.iter().filter_map(Type::message).for_each(|message| self.message(message));
        types.iter().filter_map(Type::as_enum).for_each(|one| self.enumeration(one));
    }

    fn option(&mut self, option: &Opt) {
        self.statement(|text| {
            text.push_str("option ");
            write_option(text, option, 0);
        });
    }

    fn message(&mut self, message: &Message) {
        let mut head = self.open(&format!("{}message {}", message.visibility.prefix(), message.name));
        self.items(&mut head, &message.reserved, |printer, reserved| printer.reserved(reserved));
        self.items(&mut head, &message.options, Self::option);
        self.items(&mut head, &message.fields, Self::field);
        if message.oneofs.is_printed() {
            self.part(&mut head);
            self.within(|printer| message.oneofs.items.iter().for_each(|oneof| printer.oneof(oneof)));
        }
        self.items(&mut head, &message.groups, Self::group);
        self.items(&mut head, &message.extensions, Self::extensions);
        if message.extends.is_printed() {
            self.part(&mut head);
            self.within(|printer| message.extends.items.iter().for_each(|extend| printer.extend(extend)));
        }
        if !message.types.is_empty() {
            self.part(&mut head);
            self.within(|printer| printer.types(&message.types));
        }
        self.close(head);
    }

    /// Prints `items` as one indented section of a block, such as the fields of a message, unless there are none.
    fn items<T>(&mut self, head: &mut Head, items: &[T], print: impl Fn(&mut Self, &T)) {
        if items.is_empty() {
            return;
        }
        self.part(head);
        self.within(|printer| items.iter().for_each(|item| print(printer, item)));
    }

    fn enumeration(&mut self, one: &Enum) {
        let mut head = self.open(&format!("{}enum {}", one.visibility.prefix(), one.name));
        if !one.reserved.is_empty() || one.options.is_printed() || !one.constants.is_empty() {
            self.part(&mut head);
            self.within(|printer| {
                one.reserved.iter().for_each(|reserved| printer.reserved(reserved));
                one.options.items.iter().for_each(|option| printer.option(option));
                one.constants.iter().for_each(|constant| printer.constant(constant));
            });
        }
        self.close(head);
    }

    fn constant(&mut self, constant: &Constant) {
        let Constant { name, number, options } = constant;
        self.statement(|text| {
            write_numbered(text, name, *number);
            write_options(text, options);
        });
    }

    fn oneof(&mut self, oneof: &Oneof) {
        let mut head = self.open(&format!("oneof {}", oneof.name));
        self.items(&mut head, &oneof.options, Self::option);
        self.items(&mut head, &oneof.fields, Self::field);
        self.items(&mut head, &oneof.groups, Self::group);
        self.close(head);
    }

    fn group(&mut self, group: &Group) {
        let label = group.label.map(|label| format!("{} ", label.name())).unwrap_or_default();
        let mut head = self.open(&format!("{label}group {} = {}", group.name, group.tag));
        self.items(&mut head, &group.fields, Self::field);
        self.close(head);
    }

    fn extend(&mut self, extend: &Extend) {
        let mut head = self.open(&format!("extend {}", extend.name));
        self.items(&mut head, &extend.fields, Self::field);
        self.close(head);
    }

    fn field(&mut self, field: &Field) {
        self.statement(|text| {
            if let Some(label) = field.label {
                text.extend([label.name(), " "]);
            }
            text.extend([&field.type_name, " "]);
            write_numbered(text, &field.name, field.tag);
            write_field_options(text, field);
        });
    }

    fn reserved(&mut self, reserved: &[Reserved]) {
        let items: Vec<String> = reserved
            .iter()
            .map(|item| match item {
                Reserved::Tags(tags) => tags_text(*tags),
                Reserved::Name(name) if self.is_edition && is_identifier(name) => name.clone(),
                Reserved::Name(name) => format!("\"{}\"", escaped(name)),
            })
            .collect();
        self.line(&format!("reserved {};", items.join(", ")));
    }

    fn extensions(&mut self, extensions: &Extensions) {
        let items: Vec<String> = extensions.tags.iter().map(|tags| tags_text(*tags)).collect();
        self.statement(|text| {
            text.extend(["extensions ", &items.join(", ")]);
            write_options(text, &extensions.options);
        });
    }

    fn service(&mut self, service: &Service) {
        let mut head = self.open(&format!("service {}", service.name));
        self.items(&mut head, &service.options, Self::option);
        self.items(&mut head, &service.rpcs, Self::rpc);
        self.close(head);
    }

    fn rpc(&mut self, rpc: &Rpc) {
        let head = format!("rpc {} ({}) returns ({})", rpc.name, flow_text(&rpc.request), flow_text(&rpc.response));
        if rpc.options.is_empty() {
            self.line(&format!("{head};"));
            return;
        }
        self.line(&format!("{head} {{"));
        self.within(|printer| rpc.options.iter().for_each(|option| printer.option(option)));
        self.line("};");
    }
}

fn is_identifier(name: &str) -> bool {
    name.starts_with(|first: char| !first.is_ascii_digit())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

pub(crate) fn flow_text(flow: &RpcMessage) -> String {
    format!("{}{}", if flow.streaming { "stream " } else { "" }, flow.type_name)
}

pub(crate) fn tags_text(tags: Tags) -> String {
    match tags {
        Tags::One(tag) => tag.to_string(),
        Tags::Range(first, last) if last < MAX_TAG => format!("{first} to {last}"),
        Tags::Range(first, _) => format!("{first} to max"),
    }
}

/// Writes the name and the number of a field or a constant, as in `id = 1`.
fn write_numbered(text: &mut String, name: &str, number: i32) {
    text.extend([name, " = "]);
    // Writing to a string cannot fail.
    let _ = write!(text, "{number}");
}

/// Writes the square brackets after a field: its options, then its `default`, then its `json_name`. It writes nothing
/// if the field has none of them.
fn write_field_options(text: &mut String, field: &Field) {
    if field.default.is_none() && field.json_name.is_none() {
        return write_options(text, &field.options);
    }
    let default = field.default.as_ref().map(|default| {
        let value = match default_kind(&field.type_name) {
            DefaultKind::Text => OptionValue::Text(default.clone()),
            DefaultKind::Number | DefaultKind::Bare => OptionValue::word(default),
        };
        Opt::known("default", value)
    });
    let json_name = field.json_name.as_ref().map(|name| Opt::known("json_name", OptionValue::Text(name.clone())));
    let options: Vec<Opt> = field.options.iter().cloned().chain(default).chain(json_name).collect();
    write_options(text, &options);
}

/// Writes a space and then `options` in square brackets, or nothing if there are none. Several options get a line each.
fn write_options(text: &mut String, options: &[Opt]) {
    if !options.is_empty() {
        text.push(' ');
        write_bracketed(text, options, 0, write_option);
    }
}

pub(crate) fn option_text(option: &Opt) -> String {
    let mut text = String::new();
    write_option(&mut text, option, 0);
    text
}

type Write<T> = fn(&mut String, &T, usize);

fn write_bracketed<T>(text: &mut String, items: &[T], indent: usize, write: Write<T>) {
    text.push('[');
    match items {
        [only] => write(text, only, indent),
        items => write_lines(text, items, indent, write),
    }
    text.push(']');
}

/// Writes each of `items` on a new line, one level deeper than `indent`, with commas between them. It then starts the
/// line for the closing bracket.
fn write_lines<T>(text: &mut String, items: &[T], indent: usize, write: Write<T>) {
    text.push('\n');
    for (index, item) in items.iter().enumerate() {
        push_indent(text, indent + 1);
        write(text, item, indent + 1);
        text.push_str(if index + 1 < items.len() { ",\n" } else { "\n" });
    }
    push_indent(text, indent);
}

fn push_indent(text: &mut String, indent: usize) {
    (0..indent).for_each(|_| text.push_str("  "));
}

/// Writes an option without the word `option` and the semicolon.
fn write_option(text: &mut String, option: &Opt, indent: usize) {
    if option.custom {
        text.extend(["(", &option.name, ")"]);
    } else {
        text.push_str(&option.name);
    }
    match &option.value {
        OptionValue::Nested(nested) => {
            text.push('.');
            write_option(text, nested, indent);
        }
        OptionValue::List(items) => {
            text.push_str(" = ");
            write_bracketed(text, items, indent, write_value);
        }
        value => {
            text.push_str(" = ");
            write_value(text, value, indent);
        }
    }
}

fn write_value(text: &mut String, value: &OptionValue, indent: usize) {
    if text.len() > MAX_TEXT_BYTES {
        return;
    }
    match value {
        OptionValue::Text(content) => text.extend(["\"", &escaped(content), "\""]),
        OptionValue::Token(_, token) => text.push_str(token),
        OptionValue::Map(entries) => {
            text.push('{');
            write_lines(text, entries, indent, |text, (key, value), indent| {
                text.extend([key, ": "]);
                write_value(text, value, indent);
            });
            text.push('}');
        }
        OptionValue::List(items) => {
            text.push('[');
            write_lines(text, items, indent, write_value);
            text.push(']');
        }
        OptionValue::Nested(nested) => write_option(text, nested, indent),
    }
}

/// Escapes a text for use between the quotes of a Protobuf string.
fn escaped(text: &str) -> Cow<'_, str> {
    if !text.bytes().any(|byte| matches!(byte, 0..0x20 | b'\\' | b'\'' | b'"')) {
        return Cow::Borrowed(text);
    }
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        match character {
            '\u{7}' => escaped.push_str("\\a"),
            '\u{8}' => escaped.push_str("\\b"),
            '\u{c}' => escaped.push_str("\\f"),
            '\n' => escaped.push_str("\\n"),
            '\r' => escaped.push_str("\\r"),
            '\t' => escaped.push_str("\\t"),
            '\u{b}' => escaped.push_str("\\v"),
            '\\' | '\'' | '"' => escaped.extend(['\\', character]),
            character => escaped.push(character),
        }
    }
    Cow::Owned(escaped)
}
