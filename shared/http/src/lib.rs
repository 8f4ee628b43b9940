//! Confluent's wire format over the registry: paths, bodies, headers and errors are decided here and nowhere else.
//!
//! [`service`] gives one [`tower::Service`] that `registrar serve`, the Lambda functions and the tests all run. It
//! takes the path raw, matches its decoded segments against one [route table](ROUTES), turns the request into the
//! types of `registrar-registry`, and the answer or the error back into JSON. Handlers cannot retry and know no keys.

mod answer_limit;
pub mod audit;
mod body;
mod body_types;
mod caching;
mod call;
mod codecs;
mod context_prefix;
mod cursor;
mod dto;
mod encoding;
mod environment;
mod error;
mod gate;
mod in_flight;
mod key_file;
mod log;
mod media_type;
mod openapi;
mod options;
mod page;
mod pages;
mod path;
mod posted;
mod query;
mod reply;
mod request_id;
mod response_headers;
mod routes;
mod service;
mod state_headers;
mod telemetry;
mod web_pages;

pub use answer_limit::AnswerLimit;
pub use codecs::{CodecOptions, Codecs, Framing, WireMessage};
pub use dto::schema_request::content_of;
pub use environment::{ServerSettings, is_loopback};
pub use gate::{AccessMode, DAY_MILLIS, Delay, GateOptions, KEY_USE, NamedPerson, Peer, ShownKey, Visitor};
pub use key_file::parse_key_file;
pub use log::start_log;
pub use openapi::{DOCUMENT, document};
pub use options::{Access, HttpOptions, Transport};
pub use page::Limits;
pub use pages::{Mount, PAGES_PATH, PageOptions, Pages, ServedPages, SigningKey, Standing, Visit};
pub use path::strip_base;
pub use registrar_api::ErrorCode;
pub use response_headers::ResponseHeaders;
pub use routes::{ROUTES, Route};
pub use service::{HttpService, Received, service};
pub use telemetry::{Telemetry, Traces};
pub use web_pages::AllowedOrigins;
