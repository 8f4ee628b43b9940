//! Builds the error message for a command that was given no registry.

use crate::failure::{Exit, Failure};
use registrar_server::{Configuration, DataLocation, Flags, ServeOptions};
use registrar_settings::SettingInfo;
use registrar_text::shell_word;

pub(super) fn no_registry() -> Failure {
    let hint = local_server().unwrap_or_default();
    Exit::Usage.because(format!("name a registry with --url, --profile or SCHEMA_REGISTRY_URL{hint}"))
}

/// Returns advice on which flags reach the server that the environment variables of `serve` describe, as they do in the
/// server's own container. A command never chooses its registry by those variables, because a CI job may have them too,
/// and no server.
fn local_server() -> Option<String> {
    let environment = std::env::vars_os().collect();
    let configuration = Configuration::gather(&Flags::new(), &environment, SettingInfo::is_for_serve).ok()?;
    let server = ServeOptions::read(configuration).ok()?;

    let running = format!("; for the server that runs here, add `--url {}`", shell_word(&server.local_url()?));
    let data = match &server.place {
        DataLocation::Folder(folder) => format!("--data {}", shell_word(&folder.to_string_lossy())),
        DataLocation::Table { name, .. } => format!("--table {}", shell_word(name)),
        DataLocation::Memory => return Some(running),
    };
    Some(format!("{running}; while it is stopped, commands such as keys take `{data}`"))
}
