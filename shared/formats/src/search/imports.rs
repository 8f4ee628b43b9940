//! The types and fields of an imported schema, which a search can take as a part of the importing one.

use registrar_model::SchemaContent;

use super::path_pattern::{PathPatterns, PathSteps};
use super::searched::{name_tree, tags_by_path};
use crate::SchemaError;
use crate::name_tree::NameTree;

/// The types and fields that an imported schema declares, each with the tags of the schema's text and metadata.
#[derive(Debug)]
pub struct ImportedNames(pub(super) NameTree);

impl ImportedNames {
    /// Reads the names of a schema, and adds the work of comparing paths to `steps`.
    ///
    /// # Errors
    /// [`SchemaError`] if the text cannot be read, or if its paths take too long to compare.
    pub fn of(content: &SchemaContent, steps: &mut PathSteps) -> Result<Self, SchemaError> {
        let mut tree = name_tree(content)?;
        let patterns: PathPatterns<'_, '_> = tags_by_path(content).collect();
        if patterns.is_empty() {
            return Ok(Self(tree));
        }

        // A pattern such as `**.email` must not reach the fields of the importer, so it is applied here.
        for at in 0..tree.nodes.len() {
            if tree.nodes[at].kind.is_some() {
                let path = tree.path(at);
                steps.take(path.len())?;
                let tags = patterns.tags_at(&path, steps)?.into_iter().map(|(_, tag)| tag.to_owned());
                tree.describe(at, None, tags.collect());
            }
        }
        Ok(Self(tree))
    }

    /// Returns the number of namespaces, types and fields.
    pub fn size(&self) -> usize {
        self.0.nodes.len()
    }
}
