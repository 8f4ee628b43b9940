"""The measured requests, as templates. `^0^`, `^1^` and `^2^` stand for the words of a key: name, schema id and guid."""
import itertools
import json
import re
from typing import NamedTuple

FIELDS = [
    {"name": "order_id", "type": "string", "doc": "Key in ^0^"},
    {"name": "customer_id", "type": "long"},
    {"name": "created_at", "type": {"type": "long", "logicalType": "timestamp-millis"}},
    {"name": "amount", "type": "double"},
    {"name": "currency", "type": "string"},
    {"name": "status", "type": {"type": "enum", "name": "Status", "symbols": ["NEW", "PAID", "SENT"]}},
    {"name": "tags", "type": {"type": "array", "items": "string"}},
    {"name": "note", "type": ["null", "string"], "default": None},
]
ADDED = {"name": "added_^0^", "type": ["null", "string"], "default": None}
PLAIN_FIELDS = [{**field, "type": "long"} if "logicalType" in field["type"] else field for field in FIELDS]
# With a key of `with_new_texts`, this field makes a text that no earlier request has had.
NEW_FIELD = {**ADDED, "name": "added_^1^"}
SUBJECT = "/subjects/bench-^0^-value"
COMPATIBLE = '"is_compatible":true'


def record(name, *added, fields=FIELDS):
    schema = {"type": "record", "name": name, "namespace": "com.example", "fields": [*fields, *added]}
    return json.dumps(schema, separators=(",", ":"))


def filled(template, key):
    return re.sub(r"\^(\d)\^", lambda found: key.split()[int(found[1])], template)


def names(first=0):
    """Returns distinct names without an end. They are scattered, because a B-tree inserts ascending keys more cheaply."""
    return ("%08x" % (number * 2654435761 % 2**32) for number in itertools.count(first))


def with_new_texts(keys, fresh_names):
    """Returns keys for checks of new texts: the name of each key's subject, and a fresh name."""
    return ["%s %s" % (key.split()[0], name) for key, name in zip(keys, fresh_names)]


class Request(NamedTuple):
    """A GET, or a POST if there is a schema. The answer must contain `expected`."""
    path: str
    expected: str
    schema: str = ""

    @property
    def method(self):
        return "POST" if self.schema else "GET"

    def send(self, client, key):
        """Sends the request for one key without the load generator, and returns the checked answer."""
        path = filled(self.path, key)
        answer = client.send(self.method, path, {"schema": filled(self.schema, key)} if self.schema else None)
        if answer.status // 100 != 2 or filled(self.expected, key) not in answer.body.decode():
            raise SystemExit("wrong answer to %s %s: %r" % (self.method, path, answer))
        return answer


NAME = "Order_^0^"
SCHEMA = record(NAME)
FLOOR = Request("/", "")
NEW_SUBJECT = Request(SUBJECT + "/versions", '"id":', SCHEMA)
LIST = Request("/subjects", '"bench-^0^-value"')
READS = {
    "by-id": Request("/schemas/ids/^1^", NAME),
    "by-guid": Request("/schemas/guids/^2^", NAME),
    "latest": Request(SUBJECT + "/versions/latest", NAME),
    "version": Request(SUBJECT + "/versions/1", NAME),
    "lookup": Request(SUBJECT, NAME, SCHEMA),
    "already-there": Request(SUBJECT + "/versions", '"id":^1^', SCHEMA),
    "check": Request("/compatibility" + SUBJECT + "/versions/latest", COMPATIBLE, record(NAME, ADDED)),
}
NEW_CHECK = READS["check"]._replace(schema=record(NAME, NEW_FIELD))
# The same requests without a logical type, which makes registrar search for misread values.
NEW_PLAIN_SUBJECT = NEW_SUBJECT._replace(schema=record(NAME, fields=PLAIN_FIELDS))
NEW_PLAIN_CHECK = NEW_CHECK._replace(schema=record(NAME, NEW_FIELD, fields=PLAIN_FIELDS))
# The rows that add versions to one subject, with the number of versions that it has before.
NEW_VERSIONS = {"new-version-%d" % count: count for count in (1, 100, 1000, 10000)}
TITLES = {
    "floor": "GET /", "by-id": "schema by id", "by-guid": "schema by guid", "latest": "latest version",
    "version": "version by number", "lookup": "lookup", "already-there": "register, already there",
    "check": "check, repeated", "check-new": "check, new text", "list": "list of all subjects",
    "new-subject": "register, new subject", "transitive": "transitive check, 100 versions",
    **{row: "new version at {:,}".format(count) for row, count in NEW_VERSIONS.items()},
}


def new_version(subject):
    return Request("/subjects/%s/versions" % subject, '"id":', record("Busy", ADDED))


def transitive_check(subject):
    return Request("/compatibility/subjects/%s/versions" % subject, COMPATIBLE, record("Busy", ADDED))
