//! Which subject and version a name on the command line means (`docs/guides/contexts.md`).
//!
//! A name means one subject, whatever the registry holds. One that names its context stands. Any other lies in the
//! context of `--env`, of the URL, or of `registrar.toml`, and otherwise in the default one. The API client is then told
//! to reject responses from other contexts.

use super::names::{SubjectArgument, SubjectName, VersionName, parse_version};
use crate::failure::{Exit, Failure};
use crate::output::note;
use clap::Args;
use registrar_client::{RegistryClient, Transport, calls};
use registrar_model::{ContextName, Subject};
use registrar_schema_files::{PROJECT_FILE, Project};
use std::path::Path;

// Clap would show a doc comment as the description of a command.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct ProjectFlags {
    /// Use this environment of registrar.toml, with its context
    #[arg(long = "env", global = true, value_name = "NAME")]
    pub(crate) environment: Option<String>,
}

/// Whether `--env` or the registry's URL names the context of a command, and which context that is. It may be the
/// default context.
enum ContextChoice {
    Nothing,
    Url(ContextName),
    Environment { name: String, context: ContextName },
}

pub(crate) struct SubjectResolver<'a> {
    client: &'a RegistryClient,
    choice: ContextChoice,
    /// The context that the project's `registrar.toml` names, or `None` if that is the default context.
    of_project: Option<ContextName>,
    /// Why the command may not take a name without a context, if so.
    objection: Option<Objection>,
}

/// Why the context of a name is not clear enough for a command that writes.
enum Objection {
    /// The URL names another context than this place does, which is `--env` or `registrar.toml`.
    Contradiction { place: String, context: ContextName, of_url: ContextName },
    /// Only `registrar.toml` names a context, which a script that deletes or configures may not expect.
    Unnamed(ContextName),
}

impl Objection {
    /// Returns the error for the `argument` of the command, which is empty if it has none.
    fn failure(&self, argument: &str) -> Failure {
        Exit::Usage.because(match self {
            Self::Contradiction { place, context, of_url } => format!(
                "nothing is changed: {place} has the context :{}:, but the URL ends in another, :{}:; name only one of them",
                context.as_str(),
                of_url.as_str()
            ),
            Self::Unnamed(context) => format!(
                "nothing is changed, because {} is ambiguous here; write :{}:{argument} for the context of this project, or \
                 :.:{argument} for the default context",
                if argument.is_empty() { "the context" } else { argument },
                context.as_str()
            ),
        })
    }
}

impl ProjectFlags {
    /// Returns a resolver that puts subject names into their context, by `--env`, the URL, and the `registrar.toml` of
    /// the working directory.
    pub(crate) fn resolver<'a>(&self, client: &'a RegistryClient) -> Result<SubjectResolver<'a>, Failure> {
        Ok(SubjectResolver::new(client, &self.project()?))
    }

    /// Reads the `registrar.toml` that applies to the working directory. Without `--env`, a broken file gives only a
    /// warning and the default settings.
    pub(crate) fn project(&self) -> Result<Project, Failure> {
        match Project::find(None, Path::new("."), self.environment.as_deref()) {
            // A command that needs no project must go on working beside a broken one.
            Err(why) if self.environment.is_none() => {
                note(&format!("warning: the project's context is ignored: {why}"));
                Ok(Project::default())
            }
            found => Ok(found?),
        }
    }
}

pub(super) fn is_qualified(name: &str) -> bool {
    name.starts_with(":.") || name.starts_with(":*:")
}

fn within(context: &ContextName, name: &str) -> String {
    Subject::new(context.clone(), name).to_string()
}

impl<'a> SubjectResolver<'a> {
    pub(crate) fn new(client: &'a RegistryClient, project: &Project) -> Self {
        let of_project = Some(project.context()).filter(|context| !context.is_default());
        let choice = match (project.environment(), client.url_context()) {
            (Some(name), Some(context)) if !project.names_contexts() => {
                note(&format!("the environment {name} names no context, so {} of the URL applies", context.as_str()));
                ContextChoice::Environment { name: name.to_owned(), context }
            }
            (Some(name), _) => ContextChoice::Environment { name: name.to_owned(), context: project.context() },
            (None, Some(context)) => ContextChoice::Url(context),
            (None, None) => ContextChoice::Nothing,
        };

        let resolver = Self { client, choice, of_project, objection: None };
        if resolver.chosen().is_some_and(ContextName::is_default) {
            client.keep_to_default_context();
        }
        resolver
    }

    /// Returns the context that `--env` or the URL names.
    pub(crate) fn chosen(&self) -> Option<&ContextName> {
        match &self.choice {
            ContextChoice::Nothing => None,
            ContextChoice::Url(context) | ContextChoice::Environment { context, .. } => Some(context),
        }
    }

    /// Returns the context of the environment that `--env` names, or `None` without that flag. Unlike a context in the
    /// URL, the registry does not know it unless the request names it.
    pub(crate) fn of_environment(&self) -> Option<&ContextName> {
        if let ContextChoice::Environment { context, .. } = &self.choice { Some(context) } else { None }
    }

    /// Returns the context that `--env` or the URL names, in the form `:.team:`, or `:.:` for the default context.
    pub(crate) fn scope(&self) -> Option<SubjectName> {
        self.chosen().map(|context| SubjectName(format!(":{}:", context.as_str())))
    }

    /// Returns this resolver for a command that writes, or predicts a write. It takes no name without a context if the
    /// URL contradicts `--env` or the project.
    pub(crate) fn writing(self) -> Self {
        let own = match &self.choice {
            ContextChoice::Environment { name, context } => Some((format!("the environment {name}"), context.clone())),
            _ => self.of_project.clone().map(|context| (PROJECT_FILE.to_owned(), context)),
        };
        let contradiction = own.zip(self.client.url_context()).filter(|((_, context), of_url)| context != of_url);
        let objection =
            contradiction.map(|((place, context), of_url)| Objection::Contradiction { place, context, of_url });
        Self { objection, ..self }
    }

    /// Returns this resolver for a command that deletes or configures. Unlike other writes, those do not take their
    /// context from `registrar.toml` alone.
    pub(crate) fn managing(self) -> Self {
        let unnamed = self.of_project.clone().filter(|_| self.chosen().is_none()).map(Objection::Unnamed);
        let writing = self.writing();
        Self { objection: writing.objection.or(unnamed), ..writing }
    }

    /// Returns the context that `--env` or the URL names, for a command that names no subject. Fails if that is not
    /// clear enough for a write.
    pub(crate) fn checked_scope(&self) -> Result<Option<SubjectName>, Failure> {
        self.objection.as_ref().map_or_else(|| Ok(self.scope()), |objection| Err(objection.failure("")))
    }

    /// Resolves a subject argument to the name that Kafka clients have probably sent, even if no such subject exists.
    /// If it picks the context of `registrar.toml` although the subject is missing there, it also returns the name
    /// without that context, as a second candidate.
    pub(crate) async fn as_clients_send(
        &self,
        given: &SubjectArgument,
    ) -> Result<(SubjectName, Option<SubjectName>), Failure> {
        let name = match self.split(given).await? {
            (name, Some(_)) if self.exists(&self.full_name(&name.0)).await? => name,
            _ => given.clone(),
        };
        let is_open = self.chosen().is_none() && !is_qualified(&name.0);
        let Some(project) = self.of_project.as_ref().filter(|_| is_open) else {
            return Ok((self.as_named(&name), None));
        };

        let in_project = within(project, &name.0);
        if self.exists(&in_project).await? {
            return Ok((SubjectName(in_project), None));
        }
        if !self.exists(&name.0).await? || self.has_refusals(&in_project).await {
            return Ok((SubjectName(in_project), Some(SubjectName(name.0))));
        }
        note(&format!("the project's context has no {in_project}, so {} is taken as outside a project", name.0));
        Ok((SubjectName(name.0), None))
    }

    /// Resolves an argument with a version as [`Self::as_clients_send`] does.
    pub(crate) async fn versioned_as_clients_send(
        &self,
        given: &SubjectArgument,
        flag: Option<VersionName>,
    ) -> Result<(SubjectName, Option<VersionName>), Failure> {
        let (name, version) = if flag.is_none() { self.split(given).await? } else { (given.clone(), flag) };
        let (subject, outside_project) = self.as_clients_send(&name).await?;
        Ok((outside_project.unwrap_or(subject), version))
    }

    /// Returns the full name of a subject that a client may look up in other contexts, unless its own is named.
    fn as_named(&self, name: &SubjectArgument) -> SubjectName {
        if name.0.starts_with(":.:") {
            self.client.keep_to_default_context();
        }
        SubjectName(self.pattern(&name.0))
    }

    async fn has_refusals(&self, subject: &str) -> bool {
        self.client.call(calls::refusals(subject)).await.is_ok_and(|found| !found.refusals.is_empty())
    }

    /// Qualifies a subject name or pattern with the context that `--env` or the URL names, so that `orders-*` may
    /// become `:.team:orders-*`. One that names a context stays as it is.
    pub(crate) fn pattern(&self, pattern: &str) -> String {
        match self.chosen() {
            Some(context) if !is_qualified(pattern) => within(context, pattern),
            _ => pattern.to_owned(),
        }
    }

    /// Returns the `subjectPrefix` parameter for a list: `prefix` without a final `*`, in the context that `--env` or
    /// the URL names unless it names its own. Without a prefix, it returns that context, if any.
    pub(crate) fn prefix(&self, prefix: Option<String>) -> Option<String> {
        match prefix {
            Some(prefix) => Some(self.pattern(prefix.strip_suffix('*').unwrap_or(&prefix))),
            None => self.scope().map(|scope| scope.0),
        }
    }

    /// Resolves the argument of a command that reads a whole subject to its full name. A `@VERSION` is ignored.
    pub(crate) async fn subject(&self, given: &SubjectArgument) -> Result<SubjectName, Failure> {
        if let (name, Some(version)) = self.split(given).await?
            && self.exists(&self.full_name(&name.0)).await?
        {
            let subject = self.literal(&name)?;
            if version != VersionName::Latest {
                note(&format!("@{version} is ignored, because this command takes all of {subject}"));
            }
            return Ok(subject);
        }
        self.literal(given)
    }

    /// Resolves an argument that is a subject's name as a whole, even if it has an `@`, to its full name.
    pub(crate) fn literal(&self, given: &SubjectArgument) -> Result<SubjectName, Failure> {
        self.resolve(&given.0, given)
    }

    /// Resolves an argument to a subject's full name and a version. It splits `SUBJECT@VERSION`, unless a flag names
    /// the version or a subject has that whole name.
    pub(crate) async fn versioned(
        &self,
        given: &SubjectArgument,
        flag: Option<VersionName>,
    ) -> Result<(SubjectName, Option<VersionName>), Failure> {
        let (name, version) = if flag.is_none() { self.split(given).await? } else { (given.clone(), flag) };
        Ok((self.resolve(&name.0, given)?, version))
    }

    async fn split(&self, given: &SubjectArgument) -> Result<(SubjectArgument, Option<VersionName>), Failure> {
        match parse_version(&given.0) {
            Ok((name, version)) if name != *given && !self.exists(&self.full_name(&given.0)).await? => {
                Ok((name, Some(version)))
            }
            _ => Ok((given.clone(), None)),
        }
    }

    /// Returns the full name for `name`, which is the argument `given` without any `@VERSION`.
    fn resolve(&self, name: &str, given: &SubjectArgument) -> Result<SubjectName, Failure> {
        if let Some(objection) = self.objection.as_ref().filter(|_| !is_qualified(name)) {
            return Err(objection.failure(&given.0));
        }

        let full_name = self.full_name(name);
        if !is_qualified(&full_name) || full_name.starts_with(":.:") {
            self.client.keep_to_default_context();
        }
        Ok(SubjectName(full_name))
    }

    fn full_name(&self, name: &str) -> String {
        match self.chosen().or(self.of_project.as_ref()) {
            Some(context) if !is_qualified(name) => within(context, name),
            _ => name.to_owned(),
        }
    }

    /// Whether a subject exists, even soft-deleted. One that the caller may not read counts as missing, because a grant
    /// for `a` does not cover the name `a@1`.
    async fn exists(&self, subject: &str) -> Result<bool, Failure> {
        let response = self.client.respond(&calls::versions(subject).flag("deleted", true)).await?;
        Ok(!matches!(response.status().as_u16(), 401 | 403 | 404))
    }
}
