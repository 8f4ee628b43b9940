//! `registrar init`: writes a `registrar.toml` for the schema files of a folder.

use crate::failure::Failure;
use crate::help::offline;
use crate::output::write_out;
use crate::terminal::Terminal;
use clap::Args;
use registrar_client::Reporter;
use registrar_schema_files::{InitOptions, PROJECT_FILE, first_project_file};
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(after_help = offline(&["registrar init", "registrar init --include ../googleapis", "registrar init --versions"]))]
pub(crate) struct Init {
    /// The root folder of the schema files
    #[arg(default_value = ".")]
    folder: PathBuf,
    /// A further folder with files that the schemas import or refer to; may be repeated
    #[arg(long, short = 'I', value_name = "DIR")]
    include: Vec<PathBuf>,
    /// Make files such as click/1.0.0.yaml and click/1.1.0.yaml the versions of one subject
    #[arg(long)]
    versions: bool,
    /// Print the file, and write nothing
    #[arg(long)]
    dry_run: bool,
}

impl Init {
    pub(crate) fn run(self) -> Result<(), Failure> {
        let options = InitOptions { include: self.include, versions: self.versions };
        let file = first_project_file(&self.folder, &options, &Terminal::Normal)?;
        if self.dry_run {
            write_out(file.text.as_bytes())?;
        } else {
            let path = self.folder.join(PROJECT_FILE);
            file.write(&path, &Terminal::Normal)?;
            let noun = if file.schema_count == 1 { "schema" } else { "schemas" };
            write_out(format!("wrote {} for {} {noun}\n", path.display(), file.schema_count).as_bytes())?;
        }

        Terminal::Normal.report(&file.next_steps);
        Ok(())
    }
}
