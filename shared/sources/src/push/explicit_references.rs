//! The references that a user names on the command line.

use crate::registered;
use crate::text::LinkedSchema;
use registrar_api::SchemaReference;
use registrar_client::{Error, ErrorKind, RegistryClient};
use registrar_model::{Reference, Subject};
use std::rc::Rc;

/// A registered schema that the user names as a reference.
#[derive(Clone, Debug)]
pub struct GivenReference {
    /// The name in the text.
    pub name: String,
    /// The subject.
    pub subject: String,
    /// `None` for the latest.
    pub version: Option<i32>,
}

pub(super) async fn numbered(
    client: &RegistryClient,
    user: &str,
    given: &[GivenReference],
) -> Result<Vec<SchemaReference<'static>>, Error> {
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
    /// Returns a schema with these references. Its local imports stay only if it needs them too.
    pub async fn link(
        client: &RegistryClient,
        subject: &str,
        given: &[Self],
        schema: LinkedSchema,
    ) -> Result<LinkedSchema, Error> {
        if given.is_empty() {
            return Ok(schema);
        }
        let registered = numbered(client, subject, given).await?;
        let references = client.referenced_texts(Some(subject), registered.clone()).await?;
        let linked = LinkedSchema::with_registered(Rc::clone(&schema.own), registered, references);
        Ok(if linked.validated().is_ok() { linked } else { linked.and_imports(&schema.imports) })
    }
}
