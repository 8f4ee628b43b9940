//! Makes a copy of a Protobuf file that needs no imports: fields of imported types become `int32`, and services and
//! `extend` blocks are dropped.

use super::model::{Field, File, Section, Type};
use super::parsing::link::Linker;
use super::parsing::names::Origin;
use super::parsing::scope::Scope;

pub(super) fn of(file: &File, linker: &Linker<'_>) -> File {
    let mut types = file.types.clone();
    detach(&mut types, &mut Scope::of_package(file.package.as_deref().unwrap_or_default()), linker);
    File { syntax: file.syntax, package: file.package.clone(), options: file.options.clone(), types, ..File::default() }
}

fn detach(types: &mut [Type], scope: &mut Scope, linker: &Linker<'_>) {
    for one in types {
        let Type::Message(message) = one else { continue };
        scope.enter(&message.name);
        message.extends = Section::default();
        message.fields_mut().for_each(|field| detach_field(field, scope, linker));
        detach(&mut message.types, scope, linker);
        scope.leave();
    }
}

fn detach_field(field: &mut Field, scope: &Scope, linker: &Linker<'_>) {
    let map = field.type_name.strip_suffix('>').and_then(|rest| rest.split_once(','));
    let name = map.map_or(&*field.type_name, |(_, value)| value.trim());
    if linker.resolve_type(scope, name).is_some_and(|(_, info)| info.origin != Origin::Local) {
        field.type_name = map.map_or_else(|| "int32".to_owned(), |(start, _)| format!("{start}, int32>"));
        field.default = None;
    }
}
