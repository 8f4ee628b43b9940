//! Reads a connection profile, the URL and credentials of a registry, from the profiles file or from the environment.
//!
//! The two sources are never mixed, so the credentials of one registry do not reach another.

use crate::failure::{Exit, Failure};
use registrar_identity::read_secret_text;
use registrar_settings::declared;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use strum::{EnumString, IntoStaticStr, VariantArray};

/// One setting of a connection profile. It has a key in the profiles file, and an environment variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, EnumString, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub(super) enum Setting {
    Url,
    ApiKeyFile,
    ApiKey,
    ApiKeyHeader,
    BearerToken,
    BasicAuthFile,
    BasicAuth,
    OauthTokenUrl,
    OauthClientId,
    OauthClientSecretFile,
    OauthClientSecret,
    OauthScope,
    LogicalCluster,
    IdentityPoolId,
    Sigv4Service,
    Sigv4Region,
    Sigv4Profile,
    CaFile,
    ClientCertFile,
    ClientKeyFile,
    Timeout,
    Retries,
}

impl Setting {
    fn key(self) -> &'static str {
        self.into()
    }

    fn variable(self) -> &'static str {
        match self {
            Self::Url => declared::SCHEMA_REGISTRY_URL.name(),
            Self::ApiKeyFile => declared::REGISTRAR_API_KEY_FILE.name(),
            Self::ApiKey => declared::REGISTRAR_API_KEY.name(),
            Self::ApiKeyHeader => declared::REGISTRAR_API_KEY_HEADER.name(),
            Self::BearerToken => declared::SCHEMA_REGISTRY_BEARER_AUTH_TOKEN.name(),
            Self::BasicAuthFile => declared::REGISTRAR_BASIC_AUTH_FILE.name(),
            Self::BasicAuth => declared::SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO.name(),
            Self::OauthTokenUrl => declared::REGISTRAR_OAUTH_TOKEN_URL.name(),
            Self::OauthClientId => declared::REGISTRAR_OAUTH_CLIENT_ID.name(),
            Self::OauthClientSecretFile => declared::REGISTRAR_OAUTH_CLIENT_SECRET_FILE.name(),
            Self::OauthClientSecret => declared::REGISTRAR_OAUTH_CLIENT_SECRET.name(),
            Self::OauthScope => declared::REGISTRAR_OAUTH_SCOPE.name(),
            Self::LogicalCluster => declared::REGISTRAR_LOGICAL_CLUSTER.name(),
            Self::IdentityPoolId => declared::REGISTRAR_IDENTITY_POOL_ID.name(),
            Self::Sigv4Service => declared::REGISTRAR_SIGV4_SERVICE.name(),
            Self::Sigv4Region => declared::REGISTRAR_SIGV4_REGION.name(),
            Self::Sigv4Profile => declared::REGISTRAR_SIGV4_PROFILE.name(),
            Self::CaFile => declared::REGISTRAR_CA_FILE.name(),
            Self::ClientCertFile => declared::REGISTRAR_CLIENT_CERT_FILE.name(),
            Self::ClientKeyFile => declared::REGISTRAR_CLIENT_KEY_FILE.name(),
            Self::Timeout => declared::REGISTRAR_CLIENT_TIMEOUT.name(),
            Self::Retries => declared::REGISTRAR_CLIENT_RETRIES.name(),
        }
    }
}

/// The connection settings for one registry, such as its URL and credentials. The type has no `Debug`, since it holds
/// secrets.
#[derive(Clone)]
pub(crate) struct Profile {
    values: BTreeMap<Setting, String>,
    origin: ProfileOrigin,
}

#[derive(Clone)]
enum ProfileOrigin {
    Environment { prefix: &'static str },
    File { name: String, is_of_source: bool },
}

/// Returns the value of an environment variable, or `None` if it is unset, empty or not UTF-8.
pub(crate) fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

impl Profile {
    /// Returns a profile in which nothing is set, for a request that goes to AWS and not to a registry.
    pub(super) fn empty() -> Self {
        Self { values: std::iter::empty().collect(), origin: ProfileOrigin::Environment { prefix: "" } }
    }

    /// Chooses the connection settings of a command. It takes the first of: the profile `name`, the `url`, the profile
    /// or the URL that the environment names, and the profile `default`. Given both `name` and `url`, it takes that
    /// profile with that URL.
    ///
    /// `prefix` is put before the name of each environment variable, such as `SOURCE_` for the source of an import.
    /// With a prefix, the profile `default` is not tried.
    pub(crate) fn choose(url: Option<&str>, name: Option<&str>, prefix: &'static str) -> Result<Self, Failure> {
        let prefixed = |name: &str| variable(&format!("{prefix}{name}"));
        let mut name = name.map(str::to_owned);
        if name.is_none() && url.is_none() {
            name = prefixed(declared::REGISTRAR_PROFILE.name());
        }
        if let Some(name) = name {
            let missing = || Exit::Usage.because(format!("there is no profile {name} in {}", file().display()));
            let profile = Self::read(&name)?.ok_or_else(missing)?.with(Setting::Url, url);
            return Ok(Self { origin: ProfileOrigin::File { name, is_of_source: !prefix.is_empty() }, ..profile });
        }

        let values = Setting::VARIANTS.iter().filter_map(|&setting| Some((setting, prefixed(setting.variable())?)));
        let profile =
            Self { values: values.collect(), origin: ProfileOrigin::Environment { prefix } }.with(Setting::Url, url);
        if profile.get(Setting::Url).is_some() || !prefix.is_empty() {
            return Ok(profile);
        }

        Self::read("default")?.ok_or_else(super::missing_registry::no_registry)
    }

    fn read(name: &str) -> Result<Option<Self>, Failure> {
        let path = file();
        if !path.exists() {
            return Ok(None);
        }
        let text = read_secret_text(&path).map_err(|why| Exit::Usage.because(why))?;
        Self::parse(&text, name, path.parent().unwrap_or(&path))
            .map_err(|why| Exit::Usage.because(format!("{}: {why}", path.display())))
    }

    fn parse(text: &str, name: &str, folder: &Path) -> Result<Option<Self>, String> {
        // The parser's own message quotes the line, which may have a secret.
        let profiles = text.parse::<toml::Table>().map_err(|error| {
            let before = text.get(..error.span().map_or(0, |span| span.start)).unwrap_or(text);
            format!("line {} is not valid TOML", before.split('\n').count())
        })?;
        let Some(table) = profiles.get(name).and_then(toml::Value::as_table) else { return Ok(None) };
        let mut values = BTreeMap::new();
        for (key, value) in table {
            let setting = key
                .parse()
                .map_err(|_| format!("{name}.{key} is not a setting; docs/guides/command-line.md lists them"))?;
            let value = match value {
                toml::Value::String(path) if key.ends_with("_file") => {
                    let path =
                        registrar_text::expand_home(path.as_ref()).map_err(|why| format!("{name}.{key}: {why}"))?;
                    folder.join(path).display().to_string()
                }
                toml::Value::String(text) => text.clone(),
                toml::Value::Integer(number) => number.to_string(),
                _ => return Err(format!("{name}.{key} must be a string or a whole number")),
            };
            values.insert(setting, value);
        }
        Ok(Some(Self { values, origin: ProfileOrigin::File { name: name.to_owned(), is_of_source: false } }))
    }

    pub(super) fn with(mut self, setting: Setting, flag: Option<&str>) -> Self {
        self.values.extend(flag.map(|value| (setting, value.to_owned())));
        self
    }

    pub(super) fn without(mut self, setting: Setting) -> Self {
        self.values.remove(&setting);
        self
    }

    pub(super) fn get(&self, setting: Setting) -> Option<&str> {
        // A value may come from a secret that was made with `echo`.
        self.values.get(&setting).map(|value| without_final_blank_lines(value))
    }

    pub(super) fn required(&self, setting: Setting) -> Result<&str, String> {
        self.get(setting).ok_or_else(|| self.missing(setting))
    }

    pub(super) fn missing(&self, setting: Setting) -> String {
        format!("{} is not set", self.name_of(setting))
    }

    pub(super) fn number<T: FromStr>(&self, setting: Setting) -> Result<Option<T>, String> {
        let parse =
            |text: &str| text.parse().map_err(|_| format!("{text} is not a valid number for {}", setting.key()));
        self.get(setting).map(parse).transpose()
    }

    /// Returns a secret that has two settings: the content of the file that the setting `file` names, or else the value
    /// of the setting `inline`. Returns `None` if neither is set.
    pub(super) fn secret(&self, file: Setting, inline: Setting) -> Result<Option<String>, String> {
        let Some(path) = self.get(file).map(Path::new) else { return Ok(self.get(inline).map(str::to_owned)) };
        // The value is not repeated: it may be the secret itself.
        if !path.exists() {
            return Err(format!("{} names no file", self.name_of(file)));
        }
        let secret = without_final_blank_lines(&read_secret_text(path)?).to_owned();
        if secret.is_empty() {
            crate::output::note(&format!("{} names an empty file", self.name_of(file)));
        }
        Ok(Some(secret))
    }

    /// Returns a sentence on where the credentials of an import's source registry are set: in which variables, or in
    /// which profile. Returns `None` if this profile is not for such a source.
    pub(super) fn origin_of_source_credentials(&self) -> Option<String> {
        match &self.origin {
            ProfileOrigin::Environment { prefix: "" } | ProfileOrigin::File { is_of_source: false, .. } => None,
            ProfileOrigin::Environment { prefix } => Some(format!(
                "the source's credentials come from variables that begin with {prefix}, such as {} or {}",
                self.name_of(Setting::BasicAuth),
                self.name_of(Setting::ApiKeyFile)
            )),
            ProfileOrigin::File { name, .. } => {
                Some(format!("the source's credentials come from the profile {name} in {}", file().display()))
            }
        }
    }

    /// Returns the name of a setting for messages: its environment variable, or its key in the profiles file.
    pub(super) fn name_of(&self, setting: Setting) -> String {
        match &self.origin {
            ProfileOrigin::Environment { prefix } => format!("{prefix}{}", setting.variable()),
            ProfileOrigin::File { name, .. } => format!("{} of the profile {name}", setting.key()),
        }
    }
}

/// Removes the blank lines after a secret. Spaces on its own line stay, because a password may end with one.
fn without_final_blank_lines(text: &str) -> &str {
    let mut secret = registrar_text::secret(text);
    while let Some((before, last_line)) = secret.rsplit_once(['\n', '\r'])
        && last_line.trim().is_empty()
    {
        secret = before;
    }
    secret
}

fn file() -> PathBuf {
    let folder = || variable("XDG_CONFIG_HOME").unwrap_or_else(|| variable("HOME").unwrap_or_default() + "/.config");
    variable(declared::REGISTRAR_PROFILES_FILE.name()).unwrap_or_else(|| folder() + "/registrar/profiles.toml").into()
}
