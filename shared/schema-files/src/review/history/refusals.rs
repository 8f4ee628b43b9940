//! Lets `check` report what `push` would refuse in any registry, such as two files for one subject.

use super::versions::History;
use crate::files::text::LinkedSchema;
use crate::files::tree::FileTree;
use crate::project::graph::{GraphFault, ImportGraph, SchemaNode};
use crate::project::search::{FileSearch, Listing, SchemaKey};
use crate::review::report::finding::Finding;
use crate::review::report::schema_report::{SchemaReport, SchemaResult};
use registrar_client::{Failure, Reporter};
use std::collections::{BTreeSet, HashMap};
use std::path::PathBuf;

/// Returns reports of the files at `paths` that `push` would refuse whatever the registry has, such as two files with
/// one subject. Files without a `registrar.toml` may be registered in another way, so there an error that the earlier
/// versions have too is only a warning.
pub fn refusals(
    search: &FileSearch,
    paths: &[PathBuf],
    histories: &[History],
    reporter: &'static dyn Reporter,
) -> Result<Vec<SchemaReport>, Failure> {
    let units = nodes_at(search, &FileTree::Disk, "", paths)?;
    let changes = FileChanges::new(&units, histories);

    let mut reports = Vec::new();
    // Faults of files that nobody has edited share one line.
    let mut old_faults = Vec::new();
    for unit in &units {
        let is_edited = changes.is_edited(unit);
        let mut warn = |line: String| {
            if is_edited || reporter.is_verbose() {
                reporter.warn(&line);
            } else {
                old_faults.push(line);
            }
        };

        if let Some(fault) = unit.missing_imports() {
            let finding = Finding::of_fault(&fault, &unit.schema.own);
            if is_edited && search.project.exists() && unit.schema.validated().is_ok() {
                reports.push(SchemaReport::failed(&unit.schema.own.label, SchemaResult::Refused, finding));
                continue;
            }
            warn(format!("push would refuse a new version of {}: {}", unit.schema.own.label, finding.message));
        }

        let Some(fault) = &unit.fault else { continue };
        let finding = Finding::of_fault(fault, &unit.schema.own);
        let label = &unit.schema.own.label;
        if changes.is_new_fault(unit, fault) || search.project.exists() {
            reports.push(SchemaReport::failed(label, SchemaResult::Refused, finding));
        } else {
            warn(format!("push would refuse {label}: {}", finding.message));
        }
    }

    warn_in_one_line(&old_faults, reporter);
    Ok(reports)
}

/// How the files of a tree differ from their latest earlier versions.
struct FileChanges<'a> {
    histories: HashMap<SchemaKey, &'a History>,
    /// The subjects of the schemas that are new or renamed.
    new_subjects: BTreeSet<String>,
}

impl<'a> FileChanges<'a> {
    fn new(units: &[SchemaNode], histories: &'a [History]) -> Self {
        let histories = histories.iter().map(|history| (history.new.own.identity(), history)).collect();
        let mut changes = Self { histories, new_subjects: BTreeSet::new() };
        for unit in units {
            if changes.differs_from_latest(unit, has_same_name) {
                changes.new_subjects.extend(unit.subjects.iter().cloned());
            }
        }
        changes
    }

    fn is_edited(&self, unit: &SchemaNode) -> bool {
        self.differs_from_latest(unit, |old, new| old.own.text == new.own.text)
    }

    /// Returns whether the error `fault` may come from the change under review. A clash of subjects counts as new if
    /// one of the schema's subjects belongs to a new or renamed schema. Any other error does if the schema is new or
    /// the names of its imports have changed.
    fn is_new_fault(&self, unit: &SchemaNode, fault: &GraphFault) -> bool {
        if matches!(fault, GraphFault::SubjectTaken { .. }) {
            unit.subjects.iter().any(|subject| self.new_subjects.contains(subject))
        } else {
            self.differs_from_latest(unit, has_same_imports)
        }
    }

    /// Returns whether a schema differs from its latest earlier version, as `is_same` judges it. A new schema always
    /// differs, and one that the command does not check never does.
    fn differs_from_latest(&self, unit: &SchemaNode, is_same: fn(&LinkedSchema, &LinkedSchema) -> bool) -> bool {
        let Some(history) = self.histories.get(&unit.schema.own.identity()) else { return false };
        history.earlier.back().is_none_or(|latest| !is_same(latest, &history.new))
    }
}

/// Prints the first warning about unchanged files, and counts the others.
fn warn_in_one_line(warnings: &[String], reporter: &dyn Reporter) {
    match warnings {
        [] => {}
        [only] => reporter.warn(only),
        [first, rest @ ..] => {
            reporter.warn(&format!("{first} (and {} more in unchanged files; see --verbose)", rest.len()));
        }
    }
}

/// Returns the schemas at `paths` and their imports, with the subjects and errors that `push` would give them. Files
/// such as `v1.avsc` in a folder laid out for `apply` are left out, since they share their subject on purpose.
pub(crate) fn nodes_at(
    search: &FileSearch,
    tree: &FileTree<'_>,
    origin: &str,
    paths: &[PathBuf],
) -> Result<Vec<SchemaNode>, Failure> {
    let mut readers = Vec::new();
    let mut all = Vec::new();
    for path in paths {
        let Listing { reader, layout, mut schemas, .. } = search.list(tree, origin, path)?;
        schemas.retain(|own| layout.version(own.path()).is_none());
        all.extend(schemas.into_iter().map(|own| (readers.len(), own)));
        readers.push(reader);
    }
    let mut graph = ImportGraph::new(&mut readers, all, &search.project, search.project.context())?;
    graph.refuse_shared_subjects();
    graph.refuse_unreachable_imports();
    Ok(graph.units)
}

fn has_same_name(old: &LinkedSchema, new: &LinkedSchema) -> bool {
    let name = new.own.record_name();
    old.own.record_name() == name && (name.is_some() || old.own.path().file_name() == new.own.path().file_name())
}

fn has_same_imports(old: &LinkedSchema, new: &LinkedSchema) -> bool {
    let names = |one: &LinkedSchema| one.imports.iter().map(|text| text.name.clone()).collect::<BTreeSet<_>>();
    names(old) == names(new)
}
