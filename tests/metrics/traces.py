"""Spans, as the message types of OpenTelemetry read them, and the log of requests."""
import json
import subprocess
import tempfile

from google.protobuf.json_format import ParseDict
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest

from watched import ANY, MEMORY, Watched, checks, collector, spans_of
from serve.process import binary, clean_env

TRACE, PARENT = "ab" * 16, "cd" * 8
SAMPLED, UNSAMPLED = ("00-%s-%s-%s" % (TRACE, PARENT, flags) for flags in ("01", "00"))
AT_THE_STOP = {"OTEL_BSP_SCHEDULE_DELAY": "3600000"}


def values(attributes):
    return {one.key: one.value.string_value or one.value.int_value for one in attributes}


def a_request_leaves_a_span_and_a_line():
    settings = {"REGISTRAR_REQUEST_LOG": "true", "OTEL_BSP_SCHEDULE_DELAY": "10", "OTEL_SERVICE_NAME": "schemas",
                "OTEL_RESOURCE_ATTRIBUTES": "zone=a%2Cb", "OTEL_EXPORTER_OTLP_HEADERS": "authorization=Bearer%20t"}
    with tempfile.TemporaryDirectory() as data, collector() as (env, posts):
        create = [binary(), "keys", "create", "--data", data, "--principal", "ann", "--role", "administrator", "--output", "json"]
        key = json.loads(subprocess.check_output(create, env=clean_env(), stderr=subprocess.DEVNULL))["key"]
        with Watched(*ANY, "--data", data, env=env | settings) as server:
            server.http.get("/contexts/.c/subjects/a%0Ab/versions", headers={"traceparent": SAMPLED, "x-request-id": "r", "x-api-key": key})
            path, headers, body = posts.get(timeout=60)
            [line] = server.logged("answered")
    checks.equal((path, headers["authorization"], headers["content-type"]), ("/v1/traces", "Bearer t", "application/json"), "the post")
    [resource] = ParseDict(body, ExportTraceServiceRequest()).resource_spans
    checks.equal(values(resource.resource.attributes), {"service.name": "schemas", "zone": "a,b"}, "the resource")
    [span] = resource.scope_spans[0].spans
    checks.equal((span.name, span.kind), ("GET /subjects/{subject}/versions", span.SPAN_KIND_SERVER), "the span")
    checks.equal(values(span.attributes), {
        "http.request.method": "GET", "http.route": "/subjects/{subject}/versions", "http.response.status_code": 404, "enduser.id": "key:ann",
        "registrar.operation": "listVersions", "registrar.subject": ":.c:a\nb", "registrar.request_id": "r"}, "its attributes")
    del line["seconds"]
    checks.equal(line, {"message": "answered", "request_id": "r", "principal": "key:ann", "operation": "listVersions",
                        "subject": ":.c:a\nb", "method": "GET", "status": 404, "trace_id": TRACE}, "the line")


def the_sampler_and_the_header_decide():
    invalid = ["", SAMPLED.upper(), SAMPLED + "-1", "ff" + SAMPLED[2:], SAMPLED.replace("ab", "00"), SAMPLED.replace("cd", "00")]
    child, root = (True, PARENT), (False, "")
    for sampler, headers, expected in [
        ("", [SAMPLED, UNSAMPLED, "01" + SAMPLED[2:] + "-1", *invalid], [child] * 2 + [root] * 6),
        ("parentbased_always_off", [SAMPLED, ""], [child]),
        ("traceidratio", [UNSAMPLED, SAMPLED.replace("ab", "ee")], [child]),
    ]:
        settings = AT_THE_STOP | {"OTEL_TRACES_SAMPLER": sampler, "OTEL_TRACES_SAMPLER_ARG": "0.75"}
        with collector() as (env, posts), Watched(*MEMORY, env=env | settings) as server:
            for header in headers:
                server.http.get("/", headers={"traceparent": header})
            server.stop()
            found = [(span["traceId"] == TRACE, span["parentSpanId"]) for span in spans_of(posts.get_nowait()[2])]
        checks.equal(found, expected, "sampler '%s'" % sampler)


def lost_spans_are_logged():
    with collector(503) as (env, _), Watched(*MEMORY, env=env | AT_THE_STOP | {"OTEL_BSP_MAX_QUEUE_SIZE": "2"}) as server:
        checks.equal(({server.http.get("/").status for _ in range(5)}, server.stop()), ({200}, 0), "a failing collector fails nothing")
        checks.equal([line["dropped"] for line in server.logged("spans are lost")], [3, 2], "lost in the queue, and at the collector")


def a_wrong_setting_is_named():
    for name, value in [("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "secret:4318"), ("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc"),
                        ("OTEL_EXPORTER_OTLP_HEADERS", "secret"), ("OTEL_TRACES_SAMPLER", "xray"), ("OTEL_BSP_SCHEDULE_DELAY", "0"),
                        ("OTEL_RESOURCE_ATTRIBUTES", "secret")]:
        with collector() as (env, posts), Watched(*MEMORY, env=env | {name: value}) as server:
            checks.equal((server.http.get("/").status, server.stop(), posts.empty()), (200, 0, True), "serve runs without traces: " + name)
            warning = str(server.logged("traces are off"))
            checks.true(name in warning and "secret" not in warning, "the warning names " + name, warning)
    done = subprocess.run([binary(), "serve", *MEMORY], env=clean_env({"REGISTRAR_REQUEST_LOG": "1"}), capture_output=True, text=True,
                          timeout=60)
    checks.true(done.returncode == 2 and "REGISTRAR_REQUEST_LOG" in done.stderr, "a variable of our own is refused", repr(done))


if __name__ == "__main__":
    checks.run(a_request_leaves_a_span_and_a_line, the_sampler_and_the_header_decide, lost_spans_are_logged, a_wrong_setting_is_named)
    checks.finish("traces")
