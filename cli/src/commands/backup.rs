//! `registrar backup`: makes a consistent copy of a data folder, even while a server uses it.

use crate::client::variable;
use crate::failure::{Exit, Failure};
use crate::help::offline;
use crate::output::note;
use clap::Args;
use registrar_server::data_folder;
use registrar_settings::declared::{self, REGISTRAR_DATA};
use std::io::Write;
use std::path::{Path, PathBuf};

#[derive(Debug, Args)]
#[command(after_help = offline(&["registrar backup --data registrar-data registrar-backup"]))]
pub(crate) struct Backup {
    /// Folder of the embedded database [default: registrar-data, unless a variable names another registry]
    #[arg(long, value_name = "DIR", env = REGISTRAR_DATA.name(), hide_env_values = true)]
    data: Option<String>,
    /// New or empty folder for the copy; `registrar serve --data` opens it read-only
    #[arg(value_name = "TARGET")]
    to: PathBuf,
    /// Not supported, since a backup needs a data folder; accepted only so that the error can say what to do instead
    #[arg(long, alias = "profile", hide = true)]
    url: Option<String>,
}

impl Backup {
    pub(crate) fn run(self) -> Result<(), Failure> {
        if self.url.is_some() {
            return Err(Exit::NeedsRegistrar.because(
                "backup needs a registrar's data folder (--data); `registrar export` copies a registry behind a URL",
            ));
        }
        let data = match self.data.as_deref() {
            None | Some("") => default_folder()?,
            Some(named) => data_folder(Some(Path::new(named))).map_err(String::from)?,
        };
        let target = data_folder(Some(&self.to)).map_err(String::from)?;

        let items = registrar_embedded::backup(&data, &target).map_err(|error| error.to_string())?;
        // The copy is complete, also if stdout is closed.
        let _ = writeln!(std::io::stdout(), "{items} items copied to {}", self.to.display());
        Ok(())
    }
}

/// Returns the data folder to back up when none is named. Fails if a variable names another registry: the folder in the
/// working directory may be left from a trial, while the registry that the user means is elsewhere.
fn default_folder() -> Result<PathBuf, Failure> {
    let path = data_folder(None).map_err(String::from)?;
    let folder = path.display();
    let others = [
        declared::SCHEMA_REGISTRY_URL.name(),
        declared::REGISTRAR_PROFILE.name(),
        declared::REGISTRAR_TABLE.name(),
        declared::REGISTRAR_CONFIG.name(),
    ];
    if let Some(name) = others.into_iter().find(|name| variable(name).is_some()) {
        return Err(Exit::Usage.because(format!(
            "{name} is set, so {folder} may not be the registry that you mean; name the folder with --data, or copy a registry behind \
             a URL with `registrar export`"
        )));
    }
    note(&format!("copying the folder {folder}"));
    Ok(path)
}
