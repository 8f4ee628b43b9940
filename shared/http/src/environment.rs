//! Settings of a server from the environment: the only place that knows the names of the variables.

mod access;
mod drafts;
mod long_work;
mod pages;

pub use pages::is_loopback;

use crate::{AllowedOrigins, HttpOptions, ResponseHeaders};
use registrar_formats::{MAX_NESTING, ProtobufRules};
use registrar_model::{IdRange, Level};
use registrar_registry::{MAX_REFERENCES, Settings};
use registrar_store::MAX_PINS_PER_COMMIT;
use std::fmt;
use std::sync::LazyLock;

/// A setting that can be given in the environment.
pub struct Variable {
    /// The name of the environment variable.
    pub name: &'static str,
    /// The valid values.
    pub values: &'static str,
    /// What the setting does, and its default. The name of the same setting in Confluent's server follows in brackets.
    pub meaning: &'static str,
    set: fn(&mut ServerSettings, &str) -> Result<(), Why>,
}

/// Why a value is invalid, if that takes more than the list of the valid values.
type Why = Option<String>;

/// All settings of a server, except where its data is.
#[derive(Clone, Debug, Default)]
pub struct ServerSettings {
    /// Those of the registry.
    pub registry: Settings,
    /// Those of the HTTP layer.
    pub http: HttpOptions,
}

/// A variable with an invalid value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SettingError {
    /// The variable.
    pub name: &'static str,
    /// Its value.
    pub value: String,
    /// The valid values.
    pub values: &'static str,
    /// The part of the value that is invalid, and why, if the value is a list.
    pub why: Option<String>,
}

impl fmt::Display for SettingError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={:?} is not {}", self.name, self.value, self.values)?;
        self.why.as_ref().map_or(Ok(()), |why| write!(f, ": {why}"))
    }
}

impl std::error::Error for SettingError {}

const BOOLEAN: &str = "true or false";
const COUNT_OR_NONE: &str = "a whole number, 0 or more";
const COUNT: &str = "a whole number above 0";

/// The variables a server reads.
pub static VARIABLES: LazyLock<Vec<&Variable>> = LazyLock::new(|| {
    [access::VARIABLES, drafts::VARIABLES, pages::VARIABLES, GENERAL, long_work::VARIABLES]
        .into_iter()
        .flatten()
        .collect()
});

/// rest-api.md appendix C, and limits of our own.
static GENERAL: &[Variable] = &[
    Variable {
        name: "REGISTRAR_BASE_PATH",
        values: "a path such as /registry",
        meaning: "prefix in front of every path",
        set: |settings, value| set(&mut settings.http.base_path, base_path(value)),
    },
    Variable {
        name: "REGISTRAR_COMPATIBILITY_LEVEL",
        values: "NONE, BACKWARD, BACKWARD_TRANSITIVE, FORWARD, FORWARD_TRANSITIVE, FULL or FULL_TRANSITIVE",
        meaning: "compatibility level of subjects without one; default BACKWARD [schema.compatibility.level]",
        set: |settings, value| set(&mut settings.registry.default_level, Level::parse(value)),
    },
    Variable {
        name: "REGISTRAR_MODE_MUTABILITY",
        values: BOOLEAN,
        meaning: "whether modes may be changed; default true [mode.mutability]",
        set: |settings, value| set(&mut settings.registry.mode_mutability, boolean(value)),
    },
    Variable {
        name: "REGISTRAR_VALIDATE_FIELDS",
        values: BOOLEAN,
        meaning: "default of the configuration member validateFields; default false [schema.validate.fields]",
        set: |settings, value| set(&mut settings.registry.validate_fields, boolean(value)),
    },
    Variable {
        name: "REGISTRAR_VALIDATE_NEW_SCHEMAS",
        values: BOOLEAN,
        meaning: "default of the configuration member validateNewSchemas; default true [schema.validate.new.schemas]",
        set: |settings, value| set(&mut settings.registry.validate_new_schemas, boolean(value)),
    },
    Variable {
        name: "REGISTRAR_REJECT_EMPTY_SUBJECT",
        values: BOOLEAN,
        meaning: "refuse to register under the empty subject and under *; default false [schema.reject.empty.subject]",
        set: |settings, value| set(&mut settings.registry.reject_empty_subject, boolean(value)),
    },
    Variable {
        name: "REGISTRAR_STRICT_REFERENCE_VERSIONS",
        values: BOOLEAN,
        meaning: "refuse references with one name and two versions; default false \
                  [schema.providers.reference.versions.strict]",
        set: |settings, value| set(&mut settings.registry.strict_reference_versions, boolean(value)),
    },
    Variable {
        name: "REGISTRAR_COMPATIBILITY_ADVICE",
        values: BOOLEAN,
        meaning: "with verbose=true, add a last message to those of an incompatible JSON schema, which says what would \
                  be accepted; default false",
        set: |settings, value| set(&mut settings.registry.compatibility_advice, boolean(value)),
    },
    Variable {
        name: "REGISTRAR_SEARCH",
        values: BOOLEAN,
        meaning: "write a search hint with each new version, and answer GET /search; default true",
        set: |settings, value| set(&mut settings.registry.search, boolean(value)),
    },
    Variable {
        name: "REGISTRAR_DROP_RULE_SETS",
        values: BOOLEAN,
        meaning: "drop rule sets from requests, as Confluent's open server does; default false",
        set: |settings, value| set(&mut settings.registry.drop_rule_sets, boolean(value)),
    },
    Variable {
        name: "REGISTRAR_ASSOCIATIONS",
        values: BOOLEAN,
        meaning: "offer associations of topics with subjects; default true [associations.enable]",
        set: |settings, value| set(&mut settings.registry.associations, boolean(value)),
    },
    Variable {
        name: "REGISTRAR_PROTOBUF_RULES",
        values: "newest or 8.1.1",
        meaning: "how oneofs are compared: as in the newest source of the reference, or as in its releases up to 8.3.1; \
                  default newest",
        set: |settings, value| set(&mut settings.registry.protobuf_rules, protobuf_rules(value)),
    },
    Variable {
        name: "REGISTRAR_ID_RANGE",
        values: "FIRST-LAST, ids from 1 to 2147483647",
        meaning: "the ids of new schemas, in each context; writers in different regions need ranges that do not overlap; \
                  default 1-2147483647",
        set: |settings, value| set(&mut settings.registry.id_range, IdRange::parse(value)),
    },
    Variable {
        name: "REGISTRAR_REPLICA",
        values: BOOLEAN,
        meaning: "whether the table is a replica, to which this server writes nothing; default false",
        set: |settings, value| set(&mut settings.http.replica, boolean(value)),
    },
    Variable {
        name: "REGISTRAR_MAX_REFERENCES",
        values: "a whole number from 1 to 1000",
        meaning: "maximum number of references of one schema; default 1000",
        set: |settings, value| set(&mut settings.registry.max_references, up_to(MAX_REFERENCES, value)),
    },
    Variable {
        name: "REGISTRAR_PINS_PER_COMMIT",
        values: "a whole number from 1 to 40",
        meaning: "number of references that one transaction gives back; default 40, and lower only for tests",
        set: |settings, value| set(&mut settings.registry.pins_per_commit, up_to(MAX_PINS_PER_COMMIT, value)),
    },
    Variable {
        name: "REGISTRAR_MAX_REFERENCE_CLOSURE",
        values: COUNT,
        meaning: "maximum number of schemas that one schema reaches through references; default 1000",
        set: |settings, value| set(&mut settings.registry.max_reference_closure, count(value)),
    },
    Variable {
        name: "REGISTRAR_MAX_SCHEMA_BYTES",
        values: COUNT,
        meaning: "maximum length of a schema text in bytes; default 4500000",
        set: |settings, value| set(&mut settings.registry.max_schema_bytes, count(value)),
    },
    Variable {
        name: "REGISTRAR_MAX_REFERENCED_BYTES",
        values: COUNT,
        meaning: "maximum bytes of all schemas that one schema reaches through references; default 9000000",
        set: |settings, value| set(&mut settings.registry.max_referenced_bytes, count(value)),
    },
    Variable {
        name: "REGISTRAR_MAX_NESTING",
        values: "a whole number from 1 to 1000",
        meaning: "maximum nesting of the JSON of a request body, and of a schema; default 1000 (Protobuf messages: \
                  at most 100)",
        set: |settings, value| {
            let nesting = count(value).filter(|&levels| levels <= MAX_NESTING);
            set(&mut settings.registry.max_nesting, nesting)?;
            set(&mut settings.http.max_nesting, nesting)
        },
    },
    Variable {
        name: "REGISTRAR_MAX_VALUES",
        values: COUNT,
        meaning: "maximum number of values of a request body, and of a schema together with all schemas that it reaches \
                  through references; a value is a bracket, a brace or a comma (Protobuf: also a semicolon), and takes \
                  up to 1 KB of memory; default 120000",
        set: |settings, value| {
            set(&mut settings.registry.max_values, count(value))?;
            set(&mut settings.http.max_values, count(value))
        },
    },
    Variable {
        name: "REGISTRAR_MAX_CHECK_STEPS",
        values: COUNT,
        meaning: "maximum number of steps of one compatibility check, all versions together, and as many for the \
                  content rules; a million steps of a check take about 0.02 to 0.2 s; default 30000000",
        set: |settings, value| set(&mut settings.registry.max_check_steps, steps(value)),
    },
    Variable {
        name: "REGISTRAR_MAX_ANSWER_BYTES",
        values: COUNT,
        meaning: "maximum bytes of the schema texts in one list of schemas; default 10000000",
        set: |settings, value| set(&mut settings.registry.max_answer_bytes, count(value)),
    },
    Variable {
        name: "REGISTRAR_MAX_BODY_BYTES",
        values: COUNT,
        meaning: "maximum length of a request body in bytes; default 10485760 [size.limit.filter.max.request.body.size]",
        set: |settings, value| set(&mut settings.http.max_body_bytes, count(value)),
    },
    Variable {
        name: "REGISTRAR_BODY_SECONDS",
        values: COUNT,
        meaning: "seconds that a request body may take to arrive; default 30; only serve",
        set: |settings, value| set(&mut settings.http.body_seconds, steps(value)),
    },
    Variable {
        name: "REGISTRAR_MAX_BYTES_IN_FLIGHT",
        values: COUNT,
        meaning: "maximum bytes of bodies and answers in memory, all requests together; default 32000000; only serve",
        set: |settings, value| set(&mut settings.http.max_bytes_in_flight, count(value)),
    },
    Variable {
        name: "REGISTRAR_MAX_HEADER_BYTES",
        values: "a whole number from 8192 to 1000000",
        meaning: "maximum bytes of the first line and the headers of a request; default 65536; only serve",
        set: |settings, value| {
            let bytes = count(value).filter(|bytes| (8_192..=1_000_000).contains(bytes));
            set(&mut settings.http.transport.max_header_bytes, bytes)
        },
    },
    Variable {
        name: "REGISTRAR_HEADER_SECONDS",
        values: COUNT,
        meaning: "seconds that the headers of a request may take to arrive, and that an idle connection is kept; \
                  default 60; only serve",
        set: |settings, value| set(&mut settings.http.transport.header_seconds, steps(value)),
    },
    Variable {
        name: "REGISTRAR_WRITE_SECONDS",
        values: COUNT,
        meaning: "seconds that a client may go without reading any byte of an answer; default 30; only serve",
        set: |settings, value| set(&mut settings.http.transport.write_seconds, steps(value)),
    },
    Variable {
        name: "REGISTRAR_MAX_CONNECTIONS",
        values: COUNT,
        meaning: "maximum number of connections; further ones wait; default 1000; only serve",
        set: |settings, value| set(&mut settings.http.transport.max_connections, count(value)),
    },
    Variable {
        name: "REGISTRAR_MAX_RUNNING",
        values: COUNT,
        meaning: "maximum number of requests with a body that run at a time, and of those that wait for a thread for long \
                  work; further ones wait before any work on them; default 64; only serve",
        set: |settings, value| set(&mut settings.http.transport.max_running, count(value)),
    },
    Variable {
        name: "REGISTRAR_HEAVY_THREADS",
        values: "a whole number from 1 to 64",
        meaning: "threads for long requests (large bodies, large schemas, long checks), each with up to 150 MB; default 1; \
                  only serve",
        set: |settings, value| {
            set(&mut settings.http.transport.heavy_threads, count(value).filter(|&threads| threads <= 64))
        },
    },
    Variable {
        name: "REGISTRAR_CODECS",
        values: BOOLEAN,
        meaning: "offer POST /x/encode, /x/decode and /x/infer; default false; only for serve",
        set: |settings, value| set(&mut settings.http.codecs.is_on, boolean(value)),
    },
    Variable {
        name: "REGISTRAR_GZIP",
        values: BOOLEAN,
        meaning: "compress answers for clients that ask for gzip; default true [compression.enable]",
        set: |settings, value| set(&mut settings.http.gzip, boolean(value)),
    },
    Variable {
        name: "REGISTRAR_RESPONSE_HEADERS",
        values: "a list of ACTION NAME: VALUE with commas between",
        meaning: "headers of every answer, such as set X-Frame-Options: DENY, \"add Cache-Control: no-cache, no-store\"; \
                  actions are set, add, setDate and addDate; default none [response.http.headers.config]",
        set: |settings, value| {
            settings.http.response_headers = ResponseHeaders::parse(value).map_err(Some)?;
            Ok(())
        },
    },
    Variable {
        name: "REGISTRAR_ALLOWED_ORIGINS",
        values: "a list of origins such as https://ui.example.com with commas between, or *",
        meaning: "other web sites whose pages may read and write from a browser (CORS); * is every web site; default none \
                  [access.control.allow.origin]",
        set: |settings, value| {
            settings.http.allowed_origins = AllowedOrigins::parse(value).map_err(Some)?;
            Ok(())
        },
    },
    Variable {
        name: "REGISTRAR_LEGACY_CONFLICT_CODE",
        values: BOOLEAN,
        meaning: "answer an incompatible schema with error_code 409 instead of 40901; default false",
        set: |settings, value| set(&mut settings.http.legacy_conflict_code, boolean(value)),
    },
    Variable {
        name: "REGISTRAR_SCHEMA_DEFAULT_LIMIT",
        values: COUNT,
        meaning: "page size of lists of schemas; default 1000 [schema.search.default.limit]",
        set: |settings, value| set(&mut settings.http.schema_limits.default, limit(value)),
    },
    Variable {
        name: "REGISTRAR_SCHEMA_MAX_LIMIT",
        values: COUNT,
        meaning: "maximum page size of lists of schemas; default 1000 [schema.search.max.limit]",
        set: |settings, value| set(&mut settings.http.schema_limits.max, limit(value)),
    },
    Variable {
        name: "REGISTRAR_SUBJECT_DEFAULT_LIMIT",
        values: COUNT,
        meaning: "page size of lists of subjects; default 2147483647 [subject.search.default.limit]",
        set: |settings, value| set(&mut settings.http.subject_limits.default, limit(value)),
    },
    Variable {
        name: "REGISTRAR_SUBJECT_MAX_LIMIT",
        values: COUNT,
        meaning: "maximum page size of lists of subjects; default 2147483647 [subject.search.max.limit]",
        set: |settings, value| set(&mut settings.http.subject_limits.max, limit(value)),
    },
    Variable {
        name: "REGISTRAR_VERSION_DEFAULT_LIMIT",
        values: COUNT,
        meaning: "page size of lists of versions; default 2147483647 [subject.version.search.default.limit]",
        set: |settings, value| set(&mut settings.http.version_limits.default, limit(value)),
    },
    Variable {
        name: "REGISTRAR_VERSION_MAX_LIMIT",
        values: COUNT,
        meaning: "maximum page size of lists of versions; default 2147483647 [subject.version.search.max.limit]",
        set: |settings, value| set(&mut settings.http.version_limits.max, limit(value)),
    },
    Variable {
        name: "REGISTRAR_CONTEXT_DEFAULT_LIMIT",
        values: COUNT,
        meaning: "page size of the list of contexts; default 2147483647 [context.search.default.limit]",
        set: |settings, value| set(&mut settings.http.context_limits.default, limit(value)),
    },
    Variable {
        name: "REGISTRAR_CONTEXT_MAX_LIMIT",
        values: COUNT,
        meaning: "maximum page size of the list of contexts; default 2147483647 [context.search.max.limit]",
        set: |settings, value| set(&mut settings.http.context_limits.max, limit(value)),
    },
    Variable {
        name: "REGISTRAR_CACHE_BYTES",
        values: COUNT_OR_NONE,
        meaning: "memory for items of the embedded table, 0 for no cache; default 64000000",
        set: |settings, value| set(&mut settings.registry.item_cache_bytes, value.parse().ok()),
    },
    Variable {
        name: "REGISTRAR_SCHEMA_CACHE_BYTES",
        values: COUNT_OR_NONE,
        meaning: "memory for texts, hashes and parsed schemas, 0 for no cache; default 64000000",
        set: |settings, value| set(&mut settings.registry.schema_cache_bytes, value.parse().ok()),
    },
    Variable {
        name: "REGISTRAR_SCHEMA_MAX_AGE_SECONDS",
        values: "a whole number from 0 to 3600",
        meaning: "how long a client may use an answer of /schemas/ids/{id}/schema without asking again; default 0",
        set: |settings, value| set(&mut settings.http.schema_max_age, value.parse().ok().filter(|&age| age <= 3_600)),
    },
    Variable {
        name: "REGISTRAR_CLUSTER_ID",
        values: "a text",
        meaning: "schema-registry-cluster in GET /v1/metadata/id; default schema-registry [schema.registry.group.id]",
        set: |settings, value| set(&mut settings.http.registry_cluster_id, Some(value.to_owned())),
    },
    Variable {
        name: "REGISTRAR_KAFKA_CLUSTER_ID",
        values: "a text",
        meaning: "kafka-cluster in GET /v1/metadata/id; default empty",
        set: |settings, value| set(&mut settings.http.kafka_cluster_id, Some(value.to_owned())),
    },
    Variable {
        name: "REGISTRAR_DEPLOYMENT",
        values: "texts separated by commas",
        meaning: "attributes in GET /v1/metadata/deployment; default empty",
        set: |settings, value| set(&mut settings.http.deployment, Some(attributes(value))),
    },
];

impl ServerSettings {
    /// The defaults, changed by the variables that `lookup` has. A variable with an empty value is ignored.
    pub fn from_environment(lookup: impl Fn(&str) -> Option<String>) -> Result<Self, SettingError> {
        let mut settings = Self::default();
        for variable in VARIABLES.iter() {
            let Some(value) = lookup(variable.name).filter(|value| !value.trim().is_empty()) else { continue };
            variable.change(&mut settings, value.trim())?;
        }
        let (name, registry) = ("REGISTRAR_MAX_REFERENCES", &settings.registry);
        let is_out_of_reach = registry.max_references > registry.max_reference_closure;
        match lookup(name).filter(|value| is_out_of_reach && !value.trim().is_empty()) {
            Some(value) => {
                Err(SettingError { name, value, values: "within REGISTRAR_MAX_REFERENCE_CLOSURE", why: None })
            }
            None => Ok(settings),
        }
    }

    /// Changes one setting as its variable would.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), SettingError> {
        let Some(variable) = VARIABLES.iter().find(|variable| variable.name == name) else { return Ok(()) };
        variable.change(self, value)
    }
}

impl Variable {
    fn change(&self, settings: &mut ServerSettings, value: &str) -> Result<(), SettingError> {
        let Self { name, values, .. } = *self;
        // A secret may have been put there by mistake.
        let shown = if name == access::ISSUERS { "…" } else { value };
        (self.set)(settings, value).map_err(|why| SettingError { name, value: shown.to_owned(), values, why })
    }
}

fn set<T>(place: &mut T, value: Option<T>) -> Result<(), Why> {
    *place = value.ok_or(None)?;
    Ok(())
}

fn boolean(value: &str) -> Option<bool> {
    value.to_ascii_lowercase().parse().ok()
}

fn protobuf_rules(value: &str) -> Option<ProtobufRules> {
    match value {
        "newest" => Some(ProtobufRules::Newest),
        "8.1.1" => Some(ProtobufRules::UpTo8_3_1),
        _ => None,
    }
}

fn count(value: &str) -> Option<usize> {
    value.parse().ok().filter(|&count| count > 0)
}

fn up_to(most: usize, value: &str) -> Option<usize> {
    count(value).filter(|&count| count <= most)
}

fn steps(value: &str) -> Option<u64> {
    value.parse().ok().filter(|&count| count > 0)
}

fn limit(value: &str) -> Option<u32> {
    value.parse().ok().filter(|limit| (1..=i32::MAX.unsigned_abs()).contains(limit))
}

/// With a slash in front and without one at the end; `/` alone is the empty prefix.
fn base_path(value: &str) -> Option<String> {
    let path = value.trim_end_matches('/');
    let plain = path.bytes().all(|byte| byte.is_ascii_graphic() && !matches!(byte, b'?' | b'#'));
    (value.starts_with('/') && plain && !path.contains("//")).then(|| path.to_owned())
}

fn attributes(value: &str) -> Vec<String> {
    value.split(',').map(str::trim).filter(|attribute| !attribute.is_empty()).map(str::to_owned).collect()
}

#[cfg(test)]
mod tests;
