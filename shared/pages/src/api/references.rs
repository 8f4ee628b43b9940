//! Fetches all schemas that a schema refers to, version by version as clients do, and parses it with them.

use super::Api;
use super::answers::Content;
use crate::error::PageError;
use registrar_codecs::Codec;
use registrar_explain::{RegistryAccess, Version};
use registrar_formats::{NamedText, Schema, Strictness, extent};
use registrar_model::{ContextName, Reference, Subject};
use std::collections::HashSet;

/// A version that a schema refers to, directly or not.
pub(crate) struct Target {
    /// The name of the reference, by which the referring schema's text imports this version.
    pub(crate) name: String,
    pub(crate) subject: Subject,
    pub(crate) version: u32,
    /// The index, in the list of all referenced versions, of the first one that refers to this version. It is `None` if
    /// the walk has reached this version directly from the root schema.
    pub(crate) referrer: Option<usize>,
    pub(crate) is_readable: bool,
}

#[derive(Default)]
pub(crate) struct TransitiveReferences {
    /// All versions that the schema refers to, directly or not. Each comes after the first version that refers to it.
    pub(crate) targets: Vec<Target>,
    /// The texts of the referenced schemas that the user may read, each after the texts that it depends on.
    texts: Vec<NamedText>,
}

/// An entry on the stack of the depth-first walk through references.
enum Step {
    /// Reads the target of a reference. `context` and `referrer` belong to the schema that has the reference.
    Enter { context: ContextName, reference: Reference, referrer: Option<usize> },
    /// Records the text of a referenced version, once the texts of its own references are recorded.
    Leave(NamedText),
}

/// Returns a step for each reference, in reverse, so that a stack yields the first reference first.
fn steps_into(context: &ContextName, references: &[Reference], referrer: Option<usize>) -> Vec<Step> {
    let enter =
        |reference: &Reference| Step::Enter { context: context.clone(), reference: reference.clone(), referrer };
    references.iter().rev().map(enter).collect()
}

impl Api<'_> {
    /// Returns all versions that a schema refers to, directly or not, in a depth-first walk. A version that the user
    /// may not read is listed without its text and its own references.
    ///
    /// As in the registry, only the first reference of a name counts, and the limits on their number and size apply
    /// (rest-api.md §6.9).
    pub(crate) async fn transitive_references(
        self,
        context: &ContextName,
        content: &Content,
    ) -> Result<TransitiveReferences, PageError> {
        Box::pin(self.prefetch_references(context, &content.references)).await?;
        let settings = self.ui_request.settings();

        let mut closure = TransitiveReferences::default();
        let mut seen_names = HashSet::new();
        let mut text_bytes = 0;
        let mut stack = steps_into(context, &content.references, None);
        while let Some(step) = stack.pop() {
            let (subject, reference, referrer) = match step {
                Step::Enter { context, reference, referrer } => (reference.target(&context), reference, referrer),
                Step::Leave(text) => {
                    closure.texts.push(text);
                    continue;
                }
            };
            let Reference { name, version, .. } = reference;
            if !seen_names.insert(name.clone()) {
                continue;
            }

            let readable_target = self.referenced_version(&subject, version).await?;
            let version = readable_target.as_ref().map_or(version.unsigned_abs(), |target| target.version);
            if let Some(target) = &readable_target {
                text_bytes += target.text.len();
                stack.push(Step::Leave(NamedText { name: name.clone(), text: target.text.clone() }));
                stack.extend(steps_into(subject.context(), &target.references, Some(closure.targets.len())));
            }
            closure.targets.push(Target { name, subject, version, referrer, is_readable: readable_target.is_some() });

            if closure.targets.len() > settings.max_reference_closure || text_bytes > settings.max_referenced_bytes {
                return Err(PageError::unfit("The references reach more schemas or bytes than the registry allows."));
            }
            self.ui_request.admit(text_bytes + content.schema.len()).await;
        }
        Ok(closure)
    }

    /// Fetches the schemas that `content` refers to, and parses it with them. `strictness` is [`Strictness::New`] for a
    /// schema that the visitor has posted.
    pub(crate) async fn parsed(
        self,
        context: &ContextName,
        content: &Content,
        strictness: Strictness,
    ) -> Result<Schema, PageError> {
        parse(content, &self.texts(context, content).await?, strictness)
    }

    /// Parses a schema, and returns it with the texts of all schemas that it refers to. The explanation of a
    /// compatibility check takes its input in this form.
    pub(crate) async fn comparable(self, context: &ContextName, content: &Content) -> Result<Version, PageError> {
        let texts = self.texts(context, content).await?;
        Ok(Version::new(parse(content, &texts, Strictness::Existing)?, texts))
    }

    /// Builds the codec for a schema and its references. Building and using a codec always count as CPU-heavy work,
    /// since a few bytes can stand for many values.
    pub(crate) async fn codec(self, context: &ContextName, content: &Content) -> Result<Codec, PageError> {
        let texts = self.texts(context, content).await?;
        self.ui_request.admit(usize::MAX).await;
        Codec::new(content.schema_type, &content.schema, &texts).map_err(PageError::unfit)
    }

    pub(crate) async fn write_rules(
        self,
        context: &ContextName,
        content: &Content,
    ) -> Result<registrar_model::WriteRules, PageError> {
        let texts = if content.rule_set.is_some() { self.texts(context, content).await? } else { Vec::new() };
        let version =
            serde_json::json!({ "schema": content.schema, "metadata": content.metadata, "ruleSet": content.rule_set });
        registrar_http::write_rules_of(&version, texts.iter().map(|one| &*one.text)).map_err(PageError::unfit)
    }

    /// Returns the texts of all schemas that a schema refers to, directly or not. Fails if the user may not read one of
    /// them, or if they exceed the registry's limits.
    pub(crate) async fn texts(self, context: &ContextName, content: &Content) -> Result<Vec<NamedText>, PageError> {
        let TransitiveReferences { targets, texts } = self.transitive_references(context, content).await?;
        if let Some(hidden) = targets.iter().find(|target| !target.is_readable) {
            let message = format!(
                "The schema refers to subject '{}', which you may not read. That needs the permission readSubject.",
                hidden.subject
            );
            return Err(PageError::forbidden(message));
        }
        self.ui_request.admit(content.schema.len()).await;
        let settings = self.ui_request.settings();
        let all = texts.iter().map(|other| &other.text).chain([&content.schema]);
        let values: usize = all.map(|text| extent(content.schema_type, text).values).sum();
        if content.schema.len() > settings.max_schema_bytes || values > settings.max_values {
            return Err(PageError::unfit("The schema has more bytes or values than the registry allows."));
        }
        Ok(texts)
    }
}

impl RegistryAccess for Api<'_> {
    const MAX_COUNTED_REFERRERS: usize = 2_000;

    async fn parse(
        &self,
        subject: &Subject,
        schema: registrar_api::SchemaString<'static>,
    ) -> Result<Schema, PageError> {
        self.ui_request.admit(usize::MAX).await;
        self.parsed(subject.context(), &Content::try_from(schema).map_err(PageError::unfit)?, Strictness::Existing)
            .await
    }

    fn unusable(&self, why: &str) -> PageError {
        PageError::unfit(format!("The tags and rules cannot be read: {why}"))
    }

    fn outdated(&self, member: &str) -> PageError {
        PageError::unfit(format!("The response has no {member}; upgrade the server first."))
    }
}

pub(super) fn parse(content: &Content, texts: &[NamedText], strictness: Strictness) -> Result<Schema, PageError> {
    let schema = registrar_formats::parse(content.schema_type, &content.schema, texts, strictness);
    Ok(schema.map_err(PageError::unfit)?.with_references(&content.references))
}
