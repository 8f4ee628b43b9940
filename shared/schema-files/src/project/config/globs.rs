//! Patterns of paths, and an index that finds those which match a file.

use crate::project::subjects::path_below;
use glob::{MatchOptions, Pattern};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::fmt;
use std::path::{Path, PathBuf};

const WILDCARDS: [char; 4] = ['*', '?', '[', ']'];

/// A glob pattern for file paths, as in `exclude` of `registrar.toml`. A pattern without a slash matches a name at any
/// depth, and one that matches a folder matches everything in that folder.
#[derive(Clone, Debug, Deserialize)]
#[serde(try_from = "String")]
pub struct Glob {
    pattern: Pattern,
    /// Whether the pattern starts with `//`. It then matches only from the folder of `registrar.toml`, and not from
    /// each root.
    is_from_top: bool,
}

impl TryFrom<String> for Glob {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let bare = text.trim_start_matches("./").trim_end_matches('/');
        let anchored = if text.trim_end_matches('/').contains('/') { bare.to_owned() } else { format!("**/{bare}") };
        let pattern =
            Pattern::new(anchored.trim_start_matches('/')).map_err(|error| format!("{text}: {}", error.msg))?;
        Ok(Self { pattern, is_from_top: text.starts_with("//") })
    }
}

impl fmt::Display for Glob {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.pattern.fmt(f)
    }
}

impl Glob {
    /// Returns the last part of the pattern, unless that has a wildcard.
    pub(super) fn literal_name(&self) -> Option<&str> {
        Some(last_part(self.pattern.as_str())).filter(|name| !name.contains(WILDCARDS))
    }

    /// Returns whether the pattern's last part is exactly the name of `file`, without a wildcard.
    pub(crate) fn spells_out(&self, file: &Path) -> bool {
        self.literal_name().is_some_and(|name| file.ends_with(name))
    }

    /// Returns sequences of three bytes that every path which matches this pattern contains. `**/` may match nothing,
    /// so a slash beside a wildcard does not count.
    fn trigrams(&self) -> impl Iterator<Item = Trigram> {
        let before_class = self.pattern.as_str().split('[').next().unwrap_or_default();
        before_class.split(WILDCARDS).flat_map(|literal| trigrams(literal.trim_matches('/')))
    }

    fn matches(&self, path: &RelativePath) -> bool {
        let options = MatchOptions { require_literal_separator: true, ..MatchOptions::new() };
        (path.is_from_top || !self.is_from_top) && self.pattern.matches_with(&path.text, options)
    }
}

type Trigram = u32;

fn trigrams(text: &str) -> impl Iterator<Item = Trigram> {
    text.as_bytes().windows(3).map(|bytes| u32::from_be_bytes([0, bytes[0], bytes[1], bytes[2]]))
}

fn last_part(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// A path against which patterns are matched. It leads to a file or to one of its parent folders, and is relative to a
/// folder at which patterns may begin, such as one of the project's `roots`.
pub(super) struct RelativePath {
    pub(super) text: String,
    /// Whether the path is relative to the folder of `registrar.toml`, or to the working directory if there is no such
    /// file. Only such a path can match a pattern that starts with `//`.
    pub(super) is_from_top: bool,
}

/// An index that finds the patterns which match a path.
///
/// Trying every pattern on every file would take quadratic time. So a pattern with wildcards is filed under the rarest
/// three bytes of its literal parts, and is tried only on the paths that contain them.
#[derive(Default)]
pub(super) struct GlobIndex {
    globs: Vec<Glob>,
    by_path: HashMap<String, Vec<usize>>,
    by_trigram: BTreeMap<Trigram, Vec<usize>>,
    without_trigram: Vec<usize>,
}

impl GlobIndex {
    pub(super) fn new<'a>(globs: impl Iterator<Item = &'a Glob>) -> Self {
        let mut index = Self { globs: globs.cloned().collect(), ..Self::default() };
        let mut counts = HashMap::<_, usize>::new();
        for trigram in index.globs.iter().flat_map(Glob::trigrams) {
            *counts.entry(trigram).or_default() += 1;
        }

        for (position, glob) in index.globs.iter().enumerate() {
            if !glob.pattern.as_str().contains(WILDCARDS) {
                index.by_path.entry(glob.to_string()).or_default().push(position);
            } else if let Some(rarest) = glob.trigrams().min_by_key(|trigram| counts[trigram]) {
                index.by_trigram.entry(rarest).or_default().push(position);
            } else {
                index.without_trigram.push(position);
            }
        }
        index
    }

    /// Returns the positions, in the list that this index was built from, of the patterns that match any of the
    /// `paths`.
    pub(super) fn find_matches(&self, paths: impl FnOnce() -> Vec<RelativePath>) -> BTreeSet<usize> {
        let mut positions = BTreeSet::new();
        if self.globs.is_empty() {
            return positions;
        }
        for path in paths() {
            let similar = trigrams(&path.text).filter_map(|trigram| self.by_trigram.get(&trigram));
            let candidates = similar.chain(self.by_path.get(&path.text)).flatten().chain(&self.without_trigram);
            positions.extend(candidates.copied().filter(|&position| self.globs[position].matches(&path)));
        }
        positions
    }
}

/// Builds glob patterns for `registrar.toml` that each match just one file or folder of a project.
pub(crate) struct ExactPatterns {
    top: PathBuf,
    /// The relative paths that occur below some subfolder of the project. A pattern is also tried from each root, so a
    /// pattern for such a path needs `//` in front to match only one file.
    nested: HashSet<String>,
}

impl ExactPatterns {
    pub(crate) fn new(top: &Path, files: &[PathBuf]) -> Self {
        let mut seen = HashSet::new();
        let mut nested = HashSet::new();
        for file in files {
            for path in file.ancestors().take_while(|path| *path != top && seen.insert(*path)) {
                let below = path_below(path, top);
                nested.extend(below.match_indices('/').map(|(slash, _)| below[slash + 1..].to_owned()));
            }
        }
        Self { top: top.to_owned(), nested }
    }

    pub(crate) fn of(&self, path: &Path) -> String {
        let below = path_below(path, &self.top);
        let start = if self.nested.contains(&below) { "//" } else { "/" };
        format!("{start}{}", Pattern::escape(&below))
    }

    /// Returns the pattern that matches just `file`. With a `type_name`, `#TYPE` is appended to select one Avro type of
    /// the file.
    pub(crate) fn of_type(&self, file: &Path, type_name: Option<&str>) -> String {
        type_name.map_or_else(|| self.of(file), |name| format!("{}#{name}", self.of(file)))
    }
}
