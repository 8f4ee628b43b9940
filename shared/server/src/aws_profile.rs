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
/// The variables that name the profile. Releases of the AWS CLI differ in which of them wins.
const PROFILE_VARIABLES: [&str; 2] = ["AWS_PROFILE", "AWS_DEFAULT_PROFILE"];
/// The keys of a profile, of which each gives it credentials.
const CREDENTIAL_KEYS: [&str; 6] =
    ["aws_access_key_id", "credential_process", "login_session", "role_arn", "sso_session", "sso_start_url"];

/// Why it is unknown in which AWS account a command is meant to act.
#[derive(Debug, thiserror::Error)]
#[expect(missing_docs, reason = "each has its sentence")]
pub enum ProfileError {
    #[error("the AWS profile {name} does not exist; the profiles are: {known}")]
    Missing { name: String, known: String },
    #[error("the AWS profile {name}, which is the source_profile of {role}, does not exist; the profiles are: {known}")]
    MissingSource { name: String, role: String, known: String },
    #[error("the AWS profile {name}, which is the source_profile of {role}, has no credentials")]
    SourceWithoutCredentials { name: String, role: String },
    #[error("{0} is set but empty; unset it, or name an AWS profile")]
    EmptyVariable(&'static str),
    #[error("AWS_PROFILE is {0}, but AWS_DEFAULT_PROFILE is {1}; unset one of them")]
    TwoProfiles(String, String),
}

/// The AWS profile of this process, which is known to exist if it was named.
#[derive(Clone, Debug, Default)]
pub struct AwsProfile {
    /// The name that a setting of registrar or a variable gives, or `None` for the default profile.
    name: Option<String>,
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
    /// Finds the profile that is `chosen`, or else that of `AWS_PROFILE` or `AWS_DEFAULT_PROFILE`, or else the default
    /// one, which need not exist.
    pub async fn find(chosen: Option<&str>) -> Result<Self, ProfileError> {
        let has_keys = variable("AWS_ACCESS_KEY_ID").is_some();
        let name = match chosen {
            Some(name) => Some(name.to_owned()),
            // The keys decide the account, so an unclear profile does no harm.
            None if has_keys => PROFILE_VARIABLES.into_iter().find_map(variable),
            None => named_by_variables()?,
        };
        let mut found = Self { name, ..Self::default() };

        // The SDK reports files that cannot be parsed, once it needs them.
        let Some(profiles) = read_profiles(&EnvConfigFiles::default()).await else { return Ok(found) };
        if let Some(name) = found.name.clone().filter(|name| profiles.get_profile(name).is_none()) {
            return Err(ProfileError::Missing { name, known: names_of(&profiles) });
        }

        let name = found.name.as_deref().unwrap_or(DEFAULT_PROFILE);
        if has_keys {
            found.warnings.extend(chosen.map(|_| {
                format!("AWS_ACCESS_KEY_ID is used instead of the AWS profile {name}; unset it to use the profile")
            }));
        } else if let Some(profile) = profiles.get_profile(name) {
            let source = source_of(&profiles, profile)?;
            found.warnings.extend(ignored_keys(source).await);
            found.sign_in_command = sign_in_command(source);
        }
        Ok(found)
    }

    /// Loads the SDK's configuration. Each call reads the profile's files anew.
    pub async fn load_config(&self, options: ClientOptions, region: Option<String>) -> SdkConfig {
        let mut loader = aws_config::defaults(BehaviorVersion::latest()).http_client(sdk_client(options));
        loader = loader.profile_name(self.name.as_deref().unwrap_or(DEFAULT_PROFILE));
        if let Some(region) = region {
            loader = loader.region(Region::new(region));
        }

        let config = Box::pin(loader.load()).await;
        match config.credentials_provider().zip(self.sign_in_command.clone()) {
            Some((source, command)) => config.into_builder().credentials_provider(advising(source, command)).build(),
            None => config,
        }
    }
}

/// Returns the profile that the variables name, if they name one.
fn named_by_variables() -> Result<Option<String>, ProfileError> {
    let is_empty = |name: &&str| std::env::var_os(name).is_some_and(|value| value.is_empty());
    if let Some(name) = PROFILE_VARIABLES.into_iter().find(is_empty) {
        return Err(ProfileError::EmptyVariable(name));
    }

    match PROFILE_VARIABLES.map(variable) {
        [Some(one), Some(other)] if one != other => Err(ProfileError::TwoProfiles(one, other)),
        [one, other] => Ok(one.or(other)),
    }
}

fn names_of(profiles: &ProfileSet) -> String {
    let mut names: Vec<_> = profiles.profiles().collect();
    names.sort_unstable();
    if names.is_empty() { "none".to_owned() } else { name_some(&names) }
}

/// Returns the profile whose credentials are used first: `profile` itself, or the one from which it assumes its role.
/// Fails if that chain is broken.
fn source_of<'a>(profiles: &'a ProfileSet, mut profile: &'a Profile) -> Result<&'a Profile, ProfileError> {
    for _ in 0..MAX_SOURCES {
        let Some(name) = profile.get("role_arn").and(profile.get("source_profile")) else { break };
        let role = profile.name().to_owned();
        let name = name.to_owned();
        let Some(source) = profiles.get_profile(&name) else {
            return Err(ProfileError::MissingSource { name, role, known: names_of(profiles) });
        };
        if CREDENTIAL_KEYS.iter().all(|key| source.get(key).is_none()) {
            return Err(ProfileError::SourceWithoutCredentials { name, role });
        }

        profile = source;
        // The keys of a source end the chain, also if it has a role of its own.
        if source.get("aws_access_key_id").is_some() {
            break;
        }
    }
    Ok(profile)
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
