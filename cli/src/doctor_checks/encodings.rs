//! The `doctor` check that reads a large schema with the headers of each known client. A gateway decides by them
//! whether it decodes a binary response.

use super::causes::refused;
use super::report::{CheckOutcome, Problem};
use super::sample::has_doc;
use super::scratch::ScratchContext;
use super::writing::{FRONT_RECODES, OVER_LIMIT, is_chosen_limit};
use bytes::Bytes;
use flate2::read::GzDecoder;
use http::Request;
use http::header::{ACCEPT, ACCEPT_ENCODING, CONTENT_ENCODING};
use registrar_client::calls;
use std::fmt;
use std::io::Read;

const SUBJECT: &str = "gzip";
const MAX_BYTES: u64 = 1_000_000;
const IGNORES_VARY: &str = "the gateway: its cache ignores Accept-Encoding; add that header to the cache key";
const VENDOR: &str = "application/vnd.schemaregistry.v1+json";
const THREE_TYPES: &str =
    "application/vnd.schemaregistry.v1+json, application/vnd.schemaregistry+json, application/json";

/// Each distinct pair of `Accept` and `Accept-Encoding` that known clients send (`tests/spec/wire-traffic.md`).
const CLIENTS: [ClientHeaders; 12] = [
    ClientHeaders::new("confluent-kafka-go and hamba/avro", None, Some("gzip")),
    ClientHeaders::new("franz-go", Some(VENDOR), Some("gzip")),
    ClientHeaders::new("Python's reads", Some(THREE_TYPES), Some("gzip, deflate")),
    ClientHeaders::new("Python's reads", Some(THREE_TYPES), Some("gzip, deflate, zstd")),
    ClientHeaders::new("Python's writes", Some("*/*"), Some("gzip, deflate")),
    ClientHeaders::new("Python's writes", Some("*/*"), Some("gzip, deflate, zstd")),
    ClientHeaders::new("Java", Some("text/html, image/gif, image/jpeg, */*; q=0.2"), None),
    ClientHeaders::new(
        "Confluent's Node client",
        Some("application/json, text/plain, */*"),
        Some("gzip, compress, deflate, br"),
    ),
    ClientHeaders::new("KafkaJS", None, None),
    ClientHeaders::new(".NET", Some(THREE_TYPES), None),
    ClientHeaders::new("avro_turf and curl", Some("*/*"), None),
    ClientHeaders::new("libserdes", Some(VENDOR), None),
];

struct ClientHeaders {
    client: &'static str,
    accept: Option<&'static str>,
    accept_encoding: Option<&'static str>,
}

impl ClientHeaders {
    const fn new(client: &'static str, accept: Option<&'static str>, accept_encoding: Option<&'static str>) -> Self {
        Self { client, accept, accept_encoding }
    }

    fn request(&self, path: &str) -> Result<Request<Bytes>, Problem> {
        let mut request = Request::get(path);
        for (name, value) in [(ACCEPT, self.accept), (ACCEPT_ENCODING, self.accept_encoding)] {
            if let Some(value) = value {
                request = request.header(name, value);
            }
        }
        request.body(Bytes::new()).map_err(|error| Problem::wrong(error.to_string(), "a fault of this program"))
    }

    fn asks_for(&self, coding: &str) -> bool {
        self.accept_encoding.is_some_and(|list| list.split(", ").any(|asked| asked == coding))
    }
}

impl fmt::Display for ClientHeaders {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [accept, encoding] = [self.accept, self.accept_encoding].map(|value| value.unwrap_or("none"));
        write!(f, "the headers of {} (Accept: {accept}; Accept-Encoding: {encoding})", self.client)
    }
}

/// The content encoding in which a response has arrived.
#[derive(PartialEq, Eq)]
enum Coding {
    Plain,
    Gzip,
    /// A content encoding other than gzip that the request has allowed, such as `br`. `doctor` does not decode it.
    Other,
}

pub(super) async fn check(scratch: &ScratchContext<'_>) -> Result<CheckOutcome, Problem> {
    let doc = "This text can be compressed. ".repeat(500);
    match scratch.register(SUBJECT, &doc).await {
        Err(problem) if is_chosen_limit(&problem) => return Ok(CheckOutcome::left_out(OVER_LIMIT)),
        registered => registered?,
    };

    let mut codings = Vec::new();
    for headers in &CLIENTS {
        let coding = read(scratch, headers, &doc).await;
        codings
            .push(coding.map_err(|problem| Problem { seen: format!("with {headers}, {}", problem.seen), ..problem })?);
    }

    let checked = codings.iter().filter(|coding| **coding != Coding::Other).count();
    let unchecked = if checked < CLIENTS.len() { "; the others get a coding that is not checked" } else { "" };
    let seen = format!(
        "a large schema arrives whole with {checked} of the {} pairs of headers that clients send{unchecked}",
        CLIENTS.len()
    );
    if codings.contains(&Coding::Gzip) {
        Ok(CheckOutcome::Passed(seen))
    } else {
        Ok(CheckOutcome::LeftOut(format!("the registry does not compress its responses; {seen}")))
    }
}

async fn read(scratch: &ScratchContext<'_>, headers: &ClientHeaders, doc: &str) -> Result<Coding, Problem> {
    let request = headers.request(&calls::version(scratch.named(SUBJECT), 1).path)?;
    let response = scratch.probe.exchange(request).await?;
    if !response.status().is_success() {
        return Err(refused(&response));
    }

    let sent = &response.body()[..];
    let named = response.headers().get(CONTENT_ENCODING).and_then(|coding| coding.to_str().ok());
    let (coding, body): (_, Box<dyn Read>) = match named {
        None | Some("identity") => (Coding::Plain, Box::new(sent)),
        Some(coding) if !headers.asks_for(coding) => {
            return Err(Problem::wrong(format!("the response is encoded as {coding}"), IGNORES_VARY));
        }
        Some("gzip") => (Coding::Gzip, Box::new(GzDecoder::new(sent))),
        Some(_) => return Ok(Coding::Other),
    };
    match serde_json::from_reader(body.take(MAX_BYTES)) {
        Ok(version) if has_doc(&version, doc) => Ok(coding),
        Ok(_) => Err(Problem::wrong("the response is not the registered schema", FRONT_RECODES)),
        Err(error) => Err(Problem::wrong(format!("the response cannot be read: {error}"), FRONT_RECODES)),
    }
}
