//! The states of some files before a revision. Only the commits that touch them or their imports are read.

use super::history::{Comparison, Histories, History, Purpose};
use super::pairing::pair;
use crate::git::{Commit, Edit, Repository};
use crate::input::Syntax;
use crate::search::{Entry, Key, SchemaSet, Search};
use crate::text::{LinkedSchema, SchemaText};
use crate::tree::{decode, is_no_text, real_path, relative, unreadable};
use registrar_client::Error;
use registrar_model::SchemaType;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// Reads further back for the changed schemas: all versions where they count, and otherwise the last valid one of a file that
/// was invalid or deleted, since a registry still has that.
pub(super) fn read_history(
    search: &Search,
    (repository, revision): (&Repository, &str),
    paths: &[PathBuf],
    mut comparison: Comparison,
) -> Result<Histories, Error> {
    let purpose = comparison.purpose;
    let is_declared_new = |key: &Key, one: &History| one.earlier.is_empty() && comparison.former.contains_key(key);
    let mut wanted: Vec<_> =
        comparison.histories.iter().filter(|(key, one)| !one.is_unchanged && !is_declared_new(key, one)).collect();
    wanted.retain(|(_, one)| purpose.takes_all(one) || (lacks_valid(one) && one.new.parsed().is_ok()));
    if comparison.histories.values().any(|one| purpose.takes_all(one))
        || wanted.iter().any(|(_, one)| !one.earlier.is_empty())
    {
        repository.check_not_shallow()?;
    }
    if !wanted.is_empty() {
        let real = paths.iter().map(|path| real_path(path)).collect::<Result<Vec<_>, _>>()?;
        let path = |one: &LinkedSchema| one.own.path().to_owned();
        let files: BTreeSet<_> =
            wanted.iter().flat_map(|(_, one)| one.earlier.iter().chain([&one.new])).map(path).collect();
        let new_files =
            wanted.iter().filter(|(_, one)| one.earlier.is_empty()).map(|(_, one)| path(&one.new)).collect();
        // The history of a moved file goes on at its old place.
        let moved = files.iter().filter(|file| !real.iter().any(|path| file.starts_with(path)));
        let paths: Vec<_> = moved.chain(paths).cloned().collect();
        let entries = wanted.iter().map(|&(key, _)| (key.clone(), comparison.new.entries[key].clone())).collect();
        let mut past = Past { search, repository, purpose, paths: &paths, files, new_files, imports: BTreeSet::new() };
        if !past.files.iter().all(|file| past.needs_no_imports(file)) {
            past.read(revision)?;
        }
        past.follow(
            &repository.history(revision, &real)?,
            SchemaSet { entries, ..SchemaSet::default() },
            &mut comparison,
        )?;
    }
    comparison.histories.values().try_for_each(|history| repository.check_fetched(history.new.own.path()))?;
    leave_out_invalid(&mut comparison);
    Ok(comparison.finish())
}

fn lacks_valid(history: &History) -> bool {
    history.earlier.iter().all(|old| old.parsed().is_err())
}

/// An old commit cannot be repaired, and no registry has accepted its invalid schema. But if all versions of a schema with
/// imports are invalid, git may just lack the imports, so those versions stay and fail the command.
fn leave_out_invalid(Comparison { histories, purpose, reporter, .. }: &mut Comparison) {
    let warn = |failure: &Error| reporter.warn(&format!("left out: {failure}"));
    for history in histories.values_mut().filter(|history| !history.is_unchanged) {
        if purpose.takes_all(history) || history.new.imports.is_empty() || !lacks_valid(history) {
            history.earlier.retain(|old| old.parsed().inspect_err(warn).is_ok());
        }
    }
}

struct Past<'a> {
    purpose: Purpose,
    search: &'a Search,
    repository: &'a Repository,
    /// The paths of the command.
    paths: &'a [PathBuf],
    /// The files that are followed, with the places that they may have come from.
    files: BTreeSet<PathBuf>,
    /// The names of new files, which may have been deleted in another folder.
    new_files: Vec<PathBuf>,
    imports: BTreeSet<PathBuf>,
}

/// The path of a commit may be a link to a folder, or a submodule.
fn has_below(files: &BTreeSet<PathBuf>, path: &Path) -> bool {
    files.range(path.to_owned()..).next().is_some_and(|file| file.starts_with(path))
}

impl Past<'_> {
    /// Adds the versions of the `open` schemas, until each has those that it needs.
    fn follow(
        &mut self,
        commits: &[Commit],
        mut open: SchemaSet,
        Comparison { histories, former, .. }: &mut Comparison,
    ) -> Result<(), Error> {
        for commit in commits {
            let Some(old) = self.at(commit)? else { continue };
            for (key, old_keys) in pair(&open, &old, former, false) {
                let Some(history) = histories.get_mut(key) else { continue };
                for version in old_keys.into_iter().map(|key| &old.entries[key].schema) {
                    // Without a rule, another record at the path of a deleted one has another subject.
                    let is_another = history.earlier.is_empty()
                        && open.entries[key].subjects.is_empty()
                        && version.own.record_name() != history.new.own.record_name();
                    let is_known = history.earlier.iter().any(|known| self.purpose.sees_no_change(known, version));
                    if !is_another && !is_known && (self.purpose.takes_all(history) || version.parsed().is_ok()) {
                        history.earlier.push_front(version.clone());
                    }
                }
            }
            if self.purpose != Purpose::Lint {
                open.entries.retain(|key, _| self.purpose.takes_all(&histories[key]) || lacks_valid(&histories[key]));
            }
            if open.entries.is_empty() {
                break;
            }
        }
        Ok(())
    }

    fn needs_no_imports(&self, file: &Path) -> bool {
        self.purpose == Purpose::Lint && Syntax::of(file) == Some(Syntax::Protobuf)
    }

    /// Reads only the followed files that a commit has written, without listing its tree.
    fn read_alone(&self, commit: &Commit) -> Result<SchemaSet, Error> {
        let mut set = SchemaSet::default();
        let here = real_path(Path::new("."))?;
        for (file, blob) in commit.written.iter().filter(|(file, _)| self.files.contains(*file)) {
            let text = match self.repository.content(blob).and_then(|bytes| decode(file, &bytes)) {
                Err(error) if is_no_text(&error) => continue,
                content => content.map_err(|error| unreadable(file, &error))?.into_text(),
            };
            let own =
                SchemaText::new(format!("git:{}:{}", commit.id, relative(file, &here)), SchemaType::Protobuf, text);
            set.entries.insert((file.clone(), None), Entry::of(LinkedSchema::new(own.into(), Vec::new())));
        }
        Ok(set)
    }

    fn read(&mut self, revision: &str) -> Result<SchemaSet, Error> {
        let set = self.search.all_at(self.repository, revision, self.paths, Some(&self.files))?;
        self.imports.extend(set.imported.iter().cloned());
        Ok(set)
    }

    /// Takes the commits from the newest. Returns `None` for one that is of no concern.
    fn at(&mut self, commit: &Commit) -> Result<Option<SchemaSet>, Error> {
        let files = |wanted| commit.files.iter().filter(move |(edit, _)| *edit == wanted).map(|(_, file)| file);
        let touched: Vec<_> = commit
            .files
            .iter()
            .filter(|(_, file)| has_below(&self.files, file) || has_below(&self.imports, file))
            .collect();
        let is_plain = |(edit, file): &&(Edit, PathBuf)| {
            self.needs_no_imports(file) && (*edit == Edit::Deleted || commit.written.contains_key(file))
        };
        let set = if touched.is_empty() {
            None
        } else if touched.iter().all(is_plain) {
            Some(self.read_alone(commit)?)
        } else {
            Some(self.read(&commit.id)?)
        };
        let may_rename = files(Edit::Added).any(|file| self.files.contains(file));
        for deleted in files(Edit::Deleted) {
            if may_rename || self.new_files.iter().any(|new| new.file_stem() == deleted.file_stem()) {
                self.files.insert(deleted.clone());
            }
        }
        Ok(set)
    }
}
