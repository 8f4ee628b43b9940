//! Turns the versions that import a subject into its importing subjects, and says which of those are behind.

use super::version_ranges::VersionRanges;
use registrar_api::Importer;
use registrar_client::{Call, calls};
use registrar_model::Subject;
use std::collections::BTreeMap;
use std::fmt;

/// A subject with those of its versions that import something.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImportingSubject {
    /// The importing subject.
    pub subject: Subject,
    /// Its versions that have the reference.
    pub versions: VersionRanges,
}

/// The subjects whose latest version imports a subject, divided by whether that import is up to date.
#[derive(Clone, Debug, Default)]
pub struct ImportStatus<'a> {
    /// The importers of an earlier version, sorted by that version and then by name.
    pub behind: Vec<&'a Importer<'a>>,
    /// The importers of the latest version, sorted by name.
    pub current: Vec<&'a Importer<'a>>,
}

/// Writes the two counts, as in `226 current, 574 behind`.
impl fmt::Display for ImportStatus<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} current, {} behind", self.current.len(), self.behind.len())
    }
}

/// Returns the request for each live version that refers to `subject`, or only to that `version` of it.
pub fn importers_call(
    subject: impl fmt::Display,
    version: Option<&str>,
    with_deleted: bool,
) -> Call<Vec<Importer<'static>>> {
    let call = calls::subject_lists::importers(subject).with_each("version", version);
    call.flag("olderVersions", true).flag("deleted", with_deleted)
}

/// Divides the subjects whose latest version is among `importers` by whether they import `latest_version`. A subject
/// that imports several versions counts once, with the lowest.
pub fn latest_imports<'a>(importers: &'a [Importer<'a>], latest_version: u32) -> ImportStatus<'a> {
    let mut lowest = BTreeMap::<Subject, &Importer<'_>>::new();
    for importer in importers.iter().filter(|importer| importer.latest) {
        let known = lowest.entry(Subject::parse(&importer.subject)).or_insert(importer);
        if importer.imported_version < known.imported_version {
            *known = importer;
        }
    }

    let (mut behind, current): (Vec<_>, _) =
        lowest.into_values().partition(|importer| importer.imported_version < latest_version);
    behind.sort_by_key(|importer| importer.imported_version);
    ImportStatus { behind, current }
}

/// Groups importing versions by their subject, and sorts the subjects.
pub fn by_subject<'a>(importers: impl IntoIterator<Item = &'a Importer<'a>>) -> Vec<ImportingSubject> {
    let mut versions = BTreeMap::<Subject, Vec<u32>>::new();
    for importer in importers {
        versions.entry(Subject::parse(&importer.subject)).or_default().push(importer.version);
    }
    let importing = |(subject, numbers)| ImportingSubject { subject, versions: VersionRanges::from_iter(numbers) };
    versions.into_iter().map(importing).collect()
}
