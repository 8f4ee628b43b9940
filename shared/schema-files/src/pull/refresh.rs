//! Fits pulled schemas into an existing project, whose files have subjects already.
//!
//! | The subject | Result |
//! |---|---|
//! | has a file that means the same | the file stays, with its comments |
//! | is the first subject of a file that differs | the file gets the registered text |
//! | is a further one in a list `subjects`, and differs | it leaves the list, and gets a new file |
//! | has no file | it gets a new file within `roots` |
//!
//! Whatever else differs, such as IDL or a numbered version, is left to its author with a warning.

use super::contracts::ended_fields;
use super::destination::Destination;
use super::names::find_free_name;
use super::{Pull, PulledFile, RequestedSchema};
use crate::files::input::Syntax;
use crate::files::text::LinkedSchema;
use crate::files::tree::relative;
use crate::project::graph::SchemaNode;
use crate::review::compare_spelling;
use crate::review::history::own_text::has_own_text_of;
use crate::review::registered::{self, HistoryDepth};
use registrar_client::Failure;
use registrar_explain::hazards::Contract;
use registrar_formats::advice::Likeness;
use registrar_formats::json_text::indented;
use registrar_model::SchemaType;
use registrar_text::{Command, name_some};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::path::{Path, PathBuf};

/// Returns whether a project's file already means the same as a registered version. A difference in a referenced schema
/// does not count, because it belongs to the file of that schema.
pub(super) fn is_up_to_date(file: &LinkedSchema, version: &LinkedSchema) -> Result<bool, Failure> {
    Ok(compare_spelling(version, file)? != Likeness::Different
        || (!version.imports.is_empty() && has_own_text_of(version, file)))
}

/// Returns the paths of the pulled imports that the project does not supply yet. An import is supplied if the project's
/// file for its subject already has that path, or is already imported by the project's file for the importer.
fn find_new_imports<'a>(asked: &'a [RequestedSchema], owners: &[SchemaNode]) -> HashSet<&'a String> {
    let by_subject: HashMap<_, _> =
        owners.iter().flat_map(|node| node.subjects.iter().map(move |subject| (subject, &node.schema))).collect();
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
    /// Fits the pulled files into an existing project. A subject that already has a file there stays with that file.
    /// The remaining files are placed below one of the project's roots.
    pub(super) async fn place_in_project(
        &mut self,
        requested: &[RequestedSchema],
        project_nodes: &[SchemaNode],
        destination: &mut Destination,
    ) -> Result<(), Failure> {
        let files = std::mem::take(&mut self.files);
        let placed_subjects = self.refresh_project_files(&files, project_nodes, destination).await?;

        let new_imports = find_new_imports(requested, project_nodes);
        // Where authors have written all files, their build supplies the built-in imports.
        let has_pulled_files = project_nodes.iter().any(|node| node.has_listed_subjects);
        let adds_protobuf_file = requested
            .iter()
            .any(|schema| schema.language == SchemaType::Protobuf && !placed_subjects.contains(&schema.own.subject));
        let needs_built_in = has_pulled_files || adds_protobuf_file;

        for mut file in files.into_values() {
            let is_built_in = file.subjects.is_empty();
            let is_import = new_imports.contains(&file.file) || (is_built_in && needs_built_in);
            let language = Syntax::of(Path::new(&file.file)).map(Syntax::language);
            file.file =
                relative(&destination.choose_root(language, project_nodes).join(&file.file), &destination.folder);

            // An import must keep its name. Any other file is needed only for the subjects that have no file yet.
            if !is_import {
                file.subjects.retain(|subject| !placed_subjects.contains(subject));
                if file.subjects.is_empty() {
                    continue;
                }
                file.file = find_free_name(&file.file, |name| {
                    self.files.keys().any(|path| path.as_os_str().eq_ignore_ascii_case(name))
                        || destination.is_taken(name, &file.subjects)
                });
            }
            self.add_unless_present(file)?;
        }
        Ok(())
    }

    /// Adds `file` to the pull, unless the pull already has a file at that path. In that case it fails if the existing
    /// file does not stand for all subjects of `file`.
    fn add_unless_present(&mut self, file: PulledFile) -> Result<(), Failure> {
        let Some(known_file) = self.files.get(Path::new(&file.file)) else {
            self.files.insert(PathBuf::from(&file.file), file);
            return Ok(());
        };
        if file.subjects.iter().all(|subject| known_file.subjects.contains(subject)) {
            return Ok(());
        }
        Err(format!("{} is imported as {}, which has another subject; nothing is written", file.source, file.file)
            .into())
    }

    /// Adds to the pull each existing file of the project that has a pulled subject. Returns the pulled subjects that
    /// stay with those files, and so need no new one.
    async fn refresh_project_files(
        &mut self,
        files: &BTreeMap<PathBuf, PulledFile>,
        project_nodes: &[SchemaNode],
        destination: &mut Destination,
    ) -> Result<HashSet<String>, Failure> {
        let by_subject: HashMap<_, _> =
            files.values().flat_map(|file| file.subjects.iter().map(move |subject| (subject, file))).collect();
        let mut placed_subjects = HashSet::new();
        let mut detached_subjects = HashSet::new();
        for node in
            project_nodes.iter().filter(|node| node.subjects.iter().any(|subject| by_subject.contains_key(subject)))
        {
            let mut file = self.refresh_file(node, &by_subject, &mut detached_subjects).await?;
            file.file = relative(node.schema.own.path(), &destination.folder);
            placed_subjects.extend(file.subjects.clone());
            // The types of an IDL file are one node each.
            self.files
                .entry(PathBuf::from(&file.file))
                .and_modify(|known| known.add_subjects(&file.subjects))
                .or_insert(file);
        }
        destination.remove_subjects(&detached_subjects)?;
        Ok(placed_subjects)
    }

    /// Compares a file of the project with the pulled version of each of its subjects, and returns what to write.
    /// `is_kept` in the result means that the file stays as it is on the disk.
    ///
    /// If the file's first subject differs, the file gets the registered text, unless it is in a converted syntax such
    /// as IDL, is a numbered version, or has another language. A differing subject further down a `subjects` list is
    /// added to `detached_subjects`, and later gets its own file. Any other difference only causes a warning.
    async fn refresh_file(
        &self,
        node: &SchemaNode,
        pulled_by_subject: &HashMap<&String, &PulledFile>,
        detached_subjects: &mut HashSet<String>,
    ) -> Result<PulledFile, Failure> {
        let local_text = &node.schema.own;
        let mut file = PulledFile { is_of_project: true, is_kept: true, ..PulledFile::default() };
        let mut schema = node.schema.clone();

        for (position, subject) in node.subjects.iter().enumerate() {
            let Some(pulled) = pulled_by_subject.get(subject) else {
                if !file.is_kept {
                    self.reporter
                        .warn(&format!("`push` will also give {subject} the new text of {}", local_text.label));
                }
                continue;
            };

            let is_first_subject = position == 0;
            let Some(version) = self.read_if_different(pulled, &schema).await? else {
                if is_first_subject {
                    file.embedded_types = self.types_in_equal_file(node, subject, pulled);
                }
                file.subjects.push(subject.clone());
                continue;
            };

            if !is_first_subject && node.has_listed_subjects {
                detached_subjects.insert(subject.clone());
                continue;
            }

            file.subjects.push(subject.clone());
            if is_first_subject && can_take_text_of(node, &version) {
                refuse_lost_tags(node, subject, &version)?;
                file.text = refreshed_text(&node.schema, &version, pulled);
                file.embedded_types =
                    if file.text == pulled.text { pulled.embedded_types.clone() } else { Some(Vec::new()) };
                file.is_kept = false;
                schema = version;
            } else {
                self.warn_of_difference(subject, &local_text.label);
            }
        }
        Ok(file)
    }

    /// Returns the referenced types inside a project's file that needs no update. Returns `None` if the file is none
    /// that a pull writes, or if `pulled` is a mere import, and so may be an older version than the file has.
    fn types_in_equal_file(&self, node: &SchemaNode, subject: &str, pulled: &PulledFile) -> Option<Vec<String>> {
        let local_text = &node.schema.own;
        let is_that_version = self.selection.contains(subject) || pulled.text == local_text.text;
        let is_plain = !local_text.is_converted() && node.settings.version.is_none();
        (is_that_version && is_plain).then(|| pulled.types_inside(local_text))
    }

    fn warn_of_difference(&self, subject: &str, file_label: &str) {
        let command = Command::new("diff", &[file_label, &format!("subject:{subject}")]);
        self.reporter.warn(&format!(
            "{subject} differs from {file_label}, and `pull` cannot put it into that file; to see what to carry over, run: {command}"
        ));
    }

    async fn read_if_different(
        &self,
        pulled: &PulledFile,
        file: &LinkedSchema,
    ) -> Result<Option<LinkedSchema>, Failure> {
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

/// Returns whether a pull may overwrite a file with a registered version. It may not if the file is in a converted
/// syntax such as IDL, is a numbered version, or has another language.
fn can_take_text_of(node: &SchemaNode, version: &LinkedSchema) -> bool {
    let local_text = &node.schema.own;
    !local_text.is_converted() && node.settings.version.is_none() && local_text.schema_type == version.own.schema_type
}

/// Fails if `version` lacks a tag by which the project encrypts a field of the file. The next push would not miss it.
fn refuse_lost_tags(node: &SchemaNode, subject: &str, version: &LinkedSchema) -> Result<(), Failure> {
    let rules = node.settings.for_subject(subject).own_rules()?;
    if !rules.has_encryption() {
        return Ok(());
    }
    // An invalid file has no tags to lose.
    let (Ok(own), Ok(pulled)) = (node.schema.parsed(), version.parsed()) else { return Ok(()) };
    let [own, pulled] = [&own, &pulled].map(|schema| Contract::new(schema, &[]).with_rules(&rules));

    let fields = ended_fields(own, pulled);
    if fields.is_empty() {
        return Ok(());
    }
    Err(format!(
        "{}: {subject} lacks the tag that encrypts {}, so nothing is written; push the file to encrypt that again, or remove the \
         tag yourself and pull once more",
        node.schema.own.label,
        name_some(&fields)
    )
    .into())
}

/// Returns the text with which a pull overwrites a project's file. An Avro or JSON file that imports other files gets
/// the registered text, which keeps its references. Any other file gets the pulled text, which may have them inlined.
fn refreshed_text(local_schema: &LinkedSchema, version: &LinkedSchema, pulled: &PulledFile) -> String {
    let keeps_references = local_schema.own.schema_type != SchemaType::Protobuf && !local_schema.imports.is_empty();
    if keeps_references { format!("{}\n", indented(&version.own.text).trim_end()) } else { pulled.text.clone() }
}
