//! Says what a folder that holds no export seems to be, and which command reads it.

use super::{is_exported, is_schema, version_number_of, visible_paths};
use crate::files::at;
use registrar_text::Command;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// The files of which a data folder or a backup has at least one, in any release.
const DATABASES: [&str; 2] = ["items.db", "registrar.db"];

/// Fails if `root` is a file, and not a folder.
pub(super) fn refuse_file(root: &Path) -> Result<(), String> {
    if !root.is_file() {
        return Ok(());
    }
    Err(at(root)(format!("it is a file; if it is a bundle, run: {}", import("--from-bundle", root))))
}

/// Returns a clause that says what the folder `root` seems to be, judging by the paths in it, which are `top`.
pub(super) fn describe(root: &Path, top: &BTreeSet<PathBuf>) -> String {
    let name = root.to_string_lossy();
    let has_child =
        |folder: &Path, test: fn(&Path) -> bool| visible_paths(folder).is_ok_and(|all| all.iter().any(|one| test(one)));

    if top.is_empty() {
        "it is empty".to_owned()
    } else if DATABASES.iter().any(|database| root.join(database).is_file()) {
        let serve = Command::new("serve", &[]).flag("--data", &name);
        format!(
            "it seems to be a data folder or a backup, which `registrar restore` reads; to import from it, run `{serve}`, and give its URL to --from"
        )
    } else if let Some(export) = top.iter().find(|folder| has_child(folder, is_exported)) {
        format!("it seems to have one in a subfolder; to read that, run: {}", import("--from-folder", export))
    } else if let Some(bundle) = top.iter().find(|file| file.extension().is_some_and(|ending| ending == "jsonl")) {
        format!("it seems to have a bundle; to read that, run: {}", import("--from-bundle", bundle))
    } else if top.iter().any(|folder| has_child(folder, |file| is_schema(file) && version_number_of(file).is_some())) {
        format!("it seems to have versions that have no id; to register them, run: {}", Command::new("apply", &[&name]))
    } else {
        "`registrar export --folder` writes one, and `registrar push` registers files in any other layout".to_owned()
    }
}

fn import(flag: &str, path: &Path) -> Command {
    Command::new("import", &[]).flag(flag, &path.to_string_lossy())
}
