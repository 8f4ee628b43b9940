"""What people bring from other registries: spellings, metrics and settings (docs/reference/compatibility.md)."""
import json
import re

import pytest

from serve.http_client import Http
from serve.ports import reserved_port
from serve.process import NotReady, Serve
from serve.stub import Response

RULES = "/config/validation/rules"


def record(name="OrderEvent", **fields):
    return {"schema": json.dumps({"type": "record", "name": name, "fields": [{"name": key, "type": of} for key, of in fields.items()]})}


@pytest.mark.parametrize(("rule", "refused"), [
    ({"rule_type": "FieldRequired", "config": {"fields": ["id", "timestamp"]}}, [record(id="long"), record(timestamp="long")]),
    ({"rule_type": "FieldType", "config": {"field": "id", "types": ["long", "string"]}}, [record(id="int")]),
    ({"rule_type": "Regex", "config": {"pattern": ".*Event$", "target": "name"}}, [record("Order", anEvent="long")]),
    ({"preset": "production"}, [record(id="long"), record("orderEvent", id="long", timestamp="long"), {"schema": '"int"'},
                                record(id="long", timestamp="long", **{"x" * 102_400: "int"})]),
])
def test_rules(rule, refused, serve):
    wire = Http(serve().url)
    assert wire.post(RULES, {"name": "theirs", **rule}).status // 100 == 2
    assert [wire.post("/subjects/s/versions", body).json.get("error_code") for body in refused] == [42261] * len(refused)
    assert wire.post("/subjects/s/versions", record(id="long", timestamp="long")).status == 200


def test_both_spellings_of_one_member_are_refused(serve):
    wire = Http(serve().url)
    for rule_type, config in [("FieldType", {"field": "id", "type": "int", "types": ["long"]}),
                              ("FieldRequired", {"field": "id", "fields": ["timestamp"]}),
                              ("Regex", {"pattern": "a", "target": "name", "must_match": False})]:
        assert wire.post(RULES, {"name": "r", "rule_type": rule_type, "config": config}).json["error_code"] == 42260


def test_ports_property_and_stats(registrar, tmp_path):
    (tmp_path / "theirs.properties").write_text("compatibility.level=FULL\n")
    metrics = reserved_port()
    with Serve("--in-memory", "--port", "0", "--metrics-port", str(metrics), "--properties", tmp_path / "theirs.properties") as server:
        wire = Http(server.url)
        assert server.address.startswith("127.0.0.1:") and Http(f"http://127.0.0.1:{metrics}").get("/metrics").status == 200
        assert wire.get("/config").json == {"compatibilityLevel": "FULL"}
        for subject, body in [("a", record()), ("b", record()), ("c", {"schemaType": "JSON", "schema": "{}"})]:
            wire.post(f"/subjects/{subject}/versions", body)
        stats = wire.get("/stats").json
        assert [stats[f"total_{name}"] for name in ("schemas", "subjects", "versions")] == [2, 3, 3]
        assert stats["schemas_by_type"] == {"AVRO": 1, "JSON": 1, "PROTOBUF": 0}
    assert registrar("serve", "--port", "0", "--listen", "127.0.0.1:0").returncode == 2


def test_a_key_goes_into_the_header_of_the_profile(registrar, stub, tmp_path):
    other = stub(lambda request: Response([], 200 if request.path.startswith("/subjects?") else 404))
    profiles = tmp_path / "profiles.toml"
    profiles.write_text(f'[default]\nurl = "{other.url}"\napi_key = "made-up"\napi_key_header = "X-Gateway-Key"\n')
    profiles.chmod(0o600)
    env = {"REGISTRAR_PROFILES_FILE": str(profiles)}
    assert registrar("health", env=env).returncode == 0
    assert [(one.headers["X-Gateway-Key"], one.headers["Authorization"]) for one in other.requests] == [("made-up", None)]
    for line in ("rules list", "drafts list s", "search a", "audit", "state s", "summary s", "stats", "policy get"):
        assert registrar(*line.split(), env=env).returncode == 7, line


def test_a_route_that_is_off_is_not_taken_for_another_product(serve, registrar):
    done = registrar("search", "a", "--url", serve(env={"REGISTRAR_SEARCH": "false"}).url)
    assert done.returncode == 7 and "REGISTRAR_SEARCH" in done.stderr


def test_counters_prefix_and_buckets(serve):
    port = reserved_port()
    env = {"REGISTRAR_METRICS_PREFIX": "schemas", "REGISTRAR_METRICS_BUCKETS": "0.5, 20"}
    wire = Http(serve("--metrics-listen", f"127.0.0.1:{port}", env=env).url)
    wire.post(RULES, {"name": "id", "rule_type": "FieldRequired", "config": {"field": "id"}})
    wire.post(RULES, {"name": "time", "rule_type": "FieldRequired", "config": {"field": "time"}, "level": "WARN"})
    for subject, body in enumerate([record(), record(time="int"), record(id="int"), record(id="int", time="int")]):
        wire.post(f"/subjects/{subject}/versions", body)
    for change in ("deprecate", "deprecate", "disable"):
        wire.post(f"/subjects/3/versions/1/{change}", {})
    wire.get("/subjects/0/versions")
    text = Http(f"http://127.0.0.1:{port}").get("/metrics").body.decode()

    def counts(name):
        return {label: float(value) for label, value in re.findall(rf'^schemas_{name}_total{{\w+="(\w+)"}} (\S+)$', text, re.M)}

    assert counts("content_rule_outcomes") == {"refused": 2, "warned": 1, "passed": 1}
    assert counts("state_changes") == {"DEPRECATED": 1, "DISABLED": 1}
    assert counts("errors") == {"42261": 2, "40401": 1}
    assert set(re.findall(r'^schemas_request_duration_seconds_bucket{le="([^"]+)"', text, re.M)) == {"0.5", "20.0", "+Inf"}
    assert not re.search(r"^registrar_", text, re.M)


@pytest.mark.parametrize(("name", "value"), [("METRICS_PREFIX", "a-b"), ("METRICS_BUCKETS", "2,1"), ("METRICS_BUCKETS", "1,inf"),
                                             ("SCHEMA_TYPES", "AVRO,XML")])
def test_a_wrong_value_stops_the_start(name, value, serve):
    with pytest.raises(NotReady, match="exit status 2"):
        serve(env={f"REGISTRAR_{name}": value})


def test_producers_of_a_format_go_on_after_it_is_switched_off(serve, tmp_path):
    body = {"schemaType": "JSON", "schema": "{}"}
    before = serve("--data", tmp_path / "data")
    assert Http(before.url).post("/subjects/s/versions", body).json["id"] == 1
    before.stop()
    wire = Http(serve("--data", tmp_path / "data", env={"REGISTRAR_SCHEMA_TYPES": "AVRO"}).url)
    assert [wire.post(path, body).json["id"] for path in ("/subjects/s/versions", "/subjects/s")] == [1, 1]
    assert wire.get("/schemas/ids/1").json["schema"] == "{}"
    assert "REGISTRAR_SCHEMA_TYPES" in wire.post("/subjects/other/versions", body).json["message"]


def test_the_policy_logical_warns(serve, registrar):
    url = serve().url
    assert "compared as STRICT" in Http(url).put("/config/s", {"compatibilityPolicy": "LOGICAL"}).headers["warning"]
    assert "warning" not in Http(url).put("/config/s", {"compatibilityPolicy": "STRICT"}).headers
    done = registrar("config", "--set", "compatibilityPolicy=LOGICAL", "--url", url)
    assert done.returncode == 0 and "warning: The policy LOGICAL is compared as STRICT" in done.stderr
    # The web UI leads to this page after saving.
    assert b"compared as STRICT" in Http(url).get("/ui/settings?scope=").body
    assert b"compared as STRICT" not in Http(url).get("/ui/settings?scope=s").body
