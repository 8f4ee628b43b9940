//! The schemas and settings that the dry run of a registration treats as already stored, so that a client can test a
//! change of several schemas before it writes any.

use crate::{Limit, Registry, RegistryError};
use registrar_formats::extent;
use registrar_model::{Level, Policy, Reference, SchemaType, Subject, Version};
use std::collections::HashMap;

/// What the dry run of a registration assumes: the writes that would come before it, and how it would be sent.
#[derive(Debug, Default)]
pub struct PendingWrites {
    /// The versions that are not registered yet, but that the dry run's schema may refer to as if they were.
    pub schemas: HashMap<(Subject, Version), PendingSchema>,
    /// The compatibility level that the dry run assumes for the subject, or `None` for the configured one.
    pub level: Option<Level>,
    /// The compatibility policy that the dry run assumes for the subject, or `None` for the configured one.
    pub policy: Option<Policy>,
    /// The owner that the dry run assumes for the subject, or `None` for the configured one.
    pub owner: Option<String>,
    /// Whether the registration would be forced.
    pub force: bool,
    /// Whether the registration would be allowed to end the encryption of a field.
    pub allow_plain: bool,
    /// Whether the dry run assumes that the real registration is made by a principal who may approve drafts and force
    /// versions, so that the caller needs neither permission.
    pub by_permitted_writer: bool,
}

/// A version that does not exist yet, but that the dry run of a registration treats as registered.
#[derive(Clone, Debug)]
pub struct PendingSchema {
    /// The pending version's schema text, as it would be stored.
    pub text: String,
    /// The schemas that this pending version refers to.
    pub references: Vec<Reference>,
}

impl Registry {
    /// Checks the size and nesting of the schemas that a dry run treats as registered, as their registration would.
    pub(crate) fn check_pending(&self, schema_type: SchemaType) -> Result<(), RegistryError> {
        for schema in self.pending.iter().flat_map(|pending| pending.schemas.values()) {
            if schema.text.len() > self.settings.max_schema_bytes {
                return Err(Limit::SchemaBytes(self.settings.max_schema_bytes).into());
            }
            if extent(schema_type, &schema.text).nesting > self.settings.max_nesting {
                return Err(Limit::Nesting(self.settings.max_nesting).into());
            }
        }
        Ok(())
    }
}
