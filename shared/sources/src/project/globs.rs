//! Patterns of paths, and an index that finds those which match a file.

use crate::subjects::path_below;
use glob::{MatchOptions, Pattern};
use serde::Deserialize;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::fmt;
use std::path::{Path, PathBuf};

const WILDCARDS: [char; 4] = ['*', '?', '[', ']'];

/// A pattern of paths. One without a slash matches a name at any depth, and one that matches a folder matches all that is in it.
#[derive(Clone, Debug, Deserialize)]
#[serde(try_from = "String")]
pub struct Glob {
    pattern: Pattern,
    /// It is written with `//` in front, and does not begin anew at each root.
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
    fn literal_name(&self) -> Option<&str> {
        Some(last_part(self.pattern.as_str())).filter(|name| !name.contains(WILDCARDS))
    }

    /// Returns whether the pattern ends with the very name of a file.
    pub(crate) fn spells_out(&self, file: &Path) -> bool {
        self.literal_name().is_some_and(|name| file.ends_with(name))
    }

    fn matches(&self, path: &RelativePath) -> bool {
        let options = MatchOptions { require_literal_separator: true, ..MatchOptions::new() };
        (path.is_from_top || !self.is_from_top) && self.pattern.matches_with(&path.text, options)
    }
}

fn last_part(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// A file or a folder above it, as seen from a folder at which patterns begin.
pub(super) struct RelativePath {
    pub(super) text: String,
    /// Whether it begins at the folder of `registrar.toml`.
    pub(super) is_from_top: bool,
}

/// `init` and `pull` write a pattern for each file, so trying every pattern on every file would take quadratic time.
#[derive(Default)]
pub(super) struct GlobIndex {
    globs: Vec<Glob>,
    by_path: HashMap<String, Vec<usize>>,
    by_name: HashMap<String, Vec<usize>>,
    with_wildcard: Vec<usize>,
}

impl GlobIndex {
    pub(super) fn new<'a>(globs: impl Iterator<Item = &'a Glob>) -> Self {
        let mut index = Self::default();
        for (position, glob) in globs.enumerate() {
            match glob.literal_name() {
                Some(_) if !glob.pattern.as_str().contains(WILDCARDS) => {
                    index.by_path.entry(glob.to_string()).or_default().push(position);
                }
                Some(name) => index.by_name.entry(name.to_owned()).or_default().push(position),
                None => index.with_wildcard.push(position),
            }
            index.globs.push(glob.clone());
        }
        index
    }

    /// Returns the positions of the patterns that match one of the paths.
    pub(super) fn find_matches(&self, paths: impl FnOnce() -> Vec<RelativePath>) -> BTreeSet<usize> {
        let mut positions = BTreeSet::new();
        if self.globs.is_empty() {
            return positions;
        }
        for path in paths() {
            let literal = self.by_path.get(&path.text).into_iter().chain(self.by_name.get(last_part(&path.text)));
            let candidates = literal.flatten().chain(&self.with_wildcard);
            positions.extend(candidates.copied().filter(|&position| self.globs[position].matches(&path)));
        }
        positions
    }
}

/// Writes patterns that each match one path of a project.
pub(crate) struct ExactPatterns {
    top: PathBuf,
    /// The paths that also occur below some folder. A pattern begins anew at each root, and would match those too.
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

    /// Returns the pattern of a file, or of one type in it.
    pub(crate) fn of_type(&self, file: &Path, type_name: Option<&str>) -> String {
        type_name.map_or_else(|| self.of(file), |name| format!("{}#{name}", self.of(file)))
    }
}
