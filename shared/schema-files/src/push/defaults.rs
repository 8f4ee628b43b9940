//! Refuses Protobuf defaults that a registry would store with another meaning than `protoc` gives them.
//!
//! Leaving such a file unnormalized unasked is no remedy, because producers with `normalize.schemas=true` would not find
//! it.

use super::{Push, Step};
use crate::files::text::LinkedSchema;
use crate::project::config::PROJECT_FILE;
use crate::project::config::settings::Settings;
use crate::project::graph::SchemaNode;
use crate::review::Finding;
use registrar_client::Reporter;
use registrar_formats::Schema;
use registrar_formats::advice::{enums_with_moved_default, fields_with_moved_default, rounded_defaults};
use registrar_model::SchemaType;
use registrar_text::{Token, name_some, tokens};

/// A default whose meaning changes when a registry stores its file.
enum ChangedDefault {
    /// A field reads as another value, and the sentence says how to avoid that.
    Avoidable(String),
    /// The project has asked for the change, no field relies on the default, or no spelling avoids the change.
    Tolerated(String),
}

/// A file that is about to become a new version, with all that decides which defaults a registry stores for it.
pub(super) struct NewFile<'a> {
    pub(super) schema: &'a LinkedSchema,
    /// The text that the registry stores, if the file is normalized.
    pub(super) normalized: Option<&'a str>,
    pub(super) settings: &'a Settings,
    /// The files that are pushed with it, which may use its enums.
    pub(super) others: &'a [SchemaNode],
}

impl Push<'_> {
    /// Returns the refusal of a step whose new version would give a field another default than its file does.
    pub(super) fn check_defaults(&self, step: &Step) -> Option<Finding> {
        let others = &self.graph.nodes;
        let node = &others[step.node];
        if node.schema.own.schema_type != SchemaType::Protobuf {
            return None;
        }
        let file =
            NewFile { schema: &node.schema, normalized: node.normalized_text(), settings: &node.settings, others };
        file.check_defaults(&step.file, self.options.reporter)
    }
}

impl NewFile<'_> {
    /// Returns the refusal of this Protobuf file if a field would get another default. It warns of the changed defaults
    /// that refuse nothing, under the file's `name`.
    pub(super) fn check_defaults(&self, name: &str, reporter: &dyn Reporter) -> Option<Finding> {
        if self.normalized.is_some_and(|text| text.starts_with("syntax = \"proto3\"")) {
            return None;
        }

        let mut refusals = Vec::new();
        for change in self.changed_by_normalizing().into_iter().chain(changed_by_escapes(&self.schema.own.text)) {
            match change {
                ChangedDefault::Avoidable(message) => refusals.push(message),
                ChangedDefault::Tolerated(message) => reporter.warn(&format!("{name}: {message}")),
            }
        }
        (!refusals.is_empty()).then(|| Finding::new("DEFAULT_NOT_STORED", refusals.join("; ")))
    }

    fn changed_by_normalizing(&self) -> Vec<ChangedDefault> {
        let (Some(_), Ok(schema)) = (self.normalized, self.schema.parsed()) else { return Vec::new() };
        let remedy = format!("set `normalize = false` for this file in {PROJECT_FILE}");
        let is_asked_for = self.settings.normalize.is_some();
        let change = if is_asked_for { ChangedDefault::Tolerated } else { ChangedDefault::Avoidable };

        let mut changes = Vec::new();
        let enums = enums_with_moved_default(&schema);
        if !enums.is_empty() {
            let cause = format!("normalizing sorts the enum {}", name_some(&enums));
            let fields = self.fields_with_moved_default(&schema);
            changes.push(if fields.is_empty() {
                ChangedDefault::Tolerated(format!("{cause}, so a field of that type in another file needs a `default`"))
            } else {
                let fields = name_some(&fields);
                change(format!(
                    "{cause}, which changes the default of {fields}, so give each field a `default`, or {remedy}"
                ))
            });
        }
        for (name, value) in rounded_defaults(&schema) {
            changes.push(change(format!("normalizing rounds the default of {name} to {value}, so {remedy}")));
        }
        changes
    }

    /// Returns the fields, in this file and in the pushed files that import it, that default to the first constant of an
    /// enum which normalizing sorts. `schema` is that of this file.
    fn fields_with_moved_default(&self, schema: &Schema) -> Vec<String> {
        let is_importer = |other: &&SchemaNode| {
            other.schema.imports.iter().any(|import| import.schema.path() == self.schema.own.path())
        };
        let users = self.others.iter().filter(is_importer).filter_map(|other| other.schema.parsed().ok());
        let mut fields = fields_with_moved_default(schema, schema);
        fields.extend(users.flat_map(|user| fields_with_moved_default(schema, &user)));
        fields
    }
}

/// Returns the defaults in a Protobuf text that have an escaped byte above 127.
fn changed_by_escapes(text: &str) -> Vec<ChangedDefault> {
    let tokens = tokens(text);
    let mut changes = Vec::new();
    for (position, [name, sign, value]) in tokens.array_windows().enumerate() {
        if (name.text, sign.text) != ("default", "=") || !escapes_high_byte(value.text) {
            continue;
        }
        let cause = format!(
            "the default in line {} changes, because a registry takes each escaped byte for a character",
            value.line
        );
        changes.push(if is_of_string_field(&tokens[..position]) {
            ChangedDefault::Avoidable(format!("{cause}, so write the characters themselves"))
        } else {
            ChangedDefault::Tolerated(cause)
        });
    }
    changes
}

/// Returns whether the tokens `before` an option end within the options of a field with the type `string`.
fn is_of_string_field(before: &[Token<'_>]) -> bool {
    let start = before.array_windows().rfind(|[_, _, _, _, bracket]| bracket.is_sign && bracket.text == "[");
    start.is_some_and(|[field_type, ..]| field_type.text == "string")
}

fn escapes_high_byte(literal: &str) -> bool {
    literal.to_ascii_lowercase().replace(r"\\", " ").split('\\').skip(1).any(|escape| {
        matches!(
            escape.as_bytes(),
            [b'2' | b'3', b'0'..=b'7', b'0'..=b'7', ..] | [b'x', b'8' | b'9' | b'a'..=b'f', b'0'..=b'9' | b'a'..=b'f', ..]
        )
    })
}
