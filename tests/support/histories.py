"""Seeded random histories of one record in each schema language, with renames, old mistakes and reverts."""
import json
import random
from typing import Any, NamedTuple

NAMES = ["alpha", "beta", "gamma", "delta", "omega"]
TYPES: dict[str, list[Any]] = {
    "AVRO": ["int", "long", "float", "string", "bytes", {"type": "long", "logicalType": "timestamp-millis"},
             {"type": "long", "logicalType": "timestamp-micros"}],
    "PROTOBUF": ["int32", "int64", "uint32", "string", "bytes", "bool", "repeated string"],
    "JSON": [{"type": "string"}, {"type": "string", "format": "date"}, {"type": "string", "format": "email"}, {"type": "integer"},
             {"type": "number"}],
}
FILES = {"AVRO": "event.avsc", "PROTOBUF": "event.proto", "JSON": "event.schema.json"}


class Field(NamedTuple):
    name: str
    number: int
    kind: Any


class Record(NamedTuple):
    language: str
    fields: list[Field]
    reserved: frozenset[int] = frozenset()

    def text(self, revision: int) -> str:
        """The revision makes each text a version of its own, also after a revert."""
        if self.language == "PROTOBUF":
            lines = [f"{field.kind} {field.name} = {field.number};" for field in self.fields]
            lines += [f"reserved {number};" for number in sorted(self.reserved - {field.number for field in self.fields})]
            marks = "".join(f"message Mark{number} {{}}\n" for number in range(revision))
            return 'syntax = "proto3";\nmessage Event {\n' + "\n".join(lines) + "\n}\n" + marks
        if self.language == "AVRO":
            fields = [{"name": field.name, "type": ["null", field.kind], "default": None} for field in self.fields]
            return json.dumps({"type": "record", "name": "Event", "doc": str(revision), "fields": fields}, indent=1)
        properties = {field.name: field.kind for field in self.fields}
        return json.dumps({"type": "object", "description": str(revision), "properties": properties}, indent=1)

    def with_unused_field(self) -> "Record":
        return self._replace(fields=[*self.fields, Field("unused", 99, TYPES[self.language][0])])


def edited(record: Record, chance: random.Random) -> Record:
    fields = list(record.fields)
    names = [name for name in NAMES if all(field.name != name for field in fields)]
    number = chance.choice([number for number in range(1, 7) if all(field.number != number for field in fields)])
    kind = chance.choice(TYPES[record.language])
    edit = chance.choice(["add", "add", "remove", "remove", "retype", "rename", "renumber", "swap"]) if len(fields) > 1 else "add"
    position = chance.randrange(len(fields) or 1)

    if edit == "add" and names:
        fields.append(Field(chance.choice(names), number, kind))
    elif edit == "rename" and names:
        fields[position] = fields[position]._replace(name=chance.choice(names))
    elif edit == "retype":
        fields[position] = fields[position]._replace(kind=kind)
    elif edit == "renumber":
        fields[position] = fields[position]._replace(number=number)
    elif edit == "swap":
        first, second = fields[:2]
        fields[:2] = [first._replace(number=second.number), second._replace(number=first.number)]
    else:
        removed = fields.pop(position)
        if chance.random() < 0.7:
            record = record._replace(reserved=record.reserved | {removed.number})
    return record._replace(fields=fields)


def history(language: str, chance: random.Random) -> list[Record]:
    versions = [edited(edited(Record(language, []), chance), chance)]
    for _ in range(chance.randint(3, 8)):
        versions.append(chance.choice(versions) if chance.random() < 0.15 else edited(versions[-1], chance))
    return versions
