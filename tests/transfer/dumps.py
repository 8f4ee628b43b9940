"""Dumps of the topic `_schemas`, in the forms that tools print, and the recorded responses of their registries."""
import gzip
import json
from pathlib import Path

from registries import Front, record

RECORDED = Path(__file__).parent / "recorded"
FORMS = {
    "console consumer": lambda key, value, _: f"{key}\t{value or 'null'}",
    "with time and offset": lambda key, value, offset: f"CreateTime:1-Offset:{offset}-{key}-{value or 'null'}",
    "kcat -K": lambda key, value, _: f"{key}|{value or ''}",
    "kcat -J": lambda key, value, offset: json.dumps({"offset": offset, "key": key, "payload": value}),
    "rpk": lambda key, value, offset: json.dumps({"key": key, "offset": offset, **({"value": value} if value else {})}),
}


def key(keytype, subject, **members):
    return {"keytype": keytype, "subject": subject, **members, "magic": int(keytype == "SCHEMA")}


def schema(subject, version, schema_id, deleted=False, **of_key):
    value = {"subject": subject, "version": version, "id": schema_id, "schema": record(f"R{schema_id}"), "deleted": deleted}
    return key("SCHEMA", subject, version=version, **of_key), value


def dump(records, form="console consumer"):
    lines = [FORMS[form](json.dumps(name), value and json.dumps(value), offset) for offset, (name, value) in enumerate(records)]
    Path("dump").write_text("\n".join(lines) + "\n")


def recorded(name):
    return gzip.decompress((RECORDED / f"{name}.gz").read_bytes()).decode()


def reversed_keys(text):
    return json.dumps(json.loads(text, object_pairs_hook=lambda pairs: dict(reversed(pairs))))


def karapace(name):
    """Replays the answers that Karapace gave to GET. Like Karapace, it has no PUT /mode."""
    answers = json.loads(recorded(f"karapace/answers-{name}.json"))
    by_route = {path.split("?")[0]: answer for path, answer in reversed(answers.items())}
    read = lambda path: answers.get(path) or by_route.get(path.split("?")[0]) or (404, "Not Found")  # noqa: E731
    return Front(None, lambda call: read(call.path) if call.command == "GET" else (405, "Method Not Allowed"))


def stored(subject, schema_id, text, **members):
    return key("SCHEMA", subject, version=1), {"subject": subject, "version": 1, "id": schema_id, "schema": text, **members}
