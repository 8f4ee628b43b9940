"""`doctor --write` names each part of a deployment that a gateway breaks, and leaves neither a subject nor a key behind."""
import json
import re
from dataclasses import replace

import pytest

from serve.http_client import Http
from serve.stub import Response, forward

FAILED = Response({"error_code": 502, "message": "The function failed or is throttled"}, 502)
NO_ROUTE = Response({"error_code": 403, "message": "Missing Authentication Token"}, 403)


def long(*values):
    return pytest.param(*values, marks=pytest.mark.long)


@pytest.fixture
def doctor(serve, registrar, stub, tmp_path):
    """Runs as an administrator behind `gateway(url, request)`, and returns the checks by status and name."""

    def run(gateway, *flags, env=None):
        key = registrar("keys", "create", "--data", "data", "--principal", "ann", "--role", "administrator").stdout.strip()
        url = serve("--data", tmp_path / "data", env={"REGISTRAR_CODECS": "true"} | (env or {})).url
        front = stub(lambda request: gateway(url, request))
        done = registrar("doctor", front.url, "--write", "--json", "--retries", 0, *flags, env={"REGISTRAR_API_KEY": key})
        checks = {status: {check["check"]: check for check in json.loads(done.stdout) if check["status"] == status}
                  for status in ("ok", "left out", "warning", "failed")}
        assert bool(done.returncode) == bool(checks["failed"]) and "rk_" not in done.stdout + done.stderr
        subjects, contexts, keys = (Http(url).get(path, headers={"X-API-Key": key}).json
                                    for path in ("/subjects?subjectPrefix=:*:&deleted=true", "/contexts", "/x/keys"))
        assert (subjects, contexts, len(keys)) == ([], ["."], 1), done.stdout
        return checks

    return run


def replacing(route, response):
    return lambda url, request: response if re.fullmatch(route, f"{request.method} {request.path.split('?')[0]}") else forward(url, request)


def test_every_step_passes_for_an_administrator_even_at_the_level_none(doctor):
    checks = doctor(forward, "--idle", 1, env={"REGISTRAR_COMPATIBILITY_LEVEL": "NONE", "REGISTRAR_CHANGES": "true"})
    assert (checks["failed"], checks["warning"], list(checks["left out"])) == ({}, {}, ["TLS"])
    assert {"Avro", "JSON Schema", "Protobuf", "codecs", "refusals", "web UI forms", "revocation", "idle"} <= set(checks["ok"])


@pytest.mark.parametrize(("route", "response", "causes"), [
    (r"POST /subjects/[^/]+|POST /compatibility/.*|POST /x/decode|POST /ui/delete", FAILED,
     {"lookup": "ReadFunction", "compatibility": "ReadFunction", "codecs": "CodecFunction", "refusals": "ReadFunction",
      "web UI forms": "UiFunction"}),
    (r"GET /search|GET /ui/subjects", FAILED, {"lists": "ReadFunction", "web UI forms": "UiFunction"}),
    long(r"GET /schemas|GET /ui/subject", FAILED, {"lists": "ReadFunction", "web UI forms": "UiFunction"}),
    long(r"GET /schemas/guids/.*|GET /ui/assets/script.js", FAILED, {"lists": "ReadFunction", "web UI": "UiFunction"}),
    long(r"POST /contexts/.*", NO_ROUTE, {"lookup": "a route is missing", "compatibility": "a route is missing"}),
    long(r"POST /compatibility/.*", Response({"is_compatible": True}), {"compatibility": "compatibility is not checked"}),
    long(r"GET /ui.*|POST /x/keys", FAILED, {"web UI": "UiFunction", "API key": "WriteFunction"}),
    long(r"GET /ui/assets/.*", NO_ROUTE, {"web UI": "a route is missing"}),
])
def test_a_broken_route_fails_only_its_own_steps(doctor, route, response, causes):
    failed = doctor(replacing(route, response), "--timeout", 20)["failed"]
    assert failed.keys() == causes.keys() and all(cause in failed[name]["likelyCause"] for name, cause in causes.items()), failed


@pytest.mark.long
def test_a_refusal_that_is_late_is_a_warning(doctor):
    checks = doctor(replacing(r"GET /x/refusals", Response({"stored": True, "refusals": []})), "--timeout", 20)
    detail = checks["warning"]["refusals"]["detail"]
    assert not checks["failed"] and "10 minutes" in detail and "the log subscription" in detail, checks


def test_a_gateway_that_caches_versions_and_drops_cookies(doctor):
    cache = {}

    def gateway(url, request):
        del request.headers["Cookie"]
        response = forward(url, request)
        return cache.setdefault(request.path, response) if request.method == "GET" and request.path.endswith("/versions/1") else response

    checks = doctor(gateway)
    assert (list(checks["failed"]), list(checks["warning"])) == (["gzip", "deletion", "web UI forms"], ["revocation"]), checks
    assert "ignores Accept-Encoding" in checks["failed"]["gzip"]["likelyCause"]


@pytest.mark.long
def test_a_key_is_revoked_even_if_the_response_to_its_creation_is_lost(doctor):
    def gateway(url, request):
        response = forward(url, request)
        return replace(response, status=504, body="") if (request.method, request.path) == ("POST", "/x/keys") else response

    assert list(doctor(gateway)["failed"]) == ["API key"]


@pytest.mark.long
@pytest.mark.parametrize(("setting", "value", "step"), [
    ("REGISTRAR_UI", "false", "web UI"), ("REGISTRAR_UI_URL", "https://registry.example/ui", "web UI forms"),
    ("REGISTRAR_ACCESS", "report-only", "revocation"), ("REGISTRAR_SCHEMA_TYPES", "AVRO", "Protobuf"),
])
def test_a_step_that_a_setting_prevents_is_left_out(doctor, setting, value, step):
    checks = doctor(forward, env={setting: value})
    assert not checks["failed"] and step in checks["left out"], checks


def test_the_read_after_the_idle_time_is_not_retried(serve, registrar, stub):
    url = serve().url

    def gateway(request):
        follows_the_list = len(front.requests) > 1 and front.requests[-2].path.startswith("/schemas?")
        return FAILED if follows_the_list else forward(url, request)

    front = stub(gateway)
    done = registrar("doctor", front.url, "--idle", 1)
    assert done.returncode == 6 and "idle connections" in done.stdout, done
