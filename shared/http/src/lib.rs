//! The HTTP layer, which serves the registry through Confluent's REST API. Paths, bodies, headers and error codes are
//! decided here and nowhere else.
//!
//! [`service`] gives one [`tower::Service`] that `registrar serve`, the Lambda functions and the tests all run. It
//! takes the path raw, matches its decoded segments against one [route table](ROUTES), turns the request into the
//! types of `registrar-registry`, and the response or the error back into JSON. Handlers cannot retry and know no keys.
//!
//! From the bottom up: `protocol`, `auth`, `service` (the way of a request, and the place of the web UI), `endpoints`
//! (a folder for each feature), `openapi`. No folder uses one that uses it.
//!
//! This crate is internal to registrar, and its interface may change in any release.

// Proving that a handler is `Send` follows its nested futures. Those of an association that registers go past 128.
#![recursion_limit = "256"]

pub mod audit;
mod auth;
mod codecs;
mod endpoints;
mod environment;
mod log;
mod openapi;
mod protocol;
mod refusal_log;
mod service;
mod telemetry;

pub use auth::{AccessMode, AuthOptions, DAY_MILLIS, KEY_USE, NamedPerson, Peer, ShownKey, UiUser};
pub use codecs::{AvroJson, CodecOptions, Codecs, Framing, JsonChoices, MessageContent, WireMessage};
pub use endpoints::common::schema_request::write_rules_of;
pub use endpoints::server::routes::DOCUMENT;
pub use endpoints::service;
pub use endpoints::table::ROUTES;
pub use environment::{ServerSettings, is_loopback};
pub use log::start_log;
pub use openapi::document;
pub use protocol::cors::AllowedOrigins;
pub use protocol::pagination::Limits;
pub use protocol::path::strip_base;
pub use protocol::reply::Delay;
pub use protocol::response_headers::ResponseHeaders;
pub use protocol::response_limit::ResponseLimit;
pub use registrar_api::ErrorCode;
pub use service::options::{
    ConnectionLimits, DiskCheck, FeedOptions, HttpOptions, RouteSet, UNKNOWN_COMMIT, set_commit,
};
pub use service::response_cache::ResponseCacheOptions;
pub use service::route::Route;
pub use service::web_ui::{Mount, PAGES_PATH, PageOptions, Pages, ServedPages, SigningKey, UiPermissions, UiRequest};
pub use service::{BufferedRequest, HttpService};
pub use telemetry::{Telemetry, Traces};
