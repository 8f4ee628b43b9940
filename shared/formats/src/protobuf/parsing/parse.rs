//! Parses the statements of a `.proto` text. It accepts and refuses the same texts as the `ProtoParser` of Square's
//! Wire, with its messages, and also reads editions.

use super::lex::{Reader, TextPlace};
use super::options::{read_bracketed, read_option};
use super::path::import_path;
use crate::SchemaError;
use crate::fast_map::FastMap;
use crate::protobuf::limits::MAX_DEPTH;
use crate::protobuf::model::{
    Constant, Enum, Extend, Extensions, Field, File, Group, Label, Message, Oneof, Reserved, Rpc, RpcMessage, Service,
    Syntax, Tags, Type, Visibility,
};
use crate::protobuf::option::Opt;

/// Parses the text of a `.proto` file. It does not resolve imports or type names.
pub(crate) fn read(text: &str) -> Result<File, SchemaError> {
    let mut parser = Parser { reader: Reader::new(text), syntax: None, declarations: 0 };
    parser.file()
}

/// What encloses the declaration that is being parsed. It decides which declarations are allowed there.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Context {
    File,
    Message,
    Enum,
    Rpc,
    Extend,
    Service,
}

/// One parsed declaration. Some are parsed and then dropped, as in Square's Wire parser.
enum Declared {
    Nothing,
    Type(Type),
    Service(Service),
    Option(Opt),
    Extend(Extend),
    Field(Field),
    Group(Group),
    Oneof(Oneof),
    Extensions(Extensions),
    Reserved(Vec<Reserved>),
    Constant(Constant),
    Rpc(Rpc),
    Import(String),
    PublicImport(String),
    OptionImport(String),
    Package(String),
}

struct Parser<'a> {
    reader: Reader<'a>,
    syntax: Option<Syntax>,
    declarations: usize,
}

impl<'a> Parser<'a> {
    /// Reads all declarations of a file. Two top-level types, or two services, with the same name are an error.
    fn file(&mut self) -> Result<File, SchemaError> {
        let mut file = File::default();
        let mut type_places = FastMap::default();
        let mut service_places = FastMap::default();

        loop {
            self.reader.skip_documentation()?;
            if self.reader.exhausted() {
                file.syntax = self.syntax;
                return Ok(file);
            }

            let place = self.reader.place();
            match self.declaration(Context::File, 0)? {
                Declared::Type(definition) => {
                    self.check_unique_name(&mut type_places, definition.name(), place)?;
                    file.types.push(definition);
                }
                Declared::Service(service) => {
                    self.check_unique_name(&mut service_places, &service.name, place)?;
                    file.services.push(service);
                }
                Declared::Option(option) => file.options.push(option),
                Declared::Extend(extend) => file.extends.items.push(extend),
                Declared::Import(path) => file.imports.push(path),
                Declared::PublicImport(path) => file.public_imports.push(path),
                Declared::OptionImport(path) => file.option_imports.push(path),
                Declared::Package(name) => file.package = Some(name),
                _ => {}
            }
        }
    }

    fn check_unique_name(
        &self,
        names: &mut FastMap<String, TextPlace>,
        name: &str,
        place: TextPlace,
    ) -> Result<(), SchemaError> {
        let Some(first) = names.insert(name.to_owned(), place) else { return Ok(()) };
        let here = self.reader.show(place);
        let first = self.reader.show(first);
        Err(SchemaError::new(format!("{name} ({here}) is already defined at {first}")))
    }

    /// Reads one declaration, whose kind follows from its first word and from the `context` that it stands in. `depth`
    /// counts the enclosing messages.
    fn declaration(&mut self, context: Context, depth: usize) -> Result<Declared, SchemaError> {
        let declaration_index = self.declarations;
        self.declarations += 1;
        if self.reader.take(';')? {
            return Ok(Declared::Nothing);
        }

        let place = self.reader.place();
        let word = match context {
            Context::Enum => self.reader.word_without_leading_digit()?,
            _ => self.reader.word()?,
        };
        let (visibility, word) = self.visibility(word, context)?;

        match (word, context) {
            ("package", Context::File) => self.package(),
            ("import", Context::File) => self.import(place),
            ("syntax" | "edition", Context::File) => self.syntax_line(word, place, declaration_index),
            ("option", _) => self.option_statement().map(Declared::Option),
            ("reserved", _) => self.reserved(place).map(Declared::Reserved),
            ("message", Context::File | Context::Message) => {
                self.message(depth).map(|message| Declared::Type(Type::Message(Message { visibility, ..message })))
            }
            ("enum", Context::File | Context::Message) => {
                self.enumeration().map(|definition| Declared::Type(Type::Enum(Enum { visibility, ..definition })))
            }
            ("service", Context::File) => self.service().map(Declared::Service),
            ("extend", Context::File | Context::Message) => self.extend().map(Declared::Extend),
            ("rpc", Context::Service) => self.rpc(place).map(Declared::Rpc),
            ("oneof", Context::Message) => self.oneof().map(Declared::Oneof),
            ("extensions", Context::Message) => self.extensions(place).map(Declared::Extensions),
            (_, Context::Message | Context::Extend) => self.field_or_group(place, word),
            (_, Context::Enum) => self.constant(word).map(Declared::Constant),
            _ => Err(self.reader.error_at(place, format!("unexpected label: {word}"))),
        }
    }

    /// Reads past `export` or `local` before a type in the edition 2024. Returns the visibility, and the word that
    /// begins the declaration. Any other `word` is returned as it is.
    fn visibility(&mut self, word: &'a str, context: Context) -> Result<(Visibility, &'a str), SchemaError> {
        let visibility = match (word, context, self.syntax) {
            ("export", Context::File | Context::Message, Some(Syntax::Edition2024)) => Visibility::Export,
            ("local", Context::File | Context::Message, Some(Syntax::Edition2024)) => Visibility::Local,
            _ => return Ok((Visibility::Unsaid, word)),
        };
        self.reader.peek()?;
        let is_type = self.reader.word_is("message") || self.reader.word_is("enum");
        Ok(if is_type { (visibility, self.reader.word()?) } else { (Visibility::Unsaid, word) })
    }

    fn package(&mut self) -> Result<Declared, SchemaError> {
        let name = self.reader.name(true)?.to_owned();
        self.reader.require(';')?;
        Ok(Declared::Package(name))
    }

    fn import(&mut self, place: TextPlace) -> Result<Declared, SchemaError> {
        let declared: fn(String) -> Declared = if self.reader.at_quote()? {
            Declared::Import
        } else {
            match self.reader.word()? {
                "public" => Declared::PublicImport,
                "option" if self.syntax == Some(Syntax::Edition2024) => Declared::OptionImport,
                // Read and dropped.
                "weak" => |_| Declared::Nothing,
                _ => return Err(self.reader.error_at(place, "expected quoted string")),
            }
        };
        let path = self.reader.quoted()?;
        self.reader.require(';')?;
        Ok(declared(import_path(&path)))
    }

    fn syntax_line(&mut self, word: &str, place: TextPlace, index: usize) -> Result<Declared, SchemaError> {
        if self.syntax.is_some() {
            return Err(self.reader.error_at(place, "too many syntax definitions"));
        }
        self.reader.require('=')?;
        if index != 0 {
            return Err(self
                .reader
                .error_at(place, format!("'{word}' element must be the first declaration in a file")));
        }
        let name = self.reader.quoted()?;
        self.syntax = match (word, name.as_str()) {
            ("syntax", "proto2") => Some(Syntax::Proto2),
            ("syntax", "proto3") => Some(Syntax::Proto3),
            ("edition", "2023") => Some(Syntax::Edition2023),
            ("edition", "2024") => Some(Syntax::Edition2024),
            _ => return Err(self.reader.error_at(place, format!("unexpected {word}: {name}"))),
        };
        self.reader.is_edition = word == "edition";
        self.reader.require(';')?;
        Ok(Declared::Nothing)
    }

    fn option_statement(&mut self) -> Result<Opt, SchemaError> {
        let option = read_option(&mut self.reader, '=', 0)?;
        self.reader.require(';')?;
        Ok(option)
    }

    /// Skips comments, and consumes the closing brace of a body if it comes next. Returns whether it did.
    fn body_ends(&mut self) -> Result<bool, SchemaError> {
        self.reader.skip_documentation()?;
        self.reader.take('}')
    }

    fn message(&mut self, depth: usize) -> Result<Message, SchemaError> {
        if depth >= MAX_DEPTH {
            return Err(self.reader.error(format!("messages nested more than {MAX_DEPTH} levels deep")));
        }
        let mut message = Message { name: self.reader.name(true)?.to_owned(), ..Message::default() };
        self.reader.require('{')?;
        while !self.body_ends()? {
            match self.declaration(Context::Message, depth + 1)? {
                Declared::Field(field) => message.fields.push(field),
                Declared::Oneof(oneof) => message.oneofs.items.push(oneof),
                Declared::Group(group) => message.groups.push(group),
                Declared::Type(one) => message.types.push(one),
                Declared::Extensions(extensions) => message.extensions.push(extensions),
                Declared::Option(option) => message.options.push(option),
                Declared::Extend(extend) => message.extends.items.push(extend),
                Declared::Reserved(reserved) => message.reserved.push(reserved),
                _ => {}
            }
        }
        Ok(message)
    }

    fn extend(&mut self) -> Result<Extend, SchemaError> {
        let mut extend = Extend { name: self.reader.name(true)?.to_owned(), fields: Vec::new() };
        self.reader.require('{')?;
        while !self.body_ends()? {
            if let Declared::Field(field) = self.declaration(Context::Extend, 0)? {
                extend.fields.push(field);
            }
        }
        Ok(extend)
    }

    fn service(&mut self) -> Result<Service, SchemaError> {
        let name = self.reader.name(true)?.to_owned();
        let mut service = Service { name, options: Vec::new(), rpcs: Vec::new() };
        self.reader.require('{')?;
        while !self.body_ends()? {
            match self.declaration(Context::Service, 0)? {
                Declared::Rpc(rpc) => service.rpcs.push(rpc),
                Declared::Option(option) => service.options.push(option),
                _ => {}
            }
        }
        Ok(service)
    }

    fn enumeration(&mut self) -> Result<Enum, SchemaError> {
        let mut read = Enum { name: self.reader.name(true)?.to_owned(), ..Enum::default() };
        self.reader.require('{')?;
        while !self.body_ends()? {
            match self.declaration(Context::Enum, 0)? {
                Declared::Constant(constant) => read.constants.push(constant),
                Declared::Option(option) => read.options.items.push(option),
                Declared::Reserved(reserved) => read.reserved.push(reserved),
                _ => {}
            }
        }
        Ok(read)
    }

    /// Reads a field or a group. The caller has read its first `word` at `place`, which is a label or begins the type.
    fn field_or_group(&mut self, place: TextPlace, word: &str) -> Result<Declared, SchemaError> {
        let label = match word {
            "required" | "optional" if self.reader.is_edition => {
                let message = format!("editions have no label '{word}'; use features.field_presence");
                return Err(self.reader.error_at(place, message));
            }
            "required" if self.syntax == Some(Syntax::Proto3) => {
                let message = "'required' label forbidden in proto3 field declarations";
                return Err(self.reader.error_at(place, message));
            }
            "required" => Some(Label::Required),
            "optional" => Some(Label::Optional),
            "repeated" => Some(Label::Repeated),
            _ => None,
        };

        let type_name = if label.is_some() {
            self.reader.data_type()?
        } else {
            let may_omit_label = self.reader.is_edition
                || self.syntax == Some(Syntax::Proto3)
                || (word == "map" && self.reader.peek()? == '<');
            if !may_omit_label {
                return Err(self.reader.error_at(place, format!("unexpected label: {word}")));
            }
            self.reader.data_type_from(word)?
        };
        if type_name.starts_with("map<") && label.is_some() {
            return Err(self.reader.error_at(place, "'map' type cannot have label"));
        }

        match type_name.as_str() {
            "group" => self.group(label).map(Declared::Group),
            _ => self.field(label, type_name).map(Declared::Field),
        }
    }

    fn field(&mut self, label: Option<Label>, type_name: String) -> Result<Field, SchemaError> {
        let name = self.reader.name(false)?.to_owned();
        self.reader.require('=')?;
        let tag = self.reader.int()?;
        let mut options = read_bracketed(&mut self.reader)?;
        let default = take_value(&mut options, "default");
        let json_name = take_value(&mut options, "json_name");
        self.reader.require(';')?;
        self.reader.skip_trailing_documentation()?;
        Ok(Field { label, type_name, name, tag, default, json_name, options, is_delimited: false })
    }

    fn oneof(&mut self) -> Result<Oneof, SchemaError> {
        let mut oneof = Oneof { name: self.reader.name(true)?.to_owned(), ..Oneof::default() };
        self.reader.require('{')?;
        while !self.body_ends()? {
            let type_name = self.reader.data_type()?;
            match type_name.as_str() {
                "group" => oneof.groups.push(self.group(None)?),
                "option" => oneof.options.push(self.option_statement()?),
                _ => oneof.fields.push(self.field(None, type_name)?),
            }
        }
        Ok(oneof)
    }

    fn group(&mut self, label: Option<Label>) -> Result<Group, SchemaError> {
        if self.reader.is_edition {
            return Err(self.reader.error("editions have no groups; use features.message_encoding = DELIMITED"));
        }
        let name = self.reader.word()?.to_owned();
        self.reader.require('=')?;
        let mut group = Group { label, name, tag: self.reader.int()?, fields: Vec::new() };
        self.reader.require('{')?;
        while !self.body_ends()? {
            let place = self.reader.place();
            let word = self.reader.word()?;
            if word == "group" || matches!(word, "optional" | "required" | "repeated") && self.group_follows()? {
                return Err(self.reader.error("expected field declaration, was a group"));
            }
            match self.field_or_group(place, word)? {
                Declared::Field(field) => group.fields.push(field),
                _ => return Err(self.reader.error("expected field declaration, was a group")),
            }
        }
        Ok(group)
    }

    /// Whether the next word is `group`, which is not consumed. That lets a caller refuse a nested group unread.
    fn group_follows(&mut self) -> Result<bool, SchemaError> {
        self.reader.peek()?;
        Ok(self.reader.word_is("group"))
    }

    fn tags(&mut self, place: TextPlace, ends: &[char], message: &str) -> Result<Tags, SchemaError> {
        let first = self.reader.int()?;
        if ends.contains(&self.reader.peek()?) {
            return Ok(Tags::One(first));
        }
        if self.reader.word()? != "to" {
            return Err(self.reader.error_at(place, message));
        }
        Ok(Tags::Range(first, self.reader.range_end()?))
    }

    /// Reads the character after an item of a list. Returns true for a semicolon, and false for a comma.
    fn list_ends(&mut self) -> Result<bool, SchemaError> {
        match self.reader.read_char()? {
            ';' => Ok(true),
            ',' => Ok(false),
            _ => Err(self.reader.error("expected ',' or ';'")),
        }
    }

    fn reserved(&mut self, place: TextPlace) -> Result<Vec<Reserved>, SchemaError> {
        let mut reserved = Vec::new();
        loop {
            reserved.push(if self.reader.at_quote()? {
                Reserved::Name(self.reader.quoted()?)
            } else if self.reader.is_edition && !matches!(self.reader.peek()?, '0'..='9' | '-') {
                Reserved::Name(self.reader.word()?.to_owned())
            } else {
                Reserved::Tags(self.tags(place, &[',', ';'], "expected ',', ';', or 'to'")?)
            });
            if self.list_ends()? {
                break;
            }
        }
        self.reader.skip_trailing_documentation()?;
        Ok(reserved)
    }

    fn extensions(&mut self, place: TextPlace) -> Result<Extensions, SchemaError> {
        let mut extensions = Extensions { tags: Vec::new(), options: Vec::new() };
        loop {
            extensions.tags.push(self.tags(place, &[',', ';', '['], "expected ',', ';', '[' or 'to'")?);
            if self.reader.peek()? == '[' {
                extensions.options = read_bracketed(&mut self.reader)?;
                self.reader.require(';')?;
                return Ok(extensions);
            }
            if self.list_ends()? {
                return Ok(extensions);
            }
        }
    }

    fn constant(&mut self, name: &str) -> Result<Constant, SchemaError> {
        self.reader.require('=')?;
        let number = self.reader.int()?;
        let options = read_bracketed(&mut self.reader)?;
        self.reader.require(';')?;
        self.reader.skip_trailing_documentation()?;
        Ok(Constant { name: name.to_owned(), number, options })
    }

    fn rpc(&mut self, place: TextPlace) -> Result<Rpc, SchemaError> {
        let name = self.reader.name(true)?.to_owned();
        let request = self.flow()?;
        if self.reader.word()? != "returns" {
            return Err(self.reader.error_at(place, "expected 'returns'"));
        }
        let response = self.flow()?;
        let mut rpc = Rpc { name, request, response, options: Vec::new() };
        if !self.reader.take('{')? {
            self.reader.require(';')?;
            return Ok(rpc);
        }
        while !self.body_ends()? {
            if let Declared::Option(option) = self.declaration(Context::Rpc, 0)? {
                rpc.options.push(option);
            }
        }
        Ok(rpc)
    }

    fn flow(&mut self) -> Result<RpcMessage, SchemaError> {
        self.reader.require('(')?;
        let word = self.reader.word()?;
        let streaming = word == "stream";
        let type_name = if streaming { self.reader.data_type()? } else { self.reader.data_type_from(word)? };
        self.reader.require(')')?;
        Ok(RpcMessage { type_name, streaming })
    }
}

/// Removes every option called `name`, such as `default`, and returns the value of the last one as text.
fn take_value(options: &mut Vec<Opt>, name: &str) -> Option<String> {
    options.extract_if(.., |option| option.name == name).last().map(|option| option.value.plain())
}
