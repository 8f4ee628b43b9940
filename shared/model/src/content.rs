//! The content of a schema: text, references, metadata and rules.

use crate::{ContextName, Metadata, RuleSet, Subject};
use strum::VariantArray;

/// The language a schema is written in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, VariantArray)]
pub enum SchemaType {
    /// JSON Schema.
    Json,
    /// Protocol Buffers.
    Protobuf,
    /// Apache Avro, the default if a request names no schema type.
    Avro,
}

impl SchemaType {
    /// All types, in the order of `GET /schemas/types`.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// Parses `AVRO`, `JSON` or `PROTOBUF`, in upper case only (rest-api.md §3.1).
    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|schema_type| schema_type.name() == text)
    }

    /// Returns the schema type's name in the REST API, such as `AVRO`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Avro => "AVRO",
            Self::Json => "JSON",
            Self::Protobuf => "PROTOBUF",
        }
    }
}

/// A schema's reference to a version of a subject (rest-api.md §3.4). It is stored and returned as given, except that a
/// version of −1 is stored as the number of the version that was the latest.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Reference {
    /// The name by which the referring schema's text knows the other schema: a type name, a URI or an import path.
    pub name: String,
    /// The subject of the referenced schema as the client wrote it, with or without a context.
    pub subject: String,
    /// The version of the referenced schema, or −1 for the one that is the latest at registration.
    pub version: i32,
}

impl Reference {
    /// The subject that the reference means in a schema of the context `referrer` (rest-api.md §6.9). An explicit
    /// context other than the default one is kept; otherwise the context is `referrer`. Outside the default context
    /// `:.:x` is a plain name.
    pub fn target(&self, referrer: &ContextName) -> Subject {
        let parsed = Subject::parse(&self.subject);
        if !parsed.context().is_default() || referrer.is_default() {
            return parsed;
        }
        Subject::new(referrer.clone(), self.subject.clone())
    }
}

/// The content of a schema. Two registrations with equal content are registrations of one schema.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SchemaContent {
    /// The schema language.
    pub schema_type: SchemaType,
    /// The schema's text. A version usually stores it in a canonical form (rest-api.md §6.11), not as it was posted.
    pub text: String,
    /// The schema's references, in the order in which they were given. Normalizing sorts them.
    pub references: Vec<Reference>,
    /// The schema's tags and properties. A schema with `None` is not the same as one with empty metadata.
    pub metadata: Option<Metadata>,
    /// The schema's data contract rules. A schema with `None` is not the same as one with an empty rule set.
    pub rule_set: Option<RuleSet>,
}

impl SchemaContent {
    /// Returns the owners of a version with this content: the `configured` owner of its subject, or else those that its
    /// metadata name.
    #[doc(hidden)]
    pub fn owners(&self, configured: Option<&str>) -> Vec<String> {
        match configured {
            Some(owner) => vec![owner.to_owned()],
            None => self.metadata.iter().flat_map(Metadata::owners).map(str::to_owned).collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn references_live_in_the_referrers_context() {
        let default = ContextName::default_context();
        let other = ContextName::parse(".c").unwrap();
        for (subject, referrer, expected) in [
            ("x", &default, "x"),
            (":.:x", &default, "x"),
            (":.d:x", &default, ":.d:x"),
            ("x", &other, ":.c:x"),
            (":.d:x", &other, ":.d:x"),
            (":.:x", &other, ":.c::.:x"),
        ] {
            let reference = Reference { name: "n".into(), subject: subject.into(), version: 1 };
            assert_eq!(reference.target(referrer).to_string(), expected, "{subject} from {}", referrer.as_str());
        }
    }
}
