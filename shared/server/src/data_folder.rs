//! Chooses the data folder that a command works on, and refuses to start an empty registry right beside an existing
//! one.
//!
//! The container image keeps its data in `registrar-data` inside its volume, and people name either of the two folders.
//! A second registry there would assign the ids of the first again.

use crate::PlaceError;
use registrar_embedded::{holds_registry, is_unused};
use registrar_settings::declared::REGISTRAR_DATA;
use std::path::{Path, PathBuf};

const DEFAULT: &str = REGISTRAR_DATA.kind.default;

/// Returns the data folder that a command works on. If the user has named none, that is `registrar-data`, or the
/// current folder if it holds a registry and `registrar-data` is unused.
///
/// # Errors
/// If the named folder is unused, and the user has probably meant a registry next to it: either in its subfolder
/// `registrar-data`, or in its parent if the named folder is itself called `registrar-data`.
pub fn data_folder(named: Option<&Path>) -> Result<PathBuf, PlaceError> {
    let Some(folder) = named else {
        let is_here = is_unused(DEFAULT.as_ref()) && holds_registry(".".as_ref());
        return Ok(if is_here { "." } else { DEFAULT }.into());
    };

    if is_unused(folder)
        && let Some(other) = adjacent_registry(folder)
    {
        return Err(PlaceError::BesideRegistry { folder: folder.to_owned(), other });
    }
    Ok(folder.to_owned())
}

pub(crate) fn warn_of_adjacent_registry(folder: &Path) {
    if let Some(other) = adjacent_registry(folder) {
        tracing::warn!(
            "{} holds a second registry, which is not served and may use the same ids for other schemas; \
             if that one is meant, name it with --data",
            other.display()
        );
    }
}

/// Returns the absolute path of a registry that the user may have meant instead of `folder`. That is
/// `folder/registrar-data`, or the parent folder if `folder` itself is named `registrar-data`.
fn adjacent_registry(folder: &Path) -> Option<PathBuf> {
    let folder = std::path::absolute(folder).ok()?;
    let child = folder.join(DEFAULT);
    if child.is_dir() && !is_unused(&child) {
        return Some(child);
    }

    // Either a link or its target may have the name.
    let paths = [folder.canonicalize().ok(), Some(folder)];
    let children = paths.iter().flatten().filter(|path| path.ends_with(DEFAULT));
    children.filter_map(|path| path.parent()).find(|parent| holds_registry(parent)).map(Path::to_owned)
}
