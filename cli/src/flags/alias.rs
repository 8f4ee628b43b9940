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
    /// Refuses an alias unless the flag is set, and names its target either way.
    pub(crate) async fn check(&self, client: &RegistryClient, subject: &SubjectName) -> Result<(), Failure> {
        self.check_members(client, subject, &["alias"]).await
    }

    /// The same for a DEK, which has an alias of its own.
    pub(crate) async fn check_for_deks(&self, client: &RegistryClient, subject: &SubjectName) -> Result<(), Failure> {
        self.check_members(client, subject, &["aliasForDeks", "alias"]).await
    }

    async fn check_members(
        &self,
        client: &RegistryClient,
        subject: &SubjectName,
        members: &[&str],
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

        let named = Subject::parse(&subject.to_string());
        let alias = members.iter().find_map(|&member| config[member].as_str().filter(|alias| !alias.is_empty()));
        match alias.map(|alias| named.alias_target(alias)).filter(|target| *target != named) {
            None => Ok(()),
            Some(target) if self.follow_alias => {
                note(&format!("{subject} is an alias, so this acts on {target}"));
                Ok(())
            }
            Some(target) => Err(Exit::Usage.because(format!(
                "{subject} is an alias of {target}, so nothing is changed; name {target} or add --follow-alias. The alias itself is a \
                 part of the configuration of {subject}"
            ))),
        }
    }
}
