//! Builds the [`NameTree`] of a Protobuf file, the tree of the names that it declares. A stored text has no comments,
//! so documentation is the `doc` of `confluent/meta.proto`.

use super::model::{Field, File, Message, Type};
use super::option::Opt;
use super::parsing::parse;
use super::tags;
use crate::name_tree::NameTree;
use crate::{EntityKind, SchemaError};

pub(crate) fn of(text: &str) -> Result<NameTree, SchemaError> {
    parse::read(text).map(|file| of_file(&file))
}

pub(super) fn of_file(file: &File) -> NameTree {
    let mut tree = NameTree::default();
    let package = file.package.as_ref().map(|package| tree.add(None, None, package));
    let mut waiting: Vec<_> = file.types.iter().rev().map(|one| (package, one)).collect();
    while let Some((around, one)) = waiting.pop() {
        let at = tree.add(around, Some(EntityKind::Record), one.name());
        match one {
            Type::Message(message) => add_parts(&mut tree, at, message),
            Type::Enum(one) => describe(&mut tree, at, &one.options.items, "confluent.enum_meta"),
        }
        waiting.extend(one.nested().iter().rev().map(|inner| (Some(at), inner)));
    }
    add_fields(&mut tree, package, file.extends.items.iter().flat_map(|extend| &extend.fields));
    tree
}

fn add_parts(tree: &mut NameTree, at: usize, message: &Message) {
    describe(tree, at, &message.options, "confluent.message_meta");
    let oneofs = &message.oneofs.items;
    add_fields(tree, Some(at), message.fields.iter().chain(oneofs.iter().flat_map(|oneof| &oneof.fields)));
    add_fields(tree, Some(at), message.extends.items.iter().flat_map(|extend| &extend.fields));
    for group in message.groups.iter().chain(oneofs.iter().flat_map(|oneof| &oneof.groups)) {
        let record = tree.add(Some(at), Some(EntityKind::Record), &group.name);
        add_fields(tree, Some(record), group.fields.iter());
    }
}

fn add_fields<'f>(tree: &mut NameTree, parent: Option<usize>, fields: impl Iterator<Item = &'f Field>) {
    for field in fields {
        let at = tree.add(parent, Some(EntityKind::Field), &field.name);
        describe(tree, at, &field.options, "confluent.field_meta");
    }
}

fn describe(tree: &mut NameTree, at: usize, options: &[Opt], option: &str) {
    tree.describe(at, tags::doc(options, option).as_deref(), tags::tags(options, option));
}
