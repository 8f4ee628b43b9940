"""The language in which the web UI's form reads a text while its menu is left as it is."""
import json
import re

from support.browsing import Browser
from support.schema_trees import closed, record, said, write

TEXTS = {
    "Avro": [
        '"string"', '["null", "Missing"]', '{"type": "string"}', '{"type": "array", "items": ["null", "Missing"]}',
        '{"type": "record", "name": "R", "fields": [{"name": "properties"', "// A comment\n" + json.dumps(record("R", a="object")),
    ],
    "JSON Schema": [
        '{"type": "object"}', '{"$ref": "other.json"}', '{"type": ["string", "null"]}', '{"type": "string", "format": "uuid"}',
        '{"type": "array", "items": {"type": "integer"}}', '{"$schema": "http://json-schema.org/draft-07/schema#", "type": "string"}',
        '{"type": "object", "properties": {"fields": ', json.dumps(closed(fields={"description": "long " * 60_000})),
    ],
    "Protobuf": ["message A {}", 'edition = "2023";', '/* A\nlicence */\n// and more\nsyntax="proto3"; message A {'],
}


def language_read(url, schema, **fields):
    browser = Browser(url)
    _, action, untouched = next(form for form in browser.send("GET", "/ui/check").forms if "loaded" in form[2])
    page = browser.send("POST", action, untouched | fields | {"schema": schema})
    return re.search(r"The text was read as ([\w ]+)\.", page.html)[1]


def test_a_text_tells_its_language_even_with_a_mistake(online):
    for language, texts in TEXTS.items():
        for text in texts:
            assert language_read(online.url, text) == language, text[:100]


def test_only_a_text_of_two_languages_follows_its_subject_or_file(online, tmp_path):
    write(tmp_path, {"visit.json": closed()})
    said(online("register", "visits", "visit.json"))

    for fields in [{"subject": "visits"}, {"loaded": "id.schema.json"}]:
        assert language_read(online.url, '{"type": "string"}', **fields) == "JSON Schema"
        assert language_read(online.url, json.dumps(record("R")), **fields) == "Avro"
