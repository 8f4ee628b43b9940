//! `registrar backup`.

use crate::failure::{Exit, Failure};
use crate::help::offline;
use clap::Args;
use registrar_settings::declared::REGISTRAR_DATA;
use std::io::Write;
use std::path::{Path, PathBuf};

#[derive(Debug, Args)]
#[command(after_help = offline(&["registrar backup --data registrar-data registrar-backup"]))]
pub(crate) struct Backup {
    /// Folder of the embedded database
    #[arg(long, value_name = "DIR", env = REGISTRAR_DATA.name(), hide_env_values = true, default_value = REGISTRAR_DATA.kind.default)]
    data: String,
    /// New or empty folder for the copy; `registrar serve --data` opens it
    #[arg(value_name = "TARGET")]
    to: PathBuf,
    /// Accepted only to say what to do instead.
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
        let data = Path::new(if self.data.is_empty() { REGISTRAR_DATA.kind.default } else { &self.data });
        let items = registrar_embedded::backup(data, &self.to).map_err(|error| error.to_string())?;
        // The copy is complete, also if stdout is closed.
        let _ = writeln!(std::io::stdout(), "{items} items copied to {}", self.to.display());
        Ok(())
    }
}
