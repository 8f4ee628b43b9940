//! `registrar man`: prints or writes the man pages, generated from the definition of the command line.

use crate::arguments::Cli;
use crate::failure::Failure;
use crate::help::offline;
use crate::output::write_out;
use clap::{Args, CommandFactory};
use registrar_text::{FileBatch, WriteError};
use std::path::{Path, PathBuf};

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
        write_pages(&folder).map_err(|error| format!("cannot write {error}").into())
    }
}

/// Writes a page for the program, and one for each command at any depth.
fn write_pages(folder: &Path) -> Result<(), WriteError> {
    let mut program = Cli::command().disable_help_subcommand(true);
    program.build();

    let mut batch = FileBatch::begin(folder)?;
    let mut commands = vec![program];
    while let Some(command) = commands.pop() {
        commands.extend(command.get_subcommands().filter(|inner| !inner.is_hide_set()).cloned());
        let page = clap_mangen::Man::new(command);
        let path = folder.join(page.get_filename());
        let mut text = Vec::new();
        page.render(&mut text).map_err(WriteError::at(&path))?;
        batch.add(&path, &text)?;
    }
    batch.commit()
}
