//! `registrar completions`: prints shell completions, generated from the definition of the command line.

use crate::arguments::Cli;
use crate::failure::Failure;
use crate::help::offline;
use crate::output::write_out;
use clap::{Args, CommandFactory};
use clap_complete::Shell;

#[derive(Debug, Args)]
#[command(after_help = offline(&["registrar completions bash > registrar.bash"]))]
pub(crate) struct Completions {
    /// The shell that reads the script
    shell: Shell,
}

impl Completions {
    pub(crate) fn run(self) -> Result<(), Failure> {
        // The generator panics if it cannot write.
        let mut script = Vec::new();
        clap_complete::generate(self.shell, &mut Cli::command(), "registrar", &mut script);
        write_out(&script)
    }
}
