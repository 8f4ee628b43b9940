//! Metadata of a schema.

use crate::{JavaString, Version};
use std::collections::{BTreeMap, BTreeSet};

/// The metadata property that the registry sets to a new version's number, if the request names a version or the
/// metadata already have the property (rest-api.md §6.3).
const VERSION: &str = "confluent:version";

/// The longest value of the property `confluent:version` that counts as a number.
const MAX_NUMBER_BYTES: usize = 32;

/// The metadata of a schema: tags, properties and the names of sensitive properties (rest-api.md §3.5). A schema
/// without metadata is not the same as one with empty metadata.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Metadata {
    /// The tags of records and fields, by the path of the record or field.
    pub tags: BTreeMap<JavaString, BTreeSet<JavaString>>,
    /// Free-form properties of the schema, such as `owner`, by name.
    pub properties: BTreeMap<JavaString, String>,
    /// Names of properties whose values are secrets.
    pub sensitive: BTreeSet<JavaString>,
}

impl Metadata {
    /// The value of one property.
    pub fn property(&self, name: &str) -> Option<&str> {
        self.properties.get(&JavaString::from(name)).map(String::as_str)
    }

    /// Returns the values of the properties `owner` and `owner_…`, in this order, except those marked as sensitive.
    #[doc(hidden)]
    pub fn owners(&self) -> impl Iterator<Item = &str> {
        let names_owner = |name: &str| name.split('_').next() == Some("owner");
        let open = self.properties.iter().filter(|(name, _)| !self.sensitive.contains(name));
        open.filter(move |(name, _)| names_owner(&name.0)).map(|(_, value)| value.as_str())
    }

    /// Merges `right` into these metadata (rest-api.md §6.1 C4c). Where both have a path or a property, `right` wins.
    #[must_use]
    pub fn merged(mut self, right: &Self) -> Self {
        self.tags.extend(right.tags.clone());
        self.properties.extend(right.properties.clone());
        self.sensitive.extend(right.sensitive.iter().cloned());
        self
    }

    /// Whether the metadata have the property `confluent:version`, with any value.
    pub fn has_version(&self) -> bool {
        self.property(VERSION).is_some()
    }

    /// Sets the property `confluent:version` to `number`.
    #[must_use]
    pub fn with_version(mut self, number: i64) -> Self {
        self.properties.insert(JavaString::from(VERSION), number.to_string());
        self
    }

    /// Returns the part of the metadata that goes into a schema's lookup key: all but a numeric `confluent:version`, or
    /// `None` if that leaves nothing (rest-api.md §6.2 "equal ignoring version"). Different metadata can share a key;
    /// [`MetadataDiscriminator`] tells them apart.
    pub fn filed(metadata: Option<&Self>) -> Option<Self> {
        let mut filed = metadata?.clone();
        if filed.version_number().is_some() {
            filed.properties.remove(&JavaString::from(VERSION));
        }
        (filed != Self::default()).then_some(filed)
    }

    /// The text of `confluent:version`, if it is a number.
    fn version_number(&self) -> Option<&str> {
        self.property(VERSION).filter(|text| parse(text).is_some())
    }
}

/// What the key of a schema lookup ([`Metadata::filed`]) leaves out of metadata: a numeric `confluent:version`, and
/// whether they are empty or absent. It tells apart versions that share such a key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum MetadataDiscriminator {
    /// The metadata are absent, or they are not empty and have no numeric `confluent:version`.
    #[default]
    Plain,
    /// The metadata are present, but empty.
    Empty,
    /// The metadata have a numeric `confluent:version`, whose text this holds.
    Numbered(String),
}

impl MetadataDiscriminator {
    /// Classifies a schema's metadata as having a numeric `confluent:version`, as empty, or as neither.
    pub fn of(metadata: Option<&Metadata>) -> Self {
        let Some(metadata) = metadata else { return Self::Plain };
        match metadata.version_number() {
            Some(number) => Self::Numbered(number.to_owned()),
            None if *metadata == Metadata::default() => Self::Empty,
            None => Self::Plain,
        }
    }

    /// Whether a request's metadata (`self`) match those of the stored `version` (`found`), given that they differ at
    /// most in `confluent:version` or in being empty or absent. A requested `confluent:version` must equal the stored
    /// one or, if none is stored, the version's number.
    pub fn finds(&self, found: &Self, version: Version) -> bool {
        match (self, found) {
            (Self::Numbered(asked), Self::Numbered(number)) => asked == number,
            (Self::Numbered(asked), _) => parse(asked) == Some(i64::from(version.get())),
            (_, Self::Numbered(_)) => true,
            (asked, found) => asked == found,
        }
    }
}

/// Parses the value of `confluent:version` as a signed 32-bit number. A text of more than 32 bytes is no number.
fn parse(text: &str) -> Option<i64> {
    if text.len() > MAX_NUMBER_BYTES {
        return None;
    }
    text.parse::<i32>().ok().map(i64::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn properties(pairs: &[(&str, &str)]) -> Metadata {
        let properties = pairs.iter().map(|(key, value)| (JavaString::from(*key), (*value).to_owned())).collect();
        Metadata { properties, ..Metadata::default() }
    }

    fn version(text: &str) -> Metadata {
        properties(&[(VERSION, text)])
    }

    #[test]
    fn the_right_side_wins() {
        let left = Metadata {
            tags: [("a".into(), ["X".into()].into()), ("b".into(), ["Y".into()].into())].into(),
            sensitive: ["k".into()].into(),
            ..properties(&[("k", "1"), ("l", "2")])
        };
        let right = Metadata {
            tags: [("b".into(), ["Z".into()].into())].into(),
            sensitive: ["m".into()].into(),
            ..properties(&[("l", "3"), ("m", "4")])
        };
        let merged = Metadata {
            tags: [("a".into(), ["X".into()].into()), ("b".into(), ["Z".into()].into())].into(),
            sensitive: ["k".into(), "m".into()].into(),
            ..properties(&[("k", "1"), ("l", "3"), ("m", "4")])
        };
        assert_eq!(left.merged(&right), merged);
    }

    #[test]
    fn numeric_versions_are_left_out() {
        let empty = Metadata::default();
        let named = properties(&[("k", "v")]);
        for (metadata, filed, discriminator) in [
            (None, None, MetadataDiscriminator::Plain),
            (Some(empty), None, MetadataDiscriminator::Empty),
            (Some(version("2")), None, MetadataDiscriminator::Numbered("2".into())),
            (Some(version("-1")), None, MetadataDiscriminator::Numbered("-1".into())),
            (Some(version("+2")), None, MetadataDiscriminator::Numbered("+2".into())),
            (Some(version("two")), Some(version("two")), MetadataDiscriminator::Plain),
            (Some(version("2147483648")), Some(version("2147483648")), MetadataDiscriminator::Plain),
            (Some(version(&"0".repeat(33))), Some(version(&"0".repeat(33))), MetadataDiscriminator::Plain),
            (Some(named.clone().with_version(3)), Some(named.clone()), MetadataDiscriminator::Numbered("3".into())),
            (Some(named.clone()), Some(named), MetadataDiscriminator::Plain),
        ] {
            assert_eq!(Metadata::filed(metadata.as_ref()), filed, "{metadata:?}");
            assert_eq!(MetadataDiscriminator::of(metadata.as_ref()), discriminator, "{metadata:?}");
        }
    }

    #[test]
    fn lookups_of_one_key_tell_versions_apart() {
        let number = |text: &str| MetadataDiscriminator::Numbered(text.to_owned());
        let two = Version::new(2).unwrap();
        for (asked, found, expected) in [
            (MetadataDiscriminator::Plain, MetadataDiscriminator::Plain, true),
            (MetadataDiscriminator::Plain, MetadataDiscriminator::Empty, false),
            (MetadataDiscriminator::Plain, number("7"), true),
            (MetadataDiscriminator::Empty, MetadataDiscriminator::Plain, false),
            (MetadataDiscriminator::Empty, MetadataDiscriminator::Empty, true),
            (MetadataDiscriminator::Empty, number("7"), true),
            (number("2"), MetadataDiscriminator::Plain, true),
            (number("02"), MetadataDiscriminator::Empty, true),
            (number("3"), MetadataDiscriminator::Plain, false),
            (number("-1"), MetadataDiscriminator::Plain, false),
            (number("7"), number("7"), true),
            (number("2"), number("7"), false),
            (number("07"), number("7"), false),
        ] {
            assert_eq!(asked.finds(&found, two), expected, "{asked:?} {found:?}");
        }
    }
}
