//! Which subject and version a name on the command line means (`docs/guides/contexts.md`).
//!
//! A command takes a subject's name as a `SubjectArgument`, and leaves the choice of its context to `SubjectResolver`.
//! A user who has explicitly chosen the default context must not get a subject of another one. The API client is then
//! told to ignore a context in the registry's URL, and to reject responses from other contexts.

use super::names::{SubjectArgument, SubjectName, VersionName, parse_version};
use crate::failure::{Exit, Failure};
use crate::output::note;
use clap::Args;
use registrar_client::{RegistryClient, Transport, calls};
use registrar_model::{ContextName, Subject};
use registrar_schema_files::Project;
use std::path::Path;

// Clap would show a doc comment as the description of a command.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct ProjectFlags {
    /// Use this environment of registrar.toml, with its context
    #[arg(long = "env", global = true, value_name = "NAME")]
    pub(crate) environment: Option<String>,
}

/// What a command does with a subject. That decides whether a name without a context means the subject in the context
/// that `registrar.toml` names.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Intent {
    /// The command only reads. A name without a context means the subject in the context of `registrar.toml`, if it
    /// exists there and neither `--env` nor the URL names a context.
    Read,
    /// The command changes a subject without sending a file. Unless `--env` or the URL names a context, a name without
    /// one is refused as ambiguous if the context of `registrar.toml` has that subject. Scripts rely on such a command
    /// acting on the default context.
    Change,
    /// The command compares a file of the project with its subject.
    CompareFile,
    /// The command says whether registering a file would pass. Like a registration, it is refused if `--env` means the
    /// default context while the URL names another.
    PredictWrite,
    /// The command registers a file of the project.
    SendFile,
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

fn is_qualified(name: &str) -> bool {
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

        let resolver = Self { client, choice, of_project };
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

    /// Refuses a change for which `--env` and the URL name different contexts.
    pub(crate) fn refuse_other_url_context(&self) -> Result<(), Failure> {
        match (&self.choice, self.client.url_context()) {
            (ContextChoice::Environment { name, context }, Some(of_url)) if of_url != *context => Err(Exit::Usage.because(format!(
                "nothing is changed: the environment {name} has the context :{}:, but the URL ends in another, :{}:; name only one of them",
                context.as_str(),
                of_url.as_str()
            ))),
            _ => Ok(()),
        }
    }

    /// Refuses a write, or the dry run of one, if `--env` means the default context while the URL names another.
    /// Scripts may rely on the URL's context being used then, so the write must not silently go elsewhere.
    pub(crate) fn check_target(&self, intent: Intent) -> Result<(), Failure> {
        if matches!(intent, Intent::Change | Intent::SendFile | Intent::PredictWrite)
            && self.chosen().is_some_and(ContextName::is_default)
        {
            self.refuse_other_url_context()?;
        }
        Ok(())
    }

    /// Resolves a subject argument to the name that Kafka clients have probably sent, even if no such subject exists.
    /// If it picks the context of `registrar.toml` although the subject is missing there, it also returns the name
    /// without that context, as a second candidate.
    pub(crate) async fn as_clients_send(
        &self,
        given: &SubjectArgument,
    ) -> Result<(SubjectName, Option<SubjectName>), Failure> {
        match &self.of_project {
            Some(project) if self.chosen().is_none() && !is_qualified(&given.0) && !given.0.contains('@') => {
                let in_project = within(project, &given.0);
                if self.exists(&in_project).await? {
                    return Ok((SubjectName(in_project), None));
                }
                if !self.exists(&given.0).await? || self.has_refusals(&in_project).await {
                    return Ok((SubjectName(in_project), Some(SubjectName(given.0.clone()))));
                }
            }
            _ => {}
        }
        Ok((self.subject(given, Intent::Read).await?, None))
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

    /// Resolves the subject argument of a command that takes no version to the subject's full name, with its context.
    pub(crate) async fn subject(&self, given: &SubjectArgument, intent: Intent) -> Result<SubjectName, Failure> {
        if matches!(intent, Intent::Read | Intent::CompareFile | Intent::PredictWrite) {
            match self.versioned(given, None, intent).await? {
                (subject, None) => return Ok(subject),
                (subject, Some(version)) if self.exists(subject.as_str()).await? => {
                    if version != VersionName::Latest {
                        note(&format!("@{version} is ignored, because this command takes all of {subject}"));
                    }
                    return Ok(subject);
                }
                _ => {}
            }
        }
        self.in_context(&given.0, given, intent).await
    }

    /// Resolves an optional subject argument to its full name. Without one, it returns the context that `--env` or the
    /// URL has chosen, if any.
    pub(crate) async fn subject_or_scope(
        &self,
        given: Option<&SubjectArgument>,
        intent: Intent,
    ) -> Result<Option<SubjectName>, Failure> {
        match given {
            Some(given) => self.subject(given, intent).await.map(Some),
            None => self.check_target(intent).map(|()| self.scope()),
        }
    }

    /// Resolves an argument to a subject's full name and a version. It splits `SUBJECT@VERSION`, unless a flag names
    /// the version or a subject has that whole name.
    pub(crate) async fn versioned(
        &self,
        given: &SubjectArgument,
        flag: Option<VersionName>,
        intent: Intent,
    ) -> Result<(SubjectName, Option<VersionName>), Failure> {
        if flag.is_none()
            && let Ok((name, version)) = parse_version(&given.0)
            && name != *given
            && !self.exists(&self.pattern(&given.0)).await?
            && self.find_in_project(&given.0).await?.is_none()
        {
            return Ok((self.in_context(&name.0, given, intent).await?, Some(version)));
        }
        Ok((self.in_context(&given.0, given, intent).await?, flag))
    }

    /// Decides in which context a subject name from the command line lies, and returns its full name. `name` is the
    /// argument `given`, without any `@VERSION`.
    ///
    /// A name with a context of its own, such as `:.team:orders`, stays as it is. Otherwise the context comes from
    /// `registrar.toml`, or is chosen with `--env` or the URL. What the command intends to do decides between them.
    async fn in_context(&self, name: &str, given: &SubjectArgument, intent: Intent) -> Result<SubjectName, Failure> {
        if is_qualified(name) {
            if name.starts_with(":.:") {
                self.client.keep_to_default_context();
            }
            return Ok(SubjectName(name.to_owned()));
        }

        self.check_target(intent)?;
        let Some(project_context) = &self.of_project else { return Ok(SubjectName(self.pattern(name))) };

        let full_name = match intent {
            Intent::SendFile => self.name_to_register(project_context, name),
            Intent::CompareFile | Intent::PredictWrite => self.name_to_compare(project_context, name),
            Intent::Read | Intent::Change => self.name_to_read_or_change(project_context, name, given, intent).await?,
        };
        Ok(SubjectName(full_name))
    }

    /// Returns the subject under which a project's file is registered, which is always in the project's context.
    fn name_to_register(&self, project_context: &ContextName, name: &str) -> String {
        self.warn_of_other_url_context();
        within(project_context, name)
    }

    /// Returns the subject with which a project's file is compared. A context from `--env` or the URL takes precedence
    /// over that of `registrar.toml`, with a warning if the file would be registered elsewhere.
    fn name_to_compare(&self, project_context: &ContextName, name: &str) -> String {
        let Some(chosen_context) = self.chosen() else { return self.name_to_register(project_context, name) };

        let chosen_name = within(chosen_context, name);
        if chosen_context != project_context {
            let name_in_project = within(project_context, name);
            note(&format!(
                "warning: this compares with {chosen_name} of the URL, but push and register write to {name_in_project}"
            ));
        }
        chosen_name
    }

    /// Returns the full subject name for a command that sends no file. A context from `--env` or the URL takes
    /// precedence. Otherwise that of `registrar.toml` counts only if it has the subject, and a change is then refused
    /// as ambiguous.
    async fn name_to_read_or_change(
        &self,
        project_context: &ContextName,
        name: &str,
        given: &SubjectArgument,
        intent: Intent,
    ) -> Result<String, Failure> {
        if let Some(chosen_context) = self.chosen() {
            return Ok(within(chosen_context, name));
        }

        let name_in_project = within(project_context, name);
        if self.find_in_project(name).await?.is_none() {
            note(&format!("the project's context has no {name_in_project}, so {name} is taken as outside a project"));
            return Ok(name.to_owned());
        }
        if intent == Intent::Read {
            return Ok(name_in_project);
        }

        // Without its `@VERSION`, the advised name would mean the whole subject.
        let argument = &given.0;
        let argument_in_project = within(project_context, argument);
        Err(Exit::Usage.because(format!(
            "nothing is changed, because {argument} is ambiguous here; write {argument_in_project} for the subject of \
             this project, or :.:{argument} for that of the default context"
        )))
    }

    /// Warns if the registry's URL names another context than `registrar.toml` does, because a project's files are
    /// registered in the context of `registrar.toml`.
    pub(crate) fn warn_of_other_url_context(&self) {
        if let Some((of_url, project)) = self.client.url_context().zip(self.of_project.as_ref())
            && of_url != *project
        {
            note(&format!(
                "warning: this writes to the context {} of registrar.toml, and not to {} of the URL",
                project.as_str(),
                of_url.as_str()
            ));
        }
    }

    async fn find_in_project(&self, name: &str) -> Result<Option<String>, Failure> {
        let Some(project) = self.of_project.as_ref() else { return Ok(None) };
        if self.chosen().is_some() || is_qualified(name) {
            return Ok(None);
        }

        let subject = within(project, name);
        let has_drafts =
            async || self.client.call(calls::drafts::list(&subject)).await.is_ok_and(|all| !all.is_empty());
        let is_there = if name.contains('*') {
            !super::no_effect::matching(self.client, &subject).await.is_empty()
        } else {
            self.exists(&subject).await? || has_drafts().await
        };
        Ok(is_there.then_some(subject))
    }

    /// Whether a subject exists, even soft-deleted. One that the caller may not read counts as missing, because a grant
    /// for `a` does not cover the name `a@1`.
    async fn exists(&self, subject: &str) -> Result<bool, Failure> {
        let response = self.client.respond(&calls::versions(subject).flag("deleted", true)).await?;
        Ok(!matches!(response.status().as_u16(), 401 | 403 | 404))
    }
}
