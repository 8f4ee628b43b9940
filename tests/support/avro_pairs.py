"""A random writer's schema, a value of it, and a reader's schema that has evolved from it, mostly in a compatible way."""
import copy
import itertools
import random

VALUES = {
    "null": [None], "boolean": [True, False], "int": [0, -1, 21, 2**24 + 1, -2**31], "long": [0, 7, -300, 2**53 + 1, 2**63 - 1],
    "float": [0.0, 1.5, 0.1, -3e38], "double": [0.0, 0.1, -2.5, 1e300], "string": ["", "a", "größe 😀"], "bytes": [b"", b"abc", "é".encode(), b"\xff\x00"],
}
PROMOTIONS = {"int": ["long", "float", "double"], "long": ["float", "double"], "float": ["double"], "string": ["bytes"], "bytes": ["string"]}
DEFAULTS = [("int", 5), ("float", 0.1), ("double", 2), ("string", "é"), ("bytes", "ÿ\0"), (["null", "long"], None), (["long", "null"], 3),
            ({"type": "array", "items": "long"}, [1, 2]), ({"type": "map", "values": "string"}, {"k": "v"})]
CONTENT = {"array": "items", "map": "values"}


def name_of(schema):
    return schema if isinstance(schema, str) else schema.get("name", schema["type"])


class Pair:
    def __init__(self, seed):
        self.random, self.numbers = random.Random(seed), itertools.count()
        self.writer = self.record(3)
        self.value, self.reader = self.value_of(self.writer), self.evolved_in_kind(copy.deepcopy(self.writer))

    def chance(self, probability):
        return self.random.random() < probability

    def new_name(self):
        """Types often differ only in their namespace."""
        return f"n{next(self.numbers)}.{self.random.choice('AB')}"

    def record(self, depth):
        names = self.random.sample("abcd", self.random.randint(1, 3))
        return {"type": "record", "name": self.new_name(), "fields": [{"name": name, "type": self.schema(depth - 1)} for name in names]}

    def union(self, members):
        flat = [branch for member in members for branch in (member if isinstance(member, list) else [member])]
        distinct = list({name_of(branch): branch for branch in flat}.values())
        return self.random.sample(distinct, len(distinct))

    def schema(self, depth):
        match self.random.choice([*VALUES, "enum", "fixed", *(["record", "record", "union", "union", "twins", *CONTENT] if depth > 0 else [])]):
            case "record":
                return self.record(depth)
            case "union":
                return self.union([self.schema(depth - 1) for _ in range(3)])
            case "twins":
                # Their fields differ, because Java pairs branches of one simple name and one shape by position, whatever their namespaces.
                return [{"type": "record", "name": self.new_name(), "fields": [{"name": "a", "type": kind}]} for kind in ("int", "long")]
            case "enum":
                return {"type": "enum", "name": self.new_name(), "symbols": self.random.sample("WXYZ", 3)}
            case "fixed":
                return {"type": "fixed", "name": self.new_name(), "size": 2}
            case "array" | "map" as kind:
                return {"type": kind, CONTENT[kind]: self.schema(depth - 1)}
            case primitive:
                return primitive

    def value_of(self, schema):
        match schema:
            case str():
                return self.random.choice(VALUES[schema])
            case list():
                branch = self.random.choice(schema)
                return name_of(branch), self.value_of(branch)
            case {"fields": fields}:
                return {field["name"]: self.value_of(field["type"]) for field in fields}
            case {"symbols": symbols}:
                return self.random.choice(symbols)
            case {"size": size}:
                return self.random.randbytes(size)
            case {"items": items}:
                return [self.value_of(items) for _ in range(self.random.randrange(3))]
            case {"values": values}:
                return {key: self.value_of(values) for key in "kl"[:self.random.randrange(3)]}

    def evolved(self, schema):
        if self.chance(0.02):
            return self.schema(0)
        schema = self.evolved_in_kind(schema)
        return self.union([self.schema(0), self.schema(1), schema]) if self.chance(0.15) else schema

    def evolved_in_kind(self, schema):
        match schema:
            case str():
                return self.random.choice([schema, schema, *PROMOTIONS.get(schema, [])])
            case list():
                return self.evolved(schema[0]) if self.chance(0.1) else self.union(map(self.evolved, schema))
            case {"type": "array" | "map" as kind}:
                return schema | {CONTENT[kind]: self.evolved(schema[CONTENT[kind]])}
            case {"fields": fields}:
                fields = [new for field in fields for new in self.evolved_field(field)]
                schema["fields"] = self.random.sample(fields, len(fields))
            case {"symbols": _}:
                schema["symbols"] = self.random.sample("WXYZ", self.random.randint(3, 4))
                schema |= {"default": schema["symbols"][0]} if self.chance(0.6) else {}
            case {"size": _}:
                schema["size"] += self.chance(0.05)
        if self.chance(0.25):
            return schema | {"name": self.new_name(), "aliases": [schema["name"]] if self.chance(0.85) else []}
        return schema

    def evolved_field(self, field):
        kind, default = self.random.choice(DEFAULTS)
        kept, added = field | {"type": self.evolved(field["type"])}, {"name": f"new_{field['name']}", "type": kind}
        renamed = kept | {"name": f"was_{field['name']}", "aliases": [field["name"]]}
        added |= {"default": default} if self.chance(0.95) else {}
        return self.random.choices([[kept], [], [kept, added], [renamed], [renamed, added | {"name": field["name"]}]], [10, 2, 3, 3, 1])[0]
