//! `registrar man`: prints or writes the man pages, generated from the definition of the command line.

use crate::arguments::Cli;
use crate::failure::Failure;
use crate::help::offline;
use crate::output::write_out;
use clap::{Args, CommandFactory};
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(after_help = offline(&["registrar man man1"]))]
pub(crate) struct Man {
    /// Write a page for each command into this folder [default: the main page on stdout]
    folder: Option<PathBuf>,
}

impl Man {
    pub(crate) fn run(self) -> Result<(), Failure> {
        let Some(folder) = self.folder else {
            let mut page = Vec::new();
            clap_mangen::Man::new(Cli::command()).render(&mut page).map_err(|error| error.to_string())?;
            return write_out(&page);
        };
        let written = std::fs::create_dir_all(&folder).and_then(|()| clap_mangen::generate_to(Cli::command(), &folder));
        written.map_err(|error| format!("cannot write into {}: {error}", folder.display()).into())
    }
}
