//! Finds the deprecated versions that a schema imports, directly or through other schemas.

use registrar_api::Schema;
use registrar_client::{Transport, calls};
use registrar_model::{Reference, Subject};
use std::collections::{BTreeSet, HashMap};
use std::fmt;

type ImportKey = (Subject, i32);

/// An imported version that is deprecated or disabled.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct DeprecatedImport {
    /// The imported subject.
    pub subject: Subject,
    /// The imported version.
    pub version: u32,
    /// `deprecated` or `disabled`.
    pub state: String,
    /// What its owner tells its users.
    pub note: Option<String>,
}

/// Writes the version, its state and its note, as in `Money@1, which is deprecated: use version 3`.
impl fmt::Display for DeprecatedImport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}, which is {}", self.subject, self.version, self.state)?;
        self.note.as_ref().map_or(Ok(()), |note| write!(f, ": {note}"))
    }
}

/// The states and the references of the imported versions that have been read so far.
#[derive(Default)]
pub struct ImportStates(HashMap<ImportKey, (Option<DeprecatedImport>, Vec<ImportKey>)>);

impl ImportStates {
    /// Returns the deprecated and disabled versions behind the `references` of a schema of `importer`, each a subject
    /// with a version. One that does not exist yet, or that the caller may not read, is none of them.
    pub async fn deprecated_behind<R: Transport>(
        &mut self,
        registry: &R,
        importer: &Subject,
        references: &[(&str, i32)],
    ) -> Result<BTreeSet<DeprecatedImport>, R::Error> {
        let mut found = BTreeSet::new();
        let mut seen = BTreeSet::new();
        let mut waiting: Vec<_> =
            references.iter().map(|&(subject, version)| key_of(importer, subject, version)).collect();
        while let Some(key) = waiting.pop() {
            if !seen.insert(key.clone()) {
                continue;
            }
            if !self.0.contains_key(&key) {
                let version = read(registry, &key).await?;
                let further = version.iter().flat_map(|version| &version.references);
                let further = further.map(|reference| key_of(&key.0, &reference.subject, reference.version)).collect();
                self.0.insert(key.clone(), (version.and_then(|version| deprecation_of(&key.0, version)), further));
            }
            let (deprecation, further) = &self.0[&key];
            found.extend(deprecation.clone());
            waiting.extend(further.iter().cloned());
        }
        Ok(found)
    }
}

/// Returns the version that a reference of a schema of `importer` points to.
fn key_of(importer: &Subject, subject: &str, version: i32) -> ImportKey {
    (Reference { name: String::new(), subject: subject.to_owned(), version }.target(importer.context()), version)
}

async fn read<R: Transport>(registry: &R, (subject, version): &ImportKey) -> Result<Option<Schema<'static>>, R::Error> {
    // Only with `deleted` does the registry show a disabled version.
    let call = calls::version(subject, version).flag("deleted", true);
    let response = registry.respond(&call).await?;
    if response.status().is_client_error() { Ok(None) } else { registry.read(&call, &response).map(Some) }
}

fn deprecation_of(subject: &Subject, version: Schema<'_>) -> Option<DeprecatedImport> {
    let state = version.state?.to_lowercase();
    let note = version.state_note.map(Into::into);
    Some(DeprecatedImport { subject: subject.clone(), version: version.version, state, note })
}
