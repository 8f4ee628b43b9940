//! What `push` would refuse in a tree whatever the registry has, such as two files for one subject.

use super::history::History;
use super::report::{SchemaReport, SchemaResult};
use crate::push::graph::{ImportGraph, SUBJECT_TAKEN, SchemaNode};
use crate::search::{FileSearch, Listing};
use crate::text::LinkedSchema;
use crate::tree::FileTree;
use registrar_client::{Error, Reporter};
use std::collections::{BTreeSet, HashMap};
use std::path::PathBuf;

/// Returns the reports of the files at `paths` that `push` would refuse. A tree without a `registrar.toml` may be
/// registered in another way, so there a fault that the earlier versions have too is only a warning.
pub fn refusals(
    search: &FileSearch,
    paths: &[PathBuf],
    histories: &[History],
    reporter: &'static dyn Reporter,
) -> Result<Vec<SchemaReport>, Error> {
    let mut units = nodes_at(search, &FileTree::Disk, "", paths)?;
    let histories: HashMap<_, _> = histories.iter().map(|history| (history.new.own.identity(), history)).collect();
    let differs_from_latest = |unit: &SchemaNode, is_same: fn(&LinkedSchema, &LinkedSchema) -> bool| {
        let Some(history) = histories.get(&unit.schema.own.identity()) else { return false };
        history.earlier.back().is_none_or(|latest| !is_same(latest, &history.new))
    };

    let newly_named = units.iter().filter(|unit| differs_from_latest(unit, has_same_name));
    let new_subjects: BTreeSet<_> = newly_named.flat_map(|unit| unit.subjects.clone()).collect();

    let mut reports = Vec::new();
    // Faults of files that nobody has edited share one line.
    let mut old_faults = Vec::new();
    for unit in &mut units {
        let is_edited = differs_from_latest(unit, |old, new| old.own.text == new.own.text);
        let mut warn = |line: String| {
            if is_edited || reporter.is_verbose() {
                reporter.warn(&line);
            } else {
                old_faults.push(line);
            }
        };

        if let Some(finding) = unit.missing_imports() {
            if is_edited && search.project.exists() && unit.schema.validated().is_ok() {
                reports.push(SchemaReport::failed(&unit.schema.own.label, SchemaResult::Refused, finding));
                continue;
            }
            warn(format!("push would refuse a new version of {}: {}", unit.schema.own.label, finding.message));
        }

        let Some(finding) = unit.fault.take() else { continue };
        let is_new_fault = if finding.kind == SUBJECT_TAKEN {
            unit.subjects.iter().any(|subject| new_subjects.contains(subject))
        } else {
            differs_from_latest(unit, has_same_imports)
        };
        let label = &unit.schema.own.label;
        if is_new_fault || search.project.exists() {
            reports.push(SchemaReport::failed(label, SchemaResult::Refused, finding));
        } else {
            warn(format!("push would refuse {label}: {}", finding.message));
        }
    }

    warn_in_one_line(&old_faults, reporter);
    Ok(reports)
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

/// The versions in the layout of `apply` are left out, since they share their subject on purpose.
pub(super) fn nodes_at(
    search: &FileSearch,
    tree: &FileTree<'_>,
    origin: &str,
    paths: &[PathBuf],
) -> Result<Vec<SchemaNode>, Error> {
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
