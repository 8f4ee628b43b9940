//! The options of the HTTP layer, such as its limits and which routes it offers.

use crate::audit::AuditOptions;
use crate::protocol::cors::OwnPages;
use crate::protocol::pagination::Limits;
use crate::protocol::reply::ReplyOptions;
use crate::protocol::request_error::RequestError;
use crate::{AllowedOrigins, AuthOptions, CodecOptions, PageOptions, ResponseCacheOptions, ResponseHeaders, Telemetry};
use http::request::Parts;
use registrar_settings::{Values, declared};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

static COMMIT: OnceLock<Option<&str>> = OnceLock::new();

/// What the server reports as its commit if the build knew none.
pub const UNKNOWN_COMMIT: &str = "Unknown";

/// Sets the Git commit that the server reports. Call it at the start of `main`. The commit is not compiled into this
/// library, which would then have to be rebuilt after each commit.
pub fn set_commit(commit: Option<&'static str>) {
    COMMIT.get_or_init(|| commit);
}

/// The abilities of this process that matter for requests to the change feed: long polls, and writing.
#[derive(Clone, Copy, Debug, Default)]
pub struct FeedOptions {
    /// Whether the process supports long polls of the change feed. A Lambda function would be billed for the wait.
    pub holds_requests: bool,
    /// Whether the process's data is read-only, so that it cannot give pending changes their positions in the feed.
    pub is_read_only: bool,
}

/// The test of a data folder's disk for `/ready`.
#[derive(Clone, Debug)]
pub struct DiskCheck {
    /// The data folder.
    pub folder: PathBuf,
    /// Returns why the folder takes no writes, or `None` if it has room.
    pub problem: fn(&Path) -> Option<&'static str>,
}

/// Which routes a service offers: all of them, or only those that do not write.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RouteSet {
    /// The service offers all routes, including those that write.
    #[default]
    All,
    /// The service offers only the routes that never write. A request for any other route gets a 405.
    ReadsOnly,
}

/// Options of the HTTP layer, fixed for the life of a process.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "independent settings")]
pub struct HttpOptions {
    /// The values of all settings, for looking up those that have no field here. A setting has a field of its own only
    /// if it is read often, or if tests set it.
    pub values: Values,
    /// Whether the service offers all routes, or only those that do not write.
    pub access: RouteSet,
    /// The settings of authentication and authorization.
    pub auth: AuthOptions,
    /// The settings of the audit log.
    pub audit: AuditOptions,
    /// Whether the service records on which day each principal has last fetched each schema, for `GET /x/usage`.
    pub records_usage: bool,
    /// Whether refused registrations and lookups are stored in the table, besides being remembered in memory.
    pub stores_refusals: bool,
    /// Whether this is the only process that uses the registry's data.
    pub is_alone: bool,
    /// The test of the disk, if the data is in a folder that this process writes.
    pub disk: Option<DiskCheck>,
    /// Whether the server listens only on a loopback address.
    pub is_on_loopback: bool,
    /// The settings of the request log and of traces.
    pub telemetry: Telemetry,
    /// The settings of the response cache.
    pub response_cache: ResponseCacheOptions,
    /// Whether the table is a replica of another region's. Then every write is refused.
    pub replica: bool,
    /// Whether this process supports long polls of the change feed, and can write to that feed.
    pub feed: FeedOptions,
    /// The prefix of every path, such as `/registry`. It is empty, or has a slash in front and none at the end.
    pub base_path: String,
    /// The longest request body that is accepted, in bytes. A longer one gets a 413.
    pub max_body_bytes: usize,
    /// How many levels deep the JSON of a request body may be nested. A deeper one gets a 400.
    pub max_nesting: usize,
    /// The most JSON values in a request body, as [`registrar_formats::Extent`] counts them. More give a 413.
    pub max_values: usize,
    /// How many seconds a request may wait for the table, and as many again after each of its commits. A longer wait
    /// gives error 50002 or 50001. A Lambda function takes the time that Lambda leaves it instead.
    pub request_seconds: u64,
    /// How many seconds a request of `serve` may take beyond `request_seconds`, to compute and to wait for a thread.
    /// The sum of both is the request's time limit, which begins again with each commit. Exceeding it gives a 503.
    pub work_seconds: u64,
    /// How many seconds a request body may take to arrive in `serve`. A slower one gets a 408.
    pub body_seconds: u64,
    /// The memory limit of `serve` for the bodies and long responses of all current requests, in bytes. A request that
    /// does not fit beside the others gets a 429, but a lone one may exceed the limit.
    pub max_bytes_in_flight: usize,
    /// The limits of `serve` for connections, concurrent requests and threads.
    pub transport: ConnectionLimits,
    /// Whether responses of 1,024 bytes or more are compressed with gzip for clients that accept it.
    pub gzip: bool,
    /// The options of the routes that encode and decode messages and infer schemas.
    pub codecs: CodecOptions,
    /// The settings of the web UI.
    pub pages: PageOptions,
    /// The `max-age` of responses to `GET /schemas/ids/{id}/schema`, in seconds; 0 for none.
    pub schema_max_age: u32,
    /// The extra headers that the operator has configured for every response.
    pub response_headers: ResponseHeaders,
    /// The origins, besides the registry's own, whose web pages may call the registry from a browser (CORS).
    pub allowed_origins: AllowedOrigins,
    /// Whether an incompatible schema is refused with `error_code` 409 instead of 40901, as by Confluent's server
    /// before 8.0.4.
    pub legacy_conflict_code: bool,
    /// Whether responses to Confluent's old Java clients leave out the newer JSON members, which those clients do not
    /// know. Metadata and rules stay in.
    pub old_clients: bool,
    /// The default and the maximum page size for lists of schemas, of associations, and of the schemas that refer to a
    /// version.
    pub schema_limits: Limits,
    /// The default and the maximum page size for `GET /subjects` and for the subjects of a schema id.
    pub subject_limits: Limits,
    /// The default and the maximum page size for the versions of a subject or of a schema id.
    pub version_limits: Limits,
    /// The default and the maximum page size for `GET /contexts`.
    pub context_limits: Limits,
    /// The value of `schema-registry-cluster` in the response to `GET /v1/metadata/id`.
    pub registry_cluster_id: String,
    /// The value of `kafka-cluster` in the response to `GET /v1/metadata/id`.
    pub kafka_cluster_id: String,
    /// The operator's free-form texts that `GET /v1/metadata/deployment` reports as `attributes`.
    pub deployment: Vec<String>,
    /// The program version that `GET /v1/metadata/version` reports.
    pub version: String,
    /// The Git commit from which the server was built, or `Unknown`.
    pub commit_id: String,
}

impl Default for HttpOptions {
    fn default() -> Self {
        Self::new(&Values::default())
    }
}

impl HttpOptions {
    /// Builds the options from the settings that are validated already. [`crate::ServerSettings::read`] adds those that
    /// need a parser or a file.
    pub(crate) fn new(values: &Values) -> Self {
        let limits = |default, max| Limits { default: values.get(default), max: values.get(max) };
        Self {
            values: values.clone(),
            access: RouteSet::All,
            auth: AuthOptions::new(values),
            audit: AuditOptions::new(values),
            records_usage: values.get(&declared::REGISTRAR_USAGE),
            stores_refusals: values.get(&declared::REGISTRAR_STORE_REFUSALS),
            is_alone: false,
            disk: None,
            is_on_loopback: false,
            telemetry: Telemetry::default(),
            response_cache: ResponseCacheOptions::default(),
            replica: values.get(&declared::REGISTRAR_REPLICA),
            feed: FeedOptions::default(),
            base_path: values.get(&declared::REGISTRAR_BASE_PATH),
            max_body_bytes: values.get(&declared::REGISTRAR_MAX_BODY_BYTES),
            max_nesting: values.get(&declared::REGISTRAR_MAX_NESTING),
            max_values: values.get(&declared::REGISTRAR_MAX_VALUES),
            request_seconds: values.get(&declared::REGISTRAR_REQUEST_SECONDS),
            work_seconds: values.get(&declared::REGISTRAR_WORK_SECONDS),
            body_seconds: values.get(&declared::REGISTRAR_BODY_SECONDS),
            max_bytes_in_flight: values.get(&declared::REGISTRAR_MAX_BYTES_IN_FLIGHT),
            transport: ConnectionLimits::new(values),
            gzip: values.get(&declared::REGISTRAR_GZIP),
            codecs: CodecOptions { is_on: values.get(&declared::REGISTRAR_CODECS), built_in: None },
            pages: PageOptions::default(),
            schema_max_age: values.get(&declared::REGISTRAR_SCHEMA_MAX_AGE_SECONDS),
            response_headers: ResponseHeaders::default(),
            allowed_origins: AllowedOrigins::default(),
            legacy_conflict_code: values.get(&declared::REGISTRAR_LEGACY_CONFLICT_CODE),
            old_clients: values.get(&declared::REGISTRAR_OLD_CLIENTS),
            schema_limits: limits(&declared::REGISTRAR_SCHEMA_DEFAULT_LIMIT, &declared::REGISTRAR_SCHEMA_MAX_LIMIT),
            subject_limits: limits(&declared::REGISTRAR_SUBJECT_DEFAULT_LIMIT, &declared::REGISTRAR_SUBJECT_MAX_LIMIT),
            version_limits: limits(&declared::REGISTRAR_VERSION_DEFAULT_LIMIT, &declared::REGISTRAR_VERSION_MAX_LIMIT),
            context_limits: limits(&declared::REGISTRAR_CONTEXT_DEFAULT_LIMIT, &declared::REGISTRAR_CONTEXT_MAX_LIMIT),
            registry_cluster_id: values.get(&declared::REGISTRAR_CLUSTER_ID),
            kafka_cluster_id: values.get(&declared::REGISTRAR_KAFKA_CLUSTER_ID).unwrap_or_default(),
            deployment: values.get(&declared::REGISTRAR_DEPLOYMENT),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            commit_id: commit_id(COMMIT.get().copied().flatten()),
        }
    }

    /// Refuses a write from a web page that may not use this server.
    pub(crate) fn check_origin(&self, parts: &Parts) -> Result<(), RequestError> {
        let own_pages =
            if self.is_on_loopback && self.auth.is_open() { OwnPages::LocalHosts } else { OwnPages::AnyHost };
        self.allowed_origins.check(parts, own_pages)
    }
}

/// Returns the Git commit that was given to the build, or `Unknown`. A build from a source archive has none.
fn commit_id(told: Option<&str>) -> String {
    told.filter(|commit| !commit.is_empty()).unwrap_or(UNKNOWN_COMMIT).to_owned()
}

/// The limits of `serve` for connections, concurrent requests and threads. The Lambda functions do not use them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConnectionLimits {
    /// The most bytes that the request line and the headers of one request may have together.
    pub max_header_bytes: usize,
    /// The time limit in seconds for a request's headers to arrive. It also limits TLS handshakes and idle connections.
    pub header_seconds: u64,
    /// How many seconds a client may go without reading any byte of a response.
    pub write_seconds: u64,
    /// The most connections that the server holds open at a time. Further ones wait.
    pub max_connections: usize,
    /// How many requests with a body are handled at a time. The same number may also queue for a thread for CPU-heavy
    /// work. Further requests wait before their bodies are parsed.
    pub max_running: usize,
    /// The number of threads for CPU-heavy work. The number of requests that may do such work at a time grows with it.
    pub heavy_threads: usize,
}

impl Default for ConnectionLimits {
    fn default() -> Self {
        Self::new(&Values::default())
    }
}

impl ConnectionLimits {
    fn new(values: &Values) -> Self {
        Self {
            max_header_bytes: values.get(&declared::REGISTRAR_MAX_HEADER_BYTES),
            header_seconds: values.get(&declared::REGISTRAR_HEADER_SECONDS),
            write_seconds: values.get(&declared::REGISTRAR_WRITE_SECONDS),
            max_connections: values.get(&declared::REGISTRAR_MAX_CONNECTIONS),
            max_running: values.get(&declared::REGISTRAR_MAX_RUNNING),
            heavy_threads: values.get(&declared::REGISTRAR_HEAVY_THREADS),
        }
    }
}

impl ReplyOptions for HttpOptions {
    fn response_headers(&self) -> &ResponseHeaders {
        &self.response_headers
    }

    fn allowed_origins(&self) -> &AllowedOrigins {
        &self.allowed_origins
    }

    fn gzip(&self) -> bool {
        self.gzip
    }

    fn is_open(&self) -> bool {
        self.auth.is_open()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_build_without_a_commit_says_so() {
        for (told, expected) in [(Some("0a1b"), "0a1b"), (Some(""), "Unknown"), (None, "Unknown")] {
            assert_eq!(commit_id(told), expected);
        }
    }
}
