//! Chooses file names for pulled subjects, whose names may have any characters.

use super::{PulledFile, RequestedSchema};
use crate::files::tree::is_skipped;
use registrar_client::{Failure, Reporter};
use std::collections::HashMap;

/// The most bytes of a subject's name in the name of one file or folder. File systems take 255, with the extension.
const MAX_NAME_BYTES: usize = 240;

/// Turns a subject's name into a relative file path that stays inside its folder, and that `push` does not skip as
/// hidden.
pub(super) fn make_safe_path(subject: &str) -> String {
    let plain = subject.replace(|letter: char| letter.is_control() || "\\:".contains(letter), "_");
    let make_visible =
        |part: &str| if part.is_empty() || is_skipped(part.as_ref()) { format!("_{part}") } else { part.to_owned() };
    plain
        .split('/')
        .map(|part| make_visible(&part[..part.floor_char_boundary(MAX_NAME_BYTES)]))
        .collect::<Vec<_>>()
        .join("/")
}

/// Returns the first file name that is not taken: `wanted`, such as `a.avsc`, or else `a~2.avsc` and so on. The
/// separator is `~`, because a number after `-` would be read as a version.
pub(super) fn find_free_name(wanted: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let (stem, extension) = wanted.rsplit_once('.').unwrap_or((wanted, ""));
    let mut name = wanted.to_owned();
    let mut number = 1;
    while is_taken(&name) {
        number += 1;
        name = format!("{stem}~{number}.{extension}");
    }
    name
}

/// Renames the files of the requested schemas where different subjects would otherwise overwrite each other, also on a
/// disk that ignores case. Imports keep their names, because schemas refer to those.
pub(super) fn separate_names(asked: &mut [RequestedSchema]) {
    let imports = asked.iter().flat_map(|schema| &schema.imports);
    let mut taken: HashMap<_, _> =
        imports.map(|import| (import.pulled.file.to_lowercase(), import.pulled.clone())).collect();
    for RequestedSchema { own, .. } in asked {
        own.file = find_free_name(&own.file, |name| {
            let other = taken.get(&name.to_lowercase());
            other.is_some_and(|other| other.subject != own.subject && (other.file != name || other.text != own.text))
        });
        taken.insert(own.file.to_lowercase(), own.clone());
    }
}

/// Returns a clause for each pair of pulled files whose names differ only in case. Imports, and subjects that are named
/// one by one, are not renamed to avoid this, because other files and scripts rely on their file names.
fn case_collisions<'a>(files: impl Iterator<Item = &'a PulledFile>) -> impl Iterator<Item = String> {
    let mut seen = HashMap::new();
    files.filter_map(move |PulledFile { file, .. }| {
        seen.insert(file.to_lowercase(), file).map(|other| format!("{other} and {file} differ only in case"))
    })
}

/// Fails if the names of two files differ only in case, and their folder `ignores_case`, which is asked only then.
pub(super) fn refuse_case_collisions<'a>(
    files: impl Iterator<Item = &'a PulledFile>,
    ignores_case: impl FnOnce() -> bool,
) -> Result<(), Failure> {
    match case_collisions(files).next() {
        Some(collision) if ignores_case() => Err(format!(
            "{collision}, and this folder would keep only one; nothing is written, so pull them into separate folders, or \
             onto a volume that tells case apart"
        )
        .into()),
        _ => Ok(()),
    }
}

/// Warns of pulled files whose names differ only in case, since a clone on another machine may lose one.
pub(super) fn warn_of_case_collisions(files: &[&PulledFile], reporter: &dyn Reporter) {
    for collision in case_collisions(files.iter().copied()) {
        reporter
            .warn(&format!("{collision}, so macOS and Windows usually keep only one; pull them into separate folders"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_that_differ_in_case_are_refused_only_in_a_folder_that_ignores_case() {
        let files = ["Loads.avsc", "trips.avsc", "loads.avsc"]
            .map(|name| PulledFile { file: name.to_owned(), ..PulledFile::default() });

        let refusal = refuse_case_collisions(files.iter(), || true).unwrap_err();
        assert!(refusal.message.starts_with("Loads.avsc and loads.avsc differ only in case"));
        assert!(refuse_case_collisions(files.iter(), || false).is_ok());
        assert!(refuse_case_collisions(files[..2].iter(), || true).is_ok());
    }
}
