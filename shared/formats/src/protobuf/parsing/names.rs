//! An index of the types and extensions that Protobuf files define, by their full names.

use crate::SchemaError;
use crate::fast_map::FastMap;
use crate::protobuf::model::{Extend, Field, File, Label, Message, Type};
use crate::protobuf::option::{is_true, merged};

/// Where a type is defined.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Origin {
    /// The type is defined in the schema's own file.
    Local,
    /// The type is defined in the schema's reference at this index.
    Reference(usize),
    /// The type is defined in the built-in file at this index, such as `google/protobuf/any.proto`.
    BuiltIn(usize),
}

/// The definition of a message or an enum, with its package and the file that defines it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TypeInfo<'a> {
    pub(crate) package: &'a str,
    pub(crate) origin: Origin,
    pub(crate) definition: &'a Type,
    /// Whether the type is the entry message of a map, which has the option `map_entry = true`.
    pub(crate) is_map: bool,
}

impl<'a> TypeInfo<'a> {
    pub(crate) fn is_enum(&self) -> bool {
        matches!(self.definition, Type::Enum(_))
    }

    pub(crate) fn message(&self) -> Option<&'a Message> {
        self.definition.message()
    }

    /// Returns the type `map<KEY, VALUE>` for which this entry message of a map stands.
    ///
    /// # Errors
    /// If the message has no field `key` or no field `value`.
    pub(crate) fn map_type(&self) -> Result<String, SchemaError> {
        let field = |name: &str| {
            let fields = self.message().map(|message| message.fields.as_slice()).unwrap_or_default();
            fields.iter().find(|field| field.name == name)
        };
        match (field("key"), field("value")) {
            (Some(key), Some(value)) => Ok(format!("map<{}, {}>", key.type_name, value.type_name)),
            _ => Err(SchemaError::new(format!("the map entry {} has no key or no value", self.definition.name()))),
        }
    }
}

/// A Protobuf extension, which is a field of an `extend` block, with the file that declares it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ExtensionInfo<'a> {
    pub(crate) field: &'a Field,
    pub(crate) origin: Origin,
}

impl ExtensionInfo<'_> {
    pub(crate) fn is_repeated(self) -> bool {
        self.field.label == Some(Label::Repeated)
    }
}

/// An index of the messages, enums and extension fields that one or more files define, by their full names.
#[derive(Debug, Default)]
pub(crate) struct Names<'a> {
    pub(crate) types: FastMap<String, TypeInfo<'a>>,
    pub(crate) extensions: FastMap<String, ExtensionInfo<'a>>,
}

impl<'a> Names<'a> {
    /// Adds the types and extensions that `file` defines. They replace earlier ones with the same full name.
    pub(crate) fn add(&mut self, file: &'a File, origin: Origin) {
        let package = file.package.as_deref().unwrap_or_default();
        let mut collector = Collector { names: self, package, origin, full_name: package.to_owned() };
        collector.extends(&file.extends.items);
        collector.types(&file.types);
    }
}

struct Collector<'n, 'a> {
    names: &'n mut Names<'a>,
    package: &'a str,
    origin: Origin,
    full_name: String,
}

impl<'a> Collector<'_, 'a> {
    fn enter(&mut self, name: &str) -> usize {
        let before = self.full_name.len();
        if before > 0 {
            self.full_name.push('.');
        }
        self.full_name.push_str(name);
        before
    }

    fn extends(&mut self, extends: &'a [Extend]) {
        for field in extends.iter().flat_map(|extend| &extend.fields) {
            let before = self.enter(&field.name);
            self.names.extensions.insert(self.full_name.clone(), ExtensionInfo { field, origin: self.origin });
            self.full_name.truncate(before);
        }
    }

    fn types(&mut self, types: &'a [Type]) {
        for definition in types {
            let before = self.enter(definition.name());
            let message = definition.message();
            if let Some(message) = message {
                self.extends(&message.extends.items);
            }
            let is_map = message.is_some_and(is_map_entry);
            let info = TypeInfo { package: self.package, origin: self.origin, definition, is_map };
            self.names.types.insert(self.full_name.clone(), info);
            self.types(definition.nested());
            self.full_name.truncate(before);
        }
    }
}

/// Whether a message has the option `map_entry = true`, which marks it as the key and value pair of a map.
pub(crate) fn is_map_entry(message: &Message) -> bool {
    let options = message.options.iter().filter(|option| option.name.ends_with("map_entry"));
    // Few messages have that option.
    options.clone().next().is_some() && merged(options).get("map_entry").is_some_and(is_true)
}
