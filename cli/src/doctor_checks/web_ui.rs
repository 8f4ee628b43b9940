//! The `doctor` check that uses the web UI as a browser does. On AWS the UI is a Lambda function with its own role, so
//! a working API says nothing about it.
//!
//! The sign-in page needs the session secret, signing in reads the table, and deleting a scratch subject writes it.

use super::causes::refused;
use super::function::StackFunction;
use super::probe::DoctorClient;
use super::report::{CheckOutcome, DoctorReport, Problem};
use super::scratch::{ScratchContext, ScratchKey};
use super::writing::TWO_REGISTRIES;
use bytes::Bytes;
use http::header::{ACCEPT, CONTENT_TYPE, COOKIE, ORIGIN, SET_COOKIE};
use http::request::Builder;
use http::{Method, Request, Response, StatusCode};
use registrar_client::{Call, calls};
use registrar_settings::declared;

const SIGN_IN: &str = "/ui/sign-in";
const START: &str = "/ui/subjects";
const SUBJECT: &str = "/ui/subject";
const DELETE: &str = "/ui/delete";
const STYLESHEET: &str = "/ui/assets/style.css";
const SCRIPT: &str = "/ui/assets/script.js";
const ROLE: &str = "the role: the web UI cannot read its session secret, or cannot use the table; its log says which";
const SESSION: &str =
    "the gateway: it drops cookies or changes pages, or the servers behind it have different session keys";

pub(super) async fn check(scratch: &ScratchContext<'_>, key: &ScratchKey, report: &mut DoctorReport) {
    let mut browser = Browser { probe: scratch.probe, cookie: String::new(), token: String::new() };
    let opened = open(&mut browser, key).await;
    let is_open = matches!(opened, Ok(CheckOutcome::Passed(_)));
    report.add("web UI", opened);
    if is_open {
        report.add("web UI forms", submit_forms(scratch, &mut browser, key).await);
    }
}

async fn open(browser: &mut Browser<'_>, key: &ScratchKey) -> Result<CheckOutcome, Problem> {
    let entrance = browser.get("/ui").await?;
    match entrance.status().as_u16() {
        404 => return Ok(CheckOutcome::left_out("this address has none (REGISTRAR_UI; on AWS, Ui)")),
        // The operator may have put a sign-in or a firewall rule in front of it.
        301 | 302 | 307 | 308 | 401 | 403 => {
            return Ok(CheckOutcome::Warning(format!("the gateway does not pass /ui on: {}", refused(&entrance).seen)));
        }
        _ => expect_status(&entrance, StatusCode::SEE_OTHER, "/ui")?,
    }
    // A registry without authentication has no sign-in page.
    let path = if matches!(key, ScratchKey::NotNeeded) { START } else { SIGN_IN };
    let page = browser.get(path).await?;
    expect_status(&page, StatusCode::OK, path)?;
    for asset in [STYLESHEET, SCRIPT] {
        let query = text_after(&page, asset)
            .ok_or_else(|| Problem::wrong(format!("{path} is no page of the web UI"), SESSION))?;
        expect_status(&browser.get(&format!("{asset}{query}")).await?, StatusCode::OK, asset)?;
    }
    Ok(CheckOutcome::Passed(format!("{path} opens, with its stylesheet and script")))
}

/// Checks that the web UI can read and write the table. It signs in, opens the pages of a scratch subject, deletes the
/// subject through its form, and asks the API whether it is gone.
async fn submit_forms(
    scratch: &ScratchContext<'_>,
    browser: &mut Browser<'_>,
    key: &ScratchKey,
) -> Result<CheckOutcome, Problem> {
    const OTHER_ORIGIN: &str = "the web UI accepts them only at another address (REGISTRAR_UI_URL; on AWS, UiUrl)";
    let not_signed_in =
        |why: &str| CheckOutcome::LeftOut(format!("{why}; so the web UI's access to the table is not tested"));

    match key {
        ScratchKey::Unavailable(why) => return Ok(not_signed_in(why)),
        ScratchKey::NotNeeded => {}
        ScratchKey::Created(key) => {
            if !browser.submit(SIGN_IN, &[("secret", key)]).await? {
                return Ok(not_signed_in(OTHER_ORIGIN));
            }
        }
    }

    scratch.register("web-ui", "web UI").await?;
    let subject = scratch.named("web-ui");
    let context_query = encode_form(&[("context", &scratch.context)]);
    let subject_query = encode_form(&[("subject", &subject)]);
    for (path, query) in [(START, &context_query), (SUBJECT, &subject_query), (DELETE, &subject_query)] {
        let page = browser.get(&format!("{path}?{query}")).await?;
        if page.status() == StatusCode::FORBIDDEN && is_page(&page) {
            return Ok(CheckOutcome::LeftOut(format!("a custom policy does not let the temporary key open {path}")));
        }
        expect_status(&page, StatusCode::OK, path)?;
    }

    if !browser.submit(DELETE, &[("subject", &subject), ("confirmation", &subject)]).await? {
        return Ok(CheckOutcome::left_out(OTHER_ORIGIN));
    }
    match scratch.probe.call(calls::versions(&subject)).await {
        Err(problem) if problem.error().is_not_found() => {
            Ok(CheckOutcome::Passed("a session has listed, opened and deleted a scratch subject".to_owned()))
        }
        Err(problem) => Err(problem),
        Ok(_) => Err(Problem::wrong("the API still lists a subject that the web UI has deleted", TWO_REGISTRIES)),
    }
}

/// A client of the web UI that keeps one session, with its cookie and CSRF token, as a browser does.
struct Browser<'a> {
    probe: &'a DoctorClient<'a>,
    /// The session cookie, as `NAME=VALUE`.
    cookie: String,
    /// The CSRF token of the last form that the web UI has sent. The next posted form repeats it.
    token: String,
}

impl Browser<'_> {
    async fn get(&mut self, path: &str) -> Result<Response<Bytes>, Problem> {
        self.send(Request::get(path), Bytes::new()).await
    }

    /// Posts a form. Returns false if the web UI has another public address, and therefore refuses this origin.
    async fn submit(&mut self, path: &str, fields: &[(&str, &str)]) -> Result<bool, Problem> {
        let body = format!("token={}&{}", self.token, encode_form(fields));
        let request =
            Request::post(path).header(ORIGIN, self.origin()).header(CONTENT_TYPE, "application/x-www-form-urlencoded");
        let response = self.send(request, body.into()).await?;
        let names_setting = String::from_utf8_lossy(response.body()).contains(declared::REGISTRAR_UI_URL.name());
        if response.status() == StatusCode::FORBIDDEN && names_setting {
            return Ok(false);
        }
        expect_status(&response, StatusCode::SEE_OTHER, path)?;
        Ok(true)
    }

    /// Returns the `Origin` header for a posted form. Its scheme is `https` if the session cookie's name begins with
    /// `__Host-`, because a server behind a proxy that ends TLS expects that scheme.
    fn origin(&self) -> String {
        let scheme = if self.cookie.starts_with("__Host-") { "https" } else { "http" };
        let urls = self.probe.urls().to_ascii_lowercase();
        let host = urls.split(['/', ',']).nth(2).unwrap_or_default();
        format!("{scheme}://{}", host.trim_end_matches(":443"))
    }

    async fn send(&mut self, mut request: Builder, body: Bytes) -> Result<Response<Bytes>, Problem> {
        if !self.cookie.is_empty() {
            request = request.header(COOKIE, &self.cookie);
        }
        let request = request.header(ACCEPT, "text/html").body(body);
        let response =
            self.probe.exchange(request.map_err(|error| Problem::wrong(error.to_string(), SESSION))?).await?;
        let cookies =
            response.headers().get_all(SET_COOKIE).iter().filter_map(|value| value.to_str().ok()?.split(';').next());
        for cookie in cookies.filter(|cookie| cookie.trim_start_matches("__Host-").starts_with("registrar-")) {
            cookie.clone_into(&mut self.cookie);
        }
        if let Some(token) = text_after(&response, r#"name="token" value=""#) {
            token.clone_into(&mut self.token);
        }
        Ok(response)
    }
}

/// Percent-encodes fields as a query string, which is also the body of a posted form.
fn encode_form(fields: &[(&str, &str)]) -> String {
    let call = fields.iter().fold(Call::<()>::new(Method::GET, "", None), |call, (name, value)| call.with(name, value));
    call.path.trim_start_matches('?').to_owned()
}

/// Returns the page's text between the first occurrence of `start` and the next `"`, such as an attribute's value.
fn text_after<'a>(page: &'a Response<Bytes>, start: &str) -> Option<&'a str> {
    let (_, rest) = str::from_utf8(page.body()).ok()?.split_once(start)?;
    rest.split('"').next()
}

fn is_page(response: &Response<Bytes>) -> bool {
    text_after(response, STYLESHEET).is_some()
}

fn expect_status(response: &Response<Bytes>, expected: StatusCode, path: &str) -> Result<(), Problem> {
    let status = response.status();
    if status == expected {
        return Ok(());
    }
    let mut problem = refused(response);
    if is_page(response) || status.is_success() || status == StatusCode::SEE_OTHER {
        problem.seen = status.to_string();
        problem.cause = if status.is_server_error() { ROLE } else { SESSION };
    }
    problem.seen = format!("{path}: {}", problem.seen);
    Err(if status.is_server_error() { problem.in_function(StackFunction::Ui) } else { problem })
}
