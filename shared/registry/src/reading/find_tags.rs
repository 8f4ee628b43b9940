//! Finds the fields and records of a stored schema that have given tags (rest-api.md §4.2, `findTags`).

use crate::{Registry, RegistryError};
use registrar_formats::TaggedEntity;
use registrar_model::{ContextName, SchemaContent};

/// The tag that stands for any tag.
const ANY: &str = "*";

impl Registry {
    /// Returns the fields and records of a stored schema that have one of the tags `wanted`, where `*` matches any tag.
    /// Nothing is read if `wanted` is empty.
    pub(crate) async fn tagged(
        &self,
        context: &ContextName,
        content: &SchemaContent,
        wanted: &[String],
    ) -> Result<Vec<TaggedEntity>, RegistryError> {
        if wanted.is_empty() {
            return Ok(Vec::new());
        }
        let schema = self.stored(context, content).await?.shown_schema()?;
        // An imported schema may be invalid and is served nevertheless: it has no tagged entities.
        let entities = schema.tagged_entities().unwrap_or_default();
        Ok(entities.into_iter().filter(|entity| is_wanted(entity, wanted)).collect())
    }
}

fn is_wanted(entity: &TaggedEntity, wanted: &[String]) -> bool {
    wanted.iter().any(|tag| tag == ANY || entity.tags.contains(tag))
}
