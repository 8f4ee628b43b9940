//! Reads earlier versions from the commits before the base revision.
//!
//! A changed schema needs them in four cases:
//!
//! | Case | What is read |
//! |---|---|
//! | a transitive level | every version |
//! | the change can affect the records of older versions | every version, and for Protobuf mostly without imports |
//! | its version in the base revision is invalid | the last valid version |
//! | the base revision lacks it | the last version of a deleted file, which a registry still has |
//!
//! One `git log` names the files of each commit. The commits are then visited from the newest, and a [`Trail`] for each
//! schema says which of them matter. Finding a version's imports is the expensive step, so it is avoided where a file's
//! own text suffices. The number of Git processes does not depend on the number of commits.
//!
//! For example, a change adds `v3/cluster.proto`, and `v2/cluster.proto` was deleted long ago after 300 edits. The
//! deletion makes that file a candidate. Its last version declares other types, so it is dropped, and the other 299 are
//! never read.

use super::comparison::Comparison;
use super::gaps::{Gap, HistoryGaps, syntax_error_in};
use super::pairing::pair;
use super::repair::{check_valid, complete_imports, has_valid_version};
use super::versions::History;
use crate::files::git::{Blobs, Commit, CommitFiles, Edit, Repository};
use crate::files::input::Syntax;
use crate::files::text::SchemaKey;
use crate::files::text::{LinkedSchema, SchemaText};
use crate::files::tree::{decode, is_no_text, real_path, relative, unreadable};
use crate::project::graph::SchemaNode;
use crate::project::schema_set::SchemaSet;
use crate::project::search::FileSearch;
use registrar_client::Failure;
use registrar_explain::assess::Linked;
use registrar_model::{Level, SchemaType};
use registrar_text::name_some;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Included, Unbounded};
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// Searches the Git commits before `revision` for still older versions of the schemas that are being checked.
pub(crate) struct HistoryReader<'a> {
    pub(crate) search: &'a FileSearch,
    pub(crate) repository: &'a Repository,
    pub(crate) revision: &'a str,
    /// The paths that the command checks, and the former paths of files that have moved into them from elsewhere.
    pub(crate) paths: Vec<PathBuf>,
}

/// Which earlier versions of a schema are still searched for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Need {
    /// All of them, because the level is transitive.
    All,
    /// The newest valid one, which the base revision lacks.
    Latest,
    /// Those before the latest, because the change may misread their records.
    Records,
}

impl Need {
    /// Returns what `history` still lacks, if anything. `level` overrides the configured level.
    fn of(history: &History, level: Option<Level>) -> Option<Self> {
        if history.is_transitive(level) {
            return Some(Self::All);
        }
        if history.is_unedited_protobuf() && history.earlier.back().is_some_and(|latest| latest.parsed().is_ok()) {
            return None;
        }
        if !has_valid_version(history) {
            return history.new.parsed().is_ok().then_some(Self::Latest);
        }
        // Only the older commits show a field that returns without its encryption.
        (history.settings.rules.is_some() || history.can_affect_older()).then_some(Self::Records)
    }

    /// Returns whether the versions of `file` can be read without their imports. Each Protobuf file is searched for
    /// drift alone.
    fn takes_alone(self, file: &Path) -> bool {
        self == Self::Records && Syntax::of(file) == Some(Syntax::Protobuf)
    }
}

/// The files to watch in older commits, because a change to one of them may be an earlier version of a schema.
struct Trail {
    need: Need,
    /// The paths that the schema is known to have had.
    files: BTreeSet<PathBuf>,
    /// The files imported by the schema's versions, or by other schemas that were read with them. A commit that changes
    /// one of these files may hold another version of the schema.
    imports: BTreeSet<PathBuf>,
    /// The deleted files from which the schema may have been renamed. The last version of such a file shows whether it
    /// was the same schema.
    candidates: BTreeSet<PathBuf>,
}

impl Trail {
    /// Returns whether a `path` that a commit changes is one of the watched files, or a folder above one. Such a path
    /// may be a link to a folder, or a submodule.
    fn is_affected_by(&self, path: &Path) -> bool {
        [&self.files, &self.imports, &self.candidates].iter().any(|files| {
            files.range::<Path, _>((Included(path), Unbounded)).next().is_some_and(|file| file.starts_with(path))
        })
    }

    /// Records the files that `commit` deletes, and that may be this schema under a former name.
    ///
    /// A commit that adds the file may have renamed any file that it deletes. A file that is new today may also have
    /// been deleted in another folder.
    fn add_candidates(&mut self, commit: &Commit, history: &History) {
        let may_rename = commit.files_with(Edit::Added).any(|file| self.files.contains(file));
        let own = &history.new.own;
        let record = own.record_name().and_then(|name| name.rsplit('.').next());
        let names = [simplify_stem(own.path()), record.and_then(|name| simplify_stem(Path::new(name)))];
        let is_namesake = |file: &Path| history.earlier.is_empty() && names.contains(&simplify_stem(file));
        self.candidates
            .extend(commit.files_with(Edit::Deleted).filter(|file| may_rename || is_namesake(file)).cloned());
    }

    /// Adds the versions at `old_keys` to a schema's history, and watches their files and imports in older commits. If
    /// one of the schema's files is unreadable here, `gaps` gets a warning.
    fn follow_versions(
        &mut self,
        history: &mut History,
        old_schemas: &SchemaSet,
        old_keys: Vec<&SchemaKey>,
        gaps: &mut HistoryGaps,
    ) {
        let paired = old_keys.iter().copied().collect();
        for file in &self.files {
            gaps.add_if_unreadable(&history.new.own, old_schemas, file, &paired);
        }

        for old_key in old_keys {
            let (old_file, _) = old_key;
            self.files.insert(old_file.clone());
            if !self.need.takes_alone(old_file) {
                self.imports.extend(old_schemas.imported.iter().cloned());
            }

            let version = &old_schemas[old_key].schema;
            match self.need {
                Need::Records => add_older_version(history, version, gaps),
                need => add_deciding_version(history, version, need, gaps),
            }
        }
    }
}

fn add_deciding_version(history: &mut History, version: &LinkedSchema, need: Need, gaps: &mut HistoryGaps) {
    if history.earlier.iter().any(|known| known.has_texts_of(version)) {
        return;
    }

    if need == Need::Latest
        && let Err(failure) = check_valid(version, &history.new)
    {
        // The newest version that lacks only an import is compared. It supersedes the invalid ones before it.
        if history.earlier.iter().any(|newer| complete_imports(newer, &history.new).is_some()) {
            return;
        }
        if complete_imports(version, &history.new).is_none() {
            return gaps.add(Gap::LeftOut, &history.new.own, &version.own, &failure.to_string());
        }
    }
    history.earlier.push_front(version.clone());
}

/// Returns whether a `name` that `schema` needs is a misspelt Avro type, such as `strng`, and no import. Such a name is
/// written without a namespace or a capital letter.
fn is_misspelt_type(name: &str, schema: &SchemaText) -> bool {
    let simple_name = name.rsplit('.').next().unwrap_or(name);
    let has_namespace = simple_name != name && schema.text.contains(name);
    schema.schema_type == SchemaType::Avro && !has_namespace && !simple_name.starts_with(char::is_uppercase)
}

/// Adds a version that is searched only for drift. An invalid one is left out.
fn add_older_version(history: &mut History, version: &LinkedSchema, gaps: &mut HistoryGaps) {
    let is_protobuf = version.own.schema_type == SchemaType::Protobuf;
    let is_known =
        |known: &LinkedSchema| known.own.text == version.own.text && (is_protobuf || known.imports == version.imports);
    if history.earlier.iter().chain(&history.older).any(is_known) {
        return;
    }

    let Err(failure) = check_valid(version, &history.new) else { return history.older.push_front(version.clone()) };
    let completed = complete_imports(version, &history.new);
    if version.own.text != history.new.own.text {
        let imports = version.own.links.needed.iter().filter(|name| !is_misspelt_type(name, &version.own));
        let lacks_import = imports.count() > version.imports.len();
        let gap = match completed {
            Some(_) => Gap::PresentImport,
            None if lacks_import => Gap::LeftOut,
            None => Gap::Repaired,
        };
        gaps.add(gap, &history.new.own, &version.own, &failure.to_string());
    }
    if let Some(completed) = completed {
        history.older.push_front(completed);
    }
}

/// Names the schemas whose earlier versions a shallow clone may hide.
fn warn_of_shallow_clone(trails: &BTreeMap<SchemaKey, Trail>, comparison: &Comparison) {
    let histories = trails.keys().map(|key| &comparison.histories[key]);
    let (new, changed): (Vec<_>, Vec<_>) = histories.partition(|history| history.earlier.is_empty());
    let names = |all: &[&History]| name_some(&all.iter().map(|history| &history.new.own.label).collect::<Vec<_>>());

    if !new.is_empty() {
        comparison.reporter.warn(&format!(
            "a shallow clone cannot show whether {} existed before; to compare with deleted files, run: git fetch --unshallow",
            names(&new)
        ));
    }
    if !changed.is_empty() {
        comparison.reporter.warn(&format!(
            "a shallow clone lacks the older versions of {}, so only push can find a change that misreads their records; to compare with them, run: git fetch --unshallow",
            names(&changed)
        ));
    }
}

/// The schemas and files that one commit affects, among those whose earlier versions are still being searched for.
struct CommitImpact<'a> {
    /// The schemas under review that this commit may have changed, so that it may hold an earlier version of them.
    affected_schemas: SchemaSet,
    /// The paths that the commit adds or edits, and that may belong to an affected schema or to one of its imports.
    /// Deleted files are left out, because a deletion makes no version.
    changed_files: BTreeSet<&'a PathBuf>,
    /// All paths that the affected schemas may have in the commit.
    files_to_read: BTreeSet<PathBuf>,
}

impl<'a> CommitImpact<'a> {
    fn of(commit: &'a Commit, trails: &BTreeMap<SchemaKey, Trail>, new: &SchemaSet) -> Self {
        let mut affected_schemas = SchemaSet::default();
        let mut changed_files = BTreeSet::new();
        let mut files_to_read = BTreeSet::new();
        for (key, trail) in trails {
            let files = commit.files.iter().filter(|(edit, file)| *edit != Edit::Deleted && trail.is_affected_by(file));
            let files: Vec<_> = files.map(|(_, file)| file).collect();
            if !files.is_empty() {
                changed_files.extend(files);
                files_to_read.extend(trail.files.iter().chain(&trail.candidates).cloned());
                affected_schemas.add(key.clone(), new[key].clone());
            }
        }
        Self { affected_schemas, changed_files, files_to_read }
    }
}

/// Returns a file's stem in lower case and without `-` and `_`, so that `order_paid.avsc` matches `OrderPaid.avsc`.
fn simplify_stem(file: &Path) -> Option<String> {
    Some(file.file_stem()?.to_string_lossy().to_lowercase().replace(['-', '_'], ""))
}

impl HistoryReader<'_> {
    /// Walks the Git history from the base revision backwards, and adds earlier versions to the schemas that need them.
    /// Each such schema has a [`Trail`] of the files to watch, which is dropped once the schema has enough versions.
    pub(crate) fn add_versions(mut self, comparison: &mut Comparison) -> Result<(), Failure> {
        let roots = self.paths.iter().map(|path| real_path(path)).collect::<Result<Vec<_>, _>>()?;
        let mut trails = self.start_trails(comparison, &roots)?;

        if comparison.histories.values().any(|history| history.is_transitive(comparison.level)) {
            self.repository.check_not_shallow()?;
        }
        if trails.is_empty() {
            return Ok(());
        }

        let mut commit_files = CommitFiles::new(self.repository);
        for commit in self.repository.history(self.revision, &roots)? {
            self.visit(&commit, &mut commit_files, &mut trails, comparison)?;
            if trails.is_empty() {
                break;
            }
            if commit.files_with(Edit::Deleted).next().is_some() {
                for (key, trail) in &mut trails {
                    trail.add_candidates(&commit, &comparison.histories[key]);
                }
            }
        }

        if !trails.is_empty() && self.repository.is_shallow()? {
            warn_of_shallow_clone(&trails, comparison);
        }
        Ok(())
    }

    fn start_trails(
        &mut self,
        comparison: &Comparison,
        roots: &[PathBuf],
    ) -> Result<BTreeMap<SchemaKey, Trail>, Failure> {
        let mut trails = BTreeMap::new();
        let mut importers = BTreeSet::new();
        for (key, history) in &comparison.histories {
            let is_declared_new = history.earlier.is_empty() && comparison.former.contains_key(key);
            if history.is_unchanged || is_declared_new {
                continue;
            }
            let Some(need) = Need::of(history, comparison.level) else { continue };
            let old_files = history.earlier.iter().map(|old| old.own.path().to_owned());
            importers.extend(old_files.clone().filter(|file| !need.takes_alone(file)));
            let files = old_files.chain([history.new.own.path().to_owned()]).collect();
            trails.insert(key.clone(), Trail { need, files, imports: BTreeSet::new(), candidates: BTreeSet::new() });
        }
        let files = trails.values().flat_map(|trail| &trail.files);
        let outside: BTreeSet<_> =
            files.filter(|file| !roots.iter().any(|root| file.starts_with(root))).cloned().collect();
        self.paths.splice(..0, outside);
        if !importers.is_empty() {
            // Only the reader knows the imports of IDL, which a linked schema has inside its text.
            let imports = self.read_linked(self.revision, self.repository.files(self.revision)?, &importers)?.imported;
            for trail in trails.values_mut().filter(|trail| !trail.files.is_disjoint(&importers)) {
                trail.imports.clone_from(&imports);
            }
        }
        Ok(trails)
    }

    /// Adds the schema versions that one commit has made to their histories.
    ///
    /// A schema's trail lists its known paths, its imports, and the deleted files from which it may have been renamed
    /// (`candidates`). The trail is updated here, and removed once the schema needs no older version.
    fn visit(
        &self,
        commit: &Commit,
        commit_files: &mut CommitFiles<'_>,
        trails: &mut BTreeMap<SchemaKey, Trail>,
        comparison: &mut Comparison,
    ) -> Result<(), Failure> {
        let CommitImpact { affected_schemas, changed_files, files_to_read } =
            CommitImpact::of(commit, trails, &comparison.new);
        if changed_files.is_empty() {
            return Ok(());
        }

        // Finding the imports is expensive, so it is avoided if possible.
        let mut needs = affected_schemas.iter().map(|(key, _)| trails[key].need);
        let takes_alone = needs.all(|need| changed_files.iter().all(|file| need.takes_alone(file)));
        let may_be_unrelated = may_be_unrelated(&affected_schemas, comparison);
        let alone = if takes_alone || may_be_unrelated { self.read_alone(commit, &changed_files)? } else { None };
        let old_schemas = match alone {
            Some(texts) if takes_alone && !has_reused_number(&texts, &affected_schemas, comparison) => texts,
            Some(texts) if may_be_unrelated && has_no_version(&texts, &affected_schemas, comparison) => texts,
            _ => self.read_linked(&commit.id, commit_files.of(commit)?, &files_to_read)?,
        };

        // Give each schema its versions, and drop the candidates that have turned out to be other schemas.
        for (key, old_keys) in match_versions(&old_schemas, &affected_schemas, comparison) {
            let Some((trail, history)) = trails.get_mut(key).zip(comparison.histories.get_mut(key)) else { continue };
            // A file with a syntax error does not show which schema it is, so its version before decides.
            trail
                .candidates
                .retain(|file| !changed_files.contains(file) || syntax_error_in(&old_schemas, file).is_some());

            trail.follow_versions(history, &old_schemas, old_keys, &mut comparison.gaps);
            if trail.need == Need::Latest {
                match Need::of(history, comparison.level) {
                    Some(need) => trail.need = need,
                    None => drop(trails.remove(key)),
                }
            }
        }
        Ok(())
    }

    /// Reads files of a commit without their imports. Returns `None` unless all are plain Protobuf or Avro files.
    fn read_alone(&self, commit: &Commit, files: &BTreeSet<&PathBuf>) -> Result<Option<SchemaSet>, Failure> {
        let mut set = SchemaSet::default();
        let here = real_path(Path::new("."))?;
        for &file in files {
            let Some(syntax @ (Syntax::Protobuf | Syntax::Avro)) = Syntax::of(file) else { return Ok(None) };
            let Some(blob) = commit.written.get(file) else { return Ok(None) };
            let text = match self.repository.content(blob).and_then(|bytes| decode(file, &bytes)) {
                Err(error) if is_no_text(&error) => return Ok(None),
                content => content.map_err(|error| unreadable(file, error))?.into_text(),
            };
            let own = SchemaText::new(format!("git:{}:{}", commit.id, relative(file, &here)), syntax.language(), text);
            // It may be a saved response, which only the full reader unpacks.
            if own.schema_type == SchemaType::Avro && own.record_name().is_none() {
                return Ok(None);
            }
            set.add((file.clone(), None), SchemaNode::alone(LinkedSchema::new(own.into(), Vec::new())));
        }
        Ok(Some(set))
    }

    /// Reads the schemas that a Git revision has in `files`, with their imports. `blobs` are all its files.
    fn read_linked(&self, revision: &str, blobs: Rc<Blobs>, files: &BTreeSet<PathBuf>) -> Result<SchemaSet, Failure> {
        let roots = self.paths.iter().map(|path| real_path(path)).collect::<Result<Vec<_>, _>>()?;
        // A root may have been renamed since a file was deleted from it.
        let top = self.search.project.folder().unwrap_or(&self.repository.top);
        let outside =
            files.iter().filter(|file| file.starts_with(top) && !roots.iter().any(|root| file.starts_with(root)));
        let folders: BTreeSet<_> = outside.filter_map(|file| file.parent()).collect();
        let here = real_path(Path::new("."))?;
        let paths: Vec<_> = folders
            .into_iter()
            .map(|folder| PathBuf::from(relative(folder, &here)))
            .chain(self.paths.iter().cloned())
            .collect();
        self.search.all_at(self.search.tree_of(self.repository, blobs, &paths)?, revision, &paths, Some(files))
    }
}

/// Returns the key of each schema in `concerned`, with the keys of its earlier versions in the set `old`.
fn match_versions<'a>(
    old: &'a SchemaSet,
    concerned: &'a SchemaSet,
    comparison: &Comparison,
) -> Vec<(&'a SchemaKey, Vec<&'a SchemaKey>)> {
    let mut pairs = pair(concerned, old, &comparison.former, false);
    let mut matches = Vec::new();
    for (key, node) in concerned.iter() {
        let mut old_keys = pairs.remove(key).unwrap_or_default();
        // Without a rule, another record at the path of a deleted one has another subject.
        if comparison.histories[key].earlier.is_empty() && node.own_subjects().is_empty() {
            old_keys.retain(|old_key| old[*old_key].schema.own.record_name() == node.schema.own.record_name());
        }
        matches.push((key, old_keys));
    }
    matches
}

/// Returns whether an old Protobuf file with imports has a field number that the change reuses with another type. The
/// old type may be an imported one, so such a file must be read with its imports.
fn has_reused_number(old: &SchemaSet, concerned: &SchemaSet, comparison: &Comparison) -> bool {
    match_versions(old, concerned, comparison).into_iter().any(|(key, old_keys)| {
        let history = &comparison.histories[key];
        let mut versions = old_keys.into_iter().map(|old_key| &old[old_key].schema);
        versions.any(|version| !version.own.links.needed.is_empty() && history.reuses_number_of(version))
    })
}

/// Returns whether old files that are read without imports can show that they hold no earlier version of any schema in
/// `concerned`. They cannot if a rule names the subject of such a schema. Nor can they if the schema already has an
/// earlier version, since they may then hold one of its imports.
fn may_be_unrelated(concerned: &SchemaSet, comparison: &Comparison) -> bool {
    concerned.iter().all(|(key, node)| node.own_subjects().is_empty() && comparison.histories[key].earlier.is_empty())
}

/// Returns whether `old` has no earlier version of any schema in `concerned`.
fn has_no_version(old: &SchemaSet, concerned: &SchemaSet, comparison: &Comparison) -> bool {
    match_versions(old, concerned, comparison).iter().all(|(_, old_keys)| old_keys.is_empty())
}
