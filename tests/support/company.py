"""A seeded company's registry, and a plain model of it to which pages and commands are compared."""
import random
from dataclasses import dataclass, field

from support.registry import quoted, record, reference

MONEY = "common.Money"
MONEY_VERSIONS = 3
TEAMS = {"orders": 8, "billing": 1, "risk": 1}
CONTEXT_LEVELS = {"": "BACKWARD", ":.staging:": "NONE"}


@dataclass
class Subject:
    name: str
    context: str
    type: str
    own_level: str | None
    # For each version, the version of Money that it imports, or None.
    imports: list
    # For each version, whether it has the field `coupon`.
    coupons: list
    # The state of the highest version.
    last_state: str = "ENABLED"

    @property
    def latest(self):
        """The latest version, which is never a disabled one, or 0."""
        return len(self.imports) - (self.last_state == "DISABLED")

    @property
    def state(self):
        return "ENABLED" if self.last_state == "DISABLED" and self.latest else self.last_state

    @property
    def qualified(self):
        return self.context + self.name

    @property
    def level(self):
        return self.own_level or CONTEXT_LEVELS[self.context]

    @property
    def is_internal(self):
        return "-KSTREAM-" in self.name

    @property
    def group(self):
        return self.name.replace("-", ".").split(".")[0]


@dataclass
class Company:
    subjects: list = field(default_factory=list)

    def live(self):
        return [subject for subject in self.subjects if subject.state != "DELETED"]

    def seen_by(self, prefixes):
        return Company([subject for subject in self.subjects if subject.name.startswith(prefixes)])


def draw_subject(chance, number):
    team = chance.choices(list(TEAMS), list(TEAMS.values()))[0]
    is_internal = chance.random() < 0.1
    name = f"{team}-joiner-KSTREAM-JOINTHIS-{number:010}-store-changelog-value" if is_internal else f"{team}.event{number}-value"
    context, versions = chance.choices(list(CONTEXT_LEVELS), [9, 1])[0], chance.choices([1, 2, 4], [8, 2, 1])[0]
    schema_type = chance.choices(["AVRO", "JSON"], [9, 1])[0]

    is_importer = schema_type == "AVRO" and not context and chance.random() < 0.8
    imports = [chance.choice([None, 1, 1, 2, 3, 3, 3]) if is_importer else None for _ in range(versions)]
    coupons = [schema_type == "AVRO" and chance.random() < 0.3 for _ in range(versions)]
    level = "NONE" if versions > 1 else chance.choice([None, None, None, "FULL", "FORWARD_TRANSITIVE"])
    state = chance.choices(["ENABLED", "DEPRECATED", "DISABLED", "DELETED"], [80, 10, 2, 8])[0]
    return Subject(name, context, schema_type, level, imports, coupons, state)


def register(registry, subject):
    path = quoted(subject.qualified)
    if subject.own_level:
        registry.do("PUT", f"/config/{path}", {"compatibility": subject.own_level})

    for version, (imported, has_coupon) in enumerate(zip(subject.imports, subject.coupons, strict=True), 1):
        if subject.type == "JSON":
            registry.register(subject.qualified, {"title": f"Event {version}"}, schemaType="JSON")
            continue
        schema = record("Event", *(["Money"] if imported else [])) | {"doc": f"{subject.name} {version}"}
        schema["fields"] += [{"name": "coupon", "type": "string"}] if has_coupon else []
        registry.register(subject.qualified, schema, references=[reference("Money", MONEY, imported)] if imported else [])

    if subject.state == "DELETED":
        registry.do("DELETE", f"/subjects/{path}")
    elif subject.last_state != "ENABLED":
        action = {"DEPRECATED": "deprecate", "DISABLED": "disable"}[subject.last_state]
        registry.do("POST", f"/subjects/{path}/versions/{len(subject.imports)}/{action}", {})


def build(registry, seed, size):
    """Fills an empty registry, and returns its model."""
    registry.do("PUT", "/config/:.staging:", {"compatibility": CONTEXT_LEVELS[":.staging:"]})
    money = Subject(MONEY, "", "AVRO", None, [None] * MONEY_VERSIONS, [False] * MONEY_VERSIONS)
    for version in range(MONEY_VERSIONS):
        registry.register(MONEY, record("Money") | {"doc": str(version)})

    chance = random.Random(seed)
    subjects = [draw_subject(chance, number) for number in range(size)]
    for subject in subjects:
        register(registry, subject)
    return Company([money, *subjects])
