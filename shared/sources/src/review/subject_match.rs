//! Which version `push` would have a schema follow: the one that had its subject in a revision, by that revision's `registrar.toml`.

use super::refusals::units_at;
use crate::git::Repository;
use crate::push::graph::SchemaNode;
use crate::search::FileSearch;
use crate::settings::Settings;
use crate::text::LinkedSchema;
use crate::tree::FileTree;
use registrar_client::Error;
use std::collections::HashMap;
use std::path::PathBuf;

/// How the schemas at the paths differ from those of the revision.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Change {
    /// No edit can give a subject to another file, or comes of an import from outside the paths.
    Local,
    Texts,
    NewFiles,
}

/// A schema that `push` would register, with the one that had its subject, in another file or with another text.
pub(super) struct SubjectMatch {
    pub(super) new: LinkedSchema,
    pub(super) old: LinkedSchema,
    /// The settings of the new one.
    pub(super) settings: Settings,
}

/// Returns the successions of the schemas at `paths` and of all that they import.
pub(super) fn successions(
    search: &FileSearch,
    repository: &Repository,
    revision: &str,
    paths: &[PathBuf],
    change: Change,
) -> Result<Vec<SubjectMatch>, Error> {
    let project = search.project.as_in(&search.tree_at(repository, revision, paths)?)?;
    // A root may be a link that leads elsewhere now.
    let is_same_project = project.has_text_of(&search.project) && project.roots() == search.project.roots();
    let may_change_owners = change == Change::NewFiles || !is_same_project;
    if change == Change::Local && !may_change_owners {
        return Ok(Vec::new());
    }
    let mut paths: Vec<_> = paths.iter().filter(|path| path.is_dir() || path.is_file()).cloned().collect();
    let new = units_at(search, &FileTree::Disk, "", &paths)?;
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
    Ok(by_subject(&new, &units_at(&earlier, &tree, &format!("git:{revision}:"), &paths)?))
}

/// Returns the schemas that have each subject.
fn owners(units: &[SchemaNode]) -> HashMap<&String, Vec<&LinkedSchema>> {
    let mut owners = HashMap::<_, Vec<_>>::new();
    for unit in units {
        for subject in &unit.subjects {
            owners.entry(subject).or_default().push(&unit.schema);
        }
    }
    owners
}

fn by_subject(new: &[SchemaNode], old: &[SchemaNode]) -> Vec<SubjectMatch> {
    let now = owners(new);
    let before = owners(old);
    let mut all = Vec::new();
    for SchemaNode { schema, subjects, settings, .. } in new.iter().filter(|unit| unit.settings.version.is_none()) {
        // `push` refuses a subject that several files have.
        for subject in subjects.iter().filter(|subject| now[subject].len() == 1) {
            if let Some(&[old]) = before.get(subject).map(Vec::as_slice)
                && (old.own.identity() != schema.own.identity() || old.own.text != schema.own.text)
            {
                all.push(SubjectMatch { new: schema.clone(), old: old.clone(), settings: settings.clone() });
            }
        }
    }
    all
}
