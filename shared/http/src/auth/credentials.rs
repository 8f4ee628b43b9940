//! Extracts a request's credentials from its headers and its connection.

use super::api_key::{ApiKey, PREFIX};
use super::used_groups::Memberships;
use super::{AccessMode, AuthOptions, ShownKey, UiUser};
use crate::protocol::request_error::RequestError;
use crate::protocol::request_error::RequestError::Unauthenticated;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use http::HeaderMap;
use http::request::Parts;
use ipnet::IpNet;
use registrar_access::{AuthMethod, Principal};
use registrar_identity::AuthenticationError;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::SystemTime;

/// The longest header with credentials that is accepted, in bytes. A token with a few hundred groups fits.
const MAX_HEADER_BYTES: usize = 16 << 10;

/// What the server's connection or a Lambda event tells about the sender of a request. It is attached to the request as
/// an `http` extension, so no client can set it.
#[derive(Clone, Debug, Default)]
pub struct Peer {
    /// The IP address of the other end of the connection. On Lambda, it is the client's address as AWS reports it.
    pub address: Option<IpAddr>,
    /// The client certificate in DER, which the transport has verified.
    pub certificate: Option<Arc<[u8]>>,
    /// A principal that is already authenticated: by AWS IAM, by an authorizer of API Gateway, or by having direct
    /// access to the registry's data.
    pub principal: Option<Principal>,
}

/// The credentials that a request has presented.
pub(super) enum PresentedCredentials {
    /// An API key with its secret, which is still to be checked against the table.
    Key(ApiKey),
    /// The API key that a session of the web UI names. It is still to be checked against the table.
    ShownKey(ShownKey),
    /// A signed-in web UI user whose session stores only those of their groups that the access policy refers to.
    Member(Principal, Memberships),
    /// A principal that needs no further check, such as one from a verified token, password or certificate.
    Principal(Principal),
}

impl From<AuthenticationError> for RequestError {
    #[expect(clippy::use_self, reason = "docs/reference/errors.md names the text to search for")]
    fn from(refused: AuthenticationError) -> Self {
        match refused {
            AuthenticationError::Invalid(why) => Unauthenticated(why),
            AuthenticationError::InvalidClaims(why) => Self::InvalidClaims(why),
            AuthenticationError::Unavailable(why) | AuthenticationError::ClientRefused(why) => Self::Unavailable(why),
            AuthenticationError::Busy => RequestError::TooManyPasswords,
        }
    }
}

impl AuthOptions {
    /// Returns the credentials of a request, from the first of these that it has: a session of the web UI, a principal
    /// that the transport names, an `Authorization` or `X-API-Key` header, or else a trusted proxy's headers or a
    /// client certificate. In the modes `iam` and `authorizer`, only the first two count.
    pub(super) async fn proof(&self, parts: &Parts, now: SystemTime) -> Result<PresentedCredentials, RequestError> {
        if let Some(ui_user) = parts.extensions.get() {
            return self.credentials_of_ui_user(ui_user);
        }

        let peer = parts.extensions.get::<Peer>();
        let trusted_method = match self.mode {
            Some(AccessMode::Iam) => AuthMethod::Iam,
            Some(AccessMode::Authorizer) => AuthMethod::Authorizer,
            _ => AuthMethod::Owner,
        };
        if let Some(principal) = peer.and_then(|peer| peer.principal.as_ref())
            && principal.method() == trusted_method
        {
            return Ok(PresentedCredentials::Principal(principal.clone()));
        }
        // Behind IAM or a gateway's authorizer, no other credentials count.
        if trusted_method != AuthMethod::Owner {
            return Err(RequestError::NoCredentials);
        }

        match (single_header(&parts.headers, "authorization")?, single_header(&parts.headers, "x-api-key")?) {
            (Some(_), Some(_)) => Err(Unauthenticated("both Authorization and X-API-Key")),
            (None, Some(key)) => parse_api_key(key),
            (Some(value), None) => match value.split_once(' ') {
                Some((scheme, rest)) if scheme.eq_ignore_ascii_case("bearer") => self.bearer(rest.trim(), now).await,
                Some((scheme, rest)) if scheme.eq_ignore_ascii_case("basic") => {
                    self.basic(rest.trim(), parts, now).await
                }
                _ => Err(Unauthenticated("the scheme is not Basic or Bearer")),
            },
            (None, None) => self.principal_of_connection(&parts.headers, peer).map(PresentedCredentials::Principal),
        }
    }

    /// Returns the API key in a request's headers, as a synchronous fast path for [`AuthOptions::proof`]. It returns
    /// `None` whenever the full check has to decide: for example for other credentials, for an unusual spelling such as
    /// `bearer`, and in every access mode but `keys`.
    pub(super) fn key_at_once(&self, parts: &Parts) -> Option<PresentedCredentials> {
        let is_named = parts.extensions.get::<Peer>().is_some_and(|peer| peer.principal.is_some());
        if self.mode != Some(AccessMode::Keys) || is_named {
            return None;
        }
        let key = match (
            single_header(&parts.headers, "authorization").ok()?,
            single_header(&parts.headers, "x-api-key").ok()?,
        ) {
            (None, Some(key)) => ApiKey::parse(key),
            (Some(value), None) => match value.split_once(' ')? {
                ("Bearer", token) => ApiKey::parse(token),
                ("Basic", encoded) => {
                    let mut decoded = [0; 96];
                    let length = STANDARD.decode_slice(encoded, &mut decoded).ok()?;
                    let (user, password) = str::from_utf8(&decoded[..length]).ok()?.split_once(':')?;
                    ApiKey::of_basic(user, password)
                }
                _ => None,
            },
            _ => None,
        };
        key.map(PresentedCredentials::Key)
    }

    /// Returns the credentials that a web UI session stands for. A signed-in session is accepted in every access mode,
    /// because no gateway authenticates the users of the web UI. An anonymous one needs `anonymous_read`, and is
    /// refused in the modes `iam` and `authorizer`.
    fn credentials_of_ui_user(&self, ui_user: &UiUser) -> Result<PresentedCredentials, RequestError> {
        let has_gateway = matches!(self.mode, Some(AccessMode::Iam | AccessMode::Authorizer));
        match ui_user {
            UiUser::Key(key) => Ok(PresentedCredentials::ShownKey(*key)),
            UiUser::Person(person) => person.credentials(self.issuers.as_deref()),
            UiUser::Anonymous if self.anonymous_read && !has_gateway => {
                Ok(PresentedCredentials::Principal(Principal::anonymous()))
            }
            UiUser::Anonymous => Err(RequestError::NoCredentials),
        }
    }

    async fn bearer(&self, token: &str, now: SystemTime) -> Result<PresentedCredentials, RequestError> {
        if token.starts_with(PREFIX) {
            return parse_api_key(token);
        }
        let Some(issuers) = self.issuers.as_ref() else { return parse_api_key(token) };
        Ok(PresentedCredentials::Principal(Box::pin(issuers.verify(token, now)).await?))
    }

    /// Reads Basic credentials as an API key, or else verifies them against the htpasswd file. The first colon ends the
    /// user name (RFC 7617).
    async fn basic(&self, encoded: &str, parts: &Parts, now: SystemTime) -> Result<PresentedCredentials, RequestError> {
        let text = STANDARD.decode(encoded).ok().and_then(|bytes| String::from_utf8(bytes).ok()).unwrap_or_default();
        let (user, password) = text.split_once(':').ok_or(Unauthenticated("Basic is not USER:PASSWORD in base64"))?;
        if let Some(key) = ApiKey::of_basic(user, password) {
            return Ok(PresentedCredentials::Key(key));
        }
        let users =
            self.htpasswd.as_ref().ok_or(Unauthenticated("user and password are not id and secret of a key"))?;
        Ok(PresentedCredentials::Principal(
            Box::pin(users.verify(user, password.as_bytes(), self.source(parts), now)).await?,
        ))
    }

    fn principal_of_connection(&self, headers: &HeaderMap, peer: Option<&Peer>) -> Result<Principal, RequestError> {
        let address = peer.and_then(|peer| peer.address);
        if address.is_some_and(|address| is_among(address, &self.proxies))
            && let Some(name) = single_header(headers, "x-forwarded-user")?
        {
            let groups = single_header(headers, "x-forwarded-groups")?.unwrap_or_default().split(',').map(str::trim);
            let principal =
                Principal::new(AuthMethod::Proxy, name).ok_or(Unauthenticated("the proxy names no valid user"))?;
            return Ok(principal.in_groups(groups.filter(|group| !group.is_empty())));
        }

        // The certificate of a proxy says nothing of the client behind it.
        let is_proxy = address.is_some_and(|address| self.is_proxy(address));
        match (peer.and_then(|peer| peer.certificate.as_ref()), &self.certificate_rules) {
            (Some(certificate), Some(rules)) if !is_proxy => Ok(rules.principal(certificate)?),
            _ if self.anonymous_read => Ok(Principal::anonymous()),
            _ => Err(RequestError::NoCredentials),
        }
    }

    /// Returns the client's IP address. If the connection comes from a configured proxy, it is the last entry of
    /// `X-Forwarded-For`, or the proxy's own address if that entry is missing or invalid.
    pub(super) fn source(&self, parts: &Parts) -> Option<IpAddr> {
        let address = parts.extensions.get::<Peer>()?.address?.to_canonical();
        if !self.is_proxy(address) {
            return Some(address);
        }

        let forwarded = parts.headers.get_all("x-forwarded-for").iter().next_back();
        forwarded.and_then(|list| Peer::parse_address(list.to_str().ok()?.rsplit(',').next()?)).or(Some(address))
    }

    fn is_proxy(&self, address: IpAddr) -> bool {
        is_among(address, &self.proxies) || is_among(address, &self.forwarders)
    }
}

impl Peer {
    /// Parses the IP address in one entry of `X-Forwarded-For`. A port, which some load balancers add, is ignored.
    pub fn parse_address(text: &str) -> Option<IpAddr> {
        let text = text.trim();
        text.parse().or_else(|_| text.parse().map(|address: SocketAddr| address.ip())).ok()
    }
}

fn is_among(address: IpAddr, ranges: &[IpNet]) -> bool {
    ranges.iter().any(|range| range.contains(&address.to_canonical()))
}

fn parse_api_key(text: &str) -> Result<PresentedCredentials, RequestError> {
    ApiKey::parse(text).map(PresentedCredentials::Key).ok_or(Unauthenticated("the key is not rk_ID_SECRET"))
}

/// Returns the value of a header with credentials. It fails if the header is too long, not UTF-8, or repeated: two
/// servers on the request's way might choose different values of a repeated header.
fn single_header<'a>(headers: &'a HeaderMap, name: &str) -> Result<Option<&'a str>, RequestError> {
    let mut values = headers.get_all(name).iter();
    let Some(value) = values.next() else { return Ok(None) };
    let text =
        str::from_utf8(value.as_bytes()).ok().filter(|text| text.len() <= MAX_HEADER_BYTES && values.next().is_none());
    text.map(Some).ok_or(Unauthenticated("a header with credentials is repeated, too long or no text"))
}
