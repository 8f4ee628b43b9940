"""REGISTRAR_OLD_CLIENTS: what a Java client gets that may refuse unknown members."""
import gzip
import json

import pytest

from serve.http_client import Http

OLD = {"User-Agent": "Java/17.0.15"}
NEW = OLD | {"Confluent-Accept-Unknown-Properties": "true"}
BODY = {"schema": json.dumps({"type": "record", "name": "R", "doc": "long " * 1000, "fields": []})}
VERSION = {"subject", "version", "id", "schema"}
REQUESTS = [("POST", "/subjects/s/versions", {"id"}), ("POST", "/subjects/s", VERSION), ("GET", "/subjects/s/versions/1", VERSION),
            ("GET", "/subjects/s/versions/latest", VERSION), ("GET", "/schemas/ids/1", {"schema"}),
            ("GET", "/schemas/ids/1?fetchMaxId=true", {"schema", "maxId"})]


@pytest.fixture
def wire(serve):
    return Http(serve(env={"REGISTRAR_OLD_CLIENTS": "true"}).url)


def test_old_and_new_clients_share_the_cache_and_each_gets_its_members(wire):
    for method, path, known in REQUESTS * 3:
        old, new, other = (wire.send(method, path, BODY if method == "POST" else None, headers).json for headers in (OLD, NEW, {}))
        assert old == {name: new[name] for name in known} and "guid" in new and new == other, path
    assert [set(one) for one in wire.get("/schemas", headers=OLD).json] == [VERSION]
    assert wire.get("/schemas/ids/1/schema", headers=OLD).json == json.loads(BODY["schema"])
    wire.put("/config/s", {"compatibility": "FULL", "normalize": True})
    assert wire.get("/config/s", headers=OLD).json == {"compatibilityLevel": "FULL"}


def test_metadata_and_rules_stay_with_their_schema(wire):
    rule = {"name": "r", "kind": "TRANSFORM", "mode": "WRITEREAD", "type": "ENCRYPT"}
    body = {"schemaType": "JSON", "schema": "{}", "metadata": {"properties": {"guid": "x"}}, "ruleSet": {"domainRules": [rule]}}
    for method, path, _ in REQUESTS:
        old, new = (wire.send(method, path, body if method == "POST" else None, headers).json for headers in (OLD, NEW))
        assert "guid" not in old and all(old[name] == new[name] for name in body), path


def test_tags_and_compression_follow(wire):
    wire.post("/subjects/s/versions", BODY)
    for _ in range(3):
        new, old = (wire.get("/schemas/ids/1", headers=headers | {"Accept-Encoding": "gzip"}) for headers in (NEW, OLD))
        assert ["guid" in json.loads(gzip.decompress(one.body)) for one in (new, old)] == [True, False]
    assert all("user-agent, confluent-accept-unknown-properties" in one.headers["vary"] for one in (new, old))
    tag = {"If-None-Match": wire.get("/schemas/ids/1", headers=OLD).headers["etag"]}
    assert [wire.get("/schemas/ids/1", headers=headers | tag).status for headers in (OLD, NEW)] == [304, 200]


def test_by_default_nothing_is_removed(serve):
    assert "guid" in Http(serve().url).post("/subjects/s/versions", BODY, headers=OLD).json
