//! Fetches the texts of the schemas that a schema refers to, version by version as Kafka's clients do.

use crate::{Failure, RegistryClient, calls};
use registrar_api::{SchemaReference, SchemaString};
use registrar_formats::NamedText;
use registrar_model::{ContextName, Reference, Subject};
use std::collections::{HashMap, HashSet};
use std::sync::{Mutex, PoisonError};

/// The most schemas that are fetched for the direct and indirect references of one schema. Without a limit, a faulty
/// server could name new ones for ever.
const MAX_REFERENCED: usize = 10_000;

/// The referenced versions that a client has read, by subject and version.
pub(crate) type ReferenceCache = Mutex<HashMap<(Subject, i32), SchemaString<'static>>>;

enum Step {
    Fetch(Subject, Reference),
    Keep(NamedText),
}

impl RegistryClient {
    /// Makes a client of a remote registry cache the referenced versions that it fetches, apart from references to the
    /// latest version. Nothing expires, so it is only for a short command.
    #[doc(hidden)]
    #[must_use]
    pub fn with_reference_cache(mut self) -> Self {
        if let Self::Remote(remote) = &mut self {
            remote.references = Some(ReferenceCache::default());
        }
        self
    }

    /// Fetches the texts of the schemas that `references` lead to, directly or indirectly, dependencies first. They are
    /// resolved in the context of the subject `referrer`. If two references have one name, the first counts, as in the
    /// registry.
    pub async fn referenced_texts(
        &self,
        referrer: Option<&str>,
        references: Vec<SchemaReference<'_>>,
    ) -> Result<Vec<NamedText>, Failure> {
        Ok(self.typed().referenced_texts(referrer, references).await?)
    }
}

impl crate::TypedClient<'_> {
    /// Fetches the texts that a schema refers to, dependencies first, like [`RegistryClient::referenced_texts`].
    pub async fn referenced_texts(
        &self,
        referrer: Option<&str>,
        references: Vec<SchemaReference<'_>>,
    ) -> Result<Vec<NamedText>, crate::Error> {
        let mut pending = steps(Subject::parse(referrer.unwrap_or_default()).context(), references);
        let mut texts = Vec::new();
        let mut seen = HashSet::new();
        while let Some(step) = pending.pop() {
            match step {
                Step::Keep(text) => texts.push(text),
                Step::Fetch(_, reference) if seen.contains(&reference.name) => {}
                Step::Fetch(..) if seen.len() == MAX_REFERENCED => {
                    return Err(format!("the schema refers to more than {MAX_REFERENCED} others").into());
                }
                Step::Fetch(subject, Reference { name, version, .. }) => {
                    let found = self.fetch_referenced(&subject, version).await?;
                    seen.insert(name.clone());
                    pending.push(Step::Keep(NamedText { name, text: found.schema.into_owned() }));
                    pending.extend(steps(subject.context(), found.references));
                }
            }
        }
        Ok(texts)
    }

    async fn fetch_referenced(&self, subject: &Subject, version: i32) -> Result<SchemaString<'static>, crate::Error> {
        let cache = match self.0 {
            // The version -1 is the latest, which changes.
            RegistryClient::Remote(remote) if version > 0 => remote.references.as_ref(),
            _ => None,
        };
        let key = (subject.clone(), version);
        let cached = cache.and_then(|cache| cache.lock().unwrap_or_else(PoisonError::into_inner).get(&key).cloned());
        if let Some(schema) = cached {
            return Ok(schema);
        }
        let call = calls::version(subject, version).flag("deleted", true).read_as::<SchemaString<'_>>();
        let schema = self.schema(call).await?.typed;
        if let Some(cache) = cache {
            cache.lock().unwrap_or_else(PoisonError::into_inner).insert(key, schema.clone());
        }
        Ok(schema)
    }
}

/// Turns references into a stack of versions to fetch, with the first reference on top.
fn steps(context: &ContextName, references: Vec<SchemaReference<'_>>) -> Vec<Step> {
    references.into_iter().rev().map(Reference::from).map(|one| Step::Fetch(one.target(context), one)).collect()
}
