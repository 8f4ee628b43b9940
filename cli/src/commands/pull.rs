//! `registrar pull`.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::help::online;
use crate::output::{lines, note, table};
use crate::subjects::{ProjectFlags, SubjectArgument, SubjectResolver, VersionName, WhereFlag, parse_version};
use crate::terminal::Terminal;
use clap::Args;
use registrar_client::{RegistryClient, calls};
use registrar_model::{Subject, SubjectGlob};
use registrar_schema_files::pull;
use registrar_text::{FilePermissions, replace_file};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar pull orders-value payments-value@3 --to schemas", "registrar pull 'orders-*' --keep-references", "registrar pull --where owner:payments"]))]
pub(crate) struct Pull {
    /// The subjects, each at its latest version unless another is named; `*` stands for any text
    #[arg(required_unless_present = "where", value_name = "SUBJECT[@VERSION]", value_parser = parse_version)]
    subjects: Vec<(SubjectArgument, VersionName)>,
    #[command(flatten)]
    terms: WhereFlag,
    /// The folder to write to
    #[arg(long, value_name = "DIR", default_value = ".")]
    to: PathBuf,
    /// Overwrite the files of the named subjects if their content differs
    #[arg(long)]
    replace: bool,
    /// Let Avro files refer to the files of their shared types, so that one edit reaches all importers
    #[arg(long, conflicts_with = "descriptor_set")]
    keep_references: bool,
    /// List all subjects that a warning applies to
    #[arg(long)]
    verbose: bool,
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

/// Where the subject arguments come from. A message names only a pattern that the user has typed.
#[derive(Clone, Copy)]
enum PatternOrigin {
    Typed,
    /// The `*` that `--where` stands for without arguments.
    Implied,
}

impl Pull {
    pub(crate) async fn run(mut self) -> Result<(), Failure> {
        let origin = if self.subjects.is_empty() {
            self.subjects.push(parse_version("*")?);
            PatternOrigin::Implied
        } else {
            PatternOrigin::Typed
        };
        let client = self.server.open().await?.with_reference_cache();
        let is_tree = self.subjects.iter().any(|(subject, _)| subject.has_star())
            && self.subjects.iter().all(|(_, version)| *version == VersionName::Latest);
        let subjects = self.select(&client, origin).await?;
        if let Some(path) = &self.descriptor_set {
            return self.write_descriptor_set(&client, &subjects, path).await;
        }

        let reporter = if self.verbose { &Terminal::Verbose } else { &Terminal::Normal };
        let options = pull::PullOptions { is_tree, keeps_references: self.keep_references };
        let mut pull = pull::Pull::new(&client, reporter, options);
        let selection: Vec<_> = subjects.into_iter().map(|(subject, version)| (subject, version.to_string())).collect();
        pull.fetch(&selection).await?;
        let files = pull.write(&self.to, self.project.environment.as_deref(), self.replace).await?;
        let mut rows = Vec::new();
        for file in &files {
            let sources = std::iter::once(&file.source).chain(&file.further_sources);
            rows.extend(sources.map(|source| [lines([&file.file]), lines([source])]));
        }
        self.server.output.show(&json!(files), &table(&rows))
    }

    /// Returns the versions that the arguments name, without those of the subjects that `--where` leaves out.
    async fn select(
        &self,
        client: &RegistryClient,
        origin: PatternOrigin,
    ) -> Result<Vec<(String, VersionName)>, Failure> {
        let resolver = self.project.resolver(client)?;
        let selected = self.terms.by_latest(client, Some(":*:")).await?;
        let is_selected = |name: &str| selected.contains(&Subject::parse(name));
        let mut subjects = expand_patterns(client, &resolver, &self.subjects, origin, is_selected).await?;
        selected.note_unjudged(subjects.iter().map(|(name, _)| Subject::parse(name)));
        if self.subjects.iter().any(|(subject, _)| subject.has_star()) {
            crate::subjects::rights::note_if_limited(client, registrar_access::Action::ReadSubject).await;
        }
        subjects.retain(|(name, _)| is_selected(name));
        if subjects.is_empty() {
            return Err(
                Exit::NotFound.because("--where selects none of these subjects; the pattern :*:* covers all contexts")
            );
        }
        Ok(subjects)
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
            let schema = registrar_schema_files::registered::fetch(client, call, subject.clone()).await?.parsed()?;
            schemas.push((format!("{}.proto", subject.trim_end_matches(".proto").replace(':', "_")), schema));
        }
        let pool =
            registrar_serializers::protobuf::load(&schemas).map_err(|why| format!("{why}; nothing is written"))?;
        let bytes = pool.encode_to_vec();
        if !self.replace && std::fs::read(path).is_ok_and(|old| old != bytes) {
            return Err(format!("{} exists with another content; --replace overwrites it", path.display()).into());
        }
        replace_file(path, &bytes, FilePermissions::Kept).map_err(|error| format!("{}: {error}", path.display()))?;
        let names: Vec<_> = pool.files().map(|file| file.name().to_owned()).collect();
        self.server.output.show(&json!(names), &lines(&names))
    }
}

/// Expands the subject arguments of `pull`: a name with `*` is replaced by the subjects that it matches, unless a
/// subject has that very name. It fails if a typed pattern matches no subject. Of the subjects in other contexts, it
/// names one for which `is_selected` holds.
async fn expand_patterns(
    client: &RegistryClient,
    resolver: &SubjectResolver<'_>,
    arguments: &[(SubjectArgument, VersionName)],
    origin: PatternOrigin,
    is_selected: impl Fn(&str) -> bool,
) -> Result<Vec<(String, VersionName)>, Failure> {
    let mut subject_versions = Vec::new();
    for (subject, version) in arguments {
        let (subject, _) = resolver.versioned(subject, Some(*version)).await?;
        let glob = SubjectGlob(subject.to_string());
        if !glob.0.contains('*') {
            subject_versions.push((glob.0, *version));
            continue;
        }

        // A pattern that begins with a colon names contexts, so the subjects of all contexts are listed.
        let prefix = glob.0.starts_with(':').then_some(":*:");
        let mut names = client.list(calls::subjects().with_each("subjectPrefix", prefix)).await?;
        let is_literal_name = names.contains(&glob.0);

        let glob_in_all_contexts = SubjectGlob(format!(":*:{}", glob.0));
        let matches_in_other_context =
            |name: &&String| name.starts_with(":.") && glob_in_all_contexts.matches(&Subject::parse(name));
        if let Some(name) = names.iter().filter(matches_in_other_context).find(|name| is_selected(name.as_str())) {
            let all = &glob_in_all_contexts.0;
            note(&match origin {
                PatternOrigin::Typed => {
                    format!("{subject} leaves out other contexts, as in {name}; the pattern {all} covers all")
                }
                PatternOrigin::Implied => {
                    format!(
                        "--where also matches in other contexts, as in {name}; to pull those too, add the pattern '{all}'"
                    )
                }
            });
        }

        names.retain(|name| if is_literal_name { *name == glob.0 } else { glob.matches(&Subject::parse(name)) });
        if names.is_empty() && matches!(origin, PatternOrigin::Typed) {
            return Err(Exit::NotFound.because(format!("{subject} matches no subject")));
        }
        for name in names {
            subject_versions.push((name, *version));
        }
    }
    Ok(subject_versions)
}
