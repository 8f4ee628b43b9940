//! Signing in with an issuer, by the authorization code flow of OIDC (`docs/security/authentication.md`).

use super::sign_in::{begin_session, destination};
use crate::address::PageName;
use crate::error::PageError;
use crate::page::{Page, PageResult};
use crate::response::redirect;
use crate::session::Cookie;
use http::header::SET_COOKIE;
use registrar_http::UiUser;
use registrar_identity::{AuthenticationError, IssuerResponse, Issuers, SignInAttempt};

/// The page to go on with shares a cookie with the attempt.
const MAX_NEXT_BYTES: usize = 2_000;

/// The issuers, and the one address to which they send the browser back. It never follows from a request.
fn client<'a>(page: &Page<'a>) -> Result<(&'a Issuers, String), PageError> {
    let options = page.ui_request.options();
    let issuers = options.auth.issuers.as_deref().filter(|_| !options.auth.is_open());
    let callback = options.pages.url.as_ref().map(|url| format!("{url}/{}", <&str>::from(PageName::Callback)));
    let missing = "Signing in with an issuer needs REGISTRAR_UI_URL, and an issuer with signIn in REGISTRAR_ISSUERS.";
    issuers.zip(callback).ok_or_else(|| PageError::invalid(missing))
}

/// Sends the browser to the issuer. State, nonce and the verifier of PKCE wait in a signed cookie.
pub(crate) fn authorize(page: &Page<'_>) -> PageResult {
    let (issuers, callback) = client(page)?;
    let (attempt, address) = issuers.begin_sign_in(page.fields.text("issuer"), &callback).map_err(refusal)?;
    let next = page.fields.given("next").filter(|next| next.len() <= MAX_NEXT_BYTES).unwrap_or_default();
    let mut response = redirect(&address);
    response.headers_mut().append(SET_COOKIE, page.signer.write(Cookie::Attempt, &(attempt, next))?);
    Ok(response)
}

pub(crate) async fn callback(page: &Page<'_>) -> PageResult {
    let (issuers, callback) = client(page)?;
    let fields = &page.fields;
    let waiting: Option<(SignInAttempt, String)> =
        page.signer.read(Cookie::Attempt, &page.ui_request.request().headers);
    let (attempt, next) =
        waiting.ok_or_else(|| PageError::forbidden("This browser has not begun a sign-in in the last ten minutes."))?;
    if let Some(error) = fields.given("error") {
        // Anybody can make this address, so its text is not shown.
        tracing::info!(issuer = attempt.issuer, error = &error[..error.floor_char_boundary(64)], "a sign-in failed");
        return Err(PageError::forbidden("The issuer has not signed you in."));
    }
    let answer = IssuerResponse { code: fields.text("code"), state: fields.text("state"), iss: fields.given("iss") };
    let principal =
        issuers.finish_sign_in(&attempt, answer, &callback, page.ui_request.now()).await.map_err(refusal)?;
    let mut response = begin_session(page, UiUser::Person(principal.into()), redirect(&destination(page, &next)))?;
    response.headers_mut().append(SET_COOKIE, page.signer.remove(Cookie::Attempt)?);
    Ok(response)
}

fn refusal(refused: AuthenticationError) -> PageError {
    const OUTAGE: &str = "The issuer cannot be reached now.";
    match refused {
        AuthenticationError::Invalid(why) => {
            tracing::info!(why, "a sign-in failed");
            PageError::forbidden(format!("The sign-in failed: {why}."))
        }
        AuthenticationError::Unavailable(why) => PageError::unavailable(OUTAGE, &why),
        AuthenticationError::Busy => PageError::unavailable(OUTAGE, "too many checks wait"),
    }
}
