"""Small dumps of Karapace, and what a producer finds after their import."""
import json
from pathlib import Path

from dumps import FORMS, key, reversed_keys
from registries import run

SORTED, UNSORTED = '{"title":"S","type":"object"}', '{"type":"object","title":"U"}'
# The members of a record's value, in the order of each product's recorded dumps.
KARAPACE = ("subject", "version", "id", "schema", "deleted", "references", "schemaType")


def stored(order, subject, schema_id, text, **members):
    value = {"subject": subject, "version": 1, "id": schema_id, "schemaType": "JSON", "schema": text, "deleted": False, **members}
    return key("SCHEMA", subject, version=1), {name: value[name] for name in order if name in value}


def load(target, records, *words, form="console consumer"):
    lines = [FORMS[form](*(json.dumps(part, separators=(",", ":")) for part in one), offset) for offset, one in enumerate(records)]
    Path("dump").write_text("\n".join(lines) + "\n")
    return run("import", target, "--from-topic-dump", "dump", *words).notes


def found(target, subject, text):
    """The ids that a producer gets with the keys in both orders."""
    return [target.post(f"/subjects/{subject}", {"schemaType": "JSON", "schema": one}).json.get("id") for one in (text, reversed_keys(text))]
