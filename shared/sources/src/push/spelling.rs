//! A producer registers a file in its own spelling. Such a version counts as that file.

use super::{Push, Step};
use crate::registered::{self, Depth};
use crate::settings::Settings;
use crate::text::{LinkedSchema, SchemaText};
use registrar_api::Schema;
use registrar_client::{Error, calls};
use registrar_formats::review::{JAVA_STRING, Likeness, enums_with_moved_default};
use registrar_model::SchemaType;
use serde_json::Value;
use std::cell::Cell;

/// How many versions of a subject are read in search of a file.
const MAX_READ: usize = 20;

impl Push<'_> {
    async fn likeness_of(&self, step: &Step, version: u32) -> Result<Likeness, Error> {
        let (registered, file) =
            (registered::numbered(self.client, &step.subject, version).await?, &self.graph.units[step.unit].schema);
        let likeness = registered.likeness_to(file);
        if likeness == Likeness::Different {
            return Ok(likeness);
        }
        // Normalizing sorts the constants of an enum, but no client puts another one first.
        let (moved, moved_in_file) =
            (enums_with_moved_default(&registered.parsed()?), enums_with_moved_default(&file.parsed()?));
        Ok(if moved.iter().all(|name| moved_in_file.contains(name)) { likeness } else { Likeness::Different })
    }

    /// Nothing tells the options that a producer has dropped from those that an author has removed, so the user is warned.
    pub(super) async fn stands_for_file(&self, step: &Step, latest: u32) -> Result<bool, Error> {
        let likeness = self.likeness_of(step, latest).await?;
        if likeness == Likeness::Stripped {
            self.options.reporter.warn(&format!(
                "{}: version {latest} of {} lacks its custom options, as a producer's does; to get them back, change the file or delete that version",
                step.file, step.subject
            ));
        }
        Ok(likeness != Likeness::Different)
    }

    /// Returns the version and id of a file that no lookup finds.
    pub(super) async fn respelled(&self, step: &Step, latest: &Schema<'_>) -> Result<Option<(u32, u32)>, Error> {
        let unit = &self.graph.units[step.unit];
        if unit.is_copy {
            return self.original_of_copy(step).await;
        }
        // Any other difference in spelling is an edit of the author.
        let may_be_of_client = match unit.schema.own.schema_type {
            SchemaType::Avro => latest.schema.contains(JAVA_STRING) && !unit.schema.own.text.contains(JAVA_STRING),
            SchemaType::Protobuf => unit.is_normalized(),
            SchemaType::Json => false,
        };
        let has_contract = unit.settings.metadata.is_some() || unit.settings.rules.is_some();
        let is_file = may_be_of_client && !has_contract && self.is_same(step, latest).await?;
        Ok(is_file.then_some((latest.version, latest.id)))
    }

    /// The owner's version may have metadata, which a copy lacks.
    async fn original_of_copy(&self, step: &Step) -> Result<Option<(u32, u32)>, Error> {
        for number in self.client.list(calls::versions(&step.subject)).await?.iter().rev().take(MAX_READ) {
            let call = calls::version(&step.subject, number).flag("deleted", true);
            if let Some(version) = registered::find(self.client, &step.subject, call).await?
                && self.is_same(step, &version).await?
            {
                return Ok(Some((version.version, version.id)));
            }
        }
        Ok(None)
    }

    async fn is_same(&self, step: &Step, version: &Schema<'_>) -> Result<bool, Error> {
        let file = &self.graph.units[step.unit].schema;
        // Its references are many calls away, so its own text is tried first, with the imports of the file.
        let own = SchemaText::new(String::new(), file.own.schema_type, version.schema.to_string());
        let imports = if version.references.is_empty() { Vec::new() } else { file.imports.to_vec() };
        Ok(LinkedSchema::new(own.into(), imports).likeness_to(file) == Likeness::Same
            && self.likeness_of(step, version.version).await? == Likeness::Same)
    }

    /// Returns the version that an accepted change must follow: the latest, as its author has spelled it, since git has that text.
    /// Without a `registrar.toml`, nothing is accepted.
    pub(super) async fn predecessor(
        &self,
        subject: &str,
        settings: &Settings,
        file: &LinkedSchema,
    ) -> Result<Option<LinkedSchema>, Error> {
        if settings.name.is_none() {
            return Ok(None);
        }
        let lowest = Cell::new(u64::MAX);
        let is_unread = |version: &Value| {
            let number = version["version"].as_u64().unwrap_or_default();
            number < lowest.replace(number.min(lowest.get()))
        };
        let mut found = None::<LinkedSchema>;
        for _ in 0..MAX_READ {
            let Some(earlier) = registered::versions_where(self.client, subject, Depth::Latest, is_unread).await?.pop()
            else {
                break;
            };
            if found.as_ref().is_some_and(|later| later.likeness_to(&earlier) == Likeness::Different) {
                break;
            }
            found = Some(earlier);
            if settings.acceptance(found.as_ref(), file).is_some() {
                break;
            }
        }
        Ok(found)
    }
}
