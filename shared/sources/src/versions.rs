//! A file for each version, under a rule with `versions = true`.
//!
//! The files whose paths differ only in a version number are a series, and share a subject. Each is compared with the earlier files
//! of its major version:
//!
//! | File | Series | Compared with |
//! |---|---|---|
//! | `click/1.0.0.yaml` | `click` | nothing |
//! | `click/1.1.0.yaml` | `click` | `1.0.0.yaml` |
//! | `click/2.0.0.yaml` | `click` | nothing |

use crate::imports::{Reader, Schemas};
use crate::input::{ReadReason, Syntax};
use crate::review::History;
use crate::search::Entry;
use crate::text::{LinkedSchema, SchemaText};
use crate::tree::unreadable;
use registrar_client::Error;
use std::collections::{BTreeMap, HashMap};
use std::path::{Path, PathBuf};
use std::rc::Rc;

const SEPARATORS: [char; 3] = ['.', '-', '_'];
/// Iglu has a folder for the language between a schema's name and its versions.
const IGLU_FOLDER: &str = "jsonschema";

/// The file of each version number, by series.
pub(crate) type SeriesIndex = HashMap<PathBuf, BTreeMap<Vec<u64>, PathBuf>>;

/// What the path of a file says about its version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FileVersion {
    /// The path without the number and the extension.
    pub(crate) series: PathBuf,
    pub(crate) number: Vec<u64>,
    /// Whether the file's name is only its number, so that the series is a folder.
    pub(crate) is_folder: bool,
}

fn parse_number(text: &str) -> Option<Vec<u64>> {
    text.strip_prefix(['v', 'V']).unwrap_or(text).split(SEPARATORS).map(|part| part.parse().ok()).collect()
}

impl FileVersion {
    /// Reads `click/1.1.0.yaml`, `click/jsonschema/1-1-0`, `click/1.1.0/event.json` and `click-v2.avsc`.
    pub(crate) fn parse(file: &Path) -> Option<Self> {
        let stem = if Syntax::of(file).is_some() { file.file_stem() } else { file.file_name() };
        let stem = stem?.to_str()?.trim_end_matches(".schema");
        let folder = file.parent()?;
        if let Some(number) = parse_number(stem) {
            let series = if folder.ends_with(IGLU_FOLDER) { folder.parent()? } else { folder };
            return Some(Self { series: series.to_owned(), number, is_folder: true });
        }
        for (at, _) in stem.match_indices(SEPARATORS) {
            if let Some(number) = parse_number(&stem[at + 1..]) {
                return Some(Self { series: folder.join(&stem[..at]), number, is_folder: false });
            }
        }
        let number = parse_number(folder.file_name()?.to_str()?)?;
        Some(Self { series: folder.with_file_name(stem), number, is_folder: false })
    }

    /// A plain count such as `v2` has no major version, or else no two files would ever be compared.
    pub(crate) fn major(&self) -> Option<u64> {
        if self.number.len() > 1 { self.number.first().copied() } else { None }
    }
}

impl Reader<'_> {
    pub(crate) fn version_of(&self, file: &Path) -> Option<FileVersion> {
        self.project.version_of(file, self.roots.first()?)
    }

    /// Covers the whole project, since a command may be given one file of a series.
    fn index_series(&self) -> Result<SeriesIndex, Error> {
        let root = &self.roots[0];
        let mut files = Vec::new();
        for folder in self.roots.iter().map(PathBuf::as_path).chain(self.project.folder()) {
            files.extend(self.tree.files_below(folder)?);
        }
        files.retain(|file| self.syntax_of(file).is_some() && !self.project.excludes(file, root));
        files.sort_by_cached_key(|file| self.tree.link_target(file).is_some());
        let mut index = SeriesIndex::new();
        for file in files {
            if let Some(version) = self.version_of(&file) {
                index.entry(version.series).or_default().entry(version.number).or_insert(file);
            }
        }
        Ok(index)
    }

    fn files_of_series(&mut self, version: &FileVersion) -> Result<BTreeMap<Vec<u64>, PathBuf>, Error> {
        if self.series.is_none() {
            self.series = Some(self.index_series()?);
        }
        Ok(self.series.as_ref().and_then(|index| index.get(&version.series)).cloned().unwrap_or_default())
    }

    fn read_sibling(&mut self, file: &Path, own: &SchemaText) -> Result<Option<Rc<SchemaText>>, Error> {
        let schemas = self.read(file, ReadReason::Named(None)).map_err(|error| unreadable(file, &error))?;
        Ok(schemas.into_iter().find(|schema| schema.member == own.member))
    }

    /// Repositories keep one version as YAML, as JSON and as a link. Returns the one file that stands for all such copies.
    pub(crate) fn resolve_copy(&mut self, own: Rc<SchemaText>) -> Result<Rc<SchemaText>, Error> {
        let Some(version) = self.version_of(own.path()) else { return Ok(own) };
        let original = match self.files_of_series(&version)?.get(&version.number) {
            Some(file) if file != own.path() => self.read_sibling(file, &own)?,
            _ => None,
        };
        Ok(original.filter(|original| original.is_copy_of(&own)).unwrap_or(own))
    }

    /// Returns the files before this one in its series, the oldest first.
    pub(crate) fn read_earlier_versions(&mut self, own: &SchemaText) -> Result<Schemas, Error> {
        let mut earlier = Vec::new();
        if let Some(version) = self.version_of(own.path()) {
            for (_, file) in self.files_of_series(&version)?.range(..version.number) {
                earlier.extend(self.read_sibling(file, own)?);
            }
        }
        Ok(earlier)
    }

    /// Returns the files after this one in its series, the oldest first.
    pub(crate) fn link_later_files(&mut self, own: &SchemaText) -> Result<Vec<LinkedSchema>, Error> {
        let mut later = Vec::new();
        if let Some(version) = self.version_of(own.path()) {
            for (_, file) in self.files_of_series(&version)?.iter().filter(|(number, _)| **number > version.number) {
                later.extend(self.read_sibling(file, own)?);
            }
        }
        later.into_iter().map(|text| self.link(text)).collect()
    }

    /// Returns the earlier files of the same major version; `None` if the file is no version.
    pub(crate) fn link_earlier_files(&mut self, own: &SchemaText) -> Result<Option<Vec<LinkedSchema>>, Error> {
        let Some(version) = self.version_of(own.path()) else { return Ok(None) };
        let mut earlier = self.read_earlier_versions(own)?;
        earlier.retain(|old| FileVersion::parse(old.path()).is_some_and(|old| old.major() == version.major()));
        earlier.into_iter().map(|old| self.link(old)).collect::<Result<_, _>>().map(Some)
    }
}

impl Entry {
    /// Has a new or edited version follow the files before it. An invalid one among these has a report of its own.
    pub(crate) fn add_earlier_files(&self, history: &mut History, takes_all: bool) {
        let Some(files) = &self.earlier_files else { return };
        if history.earlier.back().is_some_and(|old| old.has_texts_of(&history.new)) {
            return;
        }
        let count = if takes_all { usize::MAX } else { 1 };
        for file in files.iter().rev().filter(|file| file.parsed().is_ok()).take(count) {
            if !history.earlier.iter().any(|known| known.has_texts_of(file)) {
                history.earlier.push_front(file.clone());
            }
        }
    }
}
