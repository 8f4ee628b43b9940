//! `registrar subjects`.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::subjects::{ProjectFlags, no_effect};
use clap::Args;
use registrar_client::calls;
use registrar_model::{Subject, SubjectGlob};

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar subjects --prefix orders- --url http://localhost:8081"]))]
pub(crate) struct Subjects {
    /// The optional word `list`, which is ignored; it lets `subjects list` work like `keys list`
    #[arg(hide = true, value_name = "list", value_parser = ["list"])]
    _verb: Option<String>,
    /// Only subjects that start with this; :.team: is a context, :*: all contexts
    #[arg(long)]
    prefix: Option<String>,
    /// Only subjects that match; `*` stands for any text; may be repeated
    #[arg(long = "subject", alias = "only", value_name = "GLOB", conflicts_with = "prefix")]
    patterns: Vec<String>,
    /// Include soft-deleted subjects
    #[arg(long)]
    deleted: bool,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Subjects {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let resolver = self.project.resolver(&client)?;
        let globs: Vec<_> = self.patterns.iter().map(|pattern| SubjectGlob(resolver.pattern(pattern))).collect();
        let prefix =
            if globs.iter().any(|glob| glob.qualified().is_some()) { Some(":*:".to_owned()) } else { self.prefix };

        let call = calls::subjects().with("deleted", self.deleted).with_each("subjectPrefix", resolver.prefix(prefix));
        let mut names = client.list(call).await?;
        names.retain(|name| globs.is_empty() || globs.iter().any(|glob| glob.matches(&Subject::parse(name))));
        if names.is_empty()
            && let Some(glob) = globs.first()
        {
            no_effect::note_if_unmatched(&client, &glob.0).await;
        }
        self.server.output.list(names)
    }
}
