//! Resolves the features of Protobuf editions for each field (protobuf-diff-rules.md).
//!
//! A stored descriptor has no `edition` line, so a file without a syntax line that has features is read as the
//! edition 2023.

use super::model::{Extend, Field, File, Label, Message, Syntax, Type};
use super::option::{Opt, OptionValue, features_of};
use super::parsing::link::Linker;
use super::parsing::names::is_map_entry;
use super::parsing::scope::Scope;
use super::type_name::{TypeExpression, read};

/// What a file is needed for when its edition features are rewritten in the terms of proto2 and proto3. The purpose
/// decides which labels the fields get.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// The file is rewritten to be compared with another version. Singular fields outside oneofs and maps get a label,
    /// because the check reports a change of label only if both versions have one.
    Comparison,
    /// The file is rewritten to encode and decode records. Only proto3 can say that a field has no presence, so a file
    /// with such a field becomes proto3.
    Wire,
}

/// The edition features that decide how a field is encoded, after inheritance from its message and file. The `Default`
/// value has the defaults of the editions 2023 and 2024.
#[derive(Clone, Copy, Default)]
struct ResolvedFeatures {
    presence: Presence,
    is_expanded: bool,
    is_delimited: bool,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Presence {
    #[default]
    Explicit,
    Implicit,
    Required,
}

impl ResolvedFeatures {
    /// Returns the inherited features `self`, overridden by those that an element's `options` set.
    fn with(mut self, options: &[Opt]) -> Self {
        for (name, value) in features_of(options) {
            match (name.as_str(), value.plain().as_str()) {
                ("field_presence", "IMPLICIT") => self.presence = Presence::Implicit,
                ("field_presence", "LEGACY_REQUIRED") => self.presence = Presence::Required,
                ("field_presence", _) => self.presence = Presence::Explicit,
                ("repeated_field_encoding", value) => self.is_expanded = value == "EXPANDED",
                ("message_encoding", value) => self.is_delimited = value == "DELIMITED",
                _ => {}
            }
        }
        self
    }
}

/// Whether features govern a file's encoding: it has an `edition` line, or it has no syntax line and sets features.
pub(super) fn apply_to(file: &File) -> bool {
    match file.syntax {
        Some(syntax) => syntax.edition().is_some(),
        None => file.option_lists().into_iter().flatten().any(Opt::is_features),
    }
}

/// Returns a copy of `file` with its edition features expressed as labels, `packed` and [`Field::is_delimited`]. A file
/// that features do not govern, such as one in proto3, is copied unchanged.
pub(super) fn applied(file: &File, linker: &Linker<'_>, purpose: Purpose) -> File {
    let mut file = file.clone();
    if !apply_to(&file) {
        return file;
    }
    let scope = Scope::of_package(file.package.as_deref().unwrap_or_default());
    let mut applier = Applier { linker, scope, drops_labels: purpose == Purpose::Wire, has_dropped: false };
    let features = ResolvedFeatures::default().with(&file.options);
    applier.types(&mut file.types, features);
    applier.extends(&mut file.extends.items, features);
    // On the wire the file has no syntax line, since `proto2` would say that its enums are closed.
    let proto2 = (purpose == Purpose::Comparison).then_some(Syntax::Proto2);
    file.syntax = if applier.has_dropped { Some(Syntax::Proto3) } else { proto2 };
    file
}

struct Applier<'l, 'a> {
    linker: &'l Linker<'a>,
    scope: Scope,
    /// Whether a scalar or enum field with implicit presence gets no label, as in proto3, instead of `optional`.
    drops_labels: bool,
    has_dropped: bool,
}

impl Applier<'_, '_> {
    fn types(&mut self, types: &mut [Type], around: ResolvedFeatures) {
        for one in types {
            match one {
                // Keys and values of maps are written in one way, whatever the features.
                Type::Message(entry) if is_map_entry(entry) => {
                    entry.fields.iter_mut().for_each(|field| field.label = None);
                }
                Type::Message(message) => self.message(message, around),
                Type::Enum(_) => {}
            }
        }
    }

    fn message(&mut self, message: &mut Message, around: ResolvedFeatures) {
        let features = around.with(&message.options);
        self.scope.enter(&message.name);
        for field in &mut message.fields {
            self.field(field, features);
        }
        for oneof in &mut message.oneofs.items {
            let features = features.with(&oneof.options);
            for field in &mut oneof.fields {
                self.field(field, ResolvedFeatures { presence: Presence::Explicit, ..features });
                field.label = None;
            }
        }
        self.extends(&mut message.extends.items, features);
        self.types(&mut message.types, features);
        self.scope.leave();
    }

    fn extends(&mut self, extends: &mut [Extend], around: ResolvedFeatures) {
        for field in extends.iter_mut().flat_map(|extend| &mut extend.fields) {
            self.field(field, ResolvedFeatures { presence: Presence::Explicit, ..around });
        }
    }

    fn field(&mut self, field: &mut Field, around: ResolvedFeatures) {
        let features = around.with(&field.options);
        let is_message = match read(&field.type_name) {
            Ok(TypeExpression::Scalar(_)) => false,
            Ok(TypeExpression::Name(name)) => match self.linker.resolve_type(&self.scope, name) {
                Some((_, info)) if !info.is_map => !info.is_enum(),
                _ => return,
            },
            Ok(TypeExpression::Map { .. }) | Err(_) => return,
        };
        field.is_delimited = is_message && features.is_delimited;
        match (field.label, features.presence) {
            (Some(Label::Repeated), _) => {
                let is_packable = !is_message && !matches!(field.type_name.as_str(), "string" | "bytes");
                // It comes first, so that a `packed` that is written wins.
                let packed = Opt::known("packed", OptionValue::boolean(!features.is_expanded));
                field.options.splice(..0, is_packable.then_some(packed));
            }
            (Some(Label::Required), _) | (_, Presence::Required) => field.label = Some(Label::Required),
            (_, Presence::Implicit) if self.drops_labels && !is_message => {
                field.label = None;
                self.has_dropped = true;
            }
            _ => field.label = Some(Label::Optional),
        }
    }
}
