//! The options of a serializer, such as how it names the subject and which schema version it writes with. The defaults
//! are those of Confluent's serializers.

use crate::Error;
use registrar_model::Reference;

/// The settings of a serializer, such as how it names the subject and which schema version it writes with.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// Whether the serializer writes the keys or the values of Kafka records.
    pub role: Role,
    /// How the subject's name is derived from the topic and the record type.
    pub names: NameStrategy,
    /// Whether the serializer registers its schema, only looks it up, or uses the subject's latest version.
    pub version: VersionChoice,
    /// Whether a record identifies its schema by an id in front of the message, or by a guid in a Kafka header.
    pub framing: Framing,
    /// Whether the serializer asks the registry to normalize the schema when it registers it or looks it up.
    pub normalize: bool,
    /// The registered versions that the text of an Avro or JSON schema refers to. The Protobuf serializer ignores this,
    /// and takes the references from the imports of the `.proto` file.
    pub references: Vec<Reference>,
}

/// The part of a Kafka record that a serializer writes: the key or the value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Role {
    /// The key of a Kafka record.
    Key,
    /// The value of a Kafka record.
    #[default]
    Value,
}

impl Role {
    /// Returns the name of the Kafka header that may identify the schema of a record's key or value: `__key_schema_id`
    /// or `__value_schema_id`.
    pub fn header(self) -> &'static str {
        match self {
            Self::Key => "__key_schema_id",
            Self::Value => "__value_schema_id",
        }
    }
}

/// How a serializer names the subject. The name of a record type is its full name, or the `title` of a JSON Schema.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum NameStrategy {
    /// The subject is `TOPIC-key` or `TOPIC-value`.
    #[default]
    Topic,
    /// The subject is the name of the record type.
    Record,
    /// The subject is `TOPIC-RECORD`: the topic, and the name of the record type.
    TopicRecord,
}

/// How a serializer chooses the schema version that it writes records with.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum VersionChoice {
    /// Records are written with the serializer's own schema, which is registered if the subject does not have it yet.
    #[default]
    Register,
    /// Records are written with the serializer's own schema. Serializing fails unless the subject already has it.
    LookUp,
    /// The subject's latest version, which is read again every five minutes. Avro values are converted to it by schema
    /// resolution; Protobuf and JSON values must fit it as they are.
    Latest,
}

/// Where a Kafka record identifies its schema: before the message, or in a header.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Framing {
    /// The record has the schema's id in front of the message, after the magic byte.
    #[default]
    Prefix,
    /// The record has the schema's guid in a Kafka header, and the message has no prefix.
    Header,
}

impl Options {
    pub(crate) fn subject(&self, topic: &str, record: Option<&str>) -> Result<String, Error> {
        let record = || record.ok_or_else(|| Error::schema("the name strategy needs a schema with a name or a title"));
        Ok(match (self.names, self.role) {
            (NameStrategy::Topic, Role::Key) => [topic, "-key"].concat(),
            (NameStrategy::Topic, Role::Value) => [topic, "-value"].concat(),
            (NameStrategy::Record, _) => record()?.to_owned(),
            (NameStrategy::TopicRecord, _) => [topic, "-", record()?].concat(),
        })
    }
}
