//! Checks Protobuf texts that have an `edition` line, and prints descriptors without their features, as earlier
//! releases stored them (protobuf-canonical.md).

use super::lex::Reader;
use crate::SchemaError;
use crate::protobuf::descriptors::from_descriptor;
use crate::protobuf::descriptors::from_options::{FEATURE_SET, OptionType};
use crate::protobuf::model::{File, Syntax, Type};
use crate::protobuf::option::{Opt, features_of};
use crate::protobuf::printing::text;

/// The features of the Protobuf edition 2024 that matter only to a compiler. They are accepted with any value.
const FOR_COMPILERS: [&str; 2] = ["enforce_naming_style", "default_symbol_visibility"];

/// The options that releases 0.1.0 and 0.2.0 dropped when they stored a schema that was sent as a descriptor.
const ONCE_DROPPED: [&str; 4] = ["features", "targets", "edition_defaults", "feature_support"];

/// Refuses a text that begins with an `edition` line, in the words of Confluent's registry.
pub fn refuse_edition(text: &str) -> Result<(), SchemaError> {
    let mut reader = Reader::new(text);
    if !reader.word().is_ok_and(|word| word == "edition") {
        return Ok(());
    }
    Err(SchemaError::new(format!("Could not parse Protobuf - {}", reader.error("edition is not currently supported"))))
}

/// Converts the base64 of a descriptor to text without the options in `ONCE_DROPPED`, such as `features`. That is the
/// text which releases 0.1.0 and 0.2.0 stored for it. Returns `None` if the descriptor has no such option, or if it
/// cannot be decoded or printed.
pub fn text_without_features(descriptor: &str) -> Option<String> {
    let mut file = from_descriptor::read(descriptor).ok()?;
    if !file.option_lists().into_iter().flatten().any(was_dropped) {
        return None;
    }

    for options in option_lists_mut(&mut file) {
        options.retain(|option| !was_dropped(option));
    }
    text::print(&file).ok()
}

/// Returns the options of a file that was read from a descriptor, and those of each declaration in it.
fn option_lists_mut(file: &mut File) -> Vec<&mut Vec<Opt>> {
    let mut option_lists = vec![&mut file.options];
    for extend in &mut file.extends.items {
        option_lists.extend(extend.fields.iter_mut().map(|field| &mut field.options));
    }
    for service in &mut file.services {
        option_lists.push(&mut service.options);
        option_lists.extend(service.rpcs.iter_mut().map(|rpc| &mut rpc.options));
    }

    let mut pending_types: Vec<&mut Type> = file.types.iter_mut().collect();
    while let Some(definition) = pending_types.pop() {
        match definition {
            Type::Enum(enumeration) => {
                option_lists.push(&mut enumeration.options.items);
                option_lists.extend(enumeration.constants.iter_mut().map(|constant| &mut constant.options));
            }
            Type::Message(message) => {
                option_lists.push(&mut message.options);
                option_lists.extend(message.extensions.iter_mut().map(|range| &mut range.options));
                let extension_fields = message.extends.items.iter_mut().flat_map(|extend| &mut extend.fields);
                option_lists.extend(message.fields.iter_mut().chain(extension_fields).map(|field| &mut field.options));
                for oneof in &mut message.oneofs.items {
                    option_lists.push(&mut oneof.options);
                    option_lists.extend(oneof.fields.iter_mut().map(|field| &mut field.options));
                }
                pending_types.extend(&mut message.types);
            }
        }
    }

    option_lists
}

fn was_dropped(option: &Opt) -> bool {
    ONCE_DROPPED.contains(&option.name.as_str())
}

/// Refuses an unknown feature or value in a file with an `edition` line, since a misspelt one would be taken for its
/// default. The features of one programming language, and the values of those in `FOR_COMPILERS`, are not checked.
pub(crate) fn check_features(file: &File) -> Result<(), SchemaError> {
    if file.syntax.and_then(Syntax::edition).is_none() {
        return Ok(());
    }
    for (name, value) in file.option_lists().into_iter().flat_map(features_of) {
        let value = value.plain();
        match FEATURE_SET.iter().find(|known| known.0 == name) {
            Some((.., OptionType::Enum(values))) if values.iter().all(|known| known.0 != value) => {
                let known: Vec<&str> = values.iter().map(|known| known.0).collect();
                return Err(SchemaError::new(format!("features.{name} must be {}, not {value}", known.join(" or "))));
            }
            // Brackets name a feature of one programming language.
            None if !name.starts_with('[') && !FOR_COMPILERS.contains(&name.as_str()) => {
                return Err(SchemaError::new(format!("there is no feature {name}")));
            }
            _ => {}
        }
    }
    Ok(())
}
