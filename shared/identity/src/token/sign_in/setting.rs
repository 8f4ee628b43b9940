//! Parses and checks a token issuer's `signIn` setting, which configures the sign-in to the web UI with OIDC.

use super::client::{ClientSecret, PARAMETERS, SignInClient};
use crate::read_secret_file;
use crate::token::issuer::https_address;
use http::Uri;
use registrar_net::read_roots;
use serde::Deserialize;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

/// An issuer's `signIn` setting. The members are described in `docs/security/authentication.md`.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(in crate::token) struct SignInSetting {
    client_id: String,
    authorization_url: String,
    token_url: String,
    client_secret_file: Option<PathBuf>,
    client_secret_arn: Option<String>,
    scope: Option<String>,
}

impl SignInSetting {
    pub(in crate::token) fn client(&self, ca_file: Option<&Path>) -> Result<SignInClient, String> {
        if self.client_id.is_empty() {
            return Err("clientId must not be empty".to_owned());
        }
        let scope = self.scope.as_deref().unwrap_or("openid");
        if !scope.split(' ').any(|one| one == "openid") {
            return Err(format!("scope is '{scope}', and must contain openid, with spaces between scopes"));
        }
        Ok(SignInClient {
            id: self.client_id.clone(),
            authorization_url: self.authorization_url()?,
            token_url: endpoint("tokenUrl", &self.token_url)?,
            scope: scope.to_owned(),
            secret: self.secret()?,
            roots: ca_file.map(read_roots).transpose()?,
        })
    }

    fn authorization_url(&self) -> Result<Uri, String> {
        let url = endpoint("authorizationUrl", &self.authorization_url)?;
        // A parameter must not appear twice (RFC 6749 §3.1).
        let mut names = url.query().unwrap_or_default().split('&').filter_map(|field| field.split('=').next());
        if let Some(name) = names.find(|name| PARAMETERS.contains(name)) {
            return Err(format!("authorizationUrl has the parameter {name}, which every sign-in adds; remove it"));
        }
        Ok(url)
    }

    fn secret(&self) -> Result<ClientSecret, String> {
        match (&self.client_secret_file, &self.client_secret_arn) {
            (None, None) => Ok(ClientSecret::Absent),
            (Some(path), None) => secret_in_file(path),
            (None, Some(arn)) if arn.starts_with("arn:") => {
                Ok(ClientSecret::Stored { arn: arn.clone(), secret: Mutex::default() })
            }
            // The value is not repeated: it may be the secret itself.
            (None, Some(_)) => Err("clientSecretArn must be the ARN of a secret in Secrets Manager".to_owned()),
            (Some(_), Some(_)) => Err("give at most one of clientSecretFile and clientSecretArn".to_owned()),
        }
    }
}

fn endpoint(member: &str, text: &str) -> Result<Uri, String> {
    // `Uri` drops a fragment without an error, and takes an empty host.
    https_address(text)
        .filter(|url| !text.contains('#') && url.host().is_some_and(|host| !host.is_empty()))
        .ok_or_else(|| format!("{member} must be an https address without user, password and fragment"))
}

fn secret_in_file(path: &Path) -> Result<ClientSecret, String> {
    match read_secret_file(path)?.as_slice() {
        [] => Err(format!("{} is empty; a public client needs no clientSecretFile", path.display())),
        secret => Ok(ClientSecret::Fixed(secret.to_vec())),
    }
}
