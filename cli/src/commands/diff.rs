//! `registrar diff`: shows what changed between two schemas or folders, field by field.

use crate::failure::{Exit, Failure};
use crate::help::online;
use crate::output::lines;
use crate::review::report::is_coloured;
use crate::sources::{SOURCE_HELP, SchemaSource, SourceFlags};
use crate::subjects::{SubjectArgument, SubjectResolver, VersionName};
use clap::{Args, ColorChoice};
use registrar_client::Silent;
use registrar_formats::Schema;
use registrar_formats::review::{Change, Likeness, changes, comparable, order_changes, outline, remove_java_strings};
use registrar_schema_files::push::{FileStatus, Submission};
use registrar_schema_files::review::{compare_spelling, has_java_strings};
use registrar_schema_files::{FileSearch, LinkedSchema};
use serde_json::json;
use std::collections::BTreeSet;
use std::path::Path;

const RED: u8 = 31;
const GREEN: u8 = 32;
const YELLOW: u8 = 33;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar diff orders-value@1 orders-value@2", "registrar diff order.avsc --subject orders-value"]))]
pub(crate) struct Diff {
    #[arg(help = SOURCE_HELP)]
    old: SchemaSource,
    /// The new schema or folder, in any form that OLD takes
    #[arg(required_unless_present = "subject")]
    new: Option<SchemaSource>,
    /// Take the latest version of this subject as the old side, and the only argument as the new one
    #[arg(long, conflicts_with = "new")]
    subject: Option<SubjectArgument>,
    #[arg(
        long,
        value_name = "WHEN",
        default_value = "auto",
        help = "When to use colours; auto uses them on a terminal unless NO_COLOR is set"
    )]
    color: ColorChoice,
    /// End with status 3 if there is a change
    #[arg(long)]
    exit_code: bool,
    #[command(flatten)]
    sources: SourceFlags,
}

impl Diff {
    /// Prints the changes between two schemas or folders, file by file and field by field.
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let changes_by_file = self.compare_sides().await?;

        let mut json_changes = Vec::new();
        let mut text_lines = Vec::new();
        for FileChanges { file, changes } in changes_by_file {
            if file.is_some() && !changes.is_empty() {
                text_lines.push(lines(&file));
            }
            text_lines.extend(changes.iter().map(|change| self.line(change)));
            for Change { path, aspect, old, new } in changes {
                json_changes.push(json!({"file": file, "path": path, "aspect": aspect, "old": old, "new": new}));
            }
        }

        self.sources.server.output.show_coloured(&json_changes.into(), &text_lines.join("\n"))?;
        if self.exit_code && !text_lines.is_empty() { Err(Exit::Finding.because("the schemas differ")) } else { Ok(()) }
    }

    /// Loads the old and the new schemas of a `diff`, which may be whole folders. Returns the changes of each schema
    /// that is among the old or the new ones.
    async fn compare_sides(&self) -> Result<Vec<FileChanges>, Failure> {
        let (old_source, new_source) = self.sides()?;
        let search = self.sources.search(new_source.path().or(old_source.path()), &[])?;
        let old_set = self.sources.load(&search, &old_source).await?;
        let new_set = self.sources.load(&search, &new_source).await?;
        old_set.check_comparable(&new_set)?;

        let old_schemas = old_set.schemas();
        let new_schemas = new_set.schemas();
        let all_keys: BTreeSet<_> = old_schemas.keys().chain(new_schemas.keys()).copied().collect();

        let mut changes_by_file = Vec::new();
        for key in all_keys {
            let old = old_schemas.get(key).copied();
            let new = new_schemas.get(key).copied();
            let mut file_changes = changes_between(old, new)?;
            // A new file with a version number in its name is also compared with the file before it.
            if old.is_none()
                && let Some(previous) = new_set.previous_version(key)
            {
                file_changes.extend(changes_between(Some(previous), new)?);
            }

            // Between a file and a registered version, a difference counts if `push` would act on it.
            if let Some((old, new)) = old.zip(new)
                && old.is_of_file() != new.is_of_file()
            {
                let (status, edited_imports) =
                    Box::pin(self.file_status(&search, &old_source, &new_source)).await?.unzip();
                drop_spelling_changes(&mut file_changes, old, new, status)?;
                if file_changes.is_empty() {
                    let imports = edited_imports.into_iter().flatten();
                    file_changes.extend(imports.map(|file| opaque_change(file, "imported file", new.is_of_file())));
                }
                if file_changes.is_empty() {
                    file_changes.extend(status.and_then(|status| unlisted_change(status, new.is_of_file())));
                }
            }

            let (path, member) = key;
            changes_by_file.push(FileChanges { file: file_label(path, member.as_deref()), changes: file_changes });
        }
        Ok(changes_by_file)
    }

    /// Returns the old and the new schema to compare. With `--subject`, that subject is the old one.
    fn sides(&self) -> Result<(SchemaSource, SchemaSource), Failure> {
        let first = self.old.clone();
        match (&self.subject, &self.new) {
            (Some(subject), _) => Ok((SchemaSource::Subject(subject.clone(), None), first)),
            (None, Some(new)) => Ok((first, new.clone())),
            (None, None) => Err(Exit::Usage.because("give a second schema, or --subject")),
        }
    }

    /// If `diff` compares a file on disk with a subject's latest version, returns whether `registrar push` would
    /// consider the file changed, and which of its imported files are edited. Otherwise it returns `None`.
    async fn file_status(
        &self,
        search: &FileSearch,
        old: &SchemaSource,
        new: &SchemaSource,
    ) -> Result<Option<(FileStatus, Vec<String>)>, Failure> {
        let ((SchemaSource::Path(path), registered) | (registered, SchemaSource::Path(path))) = (old, new) else {
            return Ok(None);
        };
        // A pipe cannot be read a second time. `FILE#TYPE` is no existing path.
        if path.as_os_str() == "-" || (path.exists() && !path.is_file()) {
            return Ok(None);
        }
        let SchemaSource::Subject(name, version) = registered else { return Ok(None) };
        let client = self.sources.server.open().await?.uncounted();
        let (subject, version) = SubjectResolver::new(&client, &search.project).versioned(name, *version).await?;
        if version.unwrap_or_default() != VersionName::Latest {
            return Ok(None);
        }
        let submission = Submission::new(&client, search, &subject.to_string(), path, &[], &Silent).await?;
        Ok(Some(submission.status().await?))
    }

    fn line(&self, change: &Change) -> String {
        let (sign, colour, value) = match (&change.old, &change.new) {
            (Some(old), Some(new)) => ('~', YELLOW, format!("{old} -> {new}")),
            (Some(old), None) => ('-', RED, old.clone()),
            (None, new) => ('+', GREEN, new.clone().unwrap_or_default()),
        };
        let aspect = change.aspect.as_ref().map(|aspect| format!(" ({aspect})")).unwrap_or_default();
        let line = lines([format!("{sign} {}{aspect}: {value}", change.path)]);
        if is_coloured(self.color) { format!("\x1b[{colour}m{line}\x1b[0m") } else { line }
    }
}

/// The differences between the old and the new form of one schema, with the name of its file if it has one.
struct FileChanges {
    file: Option<String>,
    changes: Vec<Change>,
}

/// Returns the name under which `diff` prints a schema: its path, or `FILE#TYPE` for one of several types in a file.
/// Returns `None` if the schema has neither a path nor a type name.
fn file_label(path: &Path, type_name: Option<&str>) -> Option<String> {
    match type_name {
        Some(type_name) => Some(format!("{}#{type_name}", path.display())),
        None if path.as_os_str().is_empty() => None,
        None => Some(path.display().to_string()),
    }
}

fn changes_between(old: Option<&LinkedSchema>, new: Option<&LinkedSchema>) -> Result<Vec<Change>, Failure> {
    let language = |one: &LinkedSchema| one.own.schema_type.name().to_owned();
    let Some((old, new)) = old.zip(new).filter(|(old, new)| old.own.schema_type == new.own.schema_type) else {
        return Ok(vec![Change {
            path: "(schema)".to_owned(),
            aspect: None,
            old: old.map(language),
            new: new.map(language),
        }]);
    };
    compare_outlines(old, new, |schema| schema)
}

fn compare_outlines(
    old: &LinkedSchema,
    new: &LinkedSchema,
    prepare: fn(Schema) -> Schema,
) -> Result<Vec<Change>, Failure> {
    let outlines = |[before, after]: &[Schema; 2]| -> Result<_, Failure> {
        Ok((
            outline(before).map_err(|error| old.invalid(&error))?,
            outline(after).map_err(|error| new.invalid(&error))?,
        ))
    };
    let written = [prepare(old.parsed()?), prepare(new.parsed()?)];
    let (before, after) = outlines(&comparable(&written[0], &written[1]))?;
    let mut found = changes(&before, &after);

    // Normalizing sorts the constants of an enum. That is no change only between a file and what `push` has made of it.
    let (before, after) = if old.is_of_file() == new.is_of_file() { outlines(&written)? } else { (before, after) };
    found.extend(order_changes(&before, &after));
    Ok(found)
}

/// Removes the changes between a file and a registered version that only come from how a producer writes the schema,
/// such as Java's string properties in Avro. They stay if `push` would register the file because of them.
fn drop_spelling_changes(
    found: &mut Vec<Change>,
    old: &LinkedSchema,
    new: &LinkedSchema,
    status: Option<FileStatus>,
) -> Result<(), Failure> {
    let (version, file) = if new.is_of_file() { (old, new) } else { (new, old) };
    let likeness = match status {
        Some(FileStatus::FollowedByEquivalent { lacks_options: true, .. }) => Likeness::Stripped,
        Some(FileStatus::Latest(_) | FileStatus::FollowedByEquivalent { .. }) => Likeness::Same,
        _ if has_java_strings(file) => return Ok(()),
        Some(_) => Likeness::Different,
        None => compare_spelling(version, file)?,
    };
    match likeness {
        Likeness::Same => found.clear(),
        Likeness::Stripped => found.retain(|change| change.aspect.as_deref() == Some("options")),
        Likeness::Different if has_java_strings(version) && old.own.schema_type == new.own.schema_type => {
            let others = compare_outlines(old, new, |schema| remove_java_strings(&schema).0)?;
            if !others.is_empty() {
                *found = others;
            }
        }
        Likeness::Different => {}
    }
    Ok(())
}

/// Returns the change that `diff` prints if `push` would treat a file as changed although its types and fields are
/// equal, as when only its references differ. Returns `None` if `push` would leave the subject alone.
fn unlisted_change(status: FileStatus, is_file_new: bool) -> Option<Change> {
    let aspect = match status {
        FileStatus::Latest(_) | FileStatus::FollowedByEquivalent { .. } => return None,
        FileStatus::OnlyEquivalent(_) => "spelling",
        FileStatus::NotInline => "references",
        FileStatus::Older(_) | FileStatus::Changed => "text, imports, metadata or rules",
    };
    Some(opaque_change("(schema)".to_owned(), aspect, is_file_new))
}

/// Returns a change which says only that `path` differs between the registry and the files.
fn opaque_change(path: String, aspect: &str, is_file_new: bool) -> Change {
    let (old, new) =
        if is_file_new { ("as registered", "as in the files") } else { ("as in the files", "as registered") };
    Change { path, aspect: Some(aspect.to_owned()), old: Some(old.to_owned()), new: Some(new.to_owned()) }
}
