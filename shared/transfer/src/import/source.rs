//! The source of an import, read and put into the form that the target stores.

use super::mapping::Mapping;
use crate::api::Api;
use crate::files::{self, at};
use crate::finding::Finding;
use crate::inventory::{IMPORT, Inventory, SettingKind, shown};
use crate::soundness::canonical_text;
use crate::sources::folder::{self, FolderIds};
use crate::sources::glue::{self, Uuids};
use crate::sources::{bundle, server, topic_dump};
use crate::workers::Workers;
use registrar_client::{AwsReader, Failure};
use registrar_model::Subject;
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// Where the schemas of an import come from.
pub struct Origin(Kind);

enum Kind {
    /// With the scopes that are read even if no list has them.
    Server(Api, BTreeSet<Subject>),
    File(PathBuf, Inventory),
    Glue {
        registry: String,
        suffix: String,
        reader: Box<AwsReader>,
        workers: Workers,
    },
}

impl Origin {
    /// A Confluent-compatible registry. The scopes of `also` are read even if no list has them.
    pub fn server(api: Api, also: &[String]) -> Self {
        Self(Kind::Server(api, also.iter().map(|name| Subject::parse(name)).collect()))
    }

    /// The records of a `_schemas` topic.
    pub fn topic_dump(path: &Path) -> Result<Self, Failure> {
        Ok(Self(Kind::File(path.into(), topic_dump::read(&files::read(path)?).map_err(at(path))?)))
    }

    /// A bundle of an export. With the PEM file of a public key, it must be signed by that key.
    pub fn bundle(path: &Path, public_key: Option<&Path>) -> Result<Self, Failure> {
        Ok(Self(Kind::File(path.into(), bundle::read(&files::read(path)?, public_key).map_err(at(path))?)))
    }

    /// A folder of an export.
    pub fn folder(path: &Path) -> Result<Self, Failure> {
        Ok(Self(Kind::File(path.into(), folder::read(path, FolderIds::Required)?)))
    }

    /// A registry of AWS Glue. A subject is the name of a schema, followed by `suffix`.
    pub fn glue(registry: &str, suffix: &str, reader: AwsReader, workers: Workers) -> Self {
        Self(Kind::Glue { registry: registry.to_owned(), suffix: suffix.to_owned(), reader: reader.into(), workers })
    }
}

/// The source of an import.
pub struct Source {
    /// Where its schemas come from.
    pub origin: Origin,
    /// Whether the import goes on if the target stores a text in another form, which changes its guid.
    pub accepts_new_guids: bool,
    /// The CSV file that gets the id of each UUID of Glue.
    pub id_table: Option<PathBuf>,
}

/// The source at one time, with the names and texts that the target is to have.
pub(super) struct Wanted {
    pub(super) inventory: Inventory,
    /// The texts that cannot be imported.
    pub(super) faults: Vec<Finding>,
    /// `None` if the source has ids. The keys have the source's names.
    pub(super) uuids: Option<Uuids>,
}

impl Source {
    pub(super) fn name(&self) -> String {
        match &self.origin.0 {
            Kind::Server(api, _) => api.name.clone(),
            Kind::File(path, _) => path.display().to_string(),
            Kind::Glue { registry, suffix, .. } if suffix.is_empty() => format!("Glue {registry}"),
            Kind::Glue { registry, suffix, .. } => format!("Glue {registry} with the suffix {suffix}"),
        }
    }

    pub(super) async fn read(&mut self, mapping: &Mapping) -> Result<Wanted, Failure> {
        let (inventory, uuids) = match &mut self.origin.0 {
            Kind::Server(api, also) => {
                let inventory = server::read_without(api, also, &|subject| mapping.skips(subject)).await?;
                // A list that changes between its pages can miss a subject, which a watch must not take for a delete.
                also.extend(inventory.scopes());
                (inventory, None)
            }
            Kind::File(_, inventory) => (inventory.clone(), None),
            Kind::Glue { registry, suffix, reader, workers } => glue::read(reader, registry, suffix, *workers)
                .await
                .map(|(inventory, uuids)| (inventory, Some(uuids)))?,
        };
        let mut inventory = mapping.apply(inventory)?;
        drop_wide_import_modes(&mut inventory);
        let faults = self.canonicalize(&mut inventory);
        Ok(Wanted { inventory, faults, uuids })
    }

    fn canonicalize(&self, inventory: &mut Inventory) -> Vec<Finding> {
        let texts: Vec<_> = inventory.versions.keys().map(|key| canonical_text(inventory, key)).collect();
        let mut faults = Vec::new();
        for ((key, version), text) in inventory.versions.iter_mut().zip(texts) {
            match text {
                Err(fault) => faults.push(fault),
                Ok(text) if text == version.content.schema => {}
                Ok(text) => {
                    version.content.schema = text;
                    if version.guid.is_none() {
                        inventory
                            .notes
                            .insert("some texts are stored in their canonical form, and compared in it".to_owned());
                    }
                }
            }
            match version.content.guid() {
                Err(why) => faults.push(Finding::new("text", &key.subject, format!("version {}: {why}", key.number))),
                Ok(guid) => {
                    if let Some(old) =
                        version.guid.replace(guid.clone()).filter(|old| *old != guid && !self.accepts_new_guids)
                    {
                        let why =
                            format!("version {} would get guid {guid} for {old}; see --accept-new-guids", key.number);
                        faults.push(Finding::new("guid", &key.subject, why));
                    }
                }
            }
        }
        faults
    }
}

/// The switch of a context or registry to IMPORT drops all its soft-deleted versions (rest-api.md §6.5).
fn drop_wide_import_modes(inventory: &mut Inventory) {
    let is_wide = |(kind, scope): &(_, Subject), mode: &mut Value| {
        *kind == SettingKind::Mode && scope.is_context() && *mode == IMPORT
    };
    for ((_, scope), _) in inventory.settings.extract_if(.., is_wide) {
        inventory.notes.insert(format!("the mode IMPORT of {} is not copied", shown(&scope)));
    }
}
