//! Finds the earlier versions of schema files in a Git revision and in the commits before it, as `check --git` does.

use super::comparison::{Comparison, Histories};
use super::gaps::Gap;
use super::git_reader::HistoryReader;
use super::pairing::FormerKeys;
use super::subject_match::{Change, SubjectChanges, SubjectMatch, subject_matches};
use crate::files::git::Repository;
use crate::files::text::LinkedSchema;
use crate::files::tree::{FileTree, real_path};
use crate::project::search::{Entry, FileSearch, SchemaKey, SchemaSet};
use crate::project::subjects::record_of;
use registrar_client::{ErrorKind, Failure, Reporter};
use registrar_model::Level;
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
    /// those of older commits where they are needed. `new` must be what [`SchemaSet::absorb`] has made of the paths.
    pub fn histories(
        &self,
        search: &FileSearch,
        mut new: SchemaSet,
        level: Option<Level>,
        reporter: &'static dyn Reporter,
    ) -> Result<Histories, Failure> {
        let mut former_keys = self.declared_moves(&new)?;
        let repository = self.repository()?;
        let (mut base_schemas, kind_of_change) = self.read(search, &repository, &new)?;
        let mut annotations = search.warn_of_unchecked_changes(&repository, self.name, &new, reporter)?;

        let subject_changes = subject_matches(search, &repository, self.name, self.paths, kind_of_change)
            .unwrap_or_else(|why| {
                // This is only a warning, because the user cannot change the base revision, and `push` would have
                // refused it.
                reporter.warn(&format!("files are not paired by the subjects of {}: {why}", self.name));
                SubjectChanges::default()
            });
        for subject_match in subject_changes.matches {
            apply_subject_match(subject_match, [&mut new, &mut base_schemas], &mut former_keys);
        }

        let mut comparison = self.pair(Comparison::new(new, former_keys, level, reporter), &base_schemas)?;
        annotations.extend(subject_changes.lost.review(comparison.histories.values_mut(), reporter));
        self.add_earlier_settings(search, &repository, &mut comparison)?;
        note_imports_from_disk(&search.tree_at(&repository, self.name, self.paths)?, &mut comparison);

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
        repository: &Repository,
        comparison: &mut Comparison,
    ) -> Result<(), Failure> {
        // The pairing by subjects has warned of a configuration that cannot be read.
        let Ok(project) = search.project.as_in(&search.tree_at(repository, self.name, self.paths)?) else {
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

    fn read(
        &self,
        search: &FileSearch,
        repository: &Repository,
        new: &SchemaSet,
    ) -> Result<(SchemaSet, Change), Failure> {
        let mut old = search.all_at(repository, self.name, self.paths, None)?;
        new.asked().try_for_each(|((file, _), _)| repository.check_fetched(file))?;
        let change = change_between(&old, new);
        if change == Change::NewFiles {
            search.add_vanished(repository, self.name, &mut old)?;
        }
        Ok((old, change))
    }

    fn pair(&self, mut comparison: Comparison, old: &SchemaSet) -> Result<Comparison, Failure> {
        if let Some((file, _)) = comparison.former.values().flatten().find(|key| !old.entries.contains_key(key)) {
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

fn change_between(old: &SchemaSet, new: &SchemaSet) -> Change {
    let imports_from_outside = new.imported.iter().any(|file| !new.entries.contains_key(&(file.clone(), None)));
    let names = |one: &LinkedSchema| {
        (record_of(one), one.own.links.needed.clone(), one.outline().ok().map(|all| all.namespace))
    };
    let reaches_further = |(key, Entry { schema: new, has_later_file, .. }): (&SchemaKey, &Entry)| {
        let old = &old.entries[key].schema;
        (imports_from_outside && old.imports != new.imports)
            || (old.own.text != new.own.text && (*has_later_file || names(old) != names(new)))
    };
    if new.asked().any(|(key, _)| !old.entries.contains_key(key)) {
        Change::NewFiles
    } else if new.asked().any(reaches_further) {
        Change::Texts
    } else {
        Change::Local
    }
}

/// Arranges for a schema to be compared with the one that had the same subject in the Git revision, even if that was
/// another file. A changed import from outside the command's paths is added to `new`, because a push would register
/// it too.
fn apply_subject_match(succession: SubjectMatch, [new, old]: [&mut SchemaSet; 2], former: &mut FormerKeys) {
    let SubjectMatch { new: after, old: before, settings } = succession;
    let key = new.key_of(&after);
    let old_key = old.key_of(&before);
    if !new.entries.contains_key(&key) {
        if after.own.text == before.own.text {
            return;
        }
        new.entries.insert(key.clone(), Entry { settings, ..Entry::of(after) });
    }
    old.entries.entry(old_key.clone()).or_insert(Entry { is_history_only: true, ..Entry::of(before) });
    if old_key != key {
        former.entry(key).or_default().insert(old_key);
    }
}
