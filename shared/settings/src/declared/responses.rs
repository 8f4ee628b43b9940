//! Declares the settings that shape the HTTP API, such as its base path, its response headers and what `/v1/metadata`
//! reports.

use crate::kinds::{Boolean, CommaEscape, Number, Parsed, Text, TextOr, TomlForm};
use crate::setting::Readers::{Build, Serve};
use crate::setting::settings;

settings! {
    title: "Paths and responses", readers: Servers;

    /// Every path begins with this prefix, such as `/registry`.
    REGISTRAR_BASE_PATH: Parsed<String> = Parsed {
        default: String::new,
        values: "a path such as /registry",
        form: TomlForm::Text,
        parse: base_path,
        print: |path| path,
    }, flag("PATH");

    /// The server offers `POST /x/encode`, `/x/decode` and `/x/infer`.
    REGISTRAR_CODECS: Boolean = Boolean { default: false }, read_by(Serve);

    /// Responses are compressed for clients that ask for gzip.
    REGISTRAR_GZIP: Boolean = Boolean { default: true }, confluent("compression.enable");

    /// Every response gets these headers, such as `set X-Frame-Options: DENY, "add Cache-Control: no-cache, no-store"`. The actions
    /// are `set`, `add`, `setDate` and `addDate`.
    REGISTRAR_RESPONSE_HEADERS: Text = Text::new(TomlForm::List(CommaEscape::Quoted), "a list of ACTION NAME: VALUE with commas between"),
        confluent("response.http.headers.config");

    /// Web pages of these other origins may read and write from a browser (CORS). `*` allows every web site.
    REGISTRAR_ALLOWED_ORIGINS: Text = Text::list("a list of origins such as https://ui.example.com with commas between, or *"),
        confluent("access.control.allow.origin");

    /// An incompatible schema is refused with the `error_code` 409 in place of 40901, as Confluent's server did before 8.0.4.
    REGISTRAR_LEGACY_CONFLICT_CODE: Boolean = Boolean { default: false };

    /// Responses to Java clients lack `guid`, `ts` and the other members that Confluent's client refuses before 6.0.3 and 6.1.2, unless
    /// the request has the header `Confluent-Accept-Unknown-Properties`. `metadata` and `ruleSet` always stay.
    REGISTRAR_OLD_CLIENTS: Boolean = Boolean { default: false };

    /// A client may use a response of `/schemas/ids/{id}/schema` for this many seconds without asking again.
    REGISTRAR_SCHEMA_MAX_AGE_SECONDS: Number<u32> = Number { default: 0, least: 0, most: Some(3_600) };

    /// `GET /v1/metadata/id` reports this as `schema-registry-cluster`.
    REGISTRAR_CLUSTER_ID: TextOr = Text::ANY.or("schema-registry"), confluent("schema.registry.group.id");

    /// `GET /v1/metadata/id` reports this as `kafka-cluster`.
    REGISTRAR_KAFKA_CLUSTER_ID: Text = Text::ANY;

    /// `GET /v1/metadata/deployment` reports these attributes.
    REGISTRAR_DEPLOYMENT: Parsed<Vec<String>> = Parsed {
        default: Vec::new,
        values: "texts separated by commas",
        form: TomlForm::List(CommaEscape::Never),
        parse: |text| Some(text.split(',').map(str::trim).filter(|item| !item.is_empty()).map(str::to_owned).collect()),
        print: |attributes| attributes.join(","),
    };

    /// `GET /v1/metadata/version` reports this commit. It is read when registrar is compiled.
    REGISTRAR_COMMIT: Text = Text::ANY, read_by(Build);
}

/// Parses a path prefix, which must begin with a slash. Final slashes are dropped, so `/` alone is the empty prefix.
fn base_path(text: &str) -> Option<String> {
    let path = text.trim_end_matches('/');
    let is_plain = path.bytes().all(|byte| byte.is_ascii_graphic() && !matches!(byte, b'?' | b'#'));
    (text.starts_with('/') && is_plain && !path.contains("//")).then(|| path.to_owned())
}
