//! Declares the settings that limit schemas, requests and connections (`docs/reference/limits.md`).

use crate::kinds::Number;
use crate::setting::Readers::Serve;
use crate::setting::settings;

/// The most references that a schema can have. That many are recorded well within the time of one request.
pub const MAX_REFERENCES: usize = 1_000;

settings! {
    title: "Limits", readers: Servers;

    /// A schema text may have this many bytes.
    REGISTRAR_MAX_SCHEMA_BYTES: Number<usize> = Number { default: 4_500_000, least: 1, most: None };

    /// A schema may have this many references. A value above 1000 counts as 1000.
    REGISTRAR_MAX_REFERENCES: Number<usize> = Number { default: MAX_REFERENCES, least: 1, most: None };

    /// A schema may reach this many schemas through references, directly or not.
    REGISTRAR_MAX_REFERENCE_CLOSURE: Number<usize> = Number { default: 1_000, least: 1, most: None };

    /// The schemas that one schema reaches through references may have this many bytes together.
    REGISTRAR_MAX_REFERENCED_BYTES: Number<usize> = Number { default: 9_000_000, least: 1, most: None };

    /// One transaction releases this many references. Only tests need a lower number.
    REGISTRAR_PINS_PER_COMMIT: Number<usize> = Number { default: 40, least: 1, most: Some(40) }, hidden();

    /// The JSON of a request body, and a schema, may nest this many levels deep. Protobuf messages nest at most 100 levels.
    REGISTRAR_MAX_NESTING: Number<usize> = Number { default: 1_000, least: 1, most: Some(1_000) };

    /// A request body may have this many values, and so may a schema together with all that it reaches through references. A value is a
    /// bracket, a brace or a comma, in Protobuf also a semicolon, and takes up to 1 KB of memory.
    REGISTRAR_MAX_VALUES: Number<usize> = Number { default: 120_000, least: 1, most: None };

    /// One compatibility check may take this many steps for all versions together, and the content rules as many again. A million steps
    /// of a check take about 0.02 to 0.2 seconds.
    REGISTRAR_MAX_CHECK_STEPS: Number<u64> = Number { default: 30_000_000, least: 1, most: None };

    /// The schema texts in one list of schemas may have this many bytes together.
    REGISTRAR_MAX_ANSWER_BYTES: Number<usize> = Number { default: 10_000_000, least: 1, most: None };

    /// A request body may have this many bytes.
    REGISTRAR_MAX_BODY_BYTES: Number<usize> = Number { default: 10 * 1024 * 1024, least: 1, most: None },
        confluent("size.limit.filter.max.request.body.size");

    /// The first line and the headers of a request may have this many bytes together.
    REGISTRAR_MAX_HEADER_BYTES: Number<usize> = Number { default: 65_536, least: 8_192, most: Some(1_000_000) }, read_by(Serve);

    /// The bodies and responses of all requests together may take this many bytes of memory.
    REGISTRAR_MAX_BYTES_IN_FLIGHT: Number<usize> = Number { default: 32_000_000, least: 1, most: None }, read_by(Serve);

    /// The server holds this many connections, or fewer if its hard limit of open files is too low. Further ones wait.
    REGISTRAR_MAX_CONNECTIONS: Number<usize> = Number { default: 1_000, least: 1, most: None }, read_by(Serve);

    /// This many requests with a body run at a time, and as many may wait for a thread for long requests. Further ones wait before any
    /// work is done on them.
    REGISTRAR_MAX_RUNNING: Number<usize> = Number { default: 64, least: 1, most: None }, read_by(Serve);

    /// This many threads work on long requests: large bodies, large schemas and long checks. Each takes up to 150 MB.
    REGISTRAR_HEAVY_THREADS: Number<usize> = Number { default: 1, least: 1, most: Some(64) }, read_by(Serve);

    /// A request that handles a text larger than this many bytes moves to a thread for long requests.
    REGISTRAR_LONG_WORK_BYTES: Number<usize> = Number { default: 32_768, least: 0, most: None }, read_by(Serve);

    /// A request may wait this many seconds for the table, and as long again after each of its commits.
    REGISTRAR_REQUEST_SECONDS: Number<u64> = Number { default: 15, least: 1, most: None }, read_by(Serve);

    /// A request may take this many seconds beyond `REGISTRAR_REQUEST_SECONDS`, to compute and to wait for a thread. When both have
    /// passed since its start or its last commit, it gets the status 503.
    REGISTRAR_WORK_SECONDS: Number<u64> = Number { default: 45, least: 1, most: None }, read_by(Serve);

    /// The headers of a request may take this many seconds to arrive, and an idle connection is kept as long.
    REGISTRAR_HEADER_SECONDS: Number<u64> = Number { default: 60, least: 1, most: None }, read_by(Serve);

    /// A request body may take this many seconds to arrive.
    REGISTRAR_BODY_SECONDS: Number<u64> = Number { default: 30, least: 1, most: None }, read_by(Serve);

    /// A client may go this many seconds without reading any byte of a response.
    REGISTRAR_WRITE_SECONDS: Number<u64> = Number { default: 30, least: 1, most: None }, read_by(Serve);
}
