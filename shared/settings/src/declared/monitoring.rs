//! Declares the settings of the log, metrics and traces (`docs/operate/monitoring.md`).
//!
//! The variables of OpenTelemetry are often set for all programs of a host. So they are plain texts here, and only the
//! exporter of traces judges them.

use crate::kinds::{Boolean, Choice, CommaEscape, Parsed, Text, TextOr, TomlForm};
use crate::setting::Readers::Serve;
use crate::setting::settings;

const COUNT: Text = Text::new(TomlForm::Number, "a whole number above 0");
const PAIRS: Text = Text::list("a list of KEY=VALUE with commas between");

settings! {
    title: "Log, metrics and traces", readers: Servers;

    /// The log has lines of this level and above: `error`, `warn`, `info`, `debug` or `trace`. An item `TARGET=LEVEL` sets the level of
    /// one target.
    RUST_LOG: TextOr = Text::list("a list of LEVEL and TARGET=LEVEL with commas between").or("info");

    /// The log on stderr is written as `text` or as `json`.
    REGISTRAR_LOG_FORMAT: Choice = Choice { default: "text", words: &["text", "json"] }, flag("FORM"), read_by(Serve);

    /// Each request leaves a line in the log.
    REGISTRAR_REQUEST_LOG: Boolean = Boolean { default: false };

    /// Prometheus can read `/metrics` at this address, without credentials. Without an address no metrics are recorded.
    REGISTRAR_METRICS_LISTEN: Text = Text::ADDRESS, flag("HOST:PORT"), read_by(Serve);

    /// The names of registrar's own metrics begin with this word. The shipped dashboard and alerts expect the default.
    REGISTRAR_METRICS_PREFIX: Parsed<String> = Parsed {
        default: || "registrar".to_owned(),
        values: "letters, digits and _, with a letter first",
        form: TomlForm::Text,
        parse: prefix,
        print: |prefix| prefix,
    }, read_by(Serve);

    /// The histogram of request durations has buckets with these upper bounds.
    REGISTRAR_METRICS_BUCKETS: Parsed<Vec<f64>> = Parsed {
        default: || registrar_metrics::DURATION_BOUNDS.to_vec(),
        values: "up to 50 rising numbers of seconds above 0, with commas between",
        form: TomlForm::List(CommaEscape::Never),
        parse: buckets,
        print: |bounds| bounds.iter().map(f64::to_string).collect::<Vec<_>>().join(","),
    }, read_by(Serve);

    /// The OpenTelemetry collector at this address gets a span for each request, at the path `/v1/traces`.
    OTEL_EXPORTER_OTLP_ENDPOINT: Text = Text::URL, secret();

    /// Spans go to exactly this address, in place of `OTEL_EXPORTER_OTLP_ENDPOINT`.
    OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: Text = Text::URL, secret();

    /// Spans are sent with this protocol. No other one is supported.
    OTEL_EXPORTER_OTLP_PROTOCOL: TextOr = Text::of("http/json").or("http/json");

    /// This overrides `OTEL_EXPORTER_OTLP_PROTOCOL`.
    OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: Text = Text::of("http/json");

    /// Each request to the collector has these headers.
    OTEL_EXPORTER_OTLP_HEADERS: Text = PAIRS, secret();

    /// This overrides `OTEL_EXPORTER_OTLP_HEADERS`.
    OTEL_EXPORTER_OTLP_TRACES_HEADERS: Text = PAIRS, secret();

    /// The collector's certificate is checked against the CA certificates in this PEM file.
    OTEL_EXPORTER_OTLP_CERTIFICATE: Text = Text::FILE;

    /// This overrides `OTEL_EXPORTER_OTLP_CERTIFICATE`.
    OTEL_EXPORTER_OTLP_TRACES_CERTIFICATE: Text = Text::FILE;

    /// A request to the collector may take this many milliseconds.
    OTEL_EXPORTER_OTLP_TIMEOUT: TextOr = COUNT.or("10000");

    /// This overrides `OTEL_EXPORTER_OTLP_TIMEOUT`.
    OTEL_EXPORTER_OTLP_TRACES_TIMEOUT: Text = COUNT;

    /// `serve` sends its spans at intervals of this many milliseconds.
    OTEL_BSP_SCHEDULE_DELAY: TextOr = COUNT.or("5000");

    /// At most this many spans wait to be sent.
    OTEL_BSP_MAX_QUEUE_SIZE: TextOr = COUNT.or("2048");

    /// This chooses the requests that get a span.
    OTEL_TRACES_SAMPLER: TextOr =
        Text::of("always_on, always_off or traceidratio, each also with parentbased_ in front").or("parentbased_always_on");

    /// The sampler `traceidratio` takes this share of the traces.
    OTEL_TRACES_SAMPLER_ARG: TextOr = Text::new(TomlForm::Number, "a number from 0 to 1").or("1");

    /// Spans have this `service.name`. The default is the name in `OTEL_RESOURCE_ATTRIBUTES`, or else `registrar`.
    OTEL_SERVICE_NAME: Text = Text::ANY;

    /// The resource of the spans has these attributes.
    OTEL_RESOURCE_ATTRIBUTES: Text = PAIRS;

    /// The value `true` turns traces off.
    OTEL_SDK_DISABLED: Text = Text::new(TomlForm::Boolean, "true or false");

    /// The value `none` turns traces off.
    OTEL_TRACES_EXPORTER: Text = Text::ANY;
}

fn prefix(text: &str) -> Option<String> {
    let is_name = text.starts_with(|first: char| first.is_ascii_alphabetic())
        && text.chars().all(|one| one.is_ascii_alphanumeric() || one == '_');
    is_name.then(|| text.trim_end_matches('_').to_owned())
}

fn buckets(text: &str) -> Option<Vec<f64>> {
    let bound = |text: &str| text.trim().parse().ok().filter(|seconds: &f64| seconds.is_finite() && *seconds > 0.0);
    let bounds: Vec<f64> = text.split(',').map(bound).collect::<Option<_>>()?;
    (bounds.len() <= 50 && bounds.is_sorted_by(|lower, upper| lower < upper)).then_some(bounds)
}
