//! Builds the [`Outline`] of a Protobuf file, a flat list of its types and fields, and its [`Links`] to other schemas.

use registrar_model::SchemaType;

use super::model::{Constant, Extend, Field, File, Group, Label, Message, Reserved, Service, Syntax, Type};
use super::option::Opt;
use super::parsing::parse;
use super::printing::text::{flow_text, option_text, tags_text};
use super::{built_in, tags};
use crate::SchemaError;
use crate::outline::{Cardinality, Declaration, Links, Outline, TypeOutline};

pub(super) fn of(file: &File) -> Outline {
    let head = declaration("(file)", "file", &file.options)
        .with("syntax", file.syntax.map(Syntax::name))
        .with("package", file.package.as_ref())
        .with("imports", listed(file.imports.iter().chain(&file.public_imports).chain(&file.option_imports).cloned()));
    let mut types = vec![TypeOutline::new(head, Vec::new())];
    let mut waiting: Vec<_> = file.types.iter().rev().map(|one| (one.name().to_owned(), one)).collect();
    while let Some((name, defined)) = waiting.pop() {
        match defined {
            Type::Message(one) => types.extend(message(&name, one)),
            Type::Enum(one) => {
                let head = declaration(&name, "enum", &one.options.items);
                types.push(reserving(head, one.constants.iter().map(constant).collect(), &one.reserved));
            }
        }
        waiting.extend(defined.nested().iter().rev().map(|inner| (format!("{name}.{}", inner.name()), inner)));
    }
    types.extend(file.extends.items.iter().map(extension).chain(file.services.iter().map(service)));
    let name = file.types.iter().find_map(Type::message).map(|first| first.name.clone());
    Outline { schema_type: SchemaType::Protobuf, name, namespace: file.package.clone(), types }
}

pub(crate) fn links(text: &str) -> Result<Links, SchemaError> {
    Ok(links_of(&parse::read(text)?))
}

pub(super) fn links_of(file: &File) -> Links {
    let paths = file.imports.iter().chain(&file.public_imports).chain(&file.option_imports);
    // The features of programming languages come with the compiler, and define no type that a message uses.
    let is_of_compiler = |path: &str| path.starts_with("google/protobuf/") && path.ends_with("_features.proto");
    let needed = paths.filter(|path| built_in::index_of(path).is_none() && !is_of_compiler(path));
    Links { defined: Vec::new(), needed: needed.cloned().collect() }
}

/// Returns an outline (a list of the fields) for `message`, and one for each of its groups and `extend` blocks.
fn message(name: &str, message: &Message) -> Vec<TypeOutline> {
    let mut fields: Vec<_> = message.fields.iter().map(field).chain(message.groups.iter().map(group)).collect();
    for oneof in &message.oneofs.items {
        let members = oneof.fields.iter().map(field).chain(oneof.groups.iter().map(group));
        fields.extend(members.map(|member| member.with("oneof", Some(&oneof.name))));
    }
    let ranges = message.extensions.iter().flat_map(|one| &one.tags).copied().map(tags_text);
    let head = declaration(name, "message", &message.options).with("extensions", listed(ranges));
    let mut types = vec![reserving(head, fields, &message.reserved)];
    for one in message.groups.iter().chain(message.oneofs.items.iter().flat_map(|oneof| &oneof.groups)) {
        let head = Declaration::new(&format!("{name}.{}", one.name), "group");
        types.push(TypeOutline::new(head, one.fields.iter().map(field).collect()));
    }
    types.extend(message.extends.items.iter().map(extension));
    types
}

fn reserving(head: Declaration, fields: Vec<Declaration>, reserved: &[Vec<Reserved>]) -> TypeOutline {
    let mut reserved_numbers = Vec::new();
    let mut reserved_names = Vec::new();
    let mut shown = Vec::new();
    for item in reserved.iter().flatten() {
        match item {
            Reserved::Tags(tags) => {
                reserved_numbers.push(tags.first()..=tags.last());
                shown.push(tags_text(*tags));
            }
            Reserved::Name(name) => reserved_names.push(name.clone()),
        }
    }
    let head = head.with("reserved", listed(shown.iter().chain(&reserved_names).cloned()));
    TypeOutline { head, fields, reserved_numbers, reserved_names }
}

fn field(field: &Field) -> Declaration {
    let mut declared = declaration(&field.name, &labelled(field.label, &field.type_name), &field.options)
        .with("default", field.default.as_ref())
        .with("json_name", field.json_name.as_ref());
    let plain_type = match field.label {
        _ if field.type_name.starts_with("map<") => "map",
        Some(Label::Repeated) => "array",
        _ => field.type_name.trim_start_matches('.'),
    };
    plain_type.clone_into(&mut declared.facts.plain_type);
    declared.facts.is_nullable = matches!(field.label, Some(Label::Optional));
    let cardinality =
        if field.type_name.starts_with("map<") { Cardinality::Repeated } else { cardinality(field.label) };
    Declaration { number: Some(field.tag), cardinality, ..declared }
}

fn group(group: &Group) -> Declaration {
    let declared = Declaration::new(&group.name, &labelled(group.label, "group"));
    Declaration { number: Some(group.tag), cardinality: cardinality(group.label), ..declared }
}

fn cardinality(label: Option<Label>) -> Cardinality {
    match label {
        Some(Label::Required) => Cardinality::Required,
        Some(Label::Repeated) => Cardinality::Repeated,
        _ => Cardinality::Single,
    }
}

fn constant(constant: &Constant) -> Declaration {
    Declaration { number: Some(constant.number), ..declaration(&constant.name, "symbol", &constant.options) }
}

fn extension(extend: &Extend) -> TypeOutline {
    let head = Declaration::new(&format!("(extend {})", extend.name), "extend");
    TypeOutline::new(head, extend.fields.iter().map(field).collect())
}

fn service(service: &Service) -> TypeOutline {
    let calls = service.rpcs.iter().map(|rpc| {
        let kind = format!("rpc {} returns {}", flow_text(&rpc.request), flow_text(&rpc.response));
        declaration(&rpc.name, &kind, &rpc.options)
    });
    TypeOutline::new(declaration(&service.name, "service", &service.options), calls.collect())
}

fn declaration(name: &str, kind: &str, options: &[Opt]) -> Declaration {
    let texts: Vec<_> = options.iter().map(option_text).collect();
    let mut declared = Declaration::new(name, kind).with("options", listed(texts.iter().cloned()));
    declared.options = texts;
    (declared.facts.doc, declared.facts.tags) = tags::doc_and_tags(options);
    declared
}

pub(super) fn labelled(label: Option<Label>, kind: &str) -> String {
    label.map_or_else(|| kind.to_owned(), |label| format!("{} {kind}", label.name()))
}

fn listed(items: impl Iterator<Item = String>) -> Option<String> {
    items.reduce(|list, item| list + ", " + &item)
}
