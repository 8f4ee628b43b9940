//! The flag of commands that delete or disable. The API follows an alias, so they could destroy a subject that the user
//! has not named.

use crate::failure::{Exit, Failure};
use crate::output::note;
use crate::subjects::SubjectName;
use clap::Args;
use registrar_client::calls::{self, Setting};
use registrar_client::{ErrorKind, RegistryClient, Transport};
use registrar_model::Subject;

#[derive(Debug, Args)]
pub(crate) struct AliasFlag {
    /// If the subject is an alias, act on its target
    #[arg(long)]
    follow_alias: bool,
}

impl AliasFlag {
    /// Guards a command that deletes or disables: it fails if the subject is an alias, or if that cannot be found out,
    /// unless `--follow-alias` is set. The error or a note names the alias's target.
    pub(crate) async fn check(&self, client: &RegistryClient, subject: &SubjectName) -> Result<(), Failure> {
        self.check_members(client, subject, &["alias"]).await
    }

    /// Fails if the subject's configuration redirects its DEKs to another subject, unless `--follow-alias` is set. The
    /// option `aliasForDeks` does that, or else the option `alias`.
    pub(crate) async fn check_for_deks(&self, client: &RegistryClient, subject: &SubjectName) -> Result<(), Failure> {
        self.check_members(client, subject, &["aliasForDeks", "alias"]).await
    }

    /// Fails if the subject is an alias, or may be one, unless `--follow-alias` is set. `alias_options` names the
    /// options of the subject's configuration that can hold an alias. The first one that is set counts.
    async fn check_members(
        &self,
        client: &RegistryClient,
        subject: &SubjectName,
        alias_options: &[&str],
    ) -> Result<(), Failure> {
        let config = match client.typed().call(calls::setting(Setting::Config, subject)).await {
            Ok(config) => config,
            // A registry without settings for subjects has no aliases.
            Err(failure) if failure.is_not_found() || matches!(failure.kind, ErrorKind::UnknownRoute(_)) => {
                return Ok(());
            }
            Err(failure) if self.follow_alias => {
                note(&format!("it is unknown whether {subject} is an alias: {failure}"));
                return Ok(());
            }
            Err(failure) => {
                let why =
                    format!("{failure}; nothing is changed, since {subject} may be an alias (--follow-alias goes on)");
                return Err(Failure::from(failure).exit.because(why));
            }
        };

        let given_subject = Subject::parse(&subject.to_string());
        let alias = alias_options.iter().find_map(|&option| config[option].as_str().filter(|alias| !alias.is_empty()));
        let Some(alias) = alias else { return Ok(()) };
        let target = given_subject.alias_target(alias);
        if target == given_subject {
            return Ok(());
        }

        if self.follow_alias {
            note(&format!("{subject} is an alias, so this acts on {target}"));
            return Ok(());
        }
        Err(Exit::Usage.because(format!(
            "{subject} is an alias of {target}, so nothing is changed; name {target} or add --follow-alias. The alias itself is a \
             part of the configuration of {subject}"
        )))
    }
}
