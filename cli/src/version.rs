//! What `--version` prints. Operators need the formats to know which processes may share data.

use registrar_embedded::FORMAT_NUMBER;
use registrar_http::{HttpOptions, UNKNOWN_COMMIT};
use registrar_store::LAYOUT;
use std::sync::LazyLock;

/// The text that `--version` prints: the program version, the commit if the build knew it, and the format numbers of
/// data folders and tables. `-V` prints only the program version.
pub(crate) static LONG_VERSION: LazyLock<String> = LazyLock::new(|| {
    let HttpOptions { version, commit_id, .. } = HttpOptions::default();
    let commit = if commit_id == UNKNOWN_COMMIT { String::new() } else { format!("commit {commit_id}, ") };
    format!("{version} ({commit}folder format {FORMAT_NUMBER}, table layout {LAYOUT})")
});
