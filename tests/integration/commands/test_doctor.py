"""`registrar doctor` against a sound server, and against fronts that are wrong in one way each."""
import base64
import contextlib
import itertools
import json
import os
import re
import signal
import socket
import subprocess
import threading
from dataclasses import replace
from urllib.parse import unquote

import pytest

from serve.access.workplace import Certificate
from serve.http_client import Http
from serve.ports import reserved_address
from serve.process import binary, clean_env
from serve.receiver import Receiver
from serve.stub import Response, forward
from support.registry import Registry

WRITES = ["write latency", "read-your-writes", "encoded subjects", "large schema", "gzip", "concurrency", "lookup", "compatibility", "deletion",
          "lists", "web UI", "web UI forms", "clean-up"]


@pytest.fixture
def doctor(registrar):
    def run(url, *flags, env=None):
        done = registrar("doctor", url, "--output", "json", "--retries", "0", *flags, env=env)
        return done.returncode, {check["check"]: check for check in json.loads(done.stdout)}

    return run


def statuses(checks, *wanted):
    return [name for name, check in checks.items() if check["status"] in wanted]


def is_empty(server):
    wire = Http(server.url)
    return (wire.get("/subjects?subjectPrefix=:*:&deleted=true").json, wire.get("/contexts").json) == ([], ["."])


def test_by_default_it_only_reads(serve, doctor, stub):
    server = serve()
    front = stub(lambda request: forward(server.url, request))
    status, checks = doctor(front.url)
    assert (status, {request.method for request in front.requests}) == (0, {"GET"})
    assert statuses(checks, "ok") == ["reachability", "registry", "paths", "read latency"]
    assert statuses(checks, "warning") == ["credentials"]


@pytest.mark.parametrize("is_table", [False, True])
def test_it_removes_what_it_writes(is_table, serve, doctor, request):
    server = serve("--table", "doctor", "--create-table", "--endpoint", request.getfixturevalue("dynamodb")) if is_table else serve()
    status, checks = doctor(server.url, "--write")
    assert (status, [name for name in statuses(checks, "ok") if name in WRITES]) == (0, WRITES), checks
    assert is_empty(server)


def test_tls_credentials_and_roles(serve, doctor, registrar, tmp_path):
    with contextlib.chdir(tmp_path):
        Certificate("server", Certificate("ca"))
    keys = {role: {"REGISTRAR_API_KEY": registrar("keys", "create", "--data", "data", "--principal", role, "--role", role).stdout.strip()}
            for role in ("developer", "operator")}
    url = serve("--data", tmp_path / "data", "--tls-cert", tmp_path / "server.pem", "--tls-key", tmp_path / "server.key").url
    status, checks = doctor(url)
    assert (status, statuses(checks, "failed")) == (6, ["TLS"]) and "--ca-file" in checks["TLS"]["likelyCause"]
    status, checks = doctor(url, "--ca-file", "ca.pem")
    assert (status, statuses(checks, "failed")) == (5, ["credentials"]) and "keys create" in checks["credentials"]["likelyCause"]
    status, checks = doctor(url, "--ca-file", "ca.pem", "--write", env=keys["developer"])
    assert (status, statuses(checks, "failed")) == (5, ["writes"]) and "may read, register;" in checks["permissions"]["detail"]
    status, checks = doctor(url, "--ca-file", "ca.pem", "--write", env=keys["operator"])
    assert (status, statuses(checks, "left out", "warning")) == (0, ["codecs", "web UI forms", "revocation", "feed", "idle"]), checks
    assert "only an administrator" in checks["revocation"]["detail"]
    assert "access to the table is not tested" in checks["web UI forms"]["detail"]


@pytest.mark.parametrize(("status", "body", "cause", "exit_status"), [
    (403, {"Message": "User: anonymous is not authorized to perform: execute-api:Invoke on resource: *"}, "the firewall", 5),
    (403, {"message": "Missing Authentication Token"}, "the gateway", 5),
    (403, {"message": "Credential should be scoped to a valid region."}, "the region", 5),
    (502, {"message": "Internal server error"}, "the function", 6),
    # The gateway responses of template.yaml have an error code.
    (403, {"error_code": 403, "message": "User: anonymous is not authorized to perform: execute-api:Invoke"}, "the firewall", 5),
    (403, {"error_code": 403, "message": "Missing Authentication Token"}, "the gateway", 5),
    (403, {"error_code": 403, "message": "The event is not from a source that REGISTRAR_FRONTS names"}, "the gateway", 5),
    (502, {"error_code": 502, "message": "The function failed or is throttled"}, "the function", 6),
    (504, {"error_code": 504, "message": "No response in time; a write may have taken effect"}, "the gateway", 6),
    (500, {"error_code": 50001, "message": "Error in the backend datastore"}, "the role or the region", 6),
    (200, "<html>\x1b[2J", "the URL", 3),
    (405, "Not Allowed", "the gateway", 1),
    (405, "Cannot GET /signatures/subjects", "the gateway", 1),
    (407, "", "the proxy", 1),
])
def test_a_refusal_gets_its_likely_cause(status, body, cause, exit_status, doctor, stub):
    seen, checks = doctor(stub(lambda _: Response(body, status)).url)
    assert seen == exit_status and checks["registry"]["likelyCause"].startswith(cause + ":"), checks
    assert statuses(checks, "left out")[-1] == "the other checks"


@pytest.mark.parametrize(("headers", "cause"), [
    ({}, "a limit of the server"), ({"x-amzn-ErrorType": "TooManyRequestsException"}, "the gateway")])
def test_throttling_by_the_gateway_is_told_from_that_by_the_registry(headers, cause, doctor, stub):
    _, checks = doctor(stub(lambda _: Response({"error_code": 429, "message": "Too Many Requests"}, 429, headers)).url)
    assert checks["registry"]["likelyCause"].startswith(cause + ":"), checks


def test_a_wrong_key_is_not_called_good_where_it_is_only_reported(serve, doctor):
    status, checks = doctor(serve("--in-memory", "--access", "report-only").url, env={"REGISTRAR_API_KEY": "rk_wrong"})
    assert (status, statuses(checks, "warning"), checks["permissions"]["status"]) == (0, ["credentials"], "left out"), checks


def test_a_valid_key_does_not_hide_that_access_is_only_reported(serve, doctor, registrar, tmp_path):
    key = registrar("keys", "create", "--data", "data", "--principal", "ann", "--role", "operator").stdout.strip()
    status, checks = doctor(serve("--data", tmp_path / "data", "--access", "report-only").url, env={"REGISTRAR_API_KEY": key})
    assert (status, statuses(checks, "warning")) == (0, ["credentials"]), checks
    assert "key:ann, but access is report-only" in checks["credentials"]["detail"]


def test_a_first_key_names_the_folder_that_it_creates(registrar):
    first, second = (registrar("keys", "create", "--data", "mistyped", "--principal", "ann") for _ in range(2))
    assert (first.returncode, second.returncode) == (0, 0)
    assert "mistyped is a new, empty data folder" in first.stderr and "data folder" not in second.stderr


@pytest.mark.parametrize("language", ["JSON", "PROTOBUF"])
def test_it_writes_a_language_that_the_registry_accepts(language, serve, doctor):
    server = serve(env={"REGISTRAR_SCHEMA_TYPES": language, "REGISTRAR_CODECS": "true"})
    status, checks = doctor(server.url, "--write")
    assert (status, [name for name in statuses(checks, "ok") if name in WRITES]) == (0, WRITES) and is_empty(server), checks


def test_a_size_limit_that_the_operator_has_chosen_is_no_failure(serve, doctor, registrar):
    server = serve()
    assert registrar("rules", "add", "--preset", "production", "--url", server.url).returncode == 0
    status, checks = doctor(server.url, "--write")
    assert (status, checks["large schema"]["status"]) == (0, "left out") and is_empty(server), checks


def test_a_small_size_limit_and_no_search_are_no_failure(serve, doctor):
    status, checks = doctor(serve(env={"REGISTRAR_MAX_SCHEMA_BYTES": "10000", "REGISTRAR_SEARCH": "false"}).url, "--write")
    assert (status, checks["gzip"]["status"]) == (0, "left out") and "the search is off" in checks["lists"]["detail"], checks


@pytest.mark.parametrize(("subject", "interrupt"), [("latency", signal.SIGINT), ("reads", signal.SIGTERM)])
def test_an_interrupted_run_removes_the_write_that_was_in_flight(subject, interrupt, serve, stub):
    server, has_written = serve(), threading.Event()

    def gateway(request):
        if request.method != "POST" or subject not in request.path:
            return forward(server.url, request)
        process.send_signal(interrupt)
        # A doctor that does not wait for this request cleans up and exits meanwhile.
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(1)
        response = forward(server.url, request)
        has_written.set()
        return response

    command = [os.path.abspath(binary()), "doctor", stub(gateway).url, "--write"]
    process = subprocess.Popen(command, env=clean_env({}), stdout=subprocess.PIPE, text=True)
    report = process.communicate(timeout=60)[0]
    assert has_written.wait(60) and is_empty(server) and "a signal" in report and "is removed" in report, report


def test_a_closed_port(doctor):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        status, checks = doctor(f"http://127.0.0.1:{closed.getsockname()[1]}")
    assert status == 6 and "nothing listens" in checks["reachability"]["likelyCause"]


@pytest.mark.parametrize("order", [1, -1])
def test_a_sound_address_does_not_hide_one_that_fails(order, serve, registrar, stub):
    sound, failing = serve().url, stub(lambda _: Response("down", 503)).url
    done = registrar("doctor", ",".join([sound, failing][::order]), "--output", "json", "--retries", "0")
    addresses = {check["status"]: check["detail"] for check in json.loads(done.stdout) if check["check"] == "address"}
    assert done.returncode == 6 and addresses == {"ok": f"{sound} reads its storage", "failed": f"{failing}: 503 Service Unavailable: down"}


def test_a_redirect_names_its_address(doctor, stub):
    _, checks = doctor(stub(lambda _: Response("", 301, {"Location": "https://127.0.0.1:1/prod"})).url)
    assert checks["registry"]["detail"] == "301 Moved Permanently: https://127.0.0.1:1/prod"


def test_a_front_that_decodes_slashes(serve, doctor, stub):
    server = serve()
    url = stub(lambda request: forward(server.url, replace(request, path=request.path.replace("%2F", unquote("%2F"))))).url
    status, checks = doctor(url, "--write")
    assert (status, statuses(checks, "failed")) == (3, ["paths", "encoded subjects"]) and is_empty(server), checks


def test_a_front_that_drops_the_query_of_a_delete(serve, doctor, stub):
    server = serve()

    def without_query(request):
        return forward(server.url, replace(request, path=request.path.split("?")[0]) if request.method == "DELETE" else request)

    status, checks = doctor(stub(without_query).url, "--write")
    assert (status, statuses(checks, "failed")) == (3, ["clean-up"]) and "is still listed" in checks["clean-up"]["detail"]


def test_a_front_that_leaves_base64_for_a_client_without_accept(serve, doctor, stub):
    server, pairs = serve(), set()
    is_strict = False

    def front(request):
        response = forward(server.url, request)
        if request.method == "GET" and request.path.endswith("gzip/versions/1"):
            pairs.add((request.headers.get("Accept"), request.headers.get("Accept-Encoding")))
        if is_strict and not request.headers.get("Accept") and response.body.startswith(b"\x1f\x8b"):
            return replace(response, body=base64.b64encode(response.body))
        return response

    assert doctor(stub(front).url, "--write")[0] == 0
    assert len(pairs) == 12 and {(None, "gzip"), (None, None)} <= pairs
    is_strict = True
    status, checks = doctor(stub(front).url, "--write")
    assert (status, statuses(checks, "failed")) == (3, ["gzip"]) and "confluent-kafka-go" in checks["gzip"]["detail"]


def test_a_front_that_reads_gzip_as_text(serve, doctor, stub):
    server = serve()

    def as_text(request):
        response = forward(server.url, request)
        return replace(response, body=response.body.decode(errors="replace"))

    status, checks = doctor(stub(as_text).url, "--write")
    assert (status, statuses(checks, "failed")) == (3, ["gzip"]) and "binary media type" in checks["gzip"]["likelyCause"]


def test_a_front_with_a_cache(serve, doctor, stub):
    server, cache = serve(), {}

    def cached(request):
        response = forward(server.url, request)
        return cache.setdefault(request.path, response) if request.method == "GET" and request.path.endswith("/latest") else response

    status, checks = doctor(stub(cached).url, "--write")
    assert (status, statuses(checks, "failed")) == (3, ["read-your-writes"]) and is_empty(server)


def test_a_read_only_registry(serve, doctor):
    server = serve()
    assert Http(server.url).put("/mode/:.__GLOBAL:", {"mode": "READONLY"}).status == 200
    status, checks = doctor(server.url, "--write")
    assert (status, statuses(checks, "failed")) == (1, ["write latency"]) and "read-only" in checks["write latency"]["likelyCause"]


@pytest.mark.parametrize("path", ["/certificates", "/proxy"])
def test_words_of_the_url_do_not_decide_the_cause(doctor, path):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        _, checks = doctor(f"http://127.0.0.1:{closed.getsockname()[1]}{path}")
    assert "nothing listens" in checks["reachability"]["likelyCause"]


def test_https_to_a_plain_port(serve, doctor):
    assert "plain HTTP" in doctor(serve().url.replace("http:", "https:"))[1]["reachability"]["likelyCause"]


@pytest.mark.parametrize(("refusal", "cause"), [
    (Response({"error_code": 429, "message": "Too Many Requests"}, 429), "ThrottlingBurst"),
    (Response({"error_code": 502, "message": "The function failed or is throttled"}, 502), "10 in a new account"),
    (Response({"Reason": "ConcurrentInvocationLimitExceeded", "message": "Rate Exceeded."}, 429), "10 in a new account"),
    (Response({"error_code": 429, "message": "Try again"}, 429, {"X-Request-Id": "1"}), "REGISTRAR_REQUESTS_PER_SECOND"),
])
def test_a_burst_is_not_retried_and_names_its_limit(serve, doctor, registrar, stub, refusal, cause):
    url, numbers = serve().url, itertools.count()
    sound = stub(lambda request: forward(url, request))
    assert doctor(sound.url, "--burst", 30)[1]["burst"]["status"] == "ok"
    front = stub(lambda request: forward(url, request) if next(numbers) < len(sound.requests) - 20 else refusal)
    done = registrar("doctor", front.url, "--burst", 30)
    assert (done.returncode, len(front.requests)) == (6, len(sound.requests))
    assert "20 of 30 reads failed" in done.stdout and cause in done.stdout
    assert registrar("doctor", url, "--burst", 2001).returncode == 2


@pytest.mark.parametrize(("response", "expected"), [(204, "ok"), (500, "warning")])
def test_a_write_is_followed_into_the_feed_and_to_webhooks(serve, doctor, response, expected):
    with Receiver(lambda _: response) as receiver:
        status, checks = doctor(serve(env={"REGISTRAR_WEBHOOKS": json.dumps([receiver.webhook("a")])}).url, "--write")
    assert (status, checks["feed"]["status"], checks["webhooks"]["status"]) == (0, "ok", expected), checks
    assert receiver.url not in str(checks)


def test_a_feed_that_nobody_fills(serve, doctor, stub):
    url, empty = serve().url, Response({"changes": [], "cursor": "0", "position": 0, "latest": 0})
    front = stub(lambda request: empty if request.path.startswith("/x/changes") else forward(url, request))
    status, checks = doctor(front.url, "--write", "--timeout", 8)
    assert status != 0 and "the table's stream" in checks["feed"]["likelyCause"], checks


@pytest.mark.parametrize("env", [{"REGISTRAR_API_KEY": "rk_very/hidden"},
                                 {"REGISTRAR_SIGV4_SERVICE": "execute-api", "AWS_SESSION_TOKEN": "very/hidden"}])
def test_the_report_has_no_secret_that_a_gateway_repeats(doctor, stub, env):
    front = stub(lambda request: Response({"message": request.headers["X-Amz-Security-Token"] or request.headers["Authorization"]}, 403))
    report = str(doctor(front.url, env=env))
    assert "(secret)" in report and "hidden" not in report
    assert "hidden" not in str(doctor(stub(lambda _: Response("", 302, {"Location": "/login?token=hidden"})).url))


@pytest.mark.parametrize("language", ["AVRO", *(pytest.param(name, marks=pytest.mark.long) for name in ("JSON", "PROTOBUF"))])
def test_its_schemas_lose_no_data(serve, doctor, registrar, language):
    url = serve(env={"REGISTRAR_SCHEMA_TYPES": language}).url
    assert registrar("rules", "add", "--preset", "evolution-lint", "--url", url).returncode == 0
    status, checks = doctor(url, "--write")
    assert (status, [name for name in statuses(checks, "ok") if name in WRITES]) == (0, WRITES), checks


def test_it_counts_no_loss_makes_few_events_and_is_not_exported(serve, doctor):
    destination, metrics = Registry(serve().url), reserved_address()
    source = Registry(serve("--metrics-listen", metrics, env={"REGISTRAR_EXPORTER_DESTINATIONS": destination.url}).url)
    source.export(destination.url)
    source.register(":.doctor-visits:a", "int")
    cursor = source.get("/x/changes?after=now")["cursor"]
    assert doctor(source.url, "--write")[0] == 0
    source.settle()
    assert destination.get("/contexts") == [".", ".doctor-visits"]
    assert not re.search(rb'^registrar_data_loss_warnings_total{outcome="loss"} [1-9]', Http(f"http://{metrics}").get("/metrics").body, re.M)
    # The manual gives this number.
    assert len(source.get(f"/x/changes?after={cursor}&limit=1000")["changes"]) <= 60


def test_a_staleness_that_the_operator_has_chosen_is_a_warning(serve, doctor, stub, dynamodb):
    env = {"REGISTRAR_MAX_STALENESS_SECONDS": "300", "REGISTRAR_UI": "false"}
    reader, writer = (serve("--table", "doctor-stale", "--create-table", "--endpoint", dynamodb, env=env) for _ in range(2))
    status, checks = doctor(stub(lambda request: forward((reader if request.method == "GET" else writer).url, request)).url, "--write")
    assert (status, checks["deletion"]["status"]) == (0, "warning") and "for 300 s" in checks["deletion"]["detail"], checks
