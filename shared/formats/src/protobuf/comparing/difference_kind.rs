//! The kinds of differences between two Protobuf schemas (protobuf-diff-rules.md): name, verdict and message
//! (rest-api.md §6.8).
//!
//! To add a kind:
//!
//! 1. Add a variant, and an arm in [`ProtobufDifferenceKind::template`]. A compatible kind has no message: `None`.
//! 2. Report the difference where it is found: in `compat.rs`, or, if it is about the fields of a message, in
//!    `oneofs.rs`. That file has a function for each of the two [`Rules`](crate::protobuf::Rules): `compare_members` and
//!    `compare_by_name`. Functions in both files take the old schema before the new one.
//! 3. Add a row to `tests/data/protobuf_compat.tsv`, and for an incompatible kind one to `protobuf_messages.tsv`. In
//!    both tables the new schema (`reader`) comes before the old one (`writer`).
//! 4. Add a row to `tests/spec/protobuf-diff-rules.md`.
//! 5. `cargo test -p registrar-formats protobuf::` compares with the reference, too. If Confluent lacks the kind, name
//!    the rows that differ in `tests/exceptions.tsv`, and the difference in `docs/reference/compatibility.md`.

use crate::message_template;

/// The kind of a difference between two Protobuf schemas. The REST API spells `MessageRemoved` as `MESSAGE_REMOVED`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, strum::IntoStaticStr, strum::VariantArray)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
pub(crate) enum ProtobufDifferenceKind {
    PackageChanged,
    MessageAdded,
    MessageRemoved,
    MessageMoved,
    EnumAdded,
    EnumRemoved,
    EnumConstAdded,
    EnumConstRemoved,
    EnumConstChanged,
    FieldAdded,
    FieldRemoved,
    FieldNameChanged,
    FieldKindChanged,
    FieldScalarKindChanged,
    FieldNamedTypeChanged,
    /// A message field changes between the length-prefixed and the delimited encoding. Confluent lacks this kind.
    FieldEncodingChanged,
    FieldNumericLabelChanged,
    FieldStringOrBytesLabelChanged,
    RequiredFieldAdded,
    RequiredFieldRemoved,
    OneofAdded,
    OneofRemoved,
    OneofFieldAdded,
    OneofFieldRemoved,
    OneofFieldMovedToTopLevel,
    MultipleFieldsMovedToOneof,
    FieldMovedToExistingOneof,
}

impl ProtobufDifferenceKind {
    /// Returns the name of the kind as the REST API spells it, such as `MESSAGE_REMOVED`.
    pub(crate) fn name(self) -> &'static str {
        self.into()
    }

    /// Whether a difference of this kind makes the compatibility check fail.
    pub(crate) fn is_incompatible(self) -> bool {
        self.template().is_some()
    }

    /// Returns the message for this difference at `path` in Confluent's format: `{errorType:"...", description:"..."}`.
    /// `new` is the word by which the message calls the reader's schema, and `old` is its word for the writer's.
    pub(crate) fn message(self, path: &str, new: &str, old: &str) -> String {
        let description = self.description(path, new, old);
        format!("{{errorType:\"{}\", description:\"{description}\"}}", self.name())
    }

    /// Returns the `description` of Confluent's message, which is empty for a compatible difference.
    pub(crate) fn description(self, path: &str, new: &str, old: &str) -> String {
        let description = self.template().map(|template| message_template::fill(template, path, new, old));
        description.unwrap_or_default()
    }

    /// Returns the wording that describes an incompatible kind, as a [`message_template`] with placeholders for the
    /// path and the two schemas. The words are Confluent's, if it has the kind. Returns `None` for a compatible kind.
    fn template(self) -> Option<&'static str> {
        match self {
            Self::PackageChanged => {
                Some("The package at PATH in the NEW schema does not match the package in the OLD schema")
            }
            Self::MessageRemoved => Some("The NEW schema is missing a MESSAGE type at path PATH in the OLD schema"),
            Self::FieldKindChanged => {
                Some("The type of a field at path PATH in the NEW schema does not match the OLD schema")
            }
            Self::FieldScalarKindChanged => Some(
                "The kind of a SCALAR field at path PATH in the NEW schema does not match its kind in the OLD schema",
            ),
            Self::FieldNamedTypeChanged => Some(
                "The type of a MESSAGE field at path PATH in the NEW schema does not match its type in the OLD schema",
            ),
            Self::FieldEncodingChanged => Some(
                "The feature message_encoding of a field at path PATH in the NEW schema does not match the OLD schema",
            ),
            Self::FieldNumericLabelChanged => Some(
                "The label for a NUMERIC field at path PATH in the NEW schema does not match its label in the OLD schema",
            ),
            // The two blanks are the reference's.
            Self::RequiredFieldAdded => {
                Some("A required field  at path PATH in the NEW schema is missing in the OLD schema")
            }
            Self::RequiredFieldRemoved => {
                Some("The NEW schema is missing a required field at path: PATH in the OLD schema")
            }
            Self::OneofFieldRemoved => Some("The NEW schema is missing a oneof field at path PATH in the OLD schema"),
            Self::MultipleFieldsMovedToOneof => Some(
                "Multiple fields in the oneof at path PATH in the NEW schema are outside a oneof in the OLD schema",
            ),
            Self::FieldMovedToExistingOneof => Some(
                "A field in the oneof at path PATH in the NEW schema is outside an existing oneof in the OLD schema",
            ),
            Self::MessageAdded
            | Self::MessageMoved
            | Self::EnumAdded
            | Self::EnumRemoved
            | Self::EnumConstAdded
            | Self::EnumConstRemoved
            | Self::EnumConstChanged
            | Self::FieldAdded
            | Self::FieldRemoved
            | Self::FieldNameChanged
            | Self::FieldStringOrBytesLabelChanged
            | Self::OneofAdded
            | Self::OneofRemoved
            | Self::OneofFieldAdded
            | Self::OneofFieldMovedToTopLevel => None,
        }
    }
}
