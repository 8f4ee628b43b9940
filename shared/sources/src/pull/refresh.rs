//! A pull into a project, whose files have subjects already.
//!
//! | The subject | Result |
//! |---|---|
//! | has a file that means the same | the file stays, with its comments |
//! | is the first subject of a file that differs | the file gets the registered text |
//! | is a further one in a list `subjects`, and differs | it leaves the list, and gets a new file |
//! | has no file | it gets a new file within `roots` |
//!
//! Whatever else differs, such as IDL or a numbered version, is left to its author with a warning.

use super::names::find_free_name;
use super::rules::Destination;
use super::{Pull, PulledFile, RequestedSchema};
use crate::input::Syntax;
use crate::push::compare_spelling;
use crate::push::graph::SchemaNode;
use crate::registered::{self, HistoryDepth};
use crate::text::LinkedSchema;
use crate::tree::relative;
use crate::versions::has_own_text_of;
use registrar_client::Error;
use registrar_formats::json_text::indented;
use registrar_formats::review::Likeness;
use registrar_model::SchemaType;
use registrar_text::Command;
use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};

/// A difference in a referenced schema belongs to the file of that schema.
fn is_up_to_date(file: &LinkedSchema, version: &LinkedSchema) -> Result<bool, Error> {
    Ok(compare_spelling(version, file)? != Likeness::Different
        || (!version.imports.is_empty() && has_own_text_of(version, file)))
}

/// Returns the paths at which pulled schemas look for imports that their files in the project do not reach yet.
fn find_new_imports<'a>(asked: &'a [RequestedSchema], owners: &[SchemaNode]) -> HashSet<&'a String> {
    let by_subject: HashMap<_, _> =
        owners.iter().flat_map(|unit| unit.subjects.iter().map(move |subject| (subject, &unit.schema))).collect();
    let mut paths = HashSet::new();
    for user in asked.iter().filter(|user| user.language != SchemaType::Avro) {
        for pulled in user.imports.iter().map(|import| &import.pulled) {
            let is_reached = by_subject.get(&pulled.subject).is_some_and(|target| {
                let mut imports = by_subject.get(&user.own.subject).into_iter().flat_map(|file| file.imports.iter());
                target.own.path().ends_with(&pulled.file)
                    || imports.any(|import| import.schema.path() == target.own.path())
            });
            if !is_reached {
                paths.insert(&pulled.file);
            }
        }
    }
    paths
}

impl Pull<'_> {
    /// Moves the pulled texts to the files that have their subjects, and the others into a root.
    pub(super) async fn place_in_project(
        &mut self,
        asked: &[RequestedSchema],
        owners: &[SchemaNode],
        destination: &mut Destination,
    ) -> Result<(), Error> {
        let files = std::mem::take(&mut self.files);
        let by_subject: HashMap<_, _> =
            files.values().flat_map(|file| file.subjects.iter().map(move |subject| (subject, file))).collect();
        let mut placed = HashSet::new();
        let mut detached = HashSet::new();
        for unit in owners.iter().filter(|unit| unit.subjects.iter().any(|subject| by_subject.contains_key(subject))) {
            let mut file = self.refresh_file(unit, &by_subject, &mut detached).await?;
            file.file = relative(unit.schema.own.path(), &destination.folder);
            placed.extend(file.subjects.clone());
            // The types of an IDL file are one unit each.
            self.files
                .entry(PathBuf::from(&file.file))
                .and_modify(|known| known.add_subjects(&file.subjects))
                .or_insert(file);
        }
        destination.remove_subjects(&detached)?;

        let new_imports = find_new_imports(asked, owners);
        // Where authors have written all files, their build supplies the built-in imports.
        let needs_built_in = owners.iter().any(|unit| unit.has_listed_subjects)
            || asked
                .iter()
                .any(|schema| schema.language == SchemaType::Protobuf && !placed.contains(&schema.own.subject));
        for mut file in files.into_values() {
            let is_import = new_imports.contains(&file.file) || (file.subjects.is_empty() && needs_built_in);
            let language = Syntax::of(Path::new(&file.file)).map(Syntax::language);
            file.file = relative(&destination.choose_root(language, owners).join(&file.file), &destination.folder);
            if !is_import {
                file.subjects.retain(|subject| !placed.contains(subject));
                if file.subjects.is_empty() {
                    continue;
                }
                file.file = find_free_name(&file.file, |name| {
                    self.files.keys().any(|path| path.as_os_str().eq_ignore_ascii_case(name))
                        || destination.is_taken(name, &file.subjects)
                });
            }
            match self.files.get(Path::new(&file.file)) {
                Some(known) if file.subjects.iter().all(|subject| known.subjects.contains(subject)) => {}
                Some(_) => {
                    return Err(format!(
                        "{} is imported as {}, which has another subject; nothing is written",
                        file.source, file.file
                    )
                    .into());
                }
                None => drop(self.files.insert(PathBuf::from(&file.file), file)),
            }
        }
        Ok(())
    }

    /// Returns what becomes of a file of the project, and adds the subjects that leave it to `detached`.
    async fn refresh_file(
        &self,
        unit: &SchemaNode,
        by_subject: &HashMap<&String, &PulledFile>,
        detached: &mut HashSet<String>,
    ) -> Result<PulledFile, Error> {
        let own = &unit.schema.own;
        let mut file = PulledFile { is_of_project: true, is_kept: true, ..PulledFile::default() };
        let mut schema = unit.schema.clone();

        for (position, subject) in unit.subjects.iter().enumerate() {
            let Some(pulled) = by_subject.get(subject) else {
                if !file.is_kept {
                    self.reporter.warn(&format!("`push` will also give {subject} the new text of {}", own.label));
                }
                continue;
            };

            if let Some(version) = self.read_if_different(pulled, &schema).await? {
                let is_editable = !own.is_converted()
                    && unit.settings.version.is_none()
                    && own.schema_type == version.own.schema_type;
                if position == 0 && is_editable {
                    // A pulled text has its imports inside, and a file that refers to them should go on doing so.
                    let keeps_references = own.schema_type != SchemaType::Protobuf && !schema.imports.is_empty();
                    file.text = if keeps_references {
                        format!("{}\n", indented(&version.own.text).trim_end())
                    } else {
                        pulled.text.clone()
                    };
                    file.is_kept = false;
                    schema = version;
                } else if position > 0 && unit.has_listed_subjects {
                    detached.insert(subject.clone());
                    continue;
                } else {
                    let command = Command::new("diff", &[&own.label, &format!("subject:{subject}")]);
                    self.reporter.warn(&format!(
                        "{subject} differs from {}, and `pull` cannot put it into that file; to see what to carry over, run: {command}",
                        own.label
                    ));
                }
            }

            file.subjects.push(subject.clone());
        }
        Ok(file)
    }

    async fn read_if_different(&self, pulled: &PulledFile, file: &LinkedSchema) -> Result<Option<LinkedSchema>, Error> {
        if pulled.text == file.own.text {
            return Ok(None);
        }
        // A reference to an old version must not take a file back that has the latest.
        for latest in registered::versions(self.client, &pulled.subject, HistoryDepth::Latest).await? {
            if is_up_to_date(file, &latest)? {
                return Ok(None);
            }
        }
        let version = registered::numbered(self.client, &pulled.subject, pulled.version).await?;
        Ok(if is_up_to_date(file, &version)? { None } else { Some(version) })
    }
}
