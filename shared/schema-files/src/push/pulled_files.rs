//! Recognizes the version that a pulled file was made of, where a lookup of that file finds none.
//!
//! A lookup needs the references in the order and under the names with which they were registered, and a producer may
//! have chosen others than a push does. It also fails if `pull` has embedded the documents of a JSON Schema.

use super::{FileStatus, FoundVersion, Push, Step};
use crate::files::bundle::is_bundle_of;
use registrar_api::{Schema, SchemaString};
use registrar_client::Error;
use registrar_model::{Reference, SchemaType, Subject};
use serde_json::json;
use std::collections::HashSet;

impl Push<'_> {
    /// Returns how the file of a step relates to its subject, whose latest version is `latest`.
    pub(super) async fn status_of(&self, step: &Step, latest: &Schema<'_>) -> Result<FileStatus, Error> {
        let mut lookup = self.lookup(step);
        let status = lookup.status(latest).await?;
        let unit = &self.graph.units[step.unit];
        let is_missing = matches!(status, FileStatus::Changed | FileStatus::OnlyEquivalent(_));
        if !is_missing || !unit.has_listed_subjects || unit.is_inline || latest.references.is_empty() {
            return Ok(status);
        }

        if let Some(body) = &mut lookup.body
            && self.has_current_references(step, latest)
        {
            body["references"] = json!(latest.references);
            return lookup.status(latest).await;
        }
        if self.is_bundled(step, latest).await? {
            return Ok(FileStatus::Latest(FoundVersion::of(latest)));
        }
        Ok(status)
    }

    /// Returns whether each reference of `latest` leads to a version that one of the file's imports stands for.
    fn has_current_references(&self, step: &Step, latest: &Schema<'_>) -> bool {
        let mut imported_versions = HashSet::new();
        let mut seen = HashSet::new();
        let mut waiting = vec![step.unit];
        while let Some(importer) = waiting.pop() {
            for (_, place) in self.graph.units[importer].imports.iter().filter(|(_, place)| seen.insert(*place)) {
                for subject in &self.graph.units[*place].subjects {
                    let version = self.registered_version(*place, subject);
                    imported_versions.extend(version.map(|number| (Subject::parse(subject), number.cast_signed())));
                }
                waiting.push(*place);
            }
        }

        let importer = step.target();
        latest
            .references
            .iter()
            .cloned()
            .map(Reference::from)
            .all(|one| imported_versions.contains(&(one.target(importer.context()), one.version)))
    }

    /// Returns whether the file of a step is the JSON Schema `latest` with its documents embedded. A file that also has
    /// imports, metadata or rules may differ in those, and does not count.
    async fn is_bundled(&self, step: &Step, latest: &Schema<'_>) -> Result<bool, Error> {
        let unit = &self.graph.units[step.unit];
        let own = &unit.schema.own;
        let has_more = !unit.imports.is_empty() || unit.settings.metadata.is_some() || unit.settings.rules.is_some();
        if own.schema_type != SchemaType::Json || has_more {
            return Ok(false);
        }

        let version = SchemaString {
            schema_type: latest.schema_type.clone(),
            schema: latest.schema.clone(),
            references: latest.references.clone(),
            ..SchemaString::default()
        };
        let referenced = self.client.typed().referenced_versions(Some(&step.subject), &version).await?;
        let documents: Vec<_> = referenced.iter().map(|document| &*document.schema.schema).collect();
        Ok(is_bundle_of(&own.text, &latest.schema, &documents))
    }
}
