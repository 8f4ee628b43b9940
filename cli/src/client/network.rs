//! Builds the HTTP client of a remote registry from a connection profile. Credentials are never arguments, which every
//! user of the machine can see.

use super::aws;
use super::profile::{Profile, Setting};
use crate::output::note;
use http::{HeaderMap, HeaderValue, Uri};
use registrar_client::{Credentials, Remote, TokenSource};
use registrar_identity::read_secret_file;
use registrar_net::{ClientOptions, HttpsClient, Proxies, Trust, read_certificates, read_roots};
use registrar_settings::declared;
use rustls::pki_types::PrivateKeyDer;
use rustls::pki_types::pem::PemObject;
use rustls::sign::CertifiedKey;
use std::num::NonZeroU32;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

const NO_URL: &str = "the URL is not http://HOST or https://HOST, with an optional port and path";
const DEFAULT_RETRIES: u16 = declared::REGISTRAR_CLIENT_RETRIES.kind.default;
const DEFAULT_TIMEOUT_SECONDS: u32 = declared::REGISTRAR_CLIENT_TIMEOUT.kind.default;

pub(super) async fn remote(profile: &Profile) -> Result<Remote, String> {
    let urls = profile.required(Setting::Url)?.split(',').map(checked_url).collect::<Result<Vec<_>, _>>()?;
    let credentials = credentials(profile).await?;
    if credentials.is_some() {
        urls.iter().for_each(warn_if_unencrypted);
    }
    let retries = profile.number(Setting::Retries)?.unwrap_or(DEFAULT_RETRIES);
    let headers = cloud_headers(profile)?;
    let advice = credentials_advice(profile, credentials.as_ref());

    let remote = Remote::new(https_client(profile, &urls)?, &urls, retries, credentials, headers)?;
    Ok(remote.with_credentials_advice(advice))
}

/// Returns the hints to print after a 401: where the credentials for an import's source are set, and that the
/// password ends with a space. Returns `None` if neither applies.
fn credentials_advice(profile: &Profile, credentials: Option<&Credentials>) -> Option<String> {
    let mut advice = Vec::from_iter(profile.origin_of_source_credentials());
    if let Some(Credentials::Basic(user_info)) = credentials
        && user_info.ends_with(char::is_whitespace)
    {
        advice.push("the password ends with a space, which was sent as part of it".to_owned());
    }

    if advice.is_empty() { None } else { Some(advice.join("; ")) }
}

/// Returns the profile's credentials: the first that is set of an API key, a bearer token, Basic, OAuth and `SigV4`.
async fn credentials(profile: &Profile) -> Result<Option<Credentials>, String> {
    let key = profile.secret(Setting::ApiKeyFile, Setting::ApiKey)?;
    if let Some((key, name)) = key.as_ref().zip(profile.get(Setting::ApiKeyHeader)) {
        let name = name
            .parse()
            .map_err(|_| format!("{} is not the name of a header", profile.name_of(Setting::ApiKeyHeader)))?;
        return Ok(Some(Credentials::Header(name, key.clone())));
    }
    if let Some(token) = key.or_else(|| profile.get(Setting::BearerToken).map(str::to_owned)) {
        return Ok(Some(Credentials::Bearer(token)));
    }
    if let Some(user_info) = profile.secret(Setting::BasicAuthFile, Setting::BasicAuth)? {
        return Ok(Some(Credentials::Basic(user_info)));
    }
    if profile.get(Setting::OauthTokenUrl).or(profile.get(Setting::OauthClientId)).is_some() {
        return Ok(Some(Credentials::Oauth(token_source(profile)?.into())));
    }
    let Some(service) = profile.get(Setting::Sigv4Service) else { return Ok(None) };
    Ok(Some(Credentials::Sigv4(Box::pin(aws::signer(service, profile)).await?.into())))
}

fn token_source(profile: &Profile) -> Result<TokenSource, String> {
    let url = url_with_query(profile.required(Setting::OauthTokenUrl)?)
        .map_err(|why| format!("{}: {why}", profile.name_of(Setting::OauthTokenUrl)))?;
    warn_if_unencrypted(&url);
    let secret = profile.secret(Setting::OauthClientSecretFile, Setting::OauthClientSecret)?;
    let secret = secret.ok_or_else(|| profile.missing(Setting::OauthClientSecret))?;
    let id = profile.required(Setting::OauthClientId)?;
    let client = https_client(profile, std::slice::from_ref(&url))?;
    TokenSource::new(client, &url, id, &secret, profile.get(Setting::OauthScope))
}

/// Returns the headers with the logical cluster and the identity pool, as far as the profile sets them. Confluent Cloud
/// needs them beside a token.
fn cloud_headers(profile: &Profile) -> Result<HeaderMap, String> {
    let mut headers = HeaderMap::new();
    for (name, setting) in
        [("target-sr-cluster", Setting::LogicalCluster), ("confluent-identity-pool-id", Setting::IdentityPoolId)]
    {
        if let Some(value) = profile.get(setting).map(HeaderValue::try_from) {
            headers.insert(name, value.map_err(|_| format!("{} is not one line of text", profile.name_of(setting)))?);
        }
    }
    Ok(headers)
}

pub(super) fn timeout(profile: &Profile) -> Result<Duration, String> {
    Ok(Duration::from_secs(profile.number(Setting::Timeout)?.map_or(DEFAULT_TIMEOUT_SECONDS, NonZeroU32::get).into()))
}

/// Returns an HTTP client with the profile's timeout and certificates. It reads the certificate files only if one of
/// the `urls`, or its proxy, uses TLS.
pub(super) fn https_client(profile: &Profile, urls: &[Uri]) -> Result<HttpsClient, String> {
    let mut options = ClientOptions::new(Trust::System, timeout(profile)?);
    if urls.iter().any(|url| options.proxies.needs_tls(url)) {
        options.trust = profile.get(Setting::CaFile).map(Path::new).map(read_roots).transpose()?.into();
        options.client_certificate = client_certificate(profile)?.map(Arc::new);
    }
    let client = HttpsClient::new(options);
    urls.iter().try_for_each(|url| client.check_proxy(url).and_then(|()| client.check_trust(url)))?;
    Ok(client)
}

fn client_certificate(profile: &Profile) -> Result<Option<CertifiedKey>, String> {
    if profile.get(Setting::ClientCertFile).or(profile.get(Setting::ClientKeyFile)).is_none() {
        return Ok(None);
    }
    let chain = profile.required(Setting::ClientCertFile)?;
    let key = profile.required(Setting::ClientKeyFile)?;
    // The error of the parser may quote the key.
    let secret = PrivateKeyDer::from_pem_slice(&read_secret_file(Path::new(key))?)
        .map_err(|_| format!("{key} is not a PEM file of a private key without a password"))?;
    let provider = rustls::crypto::ring::default_provider();
    let pair = CertifiedKey::from_der(read_certificates(Path::new(chain))?, secret, &provider);
    pair.map(Some).map_err(|error| format!("cannot use {chain} with {key}: {error}"))
}

/// Parses an HTTP or HTTPS URL without user or query. The error does not repeat it, since it may have a password.
pub(super) fn checked_url(text: &str) -> Result<Uri, &'static str> {
    url_with_query(text).and_then(|url| if url.query().is_none() { Ok(url) } else { Err(NO_URL) })
}

/// Parses an HTTP or HTTPS URL that may have a query, as that of a token endpoint may (RFC 6749 §3.2).
fn url_with_query(text: &str) -> Result<Uri, &'static str> {
    if text.contains('@') {
        return Err("the URL has a user or password; put them into a profile or the environment (see --help)");
    }
    let is_valid = |url: &Uri| matches!(url.scheme_str(), Some("http" | "https"));
    let url = text.trim().parse().ok().filter(is_valid);
    url.ok_or(NO_URL)
}

fn warn_if_unencrypted(url: &Uri) {
    if url.scheme_str() != Some("http") || Proxies::from_environment().stays_local(url) {
        return;
    }
    let advice = if Proxies::default().stays_local(url) { "name its host in NO_PROXY" } else { "use https" };
    note(&format!("warning: the credentials are sent unencrypted to {url}; {advice}"));
}
