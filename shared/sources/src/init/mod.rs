//! A first `registrar.toml`, from the files of a folder.

mod left_out;

use crate::build_files::BuildFolders;
use crate::layout::number_of;
use crate::project::{PROJECT_FILE, Project};
use crate::push::graph::Unit;
use crate::push::read_tree;
use crate::search::{Key, Search};
use crate::subjects::path_below;
use crate::tree::{FileTree, real_path, relative};
use glob::Pattern;
use left_out::LeftOut;
use registrar_client::{Error, Reporter, Silent};
use registrar_model::SchemaType;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

const WITH_ROOTS: &str =
    "# `registrar push` and `registrar check` read these folders. Paths of subjects begin at them.\n";

/// The label and the subjects of each schema.
type Subjects = BTreeMap<Key, (String, Vec<String>)>;

const HINTS: &str = r#"# context = "shop"
# level = "BACKWARD"

# The first rule that matches a file gives its subjects. Without one, a file has its import path, its full record name or its path.
# [[subjects]]
# files = "order.avsc"
# topic = "orders"

# [environments.production]
# level = "FULL_TRANSITIVE"
"#;

/// Returns the text of a configuration for `folder`, and the count of the schemas that it covers. The files may have been pushed
/// already, so it keeps the subjects that `registrar push FOLDER` gives them, and `reporter` takes a line for each that must change.
pub fn first_project_file(folder: &Path, reporter: &'static dyn Reporter) -> Result<(String, usize), Error> {
    let top = real_path(folder)?;
    let files = FileTree::Disk.files_below(&top)?;
    let mut draft =
        Draft { folder, build: BuildFolders::below(&top, reporter)?, top, files, left_out: LeftOut::new(), reporter };
    draft.leave_out(left_out::unreadable(&draft.search()?, &draft.top)?);
    for find in [left_out::repeated, left_out::unlinked] {
        let found = find(draft.search()?.list(&FileTree::Disk, "", folder)?);
        draft.leave_out(found);
    }
    let mut omissions = reporter;
    // Roots and subjects depend on the files that stay.
    loop {
        let units =
            read_tree(&draft.search()?, &[folder.to_owned()], std::mem::replace(&mut omissions, &Silent))?.units;
        let (inside, outside): (Vec<_>, Vec<_>) =
            units.iter().partition(|unit| unit.schema.own.path().starts_with(&draft.top));
        let text = draft.text(&inside, &outside);
        let search = draft.search_by(&text)?;
        let mut graph = read_tree(&search, &search.project.default_paths(), &Silent)?;
        let mut refused = left_out::refused(&mut graph);
        refused.retain(|file, _| file.starts_with(&draft.top) && !draft.left_out.contains_key(file));
        let stays = |file: &Path| !refused.contains_key(file) && !search.project.excludes(file, &draft.top);
        if refused.is_empty() || !inside.iter().any(|unit| stays(unit.schema.own.path())) {
            draft.warn_of(&refused, "cannot be pushed yet");
            draft.note_layout(&inside);
            note_changes(&draft.subjects_before(&units)?, &subjects_of(&graph.units), reporter);
            return Ok((text, inside.len()));
        }
        draft.leave_out(refused);
    }
}

/// A configuration in the making.
struct Draft<'a> {
    folder: &'a Path,
    /// The real path of that folder.
    top: PathBuf,
    files: Vec<PathBuf>,
    build: BuildFolders,
    left_out: LeftOut,
    reporter: &'static dyn Reporter,
}

impl Draft<'_> {
    fn leave_out(&mut self, found: LeftOut) {
        self.warn_of(&found, "is left out");
        self.left_out.extend(found);
    }

    fn warn_of(&self, found: &LeftOut, what: &str) {
        for (file, why) in found {
            self.reporter.warn(&format!("{} {what}: {why}", path_below(file, &self.top)));
        }
    }

    fn search_by(&self, text: &str) -> Result<Search, Error> {
        Ok(Search {
            project: Project::of_text(&self.folder.join(PROJECT_FILE), text.to_owned(), None)?,
            ..Search::default()
        })
    }

    fn search(&self) -> Result<Search, Error> {
        let declared = self.build.roots.iter().map(|root| relative(root, &self.top));
        self.search_by(&(line("include", declared.collect(), "") + &self.exclusions()))
    }

    /// Returns a glob for this path alone, although a root may have one of the same name.
    fn glob(&self, path: &Path) -> String {
        let below = path_below(path, &self.top);
        let mut others = self.files.iter().flat_map(|file| file.ancestors().take_while(|above| *above != self.top));
        let start = if others.any(|other| other.ends_with(&below) && other != path) { "//" } else { "/" };
        format!("{start}{}", Pattern::escape(&below))
    }

    fn exclusions(&self) -> String {
        let glob = |path: &PathBuf| self.glob(path);
        let of_build = self.build.excluded.iter().map(glob);
        if self.left_out.is_empty() {
            return line("exclude", of_build.collect(), "drafts");
        }
        let explained = self
            .left_out
            .iter()
            .map(|(path, why)| format!("  {}, # {}", json!(glob(path)), registrar_text::printable_line(why)));
        let lines: Vec<_> = of_build.map(|one| format!("  {},", json!(one))).chain(explained).collect();
        format!("exclude = [\n{}\n]\n", lines.join("\n"))
    }

    fn text(&self, inside: &[&Unit], outside: &[&Unit]) -> String {
        let has_roots = !self.build.roots.is_empty() || self.nested_subject(inside).is_none();
        head(inside, outside, &self.top, has_roots)
            + &self.exclusions()
            + HINTS
            + &rules_for_shared_subjects(inside, &self.top)
    }

    /// Such a file has another subject if a folder between was pushed, and a root would take that from it.
    fn nested_subject<'u>(&self, units: &[&'u Unit]) -> Option<&'u String> {
        let is_nested = |unit: &&&Unit| {
            let own = &unit.schema.own;
            own.path().parent() != Some(&self.top) && unit.subjects[0] == path_below(own.path(), &self.top)
        };
        units.iter().find(is_nested).map(|unit| &unit.subjects[0])
    }

    fn note_layout(&self, units: &[&Unit]) {
        if let Some(subject) = self.nested_subject(units) {
            self.reporter.note(&format!(
                "paths in subjects begin at this folder, as in {subject}; set `roots` if you have pushed from another"
            ));
        }
        if let Some(unit) = units.iter().find(|unit| number_of(unit.schema.own.path()).is_some()) {
            let label = &unit.schema.own.label;
            self.reporter.warn(&format!(
                "with a {PROJECT_FILE}, `check` takes {label} for a version only beside a subject.json"
            ));
        }
    }

    fn subjects_before(&self, units: &[Unit]) -> Result<Subjects, Error> {
        let outer = Project::find(None, self.folder, None)?;
        let search = match outer.file().filter(|file| file.parent() != Some(&self.top)) {
            Some(file) => {
                self.reporter.warn(&format!("{} will no longer apply to {}", file.display(), self.folder.display()));
                Search { project: outer, ..Search::default() }
            }
            None if self.build.roots.is_empty() => return Ok(subjects_of(units)),
            None => self.search_by(&self.exclusions())?,
        };
        match read_tree(&search, &[self.folder.to_owned()], &Silent) {
            Ok(graph) => Ok(subjects_of(&graph.units)),
            Err(why) => {
                self.reporter.note(&format!("the subjects of an earlier push are unknown: {why}"));
                Ok(Subjects::new())
            }
        }
    }
}

fn subjects_of(units: &[Unit]) -> Subjects {
    units
        .iter()
        .map(|unit| (unit.schema.own.identity(), (unit.schema.own.label.clone(), unit.subjects.clone())))
        .collect()
}

fn note_changes(before: &Subjects, after: &Subjects, reporter: &'static dyn Reporter) {
    for (key, (label, old)) in before {
        if let Some((_, new)) = after.get(key).filter(|(_, new)| new != old) {
            reporter.warn(&format!("the subject of {label} changes from {} to {}", old.join(", "), new.join(", ")));
        }
    }
}

/// Returns a key with its list, or a comment with an example if that is empty.
fn line(key: &str, values: BTreeSet<String>, example: &str) -> String {
    if values.is_empty() {
        format!("# {key} = [\"{example}\"]\n")
    } else {
        format!("{key} = {}\n", json!(Vec::from_iter(values)))
    }
}

/// Returns the lines with `roots` and `include`. With them, a file has the same subject however much of the project is pushed.
fn head(inside: &[&Unit], outside: &[&Unit], top: &Path, has_roots: bool) -> String {
    let (mut roots, above): (BTreeSet<_>, BTreeSet<_>) =
        roots_of(inside, top).into_iter().partition(|root| root.starts_with(top));
    // Where import paths begin above the project, a root would shorten them.
    if !above.is_empty() {
        roots.clear();
    }
    let names = |roots: BTreeSet<PathBuf>| roots.iter().map(|root| relative(root, top)).collect();
    let roots = if has_roots {
        line("roots", names(roots), ".")
    } else {
        format!("# {}", line("roots", names(likely_roots(inside, top)), "."))
    };
    let include = outside.iter().map(|unit| &unit.root).chain(&above).map(|root| relative(root, top)).collect();
    format!("{WITH_ROOTS}{roots}\n{}", line("include", include, "third_party"))
}

/// Returns the folders at which the paths of the files begin. A record's subject has no path, so records get the folder that has them all.
fn roots_of(units: &[&Unit], top: &Path) -> BTreeSet<PathBuf> {
    let (records, others): (Vec<&Unit>, Vec<&Unit>) =
        units.iter().partition(|unit| unit.root == top && unit.schema.own.record_name().is_some());
    let mut roots: BTreeSet<_> = others.iter().map(|unit| unit.root.clone()).collect();
    roots.extend(
        folder_of_all(&records).filter(|folder| !roots.iter().any(|root| root != top && folder.starts_with(root))),
    );
    roots
}

/// Returns the roots to suggest: the folder of each language.
fn likely_roots(units: &[&Unit], top: &Path) -> BTreeSet<PathBuf> {
    let of =
        |language| units.iter().copied().filter(|unit| unit.schema.own.schema_type == language).collect::<Vec<_>>();
    let mut roots = roots_of(&of(SchemaType::Protobuf), top);
    roots.extend([SchemaType::Avro, SchemaType::Json].into_iter().filter_map(|language| folder_of_all(&of(language))));
    roots
}

fn folder_of_all(units: &[&Unit]) -> Option<PathBuf> {
    let has_all = |folder: &&Path| units.iter().all(|unit| unit.schema.own.path().starts_with(folder));
    units.first()?.schema.own.path().ancestors().skip(1).find(has_all).map(Path::to_owned)
}

fn rules_for_shared_subjects(units: &[&Unit], top: &Path) -> String {
    let mut owners = BTreeMap::<_, Vec<_>>::new();
    for unit in units {
        owners.entry(&unit.subjects[0]).or_default().push(&unit.schema.own);
    }
    let mut rules = BTreeMap::new();
    for (subject, all) in owners.into_iter().filter(|(_, all)| all.len() > 1) {
        for own in all {
            let file = path_below(own.path(), top);
            let name = if own.member.is_some() { format!("{file}-{{record}}") } else { file.clone() };
            let (files, name, subject) = (json!(format!("/{}", Pattern::escape(&file))), json!(name), json!(subject));
            rules.insert(file, format!("\n# Several files would have the subject {subject}.\n[[subjects]]\nfiles = {files}\nsubject = {name}\n"));
        }
    }
    rules.into_values().collect()
}
