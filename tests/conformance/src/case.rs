//! A case, as the files have it.

use crate::Result;
use crate::body::Generated;
use crate::ordered::Ordered;
use serde::Deserialize;
use std::collections::BTreeMap;

/// Steps on a registry that is empty before the first one.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Case {
    /// Two letters for the area, and a number.
    pub id: String,
    /// What the case shows.
    pub title: String,
    /// The section of the specification that says so; for calls of our own, the page of `docs`.
    pub section: String,
    /// Keys of entry points that cannot run the case, each with the reason.
    #[serde(default)]
    pub except: BTreeMap<String, String>,
    /// Environment variables of the server by name; a variable that is not named is not set, except for
    /// `REGISTRAR_EXACT_CONFLUENT`, which is true.
    #[serde(default)]
    pub settings: Environment,
    /// The steps, in order.
    pub steps: Vec<CaseStep>,
}

/// Environment variables of a server.
pub type Environment = BTreeMap<String, String>;

/// One exchange, or a restart of the server.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct CaseStep {
    /// A restart instead of an exchange.
    pub restart: Option<Restart>,
    /// The method.
    pub method: String,
    /// Path and query, encoded as sent.
    pub path: String,
    /// Headers besides the usual ones. `null` leaves out a usual one.
    pub headers: BTreeMap<String, Header>,
    /// A JSON body.
    pub body: Option<Ordered>,
    /// A body as text.
    pub raw_body: Option<String>,
    /// A body as bytes, in hexadecimal; it need not be text.
    pub body_hex: Option<String>,
    /// A generated body.
    pub body_gen: Option<Generated>,
    /// What the answer must have, besides what every answer must have.
    pub expect: Expect,
}

/// How to stop the server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Restart {
    /// SIGTERM, then wait.
    Stop,
    /// `kill -9`
    Kill,
}

/// The values of a header.
#[derive(Clone, Debug, Deserialize)]
#[serde(untagged)]
pub enum Header {
    /// A usual header that is not sent.
    None(()),
    /// One value.
    One(String),
    /// Several values, each in a header line of its own.
    Many(Vec<String>),
}

/// One value, or several that are equally right.
#[derive(Clone, Debug, Deserialize)]
#[serde(untagged)]
pub enum OneOf {
    /// Exactly this value.
    One(i64),
    /// Any of these values, where the specification leaves it open.
    Any(Vec<i64>),
}

impl OneOf {
    /// Whether `value` is right.
    pub fn allows(&self, value: i64) -> bool {
        match self {
            Self::One(one) => *one == value,
            Self::Any(all) => all.contains(&value),
        }
    }
}

impl Default for OneOf {
    fn default() -> Self {
        Self::One(200)
    }
}

/// What an answer must have.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Expect {
    /// HTTP status.
    pub status: OneOf,
    /// Member `error_code`.
    pub error_code: Option<OneOf>,
    /// Member `message`, exactly.
    pub message: Option<String>,
    /// Parts of `message`.
    pub message_contains: Vec<String>,
    /// The end of `message`.
    pub message_ends: Option<String>,
    /// The whole body, members in any order.
    pub json: Option<Ordered>,
    /// The whole body, members in this order.
    pub json_ordered: Option<Ordered>,
    /// Members that the body must have; it may have others. Arrays agree item by item.
    pub json_subset: Option<Ordered>,
    /// An array with exactly these items, in any order.
    pub json_set: Option<Vec<Ordered>>,
    /// Items that the array must have; each item occurs once.
    pub json_has: Vec<Ordered>,
    /// The whole body as text.
    pub text: Option<String>,
    /// The whole body as a generated text: the schema that such a body posts.
    pub text_gen: Option<Generated>,
    /// Parts of the body as text.
    pub body_contains: Vec<String>,
    /// Length of the array.
    pub len: Option<usize>,
    /// Members that the object must not have.
    pub absent: Vec<String>,
    /// The members that the object may have, in this order.
    pub order: Option<Vec<String>>,
    /// The members that the object may have.
    pub keys_only: Option<Vec<String>>,
    /// Length of the array `messages`.
    pub messages_len: Option<usize>,
    /// Parts of some text of `messages`.
    pub messages_contain: Vec<String>,
    /// Headers with exactly this value; `@uuid4` is any random UUID, `@seconds` any date of RFC 9651.
    pub headers_exact: BTreeMap<String, String>,
    /// Headers that the answer must not have.
    pub absent_headers: Vec<String>,
    /// The methods of header `Allow`, in any order.
    pub allow: Option<Vec<String>>,
    /// Whether the body is compressed.
    pub gzip: Option<bool>,
}

/// The cases of one file.
pub(crate) fn parse(text: &str) -> Result<Vec<Case>> {
    serde_json::from_str(&unfold(text)?).map_err(|error| error.to_string())
}

/// Replaces `${x*N}` with N times the letter `x`, so that long names stay readable.
fn unfold(text: &str) -> Result<String> {
    let mut unfolded = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, after)) = rest.split_once("${") {
        let (run, after) = after.split_once('}').ok_or("`${` without `}`")?;
        let (letter, count) = run.split_once('*').ok_or_else(|| format!("not a run: ${{{run}}}"))?;
        let count: usize = count.parse().map_err(|_| format!("not a run: ${{{run}}}"))?;
        unfolded.push_str(before);
        unfolded.push_str(&letter.repeat(count));
        rest = after;
    }
    unfolded.push_str(rest);
    Ok(unfolded)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn runs_unfold() {
        assert_eq!(unfold("a${n*3}b${d*1}").unwrap(), "annnbd");
        assert!(unfold("a${n3}").is_err() && unfold("a${n*3").is_err());
    }

    #[test]
    fn unknown_members_are_told() {
        let case = |expect: &str| {
            parse(&format!(
                r#"[{{"id":"a-1","title":"t","section":"1","steps":[{{"method":"GET","path":"/","expect":{expect}}}]}}]"#
            ))
        };
        assert!(case(r#"{"status":[200,204]}"#).is_ok());
        assert!(case(r#"{"status":200,"jsonn":1}"#).unwrap_err().contains("jsonn"));
    }
}
