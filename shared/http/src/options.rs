//! Options of the HTTP layer.

use crate::Telemetry;
use crate::audit::AuditOptions;
use crate::page::Limits;
use crate::{AllowedOrigins, CodecOptions, GateOptions, PageOptions, ResponseHeaders};

/// Which routes a service offers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Access {
    /// All of them.
    #[default]
    All,
    /// Routes that never write. The others are answered with 405.
    ReadsOnly,
}

/// Options of the HTTP layer, fixed for the life of a process.
#[derive(Clone, Debug)]
pub struct HttpOptions {
    /// Which routes are offered.
    pub access: Access,
    /// Who may do what.
    pub gate: GateOptions,
    /// The record of changes.
    pub audit: AuditOptions,
    /// The log of requests, and traces.
    pub telemetry: Telemetry,
    /// Whether the table is a replica of another region's. Then every write is refused.
    pub replica: bool,
    /// Prefix in front of every path: empty, or with a slash in front and without one at the end.
    pub base_path: String,
    /// Longest request body in bytes; a longer one is 413.
    pub max_body_bytes: usize,
    /// How deeply the JSON of a body may nest; deeper is 400.
    pub max_nesting: usize,
    /// Most values of a body, as [`registrar_formats::Extent`] counts; more are 413.
    pub max_values: usize,
    /// How many seconds a request may wait for the table, and as many again after each of its commits; longer is 50002 or
    /// 50001. A function takes the time that Lambda leaves it instead.
    pub request_seconds: u64,
    /// How many seconds a request of `serve` may take beyond `request_seconds`, to compute and to wait for a thread. Both together
    /// are its limit by the wall clock, which begins again with each commit; longer is 503.
    pub work_seconds: u64,
    /// How many seconds a body may take to arrive; longer is 408. Only `serve` reads bodies in pieces.
    pub body_seconds: u64,
    /// Most bytes of bodies and answers that a server holds at a time, all requests together; more are 429.
    pub max_bytes_in_flight: usize,
    /// Limits of connections, for `serve`.
    pub transport: Transport,
    /// Whether answers are compressed for clients that ask.
    pub gzip: bool,
    /// The routes that encode, decode and infer.
    pub codecs: CodecOptions,
    /// The pages for people.
    pub pages: PageOptions,
    /// The `max-age` of the text of a schema id, in seconds; 0 for none.
    pub schema_max_age: u32,
    /// Headers that every answer has besides its own.
    pub response_headers: ResponseHeaders,
    /// The other origins whose web pages may call the registry.
    pub allowed_origins: AllowedOrigins,
    /// Answer an incompatible schema with `error_code` 409, as servers before 8.0.4 do, instead of 40901.
    pub legacy_conflict_code: bool,
    /// Page sizes of lists of schemas and of referrers.
    pub schema_limits: Limits,
    /// Page sizes of lists of subjects.
    pub subject_limits: Limits,
    /// Page sizes of lists of versions.
    pub version_limits: Limits,
    /// Page sizes of the list of contexts.
    pub context_limits: Limits,
    /// `schema-registry-cluster` of the cluster id.
    pub registry_cluster_id: String,
    /// `kafka-cluster` of the cluster id.
    pub kafka_cluster_id: String,
    /// The attributes in `GET /v1/metadata/deployment`.
    pub deployment: Vec<String>,
    /// The server's version.
    pub version: String,
    /// The commit it was built from, or `Unknown`.
    pub commit_id: String,
}

impl Default for HttpOptions {
    fn default() -> Self {
        const UNLIMITED: Limits = Limits { default: i32::MAX.unsigned_abs(), max: i32::MAX.unsigned_abs() };
        Self {
            access: Access::All,
            gate: GateOptions::default(),
            audit: AuditOptions::default(),
            telemetry: Telemetry::default(),
            replica: false,
            base_path: String::new(),
            max_body_bytes: 10 * 1024 * 1024,
            max_nesting: registrar_formats::MAX_NESTING,
            max_values: 120_000,
            request_seconds: 15,
            work_seconds: 45,
            body_seconds: 30,
            max_bytes_in_flight: 32_000_000,
            transport: Transport::default(),
            gzip: true,
            codecs: CodecOptions::default(),
            pages: PageOptions::default(),
            schema_max_age: 0,
            response_headers: ResponseHeaders::default(),
            allowed_origins: AllowedOrigins::default(),
            legacy_conflict_code: false,
            schema_limits: Limits { default: 1000, max: 1000 },
            subject_limits: UNLIMITED,
            version_limits: UNLIMITED,
            context_limits: UNLIMITED,
            registry_cluster_id: "schema-registry".to_owned(),
            kafka_cluster_id: String::new(),
            deployment: Vec::new(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            commit_id: commit_id(option_env!("REGISTRAR_COMMIT")),
        }
    }
}

/// The commit that the build was told. A build is not told from a source archive, which knows none.
fn commit_id(told: Option<&str>) -> String {
    told.filter(|commit| !commit.is_empty()).unwrap_or("Unknown").to_owned()
}

/// Limits of a server's connections. The functions do not use them: the gateway in front has its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Transport {
    /// Most bytes of the first line and the headers of one request.
    pub max_header_bytes: usize,
    /// How many seconds the headers may take to arrive, and an idle connection is kept.
    pub header_seconds: u64,
    /// How many seconds a client may go without reading any byte of an answer.
    pub write_seconds: u64,
    /// Most connections; further ones wait.
    pub max_connections: usize,
    /// Most requests with bodies that are worked on at a time, and as many that wait for a thread of their own. Further requests
    /// wait before their bodies are parsed.
    pub max_running: usize,
    /// How many requests may take long at a time, each on a thread of its own.
    pub heavy_threads: usize,
}

impl Default for Transport {
    fn default() -> Self {
        Self {
            max_header_bytes: 64 << 10,
            header_seconds: 60,
            write_seconds: 30,
            max_connections: 1_000,
            max_running: 64,
            heavy_threads: 1,
        }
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
