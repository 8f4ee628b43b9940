//! What `--version` prints. Operators need the formats to know which processes may share data.

use registrar_embedded::FORMAT_NUMBER;
use registrar_http::HttpOptions;
use registrar_store::LAYOUT;
use std::sync::LazyLock;

/// One line, which begins with the program version. `-V` prints the version alone.
pub(crate) static LONG_VERSION: LazyLock<String> = LazyLock::new(|| {
    let HttpOptions { version, commit_id, .. } = HttpOptions::default();
    format!("{version} (commit {commit_id}, folder format {FORMAT_NUMBER}, table layout {LAYOUT})")
});
