//! A new schema with its earlier versions, for `check` and `lint`.

use crate::failure::{Exit, Failure};
use crate::output::note;
use crate::sources::registered::{self, Depth};
use crate::sources::{
    LinkedSchema, SOURCE_HELP, SchemaSet, SchemaSource, SourceFlags, SubjectName, check_comparable, parse_reference,
};
use clap::Args;
use registrar_api::SchemaReference;
use registrar_client::RegistryClient;
use std::collections::{BTreeMap, VecDeque};
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct HistoryFlags {
    #[arg(help = SOURCE_HELP)]
    pub(crate) source: SchemaSource,
    /// Earlier versions, the oldest first
    #[arg(long, value_name = "SOURCE", num_args = 1.., group = "earlier")]
    against: Vec<SchemaSource>,
    /// Take the earlier versions from this revision and its history
    #[arg(long, value_name = "REVISION", group = "earlier")]
    git: Option<String>,
    /// Take the earlier versions from this subject of the registry
    #[arg(long, group = "earlier")]
    pub(crate) subject: Option<SubjectName>,
    /// A registered schema that the new one uses; may be repeated
    #[arg(long = "reference", value_name = "NAME=SUBJECT@VERSION", requires = "subject", conflicts_with_all = ["against", "git"])]
    #[arg(value_parser = parse_reference)]
    pub(crate) references: Vec<SchemaReference<'static>>,
    #[command(flatten)]
    pub(crate) sources: SourceFlags,
}

pub(crate) struct History {
    pub(crate) new: LinkedSchema,
    /// The oldest first.
    pub(crate) earlier: VecDeque<LinkedSchema>,
}

type Histories = BTreeMap<PathBuf, History>;

impl HistoryFlags {
    pub(crate) fn names_earlier_versions(&self) -> bool {
        !self.against.is_empty() || self.git.is_some() || self.subject.is_some()
    }

    pub(crate) async fn load(&self, depth: Depth) -> Result<Vec<History>, Failure> {
        if let Some(subject) = &self.subject {
            let new = self.sources.load_one(&self.source).await?;
            return Ok(vec![self.in_subject(&self.sources.server.open().await?, subject, new, depth).await?]);
        }
        let new = self.sources.load(&self.source).await?;
        let alone = |new: &LinkedSchema| History { new: new.clone(), earlier: VecDeque::new() };
        let mut histories = new.iter().map(|(path, new)| (path.clone(), alone(new))).collect();
        for source in self.against.iter().rev() {
            let older = self.sources.load(source).await?;
            check_comparable(&new, &older)?;
            prepend(&mut histories, older, depth);
        }
        if let Some(revision) = &self.git {
            self.prepend_commits(&mut histories, revision, depth)?;
        }
        Ok(histories.into_values().collect())
    }

    pub(crate) async fn in_subject(
        &self,
        client: &RegistryClient,
        subject: &SubjectName,
        mut new: LinkedSchema,
        depth: Depth,
    ) -> Result<History, Failure> {
        if !self.references.is_empty() {
            new = registered::link(client, new.own, self.references.clone(), Some(&subject.to_string())).await?;
        }
        Ok(History { new, earlier: registered::versions(client, subject, depth).await?.into() })
    }

    fn prepend_commits(&self, histories: &mut Histories, revision: &str, depth: Depth) -> Result<(), Failure> {
        let (SchemaSource::Path(path) | SchemaSource::Git { path, .. }) = &self.source else {
            return Err(Exit::Usage.because("--git needs a file or a folder"));
        };
        if path.as_os_str() == "-" {
            return Err(Exit::Usage.because("stdin has no history; use --against git:REVISION:PATH"));
        }
        prepend(histories, self.sources.at_revision(revision, path)?, depth);
        if depth == Depth::Latest {
            return Ok(());
        }
        for older in self.sources.git_history(revision, path)? {
            let mut older = older?;
            older.retain(|path, _| histories.contains_key(path));
            prepend(histories, older, depth);
        }
        // An old commit cannot be repaired, and no registry has accepted its invalid schema.
        let warn = |failure: &Failure| note(&format!("warning: left out: {failure}"));
        for history in histories.values_mut() {
            history.earlier.retain(|old| old.parsed().inspect_err(warn).is_ok());
        }
        Ok(())
    }
}

fn prepend(histories: &mut Histories, older: SchemaSet, depth: Depth) {
    for (path, old) in older {
        let Some(History { earlier, .. }) = histories.get_mut(&path) else {
            note(&format!("warning: {} is removed or moved, and is not compared", old.own.label));
            continue;
        };
        if earlier.front().is_none_or(|next| depth != Depth::Latest && !next.has_texts_of(&old)) {
            earlier.push_front(old);
        }
    }
}
