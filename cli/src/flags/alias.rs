//! The flag `--follow-alias` of commands that delete or disable. The API follows an alias, so they could destroy a
//! subject that the user has not named.

use crate::failure::{Exit, Failure};
use crate::output::note;
use crate::subjects::SubjectName;
use clap::Args;
use registrar_client::calls::{self, Setting};
use registrar_client::view::{Absence, ScopeConfig};
use registrar_client::{RegistryClient, Transport};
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
        self.check_target(client, subject, ScopeConfig::alias_target).await
    }

    /// Fails if the subject's configuration redirects its DEKs to another subject, unless `--follow-alias` is set. The
    /// option `aliasForDeks` does that, or else the option `alias`.
    pub(crate) async fn check_for_deks(&self, client: &RegistryClient, subject: &SubjectName) -> Result<(), Failure> {
        self.check_target(client, subject, ScopeConfig::dek_alias_target).await
    }

    /// Fails if the subject is an alias, or may be one, unless `--follow-alias` is set. `target_in` reads the
    /// alias's target from the subject's configuration.
    async fn check_target(
        &self,
        client: &RegistryClient,
        subject: &SubjectName,
        target_in: fn(&ScopeConfig, &str) -> Option<Subject>,
    ) -> Result<(), Failure> {
        let config = match client.call(calls::setting(Setting::Config, subject).read_as()).await {
            Ok(config) => config,
            // A registry without settings for subjects has no aliases.
            Err(failure) if Absence::is_missing(&failure) => {
                return Ok(());
            }
            Err(failure) if self.follow_alias => {
                note(&format!("it is unknown whether {subject} is an alias: {failure}"));
                return Ok(());
            }
            Err(failure) => {
                let why =
                    format!("{failure}; nothing is changed, since {subject} may be an alias (--follow-alias goes on)");
                return Err(failure.kind.because(why));
            }
        };

        let name = subject.to_string();
        let Some(target) = target_in(&config, &name) else { return Ok(()) };
        if target == Subject::parse(&name) {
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
