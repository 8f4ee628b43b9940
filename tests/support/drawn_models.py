"""Seeded models of an application, their edits and their records, and the JSON Schemas that pydantic, zod and TypeBox make of them."""
import copy
import itertools
import random
from dataclasses import dataclass, field
from typing import Any

Schema = dict[str, Any]

GENERATORS = ["pydantic", "zod", "zod-3", "typebox"]
WORDS = ["new", "paid", "held", "placed"]
VALUES: dict[str, list[Any]] = {
    "string": ["", "X", "A long text", *WORDS], "integer": [-1, 0, 3, 7, 50], "number": [-1, 0.5, 3, 7.5, 50], "boolean": [True, False], "null": [None],
}
BOUNDS: dict[str, list[Any]] = {"minimum": [0, 5], "maximum": [5, 10]}
LIMITS: dict[str, dict[str, list[Any]]] = {
    "string": {"minLength": [1, 4], "maxLength": [4, 8], "pattern": ["^[a-z]*$", "^p"]}, "integer": BOUNDS, "number": BOUNDS,
    "array": {"minItems": [1], "maxItems": [1]},
}


@dataclass
class Model:
    # A type of JSON, or `literals`, `map`, `union` or `tagged`.
    kind: str
    name: str = ""
    # The branches of a union, or the one type of the items of an array or map.
    parts: list["Model"] = field(default_factory=list)
    properties: dict[str, "Model"] = field(default_factory=dict)
    required: set[str] = field(default_factory=set)
    words: list[str] = field(default_factory=list)
    limits: Schema = field(default_factory=dict)
    is_closed: bool = False
    is_definition: bool = False

    def descendants(self) -> list["Model"]:
        inner = [*self.parts, *(model for name, model in self.properties.items() if name != "kind")]
        return [self, *(model for part in inner for model in part.descendants())]

    def branches(self) -> list["Model"]:
        return [branch for part in self.parts for branch in part.branches()] if self.kind == "union" else [self]

    def become(self, other: "Model") -> None:
        vars(self).update(vars(other))


class Author:
    """Draws and edits the models of one file."""

    def __init__(self, seed: int) -> None:
        self.rng = random.Random(seed)
        self.generator = GENERATORS[seed % len(GENERATORS)]
        self.numbers = itertools.count()
        self.last_edited: Model | None = None

    def name(self, prefix: str) -> str:
        return f"{prefix}{next(self.numbers)}"

    def object(self, *types: Model) -> Model:
        properties = {self.name("p"): model for model in types}
        required = {name for name in properties if self.rng.random() < 0.4}
        is_closed = self.rng.random() < (0.8 if self.generator.startswith("zod") else 0.4)
        is_definition = self.generator == "pydantic" or self.rng.random() < 0.2
        return Model("object", self.name("Model"), properties=properties, required=required, is_closed=is_closed, is_definition=is_definition)

    def event(self, *types: Model) -> Model:
        event = self.object(*types)
        event.properties["kind"] = Model("literals", words=[event.name.lower()])
        event.required.add("kind")
        return event

    def model(self, depth: int) -> Model:
        kinds = ["string", "string", "integer", "number", "boolean", "literals", "literals"]
        if depth > 0:
            kinds += ["nullable"] * 5 + ["union", "object"] * 3 + ["tagged", "tagged", "array", "map"]

        match kind := self.rng.choice(kinds):
            case "literals":
                return Model(kind, self.name("Enum"), words=self.rng.sample(WORDS, self.rng.randint(1, 4)), is_definition=self.rng.random() < 0.3)
            case "nullable":
                return Model("union", parts=[self.model(depth - 1), Model("null")])
            case "union":
                return Model(kind, parts=[self.model(depth - 1) for _ in range(self.rng.randint(2, 3))])
            case "object":
                return self.object(self.model(depth - 1), self.model(0), self.model(0))
            case "tagged":
                return Model(kind, parts=[self.event(self.model(depth - 1)) for _ in range(self.rng.randint(2, 3))])
            case "array" | "map":
                return Model(kind, parts=[self.model(depth - 1)])
        return Model(kind)

    def surround(self, model: Model) -> Model:
        match self.rng.choice(["top", "top", "nullable", "nullable", "tagged", "array", "twice"]):
            case "nullable":
                return self.object(Model("union", parts=[model, Model("null")]))
            case "tagged":
                model.properties["kind"] = Model("literals", words=["edited"])
                model.required.add("kind")
                return self.object(Model("tagged", parts=[model, self.event(self.model(0))]))
            case "array":
                return self.object(Model("array", parts=[model]))
            case "twice":
                return self.object(model, Model("union", parts=[model, Model("null")]))
        return model

    def edit_object(self, model: Model) -> None:
        names = [name for name in model.properties if name != "kind"]
        match self.rng.choice(["require", "require", "remove", "remove", "add", "close"]) if names else "add":
            case "require":
                model.required ^= {self.rng.choice([names[0], *names])}
            case "remove":
                name = self.rng.choice(names)
                del model.properties[name]
                model.required.discard(name)
            case "add":
                added = self.object(self.model(0))
                model.properties |= added.properties
                model.required |= added.required
            case "close":
                model.is_closed = not model.is_closed

    def edit_union(self, model: Model) -> None:
        match self.rng.choice(["remove", "remove", "remove", "add", "flatten"]):
            case "remove":
                model.parts.pop(self.rng.randrange(len(model.parts)))
                if len(model.parts) == 1:
                    model.become(model.parts[0])
            case "add":
                added = self.event(self.model(0)) if model.kind == "tagged" else self.model(1)
                model.parts.insert(self.rng.randint(0, len(model.parts)), added)
            case "flatten":
                model.parts = [branch for part in reversed(model.parts) for branch in part.branches()]

    def edit_type(self, model: Model) -> None:
        match self.rng.choice(["nullable", "nullable", "widen", "replace", "replace", "move"]):
            case "nullable":
                model.become(Model("union", parts=[copy.copy(model), Model("null")]))
            case "widen":
                model.become(Model("union", parts=[self.model(0), copy.copy(model)]))
            case "replace":
                model.become(self.model(self.rng.randint(0, 1)))
            case "move":
                model.name = self.name("Moved")
                model.is_definition = self.rng.random() < 0.7

    def edit(self, owner: Model) -> None:
        """Edits an object, or something within its first property. Mostly that is at or just below the place of the last edit."""
        first = [model for name, model in owner.properties.items() if name != "kind"][:1]
        places = [owner, *first, *(inner for model in first for inner in model.descendants())]
        if self.last_edited and self.rng.random() < 0.7:
            places = self.last_edited.descendants()[:2]
        model = self.last_edited = self.rng.choice(places)

        if model is not owner and "kind" not in model.properties and self.rng.random() < 0.4:
            self.edit_type(model)
        elif model.kind == "object":
            self.edit_object(model)
        elif model.kind in ("union", "tagged"):
            self.edit_union(model)
        elif model.kind == "literals":
            word = self.rng.choice(WORDS)
            model.words = ([other for other in model.words if other != word] or ["other"]) if word in model.words else [*model.words, word]
        elif model.kind in LIMITS:
            keyword, values = self.rng.choice(list(LIMITS[model.kind].items()))
            model.limits[keyword] = self.rng.choice(values)
        else:
            self.edit_type(model)

    def record(self, model: Model) -> Any:
        """Returns a value that has only declared properties."""
        match model.kind:
            case "object":
                return {name: self.record(part) for name, part in model.properties.items() if name in model.required or self.rng.random() < 0.75}
            case "union" | "tagged":
                return self.record(self.rng.choice(model.parts))
            case "array":
                return [self.record(model.parts[0]) for _ in range(self.rng.choice([0, 1, 1, 2]))]
            case "map":
                return {"*": self.record(model.parts[0])} if self.rng.random() < 0.8 else {}
        return self.rng.choice(model.words or VALUES[model.kind])


class Export:
    """Writes one model in the manner of a generator."""

    def __init__(self, generator: str, model: Model) -> None:
        self.generator = generator
        self.folder = "definitions" if generator == "zod-3" else "$defs"
        self.definitions: Schema = {}
        self.schema = self.inline(model)
        if self.definitions:
            self.schema[self.folder] = self.definitions

        drafts = {"zod": "https://json-schema.org/draft/2020-12/schema", "zod-3": "http://json-schema.org/draft-07/schema#"}
        if generator in drafts:
            self.schema["$schema"] = drafts[generator]

    def use(self, model: Model) -> Schema:
        if not model.is_definition:
            return self.inline(model)
        self.definitions[model.name] = self.inline(model) | ({"title": model.name} if self.generator == "pydantic" else {})
        return {"$ref": f"#/{self.folder}/{model.name}"}

    def inline(self, model: Model) -> Schema:
        match model.kind:
            case "object":
                return self.object(model)
            case "union":
                return self.union(model)
            case "tagged":
                hint = {"discriminator": {"propertyName": "kind"}} if self.generator == "pydantic" else {}
                return {"oneOf" if self.generator in ("pydantic", "zod") else "anyOf": [self.use(part) for part in model.parts], **hint}
            case "literals":
                constants = [{"const": word, "type": "string"} for word in model.words]
                if len(constants) == 1:
                    return constants[0]
                return {"anyOf": constants} if self.generator == "typebox" else {"enum": list(model.words), "type": "string"}
            case "array":
                return {"type": "array", "items": self.use(model.parts[0])} | model.limits
            case "map":
                return {"type": "object", "additionalProperties": self.use(model.parts[0])}
        return {"type": model.kind} | model.limits

    def object(self, model: Model) -> Schema:
        properties = {name: self.use(part) for name, part in model.properties.items()}
        if self.generator == "pydantic":
            for name, declaration in properties.items():
                if "$ref" not in declaration:
                    declaration["title"] = name.title()
                if name not in model.required and {"type": "null"} in declaration.get("anyOf", []):
                    declaration["default"] = None

        schema: Schema = {"type": "object", "properties": properties}
        if model.required:
            schema["required"] = sorted(model.required)
        if model.is_closed:
            schema["additionalProperties"] = False
        return schema

    def union(self, model: Model) -> Schema:
        written = [self.use(part) for part in (model.branches() if self.generator == "pydantic" else model.parts)]
        branches = [branch for at, branch in enumerate(written) if branch not in written[:at]]
        if len(branches) == 1:
            return branches[0]
        if self.generator == "zod-3" and all(list(branch) == ["type"] and isinstance(branch["type"], str) for branch in branches):
            return {"type": [branch["type"] for branch in branches]}
        return {"anyOf": branches}


@dataclass
class Draw:
    """A released schema, an edit that gets approved, and a further edit of the same place."""

    released: Schema
    approved: Schema
    edited_again: Schema
    # What producers of the released schema write.
    records: list[Any]


def draw(seed: int) -> Draw:
    author = Author(seed)
    owner = author.object(author.model(author.rng.randint(1, 2)), author.model(0), author.model(0))
    top = author.surround(owner)
    records = {repr(record): record for record in (author.record(top) for _ in range(60))}

    versions = [Export(author.generator, top).schema]
    if author.rng.random() < 0.25:
        author.edit(owner)
    while len(versions) < 3:
        author.edit(owner)
        schema = Export(author.generator, top).schema
        if schema not in versions:
            versions.append(schema)
    return Draw(versions[0], versions[1], versions[2], list(records.values()))
