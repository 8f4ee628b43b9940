//! Finds the earlier versions of schema files in a Git revision and in the commits before it, as `check --git` does.

use super::comparison::{Comparison, Histories};
use super::gaps::Gap;
use super::git_reader::HistoryReader;
use super::pairing::FormerKeys;
use super::subject_match::{SubjectMatch, by_subject};
use crate::files::git::Repository;
use crate::files::text::LinkedSchema;
use crate::files::tree::{FileTree, real_path};
use crate::project::config::Project;
use crate::project::schema_set::SchemaSet;
use crate::project::search::FileSearch;
use registrar_client::{ErrorKind, Failure, Reporter};
use registrar_explain::assess::Linked;
use registrar_model::Level;
use std::collections::HashSet;
use std::path::PathBuf;

/// The Git revision that the schema files are compared with.
pub struct Revision<'a> {
    /// The revision as the user gives it, such as `main` or `main...HEAD`.
    pub name: &'a str,
    /// The files and folders that the command checks.
    pub paths: &'a [PathBuf],
    /// The old and the new path of each file that the user declares to be renamed.
    pub renamed: &'a [(PathBuf, PathBuf)],
    /// The files that the user declares to be new, so that no renamed earlier version is guessed for them.
    pub added: &'a [PathBuf],
}

impl Revision<'_> {
    /// Gives each of the `new` schemas its earlier versions from git: first the version in this revision, and then
    /// those of older commits where they are needed. `new` must be what [`FileSearch::all_on_disk`] has read at the paths.
    pub fn histories(
        &self,
        search: &FileSearch,
        mut new: SchemaSet,
        level: Option<Level>,
        reporter: &'static dyn Reporter,
    ) -> Result<Histories, Failure> {
        let mut former_keys = self.declared_moves(&new)?;
        let repository = self.repository()?;
        let tree = search.tree_at(&repository, self.name, self.paths)?;
        let mut base_schemas = self.read_base(search, &tree, &new, reporter)?;
        new.asked().try_for_each(|((file, _), _)| repository.check_fetched(file))?;
        let mut annotations = search.warn_of_unchecked_changes(&repository, self.name, &new, reporter)?;

        let subject_changes = search.project.as_in(&tree).and_then(|project| {
            // A root may be a link that leads elsewhere now.
            if project.has_text_of(&search.project) && project.roots() == search.project.roots() {
                return Ok(by_subject(&new.graph.nodes, &base_schemas.graph.nodes));
            }
            Ok(by_subject(&new.graph.nodes, &self.read_with(project, search, &repository)?.graph.nodes))
        });
        let subject_changes =
            subject_changes.inspect_err(|why| self.warn_of_unpaired(why, reporter)).unwrap_or_default();
        if new.asked().any(|(key, _)| !base_schemas.contains(key)) {
            search.add_vanished(&repository, self.name, &mut base_schemas)?;
        }
        for subject_match in subject_changes.matches {
            apply_subject_match(subject_match, [&mut new, &mut base_schemas], &mut former_keys);
        }

        let mut comparison = self.pair(Comparison::new(new, former_keys, level, reporter), &base_schemas)?;
        annotations.extend(subject_changes.lost.review(comparison.histories.values_mut(), reporter));
        self.add_earlier_settings(search, &tree, &mut comparison)?;
        note_imports_from_disk(&tree, &mut comparison);

        let reader = HistoryReader { search, repository: &repository, revision: self.name, paths: self.paths.to_vec() };
        reader.add_versions(&mut comparison)?;
        comparison.histories.values().try_for_each(|history| repository.check_fetched(history.new.own.path()))?;
        comparison.remove_invalid_versions();

        let mut histories = comparison.finish();
        histories.annotations.extend(annotations);
        // A version file that is added or edited below a newer one is refused instead of being compared.
        histories
            .all
            .retain(|history| subject_changes.out_of_order.iter().all(|report| report.source != history.new.own.label));
        histories.unchecked.extend(subject_changes.out_of_order);
        Ok(histories)
    }

    /// Sets `earlier_settings` of each history to what the Git revision's `registrar.toml` said about the earlier
    /// version, if that may differ from the present settings. This is needed because an edit of that file alone can end
    /// a field's encryption.
    fn add_earlier_settings(
        &self,
        search: &FileSearch,
        tree: &FileTree<'_>,
        comparison: &mut Comparison,
    ) -> Result<(), Failure> {
        // The pairing by subjects has warned of a configuration that cannot be read.
        let Ok(project) = search.project.as_in(tree) else {
            return Ok(());
        };
        let roots = self.paths.iter().map(|path| real_path(path)).collect::<Result<Vec<_>, _>>()?;
        for history in comparison.histories.values_mut() {
            let Some(old) = history.earlier.back() else { continue };
            let file = old.own.path();
            if !project.has_text_of(&search.project) || file != history.new.own.path() {
                let folder = file.parent().unwrap_or(file);
                let root = roots.iter().map(PathBuf::as_path).find(|root| folder.starts_with(root)).unwrap_or(folder);
                history.earlier_settings = Some(project.settings(&*old.own, root));
            }
        }
        Ok(())
    }

    fn declared_moves(&self, new: &SchemaSet) -> Result<FormerKeys, Failure> {
        let mut former = FormerKeys::new();
        for (file, old) in
            self.renamed.iter().map(|(old, new)| (new, Some(old))).chain(self.added.iter().map(|new| (new, None)))
        {
            let real = real_path(file)?;
            let old = old.map(|old| real_path(old)).transpose()?;
            let keys: Vec<_> = new.asked().map(|(key, _)| key).filter(|(path, _)| *path == real).collect();
            if keys.is_empty() {
                return Err(ErrorKind::Usage.because(format!("{} is not among the schemas", file.display())));
            }
            for key in keys {
                former.entry(key.clone()).or_default().extend(old.clone().map(|old| (old, key.1.clone())));
            }
        }
        Ok(former)
    }

    fn repository(&self) -> Result<Repository, Failure> {
        let real = self.paths.iter().map(|path| real_path(path)).collect::<Result<Vec<_>, _>>()?;
        let repository = Repository::around(real.first().ok_or("there is no path")?)?;
        if let Some(path) = real.iter().find(|path| !path.starts_with(&repository.top)) {
            return Err(format!("{} is outside the repository {}", path.display(), repository.top.display()).into());
        }
        Ok(repository)
    }

    /// Reads the revision's schemas at the command's paths. A new file may take over a subject from anywhere in the
    /// project, so the graph then has the rest of the project too.
    fn read_base(
        &self,
        search: &FileSearch,
        tree: &FileTree<'_>,
        new: &SchemaSet,
        reporter: &dyn Reporter,
    ) -> Result<SchemaSet, Failure> {
        let mut listings = search.list_all(tree, self.name, self.paths)?;
        let listed: HashSet<_> =
            listings.iter().flat_map(|listing| &listing.schemas).map(|own| own.identity()).collect();
        let has_new_file = new.asked().any(|(_, node)| !listed.contains(&node.schema.own.identity()));

        if has_new_file && search.project.exists() && !search.reads_whole_project(self.paths) {
            let further = search.list_all(tree, self.name, &search.project.default_paths());
            match further.and_then(|further| search.link_all(listings, further)) {
                Ok(base) => return Ok(base),
                Err(why) => self.warn_of_unpaired(&why, reporter),
            }
            listings = search.list_all(tree, self.name, self.paths)?;
        }
        search.link_all(listings, Vec::new())
    }

    /// Reads the revision as its own `project` sees it, which may give the files other subjects than the present one.
    fn read_with(&self, project: Project, search: &FileSearch, repository: &Repository) -> Result<SchemaSet, Failure> {
        let mut paths: Vec<_> = self.paths.iter().filter(|path| path.exists()).cloned().collect();
        if project.exists() {
            if paths == search.project.default_paths() {
                paths.clear();
            }
            let further: Vec<_> = project.default_paths().into_iter().filter(|path| !paths.contains(path)).collect();
            paths.extend(further);
        }
        let include = search.include.iter().chain(search.project.include()).cloned().collect();
        let search = FileSearch { language: search.language, include, project };
        search.all_at(search.tree_at(repository, self.name, &paths)?, self.name, &paths, None)
    }

    /// Says that a file's earlier version is not looked for by its subject. That is only a warning, because the user
    /// cannot change the revision, and `push` would have refused it.
    fn warn_of_unpaired(&self, why: &Failure, reporter: &dyn Reporter) {
        reporter.warn(&format!("files are not paired by the subjects of {}: {why}", self.name));
    }

    fn pair(&self, mut comparison: Comparison, old: &SchemaSet) -> Result<Comparison, Failure> {
        if let Some((file, _)) = comparison.former.values().flatten().find(|key| !old.contains(key)) {
            return Err(ErrorKind::Usage.because(format!("{} has no schema at {}", self.name, file.display())));
        }
        comparison.add_set(old);
        for history in comparison.histories.values_mut() {
            history.is_unchanged = history.earlier.len() == 1 && history.earlier[0].has_texts_of(&history.new);
        }
        Ok(comparison)
    }
}

/// Records a warning for each changed Avro IDL file whose earlier version imports a file that the revision lacks. That
/// import was read from the disk, so a change of the import itself is not seen.
fn note_imports_from_disk(revision: &FileTree<'_>, comparison: &mut Comparison) {
    for history in comparison.histories.values().filter(|history| !history.is_unchanged) {
        if let Some(LinkedSchema { own: old, .. }) = history.earlier.back()
            && let Some((import, _)) = old.included.iter().find(|(import, _)| !revision.has(import))
        {
            let name = import.file_name().unwrap_or_default().display();
            let why = format!("{} imports {name}, which Git lacks", old.label);
            comparison.gaps.add(Gap::PresentImport, &history.new.own, old, &why);
        }
    }
}

/// Arranges for a schema to be compared with the one that had the same subject in the Git revision, even if that was
/// another file. A changed import from outside the command's paths is checked too, because a push would register it.
fn apply_subject_match(found: SubjectMatch, [new, old]: [&mut SchemaSet; 2], former: &mut FormerKeys) {
    let SubjectMatch { place, old: before } = found;
    let after = &new.graph.nodes[place].schema;
    let (key, old_key) = (new.key_of(after), old.key_of(&before));
    if !new.contains(&key) {
        if after.own.text == before.own.text {
            return;
        }
        new.ask_for(key.clone(), place);
    }
    old.add_for_history(old_key.clone(), before);
    if old_key != key {
        former.entry(key).or_default().insert(old_key);
    }
}
