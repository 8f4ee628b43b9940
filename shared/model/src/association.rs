//! Associations of topics with subjects, which hold the schemas of a topic (rest-api.md appendix A).

use crate::subject::escaped_len;
use crate::{Guid, Subject};
use strum::VariantArray;

/// The resource type `topic`, the only one that an association can have.
pub const TOPIC: &str = "topic";

/// The wildcard that stands for every topic name or namespace in a query for associations.
pub const ANY_NAME: &str = "-";

/// The longest name or namespace of a topic, in UTF-16 units.
const MAX_NAME_UNITS: usize = 256;

/// The most bytes of a topic's escaped id together with its name or namespace, so that both fit into one sort key.
const MAX_KEY_BYTES: usize = 960;

/// Whether an association's subject belongs to its topic (STRONG), or is only used by it (WEAK).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, VariantArray)]
pub enum Lifecycle {
    /// The subject belongs to the topic. The association is created and deleted with the topic, and cannot be changed.
    Strong,
    /// The subject does not belong to the topic. Other topics may use it.
    Weak,
}

impl Lifecycle {
    /// All lifecycles, in the order in which Confluent's server lists them.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// Returns the lifecycle's name in the REST API, such as `STRONG`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Strong => "STRONG",
            Self::Weak => "WEAK",
        }
    }

    /// Parses `STRONG` or `WEAK`, in upper case only.
    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|lifecycle| lifecycle.name() == text)
    }

    /// Whether an association of this lifecycle is frozen against changes. STRONG ones always are, and WEAK ones never.
    pub fn is_frozen(self) -> bool {
        self == Self::Strong
    }
}

/// The part of a topic's records that an association is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, VariantArray)]
pub enum AssociationType {
    /// The subject describes the keys of the topic's records.
    Key,
    /// The subject describes the values of the topic's records.
    Value,
}

impl AssociationType {
    /// Both association types, in order of their names.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// Returns the association type's name in the REST API: `key` or `value`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Key => "key",
            Self::Value => "value",
        }
    }

    /// Parses `key` or `value`, in lower case only.
    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|association_type| association_type.name() == text)
    }
}

/// A topic: its id, which never changes, and its names, which another topic may have had before.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Resource {
    /// The name of the topic.
    pub name: String,
    /// The Kafka cluster of the topic.
    pub namespace: String,
    /// The id of the topic, which never changes.
    pub id: String,
}

impl Resource {
    /// Whether the topic fits into the table's keys: its escaped id and the longer of its name and namespace must take
    /// at most 960 bytes together.
    pub fn fits(&self) -> bool {
        let id = escaped_len(&self.id);
        id + self.name.len().max(self.namespace.len()) <= MAX_KEY_BYTES
    }

    /// Returns the subject that a topic's association has by default: `:.<namespace>:<name>-<type>`.
    pub fn default_subject(name: &str, namespace: &str, association_type: AssociationType) -> Subject {
        Subject::parse(&format!(":.{namespace}:{name}-{}", association_type.name()))
    }
}

/// Returns why a topic's name or namespace is invalid, in the words of Confluent's server, or `None` if it is valid.
pub fn name_fault(name: &str) -> Option<String> {
    if name.is_empty() {
        return Some("cannot be null or empty".to_owned());
    }
    if name.encode_utf16().count() > MAX_NAME_UNITS {
        return Some(format!("exceeds max length of {MAX_NAME_UNITS}"));
    }
    let legal = |c: char| matches!(c, '_' | '-') || (c.is_alphanumeric() && c.len_utf16() == 1);
    name.chars().find(|&c| !legal(c)).map(|c| format!("illegal character '{c}'"))
}

/// A link from a topic to the subject that holds the schemas of its keys or its values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Association {
    /// The subject that holds the topic's schemas.
    pub subject: Subject,
    /// The random id of the association.
    pub guid: Guid,
    /// Whether the subject describes the keys or the values of the topic's records.
    pub association_type: AssociationType,
    /// Whether the subject belongs to the topic (STRONG), or is only used by it (WEAK).
    pub lifecycle: Lifecycle,
    /// When the association was created, in milliseconds since 1970.
    pub created: u64,
    /// When the association was last written, in milliseconds since 1970.
    pub updated: u64,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names() {
        let fault = |name: &str| name_fault(name).unwrap_or_default();
        for (name, expected) in [
            ("topic-1_A", ""),
            ("größe", ""),
            ("", "cannot be null or empty"),
            ("a.b", "illegal character '.'"),
            ("a b", "illegal character ' '"),
            ("\u{1F600}", "illegal character '\u{1F600}'"),
        ] {
            assert_eq!(fault(name), expected, "{name}");
        }
        assert_eq!(fault(&"x".repeat(256)), "");
        assert_eq!(fault(&"x".repeat(257)), "exceeds max length of 256");
    }

    #[test]
    fn resources_that_fit() {
        let resource = |id: &str| Resource { name: "n".repeat(60), namespace: "c".into(), id: id.into() };
        assert!(resource(&"x".repeat(900)).fits());
        assert!(!resource(&"x".repeat(901)).fits());
        assert!(!resource(&"/".repeat(301)).fits());
    }

    #[test]
    fn default_subjects() {
        let subject = Resource::default_subject("t", "ns", AssociationType::Key);
        assert_eq!((subject.to_string().as_str(), subject.context().as_str()), (":.ns:t-key", ".ns"));
    }

    #[test]
    fn texts() {
        assert_eq!(Lifecycle::parse("STRONG"), Some(Lifecycle::Strong));
        assert_eq!(Lifecycle::parse("weak"), None);
        assert_eq!(AssociationType::parse("value"), Some(AssociationType::Value));
        assert_eq!(AssociationType::parse("Value"), None);
    }
}
