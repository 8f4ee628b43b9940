//! Builds the [`FieldGraph`] of a Protobuf file: its own messages and the imported ones that they use, as serializers
//! see them.

use super::descriptors::symbols::join;
use super::model::{Field, File, Label, Message, Type};
use super::option::{Opt, OptionValue};
use super::parsing::scope::Scope;
use super::shared_file::Import;
use super::tags;
use super::type_name::{self, TypeExpression};
use crate::field_graph::{FieldGraph, FieldNode, RecordNode, StrayPlace};
use crate::site::Site;
use crate::{EntityKind, SchemaError};
use std::collections::HashMap;

/// The messages of a schema and of its imports by full name, each with the place of its declaration.
type MessageIndex<'a> = HashMap<String, (&'a Message, Site)>;

/// Collects the fields, tags and rules of all messages of `file`, and of the imported messages that they use.
pub(super) fn build(file: &File, imports: &[Import]) -> Result<FieldGraph, SchemaError> {
    let mut messages = MessageIndex::new();
    index_messages(file, None, &mut messages);
    let mut pending_type_names: Vec<String> = messages.keys().cloned().collect();
    pending_type_names.sort();
    for import in imports {
        index_messages(&import.file, Some(&import.name), &mut messages);
    }

    let package = file.package.as_deref().unwrap_or_default();
    let roots = file.types.iter().filter_map(Type::message).map(|message| join(package, &message.name)).collect();
    let mut graph = FieldGraph { roots, ..FieldGraph::default() };

    while let Some(name) = pending_type_names.pop() {
        let Some((message, site)) = messages.get(&name) else { continue };
        if graph.records.contains_key(&name) {
            continue;
        }

        // Serializers read only the tags of fields.
        let (_, message_tags) = tags::doc_and_tags(&message.options);
        graph.add_stray_tags(message_tags, StrayPlace::OnType, &name, site);
        read_rules(&mut graph, &message.options, EntityKind::Record, std::slice::from_ref(&name), site);

        let mut record = RecordNode::default();
        let oneof_fields = message.oneofs.items.iter().flat_map(|oneof| &oneof.fields);
        for declaration in message.fields.iter().chain(oneof_fields) {
            let field = read_field(declaration, &name, site, &messages)?;
            if !field.is_collection {
                read_rules(&mut graph, &declaration.options, EntityKind::Field, &field.types, &field.site);
            }
            pending_type_names.extend(field.types.iter().cloned());
            record.fields.push(field);
        }
        graph.records.insert(name, record);
    }
    Ok(graph)
}

fn read_rules(graph: &mut FieldGraph, options: &[Opt], kind: EntityKind, types: &[String], site: &Site) {
    let rules = match tags::entry(options, tags::option_of(kind), "rules") {
        Some(OptionValue::List(rules)) => rules,
        single => Vec::from_iter(single),
    };
    for rule in rules {
        let OptionValue::Map(members) = rule else { continue };
        graph.add_rule(|key| Some(members.iter().find(|(name, _)| name == key)?.1.plain()), types, site);
    }
}

fn index_messages<'a>(file: &'a File, reference: Option<&str>, messages: &mut MessageIndex<'a>) {
    let package = file.package.as_deref().unwrap_or_default();
    let mut scopes = vec![(String::new(), &file.types)];
    while let Some((scope, types)) = scopes.pop() {
        for message in types.iter().filter_map(Type::message) {
            let name = join(&scope, &message.name);
            let site = Site { reference: reference.map(str::to_owned), owner: name.clone(), member: None };
            messages.entry(join(package, &name)).or_insert((message, site));
            scopes.push((name, &message.types));
        }
    }
}

fn read_field(
    field: &Field,
    message: &str,
    site: &Site,
    messages: &MessageIndex<'_>,
) -> Result<FieldNode, SchemaError> {
    let written = type_name::read(&field.type_name)?;
    let (TypeExpression::Scalar(value) | TypeExpression::Name(value) | TypeExpression::Map { value, .. }) = written;
    let resolved = Scope::of_package(message).find(value, |name| messages.get(name));
    let is_protobuf_map = matches!(written, TypeExpression::Map { .. });
    Ok(FieldNode {
        name: field.name.clone(),
        full_name: join(message, &field.name),
        aliases: Vec::new(),
        number: Some(field.tag),
        tags: tags::tags(&field.options, "confluent.field_meta"),
        types: vec![resolved.map_or_else(|| value.to_owned(), |(name, _)| name)],
        is_collection: matches!(field.label, Some(Label::Repeated)) || is_protobuf_map,
        is_protobuf_map,
        site: Site { member: Some(field.name.clone()), ..site.clone() },
        ..FieldNode::default()
    })
}
