//! Parses the settings of a webhook's receiver, such as its URL, secrets and filter, and signs the requests to it. No
//! error repeats a URL or a secret.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use http::{HeaderMap, HeaderName, HeaderValue, Uri};
use registrar_model::{NamePattern, SubjectPattern, outcome_pattern};
use registrar_store::Effect;
use ring::hmac;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The default pauses between the attempts to deliver a change, in seconds. They add up to nearly eight hours.
const PAUSES: [f64; 8] = [5.0, 30.0, 120.0, 600.0, 1_800.0, 3_600.0, 7_200.0, 14_400.0];
const LONGEST_PAUSE: f64 = 7.0 * 86_400.0;

#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct Described {
    name: String,
    url: String,
    secrets: Vec<String>,
    #[serde(default)]
    headers: BTreeMap<String, String>,
    subjects: Option<Vec<String>>,
    types: Option<Vec<String>>,
    retry_seconds: Option<Vec<f64>>,
    timeout_seconds: Option<u64>,
}

/// The destination of a webhook, with its secrets and its filter.
#[derive(Clone)]
pub struct Receiver {
    pub(super) name: String,
    pub(super) url: Uri,
    pub(super) headers: HeaderMap,
    keys: Vec<hmac::Key>,
    subjects: Vec<SubjectPattern>,
    outcomes: Vec<NamePattern>,
    /// The pause before each retry of a change, in order. A change that still fails after the last one is given up.
    pub(super) pauses: Vec<Duration>,
    pub(super) timeout: Duration,
}

impl std::fmt::Debug for Receiver {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Receiver({})", self.name)
    }
}

impl Receiver {
    /// Parses and checks the JSON array in which the settings describe the webhooks.
    pub fn parse_all(json: &str) -> Result<Vec<Self>, String> {
        let described: Vec<Described> = serde_json::from_str(json).map_err(|error| without_values(&error))?;
        let mut names = BTreeSet::new();
        let read = |(at, described): (usize, Described)| {
            let name = described.name.clone();
            let is_plain = |letter: char| letter.is_ascii_alphanumeric() || matches!(letter, '-' | '_');
            if !(1..=64).contains(&name.len()) || !name.chars().all(is_plain) {
                return Err(format!("the name of webhook {} is not 1 to 64 letters, digits, '-' and '_'", at + 1));
            }
            if !names.insert(name.clone()) {
                return Err(format!("two webhooks have the name '{name}'"));
            }
            Self::new(described).map_err(|why| format!("webhook '{name}': {why}"))
        };
        described.into_iter().enumerate().map(read).collect()
    }

    fn new(described: Described) -> Result<Self, String> {
        let Described { name, url, secrets, headers, subjects, types, retry_seconds, timeout_seconds } = described;
        let is_valid = |url: &Uri| {
            let has_host = url.authority().is_some_and(|host| !host.host().is_empty() && !host.as_str().contains('@'));
            has_host && matches!(url.scheme_str(), Some("http" | "https"))
        };
        let url =
            url.parse().ok().filter(is_valid).ok_or("url is not an http or https URL without user and password")?;
        let keys = secrets.iter().map(|secret| key(secret)).collect::<Option<Vec<_>>>().filter(|keys| !keys.is_empty());
        let pause = |&seconds: &f64| (0.0..=LONGEST_PAUSE).contains(&seconds).then(|| Duration::from_secs_f64(seconds));
        let pauses = retry_seconds.as_deref().unwrap_or(&PAUSES).iter().map(pause).collect::<Option<_>>();
        let timeout = Some(timeout_seconds.unwrap_or(15)).filter(|seconds| (1..=30).contains(seconds));
        warn_of_misspelled_filters(&name, subjects.as_deref().unwrap_or_default());
        Ok(Self {
            name,
            url,
            headers: headers.iter().map(|(name, value)| header(name, value)).collect::<Result<_, _>>()?,
            keys: keys.ok_or("secrets is not a list of whsec_ and the base64 of 24 to 64 bytes")?,
            subjects: patterns("subjects", subjects, SubjectPattern::parse)?,
            outcomes: patterns("types", types, outcome_pattern)?,
            pauses: pauses.ok_or("retrySeconds has a pause below 0 or above 7 days")?,
            timeout: Duration::from_secs(timeout.ok_or("timeoutSeconds is not from 1 to 30")?),
        })
    }

    /// Returns the name that the settings give this webhook.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the scheme, host and port of the webhook's URL, without the path, which may be a secret.
    pub(super) fn destination(&self) -> String {
        let host = self.url.authority().map_or("", http::uri::Authority::as_str);
        format!("{}://{host}", self.url.scheme_str().unwrap_or_default())
    }

    pub(super) fn wants(&self, effect: &Effect) -> bool {
        let subject = effect.subject.to_string();
        self.outcomes.iter().any(|pattern| pattern.matches(&effect.outcome))
            && self.subjects.iter().any(|pattern| pattern.matches(&subject))
    }

    /// The header `webhook-signature` of Standard Webhooks, with one signature for each secret.
    pub(super) fn signatures(&self, id: &str, seconds: u64, body: &str) -> String {
        let signed = format!("{id}.{seconds}.{body}");
        let sign = |key| format!("v1,{}", STANDARD.encode(hmac::sign(key, signed.as_bytes())));
        self.keys.iter().map(sign).collect::<Vec<_>>().join(" ")
    }
}

/// Logs a warning for each subject filter that is valid, but looks misspelled, so that it would not match the subjects
/// that were meant.
fn warn_of_misspelled_filters(webhook: &str, filters: &[String]) {
    for filter in filters {
        if let Ok(pattern) = SubjectPattern::parse(filter)
            && let Some(why) = pattern.spelling_fault()
        {
            tracing::warn!(
                webhook,
                filter,
                "a filter of a webhook matches no subject, because {why}; :.CONTEXT:* covers a context, and * covers all"
            );
        }
    }
}

fn header(name: &str, value: &str) -> Result<(HeaderName, HeaderValue), String> {
    let name: HeaderName = name.parse().map_err(|_| "headers has a name that no header can have")?;
    let is_reserved = matches!(name.as_str(), "host" | "connection" | "transfer-encoding")
        || ["content-", "webhook-"].iter().any(|start| name.as_str().starts_with(start));
    if is_reserved {
        return Err(format!("the header {name} is set by the sender"));
    }
    let mut value = HeaderValue::try_from(value).map_err(|_| format!("the header {name} is not one line of text"))?;
    value.set_sensitive(true);
    Ok((name, value))
}

fn key(secret: &str) -> Option<hmac::Key> {
    let bytes = STANDARD.decode(secret.strip_prefix("whsec_")?).ok()?;
    (24..=64).contains(&bytes.len()).then(|| hmac::Key::new(hmac::HMAC_SHA256, &bytes))
}

/// Parses the patterns of a webhook's filter. An absent list matches everything, and an empty one is an error.
fn patterns<P>(
    member: &str,
    texts: Option<Vec<String>>,
    parse: fn(&str) -> Result<P, String>,
) -> Result<Vec<P>, String> {
    let texts = texts.unwrap_or_else(|| vec!["*".to_owned()]);
    if texts.is_empty() {
        return Err(format!("{member} is empty, so nothing would be sent; leave it out to send everything"));
    }
    texts.iter().map(|text| parse(text).map_err(|why| format!("'{text}' in {member}: {why}"))).collect()
}

/// Returns the message of a JSON error without the string that it quotes, which may be a secret.
fn without_values(error: &serde_json::Error) -> String {
    let message = error.to_string();
    match message.split_once('"').zip(message.rsplit_once('"')) {
        Some(((before, _), (_, after))) => format!("{}{after}", before.trim_end()),
        None => message,
    }
}
