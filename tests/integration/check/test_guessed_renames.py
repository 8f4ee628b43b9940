"""A rename is guessed only where the step suggests one, and a finding against an older version tells what the step has done."""
import json
import random

import pytest

from support.approving import STEPS, Project, entries
from support.registry import Registry

CHECK, LINT, DRY_RUN = STEPS
TOPIC = 'subjects = [{files = "order.*", topic = "orders"}]'


@pytest.fixture
def released(online, tmp_path):
    """Returns a project that has pushed these versions, each with the entries that it needs."""

    def release(first, *later, level="BACKWARD_TRANSITIVE"):
        project = Project(online, tmp_path, first, f'level = "{level}"\n{TOPIC}')
        for version in later:
            project.write(version)
            for step in STEPS:
                project.accept(entries(online(*step)))
            project.merge()
        return project

    return release


def field(name, kind="string", **more):
    return {"name": name, "type": kind, **more}


def record(name, *fields, **more):
    return {"type": "record", "name": name, "fields": [field("id", "long"), *fields], **more}


def order(*fields, **more):
    return {"order.avsc": record("Order", *fields, **more)}


def last_field(project):
    return json.loads((project.folder / "order.avsc").read_text())["fields"][-1]


def proto(text):
    return {"order.proto": f'syntax = "proto3";\npackage shop;\n{text}\n'}


STATUS = "enum Status { UNKNOWN = 0; OPEN = 1; PAID = 2; }"
STAGE = "enum Stage { UNKNOWN = 0; DRAFT = 1; OPEN = 2; PAID = 3; }"
ENUM_FIELDS = {
    "plain": "message Order { RESERVED TYPE NAME = NUMBER; } ENUM",
    "qualified": "message Order { RESERVED repeated .shop.TYPE NAME = NUMBER; } ENUM",
    "nested": "message Order { RESERVED ENUM Order.TYPE NAME = NUMBER; }",
    "map": "message Order { RESERVED map<string, TYPE> NAME = NUMBER; } ENUM",
    "namesake": "message Order { RESERVED ENUM TYPE NAME = NUMBER; } message Other { enum Status { NONE = 0; } Status status = 2; }",
}


def with_enum(shape, enum, name, number, reserved=""):
    for mark, text in {"RESERVED": reserved, "TYPE": enum.split()[1], "NAME": name, "NUMBER": str(number), "ENUM": enum}.items():
        shape = shape.replace(mark, text)
    return proto(shape)


@pytest.mark.parametrize("shape", ENUM_FIELDS.values(), ids=ENUM_FIELDS)
def test_an_enum_is_replaced_safely_in_a_new_field_but_not_under_the_old_number(released, shape):
    project = released(with_enum(shape, STATUS, "status", 2))
    project.write(with_enum(shape, STAGE, "status", 2))
    for step in (LINT, DRY_RUN):
        assert "Stage.DRAFT" in project.refusal(*step, "--verbose").stdout

    project.write(with_enum(shape, STAGE, "stage", 3, 'reserved 2; reserved "status";'))
    for step in STEPS:
        assert "DRAFT" not in project.must(*step).stdout


def test_the_value_of_a_map_entry_is_no_field_that_keeps_its_number(released):
    shape = """message Order { RESERVED repeated TYPEEntry NAME = NUMBER;
               message TYPEEntry { option map_entry = true; string key = 1; TYPE value = 2; } } ENUM"""
    project = released(with_enum(shape, STATUS, "status", 2))
    project.write(with_enum(shape, STAGE, "stage", 3, "reserved 2;"))
    for step in STEPS:
        project.must(*step)


@pytest.mark.parametrize(("old", "new"), [
    ("message Order {}", "message Order {}"),
    ("message Order { Status a = 1; Status b = 2; }", "message Order { reserved 1; Stage b = 2; }"),
    ("message Order { string id = 1; Status status = 2; }", "message Sale { string id = 1; Stage stage = 2; }"),
], ids=["for importers", "one field stays", "renamed message"])
def test_any_other_enum_with_most_of_the_names_counts_as_renamed(released, old, new):
    project = released(proto(old + STATUS))
    project.write(proto(new + STAGE))
    assert "Stage.DRAFT" in project.refusal(*LINT, "--verbose").stdout


@pytest.mark.parametrize(("kind", "default", "edit"), [
    ("string", 'E"UR', {}),
    (["string", "null"], "EUR", {}),
    (["null", "string"], None, {}),
    ("int", 5, {"type": "long"}),
    ({"type": "array", "items": "int"}, [1, 2], {"name": "unit", "aliases": ["currency"]}),
])
def test_a_field_that_loses_its_default_is_not_new_and_gets_that_default_back(released, kind, default, edit):
    project = released(order(), order(field("currency", kind, default=default)))
    edited = field("currency", kind) | edit
    project.write(order(edited))
    for step in (CHECK, DRY_RUN, ("check", "order.avsc", "--subject", "orders-value")):
        report = project.refusal(*step).stdout
        assert "loses its default" in report and "is new" not in report, report

    project.must(*CHECK, "--fix")
    assert last_field(project) == edited | {"default": default}


def test_a_lost_default_that_does_not_fit_the_new_type_is_not_replaced(released):
    status = {"type": "enum", "name": "Status", "symbols": ["OPEN", "PAID"], "default": "OPEN"}
    project = released(order(), order(field("status", status, default="PAID")))
    project.write(order(field("status", status | {"symbols": ["OPEN"]})))
    project.refusal(*CHECK, "--fix")
    assert "default" not in last_field(project)


def test_a_renamed_field_gets_its_default_back_with_its_alias(released):
    project = released(order(), order(field("currency", default="EUR")))
    project.write(order(field("unit")))
    assert "is new" not in project.refusal(*CHECK, "--fix").stdout
    project.must(*CHECK, "--fix", "--rename", "currency=unit")
    assert last_field(project) == field("unit", aliases=["currency"], default="EUR")


def test_drift_does_not_call_a_field_new_that_loses_its_default(released):
    project = released(order(), order(field("currency", default="EUR")), level="BACKWARD")
    project.write(order(field("currency")))
    for step in (LINT, DRY_RUN):
        report = project.refusal(*step).stdout
        assert 'loses its default "EUR"' in report and "is new" not in report, report


def test_a_default_that_was_lost_in_an_earlier_version_is_restored_too(released):
    project = released(order(), order(field("currency", default="EUR")))
    project.write(order(field("currency")))
    project.git("commit", "--all", "-m", "Unchecked")
    project.write(order(field("currency"), doc="An order"))
    assert "is new" not in project.refusal(*CHECK).stdout
    project.must(*CHECK, "--fix")
    assert last_field(project) == field("currency", default="EUR")


@pytest.mark.parametrize("seed", [*range(3), *(pytest.param(seed, marks=pytest.mark.long) for seed in range(3, 40))])
def test_a_new_field_replaces_none_that_earlier_versions_have_removed(released, seed):
    draw = random.Random(seed)
    fields = [field(f"old{number}", default="") for number in range(4)]
    versions = [order(*fields)]
    for _ in range(draw.randint(1, 3)):
        fields.remove(draw.choice(fields))
        versions.append(order(*fields))
    project = released(*versions)

    fields.insert(draw.randint(0, len(fields)), field("channel"))
    project.write(order(*fields))
    report = project.refusal(*CHECK).stdout
    assert "channel is new" in report and "replace" not in report, report
    project.must(*CHECK, "--fix")
    project.must(*LINT)


def test_an_alias_of_the_latest_version_leads_a_rename_back_to_older_names(released):
    project = released(order(field("note")), order(field("remark", aliases=["note"])))
    project.write(order(field("comment")))
    report = project.refusal(*CHECK).stdout
    assert "seems to replace remark" in report and "seems to replace note" in report, report


@pytest.mark.parametrize("level", ["BACKWARD_TRANSITIVE", "FULL_TRANSITIVE"])
def test_an_approved_rename_of_a_branch_stays_approved_and_covers_no_other_branch(released, level):
    def version(*branches, **more):
        return order(field("event", ["null", *branches]), **more)

    project = released(version(record("Paid"), "int"), version(record("Settled"), "long"), level=level)
    project.write(version(record("Settled"), "long", doc="An order"))
    for step in STEPS:
        project.must(*step)

    project.write(version(record("Settled")))
    assert "loses long" in project.refusal(*CHECK).stdout


def test_a_new_branch_replaces_none_whose_removal_was_approved(released):
    project = released(order(field("event", ["null", "int", record("Paid")])), order(field("event", ["null", "int"])))
    for doc in ("Adds a branch", "Changes nothing"):
        project.write(order(field("event", ["null", "int", record("Shipped")]), doc=doc))
        assert "is now" not in project.must(*CHECK, "--verbose").stdout
        project.merge()


@pytest.mark.parametrize(("old", "new"), [
    ([field("street"), field("city")], [field("email"), field("phone")]),
    ([field("event", [record("Paid"), record("Sent")])], [field("event", [record("Opened"), record("Closed")])]),
], ids=["fields", "types"])
def test_a_rename_that_only_the_position_suggests_is_called_unsure(released, old, new):
    project = released(order(*old))
    project.write(order(*new))
    for step in STEPS:
        report = project.refusal(*step).stdout
        assert report.count("that is unsure") >= 2 and "seems to replace" not in report and "is now" not in report, report


def test_the_server_and_the_web_ui_know_a_lost_default_too(serve):
    registry = Registry(serve(env={"REGISTRAR_COMPATIBILITY_ADVICE": "true"}).url)
    registry.ask("PUT", "/config", {"compatibility": "BACKWARD_TRANSITIVE"})
    registry.register("s", record("Order"))
    registry.register("s", record("Order", field("currency", default="EUR")))

    body = {"schema": json.dumps(record("Order", field("currency")))}
    assert 'loses its default "EUR"' in registry.ask("POST", "/subjects/s/versions", body)[1]["message"]
    assert registry.ask("POST", "/subjects/s/versions?force=true", body)[0] == 200
    assert "loses its default" in registry.page("difference?subject=s")


def test_the_cost_of_a_fix_names_each_effect_once(released):
    def version(*names):
        properties = {name: {"type": "string"} for name in names}
        return {"order.json": {"type": "object", "properties": properties, "required": list(names)}}

    project = released(version("note"), level="BACKWARD")
    project.write(version("first", "second", "third"))
    [report] = json.loads(project.refusal(*CHECK, "--lenient", "--output", "json").stdout)
    assert report["fix"]["loses"].count("may replace note") == 1
