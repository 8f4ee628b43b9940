"""Each test has its own folder and registries. `tests/run tests/transfer` runs them."""
import contextlib

import pytest
from registries import Registry, record, referrer
from serve.process import Serve


@pytest.fixture
def start(tmp_path, monkeypatch):
    """Starts a registry with the given variables."""
    monkeypatch.chdir(tmp_path)
    with contextlib.ExitStack() as servers:
        yield lambda **env: Registry(servers.enter_context(Serve("--in-memory", "--listen", "127.0.0.1:0", env=env)).url)


@pytest.fixture
def source(start):
    return start()


@pytest.fixture
def target(start):
    return start()


@pytest.fixture
def rich(source):
    """A source with every feature in use. Its highest id, 901, is permanently deleted."""
    rules = {"domainRules": [{"name": "positive", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "true"}]}
    metadata = {"tags": {"a": ["PII"]}, "properties": {"owner": "ann", "pin": "1234"}, "sensitive": ["pin"]}
    for fields in ("a", "ab", "abc"):
        source.register("orders", record("n.Order", *fields), "?normalize=true")
    source.purge("/subjects/orders/versions/2")
    source.register("Orders", record("Ruled", "a"), metadata=metadata, ruleSet=rules)
    source.register("../ü %2F", '{"type":"number","maximum":1.10}', schemaType="JSON", metadata={})
    source.register(":.eu:proto", 'syntax = "proto3"; message M { int32 a = 1; }', schemaType="PROTOBUF")
    source.register("gone", **referrer("n.Order", "orders"))
    source.must("DELETE", "/subjects/gone")
    source.must("DELETE", "/subjects/orders/versions/1")
    # Only IMPORT makes these: id 0, one content under two ids, one id twice, references to a later and a soft-deleted version.
    source.set_mode("odd", "IMPORT")
    for version, schema_id in ((2, 0), (3, 900), (7, 0)):
        source.register("odd", record("Odd"), id=schema_id, version=version)
    source.register("odd", **referrer("Odd", "odd", 7), id=50, version=1)
    source.register("odd", **referrer("n.Order", "orders"), id=51, version=8)
    source.must("DELETE", "/subjects/odd/versions/2")
    source.register("purged", record("Purged"))
    source.purge("/subjects/purged")
    for topic, one in (("weak", {"subject": "orders"}), ("strong", {"schema": {"schema": '"int"'}})):
        source.must("POST", "/associations", {"resourceName": topic, "resourceNamespace": "eu", "resourceId": topic, "associations": [one]})
    source.must("POST", "/contexts", {"name": ".empty", "description": "for later"})
    source.configure("nickname", alias="orders")
    source.configure("Orders", alias="orders")
    source.configure("orders", compatibility="FULL", normalize=True, defaultMetadata=metadata, overrideRuleSet=rules)
    for scope, level in ((":.:", "BACKWARD"), (":.eu:", "NONE"), (":.__GLOBAL:", "FORWARD")):
        source.configure(scope, compatibility=level)
    source.set_mode("orders", "READONLY")
    source.set_mode(":.eu:", "READONLY")
    return source
