//! The AWS profile that a command uses, and the SDK's configuration for it. The SDK passes over a missing profile to the
//! machine's role, and has other preferences than the AWS CLI, so a command could act in another account than was meant.

use aws_config::profile::{Profile, ProfileSet};
use aws_config::{BehaviorVersion, Region, SdkConfig};
use aws_credential_types::credential_fn::provide_credentials_fn;
use aws_credential_types::provider::error::CredentialsError;
use aws_credential_types::provider::{ProvideCredentials, SharedCredentialsProvider};
use aws_runtime::env_config::file::EnvConfigFiles;
use aws_types::os_shim_internal::{Env, Fs};
use registrar_net::ClientOptions;
use registrar_net::aws::{EndedSignIn, root_cause, sdk_client};
use registrar_text::{name_some, shell_word};

const DEFAULT_PROFILE: &str = "default";
/// The most profiles that are followed along `source_profile`, which may form a cycle.
const MAX_SOURCES: usize = 10;

/// A named AWS profile that neither the configuration file nor the credentials file has.
#[derive(Debug, thiserror::Error)]
#[error("the AWS profile {name} does not exist; the profiles are: {}", if known.is_empty() { "none".to_owned() } else { name_some(known) })]
pub struct MissingProfile {
    name: String,
    known: Vec<String>,
}

/// The AWS profile of this process, which is known to exist if it was named.
#[derive(Clone, Debug, Default)]
pub struct AwsProfile {
    /// The name that a setting of registrar gives. Otherwise the SDK reads `AWS_PROFILE`.
    chosen: Option<String>,
    /// The command that renews the profile's sign-in, if it has one.
    sign_in_command: Option<String>,
    /// The ways in which the AWS CLI would choose other credentials, for the user.
    pub warnings: Vec<String>,
}

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

async fn read_profiles(files: &EnvConfigFiles) -> Option<ProfileSet> {
    aws_config::profile::load(&Fs::real(), &Env::real(), files, None).await.ok()
}

impl AwsProfile {
    /// Finds the profile that is `chosen`, or else that of `AWS_PROFILE`, or else the default one, which need not exist.
    pub async fn find(chosen: Option<&str>) -> Result<Self, MissingProfile> {
        let mut found = Self { chosen: chosen.map(str::to_owned), ..Self::default() };
        // The SDK reports files that cannot be parsed, once it needs them.
        let Some(profiles) = read_profiles(&EnvConfigFiles::default()).await else { return Ok(found) };
        let named = found.chosen.clone().or_else(|| variable("AWS_PROFILE"));
        if let Some(name) = named.clone().filter(|name| profiles.get_profile(name).is_none()) {
            let mut known: Vec<_> = profiles.profiles().map(str::to_owned).collect();
            known.sort_unstable();
            return Err(MissingProfile { name, known });
        }

        let name = named.as_deref().unwrap_or(DEFAULT_PROFILE);
        if variable("AWS_ACCESS_KEY_ID").is_some() {
            found.warnings.extend(chosen.map(|_| {
                format!("AWS_ACCESS_KEY_ID is used instead of the AWS profile {name}; unset it to use the profile")
            }));
            return Ok(found);
        }

        if let Some(other) = variable("AWS_DEFAULT_PROFILE").filter(|other| named.is_none() && other != name) {
            found.warnings.push(format!(
                "AWS_DEFAULT_PROFILE is ignored, so the credentials are not those of {other}, unlike in the AWS CLI; set AWS_PROFILE={}",
                shell_word(&other)
            ));
        }
        if let Some(source) = source_of(&profiles, name) {
            found.warnings.extend(ignored_keys(source).await);
            found.sign_in_command = sign_in_command(source);
        }
        Ok(found)
    }

    /// Loads the SDK's configuration. Each call reads the profile's files anew.
    pub async fn load_config(&self, options: ClientOptions, region: Option<String>) -> SdkConfig {
        let mut loader = aws_config::defaults(BehaviorVersion::latest()).http_client(sdk_client(options));
        if let Some(region) = region {
            loader = loader.region(Region::new(region));
        }
        if let Some(name) = &self.chosen {
            loader = loader.profile_name(name);
        }

        let config = Box::pin(loader.load()).await;
        match config.credentials_provider().zip(self.sign_in_command.clone()) {
            Some((source, command)) => config.into_builder().credentials_provider(advising(source, command)).build(),
            None => config,
        }
    }
}

/// Returns the profile whose credentials are used first: `name` itself, or the one from which it assumes its role.
fn source_of<'a>(profiles: &'a ProfileSet, name: &str) -> Option<&'a Profile> {
    let source = |profile: &&'a Profile| profiles.get_profile(profile.get("source_profile")?);
    std::iter::successors(profiles.get_profile(name), source).take(MAX_SOURCES).last()
}

fn sign_in_command(profile: &Profile) -> Option<String> {
    let has = |key| profile.get(key).is_some();
    let command = if has("sso_session") || has("sso_start_url") {
        "aws sso login"
    } else if has("login_session") {
        "aws login"
    } else {
        return None;
    };
    Some(format!("{command} --profile {}", shell_word(profile.name())))
}

/// Returns a warning if the credentials file has keys for `profile`, which the AWS CLI prefers and the SDK does not.
async fn ignored_keys(profile: &Profile) -> Option<String> {
    let preferred = ["login_session", "credential_process"].into_iter().find(|key| profile.get(key).is_some())?;
    let credentials_file = EnvConfigFiles::builder().include_default_credentials_file(true).build();
    read_profiles(&credentials_file).await?.get_profile(profile.name())?.get("aws_access_key_id")?;
    Some(format!(
        "the AWS profile {} has both keys and {preferred}; its keys are ignored, unlike in the AWS CLI, so keep only one of the two",
        profile.name()
    ))
}

/// Returns the credentials of `source`, with errors that advise the `command` which signs in again.
fn advising(source: SharedCredentialsProvider, command: String) -> SharedCredentialsProvider {
    SharedCredentialsProvider::new(provide_credentials_fn(move || {
        let (source, command) = (source.clone(), command.clone());
        async move {
            source.provide_credentials().await.map_err(|error| {
                let advice =
                    format!("the AWS sign-in may have ended ({}); renew it with `{command}`", root_cause(&error));
                CredentialsError::provider_error(EndedSignIn(advice))
            })
        }
    }))
}
