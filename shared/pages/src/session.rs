//! Sessions of the web UI: signed cookies, and the CSRF token that a form must send.
//!
//! Every browser has a session, also before it signs in and in an open registry. So the form that signs in has a token,
//! too.

use crate::error::PageError;
use crate::site::Site;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use http::header::COOKIE;
use http::{HeaderMap, HeaderValue};
use registrar_http::{UiRequest, UiUser};
use ring::hmac;
use ring::rand::{SecureRandom, SystemRandom};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::time::UNIX_EPOCH;
use xxhash_rust::xxh3::xxh3_64;

/// The most bytes of a `Set-Cookie` value that the web UI sends. Browsers silently drop a longer cookie.
const MAX_COOKIE_BYTES: usize = 4_096;

/// The kinds of signed cookies that the web UI sets. A cookie that is signed as one kind is not valid as another.
#[derive(Clone, Copy)]
pub(crate) enum Cookie {
    Session,
    /// The cookie that keeps the state of an OIDC sign-in until the issuer sends the browser back.
    Attempt,
}

impl Cookie {
    fn name(self) -> &'static str {
        match self {
            Self::Session => "session",
            Self::Attempt => "attempt",
        }
    }

    fn seconds(self) -> u64 {
        match self {
            Self::Session => 8 * 3_600,
            Self::Attempt => 600,
        }
    }
}

#[derive(Deserialize, Serialize)]
pub(crate) struct Session {
    /// The session's random id, from which its CSRF token is made. Each sign-in gets a new one.
    id: u128,
    pub(crate) ui_user: UiUser,
}

impl Session {
    pub(crate) fn new(ui_user: UiUser) -> Result<Self, PageError> {
        let mut id = [0; 16];
        let failed =
            |_| PageError::unavailable("No session can be made now.", "the system's random number generator failed");
        SystemRandom::new().fill(&mut id).map_err(failed)?;
        Ok(Self { id: u128::from_be_bytes(id), ui_user })
    }

    /// Whether the user of this session has signed out, so that a copy of its cookie is not valid any more.
    pub(crate) async fn has_ended(&self, ui_request: &UiRequest<'_>) -> Result<bool, PageError> {
        if self.ui_user == UiUser::Anonymous {
            return Ok(false);
        }
        ui_request.has_session_ended(self.id).await.map_err(|response| PageError::of(&response))
    }

    /// Ends this session on every server. Returns false if it stays valid. An anonymous one has nothing to end.
    pub(crate) async fn end(&self, ui_request: &UiRequest<'_>) -> bool {
        self.ui_user == UiUser::Anonymous || ui_request.end_session(self.id, Cookie::Session.seconds()).await
    }
}

/// Signs and verifies the web UI's cookies and CSRF tokens during one request.
pub(crate) struct Signer {
    key: hmac::Key,
    /// The start of the cookies' names. It has a hash of the site, because ports and stages of one host share cookies.
    prefix: String,
    is_secure: bool,
    /// The time of the request, in seconds since 1970.
    now: u64,
}

impl Signer {
    pub(crate) async fn of(ui_request: &UiRequest<'_>, site: &Site) -> Result<Self, PageError> {
        let key = ui_request.served().signing_key.read().await;
        let key = key.map_err(|why| PageError::unavailable("The key that signs sessions cannot be read now.", &why))?;
        let is_secure = site.is_secure();
        let tag = xxh3_64([&*site.origin, &site.root].concat().as_bytes()) >> 32;
        Ok(Self {
            key: hmac::Key::new(hmac::HMAC_SHA256, &key),
            prefix: format!("{}registrar-{tag:08x}", if is_secure { "__Host-" } else { "" }),
            is_secure,
            now: ui_request.now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs(),
        })
    }

    /// Returns the `Set-Cookie` value for a signed cookie with this content. Fails if browsers would find it too long.
    pub(crate) fn write(&self, cookie: Cookie, content: &impl Serialize) -> Result<HeaderValue, PageError> {
        let json = serde_json::to_vec(&(self.now + cookie.seconds(), content));
        let text = URL_SAFE_NO_PAD.encode(json.map_err(PageError::unfit)?);
        let header = self.header(cookie, &format!("{text}.{}", self.sign(cookie.name(), &text)), cookie.seconds())?;
        if header.len() > MAX_COOKIE_BYTES {
            return Err(PageError::unfit(format!(
                "Your name, groups and attributes need a cookie of {} bytes, and browsers keep {MAX_COOKIE_BYTES}. Let the \
                 issuer name only the groups that the registry uses.",
                header.len()
            )));
        }
        Ok(header)
    }

    pub(crate) fn remove(&self, cookie: Cookie) -> Result<HeaderValue, PageError> {
        self.header(cookie, "", 0)
    }

    fn header(&self, cookie: Cookie, value: &str, seconds: u64) -> Result<HeaderValue, PageError> {
        let prefix = &self.prefix;
        let name = cookie.name();
        let secure = if self.is_secure { "; Secure" } else { "" };
        let text = format!("{prefix}-{name}={value}; Max-Age={seconds}; Path=/{secure}; HttpOnly; SameSite=Lax");
        HeaderValue::try_from(text).map_err(PageError::unfit)
    }

    /// Returns the content of a request's cookie, or `None` if the cookie is missing, wrongly signed or expired.
    pub(crate) fn read<T: DeserializeOwned>(&self, cookie: Cookie, headers: &HeaderMap) -> Option<T> {
        let name = format!("{}-{}=", self.prefix, cookie.name());
        // The cookies of other programs on this host may have any bytes.
        let pairs = headers.get_all(COOKIE).iter().flat_map(|list| list.as_bytes().split(|&byte| byte == b';'));
        pairs.filter_map(|pair| str::from_utf8(pair).ok()?.trim().strip_prefix(&name)).find_map(|value| {
            let (text, _) = value.split_once('.').filter(|(text, mac)| self.has_signed(cookie.name(), text, mac))?;
            let (end, content): (u64, T) = serde_json::from_slice(&URL_SAFE_NO_PAD.decode(text).ok()?).ok()?;
            (self.now < end).then_some(content)
        })
    }

    pub(crate) fn token(&self, session: &Session) -> String {
        self.sign("token", &session.id.to_string())
    }

    pub(crate) fn is_token(&self, session: &Session, token: &str) -> bool {
        self.has_signed("token", &session.id.to_string(), token)
    }

    fn sign(&self, purpose: &str, text: &str) -> String {
        URL_SAFE_NO_PAD.encode(hmac::sign(&self.key, format!("{purpose} {text}").as_bytes()))
    }

    /// Verifies in constant time that `signature` was made with this key for `purpose` and `text`.
    fn has_signed(&self, purpose: &str, text: &str, signature: &str) -> bool {
        let verify = |bytes: Vec<u8>| hmac::verify(&self.key, format!("{purpose} {text}").as_bytes(), &bytes).is_ok();
        URL_SAFE_NO_PAD.decode(signature).is_ok_and(verify)
    }
}
