//! Resolves the references that a user gives with `--reference`.

use crate::files::text::LinkedSchema;
use crate::review::registered;
use registrar_api::SchemaReference;
use registrar_client::{ErrorKind, Failure, RegistryClient};
use registrar_model::{Reference, Subject};
use std::rc::Rc;

/// A registered schema that the user names as a reference.
#[derive(Clone, Debug)]
pub struct GivenReference {
    /// The name by which the schema's text refers to the other schema, such as an import path.
    pub name: String,
    /// The subject of the referenced schema.
    pub subject: String,
    /// The referenced version, or `None` for the subject's latest version.
    pub version: Option<i32>,
}

pub(super) async fn numbered(
    client: &RegistryClient,
    user: &str,
    given: &[GivenReference],
) -> Result<Vec<SchemaReference<'static>>, Failure> {
    let mut all = Vec::new();
    for GivenReference { name, subject, version } in given.iter().cloned() {
        let mut one = Reference { name, subject, version: version.unwrap_or(-1) };
        // Not every registry takes -1 for the latest.
        if version.is_none() {
            let target = one.target(Subject::parse(user).context()).to_string();
            let missing = || {
                ErrorKind::NotFound.because(format!("the reference {} needs {target}, which has no version", one.name))
            };
            one.version = registered::latest(client, &target).await?.ok_or_else(missing)?.version.cast_signed();
        }
        all.push(SchemaReference { name: one.name.into(), subject: one.subject.into(), version: one.version });
    }
    Ok(all)
}

impl GivenReference {
    /// Fetches the `given` references from the registry, and returns `schema` with them as its imports. Its imports
    /// from local files stay only if it is invalid without them.
    pub async fn link(
        client: &RegistryClient,
        subject: &str,
        given: &[Self],
        schema: LinkedSchema,
    ) -> Result<LinkedSchema, Failure> {
        if given.is_empty() {
            return Ok(schema);
        }
        let registered = numbered(client, subject, given).await?;
        let references = client.referenced_texts(Some(subject), registered.clone()).await?;
        let linked = LinkedSchema::with_registered(Rc::clone(&schema.own), registered, references);
        Ok(if linked.validated().is_ok() { linked } else { linked.and_imports(&schema.imports) })
    }
}
