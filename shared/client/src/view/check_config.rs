//! The members of a subject's configuration that decide what a new version is compared with, and how.

use registrar_formats::succession::Group;
use registrar_model::{Level, Metadata, Policy};
use serde_json::Value;

/// The settings in a subject's configuration that decide a compatibility check, as read from any registry's response.
#[derive(Clone, Copy, Debug)]
pub struct CheckConfig<'a> {
    /// The compatibility level, or `None` if the registry names no level that is known here.
    pub level: Option<Level>,
    /// The compatibility policy for JSON Schema. It is STRICT unless the configuration says LENIENT.
    pub policy: Policy,
    /// The `compatibilityGroup`, which names the metadata property whose value divides the versions into groups.
    pub group_property: Option<&'a str>,
}

impl<'a> CheckConfig<'a> {
    /// Reads the settings from a registry's response with a configuration, or from the body of a request that sets one.
    pub fn read(config: &'a Value) -> Self {
        Self {
            level: config["compatibilityLevel"].as_str().or(config["compatibility"].as_str()).and_then(Level::parse),
            policy: config["compatibilityPolicy"].as_str().and_then(Policy::parse).unwrap_or(Policy::Strict),
            group_property: config["compatibilityGroup"].as_str(),
        }
    }

    /// Returns the compatibility group of a version with this metadata, or `None` if the configuration sets no
    /// `compatibilityGroup`.
    pub fn group_of(self, metadata: Option<&'a Metadata>) -> Option<Group<'a>> {
        self.group_property.map(|property| Group { property, metadata })
    }
}
