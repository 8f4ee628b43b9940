//! `DryRun`: the request that asks a registrar whether it would take a schema, with the writes that it is to assume.

use crate::{Call, calls};
use registrar_api::{SchemaReference, Validation};
use registrar_model::{Level, Policy};
use serde::Serialize;
use serde_json::{Value, json};
use std::fmt::Display;

/// The dry run of a registration.
#[derive(Clone)]
pub struct DryRun {
    /// The subject as the path of the request names it.
    pub subject: String,
    /// The body of the registration.
    pub body: Value,
    /// Whether the schema is normalized.
    pub normalize: bool,
    /// What the registry is to assume.
    pub pending: Pending,
}

/// The writes and permissions that a dry run takes as given. The default assumes nothing.
#[derive(Clone, Default)]
pub struct Pending {
    /// The imports that are not registered yet.
    pub schemas: Vec<PendingSchema>,
    /// The level that the subject would have.
    pub level: Option<Level>,
    /// The policy for JSON Schema that the subject would have.
    pub policy: Option<Policy>,
    /// The option `owner` that the subject would have.
    pub owner: Option<String>,
    /// Whether the registration would have `force=true`.
    pub force: bool,
    /// Whether the registration would have `allowPlain=true`.
    pub allow_plain: bool,
    /// Whether somebody would register who may approve and force.
    pub permitted_writer: bool,
}

/// A version that does not exist yet, and that the references of a dry run may point to.
#[derive(Clone, Serialize)]
pub struct PendingSchema {
    /// Its subject, as a reference of the request names it.
    pub subject: String,
    /// The number by which references name it.
    pub version: u32,
    /// Its text.
    pub schema: String,
    /// The schemas that it refers to.
    pub references: Vec<SchemaReference<'static>>,
}

impl Pending {
    /// Returns the assumptions of a dry run whose schema is also assessed: the caller may write, and exposed fields are
    /// left to the assessment.
    pub fn for_assessment() -> Self {
        Self { allow_plain: true, permitted_writer: true, ..Self::default() }
    }
}

impl DryRun {
    /// Returns the dry run of a registration with this `body`, which is not normalized.
    pub fn new(subject: impl Display, body: Value, pending: Pending) -> Self {
        Self { subject: subject.to_string(), body, normalize: false, pending }
    }

    /// Returns this dry run for a schema that is normalized, or is not.
    #[must_use]
    pub fn normalizing(self, normalize: bool) -> Self {
        Self { normalize, ..self }
    }

    /// Returns this dry run for a registration that somebody forces who may do so.
    #[must_use]
    pub fn forced(&self) -> Self {
        Self { pending: Pending { force: true, permitted_writer: true, ..self.pending.clone() }, ..self.clone() }
    }

    /// Returns the request.
    pub fn call(&self) -> Call<Validation> {
        let Pending { schemas, level, policy, owner, force, allow_plain, permitted_writer } = &self.pending;
        let mut body = self.body.clone();
        body["pending"] = json!({
            "schemas": schemas,
            "compatibility": level.map(Level::name),
            "compatibilityPolicy": policy.map(Policy::name),
            "force": force,
            "allowPlain": allow_plain,
            "permittedWriter": permitted_writer,
        });
        if let Some(owner) = owner {
            body["pending"]["owner"] = owner.as_str().into();
        }
        calls::rules::validate(&self.subject, body).flag("normalize", self.normalize)
    }
}
