"""A JSON Schema that 0.1.0 stored stays usable, although the rules for new schemas refuse it."""
import json

import pytest

from serve.http_client import Http
from serve.paths import ROOT

OWN_ID = {"$id": "http://x.test/main.json", "properties": {"a": {"$ref": "main.json#/definitions/X"}},
          "definitions": {"X": {"type": "string"}}}


def texts():
    """Returns the texts without references. Each takes a string, either as the message or as its member `a`."""
    lines = (ROOT / "shared/formats/tests/data/json_tolerated.tsv").read_text().splitlines()
    rows = [line.split("\t") for line in lines if not line.startswith("#")]
    return [json.dumps(OWN_ID, separators=(",", ":")), *(text for _, referenced, text in rows if referenced == "~")]


@pytest.fixture
def stored(serve):
    """A server with text number N as version 1 of subject `sN`, under id N. An import stores it as 0.1.0 did."""
    server = serve(env={"REGISTRAR_CODECS": "true"})
    client = Http(server.url)
    assert client.put("/mode", {"mode": "IMPORT"}).status == 200
    for number, text in enumerate(texts(), 1):
        answer = client.post(f"/subjects/s{number}/versions", {"schemaType": "JSON", "schema": text, "id": number})
        assert answer.status == 200, answer
    assert client.put("/mode", {"mode": "READWRITE"}).status == 200
    return server


def test_a_producer_finds_it_and_registers_a_successor(stored):
    client = Http(stored.url)
    for number, text in enumerate(texts(), 1):
        for path in (f"/subjects/s{number}", f"/subjects/s{number}/versions"):
            assert client.post(path, {"schemaType": "JSON", "schema": text}).json.get("id") == number, text
        successor = {"schemaType": "JSON", "schema": json.dumps(json.loads(text) | {"title": "next"})}
        assert client.post(f"/subjects/s{number}/drafts", successor).status < 300, text
        assert client.post(f"/subjects/s{number}/versions", successor).json.get("version") == 2, text


def test_it_is_exported_and_imported(stored, serve, registrar):
    target = serve()
    for words in (("export", "--bundle", "all.jsonl", "--url", stored.url), ("export", "--folder", "all", "--url", stored.url),
                  ("import", "--from-bundle", "all.jsonl", "--url", target.url), ("apply", "all", "--url", target.url)):
        done = registrar(*words)
        assert done.returncode == 0, done
    assert [Http(target.url).get(f"/schemas/ids/{number}").json["schema"] for number in range(1, len(texts()) + 1)] == texts()


def test_its_pages_are_shown(stored):
    client = Http(stored.url)
    for number, text in enumerate(texts(), 1):
        for page in (f"subject?subject=s{number}", f"version?subject=s{number}&version=1"):
            assert client.get("/ui/" + page).status == 200, (page, text)


def test_messages_are_checked_against_it(stored):
    client = Http(stored.url)
    for number, text in enumerate(texts(), 1):
        good, bad = ({"a": "x"}, {"a": 1}) if "properties" in json.loads(text) else ("x", 1)
        encoded = client.post("/x/encode", {"id": number, "value": good})
        assert encoded.status == 200, (text, encoded)
        assert client.post("/x/decode", {"message": encoded.json["message"]}).json["value"] == good, text
        assert client.post("/x/encode", {"id": number, "value": bad}).status == 400, text
