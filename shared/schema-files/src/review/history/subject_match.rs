//! Finds the file that had a schema's subject in a Git revision, by that revision's `registrar.toml`. `push` would
//! register the schema after that file's version.

mod lost;
mod series;

use super::refusals::nodes_at;
use crate::files::git::Repository;
use crate::files::text::LinkedSchema;
use crate::files::tree::FileTree;
use crate::project::config::settings::Settings;
use crate::project::graph::SchemaNode;
use crate::project::search::FileSearch;
use crate::review::SchemaReport;
use lost::LostSubjects;
use registrar_client::Failure;
use series::NumberedFiles;
use std::collections::HashMap;
use std::path::PathBuf;

/// How the checked schemas differ from those of the Git revision. It decides whether they must also be matched with the
/// old ones by subject.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Change {
    /// All edits stay within their files. None can move a subject to another file, and no import from outside the
    /// command's paths has changed.
    Local,
    /// An edit changes a record name, a namespace, the imports that a file needs, or a numbered version file that is
    /// not the newest. A change may also come from an import outside the command's paths.
    Texts,
    /// The revision lacks at least one of the schemas.
    NewFiles,
}

/// A present schema, and the schema that had the same subject in the Git revision. The two differ in file or in text.
pub(crate) struct SubjectMatch {
    pub(crate) new: LinkedSchema,
    pub(crate) old: LinkedSchema,
    /// The settings that `registrar.toml` gives the new schema.
    pub(crate) settings: Settings,
}

/// The result of matching the present schemas with those of a Git revision by their subjects.
#[derive(Default)]
pub(crate) struct SubjectChanges {
    pub(crate) matches: Vec<SubjectMatch>,
    /// A refusal for each numbered version file that is added or edited although the revision has a higher number.
    pub(crate) out_of_order: Vec<SchemaReport>,
    pub(crate) lost: LostSubjects,
}

impl SubjectChanges {
    /// Records that the schema `unit` is to be compared with `predecessor`, which had its subject in the Git revision.
    /// Nothing is recorded if that is the same file with the same text.
    fn add_match(&mut self, unit: &SchemaNode, predecessor: Option<&LinkedSchema>) {
        let Some(old) = predecessor else { return };
        let new = &unit.schema;
        if old.own.identity() != new.own.identity() || old.own.text != new.own.text {
            self.matches.push(SubjectMatch { new: new.clone(), old: old.clone(), settings: unit.settings.clone() });
        }
    }
}

/// Matches the schemas at `paths`, and all that they import, with the schemas that had their subjects in the revision.
pub(crate) fn subject_matches(
    search: &FileSearch,
    repository: &Repository,
    revision: &str,
    paths: &[PathBuf],
    change: Change,
) -> Result<SubjectChanges, Failure> {
    let project = search.project.as_in(&search.tree_at(repository, revision, paths)?)?;
    // A root may be a link that leads elsewhere now.
    let is_same_project = project.has_text_of(&search.project) && project.roots() == search.project.roots();
    let may_change_owners = change == Change::NewFiles || !is_same_project;
    if change == Change::Local && !may_change_owners {
        return Ok(SubjectChanges::default());
    }
    let mut paths: Vec<_> = paths.iter().filter(|path| path.is_dir() || path.is_file()).cloned().collect();
    let new = nodes_at(search, &FileTree::Disk, "", &paths)?;
    if may_change_owners && project.exists() {
        if paths == search.project.default_paths() {
            paths.clear();
        }
        let further: Vec<_> = project.default_paths().into_iter().filter(|path| !paths.contains(path)).collect();
        paths.extend(further);
    }
    let include = search.include.iter().chain(search.project.include()).cloned().collect();
    let earlier = FileSearch { language: search.language, include, project };
    let tree = earlier.tree_at(repository, revision, &paths)?;
    Ok(by_subject(&new, &nodes_at(&earlier, &tree, &format!("git:{revision}:"), &paths)?))
}

/// Groups the schemas by subject. A schema with several subjects is listed under each.
fn owners(units: &[SchemaNode]) -> HashMap<&String, Vec<&SchemaNode>> {
    let mut owners = HashMap::<_, Vec<_>>::new();
    for unit in units {
        for subject in &unit.subjects {
            owners.entry(subject).or_default().push(unit);
        }
    }
    owners
}

/// Matches each new schema with the old one that had its subject, if that was another file or another text. It also
/// finds the subjects that no file has any more, and the numbered version files that were added or edited although a
/// higher number exists.
fn by_subject(new: &[SchemaNode], old: &[SchemaNode]) -> SubjectChanges {
    let new_by_subject = owners(new);
    let old_by_subject = owners(old);
    let mut series_by_subject = HashMap::new();
    let mut changes = SubjectChanges { lost: LostSubjects::find(new, old), ..SubjectChanges::default() };

    for unit in new {
        let mut order_refusal: Option<SchemaReport> = None;
        for subject in &unit.subjects {
            let Some(old_owners) = old_by_subject.get(subject) else { continue };
            let new_owners = &new_by_subject[subject];
            if unit.settings.version.is_none() {
                changes.add_match(unit, sole_predecessor(old_owners, new_owners));
                continue;
            }

            // The file is one version of a series, so its number decides which old file it follows.
            let [old_files, new_files] = &*series_by_subject
                .entry(subject)
                .or_insert_with(|| [NumberedFiles::new(old_owners), NumberedFiles::new(new_owners)]);
            if order_refusal.is_none() {
                order_refusal = old_files.check_order(unit);
            }
            changes.add_match(unit, old_files.find_predecessor(&unit.schema, new_files));
        }
        changes.out_of_order.extend(order_refusal);
    }
    changes
}

/// Returns the old schema that was the latest of a subject, given the schemas that had the subject and those that have
/// it now. Returns `None` unless there is exactly one on each side. Old numbered files that a later one follows do not
/// count.
fn sole_predecessor<'a>(old_owners: &[&'a SchemaNode], new_owners: &[&SchemaNode]) -> Option<&'a LinkedSchema> {
    let latest_owners: Vec<_> = old_owners.iter().copied().filter(|owner| owner.later_files.is_empty()).collect();
    if latest_owners.len() == 1 && new_owners.len() == 1 { Some(&latest_owners[0].schema) } else { None }
}
