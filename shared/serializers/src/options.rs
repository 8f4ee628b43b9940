//! How a serializer finds and names its schema. The defaults are those of Confluent's serializers.

use crate::Error;
use registrar_model::Reference;

/// The choices of a serializer.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// Whether it writes keys or values.
    pub role: Role,
    /// How the subject is named.
    pub names: NameStrategy,
    /// Which version of the subject is used.
    pub version: VersionChoice,
    /// Where a record names its schema.
    pub framing: Framing,
    /// Whether the registry normalizes the schema.
    pub normalize: bool,
    /// The registered versions that the text of an Avro or JSON schema refers to. A Protobuf file brings its imports
    /// itself.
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
    /// The name of the header that may name the schema of this part.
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

/// The version that records are written with.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum VersionChoice {
    /// The serializer's schema, which is registered if it is new.
    #[default]
    Register,
    /// The serializer's schema, which must be registered.
    LookUp,
    /// The subject's latest version, which is read again every five minutes. Avro values are converted to it by schema
    /// resolution; Protobuf and JSON values must fit it as they are.
    Latest,
}

/// Where a Kafka record identifies its schema: before the message, or in a header.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Framing {
    /// The id, in front of the message.
    #[default]
    Prefix,
    /// The guid, in a header.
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
