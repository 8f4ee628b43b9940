//! Adds the rules to `registrar.toml` by which `push` registers pulled files under the subjects that they came from.

use super::PulledFile;
use super::destination::Destination;
use crate::files::input::Syntax;
use crate::files::text::{LinkedSchema, SchemaText};
use crate::files::tree::relative;
use crate::project::config::PulledRule;
use crate::project::config::contract::ContractTables;
use crate::project::config::settings::Ownership;
use crate::project::config::toml_text;
use crate::project::config::{Names, PROJECT_FILE, Project, PulledRules};
use crate::project::subjects::record_of;
use crate::review::{GroupedWarnings, count_and_name};
use registrar_client::{Failure, Reporter};
use registrar_model::Subject;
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

/// The subjects that the user has selected, each with its metadata and rules.
type Selection = BTreeMap<String, ContractTables>;

impl PulledFile {
    /// Returns the rule that gives this file its subjects. It is a copy if none of them is in `selection`.
    fn rule(&self, selection: &Selection) -> PulledRule {
        let is_selected =
            self.subjects.is_empty() || self.subjects.iter().any(|subject| selection.contains_key(subject));
        let ownership = if is_selected { Ownership::Own } else { Ownership::PulledCopy };
        let selected = self.subjects.iter().filter_map(|subject| selection.get_key_value(subject));
        let contracts =
            selected.filter(|(_, own)| !own.is_empty()).map(|(subject, own)| (subject.clone(), own.clone())).collect();
        PulledRule {
            subjects: self.subjects.clone(),
            ownership,
            checks: self.checks.unwrap_or_default(),
            references: self.embedded_types.clone().unwrap_or_default(),
            contracts,
        }
    }

    /// Returns the new `pulled_references` of this file's entry, or `None` if those stay. Only a selected subject or a
    /// new text ends them, since an import may be an older version that had the same types without references.
    fn new_references(&self, selection: &Selection) -> Option<&[String]> {
        let may_end = !self.is_kept || self.subjects.iter().any(|subject| selection.contains_key(subject));
        self.embedded_types.as_deref().filter(|types| may_end || !types.is_empty())
    }
}

/// Returns the rules of a new `registrar.toml`. If all selected subjects are in one context, it is the project's.
fn first_rules(files: &[&PulledFile], selection: &Selection) -> PulledRules {
    let mut rules = PulledRules::default();
    let contexts: HashSet<_> = selection.keys().map(|subject| Subject::parse(subject).context().clone()).collect();
    if contexts.len() == 1 {
        rules.context = contexts.into_iter().find(|context| !context.is_default());
    }
    for file in files {
        rules.add_file(&file.file, file.rule(selection));
    }
    rules
}

impl Destination {
    /// Removes subjects from the `subjects` lists of the loaded `registrar.toml`, except where a list would become
    /// empty. That includes the lists of all environments, because a subject's new rule applies in each of them. The
    /// rest of the text stays as it is, and nothing is written to the disk.
    pub(super) fn remove_subjects(&mut self, removed: &HashSet<String>) -> Result<(), Failure> {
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

    /// Returns whether a pulled file needs no new rule in `registrar.toml`. That holds if a push would leave the file
    /// out, or would register it under the subjects that it came from.
    pub(super) fn keeps_subjects(&self, pulled: &PulledFile) -> bool {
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
        // An author's project may take a subject of the default context into its own.
        let is_meant = |name: &String, wanted: &String| {
            Subject::parse(&project.in_context(name)).to_string() == *wanted
                || (name == wanted && !self.has_pulled_rules)
        };
        let is_given = |wanted: &String| subjects.iter().any(|name| is_meant(name, wanted));
        !pulled.subjects.is_empty() && pulled.subjects.iter().all(is_given)
    }

    /// Plans the rules that make `push` register the pulled files under the subjects that they came from. Returns the
    /// path and new text of `registrar.toml`, which `self` uses from now on, or `None` if that file is not to be
    /// written. `selection` has the subjects that the user has selected.
    pub(super) fn plan_rules(
        &mut self,
        files: &[&PulledFile],
        selection: &Selection,
        may_create: bool,
    ) -> Result<Option<(PathBuf, String)>, Failure> {
        let project = &self.search.project;
        let path = project.folder().unwrap_or(&self.folder).join(PROJECT_FILE);
        let text = if project.exists() {
            if path.is_symlink() || !self.may_extend(files, may_create) {
                return Ok(None);
            }
            self.extended_text(files, selection)
        } else {
            if !may_create || path.symlink_metadata().is_ok() || !self.needs_project_file(files, selection) {
                return Ok(None);
            }
            first_rules(files, selection).to_text()
        };

        // TOML cannot append a table to a list that is written as `subjects = [...]`.
        if text == project.text() || text.parse::<toml::Table>().is_err() {
            return Ok(None);
        }
        self.has_pulled_rules |= !project.exists();
        self.search.project = Project::of_text(&path, text.clone(), project.environment())?;
        Ok(Some((path, text)))
    }

    fn needs_project_file(&self, files: &[&PulledFile], selection: &Selection) -> bool {
        // The default subject of a JSON Schema depends on the folder that is pushed.
        let is_json = |file: &PulledFile| Syntax::of(Path::new(&file.file)) == Some(Syntax::Json);
        files.iter().any(|file| is_json(file) || !self.keeps_subjects(file) || file.rule(selection).has_settings())
    }

    /// Returns whether the existing `registrar.toml` may get rules, because the pull goes to its own folder, or
    /// refreshes an earlier pull. Files that are pulled elsewhere are copies, such as those of another team.
    fn may_extend(&self, files: &[&PulledFile], may_create: bool) -> bool {
        let project = &self.search.project;
        let top = project.folder().unwrap_or(&self.folder);
        let is_known =
            |file: &&PulledFile| file.is_of_project || project.lists_subjects_of(&self.folder.join(&file.file), top);
        (may_create && top == self.folder) || files.iter().any(is_known)
    }

    /// Returns whether a project's file has referenced types inside, but no rule that could record them.
    fn needs_rule_for_references(&self, file: &PulledFile) -> bool {
        file.is_of_project
            && file.embedded_types.as_ref().is_some_and(|types| !types.is_empty())
            && self.search.project.rule(&self.folder.join(&file.file), &self.folder).is_none()
    }

    /// Returns the text of the existing `registrar.toml` with the rules that the pulled files need. A file that an
    /// author has edited only gets further rules at its end, and those only name subjects with their metadata and rules.
    fn extended_text(&self, files: &[&PulledFile], selection: &Selection) -> String {
        let project = &self.search.project;
        let top = project.folder().unwrap_or(&self.folder);
        let below = relative(&self.folder, top);
        let mut added = PulledRules::default();

        if let Some(mut rules) = PulledRules::parse(project.text()) {
            for file in files.iter().filter(|file| !file.is_of_project && self.is_pushed(&file.file)) {
                let rule = file.rule(selection);
                if rule.has_settings() || !self.keeps_subjects(file) {
                    added.add_file(&file.file, rule);
                }
            }
            for file in files.iter().filter(|file| self.needs_rule_for_references(file)) {
                added.add_file(&file.file, PulledRule { ownership: Ownership::Own, ..file.rule(selection) });
            }
            rules.merge(added, &below);

            for file in files {
                let path = relative(&self.folder.join(&file.file), top);
                if let Some(checks) = file.checks {
                    rules.set_checks(&path, checks);
                }
                if let Some(references) = file.new_references(selection) {
                    rules.set_references(&path, references);
                }
            }
            rules.set_contracts(selection);
            return rules.to_text();
        }

        // Only the first rule of a file counts.
        for file in files.iter().filter(|file| project.rule(&self.folder.join(&file.file), &self.folder).is_none()) {
            let (subjects, contracts): (Vec<_>, Vec<_>) = file.rule(selection).contracts.into_iter().unzip();
            let contracts: Selection = self.names_in_rule(&subjects).into_iter().zip(contracts).collect();
            let is_new_with_contract = !contracts.is_empty() && !file.is_of_project && self.is_pushed(&file.file);
            if is_new_with_contract || !self.keeps_subjects(file) {
                let subjects = self.names_in_rule(&file.subjects);
                let references = file.embedded_types.clone().unwrap_or_default();
                added.add_file(&file.file, PulledRule { subjects, references, contracts, ..PulledRule::default() });
            }
        }
        let mut rules = PulledRules::default();
        rules.merge(added, &below);
        format!("{}{}", project.text(), rules.subject_tables())
    }

    /// Warns of the pulled files that `push` would register under other subjects than they came from.
    pub(super) fn warn_of_lost_subjects(&self, files: &[&PulledFile], reporter: &dyn Reporter) {
        let astray = files.iter().filter(|file| !self.keeps_subjects(file));
        let (built_in, astray): (Vec<&PulledFile>, Vec<_>) = astray.partition(|file| file.subjects.is_empty());

        let warnings = GroupedWarnings::default();
        for file in astray {
            let alone = format!(
                "`push` would give {} another subject; to push it, pull with a pattern such as '*', or give it a rule with `subjects = {}` in {PROJECT_FILE}",
                file.file,
                toml_text::list(self.names_in_rule(&file.subjects))
            );
            let of_many = format!(
                "would each get another subject from `push`; to push them, pull with a pattern such as '*', or give each a rule with `subjects` in {PROJECT_FILE}"
            );
            warnings.add(&file.file, alone, "files", of_many);
        }
        warnings.print(reporter);

        if self.search.project.exists() && !built_in.is_empty() {
            let names: Vec<_> = built_in.iter().map(|file| &file.file).collect();
            reporter.warn(&format!(
                "`push` would create subjects for the built-in {}; add these to `exclude` in {PROJECT_FILE}",
                name_some(&names)
            ));
        }
    }

    /// Warns where the project's rules disagree with the selection on who owns a subject: of new imports that `push`
    /// would treat as the project's own, and of selected subjects whose files are copies.
    pub(super) fn warn_of_other_owners(&self, files: &[&PulledFile], selection: &Selection, reporter: &dyn Reporter) {
        let project = &self.search.project;
        let mut taken_over = Vec::new();
        let mut still_copies = Vec::new();
        for file in files.iter().filter(|file| self.is_pushed(&file.file)) {
            let path = self.folder.join(&file.file);
            let (selected, others): (Vec<_>, Vec<_>) =
                file.subjects.iter().partition(|name| selection.contains_key(*name));
            if project.include().iter().any(|folder| path.starts_with(folder)) {
                continue;
            }
            if !project.settings(&path, &self.folder).is_own() {
                still_copies.extend(selected);
            } else if !file.is_of_project {
                taken_over.extend(others);
            }
        }

        if !taken_over.is_empty() {
            reporter.warn(&format!(
                "`push` would treat {} as this project's own; if another team owns such an import, give its file a rule with `copy = true` in {PROJECT_FILE}",
                count_and_name(&taken_over, "subjects", reporter)
            ));
        }
        if !still_copies.is_empty() {
            reporter.note(&format!(
                "{PROJECT_FILE} has `copy = true` for {}; remove that line if this project is the owner",
                count_and_name(&still_copies, "subjects", reporter)
            ));
        }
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
}
