//! `Project`: a loaded `registrar.toml`, which says which files count, and gives each its subjects and settings.

pub(crate) mod accept;
pub(crate) mod accept_writing;
pub(crate) mod contract;
mod corrections;
mod globs;
mod matching;
mod pulled_rules;
mod rule;
mod rule_layers;
mod rule_table;
mod section;
pub(crate) mod settings;
pub(crate) mod toml_text;
mod topics;

pub(crate) use corrections::shared_subject_remedy;
pub(crate) use globs::ExactPatterns;
pub use globs::Glob;
pub(crate) use pulled_rules::{PulledChecks, PulledRule, PulledRules};
pub(crate) use rule::{NamingError, is_name_of, naming_keys};
pub(crate) use rule_table::RuleTable;
pub(crate) use section::LevelName;
pub(crate) use topics::is_topic;

use crate::files::tree::{FileTree, real_path, relative, unreadable, with_slashes, without_dots};
use crate::project::versions::FileVersion;
use accept::AcceptList;
use globs::{GlobIndex, RelativePath};
use registrar_client::{ErrorKind, Failure};
use registrar_explain::SettingPlace;
use registrar_model::{ContextName, SchemaType, Subject};
use registrar_settings::declared;
use rule::RuleTarget;
use rule_layers::ProjectRules;
use section::{Context, Section, merged};
use settings::Settings;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock};
use toml::Spanned;

/// The name of a project's configuration file.
pub const PROJECT_FILE: &str = "registrar.toml";

/// A loaded `registrar.toml`, with the chosen environment applied. It is empty if there is no such file.
#[derive(Default)]
pub struct Project {
    /// The folder of `registrar.toml`. The paths in that file are relative to it.
    folder: Option<PathBuf>,
    /// Whether the user has named the configuration file, so that it applies to all paths of the command.
    is_named: bool,
    section: Section,
    /// The absolute path of `registrar.toml`.
    file: Option<PathBuf>,
    text: String,
    environment: Option<String>,
    accept_list: OnceLock<Arc<AcceptList>>,
    rule_cache: OnceLock<Arc<ProjectRules>>,
    /// The patterns that the user has given with `--exclude` on the command line.
    excluded: Vec<Glob>,
    /// An index of the `exclude` patterns of `registrar.toml`, followed by those of the command line.
    exclusion_index: OnceLock<GlobIndex>,
    rule_index: OnceLock<GlobIndex>,
    /// A cache of the positions of the rules whose pattern matches a file, by the file and its root. A command asks
    /// many times about each file.
    matched_rules: Mutex<HashMap<[OsString; 2], BTreeSet<usize>>>,
    declares_languages: OnceLock<bool>,
    root_index: OnceLock<HashSet<PathBuf>>,
    /// The byte offsets of the line ends in the text of `registrar.toml`.
    line_ends: OnceLock<Vec<usize>>,
}

/// The values for the placeholders, such as `{path}` and `{record}`, in a rule's template for subject names.
pub(crate) struct Names<'a> {
    /// The value of `{path}`, which is usually the file's path below its root folder. For a numbered version file, it
    /// lacks the number and the extension.
    pub(crate) path: &'a str,
    pub(crate) record: &'a dyn Fn() -> Option<String>,
}

/// Returns whether a file has only settings of `serve --config`, since people name that file `registrar.toml` too. A
/// file that cannot be read counts as a project's configuration, so that its error is reported.
pub(crate) fn is_of_server(file: &Path) -> bool {
    let text = registrar_text::read(file, registrar_text::MAX_BYTES);
    let is_setting = |key: &String| declared::all().any(|one| one.about().is_for_serve() && one.about().key() == *key);
    let table = text.ok().and_then(|text| text.parse::<toml::Table>().ok());
    table.is_some_and(|table| !table.is_empty() && table.keys().all(is_setting))
}

fn file_in(folder: &Path) -> Option<PathBuf> {
    Some(folder.join(PROJECT_FILE)).filter(|file| file.is_file() && !is_of_server(file))
}

/// Returns the nearest `registrar.toml` at or above an absolute path, without leaving its Git repository. A file that
/// has only settings of the server is skipped.
fn at_or_above(path: &Path) -> Option<PathBuf> {
    let mut is_inside = true;
    path.ancestors()
        .take_while(|folder| std::mem::replace(&mut is_inside, !folder.join(".git").exists()))
        .find_map(file_in)
}

impl Project {
    /// Reads `file`, or else the nearest `registrar.toml` at or above `near` within its repository, or in the working
    /// directory.
    pub fn find(file: Option<&Path>, near: &Path, environment: Option<&str>) -> Result<Self, Failure> {
        let nearest = at_or_above(&real_path(near)?).or_else(|| file_in(Path::new("")));
        match (file.or(nearest.as_deref()), environment) {
            (Some(found), _) => Ok(Self { is_named: file.is_some(), ..Self::read(found, environment)? }),
            (None, Some(name)) => {
                Err(ErrorKind::Usage.because(format!("there is no {PROJECT_FILE} with the environment {name}")))
            }
            (None, None) => Ok(Self::default()),
        }
    }

    fn read(file: &Path, environment: Option<&str>) -> Result<Self, Failure> {
        let text = registrar_text::read(file, registrar_text::MAX_BYTES);
        Self::of_text(file, text.map_err(|error| unreadable(file, error))?, environment)
    }

    /// Parses `text` as if it were the content of the `registrar.toml` at `file`, and applies `environment`. The file
    /// need not exist, but the folders in its `roots` and `include` must.
    pub(crate) fn of_text(file: &Path, text: String, environment: Option<&str>) -> Result<Self, Failure> {
        let refused = |why: String| ErrorKind::Usage.because(format!("{}: {why}", file.display()));
        let mut section = Section::parse(&text).map_err(refused)?;
        if let Some(name) = environment {
            let known = section.environments.keys().cloned().collect::<Vec<_>>().join(", ");
            let over = section.environments.remove(name);
            section = section.overlaid(
                over.ok_or_else(|| refused(format!("it has no environment {name}; its environments are [{known}]")))?,
                name,
            );
        }
        let folder = real_path(&Path::new(".").join(file.parent().unwrap_or(file)))?;
        for path in section.roots.iter_mut().chain(&mut section.include) {
            *path = real_path(&folder.join(&*path))?;
            if !path.is_dir() {
                return Err(refused(format!(
                    "{} is not a folder; create it, or remove it from roots and include",
                    path.display()
                )));
            }
        }
        let file = file.file_name().map(|name| folder.join(name));
        let environment = environment.map(str::to_owned);
        Ok(Self { folder: Some(folder), section, file, text, environment, ..Self::default() })
    }

    /// Reads this project's `registrar.toml` as it was in a Git revision. The folders that it names and the chosen
    /// environment need not exist there.
    pub(crate) fn as_in(&self, revision: &FileTree<'_>) -> Result<Self, Failure> {
        let excluded = self.excluded.clone();
        let Some(file) = self.file.as_ref().filter(|file| revision.has(file)) else {
            return Ok(Self { excluded, ..Self::default() });
        };
        let text = if revision.is_from_git(file) {
            revision.read(file).map_err(|error| unreadable(file, error))?.into_text()
        } else {
            self.text.clone()
        };
        let mut section = Section::parse(&text).map_err(|why| format!("{}: {why}", file.display()))?;
        if let Some(name) = &self.environment
            && let Some(over) = section.environments.remove(name)
        {
            section = section.overlaid(over, name);
        }
        let folder = file.parent().unwrap_or(file);
        for path in section.roots.iter_mut().chain(&mut section.include) {
            *path = revision.real_path(&folder.join(&*path))?;
        }
        Ok(Self { folder: self.folder.clone(), section, text, excluded, ..Self::default() })
    }

    pub(crate) fn has_text_of(&self, other: &Self) -> bool {
        self.text == other.text
    }

    pub(crate) fn file(&self) -> Option<&Path> {
        self.file.as_deref()
    }

    pub(crate) fn text(&self) -> &str {
        &self.text
    }

    pub(crate) fn folder(&self) -> Option<&Path> {
        self.folder.as_deref()
    }

    /// Fails if files at `path` belong to another `registrar.toml` than this one, since its subjects and levels would
    /// be ignored. Nothing is checked if the user has named the configuration file.
    pub fn check_covers(&self, path: &Path) -> Result<(), Failure> {
        if self.is_named || !path.exists() {
            return Ok(());
        }
        let root = real_path(path)?;
        let mut below = if root.is_dir() { FileTree::Disk.files_below(&root)? } else { Vec::new() };
        below.retain(|file| file.ends_with(PROJECT_FILE) && !self.excludes(file, &root) && !is_of_server(file));
        match at_or_above(&root).into_iter().chain(below).find(|file| file.parent() != self.folder.as_deref()) {
            None => Ok(()),
            Some(file) => Err(ErrorKind::Usage.because(format!(
                "{} would not be used; run the command for its folder alone, leave that out with --exclude, or name one with --config",
                file.display()
            ))),
        }
    }

    /// Adds the patterns that the user has given with `--exclude` to the project's exclusions.
    pub fn exclude(&mut self, globs: &[Glob]) {
        self.excluded.extend_from_slice(globs);
        self.exclusion_index = OnceLock::new();
    }

    /// Returns the paths that a command reads if it is given none: the project's `roots`, or else its folder, or else
    /// the working directory.
    pub fn default_paths(&self) -> Vec<PathBuf> {
        let here = std::env::current_dir().unwrap_or_default();
        let near =
            |path: &PathBuf| path.strip_prefix(&here).map_or_else(|_| path.clone(), |rest| Path::new(".").join(rest));
        match (&self.section.roots[..], &self.folder) {
            ([], None) => vec![".".into()],
            ([], Some(folder)) => vec![near(folder)],
            (roots, _) => roots.iter().map(near).collect(),
        }
    }

    /// Returns whether there is a `registrar.toml`.
    pub fn exists(&self) -> bool {
        self.folder.is_some()
    }

    pub(crate) fn roots(&self) -> &[PathBuf] {
        &self.section.roots
    }

    /// Returns the folder of `registrar.toml`, if that stands in for `roots`, and holds `file`.
    pub(crate) fn implied_root(&self, file: &Path) -> Option<&Path> {
        self.folder().filter(|folder| self.roots().is_empty() && file.starts_with(folder))
    }

    /// Returns whether a folder of `include` holds `file`, and no root at or below that folder does.
    fn includes_as_copy(&self, file: &Path) -> bool {
        let is_own =
            |folder: &PathBuf| self.roots().iter().any(|root| root.starts_with(folder) && file.starts_with(root));
        self.include().iter().any(|folder| file.starts_with(folder) && !is_own(folder))
    }

    pub(crate) fn include(&self) -> &[PathBuf] {
        &self.section.include
    }

    /// Qualifies `subject` with the project's context, if there is one. A subject that names a context is unchanged.
    pub(crate) fn in_context(&self, subject: &str) -> String {
        match &self.section.context {
            Some(context) if !subject.starts_with(":.") => Subject::new(context.0.clone(), subject).to_string(),
            _ => subject.to_owned(),
        }
    }

    pub(crate) fn unwraps_type_lists(&self) -> bool {
        self.section.unwrap_type_lists == Some(true)
    }

    /// Returns the name of the environment of `registrar.toml` that the user has chosen with `--env`, if any.
    pub fn environment(&self) -> Option<&str> {
        self.environment.as_deref()
    }

    /// Returns whether the top level of `registrar.toml` or any of its environments sets a `context`. If none does, the
    /// registry's URL can choose the context of an environment.
    pub fn names_contexts(&self) -> bool {
        self.section.environments.values().chain([&self.section]).any(|section| section.context.is_some())
    }

    /// Keeps the project's changes within a `context` that the registry's URL names. It becomes the context of the
    /// project's subjects, unless `registrar.toml` names one.
    pub fn choose_context(&mut self, context: ContextName) {
        self.section.chosen_context = Some(context.clone());
        self.section.context.get_or_insert(Context(context));
    }

    /// Returns the registry context of the project's subjects, which is the default context unless one is set.
    pub fn context(&self) -> ContextName {
        self.section.context.as_ref().map_or_else(ContextName::default_context, |context| context.0.clone())
    }

    /// Returns the relative paths of `file` and of its parent folders against which patterns are matched.
    ///
    /// A pattern may begin at the folder of `registrar.toml`, at one of its `roots`, or at the folder that the command
    /// reads. Without a `registrar.toml`, the working directory takes the place of its folder.
    fn relative_paths(&self, file: &Path, root: &Path) -> Vec<RelativePath> {
        let top = self.folder.clone().or_else(|| std::env::current_dir().ok());
        let roots = self.root_index.get_or_init(|| self.roots().iter().cloned().collect());
        let roots_above = file.ancestors().filter(|folder| roots.contains(*folder));
        let bases = top.iter().map(PathBuf::as_path).chain([root]).chain(roots_above);
        let mut paths = Vec::new();
        for (index, base) in bases.enumerate() {
            let Ok(below) = file.strip_prefix(base) else { continue };
            for path in below.ancestors().filter(|path| !path.as_os_str().is_empty()) {
                paths.push(RelativePath { text: with_slashes(&without_dots(path)), is_from_top: index == 0 });
            }
        }
        paths
    }

    fn exclusion_position(&self, file: &Path, root: &Path) -> Option<usize> {
        let index =
            self.exclusion_index.get_or_init(|| GlobIndex::new(self.section.exclude.iter().chain(&self.excluded)));
        index.find_matches(|| self.relative_paths(file, root)).first().copied()
    }

    pub(crate) fn excludes(&self, file: &Path, root: &Path) -> bool {
        self.exclusion_position(file, root).is_some()
    }

    /// Returns the entry of `exclude` that covers a file. The command line's exclusions do not count.
    pub(crate) fn configured_exclusion(&self, file: &Path, root: &Path) -> Option<&Glob> {
        self.section.exclude.get(self.exclusion_position(file, root)?)
    }

    pub(crate) fn has_rules_or_exclusions(&self) -> bool {
        !self.section.subjects.is_empty() || !self.section.exclude.is_empty()
    }

    /// Returns the version number in a file's path, if the rule for that file has `versions = true`.
    pub(crate) fn version_of(&self, file: &Path, root: &Path) -> Option<FileVersion> {
        if self.rule(file, root)?.versions { FileVersion::parse(file) } else { None }
    }

    /// Returns whether the `[[subjects]]` rule that applies to a file lists its subjects under the key `subjects`, as
    /// the rules that `pull` writes do.
    pub(crate) fn lists_subjects_of<'a>(&self, target: impl Into<RuleTarget<'a>>, root: &Path) -> bool {
        self.rule(target, root).is_some_and(|rule| !rule.subjects.is_empty())
    }

    /// Returns the subjects that the first matching `[[subjects]]` rule gives a file, without adding the project's
    /// context. There are none if no rule matches. Fails if a placeholder of the rule has no value.
    pub(crate) fn subjects<'a>(
        &self,
        target: impl Into<RuleTarget<'a>>,
        root: &Path,
        names: &Names<'_>,
    ) -> Result<Vec<String>, NamingError> {
        let target = target.into();
        let Some(rule) = self.rule(target, root) else { return Ok(Vec::new()) };
        let Some(version) = self.version_of(target.file, root) else { return rule.name_subjects(names, None) };
        // The name must not depend on the part of the project that a command reads.
        let bases = self.roots().iter().chain(self.include()).chain(&self.folder);
        let base = bases.filter(|base| version.series.starts_with(base) && **base != version.series).max();
        let base = base.map(PathBuf::as_path).or(version.series.parent()).unwrap_or(root);
        rule.name_subjects(&Names { path: &relative(&version.series, base), record: names.record }, Some(&version))
    }

    /// Returns the schema language that the `type` of a rule gives a file. A hidden file or one outside the project
    /// never gets one, because an error message could then quote its content.
    pub(crate) fn language_of(&self, file: &Path, root: &Path) -> Option<SchemaType> {
        // Most files of a repository are program code, and few projects need a rule for any of them.
        if !self.declares_languages.get_or_init(|| self.section.subjects.iter().any(|rule| rule.language.is_some())) {
            return None;
        }
        let language = self.rule(file, root)?.language?;
        let is_hidden = file.strip_prefix(self.folder.as_ref()?).ok()?.iter().any(crate::files::tree::is_skipped);
        (!is_hidden).then_some(language.0)
    }

    /// Returns the settings, such as the compatibility level, that `registrar.toml` gives a schema whose file the user
    /// has named.
    pub fn settings_of(&self, schema: &crate::SchemaText) -> Settings {
        self.settings(schema, schema.path().parent().unwrap_or(schema.path()))
    }

    /// Returns the settings that `registrar.toml` gives the file at `path`.
    pub fn settings_at(&self, path: &Path) -> Result<Settings, Failure> {
        let file = real_path(path)?;
        Ok(self.settings(RuleTarget::from(file.as_path()), file.parent().unwrap_or(&file)))
    }

    fn line_of<T>(&self, value: &Spanned<T>) -> usize {
        let line_ends = self.line_ends.get_or_init(|| self.text.match_indices('\n').map(|(end, _)| end).collect());
        line_ends.partition_point(|&end| end < value.span().start) + 1
    }

    /// Returns the path of `registrar.toml` relative to the working directory, for messages.
    fn label(&self) -> Option<String> {
        Some(relative(self.file.as_ref()?, &std::env::current_dir().unwrap_or_default()))
    }

    fn place_of<T>(&self, setting: Option<&Spanned<T>>) -> Option<SettingPlace> {
        Some(SettingPlace::Project(self.label()?, setting.map(|found| self.line_of(found))))
    }

    fn has_entry_of_environment(&self, target: RuleTarget<'_>, root: &Path) -> bool {
        self.section.environment_entries > 0
            && self
                .matching_rules(target, root)
                .first()
                .is_some_and(|&position| position < self.section.environment_entries)
    }

    pub(crate) fn accept_list(&self) -> &Arc<AcceptList> {
        self.accept_list
            .get_or_init(|| AcceptList::new(self.folder.as_deref(), &self.section.accept, &self.text).into())
    }

    /// Returns the settings of a file or Avro type. Those of its first matching rule override the project's defaults.
    pub(crate) fn settings<'a>(&self, target: impl Into<RuleTarget<'a>>, root: &Path) -> Settings {
        let target = target.into();
        let file = target.file;
        let name = self.folder.as_ref().map(|folder| relative(file, folder));

        let rule = self.rule(target, root);
        let defaults = &self.section;
        let level = rule.and_then(|rule| rule.level.as_ref()).or(defaults.level.as_ref());
        let policy = rule.and_then(|rule| rule.policy.as_ref()).or(defaults.policy.as_ref());

        let mut settings = Settings {
            ownership: settings::Ownership::Own,
            pulled_level: rule.and_then(|rule| rule.pulled_level).map(|level| level.0),
            pulled_policy: rule.and_then(|rule| rule.pulled_policy).map(|policy| policy.0),
            pulled_references: rule.map(|rule| rule.pulled_references.clone()).unwrap_or_default(),
            owner: rule.and_then(|rule| rule.owner.as_ref()).or(defaults.owner.as_ref()).map(|owner| owner.0.clone()),
            level: level.map(|level| level.get_ref().0),
            policy: policy.map(|policy| policy.get_ref().0),
            level_place: self.place_of(level),
            policy_place: self.place_of(policy),
            lint: defaults.lint.and(rule.map(|rule| &rule.lint)),
            exposed_fields: BTreeSet::new(),
            earlier_reverts: 0,
            accepted: Arc::clone(self.accept_list()),
            name,
            normalize: rule.and_then(|rule| rule.normalize).or(defaults.normalize),
            inline: rule.and_then(|rule| rule.inline).or(defaults.inline),
            version: self.version_of(file, root),
            metadata: merged(defaults.metadata.clone(), rule.and_then(|rule| rule.metadata.clone())),
            rules: merged(defaults.rules.clone(), rule.and_then(|rule| rule.rules.clone())),
            contracts: rule.map(|rule| rule.contracts.clone()).unwrap_or_default(),
            is_pulled: rule.is_some_and(|rule| !rule.subjects.is_empty()),
            rule_layers: self.rule_layers(target, root),
            project_rules: Arc::clone(self.rule_cache.get_or_init(|| self.project_rules().into())),
            only_context: defaults.chosen_context.clone().filter(|_| !self.has_entry_of_environment(target, root)),
            has_strategy: rule.is_some_and(|rule| rule.strategy.is_some()),
        };
        if rule.is_some_and(|rule| rule.copy) || self.includes_as_copy(file) {
            settings.make_copy();
        }
        settings
    }
}
