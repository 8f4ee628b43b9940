//! Adds the rules to `registrar.toml` by which `push` registers pulled files under the subjects that they came from.

use super::PulledFile;
use crate::files::input::Syntax;
use crate::files::text::{LinkedSchema, SchemaText};
use crate::files::tree::{FileTree, real_path, relative};
use crate::project::config::toml_text;
use crate::project::config::{Names, PROJECT_FILE, Project, PulledRules};
use crate::project::graph::SchemaNode;
use crate::project::graph::read_tree;
use crate::project::search::FileSearch;
use crate::project::subjects::record_of;
use registrar_client::{Error, Reporter, Silent};
use registrar_model::{SchemaType, Subject};
use registrar_text::name_some;
use serde::Deserialize;
use std::collections::{BTreeMap, HashSet};
use std::path::{Path, PathBuf};
use toml::Spanned;

/// The `[[subjects]]` rules of a `registrar.toml` or of one of its environments, parsed only to find where their
/// `subjects` lists are in the text.
#[derive(Default, Deserialize)]
#[serde(default)]
struct LocatedRules {
    subjects: Vec<LocatedList>,
    environments: BTreeMap<String, Self>,
}

#[derive(Deserialize)]
struct LocatedList {
    subjects: Option<Spanned<Vec<String>>>,
}

/// The folder that a pull writes to, with the `registrar.toml` that applies there, if any.
pub(super) struct Destination {
    pub(super) folder: PathBuf,
    pub(super) search: FileSearch,
}

impl Destination {
    pub(super) fn find(folder: &Path, environment: Option<&str>) -> Result<Self, Error> {
        let folder = real_path(folder)?;
        let project = Project::find(None, &folder, None)?;
        let is_inside = project.folder().is_some_and(|top| folder.starts_with(top));
        let project = if is_inside { Project::find(None, &folder, environment)? } else { Project::default() };
        Ok(Self { folder, search: FileSearch { project, ..FileSearch::default() } })
    }

    /// Returns the project's schemas in the destination folder, which already have subjects. Of numbered version files,
    /// only the newest counts. A folder below a root may be meant for copies, so there a file counts only if its rule
    /// names subjects or has `versions`.
    pub(super) fn read_owners(&self) -> Result<Vec<SchemaNode>, Error> {
        let project = &self.search.project;
        let Some(top) = project.folder() else { return Ok(Vec::new()) };
        let mut paths = Vec::new();
        for path in project.default_paths() {
            if !self.search.list(&FileTree::Disk, "", &path)?.schemas.is_empty() {
                paths.push(path);
            }
        }
        let is_whole = top == self.folder || project.roots().iter().any(|root| root.starts_with(&self.folder));
        let mut units = read_tree(&self.search, &paths, &Silent)?.units;
        units.retain(|unit| {
            let file = unit.schema.own.path();
            file.starts_with(&self.folder) && unit.later_files.is_empty() && (is_whole || self.has_named_subjects(unit))
        });
        Ok(units)
    }

    fn has_named_subjects(&self, unit: &SchemaNode) -> bool {
        self.search
            .project
            .rule(&*unit.schema.own, &self.folder)
            .is_some_and(|rule| rule.versions || rule.gives_subjects())
    }

    /// Returns whether the file `name` in the destination belongs to other subjects: it exists, and its rule has a list
    /// `subjects` that contains none of the given `subjects`.
    pub(super) fn is_taken(&self, name: &str, subjects: &[String]) -> bool {
        let project = &self.search.project;
        let file = self.folder.join(name);
        let names = Names { path: name, record: &|| None };
        let is_given = |subject: &String| subjects.contains(subject) || subjects.contains(&project.in_context(subject));
        file.exists()
            && project.lists_subjects_of(&file, &self.folder)
            && project.subjects(&file, &self.folder, &names).is_ok_and(|listed| !listed.iter().any(is_given))
    }

    /// Returns the folder for a newly pulled file. That is the destination folder, unless the project's roots lie below
    /// it. Then it is one of those roots, if possible one that has schemas in `language`.
    pub(super) fn choose_root(&self, language: Option<SchemaType>, owners: &[SchemaNode]) -> &Path {
        let roots = self.search.project.roots();
        if roots.iter().any(|root| self.folder.starts_with(root)) {
            return &self.folder;
        }
        let lacks_language = |root: &&PathBuf| {
            !owners.iter().any(|unit| Some(unit.schema.own.schema_type) == language && unit.root == **root)
        };
        roots.iter().filter(|root| root.starts_with(&self.folder)).min_by_key(lacks_language).unwrap_or(&self.folder)
    }

    /// Removes subjects from the `subjects` lists of the loaded `registrar.toml`, except where a list would become
    /// empty. That includes the lists of all environments, because a subject's new rule applies in each of them. The
    /// rest of the text stays as it is, and nothing is written to the disk.
    pub(super) fn remove_subjects(&mut self, removed: &HashSet<String>) -> Result<(), Error> {
        let project = &self.search.project;
        let Some(path) = project.file() else { return Ok(()) };
        if removed.is_empty() {
            return Ok(());
        }
        let mut text = project.text().to_owned();
        let rules: LocatedRules = toml::from_str(&text).map_err(|error| format!("{}: {error}", path.display()))?;
        let sections = rules.environments.values().chain([&rules]);
        let mut lists: Vec<_> =
            sections.flat_map(|section| &section.subjects).filter_map(|rule| rule.subjects.as_ref()).collect();
        lists.sort_by_key(|list| list.span().start);

        // An edit moves the text behind it, so the last list comes first.
        for list in lists.into_iter().rev() {
            let kept: Vec<_> =
                list.get_ref().iter().filter(|subject| !removed.contains(&project.in_context(subject))).collect();
            if !kept.is_empty() && kept.len() < list.get_ref().len() {
                text.replace_range(list.span(), &toml_text::list(kept).to_string());
            }
        }
        self.search.project = Project::of_text(path, text, self.search.project.environment())?;
        Ok(())
    }

    /// Returns whether a push of the project would read the pulled file `name`, so that neither `exclude` nor `roots`
    /// leaves it out.
    pub(super) fn is_pushed(&self, name: &str) -> bool {
        let project = &self.search.project;
        let file = self.folder.join(name);
        !project.excludes(&file, &self.folder)
            && (project.roots().is_empty() || project.roots().iter().any(|root| file.starts_with(root)))
    }

    /// Returns whether a pulled file needs no new rule in `registrar.toml`. That holds if a push would leave the file
    /// out, or would register it under the subjects that it came from.
    fn keeps_subjects(&self, pulled: &PulledFile) -> bool {
        let project = &self.search.project;
        let file = self.folder.join(&pulled.file);
        let root = project.roots().iter().filter(|root| file.starts_with(root)).max();
        let Some(syntax) = Syntax::of(&file) else { return true };
        if pulled.is_of_project || !self.is_pushed(&pulled.file) {
            return true;
        }
        let schema = LinkedSchema::new(
            SchemaText::new(String::new(), syntax.language(), pulled.text.clone()).into(),
            Vec::new(),
        );
        let path = match root.map(PathBuf::as_path).or(project.folder()) {
            Some(root) if syntax != Syntax::Protobuf => relative(&file, root),
            _ => pulled.file.clone(),
        };
        let names = Names { path: &path, record: &|| record_of(&schema) };
        let mut subjects = project.subjects(&file, &self.folder, &names).unwrap_or_default();
        if subjects.is_empty() || syntax == Syntax::Protobuf {
            subjects.push(schema.own.record_name().unwrap_or(&path).to_owned());
        }
        let is_given =
            |wanted: &String| subjects.iter().any(|name| name == wanted || project.in_context(name) == *wanted);
        !pulled.subjects.is_empty() && pulled.subjects.iter().all(is_given)
    }

    /// Plans the rules that make `push` register the pulled files under the subjects that they came from. Returns the
    /// path and new text of `registrar.toml`, which `self` uses from now on, or `None` if that file is not to be
    /// written.
    ///
    /// An existing `registrar.toml` gets rules only if the pull goes to its own folder, or refreshes an earlier pull.
    /// Files that are pulled elsewhere are copies, such as those of another team.
    pub(super) fn plan_rules(
        &mut self,
        files: &[&PulledFile],
        may_create: bool,
    ) -> Result<Option<(PathBuf, String)>, Error> {
        let needing_rules: Vec<_> = files.iter().copied().filter(|file| !self.keeps_subjects(file)).collect();
        let project_folder = self.search.project.folder().unwrap_or(&self.folder);
        let path = project_folder.join(PROJECT_FILE);
        let pull_folder = relative(&self.folder, project_folder);

        let text = if self.search.project.exists() {
            let is_refresh = files.iter().any(|file| {
                file.is_of_project
                    || self.search.project.lists_subjects_of(&self.folder.join(&file.file), project_folder)
            });
            let may_extend = is_refresh || (may_create && project_folder == self.folder);
            if needing_rules.is_empty() || path.is_symlink() || !may_extend {
                return Ok(None);
            }
            self.extend_text(needing_rules, &pull_folder)
        } else {
            // The default subject of a JSON Schema depends on the folder that is pushed.
            let has_json = files.iter().any(|file| Syntax::of(Path::new(&file.file)) == Some(Syntax::Json));
            let needs_project_file = has_json || !needing_rules.is_empty();
            if !may_create || !needs_project_file || path.symlink_metadata().is_ok() {
                return Ok(None);
            }
            rules_of_files(files).to_text()
        };

        // TOML cannot append a table to a list that is written as `subjects = [...]`.
        if text == self.search.project.text() || text.parse::<toml::Table>().is_err() {
            return Ok(None);
        }
        self.search.project = Project::of_text(&path, text.clone(), self.search.project.environment())?;
        Ok(Some((path, text)))
    }

    fn extend_text(&self, mut astray: Vec<&PulledFile>, below: &str) -> String {
        if let Some(mut rules) = PulledRules::parse(self.search.project.text()) {
            rules.merge(rules_of_files(&astray), below);
            return rules.to_text();
        }
        // Only the first rule of a file counts.
        astray.retain(|file| self.search.project.rule(&self.folder.join(&file.file), &self.folder).is_none());
        let mut added = PulledRules::default();
        for file in astray {
            added.add_file(&file.file, self.names_in_rule(&file.subjects));
        }
        let mut rules = PulledRules::default();
        rules.merge(added, below);
        format!("{}{}", self.search.project.text(), rules.subject_tables())
    }

    /// Returns the subjects as a rule must list them, which is without the project's context. A name that keeps that
    /// context would make every other environment push into it.
    fn names_in_rule(&self, subjects: &[String]) -> Vec<String> {
        let shortest = |subject: &String| {
            let name = Subject::parse(subject.as_str()).name().to_owned();
            if self.search.project.in_context(&name) == *subject { name } else { subject.clone() }
        };
        subjects.iter().map(shortest).collect()
    }

    pub(super) fn warn_of_lost_subjects(&self, files: &[&PulledFile], reporter: &dyn Reporter) {
        let mut built_in = Vec::new();
        for file in files.iter().filter(|file| !self.keeps_subjects(file)) {
            if file.subjects.is_empty() {
                built_in.push(&file.file);
            } else {
                reporter.warn(&format!(
                    "`push` would give {} another subject; to push it, pull with a pattern such as '*', or give it a rule with `subjects = {}` in {PROJECT_FILE}",
                    file.file, toml_text::list(self.names_in_rule(&file.subjects))
                ));
            }
        }
        if self.search.project.exists() && !built_in.is_empty() {
            reporter.warn(&format!(
                "`push` would create subjects for the built-in {}; add these to `exclude` in {PROJECT_FILE}",
                name_some(&built_in)
            ));
        }
    }
}

fn rules_of_files(files: &[&PulledFile]) -> PulledRules {
    let mut rules = PulledRules::default();
    for file in files {
        rules.add_file(&file.file, file.subjects.clone());
    }
    rules
}
