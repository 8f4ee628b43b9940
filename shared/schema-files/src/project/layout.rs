//! Reads folders that are laid out for the command `apply`: one for each subject, with a file for each version, and the
//! references in `subject.json`.

use super::imports::Reader;
use crate::files::input::{ReadReason, Syntax};
use crate::files::text::{Import, LinkedSchema, SchemaText};
use crate::files::tree::unreadable;
use registrar_client::Failure;

use registrar_model::{Level, Reference, Subject};
use serde_json::Value;
use std::collections::{BTreeMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

pub(crate) const MANIFEST: &str = "subject.json";

/// The folders that are laid out for the command `apply`, by path. Each stands for one subject, and has a file for each
/// version, such as `v1.avsc`.
#[derive(Default)]
pub(crate) struct Layout(BTreeMap<PathBuf, SubjectFolder>);

struct SubjectFolder {
    subject: Subject,
    manifest: Value,
    files: BTreeMap<u32, PathBuf>,
}

/// The subject, version number and level of a file such as `v2.avsc` in the folder layout of `apply`.
#[derive(Clone)]
pub(crate) struct Version {
    pub(crate) subject: String,
    pub(crate) number: u32,
    pub(crate) level: Option<Level>,
}

enum Step {
    Read(Subject, Reference),
    Keep(Import),
}

pub(crate) fn number_of(file: &Path) -> Option<u32> {
    Syntax::of(file)?;
    file.file_stem()?.to_str()?.strip_prefix('v')?.parse().ok()
}

impl SubjectFolder {
    fn details(&self, number: u32) -> &Value {
        &self.manifest["versions"][number.to_string()]
    }

    fn level(&self) -> Option<Level> {
        Level::parse(&self.manifest["settings"]["config"]["compatibilityLevel"].as_str()?.to_uppercase())
    }

    /// Returns a step to read each reference that `subject.json` lists for a version. The order is reversed, so that
    /// the first reference is popped first.
    fn steps(&self, number: u32) -> Vec<Step> {
        let step = |one: &Value| {
            let name = one["name"].as_str()?.to_owned();
            let subject = one["subject"].as_str()?.to_owned();
            let reference = Reference { name, subject, version: one["version"].as_i64()?.try_into().ok()? };
            Some(Step::Read(reference.target(self.subject.context()), reference))
        };
        self.details(number)["references"].as_array().into_iter().flatten().rev().filter_map(step).collect()
    }
}

impl Layout {
    /// Finds the folders that each stand for one subject. Their only schema files are versions, such as `v1.proto`, and
    /// the manifest `subject.json`, which must have no unknown key. With `needs_manifest`, versions alone are not
    /// enough.
    pub(crate) fn find(reader: &Reader<'_>, files: &[PathBuf], needs_manifest: bool) -> Result<Self, Failure> {
        let mut folders = BTreeMap::<&Path, Vec<&PathBuf>>::new();
        for file in files.iter().filter(|file| Syntax::of(file).is_some()) {
            folders.entry(file.parent().unwrap_or(file)).or_default().push(file);
        }

        let mut layout = Self::default();
        for (folder, folder_files) in folders {
            let version_files: BTreeMap<_, _> =
                folder_files.iter().filter_map(|file| Some((number_of(file)?, (*file).clone()))).collect();
            let manifest_path = folder.join(MANIFEST);
            let has_manifest = folder_files.contains(&&manifest_path);
            let has_unrelated_files = version_files.len() + usize::from(has_manifest) < folder_files.len();
            if has_unrelated_files || (needs_manifest && !has_manifest) {
                continue;
            }

            let mut manifest = Value::Null;
            if has_manifest {
                let text =
                    reader.tree.read(&manifest_path).map_err(|error| unreadable(&manifest_path, error))?.into_text();
                manifest = serde_json::from_str(&text)
                    .map_err(|error| format!("{}: {error}", reader.label(&manifest_path)))?;
            }

            let is_manifest_key =
                |key: &String| ["subject", "settings", "versions", "highestId", "entries"].contains(&key.as_str());
            if manifest.as_object().is_none_or(|members| members.keys().all(is_manifest_key)) {
                let name = folder.file_name().unwrap_or_default().to_string_lossy();
                let subject = Subject::parse(manifest["subject"].as_str().unwrap_or(&name));
                layout.0.insert(folder.to_owned(), SubjectFolder { subject, manifest, files: version_files });
            }
        }
        Ok(layout)
    }

    fn folder_of(&self, file: &Path) -> Option<&SubjectFolder> {
        self.0.get(file.parent()?)
    }

    /// Returns whether a file in a subject's folder is to be skipped, because it is no version file, such as
    /// `subject.json`, or because that manifest marks its version as deleted or disabled.
    pub(crate) fn passes_over(&self, file: &Path) -> bool {
        let is_retired = |details: &Value| details["deleted"] == true || details["state"] == "DISABLED";
        self.folder_of(file)
            .is_some_and(|folder| number_of(file).is_none_or(|number| is_retired(folder.details(number))))
    }

    pub(crate) fn version(&self, file: &Path) -> Option<Version> {
        let folder = self.folder_of(file)?;
        let scopes = [Subject::new(folder.subject.context().clone(), ""), Subject::parse(":.:")];
        let inherited = || scopes.iter().find_map(|scope| self.named(scope)?.level());
        Some(Version {
            subject: folder.subject.to_string(),
            number: number_of(file)?,
            level: folder.level().or_else(inherited),
        })
    }

    pub(crate) fn versions_before(&self, file: &Path) -> Vec<&PathBuf> {
        let before = self.folder_of(file).zip(number_of(file)).map(|(folder, number)| folder.files.range(..number));
        before.into_iter().flatten().map(|(_, file)| file).filter(|file| !self.passes_over(file)).collect()
    }

    pub(crate) fn has_manifest(&self, file: &Path) -> bool {
        self.folder_of(file).is_some_and(|folder| !folder.manifest.is_null())
    }

    fn named(&self, subject: &Subject) -> Option<&SubjectFolder> {
        self.0.values().find(|folder| folder.subject == *subject)
    }

    /// Returns a schema together with its imports. They are the references that `subject.json` lists for this version.
    /// If it lists none, they are looked up among the surrounding files.
    pub(crate) fn link(&self, reader: &mut Reader<'_>, own: Rc<SchemaText>) -> Result<LinkedSchema, Failure> {
        let steps = self.folder_of(own.path()).zip(number_of(own.path())).map(|(folder, number)| folder.steps(number));
        let Some(mut steps) = steps.filter(|steps| !steps.is_empty()) else { return Ok(reader.link(own)?) };
        let mut references = Vec::new();
        let mut seen = HashSet::new();
        while let Some(step) = steps.pop() {
            match step {
                Step::Keep(text) => references.push(text),
                Step::Read(subject, Reference { name, version, .. }) if seen.insert(name.clone()) => {
                    let number = version.unsigned_abs();
                    let found = self.named(&subject).and_then(|folder| Some((folder, folder.files.get(&number)?)));
                    let Some((folder, file)) = found else { continue };
                    let schemas = reader.read(file, ReadReason::Named(Some(own.schema_type)));
                    let schemas = schemas.map_err(|error| unreadable(file, error))?;
                    steps.extend(schemas.first().map(|one| Step::Keep(Import { name, schema: Rc::clone(one) })));
                    steps.extend(folder.steps(number));
                }
                Step::Read(..) => {}
            }
        }
        Ok(LinkedSchema::new(own, references))
    }
}
