//! The members of a subject's configuration that decide what a new version is compared with, and how.

use registrar_formats::succession::Group;
use registrar_model::{Level, Metadata, Policy};
use serde_json::Value;

/// The typed part of a configuration, as any registry responds with it.
#[derive(Clone, Copy, Debug)]
pub struct CheckConfig<'a> {
    /// `None` if the registry names no level that is known here.
    pub level: Option<Level>,
    /// The policy for JSON Schema.
    pub policy: Policy,
    /// The property of the metadata that parts the versions into groups.
    pub group_property: Option<&'a str>,
}

impl<'a> CheckConfig<'a> {
    /// Reads a response, or the body of an update.
    pub fn read(config: &'a Value) -> Self {
        Self {
            level: config["compatibilityLevel"].as_str().or(config["compatibility"].as_str()).and_then(Level::parse),
            policy: config["compatibilityPolicy"].as_str().and_then(Policy::parse).unwrap_or(Policy::Strict),
            group_property: config["compatibilityGroup"].as_str(),
        }
    }

    /// Returns the group of a version with these metadata, if the subject has groups.
    pub fn group_of(self, metadata: Option<&'a Metadata>) -> Option<Group<'a>> {
        self.group_property.map(|property| Group { property, metadata })
    }
}
