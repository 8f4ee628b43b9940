//! `registrar pull`.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::help::online;
use crate::output::{lines, note, table};
use crate::subjects::{Intent, ProjectFlags, SubjectArgument, SubjectResolver, VersionName, parse_version};
use crate::terminal::Terminal;
use clap::Args;
use registrar_client::{RegistryClient, calls};
use registrar_model::{Subject, SubjectGlob};
use registrar_sources::pull;
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar pull orders-value payments-value@3 --to schemas"]))]
pub(crate) struct Pull {
    /// The subjects, each at its latest version unless another is named; `*` stands for any text
    #[arg(required = true, value_name = "SUBJECT[@VERSION]", value_parser = parse_version)]
    subjects: Vec<(SubjectArgument, VersionName)>,
    /// The folder to write to
    #[arg(long, value_name = "DIR", default_value = ".")]
    to: PathBuf,
    /// Overwrite schema files whose content differs
    #[arg(long)]
    replace: bool,
    #[arg(long, value_name = "FILE", conflicts_with = "to")]
    #[arg(
        help = "Write one FileDescriptorSet of Protobuf subjects with their imports instead, as Spark, Flink and grpcurl read it"
    )]
    descriptor_set: Option<PathBuf>,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Pull {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?.with_reference_cache();
        let is_tree = self.subjects.iter().any(|(subject, _)| subject.has_star())
            && self.subjects.iter().all(|(_, version)| *version == VersionName::Latest);
        let subjects = expanded(&client, &self.project.resolver(&client)?, &self.subjects).await?;
        if let Some(path) = &self.descriptor_set {
            return self.write_descriptor_set(&client, &subjects, path).await;
        }
        let mut pull = pull::Pull::new(&client, &Terminal::Normal, is_tree);
        for (subject, version) in &subjects {
            pull.add(subject, &version.to_string()).await?;
        }
        let files = pull.write(&self.to, self.project.environment.as_deref(), self.replace).await?;
        let mut rows = Vec::new();
        for file in &files {
            let sources = std::iter::once(&file.source).chain(&file.further_sources);
            rows.extend(sources.map(|source| [lines([&file.file]), lines([source])]));
        }
        self.server.output.show(&json!(files), &table(&rows))
    }

    async fn write_descriptor_set(
        &self,
        client: &RegistryClient,
        subjects: &[(String, VersionName)],
        path: &std::path::Path,
    ) -> Result<(), Failure> {
        let mut schemas = Vec::new();
        for (subject, version) in subjects {
            let call = calls::version(subject, version).read_as();
            let schema = registrar_sources::registered::fetch(client, call, subject.clone()).await?.parsed()?;
            schemas.push((format!("{}.proto", subject.trim_end_matches(".proto").replace(':', "_")), schema));
        }
        let pool =
            registrar_serializers::protobuf::load(&schemas).map_err(|why| format!("{why}; nothing is written"))?;
        let bytes = pool.encode_to_vec();
        if !self.replace && std::fs::read(path).is_ok_and(|old| old != bytes) {
            return Err(format!("{} exists with another content; --replace overwrites it", path.display()).into());
        }
        let partial = path.with_added_extension("part");
        std::fs::write(&partial, bytes)
            .and_then(|()| std::fs::rename(&partial, path))
            .map_err(|error| format!("{}: {error}", path.display()))?;
        let names: Vec<_> = pool.files().map(|file| file.name().to_owned()).collect();
        self.server.output.show(&json!(names), &lines(&names))
    }
}

/// Replaces each pattern by the subjects that it matches, unless a subject has that very name.
async fn expanded(
    client: &RegistryClient,
    resolver: &SubjectResolver<'_>,
    given: &[(SubjectArgument, VersionName)],
) -> Result<Vec<(String, VersionName)>, Failure> {
    let mut all = Vec::new();
    for (subject, version) in given {
        let (subject, _) = resolver.versioned(subject, Some(*version), Intent::Read).await?;
        let glob = SubjectGlob(subject.to_string());
        if !glob.0.contains('*') {
            all.push((glob.0, *version));
            continue;
        }

        let mut names =
            client.list(calls::subjects().with_each("subjectPrefix", glob.0.starts_with(':').then_some(":*:"))).await?;
        let is_name = names.contains(&glob.0);

        let everywhere = SubjectGlob(format!(":*:{}", glob.0));
        let is_elsewhere = |name: &&String| name.starts_with(":.") && everywhere.matches(&Subject::parse(name));
        if let Some(name) = names.iter().find(is_elsewhere) {
            note(&format!(
                "{subject} leaves out other contexts, as in {name}; the pattern {} covers all",
                everywhere.0
            ));
        }

        names.retain(|name| if is_name { *name == glob.0 } else { glob.matches(&Subject::parse(name)) });
        if names.is_empty() {
            return Err(Exit::NotFound.because(format!("{subject} matches no subject")));
        }
        for name in names {
            all.push((name, *version));
        }
    }
    Ok(all)
}
