"""An entry for one edit of a JSON Schema approves no second edit. The library jsonschema decides whether the second refuses a record."""
import copy
import itertools
import random

import pytest
from jsonschema import Draft7Validator

from support.approving import STEPS, Project, entries

TEXT, BASE = {"type": "string"}, {"$ref": "#/definitions/Base"}
EVENTS = ["paid", "sent", "lost"]
SHAPES = {
    "closed": lambda event: {"additionalProperties": False} | event,
    "open": lambda event: event,
    "open-by-schema": lambda event: {"additionalProperties": {}} | event,
    "integers": lambda event: {"additionalProperties": {"type": "integer"}} | event,
    "patterns": lambda event: {"patternProperties": {"^x-": TEXT}} | event,
    "with-base": lambda event: {"allOf": [BASE]} | event,
    "beside-base": lambda event: {"allOf": [BASE, event]},
    "one-tag": lambda event: {"additionalProperties": False} | event,
}
LAYOUTS = ["oneOf", "anyOf", "properties", "nullable"]
# Each edit of the reader's event, and the members of a record that it may refuse.
EDITS = {
    "drop": (lambda event: event.clear(), {}),
    "retag": (lambda event: event["properties"]["kind"].update(const=event["properties"]["kind"]["const"] + "2"), {}),
    "retype": (lambda event: event["properties"]["name"].update(type="boolean"), {"name": "a"}),
    "limit": (lambda event: event["properties"]["count"].update(maximum=3), {"count": 4}),
    "require": (lambda event: event["required"].append("count"), {"count": None}),
    "add": (lambda event: event["properties"].update(note=TEXT), {"note": 1}),
    "add-within": (lambda event: event["properties"]["data"].update(properties={"zip": TEXT}), {"data": {"zip": 1}}),
    "add-part": (lambda event: event.update(allOf=[BASE, {"properties": {"extra": TEXT}}]), {"extra": 1}),
    "forbid": (lambda event: event["properties"].update(secret=False), {"secret": 1}),
    "remove": (lambda event: event["properties"].pop("flag"), {"flag": True}),
    "close": (lambda event: event.update(additionalProperties=False), {"other": 1}),
}


def tag(shape, name):
    return "v1" if shape == "one-tag" else name


def schema(shape, layout, *edits):
    branches = {"null": {"type": "null"}}
    for name in EVENTS:
        properties = {"kind": {"const": tag(shape, name)}, f"{name}_id": TEXT, "name": dict(TEXT), "count": {"type": "integer"},
                      "data": {"type": "object"}, "flag": {"type": "boolean"}}
        types = ["object", "null"] if layout == "nullable" else "object"
        branches[name] = {"type": types, "required": ["kind", f"{name}_id"], "properties": copy.deepcopy(properties)}
    for name, edit in edits:
        if branches[name]:
            EDITS[edit][0](branches[name])
    branches = {name: SHAPES[shape](branch) if name in EVENTS else branch for name, branch in branches.items() if branch}

    definitions = {"Base": {"properties": {"at": TEXT}}}
    properties = branches
    if layout == "oneOf":
        properties = {"event": {"oneOf": list(branches.values())}}
    if layout == "anyOf":
        definitions |= branches
        properties = {"event": {"anyOf": [{"$ref": f"#/definitions/{name}"} for name in branches]}}
    return {"type": "object", "additionalProperties": False, "properties": properties, "definitions": definitions}


def adds_harm(shape, layout, edit, *earlier):
    name, kind = edit
    members = {"kind": tag(shape, name), f"{name}_id": "a", "count": 1} | EDITS[kind][1]
    value = {key: member for key, member in members.items() if member is not None} if name in EVENTS else None
    record = {"event" if layout.endswith("Of") else name: value}
    return [Draft7Validator(schema(shape, layout, *edits)).is_valid(record) for edits in ([], earlier, [*earlier, edit])] == [True, True, False]


def assert_second_edits_are_refused(online, folder, level, cases):
    """Under FORWARD the reader is the old version, so it has both edits, and the new versions take them back."""
    steps = [{}, {}, {}]
    for shape, layout, first, second in cases:
        versions = [[], [first], [first, second]] if level == "BACKWARD" else [[first, second], [second], []]
        for files, edits in zip(steps, versions, strict=True):
            files["_".join([shape, layout, *first, *second]) + ".json"] = schema(shape, layout, *edits)

    project = Project(online, folder, steps[0], f'level = "{level}"')
    project.write(steps[1])
    project.accept(entries(project.refusal(*STEPS[2], "--verbose")))
    project.must(*STEPS[0])

    project.write(steps[2])
    refused = {entry.split('"')[1] for entry in entries(project.refusal(*STEPS[2], "--verbose"))}
    assert not steps[2].keys() - refused, " ".join(sorted(steps[2].keys() - refused))


@pytest.mark.parametrize("size", [12, pytest.param(150, marks=pytest.mark.long)])
@pytest.mark.parametrize("shape", SHAPES)
@pytest.mark.parametrize("level", ["BACKWARD", "FORWARD"])
def test_an_entry_for_one_edit_approves_no_other(online, tmp_path, level, shape, size):
    firsts = [("null", "drop"), *itertools.product(["paid"], EDITS)]
    pairs = list(itertools.product(LAYOUTS, firsts, itertools.product(["paid", "sent"], EDITS)))
    random.Random(level + shape).shuffle(pairs)
    cases = ((shape, layout, first, second) for layout, first, second in pairs
             if first != second and adds_harm(shape, layout, first, second) and adds_harm(shape, layout, second, first))

    assert_second_edits_are_refused(online, tmp_path, level, itertools.islice(cases, size))


@pytest.mark.parametrize("level", ["BACKWARD", "FORWARD"])
def test_edits_that_share_one_difference_of_the_check_need_their_own_entries(online, tmp_path, level):
    assert_second_edits_are_refused(online, tmp_path, level, [
        ("closed", "oneOf", ("paid", "retag"), ("sent", "retag")),
        ("closed", "oneOf", ("paid", "require"), ("paid", "limit")),
        ("closed", "anyOf", ("paid", "drop"), ("sent", "add-within")),
        ("open", "oneOf", ("paid", "drop"), ("sent", "forbid")),
        ("open", "nullable", ("paid", "retype"), ("paid", "add")),
        ("with-base", "properties", ("paid", "retype"), ("paid", "add-part")),
        ("integers", "anyOf", ("paid", "close"), ("sent", "remove")),
        ("one-tag", "oneOf", ("null", "drop"), ("sent", "drop")),
    ])


@pytest.mark.parametrize("shape", sorted(SHAPES.keys() - {"one-tag"}))
def test_the_events_that_stay_are_not_compared_with_a_removed_one(online, tmp_path, shape):
    project = Project(online, tmp_path, {"a.json": schema(shape, "oneOf")})
    project.write({"a.json": schema(shape, "oneOf", ("paid", "drop"), ("sent", "limit"))})
    assert project.refusal(*STEPS[0]).stdout.count("The property event") == 2
