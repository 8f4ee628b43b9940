//! Patterns of paths, and an index that finds those which match a file.

use glob::{MatchOptions, Pattern};
use serde::Deserialize;
use std::collections::{BTreeSet, HashMap};
use std::fmt;
use std::path::Path;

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
        Some(last_part(self.pattern.as_str())).filter(|name| !name.contains(['*', '?', '[', ']']))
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
    by_name: HashMap<String, Vec<usize>>,
    with_wildcard: Vec<usize>,
}

impl GlobIndex {
    pub(super) fn new<'a>(globs: impl Iterator<Item = &'a Glob>) -> Self {
        let mut index = Self::default();
        for (position, glob) in globs.enumerate() {
            match glob.literal_name() {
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
            let candidates = self.by_name.get(last_part(&path.text)).into_iter().flatten().chain(&self.with_wildcard);
            positions.extend(candidates.copied().filter(|&position| self.globs[position].matches(&path)));
        }
        positions
    }
}
