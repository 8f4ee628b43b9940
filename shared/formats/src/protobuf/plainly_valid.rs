//! Recognizes an ordinary valid Protobuf file in one walk over its syntax tree.
//!
//! Full validation normalizes a file, prints both forms and parses them again. For a file that was parsed from a text,
//! that can fail only in these ways:
//!
//! * A type is unknown, or it is the entry message of a map and lacks a field.
//! * A name or a default is printed without the brackets or quotation marks that it needs, such as the field name
//!   `(.a)`, the option `a .(b)`, or the default `"x, y"` of bytes. In an edition, even the name `(message)` needs them.
//! * The normalized text is too long, or its options nest too deeply.
//!
//! This module rules those out with room to spare. It refuses nothing: a file that it does not recognize gets the full
//! validation, which alone words the errors.

use super::model::{Enum, Extend, Field, Message, Oneof, Rpc, Service, Syntax, Type};
use super::option::{Opt, OptionValue};
use super::parsing::lex::is_word;
use super::parsing::link::Linker;
use super::parsing::scope::Scope;
use super::printing::text::MAX_TEXT_BYTES;
use super::shared_file::{FileSource, SharedFile};
use super::type_name::{self, DefaultKind, TypeExpression, default_kind};

/// How deeply the types of an ordinary file nest. It bounds the indentation of a line.
const TYPE_LEVELS: usize = 16;

/// How deeply the value of an ordinary option nests. Merging options can add a list at each level.
const OPTION_LEVELS: usize = 8;

/// More than the factor by which normalizing can lengthen an ordinary text, apart from its full names. The most is
/// about 80: `1e400` is written out, and each step of a path such as `(a).b.c` becomes two indented lines.
const GROWTH: usize = 128;

/// Whether `file` is sure to pass validation. `printed_bytes` is the length of its stored text.
pub(super) fn holds(file: &SharedFile, printed_bytes: usize, linker: &Linker<'_>) -> bool {
    let mut walk = Walk { linker, scope: Scope::of_package(file.package.as_deref().unwrap_or_default()) };
    file.source == FileSource::Text
        && file.syntax.and_then(Syntax::edition).is_none()
        && printed_bytes <= MAX_TEXT_BYTES.saturating_sub(file.name_bytes()) / GROWTH
        && are_plain(&file.options)
        && walk.types(&file.types, TYPE_LEVELS)
        && file.extends.items.iter().all(|extend| walk.extend(extend))
        && file.services.iter().all(|service| walk.service(service))
}

/// A walk over the declarations of a file. Each method returns whether its declaration is plainly valid.
struct Walk<'l, 'a> {
    linker: &'l Linker<'a>,
    scope: Scope,
}

impl Walk<'_, '_> {
    fn types(&mut self, types: &[Type], levels_left: usize) -> bool {
        types.iter().all(|one| match one {
            _ if levels_left == 0 => false,
            Type::Enum(one) => is_plain_enum(one),
            Type::Message(message) => {
                self.scope.enter(&message.name);
                let is_plain = self.members(message) && self.types(&message.types, levels_left - 1);
                self.scope.leave();
                is_plain
            }
        })
    }

    fn members(&self, message: &Message) -> bool {
        message.groups.is_empty()
            // Normalizing repeats these options for each range.
            && message.extensions.iter().all(|ranges| ranges.options.is_empty())
            && are_plain(&message.options)
            && self.fields(&message.fields)
            && message.oneofs.items.iter().all(|oneof| self.oneof(oneof))
            && message.extends.items.iter().all(|extend| self.extend(extend))
    }

    fn oneof(&self, oneof: &Oneof) -> bool {
        oneof.groups.is_empty() && are_plain(&oneof.options) && self.fields(&oneof.fields)
    }

    fn extend(&self, extend: &Extend) -> bool {
        self.is_known(&extend.name) && self.fields(&extend.fields)
    }

    fn fields(&self, fields: &[Field]) -> bool {
        fields.iter().all(|field| {
            begins_as_name(&field.name)
                && has_plain_default(field)
                && are_plain(&field.options)
                && self.field_type(&field.type_name)
        })
    }

    fn field_type(&self, written: &str) -> bool {
        match type_name::read(written) {
            Ok(TypeExpression::Scalar(_)) => true,
            Ok(TypeExpression::Name(name)) => self.is_known(name),
            // The type of the values need not be known.
            Ok(TypeExpression::Map { value, .. }) => is_one_word(value),
            Err(_) => false,
        }
    }

    fn service(&self, service: &Service) -> bool {
        are_plain(&service.options) && service.rpcs.iter().all(|rpc| self.rpc(rpc))
    }

    fn rpc(&self, rpc: &Rpc) -> bool {
        are_plain(&rpc.options) && self.is_known(&rpc.request.type_name) && self.is_known(&rpc.response.type_name)
    }

    /// Whether `name` means an enum, or a message that is not the entry of a map.
    fn is_known(&self, name: &str) -> bool {
        is_one_word(name) && self.linker.resolve_type(&self.scope, name).is_some_and(|(_, info)| !info.is_map)
    }
}

fn is_plain_enum(one: &Enum) -> bool {
    are_plain(&one.options.items) && one.constants.iter().all(|constant| are_plain(&constant.options))
}

/// Whether the default of a field, if it has one, is printed in quotation marks or needs none.
fn has_plain_default(field: &Field) -> bool {
    let is_plain = |default| is_one_word(default) || default_kind(&field.type_name) == DefaultKind::Text;
    field.default.as_deref().is_none_or(is_plain)
}

fn are_plain(options: &[Opt]) -> bool {
    options.iter().all(|option| {
        if option.custom {
            is_plain_path(&option.value, OPTION_LEVELS)
        } else {
            begins_as_name(&option.name) && is_plain_value(&option.value, OPTION_LEVELS)
        }
    })
}

/// Whether what follows the name of a custom option is a plain value, perhaps after plain steps as in `(a).b.c = 1`.
fn is_plain_path(value: &OptionValue, levels_left: usize) -> bool {
    let OptionValue::Nested(step) = value else { return is_plain_value(value, levels_left) };
    levels_left > 0 && !step.custom && begins_as_name(&step.name) && is_plain_path(&step.value, levels_left - 1)
}

fn is_plain_value(value: &OptionValue, levels_left: usize) -> bool {
    let is_plain_below = |value| is_plain_value(value, levels_left - 1);
    match value {
        OptionValue::Text(_) | OptionValue::Token(..) => true,
        _ if levels_left == 0 => false,
        OptionValue::Map(entries) => entries.iter().all(|(key, value)| begins_as_name(key) && is_plain_below(value)),
        OptionValue::List(items) => items.iter().all(is_plain_below),
        OptionValue::Nested(_) => false,
    }
}

fn begins_as_name(word: &str) -> bool {
    word.bytes().next().is_some_and(|first| first.is_ascii_alphabetic() || first == b'_')
}

fn is_one_word(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(is_word)
}

#[cfg(test)]
mod tests {
    use crate::protobuf::{ProtobufSchema, built_in_text};

    fn is_recognized(text: &str) -> bool {
        ProtobufSchema::parse(text, &[]).unwrap().is_plainly_valid()
    }

    #[test]
    fn ordinary_files_are_recognized() {
        for path in ["google/protobuf/type.proto", "google/protobuf/api.proto", "google/type/datetime.proto"] {
            assert!(is_recognized(built_in_text(path).unwrap()), "{path}");
        }
        assert!(is_recognized(
            "package shop; message A { optional string a = 1 [default = 'x y', (b).c = { d: [1, 2] }]; }
             service S { rpc Get (A) returns (stream A) { option (http) = { get: '/a' }; } }"
        ));
    }

    #[test]
    fn doubtful_files_are_left_to_the_full_validation() {
        for text in [
            "message A { optional B b = 1; }",
            "message A { optional int32 (.a) = 1; }",
            "message A { optional bytes a = 1 [default = 'x y']; }",
            "message A { optional E e = 1; message E { option map_entry = true; } }",
            "option a .(b) = 1;",
            "option (a) = { b .c.d: 1 };",
            "edition = '2024'; message export {} message A { export (message) = 1; }",
        ] {
            assert!(!is_recognized(text), "{text}");
        }
    }
}
